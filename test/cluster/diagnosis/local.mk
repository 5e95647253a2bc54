# SPDX-License-Identifier: BSD-3-Clause
# Cluster tests of flight records, their explanation, statistics and alerts.
test_cluster_diagnosis_covers = tools/fplay tools/top exec/log/record* exec/log/pause* exec/stats \
	exec/observer exec/*alerts*
cluster_tests += test/cluster/diagnosis/alerts.test test/cluster/diagnosis/crash_report.test \
	test/cluster/diagnosis/diagnosis.test test/cluster/diagnosis/explain.test \
	test/cluster/diagnosis/fence.test test/cluster/diagnosis/links_status.test \
	test/cluster/diagnosis/naming.test test/cluster/diagnosis/planned.test \
	test/cluster/diagnosis/record.test \
	test/cluster/diagnosis/reports.test test/cluster/diagnosis/stats.test \
	test/cluster/diagnosis/survive.test test/cluster/diagnosis/views.test
EXTRA_DIST += test/cluster/diagnosis/causes.test test/cluster/diagnosis/views.py \
	test/cluster/diagnosis/views.table test/cluster/diagnosis/views_timeline.js

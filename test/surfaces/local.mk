# SPDX-License-Identifier: BSD-3-Clause
cluster_tests += test/cluster/compatibility/surfaces.test
EXTRA_DIST += test/surfaces/README.md test/surfaces/client.py test/surfaces/cluster.py \
	test/surfaces/commands.py test/surfaces/compare test/surfaces/counters.py \
	test/surfaces/differences test/surfaces/options.py test/surfaces/startup.py

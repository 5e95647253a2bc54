# SPDX-License-Identifier: BSD-3-Clause
# Cluster tests of the replica library and its tool.
test_cluster_replicas_covers = lib/replica tools/replicatool exec/engines/cmap/cmap_begun* \
	exec/engines/cmap/cmap_note* python/corosync/replica.py
cluster_tests += test/cluster/replicas/guide_programs.test test/cluster/replicas/replica.test \
	test/cluster/replicas/replica_crash.test test/cluster/replicas/replica_deploy.test \
	test/cluster/replicas/replica_disk.test test/cluster/replicas/replica_faults.test \
	test/cluster/replicas/replica_health.test test/cluster/replicas/replica_history.test \
	test/cluster/replicas/replica_lead.test test/cluster/replicas/replica_load.test \
	test/cluster/replicas/replica_many.test test/cluster/replicas/replica_mistakes.test \
	test/cluster/replicas/replica_nodes.test test/cluster/replicas/replica_table.test \
	test/cluster/replicas/replicatool.test
check_PROGRAMS += test/cluster/replicas/candidate
EXTRA_DIST += test/cluster/replicas/guide_client.py test/cluster/replicas/replica.bash \
	test/cluster/replicas/replica_table.py test/cluster/replicas/replica_table_cases.py \
	test/cluster/replicas/replica_table_cells.py test/cluster/replicas/replica_table_faults.py \
	test/cluster/replicas/replica_table_group.py test/cluster/replicas/replicatool.bash \
	test/replica/worker.py
test_cluster_replicas_candidate_SOURCES = test/cluster/replicas/candidate.c
test_cluster_replicas_candidate_LDADD = libcorosync_replica.la

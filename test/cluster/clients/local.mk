# SPDX-License-Identifier: BSD-3-Clause
# Cluster tests of clients that are slow, many, killed, without rights or in containers.
test_cluster_clients_covers = exec/ipc exec/engines/cpg lib/client lib/cpg
cluster_tests += test/cluster/clients/access.test test/cluster/clients/access_upgrade.test \
	test/cluster/clients/churn.test test/cluster/clients/client.test \
	test/cluster/clients/client_unit.test test/cluster/clients/container.test \
	test/cluster/clients/crowd.test test/cluster/clients/paused.test \
	test/cluster/clients/prefix.test test/cluster/clients/slow.test \
	test/cluster/clients/socket_files.test test/cluster/clients/departure.test
check_PROGRAMS += test/cluster/clients/crowd
EXTRA_DIST += test/cluster/clients/access_cases.py test/cluster/clients/contained.py \
	test/cluster/clients/departure.py test/cluster/clients/prefix.bash
test_cluster_clients_crowd_SOURCES = test/cluster/clients/crowd.c
test_cluster_clients_crowd_LDADD = libcpg.la libcorosync_common.la

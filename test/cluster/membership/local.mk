# SPDX-License-Identifier: BSD-3-Clause
# Cluster tests of partitions, failures, pauses and large rings.
test_cluster_membership_covers = exec/totem exec/ring exec/lastword exec/services/sync.c \
	exec/daemon/*patience* exec/engines/cfg/*patience* tools/*patience* exec/observer \
	exec/state
cluster_tests += test/cluster/membership/alarms.test test/cluster/membership/alone.test \
	test/cluster/membership/guest_agent.test test/cluster/membership/large.test \
	test/cluster/membership/load.test test/cluster/membership/many.test \
	test/cluster/membership/numbers.test test/cluster/membership/outage.test \
	test/cluster/membership/partition.test test/cluster/membership/patience.test \
	test/cluster/membership/repair.test test/cluster/membership/token.test \
	test/cluster/membership/token_pause.test
check_PROGRAMS += test/cluster/membership/exchange
EXTRA_DIST += test/bench/large test/cluster/membership/guest_agent.bash \
	test/cluster/membership/large.bash
test_cluster_membership_exchange_SOURCES = test/cluster/membership/exchange.c
test_cluster_membership_exchange_LDADD = libcpg.la libcorosync_common.la

# SPDX-License-Identifier: BSD-3-Clause
# Cluster tests of all kinds of faults at once.
cluster_tests += test/cluster/chaos/chaos.test test/cluster/chaos/chaos_check.test
check_PROGRAMS += test/cluster/chaos/witness
EXTRA_DIST += test/cluster/chaos/chaos.bash test/cluster/chaos/chaos_check.py \
	test/cluster/chaos/chaos_faults.bash
test_cluster_chaos_witness_SOURCES = test/cluster/chaos/witness.c
test_cluster_chaos_witness_LDADD = libquorum.la libcpg.la libcorosync_common.la
chaos_programs = test/cluster/counter test/cluster/cpgload test/cluster/fault \
	test/cluster/quorumclient test/cluster/samproc test/cluster/chaos/witness \
	test/replica/judge test/replica/worker

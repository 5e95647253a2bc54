# SPDX-License-Identifier: BSD-3-Clause
check_PROGRAMS += test/cluster/witness
test_cluster_witness_SOURCES = test/cluster/witness.c
test_cluster_witness_LDADD = libquorum.la libcpg.la libcorosync_common.la
cluster_tests += test/cluster/chaos.test test/cluster/chaos_check.test
EXTRA_DIST += test/cluster/chaos_faults.bash test/cluster/chaos_check.py test/cluster/tally.bash \
	test/cluster/chaos.bash

chaos_programs = test/cluster/counter test/cluster/cpgload test/cluster/fault \
	test/cluster/quorumclient test/cluster/samproc test/cluster/witness test/replica/judge \
	test/replica/worker
.PHONY: check-chaos
check-chaos: all $(chaos_programs)
	CHAOS_SECONDS=$${CHAOS_SECONDS:-3600} CHAOS_SEED=$${CHAOS_SEED:-$$(($$(date +%s) % 1000000))} \
		bash $(srcdir)/test/cluster/chaos.test

# SPDX-License-Identifier: BSD-3-Clause
# Cluster tests of votes, leases, quorum devices and outdated nodes.
test_cluster_quorum_covers = exec/engines/votequorum exec/engines/quorum exec/base/votes* \
	exec/*/promises* exec/*/holders* lib/quorum lib/votequorum tools/quorumtool
cluster_tests += test/cluster/quorum/device.test test/cluster/quorum/lease.test \
	test/cluster/quorum/lease_boot.test test/cluster/quorum/lease_time.test \
	test/cluster/quorum/libquorum.test test/cluster/quorum/majority.test \
	test/cluster/quorum/outdated.test test/cluster/quorum/outdated_rejoin.test \
	test/cluster/quorum/outdated_votes.test test/cluster/quorum/outdated_yields.test \
	test/cluster/quorum/qnetd.test test/cluster/quorum/quorum.test \
	test/cluster/quorum/quorum_changes.test test/cluster/quorum/quorum_device.test \
	test/cluster/quorum/quorum_predict.test test/cluster/quorum/voters.test \
	test/cluster/quorum/tiebreaker.test
check_PROGRAMS += test/cluster/quorum/tiebreaker test/cluster/quorum/votemodel
EXTRA_DIST += test/cluster/quorum/quorum.bash
test_cluster_quorum_tiebreaker_SOURCES = test/cluster/quorum/tiebreaker.c
test_cluster_quorum_tiebreaker_LDADD = libvotequorum.la
test_cluster_quorum_votemodel_SOURCES = test/cluster/quorum/votemodel.c
test_cluster_quorum_votemodel_CFLAGS = $(AM_CFLAGS) -Wno-unused-parameter
test_cluster_quorum_votemodel_LDADD = libvotequorum.la

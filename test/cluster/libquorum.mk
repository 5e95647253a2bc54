# SPDX-License-Identifier: BSD-3-Clause
check_PROGRAMS += test/cluster/quorumclient
test_cluster_quorumclient_SOURCES = test/cluster/quorumclient.c
test_cluster_quorumclient_LDADD = libquorum.la libvotequorum.la libcpg.la libcorosync_common.la
check_PROGRAMS += test/cluster/quorum/votemodel
test_cluster_quorum_votemodel_SOURCES = test/cluster/quorum/votemodel.c
test_cluster_quorum_votemodel_CFLAGS = $(AM_CFLAGS) -Wno-unused-parameter
test_cluster_quorum_votemodel_LDADD = libvotequorum.la

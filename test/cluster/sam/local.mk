# SPDX-License-Identifier: BSD-3-Clause
# Cluster tests of supervised programs.
test_cluster_sam_covers = lib/sam exec/engines/sam
cluster_tests += test/cluster/sam/sam.test test/cluster/sam/sam_example.test \
	test/cluster/sam/sam_hang.test test/cluster/sam/sam_outage.test \
	test/cluster/sam/sam_waiting.test test/cluster/sam/samfault.test \
	test/cluster/sam/samkeys.test
check_PROGRAMS += test/cluster/sam/samkeys test/cluster/sam/sammoment test/cluster/sam/samservice
EXTRA_DIST += test/cluster/sam/sam.bash
test_cluster_sam_samkeys_SOURCES = test/cluster/sam/samkeys.c
test_cluster_sam_samkeys_LDADD = libsam.la libcfg.la libcmap.la libconfdb.la libcpg.la \
	libquorum.la libvotequorum.la libcorosync_common.la
test_cluster_sam_samservice_SOURCES = test/cluster/sam/samservice.c
test_cluster_sam_samservice_LDADD = libsam.la
test_cluster_sam_sammoment_SOURCES = test/cluster/sam/sammoment.c
test_cluster_sam_sammoment_LDADD = libsam.la libcpg.la

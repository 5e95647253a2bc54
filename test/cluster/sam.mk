# SPDX-License-Identifier: BSD-3-Clause
check_PROGRAMS += test/cluster/samproc
test_cluster_samproc_SOURCES = test/cluster/samproc.c
test_cluster_samproc_LDADD = libsam.la libcpg.la libcorosync_common.la
check_PROGRAMS += test/cluster/sam/samkeys
test_cluster_sam_samkeys_SOURCES = test/cluster/sam/samkeys.c
test_cluster_sam_samkeys_LDADD = libsam.la libcfg.la libcmap.la libconfdb.la libcpg.la \
	libquorum.la libvotequorum.la libcorosync_common.la
check_PROGRAMS += test/cluster/sam/samservice
test_cluster_sam_samservice_SOURCES = test/cluster/sam/samservice.c
test_cluster_sam_samservice_LDADD = libsam.la
check_PROGRAMS += test/cluster/sam/sammoment
test_cluster_sam_sammoment_SOURCES = test/cluster/sam/sammoment.c
test_cluster_sam_sammoment_LDADD = libsam.la libcpg.la
EXTRA_DIST += test/cluster/sam/sam.bash

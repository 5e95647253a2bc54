# SPDX-License-Identifier: BSD-3-Clause
check_PROGRAMS += test/cluster/samproc
test_cluster_samproc_SOURCES = test/cluster/samproc.c
test_cluster_samproc_LDADD = libsam.la libcpg.la libcorosync_common.la
check_PROGRAMS += test/cluster/samkeys
test_cluster_samkeys_SOURCES = test/cluster/samkeys.c
test_cluster_samkeys_LDADD = libsam.la libcfg.la libcmap.la libconfdb.la libcpg.la libquorum.la \
	libvotequorum.la libcorosync_common.la
check_PROGRAMS += test/cluster/samservice
test_cluster_samservice_SOURCES = test/cluster/samservice.c
test_cluster_samservice_LDADD = libsam.la
check_PROGRAMS += test/cluster/sammoment
test_cluster_sammoment_SOURCES = test/cluster/sammoment.c
test_cluster_sammoment_LDADD = libsam.la libcpg.la
EXTRA_DIST += test/cluster/sam.bash

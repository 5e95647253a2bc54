# SPDX-License-Identifier: BSD-3-Clause
# Programs of the distribution run unmodified on our daemon and libraries.  These tests are skipped
# where the packages cannot be downloaded.  They stay unpacked until `make distclean`.
cluster_tests += test/cluster/pacemaker/pacemaker.test
cluster_tests += test/cluster/quorum/qnetd.test test/cluster/compatibility/notifyd.test
cluster_tests += test/cluster/pacemaker/sbd.test test/cluster/pacemaker/sbd_outage.test
cluster_tests += test/cluster/pacemaker/fencing.test
cluster_tests += test/cluster/pacemaker/booth.test
cluster_tests += test/cluster/pacemaker/shells.test
cluster_tests += test/cluster/setup/readme.test
cluster_tests += test/cluster/compatibility/stock.test
cluster_tests += test/cluster/quorum/majority.test
cluster_tests += test/cluster/config/rename.test
EXTRA_DIST += test/cluster/machines.bash test/cluster/pacemaker/pacemaker.bash \
	test/cluster/distribution test/cluster/setup/setup.bash test/cluster/systemd.bash \
	test/cluster/systemd_init test/cluster/scenes.bash test/cluster/pacemaker/resources.test
EXTRA_DIST += test/cluster/pacemaker/pacemaker_scenes.bash test/cluster/pacemaker/cloud.bash \
	test/cluster/pacemaker/patience_pacemaker.test

check_PROGRAMS += test/cluster/told
test_cluster_told_SOURCES = test/cluster/told.c
test_cluster_told_LDADD = libquorum.la libvotequorum.la -lpthread

check_LTLIBRARIES += test/cluster/pacemaker/netlink_done.la
test_cluster_pacemaker_netlink_done_la_SOURCES = test/cluster/pacemaker/netlink_done.c
test_cluster_pacemaker_netlink_done_la_LDFLAGS = -module -avoid-version -shared -rpath /nowhere

EXTRA_DIST += test/cluster/setup/advice.test
check_LTLIBRARIES += test/cluster/file_disk.la
test_cluster_file_disk_la_SOURCES = test/cluster/file_disk.c
test_cluster_file_disk_la_LDFLAGS = -module -avoid-version -shared -rpath /nowhere

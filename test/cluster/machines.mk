# SPDX-License-Identifier: BSD-3-Clause
# Programs of the distribution run unmodified on our daemon and libraries.  These tests are skipped
# where the packages cannot be downloaded.  They stay unpacked until `make distclean`.
cluster_tests += test/cluster/pacemaker.test
cluster_tests += test/cluster/qnetd.test test/cluster/notifyd.test
cluster_tests += test/cluster/sbd.test test/cluster/sbd_outage.test
cluster_tests += test/cluster/fencing.test
cluster_tests += test/cluster/booth.test
cluster_tests += test/cluster/shells.test
cluster_tests += test/cluster/readme.test
cluster_tests += test/cluster/stock.test
cluster_tests += test/cluster/majority.test
cluster_tests += test/cluster/rename.test
EXTRA_DIST += test/cluster/machines.bash test/cluster/pacemaker.bash test/cluster/distribution \
	test/cluster/setup.bash test/cluster/systemd.bash test/cluster/systemd_init \
	test/cluster/scenes.bash test/cluster/resources.test
EXTRA_DIST += test/cluster/pacemaker_scenes.bash test/cluster/cloud.bash \
	test/cluster/patience_pacemaker.test

check_PROGRAMS += test/cluster/told
test_cluster_told_SOURCES = test/cluster/told.c
test_cluster_told_LDADD = libquorum.la libvotequorum.la -lpthread

check_LTLIBRARIES += test/cluster/netlink_done.la
test_cluster_netlink_done_la_SOURCES = test/cluster/netlink_done.c
test_cluster_netlink_done_la_LDFLAGS = -module -avoid-version -shared -rpath /nowhere

EXTRA_DIST += test/cluster/advice.test
check_LTLIBRARIES += test/cluster/file_disk.la
test_cluster_file_disk_la_SOURCES = test/cluster/file_disk.c
test_cluster_file_disk_la_LDFLAGS = -module -avoid-version -shared -rpath /nowhere

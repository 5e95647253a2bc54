# SPDX-License-Identifier: BSD-3-Clause
# Cluster tests of the distribution's Pacemaker, sbd, booth and pcs.
test_cluster_pacemaker_covers = exec/*sbd* exec/engines/votequorum/votequorum_fence.c
cluster_tests += test/cluster/pacemaker/booth.test test/cluster/pacemaker/fencing.test \
	test/cluster/pacemaker/pacemaker.test test/cluster/pacemaker/partial_sbd.test \
	test/cluster/pacemaker/sbd.test test/cluster/pacemaker/sbd_outage.test \
	test/cluster/pacemaker/sbd_rejoin.test test/cluster/pacemaker/shells.test
check_LTLIBRARIES += test/cluster/pacemaker/netlink_done.la
EXTRA_DIST += test/cluster/pacemaker/cloud.bash test/cluster/pacemaker/pacemaker.bash \
	test/cluster/pacemaker/pacemaker_scenes.bash test/cluster/pacemaker/pair.bash \
	test/cluster/pacemaker/partial_pacemaker.test \
	test/cluster/pacemaker/patience_pacemaker.test test/cluster/pacemaker/resources.test \
	test/cluster/pacemaker/sbd_imitation.bash
test_cluster_pacemaker_netlink_done_la_SOURCES = test/cluster/pacemaker/netlink_done.c
test_cluster_pacemaker_netlink_done_la_LDFLAGS = -module -avoid-version -shared -rpath /nowhere

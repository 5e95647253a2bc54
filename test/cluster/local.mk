# SPDX-License-Identifier: BSD-3-Clause
# These tests run real daemons in network namespaces.  They are skipped with a reason where network
# namespaces are not permitted.  `make check` does not run `measure`.
# Those with the distribution's programs are skipped where the packages cannot be downloaded.
cluster_tests =
include test/cluster/broker/local.mk
include test/cluster/chaos/local.mk
include test/cluster/clients/local.mk
include test/cluster/compatibility/local.mk
include test/cluster/config/local.mk
include test/cluster/daemon/local.mk
include test/cluster/degraded/local.mk
include test/cluster/diagnosis/local.mk
include test/cluster/encryption/local.mk
include test/cluster/ledger/local.mk
include test/cluster/membership/local.mk
include test/cluster/network/local.mk
include test/cluster/pacemaker/local.mk
include test/cluster/proxmox/local.mk
include test/cluster/python/local.mk
include test/cluster/quorum/local.mk
include test/cluster/replicas/local.mk
include test/cluster/sam/local.mk
include test/cluster/savings/local.mk
include test/cluster/setup/local.mk
include test/cluster/upgrades/local.mk
include test/cluster/witnesses/local.mk
TESTS += $(cluster_tests)
EXTRA_DIST += $(cluster_tests)

# The upgrade tests keep their builds of the released versions until `make distclean`.
distclean-local:
	rm -rf test/cluster/released test/cluster/unpacked* test/twin/results

# What several subjects share.
EXTRA_DIST += test/cluster/README.md
TESTS += test/cluster/deliveries.test
check_PROGRAMS += test/cluster/backup test/cluster/counter test/cluster/cpgload \
	test/cluster/device test/cluster/fault test/cluster/manager test/cluster/quorumclient \
	test/cluster/samproc test/cluster/slow_line test/cluster/told test/cluster/tracker
check_LTLIBRARIES += test/cluster/false_clock.la test/cluster/file_disk.la \
	test/cluster/slow_disk.la test/cluster/synced_disk.la test/cluster/toy.la
EXTRA_DIST += python/tests/candidate.py python/tests/flood.py python/tests/under_gevent.py \
	test/cluster/deliveries.bash test/cluster/deliveries.test test/cluster/distribution \
	test/cluster/lib.bash test/cluster/machines.bash test/cluster/measure \
	test/cluster/measures.bash test/cluster/power.bash test/cluster/scenes.bash \
	test/cluster/systemd.bash test/cluster/systemd_init test/cluster/tally.bash \
	test/support/gevent.sh
test_cluster_fault_SOURCES = test/cluster/fault.c
test_cluster_device_SOURCES = test/cluster/device.c
test_cluster_device_LDADD = libcorosync_client.la
test_cluster_manager_SOURCES = test/cluster/manager.c
test_cluster_backup_SOURCES = test/cluster/backup.c
test_cluster_slow_line_SOURCES = test/cluster/slow_line.c
test_cluster_tracker_SOURCES = test/cluster/tracker.c
test_cluster_tracker_LDADD = libcfg.la libcorosync_common.la
# The client of the example engine, for the upgrade tests.
test_cluster_counter_SOURCES = examples/engine/counter.c examples/engine/counter.h
test_cluster_counter_CFLAGS = $(AM_CFLAGS) -Wno-unused-parameter
test_cluster_counter_LDADD = libcorosync_client.la libcorosync_common.la
test_cluster_slow_disk_la_SOURCES = test/cluster/slow_disk.c
test_cluster_slow_disk_la_LDFLAGS = -module -avoid-version -shared -rpath /nowhere
test_cluster_slow_disk_la_LIBADD = -ldl
test_cluster_synced_disk_la_SOURCES = test/cluster/synced_disk.c
test_cluster_synced_disk_la_LDFLAGS = -module -avoid-version -shared -rpath /nowhere
test_cluster_false_clock_la_SOURCES = test/cluster/false_clock.c
test_cluster_false_clock_la_LDFLAGS = -module -avoid-version -shared -rpath /nowhere
test_cluster_false_clock_la_LIBADD = -ldl
test_cluster_toy_la_SOURCES = test/cluster/toy.c
test_cluster_toy_la_LDFLAGS = -module -avoid-version -shared -rpath /nowhere
test_cluster_cpgload_SOURCES = test/cluster/cpgload.c
test_cluster_cpgload_LDADD = libcpg.la libcorosync_common.la
test_cluster_quorumclient_SOURCES = test/cluster/quorumclient.c
test_cluster_quorumclient_LDADD = libquorum.la libvotequorum.la libcpg.la libcorosync_common.la
test_cluster_told_SOURCES = test/cluster/told.c
test_cluster_told_LDADD = libquorum.la libvotequorum.la -lpthread
test_cluster_file_disk_la_SOURCES = test/cluster/file_disk.c
test_cluster_file_disk_la_LDFLAGS = -module -avoid-version -shared -rpath /nowhere
test_cluster_samproc_SOURCES = test/cluster/samproc.c
test_cluster_samproc_LDADD = libsam.la libcpg.la libcorosync_common.la

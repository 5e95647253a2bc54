# SPDX-License-Identifier: BSD-3-Clause
# These tests run real daemons in network namespaces.  They are skipped with a reason where network
# namespaces are not permitted.  `make check` does not run `measure`.
cluster_tests = test/cluster/refuse.test
cluster_tests += test/cluster/repair.test
cluster_tests += test/cluster/load.test
cluster_tests += test/cluster/partition.test
cluster_tests += test/cluster/bridge.test
cluster_tests += test/cluster/bypass.test
EXTRA_DIST += test/cluster/bypass.bash
cluster_tests += test/cluster/sick.test test/cluster/deadline.test test/cluster/probation.test
cluster_tests += test/cluster/slow_member.test
EXTRA_DIST += test/cluster/sick.bash test/cluster/sick_scenes.bash
cluster_tests += test/cluster/prefix.test
EXTRA_DIST += test/cluster/prefix.bash
cluster_tests += test/cluster/foreign.test
cluster_tests += test/cluster/client.test test/cluster/crowd.test
cluster_tests += test/cluster/transport.test
cluster_tests += test/cluster/loss.test
cluster_tests += test/cluster/token.test
cluster_tests += test/cluster/alerts.test test/cluster/crash_report.test
cluster_tests += test/cluster/alarms.test
cluster_tests += test/cluster/many.test test/cluster/large.test
EXTRA_DIST += test/cluster/large.bash test/bench/large
cluster_tests += test/cluster/slow.test
cluster_tests += test/cluster/paused.test
cluster_tests += test/cluster/churn.test
cluster_tests += test/cluster/receive.test
cluster_tests += test/cluster/partial.test test/cluster/partial_sbd.test
EXTRA_DIST += test/cluster/partial.bash test/cluster/partial_pacemaker.test
cluster_tests += test/cluster/alone.test
cluster_tests += test/cluster/disk.test
cluster_tests += test/cluster/numbers.test
cluster_tests += test/cluster/hosts.test test/cluster/addresses.test
cluster_tests += test/cluster/token_pause.test test/cluster/outage.test test/cluster/patience.test
cluster_tests += test/cluster/sbd_rejoin.test
EXTRA_DIST += test/cluster/sbd_imitation.bash
cluster_tests += test/cluster/notify.test
cluster_tests += test/cluster/verdict.test
cluster_tests += test/cluster/guest_agent.test
EXTRA_DIST += test/cluster/guest_agent.bash
cluster_tests += test/cluster/container.test
cluster_tests += test/cluster/limits.test
cluster_tests += test/cluster/priority.test
cluster_tests += test/cluster/slow_line.test test/cluster/lines.test
cluster_tests += test/cluster/trains.test test/cluster/backup.test
cluster_tests += test/cluster/interfaces.test
cluster_tests += test/cluster/links.test test/cluster/links_reload.test test/cluster/mtu.test
cluster_tests += test/cluster/moves.test test/cluster/proxmox.test test/cluster/pmxcfs.test
EXTRA_DIST += test/cluster/proxmox.bash test/cluster/pmxcfs_restarts
cluster_tests += test/cluster/rekey.test
TESTS += test/cluster/deliveries.test
EXTRA_DIST += test/cluster/deliveries.bash test/cluster/deliveries.test
cluster_tests += test/cluster/setup_device.test test/cluster/setup_witness.test
EXTRA_DIST += test/cluster/pair.bash test/cluster/witness_pacemaker.test
cluster_tests += test/cluster/setup.test test/cluster/setup_change.test
cluster_tests += test/cluster/setup_upgrade.test
cluster_tests += test/cluster/setup_defaults.test
cluster_tests += test/cluster/setup_files.test test/cluster/reports.test
cluster_tests += test/cluster/setup_names.test test/cluster/setup_timeouts.test
cluster_tests += test/cluster/setup_advice.test test/cluster/setup_rename.test
EXTRA_DIST += test/cluster/setup_pacemaker.test test/cluster/commands.test \
	test/cluster/commands.bash
cluster_tests += test/cluster/setup_replicas.test test/cluster/setup_resources.test
cluster_tests += test/cluster/setup_placement.test
EXTRA_DIST += test/cluster/setup_placement.py
cluster_tests += test/cluster/matrix.test
EXTRA_DIST += test/cluster/matrix.bash test/cluster/matrix_forced.bash \
	test/cluster/matrix_jobs.bash test/cluster/matrix_drbd test/cluster/matrix_advice.py \
	test/cluster/matrix_cells.py test/cluster/matrix_model.py
cluster_tests += test/cluster/setup_failover.test test/cluster/setup_past.test
cluster_tests += test/cluster/setup_power.test test/cluster/setup_members.test
cluster_tests += test/cluster/setup_remote.test test/cluster/proxmox_unit.test
cluster_tests += test/cluster/setup_provider.test
cluster_tests += test/cluster/python.test test/cluster/replicatool.test
EXTRA_DIST += test/cluster/python.bash
cluster_tests += test/cluster/client_unit.test test/cluster/recipes.test
cluster_tests += test/cluster/socket_files.test
cluster_tests += test/cluster/sam_hang.test
EXTRA_DIST += test/cluster/contained.py test/cluster/recipes.bash
cluster_tests += test/cluster/quorum.test
cluster_tests += test/cluster/voters.test test/cluster/outdated.test
cluster_tests += test/cluster/outdated_votes.test test/cluster/outdated_rejoin.test
cluster_tests += test/cluster/outdated_yields.test
cluster_tests += test/cluster/lease.test test/cluster/lease_boot.test test/cluster/lease_time.test
cluster_tests += test/cluster/replica.test test/cluster/replica_faults.test
cluster_tests += test/cluster/replica_nodes.test test/cluster/replica_history.test
cluster_tests += test/cluster/replica_deploy.test test/cluster/replica_disk.test
cluster_tests += test/cluster/replica_mistakes.test test/cluster/replica_health.test
cluster_tests += test/cluster/replica_load.test
EXTRA_DIST += python/tests/flood.py
cluster_tests += test/cluster/replica_crash.test
cluster_tests += test/cluster/replica_lead.test
cluster_tests += test/cluster/replica_table.test
EXTRA_DIST += test/cluster/replica_table.py test/cluster/replica_table_cases.py \
	test/cluster/replica_table_cells.py test/cluster/replica_table_faults.py \
	test/cluster/replica_table_group.py test/replica/worker.py
EXTRA_DIST += python/tests/candidate.py python/tests/under_gevent.py test/support/gevent.sh
check_PROGRAMS += test/cluster/candidate
test_cluster_candidate_SOURCES = test/cluster/candidate.c
test_cluster_candidate_LDADD = libcorosync_replica.la
cluster_tests += test/cluster/replica_many.test
EXTRA_DIST += test/cluster/replica.bash test/cluster/replicatool.bash
EXTRA_DIST += test/cluster/quorum.bash
cluster_tests += test/cluster/witness.test
cluster_tests += test/cluster/witness_storage.test
EXTRA_DIST += test/cluster/witness.bash test/cluster/witness_ceph.bash test/cluster/witness_nfs.bash
EXTRA_DIST += test/cluster/witness_unit.test test/cluster/setup_promises.test
EXTRA_DIST += test/cluster/host_unit.test test/cluster/drop_ins.test
EXTRA_DIST += test/cluster/setup_pgsql.test
EXTRA_DIST += test/cluster/witness_fuse.bash test/cluster/witness_fuse.py
cluster_tests += test/cluster/libquorum.test
cluster_tests += test/cluster/device.test
cluster_tests += test/cluster/savings_quorum.test
cluster_tests += test/cluster/quorum_changes.test test/cluster/quorum_predict.test
cluster_tests += test/cluster/quorum_device.test
cluster_tests += test/cluster/upgrade_a20f7210.test test/cluster/stored.test
cluster_tests += test/cluster/pacemaker_upgrade.test test/cluster/too_old.test
EXTRA_DIST += test/cluster/stored test/cluster/stored_setup.py
EXTRA_DIST += test/cluster/upgrade_clients.bash test/cluster/upgrade_quorum.bash
EXTRA_DIST += test/cluster/upgrade_replicas.bash test/cluster/upgrade_ring.bash
cluster_tests += test/cluster/keys.test test/cluster/links_status.test
cluster_tests += test/cluster/shutdown.test
cluster_tests += test/cluster/log.test
cluster_tests += test/cluster/log_file.test
cluster_tests += test/cluster/engine.test
cluster_tests += test/cluster/sam.test
cluster_tests += test/cluster/sam_example.test test/cluster/sam_outage.test
cluster_tests += test/cluster/samfault.test
cluster_tests += test/cluster/samkeys.test
cluster_tests += test/cluster/savings.test test/cluster/broker.test
cluster_tests += test/cluster/sealing.test test/cluster/defaults.test
EXTRA_DIST += test/cluster/defaults_files.py
cluster_tests += test/cluster/flood.test
cluster_tests += test/cluster/reload.test test/cluster/reload_tools.test
cluster_tests += test/cluster/nodes.test
cluster_tests += test/cluster/witness_tools.test test/cluster/witness_reload.test
cluster_tests += test/cluster/record.test test/cluster/diagnosis.test test/cluster/explain.test
cluster_tests += test/cluster/fence.test test/cluster/views.test
EXTRA_DIST += test/cluster/views.py test/cluster/views.table test/cluster/views_timeline.js
cluster_tests += test/cluster/naming.test
cluster_tests += test/cluster/stats.test
cluster_tests += test/cluster/survive.test
cluster_tests += test/cluster/access.test test/cluster/access_upgrade.test
cluster_tests += test/cluster/sam_waiting.test test/cluster/ledger.test
cluster_tests += test/cluster/guide_programs.test test/cluster/python_lead.test
EXTRA_DIST += test/cluster/access_cases.py test/cluster/guide_client.py
EXTRA_DIST += test/cluster/causes.test
TESTS += $(cluster_tests)
EXTRA_DIST += $(cluster_tests) test/cluster/lib.bash test/cluster/measures.bash \
	test/cluster/measure test/cluster/upgrade.bash test/cluster/links.bash

check_PROGRAMS += test/cluster/fault
test_cluster_fault_SOURCES = test/cluster/fault.c

check_PROGRAMS += test/cluster/device
test_cluster_device_SOURCES = test/cluster/device.c
test_cluster_device_LDADD = libcorosync_client.la
check_PROGRAMS += test/cluster/manager
test_cluster_manager_SOURCES = test/cluster/manager.c
check_PROGRAMS += test/cluster/backup
test_cluster_backup_SOURCES = test/cluster/backup.c
EXTRA_DIST += test/cluster/backup.bash
check_PROGRAMS += test/cluster/slow_line
test_cluster_slow_line_SOURCES = test/cluster/slow_line.c

check_PROGRAMS += test/cluster/tracker
test_cluster_tracker_SOURCES = test/cluster/tracker.c
test_cluster_tracker_LDADD = libcfg.la libcorosync_common.la

# The client of the example engine, for the upgrade tests.
check_PROGRAMS += test/cluster/counter
test_cluster_counter_SOURCES = examples/engine/counter.c examples/engine/counter.h
test_cluster_counter_CFLAGS = $(AM_CFLAGS) -Wno-unused-parameter
test_cluster_counter_LDADD = libcorosync_client.la libcorosync_common.la

check_LTLIBRARIES += test/cluster/slow_disk.la
test_cluster_slow_disk_la_SOURCES = test/cluster/slow_disk.c
test_cluster_slow_disk_la_LDFLAGS = -module -avoid-version -shared -rpath /nowhere
test_cluster_slow_disk_la_LIBADD = -ldl
check_LTLIBRARIES += test/cluster/synced_disk.la
test_cluster_synced_disk_la_SOURCES = test/cluster/synced_disk.c
test_cluster_synced_disk_la_LDFLAGS = -module -avoid-version -shared -rpath /nowhere
EXTRA_DIST += test/cluster/power.bash
check_LTLIBRARIES += test/cluster/false_clock.la
test_cluster_false_clock_la_SOURCES = test/cluster/false_clock.c
test_cluster_false_clock_la_LDFLAGS = -module -avoid-version -shared -rpath /nowhere
test_cluster_false_clock_la_LIBADD = -ldl

.PHONY: check-causes
check-causes: all test/cluster/fault test/cluster/cpgload
	bash $(top_srcdir)/test/cluster/causes.test

include test/cluster/chaos.mk
include test/cluster/cpgload.mk
include test/cluster/libquorum.mk
include test/cluster/machines.mk
include test/cluster/sam.mk
include test/cluster/savings.mk

# The upgrade tests keep their builds of the released versions until `make distclean`.
distclean-local:
	rm -rf test/cluster/released test/cluster/unpacked* test/twin/results

.PHONY: check-fences
check-fences: all test/cluster/cpgload test/cluster/fault test/cluster/synced_disk.la
	bash $(srcdir)/test/cluster/fence.test 1 100

.PHONY: check-cluster
check-cluster:
	$(MAKE) check TESTS='$(cluster_tests)'

check_LTLIBRARIES += test/cluster/toy.la
test_cluster_toy_la_SOURCES = test/cluster/toy.c
test_cluster_toy_la_LDFLAGS = -module -avoid-version -shared -rpath /nowhere

check_PROGRAMS += test/cluster/sniffer
test_cluster_sniffer_SOURCES = test/cluster/sniffer.c
check_PROGRAMS += test/cluster/flood
test_cluster_flood_SOURCES = test/cluster/flood.c

# SPDX-License-Identifier: BSD-3-Clause
# These tests run real daemons in network namespaces.  They are skipped with a reason where network
# namespaces are not permitted.  `make check` does not run `measure`.
cluster_tests = test/cluster/config/refuse.test
cluster_tests += test/cluster/membership/repair.test
cluster_tests += test/cluster/membership/load.test
cluster_tests += test/cluster/membership/partition.test
cluster_tests += test/cluster/degraded/bridge.test
cluster_tests += test/cluster/degraded/bypass.test
EXTRA_DIST += test/cluster/degraded/bypass.bash
cluster_tests += test/cluster/degraded/sick.test test/cluster/degraded/deadline.test \
	test/cluster/degraded/probation.test
cluster_tests += test/cluster/degraded/slow_member.test
EXTRA_DIST += test/cluster/degraded/sick.bash test/cluster/degraded/sick_scenes.bash
cluster_tests += test/cluster/clients/prefix.test
EXTRA_DIST += test/cluster/clients/prefix.bash
cluster_tests += test/cluster/network/foreign.test
cluster_tests += test/cluster/clients/client.test test/cluster/clients/crowd.test
cluster_tests += test/cluster/network/transport.test
cluster_tests += test/cluster/network/loss.test
cluster_tests += test/cluster/membership/token.test
cluster_tests += test/cluster/diagnosis/alerts.test test/cluster/diagnosis/crash_report.test
cluster_tests += test/cluster/membership/alarms.test
cluster_tests += test/cluster/membership/many.test test/cluster/membership/large.test
EXTRA_DIST += test/cluster/membership/large.bash test/bench/large
cluster_tests += test/cluster/clients/slow.test
cluster_tests += test/cluster/clients/paused.test
cluster_tests += test/cluster/clients/churn.test
cluster_tests += test/cluster/degraded/receive.test
cluster_tests += test/cluster/degraded/partial.test test/cluster/pacemaker/partial_sbd.test
EXTRA_DIST += test/cluster/degraded/partial.bash test/cluster/pacemaker/partial_pacemaker.test
cluster_tests += test/cluster/membership/alone.test
cluster_tests += test/cluster/daemon/disk.test
cluster_tests += test/cluster/membership/numbers.test
cluster_tests += test/cluster/network/hosts.test test/cluster/network/addresses.test
cluster_tests += test/cluster/membership/token_pause.test test/cluster/membership/outage.test \
	test/cluster/membership/patience.test
cluster_tests += test/cluster/pacemaker/sbd_rejoin.test
EXTRA_DIST += test/cluster/pacemaker/sbd_imitation.bash
cluster_tests += test/cluster/daemon/notify.test
cluster_tests += test/cluster/config/verdict.test
cluster_tests += test/cluster/membership/guest_agent.test
EXTRA_DIST += test/cluster/membership/guest_agent.bash
cluster_tests += test/cluster/clients/container.test
cluster_tests += test/cluster/daemon/limits.test
cluster_tests += test/cluster/daemon/priority.test
cluster_tests += test/cluster/degraded/slow_line.test test/cluster/network/lines.test
cluster_tests += test/cluster/network/trains.test test/cluster/network/backup.test
cluster_tests += test/cluster/network/interfaces.test
cluster_tests += test/cluster/network/links.test test/cluster/config/links_reload.test \
	test/cluster/network/mtu.test
cluster_tests += test/cluster/config/moves.test test/cluster/proxmox/proxmox.test \
	test/cluster/proxmox/pmxcfs.test
EXTRA_DIST += test/cluster/proxmox/proxmox.bash test/cluster/proxmox/pmxcfs_restarts
cluster_tests += test/cluster/encryption/rekey.test
TESTS += test/cluster/deliveries.test
EXTRA_DIST += test/cluster/deliveries.bash test/cluster/deliveries.test
cluster_tests += test/cluster/setup/setup_device.test test/cluster/setup/setup_witness.test
EXTRA_DIST += test/cluster/pacemaker/pair.bash test/cluster/witnesses/witness_pacemaker.test
cluster_tests += test/cluster/setup/setup.test test/cluster/setup/setup_change.test
cluster_tests += test/cluster/setup/setup_upgrade.test
cluster_tests += test/cluster/setup/setup_defaults.test
cluster_tests += test/cluster/setup/setup_files.test test/cluster/diagnosis/reports.test
cluster_tests += test/cluster/setup/setup_names.test test/cluster/setup/setup_timeouts.test
cluster_tests += test/cluster/setup/setup_advice.test test/cluster/setup/setup_rename.test
EXTRA_DIST += test/cluster/setup/setup_pacemaker.test test/cluster/setup/commands.test \
	test/cluster/setup/commands.bash
cluster_tests += test/cluster/setup/setup_replicas.test test/cluster/setup/setup_resources.test
cluster_tests += test/cluster/setup/setup_placement.test
EXTRA_DIST += test/cluster/setup/setup_placement.py
cluster_tests += test/cluster/setup/matrix.test
EXTRA_DIST += test/cluster/setup/matrix.bash test/cluster/setup/matrix_forced.bash \
	test/cluster/setup/matrix_jobs.bash test/cluster/setup/matrix_drbd \
	test/cluster/setup/matrix_advice.py test/cluster/setup/matrix_cells.py \
	test/cluster/setup/matrix_model.py
cluster_tests += test/cluster/setup/setup_failover.test test/cluster/setup/setup_past.test
cluster_tests += test/cluster/setup/setup_power.test test/cluster/setup/setup_members.test
cluster_tests += test/cluster/setup/setup_remote.test test/cluster/proxmox/proxmox_unit.test
cluster_tests += test/cluster/setup/setup_provider.test
cluster_tests += test/cluster/python/python.test test/cluster/replicas/replicatool.test
EXTRA_DIST += test/cluster/python/python.bash
cluster_tests += test/cluster/clients/client_unit.test test/cluster/python/recipes.test
cluster_tests += test/cluster/clients/socket_files.test
cluster_tests += test/cluster/sam/sam_hang.test
EXTRA_DIST += test/cluster/clients/contained.py test/cluster/python/recipes.bash
cluster_tests += test/cluster/quorum/quorum.test
cluster_tests += test/cluster/quorum/voters.test test/cluster/quorum/outdated.test
cluster_tests += test/cluster/quorum/outdated_votes.test test/cluster/quorum/outdated_rejoin.test
cluster_tests += test/cluster/quorum/outdated_yields.test
cluster_tests += test/cluster/quorum/lease.test test/cluster/quorum/lease_boot.test \
	test/cluster/quorum/lease_time.test
cluster_tests += test/cluster/replicas/replica.test test/cluster/replicas/replica_faults.test
cluster_tests += test/cluster/replicas/replica_nodes.test test/cluster/replicas/replica_history.test
cluster_tests += test/cluster/replicas/replica_deploy.test test/cluster/replicas/replica_disk.test
cluster_tests += test/cluster/replicas/replica_mistakes.test \
	test/cluster/replicas/replica_health.test
cluster_tests += test/cluster/replicas/replica_load.test
EXTRA_DIST += python/tests/flood.py
cluster_tests += test/cluster/replicas/replica_crash.test
cluster_tests += test/cluster/replicas/replica_lead.test
cluster_tests += test/cluster/replicas/replica_table.test
EXTRA_DIST += test/cluster/replicas/replica_table.py test/cluster/replicas/replica_table_cases.py \
	test/cluster/replicas/replica_table_cells.py test/cluster/replicas/replica_table_faults.py \
	test/cluster/replicas/replica_table_group.py test/replica/worker.py
EXTRA_DIST += python/tests/candidate.py python/tests/under_gevent.py test/support/gevent.sh
check_PROGRAMS += test/cluster/replicas/candidate
test_cluster_replicas_candidate_SOURCES = test/cluster/replicas/candidate.c
test_cluster_replicas_candidate_LDADD = libcorosync_replica.la
cluster_tests += test/cluster/replicas/replica_many.test
EXTRA_DIST += test/cluster/replicas/replica.bash test/cluster/replicas/replicatool.bash
EXTRA_DIST += test/cluster/quorum/quorum.bash
cluster_tests += test/cluster/witnesses/witness.test
cluster_tests += test/cluster/witnesses/witness_storage.test
EXTRA_DIST += test/cluster/witnesses/witness.bash test/cluster/witnesses/witness_ceph.bash \
	test/cluster/witnesses/witness_nfs.bash
EXTRA_DIST += test/cluster/witnesses/witness_unit.test test/cluster/setup/setup_promises.test
EXTRA_DIST += test/cluster/daemon/host_unit.test test/cluster/daemon/drop_ins.test
EXTRA_DIST += test/cluster/setup/setup_pgsql.test
EXTRA_DIST += test/cluster/witnesses/witness_fuse.bash test/cluster/witnesses/witness_fuse.py
cluster_tests += test/cluster/quorum/libquorum.test
cluster_tests += test/cluster/quorum/device.test
cluster_tests += test/cluster/savings/savings_quorum.test
cluster_tests += test/cluster/quorum/quorum_changes.test test/cluster/quorum/quorum_predict.test
cluster_tests += test/cluster/quorum/quorum_device.test
cluster_tests += test/cluster/upgrades/upgrade_a20f7210.test test/cluster/upgrades/stored.test
cluster_tests += test/cluster/upgrades/pacemaker_upgrade.test test/cluster/upgrades/too_old.test
EXTRA_DIST += test/cluster/upgrades/stored test/cluster/upgrades/stored_setup.py
EXTRA_DIST += test/cluster/upgrades/upgrade_clients.bash test/cluster/upgrades/upgrade_quorum.bash
EXTRA_DIST += test/cluster/upgrades/upgrade_replicas.bash test/cluster/upgrades/upgrade_ring.bash
cluster_tests += test/cluster/daemon/keys.test test/cluster/diagnosis/links_status.test
cluster_tests += test/cluster/daemon/shutdown.test
cluster_tests += test/cluster/daemon/log.test
cluster_tests += test/cluster/daemon/log_file.test
cluster_tests += test/cluster/daemon/engine.test
cluster_tests += test/cluster/sam/sam.test
cluster_tests += test/cluster/sam/sam_example.test test/cluster/sam/sam_outage.test
cluster_tests += test/cluster/sam/samfault.test
cluster_tests += test/cluster/sam/samkeys.test
cluster_tests += test/cluster/savings/savings.test test/cluster/broker/broker.test
cluster_tests += test/cluster/encryption/sealing.test test/cluster/encryption/defaults.test
EXTRA_DIST += test/cluster/encryption/defaults_files.py
cluster_tests += test/cluster/encryption/flood.test
cluster_tests += test/cluster/config/reload.test test/cluster/config/reload_tools.test
cluster_tests += test/cluster/config/nodes.test
cluster_tests += test/cluster/witnesses/witness_tools.test \
	test/cluster/witnesses/witness_reload.test
cluster_tests += test/cluster/diagnosis/record.test test/cluster/diagnosis/diagnosis.test \
	test/cluster/diagnosis/explain.test
cluster_tests += test/cluster/diagnosis/fence.test test/cluster/diagnosis/views.test
EXTRA_DIST += test/cluster/diagnosis/views.py test/cluster/diagnosis/views.table \
	test/cluster/diagnosis/views_timeline.js
cluster_tests += test/cluster/diagnosis/naming.test
cluster_tests += test/cluster/diagnosis/stats.test
cluster_tests += test/cluster/diagnosis/survive.test
cluster_tests += test/cluster/clients/access.test test/cluster/clients/access_upgrade.test
cluster_tests += test/cluster/sam/sam_waiting.test test/cluster/ledger/ledger.test
cluster_tests += test/cluster/replicas/guide_programs.test test/cluster/python/python_lead.test
EXTRA_DIST += test/cluster/clients/access_cases.py test/cluster/replicas/guide_client.py
EXTRA_DIST += test/cluster/diagnosis/causes.test
TESTS += $(cluster_tests)
EXTRA_DIST += $(cluster_tests) test/cluster/lib.bash test/cluster/measures.bash \
	test/cluster/measure test/cluster/upgrades/upgrade.bash test/cluster/network/links.bash

check_PROGRAMS += test/cluster/fault
test_cluster_fault_SOURCES = test/cluster/fault.c

check_PROGRAMS += test/cluster/device
test_cluster_device_SOURCES = test/cluster/device.c
test_cluster_device_LDADD = libcorosync_client.la
check_PROGRAMS += test/cluster/manager
test_cluster_manager_SOURCES = test/cluster/manager.c
check_PROGRAMS += test/cluster/backup
test_cluster_backup_SOURCES = test/cluster/backup.c
EXTRA_DIST += test/cluster/network/backup.bash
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

include test/cluster/chaos.mk
include test/cluster/cpgload.mk
include test/cluster/libquorum.mk
include test/cluster/machines.mk
include test/cluster/sam.mk
include test/cluster/savings.mk

# The upgrade tests keep their builds of the released versions until `make distclean`.
distclean-local:
	rm -rf test/cluster/released test/cluster/unpacked* test/twin/results

check_LTLIBRARIES += test/cluster/toy.la
test_cluster_toy_la_SOURCES = test/cluster/toy.c
test_cluster_toy_la_LDFLAGS = -module -avoid-version -shared -rpath /nowhere

check_PROGRAMS += test/cluster/encryption/sniffer
test_cluster_encryption_sniffer_SOURCES = test/cluster/encryption/sniffer.c
check_PROGRAMS += test/cluster/encryption/flood
test_cluster_encryption_flood_SOURCES = test/cluster/encryption/flood.c

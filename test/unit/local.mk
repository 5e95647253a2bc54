# SPDX-License-Identifier: BSD-3-Clause
# Tests that start no daemon.  Without _SOURCES, NAME is made of NAME.c.  A test links the
# objects of libraries.  With flags of its own, automake would compile all its sources again.
EXTRA_DIST += test/unit/abi test/unit/planted
unit_scripts = test/unit/test_abi.sh test/unit/test_conf.sh \
	test/unit/test_fplay.sh test/unit/test_headers.sh \
	test/unit/test_install.sh test/unit/test_keygen.sh test/unit/test_man.sh \
	test/unit/test_quickstart.sh test/unit/test_version.sh test/unit/test_known.sh \
	test/unit/test_sam_example.sh test/unit/test_savings_readme.sh test/unit/test_tidy.sh \
	test/unit/test_ledger_cmake.sh \
	test/unit/test_timeline.sh test/unit/test_unit_file.sh test/unit/test_left_out.sh \
	test/unit/test_configure.sh test/unit/test_lint.sh test/unit/test_setup_edit.py \
	test/unit/test_pages.sh test/unit/test_setup_witness.py \
	test/unit/test_setup_time.py test/unit/test_setup_judge.py test/unit/test_setup_files.py \
	test/unit/test_setup_defaults.py \
	test/unit/test_setup_past.py test/unit/test_setup_uidgid.py test/unit/test_setup_status.py
unit_scripts += test/unit/test_explain.py
unit_scripts += test/unit/test_hardening.sh
unit_scripts += test/unit/test_setup_members.py
unit_scripts += test/unit/test_setup_steps.py test/unit/test_setup_rollback.py
unit_scripts += test/unit/test_setup_failover.py test/unit/test_setup_layout.py
unit_scripts += test/unit/test_witness_tool.sh
unit_scripts += test/unit/test_setup_drbd.py
EXTRA_DIST += test/unit/setup_drbd.states
unit_scripts += test/unit/test_setup_workload.py test/unit/test_setup_checks.py
unit_scripts += test/unit/test_setup_advice.py test/unit/test_setup_messages.py
EXTRA_DIST += test/unit/saved.py test/unit/crm_mon test/unit/explain
TESTS += $(unit_scripts)
EXTRA_DIST += $(unit_scripts) test/unit/conf test/unit/stock test/unit/test_crypto_fips.sh \
	test/unit/timeline_browser.js test/package.json

unit_tests = test/unit/test_base test/unit/test_confdb_names test/unit/test_config \
	test/unit/test_config_keys test/unit/test_config_parse test/unit/test_config_styles \
	test/unit/test_config_links test/unit/test_checksum test/unit/test_thread \
	test/unit/test_config_tolerated \
	test/unit/test_config_values test/unit/test_core test/unit/test_cpg test/unit/test_cpg_pid \
	test/unit/test_cpg_bypass test/unit/test_cpg_message test/unit/test_cpg_pmxcfs \
	test/unit/test_fplay test/unit/test_key_file test/unit/test_last_words \
	test/unit/test_address_times \
	test/unit/test_libcpg_parts test/unit/test_local test/unit/test_log test/unit/test_net \
	test/unit/test_nodes test/unit/test_process test/unit/test_reload test/unit/test_ring \
	test/unit/test_sam test/unit/test_sam_daemon test/unit/test_sam_endings \
	test/unit/test_sam_replica test/unit/test_sam_suspension test/unit/test_loans \
	test/unit/test_savings test/unit/test_observer_lists test/unit/test_observer_notices \
	test/unit/test_shell_nodes test/unit/test_store test/unit/test_sync test/unit/test_totem \
	test/unit/test_backlog test/unit/test_window test/unit/test_stall test/unit/test_wait \
	test/unit/test_wire test/unit/test_wire_level \
	test/unit/test_recorder test/unit/test_votequorum_engine test/unit/test_votequorum_rules \
	test/unit/test_votequorum_cases
unit_tests += test/unit/test_votequorum_forecast test/unit/test_votequorum_verdicts
unit_tests += test/unit/test_votequorum_client
unit_tests += test/unit/test_work
unit_tests += test/unit/test_watchdog
test_unit_test_watchdog_LDADD = $(core_test_libs)
unit_tests += test/unit/test_observer_alerts
unit_tests += test/unit/test_plan test/unit/test_pathset
unit_tests += test/unit/test_silences
unit_tests += test/unit/test_quorumtool_witness
if HAVE_VERBS
unit_tests += test/unit/test_verbs
endif
unit_tests += test/unit/test_crypto
check_PROGRAMS += $(unit_tests)
TESTS += $(unit_tests)
TESTS += test/unit/test_crypto_fips.sh

# The ring and its network.
test_unit_test_base_LDADD = libbase.la $(CHECK_LIBS)
test_unit_test_crypto_LDADD = libseal.la libbase.la $(CHECK_LIBS)
test_unit_test_net_SOURCES = test/unit/test_net.c test/unit/test_net.h test/unit/test_net_cable.c \
	test/unit/test_net_evidence.c test/unit/test_net_fabric.c test/unit/test_net_fabric.h \
	test/unit/test_net_iba.c test/unit/test_net_trains.c test/unit/test_net_udp.c \
	test/unit/test_net_udpu.c test/unit/test_net_links.c test/unit/test_dscp.h
test_unit_test_net_LDADD = libnet.la libbase.la $(CHECK_LIBS)
test_unit_test_checksum_LDADD = libtotem.la libbase.la $(CHECK_LIBS)
test_unit_test_backlog_LDADD = libtotem.la libbase.la $(CHECK_LIBS)
unit_tests += test/unit/test_exclusion
test_unit_test_exclusion_LDADD = libtotem.la libbase.la $(CHECK_LIBS)
test_unit_test_wire_LDADD = libtotem.la libbase.la $(CHECK_LIBS)
test_unit_test_wire_level_LDADD = libtotem.la libbase.la $(CHECK_LIBS)
test_unit_test_stall_LDADD = libtotem.la libbase.la $(CHECK_LIBS)
test_unit_test_window_LDADD = libtotem.la libbase.la $(CHECK_LIBS)
test_unit_test_wait_LDADD = libtotem.la libbase.la $(CHECK_LIBS)
test_unit_test_totem_LDADD = libtotem.la libbase.la $(CHECK_LIBS)
test_unit_test_verbs_SOURCES = test/unit/test_verbs.c exec/net/verbs/route.c exec/net/verbs/send.c
test_unit_test_verbs_CFLAGS = $(AM_CFLAGS) $(VERBS_CFLAGS)
test_unit_test_verbs_LDADD = libbase.la $(VERBS_LIBS) $(CHECK_LIBS)

# The other parts of the daemon.
core_test_libs = libcore.la libtotem.la libnet.la libbase.la $(CHECK_LIBS)
test_unit_test_config_LDADD = $(core_test_libs)
test_unit_test_config_keys_LDADD = $(core_test_libs)
test_unit_test_config_parse_LDADD = $(core_test_libs)
test_unit_test_config_styles_LDADD = $(core_test_libs)
test_unit_test_config_links_LDADD = $(core_test_libs)
test_unit_test_config_tolerated_LDADD = $(core_test_libs)
test_unit_test_config_values_LDADD = $(core_test_libs)
unit_scripts += test/unit/test_lists.sh
EXTRA_DIST += test/unit/lists
check_PROGRAMS += test/unit/lists_print
test_unit_lists_print_SOURCES = test/unit/lists_print.c exec/daemon/daemon_keys.c \
	exec/daemon/reload_common.c
test_unit_lists_print_LDADD = $(replay_libs)
test_unit_test_core_LDADD = $(core_test_libs)
test_unit_test_work_SOURCES = test/unit/test_work.c exec/state/storage.c
test_unit_test_work_LDADD = libcore.la libbase.la $(CHECK_LIBS)
test_unit_test_quorumtool_witness_LDADD = tools/quorumtool/quorumtool_witness.$(OBJEXT) $(CHECK_LIBS)
test_unit_test_thread_LDADD = libcore.la $(CHECK_LIBS)
test_unit_test_key_file_LDADD = exec/daemon/key_file.lo $(CHECK_LIBS)
test_unit_test_last_words_SOURCES = test/unit/test_last_words.c exec/lastword/last_words.c
test_unit_test_last_words_CFLAGS = $(AM_CFLAGS) -UCS_PROGRAMDIR -DCS_PROGRAMDIR='"."'
test_unit_test_last_words_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=clock_gettime
test_unit_test_last_words_LDADD = libbase.la $(CHECK_LIBS)
test_unit_test_address_times_SOURCES = test/unit/test_address_times.c \
	exec/address/start_names.c exec/address/start_nodes.c
test_unit_test_address_times_LDADD = libnet.la $(core_test_libs) $(QB_LIBS)
test_unit_test_local_LDADD = $(core_test_libs)
test_unit_test_log_SOURCES = test/unit/test_log.c exec/log/log.c exec/log/log_target.c
test_unit_test_log_LDADD = libcore.la libbase.la $(QB_LIBS) $(CHECK_LIBS)
test_unit_test_nodes_SOURCES = test/unit/test_nodes.c exec/address/start_nodes.c
test_unit_test_nodes_LDADD = $(core_test_libs)
test_unit_test_pathset_LDADD = $(core_test_libs)
test_unit_test_plan_LDADD = $(core_test_libs)
test_unit_test_process_SOURCES = test/unit/test_process.c exec/lastword/last_words.c \
	exec/daemon/process.c exec/log/recorder_crash.c exec/os/memory.c
test_unit_test_process_LDADD = exec/ipc/hangup.lo libcore.la libnet.la libbase.la $(QB_LIBS) $(CHECK_LIBS)
test_unit_test_recorder_SOURCES = test/unit/test_recorder.c exec/log/log.c exec/log/log_target.c \
	exec/log/recorder.c exec/log/recorder_keep.c exec/log/recorder_disk.c \
	exec/log/recorder_history.c exec/log/record_past.c exec/log/pause_watch.c \
	exec/log/pause_judge.c exec/log/recorder_notes.c exec/os/counters.c exec/os/clock.c
test_unit_test_recorder_LDADD = libcore.la libbase.la $(QB_LIBS) $(CHECK_LIBS)
test_unit_test_observer_alerts_SOURCES = test/unit/test_observer_alerts.c exec/observer/alerts.c \
	exec/observer/alerts_links.c exec/observer/lines.c
test_unit_test_observer_alerts_LDADD = libbase.la $(CHECK_LIBS)
test_unit_test_observer_lists_SOURCES = test/unit/test_observer_lists.c test/support/observed.h exec/observer/lists.c \
	exec/observer/lines.c
test_unit_test_observer_lists_LDADD = libnet.la libbase.la $(CHECK_LIBS)
test_unit_test_observer_notices_SOURCES = test/unit/test_observer_notices.c exec/observer/notices.c \
	exec/observer/notices_missing.c \
	exec/observer/paths.c exec/observer/lines.c exec/observer/health.c \
	exec/observer/rules.c
test_unit_test_observer_notices_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=totem_peer,--wrap=totem_path
test_unit_test_observer_notices_LDADD = libcore.la libtotem.la libnet.la libbase.la $(QB_LIBS) $(CHECK_LIBS)
test_unit_test_shell_nodes_SOURCES = test/unit/test_shell_nodes.c exec/ring/shell_nodes.c \
	exec/ring/shell_follow.c exec/ring/shell_standby.c exec/ring/shell_links.c \
	exec/ring/shell_sealing.c exec/observer/history.c exec/observer/lines.c \
	exec/observer/links.c exec/observer/lists.c exec/observer/sealing.c
test_unit_test_shell_nodes_LDADD = libcore.la libtotem.la libnet.la libbase.la $(QB_LIBS) $(CHECK_LIBS)
test_unit_test_silences_SOURCES = test/unit/test_silences.c exec/observer/silence_watch.c \
	exec/state/silences_file.c exec/stats/stats_silences.c
test_unit_test_silences_LDADD = $(core_test_libs)
test_unit_test_store_LDADD = $(core_test_libs)
test_unit_test_sync_LDADD = $(core_test_libs)

# The engines.
test_unit_test_cpg_LDADD = libcpgengine.la $(CHECK_LIBS)
test_unit_test_cpg_bypass_LDADD = libcpgengine.la $(CHECK_LIBS)
test_unit_test_cpg_message_LDADD = libcpgengine.la $(CHECK_LIBS)
test_unit_test_cpg_pid_LDADD = libcpgengine.la $(CHECK_LIBS)
test_unit_test_cpg_pmxcfs_LDADD = libcpgengine.la $(CHECK_LIBS)
test_unit_test_reload_LDADD = libcfgparts.la libmockhost.la $(core_test_libs)
test_unit_test_votequorum_engine_SOURCES = test/unit/test_votequorum_engine.c exec/vqsim/cluster.c \
	exec/vqsim/cluster.h exec/vqsim/keys.c exec/vqsim/witness.c test/unit/votequorum_world.c \
	test/unit/votequorum_world.h
test_unit_test_votequorum_engine_LDADD = libvotequorumparts.la libbase.la $(CHECK_LIBS)
test_unit_test_votequorum_forecast_SOURCES = test/unit/test_votequorum_forecast.c \
	exec/vqsim/cluster.c exec/vqsim/keys.c exec/vqsim/witness.c test/unit/votequorum_world.c
test_unit_test_votequorum_forecast_LDADD = libvotequorumparts.la libbase.la $(CHECK_LIBS)
test_unit_test_votequorum_client_SOURCES = test/unit/test_votequorum_client.c \
	exec/vqsim/cluster.c exec/vqsim/keys.c exec/vqsim/witness.c test/unit/votequorum_world.c
test_unit_test_votequorum_client_LDADD = libvotequorumparts.la libbase.la $(CHECK_LIBS)
test_unit_test_votequorum_cases_LDADD = libvotequorumparts.la libbase.la $(CHECK_LIBS)
test_unit_test_votequorum_rules_LDADD = libvotequorumparts.la libbase.la $(CHECK_LIBS)
test_unit_test_votequorum_verdicts_SOURCES = test/unit/test_votequorum_verdicts.c \
	test/unit/votequorum_rings.c test/unit/votequorum_rings.h
test_unit_test_votequorum_verdicts_LDADD = libvotequorumparts.la libbase.la $(CHECK_LIBS)
TESTS += test/unit/test_votequorum_released.sh
EXTRA_DIST += test/unit/test_votequorum_released.sh test/unit/votequorum_released.c

# The libraries.  A test with sources of a library contains the functions that these call.
test_unit_test_confdb_names_LDADD = lib/confdb/confdb_names.lo $(CHECK_LIBS) -lpthread
test_unit_test_libcpg_parts_LDADD = lib/cpg/cpg_dispatch.lo lib/client/dispatch.lo \
	lib/client/signals.lo $(CHECK_LIBS) -lpthread
test_unit_test_ring_LDADD = $(CHECK_LIBS) -lpthread
test_unit_test_sam_LDADD = libsam.la libcorosync_common.la $(CHECK_LIBS)
test_unit_test_sam_daemon_LDADD = lib/sam/sam_daemon.lo lib/sam/sam_ping.lo $(CHECK_LIBS)
test_unit_test_sam_endings_LDADD = libsam.la libcorosync_common.la $(CHECK_LIBS)
test_unit_test_sam_suspension_LDADD = lib/sam/sam_suspension.lo lib/sam/sam_watch.lo libsam.la \
	$(CHECK_LIBS)
test_unit_test_sam_replica_LDADD = libsam.la libcorosync_replica.la $(CHECK_LIBS)
test_unit_test_loans_LDADD = libreplicaparts.la $(CHECK_LIBS)

# corosync-fplay, and two programs that write records for it.
check_PROGRAMS += test/unit/recordmake test/unit/timeline_records
test_unit_recordmake_SOURCES = test/unit/recordmake.c test/unit/recordmake.h
test_unit_recordmake_CFLAGS = $(AM_CFLAGS) -DRECORDMAKE_MAIN
test_unit_recordmake_LDADD = libcore.la libbase.la -lpthread
test_unit_timeline_records_LDADD = libcore.la libbase.la
test_unit_test_fplay_SOURCES = test/unit/test_fplay.c test/unit/recordmake.c \
	test/unit/recordmake.h tools/fplay/fplay_file.c tools/fplay/fplay_find.c \
	tools/fplay/fplay_print.c tools/fplay/fplay_ring.c \
	tools/fplay/fplay_config.c tools/fplay/fplay_json.c
test_unit_test_fplay_LDADD = libcore.la libbase.la $(JSON_LIBS) $(CHECK_LIBS) -lpthread

# The example of a replicated program.
test_unit_test_savings_SOURCES = test/unit/test_savings.c test/unit/savings_bus.c \
	test/unit/savings_bus.h examples/savings/bank.c examples/savings/wire.c \
	examples/savings/replica.c examples/savings/round.c
test/unit/test_saving%.o test/unit/savings_%.o: AM_CPPFLAGS += -I$(srcdir)/examples/savings
test_unit_test_savings_LDFLAGS = -Wl,--wrap=malloc -Wl,--wrap=calloc -Wl,--wrap=realloc
test_unit_test_savings_LDADD = $(CHECK_LIBS)

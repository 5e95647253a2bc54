# SPDX-License-Identifier: BSD-3-Clause
# Tests that start no daemon.  Without _SOURCES, NAME is made of NAME.c.  A test links the
# objects of libraries.  With flags of its own, automake would compile all its sources again.
unit_scripts =
unit_tests =
TESTS += $(unit_scripts)
EXTRA_DIST += $(unit_scripts)
check_PROGRAMS += $(unit_tests)
TESTS += $(unit_tests)
core_test_libs = libcore.la libtotem.la libnet.la libbase.la $(CHECK_LIBS)

# --- the whole tree ---
unit_scripts += test/unit/test_configure.sh test/unit/test_hardening.sh test/unit/test_install.sh \
	test/unit/test_left_out.sh test/unit/test_quickstart.sh test/unit/test_version.sh

# --- docs ---
unit_scripts += test/unit/docs/test_pages.sh test/unit/docs/test_words.py

# --- examples/ledger ---
unit_scripts += test/unit/examples/ledger/test_ledger_cmake.sh

# --- examples/savings ---
unit_scripts += test/unit/examples/savings/test_savings_readme.sh
unit_tests += test/unit/examples/savings/test_savings
test_unit_examples_savings_test_savings_SOURCES = test/unit/examples/savings/test_savings.c \
	test/unit/examples/savings/savings_bus.c test/unit/examples/savings/savings_bus.h \
	examples/savings/bank.c examples/savings/wire.c examples/savings/replica.c \
	examples/savings/round.c
test/unit/examples/savings/test_saving%.o test/unit/examples/savings/savings_%.o: AM_CPPFLAGS += -I$(srcdir)/examples/savings
test_unit_examples_savings_test_savings_LDFLAGS = -Wl,--wrap=malloc -Wl,--wrap=calloc \
	-Wl,--wrap=realloc
test_unit_examples_savings_test_savings_LDADD = $(CHECK_LIBS)

# --- exec/address ---
unit_tests += test/unit/exec/address/test_address_times test/unit/exec/address/test_local \
	test/unit/exec/address/test_plan test/unit/exec/address/test_resolve \
	test/unit/exec/address/test_start_nodes
test_unit_exec_address_test_address_times_SOURCES = test/unit/exec/address/test_address_times.c \
	exec/address/start_names.c exec/address/start_nodes.c
test_unit_exec_address_test_address_times_LDADD = libnet.la $(core_test_libs) $(QB_LIBS)
test_unit_exec_address_test_local_LDADD = $(core_test_libs)
test_unit_exec_address_test_start_nodes_SOURCES = test/unit/exec/address/test_start_nodes.c \
	exec/address/start_nodes.c
test_unit_exec_address_test_start_nodes_LDADD = $(core_test_libs)
test_unit_exec_address_test_plan_LDADD = $(core_test_libs)
test_unit_exec_address_test_resolve_LDADD = $(core_test_libs)

# --- exec/base ---
unit_tests += test/unit/exec/base/test_base
test_unit_exec_base_test_base_LDADD = libbase.la $(CHECK_LIBS)

# --- exec/config ---
unit_scripts += test/unit/exec/config/test_conf.sh test/unit/exec/config/test_lists.sh
unit_tests += test/unit/exec/config/test_config test/unit/exec/config/test_keys \
	test/unit/exec/config/test_links test/unit/exec/config/test_parse \
	test/unit/exec/config/test_styles test/unit/exec/config/test_tolerated \
	test/unit/exec/config/test_values test/unit/exec/config/test_watchdog
check_PROGRAMS += test/unit/exec/config/lists_print
EXTRA_DIST += test/unit/exec/config/conf test/unit/exec/config/lists test/unit/exec/config/stock
test_unit_exec_config_test_watchdog_LDADD = $(core_test_libs)
test_unit_exec_config_test_config_LDADD = $(core_test_libs)
test_unit_exec_config_test_keys_LDADD = $(core_test_libs)
test_unit_exec_config_test_parse_LDADD = $(core_test_libs)
test_unit_exec_config_test_styles_LDADD = $(core_test_libs)
test_unit_exec_config_test_links_LDADD = $(core_test_libs)
test_unit_exec_config_test_tolerated_LDADD = $(core_test_libs)
test_unit_exec_config_test_values_LDADD = $(core_test_libs)
test_unit_exec_config_lists_print_SOURCES = test/unit/exec/config/lists_print.c \
	exec/daemon/daemon_keys.c exec/daemon/reload_common.c
test_unit_exec_config_lists_print_LDADD = $(replay_libs)

# --- exec/crypto ---
unit_tests += test/unit/exec/crypto/test_crypto
TESTS += test/unit/exec/crypto/test_crypto_fips.sh
EXTRA_DIST += test/unit/exec/crypto/test_crypto_fips.sh
test_unit_exec_crypto_test_crypto_LDADD = libseal.la libbase.la $(CHECK_LIBS)

# --- exec/daemon ---
unit_tests += test/unit/exec/daemon/test_instance test/unit/exec/daemon/test_key_file \
	test/unit/exec/daemon/test_process
test_unit_exec_daemon_test_key_file_LDADD = exec/daemon/key_file.lo $(CHECK_LIBS)
test_unit_exec_daemon_test_process_SOURCES = test/unit/exec/daemon/test_process.c \
	exec/lastword/last_words.c exec/daemon/process.c exec/log/recorder_crash.c \
	exec/os/memory.c
test_unit_exec_daemon_test_process_LDADD = exec/ipc/hangup.lo libcore.la libnet.la libbase.la \
	$(QB_LIBS) $(CHECK_LIBS)
test_unit_exec_daemon_test_instance_LDADD = $(core_test_libs)

# --- exec/engines/cfg ---
unit_tests += test/unit/exec/engines/cfg/test_cfg_reload
test_unit_exec_engines_cfg_test_cfg_reload_LDADD = libcfgparts.la libmockhost.la $(core_test_libs)

# --- exec/engines/cpg ---
unit_tests += test/unit/exec/engines/cpg/test_cpg test/unit/exec/engines/cpg/test_cpg_bypass \
	test/unit/exec/engines/cpg/test_cpg_message test/unit/exec/engines/cpg/test_cpg_pid \
	test/unit/exec/engines/cpg/test_cpg_pmxcfs
test_unit_exec_engines_cpg_test_cpg_LDADD = libcpgengine.la $(CHECK_LIBS)
test_unit_exec_engines_cpg_test_cpg_bypass_LDADD = libcpgengine.la $(CHECK_LIBS)
test_unit_exec_engines_cpg_test_cpg_message_LDADD = libcpgengine.la $(CHECK_LIBS)
test_unit_exec_engines_cpg_test_cpg_pid_LDADD = libcpgengine.la $(CHECK_LIBS)
test_unit_exec_engines_cpg_test_cpg_pmxcfs_LDADD = libcpgengine.la $(CHECK_LIBS)

# --- exec/engines/votequorum ---
unit_tests += test/unit/exec/engines/votequorum/test_votequorum_cases \
	test/unit/exec/engines/votequorum/test_votequorum_client \
	test/unit/exec/engines/votequorum/test_votequorum_engine \
	test/unit/exec/engines/votequorum/test_votequorum_forecast \
	test/unit/exec/engines/votequorum/test_votequorum_rules \
	test/unit/exec/engines/votequorum/test_votequorum_verdicts
TESTS += test/unit/exec/engines/votequorum/test_votequorum_released.sh
EXTRA_DIST += test/unit/exec/engines/votequorum/test_votequorum_released.sh \
	test/unit/exec/engines/votequorum/votequorum_released.c
test_unit_exec_engines_votequorum_test_votequorum_engine_SOURCES = \
	test/unit/exec/engines/votequorum/test_votequorum_engine.c exec/vqsim/cluster.c \
	exec/vqsim/cluster.h exec/vqsim/keys.c exec/vqsim/witness.c \
	test/unit/exec/engines/votequorum/votequorum_world.c \
	test/unit/exec/engines/votequorum/votequorum_world.h
test_unit_exec_engines_votequorum_test_votequorum_engine_LDADD = libvotequorumparts.la libbase.la \
	$(CHECK_LIBS)
test_unit_exec_engines_votequorum_test_votequorum_forecast_SOURCES = \
	test/unit/exec/engines/votequorum/test_votequorum_forecast.c exec/vqsim/cluster.c \
	exec/vqsim/keys.c exec/vqsim/witness.c \
	test/unit/exec/engines/votequorum/votequorum_world.c
test_unit_exec_engines_votequorum_test_votequorum_forecast_LDADD = libvotequorumparts.la \
	libbase.la $(CHECK_LIBS)
test_unit_exec_engines_votequorum_test_votequorum_client_SOURCES = \
	test/unit/exec/engines/votequorum/test_votequorum_client.c exec/vqsim/cluster.c \
	exec/vqsim/keys.c exec/vqsim/witness.c \
	test/unit/exec/engines/votequorum/votequorum_world.c
test_unit_exec_engines_votequorum_test_votequorum_client_LDADD = libvotequorumparts.la libbase.la \
	$(CHECK_LIBS)
test_unit_exec_engines_votequorum_test_votequorum_cases_LDADD = libvotequorumparts.la libbase.la \
	$(CHECK_LIBS)
test_unit_exec_engines_votequorum_test_votequorum_rules_LDADD = libvotequorumparts.la libbase.la \
	$(CHECK_LIBS)
test_unit_exec_engines_votequorum_test_votequorum_verdicts_SOURCES = \
	test/unit/exec/engines/votequorum/test_votequorum_verdicts.c \
	test/unit/exec/engines/votequorum/votequorum_rings.c \
	test/unit/exec/engines/votequorum/votequorum_rings.h
test_unit_exec_engines_votequorum_test_votequorum_verdicts_LDADD = libvotequorumparts.la \
	libbase.la $(CHECK_LIBS)

# --- exec/lastword ---
unit_tests += test/unit/exec/lastword/test_last_words
test_unit_exec_lastword_test_last_words_SOURCES = test/unit/exec/lastword/test_last_words.c \
	exec/lastword/last_words.c
test_unit_exec_lastword_test_last_words_CFLAGS = $(AM_CFLAGS) -UCS_PROGRAMDIR -DCS_PROGRAMDIR='"."'
test_unit_exec_lastword_test_last_words_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=clock_gettime
test_unit_exec_lastword_test_last_words_LDADD = libbase.la $(CHECK_LIBS)

# --- exec/log ---
unit_tests += test/unit/exec/log/test_log test/unit/exec/log/test_recorder
test_unit_exec_log_test_log_SOURCES = test/unit/exec/log/test_log.c exec/log/log.c \
	exec/log/log_target.c
test_unit_exec_log_test_log_LDADD = libcore.la libbase.la $(QB_LIBS) $(CHECK_LIBS)
test_unit_exec_log_test_recorder_SOURCES = test/unit/exec/log/test_recorder.c exec/log/log.c \
	exec/log/log_target.c exec/log/recorder.c exec/log/recorder_keep.c \
	exec/log/recorder_disk.c exec/log/recorder_history.c exec/log/record_past.c \
	exec/log/pause_watch.c exec/log/pause_judge.c exec/log/recorder_notes.c exec/os/counters.c \
	exec/os/clock.c
test_unit_exec_log_test_recorder_LDADD = libcore.la libbase.la $(QB_LIBS) $(CHECK_LIBS)

# --- exec/net ---
unit_tests += test/unit/exec/net/test_net
test_unit_exec_net_test_net_SOURCES = test/unit/exec/net/test_net.c test/unit/exec/net/test_net.h \
	test/unit/exec/net/test_net_cable.c test/unit/exec/net/test_net_evidence.c \
	test/unit/exec/net/test_net_fabric.c test/unit/exec/net/test_net_fabric.h \
	test/unit/exec/net/test_net_iba.c test/unit/exec/net/test_net_trains.c \
	test/unit/exec/net/test_net_udp.c test/unit/exec/net/test_net_udpu.c \
	test/unit/exec/net/test_net_links.c test/unit/exec/net/test_dscp.h
test_unit_exec_net_test_net_LDADD = libnet.la libbase.la $(CHECK_LIBS)

# --- exec/net/verbs ---
if HAVE_VERBS
unit_tests += test/unit/exec/net/verbs/test_verbs
endif
test_unit_exec_net_verbs_test_verbs_SOURCES = test/unit/exec/net/verbs/test_verbs.c \
	exec/net/verbs/route.c exec/net/verbs/send.c
test_unit_exec_net_verbs_test_verbs_CFLAGS = $(AM_CFLAGS) $(VERBS_CFLAGS)
test_unit_exec_net_verbs_test_verbs_LDADD = libbase.la $(VERBS_LIBS) $(CHECK_LIBS)

# --- exec/observer ---
unit_tests += test/unit/exec/observer/test_alerts test/unit/exec/observer/test_lists \
	test/unit/exec/observer/test_notices test/unit/exec/observer/test_silence_watch
test_unit_exec_observer_test_alerts_SOURCES = test/unit/exec/observer/test_alerts.c \
	exec/observer/alerts.c exec/observer/alerts_links.c exec/observer/lines.c
test_unit_exec_observer_test_alerts_LDADD = libbase.la $(CHECK_LIBS)
test_unit_exec_observer_test_lists_SOURCES = test/unit/exec/observer/test_lists.c \
	test/support/observed.h exec/observer/lists.c exec/observer/lines.c
test_unit_exec_observer_test_lists_LDADD = libnet.la libbase.la $(CHECK_LIBS)
test_unit_exec_observer_test_notices_SOURCES = test/unit/exec/observer/test_notices.c \
	exec/observer/notices.c exec/observer/notices_missing.c exec/observer/paths.c \
	exec/observer/lines.c exec/observer/health.c exec/observer/rules.c
test_unit_exec_observer_test_notices_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=totem_peer,--wrap=totem_path
test_unit_exec_observer_test_notices_LDADD = libcore.la libtotem.la libnet.la libbase.la \
	$(QB_LIBS) $(CHECK_LIBS)
test_unit_exec_observer_test_silence_watch_SOURCES = test/unit/exec/observer/test_silence_watch.c \
	exec/observer/silence_watch.c exec/state/silences_file.c exec/stats/stats_silences.c
test_unit_exec_observer_test_silence_watch_LDADD = $(core_test_libs)

# --- exec/os ---
unit_tests += test/unit/exec/os/test_thread test/unit/exec/os/test_work
test_unit_exec_os_test_work_SOURCES = test/unit/exec/os/test_work.c exec/state/storage.c
test_unit_exec_os_test_work_LDADD = libcore.la libbase.la $(CHECK_LIBS)
test_unit_exec_os_test_thread_LDADD = libcore.la $(CHECK_LIBS)

# --- exec/ring ---
unit_tests += test/unit/exec/ring/test_pathset test/unit/exec/ring/test_shell_nodes
test_unit_exec_ring_test_pathset_LDADD = $(core_test_libs)
test_unit_exec_ring_test_shell_nodes_SOURCES = test/unit/exec/ring/test_shell_nodes.c \
	exec/ring/shell_nodes.c exec/ring/shell_follow.c exec/ring/shell_standby.c \
	exec/ring/shell_links.c exec/ring/shell_sealing.c exec/observer/history.c \
	exec/observer/lines.c exec/observer/links.c exec/observer/lists.c exec/observer/sealing.c
test_unit_exec_ring_test_shell_nodes_LDADD = libcore.la libtotem.la libnet.la libbase.la \
	$(QB_LIBS) $(CHECK_LIBS)

# --- exec/services ---
unit_tests += test/unit/exec/services/test_sync
test_unit_exec_services_test_sync_LDADD = $(core_test_libs)

# --- exec/state ---
unit_tests += test/unit/exec/state/test_state
test_unit_exec_state_test_state_LDADD = $(core_test_libs)

# --- exec/store ---
unit_tests += test/unit/exec/store/test_store
test_unit_exec_store_test_store_LDADD = $(core_test_libs)

# --- exec/totem ---
unit_tests += test/unit/exec/totem/test_bypass_backlog test/unit/exec/totem/test_totem \
	test/unit/exec/totem/test_window
test_unit_exec_totem_test_bypass_backlog_LDADD = libtotem.la libbase.la $(CHECK_LIBS)
test_unit_exec_totem_test_window_LDADD = libtotem.la libbase.la $(CHECK_LIBS)
test_unit_exec_totem_test_totem_LDADD = libtotem.la libbase.la $(CHECK_LIBS)

# --- exec/totem/detector ---
unit_tests += test/unit/exec/totem/detector/test_exclusion \
	test/unit/exec/totem/detector/test_stall
test_unit_exec_totem_detector_test_exclusion_LDADD = libtotem.la libbase.la $(CHECK_LIBS)
test_unit_exec_totem_detector_test_stall_LDADD = libtotem.la libbase.la $(CHECK_LIBS)

# --- exec/totem/membership ---
unit_tests += test/unit/exec/totem/membership/test_wait
test_unit_exec_totem_membership_test_wait_LDADD = libtotem.la libbase.la $(CHECK_LIBS)

# --- exec/totem/wire ---
unit_tests += test/unit/exec/totem/wire/test_checksum test/unit/exec/totem/wire/test_wire \
	test/unit/exec/totem/wire/test_wire_level
test_unit_exec_totem_wire_test_checksum_LDADD = libtotem.la libbase.la $(CHECK_LIBS)
test_unit_exec_totem_wire_test_wire_LDADD = libtotem.la libbase.la $(CHECK_LIBS)
test_unit_exec_totem_wire_test_wire_level_LDADD = libtotem.la libbase.la $(CHECK_LIBS)

# --- include ---
unit_scripts += test/unit/include/test_headers.sh test/unit/include/test_declarations.sh
EXTRA_DIST += test/unit/include/declarations.py

# --- include/corosync/ipc ---
unit_tests += test/unit/include/corosync/ipc/test_ring
test_unit_include_corosync_ipc_test_ring_LDADD = $(CHECK_LIBS) -lpthread

# --- init ---
unit_scripts += test/unit/init/test_unit_file.sh

# --- lib ---
unit_scripts += test/unit/lib/test_abi.sh
EXTRA_DIST += test/unit/lib/abi

# --- lib/confdb ---
unit_tests += test/unit/lib/confdb/test_confdb_names
test_unit_lib_confdb_test_confdb_names_LDADD = lib/confdb/confdb_names.lo $(CHECK_LIBS) -lpthread

# --- lib/cpg ---
unit_tests += test/unit/lib/cpg/test_cpg_dispatch
test_unit_lib_cpg_test_cpg_dispatch_LDADD = lib/cpg/cpg_dispatch.lo lib/client/dispatch.lo \
	lib/client/signals.lo $(CHECK_LIBS) -lpthread

# --- lib/replica/core ---
unit_tests += test/unit/lib/replica/core/test_backups
test_unit_lib_replica_core_test_backups_LDADD = libreplicaparts.la $(CHECK_LIBS)

# --- lib/sam ---
unit_scripts += test/unit/lib/sam/test_sam_example.sh
unit_tests += test/unit/lib/sam/test_sam test/unit/lib/sam/test_sam_daemon \
	test/unit/lib/sam/test_sam_endings test/unit/lib/sam/test_sam_replica \
	test/unit/lib/sam/test_sam_suspension
test_unit_lib_sam_test_sam_LDADD = libsam.la libcorosync_common.la $(CHECK_LIBS)
test_unit_lib_sam_test_sam_daemon_LDADD = lib/sam/sam_daemon.lo lib/sam/sam_ping.lo $(CHECK_LIBS)
test_unit_lib_sam_test_sam_endings_LDADD = libsam.la libcorosync_common.la $(CHECK_LIBS)
test_unit_lib_sam_test_sam_suspension_LDADD = lib/sam/sam_suspension.lo lib/sam/sam_watch.lo \
	libsam.la $(CHECK_LIBS)
test_unit_lib_sam_test_sam_replica_LDADD = libsam.la libcorosync_replica.la $(CHECK_LIBS)

# --- man ---
unit_scripts += test/unit/man/test_man.sh

# --- scripts ---
unit_scripts += test/unit/scripts/test_lint.sh test/unit/scripts/test_tidy.sh
EXTRA_DIST += test/unit/scripts/planted

# --- test ---
unit_scripts += test/unit/test/test_known.sh test/unit/test/test_run.sh

# --- tools/fplay ---
unit_scripts += test/unit/tools/fplay/test_fplay.sh
unit_tests += test/unit/tools/fplay/test_fplay_file
check_PROGRAMS += test/unit/tools/fplay/recordmake
test_unit_tools_fplay_recordmake_SOURCES = test/unit/tools/fplay/recordmake.c \
	test/unit/tools/fplay/recordmake.h
test_unit_tools_fplay_recordmake_CFLAGS = $(AM_CFLAGS) -DRECORDMAKE_MAIN
test_unit_tools_fplay_recordmake_LDADD = libcore.la libbase.la -lpthread
test_unit_tools_fplay_test_fplay_file_SOURCES = test/unit/tools/fplay/test_fplay_file.c \
	test/unit/tools/fplay/recordmake.c test/unit/tools/fplay/recordmake.h \
	tools/fplay/fplay_file.c tools/fplay/fplay_find.c tools/fplay/fplay_print.c \
	tools/fplay/fplay_ring.c tools/fplay/fplay_config.c tools/fplay/fplay_json.c
test_unit_tools_fplay_test_fplay_file_LDADD = libcore.la libbase.la $(JSON_LIBS) $(CHECK_LIBS) \
	-lpthread

# --- tools/fplay/explain ---
unit_scripts += test/unit/tools/fplay/explain/test_explain.py
EXTRA_DIST += test/unit/tools/fplay/explain/cases

# --- tools/fplay/timeline ---
unit_scripts += test/unit/tools/fplay/timeline/test_timeline.sh
check_PROGRAMS += test/unit/tools/fplay/timeline/timeline_records
EXTRA_DIST += test/package.json test/unit/tools/fplay/timeline/timeline_browser.js
test_unit_tools_fplay_timeline_timeline_records_LDADD = libcore.la libbase.la

# --- tools/keygen ---
unit_scripts += test/unit/tools/keygen/test_keygen.sh

# --- tools/quorumtool ---
unit_tests += test/unit/tools/quorumtool/test_quorumtool_witness
test_unit_tools_quorumtool_test_quorumtool_witness_LDADD = \
	tools/quorumtool/quorumtool_witness.$(OBJEXT) $(CHECK_LIBS)

# --- tools/setup ---
unit_scripts += test/unit/tools/setup/test_advice.py test/unit/tools/setup/test_checks.py \
	test/unit/tools/setup/test_defaults.py test/unit/tools/setup/test_drbd.py \
	test/unit/tools/setup/test_drbd_quorum.py test/unit/tools/setup/test_leftovers.py \
	test/unit/tools/setup/test_edit.py test/unit/tools/setup/test_failover.py \
	test/unit/tools/setup/test_files.py test/unit/tools/setup/test_judge.py \
	test/unit/tools/setup/test_layout.py test/unit/tools/setup/test_members.py \
	test/unit/tools/setup/test_messages.py test/unit/tools/setup/test_past.py \
	test/unit/tools/setup/test_reboot.py \
	test/unit/tools/setup/test_rollback.py test/unit/tools/setup/test_status.py \
	test/unit/tools/setup/test_steps.py test/unit/tools/setup/test_time.py \
	test/unit/tools/setup/test_uidgid.py test/unit/tools/setup/test_witness.py \
	test/unit/tools/setup/test_workload.py
EXTRA_DIST += test/support/saved.py test/unit/tools/setup/crm_mon \
	test/unit/tools/setup/setup_drbd.states

# --- tools/witness ---
unit_scripts += test/unit/tools/witness/test_witness.sh

# The sources whose tests these are, for test/run.
test_unit_exec_lastword_test_last_words_covers = exec/lastword
test_unit_exec_totem_detector_test_stall_covers = exec/link/answers.c exec/totem/membership
test_unit_lib_sam_test_sam_replica_covers = lib/replica/disk/directory.c

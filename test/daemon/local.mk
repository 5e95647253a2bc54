# SPDX-License-Identifier: BSD-3-Clause
# Tests that start one daemon, the real one or a mock.  Without _SOURCES, NAME is made of NAME.c.
daemon_scripts =
daemon_tests =
TESTS += $(daemon_scripts)
EXTRA_DIST += $(daemon_scripts)
check_PROGRAMS += $(daemon_tests)
TESTS += $(daemon_tests)
client_test_libs = libcorosync_common.la $(CHECK_LIBS) -lpthread
ipc_test_libs = libipctoy.la libclient.la libipc.la libcore.la libcorosync_common.la $(QB_LIBS) \
	$(CHECK_LIBS) -lpthread

# --- exec/daemon ---
daemon_scripts += test/daemon/exec/daemon/test_daemon.sh test/daemon/exec/daemon/test_scripts.sh \
	test/daemon/exec/daemon/test_watchdog_feed.sh

# --- exec/ipc ---
daemon_tests += test/daemon/exec/ipc/test_ipc test/daemon/exec/ipc/test_ipc_batch \
	test/daemon/exec/ipc/test_ipc_hostile test/daemon/exec/ipc/test_ipc_memory \
	test/daemon/exec/ipc/test_ipc_poll test/daemon/exec/ipc/test_ipc_slow
test_daemon_exec_ipc_test_ipc_LDADD = $(ipc_test_libs)
test_daemon_exec_ipc_test_ipc_batch_LDADD = $(ipc_test_libs)
test_daemon_exec_ipc_test_ipc_hostile_LDADD = $(ipc_test_libs)
test_daemon_exec_ipc_test_ipc_memory_LDADD = $(ipc_test_libs) -ldl
test_daemon_exec_ipc_test_ipc_poll_LDADD = $(ipc_test_libs)
test_daemon_exec_ipc_test_ipc_slow_LDADD = $(ipc_test_libs)

# --- lib ---
daemon_scripts += test/daemon/lib/test_habits.sh test/daemon/lib/test_version_1.sh
check_PROGRAMS += test/daemon/lib/habits
# Signal handlers and closed standard descriptors, with all libraries.
test_daemon_lib_habits_SOURCES = test/daemon/lib/habits.c test/daemon/lib/habits.h \
	test/daemon/lib/habits_calls.c test/daemon/lib/habits_points.c
test_daemon_lib_habits_LDADD = libcfg.la libcmap.la libconfdb.la libcorosync_client.la libcpg.la \
	libcorosync_replica.la libquorum.la libsam.la libvotequorum.la -ldl -lpthread

# --- lib/cfg ---
daemon_tests += test/daemon/lib/cfg/test_cfg test/daemon/lib/cfg/test_cfg_shutdown
test_daemon_lib_cfg_test_cfg_SOURCES = test/daemon/lib/cfg/test_cfg.c tools/common/trouble.c
test_daemon_lib_cfg_test_cfg_LDADD = libcfgdaemon.la libcfg.la libclient.la $(client_test_libs)
test_daemon_lib_cfg_test_cfg_shutdown_LDADD = libcfgdaemon.la libcfg.la $(client_test_libs)

# --- lib/client ---
daemon_tests += test/daemon/lib/client/test_foreign
test_daemon_lib_client_test_foreign_LDADD = libcpg.la libcfg.la libipc.la $(QB_LIBS) \
	$(client_test_libs)

# --- lib/cmap ---
daemon_tests += test/daemon/lib/cmap/test_libcmap
test_daemon_lib_cmap_test_libcmap_LDADD = libcmap.la libcmapdaemon.la $(client_test_libs)

# --- lib/confdb ---
daemon_tests += test/daemon/lib/confdb/test_confdb
test_daemon_lib_confdb_test_confdb_LDADD = libconfdb.la libcmap.la libcmapdaemon.la \
	$(client_test_libs)

# --- lib/cpg ---
daemon_tests += test/daemon/lib/cpg/test_libcpg
test_daemon_lib_cpg_test_libcpg_SOURCES = test/daemon/lib/cpg/test_libcpg.c \
	test/daemon/lib/cpg/test_libcpg.h test/daemon/lib/cpg/test_libcpg_large.c \
	test/daemon/lib/cpg/test_libcpg_threads.c test/daemon/lib/cpg/test_libcpg_waits.c
test_daemon_lib_cpg_test_libcpg_LDADD = libcpg.la $(client_test_libs)

# --- lib/engine_client ---
daemon_tests += test/daemon/lib/engine_client/test_engine_client
test_daemon_lib_engine_client_test_engine_client_LDADD = libcorosync_client.la libipctoy.la \
	libipc.la libcore.la $(QB_LIBS) $(client_test_libs)

# --- lib/quorum ---
daemon_tests += test/daemon/lib/quorum/test_libquorum
test_daemon_lib_quorum_test_libquorum_LDADD = libquorum.la libquorumdaemon.la $(client_test_libs)

# --- lib/replica ---
daemon_scripts += test/daemon/lib/replica/test_replica_ends.sh \
	test/daemon/lib/replica/test_replica_pins.sh
EXTRA_DIST += test/daemon/lib/replica/throw.cc

# --- python ---
daemon_scripts += test/daemon/python/test_python.sh test/daemon/python/test_python_cluster.sh \
	test/daemon/python/test_python_replay.sh

# --- tools ---
daemon_scripts += test/daemon/tools/test_cmap_tools.sh test/daemon/tools/test_names.sh \
	test/daemon/tools/test_refusals.sh test/daemon/tools/test_tools.sh

# --- tools/quorumtool ---
daemon_scripts += test/daemon/tools/quorumtool/test_quorumtool.sh

# --- tools/replicatool ---
daemon_scripts += test/daemon/tools/replicatool/test_backups.sh

# --- tools/top ---
daemon_scripts += test/daemon/tools/top/test_metrics.sh test/daemon/tools/top/test_top.sh

# The sources whose tests these are, for test/run.
test_daemon_exec_ipc_covers = lib/client
test_daemon_lib_cfg_covers = lib/common
test_daemon_lib_cpg_test_libcpg_covers = lib/client exec/engines/cpg

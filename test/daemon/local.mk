# SPDX-License-Identifier: BSD-3-Clause
# Tests that start one daemon, the real one or a mock.  Without _SOURCES, NAME is made of NAME.c.
daemon_scripts = test/daemon/test_cmap_tools.sh test/daemon/test_daemon.sh \
	test/daemon/test_metrics.sh test/daemon/test_python.sh test/daemon/test_quorumtool.sh \
	test/daemon/test_tools.sh test/daemon/test_top.sh test/daemon/test_version_1.sh \
	test/daemon/test_scripts.sh
daemon_scripts += test/daemon/test_names.sh test/daemon/test_refusals.sh
daemon_scripts += test/daemon/test_backups.sh test/daemon/test_replica_ends.sh
daemon_scripts += test/daemon/test_replica_pins.sh
daemon_scripts += test/daemon/test_habits.sh test/daemon/test_watchdog_feed.sh
daemon_scripts += test/daemon/test_python_cluster.sh test/daemon/test_python_replay.sh
TESTS += $(daemon_scripts)
EXTRA_DIST += $(daemon_scripts) test/daemon/throw.cc

daemon_tests = test/daemon/test_cfg test/daemon/test_cfg_shutdown test/daemon/test_confdb \
	test/daemon/test_engine_client test/daemon/test_foreign test/daemon/test_ipc \
	test/daemon/test_ipc_hostile test/daemon/test_ipc_memory test/daemon/test_ipc_poll \
	test/daemon/test_ipc_slow test/daemon/test_libcmap test/daemon/test_libcpg \
	test/daemon/test_libquorum test/daemon/test_ipc_batch
check_PROGRAMS += $(daemon_tests)
TESTS += $(daemon_tests)

# The libraries.  test_cfg also runs ./corosync-cfgtool, and test_libcpg runs ./corosync.
client_test_libs = libcorosync_common.la $(CHECK_LIBS) -lpthread
test_daemon_test_cfg_SOURCES = test/daemon/test_cfg.c tools/common/trouble.c
test_daemon_test_cfg_LDADD = libcfgdaemon.la libcfg.la libclient.la $(client_test_libs)
test_daemon_test_cfg_shutdown_LDADD = libcfgdaemon.la libcfg.la $(client_test_libs)
test_daemon_test_confdb_LDADD = libconfdb.la libcmap.la libcmapdaemon.la $(client_test_libs)
test_daemon_test_engine_client_LDADD = libcorosync_client.la libipctoy.la libipc.la libcore.la \
	$(QB_LIBS) $(client_test_libs)
test_daemon_test_foreign_LDADD = libcpg.la libcfg.la libipc.la $(QB_LIBS) $(client_test_libs)
test_daemon_test_libcmap_LDADD = libcmap.la libcmapdaemon.la $(client_test_libs)
test_daemon_test_libcpg_SOURCES = test/daemon/test_libcpg.c test/daemon/test_libcpg.h \
	test/daemon/test_libcpg_large.c test/daemon/test_libcpg_threads.c \
	test/daemon/test_libcpg_waits.c
test_daemon_test_libcpg_LDADD = libcpg.la $(client_test_libs)
test_daemon_test_libquorum_LDADD = libquorum.la libquorumdaemon.la $(client_test_libs)

# The server with the common part of the libraries.
ipc_test_libs = libipctoy.la libclient.la libipc.la libcore.la libcorosync_common.la $(QB_LIBS) \
	$(CHECK_LIBS) -lpthread
test_daemon_test_ipc_LDADD = $(ipc_test_libs)
test_daemon_test_ipc_batch_LDADD = $(ipc_test_libs)
test_daemon_test_ipc_hostile_LDADD = $(ipc_test_libs)
test_daemon_test_ipc_memory_LDADD = $(ipc_test_libs) -ldl
test_daemon_test_ipc_poll_LDADD = $(ipc_test_libs)
test_daemon_test_ipc_slow_LDADD = $(ipc_test_libs)

# Signal handlers and closed standard descriptors, with all libraries.
check_PROGRAMS += test/daemon/habits
test_daemon_habits_SOURCES = test/daemon/habits.c test/daemon/habits.h test/daemon/habits_calls.c \
	test/daemon/habits_points.c
test_daemon_habits_LDADD = libcfg.la libcmap.la libconfdb.la libcorosync_client.la libcpg.la \
	libcorosync_replica.la libquorum.la libsam.la libvotequorum.la -ldl -lpthread

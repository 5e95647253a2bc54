# SPDX-License-Identifier: BSD-3-Clause
# Tests of libcfg with the cfg engine and a mock of its host, and of its binary interface.
TESTS += test/unit/test_cfg_abi.sh
EXTRA_DIST += test/unit/test_cfg_abi.sh

if HAVE_CHECK
CFG_TESTS = test/unit/test_cfg test/unit/test_cfg_shutdown test/unit/test_reload
check_PROGRAMS += $(CFG_TESTS)
TESTS += $(CFG_TESTS)

check_LTLIBRARIES += libcfgdaemon.la
libcfgdaemon_la_SOURCES = $(cfg_la_SOURCES) test/unit/cfg_daemon.c test/unit/cfg_daemon.h
libcfgdaemon_la_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
libcfgdaemon_la_LIBADD = libcore.la libipc.la $(QB_LIBS)

# This test runs ./corosync-cfgtool, which must be built before.
test_unit_test_cfg_SOURCES = test/unit/test_cfg.c tools/common/trouble.c
test_unit_test_cfg_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_cfg_LDADD = libcfgdaemon.la libcfg.la libcorosync_common.la libclient.la \
	$(CHECK_LIBS) -lpthread

test_unit_test_cfg_shutdown_SOURCES = test/unit/test_cfg_shutdown.c
test_unit_test_cfg_shutdown_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_cfg_shutdown_LDADD = libcfgdaemon.la libcfg.la libcorosync_common.la \
	$(CHECK_LIBS) -lpthread

test_unit_test_reload_SOURCES = test/unit/test_reload.c exec/engines/cfg/cfg_list.c \
	exec/engines/cfg/cfg_round.c
test_unit_test_reload_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_reload_LDADD = libcore.la libtotem.la libnet.la libbase.la $(CHECK_LIBS)
endif

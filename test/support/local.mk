# SPDX-License-Identifier: BSD-3-Clause
# The fixtures that several tests share.
EXTRA_DIST += test/support/bypassing.h
EXTRA_DIST += test/support/libcheck.h test/support/cancel.h test/support/releases \
	test/support/timed.bash test/support/compiler
EXTRA_DIST += test/support/check.sh test/support/daemon.sh test/support/skip.h \
	test/support/unit_command.sh test/support/tally.py test/support/quick_libtool

test/support/%.lo test/unit/%.o test/daemon/%.o: AM_CFLAGS += $(CHECK_CFLAGS)

check_LTLIBRARIES += libmockhost.la
libmockhost_la_SOURCES = test/support/mock_host.c test/support/mock_host.h \
	test/support/mock_server.c test/support/mock_store.c

check_LTLIBRARIES += libcfgdaemon.la libcmapdaemon.la libquorumdaemon.la libcpgengine.la \
	libipctoy.la

# Each of these has one engine behind a real server, with a mock of its host.
mock_sources = test/support/mock_daemon.c test/support/mock_daemon.h
mock_libs = libmockhost.la libcore.la libipc.la $(QB_LIBS)
libcfgdaemon_la_SOURCES = $(cfg_la_SOURCES) $(mock_sources) test/support/cfg_daemon.c \
	test/support/cfg_daemon.h
libcfgdaemon_la_LIBADD = $(mock_libs)
libcmapdaemon_la_SOURCES = $(cmap_la_SOURCES) $(mock_sources) test/support/cmap_daemon.c \
	test/support/cmap_daemon.h
libcmapdaemon_la_LIBADD = $(mock_libs) libbase.la
libquorumdaemon_la_SOURCES = $(quorum_la_SOURCES) $(mock_sources) test/support/quorum_daemon.c \
	test/support/quorum_daemon.h
libquorumdaemon_la_LIBADD = $(mock_libs)

# The cpg engine in simulated clusters.
libcpgengine_la_SOURCES = $(cpg_la_SOURCES) test/support/cpg_world.c test/support/cpg_world.h
libcpgengine_la_LIBADD = libmockhost.la libbase.la

# A server with a small service of its own, and clients for it.
libipctoy_la_SOURCES = test/support/ipc_ask.c test/support/ipc_ask.h test/support/ipc_raw.c \
	test/support/ipc_raw.h test/support/ipc_toy.c test/support/ipc_toy.h

# The objects of modules and shared libraries, for programs that contain them.
check_LTLIBRARIES += libcfgparts.la libcmapparts.la libcpgparts.la
libcfgparts_la_SOURCES = $(cfg_la_SOURCES)
libcmapparts_la_SOURCES = $(cmap_la_SOURCES)
libcpgparts_la_SOURCES = $(cpg_la_SOURCES)

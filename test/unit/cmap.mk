# SPDX-License-Identifier: BSD-3-Clause
# Tests of libcmap and libconfdb with the cmap engine and the daemon's store, and of their binary
# interface.
TESTS += test/unit/test_cmap_abi.sh test/unit/test_cmap_tools.sh
EXTRA_DIST += test/unit/test_cmap_abi.sh test/unit/test_cmap_tools.sh

if HAVE_CHECK
CMAP_TESTS = test/unit/test_libcmap test/unit/test_confdb test/unit/test_confdb_names
check_PROGRAMS += $(CMAP_TESTS)
TESTS += $(CMAP_TESTS)

check_LTLIBRARIES += libcmapdaemon.la
libcmapdaemon_la_SOURCES = exec/engines/cmap/cmap.c exec/engines/cmap/cmap_engine.h \
	exec/engines/cmap/cmap_track.c test/unit/cmap_daemon.c test/unit/cmap_daemon.h
libcmapdaemon_la_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
libcmapdaemon_la_LIBADD = libcore.la libipc.la libbase.la $(QB_LIBS)

test_unit_test_libcmap_SOURCES = test/unit/test_libcmap.c
test_unit_test_libcmap_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_libcmap_LDADD = libcmap.la libcorosync_common.la libcmapdaemon.la $(CHECK_LIBS) \
	-lpthread

test_unit_test_confdb_SOURCES = test/unit/test_confdb.c
test_unit_test_confdb_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_confdb_LDADD = libconfdb.la libcmap.la libcorosync_common.la libcmapdaemon.la \
	$(CHECK_LIBS) -lpthread

# The library does not export these functions.
test_unit_test_confdb_names_SOURCES = test/unit/test_confdb_names.c lib/confdb/confdb_names.c
test_unit_test_confdb_names_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_confdb_names_LDADD = $(CHECK_LIBS) -lpthread
endif

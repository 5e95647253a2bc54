# SPDX-License-Identifier: BSD-3-Clause
# The flight recorder's files, and corosync-fplay.
check_PROGRAMS += test/unit/recordmake
test_unit_recordmake_SOURCES = test/unit/recordmake.c test/unit/recordmake.h
test_unit_recordmake_CFLAGS = $(AM_CFLAGS) -DRECORDMAKE_MAIN
test_unit_recordmake_LDADD = libcore.la libbase.la -lpthread

if HAVE_CHECK
check_PROGRAMS += test/unit/test_fplay
TESTS += test/unit/test_fplay
test_unit_test_fplay_SOURCES = test/unit/test_fplay.c test/unit/recordmake.c \
	test/unit/recordmake.h tools/fplay/fplay_file.c tools/fplay/fplay_find.c tools/fplay/fplay_print.c \
	tools/fplay/fplay_ring.c tools/common/json.c
test_unit_test_fplay_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_fplay_LDADD = libcore.la libbase.la $(CHECK_LIBS) -lpthread
endif

TESTS += test/unit/test_fplay.sh
EXTRA_DIST += test/unit/test_fplay.sh

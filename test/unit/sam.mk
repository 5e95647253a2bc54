# SPDX-License-Identifier: BSD-3-Clause
# libsam: real processes, and its binary interface.
TESTS += test/unit/test_sam_abi.sh test/unit/test_sam_example.sh
EXTRA_DIST += test/unit/test_sam_abi.sh test/unit/test_sam_example.sh

if HAVE_CHECK
check_PROGRAMS += test/unit/test_sam
TESTS += test/unit/test_sam
test_unit_test_sam_SOURCES = test/unit/test_sam.c
test_unit_test_sam_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_sam_LDADD = libsam.la libcorosync_common.la $(CHECK_LIBS)
endif

if HAVE_CHECK
check_PROGRAMS += test/unit/test_sam_endings
TESTS += test/unit/test_sam_endings
test_unit_test_sam_endings_SOURCES = test/unit/test_sam_endings.c
test_unit_test_sam_endings_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_sam_endings_LDADD = libsam.la libcorosync_common.la $(CHECK_LIBS)
endif

# The test itself contains the functions that sam_daemon.c calls.
if HAVE_CHECK
check_PROGRAMS += test/unit/test_sam_daemon
TESTS += test/unit/test_sam_daemon
test_unit_test_sam_daemon_SOURCES = test/unit/test_sam_daemon.c lib/sam/sam_daemon.c
test_unit_test_sam_daemon_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_sam_daemon_LDADD = $(CHECK_LIBS)
endif

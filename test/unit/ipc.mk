# SPDX-License-Identifier: BSD-3-Clause
# Tests of the shared memory between daemon and clients: the ring, and the server with the common
# part of the libraries, also with hostile clients.
if HAVE_CHECK
IPC_TESTS = test/unit/test_ring test/unit/test_ipc test/unit/test_ipc_hostile \
	test/unit/test_ipc_poll test/unit/test_ipc_slow test/unit/test_ipc_memory
check_PROGRAMS += $(IPC_TESTS)
TESTS += $(IPC_TESTS)

test_unit_test_ring_SOURCES = test/unit/test_ring.c
test_unit_test_ring_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_ring_LDADD = $(CHECK_LIBS) -lpthread

test_unit_test_ipc_SOURCES = test/unit/test_ipc.c test/unit/ipc_ask.c test/unit/ipc_ask.h \
	test/unit/ipc_toy.c test/unit/ipc_toy.h
test_unit_test_ipc_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_ipc_LDADD = libclient.la libipc.la libcore.la $(QB_LIBS) $(CHECK_LIBS) -lpthread

test_unit_test_ipc_hostile_SOURCES = test/unit/test_ipc_hostile.c test/unit/ipc_ask.c \
	test/unit/ipc_ask.h test/unit/ipc_raw.c test/unit/ipc_raw.h test/unit/ipc_toy.c \
	test/unit/ipc_toy.h
test_unit_test_ipc_hostile_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_ipc_hostile_LDADD = libclient.la libipc.la libcore.la $(QB_LIBS) $(CHECK_LIBS) -lpthread

test_unit_test_ipc_poll_SOURCES = test/unit/test_ipc_poll.c test/unit/ipc_raw.c test/unit/ipc_raw.h \
	test/unit/ipc_toy.c test/unit/ipc_toy.h
test_unit_test_ipc_poll_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_ipc_poll_LDADD = libclient.la libipc.la libcore.la $(QB_LIBS) $(CHECK_LIBS) -lpthread

test_unit_test_ipc_slow_SOURCES = test/unit/test_ipc_slow.c test/unit/ipc_ask.c test/unit/ipc_ask.h \
	test/unit/ipc_raw.c test/unit/ipc_raw.h test/unit/ipc_toy.c test/unit/ipc_toy.h
test_unit_test_ipc_slow_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_ipc_slow_LDADD = libclient.la libipc.la libcore.la $(QB_LIBS) $(CHECK_LIBS) -lpthread

test_unit_test_ipc_memory_SOURCES = test/unit/test_ipc_memory.c test/unit/ipc_ask.c \
	test/unit/ipc_ask.h test/unit/ipc_toy.c test/unit/ipc_toy.h
test_unit_test_ipc_memory_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_ipc_memory_LDADD = libclient.la libipc.la libcore.la $(QB_LIBS) $(CHECK_LIBS) -ldl -lpthread
endif

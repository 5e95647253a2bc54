# SPDX-License-Identifier: BSD-3-Clause
# .so.1.  The simulator links the protocol alone.
replica_core_sources = lib/replica/core.c lib/replica/core.h lib/replica/election.c \
	lib/replica/fetch.c lib/replica/lease.c lib/replica/log.c lib/replica/log.h \
	lib/replica/check.c lib/replica/close.c lib/replica/durable.c lib/replica/hello.c \
	lib/replica/skip.c lib/replica/status.c \
	lib/replica/offer.c lib/replica/requests.c lib/replica/round.c lib/replica/view.c \
	lib/replica/wire.h
replica_store_sources = lib/replica/journal.c lib/replica/journal.h lib/replica/load.c \
	lib/replica/store.c lib/replica/store.h
lib_LTLIBRARIES += libcorosync_replica.la
libcorosync_replica_la_SOURCES = $(replica_core_sources) lib/replica/connection.c \
	$(replica_store_sources) lib/replica/callbacks.c lib/replica/directory.c \
	lib/replica/directory.h lib/replica/disk.c lib/replica/older.c \
	lib/replica/answers.c lib/replica/operator.c lib/replica/operator.h \
	lib/replica/nodes.c lib/replica/replica.c lib/replica/shell.h lib/replica/snapshot.c
# Threads of the library may outlive a handle, so it is never unloaded.
libcorosync_replica_la_LDFLAGS = -version-info 2:0:1 -no-undefined -Wl,-z,nodelete \
	-Wl,--version-script=$(top_srcdir)/lib/replica/libcorosync_replica.versions
libcorosync_replica_la_LIBADD = libclient.la libcpg.la libquorum.la libcmap.la \
	libcorosync_common.la -lpthread
EXTRA_libcorosync_replica_la_DEPENDENCIES = lib/replica/libcorosync_replica.versions
EXTRA_DIST += lib/replica/libcorosync_replica.versions
PC_FILES += lib/replica/libcorosync_replica.pc

# SPDX-License-Identifier: BSD-3-Clause
# .so.1.  The simulator and corosync-replicatool link the parts that need no daemon.
noinst_LTLIBRARIES += libreplicaparts.la
libreplicaparts_la_SOURCES = lib/replica/check.c lib/replica/close.c lib/replica/core.c \
	lib/replica/core.h lib/replica/directory.c lib/replica/directory.h lib/replica/durable.c \
	lib/replica/election.c lib/replica/fetch.c lib/replica/health.c lib/replica/hello.c \
	lib/replica/journal.c lib/replica/journal.h lib/replica/lease.c lib/replica/lineage.c \
	lib/replica/load.c lib/replica/log.c lib/replica/log.h lib/replica/mend.c \
	lib/replica/offer.c lib/replica/process.c lib/replica/process.h lib/replica/requests.c \
	lib/replica/rivals.c lib/replica/round.c lib/replica/skip.c lib/replica/status.c \
	lib/replica/store.c lib/replica/store.h lib/replica/upkeep.c lib/replica/view.c \
	lib/replica/wire.h lib/replica/answers.c lib/replica/operator.h lib/replica/parts.h \
	lib/replica/backlog.c lib/replica/suspect.c lib/replica/suspect.h lib/replica/pace.c \
	lib/replica/voters.c lib/replica/node_history.c
lib_LTLIBRARIES += libcorosync_replica.la
libcorosync_replica_la_SOURCES = lib/replica/callbacks.c lib/replica/connection.c \
	lib/replica/crash.c lib/replica/reentry.c lib/replica/unfinished.c \
	lib/replica/mark.c lib/replica/mark.h \
	lib/replica/disk.c lib/replica/nodes.c lib/replica/notes.c lib/replica/older.c \
	lib/replica/operator.c lib/replica/replica.c lib/replica/shell.h lib/replica/snapshot.c
# The cleanup handlers must also run when a callback throws an exception of C++.
libcorosync_replica_la_CFLAGS = $(AM_CFLAGS) -fexceptions
# Threads of the library may outlive a handle, so it is never unloaded.
libcorosync_replica_la_LDFLAGS = -version-info 2:0:1 -no-undefined -Wl,-z,nodelete \
	-Wl,--version-script=$(top_srcdir)/lib/replica/libcorosync_replica.versions
libcorosync_replica_la_LIBADD = libreplicaparts.la libclient.la libcpg.la libquorum.la \
	libcmap.la libcorosync_common.la -lpthread
EXTRA_libcorosync_replica_la_DEPENDENCIES = lib/replica/libcorosync_replica.versions
EXTRA_DIST += lib/replica/libcorosync_replica.versions
PC_FILES += lib/replica/libcorosync_replica.pc

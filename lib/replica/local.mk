# SPDX-License-Identifier: BSD-3-Clause
# .so.1.  The simulator and corosync-replicatool link the parts that need no daemon.
noinst_LTLIBRARIES += libreplicaparts.la
libreplicaparts_la_SOURCES = lib/replica/core/answers.c lib/replica/core/backlog.c \
	lib/replica/core/check.c lib/replica/core/close.c lib/replica/core/core.c \
	lib/replica/core/core.h lib/replica/core/durable.c lib/replica/core/election.c \
	lib/replica/core/fetch.c lib/replica/core/health.c lib/replica/core/hello.c \
	lib/replica/core/lease.c lib/replica/core/lineage.c lib/replica/core/log.c \
	lib/replica/core/log.h lib/replica/core/node_history.c lib/replica/core/offer.c \
	lib/replica/core/operator.h lib/replica/core/pace.c lib/replica/core/parts.h \
	lib/replica/core/promises.c \
	lib/replica/core/requests.c lib/replica/core/rivals.c lib/replica/core/round.c \
	lib/replica/core/skip.c lib/replica/core/state.h lib/replica/core/status.c \
	lib/replica/core/stored.c lib/replica/core/stored.h lib/replica/core/suspect.c \
	lib/replica/core/suspect.h lib/replica/core/view.c lib/replica/core/voters.c \
	lib/replica/core/waiting.c \
	lib/replica/core/wire.h lib/replica/disk/directory.c lib/replica/disk/directory.h \
	lib/replica/disk/journal.c lib/replica/disk/journal.h lib/replica/disk/kept.c \
	lib/replica/disk/load.c \
	lib/replica/disk/mend.c lib/replica/disk/process.c lib/replica/disk/process.h \
	lib/replica/disk/store.c lib/replica/disk/store.h lib/replica/disk/suspect_files.c \
	lib/replica/disk/suspect_files.h lib/replica/disk/upkeep.c
lib_LTLIBRARIES += libcorosync_replica.la
libcorosync_replica_la_SOURCES = lib/replica/driver/bindings.c \
	lib/replica/driver/bindings.h \
	lib/replica/driver/callbacks.c \
	lib/replica/driver/connection.c lib/replica/driver/crash.c lib/replica/driver/disk.c \
	lib/replica/driver/mark.c lib/replica/driver/mark.h lib/replica/driver/nodes.c \
	lib/replica/driver/names.c \
	lib/replica/driver/notes.c lib/replica/driver/operator.c lib/replica/driver/pinned.c \
	lib/replica/driver/reentry.c lib/replica/driver/replica.c lib/replica/driver/shell.h \
	lib/replica/driver/snapshot.c lib/replica/driver/unfinished.c
libcorosync_replica_la_SOURCES += lib/replica/driver/instance.c lib/replica/driver/instance.h
# The cleanup handlers must also run when a callback throws an exception of C++.
libcorosync_replica_la_CFLAGS = $(AM_CFLAGS) -fexceptions
# Threads of the library may outlive a handle, so it is never unloaded.
libcorosync_replica_la_LDFLAGS = -version-info 3:0:2 -no-undefined -Wl,-z,nodelete \
	-Wl,--version-script=$(top_srcdir)/lib/replica/libcorosync_replica.versions
libcorosync_replica_la_LIBADD = libreplicaparts.la libclient.la libcpg.la libquorum.la \
	libcmap.la libsam.la libcorosync_common.la -lpthread
EXTRA_libcorosync_replica_la_DEPENDENCIES = lib/replica/libcorosync_replica.versions
EXTRA_DIST += lib/replica/libcorosync_replica.versions
PC_FILES += lib/replica/libcorosync_replica.pc

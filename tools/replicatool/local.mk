# SPDX-License-Identifier: BSD-3-Clause
sbin_PROGRAMS += corosync-replicatool
corosync_replicatool_SOURCES = tools/replicatool/backup.c tools/replicatool/backup_format.c \
	tools/replicatool/backup_stream.c \
	tools/replicatool/channel.c tools/replicatool/group.c tools/replicatool/orders.c \
	tools/replicatool/output.c tools/replicatool/replicatool.c tools/replicatool/replicatool.h \
	tools/replicatool/offline.c tools/replicatool/refusals.c \
	tools/replicatool/show.c $(tools_common)
corosync_replicatool_LDADD = libreplicaparts.la libcpg.la libcmap.la libcorosync_common.la \
	-lpthread $(JSON_LIBS)
noinst_HEADERS += include/corosync/ipc/operator_wire.h include/corosync/ipc/replica_note.h
dist_man_MANS += man/corosync-replicatool.8
dist_completions_DATA += tools/replicatool/completion/corosync-replicatool

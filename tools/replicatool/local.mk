# SPDX-License-Identifier: BSD-3-Clause
sbin_PROGRAMS += corosync-replicatool
corosync_replicatool_SOURCES = tools/replicatool/backup.c tools/replicatool/backup_format.c \
	tools/replicatool/channel.c tools/replicatool/group.c tools/replicatool/orders.c \
	tools/replicatool/output.c tools/replicatool/replicatool.c tools/replicatool/replicatool.h \
	tools/replicatool/show.c tools/common/json.c tools/common/json.h $(tools_common)
corosync_replicatool_LDADD = libcpg.la libcorosync_common.la
noinst_HEADERS += include/corosync/ipc/operator_wire.h
dist_man_MANS += man/corosync-replicatool.8
dist_completions_DATA += tools/replicatool/completion/corosync-replicatool

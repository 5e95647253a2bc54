# SPDX-License-Identifier: BSD-3-Clause
# The input and output of totem.
corosync_SOURCES += exec/ring/shell.c exec/ring/shell.h exec/ring/shell_internal.h
corosync_SOURCES += exec/ring/shell_follow.c exec/ring/shell_leave.c exec/ring/shell_links.c
corosync_SOURCES += exec/ring/shell_nodes.c exec/ring/shell_parts.c exec/ring/shell_pause.c
corosync_SOURCES += exec/ring/shell_probes.c exec/ring/shell_sealing.c exec/ring/shell_standby.c
libcore_la_SOURCES += exec/ring/pathset.c exec/ring/pathset.h

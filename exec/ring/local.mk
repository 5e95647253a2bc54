# SPDX-License-Identifier: BSD-3-Clause
# The input and output of totem.
libcore_la_SOURCES += exec/ring/state.c exec/ring/state.h
libcore_la_SOURCES += exec/ring/holders_file.c exec/ring/holders_file.h
corosync_SOURCES += exec/ring/promises.c exec/ring/promises.h exec/ring/shell.c exec/ring/shell.h \
	exec/ring/shell_links.c exec/ring/shell_dump.c exec/ring/shell_internal.h \
	exec/ring/shell_leave.c exec/ring/shell_lists.c exec/ring/shell_log.c \
	exec/ring/shell_log_missing.c \
	exec/ring/shell_nodes.c exec/ring/shell_port.c exec/ring/shell_record.c \
	exec/ring/shell_sealing.c
corosync_SOURCES += exec/ring/shell_paths.c exec/ring/shell_storage.c
corosync_SOURCES += exec/ring/shell_pause.c exec/ring/shell_names.c exec/ring/shell_rules.c
corosync_SOURCES += exec/ring/shell_history.c exec/ring/shell_history.h exec/ring/shell_health.c
corosync_SOURCES += exec/ring/shell_silences.c exec/ring/shell_silences.h \
	exec/ring/silences_file.c exec/ring/silences_file.h
corosync_SOURCES += exec/ring/shell_follow.c exec/ring/shell_probes.c exec/ring/shell_standby.c
corosync_SOURCES += exec/ring/shell_alerts.c exec/ring/shell_alerts.h exec/ring/shell_alerts_links.c
libcore_la_SOURCES += exec/ring/pathset.c exec/ring/pathset.h

# SPDX-License-Identifier: BSD-3-Clause
# The parts of the daemon that can be tested without it, and the daemon.
noinst_LTLIBRARIES += libcore.la
libcore_la_SOURCES =
libcore_la_SOURCES += exec/core/instance.c exec/core/instance.h
libcore_la_SOURCES += exec/core/key_file.c exec/core/key_file.h

sbin_PROGRAMS += corosync
corosync_SOURCES =
corosync_SOURCES += exec/core/blackbox.c exec/core/blackbox.h
corosync_SOURCES += exec/core/daemon.c exec/core/daemon.h
corosync_SOURCES += exec/core/daemon_keys.c exec/core/daemon_keys.h
corosync_SOURCES += exec/core/nodes.c exec/core/nodes.h
corosync_SOURCES += exec/core/daemon_engines.c
corosync_SOURCES += exec/core/daemon_sealing.c
corosync_SOURCES += exec/core/daemon_signals.c
corosync_SOURCES += exec/core/daemon_storage.c
corosync_SOURCES += exec/core/daemon_transport.c
corosync_SOURCES += exec/core/main.c
corosync_SOURCES += exec/core/window.h
corosync_SOURCES += exec/core/notify.c exec/core/notify.h
corosync_SOURCES += exec/core/options.c exec/core/options.h
corosync_SOURCES += exec/core/process.c exec/core/process.h
corosync_SOURCES += exec/core/reload.c exec/core/reload.h
corosync_SOURCES += exec/core/reload_common.c
corosync_SOURCES += exec/core/reload_copy.c
corosync_SOURCES += exec/core/reload_follow.c
corosync_SOURCES += exec/core/reload_internal.h
corosync_SOURCES += exec/core/reload_read.c
corosync_LDADD = libcore.la libtotem.la libnet.la libipc.la libbase.la $(QB_LIBS) \
	-ldl -lpthread

# SPDX-License-Identifier: BSD-3-Clause
# The program itself: start, reload and end.  Other folders add their files to it, and those that
# can be tested without it to libcore.la.
noinst_LTLIBRARIES += libcore.la
libcore_la_SOURCES = exec/daemon/instance.c exec/daemon/instance.h exec/daemon/key_file.c \
	exec/daemon/key_file.h

sbin_PROGRAMS += corosync
corosync_SOURCES = exec/daemon/blackbox.c exec/daemon/blackbox.h exec/daemon/daemon.c \
	exec/daemon/daemon.h exec/daemon/daemon_engines.c exec/daemon/daemon_keys.c \
	exec/daemon/daemon_keys.h exec/daemon/daemon_sealing.c exec/daemon/daemon_signals.c \
	exec/daemon/daemon_storage.c exec/daemon/daemon_transport.c exec/daemon/main.c \
	exec/daemon/nodes.c exec/daemon/nodes.h exec/daemon/notify.c exec/daemon/notify.h \
	exec/daemon/options.c exec/daemon/options.h exec/daemon/process.c exec/daemon/process.h \
	exec/daemon/reload.c exec/daemon/reload.h exec/daemon/reload_common.c \
	exec/daemon/reload_copy.c exec/daemon/reload_follow.c exec/daemon/reload_internal.h \
	exec/daemon/reload_key.c \
	exec/daemon/reload_read.c
corosync_SOURCES += exec/daemon/daemon_control.c exec/daemon/daemon_links.c exec/daemon/daemon_patience.c
corosync_SOURCES += exec/daemon/reload_fixed.c exec/daemon/daemon_json.c
corosync_SOURCES += exec/daemon/daemon_watchdog.c
corosync_SOURCES += exec/daemon/nodes_check.c
# pkg-config also names the TLS and mail libraries of NSS, which the daemon does not use.
corosync_LDFLAGS = $(AM_LDFLAGS) -Wl,--as-needed
corosync_LDADD = libcore.la libtotem.la libnet.la libipc.la libbase.la $(QB_LIBS) \
	$(JSON_LIBS) -ldl -lpthread
exec/daemon/daemon_json.$(OBJEXT): AM_CPPFLAGS += $(JSON_CFLAGS)

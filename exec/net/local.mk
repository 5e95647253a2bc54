# SPDX-License-Identifier: BSD-3-Clause
noinst_LTLIBRARIES += libnet.la
libnet_la_SOURCES = exec/net/address.c exec/net/batch.c exec/net/evidence.c exec/net/net.c \
	exec/net/net.h exec/net/net_internal.h exec/net/peers.c exec/net/receive.c \
	exec/net/seal.c exec/net/socket.c exec/net/udp.c exec/net/udpu.c
libnet_la_SOURCES += exec/net/links.c exec/net/links.h exec/net/priority.c
libnet_la_SOURCES += exec/net/links_internal.h exec/net/standby.c exec/net/group_probe.c
libnet_la_SOURCES += exec/net/iba.c exec/net/iba.h exec/net/iba_greeting.c exec/net/iba_greeting.h \
	exec/net/iba_keeper.c exec/net/iba_keeper.h exec/net/iba_load.c exec/net/iba_path.c \
	exec/net/verbs.h
libnet_la_LIBADD = libseal.la libbase.la

# The module for InfiniBand and RoCE.  The daemon loads it only for "transport: iba", so a machine
# without its libraries runs the daemon without it.
if HAVE_VERBS
engine_LTLIBRARIES += libcorosync_verbs.la
libcorosync_verbs_la_SOURCES = exec/net/verbs/cm.c exec/net/verbs/cm.h \
	exec/net/verbs/events.c exec/net/verbs/port.c exec/net/verbs/port.h \
	exec/net/verbs/receive.c exec/net/verbs/route.c exec/net/verbs/send.c
libcorosync_verbs_la_CFLAGS = $(AM_CFLAGS) $(VERBS_CFLAGS)
libcorosync_verbs_la_LIBADD = libbase.la $(VERBS_LIBS) -ldl
libcorosync_verbs_la_LDFLAGS = -module -avoid-version -shared -no-undefined
endif

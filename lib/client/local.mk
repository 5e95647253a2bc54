# SPDX-License-Identifier: BSD-3-Clause
# What all libraries share: the connection to the daemon, handles and dispatching.
noinst_LTLIBRARIES += libclient.la
libclient_la_SOURCES = lib/client/client.c lib/client/client.h lib/client/client_events.c lib/client/client_private.h \
	lib/client/connect.c lib/client/dispatch.c lib/client/foreign.c lib/client/handles.c lib/client/private.h \
	lib/client/inherit.c lib/client/inherit.h lib/client/session.c lib/client/session.h \
	lib/client/descriptors.h lib/client/signals.c lib/client/signals.h

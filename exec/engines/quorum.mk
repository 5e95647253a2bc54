# SPDX-License-Identifier: BSD-3-Clause
engine_LTLIBRARIES += votequorum.la
votequorum_la_SOURCES = exec/engines/votequorum.c exec/engines/votequorum_change.c \
	exec/engines/votequorum_client.c exec/engines/votequorum_device.c \
	exec/engines/votequorum_engine.h exec/engines/votequorum_lease.c \
	exec/engines/votequorum_message.c exec/engines/votequorum_message.h \
	exec/engines/votequorum_nodes.c exec/engines/votequorum_propose.c \
	exec/engines/votequorum_record.c exec/engines/votequorum_report.c \
	exec/engines/votequorum_rules.c exec/engines/votequorum_rules.h \
	exec/engines/votequorum_settings.c exec/engines/votequorum_store.c \
	exec/engines/votequorum_sync.c
votequorum_la_LDFLAGS = -module -avoid-version -shared -no-undefined
votequorum_la_LIBADD = libbase.la

engine_LTLIBRARIES += quorum.la
quorum_la_SOURCES = exec/engines/quorum.c
quorum_la_LDFLAGS = -module -avoid-version -shared -no-undefined

engine_LTLIBRARIES += testquorum.la
testquorum_la_SOURCES = exec/engines/testquorum.c
testquorum_la_LDFLAGS = -module -avoid-version -shared -no-undefined

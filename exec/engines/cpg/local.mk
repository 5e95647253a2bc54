# SPDX-License-Identifier: BSD-3-Clause
engine_LTLIBRARIES += cpg.la
cpg_la_SOURCES = exec/engines/cpg/cpg_client.c exec/engines/cpg/cpg_engine.c exec/engines/cpg/cpg_engine.h \
	exec/engines/cpg/cpg_events.c exec/engines/cpg/cpg_group.c exec/engines/cpg/cpg_group.h \
	exec/engines/cpg/cpg_message.c exec/engines/cpg/cpg_message.h exec/engines/cpg/cpg_state.h \
	exec/engines/cpg/cpg_local.c exec/engines/cpg/cpg_pid.c exec/engines/cpg/cpg_pmxcfs.c \
	exec/engines/cpg/cpg_replica.c exec/engines/cpg/cpg_view.c \
	exec/engines/cpg/cpg_bypass.c
cpg_la_LDFLAGS = -module -avoid-version -shared -no-undefined
cpg_la_LIBADD = libbase.la

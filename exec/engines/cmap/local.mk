# SPDX-License-Identifier: BSD-3-Clause
engine_LTLIBRARIES += cmap.la
cmap_la_SOURCES = exec/engines/cmap/cmap.c exec/engines/cmap/cmap_engine.h exec/engines/cmap/cmap_track.c \
	exec/engines/cmap/cmap_begun.c exec/engines/cmap/cmap_note.c exec/engines/cmap/cmap_replica.c
cmap_la_LDFLAGS = -module -avoid-version -shared -no-undefined

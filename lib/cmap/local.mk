# SPDX-License-Identifier: BSD-3-Clause
# .so.4, the file .so.4.1.0
lib_LTLIBRARIES += libcmap.la
libcmap_la_SOURCES = lib/cmap/cmap.c lib/cmap/cmap_calls.c lib/cmap/cmap_calls.h lib/cmap/cmap_parts.c \
	lib/cmap/cmap_private.h lib/cmap/cmap_values.c
libcmap_la_LDFLAGS = -version-info 5:0:1 -no-undefined \
	-Wl,--version-script=$(top_srcdir)/lib/cmap/libcmap.versions
libcmap_la_LIBADD = libclient.la libcorosync_common.la -lpthread
EXTRA_libcmap_la_DEPENDENCIES = lib/cmap/libcmap.versions
EXTRA_DIST += lib/cmap/libcmap.versions
PC_FILES += lib/cmap/libcmap.pc

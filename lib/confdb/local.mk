# SPDX-License-Identifier: BSD-3-Clause
# .so.4, the file .so.4.1.0
lib_LTLIBRARIES += libconfdb.la
libconfdb_la_SOURCES = lib/cmap/cmap_calls.c lib/cmap/cmap_calls.h lib/confdb/confdb.c lib/confdb/confdb_exists.c lib/confdb/confdb_handles.c \
	lib/confdb/confdb_keys.c lib/confdb/confdb_names.c lib/confdb/confdb_names.h lib/confdb/confdb_objects.c \
	lib/confdb/confdb_private.h lib/confdb/confdb_track.c lib/confdb/confdb_values.c
libconfdb_la_SOURCES += lib/confdb/confdb_file.c
libconfdb_la_LDFLAGS = -version-info 5:0:1 -no-undefined \
	-Wl,--version-script=$(top_srcdir)/lib/confdb/libconfdb.versions
libconfdb_la_LIBADD = libclient.la libcorosync_common.la -lpthread
EXTRA_libconfdb_la_DEPENDENCIES = lib/confdb/libconfdb.versions
EXTRA_DIST += lib/confdb/libconfdb.versions
PC_FILES += lib/confdb/libconfdb.pc

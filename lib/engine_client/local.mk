# SPDX-License-Identifier: BSD-3-Clause
# .so.1, for programs with an engine of their own
lib_LTLIBRARIES += libcorosync_client.la
libcorosync_client_la_SOURCES = lib/engine_client/engine_client.c
libcorosync_client_la_LDFLAGS = -version-info 1:0:0 -no-undefined \
	-Wl,--version-script=$(top_srcdir)/lib/engine_client/libcorosync_client.versions
libcorosync_client_la_LIBADD = libclient.la libcorosync_common.la -lpthread
EXTRA_libcorosync_client_la_DEPENDENCIES = lib/engine_client/libcorosync_client.versions
EXTRA_DIST += lib/engine_client/libcorosync_client.versions
PC_FILES += lib/engine_client/libcorosync_client.pc

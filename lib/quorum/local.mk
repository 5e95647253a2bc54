# SPDX-License-Identifier: BSD-3-Clause
# .so.5, the file .so.5.1.0
lib_LTLIBRARIES += libquorum.la
libquorum_la_SOURCES = lib/quorum/quorum.c
libquorum_la_LDFLAGS = -version-info 6:0:1 -no-undefined \
	-Wl,--version-script=$(top_srcdir)/lib/quorum/libquorum.versions
libquorum_la_LIBADD = libclient.la libcorosync_common.la -lpthread
EXTRA_libquorum_la_DEPENDENCIES = lib/quorum/libquorum.versions
EXTRA_DIST += lib/quorum/libquorum.versions
PC_FILES += lib/quorum/libquorum.pc

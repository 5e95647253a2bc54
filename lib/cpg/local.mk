# SPDX-License-Identifier: BSD-3-Clause
# .so.4, the file .so.4.1.0
lib_LTLIBRARIES += libcpg.la
libcpg_la_SOURCES = lib/cpg/cpg.c lib/cpg/cpg_dispatch.c lib/cpg/cpg_iterate.c lib/cpg/cpg_private.h \
	lib/cpg/cpg_send.c
libcpg_la_LDFLAGS = -version-info 5:0:1 -no-undefined \
	-Wl,--version-script=$(top_srcdir)/lib/cpg/libcpg.versions
libcpg_la_LIBADD = libclient.la libcorosync_common.la -lpthread
EXTRA_libcpg_la_DEPENDENCIES = lib/cpg/libcpg.versions
EXTRA_DIST += lib/cpg/libcpg.versions
PC_FILES += lib/cpg/libcpg.pc

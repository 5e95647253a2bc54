# SPDX-License-Identifier: BSD-3-Clause
# .so.8, the file .so.8.0.0
lib_LTLIBRARIES += libvotequorum.la
libvotequorum_la_SOURCES = lib/votequorum/votequorum.c
libvotequorum_la_LDFLAGS = -version-info 8:0:0 -no-undefined \
	-Wl,--version-script=$(top_srcdir)/lib/votequorum/libvotequorum.versions
libvotequorum_la_LIBADD = libclient.la libcorosync_common.la -lpthread
EXTRA_libvotequorum_la_DEPENDENCIES = lib/votequorum/libvotequorum.versions
EXTRA_DIST += lib/votequorum/libvotequorum.versions
PC_FILES += lib/votequorum/libvotequorum.pc

# SPDX-License-Identifier: BSD-3-Clause
# .so.7
lib_LTLIBRARIES += libcfg.la
libcfg_la_SOURCES = lib/cfg/cfg.c lib/cfg/cfg_nodes.c lib/cfg/cfg_orders.c lib/cfg/cfg_private.h
libcfg_la_LDFLAGS = -version-info 10:0:3 -no-undefined \
	-Wl,--version-script=$(top_srcdir)/lib/cfg/libcfg.map
libcfg_la_LIBADD = libclient.la libcorosync_common.la -lpthread
EXTRA_libcfg_la_DEPENDENCIES = lib/cfg/libcfg.map
EXTRA_DIST += lib/cfg/libcfg.map
PC_FILES += lib/cfg/libcfg.pc

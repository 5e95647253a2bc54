# SPDX-License-Identifier: BSD-3-Clause
sbin_PROGRAMS += corosync-cfgtool
corosync_cfgtool_SOURCES = tools/cfgtool/cfgtool.c tools/cfgtool/cfgtool_print.c tools/cfgtool/cfgtool_print.h \
	$(tools_common)
corosync_cfgtool_SOURCES += tools/cfgtool/cfgtool_reload.c tools/cfgtool/cfgtool_service.c
corosync_cfgtool_SOURCES += tools/common/health.c tools/common/health.h tools/cfgtool/cfgtool_patience.c
corosync_cfgtool_LDADD = libcfg.la libcmap.la libcorosync_common.la $(JSON_LIBS)

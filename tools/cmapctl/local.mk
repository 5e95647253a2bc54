# SPDX-License-Identifier: BSD-3-Clause
sbin_PROGRAMS += corosync-cmapctl
corosync_cmapctl_SOURCES = tools/cmapctl/cmapctl.c tools/cmapctl/cmapctl.h tools/cmapctl/cmapctl_follow.c \
	tools/cmapctl/cmapctl_print.c tools/cmapctl/cmapctl_print.h tools/cmapctl/cmapctl_set.c tools/common/value.c tools/common/value.h \
	tools/common/quit.c tools/common/quit.h tools/common/lines.c tools/common/lines.h \
	$(tools_common) $(setting_sources)
corosync_cmapctl_LDADD = $(setting_objects) libcmap.la libcorosync_common.la $(JSON_LIBS)

# SPDX-License-Identifier: BSD-3-Clause
sbin_PROGRAMS += corosync-objctl
corosync_objctl_SOURCES = tools/common/value.c tools/common/value.h tools/objctl/objctl.c tools/objctl/objctl.h \
	tools/objctl/objctl_follow.c tools/objctl/objctl_print.c tools/objctl/objctl_tree.c tools/objctl/objctl_write.c \
	tools/objctl/objctl_write.h tools/common/quit.c tools/common/quit.h \
	tools/common/lines.c tools/common/lines.h $(tools_common) $(setting_sources)
corosync_objctl_LDADD = $(setting_objects) libconfdb.la libcorosync_common.la $(JSON_LIBS)

# SPDX-License-Identifier: BSD-3-Clause
# .so.4, the file .so.4.4.0
lib_LTLIBRARIES += libsam.la
libsam_la_SOURCES = lib/sam/sam.c lib/sam/sam_check.c lib/sam/sam_crash.c lib/sam/sam_daemon.c lib/sam/sam_data.c \
	lib/sam/sam_inherited.c lib/sam/sam_instance.c lib/sam/sam_messages.c lib/sam/sam_private.h \
	lib/sam/sam_ping.c lib/sam/sam_sentinel.c lib/sam/sam_suspension.c \
	lib/sam/sam_report.c lib/sam/sam_supervisor.c lib/sam/sam_supervisor.h lib/sam/sam_watch.c
libsam_la_LDFLAGS = -version-info 8:0:4 -no-undefined \
	-Wl,--version-script=$(top_srcdir)/lib/sam/libsam.versions
libsam_la_LIBADD = libclient.la libcorosync_common.la -lpthread
EXTRA_libsam_la_DEPENDENCIES = lib/sam/libsam.versions
EXTRA_DIST += lib/sam/libsam.versions
PC_FILES += lib/sam/libsam.pc

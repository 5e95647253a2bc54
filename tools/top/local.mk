# SPDX-License-Identifier: BSD-3-Clause
sbin_PROGRAMS += corosync-top
corosync_top_SOURCES = tools/top/top.c tools/top/top.h tools/top/top_counts.c \
	tools/top/top_json.c tools/top/top_metrics.c tools/top/top_page.c tools/top/top_read.c tools/top/top_screen.c \
	tools/top/top_text.c tools/top/top_trouble.c $(tools_common)
corosync_top_SOURCES += tools/common/health.c tools/common/health.h
corosync_top_SOURCES += tools/common/witness_keys.c tools/common/witness_keys.h
corosync_top_LDADD = libcmap.la libcpg.la libcfg.la libquorum.la libvotequorum.la libcorosync_common.la \
	$(NCURSES_LIBS) $(JSON_LIBS)
tools/top/%.o: AM_CPPFLAGS += $(NCURSES_CFLAGS)

# SPDX-License-Identifier: BSD-3-Clause
sbin_PROGRAMS += corosync-fplay
corosync_fplay_SOURCES =
corosync_fplay_SOURCES += tools/fplay/fplay.c
corosync_fplay_SOURCES += tools/fplay/fplay_cluster.c tools/fplay/fplay_cluster.h
corosync_fplay_SOURCES += tools/fplay/fplay_crashes.c tools/fplay/fplay_crashes.h
corosync_fplay_SOURCES += tools/fplay/fplay_end.c tools/fplay/fplay_end.h
corosync_fplay_SOURCES += tools/fplay/fplay_fence.c tools/fplay/fplay_fence.h
corosync_fplay_SOURCES += tools/fplay/fplay_file.c tools/fplay/fplay_file.h
corosync_fplay_SOURCES += tools/fplay/fplay_find.c tools/fplay/fplay_find.h
corosync_fplay_SOURCES += tools/fplay/fplay_json.c tools/fplay/fplay_json.h
corosync_fplay_SOURCES += tools/fplay/fplay_merge.c tools/fplay/fplay_merge.h
corosync_fplay_SOURCES += tools/fplay/fplay_print.c tools/fplay/fplay_print.h
corosync_fplay_SOURCES += tools/fplay/fplay_report.c tools/fplay/fplay_report.h
corosync_fplay_SOURCES += tools/fplay/fplay_ring.c tools/fplay/fplay_ring.h
corosync_fplay_SOURCES += tools/fplay/fplay_select.c tools/fplay/fplay_select.h
include tools/fplay/explain/local.mk
syntax_objects = exec/config/parse.lo exec/config/text.lo exec/base/assert.lo
corosync_fplay_SOURCES += tools/fplay/fplay_config.c tools/fplay/fplay_config.h
corosync_fplay_LDADD = $(syntax_objects) $(JSON_LIBS)
noinst_HEADERS += include/corosync/record.h
dist_sbin_SCRIPTS = tools/fplay/corosync-blackbox

# The page that corosync-fplay --timeline writes.
corosync_fplay_SOURCES += tools/fplay/fplay_timeline.c tools/fplay/fplay_timeline.h
timeline_parts = tools/fplay/timeline/data.js tools/fplay/timeline/draw.js \
	tools/fplay/timeline/list.js tools/fplay/timeline/main.js tools/fplay/timeline/marks.js \
	tools/fplay/timeline/page.html tools/fplay/timeline/style.css
EXTRA_DIST += $(timeline_parts)
tools/fplay/fplay_timeline.$(OBJEXT): $(timeline_parts)

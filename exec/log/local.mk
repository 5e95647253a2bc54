# SPDX-License-Identifier: BSD-3-Clause
# The log and the flight recorder.
libcore_la_SOURCES += exec/log/log_format.c exec/log/log_format.h exec/log/log_queue.c \
	exec/log/log_queue.h exec/log/record_sites.c exec/log/record_sites.h exec/log/recorder.h \
	exec/log/recorder_write.c
corosync_SOURCES += exec/log/log.c exec/log/log.h exec/log/log_target.c exec/log/log_target.h \
	exec/log/recorder.c exec/log/recorder_crash.c exec/log/recorder_keep.c
corosync_SOURCES += exec/log/recorder_notes.c
corosync_SOURCES += exec/log/recorder_disk.c exec/log/recorder_history.c \
	exec/log/recorder_internal.h exec/log/record_past.c exec/log/record_past.h \
	exec/log/pause_judge.c exec/log/pause_judge.h exec/log/pause_watch.c exec/log/pause_watch.h

# SPDX-License-Identifier: BSD-3-Clause
# Threads, files, the clock and memory, as the daemon uses them.
libcore_la_SOURCES += exec/os/state_file.c exec/os/state_file.h exec/os/thread.c exec/os/thread.h
corosync_SOURCES += exec/os/clock.c exec/os/clock.h exec/os/memory.c exec/os/memory.h \
	exec/os/loop_room.c exec/os/loop_room.h
libcore_la_SOURCES += exec/os/work.c exec/os/work.h
corosync_SOURCES += exec/os/counters.c exec/os/counters.h

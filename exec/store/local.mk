# SPDX-License-Identifier: BSD-3-Clause
# The keys and values of the daemon.
libcore_la_SOURCES += exec/store/store.c exec/store/store.h exec/store/store_internal.h \
	exec/store/store_map.c exec/store/store_map.h exec/store/store_own.c \
	exec/store/store_track.c

# SPDX-License-Identifier: BSD-3-Clause
# The files that the ring keeps for the next daemon.
libcore_la_SOURCES += exec/state/state.c exec/state/state.h
libcore_la_SOURCES += exec/state/holders_file.c exec/state/holders_file.h
corosync_SOURCES += exec/state/promises.c exec/state/promises.h
corosync_SOURCES += exec/state/silences_file.c exec/state/silences_file.h
corosync_SOURCES += exec/state/storage.c exec/state/storage.h

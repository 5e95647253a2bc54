# SPDX-License-Identifier: BSD-3-Clause
# The link layer is a part of the ring's library.
libtotem_la_SOURCES += exec/link/answers.c
libtotem_la_SOURCES += exec/link/bridge.c
libtotem_la_SOURCES += exec/link/internal.h
libtotem_la_SOURCES += exec/link/link.h
libtotem_la_SOURCES += exec/link/path.c
libtotem_la_SOURCES += exec/link/round.c
libtotem_la_SOURCES += exec/link/route.c
libtotem_la_SOURCES += exec/link/size.c
libtotem_la_SOURCES += exec/link/trip.c
libtotem_la_SOURCES += exec/link/types.h

# SPDX-License-Identifier: BSD-3-Clause
# The configuration file: a part of libcore.la.
libcore_la_SOURCES += exec/config/address.c exec/config/config.c exec/config/config.h \
	exec/config/directories.c exec/config/finish.c exec/config/habits.c \
	exec/config/links.c exec/config/logging.c exec/config/lookup.c \
	exec/config/nodes.c exec/config/parse.c exec/config/parse.h exec/config/report.c \
	exec/config/schema.c exec/config/schema.h exec/config/sealing.c exec/config/text.c \
	exec/config/text.h exec/config/value.c exec/config/value.h exec/config/votes.c
libcore_la_SOURCES += exec/config/change.c exec/config/change.h
libcore_la_SOURCES += exec/config/keys.c exec/config/keys.h
libcore_la_SOURCES += exec/config/quorum.c exec/config/sbd.c exec/config/sbd.h
libcore_la_SOURCES += exec/config/watchdog.c exec/config/watchdog.h

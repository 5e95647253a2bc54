# SPDX-License-Identifier: BSD-3-Clause
engine_LTLIBRARIES += cfg.la
cfg_la_SOURCES = exec/engines/cfg/cfg.c exec/engines/cfg/cfg_engine.h exec/engines/cfg/cfg_kill.c \
	exec/engines/cfg/cfg_shutdown.c
cfg_la_SOURCES += exec/engines/cfg/cfg_compare.c exec/engines/cfg/cfg_message.c
cfg_la_SOURCES += exec/engines/cfg/cfg_key.c exec/engines/cfg/cfg_patience.c
cfg_la_SOURCES += exec/engines/cfg/cfg_list.c exec/engines/cfg/cfg_list.h
cfg_la_SOURCES += exec/engines/cfg/cfg_judge.c
cfg_la_SOURCES += exec/engines/cfg/cfg_paths.c exec/engines/cfg/cfg_remarks.c
cfg_la_SOURCES += exec/engines/cfg/cfg_look.c exec/engines/cfg/cfg_vote.c
cfg_la_SOURCES += exec/engines/cfg/cfg_reload.c exec/engines/cfg/cfg_witness.c
cfg_la_SOURCES += exec/engines/cfg/cfg_round.c exec/engines/cfg/cfg_round.h
cfg_la_LIBADD = libbase.la
cfg_la_LDFLAGS = -module -avoid-version -shared -no-undefined

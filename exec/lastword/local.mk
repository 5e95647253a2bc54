# SPDX-License-Identifier: BSD-3-Clause
# The last message of a daemon that has died.
corosync_SOURCES += exec/lastword/last_words.c exec/lastword/last_words.h \
	exec/lastword/last_words_shared.h

# The daemon executes this program.
program_PROGRAMS += lastword
lastword_SOURCES = exec/lastword/lastword.c exec/lastword/last_words.h exec/lastword/last_words_shared.h

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Which events the user wants to see.
 */
#ifndef TOOLS_FPLAY_SELECT_H
#define TOOLS_FPLAY_SELECT_H
#include <stdint.h>

#include "tools/fplay/fplay_merge.h"

#define FPLAY_LEVEL_ALL		8u

struct fplay_select {
	uint64_t since_ns, until_ns;		/* wall clock; 0 and UINT64_MAX: no limit */
	bool since_ago, until_ago;		/* as it is set at the end of the file */
	const char *subsystems, *events;	/* names with commas between them; NULL: all */
	unsigned int level;			/* the least urgent one */
	bool with_node, with_connection;
	uint32_t node;
	uint64_t connection;			/* process id of the client */
};

/* Reads a time: "14:05", "14:05:09.25", "2026-12-23 14:05:09", "@1766498709.5", or "-90s" before
 * `now_ns`, with the units s, m, h and ms.  False: it is none of these. */
bool fplay_time_read(const char *text, uint64_t now_ns, uint64_t *ret_ns);
/* "error", "warning" or a number from 0 to 8.  False: it is none of these. */
bool fplay_level_read(const char *text, unsigned int *ret_level);
/* Do the files have events of each of these kinds, or with `subsystems`, of each of these
 * subsystems?  Otherwise says on stderr which ones there are.  A subsystem may also have nothing
 * but lines of the log, which are not looked at. */
bool fplay_words_check(const struct fplay_merge *merge, const char *list, bool subsystems);
bool fplay_selected(const struct fplay_select *select, const struct fplay_event *event);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The daemon's record that a replica has had a state on its node, and of which history.
 * All functions but mark_report() wait for the daemon, so call them without the replica's lock.
 */
#ifndef REPLICA_MARK_H
#define REPLICA_MARK_H
#include <corosync/cmap.h>
#include "lib/replica/core/core.h"

#define MARK_LOOK_NS	(2 * MS_NS)
#define MARK_END_LOOK_NS	(100 * MS_NS)

struct node_mark {
	cmap_handle_t cmap;
	char key[CMAP_KEYNAME_MAXLEN + 1];
	char end_key[CMAP_KEYNAME_MAXLEN + 1];
	bool has_ends;			/* the daemon records the ends of histories */
	uint32_t ended;			/* the last one that was read */
	uint64_t look_ns;		/* the time for the next read */
	int begun;			/* its value at the start; -1: it is unknown */
	bool overflows;			/* the daemon has had no room for some names */
	bool has_history;		/* `history` could be read */
	uint32_t history;		/* the last one that was read or set */
	uint64_t limit_ns;		/* the end of the wait for the disk; 0: none yet */
};

void mark_open(struct node_mark *mark, cmap_handle_t cmap, const char *name);
/* Tells the protocol what mark_open() has found. */
void mark_report(const struct node_mark *mark, struct core *core, uint64_t new_id);
/* False: the daemon still writes the mark. */
bool mark_write(struct node_mark *mark, uint32_t history);
bool mark_end_is_due(const struct node_mark *mark);
/* Sets `ended`. */
void mark_end_read(struct node_mark *mark);
/* Tells all daemons that the history was closed cleanly. */
void mark_end_write(const struct node_mark *mark, uint32_t history);
/* Waits for the disk of the local one. */
void mark_end_await(const struct node_mark *mark);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Reads and writes the daemon's record of a replica.  <corosync/ipc/cmap_wire.h> has its keys.
 */
#include <corosync/ipc/replica_note.h>
#include <corosync/util/clock.h>
#include "lib/replica/driver/mark.h"

#define MARK_WAIT_NS	(10 * SEC_NS)	/* for the disk of the daemon */

static int
mark_read(const struct node_mark *mark)
{
	const uint64_t limit_ns = clock_now_ns() + MARK_WAIT_NS;
	cs_error_t error;
	uint8_t value;

	while ((error = cmap_get_uint8(mark->cmap, mark->key, &value)) == CS_ERR_TRY_AGAIN
	    && clock_now_ns() < limit_ns)
		clock_sleep(MARK_LOOK_NS);
	return error == CS_OK ? value : -1;
}

void
mark_open(struct node_mark *mark, cmap_handle_t cmap, const char *name)
{
	char key[CMAP_KEYNAME_MAXLEN + 1];
	uint8_t overflow = 0;

	*mark = (struct node_mark) { .cmap = cmap };
	replica_key_make(mark->key, CMAP_BEGUN_PREFIX, name);
	mark->begun = mark_read(mark);
	if (mark->begun < 0 && cmap_get_uint8(cmap, CMAP_OVERFLOW_KEY, &overflow) == CS_OK)
		mark->overflows = overflow != 0;
	replica_key_make(key, CMAP_ORIGIN_PREFIX, name);
	mark->has_history = cmap_get_uint32(cmap, key, &mark->history) == CS_OK;
	replica_key_make(mark->end_key, CMAP_ENDED_PREFIX, name);
	mark->has_ends = cmap_get_uint32(cmap, mark->end_key, &mark->ended) == CS_OK;
}

static enum core_mark
mark_of(int begun)
{
	if (begun < 0)
		return MARK_UNKNOWN;
	if (begun == CMAP_BEGUN_NO)
		return MARK_ABSENT;
	return begun == CMAP_BEGUN_YES ? MARK_STORED : MARK_UNSYNCED;
}

void
mark_report(const struct node_mark *mark, struct core *core, uint64_t new_id)
{
	core_on_end(core, mark->ended);
	core_on_mark(core, mark_of(mark->begun), mark->history, mark->overflows);
	core_node_history(core, mark->has_history, mark->history, new_id);
}

bool
mark_write(struct node_mark *mark, uint32_t history)
{
	if (mark->limit_ns == 0 || history != mark->history) {
		mark->limit_ns = clock_now_ns() + MARK_WAIT_NS;
		mark->history = history;
		(void) cmap_set_uint32(mark->cmap, mark->key, history);
	}
	return mark_read(mark) != CMAP_BEGUN_WRITING || clock_now_ns() >= mark->limit_ns;
}

bool
mark_end_is_due(const struct node_mark *mark)
{
	return mark->has_ends && clock_now_ns() >= mark->look_ns;
}

void
mark_end_read(struct node_mark *mark)
{
	(void) cmap_get_uint32(mark->cmap, mark->end_key, &mark->ended);
	mark->look_ns = clock_now_ns() + MARK_END_LOOK_NS;
}

/* The daemon ends only a history that it has recorded, and a short one may still lack its mark. */
void
mark_end_write(const struct node_mark *mark, uint32_t history)
{
	if (mark->has_ends && cmap_set_uint32(mark->cmap, mark->key, history) == CS_OK)
		(void) cmap_set_uint32(mark->cmap, mark->end_key, history);
}

void
mark_end_await(const struct node_mark *mark)
{
	const uint64_t limit_ns = clock_now_ns() + MARK_WAIT_NS;

	while (mark_read(mark) == CMAP_BEGUN_WRITING && clock_now_ns() < limit_ns)
		clock_sleep(MARK_LOOK_NS);
}

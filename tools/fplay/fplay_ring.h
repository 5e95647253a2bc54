/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The records of one ring of the flight recorder, in the order of their sequence numbers.
 */
#ifndef TOOLS_FPLAY_RING_H
#define TOOLS_FPLAY_RING_H
#include <stddef.h>
#include <stdint.h>

#include <corosync/record.h>

struct fplay_ring {
	struct cs_record_ring head;	/* in the byte order of this machine */
	uint8_t *data;			/* the first record */
	size_t stride, there;		/* bytes of a record; records that the file has */
	bool swapped;
	bool lives;			/* the daemon is writing: empty records are no damage */
	uint64_t before_ns;		/* no event is older than this one */
	uint64_t latest_ns;		/* nor younger than this one */
	uint64_t next, last;		/* sequence numbers */
	bool skips;			/* `next` may be in the middle of an event */
	bool waits;			/* for the end of a text that is being written */
	bool looked;			/* `record` is the next event */
	struct cs_record record;
	uint64_t damaged;		/* records that were left out */
	uint64_t damaged_end;		/* the same, behind the last good one */
};

/* Compares the sequence numbers with those that were read later.  Takes changed records from
 * there, or clears them if `last`.  Returns whether there were any. */
bool fplay_ring_compare(struct fplay_ring *ring, const uint8_t *again, bool last);
/* Finds the oldest and the newest record.  After a second call the ring continues behind the event
 * that was taken last. */
void fplay_ring_begin(struct fplay_ring *ring);
/* Time of the newest record; 0: there is none. */
uint64_t fplay_ring_last_ns(const struct fplay_ring *ring);
/* Is there another event?  Then it is in ring->record. */
bool fplay_ring_look(struct fplay_ring *ring);
/* Takes that event.  Copies its text with a final zero, and returns the text's length. */
size_t fplay_ring_take(struct fplay_ring *ring, char *ret_text, size_t size);
#endif

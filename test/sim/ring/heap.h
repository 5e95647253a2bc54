/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The queue of future events, earliest first.  Events with the same time come out in the order in
 * which they were put in.  So a run depends on its seed and on nothing else.
 */
#ifndef SIM_HEAP_H
#define SIM_HEAP_H
#include <stddef.h>
#include <stdint.h>

struct frame;

struct happening {
	uint64_t at_ns;
	uint64_t order;		/* set by heap_push() */
	uint8_t kind;		/* enum sim_happening */
	uint32_t host;
	uint32_t other;		/* the source of a datagram, or the far end of a cut */
	uint32_t generation;	/* of the host's process or of the faults; older events are void */
	uint64_t value;
	struct frame *frame;
};

struct heap {
	struct happening *entry;
	size_t count, room;
	uint64_t pushed;
};

void heap_push(struct heap *heap, struct happening happening);
/* Takes out the earliest event.  Returns false if there is none. */
bool heap_pop(struct heap *heap, struct happening *ret);
void heap_done(struct heap *heap);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A hypervisor can halt a machine together with its clock.  The daemon then records no pause, and
 * seems to have run while nobody heard it.  But it has not missed the token, and between the rings
 * before and after its absence it has counted less time than the others.
 */
#include "tools/fplay/explain/internal.h"

/* The last ring with that node before this stop, or the first one after it, in the same record. */
static const struct fact *
ring_beside(const struct story *story, const struct fact *stall, unsigned int node, int side)
{
	const struct fact *best = nullptr;

	FACTS_EACH(f, story)
		if (f->kind == FACT_RING && f->life == stall->life
		    && nodes_has(&f->change->after, node) && side * (f->own - stall->own) > 0
		    && (best == nullptr || side * (f->own - best->own) < 0))
			best = f;
	return best;
}

/* The same ring in the record of that node. */
static const struct fact *
ring_there(const struct story *story, const struct fact *ring, unsigned int node)
{
	FACTS_EACH(f, story)
		if (ring != nullptr && f->kind == FACT_RING && f->life->node == node
		    && f->value == ring->value && f->peer == ring->peer)
			return f;
	return nullptr;
}

/* Is it a stop or pause of the node within this time before its return? */
static bool
is_before(const struct fact *f, const struct fact *back, int64_t time)
{
	return (f->kind == FACT_STALL || f->kind == FACT_PAUSE) && f->life == back->life
	    && f->own > back->own - time && f->own - (f->to - f->from) <= back->own;
}

static void
halt_find(struct story *story, const struct fact *stall, unsigned int node)
{
	const struct fact *last = ring_beside(story, stall, node, -1);
	const struct fact *next = ring_beside(story, stall, node, 1);
	const struct fact *left = ring_there(story, last, node);
	const struct fact *back = ring_there(story, next, node);
	const int64_t length = stall->to - stall->from;
	struct incident *one;
	int64_t absent, missing;

	if (left == nullptr || back == nullptr || left->life != back->life || !back->life->sums)
		return;
	absent = next->own - stall->own + length;
	missing = earlier(next->own - last->own - (back->own - left->own), absent);
	if (missing < later(absent / 2, SLACK_NS))
		return;
	/* Clocks also drift apart.  Another survivor may have shown the halt already. */
	FACTS_EACH(f, story)
		if (is_before(f, back, earlier(absent, back->own - left->own - SLACK_NS))
		    && (f->to - f->from > length / 2 || f->incident != nullptr))
			return;
	one = incident_add(story, CAUSE_PAUSE, stall->from, stall->from + missing, node);
	one->halt = (struct fact) { .kind = FACT_PAUSE, .life = back->life, .from = one->from,
	    .to = one->to };
	one->fact = &one->halt;
	one->back_at = stall->from + absent;
	FACTS_EACH(f, story)
		if (f->kind == FACT_STALL && is_before(f, back, absent - missing + SLACK_NS))
			f->incident = one;
}

void
story_halts(struct story *story)
{
	STALLS_EACH(stall, story, nullptr) {
		const struct nodes lost = nodes_and(stall->change->gone, stall->change->silent);

		NODES_EACH(node, &lost)
			halt_find(story, stall, node);
	}
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Keeps a node outside for a while after it has harmed the ring, because it would do so again at
 * once.  Each repetition harms the other members again, so it doubles the quarantine.
 */
#include "exec/totem/detector/private.h"

#define QUARANTINE_MAX_NS	(160 * SEC_NS)
#define QUARANTINE_FORGET_NS	(60 * SEC_NS)	/* without a fault, until it is short again */

bool
quarantine_runs(const struct totem *t, uint32_t slot)
{
	return t->now_ns < t->watch[slot].rejoin.quarantine.until_ns;
}

bool
quarantine_was_recent(const struct totem *t, uint32_t slot)
{
	const struct quarantine *q = &t->watch[slot].rejoin.quarantine;

	return q->length_ns != 0 && t->now_ns <= q->until_ns + QUARANTINE_FORGET_NS;
}

uint64_t
quarantine_begin(struct totem *t, uint32_t slot, enum quarantine_kind kind)
{
	struct quarantine *q = &t->watch[slot].rejoin.quarantine;

	q->length_ns = quarantine_was_recent(t, slot)
	    ? ns_sooner(2 * q->length_ns, QUARANTINE_MAX_NS) : QUARANTINE_NS;
	q->until_ns = t->now_ns + q->length_ns;
	q->kind = kind;
	return q->length_ns;
}

void
quarantine_end(struct totem *t, uint32_t slot)
{
	struct quarantine *q = &t->watch[slot].rejoin.quarantine;

	q->until_ns = ns_sooner(q->until_ns, t->now_ns);
}

/* The node has returned early because quorum needed it, and stays when it is no longer needed. */
void
quarantine_on_return(struct totem *t, uint32_t slot)
{
	if (t->watch[slot].rejoin.quarantine.kind == QUARANTINE_MISSING)
		quarantine_end(t, slot);
}

/* M5.  Whether quorum can do without the node.  That is always so if its present daemon has never
 * answered a probe, because such a node cannot help to regain quorum. */
bool
quarantine_is_affordable(const struct totem *t, uint32_t slot)
{
	const bool has_answered = t->peer[slot].paths.answers.trip_until_ns != 0;

	return !has_answered || missing_may_keep_out(t, slot);
}

/* M6.  A node that quorum needs is not tested, because the ring is better with it than without. */
bool
quarantine_demands_test(const struct totem *t, uint32_t slot)
{
	if (nodebits_has(&t->ours->set, slot) || !quarantine_was_recent(t, slot))
		return false;
	return t->watch[slot].rejoin.quarantine.kind == QUARANTINE_MISSING
	    && quarantine_is_affordable(t, slot);
}

/* A member that has formed a ring without us no longer knows of our verdict.  It would have to
 * choose between that node and us. */
static bool
is_proposed_by_later_ring(const struct totem *t, uint32_t slot)
{
	for (uint32_t other = 1; other < t->peer_count; other++) {
		const struct row *row = &t->peer[other].row;
		const bool is_wanted = nodebits_has(&t->gather.proposal, other);
		const bool is_later = peer_row_fresh(t, other) && row_has_moved_on(t, row);

		if (is_wanted && is_later && nodebits_has(&row->proposed, slot))
			return true;
	}
	return false;
}

/* If the node could return before a ring has formed, two faulty nodes could take turns. */
static bool
awaits_next_ring(const struct totem *t, uint32_t slot)
{
	return nodebits_has(&t->gather.accused, slot) && !is_proposed_by_later_ring(t, slot);
}

bool
quarantine_keeps_out(const struct totem *t, uint32_t slot)
{
	const struct rejoin *rejoin = &t->watch[slot].rejoin;

	if (t->now_ns < rejoin->retry_ns)
		return true;
	if (rejoin->quarantine.kind != QUARANTINE_MISSING)
		return false;
	if (!quarantine_runs(t, slot) && !awaits_next_ring(t, slot))
		return false;
	return quarantine_is_affordable(t, slot);
}

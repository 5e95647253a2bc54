/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The verdict on missing data frames in a ring that has a member of 0.5.0 or earlier.  Such a
 * member would take a longer wait of the others as proof that its own frames reach no other node,
 * so all members follow its rules.  Each decides by the first frame that the aru's owner lacks:
 *
 *   - A member that has received the frame from another member accuses the owner.  The others do
 *     the same when they learn of it.
 *   - A member that lacks the frame too leaves the accuser and stays with the accused.  So when
 *     large frames are lost between two sites, each site has a ring.
 *   - A member that has sent the frame itself waits longer, so that the others can act first.  It
 *     then leaves the ring, because otherwise it would exclude one member after the other.  In a
 *     ring of two it accuses the other one.
 */
#include "exec/totem/detector/private.h"

#define HALVES_OWN	3u

static void
accuse(struct totem *t, uint32_t slot, struct exclusion why)
{
	why.penalty = PENALTY_STRICT;
	member_exclude(t, slot, &why);
}

/* The node is ignored without a verdict.  Returns for how long. */
static uint64_t
part_from(struct totem *t, uint32_t slot, enum totem_rule rule)
{
	if (t->peer[slot].left_how == TOTEM_CAUSE_NONE)
		watch_on_verdict(t, slot, (struct exclusion) { .rule = rule,
		    .lasted_ns = t->now_ns - t->order.stuck.since_ns });
	return quarantine_begin(t, slot, QUARANTINE_STRICT);
}

/* This node ignores the other members for a while, and continues alone. */
static void
withdraw(struct totem *t, const struct ring *ring)
{
	uint64_t longest_ns = 0;

	for (size_t i = 0; i < ring->member_count; i++)
		if (ring->slot[i] != SELF)
			longest_ns = ns_later(longest_ns,
			    part_from(t, ring->slot[i], TOTEM_RULE_WITHDRAWAL));
	totem_notify(t, TOTEM_NOTICE_NOT_RECEIVED, t->config.node_id, longest_ns);
	gather_begin(t, TOTEM_CAUSE_FAILED_TO_RECEIVE, t->config.node_id);
}

void
stuck_mixed_judge(struct totem *t, const struct ring *ring, uint32_t owner)
{
	struct stuck *stuck = &t->order.stuck;
	bool is_own;

	if (owner == SELF || owner == NO_SLOT || !nodebits_has(&ring->set, owner))
		return;
	if (stuck->lacks)
		return;
	is_own = store_get(&ring->store, stuck->aru + 1).origin == t->config.node_id;
	if (!stuck_has_waited(t, is_own ? HALVES_OWN : HALVES))
		return;
	stuck->rounds = 0;
	if (is_own && ring->member_count > 2)
		withdraw(t, ring);
	else
		accuse(t, owner, (struct exclusion) { .rule = TOTEM_RULE_MISSING_DATA,
		    .cause = TOTEM_CAUSE_FAILED_TO_RECEIVE,
		    .lasted_ns = t->now_ns - stuck->since_ns });
	cs_assert(t->state == TOTEM_GATHER);
}

/* Each member is accused only once, because the JOIN may still be repeated after its quarantine. */
void
stuck_mixed_adopt(struct totem *t, uint32_t from)
{
	const struct row *row = &t->peer[from].row;

	if (nodebits_has(&row->accused, SELF))
		totem_notify(t, TOTEM_NOTICE_ACCUSED, t->peer[from].node_id, 0);
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		if (!nodebits_has(&row->accused, slot) || !nodebits_has(&t->gather.mates, slot))
			continue;
		if (!t->order.stuck.lacks) {
			if (!nodebits_has(&t->gather.accused, slot))
				accuse(t, slot, exclusion_adopt(t->peer[from].node_id,
				    TOTEM_CAUSE_FAILED_TO_RECEIVE));
		} else if (!quarantine_runs(t, from)) {
			totem_notify(t, TOTEM_NOTICE_PARTED, t->peer[from].node_id,
			    part_from(t, from, TOTEM_RULE_PARTED));
			gather_soon(t);
		}
	}
}

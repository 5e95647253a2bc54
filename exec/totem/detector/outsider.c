/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Decides which nodes outside the ring are ignored, because they would make it stall (D8).
 */
#include "exec/totem/detector/private.h"

/* A half without quorum needs the other half, and must not choose among its members.  But if
 * accusers from that ring make up our half, they have chosen, and we must agree with them. */
static bool
outweighs(const struct totem *t, struct nodebits theirs, struct nodebits accusers)
{
	const struct nodebits allies = nodebits_minus(accusers, t->ours->set);
	struct nodebits ours = nodebits_or(t->ours->set, allies);

	nodebits_add(&ours, SELF);
	if (peers_votes(t, theirs) != peers_votes(t, ours))
		return peers_votes(t, theirs) > peers_votes(t, ours);
	if (!nodebits_empty(&allies))
		return false;
	return t->quorum == TOTEM_INQUORATE;
}

/* We take such a ring as it is, because we cannot join it without that node. */
bool
peer_has_stronger_ring(const struct totem *t, uint32_t slot)
{
	const struct row *its = &t->peer[slot].row;
	struct nodebits accusers = { { 0, 0 } }, theirs = { { 0, 0 } };

	for (uint32_t i = 1; i < t->peer_count; i++) {
		const struct row *row = &t->peer[i].row;

		if (!nodebits_has(&its->ring_members, i) || !nodebits_has(&row->ring_members, slot)
		    || t->now_ns >= t->peer[i].heard_ns + OUTSIDE_NS)
			continue;
		if (nodebits_has(&row->blamed, slot))
			nodebits_add(&accusers, i);
		else if (!nodebits_has(&row->given_up, slot))
			nodebits_add(&theirs, i);
	}
	return nodebits_count(&theirs) > 1 && outweighs(t, theirs, accusers);
}

/* Such a node still asks for leases.  So each merge that fails would give it a new promise, for
 * which the programs wait. */
static bool
is_in_our_old_ring(const struct totem *t, uint32_t slot)
{
	return !nodebits_has(&t->ours->set, slot)
	    && nodebits_has(&t->peer[slot].row.ring_members, SELF);
}

/* Whether the ring would stall again if it took this node in. */
static bool
is_still_sick(const struct totem *t, uint32_t slot)
{
	const struct peer *peer = &t->peer[slot];
	const struct watch *watch = &t->watch[slot];
	const struct answers *answers = &peer->paths.answers;

	if (answers->is_lossy)
		return true;
	if (answers->points > ANSWERS_GAP_POINTS && t->now_ns >= answers->sound_ns + OUTSIDE_NS)
		return true;
	if (cause_is_blame(peer->given_up) && is_in_our_old_ring(t, slot))
		return true;
	/* No rotation with this node could end a stall of our ring. */
	if (answers->steady_ns >= slow_rotation_ns(t) && t->ours->member_count > 1)
		return true;
	if (cause_is_blame(peer->given_up) && answers->trip_ns > QUICK_NS)
		return true;
	/* Another member prolongs the stall in which it was given up. */
	return peer->given_up != TOTEM_CAUSE_NONE && watch->standing == STANDING_SICK
	    && !members_are_at_worst(t, GRADE_PROMPT);
}

/* A node outside the ring must be sound, unless it is needed for quorum.  A half keeps out only a
 * node that has had its deadline, so that a pair forms on a bad network. */
enum totem_rule
outsider_rule(const struct totem *t, uint32_t slot)
{
	const struct peer *peer = &t->peer[slot];
	const bool is_apart = quarantine_runs(t, slot)
	    && t->watch[slot].rejoin.quarantine.kind == QUARANTINE_STALL;
	const bool is_blamed = cause_is_blame(peer->given_up);
	bool is_late, is_dispensable;

	if (quarantine_keeps_out(t, slot))
		return TOTEM_RULE_MISSING_QUARANTINE;
	if (nodebits_has(&t->ours->set, slot) && !is_blamed)
		return TOTEM_RULE_NONE;
	if (probation_keeps_out(t, slot))
		return peer_has_stronger_ring(t, slot) ? TOTEM_RULE_NONE : TOTEM_RULE_PROBATION;
	is_late = stall_is_over_for(t, slot);
	if (!is_apart && !is_late && !is_still_sick(t, slot))
		return TOTEM_RULE_NONE;
	is_dispensable = may_act(t, (struct side) { .without = slot,
	    .may_be_half = is_blamed || is_late })
	    && !peer_has_stronger_ring(t, slot);
	if (!is_dispensable)
		return TOTEM_RULE_NONE;
	return is_apart ? TOTEM_RULE_STALL_QUARANTINE : TOTEM_RULE_BAD_ANSWERS;
}

uint64_t
outsider_rejoin_ns(const struct totem *t, uint32_t slot, enum totem_rule rule)
{
	const struct rejoin *rejoin = &t->watch[slot].rejoin;

	if (rule == TOTEM_RULE_PROBATION)
		return probation_end_ns(t, slot);
	return ns_later(rejoin->quarantine.until_ns, rejoin->retry_ns);
}

bool
peer_is_ignored(const struct totem *t, uint32_t slot)
{
	return outsider_rule(t, slot) != TOTEM_RULE_NONE;
}

/* The first quarantine for a stall ends with a prompt answer.  A later one lasts its full time. */
void
outsider_on_answer(struct totem *t, uint32_t slot)
{
	struct peer *peer = &t->peer[slot];
	const bool may_end = cause_is_blame(peer->given_up)
	    && t->watch[slot].rejoin.quarantine.length_ns == QUARANTINE_NS;

	cs_assert(!nodebits_has(&t->ours->set, slot));
	if (may_end && answer_was_prompt(&peer->paths.answers))
		quarantine_end(t, slot);
	probation_on_answer(t, slot);
}

bool
outsider_is_needed(const struct totem *t, uint32_t slot)
{
	const struct peer *peer = &t->peer[slot];
	const bool was_kept_out = probation_runs(t, slot) || cause_is_blame(peer->given_up)
	    || quarantine_runs(t, slot);

	if (!was_kept_out || nodebits_has(&t->ours->set, slot) || !peer_mutual(t, slot))
		return false;
	return !could_have_quorum(t, (struct side) { .without = slot, .only_members = true });
}

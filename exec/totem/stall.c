/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Finds the member that holds up the ring.
 *
 * The ring *stalls* from the end of one quick rotation that has delivered
 * its messages to the end of the next one, through all states and attempts.  The detector probes
 * all members meanwhile.  A member *blocks* a ring that stalls, from its last sound answer on.
 * Only nodes whose sound peers have most of the votes act on that:
 *
 *   after S / 3 in one stall   They renew no promise to that member, so it ends in time.
 *   after 1.2 S in all         They give it up, and do not hear it while it loses most probes.
 *
 * A sound answer ends both, so a slow member stays, and outages do not add up.
 */
#include "exec/totem/internal.h"

#define BRIEF_NS	(400 * MS_NS)	/* shorter stalls do not add up */
#define OUTSIDE_NS	SEC_NS		/* nodes outside the ring are probed twice in this time */

struct witnesses {		/* what a sound peer needs, so that its votes count */
	bool are_members, are_better;
	uint64_t since_ns;	/* It has answered since then. */
};

static uint64_t
blocked_ns(const struct totem *t, uint32_t slot)
{
	return t->now_ns - ns_later(t->stall.since_ns, t->peer[slot].paths.answers.sound_ns);
}

/* While most votes do not answer, the fault may be ours.  A member needs some round trips to show
 * that it is sound. */
static uint64_t
blamed_ns(const struct totem *t, uint32_t slot)
{
	const uint64_t span_ns = ns_sooner(blocked_ns(t, slot), t->now_ns - t->stall.minority_ns);

	return span_ns - ns_sooner(span_ns, 4 * t->peer[slot].paths.answers.steady_ns);
}

static uint64_t
patience_ns(const struct totem *t)
{
	return ns_later(t->timing.silence_ns / 3,
	    ns_sooner(5 * paced_ask_ns(t), t->timing.silence_ns / 2 + BRIEF_NS));
}

void
stall_end(struct totem *t)
{
	const uint64_t took_ns = t->now_ns - t->stall.rotated_ns;

	t->stall.rotated_ns = t->now_ns;
	if (t->now_ns < t->stall.knocked_until_ns
	    || (took_ns > BRIEF_NS && took_ns > 2 * paced_ask_ns(t)))
		return;
	for (uint32_t slot = 1; t->now_ns > t->stall.since_ns + BRIEF_NS && slot < t->peer_count;
	    slot++)
		if (t->peer[slot].paths.answers.points > 0 && peer_is_member(t, slot))
			t->peer[slot].paths.answers.cost_ns += blamed_ns(t, slot);
	t->stall.since_ns = t->now_ns;
}

/* A node that cannot join for a sick member waits too, although the ring may run. */
void
stall_on_knock(struct totem *t, uint32_t slot)
{
	const struct ring *ring = totem_installed(t);

	for (size_t i = 0; i < ring->member_count && peer_is_sound(t, slot); i++)
		if (i != ring->my_index
		    && (i == ring->out || t->peer[ring->slot[i]].paths.answers.points > 0))
			t->stall.knocked_until_ns = t->now_ns + 2 * t->timing.merge_ns;
}

bool
peer_is_sound(const struct totem *t, uint32_t slot)
{
	const struct answers *answers = &t->peer[slot].paths.answers;

	if (t->peer[slot].given_up != TOTEM_CAUSE_NONE || answers->is_lossy)
		return false;
	return peer_is_member(t, slot) ? blocked_ns(t, slot) < patience_ns(t) / 4 * 3
	    : answers->sound_ns != 0 && t->now_ns < answers->sound_ns + OUTSIDE_NS;
}

uint64_t
peers_votes(const struct totem *t, struct nodebits set)
{
	uint64_t votes = 0;

	for (uint32_t slot = SELF; slot < t->peer_count; slot++)
		votes += nodebits_has(&set, slot) ? t->peer[slot].votes : 0;
	return votes;
}

/* A node that loses many answers of all is the sick one, although some seem sound by chance. */
static bool
is_witness(const struct totem *t, uint32_t slot, uint32_t other, struct witnesses which)
{
	const struct answers *answers = &t->peer[slot].paths.answers;

	return slot != other && peer_is_sound(t, slot)
	    && !answers_lack(answers, ANSWERS_KEPT * 3 / 8)
	    && t->now_ns - blocked_ns(t, slot) >= which.since_ns
	    && (!which.are_members || peer_is_member(t, slot))
	    && (!which.are_better || answers_stand_out(&t->peer[other].paths.answers, answers));
}

/* The sick node may have most votes itself, so it needs a witness where there can be one. */
static bool
outvote(const struct totem *t, uint32_t other, struct witnesses which)
{
	uint64_t votes = t->peer[SELF].votes;

	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (is_witness(t, slot, other, which))
			votes += t->peer[slot].votes;
	if (votes == t->peer[SELF].votes && t->ring[t->installed].member_count > 2)
		return false;
	return 2 * votes > (t->stall.expected_votes != 0 ? t->stall.expected_votes : t->peer_count);
}

bool
peers_outvote(const struct totem *t, uint32_t other)
{
	return outvote(t, other, (struct witnesses) { 0 });
}

bool
members_outvote(const struct totem *t, uint32_t other)
{
	return outvote(t, other, (struct witnesses) { .are_members = true });
}

/* No token tells a node that is bypassed that the ring runs. */
void
stall_look(struct totem *t)
{
	const struct ring *ring = totem_installed(t);

	if (t->state == TOTEM_OPERATIONAL && ring->out == ring->my_index)
		stall_end(t);
	t->stall.blames = false;
	if (t->now_ns <= t->stall.since_ns + patience_ns(t) / 2)
		return;
	if (!peers_outvote(t, NO_SLOT))
		t->stall.minority_ns = t->now_ns;
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		t->stall.blames |= (t->peer[slot].paths.answers.is_lossy
		    || answers_are_few(&t->peer[slot].paths.answers))
		    && peer_is_member(t, slot) && stall_withholds(t, slot);
}

/* The promises of all members must end together, also when a loss is just at the limit. */
void
stall_on_blame(struct totem *t, uint32_t from)
{
	for (uint32_t slot = 1; slot < t->peer_count && peer_is_sound(t, from); slot++)
		if (slot != from && peer_is_member(t, slot))
			answers_second(&t->peer[slot].paths.answers, t->stall.since_ns);
}

static bool
may_act(const struct totem *t, uint32_t slot, uint64_t since_ns)
{
	const struct witnesses which = { .are_better = true, .since_ns = since_ns };

	return totem_ring_level(t) >= TOTEM_LEVEL_BOUNDS && outvote(t, slot, which);
}

bool
stall_withholds(const struct totem *t, uint32_t slot)
{
	return t->peer[slot].given_up == TOTEM_CAUSE_LOSSY
	    || (blamed_ns(t, slot) >= patience_ns(t) && may_act(t, slot, 0));
}

/* The token would renew the promises to its whole circuit. */
bool
stall_keeps_token(struct totem *t)
{
	const struct ring *ring = totem_current(t);

	for (size_t i = 0; t->now_ns >= t->stall.since_ns + patience_ns(t)
	    && i < ring->member_count; i++)
		if (i != ring->my_index && stall_withholds(t, ring->slot[i])
		    && (i != ring->out || (t->order.token.flags & WIRE_TOKEN_BYPASS) == 0))
			return true;
	return false;
}

/* Verdicts on several nodes point to the network, and would spread if others followed them. */
static bool
is_only_one_called_lossy(const struct totem *t, uint32_t slot)
{
	for (uint32_t i = 1; t->peer[slot].left_how == TOTEM_CAUSE_LOSSY && i < t->peer_count; i++)
		if (i != slot && t->peer[i].left_how == TOTEM_CAUSE_LOSSY)
			return false;
	return t->peer[slot].left_how == TOTEM_CAUSE_LOSSY;
}

/* All members must go on without the same node.  So the verdict of one is enough for the others of
 * that gathering, if they have lost probes too. */
static bool
is_accused(const struct totem *t, uint32_t slot)
{
	const struct answers *answers = &t->peer[slot].paths.answers;

	if (t->state != TOTEM_GATHER || !is_only_one_called_lossy(t, slot))
		return false;
	for (uint32_t i = 1; i < t->peer_count; i++)
		if (peer_row_fresh(t, i) && nodebits_has(&t->peer[i].row.given_up, slot))
			return answers_are_scarce(answers) || (!peer_is_sound(t, slot)
			    && answers->asked - answers->answered > ANSWER_POINTS);
	return false;
}

/* A member that returns from a silence needs a moment to answer.  The majority must answer after
 * the limit is reached, because this node may have been cut off just before. */
bool
stall_is_blamed_on(const struct totem *t, uint32_t slot)
{
	const struct answers *answers = &t->peer[slot].paths.answers;
	const uint64_t limit_ns = ns_later(totem_verdict_ns(&t->timing) + patience_ns(t) / 2,
	    paced_ns(t, SEC_NS));
	const uint64_t cost_ns = answers->cost_ns + blamed_ns(t, slot);

	if (!nodebits_has(&t->ring[t->installed].set, slot)
	    || t->now_ns < t->peer[slot].cleared_ns + BRIEF_NS)
		return false;
	return is_accused(t, slot) ? may_act(t, slot, 0) : cost_ns >= limit_ns
	    && may_act(t, slot, t->now_ns - ns_sooner(t->now_ns, cost_ns - limit_ns));
}

/* We take such a ring as it is, because we cannot join it without that node. */
bool
peer_has_stronger_ring(const struct totem *t, uint32_t slot)
{
	const struct row *its = &t->peer[slot].row;
	struct nodebits ours = t->ring[t->installed].set, theirs = { { 0, 0 } };

	nodebits_add(&ours, SELF);
	for (uint32_t i = 1; i < t->peer_count; i++)
		if (nodebits_has(&its->ring_members, i)
		    && t->now_ns < t->peer[i].heard_ns + OUTSIDE_NS
		    && nodebits_has(&t->peer[i].row.ring_members, slot)
		    && !nodebits_has(&t->peer[i].row.given_up, slot))
			nodebits_add(&theirs, i);
	return nodebits_count(&theirs) > 1 && peers_votes(t, theirs) > peers_votes(t, ours);
}

/* A node outside the ring must be sound, unless a majority needs it. */
bool
peer_is_ignored(const struct totem *t, uint32_t slot)
{
	const struct peer *peer = &t->peer[slot];
	const struct answers *answers = &peer->paths.answers;
	const bool is_apart = t->now_ns < peer->quarantine_until_ns;

	if (nodebits_has(&t->ring[t->installed].set, slot)
	    || (is_apart && peer->given_up != TOTEM_CAUSE_LOSSY))
		return is_apart;
	return (is_apart || answers->is_lossy || is_accused(t, slot)
	    || (answers->points > ANSWERS_GAP_POINTS
	    && t->now_ns >= answers->sound_ns + OUTSIDE_NS))
	    && may_act(t, slot, 0) && !peer_has_stronger_ring(t, slot);
}

void
totem_votes_set(struct totem *t, uint32_t expected_votes, const uint32_t *node_ids,
    const uint32_t *votes, size_t count)
{
	t->stall.expected_votes = expected_votes;
	for (size_t slot = 0; slot < t->peer_count && !t->config.learn_peers; slot++)
		t->peer[slot].votes = count == 0;
	for (size_t i = 0; i < count; i++)
		if (peer_slot(t, node_ids[i]) != NO_SLOT)
			t->peer[peer_slot(t, node_ids[i])].votes = votes[i];
}

void
totem_tie_set(struct totem *t, uint32_t node_id)
{
	t->stall.tie_node = node_id;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Grades the peers by their answers, and finds whether this node and its sound peers could have
 * quorum without another node (D7 of stall.c).  A sick node has no sound peers, so it never acts.
 */
#include "exec/totem/detector/private.h"

#define SLOW_ROTATION_NS (1500 * MS_NS)
#define LOSS_KEPT_NS	(3 * SEC_NS)	/* A slow member needs this to clear its record. */
#define ASK_PAIR_NS	(250 * US_NS)	/* between probes of outsiders, for each pair */

/* --- grades --- */

uint64_t
outsider_ask_ns(const struct totem *t)
{
	return ns_later(paced_ask_ns(t), paced_ns(t, t->peer_count * t->peer_count * ASK_PAIR_NS));
}

/* Five probes fit into this time, unless the ring is large and tolerates little silence. */
uint64_t
probing_ns(const struct totem *t)
{
	return ns_sooner(5 * paced_ask_ns(t), t->timing.silence_ns / 2 + QUICK_NS);
}

/* Beside members that answer everything, a rotation may take this long and still end a stall. */
uint64_t
slow_rotation_ns(const struct totem *t)
{
	return ns_later(t->timing.silence_ns / 2, SLOW_ROTATION_NS);
}

/* A ring that runs stands for the sound answers of all its members. */
uint64_t
peer_sound_ns(const struct totem *t, uint32_t slot)
{
	return ns_later(t->stall.since_ns, t->peer[slot].paths.answers.sound_ns);
}

uint64_t
peer_due_ns(const struct totem *t, uint32_t slot)
{
	const struct paths *paths = &t->peer[slot].paths;
	/* In a change, a probe may wait behind the old frames of a whole rotation. */
	const uint64_t queued_ns = t->state != TOTEM_OPERATIONAL ? t->stats.rotation_ns : 0;

	return peer_sound_ns(t, slot) + probing_ns(t) / 4 * 3 + queued_ns
	    + ns_later(paths->answers.steady_ns, paths->distance.round_trip_ns);
}

enum grade
peer_grade(const struct totem *t, uint32_t slot)
{
	return answers_grade(&t->peer[slot].paths.answers, t->stall.since_ns,
	    /* is_overdue= */ t->now_ns >= peer_due_ns(t, slot));
}

/* A member counts as silent only from one round trip after its last answer, because after an outage
 * of this node the next answer takes that long. */
bool
peer_was_silent_at(const struct totem *t, uint32_t slot, uint64_t at_ns, uint64_t for_ns)
{
	const uint64_t since_ns = peer_sound_ns(t, slot) + t->peer[slot].paths.answers.steady_ns;

	return peer_grade(t, slot) == GRADE_SILENT && at_ns > since_ns + for_ns;
}

bool
peer_is_sound(const struct totem *t, uint32_t slot)
{
	const struct answers *answers = &t->peer[slot].paths.answers;

	if (t->peer[slot].given_up != TOTEM_CAUSE_NONE || answers->is_lossy)
		return false;
	if (peer_is_member(t, slot))
		return t->now_ns < peer_due_ns(t, slot);
	return answers->sound_ns != 0 && t->now_ns < answers->sound_ns + OUTSIDE_NS;
}

bool
members_are_at_worst(const struct totem *t, enum grade grade)
{
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		if (!peer_is_member(t, slot) || t->peer[slot].given_up != TOTEM_CAUSE_NONE)
			continue;
		if (peer_grade(t, slot) > grade || t->peer[slot].paths.answers.points > 0)
			return false;
	}
	return true;
}

/* D5.  All members must go on without the same nodes.  So the verdict of one is enough for the
 * others of that gathering, if they have found that node sick too.  A sick node finds all others
 * sick, so its verdict does not count. */
uint32_t
peer_accuser_id(const struct totem *t, uint32_t slot)
{
	const struct peer *peer = &t->peer[slot];
	const struct watch *watch = &t->watch[slot];
	const struct answers *answers = &peer->paths.answers;
	const bool is_marked = watch->standing != STANDING_GOOD || answers->steady_ns > QUICK_NS;
	const uint64_t served_ns = watch->rejoin.quarantine.until_ns;
	const bool has_served = served_ns > t->stall.since_ns && served_ns <= t->now_ns;

	if (t->state != TOTEM_GATHER || !(is_marked || answers_are_scarce(answers)))
		return 0;
	/* It has served its time here, and the accuser's quarantine only ends later. */
	if (has_served && peer_grade(t, slot) == GRADE_PROMPT)
		return 0;
	for (uint32_t i = 1; i < t->peer_count; i++) {
		const bool is_believed = t->watch[i].standing != STANDING_SICK
		    && peer_row_fresh(t, i);

		if (is_believed && nodebits_has(&t->peer[i].row.blamed, slot))
			return t->peer[i].node_id;
	}
	return 0;
}

bool
peer_is_accused(const struct totem *t, uint32_t slot)
{
	return peer_accuser_id(t, slot) != 0;
}

/* --- sides --- */

uint64_t
peers_votes(const struct totem *t, struct nodebits set)
{
	uint64_t votes = 0;

	for (uint32_t slot = SELF; slot < t->peer_count; slot++)
		votes += nodebits_has(&set, slot) ? t->peer[slot].votes : 0;
	return votes;
}

/* D5.  This peer has had time to adopt our verdict, and would rather go on without us. */
static bool
rejects_verdict(const struct totem *t, uint32_t slot, uint32_t accused)
{
	const struct row *row = &t->peer[slot].row;
	const uint64_t due_ns = t->watch[accused].blamed_ns + t->timing.silence_ns / 2
	    + t->peer[slot].paths.answers.steady_ns;

	if (!cause_is_blame(t->peer[accused].given_up) || t->state != TOTEM_GATHER)
		return false;
	return row->received_ns > due_ns && nodebits_has(&row->proposed, accused)
	    && !nodebits_has(&row->proposed, SELF);
}

/* Brief outages of this node cost a slow member far more answers than a prompt one.  So while this
 * peer loses some too, that member has the time of one that is only slow. */
static bool
may_share_loss(const struct totem *t, uint32_t slot, uint32_t accused)
{
	const struct answers *its = &t->peer[accused].paths.answers;
	const uint64_t lost_ns = t->peer[slot].paths.answers.gap_ns;
	const bool has_just_lost = lost_ns != 0
	    && t->now_ns < lost_ns + LOSS_KEPT_NS + 2 * its->peak_ns;

	if (!has_just_lost || !answers_were_slow(its) || !peer_is_member(t, accused))
		return false;
	if (t->peer[accused].given_up != TOTEM_CAUSE_NONE || peer_grade(t, accused) <= GRADE_SLOW)
		return false;
	return t->now_ns < stall_slow_deadline_ns(t, accused);
}

static bool
is_on_side(const struct totem *t, uint32_t slot, struct side side)
{
	const struct answers *answers = &t->peer[slot].paths.answers;

	if (slot == side.without || nodebits_has(&side.nor, slot) || !peer_is_sound(t, slot))
		return false;
	if (peer_sound_ns(t, slot) < side.since_ns)
		return false;
	/* A node that loses many answers of all is the sick one, although some seem sound. */
	if (answers_lack(answers, ANSWERS_KEPT * 3 / 8))
		return false;
	if (side.only_prompt && peer_grade(t, slot) != GRADE_PROMPT)
		return false;
	if (side.only_members && !peer_is_member(t, slot))
		return false;
	if (!side.only_better)
		return true;
	/* The side must be able to form a ring. */
	if (peer_is_accused(t, slot) || rejects_verdict(t, slot, side.without))
		return false;
	if (may_share_loss(t, slot, side.without))
		return false;
	return answers_stand_out(&t->peer[side.without].paths.answers, answers,
	    peer_grade(t, side.without));
}

bool
could_have_quorum(const struct totem *t, struct side side)
{
	const uint64_t expected = t->stall.expected_votes != 0 ? t->stall.expected_votes
	    : t->peer_count;
	uint64_t votes = t->peer[SELF].votes;
	bool breaks_tie = t->stall.tie_node == t->config.node_id;

	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		if (!is_on_side(t, slot, side))
			continue;
		votes += t->peer[slot].votes;
		breaks_tie |= t->stall.tie_node == t->peer[slot].node_id;
	}
	/* The sick node may have most votes itself, so it needs a peer where there can be one. */
	if (votes == t->peer[SELF].votes && t->ours->member_count > 2)
		return false;
	if (2 * votes == expected)
		return side.may_be_half && breaks_tie;
	return 2 * votes > expected;
}

/* The answers of a slow peer keep arriving after this node was cut off.  They prove nothing unless
 * their probes were sent after the other members fell silent. */
static bool
has_only_old_answers(const struct totem *t)
{
	uint64_t asked_ns = 0, silent_ns = 0;

	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		const uint64_t trip_ns = t->peer[slot].paths.answers.steady_ns;
		const uint64_t sent_ns = ns_later(peer_sound_ns(t, slot), trip_ns) - trip_ns;
		const bool is_sound = peer_is_sound(t, slot);

		if (is_sound && peer_is_member(t, slot) && peer_grade(t, slot) == GRADE_PROMPT)
			return false;
		if (is_sound)
			asked_ns = ns_later(asked_ns, sent_ns);
		else if (peer_is_member(t, slot) && peer_grade(t, slot) == GRADE_SILENT)
			silent_ns = ns_later(silent_ns, sent_ns + paced_ask_ns(t));
	}
	return asked_ns != 0 && asked_ns < silent_ns;
}

bool
may_be_cut_off(const struct totem *t)
{
	return !could_have_quorum(t, (struct side) { .without = NO_SLOT, .may_be_half = true })
	    || has_only_old_answers(t);
}

bool
may_act(const struct totem *t, struct side side)
{
	side.only_better = true;
	return could_have_quorum(t, side);
}

/* A later time can only take peers from the side, so a binary search finds the latest one. */
struct quorum_evidence
side_evidence(const struct totem *t, struct side side)
{
	uint64_t sound_ns[TOTEM_NODES_MAX];
	size_t count = 0, low = 0, high;

	side.since_ns = 0;
	if (!may_act(t, side))
		return (struct quorum_evidence) { .is_possible = false };
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		size_t at = count++;

		for (; at > 0 && sound_ns[at - 1] > peer_sound_ns(t, slot); at--)
			sound_ns[at] = sound_ns[at - 1];
		sound_ns[at] = peer_sound_ns(t, slot);
	}
	sound_ns[count] = NEVER;	/* The votes of this node may be enough. */
	for (high = count; low < high;) {
		const size_t middle = (low + high + 1) / 2;

		side.since_ns = sound_ns[middle];
		if (may_act(t, side))
			low = middle;
		else
			high = middle - 1;
	}
	return (struct quorum_evidence) { .is_possible = true, .answered_ns = sound_ns[low] };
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

void
totem_probation_allow(struct totem *t, bool is_allowed)
{
	t->stall.allows_probation = is_allowed;
}

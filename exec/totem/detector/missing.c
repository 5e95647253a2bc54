/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Keeps the evidence against nodes that answer probes, but block the ring because some other frames
 * are lost or their disk is late.  PROTOCOL.md section 10 has the rules.
 *
 *   M1  The fault lies with the smaller group: the nodes that lack a frame, or those that have it.
 *   M2  A member's deadline is one span after the first evidence against that member.
 *   M3  A member is excluded only if the others could be quorate without it.
 *   M4  Promises to the member end at its deadline.
 *   M5  The quarantine also lasts only while the others could be quorate without the node.
 *   M6  Unless quorum needs the node, it returns only if a test frame passes in both directions.
 */
#include "exec/totem/detector/private.h"

bool
missing_concerns(const struct totem *t, uint32_t slot)
{
	const bool is_proposed = t->state == TOTEM_GATHER
	    && nodebits_has(&t->gather.proposal, slot);

	return (is_proposed || peer_is_member(t, slot))
	    && t->peer[slot].given_up == TOTEM_CAUSE_NONE;
}

/* --- the age of the evidence --- */

/* Evidence of this age shows that the fault still exists. */
static bool
is_current(const struct totem *t, uint64_t seen_ns)
{
	return seen_ns != 0 && t->now_ns <= seen_ns + 5 * paced_ask_ns(t) / 2;
}

/* The ring tries its states in turn, and some of them yield no evidence.  The deadline survives
 * such a gap. */
bool
missing_is_recent(const struct totem *t, uint64_t seen_ns)
{
	return seen_ns != 0 && t->now_ns <= seen_ns + 15 * paced_ask_ns(t);
}

bool
missing_is_pending(const struct totem *t, uint32_t slot)
{
	return missing_is_recent(t, t->watch[slot].missing.seen_ns);
}

/* Returns whether further evidence would continue the earlier one, and so keep its deadline. */
static bool
is_remembered(const struct totem *t, uint32_t slot)
{
	const struct missing *missing = &t->watch[slot].missing;

	return missing_is_recent(t, ns_later(missing->seen_ns, missing->hidden_ns));
}

/* A node that has committed to the running ring has shown that it does not prevent its forming. */
static bool
is_disproved(const struct totem *t, uint32_t slot)
{
	const enum missing_kind kind = t->watch[slot].missing.kind;
	const bool prevents_forming = kind == MISSING_COMMIT || kind == MISSING_DISK
	    || kind == MISSING_JOIN || kind == MISSING_ANSWER;

	return prevents_forming && totem_is_running(t) && nodebits_has(&t->current->set, slot);
}

bool
missing_is_current(const struct totem *t, uint32_t slot)
{
	return is_current(t, t->watch[slot].missing.seen_ns) && !is_disproved(t, slot);
}

bool
missing_is_observed(const struct totem *t, uint32_t slot)
{
	return is_current(t, t->watch[slot].missing.observed_ns) && !is_disproved(t, slot);
}

uint64_t
missing_since_ns(const struct totem *t, uint32_t slot)
{
	return missing_is_pending(t, slot) ? t->watch[slot].missing.since_ns : t->now_ns;
}

uint64_t
missing_elsewhere_ns(const struct totem *t, uint32_t slot)
{
	uint64_t seen_ns = 0;

	for (uint32_t other = SELF; other < t->peer_count && t->missing.has_evidence; other++)
		if (other != slot)
			seen_ns = ns_later(seen_ns, t->watch[other].missing.seen_ns);
	return seen_ns;
}

void
missing_forget(struct totem *t, uint32_t slot)
{
	t->watch[slot].missing = (struct missing) { .seen_ns = 0 };
}

void
missing_forget_all(struct totem *t)
{
	for (uint32_t slot = SELF; slot < t->peer_count && t->missing.has_evidence; slot++)
		missing_forget(t, slot);
	/* M4.  The withheld promises follow at once, because the next fault may be near. */
	if (t->missing.limits)
		t->timer[TIMER_WATCH] = t->now_ns;
	t->missing = (struct missing_summary) { .has_evidence = false };
}

/* --- M2: the deadline --- */

/* A newcomer is outside our ring and has no ring with other nodes, so it has nothing to lose. */
bool
peer_is_newcomer(const struct totem *t, uint32_t slot)
{
	const struct row *row = &t->peer[slot].row;
	/* The JOINs of a node that waits for its disk name its ring, but no members. */
	const bool hides_members = row->unready && !wire_ring_id_none(&row->ring);

	if (nodebits_has(&t->ours->set, slot) || hides_members)
		return false;
	return nodebits_count(&row->ring_members) <= 1;
}

/* Whether the evidence concerns a newcomer's merge.  Evidence on JOINs, reports, answers or the
 * disk comes from the node's former ring, which gives it the whole span. */
static bool
blocks_its_merge(const struct totem *t, uint32_t slot, enum missing_kind kind)
{
	return peer_is_newcomer(t, slot)
	    && (kind == MISSING_DATA || kind == MISSING_TOKEN || kind == MISSING_COMMIT);
}

/* A node that was recently in quarantine gets only the shortest wait for these kinds. */
static bool
has_short_timeout(enum missing_kind kind)
{
	return kind == MISSING_DATA || kind == MISSING_COMMIT || kind == MISSING_DISK;
}

uint64_t
missing_deadline_ns(const struct totem *t, uint32_t slot)
{
	const struct missing *missing = &t->watch[slot].missing;
	const uint64_t need_end_ns = missing->spared_ns != 0 ? missing->spared_ns
	    : missing->needed_ns;
	const uint64_t from_ns = ns_later(missing->since_ns,
	    ns_later(missing->written_ns, need_end_ns));
	const uint64_t earliest_ns = ns_later(missing->earliest_ns,
	    missing->needed_ns + probing_ns(t));

	if (blocks_its_merge(t, slot, missing->kind))
		return missing->earliest_ns;
	if (quarantine_was_recent(t, slot) && has_short_timeout(missing->kind))
		return earliest_ns;
	/* A new ring or a longer recovery may bring the token back, so both are tried first. */
	if (missing->kind == MISSING_TOKEN)
		return ns_later(missing->needed_ns + probing_ns(t),
		    from_ns + ns_later(stall_span_ns(t), t->timing.token_ns + QUICK_NS));
	return ns_later(earliest_ns, from_ns + stall_span_ns(t));
}

/* If another node starts while the member writes to its disk, the member must write again.  Its
 * deadline then restarts, if the first write has ended within the failure timeout.  It restarts
 * only once, or a node that keeps restarting could block the ring for ever. */
void
missing_on_written(struct totem *t, uint32_t slot)
{
	struct missing *missing = &t->watch[slot].missing;
	const bool was_in_time = t->now_ns < missing->since_ns + t->timing.silence_ns;

	if (missing_is_pending(t, slot) && missing->written_ns == 0 && was_in_time)
		missing->written_ns = t->now_ns;
}

void
missing_add(struct totem *t, uint32_t slot, const struct missing *evidence)
{
	struct missing *missing = &t->watch[slot].missing;
	/* A newcomer has only the shortest wait, which no evidence from its former ring may end. */
	const bool begins_to_block_merge = blocks_its_merge(t, slot, evidence->kind)
	    && !blocks_its_merge(t, slot, missing->kind);

	cs_assert(evidence->since_ns <= t->now_ns && evidence->kind < MISSING_KIND_COUNT);
	/* A node that joins cannot know for how long the other ring has needed that member. */
	if (!is_remembered(t, slot))
		*missing = (struct missing) { .since_ns = NEVER, .earliest_ns = NEVER,
		    .needed_ns = nodebits_has(&t->ours->set, slot) ? 0 : t->now_ns };
	/* Once the shortest wait has passed, another attempt does not restart it. */
	if (missing->earliest_ns > missing->seen_ns || begins_to_block_merge)
		missing->earliest_ns = evidence->earliest_ns;
	missing->since_ns = ns_sooner(missing->since_ns, evidence->since_ns);
	missing->seen_ns = t->now_ns;
	missing->kind = evidence->kind;
	missing->observer_id = evidence->observer_id;
	if (evidence->observer_id == t->config.node_id)
		missing->observed_ns = t->now_ns;
	t->missing.has_evidence = true;
}

/* --- M3: the quorum check --- */

/* Without a quorum provider there is no quorum to lose. */
static bool
can_do_without(const struct totem *t, struct nodebits nodes, uint64_t answered_ns)
{
	const struct side rest = { .without = NO_SLOT, .nor = nodes, .may_be_half = true,
	    .since_ns = answered_ns };

	return t->stall.expected_votes == 0 || could_have_quorum(t, rest);
}

/* Returns the nodes of the ring that runs or forms.  A gathering has those of the last attempt. */
static struct nodebits
participants(const struct totem *t)
{
	if (t->state == TOTEM_GATHER)
		return nodebits_or(t->gather.mates, t->gather.proposal);
	return t->state == TOTEM_OPERATIONAL ? t->ours->set : t->forming->set;
}

/* A node outside the ring does not count, because it has seen nothing of the fault.  In a ring of
 * two it would otherwise take the side of whichever member has noticed the fault. */
static bool
ring_can_do_without(const struct totem *t, struct nodebits nodes, uint64_t answered_ns)
{
	const struct nodebits outside = nodebits_minus(ALL_SLOTS, participants(t));

	return can_do_without(t, nodebits_or(nodes, outside), answered_ns);
}

/* Whether a member has had the time to join the present gathering, and still does not fit in. */
static bool
stays_unfit(const struct totem *t, uint32_t slot)
{
	if (t->state != TOTEM_GATHER || nodebits_has(&t->gather.proposal, slot))
		return false;
	return peer_grade(t, slot) == GRADE_PROMPT
	    && t->now_ns >= t->peer[slot].awaited_ns + probing_ns(t);
}

/* A node may answer probes although its disk hangs or its JOINs are lost. */
static bool
cannot_join(const struct totem *t, uint32_t slot)
{
	if (peer_is_member(t, slot))
		return stays_unfit(t, slot);
	return !peer_row_fresh(t, slot) || !nodebits_has(&t->peer[slot].row.hears, SELF);
}

/* Returns this peer and all others that block the ring now, or could not join the next one. */
static struct nodebits
useless_nodes(const struct totem *t, uint32_t slot)
{
	struct nodebits useless = { { 0, 0 } };

	cs_assert(slot != SELF);
	for (uint32_t other = 1; other < t->peer_count; other++)
		if (other == slot || missing_is_current(t, other) || cannot_join(t, other))
			nodebits_add(&useless, other);
	return useless;
}

/* The remaining members count only if they have answered since `answered_ns`. */
bool
missing_may_exclude(const struct totem *t, uint32_t slot, uint64_t answered_ns)
{
	return !missing_is_current(t, SELF)
	    && ring_can_do_without(t, useless_nodes(t, slot), answered_ns);
}

bool
missing_may_keep_out(const struct totem *t, uint32_t slot)
{
	return !missing_is_current(t, SELF)
	    && can_do_without(t, useless_nodes(t, slot), /* answered_ns= */ 0);
}

uint32_t
missing_helper(const struct totem *t)
{
	const struct nodebits inside = participants(t);

	for (uint32_t slot = 1; slot < t->peer_count && t->missing.is_undecided; slot++)
		if (!nodebits_has(&inside, slot) && peer_is_sound(t, slot) && peer_mutual(t, slot))
			return slot;
	return NO_SLOT;
}

struct exclusion
missing_judge(const struct totem *t, uint32_t slot)
{
	const struct missing *missing = &t->watch[slot].missing;
	struct evidence evidence = { .now_ns = t->now_ns };

	if (missing_is_current(t, slot) && missing_concerns(t, slot)) {
		const uint64_t deadline_ns = missing_deadline_ns(t, slot);

		evidence.missing = (struct missing_evidence) { .is_current = true,
		    .kind = missing->kind, .observer_id = missing->observer_id,
		    .is_own_report = missing->observer_id == t->peer[slot].node_id,
		    .since_ns = missing->since_ns, .seen_ns = missing->seen_ns,
		    .deadline_ns = deadline_ns,
		    .is_newcomer = blocks_its_merge(t, slot, missing->kind),
		    .is_dispensable = missing_may_exclude(t, slot, deadline_ns) };
	}
	return exclusion_decide(&evidence);
}

/* --- M1: which node is at fault --- */

void
missing_observe_node(struct totem *t, uint32_t slot, enum missing_kind kind, uint64_t earliest_ns)
{
	/* Missing answers become evidence only after the failure timeout, which counts too. */
	const uint64_t age_ns = kind == MISSING_ANSWER ? totem_verdict_ns(&t->timing) : 0;

	missing_add(t, slot, &(struct missing) { .kind = kind,
	    .since_ns = t->now_ns - ns_sooner(age_ns, t->now_ns),
	    .earliest_ns = earliest_ns, .observer_id = t->config.node_id });
}

static bool
are_newcomers(const struct totem *t, struct nodebits nodes)
{
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (nodebits_has(&nodes, slot) && !peer_is_newcomer(t, slot))
			return false;
	return true;
}

/* If the groups are equal, the one that could be quorate continues. */
static bool
is_own_fault(const struct totem *t, struct nodebits lacking, size_t member_count)
{
	const size_t count = nodebits_count(&lacking);

	if (2 * count != member_count)
		return 2 * count > member_count;
	return !are_newcomers(t, lacking)
	    && !ring_can_do_without(t, lacking, /* answered_ns= */ 0);
}

void
missing_observe(struct totem *t, enum missing_kind kind, struct nodebits lacking,
    struct nodebits members, uint64_t earliest_ns)
{
	struct nodebits faulty = lacking;

	cs_assert(!nodebits_has(&lacking, SELF) && nodebits_within(&lacking, &members));
	if (is_own_fault(t, lacking, nodebits_count(&members)))
		faulty = nodebits_minus(members, lacking);
	for (uint32_t slot = SELF; slot < t->peer_count; slot++)
		if (nodebits_has(&faulty, slot))
			missing_observe_node(t, slot, kind, earliest_ns);
}

/* --- M4: promises --- */

uint64_t
missing_promise_ns(const struct totem *t, uint32_t slot, uint64_t length)
{
	uint64_t left_ns;

	if (!missing_is_pending(t, slot))
		return length;
	left_ns = ns_later(missing_deadline_ns(t, slot), t->now_ns) - t->now_ns;
	/* The fault may have ended, so the member keeps its quorum until that is known. */
	if (!missing_is_current(t, slot))
		left_ns = ns_later(left_ns, probing_ns(t));
	if (left_ns >= length)
		return length;
	return missing_may_exclude(t, slot, /* answered_ns= */ 0) ? left_ns : length;
}

static bool
is_pair(const struct totem *t)
{
	const struct nodebits inside = participants(t);

	return nodebits_count(&inside) == 2;
}

/* While the token is lost with a silent member, no evidence against other members can arise. */
static bool
is_hidden(const struct totem *t, uint32_t slot)
{
	for (uint32_t other = 1; other < t->peer_count; other++)
		if (other != slot && missing_concerns(t, other)
		    && peer_grade(t, other) == GRADE_SILENT)
			return true;
	return false;
}

/* M3.  Notes until when the ring needs the node for quorum, and when that has first ended. */
static void
need_look(struct totem *t, uint32_t slot)
{
	struct missing *missing = &t->watch[slot].missing;

	if (!missing_may_exclude(t, slot, /* answered_ns= */ 0)) {
		missing->needed_ns = t->now_ns;
		t->missing.is_undecided |= missing_is_pending(t, slot);
	} else if (missing->spared_ns == 0) {
		missing->spared_ns = missing->needed_ns;
	}
	cs_assert(missing->spared_ns <= missing->needed_ns);
}

void
missing_look(struct totem *t)
{
	bool has_evidence = false;

	if (!t->missing.has_evidence)
		return;
	t->missing.limits = false;
	t->missing.is_undecided = missing_is_current(t, SELF) && is_pair(t);
	for (uint32_t slot = SELF; slot < t->peer_count; slot++) {
		const uint64_t length = t->peer[slot].lease.promised_ns;

		if (!is_remembered(t, slot))
			continue;
		has_evidence = true;
		if (is_hidden(t, slot))
			t->watch[slot].missing.hidden_ns = t->now_ns;
		if (slot == SELF)
			continue;
		need_look(t, slot);
		if (peer_is_member(t, slot))
			t->missing.limits |= missing_promise_ns(t, slot, length) < length;
	}
	if (!has_evidence)
		missing_forget_all(t);
}

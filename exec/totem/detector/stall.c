/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Ends a stall by its deadline, whatever its causes are.  PROTOCOL.md section 10 has the rules.
 *
 *   D1  The ring *stalls* until it has run again, through all states and attempts.
 *   D2  A member that falls sick stays marked for the whole stall.  Only the first time counts.
 *   D3  The stall has one deadline, which counts from the latest mark.
 *   D4  Promises to a marked member end at the deadline.  While it is sound, it gets brief ones.
 *   D5  At the deadline, each marked member that still loses or owes answers is given up.
 *   D6  The stalls of a lasting loss add up.
 *   D7  A node acts only if it and its sound peers could have quorum without that member.
 */
#include "exec/totem/detector/private.h"

#define IDLE_NS		SEC_NS
#define RECOVERED_NS	(1500 * MS_NS)
#define CHANGE_NS	(10 * QUICK_NS)	/* for a new ring with a slightly slow member */
#define SLOW_LIMIT_NS	(25 * SEC_NS)

/* D7.  This node and all its sound peers but that one, even if they are only a half. */
static struct side
side_without(uint32_t slot)
{
	return (struct side) { .without = slot, .may_be_half = true };
}

/* --- D1 to D3: the stall, its marks and its deadline --- */

void
standing_set(struct totem *t, uint32_t slot, enum standing standing, enum standing_reason reason)
{
	if (standing != t->watch[slot].standing)
		totem_trace(t, TOTEM_TRACE_STANDING, t->peer[slot].node_id, standing,
		    peer_grade(t, slot), reason);
	t->watch[slot].standing = standing;
}

/* Beside a lossy or slow member, one node may see the stall end while it goes on for another. */
static bool
is_believed_well(const struct totem *t, uint32_t slot)
{
	return peer_is_member(t, slot) && peer_grade(t, slot) == GRADE_PROMPT;
}

static void
marks_clear(struct totem *t, enum standing_reason reason)
{
	bool is_told = false;

	for (uint32_t slot = 1; slot < t->peer_count && t->stall.has_marks; slot++) {
		standing_set(t, slot, STANDING_GOOD, reason);
		if (is_believed_well(t, slot))
			t->watch[slot].told_until_ns = 0;
		is_told |= t->now_ns < t->watch[slot].told_until_ns;
	}
	t->stall.has_marks = is_told;
	t->stall.limits &= is_told;
	t->stall.cleared_ns = t->stall.marked_ns = t->stall.excused_ns = t->now_ns;
}

void
stall_restart(struct totem *t)
{
	/* D4.  The withheld promises follow at once, because the next outage may be near. */
	if (t->stall.limits)
		t->timer[TIMER_WATCH] = t->now_ns;
	t->stall.since_ns = t->now_ns;
	marks_clear(t, BY_END_OF_STALL);
}

/* D6.  The part of this stall that is charged to the members that lose answers. */
static uint64_t
charge_ns(const struct totem *t)
{
	return t->now_ns >= t->stall.excused_ns + FELT_NS ? t->now_ns - t->stall.excused_ns : 0;
}

/* D1.  Whether a rotation of that length ends a stall.  Beside a loss, only a delay excuses it. */
static bool
rotation_is_good(const struct totem *t, uint64_t took_ns)
{
	uint64_t trip_ns = 0;

	if (took_ns <= ns_later(QUICK_NS, 2 * paced_ask_ns(t)))
		return true;
	if (took_ns >= slow_rotation_ns(t))
		return false;
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (peer_is_member(t, slot))
			trip_ns = ns_later(trip_ns, t->peer[slot].paths.answers.steady_ns);
	return took_ns < trip_ns + QUICK_NS || members_are_at_worst(t, GRADE_SLOW);
}

/* D2.  The next fault of this member is a new one, but the clock of a slow member goes on. */
static void
standing_raise(struct totem *t, uint32_t slot, enum standing best, enum standing_reason reason)
{
	const enum grade grade = peer_grade(t, slot);
	const enum standing standing = grade == GRADE_PROMPT ? best : STANDING_SLOW;

	if (grade > GRADE_SLOW || !peer_is_member(t, slot))
		return;
	if (standing < t->watch[slot].standing)
		standing_set(t, slot, standing, reason);
}

/* D6.  The stall has ended, and the members that lose answers at this time pay for it. */
static void
losers_charge(struct totem *t)
{
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (t->peer[slot].paths.answers.points > 0 && peer_is_member(t, slot))
			t->peer[slot].paths.answers.cost_ns += charge_ns(t);
}

static bool
has_slow_member(const struct totem *t, uint32_t other_than)
{
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		const bool is_other = slot != other_than && peer_is_member(t, slot);

		if (is_other && t->peer[slot].paths.answers.steady_ns > QUICK_NS)
			return true;
	}
	return false;
}

static bool
has_just_ended_long_outage(const struct totem *t, uint32_t slot)
{
	const struct watch *watch = &t->watch[slot];

	return watch->standing == STANDING_SICK && t->now_ns < watch->silent_ns + RECOVERED_NS
	    && watch->silent_ns >= watch->sick_ns + slow_rotation_ns(t);
}

/* D1.  Beside a slow member, a short gap between long outages has room for only a few rotations. */
static bool
awaits_recovery(const struct totem *t)
{
	if (!t->stall.has_marks || !t->stall.allows_probation)
		return false;
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		if (!peer_is_member(t, slot) || !has_just_ended_long_outage(t, slot))
			continue;
		if (has_slow_member(t, slot) && could_have_quorum(t, side_without(slot)))
			return true;
	}
	return false;
}

void
stall_on_rotation(struct totem *t, uint64_t passed_ns, bool is_open, bool is_idle)
{
	const uint64_t whole_ns = t->now_ns - ns_later(t->stall.rotated_ns, passed_ns);
	const uint64_t open_ns = t->now_ns - t->stall.closed_ns;
	/* A rotation that ends with the synchronisation has carried nothing for the programs. */
	const bool serves = is_open && open_ns >= whole_ns / 4;
	const uint64_t took_ns = serves ? ns_sooner(whole_ns, open_ns) : whole_ns;
	const struct side prompt = { .without = NO_SLOT, .only_prompt = true };

	t->stall.rotated_ns = t->now_ns;
	if (awaits_recovery(t))
		return;
	if (serves)
		t->stall.served_ns = t->now_ns;
	/* D7.  Without a prompt majority, a verdict needs one unbroken stall. */
	t->stall.runs = rotation_is_good(t, took_ns) || (serves && !could_have_quorum(t, prompt));
	if (!t->stall.runs || !is_idle)
		t->stall.busy_ns = t->now_ns;
	/* D2.  The stall goes on, but the programs were served between two faults of a member. */
	if (!t->stall.runs) {
		for (uint32_t slot = 1; slot < t->peer_count && serves; slot++) {
			standing_raise(t, slot, STANDING_GOOD, BY_ROTATION);
			if (is_believed_well(t, slot))
				t->watch[slot].told_until_ns = 0;
		}
		return;
	}
	/* D1.  The ring runs, but a healthy node still waits outside. */
	if (t->now_ns < t->stall.knocked_until_ns)
		return;
	/* D1.  The programs wait.  Only if the ring has long had nothing to carry, they wait for a
	 * device or a promise, and for no member. */
	if (!serves && t->now_ns < t->stall.busy_ns + IDLE_NS + 3 * took_ns)
		return;
	if (serves)
		losers_charge(t);
	stall_restart(t);
}

/* D2.  A node that joins in good health may fall sick once more.  Its slow clock goes on. */
void
stall_on_install(struct totem *t)
{
	t->stall.rotated_ns = t->stall.busy_ns = t->now_ns;
	t->stall.knocked_until_ns = 0;
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (!nodebits_has(&t->recovery.transitional, slot))
			standing_raise(t, slot, STANDING_SLOW, BY_JOINING);
}

/* D1.  A node that cannot join for a sick member waits too, although the ring may run. */
void
stall_on_knock(struct totem *t, uint32_t slot)
{
	if (!peer_is_sound(t, slot))
		return;
	if (t->ours->out != WIRE_NOBODY || !members_are_at_worst(t, GRADE_SHAKY))
		t->stall.knocked_until_ns = t->now_ns + 2 * t->timing.merge_ns;
}

/* D2 and D3.  What a node has missed before it could hold up this one does not count. */
static void
standing_lower(struct totem *t, uint32_t slot, enum standing standing)
{
	const bool is_guest = t->ours->member_count > 1 && !nodebits_has(&t->ours->set, slot);
	struct peer *peer = &t->peer[slot];
	struct watch *watch = &t->watch[slot];
	const uint64_t from_ns = ns_later(peer_sound_ns(t, slot), t->now_ns - ns_sooner(t->now_ns,
	    probing_ns(t)));
	/* A mild loss crosses the limit by chance, and long after it began. */
	const bool has_long_lost = peer_grade(t, slot) == GRADE_SHAKY
	    && peer->paths.answers.steady_ns < QUICK_NS;

	if (standing <= watch->standing)
		return;
	/* A node that is about to join our ring has no membership to lose. */
	if (watch->standing == STANDING_GOOD)
		watch->sick_ns = ns_later(t->stall.cleared_ns, is_guest ? 0 : from_ns);
	if (standing == STANDING_SICK && !has_long_lost)
		t->stall.marked_ns = ns_later(t->stall.marked_ns, from_ns);
	standing_set(t, slot, standing, BY_ANSWERS);
	t->stall.has_marks = true;
	cs_assert(t->stall.since_ns <= t->stall.marked_ns && t->stall.marked_ns <= t->now_ns);
}

/* D4.  A member that has relapsed after a recovery is not believed again in that stall. */
static bool
has_recovered(const struct totem *t, uint32_t slot)
{
	const struct watch *watch = &t->watch[slot];
	const bool has_relapsed = watch->standing == STANDING_SICK
	    && watch->recovered_ns > watch->sick_ns + RECOVERED_NS
	    && watch->degraded_ns > watch->recovered_ns;

	return peer_grade(t, slot) == GRADE_PROMPT && !has_relapsed
	    && t->now_ns >= watch->degraded_ns + RECOVERED_NS;
}

/* D7.  An outage of this node explains missing answers, but not late ones.  So the suspicion of one
 * must not restart the clock of a slow member, or each fault of a third node would do that. */
static void
slow_clock_keep(struct totem *t, uint32_t slot, bool is_overloaded)
{
	struct peer *peer = &t->peer[slot];
	struct watch *watch = &t->watch[slot];
	const bool is_slow = nodebits_has(&t->ours->set, slot) && peer_grade(t, slot) == GRADE_SLOW;

	if (!is_slow || is_overloaded) {
		watch->late_ns = 0;
		return;
	}
	if (watch->late_ns < t->stall.since_ns)
		watch->late_ns = t->now_ns - ns_sooner(peer->paths.answers.steady_ns,
		    t->now_ns - t->stall.since_ns);
	if (watch->late_ns < t->stall.isolated_ns && watch->standing != STANDING_GOOD)
		watch->sick_ns = ns_sooner(watch->sick_ns, watch->late_ns);
}

static void
peer_look(struct totem *t, uint32_t slot)
{
	struct peer *peer = &t->peer[slot];
	struct watch *watch = &t->watch[slot];
	const enum grade grade = peer_grade(t, slot);
	const uint64_t trip_ns = grade >= GRADE_SILENT ? peer->paths.answers.steady_ns : 0;

	/* A daemon that has just started also gives promises to nodes that are no members yet. */
	if (!peer_is_member(t, slot) && peer->lease.given_ns <= t->now_ns)
		return;
	if (peer->given_up != TOTEM_CAUSE_NONE)
		return;
	if (grade != GRADE_PROMPT)
		watch->degraded_ns = t->now_ns;
	else if (has_recovered(t, slot))
		watch->recovered_ns = t->now_ns;
	if (grade >= GRADE_SILENT && watch->standing == STANDING_SICK)
		t->stall.blocked_ns = t->now_ns;
	/* D6.  A member that answers nothing blocks the ring by itself, so no loss is charged. */
	if (grade == GRADE_SILENT)
		t->stall.excused_ns = watch->silent_ns = t->now_ns;
	/* D2.  The member seemed silent only because its first late answers were on their way. */
	if (answers_delay_is_new(&peer->paths.answers))
		standing_raise(t, slot, STANDING_SLOW, BY_NEW_DELAY);
	/* D7.  After an outage of this node, a member needs two round trips to be sound again. */
	if (t->now_ns < t->stall.isolated_ns + probing_ns(t) / 2 + 2 * trip_ns)
		return;
	if (grade != GRADE_PROMPT)
		standing_lower(t, slot, grade == GRADE_SLOW ? STANDING_SLOW : STANDING_SICK);
}

/* D3.  The time from a mark to the deadline.  After a fault that lasts for the whole silence, the
 * ring has a third of that to run again. */
uint64_t
stall_span_ns(const struct totem *t)
{
	return ns_later(totem_verdict_ns(&t->timing)
	    + ns_later(t->timing.silence_ns / 3, probing_ns(t)), paced_ns(t, SEC_NS));
}

uint64_t
stall_slow_deadline_ns(const struct totem *t, uint32_t slot)
{
	const struct watch *watch = &t->watch[slot];

	return (watch->standing == STANDING_GOOD ? t->stall.cleared_ns : watch->sick_ns)
	    + ns_later(SLOW_LIMIT_NS, ns_later(stall_span_ns(t), t->timing.silence_ns / 2 * 3));
}

/* D3.  Slow rotations may be the fault of a worse member.  So one that is near and answers most
 * probes stays until the programs have waited for the whole timeout.  The time in which another
 * member blocks the ring with missing frames does not count. */
static uint64_t
sick_deadline_ns(const struct totem *t, uint32_t slot)
{
	const struct answers *answers = &t->peer[slot].paths.answers;
	const uint64_t shared_ns = t->stall.marked_ns + stall_span_ns(t);
	/* After a pause, the token overtakes the answers that would have cleared the mark (D2). */
	const bool has_only_paused = t->stall.served_ns > t->watch[slot].sick_ns + FELT_NS
	    && answers->gap_ns < t->stall.since_ns;
	const uint64_t gap_end_ns = ns_later(missing_elsewhere_ns(t, slot),
	    t->stall.served_ns + (has_only_paused ? RECOVERED_NS : 0));
	/* A repeated token may still reach a member that answers too rarely to be found lossy. */
	const uint64_t served_ns = ns_sooner(gap_end_ns, peer_due_ns(t, slot));

	if (answers->is_lossy || answers->steady_ns >= QUICK_NS)
		return shared_ns;
	return ns_later(shared_ns, served_ns + totem_verdict_ns(&t->timing));
}

static bool
is_slightly_slow(const struct totem *t, uint32_t slot)
{
	const struct peer *peer = &t->peer[slot];
	const struct watch *watch = &t->watch[slot];

	return watch->standing == STANDING_SLOW && peer->paths.answers.peak_ns < QUICK_NS;
}

static uint64_t
deadline_ns(const struct totem *t, uint32_t slot)
{
	const bool is_open = t->state == TOTEM_OPERATIONAL && t->app_open;
	const bool runs = t->stall.runs && t->now_ns < t->stall.rotated_ns + slow_rotation_ns(t);

	if (t->watch[slot].standing == STANDING_GOOD)
		return NEVER;
	if (peer_grade(t, slot) != GRADE_SLOW)
		return t->watch[slot].standing == STANDING_SICK ? sick_deadline_ns(t, slot) : NEVER;
	/* D3.  The programs are served again.  Other members may have seen the stall end already,
	 * and their new promises would outlast a verdict. */
	if (is_open && runs)
		return NEVER;
	/* D3.  A member that is only slightly slow does not pay for the stall of a worse one. */
	return ns_later(stall_slow_deadline_ns(t, slot),
	    is_slightly_slow(t, slot) ? t->stall.blocked_ns + CHANGE_NS : 0);
}

void
stall_look(struct totem *t)
{
	const struct ring *ring = t->ours;
	const bool is_overloaded = t->pace.doublings > 0;

	if (!t->app_open)
		t->stall.closed_ns = t->now_ns;
	/* D1.  No token tells a node that is bypassed or alone that the ring runs. */
	if (t->state == TOTEM_OPERATIONAL && ring->member_count == 1)
		marks_clear(t, BY_END_OF_STALL);
	if (t->state == TOTEM_OPERATIONAL && ring->out == ring->my_index)
		stall_on_rotation(t, 0, /* is_open= */ true, /* is_idle= */ false);
	t->stall.limits = false;
	if (!t->stall.has_marks && t->now_ns <= t->stall.since_ns + probing_ns(t) / 2)
		return;
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		slow_clock_keep(t, slot, is_overloaded);
	/* D7.  While too few peers answer, or this node is overloaded, the fault may be ours. */
	if (is_overloaded || may_be_cut_off(t)) {
		marks_clear(t, BY_OWN_FAULT);
		t->stall.isolated_ns = t->now_ns;
		return;
	}
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		peer_look(t, slot);
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		const uint64_t length = t->peer[slot].lease.promised_ns;

		/* The token does not visit a bypassed member, but that of the next ring will. */
		if (t->state == TOTEM_OPERATIONAL && circuit_lacks(ring, slot))
			continue;
		if (!peer_is_member(t, slot) || stall_promise_ns(t, slot, length) == length)
			continue;
		t->stall.limits = true;
	}
}

/* --- D4: promises --- */

/* D3.  A node that has come later must end its promises when the others do.  So each probe names
 * the deadline of one marked member. */
void
stall_tell(const struct totem *t, uint32_t to, struct wire_probe *probe)
{
	uint32_t marked[TOTEM_NODES_MAX], count = 0, slot;

	for (slot = 1; slot < t->peer_count && t->stall.has_marks; slot++)
		if (peer_is_member(t, slot) && deadline_ns(t, slot) != NEVER)
			marked[count++] = slot;
	if (count == 0)
		return;
	slot = marked[t->peer[to].paths.answers.asked % count];
	if (!may_act(t, side_without(slot)))
		return;
	probe->sick_node = t->peer[slot].node_id;
	probe->sick_ms = (uint32_t) ((ns_later(deadline_ns(t, slot), t->now_ns) - t->now_ns)
	    / MS_NS);
}

static uint64_t
told_deadline_ns(const struct totem *t, uint32_t slot)
{
	return t->now_ns < t->watch[slot].told_until_ns ? t->watch[slot].told_ns : NEVER;
}

/* D3.  A sick node finds all others sick, so only a prompt peer in good standing is believed. */
void
stall_on_probe(struct totem *t, uint32_t from, const struct wire_probe *probe)
{
	const uint32_t slot = peer_slot(t, probe->sick_node);
	const uint64_t told_ns = t->now_ns + probe->sick_ms * MS_NS;

	if (slot == NO_SLOT || slot == SELF)
		return;
	if (peer_grade(t, from) != GRADE_PROMPT || t->watch[from].standing != STANDING_GOOD)
		return;
	/* The ring has just run with that member, and the sender is about to see that too. */
	if (is_believed_well(t, slot) && t->now_ns < t->stall.since_ns + QUICK_NS)
		return;
	/* The earliest deadline counts, and only its teller can put it off. */
	if (from != t->watch[slot].teller && told_ns > told_deadline_ns(t, slot))
		return;
	t->watch[slot].teller = from;
	t->stall.has_marks = true;
	t->watch[slot].told_ns = told_ns;
	t->watch[slot].told_until_ns = t->now_ns + probing_ns(t);
}

uint64_t
stall_promise_ns(const struct totem *t, uint32_t slot, uint64_t length)
{
	const struct peer *peer = &t->peer[slot];
	uint64_t until_ns = ns_later(ns_sooner(deadline_ns(t, slot), told_deadline_ns(t, slot)),
	    t->now_ns);

	if (peer->given_up != TOTEM_CAUSE_NONE)
		return 0;
	/* D4.  A member that stays healthy must survive the next fault of another one. */
	if (has_recovered(t, slot))
		return length;
	/* D4.  The member has recovered, and may stay if the ring runs again before it relapses. */
	if (peer_grade(t, slot) == GRADE_PROMPT)
		until_ns = ns_later(until_ns, t->now_ns + probing_ns(t));
	if (until_ns - t->now_ns >= length)
		return length;
	/* D7.  The member may be needed for quorum, so it keeps its full promises. */
	if (!may_act(t, side_without(slot)))
		return length;
	cs_assert(until_ns != NEVER);
	return until_ns - t->now_ns;
}

/* --- D5 and D6: the evidence for exclusion.c --- */

void
stall_evidence_fill(const struct totem *t, uint32_t slot, struct stall_evidence *e)
{
	const struct peer *peer = &t->peer[slot];
	const struct watch *watch = &t->watch[slot];
	const struct answers *answers = &peer->paths.answers;
	const bool is_forming = t->state == TOTEM_COMMIT || t->state == TOTEM_RECOVERY;

	e->since_ns = t->stall.since_ns;
	e->grade = peer_grade(t, slot);
	e->accuser_id = peer_accuser_id(t, slot);
	/* A healthy ring comes here with each token, and no rule would use the rest. */
	if (e->accuser_id == 0 && (e->grade == GRADE_PROMPT || t->now_ns < e->since_ns + FELT_NS))
		return;
	e->cleared_ns = watch->cleared_ns;
	e->recovered_ns = watch->recovered_ns;
	e->is_left_out = is_forming && !nodebits_has(&t->forming->set, slot)
	    && peer->left_how == TOTEM_CAUSE_SILENT;
	e->has_stronger_ring = !nodebits_has(&t->ours->set, slot)
	    && peer_has_stronger_ring(t, slot);
	e->is_unasked = t->now_ns >= watch->asked_ns + probing_ns(t) / 2;
	e->is_lossy = answers->is_lossy || answers_are_mostly_lost(answers);
	e->owed_ns = answers->owed_ns;
	e->deadline_ns = deadline_ns(t, slot);
	e->told_ns = told_deadline_ns(t, slot);
	e->promised_ns = peer->lease.given_ns;
	e->answer_due_ns = peer_due_ns(t, slot);
	e->paid_ns = answers->cost_ns;
	e->charge_ns = charge_ns(t);
	e->span_ns = stall_span_ns(t);
	e->timeout_ns = t->timing.silence_ns;
	e->verdict_ns = totem_verdict_ns(&t->timing);
	e->half = side_evidence(t, side_without(slot));
	if (e->paid_ns > 0)
		e->majority = side_evidence(t, (struct side) { .without = slot });
}

/* D5 also applies to a node that holds up a gathering although it is no member yet. */
bool
stall_is_over_for(const struct totem *t, uint32_t slot)
{
	const enum grade grade = peer_grade(t, slot);

	if (peer_is_accused(t, slot))
		return true;
	if (grade == GRADE_SLOW)
		return t->now_ns >= stall_slow_deadline_ns(t, slot);
	if (grade == GRADE_PROMPT || grade == GRADE_SILENT)
		return false;
	return t->now_ns >= t->stall.marked_ns + stall_span_ns(t);
}

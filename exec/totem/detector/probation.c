/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Keeps a flapping node out until it is stable (D9).  Each failure of a member stalls the ring for
 * the failure timeout, so a node that failed soon after its return must first answer for a while.
 */
#include "exec/totem/detector/private.h"

#define LENGTH_MIN_NS	(5 * SEC_NS)
#define LENGTH_MAX_NS	(20 * SEC_NS)
#define RELAPSE_NS	(20 * SEC_NS)	/* A node that fails later than this is not flapping. */
#define MERGE_NS	(2 * SEC_NS)
#define GAP_PROBES	3u

static bool
ring_suffices(const struct totem *t, uint32_t slot, bool may_be_half)
{
	return could_have_quorum(t, (struct side) { .without = slot, .only_members = true,
	    .may_be_half = may_be_half });
}

/* Probation lasts twice as long as the node was up.  So it doubles when the node passes it, and
 * then fails in its merge. */
static uint64_t
length_ns(const struct probation *p, uint64_t failed_ns)
{
	const uint64_t up_ns = ns_later(failed_ns, p->stable_ns) - p->stable_ns;

	return ns_sooner(ns_later(2 * up_ns / SEC_NS * SEC_NS, LENGTH_MIN_NS), LENGTH_MAX_NS);
}

/* The ring goes on without this member. */
static void
loss_note(struct totem *t, uint32_t slot)
{
	struct peer *peer = &t->peer[slot];
	struct watch *watch = &t->watch[slot];
	struct probation *p = &watch->rejoin.probation;
	const bool is_silent = peer->left_how == TOTEM_CAUSE_SILENT;
	const bool has_failed = is_silent || cause_is_blame(peer->left_how)
	    || watch->standing == STANDING_SICK;
	const uint64_t failed_ns = ns_sooner(watch->confirmed_ns,
	    is_silent ? NEVER : t->stall.since_ns);
	const bool has_just_joined = p->has_failed && failed_ns < p->answered_ns + RELAPSE_NS;

	*p = (struct probation) { .has_failed = has_failed,
	    .length_ns = has_failed && has_just_joined ? length_ns(p, failed_ns) : 0 };
}

/* If our ring could not have quorum, the fault may have been ours. */
void
probation_on_install(struct totem *t)
{
	const struct ring *old = t->forming;
	const bool could_go_on = ring_suffices(t, NO_SLOT, /* may_be_half= */ true);

	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		struct peer *peer = &t->peer[slot];
		struct probation *p = &t->watch[slot].rejoin.probation;
		const bool merge_has_failed = t->watch[slot].standing == STANDING_SICK;

		if (nodebits_has(&t->ours->set, slot))
			p->length_ns = 0;
		else if (peer->ended || !could_go_on)
			*p = (struct probation) { .has_failed = false };
		else if (nodebits_has(&old->set, slot))
			loss_note(t, slot);
		else if (merge_has_failed && !p->has_failed)
			*p = (struct probation) { .has_failed = true };
	}
}

static bool
is_in_gap(const struct totem *t, const struct probation *p)
{
	return p->answered_ns == 0
	    || t->now_ns > p->answered_ns + ns_later(OUTSIDE_NS, GAP_PROBES * outsider_ask_ns(t));
}

static bool
has_just_returned(const struct probation *p)
{
	return p->has_failed && p->stable_ns != 0 && p->answered_ns < p->stable_ns + RELAPSE_NS;
}

bool
probation_needs_probes(const struct totem *t, uint32_t slot)
{
	const struct probation *p = &t->watch[slot].rejoin.probation;

	return p->length_ns != 0 || has_just_returned(p);
}

void
probation_on_answer(struct totem *t, uint32_t slot)
{
	struct probation *p = &t->watch[slot].rejoin.probation;
	const struct answers *answers = &t->peer[slot].paths.answers;
	const bool follows_gap = is_in_gap(t, p);

	/* The probe has waited in the socket of a paused node, which may receive nothing now. */
	if (answers->trip_ns > answers->steady_ns + QUICK_NS)
		return;
	/* The node has failed again before its merge was complete. */
	if (follows_gap && has_just_returned(p))
		p->length_ns = ns_later(p->length_ns, length_ns(p, p->answered_ns));
	if (follows_gap)
		p->stable_ns = t->now_ns;
	p->answered_ns = t->now_ns;
	cs_assert(p->length_ns <= LENGTH_MAX_NS && (p->has_failed || p->length_ns == 0));
	if (follows_gap && probation_keeps_out(t, slot))
		totem_notify(t, TOTEM_NOTICE_PROBATION, t->peer[slot].node_id, p->length_ns);
}

/* A pause of this node is no gap. */
void
probation_on_pause(struct totem *t, uint32_t slot)
{
	struct probation *p = &t->watch[slot].rejoin.probation;

	if (p->answered_ns != 0 && !peer_is_member(t, slot))
		p->answered_ns = t->now_ns;
}

/* A gap between the end of the probation and the merge starts it again. */
bool
probation_runs(const struct totem *t, uint32_t slot)
{
	const struct probation *p = &t->watch[slot].rejoin.probation;

	if (p->length_ns == 0)
		return has_just_returned(p) && is_in_gap(t, p);
	return is_in_gap(t, p) || t->now_ns < p->stable_ns + p->length_ns;
}

uint64_t
probation_end_ns(const struct totem *t, uint32_t slot)
{
	const struct probation *p = &t->watch[slot].rejoin.probation;

	return is_in_gap(t, p) ? NEVER : p->stable_ns + p->length_ns;
}

/* Two quorate rings must merge at once, as after forced quorum.  A node that has just returned may
 * not know yet that its quorum has ended. */
static bool
may_be_quorate(const struct totem *t, uint32_t slot)
{
	const struct peer *peer = &t->peer[slot];
	const struct probation *p = &t->watch[slot].rejoin.probation;
	const bool has_own_ring = !nodebits_has(&peer->row.ring_members, SELF);
	const bool is_settled = !is_in_gap(t, p) && p->answered_ns >= p->stable_ns + OUTSIDE_NS;

	return has_own_ring && is_settled && peer->weight >= WEIGHT_QUORATE;
}

/* A member that has restarted knows of no probation, and one that has completed a merge before us
 * has ended it.  Neither must have to choose between us. */
static bool
is_wanted_by_member(const struct totem *t, uint32_t slot)
{
	for (uint32_t i = 1; i < t->peer_count && t->state == TOTEM_GATHER; i++) {
		const struct row *row = &t->peer[i].row;
		const bool gathers = nodebits_has(&t->ours->set, i) && peer_row_fresh(t, i);
		const struct nodebits fellows = nodebits_minus(row->ring_members, row->given_up);
		const struct nodebits wanted = nodebits_or(row->proposed, fellows);

		if (gathers && nodebits_has(&wanted, slot))
			return true;
	}
	return false;
}

/* Rings merge as a whole, so that node would have to wait too. */
static bool
has_stable_fellow(const struct totem *t, uint32_t slot)
{
	for (uint32_t i = 1; i < t->peer_count; i++) {
		const bool is_fellow = nodebits_has(&t->peer[slot].row.ring_members, i)
		    && nodebits_has(&t->peer[i].row.ring_members, slot)
		    && !nodebits_has(&t->ours->set, i) && peer_row_fresh(t, i);

		if (is_fellow && !probation_runs(t, i))
			return true;
	}
	return false;
}

bool
probation_keeps_out(const struct totem *t, uint32_t slot)
{
	if (!t->stall.allows_probation)
		return false;
	if (!probation_runs(t, slot))
		return false;
	if (peer_is_member(t, slot) || is_wanted_by_member(t, slot))
		return false;
	/* A half that has not synchronised may still be refused the vote of its device. */
	if (!ring_suffices(t, slot, /* may_be_half= */ t->app_open))
		return false;
	if (t->quorum == TOTEM_INQUORATE)
		return false;
	return !may_be_quorate(t, slot) && !has_stable_fellow(t, slot);
}

bool
totem_probation_end(struct totem *t, uint64_t now_ns)
{
	bool is_awaited = false;

	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		struct probation *p = &t->watch[slot].rejoin.probation;

		if (probation_keeps_out(t, slot) && !is_in_gap(t, p)) {
			p->length_ns = 0;
			p->awaited_ns = now_ns + MERGE_NS;
			cs_assert(!probation_runs(t, slot));
		}
		is_awaited |= now_ns < p->awaited_ns && !nodebits_has(&t->ours->set, slot);
	}
	return is_awaited;
}

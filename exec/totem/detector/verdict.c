/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Carries out each exclusion, whichever rule has decided it, and adopts the verdicts of other
 * members on missing frames.
 */
#include "exec/totem/detector/private.h"

/* A newcomer that is needed for quorum gets its next attempt after this time. */
#define RETRY_NS	SEC_NS

static enum totem_notice
notice_of(const struct totem *t, uint32_t slot, enum totem_cause cause)
{
	const struct peer *peer = &t->peer[slot];
	const struct watch *watch = &t->watch[slot];

	/* Without the token no recovery ends, so the member also prevents each new ring. */
	if (cause == TOTEM_CAUSE_COMMIT_FAILED || watch->missing.kind == MISSING_TOKEN)
		return TOTEM_NOTICE_UNANSWERED;
	return watch->missing.observer_id == peer->node_id ? TOTEM_NOTICE_NOT_SENT
	    : TOTEM_NOTICE_FAILED_TO_RECEIVE;
}

/* Returns for how long the node stays out.  A node whose early return has failed only
 * serves the rest of its quarantine. */
static uint64_t
keep_out(struct totem *t, uint32_t slot)
{
	struct rejoin *rejoin = &t->watch[slot].rejoin;

	if (!quarantine_is_affordable(t, slot)) {
		rejoin->retry_ns = t->now_ns + RETRY_NS;
		return RETRY_NS;
	}
	if (!quarantine_runs(t, slot))
		return quarantine_begin(t, slot, QUARANTINE_MISSING);
	rejoin->quarantine.kind = QUARANTINE_MISSING;
	return rejoin->quarantine.until_ns - t->now_ns;
}

static void
missing_penalise(struct totem *t, uint32_t slot, const struct exclusion *why)
{
	const uint32_t node_id = t->peer[slot].node_id;
	const bool is_commit = why->cause == TOTEM_CAUSE_COMMIT_FAILED;

	nodebits_add(&t->gather.accused, slot);
	if (why->penalty == PENALTY_AFFORDABLE) {
		totem_notify(t, notice_of(t, slot, why->cause), node_id, keep_out(t, slot));
		missing_forget(t, slot);
		return;
	}
	totem_notify(t, is_commit ? TOTEM_NOTICE_UNANSWERED : TOTEM_NOTICE_FAILED_TO_RECEIVE,
	    node_id, quarantine_begin(t, slot, QUARANTINE_MISSING));
}

static void
stall_penalise(struct totem *t, uint32_t slot, bool is_lossy)
{
	/* A node that was needed for quorum meanwhile is not punished twice. */
	if (!quarantine_runs(t, slot))
		totem_notify(t, is_lossy ? TOTEM_NOTICE_LOSSY : TOTEM_NOTICE_HELD_UP,
		    t->peer[slot].node_id, quarantine_begin(t, slot, QUARANTINE_STALL));
	t->watch[slot].rejoin.quarantine.kind = QUARANTINE_STALL;
	t->watch[slot].blamed_ns = t->now_ns;
	if (is_lossy)
		answers_distrust(&t->peer[slot].paths.answers);
}

/* Declares the node failed.  That ends a ring which contains it, or shortens the gathering. */
static void
failure_declare(struct totem *t, uint32_t slot, const struct exclusion *why)
{
	const enum totem_cause cause = why->cause;
	struct peer *peer = &t->peer[slot];
	struct watch *watch = &t->watch[slot];
	bool forming = t->state == TOTEM_COMMIT || t->state == TOTEM_RECOVERY;
	bool member = peer_is_member(t, slot);
	uint64_t alive_ns = ns_later(peer->heard_ns, watch->confirmed_ns);

	peer->unanswered_ns = 0;
	if (peer->given_up != TOTEM_CAUSE_NONE)
		return;
	peer->given_up = cause;
	peer->left_how = cause;
	watch_on_verdict(t, slot, *why);
	peer->left_silent_ns = peer->heard_ns == 0 ? 0 : t->now_ns - alive_ns;
	totem_trace(t, TOTEM_TRACE_CONDEMN, peer->node_id, 0, 0, cause);
	if (member && cause != TOTEM_CAUSE_LEFT)
		totem_notify(t, TOTEM_NOTICE_CONDEMNED, peer->node_id, cause);
	if (t->state == TOTEM_GATHER)
		gather_soon(t);
	else if (forming ? nodebits_has(&t->forming->set, slot)
	    : member && t->state == TOTEM_OPERATIONAL)
		gather_begin(t, cause, peer->node_id);
	if (member && t->state == TOTEM_GATHER)
		gather_invite(t);
}

void
member_exclude(struct totem *t, uint32_t slot, const struct exclusion *why)
{
	cs_assert(slot != SELF && why->rule != TOTEM_RULE_NONE);
	if (cause_is_blame(why->cause))
		stall_penalise(t, slot, why->cause == TOTEM_CAUSE_LOSSY);
	if (cause_is_missing(why->cause))
		missing_penalise(t, slot, why);
	failure_declare(t, slot, why);
	/* A node that was declared failed before may still block the ring that is running. */
	if (cause_is_missing(why->cause) && t->state != TOTEM_GATHER)
		gather_begin(t, why->cause, t->peer[slot].node_id);
}

void
verdicts_watch(struct totem *t)
{
	struct exclusion why[TOTEM_NODES_MAX];
	const size_t count = t->peer_count;

	if (!t->missing.has_evidence)
		return;
	/* The first verdict ends the forming ring, and its newcomers would no longer be judged. */
	for (uint32_t slot = 1; slot < count; slot++)
		why[slot] = missing_judge(t, slot);
	for (uint32_t slot = 1; slot < count; slot++)
		if (why[slot].rule != TOTEM_RULE_NONE)
			member_exclude(t, slot, &why[slot]);
}

static void
accusation_log(struct totem *t, uint32_t from)
{
	if (missing_is_pending(t, SELF) && t->watch[SELF].missing.kind == MISSING_DATA)
		totem_notify(t, TOTEM_NOTICE_NOT_RECEIVED, t->config.node_id, 0);
	else
		totem_notify(t, TOTEM_NOTICE_ACCUSED, t->peer[from].node_id, 0);
}

/* All members must continue without the same nodes, so one verdict is enough.  The nodes that are
 * excluded together adopt no verdict on each other, so that they can form a ring of their own. */
void
verdicts_adopt(struct totem *t, uint32_t from)
{
	const struct row *row = &t->peer[from].row;
	const struct nodebits named = nodebits_or(row->accused, row->unanswered);
	/* We would otherwise prefer a joining node to the member that has excluded it. */
	const struct nodebits involved = nodebits_or(t->gather.mates, t->gather.proposal);
	const struct nodebits fresh = nodebits_minus(nodebits_and(named, involved),
	    t->gather.accused);
	const bool is_named_too = nodebits_has(&named, SELF)
	    || missing_is_recent(t, t->watch[from].receipt.reported_us_ns);

	cs_assert(t->state == TOTEM_GATHER);
	if (nodebits_has(&row->accused, SELF))
		accusation_log(t, from);
	if (is_named_too || t->peer[from].given_up != TOTEM_CAUSE_NONE)
		return;
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		const bool is_member = nodebits_has(&t->ours->set, slot);
		struct exclusion why;

		if (!nodebits_has(&fresh, slot))
			continue;
		if (is_member && !missing_may_exclude(t, slot, /* answered_ns= */ 0))
			continue;
		why = exclusion_adopt(t->peer[from].node_id, nodebits_has(&row->accused, slot)
		    ? TOTEM_CAUSE_FAILED_TO_RECEIVE : TOTEM_CAUSE_COMMIT_FAILED);
		member_exclude(t, slot, &why);
	}
}

/* A node that comes alone while a ring excludes a member must not side with that member.  It has
 * no evidence of its own, so it ignores the member only while the accusation is repeated. */
void
verdicts_respect(struct totem *t, uint32_t from)
{
	const struct row *row = &t->peer[from].row;
	const struct nodebits named = nodebits_or(row->accused, row->unanswered);
	const struct nodebits excluded = nodebits_and(named, row->ring_members);

	if (nodebits_has(&named, SELF) || peer_is_ignored(t, from))
		return;
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (peer_was_heard(t, slot) && nodebits_has(&excluded, slot))
			t->watch[slot].rejoin.retry_ns = t->now_ns + RETRY_NS;
}

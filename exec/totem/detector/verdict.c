/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Excludes a node that answers probes but blocks the ring, when missing.c finds that its deadline
 * has come or when another member has excluded it.
 */
#include "exec/totem/internal.h"

/* A newcomer that is needed for quorum gets its next attempt after this time. */
#define RETRY_NS	SEC_NS

static enum totem_notice
notice_of(const struct peer *peer, enum totem_cause cause)
{
	if (cause == TOTEM_CAUSE_COMMIT_FAILED)
		return TOTEM_NOTICE_UNANSWERED;
	return peer->missing.observer_id == peer->node_id ? TOTEM_NOTICE_NOT_SENT
	    : TOTEM_NOTICE_FAILED_TO_RECEIVE;
}

/* Returns for how long the node stays out.  A node whose early return has failed only
 * serves the rest of its quarantine. */
static uint64_t
keep_out(struct totem *t, uint32_t slot)
{
	struct peer *peer = &t->peer[slot];

	if (!quarantine_is_affordable(t, slot)) {
		peer->retry_ns = t->now_ns + RETRY_NS;
		return RETRY_NS;
	}
	if (!quarantine_runs(t, slot))
		return quarantine_begin(t, slot, QUARANTINE_MISSING);
	peer->quarantine_kind = QUARANTINE_MISSING;
	return peer->quarantine_until_ns - t->now_ns;
}

void
verdict_give(struct totem *t, uint32_t slot, enum totem_cause cause)
{
	struct peer *peer = &t->peer[slot];

	cs_assert(slot != SELF && cause_is_missing(cause));
	totem_notify(t, notice_of(peer, cause), peer->node_id, keep_out(t, slot));
	nodebits_add(&t->gather.accused, slot);
	missing_forget(t, slot);
	detector_condemn(t, slot, cause);
	/* detector_condemn() does not gather when the node was declared failed before. */
	if (t->state != TOTEM_GATHER)
		gather_begin(t, cause, peer->node_id);
}

static enum totem_cause
cause_of(enum missing_kind kind)
{
	const bool blocks_order = kind == MISSING_DATA || kind == MISSING_TOKEN;

	return blocks_order ? TOTEM_CAUSE_FAILED_TO_RECEIVE : TOTEM_CAUSE_COMMIT_FAILED;
}

void
verdicts_watch(struct totem *t)
{
	struct nodebits due = { { 0, 0 } };

	if (!t->missing.has_evidence)
		return;
	/* The first verdict ends the forming ring, and its newcomers would no longer be judged. */
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (missing_is_due(t, slot))
			nodebits_add(&due, slot);
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (nodebits_has(&due, slot))
			verdict_give(t, slot, cause_of(t->peer[slot].missing.kind));
}

static void
accusation_log(struct totem *t, uint32_t from)
{
	if (missing_is_pending(t, SELF))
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
	const struct nodebits fresh = nodebits_minus(nodebits_and(named, t->gather.mates),
	    t->gather.accused);
	const bool is_named_too = nodebits_has(&named, SELF)
	    || missing_is_recent(t, t->peer[from].receipt.reported_us_ns);

	cs_assert(t->state == TOTEM_GATHER);
	if (nodebits_has(&row->accused, SELF))
		accusation_log(t, from);
	if (is_named_too || t->peer[from].given_up != TOTEM_CAUSE_NONE)
		return;
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		const bool is_member = nodebits_has(&t->ours->set, slot);

		if (!nodebits_has(&fresh, slot))
			continue;
		if (is_member && !missing_may_exclude(t, slot, /* answered_ns= */ 0))
			continue;
		verdict_give(t, slot, nodebits_has(&row->accused, slot)
		    ? TOTEM_CAUSE_FAILED_TO_RECEIVE : TOTEM_CAUSE_COMMIT_FAILED);
	}
}

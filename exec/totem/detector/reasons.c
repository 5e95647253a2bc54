/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tells the host by which rule a member has left our ring, or a node may not join it.  Nothing in
 * this file changes a decision.
 */
#include "exec/totem/detector/private.h"

#define MERGE_NS	(2 * SEC_NS)	/* Nodes need a moment to hear each other. */
#define KNOCK_GAP_NS	(3 * SEC_NS)	/* A node that wants to join sends BEACONs more often. */

static_assert(TOTEM_RULE_COUNT <= 64, "struct refusal has a bit for each rule");

static void
reason_trace(struct totem *t, enum totem_trace_kind kind, uint32_t slot, struct totem_reason reason)
{
	const struct totem_trace event = { .now_ns = t->now_ns, .kind = kind,
	    .node = t->peer[slot].node_id, .reason = &reason };

	cs_assert(reason.rule != TOTEM_RULE_NONE);
	if (t->config.trace != nullptr)
		t->config.trace(t->config.trace_host, &event);
}

/* --- exclusions --- */

/* No node has given a verdict on this member, but GATHER has ended without it. */
static struct totem_reason
absence_explain(const struct totem *t, uint32_t slot)
{
	const struct row *row = &t->peer[slot].row;
	const struct ring *old = t->forming;	/* The installation has swapped the two rings. */
	const bool has_moved_on = row->ring.seq > old->id.seq
	    && !nodebits_has(&row->ring_members, SELF);
	struct totem_reason reason = outdated_reason(t, slot);

	if (reason.rule == TOTEM_RULE_NONE && has_moved_on)
		reason.rule = TOTEM_RULE_MOVED_ON;
	if (reason.rule == TOTEM_RULE_NONE) {
		reason.rule = TOTEM_RULE_NO_AGREEMENT;
		reason.lasted_ns = t->now_ns - t->gather.change_since_ns;
	}
	return watch_reason(t, slot, reason);
}

void
reasons_on_departure(struct totem *t, uint32_t slot)
{
	const struct totem_reason *verdict = &t->watch[slot].exclusion;

	reason_trace(t, TOTEM_TRACE_EXCLUDED, slot,
	    verdict->rule != TOTEM_RULE_NONE ? *verdict : absence_explain(t, slot));
}

void
reasons_on_install(struct totem *t)
{
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		t->watch[slot].exclusion.rule = TOTEM_RULE_NONE;
		if (nodebits_has(&t->ours->set, slot))
			t->watch[slot].refusal = (struct refusal) { .rule = TOTEM_RULE_NONE };
	}
}

/* --- refusals --- */

static struct totem_reason
refusal_until(const struct totem *t, enum totem_rule rule, uint64_t end_ns)
{
	return (struct totem_reason) { .rule = rule,
	    .limit_ns = ns_later(end_ns, t->now_ns) - t->now_ns };
}

/* Finds the first member that the node does not list as mutual. */
static struct totem_reason
unheard_find(const struct totem *t, uint32_t slot)
{
	for (uint32_t member = SELF; member < t->peer_count; member++)
		if (nodebits_has(&t->ours->set, member)
		    && !nodebits_has(&t->peer[slot].row.mutual, member))
			return (struct totem_reason) { .rule = TOTEM_RULE_UNHEARD,
			    .observer_id = t->peer[member].node_id };
	return (struct totem_reason) { .rule = TOTEM_RULE_NONE };
}

static struct totem_reason
refusal_find(const struct totem *t, uint32_t slot)
{
	const enum totem_rule ignored = outsider_rule(t, slot);
	const uint64_t rejoin_ns = outsider_rejoin_ns(t, slot, ignored);
	const struct totem_reason outdated = outdated_reason(t, slot);

	/* A node that chooses to stay alone has nothing against the others. */
	if (outdated.rule != TOTEM_RULE_NONE || t->stays_alone)
		return outdated;
	/* The time of a probation runs only while the node hears our probes. */
	if (rejoin_ns == NEVER)
		return (struct totem_reason) { .rule = TOTEM_RULE_UNHEARD };
	if (ignored != TOTEM_RULE_NONE)
		return refusal_until(t, ignored, rejoin_ns);
	if (distance_too_far(t, slot))
		return (struct totem_reason) { .rule = TOTEM_RULE_LATENCY };
	if (t->peer[slot].row.ring_unknown)
		return (struct totem_reason) { .rule = TOTEM_RULE_NODE_LIST };
	return unheard_find(t, slot);
}

/* A refusal can last for days, and must not displace other incidents from the flight record.  So
 * each rule is traced once, until the node is a member again or restarts. */
void
reasons_on_knock(struct totem *t, uint32_t slot)
{
	struct refusal *refusal = &t->watch[slot].refusal;
	const struct totem_reason reason = refusal_find(t, slot);
	const uint64_t bit = UINT64_C(1) << reason.rule;
	const bool may_pass = reason.rule == TOTEM_RULE_UNHEARD
	    || reason.rule == TOTEM_RULE_NODE_LIST;

	if (reason.rule != refusal->rule || t->now_ns > refusal->seen_ns + KNOCK_GAP_NS)
		refusal->since_ns = t->now_ns;
	refusal->rule = reason.rule;
	refusal->seen_ns = t->now_ns;
	if (reason.rule == TOTEM_RULE_NONE || (refusal->recorded & bit) != 0)
		return;
	if (may_pass && t->now_ns < refusal->since_ns + paced_ns(t, MERGE_NS))
		return;
	refusal->recorded |= bit;
	reason_trace(t, TOTEM_TRACE_REFUSED, slot, watch_reason(t, slot, reason));
}

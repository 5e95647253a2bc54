/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Merges two rings.  An operational node sends BEACONs to the nodes outside its ring.  They say
 * which nodes it hears, and which of these hear it.  Two rings merge only when all members of both
 * hear each other, because only then can the merged ring last.  Other rings stay apart.  Otherwise
 * they would form and break a common ring again and again.
 */
#include "exec/totem/internal.h"

#define REFUSED_PAUSE_NS	(2 * SEC_NS)

/* Sends a BEACON to one node, or to all when `to` is NULL. */
static void
beacon_send(struct totem *t, const struct peer *peer)
{
	struct wire_status status;
	struct control control;

	gather_status_fill(t, &status);
	control = send_begin(t, WIRE_BEACON, WIRE_CONTROL_BYTES_MAX - TOTEM_HEADER_BYTES);
	wire_status_put(&control.body, &status);
	if (peer != nullptr)
		(void) send_to_one(t, &control, peer->node_id);
	else
		send_to_all(t, &control);
	t->stats.beacon_tx++;
}

void
merge_beacon_to(struct totem *t, uint32_t slot)
{
	struct peer *peer = &t->peer[slot];

	if (peer->beacon_sent_ns != 0 && t->now_ns - peer->beacon_sent_ns < paced_ns(t,
	    RATE_LIMIT_NS))
		return;
	peer->beacon_sent_ns = t->now_ns;
	beacon_send(t, peer);
}

/* Whether nothing listens at that node's port.  Such a node gets few BEACONs: it sends a JOIN
 * itself when it starts, and kernels limit how often they report a closed port.  That limit must
 * have room left for the moment when a member dies. */
static bool
beacon_due(const struct totem *t, uint32_t slot)
{
	const struct peer *peer = &t->peer[slot];

	return !peer->refused || t->now_ns - peer->beacon_sent_ns > REFUSED_PAUSE_NS;
}

/* Arms the timer, unless there is no node to send to.  A newly installed ring and a new peer arm it
 * again. */
void
merge_beacon_timer(struct totem *t)
{
	uint64_t jitter = prng_below(&t->prng, t->timing.merge_ns / 8 + 1);
	bool outside = t->config.learn_peers;

	if (t->state != TOTEM_OPERATIONAL)
		return;
	if (t->config.learn_peers)
		beacon_send(t, nullptr);
	for (uint32_t slot = 1; slot < t->peer_count && !t->config.learn_peers; slot++) {
		if (nodebits_has(&t->ours->set, slot))
			continue;
		outside = true;
		if (beacon_due(t, slot))
			merge_beacon_to(t, slot);
	}
	if (outside)
		t->timer[TIMER_BEACON] = t->now_ns + t->timing.merge_ns - jitter;
}

/* Whether this node and these members of our ring hear each other, and its line is fast enough. */
static bool
fits(struct totem *t, uint32_t slot, struct nodebits others)
{
	nodebits_remove(&others, SELF);
	return peer_mutual(t, slot) && distance_known(&t->routing, &t->peer[slot].paths.distance)
	    && t->peer[slot].given_up == TOTEM_CAUSE_NONE
	    && nodebits_within(&others, &t->peer[slot].row.mutual);
}

struct nodebits
merge_candidates(struct totem *t)
{
	struct nodebits living = t->ours->set, fitting = { { 0, 0 } }, set = fitting;

	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (t->peer[slot].given_up != TOTEM_CAUSE_NONE)
			nodebits_remove(&living, slot);
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (!nodebits_has(&t->ours->set, slot) && fits(t, slot, living))
			nodebits_add(&fitting, slot);
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (nodebits_has(&fitting, slot)
		    && nodebits_within(&t->peer[slot].row.ring_members, &fitting))
			nodebits_add(&set, slot);
	return set;
}

/* The members of an idle ring exchange neither BEACONs nor probes.  A member with an older list
 * needs our BEACON to learn that it lacks a node.  The probes show which members are current, and
 * carry the refusal. */
static void
members_ask(struct totem *t)
{
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		if (!nodebits_has(&t->ours->set, slot) || !outdated_needs_probe(t, slot))
			continue;
		merge_beacon_to(t, slot);
		detector_ask(t, slot);
	}
}

void
merge_consider(struct totem *t, uint32_t slot)
{
	const struct row *row = &t->peer[slot].row;
	struct nodebits foreign = { { 0, 0 } };

	cs_assert(t->state == TOTEM_OPERATIONAL);
	reasons_on_knock(t, slot);
	/* the probe goes first, so that its answer comes before the BEACON's */
	if (distance_ask(&t->routing, &t->peer[slot].paths.distance))
		detector_ask(t, slot);
	if (!nodebits_has(&row->hears, SELF) || !nodebits_has(&row->mutual, SELF))
		merge_beacon_to(t, slot);	/* tells the node that we hear it */
	if (outdated_may_block(t, slot))
		members_ask(t);
	if (peer_mutual(t, slot))
		stall_on_knock(t, slot);
	else if (answers_stay_lossy(&t->routing, &t->peer[slot].paths.answers)
	    && peer_is_ignored(t, slot))
		totem_notify(t, TOTEM_NOTICE_LOSSY, t->peer[slot].node_id, 0);
	if (row->state == TOTEM_COMMIT || row->state == TOTEM_RECOVERY
	    || row->state == TOTEM_IDLE || !commit_ready(t) || circuit_is_waiting(t))
		return;
	if (row->state == TOTEM_OPERATIONAL) {
		if (row->ring_unknown)
			return;
		foreign = nodebits_minus(row->ring_members, t->ours->set);
	}
	nodebits_add(&foreign, slot);
	for (uint32_t other = 1; other < t->peer_count; other++)
		if (nodebits_has(&foreign, other) && !fits(t, other, t->ours->set))
			return;
	t->gather.foreign = foreign;
	gather_begin(t, TOTEM_CAUSE_MERGE, t->peer[slot].node_id);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Finds out which members lack a data frame or the token, and shares the evidence of missing.c.
 *
 * A receipt says which frames its sender has, and against which nodes the sender has evidence.  It
 * has the type and the size of a probe, so it passes each filter that lets a member answer probes.
 * The rounds use the two types in turn, because a filter may pass only one of them.
 */
#include "exec/totem/detector/private.h"

#define ROUNDS_MIN	2u	/* one of each type */

/* --- sending --- */

static uint32_t
ms_between(uint64_t from_ns, uint64_t to_ns)
{
	return least((ns_later(to_ns, from_ns) - from_ns) / MS_NS, UINT32_MAX);
}

/* Only our own observations are sent, so evidence cannot circulate after its fault has ended.  If
 * there are too many for one frame, each round begins with another node. */
static void
findings_fill(const struct totem *t, struct wire_receipt *receipt)
{
	uint32_t observed[TOTEM_NODES_MAX] = {}, count = 0;

	for (uint32_t slot = SELF; slot < t->peer_count; slot++)
		if (missing_is_observed(t, slot))
			observed[count++] = slot;
	receipt->finding_count = (uint8_t) least(count, WIRE_FINDINGS_MAX);
	for (uint32_t i = 0; i < receipt->finding_count; i++) {
		const uint32_t at = (t->receipts.rounds * WIRE_FINDINGS_MAX + i) % count;
		const struct peer *peer = &t->peer[observed[at]];
		const struct watch *watch = &t->watch[observed[at]];
		const uint64_t earliest_ns = watch->missing.earliest_ns;

		receipt->finding[i] = (struct wire_finding) { .node_id = peer->node_id,
		    .kind = (uint8_t) watch->missing.kind,
		    .age_ms = ms_between(watch->missing.since_ns, t->now_ns),
		    .wait_ms = earliest_ns <= watch->missing.seen_ns ? 0
		    : ms_between(t->now_ns, earliest_ns) + 1 };
	}
}

static void
receipt_send(struct totem *t, uint32_t slot, enum wire_type type, struct wire_receipt receipt)
{
	struct control control = send_begin(t, type, WIRE_PROBE_WISH_BYTES);

	receipt.token_counter = t->watch[slot].receipt.received_counter;
	if (totem_is_running(t)) {
		receipt.ring_nonce = t->current->id.nonce;
		receipt.aru = t->current->store.aru;
	}
	findings_fill(t, &receipt);
	control.flags = WIRE_FLAG_RECEIPT;
	wire_receipt_put(&control.body, &receipt);
	(void) send_to_one(t, &control, t->peer[slot].node_id);
}

/* A bypassed member gets neither the token nor new frames, so it says nothing about a fault. */
static struct nodebits
circuit_members(const struct ring *ring)
{
	struct nodebits members = ring->set;

	if (ring->out != WIRE_NOBODY && ring->out != ring->my_index)
		nodebits_remove(&members, ring->slot[ring->out]);
	return members;
}

/* --- data frames --- */

static bool
is_frame_in_doubt(const struct totem *t)
{
	const struct stuck *stuck = &t->order.stuck;

	if (!totem_is_running(t) || stuck->lacks || stuck->steady_rounds < SIZE_ROUNDS)
		return false;
	return t->now_ns >= stuck->since_ns + paced_ask_ns(t)
	    && t->now_ns <= stuck->seen_ns + QUICK_NS + 2 * t->stats.rotation_ns;
}

/* A member that sends no receipt counts as lacking the frame. */
static void
frame_judge(struct totem *t)
{
	const struct ring *ring = t->current;
	const struct stuck *stuck = &t->order.stuck;
	const uint32_t owner = peer_slot(t, stuck->owner);
	const struct nodebits members = circuit_members(ring);
	struct nodebits lacking = { { 0, 0 } };
	uint64_t wait_ns = stuck->earliest_ns - stuck->since_ns;

	for (size_t i = 0; i < ring->member_count; i++) {
		const struct receipt *receipt = &t->watch[ring->slot[i]].receipt;
		const bool has_frame = receipt->ring_nonce == ring->id.nonce
		    && seq_lt(stuck->aru, receipt->aru);

		if (i != ring->my_index && i != ring->out && !has_frame)
			nodebits_add(&lacking, ring->slot[i]);
	}
	/* With the bypass, the owner may have the frame and lack only its acknowledgement. */
	if (nodebits_empty(&lacking) && owner != SELF && owner != NO_SLOT
	    && nodebits_has(&members, owner))
		nodebits_add(&lacking, owner);
	/* A node whose frames reach no other node has half as long again. */
	if (nodebits_count(&lacking) + 1 == nodebits_count(&members))
		wait_ns += wait_ns / 2;
	missing_observe(t, MISSING_DATA, lacking, members, stuck->since_ns + wait_ns);
}

/* --- the token --- */

static bool
has_our_token(const struct totem *t, uint32_t slot)
{
	return t->watch[slot].receipt.confirmed_counter >= t->order.retransmit.counter;
}

/* The member has answered queries that followed copies of our token, and has none of the copies. */
static bool
lacks_our_token(const struct totem *t, uint32_t slot, uint32_t denials)
{
	const struct receipt *receipt = &t->watch[slot].receipt;

	return !has_our_token(t, slot) && receipt->denied_counter == t->order.retransmit.counter
	    && receipt->denials >= denials;
}

static uint32_t
successor(const struct totem *t)
{
	return t->current->slot[ring_next(t->current)];
}

/* Whether the token is late although all members answer their probes.  If a member is silent or
 * loses probes, stall.c deals with it. */
static bool
is_token_in_doubt(const struct totem *t)
{
	const struct ring *ring = t->current;
	const uint64_t late_ns = t->order.passed_ns + paced_ask_ns(t) + 2 * t->stats.rotation_ns;

	if (!totem_is_running(t) || t->timer[TIMER_TOKEN_RETRANSMIT] == NEVER)
		return false;
	if (t->now_ns < late_ns || has_our_token(t, successor(t)))
		return false;
	for (size_t i = 0; i < ring->member_count; i++) {
		const struct peer *peer = &t->peer[ring->slot[i]];
		const bool is_well = peer->heard_ns >= late_ns && peer->paths.answers.points == 0;

		if (i != ring->my_index && i != ring->out && !is_well)
			return false;
	}
	return true;
}

/* One lost hop does not show which end is at fault, so the other members get copies too. */
static void
token_judge(struct totem *t)
{
	const struct ring *ring = t->current;
	struct nodebits lacking = { { 0, 0 } };

	for (size_t i = 0; i < ring->member_count; i++) {
		if (i == ring->my_index || i == ring->out || has_our_token(t, ring->slot[i]))
			continue;
		if (!lacks_our_token(t, ring->slot[i], ROUNDS_MIN))
			return;
		nodebits_add(&lacking, ring->slot[i]);
	}
	if (t->now_ns <= t->watch[successor(t)].receipt.denied_ns + 2 * paced_ask_ns(t))
		missing_observe(t, MISSING_TOKEN, lacking, circuit_members(ring), t->now_ns);
}

/* --- the rounds --- */

static bool
has_observations(const struct totem *t)
{
	for (uint32_t slot = SELF; slot < t->peer_count && t->missing.has_evidence; slot++)
		if (missing_is_observed(t, slot))
			return true;
	return false;
}

static void
round_send(struct totem *t, bool asks_all, bool tests_token)
{
	const enum wire_type type = t->receipts.rounds++ % 2 == 0 ? WIRE_PROBE : WIRE_PROBE_ACK;

	t->receipts.asked_ns = t->now_ns;
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		struct wire_receipt query = { .is_query = true };

		if (!missing_concerns(t, slot))
			continue;
		if (!asks_all && slot != successor(t))
			continue;
		if (tests_token && !has_our_token(t, slot)) {
			retransmit_copy_to(t, slot);
			query.tested_counter = t->order.retransmit.counter;
		}
		receipt_send(t, slot, type, query);
	}
}

uint64_t
receipts_watch(struct totem *t)
{
	struct receipts *receipts = &t->receipts;
	const bool doubts_frame = is_frame_in_doubt(t);
	const bool doubts_token = is_token_in_doubt(t);
	bool asks_all;

	if (!doubts_frame)
		receipts->frame_rounds = 0;
	if (!doubts_frame && !doubts_token && !has_observations(t))
		return NEVER;
	if (t->now_ns < receipts->asked_ns + paced_ask_ns(t))
		return receipts->asked_ns + paced_ask_ns(t);
	if (doubts_frame && receipts->frame_rounds++ >= ROUNDS_MIN)
		frame_judge(t);
	if (doubts_token)
		token_judge(t);
	asks_all = doubts_frame || has_observations(t) || lacks_our_token(t, successor(t), 1);
	round_send(t, asks_all, doubts_token);
	return t->now_ns + paced_ask_ns(t);
}

/* --- receiving --- */

/* We believe a sender's report about itself.  A report about another node counts only if the sender
 * is sound, and if any current evidence against the sender comes from the sender itself.  We ignore
 * a sender that has recently reported us, so that nodes which are excluded together stay united. */
static bool
is_believed(const struct totem *t, uint32_t from, uint32_t slot)
{
	const bool reports_own_side = missing_is_current(t, from)
	    && t->watch[from].missing.observer_id == t->peer[from].node_id;

	if (!missing_concerns(t, from) || t->now_ns < t->watch[slot].cleared_ns + QUICK_NS / 4)
		return false;
	if (detector_may_read_old_frames(t))
		return false;
	if (missing_is_recent(t, t->watch[from].receipt.reported_us_ns))
		return false;
	if (slot == from)
		return true;
	return peer_is_sound(t, from) && (reports_own_side || !missing_is_current(t, from));
}

static void
finding_take(struct totem *t, uint32_t from, const struct wire_finding *finding)
{
	const uint32_t slot = peer_slot(t, finding->node_id);

	if (slot == NO_SLOT || slot == SELF || finding->kind >= MISSING_KIND_COUNT)
		return;
	if (!is_believed(t, from, slot))
		return;
	missing_add(t, slot, &(struct missing) { .kind = (enum missing_kind) finding->kind,
	    .since_ns = t->now_ns - ns_sooner(t->now_ns, finding->age_ms * MS_NS),
	    .earliest_ns = t->now_ns + finding->wait_ms * MS_NS,
	    .observer_id = t->peer[from].node_id });
	if (missing_judge(t, slot).rule != TOTEM_RULE_NONE)
		t->timer[TIMER_WATCH] = t->now_ns;
}

static void
denial_count(struct totem *t, struct receipt *receipt, uint64_t counter)
{
	if (receipt->denied_counter != counter)
		receipt->denials = 0;
	receipt->denied_counter = counter;
	receipt->denied_ns = t->now_ns;
	receipt->denials++;
}

enum totem_drop
receipt_take(struct totem *t, uint32_t slot, const struct wire_header *header)
{
	struct receipt *known = &t->watch[slot].receipt;
	struct wire_receipt receipt;

	if (!wire_receipt_get(header->body, header->len, &receipt))
		return TOTEM_DROP_MALFORMED;
	if (header->counter <= known->counter)
		return TOTEM_DROP_STALE;
	known->counter = header->counter;
	known->confirmed_counter = receipt.token_counter;
	known->ring_nonce = receipt.ring_nonce;
	known->aru = receipt.aru;
	for (size_t i = 0; i < receipt.finding_count; i++)
		if (receipt.finding[i].node_id == t->config.node_id)
			known->reported_us_ns = t->now_ns;
	for (size_t i = 0; i < receipt.finding_count; i++)
		finding_take(t, slot, &receipt.finding[i]);
	if (receipt.is_query)
		receipt_send(t, slot, header->type == WIRE_PROBE ? WIRE_PROBE_ACK : WIRE_PROBE,
		    (struct wire_receipt) { .tested_counter = receipt.tested_counter });
	else if (receipt.token_counter < receipt.tested_counter)
		denial_count(t, known, receipt.tested_counter);
	return TOTEM_ACCEPTED;
}

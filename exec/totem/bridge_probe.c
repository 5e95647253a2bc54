/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Sends and answers the probes that find a bridge (exec/link/bridge.c), and chooses the nodes that
 * a search tries.
 */
#include "exec/totem/internal.h"

#define ROUNDS_MAX	16u	/* in one turn */

/* In an overload, probes and copies would only add to the load.  A bridge that is needed stays
 * then. */
static bool
may_search(const struct totem *t, uint32_t slot)
{
	const struct peer *peer = &t->peer[slot];

	return t->peer_count > 2 && !peer->ended
	    && (t->pace.doublings == 0 || peer->paths.bridge.told != 0);
}

static void
bridge_look(struct totem *t, const struct bridge *b)
{
	t->relay.is_used |= b->via != 0;
	t->timer[TIMER_BRIDGE] = ns_sooner(t->timer[TIMER_BRIDGE], bridge_due_ns(&t->routing, b));
}

/* Sets the timer, and returns the peer whose round is due and has waited longest, or NO_SLOT. */
static uint32_t
bridges_look(struct totem *t)
{
	uint32_t next = NO_SLOT;

	t->timer[TIMER_BRIDGE] = NEVER;
	t->relay.is_used = false;
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		const struct bridge *b = &t->peer[slot].paths.bridge;

		bridge_look(t, b);
		if (bridge_due_ns(&t->routing, b) <= t->now_ns && (next == NO_SLOT
		    || b->round_ns < t->peer[next].paths.bridge.round_ns))
			next = slot;
	}
	return next;
}

void
bridges_doubt(struct totem *t, uint32_t slot, uint64_t patience_ns)
{
	if (!may_search(t, slot))
		return;
	bridge_doubt(&t->routing, &t->peer[slot].paths, patience_ns);
	bridge_look(t, &t->peer[slot].paths.bridge);
}

void
bridges_content(struct totem *t, uint32_t slot)
{
	struct paths *paths = &t->peer[slot].paths;
	const uint64_t due_ns = bridge_due_ns(&t->routing, &paths->bridge);

	bridge_content(&t->routing, paths);
	if (due_ns != NEVER && due_ns == t->timer[TIMER_BRIDGE])
		(void) bridges_look(t);
}

/* A node that the sender reaches should be in touch with us, too. */
void
bridges_on_status(struct totem *t, uint32_t from)
{
	const struct row *row = &t->peer[from].row;
	const bool gathers = t->state == TOTEM_GATHER && row->state == TOTEM_GATHER;
	const struct nodebits reached = row->state == TOTEM_OPERATIONAL
	    ? nodebits_or(row->mutual, row->ring_members) : row->mutual;

	if (!nodebits_has(&row->hears, SELF))
		return;
	if (t->peer[from].paths.bridge.silent == 0)
		bridges_content(t, from);
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		struct peer *peer = &t->peer[slot];

		if (!nodebits_has(&reached, slot) || (!gathers && peer_is_member(t, slot))
		    || (nodebits_has(&peer->row.hears, SELF)
		    && (gathers ? !row_is_overdue(t, &peer->row) : peer_row_fresh(t, slot))))
			continue;
		if (t->peer[from].paths.bridge.via == 0)
			peer->paths.bridge.hint = t->peer[from].node_id;
		bridges_doubt(t, slot, 0);
	}
}

void
bridges_on_frame(struct totem *t, uint32_t slot, const struct wire_header *header)
{
	struct paths *paths = &t->peer[slot].paths;

	paths->bridge.copies_until_ns = t->now_ns + 2 * SEC_NS;
	/* If JOINs crossed the bridge in one direction only, the proposals would never agree. */
	if (header->type != WIRE_JOIN && (!may_search(t, slot) || header->type == WIRE_LEAVE))
		return;
	bridge_offer(&t->routing, paths, header->third, header->type == WIRE_PROBE);
	bridge_look(t, &paths->bridge);
}

/* With `via` 0 a probe takes the links, and an answer all ways that other frames take. */
static void
probe_send(struct totem *t, enum wire_type type, const struct wire_path *probe, uint32_t to,
    uint32_t via)
{
	struct control control = send_begin(t, type, WIRE_PATH_BYTES);

	control.flags = WIRE_FLAG_PATH | WIRE_FLAG_BRIDGE_PROBE | (via != 0 ? WIRE_FLAG_RELAY : 0);
	control.third = via != 0 ? to : 0;
	wire_path_put(&control.body, probe);
	send_to_one(t, &control, via != 0 ? via : to)->overtakes = true;
	if (type == WIRE_PROBE)
		budget_spend(&t->routing, t->routing.open, RANK_DOUBT);
}

/* Returns false if that node is no candidate.  One that we search for cannot be a bridge. */
static bool
bridge_try(struct totem *t, struct wire_path probe, uint32_t slot, struct nodebits *tried)
{
	const struct peer *peer = &t->peer[slot == NO_SLOT ? SELF : slot];

	if (slot == NO_SLOT || nodebits_has(tried, slot)
	    || peer->ended || bridge_is_alone(&peer->paths.bridge)
	    || (peer->paths.bridge.via == 0 && peer->paths.bridge.silent > 0)
	    || !(peer_is_member(t, slot) || peer_hears(t, slot)))
		return false;
	nodebits_add(tried, slot);
	probe.via = peer->node_id;
	probe.size = (uint16_t) route_frame_bytes(&t->routing, &peer->paths, /* confirmed= */ true);
	probe_send(t, WIRE_PROBE, &probe, probe.to, probe.via);
	return true;
}

static uint32_t
last_to_answer(const struct totem *t, const struct nodebits *tried)
{
	uint32_t best = SELF;

	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (!nodebits_has(tried, slot) && t->peer[slot].paths.bridge.via == 0
		    && t->peer[slot].paths.bridge.content_ns
		    > t->peer[best].paths.bridge.content_ns)
			best = slot;
	return best;
}

/* A search tries a likely node, and the next one of all. */
static void
round_send(struct totem *t, uint32_t slot)
{
	struct paths *paths = &t->peer[slot].paths;
	struct bridge *b = &paths->bridge;
	struct nodebits tried = { { 0, 0 } };
	struct wire_path probe;

	while (paths->nonce == 0)
		paths->nonce = (uint32_t) prng_u64(&t->prng);
	probe = bridge_round_begin(&t->routing, paths, peer_is_member(t, slot), t->peer_count);
	if (peer_was_heard(t, slot))
		probe_send(t, WIRE_PROBE, &probe, probe.to, 0);
	nodebits_add(&tried, SELF);
	nodebits_add(&tried, slot);
	if (b->silent > 1 || b->misses > 0)
		(void) bridge_try(t, probe, peer_slot(t, b->via), &tried);
	if (b->silent == 1 || !may_search(t, slot))
		return;
	if (!bridge_try(t, probe, peer_slot(t, b->hint), &tried) && (b->round % 2 == 0
	    || !bridge_try(t, probe, peer_slot(t, t->routing.last_via), &tried)))
		(void) bridge_try(t, probe, last_to_answer(t, &tried), &tried);
	b->hint = 0;
	for (size_t i = 0; i < t->peer_count; i++)
		if (bridge_try(t, probe, (++b->turn + slot + t->config.node_id)
		    % (uint32_t) t->peer_count, &tried))
			break;
}

void
bridges_timer(struct totem *t)
{
	uint32_t slot;

	for (uint32_t i = 0; (slot = bridges_look(t)) != NO_SLOT && i < ROUNDS_MAX; i++)
		round_send(t, slot);
}

enum totem_drop
bridges_probe_take(struct totem *t, uint32_t slot, const struct wire_header *header)
{
	struct paths *paths = &t->peer[slot].paths;
	const bool carried = paths->bridge.misses > 0;
	struct wire_path probe;

	if (!wire_path_get(header->body, header->len, &probe) || probe.via == t->config.node_id)
		return TOTEM_DROP_MALFORMED;
	if (header->type == WIRE_PROBE && probe.to == t->config.node_id) {
		probe_send(t, WIRE_PROBE_ACK, &probe, paths->node_id, 0);
		if (header->third != 0 && header->third != paths->bridge.via)
			probe_send(t, WIRE_PROBE_ACK, &probe, paths->node_id, header->third);
	} else if (header->type == WIRE_PROBE_ACK && probe.nonce == paths->nonce) {
		bridge_on_answer(&t->routing, paths, &probe);
		if (totem_is_running(t) && (carried || paths->bridge.misses > 0))
			routing_choose(t);
		(void) bridges_look(t);
	}
	return TOTEM_ACCEPTED;
}

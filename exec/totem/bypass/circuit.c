/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The members that the token visits, and those that the host allows it to leave out (bypass.h).
 */
#include "exec/totem/internal.h"

void
circuit_begin(struct totem *t)
{
	struct bypass *b = &t->bypass;

	memset(b, 0, sizeof *b);
	b->own.acked = b->owed = b->told = t->ours->line;
	b->last.out = WIRE_NOBODY;
	b->polls.late_ns = NEVER;
	for (size_t i = 0; i < t->ours->member_count; i++)
		nodebits_add(&b->knowing, i);
	t->queue[CLASS_SYNC].keeps = t->queue[CLASS_APP].keeps = t->ours->has_terms;
}

/* The engines synchronise with all members in the circuit. */
void
circuit_spare_look(struct totem *t)
{
	memset(&t->bypass.spare, 0, sizeof t->bypass.spare);
	for (size_t i = 0; i < t->ours->member_count && t->ours->has_terms && t->app_open; i++)
		if (t->peer[t->ours->slot[i]].is_spare)
			nodebits_add(&t->bypass.spare, i);
}

void
totem_spare_set(struct totem *t, const uint32_t *node_ids, size_t count)
{
	for (size_t slot = 0; slot < t->peer_count; slot++)
		t->peer[slot].is_spare = false;
	for (size_t i = 0; i < count; i++)
		if (peer_slot(t, node_ids[i]) != NO_SLOT)
			t->peer[peer_slot(t, node_ids[i])].is_spare = true;
	circuit_spare_look(t);
}

void
circuit_set(struct totem *t, uint8_t out)
{
	cs_assert(t->ours->has_terms && (out == WIRE_NOBODY || out < t->ours->member_count));
	if (t->ours->out != WIRE_NOBODY) {
		struct peer *peer = &t->peer[t->ours->slot[t->ours->out]];

		t->bypass.back_ns = t->now_ns;
		totem_trace(t, TOTEM_TRACE_RETURN, peer->node_id, t->now_ns - t->bypass.term_ns, 0,
		    0);
	}
	t->ours->out = out;
	t->ours->store.packs = out != WIRE_NOBODY;
	t->order.renewed_ns = 0;	/* The next token renews other leases. */
	if (out == WIRE_NOBODY)
		return;		/* Waiting outputs rely on the order of `ring->to`. */
	totem_members_route(t);
	routing_choose(t);
}

size_t
ring_next(const struct ring *ring)
{
	size_t index = ring->my_index;

	do
		index = index + 1 < ring->member_count ? index + 1 : 0;
	while (ring->has_terms && index == ring->out);
	return index;
}

size_t
circuit_before(const struct ring *ring, size_t index)
{
	do
		index = (index > 0 ? index : ring->member_count) - 1;
	while (index == ring->out);
	return index;
}

uint8_t
circuit_index(const struct ring *ring, uint32_t slot)
{
	for (size_t i = 0; i < ring->member_count; i++)
		if (ring->slot[i] == slot)
			return (uint8_t) i;
	return WIRE_NOBODY;
}

struct answers *
answers_of(const struct totem *t, size_t index)
{
	return &t->peer[t->ours->slot[index]].paths.answers;
}

/* peer_is_sound() would take the running ring for the answer of a bypassed member. */
bool
circuit_hears(const struct totem *t, size_t index)
{
	const uint64_t sound_ns = answers_of(t, index)->sound_ns;

	return sound_ns != 0 && t->now_ns < sound_ns + probing_ns(t);
}

bool
circuit_lacks(const struct ring *ring, uint32_t slot)
{
	return ring->out != WIRE_NOBODY && ring->slot[ring->out] == slot;
}

/* A bypassed member that runs probes all others. */
bool
circuit_is_waiting(const struct totem *t)
{
	uint64_t heard_ns;

	if (t->ours->out == WIRE_NOBODY || t->ours->out == t->ours->my_index)
		return false;
	heard_ns = t->peer[t->ours->slot[t->ours->out]].heard_ns;
	return heard_ns < t->bypass.term_ns || heard_ns + t->timing.heartbeat_ns < t->now_ns;
}

struct totem_ring_id
circuit_id(const struct ring *ring)
{
	return (struct totem_ring_id) { ring->id.rep, ring->id.seq, ring->id.nonce + ring->term };
}

/* A rotation through all members takes longer than any round trip. */
uint64_t
circuit_wait_ns(const struct totem *t, uint64_t least_ns, uint32_t rotations)
{
	return paced_ns(t, least_ns) + rotations * t->stats.rotation_ns;
}

void
circuit_expect(struct totem *t, uint64_t rest_ns)
{
	struct polls *polls = &t->bypass.polls;
	const uint64_t late_ns = t->now_ns + rest_ns
	    + ns_later(REPEAT_NS, circuit_wait_ns(t, 0, 2));

	if (t->state != TOTEM_OPERATIONAL || late_ns >= polls->late_ns
	    || !(t->bypass.consents || t->bypass.vote.promised != 0))
		return;
	polls->late_ns = late_ns;
	t->timer[TIMER_SUSPECT] = ns_later(late_ns, budget_due_ns(&t->routing, RANK_POLL));
}

struct totem_bypass
totem_bypass(const struct totem *t)
{
	struct totem_bypass shown = { .state = TOTEM_BYPASS_READY };

	if (t->ours->member_count < 3)
		shown.state = TOTEM_BYPASS_FEW;
	else if (t->app_open && nodebits_empty(&t->bypass.spare))
		shown.state = TOTEM_BYPASS_REFUSED;
	else if (!t->bypass.consents || t->state != TOTEM_OPERATIONAL)
		shown.state = TOTEM_BYPASS_WAITING;
	if (t->ours->out != WIRE_NOBODY) {
		shown.node_id = t->ours->member[t->ours->out].node_id;
		shown.since_ns = t->bypass.term_ns;
		shown.backlog_bytes = t->ours->store.bytes;
		shown.served_ns = t->bypass.fetch.heard_ns;
	}
	return shown;
}

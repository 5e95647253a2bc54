/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Changes of the node list at run time, and slots of the peer table that become free.
 *
 * The host changes the list at one place in the order of messages, perhaps while it takes outputs.
 * So totem_reconfigure() only keeps the new list, and the timer NODES does the rest.  A removed
 * member normally leaves by itself.  If it does not, the others give it up after REMOVED_WAIT_NS.
 * By then all members have delivered the message that removes the node, so they agree on the next
 * ring.  When that ring is installed, the node's slot becomes free.  An unlisted node leaves in the
 * same way when the host stops admitting such nodes.
 */
#include <errno.h>

#include "exec/totem/internal.h"

#define REMOVED_WAIT_NS		(500 * MS_NS)

/* --- the slots --- */

/* The bit of slot `from` becomes that of slot `to`, and slot `from` gets none. */
static void
bit_move(struct nodebits *set, uint32_t from, uint32_t to)
{
	bool has = nodebits_has(set, from);

	nodebits_remove(set, from);
	nodebits_remove(set, to);
	if (has && from != to)
		nodebits_add(set, to);
}

/* Every set of slots in `struct totem` must be here. */
static void
bits_move(struct totem *t, uint32_t from, uint32_t to)
{
	for (size_t i = 0; i < t->peer_count; i++)
		for (size_t k = 0; k < ROW_SETS; k++)
			bit_move(&t->peer[i].row.sets[k], from, to);
	for (struct ring *ring = t->ring; ring < t->ring + 2; ring++) {
		bit_move(&ring->set, from, to);
		bit_move(&ring->obliged, from, to);
		for (size_t i = 0; i < ring->member_count; i++)
			if (ring->slot[i] == from)
				ring->slot[i] = to;
	}
	bit_move(&t->gather.proposal, from, to);
	bit_move(&t->gather.expected, from, to);
	bit_move(&t->gather.mates, from, to);
	bit_move(&t->gather.accused, from, to);
	bit_move(&t->gather.foreign, from, to);
	bit_move(&t->commit.waiting, from, to);
	bit_move(&t->recovery.transitional, from, to);
	bit_move(&t->recovery.obliged, from, to);
	bit_move(&t->removed, from, to);
}

/* Whether the slot belongs to a ring that is in use. */
static bool
is_in_use(const struct totem *t, uint32_t slot)
{
	return slot == SELF || t->recovery.phase != INSTALL_NONE || peer_is_member(t, slot);
}

/* Forgets a node.  The last slot moves to its place, so that the table has no holes.  No function
 * that called this one may use a slot afterwards. */
static void
peer_forget(struct totem *t, uint32_t slot)
{
	uint32_t last = (uint32_t) t->peer_count - 1, node_id = t->peer[slot].node_id;
	uint8_t *assembly = t->peer[slot].assembly.memory;
	size_t at = 0, count = 0;

	cs_assert(!is_in_use(t, slot));
	bits_move(t, last, slot);
	for (size_t i = 0; i < t->peer_count; i++)
		if (t->sorted[i] != slot)
			t->sorted[count++] = t->sorted[i] == last ? slot : t->sorted[i];
	while (t->peer_ids[at] != node_id)
		at++;
	memmove(&t->peer_ids[at], &t->peer_ids[at + 1], (last - 1 - at) * sizeof t->peer_ids[0]);
	t->peer[slot] = t->peer[last];
	memset(&t->peer[last], 0, sizeof t->peer[last]);
	watch_move(t, last, slot);
	/* The next node gets the buffers, because new ones would make the heap grow. */
	t->peer[last].assembly.memory = assembly;
	t->promises->entry[slot] = t->promises->entry[last];
	t->promises->entry[last] = (struct totem_promise) { .until_ns = 0 };
	t->peer_count--;
	totem_members_route(t);
	cs_assert(count == t->peer_count);
}

bool
nodes_make_room(struct totem *t)
{
	uint32_t oldest = NO_SLOT;

	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (!t->peer[slot].configured && !is_in_use(t, slot)
		    && (oldest == NO_SLOT || t->peer[slot].heard_ns < t->peer[oldest].heard_ns))
			oldest = slot;
	if (oldest == NO_SLOT)
		return false;
	peer_forget(t, oldest);
	return true;
}

/* --- the list --- */

static bool
is_listed(const struct totem *t, uint32_t node_id)
{
	for (size_t i = 0; i < t->listed_count; i++)
		if (t->listed[i] == node_id)
			return true;
	return false;
}

/* Compares the nodes that are in use with the new list. */
static void
nodes_mark(struct totem *t)
{
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		struct peer *peer = &t->peer[slot];

		if (is_listed(t, peer->node_id)) {
			peer->configured = true;
			peer->is_blocked = false;
			nodebits_remove(&t->removed, slot);
		} else if (peer->configured) {
			peer->configured = false;
			peer->removed_ns = t->now_ns;
			nodebits_add(&t->removed, slot);
		}
	}
}

/* A blocked node may still be a voter, so its slot stays until our promise to it has expired. */
static uint64_t
kept_until_ns(const struct totem *t, uint32_t slot)
{
	return t->peer[slot].is_blocked ? t->promises->entry[slot].until_ns : 0;
}

static void
nodes_forget_removed(struct totem *t)
{
	uint32_t slot = 1;

	while (slot < t->peer_count) {
		const bool has_left = nodebits_has(&t->removed, slot) && !is_in_use(t, slot);
		const uint64_t until_ns = kept_until_ns(t, slot);

		if (has_left && until_ns <= t->now_ns) {
			peer_forget(t, slot);	/* another node has this slot now */
			continue;
		}
		if (has_left && until_ns < t->timer[TIMER_NODES])
			t->timer[TIMER_NODES] = until_ns;
		slot++;
	}
}

/* Returns false when nodes of the old list still need the place. */
static bool
nodes_add(struct totem *t)
{
	for (size_t i = 0; i < t->listed_count; i++) {
		if (peer_slot(t, t->listed[i]) != NO_SLOT)
			continue;
		if (t->peer_count == TOTEM_NODES_MAX && !nodes_make_room(t))
			return false;
		(void) peer_add(t, t->listed[i], true);
		if (t->state == TOTEM_OPERATIONAL)
			t->timer[TIMER_BEACON] = t->now_ns;
	}
	return true;
}

/* Gives up the removed members that did not leave in time. */
static void
nodes_expel(struct totem *t)
{
	const struct nodebits members = t->ours->set;

	if (t->state != TOTEM_OPERATIONAL)
		return;		/* the next installation arms the timer again */
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		uint64_t due_ns = t->peer[slot].removed_ns + REMOVED_WAIT_NS;

		if (!nodebits_has(&t->removed, slot) || !nodebits_has(&members, slot))
			continue;
		if (due_ns <= t->now_ns)
			member_exclude(t, slot, &(struct exclusion) { .rule = TOTEM_RULE_REMOVAL,
			    .cause = TOTEM_CAUSE_LEFT });
		else if (due_ns < t->timer[TIMER_NODES])
			t->timer[TIMER_NODES] = due_ns;
	}
}

void
nodes_timer(struct totem *t)
{
	nodes_mark(t);
	nodes_forget_removed(t);
	t->list_changed = !nodes_add(t);
	nodes_expel(t);
}

void
nodes_installed(struct totem *t)
{
	if (nodebits_empty(&t->removed) && !t->list_changed)
		return;
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		t->peer[slot].removed_ns = t->now_ns;
	t->timer[TIMER_NODES] = t->now_ns;
}

void
nodes_adopt(struct totem *t, uint32_t from)
{
	struct nodebits gone = nodebits_and(t->peer[from].row.given_up, t->removed);

	if (nodebits_empty(&gone) || !nodebits_has(&t->gather.mates, from))
		return;
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (nodebits_has(&gone, slot))
			member_exclude(t, slot, &(struct exclusion) { .rule = TOTEM_RULE_REMOVAL,
			    .cause = TOTEM_CAUSE_LEFT, .observer_id = t->peer[from].node_id });
}

bool
nodes_has_gone(const struct totem *t, uint32_t slot, uint64_t incarnation)
{
	if (t->peer[slot].is_blocked && !is_in_use(t, slot))
		return true;
	return nodebits_has(&t->removed, slot) && (incarnation != t->peer[slot].incarnation
	    || t->peer[slot].given_up != TOTEM_CAUSE_NONE);
}

/* The node will not talk to us, so we need not wait for it, and look for it less often.  A member
 * of our ring would not say this, so there it may be forged. */
void
nodes_on_unlisted(struct totem *t, uint32_t node_id)
{
	uint32_t slot = peer_slot(t, node_id);

	if (slot == SELF || slot == NO_SLOT || is_in_use(t, slot))
		return;
	totem_notify(t, TOTEM_NOTICE_REFUSED_UNLISTED, node_id, 0);
	t->peer[slot].refused = true;
	if (t->state == TOTEM_GATHER)
		gather_soon(t);
}

int
totem_reconfigure(struct totem *t, uint64_t now_ns, const struct totem_timing *timing,
    const uint32_t *peers, size_t count)
{
	const uint64_t before_ns = totem_verdict_ns(&t->timing);
	const bool patience_ends = t->timing.announced && !timing->announced;

	if (count >= TOTEM_NODES_MAX)
		return -EINVAL;
	for (size_t i = 0; i < count; i++) {
		if (peers[i] == 0 || peers[i] == t->config.node_id)
			return -EINVAL;
		for (size_t k = 0; k < i; k++)
			if (peers[k] == peers[i])
				return -EINVAL;
	}
	totem_time_peek(t, now_ns);
	t->config.timing = *timing;
	totem_timing_fill(&t->config.timing, peers == nullptr ? t->peer_count : count + 1);
	pace_apply(t);
	/* The leases must be as long as the new time at once, or an outage would end them. */
	for (uint32_t slot = 1; slot < t->peer_count && totem_verdict_ns(&t->timing) > before_ns;
	    slot++)
		lease_begin(t, slot);
	/* The shorter time must not count a silence that was announced. */
	for (uint32_t slot = 1; slot < t->peer_count && patience_ends; slot++) {
		detector_begin(t, slot);
		t->peer[slot].paths.answers.cost_ns = 0;
		stall_restart(t);
	}
	if (peers == nullptr || (!t->list_changed && count == t->listed_count
	    && memcmp(t->listed, peers, count * sizeof peers[0]) == 0))
		return 0;
	memcpy(t->listed, peers, count * sizeof peers[0]);
	t->listed_count = count;
	t->list_changed = true;
	if (t->state == TOTEM_IDLE)
		nodes_timer(t);
	else
		t->timer[TIMER_NODES] = t->now_ns;
	return 0;
}

void
totem_learning_set(struct totem *t, uint64_t now_ns, bool learns)
{
	if (learns == t->config.learn_peers)
		return;
	totem_time_peek(t, now_ns);
	t->config.learn_peers = learns;
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		struct peer *peer = &t->peer[slot];
		const bool is_learned = !peer->configured && !nodebits_has(&t->removed, slot);

		cs_assert(!peer->is_blocked || learns);
		if (peer->is_blocked) {
			peer->is_blocked = false;
			nodebits_remove(&t->removed, slot);
		} else if (is_learned && !learns) {
			peer->is_blocked = true;
			peer->removed_ns = t->now_ns;
			nodebits_add(&t->removed, slot);
		}
	}
	t->timer[TIMER_NODES] = t->now_ns;
	if (t->state == TOTEM_OPERATIONAL)
		t->timer[TIMER_BEACON] = t->now_ns;
}

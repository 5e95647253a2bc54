/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Asserts the invariants of state.h after every input, in release builds too.  They concern only
 * this node's state.  What a peer sends is checked when it arrives.
 */
#include "exec/totem/internal.h"

static void
check_store(const struct store *store)
{
	cs_assert(seq_le(store->base, store->aru));			/* I1 */
	cs_assert(seq_le(store->aru, store->high));
	cs_assert(store->high - store->base <= store->limit);
}

static void
check_ring(const struct totem *t, const struct ring *ring)
{
	cs_assert(nodebits_has(&ring->set, SELF));			/* I3 */
	cs_assert(ring->my_index < ring->member_count);
	cs_assert(ring->member[ring->my_index].node_id == t->config.node_id);
	cs_assert(ring->to_count + 1 == ring->member_count);
	cs_assert(nodebits_count(&ring->set) == ring->member_count);
	cs_assert(ring->id.rep == ring->member[0].node_id);
	cs_assert(ring->id.seq <= t->ring_seq_reserved);		/* I2 */
	cs_assert(ring->id.seq <= t->ring_seq_max);
}

void
totem_check(const struct totem *t)
{
	const struct ring *current = t->current;

	cs_assert(t->state < TOTEM_STATE_COUNT);
	cs_assert(t->out_head + t->out_count <= TOTEM_OUTPUT_MAX);
	cs_assert(t->pool.free_count <= t->pool.frame_count);
	cs_assert(t->missed_version == 0				/* I7 */
	    || t->missed_version > t->peer[SELF].version);
	if (t->state == TOTEM_IDLE)
		return;
	check_store(&t->ours->store);
	check_store(&t->forming->store);
	if (!wire_ring_id_none(&t->ours->id))
		check_ring(t, t->ours);
	if (t->state == TOTEM_COMMIT || t->state == TOTEM_RECOVERY) {
		check_ring(t, t->forming);
		cs_assert(t->forming->id.seq > t->ours->id.seq);
	}
	cs_assert(seq_le(current->store.base, current->safe));		/* I4 */
	cs_assert(seq_lt(current->store.base, current->read_seq)
	    || current->store.base == current->store.aru);
	cs_assert(t->recovery.phase == INSTALL_NONE			/* I5 */
	    || t->state == TOTEM_OPERATIONAL);
	cs_assert(seq_le(current->safe, current->line));
	cs_assert(seq_le(current->line, current->store.aru));
	cs_assert(t->state != TOTEM_OPERATIONAL || t->bypass.vote.promised == 0	/* B2 */
	    || !(t->token_pending || t->order.holding));
	cs_assert(!t->bypass.consents || t->bypass.own.care != CARE_OFF);	/* B10 */
	cs_assert(totem_is_running(t) || !t->token_pending);
	cs_assert(t->state != TOTEM_GATHER || t->timer[TIMER_JOIN] != UINT64_MAX);
	cs_assert(!nodebits_has(&t->ours->obliged, SELF) || !wire_ring_id_none(&t->ours->id));
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Finds the nodes of an everyday history that may be on probation.  That follows from the faults
 * and from the configurations: a ring has twice gone on without a node that it did not reach, and
 * the node has not been reachable for 20 s since.
 */
#include "test/sim/quorum/everyday.h"

static void
record_look(const struct sim *sim, struct day_flaps *f, bool is_reached, bool is_left_out)
{
	if (!is_reached) {
		f->has_broken |= f->was_reached;
		f->broken_ns = sim->now_ns;
	}
	f->was_reached = is_reached;
	if (f->has_broken && is_left_out) {
		f->has_broken = false;
		f->count++;
	}
}

/* Returns the hosts that were missing from any ring of the keeper since the last look. */
static uint32_t
left_out_find(struct sim *sim, uint32_t keeper)
{
	const struct history *h = &sim->history;
	size_t *at = &day_of(sim)->node[keeper].flaps_periods;
	const struct proc *p;
	uint32_t left_out = 0;

	if (sim->host[keeper].totem == nullptr) {
		*at = 0;
		return 0;
	}
	for (p = &h->proc[sim->host[keeper].proc]; *at < p->period_count; ++*at) {
		const struct ring *ring = &h->ring[p->period[*at].ring];
		uint32_t members = 0;

		for (size_t i = 0; i < ring->member_count; i++)
			members |= 1u << h->proc[ring->member[i]].host;
		left_out |= ~members;
	}
	return left_out;
}

uint32_t
flapping_look(struct sim *sim, uint32_t keeper, uint32_t reach)
{
	struct day *day = day_of(sim);
	struct day_node *node = &day->node[keeper];
	const uint32_t left_out = left_out_find(sim, keeper);
	const bool is_pair = day->two_node || (day->has_blocks && sim->node_count == 2);
	const bool may_keep_out = node->seen.quorate && !is_pair;
	uint32_t hosts = 0;

	EACH_HOST(k, day->all) {
		struct day_flaps *f = &node->flaps[k];
		const bool is_outside = (node->seen.members >> k & 1) == 0;

		if (sim->host[keeper].totem == nullptr || sim->host[k].totem == nullptr)
			*f = (struct day_flaps) { .count = 0 };
		record_look(sim, f, (reach >> k & 1) != 0,
		    /* is_left_out= */ (left_out >> k & 1) != 0 || (is_outside && f->count > 0));
		if (is_outside && f->count >= 2 && sim->now_ns < f->broken_ns + PROBATION_NS)
			hosts |= 1u << k;
	}
	return may_keep_out ? hosts & reach : 0;
}

/* The keeper has lost quorum with this ring. */
void
flapping_ring_denied(struct sim *sim, uint32_t keeper, uint32_t members)
{
	const struct day *day = day_of(sim);
	uint32_t waiting = 0;

	EACH_HOST(k, day->all & ~members) {
		const struct day_flaps *f = &day->node[keeper].flaps[k];
		const uint64_t up_ns = sim->now_ns - f->broken_ns;

		if (f->count >= 2 && up_ns > DAY_REPAIR_NS && up_ns < PROBATION_NS)
			waiting |= 1u << k;
	}
	if (waiting != 0 && day_holds(day, members | waiting, /* device= */ false))
		judge_fail(sim, C17_PROGRESS, "node %u loses quorum, and keeps the hosts %x out",
		    keeper + 1, waiting);
}

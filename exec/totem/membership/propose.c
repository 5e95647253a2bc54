/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Chooses the members that a gathering node proposes for the next ring.  They all hear each other,
 * and the best connected nodes are taken first.  PROTOCOL.md section 6 explains why all members of
 * such a set propose the same set.
 */
#include "exec/totem/internal.h"

/* Takes the candidates in the given order.  Each one must hear all those that were taken before it,
 * and they must hear it. */
static struct nodebits
clique(struct totem *t, const uint32_t *order, size_t count, bool self_first)
{
	struct nodebits set = { { 0, 0 } }, fits = ALL_SLOTS;

	if (self_first)
		nodebits_add(&set, SELF);
	for (size_t i = 0; i < count; i++) {
		struct nodebits mutual = t->peer[order[i]].row.mutual, others = set;

		if (order[i] == SELF) {		/* all candidates and this node hear each other */
			nodebits_add(&set, SELF);
			continue;
		}
		nodebits_remove(&others, SELF);
		if (!nodebits_has(&fits, order[i]) || !nodebits_within(&others, &mutual))
			continue;
		nodebits_add(&set, order[i]);
		nodebits_add(&mutual, SELF);
		fits = nodebits_and(fits, mutual);
	}
	return set;
}

/* Returns the set that this node proposes from what it knows now. */
struct nodebits
propose_set(struct totem *t)
{
	uint32_t order[TOTEM_NODES_MAX], degree[TOTEM_NODES_MAX] = {};
	struct nodebits set;
	size_t count = 0;

	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		degree[SELF] += peer_mutual(t, slot);
		degree[slot] = t->peer[slot].row.mutual_count;
	}
	for (size_t i = 0; i < t->peer_count; i++) {
		const uint32_t slot = t->sorted[i];
		size_t at = count;

		if (slot != SELF && !gather_joined(t, slot))
			continue;
		/* The best connected come first; equals keep the order of their node ids. */
		while (at > 0 && degree[order[at - 1]] < degree[slot]) {
			order[at] = order[at - 1];
			at--;
		}
		order[at] = slot;
		count++;
	}
	set = clique(t, order, count, false);
	if (!nodebits_has(&set, SELF))
		set = clique(t, order, count, true);
	return set;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Sets of voters, and which of their subsets are a majority or a quorum.
 */
#include "lib/replica/core/parts.h"

#define NODE_WEIGHT	720720u		/* divisible by each number up to 16 */

struct voter *
voters_find(struct voters *voters, uint64_t id)
{
	for (uint32_t i = 0; i < voters->count; i++)
		if (voters->voter[i].id == id)
			return &voters->voter[i];
	return nullptr;
}

uint32_t
voters_weight_of(const struct voters *voters, uint64_t id)
{
	for (uint32_t i = 0; i < voters->count; i++)
		if (voters->voter[i].id == id)
			return voter_weight(voters, &voters->voter[i]);
	return 0;
}

uint32_t
voters_total(const struct voters *voters)
{
	return voters->weighted_nodes != 0 ? voters->weighted_nodes * NODE_WEIGHT : voters->count;
}

bool
voters_are_quorum(const struct voters *voters, uint32_t weight, bool wins_tie)
{
	return 2 * weight > voters_total(voters)
	    || (wins_tie && voters->count > voters->size && 2 * weight == voters_total(voters));
}

/* Weighted voters leave no slot vacant. */
bool
voters_are_majority(const struct voters *voters, uint32_t weight)
{
	return 2 * weight > most(voters->size, voters_total(voters));
}

static uint64_t
voters_reached(const struct voters *voters, enum seen what)
{
	uint64_t reached = 0;

	for (uint32_t i = 0; i < voters->count; i++) {
		const uint64_t value = voters->voter[i].seen[what];
		uint32_t weight = 0;

		if (value <= reached)
			continue;
		for (uint32_t k = 0; k < voters->count; k++)
			if (voters->voter[k].seen[what] >= value)
				weight += voter_weight(voters, &voters->voter[k]);
		if (voters_are_majority(voters, weight))
			reached = value;
	}
	return reached;
}

uint64_t
electorate_reached(const struct electorate *electorate, enum seen what)
{
	const uint64_t reached = voters_reached(&electorate->set[NEW], what);

	if (electorate->set[OLD].count == 0)
		return reached;
	return least(reached, voters_reached(&electorate->set[OLD], what));
}

void
electorate_note(struct electorate *electorate, uint64_t id, enum seen what, uint64_t value)
{
	for (int set = NEW; set <= OLD; set++) {
		struct voter *voter = voters_find(&electorate->set[set], id);

		if (voter != nullptr)
			voter->seen[what] = most(voter->seen[what], value);
	}
}

void
voters_add(struct voters *voters, uint64_t id, uint64_t nodeid, uint64_t traits)
{
	if (voters_find(voters, id) != nullptr)
		return;
	assert(voters->count < REPLICA_COUNT_MAX);
	voters->voter[voters->count++] =
	    (struct voter) { .id = id, .nodeid = nodeid, .traits = traits };
}

void
voters_copy(struct voters *to, const struct voters *from)
{
	to->size = from->size;
	to->count = to->weighted_nodes = 0;
	for (uint32_t i = 0; i < from->count; i++)
		voters_add(to, from->voter[i].id, from->voter[i].nodeid, from->voter[i].traits);
	if (from->weighted_nodes != 0)
		voters_weigh(to);
}

void
electorate_copy(struct electorate *to, const struct electorate *from)
{
	voters_copy(&to->set[NEW], &from->set[NEW]);
	voters_copy(&to->set[OLD], &from->set[OLD]);
	to->founding = from->founding;
	to->durable_from = from->durable_from;
}

bool
voters_all_have(const struct voters *voters, uint64_t trait)
{
	for (uint32_t i = 0; i < voters->count; i++)
		if ((voters->voter[i].traits & trait) == 0)
			return false;
	return true;
}

/* --- counting by nodes --------------------------------------------------------------------- */

/* How many of the first `end` voters are on this node. */
static uint32_t
voters_on_node(const struct voters *voters, uint64_t nodeid, uint32_t end)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < end; i++)
		count += voters->voter[i].nodeid == nodeid;
	return count;
}

bool
voters_have_node(const struct voters *voters, uint64_t nodeid)
{
	return voters_on_node(voters, nodeid, voters->count) > 0;
}

uint32_t
voters_node_count(const struct voters *voters)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < voters->count; i++)
		count += voters_on_node(voters, voters->voter[i].nodeid, i) == 0;
	return count;
}

/* The first voter of a node gets the remainder of the division. */
void
voters_weigh(struct voters *voters)
{
	uint32_t total = 0;

	voters->weighted_nodes = voters_node_count(voters);
	for (uint32_t i = 0; i < voters->count; i++) {
		struct voter *voter = &voters->voter[i];
		const uint32_t count = voters_on_node(voters, voter->nodeid, voters->count);

		assert(count > 0);
		voter->weight = NODE_WEIGHT / count;
		if (voters_on_node(voters, voter->nodeid, i) == 0)
			voter->weight += NODE_WEIGHT % count;
		total += voter->weight;
	}
	assert(total == voters_total(voters));
}

bool
voters_count_by_nodes(const struct voters *voters)
{
	if (voters->weighted_nodes != 0)
		return true;
	return voters->count > 0 && voters_all_have(voters, TRAIT_BY_NODES)
	    && voters_node_count(voters) == most(voters->size, voters->count);
}

bool
voters_win_tie(const struct voters *voters, const bool is_in[])
{
	struct voters nodes;

	if (!is_in[0] || voters->weighted_nodes == 0)
		return is_in[0];
	nodes.count = 0;
	for (uint32_t i = 0; i < voters->count; i++)
		if (is_in[i])
			voters_add(&nodes, voters->voter[i].nodeid, 0, 0);
	return 2 * nodes.count > voters->weighted_nodes;
}

void
voters_mask(struct voters *voters, bool masks)
{
	const bool is_masked = voters->count > 0 && (voters->voter[0].nodeid & VOTER_MASKED) != 0;

	if (masks ? voters->weighted_nodes == 0 : !is_masked)
		return;
	for (uint32_t i = 0; i < voters->count; i++) {
		voters->voter[i].id = ~voters->voter[i].id;
		voters->voter[i].nodeid ^= VOTER_MASKED;
	}
	voters->weighted_nodes = 0;
	if (!masks)
		voters_weigh(voters);
}

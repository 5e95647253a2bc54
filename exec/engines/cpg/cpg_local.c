/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The tables of local processes, their limits and their lanes.  There may be tens of thousands,
 * and all may come or go at once, so nothing here goes through all.
 */
#include <stdlib.h>

#include "exec/engines/cpg/cpg_engine.h"

#define LARGE_MEMBERS	64u	/* a change weighs 1 + (members / this) squared */
#define LANE_WEIGHT	128u	/* about 6 MB of events */

static size_t
name_bucket(uint32_t pid, const struct cpg_group_name *name)
{
	return (cpg_name_hash(name) + pid) % CPG_LOCAL_BUCKETS;
}

struct cpg_local *
cpg_local_find(const struct cpg_engine *engine, uint32_t id)
{
	struct cpg_local *local;

	LIST_FOREACH(local, &engine->by_id[id % CPG_LOCAL_BUCKETS], same_id)
		if (local->id == id)
			break;
	return local;
}

struct cpg_local *
cpg_local_find_named(const struct cpg_engine *engine, uint32_t pid,
    const struct cpg_group_name *name)
{
	struct cpg_local *local;

	LIST_FOREACH(local, &engine->by_name[name_bucket(pid, name)], same_name)
		if (local->pid == pid && cpg_name_compare(&local->name, name) == 0)
			break;
	return local;
}

static bool
group_is_full(const struct cpg_engine *engine, const struct cpg_group_name *name)
{
	const struct cpg_group *group = cpg_state_group(engine->state, name);
	const uint32_t here = engine->ops->node_id(engine->host);
	size_t count = 0;

	for (size_t i = 0; group != nullptr && i < group->member_count; i++)
		count += group->members[i].node_id == here;
	return count >= CPG_GROUP_LOCALS_MAX;
}

bool
cpg_local_fits(const struct cpg_engine *engine, const struct cpg_group_name *name)
{
	/* With fewer processes no group is full, which saves the search. */
	if (engine->local_count < CPG_GROUP_LOCALS_MAX)
		return true;
	return engine->local_count < CPG_PROCESSES_MAX && !group_is_full(engine, name);
}

void
cpg_local_add(struct cpg_engine *engine, struct cpg_local *local)
{
	LIST_INSERT_HEAD(&engine->by_id[local->id % CPG_LOCAL_BUCKETS], local, same_id);
	LIST_INSERT_HEAD(&engine->by_name[name_bucket(local->pid, &local->name)], local, same_name);
	engine->local_count++;
}

void
cpg_local_free(struct cpg_engine *engine, struct cpg_local *local)
{
	LIST_REMOVE(local, same_id);
	LIST_REMOVE(local, same_name);
	cs_assert(engine->local_count > 0);
	engine->local_count--;
	if (local->depart_unsent)
		TAILQ_REMOVE(&local->lane->departures, local, lane_link);
	cpg_lane_release(engine, local);
	free(local);
}

/* --- lanes ---------------------------------------------------------------------------------- */

static size_t
change_weight(const struct cpg_engine *engine, const struct cpg_group_name *name)
{
	const struct cpg_group *group = cpg_state_group(engine->state, name);
	const uint64_t count = group == nullptr ? 0 : group->member_count;
	const uint64_t weight = 1 + count * count / LARGE_MEMBERS / LARGE_MEMBERS;

	return weight < LANE_WEIGHT ? (size_t) weight : LANE_WEIGHT;
}

struct cpg_lane *
cpg_lane_of(struct cpg_engine *engine, const struct cpg_group_name *name)
{
	return &engine->lanes[change_weight(engine, name) > 1 ? CPG_LANE_LARGE : CPG_LANE_SMALL];
}

bool
cpg_lane_is_full(const struct cpg_lane *lane)
{
	return lane->weight >= LANE_WEIGHT;
}

void
cpg_lane_charge(struct cpg_engine *engine, struct cpg_local *local)
{
	struct cpg_lane *lane = cpg_lane_of(engine, &local->name);
	const size_t weight = change_weight(engine, &local->name);

	lane->weight += weight;
	local->weight[lane - engine->lanes] += weight;
}

void
cpg_lane_release(struct cpg_engine *engine, struct cpg_local *local)
{
	for (size_t i = 0; i < CPG_LANES; i++) {
		engine->lanes[i].weight -= local->weight[i];
		local->weight[i] = 0;
	}
}

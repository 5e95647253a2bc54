/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The group of Proxmox's file system.  The daemon learns here on which nodes it has members.
 *
 * pmxcfs queues writes while it receives the data of another member.  When it is told that it is
 * alone, it applies them to its old data, unless it has already read of a loss of quorum on another
 * connection.  But members leave at the transitional configuration, before quorum is decided, and a
 * pmxcfs may leave while its node votes on.  So that change is deferred until the node has quorum
 * in a ring of its own.  If a member joins first, pmxcfs gets both in one change, and applies the
 * writes after it has exchanged data with that member.  A pmxcfs that is up to date writes on.
 */
#include <stdlib.h>
#include <string.h>

#include <corosync/util/units.h>
#include "exec/base/pmxcfs.h"
#include "exec/engines/cpg/cpg_engine.h"

#define GROUP	"pve_dcdb_v1"	/* pmxcfs counts the NUL in the length of this name */

/* A queued write blocks its directory, so the deferral has a limit. */
constexpr uint64_t DEFERRAL_NS = 10 * SEC_NS;

bool
cpg_pmxcfs_owns(const struct cpg_engine *engine, const struct cpg_group *group)
{
	struct cs_value value;

	return group->name.len == sizeof GROUP
	    && memcmp(group->name.value, GROUP, sizeof GROUP) == 0
	    && engine->ops->store(engine->host)->get(engine->host, PMXCFS_KEY_JOINED, &value) == 0;
}

static bool
has_local_member(const struct cpg_engine *engine, const struct cpg_group *group)
{
	const uint32_t node_id = engine->ops->node_id(engine->host);

	for (size_t i = 0; i < group->member_count; i++)
		if (group->members[i].node_id == node_id)
			return true;
	return false;
}

/* The members ascend by node id. */
static uint8_t
nodes_count(const struct cpg_group *group)
{
	uint8_t count = 0;

	for (size_t i = 0; i < group->member_count; i++)
		if (i == 0 || group->members[i].node_id != group->members[i - 1].node_id)
			count++;
	return count;
}

static void
key_show(const struct cpg_engine *engine, const char *key, uint8_t number)
{
	const struct cs_value value = { CS_VALUE_UINT8, &number, sizeof number };

	if (engine->ops->store(engine->host)->set(engine->host, nullptr, key, &value) < 0)
		cpg_out_of_memory(engine);
}

static void
departures_add(struct cpg_engine *engine, const struct cpg_change *change)
{
	struct cpg_deferral *deferral = &engine->deferral;
	struct cpg_member *left;

	if (change->left_count == 0)
		return;
	left = reallocarray(deferral->left, deferral->left_count + change->left_count,
	    sizeof *left);
	if (left == nullptr)
		cpg_out_of_memory(engine);
	memcpy(left + deferral->left_count, change->left, change->left_count * sizeof *left);
	deferral->left = left;
	deferral->left_count += change->left_count;
}

static void
deferral_end(struct cpg_engine *engine, const struct cpg_member *joined, size_t joined_count)
{
	const struct cpg_deferral deferral = engine->deferral;

	engine->deferral = (struct cpg_deferral) {};
	cpg_event_confchg(engine, &(struct cpg_change) { .group = deferral.group,
	    .left = deferral.left, .left_count = deferral.left_count,
	    .joined = joined, .joined_count = joined_count });
	free(deferral.left);
}

static bool
is_quorate_alone(const struct cpg_engine *engine)
{
	size_t node_count;

	(void) cpg_state_nodes(engine->state, &node_count);
	return node_count == 1 && engine->ops->quorum(engine->host)->quorate;
}

/* The time runs from the first active ring.  While the ring changes, pmxcfs may still believe in
 * the quorum of the old ring, so the limit does not apply. */
void
cpg_pmxcfs_look(struct cpg_engine *engine)
{
	struct cpg_deferral *deferral = &engine->deferral;
	uint64_t now_ns;

	if (deferral->group == nullptr || !engine->ops->is_active(engine->host))
		return;
	now_ns = engine->ops->now_ns(engine->host);
	if (deferral->end_ns == 0)
		deferral->end_ns = now_ns + DEFERRAL_NS;
	if (is_quorate_alone(engine) || now_ns >= deferral->end_ns)
		deferral_end(engine, nullptr, 0);
	else
		engine->ops->timer(engine->host, deferral->end_ns);
}

static bool
leaves_local_member_alone(const struct cpg_engine *engine, const struct cpg_change *change)
{
	return change->group->member_count == 1 && has_local_member(engine, change->group)
	    && change->left_count > 0
	    && change->left[0].node_id != engine->ops->node_id(engine->host);
}

void
cpg_pmxcfs_change(struct cpg_engine *engine, const struct cpg_change *change)
{
	engine->deferral.group = change->group;
	departures_add(engine, change);
	if (leaves_local_member_alone(engine, change))
		cpg_pmxcfs_look(engine);
	else
		deferral_end(engine, change->joined, change->joined_count);
	key_show(engine, PMXCFS_KEY_JOINED, has_local_member(engine, change->group));
	key_show(engine, PMXCFS_KEY_NODES, nodes_count(change->group));
}

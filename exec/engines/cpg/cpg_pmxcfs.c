/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tells the daemon whether Proxmox's file system is a member of its group on this node.
 */
#include <string.h>

#include "exec/base/pmxcfs.h"
#include "exec/engines/cpg/cpg_engine.h"

#define GROUP	"pve_dcdb_v1"	/* pmxcfs counts the NUL in the length of this name */

static bool
has_local_member(const struct cpg_engine *engine, const struct cpg_group *group)
{
	const uint32_t node_id = engine->ops->node_id(engine->host);

	for (size_t i = 0; i < group->member_count; i++)
		if (group->members[i].node_id == node_id)
			return true;
	return false;
}

void
cpg_pmxcfs_look(const struct cpg_engine *engine, const struct cpg_group *group)
{
	const struct cs_store_ops *store;
	struct cs_value value;
	uint8_t is_joined;

	if (group->name.len > sizeof GROUP || group->name.len < strlen(GROUP)
	    || memcmp(group->name.value, GROUP, group->name.len) != 0)
		return;
	store = engine->ops->store(engine->host);
	if (store->get(engine->host, PMXCFS_KEY_JOINED, &value) < 0)
		return;
	is_joined = has_local_member(engine, group);
	value = (struct cs_value) { CS_VALUE_UINT8, &is_joined, sizeof is_joined };
	if (store->set(engine->host, nullptr, PMXCFS_KEY_JOINED, &value) < 0)
		cpg_out_of_memory(engine);
}

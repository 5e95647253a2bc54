/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * With SIM_PROXMOX=yes, the daemons wait for pmxcfs.  This file plays that program, which joins and
 * leaves its group at random times, and checks what a waiting node may do.
 */
#include <inttypes.h>

#include <corosync/cpg.h>

#include "exec/base/pmxcfs.h"
#include "exec/config/config.h"
#include "exec/services/engines_internal.h"
#include "test/sim/cpg/cpg.h"

#define ALONE_NS	(9 * SEC_NS)

/* --- the program --- */

/* One absence in eight can outlast the wait. */
static uint64_t
pause_draw_ns(struct sim *sim, bool is_member)
{
	const bool is_long = is_member || prng_below(&sim->prng, 8) == 0;

	return prng_below(&sim->prng, is_long ? 2 * PMXCFS_WAIT_NS : SEC_NS);
}

void
pmxcfs_turn(struct pmxcfs *pmxcfs, struct sim *sim)
{
	const struct cpg_name name = { .length = sizeof "pve_dcdb_v1", .value = "pve_dcdb_v1" };
	cpg_callbacks_t callbacks = {};

	if ((sim->modes & MODE_PROXMOX) == 0)
		return;
	if (pmxcfs->next_ns == 0)
		pmxcfs->next_ns = sim->now_ns + pause_draw_ns(sim, /* is_member= */ false);
	if (pmxcfs->group != 0)
		(void) cpg_dispatch(pmxcfs->group, CS_DISPATCH_ALL);
	if (sim->now_ns < pmxcfs->next_ns || cpg_of(sim)->closing)
		return;
	if (pmxcfs->group != 0)
		pmxcfs_end(pmxcfs);
	else if (cpg_initialize(&pmxcfs->group, &callbacks) != CS_OK
	    || cpg_join(pmxcfs->group, &name) != CS_OK)
		pmxcfs_end(pmxcfs);
	pmxcfs->next_ns = sim->now_ns + pause_draw_ns(sim, pmxcfs->group != 0);
}

void
pmxcfs_end(struct pmxcfs *pmxcfs)
{
	if (pmxcfs->group != 0)
		(void) cpg_finalize(pmxcfs->group);
	pmxcfs->group = 0;
}

/* --- the checks --- */

static bool
key_is_set(const struct cpg_node *node, const char *key)
{
	struct cs_value value;

	return kv_get(node->store, key, &value) == 0 && *(const uint8_t *) value.data != 0;
}

static void
watch_update(struct cpg_node *node, uint64_t now_ns)
{
	struct pmxcfs_watch *watch = &node->pmxcfs;
	const bool is_joined = key_is_set(node, PMXCFS_KEY_JOINED);

	if (watch->since_ns == 0 || is_joined != watch->is_joined) {
		watch->since_ns = now_ns;
		watch->inquorate_count = 0;
	}
	watch->is_joined = is_joined;
	watch->has_joined |= is_joined;
	watch->inquorate_count += !node->engines->quorum.quorate;
}

static void
node_fail(const struct cpg_node *node, const char *what)
{
	judge_fail(node->sim, C15_QUORUM, "node %" PRIu32 " %s", node->host->node_id, what);
}

/* The daemon acts on a loss of quorum in its next turn. */
static void
absence_check(const struct cpg_node *node)
{
	const struct pmxcfs_watch *watch = &node->pmxcfs;
	const bool is_quorate = node->engines->quorum.quorate;

	if (!watch->has_joined) {
		CHECKED("pmxcfs: a starting node stays alone and inquorate");
		if (node->member_count > 1 || is_quorate)
			node_fail(node, "has company or quorum before its pmxcfs has joined");
	} else if (watch->inquorate_count > 2 && node->member_count == 1) {
		CHECKED("pmxcfs: a node that it has left does not gain quorum");
		if (is_quorate)
			node_fail(node, "has gained quorum after its pmxcfs has left");
	}
}

void
pmxcfs_check(struct cpg_node *node)
{
	const struct pmxcfs_watch *watch = &node->pmxcfs;
	const uint64_t now_ns = host_clock(node->sim, node->host);

	if (!node->config->on_proxmox || !node->engines->was_ready)
		return;
	watch_update(node, now_ns);
	if (!watch->is_joined && now_ns < watch->since_ns + ALONE_NS)
		absence_check(node);
	if (now_ns < watch->since_ns + PMXCFS_WAIT_NS)
		return;
	if (!watch->is_joined)
		REACHED("pmxcfs: it stays away for longer than the wait");
	CHECKED("pmxcfs: the wait ends in time");
	if (key_is_set(node, PMXCFS_KEY_AWAITED))
		node_fail(node, "waits for pmxcfs for too long");
}

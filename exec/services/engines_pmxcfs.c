/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The wait for Proxmox's file system.  pmxcfs accepts writes whenever its node has quorum, however
 * few members its group has.  It reconnects only every 6 s.  If the votes of a node counted in that
 * time, a pmxcfs that has missed writes could be quorate without any that has them.  So a node does
 * not gain quorum, or give it to others, while its pmxcfs may be about to return.
 *
 * A starting node also stays out of the others' ring.  Its mere presence would end wait_for_all,
 * and would let them claim a witness.
 *
 *	ALONE	  The node forms a ring of its own, in which pmxcfs can join.
 *	MERGING	  It joins the others.  Its votes do not count while it hears a node outside its
 *		  ring, unless that ring has quorum without them.  With two_node both sides would
 *		  have quorum.  And that node may have the only copy of its last write, because
 *		  pmxcfs drops the messages that it reads after a loss of quorum.  So may a member
 *		  whose pmxcfs is not in the group, for which it waits in the same way.
 *	RUNNING	  Its votes count, unless pmxcfs has just left the group and the node lacks quorum.
 *		  pmxcfs leaves if a write is delivered after the loss of quorum.
 */
#include <syslog.h>

#include <corosync/util/units.h>
#include "exec/base/assert.h"
#include "exec/base/pmxcfs.h"
#include "exec/config/config.h"
#include "exec/os/clock.h"
#include "exec/services/engines_internal.h"

constexpr uint64_t WAIT_NS = 10 * SEC_NS;
constexpr uint64_t ALONE_NS = 9 * SEC_NS;	/* leaves time for the merge */

int
engines_pmxcfs_begin(struct engines *set)
{
	int r;

	if (!set->config.config->on_proxmox)
		return 0;
	set->pmxcfs = (struct pmxcfs_wait) { .phase = PMXCFS_ALONE, .is_awaited = true };
	totem_alone_set(set->config.totem, true);
	engines_log(set, "MAIN", LOG_NOTICE, "This node waits up to %u s for pmxcfs before it "
	    "joins the cluster.", (unsigned int) (WAIT_NS / SEC_NS));
	r = kv_set_u8(set->config.store, PMXCFS_KEY_JOINED, 0);
	if (r == 0)
		r = kv_set_u8(set->config.store, PMXCFS_KEY_NODES, 0);
	return r < 0 ? r : kv_set_u8(set->config.store, PMXCFS_KEY_AWAITED, 1);
}

static uint8_t
key_read(const struct engines *set, const char *key)
{
	struct cs_value value;

	return kv_get(set->config.store, key, &value) == 0 && value.type == CS_VALUE_UINT8
	    ? *(const uint8_t *) value.data : 0;
}

static void
timeout_log(struct engines *set)
{
	engines_log(set, "MAIN", LOG_WARNING, "pmxcfs has not joined its process group in time, so "
	    "this node continues without it.  Check 'systemctl status pve-cluster'.");
}

/* Without memory the next turn tries again. */
static void
awaited_set(struct engines *set, bool is_awaited)
{
	if (is_awaited != set->pmxcfs.is_awaited
	    && kv_set_u8(set->config.store, PMXCFS_KEY_AWAITED, is_awaited) == 0)
		set->pmxcfs.is_awaited = is_awaited;
}

static void
alone_look(struct engines *set, uint64_t now_ns)
{
	struct pmxcfs_wait *wait = &set->pmxcfs;

	cs_assert(set->regular_config.member_count <= 1);
	if (!wait->is_joined && now_ns < wait->start_ns + ALONE_NS)
		return;
	if (!wait->is_joined)
		timeout_log(set);
	wait->phase = PMXCFS_MERGING;
	totem_alone_set(set->config.totem, false);
}

/* The group has its new members only at the activation of the ring.  A node that joins a quorate
 * ring must not wait for that, because a half loses its witness beside a member without votes. */
static bool
ring_is_ready(const struct engines *set)
{
	return totem_has_quorate_member(set->config.totem)
	    || key_read(set, PMXCFS_KEY_NODES) >= set->regular_config.member_count;
}

/* This runs before the engines learn of a new ring, so the votes can count from its beginning. */
static void
merging_look(struct engines *set, uint64_t now_ns)
{
	struct pmxcfs_wait *wait = &set->pmxcfs;
	const bool is_over = now_ns >= wait->start_ns + WAIT_NS;
	const bool is_complete = !totem_hears_outsider(set->config.totem, now_ns)
	    && ring_is_ready(set);

	if (is_over || set->quorum.quorate || is_complete)
		wait->phase = PMXCFS_RUNNING;
}

/* A node that has quorum keeps it, so that a restart of pmxcfs stops no other node. */
static void
running_look(struct engines *set, uint64_t now_ns)
{
	struct pmxcfs_wait *wait = &set->pmxcfs;

	if (wait->left_ns != 0 && now_ns >= wait->left_ns + WAIT_NS) {
		wait->left_ns = 0;
		if (wait->is_awaited)
			timeout_log(set);
	}
	awaited_set(set, wait->left_ns != 0 && (wait->is_awaited || !set->quorum.quorate));
}

/* The time runs from the first ring, because no program can join a group before that. */
void
engines_pmxcfs_look(struct engines *set)
{
	struct pmxcfs_wait *wait = &set->pmxcfs;
	uint64_t now_ns;

	if (wait->phase == PMXCFS_NONE || !set->was_ready)
		return;
	now_ns = shell_now_ns();
	if (wait->start_ns == 0)
		wait->start_ns = now_ns;
	if ((key_read(set, PMXCFS_KEY_JOINED) != 0) != wait->is_joined) {
		wait->is_joined = !wait->is_joined;
		wait->left_ns = wait->is_joined ? 0 : now_ns;
	}
	if (wait->phase == PMXCFS_ALONE)
		alone_look(set, now_ns);
	if (wait->phase == PMXCFS_MERGING)
		merging_look(set, now_ns);
	if (wait->phase == PMXCFS_RUNNING)
		running_look(set, now_ns);
}

uint64_t
engines_pmxcfs_deadline(const struct engines *set)
{
	const struct pmxcfs_wait *wait = &set->pmxcfs;

	if (wait->start_ns == 0)
		return UINT64_MAX;
	if (wait->phase == PMXCFS_RUNNING)
		return wait->left_ns != 0 ? wait->left_ns + WAIT_NS : UINT64_MAX;
	return wait->start_ns + (wait->phase == PMXCFS_ALONE ? ALONE_NS : WAIT_NS);
}

bool
engines_pmxcfs_delays_start(const struct engines *set)
{
	return set->pmxcfs.phase == PMXCFS_ALONE || set->pmxcfs.phase == PMXCFS_MERGING;
}

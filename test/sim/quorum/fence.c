/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * With SIM_SBD=yes and SIM_QUORUM=only, the daemons see diskless sbd and Pacemaker.  A node that
 * may be the target of a fence must end before it shares a ring with the node that ordered it.  No
 * node may end unless others have had quorum without it.
 */
#include <inttypes.h>
#include <setjmp.h>
#include <stdlib.h>

#include "exec/base/assert.h"
#include "exec/services/engines_internal.h"
#include "exec/store/store.h"
#include "test/sim/quorum/everyday.h"
#include "test/sim/mixed/mixed.h"
#include "test/support/tally.h"

static jmp_buf engines_call;

static bool
is_wished(void)
{
	static int known = -1;

	if (known < 0)
		known = getenv("SIM_SBD") != nullptr && quorum_alone() && !quorum_everyday();
	return known != 0;
}

/* In a quarter of the seeds, half of the daemons lack the program. */
static bool
runs(const struct cpg_node *node, uint64_t program)
{
	const uint64_t mix = trace_mix(node->sim->options.seed, program);

	return mix % 4 != 0 || trace_mix(mix, node->sim->now_ns + node->host->index) % 2 == 0;
}

void
fence_start(struct cpg_node *node)
{
	node->fence = (struct fence_watch) {};
	/* An order ends with the daemon of the node that gave it. */
	for (uint32_t i = 0; is_wished() && i < node->sim->node_count; i++)
		cpg_node_of(node->sim, i)->fence.fencers &= ~(1u << node->host->index);
	if (!is_wished() || mixed_is_released(node->host->totem))
		return;
	node->fence.has_pacemaker = runs(node, 1);
	node->fence.has_sbd = runs(node, 2);
	if (node->fence.has_pacemaker)
		cs_assert(kv_set_u32(node->store, "runtime.connections.pacemakerd:1", 1) == 0);
	if (node->fence.has_sbd)
		cs_assert(kv_set_u32(node->store, CS_KEY_PATIENCE_WATCHDOG, UINT32_MAX) == 0);
}

static bool
is_sure(const struct cpg_node *node)
{
	const struct cs_quorum *quorum = &node->engines->quorum;

	return quorum->quorate && quorum->until_ns > host_clock(node->sim, node->host);
}

static bool
is_at_risk(const struct cpg_node *node)
{
	return node->fence.has_pacemaker && node->fence.has_sbd && node->fence.served_seq != 0;
}

static bool
has_silent_member(const struct cpg_node *node)
{
	for (uint32_t i = 0; i < node->sim->node_count; i++)
		if ((node->members >> i & 1) != 0
		    && !cpg_node_of(node->sim, i)->fence.has_pacemaker)
			return true;
	return false;
}

static bool
has_cause(const struct cpg_node *node)
{
	if (node->fence.was_passed)
		return true;
	if (has_silent_member(node))
		return EXCUSED("sbd: a member does not say when it last had quorum");
	return quorum_has_device(node->sim) && EXCUSED("sbd: a device leaves the order open");
}

void
fence_fail(void *argument, const char *engine, const char *why)
{
	struct cpg_node *node = argument;
	struct sim *sim = node->sim;

	CHECKED("sbd: a daemon ends only if it may be fenced");
	if (!is_at_risk(node) || is_sure(node) || !has_cause(node))
		judge_fail(sim, C15_QUORUM, "node %" PRIu32 " ends without cause: %s: %s",
		    node->host->node_id, engine, why);
	node->fence.has_ended = true;
	heap_push(&sim->heap, (struct happening) { .at_ns = sim->now_ns, .kind = HAPPEN_RESET,
	    .host = node->host->index });
	longjmp(engines_call, 1);
}

void
fence_reset(struct sim *sim, const struct happening *happening)
{
	struct cpg_node *node = cpg_node_of(sim, happening->host);

	if (node->engines == nullptr || !node->fence.has_ended)
		return;
	host_last_words(sim, node->host);
	host_kill(sim, node->host);
	host_start(sim, node->host, HOST_INTACT);
}

bool
fence_deliver(struct cpg_node *node, struct totem_output *output)
{
	if (node->fence.has_ended)
		return false;
	if (setjmp(engines_call) != 0)
		return false;
	engines_deliver(node->engines, output);
	return true;
}

bool
fence_turn(struct cpg_node *node, bool *ret_input)
{
	if (node->fence.has_ended)
		return false;
	if (setjmp(engines_call) != 0)
		return false;
	*ret_input = engines_turn(node->engines, host_clock(node->sim, node->host));
	return true;
}

static void
meeting_check(struct cpg_node *node)
{
	for (uint32_t i = 0; i < node->sim->node_count; i++) {
		const struct cpg_node *member = cpg_node_of(node->sim, i);

		if (((node->members & node->fence.fencers) >> i & 1) == 0)
			continue;
		CHECKED("sbd: a node does not rejoin one that may be fencing it");
		if (is_at_risk(node) && member->engines != nullptr && !excuse_applies(node, member))
			judge_fail(node->sim, C15_QUORUM, "node %" PRIu32 " rejoins node %" PRIu32
			    ", which may be fencing it", node->host->node_id,
			    member->host->node_id);
	}
	node->fence.fencers &= ~node->members;
}

static void
absent_pass(const struct cpg_node *node)
{
	for (uint32_t i = 0; i < node->sim->node_count; i++) {
		struct fence_watch *absent = &cpg_node_of(node->sim, i)->fence;

		if ((node->members >> i & 1) != 0)
			continue;
		absent->was_passed = true;
		absent->fencers |= (uint32_t) node->fence.has_pacemaker << node->host->index;
	}
}

void
fence_check(struct cpg_node *node)
{
	struct fence_watch *watch = &node->fence;

	if (!is_wished())
		return;
	if (engines_active(node->engines) && watch->active_seq != node->ring.seq) {
		watch->active_seq = node->ring.seq;
		meeting_check(node);
	}
	if (engines_active(node->engines) && node->engines->quorum.quorate
	    && watch->served_seq != node->ring.seq) {
		watch->served_seq = node->ring.seq;
		watch->was_passed = false;
		absent_pass(node);
	}
	/* A quorate ring always merges. */
	if (is_sure(node))
		watch->fencers = 0;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Votequorum in the simulated cluster.  One seed in three has it, with settings that promise that
 * two partitions never have quorum at once.
 *
 * In seeds about quorum alone, two sides must not answer "quorate" at any moment.  The other seeds
 * have clocks that jump and forged frames, which leases do not survive.  There a ring counts when
 * all its members are in it.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "exec/services/engines_internal.h"
#include "exec/store/store.h"
#include "test/sim/quorum/everyday.h"
#include "test/support/tally.h"

static uint64_t
choice(const struct sim *sim, uint64_t what, uint64_t limit)
{
	return trace_mix(trace_mix(77, sim->options.seed), what) % limit;
}

/* SIM_QUORUM=yes: all seeds have it.  SIM_QUORUM=only: also, and quorum_alone() is true. */
bool
quorum_choose(const struct sim *sim)
{
	return choice(sim, 0, 3) == 0 || getenv("SIM_QUORUM") != nullptr;
}

/* The environment is searched only once, because each turn of a daemon asks. */
static bool
is_wished(const char *mode, int *known)
{
	if (*known < 0) {
		const char *wish = getenv("SIM_QUORUM");

		*known = wish != nullptr && strcmp(wish, mode) == 0;
	}
	return *known != 0;
}

bool
quorum_everyday(void)
{
	static int known = -1;

	return is_wished("progress", &known);
}

bool
quorum_alone(void)
{
	static int known = -1;

	return is_wished("only", &known) || quorum_everyday();
}

/* Two nodes that both have quorum alone promise nothing after they have met. */
static bool
has_two_node(const struct sim *sim)
{
	if (day_of(sim) != nullptr)
		return day_of(sim)->two_node;
	return quorum_alone() && !blocks_are_wished() && sim->node_count == 2
	    && choice(sim, 8, 2) == 0;
}

bool
quorum_has_device(const struct sim *sim)
{
	return quorum_alone() && !quorum_everyday() && !has_two_node(sim) && !blocks_are_wished()
	    && choice(sim, 9, 4) == 0;
}

bool
quorum_master_wins(const struct sim *sim)
{
	return quorum_has_device(sim) && choice(sim, 10, 3) == 0;
}

bool
quorum_waits_for_all(const struct sim *sim)
{
	return !has_two_node(sim) && choice(sim, 5, blocks_are_wished() ? 8 : 2) == 1;
}

bool
quorum_has_files(const struct sim *sim)
{
	return quorum_alone() && !has_two_node(sim) && (sim->options.plan != nullptr
	    ? sim->options.plan->world.files != 0 : choice(sim, 13, 2) == 0);
}

/* No file shows such a change, so a node that loses its disk cannot know that it has forgotten
 * one. */
bool
quorum_may_change(const struct sim *sim)
{
	return quorum_alone() && !has_two_node(sim) && !cpg_of(sim)->files.loses_disks;
}

void
quorum_faults(struct sim *sim)
{
	static const uint64_t weights[FAULT_COUNT] = {
		[FAULT_PARTITION] = 12, [FAULT_CRASH] = 4, [FAULT_CRASH_HOST] = 2,
		[FAULT_POWER] = 1, [FAULT_LEAVE] = 3, [FAULT_CUT_ONE_WAY] = 1, [FAULT_CUT_PAIR] = 2,
		[FAULT_ISOLATE] = 2, [FAULT_PAUSE] = 2, [FAULT_RECONFIGURE] = 1,
		[FAULT_LOSS] = 1, [FAULT_LATE] = 1, [FAULT_TYPE] = 1, [FAULT_REPLAY] = 1,
	};

	for (int kind = 0; kind < FAULT_COUNT; kind++)
		sim->fault_weight[kind] = weights[kind];
	sim->steady_clocks = true;
	sim->stops_islands = quorum_has_device(sim);
	sim->fault_gap_ns = dice_scaled(&sim->chance, 100 * MS_NS,
	    (blocks_are_wished() ? 3 : 1) * SEC_NS);
}

/* A choice that changes with the settings of a file. */
static uint64_t
setting(const struct sim *sim, const struct file *file, uint64_t what, uint64_t limit)
{
	return choice(sim, 1000 * file->settings + what, limit);
}

static bool
has_witness(const struct sim *sim, const struct file *file)
{
	return blocks_are_wished() && __builtin_popcount(file->nodes << (32 - sim->node_count)) % 2
	    == 0 && (file->settings == 0 || setting(sim, file, 20, 3) != 0);
}

bool
quorum_may_force(const struct sim *sim)
{
	return blocks_are_wished() && choice(sim, 21, 4) == 0;
}

/* last_man_standing, two_node and a witness need equal votes. */
static bool
votes_are_equal(const struct sim *sim, const struct file *file)
{
	return setting(sim, file, 1, 3) != 0 || has_two_node(sim) || has_witness(sim, file);
}

/* Returns 0 if the nodes have no devices. */
static uint32_t
device_votes(const struct sim *sim)
{
	return quorum_has_device(sim) ? 1 + (uint32_t) choice(sim, 11, sim->node_count - 1) : 0;
}

/* Writes the node list.  Some clusters have none, but only the number of votes.  The first node
 * always has a vote, because a cluster without votes never has quorum. */
static void
nodes_configure(const struct sim *sim, const struct file *file, struct kv *store)
{
	uint32_t count = 0;
	char key[64];

	if (votes_are_equal(sim, file) && choice(sim, 7, 4) == 0 && !quorum_has_files(sim)
	    && !blocks_are_wished()) {
		(void) kv_set_u32(store, "quorum.expected_votes",
		    sim->node_count + device_votes(sim));
		return;
	}
	for (uint32_t i = 0; i < sim->node_count; i++) {
		const uint32_t votes = (uint32_t) setting(sim, file, 100 + i, 4);

		if ((file->nodes >> i % 32 & 1) == 0)
			continue;
		(void) snprintf(key, sizeof key, "nodelist.node.%" PRIu32 ".nodeid", count);
		(void) kv_set_u32(store, key, sim->host[i].node_id);
		(void) snprintf(key, sizeof key, "nodelist.node.%" PRIu32 ".quorum_votes", count++);
		if (!votes_are_equal(sim, file))
			(void) kv_set_u32(store, key, count == 1 && votes == 0 ? 1 : votes);
	}
}

static void
device_configure(const struct sim *sim, struct kv *store)
{
	(void) kv_set_text(store, "quorum.device.model", "net");
	(void) kv_set_u32(store, "quorum.device.votes", device_votes(sim));
	(void) kv_set_u32(store, "quorum.device.timeout", DEVICE_TIMEOUT_MS);
	(void) kv_set_u32(store, "quorum.device.sync_timeout", (uint32_t) choice(sim, 12, 2000));
}

/* These exclude a device and two_node. */
static void
changes_configure(const struct sim *sim, const struct file *file, struct kv *store)
{
	char list[64];
	const char *const ties[] = { "lowest", "highest", list };

	if (votes_are_equal(sim, file) && setting(sim, file, 14, 2) == 0) {
		(void) kv_set_u8(store, "quorum.last_man_standing", 1);
		(void) kv_set_u32(store, "quorum.last_man_standing_window",
		    (uint32_t) choice(sim, 2, 2000));
	}
	if (setting(sim, file, 3, 2) != 0) {
		(void) snprintf(list, sizeof list, "%" PRIu32 " %" PRIu32, sim->host[1].node_id,
		    sim->host[0].node_id);
		(void) kv_set_u8(store, "quorum.auto_tie_breaker", 1);
		(void) kv_set_text(store, "quorum.auto_tie_breaker_node",
		    ties[setting(sim, file, 4, 3)]);
	}
	if (setting(sim, file, 6, 4) == 0)
		(void) kv_set_u8(store, "quorum.allow_downscale", 1);
}

/* Tools add the other two keys by themselves. */
static void
witness_configure(const struct sim *sim, const struct file *file, struct kv *store)
{
	blocks_configure(sim, file->nodes, file->settings, store);
	if (choice(sim, 22, 3) != 0)
		(void) kv_set_u8(store, choice(sim, 22, 3) == 1 ? "quorum.two_node"
		    : "quorum.auto_tie_breaker", 1);
}

void
quorum_configure(struct cpg_node *node, struct kv *store)
{
	const struct sim *sim = node->sim;
	const struct file *file = &cpg_of(sim)->files.file[node->file_used];

	if (!cpg_of(sim)->quorum)
		return;
	(void) kv_set_text(store, "quorum.provider", "corosync_votequorum");
	if (cpg_of(sim)->configure != nullptr) {
		cpg_of(sim)->configure(file, store);
		return;
	}
	nodes_configure(sim, file, store);
	if (has_two_node(sim))
		(void) kv_set_u8(store, "quorum.two_node", 1);
	else if (quorum_has_device(sim))
		device_configure(sim, store);
	else if (has_witness(sim, file))
		witness_configure(sim, file, store);
	else
		changes_configure(sim, file, store);
	if (quorum_waits_for_all(sim))
		(void) kv_set_u8(store, "quorum.wait_for_all", 1);
}

/* The votes of a device expire while a node is stopped.  The node notices that in the first turn
 * after the pause, because a timer is due. */
static bool
is_up_to_date(const struct cpg_node *node)
{
	return !quorum_has_device(node->sim) || (!node->host->paused
	    && engines_deadline(node->engines) > host_clock(node->sim, node->host));
}

/* The node's daemon runs, its ring is synchronised, and it has a result. */
static bool
has_result(const struct cpg_node *node)
{
	return node->engines != nullptr && node->host->totem != nullptr
	    && engines_active(node->engines) && node->engines->quorum.provider != nullptr
	    && is_up_to_date(node);
}

/* Are all members of the node's ring in it, with a result?  Fails if they do not agree. */
static bool
ring_is_whole(struct sim *sim, const struct cpg_node *node)
{
	uint32_t present = 0;

	for (uint32_t i = 0; i < sim->host_count; i++) {
		const struct cpg_node *other = cpg_node_of(sim, i);

		if (!has_result(other) || !ring_id_equal(&other->ring, &node->ring))
			continue;
		present++;
		if (other->engines->quorum_is_new || node->engines->quorum_is_new
		    || other->tag.transitional || node->tag.transitional)
			return false;
	}
	return present == node->member_count;
}

/* `a` is the double and alone, and the node whose id and votes it uses is in the ring of `b`. */
static bool
counts_twice(struct sim *sim, const struct cpg_node *a, const struct cpg_node *b)
{
	const struct host *original = network_find(sim, a->host->node_id);

	return original != nullptr && a->host->index == sim->node_count && a->member_count == 1
	    && ring_id_equal(&cpg_node_of(sim, original->index)->ring, &b->ring)
	    && EXCUSED("a double has quorum with the votes of its original");
}

/* With two_node, a node may go on alone after it has met the other one.  Before that it must not,
 * because the other one may run, too. */
static void
two_node_check(const struct cpg_node *node)
{
	if (node->unmet[EXCUSE_FORCED] != 0 && EXCUSED("two quorums: forced quorum"))
		return;
	CHECKED("two_node gives quorum only after a meeting");
	if (!node->has_met)
		judge_fail(node->sim, C15_QUORUM, "node %" PRIu32 " has quorum and has not met the "
		    "other node", node->host->node_id);
}

/* What a program would be told now, also by a daemon that is just stopped. */
static bool
answers_quorate(const struct cpg_node *node)
{
	return node->engines != nullptr && node->engines->quorum.quorate
	    && node->engines->quorum.until_ns > host_clock(node->sim, node->host);
}

/* A ring does not know a file that a member uses only after it has left the ring. */
void
quorum_files_note(struct cpg_node *node, bool begins)
{
	if (begins)
		node->ring_files = 0;
	for (uint32_t i = 0; i < node->sim->node_count && quorum_alone(); i++) {
		const struct cpg_node *member = cpg_node_of(node->sim, i);

		if ((node->members >> i & 1) != 0 && member->engines != nullptr
		    && (begins || ring_id_equal(&member->ring, &node->ring)))
			node->ring_files |= 1u << member->file_used;
	}
}

static bool
is_joining(const struct cpg_node *node, const struct cpg_node *other)
{
	return (other->told_members >> node->host->index & 1) != 0
	    && other->engines->quorum.ring.seq > node->engines->quorum.ring.seq
	    && EXCUSED("a node with quorum is joining the newer ring with quorum");
}

/* The other node is not in our ring.  That is harmless only if we are about to join its ring. */
static void
sides_check(struct sim *sim, const struct cpg_node *node, const struct cpg_node *other)
{
	if ((node->told_members >> other->host->index & 1) != 0)
		return;
	CHECKED("no node outside a ring with quorum says that it has quorum");
	if (!answers_quorate(other) || is_joining(node, other) || excuse_applies(node, other))
		return;
	judge_fail(sim, C15_QUORUM, "node %" PRIu32 " with the hosts %" PRIx32 " and node %" PRIu32
	    " with the hosts %" PRIx32 " both say that they have quorum", node->host->node_id,
	    node->told_members, other->host->node_id, other->told_members);
}

static void
moment_check(struct sim *sim, struct cpg_node *node)
{
	if (!answers_quorate(node))
		return;
	refusals_check(node);
	if (has_two_node(sim) && EXCUSED("two_node lets both sides have quorum"))
		return;
	for (uint32_t i = 0; i < sim->node_count; i++) {
		sides_check(sim, node, cpg_node_of(sim, i));
		if (answers_quorate(cpg_node_of(sim, i)))
			sides_check(sim, cpg_node_of(sim, i), node);
	}
}

/* Time alone only ends quorum, so a second side begins with a new answer of some node. */
static bool
answer_is_new(struct cpg_node *node)
{
	const struct cs_quorum *quorum = &node->engines->quorum;
	const uint64_t answer[] = { quorum->quorate ? quorum->until_ns : 0, quorum->ring.seq,
	    node->told_members };

	if (memcmp(answer, node->answer, sizeof answer) == 0)
		return false;
	memcpy(node->answer, answer, sizeof answer);
	return true;
}

void
quorum_check(struct cpg_node *node)
{
	struct sim *sim = node->sim;

	if (quorum_everyday() && !answer_is_new(node))
		return;
	if (quorum_alone() && has_result(node))
		excuse_look(node, answers_quorate(node));
	if (quorum_alone())
		moment_check(sim, node);
	if (quorum_everyday() && !has_two_node(sim))
		return;
	if (!cpg_of(sim)->quorum || !has_result(node)
	    || !node->engines->quorum.quorate || !ring_is_whole(sim, node))
		return;
	cpg_counted(sim, CPG_COUNT_QUORATE);
	if (has_two_node(sim)) {
		two_node_check(node);
		return;
	}
	for (uint32_t i = 0; i < sim->host_count && !quorum_alone(); i++) {
		const struct cpg_node *other = cpg_node_of(sim, i);

		CHECKED("no two whole rings have quorum");
		if (has_result(other) && other->engines->quorum.quorate
		    && !ring_id_equal(&other->ring, &node->ring) && ring_is_whole(sim, other)
		    && !counts_twice(sim, node, other) && !counts_twice(sim, other, node))
			judge_fail(sim, C15_QUORUM, "nodes %" PRIu32 " and %" PRIu32 " are in "
			    "different rings, and both have quorum", node->host->node_id,
			    other->host->node_id);
	}
}

/* At the end the network is whole, and so is the ring of all daemons that run.  A device may still
 * wait until its older votes have expired. */
static void
quorum_final(struct sim *sim)
{
	if (!cpg_of(sim)->quorum)
		return;
	for (uint32_t i = 0; i < sim->host_count; i++) {
		const struct cpg_node *node = cpg_node_of(sim, i);

		if (!has_result(node) || node->member_count != sim->node_count)
			continue;
		if (quorum_has_device(sim) && !answers_quorate(node)
		    && EXCUSED("a device may still wait at the end"))
			continue;
		CHECKED("all nodes together have quorum at the end");
		if (!answers_quorate(node))
			judge_fail(sim, C15_QUORUM, "all nodes are there, and node %" PRIu32
			    " has no quorum", node->host->node_id);
	}
}

const struct cpg_checker check_quorum = {
	.property = C15_QUORUM, .name = "quorum", .final = quorum_final,
};

/* guard.c checks it. */
const struct cpg_checker check_quorum_order = {
	.property = C16_QUORUM_ORDER, .name = "quorum order",
};

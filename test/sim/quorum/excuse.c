/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The exceptions that quorum_overview(3) makes to "two partitions never have quorum at once".  Each
 * follows from an act of the administrator.  It separates one partition from the nodes outside, and
 * passes to the nodes that join this partition.  It ends for the nodes that have met in a ring with
 * quorum.  Sets of hosts are masks.
 */
#include <inttypes.h>
#include <string.h>

#include "exec/services/engines_internal.h"
#include "exec/store/store.h"
#include "test/sim/quorum/everyday.h"

#define MEETING_NS	(500 * MS_NS)	/* in which a ring stores its voters */

static void
separate(const struct cpg_node *node, enum excuse excuse, uint32_t others)
{
	EACH_HOST(i, node->told_members)
		cpg_node_of(node->sim, i)->unmet[excuse] |= others & ~node->told_members;
}

/* A node that joins a partition may learn its result before the members that have the exception. */
static uint32_t
unmet_by(const struct cpg_node *node, enum excuse excuse)
{
	uint32_t unmet = node->unmet[excuse];

	EACH_HOST(i, node->told_members) {
		if (ring_id_equal(&cpg_node_of(node->sim, i)->ring, &node->ring))
			unmet |= cpg_node_of(node->sim, i)->unmet[excuse];
	}
	return unmet;
}

static bool
is_separated(const struct cpg_node *a, const struct cpg_node *b, enum excuse excuse)
{
	return (unmet_by(a, excuse) & b->told_members & ~a->told_members) != 0
	    || (unmet_by(b, excuse) & a->told_members & ~b->told_members) != 0;
}

/* --- EXCUSE_FORCED: a command has reached a partition without quorum --- */

void
excuse_log_check(const struct cpg_node *node, const char *line)
{
	if (strstr(line, "By command of an administrator") == nullptr)
		return;
	CHECKED("C15 a command forces quorum only where there was none");
	if (node->ring.seq > cpg_of(node->sim)->forced_seq)
		judge_fail(node->sim, C15_QUORUM, "a command forces quorum on node %" PRIu32
		    ", whose partition had quorum", node->host->node_id);
}

/* --- EXCUSE_NEWBORN: nodes that have all stored nothing get quorum after the first start --- */

static bool
is_newborn(const struct cpg_node *node)
{
	struct sim *sim = node->sim;

	EACH_HOST(i, node->told_members) {
		if (cpg_node_of(sim, i)->disk.len > 0)
			return false;
	}
	return sim->result.app[CPG_COUNT_DISKS_LOST] > 0 || cpg_of(sim)->files.newest > 0;
}

/* Do the voters of this node change in ways that no file shows? */
static bool
has_hidden_changes(const struct cpg_node *node)
{
	struct cs_value value;

	return kv_get(node->store, "quorum.last_man_standing", &value) == 0
	    || kv_get(node->store, "quorum.auto_tie_breaker", &value) == 0
	    || kv_get(node->store, "quorum.allow_downscale", &value) == 0
	    || node->sim->result.app[CPG_COUNT_VOTES_CHANGED] > 0
	    || node->sim->result.app[CPG_COUNT_EXPECTED_CHANGED] > 0;
}

/* Nodes without memory respect the voters of the others only if a common file shows them. */
static bool
have_common_voters(const struct cpg_node *a, const struct cpg_node *b)
{
	return (cpg_of(a->sim)->quorum_births & ~(a->told_files & b->told_files)) == 0
	    && !has_hidden_changes(a) && !has_hidden_changes(b);
}

/* --- EXCUSE_DELETED: a file has deleted a node and so declared it to be off, but it runs --- */

static uint32_t
deleted_by(const struct cpg_node *node)
{
	const struct file *file = cpg_of(node->sim)->files.file;
	uint32_t before = 0;

	for (uint32_t i = 0; i < node->file_used; i++)
		before |= file[i].nodes;
	return before & ~file[node->file_used].nodes;
}

/* Has a common member just booted with such a file, and without its list of holders? */
static bool
has_lost_promise(const struct cpg_node *a, const struct cpg_node *b)
{
	struct sim *sim = a->sim;

	EACH_HOST(i, a->told_members & b->told_members) {
		if (sim->host[i].kept.lost_ns != 0
		    && sim->now_ns < sim->host[i].kept.lost_ns + patience_long_ns(sim, 0)
		    + SEC_NS / 4
		    && (deleted_by(cpg_node_of(sim, i)) >> b->host->index & 1) != 0)
			return true;
	}
	return false;
}

/* --- all of them --- */

void
excuse_look(struct cpg_node *node, bool quorate)
{
	struct sim *sim = node->sim;
	const uint32_t all = (1u << sim->node_count) - 1;

	if (node->commands && !node->engines->quorum.quorate) {
		if (node->ring.seq > cpg_of(sim)->forced_seq)
			cpg_of(sim)->forced_seq = node->ring.seq;
		separate(node, EXCUSE_FORCED, all);
	}
	if (quorate && is_newborn(node)) {
		cpg_of(sim)->quorum_births |= node->told_files;
		separate(node, EXCUSE_NEWBORN, all);
	}
	for (enum excuse excuse = 0; excuse < EXCUSE_COUNT; excuse++) {
		if (node->unmet[excuse] != 0 && totem_state(node->host->totem) == TOTEM_OPERATIONAL)
			separate(node, excuse, node->unmet[excuse]);
		if (quorate && sim->now_ns > node->formed_ns + MEETING_NS)
			node->unmet[excuse] &= ~node->told_members;
	}
}

bool
excuse_applies(const struct cpg_node *a, const struct cpg_node *b)
{
	if ((deleted_by(a) & b->told_members) != 0 || (deleted_by(b) & a->told_members) != 0) {
		separate(a, EXCUSE_DELETED, b->told_members);
		separate(b, EXCUSE_DELETED, a->told_members);
	}
	if (is_separated(a, b, EXCUSE_FORCED))
		return EXCUSED("two quorums: forced quorum");
	if (is_separated(a, b, EXCUSE_NEWBORN) && !have_common_voters(a, b))
		return EXCUSED("two quorums: no stored voters");
	if (is_separated(a, b, EXCUSE_DELETED))
		return EXCUSED("two quorums: deleted node runs");
	if (has_lost_promise(a, b) || has_lost_promise(b, a))
		return EXCUSED("two quorums: lost promise");
	return false;
}

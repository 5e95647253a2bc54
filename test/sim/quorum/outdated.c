/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Checks that a node which a ring with quorum has refused does not count towards quorum.  This file
 * sees the refusals that a daemon obeys, and derives from files, rings and commands how long they
 * must last.  It also tells progress.c whom unlike files may keep out.  Every other node must join,
 * and must count again.
 */
#include <inttypes.h>

#include "exec/config/config.h"
#include "exec/services/engines_internal.h"
#include "test/sim/quorum/everyday.h"
#include "test/sim/quorum/refusal_tap.h"

#define WEIGHT_QUORATE	0x8000u
#define REFUSAL_NS	(2500 * MS_NS)	/* No refusal lasts so long. */

/* --- how long a refusal lasts --- */

void
refusal_note(const struct host *host, uint32_t node_id, const struct wire_probe *probe)
{
	struct cpg_node *node = cpg_node_of(host->sim, host->index);
	struct refusals *refusals = &node->refusals;

	refusals->last_ns = node->sim->now_ns;
	if (probe->weight < WEIGHT_QUORATE && day_of(node->sim) != nullptr) {
		struct day_seen *seen = &day_of(node->sim)->node[host->index].seen;
		const uint32_t sender = network_find(node->sim, node_id)->index;

		seen->gave_way |= (seen->members >> sender & 1) != 0;
	}
	if (probe->weight < WEIGHT_QUORATE || probe->newer_version < refusals->version)
		return;
	if (probe->newer_version > refusals->version)
		refusals->by = 0;
	REACHED("outdated: a ring with quorum refuses a node");
	refusals->version = probe->newer_version;
	refusals->by |= 1u << network_find(node->sim, node_id)->index;
}

/* Whether a common ring with these hosts lets the node count again. */
static bool
has_newer(const struct cpg_node *node, uint32_t hosts)
{
	EACH_HOST(i, hosts) {
		if (cpg_node_of(node->sim, i)->config->config_version >= node->refusals.version)
			return true;
	}
	return (hosts & node->refusals.by) != 0;
}

void
refusals_file_note(struct cpg_node *node)
{
	if (node->refusals.version == 0 || node->config->config_version < node->refusals.version)
		return;
	REACHED("outdated: a node loads the missed version");
	node->refusals.version = 0;
}

void
refusals_ring_note(struct cpg_node *node)
{
	if (node->refusals.version == 0 || !has_newer(node, node->members))
		return;
	REACHED("outdated: a node joins one with the missed version");
	node->refusals.version = 0;
}

void
refusals_force_note(struct cpg_node *node)
{
	if (node->refusals.version == 0 || totem_newer_version(node->host->totem) != 0)
		return;
	REACHED("outdated: forced quorum overrides a refusal");
	node->refusals.version = 0;
}

/* --- safety --- */

/* A half may win a tie, and with master_wins the device of any member may be enough. */
static bool
may_suffice(const struct cpg_node *node, uint32_t hosts)
{
	const struct cs_quorum *quorum = &node->engines->quorum;
	uint32_t votes = quorum->total_votes;

	if (hosts == 0)
		return false;
	for (uint32_t k = 0; k < quorum->voter_count; k++) {
		const uint32_t host = network_find(node->sim, quorum->voter_id[k])->index;

		if (((node->told_members & ~hosts) >> host & 1) != 0)
			votes -= quorum->voter_votes[k];
	}
	return votes >= quorum->quorum_votes || 2 * votes == quorum->expected_votes
	    || quorum_master_wins(node->sim);
}

/* The members cannot know of a refusal until their next ring. */
void
refusals_check(const struct cpg_node *node)
{
	const uint64_t ring_seq = node->engines->quorum.ring.seq;
	uint32_t outdated = 0;

	EACH_HOST(i, node->told_members) {
		const struct cpg_node *member = cpg_node_of(node->sim, i);
		const bool has_told = member == node || (member->ring.seq == ring_seq
		    && member->refusals.last_ns < member->formed_ns);

		outdated |= (uint32_t) (member->refusals.version != 0 && has_told) << i;
	}
	CHECKED("no quorum depends on an outdated node");
	if (outdated != 0 && !may_suffice(node, node->told_members & ~outdated))
		judge_fail(node->sim, C15_QUORUM, "node %" PRIu32 " has quorum by the votes of the "
		    "outdated hosts %" PRIx32, node->host->node_id, outdated);
}

/* --- progress --- */

static const struct day_file *
file_of(struct sim *sim, uint32_t host)
{
	return &day_of(sim)->file[cpg_node_of(sim, host)->file_used];
}

/* Whether the host ignores some of those that it reaches, and nothing keeps it from the others. */
static bool
divides(struct sim *sim, uint32_t host, uint32_t reach)
{
	const bool has_joined
	    = day_of(sim)->node[host].seen.newest_file > cpg_node_of(sim, host)->file_used;

	if ((reach & ~file_of(sim, host)->listed) == 0)
		return false;
	return has_joined || file_of(sim, host)->version == 0;
}

static bool
lists_excuse(struct sim *sim, uint32_t host, uint32_t reach)
{
	const struct day_file *own = file_of(sim, host);
	bool has_old_list = false;

	if ((reach & ~own->listed) != 0)
		return EXCUSED("progress: the list of a node lacks a running node");
	EACH_HOST(i, reach) {
		const struct day_file *other = file_of(sim, i);

		if (divides(sim, i, reach))
			return EXCUSED("progress: the list of a member lacks a running node");
		has_old_list |= other->version > own->version && other->listed != own->listed;
	}
	if (has_old_list && !day_of(sim)->node[host].seen.had_company)
		return EXCUSED("progress: a node starts with an older list");
	if (has_old_list)
		REACHED("outdated: a running node with an older list must join");
	return false;
}

bool
refusals_excuse(struct sim *sim, uint32_t host, uint32_t reach)
{
	const struct cpg_node *node = cpg_node_of(sim, host);

	if (node->refusals.version != 0 && !has_newer(node, reach))
		return EXCUSED("progress: an outdated node does not count");
	return (sim->modes & MODES_MISSED) != 0 && lists_excuse(sim, host, reach);
}

static bool
holds(const struct day *day, uint32_t hosts, bool has_tie)
{
	const bool wins_tie = has_tie && (hosts & 1) != 0 && day_is_tie(day, hosts);

	return wins_tie || day_holds(day, hosts, /* device= */ false);
}

/* Returns the hosts within this reach that remain of this host's last quorate ring. */
static uint32_t
remaining_find(struct sim *sim, uint32_t host, uint32_t reach)
{
	const struct day *day = day_of(sim);
	const uint32_t last_ring = day->node[host].seen.quorate_members;
	uint32_t remaining = 0;

	EACH_HOST(i, reach & last_ring) {
		const bool is_outdated = cpg_node_of(sim, i)->refusals.version != 0;

		if (day->node[i].seen.quorate_members == last_ring && !is_outdated)
			remaining |= 1u << i;
	}
	return remaining;
}

/* Returns hosts within this reach that ought to have quorum while no host has it, or else 0.  They
 * use the newest file, or a refusal has split their ring in vain. */
static uint32_t
blocked_find(struct sim *sim, uint32_t host, uint32_t reach, bool has_tie)
{
	const struct day *day = day_of(sim);
	const uint32_t current = reach & day->listed & ~day_hosts_behind(sim);
	const uint32_t remaining = remaining_find(sim, host, reach);

	EACH_HOST(i, reach) {
		if (day->node[i].seen.quorate)
			return 0;
	}
	if (holds(day, current, has_tie))
		return current;
	if (!holds(day, remaining, has_tie))
		return 0;
	if (day->node[host].seen.gave_way)
		return remaining;
	(void) EXCUSED("progress: an older list cannot rejoin a ring with added nodes");
	return 0;
}

/* If the lists differ, not all nodes fit into one ring, and refusals_excuse() lets either ring win.
 * This checks that one of them has quorum after all leases and refusals have ended. */
void
refusals_look(struct sim *sim, uint32_t host, uint32_t reach, bool has_tie)
{
	struct day_node *node = &day_of(sim)->node[host];
	const uint64_t limit_ns = file_of(sim, host)->tolerance_ns + REFUSAL_NS + DAY_REPAIR_NS;
	uint32_t blocked;

	if ((sim->modes & MODE_ADDED) == 0)
		return;
	blocked = blocked_find(sim, host, reach, has_tie);
	if (blocked == 0 || reach != node->blocked_reach)
		node->blocked_ns = sim->now_ns;
	node->blocked_reach = reach;
	CHECKED("progress: unlike lists block no majority");
	if (sim->now_ns > node->blocked_ns + limit_ns)
		judge_fail(sim, C17_PROGRESS, "no ring has quorum, although the hosts %" PRIx32
		    " could have it since %" PRIu64 " ms", blocked, node->blocked_ns / MS_NS);
}

/* The command gives quorum, or fails because of refusals.  No fault may follow it at once. */
void
refusals_force(struct client *client)
{
	struct sim *sim = client->sim;
	struct cpg_node *node = cpg_node_of(sim, client->host);
	const struct day_seen *seen = &day_of(sim)->node[client->host].seen;
	votequorum_handle_t handle;
	uint32_t votes = 0;
	cs_error_t error;

	if (node->refusals.version == 0 || seen->quorate)
		return;
	if (votequorum_initialize(&handle, nullptr) != CS_OK)
		return;
	EACH_HOST(i, seen->members)
		votes += file_of(sim, i)->votes[i];
	node->commands = true;
	excuse_look(node, /* quorate= */ false);
	error = votequorum_setexpected(handle, votes);
	node->commands = false;
	(void) votequorum_finalize(handle);
	if (error == CS_ERR_INVALID_PARAM && sim->now_ns < node->refusals.last_ns + REFUSAL_NS) {
		REACHED("outdated: a refused node cannot be forced");
		return;
	}
	for (const uint64_t end_ns = sim->now_ns + DAY_REPAIR_NS; sim->now_ns < end_ns;) {
		if (!day_wait(client, end_ns - sim->now_ns))
			return;
	}
	CHECKED("progress: a command gives an outdated node quorum");
	if (!seen->quorate)
		judge_fail(sim, C17_PROGRESS, "node %" PRIu32 " has no quorum after a command with "
		    "the result %d", node->host->node_id, (int) error);
}

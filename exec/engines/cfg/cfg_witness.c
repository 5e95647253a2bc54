/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The reloads that are refused because of a witness.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/base/votes.h"
#include "exec/engines/cfg/cfg_engine.h"

#define HAS_VOTE_KEY	"runtime.votequorum.witness.has_vote"

static uint64_t
number_of(const char *list, const char *name)
{
	return strtoull(cfg_list_value(list, name), nullptr, 10);
}

static struct vq_voters
nodes_of(const char *list)
{
	struct vq_voters nodes = { .count = 0 };
	struct cfg_line line;

	for (const char *at = list; cfg_list_next(&at, &line) && nodes.count < VQ_NODES_MAX;) {
		if (line.node_id != 0 && strcmp(line.key, "quorum_votes") == 0)
			vq_voter_set(&nodes, line.node_id,
			    (uint32_t) strtoul(line.value, nullptr, 10));
		else if (line.node_id != 0 && vq_voter_find(&nodes, line.node_id) == nullptr)
			vq_voter_set(&nodes, line.node_id, 1);
	}
	return nodes;
}

/* Was the witness of this list made for its nodes? */
static bool
witness_fits(const char *list)
{
	const uint64_t id = strtoull(cfg_list_value(list, VQ_KEY_WITNESS_ID), nullptr, 16);
	const struct vq_voters nodes = nodes_of(list);
	uint32_t node_id[VQ_NODES_MAX];

	for (size_t i = 0; i < nodes.count; i++)
		node_id[i] = nodes.voter[i].node_id;
	return witness_id_make(id, node_id, nodes.count) == id;
}

/* Only a ring with all nodes can be the first to claim a witness. */
static bool
new_one_is_refused(const struct cfg *cfg, const char *list, char why[CFG_TEXT_MAX])
{
	const char *id = cfg_list_value(list, VQ_KEY_WITNESS_ID);
	const char *used = cfg->ops->config_common(cfg->host);
	struct cfg_line line;

	if (id[0] == '\0'
	    || (cfg_list_values_equal(id, cfg_list_value(used, VQ_KEY_WITNESS_ID))
	    && (witness_fits(used) || !witness_fits(list))))
		return false;
	while (cfg_list_next(&list, &line)) {
		if (line.node_id == 0 || cfg_member_find(cfg, line.node_id) != nullptr)
			continue;
		(void) snprintf(why, CFG_TEXT_MAX, "a new witness needs all nodes, but node %"
		    PRIu32 " is absent; %s", line.node_id, cfg_list_lacks_node(used, line.node_id)
		    ? "first add it without the keys witness and witness_id" : "start it first");
		return true;
	}
	return false;
}

/* Do the members have quorum by the votes of this list? */
static bool
members_suffice(const struct cfg *cfg, const char *list)
{
	const uint64_t expected = number_of(list, "quorum.expected_votes");
	const struct vq_voters nodes = nodes_of(list);
	uint64_t ours = 0;

	for (const struct vq_voter *node = nodes.voter; node < nodes.voter + nodes.count; node++)
		ours += cfg_member_find(cfg, node->node_id) != nullptr ? node->votes : 0;
	if (number_of(list, "quorum.two_node") != 0 && nodes.count == 2 && expected <= 2)
		return ours > 0;
	return 2 * ours > vq_votes_sum(&nodes) && 2 * ours > expected;
}

/* Returns whether a half keeps quorum by this list without a change of the voters.  A new node
 * would end the vote of the witness by joining, and would never count. */
static bool
half_suffices(const struct cfg *cfg, const char *list)
{
	const char *used = cfg->ops->config_common(cfg->host);
	const bool has_witness = cfg_list_value(list, VQ_KEY_WITNESS_ID)[0] != '\0';
	struct cfg_line line;

	for (const char *at = list; cfg_list_next(&at, &line);)
		if (line.node_id != 0 && cfg_list_lacks_node(used, line.node_id))
			return false;
	return (has_witness && witness_fits(list)) || members_suffice(cfg, list);
}

/* Only a majority of the nodes that stay listed can change the voters, and it needs quorum in the
 * new list before a new node can join.  A node that is heard counts, because it may be unable to
 * join until this one has the longer list of its ring. */
static bool
may_change_voters(const struct cfg *cfg, const char *list)
{
	struct cs_node_info info;
	bool hears_absent = false;
	int lead = 0;

	for (size_t i = 0; cfg->ops->node_info(cfg->host, i, &info) == 0; i++) {
		if (cfg_list_lacks_node(list, info.node_id))
			continue;
		hears_absent |= !info.member && info.link != CS_LINK_DOWN;
		lead += info.member || info.link != CS_LINK_DOWN ? 1 : -1;
	}
	return lead > 0 && (hears_absent || members_suffice(cfg, list));
}

bool
cfg_witness_refuses(const struct cfg *cfg, const char *list, char why[CFG_TEXT_MAX])
{
	struct cs_value value;
	const bool has_vote = cfg->ops->store(cfg->host)->get(cfg->host, HAS_VOTE_KEY, &value) == 0
	    && *(const uint8_t *) value.data != 0;

	if (new_one_is_refused(cfg, list, why))
		return true;
	if (!has_vote || half_suffices(cfg, list) || may_change_voters(cfg, list))
		return false;
	(void) snprintf(why, CFG_TEXT_MAX, "this partition has quorum only with the witness's "
	    "vote, and would lose it; first start an absent node, or remove the stopped nodes "
	    "without adding one");
	return true;
}

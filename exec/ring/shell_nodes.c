/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The node list of the ring and of the network changes while the daemon runs.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "exec/base/assert.h"
#include "exec/ring/shell_internal.h"

struct shell_listed *
shell_nodes_find(struct shell *shell, uint32_t node_id)
{
	for (size_t i = 0; i < shell->listed_count; i++)
		if (shell->listed[i].node_id == node_id)
			return &shell->listed[i];
	return nullptr;
}

void
shell_nodes_configuration(struct shell *shell, const struct totem_configuration *config)
{
	for (size_t i = 0; i < shell->listed_count; i++)
		shell->listed[i].member = false;
	for (size_t i = 0; i < config->member_count; i++) {
		struct shell_listed *node = shell_nodes_find(shell, config->members[i].node_id);

		if (node != nullptr)
			node->member = true;
	}
}

/* Nodes that stay in the list keep their state. */
static void
list_set(struct shell *shell, const struct shell_node *nodes, size_t count)
{
	struct shell_listed next[TOTEM_NODES_MAX] = {};
	struct observer_node observed[TOTEM_NODES_MAX];

	cs_assert(count <= TOTEM_NODES_MAX);
	for (size_t i = 0; i < count; i++) {
		const struct shell_listed *old = shell_nodes_find(shell, nodes[i].node_id);

		if (old != nullptr)
			next[i] = *old;
		next[i].node_id = nodes[i].node_id;
		next[i].links = nodes[i].links;
		observed[i] = (struct observer_node) { nodes[i].node_id, nodes[i].links };
	}
	memcpy(shell->listed, next, sizeof next);
	shell->listed_count = count;
	observer_nodes_set(shell->observer, observed, count);
}

#define MOVE_NS		SEC_NS	/* by then each member has applied the file */

/* A removed node keeps its address as long as it is a member, because the token goes through it.
 * Learned addresses are kept as long as totem knows the node. */
void
shell_nodes_sweep(struct shell *shell)
{
	uint32_t ids[NET_PEERS_MAX];
	size_t count = links_peer_ids(shell->links, ids);

	shell->sweeps = false;
	for (size_t i = 0; i < count; i++) {
		if (!totem_peer(shell->totem, ids[i]).is_known)
			links_peer_remove(shell->links, ids[i]);
		else if (!shell->config.totem.learn_peers
		    && shell_nodes_find(shell, ids[i]) == nullptr)
			shell->sweeps = true;
	}
}

int
shell_nodes_route(struct shell *shell, uint32_t node_id, uint32_t link, struct net_path path)
{
	int r;

	/* With multicast, the others know this node by one source. */
	if (shell_net_config(shell)->kind == NET_UDP)
		path.local.len = 0;
	r = links_path_set(shell->links, link, node_id, &path);
	shell->words_old = shell->has_moved = true;
	if (r != -ENOSPC)
		return r;
	shell_nodes_sweep(shell);
	return links_path_set(shell->links, link, node_id, &path);
}

struct pathset *
shell_nodes_paths(struct shell_listed *node, uint32_t link)
{
	if (node->paths[link] == nullptr)
		node->paths[link] = calloc(1, sizeof *node->paths[link]);
	return node->paths[link];
}

static void
paths_free(struct shell_listed *node, uint8_t links)
{
	for (uint32_t link = 0; link < NET_LINKS_MAX; link++) {
		if ((links >> link & 1) == 0)
			continue;
		free(node->paths[link]);
		node->paths[link] = nullptr;
	}
}

void
shell_nodes_end(struct shell *shell)
{
	for (size_t i = 0; i < shell->listed_count; i++)
		paths_free(&shell->listed[i], UINT8_MAX);
}

/* --- a new plan ------------------------------------------------------------------------------ */

static void
elsewhere_say(const struct shell *shell, uint32_t node_id, const struct pathset *set,
    const struct net_address *planned_before)
{
	const struct net_address *planned = &set->entry[0].path.remote;
	const struct pathset_entry *used = &set->entry[set->used];
	const bool is_elsewhere = used->role != PATHSET_PLANNED
	    && !net_address_same_host(planned, &used->path.remote);

	if (!is_elsewhere || net_address_same_host(planned, planned_before))
		return;
	observer_name_moved(shell->observer, node_id, &used->path.remote, planned);
}

static int
paths_plan(struct shell *shell, const struct shell_plan *plan, size_t index, uint32_t link)
{
	struct shell_listed *node = &shell->listed[index];
	const bool has_old_socket = shell_net_config(shell)->kind == NET_UDPU && !shell->fixed_size;
	struct net_path paths[NET_PATHS_MAX];
	const size_t count = plan->paths(plan->source, node->node_id, link, paths);
	struct net_address planned_before;
	struct pathset *set;

	if (count == 0 && node->paths[link] == nullptr)
		return 0;
	set = shell_nodes_paths(node, link);
	if (set == nullptr)
		return -ENOMEM;
	planned_before = set->entry[0].path.remote;
	if ((plan->node[index].moved >> link & 1) != 0) {
		pathset_move(set, paths, count, node->member && has_old_socket, shell_now_ns());
		shell->moving_until_ns = shell_now_ns() + MOVE_NS;
	} else {
		pathset_plan(set, paths, count);
		elsewhere_say(shell, node->node_id, set, &planned_before);
	}
	return 0;
}

/* A member has another link that works.  An absent node may know only this one, so its paths stay
 * as old paths of a link that remains. */
static void
link_remove(struct shell *shell, struct shell_listed *node, uint32_t link, uint8_t remaining)
{
	const struct pathset *set = node->paths[link];
	struct pathset *heir = node->member || remaining == 0 ? nullptr
	    : shell_nodes_paths(node, (uint32_t) __builtin_ctz(remaining));

	for (size_t i = 0; heir != nullptr && i < set->count; i++)
		(void) pathset_add(heir, &set->entry[i].path, PATHSET_OLD);
	paths_free(node, (uint8_t) (1u << link));
	(void) shell_nodes_route(shell, node->node_id, link, (struct net_path) { .local.len = 0 });
	shell->moving_until_ns = shell_now_ns() + MOVE_NS;
}

static void
removals_apply(struct shell *shell, const struct shell_plan *plan, struct shell_listed *node)
{
	const struct shell_node *next = nullptr;
	uint8_t before = 0, after = 0;

	for (size_t i = 0; i < plan->node_count; i++)
		if (plan->node[i].node_id == node->node_id)
			next = &plan->node[i];
	if (next == nullptr) {
		paths_free(node, UINT8_MAX);
		return;
	}
	for (uint32_t link = 0; link < NET_LINKS_MAX; link++) {
		before |= (uint8_t) ((shell->local[link][0].len != 0) << link);
		after |= (uint8_t) ((plan->local[link][0].len != 0) << link);
	}
	for (uint32_t link = 0; link < NET_LINKS_MAX; link++) {
		const int removed = (before & ~after) | (node->links & ~next->links);

		if ((removed >> link & 1) != 0 && node->paths[link] != nullptr)
			link_remove(shell, node, link, after & next->links);
	}
}

/* Has the file given this address to another node?  That one would act on the frames. */
static bool
is_reassigned(const struct shell *shell, const struct shell_listed *node, uint32_t link,
    const struct net_address *address)
{
	for (size_t i = 0; i < shell->listed_count; i++) {
		const struct pathset *set = shell->listed[i].paths[link];

		if (&shell->listed[i] == node || set == nullptr)
			continue;
		if (pathset_is_planned(set)
		    && net_address_equal(&set->entry[0].path.remote, address))
			return true;
	}
	return shell_locals_have(shell->local[link], address);
}

static int
paths_use(struct shell *shell, const struct shell_listed *node, uint32_t link)
{
	struct pathset *set = node->paths[link];

	if (set == nullptr)
		return 0;
	for (size_t i = set->count; i-- > 0;) {
		const bool carries = node->member && i == set->used;
		const bool is_spare = set->entry[i].role == PATHSET_OLD && !carries;

		if (is_spare && is_reassigned(shell, node, link, &set->entry[i].path.remote))
			pathset_remove(set, i);
	}
	shell->has_choices |= set->count > 1;
	return shell_nodes_route(shell, node->node_id, link, pathset_used(set));
}

int
shell_nodes_set(struct shell *shell, const struct shell_plan *plan)
{
	const size_t count = plan->node_count * NET_LINKS_MAX;
	int r = 0;

	for (size_t i = 0; i < shell->listed_count; i++)
		removals_apply(shell, plan, &shell->listed[i]);
	list_set(shell, plan->node, plan->node_count);
	memcpy(shell->local, plan->local, sizeof shell->local);
	for (size_t i = 0; r == 0 && i < count; i++)
		r = paths_plan(shell, plan, i / NET_LINKS_MAX, i % NET_LINKS_MAX);
	for (size_t i = 0; r == 0 && i < count; i++)
		r = paths_use(shell, &shell->listed[i / NET_LINKS_MAX], i % NET_LINKS_MAX);
	if (shell->totem != nullptr)
		shell_links_soon(shell);
	return r;
}

int
shell_nodes_change(struct shell *shell, const struct totem_timing *timing,
    const struct shell_plan *plan)
{
	uint32_t ids[TOTEM_NODES_MAX];
	int r;

	cs_assert(plan->node_count < TOTEM_NODES_MAX);
	for (size_t i = 0; i < plan->node_count; i++)
		ids[i] = plan->node[i].node_id;
	r = totem_reconfigure(shell->totem, shell_now_ns(), timing, ids, plan->node_count);
	if (r < 0)
		return r;
	r = shell_nodes_set(shell, plan);
	shell->sweeps = true;
	return r;
}

void
shell_nodes_learning_set(struct shell *shell, bool learns)
{
	shell->sweeps |= shell->config.totem.learn_peers && !learns;
	shell->config.totem.learn_peers = learns;
	totem_learning_set(shell->totem, shell_now_ns(), learns);
}

/* --- afterwards ------------------------------------------------------------------------------ */

static bool
is_settled(const struct shell *shell, uint32_t link)
{
	const uint64_t now_ns = shell_now_ns();

	for (size_t i = 0; i < shell->listed_count; i++) {
		const struct pathset *set = shell->listed[i].paths[link];

		if (set != nullptr && !pathset_is_settled(set, now_ns))
			return false;
	}
	return now_ns >= shell->moving_until_ns;
}

void
shell_nodes_settle(struct shell *shell)
{
	if (!shell->has_choices || shell->probing.round != 0)
		return;
	shell->has_choices = false;
	for (uint32_t link = 0; link < NET_LINKS_MAX; link++) {
		const bool settles = is_settled(shell, link);
		bool has_dropped = false;

		for (size_t i = 0; i < shell->listed_count; i++) {
			struct pathset *set = shell->listed[i].paths[link];

			if (set == nullptr)
				continue;
			if (settles)
				has_dropped |= pathset_settle(set);
			shell->has_choices |= set->count > 1;
		}
		if (!has_dropped)
			continue;
		observer_link_settled(shell->observer, link);
		shell_links_soon(shell);
	}
}

struct net_address
shell_nodes_local(const struct shell *shell, uint32_t link)
{
	struct net_address local = { .len = 0 };

	for (size_t i = 0; i < shell->listed_count; i++) {
		const struct pathset *set = shell->listed[i].paths[link];
		const bool has_path = shell->listed[i].member && set != nullptr && set->count > 0;

		if (!has_path)
			continue;
		if (local.len == 0)
			local = set->entry[set->used].path.local;
		else if (!net_address_equal(&local, &set->entry[set->used].path.local))
			return (struct net_address) { .len = 0 };
	}
	return local;
}

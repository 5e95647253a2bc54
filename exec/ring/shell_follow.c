/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Finds the path on which each peer answers.  pathset.h has the rules.
 */
#include "exec/ring/shell_internal.h"

#define COPY_NS		SEC_NS	/* after a frame, one from another address may be its copy */

static bool
is_unicast(const struct shell *shell)
{
	return shell_net_config(shell)->kind == NET_UDPU;
}

struct net_path
shell_follow_source(const struct shell *shell)
{
	const struct net *net = links_net(shell->links, shell->source.link);
	struct net_path path = { .remote = *shell->source.address };

	path.local = shell->source_standby != nullptr
	    ? shell->source_standby->local : *net_local(net);
	return path;
}

/* With multicast the last source counts.  With unicast an unlisted node keeps its first one. */
static void
source_learn(struct shell *shell, uint32_t sender)
{
	struct net_address known = { .len = 0 };

	(void) links_peer_address_on(shell->links, shell->source.link, sender, &known);
	if (net_address_equal(&known, shell->source.address) || shell->source_standby != nullptr)
		return;
	if (is_unicast(shell) && known.len == shell->source.address->len)
		observer_elsewhere(shell->observer, &shell->source, sender, &known);
	else
		(void) shell_nodes_route(shell, sender, shell->source.link,
		    (struct net_path) { .remote = *shell->source.address });
}

/* A listed node has sent over a path that its set lacks.  That path is learned only where the list
 * has no usable address for the node, for example because of a wrong line in /etc/hosts.  Otherwise
 * a copy of its machine could take its place. */
static void
path_learn(struct shell *shell, struct shell_listed *node, const struct net_path *path,
    uint64_t now_ns)
{
	const uint32_t link = shell->source.link;
	const bool is_moving = now_ns < shell->moving_until_ns;
	struct pathset *set = shell_nodes_paths(node, link);

	if (set == nullptr || !shell_locals_have(shell->local[link], &path->local))
		return;
	if (pathset_is_planned(set)) {
		const struct pathset_entry *used = &set->entry[set->used];
		const bool is_copy = shell->source_standby != nullptr
		    || (used->heard_ns != 0 && now_ns < used->heard_ns + COPY_NS);

		if (!is_moving && !is_copy)
			observer_elsewhere(shell->observer, &shell->source, node->node_id,
			    &used->path.remote);
		return;
	}
	if ((node->links >> link & 1) == 0) {
		if (is_moving)
			return;
		observer_other_link(shell->observer, &shell->source, node->node_id);
	}
	(void) pathset_hear(set, pathset_add(set, path, PATHSET_KEPT), node->member, now_ns);
	shell->has_choices |= set->count > 1;
	(void) shell_nodes_route(shell, node->node_id, link, pathset_used(set));
}

/* When a reload renumbers the links, a path may belong to another one than its socket.  Returns
 * whether any link has it. */
static bool
path_hear(struct shell *shell, const struct shell_listed *node, const struct net_path *path,
    uint64_t now_ns)
{
	bool is_known = false;

	for (uint32_t link = 0; link < NET_LINKS_MAX; link++) {
		struct pathset *set = node->paths[link];
		struct pathset_entry *entry = set == nullptr ? nullptr : pathset_find(set, path);

		if (entry == nullptr)
			continue;
		is_known = true;
		if (pathset_hear(set, entry, node->member, now_ns))
			(void) shell_nodes_route(shell, node->node_id, link, entry->path);
	}
	return is_known;
}

void
shell_follow_heard(struct shell *shell, uint32_t sender, uint64_t now_ns)
{
	struct shell_listed *node = shell_nodes_find(shell, sender);
	const struct net_path path = shell_follow_source(shell);
	const bool is_known = node != nullptr && path_hear(shell, node, &path, now_ns);

	if (node != nullptr)
		node->heard_ns = now_ns;
	if (node == nullptr || !is_unicast(shell))
		source_learn(shell, sender);
	else if (!is_known)
		path_learn(shell, node, &path, now_ns);
}

static void
copies_send(struct shell *shell, const struct shell_listed *node, uint32_t link,
    const struct links_frame *frame)
{
	struct pathset *set = node->paths[link];
	bool is_reached;

	if (set == nullptr || set->count < 2)
		return;
	is_reached = totem_path(shell->totem, node->node_id, link).state == TOTEM_PATH_UP;
	if (!pathset_copies(set, node->member, is_reached, shell_now_ns()))
		return;
	for (size_t i = 0; i < set->count; i++) {
		/* A frame there would tell the peer that this node has applied the file. */
		const bool is_premature = set->entry[i].role == PATHSET_NEXT;

		if (i != set->used && !is_premature)
			links_path_send(shell->links, &set->entry[i].path, frame->data, frame->len);
	}
}

void
shell_follow_seek(struct shell *shell, const struct links_frame *frame)
{
	const size_t count = frame->to_count > 0 ? frame->to_count : shell->listed_count;

	if (frame->tests_size || !is_unicast(shell))
		return;
	for (size_t i = 0; i < count; i++) {
		const struct shell_listed *node = frame->to_count > 0
		    ? shell_nodes_find(shell, frame->to[i]) : &shell->listed[i];
		const uint8_t links = frame->routes != nullptr ? frame->routes[i] : frame->links;

		if (node == nullptr || links_ignores(shell->links, node->node_id))
			continue;
		for (uint32_t link = 0; link < NET_LINKS_MAX; link++)
			if ((links >> link & 1) != 0)
				copies_send(shell, node, link, frame);
	}
}

/* The port does not count, because NAT may change it.  Where the name of a listed node gives no
 * address, its own list must suffice.  A member is only where it is heard. */
bool
shell_follow_is_source(void *argument, uint32_t node_id)
{
	struct shell *shell = argument;
	const struct shell_listed *node = shell_nodes_find(shell, node_id);
	const uint32_t link = shell->source.link;
	const struct pathset *set = node == nullptr || node->member ? nullptr : node->paths[link];
	struct net_address known;

	for (size_t i = 0; set != nullptr && i < set->count; i++)
		if (net_address_equal(&set->entry[i].path.remote, shell->source.address))
			return true;
	if (links_peer_address_on(shell->links, link, node_id, &known))
		return net_address_same_host(&known, shell->source.address);
	return node != nullptr && (node->links >> link & 1) != 0 && is_unicast(shell);
}

bool
shell_follow_doubts(struct shell *shell, uint32_t node_id, uint32_t link)
{
	const struct shell_listed *node = shell_nodes_find(shell, node_id);
	const uint64_t now_ns = shell_now_ns();

	if (now_ns < shell->moving_until_ns)
		return true;
	return node != nullptr && node->paths[link] != nullptr
	    && pathset_doubts_refusal(node->paths[link], node->member, now_ns);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The node list of the ring and of the network changes while the daemon runs.
 */
#include <errno.h>
#include <string.h>

#include "exec/base/assert.h"
#include "exec/ring/shell_internal.h"

#define MOVE_NS		UINT64_C(1000000000)	/* by then a member listens at its new address */

static bool
is_listed(const struct shell *shell, uint32_t node_id)
{
	for (size_t i = 0; i < shell->listed_count; i++)
		if (shell->listed[i].node_id == node_id)
			return true;
	return false;
}

/* A removed node keeps its address as long as it is a member, because the token goes through it.
 * Learned addresses are kept as long as totem knows the node. */
void
shell_nodes_sweep(struct shell *shell)
{
	uint32_t ids[NET_PEERS_MAX];
	size_t count = net_peer_ids(shell->net, ids);

	shell->sweeps = false;
	for (size_t i = 0; i < count; i++) {
		if (is_listed(shell, ids[i]))
			continue;
		if (!totem_knows(shell->totem, ids[i]))
			net_peer_remove(shell->net, ids[i]);
		else if (!shell->config.totem.learn_peers)
			shell->sweeps = true;
	}
}

int
shell_peer_set(struct shell *shell, const struct net_peer *peer)
{
	int r = net_peer_set(shell->net, peer);

	if (r != -ENOSPC)
		return r;
	shell_nodes_sweep(shell);
	return net_peer_set(shell->net, peer);
}

/* What is known of the nodes that stay in the list is kept. */
static void
listed_change(struct shell *shell, const struct net_peer *peers, size_t count)
{
	struct shell_listed next[TOTEM_NODES_MAX] = { { 0 } };

	for (size_t i = 0; i < count; i++) {
		next[i].node_id = peers[i].node_id;
		for (size_t k = 0; k < shell->listed_count; k++)
			if (shell->listed[k].node_id == peers[i].node_id)
				next[i] = shell->listed[k];
	}
	memcpy(shell->listed, next, sizeof next);
	shell->listed_count = count;
}

/* The member begins to listen there when the same message reaches it.  Until then the kernel may
 * report that its port is closed. */
static int
peer_change(struct shell *shell, const struct net_peer *peer)
{
	struct net_address known;

	if (net_peer_address(shell->net, peer->node_id, &known)
	    && !net_address_equal(&known, &peer->address))
		shell->moving_until_ns = shell_now_ns() + MOVE_NS;
	return shell_peer_set(shell, peer);
}

int
shell_nodes_change(struct shell *shell, const struct totem_timing *timing,
    const struct net_peer *peers, size_t count)
{
	uint32_t ids[TOTEM_NODES_MAX];
	int r;

	cs_assert(count < TOTEM_NODES_MAX);
	for (size_t i = 0; i < count; i++)
		ids[i] = peers[i].node_id;
	r = totem_reconfigure(shell->totem, shell_now_ns(), timing, ids, count);
	if (r < 0)
		return r;
	listed_change(shell, peers, count);
	for (size_t i = 0; i < count; i++) {
		r = peers[i].address.len == 0 ? 0 : peer_change(shell, &peers[i]);
		if (r < 0)
			return r;
	}
	shell->sweeps = true;
	shell->words_old = true;
	return 0;
}

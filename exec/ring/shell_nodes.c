/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The node list of the ring and of the network changes while the daemon runs.
 */
#include <errno.h>
#include <inttypes.h>
#include <syslog.h>

#include "exec/base/assert.h"
#include "exec/ring/shell_internal.h"

#define MOVE_NS		SEC_NS	/* by then a member listens at its new address */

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
		    && shell_lists_find(shell, ids[i]) == NULL)
			shell->sweeps = true;
	}
}

static int
peer_set(struct shell *shell, uint32_t link, const struct net_peer *peer)
{
	int r = links_peer_set(shell->links, link, peer);

	shell->words_old = true;
	if (r != -ENOSPC)
		return r;
	shell_nodes_sweep(shell);
	return links_peer_set(shell->links, link, peer);
}

int
shell_peer_set(struct shell *shell, uint32_t link, const struct net_peer *peer)
{
	const struct net_address *local = &shell->config.link[link].net.local;

	if (local->len != 0 && peer->address.len != 0 && peer->address.len != local->len)
		return -EAFNOSUPPORT;
	return peer_set(shell, link, peer);
}

int
shell_peer_resolved(struct shell *shell, uint32_t link, const struct net_peer *peer)
{
	struct shell_listed *listed = shell_lists_find(shell, peer->node_id);
	char now[INET6_ADDRSTRLEN], before[INET6_ADDRSTRLEN];
	struct net_address known;
	bool is_new;

	if (listed == NULL)
		return shell_peer_set(shell, link, peer);
	is_new = (listed->proven >> link & 1) == 0;
	listed->proven |= (uint8_t) (listed->member << link);
	if ((is_new && !listed->member)
	    || !links_peer_address_on(shell->links, link, peer->node_id, &known)
	    || known.len != peer->address.len || net_address_equal(&known, &peer->address)) {
		listed->spare[link].len = 0;
		return shell_peer_set(shell, link, peer);
	}
	if (net_address_equal(&listed->spare[link], &peer->address))
		return 0;
	/* A new name may announce a move, or may be wrong.  The member's next frames decide. */
	if (is_new)
		shell->moving_until_ns = shell_now_ns() + MOVE_NS;
	listed->spare[link] = peer->address;
	shell->has_spares = true;
	shell_log(shell, "TOTEM", LOG_WARNING, "The name of node %" PRIu32 " now resolves to %s,"
	    " but it was a member at %s. This node tries both addresses.", peer->node_id,
	    net_address_text(&peer->address, now, sizeof now), net_address_text(&known, before,
	    sizeof before));
	return 0;
}

static bool
stays(const struct shell *shell, const struct shell_listed *listed)
{
	return listed->member && shell_now_ns() >= shell->moving_until_ns;
}

void
shell_nodes_seek(struct shell *shell, const struct links_frame *frame)
{
	const size_t count = frame->to_count > 0 ? frame->to_count : shell->listed_count;

	for (size_t i = 0; i < count; i++) {
		const struct shell_listed *one = frame->to_count > 0
		    ? shell_lists_find(shell, frame->to[i]) : &shell->listed[i];

		if (one == NULL || stays(shell, one) || links_ignores(shell->links, one->node_id))
			continue;
		for (uint32_t link = 0; link < NET_LINKS_MAX; link++) {
			struct net *net = links_net(shell->links, link);

			if (net != NULL && one->spare[link].len == net_local(net)->len)
				net_reply(net, &one->spare[link], frame->data, frame->len);
		}
	}
}

/* The sender is at its spare address.  A machine there must not take the place of a member that
 * is still heard at the old one. */
static bool
has_moved(const struct shell *shell, const struct shell_listed *sender)
{
	const struct net *net = links_net(shell->links, shell->source_link);

	return net_address_equal(&sender->spare[shell->source_link], shell->source)
	    && (!stays(shell, sender)
	    || shell_now_ns() > net_peer_counts(net, sender->node_id).heard_ns + MOVE_NS);
}

/* With multicast, the addresses of peers are learned.  With unicast they are learned only where the
 * list has none, or has a name that does not resolve to a usable one, for example because of a
 * wrong line in /etc/hosts. */
void
shell_nodes_learn(struct shell *shell, uint32_t sender)
{
	const uint32_t link = shell->source_link;
	const struct net_peer peer = { sender, *shell->source };
	struct shell_listed *listed = shell_lists_find(shell, sender);
	bool unicast = shell_net_config(shell)->kind == NET_UDPU;
	bool settled = shell_now_ns() >= shell->moving_until_ns;
	struct net_address known;

	if (listed != NULL && has_moved(shell, listed)) {
		(void) links_peer_address_on(shell->links, link, sender, &listed->spare[link]);
	} else if (unicast && listed != NULL && (listed->links >> link & 1) == 0) {
		if (!settled)
			return;
		shell_lists_other_link(shell, listed);
	} else if (unicast && links_peer_address_on(shell->links, link, sender, &known)
	    && known.len == peer.address.len) {
		if (settled)
			shell_lists_elsewhere(shell, sender, &known);
		return;
	}
	(void) shell_peer_set(shell, link, &peer);
}

/* The port does not count, because NAT may change it.  Where the name of a listed node gives no
 * address, its own list must suffice. */
bool
shell_nodes_is_source(void *argument, uint32_t node_id)
{
	struct shell *shell = argument;
	const struct shell_listed *listed = shell_lists_find(shell, node_id);
	struct net_address known;

	if (listed != NULL && has_moved(shell, listed))
		return true;
	if (!links_peer_address_on(shell->links, shell->source_link, node_id, &known))
		return listed != NULL && (listed->links >> shell->source_link & 1) != 0
		    && shell_net_config(shell)->kind == NET_UDPU;
	if (known.sa.any.sa_family == AF_INET)
		known.sa.v4.sin_port = shell->source->sa.v4.sin_port;
	else
		known.sa.v6.sin6_port = shell->source->sa.v6.sin6_port;
	return net_address_equal(&known, shell->source);
}

/* The member changes its link when the same message reaches it.  Until then the kernel may report
 * that its new port is closed, and it still sends from the old address. */
static int
address_change(struct shell *shell, const struct shell_node *node, uint32_t link)
{
	struct net_peer peer = { node->node_id, node->address[link] };
	struct shell_listed *listed = shell_lists_find(shell, node->node_id);
	bool removed = listed != NULL && ((listed->links & ~node->links) >> link & 1) != 0;
	struct net_address known;

	/* Only a name that the old list had is resolved already.  Its node stays where it is. */
	if (listed != NULL && (node->named >> link & 1) != 0 && peer.address.len != 0) {
		if (listed->spare[link].len == peer.address.len
		    && links_peer_address_on(shell->links, link, node->node_id, &peer.address))
			peer.address.sa.v4.sin_port = node->address[link].sa.v4.sin_port;
	} else if (listed != NULL) {
		listed->spare[link].len = 0;
		listed->proven &= (uint8_t) ~(1u << link);
	}
	if (peer.address.len == 0 && !removed)
		return 0;
	if (links_peer_address_on(shell->links, link, node->node_id, &known)) {
		if (net_address_equal(&known, &peer.address))
			return 0;
		shell->moving_until_ns = shell_now_ns() + MOVE_NS;
	}
	return peer_set(shell, link, &peer);
}

int
shell_nodes_set(struct shell *shell, const struct shell_node *nodes, size_t count)
{
	int r = 0;

	for (size_t i = 0; r == 0 && i < count; i++)
		for (uint32_t link = 0; r == 0 && link < NET_LINKS_MAX; link++)
			r = address_change(shell, &nodes[i], link);
	shell_lists_set(shell, nodes, count);
	return r;
}

int
shell_nodes_change(struct shell *shell, const struct totem_timing *timing,
    const struct shell_node *nodes, size_t count)
{
	uint32_t ids[TOTEM_NODES_MAX];
	int r;

	cs_assert(count < TOTEM_NODES_MAX);
	for (size_t i = 0; i < count; i++)
		ids[i] = nodes[i].node_id;
	r = totem_reconfigure(shell->totem, shell_now_ns(), timing, ids, count);
	if (r < 0)
		return r;
	r = shell_nodes_set(shell, nodes, count);
	shell->sweeps = true;
	return r;
}

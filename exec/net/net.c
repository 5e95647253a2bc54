/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <corosync/util/clock.h>
#include "exec/net/iba.h"

#include <errno.h>
#include <linux/sock_diag.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#define UDP_PAYLOAD_BYTES_MAX	65507u

/* A new transport is a file and a line here. */
static const struct net_transport *const transport_table[] = {
	[NET_UDPU] = &udpu_transport,
	[NET_UDP] = &udp_transport,
};

static int
peers_take(struct net *net, const struct net_config *config)
{
	for (size_t i = 0; i < config->peer_count; i++) {
		int r = net_peer_set(net, &config->peers[i]);

		if (r < 0)
			return r;
	}
	return 0;
}

/* Which port it became if we left that to the kernel. */
static int
local_take(struct net *net)
{
	socklen_t len = sizeof net->local.sa;

	return getsockname(net->fd[0], &net->local.sa.any, &len) < 0 ? -errno : 0;
}

static enum frame_use
use_is_data(const void *, const uint8_t *, size_t)
{
	return FRAME_DATA;
}

int
net_new(const struct net_config *config, struct net **ret_net)
{
	struct net *net;
	int r;

	if ((size_t) config->kind >= sizeof transport_table / sizeof transport_table[0]
	    || !address_valid(&config->local) || config->frame_bytes_max == 0
	    || config->frame_bytes_max > UDP_PAYLOAD_BYTES_MAX)
		return -EINVAL;
	net = calloc(1, sizeof *net);
	if (net == nullptr)
		return -ENOMEM;
	net->transport = config->verbs != nullptr ? &iba_transport : transport_table[config->kind];
	net->notice = config->notice;
	net->notice_host = config->notice_host;
	net->local = config->local;
	net->dscp = config->dscp;
	net->now_ns = config->now_ns != nullptr ? config->now_ns : clock_now_ns;
	net->use_of = config->use_of != nullptr ? config->use_of : use_is_data;
	net->use_host = config->use_host;
	net->group = config->multicast;
	net->frame_bytes_max = config->frame_bytes_max;
	net->fragment_bytes_max = config->fragment_bytes_max;
	net_peers_init(&net->peers);
	batch_init(&net->batch);
	r = rx_init(&net->rx);
	if (r == 0)
		r = seal_init(net, config);
	if (r == 0)
		r = peers_take(net, config);
	if (r == 0)
		r = net->transport->open(net, config);
	if (r == 0)
		r = local_take(net);
	if (r < 0) {
		net_free(net);
		return r;
	}

	*ret_net = net;
	return 0;
}

struct net *
net_free(struct net *net)
{
	if (net == nullptr)
		return nullptr;
	if (net->transport->close != nullptr)
		net->transport->close(net);
	for (size_t i = 0; i < net->fd_count; i++)
		(void) close(net->fd[i]);
	free(net->rx.buffer);
	free(net->seal.arena);
	free(net);
	return nullptr;
}

size_t
net_fds(const struct net *net, int fds[NET_FDS_MAX])
{
	return net->transport->fds(net, fds);
}

void
net_ready(struct net *net, int fd)
{
	if (net->transport->ready != nullptr)
		net->transport->ready(net, fd);
}

int
net_rebind(struct net *net, const struct net_config *config)
{
	const struct net_address before = net->local;
	size_t count = net->fd_count;
	int old = net->fd[0], fd, r;

	cs_assert(!net->receiving);
	batch_flush(net);
	net->fd_count = 0;
	r = socket_open(net, config, &config->local, /* shared= */ false, &fd);
	net->fd_count = count;
	if (r < 0)
		return r;
	net->local = config->local;
	r = net->transport->sender_set == nullptr ? 0
	    : net->transport->sender_set(net, net->interface);
	if (r == 0)
		r = local_take(net);
	if (r < 0) {
		net->local = before;
		net->fd[0] = old;
		old = fd;
	}
	if (r == 0) {
		net->dscp = config->dscp;
		net->priority.yields = false;
	}
	if (r == 0 && net->transport->moved != nullptr)
		net->transport->moved(net);
	(void) close(old);
	return r;
}

int
net_dscp_set(struct net *net, uint8_t dscp)
{
	int r = socket_dscp_set(net->fd[0], net->local.sa.any.sa_family, dscp);

	net->priority.yields = false;
	if (r < 0 || dscp == net->dscp)
		return r;
	net->dscp = dscp;
	if (net->transport->moved != nullptr)
		net->transport->moved(net);
	return 0;
}

const struct net_address *
net_local(const struct net *net)
{
	return &net->local;
}

size_t
net_receive(struct net *net, size_t budget, net_receive_fn receive, net_refused_fn refused,
    void *host)
{
	size_t taken;

	cs_assert(!net->receiving);
	cs_assert(budget > 0);

	net->receiving = true;
	taken = net->transport->receive(net, budget, receive, host);
	net->receiving = false;
	/* Woken with nothing to receive: then it was an error, and is still waiting to be read. */
	if (taken == 0 && net->iba == nullptr)
		net->errors_waiting = true;
	evidence_report(net, refused, host);
	return taken;
}

bool
net_is_mapped(const struct net *net)
{
	return net->iba != nullptr && iba_port_works(net->iba);
}

bool
net_rest(struct net *net)
{
	return net->transport->rest != nullptr && net->transport->rest(net);
}

void
net_reply(struct net *net, const struct net_address *to, const uint8_t *data, size_t len)
{
	net_reply_via(net, net->rx.via, to, data, len);
}

void
net_reply_via(struct net *net, const struct net_socket *via, const struct net_address *to,
    const uint8_t *data, size_t len)
{
	uint16_t slot = peers_find_address(&net->peers, to);

	cs_assert(len > 0 && len <= net->frame_bytes_max);

	if (slot != NET_SLOT_NONE && net->peers.slot[slot].ignored)
		return;
	data = seal_frame(net, data, &len);
	if (data != nullptr)
		batch_send_via(net, via, to, data, len);
}

void
net_send(struct net *net, const uint32_t *node_ids, size_t count, const uint8_t *data, size_t len)
{
	net->batch.use = net->use_of(net->use_host, data, len);
	data = seal_frame(net, data, &len);
	if (data != nullptr)
		net->transport->send(net, node_ids, count, data, len);
}

void
net_send_as_data(struct net *net, const uint32_t *node_ids, size_t count, const uint8_t *data,
    size_t len)
{
	net->batch.use = net->use_of(net->use_host, data, len);
	data = seal_frame(net, data, &len);
	if (data != nullptr)
		net->transport->send_as_data(net, node_ids, count, data, len);
}

void
net_send_again(struct net *net, const uint32_t *node_ids, size_t count, const uint8_t *data,
    size_t len)
{
	net->batch.alone = true;
	net_send(net, node_ids, count, data, len);
	net->batch.alone = false;
}

void
net_send_test(struct net *net, const uint32_t *node_ids, size_t count, bool as_data,
    const uint8_t *data, size_t len)
{
	batch_flush(net);
	net->batch.alone = net->batch.tests_size = true;
	if (as_data)
		net_send_as_data(net, node_ids, count, data, len);
	else
		net_send(net, node_ids, count, data, len);
	batch_flush(net);
	net->batch.alone = net->batch.tests_size = false;
}

void
net_flush(struct net *net, net_refused_fn refused, void *host)
{
	net->transport->flush(net);
	evidence_report(net, refused, host);
}

static void
peer_forget(struct net *net, uint32_t node_id)
{
	uint16_t slot = peers_find(&net->peers, node_id);

	if (slot != NET_SLOT_NONE && net->transport->peer_forget != nullptr)
		net->transport->peer_forget(net, slot);
}

/* What waits for a peer has its old address: it goes before that changes.  A learning host says the
 * same again with each datagram; that must cost nothing. */
int
net_peer_set_via(struct net *net, const struct net_socket *via, const struct net_peer *peer)
{
	const struct net_address *local = via != nullptr ? &via->local : &net->local;
	const uint16_t slot = peers_find(&net->peers, peer->node_id);
	const bool is_same = slot != NET_SLOT_NONE && net->peers.slot[slot].via == via
	    && net_address_equal(&net->peers.slot[slot].peer.address, &peer->address);
	int r;

	if (is_same)
		return 0;
	if (peer->address.len != 0 && (!address_valid(&peer->address)
	    || peer->address.sa.any.sa_family != local->sa.any.sa_family))
		return -EAFNOSUPPORT;
	batch_flush(net);
	peer_forget(net, peer->node_id);
	r = peers_set(&net->peers, peer);
	if (r == 0)
		net->peers.slot[peers_find(&net->peers, peer->node_id)].via = via;
	return r;
}

int
net_peer_set(struct net *net, const struct net_peer *peer)
{
	return net_peer_set_via(net, nullptr, peer);
}

void
net_peer_remove(struct net *net, uint32_t node_id)
{
	batch_flush(net);
	peer_forget(net, node_id);
	peers_remove(&net->peers, node_id);
}

bool
net_peer_address(const struct net *net, uint32_t node_id, struct net_address *ret_address)
{
	return peers_address(&net->peers, node_id, ret_address);
}

struct net_peer_counts
net_peer_counts(const struct net *net, uint32_t node_id)
{
	uint16_t slot = peers_find(&net->peers, node_id);
	struct net_peer_counts counts = {};

	if (slot == NET_SLOT_NONE)
		return counts;
	counts = net->peers.slot[slot].counts;
	for (size_t use = 0; use < FRAME_USE_COUNT; use++) {
		counts.of[use].tx_packets += net->group_counts.of[use].tx_packets;
		counts.of[use].tx_bytes += net->group_counts.of[use].tx_bytes;
		counts.of[use].tx_errors += net->group_counts.of[use].tx_errors;
	}
	return counts;
}

void
net_ignore(struct net *net, const uint32_t *node_ids, size_t count)
{
	batch_flush(net);
	peers_ignore(&net->peers, node_ids, count);
}

bool
net_ignores(const struct net *net, uint32_t node_id)
{
	return peers_ignores(&net->peers, node_id);
}

/* The new interface has another hardware address.  The other machines remember the old one for
 * seconds, until this machine looks for theirs.  Any datagram makes it do that; peers ignore an
 * empty one. */
static void
peers_greet(struct net *net)
{
	for (size_t i = 0; i < NET_PEERS_MAX; i++) {
		const struct net_peer_slot *slot = &net->peers.slot[i];

		if (slot->used && !slot->ignored && slot->peer.address.len != 0)
			batch_send_now(net, &slot->peer.address, (const uint8_t *) "", 0);
	}
}

int
net_interface_set(struct net *net, unsigned int interface, struct net_join *ret_join)
{
	peers_greet(net);
	if (net->transport->interface_set == nullptr)
		return -EOPNOTSUPP;
	return net->transport->interface_set(net, interface, ret_join);
}

unsigned int
net_interface(const struct net *net)
{
	return net->interface;
}

const struct net_stats *
net_stats(const struct net *net)
{
	return &net->stats;
}

uint64_t
net_overflows(const struct net *net)
{
	uint64_t count = 0;

	for (size_t i = 0; i < net->fd_count; i++) {
		uint32_t memory[SK_MEMINFO_VARS] = {};
		socklen_t len = sizeof memory;

		if (getsockopt(net->fd[i], SOL_SOCKET, SO_MEMINFO, memory, &len) == 0)
			count += memory[SK_MEMINFO_DROPS];
	}
	return count;
}

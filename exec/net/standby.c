/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Standby sockets keep this node reachable at more than one address on a link, for example while a
 * reload moves it.  They use the buffers, keys and counters of an open link.
 */
#include "exec/net/links_internal.h"

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

static_assert(NET_STANDBY_MAX <= 64, "a set of standby sockets is a uint64_t");

const struct net_socket *
standby_find(const struct links *links, const struct net_address *local)
{
	for (size_t i = 0; i < NET_STANDBY_MAX; i++)
		if (net_address_equal(&links->standby[i].local, local))
			return &links->standby[i];
	return nullptr;
}

/* The link that is bound to this address, or NULL. */
static struct net *
link_at(const struct links *links, const struct net_address *local)
{
	for (size_t i = 0; i < links->open_count; i++) {
		struct net *net = links->link[links->order[i]].net;

		if (net_address_equal(&net->local, local))
			return net;
	}
	return nullptr;
}

int
links_bind_try(const struct links *links, const struct net_address *local)
{
	const bool is_bound = link_at(links, local) != nullptr
	    || standby_find(links, local) != nullptr;
	int fd, r = 0;

	if (is_bound)
		return 0;
	fd = socket(local->sa.any.sa_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return -errno;
	if (bind(fd, &local->sa.any, local->len) < 0)
		r = -errno;
	(void) close(fd);
	return r;
}

/* A descriptor, or -errno. */
static int
descriptor_open(const struct links *links, const struct net_address *local)
{
	const struct link *best = &links->link[links->order[0]];
	const struct net *holder = link_at(links, local);
	int fd;

	if (links->open_count == 0)
		return -ENETDOWN;
	if (holder == nullptr)
		return socket_bind(best->net, &best->config, local, /* shared= */ false);
	fd = fcntl(holder->fd[0], F_DUPFD_CLOEXEC, 3);
	return fd < 0 ? -errno : fd;
}

int
links_standby_open(struct links *links, const struct net_address *local)
{
	const struct net_socket *known = standby_find(links, local);
	size_t number = 0;
	int fd;

	if (known != nullptr)
		return (int) (known - links->standby);
	while (number < NET_STANDBY_MAX && links->standby[number].local.len != 0)
		number++;
	if (number == NET_STANDBY_MAX)
		return -ENOSPC;
	fd = descriptor_open(links, local);
	if (fd < 0)
		return fd;
	links->standby[number] = (struct net_socket) { *local, fd };
	return (int) number;
}

void
links_standby_keep(struct links *links, uint64_t numbers)
{
	const uint8_t dscp = links->link[links->order[0]].config.dscp;

	for (size_t i = 0; i < links->open_count; i++) {
		struct net *net = links->link[links->order[i]].net;

		cs_assert(!net->receiving);
		batch_flush(net);
	}
	for (size_t i = 0; i < NET_STANDBY_MAX; i++) {
		struct net_socket *one = &links->standby[i];

		if (one->local.len == 0)
			continue;
		if ((numbers >> i & 1) == 0) {
			(void) close(one->fd);
			one->local.len = 0;
		} else if (link_at(links, &one->local) == nullptr) {
			(void) socket_dscp_set(one->fd, one->local.sa.any.sa_family, dscp);
		}
	}
	links_peers_renew(links);
}

int
links_standby_fd(const struct links *links, size_t number)
{
	const struct net_socket *one = &links->standby[number];

	cs_assert(one->local.len != 0);
	return link_at(links, &one->local) != nullptr ? -1 : one->fd;
}

size_t
links_standby_receive(struct links *links, size_t number, uint32_t link, size_t budget,
    net_receive_fn receive, net_refused_fn refused, void *host)
{
	const struct net_socket *via = &links->standby[number];
	struct net *net = links->link[link].net;
	size_t taken;

	cs_assert(via->local.len != 0 && !net->receiving);
	net->receiving = true;
	net->rx.via = via;
	taken = socket_receive(net, via->fd, budget, receive, host);
	net->rx.via = nullptr;
	net->receiving = false;
	if (taken == 0)
		(void) evidence_read(net, via);
	evidence_report(net, refused, host);
	return taken;
}

void
links_path_send(struct links *links, const struct net_path *path, const uint8_t *data, size_t len)
{
	struct net *net = link_at(links, &path->local);
	const struct net_socket *via = net == nullptr ? standby_find(links, &path->local) : nullptr;

	if (via != nullptr)
		net = links->link[links->order[0]].net;
	if (net != nullptr)
		net_reply_via(net, via, &path->remote, data, len);
}

const struct net_address *
links_peer_standby(const struct links *links, uint32_t link, uint32_t node_id)
{
	const struct net *net = links_net(links, link);
	const uint16_t slot = net == nullptr ? NET_SLOT_NONE : peers_find(&net->peers, node_id);

	if (slot == NET_SLOT_NONE || net->peers.slot[slot].via == nullptr)
		return nullptr;
	return &net->peers.slot[slot].via->local;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Transport udp: what is for several goes as one multicast (or broadcast), what is for one goes to
 * its address, which is configured or learned.  Two sockets: the first, bound to our address, sends
 * everything, so that others know us by one source, and receives unicast; the second, bound to the
 * group, receives what was sent to it.  Several daemons of one host share the group's port.
 */

#include "exec/net/net_internal.h"

#include <errno.h>
#include <fcntl.h>
#include <net/if.h>
#include <unistd.h>

int
udp_group_sender_set(int fd, int family, unsigned int index, uint8_t ttl)
{
	int r;

	if (family == AF_INET) {
		struct ip_mreqn request = { .imr_ifindex = (int) index };

		if (setsockopt(fd, IPPROTO_IP, IP_MULTICAST_IF, &request, sizeof request) < 0)
			return -errno;
		r = socket_option(fd, IPPROTO_IP, IP_MULTICAST_TTL, ttl);
		return r < 0 ? r : socket_option(fd, IPPROTO_IP, IP_MULTICAST_LOOP, 1);
	}
	r = socket_option(fd, IPPROTO_IPV6, IPV6_MULTICAST_IF, (int) index);
	if (r < 0)
		return r;
	r = socket_option(fd, IPPROTO_IPV6, IPV6_MULTICAST_HOPS, ttl);
	return r < 0 ? r : socket_option(fd, IPPROTO_IPV6, IPV6_MULTICAST_LOOP, 1);
}

static int
group_send_options(const struct net *net, unsigned int index)
{
	if (net->broadcast)
		return socket_option(net->fd[0], SOL_SOCKET, SO_BROADCAST, 1);
	return udp_group_sender_set(net->fd[0], net->group.sa.any.sa_family, index, net->ttl);
}

static int
group_member_set(int fd, const struct net_address *group, unsigned int index, bool member)
{
	const struct ip_mreqn v4 = {
		.imr_multiaddr = group->sa.v4.sin_addr, .imr_ifindex = (int) index,
	};
	const struct ipv6_mreq v6 = {
		.ipv6mr_multiaddr = group->sa.v6.sin6_addr, .ipv6mr_interface = index,
	};
	int r;

	if (group->sa.any.sa_family == AF_INET)
		r = setsockopt(fd, IPPROTO_IP, member ? IP_ADD_MEMBERSHIP : IP_DROP_MEMBERSHIP, &v4,
		    sizeof v4);
	else
		r = setsockopt(fd, IPPROTO_IPV6, member ? IPV6_JOIN_GROUP : IPV6_LEAVE_GROUP, &v6,
		    sizeof v6);
	return r < 0 ? -errno : 0;
}

int
udp_group_join(int fd, const struct net_address *group, unsigned int index)
{
	/* Else what others on this host join would come here too. */
	if (group->sa.any.sa_family == AF_INET)
		(void) socket_option(fd, IPPROTO_IP, IP_MULTICAST_ALL, 0);
	else
		(void) socket_option(fd, IPPROTO_IPV6, IPV6_MULTICAST_ALL, 0);
	return group_member_set(fd, group, index, /* member= */ true);
}

int
net_join(const struct net_join *join)
{
	int r;

	/* Works for an interface that is gone, too; its memberships count against the limit. */
	(void) group_member_set(join->fd, &join->group, join->from, /* member= */ false);
	r = udp_group_join(join->fd, &join->group, join->to);
	(void) close(join->fd);
	return r;
}

static int
udp_interface_set(struct net *net, unsigned int interface, struct net_join *ret_join)
{
	struct net_join join = { .from = net->interface, .to = interface };
	int r = group_send_options(net, interface);

	/* The kernel finds the interface of a broadcast by its source. */
	if (r < 0 || net->broadcast)
		return r < 0 ? r : -EOPNOTSUPP;
	if (net->group.sa.any.sa_family == AF_INET6)
		net->group.sa.v6.sin6_scope_id = interface;
	join.group = net->group;
	join.fd = fcntl(net->fd[1], F_DUPFD_CLOEXEC, 3);
	if (join.fd < 0)
		return -errno;
	net->interface = interface;
	*ret_join = join;
	return 0;
}

static int
udp_open(struct net *net, const struct net_config *config)
{
	unsigned int index, flags;
	int fd, r;

	if (!address_valid(&net->group)
	    || net->group.sa.any.sa_family != net->local.sa.any.sa_family
	    || config->broadcast == address_is_group(&net->group))
		return -EINVAL;
	r = socket_interface_find(&net->local, &index, &flags);
	if (r < 0)
		return r;
	/* The kernel takes such packets on loopback and delivers them to nobody, whatever its
	 * routes and flags; with IPv4 it does deliver. */
	if (net->group.sa.any.sa_family == AF_INET6
	    && ((flags & IFF_LOOPBACK) != 0 || (flags & IFF_MULTICAST) == 0))
		return -EOPNOTSUPP;
	if (net->group.sa.any.sa_family == AF_INET6 && net->group.sa.v6.sin6_scope_id == 0)
		net->group.sa.v6.sin6_scope_id = index;
	r = socket_open(net, config, &net->local, /* shared= */ false, &fd);
	if (r < 0)
		return r;
	net->interface = index;
	net->ttl = config->ttl;
	net->broadcast = config->broadcast;
	r = group_send_options(net, index);
	if (r < 0)
		return r;
	r = socket_open(net, config, &net->group, /* shared= */ true, &fd);
	if (r < 0)
		return r;
	return config->broadcast ? 0 : udp_group_join(fd, &net->group, index);
}

/* One multicast reaches everybody, those that are to be ignored too: then each by itself. */
static bool
group_wanted(const struct net *net, const uint32_t *node_ids, size_t count)
{
	if (net->peers.ignored_count > 0)
		return false;
	if (count != 1 && !net->batch.each)
		return true;
	/* The only way to reach a node whose address has not been learned. */
	for (size_t i = 0; i < count; i++) {
		uint16_t slot = peers_find(&net->peers, node_ids[i]);

		if (slot != NET_SLOT_NONE && net->peers.slot[slot].peer.address.len == 0)
			return true;
	}
	return false;
}

static void
udp_send(struct net *net, const uint32_t *node_ids, size_t count, const uint8_t *data, size_t len)
{
	if (group_wanted(net, node_ids, count))
		batch_add(net, NET_SLOT_GROUP, data, len);
	else
		udpu_transport.send(net, node_ids, count, data, len);
}

static void
udp_send_as_data(struct net *net, const uint32_t *node_ids, size_t count, const uint8_t *data,
    size_t len)
{
	/* Two nodes never need the group: their data has one recipient. */
	udp_send(net, node_ids, net->peers.used_count > 1 ? 0 : count, data, len);
}

const struct net_transport udp_transport = {
	.open = udp_open,
	.fds = sockets_fds,
	.receive = sockets_receive,
	.send = udp_send,
	.send_as_data = udp_send_as_data,
	.flush = batch_flush,
	.sender_set = group_send_options,
	.interface_set = udp_interface_set,
};

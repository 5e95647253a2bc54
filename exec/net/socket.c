/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Opens a bound UDP socket with the options that every transport needs.
 */

#include "exec/net/net_internal.h"

#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/udp.h>
#include <unistd.h>

int
socket_option(int fd, int level, int option, int value)
{
	return setsockopt(fd, level, option, &value, sizeof value) < 0 ? -errno : 0;
}

/* Sets a socket buffer's size and returns the size that the kernel gave.  The first try exceeds the
 * administrator's limit, which needs a capability.  The second one stays within it.  The kernel
 * reduces the size without an error, and reports twice the size because of its own bookkeeping. */
static uint32_t
buffer_set(int fd, int option_force, int option, uint32_t wanted_bytes)
{
	int value = wanted_bytes > INT32_MAX / 2 ? INT32_MAX / 2 : (int) wanted_bytes;
	socklen_t len = sizeof value;

	if (value > 0 && socket_option(fd, SOL_SOCKET, option_force, value) < 0)
		(void) socket_option(fd, SOL_SOCKET, option, value);
	value = 0;
	if (getsockopt(fd, SOL_SOCKET, option, &value, &len) < 0 || value < 0)
		return 0;
	return (uint32_t) value / 2;
}

/* Without this option the socket would not learn that a port is closed. */
static int
socket_errors_on(int fd, int family)
{
	if (family == AF_INET)
		return socket_option(fd, IPPROTO_IP, IP_RECVERR, 1);
	return socket_option(fd, IPPROTO_IPV6, IPV6_RECVERR, 1);
}

/* IP_TOS overwrites the priority by a table in which af11 to af41 come behind other traffic. */
int
socket_dscp_set(int fd, int family, uint8_t dscp)
{
	int r = family == AF_INET ? socket_option(fd, IPPROTO_IP, IP_TOS, dscp << 2)
	    : socket_option(fd, IPPROTO_IPV6, IPV6_TCLASS, dscp << 2);

	(void) socket_option(fd, SOL_SOCKET, SO_PRIORITY, NET_PRIORITY);
	return r;
}

/* Data and the probes of sizes must be treated alike.  The kernel keeps what ICMP said about a path
 * for minutes, also when the path has grown again.  So that counts only where it is needed to make
 * fragments. */
static void
oversize_set(const struct net *net, int fd, int family, enum oversize oversize)
{
	int mode = net->narrow ? IP_PMTUDISC_DO : IP_PMTUDISC_PROBE;

	static_assert(IP_PMTUDISC_DO == IPV6_PMTUDISC_DO && IP_PMTUDISC_WANT == IPV6_PMTUDISC_WANT
	    && IP_PMTUDISC_PROBE == IPV6_PMTUDISC_PROBE, "both families have the same modes");
	if (oversize == OVERSIZE_FRAGMENT || net->fragment_bytes_max >= net->frame_bytes_max)
		mode = IP_PMTUDISC_WANT;
	if (family == AF_INET)
		(void) socket_option(fd, IPPROTO_IP, IP_MTU_DISCOVER, mode);
	else
		(void) socket_option(fd, IPPROTO_IPV6, IPV6_MTU_DISCOVER, mode);
}

void
socket_oversize_set(const struct net *net, const struct net_socket *via, enum oversize oversize)
{
	const struct net_address *local = via != nullptr ? &via->local : &net->local;

	oversize_set(net, net_fd(net, via), local->sa.any.sa_family, oversize);
}

/* Turns on segmentation and receive offload if the kernel has them.  Without them the network is
 * only slower. */
static void
socket_offload(struct net *net, const struct net_config *config, int fd)
{
	int value = 0;
	socklen_t len = sizeof value;

	net->stats.gso = config->gso
	    && getsockopt(fd, IPPROTO_UDP, UDP_SEGMENT, &value, &len) == 0;
	net->stats.gro = config->gro && socket_option(fd, IPPROTO_UDP, UDP_GRO, 1) == 0;
}

static int
socket_prepare(struct net *net, const struct net_config *config, int fd, int family)
{
	int r = socket_errors_on(fd, family);

	if (r == 0)
		r = socket_dscp_set(fd, family, config->dscp);
	if (r < 0)
		return r;
	oversize_set(net, fd, family, OVERSIZE_REFUSE);
	net->stats.rcvbuf_bytes = buffer_set(fd, SO_RCVBUFFORCE, SO_RCVBUF, config->rcvbuf_bytes);
	net->stats.sndbuf_bytes = buffer_set(fd, SO_SNDBUFFORCE, SO_SNDBUF, config->sndbuf_bytes);
	socket_offload(net, config, fd);
	return 0;
}

int
socket_bind(struct net *net, const struct net_config *config, const struct net_address *local,
    bool shared)
{
	const int family = local->sa.any.sa_family;
	const int fd = socket(family, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_UDP);
	int r = 0;

	if (fd < 0)
		return -errno;
	if (family == AF_INET6)
		r = socket_option(fd, IPPROTO_IPV6, IPV6_V6ONLY, 1);
	if (r == 0 && shared)
		r = socket_option(fd, SOL_SOCKET, SO_REUSEADDR, 1);
	if (r == 0)
		r = socket_prepare(net, config, fd, family);
	if (r == 0 && bind(fd, &local->sa.any, local->len) < 0)
		r = -errno;
	if (r == 0)
		return fd;
	(void) close(fd);
	return r;
}

/* The port is never closed in between, and waiting datagrams stay. */
static int
socket_take_over(struct net *net, const struct net_config *config)
{
	const struct net_socket *bound = config->bound;
	const int r = socket_prepare(net, config, bound->fd, bound->local.sa.any.sa_family);
	int fd;

	if (r < 0)
		return r;
	fd = fcntl(bound->fd, F_DUPFD_CLOEXEC, 3);
	return fd < 0 ? -errno : fd;
}

int
socket_open(struct net *net, const struct net_config *config, const struct net_address *local,
    bool shared, int *ret_fd)
{
	const bool is_bound = config->bound != nullptr && !shared;
	int fd;

	cs_assert(net->fd_count < NET_SOCKETS_MAX);

	fd = is_bound ? socket_take_over(net, config) : socket_bind(net, config, local, shared);
	if (fd < 0)
		return fd;
	net->fd[net->fd_count++] = fd;
	*ret_fd = fd;
	return 0;
}

/* Linux accepts all of 127.0.0.0/8 as its own addresses, although the interface lists only one. */
static bool
loopback_v4(const struct ifaddrs *at, const struct net_address *local)
{
	return (at->ifa_flags & IFF_LOOPBACK) != 0 && at->ifa_addr->sa_family == AF_INET
	    && ntohl(local->sa.v4.sin_addr.s_addr) >> 24 == IN_LOOPBACKNET;
}

/* Returns the index of the interface that has this address.  Multicast groups are joined there. */
int
socket_interface_find(const struct net_address *local, unsigned int *ret_index,
    unsigned int *ret_flags)
{
	struct ifaddrs *list, *at;
	unsigned int index = 0, flags = 0;

	if (getifaddrs(&list) < 0)
		return -errno;
	for (at = list; at != nullptr && index == 0; at = at->ifa_next) {
		struct net_address address = { .len = local->len };

		if (at->ifa_addr == nullptr || at->ifa_addr->sa_family != local->sa.any.sa_family)
			continue;
		if (at->ifa_addr->sa_family == AF_INET) {
			address.sa.v4 = *(const struct sockaddr_in *) (const void *) at->ifa_addr;
			address.sa.v4.sin_port = local->sa.v4.sin_port;
		} else {
			address.sa.v6 = *(const struct sockaddr_in6 *) (const void *) at->ifa_addr;
			address.sa.v6.sin6_port = local->sa.v6.sin6_port;
		}
		if (!net_address_equal(&address, local) && !loopback_v4(at, local))
			continue;
		index = if_nametoindex(at->ifa_name);
		flags = at->ifa_flags;
	}
	freeifaddrs(list);
	if (index == 0)
		return -EADDRNOTAVAIL;
	*ret_index = index;
	*ret_flags = flags;
	return 0;
}

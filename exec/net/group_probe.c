/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A temporary socket that tests a multicast group before a link uses it.  It borrows the buffers
 * and keys of the best open link.
 */
#include "exec/net/links_internal.h"

#include <errno.h>
#include <linux/filter.h>
#include <netinet/udp.h>
#include <unistd.h>

#define RECEIVE_BUDGET	256u

/* The group may already carry the ring's data, which would crowd out the probes. */
static int
length_filter_set(int fd, uint32_t len)
{
	struct sock_filter code[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_LEN, 0),
		BPF_STMT(BPF_ALU | BPF_SUB | BPF_K, sizeof(struct udphdr)),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, len, 2, 0),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, len + NET_SEAL_BYTES, 1, 0),
		BPF_STMT(BPF_RET | BPF_K, 0),
		BPF_STMT(BPF_RET | BPF_K, UINT32_MAX),
	};
	const struct sock_fprog filter = { sizeof code / sizeof code[0], code };

	return setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter) < 0 ? -errno
	    : 0;
}

static int
socket_join(const struct net_socket *one, unsigned int interface, uint8_t ttl)
{
	int r = socket_option(one->fd, SOL_SOCKET, SO_REUSEADDR, 1);

	if (r < 0)
		return r;
	if (bind(one->fd, &one->local.sa.any, one->local.len) < 0)
		return -errno;
	r = udp_group_sender_set(one->fd, one->local.sa.any.sa_family, interface, ttl);
	return r < 0 ? r : udp_group_join(one->fd, &one->local, interface);
}

int
group_probe_open(const struct net_address *local, const struct net_group *group, uint32_t len,
    struct net_socket *ret_socket)
{
	const int family = group->address.sa.any.sa_family;
	unsigned int interface, flags;
	int r = socket_interface_find(local, &interface, &flags);

	if (r < 0)
		return r;
	ret_socket->fd = socket(family, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_UDP);
	if (ret_socket->fd < 0)
		return -errno;
	ret_socket->local = group->address;
	if (family == AF_INET6)
		ret_socket->local.sa.v6.sin6_scope_id = interface;
	r = length_filter_set(ret_socket->fd, len);
	if (r == 0)
		r = socket_join(ret_socket, interface, group->ttl);
	if (r < 0)
		group_probe_close(ret_socket);
	return r;
}

void
group_probe_close(struct net_socket *one)
{
	if (one->local.len != 0)
		(void) close(one->fd);
	one->local.len = 0;
}

void
group_probe_send(struct links *links, const struct net_socket *one, const uint8_t *data,
    size_t len)
{
	if (one->local.len == 0 || links->open_count == 0)
		return;
	data = seal_frame(links->link[links->order[0]].net, data, &len);
	if (data != nullptr)
		(void) sendto(one->fd, data, len, 0, &one->local.sa.any, one->local.len);
}

void
group_probe_receive(struct links *links, const struct net_socket *one, net_receive_fn receive,
    void *host)
{
	struct net *net;

	if (one->local.len == 0 || links->open_count == 0)
		return;
	net = links->link[links->order[0]].net;
	cs_assert(!net->receiving);
	net->receiving = true;
	(void) socket_receive(net, one->fd, RECEIVE_BUDGET, receive, host);
	net->receiving = false;
}

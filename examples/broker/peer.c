/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Finds the user at the other end of a TCP connection.  The kernel knows it if that end is a socket
 * in the same network namespace; see sock_diag(7).
 */
#include "broker.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>

union address {
	struct sockaddr any;
	struct sockaddr_in v4;
	struct sockaddr_in6 v6;
};

/* Describes the peer's socket, whose source is our destination. */
static bool
request_fill(int fd, struct inet_diag_req_v2 *request)
{
	union address own = { .v6 = { 0 } }, peer = own;
	socklen_t own_size = sizeof own, peer_size = sizeof peer;
	struct inet_diag_sockid *id = &request->id;

	if (getsockname(fd, &own.any, &own_size) < 0 || getpeername(fd, &peer.any, &peer_size) < 0)
		return false;
	request->sdiag_family = (uint8_t) peer.any.sa_family;
	request->sdiag_protocol = IPPROTO_TCP;
	id->idiag_cookie[0] = id->idiag_cookie[1] = INET_DIAG_NOCOOKIE;
	id->idiag_sport = peer.v4.sin_port;	/* Both families have it at the same place. */
	id->idiag_dport = own.v4.sin_port;
	if (peer.any.sa_family == AF_INET) {
		id->idiag_src[0] = peer.v4.sin_addr.s_addr;
		id->idiag_dst[0] = own.v4.sin_addr.s_addr;
	} else {
		memcpy(id->idiag_src, &peer.v6.sin6_addr, sizeof id->idiag_src);
		memcpy(id->idiag_dst, &own.v6.sin6_addr, sizeof id->idiag_dst);
		id->idiag_if = peer.v6.sin6_scope_id;
	}
	return true;
}

bool
peer_is_own_user(int fd)
{
	struct { struct nlmsghdr head; struct inet_diag_req_v2 body; } request = {
		.head = { sizeof request, SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST, 0, 0 }
	};
	struct { struct nlmsghdr head; struct inet_diag_msg body; } reply;
	int kernel = socket(AF_NETLINK, SOCK_DGRAM | SOCK_NONBLOCK, NETLINK_SOCK_DIAG);
	bool is_found;

	if (kernel < 0)
		return false;
	is_found = request_fill(fd, &request.body) && send(kernel, &request, sizeof request, 0) > 0
	    && recv(kernel, &reply, sizeof reply, 0) == sizeof reply
	    && reply.head.nlmsg_type == SOCK_DIAG_BY_FAMILY;
	close(kernel);
	/* For a remote peer the kernel may find a listener on that port.  A socket that its program
	 * has closed has no inode, and may show user 0. */
	return is_found && reply.body.idiag_state != TCP_LISTEN && reply.body.idiag_inode != 0
	    && reply.body.idiag_uid == geteuid();
}

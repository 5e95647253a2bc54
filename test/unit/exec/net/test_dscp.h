/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A socket that tells with which DSCP its datagrams were marked.
 */
#ifndef TEST_DSCP_H
#define TEST_DSCP_H
#include <poll.h>
#include <string.h>

#include "exec/net/net.h"
#include "test/support/libcheck.h"

/* Binds to `address`, which gets the port that the kernel chose. */
static inline int
test_dscp_socket(struct net_address *address)
{
	bool v4 = address->sa.any.sa_family == AF_INET;
	int fd = socket(address->sa.any.sa_family, SOCK_DGRAM, 0), on = 1;

	ck_assert_int_ge(fd, 0);
	ck_assert_int_eq(setsockopt(fd, v4 ? IPPROTO_IP : IPPROTO_IPV6,
	    v4 ? IP_RECVTOS : IPV6_RECVTCLASS, &on, sizeof on), 0);
	ck_assert_int_eq(bind(fd, &address->sa.any, address->len), 0);
	ck_assert_int_eq(getsockname(fd, &address->sa.any, &address->len), 0);
	return fd;
}

/* Waits for a datagram, and takes it. */
static inline int
test_dscp_next(int fd)
{
	alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(int))];
	struct msghdr header = { .msg_control = control, .msg_controllen = sizeof control };
	struct pollfd look = { .fd = fd, .events = POLLIN };
	const struct cmsghdr *cmsg;
	int class;

	ck_assert_int_eq(poll(&look, 1, 5000), 1);
	ck_assert_int_eq(recvmsg(fd, &header, 0), 0);
	cmsg = CMSG_FIRSTHDR(&header);
	ck_assert_ptr_nonnull(cmsg);
	if (cmsg->cmsg_level == IPPROTO_IP)
		return CMSG_DATA(cmsg)[0] >> 2;
	memcpy(&class, CMSG_DATA(cmsg), sizeof class);
	return class >> 2;
}
#endif

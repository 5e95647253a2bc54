/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Preloaded into boothd.  Since Linux 6.8, the last datagram of a list of addresses also contains
 * the end of the list.  Version 1.0 of booth expects the end in a datagram of its own, and hangs.
 * This library cuts the end off, and returns it to the next call.
 */
#include <linux/netlink.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

static unsigned char kept[64];
static size_t kept_bytes;

/* The position of an NLMSG_DONE behind other messages, or 0. */
static size_t
end_of_list(const unsigned char *data, size_t len)
{
	size_t at = 0;

	while (at + sizeof(struct nlmsghdr) <= len) {
		struct nlmsghdr header;

		memcpy(&header, data + at, sizeof header);
		if (header.nlmsg_type == NLMSG_DONE)
			return at;
		if (header.nlmsg_len < sizeof header)
			break;
		at += NLMSG_ALIGN(header.nlmsg_len);
	}
	return 0;
}

ssize_t __attribute__((visibility("default")))
recvmsg(int fd, struct msghdr *msg, int flags)
{
	unsigned char *data = msg->msg_iov[0].iov_base;
	const struct sockaddr_nl *from = msg->msg_name;
	ssize_t n;
	size_t at;

	if (kept_bytes > 0) {
		n = (ssize_t) kept_bytes;
		memcpy(data, kept, kept_bytes);
		kept_bytes = 0;
		return n;
	}
	n = syscall(SYS_recvmsg, fd, msg, flags);
	if (n <= 0 || from == nullptr || from->nl_family != AF_NETLINK)
		return n;
	at = end_of_list(data, (size_t) n);
	if (at == 0 || (size_t) n - at > sizeof kept)
		return n;
	kept_bytes = (size_t) n - at;
	memcpy(kept, data + at, kept_bytes);
	return (ssize_t) at;
}

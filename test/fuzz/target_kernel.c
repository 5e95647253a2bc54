/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fuzzes the input from the kernel: the error queue of a socket, which has values of ICMP packets,
 * and the netlink messages about addresses and links.  The sources are included, and their calls
 * that receive are replaced, so there is no socket.
 */
#include "exec/net/net_internal.h"

#include <sanitizer/asan_interface.h>

#include "test/fuzz/input.h"

#define BEHIND_BYTES	256u

static int errors_give(struct mmsghdr *message, unsigned int count);
static ssize_t netlink_give(char *buffer, size_t size);
#define recvmmsg(fd, message, count, flags, time)	errors_give(message, count)
#define recv(fd, buffer, size, flags)	((void) (fd), netlink_give((char *) (buffer), size))
#include "exec/address/address_watch.c"
#include "exec/net/evidence.c"

static struct input in;
static struct net_address address[2];		/* of two peers, and of our two links */

void
log_write(unsigned int subsys, int priority, const char *function, const char *file, int line,
    const char *format, ...)
{
	(void) subsys, (void) priority, (void) function, (void) file, (void) line, (void) format;
}

/* The input changes a real message.  The result is cut off where the room ends. */
static size_t
changed_copy(void *to, size_t room, const void *real, size_t len)
{
	uint8_t *block = input_changed(&in, real, &len);

	len = len < room ? len : room;
	memcpy(to, block, len);
	free(block);
	return len;
}

static void
error_give(struct msghdr *header)
{
	static const struct sock_extended_err errors[] = {
		{ ECONNREFUSED, SO_EE_ORIGIN_ICMP, ICMP_DEST_UNREACH, ICMP_PORT_UNREACH, 0, 0, {} },
		{ ECONNREFUSED, SO_EE_ORIGIN_ICMP6, ICMP6_DST_UNREACH, ICMP6_DST_UNREACH_NOPORT, 0,
		    0, {} },
		{ EMSGSIZE, SO_EE_ORIGIN_ICMP, ICMP_DEST_UNREACH, ICMP_FRAG_NEEDED, 0, 576, {} },
		{ EMSGSIZE, SO_EE_ORIGIN_LOCAL, 0, 0, 0, 1500, {} },
	};
	const uint32_t kind = input_number(&in, 1) % 4;
	const struct net_address *to = &address[kind % 2];
	struct cmsghdr *cmsg = header->msg_control;
	size_t len;

	header->msg_namelen = (socklen_t) changed_copy(header->msg_name, header->msg_namelen,
	    &to->sa, to->len);
	*cmsg = (struct cmsghdr) { .cmsg_level = kind % 2 ? IPPROTO_IPV6 : IPPROTO_IP,
	    .cmsg_type = kind % 2 ? IPV6_RECVERR : IP_RECVERR,
	    .cmsg_len = CMSG_LEN(sizeof errors[0]) };
	memcpy(CMSG_DATA(cmsg), &errors[kind], sizeof errors[0]);
	len = changed_copy(cmsg, header->msg_controllen, cmsg, cmsg->cmsg_len);
	/* The kernel writes these lengths itself, and ends a message where the room ends. */
	header->msg_controllen = len;
	for (cmsg = CMSG_FIRSTHDR(header); cmsg != nullptr; cmsg = CMSG_NXTHDR(header, cmsg)) {
		const size_t left = len - (size_t) ((char *) cmsg - (char *) header->msg_control);

		cmsg->cmsg_len = cmsg->cmsg_len < left ? cmsg->cmsg_len : left;
	}
}

static int
errors_give(struct mmsghdr *message, unsigned int count)
{
	unsigned int got = 0;

	while (got < count && in.left > 0)
		error_give(&message[got++].msg_hdr);
	return got > 0 ? (int) got : -1;
}

static void
on_refused(void *host, uint32_t node_id)
{
	FUZZ_REQUIRE(node_id == 1 || node_id == 2);
	*(uint64_t *) host += 1;
}

static void
errors_check(uint32_t ignored)
{
	static struct net net = { .fd = { -1 }, .fragment_bytes_max = 1200 };
	uint64_t reports = 0;

	if (net.peers.used_count == 0) {
		net_peers_init(&net.peers);
		for (uint32_t i = 0; i < 2; i++)
			(void) peers_set(&net.peers, &(struct net_peer) { i + 1, address[i] });
	}
	net.peers.slot[0].ignored = ignored != 0;
	net.narrow = false;
	net.stats.refused = 0;
	net.errors_waiting = true;
	evidence_report(&net, on_refused, &reports);
	FUZZ_REQUIRE(reports <= 2 - ignored && (reports > 0) == (net.stats.refused > 0));
}

/* Behind the datagram are huge lengths, so reading on also fails without a sanitizer. */
static ssize_t
netlink_give(char *buffer, size_t size)
{
	static const uint16_t types[] = { RTM_NEWADDR, RTM_DELADDR, RTM_NEWLINK, RTM_DELLINK };
	const uint32_t kind = input_number(&in, 1), v6 = kind / 4 % 2;
	const unsigned short attribute_bytes = (unsigned short) RTA_LENGTH(v6 ? 16 : 4);
	struct {
		struct nlmsghdr head;
		union {
			struct ifaddrmsg address;
			struct ifinfomsg link;
			char bytes[64];
		};
	} real = { .head.nlmsg_type = types[kind % 4], .bytes = "" };
	struct rtattr *attribute = (void *) (real.bytes + sizeof real.address);
	size_t len = NLMSG_LENGTH(sizeof real.address) + 2u * attribute_bytes;

	ASAN_UNPOISON_MEMORY_REGION(buffer, size);
	errno = kind == UINT8_MAX ? ENOBUFS : EAGAIN;
	if (in.left == 0 || errno == ENOBUFS)
		return -1;
	real.head.nlmsg_len = (uint32_t) len;
	real.address.ifa_family = v6 ? AF_INET6 : AF_INET;
	real.address.ifa_index = 1 + v6;
	for (unsigned short type = IFA_ADDRESS; type <= IFA_LOCAL; type++) {
		*attribute = (struct rtattr) { attribute_bytes, type };
		memcpy(RTA_DATA(attribute), v6 ? (void *) &address[1].sa.v6.sin6_addr
		    : &address[0].sa.v4.sin_addr, v6 ? 16 : 4);
		attribute = (void *) ((char *) attribute + attribute_bytes);
	}
	len = changed_copy(buffer, size - BEHIND_BYTES, &real, len);
	if (len == 0)
		return 0;
	memset(buffer + len, 0x7f, BEHIND_BYTES);
	ASAN_POISON_MEMORY_REGION(buffer + len, size - len);
	return (ssize_t) len;
}

static void
netlink_check(enum reach reach)
{
	static struct follower follower = { .count = 2 };
	bool ours;

	for (uint32_t i = 0; i < 2; i++)
		follower.address[i] = (struct followed) { .link = i, .local = address[i],
		    .interface = i + 1, .reach = reach };
	ours = messages_take(&follower);
	FUZZ_REQUIRE(ours || !(follower.address[0].disturbed || follower.address[1].disturbed));
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	uint32_t choice;

	address[0] = (struct net_address) { .len = sizeof address[0].sa.v4,
	    .sa.v4 = { AF_INET, htons(5405), { htonl(0xc0000201) }, {} } };
	address[1] = (struct net_address) { .len = sizeof address[1].sa.v6,
	    .sa.v6 = { AF_INET6, htons(5405), 0, IN6ADDR_LOOPBACK_INIT, 0 } };
	in = (struct input) { data, len };
	choice = input_number(&in, 1);
	if (choice % 2 == 0)
		errors_check(choice / 2 % 2);
	else
		netlink_check(choice / 2 % 2 == 0 ? REACHED : NO_ADDRESS);
	return 0;
}

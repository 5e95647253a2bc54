/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Measures the limit of the machine: UDP sockets move bytes from each sender to all other nodes,
 * with the packet size and the offloads of the daemon.  No byte is ordered, checked, kept or given
 * to a client.  Receivers acknowledge, so that no time is spent on datagrams that are dropped.
 * The network must not lose any.
 *
 *	udplimit NODE SENDERS SECONDS ADDRESS...
 *
 * Each node runs one process, and nodes 1 to SENDERS send.  The output is the number of this node's
 * bytes that reached all others in a second.
 */
#include "config.h"
#include <arpa/inet.h>
#include <err.h>
#include <netinet/udp.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/util/clock.h>

#define NODES_MAX	128u
#define PORT		5500u		/* of the first node; the others follow */
#define SEGMENT_BYTES	1472
#define TRAIN_BYTES	(44u * SEGMENT_BYTES)
#define TRAINS		8u		/* in one call */
#define WINDOW_BYTES	(4u * TRAINS * TRAIN_BYTES)
#define WARM_NS		(200 * MS_NS)

static struct peer {
	struct sockaddr_in address;
	bool heard;
	uint64_t received, told, acknowledged;
} peer[NODES_MAX];
static size_t self, count;
static int fd;
static uint8_t buffer[TRAINS][65536];

static void
option_set(int level, int option, int value)
{
	if (setsockopt(fd, level, option, &value, sizeof value) < 0)
		err(1, "setsockopt");
}

static void
send_to(const struct peer *to, const void *data, size_t len)
{
	if (to != &peer[self]
	    && sendto(fd, data, len, 0, (const void *) &to->address, sizeof to->address) < 0)
		err(1, "sendto");
}

static void
acknowledge(struct peer *to)
{
	to->told = to->received;
	send_to(to, &to->told, sizeof to->told);
}

static void
receive(int wait_ms)
{
	struct pollfd ready = { .fd = fd, .events = POLLIN };
	struct sockaddr_in source[TRAINS];
	struct mmsghdr message[TRAINS];
	struct iovec iov[TRAINS];
	int got;

	for (size_t i = 0; i < TRAINS; i++) {
		iov[i] = (struct iovec) { buffer[i], sizeof buffer[i] };
		message[i].msg_hdr = (struct msghdr) { .msg_name = &source[i],
		    .msg_namelen = sizeof source[i], .msg_iov = &iov[i], .msg_iovlen = 1 };
	}
	got = recvmmsg(fd, message, TRAINS, MSG_DONTWAIT, nullptr);
	if (got < 0)
		(void) poll(&ready, 1, wait_ms);
	for (int i = 0; i < got; i++) {
		struct peer *from = &peer[(ntohs(source[i].sin_port) - PORT) % count];

		if (message[i].msg_len == sizeof from->acknowledged)
			memcpy(&from->acknowledged, buffer[i], sizeof from->acknowledged);
		else
			from->received += message[i].msg_len;
		if (!from->heard || from->received - from->told >= WINDOW_BYTES / 4)
			acknowledge(from);
		from->heard = true;
	}
}

static void
peers_await(void)
{
	const uint64_t until_ns = clock_now_ns() + 10 * SEC_NS;

	for (size_t i = 0; i < count; i++)
		acknowledge(&peer[i]);
	for (size_t i = 0; i < count; i++)
		for (; i != self && !peer[i].heard; receive(10))
			if (clock_now_ns() > until_ns)
				errx(1, "Node %zu does not answer.", i + 1);
}

/* Returns the bytes that all others have acknowledged since the start. */
static uint64_t
run(bool sends, uint64_t for_ns)
{
	static uint64_t sent;
	const uint64_t until_ns = clock_now_ns() + for_ns;
	uint64_t arrived;

	do {
		arrived = sent;
		for (size_t i = 0; i < count; i++)
			if (i != self && peer[i].acknowledged < arrived)
				arrived = peer[i].acknowledged;
		for (; sends && sent - arrived < WINDOW_BYTES; sent += TRAIN_BYTES)
			for (size_t i = 0; i < count; i++)
				send_to(&peer[i], buffer[0], TRAIN_BYTES);
		receive(10);
	} while (clock_now_ns() < until_ns);
	return arrived;
}

int
main(int argc, char **argv)
{
	double seconds;
	char *end;

	if (argc < 6 || (count = (size_t) argc - 4) > NODES_MAX
	    || (self = strtoul(argv[1], nullptr, 10) - 1) >= count
	    || !((seconds = strtod(argv[3], &end)) > 0) || *end != '\0')
		errx(2, "usage: udplimit NODE SENDERS SECONDS ADDRESS ADDRESS...");
	for (size_t i = 0; i < count; i++) {
		peer[i].address.sin_family = AF_INET;
		peer[i].address.sin_port = htons((uint16_t) (PORT + i));
		if (inet_pton(AF_INET, argv[4 + i], &peer[i].address.sin_addr) != 1)
			errx(2, "%s is not an IPv4 address.", argv[4 + i]);
	}
	fd = socket(AF_INET, SOCK_DGRAM, 0);
	option_set(SOL_SOCKET, SO_RCVBUFFORCE, (int) (2 * count * WINDOW_BYTES));
	option_set(IPPROTO_UDP, UDP_SEGMENT, SEGMENT_BYTES);
	option_set(IPPROTO_UDP, UDP_GRO, 1);
	if (bind(fd, (const void *) &peer[self].address, sizeof peer[self].address) < 0)
		err(1, "bind");
	memset(buffer, 1, sizeof buffer);
	peers_await();

	const bool sends = self < strtoul(argv[2], nullptr, 10);
	const uint64_t before = run(sends, WARM_NS);

	printf("%.0f\n", (double) (run(sends, (uint64_t) (seconds * 1e9)) - before) / seconds);
	return 0;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Somebody on the network without the key.  He records frames that pass on the interfaces of this
 * network namespace, and sends them to one node: again as they are, damaged, or with invented
 * content behind a known beginning.
 *
 *	flood ADDRESS RATE SECONDS	prints how many datagrams a second it sent
 */
#include <arpa/inet.h>
#include <linux/if_ether.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "exec/base/prng.h"

#define PORT		5405
#define RECORDED	256u
#define FRAME_BYTES_MAX	2048u
#define BATCH		100u
#define RECORD_NS	UINT64_C(2000000000)	/* at most */

struct recorded {
	uint8_t data[FRAME_BYTES_MAX];
	size_t len;
};

static struct recorded recorded[RECORDED];

static uint64_t
now_ns(void)
{
	struct timespec now;

	(void) clock_gettime(CLOCK_MONOTONIC, &now);
	return (uint64_t) now.tv_sec * UINT64_C(1000000000) + (uint64_t) now.tv_nsec;
}

/* Frames of all nodes; returns their number. */
static size_t
record(void)
{
	static uint8_t packet[1 << 16];
	int fd = socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, htons(ETH_P_ALL));
	uint64_t end_ns = now_ns() + RECORD_NS;
	size_t count = 0;

	while (fd >= 0 && count < RECORDED && now_ns() < end_ns) {
		ssize_t got = recv(fd, packet, sizeof packet, 0);
		const uint8_t *frame = got <= 0 ? nullptr
		    : memmem(packet, (size_t) got, "CSTr\002", 5);
		size_t len = frame == nullptr ? 0 : (size_t) (packet + got - frame);

		if (len == 0 || len > FRAME_BYTES_MAX)
			continue;
		memcpy(recorded[count].data, frame, len);
		recorded[count++].len = len;
	}
	if (fd >= 0)
		(void) close(fd);
	return count;
}

static size_t
datagram_make(struct prng *prng, size_t count, uint8_t to[FRAME_BYTES_MAX])
{
	const struct recorded *frame = &recorded[prng_below(prng, count)];

	memcpy(to, frame->data, frame->len);
	switch (prng_below(prng, 3)) {
	case 0:		/* again */
		break;
	case 1:		/* damaged */
		to[prng_below(prng, frame->len)] ^= (uint8_t) (1 + prng_below(prng, 255));
		break;
	default:	/* tidy: open set: forged */
		for (size_t at = 8; at < frame->len; at += 8) {
			uint64_t word = prng_u64(prng);

			memcpy(to + at, &word, frame->len - at < 8 ? frame->len - at : 8);
		}
		break;
	}
	return frame->len;
}

static uint64_t
flood(int fd, size_t count, uint64_t rate, uint64_t begin_ns, uint64_t end_ns)
{
	static uint8_t data[BATCH][FRAME_BYTES_MAX];
	struct prng prng = { .state = begin_ns };
	struct mmsghdr message[BATCH];
	struct iovec part[BATCH];
	uint64_t sent = 0, at_ns;
	size_t next = 0;

	for (size_t i = 0; i < BATCH; i++) {
		part[i] = (struct iovec) { data[i], datagram_make(&prng, count, data[i]) };
		message[i] = (struct mmsghdr) {
			.msg_hdr = { .msg_iov = &part[i], .msg_iovlen = 1 },
		};
	}
	while ((at_ns = now_ns()) < end_ns) {
		int got;

		if (sent * UINT64_C(1000000000) / rate > at_ns - begin_ns)
			continue;
		/* Making them takes longer than sending them. */
		for (size_t i = 0; i < BATCH / 10; i++, next = (next + 1) % BATCH)
			part[next].iov_len = datagram_make(&prng, count, data[next]);
		got = sendmmsg(fd, message, BATCH, 0);
		sent += got > 0 ? (uint64_t) got : 0;
	}
	return sent;
}

int
main(int argc, char **argv)
{
	struct sockaddr_in to = { .sin_family = AF_INET, .sin_port = htons(PORT) };
	uint64_t rate, seconds, begin_ns, sent;
	size_t count;
	int fd;

	if (argc != 4 || inet_pton(AF_INET, argv[1], &to.sin_addr) != 1)
		return 2;
	rate = strtoull(argv[2], nullptr, 10);
	seconds = strtoull(argv[3], nullptr, 10);
	count = record();
	fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (count == 0 || rate == 0 || seconds == 0 || fd < 0
	    || connect(fd, (const struct sockaddr *) &to, sizeof to) < 0) {
		fprintf(stderr, "flood: nothing recorded, or no way to the node\n");
		return 1;
	}
	begin_ns = now_ns();
	sent = flood(fd, count, rate, begin_ns, begin_ns + seconds * UINT64_C(1000000000));
	printf("%llu\n", (unsigned long long) (sent / seconds));
	return 0;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Looks at all datagrams to port 5405 on the interfaces of this network namespace, until SIGTERM.
 * Every one must be a sealed frame, none may contain one of the given words, and no two different
 * ones may have the same session and counter.  (The same frame is seen several times: it is sent
 * to several nodes, and passes several interfaces.)
 *
 *	sniffer WORD...		prints the number of frames; status 1: something was wrong
 */
#include <arpa/inet.h>
#include <errno.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/virtio_net.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#define PORT		5405u
#define SLOTS		(1u << 23)	/* frames that can be told apart; a power of two */
#define SESSION_AT	8u
#define COUNTER_AT	32u
#define HEADER_BYTES	40u

struct seen {
	uint64_t nonce, content;	/* hashes; 0: free */
};

static struct {
	struct seen *seen;
	size_t count, repeated, faults, lines;
	char **words;
} sniffer;
static volatile sig_atomic_t stopped;

static void
on_signal(int)
{
	stopped = 1;
}

static uint64_t
hash(uint64_t sum, const uint8_t *data, size_t len)
{
	for (size_t i = 0; i < len; i++)
		sum = (sum ^ data[i]) * UINT64_C(0x100000001b3);
	sum ^= sum >> 31;
	return sum == 0 ? 1 : sum;
}

static void
fault(const char *what)
{
	static const char *last;

	sniffer.faults++;
	if (what == last)
		return;
	last = what;
	if (sniffer.lines++ < 20)
		printf("fault: %s\n", what);
}

static void
frame_take(const uint8_t *data, size_t len)
{
	struct seen frame;
	size_t at;

	if (len == 0)		/* makes the machine look for another's hardware address */
		return;
	for (char **word = sniffer.words; *word != nullptr; word++)
		if (memmem(data, len, *word, strlen(*word)) != nullptr)
			fault(*word);
	if (len < HEADER_BYTES || memcmp(data, "CSTr\002", 5) != 0) {
		fault("a datagram is no sealed frame");
		return;
	}
	frame.nonce = hash(hash(1, data + SESSION_AT, 16), data + COUNTER_AT, 4);
	frame.content = hash(2, data, len);
	for (at = frame.nonce % SLOTS; sniffer.seen[at].nonce != 0; at = (at + 1) % SLOTS) {
		if (sniffer.seen[at].nonce != frame.nonce)
			continue;
		if (sniffer.seen[at].content != frame.content)
			fault("a nonce was used twice");
		sniffer.repeated++;
		return;
	}
	if (sniffer.count == SLOTS / 2) {
		fault("too many frames");
		return;
	}
	sniffer.seen[at] = frame;
	sniffer.count++;
}

/* An Ethernet packet behind the header that tells how it will be cut into datagrams. */
static void
packet_take(const uint8_t *data, size_t len)
{
	struct virtio_net_hdr offload;
	size_t ip = sizeof offload + ETH_HLEN, udp, payload, segment;
	bool v4;

	if (len < ip + 48)
		return;
	memcpy(&offload, data, sizeof offload);
	v4 = data[ip] >> 4 == 4;
	udp = ip + (v4 ? (size_t) (data[ip] & 15) * 4 : 40);
	if (data[ip + (v4 ? 9 : 6)] != IPPROTO_UDP || udp + 8 > len
	    || (unsigned int) (data[udp + 2] << 8 | data[udp + 3]) != PORT)
		return;
	/* Behind the datagram there may be padding. */
	payload = (size_t) (data[udp + 4] << 8 | data[udp + 5]);
	if (payload < 8 || udp + payload > len)
		payload = len - udp;
	data += udp + 8;
	payload -= 8;
	segment = offload.gso_type == VIRTIO_NET_HDR_GSO_NONE ? payload : offload.gso_size;
	do {
		size_t part = payload < segment ? payload : segment;

		frame_take(data, part);
		data += part;
		payload -= part;
	} while (payload > 0);
}

static int
packets_open(void)
{
	int fd = socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC, htons(ETH_P_ALL)), on = 1;
	int room = 64 << 20;
	struct timeval patience = { .tv_usec = 100000 };

	if (fd < 0 || setsockopt(fd, SOL_PACKET, PACKET_VNET_HDR, &on, sizeof on) < 0
	    || setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience) < 0)
		return -1;
	if (setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &room, sizeof room) < 0)
		(void) setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &room, sizeof room);
	return fd;
}

int
main(int, char **argv)
{
	static uint8_t packet[1 << 17];
	int fd = packets_open();

	if (fd < 0) {
		perror("sniffer");
		return 2;
	}
	sniffer.words = argv + 1;
	sniffer.seen = calloc(SLOTS, sizeof *sniffer.seen);
	if (sniffer.seen == nullptr)
		return 2;
	(void) signal(SIGTERM, on_signal);
	printf("ready\n");
	(void) fflush(stdout);
	while (!stopped) {
		ssize_t got = recv(fd, packet, sizeof packet, 0);

		if (got > 0)
			packet_take(packet, (size_t) got);
		else if (errno != EAGAIN && errno != EINTR)
			break;
	}
	printf("%zu frames, %zu copies, %zu faults\n", sniffer.count, sniffer.repeated,
	    sniffer.faults);
	return sniffer.faults > 0;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A long cable, for kernels without netem.  It makes two tap devices, and passes each packet from
 * one to the other after a delay.
 *
 *	usage: delay DEVICE DEVICE MICROSECONDS
 */
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

#define PACKETS_MAX	16384u
#define BATCH		32u
#define SEC_NS		UINT64_C(1000000000)

struct packet {
	uint64_t due_ns;
	size_t len;
	uint8_t data[1536];
};

static struct way {
	size_t first, count;
	struct packet packet[PACKETS_MAX];
} ways[2];

static uint64_t
now_ns(void)
{
	struct timespec now;

	(void) clock_gettime(CLOCK_MONOTONIC, &now);
	return (uint64_t) now.tv_sec * SEC_NS + (uint64_t) now.tv_nsec;
}

static int
tap_open(const char *name)
{
	struct ifreq request = { .ifr_flags = IFF_TAP | IFF_NO_PI };
	const int fd = open("/dev/net/tun", O_RDWR | O_NONBLOCK);

	(void) snprintf(request.ifr_name, sizeof request.ifr_name, "%s", name);
	if (fd < 0 || ioctl(fd, TUNSETIFF, &request) < 0) {
		perror(name);
		exit(EXIT_FAILURE);
	}
	return fd;
}

static void
way_take(struct way *way, int fd, uint64_t delay_ns)
{
	for (size_t i = 0; i < BATCH && way->count < PACKETS_MAX; i++) {
		struct packet *packet = &way->packet[(way->first + way->count) % PACKETS_MAX];
		const ssize_t len = read(fd, packet->data, sizeof packet->data);

		if (len <= 0)
			return;
		packet->len = (size_t) len;
		packet->due_ns = now_ns() + delay_ns;
		way->count++;
	}
}

/* Returns the time until the next packet is due. */
static uint64_t
way_give(struct way *way, int fd)
{
	const uint64_t at_ns = now_ns();

	for (size_t i = 0; way->count > 0; i++) {
		const struct packet *packet = &way->packet[way->first];

		if (packet->due_ns > at_ns)
			return packet->due_ns - at_ns;
		if (i == BATCH)
			return 0;
		if (write(fd, packet->data, packet->len) < 0)
			perror("delay");
		way->first = (way->first + 1) % PACKETS_MAX;
		way->count--;
	}
	return SEC_NS - 1;
}

int
main(int argc, char **argv)
{
	struct pollfd tap[2] = { { .events = POLLIN }, { .events = POLLIN } };
	uint64_t delay_ns;

	if (argc != 4) {
		fprintf(stderr, "usage: delay DEVICE DEVICE MICROSECONDS\n");
		return 2;
	}
	tap[0].fd = tap_open(argv[1]);
	tap[1].fd = tap_open(argv[2]);
	delay_ns = 1000 * strtoull(argv[3], NULL, 10);
	for (;;) {
		struct timespec wait = { .tv_nsec = SEC_NS - 1 };

		for (size_t i = 0; i < 2; i++) {
			uint64_t due_ns;

			if (tap[i].revents != 0)
				way_take(&ways[i], tap[i].fd, delay_ns);
			due_ns = way_give(&ways[i], tap[1 - i].fd);
			wait.tv_nsec = due_ns < (uint64_t) wait.tv_nsec ? (long) due_ns : wait.tv_nsec;
		}
		if (ppoll(tap, 2, &wait, NULL) < 0 || ((tap[0].revents | tap[1].revents) & POLLERR))
			return EXIT_FAILURE;
	}
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A line that delays each packet, as a satellite link does.  Its ends are two tap devices, each in
 * a network namespace of its own:
 *
 *	slow_line MS[,BACK_MS] PID DEVICE PID DEVICE
 *
 * PID is a process in the namespace.  The program prints "ready" when both devices exist.  SIGUSR1
 * ends the delay, and SIGUSR2 resumes it.  BACK_MS is another delay towards the first device.
 */
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include <errno.h>
#include <fcntl.h>
#include <linux/if.h>
#include <linux/if_tun.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

/* Packets on their way in one direction; further packets are lost. */
#define PACKETS_MAX	16384u
#define PACKET_BYTES	2048u
#define BATCH		32u	/* then the other direction gets its turn */

struct packet {
	uint64_t due_ns;
	size_t len;
	unsigned char data[PACKET_BYTES];
};

struct direction {		/* from one device to the other */
	int from, to;
	struct packet *packet;	/* a ring buffer for PACKETS_MAX packets */
	size_t first, count;
};

static volatile sig_atomic_t quick;

[[noreturn]] static void
die(const char *what)
{
	fprintf(stderr, "slow_line: %s: %s\n", what, strerror(errno));
	exit(1);
}

static void
on_signal(int signal_number)
{
	quick = signal_number == SIGUSR1;
}

static uint64_t
now_ns(void)
{
	struct timespec now;

	if (clock_gettime(CLOCK_MONOTONIC, &now) < 0)
		die("clock");
	return (uint64_t) now.tv_sec * 1000000000u + (uint64_t) now.tv_nsec;
}

static int
device_open(const char *pid, const char *name)
{
	struct ifreq request = { .ifr_flags = IFF_TAP | IFF_NO_PI };
	char path[64];
	int space, fd;

	(void) snprintf(path, sizeof path, "/proc/%s/ns/net", pid);
	space = open(path, O_RDONLY | O_CLOEXEC);
	if (space < 0 || setns(space, CLONE_NEWNET) < 0)
		die(path);
	(void) close(space);
	fd = open("/dev/net/tun", O_RDWR | O_NONBLOCK | O_CLOEXEC);
	if (fd < 0)
		die("/dev/net/tun");
	(void) snprintf(request.ifr_name, sizeof request.ifr_name, "%s", name);
	if (ioctl(fd, TUNSETIFF, &request) < 0)
		die(name);
	return fd;
}

static void
take(struct direction *way, uint64_t due_ns)
{
	unsigned char lost[PACKET_BYTES];

	for (size_t i = 0; i < BATCH; i++) {
		bool full = way->count == PACKETS_MAX;
		struct packet *packet = &way->packet[(way->first + way->count) % PACKETS_MAX];
		ssize_t len = read(way->from, full ? lost : packet->data, PACKET_BYTES);

		if (len <= 0)
			return;
		if (full)
			continue;
		packet->len = (size_t) len;
		packet->due_ns = due_ns;
		way->count++;
	}
}

/* Returns when the next packet is due. */
static uint64_t
give(struct direction *way)
{
	for (size_t i = 0; way->count > 0; i++) {
		struct packet *packet = &way->packet[way->first];

		if (!quick && packet->due_ns > now_ns())
			return packet->due_ns;
		if (i == BATCH)
			return 0;
		/* A device that is down or full loses the packet. */
		if (write(way->to, packet->data, packet->len) < 0 && errno == EBADF)
			die("write");
		way->first = (way->first + 1) % PACKETS_MAX;
		way->count--;
	}
	return UINT64_MAX;
}

int
main(int argc, char **argv)
{
	struct direction way[2] = { { .from = -1 }, { .from = -1 } };
	uint64_t delay_ns[2];
	char *rest;

	if (argc != 6) {
		fprintf(stderr, "usage: slow_line MS[,BACK_MS] PID DEVICE PID DEVICE\n");
		return 2;
	}
	delay_ns[0] = strtoull(argv[1], &rest, 10) * 1000000u;
	delay_ns[1] = *rest == ',' ? strtoull(rest + 1, nullptr, 10) * 1000000u : delay_ns[0];
	way[0].from = way[1].to = device_open(argv[2], argv[3]);
	way[1].from = way[0].to = device_open(argv[4], argv[5]);
	for (size_t i = 0; i < 2; i++) {
		way[i].packet = calloc(PACKETS_MAX, sizeof *way[i].packet);
		if (way[i].packet == nullptr)
			die("memory");
	}
	if (signal(SIGUSR1, on_signal) == SIG_ERR || signal(SIGUSR2, on_signal) == SIG_ERR)
		die("signal");
	puts("ready");
	(void) fflush(stdout);
	for (;;) {
		struct pollfd poll_fd[2] = {
			{ .fd = way[0].from, .events = POLLIN },
			{ .fd = way[1].from, .events = POLLIN },
		};
		uint64_t due_ns = give(&way[0]), other_ns = give(&way[1]), now = now_ns();
		struct timespec timeout = { .tv_sec = 1 };

		due_ns = due_ns < other_ns ? due_ns : other_ns;
		if (due_ns < now + 1000000000u) {
			timeout.tv_sec = 0;
			timeout.tv_nsec = due_ns > now ? (long) (due_ns - now) : 0;
		}
		(void) ppoll(poll_fd, 2, &timeout, nullptr);
		for (size_t i = 0; i < 2; i++)
			take(&way[i], now_ns() + delay_ns[i]);
	}
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fills a line from one network namespace to another, as a backup or a migration does.
 *
 *	backup tcp|stream|udp SECONDS NAMESPACE ADDRESS
 *
 * It sends from its own namespace to an IPv4 address of the other one, where it also receives.  tcp
 * is 16 streams, and udp is 100 Mbit/s whatever the line carries.  Ten times a second it prints the
 * milliseconds since its start, and the bytes that have arrived.  stream is one TCP stream that
 * slows down only after a loss, so it fills a queue whatever the kernel's default is.
 */
#include <arpa/inet.h>
#include <err.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define STREAMS		16
#define STEP_MS		2
#define UDP_BYTES	1400
#define UDP_PER_MS	9

static int from[STREAMS], to[STREAMS], stream_count = STREAMS;
static char data[1 << 18];

static long long
now_ms(void)
{
	struct timespec now;

	(void) clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

static void
streams_open(int type, const char *namespace, const char *text)
{
	for (int i = 0; i < stream_count; i++)
		from[i] = socket(AF_INET, type, 0);
	if (stream_count == 1 && setsockopt(from[0], IPPROTO_TCP, TCP_CONGESTION, "reno", 4) < 0)
		err(1, "reno");
	if (setns(open(namespace, O_RDONLY), CLONE_NEWNET) < 0)
		err(1, "%s", namespace);
	for (int i = 0; i < stream_count; i++) {
		struct sockaddr_in address = { .sin_family = AF_INET };
		socklen_t len = sizeof address;

		to[i] = socket(AF_INET, type, 0);
		if (inet_pton(AF_INET, text, &address.sin_addr) != 1
		    || bind(to[i], (struct sockaddr *) &address, len) < 0
		    || getsockname(to[i], (struct sockaddr *) &address, &len) < 0
		    || (type == SOCK_STREAM && listen(to[i], 1) < 0)
		    || connect(from[i], (struct sockaddr *) &address, len) < 0)
			err(1, "%s", text);
		if (type == SOCK_STREAM)
			to[i] = accept(to[i], nullptr, nullptr);
	}
}

int
main(int argc, char **argv)
{
	long long start_ms, ms, said_ms = 0, sent = 0, bytes = 0;
	ssize_t got;
	bool tcp;

	if (argc != 5)
		errx(2, "usage: backup tcp|stream|udp SECONDS NAMESPACE ADDRESS");
	tcp = strcmp(argv[1], "udp") != 0;
	if (strcmp(argv[1], "stream") == 0)
		stream_count = 1;
	streams_open(tcp ? SOCK_STREAM : SOCK_DGRAM, argv[3], argv[4]);
	start_ms = now_ms();
	while ((ms = now_ms() - start_ms) < 1000 * strtol(argv[2], nullptr, 10)) {
		for (; !tcp && sent < ms * UDP_PER_MS; sent++)
			(void) send(from[sent % STREAMS], data, UDP_BYTES, MSG_DONTWAIT);
		for (int i = 0; i < stream_count; i++) {
			if (tcp)
				(void) send(from[i], data, sizeof data, MSG_DONTWAIT);
			while ((got = recv(to[i], data, sizeof data, MSG_DONTWAIT)) > 0)
				bytes += got;
		}
		if (ms >= said_ms + 100) {
			said_ms = ms;
			(void) dprintf(STDOUT_FILENO, "%lld %lld\n", ms, bytes);
		}
		(void) usleep((useconds_t) (STEP_MS * 1000 * STREAMS / stream_count));
	}
	return 0;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A producer and a consumer for examples/broker.  It writes the frames of AMQP 1.0 itself, because
 * a client on Proton needs as much processor time as the broker, and would be what is measured.
 *
 *	amqpload PRODUCER_ADDRESS CONSUMER_ADDRESS SECONDS BYTES
 *
 * It sends for SECONDS, and waits until each message is accepted and has arrived in order.
 * Then it prints the messages a second, and its own share of one processor in percent.
 */
#include <arpa/inet.h>
#include <err.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdint.h>
#include <stdlib.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#define BUFFER_BYTES (1 << 20)
#define BODY_BYTES_MAX 16384	/* A message fits into one frame. */
#define CREDIT 1000
#define FIELDS_MAX 8

enum { OPEN = 0x10, BEGIN, ATTACH, FLOW, TRANSFER, DISPOSITION, DETACH };
enum { ACCEPTED = 0x24 };

static struct peer {
	int fd;
	size_t in_size, out_size;
	uint8_t in[BUFFER_BYTES], out[BUFFER_BYTES];
} producer, consumer;
static uint32_t sent, allowed, accepted, received, settled;
static size_t body_bytes;

static double
seconds(clockid_t clock)
{
	struct timespec now;

	clock_gettime(clock, &now);
	return (double) now.tv_sec + (double) now.tv_nsec / 1e9;
}

static uint32_t
get32(const uint8_t *at)
{
	uint32_t value;

	memcpy(&value, at, sizeof value);
	return ntohl(value);
}

#define BE32(n) (uint8_t) ((n) >> 24), (uint8_t) ((n) >> 16), (uint8_t) ((n) >> 8), (uint8_t) (n)
#define UINT(n) 0x70, BE32(n)
#define ZERO 0x43
#define NONE 0x40
#define YES 0x41
#define NO 0x42
#define TEXT(letter) 0xa1, 1, letter
#define TERMINUS(code) 0, 0x53, code, 0xc0, 4, 1, TEXT('q')
#define FRAME(peer, kind, payload, count, ...) frame_put(peer, kind, payload, count, \
	(const uint8_t[]) { __VA_ARGS__ }, sizeof((const uint8_t[]) { __VA_ARGS__ }))

/* Returns the place for the payload. */
static uint8_t *
frame_put(struct peer *peer, uint8_t kind, size_t payload, uint8_t count, const uint8_t *fields,
    size_t size)
{
	size_t total = 14 + size + payload;
	const uint8_t head[14] = {
		BE32(total), 2, 0, 0, 0, 0, 0x53, kind, 0xc0, (uint8_t) (size + 1), count
	};
	uint8_t *at = peer->out + peer->out_size;

	if (peer->out_size + total > BUFFER_BYTES)
		errx(1, "The broker does not read.");
	memcpy(at, head, sizeof head);
	memcpy(at + sizeof head, fields, size);
	peer->out_size += total;
	return at + sizeof head + size;
}

static void
peer_open(struct peer *peer, const char *host, uint8_t is_receiver)
{
	struct sockaddr_in address = { .sin_family = AF_INET, .sin_port = htons(5672) };
	int on = 1;

	peer->fd = socket(AF_INET, SOCK_STREAM, 0);
	if (inet_pton(AF_INET, host, &address.sin_addr) != 1
	    || connect(peer->fd, (struct sockaddr *) &address, sizeof address) < 0
	    || setsockopt(peer->fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on) < 0
	    || send(peer->fd, "AMQP\0\1\0\0", 8, 0) != 8
	    || recv(peer->fd, peer->in, 8, MSG_WAITALL) != 8)
		err(1, "%s", host);
	FRAME(peer, OPEN, 0, 1, TEXT('c'));
	FRAME(peer, BEGIN, 0, 4, NONE, ZERO, UINT(INT32_MAX), UINT(INT32_MAX));
	FRAME(peer, ATTACH, 0, 10, TEXT('l'), ZERO, is_receiver, NONE, NONE, TERMINUS(0x28),
	    TERMINUS(0x29), NONE, NONE, ZERO);
}

/* Reads the leading fields of a list that are numbers, and the descriptor that follows them. */
static void
fields_get(const uint8_t *list, uint32_t *fields)
{
	uint32_t count = list[0] == 0xc0 ? list[2] : get32(list + 5);
	const uint8_t *at = list + (list[0] == 0xc0 ? 3 : 9);

	for (uint32_t i = 0; i < count && i < FIELDS_MAX; i++) {
		fields[i] = *at == 0x70 ? get32(at + 1) : *at == 0x52 ? at[1] : *at ? 0 : at[2];
		if (*at >> 4 != 4 && *at != 0x52 && *at != 0x70)
			return;
		at += *at == 0x70 ? 5 : *at == 0x52 ? 2 : 1;
	}
}

static void
frame_take(const struct peer *peer, const uint8_t *frame, size_t size)
{
	uint32_t fields[FIELDS_MAX] = {};

	if (size == 8)
		return;
	if (frame[10] >= DETACH)
		errx(1, "The broker has ended the link.");
	fields_get(frame + 11, fields);
	if (frame[10] == TRANSFER && get32(frame + size - body_bytes) != received++)
		errx(1, "Message %u is missing.", received - 1);
	if (frame[10] == FLOW && peer == &producer)
		allowed = fields[5] + fields[6];
	if (frame[10] == DISPOSITION && fields[4] != ACCEPTED)
		errx(1, "Message %u was not accepted.", fields[1]);
	if (frame[10] == DISPOSITION)
		accepted += fields[2] > fields[1] ? fields[2] - fields[1] + 1 : 1;
}

static void
peer_read(struct peer *peer)
{
	ssize_t size = recv(peer->fd, peer->in + peer->in_size, BUFFER_BYTES - peer->in_size, 0);
	const uint8_t *at = peer->in;

	if (size <= 0)
		errx(1, "The broker has ended the connection.");
	peer->in_size += (size_t) size;
	while (peer->in_size >= 8 && peer->in_size >= get32(at)) {
		frame_take(peer, at, get32(at));
		peer->in_size -= get32(at);
		at += get32(at);
	}
	memmove(peer->in, at, peer->in_size);
}

static struct pollfd
peer_write(struct peer *peer)
{
	ssize_t size = peer->out_size ? send(peer->fd, peer->out, peer->out_size, MSG_DONTWAIT) : 0;

	if (size > 0) {
		peer->out_size -= (size_t) size;
		memmove(peer->out, peer->out + size, peer->out_size);
	}
	return (struct pollfd) { peer->fd, POLLIN | (peer->out_size ? POLLOUT : 0), 0 };
}

static void
produce(void)
{
	for (; sent < allowed && producer.out_size < BUFFER_BYTES / 2; sent++) {
		const uint8_t data[] = { 0, 0x53, 0x75, 0xb0, BE32(body_bytes), BE32(sent) };

		memcpy(FRAME(&producer, TRANSFER, 8 + body_bytes, 5, ZERO, UINT(sent), 0xa0, 4,
		    BE32(sent), ZERO, NO), data, sizeof data);
	}
}

static void
consume(void)
{
	if (received > settled)
		FRAME(&consumer, DISPOSITION, 0, 5, YES, UINT(settled), UINT(received - 1), YES,
		    0, 0x53, ACCEPTED, 0x45);
	settled = received;
	FRAME(&consumer, FLOW, 0, 7, UINT(received), UINT(INT32_MAX), ZERO, UINT(INT32_MAX), ZERO,
	    UINT(received), UINT(CREDIT));
}

int
main(int argc, char **argv)
{
	double start = seconds(CLOCK_MONOTONIC), took = 0, duration;

	if (argc != 5)
		errx(2, "usage: amqpload PRODUCER_ADDRESS CONSUMER_ADDRESS SECONDS BYTES");
	duration = strtod(argv[3], nullptr);
	body_bytes = strtoul(argv[4], nullptr, 10);
	if (duration <= 0 || body_bytes < 4 || body_bytes > BODY_BYTES_MAX)
		errx(2, "SECONDS must be positive, and BYTES from 4 to %d.", BODY_BYTES_MAX);
	peer_open(&producer, argv[1], NO);
	peer_open(&consumer, argv[2], YES);
	consume();
	while (took < duration || accepted < sent || settled < sent || consumer.out_size > 0) {
		struct pollfd fds[2];

		if (took < duration)
			produce();
		fds[0] = peer_write(&producer);
		fds[1] = peer_write(&consumer);
		if (poll(fds, 2, 5000) <= 0)
			errx(1, "Of %u messages %u are accepted and %u have arrived.",
			    sent, accepted, received);
		if (fds[0].revents & ~POLLOUT)
			peer_read(&producer);
		if (fds[1].revents & ~POLLOUT)
			peer_read(&consumer);
		if (received > settled) {
			consume();
			peer_write(&consumer);
		}
		took = seconds(CLOCK_MONOTONIC) - start;
	}
	printf("%.0f %.0f\n", received / took, 100 * seconds(CLOCK_PROCESS_CPUTIME_ID) / took);
	return 0;
}

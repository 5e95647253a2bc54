/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A message broker whose queues are on every node.  README.md explains it.
 *
 *	clients.c ──► links.c ──► cluster.c ──► (all brokers) ──► queues.c
 *	                 ▲                                           │
 *	                 └───────── results of its own operations ───┘
 */
#ifndef BROKER_H
#define BROKER_H

#include <endian.h>
#include <poll.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/queue.h>

#include <proton/engine.h>

#define CLIENTS_MAX 1000
#define NAME_BYTES_MAX 255
#define MESSAGE_BYTES_MAX 65536
#define BEAT_MS 250

#define LIMIT_EXCEEDED "amqp:resource-limit-exceeded"

/* The kinds are part of the format of commands and snapshots. */
enum op_kind {
	OP_PUT,		/* Append the message `body` to the queue.  It expires at `number`. */
	OP_TAKE,	/* The link takes up to `number` messages whose ids are not in `body`. */
	OP_REMOVE,	/* The link is done with the message `number`. */
	OP_RELEASE,	/* The link gives the message `number` back. */
	OP_FAIL,	/* The same, and it counts as a failed delivery. */
	OP_DETACH,	/* The link has ended, and each message that it holds has failed. */
	OP_BEAT,	/* The broker is alive. */
	OP_TICK,	/* The leader says that BEAT_MS have passed, and the time is `number`. */
	SAVED_BROKER,	/* In a snapshot: a broker that was silent for `number` ticks. */
	SAVED_MESSAGE,	/* In a snapshot: the message `number`, and who holds it. */
	SAVED_LAST_ID,	/* In a snapshot: the last id that a message got. */
	SAVED_EXPIRY	/* In a snapshot: the last message of the queue expires at `number`. */
};

/* One change of the queues.  A command is a sequence of operations, and so is a snapshot. */
struct op {
	enum op_kind kind;
	uint64_t broker, link;		/* who asks */
	uint64_t number;
	uint16_t failure_count;
	const char *queue;
	const char *body;
	size_t size;
};

struct message {
	TAILQ_ENTRY(message) entry;
	uint64_t id;
	uint64_t broker, link;		/* who holds it until it is settled; 0: nobody */
	uint64_t expiry_ms;		/* by wall_ms(); 0: never */
	uint16_t failure_count;
	size_t size;
	char body[];			/* as the producer has encoded it */
};

static inline bool
message_has_expired(const struct message *message, uint64_t time_ms)
{
	return message->expiry_ms != 0 && message->expiry_ms <= time_ms;
}

/* op.c */
#define OP_BYTES_MAX (32 + NAME_BYTES_MAX + 1 + MESSAGE_BYTES_MAX)
size_t op_encode(const struct op *op, char *bytes);
size_t op_decode(struct op *op, const char *bytes, size_t size);

/* queues.c */
extern size_t queue_limit;
bool queues_apply(const char *bytes, size_t size, bool is_ours);
bool queues_save(FILE *file);
void queues_clear(void);
size_t queue_room(const char *name);
bool queue_can_give(const struct op *take);

/* cluster.c */
int cluster_begin(bool is_alone, const char *directory);
void cluster_end(void);
void cluster_submit(struct op *op);
bool cluster_flush(void);
void cluster_dispatch(void);
void cluster_beat(void);
void cluster_restart(void);
void cluster_expired(uint64_t broker);
bool cluster_is_ready(void);
bool cluster_is_behind(void);
bool cluster_is_durable(void);
bool cluster_knows_expiry(void);

/* header.c */
struct header {
	size_t size;			/* 0: the message has no header */
	bool is_durable, has_ttl;
	uint32_t ttl_ms;
};
struct header header_read(const char *bytes, size_t size);
size_t header_send(pn_link_t *amqp, const struct message *message, uint64_t time_ms);

/* links.c */
bool link_begin(pn_link_t *amqp);
void link_delivery(pn_delivery_t *delivery);
void link_detach(pn_link_t *amqp, bool is_closed);
void links_end(pn_connection_t *connection, const pn_session_t *session);
void links_turn(void);
void producer_answer(uint64_t id, const char *refusal);
void consumer_send(uint64_t id, const struct message *message);
void consumer_taken(uint64_t id, bool is_exhausted);

/* clients.c */
extern bool admits_anybody;
void clients_listen(const char *host, const char *port);
size_t clients_write(struct pollfd *fds);
void clients_read(const struct pollfd *fds);
void clients_dismiss(void);

/* peer.c */
bool peer_is_own_user(int fd);

/* main.c */
void say(const char *format, ...) __attribute__((format(printf, 1, 2)));
#define die(...) (say(__VA_ARGS__), exit(1))
void *resize(void *memory, size_t size);
int64_t now_ms(void);
uint64_t wall_ms(void);
uint64_t random_id(void);

#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The messages that wait for a place in the order, in a queue of limited size.  The first message
 * is taken in pieces, and leaves the queue with the last one.  Until then it can be read again from
 * its beginning.  A queue that `keeps` its messages can give pieces again until they are confirmed.
 */
#ifndef TOTEM_QUEUE_H
#define TOTEM_QUEUE_H
#include "exec/totem/totem.h"

struct queue {
	uint8_t *memory;
	size_t size;		/* bytes; a power of two */
	/* bytes before the first message's record, and bytes in all records */
	size_t head, used;
	size_t head_taken;	/* bytes of the first message that were taken already */
	bool keeps;
	size_t kept;		/* bytes in the records before `head` that are not confirmed */
	size_t kept_taken;	/* bytes of the oldest message that are confirmed */
};

struct queue_head {		/* before each message in the ring of bytes */
	uint32_t len;
	uint32_t safe;
	uint64_t number;
};

int queue_init(struct queue *queue, size_t size);	/* 0 or -ENOMEM */
void queue_done(struct queue *queue);
bool queue_empty(const struct queue *queue);
size_t queue_room(const struct queue *queue);		/* longest message that fits now */
/* The message consists of the parts in their order, so that a caller need not copy a header and its
 * data together. */
[[nodiscard]] bool queue_put(struct queue *queue, bool safe, uint64_t number,
    const struct totem_part *parts, size_t count);
/* Returns the record of the first message, which says how much of it was taken.  The queue must not
 * be empty. */
struct queue_head queue_peek(const struct queue *queue);
/* Copies the next `len` bytes of the first message.  The message leaves the queue with its last
 * byte. */
void queue_take(struct queue *queue, uint8_t *to, size_t len);
/* The same without a copy.  `last`: the piece ends its message. */
void queue_skip(struct queue *queue, size_t len, bool last);
void queue_confirm(struct queue *queue, size_t len, bool last);	/* the oldest piece */
void queue_confirm_all(struct queue *queue);
void queue_rewind(struct queue *queue);		/* to the first byte that is not confirmed */
/* The next queue_take() begins with the first byte of the first message again. */
void queue_restart(struct queue *queue);
void queue_clear(struct queue *queue);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/util/cache.h>
#include "exec/base/assert.h"
#include "exec/totem/queue.h"

#define COPY_BYTES	2048u

int
queue_init(struct queue *queue, size_t size)
{
	cs_assert(size > 0 && (size & (size - 1)) == 0);
	*queue = (struct queue) { .memory = malloc(size), .size = size };
	return queue->memory == nullptr ? -ENOMEM : 0;
}

void
queue_done(struct queue *queue)
{
	free(queue->memory);
}

bool
queue_empty(const struct queue *queue)
{
	return queue->used == 0;
}

size_t
queue_room(const struct queue *queue)
{
	size_t left = queue->size - queue->used - queue->kept;

	return left > sizeof (struct queue_head) ? left - sizeof (struct queue_head) : 0;
}

/* Copies in pieces, for the reason that ipc_ring_copy() gives. */
static inline void
ring_write(struct queue *queue, size_t at, const uint8_t *data, size_t len)
{
	while (len > 0) {
		const size_t start = at & (queue->size - 1), first = queue->size - start;
		const size_t rest = len < first ? len : first;
		const size_t piece = rest < COPY_BYTES ? rest : COPY_BYTES;

		memmove(queue->memory + start, data, piece);
		at += piece;
		data += piece;
		len -= piece;
	}
}

static inline void
ring_read(const struct queue *queue, size_t at, void *to, size_t len)
{
	const size_t start = at & (queue->size - 1), first = queue->size - start;

	if (len > first) {
		memcpy(to, queue->memory + start, first);
		memcpy((uint8_t *) to + first, queue->memory, len - first);
	} else if (len > 0) {
		memcpy(to, queue->memory + start, len);
	}
}

bool
queue_put(struct queue *queue, bool safe, uint64_t number, const struct totem_part *parts,
    size_t count)
{
	struct queue_head head = { .safe = safe, .number = number };
	size_t at = queue->head + queue->used, len = 0;

	for (size_t i = 0; i < count; i++)
		len += parts[i].len;
	if (len > queue_room(queue) || queue_room(queue) == 0)
		return false;
	head.len = (uint32_t) len;
	at &= queue->size - 1;
	if (sizeof head <= queue->size - at)
		memcpy(queue->memory + at, &head, sizeof head);
	else
		ring_write(queue, at, (const uint8_t *) &head, sizeof head);
	at += sizeof head;
	for (size_t i = 0; i < count; i++) {
		ring_write(queue, at, parts[i].data, parts[i].len);
		at += parts[i].len;
	}
	cache_prefetch(queue->memory, at + CACHE_AHEAD_BYTES, len);
	queue->used += sizeof head + len;
	cs_assert(queue->used <= queue->size);
	return true;
}

struct queue_head
queue_peek(const struct queue *queue)
{
	struct queue_head head;

	cs_assert(!queue_empty(queue));
	ring_read(queue, queue->head, &head, sizeof head);
	cs_assert(queue->head_taken <= head.len && head.len + sizeof head <= queue->used);
	return head;
}

void
queue_take(struct queue *queue, uint8_t *to, size_t len)
{
	struct queue_head head = queue_peek(queue);
	const size_t at = queue->head + sizeof head + queue->head_taken;

	cs_assert(len <= head.len - queue->head_taken);
	ring_read(queue, at, to, len);
	cache_prefetch(queue->memory, (at + len + CACHE_AHEAD_BYTES) & (queue->size - 1), len);
	queue_skip(queue, len, queue->head_taken + len == head.len);
	if (!queue->keeps)
		queue_confirm_all(queue);
}

void
queue_skip(struct queue *queue, size_t len, bool last)
{
	const size_t record = sizeof (struct queue_head) + queue->head_taken + len;

	cs_assert(record <= queue->used);
	queue->head_taken = last ? 0 : queue->head_taken + len;
	if (!last)
		return;
	queue->head += record;
	queue->used -= record;
	queue->kept += record;
}

void
queue_confirm(struct queue *queue, size_t len, bool last)
{
	const size_t record = last ? sizeof (struct queue_head) + queue->kept_taken + len : 0;

	cs_assert(record <= queue->kept);
	queue->kept -= record;
	queue->kept_taken = last ? 0 : queue->kept_taken + len;
}

/* An empty queue starts at its beginning again, and so uses few pages. */
void
queue_confirm_all(struct queue *queue)
{
	queue->kept = 0;
	queue->kept_taken = queue->head_taken;
	if (queue->used == 0)
		queue->head = 0;
}

void
queue_rewind(struct queue *queue)
{
	queue->head -= queue->kept;
	queue->used += queue->kept;
	queue->head_taken = queue->kept_taken;
	queue->kept = 0;
}

void
queue_restart(struct queue *queue)
{
	queue->head_taken = 0;
	queue_confirm_all(queue);
}

void
queue_clear(struct queue *queue)
{
	queue->used = 0;
	queue_restart(queue);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Line number N lies in slot N modulo the size.  The slot's `turn` says what may happen there:
 *
 *	turn == N			the slot is free for line N
 *	turn == N + 1			line N is complete and can be read
 *	turn == N + LOG_QUEUE_LINES	line N was read: the slot is free for a later line
 *
 * A writer reserves its number in `tail` first.  It tries again only when another writer got that
 * number, so one of them always makes progress.
 */
#include <string.h>

#include "exec/base/assert.h"
#include "exec/log/log_queue.h"

static_assert((LOG_QUEUE_LINES & (LOG_QUEUE_LINES - 1)) == 0, "numbers wrap around");

void
log_queue_init(struct log_queue *queue)
{
	queue->head = queue->tail = queue->lost_count = 0;
	for (uint32_t i = 0; i < LOG_QUEUE_LINES; i++)
		queue->slot[i].turn = i;
}

/* Reserves the slot for the next line.  Returns NULL when the queue is full. */
static struct log_slot *
slot_reserve(struct log_queue *queue, uint32_t *ret_number)
{
	uint32_t number = __atomic_load_n(&queue->tail, __ATOMIC_RELAXED);

	for (;;) {
		struct log_slot *slot = &queue->slot[number % LOG_QUEUE_LINES];
		uint32_t turn = __atomic_load_n(&slot->turn, __ATOMIC_ACQUIRE);

		if ((int32_t) (turn - number) < 0)
			return nullptr;
		if (turn != number) {
			number = __atomic_load_n(&queue->tail, __ATOMIC_RELAXED);
			continue;
		}
		if (__atomic_compare_exchange_n(&queue->tail, &number, number + 1, false,
		    __ATOMIC_RELAXED, __ATOMIC_RELAXED)) {
			*ret_number = number;
			return slot;
		}
	}
}

bool
log_queue_put(struct log_queue *queue, const struct log_record *record)
{
	uint32_t number;
	struct log_slot *slot = slot_reserve(queue, &number);
	size_t len;

	if (slot == nullptr) {
		(void) __atomic_add_fetch(&queue->lost_count, 1, __ATOMIC_RELAXED);
		return false;
	}
	len = strnlen(record->text, sizeof slot->text - 1);
	memcpy(slot->text, record->text, len);
	slot->text[len] = '\0';
	slot->record = *record;
	slot->record.text = slot->text;
	slot->record.lost_count = log_queue_lost(queue);
	__atomic_store_n(&slot->turn, number + 1, __ATOMIC_RELEASE);
	return true;
}

const struct log_record *
log_queue_first(const struct log_queue *queue)
{
	const struct log_slot *slot = &queue->slot[queue->head % LOG_QUEUE_LINES];

	if (__atomic_load_n(&slot->turn, __ATOMIC_ACQUIRE) != queue->head + 1)
		return nullptr;
	return &slot->record;
}

void
log_queue_drop(struct log_queue *queue)
{
	struct log_slot *slot = &queue->slot[queue->head % LOG_QUEUE_LINES];

	cs_assert(slot->turn == queue->head + 1);
	__atomic_store_n(&slot->turn, queue->head + LOG_QUEUE_LINES, __ATOMIC_RELEASE);
	queue->head++;
}

uint32_t
log_queue_lost(struct log_queue *queue)
{
	if (__atomic_load_n(&queue->lost_count, __ATOMIC_RELAXED) == 0)
		return 0;
	return __atomic_exchange_n(&queue->lost_count, 0, __ATOMIC_RELAXED);
}

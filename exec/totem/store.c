/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/util/cache.h>
#include "exec/base/assert.h"
#include "exec/base/seq.h"
#include "exec/totem/store.h"

#define USUAL_BYTES	1472u
#define AHEAD_FRAMES	3u
#define SWEEP_BLOCKS	4096u

struct block {			/* before a frame in the heap */
	struct block *next;
};

/* The memory is not cleared, so that a page is first used when a frame needs it. */
static bool
places_init(struct frame_places *places, uint32_t bytes, uint32_t count)
{
	places->bytes = bytes;
	places->memory = malloc((size_t) bytes * count);
	places->freed = malloc(count * sizeof *places->freed);
	return places->memory != nullptr && places->freed != nullptr;
}

int
frame_pool_init(struct frame_pool *pool, uint32_t frame_bytes, uint32_t frame_count)
{
	cs_assert(frame_bytes > 0 && frame_count > 0);
	memset(pool, 0, sizeof *pool);
	if (!places_init(&pool->places[0], USUAL_BYTES, frame_count) || (frame_bytes > USUAL_BYTES
	    && !places_init(&pool->places[1], frame_bytes, frame_count)))
		return -ENOMEM;
	pool->frame_bytes = frame_bytes;
	pool->frame_count = pool->free_count = frame_count;
	return 0;
}

void
frame_pool_sweep(struct frame_pool *pool)
{
	for (uint32_t i = 0; i < SWEEP_BLOCKS && pool->spent != nullptr; i++) {
		struct block *block = pool->spent;

		pool->spent = block->next;
		free(block);
	}
}

void
frame_pool_done(struct frame_pool *pool)
{
	while (pool->spent != nullptr)
		frame_pool_sweep(pool);
	for (size_t i = 0; i < 2; i++) {
		free(pool->places[i].memory);
		free(pool->places[i].freed);
	}
}

static struct store_frame *
slot_of(const struct store *store, uint32_t seq)
{
	return &store->slot[seq & (store->slot_count - 1)];
}

static bool
slots_resize(struct store *store, uint32_t count)
{
	struct store_frame *slot = calloc(count, sizeof *slot);

	if (slot == nullptr)
		return false;
	for (uint32_t seq = store->base + 1; seq_le(seq, store->high); seq++)
		slot[seq & (count - 1)] = *slot_of(store, seq);
	free(store->slot);
	store->slot = slot;
	store->slot_count = count;
	return true;
}

static void
slots_shrink(struct store *store)
{
	if (store->slot_count > store->window && store->high - store->base <= store->window / 2)
		(void) slots_resize(store, store->window);
}

int
store_init(struct store *store, struct frame_pool *pool, uint32_t window)
{
	cs_assert(window > 0 && (window & (window - 1)) == 0);
	*store = (struct store) { .pool = pool, .window = window, .limit = window };
	return slots_resize(store, window) ? 0 : -ENOMEM;
}

void
store_done(struct store *store)
{
	store_cut(store, store->base);
	free(store->slot);
}

static struct block *
block_of(const struct store_frame *frame)
{
	return (struct block *) (void *) frame->bytes - 1;
}

static uint8_t *
frame_new(struct frame_pool *pool, const struct store_frame *frame)
{
	struct frame_places *places = &pool->places[frame->large];

	if (frame->in_heap) {
		struct block *block = malloc(sizeof *block + frame->len);

		return block == nullptr ? nullptr : (uint8_t *) (block + 1);
	}
	if (pool->free_count == 0)
		return nullptr;
	pool->free_count--;
	if (places->freed_count >= AHEAD_FRAMES)
		cache_prefetch(places->memory, places->freed[places->freed_count - AHEAD_FRAMES],
		    frame->len);
	cs_assert(places->freed_count > 0 || places->used_count < pool->frame_count);
	return places->memory + (places->freed_count > 0 ? places->freed[--places->freed_count]
	    : places->used_count++ * places->bytes);
}

static void
frame_free(struct store *store, struct store_frame *frame)
{
	struct frame_pool *pool = store->pool;
	struct frame_places *places = &pool->places[frame->large];

	if (frame->in_heap) {
		block_of(frame)->next = pool->spent;
		pool->spent = block_of(frame);
	} else {
		cs_assert(places->freed_count < places->used_count);
		cs_assert(pool->free_count < pool->frame_count);
		places->freed[places->freed_count++] = (uint32_t) (frame->bytes - places->memory);
		pool->free_count++;
	}
	store->bytes -= frame->len;
	frame->bytes = nullptr;
}

void
store_cut(struct store *store, uint32_t seq)
{
	cs_assert(seq_le(store->base, seq));
	store->aru = seq_min(store->aru, seq);
	for (; store->high != store->aru; store->high--) {
		if (slot_of(store, store->high)->bytes == nullptr)
			continue;
		if (seq_le(store->high, seq))
			break;
		frame_free(store, slot_of(store, store->high));
	}
}

void
store_reset(struct store *store, uint32_t first)
{
	store_cut(store, store->base);
	store->base = store->aru = store->high = first;
	store->limit = store->window;
	store->packs = false;
	slots_shrink(store);
}

bool
store_fits(const struct store *store, uint32_t seq)
{
	return seq_lt(store->base, seq) && seq - store->base <= store->limit;
}

bool
store_has(const struct store *store, uint32_t seq)
{
	return store_fits(store, seq) && seq_le(seq, store->high)
	    && slot_of(store, seq)->bytes != nullptr;
}

uint8_t *
store_add(struct store *store, uint32_t seq, uint32_t origin, size_t len)
{
	struct store_frame frame = { .origin = origin, .len = (uint16_t) len,
	    .large = len > USUAL_BYTES,
	    .in_heap = store->packs || seq - store->base > store->window };

	cs_assert(store_fits(store, seq) && !store_has(store, seq));
	cs_assert(len <= store->pool->frame_bytes && len == frame.len);
	while (seq - store->base > store->slot_count)
		if (!slots_resize(store, 2 * store->slot_count))
			return nullptr;
	frame.bytes = frame_new(store->pool, &frame);
	if (frame.bytes == nullptr)
		return nullptr;
	*slot_of(store, seq) = frame;
	store->bytes += len;
	store->high = seq_max(store->high, seq);
	while (store->aru != store->high && slot_of(store, store->aru + 1)->bytes != nullptr)
		store->aru++;
	return frame.bytes;
}

uint8_t *
store_set_len(struct store *store, uint32_t seq, size_t len)
{
	struct store_frame *frame = slot_of(store, seq);
	struct block *block;

	cs_assert(store_has(store, seq) && len <= frame->len);
	store->bytes -= frame->len - len;
	frame->len = (uint16_t) len;
	if (frame->in_heap && (block = realloc(block_of(frame), sizeof *block + len)) != nullptr)
		frame->bytes = (uint8_t *) (block + 1);
	return frame->bytes;
}

struct store_frame
store_get(const struct store *store, uint32_t seq)
{
	return store_has(store, seq) ? *slot_of(store, seq) : (struct store_frame) {};
}

void
store_release(struct store *store, uint32_t seq)
{
	seq = seq_min(seq, store->aru);
	/* Backwards, so that the next frames get this memory in ascending order. */
	for (uint32_t last = seq; seq_lt(store->base, last); last--)
		frame_free(store, slot_of(store, last));
	store->base = seq_max(store->base, seq);
	slots_shrink(store);
	cs_assert(seq_le(store->base, store->aru) && seq_le(store->aru, store->high));
}

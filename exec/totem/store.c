/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "exec/base/assert.h"
#include "exec/base/seq.h"
#include "exec/totem/store.h"

#define USUAL_BYTES	1472u

/* The memory is not cleared, so that a page is first used when a frame needs it. */
static bool
places_init(struct frame_places *places, uint32_t bytes, uint32_t count)
{
	places->bytes = bytes;
	places->memory = malloc((size_t) bytes * count);
	places->freed = malloc(count * sizeof *places->freed);
	return places->memory != NULL && places->freed != NULL;
}

int
frame_pool_init(struct frame_pool *pool, uint32_t frame_bytes, uint32_t frame_count)
{
	cs_assert(frame_bytes > 0 && frame_count > 0);
	memset(pool, 0, sizeof *pool);
	if (!places_init(&pool->places[0], USUAL_BYTES, frame_count) || (frame_bytes > USUAL_BYTES
	    && !places_init(&pool->places[1], frame_bytes, frame_count))) {
		frame_pool_done(pool);
		return -ENOMEM;
	}
	pool->frame_bytes = frame_bytes;
	pool->frame_count = pool->free_count = frame_count;
	return 0;
}

void
frame_pool_done(struct frame_pool *pool)
{
	for (size_t i = 0; i < 2; i++) {
		free(pool->places[i].memory);
		free(pool->places[i].freed);
	}
	memset(pool, 0, sizeof *pool);
}

int
store_init(struct store *store, struct frame_pool *pool, uint32_t window)
{
	cs_assert(window > 0 && (window & (window - 1)) == 0);
	memset(store, 0, sizeof *store);
	store->slot = malloc(window * sizeof *store->slot);
	if (store->slot == NULL)
		return -ENOMEM;
	store->pool = pool;
	store->window = window;
	for (uint32_t i = 0; i < window; i++)
		store->slot[i].index = STORE_EMPTY;
	return 0;
}

void
store_done(struct store *store)
{
	free(store->slot);
	memset(store, 0, sizeof *store);
}

static struct store_frame *
slot_of(const struct store *store, uint32_t seq)
{
	return &store->slot[seq & (store->window - 1)];
}

static uint8_t *
frame_at(const struct frame_pool *pool, const struct store_frame *frame)
{
	const struct frame_places *places = &pool->places[frame->large];

	return places->memory + (size_t) frame->index * places->bytes;
}

static void
frame_free(struct store *store, struct store_frame *frame)
{
	struct frame_pool *pool = store->pool;
	struct frame_places *places = &pool->places[frame->large];

	cs_assert(frame->index < places->used_count && places->freed_count < places->used_count);
	cs_assert(pool->free_count < pool->frame_count);
	places->freed[places->freed_count++] = frame->index;
	pool->free_count++;
	frame->index = STORE_EMPTY;
}

void
store_reset(struct store *store, uint32_t first)
{
	for (uint32_t seq = store->base + 1; seq_le(seq, store->high); seq++)
		if (slot_of(store, seq)->index != STORE_EMPTY)
			frame_free(store, slot_of(store, seq));
	store->base = store->aru = store->high = first;
}

bool
store_fits(const struct store *store, uint32_t seq)
{
	return seq_lt(store->base, seq) && seq - store->base <= store->window;
}

bool
store_has(const struct store *store, uint32_t seq)
{
	return store_fits(store, seq) && seq_le(seq, store->high)
	    && slot_of(store, seq)->index != STORE_EMPTY;
}

uint8_t *
store_add(struct store *store, uint32_t seq, uint32_t origin, size_t len)
{
	struct frame_pool *pool = store->pool;
	struct store_frame *slot = slot_of(store, seq);
	struct frame_places *places = &pool->places[len > USUAL_BYTES];

	cs_assert(store_fits(store, seq) && slot->index == STORE_EMPTY);
	cs_assert(len <= pool->frame_bytes);
	if (pool->free_count == 0)
		return NULL;
	pool->free_count--;
	slot->index = places->freed_count > 0 ? places->freed[--places->freed_count]
	    : places->used_count++;
	cs_assert(places->used_count <= pool->frame_count);
	slot->origin = origin;
	slot->len = (uint32_t) len;
	slot->large = len > USUAL_BYTES;
	store->high = seq_max(store->high, seq);
	while (store->aru != store->high && slot_of(store, store->aru + 1)->index != STORE_EMPTY)
		store->aru++;
	return frame_at(pool, slot);
}

void
store_set_len(struct store *store, uint32_t seq, size_t len)
{
	cs_assert(store_has(store, seq) && len <= slot_of(store, seq)->len);
	slot_of(store, seq)->len = (uint32_t) len;
}

uint8_t *
store_get(const struct store *store, uint32_t seq, struct store_frame *ret_frame)
{
	const struct store_frame *slot = slot_of(store, seq);

	if (!store_has(store, seq))
		return NULL;
	*ret_frame = *slot;
	return frame_at(store->pool, slot);
}

void
store_release(struct store *store, uint32_t seq)
{
	seq = seq_min(seq, store->aru);
	/* Backwards, so that the next frames get this memory in ascending order. */
	for (uint32_t last = seq; seq_lt(store->base, last); last--)
		frame_free(store, slot_of(store, last));
	store->base = seq_max(store->base, seq);
	cs_assert(seq_le(store->base, store->aru) && seq_le(store->aru, store->high));
}

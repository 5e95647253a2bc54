/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The frames of one ring by their sequence number.  A frame stays here while another member may ask
 * for it or it waits for delivery.  The numbers lie in a window that moves on.  The installed ring
 * and the one that is being formed have a store each, and share one pool.  The pool has places
 * for usual frames and for large ones, whose pages are touched only when they are used.
 *
 * The backlog of a bypassed member may be longer than the window.  Each of its frames has a block
 * of its own size in the heap.
 *
 * Invariants: base <= aru <= high (serially), high - base <= limit; a slot is filled for every
 * sequence in (base, aru].
 */
#ifndef TOTEM_STORE_H
#define TOTEM_STORE_H
#include <stddef.h>
#include <stdint.h>

/* The places for the frames of one size. */
struct frame_places {
	uint8_t *memory;
	uint32_t bytes;		/* of each */
	uint32_t used_count;	/* The others have never held a frame. */
	/* offsets of used places that are free; a stack, so that those in the cache come first */
	uint32_t *freed;
	uint32_t freed_count;
};

struct frame_pool {
	struct frame_places places[2];	/* usual and large; the second only if it is needed */
	uint32_t free_count;	/* so many more frames are accepted */
	uint32_t frame_count;
	uint32_t frame_bytes;	/* of the largest frame */
	struct block *spent;	/* released, but an output may still point there */
};

struct store_frame {
	uint8_t *bytes;		/* NULL: the frame is not here */
	uint32_t origin;
	uint16_t len;		/* of the whole frame with its header */
	bool large, in_heap;
};

struct store {
	struct frame_pool *pool;
	struct store_frame *slot;
	uint32_t slot_count;	/* a power of two, from `window` to `limit` */
	uint32_t window;	/* frames for which the pool has room */
	uint32_t limit;		/* the same, until the owner allows a backlog */
	bool packs;		/* all new frames belong to a backlog */
	size_t bytes;		/* of all frames */
	uint32_t base;		/* all frames up to here were released */
	uint32_t aru;		/* all frames up to here were received */
	uint32_t high;		/* the highest frame that was received */
};

/* 0 or -ENOMEM.  The pool needs frame_pool_done() in both cases. */
int frame_pool_init(struct frame_pool *pool, uint32_t frame_bytes, uint32_t frame_count);
/* Frees some released blocks.  No output may be waiting. */
void frame_pool_sweep(struct frame_pool *pool);
void frame_pool_done(struct frame_pool *pool);

int store_init(struct store *store, struct frame_pool *pool, uint32_t window);
void store_done(struct store *store);
/* Releases all frames.  The next frame will have the number first + 1. */
void store_reset(struct store *store, uint32_t first);
/* whether it lies within the limit */
bool store_fits(const struct store *store, uint32_t seq);
bool store_has(const struct store *store, uint32_t seq);
/* Returns memory for a frame that is not in the store yet and fits, or NULL when there is
 * none. */
uint8_t *store_add(struct store *store, uint32_t seq, uint32_t origin, size_t len);
/* Shortens the frame that was just added.  Returns it, because it may have moved. */
uint8_t *store_set_len(struct store *store, uint32_t seq, size_t len);
/* A frame that the store does not have has neither bytes nor an origin. */
struct store_frame store_get(const struct store *store, uint32_t seq);
/* Releases all frames up to `seq`, but none above `high`. */
void store_release(struct store *store, uint32_t seq);
void store_cut(struct store *store, uint32_t seq);	/* drops the frames above */
#endif

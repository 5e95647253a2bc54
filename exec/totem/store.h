/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The frames of one ring by their sequence number.  A frame stays here while another member may ask
 * for it or it waits for delivery.  The numbers lie in a window that moves on.  The installed ring
 * and the one that is being formed have a store each, and share one pool.  The pool has places
 * for usual frames and for large ones, whose pages are touched only when they are used.
 *
 * Invariants: base <= aru <= high (serially), high - base <= window; a slot is filled for every
 * sequence in (base, aru].
 */
#ifndef TOTEM_STORE_H
#define TOTEM_STORE_H
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The places for the frames of one size. */
struct frame_places {
	uint8_t *memory;
	uint32_t bytes;		/* of each */
	uint32_t used_count;	/* The others have never held a frame. */
	/* indices of used places that are free; a stack, so that those in the cache come first */
	uint32_t *freed;
	uint32_t freed_count;
};

struct frame_pool {
	struct frame_places places[2];	/* usual and large; the second only if it is needed */
	uint32_t free_count;	/* so many more frames are accepted */
	uint32_t frame_count;
	uint32_t frame_bytes;	/* of the largest frame */
};

struct store_frame {
	uint32_t origin;
	uint32_t len;		/* of the whole frame with its header */
	uint32_t index;		/* of its place; STORE_EMPTY: the frame is not here */
	bool large;
};

#define STORE_EMPTY	UINT32_MAX

struct store {
	struct frame_pool *pool;
	struct store_frame *slot;
	uint32_t window;	/* slots, a power of two */
	uint32_t base;		/* all frames up to here were released */
	uint32_t aru;		/* all frames up to here were received */
	uint32_t high;		/* the highest frame that was received */
};

/* 0 or -ENOMEM. */
int frame_pool_init(struct frame_pool *pool, uint32_t frame_bytes, uint32_t frame_count);
void frame_pool_done(struct frame_pool *pool);

int store_init(struct store *store, struct frame_pool *pool, uint32_t window);
void store_done(struct store *store);
/* Releases all frames.  The next frame will have the number first + 1. */
void store_reset(struct store *store, uint32_t first);
/* whether it lies within the window */
bool store_fits(const struct store *store, uint32_t seq);
bool store_has(const struct store *store, uint32_t seq);
/* Returns memory for a frame that is not in the store yet and fits into the window, or NULL when
 * the pool is empty. */
uint8_t *store_add(struct store *store, uint32_t seq, uint32_t origin, size_t len);
/* Sets the length of the frame that was just added, when that is shorter than announced. */
void store_set_len(struct store *store, uint32_t seq, size_t len);
/* Returns the frame, or NULL when the store does not have it. */
uint8_t *store_get(const struct store *store, uint32_t seq, struct store_frame *ret_frame);
/* Releases all frames up to `seq`, but none above `high`. */
void store_release(struct store *store, uint32_t seq);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Random numbers, units and growing arrays for the simulator.  A test program that runs out of
 * memory ends.
 */
#ifndef SIM_UTIL_H
#define SIM_UTIL_H
#include <stddef.h>
#include <stdint.h>

#include <corosync/util/units.h>

#include "exec/base/prng.h"

#define NEVER		UINT64_MAX
#define NONE		UINT32_MAX
#define MILLION		UINT64_C(1000000)

/* Makes room for at least one more element of `size` bytes.  The new elements are zero. */
void *util_grow(void *array, size_t *room, size_t size);
void *util_alloc(size_t size);

/* Returns a random number from `low` to `high`, both included. */
static inline uint64_t
dice(struct prng *prng, uint64_t low, uint64_t high)
{
	return high <= low ? low : low + prng_below(prng, high - low + 1);
}

static inline bool
dice_ppm(struct prng *prng, uint64_t ppm)
{
	return ppm > 0 && prng_below(prng, MILLION) < ppm;
}

/* The same, but each order of magnitude is equally likely. */
uint64_t dice_scaled(struct prng *prng, uint64_t low, uint64_t high);

/* Converts milliseconds such as "12.345678" to nanoseconds.  Returns false if the text is no such
 * number. */
bool util_milliseconds(const char *text, uint64_t *ret_ns);
/* Fills a message with bytes that depend on the seed, and differ at each place. */
void util_noise(uint64_t seed, uint8_t *data, size_t len);
#endif

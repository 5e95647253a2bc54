/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Under load, the data in all buffers exceeds the processor's caches.  Code that alternates between
 * short copies and other work therefore prefetches the memory of a later copy.  A long copy gains
 * nothing by that.
 */
#ifndef COROSYNC_UTIL_CACHE_H
#define COROSYNC_UTIL_CACHE_H
#include <stddef.h>
#include <stdint.h>

#define CACHE_LINE_BYTES	64u
#define CACHE_STEP_BYTES	256u	/* The processor foresees shorter copies by itself. */
#define CACHE_AHEAD_BYTES	2048u

/* The memory need not exist, and a page that was never used stays so. */
static inline __attribute__((always_inline)) void
cache_prefetch(const void *base, size_t offset, size_t len)
{
	if (len < CACHE_STEP_BYTES)
		return;
	for (size_t i = 0; i < len && i < CACHE_AHEAD_BYTES; i += CACHE_STEP_BYTES)
#pragma GCC unroll 4
		for (size_t line = 0; line < CACHE_STEP_BYTES; line += CACHE_LINE_BYTES)
			__builtin_prefetch((const void *) ((uintptr_t) base + offset + i + line));
}
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Gives the fuzzed code the sanitizer's own heap, which reuses freed memory later than blocks.c.
 */
#include "test/fuzz/blocks.h"

#undef malloc
#undef calloc
#undef free

void *
blocks_malloc(size_t size)
{
	return malloc(size);
}

void *
blocks_calloc(size_t count, size_t size)
{
	return calloc(count, size);
}

void
blocks_free(void *memory)
{
	free(memory);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include "test/fuzz/blocks.h"

#undef malloc
#undef calloc
#undef free
#include <malloc.h>
#include <sanitizer/asan_interface.h>
#include <string.h>

#include "test/fuzz/input.h"

#define LARGE_BYTES_LOG	14u	/* the sanitizer's heap itself reuses smaller blocks */
#define SIZES		16u	/* number of powers of two from there on */
#define IDLE_MAX	64u	/* freed blocks of each size */

static struct {
	void *block[IDLE_MAX];
	size_t count;
} idle[SIZES];

/* Returns the index of the smallest power of two that is at least `size`, or SIZES if there is
 * none. */
static size_t
size_index(size_t size)
{
	size_t index = 0;

	while (index < SIZES && (size_t) 1 << (LARGE_BYTES_LOG + index) < size)
		index++;
	return index;
}

void *
blocks_malloc(size_t size)
{
	size_t index = size_index(size), whole;
	void *block;

	if (size < (size_t) 1 << LARGE_BYTES_LOG || index == SIZES)
		return malloc(size);
	whole = (size_t) 1 << (LARGE_BYTES_LOG + index);
	if (idle[index].count > 0) {
		block = idle[index].block[--idle[index].count];
		/* a pointer here would hide a leak of this block */
		idle[index].block[idle[index].count] = nullptr;
	} else {
		block = calloc(1, whole);
		FUZZ_REQUIRE(block != nullptr);
		__asan_poison_memory_region(block, whole);
	}
	__asan_unpoison_memory_region(block, size);
	return block;
}

void *
blocks_calloc(size_t count, size_t size)
{
	void *block;

	FUZZ_REQUIRE(size == 0 || count <= SIZE_MAX / size);
	block = blocks_malloc(count * size);
	if (block != nullptr)
		memset(block, 0, count * size);
	return block;
}

void
blocks_free(void *memory)
{
	/* The sanitizer reports an address that is not the beginning of a block. */
	size_t whole = memory != nullptr ? malloc_usable_size(memory) : 0,
	    index = size_index(whole);

	if (whole < (size_t) 1 << LARGE_BYTES_LOG || index == SIZES) {
		free(memory);
		return;
	}
	FUZZ_REQUIRE(!__asan_address_is_poisoned(memory));	/* not freed twice */
	if (idle[index].count < IDLE_MAX) {
		__asan_poison_memory_region(memory, whole);
		idle[index].block[idle[index].count++] = memory;
	} else {
		free(memory);
	}
}

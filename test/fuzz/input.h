/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Reads the input of a fuzz target as a program: numbers and blocks of bytes.  Beyond its end the
 * input consists of zeros.
 */
#ifndef FUZZ_INPUT_H
#define FUZZ_INPUT_H
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#define FUZZ_REQUIRE(condition) ((condition) ? (void) 0 : abort())

struct input {
	const uint8_t *at;
	size_t left;
};

/* libFuzzer and replay.c call this function.  It always returns 0. */
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t len);

static inline uint32_t
input_number(struct input *in, size_t bytes)
{
	uint32_t value = 0;

	for (size_t i = 0; i < bytes && in->left > 0; i++, in->at++, in->left--)
		value |= (uint32_t) in->at[0] << (8 * i);
	return value;
}

/* Copies the next `want` bytes, or those that are left, to a heap block of exactly that size, so
 * that a sanitizer reports every access beyond its end. */
static inline uint8_t *
input_block(struct input *in, size_t want, size_t *ret_len)
{
	size_t len = want < in->left ? want : in->left;
	uint8_t *block = malloc(len > 0 ? len : 1);

	FUZZ_REQUIRE(block != nullptr);
	if (len > 0)
		memcpy(block, in->at, len);
	in->at += len;
	in->left -= len;
	*ret_len = len;
	return block;
}

/* Returns a copy of a real message, in a block like that of input_block().  The input replaces up
 * to seven pieces of it, and may cut it off or append to it.  Zeros leave it as it is. */
static inline uint8_t *
input_changed(struct input *in, const void *message, size_t *len)
{
	const uint32_t what = input_number(in, 1);
	const size_t old_len = *len, amount = (what & 8) != 0 ? input_number(in, 1) : 0;
	uint8_t *block;

	*len = (what & 16) != 0 ? old_len + amount : old_len - amount % (old_len + 1);
	block = calloc(*len > 0 ? *len : 1, 1);
	FUZZ_REQUIRE(block != nullptr);
	memcpy(block, message, *len < old_len ? *len : old_len);
	for (size_t at = old_len; at < *len; at++)
		block[at] = (uint8_t) input_number(in, 1);
	for (uint32_t i = 0; i < what % 8 && *len > 0; i++) {
		const uint32_t place = input_number(in, 2);
		size_t at = place % 8192 % *len;

		for (uint32_t left = place / 8192 + 1; left > 0 && at < *len; left--)
			block[at++] = (uint8_t) input_number(in, 1);
	}
	return block;
}
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include "exec/totem/wire/wire.h"

#define KEY		UINT64_C(0x9fb21c651e98df25)
#define BLOCK_BYTES	64u

/* The compiler uses the vector instructions that each processor of its target has, or none. */
typedef uint64_t quad __attribute__((vector_size(32)));

static uint64_t
word_at(const uint8_t *at)
{
	uint64_t word;

	memcpy(&word, at, sizeof word);
	return buf_le64(word);
}

static uint64_t
mix(uint64_t lane, uint64_t word)
{
	word = (lane ^ word) * KEY;
	return word ^ word >> 29;
}

/* Four lanes are independent of each other, so the processor works on all at once. */
uint32_t
checksum_plain(const uint8_t *data, size_t len)
{
	uint64_t a = len, b = KEY, c = ~KEY, d = UINT64_C(0x27d4eb2f165667c5), sum;
	size_t i;

	for (i = 0; i + 32 <= len; i += 32) {
		a = mix(a, word_at(data + i));
		b = mix(b, word_at(data + i + 8));
		c = mix(c, word_at(data + i + 16));
		d = mix(d, word_at(data + i + 24));
	}
	uint64_t lane[4] = { a, b, c, d };

	for (; i < len; i++)
		lane[i % 4] = (lane[i % 4] ^ data[i]) * KEY;
	sum = lane[0];
	for (size_t l = 1; l < 4; l++)
		sum = (sum ^ (lane[l] >> 31) ^ lane[l]) * KEY;
	return (uint32_t) (sum ^ sum >> 32);
}

struct sums { quad first, second; };

/* These are Fletcher's two sums.  The rotation brings the upper bits down, whose changes would
 * otherwise cancel each other. */
static inline void
sums_add(struct sums *sums, const uint8_t *at)
{
	sums->first += (quad) { word_at(at), word_at(at + 8), word_at(at + 16), word_at(at + 24) };
	sums->second += sums->first;
	sums->first = sums->first << 29 | sums->first >> 35;
}

/* Mixes the lanes i and i + 1. */
static inline uint64_t
sums_mix(const struct sums *sums, size_t i)
{
	return mix(mix(mix(mix(0, sums->first[i]), sums->first[i + 1]), sums->second[i]),
	    sums->second[i + 1]);
}

/* Each caller gets a copy with the instructions of its target. */
__attribute__((always_inline)) static inline uint32_t
blocks_sum(const uint8_t *data, size_t len)
{
	struct sums a = { .first = { KEY, ~KEY, KEY, ~KEY } }, b = a;
	uint64_t sum;

	for (size_t i = 0; i < len; i += BLOCK_BYTES) {
		/* The last block ends with the data, so it may overlap the one before. */
		const uint8_t *at = data + (i < len - BLOCK_BYTES ? i : len - BLOCK_BYTES);

		sums_add(&a, at);
		sums_add(&b, at + BLOCK_BYTES / 2);
	}
	sum = mix(mix(mix(mix(len, sums_mix(&a, 0)), sums_mix(&a, 2)), sums_mix(&b, 0)),
	    sums_mix(&b, 2));
	return (uint32_t) (sum ^ sum >> 32);
}

#ifdef __x86_64__
__attribute__((target("avx2"))) static uint32_t
wide_avx2(const uint8_t *data, size_t len)
{
	return blocks_sum(data, len);
}
#endif

uint32_t
checksum_wide(const uint8_t *data, size_t len)
{
	if (len < BLOCK_BYTES)
		return checksum_plain(data, len);
#ifdef __x86_64__
	if (__builtin_cpu_supports("avx2"))
		return wide_avx2(data, len);
#endif
	return blocks_sum(data, len);
}

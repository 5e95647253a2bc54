/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include "exec/totem/wire/wire.h"

#define KEY		UINT64_C(0x9fb21c651e98df25)
#define BLOCK_BYTES	64u

/* The compiler uses the vector instructions that each processor of its target has, or none. */
typedef uint64_t pair __attribute__((vector_size(16)));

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

struct sums { pair first, second; };

/* These are Fletcher's two sums.  The rotation brings the upper bits down, whose changes would
 * otherwise cancel each other. */
static inline void
sums_add(struct sums *sums, const uint8_t *at)
{
	sums->first += (pair) { word_at(at), word_at(at + 8) };
	sums->second += sums->first;
	sums->first = sums->first << 29 | sums->first >> 35;
}

static inline uint64_t
sums_mix(const struct sums *sums)
{
	return mix(mix(mix(mix(0, sums->first[0]), sums->first[1]), sums->second[0]),
	    sums->second[1]);
}

/* The last block ends with the data, so it may overlap the one before. */
static inline const uint8_t *
block_at(const uint8_t *data, size_t len, size_t offset)
{
	return data + (offset < len - BLOCK_BYTES ? offset : len - BLOCK_BYTES);
}

static inline uint32_t
sums_end(size_t len, struct sums a, struct sums b, struct sums c, struct sums d)
{
	const uint64_t sum = mix(mix(mix(mix(len, sums_mix(&a)), sums_mix(&b)), sums_mix(&c)),
	    sums_mix(&d));

	return (uint32_t) (sum ^ sum >> 32);
}

#ifdef __x86_64__
typedef uint64_t quad __attribute__((vector_size(32), aligned(1), may_alias));

#define HALF(first, second, i) \
	(struct sums) { { first[i], first[i + 1] }, { second[i], second[i + 1] } }

/* Computes the same sum with two pairs in each register. */
__attribute__((target("avx2"))) static uint32_t
wide_avx2(const uint8_t *data, size_t len)
{
	quad ab = { KEY, ~KEY, KEY, ~KEY }, cd = ab, ab_second = { 0 }, cd_second = { 0 };

	for (size_t i = 0; i < len; i += BLOCK_BYTES) {
		const quad *at = (const quad *) block_at(data, len, i);

		ab_second += ab += at[0];
		cd_second += cd += at[1];
		ab = ab << 29 | ab >> 35;
		cd = cd << 29 | cd >> 35;
	}
	return sums_end(len, HALF(ab, ab_second, 0), HALF(ab, ab_second, 2), HALF(cd, cd_second, 0),
	    HALF(cd, cd_second, 2));
}
#endif

uint32_t
checksum_wide(const uint8_t *data, size_t len)
{
	struct sums a = { .first = { KEY, ~KEY } }, b = a, c = a, d = a;

	if (len < BLOCK_BYTES)
		return checksum_plain(data, len);
#ifdef __x86_64__
	if (__builtin_cpu_supports("avx2"))
		return wide_avx2(data, len);
#endif
	for (size_t i = 0; i < len; i += BLOCK_BYTES) {
		const uint8_t *at = block_at(data, len, i);

		sums_add(&a, at);
		sums_add(&b, at + 16);
		sums_add(&c, at + 32);
		sums_add(&d, at + 48);
	}
	return sums_end(len, a, b, c, d);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * FNV-1a.  Results of the 64-bit one are on disk and on the wire.
 */
#ifndef COROSYNC_UTIL_HASH_H
#define COROSYNC_UTIL_HASH_H
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#define HASH_START	UINT64_C(0xcbf29ce484222325)
#define HASH32_START	UINT32_C(2166136261)

static inline uint64_t
hash_add(uint64_t hash, uint32_t word)
{
	return (hash ^ word) * UINT64_C(0x100000001b3);
}

static inline uint32_t
hash32_add(uint32_t hash, char c)
{
	return (hash ^ (uint8_t) c) * UINT32_C(16777619);
}

static inline uint64_t
hash_bytes(const void *data, size_t len)
{
	uint64_t hash = HASH_START;

	for (size_t i = 0; i < len; i++)
		hash = hash_add(hash, ((const uint8_t *) data)[i]);
	return hash;
}

static inline uint64_t
hash_text(const char *text)
{
	return hash_bytes(text, strlen(text));
}
#endif

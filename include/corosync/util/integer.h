/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The integer values of the store.  Engines and libcmap number their types alike: 1 is int8_t, 2 is
 * uint8_t, and so on until 8 for uint64_t.  A number is held in 64 bits, with its sign extended.
 */
#ifndef COROSYNC_UTIL_INTEGER_H
#define COROSYNC_UTIL_INTEGER_H
#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

/* 0: the type is no integer. */
static inline size_t
integer_size(uint32_t type)
{
	return type >= 1 && type <= 8 ? (size_t) 1 << (type - 1) / 2 : 0;
}

static inline bool
integer_is_signed(uint32_t type)
{
	return integer_size(type) > 0 && type % 2 == 1;
}

/* Where the lowest `size` bytes of the number are. */
static inline void *
integer_low(uint64_t *number, size_t size)
{
	return (uint8_t *) number + (__BYTE_ORDER__ == __ORDER_BIG_ENDIAN__ ? 8 - size : 0);
}

/* A type that is no integer gives 0. */
static inline uint64_t
integer_load(uint32_t type, const void *data)
{
	const size_t size = integer_size(type);
	const uint64_t sign = integer_is_signed(type) ? UINT64_C(1) << (8 * size - 1) : 0;
	uint64_t number = 0;

	memcpy(integer_low(&number, size), data, size);
	return (number ^ sign) - sign;
}

/* False: the type cannot hold the number, so only its lowest bits were stored. */
static inline bool
integer_store(uint32_t type, uint64_t number, void *data)
{
	memcpy(data, integer_low(&number, integer_size(type)), integer_size(type));
	return integer_load(type, data) == number;
}

/* False: the text is not exactly one number of 64 bits, or the type cannot have its sign. */
static inline bool
integer_parse(uint32_t type, const char *text, int base, uint64_t *ret_number)
{
	const bool is_signed = integer_is_signed(type);
	char *end;

	errno = 0;
	*ret_number = is_signed ? (uint64_t) strtoll(text, &end, base) : strtoull(text, &end, base);
	return errno == 0 && end != text && *end == '\0' && (is_signed || text[0] != '-');
}
#endif

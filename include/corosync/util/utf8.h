/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Validates and decodes UTF-8.
 */
#ifndef COROSYNC_UTIL_UTF8_H
#define COROSYNC_UTIL_UTF8_H
#include <stddef.h>
#include <stdint.h>

/* The code of a character with `size` bytes. */
static inline uint32_t
utf8_code(const uint8_t *text, size_t size)
{
	uint32_t code = text[0] & (0xffu >> size);

	for (size_t i = 1; i < size; i++)
		code = code << 6 | (text[i] & 0x3fu);
	return code;
}

/* The bytes of the first character of a text with `len` > 0 bytes, or 0 if it is invalid. */
static inline size_t
utf8_size(const uint8_t *text, size_t len)
{
	const size_t size = text[0] < 0xe0 ? 2 : text[0] < 0xf0 ? 3 : 4;
	/* The second byte shows overlong forms, surrogates and codes above U+10FFFF. */
	const unsigned int least = text[0] == 0xe0 ? 0xa0 : text[0] == 0xf0 ? 0x90 : 0x80;
	const unsigned int most = text[0] == 0xed ? 0x9f : text[0] == 0xf4 ? 0x8f : 0xbf;

	if (text[0] < 0x80)
		return 1;
	if (text[0] < 0xc2 || text[0] > 0xf4 || size > len || text[1] < least || text[1] > most)
		return 0;
	for (size_t i = 2; i < size; i++)
		if ((text[i] & 0xc0) != 0x80)
			return 0;
	return size;
}
#endif

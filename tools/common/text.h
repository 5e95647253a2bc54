/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Prints names and values that other programs have chosen.  They must not control the terminal,
 * and different ones must not look the same.  So a byte that cannot be shown reads \xNN, and so
 * does a backslash that would begin such a sequence.  All other text is unchanged.
 */
#ifndef TOOLS_TEXT_H
#define TOOLS_TEXT_H
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/util/utf8.h>
#include "tools/common/json.h"

/* Whether the text begins with \xNN. */
static inline bool
text_is_escape(const uint8_t *text, size_t len)
{
	static const char digits[16] = { '0', '1', '2', '3', '4', '5', '6', '7', '8', '9', 'A', 'B',
	    'C', 'D', 'E', 'F' };

	return len >= 4 && text[0] == '\\' && text[1] == 'x'
	    && memchr(digits, text[2], sizeof digits) != NULL
	    && memchr(digits, text[3], sizeof digits) != NULL;
}

/* C0, DEL and C1, and the characters of Unicode that end a line or change its direction. */
static inline bool
text_is_control(uint32_t code)
{
	return code < 0x20 || (code >= 0x7f && code < 0xa0) || (code >= 0x2028 && code <= 0x202e)
	    || (code >= 0x2066 && code <= 0x2069);
}

/* The bytes of the first letter, or 0 if it is a control character or no valid UTF-8. */
static inline size_t
text_letter(const uint8_t *text, size_t len)
{
	const size_t size = utf8_size(text, len);

	return size == 0 || text_is_control(utf8_code(text, size)) ? 0 : size;
}

/* `ascii`: other letters are escaped as well. */
static inline void
text_write(const void *text, size_t len, bool ascii)
{
	const uint8_t *at = text;

	for (size_t size; len > 0; at += size, len -= size) {
		size = text_letter(at, len);
		if (size > 0 && (size == 1 || !ascii) && !text_is_escape(at, len)) {
			(void) fwrite(at, 1, size, stdout);
		} else {
			(void) printf("\\x%02X", at[0]);
			size = 1;
		}
	}
}

/* The byte for which an escape of text_write() at the start of the text stands, or -1.  A sequence
 * such as \x41 is plain text, because that function never writes it. */
static inline int
text_escaped_byte(const uint8_t *text, size_t len)
{
	int byte;

	if (!text_is_escape(text, len))
		return -1;
	byte = (int) strtol((const char[]) { (char) text[2], (char) text[3], '\0' }, NULL, 16);
	if (byte == '\\') {
		uint8_t plain[4] = { '\\' };

		memcpy(plain + 1, text + 4, len - 4 < 3 ? len - 4 : 3);
		return text_is_escape(plain, sizeof plain) ? byte : -1;
	}
	return byte < ' ' || byte > '~' ? byte : -1;
}

/* Reverses text_write() in place.  Returns the length, because the result may have zero bytes. */
static inline size_t
text_unescape(char *text)
{
	const size_t len = strlen(text);
	size_t count = 0;

	for (size_t at = 0; at < len; count++) {
		const int byte = text_escaped_byte((const uint8_t *) text + at, len - at);

		text[count] = byte < 0 ? text[at] : (char) byte;
		at += byte < 0 ? 1 : 4;
	}
	text[count] = '\0';
	return count;
}

static inline void
text_show(const char *text)
{
	text_write(text, strlen(text), /* ascii= */ false);
}
#endif

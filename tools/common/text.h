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

#include <corosync/util/escape.h>

/* `ascii`: other letters are escaped as well. */
static inline void
text_write(const void *text, size_t len, bool ascii)
{
	const enum text_rules rules = ascii ? TEXT_REVERSIBLE | TEXT_ASCII : TEXT_REVERSIBLE;
	const uint8_t *bytes = text;

	for (size_t at = 0; at < len;) {
		const struct text_piece piece = text_piece_next(rules, bytes + at, len - at);

		(void) fwrite(piece.str, 1, piece.len, stdout);
		at += piece.used;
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
	byte = (int) strtol((const char[]) { (char) text[2], (char) text[3], '\0' }, nullptr, 16);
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

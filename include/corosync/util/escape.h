/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Prepares text from outside, such as a group's name, for a terminal, a log or JSON.  It must not
 * control the terminal or look like two lines.  So a byte that cannot be shown reads \xNN.
 */
#ifndef COROSYNC_UTIL_ESCAPE_H
#define COROSYNC_UTIL_ESCAPE_H
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <corosync/util/utf8.h>

/* Invalid UTF-8 is always escaped.  These flags say what happens to valid characters. */
enum text_rules {
	TEXT_LINE = 0,			/* only control characters are escaped */
	TEXT_ASCII = 1,			/* so is each character outside of ASCII */
	TEXT_NO_BLANKS = 2,		/* so is the space */
	TEXT_NO_BACKSLASHES = 4,	/* so is each backslash */
	TEXT_REVERSIBLE = 8,		/* so is a backslash that would look like an escape */
	TEXT_DOUBLE_BACKSLASHES = 16,	/* a backslash is written twice */
	TEXT_KEEP_CONTROLS = 32,	/* for JSON, which has its own escapes for them */
	TEXT_NAME = TEXT_ASCII | TEXT_NO_BLANKS | TEXT_NO_BACKSLASHES,	/* one word */
};

#define TEXT_ESCAPE_BYTES	4u
#define TEXT_ESCAPED_MAX(len)	((len) * TEXT_ESCAPE_BYTES + 1u)	/* always enough room */

/* One character as it is shown. */
struct text_piece {
	size_t used;			/* bytes of the original text */
	size_t len;
	char str[TEXT_ESCAPE_BYTES + 1];
};

/* Whether the text begins with \xNN. */
static inline bool
text_is_escape(const uint8_t *text, size_t len)
{
	static const char digits[] = "0123456789ABCDEF";

	return len >= TEXT_ESCAPE_BYTES && text[0] == '\\' && text[1] == 'x'
	    && memchr(digits, text[2], sizeof digits - 1) != nullptr
	    && memchr(digits, text[3], sizeof digits - 1) != nullptr;
}

/* C0, DEL and C1, and the characters of Unicode that end a line or change its direction. */
static inline bool
text_is_control(uint32_t code)
{
	return code < 0x20 || (code >= 0x7f && code < 0xa0) || (code >= 0x2028 && code <= 0x202e)
	    || (code >= 0x2066 && code <= 0x2069);
}

/* The number of leading bytes that are printable ASCII and no backslash.  Callers with much text
 * copy them at once. */
static inline size_t
text_plain_len(const void *data, size_t len)
{
	const uint8_t *text = data;
	size_t i = 0;

	while (i < len && text[i] >= ' ' && text[i] <= '~' && text[i] != '\\')
		i++;
	return i;
}

/* The bytes of the first character if it is kept, or 0. */
static inline size_t
text_kept(enum text_rules rules, const uint8_t *text, size_t len)
{
	const size_t size = utf8_size(text, len);

	if (size == 0)
		return 0;
	if (size > 1 && (rules & TEXT_ASCII) != 0)
		return 0;
	if (text[0] == ' ' && (rules & TEXT_NO_BLANKS) != 0)
		return 0;
	if (text[0] == '\\' && (rules & TEXT_NO_BACKSLASHES) != 0)
		return 0;
	if ((rules & TEXT_REVERSIBLE) != 0 && text_is_escape(text, len))
		return 0;
	return (rules & TEXT_KEEP_CONTROLS) == 0 && text_is_control(utf8_code(text, size)) ? 0
	    : size;
}

static inline struct text_piece
text_piece_escaped(uint8_t byte)
{
	static const char digits[] = "0123456789ABCDEF";

	return (struct text_piece) { .used = 1, .len = TEXT_ESCAPE_BYTES,
	    .str = { '\\', 'x', digits[byte >> 4], digits[byte & 15] } };
}

/* The first character of a text with `len` > 0 bytes. */
static inline struct text_piece
text_piece_next(enum text_rules rules, const void *data, size_t len)
{
	const uint8_t *text = data;
	const size_t size = text_kept(rules, text, len);
	struct text_piece piece = { .used = size, .len = size };

	if (size == 0)
		return text_piece_escaped(text[0]);
	memcpy(piece.str, text, size);
	if (text[0] == '\\' && (rules & TEXT_DOUBLE_BACKSLASHES) != 0)
		piece.str[piece.len++] = '\\';
	return piece;
}

/* Writes a string to `ret_text`, which has `size` > 0 bytes.  Text that does not fit is cut between
 * two characters. */
static inline const char *
text_escape(enum text_rules rules, const char *data, size_t len, char *ret_text, size_t size)
{
	size_t at = 0;

	for (size_t i = 0; i < len;) {
		const struct text_piece piece = text_piece_next(rules, data + i, len - i);

		if (size - at <= piece.len)
			break;
		memcpy(ret_text + at, piece.str, piece.len);
		at += piece.len;
		i += piece.used;
	}
	ret_text[at] = '\0';
	return ret_text;
}
#endif

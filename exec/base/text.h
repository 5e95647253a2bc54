/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Prepares text from outside, such as a group's name, for a line of the log.  Text with a newline
 * must not look like two lines.  Replaced characters read \x0A, as in corosync-cpgtool.
 */
#ifndef BASE_TEXT_H
#define BASE_TEXT_H
#include <stdbool.h>
#include <stddef.h>

#include <corosync/util/utf8.h>
#include "exec/base/assert.h"

enum text_kind {
	TEXT_NAME,	/* one word: keeps printable ASCII characters but blanks and backslashes */
	TEXT_LINE,	/* a whole line: keeps valid UTF-8 but control characters */
};

#define TEXT_ESCAPED_MAX(len)	((len) * 4u + 1u)	/* this room is always enough */

/* The bytes of the first character if it is kept, or 0. */
static inline size_t
text_kept(enum text_kind kind, const unsigned char *at, size_t len)
{
	const size_t size = utf8_size(at, len);

	if (kind == TEXT_NAME)
		return at[0] > ' ' && at[0] < 0x7f && at[0] != '\\';
	return at[0] < 0x7f ? at[0] >= ' ' : utf8_code(at, size) >= 0xa0 ? size : 0;
}

/* Writes a string to `ret_text`, which has `size` > 0 bytes.  Text that does not fit is cut between
 * two characters. */
static inline const char *
text_escape(enum text_kind kind, const char *data, size_t len, char *ret_text, size_t size)
{
	static const char digit[] = "0123456789ABCDEF";
	size_t at = 0;

	cs_assert(size > 0);
	for (size_t i = 0; i < len;) {
		unsigned char c = (unsigned char) data[i];
		size_t kept = text_kept(kind, (const unsigned char *) data + i, len - i);

		if (size - at <= (kept > 0 ? kept : 4u))
			break;
		if (kept > 0) {
			while (kept-- > 0)
				ret_text[at++] = data[i++];
			continue;
		}
		i++;
		ret_text[at++] = '\\';
		ret_text[at++] = 'x';
		ret_text[at++] = digit[c >> 4];
		ret_text[at++] = digit[c & 15];
	}
	ret_text[at] = '\0';
	return ret_text;
}
#endif

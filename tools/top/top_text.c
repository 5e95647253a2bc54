/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <langinfo.h>
#include <stdint.h>
#include <string.h>
#include <wchar.h>

#include <corosync/util/escape.h>
#include <corosync/util/text.h>

#include "tools/top/top.h"

/* A character without a width would make different names look the same. */
static bool
terminal_shows(const uint8_t *character, size_t size)
{
	return size == 1 || (strcmp(nl_langinfo(CODESET), "UTF-8") == 0
	    && wcwidth((wchar_t) utf8_code(character, size)) > 0);
}

void
text_plain(const void *text, size_t len, char *to, size_t size)
{
	struct text plain = text_begin(to, size);
	const uint8_t *at = text;

	while (len > 0 && size - plain.len > TEXT_ESCAPE_BYTES) {
		struct text_piece piece = text_piece_next(TEXT_DOUBLE_BACKSLASHES, at, len);

		if (!terminal_shows(at, piece.used))
			piece = text_piece_escaped(at[0]);
		text_add(&plain, "%s", piece.str);
		at += piece.used;
		len -= piece.used;
	}
}

int
text_columns(const char *text, int most, size_t *ret_bytes)
{
	const uint8_t *bytes = (const uint8_t *) text;
	size_t len = strlen(text), at = 0;
	int columns = 0;

	while (at < len) {
		const size_t size = utf8_size(bytes + at, len - at);
		const int known = size > 1 ? wcwidth((wchar_t) utf8_code(bytes + at, size)) : 1;
		const int width = known < 0 ? 1 : known;

		if (columns + width > most)
			break;
		columns += width;
		at += size > 0 ? size : 1;
	}
	*ret_bytes = at;
	return columns;
}

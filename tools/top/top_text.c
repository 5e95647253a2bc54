/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <stdint.h>
#include <string.h>
#include <wchar.h>

#include <corosync/util/text.h>

#include "tools/common/text.h"
#include "tools/top/top.h"

#define ESCAPE_BYTES	4u	/* \xNN */

/* Returns the bytes of a letter that can be shown, or 0. */
static size_t
letter(const uint8_t *text, size_t len, bool utf8)
{
	mbstate_t state;
	wchar_t wide;
	size_t size;

	if (text[0] < 0x80)
		return text[0] >= ' ' && text[0] < 0x7f && text[0] != '\\';
	if (utf8)
		return text_letter(text, len);
	memset(&state, 0, sizeof state);
	size = mbrtowc(&wide, (const char *) text, len, &state);
	return size == 0 || size > len || wcwidth(wide) <= 0 || text_is_control((uint32_t) wide)
	    ? 0 : size;
}

void
text_plain(const void *text, size_t len, bool utf8, char *to, size_t size)
{
	struct text plain = text_begin(to, size);
	const uint8_t *at = text;

	while (len > 0 && size - plain.len > ESCAPE_BYTES) {
		const size_t bytes = letter(at, len, utf8);

		if (bytes > 0)
			text_add(&plain, "%.*s", (int) bytes, (const char *) at);
		else
			text_add(&plain, at[0] == '\\' ? "\\\\" : "\\x%02X", at[0]);
		at += bytes == 0 ? 1 : bytes;
		len -= bytes == 0 ? 1 : bytes;
	}
}

int
text_columns(const char *text, int most, size_t *ret_bytes)
{
	size_t len = strlen(text), at = 0;
	int columns = 0;

	while (at < len) {
		mbstate_t state;
		wchar_t wide;
		size_t bytes;
		int width = 1;

		memset(&state, 0, sizeof state);
		bytes = mbrtowc(&wide, text + at, len - at, &state);
		if (bytes == 0 || bytes > len - at)
			bytes = 1;
		else
			width = wcwidth(wide) < 0 ? 1 : wcwidth(wide);
		if (columns + width > most)
			break;
		columns += width;
		at += bytes;
	}
	*ret_bytes = at;
	return columns;
}

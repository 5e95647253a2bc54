/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <stdint.h>
#include <string.h>

#include "exec/base/assert.h"
#include "exec/config/text.h"

#define CHARACTER_BYTES_MAX	4u	/* in UTF-8 */
#define REPLACEMENT		0xfffdu	/* for half of a surrogate pair */

/* The first blanks are one character each in ASCII; the others are shown by their code point. */
static const char *const blanks[] = {
	" ", "\t", "\r", "\v", "\f",
	"\xc2\xa0",		/* U+00A0 no-break space */
	"\xe2\x80\x80", "\xe2\x80\x81", "\xe2\x80\x82", "\xe2\x80\x83", "\xe2\x80\x84",
	"\xe2\x80\x85", "\xe2\x80\x86", "\xe2\x80\x87", "\xe2\x80\x88", "\xe2\x80\x89",
	"\xe2\x80\x8a",		/* U+2000 to U+200A spaces of several widths */
	"\xe2\x80\x8b",		/* U+200B zero width space */
	"\xe2\x80\xaf",		/* U+202F narrow no-break space */
	"\xe2\x81\xa0",		/* U+2060 word joiner */
	"\xe3\x80\x80",		/* U+3000 ideographic space */
	"\xef\xbb\xbf",		/* U+FEFF byte order mark */
	"\xa0",			/* the no-break space of Latin-1 */
};

static const char *const quotes[] = {
	"\"", "'", "`",
	"\xe2\x80\x98", "\xe2\x80\x99", "\xe2\x80\x9a", "\xe2\x80\x9b",	/* U+2018 to U+201B */
	"\xe2\x80\x9c", "\xe2\x80\x9d", "\xe2\x80\x9e", "\xe2\x80\x9f",	/* U+201C to U+201F */
	"\xc2\xab", "\xc2\xbb",		/* U+00AB, U+00BB */
	"\x91", "\x92", "\x93", "\x94",	/* those of Windows-1252 */
};

void
config_text_init(struct config_text *text, const char *bytes, size_t len)
{
	const unsigned char *at = (const unsigned char *) bytes;

	*text = (struct config_text) { .at = at, .end = at + len, .encoding = CONFIG_UTF_8 };
	/* Without its mark, UTF-16 shows by the zero half of the first character. */
	if (len >= 2 && ((at[0] == 0xff && at[1] == 0xfe) || (at[0] != 0 && at[1] == 0)))
		text->encoding = CONFIG_UTF_16_LITTLE;
	else if (len >= 2 && ((at[0] == 0xfe && at[1] == 0xff) || (at[0] == 0 && at[1] != 0)))
		text->encoding = CONFIG_UTF_16_BIG;
	if (text->encoding != CONFIG_UTF_8 && at[0] >= 0xfe)
		text->at += 2;
	text->return_ends = len > 0 && memchr(bytes, '\n', len) == NULL;
}

static uint32_t
utf_16_unit(struct config_text *text)
{
	const unsigned char *at = text->at;

	if (text->end - at < 2) {
		text->at = text->end;
		return REPLACEMENT;
	}
	text->at += 2;
	return text->encoding == CONFIG_UTF_16_LITTLE ? at[0] | (uint32_t) at[1] << 8
	    : at[1] | (uint32_t) at[0] << 8;
}

static bool
is_surrogate(uint32_t unit, uint32_t first)
{
	return (unit & 0xfc00) == first;
}

/* The next character of UTF-16, as UTF-8; returns how many bytes that are. */
static size_t
utf_16_character(struct config_text *text, char to[CHARACTER_BYTES_MAX])
{
	static const uint8_t lead[] = { [1] = 0, [2] = 0xc0, [3] = 0xe0, [4] = 0xf0 };
	uint32_t code = utf_16_unit(text), low;
	size_t count;

	if (is_surrogate(code, 0xd800) && text->at < text->end) {
		low = utf_16_unit(text);
		code = is_surrogate(low, 0xdc00)
		    ? 0x10000 + ((code & 0x3ff) << 10 | (low & 0x3ff)) : REPLACEMENT;
	} else if (is_surrogate(code, 0xd800) || is_surrogate(code, 0xdc00)) {
		code = REPLACEMENT;
	}
	count = code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x10000 ? 3 : 4;
	for (size_t i = count - 1; i > 0; i--, code >>= 6)
		to[i] = (char) (0x80 | (code & 0x3f));
	to[0] = (char) (lead[count] | code);
	return count;
}

int
config_text_line(struct config_text *text, char line[CONFIG_LINE_MAX + 1])
{
	char end = text->return_ends ? '\r' : '\n', character[CHARACTER_BYTES_MAX];
	size_t len = 0, count;

	if (text->at >= text->end)
		return 0;
	while (text->at < text->end) {
		if (text->encoding == CONFIG_UTF_8) {
			character[0] = (char) *text->at++;
			count = 1;
		} else {
			count = utf_16_character(text, character);
		}
		if (character[0] == end)
			break;
		if (character[0] == '\0')
			return -EBADMSG;
		if (len + count > CONFIG_LINE_MAX)
			return -E2BIG;
		memcpy(line + len, character, count);
		len += count;
	}
	line[len] = '\0';
	return 1;
}

size_t
config_blank_len(const char *text)
{
	for (size_t i = 0; i < sizeof blanks / sizeof blanks[0]; i++) {
		size_t len = strlen(blanks[i]);

		if (strncmp(text, blanks[i], len) == 0)
			return len;
	}
	return 0;
}

/* The length of the one of `marks` that the `len` bytes of `text` end with, or 0.  A single byte
 * above ASCII may also be the end of a letter in UTF-8. */
static size_t
end_len(const char *text, size_t len, const char *const *marks, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		size_t mark_len = strlen(marks[i]);
		bool single = mark_len == 1 && (marks[i][0] & 0x80) != 0;

		if (mark_len <= len && memcmp(text + len - mark_len, marks[i], mark_len) == 0
		    && !(single && len > 1 && (text[len - 2] & 0x80) != 0))
			return mark_len;
	}
	return 0;
}

char *
config_trim(char *text)
{
	size_t len, blank_len;

	while ((blank_len = config_blank_len(text)) > 0)
		text += blank_len;
	len = strlen(text);
	while (len > 0 && (blank_len = end_len(text, len, blanks,
	    sizeof blanks / sizeof blanks[0])) > 0)
		len -= blank_len;
	text[len] = '\0';
	return text;
}

char *
config_unquote(char *text)
{
	size_t len = strlen(text), first_len = 0, last_len;

	for (size_t i = 0; first_len == 0 && i < sizeof quotes / sizeof quotes[0]; i++) {
		if (strncmp(text, quotes[i], strlen(quotes[i])) == 0)
			first_len = strlen(quotes[i]);
	}
	last_len = end_len(text, len, quotes, sizeof quotes / sizeof quotes[0]);
	if (first_len == 0 || last_len == 0 || first_len + last_len > len)
		return NULL;
	cs_assert(last_len <= len);
	text[len - last_len] = '\0';
	return config_trim(text + first_len);
}

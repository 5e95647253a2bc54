/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <stdint.h>
#include <string.h>

#include <corosync/util/utf8.h>

#include "exec/base/assert.h"
#include "exec/config/text.h"

#define SUBSTITUTE	'\x1a'		/* the control character that replaces a zero byte */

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
	"\xa0",			/* no UTF-8, but Corosync 3 takes this byte for a blank */
};

static const char *const quotes[] = {
	"\"", "'", "`",
	"\xe2\x80\x98", "\xe2\x80\x99", "\xe2\x80\x9a", "\xe2\x80\x9b",	/* U+2018 to U+201B */
	"\xe2\x80\x9c", "\xe2\x80\x9d", "\xe2\x80\x9e", "\xe2\x80\x9f",	/* U+201C to U+201F */
	"\xc2\xab", "\xc2\xbb",		/* U+00AB, U+00BB */
};

static bool
is_line_end(char c)
{
	return c == '\r' || c == '\n';
}

bool
config_text_lacks_line_feeds(const char *bytes, size_t len)
{
	while (len > 0 && is_line_end(bytes[len - 1]))
		len--;
	return len > 0 && memchr(bytes, '\n', len) == nullptr
	    && memchr(bytes, '\r', len) != nullptr;
}

static bool
has_comment(const char *line)
{
	for (size_t blank_len; (blank_len = config_blank_len(line)) > 0;)
		line += blank_len;
	return line[0] == '#' || strstr(line, " #") != nullptr || strstr(line, "\t#") != nullptr;
}

int
config_text_line(struct config_text *text, char line[CONFIG_LINE_MAX + 1])
{
	size_t len = 0;

	if (text->at >= text->end)
		return 0;
	while (text->at < text->end) {
		const char c = *text->at++;

		if (c == '\n')
			break;
		if (len == CONFIG_LINE_MAX)
			return -E2BIG;
		line[len] = c;
		if (c == '\0' && !has_comment(line))
			return -EBADMSG;
		line[len++] = c == '\0' ? SUBSTITUTE : c;
	}
	line[len] = '\0';
	return 1;
}

const char *
config_text_invalid(const char *text)
{
	for (size_t len = strlen(text), size; len > 0; text += size, len -= size) {
		size = utf8_size((const uint8_t *) text, len);
		if (size == 0)
			return text;
	}
	return nullptr;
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

/* Whether the byte at `index` continues a valid character. */
static bool
is_inside_character(const char *text, size_t index)
{
	for (size_t before = 1; before <= 3 && before <= index; before++) {
		if (utf8_size((const uint8_t *) text + index - before, before + 1) == before + 1)
			return true;
	}
	return false;
}

/* The length of the one of `marks` that the `len` bytes of `text` end with, or 0. */
static size_t
end_len(const char *text, size_t len, const char *const *marks, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		size_t mark_len = strlen(marks[i]);

		if (mark_len <= len && memcmp(text + len - mark_len, marks[i], mark_len) == 0
		    && !is_inside_character(text, len - mark_len))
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

static size_t
opening_quote_len(const char *text)
{
	for (size_t i = 0; i < sizeof quotes / sizeof quotes[0]; i++) {
		if (strncmp(text, quotes[i], strlen(quotes[i])) == 0)
			return strlen(quotes[i]);
	}
	return 0;
}

static bool
is_windows_quote(char c)
{
	return (uint8_t) c >= 0x91 && (uint8_t) c <= 0x94;
}

const char *
config_windows_quote(const char *value)
{
	const char *const comment = strchrnul(value, '#');
	const char *at = value;

	if (!is_windows_quote(value[0]) && opening_quote_len(value) == 0)
		return nullptr;
	while ((at = config_text_invalid(at)) != nullptr && !is_windows_quote(*at))
		at++;
	return at != nullptr && at < comment ? at : nullptr;
}

char *
config_unquote(char *text)
{
	size_t len = strlen(text), first_len = opening_quote_len(text), last_len;

	last_len = end_len(text, len, quotes, sizeof quotes / sizeof quotes[0]);
	if (first_len == 0 || last_len == 0 || first_len + last_len > len)
		return nullptr;
	cs_assert(last_len <= len);
	text[len - last_len] = '\0';
	return config_trim(text + first_len);
}

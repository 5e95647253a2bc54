/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Builds a string in a buffer of fixed size.  What does not fit is cut off.  Also tests the
 * beginning of a string.
 */
#ifndef COROSYNC_UTIL_TEXT_H
#define COROSYNC_UTIL_TEXT_H
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

struct text {
	char *str;		/* always terminated */
	size_t size, len;	/* len < size */
	bool cut;		/* something did not fit */
};

/* An empty text with a buffer of its own, which lasts until the end of the enclosing block. */
#define TEXT_NEW(bytes)	{ .str = (char [bytes]) {}, .size = (bytes) }

/* Continues the string that is in the buffer. */
static inline struct text
text_resume(char *buffer, size_t size)
{
	return (struct text) { .str = buffer, .size = size, .len = strlen(buffer) };
}

/* Empties the buffer, which has at least one byte. */
static inline struct text
text_begin(char *buffer, size_t size)
{
	buffer[0] = '\0';
	return text_resume(buffer, size);
}

static inline void __attribute__((format(printf, 2, 0)))
text_addv(struct text *text, const char *format, va_list arguments)
{
	const size_t room = text->size - text->len;
	const int len = vsnprintf(text->str + text->len, room, format, arguments);

	text->cut |= len < 0 || (size_t) len >= room;
	if (len > 0)
		text->len += (size_t) len < room ? (size_t) len : room - 1;
	text->str[text->len] = '\0';
}

static inline void __attribute__((format(printf, 2, 3)))
text_add(struct text *text, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	text_addv(text, format, arguments);
	va_end(arguments);
}

static inline bool
text_starts(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0;
}
#endif

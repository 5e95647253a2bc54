/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The text of a configuration file as editors and people write it: its lines, its blanks and its
 * quotes.  The bytes pass through unchanged, and are expected to be UTF-8.  Pure.
 */
#ifndef CONFIG_TEXT_H
#define CONFIG_TEXT_H
#include <stddef.h>

#define CONFIG_LINE_MAX		4608u	/* a key of the ring may have 4096 characters */

/* The lines that are still to be read. */
struct config_text {
	const char *at, *end;
};

/* Whether only carriage returns separate the lines.  The text would be read as a single line, and
 * its first comment would hide all that follows. */
[[nodiscard]] bool config_text_lacks_line_feeds(const char *bytes, size_t len);
/* Puts the next line into `line`, without its line feed.  1; 0: there is none; -E2BIG: it is too
 * long; -EBADMSG: it has a zero byte outside of a comment, as each file in UTF-16 has. */
[[nodiscard]] int config_text_line(struct config_text *text, char line[CONFIG_LINE_MAX + 1]);
/* The first byte that is not valid UTF-8, or NULL. */
const char *config_text_invalid(const char *text);

/* The length of the blank that `text` begins with; 0: it begins with something else.  Non-breaking
 * blanks and those without a width count too: nobody can see them. */
size_t config_blank_len(const char *text);
/* Cuts the blanks off both ends, in place. */
char *config_trim(char *text);
/* Cuts the quotes off, in place, if `text` begins and ends with one.  NULL: it does not. */
char *config_unquote(char *text);
/* Returns the first quote of Windows-1252 in a value that begins with a quote, or NULL. */
const char *config_windows_quote(const char *value);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <string.h>

#include <corosync/util/text.h>

#include "tools/common/lines.h"

#define LINE_BYTES_MAX	65536u		/* more than any key with its value */
#define BYTE_ORDER_MARK	"\xef\xbb\xbf"

/* Reads a line without its end.  Returns its length, which exceeds the limit if it is too long. */
static size_t
line_get(FILE *file, char line[LINE_BYTES_MAX + 2])
{
	size_t len = 0;
	int c;

	while (len <= LINE_BYTES_MAX && (c = getc(file)) != EOF && c != '\n')
		line[len++] = (char) c;
	while (len > 0 && len <= LINE_BYTES_MAX && line[len - 1] == '\r')
		len--;
	line[len] = '\0';
	return len;
}

static bool
file_has_ended(FILE *file)
{
	return ungetc(getc(file), file) == EOF;
}

/* Why a line of `len` bytes cannot be used, or NULL.  A comment may have any bytes.  But a file
 * whose lines end with CR is a single line, and its first comment would hide the rest. */
static const char *
line_fault(FILE *file, const char *line, size_t len, bool is_comment, bool is_first)
{
	if (ferror(file))
		return strerror(errno);
	if (!is_comment && strlen(line) < len)
		return "it has a zero byte; if it is UTF-16, save it as UTF-8";
	if (strchr(line, '\r') != nullptr && (!is_comment || (is_first && file_has_ended(file))))
		return "a line ends with CR only; save it with LF or CR LF";
	return len > LINE_BYTES_MAX ? "a line is too long" : nullptr;
}

bool
lines_read(FILE *file, const char *path, bool (*take)(char *line, void *data), void *data)
{
	static char line[LINE_BYTES_MAX + 2];
	bool good = true;

	for (bool is_first = true; !feof(file); is_first = false) {
		const size_t len = line_get(file, line);
		char *text = line;
		const char *fault;

		if (text_starts(text, BYTE_ORDER_MARK))
			text += strlen(BYTE_ORDER_MARK);
		text += strspn(text, " \t");
		fault = line_fault(file, line, len, text[0] == '#', is_first);
		if (fault != nullptr) {
			fprintf(stderr, "Couldn't read file %s: %s\n", path, fault);
			return false;
		}
		if (text[0] != '\0' && text[0] != '#' && !take(text, data))
			good = false;
	}
	return good;
}

void
lines_trim(char *line)
{
	size_t len = strlen(line);

	while (len > 0 && (line[len - 1] == ' ' || line[len - 1] == '\t'))
		len--;
	line[len] = '\0';
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <string.h>

#include "tools/common/lines.h"

#define LINE_BYTES_MAX	65536u		/* more than any key with its value */

/* Returns the character that ended the line: a line end, EOF, 0, or the first one without room. */
static int
line_get(FILE *file, char line[LINE_BYTES_MAX + 1])
{
	size_t len = 0;
	int c;

	while ((c = getc(file)) > 0 && c != '\n' && c != '\r' && len < LINE_BYTES_MAX)
		line[len++] = (char) c;
	line[len] = '\0';
	return c;
}

bool
lines_read(FILE *file, const char *path, bool (*take)(char *line, void *data), void *data)
{
	static char line[LINE_BYTES_MAX + 1];
	bool good = true;
	int end;

	do {
		char *text = line;

		end = line_get(file, line);
		if (ferror(file) || (end != '\n' && end != '\r' && end != EOF)) {
			fprintf(stderr, "Couldn't read file %s: %s\n", path,
			    ferror(file) ? strerror(errno) : end != 0 ? "a line is too long"
			    : "it has a zero byte; if it is UTF-16, save it as UTF-8");
			return false;
		}
		if (strncmp(text, "\xef\xbb\xbf", 3) == 0)
			text += 3;
		text += strspn(text, " \t");
		if (text[0] != '\0' && text[0] != '#' && !take(text, data))
			good = false;
	} while (end != EOF);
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

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Text files that people have written.  The bytes pass through unchanged.
 */
#ifndef TOOLS_LINES_H
#define TOOLS_LINES_H
#include <stdio.h>

/* Calls `take` for each line that is neither empty nor a comment, without the blanks before it.  A
 * line ends with LF or CR LF.  Returns false if `take` did so for a line, or after a message
 * about the file at `path`. */
[[nodiscard]] bool lines_read(FILE *file, const char *path, bool (*take)(char *line, void *data),
    void *data);
/* Removes the blanks at the end of a line. */
void lines_trim(char *line);
#endif

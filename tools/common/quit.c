/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tools/common/quit.h"

int
quit_fd(void)
{
	struct stat input, null;

	if (fstat(STDIN_FILENO, &input) == 0 && stat("/dev/null", &null) == 0
	    && S_ISCHR(input.st_mode) && input.st_rdev == null.st_rdev)
		return -1;
	return STDIN_FILENO;
}

bool
quit_is_asked(void)
{
	char text[64];
	ssize_t len = read(STDIN_FILENO, text, sizeof text);

	if (len < 0)
		return errno != EINTR && errno != EAGAIN;
	return len == 0 || memchr(text, 'q', (size_t) len) != NULL;
}

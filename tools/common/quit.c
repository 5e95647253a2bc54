/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tools/common/quit.h"

/* Returns the descriptor to poll, or -1 if standard input is /dev/null.  That is so in background
 * jobs of a shell script and in services, which end by a signal. */
static int
quit_fd(void)
{
	struct stat input, null;

	if (fstat(STDIN_FILENO, &input) == 0 && stat("/dev/null", &null) == 0
	    && S_ISCHR(input.st_mode) && input.st_rdev == null.st_rdev)
		return -1;
	return STDIN_FILENO;
}

static bool
quit_is_asked(void)
{
	char text[64];
	ssize_t len = read(STDIN_FILENO, text, sizeof text);

	if (len < 0)
		return errno != EINTR && errno != EAGAIN;
	return len == 0 || memchr(text, 'q', (size_t) len) != nullptr;
}

cs_error_t
quit_wait(uint64_t handle, int fd, cs_error_t (*dispatch)(uint64_t, cs_dispatch_flags_t))
{
	struct pollfd poller[2] = {
		{ .fd = fd, .events = POLLIN }, { .fd = quit_fd(), .events = POLLIN },
	};
	cs_error_t error;

	do {
		if (poll(poller, 2, -1) < 0 && errno != EINTR)
			return CS_ERR_LIBRARY;
		error = dispatch(handle, CS_DISPATCH_ALL);
		(void) fflush(stdout);
	} while (error == CS_OK && (poller[1].revents == 0 || !quit_is_asked()));
	return error;
}

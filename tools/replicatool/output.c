/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Writes a file so that a reader, also after a power failure, finds the old or the whole new one.
 */
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tools/replicatool/replicatool.h"

static char target[PATH_MAX], draft[PATH_MAX + sizeof ".XXXXXX"];
static int saved_output;

static void
draft_remove(void)
{
	(void) unlink(draft);
}

static void
on_signal(int number)
{
	draft_remove();
	(void) signal(number, SIG_DFL);
	(void) raise(number);
}

void
output_begin(const char *path, unsigned int mode)
{
	static const int signals[] = { SIGHUP, SIGINT, SIGTERM };
	struct stat status;
	int fd;

	if (stat(path, &status) == 0 && !S_ISREG(status.st_mode))
		fail("%s is not a regular file.", path);
	if (realpath(path, target) == nullptr)
		(void) snprintf(target, sizeof target, "%s", path);
	(void) snprintf(draft, sizeof draft, "%s.XXXXXX", target);
	fd = mkstemp(draft);
	if (fd < 0 || atexit(draft_remove) != 0 || fchmod(fd, mode) != 0
	    || (saved_output = dup(STDOUT_FILENO)) < 0 || dup2(fd, STDOUT_FILENO) < 0)
		fail("Cannot write %s: %s.", path, strerror(errno));
	(void) close(fd);
	(void) signal(SIGXFSZ, SIG_IGN);
	for (size_t i = 0; i < sizeof signals / sizeof signals[0]; i++)
		if (signal(signals[i], on_signal) == SIG_IGN)
			(void) signal(signals[i], SIG_IGN);
}

void
output_end(void)
{
	int directory;

	if (fflush(stdout) != 0 || ferror(stdout) || fsync(STDOUT_FILENO) != 0
	    || rename(draft, target) != 0 || dup2(saved_output, STDOUT_FILENO) < 0
	    || (directory = open(dirname(target), O_RDONLY | O_DIRECTORY)) < 0
	    || fsync(directory) != 0)
		fail("Cannot write %s: %s.", target, strerror(errno));
	(void) close(directory);
}

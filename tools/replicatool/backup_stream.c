/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Backups on standard output and input.  A backup may start over, and a restore verifies the whole
 * file first.  A pipe allows neither, so the data pass through a temporary file without a name.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <unistd.h>

#include "tools/replicatool/replicatool.h"

#define COPY_BYTES	(64u << 10)

static int real_output;

const char *
temporary_directory(void)
{
	const char *directory = getenv("TMPDIR");

	return directory != nullptr && directory[0] != '\0' ? directory : "/var/tmp";
}

static int
spool_open(void)
{
	char path[PATH_MAX];
	int fd;

	(void) snprintf(path, sizeof path, "%s/replica-backup.XXXXXX", temporary_directory());
	fd = mkstemp(path);
	if (fd < 0 || unlink(path) != 0)
		fail("Cannot create a file in %s: %s. Set TMPDIR to another directory.",
		    temporary_directory(), strerror(errno));
	(void) signal(SIGXFSZ, SIG_IGN);
	return fd;
}

static void
bytes_copy(int from, const char *from_name, int to, const char *to_name)
{
	static uint8_t buffer[COPY_BYTES];
	ssize_t len, written;

	while ((len = read(from, buffer, sizeof buffer)) > 0)
		for (ssize_t at = 0; at < len; at += written)
			if ((written = write(to, buffer + at, (size_t) (len - at))) < 0)
				fail("Cannot write %s: %s.", to_name, strerror(errno));
	if (len < 0)
		fail("Cannot read %s: %s.", from_name, strerror(errno));
}

void
stream_output_begin(void)
{
	int spool;

	if (isatty(STDOUT_FILENO))
		fail("A backup is not written to a terminal. Redirect standard output, or name a "
		    "file.");
	real_output = fcntl(STDOUT_FILENO, F_DUPFD, STDERR_FILENO + 1);
	if (real_output < 0)
		fail("Cannot write standard output: %s.", strerror(errno));
	spool = spool_open();
	if (dup2(spool, STDOUT_FILENO) < 0 || close(spool) != 0)
		fail("Cannot write " STREAM_SPOOL ": %s.", strerror(errno));
}

void
stream_output_end(void)
{
	if (fflush(stdout) != 0 || lseek(STDOUT_FILENO, 0, SEEK_SET) != 0)
		fail("Cannot write " STREAM_SPOOL ": %s.", strerror(errno));
	bytes_copy(STDOUT_FILENO, STREAM_SPOOL, real_output, "standard output");
	/* A pipe, a socket or a device cannot be synced. */
	if ((fsync(real_output) != 0 && errno != EINVAL) || close(real_output) != 0)
		fail("Cannot write standard output: %s.", strerror(errno));
}

int
stream_input_read(void)
{
	int spool;

	if (isatty(STDIN_FILENO))
		fail("A backup is not read from a terminal. Redirect standard input, or name a "
		    "file.");
	spool = spool_open();
	bytes_copy(STDIN_FILENO, "standard input", spool, STREAM_SPOOL);
	return spool;
}

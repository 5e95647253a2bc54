/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Increments the number in a file, each time under a lock.  On GFS2 the kernel's lock manager
 * grants the locks of flock(), and dlm_controld grants those of lockf() through a process group.
 *
 *	count flock|lockf FILE TIMES
 *	count flock|lockf FILE hold	increments once, prints "held", and keeps the lock
 */
#include <err.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

/* Between reading and writing, so that increments are lost if the lock excludes nobody. */
#define PAUSE_US	200000

/* Returns the descriptor that has the lock. */
static int
file_increment(const char *kind, const char *path)
{
	int len, fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0644);
	char text[32] = "";

	if (fd < 0 || (strcmp(kind, "flock") == 0 ? flock(fd, LOCK_EX) : lockf(fd, F_LOCK, 0)) < 0)
		err(1, "%s cannot be locked", path);
	if (pread(fd, text, sizeof text - 1, 0) < 0)
		err(1, "%s cannot be read", path);
	(void) usleep(PAUSE_US);
	len = snprintf(text, sizeof text, "%ld\n", strtol(text, nullptr, 10) + 1);
	if (pwrite(fd, text, (size_t) len, 0) != len || fsync(fd) < 0)
		err(1, "%s cannot be written", path);
	return fd;
}

int
main(int argc, char **argv)
{
	if (argc != 4)
		errx(2, "usage: count flock|lockf FILE TIMES|hold");
	if (strcmp(argv[3], "hold") == 0) {
		int fd = file_increment(argv[1], argv[2]);

		(void) puts("held");
		(void) fflush(stdout);
		(void) pause();
		return close(fd);
	}
	for (long left = strtol(argv[3], nullptr, 10); left > 0; left--)
		(void) close(file_increment(argv[1], argv[2]));
	return 0;
}

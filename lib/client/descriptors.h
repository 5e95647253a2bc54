/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A program may close its standard descriptors, and later print to them or open them again.  So
 * each descriptor that a library opens or receives passes through one of these functions.
 */
#ifndef LIB_CLIENT_DESCRIPTORS_H
#define LIB_CLIENT_DESCRIPTORS_H
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

/* Returns `fd` if it is negative or above 2, and otherwise closes it and returns a copy above 2.
 * Without a free number the result is -1, with errno. */
static inline int
descriptor_lift(int fd)
{
	int copy, error;

	if (fd < 0 || fd > STDERR_FILENO)
		return fd;
	copy = fcntl(fd, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
	error = errno == EINVAL ? EMFILE : errno;	/* EINVAL: the limit is below that number */
	(void) close(fd);
	errno = error;
	return copy;
}

/* The same for both ends of a pipe or a pair of sockets.  False: both are closed. */
static inline bool
descriptors_lift(int ends[2])
{
	ends[0] = descriptor_lift(ends[0]);
	ends[1] = descriptor_lift(ends[1]);
	if (ends[0] >= 0 && ends[1] >= 0)
		return true;
	for (int i = 0; i < 2; i++)
		if (ends[i] >= 0)
			(void) close(ends[i]);
	errno = EMFILE;
	return false;
}

/* Opens a file for reading, as fopen() does. */
static inline FILE *
descriptor_fopen(const char *path)
{
	const int fd = descriptor_lift(open(path, O_RDONLY | O_CLOEXEC));
	FILE *file = fd < 0 ? nullptr : fdopen(fd, "r");

	if (file == nullptr && fd >= 0)
		(void) close(fd);
	return file;
}
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "exec/os/state_file.h"

ssize_t
state_file_read(const char *path, void *data, size_t size)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NOCTTY);
	ssize_t n;

	if (fd < 0)
		return -errno;
	n = read(fd, data, size);
	if (n < 0)
		n = -errno;
	(void) close(fd);
	return n;
}

static int
write_all(int fd, const void *data, size_t len, bool durable)
{
	ssize_t n = write(fd, data, len);

	if (n < 0)
		return -errno;
	if ((size_t) n != len)
		return -ENOSPC;
	return durable && fsync(fd) < 0 ? -errno : 0;
}

int
state_file_write(const char *dir, const char *name, const void *data, size_t len, bool durable)
{
	char new_name[NAME_MAX + 1];
	int dir_fd, fd, r;

	if (snprintf(new_name, sizeof new_name, "%s.new", name) >= (int) sizeof new_name)
		return -ENAMETOOLONG;
	dir_fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (dir_fd < 0)
		return -errno;
	fd = openat(dir_fd, new_name, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (fd < 0) {
		r = -errno;
		goto out;
	}
	r = write_all(fd, data, len, durable);
	if (close(fd) < 0 && r == 0)
		r = -errno;
	if (r == 0 && durable && renameat(dir_fd, new_name, dir_fd, name) < 0)
		r = -errno;
	if (r == 0 && durable && fsync(dir_fd) < 0)
		r = -errno;
	if (r < 0 || !durable)
		(void) unlinkat(dir_fd, new_name, 0);
out:
	(void) close(dir_fd);
	return r;
}

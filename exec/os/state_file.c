/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#include "exec/os/state_file.h"

#define SPARES			8u	/* for the files that are new, or are written at once */
#define SPARE_BYTES		4096u
#define SPARE_NAME_BYTES	24u
#define SPARE_NEW		".spare.new"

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

static const char *
spare_name(unsigned int number, char name[SPARE_NAME_BYTES])
{
	(void) snprintf(name, SPARE_NAME_BYTES, ".spare.%u", number);
	return name;
}

/* A spare gets its name last, because another thread may take it at once. */
void
state_file_reserve(const char *dir)
{
	const int dir_fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	char name[SPARE_NAME_BYTES];

	for (unsigned int i = 0; dir_fd >= 0 && i < SPARES; i++) {
		const int fd = faccessat(dir_fd, spare_name(i, name), F_OK, 0) == 0 ? -1
		    : openat(dir_fd, SPARE_NEW, O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);

		if (fd < 0)
			continue;
		if (posix_fallocate(fd, 0, SPARE_BYTES) != 0
		    || renameat(dir_fd, SPARE_NEW, dir_fd, name) < 0)
			(void) unlinkat(dir_fd, SPARE_NEW, 0);
		(void) close(fd);
	}
	if (dir_fd >= 0)
		(void) close(dir_fd);
}

/* Gives a spare file this name.  Returns its former name, or NULL. */
static const char *
spare_take(int dir_fd, const char *new_name, char name[SPARE_NAME_BYTES])
{
	for (unsigned int i = 0; i < SPARES; i++)
		if (renameat(dir_fd, spare_name(i, name), dir_fd, new_name) == 0)
			return name;
	return nullptr;
}

static int
content_write(int dir_fd, const char *name, int flags, const void *data, size_t len, bool durable)
{
	const int fd = openat(dir_fd, name, O_WRONLY | O_CLOEXEC | O_NOFOLLOW | flags, 0600);
	const ssize_t n = fd < 0 ? -1 : write(fd, data, len);
	int r = n < 0 ? -errno : (size_t) n != len ? -ENOSPC : 0;

	if (r == 0 && flags == 0 && ftruncate(fd, (off_t) len) < 0)
		r = -errno;
	if (r == 0 && durable && fsync(fd) < 0)
		r = -errno;
	if (fd >= 0 && close(fd) < 0 && r == 0)
		r = -errno;
	return r;
}

/* With `keeps`, the old file gets the name of the new one, so that no other program gets its
 * space. */
static int
file_replace(int dir_fd, const char *new_name, const char *name, bool keeps)
{
	if (!(keeps && renameat2(dir_fd, new_name, dir_fd, name, RENAME_EXCHANGE) == 0)
	    && renameat(dir_fd, new_name, dir_fd, name) < 0)
		return -errno;
	return fsync(dir_fd) < 0 ? -errno : 0;
}

int
state_file_write(const char *dir, const char *name, const void *data, size_t len, bool durable)
{
	char new_name[NAME_MAX + 1], buffer[SPARE_NAME_BYTES];
	const char *spare = nullptr;
	int dir_fd, r;

	if (snprintf(new_name, sizeof new_name, "%s.new", name) >= (int) sizeof new_name)
		return -ENAMETOOLONG;
	dir_fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (dir_fd < 0)
		return -errno;
	r = content_write(dir_fd, new_name, O_CREAT | O_TRUNC, data, len, durable);
	if ((r == -ENOSPC || r == -EDQUOT) && len <= SPARE_BYTES)
		spare = spare_take(dir_fd, new_name, buffer);
	if (spare != nullptr)
		r = content_write(dir_fd, new_name, 0, data, len, durable);
	if (r == 0 && durable)
		r = file_replace(dir_fd, new_name, name, spare != nullptr);
	/* After a failure, the disk may still know this file under the name of the real one. */
	if (r == 0 && spare != nullptr)
		(void) renameat(dir_fd, new_name, dir_fd, spare);
	else if (r < 0 || !durable)
		(void) unlinkat(dir_fd, new_name, 0);
	(void) close(dir_fd);
	return r;
}

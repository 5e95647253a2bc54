/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Input and output on the file or block device of a witness.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <corosync/util/clock.h>

#include "tools/witness/storage.h"

#define MOUNT_PAUSE_S	4	/* In whole seconds, so it lasts for more than 3 s. */

alignas(WITNESS_BLOCK_BYTES) uint8_t storage_buffer[STORAGE_BLOCKS][WITNESS_BLOCK_BYTES];

static struct {				/* what was opened last */
	struct stat status;
	bool is_ceph;
} opened;

void
storage_directory(const char *path, char directory[PATH_MAX])
{
	const char *slash = strrchr(path, '/');

	(void) snprintf(directory, PATH_MAX, "%.*s.",
	    slash == nullptr ? 0 : (int) (slash - path) + 1, path);
}

/* Each use of an automount that is down starts a mount, and systemd gives up for good at the sixth
 * start within 10 s.  So the error of a directory is repeated for a while, without a new try. */
static int
directory_open(const char *path)
{
	static uint64_t again_s;
	static int error;
	char directory[PATH_MAX];
	int fd;

	if (clock_now_ns() / SEC_NS < again_s)
		return -error;
	storage_directory(path, directory);
	fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (fd >= 0)
		return fd;
	error = errno;
	again_s = clock_now_ns() / SEC_NS + MOUNT_PAUSE_S;
	return -error;
}

/* NFS remembers a name until its directory is opened.  It would miss a new file, or go on with one
 * that was moved or deleted while other nodes find another one there. */
int
storage_status(const char *path, struct stat *ret_status)
{
	const int fd = directory_open(path);

	if (fd >= 0)
		(void) close(fd);
	/* A directory that may not be listed can still be passed. */
	else if (fd != -EACCES)
		return fd;
	return stat(path, ret_status) == 0 ? 0 : -errno;
}

/* Ceph never gives the number of an inode to another file. */
static bool
is_listed(DIR *directory, const char *name)
{
	const struct dirent *entry;
	struct stat status;

	if (fstat(dirfd(directory), &status) < 0 || status.st_dev != opened.status.st_dev)
		return false;
	while ((entry = readdir(directory)) != nullptr) {
		if (strcmp(entry->d_name, name) == 0)
			return entry->d_ino == opened.status.st_ino;
	}
	return false;
}

/* On CephFS, whoever looks a file up or asks for its size waits until a dead writer is evicted,
 * which takes a minute.  The list of the directory and the open file do not wait for that. */
static bool
ceph_is_current(const char *path)
{
	const int fd = directory_open(path);
	DIR *directory = fd < 0 ? nullptr : fdopendir(fd);
	const bool is_current = directory != nullptr
	    && is_listed(directory, strrchr(path, '/') + 1);

	if (directory != nullptr)
		(void) closedir(directory);
	else if (fd >= 0)
		(void) close(fd);
	return is_current;
}

bool
storage_is_current(int fd, const char *path)
{
	struct stat named;

	if (fd < 0)
		return false;
	if (opened.is_ceph)
		return ceph_is_current(path);
	/* udev examines a disk each time that a writer closes it. */
	return S_ISBLK(opened.status.st_mode) && stat(path, &named) == 0
	    && named.st_dev == opened.status.st_dev && named.st_ino == opened.status.st_ino;
}

/* The kind is checked first, because to open a watchdog or a tape has effects. */
int
storage_open(const char *path, int flags)
{
	struct stat status;
	int r = (flags & O_CREAT) != 0 ? 0 : storage_status(path, &status);

	if (r < 0)
		return r;
	if ((flags & O_CREAT) == 0 && !S_ISREG(status.st_mode) && !S_ISBLK(status.st_mode))
		return S_ISDIR(status.st_mode) ? -EISDIR : -ENOTBLK;
	r = open(path, flags | O_DIRECT | O_DSYNC | O_CLOEXEC, S_IRUSR | S_IWUSR);
	if (r < 0)
		return -errno;
	if (fstat(r, &opened.status) < 0)
		opened.status = (struct stat) {};
	/* Both clients of CephFS have this attribute. */
	opened.is_ceph = fgetxattr(r, "ceph.file.layout", nullptr, 0) > 0;
	return r;
}

int
storage_read(int fd, off_t offset, size_t bytes)
{
	const ssize_t got = pread(fd, storage_buffer, bytes, offset);

	return got < 0 ? -errno : (size_t) got < bytes ? -ENODATA : 0;
}

int
storage_write(int fd, uint32_t first, uint32_t count)
{
	const size_t bytes = (size_t) count * WITNESS_BLOCK_BYTES;
	const ssize_t put = pwrite(fd, &storage_buffer[first], bytes,
	    (off_t) first * WITNESS_BLOCK_BYTES);

	return put < 0 ? -errno : (size_t) put < bytes ? -ENOSPC : 0;
}

int
storage_read_data(int fd, uint32_t first, uint32_t count, const uint8_t **ret_data)
{
	uint8_t *data = (uint8_t *) storage_buffer;
	const int r = storage_read(fd, (off_t) first * WITNESS_BLOCK_BYTES,
	    (size_t) count * WITNESS_BLOCK_BYTES);

	for (size_t i = 1; r == 0 && i < count; i++)
		memcpy(data + i * WITNESS_DATA_BYTES, storage_buffer[i], WITNESS_DATA_BYTES);
	*ret_data = data;
	return r;
}

/* -ENODATA: the storage ends before the end of this block. */
static int
block_find(int fd, uint32_t block)
{
	off_t size;

	if (opened.is_ceph)
		return storage_read(fd, (off_t) block * WITNESS_BLOCK_BYTES, WITNESS_BLOCK_BYTES);
	size = lseek(fd, 0, SEEK_END);
	if (size < 0)
		return -errno;
	return size / WITNESS_BLOCK_BYTES > (off_t) block ? 0 : -ENODATA;
}

int
storage_write_data(int fd, uint32_t block, const uint8_t data[WITNESS_DATA_BYTES])
{
	const int r = block_find(fd, block);

	if (r < 0)
		return r;
	memset(storage_buffer[block], 0, WITNESS_BLOCK_BYTES);
	memcpy(storage_buffer[block], data, WITNESS_DATA_BYTES);
	return storage_write(fd, block, 1);
}

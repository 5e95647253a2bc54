/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A library for LD_PRELOAD that notes what a disk would keep after a power failure.  Each sync
 * leaves a file in the directory SYNCED_DISK that is named after the inode: the content of a file,
 * or lines of "INODE NAME" for a directory.  The file "syncs" lists the calls.  See power.bash.
 */
#include <dirent.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include <corosync/util/clock.h>

/* A further link keeps the number of the inode from being used again. */
static void
inode_hold(int disk, int dir, const char *name, uintmax_t inode)
{
	char held[32];

	(void) snprintf(held, sizeof held, "held.%ju", inode);
	(void) !linkat(dir, name, disk, held, AT_SYMLINK_FOLLOW);
}

static void
names_note(int disk, const char *path, int to)
{
	DIR *dir = opendir(path);
	const struct dirent *entry;

	if (dir == nullptr)
		abort();
	while ((entry = readdir(dir)) != nullptr) {
		if (entry->d_name[0] == '.')
			continue;
		inode_hold(disk, dirfd(dir), entry->d_name, entry->d_ino);
		dprintf(to, "%ju %s\n", (uintmax_t) entry->d_ino, entry->d_name);
	}
	(void) closedir(dir);
}

static void
call_note(int disk, const char *path)
{
	const int to = openat(disk, "syncs", O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
	char name[PATH_MAX] = "";

	(void) !readlink(path, name, sizeof name - 1);
	dprintf(to, "%" PRIu64 " %d %s\n", clock_read_ns(CLOCK_MONOTONIC) / MS_NS, gettid(), name);
	(void) close(to);
}

int __attribute__((visibility("default")))
fsync(int fd)
{
	const char *dir = getenv("SYNCED_DISK");
	const int disk = dir == nullptr ? -1 : open(dir, O_RDONLY | O_CLOEXEC);
	char path[32], name[32];
	struct stat st;
	int to;

	if (disk < 0 || fstat(fd, &st) < 0 || flock(disk, LOCK_EX) < 0)
		abort();
	(void) snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
	(void) snprintf(name, sizeof name, "%ju", (uintmax_t) st.st_ino);
	call_note(disk, path);
	to = openat(disk, "new", O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	if (S_ISDIR(st.st_mode)) {
		names_note(disk, path, to);
	} else {
		const int from = open(path, O_RDONLY | O_CLOEXEC);

		inode_hold(disk, AT_FDCWD, path, st.st_ino);
		(void) sendfile(to, from, nullptr, (size_t) st.st_size);
		(void) close(from);
	}
	(void) close(to);
	(void) renameat(disk, "new", disk, name);
	return close(disk);
}

int __attribute__((visibility("default")))
fdatasync(int fd)
{
	return fsync(fd);
}

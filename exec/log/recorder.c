/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The file must be on tmpfs.  On a disk, a store into a mapped page can wait for the device, and
 * the ring would wait with it.  All pages are allocated at the start, because a store into a page
 * for which a full tmpfs has no room would end the process.
 */
#include <dirent.h>
#include <errno.h>
#include <execinfo.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/magic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "exec/log/log.h"
#include "exec/log/recorder.h"

#define OTHER_DIR	"/dev/shm"	/* when the run directory is on a disk */
#define OTHER_NAME	"corosync-flight-"
#define OTHER_PATH	OTHER_DIR "/" OTHER_NAME "XXXXXX"
#define OTHER_TRIES	16u
#define CLOCK_SAID_MS	INT64_C(1000)	/* smaller changes of the wall clock are not logged */
#define PAGE_BYTES	4096		/* before the records; has the path of the run directory */

static bool
is_memory(int fd)
{
	struct statfs fs;

	return fstatfs(fd, &fs) == 0
	    && (fs.f_type == TMPFS_MAGIC || (uint32_t) fs.f_type == RAMFS_MAGIC);
}

/* Was the run directory removed, or did the daemon end before the file was complete? */
static bool
is_lost(int fd)
{
	char run_dir[PAGE_BYTES] = "";
	struct cs_record_head head;
	struct cs_record_ring ring;

	if (pread(fd, &head, sizeof head, 0) != sizeof head
	    || memcmp(head.magic, CS_RECORD_MAGIC, sizeof head.magic) != 0)
		return true;
	return pread(fd, &ring, sizeof ring, (off_t) head.rings_at) == sizeof ring
	    && pread(fd, run_dir, sizeof run_dir - 1, (off_t) ring.records_at - PAGE_BYTES) > 0
	    && run_dir[0] == '/' && access(run_dir, F_OK) < 0 && errno == ENOENT;
}

/* A daemon that lives holds the lock. */
static void
other_remove(const char *path)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);

	if (fd < 0)
		return;
	if (flock(fd, LOCK_EX | LOCK_NB) == 0 && is_lost(fd))
		(void) unlink(path);
	(void) close(fd);
}

/* Removes the files in OTHER_DIR, where no program looks for them later. */
static void
others_remove(void)
{
	char path[PATH_MAX];
	DIR *dir = opendir(OTHER_DIR);
	const struct dirent *entry;

	while (dir != nullptr && (entry = readdir(dir)) != nullptr) {
		if (strncmp(entry->d_name, OTHER_NAME, strlen(OTHER_NAME)) != 0)
			continue;
		(void) snprintf(path, sizeof path, OTHER_DIR "/%s", entry->d_name);
		other_remove(path);
	}
	if (dir != nullptr)
		(void) closedir(dir);
}

/* Returns a locked file in OTHER_DIR, or -1.  Until it is locked, the others_remove() of a daemon
 * that starts at the same time takes it for lost. */
static int
other_create(char *path)
{
	struct stat status;

	for (unsigned int i = 0; i < OTHER_TRIES; i++) {
		int fd = mkostemp(memcpy(path, OTHER_PATH, sizeof OTHER_PATH), O_CLOEXEC);

		if (fd < 0)
			break;
		if ((flock(fd, LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK)
		    && fstat(fd, &status) == 0 && status.st_nlink > 0)
			return fd;
		(void) close(fd);
	}
	return -1;
}

/* In the run directory, or in OTHER_DIR with a link in the run directory.  Returns a descriptor or
 * -errno. */
static int
file_create(const struct recorder_config *config, char *path, size_t size)
{
	char other[] = OTHER_PATH;
	int fd, r;

	if (snprintf(path, size, "%s/" CS_RECORD_NAME ".new", config->run_dir) >= (int) size)
		return -ENAMETOOLONG;
	(void) unlink(path);
	fd = open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (fd < 0)
		return -errno;
	if (is_memory(fd))
		return fd;
	(void) close(fd);
	(void) unlink(path);
	others_remove();
	fd = other_create(other);
	if (fd < 0)
		return -EOPNOTSUPP;
	r = !is_memory(fd) ? -EOPNOTSUPP : symlink(other, path) < 0 ? -errno : 0;
	if (r == 0)
		return fd;
	(void) close(fd);
	(void) unlink(other);
	return r;
}

static int
file_map(int fd, size_t bytes, void **ret_map)
{
	int r = posix_fallocate(fd, 0, (off_t) bytes);

	if (r != 0)
		return -r;
	*ret_map = mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_POPULATE, fd, 0);
	if (*ret_map == MAP_FAILED)
		return -errno;
	(void) madvise(*ret_map, bytes, MADV_DONTFORK);
	return 0;
}

int
recorder_begin(const struct recorder_config *config)
{
	const size_t bytes = recorder_bytes(config->bytes);
	char path[4096], final[4096];
	void *first_call[1], *map = nullptr;
	int fd = file_create(config, path, sizeof path), r;

	if (fd < 0) {
		recorder_keep(config);
		return fd;
	}
	r = file_map(fd, bytes, &map);
	if (r == 0)
		r = recorder_attach(map, config);
	if (r < 0) {
		(void) !ftruncate(fd, 0);	/* its memory, even if a link is all that goes */
		(void) close(fd);
		recorder_remove(path);
		/* The record of the last life takes the memory that the next start needs. */
		recorder_keep(config);
		return r;
	}
	/* The descriptor stays open, because it holds the lock. */
	(void) snprintf((char *) map + recorder_records_at() - PAGE_BYTES, PAGE_BYTES, "%s",
	    config->run_dir);
	(void) backtrace(first_call, 1);	/* the first call needs memory, a crash has none */
	recorder_keep(config);
	(void) snprintf(final, sizeof final, "%.4000s/" CS_RECORD_NAME, config->run_dir);
	return rename(path, final) < 0 ? -errno : 0;
}

void
recorder_clock(uint64_t now_ns)
{
	int64_t ms = recorder_clock_look(now_ns) / 1000000;

	if (ms >= CLOCK_SAID_MS || ms <= -CLOCK_SAID_MS)
		log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "The system clock was set %s by %lld.%03lld "
		    "s.  The cluster is not affected.", ms < 0 ? "back" : "forward",
		    (long long) llabs(ms) / 1000, (long long) llabs(ms) % 1000);
}

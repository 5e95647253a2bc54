/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The file is in the run directory if that is in memory, and otherwise in /dev/shm.  On a disk, a
 * store into a mapped page can wait for the device, and the ring would wait with it.
 *
 * A missing file does not prove that there are no promises: a daemon may have had none, or a new
 * container may have taken it away.  So all promises count as given then, unless a mark in the
 * state directory proves that none lasts.  It says that the last daemon has ended without promises,
 * or that it ran on this machine before the machine started again.
 */
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <inttypes.h>
#include <linux/magic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "exec/ring/promises.h"
#include "exec/os/clock.h"

#define FILE_NAME	"promises.1"	/* The number is that of the format. */
#define OTHER_PREFIX	"/dev/shm/corosync-" FILE_NAME "-"
#define MARK_NAME	"ring-promises"	/* Engines cannot use such a name. */
#define MARK_NONE	"none\n"
#define BOOT_ID_PATH	"/proc/sys/kernel/random/boot_id"
#define MACHINE_BYTES	33		/* Otherwise the mark has a line with the machine's id, */
#define BOOT_BYTES	37		/* and a line with its boot id. */
#define MARK_BYTES	(MACHINE_BYTES + BOOT_BYTES)
#define SINCE_BOOT	1u

static bool
have_ended(const struct promises_file *file)
{
	const uint64_t now_ns = shell_now_ns();

	for (size_t i = 0; i < TOTEM_NODES_MAX; i++)
		if (file->table.entry[i].until_ns > now_ns)
			return false;
	return true;
}

/* Removes what killed daemons have left in /dev/shm.  A daemon that lives holds the lock. */
static void
others_remove(const char *own)
{
	struct promises_file file;
	glob_t found;

	if (glob(OTHER_PREFIX "*", GLOB_NOSORT, NULL, &found) != 0)
		return;
	for (size_t i = 0; i < found.gl_pathc; i++) {
		int fd = open(found.gl_pathv[i], O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);

		if (fd < 0)
			continue;
		if (strcmp(found.gl_pathv[i], own) != 0 && flock(fd, LOCK_EX | LOCK_NB) == 0
		    && read(fd, &file, sizeof file) == sizeof file && have_ended(&file))
			(void) unlink(found.gl_pathv[i]);
		(void) close(fd);
	}
	globfree(&found);
}

static char *
path_make(const char *run_dir)
{
	struct statfs fs;
	char *path;
	int r;

	if (statfs(run_dir, &fs) == 0
	    && (fs.f_type == TMPFS_MAGIC || (uint32_t) fs.f_type == RAMFS_MAGIC)) {
		r = asprintf(&path, "%s/" FILE_NAME, run_dir);
	} else {
		r = asprintf(&path, OTHER_PREFIX "%016" PRIx64, totem_cluster_hash(run_dir));
		if (r >= 0)
			others_remove(path);
	}
	return r < 0 ? NULL : path;
}

/* Anybody can create a file in /dev/shm, and another daemon may just have removed this one. */
static int
file_map(struct promises *promises)
{
	const size_t bytes = sizeof *promises->file;
	struct stat st;
	void *map;
	int r;

	if (flock(promises->fd, LOCK_SH | LOCK_NB) < 0 || fstat(promises->fd, &st) < 0)
		return -errno;
	if (!S_ISREG(st.st_mode) || st.st_uid != geteuid() || st.st_nlink != 1)
		return -EPERM;
	r = posix_fallocate(promises->fd, 0, (off_t) bytes);
	if (r != 0)
		return -r;
	map = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_POPULATE, promises->fd, 0);
	if (map == MAP_FAILED)
		return -errno;
	promises->file = map;
	return 0;
}

static bool
id_read(const char *path, char *id, size_t bytes)
{
	const int fd = open(path, O_RDONLY | O_CLOEXEC);
	const bool is_whole = fd >= 0 && read(fd, id, bytes) == (ssize_t) bytes;

	if (fd >= 0)
		(void) close(fd);
	return is_whole;
}

/* Replaces the text of the mark.  `old` gets as many bytes of the text before. */
static bool
mark_swap(const char *path, const char *text, char *old, size_t bytes)
{
	const int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0600);
	const bool done = fd >= 0 && pread(fd, old, bytes, 0) >= 0
	    && pwrite(fd, text, bytes, 0) == (ssize_t) bytes && ftruncate(fd, (off_t) bytes) == 0;

	if (fd >= 0)
		(void) close(fd);
	return done;
}

/* Returns whether the mark has proved that no promise lasts.  It does not any more afterwards. */
static bool
mark_take(const char *path)
{
	char now[MARK_BYTES] = "", old[MARK_BYTES] = "";
	struct statfs fs;
	/* Some containers get a boot id of their own from another file system, but no new clock. */
	const bool has_ids = id_read("/etc/machine-id", now, MACHINE_BYTES)
	    && statfs(BOOT_ID_PATH, &fs) == 0 && fs.f_type == PROC_SUPER_MAGIC
	    && id_read(BOOT_ID_PATH, now + MACHINE_BYTES, BOOT_BYTES);

	return mark_swap(path, now, old, sizeof now)
	    && (memcmp(old, MARK_NONE, sizeof MARK_NONE) == 0
	    || (has_ids && old[sizeof old - 1] == '\n' && memcmp(old, now, MACHINE_BYTES) == 0
	    && memcmp(old, now, sizeof now) != 0));
}

int
promises_open(struct promises *promises, const char *run_dir, const char *state_dir)
{
	int r;

	*promises = (struct promises) {
		.path = path_make(run_dir), .fd = -1, .since_ns = shell_now_ns(),
	};
	(void) snprintf(promises->mark, sizeof promises->mark, "%s/" MARK_NAME, state_dir);
	if (mark_take(promises->mark))
		promises->since_ns = SINCE_BOOT;
	if (promises->path == NULL)
		return -ENOMEM;
	promises->fd = open(promises->path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	r = promises->fd < 0 ? -errno : file_map(promises);
	if (r < 0) {
		/* The next daemon must not take the file for complete. */
		(void) unlink(promises->path);
		return r;
	}
	promises->is_blank = promises->file->since_ns == 0 && promises->since_ns != SINCE_BOOT;
	if (promises->file->since_ns == 0)
		promises->file->since_ns = promises->since_ns;
	promises->since_ns = promises->file->since_ns;
	return 0;
}

void
promises_close(struct promises *promises, bool ring_has_run)
{
	char old[MARK_BYTES];

	if (promises->file != NULL) {
		if (have_ended(promises->file)) {
			/* Only the ring enters the promises that count as given. */
			if (ring_has_run || promises->since_ns == SINCE_BOOT)
				(void) mark_swap(promises->mark, MARK_NONE, old, strlen(MARK_NONE));
			(void) unlink(promises->path);
		}
		(void) munmap(promises->file, sizeof *promises->file);
	}
	if (promises->path != NULL && promises->fd >= 0)
		(void) close(promises->fd);
	free(promises->path);
	*promises = (struct promises) { .file = NULL };
}

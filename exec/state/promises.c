/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The file is in the run directory if that is in memory, and otherwise in /dev/shm.  On a disk, a
 * store into a mapped page can wait for the device, and the ring would wait with it.
 *
 * A missing file does not prove that there are no promises, and neither does a new boot id: a
 * container may have moved here a moment ago.  We only know that the daemon before us has ended by
 * now.  So the nodes in the list of holders count as having got a lease at our start.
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

#include <corosync/util/clock.h>

#include "exec/state/promises.h"
#include "exec/os/clock.h"

#define FILE_NAME	"promises.1"	/* The number is that of the format. */
#define OTHER_PREFIX	"/dev/shm/corosync-" FILE_NAME "-"
#define SINCE_EVER	2u		/* Version 0.2.0 writes 1 for "since the boot". */
#define FIRST_BYTES	offsetof(struct promises_file, id)	/* that 0.2.0 knows */

/* The steady clock belongs to one process, so the file has the times of the kernel's clocks. */
struct promises_file {
	struct totem_promise entry[TOTEM_NODES_MAX];	/* on CLOCK_MONOTONIC */
	uint64_t since_ns;		/* It has all promises from then on.  0: it is new. */
	uint64_t id;
	struct {
		uint64_t until_ns;	/* If the entry still has this end, */
		uint64_t raw_ns;	/* it is this one on CLOCK_MONOTONIC_RAW. */
	} exact[TOTEM_NODES_MAX];
};

static uint64_t
left_ns(const struct promises_file *file, size_t i)
{
	const uint64_t until_ns = file->entry[i].until_ns;
	const int64_t left = until_ns == 0 ? 0 : file->exact[i].until_ns == until_ns
	    ? (int64_t) (file->exact[i].raw_ns - clock_read_ns(CLOCK_MONOTONIC_RAW))
	    : (int64_t) (until_ns - clock_read_ns(CLOCK_MONOTONIC));

	return left > 0 ? (uint64_t) left : 0;
}

static bool
have_ended(const struct promises_file *file)
{
	for (size_t i = 0; i < TOTEM_NODES_MAX; i++)
		if (left_ns(file, i) > 0)
			return false;
	return true;
}

/* Removes what killed daemons have left in /dev/shm.  A daemon that lives holds the lock. */
static void
others_remove(const char *own)
{
	glob_t found;

	if (glob(OTHER_PREFIX "*", GLOB_NOSORT, nullptr, &found) != 0)
		return;
	for (size_t i = 0; i < found.gl_pathc; i++) {
		struct promises_file file = { .id = 0 };
		int fd = open(found.gl_pathv[i], O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);

		if (fd < 0)
			continue;
		if (strcmp(found.gl_pathv[i], own) != 0 && flock(fd, LOCK_EX | LOCK_NB) == 0
		    && read(fd, &file, sizeof file) >= (ssize_t) FIRST_BYTES && have_ended(&file))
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
	return r < 0 ? nullptr : path;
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
	map = mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_POPULATE,
	    promises->fd, 0);
	if (map == MAP_FAILED)
		return -errno;
	promises->file = map;
	return 0;
}

static void
file_load(struct promises *promises)
{
	const struct promises_file *file = promises->file;

	for (size_t i = 0; i < TOTEM_NODES_MAX; i++) {
		const uint64_t left = left_ns(file, i);

		promises->table.entry[i] = file->entry[i];
		promises->table.entry[i].until_ns = left == 0 ? 0 : shell_now_ns() + left;
	}
	promises->is_blank = file->since_ns == 0;
	/* If the list names another file, a daemon has run elsewhere since this one was written. */
	if (file->since_ns == 0 || (promises->has_found && promises->found.promises_id != file->id))
		return;
	if (file->id != 0)
		promises->id = file->id;
	if (file->since_ns < promises->since_ns)
		promises->since_ns = file->since_ns == SINCE_EVER ? 0 : file->since_ns;
}

int
promises_open(struct promises *promises, const char *run_dir, const char *state_dir)
{
	int r;

	*promises = (struct promises) {
		.path = path_make(run_dir), .fd = -1, .since_ns = shell_now_ns(),
		.id = clock_read_ns(CLOCK_REALTIME),
	};
	promises->has_found = holders_file_read(state_dir, &promises->found);
	if (promises->path == nullptr)
		return -ENOMEM;
	promises->fd = open(promises->path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	r = promises->fd < 0 ? -errno : file_map(promises);
	if (r == 0)
		file_load(promises);
	else	/* The next daemon must not take the file for complete. */
		(void) unlink(promises->path);
	return r;
}

/* The steady clock is read first, so an interruption can only make the promises longer. */
static void
file_fill(struct promises_file *file, const struct totem_promises *table)
{
	const uint64_t now_ns = shell_now_ns();
	const uint64_t monotonic_ns = clock_read_ns(CLOCK_MONOTONIC);
	const uint64_t raw_ns = clock_read_ns(CLOCK_MONOTONIC_RAW);

	for (size_t i = 0; i < TOTEM_NODES_MAX; i++) {
		const uint64_t until_ns = table->entry[i].until_ns;

		if (until_ns <= now_ns) {
			file->entry[i].until_ns = 0;
			continue;
		}
		file->entry[i] = table->entry[i];
		file->entry[i].until_ns = monotonic_ns + (until_ns - now_ns);
		file->exact[i].until_ns = file->entry[i].until_ns;
		file->exact[i].raw_ns = raw_ns + (until_ns - now_ns);
	}
}

/* The first change enters the promises that count as given.  A crash in the middle of the copy
 * leaves a file that counts as new. */
void
promises_save(struct promises *promises)
{
	if (promises->saved_changes == promises->table.changes || promises->file == nullptr)
		return;
	promises->saved_changes = promises->table.changes;
	promises->file->since_ns = 0;
	__atomic_signal_fence(__ATOMIC_SEQ_CST);
	file_fill(promises->file, &promises->table);
	promises->file->id = promises->id;
	__atomic_signal_fence(__ATOMIC_SEQ_CST);
	promises->file->since_ns = SINCE_EVER;
}

void
promises_close(struct promises *promises)
{
	if (promises->file != nullptr) {
		if (have_ended(promises->file))
			(void) unlink(promises->path);
		(void) munmap(promises->file, sizeof *promises->file);
	}
	if (promises->path != nullptr && promises->fd >= 0)
		(void) close(promises->fd);
	free(promises->path);
	*promises = (struct promises) { .file = nullptr };
}

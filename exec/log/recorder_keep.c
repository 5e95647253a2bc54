/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Keeps the files of earlier lives.  The start renames the last one within the run directory, which
 * takes no time.  A thread then copies it to the state directory, whose disk may be slow or hang.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <corosync/util/text.h>
#include "exec/log/log.h"
#include "exec/log/recorder.h"
#include "exec/os/work.h"

#define LIVES_MAX	100u		/* as the key logging.blackbox_history allows */
#define WAITING_NAME	CS_RECORD_WAITING_NAME
#define WAITING_MAX	CS_RECORD_WAITING_MAX
#define LINK_TARGET	"/dev/shm/corosync-flight-"
#define BLOCK_BYTES	32768u		/* holds the tables; three are on the stack */

struct keep {
	struct work_job job;
	char run_dir[PATH_MAX], state_dir[PATH_MAX];
	unsigned int lives;
};

/* false: the path is too long. */
static bool
path_make(char path[PATH_MAX], const char *dir, const char *name, unsigned int number)
{
	struct text text = text_begin(path, PATH_MAX);

	text_add(&text, "%s/", dir);
	text_add(&text, strcmp(name, WAITING_NAME) == 0 ? WAITING_NAME : CS_RECORD_OLD_NAME,
	    number);
	return !text.cut;
}

void
recorder_remove(const char *path)
{
	char target[PATH_MAX];
	ssize_t len = readlink(path, target, sizeof target - 1);

	if (len > 0) {
		target[len] = '\0';
		if (strncmp(target, LINK_TARGET, strlen(LINK_TARGET)) == 0)
			(void) unlink(target);
	}
	(void) unlink(path);
}

/* The daemon may write into the file meanwhile.  A record whose sequence number has changed since
 * it was copied is taken for an empty one.  Records begin at multiples of their size. */
static void
changes_drop(int from, uint8_t *block, size_t len, off_t at)
{
	uint64_t again[BLOCK_BYTES / 8];
	const size_t record_bytes = sizeof(struct cs_record);

	if (at == 0 || pread(from, again, len, at) != (ssize_t) len)
		return;			/* the first block has the tables */
	for (size_t i = 0; i + record_bytes <= len; i += record_bytes)
		if (memcmp(block + i, &again[i / 8], 8) != 0)
			memset(block + i, 0, record_bytes);
}

/* Blocks of zeros become holes. */
static int
blocks_copy(int from, int to)
{
	uint8_t block[BLOCK_BYTES], zeros[BLOCK_BYTES];
	off_t at = 0;
	ssize_t n;

	memset(zeros, 0, sizeof zeros);
	while ((n = pread(from, block, sizeof block, at)) > 0) {
		ssize_t written = n;

		changes_drop(from, block, (size_t) n, at);
		if (memcmp(block, zeros, (size_t) n) != 0)
			written = pwrite(to, block, (size_t) n, at);
		if (written != n)
			return written < 0 ? -errno : -ENOSPC;
		at += n;
	}
	if (n < 0 || ftruncate(to, at) < 0 || fdatasync(to) < 0)
		return -errno;
	return 0;
}

int
recorder_copy(const char *from_path, const char *to_path)
{
	char path[PATH_MAX];
	int from, to, r;

	if (snprintf(path, sizeof path, "%s.new", to_path) >= (int) sizeof path)
		return -ENAMETOOLONG;
	from = open(from_path, O_RDONLY | O_CLOEXEC);
	if (from < 0)
		return -errno;
	(void) unlink(path);
	to = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	r = to < 0 ? -errno : blocks_copy(from, to);
	(void) close(from);
	if (to >= 0)
		(void) close(to);
	if (r == 0 && rename(path, to_path) < 0)
		r = -errno;
	if (r < 0)
		(void) unlink(path);
	return r;
}

/* Removes the files that are left from when the setting blackbox_history was larger. */
static void
surplus_remove(const struct keep *keep)
{
	char path[PATH_MAX];

	for (unsigned int i = keep->lives + 1; i <= LIVES_MAX; i++)
		if (path_make(path, keep->state_dir, CS_RECORD_OLD_NAME, i))
			(void) unlink(path);
}

/* Stores the file as number 1.  The numbers of all others grow by one, and the oldest is lost.  The
 * others stay as they are when the disk has no room for the file. */
static int
life_store(const struct keep *keep, const char *waiting)
{
	char from[PATH_MAX], to[PATH_MAX];
	int r;

	if (keep->lives == 0)
		return 0;
	if (!path_make(to, keep->state_dir, CS_RECORD_OLD_NAME, 0))
		return -ENAMETOOLONG;
	r = recorder_copy(waiting, to);
	for (unsigned int i = keep->lives; r == 0 && i > 0; i--)
		if (path_make(to, keep->state_dir, CS_RECORD_OLD_NAME, i)
		    && path_make(from, keep->state_dir, CS_RECORD_OLD_NAME, i - 1))
			(void) rename(from, to);
	return r;
}

static void
lives_store(void *argument)
{
	struct keep *keep = argument;
	char waiting[PATH_MAX];

	surplus_remove(keep);
	for (unsigned int i = 0; i < WAITING_MAX; i++) {
		int r;

		if (!path_make(waiting, keep->run_dir, WAITING_NAME, i)
		    || access(waiting, F_OK) != 0)
			continue;
		r = life_store(keep, waiting);
		if (r < 0)
			log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "The flight record of an earlier "
			    "life could not be stored in %s: %s.  It stays in %s.",
			    keep->state_dir, strerror(-r), waiting);
		else
			recorder_remove(waiting);
	}
}

/* systemd starts a dead daemon again at once, so its user may not have noticed the end. */
static void
end_log(const char *path, const struct recorder_config *config)
{
	const bool named = config->instance[0] != '\0';
	char how[160] = "ended without notice, for example by SIGKILL, for want of memory, or with "
	    "its machine";
	struct cs_record_head head;
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	bool whole = fd >= 0 && pread(fd, &head, sizeof head, 0) == sizeof head;

	if (fd >= 0)
		(void) close(fd);
	if (!whole || memcmp(head.magic, CS_RECORD_MAGIC, sizeof head.magic) != 0
	    || head.end == CS_RECORD_STOPPED)
		return;
	if (head.end == CS_RECORD_CRASHED)
		(void) snprintf(how, sizeof how, "was ended by signal %u (%s)",
		    (unsigned int) head.end_value, strsignal((int) head.end_value));
	log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "The daemon before this one, process %u, %s.%s%s%s",
	    (unsigned int) head.pid, how, config->lives == 0 ? ""
	    : "  Its last events: corosync-fplay --previous 1", config->lives > 0 && named
	    ? " --instance " : "", config->lives > 0 && named ? config->instance : "");
}

void
recorder_keep(const struct recorder_config *config)
{
	struct keep *keep = calloc(1, sizeof *keep);
	char last[PATH_MAX], waiting[PATH_MAX];
	static struct work_queue queue = { .threads_max = 1 };
	unsigned int i = 0;

	if (keep == NULL)
		return;
	(void) snprintf(keep->run_dir, sizeof keep->run_dir, "%s", config->run_dir);
	(void) snprintf(keep->state_dir, sizeof keep->state_dir, "%s", config->state_dir);
	keep->lives = config->lives;
	/* When all places are taken, the newest file replaces the one in the last place, because
	 * the first deaths in a row say more than the later ones. */
	while (path_make(waiting, keep->run_dir, WAITING_NAME, i) && i + 1 < WAITING_MAX
	    && access(waiting, F_OK) == 0)
		i++;
	(void) snprintf(last, sizeof last, "%.4000s/" CS_RECORD_NAME, config->run_dir);
	if (access(last, F_OK) == 0) {
		recorder_remove(waiting);
		(void) rename(last, waiting);
		end_log(waiting, config);
	}
	keep->job = (struct work_job) { .run = lives_store, .release = free };
	(void) work_add(&queue, &keep->job);
}

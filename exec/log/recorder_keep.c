/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Keeps the files of earlier lives.  The start renames the last one within the run directory, which
 * takes no time.  A thread then copies it to the state directory, whose disk may be slow or hang.
 *
 * The number 0 there belongs to the present run.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include <corosync/util/text.h>
#include "exec/log/log.h"
#include "exec/log/record_past.h"
#include "exec/log/recorder_internal.h"

#define SMALL_BYTES	(8 << 20)	/* for all runs behind that number */
#define SMALL_SECONDS	(30 * 86400)
#define WAITING_NAME	CS_RECORD_WAITING_NAME
#define WAITING_MAX	CS_RECORD_WAITING_MAX
#define LINK_TARGET	"/dev/shm/corosync-flight-"
#define BLOCK_BYTES	32768u		/* three are on the stack */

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
		return;			/* the first block has the head */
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

/* An extract keeps the time of the file, which tells its age. */
static int
file_copy(const char *from_path, const char *to_path, int (*copy)(int from, int to))
{
	char path[PATH_MAX];
	struct stat st;
	int from, to, r;

	if (snprintf(path, sizeof path, "%s.new", to_path) >= (int) sizeof path)
		return -ENAMETOOLONG;
	from = open(from_path, O_RDONLY | O_CLOEXEC);
	if (from < 0)
		return -errno;
	(void) unlink(path);
	to = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	r = to < 0 ? -errno : copy(from, to);
	if (r == 0 && copy != blocks_copy && fstat(from, &st) == 0)
		(void) futimens(to, (const struct timespec []) { st.st_atim, st.st_mtim });
	(void) close(from);
	if (to >= 0)
		(void) close(to);
	if (r == 0 && rename(path, to_path) < 0)
		r = -errno;
	if (r < 0)
		(void) unlink(path);
	return r;
}

int
recorder_copy(const char *from_path, const char *to_path)
{
	return file_copy(from_path, to_path, blocks_copy);
}

const char *
lives_path(const struct recorder_config *config, unsigned int number, char path[PATH_MAX])
{
	(void) snprintf(path, PATH_MAX, "%.4000s/" CS_RECORD_OLD_NAME, config->state_dir, number);
	return path;
}

static bool
is_waiting(const struct recorder_config *config, unsigned int number, char path[PATH_MAX])
{
	(void) snprintf(path, PATH_MAX, "%.4000s/" WAITING_NAME, config->run_dir, number);
	return access(path, F_OK) == 0;
}

static bool
newest_waiting(const struct recorder_config *config, char path[PATH_MAX])
{
	for (unsigned int i = WAITING_MAX; i-- > 0;)
		if (is_waiting(config, i, path))
			return true;
	return false;
}

/* The time of its start tells a run from all others.  0: the file has no run. */
static uint64_t
start_of(const char *path)
{
	const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	struct cs_record_head head;
	const bool found = fd >= 0 && record_head_read(fd, &head);

	if (fd >= 0)
		(void) close(fd);
	return found ? head.start_wall_ns : 0;
}

int
lives_find(const struct recorder_config *config, const char *path)
{
	const uint64_t start_ns = start_of(path);
	char other[PATH_MAX];

	for (unsigned int i = 0; start_ns != 0 && config->lives > 0 && i <= LIVES_MAX; i++)
		if (start_of(lives_path(config, i, other)) == start_ns)
			return (int) i;
	return -1;
}

int
lives_sync(const struct recorder_config *config)
{
	const int fd = open(config->state_dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	const int r = fd < 0 || fsync(fd) < 0 ? -errno : 0;

	if (fd >= 0)
		(void) close(fd);
	return r;
}

/* Makes a file small.  Returns its size, or -1 if it is too old or stays large. */
static off_t
life_shrink(const char *path)
{
	struct stat st;
	int r;

	if (stat(path, &st) < 0 || st.st_mtime < time(nullptr) - SMALL_SECONDS)
		return -1;
	r = st.st_size == 0 ? 0 : file_copy(path, path, history_extract);
	return (r == 0 || r == -EALREADY) && stat(path, &st) == 0 ? st.st_size : -1;
}

/* Behind the whole records, only small histories stay, as far as their size and age allow. */
static void
lives_trim(const struct recorder_config *config)
{
	off_t room = SMALL_BYTES;
	char path[PATH_MAX];

	for (unsigned int i = config->lives + (config->lives > 0); i <= LIVES_MAX; i++) {
		const char *name = lives_path(config, i, path);
		const off_t size = config->lives > 0 && room > 0 ? life_shrink(name) : -1;

		room -= size > 0 ? size : 0;
		if (size < 0 || room < 0)
			(void) unlink(name);
	}
}

/* The files from this number up to the first free one move back, and the oldest may be lost. */
static int
life_insert(const struct recorder_config *config, const char *path, unsigned int number)
{
	char from[PATH_MAX], to[PATH_MAX];
	unsigned int i = number;

	while (i < LIVES_MAX && access(lives_path(config, i, to), F_OK) == 0)
		i++;
	for (; i > number; i--)
		(void) rename(lives_path(config, i - 1, from), lives_path(config, i, to));
	if (rename(path, lives_path(config, number, to)) < 0)
		return -errno;
	lives_trim(config);
	return 0;
}

static bool
is_empty(const char *path)
{
	struct stat st;

	return stat(path, &st) == 0 && st.st_size == 0;
}

int
lives_advance(const struct recorder_config *config)
{
	char last[PATH_MAX], path[PATH_MAX];

	if (config->lives == 0)
		lives_trim(config);
	if (access(lives_path(config, 0, last), F_OK) != 0)
		return errno == ENOENT ? 0 : -errno;
	/* One empty file stands for all runs in a row that could store nothing. */
	if (is_empty(last) && is_empty(lives_path(config, 1, path)))
		return 0;
	return life_insert(config, last, 1);
}

/* A whole record replaces what its run has left on the disk, or else goes behind the later runs.
 * The other files stay as they are when the disk has no room. */
static int
life_store(const struct recorder_config *config, const char *waiting, unsigned int index)
{
	const int own = lives_find(config, waiting);
	unsigned int number = 1;
	char path[PATH_MAX];
	int r;

	if (own > 0)
		return recorder_copy(waiting, lives_path(config, (unsigned int) own, path));
	for (unsigned int i = WAITING_MAX - 1; i > index; i--)
		if (is_waiting(config, i, path) && (r = lives_find(config, path)) > 0)
			number = (unsigned int) r + 1;
	if (config->lives == 0 || number > LIVES_MAX)
		return 0;
	if (is_empty(lives_path(config, number, path)))
		return recorder_copy(waiting, path);
	(void) snprintf(path, sizeof path, "%.4000s/flight.next", config->state_dir);
	r = recorder_copy(waiting, path);
	return r < 0 ? r : life_insert(config, path, number);
}

void
lives_store(const struct recorder_config *config)
{
	char waiting[PATH_MAX];

	for (unsigned int i = 0; i < WAITING_MAX; i++) {
		int r;

		if (!is_waiting(config, i, waiting))
			continue;
		r = life_store(config, waiting, i);
		if (r < 0) {
			log_line(LOG_SUBSYS_MAIN, LOG_WARNING, "The flight record of an earlier "
			    "run could not be stored in %s: %s.  It stays in %s.",
			    config->state_dir, strerror(-r), waiting);
			return;
		}
		recorder_remove(waiting);
		(void) lives_sync(config);
	}
}

/* systemd starts a dead daemon again at once, so its user may not have noticed the end. */
uint64_t
lives_tell(const struct recorder_config *config)
{
	struct text text = TEXT_NEW(768);
	struct record_past past;
	char path[PATH_MAX];
	const bool booted = !newest_waiting(config, path);
	const int fd = open(booted ? lives_path(config, 0, path) : path,
	    O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	bool found;

	if (fd < 0)
		return 0;
	found = record_past_read(fd, &past);
	(void) close(fd);
	if (!found) {
		if (recorder_head() != nullptr)
			log_line(LOG_SUBSYS_MAIN, LOG_NOTICE, "The previous daemon left no flight "
			    "record, so it is not known why it stopped.");
		return 0;
	}
	record_past_tell(&past, booted, &text);
	if (config->lives > 0)
		text_add(&text, "  To see its last events, run: corosync-fplay --previous 1%s%s",
		    config->instance[0] != '\0' ? " --instance " : "", config->instance);
	if (booted || past.head.end != CS_RECORD_STOPPED)
		log_line(LOG_SUBSYS_MAIN, past.head.end == CS_RECORD_STOPPED ? LOG_NOTICE
		    : LOG_WARNING, "%s", text.str);
	return past.head.start_wall_ns;
}

void
lives_set_aside(const struct recorder_config *config)
{
	char last[PATH_MAX], waiting[PATH_MAX];
	unsigned int i = WAITING_MAX - 1;

	/* When all places are taken, the newest file replaces the one in the last place, because
	 * the first deaths in a row say more than the later ones. */
	while (!is_waiting(config, i, waiting) && i > 0 && !is_waiting(config, i - 1, last))
		i--;
	(void) snprintf(last, sizeof last, "%.4000s/" CS_RECORD_NAME, config->run_dir);
	if (access(last, F_OK) == 0) {
		recorder_remove(waiting);
		(void) rename(last, waiting);
	}
}

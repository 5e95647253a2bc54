/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The helper thread waits for a request, writes the file, and reports through an event descriptor.
 * There is no queue, because a later request replaces an earlier one.  A failed write is repeated
 * at growing intervals, and reported again when it succeeds.
 */
#include <dirent.h>
#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "exec/base/hash.h"
#include "exec/base/assert.h"
#include "exec/base/buf.h"
#include "exec/ring/state.h"
#include "exec/os/state_file.h"
#include "exec/os/thread.h"

#define STATE_MAGIC	UINT64_C(0x31305453474e4952)	/* "RINGST01" in the file */
#define RINGID_BYTES	8	/* of a ringid_* file of the distribution's corosync */
#define RETRY_FIRST_MS	500u
#define RETRY_LAST_MS	32000u
#define CLOSE_WAIT_S	2

struct state {
	char dir[STATE_PATH_MAX];
	int event_fd;
	pthread_t thread;
	pthread_mutex_t lock;		/* protects the following fields */
	pthread_cond_t wake;
	bool wanted, answered, closing;
	uint64_t wanted_seq, answered_seq;
	int error;
	unsigned int retry_ms;		/* until the next attempt; 0: none is needed */
	struct holders_file holders;
	bool holders_wanted, holders_answered;
	int holders_error;
};

/* FNV-1a finds damaged files.  It need not resist forgery, as only root writes here. */
static uint64_t
checksum(const uint8_t *data, size_t len)
{
	return hash_bytes(data, len);
}

void
state_encode(uint64_t ring_seq, uint8_t data[STATE_FILE_BYTES])
{
	struct buf_writer out = buf_writer(data, STATE_FILE_BYTES);

	buf_put_u64(&out, STATE_MAGIC);
	buf_put_u64(&out, ring_seq);
	buf_put_u64(&out, 0);		/* reserved */
	buf_put_u64(&out, checksum(data, STATE_FILE_BYTES - 8));
	cs_assert(buf_writer_ok(&out) && buf_written(&out) == STATE_FILE_BYTES);
}

int
state_decode(const uint8_t *data, size_t len, uint64_t *ret_ring_seq)
{
	struct buf_reader in = buf_reader(data, len);
	uint64_t magic = buf_get_u64(&in), ring_seq = buf_get_u64(&in), sum;

	(void) buf_get_u64(&in);
	sum = buf_get_u64(&in);
	if (!buf_done(&in) || magic != STATE_MAGIC || sum != checksum(data, STATE_FILE_BYTES - 8))
		return -EBADMSG;
	*ret_ring_seq = ring_seq;
	return 0;
}

/* The upper half counts periods of 2,048 s, and is above that of nodes of 0.1.0, which start
 * at `now << 16`.  The lower half has 512 numbers for each second of the period, so it is small. */
uint64_t
state_floor_of_clock(time_t now)
{
	return now > 0 ? (uint64_t) now / 2048 << 32 | (uint64_t) now % 2048 * 512 : 0;
}

/* Read a file of the distribution's corosync: eight bytes in the machine's order.  0 or -errno. */
static int
foreign_read(const char *dir_path, const char *name, uint64_t *ret_number)
{
	char path[STATE_PATH_MAX + 256];
	uint8_t data[RINGID_BYTES + 1];
	uint64_t number = 0;
	ssize_t n;

	(void) snprintf(path, sizeof path, "%s/%s", dir_path, name);
	n = state_file_read(path, data, sizeof data);
	if (n == RINGID_BYTES)
		memcpy(&number, data, RINGID_BYTES);
	/* A number close to the maximum means that the file is damaged. */
	*ret_number = number < UINT64_MAX / 2 ? number : 0;
	return n < 0 ? (int) n : 0;
}

/* Find the highest number in the files ringid_*.  0, or the -errno of a file that cannot be
 * read. */
static int
foreign_floor(const char *dir_path, uint64_t *ret_floor)
{
	const struct dirent *entry;
	DIR *dir = opendir(dir_path);
	int r = 0;

	*ret_floor = 0;
	if (dir == NULL)
		return errno == ENOENT ? 0 : -errno;
	while (errno = 0, (entry = readdir(dir)) != NULL) {
		uint64_t number;
		int error;

		if (strncmp(entry->d_name, "ringid_", 7) != 0)
			continue;
		error = foreign_read(dir_path, entry->d_name, &number);
		if (error < 0)
			r = error;
		if (number > *ret_floor)
			*ret_floor = number;
	}
	if (errno != 0)
		r = -errno;
	(void) closedir(dir);
	return r;
}

static int
state_write(const char *dir, uint64_t ring_seq, bool durable)
{
	uint8_t data[STATE_FILE_BYTES];

	state_encode(ring_seq, data);
	return state_file_write(dir, STATE_FILE_NAME, data, sizeof data, durable);
}

/* Wait until there is a request, a repetition is due, or the thread must end.  The lock is held. */
static void
work_wait(struct state *s)
{
	struct timespec until;

	(void) clock_gettime(CLOCK_MONOTONIC, &until);
	until.tv_sec += (time_t) (s->retry_ms / 1000);
	until.tv_nsec += (long) (s->retry_ms % 1000) * 1000000;
	if (until.tv_nsec >= 1000000000) {
		until.tv_sec++;
		until.tv_nsec -= 1000000000;
	}
	while (!s->wanted && !s->holders_wanted && !s->closing) {
		if (s->retry_ms == 0)
			(void) pthread_cond_wait(&s->wake, &s->lock);
		else if (pthread_cond_timedwait(&s->wake, &s->lock, &until) == ETIMEDOUT)
			return;
	}
}

/* Report the result of a request, and a changed result of a repetition.  The lock is held. */
static void
answer(struct state *s, bool asked, uint64_t ring_seq, int error)
{
	static const uint64_t one = 1;

	if (error == 0)
		s->retry_ms = 0;
	else if (asked || s->retry_ms == 0)
		s->retry_ms = RETRY_FIRST_MS;
	else if (s->retry_ms < RETRY_LAST_MS)
		s->retry_ms *= 2;
	if (!asked && error == s->error)
		return;
	s->answered = true;
	s->answered_seq = ring_seq;
	s->error = error;
	/* This cannot fail, because the counter is far from its maximum. */
	(void) !write(s->event_fd, &one, sizeof one);
}

/* The lock is held, except during the write. */
static void
holders_write(struct state *s)
{
	const struct holders_file file = s->holders;
	int r;

	s->holders_wanted = false;
	(void) pthread_mutex_unlock(&s->lock);
	r = holders_file_write(s->dir, &file);
	(void) pthread_mutex_lock(&s->lock);
	s->holders_answered = true;
	s->holders_error = r;
	(void) eventfd_write(s->event_fd, 1);
}

/* The thread.  Before it ends, it repeats a failed write a last time. */
static void *
state_thread(void *argument)
{
	struct state *s = argument;
	bool last = false;

	(void) pthread_mutex_lock(&s->lock);
	while (!last) {
		uint64_t ring_seq;
		bool asked;
		int r;

		work_wait(s);
		last = s->closing;
		/* A ring may be waiting for its number, so that goes first. */
		if (s->holders_wanted && (!s->wanted || last))
			holders_write(s);
		asked = s->wanted;
		if (!asked && s->retry_ms == 0)
			continue;
		s->wanted = false;
		ring_seq = s->wanted_seq;
		(void) pthread_mutex_unlock(&s->lock);
		r = state_write(s->dir, ring_seq, true);
		(void) pthread_mutex_lock(&s->lock);
		answer(s, asked, ring_seq, r);
	}
	(void) pthread_mutex_unlock(&s->lock);
	return NULL;
}

/* Read the files, and check whether writing works. */
static void
state_find(const char *dir, time_t now, struct state_found *found)
{
	char path[STATE_PATH_MAX + 64];
	uint8_t data[STATE_FILE_BYTES + 1] = { 0 };
	uint64_t clock, foreign;
	ssize_t n;

	(void) snprintf(path, sizeof path, "%s/%s", dir, STATE_FILE_NAME);
	n = state_file_read(path, data, sizeof data);
	if (n >= 0 && state_decode(data, (size_t) n, &found->ring_seq_floor) == 0)
		found->intact = true;
	else if (n >= 0)
		found->damaged = true;
	else if (n != -ENOENT)
		found->read_error = (int) n;
	found->foreign_error = foreign_floor(dir, &foreign);
	if (foreign > found->ring_seq_floor) {
		found->foreign = true;
		found->ring_seq_floor = foreign;
	}
	found->write_error = state_write(dir, found->ring_seq_floor, false);
	if (found->intact && found->write_error == 0 && found->foreign_error == 0)
		return;
	/* Higher numbers may have been used.  The lower half continues from what is known. */
	clock = state_floor_of_clock(now) + (uint32_t) found->ring_seq_floor;
	if (clock > found->ring_seq_floor)
		found->ring_seq_floor = clock;
}

int
state_open(const char *dir, time_t now, struct state_found *ret_found, struct state **ret_state)
{
	struct state_found found = { 0 };
	pthread_condattr_t attr;
	struct state *s;
	int r;

	if (strlen(dir) >= STATE_PATH_MAX)
		return -ENAMETOOLONG;
	s = calloc(1, sizeof *s);
	if (s == NULL)
		return -ENOMEM;
	memcpy(s->dir, dir, strlen(dir) + 1);
	s->event_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (s->event_fd < 0) {
		r = -errno;
		free(s);
		return r;
	}
	thread_lock_init(&s->lock);
	(void) pthread_condattr_init(&attr);
	(void) pthread_condattr_setclock(&attr, CLOCK_MONOTONIC);
	(void) pthread_cond_init(&s->wake, &attr);
	(void) pthread_condattr_destroy(&attr);
	state_find(dir, now, &found);
	r = thread_start(&s->thread, state_thread, s);
	if (r < 0) {
		(void) close(s->event_fd);
		free(s);
		return r;
	}
	*ret_found = found;
	*ret_state = s;
	return 0;
}

struct state *
state_close(struct state *s)
{
	struct timespec until;

	if (s == NULL)
		return NULL;
	(void) pthread_mutex_lock(&s->lock);
	s->closing = true;
	(void) pthread_cond_signal(&s->wake);
	(void) pthread_mutex_unlock(&s->lock);
	(void) clock_gettime(CLOCK_REALTIME, &until);
	until.tv_sec += CLOSE_WAIT_S;
	/* What the disk has is safe without the last write.  The thread keeps its memory. */
	if (pthread_timedjoin_np(s->thread, NULL, &until) != 0)
		return NULL;
	(void) pthread_mutex_destroy(&s->lock);
	(void) pthread_cond_destroy(&s->wake);
	(void) close(s->event_fd);
	free(s);
	return NULL;
}

int
state_fd(const struct state *s)
{
	return s->event_fd;
}

void
state_reserve(struct state *s, uint64_t ring_seq)
{
	(void) pthread_mutex_lock(&s->lock);
	s->wanted = true;
	s->wanted_seq = ring_seq;
	(void) pthread_cond_signal(&s->wake);
	(void) pthread_mutex_unlock(&s->lock);
}

bool
state_done(struct state *s, uint64_t *ret_ring_seq, int *ret_error)
{
	uint64_t count;
	bool answered;

	(void) !read(s->event_fd, &count, sizeof count);
	(void) pthread_mutex_lock(&s->lock);
	answered = s->answered;
	if (answered) {
		s->answered = false;
		*ret_ring_seq = s->answered_seq;
		*ret_error = s->error;
	}
	(void) pthread_mutex_unlock(&s->lock);
	return answered;
}

void
state_holders_store(struct state *s, const struct holders_file *file)
{
	(void) pthread_mutex_lock(&s->lock);
	s->holders_wanted = true;
	s->holders = *file;
	(void) pthread_cond_signal(&s->wake);
	(void) pthread_mutex_unlock(&s->lock);
}

bool
state_holders_done(struct state *s, int *ret_error)
{
	bool answered;

	(void) pthread_mutex_lock(&s->lock);
	answered = s->holders_answered;
	s->holders_answered = false;
	*ret_error = s->holders_error;
	(void) pthread_mutex_unlock(&s->lock);
	return answered;
}

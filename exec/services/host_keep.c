/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What engines keep on disk, a few bytes each.  One thread writes for all of them; it is made when
 * the first engine asks for it.
 */
#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "exec/services/engines_internal.h"
#include "exec/os/state_file.h"
#include "exec/os/thread.h"

#define NAME_BYTES	64u

enum job_state { JOB_FREE, JOB_WAITS, JOB_WRITES, JOB_DONE };

struct job {
	enum job_state state;
	struct cs_host *host;		/* NULL: the engine has ended meanwhile */
	char name[NAME_BYTES];
	uint8_t data[CS_ENGINE_KEEP_MAX];
	size_t len;
	int error;			/* JOB_DONE */
};

struct keeper {
	const char *dir;
	qb_loop_t *loop;
	int event_fd;			/* readable when a job is done */
	pthread_t thread;
	pthread_mutex_t lock;		/* protects the members below */
	pthread_cond_t wake;
	bool closing;
	struct job jobs[SYNC_ENGINES_MAX];	/* an engine has at most one job */
};

/* Engines must not use hidden names, nor the names of the daemon's own files: ring numbers, flight
 * records and their copy. */
static bool
name_is_valid(const char *name)
{
	size_t len = strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789._-");

	return len > 0 && len < NAME_BYTES && name[len] == '\0' && name[0] != '.'
	    && strncmp(name, "ring", 4) != 0 && strncmp(name, "flight", 6) != 0
	    && strncmp(name, "fdata", 5) != 0;
}

static struct job *
job_find(struct keeper *keeper, enum job_state state)
{
	for (size_t i = 0; i < SYNC_ENGINES_MAX; i++)
		if (keeper->jobs[i].state == state)
			return &keeper->jobs[i];
	return NULL;
}

/* Finds the data for this name that waits, or that is being written.  The caller holds the lock. */
static struct job *
job_named(struct keeper *keeper, enum job_state state, const char *name)
{
	for (size_t i = 0; i < SYNC_ENGINES_MAX; i++)
		if (keeper->jobs[i].state == state && strcmp(keeper->jobs[i].name, name) == 0)
			return &keeper->jobs[i];
	return NULL;
}

/* The thread ends only when it has written all accepted data. */
static void *
keeper_thread(void *argument)
{
	struct keeper *keeper = argument;
	struct job *job;

	(void) pthread_mutex_lock(&keeper->lock);
	for (;;) {
		int error;

		job = job_find(keeper, JOB_WAITS);
		if (job == NULL && keeper->closing)
			break;
		if (job == NULL) {
			(void) pthread_cond_wait(&keeper->wake, &keeper->lock);
			continue;
		}
		job->state = JOB_WRITES;
		(void) pthread_mutex_unlock(&keeper->lock);
		error = state_file_write(keeper->dir, job->name, job->data, job->len, true);
		(void) pthread_mutex_lock(&keeper->lock);
		job->error = error;
		job->state = JOB_DONE;
		(void) eventfd_write(keeper->event_fd, 1);
	}
	(void) pthread_mutex_unlock(&keeper->lock);
	return NULL;
}

static int32_t
on_done(int32_t fd, int32_t revents, void *argument)
{
	struct engines *set = argument;
	struct keeper *keeper = set->keeper;
	eventfd_t count;
	struct job *job;

	(void) revents;
	(void) eventfd_read(fd, &count);
	(void) pthread_mutex_lock(&keeper->lock);
	while ((job = job_find(keeper, JOB_DONE)) != NULL) {
		struct cs_host *host = job->host;
		char name[NAME_BYTES];
		int error = job->error;

		memcpy(name, job->name, sizeof name);
		job->state = JOB_FREE;
		(void) pthread_mutex_unlock(&keeper->lock);
		if (host != NULL && host->engine.kept != NULL)
			host->engine.kept(host->instance, name, error);
		(void) pthread_mutex_lock(&keeper->lock);
	}
	(void) pthread_mutex_unlock(&keeper->lock);
	engines_report(set);
	set->config.turned(set->config.host);
	return 0;
}

static int
keeper_new(struct engines *set)
{
	struct keeper *keeper = calloc(1, sizeof *keeper);
	int r;

	if (keeper == NULL)
		return -ENOMEM;
	keeper->dir = set->config.state_dir;
	keeper->loop = set->config.loop;
	keeper->event_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (keeper->event_fd < 0) {
		r = -errno;
		free(keeper);
		return r;
	}
	thread_lock_init(&keeper->lock);
	(void) pthread_cond_init(&keeper->wake, NULL);
	r = qb_loop_poll_add(keeper->loop, QB_LOOP_MED, keeper->event_fd, POLLIN, set, on_done);
	if (r == 0) {
		r = thread_start(&keeper->thread, keeper_thread, keeper);
		if (r < 0)
			(void) qb_loop_poll_del(keeper->loop, keeper->event_fd);
	}
	if (r < 0) {
		(void) close(keeper->event_fd);
		free(keeper);
		return r;
	}
	set->keeper = keeper;
	return 0;
}

struct keeper *
keeper_free(struct keeper *keeper)
{
	if (keeper == NULL)
		return NULL;
	(void) pthread_mutex_lock(&keeper->lock);
	keeper->closing = true;
	(void) pthread_cond_signal(&keeper->wake);
	(void) pthread_mutex_unlock(&keeper->lock);
	(void) pthread_join(keeper->thread, NULL);
	(void) pthread_mutex_destroy(&keeper->lock);
	(void) pthread_cond_destroy(&keeper->wake);
	(void) qb_loop_poll_del(keeper->loop, keeper->event_fd);
	(void) close(keeper->event_fd);
	free(keeper);
	return NULL;
}

void
keeper_forget(struct keeper *keeper, const struct cs_host *host)
{
	if (keeper == NULL)
		return;
	(void) pthread_mutex_lock(&keeper->lock);
	for (size_t i = 0; i < SYNC_ENGINES_MAX; i++)
		if (keeper->jobs[i].host == host)
			keeper->jobs[i].host = NULL;
	(void) pthread_mutex_unlock(&keeper->lock);
}

/* The caller holds the lock. */
static int
job_add(struct keeper *keeper, struct cs_host *host, const char *name, const void *data, size_t len)
{
	struct job *job;

	for (size_t i = 0; i < SYNC_ENGINES_MAX; i++)
		if (keeper->jobs[i].host == host && keeper->jobs[i].state != JOB_FREE)
			return -EBUSY;
	/* An engine that was unloaded and loaded again replaces what it wanted to write before.
	 * Otherwise the old data could be written last. */
	job = job_named(keeper, JOB_WAITS, name);
	if (job == NULL || job->host != NULL)
		job = job_find(keeper, JOB_FREE);
	if (job == NULL)
		return -EBUSY;
	job->state = JOB_WAITS;
	job->host = host;
	(void) snprintf(job->name, sizeof job->name, "%s", name);
	memcpy(job->data, data, len);
	job->len = len;
	return 0;
}

int
host_keep(struct cs_host *host, const char *name, const void *data, size_t len)
{
	struct engines *set = host->set;
	int r;

	if (!name_is_valid(name) || len == 0 || len > CS_ENGINE_KEEP_MAX)
		return -EINVAL;
	if (set->keeper == NULL) {
		r = keeper_new(set);
		if (r < 0)
			return r;
	}
	(void) pthread_mutex_lock(&set->keeper->lock);
	r = job_add(set->keeper, host, name, data, len);
	(void) pthread_cond_signal(&set->keeper->wake);
	(void) pthread_mutex_unlock(&set->keeper->lock);
	return r;
}

/* Copies what an engine kept before it was unloaded, if that is not on the disk yet. */
static ssize_t
unwritten_read(struct keeper *keeper, const char *name, void *data, size_t size)
{
	const struct job *job;
	ssize_t len = -ENOENT;

	(void) pthread_mutex_lock(&keeper->lock);
	job = job_named(keeper, JOB_WAITS, name);
	if (job == NULL)
		job = job_named(keeper, JOB_WRITES, name);
	if (job != NULL) {
		len = (ssize_t) (job->len < size ? job->len : size);
		memcpy(data, job->data, (size_t) len);
	}
	(void) pthread_mutex_unlock(&keeper->lock);
	return len;
}

ssize_t
host_kept_before(struct cs_host *host, const char *name, void *data, size_t size)
{
	char path[STATE_PATH_MAX + NAME_BYTES];
	ssize_t len = -ENOENT;

	if (!name_is_valid(name))
		return -EINVAL;
	if (host->set->keeper != NULL)
		len = unwritten_read(host->set->keeper, name, data, size);
	if (len >= 0)
		return len;
	(void) snprintf(path, sizeof path, "%s/%s", host->set->config.state_dir, name);
	return state_file_read(path, data, size);
}

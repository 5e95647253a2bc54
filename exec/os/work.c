/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * All jobs are in one list.  Only the main thread adds and removes them, so it reads the list
 * without the lock.  It never joins a thread: real-time threads of other programs can keep that one
 * from running for a second, and the ring would be silent for that time.
 */
#include <errno.h>
#include <poll.h>
#include <sys/eventfd.h>

#include "exec/base/assert.h"
#include "exec/os/thread.h"
#include "exec/os/work.h"

#define FINISH_STEP_MS	100

static pthread_mutex_t lock;	/* protects the list, the states and the counts of threads */
static struct work_job *jobs;
static int ended_fd = -1;	/* counts the jobs in the list that have ended */

int
work_fd(void)
{
	if (ended_fd < 0) {
		ended_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK | EFD_SEMAPHORE);
		if (ended_fd < 0)
			return -errno;
		thread_lock_init(&lock);
	}
	return ended_fd;
}

void *
work_next(const struct work_queue *queue, const void *job)
{
	struct work_job *next = job == nullptr ? jobs : ((const struct work_job *) job)->next;

	while (next != nullptr && next->queue != queue)
		next = next->next;
	return next;
}

/* The caller holds the lock. */
static void
job_end(struct work_job *job)
{
	job->state = WORK_ENDED;
	(void) eventfd_write(ended_fd, 1);
}

static void *
queue_thread(void *argument)
{
	struct work_queue *queue = argument;

	(void) pthread_mutex_lock(&lock);
	for (;;) {
		struct work_job *job = work_next(queue, nullptr);

		while (job != nullptr && job->state != WORK_WAITS)
			job = work_next(queue, job);
		if (job != nullptr) {
			job->state = WORK_RUNS;
			(void) pthread_mutex_unlock(&lock);
			job->run(job);
			(void) pthread_mutex_lock(&lock);
			job_end(job);
		} else if (queue->stays) {
			(void) pthread_mutex_unlock(&lock);
			(void) sem_wait(&queue->wake);
			(void) pthread_mutex_lock(&lock);
		} else {
			break;
		}
	}
	queue->thread_count--;
	(void) pthread_mutex_unlock(&lock);
	return nullptr;
}

/* Provides for one more job.  If no thread can be added, the job waits for one of the others.  The
 * caller holds the lock. */
static int
room_make(struct work_queue *queue)
{
	unsigned int count = 0;
	pthread_t thread;
	int r;

	cs_assert(queue->threads_max > 0);
	for (const struct work_job *job = nullptr; (job = work_next(queue, job)) != nullptr;)
		count += job->state != WORK_ENDED;
	if (queue->jobs_max > 0 && count >= queue->jobs_max)
		return -EBUSY;
	if (queue->thread_count > count || queue->thread_count == queue->threads_max)
		return 0;
	if (queue->thread_count == 0)
		(void) sem_init(&queue->wake, 0, 0);
	r = thread_start(&thread, queue_thread, queue);
	if (r < 0)
		return queue->thread_count > 0 ? 0 : r;
	(void) pthread_detach(thread);
	queue->thread_count++;
	return 0;
}

/* Accepts NULL as the job. */
static int
queue_append(struct work_queue *queue, struct work_job *job)
{
	struct work_job **end = &jobs;
	int r = work_fd();

	if (r < 0)
		return r;
	while (*end != nullptr)
		end = &(*end)->next;
	(void) pthread_mutex_lock(&lock);
	r = room_make(queue);
	if (r == 0)
		*end = job;
	(void) pthread_mutex_unlock(&lock);
	return r;
}

int
work_prepare(struct work_queue *queue)
{
	return queue_append(queue, nullptr);
}

int
work_add(struct work_queue *queue, struct work_job *job)
{
	int r;

	job->state = WORK_WAITS;
	job->queue = queue;
	job->next = nullptr;
	r = queue_append(queue, job);
	if (r < 0)
		job->release(job);
	else
		(void) sem_post(&queue->wake);
	return r;
}

void
work_abandon(const void *owner)
{
	for (struct work_job *job = jobs; job != nullptr; job = job->next) {
		if (job->owner != owner)
			continue;
		job->owner = nullptr;
		(void) pthread_mutex_lock(&lock);
		if (job->state == WORK_WAITS && job->queue->finish_ms == 0)
			job_end(job);
		(void) pthread_mutex_unlock(&lock);
	}
}

bool
work_report(int wait_ms)
{
	struct pollfd ended = { .fd = ended_fd, .events = POLLIN };
	struct work_job **at = &jobs, *job;
	eventfd_t one;

	if (poll(&ended, 1, wait_ms) <= 0 || eventfd_read(ended_fd, &one) < 0)
		return false;
	(void) pthread_mutex_lock(&lock);
	while ((*at)->state != WORK_ENDED)
		at = &(*at)->next;
	job = *at;
	*at = job->next;
	(void) pthread_mutex_unlock(&lock);
	if (job->owner != nullptr)
		job->done(job->owner, job);
	job->release(job);
	return true;
}

static bool
is_awaited(unsigned int waited_ms)
{
	for (const struct work_job *job = jobs; job != nullptr; job = job->next)
		if (waited_ms < job->queue->finish_ms)
			return true;
	return false;
}

void
work_finish(void)
{
	for (unsigned int waited_ms = 0; is_awaited(waited_ms);)
		if (!work_report(FINISH_STEP_MS))
			waited_ms += FINISH_STEP_MS;
}

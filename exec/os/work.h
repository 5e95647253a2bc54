/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Runs blocking jobs in helper threads, and reports their ends in the main loop.  The jobs of one
 * queue begin in their order, and a queue that hangs blocks no other.  Only the main thread calls
 * these functions.
 */
#ifndef OS_WORK_H
#define OS_WORK_H
#include <semaphore.h>

/* A queue is a static variable, because its threads may hang until the process ends. */
struct work_queue {
	unsigned int threads_max;
	unsigned int jobs_max;		/* that wait or run; 0: no limit */
	bool stays;			/* Idle threads wait for the next job instead of ending. */
	/* Not 0: its jobs also run when they are abandoned, and work_finish() waits so long. */
	unsigned int finish_ms;
	/* These belong to work.c. */
	unsigned int thread_count;
	sem_t wake;
};

/* This is the first member of a struct with the job's data, which the functions get. */
struct work_job {
	void (*run)(void *job);			/* in a helper thread */
	void (*done)(void *owner, void *job);	/* afterwards, if the job has an owner */
	void (*release)(void *job);		/* at last, in any case */
	void *owner;
	/* These belong to work.c. */
	enum { WORK_WAITS, WORK_RUNS, WORK_ENDED } state;
	struct work_queue *queue;
	struct work_job *next;
};

/* Returns a descriptor that is readable when work_report() has something to do, or -errno. */
int work_fd(void);
/* Starts a thread of a queue that stays, so that work_add() needs no resources.  0 or -errno. */
int work_prepare(struct work_queue *queue);
/* 0, or -errno and the job is released.  -EBUSY: the queue is full. */
int work_add(struct work_queue *queue, struct work_job *job);
/* Lists the jobs of a queue that are not reported yet, oldest first.  Begin with NULL. */
void *work_next(const struct work_queue *queue, const void *job);
/* The jobs of this owner lose it.  Those that have not begun are cancelled, but see `finish_ms`. */
void work_abandon(const void *owner);
/* Calls `done` and `release` of one job.  False: none has ended within this time. */
bool work_report(int wait_ms);
/* Waits for pending writes, after the main loop has ended. */
void work_finish(void);
#endif

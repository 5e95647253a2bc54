/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Helper threads: for what blocks, never for the data path.  Single jobs use work.h.
 */
#ifndef CORE_THREAD_H
#define CORE_THREAD_H
#include <pthread.h>

/* The one way to start a thread of the daemon: with plain scheduling, a small stack, and all
 * signals blocked but those of its own faults.  0 or -errno. */
int thread_start(pthread_t *ret_thread, void *(*run)(void *), void *argument);
/* Prepares a lock that the main thread shares with a helper thread.  While the main thread waits
 * for it, the helper runs with the priority of the main thread.  Otherwise real-time threads of
 * other programs could delay both.  Where the system refuses that, it is a plain lock. */
void thread_lock_init(pthread_mutex_t *lock);
/* A thread was refused: the limit of processes and threads is reached. */
bool thread_limit_reached(void);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <sched.h>
#include <signal.h>
#include <stdint.h>
#include <unistd.h>

#include <corosync/ipc/futex.h>
#include "exec/os/thread.h"

#define THREAD_STACK_BYTES	(256u * 1024u)	/* getaddrinfo() with its plug-ins is the largest */

static bool limit_reached;		/* atomic */

bool
thread_limit_reached(void)
{
	return __atomic_load_n(&limit_reached, __ATOMIC_RELAXED);
}

int
thread_start(pthread_t *ret_thread, void *(*run)(void *), void *argument)
{
	static const int faults[] = { SIGSEGV, SIGABRT, SIGBUS, SIGFPE, SIGILL };
	const struct sched_param param = { .sched_priority = 0 };
	pthread_attr_t attr;
	sigset_t all, before;
	int r;

	r = pthread_attr_init(&attr);
	if (r != 0)
		return -r;
	/* The main thread may be real-time; a helper that waits for a disk must not be. */
	(void) pthread_attr_setinheritsched(&attr, PTHREAD_EXPLICIT_SCHED);
	(void) pthread_attr_setschedpolicy(&attr, SCHED_OTHER);
	(void) pthread_attr_setschedparam(&attr, &param);
	(void) pthread_attr_setstacksize(&attr, THREAD_STACK_BYTES);
	(void) sigfillset(&all);
	/* While its own fault is blocked, it ends us without the handler, and last words wait for
	 * the core file. */
	for (size_t i = 0; i < sizeof faults / sizeof faults[0]; i++)
		(void) sigdelset(&all, faults[i]);
	(void) pthread_sigmask(SIG_SETMASK, &all, &before);
	r = pthread_create(ret_thread, &attr, run, argument);
	(void) pthread_sigmask(SIG_SETMASK, &before, nullptr);
	(void) pthread_attr_destroy(&attr);
	if (r != EAGAIN)
		return -r;
	/* Here it is a shortage, not "later". */
	__atomic_store_n(&limit_reached, true, __ATOMIC_RELAXED);
	return -ENOMEM;
}

/* The C library asks the kernel for such a lock only when another thread holds it, and hangs or
 * aborts after a refusal.  So this asks for a free one.  The kernel must write our id into it,
 * which fails under an emulator with another byte order. */
static bool
inheritance_works(void)
{
	uint32_t word = 0;
	bool ours;

	if (syscall(SYS_futex, &word, FUTEX_LOCK_PI_PRIVATE, 0, nullptr, nullptr, 0) != 0)
		return false;
	ours = word == (uint32_t) gettid();
	return syscall(SYS_futex, &word, FUTEX_UNLOCK_PI_PRIVATE, 0, nullptr, nullptr, 0) == 0
	    && ours;
}

void
thread_lock_init(pthread_mutex_t *lock)
{
	pthread_mutexattr_t attr;

	(void) pthread_mutexattr_init(&attr);
	(void) pthread_mutexattr_setprotocol(&attr, PTHREAD_PRIO_INHERIT);
	if (!inheritance_works() || pthread_mutex_init(lock, &attr) != 0)
		(void) pthread_mutex_init(lock, nullptr);
	(void) pthread_mutexattr_destroy(&attr);
}

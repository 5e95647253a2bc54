/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the library adds to the process of a program.
 */
#include <pthread.h>
#include <signal.h>
#include <unistd.h>

#include "lib/replica/process.h"

static pthread_mutex_t privates_lock = PTHREAD_MUTEX_INITIALIZER;
static LIST_HEAD(, private_fd) privates;

bool
process_thread_start(void *(*run)(void *), void *argument)
{
	sigset_t all, before;
	pthread_t thread;
	int error;

	(void) sigfillset(&all);
	(void) pthread_sigmask(SIG_SETMASK, &all, &before);
	error = pthread_create(&thread, NULL, run, argument);
	(void) pthread_sigmask(SIG_SETMASK, &before, NULL);
	return error == 0 && pthread_detach(thread) == 0;
}

static void
privates_enter(void)
{
	(void) pthread_mutex_lock(&privates_lock);
}

static void
privates_leave(void)
{
	(void) pthread_mutex_unlock(&privates_lock);
}

static void
child_begin(void)
{
	struct private_fd *private;

	LIST_FOREACH(private, &privates, link)
		(void) close(private->fd);
	LIST_INIT(&privates);
	privates_leave();
}

static void
forks_watch(void)
{
	(void) pthread_atfork(privates_enter, privates_leave, child_begin);
}

void
private_fd_keep(struct private_fd *private, int fd)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;

	(void) pthread_once(&once, forks_watch);
	privates_enter();
	private->fd = fd;
	LIST_INSERT_HEAD(&privates, private, link);
	privates_leave();
}

void
private_fd_close(struct private_fd *private)
{
	privates_enter();
	LIST_REMOVE(private, link);
	(void) close(private->fd);
	private->fd = -1;
	privates_leave();
}

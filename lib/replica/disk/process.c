/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the library adds to the process of a program, and what it asks about other processes.
 */
#include <glob.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/client/descriptors.h"
#include "lib/replica/disk/process.h"

#define THREAD_ENDS	0x404u	/* PF_EXITING and PF_SIGNALED, among the flags of proc(5) */
#define STAT_FORMAT	") %*s %*s %*s %*s %*s %*s %llu %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s " \
			"%*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %llu"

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
	error = pthread_create(&thread, nullptr, run, argument);
	(void) pthread_sigmask(SIG_SETMASK, &before, nullptr);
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

/* Each thread must be ending.  A killed one that waits for the disk has not taken its signal. */
static bool
process_is_ending(int pid)
{
	char text[1024];
	glob_t threads = {};
	bool ends;

	(void) snprintf(text, sizeof text, "/proc/%d/task/*/stat", pid);
	ends = glob(text, GLOB_NOSORT, nullptr, &threads) == 0;
	for (size_t i = 0; ends && i < threads.gl_pathc; i++) {
		FILE *file = descriptor_fopen(threads.gl_pathv[i]);
		unsigned long long flags, pending;

		if (file == nullptr)
			continue;
		text[fread(text, 1, sizeof text - 1, file)] = '\0';
		(void) fclose(file);
		if (sscanf(strrchr(text, ')') ?: "", STAT_FORMAT, &flags, &pending) == 2)
			ends = (flags & THREAD_ENDS) != 0 || (pending >> (SIGKILL - 1) & 1) != 0;
	}
	globfree(&threads);
	return ends;
}

/* Some file systems show another device here than in stat(), so only the inode is compared.  A
 * wrong match merely prolongs a wait. */
bool
lock_holder_is_ending(int fd)
{
	struct stat status;
	FILE *locks = fstat(fd, &status) == 0 ? descriptor_fopen("/proc/locks") : nullptr;
	unsigned long long inode;
	bool ends = false;
	char line[256];
	int pid;

	if (locks == nullptr)
		return false;
	while (!ends && fgets(line, sizeof line, locks) != nullptr)
		if (sscanf(line, "%*s FLOCK %*s %*s %d %*x:%*x:%llu", &pid, &inode) == 2)
			ends = inode == status.st_ino && process_is_ending(pid);
	(void) fclose(locks);
	return ends;
}

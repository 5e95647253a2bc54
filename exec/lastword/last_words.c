/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include <corosync/util/proc.h>
#include "exec/lastword/last_words.h"
#include "exec/lastword/last_words_shared.h"

#define LIFE_NS		(2 * SEC_NS)	/* A program that ends sooner will do so again. */

struct last_words {
	struct last_words_page *page;
	int page_fd;
	pid_t pid;			/* of the program; 0: it has ended */
	uint64_t started_ns;
};

/* a global variable, because a signal handler has no struct last_words */
static int bell_fd = -1;
static bool sent;			/* atomic */

/* Executes the program with only its three descriptors.  It blocks all signals, because those to
 * the daemon's process group or service are not meant for it. */
static int
program_execute(char *argument, const int fds[LASTWORD_FD_COUNT], pid_t *ret_pid)
{
	char path[PATH_MAX], name[] = LASTWORD_NAME;
	char *const argv[] = { name, argument, nullptr }, *const environment[] = { nullptr };
	posix_spawn_file_actions_t actions;
	posix_spawnattr_t attributes;
	sigset_t all;
	int r;

	(void) sigfillset(&all);
	/* In the build tree the program is beside the daemon. */
	if (!proc_path_beside(LASTWORD_NAME, path, sizeof path) || access(path, X_OK) != 0)
		(void) snprintf(path, sizeof path, "%s/%s", CS_PROGRAMDIR, LASTWORD_NAME);
	r = posix_spawn_file_actions_init(&actions);
	if (r != 0)
		return -r;
	(void) posix_spawnattr_init(&attributes);
	(void) posix_spawnattr_setsigmask(&attributes, &all);
	(void) posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
	for (int i = 0; i < LASTWORD_FD_COUNT && r == 0; i++)
		r = posix_spawn_file_actions_adddup2(&actions, fds[i], i);
	if (r == 0)
		r = posix_spawn_file_actions_addclosefrom_np(&actions, LASTWORD_FD_COUNT);
	if (r == 0)
		r = posix_spawn(ret_pid, path, &actions, &attributes, argv, environment);
	(void) posix_spawnattr_destroy(&attributes);
	(void) posix_spawn_file_actions_destroy(&actions);
	return -r;
}

/* Starts the program with copies of the descriptors.  The copies get numbers above those that the
 * program will use, so that none is overwritten. */
static int
program_start(struct last_words *words, int daemon_fd, int bell_read_fd)
{
	int sources[LASTWORD_FD_COUNT] = { daemon_fd, bell_read_fd, words->page_fd };
	int copies[LASTWORD_FD_COUNT] = { -1, -1, -1 }, r = 0;

	for (int i = 0; i < LASTWORD_FD_COUNT && r == 0; i++) {
		copies[i] = fcntl(sources[i], F_DUPFD_CLOEXEC, LASTWORD_FD_COUNT);
		if (copies[i] < 0)
			r = -errno;
	}
	if (r == 0)
		r = program_execute((char []) { LASTWORD_ARGUMENT }, copies, &words->pid);
	for (int i = 0; i < LASTWORD_FD_COUNT; i++)
		if (copies[i] >= 0)
			(void) close(copies[i]);
	return r;
}

static int
program_make(struct last_words *words)
{
	int daemon_fd = (int) syscall(SYS_pidfd_open, getpid(), 0u), bell[2], r;
	struct sched_param priority = {};

	if (daemon_fd < 0)
		return -errno;
	if (pipe2(bell, O_CLOEXEC | O_NONBLOCK) < 0) {
		r = -errno;
		(void) close(daemon_fd);
		return r;
	}
	(void) sched_getparam(0, &priority);
	words->page->head.policy = sched_getscheduler(0) & ~SCHED_RESET_ON_FORK;
	words->page->head.priority = priority.sched_priority;
	r = program_start(words, daemon_fd, bell[0]);
	(void) close(daemon_fd);
	(void) close(bell[0]);
	if (r < 0) {
		words->pid = 0;
		(void) close(bell[1]);
		return r;
	}
	bell_fd = bell[1];
	words->started_ns = clock_now_ns();
	return 0;
}

/* The calling thread holds the mutex until last_words_free(), or until it is killed. */
static int
alive_hold(pthread_mutex_t *alive)
{
	pthread_mutexattr_t attributes;
	int r = pthread_mutexattr_init(&attributes);

	if (r != 0)
		return -r;
	(void) pthread_mutexattr_setpshared(&attributes, PTHREAD_PROCESS_SHARED);
	(void) pthread_mutexattr_setrobust(&attributes, PTHREAD_MUTEX_ROBUST);
	r = pthread_mutex_init(alive, &attributes);
	(void) pthread_mutexattr_destroy(&attributes);
	return r != 0 ? -r : -pthread_mutex_lock(alive);
}

static int
page_make(struct last_words *words)
{
	int r;

	words->page_fd = memfd_create(LASTWORD_NAME, MFD_CLOEXEC);
	if (words->page_fd < 0)
		return -errno;
	words->page = MAP_FAILED;
	if (ftruncate(words->page_fd, sizeof *words->page) == 0)
		words->page = mmap(nullptr, sizeof *words->page, PROT_READ | PROT_WRITE, MAP_SHARED,
		    words->page_fd, 0);
	if (words->page == MAP_FAILED) {
		r = -errno;
		(void) close(words->page_fd);
		return r;
	}
	words->page->head.format = LASTWORD_FORMAT;
	words->page->head.size = sizeof *words->page;
	r = alive_hold(&words->page->head.alive);
	if (r < 0) {
		(void) munmap(words->page, sizeof *words->page);
		(void) close(words->page_fd);
	}
	return r;
}

int
last_words_new(struct last_words **ret_words)
{
	struct last_words *words = calloc(1, sizeof *words);
	int r;

	if (words == nullptr)
		return -ENOMEM;
	r = page_make(words);
	if (r < 0) {
		free(words);
		return r;
	}
	r = program_make(words);
	if (r < 0) {
		(void) last_words_free(words);
		return r;
	}
	*ret_words = words;
	return 0;
}

int
last_words_watch_start(int reports_fd, int manager_fd)
{
	const int fds[LASTWORD_FD_COUNT] = { reports_fd, manager_fd, manager_fd };
	pid_t pid;

	return program_execute((char []) { LASTWORD_WATCH_ARGUMENT }, fds, &pid);
}

int
last_words_renew(struct last_words *words)
{
	int r;

	if (__atomic_load_n(&sent, __ATOMIC_ACQUIRE))
		return 0;
	if (words->pid != 0) {
		r = waitpid(words->pid, nullptr, WNOHANG);
		/* ECHILD: an engine that waits for any child has reaped this one. */
		if (r == 0 || (r < 0 && errno != ECHILD))
			return 0;
		words->pid = 0;
		(void) close(bell_fd);
		bell_fd = -1;
		if (clock_now_ns() - words->started_ns < LIFE_NS)
			return -ECHILD;
	}
	r = program_make(words);
	return r < 0 ? r : 1;
}

struct last_words_message *
last_words_draft(struct last_words *words)
{
	struct last_words_message *message = &words->page->message[1 - words->page->current];

	for (size_t i = 0; i < NET_LINKS_MAX; i++)
		message->link[i].to_count = 0;
	return message;
}

void
last_words_leave(struct last_words *words)
{
	__atomic_store_n(&words->page->current, 1 - words->page->current, __ATOMIC_RELEASE);
}

void
last_words_now(void)
{
	__atomic_store_n(&sent, true, __ATOMIC_RELEASE);
	if (bell_fd >= 0)
		(void) !write(bell_fd, "", 1);
}

void
last_words_silence(struct last_words *words)
{
	(void) last_words_draft(words);
	last_words_leave(words);
}

struct last_words *
last_words_free(struct last_words *words)
{
	if (words == nullptr)
		return nullptr;
	last_words_silence(words);
	if (bell_fd >= 0)
		(void) close(bell_fd);
	bell_fd = -1;
	(void) pthread_mutex_unlock(&words->page->head.alive);
	(void) munmap(words->page, sizeof *words->page);
	(void) close(words->page_fd);
	free(words);
	return nullptr;
}

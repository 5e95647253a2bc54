/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Requests of engines to shared storage.  A child process carries them out, because a thread that
 * hangs in a disk would keep the ports of a killed daemon.  Each child has a thread that starts it,
 * ends it and waits for it, since these steps may hang too.  The main loop only uses two pipes.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include <corosync/util/proc.h>
#include "exec/base/witness_child.h"
#include "exec/os/thread.h"
#include "exec/services/engines_internal.h"

#define ERRNO_MAX	4095

static_assert(CS_BLOCK_BYTES == WITNESS_BLOCK_BYTES && CS_BLOCK_DATA_BYTES == WITNESS_DATA_BYTES
    && CS_BLOCKS_MAX == WITNESS_CHILD_BLOCKS, "the child does what engines are promised");
static_assert(sizeof(struct witness_request) <= PIPE_BUF, "a request is written at once");

struct answer {
	void (*done)(void *instance, int error, const void *data);
	size_t len, got;		/* both count from `error` on */
	int32_t error;
	uint8_t data[];
};

struct host_child {
	int request_fd, answer_fd;	/* -1: there is no child */
	struct witness_request request;	/* the last one */
	struct answer *answer;		/* NULL: no request is open */
};

/* --- the thread --- */

struct child_ends {
	int request_fd, answer_fd;
	char lock_variable[PATH_MAX];	/* for its environment */
};

/* The child gets only its pipes.  Like this thread, it has no real-time priority and blocks all
 * signals.  Returns 0 or an errno. */
static int
program_execute(struct child_ends *ends, pid_t *ret_pid)
{
	char path[PATH_MAX], name[] = WITNESS_PROGRAM, command[] = WITNESS_CHILD_COMMAND;
	char *const argv[] = { name, command, nullptr };
	char *const environment[] = { ends->lock_variable, nullptr };
	posix_spawn_file_actions_t actions;
	int r = posix_spawn_file_actions_init(&actions);

	if (r != 0)
		return r;
	/* The program is beside the daemon, in the build tree and wherever both are installed. */
	if (!proc_path_beside(WITNESS_PROGRAM, path, sizeof path))
		path[0] = '\0';
	r = posix_spawn_file_actions_adddup2(&actions, ends->request_fd, STDIN_FILENO);
	if (r == 0)
		r = posix_spawn_file_actions_adddup2(&actions, ends->answer_fd, STDOUT_FILENO);
	if (r == 0)
		r = posix_spawn_file_actions_addclosefrom_np(&actions, STDERR_FILENO);
	if (r == 0)
		r = posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, "/dev/null", O_WRONLY,
		    0);
	if (r == 0)
		r = posix_spawn(ret_pid, path, &actions, nullptr, argv, environment);
	(void) posix_spawn_file_actions_destroy(&actions);
	/* The log must not say that the storage is missing. */
	return r == ENOENT ? ENOPKG : r;
}

/* The kernel kills the child when this thread ends, and so with the daemon.  But a child that
 * writes ends only afterwards. */
static void *
child_thread(void *argument)
{
	struct child_ends *ends = argument;
	struct pollfd hangup = { .fd = ends->request_fd };
	pid_t pid = 0;
	sigset_t all;
	int32_t error;

	(void) sigfillset(&all);
	(void) pthread_sigmask(SIG_BLOCK, &all, nullptr);
	error = -program_execute(ends, &pid);
	if (error < 0)
		(void) !write(ends->answer_fd, &error, sizeof error);
	(void) close(ends->answer_fd);
	while (poll(&hangup, 1, -1) < 0 && errno == EINTR)
		continue;
	(void) close(ends->request_fd);
	free(ends);
	/* An engine that waits for any child may have freed the process id. */
	if (error == 0 && waitpid(pid, nullptr, WNOHANG) == 0 && kill(pid, SIGTERM) == 0) {
		(void) kill(pid, SIGCONT);
		(void) waitpid(pid, nullptr, 0);
	}
	return nullptr;
}

static int
child_thread_start(int request_fd, int answer_fd, const char *run_dir)
{
	struct child_ends *ends = malloc(sizeof *ends);
	pthread_t thread;
	int r;

	if (ends == nullptr)
		return -ENOMEM;
	*ends = (struct child_ends) { .request_fd = request_fd, .answer_fd = answer_fd };
	(void) snprintf(ends->lock_variable, sizeof ends->lock_variable,
	    WITNESS_LOCK_VARIABLE "=%s/" WITNESS_LOCK_FILE, run_dir);
	r = thread_start(&thread, child_thread, ends);
	if (r < 0)
		free(ends);
	else
		(void) pthread_detach(thread);
	return r;
}

/* --- the main loop --- */

static void
child_end(struct cs_host *host)
{
	struct host_child *child = host->child;

	if (child->answer_fd < 0)
		return;
	(void) qb_loop_poll_del(host->set->config.loop, child->answer_fd);
	(void) close(child->answer_fd);
	(void) close(child->request_fd);
	child->request_fd = child->answer_fd = -1;
}

/* Returns false if the child has ended or has said nonsense. */
static bool
answer_read(int fd, struct answer *answer)
{
	const ssize_t got = read(fd, (uint8_t *) answer + offsetof(struct answer, error)
	    + answer->got, answer->len - answer->got);

	if (got <= 0)
		return got < 0 && errno == EAGAIN;
	answer->got += (size_t) got;
	if (answer->got < sizeof answer->error || answer->error == 0)
		return true;
	answer->len = sizeof answer->error;
	return answer->got == answer->len && answer->error < 0 && answer->error >= -ERRNO_MAX;
}

static int32_t
on_answer(int32_t fd, int32_t revents, void *data)
{
	struct cs_host *host = data;
	struct answer *answer = host->child->answer;
	const bool is_sound = answer != nullptr && answer_read(fd, answer);

	if (is_sound && answer->got < answer->len)
		return 0;
	if (!is_sound || (revents & POLLHUP) != 0)
		child_end(host);
	if (answer == nullptr)
		return 0;
	/* The engine may make its next request, or end the child. */
	host->child->answer = nullptr;
	answer->done(host->instance, is_sound ? answer->error : -EPIPE,
	    is_sound && answer->len > sizeof answer->error ? answer->data : nullptr);
	free(answer);
	engines_report(host->set);
	host->set->config.turned(host->set->config.host);
	return 0;
}

static int
child_start(struct cs_host *host)
{
	int request[2], answer[2], r;

	if (pipe2(request, O_CLOEXEC) < 0)
		return -errno;
	if (pipe2(answer, O_CLOEXEC) < 0) {
		r = -errno;
		(void) close(request[0]);
		(void) close(request[1]);
		return r;
	}
	host->child->request_fd = request[1];
	host->child->answer_fd = answer[0];
	(void) fcntl(request[1], F_SETFL, O_NONBLOCK);
	(void) fcntl(answer[0], F_SETFL, O_NONBLOCK);
	r = qb_loop_poll_add(host->set->config.loop, QB_LOOP_HIGH, answer[0], POLLIN, host,
	    on_answer);
	if (r == 0)
		r = child_thread_start(request[0], answer[1], host->set->config.run_dir);
	if (r < 0) {
		(void) close(request[0]);
		(void) close(answer[1]);
		child_end(host);
	}
	return r;
}

/* `request` has the last path, and keeps it if there is no new one. */
static int
request_fill(const struct cs_blocks *from, struct witness_request *request)
{
	if (from->path != nullptr && strlen(from->path) >= sizeof request->path)
		return -ENAMETOOLONG;
	if (from->path != nullptr)
		memcpy(request->path, from->path, strlen(from->path) + 1);
	if (from->data != nullptr)
		memcpy(request->data, from->data, sizeof request->data);
	request->format = WITNESS_CHILD_FORMAT;
	request->first = from->first;
	request->count = from->count;
	request->writes = from->data != nullptr;
	request->reopens = from->path != nullptr;
	return from->done != nullptr && witness_request_is_valid(request) ? 0 : -EINVAL;
}

static int
request_send(struct cs_host *host, const struct cs_blocks *request)
{
	struct host_child *child = host->child;
	const size_t bytes = request->data != nullptr ? 0 : request->count * CS_BLOCK_DATA_BYTES;
	struct answer *answer = malloc(sizeof *answer + bytes);
	int r = answer == nullptr ? -ENOMEM : child->answer_fd < 0 ? child_start(host) : 0;

	if (r == 0 && write(child->request_fd, &child->request, sizeof child->request) < 0) {
		r = -errno;
		child_end(host);
	}
	if (answer == nullptr || r < 0) {
		free(answer);
		return r;
	}
	*answer = (struct answer) { .done = request->done, .len = sizeof answer->error + bytes };
	child->answer = answer;
	return 0;
}

int
host_blocks(struct cs_host *host, const struct cs_blocks *request)
{
	int r;

	if (host->child == nullptr && request == nullptr)
		return 0;
	if (host->child == nullptr) {
		host->child = malloc(sizeof *host->child);
		if (host->child == nullptr)
			return -ENOMEM;
		*host->child = (struct host_child) { .request_fd = -1, .answer_fd = -1 };
	}
	if (request == nullptr) {
		child_end(host);
		free(host->child->answer);
		free(host->child);
		host->child = nullptr;
		return 0;
	}
	r = host->child->answer != nullptr ? -EBUSY : request_fill(request, &host->child->request);
	return r < 0 ? r : request_send(host, request);
}

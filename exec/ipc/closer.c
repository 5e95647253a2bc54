/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The main thread may run with real-time priority, so it shares no lock with these threads: it
 * writes descriptors into a pipe and never waits.  Nobody joins the threads; the last one that ends
 * frees the memory.
 */
#include "config.h"
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "exec/ipc/closer.h"
#include "exec/ipc/rights.h"

#define MESSAGES_MAX		1024u	/* more than fit into a socket, by default */
#define PIPE_BYTES		262144	/* 65,536 descriptors: all clients may leave at once */

struct closer {
	ipc_thread_start_fn thread_start;
	int read_fd, write_fd;
	unsigned int threads;		/* used by the main thread only */
	unsigned int users;		/* atomic: threads and the owner */
	int open;			/* atomic: descriptors that are not closed yet */
};

/* --- the threads --- */

/* Close a client's descriptor without waiting for unsent data. */
static void
foreign_close(int fd)
{
	static const struct linger now = { .l_onoff = 0 };

	(void) setsockopt(fd, SOL_SOCKET, SO_LINGER, &now, sizeof now);
	(void) close(fd);
}

/* Closing a socket also closes descriptors that lie unread in it, and waits for their unsent data.
 * So read and close them first. */
static void
unread_close(int fd)
{
	int fds[RIGHTS_MAX];
	char bytes[4096];
	size_t count;
	bool lost;

	for (unsigned int i = 0; i < MESSAGES_MAX; i++) {
		if (ipc_socket_receive(fd, bytes, sizeof bytes, fds, &count, &lost) <= 0)
			return;
		while (count > 0)
			foreign_close(fds[--count]);
	}
}

static void
closer_leave(struct closer *closer)
{
	if (__atomic_sub_fetch(&closer->users, 1, __ATOMIC_SEQ_CST) > 0)
		return;
	(void) close(closer->read_fd);
	free(closer);
}

static void *
closer_thread(void *argument)
{
	struct closer *closer = argument;
	ssize_t n;
	int fd;

	/* Each read returns one whole descriptor to one thread, or 0 when the owner has ended. */
	while ((n = read(closer->read_fd, &fd, sizeof fd)) != 0) {
		if (n != sizeof fd)
			continue;
		unread_close(fd);
		foreign_close(fd);
		(void) __atomic_sub_fetch(&closer->open, 1, __ATOMIC_SEQ_CST);
	}
	closer_leave(closer);
	return nullptr;
}

static int
thread_add(struct closer *closer)
{
	pthread_t thread;
	int r;

	(void) __atomic_add_fetch(&closer->users, 1, __ATOMIC_SEQ_CST);
	r = closer->thread_start(&thread, closer_thread, closer);
	if (r < 0) {
		(void) __atomic_sub_fetch(&closer->users, 1, __ATOMIC_SEQ_CST);
		return r;
	}
	(void) pthread_detach(thread);
	closer->threads++;
	return 0;
}

/* --- for the main thread --- */

int
closer_new(ipc_thread_start_fn thread_start, struct closer **ret_closer)
{
	struct closer *closer = calloc(1, sizeof *closer);
	int ends[2], r = 0;

	if (closer == nullptr)
		return -ENOMEM;
	if (pipe2(ends, O_CLOEXEC) < 0) {
		r = -errno;
		free(closer);
		return r;
	}
	closer->thread_start = thread_start;
	closer->read_fd = ends[0];
	closer->write_fd = ends[1];
	closer->users = 1;
	(void) fcntl(closer->write_fd, F_SETPIPE_SZ, PIPE_BYTES);
	/* Only this end: the threads wait at the other one. */
	if (fcntl(closer->write_fd, F_SETFL, O_NONBLOCK) < 0)
		r = -errno;
	if (r == 0)
		r = thread_add(closer);
	if (r < 0)
		closer = closer_free(closer);
	else
		*ret_closer = closer;
	return r;
}

struct closer *
closer_free(struct closer *closer)
{
	if (closer == nullptr)
		return nullptr;
	(void) close(closer->write_fd);
	closer_leave(closer);
	return nullptr;
}

int
closer_close(struct closer *closer, int fd)
{
	int open = __atomic_add_fetch(&closer->open, 1, __ATOMIC_SEQ_CST);
	ssize_t n;

	/* Each descriptor is in the pipe at most once, so the pipe can only be full where the limit
	 * of open files is high. */
	do
		n = write(closer->write_fd, &fd, sizeof fd);
	while (n < 0 && errno == EINTR);
	/* If no thread can be started now, the next call tries again. */
	if (open > (int) closer->threads && closer->threads < CLOSER_THREADS_MAX)
		(void) thread_add(closer);
	return n < 0 ? -EAGAIN : open;
}

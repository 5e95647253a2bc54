/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The descriptors through which the main loop calls a server.
 *
 * libqb goes through all descriptors of its loop each time the daemon wakes up, so idle clients
 * would slow down everything.  Therefore the loop gets the sockets of a few clients only.  The
 * others, the crowd, are in an epoll descriptor of the server, which costs one more system call
 * when one of them rings.  For the same reason each descriptor is added when a client needs it.
 */
#include "config.h"
#include <errno.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "exec/ipc/internal.h"

#define LOOP_SOCKETS_MAX	8u

static_assert(EPOLLIN == POLLIN, "both kinds of events are read in the same way");

void
ipc_work(struct ipc_server *server)
{
	if (server->work_due)
		return;
	server->work_due = eventfd_write(server->work_fd, 1) == 0;
	server->stats.system_calls++;
}

static int32_t
work_ready(int32_t fd, int32_t, void *data)
{
	struct ipc_server *server = data;
	eventfd_t value;

	(void) eventfd_read(fd, &value);
	server->stats.system_calls++;
	ipc_queue_work(server);
	ipc_trim_work(server);
	ipc_server_turned(server);
	return 0;
}

/* A timer of libqb's loop does not fit: libqb polls without a pause when one is due within a
 * millisecond. */
bool
ipc_tick_wanted(struct ipc_server *server)
{
	const struct itimerspec when = { .it_value = { .tv_nsec = IPC_TICK_NS } };

	if (server->ticks)
		return true;
	server->stats.system_calls++;
	server->ticks = timerfd_settime(server->tick_fd, 0, &when, nullptr) == 0;
	return server->ticks;
}

static int32_t
tick_ready(int32_t fd, int32_t, void *data)
{
	struct ipc_server *server = data;
	uint64_t count;

	server->stats.wakes++;
	server->stats.system_calls++;
	if (read(fd, &count, sizeof count) > 0)
		ipc_tick(server);
	return 0;
}

static int32_t
conn_ready(int32_t, int32_t revents, void *data)
{
	struct ipc_conn *conn = data;
	struct ipc_server *server = conn->server;

	ipc_conn_socket(conn, revents);
	ipc_server_turned(server);
	return 0;
}

/* The turn of one connection never frees another one.  Sockets that do not fit into this call are
 * the first of the next one. */
static int32_t
crowd_ready(int32_t fd, int32_t, void *data)
{
	struct epoll_event events[IPC_TURN_CONNECTIONS];
	const int count = epoll_wait(fd, events, IPC_TURN_CONNECTIONS, 0);
	struct ipc_server *server = data;

	server->stats.system_calls++;
	for (int i = 0; i < count; i++)
		ipc_conn_socket(events[i].data.ptr, (int32_t) events[i].events);
	ipc_server_turned(server);
	return 0;
}

int
ipc_watch_init(struct ipc_server *server)
{
	if ((server->work_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) < 0
	    || (server->tick_fd = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC)) < 0
	    || (server->crowd_fd = epoll_create1(EPOLL_CLOEXEC)) < 0)
		return -errno;
	return 0;
}

static int
add_once(struct ipc_server *server, bool *added, enum qb_loop_priority priority, int fd,
    qb_loop_poll_dispatch_fn ready)
{
	const int r = *added ? 0 : qb_loop_poll_add(server->loop, priority, fd, POLLIN, server,
	    ready);

	*added = r == 0;
	return r;
}

int
ipc_watch_add(struct ipc_conn *conn)
{
	struct epoll_event event = { .events = EPOLLIN, .data.ptr = conn };
	struct ipc_server *server = conn->server;
	const bool few = server->loop_count < LOOP_SOCKETS_MAX;
	int r = add_once(server, &server->work_added, QB_LOOP_MED, server->work_fd, work_ready);

	if (r == 0)
		r = add_once(server, &server->tick_added, QB_LOOP_HIGH, server->tick_fd,
		    tick_ready);
	if (r == 0 && few)
		r = qb_loop_poll_add(server->loop, QB_LOOP_MED, conn->fd, POLLIN, conn, conn_ready);
	else if (r == 0)
		r = add_once(server, &server->crowd_added, QB_LOOP_MED, server->crowd_fd,
		    crowd_ready);
	if (r < 0)
		return r;
	if (!few && epoll_ctl(server->crowd_fd, EPOLL_CTL_ADD, conn->fd, &event) < 0)
		return -errno;
	conn->watch = few ? IPC_WATCH_LOOP : IPC_WATCH_CROWD;
	server->loop_count += few;
	return 0;
}

void
ipc_watch_remove(struct ipc_conn *conn)
{
	struct ipc_server *server = conn->server;

	if (conn->watch == IPC_WATCH_LOOP) {
		(void) qb_loop_poll_del(server->loop, conn->fd);
		server->loop_count--;
	} else if (conn->watch == IPC_WATCH_CROWD) {
		(void) epoll_ctl(server->crowd_fd, EPOLL_CTL_DEL, conn->fd, nullptr);
	}
	conn->watch = IPC_WATCH_NONE;
}

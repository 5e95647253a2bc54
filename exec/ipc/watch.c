/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libqb goes through all descriptors of its loop each time the daemon wakes up, so idle clients
 * would slow down everything.  Therefore the loop gets the sockets of a few clients only.  The
 * others, the crowd, are in an epoll descriptor of the server, which costs one more system call
 * when one of them rings.
 */
#include "config.h"
#include <errno.h>
#include <poll.h>
#include <sys/epoll.h>

#include "exec/ipc/internal.h"

#define LOOP_SOCKETS_MAX	8u

_Static_assert(EPOLLIN == POLLIN, "both kinds of events are read in the same way");

static int32_t
conn_ready(int32_t fd, int32_t revents, void *data)
{
	struct ipc_conn *conn = data;
	struct ipc_server *server = conn->server;

	(void) fd;
	ipc_conn_socket(conn, revents);
	ipc_server_turned(server);
	return 0;
}

/* The turn of one connection never frees another one.  Sockets that do not fit into this call are
 * the first of the next one. */
static int32_t
crowd_ready(int32_t fd, int32_t revents, void *data)
{
	struct epoll_event events[IPC_TURN_CONNECTIONS];
	const int count = epoll_wait(fd, events, IPC_TURN_CONNECTIONS, 0);
	struct ipc_server *server = data;

	(void) revents;
	server->stats.system_calls++;
	for (int i = 0; i < count; i++)
		ipc_conn_socket(events[i].data.ptr, (int32_t) events[i].events);
	ipc_server_turned(server);
	return 0;
}

int
ipc_watch_init(struct ipc_server *server)
{
	server->crowd_fd = epoll_create1(EPOLL_CLOEXEC);
	return server->crowd_fd < 0 ? -errno : 0;
}

static int
crowd_watch(struct ipc_server *server)
{
	const int r = server->crowd_watched ? 0 : qb_loop_poll_add(server->loop, QB_LOOP_MED,
	    server->crowd_fd, POLLIN, server, crowd_ready);

	server->crowd_watched = r == 0;
	return r;
}

int
ipc_watch_add(struct ipc_conn *conn)
{
	struct epoll_event event = { .events = EPOLLIN, .data.ptr = conn };
	struct ipc_server *server = conn->server;
	const bool few = server->loop_count < LOOP_SOCKETS_MAX;
	const int r = few ? qb_loop_poll_add(server->loop, QB_LOOP_MED, conn->fd, POLLIN, conn,
	    conn_ready) : crowd_watch(server);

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
		(void) epoll_ctl(server->crowd_fd, EPOLL_CTL_DEL, conn->fd, NULL);
	}
	conn->watch = IPC_WATCH_NONE;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The work queue of a server: connections whose records are read in turn, some in each turn of the
 * main loop.
 */
#include <poll.h>
#include <sys/eventfd.h>

#include "exec/ipc/internal.h"

void
ipc_work(struct ipc_server *server)
{
	if (server->work_due)
		return;
	server->work_due = eventfd_write(server->work_fd, 1) == 0;
	server->stats.system_calls++;
}

static int32_t
work_ready(int32_t fd, int32_t revents, void *data)
{
	struct ipc_server *server = data;
	struct ipc_conn *conn;
	eventfd_t value;

	(void) revents;
	(void) eventfd_read(fd, &value);
	server->work_due = false;
	server->stats.wakes++;
	server->stats.system_calls++;
	for (size_t i = 0; i < IPC_TURN_CONNECTIONS; i++) {
		conn = TAILQ_FIRST(&server->ready);
		if (conn == NULL)
			break;
		ipc_queue_move(conn, IPC_QUEUE_NONE);
		ipc_turn(conn);
	}
	ipc_congestion_check(server);
	ipc_backlog_sweep(server, IPC_SWEEP_BYTES);
	ipc_trim_work(server);
	if (!TAILQ_EMPTY(&server->ready))
		ipc_work(server);
	ipc_server_turned(server);
	return 0;
}

/* libqb goes through all descriptors of its loop each time the daemon wakes up.  So those that only
 * a client needs are added when the first one comes. */
int
ipc_server_watch(struct ipc_server *server)
{
	int r = 0;

	if (!server->work_watched)
		r = qb_loop_poll_add(server->loop, QB_LOOP_MED, server->work_fd, POLLIN, server,
		    work_ready);
	if (r < 0)
		return r;
	server->work_watched = true;
	return ipc_tick_watch(server);
}

void
ipc_server_kick(struct ipc_server *server)
{
	struct ipc_conns *lists[] = { &server->starved, &server->blocked };
	struct ipc_conn *conn;

	if (server->held)
		return;
	for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++)
		while ((conn = TAILQ_FIRST(lists[i])) != NULL)
			ipc_queue_move(conn, IPC_QUEUE_READY);
}

void
ipc_server_hold(struct ipc_server *server, bool hold)
{
	server->held = hold;
	ipc_server_kick(server);
}

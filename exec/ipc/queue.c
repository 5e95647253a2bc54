/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The queues of connections: ready for a turn, blocked, polled, or in none.
 *
 * Fairness: a connection's doorbell gives it one turn at once.  If that was not enough, it is
 * queued.  The work descriptor stays readable while the queue is not empty, so the main loop comes
 * back after it has served its other descriptors.  When the engine has answered -EAGAIN, the
 * connection waits for the kick.  Connections of which the engine took nothing are served first.
 */
#include "config.h"
#include <stddef.h>

#include "exec/ipc/internal.h"

void
ipc_queue_move(struct ipc_conn *conn, enum ipc_queue queue)
{
	if (conn->queue != IPC_QUEUE_NONE)
		TAILQ_REMOVE(&conn->server->queue[conn->queue], conn, queue_link);
	if (queue != IPC_QUEUE_NONE)
		TAILQ_INSERT_TAIL(&conn->server->queue[queue], conn, queue_link);
	conn->queue = queue;
	if (queue == IPC_QUEUE_READY)
		ipc_work(conn->server);
}

void
ipc_queue_work(struct ipc_server *server)
{
	const struct ipc_conns *ready = &server->queue[IPC_QUEUE_READY];
	struct ipc_conn *conn;

	server->work_due = false;
	server->stats.wakes++;
	for (size_t i = 0; i < IPC_TURN_CONNECTIONS && (conn = TAILQ_FIRST(ready)) != nullptr;
	    i++) {
		ipc_queue_move(conn, IPC_QUEUE_NONE);
		ipc_turn(conn);
	}
	ipc_congestion_check(server);
	ipc_backlog_sweep(server, IPC_SWEEP_BYTES);
	if (!TAILQ_EMPTY(ready))
		ipc_work(server);
}

void
ipc_server_kick(struct ipc_server *server)
{
	struct ipc_conn *conn;

	if (server->held)
		return;
	while ((conn = TAILQ_FIRST(&server->queue[IPC_QUEUE_STARVED])) != nullptr
	    || (conn = TAILQ_FIRST(&server->queue[IPC_QUEUE_BLOCKED])) != nullptr)
		ipc_queue_move(conn, IPC_QUEUE_READY);
}

void
ipc_server_hold(struct ipc_server *server, bool hold)
{
	server->held = hold;
	ipc_server_kick(server);
}

void
ipc_worn_set(struct ipc_conn *conn, bool worn)
{
	struct ipc_server *server = conn->server;

	if (conn->worn) {
		TAILQ_REMOVE(&server->worn, conn, worn_link);
		server->worn_count--;
	}
	if (worn) {
		TAILQ_INSERT_TAIL(&server->worn, conn, worn_link);
		server->worn_count++;
	}
	conn->worn = worn;
}

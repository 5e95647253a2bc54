/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The life of a server and of its connections, as far as it needs no descriptors.
 */
#include "config.h"
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>

#include "exec/ipc/internal.h"

void
ipc_log(const struct ipc_server *server, int priority, const char *format, ...)
{
	char text[512];
	va_list ap;

	va_start(ap, format);
	(void) vsnprintf(text, sizeof text, format, ap);
	va_end(ap);
	server->handlers.log(server->host, priority, text);
}

void
ipc_cut(struct ipc_conn *conn, bool drain)
{
	conn->cut = true;
	conn->drain = drain;
	ipc_backlog_drop(conn);
	ipc_queue_move(conn, IPC_QUEUE_READY);
}

void
ipc_conn_init(struct ipc_conn *conn, struct ipc_server *server, int fd, const struct ucred *peer)
{
	*conn = (struct ipc_conn) { .server = server, .fd = fd, .pid = peer->pid, .uid = peer->uid,
	    .gid = peer->gid };
	STAILQ_INIT(&conn->backlog);
	TAILQ_INSERT_TAIL(&server->conns, conn, link);
	server->stats.active++;
}

void
ipc_conn_free(struct ipc_conn *conn)
{
	struct ipc_server *server = conn->server;

	if (conn->state == IPC_CONN_HELLO)
		(void) server->clock->timer_del(server->loop, conn->hello_timer);
	ipc_conn_socket_close(conn);
	ipc_backlog_drop(conn);
	ipc_queue_move(conn, IPC_QUEUE_NONE);
	ipc_worn_set(conn, false);
	ipc_aside_forget(conn);
	TAILQ_REMOVE(&server->conns, conn, link);
	server->stats.active--;
	ipc_conn_release(conn);
}

/* Tells the host, if it knows the connection, and frees it. */
static void
conn_close(struct ipc_conn *conn)
{
	if (conn->state != IPC_CONN_HELLO) {
		conn->state = IPC_CONN_CLOSING;
		conn->server->stats.closed++;
		conn->server->handlers.closed(conn->server->host, conn);
	}
	ipc_conn_free(conn);
}

void
ipc_conn_hang_up(struct ipc_conn *conn)
{
	const bool drain = !conn->cut || conn->drain;

	if (conn->state == IPC_CONN_HELLO) {
		ipc_conn_free(conn);
		return;
	}
	ipc_conn_socket_close(conn);
	ipc_backlog_drop(conn);
	if (conn->state == IPC_CONN_OPEN) {
		conn->state = IPC_CONN_CLOSING;
		/* The client writes the head first, so it either sees this word or is drained. */
		__atomic_store_n(&conn->page->hung_up, 1, __ATOMIC_SEQ_CST);
		conn->drain_until =
		    __atomic_load_n(&conn->page->to_daemon.head, __ATOMIC_SEQ_CST);
	}
	if (!drain)
		conn->drain_until = conn->to_daemon.at;
	conn->cut = false;
	if (!drain || conn->queue == IPC_QUEUE_NONE || conn->queue == IPC_QUEUE_POLLED)
		ipc_queue_move(conn, IPC_QUEUE_READY);
}

void
ipc_turn(struct ipc_conn *conn)
{
	if (!conn->cut)
		ipc_conn_turn(conn);
	if (conn->cut)
		ipc_conn_hang_up(conn);
	if (ipc_conn_drained(conn))
		conn_close(conn);
}

void
ipc_conn_rung(struct ipc_conn *conn, size_t bells)
{
	struct ipc_server *server = conn->server;

	server->stats.doorbells_rx += bells;
	ipc_turn(conn);
	ipc_congestion_check(server);	/* The ring may have been slowed for this client. */
}

void
ipc_server_turned(struct ipc_server *server)
{
	if (server->handlers.turned != nullptr)
		server->handlers.turned(server->host);
}

void
ipc_server_init(struct ipc_server *server, qb_loop_t *loop, const struct ipc_config *config,
    const struct ipc_handlers *handlers, void *host)
{
	static const struct ipc_clock of_loop = { qb_loop_timer_add, qb_loop_timer_del };

	*server = (struct ipc_server) { .loop = loop, .config = *config, .handlers = *handlers,
	    .host = host, .clock = config->clock != nullptr ? config->clock : &of_loop,
	    .abstract = { .server = server, .fd = -1 }, .file = { .server = server, .fd = -1 },
	    .work_fd = -1, .tick_fd = -1, .signpost_fd = -1, .crowd_fd = -1 };
	(void) snprintf(server->name, sizeof server->name, "%s", config->name);
	server->config.name = server->name;
	TAILQ_INIT(&server->conns);
	TAILQ_INIT(&server->behind);
	TAILQ_INIT(&server->worn);
	TAILQ_INIT(&server->unread);
	for (size_t i = 0; i < IPC_QUEUE_COUNT; i++)
		TAILQ_INIT(&server->queue[i]);
}

int
ipc_authorise(const struct ipc_server *server, const struct ucred *peer)
{
	return server->has_hung_up ? -ECONNREFUSED
	    : server->handlers.authorise(server->host, peer->uid, peer->gid, peer->pid);
}

void
ipc_server_hang_up(struct ipc_server *server)
{
	struct ipc_conn *next;

	server->has_hung_up = true;
	for (struct ipc_conn *conn = TAILQ_FIRST(&server->conns); conn != nullptr; conn = next) {
		next = TAILQ_NEXT(conn, link);
		if (conn->state == IPC_CONN_HELLO)
			ipc_conn_free(conn);
		else if (conn->state == IPC_CONN_OPEN && !conn->cut)
			ipc_cut(conn, /* drain= */ true);
	}
}

void
ipc_server_end(struct ipc_server *server)
{
	struct ipc_conn *conn;

	while ((conn = TAILQ_FIRST(&server->conns)) != nullptr)
		conn_close(conn);
	ipc_backlog_sweep(server, SIZE_MAX);
	if (server->congested && !server->check_due)
		(void) server->clock->timer_del(server->loop, server->check_timer);
}

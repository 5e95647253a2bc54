/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Polls the rings of clients that are streaming: corosync/ipc/wake.h has the rule.  A timer ticks
 * every IPC_TICK_NS while there is such a client, or while a client's doorbell could not be rung.
 * Without polling, the throughput of messages up to 1 KiB falls by a quarter to a half.
 */
#include "config.h"

#include "exec/ipc/internal.h"

#define TICK_CONNECTIONS	1024u	/* the others are the first at the next tick */

static bool
conn_floods(const struct ipc_conn *conn)
{
	return conn->streamed >= IPC_FLOOD_RECORDS || conn->streamed_before >= IPC_FLOOD_RECORDS;
}

/* From now on the client rings the doorbell for each record.  Records that it wrote before it saw
 * this are found here. */
static void
conn_sleep(struct ipc_conn *conn, enum ipc_queue queue)
{
	uint32_t *wish = &conn->page->to_daemon.consumer_wish;

	ipc_queue_move(conn, queue);
	if (queue == IPC_QUEUE_NONE)
		conn->streamed = conn->streamed_before = 0;
	__atomic_store_n(wish, IPC_ASLEEP, __ATOMIC_SEQ_CST);
	if (ipc_ring_empty(&conn->to_daemon))
		return;
	__atomic_store_n(wish, IPC_AWAKE, __ATOMIC_SEQ_CST);
	ipc_queue_move(conn, IPC_QUEUE_READY);
}

/* A client that floods stays in the list even when it must ring, so the host can wait for it. */
void
ipc_conn_rest(struct ipc_conn *conn)
{
	uint32_t *wish = &conn->page->to_daemon.consumer_wish;
	const bool streams = conn->streamed > 0 && ipc_ring_used(&conn->to_client) > 0;

	if ((!streams && !conn_floods(conn)) || !ipc_tick_wanted(conn->server)) {
		conn_sleep(conn, IPC_QUEUE_NONE);
		return;
	}
	conn->head_seen = conn->to_daemon.at;
	if (streams) {
		ipc_queue_move(conn, IPC_QUEUE_POLLED);
		__atomic_store_n(wish, IPC_POLLING, __ATOMIC_SEQ_CST);
	}
	/* The client may have read its last event before it saw IPC_POLLING. */
	if (!streams || ipc_ring_used(&conn->to_client) == 0)
		conn_sleep(conn, IPC_QUEUE_POLLED);
}

/* A client that neither writes nor has events to read waits for its messages. */
bool
ipc_server_is_filling(struct ipc_server *server)
{
	struct ipc_conn *conn;
	bool filling = false;
	uint64_t bytes = 0;

	if (server->aside_steps > 0) {
		server->aside_steps--;
		return true;
	}
	if (!TAILQ_EMPTY(&server->queue[IPC_QUEUE_READY])
	    || !TAILQ_EMPTY(&server->queue[IPC_QUEUE_BLOCKED])
	    || !TAILQ_EMPTY(&server->queue[IPC_QUEUE_STARVED]))
		return false;
	TAILQ_FOREACH(conn, &server->queue[IPC_QUEUE_POLLED], queue_link) {
		uint32_t head = __atomic_load_n(&conn->page->to_daemon.head, __ATOMIC_RELAXED);

		filling |= conn_floods(conn) && (head - conn->head_seen >= IPC_FILLING_BYTES
		    || ipc_ring_used(&conn->to_client) > 0);
		conn->head_seen = head;
		bytes += head - conn->to_daemon.at;
	}
	return filling && bytes < IPC_TURN_BYTES;
}

/* A turn moves the connection to the end of this list, or into another one. */
static void
look(struct ipc_server *server, size_t count_max)
{
	struct ipc_conn *conn;
	size_t count = 0;

	TAILQ_FOREACH(conn, &server->queue[IPC_QUEUE_POLLED], queue_link)
		if (++count == count_max)
			break;
	while (count-- > 0 && (conn = TAILQ_FIRST(&server->queue[IPC_QUEUE_POLLED])) != nullptr)
		ipc_turn(conn);
	ipc_congestion_check(server);
}

void
ipc_server_look(struct ipc_server *server)
{
	if (!TAILQ_EMPTY(&server->queue[IPC_QUEUE_POLLED]))
		look(server, IPC_TURN_CONNECTIONS);
}

static void
bells_repeat(struct ipc_server *server)
{
	struct ipc_conn *conn;

	server->bells_owed = false;
	TAILQ_FOREACH(conn, &server->conns, link)
		if (conn->bell_tries > 0 && conn->fd >= 0)
			ipc_conn_ring(conn);
}

void
ipc_tick(struct ipc_server *server)
{
	const struct ipc_conns *polled = &server->queue[IPC_QUEUE_POLLED];
	struct ipc_conn *conn;

	server->ticks = false;
	/* A client that sends nothing from one tick to the next is not streaming any more. */
	TAILQ_FOREACH(conn, polled, queue_link) {
		conn->streamed_before = conn->streamed;
		conn->streamed = 0;
	}
	look(server, TICK_CONNECTIONS);
	if (server->bells_owed)
		bells_repeat(server);
	if ((server->bells_owed || !TAILQ_EMPTY(polled)) && !ipc_tick_wanted(server))
		while ((conn = TAILQ_FIRST(polled)) != nullptr)
			conn_sleep(conn, IPC_QUEUE_NONE);
	ipc_server_turned(server);
}

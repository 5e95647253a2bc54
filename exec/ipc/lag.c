/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tells a client that pauses from one that reads but falls behind.  The second needs flow control
 * long before the backlog is full.  Otherwise its messages would come seconds late, and their
 * senders would take the processor from it.
 *
 * The lag of a client is the part of its backlog that has grown while it was reading.  What came
 * during a pause is excused, so the ring is slowed neither for the pause nor while the client
 * catches up.
 */
#include "config.h"

#include "exec/ipc/internal.h"

/* A client pauses if it reads nothing while so much comes.  Under full load, half of it can come
 * while a client only waits for a processor. */
#define PAUSE_BYTES	16777216u

void
ipc_lag_excuse(struct ipc_conn *conn)
{
	conn->lag.excused_bytes = conn->backlog_bytes;
}

bool
ipc_lag_count(struct ipc_conn *conn, size_t bytes)
{
	const uint32_t tail = __atomic_load_n(&conn->page->to_client.tail, __ATOMIC_RELAXED);
	struct ipc_lag *lag = &conn->lag;

	lag->still_bytes = tail == lag->tail ? lag->still_bytes + bytes : 0;
	lag->tail = tail;
	if (lag->still_bytes >= PAUSE_BYTES || lag->excused_bytes > conn->backlog_bytes)
		ipc_lag_excuse(conn);
	return lag->still_bytes == 0;
}

size_t
ipc_lag_bytes(const struct ipc_conn *conn)
{
	if (conn->lag.given_up || conn->backlog_bytes < conn->lag.excused_bytes)
		return 0;
	return conn->backlog_bytes - conn->lag.excused_bytes;
}

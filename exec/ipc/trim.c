/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A page of a ring has memory from its first use on, so one large message to many members would
 * cost 4 MiB for each of them for good.  Therefore connections with traffic are looked at about
 * once a second.  A ring keeps as much memory as it has carried since the last look, and gives back
 * the rest when that is most of it.  So a stream never loses its pages.
 *
 * A ring is trimmed only while it is empty and its producer does not write.  The daemon writes the
 * events itself.  For the ring to the daemon it takes the client's lock (link.h).
 */
#include "config.h"
#include <errno.h>
#include <sys/mman.h>
#include <unistd.h>

#include "exec/ipc/internal.h"

#define SPARE_FACTOR	4u	/* a ring may have so many times the memory that it needs */
#define LOOK_BYTES	16384u	/* a look counts as freeing so much */

/* Counts the traffic since the last look.  Returns the bytes that the ring keeps, or 0: all. */
static uint32_t
wear_look(struct ipc_wear *wear, const struct ipc_ring *ring)
{
	const uint32_t page = (uint32_t) sysconf(_SC_PAGESIZE), moved = ring->at - wear->at;
	const uint32_t used = moved < ring->size ? moved : ring->size;
	const uint32_t keep = used / page * page + page;

	wear->at = ring->at;
	wear->bytes = used < ring->size - wear->bytes ? wear->bytes + used : ring->size;
	return wear->bytes > SPARE_FACTOR * keep ? keep : 0;
}

/* Gives back all but the first `keep` bytes.  Returns how many that may have been.  The kernel
 * refuses the advice for locked memory.  The whole mapping is unlocked, so that it is not split. */
static size_t
ring_trim(const struct ipc_conn *conn, const struct ipc_ring *ring, struct ipc_wear *wear,
    uint32_t keep)
{
	const size_t bytes = wear->bytes - keep;

	if (madvise(ring->data + keep, ring->size - keep, MADV_REMOVE) < 0 && errno == EINVAL
	    && munlock(conn->page, conn->map_bytes) == 0) {
		(void) madvise(ring->data + keep, ring->size - keep, MADV_REMOVE);
		(void) mlock2(conn->page, conn->map_bytes, MLOCK_ONFAULT);
	}
	wear->bytes = keep;
	return bytes;
}

static size_t
events_trim(struct ipc_conn *conn)
{
	const uint32_t keep = wear_look(&conn->to_client_wear, &conn->to_client);

	if (keep == 0 || ipc_ring_used(&conn->to_client) != 0)
		return 0;
	ipc_ring_rebase(&conn->to_client);
	return ring_trim(conn, &conn->to_client, &conn->to_client_wear, keep);
}

static size_t
records_trim(struct ipc_conn *conn)
{
	const uint32_t keep = wear_look(&conn->to_daemon_wear, &conn->to_daemon);
	uint32_t *lock = &conn->page->send_lock;
	size_t bytes = 0;

	if (keep == 0)
		return 0;
	if (!ipc_wish_change(lock, IPC_LOCK_FREE, IPC_LOCK_TAKEN))
		return 0;
	if (ipc_ring_empty(&conn->to_daemon))
		bytes = ring_trim(conn, &conn->to_daemon, &conn->to_daemon_wear, keep);
	__atomic_store_n(lock, IPC_LOCK_FREE, __ATOMIC_RELEASE);
	return bytes;
}

/* Whether the ring would give something back if it stayed idle. */
static bool
is_worn(const struct ipc_wear *wear)
{
	return wear->bytes > SPARE_FACTOR * (uint32_t) sysconf(_SC_PAGESIZE);
}

void
ipc_trim_work(struct ipc_server *server)
{
	struct ipc_conn *conn;

	for (size_t bytes = 0; server->worn_due > 0 && bytes < IPC_SWEEP_BYTES;) {
		conn = TAILQ_FIRST(&server->worn);
		if (conn == nullptr) {
			server->worn_due = 0;
			break;
		}
		server->worn_due--;
		bytes += LOOK_BYTES + events_trim(conn) + records_trim(conn);
		ipc_worn_set(conn,
		    is_worn(&conn->to_client_wear) || is_worn(&conn->to_daemon_wear));
	}
	if (server->worn_due > 0)
		ipc_work(server);
}

void
ipc_server_trim(struct ipc_server *server)
{
	server->worn_due = server->worn_count;
	if (server->worn_due > 0)
		ipc_work(server);
}

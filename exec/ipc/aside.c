/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The daemon has real-time priority, and must leave a processor to its clients.
 *
 * When a client makes one call after the other, it and the daemon should run on two processors.  On
 * one, each call takes two context switches, and waiting without sleeping is in vain.  The kernel
 * does not separate them while the other processors are busy, too.  So the daemon moves to another
 * processor.  With its real-time priority it does not have to wait there.
 *
 * A busy daemon can keep a client from running for a tenth of a second, until the kernel moves the
 * client.  So the daemon sleeps for a moment when events stream and any client does not read its
 * own, however few.  It does that only a few times, because the client may have other reasons.
 */
#include "config.h"
#include <sched.h>

#include <corosync/util/clock.h>
#include "exec/ipc/internal.h"

#define CALLS_NEAR_MAX	32u		/* calls in a row that came from the daemon's processor */
#define LOOK_BYTES	65536u		/* of events, between two looks at the clients */
#define LOOK_CLIENTS	4u
#define STILL_NS	(2 * MS_NS)	/* before each sleep */
#define SLEEPS_MAX	16u
#define SLEEP_STEPS	5u		/* of ipc_server_is_filling() */

/* Moves this thread to another processor.  The kernel chooses one of those that it may use. */
static void
step_aside(uint32_t processor)
{
	cpu_set_t allowed, others;

	if (sched_getaffinity(0, sizeof allowed, &allowed) < 0)
		return;		/* the machine has more processors than the set can hold */
	others = allowed;
	CPU_CLR(processor, &others);
	if (CPU_COUNT(&others) == 0 || sched_setaffinity(0, sizeof others, &others) < 0)
		return;
	(void) sched_setaffinity(0, sizeof allowed, &allowed);
}

void
ipc_aside_check(struct ipc_server *server, uint32_t client_processor)
{
	if (client_processor == 0 || client_processor != (uint32_t) sched_getcpu() + 1u) {
		server->calls_near = 0;
		return;
	}
	if (++server->calls_near < CALLS_NEAR_MAX)
		return;
	server->calls_near = 0;
	step_aside(client_processor - 1u);
}

void
ipc_aside_forget(struct ipc_conn *conn)
{
	if (conn->aside.listed)
		TAILQ_REMOVE(&conn->server->unread, conn, aside.link);
	conn->aside.listed = false;
}

static void
enlist(struct ipc_conn *conn)
{
	TAILQ_INSERT_TAIL(&conn->server->unread, conn, aside.link);
	conn->aside.listed = true;
}

/* Returns whether the client must be looked at again. */
static bool
look(struct ipc_conn *conn, uint64_t now_ns)
{
	struct ipc_aside *aside = &conn->aside;
	const uint32_t tail = __atomic_load_n(&conn->page->to_client.tail, __ATOMIC_RELAXED);

	if (tail != aside->tail || aside->since_ns == 0) {
		aside->sleeps -= tail != aside->tail && aside->sleeps > 0;
		aside->tail = tail;
		aside->since_ns = now_ns;
	} else if (now_ns - aside->since_ns >= STILL_NS) {
		aside->since_ns = now_ns;
		aside->sleeps++;
		/* One sleep serves all clients. */
		if (limiter_due(&conn->server->aside_limiter, now_ns, STILL_NS))
			conn->server->aside_steps = SLEEP_STEPS;
	}
	return tail != conn->to_client.at && aside->sleeps < SLEEPS_MAX;
}

void
ipc_aside_count(struct ipc_conn *conn, size_t bytes)
{
	struct ipc_server *server = conn->server;
	uint64_t now_ns;

	if (!conn->aside.listed) {
		conn->aside.since_ns = 0;
		enlist(conn);
	}
	server->unseen_bytes += IPC_RING_HEAD_BYTES + bytes;
	if (server->unseen_bytes < LOOK_BYTES)
		return;
	server->unseen_bytes = 0;
	now_ns = clock_now_ns();
	for (size_t i = 0; i < LOOK_CLIENTS && (conn = TAILQ_FIRST(&server->unread)) != nullptr;
	    i++) {
		ipc_aside_forget(conn);
		if (conn->state == IPC_CONN_OPEN && look(conn, now_ns))
			enlist(conn);
	}
}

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
 * client.  So the daemon sleeps for a moment when events stream to a client that does not read.
 * It does that only a few times, because the client may have reasons of its own.
 */
#include "config.h"
#include <sched.h>

#include <corosync/util/clock.h>
#include "exec/ipc/internal.h"

#define CALLS_NEAR_MAX	32u		/* calls in a row that came from the daemon's processor */
#define LOOK_BYTES	65536u		/* of events, between two looks at the client */
#define STILL_NS	(4 * MS_NS)	/* before each sleep */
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
ipc_aside_count(struct ipc_conn *conn, size_t bytes)
{
	struct ipc_aside *aside = &conn->aside;
	uint64_t now_ns;
	uint32_t tail;

	aside->bytes += IPC_RING_HEAD_BYTES + bytes;
	if (aside->bytes < LOOK_BYTES)
		return;
	aside->bytes = 0;
	now_ns = clock_now_ns();
	tail = __atomic_load_n(&conn->page->to_client.tail, __ATOMIC_RELAXED);
	if (tail != aside->tail) {
		*aside = (struct ipc_aside) { .tail = tail, .since_ns = now_ns };
	} else if (now_ns - aside->since_ns >= STILL_NS && aside->sleeps < SLEEPS_MAX) {
		aside->since_ns = now_ns;
		aside->sleeps++;
		/* One sleep serves all clients. */
		if (limiter_due(&conn->server->aside_limiter, now_ns, STILL_NS))
			conn->server->aside_steps = SLEEP_STEPS;
	}
}

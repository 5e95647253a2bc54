/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shared by the files that replace the kernel between a process and its daemon.  ipc.c is the
 * daemon's main loop, wire.c the connection, and link.c the process's end.  watch.c observes what
 * C12 checks.
 */
#ifndef SIM_CPG_WIRE_H
#define SIM_CPG_WIRE_H
#include "exec/ipc/internal.h"
#include "test/sim/cpg/cpg.h"

#define WATCH_SPANS	8u	/* parts of the grace time in which reading is counted */

struct watch {			/* how a process reads; all times are without the daemon's delays */
	uint64_t span;			/* number of the current part of the grace time */
	uint64_t read_bytes[WATCH_SPANS];
	bool waits;	/* at the last look, events waited for it and the ring was slowed */
	uint64_t waits_ns;		/* since when that has been so */
	uint64_t still_ns;		/* since when it has also read nothing */
	uint32_t tail;
};

struct wire {			/* one connection */
	struct ipc_conn conn;		/* the daemon's end; `server` is NULL when it was closed */
	struct client *client;		/* the process's end; NULL when it was closed */
	uint8_t *memory;		/* memory that both ends share */
	int welcome;			/* the daemon's answer to the connection; 1: none yet */
	bool hung_up;			/* one side has closed the socket */
	bool heard;			/* the daemon's end of the socket is open */
	bool orphan;			/* it was closed because the daemon ended */
	bool bell;			/* the socket contains a byte that wakes the daemon */
	uint32_t call;	/* sequence number of the reply that the process waits for; 0: none */
	struct ipc_ring seen;	/* how far the simulation has looked into the ring to the client */
	uint32_t woken;			/* the same when the process was last woken */
	struct tag *tag;	/* tags of the events in the ring and in the backlog, in order */
	size_t tag_first, tag_next, tag_room;
	struct watch watch;
};

struct service {		/* the server of one engine in a daemon */
	struct ipc_server ipc;
	struct service *next;
	struct cpg_node *node;
	/* the engine's handler; service_congested() calls it */
	void (*congested)(void *host, bool on);
	bool due;			/* a turn of the main loop is scheduled */
	uint64_t events_seen;
	/* watch.c */
	bool slowed;			/* the engine was told to slow the ring */
	uint64_t slowed_ns;		/* when `slowed` changed last */
	uint64_t relieved_ns;	/* when the ring was last slowed for a good reason, or not slowed */
	bool checks;			/* slow.c is checking which processes read too little */
	uint64_t check_ns;		/* when a check was due that is not done yet; 0: none */
	uint64_t late_ns;		/* sum of the delays of all checks */
};

static inline struct wire *
wire_of(struct ipc_conn *conn)
{
	return (struct wire *) (void *) conn;
}

static inline struct service *
service_of(const struct ipc_server *server)
{
	return (struct service *) (uintptr_t) server;
}

/* ipc.c */
void service_soon(struct service *service);	/* schedules a turn of its daemon's main loop */
/* Returns the time at which the service's timer is due; 0: there is none. */
uint64_t service_timer_ns(const struct service *service);

/* wire.c */
/* Connects a process.  Returns NULL if there is no such service.  The wire exists until both ends
 * are closed. */
struct wire *wire_new(struct cpg_node *node, const char *name, struct client *client);
void wire_put(struct wire *wire);		/* frees it if both ends are closed */
void wire_rings(const struct wire *wire, struct ipc_ring *ret_to_daemon,
    struct ipc_ring *ret_to_client);
struct ipc_page *wire_page(const struct wire *wire);
/* For the process's end: */
void wire_ring(struct wire *wire);
void wire_hang_up(struct wire *wire);
void wire_close(struct wire *wire);
struct tag wire_tag(struct wire *wire);		/* of the event that it takes now */
/* Call it after the daemon's code has run.  It wakes the process if something came. */
void wire_settle(struct wire *wire);

/* watch.c */
/* The process has freed so many bytes of the ring. */
void watch_read(struct wire *wire, uint32_t bytes);
void watch_checked(struct service *service);	/* slow.c has checked which processes read */
/* Call it before a process is cut off.  `slow`: because it reads too slowly. */
void watch_cut(struct wire *wire, bool slow);
void watch_slowed(struct service *service, bool on);
#endif

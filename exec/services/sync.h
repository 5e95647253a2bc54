/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The synchronisation barrier.  After each change of the ring the engines of all members exchange
 * their states, and all become active at the same place of the order.  This part is pure: its
 * inputs are events, and sync_next() returns what the caller must do.  It sends nothing and calls
 * no engine.
 *
 *     IDLE --regular--> INIT --all begun--> PROCESS --all sent--> BARRIER --accepted--> WAIT
 *       ^                 |                    |                     |                    |
 *       |                 +------ transitional: every engine that has begun is aborted ---+
 *     ACTIVE <--- the barrier of every member was delivered, every engine is activated ---+
 *
 * Invariants, asserted after each input:
 *   S1  An engine that was initialised for a ring is activated or aborted for it, never both.
 *   S2  No engine is activated before every member's barrier of exactly this ring id.
 *   S3  A node sends its barrier at most once in each ring, after its engines have sent everything.
 *
 * A barrier contains the full ring id, so a late one of another ring is ignored.  It also contains
 * the versions of the engines, so the log can name nodes with other versions.
 */
#ifndef CORE_SYNC_H
#define CORE_SYNC_H
#include <stddef.h>
#include <stdint.h>

#include "exec/totem/totem.h"

#define SYNC_ENGINES_MAX	32u
#define SYNC_BARRIER_BYTES_MAX	(4u + 20u + 2u + SYNC_ENGINES_MAX * 4u)

struct sync_engine {
	uint16_t service_id;
	uint16_t version;
};

enum sync_state {
	SYNC_IDLE,		/* no ring yet, or between two */
	SYNC_INIT,
	SYNC_PROCESS,
	SYNC_BARRIER,
	SYNC_WAIT,
	SYNC_ACTIVATE,		/* engines are being activated */
	SYNC_ACTIVE,
};

enum sync_do {
	SYNC_DO_NOTHING,	/* wait for the next input */
	SYNC_DO_INIT,		/* call sync_init of that engine */
	SYNC_DO_PROCESS,	/* call sync_process of it; then sync_processed() */
	SYNC_DO_SEND,		/* send sync_barrier()'s bytes; then sync_sent() */
	SYNC_DO_ACTIVATE,	/* call sync_activate of it */
	SYNC_DO_ABORT,		/* call sync_abort of it */
	SYNC_DO_OPEN,		/* all engines are active: send application messages again */
};

/* What is odd about a delivered barrier. */
enum sync_note {
	SYNC_NOTE_NONE,
	SYNC_NOTE_OTHER_RING,	/* from an earlier ring: ignored */
	SYNC_NOTE_STRANGER,	/* its sender is not in this ring: ignored */
	SYNC_NOTE_DUPLICATE,	/* ignored */
	SYNC_NOTE_MALFORMED,	/* ignored */
	SYNC_NOTE_VERSION,	/* the sender has other engines or versions; accepted */
};

struct sync_peer {		/* the engines of a member, as its barrier named them */
	struct sync_engine engines[SYNC_ENGINES_MAX];
	size_t count;
};

struct sync {
	enum sync_state state;
	struct totem_ring_id ring;
	uint32_t members[TOTEM_NODES_MAX];
	bool seen[TOTEM_NODES_MAX];	/* its barrier was delivered */
	size_t member_count, seen_count;
	struct sync_peer peers[TOTEM_NODES_MAX];	/* of the members that were seen */
	struct sync_engine engines[SYNC_ENGINES_MAX];
	bool done[SYNC_ENGINES_MAX];	/* its sync_process() is finished */
	size_t engine_count;
	size_t begun_count;		/* so many engines have begun to synchronise */
	size_t at;			/* the next engine in this state */
	size_t abort_left;		/* so many engines must still be aborted */
	bool blocked;			/* the queue was full: wait for sync_retry() */
	uint64_t round_count, abort_count, ignored_count;
};

/* Engines in the order in which they are called; at most SYNC_ENGINES_MAX. */
void sync_init(struct sync *sync, const struct sync_engine *engines, size_t count);

/* Use other engines from the next ring on.  Only in SYNC_ACTIVE. */
void sync_engines_set(struct sync *sync, const struct sync_engine *engines, size_t count);

/* The old ring has ended. */
void sync_transitional(struct sync *sync);
/* A new ring has begun.  Call this after sync_transitional() and the aborts that follow it. */
void sync_regular(struct sync *sync, const struct totem_ring_id *ring,
    const struct totem_member *members, size_t count);
/* A barrier was delivered.  `*ret_service` (SYNC_NOTE_VERSION): the first engine that differs. */
enum sync_note sync_deliver(struct sync *sync, uint32_t node_id, const uint8_t *data, size_t len,
    uint16_t *ret_service);

/* Was the barrier of that member delivered? */
bool sync_has_seen(const struct sync *sync, uint32_t node_id);
/* The version of an engine on that member; 0: it has none, or its barrier was not delivered. */
uint16_t sync_version(const struct sync *sync, uint32_t node_id, uint16_t service_id);

/* Get the next action, and for INIT, PROCESS, ACTIVATE and ABORT the engine.  Call this until it
 * returns SYNC_DO_NOTHING. */
enum sync_do sync_next(struct sync *sync, size_t *ret_engine);
/* The engine's sync_process() has returned `result`: 0 means finished, otherwise call it again. */
void sync_processed(struct sync *sync, size_t engine, int result);
/* The ring has accepted the barrier (0), or its queue is full. */
void sync_sent(struct sync *sync, int result);
/* The queue has room again. */
void sync_retry(struct sync *sync);

/* Encode this node's barrier for this ring.  Returns its length. */
size_t sync_barrier(const struct sync *sync, uint8_t data[SYNC_BARRIER_BYTES_MAX]);
#endif

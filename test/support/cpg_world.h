/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A simulated cluster for the cpg engine.  It has up to eight nodes, each with the production
 * engine and a mock of its host.  All messages have one order, and ring changes follow extended
 * virtual synchrony: nodes that move to a new ring together deliver the same messages in the same
 * configurations.  Everything else is random.
 *
 *   world_send()      gives one message of a node its place in the order of its ring
 *   world_deliver()   delivers the next message of the order at one node
 *   world_rings()     sets the new rings; crashed nodes are in none
 *   world_settle()    sends and delivers until nothing is left
 */
#ifndef TEST_SUPPORT_CPG_WORLD_H
#define TEST_SUPPORT_CPG_WORLD_H
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include <corosync/corotypes.h>
#include <corosync/cpg.h>
#include <corosync/ipc/cpg_wire.h>

#include "exec/base/prng.h"
#include "test/support/mock_host.h"

#define WORLD_NODES	8u
#define WORLD_EVENTS	512u

struct world;

struct world_event {
	uint32_t function;
	uint8_t *data;
	size_t len;
};

struct world_conn {		/* the connection of a client */
	struct cs_conn mock;
	struct world *world;
	uint32_t node;		/* index */
	bool answered;
	uint8_t reply[4096];
	size_t reply_len;
	struct world_event events[WORLD_EVENTS];
	size_t event_count;
	size_t event_bytes_max;	/* larger events are refused; 0: no limit */
};

struct world_message {
	enum { WORLD_SYNC, WORLD_BARRIER, WORLD_APP } kind;
	uint32_t node;		/* index of the sender */
	bool safe;
	uint8_t *data;
	size_t len;
};

struct world_queue {
	struct world_message *items;
	size_t head, count, size;
};

struct world_node {
	struct cs_host mock;	/* without an engine, the node has crashed */
	struct world *world;
	uint32_t index;
	uint64_t incarnation;
	uint32_t ring;		/* index of its ring; UINT32_MAX: none yet */
	uint32_t activated_ring;	/* the last ring in which it was active */
	size_t delivered;	/* number of messages delivered in this ring */
	bool syncing, sync_sent;
	bool moving;		/* it is between the TRANSITIONAL and the REGULAR configuration */
	uint32_t movers;	/* bits of the nodes that move together with it */
	size_t gap;		/* from here on it gets only the messages of those */
	uint32_t barriers;	/* bits of the nodes whose barriers were delivered */
	struct world_queue sync, app;
	size_t app_limit;	/* multicast() returns -EAGAIN when more messages wait */
	bool starved;		/* multicast() has returned -EAGAIN, so room() must be called */
};

enum world_moment { WORLD_MESSAGE, WORLD_TRANSITIONAL, WORLD_ACTIVATION };

struct world_ring {
	uint32_t members;	/* bits of nodes */
	struct world_queue order;
	/* End of the last SAFE message that a node delivered; all members have it. */
	size_t safe_end;
};

struct world {
	struct prng prng;
	uint32_t node_count;
	struct world_node nodes[WORLD_NODES];
	/* All rings until now; the index is the sequence number of the ring. */
	struct world_ring *rings;
	uint32_t ring_count, ring_size;
	bool try_again;			/* multicast() returns -EAGAIN at random */
	/* Called when a connection has received events or a reply.  May be NULL. */
	void (*on_events)(struct world *world, struct world_conn *conn, enum world_moment moment);
	enum world_moment moment;
	struct world_conn *conns[256];
	size_t conn_count;
	void *user;
};

struct world *world_new(uint32_t node_count, uint64_t seed);
struct world *world_free(struct world *world);
uint32_t world_pick(struct world *world, uint32_t below);
static inline uint32_t world_id(uint32_t index) { return index + 1; }

void world_crash(struct world *world, uint32_t node);
void world_restart(struct world *world, uint32_t node);
/* group[i] is the number of node i's new ring.  A node with a number of its own is alone.  Nodes
 * keep their ring if its members stay the same, unless `force` is set. */
void world_rings(struct world *world, const uint32_t *group, bool force);
bool world_send(struct world *world, uint32_t node);
bool world_deliver(struct world *world, uint32_t node);
void world_settle(struct world *world);

struct world_conn *world_open(struct world *world, uint32_t node, pid_t pid);
void world_close(struct world *world, struct world_conn *conn);
/* Returns the error of the reply, or 0 if there is no reply yet. */
cs_error_t world_call(struct world *world, struct world_conn *conn, uint32_t function,
    const void *data, size_t len);
int world_record(struct world *world, struct world_conn *conn, uint32_t function,
    const void *head, size_t head_len, const void *data, size_t len);
void world_events_drop(struct world_conn *conn);
struct cpg_wire_name world_name(const char *text);
#endif

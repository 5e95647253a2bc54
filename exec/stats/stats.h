/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Statistics as keys of the store, with the names of the 3.x generation ("stats.srp.mcast_tx") and
 * of the 1.x generation ("runtime.totem.pg.mrp.srp.mcast_tx").  They are computed when they are
 * read: the daemon only counts, as it does without readers.
 *
 *	stats.c			the ring, the network, pauses, and clearing
 *	stats_rows.c		tables of counters
 *	stats_latency.c		a histogram of the time from sending to delivery
 *	stats_clients.c		one entry for each connection
 *	stats_links.c		one entry for each link to each node
 *	stats_members.c		the nodes of the ring: stored keys, because they change rarely
 */
#ifndef CORE_STATS_H
#define CORE_STATS_H
#include <stdint.h>

#include <corosync/engine/engine.h>

#include "exec/net/links.h"
#include "exec/totem/totem.h"

struct ipc_conn;
struct ipc_server;
struct stats;

/* What the statistics read.  All of it stays the caller's. */
struct stats_sources {
	const struct config *config;
	struct kv *store;
	struct totem *totem;	/* NULL, like `net`, while the daemon waits for its address */
	struct links *links;
	const struct latency *latency;	/* NULL: not measured */
	const struct token_watch *tokens;	/* NULL: not measured */
	/* Both give -ENOENT behind the last one.  An engine without a server gives NULL. */
	int (*node)(const void *host, size_t index, uint32_t *ret_node_id);
	int (*server)(const void *host, size_t index, const struct ipc_server **ret_server);
	struct cs_link_info (*link)(const void *host, uint32_t node_id, uint32_t link);
	/* Why this node allows no bypass of that member, or NULL. */
	const char *(*refusal)(const void *host, uint32_t node_id);
	const void *host;
};

/* 0 or -errno. */
int stats_new(const struct stats_sources *sources, struct stats **ret_stats);
/* The daemon knows its address, so the sources are complete now. */
void stats_sources_set(struct stats *stats, const struct stats_sources *sources);
/* Accepts NULL; returns NULL. */
struct stats *stats_free(struct stats *stats);

/* A program connected to an engine.  Returns 0 or -ENOMEM. */
int stats_client_add(struct stats *stats, uint16_t service_id, struct ipc_conn *conn);
void stats_client_remove(struct stats *stats, struct ipc_conn *conn);
/* Its message only waits for the next turn, although the queue of the ring has room. */
void stats_client_turn_ended(struct ipc_conn *conn);
/* Updates the keys of the members after a regular configuration. */
void stats_members(struct stats *stats, const struct cs_configuration *configuration);
/* The same after a change of the node list, which has new addresses or lacks nodes that left. */
void stats_members_listed(struct stats *stats);
/* Counts the failures that a regular configuration shows.  Call it before stats_members(). */
void stats_departures(struct stats *stats, const struct totem_configuration *config);
/* Records a pause of the daemon. */
void stats_pause(struct stats *stats, uint64_t late_ns);
#endif

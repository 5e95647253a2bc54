/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shared by the files of the statistics.
 */
#ifndef CORE_STATS_INTERNAL_H
#define CORE_STATS_INTERNAL_H
#include "exec/ipc/ipc.h"
#include "exec/stats/latency.h"
#include "exec/stats/stats.h"
#include "exec/store/store.h"
#include "exec/store/store_map.h"

#define STATS_PAUSES_MAX	10u
#define STATS_RANGES_MAX	16u

/* One counter: the last part of its key, its type, and where its value is. */
struct stats_row {
	const char *name;
	uint32_t type;			/* enum cs_value_type */
	/* CS_VALUE_FLOAT: thousandths; CS_VALUE_STRING: the address of a constant text */
	uint64_t (*value)(const void *of, size_t at);
	size_t at;			/* often an offset */
};

/* Keys "PREFIX" + row, in the order of their names. */
struct stats_range {
	struct kv_owner owner;		/* of the store; its instance is this range */
	struct stats *stats;
	const char *prefix;
	const struct stats_row *rows;
	size_t count;
};

struct stats_pause {
	uint64_t timestamp_ms;		/* since 1970 */
	uint64_t late_us;
};

/* The counters of one link to one node.  All members are of the type uint64_t. */
struct stats_link_counts {
	struct net_traffic of[FRAME_USE_COUNT];
	uint64_t ups, downs;
};

struct stats_node {
	uint32_t node_id;		/* 0: a free place */
	uint32_t joins, leaves;		/* of the ring */
	struct stats_link_counts base[TOTEM_LINKS_MAX];	/* when they were last cleared */
};

/* The nodes and links that have keys. */
struct stats_places {
	uint32_t node_id[TOTEM_NODES_MAX];
	size_t node_count;
	uint32_t links;			/* one bit for each */
};

struct stats {
	struct stats_sources from;
	struct stats_range ranges[STATS_RANGES_MAX];
	size_t range_count;
	struct totem_stats totem_base;	/* the counters when they were last cleared */
	uint64_t totem_base_ns;		/* that time */
	uint64_t failures;		/* rings that a failed member has ended */
	uint64_t unplanned_exclusions, unplanned_rings;
	struct latency latency_base;
	struct net_stats net_base;
	uint64_t closed_base;
	struct stats_pause pauses[STATS_PAUSES_MAX];	/* the newest one first */
	size_t pause_count;
	struct cs_member members[TOTEM_NODES_MAX];	/* of the last ring */
	size_t member_count;
	/* More nodes are not counted.  That needs a node list whose nodes were replaced. */
	struct stats_node nodes[TOTEM_NODES_MAX];
	struct stats_places announced;	/* as trackers know them */
	struct map clients[2];		/* by the names of each generation */
	uint64_t client_last;
	struct stats_client_range {
		struct kv_owner owner;
		struct stats *stats;
		unsigned int generation;
	} client_ranges[2];
	struct kv_owner link_owner;
	uint64_t gather_base;		/* gatherings until the last ring was formed */
	/* The last value that a provider returned. */
	char key[CS_STORE_KEY_MAX + 1];
	char text[32];
	union {
		uint64_t integer;	/* of any size */
		float real;
	} number;
};

/* stats_rows.c: the rows are in ascending order of their names. */
const struct stats_row *stats_row_find(const struct stats_row *rows, size_t count,
    const char *name);
/* Returns the first row after `after`, or NULL. */
const struct stats_row *stats_row_after(const struct stats_row *rows, size_t count,
    const char *after);
/* The value of a row that is a uint64_t at this offset. */
uint64_t stats_counter_at(const void *counters, size_t at);
/* Returns the value of a row.  It is stored in `stats` until the next call. */
struct cs_value stats_row_value(struct stats *stats, const struct stats_row *row, const void *of);

/* stats.c: adds keys for all rows. */
int stats_provide(struct stats *stats, const char *prefix, const struct stats_row *rows,
    size_t count);

/* stats_latency.c */
int stats_latency_provide(struct stats *stats);
void stats_latency_clear(struct stats *stats);

/* stats_links.c */
int stats_links_provide(struct stats *stats);
void stats_links_clear(struct stats *stats);
/* Tells trackers of the keys that have come or gone since the last call. */
void stats_links_announce(struct stats *stats);
/* The node has joined the ring of this one, or left it. */
void stats_link_changed(struct stats *stats, uint32_t node_id, bool up);

/* stats_clients.c */
int stats_clients_provide(struct stats *stats);
void stats_clients_clear(struct stats *stats);
void stats_clients_free(struct stats *stats);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-top: what the ring, its links, groups and clients do now.
 *
 *	top.c		options, and output that is printed once
 *	top_read.c	asks the daemon; the result is a struct view
 *	top_counts.c	the table of counters
 *	top_text.c	names of users as text
 *	top_trouble.c	which nodes and links a small page must show
 *	top_page.c	a view as lines, for the terminal and for --once
 *	top_screen.c	the terminal (ncurses)
 *	top_json.c	a view as JSON
 *	top_metrics.c	a view as metrics of Prometheus
 */
#ifndef TOOLS_TOP_H
#define TOOLS_TOP_H
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <corosync/cfg.h>
#include <corosync/cmap.h>
#include <corosync/cpg.h>
#include <corosync/quorum.h>
#include <corosync/votequorum.h>

#include "tools/common/health.h"
#include "tools/common/witness_keys.h"

#define PROGRAM			"corosync-top"
#define VIEW_NODES_MAX		HEALTH_NODES_MAX
#define VIEW_LINKS_MAX		(128u * CFG_MAX_LINKS)
#define LATENCY_BUCKETS		25u	/* bucket N: less than 2^N us */
#define NAME_BYTES		64u

/* Counters and present values, in the order of the table in top_counts.c. */
enum count {
	COUNT_SENT, COUNT_DELIVERED,
	COUNT_FRAMES_SENT, COUNT_FRAMES_RECEIVED,
	COUNT_REPEATED_OWN, COUNT_REPEATED_OTHERS, COUNT_REPEATED_RECOVERY,
	COUNT_LACKED, COUNT_IGNORED,
	COUNT_TOKENS_SENT, COUNT_TOKENS_RECEIVED,
	COUNT_TOKENS_TIMEOUT, COUNT_TOKENS_ANSWER, COUNT_TOKENS_LOST,
	COUNT_RINGS, COUNT_UNPLANNED_RINGS, COUNT_EXCLUSIONS, COUNT_GATHERINGS, COUNT_VOTES,
	COUNT_LIMIT_NOT, COUNT_LIMIT_RING, COUNT_LIMIT_OWN, COUNT_LIMIT_VISIT, COUNT_LIMIT_NODE,
	COUNT_LIMIT_CLIENTS,
	COUNT_BYTES_SENT, COUNT_BYTES_RECEIVED,
	COUNT_NO_ROOM_RECEIVED, COUNT_NO_ROOM_SENT, COUNT_SEND_ERRORS,
	/* present values */
	COUNT_ROTATION, COUNT_TOKEN_AGE, COUNT_ATTEMPTS, COUNT_WINDOW, COUNT_QUEUED,
	COUNT_QUEUE_ROOM, COUNT_BACKLOG,
	COUNT_COUNT
};

struct count_info {
	const char *key;		/* in the map of statistics */
	const char *metric;		/* its name without "corosync_" */
	const char *label;		/* and its label, or NULL */
	unsigned int per_second;	/* units of the key in a second; 0: it is no time */
	const char *help;		/* of the metric; NULL: the same one as above */
};
extern const struct count_info count_info[COUNT_COUNT];

struct group_member {
	struct cpg_name group;
	uint32_t node_id, pid;
};

struct client {
	uint64_t connection;		/* its number in this life of the daemon */
	uint32_t pid, service;
	char name[NAME_BYTES];
	uint64_t requests, events, unread_bytes, refusals;
	uint32_t refused;		/* the daemon accepts nothing from it now */
};

struct service {
	uint32_t id;
	char name[NAME_BYTES];
};

struct view {
	uint64_t time_ns;		/* monotonic */
	char cluster[256];
	uint32_t own_id;
	bool has_quorum, quorate;	/* has_quorum: the engine answers */
	bool has_provider;		/* without one, each part of the cluster has quorum */
	uint64_t newer_version;		/* the config_version that this node has missed, or 0 */
	bool has_device, device_votes;	/* a quorum device; it votes for this node */
	struct quorum_ring_id ring;
	corosync_cfg_node_t node[VIEW_NODES_MAX];
	size_t node_count;
	corosync_cfg_link_t link[VIEW_LINKS_MAX];	/* to the other nodes, by node and number */
	size_t link_count;
	uint64_t silence_us[VIEW_NODES_MAX];	/* the longest of each node; 0: not known */
	uint64_t silence_limit_ms;
	struct health health;
	struct witness_keys witness;
	bool known[COUNT_COUNT];	/* the key could be read */
	uint64_t count[COUNT_COUNT];
	char limit[NAME_BYTES];		/* what limits the window now */
	bool has_latency;
	uint64_t latency[LATENCY_BUCKETS], latency_longer, latency_samples, latency_sum_us;
	struct service service[32];
	size_t service_count;
	struct group_member *member;	/* by group, node and pid */
	size_t member_count;
	struct client *client;		/* by connection */
	size_t client_count;
};

/* top_read.c */
struct source {			/* the connections to the daemon */
	cmap_handle_t keys, stats;
	corosync_cfg_handle_t cfg;
	cpg_handle_t cpg;
	quorum_handle_t quorum;		/* 0: there is no such engine */
	votequorum_handle_t votes;	/* 0: there is no such engine */
	uint32_t quorum_type;
	bool quorate;
	struct quorum_ring_id ring;
};

/* CS_ERR_LIBRARY: no daemon answers.  Connects first if `source` is all zeros.  After an error the
 * source is closed, and the next call connects again. */
cs_error_t view_read(struct source *source, struct view **ret_view);
void source_close(struct source *source);
struct view *view_free(struct view *view);	/* Accepts NULL; returns NULL. */
/* Returns its name, or its number. */
const char *view_service(const struct view *view, uint32_t id, char text[NAME_BYTES]);
/* Returns how many members the group of the member `first` has.  They follow each other. */
size_t view_group(const struct view *view, size_t first);
const corosync_cfg_node_t *view_node(const struct view *view, uint32_t node_id);
int client_order(const void *a, const void *b);		/* of the clients in a view */

/* top_text.c: writes users' text with the letters of UTF-8 that the terminal shows.  A backslash is
 * doubled, and all other bytes become \xNN, so different names stay different. */
void text_plain(const void *text, size_t len, char *to, size_t size);
/* Columns of a text that text_plain() wrote.  `*ret_bytes`: how many bytes fit into `most`. */
int text_columns(const char *text, int most, size_t *ret_bytes);

/* top_trouble.c */
bool link_is_bad(const struct view *view, const corosync_cfg_link_t *link);
size_t links_bad_count(const struct view *view);
/* With one link that works, the table of nodes says everything, and this is 0. */
size_t links_shown_count(const struct view *view);
/* Sorts the indexes of the nodes: first those outside the ring, then degraded ones. */
void nodes_rank(const struct view *view, size_t ret_order[VIEW_NODES_MAX]);
size_t nodes_absent_count(const struct view *view);

/* top_page.c */
enum style { STYLE_PLAIN, STYLE_TITLE, STYLE_HEAD, STYLE_GOOD, STYLE_BAD };

struct page {
	int columns;	/* 0: not known */
	int rows;	/* 0: no limit, and lines are not cut */
	/* Prints a line. */
	void (*line)(void *host, enum style style, const char *text);
	void *host;
};

/* With `before`, counters are shown for each second since then. */
void page_write(const struct page *page, const struct view *view, const struct view *before);

/* top_json.c, top_metrics.c.  Without a view: no daemon answers. */
void view_json_print(const struct view *view);
void metrics_write(FILE *to, const struct view *view);
/* Replaces the file at once.  0 or -errno. */
int metrics_file(const char *path, const struct view *view);

/* top_screen.c.  Returns an exit status. */
int screen_run(unsigned int interval_ms);
#endif

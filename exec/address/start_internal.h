/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shared by start.c, start_names.c and start_nodes.c.
 */
#ifndef CORE_START_INTERNAL_H
#define CORE_START_INTERNAL_H
#include "exec/address/start.h"

#define START_ASK_TICKS		20u	/* for what is missing: every two seconds */

/* The resolver's answers for one link, in the order of the nodes. */
struct start_names {
	struct resolve_answer answer[CONFIG_NODES_MAX];
	struct start_name {
		bool fixed;			/* numeric or missing, so nobody is asked */
		bool asked;			/* an answer is to come */
		bool is_stale;			/* a reload has come since the last question */
		bool answered;			/* there was one, perhaps an error */
		unsigned int fail_count;	/* unusable answers since the last usable one */
	} name[CONFIG_NODES_MAX];
};

struct start_link {
	/* Of config->nodes, and of a list that is about to replace it.  NULL: there never was such
	 * a link.  Link 0 always has them, because ids are made from its addresses. */
	struct start_names *now, *next;
	char home[IF_NAMESIZE];		/* the interface on which its address worked first */
	bool missing_said;
};

struct start {
	qb_loop_t *loop;
	struct config *config;
	const struct start_handlers *handlers;
	void *host;
	const char *state_dir;
	qb_loop_timer_handle timer;
	struct machine machine;
	struct start_link link[CONFIG_LINKS_MAX];
	struct plan plan, next_plan;
	uint64_t tick_count;
	unsigned int wait_count;	/* attempts that found something missing */
	uint64_t port_until;		/* tick when a port that is held is given up; 0: none is */
	bool begun, ended, ticking;
	bool presumed;			/* no address has confirmed yet which node this is */
};

/* start.c */
/* A name has got its answer, which may be another one than before. */
void start_answered(struct start *s, bool is_new);

/* start_names.c */
int start_names_ask(struct start *s);
/* A name on that link whose first answer has not come, or NULL. */
const char *start_name_awaited(const struct start *s, uint32_t link);
/* Logs the addresses of other nodes that cannot be used on a link that was found. */
void start_peers_say(struct start *s, uint32_t link);

/* start_nodes.c */
/* Makes room for the links of `config`.  0 or -ENOMEM. */
int start_room(struct start *s, const struct config *config);
/* Nothing is known yet of this text of the file. */
void start_name_init(struct start_names *names, size_t index, const char *text);
/* For plan_make(), with all links answered. */
struct plan_input start_input(const struct start *s, const struct plan_view *view);
/* Gives the nodes the ids of the plan, and sorts them and what is known of their names. */
void start_ids_take(struct start *s, struct config *config, struct plan *plan);
#endif

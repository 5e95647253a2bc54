/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shared by start.c and start_nodes.c.
 */
#ifndef CORE_START_INTERNAL_H
#define CORE_START_INTERNAL_H
#include "exec/address/start.h"

struct start {
	qb_loop_t *loop;
	struct config *config;
	const struct start_handlers *handlers;
	void *host;
	struct resolver *resolver;	/* made when there is a name to ask for */
	qb_loop_timer_handle timer;
	struct machine machine;
	struct resolve_answer answer[CONFIG_NODES_MAX];	/* of config->nodes */
	struct start_name {
		bool numeric;
		bool asked;			/* an answer is to come */
		bool answered;			/* there was one, perhaps an error */
		unsigned int fail_count;	/* unusable answers since the last usable one */
	} name[CONFIG_NODES_MAX];
	/* the same for a list that is about to replace this one */
	struct resolve_answer next_answer[CONFIG_NODES_MAX];
	struct start_name next_name[CONFIG_NODES_MAX];
	struct resolve_answer next_own;		/* for a new name of this node */
	uint64_t tick_count;
	unsigned int wait_count;	/* attempts that found something missing */
	uint64_t port_until;		/* tick when a port that is held is given up; 0: none is */
	bool begun, ended, ticking;
	struct local_found local;
};

/* start.c */
/* The addresses and the answer of one node, as they are used from now on. */
void start_peer_fill(const struct start *s, size_t index, struct net_peer *ret_peer);
/* Asks for the names that are due, and goes on doing so. */
void start_names_ask(struct start *s);
#endif

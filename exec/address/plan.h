/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The address plan: the ids of all nodes, and the addresses and ports of each link.  A start, a
 * reload, each new answer of the resolver and `corosync -t` get it from plan_make(), which is pure.
 *
 *   A1  A literal address is used as written.
 *   A2  Among the local addresses of a name, a primary one comes before a floating one.
 *   A3  This node also listens at the other addresses and ports at which a peer may look for it.
 *       These fallbacks include the choice of 0.4.0.
 *   A4  An entry with unchanged text keeps its address.  Any other gets what a start would choose.
 *   A5  A node that is alone revises an address that it chose while names did not resolve, and
 *       leaves a loopback address when the list gains another machine.
 *   A6  Derived ids are those of 0.4.0, and never change in a running daemon.
 */
#ifndef CORE_PLAN_H
#define CORE_PLAN_H
#include "exec/address/local.h"

struct plan_link {
	struct local_found local[NET_LOCALS_MAX];	/* the link's address, then its fallbacks */
	size_t count;			/* 0: the link cannot be used now */
	bool is_provisional;		/* A5 */
	char why[LOCAL_WHY_MAX];	/* it cannot be used, or what to correct; or "" */
};

struct plan {
	uint32_t ids[CONFIG_NODES_MAX];	/* in the order of the file's nodes */
	uint32_t node_id;
	size_t index;			/* of this node, or of the one that an error is about */
	bool is_removed;		/* the file lacks the running node, so no link is set */
	/* At a start: what has shown which node this is.  Without an address it is presumed. */
	struct local_found proof;
	struct plan_link link[CONFIG_LINKS_MAX];
};

struct plan_input {
	const struct config *config;
	const struct machine *machine;
	const struct resolve_answer *answers[CONFIG_LINKS_MAX];	/* as for local_find() */
	uint8_t answered;		/* the links whose names need not be waited for */
	/* Of a running daemon, whose file has all ids; NULL at a start. */
	const struct config *used_config;
	const struct plan *used;
	bool is_alone;			/* no other node is a member */
};

/* A file with its plan. */
struct plan_view {
	const struct config *config;
	const struct plan *plan;
	const struct resolve_answer *answers[CONFIG_LINKS_MAX];
};

/* 0; -EAGAIN: a start must wait; -EINVAL: the file cannot be used.  `why` says it in words.  With 0
 * it is "", or what the administrator should correct all the same. */
int plan_make(const struct plan_input *input, struct plan *ret_plan, char why[LOCAL_WHY_MAX]);
/* The paths to the node at `index`, the preferred one first.  `answers` are those of the link. */
size_t plan_paths(const struct config *config, const struct resolve_answer *answers,
    const struct plan_link *link, size_t index, struct net_path ret_paths[NET_PATHS_MAX]);
/* The links on which the node's text or port is another one in `next`; 0 if a file lacks it. */
uint8_t plan_moves(const struct config *now, const struct config *next, uint32_t node_id);
/* The index of the node that has this text on the link, or -ENOENT. */
int plan_entry_find(const struct config *config, uint32_t link, const char *text);

/* plan_link.c: a step of plan_make(), once the plan knows this node. */
void plan_link_make(const struct plan_input *input, struct plan *plan, uint32_t link);
#endif

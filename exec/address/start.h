/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Before the ring: find out which node we are and where the others are.  While the first is
 * unknown, the daemon waits, and says so every few seconds.
 * Peers whose names do not resolve yet do not hold us up; they are tried again for ever.  No
 * link is needed to begin.  The links follow when their addresses appear.
 */
#ifndef CORE_START_H
#define CORE_START_H
#include <stddef.h>
#include <qb/qbloop.h>

#include "exec/config/config.h"
#include "exec/address/plan.h"
#include "exec/net/net.h"

struct start;

/* The lookups that a helper thread has made for a reload. */
struct start_lookups {
	struct machine *machine;	/* NULL: it was not read */
	struct resolve_answer *answers;	/* for new names */
	size_t answer_count;
};

struct start_handlers {
	/* We know who we are: open the links that start_link() has.  0; -EADDRNOTAVAIL: not yet,
	 * try again soon; -EADDRINUSE: try again for some seconds; any other -errno ends the
	 * attempts. */
	int (*begin)(void *host, uint32_t node_id);
	/* After begin: the plan has other addresses or paths. */
	void (*found)(void *host);
	/* After begin: is no other node a member? */
	bool (*is_alone)(void *host);
	/* After begin: does a direction lack a direct path?  Then a name may have a new address. */
	bool (*unreached)(void *host, uint32_t link, uint32_t node_id);
	/* Something must be waited for; called once. */
	void (*waiting)(void *host, const char *why);
	/* It can never be: -EINVAL is the configuration's fault, else begin's answer.
	 * After begin, -ENOTUNIQ: this machine has turned out not to be that node. */
	void (*failed)(void *host, int error, const char *why);
};

/* `config` and `handlers` stay valid; before begin is called, the nodes of `config` get the ids
 * that are made from their addresses.  The handlers are called from the loop.  0 or -errno. */
int start_new(qb_loop_t *loop, struct config *config, const char *state_dir,
    const struct start_handlers *handlers, void *host, struct start **ret_start);
/* Accepts NULL; returns NULL. */
struct start *start_free(struct start *start);

/* From begin on. */
/* The address of this node on a link.  Its len is 0 while there is none. */
const struct net_address *start_link(const struct start *start, uint32_t link);
/* The same, or else the address that the node list promises. */
struct net_address start_link_expected(const struct start *start, uint32_t link);
/* It is valid until the main loop continues. */
struct plan_view start_view(const struct start *start);
/* All members know this node by that address.  If it is a fallback, it becomes that of the link. */
void start_link_prefer(struct start *start, uint32_t link, const struct net_address *local);
/* Does a link wait for its address, or depend on a name or an interface?  Then the caller tells
 * each change of this machine's addresses.  The main thread must not ask the kernel for them. */
bool start_needs_machine(const struct start *start);
void start_machine_set(struct start *start, const struct machine *machine);

/* start_nodes.c: the node list and the links change after begin. */
/* Makes the plan for `next`, and completes its ids.  0, -ENOMEM or -EINVAL; then `why` and the line
 * say what is wrong. */
int start_nodes_check(struct start *start, struct config *next,
    const struct start_lookups *lookups, unsigned int *ret_line, char why[LOCAL_WHY_MAX]);
/* The next three are for the file that was checked last.  This one: would a daemon that
 * starts with it be this node? */
bool start_nodes_identify(const struct start *start, const struct config *next);
struct plan_view start_view_next(const struct start *start, const struct config *next);
/* `config`, which start_new() got, changes to the nodes and links of `next`. */
void start_nodes_change(struct start *start, const struct config *next);
/* Looks all names up again after a reload. */
void start_names_follow(struct start *start);
#endif

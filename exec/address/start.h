/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Before the ring: find out which node we are and where the others are.  A name that does not
 * resolve yet, or an interface that is not up yet, is waited for, and said so every few seconds.
 * Peers whose names do not resolve yet do not hold us up; they are tried again for ever.
 */
#ifndef CORE_START_H
#define CORE_START_H
#include <stddef.h>
#include <qb/qbloop.h>

#include "exec/config/config.h"
#include "exec/address/local.h"
#include "exec/net/net.h"

struct start;

struct start_handlers {
	/* We know who we are: open the network.  0; -EADDRNOTAVAIL: not yet, try again soon;
	 * -EADDRINUSE: try again for some seconds; any other -errno ends the attempts.  Peers
	 * without an address have len 0. */
	int (*begin)(void *host, const struct local_found *local, const struct net_peer *peers,
	    size_t count);
	/* After begin: a peer's name resolved, perhaps to the address that it had. */
	void (*resolved)(void *host, const struct net_peer *peer);
	/* After begin: is this node in no ring with us?  Then its name may have a new address. */
	bool (*absent)(void *host, uint32_t node_id);
	/* Something must be waited for; called once. */
	void (*waiting)(void *host, const char *why);
	/* It can never be: -EINVAL is the configuration's fault, else begin's answer. */
	void (*failed)(void *host, int error, const char *why);
};

/* `config` and `handlers` stay valid; before begin is called, the nodes of `config` get the ids
 * that are made from their addresses.  The handlers are called from the loop.  0 or -errno. */
int start_new(qb_loop_t *loop, struct config *config, const struct start_handlers *handlers,
    void *host, struct start **ret_start);
/* Accepts NULL; returns NULL. */
struct start *start_free(struct start *start);

/* start_nodes.c: the node list changes after begin. */
/* Completes the ids of `next` from what is known of its names.  `own` is the answer for a new name
 * of this node.  0 or -EINVAL; then `why` and the line say what is wrong. */
int start_nodes_check(struct start *start, struct config *next, const struct resolve_answer *own,
    unsigned int *ret_line, char why[LOCAL_WHY_MAX]);
/* `config`, which start_new() got, changes to the nodes of `next`, and new names are asked for.
 * `peers` gets the other nodes, and `*ret_local` the address of this one.  Returns the number of
 * `peers`. */
size_t start_nodes_change(struct start *start, const struct config *next,
    struct net_peer peers[CONFIG_NODES_MAX], struct net_address *ret_local);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Interfaces are deleted and made again, and addresses move from one to another (to a bridge, say).
 * The kernel tells of it by rtnetlink.  This follows the daemon's own addresses: the log says when
 * one is gone and when it is back, and multicast moves to the interface that has it.
 */
#ifndef CORE_ADDRESS_WATCH_H
#define CORE_ADDRESS_WATCH_H
#include <qb/qbloop.h>

#include "exec/address/machine.h"
#include "exec/net/links.h"

struct address_watch;

struct address_watch_config {
	qb_loop_t *loop;
	struct links *links;		/* stays the caller's */
	struct net_address local[NET_LINKS_MAX];	/* len 0: the link is not followed */
	bool names_links;		/* in the log */
	/* Both are called at the beginning and after changes, and may free the watch. */
	void (*mtu)(void *host, uint32_t link, uint32_t mtu);	/* of the link's interface */
	void (*machine)(void *host, const struct machine *machine);	/* its addresses; or NULL */
	void *host;
};

/* 0 or -errno. */
int address_watch_new(const struct address_watch_config *config, struct address_watch **ret_watch);
/* Is any of the addresses on an interface that has a link? */
bool address_watch_has_carrier(const struct address_watch *watch);
/* Before the links are freed.  Accepts NULL; returns NULL. */
struct address_watch *address_watch_free(struct address_watch *watch);
#endif

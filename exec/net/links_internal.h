/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shared by links.c and standby.c.
 */
#ifndef NET_LINKS_INTERNAL_H
#define NET_LINKS_INTERNAL_H
#include "exec/net/net_internal.h"

#include "exec/net/links.h"

struct link {
	struct net *net;		/* NULL: not open */
	struct net_config config;	/* of `net` */
	uint8_t priority;
	struct peers peers;		/* All links have the same nodes, in the same slots. */
	struct net_address from[NET_PEERS_MAX];	/* by slot: the local end of the path */
};

struct links {
	uint8_t order[NET_LINKS_MAX];	/* the open links, the best one first */
	size_t open_count;
	uint8_t pending;		/* links that need a flush */
	uint8_t carrier;		/* the only link of the last new data, as a mask, or 0 */
	const struct net *iba;		/* the link with that transport, or NULL */
	struct net_stats closed, sum;
	uint64_t closed_overflows;
	struct link link[NET_LINKS_MAX];
	struct net_socket standby[NET_STANDBY_MAX];
};

/* links.c: finds the socket for each peer again, after sockets have opened or closed. */
void links_peers_renew(struct links *links);
/* standby.c.  NULL: none is bound to this address. */
const struct net_socket *standby_find(const struct links *links, const struct net_address *local);
#endif

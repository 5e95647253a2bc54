/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Which node of the list this daemon is, the address it binds to, and the addresses of the others.
 * Pure: what the machine is and what the names resolve to are arguments.  These are steps of
 * plan_make(), and their result is the one that nodes of 0.4.0 expect.
 *
 * The other nodes cannot reach a loopback address.  But the hosts file often gives one to the
 * machine's own name (Debian: 127.0.1.1), and the hosts file of a copied machine to another node's
 * name.  So loopback addresses count only when all nodes of the list are on this machine; else
 *
 *   1. the node that has another address of this machine is this one;
 *   2. if several have one, or none, it is the node that has this machine's host name.  When that
 *      name resolves to nothing but loopback addresses, the machine's address in the network of the
 *      other nodes is taken.
 *
 * local_self.h has the rules for a machine that cannot use any address of the list.
 *
 * Each link is looked at by itself, and the lowest one that has an address here says who we are.
 * All nodes must come to the same result.  So nothing depends on the order of a name's addresses
 * (local_address.h).
 */
#ifndef CORE_LOCAL_H
#define CORE_LOCAL_H
#include <stddef.h>

#include "exec/config/config.h"
#include "exec/address/machine.h"
#include "exec/address/resolve.h"
#include "exec/net/net.h"

#define LOCAL_WHY_MAX		640u

struct local_found {
	uint32_t node_id;
	size_t index;			/* in config->nodes; 0 without a node list */
	uint32_t link;			/* that the rest is about */
	struct net_address address;	/* to bind to, with port; len 0: none yet */
	unsigned int prefix_bits;	/* of its network */
	bool one_machine;		/* all nodes of the list are on this machine */
};

/* The families of addresses to ask for: ip_version, but for transport udp IPv4 comes first unless
 * the file says something else. */
enum config_ip_version local_ip_version(const struct config *config, uint32_t link);
/* Finds this node on the lowest possible one of `links`, a mask.  0; -EAGAIN: not yet (no address
 * of ours is up, a name is not resolved); -EINVAL: it can never be told.  `why` says it in words;
 * with 0 it is "", or what the administrator should correct all the same.  `answers[link][i]`
 * belongs to config->nodes[i]; those of link 0 are always needed. */
int local_find(const struct config *config, const struct machine *machine,
    const struct resolve_answer *const answers[CONFIG_LINKS_MAX], uint8_t links,
    struct local_found *ret_found, char why[LOCAL_WHY_MAX]);
/* Does the file give the node at that index an address on the link? */
bool local_has_link(const struct config *config, size_t index, uint32_t link);
/* This node is known: completes `*found`, which has its id, its index and a link that it has.
 * `answers` are those of that link.  0 or -EAGAIN, with `why` as above. */
int local_link_find(const struct config *config, const struct machine *machine,
    const struct resolve_answer *answers, struct local_found *found, char why[LOCAL_WHY_MAX]);
/* The id of a node whose configuration gives none: its lowest IPv4 address on link 0.  False: it
 * has none.  `found` (or NULL) knows our own address better than the resolver. */
bool local_node_id(const struct config *config, const struct resolve_answer *answers, size_t index,
    const struct local_found *found, uint32_t *ret_node_id);
/* The address of another node on the link of `found`, with port.  False: there is none that can be
 * reached from ours. */
bool local_peer(const struct config *config, const struct resolve_answer *answers,
    const struct local_found *found, size_t index, struct net_address *ret_address);

/* local_network.c */
/* Without a node list: completes `*found`, which has its link and its id, or else 0. */
int local_network_find(const struct config *config, const struct machine *machine,
    struct local_found *found, char why[LOCAL_WHY_MAX]);
/* The group that transport udp uses. */
void local_multicast(const struct config *config, uint32_t link, int family,
    struct net_address *ret_group);
#endif

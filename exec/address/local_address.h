/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A name may have several addresses, also in networks that not all nodes have.  Each node takes its
 * own address in the network that most of the others have, and sends to their addresses in that
 * network.  Where this leaves several, the lowest one counts.  So the nodes make the same choice,
 * whatever the order of the resolver's answers.
 */
#ifndef CORE_LOCAL_ADDRESS_H
#define CORE_LOCAL_ADDRESS_H
#include "exec/address/machine.h"
#include "exec/address/resolve.h"

enum local_reach { REACH_LOOPBACK, REACH_OTHERS };	/* who can send to an address */

/* Of one family.  Below 0: `a` is the lower one; a link-local address comes last. */
int local_address_compare(const struct net_address *a, const struct net_address *b);
/* Both are addresses of this machine that a network or interface stands for.  Is `a` the better one
 * to be known by?  Never for IPv4, where the first one counts. */
bool local_address_steadier(const struct machine_address *a, const struct machine_address *b);
/* How many nodes other than `index` have an address in that network? */
size_t local_address_peers(const struct resolve_answer *answers, size_t count, size_t index,
    const struct net_address *ours, unsigned int prefix_bits);
/* The functions return NULL if there is none.  This one: of that family and reach; of this machine,
 * if `machine` is given. */
const struct net_address *local_address_lowest(const struct resolve_answer *answer, int family,
    enum local_reach reach, const struct machine *machine);
/* The address of this machine, which is node `index` of `count`; no loopback address. */
const struct net_address *local_address_shared(const struct resolve_answer *answers, size_t count,
    size_t index, int family, const struct machine *machine);
/* The address of another node, for a node whose address is `ours`; no loopback address. */
const struct net_address *local_address_near(const struct resolve_answer *answer,
    const struct net_address *ours, unsigned int prefix_bits);
#endif

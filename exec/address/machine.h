/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What this machine is called and which addresses it has.  Only machine_read() asks the kernel; the
 * other functions are pure.
 */
#ifndef CORE_MACHINE_H
#define CORE_MACHINE_H
#include <net/if.h>
#include <stddef.h>

#include "exec/net/net.h"

#define MACHINE_ADDRESSES_MAX	2048u	/* each container has an interface with one or more */
#define MACHINE_NAME_MAX	65u

/* How long an address stays, from the steadiest to the most passing. */
enum machine_stay {
	MACHINE_PERMANENT,		/* IPv4: always this */
	MACHINE_LEASED,			/* a router or DHCP server renews it */
	MACHINE_PASSING,		/* temporary for privacy, or no longer preferred */
};

struct machine_address {
	struct net_address address;	/* port 0; of a link-local one, with its interface */
	unsigned int prefix_bits;
	bool loopback;
	bool running;			/* the interface has a link */
	bool tentative;			/* IPv6: the kernel has yet to look for a duplicate */
	bool duplicate;			/* it has found one */
	bool idle;			/* down, duplicate, or tentative without a link */
	enum machine_stay stay;
	char interface[IF_NAMESIZE];
};

struct machine {
	char host_name[MACHINE_NAME_MAX];
	bool misnamed;		/* see local_self.h; machine_read() leaves it alone */
	struct machine_address address[MACHINE_ADDRESSES_MAX];
	size_t count;
};

/* May wait for the kernel while somebody changes interfaces.  0, or -errno: then there is only the
 * host name. */
int machine_read(struct machine *machine);
/* Does this entry make `address` one of this machine's?  The port does not matter.  Linux takes the
 * whole IPv4 network of a loopback interface for its own.  An idle entry covers nothing. */
bool machine_address_covers(const struct machine_address *ours, const struct net_address *address);
/* Is it this very address, idle or not? */
bool machine_address_is(const struct machine_address *ours, const struct net_address *address);
/* The first entry that covers `address`, if possible one with a link; or NULL. */
const struct machine_address *machine_has(const struct machine *machine,
    const struct net_address *address);
/* Does it look like a service address, which a cluster manager has added to an interface? */
bool machine_is_floating(const struct machine *machine, const struct machine_address *ours);
/* The first `bits` bits and the family are the same. */
bool machine_same_network(const struct net_address *a, const struct net_address *b,
    unsigned int bits);
/* 127.0.0.0/8 or ::1: other machines cannot reach it. */
bool machine_is_loopback(const struct net_address *address);
/* 169.254.0.0/16 or fe80::/10: has a meaning on one network only. */
bool machine_is_link_local(const struct net_address *address);
/* fe80::/10: a socket needs the interface, too. */
bool machine_needs_scope(const struct net_address *address);
/* Is `name` (short or with its domain) what a machine called `host_name` is called?  Case does not
 * matter.  Names of different domains differ. */
bool machine_is_called(const char *host_name, const char *name);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <string.h>

#include "exec/address/local_address.h"

int
local_address_compare(const struct net_address *a, const struct net_address *b)
{
	bool a_link = machine_is_link_local(a), b_link = machine_is_link_local(b);

	if (a_link != b_link)
		return a_link ? 1 : -1;
	if (a->sa.any.sa_family == AF_INET)
		return memcmp(&a->sa.v4.sin_addr, &b->sa.v4.sin_addr, sizeof a->sa.v4.sin_addr);
	return memcmp(&a->sa.v6.sin6_addr, &b->sa.v6.sin6_addr, sizeof a->sa.v6.sin6_addr);
}

/* The kernel lists the newest IPv6 address of an interface first.  That may be a service address,
 * which moves to another machine. */
bool
local_address_steadier(const struct machine_address *a, const struct machine_address *b)
{
	if (a->address.sa.any.sa_family != AF_INET6 || b->address.sa.any.sa_family != AF_INET6
	    || strcmp(a->interface, b->interface) != 0)
		return false;
	if (a->stay != b->stay && !machine_is_link_local(&a->address)
	    && !machine_is_link_local(&b->address))
		return a->stay < b->stay;
	return local_address_compare(&a->address, &b->address) < 0;
}

const struct net_address *
local_address_lowest(const struct resolve_answer *answer, int family, enum local_reach reach,
    const struct machine *machine)
{
	const struct net_address *best = nullptr;

	for (size_t i = 0; i < answer->count; i++) {
		const struct net_address *a = &answer->address[i];

		if (a->sa.any.sa_family != family
		    || machine_is_loopback(a) != (reach == REACH_LOOPBACK)
		    || (machine != nullptr && machine_has(machine, a) == nullptr))
			continue;
		if (best == nullptr || local_address_compare(a, best) < 0)
			best = a;
	}
	return best;
}

size_t
local_address_peers(const struct resolve_answer *answers, size_t count, size_t index,
    const struct net_address *ours, unsigned int prefix_bits)
{
	size_t near = 0;

	for (size_t i = 0; i < count; i++) {
		bool found = false;

		for (size_t k = 0; i != index && k < answers[i].count; k++)
			found = found || machine_same_network(&answers[i].address[k], ours,
			    prefix_bits);
		near += found;
	}
	return near;
}

const struct net_address *
local_address_shared(const struct resolve_answer *answers, size_t count, size_t index, int family,
    const struct machine *machine)
{
	const struct net_address *best = nullptr;
	size_t best_near = 0;

	for (size_t i = 0; i < answers[index].count; i++) {
		const struct net_address *a = &answers[index].address[i];
		const struct machine_address *ours = machine_has(machine, a);
		size_t near;

		if (ours == nullptr || a->sa.any.sa_family != family || machine_is_loopback(a))
			continue;
		/* All machines have link-local addresses of one network, which says nothing. */
		near = machine_is_link_local(a) ? 0
		    : local_address_peers(answers, count, index, a, ours->prefix_bits);
		if (best != nullptr && (near < best_near
		    || (near == best_near && local_address_compare(a, best) > 0)))
			continue;
		best = a;
		best_near = near;
	}
	return best;
}

const struct net_address *
local_address_near(const struct resolve_answer *answer, const struct net_address *ours,
    unsigned int prefix_bits)
{
	const struct net_address *best = nullptr;

	for (size_t i = 0; i < answer->count; i++) {
		const struct net_address *a = &answer->address[i];

		if (!machine_is_loopback(a) && machine_same_network(a, ours, prefix_bits)
		    && (best == nullptr || local_address_compare(a, best) < 0))
			best = a;
	}
	return best != nullptr ? best
	    : local_address_lowest(answer, ours->sa.any.sa_family, REACH_OTHERS, nullptr);
}

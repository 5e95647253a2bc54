/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <arpa/inet.h>
#include <errno.h>
#include <ifaddrs.h>
#include <linux/if_addr.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "exec/base/assert.h"
#include "exec/address/machine.h"
#include "exec/address/resolve.h"

static const uint8_t *
address_bytes(const struct net_address *a, size_t *ret_len)
{
	if (a->sa.any.sa_family == AF_INET) {
		*ret_len = sizeof a->sa.v4.sin_addr;
		return (const uint8_t *) &a->sa.v4.sin_addr;
	}
	*ret_len = sizeof a->sa.v6.sin6_addr;
	return a->sa.v6.sin6_addr.s6_addr;
}

bool
machine_same_network(const struct net_address *a, const struct net_address *b, unsigned int bits)
{
	size_t len, other_len;
	const uint8_t *x, *y;

	if (a->len == 0 || b->len == 0 || a->sa.any.sa_family != b->sa.any.sa_family)
		return false;
	x = address_bytes(a, &len);
	y = address_bytes(b, &other_len);
	cs_assert(len == other_len && bits <= 8 * len);
	if (memcmp(x, y, bits / 8) != 0)
		return false;
	return bits % 8 == 0 || ((x[bits / 8] ^ y[bits / 8]) >> (8 - bits % 8)) == 0;
}

/* The same link-local address may be on several interfaces: then the named one counts. */
static bool
same_interface(const struct net_address *wanted, const struct net_address *ours)
{
	return wanted->sa.any.sa_family != AF_INET6 || wanted->sa.v6.sin6_scope_id == 0
	    || wanted->sa.v6.sin6_scope_id == ours->sa.v6.sin6_scope_id;
}

bool
machine_address_is(const struct machine_address *ours, const struct net_address *address)
{
	unsigned int all_bits = address->sa.any.sa_family == AF_INET ? 32 : 128;

	return machine_same_network(address, &ours->address, all_bits)
	    && same_interface(address, &ours->address);
}

bool
machine_address_covers(const struct machine_address *ours, const struct net_address *address)
{
	if (ours->idle)
		return false;
	if (ours->loopback && address->sa.any.sa_family == AF_INET)
		return machine_same_network(address, &ours->address, ours->prefix_bits);
	return machine_address_is(ours, address);
}

const struct machine_address *
machine_has(const struct machine *machine, const struct net_address *address)
{
	const struct machine_address *best = nullptr;

	for (size_t i = 0; i < machine->count; i++) {
		const struct machine_address *ours = &machine->address[i];

		if (machine_address_covers(ours, address)
		    && (best == nullptr || (ours->running && !best->running)))
			best = ours;
	}
	return best;
}

/* The kernel lists the IPv4 addresses of an interface from the oldest one, and the IPv6 addresses
 * from the newest one. */
bool
machine_is_floating(const struct machine *machine, const struct machine_address *ours)
{
	const int family = ours->address.sa.any.sa_family;
	const bool is_single = ours->prefix_bits == (family == AF_INET ? 32u : 128u);

	for (size_t i = 0; i < machine->count; i++) {
		const struct machine_address *other = &machine->address[i];
		const bool is_older = family == AF_INET ? other < ours : other > ours;
		const bool could_be_primary = other->address.sa.any.sa_family == family
		    && other->stay <= ours->stay && !machine_is_link_local(&other->address)
		    && !machine_is_loopback(&other->address);

		if (!is_older || !could_be_primary
		    || strcmp(other->interface, ours->interface) != 0)
			continue;
		if (is_single
		    || machine_same_network(&ours->address, &other->address, other->prefix_bits))
			return true;
	}
	return ours->stay == MACHINE_PASSING;
}

bool
machine_needs_scope(const struct net_address *address)
{
	return address->sa.any.sa_family == AF_INET6 && machine_is_link_local(address);
}

bool
machine_is_loopback(const struct net_address *address)
{
	if (address->sa.any.sa_family == AF_INET)
		return ntohl(address->sa.v4.sin_addr.s_addr) >> 24 == IN_LOOPBACKNET;
	return IN6_IS_ADDR_LOOPBACK(&address->sa.v6.sin6_addr);
}

bool
machine_is_link_local(const struct net_address *address)
{
	if (address->sa.any.sa_family == AF_INET)
		return ntohl(address->sa.v4.sin_addr.s_addr) >> 16 == 0xa9fe;
	return IN6_IS_ADDR_LINKLOCAL(&address->sa.v6.sin6_addr);
}

/* Without the dot that may end a complete name. */
static size_t
name_len(const char *name)
{
	size_t len = strlen(name);

	return len > 0 && name[len - 1] == '.' ? len - 1 : len;
}

bool
machine_is_called(const char *host_name, const char *name)
{
	size_t host_len = name_len(host_name), len = name_len(name);
	size_t shorter = host_len < len ? host_len : len;

	if (shorter == 0 || strncasecmp(host_name, name, shorter) != 0)
		return false;
	if (host_len == len)
		return true;
	/* One of them has a domain behind it, and the other has none. */
	return (host_len > len ? host_name : name)[shorter] == '.'
	    && memchr(name, '.', shorter) == nullptr;
}

static unsigned int
mask_bits(const struct sockaddr *mask, int family)
{
	struct net_address a = {};
	const uint8_t *bytes;
	unsigned int bits = 0;
	size_t len;

	memcpy(&a.sa, mask, family == AF_INET ? sizeof a.sa.v4 : sizeof a.sa.v6);
	a.sa.any.sa_family = (sa_family_t) family;
	bytes = address_bytes(&a, &len);
	while (bits < 8 * len && (bytes[bits / 8] >> (7 - bits % 8) & 1) != 0)
		bits++;
	return bits;
}

static void
flags_set(struct machine *machine, const struct net_address *address, const char *interface,
    unsigned int flags)
{
	for (size_t i = 0; i < machine->count; i++) {
		struct machine_address *ours = &machine->address[i];

		if (!machine_address_is(ours, address) || strcmp(ours->interface, interface) != 0)
			continue;
		ours->tentative = (flags & (IFA_F_TENTATIVE | IFA_F_OPTIMISTIC)) == IFA_F_TENTATIVE;
		ours->duplicate = (flags & IFA_F_DADFAILED) != 0;
		ours->idle |= ours->duplicate || (ours->tentative && !ours->running);
		if ((flags & (IFA_F_TEMPORARY | IFA_F_DEPRECATED)) != 0)
			ours->stay = MACHINE_PASSING;
		else if ((flags & IFA_F_PERMANENT) == 0)
			ours->stay = MACHINE_LEASED;
	}
}

/* getifaddrs() does not tell the flags of an address.  Without this file all count as permanent. */
static void
flags_read(struct machine *machine)
{
	struct net_address address = { .len = sizeof address.sa.v6 };
	FILE *file = fopen("/proc/net/if_inet6", "re");
	char line[128], digits[3] = "", name[IF_NAMESIZE];
	unsigned int flags;

	if (file == nullptr)
		return;
	address.sa.v6.sin6_family = AF_INET6;
	while (fgets(line, sizeof line, file) != nullptr) {
		/* The address without colons, interface, prefix length, scope, flags, name. */
		if (sscanf(line, "%*32[0-9a-f] %*x %*x %*x %x %15s", &flags, name) != 2)
			continue;
		for (size_t i = 0; i < 16; i++) {
			memcpy(digits, &line[2 * i], 2);
			address.sa.v6.sin6_addr.s6_addr[i] = (uint8_t) strtoul(digits, nullptr, 16);
		}
		flags_set(machine, &address, name, flags);
	}
	(void) fclose(file);
}

int
machine_read(struct machine *machine)
{
	struct ifaddrs *list;

	machine->count = 0;
	machine->host_name[0] = '\0';
	(void) gethostname(machine->host_name, sizeof machine->host_name);
	machine->host_name[sizeof machine->host_name - 1] = '\0';
	if (getifaddrs(&list) < 0)
		return -errno;
	for (const struct ifaddrs *i = list; i != nullptr; i = i->ifa_next) {
		struct machine_address *to = &machine->address[machine->count];
		int family = i->ifa_addr != nullptr ? i->ifa_addr->sa_family : AF_UNSPEC;

		if ((family != AF_INET && family != AF_INET6) || i->ifa_netmask == nullptr
		    || machine->count == MACHINE_ADDRESSES_MAX)
			continue;
		*to = (struct machine_address) { .loopback = (i->ifa_flags & IFF_LOOPBACK) != 0,
		    .idle = (i->ifa_flags & IFF_UP) == 0,
		    .running = (i->ifa_flags & IFF_RUNNING) != 0 };
		to->address.len = family == AF_INET ? sizeof to->address.sa.v4
		    : sizeof to->address.sa.v6;
		memcpy(&to->address.sa, i->ifa_addr, to->address.len);
		resolve_port_set(&to->address, 0);
		to->prefix_bits = mask_bits(i->ifa_netmask, family);
		/* An address may have a label of its own: "eth0:1". */
		(void) snprintf(to->interface, sizeof to->interface, "%.*s",
		    (int) strcspn(i->ifa_name, ":"), i->ifa_name);
		machine->count++;
	}
	freeifaddrs(list);
	flags_read(machine);
	return 0;
}

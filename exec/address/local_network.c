/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The addresses that an interface section stands for: the own one by bindnetaddr, and the group.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "exec/base/assert.h"
#include "exec/address/local_address.h"
#include "exec/address/local_why.h"

static const struct machine_address *
interface_find(const struct config *config, uint32_t link, const struct machine *machine)
{
	enum config_ip_version version = local_ip_version(config, link);
	int first = version == CONFIG_IP_4 || version == CONFIG_IP_46 ? AF_INET : AF_INET6;
	const struct machine_address *best = nullptr;
	struct net_address bind;
	bool numeric = resolve_numeric(config->link[link].bind, version, &bind);

	for (size_t i = 0; i < machine->count; i++) {
		const struct machine_address *ours = &machine->address[i];
		int family = ours->address.sa.any.sa_family;

		if (ours->idle)
			continue;
		if (numeric && machine_same_network(&bind, &ours->address,
		    family == AF_INET ? 32 : 128))
			return ours;		/* an exact address wins */
		if (numeric ? !machine_same_network(&bind, &ours->address, ours->prefix_bits)
		    : strcmp(config->link[link].bind, ours->interface) != 0
		    || !resolve_allows(version, family))
			continue;
		if (best == nullptr || local_address_steadier(ours, best)
		    || (family == first && best->address.sa.any.sa_family != first))
			best = ours;
	}
	return best;
}

/* Without totem.nodeid the id comes from link 0, so that it is the same whichever link is up. */
static int
id_find(const struct config *config, const struct net_address *address, struct local_found *found,
    char why[LOCAL_WHY_MAX])
{
	if (config->node_id != CONFIG_UNSET) {
		found->node_id = (uint32_t) config->node_id;
		return 0;
	}
	if (found->link != 0) {
		why_add(why, "the id of this node is made from its address on link 0; totem.nodeid "
		    "makes that unnecessary");
		return -EAGAIN;
	}
	if (address->sa.any.sa_family != AF_INET) {
		why_add(why, "totem.nodeid is missing: an IPv6 address does not give a node id");
		return -EINVAL;
	}
	found->node_id = ntohl(address->sa.v4.sin_addr.s_addr);
	if (config->clear_node_high_bit)
		found->node_id &= 0x7fffffff;
	return 0;
}

int
local_network_find(const struct config *config, const struct machine *machine,
    struct local_found *found, char why[LOCAL_WHY_MAX])
{
	const struct config_link *link = &config->link[found->link];
	const struct machine_address *best = interface_find(config, found->link, machine);
	int r;

	if (best == nullptr) {
		why_add(why, "no interface that is up has an address in the network of "
		    "bindnetaddr %s", link->bind);
		why_ours(why, machine);
		why_add(why, "; correct bindnetaddr or bring the interface up");
		return -EAGAIN;
	}
	r = found->node_id != 0 ? 0 : id_find(config, &best->address, found, why);
	if (r < 0)
		return r;
	found->address = best->address;
	found->prefix_bits = best->prefix_bits;
	resolve_port_set(&found->address, (uint16_t) link->port);
	if (best->loopback)
		why_add(why, "The address in bindnetaddr is a loopback address, so no other "
		    "machine can join this node.  Write the address of the cluster's network.");
	return 0;
}

void
local_multicast(const struct config *config, uint32_t link, int family,
    struct net_address *ret_group)
{
	uint16_t low = (uint16_t) (totem_cluster_hash(config->cluster_name) + link);
	struct net_address a = {};
	char text[INET6_ADDRSTRLEN];
	bool known;

	if (config->link[link].broadcast)
		(void) snprintf(text, sizeof text, "255.255.255.255");
	else if (config->link[link].multicast[0] != '\0')
		(void) snprintf(text, sizeof text, "%.*s", (int) sizeof text - 1,
		    config->link[link].multicast);
	else if (family == AF_INET)
		(void) snprintf(text, sizeof text, "239.192.%u.%u",
		    (unsigned int) low >> 8, low & 0xffu);
	else
		(void) snprintf(text, sizeof text, "ff15::%x", low);
	known = resolve_numeric(text, CONFIG_IP_64, &a);
	cs_assert(known);	/* config_finish() checked what the file says */
	resolve_port_set(&a, (uint16_t) config->link[link].port);
	*ret_group = a;
}

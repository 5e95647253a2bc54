/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What an engine may ask about the nodes and the links to them.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "exec/address/resolve.h"
#include "exec/config/config.h"
#include "exec/os/clock.h"
#include "exec/services/engines_internal.h"

#define HEARD_NS	UINT64_C(3000000000)

static_assert(CS_ENGINE_LINKS_MAX == TOTEM_LINKS_MAX, "engines see all links");

/* Ids that are made from addresses are 0 until these are known. */
static uint32_t
id_of(uint64_t node_id)
{
	return node_id == CONFIG_UNSET ? 0 : (uint32_t) node_id;
}

uint32_t
host_node_id(const struct cs_host *host)
{
	return id_of(host->set->config.config->node_id);
}

/* Of the ring.  Before there is one, the count is 0. */
static const struct totem_member *
members(const struct engines *set, size_t *ret_count)
{
	*ret_count = 0;
	return engines_have_no_ring(set) ? nullptr : totem_members(set->config.totem, ret_count);
}

static bool
is_member(const struct engines *set, uint32_t node_id)
{
	size_t count;
	const struct totem_member *member = members(set, &count);

	for (size_t i = 0; i < count; i++)
		if (member[i].node_id == node_id)
			return true;
	return false;
}

/* Returns the node id of entry `index` in the node list, or in the ring if there is no list. */
int
engines_node_at(const void *engines, size_t index, uint32_t *ret_node_id)
{
	const struct engines *set = engines;
	const struct config *config = set->config.config;
	const struct totem_member *member;
	size_t count;

	if (config->node_count > 0) {
		if (index >= config->node_count)
			return -ENOENT;
		*ret_node_id = id_of(config->nodes[index].node_id);
		return 0;
	}
	member = members(set, &count);
	if (count == 0 && index == 0 && config->node_id != CONFIG_UNSET) {
		*ret_node_id = (uint32_t) config->node_id;
		return 0;
	}
	if (index >= count)
		return -ENOENT;
	*ret_node_id = member[index].node_id;
	return 0;
}

void
engines_departures(struct engines *set, const struct totem_configuration *config)
{
	for (size_t i = 0; i < config->left_count; i++) {
		struct engines_departure *entry = &set->departure[0];

		for (size_t k = 1; k < TOTEM_NODES_MAX && entry->node_id != config->left[i].node_id;
		    k++) {
			if (set->departure[k].node_id == config->left[i].node_id
			    || set->departure[k].at_ns < entry->at_ns)
				entry = &set->departure[k];
		}
		*entry = (struct engines_departure) { config->left[i].node_id, shell_now_ns() };
	}
}

/* Is a node outside our ring heard on this link?  What came before it left does not count.  Frames
 * from an address that the node list lacks belong to no link, and are shown on the first one. */
static bool
is_heard(const struct engines *set, uint32_t node_id, uint32_t link)
{
	const uint64_t now_ns = shell_now_ns();
	const uint64_t lately_ns = now_ns > HEARD_NS ? now_ns - HEARD_NS : 0;
	uint64_t since_ns = lately_ns;
	unsigned int heard = 0;

	if (links_ignores(set->config.links, node_id)
	    || !totem_hears(set->config.totem, now_ns, node_id))
		return false;
	for (size_t i = 0; i < TOTEM_NODES_MAX; i++)
		if (set->departure[i].node_id == node_id && set->departure[i].at_ns > since_ns)
			since_ns = set->departure[i].at_ns;
	for (uint32_t i = 0; i < TOTEM_LINKS_MAX; i++) {
		const struct net *net = links_net(set->config.links, i);

		if (net != nullptr && net_peer_counts(net, node_id).heard_ns > since_ns)
			heard |= 1u << i;
	}
	if (heard == 0 && since_ns == lately_ns)
		return link == config_first_link(set->config.config);
	return (heard >> link & 1) != 0;
}

/* What the ring and the network know of a link to a node. */
static void
state_fill(const struct engines *set, uint32_t link, struct cs_link_info *info)
{
	const struct totem_path path = totem_path(set->config.totem, info->node_id, link);

	info->mtu = path.mtu;
	info->round_trip_ns = path.round_trips.last_ns;
	if (links_net(set->config.links, link) == nullptr
	    || totem_peer(set->config.totem, info->node_id).has_ended)
		return;
	if (info->node_id == set->config.config->node_id) {
		info->connected = info->tx_connected = info->rx_connected = true;
	} else if (path.state == TOTEM_PATH_NONE) {
		/* Such a node is probed while it is heard, also if either side refuses to merge. */
		info->rx_connected = is_heard(set, info->node_id, link);
		info->tx_connected = info->rx_connected
		    && !totem_peer(set->config.totem, info->node_id).ignores_probes;
		info->connected = info->tx_connected;
	} else {
		info->tx_connected = path.state == TOTEM_PATH_UP;
		info->rx_connected = path.incoming;
		/* That compares the links with each other, but beside a bridge all may be dead. */
		if (totem_peer(set->config.totem, info->node_id).bridge != 0)
			info->rx_connected &= net_peer_counts(links_net(set->config.links, link),
			    info->node_id).heard_ns + HEARD_NS > shell_now_ns();
		info->connected = info->tx_connected && info->rx_connected;
		info->in_use = path.in_use;
		info->loss_permille = path.loss_permille;
	}
}

/* Where the network knows no address, one that stands in the file as numbers is shown.  Returns the
 * port.  `node` may be NULL. */
static uint16_t
address_fill(const struct engines *set, const struct config_node *node, uint32_t node_id,
    uint32_t link, char text[64])
{
	const struct links *links = engines_have_no_ring(set) ? nullptr : set->config.links;
	const struct net *net = links == nullptr ? nullptr : links_net(links, link);
	struct net_address address = { .len = 0 };

	if (net != nullptr && node_id == set->config.config->node_id)
		address = *net_local(net);
	else if (set->config.own_address != nullptr && node_id == set->config.config->node_id)
		address = set->config.own_address(set->config.host, link);
	else if (links != nullptr && !links_peer_address_on(links, link, node_id, &address))
		address.len = 0;
	if (address.len != 0) {
		(void) net_address_text(&address, text, 64);
		return resolve_port(&address);
	}
	if (node == nullptr || !resolve_numeric(node->address[link], CONFIG_IP_64, &address))
		return 0;
	(void) net_address_text(&address, text, 64);
	return config_node_port(set->config.config, node, link);
}

static const struct config_node *
listed(const struct config *config, uint32_t node_id)
{
	int index = config_node_index(config, node_id);

	return index < 0 ? nullptr : &config->nodes[index];
}

/* The entry of the node list is given, because several nodes can have the id 0. */
static struct cs_link_info
link_info(const struct engines *set, const struct config_node *node, uint32_t node_id,
    uint32_t link)
{
	const uint32_t own_id = id_of(set->config.config->node_id);
	struct cs_link_info info = { .node_id = node_id,
	    .enabled = node == nullptr || node->address[link][0] != '\0' };
	const struct net_address *standby;

	info.port = address_fill(set, node, node_id, link, info.address);
	if (engines_have_no_ring(set))
		return info;
	(void) address_fill(set, listed(set->config.config, own_id), own_id, link,
	    info.local_address);
	standby = links_peer_standby(set->config.links, link, node_id);
	if (standby != nullptr)
		(void) net_address_text(standby, info.local_address, sizeof info.local_address);
	info.enabled = (info.enabled || info.address[0] != '\0')
	    && !links_ignores(set->config.links, node_id);
	state_fill(set, link, &info);
	return info;
}

struct cs_link_info
engines_link_info(const void *engines, uint32_t node_id, uint32_t link)
{
	const struct engines *set = engines;

	return link_info(set, listed(set->config.config, node_id), node_id, link);
}

int
host_node_link(const struct cs_host *host, size_t index, uint32_t link,
    struct cs_link_info *ret_info, size_t size)
{
	const struct config *config = host->set->config.config;
	struct cs_link_info info;
	uint32_t node_id;

	if (engines_node_at(host->set, index, &node_id) < 0)
		return -ENOENT;
	if (link >= TOTEM_LINKS_MAX || !config_has_link(config, link))
		return -ENODEV;
	info = link_info(host->set, index < config->node_count ? &config->nodes[index] : nullptr,
	    node_id, link);
	memset(ret_info, 0, size);
	memcpy(ret_info, &info, size < sizeof info ? size : sizeof info);
	return 0;
}

/* A node is up when it is a member or is heard.  Packets must fit all links that reach it. */
static void
links_sum(const struct engines *set, struct cs_node_info *info)
{
	info->member = is_member(set, info->node_id);
	info->ignored = links_ignores(set->config.links, info->node_id);
	info->round_trip_ns = totem_peer(set->config.totem, info->node_id).round_trips.last_ns;
	if (info->member && !totem_peer(set->config.totem, info->node_id).has_ended)
		info->link = CS_LINK_UP;
	for (uint32_t link = 0; link < TOTEM_LINKS_MAX; link++) {
		struct cs_link_info state = { .node_id = info->node_id };

		if (config_has_link(set->config.config, link))
			state_fill(set, link, &state);
		if (state.rx_connected)
			info->link = CS_LINK_UP;
		if (state.tx_connected && state.mtu != 0
		    && (info->mtu == 0 || state.mtu < info->mtu))
			info->mtu = state.mtu;
	}
}

int
host_node_info(const struct cs_host *host, size_t index, struct cs_node_info *ret_info)
{
	const struct engines *set = host->set;
	const struct config *config = set->config.config;
	const struct config_node *node = index < config->node_count
	    ? &config->nodes[index] : nullptr;
	struct cs_node_info info = { .link = CS_LINK_DOWN };

	if (engines_node_at(set, index, &info.node_id) < 0)
		return -ENOENT;
	if (node != nullptr)
		(void) snprintf(info.name, sizeof info.name, "%s", node->name);
	for (uint32_t link = 0; link < TOTEM_LINKS_MAX && info.address[0] == '\0'; link++) {
		struct cs_link_info lowest;

		if (host_node_link(host, index, link, &lowest, sizeof lowest) < 0)
			continue;
		memcpy(info.address, lowest.address, sizeof info.address);
		memcpy(info.local_address, lowest.local_address, sizeof info.local_address);
		info.port = lowest.port;
	}
	if (!engines_have_no_ring(set))
		links_sum(set, &info);
	info.local = info.node_id == config->node_id;
	if (info.local)
		info.link = CS_LINK_LOCAL;
	*ret_info = info;
	return 0;
}

int
host_ignore(struct cs_host *host, const uint32_t *node_ids, size_t count)
{
	struct engines *set = host->set;

	if (engines_have_no_ring(set))
		return -EAGAIN;
	for (size_t i = 0; i < count; i++) {
		uint32_t known;
		size_t k = 0;

		if (node_ids[i] == host_node_id(host))
			return -EINVAL;
		while (engines_node_at(set, k, &known) == 0 && known != node_ids[i])
			k++;
		if (engines_node_at(set, k, &known) < 0)
			return -EINVAL;
	}
	links_ignore(set->config.links, node_ids, count);
	if (count == 0)
		engines_log(set, "NET", LOG_NOTICE, "Packets from all nodes are accepted again.");
	for (size_t i = 0; i < count; i++)
		engines_log(set, "NET", LOG_NOTICE,
		    "All packets to and from node %u are dropped until "
		    "corosync-cfgtool --hear-all.",
		    node_ids[i]);
	return 0;
}

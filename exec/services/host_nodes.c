/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What an engine may ask about the nodes.
 */
#include <errno.h>
#include <stdio.h>
#include <syslog.h>

#include "exec/address/resolve.h"
#include "exec/config/config.h"
#include "exec/os/clock.h"
#include "exec/services/engines_internal.h"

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
	return engines_have_no_ring(set) ? NULL : totem_members(set->config.totem, ret_count);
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
static int
node_at(const struct engines *set, size_t index, uint32_t *ret_node_id)
{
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

static uint16_t
port_of(const struct net_address *address)
{
	return address->sa.any.sa_family == AF_INET6 ? ntohs(address->sa.v6.sin6_port)
	    : ntohs(address->sa.v4.sin_port);
}

/* What the network knows of the node. */
static void
link_fill(const struct engines *set, struct cs_node_info *info)
{
	struct net_address address = set->config.local;

	info->member = is_member(set, info->node_id);
	info->ignored = links_ignores(set->config.links, info->node_id);
	if (info->local || links_peer_address(set->config.links, info->node_id, &address)) {
		(void) net_address_text(&address, info->address, sizeof info->address);
		info->port = port_of(&address);
	}
	(void) net_address_text(&set->config.local, info->local_address,
	    sizeof info->local_address);
	if (info->member || (!info->ignored
	    && totem_hears(set->config.totem, shell_now_ns(), info->node_id)))
		info->link = CS_LINK_UP;
	info->round_trip_ns = totem_round_trips(set->config.totem, info->node_id).last_ns;
}

/* Before there is a network, only addresses that stand in the file as numbers are known. */
static void
address_fill(const struct config_node *node, struct cs_node_info *info)
{
	struct net_address address;

	if (!resolve_numeric(node->address[0], CONFIG_IP_64, &address))
		return;
	(void) net_address_text(&address, info->address, sizeof info->address);
	info->port = (uint16_t) node->port;
}

int
engines_node_info(const void *engines, size_t index, struct cs_node_info *ret_info)
{
	const struct engines *set = engines;
	const struct config *config = set->config.config;
	const struct config_node *node = index < config->node_count ? &config->nodes[index] : NULL;
	struct cs_node_info info = { .mtu = config_mtu(config), .link = CS_LINK_DOWN };

	if (node_at(set, index, &info.node_id) < 0)
		return -ENOENT;
	if (node != NULL)
		(void) snprintf(info.name, sizeof info.name, "%s", node->name);
	info.local = info.node_id == config->node_id;
	if (!engines_have_no_ring(set))
		link_fill(set, &info);
	else if (node != NULL)
		address_fill(node, &info);
	if (info.local)
		info.link = CS_LINK_LOCAL;
	*ret_info = info;
	return 0;
}

int
host_node_info(const struct cs_host *host, size_t index, struct cs_node_info *ret_info)
{
	return engines_node_info(host->set, index, ret_info);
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
		while (node_at(set, k, &known) == 0 && known != node_ids[i])
			k++;
		if (node_at(set, k, &known) < 0)
			return -EINVAL;
	}
	links_ignore(set->config.links, node_ids, count);
	if (count == 0)
		engines_log(set, "NET", LOG_NOTICE, "all nodes are heard again");
	for (size_t i = 0; i < count; i++)
		engines_log(set, "NET", LOG_NOTICE,
		    "node %u is ignored by administrative command", node_ids[i]);
	return 0;
}

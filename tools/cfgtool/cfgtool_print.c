/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include <corosync/util/json.h>
#include "tools/cfgtool/cfgtool_print.h"

const corosync_cfg_link_t *
cluster_link(const struct cluster *cluster, unsigned int nodeid, unsigned int number)
{
	for (size_t i = 0; i < cluster->link_count; i++)
		if (cluster->link[i].nodeid == nodeid && cluster->link[i].link == number)
			return &cluster->link[i];
	return nullptr;
}

/* A reload between the two answers of the daemon can leave a node without links. */
static const corosync_cfg_link_t *
link_of(const struct cluster *cluster, const corosync_cfg_node_t *node, unsigned int number)
{
	static const corosync_cfg_link_t none;
	const corosync_cfg_link_t *link = cluster_link(cluster, node->nodeid, number);

	return link == nullptr ? &none : link;
}

static bool
is_shown(const struct cluster *cluster, unsigned int number)
{
	return (cluster->shown & 1u << number) != 0;
}

/* --- text --- */

/* Returns why a link does not work, if there is more to say than that. */
static const char *
link_trouble(const corosync_cfg_node_t *node, const corosync_cfg_link_t *link)
{
	if (link->connected || node->ignored)
		return nullptr;
	if (node->local)
		return "the link is not open on this node";
	if (!link->enabled)
		return "the node has no address on this link";
	if (link->rx_connected)
		return "one direction only: packets to the node do not arrive";
	return link->tx_connected ? "one direction only: packets from the node do not arrive"
	    : nullptr;
}

/* Scripts compare the lines about nodes and links, so each remark has a line of its own. */
static void
remarks(const char *indent, const corosync_cfg_node_t *node, const corosync_cfg_link_t *link)
{
	const char *trouble = link_trouble(node, link);

	if (trouble != nullptr)
		(void) printf("%s%s\n", indent, trouble);
	if (link->loss_permille > 0)
		(void) printf("%sloses %.1f %% of the packets to the node\n", indent,
		    link->loss_permille / 10.0);
}

static void
status_brief(const struct cluster *cluster, unsigned int number)
{
	(void) printf("\tstatus\t= ");
	for (size_t i = 0; i < cluster->count; i++) {
		const corosync_cfg_node_t *node = &cluster->node[i];
		const corosync_cfg_link_t *link = link_of(cluster, node, number);

		if (node->local)
			(void) putchar('n');
		else if (!link->enabled && !node->ignored)
			(void) putchar('d');
		else
			(void) printf("%d", (link->enabled ? 1 : 0) + (link->connected ? 2 : 0));
	}
	(void) putchar('\n');
}

static void
status_long(const struct cluster *cluster, unsigned int number)
{
	(void) printf("\tstatus:\n");
	for (size_t i = 0; i < cluster->count; i++) {
		const corosync_cfg_node_t *node = &cluster->node[i];
		const corosync_cfg_link_t *link = link_of(cluster, node, number);
		bool outside = link->connected && !node->member && !node->ignored && !node->local;
		bool is_elsewhere = !node->local && strcmp(link->local_address,
		    link_of(cluster, cluster->local, number)->address) != 0;

		(void) printf("\t\tnodeid: %10u:\t%s%s%s\n", node->nodeid, node->local ? "localhost"
		    : link->connected ? "connected" : "disconnected",
		    node->ignored ? " ignored" : "", outside ? ", not in our ring" : "");
		if (is_elsewhere && link->connected)
			(void) printf("\t\t\tuses the local address %s\n", link->local_address);
		remarks("\t\t\t", node, link);
	}
}

static void
status_health(const struct health *health)
{
	char line[HEALTH_LINE_BYTES];
	bool has_degraded = false;

	for (size_t at = 0; health_line(health, &at, line);)
		(void) puts(line);
	for (size_t i = 0; i < health->count; i++)
		has_degraded |= health->node[i].sick != 0;
	if (has_degraded && health->bypass_off[0] != '\0')
		(void) printf("The bypass is off, because %s.\n", health->bypass_off);
}

void
status_text(const struct cluster *cluster, bool brief)
{
	(void) printf("Local node ID %u, transport %s\n", cluster->local->nodeid,
	    cluster->transport_shown);
	for (unsigned int number = 0; number < CFG_MAX_LINKS; number++) {
		if (!is_shown(cluster, number))
			continue;
		(void) printf("LINK ID %u udp\n\taddr\t= %s\n", number,
		    link_of(cluster, cluster->local, number)->address);
		if (brief)
			status_brief(cluster, number);
		else
			status_long(cluster, number);
	}
	if (!brief)
		status_health(&cluster->health);
	if (!brief)
		long_silence_print(cluster->silence);
}

void
nodes_text(const struct cluster *cluster)
{
	(void) printf("Local node ID %u, transport %s\n", cluster->local->nodeid,
	    cluster->transport_shown);
	for (size_t i = 0; i < cluster->count; i++) {
		const corosync_cfg_node_t *node = &cluster->node[i];

		if (node->local || !node->member)
			continue;
		(void) printf("nodeid: %u reachable\n", node->nodeid);
		for (unsigned int number = 0; number < CFG_MAX_LINKS; number++) {
			const corosync_cfg_link_t *link = link_of(cluster, node, number);

			if (!is_shown(cluster, number))
				continue;
			(void) printf("   LINK: %u udp (%s->%s)%s%s mtu: %u\n", number,
			    link->local_address, link->address, link->enabled ? " enabled" : "",
			    link->connected ? " connected" : "", link->mtu);
			remarks("      ", node, link);
		}
		(void) putchar('\n');
	}
}

/* --- JSON --- */

static json_object *
link_json(const corosync_cfg_link_t *link, unsigned int number)
{
	json_object *object = json_new_object();

	json_add_uint(object, "link", number);
	json_add_string(object, "source", link->local_address);
	json_add_string(object, "address", link->address);
	json_add_uint(object, "port", link->port);
	json_add_bool(object, "enabled", link->enabled);
	json_add_bool(object, "connected", link->connected);
	json_add_uint(object, "mtu", link->mtu);
	json_add_bool(object, "tx_connected", link->tx_connected);
	json_add_bool(object, "rx_connected", link->rx_connected);
	json_add_bool(object, "in_use", link->in_use);
	json_add_bool(object, "unused", link->unused);
	json_add_uint(object, "loss_permille", link->loss_permille);
	if (link->round_trip_ns > 0)
		json_add(object, "round_trip_us", json_new_decimal("%" PRIu64 ".%03" PRIu64,
		    link->round_trip_ns / 1000, link->round_trip_ns % 1000));
	return object;
}

static json_object *
node_json(const struct cluster *cluster, const corosync_cfg_node_t *node)
{
	json_object *object = json_new_object(), *links;

	json_add_uint(object, "nodeid", node->nodeid);
	json_add_string(object, "name", node->name);
	json_add_bool(object, "local", node->local);
	json_add_bool(object, "reachable", node->member);
	json_add_bool(object, "ignored", node->ignored);
	links = json_add_array(object, "links");
	for (unsigned int number = 0; number < CFG_MAX_LINKS; number++) {
		if (is_shown(cluster, number))
			json_append(links, link_json(link_of(cluster, node, number), number));
	}
	health_json(object, &cluster->health, (size_t) (node - cluster->node));
	return object;
}

void
cluster_json(const struct cluster *cluster, bool reachable_only)
{
	json_object *object = json_new_object(), *nodes;

	json_add_uint(object, "local_nodeid", cluster->local->nodeid);
	json_add_string(object, "transport", cluster->transport);
	if (cluster->health.count > 0)
		json_add_string(object, "bypass_off", cluster->health.bypass_off);
	if (cluster->silence.until != 0) {
		json_add_uint(object, "patience_until", cluster->silence.until);
		json_add_uint(object, "long_silence_ms", cluster->silence.ms);
	}
	nodes = json_add_array(object, "nodes");
	for (size_t i = 0; i < cluster->count; i++) {
		const corosync_cfg_node_t *node = &cluster->node[i];

		if (reachable_only && (node->local || !node->member))
			continue;
		json_append(nodes, node_json(cluster, node));
	}
	json_print(object, JSON_INDENTED);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <corosync/util/json.h>
#include "tools/top/top.h"

/* The names are those of the keys. */
static void
counts_add(json_object *statistics, const struct view *view)
{
	for (enum count i = 0; i < COUNT_COUNT; i++) {
		if (view->known[i])
			json_add_uint(statistics, count_info[i].key, view->count[i]);
	}
}

static void
latency_add(json_object *latency, const struct view *view)
{
	json_object *below;

	json_add_uint(latency, "samples", view->latency_samples);
	json_add_uint(latency, "sum_us", view->latency_sum_us);
	below = json_add_object(latency, "below_us");
	for (unsigned int i = 0; i < LATENCY_BUCKETS; i++) {
		char limit[16];

		(void) snprintf(limit, sizeof limit, "%u", 1u << i);
		json_add_uint(below, limit, view->latency[i]);
	}
	json_add_uint(latency, "longer", view->latency_longer);
}

static void
nodes_add(json_object *nodes, const struct view *view)
{
	for (size_t i = 0; i < view->node_count; i++) {
		const corosync_cfg_node_t *node = &view->node[i];
		json_object *object = json_append(nodes, json_new_object());

		json_add_uint(object, "id", node->nodeid);
		json_add_string(object, "name", node->name);
		json_add_string(object, "address", node->address);
		json_add_bool(object, "local", node->local);
		json_add_bool(object, "member", node->member || node->local);
		json_add_bool(object, "heard", node->connected || node->local);
		json_add_bool(object, "ignored", node->ignored);
		json_add_uint(object, "round_trip_us", node->round_trip_ns / 1000);
		json_add_uint(object, "packet_bytes", node->mtu);
		json_add_uint(object, "silence_max_us", view->silence_us[i]);
		json_add_uint(object, "silence_limit_us", view->silence_limit_ms * 1000);
		health_json(object, &view->health, i);
	}
}

static void
links_add(json_object *links, const struct view *view)
{
	for (size_t i = 0; i < view->link_count; i++) {
		const corosync_cfg_link_t *link = &view->link[i];
		json_object *object = json_append(links, json_new_object());

		json_add_uint(object, "node", link->nodeid);
		json_add_uint(object, "link", link->link);
		json_add_string(object, "address", link->address);
		json_add_bool(object, "enabled", link->enabled);
		json_add_bool(object, "connected", link->connected);
		json_add_bool(object, "tx_connected", link->tx_connected);
		json_add_bool(object, "rx_connected", link->rx_connected);
		json_add_bool(object, "in_use", link->in_use);
		json_add_bool(object, "unused", link->unused);
		json_add_uint(object, "loss_permille", link->loss_permille);
		json_add_uint(object, "round_trip_us", link->round_trip_ns / 1000);
		json_add_uint(object, "packet_bytes", link->mtu);
	}
}

static void
groups_add(json_object *groups, const struct view *view)
{
	size_t count;

	for (size_t at = 0; at < view->member_count; at += count) {
		const struct cpg_name *name = &view->member[at].group;
		json_object *group = json_append(groups, json_new_object()), *members;

		count = view_group(view, at);
		json_add(group, "name", json_new_text(name->value, name->length));
		members = json_add_array(group, "members");
		for (size_t i = at; i < at + count; i++) {
			json_object *member = json_append(members, json_new_object());

			json_add_uint(member, "node", view->member[i].node_id);
			json_add_uint(member, "pid", view->member[i].pid);
		}
	}
}

static void
clients_add(json_object *clients, const struct view *view)
{
	char service[NAME_BYTES];

	for (size_t i = 0; i < view->client_count; i++) {
		const struct client *client = &view->client[i];
		json_object *object = json_append(clients, json_new_object());

		json_add_uint(object, "pid", client->pid);
		json_add_string(object, "name", client->name);
		json_add_string(object, "service", view_service(view, client->service, service));
		json_add_uint(object, "requests", client->requests);
		json_add_uint(object, "events", client->events);
		json_add_uint(object, "unread_bytes", client->unread_bytes);
		json_add_uint(object, "refusals", client->refusals);
		json_add_bool(object, "refused", client->refused != 0);
	}
}

static void
quorum_add(json_object *object, const struct view *view)
{
	json_object *ring;

	json_add_bool(object, "quorate", view->quorate);
	ring = json_add_object(object, "ring");
	json_add_uint(ring, "node", view->ring.nodeid);
	json_add_uint(ring, "seq", view->ring.seq);
}

void
view_json_print(const struct view *view)
{
	json_object *object = json_new_object();

	json_add_string(object, "cluster", view->cluster);
	json_add_uint(object, "node", view->own_id);
	if (view->has_quorum)
		quorum_add(object, view);
	witness_keys_json(object, &view->witness);
	json_add_string(object, "window_limit", view->limit);
	if (view->health.count > 0)
		json_add_string(object, "bypass_off", view->health.bypass_off);
	counts_add(json_add_object(object, "statistics"), view);
	if (view->has_latency)
		latency_add(json_add_object(object, "latency"), view);
	nodes_add(json_add_array(object, "nodes"), view);
	links_add(json_add_array(object, "links"), view);
	groups_add(json_add_array(object, "groups"), view);
	clients_add(json_add_array(object, "clients"), view);
	json_print(object, JSON_INDENTED);
}

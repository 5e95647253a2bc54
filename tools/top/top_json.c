/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <inttypes.h>

#include "tools/common/json.h"
#include "tools/top/top.h"

/* The names are those of the keys. */
static void
counts(const struct view *view)
{
	const char *comma = "";

	(void) printf("  \"statistics\": {");
	for (enum count i = 0; i < COUNT_COUNT; i++) {
		if (!view->known[i])
			continue;
		(void) printf("%s\n    \"%s\": %" PRIu64, comma, count_info[i].key, view->count[i]);
		comma = ",";
	}
	(void) printf("\n  },\n");
}

static void
latency(const struct view *view)
{
	if (!view->has_latency)
		return;
	(void) printf("  \"latency\": {\"samples\": %" PRIu64 ", \"sum_us\": %" PRIu64
	    ", \"below_us\": {", view->latency_samples, view->latency_sum_us);
	for (unsigned int i = 0; i < LATENCY_BUCKETS; i++)
		(void) printf("%s\"%u\": %" PRIu64, i == 0 ? "" : ", ", 1u << i, view->latency[i]);
	(void) printf("}, \"longer\": %" PRIu64 "},\n", view->latency_longer);
}

static void
nodes(const struct view *view)
{
	(void) printf("  \"nodes\": [");
	for (size_t i = 0; i < view->node_count; i++) {
		const corosync_cfg_node_t *node = &view->node[i];

		(void) printf("%s\n    {\"id\": %u, ", i == 0 ? "" : ",", node->nodeid);
		json_field("", "name", node->name);
		json_field(", ", "address", node->address);
		(void) printf(", \"local\": %s, \"member\": %s, \"heard\": %s, \"ignored\": %s, "
		    "\"round_trip_us\": %" PRIu64 ", \"packet_bytes\": %u, "
		    "\"silence_max_us\": %" PRIu64 ", \"silence_limit_us\": %" PRIu64,
		    json_bool(node->local), json_bool(node->member || node->local),
		    json_bool(node->connected || node->local), json_bool(node->ignored),
		    node->round_trip_ns / 1000, node->mtu,
		    view->silence_us[i], view->silence_limit_ms * 1000);
		health_json(&view->health, i);
		(void) putchar('}');
	}
	(void) printf("\n  ],\n");
}

static void
links(const struct view *view)
{
	(void) printf("  \"links\": [");
	for (size_t i = 0; i < view->link_count; i++) {
		const corosync_cfg_link_t *link = &view->link[i];

		(void) printf("%s\n    {\"node\": %u, \"link\": %u", i == 0 ? "" : ",",
		    link->nodeid, link->link);
		json_field(", ", "address", link->address);
		(void) printf(", \"enabled\": %s, \"connected\": %s, \"tx_connected\": %s, "
		    "\"rx_connected\": %s, \"in_use\": %s, \"unused\": %s, \"loss_permille\": %u, "
		    "\"round_trip_us\": %" PRIu64 ", \"packet_bytes\": %u}",
		    json_bool(link->enabled), json_bool(link->connected),
		    json_bool(link->tx_connected), json_bool(link->rx_connected),
		    json_bool(link->in_use), json_bool(link->unused), link->loss_permille,
		    link->round_trip_ns / 1000, link->mtu);
	}
	(void) printf("\n  ],\n");
}

static void
groups(const struct view *view)
{
	size_t count;

	(void) printf("  \"groups\": [");
	for (size_t at = 0; at < view->member_count; at += count) {
		const struct cpg_name *group = &view->member[at].group;

		count = view_group(view, at);
		(void) printf("%s\n    {\"name\": ", at == 0 ? "" : ",");
		json_text(group->value, group->length);
		(void) printf(", \"members\": [");
		for (size_t i = at; i < at + count; i++)
			(void) printf("%s{\"node\": %" PRIu32 ", \"pid\": %" PRIu32 "}",
			    i == at ? "" : ", ", view->member[i].node_id, view->member[i].pid);
		(void) printf("]}");
	}
	(void) printf("\n  ],\n");
}

static void
clients(const struct view *view)
{
	char service[NAME_BYTES];

	(void) printf("  \"clients\": [");
	for (size_t i = 0; i < view->client_count; i++) {
		const struct client *client = &view->client[i];

		(void) printf("%s\n    {\"pid\": %" PRIu32 ", ", i == 0 ? "" : ",", client->pid);
		json_field("", "name", client->name);
		json_field(", ", "service", view_service(view, client->service, service));
		(void) printf(", \"requests\": %" PRIu64 ", \"events\": %" PRIu64
		    ", \"unread_bytes\": %" PRIu64 ", \"refusals\": %" PRIu64 ", \"refused\": %s}",
		    client->requests, client->events, client->unread_bytes, client->refusals,
		    json_bool(client->refused != 0));
	}
	(void) printf("\n  ]\n");
}

void
json_write(const struct view *view)
{
	json_field("{\n  ", "cluster", view->cluster);
	(void) printf(",\n  \"node\": %" PRIu32 ",\n", view->own_id);
	if (view->has_quorum)
		(void) printf("  \"quorate\": %s,\n  \"ring\": {\"node\": %" PRIu32 ", \"seq\": %"
		    PRIu64 "},\n", json_bool(view->quorate), view->ring.nodeid, view->ring.seq);
	witness_keys_json(&view->witness);
	json_field("  ", "window_limit", view->limit);
	if (view->health.count > 0)
		json_field(",\n  ", "bypass_off", view->health.bypass_off);
	(void) printf(",\n");
	counts(view);
	latency(view);
	nodes(view);
	links(view);
	groups(view);
	clients(view);
	(void) printf("}\n");
}

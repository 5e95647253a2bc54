/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <inttypes.h>
#include <stdio.h>

#include "tools/cfgtool/cfgtool_print.h"
#include "tools/common/json.h"

/* --- text --- */

static const char *
node_word(const corosync_cfg_node_t *node)
{
	if (node->local)
		return "localhost";
	return node->connected ? "connected" : "disconnected";
}

/* We hear it, and that is all. */
static bool
is_outside(const corosync_cfg_node_t *node)
{
	return node->connected && !node->member && !node->ignored && !node->local;
}

static void
status_brief(const struct cluster *cluster)
{
	(void) printf("\tstatus\t= ");
	for (size_t i = 0; i < cluster->count; i++) {
		const corosync_cfg_node_t *node = &cluster->node[i];

		if (node->local)
			(void) putchar('n');
		else
			(void) printf("%d", (node->ignored ? 0 : 1) + (node->connected ? 2 : 0));
	}
	(void) putchar('\n');
}

void
status_text(const struct cluster *cluster, bool brief)
{
	(void) printf("Local node ID %u, transport %s\n", cluster->local->nodeid,
	    cluster->transport);
	(void) printf("LINK ID 0 udp\n\taddr\t= %s\n", cluster->local->address);
	if (brief) {
		status_brief(cluster);
		return;
	}
	(void) printf("\tstatus:\n");
	for (size_t i = 0; i < cluster->count; i++)
		(void) printf("\t\tnodeid: %10u:\t%s%s%s\n", cluster->node[i].nodeid,
		    node_word(&cluster->node[i]), cluster->node[i].ignored ? " ignored" : "",
		    is_outside(&cluster->node[i]) ? ", not in our ring" : "");
}

void
nodes_text(const struct cluster *cluster)
{
	(void) printf("Local node ID %u, transport %s\n", cluster->local->nodeid,
	    cluster->transport);
	for (size_t i = 0; i < cluster->count; i++) {
		const corosync_cfg_node_t *node = &cluster->node[i];

		if (node->local || !node->member)
			continue;
		(void) printf("nodeid: %u reachable\n   LINK: 0 udp (%s->%s)%s%s mtu: %u\n\n",
		    node->nodeid, node->local_address, node->address,
		    node->ignored ? "" : " enabled", node->connected ? " connected" : "",
		    node->mtu);
	}
}

/* --- JSON --- */

static void
json_node(const corosync_cfg_node_t *node)
{
	(void) printf("    {\"nodeid\": %u", node->nodeid);
	json_field(", ", "name", node->name);
	(void) printf(", \"local\": %s, \"reachable\": %s", json_bool(node->local),
	    json_bool(node->member));
	(void) printf(", \"ignored\": %s, \"links\": [{\"link\": 0", json_bool(node->ignored));
	json_field(", ", "source", node->local_address);
	json_field(", ", "address", node->address);
	(void) printf(", \"port\": %u, \"enabled\": %s, \"connected\": %s, \"mtu\": %u", node->port,
	    json_bool(!node->ignored), json_bool(node->connected), node->mtu);
	if (node->round_trip_ns > 0)
		(void) printf(", \"round_trip_us\": %" PRIu64 ".%03" PRIu64,
		    node->round_trip_ns / 1000, node->round_trip_ns % 1000);
	(void) printf("}]}");
}

void
cluster_json(const struct cluster *cluster, bool reachable_only)
{
	const char *separator = "\n";

	(void) printf("{\n  \"local_nodeid\": %u", cluster->local->nodeid);
	json_field(", ", "transport", cluster->transport);
	(void) printf(",\n  \"nodes\": [");
	for (size_t i = 0; i < cluster->count; i++) {
		const corosync_cfg_node_t *node = &cluster->node[i];

		if (reachable_only && (node->local || !node->member))
			continue;
		(void) printf("%s", separator);
		json_node(node);
		separator = ",\n";
	}
	(void) printf("\n  ]\n}\n");
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/common/health.h"

void
health_read(cmap_handle_t stats, const corosync_cfg_node_t *nodes, size_t count,
    unsigned int link, struct health *ret_health)
{
	char key[64], *why = nullptr;

	memset(ret_health, 0, sizeof *ret_health);
	if (cmap_get_string(stats, "stats.srp.bypass_off", &why) != CS_OK)
		return;
	(void) snprintf(ret_health->bypass_off, sizeof ret_health->bypass_off, "%s", why);
	free(why);
	(void) cmap_get_uint32(stats, "stats.srp.bypass_node", &ret_health->bypassed);
	for (size_t i = 0; i < count && i < HEALTH_NODES_MAX; i++) {
		struct health_node *node = &ret_health->node[ret_health->count++];

		node->id = nodes[i].nodeid;
		if (!nodes[i].member)
			continue;
		(void) snprintf(key, sizeof key, "stats.knet.node%u.link%u.sick", node->id, link);
		(void) cmap_get_uint8(stats, key, &node->sick);
		(void) snprintf(key, sizeof key, "stats.knet.node%u.link%u.bridge", node->id, link);
		(void) cmap_get_uint32(stats, key, &node->bridge);
	}
}

bool
health_line(const struct health *health, size_t *at, char line[HEALTH_LINE_BYTES])
{
	for (line[0] = '\0'; line[0] == '\0' && *at < 3 * health->count; ++*at) {
		const struct health_node *node = &health->node[*at % health->count];
		const size_t kind = *at / health->count;

		if (kind == 0 && node->sick != 0)
			(void) snprintf(line, HEALTH_LINE_BYTES, "Node %" PRIu32 "%s is degraded "
			    "and delays messages.", node->id,
			    node->sick == 1 ? ", or the path between it and this node," : "");
		else if (kind == 1 && node->id == health->bypassed)
			(void) snprintf(line, HEALTH_LINE_BYTES, "The token bypasses node %" PRIu32
			    ".", node->id);
		else if (kind == 2 && node->bridge != 0)
			(void) snprintf(line, HEALTH_LINE_BYTES, "This node reaches node %" PRIu32
			    " only through node %" PRIu32 ".", node->id, node->bridge);
	}
	return line[0] != '\0';
}

void
health_json(json_object *node, const struct health *health, size_t index)
{
	if (index >= health->count)
		return;
	json_add_uint(node, "sick", health->node[index].sick);
	json_add_bool(node, "bypassed", health->node[index].id == health->bypassed);
	json_add_uint(node, "bridge", health->node[index].bridge);
}

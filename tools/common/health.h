/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Sick members, bridged paths and the bypass, for tools that show them.
 */
#ifndef TOOLS_COMMON_HEALTH_H
#define TOOLS_COMMON_HEALTH_H

#include <corosync/cfg.h>
#include <corosync/cmap.h>
#include <corosync/util/json.h>

#define HEALTH_NODES_MAX	512u
#define HEALTH_LINE_BYTES	96u

struct health {
	char bypass_off[256];		/* the reason; empty: it is on */
	uint32_t bypassed;		/* a node, or 0 */
	size_t count;
	struct health_node {		/* in the order of the caller's nodes */
		uint32_t id, bridge;
		uint8_t sick;		/* 1: it, or its path to this node; 2: it */
	} node[HEALTH_NODES_MAX];
};

/* `link` is any link of this node.  What cannot be read stays 0. */
void health_read(cmap_handle_t stats, const corosync_cfg_node_t *nodes, size_t count,
    unsigned int link, struct health *ret_health);
/* Writes the next sentence about a fault, or returns false.  `*at` begins with 0. */
bool health_line(const struct health *health, size_t *at, char line[HEALTH_LINE_BYTES]);
/* Adds the members for the node at this place to its object. */
void health_json(json_object *node, const struct health *health, size_t index);
#endif

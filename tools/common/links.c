/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <stdbool.h>
#include <string.h>

#include "tools/common/links.h"

#pragma weak corosync_cfg_links_get

cs_error_t
links_read(corosync_cfg_handle_t handle, const corosync_cfg_node_t *nodes, size_t node_count,
    size_t max, size_t *ret_count, corosync_cfg_link_t *links)
{
	const bool older = corosync_cfg_links_get == NULL;
	size_t count = node_count;
	cs_error_t error = older ? CS_OK : corosync_cfg_links_get(handle, max, &count, links);

	*ret_count = error != CS_OK ? 0 : count < max ? count : max;
	for (size_t i = 0; older && i < *ret_count; i++) {
		const corosync_cfg_node_t *node = &nodes[i];

		links[i] = (corosync_cfg_link_t) { .nodeid = node->nodeid, .mtu = node->mtu,
		    .round_trip_ns = node->round_trip_ns, .port = node->port,
		    .enabled = !node->ignored, .connected = node->connected,
		    .tx_connected = node->member, .rx_connected = node->connected,
		    .in_use = node->member && !node->local };
		memcpy(links[i].address, node->address, sizeof links[i].address);
		memcpy(links[i].local_address, node->local_address, sizeof links[i].local_address);
	}
	return error;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Asks the daemon which nodes the cluster has.
 */
#include <stdio.h>

#include "lib/replica/driver/shell.h"

static void
key_take(cmap_handle_t cmap, const char *key, struct nodes *nodes)
{
	unsigned int position;
	int end = 0;

	if (sscanf(key, "nodelist.node.%u.%n", &position, &end) != 1 || position == UINT32_MAX)
		return;
	nodes->count = (uint32_t) most(nodes->count, position + 1);
	if (strcmp(key + end, "nodeid") == 0 && nodes->id_count < REPLICA_COUNT_MAX
	    && cmap_get_uint32(cmap, key, &nodes->id[nodes->id_count]) == CS_OK)
		nodes->id_count++;
}

cs_error_t
shell_nodes_read(cmap_handle_t cmap, struct nodes *nodes)
{
	char key[CMAP_KEYNAME_MAXLEN + 1];
	cmap_iter_handle_t keys = 0;
	cs_error_t error = cmap_iter_init(cmap, "nodelist.node.", &keys);

	nodes->count = nodes->id_count = 0;
	while (error == CS_OK
	    && (error = cmap_iter_next(cmap, keys, key, nullptr, nullptr)) == CS_OK)
		key_take(cmap, key, nodes);
	(void) cmap_iter_finalize(cmap, keys);
	if (error == CS_ERR_NO_SECTIONS && nodes->count == 0)
		error = cmap_get_uint32(cmap, "quorum.expected_votes", &nodes->count);
	return error == CS_ERR_NOT_EXIST || error == CS_ERR_NO_SECTIONS ? CS_OK : error;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Asks the daemon how many nodes the cluster has.
 */
#include <stdio.h>

#include <corosync/cmap.h>

#include "lib/replica/shell.h"

cs_error_t
shell_nodes_count(uint32_t *count)
{
	char key[CMAP_KEYNAME_MAXLEN + 1];
	cmap_iter_handle_t keys = 0;
	cmap_handle_t cmap;
	unsigned int position;
	cs_error_t error = cmap_initialize(&cmap);

	if (error != CS_OK)
		return error;
	error = cmap_iter_init(cmap, "nodelist.node.", &keys);
	while (error == CS_OK && (error = cmap_iter_next(cmap, keys, key, NULL, NULL)) == CS_OK)
		if (sscanf(key, "nodelist.node.%u.", &position) == 1 && position >= *count
		    && position < UINT32_MAX)
			*count = position + 1;
	(void) cmap_iter_finalize(cmap, keys);
	if (error == CS_ERR_NO_SECTIONS && *count == 0)
		error = cmap_get_uint32(cmap, "quorum.expected_votes", count);
	(void) cmap_finalize(cmap);
	return error == CS_ERR_NOT_EXIST || error == CS_ERR_NO_SECTIONS ? CS_OK : error;
}

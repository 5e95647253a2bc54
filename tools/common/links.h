/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The links of a node, for tools that show them.
 */
#ifndef TOOLS_COMMON_LINKS_H
#define TOOLS_COMMON_LINKS_H
#include <corosync/cfg.h>

/* As corosync_cfg_links_get(), but `*ret_count` is at most `max`.  An older libcfg lacks that
 * function, and then each of the `nodes` has link 0. */
cs_error_t links_read(corosync_cfg_handle_t handle, const corosync_cfg_node_t *nodes,
    size_t node_count, size_t max, size_t *ret_count, corosync_cfg_link_t *links);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Finds the nodes and links in trouble, because a terminal may have room for only some.
 */
#include "tools/top/top.h"

enum rank { RANK_ABSENT, RANK_DEGRADED, RANK_BAD_LINK, RANK_HEALTHY, RANK_COUNT };

/* A node that is no member has its red row among the nodes already. */
bool
link_is_bad(const struct view *view, const corosync_cfg_link_t *link)
{
	return view_node(view, link->nodeid)->member
	    && (link->loss_permille > 0 || !link->connected);
}

size_t
links_shown_count(const struct view *view)
{
	for (size_t i = 0; i < view->link_count; i++)
		if (view->link[i].link != view->link[0].link || link_is_bad(view, &view->link[i]))
			return view->link_count;
	return 0;
}

size_t
links_bad_count(const struct view *view)
{
	size_t count = 0;

	for (size_t i = 0; i < view->link_count; i++)
		count += link_is_bad(view, &view->link[i]);
	return count;
}

static enum rank
node_rank(const struct view *view, size_t index)
{
	const corosync_cfg_node_t *node = &view->node[index];
	const struct health_node *health = &view->health.node[index];

	if (!node->member && !node->local)
		return RANK_ABSENT;
	if (health->sick != 0 || node->nodeid == view->health.bypassed)
		return RANK_DEGRADED;
	for (size_t i = 0; i < view->link_count; i++)
		if (view->link[i].nodeid == node->nodeid && link_is_bad(view, &view->link[i]))
			return RANK_BAD_LINK;
	return RANK_HEALTHY;
}

void
nodes_rank(const struct view *view, size_t ret_order[VIEW_NODES_MAX])
{
	size_t count = 0;

	for (enum rank rank = 0; rank < RANK_COUNT; rank++)
		for (size_t i = 0; i < view->node_count; i++)
			if (node_rank(view, i) == rank)
				ret_order[count++] = i;
}

size_t
nodes_absent_count(const struct view *view)
{
	size_t count = 0;

	for (size_t i = 0; i < view->node_count; i++)
		count += node_rank(view, i) == RANK_ABSENT;
	return count;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include <corosync/util/text.h>

#include "exec/daemon/daemon.h"
#include "exec/daemon/daemon_keys.h"
#include "exec/services/engines.h"
#include "exec/log/log.h"
#include "exec/daemon/nodes.h"
#include "exec/ring/shell.h"
#include "exec/address/start.h"

#define LIST_BYTES	400u

/* --- before the vote ------------------------------------------------------------------------- */

/* The lowest link that works between this node and a member, if none of `kept` does; otherwise -1.
 * Each direction counts by itself, because it may work on another link. */
static int
link_needed(const struct totem *totem, uint32_t node_id, uint8_t kept)
{
	unsigned int out = 0, in = 0;

	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		const struct totem_path path = totem_path(totem, node_id, link);

		out |= (unsigned int) (path.state == TOTEM_PATH_UP && path.answers) << link;
		in |= (unsigned int) (path.state >= TOTEM_PATH_DOWN && path.incoming) << link;
	}
	if (out != 0 && (out & kept) == 0)
		return __builtin_ctz(out);
	return in != 0 && (in & kept) == 0 ? __builtin_ctz(in) : -1;
}

/* `kept` has the links of this node that stay open.  A new link counts only when it has been seen
 * to work, which needs a reload of its own.  0 or -EINVAL. */
static int
member_check(const struct daemon *d, const struct config *next, size_t at, uint8_t kept, char *why)
{
	const struct totem *totem = shell_totem(d->shell);
	const uint32_t node_id = (uint32_t) next->nodes[at].node_id;
	int needed;

	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++)
		kept &= (uint8_t) ~(!local_has_link(next, at, link) << link);
	needed = link_needed(totem, node_id, kept);
	if (!totem_peer(totem, node_id).has_links && (kept & 1) == 0)
		(void) snprintf(why, LOCAL_WHY_MAX, "link 0 cannot be removed, because node %"
		    PRIu32 " runs an older version, which has no other link; update it first",
		    node_id);
	else if (needed >= 0)
		(void) snprintf(why, LOCAL_WHY_MAX, "link %d cannot be removed, because no other "
		    "working path between node %" PRIu64 " and node %" PRIu32 " would remain; add "
		    "or repair another link first", needed, d->config.node_id, node_id);
	else
		return 0;
	return -EINVAL;
}

int
nodes_check(const struct daemon *d, struct config *next,
    const struct resolve_answer own[CONFIG_LINKS_MAX], unsigned int *ret_line,
    char why[LOCAL_WHY_MAX])
{
	size_t count;
	const struct totem_member *member = totem_members(shell_totem(d->shell), &count);
	uint8_t kept;
	int r = start_nodes_check(d->start, next, own, &kept, ret_line, why);

	if (config_node_index(next, (uint32_t) d->config.node_id) < 0)
		return r;
	for (size_t i = 0; r == 0 && i < count; i++) {
		int at = config_node_index(next, member[i].node_id);

		if (at >= 0 && member[i].node_id != d->config.node_id)
			r = member_check(d, next, (size_t) at, kept, why);
	}
	return r;
}

/* --- the change ------------------------------------------------------------------------------ */

/* Adds " Added: 4 5." if the list has something. */
static void
list_say(struct text *line, const char *what, const struct text *list)
{
	if (list->len > 0)
		text_add(line, " %s:%s.", what, list->str);
}

/* The node's address on the first link that stays and on which it has changed, or NULL. */
static const char *
address_new(const struct config *now, const struct config_node *a, const struct config *next,
    const struct config_node *b)
{
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		if (config_has_link(now, link) && config_has_link(next, link)
		    && (strcmp(a->address[link], b->address[link]) != 0
		    || config_node_port(now, a, link) != config_node_port(next, b, link)))
			return b->address[link][0] != '\0' ? b->address[link] : "none";
	}
	return NULL;
}

static bool
is_regrouped(const struct config_link *a, const struct config_link *b)
{
	return a->port != b->port || a->broadcast != b->broadcast || a->ttl != b->ttl
	    || strcmp(a->multicast, b->multicast) != 0;
}

/* Names the links that are new, gone, or have other settings.  Returns false if there are none. */
static bool
links_say(const struct config *now, const struct config *next)
{
	struct text added = TEXT_NEW(LIST_BYTES), removed = TEXT_NEW(LIST_BYTES);
	struct text changed = TEXT_NEW(LIST_BYTES), line = TEXT_NEW(4 * LIST_BYTES);

	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		bool was = config_has_link(now, link), is = config_has_link(next, link);

		if (was != is)
			text_add(is ? &added : &removed, " %" PRIu32, link);
		else if (is && is_regrouped(&now->link[link], &next->link[link]))
			text_add(&changed, " %" PRIu32, link);
	}
	list_say(&line, "Added", &added);
	list_say(&line, "Removed", &removed);
	list_say(&line, "New settings", &changed);
	if (line.len > 0)
		log_line(LOG_SUBSYS_TOTEM, LOG_NOTICE, "The links have changed.%s", line.str);
	return line.len > 0;
}

/* Names the nodes that are new, gone, or elsewhere.  Returns false if there are none. */
static bool
change_say(const struct config *now, const struct config *next)
{
	struct text added = TEXT_NEW(LIST_BYTES), removed = TEXT_NEW(LIST_BYTES);
	struct text moved = TEXT_NEW(LIST_BYTES), line = TEXT_NEW(4 * LIST_BYTES);

	for (size_t i = 0; i < next->node_count; i++) {
		const struct config_node *node = &next->nodes[i];
		int at = config_node_index(now, (uint32_t) node->node_id);
		const char *address = at < 0 ? NULL : address_new(now, &now->nodes[at], next, node);

		if (at < 0)
			text_add(&added, " %" PRIu64, node->node_id);
		else if (address != NULL)
			text_add(&moved, " %" PRIu64 " (%s)", node->node_id, address);
	}
	for (size_t i = 0; i < now->node_count; i++)
		if (config_node_index(next, (uint32_t) now->nodes[i].node_id) < 0)
			text_add(&removed, " %" PRIu64, now->nodes[i].node_id);
	list_say(&line, "Added", &added);
	list_say(&line, "Removed", &removed);
	list_say(&line, "New address", &moved);
	if (line.len == 0)
		return false;
	log_line(LOG_SUBSYS_TOTEM, LOG_NOTICE, "The node list has changed and has %zu node%s now."
	    "%s", next->node_count, next->node_count == 1 ? "" : "s", line.str);
	return true;
}

/* The other nodes wait a moment for it, and go on without it. */
static void
leave(struct daemon *d)
{
	static const char by[] = "a change of the node list, which no longer has it";
	int r = daemon_leave_soon(d, by, sizeof by - 1);

	if (r < 0)
		log_line(LOG_SUBSYS_MAIN, LOG_ERR, "This node was removed from the node list, and "
		    "cannot leave by itself: %s. Stop corosync here.", strerror(-r));
}

void
nodes_change(struct daemon *d, const struct config *next)
{
	struct shell_node nodes[CONFIG_NODES_MAX];
	bool links_changed = next->node_count > 0 && links_say(&d->config, next);
	struct totem_timing timing;
	int r;

	d->config.timing = next->timing;
	timing = daemon_timing(d);
	if (change_say(&d->config, next) || links_changed) {
		if (config_node_index(next, (uint32_t) d->config.node_id) < 0) {
			leave(d);
			return;
		}
		start_nodes_change(d->start, next);
		daemon_links_follow(d);
		daemon_links_apply(d);
		r = shell_nodes_change(d->shell, &timing, nodes, daemon_links_nodes(d, nodes));
		if (r < 0)
			log_line(LOG_SUBSYS_TOTEM, LOG_ERR, "The new node list cannot be used "
			    "completely: %s. Restart corosync here.", strerror(-r));
		engines_nodes_changed(d->engines);
	}
	start_names_follow(d->start);
	(void) daemon_keys_effective(d);	/* without memory, readers see old values */
}

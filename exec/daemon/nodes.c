/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include <corosync/util/text.h>

#include "exec/daemon/daemon.h"
#include "exec/daemon/daemon_keys.h"
#include "exec/services/engines.h"
#include "exec/log/log.h"
#include "exec/log/recorder.h"
#include "exec/os/clock.h"
#include "exec/daemon/nodes.h"
#include "exec/daemon/reload.h"
#include "exec/ring/shell.h"
#include "exec/address/start.h"

#define LIST_BYTES	400u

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
	return nullptr;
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
		else if (is && nodes_are_regrouped(&now->link[link], &next->link[link]))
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
		const char *address = at < 0
		    ? nullptr : address_new(now, &now->nodes[at], next, node);

		if (at < 0)
			text_add(&added, " %" PRIu64, node->node_id);
		else if (address != nullptr)
			text_add(&moved, " %" PRIu64 " (%s)", node->node_id, address);
	}
	for (size_t i = 0; i < now->node_count; i++) {
		const uint32_t node_id = (uint32_t) now->nodes[i].node_id;

		if (config_node_index(next, node_id) >= 0)
			continue;
		text_add(&removed, " %" PRIu32, node_id);
		record_event(&recorder_history, SITE_REMOVED, shell_now_ns(), node_id, 0);
	}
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
	static const char by[] = "its removal from the node list";
	int r = daemon_leave_soon(d, by, sizeof by - 1);

	if (r < 0)
		log_line(LOG_SUBSYS_MAIN, LOG_ERR, "This node was removed from the node list, and "
		    "cannot leave by itself: %s. Stop corosync here.", strerror(-r));
}

static void
plan_apply(struct daemon *d, const struct config *next, const struct totem_timing *timing)
{
	const struct plan_view view = start_view_next(d->start, next);
	struct shell_plan plan;
	int r;

	daemon_links_plan(d, &view, &plan);
	start_nodes_change(d->start, next);
	daemon_links_follow(d);
	daemon_links_apply(d);
	r = shell_nodes_change(d->shell, timing, &plan);
	if (r < 0)
		log_line(LOG_SUBSYS_TOTEM, LOG_ERR, "The new node list cannot be used completely: "
		    "%s. Restart corosync here.", strerror(-r));
	engines_nodes_changed(d->engines);
	reload_plan_write(d);
}

void
nodes_change(struct daemon *d, const struct config *next)
{
	bool links_changed = next->node_count > 0 && links_say(&d->config, next);
	struct totem_timing timing;

	links_changed |= next->inherited_port != d->config.inherited_port;
	d->config.timing = next->timing;
	timing = daemon_timing(d);
	if (change_say(&d->config, next) || links_changed) {
		if (config_node_index(next, (uint32_t) d->config.node_id) < 0) {
			leave(d);
			return;
		}
		plan_apply(d, next, &timing);
	}
	start_names_follow(d->start);
	(void) daemon_keys_effective(d);	/* without memory, readers see old values */
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "exec/daemon/daemon.h"
#include "exec/daemon/daemon_keys.h"
#include "exec/services/engines.h"
#include "exec/log/log.h"
#include "exec/daemon/nodes.h"
#include "exec/ring/shell.h"
#include "exec/address/start.h"

#define LIST_BYTES	400u

int
nodes_check(const struct daemon *d, struct config *next, const struct resolve_answer *own,
    unsigned int *ret_line, char why[LOCAL_WHY_MAX])
{
	return start_nodes_check(d->start, next, own, ret_line, why);
}

static void __attribute__((format(printf, 2, 3)))
add(char list[LIST_BYTES], const char *format, ...)
{
	size_t len = strlen(list);
	va_list args;

	va_start(args, format);
	(void) vsnprintf(list + len, LIST_BYTES - len, format, args);
	va_end(args);
}

/* Adds " Added: 4 5." if the list has something. */
static void
list_say(char line[3 * LIST_BYTES + 64], const char *what, const char *list)
{
	size_t len = strlen(line);

	if (list[0] != '\0')
		(void) snprintf(line + len, 3 * LIST_BYTES + 64 - len, " %s:%s.", what, list);
}

static bool
is_moved(const struct config_node *a, const struct config_node *b)
{
	return a->port != b->port || strcmp(a->address[0], b->address[0]) != 0;
}

/* Names the nodes that are new, gone, or elsewhere.  Returns false if there are none. */
static bool
change_say(const struct config *now, const struct config *next)
{
	char added[LIST_BYTES] = "", removed[LIST_BYTES] = "", moved[LIST_BYTES] = "";
	char line[3 * LIST_BYTES + 64] = "";

	for (size_t i = 0; i < next->node_count; i++) {
		const struct config_node *node = &next->nodes[i];
		int at = config_node_index(now, (uint32_t) node->node_id);

		if (at < 0)
			add(added, " %" PRIu64, node->node_id);
		else if (is_moved(&now->nodes[at], node))
			add(moved, " %" PRIu64 " (%s)", node->node_id, node->address[0]);
	}
	for (size_t i = 0; i < now->node_count; i++)
		if (config_node_index(next, (uint32_t) now->nodes[i].node_id) < 0)
			add(removed, " %" PRIu64, now->nodes[i].node_id);
	if (added[0] == '\0' && removed[0] == '\0' && moved[0] == '\0')
		return false;
	list_say(line, "Added", added);
	list_say(line, "Removed", removed);
	list_say(line, "New address", moved);
	log_line(LOG_SUBSYS_TOTEM, LOG_NOTICE, "The node list has changed and has %zu node%s now."
	    "%s", next->node_count, next->node_count == 1 ? "" : "s", line);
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

static void
address_change(struct daemon *d, const struct net_address *local)
{
	struct shell_link link = { .mtu = (uint32_t) d->config.netmtu };
	char why[LOCAL_WHY_MAX];

	if (daemon_transport_fill(d, local, &link.net, why, sizeof why) == 0)
		shell_link_set(d->shell, 0, &link);
	daemon_address_follow(d, local);
}

void
nodes_change(struct daemon *d, const struct config *next, struct net_address *local)
{
	struct net_peer peers[CONFIG_NODES_MAX];
	struct shell_node nodes[CONFIG_NODES_MAX];
	const struct net_address before = *local;
	size_t count;
	int r;

	d->config.timing = next->timing;
	if (change_say(&d->config, next)) {
		if (config_node_index(next, (uint32_t) d->config.node_id) < 0) {
			leave(d);
			return;
		}
		count = start_nodes_change(d->start, next, peers, local);
		for (size_t i = 0; i < count; i++)
			nodes[i] = (struct shell_node) { peers[i].node_id, 1,
			    { peers[i].address } };
		r = shell_nodes_change(d->shell, &next->timing, nodes, count);
		if (r < 0)
			log_line(LOG_SUBSYS_TOTEM, LOG_ERR, "The new node list cannot be used "
			    "completely: %s. Restart corosync here.", strerror(-r));
		engines_nodes_changed(d->engines, local);
		if (!net_address_equal(&before, local))
			address_change(d, local);
	}
	daemon_keys_effective(d);
}

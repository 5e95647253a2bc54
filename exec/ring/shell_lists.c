/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Node lists that differ between nodes.  Nodes that do not list each other stay apart, and no error
 * occurs.  So the daemon logs a line when
 *  - a node of this cluster sends frames and is not in the node list, or has another address there;
 *  - a node of the list sends on a link on which the list has no address for it;
 *  - a node of the list is heard for long but is not in a ring with this node;
 *  - no node of the list is heard.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "exec/base/assert.h"
#include "exec/ring/shell_internal.h"

#define PAUSE_NS	(60 * SEC_NS)	/* between two lines about one source */
#define ANY_PAUSE_NS	SEC_NS	/* for all, as sources can be forged */
#define OUTSIDE_PAUSE_NS (300 * SEC_NS)	/* between two lines of say_outside() */
#define LOOKS_SECONDS	((unsigned int) ((SHELL_LOOKS - 1) * SHELL_LOOK_NS / SEC_NS))
#define NODES_BYTES	512u
#define NODE_BYTES	(80u + NET_LINKS_MAX * (sizeof " and" + INET6_ADDRSTRLEN))
#define OTHERS		" and others"

struct shell_listed *
shell_lists_find(struct shell *shell, uint32_t node_id)
{
	for (size_t i = 0; i < shell->listed_count; i++)
		if (shell->listed[i].node_id == node_id)
			return &shell->listed[i];
	return nullptr;
}

/* Nodes that stay in the list keep their state. */
void
shell_lists_set(struct shell *shell, const struct shell_node *nodes, size_t count)
{
	struct shell_listed next[TOTEM_NODES_MAX] = { {} };

	cs_assert(count <= TOTEM_NODES_MAX);
	for (size_t i = 0; i < count; i++) {
		const struct shell_listed *old = shell_lists_find(shell, nodes[i].node_id);

		if (old != nullptr)
			next[i] = *old;
		next[i].node_id = nodes[i].node_id;
		next[i].links = nodes[i].links;
		next[i].links_said &= (uint8_t) ~nodes[i].links;
	}
	memcpy(shell->listed, next, sizeof next);
	shell->listed_count = count;
}

/* May a line about shell->source be logged now?  One that is left out starts no interval. */
static bool
line_is_due(struct shell *shell)
{
	const uint64_t now_ns = shell_now_ns(), key = net_address_hash(shell->source);

	return now_ns >= shell->any_unlisted.next_ns
	    && limiter_due(limiter_of(shell->unlisted, SHELL_UNLISTED_MAX, key), now_ns, PAUSE_NS)
	    && limiter_due(&shell->any_unlisted, now_ns, ANY_PAUSE_NS);
}

/* The node that has this address in the list; 0: none. */
static uint32_t
listed_at(const struct shell *shell, const struct net_address *source)
{
	struct net_address address;

	for (size_t i = 0; i < shell->listed_count; i++)
		if (links_peer_address_on(shell->links, shell->source_link,
		    shell->listed[i].node_id, &address) && net_address_equal(&address, source))
			return shell->listed[i].node_id;
	return 0;
}

void
shell_lists_unlisted(struct shell *shell, uint32_t sender)
{
	char address[INET6_ADDRSTRLEN], there[64] = "";
	uint32_t other;

	if (!line_is_due(shell))
		return;
	other = listed_at(shell, shell->source);
	if (other != 0)
		(void) snprintf(there, sizeof there, " (which has node %" PRIu32
		    " at this address)", other);
	shell_log(shell, "TOTEM", LOG_WARNING, "Node %" PRIu32 " at %s sends frames but is not in"
	    " this node's list%s, so it is ignored. The list must be the same on all nodes: compare"
	    " nodelist in corosync.conf on both, correct it, and run 'corosync-cfgtool -R' where it"
	    " was wrong.", sender, net_address_text(shell->source, address, sizeof address), there);
}

void
shell_lists_elsewhere(struct shell *shell, uint32_t sender, const struct net_address *listed)
{
	char address[INET6_ADDRSTRLEN], ours[INET6_ADDRSTRLEN];

	if (!line_is_due(shell))
		return;
	shell_log_named(shell, LOG_WARNING, "Node %" PRIu32 " sends from %s port %u, but the node "
	    "list has it at %s port %u, where this node sends to. If it cannot be reached there, "
	    "link %" PRIu32 " to it does not work: compare nodelist in corosync.conf on both "
	    "nodes, correct it, and run 'corosync-cfgtool -R' where it was wrong.", sender,
	    net_address_text(shell->source, address, sizeof address),
	    (unsigned int) ntohs(shell->source->sa.v4.sin_port),
	    net_address_text(listed, ours, sizeof ours),
	    (unsigned int) ntohs(listed->sa.v4.sin_port), shell->source_link);
}

void
shell_lists_other_link(struct shell *shell, struct shell_listed *sender)
{
	const uint32_t link = shell->source_link;
	char address[INET6_ADDRSTRLEN];

	if ((sender->links_said >> link & 1) != 0)
		return;
	sender->links_said |= (uint8_t) (1u << link);
	shell_log_named(shell, LOG_WARNING, "Node %" PRIu32 " sends on link %" PRIu32 " from %s, "
	    "but this node's list has no ring%" PRIu32 "_addr for it. The list must be the same on "
	    "all nodes: compare nodelist in corosync.conf on both, correct it, and run "
	    "'corosync-cfgtool -R' where it was wrong.", sender->node_id, link,
	    net_address_text(shell->source, address, sizeof address), link);
}

/* --- looks at the node list --- */

void
shell_lists_configuration(struct shell *shell, const struct totem_configuration *config)
{
	if (config->kind != TOTEM_REGULAR)
		return;
	for (size_t i = 0; i < shell->listed_count; i++) {
		struct shell_listed *one = &shell->listed[i];

		one->member = shell_has_member(config, one->node_id);
		if (!one->member)
			continue;
		shell->listed_heard = true;
		/* The last line about this node is outdated, so the next one may come at once. */
		if (one->outside_count >= SHELL_LOOKS)
			shell->outside.next_ns = 0;
		/* This also counts if the ring ends before the next look. */
		one->outside_count = 0;
	}
}

void
shell_lists_paused(struct shell *shell)
{
	for (size_t i = 0; i < shell->listed_count; i++)
		shell->listed[i].outside_count = 0;
}

/* Append a node and the addresses to which this node sends, such as " 3 at 192.0.2.3". */
static void
node_add(const struct shell *shell, struct text *nodes, uint32_t node_id)
{
	const char *name = shell_node_name(shell, node_id);
	struct text one = TEXT_NEW(NODE_BYTES);
	char text[INET6_ADDRSTRLEN];
	struct net_address address;
	size_t count = 0;

	if (strstr(nodes->str, OTHERS) != nullptr)
		return;
	text_add(&one, name == nullptr ? "%s %" PRIu32 : "%s %" PRIu32 " (%.64s)",
	    nodes->len > 0 ? "," : "", node_id, name);
	for (uint32_t link = 0; link < NET_LINKS_MAX; link++)
		if (links_peer_address_on(shell->links, link, node_id, &address))
			text_add(&one, " %s %s", count++ == 0 ? "at" : "and",
			    net_address_text(&address, text, sizeof text));
	if (count == 0)
		text_add(&one, " without an address yet");
	text_add(nodes, "%s",
	    nodes->len + one.len + sizeof OTHERS <= nodes->size ? one.str : OTHERS);
}

static void
say_outside(struct shell *shell)
{
	struct text nodes = TEXT_NEW(NODES_BYTES);

	for (size_t i = 0; i < shell->listed_count; i++)
		if (shell->listed[i].outside_count >= SHELL_LOOKS)
			node_add(shell, &nodes, shell->listed[i].node_id);
	shell_log(shell, "TOTEM", LOG_WARNING, "These nodes have been heard for %u s but are not in"
	    " a ring with this node:%s. If no earlier line names the cause, most likely they do not"
	    " hear this node, a third node does not hear them or this node, or their disk does not"
	    " answer. Compare nodelist on all nodes, with its addresses, then look for a firewall."
	    " After repeated outages, a node may also be on probation; the members log that.",
	    LOOKS_SECONDS, nodes.str);
}

static void
say_unheard(struct shell *shell)
{
	struct text nodes = TEXT_NEW(NODES_BYTES);

	for (size_t i = 0; i < shell->listed_count; i++)
		node_add(shell, &nodes, shell->listed[i].node_id);
	shell_log(shell, "TOTEM", LOG_NOTICE, "No other node of the node list has been heard since "
	    "the start:%s. If corosync runs there and no earlier line names the cause, its node "
	    "list may lack this node or have another address for it (then its log says so), "
	    "cluster_name may differ, it may be Corosync 3, whose frames this daemon cannot read, "
	    "or a firewall may block the frames.", nodes.str);
}

void
shell_lists_turn(struct shell *shell)
{
	uint64_t now_ns = shell_now_ns();
	/* The disk does not answer, so this node can be in no ring.  That was logged already. */
	bool hangs = shell->storage_error == -EINPROGRESS;
	bool outside = false;

	shell->look_count++;
	for (size_t i = 0; i < shell->listed_count; i++) {
		struct shell_listed *one = &shell->listed[i];
		bool heard = totem_hears(shell->totem, now_ns, one->node_id);

		shell->listed_heard |= heard;
		one->outside_count = heard && !one->member && !hangs ? one->outside_count + 1 : 0;
		outside |= one->outside_count >= SHELL_LOOKS;
	}
	if (outside && limiter_due(&shell->outside, now_ns, OUTSIDE_PAUSE_NS))
		say_outside(shell);
	if (shell->look_count == SHELL_LOOKS && shell->listed_count > 0 && !shell->listed_heard
	    && shell_net_config(shell)->kind == NET_UDPU)
		say_unheard(shell);
}

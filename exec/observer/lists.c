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
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include "exec/base/assert.h"
#include "exec/observer/internal.h"

#define PAUSE_NS	(60 * SEC_NS)	/* between two lines about one source */
#define ANY_PAUSE_NS	SEC_NS	/* for all, as sources can be forged */
#define OUTSIDE_PAUSE_NS (300 * SEC_NS)	/* between two lines of say_outside() */
#define LOOKS_SECONDS	((unsigned int) ((LOOKS - 1) * OBSERVER_LOOK_NS / SEC_NS))
#define NODES_BYTES	512u
#define NODE_BYTES	(80u + NET_LINKS_MAX * (sizeof " and" + INET6_ADDRSTRLEN))
#define OTHERS		" and others"

struct listed *
lists_find(struct observer *o, uint32_t node_id)
{
	for (size_t i = 0; i < o->lists.count; i++)
		if (o->lists.node[i].node_id == node_id)
			return &o->lists.node[i];
	return nullptr;
}

/* Nodes that stay in the list keep their state. */
void
observer_nodes_set(struct observer *o, const struct observer_node *nodes, size_t count)
{
	struct listed next[TOTEM_NODES_MAX] = { {} };

	cs_assert(count <= TOTEM_NODES_MAX);
	for (size_t i = 0; i < count; i++) {
		const struct listed *old = lists_find(o, nodes[i].node_id);

		if (old != nullptr)
			next[i] = *old;
		next[i].node_id = nodes[i].node_id;
		next[i].links_said &= (uint8_t) ~nodes[i].links;
	}
	memcpy(o->lists.node, next, sizeof next);
	o->lists.count = count;
}

/* May a line about this source be logged now?  One that is left out starts no interval. */
static bool
line_is_due(struct observer *o, const struct observer_source *from)
{
	const uint64_t now_ns = shell_now_ns(), key = net_address_hash(from->address);

	return now_ns >= o->lists.any_unlisted.next_ns
	    && limiter_due(limiter_of(o->lists.unlisted, UNLISTED_MAX, key), now_ns, PAUSE_NS)
	    && limiter_due(&o->lists.any_unlisted, now_ns, ANY_PAUSE_NS);
}

/* The node that has this address in the list; 0: none. */
static uint32_t
listed_at(const struct observer *o, const struct observer_source *from)
{
	struct net_address address;

	for (size_t i = 0; i < o->lists.count; i++)
		if (links_peer_address_on(o->config.links, from->link,
		    o->lists.node[i].node_id, &address)
		    && net_address_equal(&address, from->address))
			return o->lists.node[i].node_id;
	return 0;
}

void
lists_unlisted(struct observer *o, const struct observer_source *from, uint32_t sender)
{
	char address[INET6_ADDRSTRLEN], there[64] = "";
	uint32_t other;

	if (!line_is_due(o, from))
		return;
	other = listed_at(o, from);
	if (other != 0)
		(void) snprintf(there, sizeof there, " (which has node %" PRIu32
		    " at this address)", other);
	observer_log(o, "TOTEM", LOG_WARNING, "Node %" PRIu32 " at %s sends packets but is not in "
	    "this node's list%s, so it is ignored. The list must be the same on all nodes: compare "
	    "nodelist in corosync.conf on both, correct it, and run 'corosync-cfgtool -R' where it "
	    "was wrong.", sender, net_address_text(from->address, address, sizeof address), there);
}

void
observer_elsewhere(struct observer *o, const struct observer_source *from, uint32_t sender,
    const struct net_address *listed)
{
	char address[INET6_ADDRSTRLEN], ours[INET6_ADDRSTRLEN];

	if (!line_is_due(o, from))
		return;
	observer_say(o, LOG_WARNING, "Node %" PRIu32 " sends from %s port %u, but the node list "
	    "has it at %s port %u, and this node sends to that address. If it cannot be reached "
	    "there, link %" PRIu32 " to it does not work: compare nodelist in corosync.conf on "
	    "both nodes, correct it, and run 'corosync-cfgtool -R' where it was wrong.", sender,
	    net_address_text(from->address, address, sizeof address),
	    (unsigned int) ntohs(from->address->sa.v4.sin_port),
	    net_address_text(listed, ours, sizeof ours),
	    (unsigned int) ntohs(listed->sa.v4.sin_port), from->link);
}

void
observer_other_link(struct observer *o, const struct observer_source *from, uint32_t node_id)
{
	struct listed *sender = lists_find(o, node_id);
	const uint32_t link = from->link;
	char address[INET6_ADDRSTRLEN];

	cs_assert(sender != nullptr);
	if ((sender->links_said >> link & 1) != 0)
		return;
	sender->links_said |= (uint8_t) (1u << link);
	observer_say(o, LOG_WARNING, "Node %" PRIu32 " sends on link %" PRIu32 " from %s, "
	    "but this node's list has no ring%" PRIu32 "_addr for it. The list must be the same on "
	    "all nodes: compare nodelist in corosync.conf on both, correct it, and run "
	    "'corosync-cfgtool -R' where it was wrong.", sender->node_id, link,
	    net_address_text(from->address, address, sizeof address), link);
}

/* --- looks at the node list --- */

void
lists_configuration(struct observer *o, const struct totem_configuration *config)
{
	if (config->kind != TOTEM_REGULAR)
		return;
	for (size_t i = 0; i < o->lists.count; i++) {
		struct listed *one = &o->lists.node[i];

		one->member = configuration_has(config, one->node_id);
		if (!one->member)
			continue;
		o->lists.any_heard = true;
		/* The last line about this node is outdated, so the next one may come at once. */
		if (one->outside_count >= LOOKS)
			o->lists.outside.next_ns = 0;
		/* This also counts if the ring ends before the next look. */
		one->outside_count = 0;
	}
}

void
lists_paused(struct observer *o)
{
	for (size_t i = 0; i < o->lists.count; i++)
		o->lists.node[i].outside_count = 0;
}

/* Append a node and the addresses to which this node sends, such as " 3 at 192.0.2.3". */
static void
node_add(const struct observer *o, struct text *nodes, uint32_t node_id)
{
	const char *name = observed_name(o, node_id);
	struct text one = TEXT_NEW(NODE_BYTES);
	char text[INET6_ADDRSTRLEN];
	struct net_address address;
	size_t count = 0;

	if (strstr(nodes->str, OTHERS) != nullptr)
		return;
	text_add(&one, name == nullptr ? "%s %" PRIu32 : "%s %" PRIu32 " (%.64s)",
	    nodes->len > 0 ? "," : "", node_id, name);
	for (uint32_t link = 0; link < NET_LINKS_MAX; link++)
		if (links_peer_address_on(o->config.links, link, node_id, &address))
			text_add(&one, " %s %s", count++ == 0 ? "at" : "and",
			    net_address_text(&address, text, sizeof text));
	if (count == 0)
		text_add(&one, " without an address yet");
	text_add(nodes, "%s",
	    nodes->len + one.len + sizeof OTHERS <= nodes->size ? one.str : OTHERS);
}

static void
say_outside(struct observer *o)
{
	struct text nodes = TEXT_NEW(NODES_BYTES);

	for (size_t i = 0; i < o->lists.count; i++)
		if (o->lists.node[i].outside_count >= LOOKS)
			node_add(o, &nodes, o->lists.node[i].node_id);
	observer_log(o, "TOTEM", LOG_WARNING, "This node has received packets from these nodes for "
	    "%u s, but they have not joined its membership:%s. If no earlier line names the cause, "
	    "most likely they do not receive this node's packets, a third node is cut off from "
	    "them or from this node, or their disk hangs. Compare nodelist on all nodes, with its "
	    "addresses, then look for a firewall. A node may also be quarantined after repeated "
	    "outages, which the other nodes log.", LOOKS_SECONDS, nodes.str);
}

static void
say_unheard(struct observer *o)
{
	struct text nodes = TEXT_NEW(NODES_BYTES);

	for (size_t i = 0; i < o->lists.count; i++)
		node_add(o, &nodes, o->lists.node[i].node_id);
	observer_log(o, "TOTEM", LOG_NOTICE, "This node has received nothing from the other nodes "
	    "of the node list since its start:%s. If corosync runs there and no earlier line names "
	    "the cause, its node list may lack this node or have another address for it (then its "
	    "log says so), cluster_name may differ, it may be Corosync 3, whose protocol is "
	    "different, or a firewall may block the packets.", nodes.str);
}

void
observer_look(struct observer *o, bool disk_hangs)
{
	uint64_t now_ns = shell_now_ns();
	bool outside = false;

	o->lists.look_count++;
	for (size_t i = 0; i < o->lists.count; i++) {
		struct listed *one = &o->lists.node[i];
		bool heard = totem_hears(o->totem, now_ns, one->node_id);

		o->lists.any_heard |= heard;
		one->outside_count = heard && !one->member && !disk_hangs
		    ? one->outside_count + 1 : 0;
		outside |= one->outside_count >= LOOKS;
	}
	if (outside && limiter_due(&o->lists.outside, now_ns, OUTSIDE_PAUSE_NS))
		say_outside(o);
	if (o->lists.look_count == LOOKS && o->lists.count > 0 && !o->lists.any_heard
	    && observed_net(o)->kind == NET_UDPU)
		say_unheard(o);
}

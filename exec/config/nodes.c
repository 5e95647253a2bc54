/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the nodes of the list must agree on, and the node ids and ports that follow from it.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/config/config.h"
#include "exec/config/schema.h"
#include "exec/config/value.h"

/* As stock does: the IPv4 address as a number.  A name has it when it resolves; until then the id
 * stays CONFIG_UNSET. */
static void
node_id_derive(struct config *config, struct config_node *node, const char *file,
    struct config_reports *reports)
{
	struct in_addr v4;

	if (node->node_id != CONFIG_UNSET && node->node_id != 0)
		return;
	node->node_id = 0;
	if (node->refused)
		return;
	if (strchr(node->address[0], ':') != nullptr || node->address[0][0] == '\0') {
		config_report(reports, CONFIG_ERROR, file, node->line, "nodelist.node: nodeid is "
		    "missing for '%s'; allowed: a number from 1 to 4294967295 (it is optional only "
		    "with an IPv4 address%s)", config_node_address(node),
		    node->address[0][0] == '\0' ? " in ring0_addr" : "");
		return;
	}
	node->node_id = CONFIG_UNSET;
	if (inet_pton(AF_INET, node->address[0], &v4) != 1)
		return;
	node->node_id = ntohl(v4.s_addr);
	if (config->clear_node_high_bit)
		node->node_id &= 0x7fffffff;
}

/* One link has one family.  Names may have addresses of both; they are looked at when they
 * resolve. */
static void
families_agree(const struct config *config, const char *file, struct config_reports *reports)
{
	const struct config_node *first = nullptr;

	for (size_t i = 0; i < config->node_count; i++) {
		const struct config_node *node = &config->nodes[i];
		bool v6 = strchr(node->address[0], ':') != nullptr;

		if (config_address_family(node->address[0]) == AF_UNSPEC)
			continue;
		if (first == nullptr)
			first = node;
		if (v6 == (strchr(first->address[0], ':') != nullptr))
			continue;
		config_report(reports, CONFIG_ERROR, file, node->line, "nodelist.node.ring0_addr: "
		    "'%s' is an IPv%c address, but that of the node at line %u, '%s', is an IPv%c "
		    "address; allowed: addresses of one IP version", node->address[0],
		    v6 ? '6' : '4', first->line, first->address[0], v6 ? '4' : '6');
		return;
	}
}

static int
node_compare(const void *a, const void *b)
{
	const struct config_node *x = a, *y = b;

	return x->node_id < y->node_id ? -1 : x->node_id > y->node_id;
}

static bool
has_id(const struct config_node *node)
{
	return node->node_id != CONFIG_UNSET && node->node_id != 0;
}

/* Reports a node without a usable address.  Corosync 3 runs with such an entry, which reserves an
 * id and votes.  It is an error, as there, if the entry has no id or an empty address, or if no
 * node has an address. */
static void
unreachable_report(const struct config *config, struct config_node *node, const char *file,
    struct config_reports *reports)
{
	const bool is_empty = node->has_address_line && !node->is_placeholder;

	if (has_id(node) && !is_empty && config->links != 0)
		config_tolerate(reports, file, node->line, "nodelist.node: node %" PRIu64 " has no "
		    "usable address (ring0_addr), so it cannot join, but its votes are expected",
		    node->node_id);
	else
		config_report(reports, CONFIG_ERROR, file, node->line,
		    "nodelist.node: ring0_addr is missing; allowed: an address or a name");
	node->fault[0] = (uint16_t) reports->count;
}

static void
placeholder_drop(struct config_node *node, const char *file, struct config_reports *reports)
{
	if (!config_address_is_no_host(node->address[0]))
		return;
	config_tolerate(reports, file, node->line, "nodelist.node.ring0_addr: '%s' has no effect, "
	    "because it is a wildcard, multicast or broadcast address", node->address[0]);
	node->address[0][0] = '\0';
	node->is_placeholder = true;
}

/* Turns an address such as ::ffff:10.0.0.1 into an IPv4 address.  Corosync 3 does that for
 * multicast. */
static void
mapped_address_unwrap(const struct config *config, struct config_node *node)
{
	struct in6_addr v6;
	const bool is_mapped = inet_pton(AF_INET6, node->address[0], &v6) == 1
	    && IN6_IS_ADDR_V4MAPPED(&v6);

	if (is_mapped && config->transport == CONFIG_TRANSPORT_UDP)
		(void) inet_ntop(AF_INET, &v6.s6_addr[12], node->address[0], CONFIG_TEXT_MAX);
}

static void
nodes_check(struct config *config, const char *file, struct config_reports *reports)
{
	char why[CONFIG_REPORT_BYTES_MAX];

	for (size_t i = 0; i < config->node_count; i++) {
		struct config_node *node = &config->nodes[i];

		node->own_port = node->port != CONFIG_UNSET;
		if (!node->own_port)
			node->port = config->link[0].port;
		if (config_node_address(node)[0] == '\0')
			continue;
		mapped_address_unwrap(config, node);
		if (config_family_excluded(config, node->address[0], why, sizeof why))
			config_report(reports, CONFIG_ERROR, file, node->line,
			    "nodelist.node.ring0_addr: %s", why);
		node_id_derive(config, node, file, reports);
	}
	qsort(config->nodes, config->node_count, sizeof config->nodes[0], node_compare);
	for (size_t i = 1; i < config->node_count; i++) {
		const struct config_node *node = &config->nodes[i];

		if (node->node_id == node[-1].node_id && node->node_id != 0
		    && node->node_id != CONFIG_UNSET)
			config_report(reports, CONFIG_ERROR, file, node->line,
			    "nodelist.node.nodeid: %" PRIu64 " is the id of the node at line %u "
			    "too; each node needs its own", node->node_id, node[-1].line);
	}
	/* With one family allowed, each address was checked above. */
	if (config->ip_version != CONFIG_IP_4 && config->ip_version != CONFIG_IP_6)
		families_agree(config, file, reports);
	for (size_t i = 0; i < config->node_count; i++)
		placeholder_drop(&config->nodes[i], file, reports);
	config_finish_addresses(config, file, reports);
	for (size_t i = 0; i < config->node_count; i++) {
		struct config_node *node = &config->nodes[i];

		if (config_node_address(node)[0] == '\0' && !node->refused)
			unreachable_report(config, node, file, reports);
	}
}

static void
nodes_distinct(struct config *config, const char *file, struct config_reports *reports)
{
	for (size_t i = 0; i < config->node_count; i++) {
		for (size_t j = i + 1; j < config->node_count; j++) {
			struct config_node *a = &config->nodes[i], *b = &config->nodes[j];
			const bool share_socket = a->port == b->port && a->address[0][0] != '\0'
			    && strcmp(a->address[0], b->address[0]) == 0;

			if (share_socket) {
				config_tolerate(reports, file, b->line, "nodelist.node: '%s' port %"
				    PRIu64 " is also used by the node at line %u; nodes on one "
				    "machine need different ports", b->address[0], b->port,
				    a->line);
				b->fault[0] = (uint16_t) reports->count;
			}
			if (a->name[0] != '\0' && strcmp(a->name, b->name) == 0)
				config_report(reports, CONFIG_WARNING, file, b->line,
				    "nodelist.node.name: '%s' is the name of the node at line %u "
				    "too; Pacemaker does not start then", b->name, a->line);
		}
	}
}

/* The members of an interface section are an old form of the node list.  Beside the new one they
 * say nothing. */
static void
members_drop(struct config *config, const char *file, struct config_reports *reports)
{
	unsigned int member_line = 0, node_line = 0;
	size_t count = 0;

	for (size_t i = config->node_count; i-- > 0;) {
		if (config->nodes[i].member)
			member_line = config->nodes[i].line;
		else
			node_line = config->nodes[i].line;
	}
	if (member_line == 0 || node_line == 0)
		return;
	for (size_t i = 0; i < config->node_count; i++) {
		if (!config->nodes[i].member)
			config->nodes[count++] = config->nodes[i];
	}
	config_report(reports, CONFIG_NOTE, file, member_line, "totem.interface.member: the %zu "
	    "members have no effect beside the node list at line %u", config->node_count - count,
	    node_line);
	config->node_count = count;
}

static bool
is_repeated(const struct config_node *earlier, size_t count, const struct config_node *node)
{
	for (const struct config_node *other = earlier; other < earlier + count; other++) {
		const bool is_same = other->node_id == node->node_id && other->port == node->port
		    && memcmp(other->address, node->address, sizeof node->address) == 0;

		if (is_same && other->section_line != node->section_line)
			return true;
	}
	return false;
}

static bool
is_blank(const struct config_node *node)
{
	return !node->has_address_line && !has_id(node) && !node->refused;
}

/* Drops the sections that describe no further node, with which Corosync 3 runs.  People comment out
 * the lines of a retired node, and a template that is applied twice repeats the list.  The other
 * nodes are renumbered, because programs stop reading the list at the first gap. */
static void
idle_sections_drop(struct config *config, const char *file, struct config_reports *reports)
{
	size_t count = 0, blank_count = 0;

	for (size_t i = 0; i < config->node_count; i++)
		blank_count += is_blank(&config->nodes[i]);
	if (blank_count == config->node_count || config->nodes[0].member)
		return;
	for (size_t i = 0; i < config->node_count; i++) {
		struct config_node *node = &config->nodes[i];
		const char *cause = is_blank(node) ? "it has neither an address nor a nodeid"
		    : is_repeated(config->nodes, count, node) ? "an earlier nodelist has that node"
		    : nullptr;

		if (cause != nullptr) {
			config_tolerate(reports, file, node->line, "nodelist.node: this section "
			    "has no effect, because %s", cause);
			continue;
		}
		node->position = (unsigned int) count;
		config->nodes[count++] = *node;
	}
	config->node_count = count;
}

/* A file of the 1.x and 2.x generations says where to multicast, and names neither nodes nor a
 * transport. */
static void
transport_choose(struct config *config, const char *file, struct config_reports *reports)
{
	const bool is_named = config_key_line(config, "totem", "transport") != 0;

	if (config->transport == CONFIG_TRANSPORT_IBA) {
		config->verbs = true;
		config->transport = config->node_count > 0 ? CONFIG_TRANSPORT_UDPU
		    : CONFIG_TRANSPORT_UDP;
		return;
	}
	if (config->transport == CONFIG_TRANSPORT_KNET || !is_named) {
		config->is_knet = config->node_count > 0;
		config->transport = CONFIG_TRANSPORT_UDPU;
	}
	if (config->node_count > 0 || config->section_count == 0 || is_named)
		return;
	config->transport = CONFIG_TRANSPORT_UDP;
	config_report(reports, CONFIG_NOTE, file, config->sections[0].line, "totem.interface "
	    "without a node list means multicast (transport: udp), as in Corosync 1 and 2");
}

/* Then nobody knows which ids the list has. */
static bool
ids_refused(const struct config *config)
{
	for (size_t i = 0; i < config->node_count; i++) {
		if (config->nodes[i].refused)
			return true;
	}
	return false;
}

/* Files are copied from node to node with this key in them. */
static void
node_id_check(struct config *config, const char *file, struct config_reports *reports)
{
	unsigned int line = config_key_line(config, "totem", "nodeid");

	if (config->node_count == 0 || config->node_id == CONFIG_UNSET || ids_refused(config))
		return;
	config->node_id_hint = true;
	if (!config_ids_complete(config)
	    || config_node_index(config, (uint32_t) config->node_id) >= 0) {
		config_report(reports, CONFIG_NOTE, file, line, "totem.nodeid: this node is "
		    "identified by its address in the node list; the id %" PRIu64 " is used only "
		    "if several listed nodes are on this machine", config->node_id);
		return;
	}
	config_report(reports, CONFIG_WARNING, file, line, "totem.nodeid: %" PRIu64 " has no "
	    "effect: the node list sets the ids, and does not have this one", config->node_id);
	config->node_id = CONFIG_UNSET;
}

void
config_finish_nodes(struct config *config, const char *file, struct config_reports *reports)
{
	if (config->node_id == 0)
		config->node_id = CONFIG_UNSET;		/* stock: from the address */
	members_drop(config, file, reports);
	idle_sections_drop(config, file, reports);
	transport_choose(config, file, reports);
	config_finish_links(config, file, reports);
	nodes_check(config, file, reports);
	nodes_distinct(config, file, reports);
	node_id_check(config, file, reports);
	if (config->node_count == 0 && config->transport == CONFIG_TRANSPORT_UDPU)
		config_report(reports, CONFIG_ERROR, file, config->link[0].line,
		    "there is no node list, and transport udpu needs one; allowed: nodelist { "
		    "node { … } }, or transport: udp");
}

bool
config_ids_complete(const struct config *config)
{
	/* They are sorted, and CONFIG_UNSET is the largest number. */
	return config->node_count == 0
	    || config->nodes[config->node_count - 1].node_id != CONFIG_UNSET;
}

bool
config_admits_unlisted(const struct config *config)
{
	return config->node_count == 0 || !config->block_unlisted;
}

int
config_node_index(const struct config *config, uint32_t node_id)
{
	for (size_t i = 0; i < config->node_count; i++) {
		if (config->nodes[i].node_id == node_id)
			return (int) i;
	}
	return -ENOENT;
}

const char *
config_node_address(const struct config_node *node)
{
	size_t link = 0;

	while (link + 1 < CONFIG_LINKS_MAX && node->address[link][0] == '\0')
		link++;
	return node->address[link];
}

const char *
config_node_text(const struct config_node *node, char text[CONFIG_TEXT_MAX])
{
	if (node->node_id == CONFIG_UNSET || node->node_id == 0)
		(void) snprintf(text, CONFIG_TEXT_MAX, "node '%.100s'", config_node_address(node));
	else
		(void) snprintf(text, CONFIG_TEXT_MAX, "node %" PRIu64, node->node_id);
	return text;
}

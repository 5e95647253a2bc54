/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The links that follow from the interface sections and the addresses of the nodes.  A fault of
 * link 0 is an error.  A fault of a further link is a warning, and that link or address is left
 * out: versions with one link start with such a file, so this one must start too.  A reload does
 * not let such a fault in.
 */
#include <arpa/inet.h>
#include <inttypes.h>
#include <netinet/ip.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "exec/config/value.h"

struct checking {
	struct config *config;
	const char *file;
	struct config_reports *reports;
};

/* --- questions ------------------------------------------------------------------------------- */

bool
config_has_link(const struct config *config, uint32_t link)
{
	return link < CONFIG_LINKS_MAX && (config->links >> link & 1) != 0;
}

uint32_t
config_first_link(const struct config *config)
{
	return config->links == 0 ? 0 : (uint32_t) __builtin_ctz(config->links);
}

uint16_t
config_node_port(const struct config *config, const struct config_node *node, uint32_t link)
{
	return (uint16_t) (link == 0 || node->own_port ? node->port : config->link[link].port);
}

uint16_t
config_node_fallback_port(const struct config *config, const struct config_node *node,
    uint32_t link)
{
	const bool inherits = link == 0 && !node->own_port && config->inherited_port != 0;

	return inherits ? config->inherited_port : config_node_port(config, node, link);
}

enum totem_link_mode
config_link_mode(const struct config *config)
{
	return (enum totem_link_mode) (config->link_mode != CONFIG_UNSET ? config->link_mode
	    : config->rrp_mode);
}

/* Corosync 3 asks for low delay with knet over IPv4.  That bit is the class 4. */
uint8_t
config_dscp(const struct config *config, int family)
{
	if (config->ip_dscp != CONFIG_UNSET)
		return (uint8_t) config->ip_dscp;
	return config->is_knet && family == AF_INET ? IPTOS_LOWDELAY >> 2 : 0;
}

uint32_t
config_mtu_most(const struct config *config)
{
	if (config->netmtu != CONFIG_UNSET)
		return (uint32_t) config->netmtu;
	return config->verbs ? CONFIG_MTU_ETHERNET : TOTEM_MTU_JUMBO;
}

uint32_t
config_mtu(const struct config *config)
{
	uint32_t most = config_mtu_most(config);

	if (config->verbs || config->knet_mtu == 0 || config->knet_mtu > most)
		return most;
	return config->knet_mtu < CONFIG_MTU_MIN ? CONFIG_MTU_MIN : (uint32_t) config->knet_mtu;
}

static const char *
fault_text(const struct config_reports *reports, uint16_t fault)
{
	return reports->lost_count == 0 ? reports->report[fault - 1].text
	    : "a link cannot be used; 'corosync -t' shows why";
}

const char *
config_link_fault_new(const struct config *now, const struct config *next,
    const struct config_reports *reports)
{
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		if (next->link[link].fault != 0 && now->link[link].fault == 0)
			return fault_text(reports, next->link[link].fault);
		for (size_t i = 0; i < next->node_count; i++) {
			const struct config_node *node = &next->nodes[i];
			int at = config_node_index(now, (uint32_t) node->node_id);

			if (node->fault[link] != 0 && (at < 0 || now->nodes[at].fault[link] == 0))
				return fault_text(reports, node->fault[link]);
		}
	}
	return nullptr;
}

/* --- the sections ---------------------------------------------------------------------------- */

static void __attribute__((format(printf, 4, 5)))
link_fault(const struct checking *c, uint32_t link, unsigned int line, const char *format, ...)
{
	char text[CONFIG_REPORT_BYTES_MAX];
	va_list args;

	va_start(args, format);
	(void) vsnprintf(text, sizeof text, format, args);
	va_end(args);
	if (link == 0) {
		config_report(c->reports, CONFIG_ERROR, c->file, line, "%s", text);
		return;
	}
	config_report(c->reports, CONFIG_WARNING, c->file, line, "%s; link %" PRIu32 " is unusable",
	    text, link);
	c->config->link[link].fault = (uint16_t) c->reports->count;
	c->config->links &= (uint8_t) ~(1u << link);
}

static bool
has_node_list(const struct config *config)
{
	return config->node_count > 0 && !config->nodes[0].member;
}

/* Reports a section for a link above 7.  Corosync 3 skips one that has only such a number, except
 * with multicast.  A section without a number has got its position, and is never an error. */
static void
surplus_section_report(const struct checking *c, const struct config_link *section)
{
	const bool is_numbered = section->number != (uint64_t) (section - c->config->sections);
	const bool is_needed = section->has_settings
	    || c->config->transport == CONFIG_TRANSPORT_UDP;

	if (is_numbered && is_needed)
		config_report(c->reports, CONFIG_ERROR, c->file, section->line, "totem.interface: "
		    "there is no link %" PRIu64 "; allowed: links 0 to 7", section->number);
	else
		config_tolerate(c->reports, c->file, section->line, "totem.interface: there is no "
		    "link %" PRIu64 ", so this section has no effect", section->number);
}

/* Versions with one link use the section with the lowest number for it, so link 0 does the same.
 * Without a node list that section has the addresses too, and then it is only link 0. */
static void
sections_place(const struct checking *c)
{
	struct config *config = c->config;
	uint32_t lowest = CONFIG_LINKS_MAX;

	for (size_t i = 0; i < config->section_count; i++) {
		const struct config_link *section = &config->sections[i];
		struct config_link *link;

		if (section->number >= CONFIG_LINKS_MAX) {
			surplus_section_report(c, section);
			continue;
		}
		link = &config->link[section->number];
		if (link->line != 0)
			config_report(c->reports, CONFIG_WARNING, c->file, section->line,
			    "totem.interface: link %" PRIu64 " already has a section at line %u; "
			    "this one has no effect", section->number, link->line);
		else
			*link = *section;
		if (section->number < lowest)
			lowest = (uint32_t) section->number;
	}
	if (lowest == 0 || lowest == CONFIG_LINKS_MAX)
		return;
	if (has_node_list(config)) {
		uint64_t priority = config->link[0].priority;

		config->link[0] = config->link[lowest];
		config->link[0].priority = priority;
		return;
	}
	config->link[0] = config->link[lowest];
	config->link[lowest].line = 0;
}

/* The member at that place in the section of link 0, or NULL. */
static struct config_node *
member_find(struct config *config, unsigned int position)
{
	for (size_t i = 0; i < config->node_count; i++) {
		struct config_node *node = &config->nodes[i];

		if (node->section_line == config->link[0].line && node->position == position)
			return node;
	}
	return nullptr;
}

/* The section of each link lists the same nodes in the same order. */
static void
members_join(const struct checking *c)
{
	struct config *config = c->config;
	size_t count = 0;

	if (has_node_list(config) || member_find(config, 0) == nullptr)
		return;
	for (uint32_t link = 1; link < CONFIG_LINKS_MAX; link++) {
		for (size_t i = 0; i < config->node_count; i++) {
			const struct config_node *member = &config->nodes[i];
			struct config_node *node = member_find(config, member->position);

			if (member->section_line != config->link[link].line)
				continue;
			if (node != nullptr)
				memcpy(node->address[link], member->address[0], CONFIG_TEXT_MAX);
			else
				config_report(c->reports, CONFIG_WARNING, c->file, member->line,
				    "totem.interface.member: '%s' has no effect: link %" PRIu32
				    " has more members than link 0", member->address[0], link);
		}
	}
	for (size_t i = 0; i < config->node_count; i++) {
		if (config->nodes[i].section_line == config->link[0].line)
			config->nodes[count++] = config->nodes[i];
	}
	config->node_count = count;
}

/* The links for which the file has addresses.  Link 0 is never missing without a node list. */
static uint8_t
links_named(const struct config *config)
{
	uint8_t links = config->node_count == 0;

	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		bool named = config->node_count == 0 && config->link[link].line != 0;

		for (size_t i = 0; i < config->node_count; i++)
			named = named || config->nodes[i].address[link][0] != '\0';
		links |= (uint8_t) (named << link);
	}
	return links;
}

static void
family_check(const struct checking *c, uint32_t link, const char *key, const char *text)
{
	char why[CONFIG_REPORT_BYTES_MAX];

	if (config_family_excluded(c->config, text, why, sizeof why))
		link_fault(c, link, c->config->link[link].line, "totem.interface.%s: %s", key, why);
}

/* Reports an invalid multicast setting that Corosync 3 accepts.  On link 0 this is only a warning.
 * Any other link is disabled, since Corosync 3 uses multicast only on link 0. */
static void
multicast_fault(const struct checking *c, uint32_t number, const char *text)
{
	const unsigned int line = c->config->link[number].line;

	if (number == 0)
		config_tolerate(c->reports, c->file, line, "%s", text);
	else
		link_fault(c, number, line, "%s", text);
}

static void
multicast_check(const struct checking *c, uint32_t number)
{
	struct config_link *link = &c->config->link[number];
	const bool udp = c->config->transport == CONFIG_TRANSPORT_UDP;
	struct in6_addr v6;
	struct in_addr v4;

	if (link->ttl == 0 && udp)
		multicast_fault(c, number, "totem.interface.ttl: with 0, no multicast packet "
		    "leaves this machine; use a number from 1 to 255");
	if (link->broadcast && link->multicast[0] != '\0') {
		multicast_fault(c, number, "totem.interface has mcastaddr and broadcast, so "
		    "mcastaddr has no effect; delete one of them");
		link->multicast[0] = '\0';
	}
	if (link->multicast[0] == '\0') {
		if (!link->broadcast && c->config->cluster_name[0] == '\0' && udp)
			link_fault(c, number, link->line, "totem.interface.mcastaddr is missing "
			    "for transport udp; allowed: a multicast address, or a "
			    "totem.cluster_name to derive one from");
		return;
	}
	if (!(inet_pton(AF_INET, link->multicast, &v4) == 1 && IN_MULTICAST(ntohl(v4.s_addr)))
	    && !(inet_pton(AF_INET6, link->multicast, &v6) == 1 && IN6_IS_ADDR_MULTICAST(&v6)))
		link_fault(c, number, link->line, "totem.interface.mcastaddr: '%s' is not allowed; "
		    "allowed: a multicast address (224.0.0.0/4 or ff00::/8)", link->multicast);
	if (udp)
		family_check(c, number, "mcastaddr", link->multicast);
}

static void
multicast_keys_note(const struct checking *c, const struct config_link *link)
{
	const char *key = link->multicast[0] != '\0' ? "mcastaddr" : link->broadcast ? "broadcast"
	    : link->ttl != CONFIG_UNSET ? "ttl" : nullptr;

	if (key != nullptr)
		config_report(c->reports, CONFIG_NOTE, c->file, link->line, "totem.interface.%s "
		    "has no effect: it is for multicast, transport udp", key);
}

/* With a node list, an invalid bindnetaddr is only a warning, because Corosync 3 ignores it. */
static void
unused_bind_check(const struct checking *c, const struct config_link *link)
{
	if (link->bind_refusal.line != 0)
		config_tolerate(c->reports, c->file, link->bind_refusal.line, "%s; the line has no "
		    "effect, because the node list has the addresses", link->bind_refusal.text);
}

static void
bind_check(const struct checking *c, uint32_t number)
{
	const struct config_link *link = &c->config->link[number];

	family_check(c, number, "bindnetaddr", link->bind);
	/* People name the interface, because that is what they know. */
	if (link->bind[0] != '\0' && config_address_family(link->bind) == AF_UNSPEC)
		config_report(c->reports, CONFIG_NOTE, c->file, link->line,
		    "totem.interface.bindnetaddr: '%s' is taken as the name of an interface, whose "
		    "network is used", link->bind);
	if (link->bind_refusal.line != 0)
		link_fault(c, number, link->bind_refusal.line, "%s", link->bind_refusal.text);
	if (link->bind[0] == '\0' && link->bind_refusal.line == 0
	    && c->config->transport == CONFIG_TRANSPORT_UDP)
		link_fault(c, number, link->line, "totem.interface.bindnetaddr is missing; without "
		    "a nodelist it says which interface to use");
}

static void
section_check(const struct checking *c, uint32_t number)
{
	const struct config *config = c->config;
	const struct config_link *link = &config->link[number];
	const struct config_refusal *refusal = &link->multicast_refusal;

	if (refusal->line != 0)
		link_fault(c, number, refusal->line, "%s", refusal->text);
	if (config->transport == CONFIG_TRANSPORT_UDP
	    || (config->verbs && number == config_first_link(config)))
		multicast_check(c, number);
	else
		multicast_keys_note(c, link);
	if (config->node_count == 0)
		bind_check(c, number);
	else
		unused_bind_check(c, link);
}

/* The port of a section whose link has addresses is meant for that link alone, as in Corosync 3.
 * Multicast and InfiniBand cannot use two ports, so there link 0 keeps the inherited one. */
static void
first_port_choose(const struct checking *c)
{
	struct config *config = c->config;
	struct config_link *link = &config->link[0];
	const bool inherits = link->number != 0 && link->port != CONFIG_UNSET
	    && has_node_list(config) && config_has_link(config, 0);
	const bool has_two_ports = config->transport == CONFIG_TRANSPORT_UDPU && !config->verbs;

	if (!inherits)
		return;
	config_report(c->reports, CONFIG_NOTE, c->file, link->line, "totem.interface: link 0 has "
	    "no section, so it uses port %" PRIu64 " too; a section with linknumber: 0 gives it "
	    "its own port", link->port);
	if (!has_two_ports || !config_has_link(config, (uint32_t) link->number))
		return;
	config->inherited_port = (uint16_t) link->port;
	link->port = CONFIG_PORT_DEFAULT;
}

void
config_finish_links(struct config *config, const char *file, struct config_reports *reports)
{
	const struct checking c = { config, file, reports };

	sections_place(&c);
	members_join(&c);
	config->links = links_named(config);
	first_port_choose(&c);
	for (uint32_t number = 0; number < CONFIG_LINKS_MAX; number++) {
		struct config_link *link = &config->link[number];

		if (config_has_link(config, number))
			section_check(&c, number);
		else if (number > 0 && link->line != 0 && link->line != config->link[0].line)
			config_report(reports, CONFIG_WARNING, file, link->line, "totem.interface: "
			    "no node has an address on link %" PRIu32 " (ring%" PRIu32 "_addr), so "
			    "it is not used", number, number);
		link->number = number;
		if (link->port == CONFIG_UNSET)
			link->port = CONFIG_PORT_DEFAULT + number;
		if (link->ttl == CONFIG_UNSET)
			link->ttl = 1;
		for (size_t i = 0; !config_has_link(config, number) && i < config->node_count; i++)
			config->nodes[i].address[number][0] = '\0';
	}
}

/* --- the addresses on further links ---------------------------------------------------------- */

static void __attribute__((format(printf, 4, 5)))
address_warn(const struct checking *c, struct config_node *node, uint32_t link,
    const char *format, ...)
{
	char text[CONFIG_REPORT_BYTES_MAX], name[CONFIG_TEXT_MAX];
	va_list args;

	va_start(args, format);
	(void) vsnprintf(text, sizeof text, format, args);
	va_end(args);
	config_report(c->reports, CONFIG_WARNING, c->file, node->line, "link %" PRIu32 " of %s "
	    "is unusable: %s", link, config_node_text(node, name), text);
	node->fault[link] = (uint16_t) c->reports->count;
}

/* Returns false after a warning.  `*first` is the first numeric address of the link so far. */
static bool
address_fits(const struct checking *c, struct config_node *node, uint32_t link, const char **first)
{
	char *text = node->address[link], why[CONFIG_REPORT_BYTES_MAX];
	const char *hint;
	int family;

	if (config_address_read(text, /* network= */ false, &hint) < 0) {
		address_warn(c, node, link, "'%.100s' is not allowed; allowed: an IPv4 or IPv6 "
		    "address or a name%s", text, hint != nullptr ? hint : "");
		return false;
	}
	if (config_address_is_no_host(text)) {
		address_warn(c, node, link, "'%s' is a wildcard, multicast or broadcast address",
		    text);
		return false;
	}
	if (config_family_excluded(c->config, text, why, sizeof why)) {
		address_warn(c, node, link, "%s", why);
		return false;
	}
	family = config_address_family(text);
	if (family != AF_UNSPEC && *first == nullptr)
		*first = text;
	if (family == AF_UNSPEC || family == config_address_family(*first))
		return true;
	address_warn(c, node, link, "'%s' is not of the same IP version as '%s'; allowed: "
	    "addresses of one IP version on each link", text, *first);
	return false;
}

static bool
address_equal(const char *a, const char *b)
{
	struct in6_addr x, y;

	return strcasecmp(a, b) == 0 || (inet_pton(AF_INET6, a, &x) == 1
	    && inet_pton(AF_INET6, b, &y) == 1 && IN6_ARE_ADDR_EQUAL(&x, &y));
}

/* Has another node this address on the same link, or any node on a lower one?  Nodes on one machine
 * have ports of their own, and may share their addresses. */
static bool
address_taken(const struct checking *c, struct config_node *node, uint32_t link)
{
	char name[CONFIG_TEXT_MAX];

	for (size_t i = 0; i < c->config->node_count; i++) {
		const struct config_node *other = &c->config->nodes[i];

		for (uint32_t l = 0; l < link + (other != node); l++) {
			if (other->port != node->port
			    || !address_equal(other->address[l], node->address[link]))
				continue;
			address_warn(c, node, link, "'%s' is also the address of %s on link %"
			    PRIu32, node->address[link], config_node_text(other, name), l);
			return true;
		}
	}
	return false;
}

static void
addresses_check(const struct checking *c, uint32_t link)
{
	struct config *config = c->config;
	bool drop[CONFIG_NODES_MAX] = { false };
	const char *first = nullptr;

	for (size_t i = 0; i < config->node_count; i++) {
		struct config_node *node = &config->nodes[i];

		if (node->address[link][0] != '\0')
			drop[i] = link > 0 && (!address_fits(c, node, link, &first)
			    || address_taken(c, node, link));
		else if (!node->refused && config_node_address(node)[0] != '\0')
			address_warn(c, node, link, "other nodes have an address on it, but this "
			    "one has none (ring%" PRIu32 "_addr)", link);
	}
	for (size_t i = 0; i < config->node_count; i++) {
		if (drop[i])
			config->nodes[i].address[link][0] = '\0';
	}
}

void
config_finish_addresses(struct config *config, const char *file, struct config_reports *reports)
{
	const struct checking c = { config, file, reports };

	if (config->node_count == 0)
		return;
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		if (config_has_link(config, link))
			addresses_check(&c, link);
	}
	config->links = links_named(config);
}

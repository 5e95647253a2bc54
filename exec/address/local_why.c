/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <arpa/inet.h>
#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

#include <corosync/util/text.h>
#include "exec/address/local_why.h"

/* Where the lists end at the latest, so that the advice still fits behind them. */
#define WHY_NODES_END		360u
#define WHY_OURS_END		520u
#define WHY_ITEM_BYTES		128u

void
why_add(char why[LOCAL_WHY_MAX], const char *format, ...)
{
	struct text text = text_resume(why, LOCAL_WHY_MAX);
	va_list args;

	va_start(args, format);
	text_addv(&text, format, args);
	va_end(args);
}

/* False: the list is long enough. */
static bool
why_item(char why[LOCAL_WHY_MAX], size_t end, bool first, const char *item)
{
	if (strlen(why) + strlen(item) > end)
		return false;
	why_add(why, "%s %s", first ? "" : ",", item);
	return true;
}

static void
node_text(char item[WHY_ITEM_BYTES], const struct config_node *node, uint32_t link,
    const struct resolve_answer *answer)
{
	char text[INET6_ADDRSTRLEN];
	const char *address = answer->count == 0 ? "?"
	    : net_address_text(&answer->address[0], text, sizeof text);
	const bool has_address = node->address[link][0] != '\0';
	struct text out = text_begin(item, WHY_ITEM_BYTES);

	text_add(&out, "%.40s", has_address ? node->address[link] : "no address");
	if (has_address && strcmp(address, node->address[link]) != 0)
		text_add(&out, " = %s", address);
	if (node->node_id != CONFIG_UNSET)
		text_add(&out, " (node %" PRIu64 ")", node->node_id);
}

void
why_nodes(char why[LOCAL_WHY_MAX], const struct config *config, uint32_t link,
    const struct resolve_answer *answers)
{
	char item[WHY_ITEM_BYTES];
	size_t count = 0;

	why_add(why, "; looked for:");
	for (; count < config->node_count; count++) {
		node_text(item, &config->nodes[count], link, &answers[count]);
		if (!why_item(why, WHY_NODES_END, count == 0, item))
			break;
	}
	if (count < config->node_count)
		why_add(why, " and %zu more", config->node_count - count);
}

void
why_unread(char why[LOCAL_WHY_MAX], int error)
{
	why[0] = '\0';
	why_add(why, "the addresses of this machine cannot be read: %s%s", strerror(-error),
	    error == -EAFNOSUPPORT ? "; if the systemd unit has RestrictAddressFamilies, add "
	    "AF_NETLINK to it" : "");
}

/* Those of real interfaces first: they are what somebody looks for. */
void
why_ours(char why[LOCAL_WHY_MAX], const struct machine *machine)
{
	char text[INET6_ADDRSTRLEN];
	size_t count = 0;
	bool full = false;

	why_add(why, "; this machine has:");
	for (int loopback = 0; loopback < 2; loopback++) {
		for (size_t i = 0; i < machine->count && !full; i++) {
			if (machine->address[i].idle
			    || machine->address[i].loopback != (loopback == 1))
				continue;
			(void) net_address_text(&machine->address[i].address, text, sizeof text);
			full = !why_item(why, WHY_OURS_END, count == 0, text);
			count += !full;
		}
	}
	if (full)
		why_add(why, " and %zu more", machine->count - count);
	else if (count == 0)
		why_add(why, " none");
}

void
why_hosts(char why[LOCAL_WHY_MAX], const struct resolve_answer *answer)
{
	if (answer->hosts_line[0] != '\0')
		why_add(why, " (%.120s)", answer->hosts_line);
}

void
why_ambiguous(char why[LOCAL_WHY_MAX], const struct net_address *ours,
    const struct machine *machine)
{
	char text[INET6_ADDRSTRLEN];
	size_t count = 0;

	for (size_t i = 0; i < machine->count; i++)
		count += machine_address_covers(&machine->address[i], ours);
	if (count > 1 && machine_needs_scope(ours))
		why_add(why, "Several interfaces have the address %s, and %s is used.  Add "
		    "%%interface to the address to choose one.",
		    net_address_text(ours, text, sizeof text),
		    machine_has(machine, ours)->interface);
}

void
why_family_absent(char why[LOCAL_WHY_MAX], const struct net_address *wanted,
    const struct machine *machine)
{
	char text[INET6_ADDRSTRLEN];
	bool v4 = wanted->sa.any.sa_family == AF_INET;

	why_add(why, " has the IPv%c address %s, which the cluster uses, but this machine lacks it",
	    v4 ? '4' : '6', net_address_text(wanted, text, sizeof text));
	why_ours(why, machine);
	why_add(why, "; add this address, or set ip_version: ipv%c in the section totem on all "
	    "nodes", v4 ? '6' : '4');
}

/* Another node whose address and port are the same; `index` itself: there is none. */
static size_t
same_address(const struct config *config, const struct resolve_answer *answers,
    const struct local_found *found, size_t index, const struct net_address *address)
{
	struct net_address other;

	for (size_t i = 0; i < config->node_count; i++) {
		if (i != index && i != found->index
		    && local_peer(config, answers, found, i, &other)
		    && net_address_equal(address, &other))
			return i;
	}
	return index;
}

bool
why_peer(char why[LOCAL_WHY_MAX], const struct config *config,
    const struct resolve_answer *answers, const struct local_found *found, size_t index)
{
	const char *name = config->nodes[index].address[found->link];
	const struct resolve_answer *answer = &answers[index];
	bool only_loopback = true, same_family = false;
	struct net_address address;
	size_t other;

	why[0] = '\0';
	if (answer->count == 0)
		return false;
	if (local_peer(config, answers, found, index, &address)) {
		other = same_address(config, answers, found, index, &address);
		if (other == index)
			return false;
		why_add(why, "'%s'", name);
		why_hosts(why, answer);
		why_add(why, " and '%s'", config->nodes[other].address[found->link]);
		why_hosts(why, &answers[other]);
		why_add(why, " are two nodes, but have the same address; correct one of them");
		return true;
	}
	for (size_t i = 0; i < answer->count; i++) {
		int family = answer->address[i].sa.any.sa_family;

		only_loopback = only_loopback && machine_is_loopback(&answer->address[i]);
		same_family = same_family || family == found->address.sa.any.sa_family;
	}
	why_add(why, "'%s'", name);
	why_hosts(why, answer);
	if (only_loopback)
		why_add(why, " is another node, but has a loopback address here; correct it");
	else if (!same_family)
		why_add(why, " has no IPv%c address, and this node uses one; give all nodes "
		    "addresses of one family, or set totem.ip_version",
		    found->address.sa.any.sa_family == AF_INET ? '4' : '6');
	else
		why_add(why, " is another node, but has the address of this one; correct it");
	return true;
}

bool
why_group(char why[LOCAL_WHY_MAX], const struct config *config, const struct local_found *found)
{
	char ours[INET6_ADDRSTRLEN], theirs[INET6_ADDRSTRLEN];
	int family = found->address.sa.any.sa_family;
	struct net_address group;

	why[0] = '\0';
	if (config->transport != CONFIG_TRANSPORT_UDP)
		return false;
	local_multicast(config, found->link, family, &group);
	if (group.sa.any.sa_family == family)
		return false;
	why_add(why, "this node's address %s is an IPv%c address, but the multicast address %s is "
	    "an IPv%c address; allowed: addresses of one family, or totem.ip_version: ipv%c",
	    net_address_text(&found->address, ours, sizeof ours), family == AF_INET ? '4' : '6',
	    net_address_text(&group, theirs, sizeof theirs), family == AF_INET ? '6' : '4',
	    family == AF_INET ? '6' : '4');
	return true;
}

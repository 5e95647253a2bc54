/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <arpa/inet.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "exec/config/schema.h"
#include "exec/address/local.h"
#include "exec/address/local_address.h"
#include "exec/address/local_self.h"
#include "exec/address/local_why.h"

/* What all steps look at. */
struct look {
	const struct config *config;
	const struct machine *machine;
	const struct resolve_answer *answers;
	const struct resolve_answer *first_answers;	/* of link 0, which ids are made from */
	uint32_t link;
	bool self_known;
	enum config_ip_version version;
	int family;		/* of the link: the first choice that all nodes have */
	bool one_machine;
};

enum config_ip_version
local_ip_version(const struct config *config, uint32_t link)
{
	if (config->transport == CONFIG_TRANSPORT_UDP
	    && config_key_line(config, "totem", "ip_version") == 0
	    && strchr(config->link[link].multicast, ':') == nullptr)
		return CONFIG_IP_46;
	return (enum config_ip_version) config->ip_version;
}

/* --- the addresses of one node --------------------------------------------------------------- */

static bool
has_address(const struct look *look, size_t index, enum local_reach reach,
    const struct machine *machine)
{
	const struct resolve_answer *answer = &look->answers[index];

	return (resolve_allows(look->version, AF_INET)
	    && local_address_lowest(answer, AF_INET, reach, machine) != nullptr)
	    || (resolve_allows(look->version, AF_INET6)
	    && local_address_lowest(answer, AF_INET6, reach, machine) != nullptr);
}

/* Where this machine is that node. */
static const struct net_address *
address_of(const struct look *look, size_t index)
{
	const struct net_address *a = local_address_shared(look->answers,
	    look->config->node_count, index, look->family, look->machine);

	if (a == nullptr && look->one_machine)
		a = local_address_lowest(&look->answers[index], look->family, REACH_LOOPBACK,
		    look->machine);
	return a;
}

/* --- what all nodes have in common ----------------------------------------------------------- */

/* Written as a loopback address, not given one by a hosts file. */
static bool
means_loopback(const struct look *look, size_t index)
{
	const char *text = look->config->nodes[index].address[look->link];
	struct net_address a;

	return strcasecmp(text, "localhost") == 0
	    || (resolve_numeric(text, CONFIG_IP_64, &a) && machine_is_loopback(&a));
}

/* Two daemons of one machine cannot have the same address and port. */
static bool
loopbacks_distinct(const struct look *look, int family)
{
	const struct config *config = look->config;

	for (size_t i = 0; i < config->node_count; i++) {
		const struct net_address *a = local_address_lowest(&look->answers[i], family,
		    REACH_LOOPBACK, nullptr);

		for (size_t j = i + 1; a != nullptr && j < config->node_count; j++) {
			const struct net_address *b = local_address_lowest(&look->answers[j],
			    family, REACH_LOOPBACK, nullptr);

			if (b != nullptr && config->nodes[i].port == config->nodes[j].port
			    && local_address_compare(a, b) == 0)
				return false;
		}
	}
	return true;
}

static bool
on_one_machine(const struct look *look)
{
	bool all_loopback = true, all_ours = true;

	for (size_t i = 0; i < look->config->node_count; i++) {
		/* A node that lacks the link may be on another machine, which could be this one. */
		if (look->self_known && !local_has_link(look->config, i, look->link))
			continue;
		all_loopback = all_loopback && has_address(look, i, REACH_LOOPBACK, look->machine);
		all_ours = all_ours && (has_address(look, i, REACH_OTHERS, look->machine)
		    || (means_loopback(look, i)
		    && has_address(look, i, REACH_LOOPBACK, look->machine)));
	}
	return all_ours || (all_loopback && loopbacks_distinct(look, AF_INET)
	    && loopbacks_distinct(look, AF_INET6));
}

/* Does every node whose address we know have one of that family?  A name that has nothing but
 * loopback addresses here has others elsewhere. */
static bool
family_is_common(const struct look *look, int family)
{
	if (!resolve_allows(look->version, family))
		return false;
	for (size_t i = 0; i < look->config->node_count; i++) {
		const struct resolve_answer *answer = &look->answers[i];

		if (!has_address(look, i, REACH_OTHERS, nullptr)
		    && (!look->one_machine || answer->count == 0))
			continue;
		if (local_address_lowest(answer, family, REACH_OTHERS, nullptr) == nullptr
		    && (!look->one_machine
		    || local_address_lowest(answer, family, REACH_LOOPBACK, nullptr) == nullptr))
			return false;
	}
	return true;
}

/* Completes a look that has its sources and its link. */
static void
look_begin(struct look *look)
{
	bool v4_first;

	look->version = local_ip_version(look->config, look->link);
	v4_first = look->version == CONFIG_IP_4 || look->version == CONFIG_IP_46;
	look->one_machine = on_one_machine(look);
	look->family = v4_first ? AF_INET : AF_INET6;
	if (!family_is_common(look, look->family)
	    && family_is_common(look, v4_first ? AF_INET6 : AF_INET))
		look->family = v4_first ? AF_INET6 : AF_INET;
}

/* --- who we are ------------------------------------------------------------------------------ */

static bool
is_called(const struct look *look, size_t index)
{
	const struct config_node *node = &look->config->nodes[index];
	const char *host_name = look->machine->host_name;
	struct net_address a;

	return machine_is_called(host_name, node->name)
	    || (!resolve_numeric(node->address[look->link], CONFIG_IP_64, &a)
	    && machine_is_called(host_name, node->address[look->link]));
}

/* Among the nodes with an address of ours, or among all of them: which has our host name?  Returns
 * their number. */
static size_t
count_called(const struct look *look, bool ours_only, size_t *ret_index)
{
	size_t count = 0;

	for (size_t i = 0; i < look->config->node_count; i++) {
		if (!is_called(look, i)
		    || (ours_only && !has_address(look, i, REACH_OTHERS, look->machine)))
			continue;
		*ret_index = i;
		count++;
	}
	return count;
}

static size_t
count_ours(const struct look *look, enum local_reach reach, size_t *ret_index)
{
	size_t count = 0;

	for (size_t i = 0; i < look->config->node_count; i++) {
		if (!has_address(look, i, reach, look->machine))
			continue;
		*ret_index = i;
		count++;
	}
	return count;
}

/* --nodeid or totem.nodeid says it. */
static int
index_by_id(const struct look *look, size_t *ret_index, char why[LOCAL_WHY_MAX])
{
	const struct config *config = look->config;
	uint32_t node_id;

	for (size_t i = 0; i < config->node_count; i++) {
		if (!local_node_id(config, look->first_answers, i, nullptr, &node_id)
		    || node_id != config->node_id)
			continue;
		*ret_index = i;
		return 0;
	}
	why_add(why, "no node of the node list has the id %" PRIu64 " yet", config->node_id);
	why_nodes(why, config, look->link, look->answers);
	return -EAGAIN;
}

/* The file's totem.nodeid, which may be that of the node where the file was written. */
static bool
hint_fits(const struct look *look, size_t *ret_index)
{
	char why[LOCAL_WHY_MAX] = "";

	return look->config->node_id != CONFIG_UNSET && index_by_id(look, ret_index, why) == 0
	    && (has_address(look, *ret_index, REACH_OTHERS, look->machine) || (look->one_machine
	    && has_address(look, *ret_index, REACH_LOOPBACK, look->machine)));
}

static int
index_find(const struct look *look, size_t *ret_index, char why[LOCAL_WHY_MAX])
{
	const struct config *config = look->config;
	size_t count, unresolved_count = 0, loopback = 0;

	if (config->node_id != CONFIG_UNSET && !config->node_id_hint)
		return index_by_id(look, ret_index, why);
	if (hint_fits(look, ret_index))
		return 0;
	count = count_ours(look, REACH_OTHERS, ret_index);
	if (count == 1 || (count > 1 && count_called(look, /* ours_only= */ true, ret_index) == 1))
		return 0;
	if (count == 0 && look->one_machine)
		count = count_ours(look, REACH_LOOPBACK, ret_index);
	if (count == 1 || (count > 1
	    && local_self_exact(config, look->machine, look->answers, ret_index)))
		return 0;
	if (count > 1 && local_self_primary(config, look->machine, look->answers, ret_index))
		return 0;
	if (count > 1) {
		why_add(why, "%zu nodes of the node list have addresses of this machine; "
		    "totem.nodeid or the option --nodeid must select one of them", count);
		why_nodes(why, config, look->link, look->answers);
		return -EINVAL;
	}
	if (count_called(look, /* ours_only= */ false, ret_index) == 1)
		return 0;
	for (size_t i = 0; i < config->node_count; i++)
		unresolved_count += local_has_link(config, i, look->link)
		    && look->answers[i].count == 0;
	why_add(why, "no interface that is up has the address of a node of the node list%s",
	    unresolved_count > 0 ? ", and not all of its names resolve" : "");
	why_nodes(why, config, look->link, look->answers);
	why_ours(why, look->machine);
	while (loopback < config->node_count && !means_loopback(look, loopback))
		loopback++;
	if (loopback < config->node_count)
		why_add(why, "; '%.40s' is a loopback address: write one that the other nodes can "
		    "reach", config->nodes[loopback].address[look->link]);
	else
		why_add(why, "; correct this node's ring%" PRIu32 "_addr and restart, or bring its "
		    "interface up", look->link);
	return -EAGAIN;
}

/* --- the address to bind to ------------------------------------------------------------------ */

/* This machine's address in the network of another node.  NULL: there is none. */
static const struct net_address *
address_beside_others(const struct look *look, size_t index, int family)
{
	const struct machine_address *best = nullptr;

	for (size_t m = 0; m < look->machine->count; m++) {
		const struct machine_address *ours = &look->machine->address[m];

		if (ours->loopback || ours->address.sa.any.sa_family != family
		    || ours->idle || machine_is_link_local(&ours->address))
			continue;
		for (size_t i = 0; i < look->config->node_count; i++) {
			const struct net_address *other = local_address_lowest(&look->answers[i],
			    family, REACH_OTHERS, nullptr);

			if (i != index && other != nullptr
			    && machine_same_network(other, &ours->address, ours->prefix_bits)
			    && (best == nullptr || local_address_steadier(ours, best)))
				best = ours;
		}
	}
	return best != nullptr ? &best->address : nullptr;
}

static int
address_missing(const struct look *look, size_t index, char why[LOCAL_WHY_MAX])
{
	const struct config_node *node = &look->config->nodes[index];
	const struct resolve_answer *answer = &look->answers[index];
	const struct net_address *wanted = local_address_lowest(answer, look->family, REACH_OTHERS,
	    nullptr);
	char id[32] = "";

	if (node->node_id != CONFIG_UNSET)
		(void) snprintf(id, sizeof id, " (node %" PRIu64 ")", node->node_id);
	if (answer->count == 0) {
		why_add(why, "this node's name '%s'%s does not resolve", node->address[look->link],
		    id);
		return -EAGAIN;
	}
	if (!has_address(look, index, REACH_OTHERS, nullptr)) {
		why_add(why, "this node's address '%s'%s is a loopback address, which the other "
		    "nodes cannot reach", node->address[look->link], id);
		why_hosts(why, answer);
		why_add(why, ", and this machine has no address in their network");
		why_ours(why, look->machine);
		why_add(why, "; correct the address of the name");
		return -EAGAIN;
	}
	if (has_address(look, index, REACH_OTHERS, look->machine) && wanted != nullptr) {
		why_add(why, "the node '%s'%s", node->address[look->link], id);
		why_family_absent(why, wanted, look->machine);
		return -EAGAIN;
	}
	if (has_address(look, index, REACH_OTHERS, look->machine)) {
		why_add(why, "this node's address '%s'%s has another IP version than those of the "
		    "other nodes", node->address[look->link], id);
		why_nodes(why, look->config, look->link, look->answers);
		why_add(why, "; give all nodes IPv4 addresses, or all IPv6 addresses");
		return -EAGAIN;
	}
	why_add(why, "no interface that is up has this node's address '%s'%s",
	    node->address[look->link], id);
	why_hosts(why, answer);
	why_ours(why, look->machine);
	why_add(why, "; correct nodeid or the node's ring%" PRIu32 "_addr and restart, or bring "
	    "the interface up", look->link);
	return -EAGAIN;
}

static int
address_find(const struct look *look, struct local_found *found, char why[LOCAL_WHY_MAX])
{
	const size_t index = found->index;
	const struct config_node *node = &look->config->nodes[index];
	const struct net_address *a = address_of(look, index);
	char text[INET6_ADDRSTRLEN];

	if (a == nullptr && look->answers[index].count > 0
	    && !has_address(look, index, REACH_OTHERS, nullptr)) {
		const int second = look->family == AF_INET ? AF_INET6 : AF_INET;

		a = address_beside_others(look, index, look->family);
		if (a == nullptr && resolve_allows(look->version, second))
			a = address_beside_others(look, index, second);
		if (a != nullptr) {
			why_add(why, "The name '%s' of this node has only a loopback address here",
			    node->address[look->link]);
			why_hosts(why, &look->answers[index]);
			why_add(why, ", which the other nodes cannot reach; %s is used, which is "
			    "in their network.  Correct the address of the name.",
			    net_address_text(a, text, sizeof text));
		}
	}
	if (a == nullptr)
		return address_missing(look, index, why);
	why_ambiguous(why, a, look->machine);
	/* The entry has the interface, which the file need not name. */
	found->address = machine_needs_scope(a) ? machine_has(look->machine, a)->address : *a;
	resolve_port_set(&found->address, config_node_port(look->config, node, look->link));
	found->prefix_bits = machine_has(look->machine, a)->prefix_bits;
	found->one_machine = look->one_machine;
	return 0;
}

/* A copied machine often keeps the name of the other one. */
static void
name_compare(const struct look *look, size_t index, char why[LOCAL_WHY_MAX])
{
	size_t other;

	if (why[0] != '\0' || is_called(look, index) || look->one_machine
	    || count_called(look, /* ours_only= */ false, &other) != 1)
		return;
	why_add(why, "This machine has the address of node '%s'",
	    look->config->nodes[index].address[look->link]);
	why_hosts(why, &look->answers[index]);
	why_add(why, ", but the host name of node '%s'",
	    look->config->nodes[other].address[look->link]);
	why_hosts(why, &look->answers[other]);
	why_add(why, ".  The daemon identifies this node by the address; correct the host name or "
	    "the hosts file.");
}

/* The ring must know the ids of all nodes before it begins, and the file does not give this one. */
static int
id_find(const struct look *look, size_t index, const struct local_found *found,
    uint32_t *ret_node_id, char why[LOCAL_WHY_MAX])
{
	const char *name = look->config->nodes[index].address[0];

	if (local_node_id(look->config, look->first_answers, index, found, ret_node_id))
		return 0;
	why[0] = '\0';
	if (look->first_answers[index].count == 0)
		why_add(why, "the id of node '%s' is made from its IPv4 address, and the name does "
		    "not resolve; nodeid in the node list makes that unnecessary", name);
	else
		why_add(why, "nodelist.node: nodeid is missing for '%s', which has no IPv4 address "
		    "to make it from", name);
	why_hosts(why, &look->first_answers[index]);
	return -EAGAIN;
}

static int
ids_check(const struct look *look, const struct local_found *found, char why[LOCAL_WHY_MAX])
{
	const struct config *config = look->config;
	uint32_t ids[CONFIG_NODES_MAX];

	for (size_t i = 0; i < config->node_count; i++) {
		if (id_find(look, i, found, &ids[i], why) < 0)
			return -EAGAIN;
		for (size_t j = 0; j < i; j++) {
			if (ids[i] != ids[j])
				continue;
			why[0] = '\0';
			why_add(why, "the nodes '%s'", config_node_address(&config->nodes[j]));
			why_hosts(why, &look->first_answers[j]);
			why_add(why, " and '%s'", config_node_address(&config->nodes[i]));
			why_hosts(why, &look->first_answers[i]);
			why_add(why, " have the same id, %" PRIu32 "; correct an address, or give "
			    "each node a nodeid", ids[i]);
			return -EAGAIN;
		}
	}
	return 0;
}

static int
find_in_list(struct look *look, struct local_found *found, char why[LOCAL_WHY_MAX])
{
	int r;

	look_begin(look);
	r = index_find(look, &found->index, why);
	if (r == 0 && !local_has_link(look->config, found->index, look->link))
		return -ENOENT;
	if (r == 0)
		r = address_find(look, found, why);
	if (r == 0)
		r = id_find(look, found->index, found, &found->node_id, why);
	if (r == 0)
		r = ids_check(look, found, why);
	if (r == 0)
		name_compare(look, found->index, why);
	return r;
}

int
local_find(const struct config *config, const struct machine *machine,
    const struct resolve_answer *const answers[CONFIG_LINKS_MAX], uint8_t links,
    struct local_found *ret_found, char why[LOCAL_WHY_MAX])
{
	why[0] = '\0';
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		struct look look = { .config = config, .machine = machine, .link = link,
		    .answers = answers[link], .first_answers = answers[0] };
		struct local_found found = { .link = link };
		char reason[LOCAL_WHY_MAX] = "";
		int r;

		if ((links >> link & 1) == 0)
			continue;
		r = config->node_count == 0 ? local_network_find(config, machine, &found, reason)
		    : find_in_list(&look, &found, reason);
		if (r == 0 && local_self_is_doubtful(config, machine, answers, &found, reason))
			r = -EAGAIN;
		/* The lowest link explains why none could be used. */
		if (r == 0 || why[0] == '\0')
			memcpy(why, reason, LOCAL_WHY_MAX);
		if (r == 0)
			*ret_found = found;
		if (r == 0 || (r == -EINVAL && link == config_first_link(config)))
			return r;
	}
	if (why[0] == '\0')
		why_add(why, "this node has no address on a link that can be used now");
	return -EAGAIN;
}

bool
local_has_link(const struct config *config, size_t index, uint32_t link)
{
	return config_has_link(config, link)
	    && (config->node_count == 0 || config->nodes[index].address[link][0] != '\0');
}

int
local_link_find(const struct config *config, const struct machine *machine,
    const struct resolve_answer *answers, struct local_found *found, char why[LOCAL_WHY_MAX])
{
	struct look look = { .config = config, .machine = machine, .link = found->link,
	    .answers = answers, .self_known = true };

	why[0] = '\0';
	if (config->node_count == 0)
		return local_network_find(config, machine, found, why);
	look_begin(&look);
	return address_find(&look, found, why);
}

/* --- the others ------------------------------------------------------------------------------ */

bool
local_node_id(const struct config *config, const struct resolve_answer *answers, size_t index,
    const struct local_found *found, uint32_t *ret_node_id)
{
	const struct config_node *node = &config->nodes[index];
	const struct net_address *a = local_address_lowest(&answers[index], AF_INET, REACH_OTHERS,
	    nullptr);

	if (node->node_id != CONFIG_UNSET) {
		*ret_node_id = (uint32_t) node->node_id;
		return true;
	}
	if (found != nullptr && found->link != 0)
		found = nullptr;
	if (a == nullptr && found != nullptr && found->index == index
	    && found->address.sa.any.sa_family == AF_INET)
		a = &found->address;
	if (a == nullptr && found != nullptr && found->one_machine)
		a = local_address_lowest(&answers[index], AF_INET, REACH_LOOPBACK, nullptr);
	if (a == nullptr)
		return false;
	*ret_node_id = ntohl(a->sa.v4.sin_addr.s_addr);
	if (config->clear_node_high_bit)
		*ret_node_id &= 0x7fffffff;
	return true;
}

bool
local_peer(const struct config *config, const struct resolve_answer *answers,
    const struct local_found *found, size_t index, struct net_address *ret_address)
{
	int family = found->address.sa.any.sa_family;
	const struct net_address *a = local_address_near(&answers[index], &found->address,
	    found->prefix_bits);
	struct net_address address;

	if (a == nullptr && found->one_machine)
		a = local_address_lowest(&answers[index], family, REACH_LOOPBACK, nullptr);
	if (a == nullptr)
		return false;
	address = *a;
	resolve_port_set(&address, config_node_port(config, &config->nodes[index], found->link));
	if (net_address_equal(&address, &found->address))
		return false;
	/* Our socket is bound to the interface, whose number changes when it is made anew. */
	if (machine_needs_scope(&address) && machine_needs_scope(&found->address))
		address.sa.v6.sin6_scope_id = 0;
	*ret_address = address;
	return true;
}

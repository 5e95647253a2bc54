/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <arpa/inet.h>
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "exec/base/assert.h"
#include "exec/config/schema.h"
#include "exec/address/local.h"
#include "exec/address/local_address.h"
#include "exec/address/local_why.h"

/* What all steps look at. */
struct look {
	const struct config *config;
	const struct machine *machine;
	const struct resolve_answer *answers;
	enum config_ip_version version;
	int family;		/* of the ring: the first choice that all nodes have */
	bool one_machine;
};

enum config_ip_version
local_ip_version(const struct config *config)
{
	if (config->transport == CONFIG_TRANSPORT_UDP
	    && config_key_line(config, "totem", "ip_version") == 0
	    && strchr(config->link[0].multicast, ':') == NULL)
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
	    && local_address_lowest(answer, AF_INET, reach, machine) != NULL)
	    || (resolve_allows(look->version, AF_INET6)
	    && local_address_lowest(answer, AF_INET6, reach, machine) != NULL);
}

/* Where this machine is that node. */
static const struct net_address *
address_of(const struct look *look, size_t index)
{
	const struct net_address *a = local_address_shared(look->answers,
	    look->config->node_count, index, look->family, look->machine);

	if (a == NULL && look->one_machine)
		a = local_address_lowest(&look->answers[index], look->family, REACH_LOOPBACK,
		    look->machine);
	return a;
}

/* --- what all nodes have in common ----------------------------------------------------------- */

/* Written as a loopback address, not given one by a hosts file. */
static bool
means_loopback(const struct look *look, size_t index)
{
	const char *text = look->config->nodes[index].address[0];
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
		    REACH_LOOPBACK, NULL);

		for (size_t j = i + 1; a != NULL && j < config->node_count; j++) {
			const struct net_address *b = local_address_lowest(&look->answers[j],
			    family, REACH_LOOPBACK, NULL);

			if (b != NULL && config->nodes[i].port == config->nodes[j].port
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

		if (!has_address(look, i, REACH_OTHERS, NULL)
		    && (!look->one_machine || answer->count == 0))
			continue;
		if (local_address_lowest(answer, family, REACH_OTHERS, NULL) == NULL
		    && (!look->one_machine
		    || local_address_lowest(answer, family, REACH_LOOPBACK, NULL) == NULL))
			return false;
	}
	return true;
}

static struct look
look_begin(const struct config *config, const struct machine *machine,
    const struct resolve_answer *answers)
{
	struct look look = { .config = config, .machine = machine, .answers = answers,
	    .version = local_ip_version(config) };
	bool v4_first = look.version == CONFIG_IP_4 || look.version == CONFIG_IP_46;

	look.one_machine = on_one_machine(&look);
	look.family = v4_first ? AF_INET : AF_INET6;
	if (!family_is_common(&look, look.family)
	    && family_is_common(&look, v4_first ? AF_INET6 : AF_INET))
		look.family = v4_first ? AF_INET6 : AF_INET;
	return look;
}

/* --- who we are ------------------------------------------------------------------------------ */

static bool
is_called(const struct look *look, size_t index)
{
	const struct config_node *node = &look->config->nodes[index];
	const char *host_name = look->machine->host_name;
	struct net_address a;

	return machine_is_called(host_name, node->name)
	    || (!resolve_numeric(node->address[0], CONFIG_IP_64, &a)
	    && machine_is_called(host_name, node->address[0]));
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
		if (!local_node_id(config, look->answers, i, NULL, &node_id)
		    || node_id != config->node_id)
			continue;
		*ret_index = i;
		return 0;
	}
	why_add(why, "no node of the node list has the id %" PRIu64 " yet", config->node_id);
	why_nodes(why, config, look->answers);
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
	if (count == 1)
		return 0;
	if (count > 1) {
		why_add(why, "%zu nodes of the node list have addresses of this machine; "
		    "totem.nodeid or the option --nodeid must say which of them this daemon is",
		    count);
		why_nodes(why, config, look->answers);
		return -EINVAL;
	}
	if (count_called(look, /* ours_only= */ false, ret_index) == 1)
		return 0;
	for (size_t i = 0; i < config->node_count; i++)
		unresolved_count += look->answers[i].count == 0;
	why_add(why, "no interface that is up has the address of a node of the node list%s",
	    unresolved_count > 0 ? ", and not all of its names resolve" : "");
	why_nodes(why, config, look->answers);
	why_ours(why, look->machine);
	while (loopback < config->node_count && !means_loopback(look, loopback))
		loopback++;
	if (loopback < config->node_count)
		why_add(why, "; '%.40s' is a loopback address: write one that the other nodes can "
		    "reach", config->nodes[loopback].address[0]);
	else
		why_add(why, "; correct this node's ring0_addr or bring its interface up");
	return -EAGAIN;
}

/* --- the address to bind to ------------------------------------------------------------------ */

/* This machine's address in the network of another node.  NULL: there is none. */
static const struct net_address *
address_beside_others(const struct look *look, size_t index)
{
	const struct machine_address *best = NULL;

	for (size_t m = 0; m < look->machine->count; m++) {
		const struct machine_address *ours = &look->machine->address[m];

		if (ours->loopback || ours->address.sa.any.sa_family != look->family
		    || machine_is_link_local(&ours->address))
			continue;
		for (size_t i = 0; i < look->config->node_count; i++) {
			const struct net_address *other = local_address_lowest(&look->answers[i],
			    look->family, REACH_OTHERS, NULL);

			if (i != index && other != NULL
			    && machine_same_network(other, &ours->address, ours->prefix_bits)
			    && (best == NULL || local_address_steadier(ours, best)))
				best = ours;
		}
	}
	return best != NULL ? &best->address : NULL;
}

static int
address_missing(const struct look *look, size_t index, char why[LOCAL_WHY_MAX])
{
	const struct config_node *node = &look->config->nodes[index];
	const struct resolve_answer *answer = &look->answers[index];
	const struct net_address *wanted = local_address_lowest(answer, look->family, REACH_OTHERS,
	    NULL);
	char id[32] = "";

	if (node->node_id != CONFIG_UNSET)
		(void) snprintf(id, sizeof id, " (node %" PRIu64 ")", node->node_id);
	if (answer->count == 0) {
		why_add(why, "our own name '%s'%s does not resolve", node->address[0], id);
		return -EAGAIN;
	}
	if (!has_address(look, index, REACH_OTHERS, NULL)) {
		why_add(why, "our own address '%s'%s is a loopback address, which the other nodes "
		    "cannot reach", node->address[0], id);
		why_hosts(why, answer);
		why_add(why, ", and this machine has no address in their network");
		why_ours(why, look->machine);
		why_add(why, "; correct the address of the name");
		return -EAGAIN;
	}
	if (has_address(look, index, REACH_OTHERS, look->machine) && wanted != NULL) {
		why_add(why, "the node '%s'%s", node->address[0], id);
		why_family_absent(why, wanted, look->machine);
		return -EAGAIN;
	}
	if (has_address(look, index, REACH_OTHERS, look->machine)) {
		why_add(why, "our address '%s'%s is of another family than those of the other "
		    "nodes", node->address[0], id);
		why_nodes(why, look->config, look->answers);
		why_add(why, "; give all nodes IPv4 addresses, or all IPv6 addresses");
		return -EAGAIN;
	}
	why_add(why, "no interface that is up has our address '%s'%s", node->address[0], id);
	why_hosts(why, answer);
	why_ours(why, look->machine);
	why_add(why, "; correct nodeid or the node's ring0_addr, or bring the interface up");
	return -EAGAIN;
}

static int
address_find(const struct look *look, size_t index, struct net_address *ret_address,
    char why[LOCAL_WHY_MAX])
{
	const struct config_node *node = &look->config->nodes[index];
	const struct net_address *a = address_of(look, index);
	char text[INET6_ADDRSTRLEN];

	if (a == NULL && look->answers[index].count > 0
	    && !has_address(look, index, REACH_OTHERS, NULL)) {
		a = address_beside_others(look, index);
		if (a != NULL) {
			why_add(why, "The name '%s' of this node has only a loopback address here",
			    node->address[0]);
			why_hosts(why, &look->answers[index]);
			why_add(why, ", which the other nodes cannot reach; %s is used, which is "
			    "in their network.  Correct the address of the name.",
			    net_address_text(a, text, sizeof text));
		}
	}
	if (a == NULL)
		return address_missing(look, index, why);
	*ret_address = *a;
	resolve_port_set(ret_address, (uint16_t) node->port);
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
	    look->config->nodes[index].address[0]);
	why_hosts(why, &look->answers[index]);
	why_add(why, ", but the host name of node '%s'", look->config->nodes[other].address[0]);
	why_hosts(why, &look->answers[other]);
	why_add(why, ".  The address counts; correct the host name or the hosts file.");
}

/* The ring must know the ids of all nodes before it begins, and the file does not give this one. */
static int
id_find(const struct look *look, size_t index, const struct local_found *found,
    uint32_t *ret_node_id, char why[LOCAL_WHY_MAX])
{
	const char *name = look->config->nodes[index].address[0];

	if (local_node_id(look->config, look->answers, index, found, ret_node_id))
		return 0;
	why[0] = '\0';
	if (look->answers[index].count == 0)
		why_add(why, "the id of node '%s' is made from its IPv4 address, and the name does "
		    "not resolve; nodeid in the node list makes that unnecessary", name);
	else
		why_add(why, "nodelist.node: nodeid is missing for '%s', which has no IPv4 address "
		    "to make it from", name);
	why_hosts(why, &look->answers[index]);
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
			why_add(why, "the nodes '%s'", config->nodes[j].address[0]);
			why_hosts(why, &look->answers[j]);
			why_add(why, " and '%s'", config->nodes[i].address[0]);
			why_hosts(why, &look->answers[i]);
			why_add(why, " have one id, %" PRIu32 "; correct an address, or give each "
			    "node a nodeid", ids[i]);
			return -EAGAIN;
		}
	}
	return 0;
}

static int
find_in_list(const struct config *config, const struct machine *machine,
    const struct resolve_answer *answers, struct local_found *ret_found, char why[LOCAL_WHY_MAX])
{
	const struct look look = look_begin(config, machine, answers);
	struct local_found found = { .one_machine = look.one_machine };
	int r = index_find(&look, &found.index, why);

	if (r == 0)
		r = address_find(&look, found.index, &found.address, why);
	if (r < 0)
		return r;
	found.prefix_bits = machine_has(machine, &found.address)->prefix_bits;
	r = id_find(&look, found.index, &found, &found.node_id, why);
	if (r == 0)
		r = ids_check(&look, &found, why);
	if (r < 0)
		return r;
	name_compare(&look, found.index, why);
	*ret_found = found;
	return 0;
}

/* --- no node list: the interface that bindnetaddr names -------------------------------------- */

static const struct machine_address *
interface_find(const struct config *config, const struct machine *machine)
{
	enum config_ip_version version = local_ip_version(config);
	int first = version == CONFIG_IP_4 || version == CONFIG_IP_46 ? AF_INET : AF_INET6;
	const struct machine_address *best = NULL;
	struct net_address bind;
	bool numeric = resolve_numeric(config->link[0].bind, version, &bind);

	for (size_t i = 0; i < machine->count; i++) {
		const struct machine_address *ours = &machine->address[i];
		int family = ours->address.sa.any.sa_family;

		if (numeric && machine_same_network(&bind, &ours->address,
		    family == AF_INET ? 32 : 128))
			return ours;		/* an exact address wins */
		if (numeric ? !machine_same_network(&bind, &ours->address, ours->prefix_bits)
		    : strcmp(config->link[0].bind, ours->interface) != 0
		    || !resolve_allows(version, family))
			continue;
		if (best == NULL || local_address_steadier(ours, best)
		    || (family == first && best->address.sa.any.sa_family != first))
			best = ours;
	}
	return best;
}

static int
find_by_network(const struct config *config, const struct machine *machine,
    struct local_found *ret_found, char why[LOCAL_WHY_MAX])
{
	const struct machine_address *best = interface_find(config, machine);
	uint64_t node_id = config->node_id;

	if (best == NULL) {
		why_add(why, "no interface that is up has an address in the network of "
		    "bindnetaddr %s", config->link[0].bind);
		why_ours(why, machine);
		why_add(why, "; correct bindnetaddr or bring the interface up");
		return -EAGAIN;
	}
	if (node_id == CONFIG_UNSET && best->address.sa.any.sa_family == AF_INET) {
		node_id = ntohl(best->address.sa.v4.sin_addr.s_addr);
		if (config->clear_node_high_bit)
			node_id &= 0x7fffffff;
	}
	if (node_id == CONFIG_UNSET) {
		why_add(why, "totem.nodeid is missing: an IPv6 address does not give a node id");
		return -EINVAL;
	}
	*ret_found = (struct local_found) { .node_id = (uint32_t) node_id,
	    .address = best->address, .prefix_bits = best->prefix_bits };
	resolve_port_set(&ret_found->address, (uint16_t) config->link[0].port);
	if (best->loopback)
		why_add(why, "The address in bindnetaddr is a loopback address, so no other "
		    "machine can join this node.  Write the address of the cluster's network.");
	return 0;
}

int
local_find(const struct config *config, const struct machine *machine,
    const struct resolve_answer *answers, struct local_found *ret_found, char why[LOCAL_WHY_MAX])
{
	why[0] = '\0';
	return config->node_count == 0 ? find_by_network(config, machine, ret_found, why)
	    : find_in_list(config, machine, answers, ret_found, why);
}

/* --- the others ------------------------------------------------------------------------------ */

bool
local_node_id(const struct config *config, const struct resolve_answer *answers, size_t index,
    const struct local_found *found, uint32_t *ret_node_id)
{
	const struct config_node *node = &config->nodes[index];
	const struct net_address *a = local_address_lowest(&answers[index], AF_INET, REACH_OTHERS,
	    NULL);

	if (node->node_id != CONFIG_UNSET) {
		*ret_node_id = (uint32_t) node->node_id;
		return true;
	}
	if (a == NULL && found != NULL && found->index == index
	    && found->address.sa.any.sa_family == AF_INET)
		a = &found->address;
	if (a == NULL && found != NULL && found->one_machine)
		a = local_address_lowest(&answers[index], AF_INET, REACH_LOOPBACK, NULL);
	if (a == NULL)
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

	if (a == NULL && found->one_machine)
		a = local_address_lowest(&answers[index], family, REACH_LOOPBACK, NULL);
	if (a == NULL)
		return false;
	address = *a;
	resolve_port_set(&address, (uint16_t) config->nodes[index].port);
	if (net_address_equal(&address, &found->address))
		return false;
	*ret_address = address;
	return true;
}

void
local_multicast(const struct config *config, int family, struct net_address *ret_group)
{
	uint16_t low = (uint16_t) totem_cluster_hash(config->cluster_name);
	struct net_address a = { 0 };
	char text[INET6_ADDRSTRLEN];
	bool known;

	if (config->link[0].broadcast)
		(void) snprintf(text, sizeof text, "255.255.255.255");
	else if (config->link[0].multicast[0] != '\0')
		(void) snprintf(text, sizeof text, "%.*s", (int) sizeof text - 1,
		    config->link[0].multicast);
	else if (family == AF_INET)
		(void) snprintf(text, sizeof text, "239.192.%u.%u",
		    (unsigned int) low >> 8, low & 0xffu);
	else
		(void) snprintf(text, sizeof text, "ff15::%x", low);
	known = resolve_numeric(text, CONFIG_IP_64, &a);
	cs_assert(known);	/* config_finish() checked what the file says */
	resolve_port_set(&a, (uint16_t) config->link[0].port);
	*ret_group = a;
}

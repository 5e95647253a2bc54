/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The addresses and ports of this node on one link.  See plan.h for the rules.
 */
#include <string.h>

#include "exec/address/local_address.h"
#include "exec/address/local_why.h"
#include "exec/address/plan.h"
#include "exec/base/assert.h"

struct choosing {
	const struct plan_input *in;
	const struct config_node *node;
	const struct resolve_answer *answers, *own;
	struct local_found released;	/* the choice of 0.4.0; its address may have len 0 */
	const struct plan_link *used;	/* NULL: the link is not open */
	bool is_name;
	struct plan_link *result;
};

static bool
is_only_loopback(const struct resolve_answer *answer)
{
	for (size_t i = 0; i < answer->count; i++)
		if (!machine_is_loopback(&answer->address[i]))
			return false;
	return answer->count > 0;
}

static bool
has_unresolved(const struct choosing *c)
{
	for (size_t i = 0; i < c->in->config->node_count; i++)
		if (local_has_link(c->in->config, i, c->released.link) && c->answers[i].count == 0)
			return true;
	return false;
}

/* --- the list -------------------------------------------------------------------------------- */

static bool
is_listed(const struct plan_link *link, const struct net_address *address)
{
	for (size_t i = 0; i < link->count; i++)
		if (net_address_same_host(&link->local[i].address, address))
			return true;
	return false;
}

/* Adds the address with each port of the file.  The port in use comes first. */
static void
local_add(const struct choosing *c, struct local_found local)
{
	const uint32_t number = c->released.link;
	const uint16_t ports[] = { config_node_port(c->in->config, c->node, number),
	    config_node_fallback_port(c->in->config, c->node, number) };
	const size_t first = c->used != nullptr
	    && resolve_port(&c->used->local[0].address) == ports[1];
	const size_t port_count = ports[0] == ports[1] ? 1 : 2;
	struct plan_link *link = c->result;

	if (local.address.len == 0 || is_listed(link, &local.address))
		return;
	local.index = c->released.index;
	for (size_t i = 0; i < port_count && link->count < NET_LOCALS_MAX; i++) {
		resolve_port_set(&local.address, ports[i ^ first]);
		link->local[link->count++] = local;
	}
}

static struct local_found
local_of(const struct choosing *c, const struct machine_address *ours)
{
	struct local_found local = c->released;

	local.address = ours->address;
	local.prefix_bits = ours->prefix_bits;
	return local;
}

/* --- the candidates -------------------------------------------------------------------------- */

static size_t
peers_near(const struct choosing *c, const struct machine_address *ours)
{
	return local_address_peers(c->answers, c->in->config->node_count, c->released.index,
	    &ours->address, ours->prefix_bits);
}

static bool
is_usable(const struct choosing *c, const struct machine_address *ours)
{
	const enum config_ip_version version = local_ip_version(c->in->config, c->released.link);

	return !ours->idle && !ours->tentative && !machine_is_loopback(&ours->address)
	    && !machine_is_link_local(&ours->address)
	    && resolve_allows(version, ours->address.sa.any.sa_family);
}

static bool
is_answer(const struct resolve_answer *answer, const struct machine_address *ours)
{
	for (size_t i = 0; i < answer->count; i++)
		if (machine_address_is(ours, &answer->address[i]))
			return true;
	return false;
}

/* Has a peer addresses of this family, but none in the network of one of our name's addresses? */
static bool
has_routed_peer(const struct choosing *c, int family)
{
	for (size_t i = 0; i < c->in->config->node_count; i++) {
		const struct resolve_answer *peer = &c->answers[i];
		bool is_routed = i != c->released.index
		    && local_address_lowest(peer, family, REACH_OTHERS, nullptr) != nullptr;

		for (size_t k = 0; is_routed && k < c->own->count; k++) {
			const struct net_address *a = &c->own->address[k];
			const struct machine_address *ours = machine_has(c->in->machine, a);

			if (ours != nullptr && a->sa.any.sa_family == family)
				is_routed = !machine_same_network(a, local_address_near(peer, a,
				    ours->prefix_bits), ours->prefix_bits);
		}
		if (is_routed)
			return true;
	}
	return false;
}

/* A3: could a peer know this node by that address? */
static bool
is_fallback(const struct choosing *c, const struct machine_address *ours)
{
	if (!is_usable(c, ours))
		return false;
	if (is_only_loopback(c->own))
		return !c->released.one_machine && peers_near(c, ours) > 0;
	if (!is_answer(c->own, ours))
		return false;
	return peers_near(c, ours) > 0 || has_routed_peer(c, ours->address.sa.any.sa_family);
}

static void
fallbacks_add(const struct choosing *c, bool floating)
{
	const struct machine *machine = c->in->machine;

	for (size_t i = 0; i < machine->count; i++) {
		const struct machine_address *ours = &machine->address[i];

		if (is_fallback(c, ours) && machine_is_floating(machine, ours) == floating)
			local_add(c, local_of(c, ours));
	}
}

/* A2.  InfiniBand has no fallbacks, so it must keep the choice of 0.4.0. */
static struct local_found
preferred_find(const struct choosing *c)
{
	const struct machine *machine = c->in->machine;
	const struct machine_address *released = machine_has(machine, &c->released.address);
	const bool may_differ = c->is_name && !c->in->config->verbs && released != nullptr;

	if (!may_differ || !machine_is_floating(machine, released))
		return c->released;
	for (size_t i = 0; i < machine->count; i++) {
		const struct machine_address *ours = &machine->address[i];
		const bool is_candidate = ours->address.len == released->address.len
		    && strcmp(ours->interface, released->interface) == 0 && is_usable(c, ours)
		    && is_answer(c->own, ours);

		if (!is_candidate || machine_is_floating(machine, ours))
			continue;
		if (peers_near(c, ours) >= peers_near(c, released))
			return local_of(c, ours);
	}
	return c->released;
}

/* The link that has shown which node this is counts as it is, because a start waits for it. */
static void
released_find(struct choosing *c, const struct local_found *proof)
{
	const struct plan_input *in = c->in;
	struct local_found found = c->released;
	char *why = c->result->why, group[LOCAL_WHY_MAX];

	if (proof->address.len != 0 && proof->link == found.link) {
		c->released = *proof;
		return;
	}
	if (local_link_find(in->config, in->machine, c->answers, &found, why) < 0)
		return;
	if (machine_has(in->machine, &found.address)->tentative) {
		why[0] = '\0';
		why_add(why, "the kernel is still checking it for duplicates");
	} else if (why_group(group, in->config, &found)) {
		memcpy(why, group, sizeof group);
	} else {
		c->released = found;
	}
}

/* --- the choice ------------------------------------------------------------------------------ */

static bool
keeps_address(const struct choosing *c)
{
	const struct plan_input *in = c->in;
	const uint32_t link = c->released.link;
	const char *before = in->used_config->nodes[in->used->index].address[link];
	const bool is_unchanged = strcmp(before, c->node->address[link]) == 0;
	const bool is_on_loopback = machine_is_loopback(&c->used->local[0].address);

	/* A name with only a loopback address says nothing against the address in use. */
	if (c->released.address.len == 0)
		return is_unchanged || (c->is_name && is_only_loopback(c->own));
	/* Such a name must not take a node off the network either. */
	if (c->is_name && machine_is_loopback(&c->released.address) && !is_on_loopback)
		return true;
	if (!is_unchanged)
		return false;	/* A4 */
	if (!in->is_alone)
		return true;
	if (is_on_loopback)
		return c->released.one_machine;		/* A5 */
	return !c->used->is_provisional;
}

static void
listed_choose(const struct choosing *c)
{
	const struct config *config = c->in->config;
	const bool keeps = c->used != nullptr && keeps_address(c);
	const bool has_fallbacks = c->is_name && config->transport == CONFIG_TRANSPORT_UDPU
	    && !config->verbs;
	const bool is_confirmed = keeps && !(c->used->is_provisional && c->in->is_alone)
	    && c->released.address.len != 0;
	struct local_found first = keeps ? c->used->local[0] : preferred_find(c);

	if (c->released.address.len != 0)
		first.one_machine = c->released.one_machine;
	local_add(c, first);
	c->result->is_provisional = c->is_name && !is_confirmed && has_unresolved(c);
	if (!has_fallbacks)
		return;
	if (!machine_needs_scope(&c->released.address)) {
		local_add(c, preferred_find(c));
		local_add(c, c->released);
	}
	fallbacks_add(c, /* floating= */ false);
	fallbacks_add(c, /* floating= */ true);
}

void
plan_link_make(const struct plan_input *in, struct plan *plan, uint32_t link)
{
	struct choosing c = { .in = in, .node = &in->config->nodes[plan->index],
	    .answers = in->answers[link], .own = &in->answers[link][plan->index],
	    .released = { .node_id = plan->node_id, .index = plan->index, .link = link },
	    .result = &plan->link[link] };
	struct net_address literal;

	cs_assert(in->used != plan);
	if (in->used != nullptr && in->used->link[link].count > 0)
		c.used = &in->used->link[link];
	if (c.used == nullptr && (in->answered >> link & 1) == 0)
		return;
	c.is_name = !resolve_numeric(c.node->address[link], CONFIG_IP_64, &literal);
	released_find(&c, &plan->proof);
	if (in->config->node_count > 0) {
		listed_choose(&c);
		return;
	}
	c.result->local[0] = c.used != nullptr ? c.used->local[0] : c.released;
	c.result->count = c.result->local[0].address.len != 0;
}

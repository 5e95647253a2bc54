/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The ids of a plan, and the paths that follow from its addresses.  See plan.h for the rules.
 */
#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "exec/address/local_self.h"
#include "exec/address/local_why.h"
#include "exec/address/plan.h"

int
plan_entry_find(const struct config *config, uint32_t link, const char *text)
{
	for (size_t i = 0; i < config->node_count && text[0] != '\0'; i++)
		if (strcmp(config->nodes[i].address[link], text) == 0)
			return (int) i;
	return -ENOENT;
}

uint8_t
plan_moves(const struct config *now, const struct config *next, uint32_t node_id)
{
	const int was = config_node_index(now, node_id), is = config_node_index(next, node_id);
	uint8_t links = 0;

	for (uint32_t link = 0; was >= 0 && is >= 0 && link < CONFIG_LINKS_MAX; link++) {
		const struct config_node *a = &now->nodes[was], *b = &next->nodes[is];
		const uint16_t port = config_node_port(next, b, link);
		const uint16_t fallback = config_node_fallback_port(now, a, link);
		const bool keeps_ports = config_node_port(now, a, link) == port
		    && (fallback == port || fallback == config_node_fallback_port(next, b, link));

		if (!local_has_link(next, (size_t) is, link))
			continue;
		if (!keeps_ports || strcmp(a->address[link], b->address[link]) != 0)
			links |= (uint8_t) (1u << link);
	}
	return links;
}

/* --- the ids --------------------------------------------------------------------------------- */

static int
ids_begin(const struct plan_input *in, struct plan *plan, char why[LOCAL_WHY_MAX])
{
	const struct config *config = in->config;
	struct local_found *proof = &plan->proof;
	int r = local_find(config, in->machine, in->answers, in->answered, proof, why);
	const bool may_presume = r == -EAGAIN && in->answered == config->links;

	if (may_presume && local_self_find(config, in->machine, in->answers, proof, why))
		r = 0;
	if (r < 0)
		return r;
	plan->node_id = proof->node_id;
	plan->index = proof->index;
	for (size_t i = 0; i < config->node_count; i++)
		(void) local_node_id(config, in->answers[0], i, proof, &plan->ids[i]);
	return 0;
}

/* A6 */
static int
id_keep(const struct plan_input *in, struct plan *plan, size_t index, char why[LOCAL_WHY_MAX])
{
	const struct config_node *nodes = in->config->nodes, *node = &nodes[index];
	const int was = node->node_id != CONFIG_UNSET ? -ENOENT
	    : plan_entry_find(in->used_config, 0, node->address[0]);

	if (was >= 0) {
		plan->ids[index] = (uint32_t) in->used_config->nodes[was].node_id;
	} else if (!local_node_id(in->config, in->answers[0], index, nullptr, &plan->ids[index])) {
		why_add(why, "the new node '%s' has no nodeid, and its address is not known yet; "
		    "give it a nodeid", node->address[0]);
		return -EINVAL;
	}
	for (size_t i = 0; i < index; i++) {
		if (plan->ids[i] != plan->ids[index])
			continue;
		why_add(why, "the nodes '%s' and '%s' have the same id %" PRIu32,
		    config_node_address(&nodes[i]), config_node_address(node), plan->ids[i]);
		return -EINVAL;
	}
	return 0;
}

/* Has that entry the address and port to which the daemon is bound, or for which it waits? */
static bool
is_running_here(const struct plan_input *in, size_t index, uint32_t link)
{
	const struct config_node *node = &in->config->nodes[index];
	const struct config_node *ours = &in->used_config->nodes[in->used->index];
	const struct net_address *bound = &in->used->link[link].local[0].address;

	if (!local_has_link(in->config, index, link))
		return false;
	if (config_node_port(in->config, node, link)
	    != config_node_port(in->used_config, ours, link))
		return false;
	for (size_t i = 0; i < in->answers[link][index].count; i++)
		if (net_address_same_host(&in->answers[link][index].address[i], bound))
			return true;
	return strcmp(node->address[link], ours->address[link]) == 0;
}

static int
ids_keep(const struct plan_input *in, struct plan *plan, char why[LOCAL_WHY_MAX])
{
	const size_t count = in->config->node_count;

	plan->node_id = in->used->node_id;
	for (plan->index = 0; plan->index < count; plan->index++)
		if (id_keep(in, plan, plan->index, why) < 0)
			return -EINVAL;
	for (plan->index = 0; plan->index < count; plan->index++)
		if (plan->ids[plan->index] == plan->node_id)
			return 0;
	for (size_t i = 0; i < count * CONFIG_LINKS_MAX; i++) {
		plan->index = i / CONFIG_LINKS_MAX;
		if (!is_running_here(in, plan->index, i % CONFIG_LINKS_MAX))
			continue;
		why_add(why, "the id of node %" PRIu32 " cannot change while its corosync runs; "
		    "stop it there first", plan->node_id);
		return -EINVAL;
	}
	plan->is_removed = count > 0;
	return 0;
}

int
plan_make(const struct plan_input *in, struct plan *plan, char why[LOCAL_WHY_MAX])
{
	int r;

	memset(plan, 0, sizeof *plan);
	why[0] = '\0';
	r = in->used == nullptr ? ids_begin(in, plan, why) : ids_keep(in, plan, why);
	if (r < 0 || plan->is_removed)
		return r;
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++)
		if (local_has_link(in->config, plan->index, link))
			plan_link_make(in, plan, link);
	return 0;
}

/* --- the paths ------------------------------------------------------------------------------- */

struct path_list {
	const struct config *config;
	const struct plan_link *link;
	const struct config_node *peer;
	struct net_path *path;
	size_t count;
};

static void
path_add(struct path_list *list, struct net_path path, uint16_t port)
{
	resolve_port_set(&path.remote, port);
	for (size_t i = 0; i < list->link->count; i++)
		if (net_address_equal(&list->link->local[i].address, &path.remote))
			return;
	for (size_t i = 0; i < list->count; i++)
		if (net_path_equal(&list->path[i], &path))
			return;
	if (list->count < NET_PATHS_MAX)
		list->path[list->count++] = path;
}

/* Both ends have their usual port, or both have their fallback. */
static void
paths_add(struct path_list *list, const struct local_found *local, const struct net_address *remote)
{
	const struct config *config = list->config;
	const struct config_node *own = &config->nodes[local->index];
	const struct net_path path = { local->address, *remote };
	const uint16_t port = resolve_port(&local->address);

	if (port == config_node_port(config, own, local->link))
		path_add(list, path, config_node_port(config, list->peer, local->link));
	if (port == config_node_fallback_port(config, own, local->link))
		path_add(list, path, config_node_fallback_port(config, list->peer, local->link));
}

/* Is this further address of the peer as close to ours as the chosen one? */
static bool
is_alternative(const struct local_found *local, const struct net_address *chosen,
    const struct net_address *other)
{
	if (other->len != chosen->len || machine_is_loopback(other) || machine_is_link_local(other))
		return false;
	return machine_same_network(other, &local->address, local->prefix_bits)
	    || !machine_same_network(chosen, &local->address, local->prefix_bits);
}

size_t
plan_paths(const struct config *config, const struct resolve_answer *answers,
    const struct plan_link *link, size_t index, struct net_path ret_paths[NET_PATHS_MAX])
{
	struct path_list list = { config, link, &config->nodes[index], ret_paths, 0 };
	struct net_address chosen[NET_LOCALS_MAX] = { { .len = 0 } };

	for (size_t i = 0; i < link->count; i++)
		if (local_peer(config, answers, &link->local[i], index, &chosen[i]))
			paths_add(&list, &link->local[i], &chosen[i]);
	for (size_t i = 0; i < link->count; i++)
		for (size_t k = 0; k < answers[index].count; k++)
			if (is_alternative(&link->local[i], &chosen[i], &answers[index].address[k]))
				paths_add(&list, &link->local[i], &answers[index].address[k]);
	return list.count;
}

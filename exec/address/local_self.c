/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <stdio.h>
#include <string.h>

#include "exec/address/local_self.h"
#include "exec/os/state_file.h"

#define NOBODY		SIZE_MAX
#define MISNAMED_FILE	"wrong-host-name"	/* contains that name, or nothing */

/* What the addresses of this machine say about a node. */
enum sign {
	SIGN_OWN = 1,		/* it has an address of the node, perhaps an idle one */
	SIGN_SHARED = 2,	/* the same, but other networks may have it too, such as fe80::1 */
	SIGN_TAKEN = 4,		/* another machine has it */
	SIGN_BESIDE = 8,	/* it has another address in the node's network */
};

static unsigned int
sign_of(const struct machine_address *ours, const struct net_address *a)
{
	if (machine_is_loopback(a))
		return 0;
	if (!machine_address_is(ours, a) && !machine_address_covers(ours, a))
		return !machine_is_link_local(a) && !ours->duplicate
		    && machine_same_network(a, &ours->address, ours->prefix_bits) ? SIGN_BESIDE : 0;
	if (ours->duplicate)
		return SIGN_TAKEN;
	return machine_needs_scope(a) && a->sa.v6.sin6_scope_id == 0 ? SIGN_SHARED : SIGN_OWN;
}

static unsigned int
signs_of(const struct config *config, const struct machine *machine,
    const struct resolve_answer *const answers[CONFIG_LINKS_MAX], size_t index)
{
	unsigned int signs = 0;

	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		if (!config_has_link(config, link))
			continue;
		for (size_t k = 0; k < answers[link][index].count; k++)
			for (size_t m = 0; m < machine->count; m++)
				signs |= sign_of(&machine->address[m],
				    &answers[link][index].address[k]);
	}
	return signs;
}

static bool
is_id_given(const struct config *config)
{
	return config->node_id != CONFIG_UNSET && !config->node_id_hint;
}

/* The only node that has this machine's host name, or NOBODY. */
static size_t
index_called(const struct config *config, const struct machine *machine)
{
	size_t index = NOBODY, count = 0;

	for (size_t i = 0; i < config->node_count; i++) {
		const struct config_node *node = &config->nodes[i];
		bool called = machine_is_called(machine->host_name, node->name);
		struct net_address a;

		for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++)
			called = called || (!resolve_numeric(node->address[link], CONFIG_IP_64, &a)
			    && machine_is_called(machine->host_name, node->address[link]));
		if (called && count++ == 0)
			index = i;
	}
	return count == 1 ? index : NOBODY;
}

static bool
is_called_otherwise(const struct config *config, const struct machine *machine, size_t index)
{
	const size_t called = index_called(config, machine);

	return called != NOBODY && called != index;
}

bool
local_self_exact(const struct config *config, const struct machine *machine,
    const struct resolve_answer *answers, size_t *ret_index)
{
	size_t count = 0;

	for (size_t i = 0; i < config->node_count; i++) {
		bool has = false;

		for (size_t k = 0; k < answers[i].count; k++)
			for (size_t m = 0; m < machine->count; m++)
				has |= machine_address_is(&machine->address[m],
				    &answers[i].address[k]);
		if (has && count++ == 0)
			*ret_index = i;
	}
	return count == 1 && !is_called_otherwise(config, machine, *ret_index);
}

bool
local_self_is_refuted(const struct config *config, const struct machine *machine,
    const struct resolve_answer *const answers[CONFIG_LINKS_MAX], size_t index,
    char why[LOCAL_WHY_MAX])
{
	const char *name = config_node_address(&config->nodes[index]);
	unsigned int signs;

	if (config->node_count == 0)
		return false;
	signs = signs_of(config, machine, answers, index);
	if ((signs & SIGN_OWN) != 0)
		return false;
	if ((signs & (SIGN_TAKEN | SIGN_SHARED)) == SIGN_TAKEN) {
		(void) snprintf(why, LOCAL_WHY_MAX, "another machine has the address of node '%s' "
		    "('ip address' shows 'dadfailed'); give each machine its own address", name);
		return true;
	}
	for (size_t i = 0; i < config->node_count; i++) {
		if ((signs_of(config, machine, answers, i)
		    & ((signs & SIGN_SHARED) != 0 ? SIGN_OWN : SIGN_OWN | SIGN_SHARED)) == 0)
			continue;
		(void) snprintf(why, LOCAL_WHY_MAX, "this machine was identified as node '%.200s', "
		    "but has an address of node '%.200s'; correct its host name, --nodeid or the "
		    "address", name, config_node_address(&config->nodes[i]));
		return true;
	}
	return false;
}

bool
local_self_is_doubtful(const struct config *config, const struct machine *machine,
    const struct resolve_answer *const answers[CONFIG_LINKS_MAX], const struct local_found *found,
    char why[LOCAL_WHY_MAX])
{
	const size_t called = index_called(config, machine);
	size_t count = 0;

	if (config->node_count == 0 || found->one_machine || is_id_given(config)
	    || (signs_of(config, machine, answers, found->index) & SIGN_OWN) != 0)
		return false;
	for (size_t i = 0; i < config->node_count; i++)
		count += (signs_of(config, machine, answers, i) & SIGN_SHARED) != 0;
	if (called == found->index || (called == NOBODY && count <= 1))
		return local_self_is_refuted(config, machine, answers, found->index, why);
	(void) snprintf(why, LOCAL_WHY_MAX, "this machine has the link-local address '%s', but not "
	    "that node's host name; correct the host name, or add %%interface to the addresses",
	    config->nodes[found->index].address[found->link]);
	return true;
}

/* The ring must know the ids of all nodes before it begins. */
static bool
ids_find(const struct config *config, const struct resolve_answer *answers,
    uint32_t ret_ids[CONFIG_NODES_MAX])
{
	for (size_t i = 0; i < config->node_count; i++) {
		if (!local_node_id(config, answers, i, nullptr, &ret_ids[i]))
			return false;
		for (size_t k = 0; k < i; k++)
			if (ret_ids[k] == ret_ids[i])
				return false;
	}
	return true;
}

/* A node whose names do not resolve may have a working network, and must not act as if it had none.
 * An address with an interface fails only while that is missing. */
static bool
knows_address(const struct config *config,
    const struct resolve_answer *const answers[CONFIG_LINKS_MAX], size_t index)
{
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++)
		if (config_has_link(config, link) && (answers[link][index].count > 0
		    || strchr(config->nodes[index].address[link], '%') != nullptr))
			return true;
	return false;
}

bool
local_self_find(const struct config *config, const struct machine *machine,
    const struct resolve_answer *const answers[CONFIG_LINKS_MAX], struct local_found *ret_found,
    char why[LOCAL_WHY_MAX])
{
	const size_t named = machine->misnamed ? NOBODY : index_called(config, machine);
	size_t count = 0;
	uint32_t ids[CONFIG_NODES_MAX];
	bool is_beside = false;

	*ret_found = (struct local_found) { .node_id = (uint32_t) config->node_id,
	    .link = config_first_link(config) };
	if (config->node_count == 0)
		return config->node_id != CONFIG_UNSET;
	if (!ids_find(config, answers[0], ids))
		return false;
	for (size_t i = 0; i < config->node_count; i++)
		is_beside |= (signs_of(config, machine, answers, i) & SIGN_BESIDE) != 0;
	for (size_t i = 0; i < config->node_count; i++) {
		const unsigned int signs = signs_of(config, machine, answers, i);
		const bool has = (signs & (SIGN_OWN | SIGN_SHARED)) != 0;

		if (is_id_given(config) ? ids[i] != config->node_id
		    : named == NOBODY ? !has : i != named || (!has && is_beside))
			continue;
		ret_found->index = i;
		ret_found->node_id = ids[i];
		count++;
	}
	return count == 1 && knows_address(config, answers, ret_found->index)
	    && !local_self_is_refuted(config, machine, answers, ret_found->index, why);
}

void
local_self_recall(const char *state_dir, struct machine *machine)
{
	char path[STATE_PATH_MAX], name[MACHINE_NAME_MAX] = "";

	(void) snprintf(path, sizeof path, "%s/" MISNAMED_FILE, state_dir);
	machine->misnamed = state_file_read(path, name, sizeof name - 1) > 0
	    && strcmp(name, machine->host_name) == 0;
}

void
local_self_remember(const char *state_dir, const struct config *config, struct machine *machine,
    size_t index)
{
	if (machine->misnamed == is_called_otherwise(config, machine, index))
		return;
	machine->misnamed = !machine->misnamed;
	(void) state_file_write(state_dir, MISNAMED_FILE, machine->host_name,
	    machine->misnamed ? strlen(machine->host_name) : 0, /* durable= */ true);
}

/* False also if the name has an address elsewhere, and only a floating one here. */
static bool
is_primary_here(const struct machine *machine, const struct resolve_answer *answer)
{
	bool is_elsewhere = false, floats_here = false;

	for (size_t i = 0; i < answer->count; i++) {
		const struct machine_address *ours = machine_has(machine, &answer->address[i]);

		if (machine_is_loopback(&answer->address[i]))
			continue;
		if (ours != nullptr && !machine_is_floating(machine, ours))
			return true;
		is_elsewhere |= ours == nullptr;
		floats_here |= ours != nullptr;
	}
	return floats_here && !is_elsewhere;
}

bool
local_self_primary(const struct config *config, const struct machine *machine,
    const struct resolve_answer *answers, size_t *ret_index)
{
	size_t count = 0;

	for (size_t i = 0; i < config->node_count; i++) {
		if (!is_primary_here(machine, &answers[i]))
			continue;
		*ret_index = i;
		count++;
	}
	return count == 1;
}

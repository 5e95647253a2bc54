/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The node list changes while the daemon runs.  The new list has another order, so what is known of
 * each name moves with its text.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "exec/base/assert.h"
#include "exec/address/start_internal.h"

static int
index_of_address(const struct config *config, const char *text)
{
	for (size_t i = 0; i < config->node_count; i++)
		if (strcmp(config->nodes[i].address[0], text) == 0)
			return (int) i;
	return -ENOENT;
}

/* What is known of the nodes of `next`, in their order. */
static void
next_fill(struct start *s, const struct config *next)
{
	for (size_t i = 0; i < next->node_count; i++) {
		const char *text = next->nodes[i].address[0];
		int at = index_of_address(s->config, text);

		if (at >= 0) {
			s->next_answer[i] = s->answer[at];
			s->next_name[i] = s->name[at];
			continue;
		}
		s->next_answer[i] = (struct resolve_answer) { .count = 0 };
		s->next_name[i] = (struct start_name) { .numeric = resolve_numeric(text,
		    CONFIG_IP_64, &s->next_answer[i].address[0]) };
		s->next_answer[i].count = s->next_name[i].numeric;
		if (s->next_own.count > 0 && strcmp(text, s->next_own.name) == 0)
			s->next_answer[i] = s->next_own;
	}
}

static int
refuse(const struct config_node *node, unsigned int *ret_line)
{
	*ret_line = node->line;
	return -EINVAL;
}

/* The ids that the file does not give. */
static int
ids_complete(struct start *s, struct config *next, unsigned int *ret_line, char *why)
{
	for (size_t i = 0; i < next->node_count; i++) {
		struct config_node *node = &next->nodes[i];
		int at = index_of_address(s->config, node->address[0]);
		uint32_t node_id;

		if (node->node_id != CONFIG_UNSET)
			continue;
		if (at >= 0 && s->config->nodes[at].node_id != CONFIG_UNSET) {
			node->node_id = s->config->nodes[at].node_id;
			continue;
		}
		if (!local_node_id(next, s->next_answer, i, NULL, &node_id)) {
			(void) snprintf(why, LOCAL_WHY_MAX, "the new node '%s' has no nodeid, and "
			    "its address is not known yet; give it a nodeid", node->address[0]);
			return refuse(node, ret_line);
		}
		node->node_id = node_id;
	}
	return 0;
}

static void
ids_sort(struct config *next)
{
	for (size_t i = 1; i < next->node_count; i++) {
		struct config_node node = next->nodes[i];
		size_t at = i;

		while (at > 0 && next->nodes[at - 1].node_id > node.node_id) {
			next->nodes[at] = next->nodes[at - 1];
			at--;
		}
		if (at != i)
			next->nodes[at] = node;
	}
}

static int
ids_unique(const struct config *next, unsigned int *ret_line, char *why)
{
	for (size_t i = 1; i < next->node_count; i++) {
		const struct config_node *a = &next->nodes[i - 1], *b = &next->nodes[i];

		if (a->node_id != b->node_id)
			continue;
		(void) snprintf(why, LOCAL_WHY_MAX, "the nodes '%s' and '%s' have the same id %"
		    PRIu64, a->address[0], b->address[0], a->node_id);
		return refuse(b, ret_line);
	}
	return 0;
}

/* Is this the address and port to which this daemon is bound? */
static bool
is_our_address(const struct start *s, const struct config *next, size_t index)
{
	const struct config_node *node = &next->nodes[index];
	const struct config_node *ours = &s->config->nodes[s->local.index];

	for (size_t i = 0; i < s->next_answer[index].count; i++) {
		struct net_address address = s->next_answer[index].address[i];

		resolve_port_set(&address, (uint16_t) node->port);
		if (net_address_equal(&address, &s->local.address))
			return true;
	}
	return node->port == ours->port && strcmp(node->address[0], ours->address[0]) == 0;
}

/* The hosts file of many machines gives their own name a loopback address only.  It says nothing,
 * so this node stays where it is, as it does not use such an address when it starts. */
static bool
is_only_loopback(const struct start *s, size_t index)
{
	const struct resolve_answer *answer = &s->next_answer[index];
	bool loopback = answer->count > 0 && !s->next_name[index].numeric && !s->local.one_machine;

	for (size_t i = 0; i < answer->count; i++)
		loopback = loopback && machine_is_loopback(&answer->address[i]);
	return loopback;
}

static bool
address_stays(const struct start *s, const struct config *next, size_t index)
{
	return is_our_address(s, next, index)
	    || (next->nodes[index].port == s->config->nodes[s->local.index].port
	    && is_only_loopback(s, index));
}

/* Can this daemon be bound to it?  0 or -errno. */
static int
address_try(const struct net_address *address)
{
	int fd = socket(address->sa.any.sa_family, SOCK_DGRAM | SOCK_CLOEXEC, 0), r = 0;

	if (fd < 0)
		return -errno;
	if (bind(fd, &address->sa.any, address->len) < 0)
		r = -errno;
	(void) close(fd);
	return r;
}

/* The new address of this node: one that its machine has.  0 or -errno. */
static int
address_find(const struct start *s, const struct config *next, size_t index,
    struct net_address *ret_address)
{
	const struct resolve_answer *answer = &s->next_answer[index];
	int r = -EAFNOSUPPORT;

	for (size_t i = 0; i < answer->count && r < 0; i++) {
		*ret_address = answer->address[i];
		if (ret_address->sa.any.sa_family != s->local.address.sa.any.sa_family
		    || (machine_is_loopback(ret_address) && !s->next_name[index].numeric
		    && !s->local.one_machine))
			continue;
		resolve_port_set(ret_address, (uint16_t) next->nodes[index].port);
		r = address_try(ret_address);
	}
	return r;
}

static const char *
address_error(int r, const struct resolve_answer *answer)
{
	if (answer->count == 0)
		return "the name does not resolve";
	if (r == -EAFNOSUPPORT)
		return "it is of another family than the addresses of the ring, so stop all "
		    "daemons and start them with the new file";
	return r == -EADDRNOTAVAIL ? "this machine does not have it" : strerror(-r);
}

/* This daemon keeps its id as long as it runs. */
static int
self_check(const struct start *s, const struct config *next, unsigned int *ret_line, char *why)
{
	struct net_address address;
	int r;

	int at = config_node_index(next, s->local.node_id);

	for (size_t i = 0; i < next->node_count; i++) {
		if (at >= 0 ? i != (size_t) at || address_stays(s, next, i)
		    : !is_our_address(s, next, i))
			continue;
		r = at >= 0 ? address_find(s, next, i, &address) : 0;
		if (at >= 0 && r == 0)
			continue;
		if (at >= 0)
			(void) snprintf(why, LOCAL_WHY_MAX, "the new address '%s' of node %" PRIu32
			    " cannot be used there yet: %s", next->nodes[i].address[0],
			    s->local.node_id, address_error(r, &s->next_answer[i]));
		else
			(void) snprintf(why, LOCAL_WHY_MAX, "the id of node %" PRIu32 " cannot "
			    "change while its corosync runs; stop it there first",
			    s->local.node_id);
		return refuse(&next->nodes[i], ret_line);
	}
	return 0;
}

int
start_nodes_check(struct start *s, struct config *next, const struct resolve_answer *own,
    unsigned int *ret_line, char why[LOCAL_WHY_MAX])
{
	int r;

	cs_assert(s->begun);
	s->next_own = *own;
	*ret_line = 0;
	if ((next->node_count == 0) != (s->config->node_count == 0)) {
		(void) snprintf(why, LOCAL_WHY_MAX, "a cluster %s a node list cannot get %s while "
		    "it runs; stop all daemons and start them with the new file, or take the "
		    "change back", next->node_count == 0 ? "with" : "without",
		    next->node_count == 0 ? "rid of it" : "one");
		return -EINVAL;
	}
	next_fill(s, next);
	r = ids_complete(s, next, ret_line, why);
	if (r < 0)
		return r;
	ids_sort(next);
	next_fill(s, next);
	r = ids_unique(next, ret_line, why);
	return r < 0 ? r : self_check(s, next, ret_line, why);
}

size_t
start_nodes_change(struct start *s, const struct config *next,
    struct net_peer peers[CONFIG_NODES_MAX], struct net_address *ret_local)
{
	int at = config_node_index(next, s->local.node_id);
	size_t count = 0;

	cs_assert(s->begun && (at >= 0 || next->node_count == 0));
	next_fill(s, next);
	if (at >= 0 && !address_stays(s, next, (size_t) at))
		(void) address_find(s, next, (size_t) at, &s->local.address);
	memcpy(s->answer, s->next_answer, sizeof s->answer);
	memcpy(s->name, s->next_name, sizeof s->name);
	s->local.index = at >= 0 ? (size_t) at : 0;
	*ret_local = s->local.address;
	memcpy(s->config->nodes, next->nodes, next->node_count * sizeof next->nodes[0]);
	s->config->node_count = next->node_count;
	for (size_t i = 0; i < next->node_count; i++)
		if (i != s->local.index)
			start_peer_fill(s, i, &peers[count++]);
	start_names_ask(s);
	return count;
}

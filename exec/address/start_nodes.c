/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The node list and the links change while the daemon runs.  The new list has another order, so
 * what is known of each name moves with its text.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "exec/base/assert.h"
#include "exec/address/local_address.h"
#include "exec/address/start_internal.h"

/* --- what is known --------------------------------------------------------------------------- */

int
start_room(struct start *s, const struct config *config)
{
	for (uint32_t number = 0; number < CONFIG_LINKS_MAX; number++) {
		struct start_link *link = &s->link[number];

		if (number > 0 && !config_has_link(config, number))
			continue;
		if (link->now == NULL)
			link->now = calloc(1, sizeof *link->now);
		if (link->next == NULL)
			link->next = calloc(1, sizeof *link->next);
		if (link->now == NULL || link->next == NULL)
			return -ENOMEM;
	}
	return 0;
}

void
start_name_init(struct start_names *names, size_t index, const char *text)
{
	struct resolve_answer *answer = &names->answer[index];

	*answer = (struct resolve_answer) { .count = 0 };
	answer->count = resolve_numeric(text, CONFIG_IP_64, &answer->address[0]);
	names->name[index] = (struct start_name) { .fixed = answer->count > 0 || text[0] == '\0' };
}

const struct net_address *
start_link(const struct start *s, uint32_t link)
{
	return &s->link[link].local.address;
}

struct net_address
start_link_expected(const struct start *s, uint32_t link)
{
	const enum config_ip_version version = local_ip_version(s->config, link);
	struct net_address address = *start_link(s, link);
	bool v4 = version == CONFIG_IP_4 || version == CONFIG_IP_46;

	if (s->config->node_count == 0 || !config_has_link(s->config, link))
		return address;
	for (int i = 0; i < 2 && address.len == 0; i++, v4 = !v4) {
		const struct net_address *a = local_address_lowest(
		    &s->link[link].now->answer[s->index], v4 ? AF_INET : AF_INET6, REACH_OTHERS,
		    NULL);

		if (a == NULL)
			continue;
		address = *a;
		resolve_port_set(&address, config_node_port(s->config, &s->config->nodes[s->index],
		    link));
	}
	return address;
}

void
start_peer_fill(const struct start *s, uint32_t link, size_t index, struct net_peer *ret_peer)
{
	*ret_peer = (struct net_peer) { .node_id = (uint32_t) s->config->nodes[index].node_id };
	if (start_link(s, link)->len > 0)
		(void) local_peer(s->config, s->link[link].now->answer, &s->link[link].local, index,
		    &ret_peer->address);
}

size_t
start_peers(const struct start *s, uint32_t link, struct net_peer peers[CONFIG_NODES_MAX])
{
	size_t count = 0;

	for (size_t i = 0; i < s->config->node_count; i++) {
		if (i != s->index)
			start_peer_fill(s, link, i, &peers[count++]);
	}
	return count;
}

static int
index_of_address(const struct config *config, uint32_t link, const char *text)
{
	for (size_t i = 0; i < config->node_count && text[0] != '\0'; i++)
		if (strcmp(config->nodes[i].address[link], text) == 0)
			return (int) i;
	return -ENOENT;
}

/* What is known of the nodes of `next`, in their order. */
static void
next_fill(struct start *s, const struct config *next)
{
	for (uint32_t number = 0; number < CONFIG_LINKS_MAX; number++) {
		struct start_link *link = &s->link[number];

		for (size_t i = 0; link->next != NULL && i < next->node_count; i++) {
			const char *text = next->nodes[i].address[number];
			int at = index_of_address(s->config, number, text);

			start_name_init(link->next, i, text);
			if (at >= 0) {
				link->next->answer[i] = link->now->answer[at];
				link->next->name[i] = link->now->name[at];
			} else if (link->next_own.count > 0
			    && strcmp(text, link->next_own.name) == 0) {
				link->next->answer[i] = link->next_own;
			}
		}
	}
}

/* --- the ids --------------------------------------------------------------------------------- */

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
		int at = index_of_address(s->config, 0, node->address[0]);
		uint32_t node_id;

		if (node->node_id != CONFIG_UNSET)
			continue;
		if (at >= 0 && s->config->nodes[at].node_id != CONFIG_UNSET) {
			node->node_id = s->config->nodes[at].node_id;
			continue;
		}
		if (!local_node_id(next, s->link[0].next->answer, i, NULL, &node_id)) {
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
		    PRIu64, config_node_address(a), config_node_address(b), a->node_id);
		return refuse(b, ret_line);
	}
	return 0;
}

/* --- the addresses of this node -------------------------------------------------------------- */

/* One node of the new list on one link. */
struct place {
	const struct start *s;
	const struct start_link *link;
	const char *text;
	const struct resolve_answer *answer;
	bool fixed;
	uint16_t port;
	bool unchanged;		/* the file in use has this text and port for this daemon */
};

static struct place
place_of(const struct start *s, const struct config *next, size_t index, uint32_t link)
{
	const struct config_node *node = &next->nodes[index], *ours = &s->config->nodes[s->index];
	struct place place = { .s = s, .link = &s->link[link], .text = node->address[link],
	    .answer = &s->link[link].next->answer[index],
	    .fixed = s->link[link].next->name[index].fixed,
	    .port = config_node_port(next, node, link) };

	place.unchanged = place.port == config_node_port(s->config, ours, link)
	    && strcmp(place.text, ours->address[link]) == 0;
	return place;
}

/* Is this the address and port to which this daemon is bound, or for which it waits? */
static bool
is_ours(const struct place *place)
{
	for (size_t i = 0; i < place->answer->count; i++) {
		struct net_address address = place->answer->address[i];

		resolve_port_set(&address, place->port);
		if (net_address_equal(&address, &place->link->local.address))
			return true;
	}
	return place->unchanged;
}

/* The hosts file of many machines gives their own name a loopback address.  That must not take a
 * node off the network.  A daemon that has started alone may have members elsewhere by now. */
static bool
is_only_loopback(const struct place *place)
{
	bool loopback = place->answer->count > 0 && !place->fixed
	    && !machine_is_loopback(&place->link->local.address);

	for (size_t i = 0; i < place->answer->count; i++)
		loopback = loopback && machine_is_loopback(&place->answer->address[i]);
	return loopback;
}

/* Can this daemon be bound to it?  It may be already, on another link.  0 or -errno. */
static int
address_try(const struct start *s, const struct net_address *address)
{
	int fd, r = 0;

	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		if (net_address_equal(address, start_link(s, link)))
			return 0;
	}
	if (machine_needs_scope(address) && address->sa.v6.sin6_scope_id == 0)
		return -EADDRNOTAVAIL;
	fd = socket(address->sa.any.sa_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return -errno;
	if (bind(fd, &address->sa.any, address->len) < 0)
		r = -errno;
	(void) close(fd);
	return r;
}

/* An address of the place that this machine has, of that family or AF_UNSPEC.  0 or -errno. */
static int
address_find(const struct place *place, int family, struct net_address *ret_address)
{
	const struct local_found *now = &place->link->local;
	int r = -EAFNOSUPPORT;

	for (size_t i = 0; i < place->answer->count && r < 0; i++) {
		*ret_address = place->answer->address[i];
		if ((family != AF_UNSPEC && ret_address->sa.any.sa_family != family)
		    || (machine_is_loopback(ret_address) && !place->fixed && now->address.len > 0
		    && !machine_is_loopback(&now->address)))
			continue;
		if (machine_needs_scope(ret_address) && ret_address->sa.v6.sin6_scope_id == 0
		    && machine_same_network(ret_address, &now->address, 128))
			*ret_address = now->address;
		resolve_port_set(ret_address, place->port);
		r = address_try(place->s, ret_address);
	}
	return r;
}

/* Where an open link goes on, within its family.  0 or -errno. */
static int
address_keep(const struct place *place, struct net_address *ret_address)
{
	*ret_address = place->link->local.address;
	if (is_ours(place))
		return 0;
	if (!is_only_loopback(place))
		return address_find(place, ret_address->sa.any.sa_family, ret_address);
	resolve_port_set(ret_address, place->port);
	return address_try(place->s, ret_address);
}

static const char *
address_error(int r, const struct resolve_answer *answer)
{
	if (answer->count == 0)
		return "the name does not resolve";
	if (r == -EAFNOSUPPORT)
		return "it is of another family than the addresses of the ring, so add it as a "
		    "further link first, or stop all daemons and start them with the new file";
	return r == -EADDRNOTAVAIL ? "this machine does not have it" : strerror(-r);
}

/* Tries the address of this node on one link of the new file.  A link that changes its family is
 * closed and opened anew, so there must be another.  1: it stays open; 0: it does not; -errno. */
static int
link_check(const struct place *place, bool alone, struct net_address *ret_address)
{
	int r;

	if (place->link->local.address.len == 0)
		return place->unchanged ? 0 : address_find(place, AF_UNSPEC, ret_address);
	r = address_keep(place, ret_address);
	if (r == -EAFNOSUPPORT && !alone)
		return address_find(place, AF_UNSPEC, ret_address);
	return r == 0 ? 1 : r;
}

static int
links_check(struct start *s, const struct config *next, size_t index, uint8_t *ret_kept, char *why)
{
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		struct place place;
		int r;

		if (!local_has_link(next, index, link))
			continue;
		place = place_of(s, next, index, link);
		r = link_check(&place, next->links == 1u << link, &s->link[link].next_address);
		if (r < 0) {
			(void) snprintf(why, LOCAL_WHY_MAX, "the new address '%s' of node %" PRIu32
			    " cannot be used there yet: %s (link %" PRIu32 ")", place.text,
			    s->node_id, address_error(r, place.answer), link);
			return r;
		}
		*ret_kept |= (uint8_t) (r << link);
	}
	return 0;
}

/* This daemon keeps its id as long as it runs.  The new list does not have that id. */
static int
id_check(const struct start *s, const struct config *next, unsigned int *ret_line, char *why)
{
	for (size_t i = 0; i < next->node_count; i++) {
		for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
			struct place place;

			if (!local_has_link(next, i, link))
				continue;
			place = place_of(s, next, i, link);
			if (!is_ours(&place))
				continue;
			(void) snprintf(why, LOCAL_WHY_MAX, "the id of node %" PRIu32 " cannot "
			    "change while its corosync runs; stop it there first", s->node_id);
			return refuse(&next->nodes[i], ret_line);
		}
	}
	return 0;
}

/* --- the change ------------------------------------------------------------------------------ */

int
start_nodes_check(struct start *s, struct config *next,
    const struct resolve_answer own[CONFIG_LINKS_MAX], uint8_t *ret_kept, unsigned int *ret_line,
    char why[LOCAL_WHY_MAX])
{
	int r, at;

	cs_assert(s->begun);
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++)
		s->link[link].next_own = own[link];
	*ret_line = 0;
	*ret_kept = next->node_count == 0 ? s->config->links : 0;
	if ((next->node_count == 0) != (s->config->node_count == 0)) {
		(void) snprintf(why, LOCAL_WHY_MAX, "a cluster %s a node list cannot get %s while "
		    "it runs; stop all daemons and start them with the new file, or take the "
		    "change back", next->node_count == 0 ? "with" : "without",
		    next->node_count == 0 ? "rid of it" : "one");
		return -EINVAL;
	}
	if (start_room(s, next) < 0) {
		(void) snprintf(why, LOCAL_WHY_MAX, "%s", strerror(ENOMEM));
		return -ENOMEM;
	}
	next_fill(s, next);
	r = ids_complete(s, next, ret_line, why);
	if (r < 0)
		return r;
	ids_sort(next);
	next_fill(s, next);
	r = ids_unique(next, ret_line, why);
	at = config_node_index(next, s->node_id);
	if (r < 0 || at < 0)
		return r < 0 ? r : id_check(s, next, ret_line, why);
	if (links_check(s, next, (size_t) at, ret_kept, why) < 0)
		return refuse(&next->nodes[at], ret_line);
	s->next_kept = *ret_kept;
	return 0;
}

void
start_nodes_change(struct start *s, const struct config *next)
{
	int at = config_node_index(next, s->node_id);

	cs_assert(s->begun && at >= 0);
	next_fill(s, next);
	s->index = (size_t) at;
	for (uint32_t number = 0; number < CONFIG_LINKS_MAX; number++) {
		struct start_link *link = &s->link[number];
		struct start_names *before = link->now;

		link->now = link->next;
		link->next = before;
		link->local.index = s->index;
		link->local.address = link->next_address;
		if ((s->next_kept >> number & 1) == 0)
			link->local = (struct local_found) { 0 };
		link->missing_said = false;
	}
	memcpy(s->config->nodes, next->nodes, next->node_count * sizeof next->nodes[0]);
	s->config->node_count = next->node_count;
	memcpy(s->config->link, next->link, sizeof next->link);
	s->config->links = next->links;
	s->machine_old = true;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libcfg: what the daemon knows about its node, the other nodes and the links between them.
 */
#include "config.h"
#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/cfg/cfg_private.h"

#define NODES_MAX	128u

struct cfg_page {		/* the reply with some of the nodes */
	struct cfg_wire_nodes head;
	struct cfg_wire_node node[CFG_WIRE_PAGE_NODES];
};

struct cfg_links_page {
	struct cfg_wire_links head;
	struct cfg_wire_link link[CFG_WIRE_PAGE_LINKS];
};

struct cfg_nodes {		/* all nodes, and the links to some of them */
	char transport[CFG_TRANSPORT_LEN];
	bool is_udp;
	size_t count;
	struct cfg_wire_node node[NODES_MAX];
	size_t link_count;
	struct cfg_wire_link link[NODES_MAX * CFG_MAX_LINKS];
};

static cs_error_t
cfg_page_get(struct client *client, uint32_t first, struct cfg_page *page)
{
	struct cfg_wire_from from = { .first = first };
	const struct iovec iov = { .iov_base = &from, .iov_len = sizeof from };
	size_t len = 0;
	cs_error_t error;

	memset(&page->head, 0, sizeof page->head);
	error = client_call(client, CFG_CALL_NODES, &iov, 1, page, sizeof *page, &len);
	if (error != CS_OK)
		return error;
	if (page->head.error != CS_OK)
		return (cs_error_t) page->head.error;
	if (page->head.count > CFG_WIRE_PAGE_NODES
	    || len != sizeof page->head + page->head.count * sizeof page->node[0])
		return CS_ERR_LIBRARY;
	page->head.transport[sizeof page->head.transport - 1] = '\0';
	for (uint32_t i = 0; i < page->head.count; i++) {
		struct cfg_wire_node *node = &page->node[i];

		node->name[sizeof node->name - 1] = '\0';
		node->address[sizeof node->address - 1] = '\0';
		node->local_address[sizeof node->local_address - 1] = '\0';
	}
	return CS_OK;
}

/* Fetches all pages.  The caller frees the result. */
static cs_error_t
cfg_nodes_get(corosync_cfg_handle_t handle, struct cfg_nodes **ret_nodes)
{
	SESSION_USE(const struct session *session, &cfg_handles, handle);
	struct cfg_nodes *nodes;
	struct cfg_page *page;
	cs_error_t error = CS_OK;

	if (session == nullptr)
		return CS_ERR_BAD_HANDLE;
	nodes = client_calloc(1, sizeof *nodes);
	page = client_malloc(sizeof *page);
	if (nodes == nullptr || page == nullptr)
		error = CS_ERR_NO_MEMORY;
	while (error == CS_OK) {
		error = cfg_page_get(session->client, (uint32_t) nodes->count, page);
		if (error != CS_OK)
			break;
		memcpy(nodes->transport, page->head.transport, sizeof nodes->transport);
		nodes->is_udp = page->head.is_udp != 0;
		for (uint32_t i = 0; i < page->head.count && nodes->count < NODES_MAX; i++)
			nodes->node[nodes->count++] = page->node[i];
		if (!page->head.more || nodes->count == NODES_MAX)
			break;
	}
	client_free(page);
	if (error == CS_OK)
		*ret_nodes = nodes;
	else
		client_free(nodes);
	return error;
}

/* The id 0 means the local node.  Nodes whose id is not known yet have the id 0, too. */
static const struct cfg_wire_node *
node_find(const struct cfg_nodes *nodes, unsigned int nodeid)
{
	for (size_t i = 0; i < nodes->count; i++)
		if (nodeid == 0 ? (nodes->node[i].flags & CFG_WIRE_LOCAL) != 0
		    : nodes->node[i].node_id == nodeid)
			return &nodes->node[i];
	return nullptr;
}

/* Adds the links of the first nodes of the range, and takes these nodes out of it. */
static cs_error_t
links_page_get(struct client *client, struct cfg_wire_range *range, struct cfg_links_page *page,
    struct cfg_nodes *nodes)
{
	const struct iovec iov = { .iov_base = range, .iov_len = sizeof *range };
	const struct cfg_wire_links *head = &page->head;
	size_t len = 0;
	cs_error_t error;

	memset(&page->head, 0, sizeof page->head);
	error = client_call(client, CFG_CALL_LINKS, &iov, 1, page, sizeof *page, &len);
	if (error != CS_OK)
		return error;
	if (head->error != CS_OK)
		return (cs_error_t) head->error;
	if (head->count > CFG_WIRE_PAGE_LINKS || head->nodes > range->count
	    || head->count > head->nodes * CFG_MAX_LINKS
	    || len != sizeof *head + head->count * sizeof page->link[0])
		return CS_ERR_LIBRARY;
	for (uint32_t i = 0; i < head->count; i++) {
		struct cfg_wire_link *link = &page->link[i];

		if (link->link >= CFG_MAX_LINKS)
			return CS_ERR_LIBRARY;
		link->address[sizeof link->address - 1] = '\0';
		link->local_address[sizeof link->local_address - 1] = '\0';
		nodes->link[nodes->link_count++] = *link;
	}
	range->first += head->nodes;
	range->count = head->nodes == 0 ? 0 : range->count - head->nodes;
	return CS_OK;
}

/* Adds the links to one of the nodes, or with NULL to all of them. */
static cs_error_t
cfg_links_get(corosync_cfg_handle_t handle, struct cfg_nodes *nodes,
    const struct cfg_wire_node *only)
{
	SESSION_USE(const struct session *session, &cfg_handles, handle);
	struct cfg_wire_range range = { 0, (uint32_t) nodes->count };
	struct cfg_links_page *page;
	cs_error_t error;

	if (session == nullptr)
		return CS_ERR_BAD_HANDLE;
	if (only != nullptr)
		range = (struct cfg_wire_range) { (uint32_t) (only - nodes->node), 1 };
	page = client_malloc(sizeof *page);
	error = page == nullptr ? CS_ERR_NO_MEMORY : CS_OK;
	while (error == CS_OK && range.count > 0)
		error = links_page_get(session->client, &range, page, nodes);
	client_free(page);
	/* A reload between the two calls can move the node to another index. */
	if (error == CS_OK && only != nullptr && nodes->link_count > 0
	    && nodes->link[0].node_id != only->node_id)
		return CS_ERR_TRY_AGAIN;
	return error;
}

/* Returns the character of corosync_cfg_ring_status_get() for a link to a node. */
static char
status_char(const struct cfg_nodes *nodes, const struct cfg_wire_link *link)
{
	const struct cfg_wire_node *node = node_find(nodes, link->node_id);
	uint32_t flags = node == nullptr ? 0 : node->flags;

	if ((flags & CFG_WIRE_LOCAL) != 0)
		return 'n';
	if ((link->flags & CFG_WIRE_ENABLED) == 0 && (flags & CFG_WIRE_IGNORED) == 0)
		return 'd';
	return (char) ('0' + (link->flags & (CFG_WIRE_ENABLED | CFG_WIRE_CONNECTED)));
}

/* Writes the name and the status of one link.  Returns false if there is no such link. */
static bool
ring_describe(const struct cfg_nodes *nodes, uint32_t number, char name[CFG_MAX_HOST_LEN],
    char status[NODES_MAX + 1])
{
	size_t len = 0;

	name[0] = '\0';
	for (size_t i = 0; i < nodes->link_count && len < NODES_MAX; i++) {
		const struct cfg_wire_link *link = &nodes->link[i];

		if (link->link != number)
			continue;
		status[len] = status_char(nodes, link);
		if (status[len++] == 'n')
			(void) snprintf(name, CFG_MAX_HOST_LEN, "%u %s", number, link->address);
	}
	status[len] = '\0';
	if (nodes->is_udp)
		memcpy(status, "OK", sizeof "OK");
	return len > 0;
}

static void
strings_free(char **strings)
{
	for (size_t i = 0; strings != nullptr && i < CFG_MAX_LINKS; i++)
		client_free(strings[i]);
	client_free(strings);
}

cs_error_t
corosync_cfg_ring_status_get(corosync_cfg_handle_t cfg_handle, char ***interface_names,
    char ***status, unsigned int *interface_count)
{
	char **names, **states, name[CFG_MAX_HOST_LEN], state[NODES_MAX + 1];
	struct cfg_nodes *nodes;
	unsigned int count = 0;
	cs_error_t error;

	if (interface_names == nullptr || status == nullptr || interface_count == nullptr)
		return CS_ERR_INVALID_PARAM;
	error = cfg_nodes_get(cfg_handle, &nodes);
	if (error != CS_OK)
		return error;
	names = client_calloc(CFG_MAX_LINKS, sizeof *names);
	states = client_calloc(CFG_MAX_LINKS, sizeof *states);
	error = names == nullptr || states == nullptr ? CS_ERR_NO_MEMORY
	    : cfg_links_get(cfg_handle, nodes, nullptr);
	for (uint32_t number = 0; error == CS_OK && number < CFG_MAX_LINKS; number++) {
		/* Programs read the first entry, also while the daemon knows no node. */
		if (!ring_describe(nodes, number, name, state)
		    && (nodes->link_count > 0 || number > 0))
			continue;
		names[count] = client_strdup(name);
		states[count] = client_strdup(state);
		if (names[count] == nullptr || states[count] == nullptr)
			error = CS_ERR_NO_MEMORY;
		count++;
	}
	client_free(nodes);
	if (error != CS_OK) {
		strings_free(names);
		strings_free(states);
		return error;
	}
	*interface_names = names;
	*status = states;
	*interface_count = count;
	return CS_OK;
}

cs_error_t
corosync_cfg_node_status_get(corosync_cfg_handle_t cfg_handle, unsigned int nodeid,
    corosync_cfg_node_status_version_t version, void *node_status)
{
	struct corosync_cfg_node_status_v1 *result = node_status;
	const struct cfg_wire_node *node;
	struct cfg_nodes *nodes;
	cs_error_t error;

	if (node_status == nullptr)
		return CS_ERR_INVALID_PARAM;
	if (version != CFG_NODE_STATUS_V1)
		return CS_ERR_NOT_SUPPORTED;
	error = cfg_nodes_get(cfg_handle, &nodes);
	if (error != CS_OK)
		return error;
	node = node_find(nodes, nodeid);
	error = node == nullptr ? CS_ERR_FAILED_OPERATION : cfg_links_get(cfg_handle, nodes, node);
	if (error != CS_OK) {
		client_free(nodes);
		return error;
	}
	memset(result, 0, sizeof *result);
	result->version = CFG_NODE_STATUS_V1;
	result->nodeid = node->node_id;
	result->reachable = (node->flags & CFG_WIRE_MEMBER) != 0;
	for (size_t i = 0; i < nodes->link_count; i++) {
		const struct cfg_wire_link *link = &nodes->link[i];
		struct corosync_knet_link_status_v1 *to = &result->link_status[link->link];

		to->enabled = (link->flags & CFG_WIRE_ENABLED) != 0;
		to->connected = (link->flags & CFG_WIRE_CONNECTED) != 0;
		to->mtu = link->mtu;
		(void) snprintf(to->src_ipaddr, sizeof to->src_ipaddr, "%s", link->local_address);
		(void) snprintf(to->dst_ipaddr, sizeof to->dst_ipaddr, "%s", link->address);
	}
	client_free(nodes);
	return CS_OK;
}

/*
 * Converts an address in numeric form to a sockaddr.  Returns false when it is not one.  The port
 * stays 0: dlm_controld passes these bytes to the kernel, which otherwise refuses all other nodes.
 */
static bool
address_encode(const struct cfg_wire_link *link, corosync_cfg_node_address_t *address)
{
	struct sockaddr_in v4 = { .sin_family = AF_INET };
	struct sockaddr_in6 v6 = { .sin6_family = AF_INET6 };

	memset(address, 0, sizeof *address);
	if (inet_pton(AF_INET, link->address, &v4.sin_addr) == 1) {
		address->address_length = (int) sizeof v4;
		memcpy(address->address, &v4, sizeof v4);
		return true;
	}
	if (inet_pton(AF_INET6, link->address, &v6.sin6_addr) == 1) {
		address->address_length = (int) sizeof v6;
		memcpy(address->address, &v6, sizeof v6);
		return true;
	}
	return false;
}

cs_error_t
corosync_cfg_get_node_addrs(corosync_cfg_handle_t cfg_handle, unsigned int nodeid,
    size_t max_addrs, int *num_addrs, corosync_cfg_node_address_t *addrs)
{
	corosync_cfg_node_address_t address;
	const struct cfg_wire_node *node;
	struct cfg_nodes *nodes;
	size_t count = 0;
	cs_error_t error;

	if (num_addrs == nullptr || (addrs == nullptr && max_addrs > 0))
		return CS_ERR_INVALID_PARAM;
	error = cfg_nodes_get(cfg_handle, &nodes);
	if (error != CS_OK)
		return error;
	node = node_find(nodes, nodeid);
	if (node != nullptr)
		error = cfg_links_get(cfg_handle, nodes, node);
	for (size_t i = 0; error == CS_OK && i < nodes->link_count; i++) {
		if (!address_encode(&nodes->link[i], &address))
			continue;
		if (count < max_addrs)
			addrs[count] = address;
		count++;
	}
	client_free(nodes);
	*num_addrs = (int) (count < max_addrs ? count : max_addrs);
	return error == CS_OK && count == 0 ? CS_ERR_NOT_EXIST : error;
}

cs_error_t
corosync_cfg_links_get(corosync_cfg_handle_t cfg_handle, size_t max_links, size_t *num_links,
    corosync_cfg_link_t *links)
{
	struct cfg_nodes *all;
	cs_error_t error;

	if (num_links == nullptr || (links == nullptr && max_links > 0))
		return CS_ERR_INVALID_PARAM;
	error = cfg_nodes_get(cfg_handle, &all);
	if (error != CS_OK)
		return error;
	error = cfg_links_get(cfg_handle, all, nullptr);
	for (size_t i = 0; error == CS_OK && i < all->link_count && i < max_links; i++) {
		const struct cfg_wire_link *from = &all->link[i];

		links[i] = (corosync_cfg_link_t) {
			.nodeid = from->node_id,
			.link = from->link,
			.round_trip_ns = from->round_trip_ns,
			.mtu = from->mtu,
			.port = from->port,
			.loss_permille = from->loss_permille,
			.enabled = (from->flags & CFG_WIRE_ENABLED) != 0,
			.connected = (from->flags & CFG_WIRE_CONNECTED) != 0,
			.tx_connected = (from->flags & CFG_WIRE_TX_CONNECTED) != 0,
			.rx_connected = (from->flags & CFG_WIRE_RX_CONNECTED) != 0,
			.in_use = (from->flags & CFG_WIRE_IN_USE) != 0,
		};
		memcpy(links[i].address, from->address, sizeof links[i].address);
		memcpy(links[i].local_address, from->local_address, sizeof links[i].local_address);
	}
	if (error == CS_OK)
		*num_links = all->link_count;
	client_free(all);
	return error;
}

cs_error_t
corosync_cfg_nodes_get(corosync_cfg_handle_t cfg_handle, char transport[CFG_TRANSPORT_LEN],
    size_t max_nodes, size_t *num_nodes, corosync_cfg_node_t *nodes)
{
	struct cfg_nodes *all;
	cs_error_t error;

	if (num_nodes == nullptr || (nodes == nullptr && max_nodes > 0))
		return CS_ERR_INVALID_PARAM;
	error = cfg_nodes_get(cfg_handle, &all);
	if (error != CS_OK)
		return error;
	if (transport != nullptr)
		memcpy(transport, all->transport, CFG_TRANSPORT_LEN);
	for (size_t i = 0; i < all->count && i < max_nodes; i++) {
		const struct cfg_wire_node *from = &all->node[i];

		nodes[i] = (corosync_cfg_node_t) {
			.nodeid = from->node_id,
			.mtu = from->mtu,
			.round_trip_ns = from->round_trip_ns,
			.port = from->port,
			.local = (from->flags & CFG_WIRE_LOCAL) != 0,
			.member = (from->flags & CFG_WIRE_MEMBER) != 0,
			.ignored = (from->flags & CFG_WIRE_IGNORED) != 0,
			.connected = (from->flags & CFG_WIRE_LINK_UP) != 0,
		};
		memcpy(nodes[i].name, from->name, sizeof nodes[i].name);
		memcpy(nodes[i].address, from->address, sizeof nodes[i].address);
		memcpy(nodes[i].local_address, from->local_address,
		    sizeof nodes[i].local_address);
	}
	*num_nodes = all->count;
	client_free(all);
	return CS_OK;
}

cs_error_t
corosync_cfg_local_get(corosync_cfg_handle_t handle, unsigned int *local_nodeid)
{
	struct cfg_wire_local reply;
	cs_error_t error;

	if (local_nodeid == nullptr)
		return CS_ERR_INVALID_PARAM;
	error = session_call(&cfg_handles, handle, CFG_CALL_LOCAL, nullptr, 0, &reply,
	    sizeof reply);
	if (error == CS_OK)
		*local_nodeid = reply.node_id;
	return error;
}

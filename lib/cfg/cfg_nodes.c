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

struct cfg_nodes {		/* all nodes */
	char transport[CFG_TRANSPORT_LEN];
	size_t count;
	struct cfg_wire_node node[NODES_MAX];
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
	struct cfg_nodes *nodes;
	struct cfg_page *page;
	const struct session *session = session_use(&cfg_handles, handle);
	cs_error_t error = CS_OK;

	if (session == NULL)
		return CS_ERR_BAD_HANDLE;
	nodes = calloc(1, sizeof *nodes);
	page = malloc(sizeof *page);
	if (nodes == NULL || page == NULL)
		error = CS_ERR_NO_MEMORY;
	while (error == CS_OK) {
		error = cfg_page_get(session->client, (uint32_t) nodes->count, page);
		if (error != CS_OK)
			break;
		memcpy(nodes->transport, page->head.transport, sizeof nodes->transport);
		for (uint32_t i = 0; i < page->head.count && nodes->count < NODES_MAX; i++)
			nodes->node[nodes->count++] = page->node[i];
		if (!page->head.more || nodes->count == NODES_MAX)
			break;
	}
	free(page);
	client_handle_put(&cfg_handles, handle);
	if (error == CS_OK)
		*ret_nodes = nodes;
	else
		free(nodes);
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
	return NULL;
}

/* Returns the link status as the digit of corosync_cfg_ring_status_get(). */
static char
node_status_char(const struct cfg_wire_node *node)
{
	int digit = 0;

	if ((node->flags & CFG_WIRE_LOCAL) != 0)
		return 'n';
	if ((node->flags & CFG_WIRE_IGNORED) == 0)
		digit |= 1;
	if ((node->flags & CFG_WIRE_LINK_UP) != 0)
		digit |= 2;
	return (char) ('0' + digit);
}

/* An array of one string of at most `size` bytes, zeroed. */
static char **
strings_new(size_t size)
{
	char **strings = calloc(1, sizeof *strings);

	if (strings == NULL)
		return NULL;
	strings[0] = calloc(1, size);
	if (strings[0] == NULL) {
		free(strings);
		return NULL;
	}
	return strings;
}

cs_error_t
corosync_cfg_ring_status_get(corosync_cfg_handle_t cfg_handle, char ***interface_names,
    char ***status, unsigned int *interface_count)
{
	const struct cfg_wire_node *local;
	struct cfg_nodes *nodes;
	char **names, **states;
	cs_error_t error;

	if (interface_names == NULL || status == NULL || interface_count == NULL)
		return CS_ERR_INVALID_PARAM;
	error = cfg_nodes_get(cfg_handle, &nodes);
	if (error != CS_OK)
		return error;
	names = strings_new(CFG_MAX_HOST_LEN);
	states = strings_new(NODES_MAX + 1);
	if (names == NULL || states == NULL) {
		if (names != NULL)
			free(names[0]);
		free(names);
		if (states != NULL)
			free(states[0]);
		free(states);
		free(nodes);
		return CS_ERR_NO_MEMORY;
	}
	local = node_find(nodes, 0);
	if (local != NULL)
		(void) snprintf(names[0], CFG_MAX_HOST_LEN, "%s", local->address);
	for (size_t i = 0; i < nodes->count; i++)
		states[0][i] = node_status_char(&nodes->node[i]);
	free(nodes);
	*interface_names = names;
	*status = states;
	*interface_count = 1;
	return CS_OK;
}

cs_error_t
corosync_cfg_node_status_get(corosync_cfg_handle_t cfg_handle, unsigned int nodeid,
    corosync_cfg_node_status_version_t version, void *node_status)
{
	struct corosync_cfg_node_status_v1 *result = node_status;
	const struct cfg_wire_node *node;
	struct corosync_knet_link_status_v1 *link;
	struct cfg_nodes *nodes;
	cs_error_t error;

	if (node_status == NULL)
		return CS_ERR_INVALID_PARAM;
	if (version != CFG_NODE_STATUS_V1)
		return CS_ERR_NOT_SUPPORTED;
	error = cfg_nodes_get(cfg_handle, &nodes);
	if (error != CS_OK)
		return error;
	node = node_find(nodes, nodeid);
	if (node == NULL) {
		free(nodes);
		return CS_ERR_FAILED_OPERATION;
	}
	memset(result, 0, sizeof *result);
	result->version = CFG_NODE_STATUS_V1;
	result->nodeid = node->node_id;
	result->reachable = (node->flags & CFG_WIRE_MEMBER) != 0;
	result->onwire_max = result->onwire_ver = 1;
	link = &result->link_status[0];
	link->enabled = (node->flags & CFG_WIRE_IGNORED) == 0;
	link->connected = (node->flags & CFG_WIRE_LINK_UP) != 0;
	link->mtu = node->mtu;
	(void) snprintf(link->src_ipaddr, sizeof link->src_ipaddr, "%s", node->local_address);
	(void) snprintf(link->dst_ipaddr, sizeof link->dst_ipaddr, "%s", node->address);
	free(nodes);
	return CS_OK;
}

/* Converts an address in numeric form to a sockaddr.  Returns false when it is not one. */
static bool
address_encode(const struct cfg_wire_node *node, corosync_cfg_node_address_t *address)
{
	struct sockaddr_in v4 = { .sin_family = AF_INET };
	struct sockaddr_in6 v6 = { .sin6_family = AF_INET6 };
	uint16_t port = htons((uint16_t) node->port);

	memset(address, 0, sizeof *address);
	if (inet_pton(AF_INET, node->address, &v4.sin_addr) == 1) {
		v4.sin_port = port;
		address->address_length = (int) sizeof v4;
		memcpy(address->address, &v4, sizeof v4);
		return true;
	}
	if (inet_pton(AF_INET6, node->address, &v6.sin6_addr) == 1) {
		v6.sin6_port = port;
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
	cs_error_t error;

	if (num_addrs == NULL || (addrs == NULL && max_addrs > 0))
		return CS_ERR_INVALID_PARAM;
	error = cfg_nodes_get(cfg_handle, &nodes);
	if (error != CS_OK)
		return error;
	node = node_find(nodes, nodeid);
	if (node == NULL || !address_encode(node, &address)) {
		error = CS_ERR_NOT_EXIST;
	} else {
		*num_addrs = max_addrs > 0 ? 1 : 0;
		if (max_addrs > 0)
			addrs[0] = address;
	}
	free(nodes);
	return error;
}

cs_error_t
corosync_cfg_nodes_get(corosync_cfg_handle_t cfg_handle, char transport[CFG_TRANSPORT_LEN],
    size_t max_nodes, size_t *num_nodes, corosync_cfg_node_t *nodes)
{
	struct cfg_nodes *all;
	cs_error_t error;

	if (num_nodes == NULL || (nodes == NULL && max_nodes > 0))
		return CS_ERR_INVALID_PARAM;
	error = cfg_nodes_get(cfg_handle, &all);
	if (error != CS_OK)
		return error;
	if (transport != NULL)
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
	free(all);
	return CS_OK;
}

cs_error_t
corosync_cfg_local_get(corosync_cfg_handle_t handle, unsigned int *local_nodeid)
{
	struct cfg_wire_local reply;
	cs_error_t error;

	if (local_nodeid == NULL)
		return CS_ERR_INVALID_PARAM;
	error = session_call(&cfg_handles, handle, CFG_CALL_LOCAL, NULL, 0, &reply, sizeof reply);
	if (error == CS_OK)
		*local_nodeid = reply.node_id;
	return error;
}

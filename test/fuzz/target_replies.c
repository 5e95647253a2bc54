/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Fuzzes replies of the daemon in the libraries: the pages of nodes and links in libcfg, and the
 * names of keys from which a replica counts the nodes.  The functions here replace the connection.
 */
#include <stdio.h>

#include <corosync/cmap.h>

#include "lib/cfg/cfg_private.h"
#include "lib/replica/driver/shell.h"
#include "test/fuzz/input.h"

#define ROOM	3u		/* of the caller's arrays */
#define ENDS(text)	(memchr(text, '\0', sizeof text) != nullptr)

struct client_handles cfg_handles;
static struct input in;
static int users;		/* of the handle */
static uint32_t positions;	/* the highest well-formed position in a key, plus one */

void *
session_use(struct client_handles *handles, uint64_t handle)
{
	static struct session session;

	(void) handles, (void) handle;
	users++;
	return &session;
}

void
client_handle_put(struct client_handles *handles, uint64_t handle)
{
	(void) handles, (void) handle;
	users--;
}

cs_error_t
session_call(struct client_handles *handles, uint64_t handle, uint32_t function,
    const struct iovec *iov, size_t count, void *reply, size_t reply_size)
{
	(void) handles, (void) handle, (void) function, (void) iov, (void) count;
	(void) reply, (void) reply_size;
	abort();
}

/* Real pages, in which the names have no end.  They return their lengths. */
static size_t
nodes_page(struct cfg_wire_nodes *head, const struct cfg_wire_from *from)
{
	struct cfg_wire_node *node = (void *) (head + 1);
	const uint32_t size = input_number(&in, 1), flags = input_number(&in, 1);

	*head = (struct cfg_wire_nodes) { .count = size % 128 % (CFG_WIRE_PAGE_NODES + 1),
	    .more = size / 128 };
	memset(head->transport, 'x', sizeof head->transport);
	memset(node, 'x', head->count * sizeof *node);
	for (uint32_t i = 0; i < head->count; i++) {
		node[i].node_id = from->first + i + 1;
		node[i].flags = flags ^ i;
	}
	return sizeof *head + head->count * sizeof *node;
}

static size_t
links_page(struct cfg_wire_links *head, const struct cfg_wire_range *range)
{
	struct cfg_wire_link *link = (void *) (head + 1);
	const uint32_t each = 1 + input_number(&in, 1) % CFG_MAX_LINKS;
	const uint32_t fit = CFG_WIRE_PAGE_LINKS / each;
	const uint32_t nodes = range->count < fit ? range->count : fit;

	*head = (struct cfg_wire_links) { .count = nodes * each, .nodes = nodes };
	memset(link, 'x', head->count * sizeof *link);
	for (uint32_t i = 0; i < head->count; i++) {
		link[i].node_id = range->first + i / each + 1;
		link[i].link = link[i].flags = i % each;
		if (i % each < 2)
			memcpy(link[i].address, i % each == 0 ? "192.0.2.1" : "fe80::1:1", 10);
	}
	return sizeof *head + head->count * sizeof *link;
}

cs_error_t
client_call(struct client *client, uint32_t function, const struct iovec *iov, size_t count,
    void *reply, size_t reply_size, size_t *ret_len)
{
	size_t len = function == CFG_CALL_NODES ? nodes_page(reply, iov->iov_base)
	    : links_page(reply, iov->iov_base);
	uint8_t *block = input_changed(&in, reply, &len);

	(void) client, (void) count;
	memcpy(reply, block, len < reply_size ? len : reply_size);
	free(block);
	*ret_len = len;
	return len <= reply_size ? CS_OK : CS_ERR_LIBRARY;
}

static void
rings_check(void)
{
	char **names, **states;
	unsigned int count;

	if (corosync_cfg_ring_status_get(0, &names, &states, &count) != CS_OK)
		return;
	FUZZ_REQUIRE(count >= 1 && count <= CFG_MAX_LINKS);
	while (count-- > 0) {
		FUZZ_REQUIRE(states[count][strspn(states[count], "0123nd")] == '\0');
		free(names[count]);
		free(states[count]);
	}
	free(names);
	free(states);
}

static void
lists_check(bool of_links)
{
	corosync_cfg_link_t link[ROOM];
	corosync_cfg_node_t node[ROOM];
	char transport[CFG_TRANSPORT_LEN];
	size_t count;

	if (of_links && corosync_cfg_links_get(0, ROOM, &count, link) == CS_OK)
		for (size_t i = 0; i < count && i < ROOM; i++)
			FUZZ_REQUIRE(link[i].link < CFG_MAX_LINKS && ENDS(link[i].address)
			    && ENDS(link[i].local_address));
	if (!of_links && corosync_cfg_nodes_get(0, transport, ROOM, &count, node) == CS_OK)
		for (size_t i = 0; i < count && i < ROOM; i++)
			FUZZ_REQUIRE(ENDS(transport) && ENDS(node[i].name) && ENDS(node[i].address)
			    && ENDS(node[i].local_address));
}

static void
node_check(bool addresses, unsigned int nodeid)
{
	struct corosync_cfg_node_status_v1 status;
	corosync_cfg_node_address_t address[ROOM];
	int count;

	if (addresses && corosync_cfg_get_node_addrs(0, nodeid, ROOM, &count, address) == CS_OK)
		FUZZ_REQUIRE(count >= 1 && count <= (int) ROOM);
	if (!addresses && corosync_cfg_node_status_get(0, nodeid, CFG_NODE_STATUS_V1, &status)
	    == CS_OK)
		FUZZ_REQUIRE(nodeid == 0 || status.nodeid == nodeid);
}

/* Each line of the input is the rest of a key. */
static cs_error_t
key_give(char key[CMAP_KEYNAME_MAXLEN + 1])
{
	const size_t start = (size_t) snprintf(key, CMAP_KEYNAME_MAXLEN, "nodelist.node.");
	size_t len = start, digits;

	if (in.left == 0)
		return CS_ERR_NO_SECTIONS;
	while (len < CMAP_KEYNAME_MAXLEN && (key[len] = (char) input_number(&in, 1)) != '\0'
	    && key[len] != '\n')
		len++;
	key[len] = '\0';
	digits = strspn(key + start, "0123456789");
	if (digits > 0 && digits < 10 && key[start + digits] == '.'
	    && strtoul(key + start, nullptr, 10) >= positions)
		positions = (uint32_t) strtoul(key + start, nullptr, 10) + 1;
	return CS_OK;
}

#define cmap_iter_init(handle, prefix, keys)	CS_OK
#define cmap_iter_next(handle, keys, key, len, type)	key_give(key)
#define cmap_iter_finalize(handle, keys)	(keys)
#define cmap_get_uint32(handle, key, number)	((void) (handle), CS_ERR_NOT_EXIST)
#include "lib/replica/driver/nodes.c"

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t len)
{
	struct nodes nodes;
	uint32_t call;

	in = (struct input) { data, len };
	call = input_number(&in, 1) % 6;
	positions = 0;
	if (call == 0)
		FUZZ_REQUIRE(shell_nodes_read(0, &nodes) == CS_OK && nodes.count >= positions);
	else if (call == 1)
		rings_check();
	else if (call < 4)
		lists_check(call == 2);
	else
		node_check(call == 4, input_number(&in, 1));
	FUZZ_REQUIRE(users == 0);
	return 0;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The connection between a process and its daemon: the state of the socket, the memory that both
 * share, and the tag of each event on its way.
 */
#include <stdlib.h>
#include <string.h>

#include "test/sim/cpg/wire.h"

/* --- the memory ------------------------------------------------------------------------------ */

static uint32_t
wire_ring_bytes(const struct wire *wire)
{
	return (uint32_t) cpg_of(wire->client->sim)->ring_bytes;
}

struct ipc_page *
wire_page(const struct wire *wire)
{
	return (struct ipc_page *) (void *) wire->memory;
}

/* Lays the memory out like ipc_conn_map() and the library's client_map_init().  Each end has its
 * own struct ipc_ring. */
void
wire_rings(const struct wire *wire, struct ipc_ring *ret_to_daemon, struct ipc_ring *ret_to_client)
{
	struct ipc_page *page = wire_page(wire);

	*ret_to_daemon = (struct ipc_ring) {
		.shared = &page->to_daemon,
		.data = wire->memory + IPC_PAGE_BYTES + IPC_REPLY_BYTES_MAX,
		.size = wire_ring_bytes(wire),
	};
	*ret_to_client = (struct ipc_ring) {
		.shared = &page->to_client,
		.data = ret_to_daemon->data + ret_to_daemon->size,
		.size = wire_ring_bytes(wire),
	};
}

static void
wire_memory(struct wire *wire)
{
	uint32_t bytes = wire_ring_bytes(wire);
	struct ipc_ring unused;

	/* calloc() needs no real memory for the parts that are never touched. */
	wire->memory = calloc(1, ipc_map_bytes(bytes, bytes));
	cs_assert(wire->memory != nullptr);
	wire_page(wire)->to_daemon.consumer_wish = IPC_ASLEEP;
	wire_page(wire)->to_client.consumer_wish = IPC_ARMED;
	wire_rings(wire, &unused, &wire->seen);
}

/* --- opening and closing --------------------------------------------------------------------- */

struct wire *
wire_new(struct cpg_node *node, const char *name, struct client *client)
{
	struct service *service = node->services;
	struct wire *wire;

	while (service != nullptr && strcmp(service->ipc.name, name) != 0)
		service = service->next;
	if (node->engines == nullptr || service == nullptr)
		return nullptr;
	wire = util_alloc(sizeof *wire);
	wire->client = client;
	wire->welcome = 1;
	wire->heard = true;
	wire_memory(wire);
	ipc_conn_init(&wire->conn, &service->ipc, -1,
	    &(struct ucred) { .pid = (pid_t) client->pid });
	service_soon(service);
	return wire;
}

void
wire_put(struct wire *wire)
{
	if (wire->conn.server != nullptr || wire->client != nullptr)
		return;
	free(wire->memory);
	free(wire->tag);
	free(wire);
}

void
wire_ring(struct wire *wire)
{
	if (wire->conn.server == nullptr || !wire->heard)
		return;
	wire->bell = true;
	service_soon(service_of(wire->conn.server));
}

void
wire_hang_up(struct wire *wire)
{
	wire->hung_up = true;
	if (wire->conn.server != nullptr && wire->heard)
		service_soon(service_of(wire->conn.server));
}

void
wire_close(struct wire *wire)
{
	wire_hang_up(wire);
	wire->client = nullptr;
	wire_put(wire);
}

/* --- tags ------------------------------------------------------------------------------------ */

static void
wire_tag_add(struct wire *wire, const struct tag *tag)
{
	if (wire->tag_next == wire->tag_room && wire->tag_first > 0) {
		memmove(wire->tag, wire->tag + wire->tag_first,
		    (wire->tag_next - wire->tag_first) * sizeof *tag);
		wire->tag_next -= wire->tag_first;
		wire->tag_first = 0;
	}
	if (wire->tag_next == wire->tag_room)
		wire->tag = util_grow(wire->tag, &wire->tag_room, sizeof *tag);
	wire->tag[wire->tag_next++] = *tag;
}

struct tag
wire_tag(struct wire *wire)
{
	cs_assert(wire->tag_first < wire->tag_next);
	return wire->tag[wire->tag_first++];
}

/* The engines' events pass through this function, because the linker has the option --wrap.  It
 * gives each event a tag with a number.  The events that the daemon makes in one run have the same
 * place in the common order, and no simulated process runs meanwhile.  Real processes can read
 * between two of them, so their order matters.  When a process is cut off, its waiting events are
 * dropped, and their tags stay unused. */
int __real_ipc_event(struct ipc_conn *conn, uint32_t function, const struct iovec *iov,
    size_t count);
int __wrap_ipc_event(struct ipc_conn *conn, uint32_t function, const struct iovec *iov,
    size_t count);

int
__wrap_ipc_event(struct ipc_conn *conn, uint32_t function, const struct iovec *iov, size_t count)
{
	struct cpg_node *node = service_of(conn->server)->node;
	struct wire *wire = wire_of(conn);
	uint64_t before = conn->stats.events;
	int r = __real_ipc_event(conn, function, iov, count);

	node->tag.number = ++node->event_last;
	if (conn->stats.events != before && wire->client != nullptr)
		wire_tag_add(wire, &node->tag);
	return r;
}

void
wire_settle(struct wire *wire)
{
	struct ipc_ring_record record;

	if (wire->client == nullptr)
		return;
	while (ipc_ring_peek(&wire->seen, &record) == 0)
		ipc_ring_advance(&wire->seen, &record);
	if (wire->woken != wire->seen.at || (wire->call != 0
	    && wire_page(wire)->reply_sequence == wire->call))
		link_wake(wire->client);
	wire->woken = wire->seen.at;
}

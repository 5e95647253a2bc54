/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Implements the simulated cluster: the order of messages, ring changes, and the mocks around each
 * engine.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/engines/cpg/cpg_engine.h"
#include "test/support/cpg_world.h"

static const struct cs_engine *const cpg = &cs_engine_descriptor;

static void
broken(const char *what)
{
	fprintf(stderr, "cpg_world: %s\n", what);
	abort();
}

static void *
copy_of(const void *data, size_t len)
{
	void *copy = malloc(len > 0 ? len : 1);

	if (copy == nullptr)
		broken("out of memory");
	if (len > 0)
		memcpy(copy, data, len);
	return copy;
}

static void
queue_push(struct world_queue *queue, struct world_message message)
{
	if (queue->count == queue->size) {
		queue->size = queue->size > 0 ? 2 * queue->size : 16;
		queue->items = realloc(queue->items, queue->size * sizeof queue->items[0]);
		if (queue->items == nullptr)
			broken("out of memory");
	}
	queue->items[queue->count++] = message;
}

static bool
queue_empty(const struct world_queue *queue)
{
	return queue->head == queue->count;
}

static void
queue_drop(struct world_queue *queue)
{
	for (size_t i = queue->head; i < queue->count; i++)
		free(queue->items[i].data);
	free(queue->items);
	*queue = (struct world_queue) {};
}

uint32_t
world_pick(struct world *world, uint32_t below)
{
	return (uint32_t) prng_below(&world->prng, below);
}

/* --- functions of the host for the engine --------------------------------------------------- */

static int
host_multicast(struct cs_host *mock, enum cs_guarantee guarantee, const struct iovec *iov,
    size_t iov_count)
{
	struct world_node *host = (struct world_node *) mock;
	struct world_message message = { .node = host->index, .safe = guarantee == CS_SAFE };
	struct world_queue *queue = &host->app;
	uint8_t *at;

	message.kind = WORLD_APP;
	if (!host->mock.active) {
		if (!host->syncing || host->sync_sent
		    || host->world->moment == WORLD_ACTIVATION)
			broken("multicast() while neither active nor asked to synchronise");
		message.kind = WORLD_SYNC;
		queue = &host->sync;
	}
	if (queue->count - queue->head >= host->app_limit
	    || (host->world->try_again && world_pick(host->world, 8) == 0)) {
		host->starved = true;
		return -EAGAIN;
	}
	for (size_t i = 0; i < iov_count; i++)
		message.len += iov[i].iov_len;
	at = message.data = malloc(message.len);
	if (at == nullptr)
		broken("out of memory");
	for (size_t i = 0; i < iov_count; at += iov[i++].iov_len)
		memcpy(at, iov[i].iov_base, iov[i].iov_len);
	queue_push(queue, message);
	return 0;
}

static void
host_reply(struct cs_host *, struct cs_conn *mock, const void *data, size_t len)
{
	struct world_conn *conn = (struct world_conn *) mock;

	if (conn->answered || len > sizeof conn->reply)
		broken("answered twice, or too much");
	conn->answered = true;
	memcpy(conn->reply, data, len);
	conn->reply_len = len;
}

static int
host_event(struct cs_host *, struct cs_conn *mock, uint32_t function,
    const struct iovec *iov, size_t iov_count)
{
	struct world_conn *conn = (struct world_conn *) mock;
	struct world_event *event = &conn->events[conn->event_count];
	uint8_t *at;

	event->len = 0;
	for (size_t i = 0; i < iov_count; i++)
		event->len += iov[i].iov_len;
	if (conn->mock.closed)
		return -ENOBUFS;
	if (conn->event_bytes_max > 0 && event->len > conn->event_bytes_max)
		return -EMSGSIZE;
	conn->event_count++;
	if (conn->event_count > WORLD_EVENTS)
		broken("too many events at once");
	event->function = function;
	at = event->data = malloc(event->len + 1);
	if (at == nullptr)
		broken("out of memory");
	for (size_t i = 0; i < iov_count; at += iov[i++].iov_len)
		if (iov[i].iov_len > 0)
			memcpy(at, iov[i].iov_base, iov[i].iov_len);
	return 0;
}

static void
host_safe_ahead(const struct cs_host *mock, uint32_t node_id,
    void (*show)(void *argument, const void *head, size_t len), void *argument)
{
	const struct world_node *host = (const struct world_node *) mock;

	for (size_t i = host->delivered + 1; host->moving && i < host->gap; i++) {
		const struct world_message *m = &host->world->rings[host->ring].order.items[i];

		if (m->safe && world_id(m->node) == node_id)
			show(argument, m->data, m->len < 32 ? m->len : 32);
	}
}

/* --- connections --------------------------------------------------------------------------- */

void
world_events_drop(struct world_conn *conn)
{
	for (size_t i = 0; i < conn->event_count; i++)
		free(conn->events[i].data);
	conn->event_count = 0;
}

static void
drain(struct world *world, uint32_t node)
{
	for (size_t i = 0; i < world->conn_count; i++) {
		struct world_conn *conn = world->conns[i];

		if (conn->node == node && world->on_events != nullptr
		    && (conn->event_count > 0 || conn->answered))
			world->on_events(world, conn, world->moment);
	}
}

struct world_conn *
world_open(struct world *world, uint32_t node, pid_t pid)
{
	struct world_conn *conn = calloc(1, sizeof *conn);

	if (conn == nullptr || world->conn_count == 256)
		broken("too many connections");
	conn->world = world;
	conn->node = node;
	conn->mock.pid = pid;
	if (cpg->conn_open(world->nodes[node].mock.engine, &conn->mock) < 0)
		broken("conn_open");
	world->conns[world->conn_count++] = conn;
	return conn;
}

static void
conn_forget(struct world *world, struct world_conn *conn)
{
	size_t i = 0;

	while (world->conns[i] != conn)
		i++;
	world->conns[i] = world->conns[--world->conn_count];
	world_events_drop(conn);
	free(conn);
}

void
world_close(struct world *world, struct world_conn *conn)
{
	uint32_t node = conn->node;

	cpg->conn_close(world->nodes[node].mock.engine, &conn->mock);
	conn_forget(world, conn);
	drain(world, node);
}

cs_error_t
world_call(struct world *world, struct world_conn *conn, uint32_t function, const void *data,
    size_t len)
{
	struct cs_request request = { .function = function, .data = data, .len = len };
	struct cpg_wire_reply reply;

	conn->answered = false;
	cpg->request(world->nodes[conn->node].mock.engine, &conn->mock, &request);
	if (!conn->answered)
		return 0;
	conn->answered = false;
	memcpy(&reply, conn->reply, sizeof reply);
	drain(world, conn->node);
	return (cs_error_t) reply.error;
}

int
world_record(struct world *world, struct world_conn *conn, uint32_t function,
    const void *head, size_t head_len, const void *data, size_t len)
{
	struct cs_request record = { .function = function, .len = head_len + len };
	uint8_t *bytes = malloc(record.len + 1);
	int r;

	if (bytes == nullptr)
		broken("out of memory");
	memcpy(bytes, head, head_len);
	if (len > 0)
		memcpy(bytes + head_len, data, len);
	record.data = bytes;
	r = cpg->conn_data(world->nodes[conn->node].mock.engine, &conn->mock, &record);
	free(bytes);
	return r;
}

struct cpg_wire_name
world_name(const char *text)
{
	struct cpg_wire_name name = { .length = (uint32_t) strlen(text) };

	memcpy(name.value, text, name.length);
	return name;
}

/* --- the order ----------------------------------------------------------------------------- */

bool
world_send(struct world *world, uint32_t node)
{
	struct world_node *host = &world->nodes[node];
	struct world_queue *from = nullptr;

	if (host->mock.engine == nullptr || host->ring == UINT32_MAX)
		return false;
	world->moment = WORLD_MESSAGE;
	if (host->syncing && !host->sync_sent && cpg->sync_process(host->mock.engine) == 0) {
		queue_push(&host->sync, (struct world_message) { .kind = WORLD_BARRIER,
		    .node = node, .data = copy_of("", 0) });
		host->sync_sent = true;
	}
	if (host->mock.active && host->starved) {
		host->starved = false;
		cpg->room(host->mock.engine);
		drain(world, node);
	}
	if (!queue_empty(&host->sync))
		from = &host->sync;
	else if (host->mock.active && !queue_empty(&host->app))
		from = &host->app;
	if (from == nullptr)
		return (host->syncing && !host->sync_sent) || host->starved;
	queue_push(&world->rings[host->ring].order, from->items[from->head++]);
	return true;
}

static void
check_state(const struct world_node *host)
{
	const struct cpg_engine *engine = host->mock.engine;

	cpg_state_check(engine->state);
}

/* Delivers one message of the order at one node.  Barriers count only if `regular` is set. */
static void
take(struct world *world, struct world_node *host, const struct world_message *message,
    bool regular)
{
	world->moment = WORLD_MESSAGE;
	if (message->kind != WORLD_BARRIER) {
		/* Each node gets its own copy, so no engine can depend on what another one has
		 * written. */
		uint8_t *copy = copy_of(message->data, message->len);

		cpg->deliver(host->mock.engine, world_id(message->node),
		    world->nodes[message->node].incarnation, copy, message->len);
		free(copy);
	} else if (regular && host->syncing) {
		host->barriers |= 1u << message->node;
		if (host->barriers == world->rings[host->ring].members) {
			host->syncing = false;
			host->activated_ring = host->ring;
			world->moment = WORLD_ACTIVATION;
			cpg->sync_activate(host->mock.engine);
			host->mock.active = true;
			cpg->room(host->mock.engine);
		}
	}
	check_state(host);
	drain(world, host->index);
}

bool
world_deliver(struct world *world, uint32_t node)
{
	struct world_node *host = &world->nodes[node];
	const struct world_message *message;
	struct world_ring *ring;

	if (host->mock.engine == nullptr || host->ring == UINT32_MAX
	    || host->delivered == world->rings[host->ring].order.count)
		return false;
	ring = &world->rings[host->ring];
	message = &ring->order.items[host->delivered];
	take(world, host, message, true);
	host->delivered++;
	if (message->safe && ring->safe_end < host->delivered)
		ring->safe_end = host->delivered;
	return true;
}

void
world_settle(struct world *world)
{
	for (uint32_t quiet = 0; quiet < 4 * world->node_count;) {
		uint32_t node = quiet > 0 ? quiet % world->node_count :
		    world_pick(world, world->node_count);
		bool busy = world_send(world, node);

		while (world_deliver(world, node))
			busy = true;
		quiet = busy ? 0 : quiet + 1;
	}
}

/* --- ring changes -------------------------------------------------------------------------- */

static size_t
members_of(struct world *world, uint32_t bits, struct cs_member *ret_members)
{
	size_t count = 0;

	for (uint32_t i = 0; i < world->node_count; i++)
		if ((bits >> i & 1) != 0)
			ret_members[count++] = (struct cs_member) { .node_id = world_id(i),
			    .incarnation = world->nodes[i].incarnation };
	return count;
}

static void
transitional(struct world *world, struct world_node *host, uint32_t movers)
{
	struct cs_member members[WORLD_NODES];
	struct cs_configuration config = { .kind = CS_CONFIG_TRANSITIONAL, .members = members };
	bool abort_first = world_pick(world, 2) == 0;

	config.member_count = members_of(world, movers, members);
	config.ring = (struct cs_ring_id) { .rep = 1, .seq = host->ring };
	host->mock.active = false;
	world->moment = WORLD_TRANSITIONAL;
	if (host->syncing && abort_first)
		cpg->sync_abort(host->mock.engine);
	cpg->confchg(host->mock.engine, &config);
	if (host->syncing && !abort_first)
		cpg->sync_abort(host->mock.engine);
	host->syncing = false;
	host->moving = true;
	host->movers = movers;
	check_state(host);
	drain(world, host->index);
}

/* Ends the old ring for nodes that move to the new one together.  They deliver the same
 * messages. */
static void
ring_end(struct world *world, uint32_t movers)
{
	uint32_t first = 0, point = 0, end, gap;
	struct world_ring *ring;

	while ((movers >> first & 1) == 0)
		first++;
	if (world->nodes[first].ring == UINT32_MAX) {
		transitional(world, &world->nodes[first], movers);
		return;
	}
	ring = &world->rings[world->nodes[first].ring];
	end = (uint32_t) ring->order.count;
	for (uint32_t i = 0; i < world->node_count; i++)
		if ((movers >> i & 1) != 0 && world->nodes[i].delivered > point)
			point = (uint32_t) world->nodes[i].delivered;
	point += world_pick(world, end - point + 1);
	gap = ring->members == movers ? end : point + world_pick(world, end - point + 1);
	if (gap < ring->safe_end)
		gap = (uint32_t) ring->safe_end;
	for (uint32_t i = 0; i < world->node_count; i++) {
		struct world_node *host = &world->nodes[i];

		if ((movers >> i & 1) == 0)
			continue;
		while (host->delivered < point)
			(void) world_deliver(world, i);
		host->gap = gap;
		transitional(world, host, movers);
		for (; host->delivered < end; host->delivered++) {
			const struct world_message *m = &ring->order.items[host->delivered];

			if (host->delivered < gap || (movers >> m->node & 1) != 0)
				take(world, host, m, false);
		}
		queue_drop(&host->sync);
	}
}

static void
ring_begin(struct world *world, uint32_t bits)
{
	struct cs_member members[WORLD_NODES], alone[1];
	struct cs_configuration config = { .kind = CS_CONFIG_REGULAR, .members = members };
	struct cs_configuration before = { .members = alone, .member_count = 1 };

	if (world->ring_count == world->ring_size) {
		world->ring_size = world->ring_size > 0 ? 2 * world->ring_size : 16;
		world->rings = realloc(world->rings,
		    world->ring_size * sizeof world->rings[0]);
		if (world->rings == nullptr)
			broken("out of memory");
	}
	world->rings[world->ring_count] = (struct world_ring) { .members = bits };
	config.member_count = members_of(world, bits, members);
	config.ring = (struct cs_ring_id) { .rep = members[0].node_id, .seq = world->ring_count,
	    .nonce = prng_u64(&world->prng) };
	for (uint32_t i = 0; i < world->node_count; i++) {
		struct world_node *host = &world->nodes[i];

		if ((bits >> i & 1) == 0)
			continue;
		alone[0] = (struct cs_member) { .node_id = world_id(i),
		    .incarnation = host->incarnation };
		host->ring = world->ring_count;
		host->delivered = 0;
		host->syncing = true;
		host->sync_sent = false;
		host->barriers = 0;
		host->moving = false;
		cpg->confchg(host->mock.engine, &config);
		cpg->sync_init(host->mock.engine, &before, &config);
		check_state(host);
	}
	world->ring_count++;
}

/* Whether these nodes are exactly the members of this ring. */
static bool
is_ring(const struct world *world, uint32_t ring, uint32_t bits)
{
	if (ring == UINT32_MAX || world->rings[ring].members != bits)
		return false;
	for (uint32_t i = 0; i < world->node_count; i++)
		if ((bits >> i & 1) != 0 && world->nodes[i].ring != ring)
			return false;
	return true;
}

void
world_rings(struct world *world, const uint32_t *group, bool force)
{
	uint32_t bits[WORLD_NODES] = {}, done = 0;

	for (uint32_t i = 0; i < world->node_count; i++)
		for (uint32_t j = 0; j < world->node_count; j++)
			if (world->nodes[i].mock.engine != nullptr
			    && world->nodes[j].mock.engine != nullptr && group[i] == group[j])
				bits[i] |= 1u << j;
	for (uint32_t i = 0; i < world->node_count; i++) {
		const struct world_node *host = &world->nodes[i];
		uint32_t movers = 0;

		if (host->mock.engine == nullptr || (done >> i & 1) != 0)
			continue;
		if (!force && is_ring(world, host->ring, bits[i]))
			continue;
		for (uint32_t j = 0; j < world->node_count; j++)
			if ((bits[i] >> j & 1) != 0 && world->nodes[j].ring == host->ring
			    && (host->ring != UINT32_MAX || j == i))
				movers |= 1u << j;
		ring_end(world, movers);
		done |= movers;
	}
	for (uint32_t i = 0; i < world->node_count; i++) {
		if ((done >> i & 1) == 0)
			continue;
		ring_begin(world, bits[i]);
		done &= ~bits[i];
	}
}

void
world_crash(struct world *world, uint32_t node)
{
	struct world_node *host = &world->nodes[node];

	for (size_t i = world->conn_count; i-- > 0;)
		if (world->conns[i]->node == node)
			conn_forget(world, world->conns[i]);
	cpg->exit(host->mock.engine);
	host->mock.engine = nullptr;
	queue_drop(&host->sync);
	queue_drop(&host->app);
}

void
world_restart(struct world *world, uint32_t node)
{
	struct world_node *host = &world->nodes[node];

	*host = (struct world_node) {
		.world = world, .index = node,
		.incarnation = host->incarnation + 1, .ring = UINT32_MAX, .app_limit = 64,
		.activated_ring = UINT32_MAX,
	};
	mock_host_init(&host->mock);
	host->mock.node_id = world_id(node);
	host->mock.ops.multicast = host_multicast;
	host->mock.ops.reply = host_reply;
	host->mock.ops.event = host_event;
	host->mock.ops.safe_ahead = host_safe_ahead;
	mock_engine_start(&host->mock);
}

struct world *
world_new(uint32_t node_count, uint64_t seed)
{
	struct world *world = calloc(1, sizeof *world);

	if (world == nullptr)
		broken("out of memory");
	world->prng.state = seed;
	world->node_count = node_count;
	for (uint32_t i = 0; i < node_count; i++)
		world_restart(world, i);
	return world;
}

struct world *
world_free(struct world *world)
{
	for (uint32_t i = 0; i < world->node_count; i++)
		if (world->nodes[i].mock.engine != nullptr)
			world_crash(world, i);
	for (uint32_t i = 0; i < world->ring_count; i++) {
		world->rings[i].order.head = 0;
		queue_drop(&world->rings[i].order);
	}
	free(world->rings);
	free(world);
	return nullptr;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The clients' side of the cpg engine: connections, synchronous calls, records of the data ring.
 * Everything a client wrote is checked here; nothing of it is trusted.
 */
#include <errno.h>
#include <stdlib.h>

#include "exec/engines/cpg/cpg_engine.h"

void
cpg_reply(struct cpg_engine *engine, struct cpg_client *client, cs_error_t error)
{
	struct cpg_wire_reply reply = { .error = (uint32_t) error };

	engine->ops->reply(engine->host, client->conn, &reply, sizeof reply);
}

static int
ring_send(struct cpg_engine *engine, enum cs_guarantee guarantee,
    const struct cpg_message *message, const void *payload, size_t payload_len)
{
	uint8_t head[CPG_MESSAGE_HEAD_BYTES_MAX];
	struct iovec iov[2];

	/* Until activation the ring's queue for us is that of synchronisation. */
	if (!engine->ops->is_active(engine->host) || !cpg_state_stable(engine->state))
		return -EAGAIN;
	iov[0] = ipc_iov(head, cpg_message_encode(message, head, sizeof head));
	iov[1] = ipc_iov(payload, payload_len);
	return engine->ops->multicast(engine->host, guarantee, iov, payload_len > 0 ? 2 : 1);
}

int
cpg_send(struct cpg_engine *engine, const struct cpg_message *message, const void *payload,
    size_t payload_len)
{
	return ring_send(engine, message->safe ? CS_SAFE : CS_AGREED, message, payload,
	    payload_len);
}

/* --- local processes ----------------------------------------------------------------------- */

/* Is the process leaving?  That is also so when its connection is closed and its last messages are
 * still being handled. */
static bool
is_going(const struct cpg_engine *engine, const struct cpg_local *local)
{
	return local->state == CPG_LEAVING || (local->client != nullptr
	    && engine->ops->conn_is_closing(local->client->conn));
}

/* Create a local process and send its JOIN. */
static cs_error_t
local_new(struct cpg_engine *engine, struct cpg_client *client,
    const struct cpg_group_name *name)
{
	const struct cpg_local *other = cpg_local_find_named(engine, client->pid, name);
	struct cpg_message message = { .type = CPG_MESSAGE_JOIN, .name = *name };
	struct cpg_local *local;

	if (!cpg_replica_admit(engine, client, name))
		return CS_ERR_ACCESS;
	if (other != nullptr && !is_going(engine, other)
	    && cpg_pid_yield(engine, client, other->client))
		other = cpg_local_find_named(engine, client->pid, name);
	if (other != nullptr)
		return is_going(engine, other) ? CS_ERR_TRY_AGAIN : CS_ERR_EXIST;
	if (!cpg_local_fits(engine, name))
		return CS_ERR_NO_RESOURCES;
	local = calloc(1, sizeof *local);
	if (local == nullptr)
		return CS_ERR_NO_MEMORY;
	do {
		local->id = ++engine->last_id;
	} while (local->id == 0 || cpg_local_find(engine, local->id) != nullptr);
	local->pid = client->pid;
	local->name = *name;
	local->allows_bypass = (client->flags & CPG_WIRE_ALLOW_BYPASS) != 0;
	local->observes = cpg_replica_observes(client, name);
	message.id = local->id;
	message.pid = client->pid;
	if (ring_send(engine, cpg_bypass_join_guarantee(engine, local), &message, nullptr, 0) < 0) {
		free(local);
		return CS_ERR_TRY_AGAIN;
	}
	local->state = CPG_JOINING;
	local->client = client;
	cpg_local_add(engine, local);
	cpg_bypass_local_begin(engine, local);
	cpg_lane_charge(engine, local);
	client->local = local;
	return CS_OK;
}

static void
local_join(struct cpg_engine *engine, struct cpg_client *client,
    const struct cpg_group_name *name)
{
	struct cpg_lane *lane = cpg_lane_of(engine, name);
	struct cpg_wire_reply reply = {};

	if (cpg_lane_is_full(lane)) {
		client->join_name = *name;
		client->lane = lane;
		engine->lanes_wait = true;
		TAILQ_INSERT_TAIL(&lane->joins, client, lane_link);
		return;
	}
	reply.error = (uint32_t) local_new(engine, client, name);
	if (client->own_pid != 0 && client->pid != client->own_pid)
		reply.pid = client->pid;
	engine->ops->reply(engine->host, client->conn, &reply, sizeof reply);
}

static int
depart_send(struct cpg_engine *engine, struct cpg_local *local, uint32_t reason)
{
	struct cpg_message message = { .type = CPG_MESSAGE_DEPART, .id = local->id,
	    .reason = reason };
	const int r = cpg_lane_is_full(cpg_lane_of(engine, &local->name)) ? -EBUSY
	    : cpg_send(engine, &message, nullptr, 0);

	if (r == 0)
		cpg_lane_charge(engine, local);
	return r;
}

/* Make the process leave.  If the ring does not accept the DEPART now, cpg_departures_flush() sends
 * it later, because no client asks again. */
static void
local_depart(struct cpg_engine *engine, struct cpg_local *local, uint32_t reason)
{
	if (local->state == CPG_LEAVING)
		return;
	local->state = CPG_LEAVING;
	if (depart_send(engine, local, reason) == 0)
		return;
	engine->lanes_wait = true;
	local->depart_unsent = true;
	local->depart_reason = reason;
	local->lane = cpg_lane_of(engine, &local->name);
	TAILQ_INSERT_TAIL(&local->lane->departures, local, lane_link);
}

static void
lane_flush(struct cpg_engine *engine, struct cpg_lane *lane)
{
	struct cpg_client *client;
	struct cpg_local *local;

	while ((local = TAILQ_FIRST(&lane->departures)) != nullptr
	    && depart_send(engine, local, local->depart_reason) >= 0) {
		local->depart_unsent = false;
		TAILQ_REMOVE(&lane->departures, local, lane_link);
	}
	while ((client = TAILQ_FIRST(&lane->joins)) != nullptr && !cpg_lane_is_full(lane)) {
		const struct cpg_group_name name = client->join_name;

		TAILQ_REMOVE(&lane->joins, client, lane_link);
		client->lane = nullptr;
		local_join(engine, client, &name);
	}
	engine->lanes_wait |= !TAILQ_EMPTY(&lane->departures) || !TAILQ_EMPTY(&lane->joins);
}

void
cpg_departures_flush(struct cpg_engine *engine)
{
	if (!engine->lanes_wait)
		return;
	engine->lanes_wait = false;
	for (size_t i = 0; i < CPG_LANES; i++)
		lane_flush(engine, &engine->lanes[i]);
}

void
cpg_local_end(struct cpg_engine *engine, struct cpg_local *local)
{
	struct cpg_client *client = local->client;

	cs_assert(local->group == nullptr);
	cpg_bypass_local_end(engine, local);
	cpg_local_free(engine, local);
	if (client == nullptr)
		return;
	client->local = nullptr;
	if (client->large_waits) {
		client->large_waits = false;
		cpg_reply(engine, client, CS_ERR_NOT_EXIST);
	}
	if (client->join_waits) {
		client->join_waits = false;
		local_join(engine, client, &client->join_name);
	}
}

/* --- connections --------------------------------------------------------------------------- */

int
cpg_conn_open(void *instance, struct cs_conn *conn)
{
	struct cpg_engine *engine = instance;
	struct cpg_client *client = calloc(1, sizeof *client);

	if (client == nullptr)
		return -ENOMEM;
	client->conn = conn;
	cpg_pid_set(engine, client, 0);
	LIST_INSERT_HEAD(&engine->clients, client, link);
	engine->ops->conn_private_set(conn, client);
	cpg_departures_flush(engine);
	return 0;
}

void
cpg_conn_close(void *instance, struct cs_conn *conn)
{
	struct cpg_engine *engine = instance;
	struct cpg_client *client = engine->ops->conn_private(conn);

	LIST_REMOVE(client, link);
	if (client->lane != nullptr)
		TAILQ_REMOVE(&client->lane->joins, client, lane_link);
	if (client->local != nullptr) {
		client->local->client = nullptr;
		local_depart(engine, client->local, CPG_REASON_PROCDOWN);
	}
	engine->ops->conn_private_set(conn, nullptr);
	free(client);
	cpg_departures_flush(engine);
}

/* --- synchronous calls --------------------------------------------------------------------- */

static bool
name_get(const struct cpg_wire_name *wire, struct cpg_group_name *ret_name)
{
	if (wire->length > CPG_NAME_BYTES_MAX)
		return false;
	ret_name->len = (uint8_t) wire->length;
	memcpy(ret_name->value, wire->value, wire->length);
	return true;
}

static void
name_put(const struct cpg_group_name *name, struct cpg_wire_name *ret_wire)
{
	*ret_wire = (struct cpg_wire_name) { .length = name->len };
	memcpy(ret_wire->value, name->value, name->len);
}

static void
call_open(struct cpg_engine *engine, struct cpg_client *client, const struct cpg_wire_open *open)
{
	struct cpg_wire_opened opened = {
		.reply.error = CS_OK,
		.node_id = engine->ops->node_id(engine->host),
	};

	client->flags = open->flags;
	cpg_pid_set(engine, client, open->own_pid);
	opened.pid = client->pid;
	engine->ops->reply(engine->host, client->conn, &opened, sizeof opened);
}

static void
call_join(struct cpg_engine *engine, struct cpg_client *client, const struct cpg_wire_name *wire)
{
	struct cpg_group_name name;
	cs_error_t error;

	if (!name_get(wire, &name)) {
		error = CS_ERR_NAME_TOO_LONG;
	} else if (client->local == nullptr) {
		local_join(engine, client, &name);
		return;
	} else if (client->local->state == CPG_LEAVING && !client->join_waits) {
		client->join_waits = true;	/* answered by cpg_local_end() */
		client->join_name = name;
		return;
	} else {
		error = CS_ERR_EXIST;
	}
	cpg_reply(engine, client, error);
}

static void
call_leave(struct cpg_engine *engine, struct cpg_client *client, const struct cpg_wire_name *wire)
{
	struct cpg_local *local = client->local;
	struct cpg_group_name name;
	cs_error_t error;

	if (!name_get(wire, &name)) {
		error = CS_ERR_NAME_TOO_LONG;
	} else if (local == nullptr || local->state == CPG_LEAVING
	    || cpg_name_compare(&local->name, &name) != 0) {
		error = CS_ERR_NOT_EXIST;
	} else if (cpg_lane_is_full(cpg_lane_of(engine, &name))) {
		local_depart(engine, local, CPG_REASON_LEAVE);
		error = CS_OK;
	} else if (depart_send(engine, local, CPG_REASON_LEAVE) < 0) {
		error = CS_ERR_TRY_AGAIN;
	} else {
		local->state = CPG_LEAVING;
		error = CS_OK;
	}
	cpg_reply(engine, client, error);
}

static void
call_membership(struct cpg_engine *engine, struct cpg_client *client,
    const struct cpg_wire_name *wire)
{
	struct cpg_wire_members reply = { .reply.error = CS_OK };
	const struct cpg_group *group = nullptr;
	struct cpg_group_name name;

	if (name_get(wire, &name))
		group = cpg_state_group(engine->state, &name);
	else
		reply.reply.error = CS_ERR_NAME_TOO_LONG;
	for (size_t i = 0; group != nullptr && i < group->member_count
	    && i < CPG_WIRE_MEMBERS_MAX; i++) {
		reply.member[i].node_id = group->members[i].node_id;
		reply.member[i].pid = group->members[i].pid;
		reply.count++;
	}
	engine->ops->reply(engine->host, client->conn, &reply, sizeof reply);
}

/* Answer one page.  The client names the last entry that it has, not a position.  So entries that
 * exist all the time are listed exactly once, even if others come and go meanwhile. */
static void
call_iterate(struct cpg_engine *engine, struct cpg_client *client,
    const struct cpg_wire_iterate *iterate)
{
	struct cpg_wire_page page = { .reply.error = CS_OK };
	struct cpg_group_name one, name;
	struct cpg_member after = {};
	struct cpg_group *group;
	bool from_start;
	size_t index;

	if (!name_get(&iterate->name, &one) || !name_get(&iterate->after.name, &name)) {
		page.reply.error = CS_ERR_NAME_TOO_LONG;
	} else {
		from_start = iterate->resume == 0 && iterate->type != CPG_ITERATION_ONE_GROUP;
		if (iterate->resume != 0) {
			after.node_id = iterate->after.node_id;
			after.pid = iterate->after.pid;
			if (iterate->type == CPG_ITERATION_NAME_ONLY)
				after.node_id = after.pid = UINT32_MAX;
		} else {
			name = one;
		}
		while (cpg_state_after(engine->state, from_start ? nullptr : &name, &after, &group,
		    &index)) {
			struct cpg_wire_entry *entry = &page.entry[page.count];

			if (iterate->type == CPG_ITERATION_ONE_GROUP
			    && cpg_name_compare(&group->name, &one) != 0)
				break;
			if (page.count == CPG_WIRE_PAGE_ENTRIES) {
				page.more = 1;
				break;
			}
			page.count++;
			from_start = false;
			name = group->name;
			name_put(&name, &entry->name);
			if (iterate->type == CPG_ITERATION_NAME_ONLY) {
				after.node_id = after.pid = UINT32_MAX;
				continue;
			}
			after = group->members[index];
			entry->node_id = after.node_id;
			entry->pid = after.pid;
		}
	}
	engine->ops->reply(engine->host, client->conn, &page, sizeof page);
}

static void
call_large_end(struct cpg_engine *engine, struct cpg_client *client,
    const struct cpg_wire_mcast *mcast)
{
	struct cpg_message message = { .type = CPG_MESSAGE_PART, .flags = CPG_WIRE_PART_LAST,
	    .safe = mcast->guarantee == CPG_TYPE_SAFE };
	struct cpg_local *local = client->local;

	if (local == nullptr || local->state == CPG_LEAVING) {
		cpg_reply(engine, client, CS_ERR_NOT_EXIST);
		return;
	}
	if (local->observes || client->large_taken != client->large_total) {
		cpg_reply(engine, client, CS_ERR_INVALID_PARAM);
		return;
	}
	message.id = local->id;
	/* CS_ERR_BUSY makes the library repeat this call; programs never see it. */
	if (client->large_waits || cpg_send(engine, &message, nullptr, 0) < 0) {
		cpg_reply(engine, client, CS_ERR_BUSY);
		return;
	}
	client->large_waits = true;	/* answered when it is ordered */
	client->large_total = client->large_taken = 0;
}

/* Copy the request's data, which need not be aligned.  False: it has another size. */
static bool
request_get(const struct cs_request *request, void *to, size_t size)
{
	if (request->len != size)
		return false;
	memcpy(to, request->data, size);
	return true;
}

static void
call_finalize(struct cpg_engine *engine, struct cpg_client *client)
{
	if (client->local != nullptr)
		local_depart(engine, client->local, CPG_REASON_PROCDOWN);
	cpg_reply(engine, client, CS_OK);
}

void
cpg_request(void *instance, struct cs_conn *conn, const struct cs_request *request)
{
	struct cpg_engine *engine = instance;
	struct cpg_client *client = engine->ops->conn_private(conn);
	union {
		struct cpg_wire_open open;
		struct cpg_wire_name name;
		struct cpg_wire_iterate iterate;
		struct cpg_wire_mcast mcast;
	} in;

	cpg_departures_flush(engine);
	if (request->function == CPG_CALL_OPEN && request_get(request, &in, sizeof in.open)) {
		call_open(engine, client, &in.open);
	} else if (request->function == CPG_CALL_JOIN
	    && request_get(request, &in, sizeof in.name)) {
		call_join(engine, client, &in.name);
	} else if (request->function == CPG_CALL_LEAVE
	    && request_get(request, &in, sizeof in.name)) {
		call_leave(engine, client, &in.name);
	} else if (request->function == CPG_CALL_FINALIZE && request->len == 0) {
		call_finalize(engine, client);
	} else if (request->function == CPG_CALL_MEMBERSHIP
	    && request_get(request, &in, sizeof in.name)) {
		call_membership(engine, client, &in.name);
	} else if (request->function == CPG_CALL_ITERATE
	    && request_get(request, &in, sizeof in.iterate)) {
		call_iterate(engine, client, &in.iterate);
	} else if (request->function == CPG_CALL_LARGE_END
	    && request_get(request, &in, sizeof in.mcast)) {
		call_large_end(engine, client, &in.mcast);
	} else {
		cpg_reply(engine, client, CS_ERR_INVALID_PARAM);
		engine->ops->disconnect(engine->host, conn, "malformed cpg request");
	}
}

/* --- the data ring ------------------------------------------------------------------------- */

/* Receivers allocate the total that the first part names, so all parts together must have exactly
 * that size.  Parts also count while their sender is in no group, because it may leave and join
 * between two parts. */
static bool
part_fits(const struct cpg_client *client, const struct cpg_message *message)
{
	if ((message->flags & CPG_WIRE_PART_FIRST) != 0)
		return message->payload_len <= message->total_bytes;
	return message->total_bytes == client->large_total
	    && message->payload_len <= client->large_total - client->large_taken;
}

static void
part_count(struct cpg_client *client, const struct cpg_message *message)
{
	if (message->type != CPG_MESSAGE_PART)
		return;
	if ((message->flags & CPG_WIRE_PART_FIRST) != 0) {
		client->large_total = message->total_bytes;
		client->large_taken = 0;
	}
	client->large_taken += (uint32_t) message->payload_len;
	cs_assert(client->large_taken <= client->large_total);
}

/* The client can still write to the record, so the compiler must not read it a second time. */
static void
head_copy(void *to, const struct cs_request *record, size_t len)
{
	memcpy(to, record->data, len);
	__atomic_signal_fence(__ATOMIC_SEQ_CST);
}

static int
record_part(const struct cpg_client *client, const struct cs_request *record,
    struct cpg_message *message, uint32_t *ret_guarantee)
{
	struct cpg_wire_part part;

	if (record->len < sizeof part)
		return -EBADMSG;
	head_copy(&part, record, sizeof part);
	message->payload = (const uint8_t *) record->data + sizeof part;
	message->payload_len = record->len - sizeof part;
	if ((part.flags & ~CPG_WIRE_PART_FIRST) != 0
	    || part.total_bytes > CPG_WIRE_LARGE_BYTES_MAX
	    || message->payload_len > CPG_WIRE_PART_BYTES_MAX)
		return -EBADMSG;
	message->type = CPG_MESSAGE_PART;
	message->flags = part.flags;
	message->total_bytes = part.total_bytes;
	if (!part_fits(client, message))
		return -EBADMSG;
	*ret_guarantee = part.guarantee;
	return 0;
}

static int
record_mcast(const struct cs_request *record, struct cpg_message *message,
    uint32_t *ret_guarantee)
{
	struct cpg_wire_mcast mcast;

	if (record->len < sizeof mcast || record->len - sizeof mcast > CPG_WIRE_MESSAGE_BYTES_MAX)
		return -EBADMSG;
	head_copy(&mcast, record, sizeof mcast);
	message->type = CPG_MESSAGE_MCAST;
	message->payload = (const uint8_t *) record->data + sizeof mcast;
	message->payload_len = record->len - sizeof mcast;
	*ret_guarantee = mcast.guarantee;
	return 0;
}

int
cpg_conn_data(void *instance, struct cs_conn *conn, const struct cs_request *record)
{
	struct cpg_engine *engine = instance;
	struct cpg_client *client = engine->ops->conn_private(conn);
	struct cpg_message message;
	uint32_t guarantee;
	int r;

	cpg_departures_flush(engine);
	if (record->function == CPG_RECORD_MCAST)
		r = record_mcast(record, &message, &guarantee);
	else if (record->function == CPG_RECORD_PART)
		r = record_part(client, record, &message, &guarantee);
	else
		return -EBADMSG;
	if (r < 0 || guarantee > CPG_TYPE_SAFE)
		return -EBADMSG;
	/* The process may have left the group after its library had checked this. */
	if (client->local != nullptr && client->local->state != CPG_LEAVING) {
		message.id = client->local->id;
		message.safe = guarantee == CPG_TYPE_SAFE;
		r = client->local->observes ? cpg_observer_send(engine, client->local, &message)
		    : cpg_send(engine, &message, message.payload, message.payload_len);
	}
	if (r == 0)	/* otherwise the record is offered again */
		part_count(client, &message);
	return r;
}

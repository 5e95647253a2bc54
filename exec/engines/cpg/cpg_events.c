/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Events for the cpg engine's clients.  The host disconnects a client that is too slow, so errors
 * of sending to it need no handling here.  A client to which an event cannot be sent because of its
 * size is disconnected, too, because it must not continue without the event.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "exec/engines/cpg/cpg_engine.h"

[[gnu::cold, gnu::noinline]] static void
oversize_disconnect(struct cpg_engine *engine, const struct cpg_client *client,
    enum cpg_wire_event function, size_t len)
{
	char why[96];

	(void) snprintf(why, sizeof why, "%s of %zu bytes does not fit into its event buffer",
	    function == CPG_EVENT_CONFCHG ? "a configuration" : "an event", len);
	engine->ops->disconnect(engine->host, client->conn, why);
}

static inline void
event(struct cpg_engine *engine, struct cpg_client *client, enum cpg_wire_event function,
    const struct iovec *iov, size_t iov_count)
{
	if (client != nullptr && engine->ops->event(engine->host, client->conn, function, iov,
	    iov_count) == -EMSGSIZE)
		oversize_disconnect(engine, client, function, ipc_iov_len(iov, iov_count));
}

static struct cpg_wire_address *
put_addresses(struct cpg_wire_address *to, const struct cpg_member *members, size_t count)
{
	for (size_t i = 0; i < count; i++)
		*to++ = (struct cpg_wire_address) { .node_id = members[i].node_id,
		    .pid = members[i].pid, .reason = members[i].reason };
	return to;
}

void
cpg_event_confchg(struct cpg_engine *engine, const struct cpg_change *change)
{
	const struct cpg_group *group = change->group;
	size_t count = group->member_count + change->left_count + change->joined_count;
	struct cpg_wire_confchg head = {
		.name.length = group->name.len,
		.member_count = (uint32_t) group->member_count,
		.left_count = (uint32_t) change->left_count,
		.joined_count = (uint32_t) change->joined_count,
	};
	struct cpg_wire_address *list = calloc(count, sizeof *list), *at = list;
	struct iovec iov[2];

	if (list == nullptr)
		cpg_out_of_memory(engine);
	memcpy(head.name.value, group->name.value, group->name.len);
	at = put_addresses(at, group->members, group->member_count);
	at = put_addresses(at, change->left, change->left_count);
	at = put_addresses(at, change->joined, change->joined_count);
	cs_assert(at == list + count);
	iov[0] = ipc_iov(&head, sizeof head);
	iov[1] = ipc_iov(list, count * sizeof *list);
	for (struct cpg_local *local = group->locals; local != nullptr; local = local->group_next)
		event(engine, local->client, CPG_EVENT_CONFCHG, iov, 2);
	free(list);
}

static void
attach(struct cpg_engine *engine, struct cpg_group *group, const struct cpg_member *joined)
{
	struct cpg_local *local = cpg_local_find(engine, joined->id);

	cs_assert(local != nullptr && local->group == nullptr);
	cpg_lane_release(engine, local);
	local->group = group;
	local->group_next = group->locals;
	group->locals = local;
	if (local->state == CPG_JOINING)
		local->state = CPG_MEMBER;
}

static void
detach(struct cpg_engine *engine, struct cpg_group *group, const struct cpg_member *left)
{
	struct cpg_local *local = cpg_local_find(engine, left->id), **link = &group->locals;

	cs_assert(local != nullptr && local->group == group);
	while (*link != local)
		link = &(*link)->group_next;
	*link = local->group_next;
	local->group = nullptr;
	cpg_local_end(engine, local);
}

void
cpg_event_change(struct cpg_engine *engine, const struct cpg_change *change)
{
	const uint32_t here = engine->ops->node_id(engine->host);
	struct cpg_group *group = change->group;

	for (size_t i = 0; i < change->joined_count; i++)
		if (change->joined[i].node_id == here)
			attach(engine, group, &change->joined[i]);
	for (struct cpg_local *local = group->locals; local != nullptr; local = local->group_next)
		if (change->joined_count > 0 && local->large_open)
			local->large_void = true;
	if (cpg_pmxcfs_owns(engine, group))
		cpg_pmxcfs_change(engine, change);
	else if (group->locals != nullptr)
		cpg_event_confchg(engine, change);
	for (size_t i = 0; i < change->joined_count; i++) {
		struct cpg_local *local = change->joined[i].node_id == here ?
		    cpg_local_find(engine, change->joined[i].id) : nullptr;

		if (local != nullptr && local->client != nullptr
		    && (local->client->flags & CPG_WIRE_WANT_INITIAL) != 0)
			cpg_event_totem(engine, local->client);
	}
	for (size_t i = 0; i < change->left_count; i++)
		if (change->left[i].node_id == here)
			detach(engine, group, &change->left[i]);
}

void
cpg_event_totem(struct cpg_engine *engine, struct cpg_client *client)
{
	const struct cs_ring_id *ring = cpg_state_ring(engine->state);
	uint32_t ids[CS_ENGINE_MEMBERS_MAX];
	struct cpg_wire_totem head;
	struct iovec iov[2];
	size_t count;
	const struct cs_member *nodes = cpg_state_nodes(engine->state, &count);

	for (size_t i = 0; i < count; i++)
		ids[i] = nodes[i].node_id;
	head = (struct cpg_wire_totem) { .ring_seq = ring->seq, .ring_rep = ring->rep,
	    .member_count = (uint32_t) count };
	iov[0] = ipc_iov(&head, sizeof head);
	iov[1] = ipc_iov(ids, count * sizeof ids[0]);
	event(engine, client, CPG_EVENT_TOTEM, iov, 2);
}

/* A large message of a local process: its library has the content, and the sending thread waits for
 * the result. */
static void
own_part(struct cpg_engine *engine, struct cpg_local *local, const struct cpg_message *message)
{
	bool good;

	if ((message->flags & CPG_WIRE_PART_FIRST) != 0) {
		local->large_open = true;
		local->large_void = false;
	}
	if ((message->flags & CPG_WIRE_PART_LAST) == 0)
		return;
	good = local->large_open && !local->large_void;
	local->large_open = local->large_void = false;
	if (!good)
		engine->counters.large_void++;
	if (local->client == nullptr || !local->client->large_waits)
		return;
	local->client->large_waits = false;
	if (good)
		event(engine, local->client, CPG_EVENT_OWN, nullptr, 0);
	cpg_reply(engine, local->client, good ? CS_OK : CS_ERR_TRY_AGAIN);
}

static void
part_deliver(struct cpg_engine *engine, const struct cpg_group *group, uint32_t node_id,
    const struct cpg_message *message, const struct iovec *iov, size_t iov_count)
{
	for (struct cpg_local *local = group->locals; local != nullptr; local = local->group_next)
		if (local->id == message->id && node_id == engine->ops->node_id(engine->host))
			own_part(engine, local, message);
		else if (!local->observes)
			event(engine, local->client, CPG_EVENT_PART, iov, iov_count);
}

void
cpg_event_deliver(struct cpg_engine *engine, const struct cpg_group *group,
    uint32_t node_id, uint32_t pid, const struct cpg_message *message, const struct iovec *rest,
    size_t rest_count)
{
	struct cpg_wire_deliver head = { .node_id = node_id, .pid = pid };
	struct iovec iov[2 + CPG_REST_MAX];

	iov[1] = ipc_iov(message->payload, message->payload_len);
	for (size_t i = 0; i < rest_count; i++)
		iov[2 + i] = rest[i];
	if (message->type == CPG_MESSAGE_PART) {
		const struct cpg_wire_deliver_part part = { .node_id = node_id, .pid = pid,
		    .flags = message->flags | CPG_WIRE_PART_LATE,
		    .total_bytes = message->total_bytes };

		iov[0] = ipc_iov(&part, sizeof part);
		part_deliver(engine, group, node_id, message, iov, 2 + rest_count);
		return;
	}
	iov[0] = ipc_iov(&head, sizeof head);
	for (struct cpg_local *local = group->locals; local != nullptr; local = local->group_next)
		if (local->observes)
			cpg_observer_deliver(engine, local, iov, 2 + rest_count);
		else
			event(engine, local->client, CPG_EVENT_DELIVER, iov, 2 + rest_count);
}

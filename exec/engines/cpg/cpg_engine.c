/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The ring's side of the cpg engine, and its descriptor.
 */
#include <errno.h>
#include <stdlib.h>
#include <syslog.h>

#include <corosync/ipc/ring.h>
#include <corosync/util/escape.h>
#include "exec/engines/cpg/cpg_engine.h"

static void
sink_change(struct cpg_sink *sink, const struct cpg_change *change)
{
	/* The sink is the engine's first member. */
	struct cpg_engine *engine = (struct cpg_engine *) (void *) sink;

	cpg_bypass_group_changed(engine, &change->group->name);
	cpg_event_change(engine, change);
}

[[noreturn]] void
cpg_out_of_memory(const struct cpg_engine *engine)
{
	engine->ops->fail(engine->host, "it has no memory to apply a message that the other nodes "
	    "apply");
}

[[gnu::noreturn]] static void
sink_no_memory(struct cpg_sink *sink)
{
	cpg_out_of_memory((const struct cpg_engine *) (const void *) sink);
}

static int
cpg_init(struct cs_host *host, void **ret_instance)
{
	struct cpg_engine *engine = calloc(1, sizeof *engine);
	int r;

	if (engine == nullptr)
		return -ENOMEM;
	for (size_t i = 0; i < CPG_LANES; i++) {
		TAILQ_INIT(&engine->lanes[i].departures);
		TAILQ_INIT(&engine->lanes[i].joins);
	}
	engine->host = host;
	engine->ops = cs_host_ops(host);
	engine->sink.change = sink_change;
	engine->sink.no_memory = sink_no_memory;
	engine->state = cpg_state_new(engine->ops->node_id(host), &engine->sink);
	r = engine->state == nullptr ? -ENOMEM : cpg_bypass_begin(engine);
	if (r < 0) {
		(void) cpg_state_free(engine->state);
		free(engine);
		return r;
	}
	*ret_instance = engine;
	return 0;
}

static void
cpg_exit(void *instance)
{
	struct cpg_engine *engine = instance;
	struct cpg_client *client;

	for (size_t i = 0; i < CPG_LOCAL_BUCKETS; i++)
		while (!LIST_EMPTY(&engine->by_id[i]))
			cpg_local_free(engine, LIST_FIRST(&engine->by_id[i]));
	while ((client = LIST_FIRST(&engine->clients)) != nullptr) {
		LIST_REMOVE(client, link);
		free(client);
	}
	engine->state = cpg_state_free(engine->state);
	free(engine->deferral.left);
	free(engine);
}

/* --- ordered messages ---------------------------------------------------------------------- */

/* What is said in our own name must be of a process of ours: a peer that forges it must not make us
 * look for one that is not there. */
static bool
is_of_ours(struct cpg_engine *engine, uint32_t node_id, uint32_t id, uint32_t pid,
    const struct cpg_group_name *name)
{
	const struct cpg_local *local;

	if (node_id != engine->ops->node_id(engine->host))
		return true;
	local = cpg_local_find(engine, id);
	if (local != nullptr && local->pid == pid && cpg_name_compare(&local->name, name) == 0)
		return true;
	engine->counters.refused++;
	engine->ops->log(engine->host, LOG_ERR, "A message was ignored, because it has this node's "
	    "id but names the unknown process %u.", pid);
	return false;
}

static void
deliver_join(struct cpg_engine *engine, uint32_t node_id, const struct cpg_message *message)
{
	struct cpg_local *local;
	int r;

	if (!is_of_ours(engine, node_id, message->id, message->pid, &message->name))
		return;
	r = cpg_state_join(engine->state, node_id, message->id, message->pid, &message->name);
	if (r == 0)
		return;
	if (r == -ENODEV) {
		engine->counters.orphan++;
		return;
	}
	engine->counters.refused++;
	engine->ops->log(engine->host, LOG_ERR, "Process %u of node %u cannot join its group: %s",
	    message->pid, node_id, strerror(-r));
	if (node_id != engine->ops->node_id(engine->host))
		return;
	local = cpg_local_find(engine, message->id);
	if (local == nullptr || local->group != nullptr)
		return;
	if (local->client != nullptr)
		engine->ops->disconnect(engine->host, local->client->conn, "its join was refused");
	cpg_local_end(engine, local);
}

static void
deliver_joinlist(struct cpg_engine *engine, uint32_t node_id, const struct cpg_message *message)
{
	struct buf_reader in = buf_reader(message->payload, message->payload_len);
	struct cpg_group_name name;
	struct cpg_member member;

	while (cpg_joinlist_next(&in, &member, &name)) {
		int r;

		if (!is_of_ours(engine, node_id, member.id, member.pid, &name))
			continue;
		r = cpg_state_joinlist(engine->state, &message->ring, node_id, &member, &name);

		if (r == -ESTALE)	/* the message belongs to an earlier round */
			return;
		if (r < 0) {
			engine->counters.refused++;
			engine->ops->log(engine->host, LOG_ERR,
			    "The report of node %u about its process %u was ignored, because it "
			    "contradicts this node's list of group members: %s",
			    node_id, member.pid, strerror(-r));
		}
	}
}

static bool
completes_safe(const struct cpg_message *message)
{
	return message->safe
	    && (message->type == CPG_MESSAGE_MCAST || (message->flags & CPG_WIRE_PART_LAST) != 0);
}

struct safe_search {
	struct cpg_state *state;
	uint32_t node_id;
};

static void
safe_count(void *argument, const void *head, size_t len)
{
	const struct safe_search *search = argument;
	struct cpg_departed *sender;
	struct cpg_message message;

	if (cpg_message_decode(head, len, &message) < 0 || !completes_safe(&message))
		return;
	sender = cpg_state_departed(search->state, search->node_id, message.id);
	if (sender != nullptr && !sender->is_counted)
		sender->safe_count++;
}

/* Whether a message of a departed process is delivered.  One search counts for all processes of its
 * node, because there may be thousands. */
static bool
last_word_take(struct cpg_engine *engine, struct cpg_departed *sender,
    const struct cpg_message *message)
{
	struct safe_search search = { engine->state, sender->node_id };

	cs_assert(sender->is_counted || sender->safe_count == 0);
	if (completes_safe(message) && sender->safe_count > 0)
		sender->safe_count--;
	if (message->safe)
		return true;
	if (!sender->is_counted) {
		engine->ops->safe_ahead(engine->host, sender->node_id, safe_count, &search);
		cpg_state_departed_counted(engine->state, sender->node_id);
	}
	return sender->safe_count > 0;
}

static void
deliver_to_group(struct cpg_engine *engine, uint32_t node_id, const struct cpg_message *message,
    const struct iovec *rest, size_t rest_count)
{
	const struct cpg_group *group;
	struct cpg_departed *sender;
	uint32_t pid;

	group = cpg_state_find(engine->state, node_id, message->id, &pid);
	sender = group == nullptr
	    ? cpg_state_departed(engine->state, node_id, message->id) : nullptr;
	if (sender != nullptr && last_word_take(engine, sender, message)) {
		group = cpg_state_group(engine->state, &sender->name);
		pid = sender->pid;
		engine->counters.last_words += group != nullptr;
	}
	if (group == nullptr) {
		engine->counters.orphan++;
		return;
	}
	cpg_event_deliver(engine, group, node_id, pid, message, rest, rest_count);
}

static void
cpg_deliver(void *instance, uint32_t node_id, uint64_t incarnation, const void *data, size_t len)
{
	struct cpg_engine *engine = instance;
	struct cpg_message message;

	(void) incarnation;	/* cpg_state_transitional() has removed an earlier one */
	if (cpg_message_decode(data, len, &message) < 0) {
		engine->counters.malformed++;
		engine->ops->log(engine->host, LOG_WARNING,
		    "A malformed message of %zu bytes from node %u was ignored.", len, node_id);
		return;
	}
	switch (message.type) {
	case CPG_MESSAGE_JOIN:
		deliver_join(engine, node_id, &message);
		break;
	case CPG_MESSAGE_DEPART:
		if (cpg_state_depart(engine->state, node_id, message.id, message.reason) < 0)
			engine->counters.orphan++;
		break;
	case CPG_MESSAGE_MCAST:
	case CPG_MESSAGE_PART:
		deliver_to_group(engine, node_id, &message, nullptr, 0);
		break;
	case CPG_MESSAGE_JOINLIST:
		deliver_joinlist(engine, node_id, &message);
		break;
	}
	cpg_departures_flush(engine);
}

static bool
cpg_deliver_parts(void *instance, uint32_t node_id, uint64_t, const struct iovec *iov,
    size_t iov_count)
{
	const size_t len = ipc_iov_len(iov, iov_count);
	struct cpg_message message;

	if (iov_count - 1 > CPG_REST_MAX || len > CPG_WIRE_MESSAGE_BYTES_MAX
	    || cpg_message_decode(iov[0].iov_base, iov[0].iov_len, &message) < 0)
		return false;
	/* The decoder has compared only the first piece with the total. */
	if (message.type == CPG_MESSAGE_PART ? len > message.total_bytes
	    : message.type != CPG_MESSAGE_MCAST)
		return false;
	deliver_to_group(instance, node_id, &message, iov + 1, iov_count - 1);
	cpg_departures_flush(instance);
	return true;
}

/* --- configurations and synchronisation ---------------------------------------------------- */

static void
cpg_confchg(void *instance, const struct cs_configuration *configuration)
{
	struct cpg_engine *engine = instance;

	if (configuration->kind == CS_CONFIG_TRANSITIONAL)
		cpg_state_transitional(engine->state, configuration->members,
		    configuration->member_count);
	else
		cpg_state_regular(engine->state, &configuration->ring, configuration->members,
		    configuration->member_count);
}

static void
cpg_sync_init(void *instance, const struct cs_configuration *,
    const struct cs_configuration *)
{
	struct cpg_engine *engine = instance;

	engine->joinlist_index = 0;
}

static int
cpg_sync_process(void *instance)
{
	struct cpg_engine *engine = instance;
	struct cpg_group_name name;
	struct cpg_member member;
	uint8_t data[CPG_JOINLIST_BYTES_MAX];
	struct iovec iov = { .iov_base = data };
	size_t index;
	int r;

	while (cpg_state_own(engine->state, engine->joinlist_index, &member, &name)) {
		index = engine->joinlist_index;
		iov.iov_len = cpg_joinlist_encode(engine->state, &index, data, sizeof data);
		r = engine->ops->multicast(engine->host, CS_AGREED, &iov, 1);
		if (r < 0)
			return r;
		engine->joinlist_index = index;
	}
	return 0;
}

static void
cpg_sync_activate(void *instance)
{
	struct cpg_engine *engine = instance;
	struct cpg_client *client;

	cpg_state_activate(engine->state);
	LIST_FOREACH(client, &engine->clients, link)
		if ((client->flags & CPG_WIRE_WANT_TOTEM) != 0)
			cpg_event_totem(engine, client);
	engine->ops->log(engine->host, LOG_DEBUG, "%zu processes in %zu groups",
	    cpg_state_process_count(engine->state), cpg_state_group_count(engine->state));
}

static void
cpg_sync_abort(void *instance)
{
	struct cpg_engine *engine = instance;

	cpg_state_abort(engine->state);
}

static void
cpg_room(void *instance)
{
	cpg_departures_flush(instance);
}

static void
cpg_expire(void *instance)
{
	cpg_pmxcfs_look(instance);
}

static void
cpg_quorum(void *instance, const struct cs_quorum *)
{
	cpg_pmxcfs_look(instance);
}

/* The daemon has disconnected all clients.  So each local process departs with PROCDOWN after its
 * last message, as if it had exited, and no local process sees another one leave. */
static int
cpg_node_leave(void *instance)
{
	const struct cpg_engine *engine = instance;

	return engine->local_count > 0 ? -EINPROGRESS : 0;
}

static void
cpg_dump(void *instance)
{
	struct cpg_engine *engine = instance;
	const struct cpg_counters *c = &engine->counters;
	struct cpg_group_name name;
	struct cpg_member last = { .node_id = UINT32_MAX, .pid = UINT32_MAX };
	struct cpg_group *group;
	char text[TEXT_ESCAPED_MAX(sizeof name.value)];
	size_t index;

	engine->ops->log(engine->host, LOG_INFO,
	    "Messages: %ju malformed, %ju from non-members, %ju delivered after their sender's "
	    "node had left, %ju refused, %ju large ones cancelled",
	    (uintmax_t) c->malformed, (uintmax_t) c->orphan, (uintmax_t) c->last_words,
	    (uintmax_t) c->refused, (uintmax_t) c->large_void);
	for (bool more = cpg_state_after(engine->state, nullptr, &last, &group, &index); more;
	    more = cpg_state_after(engine->state, &name, &last, &group, &index)) {
		name = group->name;
		engine->ops->log(engine->host, LOG_INFO, "Group %s has %zu members",
		    text_escape(TEXT_NAME, name.value, name.len, text, sizeof text),
		    group->member_count);
	}
}

extern const struct cs_engine cs_engine_descriptor;

__attribute__((visibility("default"))) const struct cs_engine cs_engine_descriptor = {
	.abi = CS_ENGINE_ABI_7,
	.size = sizeof (struct cs_engine),
	.flags = CS_ENGINE_IN_PLACE | CS_ENGINE_DRAINS,
	.service_id = 2,
	.version = CPG_VERSION,
	.name = "cpg",
	.description = "corosync cluster closed process group service v1.01",
	.subsystem = "CPG",
	.init = cpg_init,
	.exit = cpg_exit,
	.conn_open = cpg_conn_open,
	.conn_close = cpg_conn_close,
	.request = cpg_request,
	.conn_data = cpg_conn_data,
	.deliver = cpg_deliver,
	.deliver_parts = cpg_deliver_parts,
	.confchg = cpg_confchg,
	.sync_init = cpg_sync_init,
	.sync_process = cpg_sync_process,
	.sync_activate = cpg_sync_activate,
	.sync_abort = cpg_sync_abort,
	.dump = cpg_dump,
	.room = cpg_room,
	.expire = cpg_expire,
	.changed = cpg_bypass_changed,
	.quorum = cpg_quorum,
	.leave = cpg_node_leave,
};

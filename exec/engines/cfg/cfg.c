/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The cfg engine: what the daemon knows about nodes and links, for libcfg, and the commands of
 * administrators.  Its calls are those of <corosync/ipc/cfg_wire.h>.  It synchronises
 * only patience, so it also answers while the ring changes, and root during a delayed start.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <syslog.h>

#include "exec/engines/cfg/cfg_engine.h"

#define IGNORE_TEXT_BYTES	(CFG_WIRE_IGNORE_MAX * 11u + 1u)	/* ten digits and a blank */

__attribute__((visibility("default"))) extern const struct cs_engine cs_engine_descriptor;

static int
cfg_init(struct cs_host *host, void **ret_instance)
{
	struct cfg *cfg = calloc(1, sizeof *cfg);
	uint64_t track_id;
	int r;

	if (cfg == nullptr)
		return -ENOMEM;
	cfg->host = host;
	cfg->ops = cs_host_ops(host);
	r = cfg->ops->store(host)->track(host, CS_KEY_OUTDATED, CS_STORE_ALL_EVENTS, &track_id);
	if (r == 0)
		r = cfg->ops->store(host)->track(host, CS_KEY_STRANGER, CS_STORE_ALL_EVENTS,
		    &track_id);
	if (r < 0) {
		free(cfg);
		return r;
	}
	LIST_INIT(&cfg->clients);
	*ret_instance = cfg;
	return 0;
}

static void
cfg_exit(void *instance)
{
	struct cfg *cfg = instance;

	cfg_unsent_drop(cfg);
	free(cfg->reload.theirs);
	cfg_remarks_clear(cfg);
	free(cfg);
}

static int
cfg_conn_open(void *instance, struct cs_conn *conn)
{
	struct cfg *cfg = instance;
	struct cfg_client *client = calloc(1, sizeof *client);

	if (client == nullptr)
		return -ENOMEM;
	client->conn = conn;
	LIST_INSERT_HEAD(&cfg->clients, client, link);
	cfg->ops->conn_private_set(conn, client);
	return 0;
}

static void
cfg_conn_close(void *instance, struct cs_conn *conn)
{
	struct cfg *cfg = instance;
	struct cfg_client *client = cfg->ops->conn_private(conn);

	cfg->ops->conn_private_set(conn, nullptr);
	LIST_REMOVE(client, link);
	cfg_shutdown_close(cfg, client);
	if (cfg->reload.caller == client)
		cfg->reload.caller = nullptr;	/* the request goes on without it */
	if (cfg->patience.caller == client)
		cfg->patience.caller = nullptr;
	free(client);
}

static void
call_local(struct cfg *cfg, struct cfg_client *client, const struct cs_request *)
{
	const uint32_t node_id = cfg->ops->node_id(cfg->host);
	const struct cfg_wire_local reply = {
		.error = node_id == 0 ? CS_ERR_TRY_AGAIN : CS_OK,
		.node_id = node_id,
	};

	cfg->ops->reply(cfg->host, client->conn, &reply, sizeof reply);
}

static struct cfg_wire_node
node_encode(const struct cs_node_info *info)
{
	struct cfg_wire_node node = {
		.round_trip_ns = info->round_trip_ns,
		.node_id = info->node_id,
		.mtu = info->mtu,
		.port = info->port,
	};

	node.flags = (info->local ? CFG_WIRE_LOCAL : 0) | (info->member ? CFG_WIRE_MEMBER : 0) |
	    (info->ignored ? CFG_WIRE_IGNORED : 0) |
	    (info->link == CS_LINK_DOWN ? 0 : CFG_WIRE_LINK_UP);
	(void) snprintf(node.name, sizeof node.name, "%s", info->name);
	(void) snprintf(node.address, sizeof node.address, "%s", info->address);
	(void) snprintf(node.local_address, sizeof node.local_address, "%s",
	    info->local_address);
	return node;
}

static bool
names_udp(const struct cfg *cfg)
{
	struct cs_value value;

	return cfg->ops->store(cfg->host)->get(cfg->host, "totem.transport", &value) == 0
	    && value.type == CS_VALUE_STRING && strncasecmp(value.data, "udp", strlen("udp")) == 0;
}

static void
call_nodes(struct cfg *cfg, struct cfg_client *client, const struct cs_request *request)
{
	struct cfg_wire_from from;
	struct cs_node_info info;
	uint32_t count = 0;

	memcpy(&from, request->data, sizeof from);
	while (count < CFG_WIRE_PAGE_NODES
	    && cfg->ops->node_info(cfg->host, (size_t) from.first + count, &info) == 0)
		cfg->page.node[count++] = node_encode(&info);
	cfg->page.head = (struct cfg_wire_nodes) { .error = CS_OK, .count = count,
	    .is_udp = names_udp(cfg) };
	cfg->page.head.more = count == CFG_WIRE_PAGE_NODES
	    && cfg->ops->node_info(cfg->host, (size_t) from.first + count, &info) == 0;
	(void) snprintf(cfg->page.head.transport, sizeof cfg->page.head.transport, "%s",
	    cfg->ops->transport(cfg->host));
	cfg->ops->reply(cfg->host, client->conn, &cfg->page,
	    sizeof cfg->page.head + count * sizeof cfg->page.node[0]);
}

static struct cfg_wire_link
link_encode(const struct cs_link_info *info, uint32_t number)
{
	struct cfg_wire_link link = {
		.round_trip_ns = info->round_trip_ns,
		.node_id = info->node_id,
		.link = number,
		.mtu = info->mtu,
		.port = info->port,
		.loss_permille = info->loss_permille,
	};

	link.flags = (info->enabled ? CFG_WIRE_ENABLED : 0)
	    | (info->connected ? CFG_WIRE_CONNECTED : 0)
	    | (info->tx_connected ? CFG_WIRE_TX_CONNECTED : 0)
	    | (info->rx_connected ? CFG_WIRE_RX_CONNECTED : 0)
	    | (info->in_use ? CFG_WIRE_IN_USE : 0);
	(void) snprintf(link.address, sizeof link.address, "%s", info->address);
	(void) snprintf(link.local_address, sizeof link.local_address, "%s", info->local_address);
	return link;
}

/* Adds the links of a node to the reply.  Returns false behind the last node. */
static bool
links_add(struct cfg *cfg, size_t index)
{
	for (uint32_t number = 0; number < CS_ENGINE_LINKS_MAX; number++) {
		struct cs_link_info info;
		int r = cfg->ops->node_link(cfg->host, index, number, &info, sizeof info);

		if (r == -ENOENT)
			return false;
		if (r == 0)
			cfg->links.link[cfg->links.head.count++] = link_encode(&info, number);
	}
	return true;
}

static void
call_links(struct cfg *cfg, struct cfg_client *client, const struct cs_request *request)
{
	struct cfg_wire_links *head = &cfg->links.head;
	struct cfg_wire_range range;

	memcpy(&range, request->data, sizeof range);
	*head = (struct cfg_wire_links) { .error = CS_OK };
	while (head->nodes < range.count && head->count + CS_ENGINE_LINKS_MAX <= CFG_WIRE_PAGE_LINKS
	    && links_add(cfg, (size_t) range.first + head->nodes))
		head->nodes++;
	cfg->ops->reply(cfg->host, client->conn, &cfg->links,
	    sizeof *head + head->count * sizeof cfg->links.link[0]);
}

static void
ignore_log(const struct cfg *cfg, const struct cs_conn *conn, const uint32_t *node_ids,
    uint32_t count)
{
	struct text text = TEXT_NEW(IGNORE_TEXT_BYTES);

	for (uint32_t i = 0; i < count; i++)
		text_add(&text, " %" PRIu32, node_ids[i]);
	if (count == 0)
		cfg->ops->log(cfg->host, LOG_NOTICE,
		    "No node is ignored any longer, by command of pid %d (uid %u)",
		    (int) cfg->ops->conn_pid(conn), (unsigned int) cfg->ops->conn_uid(conn));
	else
		cfg->ops->log(cfg->host, LOG_NOTICE,
		    "Ignoring nodes%s from now on, by command of pid %d (uid %u)", text.str,
		    (int) cfg->ops->conn_pid(conn), (unsigned int) cfg->ops->conn_uid(conn));
}

static void
call_ignore(struct cfg *cfg, struct cfg_client *client, const struct cs_request *request)
{
	struct cfg_wire_ignore head;
	uint32_t node_ids[CFG_WIRE_IGNORE_MAX] = {};
	const size_t len = request->len - sizeof head;
	int r = -EINVAL;

	memcpy(&head, request->data, sizeof head);
	if (head.count <= CFG_WIRE_IGNORE_MAX && len == head.count * sizeof node_ids[0]) {
		memcpy(node_ids, (const uint8_t *) request->data + sizeof head, len);
		r = cfg->ops->ignore(cfg->host, node_ids, head.count);
	}
	if (r == 0)
		ignore_log(cfg, client->conn, node_ids, head.count);
	cfg_reply(cfg, client->conn, cfg_error(r));
}

static void
call_reopen(struct cfg *cfg, struct cfg_client *client, const struct cs_request *)
{
	int r = cfg->ops->command(cfg->host, CS_COMMAND_REOPEN_LOGS, nullptr, 0);

	cfg_reply(cfg, client->conn, cfg_error(r));
}

/* This engine receives the commands to load engines, so it must stay loaded. */
static void
call_service(struct cfg *cfg, struct cfg_client *client, const struct cs_request *request)
{
	const bool loads = request->function == CFG_CALL_LOAD;
	const char *own = cs_engine_descriptor.name;

	if (loads || request->len != strlen(own) || memcmp(request->data, own, request->len) != 0) {
		cfg_reply(cfg, client->conn, cfg_error(cfg->ops->command(cfg->host,
		    loads ? CS_COMMAND_LOAD : CS_COMMAND_UNLOAD, request->data, request->len)));
		return;
	}
	cfg->ops->log(cfg->host, LOG_WARNING, "engine %s is not unloaded: it receives the "
	    "commands to load engines, so it could not be loaded again.", own);
	cfg_reply(cfg, client->conn, CS_ERR_ACCESS);
}

/* A handler runs after the length of the request and the client's rights were checked. */
static const struct call {
	void (*handle)(struct cfg *, struct cfg_client *, const struct cs_request *);
	enum { ANYBODY, ADMIN } who;	/* ADMIN: a client with the right to change */
	size_t head_bytes, tail_bytes_max;	/* of the request */
} calls[] = {
	[CFG_CALL_LOCAL] = { call_local, ANYBODY, 0, SIZE_MAX },
	[CFG_CALL_NODES] = { call_nodes, ANYBODY, sizeof(struct cfg_wire_from), 0 },
	[CFG_CALL_LINKS] = { call_links, ANYBODY, sizeof(struct cfg_wire_range), 0 },
	[CFG_CALL_TRACK] = { cfg_request_track, ANYBODY, sizeof(struct cfg_wire_flags), 0 },
	[CFG_CALL_ANSWER] = { cfg_request_answer, ANYBODY, sizeof(struct cfg_wire_flags), 0 },
	[CFG_CALL_SHUTDOWN] = { cfg_request_shutdown, ADMIN, sizeof(struct cfg_wire_flags), 0 },
	[CFG_CALL_KILL] = { cfg_request_kill, ADMIN, sizeof(struct cfg_wire_kill),
	    CFG_WIRE_REASON_MAX },
	[CFG_CALL_IGNORE] = { call_ignore, ADMIN, sizeof(struct cfg_wire_ignore), SIZE_MAX },
	[CFG_CALL_REOPEN_LOGS] = { call_reopen, ADMIN, 0, SIZE_MAX },
	[CFG_CALL_LOAD] = { call_service, ADMIN, 0, SIZE_MAX },
	[CFG_CALL_UNLOAD] = { call_service, ADMIN, 0, SIZE_MAX },
	[CFG_CALL_RELOAD] = { cfg_request_reload, ADMIN, 0, SIZE_MAX },
	[CFG_CALL_RELOAD_FORCED] = { cfg_request_reload, ADMIN, 0, 0 },
	[CFG_CALL_PATIENCE] = { cfg_request_patience, ADMIN, sizeof(struct cfg_wire_flags), 0 },
};

static void
cfg_request(void *instance, struct cs_conn *conn, const struct cs_request *request)
{
	struct cfg *cfg = instance;
	const struct call *call = request->function < sizeof calls / sizeof calls[0]
	    ? &calls[request->function] : nullptr;

	if (call == nullptr || call->handle == nullptr)
		cfg_reply(cfg, conn, CS_ERR_NOT_SUPPORTED);
	else if (call->who == ADMIN && !cfg->ops->conn_may_change(cfg->host, conn))
		cfg_reply(cfg, conn, CS_ERR_ACCESS);
	else if (request->len < call->head_bytes
	    || request->len - call->head_bytes > call->tail_bytes_max)
		cfg_reply(cfg, conn, CS_ERR_INVALID_PARAM);
	else
		call->handle(cfg, cfg->ops->conn_private(conn), request);
}

static void
cfg_deliver(void *instance, uint32_t node_id, uint64_t, const void *data, size_t len)
{
	struct cfg *cfg = instance;
	struct buf_reader in = buf_reader(data, len);
	uint8_t type = buf_get_u8(&in);

	if (type == CFG_MESSAGE_KILL) {
		cfg_kill_take(cfg, node_id, &in);
		return;
	}
	if (type == 0 || type >= CFG_MESSAGE_COUNT) {
		cfg->ops->log(cfg->host, LOG_DEBUG, "Message of %zu bytes from node %" PRIu32
		    " is of a later version, ignoring it", len, node_id);
		return;
	}
	if (buf_get_u64(&in) != cfg->ring_seq || !buf_reader_ok(&in) || cfg->ring_seq == 0)
		return;
	if (type == CFG_MESSAGE_ASK)
		cfg_ask_take(cfg, node_id, &in);
	else if (type == CFG_MESSAGE_VOTE)
		cfg_vote_take(cfg, node_id, &in);
	else if (type == CFG_MESSAGE_HASH)
		cfg_hash_take(cfg, node_id, &in);
	else if (type == CFG_MESSAGE_SWITCHED)
		cfg_switched_take(cfg);
	else if (type == CFG_MESSAGE_LIST)
		cfg_list_take(cfg, node_id, &in);
	else if (type == CFG_MESSAGE_WISH)
		cfg_wish_take(cfg, node_id, &in);
	else if (type == CFG_MESSAGE_ANSWER)
		cfg_answer_take(cfg, node_id, &in);
	else if (type == CFG_MESSAGE_PROBING || type == CFG_MESSAGE_WARNINGS)
		cfg_paths_take(cfg, type, node_id, &in);
	else
		cfg_difference_take(cfg, node_id, &in);
}

static void
cfg_confchg(void *instance, const struct cs_configuration *configuration)
{
	struct cfg *cfg = instance;

	memcpy(cfg->member, configuration->members,
	    configuration->member_count * sizeof cfg->member[0]);
	cfg->member_count = configuration->member_count;
	if (configuration->kind == CS_CONFIG_REGULAR) {
		cfg->ring_seq = configuration->ring.seq;
		cfg_compare_begin(cfg);
		cfg_patience_ring(cfg);
		return;
	}
	cfg->ring_seq = 0;
	cfg_unsent_drop(cfg);
	cfg_reload_abort(cfg);
}

static void
cfg_room(void *instance)
{
	cfg_key_settle(instance);
	if (cfg_unsent_send(instance))
		cfg_compare_send(instance);
	cfg_patience_look(instance);
}

static void
cfg_expire(void *instance)
{
	static void (*const on_timer[CFG_TIMERS])(struct cfg *cfg) = {
		[CFG_TIMER_SHUTDOWN] = cfg_shutdown_expire, [CFG_TIMER_STATE] = cfg_reload_expire,
		[CFG_TIMER_LEAVE] = cfg_shutdown_removed, [CFG_TIMER_OUTDATED] = cfg_outdated_look,
		[CFG_TIMER_PATIENCE] = cfg_patience_look,
	};
	struct cfg *cfg = instance;
	const uint64_t now_ns = cfg->ops->now_ns(cfg->host);

	for (size_t i = 0; i < CFG_TIMERS; i++) {
		if (cfg->due_ns[i] != 0 && cfg->due_ns[i] <= now_ns) {
			cfg->due_ns[i] = 0;
			on_timer[i](cfg);
		}
	}
	cfg_timers_arm(cfg);
}

const struct cs_engine cs_engine_descriptor = {
	.abi = CS_ENGINE_ABI_3,
	.service_id = 1,
	.version = CFG_VERSION,
	.name = "cfg",
	.description = "corosync configuration service",
	.subsystem = "CFG",
	.init = cfg_init,
	.exit = cfg_exit,
	.conn_open = cfg_conn_open,
	.conn_close = cfg_conn_close,
	.request = cfg_request,
	.deliver = cfg_deliver,
	.confchg = cfg_confchg,
	.sync_process = cfg_patience_sync,
	.size = sizeof(struct cs_engine),
	.flags = CS_ENGINE_ALWAYS | CS_ENGINE_LOCAL | CS_ENGINE_EARLY,
	.room = cfg_room,
	.expire = cfg_expire,
	.changed = cfg_outdated_changed,
	.leave = cfg_shutdown_leave,
	.config_was_read = cfg_config_was_read,
};

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The cfg engine: what the daemon knows about nodes and links, for libcfg, and the commands of
 * administrators.  Its calls are those of <corosync/ipc/cfg_wire.h>.  It has nothing to
 * synchronise, so it also answers while the ring changes, and root before the first ring.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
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

	if (cfg == NULL)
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

	if (client == NULL)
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

	cfg->ops->conn_private_set(conn, NULL);
	LIST_REMOVE(client, link);
	cfg_shutdown_close(cfg, client);
	cfg_reload_close(cfg, client);
	free(client);
}

void
cfg_reply(const struct cfg *cfg, struct cs_conn *conn, cs_error_t error)
{
	const struct cfg_wire_reply reply = { .error = (uint32_t) error };

	cfg->ops->reply(cfg->host, conn, &reply, sizeof reply);
}

cs_error_t
cfg_error(int r)
{
	switch (r) {
	case 0:
		return CS_OK;
	case -EAGAIN:
		return CS_ERR_TRY_AGAIN;
	case -EOPNOTSUPP:
		return CS_ERR_NOT_SUPPORTED;
	case -ENOENT:
		return CS_ERR_NOT_EXIST;
	case -EEXIST:
		return CS_ERR_EXIST;
	case -EBUSY:
		return CS_ERR_BUSY;
	case -EINVAL:
		return CS_ERR_INVALID_PARAM;
	case -ENOMEM:
		return CS_ERR_NO_MEMORY;
	default:	/* tidy: open set */
		return CS_ERR_FAILED_OPERATION;
	}
}

static void
call_local(const struct cfg *cfg, struct cs_conn *conn)
{
	const uint32_t node_id = cfg->ops->node_id(cfg->host);
	const struct cfg_wire_local reply = {
		.error = node_id == 0 ? CS_ERR_TRY_AGAIN : CS_OK,
		.node_id = node_id,
	};

	cfg->ops->reply(cfg->host, conn, &reply, sizeof reply);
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

static void
call_nodes(struct cfg *cfg, struct cs_conn *conn, const struct cs_request *request)
{
	struct cfg_wire_from from;
	struct cs_node_info info;
	uint32_t count = 0;

	if (request->len != sizeof from) {
		cfg_reply(cfg, conn, CS_ERR_INVALID_PARAM);
		return;
	}
	memcpy(&from, request->data, sizeof from);
	while (count < CFG_WIRE_PAGE_NODES
	    && cfg->ops->node_info(cfg->host, (size_t) from.first + count, &info) == 0)
		cfg->page.node[count++] = node_encode(&info);
	cfg->page.head = (struct cfg_wire_nodes) { .error = CS_OK, .count = count };
	cfg->page.head.more = count == CFG_WIRE_PAGE_NODES
	    && cfg->ops->node_info(cfg->host, (size_t) from.first + count, &info) == 0;
	(void) snprintf(cfg->page.head.transport, sizeof cfg->page.head.transport, "%s",
	    cfg->ops->transport(cfg->host));
	cfg->ops->reply(cfg->host, conn, &cfg->page,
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
	    | (info->in_use ? CFG_WIRE_IN_USE : 0) | (info->unused ? CFG_WIRE_UNUSED : 0);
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
call_links(struct cfg *cfg, struct cs_conn *conn, const struct cs_request *request)
{
	struct cfg_wire_links *head = &cfg->links.head;
	struct cfg_wire_range range;

	if (request->len != sizeof range) {
		cfg_reply(cfg, conn, CS_ERR_INVALID_PARAM);
		return;
	}
	memcpy(&range, request->data, sizeof range);
	*head = (struct cfg_wire_links) { .error = CS_OK };
	while (head->nodes < range.count && head->count + CS_ENGINE_LINKS_MAX <= CFG_WIRE_PAGE_LINKS
	    && links_add(cfg, (size_t) range.first + head->nodes))
		head->nodes++;
	cfg->ops->reply(cfg->host, conn, &cfg->links,
	    sizeof *head + head->count * sizeof cfg->links.link[0]);
}

static void
ignore_log(const struct cfg *cfg, const struct cs_conn *conn, const uint32_t *node_ids,
    uint32_t count)
{
	char text[IGNORE_TEXT_BYTES] = "";
	size_t at = 0;

	for (uint32_t i = 0; i < count; i++)
		at += (size_t) snprintf(text + at, sizeof text - at, " %" PRIu32, node_ids[i]);
	if (count == 0)
		cfg->ops->log(cfg->host, LOG_NOTICE,
		    "No node is ignored any longer, by command of pid %d (uid %u)",
		    (int) cfg->ops->conn_pid(conn), (unsigned int) cfg->ops->conn_uid(conn));
	else
		cfg->ops->log(cfg->host, LOG_NOTICE,
		    "Ignoring nodes%s from now on, by command of pid %d (uid %u)", text,
		    (int) cfg->ops->conn_pid(conn), (unsigned int) cfg->ops->conn_uid(conn));
}

static void
call_ignore(const struct cfg *cfg, struct cs_conn *conn, const struct cs_request *request)
{
	struct cfg_wire_ignore head;
	uint32_t node_ids[CFG_WIRE_IGNORE_MAX] = { 0 };
	int r;

	if (!cfg->ops->conn_may_change(cfg->host, conn)) {
		cfg_reply(cfg, conn, CS_ERR_ACCESS);
		return;
	}
	if (request->len < sizeof head) {
		cfg_reply(cfg, conn, CS_ERR_INVALID_PARAM);
		return;
	}
	memcpy(&head, request->data, sizeof head);
	if (head.count > CFG_WIRE_IGNORE_MAX
	    || request->len != sizeof head + head.count * sizeof node_ids[0]) {
		cfg_reply(cfg, conn, CS_ERR_INVALID_PARAM);
		return;
	}
	if (head.count > 0)
		memcpy(node_ids, (const uint8_t *) request->data + sizeof head,
		    head.count * sizeof node_ids[0]);
	r = cfg->ops->ignore(cfg->host, node_ids, head.count);
	if (r < 0) {
		cfg_reply(cfg, conn, cfg_error(r));
		return;
	}
	ignore_log(cfg, conn, node_ids, head.count);
	cfg_reply(cfg, conn, CS_OK);
}

/* Carry out a command of the daemon for a client that may give it. */
static void
call_command(const struct cfg *cfg, struct cs_conn *conn, enum cs_command command,
    const struct cs_request *request)
{
	if (!cfg->ops->conn_may_change(cfg->host, conn))
		cfg_reply(cfg, conn, CS_ERR_ACCESS);
	else
		cfg_reply(cfg, conn, cfg_error(cfg->ops->command(cfg->host, command, request->data,
		    request->len)));
}

/* This engine receives the commands to load engines, so it must stay loaded. */
static void
call_unload(const struct cfg *cfg, struct cs_conn *conn, const struct cs_request *request)
{
	const char *own = cs_engine_descriptor.name;

	if (request->len != strlen(own) || memcmp(request->data, own, request->len) != 0) {
		call_command(cfg, conn, CS_COMMAND_UNLOAD, request);
		return;
	}
	cfg->ops->log(cfg->host, LOG_WARNING, "engine %s is not unloaded: it receives the "
	    "commands to load engines, so it could not be loaded again.", own);
	cfg_reply(cfg, conn, CS_ERR_ACCESS);
}

static void
cfg_request(void *instance, struct cs_conn *conn, const struct cs_request *request)
{
	static const struct cs_request nothing;
	struct cfg *cfg = instance;
	struct cfg_client *client = cfg->ops->conn_private(conn);

	switch (request->function) {
	case CFG_CALL_LOCAL:
		call_local(cfg, conn);
		return;
	case CFG_CALL_NODES:
		call_nodes(cfg, conn, request);
		return;
	case CFG_CALL_LINKS:
		call_links(cfg, conn, request);
		return;
	case CFG_CALL_IGNORE:
		call_ignore(cfg, conn, request);
		return;
	case CFG_CALL_REOPEN_LOGS:
		call_command(cfg, conn, CS_COMMAND_REOPEN_LOGS, &nothing);
		return;
	case CFG_CALL_TRACK:
		cfg_request_track(cfg, client, request);
		return;
	case CFG_CALL_SHUTDOWN:
		cfg_request_shutdown(cfg, client, request);
		return;
	case CFG_CALL_ANSWER:
		cfg_request_answer(cfg, client, request);
		return;
	case CFG_CALL_KILL:
		cfg_request_kill(cfg, client, request);
		return;
	case CFG_CALL_LOAD:
		call_command(cfg, conn, CS_COMMAND_LOAD, request);
		return;
	case CFG_CALL_UNLOAD:
		call_unload(cfg, conn, request);
		return;
	case CFG_CALL_RELOAD:
		cfg_request_reload(cfg, client);
		return;
	default:	/* tidy: open set: the number is the client's */
		cfg_reply(cfg, conn, CS_ERR_NOT_SUPPORTED);
		return;
	}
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
		return;
	}
	cfg->ring_seq = 0;
	cfg_unsent_drop(cfg);
	cfg_reload_abort(cfg);
}

void
cfg_timer_set(struct cfg *cfg)
{
	const uint64_t times[] = {
		cfg->shutdown_ns, cfg->reload.expire_ns, cfg->reload.leave_ns, cfg->reload.look_ns,
		cfg->reload.late.again_ns,
	};
	uint64_t at_ns = 0;

	for (size_t i = 0; i < sizeof times / sizeof times[0]; i++) {
		if (times[i] != 0 && (at_ns == 0 || times[i] < at_ns))
			at_ns = times[i];
	}
	cfg->ops->timer(cfg->host, at_ns);
}

static void
cfg_expire(void *instance)
{
	struct cfg *cfg = instance;
	uint64_t now_ns = cfg->ops->now_ns(cfg->host);

	if (cfg->shutdown_ns != 0 && cfg->shutdown_ns <= now_ns) {
		cfg->shutdown_ns = 0;
		cfg_shutdown_expire(cfg);
	}
	if (cfg->reload.expire_ns != 0 && cfg->reload.expire_ns <= now_ns) {
		cfg->reload.expire_ns = 0;
		cfg_reload_expire(cfg);
	}
	if (cfg->reload.late.again_ns != 0 && cfg->reload.late.again_ns <= now_ns) {
		cfg->reload.late.again_ns = 0;
		cfg_reload_read_again(cfg);
	}
	if (cfg->reload.leave_ns != 0 && cfg->reload.leave_ns <= now_ns) {
		cfg->reload.leave_ns = 0;
		cfg_reload_leave(cfg);
	}
	if (cfg->reload.look_ns != 0 && cfg->reload.look_ns <= now_ns)
		cfg_outdated_look(cfg);
	cfg_timer_set(cfg);
}

const struct cs_engine cs_engine_descriptor = {
	.abi = CS_ENGINE_ABI_3,
	.service_id = 1,
	.version = CFG_VERSION_KEY,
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
	.size = sizeof(struct cs_engine),
	.flags = CS_ENGINE_ALWAYS | CS_ENGINE_LOCAL | CS_ENGINE_EARLY,
	.room = cfg_room,
	.expire = cfg_expire,
	.changed = cfg_outdated_changed,
	.leave = cfg_shutdown_leave,
	.config_was_read = cfg_config_was_read,
};

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * An orderly shutdown of this node's daemon.  Clients that track are asked first.  With the flag
 * REQUEST each of them can refuse, and one that does not answer in time refuses, too.  With
 * REGARDLESS they get the same time to prepare, but their answers do not count.  A client that ends
 * or stops tracking has no objection.
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <syslog.h>

#include <corosync/cfg.h>

#include "exec/engines/cfg/cfg_engine.h"

#define TIMEOUT_KEY	"cfg.shutdown_timeout"
#define TIMEOUT_MS	5000u

static uint32_t
timeout_ms(const struct cfg *cfg)
{
	const struct cs_store_ops *store = cfg->ops->store(cfg->host);
	struct cs_value value;
	uint32_t ms;

	if (store->get(cfg->host, TIMEOUT_KEY, &value) < 0)
		return TIMEOUT_MS;
	if (value.type == CS_VALUE_UINT32 && value.len == sizeof ms) {
		memcpy(&ms, value.data, sizeof ms);
		return ms;
	}
	cfg->ops->log(cfg->host, LOG_WARNING, "The key %s is not of the type u32, so the default "
	    "of %u ms applies.", TIMEOUT_KEY, TIMEOUT_MS);
	return TIMEOUT_MS;
}

static unsigned int
awaited_count(const struct cfg *cfg)
{
	const struct cfg_client *client;
	unsigned int count = 0;

	LIST_FOREACH(client, &cfg->clients, link)
		count += client->asked ? 1 : 0;
	return count;
}

/* No shutdown waits for answers any more.  While the daemon ends, they are still accepted. */
static void
question_forget(struct cfg *cfg)
{
	struct cfg_client *client;

	cfg->requester = nullptr;
	cfg_timer_set(cfg, CFG_TIMER_SHUTDOWN, CFG_NEVER);
	LIST_FOREACH(client, &cfg->clients, link)
		client->asked = client->asked && cfg->ending;
}

/* Ends the vote about a shutdown. */
static void
question_end(struct cfg *cfg, cs_error_t error)
{
	const struct cfg_client *requester = cfg->requester;

	question_forget(cfg);
	cfg_reply(cfg, requester->conn, error);
}

/* The daemon ends after this turn of its main loop, so that the client still gets its reply. */
static cs_error_t
daemon_end(struct cfg *cfg, const struct cfg_client *requester)
{
	char why[80];
	int len = snprintf(why, sizeof why, "process %d of user %u",
	    (int) cfg->ops->conn_pid(requester->conn),
	    (unsigned int) cfg->ops->conn_uid(requester->conn));
	int r = cfg->ops->command(cfg->host, CS_COMMAND_SHUTDOWN, why, (size_t) len);

	cfg->ending = cfg->ending || r == 0;
	return cfg_error(r);
}

/* Asks all clients that track.  The requester is not asked, because it waits for the result. */
static void
clients_ask(struct cfg *cfg)
{
	struct cfg_wire_flags question = { .flags = cfg->shutdown_flags };
	const struct iovec iov = { .iov_base = &question, .iov_len = sizeof question };
	struct cfg_client *client;

	LIST_FOREACH(client, &cfg->clients, link)
		client->asked = client->tracks && client != cfg->requester
		    && cfg->ops->event(cfg->host, client->conn, CFG_EVENT_SHUTDOWN, &iov, 1) == 0;
}

void
cfg_request_shutdown(struct cfg *cfg, struct cfg_client *client, const struct cs_request *request)
{
	struct cfg_wire_flags head;

	memcpy(&head, request->data, sizeof head);
	if (head.flags > COROSYNC_CFG_SHUTDOWN_FLAG_IMMEDIATE) {
		cfg_reply(cfg, client->conn, CS_ERR_INVALID_PARAM);
		return;
	}
	if (head.flags == COROSYNC_CFG_SHUTDOWN_FLAG_IMMEDIATE) {
		cfg_reply(cfg, client->conn, daemon_end(cfg, client));
		if (cfg->ending && cfg->requester != nullptr)
			question_end(cfg, CS_OK);
		return;
	}
	if (cfg->ending) {
		cfg_reply(cfg, client->conn, CS_OK);
		return;
	}
	if (cfg->requester != nullptr) {
		cfg_reply(cfg, client->conn, CS_ERR_EXIST);
		return;
	}
	cfg->requester = client;
	cfg->shutdown_flags = head.flags;
	clients_ask(cfg);
	if (awaited_count(cfg) == 0) {
		question_end(cfg, daemon_end(cfg, client));
		return;
	}
	cfg->shutdown_ms = timeout_ms(cfg);
	cfg->ops->log(cfg->host, LOG_NOTICE, "Process %d wants to stop this node.  %u %s %"
	    PRIu32 " ms to %s.", (int) cfg->ops->conn_pid(client->conn), awaited_count(cfg),
	    awaited_count(cfg) == 1 ? "program has" : "programs have", cfg->shutdown_ms,
	    head.flags == COROSYNC_CFG_SHUTDOWN_FLAG_REQUEST ? "agree" : "prepare for it");
	cfg_timer_set(cfg, CFG_TIMER_SHUTDOWN, cfg->shutdown_ms * MS_NS);
}

/* One answer less is missing. */
static void
question_look(struct cfg *cfg)
{
	if (cfg->requester != nullptr && !cfg->ending && awaited_count(cfg) == 0)
		question_end(cfg, daemon_end(cfg, cfg->requester));
}

void
cfg_request_answer(struct cfg *cfg, struct cfg_client *client, const struct cs_request *request)
{
	struct cfg_wire_flags answer;

	memcpy(&answer, request->data, sizeof answer);
	if (answer.flags > COROSYNC_CFG_SHUTDOWN_FLAG_YES) {
		cfg_reply(cfg, client->conn, CS_ERR_INVALID_PARAM);
		return;
	}
	/* An answer that nobody waits for has no effect, and Corosync 3 accepts it too. */
	if (!client->asked) {
		cfg_reply(cfg, client->conn, CS_OK);
		return;
	}
	client->asked = false;
	cfg_reply(cfg, client->conn, CS_OK);
	if (cfg->requester != nullptr && answer.flags == COROSYNC_CFG_SHUTDOWN_FLAG_NO
	    && cfg->shutdown_flags == COROSYNC_CFG_SHUTDOWN_FLAG_REQUEST) {
		cfg->ops->log(cfg->host, LOG_NOTICE, "Process %d of user %u refused the shutdown.",
		    (int) cfg->ops->conn_pid(client->conn),
		    (unsigned int) cfg->ops->conn_uid(client->conn));
		question_end(cfg, CS_ERR_BUSY);
		return;
	}
	question_look(cfg);
}

void
cfg_shutdown_expire(struct cfg *cfg)
{
	const struct cfg_client *client;

	if (cfg->requester == nullptr || cfg->ending)
		return;
	LIST_FOREACH(client, &cfg->clients, link)
		if (client->asked)
			cfg->ops->log(cfg->host, LOG_WARNING, "Process %d of user %u did not answer"
			    " within %" PRIu32 " ms whether this node may stop.",
			    (int) cfg->ops->conn_pid(client->conn),
			    (unsigned int) cfg->ops->conn_uid(client->conn), cfg->shutdown_ms);
	if (cfg->shutdown_flags == COROSYNC_CFG_SHUTDOWN_FLAG_REQUEST)
		question_end(cfg, CS_ERR_BUSY);
	else
		question_end(cfg, daemon_end(cfg, cfg->requester));
}

void
cfg_request_track(struct cfg *cfg, struct cfg_client *client, const struct cs_request *request)
{
	struct cfg_wire_flags track;

	memcpy(&track, request->data, sizeof track);
	client->tracks = track.flags != 0;
	cfg_reply(cfg, client->conn, CS_OK);
	if (!client->tracks && client->asked) {
		client->asked = false;
		question_look(cfg);
	}
}

/* The answers of the clients do not matter. */
int
cfg_shutdown_leave(void *instance)
{
	struct cfg *cfg = instance;

	cfg->ending = true;
	if (cfg->requester != nullptr)
		question_end(cfg, CS_OK);
	return 0;
}

/* The client has left the list already.  If it requested a shutdown, that request ends with it,
 * because no other client waits for the result. */
void
cfg_shutdown_close(struct cfg *cfg, struct cfg_client *client)
{
	if (cfg->ending)
		return;
	if (client == cfg->requester) {
		question_forget(cfg);
		cfg->ops->log(cfg->host, LOG_NOTICE, "Process %d has exited before the shutdown "
		    "that it requested, so this node keeps running.",
		    (int) cfg->ops->conn_pid(client->conn));
	}
	if (client->asked)
		question_look(cfg);
}

void
cfg_shutdown_removed(struct cfg *cfg)
{
	char why[80];

	(void) snprintf(why, sizeof why, "node %" PRIu32 ", which removed it from the node list",
	    cfg->reload.round.asker);
	if (cfg->ops->command(cfg->host, CS_COMMAND_SHUTDOWN, why, strlen(why)) < 0)
		cfg->ops->fail(cfg->host, "removed from the node list");
}

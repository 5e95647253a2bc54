/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The calls of the mock host that need no part of the daemon.
 */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include "exec/base/assert.h"
#include "test/support/mock_host.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"

static uint32_t node_id(const struct cs_host *host) { return host->node_id; }
static uint64_t now(const struct cs_host *host) { return host->now_ns; }
static void timer(struct cs_host *host, uint64_t at_ns) { host->timer_ns = at_ns; }
static bool is_active(const struct cs_host *host) { return host->active; }
static size_t room(const struct cs_host *host) { return 1 << 20; }
static int command(struct cs_host *h, enum cs_command c, const void *d, size_t len) { return 0; }
static int config_read(struct cs_host *host) { host->reads = true; return 0; }
static int config_use(struct cs_host *host) { return 0; }
static int config_key(struct cs_host *host, enum cs_key_step step) { return 0; }

static int
keep(struct cs_host *host, const char *name, const void *data, size_t len)
{
	host->keeps = true;
	return 0;
}

/* Each line is formatted, so that the sanitizers see wrong arguments.  The name of the local quorum
 * device is escaped by the daemon's log. */
static void
log_line(const struct cs_host *host, int priority, const char *format, ...)
{
	char line[4096];
	va_list arguments;

	va_start(arguments, format);
	(void) vsnprintf(line, sizeof line, format, arguments);
	va_end(arguments);
	if (priority <= host->printed_priority)
		(void) fprintf(stderr, "node %u: %s\n", host->node_id, line);
	if (host->forbids_newlines && strstr(format, "quorum device %s") == nullptr)
		cs_assert(strchr(line, '\n') == nullptr);
}

/* --- other nodes and quorum --- */

static const char *transport(const struct cs_host *host) { return "udpu"; }
static int ignore(struct cs_host *host, const uint32_t *ids, size_t count) { return 0; }
static int node_info(const struct cs_host *h, size_t i, struct cs_node_info *n) { return -ENOENT; }
static uint64_t lease(const struct cs_host *host, uint32_t id) { return host->now_ns + 1000000000; }
static uint64_t promised(const struct cs_host *host) { return 0; }
static bool has_ended(const struct cs_host *host, uint32_t id) { return false; }
static bool is_done(const struct cs_host *host, uint32_t id) { return host->peers_are_done; }
static const struct cs_quorum *quorum(const struct cs_host *host) { return &host->quorum; }
static void quorum_set(struct cs_host *host, const struct cs_quorum *to) { host->quorum = *to; }

static int
node_link(const struct cs_host *host, size_t i, uint32_t link, struct cs_link_info *to, size_t size)
{
	return -ENOENT;
}

static uint16_t
peer_version(const struct cs_host *host, uint32_t id)
{
	return cs_engine_descriptor.version;
}

/* --- clients --- */

static void *conn_private(const struct cs_conn *conn) { return conn->private; }
static void conn_private_set(struct cs_conn *conn, void *value) { conn->private = value; }
static pid_t conn_pid(const struct cs_conn *conn) { return conn->pid; }
static uid_t conn_uid(const struct cs_conn *conn) { return conn->uid; }
static bool conn_is_closing(const struct cs_conn *conn) { return conn->closing; }
static bool may_change(const struct cs_host *h, const struct cs_conn *c) { return !h->denies; }
static void disconnect(struct cs_host *h, struct cs_conn *c, const char *why) { c->closed = true; }

/* Reads what the engine gives out, so that a sanitizer checks its range. */
static void
bytes_touch(const void *data, size_t len)
{
	void *volatile copy = malloc(len + 1);

	cs_assert(copy != nullptr);
	if (len > 0)
		memcpy(copy, data, len);
	free(copy);
}

static void
reply(struct cs_host *host, struct cs_conn *conn, const void *data, size_t len)
{
	cs_assert(conn->unanswered_count > 0);
	conn->unanswered_count--;
	bytes_touch(data, len);
}

static int
event(struct cs_host *host, struct cs_conn *conn, uint32_t function, const struct iovec *iov,
    size_t count)
{
	cs_assert(conn->private != nullptr);
	for (size_t i = 0; i < count; i++) {
		if (iov[i].iov_len > host->event_part_bytes_max)
			return -EMSGSIZE;
		bytes_touch(iov[i].iov_base, iov[i].iov_len);
	}
	return 0;
}

void
mock_request(struct cs_host *host, struct cs_conn *conn, uint32_t function, const void *data,
    size_t len)
{
	const struct cs_request request = { .function = function, .data = data, .len = len };

	conn->unanswered_count++;
	cs_engine_descriptor.request(host->engine, conn, &request);
}

/* --- a store that stays empty --- */

static const struct cs_store_ops *store(struct cs_host *host) { return &host->store_ops; }
static int key_get(struct cs_host *host, const char *key, struct cs_value *to) { return -ENOENT; }
static int key_remove(struct cs_host *h, const struct cs_conn *c, const char *key) { return 0; }

static int
key_set(struct cs_host *host, const struct cs_conn *conn, const char *key,
    const struct cs_value *value)
{
	cs_assert(value->type != CS_VALUE_STRING || strlen(value->data) + 1 == value->len);
	return 0;
}

static int
key_track(struct cs_host *host, const char *key, uint32_t events, uint64_t *ret_track_id)
{
	*ret_track_id = 1;
	return 0;
}

static void
spare_set(struct cs_host *host, const uint32_t *node_ids, size_t count, const char *why)
{
	host->needed = node_ids == nullptr ? 0 : UINT64_MAX;
	for (size_t i = 0; node_ids != nullptr && i < count; i++)
		host->needed &= ~(UINT64_C(1) << node_ids[i] % 64);
}

static bool has_carrier(const struct cs_host *host) { return true; }

static int
blocks(struct cs_host *host, const struct cs_blocks *request)
{
	return request == nullptr ? 0 : -ENOTSUP;
}

/* --- the start --- */

static ssize_t
nothing_kept(struct cs_host *host, const char *name, void *data, size_t size)
{
	(void) host, (void) name, (void) data, (void) size;
	return -ENOENT;
}

static void record(const struct cs_host *host, const char *text, uint64_t a, uint64_t b) { }
static void outdated_override(struct cs_host *host) { }

static bool
may_run(const struct cs_host *host, const struct cs_conn *conn, const void *, size_t)
{
	return may_change(host, conn);
}

static const struct cs_host_ops ops = {
	.kept_before = nothing_kept, .record = record,
	.node_id = node_id, .now_ns = now, .flowed_ns = now, .timer = timer, .is_active = is_active,
	.multicast_room = room, .command = command, .config_read = config_read,
	.config_use = config_use, .config_key = config_key, .keep = keep, .log = log_line,
	.transport = transport, .ignore = ignore, .node_info = node_info, .node_link = node_link,
	.lease_ns = lease, .promised_ns = promised, .has_ended = has_ended, .peer_is_done = is_done,
	.quorum = quorum, .quorum_set = quorum_set, .peer_version = peer_version,
	.conn_private = conn_private, .conn_private_set = conn_private_set, .conn_pid = conn_pid,
	.conn_uid = conn_uid, .conn_is_closing = conn_is_closing, .conn_may_change = may_change,
	.disconnect = disconnect, .reply = reply, .event = event, .store = store,
	.spare_set = spare_set, .blocks = blocks, .has_carrier = has_carrier,
	.outdated_override = outdated_override, .conn_may_run = may_run,
};

void
mock_host_init(struct cs_host *host)
{
	*host = (struct cs_host) {
		.head.ops = &host->ops, .ops = ops,
		.store_ops = { .size = sizeof host->store_ops, .get = key_get, .set = key_set,
		    .remove = key_remove, .track = key_track },
		.node_id = 1, .now_ns = 1, .event_part_bytes_max = SIZE_MAX,
		.printed_priority = getenv("MOCK_LOG") != nullptr ? LOG_DEBUG : LOG_EMERG,
		.quorum.size = sizeof host->quorum, .owner.changed = cs_engine_descriptor.changed,
	};
}

void
mock_engine_start(struct cs_host *host)
{
	const int r = cs_engine_descriptor.init(host, &host->engine);

	cs_assert(r == 0);
	host->owner.instance = host->engine;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What an engine may ask of the daemon (include/corosync/engine/engine.h).
 */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "exec/base/buf.h"
#include "exec/config/config.h"
#include "exec/config/schema.h"
#include "exec/services/engines_internal.h"
#include "exec/stats/latency.h"
#include "exec/log/recorder.h"
#include "exec/os/clock.h"

#define PARTS_MAX	16u

static struct ipc_conn *
ipc_of(struct cs_conn *conn)
{
	/* an engine and exec/ipc/ have different names for the same struct */
	return (struct ipc_conn *) conn;
}

static uint64_t
host_now_ns(const struct cs_host *)
{
	return shell_now_ns();
}

static bool
host_is_active(const struct cs_host *host)
{
	return engines_active(host->set);
}

static int
host_multicast(struct cs_host *host, enum cs_guarantee guarantee, const struct iovec *iov,
    size_t iov_count)
{
	struct engines *set = host->set;
	uint8_t head[ENGINES_HEAD_BYTES];
	struct buf_writer out = buf_writer(head, sizeof head);
	struct totem_part part[PARTS_MAX + 1] = { { head, sizeof head } };
	enum totem_queue queue = TOTEM_QUEUE_APP;
	uint64_t now_ns = shell_now_ns(), number;
	int r;

	if (iov_count > PARTS_MAX)
		return -EMSGSIZE;
	if (engines_have_no_ring(set)) {
		host->starved = true;
		return -EAGAIN;
	}
	buf_put_u16(&out, host->engine.service_id);
	buf_put_u16(&out, host->engine.version);
	for (size_t i = 0; i < iov_count; i++)
		part[i + 1] = (struct totem_part) { iov[i].iov_base, iov[i].iov_len };
	/* Before the activation only synchronisation messages are sent. */
	if (!engines_active(set) && host->engine.sync_process != nullptr)
		queue = TOTEM_QUEUE_SYNC;
	r = totem_submit_parts(set->config.totem, now_ns, queue, guarantee == CS_SAFE
	    ? TOTEM_SAFE : TOTEM_AGREED, part, iov_count + 1, &number);
	if (r == -EAGAIN)
		host->starved = true;
	if (r < 0)
		return r;
	if (queue == TOTEM_QUEUE_APP && set->config.latency != nullptr)
		latency_sent(set->config.latency, number, now_ns);
	host->sent_count++;
	set->sent_count++;
	for (size_t i = 0; i <= iov_count; i++)
		set->sent_bytes += part[i].len;
	set->config.wake(set->config.host);
	return 0;
}

static size_t
host_multicast_room(const struct cs_host *host)
{
	size_t room;

	if (engines_have_no_ring(host->set))
		return 0;
	room = totem_app_room(host->set->config.totem);
	if (!engines_active(host->set) && host->engine.sync_process != nullptr)
		return TOTEM_SYNC_QUEUE_BYTES / 2;
	return room > ENGINES_HEAD_BYTES ? room - ENGINES_HEAD_BYTES : 0;
}

static void
host_reply(struct cs_host *, struct cs_conn *conn, const void *data, size_t len)
{
	ipc_reply(ipc_of(conn), data, len);
}

static int
host_event(struct cs_host *, struct cs_conn *conn, uint32_t function, const struct iovec *iov,
    size_t iov_count)
{
	return ipc_event(ipc_of(conn), function, iov, iov_count);
}

static void
host_disconnect(struct cs_host *, struct cs_conn *conn, const char *why)
{
	ipc_disconnect(ipc_of(conn), why);
}

static pid_t
host_conn_pid(const struct cs_conn *conn)
{
	return ipc_conn_pid((const struct ipc_conn *) conn);
}

static bool
host_conn_is_closing(const struct cs_conn *conn)
{
	return ipc_conn_is_closing((const struct ipc_conn *) conn);
}

static uid_t
host_conn_uid(const struct cs_conn *conn)
{
	return ipc_conn_uid((const struct ipc_conn *) conn);
}

static void *
host_conn_private(const struct cs_conn *conn)
{
	return ipc_conn_private((const struct ipc_conn *) conn);
}

static void
host_conn_private_set(struct cs_conn *conn, void *value)
{
	ipc_conn_private_set(ipc_of(conn), value);
}

static const char *
host_transport(const struct cs_host *host)
{
	return config_transport_name(host->set->config.config);
}

static void
host_log(const struct cs_host *host, int priority, const char *format, ...)
{
	char line[ENGINES_LINE_BYTES];
	va_list arguments;

	va_start(arguments, format);
	(void) vsnprintf(line, sizeof line, format, arguments);
	va_end(arguments);
	host->set->config.log(host->set->config.host, host->engine.subsystem, priority, line);
}

[[gnu::noreturn]] static void
host_fail(const struct cs_host *host, const char *why)
{
	host->set->config.fail(host->set->config.host, host->engine.name, why);
}

static const struct cs_store_ops *
host_store(struct cs_host *)
{
	return &host_store_ops;
}

static void
host_record(const struct cs_host *host, const char *text, uint64_t a, uint64_t b)
{
	const uint64_t value[CS_RECORD_VALUES] = { host->engine.service_id, a, b };

	recorder_text(SITE_ENGINE_EVENT, 0, value, text, strlen(text));
}

static int
host_command(struct cs_host *host, enum cs_command command, const void *data, size_t len)
{
	const struct engines_config *config = &host->set->config;

	if (command == CS_COMMAND_END_PROBATION)
		return totem_probation_end(config->totem, host_now_ns(host)) ? -EINPROGRESS : 0;
	if (config->command == nullptr)
		return -EOPNOTSUPP;
	return config->command(config->host, command, data, len);
}

static bool
has_carrier(const struct cs_host *host)
{
	const struct engines_config *config = &host->set->config;

	return config->has_carrier == nullptr || config->has_carrier(config->host);
}

const struct cs_host_ops host_ops = {
	.node_id = host_node_id,
	.now_ns = host_now_ns,
	.multicast = host_multicast,
	.multicast_room = host_multicast_room,
	.is_active = host_is_active,
	.reply = host_reply,
	.event = host_event,
	.disconnect = host_disconnect,
	.conn_pid = host_conn_pid,
	.conn_uid = host_conn_uid, .conn_is_closing = host_conn_is_closing,
	.conn_private = host_conn_private,
	.conn_private_set = host_conn_private_set,
	.node_info = host_node_info,
	.ignore = host_ignore,
	.transport = host_transport,
	.log = host_log,
	.fail = host_fail,
	.command = host_command,
	.store = host_store,
	.timer = host_timer,
	.peer_version = host_peer_version,
	.conn_may_change = host_conn_may_change,
	.quorum_set = host_quorum_set,
	.quorum = host_quorum,
	.keep = host_keep,
	.kept_before = host_kept_before,
	.config_read = host_config_read,
	.config_use = host_config_use,
	.config_key = host_config_key,
	.config_common = host_config_common,
	.record = host_record,
	.lease_ns = host_lease_ns,
	.promised_ns = host_promised_ns,
	.flowed_ns = host_flowed_ns,
	.outdated_override = host_outdated_override,
	.conn_may_run = host_conn_may_run,
	.has_ended = host_has_ended,
	.peer_is_done = host_peer_is_done,
	.node_link = host_node_link,
	.safe_ahead = host_safe_ahead,
	.spare_set = host_spare_set,
	.blocks = host_blocks,
	.has_carrier = has_carrier,
};

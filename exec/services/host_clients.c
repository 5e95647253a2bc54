/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the connections of an engine's clients tell it.
 */
#include <errno.h>
#include <syslog.h>

#include <corosync/ipc/link.h>
#include <corosync/util/units.h>

#include "exec/config/config.h"
#include "exec/log/recorder.h"
#include "exec/os/clock.h"
#include "exec/os/thread.h"
#include "exec/services/engines_internal.h"
#include "exec/stats/stats.h"

#define DENIED_PAUSE_NS	(10 * SEC_NS)	/* between two log lines about it */

/* All services open at the same moment, because programs wait for one and then use another.  An
 * administrator must still be able to inspect a daemon that cannot finish its start. */
static bool
is_open_to(const struct cs_host *host, uid_t uid)
{
	if (host->set->was_ready)
		return true;
	return uid == 0 && (host->engine.flags & CS_ENGINE_ALWAYS) != 0
	    && shell_now_ns() >= host->set->start_overdue_ns;
}

static int
on_authorise(void *argument, uid_t uid, gid_t gid, pid_t pid)
{
	struct cs_host *host = argument;
	struct engines *set = host->set;

	if (!engines_may_connect(set, uid, gid)) {
		/* Any user can try this often, and must not fill the log. */
		if (!limiter_due(&host->denied, shell_now_ns(), DENIED_PAUSE_NS))
			return -EACCES;
		engines_log(set, "IPC", LOG_WARNING, "denied connection to %s: process %ld of user "
		    "%ld is not permitted; add the user to the uidgid section of corosync.conf (%u "
		    "similar lines were suppressed)", host->engine.name, (long) pid, (long) uid,
		    host->denied.left_out_count);
		return -EACCES;
	}
	return host->begun && is_open_to(host, uid) ? 0 : -EAGAIN;
}

static int
on_opened(void *argument, struct ipc_conn *conn)
{
	struct cs_host *host = argument;
	int r = stats_client_add(host->set->stats, host->engine.service_id, conn);

	if (r < 0)
		return r;
	record_event(&recorder_events, SITE_CLIENT_OPENED, shell_now_ns(), 0,
	    (uint64_t) ipc_conn_pid(conn), host->engine.service_id);
	r = host->engine.conn_open(host->instance, (struct cs_conn *) conn);
	if (r < 0)
		stats_client_remove(host->set->stats, conn);
	return r;
}

static void
on_closed(void *argument, struct ipc_conn *conn)
{
	struct cs_host *host = argument;

	record_event(&recorder_events, SITE_CLIENT_CLOSED, shell_now_ns(), 0,
	    (uint64_t) ipc_conn_pid(conn), host->engine.service_id);
	host->engine.conn_close(host->instance, (struct cs_conn *) conn);
	stats_client_remove(host->set->stats, conn);
}

static void
on_request(void *argument, struct ipc_conn *conn, uint32_t function, const void *data, size_t len)
{
	struct cs_host *host = argument;
	struct cs_request request = { .function = function, .data = data, .len = len };

	recorder_doing(SITE_DOING_REQUEST, host->engine.service_id,
	    (uint32_t) ipc_conn_pid(conn));
	host->engine.request(host->instance, (struct cs_conn *) conn, &request);
}

static void
on_taken(void *argument, struct ipc_conn *conn, uint64_t requests, uint32_t bytes)
{
	const struct cs_host *host = argument;

	recorder_idle();
	record_event(&recorder_traffic, SITE_CLIENT_TURN, shell_now_ns(), 0, requests, bytes,
	    (uint64_t) ipc_conn_pid(conn), host->engine.service_id, ipc_conn_stats(conn)->events);
}

/* After a program has changed a key, its next dispatch must find the event of that change. */
static void
on_answering(void *argument)
{
	const struct cs_host *host = argument;

	engines_report(host->set);
}

static int
on_record(void *argument, struct ipc_conn *conn, uint32_t function, const void *data, size_t len)
{
	struct cs_host *host = argument;
	struct cs_request record = { .function = function, .data = data, .len = len };
	const uint64_t sent_bytes = host->set->sent_bytes;
	uint64_t *account = ipc_conn_account(conn);
	int r;

	/* This is no garbage, but the program must not go on as if the engine had its message. */
	if (host->engine.conn_data == nullptr) {
		ipc_disconnect(conn, "it sent a message, and this engine takes calls only");
		return 0;
	}
	if (!turns_admit(&host->set->turns, account)) {
		if (!engines_have_no_ring(host->set)
		    && totem_app_wanted(host->set->config.totem) > 0)
			stats_client_turn_ended(conn);
		host->set->config.wake(host->set->config.host);	/* the queue may have room */
		return -EAGAIN;
	}
	r = host->engine.conn_data(host->instance, (struct cs_conn *) conn, &record);
	*account += host->set->sent_bytes - sent_bytes;
	if (r == -EAGAIN)
		host->starved = true;
	return r;
}

/* Under full load the ring is slowed for moments many times a second, which is no incident. */
static void
congestion_record(struct cs_host *host)
{
	const uint64_t now_ns = shell_now_ns(), least_ns = UINT64_C(500000000);

	if (host->congested) {
		host->congested_ns = now_ns;
		host->laggard = (uint32_t) ipc_server_laggard(host->server);
	} else if (now_ns - host->congested_ns >= least_ns) {
		record_event(&recorder_history, SITE_SLOWED, now_ns, 0, now_ns - host->congested_ns,
		    host->laggard);
	}
}

static void
on_congested(void *argument, bool on)
{
	struct cs_host *host = argument;
	struct engines *set = host->set;

	if (host->congested == on || (host->engine.flags & CS_ENGINE_LOCAL) != 0)
		return;
	host->congested = on;
	congestion_record(host);
	set->congested_count += on ? 1u : -1u;
	set->brake_wanted = set->congested_count > 0;
	if (set->trim_looks < 2)
		set->trim_looks = 2;
	set->config.wake(set->config.host);
}

static void
on_lags(void *, pid_t pid, bool disconnected)
{
	record_event(&recorder_history, SITE_LAGGARD, shell_now_ns(), 0, (uint64_t) pid,
	    disconnected);
}

static void
on_turned(void *argument)
{
	const struct cs_host *host = argument;

	engines_report(host->set);
	host->set->config.turned(host->set->config.host);
}

static void
on_log(void *argument, int priority, const char *text)
{
	struct cs_host *host = argument;

	host->set->config.log(host->set->config.host, "IPC", priority, text);
}

int
host_serve(struct cs_host *host)
{
	static const struct ipc_handlers handlers = {
		.authorise = on_authorise,
		.opened = on_opened,
		.closed = on_closed,
		.request = on_request,
		.answering = on_answering,
		.record = on_record,
		.taken = on_taken,
		.congested = on_congested,
		.lags = on_lags,
		.turned = on_turned,
		.log = on_log,
	};
	struct engines *set = host->set;
	char name[IPC_NAME_BYTES_MAX];
	struct ipc_config config = {
		.name = name,
		.shared = set->config.clients,
		.gives_way = (host->engine.flags & CS_ENGINE_LOCAL) != 0,
		.in_place = (host->engine.flags & CS_ENGINE_IN_PLACE) != 0,
		.backlog_bytes_max = (size_t) set->config.config->client_backlog_bytes,
		.grace_ns = set->config.config->client_grace_ms * MS_NS,
		.clients_max = &set->config.config->client_limit,
		.thread_start = thread_start,
	};
	int r = ipc_name(name, sizeof name, host->engine.name, set->config.instance);

	if (r < 0)
		return r;
	return ipc_server_new(set->config.loop, &config, &handlers, host, &host->server);
}

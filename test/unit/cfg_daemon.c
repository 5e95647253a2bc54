/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <check.h>
#include <errno.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <corosync/corotypes.h>
#include <corosync/engine/engine.h>
#include <corosync/ipc/link.h>
#include "exec/os/thread.h"
#include "exec/ipc/ipc.h"
#include "test/unit/cfg_daemon.h"

#define NODES	CFG_DAEMON_NODES
#define LOCAL	CFG_DAEMON_LOCAL

extern const struct cs_engine cs_engine_descriptor;

/* --- the mock of the host --- */

static void host_turned(struct cs_host *host);

struct cs_host {
	struct cs_host_head head;
	qb_loop_t *loop;
	void *instance;
	qb_loop_timer_handle timer;
	bool timer_runs;
	bool ends;			/* when the engine has returned */
	uint8_t message[512];		/* delivered when the engine has returned */
	size_t message_len;
	bool ignored[NODES + 1];
};

bool cfg_daemon_waits;

static uint32_t
host_node_id(const struct cs_host *host)
{
	(void) host;
	return cfg_daemon_waits ? 0 : LOCAL;
}

static void
host_reply(struct cs_host *host, struct cs_conn *conn, const void *data, size_t len)
{
	(void) host;
	ipc_reply((struct ipc_conn *) conn, data, len);
}

static pid_t
host_pid(const struct cs_conn *conn)
{
	return ipc_conn_pid((const struct ipc_conn *) conn);
}

static uid_t
host_uid(const struct cs_conn *conn)
{
	return ipc_conn_uid((const struct ipc_conn *) conn);
}

/* Describes nodes 1 to 100.  Node 7 is the local one, node 9 is missing, node 10 is heard but in no
 * ring with it, and nodes with even numbers have an IPv6 address. */
static int
host_node_info(const struct cs_host *host, size_t index, struct cs_node_info *ret_info)
{
	uint32_t id = (uint32_t) index + 1;

	if (index >= NODES)
		return -ENOENT;
	*ret_info = (struct cs_node_info) { .link = CS_LINK_DOWN };
	if (cfg_daemon_waits)
		return 0;
	*ret_info = (struct cs_node_info) {
		.node_id = id, .port = 5405, .local = id == LOCAL,
		.member = id != 9 && id != 10 && !host->ignored[id], .ignored = host->ignored[id],
		.link = id == LOCAL ? CS_LINK_LOCAL : id == 9 ? CS_LINK_DOWN : CS_LINK_UP,
		.mtu = 1400, .round_trip_ns = id == LOCAL ? 0 : 123456,
	};
	(void) snprintf(ret_info->name, sizeof ret_info->name,
	    id == 2 ? "K\xf6ln%u" : "n\"%u", id);
	(void) snprintf(ret_info->address, sizeof ret_info->address,
	    id % 2 == 0 ? "fd00::%x" : "10.0.0.%u", id);
	(void) snprintf(ret_info->local_address, sizeof ret_info->local_address, "10.0.0.7");
	return 0;
}

static int
host_ignore(struct cs_host *host, const uint32_t *node_ids, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (node_ids[i] == LOCAL || node_ids[i] == 0 || node_ids[i] > NODES)
			return -EINVAL;
	memset(host->ignored, 0, sizeof host->ignored);
	for (size_t i = 0; i < count; i++)
		host->ignored[node_ids[i]] = true;
	return 0;
}

static const char *
host_transport(const struct cs_host *host)
{
	(void) host;
	return "udpu";
}

static int
host_command(struct cs_host *host, enum cs_command command, const void *data, size_t len)
{
	switch (command) {
	case CS_COMMAND_REOPEN_LOGS:
		return len == 0 ? 0 : -EOPNOTSUPP;
	case CS_COMMAND_SHUTDOWN:
		host->ends = true;
		return len > 0 ? 0 : -EINVAL;
	case CS_COMMAND_LOAD:
		return len == 4 && memcmp(data, "cmap", 4) == 0 ? -EEXIST : 0;
	case CS_COMMAND_UNLOAD:
		return len == 4 && memcmp(data, "cmap", 4) == 0 ? 0 : -ENOENT;
	default:	/* tidy: open set */
		return -EOPNOTSUPP;
	}
}

static uint64_t
host_now(const struct cs_host *host)
{
	(void) host;
	return cs_timestamp_get();
}

static void
on_timer(void *data)
{
	struct cs_host *host = data;

	host->timer_runs = false;
	cs_engine_descriptor.expire(host->instance);
	host_turned(host);
}

static void
host_timer(struct cs_host *host, uint64_t at_ns)
{
	if (host->timer_runs)
		(void) qb_loop_timer_del(host->loop, host->timer);
	host->timer_runs = at_ns != 0 && qb_loop_timer_add(host->loop, QB_LOOP_MED,
	    at_ns - host_now(host), host, on_timer, &host->timer) == 0;
}

static void *
host_private(const struct cs_conn *conn)
{
	return ipc_conn_private((const struct ipc_conn *) conn);
}

static void
host_private_set(struct cs_conn *conn, void *value)
{
	ipc_conn_private_set((struct ipc_conn *) conn, value);
}

static int
host_event(struct cs_host *host, struct cs_conn *conn, uint32_t function, const struct iovec *iov,
    size_t iov_count)
{
	(void) host;
	return ipc_event((struct ipc_conn *) conn, function, iov, iov_count);
}

static bool
host_may_change(const struct cs_host *host, const struct cs_conn *conn)
{
	(void) host;
	return host_uid(conn) == getuid();
}

static int
host_store_get(struct cs_host *host, const char *key, struct cs_value *ret_value)
{
	static const uint32_t ms = CFG_DAEMON_ANSWER_MS;

	(void) host;
	if (strcmp(key, "cfg.shutdown_timeout") != 0)
		return -ENOENT;
	*ret_value = (struct cs_value) { CS_VALUE_UINT32, &ms, sizeof ms };
	return 0;
}

static int
host_store_set(struct cs_host *host, const struct cs_conn *client, const char *key,
    const struct cs_value *value)
{
	(void) host;
	(void) client;
	ck_assert(strncmp(key, "config.reload_", 14) == 0
	    || strstr(key, "members.") != NULL);
	ck_assert_uint_gt(value->len, 0);
	return 0;
}

static int
host_store_track(struct cs_host *host, const char *key, uint32_t events, uint64_t *ret_track_id)
{
	(void) host;
	(void) key;
	(void) events;
	*ret_track_id = 1;
	return 0;
}

static const struct cs_store_ops *
host_store(struct cs_host *host)
{
	static const struct cs_store_ops store = { .size = sizeof store, .get = host_store_get,
		.set = host_store_set, .track = host_store_track };

	(void) host;
	return &store;
}

static bool
host_is_active(const struct cs_host *host)
{
	(void) host;
	return true;
}

static uint16_t
host_peer_version(const struct cs_host *host, uint32_t node_id)
{
	(void) host;
	return node_id == CFG_DAEMON_OLD ? 1 : 2;
}

static int
host_multicast(struct cs_host *host, enum cs_guarantee guarantee, const struct iovec *iov,
    size_t count)
{
	if (count != 1 || guarantee != CS_AGREED || iov->iov_len > sizeof host->message)
		return -EMSGSIZE;
	memcpy(host->message, iov->iov_base, iov->iov_len);
	host->message_len = iov->iov_len;
	return 0;
}

static void
host_log(const struct cs_host *host, int priority, const char *format, ...)
{
	char text[4096];
	va_list ap;

	(void) host;
	(void) priority;
	va_start(ap, format);
	(void) vsnprintf(text, sizeof text, format, ap);
	va_end(ap);
}

static const struct cs_host_ops host_ops = {
	.node_id = host_node_id, .reply = host_reply, .conn_pid = host_pid, .conn_uid = host_uid,
	.node_info = host_node_info, .ignore = host_ignore, .transport = host_transport,
	.log = host_log, .command = host_command, .now_ns = host_now, .timer = host_timer,
	.conn_private = host_private, .conn_private_set = host_private_set, .event = host_event,
	.conn_may_change = host_may_change, .store = host_store, .is_active = host_is_active,
	.peer_version = host_peer_version, .multicast = host_multicast,
};

/* All nodes except 9 and 10 are members. */
static void
ring_form(const struct cs_host *host)
{
	struct cs_member member[NODES];
	struct cs_configuration ring = { .kind = CS_CONFIG_REGULAR, .ring = { .seq = 4 },
	    .members = member };

	for (uint32_t id = 1; id <= NODES; id++)
		if (id != 9 && id != 10)
			member[ring.member_count++] = (struct cs_member) { id, 1000 + id };
	cs_engine_descriptor.confchg(host->instance, &ring);
}

/* As in the daemon, the host does what an engine has requested after the engine has returned. */
static void
host_turned(struct cs_host *host)
{
	size_t len = host->message_len;

	host->message_len = 0;
	if (len > 0)
		cs_engine_descriptor.deliver(host->instance, LOCAL, 1000 + LOCAL, host->message,
		    len);
	if (host->ends)
		_exit(CFG_DAEMON_ENDED);
}

/* --- its server --- */

static int
server_authorise(void *instance, uid_t uid, gid_t gid, pid_t pid)
{
	(void) instance;
	(void) uid;
	(void) gid;
	(void) pid;
	return 0;
}

static int
server_opened(void *host, struct ipc_conn *conn)
{
	return cs_engine_descriptor.conn_open(((struct cs_host *) host)->instance,
	    (struct cs_conn *) conn);
}

static void
server_closed(void *host, struct ipc_conn *conn)
{
	cs_engine_descriptor.conn_close(((struct cs_host *) host)->instance,
	    (struct cs_conn *) conn);
}

static void
server_request(void *host, struct ipc_conn *conn, uint32_t function, const void *data, size_t len)
{
	struct cs_request request = { .function = function, .data = data, .len = len };

	cs_engine_descriptor.request(((struct cs_host *) host)->instance, (struct cs_conn *) conn,
	    &request);
}

static int
server_record(void *instance, struct ipc_conn *conn, uint32_t function, const void *data,
    size_t len)
{
	(void) instance;
	(void) conn;
	(void) function;
	(void) data;
	(void) len;
	return -EBADMSG;
}

static void
server_congested(void *instance, bool on)
{
	(void) instance;
	(void) on;
}

static void
server_log(void *instance, int priority, const char *text)
{
	(void) instance;
	(void) priority;
	(void) text;
}

static void
server_turned(void *host)
{
	host_turned(host);
}

static void
server_run(int ready_fd)
{
	static const struct ipc_handlers handlers = {
		.authorise = server_authorise, .opened = server_opened, .closed = server_closed,
		.request = server_request, .record = server_record,
		.congested = server_congested, .turned = server_turned, .log = server_log,
	};
	static struct cs_host host = { .head = { .ops = &host_ops } };
	char name[IPC_NAME_BYTES_MAX];
	struct ipc_config config = { .name = name, .backlog_bytes_max = 1024, .grace_ns = 1,
	    .thread_start = thread_start };
	struct ipc_server *server;

	host.loop = qb_loop_create();
	(void) ipc_name(name, sizeof name, "cfg", getenv("COROSYNC_INSTANCE"));
	if (cs_engine_descriptor.init(&host, &host.instance) < 0
	    || ipc_server_new(host.loop, &config, &handlers, &host, &server) < 0)
		_exit(1);
	ring_form(&host);
	(void) !write(ready_fd, "+", 1);
	qb_loop_run(host.loop);
	_exit(0);
}

pid_t cfg_daemon_pid;

void
cfg_daemon_start(void)
{
	char instance[32], byte = '?';
	int ready[2];

	(void) snprintf(instance, sizeof instance, "cfg%d", (int) getpid());
	ck_assert_int_eq(setenv("COROSYNC_INSTANCE", instance, 1), 0);
	ck_assert_int_eq(pipe(ready), 0);
	cfg_daemon_pid = fork();
	if (cfg_daemon_pid == 0) {
		(void) prctl(PR_SET_PDEATHSIG, SIGKILL);
		(void) close(ready[0]);
		server_run(ready[1]);
	}
	(void) close(ready[1]);
	ck_assert_int_eq(read(ready[0], &byte, 1), 1);
	(void) close(ready[0]);
}

void
cfg_daemon_stop(void)
{
	ck_assert_int_eq(kill(cfg_daemon_pid, SIGKILL), 0);
	ck_assert_int_eq(waitpid(cfg_daemon_pid, NULL, 0), cfg_daemon_pid);
}

bool
cfg_daemon_ended(void)
{
	int status = 0;

	ck_assert_int_eq(waitpid(cfg_daemon_pid, &status, 0), cfg_daemon_pid);
	return WIFEXITED(status) && WEXITSTATUS(status) == CFG_DAEMON_ENDED;
}

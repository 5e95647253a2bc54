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
#include <time.h>
#include <unistd.h>

#include <corosync/engine/engine.h>
#include <corosync/ipc/link.h>
#include "exec/store/store.h"
#include "exec/ipc/ipc.h"
#include "test/support/cmap_daemon.h"

extern const struct cs_engine cs_engine_descriptor;

struct cs_host {
	struct cs_host_head head;
	struct kv *store;
	struct kv_owner owner;		/* the engine */
	struct kv_owner statistics;
	uint64_t calls;
	qb_loop_t *loop;
	qb_loop_timer_handle timer;
};

static pid_t daemon_pid;

/* --- the store --- */

static int
host_get(struct cs_host *host, const char *key, struct cs_value *ret_value)
{
	return kv_get(host->store, key, ret_value);
}

static int
host_set(struct cs_host *host, const struct cs_conn *client, const char *key,
    const struct cs_value *value)
{
	return kv_set(host->store, client != NULL ? KV_CLIENT : KV_DAEMON, key, value);
}

static int
host_remove(struct cs_host *host, const struct cs_conn *client, const char *key)
{
	return kv_remove(host->store, client != NULL ? KV_CLIENT : KV_DAEMON, key);
}

static int
host_next(struct cs_host *host, const char *prefix, const char *after, const char **ret_key,
    struct cs_value *ret_value)
{
	return kv_next(host->store, prefix, after, ret_key, ret_value);
}

static int
host_track(struct cs_host *host, const char *key, uint32_t events, uint64_t *ret_track_id)
{
	return kv_track(host->store, &host->owner, key, events, ret_track_id);
}

static int
host_untrack(struct cs_host *host, uint64_t track_id)
{
	return kv_untrack(host->store, &host->owner, track_id);
}

static int
host_protect(struct cs_host *host, const char *prefix)
{
	return kv_protect(host->store, prefix);
}

static const struct cs_store_ops store_ops = {
	.size = sizeof store_ops, .get = host_get, .set = host_set, .remove = host_remove,
	.next = host_next, .track = host_track, .untrack = host_untrack,
	.protect = host_protect,
};

static const struct cs_store_ops *
host_store(struct cs_host *host)
{
	(void) host;
	return &store_ops;
}

static int
statistic_get(void *instance, const char *key, struct cs_value *ret_value)
{
	struct cs_host *host = instance;

	if (strcmp(key, "stats.test.fixed") == 0) {
		*ret_value = (struct cs_value) { CS_VALUE_STRING, "fixed", sizeof "fixed" };
		return 0;
	}
	if (strcmp(key, "stats.test.calls") != 0)
		return -ENOENT;
	host->calls++;
	*ret_value = (struct cs_value) { CS_VALUE_UINT64, &host->calls, sizeof host->calls };
	return 0;
}

static int
statistic_next(void *instance, const char *after, const char **ret_key,
    struct cs_value *ret_value)
{
	static const char *const keys[] = { "stats.test.calls", "stats.test.fixed" };

	for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++)
		if (strcmp(keys[i], after) > 0) {
			*ret_key = keys[i];
			return statistic_get(instance, keys[i], ret_value);
		}
	return -ENOENT;
}

static const struct cs_provider statistics = {
	.size = sizeof statistics, .get = statistic_get, .next = statistic_next,
};

static void
store_fill(struct cs_host *host)
{
	static uint8_t large[LARGE_BYTES];
	const struct cs_value value = { CS_VALUE_BINARY, large, sizeof large };

	for (size_t i = 0; i < sizeof large; i += 7)
		large[i] = 7;
	ck_assert_int_eq(kv_set(host->store, KV_DAEMON, "engine.large", &value), 0);
	ck_assert_int_eq(kv_set_u32(host->store, "totem.version", 2), 0);
	ck_assert_int_eq(kv_set_text(host->store, "totem.cluster_name", "test"), 0);
	ck_assert_int_eq(kv_set_text(host->store, "totem.interface.0.bindnetaddr", "10.0.0.1"), 0);
	ck_assert_int_eq(kv_set_text(host->store, "totem.interface.1.bindnetaddr", "10.1.0.1"), 0);
	ck_assert_int_eq(kv_set_u32(host->store, "runtime.config.totem.token", 1000), 0);
	ck_assert_int_eq(kv_protect(host->store, "totem."), 0);
	ck_assert_int_eq(kv_protect(host->store, "runtime.config."), 0);
	ck_assert_int_eq(kv_provide(host->store, &host->statistics, "stats.test.", &statistics), 0);
}

/* --- the rest of the host --- */

static void
host_reply(struct cs_host *host, struct cs_conn *conn, const void *data, size_t len)
{
	(void) host;
	ipc_reply((struct ipc_conn *) conn, data, len);
}

static int
host_event(struct cs_host *host, struct cs_conn *conn, uint32_t function, const struct iovec *iov,
    size_t iov_count)
{
	(void) host;
	return ipc_event((struct ipc_conn *) conn, function, iov, iov_count);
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

static uint64_t
host_now(const struct cs_host *host)
{
	struct timespec now;

	(void) host;
	(void) clock_gettime(CLOCK_MONOTONIC, &now);
	return (uint64_t) now.tv_sec * 1000000000u + (uint64_t) now.tv_nsec;
}

static void
on_timer(void *data)
{
	struct cs_host *host = data;

	cs_engine_descriptor.expire(host->owner.instance);
	while (kv_report(host->store))
		;
}

static void
host_timer(struct cs_host *host, uint64_t at_ns)
{
	ck_assert_int_eq(qb_loop_timer_add(host->loop, QB_LOOP_MED, at_ns - host_now(host), host,
	    on_timer, &host->timer), 0);
}

static void
host_log(const struct cs_host *host, int priority, const char *format, ...)
{
	(void) host;
	(void) priority;
	(void) format;
}

static const struct cs_host_ops host_ops = {
	.now_ns = host_now, .reply = host_reply, .event = host_event,
	.conn_private = host_private, .conn_private_set = host_private_set, .log = host_log,
	.store = host_store, .timer = host_timer,
};

/* --- the server --- */

static int
server_authorise(void *host, uid_t uid, gid_t gid, pid_t pid)
{
	(void) host;
	(void) uid;
	(void) gid;
	(void) pid;
	return 0;
}

static int
server_opened(void *host, struct ipc_conn *conn)
{
	return cs_engine_descriptor.conn_open(((struct cs_host *) host)->owner.instance,
	    (struct cs_conn *) conn);
}

static void
server_closed(void *host, struct ipc_conn *conn)
{
	cs_engine_descriptor.conn_close(((struct cs_host *) host)->owner.instance,
	    (struct cs_conn *) conn);
}

static void
server_request(void *host, struct ipc_conn *conn, uint32_t function, const void *data, size_t len)
{
	const struct cs_request request = { .function = function, .data = data, .len = len };

	cs_engine_descriptor.request(((struct cs_host *) host)->owner.instance,
	    (struct cs_conn *) conn, &request);
}

static int
server_record(void *host, struct ipc_conn *conn, uint32_t function, const void *data, size_t len)
{
	(void) host;
	(void) conn;
	(void) function;
	(void) data;
	(void) len;
	return -EBADMSG;
}

static void
server_congested(void *host, bool on)
{
	(void) host;
	(void) on;
}

static void
server_report(void *host)
{
	while (kv_report(((struct cs_host *) host)->store))
		;
}

static void
server_log(void *host, int priority, const char *text)
{
	(void) host;
	(void) priority;
	(void) text;
}

static int
thread_start(pthread_t *ret_thread, void *(*run)(void *), void *argument)
{
	return -pthread_create(ret_thread, NULL, run, argument);
}

static void
server_run(int ready_fd, size_t client_bytes_max)
{
	static const struct ipc_handlers handlers = {
		.authorise = server_authorise, .opened = server_opened, .closed = server_closed,
		.request = server_request, .record = server_record,
		.congested = server_congested, .turned = server_report,
		.answering = server_report, .log = server_log,
	};
	static struct cs_host host = { .head = { .ops = &host_ops } };
	char name[IPC_NAME_BYTES_MAX];
	const struct ipc_config config = {
		.name = name, .backlog_bytes_max = 1024 * 1024, .grace_ns = 1000000000,
		.thread_start = thread_start,
	};
	struct ipc_server *server;

	host.loop = qb_loop_create();
	host.store = kv_new(client_bytes_max);
	host.statistics.instance = &host;
	ck_assert_ptr_nonnull(host.store);
	store_fill(&host);
	(void) ipc_name(name, sizeof name, "cmap", getenv("COROSYNC_INSTANCE"));
	host.owner.changed = cs_engine_descriptor.changed;
	if (cs_engine_descriptor.init(&host, &host.owner.instance) < 0
	    || ipc_server_new(host.loop, &config, &handlers, &host, &server) < 0)
		_exit(1);
	(void) !write(ready_fd, "+", 1);
	qb_loop_run(host.loop);
	_exit(0);
}

void
cmap_daemon_start(size_t client_bytes_max)
{
	char instance[32], byte = '?';
	int ready[2];

	(void) snprintf(instance, sizeof instance, "cmap%d", (int) getpid());
	ck_assert_int_eq(setenv("COROSYNC_INSTANCE", instance, 1), 0);
	ck_assert_int_eq(pipe(ready), 0);
	daemon_pid = fork();
	if (daemon_pid == 0) {
		(void) prctl(PR_SET_PDEATHSIG, SIGKILL);
		(void) close(ready[0]);
		server_run(ready[1], client_bytes_max);
	}
	(void) close(ready[1]);
	ck_assert_int_eq(read(ready[0], &byte, 1), 1);
	(void) close(ready[0]);
}

void
cmap_daemon_stop(void)
{
	ck_assert_int_eq(kill(daemon_pid, SIGKILL), 0);
	ck_assert_int_eq(waitpid(daemon_pid, NULL, 0), daemon_pid);
}

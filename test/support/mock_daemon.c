/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <check.h>
#include <errno.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <corosync/corotypes.h>
#include <corosync/ipc/link.h>
#include "exec/ipc/ipc.h"
#include "exec/os/thread.h"
#include "test/support/mock_daemon.h"

static struct mock_daemon mock;
static qb_loop_timer_handle timer;
static bool timer_runs;

/* --- the host --- */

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
	(void) host;
	return cs_timestamp_get();
}

static void
on_timer(void *data)
{
	struct cs_host *host = data;

	timer_runs = false;
	cs_engine_descriptor.expire(host->instance);
	if (mock.turned != NULL)
		mock.turned(host);
}

static void
host_timer(struct cs_host *host, uint64_t at_ns)
{
	uint64_t now_ns = host_now(host);

	if (timer_runs)
		(void) qb_loop_timer_del(host->loop, timer);
	timer_runs = at_ns != 0;
	if (timer_runs)
		ck_assert_int_eq(qb_loop_timer_add(host->loop, QB_LOOP_MED,
		    at_ns > now_ns ? at_ns - now_ns : 0, host, on_timer, &timer), 0);
}

/* The line is formatted, so that the sanitizers see wrong arguments. */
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

static void
host_ops_complete(struct cs_host_ops *ops)
{
	ops->reply = host_reply;
	ops->event = host_event;
	ops->conn_pid = host_pid;
	ops->conn_uid = host_uid;
	ops->conn_private = host_private;
	ops->conn_private_set = host_private_set;
	ops->now_ns = host_now;
	ops->timer = host_timer;
	ops->log = host_log;
}

/* --- its server --- */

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
	const struct cs_request request = { .function = function, .data = data, .len = len };

	cs_engine_descriptor.request(((struct cs_host *) host)->instance, (struct cs_conn *) conn,
	    &request);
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
server_log(void *host, int priority, const char *text)
{
	(void) host;
	(void) priority;
	(void) text;
}

static void
server_run(int ready_fd)
{
	const struct ipc_handlers handlers = {
		.authorise = server_authorise, .opened = server_opened, .closed = server_closed,
		.request = server_request, .record = server_record, .congested = server_congested,
		.turned = mock.turned, .answering = mock.answering, .log = server_log,
	};
	struct cs_host host = { .head = { .ops = &mock.ops }, .loop = qb_loop_create() };
	char name[IPC_NAME_BYTES_MAX];
	const struct ipc_config config = {
		.name = name, .backlog_bytes_max = mock.backlog_bytes_max,
		.grace_ns = mock.grace_ns, .thread_start = thread_start,
	};
	struct ipc_server *server;

	host_ops_complete(&mock.ops);
	(void) ipc_name(name, sizeof name, mock.service, getenv("COROSYNC_INSTANCE"));
	if (cs_engine_descriptor.init(&host, &host.instance) < 0
	    || ipc_server_new(host.loop, &config, &handlers, &host, &server) < 0)
		_exit(1);
	mock.started(&host);
	(void) !write(ready_fd, "+", 1);
	qb_loop_run(host.loop);
	_exit(0);
}

pid_t
mock_daemon_start(const struct mock_daemon *daemon)
{
	char instance[32], byte = '?';
	int ready[2];
	pid_t pid;

	mock = *daemon;
	(void) snprintf(instance, sizeof instance, "%s%d", mock.service, (int) getpid());
	ck_assert_int_eq(setenv("COROSYNC_INSTANCE", instance, 1), 0);
	ck_assert_int_eq(pipe(ready), 0);
	pid = fork();
	if (pid == 0) {
		(void) prctl(PR_SET_PDEATHSIG, SIGKILL);
		(void) close(ready[0]);
		server_run(ready[1]);
	}
	ck_assert_int_gt(pid, 0);
	(void) close(ready[1]);
	ck_assert_int_eq(read(ready[0], &byte, 1), 1);
	(void) close(ready[0]);
	return pid;
}

void
mock_daemon_stop(pid_t pid)
{
	ck_assert_int_eq(kill(pid, SIGKILL), 0);
	ck_assert_int_eq(waitpid(pid, NULL, 0), pid);
}

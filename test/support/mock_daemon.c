/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <corosync/corotypes.h>
#include <corosync/ipc/link.h>
#include "exec/ipc/ipc.h"
#include "exec/os/thread.h"
#include "test/support/libcheck.h"
#include "test/support/mock_daemon.h"

static struct mock_daemon mock;
static qb_loop_timer_handle timer;
static bool timer_runs;

qb_loop_t *mock_daemon_loop;

static uint64_t
host_now(const struct cs_host *)
{
	return cs_timestamp_get();
}

static void
on_timer(void *data)
{
	struct cs_host *host = data;

	timer_runs = false;
	cs_engine_descriptor.expire(host->engine);
	if (mock.turned != nullptr)
		mock.turned(host);
}

static void
host_timer(struct cs_host *host, uint64_t at_ns)
{
	uint64_t now_ns = host_now(host);

	if (timer_runs)
		(void) qb_loop_timer_del(mock_daemon_loop, timer);
	timer_runs = at_ns != 0;
	if (timer_runs)
		ck_assert_int_eq(qb_loop_timer_add(mock_daemon_loop, QB_LOOP_MED,
		    at_ns > now_ns ? at_ns - now_ns : 0, host, on_timer, &timer), 0);
}

static void
server_run(int ready_fd)
{
	struct ipc_handlers handlers = mock_server_handlers;
	struct cs_host host;
	char name[IPC_NAME_BYTES_MAX];
	const struct ipc_config config = {
		.name = name, .backlog_bytes_max = mock.backlog_bytes_max,
		.grace_ns = mock.grace_ns, .thread_start = thread_start,
	};
	struct ipc_server *server;

	mock_daemon_loop = qb_loop_create();
	mock_host_init(&host);
	mock_server_attach(&host);
	host.ops.now_ns = host_now;
	host.ops.timer = host_timer;
	mock.prepare(&host);
	mock_engine_start(&host);
	handlers.turned = mock.turned;
	handlers.answering = mock.answering;
	(void) ipc_name(name, sizeof name, mock.service, getenv("COROSYNC_INSTANCE"));
	if (ipc_server_new(mock_daemon_loop, &config, &handlers, &host, &server) < 0)
		_exit(1);
	if (mock.started != nullptr)
		mock.started(&host);
	(void) !write(ready_fd, "+", 1);
	qb_loop_run(mock_daemon_loop);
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
	ck_assert_int_eq(waitpid(pid, nullptr, 0), pid);
}

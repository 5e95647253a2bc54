/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <check.h>
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <corosync/engine/engine.h>
#include <corosync/ipc/link.h>
#include "exec/os/thread.h"
#include "exec/ipc/ipc.h"
#include "test/support/quorum_daemon.h"

extern const struct cs_engine cs_engine_descriptor;

struct cs_host {
	struct cs_host_head head;
	void *instance;
	struct cs_quorum quorum;
	int answer_fd;
};

static pid_t daemon_pid;
static int step_fd, answer_fd;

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

static bool is_active;

static bool
host_is_active(const struct cs_host *host)
{
	(void) host;
	return is_active;
}

static const struct cs_quorum *
host_quorum(const struct cs_host *host)
{
	return &host->quorum;
}

static void
host_log(const struct cs_host *host, int priority, const char *format, ...)
{
	(void) host;
	(void) priority;
	(void) format;
}

static const struct cs_host_ops host_ops = {
	.reply = host_reply, .event = host_event, .conn_private = host_private,
	.conn_private_set = host_private_set, .is_active = host_is_active,
	.quorum = host_quorum, .log = host_log,
};

static void
ring_change(const struct cs_host *host, const struct quorum_step *step)
{
	struct cs_member member[QUORUM_DAEMON_NODES];
	struct cs_configuration ring = {
		.kind = CS_CONFIG_REGULAR, .members = member,
		.ring = { step->members[0], step->ring_seq, 7 },
	};

	while (ring.member_count < QUORUM_DAEMON_NODES && step->members[ring.member_count] != 0) {
		member[ring.member_count] =
		    (struct cs_member) { step->members[ring.member_count], 1 };
		ring.member_count++;
	}
	cs_engine_descriptor.confchg(host->instance, &ring);
}

static int32_t
on_step(int32_t fd, int32_t events, void *data)
{
	struct cs_host *host = data;
	struct quorum_step step;

	(void) events;
	if (read(fd, &step, sizeof step) != (ssize_t) sizeof step)
		_exit(0);
	host->quorum = (struct cs_quorum) {
		.size = sizeof host->quorum, .provider = step.has_provider ? "test" : NULL,
		.quorate = step.quorate, .total_votes = step.total_votes,
	};
	is_active = false;
	if (step.ring_seq != 0)
		ring_change(host, &step);
	is_active = !step.aborted;
	if (!step.aborted)
		cs_engine_descriptor.quorum(host->instance, &host->quorum);
	(void) !write(host->answer_fd, "+", 1);
	return 0;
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
server_turned(void *host)
{
	(void) host;
}

static void
server_log(void *host, int priority, const char *text)
{
	(void) host;
	(void) priority;
	(void) text;
}

static void
server_run(int steps, int answers)
{
	static const struct ipc_handlers handlers = {
		.authorise = server_authorise, .opened = server_opened, .closed = server_closed,
		.request = server_request, .record = server_record,
		.congested = server_congested, .turned = server_turned, .log = server_log,
	};
	static struct cs_host host = { .head = { .ops = &host_ops },
	    .quorum = { .size = sizeof host.quorum, .provider = "test" } };
	char name[IPC_NAME_BYTES_MAX];
	const struct ipc_config config = { .name = name, .backlog_bytes_max = 65536,
	    .grace_ns = 1000000000, .thread_start = thread_start };
	qb_loop_t *loop = qb_loop_create();
	struct ipc_server *server;

	host.answer_fd = answers;
	(void) ipc_name(name, sizeof name, "quorum", getenv("COROSYNC_INSTANCE"));
	if (cs_engine_descriptor.init(&host, &host.instance) < 0
	    || ipc_server_new(loop, &config, &handlers, &host, &server) < 0
	    || qb_loop_poll_add(loop, QB_LOOP_MED, steps, POLLIN, &host, on_step) < 0)
		_exit(1);
	(void) !write(answers, "+", 1);
	qb_loop_run(loop);
	_exit(0);
}

static void
answer_await(void)
{
	char byte = '?';

	ck_assert_int_eq(read(answer_fd, &byte, 1), 1);
}

void
quorum_daemon_start(void)
{
	char instance[32];
	int steps[2], answers[2];

	(void) snprintf(instance, sizeof instance, "quorum%d", (int) getpid());
	ck_assert_int_eq(setenv("COROSYNC_INSTANCE", instance, 1), 0);
	ck_assert_int_eq(pipe(steps), 0);
	ck_assert_int_eq(pipe(answers), 0);
	daemon_pid = fork();
	if (daemon_pid == 0) {
		(void) prctl(PR_SET_PDEATHSIG, SIGKILL);
		(void) close(steps[1]);
		(void) close(answers[0]);
		server_run(steps[0], answers[1]);
	}
	(void) close(steps[0]);
	(void) close(answers[1]);
	step_fd = steps[1];
	answer_fd = answers[0];
	answer_await();
}

void
quorum_daemon_step(const struct quorum_step *step)
{
	ck_assert_int_eq(write(step_fd, step, sizeof *step), sizeof *step);
	answer_await();
}

void
quorum_daemon_stop(void)
{
	(void) kill(daemon_pid, SIGKILL);
	ck_assert_int_eq(waitpid(daemon_pid, NULL, 0), daemon_pid);
	(void) close(step_fd);
	(void) close(answer_fd);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Connects the mock host to a real server for clients.
 */
#include <errno.h>
#include <stdlib.h>

#include "exec/base/assert.h"
#include "exec/ipc/ipc.h"
#include "test/support/mock_host.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"

static void
reply(struct cs_host *host, struct cs_conn *conn, const void *data, size_t len)
{
	cs_assert(conn->unanswered_count > 0);
	conn->unanswered_count--;
	ipc_reply(conn->ipc, data, len);
}

static int
event(struct cs_host *host, struct cs_conn *conn, uint32_t function, const struct iovec *iov,
    size_t count)
{
	return ipc_event(conn->ipc, function, iov, count);
}

void
mock_server_attach(struct cs_host *host)
{
	host->ops.reply = reply;
	host->ops.event = event;
}

static int authorise(void *host, uid_t uid, gid_t gid, pid_t pid) { return 0; }
static void congested(void *host, bool on) { }
static void log_line(void *host, int priority, const char *text) { cs_assert(text != nullptr); }

static int
opened(void *host, struct ipc_conn *ipc)
{
	struct cs_conn *conn = malloc(sizeof *conn);
	int r;

	cs_assert(conn != nullptr);
	*conn = (struct cs_conn) { .ipc = ipc, .pid = ipc_conn_pid(ipc), .uid = ipc_conn_uid(ipc) };
	ipc_conn_private_set(ipc, conn);
	r = cs_engine_descriptor.conn_open(((struct cs_host *) host)->engine, conn);
	if (r < 0)
		free(conn);
	return r;
}

static void
closed(void *host, struct ipc_conn *ipc)
{
	struct cs_conn *conn = ipc_conn_private(ipc);

	cs_engine_descriptor.conn_close(((struct cs_host *) host)->engine, conn);
	free(conn);
}

static void
request(void *host, struct ipc_conn *ipc, uint32_t function, const void *data, size_t len)
{
	mock_request(host, ipc_conn_private(ipc), function, data, len);
}

static int
record(void *host, struct ipc_conn *ipc, uint32_t function, const void *data, size_t len)
{
	return -EBADMSG;
}

const struct ipc_handlers mock_server_handlers = {
	.authorise = authorise, .opened = opened, .closed = closed, .request = request,
	.record = record, .congested = congested, .log = log_line,
};

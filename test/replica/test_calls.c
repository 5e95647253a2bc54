/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The calls of libcorosync_replica while no daemon runs: bad arguments, limits, timeouts, and the
 * end of a handle.
 */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include <corosync/replica.h>

#include "test/support/cancel.h"

#define CHECK(condition)	check(condition, #condition)

static replica_handle_t handle;
static char bytes[REPLICA_COMMAND_MAX + 1];
static int count, failed, done_count;

static void
check(bool holds, const char *text)
{
	printf("%sok %d - %s\n", holds ? "" : "not ", ++count, text);
	failed |= !holds;
}

static int
apply(void *context, const void *data, size_t len, void *request)
{
	(void) context, (void) data, (void) len, (void) request;
	abort();
}

static int
snapshot(void *context, int fd)
{
	return apply(context, &fd, 0, nullptr);
}

static int
restore(void *context, const void *data, size_t len)
{
	return apply(context, data, len, nullptr);
}

/* The request is the handle's address if the callback must end the handle. */
static void
done(void *context, void *request, replica_outcome_t outcome)
{
	done_count++;
	CHECK(context == &count && outcome == REPLICA_NOT_APPLIED);
	CHECK(replica_dispatch(handle, CS_DISPATCH_ALL) == CS_ERR_BUSY);
	if (request == &handle)
		CHECK(replica_finalize(handle) == CS_OK);
}

static const replica_callbacks_t calls = { apply, snapshot, restore, done, nullptr };

static cs_error_t
start(const char *name, struct replica_options options)
{
	return replica_initialize(&handle, name, &calls, &options, &count);
}

static void
arguments_check(void)
{
	char name[REPLICA_NAME_MAX + 2] = {};

	memset(name, 'n', sizeof name - 1);
	CHECK(start(name, (struct replica_options) {}) == CS_ERR_NAME_TOO_LONG);
	CHECK(start("", (struct replica_options) {}) == CS_ERR_INVALID_PARAM);
	CHECK(start("a", (struct replica_options) { .count = 129 }) == CS_ERR_INVALID_PARAM);
	CHECK(start("a", (struct replica_options) { .lease_ms = 49 }) == CS_ERR_INVALID_PARAM);
	CHECK(start("a", (struct replica_options) { .reserved[4] = 1 }) == CS_ERR_INVALID_PARAM);
	CHECK(replica_initialize(&handle, "a", &(replica_callbacks_t) { .apply = apply }, nullptr,
	    nullptr) == CS_ERR_INVALID_PARAM);
	CHECK(start("a", (struct replica_options) { .wait_if_lost = 3 }) == CS_ERR_INVALID_PARAM);
	CHECK(start(name + 1, (struct replica_options) { .wait_if_lost = REPLICA_OFF }) == CS_OK);
	CHECK(start(name + 1, (struct replica_options) {}) == CS_ERR_EXIST);
	CHECK(replica_finalize(handle) == CS_OK);
	CHECK(start(name + 1, (struct replica_options) {}) == CS_OK);
	CHECK(replica_submit(handle, bytes, sizeof bytes, 0, nullptr) == CS_ERR_TOO_BIG);
	CHECK(replica_submit(handle, nullptr, 1, 0, nullptr) == CS_ERR_INVALID_PARAM);
	CHECK(replica_barrier(handle, -2, nullptr) == CS_ERR_INVALID_PARAM);
	CHECK(replica_dispatch(handle, 0) == CS_ERR_INVALID_PARAM);
	CHECK(replica_snapshot_async(handle, snapshot, nullptr) == CS_ERR_BAD_OPERATION);
	CHECK(replica_digest_async(handle, nullptr, nullptr) == CS_ERR_INVALID_PARAM);
}

static void *
dispatcher_run(void *unused)
{
	(void) replica_dispatch(handle, CS_DISPATCH_BLOCKING);
	return unused;
}

static void
cancel_check(void)
{
	struct cancelable thread = { .run = dispatcher_run };

	CHECK(start("canceled", (struct replica_options) {}) == CS_OK);
	CHECK(cancelable_start(&thread) && cancelable_end(&thread));
	CHECK(replica_dispatch(handle, CS_DISPATCH_ALL) == CS_OK);
	CHECK(replica_close(handle, 100, nullptr) == CS_OK);
}

int
main(void)
{
	struct pollfd fd = { .events = POLLIN };
	struct replica_status status;
	int accepted = 0, child;
	uint64_t begin_ns;

	(void) alarm(60);
	(void) snprintf(bytes, sizeof bytes, "none%d", (int) getpid());
	(void) setenv("COROSYNC_INSTANCE", bytes, 1);
	arguments_check();
	begin_ns = cs_timestamp_get();
	CHECK(replica_fd_get(handle, &fd.fd) == CS_OK);
	CHECK(replica_submit(handle, nullptr, 0, 200, nullptr) == CS_OK);
	while (done_count == 0 && poll(&fd, 1, -1) == 1)
		(void) replica_dispatch(handle, CS_DISPATCH_ONE);
	CHECK(cs_timestamp_get() - begin_ns >= 200 * CS_TIME_NS_IN_MSEC);
	CHECK(replica_status_get(handle, &status) == CS_OK && status.state == REPLICA_CONNECTING);
	CHECK(status.leader_until_ns == 0 && strstr(status.reason, "daemon") != nullptr);
	if (fork() == 0)
		_exit((int) replica_barrier(handle, 0, nullptr));
	CHECK(wait(&child) > 0 && WEXITSTATUS(child) == CS_ERR_BAD_HANDLE);

	CHECK(replica_barrier(handle, 0, &handle) == CS_OK);
	while (accepted < 100
	    && replica_submit(handle, bytes, sizeof bytes - 1, 0, nullptr) == CS_OK)
		accepted++;
	CHECK(accepted == 34 && replica_barrier(handle, 0, nullptr) == CS_ERR_TRY_AGAIN);
	CHECK(replica_dispatch(handle, CS_DISPATCH_BLOCKING) == CS_OK && done_count == 2);
	CHECK(replica_finalize(handle) == CS_ERR_BAD_HANDLE);
	cancel_check();
	printf("1..%d\n", count);
	return failed;
}

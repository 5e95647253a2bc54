/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Runs the engine that the test is linked with behind a real server, in a process of its own.  The
 * host has connections, a clock, a timer and a log that discards its lines.  A mock adds the rest.
 */
#ifndef TEST_SUPPORT_MOCK_DAEMON_H
#define TEST_SUPPORT_MOCK_DAEMON_H
#include <qb/qbloop.h>
#include <sys/types.h>

#include <corosync/engine/engine.h>

extern const struct cs_engine cs_engine_descriptor;

struct cs_host {
	struct cs_host_head head;
	qb_loop_t *loop;
	void *instance;			/* of the engine */
};

struct mock_daemon {
	const char *service;
	struct cs_host_ops ops;		/* what the engine needs beyond the common part */
	size_t backlog_bytes_max;
	uint64_t grace_ns;
	void (*started)(struct cs_host *host);	/* runs once, before clients are served */
	/* These are handlers of the server, and may be NULL.  `turned` also follows the timer. */
	void (*turned)(void *host);
	void (*answering)(void *host);
};

/* Sets COROSYNC_INSTANCE, and returns the process when it serves clients. */
pid_t mock_daemon_start(const struct mock_daemon *daemon);
void mock_daemon_stop(pid_t pid);
#endif

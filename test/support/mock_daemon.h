/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Runs the engine that the test is linked with behind a real server, in a process of its own.  The
 * mock host gets a real clock and a timer there.
 */
#ifndef TEST_SUPPORT_MOCK_DAEMON_H
#define TEST_SUPPORT_MOCK_DAEMON_H
#include <qb/qbloop.h>
#include <sys/types.h>

#include "test/support/mock_host.h"

extern qb_loop_t *mock_daemon_loop;

struct mock_daemon {
	const char *service;
	size_t backlog_bytes_max;
	uint64_t grace_ns;
	void (*prepare)(struct cs_host *host);	/* runs before the engine starts */
	void (*started)(struct cs_host *host);	/* runs before clients are served; may be NULL */
	/* These are handlers of the server, and may be NULL.  `turned` also follows the timer. */
	void (*turned)(void *host);
	void (*answering)(void *host);
};

/* Sets COROSYNC_INSTANCE, and returns the process when it serves clients. */
pid_t mock_daemon_start(const struct mock_daemon *daemon);
void mock_daemon_stop(pid_t pid);
#endif

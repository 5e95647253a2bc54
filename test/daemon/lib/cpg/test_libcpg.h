/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Functions that the tests of libcpg share.  The tests use a real daemon with one node.
 */
#ifndef TEST_DAEMON_TEST_LIBCPG_H
#define TEST_DAEMON_TEST_LIBCPG_H
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include <corosync/cpg.h>

#include "test/support/libcheck.h"

/* What the callbacks of a handle have seen.  The context of the handle points to this struct. */
struct seen {
	unsigned int messages, changes, rings;
	size_t bytes, len_last;
	uint64_t sum;			/* of all bytes and their positions */
	size_t members, left, joined;	/* numbers of the last change */
	uint32_t reason;		/* reason of the first entry that left or joined */
	uint32_t node_id, pid;		/* sender of the last message */
	struct cpg_name group;
	bool finalize;			/* call cpg_finalize() in the next callback */
	unsigned int nested;		/* number of cpg_dispatch() calls in the next callback */
	size_t large;			/* size of a message to send in the next callback */
};

extern pid_t daemon_pid;
void daemon_start(void);
void daemon_stop(int signal_number);

struct cpg_name name_of(const char *text);
cpg_handle_t open_handle(struct seen *seen);
/* Opens a handle, joins the group, and dispatches its own configuration change. */
cpg_handle_t open_joined(struct seen *seen, const char *group);
/* Dispatches until `count` messages have arrived. */
void wait_messages(cpg_handle_t handle, const struct seen *seen, unsigned int count);
cs_error_t send_text(cpg_handle_t handle, const char *text);
uint64_t sum_of(const uint8_t *data, size_t len);

TCase *large_tests(void);
void threads_tests(TCase *tc);
TCase *waits_tests(void);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The quorum engine behind a real server in a process of its own.  The test plays the ring and the
 * quorum provider.
 */
#ifndef TEST_SUPPORT_QUORUM_DAEMON_H
#define TEST_SUPPORT_QUORUM_DAEMON_H
#include <stdint.h>

#define QUORUM_DAEMON_NODES	8u

/* One step; the engine has made it when quorum_daemon_step() returns. */
struct quorum_step {
	uint64_t ring_seq;		/* 0: the ring does not change */
	uint32_t members[QUORUM_DAEMON_NODES];	/* ends with 0 */
	bool aborted;			/* the ring breaks before the engines are active */
	bool has_provider;
	bool quorate;
	bool in_doubt;			/* the leases behind that quorum have expired */
	uint32_t total_votes;
};

void quorum_daemon_start(void);		/* sets COROSYNC_INSTANCE */
void quorum_daemon_step(const struct quorum_step *step);
void quorum_daemon_stop(void);
#endif

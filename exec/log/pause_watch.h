/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A thread that samples the counters of the kernel, and records and logs why the main thread has
 * paused.  It never touches a disk.
 */
#ifndef CORE_PAUSE_WATCH_H
#define CORE_PAUSE_WATCH_H
#include <stdint.h>

#include "exec/log/record_sites.h"

struct pause_report {
	uint64_t end_ns, length_ns;
	uint64_t tolerance_ns;		/* for so long a node may be silent; 0: log nothing */
	uint32_t recorded;		/* it is not just one more of a series */
	uint32_t signal_unsure;		/* a SIGCONT proves no stop signal */
};

/* The main thread calls these.  The first one returns 0 or -errno. */
int pause_watch_begin(void);
/* Its next turn is due then.  A pause is reported before this call. */
void pause_watch_due(uint64_t due_ns);
void pause_watch_report(const struct pause_report *report);
/* Finds the cause of a recent pause by its end.  False: that pause has no verdict yet. */
bool pause_watch_cause(uint64_t end_ns, enum pause_cause *ret_cause);

/* For a signal handler: records that the watchdog ends the daemon.  `at_once`: its signal has taken
 * effect without delay. */
void pause_watch_watchdog(uint64_t silent_ns, bool at_once);
/* Waits a moment until the reported pauses have their causes. */
void pause_watch_await(void);
#endif

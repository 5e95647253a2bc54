/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The counters of the kernel that show why the main thread did not run.  One helper thread reads
 * them.  A counter stays 0 if the kernel lacks it.
 */
#ifndef OS_COUNTERS_H
#define OS_COUNTERS_H
#include <stdint.h>

#define COUNTERS_CPUS	256u	/* further processors are added to these */
#define COUNTERS_LEVELS	8u	/* of cgroups, from that of the daemon upwards */

/* Nanoseconds, apart from the faults. */
enum counter {
	COUNTER_TIME,
	COUNTER_SUSPENDED,
	COUNTER_RAN, COUNTER_WAITED,	/* the main thread had a processor, or waited for one */
	COUNTER_FAULTS,			/* pages that came from a disk */
	COUNTER_MEMORY, COUNTER_IO,	/* some process waited for these */
	COUNTER_THROTTLED,		/* for each level */
	COUNTER_STOLEN = COUNTER_THROTTLED + COUNTERS_LEVELS,	/* for each processor */
	COUNTER_BUSY = COUNTER_STOLEN + COUNTERS_CPUS,
	COUNTER_COUNT = COUNTER_BUSY + COUNTERS_CPUS
};

struct counters {
	uint64_t value[COUNTER_COUNT];
	uint64_t cpu_group;		/* identifies the cgroup of COUNTER_THROTTLED */
};

/* The sampling thread reads these settings after a pause. */
struct circumstances {
	bool guest;			/* of a hypervisor */
	bool realtime;			/* the main thread, for which no quota counts */
	bool quotas_seen;		/* no hidden cgroup can have throttled the daemon */
	uint64_t realtime_gap_ns;	/* for so long its cgroup may hold back real-time threads */
};

/* Opens the files.  `root` stands before each path, and must stay. */
void counters_begin(const char *root);
void counters_read(struct counters *ret_counters);
struct circumstances counters_circumstances(void);
/* For how long the calling thread has waited for a processor. */
uint64_t counters_own_wait_ns(void);
/* Follows the daemon into other cgroups.  True: since the last call its freezer was used, or it was
 * moved to another one. */
bool counters_follow(void);
#endif

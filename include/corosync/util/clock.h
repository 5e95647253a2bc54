/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The clocks of the kernel in nanoseconds.  Leases need the clock of <corosync/ipc/steady.h>.
 */
#ifndef COROSYNC_UTIL_CLOCK_H
#define COROSYNC_UTIL_CLOCK_H
#include <time.h>

#include <corosync/util/units.h>

static inline uint64_t
clock_read_ns(clockid_t clock)
{
	struct timespec now;

	(void) clock_gettime(clock, &now);
	return (uint64_t) now.tv_sec * SEC_NS + (uint64_t) now.tv_nsec;
}

static inline uint64_t
clock_now_ns(void)
{
	return clock_read_ns(CLOCK_MONOTONIC);
}

static inline struct timespec
clock_timespec(uint64_t ns)
{
	return (struct timespec) { .tv_sec = (time_t) (ns / SEC_NS),
	    .tv_nsec = (long) (ns % SEC_NS) };
}

/* A signal ends the sleep early. */
static inline void
clock_sleep(uint64_t ns)
{
	const struct timespec span = clock_timespec(ns);

	(void) nanosleep(&span, nullptr);
}
#endif

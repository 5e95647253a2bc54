/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The clock for leases, in the daemon and in replicas.  No clock of the kernel suits them: a time
 * service changes the rates of CLOCK_MONOTONIC and CLOCK_BOOTTIME by up to a tenth, and
 * CLOCK_MONOTONIC_RAW stands still while the machine is suspended.
 *
 * The steady clock is the raw one with an offset, which grows by each suspension.  It begins at the
 * time of CLOCK_MONOTONIC and follows the small corrections of that clock, so usually they agree.
 */
#ifndef COROSYNC_IPC_STEADY_H
#define COROSYNC_IPC_STEADY_H
#include <stdint.h>
#include <stdlib.h>

#include <corosync/util/clock.h>

#define STEADY_FOLLOW_PART	4000	/* by which its rate may differ from the raw clock's */
#define STEADY_STEP_NS		1000000	/* a smaller difference between clocks may be noise */
#define STEADY_SAMPLE_NS	50000	/* a sample that takes longer was interrupted */
#define STEADY_SAMPLES_MAX	16

struct steady_sample {
	int64_t boot_ns, monotonic_ns, raw_ns, boot_after_ns;
};

struct steady {			/* begins as zeros */
	struct steady_sample sample;
	int64_t tick_ns;	/* CLOCK_REALTIME_COARSE at the sample */
	int64_t behind_ns;	/* corrections that it has yet to follow */
	int64_t last_ns;
	int64_t offset_ns __attribute__((aligned(8)));	/* atomic */
};

static inline struct steady_sample
steady_sample_take(void)
{
	struct steady_sample now;
	int count = 0;

	do {
		now.boot_ns = (int64_t) clock_read_ns(CLOCK_BOOTTIME);
		now.monotonic_ns = (int64_t) clock_read_ns(CLOCK_MONOTONIC);
		now.raw_ns = (int64_t) clock_read_ns(CLOCK_MONOTONIC_RAW);
		now.boot_after_ns = (int64_t) clock_read_ns(CLOCK_BOOTTIME);
	} while (now.boot_after_ns - now.boot_ns > STEADY_SAMPLE_NS
	    && ++count < STEADY_SAMPLES_MAX);
	return now;
}

/* Returns by how much the offset changes from the last sample to this one. */
static inline int64_t
steady_step_ns(struct steady *clock, struct steady_sample now)
{
	const struct steady_sample last = clock->sample;
	const int64_t boot_ns = now.boot_ns - last.boot_after_ns, raw_ns = now.raw_ns - last.raw_ns;
	const int64_t monotonic_ns = now.monotonic_ns - last.monotonic_ns;
	const int64_t most_ns = raw_ns / STEADY_FOLLOW_PART;
	const int64_t behind_ns = clock->behind_ns + monotonic_ns - raw_ns;
	const int64_t step_ns = behind_ns > most_ns ? most_ns : behind_ns < -most_ns ? -most_ns
	    : behind_ns;

	clock->sample = now;
	if (last.boot_ns == 0)
		return behind_ns;
	if (boot_ns > monotonic_ns + STEADY_STEP_NS && boot_ns > raw_ns + STEADY_STEP_NS)
		return boot_ns - monotonic_ns;
	clock->behind_ns = llabs(behind_ns - step_ns) < STEADY_STEP_NS ? behind_ns - step_ns : 0;
	return step_ns;
}

/* For any thread, after the first steady_now_ns().  It may lack the latest suspension. */
static inline uint64_t
steady_peek_ns(const struct steady *clock)
{
	return clock_read_ns(CLOCK_MONOTONIC_RAW)
	    + (uint64_t) __atomic_load_n(&clock->offset_ns, __ATOMIC_RELAXED);
}

/* For one thread at a time.  The coarse clock costs little, and has moved after a suspension. */
static inline uint64_t
steady_now_ns(struct steady *clock)
{
	const int64_t tick_ns = (int64_t) clock_read_ns(CLOCK_REALTIME_COARSE);
	int64_t now_ns;

	if (tick_ns != clock->tick_ns) {
		clock->tick_ns = tick_ns;
		(void) __atomic_add_fetch(&clock->offset_ns,
		    steady_step_ns(clock, steady_sample_take()), __ATOMIC_RELAXED);
	}
	now_ns = (int64_t) steady_peek_ns(clock);
	if (now_ns > clock->last_ns)
		clock->last_ns = now_ns;
	return (uint64_t) clock->last_ns;
}

/* The kernel has no timer on this clock, so timers are relative, and may be a tenth early or late.
 * The result is never zero, which would stop a timer. */
static inline struct timespec
steady_wait(uint64_t now_ns, uint64_t due_ns)
{
	return clock_timespec(due_ns > now_ns ? due_ns - now_ns : 1);
}
#endif

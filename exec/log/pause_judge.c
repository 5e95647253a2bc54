/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The main thread has spent the pause running, waiting for a processor, or asleep.  Each of these
 * has its own causes.
 */
#include <sys/param.h>

#include <corosync/util/units.h>
#include "exec/log/pause_judge.h"

#define OVERSLEPT_NS	(50 * MS_NS)

#define VERDICT(cause, ns)	((struct pause_verdict) { cause, ns })

/* The largest growth of `count` counters, without what is usual for the time around the pause. */
static uint64_t
excess(const struct pause_evidence *e, uint64_t pause_ns, unsigned int first, unsigned int count)
{
	const uint64_t window_ns = e->grown.value[COUNTER_TIME];
	const uint64_t around_ms = (window_ns - MIN(window_ns, pause_ns)) / MS_NS;
	const uint64_t usual_ms = e->usual.value[COUNTER_TIME] / MS_NS + 1;
	uint64_t most = 0;

	for (unsigned int i = first; i < first + count; i++) {
		const uint64_t expected = e->usual.value[i] * around_ms / usual_ms;

		most = MAX(most, e->grown.value[i] - MIN(e->grown.value[i], expected));
	}
	return most;
}

/* A thread that a limit holds back counts as waiting too. */
static struct pause_verdict
waiting_judge(const struct pause_evidence *e, uint64_t pause_ns, uint64_t waited_ns)
{
	const bool crowded = excess(e, UINT64_MAX, COUNTER_BUSY, COUNTERS_CPUS) >= pause_ns / 2;

	if (e->now.realtime && e->now.realtime_gap_ns > pause_ns / 2)
		return crowded ? VERDICT(PAUSE_UNKNOWN, 0) : VERDICT(PAUSE_CPU_LIMIT, waited_ns);
	if (crowded && (e->now.realtime || (e->now.quotas_seen
	    && excess(e, UINT64_MAX, COUNTER_THROTTLED, COUNTERS_LEVELS) < pause_ns / 4)))
		return VERDICT(PAUSE_PROCESSES, waited_ns);
	return VERDICT(PAUSE_UNKNOWN, 0);
}

/* A machine that its hypervisor halts counts no stolen time, but all its timers come late. */
static bool
was_halted(const struct pause_evidence *e, uint64_t pause_ns)
{
	return e->now.guest && (e->now.quotas_seen || e->now.realtime)
	    && e->signs.overslept_ns >= OVERSLEPT_NS
	    && e->signs.overslept_ns + OVERSLEPT_NS + PAUSE_SAMPLE_NS >= pause_ns;
}

static struct pause_verdict
sleeping_judge(const struct pause_evidence *e, uint64_t pause_ns)
{
	const uint64_t memory_ns = excess(e, pause_ns, COUNTER_MEMORY, 1);
	const uint64_t io_ns = excess(e, pause_ns, COUNTER_IO, 1);
	const bool faulted = e->grown.value[COUNTER_FAULTS] > 0;

	/* The kernel averages the pressure over the processors, so it may show only a part. */
	if (memory_ns >= pause_ns / 2 || (faulted && MAX(memory_ns, io_ns) >= pause_ns / 8))
		return VERDICT(PAUSE_PAGING, MAX(memory_ns, io_ns));
	if (!faulted && was_halted(e, pause_ns))
		return VERDICT(PAUSE_HYPERVISOR, e->signs.overslept_ns);
	return VERDICT(PAUSE_UNKNOWN, 0);
}

struct pause_verdict
pause_judge(const struct pause_evidence *e, uint64_t pause_ns)
{
	const uint64_t half_ns = pause_ns / 2, waited_ns = excess(e, pause_ns, COUNTER_WAITED, 1);
	const uint64_t stolen_ns = excess(e, pause_ns, COUNTER_STOLEN, COUNTERS_CPUS);
	const uint64_t throttled_ns = excess(e, pause_ns, COUNTER_THROTTLED, COUNTERS_LEVELS);
	const bool stopped = e->signs.stopped_ns >= half_ns, frozen = e->signs.frozen_ns >= half_ns;

	if (e->grown.value[COUNTER_SUSPENDED] >= half_ns)
		return VERDICT(PAUSE_SUSPENSION, e->grown.value[COUNTER_SUSPENDED]);
	/* A debugger holds the process too, and leaves neither sign. */
	if (waited_ns < half_ns && (stopped || frozen || e->signs.held_ns >= half_ns))
		return stopped == frozen ? VERDICT(PAUSE_UNKNOWN, 0)
		    : VERDICT(stopped ? PAUSE_STOP_SIGNAL : PAUSE_FREEZER, pause_ns - waited_ns);
	if (e->signs.held_ns >= half_ns)
		return VERDICT(PAUSE_UNKNOWN, 0);
	if (!e->now.realtime && throttled_ns >= half_ns)
		return VERDICT(PAUSE_CPU_LIMIT, throttled_ns);
	if (stolen_ns >= half_ns)
		return VERDICT(PAUSE_HYPERVISOR, stolen_ns);
	if (excess(e, pause_ns, COUNTER_RAN, 1) >= pause_ns / 3)
		return VERDICT(PAUSE_UNKNOWN, 0);
	return waited_ns >= half_ns ? waiting_judge(e, pause_ns, waited_ns)
	    : sleeping_judge(e, pause_ns);
}

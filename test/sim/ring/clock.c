/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The monotonic clock of a host.  It shows any time, and may run too fast or too slowly.
 * A time service does not change this clock, but it slews the one that timers use by up to a
 * twelfth.  A timer that comes early is set again, so only late ones matter.
 */
#include "test/sim/ring/sim.h"

uint64_t
host_clock(const struct sim *sim, const struct host *host)
{
	return sim->now_ns + host->clock_offset_ns
	    + (uint64_t) ((int64_t) sim->now_ns * host->clock_ppm / (int64_t) MILLION);
}

uint64_t
host_span_ns(const struct host *host, uint64_t clock_ns)
{
	if (host->timers_slow)
		clock_ns += clock_ns / 11;
	if (host->clock_ppm == 0)
		return clock_ns;
	return clock_ns + 2 - (uint64_t) ((int64_t) clock_ns * host->clock_ppm
	    / ((int64_t) MILLION + host->clock_ppm));
}

void
host_slew(const struct sim *sim, struct host *host, int64_t ppm, bool timers_slow)
{
	const uint64_t before_ns = host_clock(sim, host);

	host->clock_ppm = ppm;
	host->timers_slow = timers_slow;
	host->clock_offset_ns += before_ns - host_clock(sim, host);
}

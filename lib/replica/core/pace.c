/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Congestion control for state transfers.  Heartbeats and commands queue behind a transfer, so the
 * donor keeps only as many bytes in flight as the network carries with little extra delay.
 */
#include "lib/replica/core/parts.h"

#define WINDOW_BYTES_FIRST	(4 * PACE_BYTES_MIN)
#define SMALL_WINDOW_BYTES	(64 * PACE_BYTES_MIN)
#define PIECES_PER_WINDOW	4
#define DELAY_NS_MAX		(50 * MS_NS)
#define DELAYS_PER_LEASE	16
#define TRIPS_PER_LEASE		4	/* A heartbeat and its echo each wait for one. */

void
pace_begin(struct pace *pace)
{
	*pace = (struct pace) { .window = WINDOW_BYTES_FIRST, .base_ns = NEVER };
}

static uint64_t
delay_ns(uint64_t lease_ns)
{
	return least(lease_ns / DELAYS_PER_LEASE, DELAY_NS_MAX);
}

uint64_t
pace_delay_ns(const struct core *core)
{
	return delay_ns(core->lease.length_ns);
}

/* Each message costs CPU time on all nodes, so a small window has fewer pieces. */
size_t
pace_piece_bytes(const struct core *core, const struct pace *pace)
{
	const uint64_t count = pace->window < SMALL_WINDOW_BYTES ? 2 : PIECES_PER_WINDOW;

	assert(pace->window >= PACE_BYTES_MIN && pace->window % PACE_BYTES_MIN == 0);
	return (size_t) least(most(pace->window / count, PACE_BYTES_MIN),
	    core->settings.piece_bytes);
}

void
pace_sent(const struct core *core, struct pace *pace, uint64_t flight_bytes, uint64_t end,
    uint64_t now_ns)
{
	if (pace->flight_bytes != 0)
		return;
	pace->flight_bytes = flight_bytes;
	pace->end = end;
	pace->sent_ns = now_ns;
	pace->command_bytes = core->offer.command_bytes;
}

/* Rounding up lets concurrent transfers converge to equal shares. */
void
pace_adjust(struct pace *pace, uint64_t took_ns, uint64_t lease_ns, uint64_t command_bytes)
{
	const uint64_t trip_ns = most(took_ns, 1), trip_ns_max = lease_ns / TRIPS_PER_LEASE;
	uint64_t target_ns, window;

	pace->base_ns = least(pace->base_ns, trip_ns);
	target_ns = least(pace->base_ns + delay_ns(lease_ns), trip_ns_max);
	/* A large window must still drain within a lease when many other transfers begin. */
	window = least(pace->flight_bytes * target_ns / trip_ns, SMALL_WINDOW_BYTES);
	/* A fast path, or one with a long round trip, must still be filled. */
	target_ns = pace->base_ns + delay_ns(lease_ns) / 4;
	window = most(window, pace->flight_bytes * target_ns / trip_ns);
	/* One long round trip may be a pause of a process. */
	window = most(window, pace->flight_bytes / 2);
	/* A flood of commands fills the queues by itself, and must not starve the transfer. */
	if (trip_ns < trip_ns_max)
		window = most(window, command_bytes);
	pace->window = (least(window, 2 * pace->flight_bytes) / PACE_BYTES_MIN + 1)
	    * PACE_BYTES_MIN;
	pace->flight_bytes = 0;
}

void
pace_acknowledged(const struct core *core, struct pace *pace, uint64_t end, uint64_t now_ns)
{
	if (pace->flight_bytes == 0 || end < pace->end)
		return;
	pace_adjust(pace, now_ns - pace->sent_ns, core->lease.length_ns,
	    core->offer.command_bytes - pace->command_bytes);
}

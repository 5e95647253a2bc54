/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Derives from the faults of a bad day what they can cause, and which nodes could have quorum.
 */
#include "test/sim/degraded/bounds_run.h"

#define PROBES_NS	(100 * MS_NS)	/* between two of them */
#define CHANGE_TRIPS	20u	/* round trips of a change, and of the message behind it */

const struct sickness *
bad_day_sickness(const struct bad_day *day, uint32_t node)
{
	for (uint32_t i = 0; i < day->sick_count; i++)
		if (day->sick[i].node == node)
			return &day->sick[i];
	return nullptr;
}

uint64_t
sickness_answered_ppm(const struct sickness *sick)
{
	return (MILLION - sick->in.loss_ppm) * (MILLION - sick->out.loss_ppm) / MILLION;
}

static uint64_t
answered_in_all_ppm(const struct bad_day *day, const struct sickness *sick)
{
	const uint64_t passed_ppm = MILLION - day->loss_ppm;

	return sickness_answered_ppm(sick) * passed_ppm / MILLION * passed_ppm / MILLION;
}

uint64_t
sickness_trip_ns(const struct sickness *sick)
{
	return sick->in.delay_ns + sick->in.queue_ns + sick->in.shared_ns + sick->out.delay_ns
	    + sick->out.queue_ns + sick->out.shared_ns + 64 * sick->cost_ns;
}

/* The loss of the whole network alone makes no node lossy. */
bool
sickness_is_lossy(const struct bad_day *day, const struct sickness *sick)
{
	return sickness_answered_ppm(sick) < MILLION
	    && 2 * answered_in_all_ppm(day, sick) < MILLION;
}

/* A round trip between two sick nodes has the delays of both. */
static uint64_t
longest_trip_ns(const struct bad_day *day, const struct sickness *sick)
{
	uint64_t other_ns = 0;

	if (sickness_trip_ns(sick) == 0)
		return 0;
	for (const struct sickness *other = day->sick; other < day->sick + day->sick_count; other++)
		if (other != sick)
			other_ns = ns_later(other_ns, sickness_trip_ns(other));
	return sickness_trip_ns(sick) + other_ns;
}

/* Delays lengthen an outage, and so do the frames that have queued up in it, and the probes that
 * are lost once in a million times.  Outages that then touch each other are one. */
bool
sickness_may_be_silent(const struct bad_day *day, const struct sickness *sick)
{
	const uint64_t lost_ppm = MILLION - answered_in_all_ppm(day, sick);
	uint64_t more_ns = 2 * sickness_trip_ns(sick) + sick->cost_ns * sick->outage_ns / MS_NS;

	if (longest_trip_ns(day, sick) >= day->silence_ns)
		return true;
	if (sick->outages == 0 && lost_ppm == 0)
		return false;
	for (uint64_t ppm = lost_ppm; ppm > 0 && more_ns < day->silence_ns;
	    ppm = ppm * lost_ppm / MILLION)
		more_ns += PROBES_NS;
	if (sick->outages > 1 && more_ns + PROBES_NS >= sick->between_ns)
		more_ns += (sick->outages - 1) * (sick->outage_ns + sick->between_ns);
	return sick->outage_ns + more_ns >= day->silence_ns;
}

/* Under loss, each round trip has to be repeated. */
uint64_t
sickness_change_ns(const struct sickness *sick)
{
	return CHANGE_TRIPS * sickness_trip_ns(sick) * MILLION
	    / ns_later(sickness_answered_ppm(sick), MILLION / 3);
}

uint64_t
day_change_ns(const struct bad_day *day)
{
	uint64_t sum_ns = 0;

	for (uint32_t i = 0; i < day->sick_count; i++)
		sum_ns += sickness_change_ns(&day->sick[i]);
	return sum_ns;
}

uint64_t
day_deadline_ns(const struct bad_day *day)
{
	return day->silence_ns * 3 / 2 + SEC_NS;
}

uint32_t
day_votes(const struct bad_day *day, uint32_t node)
{
	return node == day->heavy ? 1 + day->extra_votes : 1;
}

/* The vote of a device that casts it only breaks a tie, so it is left out. */
uint32_t
day_expected_votes(const struct bad_day *day)
{
	return day->nodes + day->extra_votes + (day->quorum == BAD_LOST_DEVICE);
}

static uint32_t
votes_of(const struct bad_day *day, uint32_t nodes)
{
	return (uint32_t) __builtin_popcount(nodes) + (nodes >> day->heavy & 1) * day->extra_votes;
}

bool
day_is_exclusive(const struct bad_day *day)
{
	return day->quorum != BAD_TWO_NODE && !day->has_no_provider;
}

bool
day_has_majority(const struct bad_day *day, uint32_t nodes)
{
	return 2 * votes_of(day, nodes) > day_expected_votes(day);
}

bool
day_has_quorum(const struct bad_day *day, uint32_t nodes)
{
	if (2 * votes_of(day, nodes) != day_expected_votes(day))
		return day_has_majority(day, nodes);
	if (day->quorum == BAD_TIE_BREAKER)
		return (nodes >> day->breaker & 1) != 0;
	return day->quorum == BAD_TWO_NODE || day->quorum == BAD_DEVICE;
}

/* The vote of a device needs the leases of the whole ring. */
bool
day_leases_suffice(const struct bad_day *day, uint32_t givers)
{
	return (day->quorum == BAD_DEVICE ? day_has_majority : day_has_quorum)(day, givers);
}

/* Returns when that outage begins.  The first one has the number 0. */
uint64_t
run_outage_ns(const struct run *run, const struct sickness *sick, uint64_t number)
{
	return run->begun_ns + sick->at_ns + sick->outage_at_ns
	    + number * (sick->outage_ns + sick->between_ns);
}

uint32_t
run_running(const struct run *run)
{
	uint32_t nodes = 0;

	for (uint32_t i = 0; i < run->day->nodes; i++)
		if (run->sim->host[i].totem != nullptr)
			nodes |= 1u << i;
	return nodes;
}

uint32_t
run_healthy(const struct run *run)
{
	uint32_t nodes = run_running(run);

	for (uint32_t i = 0; i < run->day->sick_count; i++)
		if (run->patient[i].has_begun)
			nodes &= ~(1u << run->day->sick[i].node);
	return nodes;
}

/* A device votes for only one half: here the one with the first healthy node. */
bool
run_is_quorum(const struct run *run, uint32_t nodes)
{
	const uint32_t healthy = run_healthy(run), first = healthy & (0 - healthy);
	const bool lacks_device = run->day->quorum == BAD_DEVICE && (nodes & first) == 0;

	return (lacks_device ? day_has_majority : day_has_quorum)(run->day, nodes);
}

uint32_t
run_ring_nodes(const struct run *run, const struct ring *ring, bool only_alive)
{
	uint32_t nodes = 0;

	for (size_t i = 0; i < ring->member_count; i++) {
		const struct proc *proc = &run->sim->history.proc[ring->member[i]];

		if (proc->alive || !only_alive)
			nodes |= 1u << proc->host;
	}
	return nodes;
}

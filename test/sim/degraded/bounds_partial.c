/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Injects the partial faults of a bad day, which are filters for frames and slow disks, and records
 * what they have done.  The checkers derive each exemption from that record.
 */
#include <inttypes.h>

#include "test/sim/degraded/bounds_run.h"

#define TYPE_AT		5u
#define FLAGS_AT	6u

/* The simulator's own filter does not learn whether a frame is a multicast, and its record of a
 * quarantine does not name the node.  So the linker passes both calls through this file. */
void __real_lanes_send(struct sim *sim, struct host *from, struct host *to, struct frame *frame,
    uint8_t links, bool by_group);
void __wrap_lanes_send(struct sim *sim, struct host *from, struct host *to, struct frame *frame,
    uint8_t links, bool by_group);
void __real_quarantine_notice(struct sim *sim, struct host *host,
    const struct totem_output *output);
void __wrap_quarantine_notice(struct sim *sim, struct host *host,
    const struct totem_output *output);

/* --- the nodes --- */

struct episode *
partial_episode(struct run *run, uint32_t node)
{
	for (uint32_t i = 0; i < run->day->sick_count; i++) {
		const struct sickness *sick = &run->day->sick[i];
		const bool is_hit = sick->node == node || sick->filter.scope == SCOPE_NETWORK;

		if (is_hit && run->partial.episode[i].since_ns != 0)
			return &run->partial.episode[i];
	}
	return nullptr;
}

uint32_t
partial_ring(const struct run *run, uint32_t node)
{
	const struct history *h = &run->sim->history;
	const struct period *period = history_period(h, run->sim->host[node].proc);

	return period != nullptr ? run_ring_nodes(run, &h->ring[period->ring], true) : 0;
}

bool
partial_is_one_ring(const struct run *run)
{
	const uint32_t running = run_running(run);

	for (uint32_t rest = running; rest != 0; rest &= rest - 1)
		if (partial_ring(run, (uint32_t) __builtin_ctz(rest)) != running)
			return false;
	return true;
}

void
partial_on_change(struct run *run, uint32_t node, enum change change)
{
	struct partial *partial = &run->partial;

	partial->change_ns = run->sim->now_ns;
	if (change == CHANGE_RELOAD)
		return;
	partial->node[node] = (struct witness) { .dispensable_ns = run->sim->now_ns };
	for (uint32_t i = 0; i < run->day->nodes; i++)
		partial->node[i].givers &= ~(1u << node);
	if (change == CHANGE_START)
		partial->started |= 1u << node;
	else if (change == CHANGE_POWER)
		partial->vanished_ns = run->sim->now_ns;
	else
		partial->stop_ns = run->sim->now_ns;
}

/* --- the filters --- */

static bool
filter_matches(const struct filter *filter, uint8_t type, uint32_t len)
{
	if (filter->kinds != 0 && (filter->kinds & KIND(type)) == 0)
		return false;
	return len >= filter->bytes_min && (filter->bytes_max == 0 || len <= filter->bytes_max);
}

static bool
filter_drops(const struct sickness *sick, uint32_t from, uint32_t to, const struct frame *frame,
    bool is_multicast)
{
	const struct filter *filter = &sick->filter;
	const uint32_t ways = (to == sick->node ? OUTAGE_IN : 0u)
	    | (from == sick->node ? OUTAGE_OUT : 0u);

	if (sick->outage == OUTAGE_DISK || from == to)
		return false;
	if (filter->scope != SCOPE_MEMBER && !is_multicast)
		return false;
	if (filter->scope != SCOPE_NETWORK && (sick->outage & ways) == 0)
		return false;
	return filter_matches(filter, frame->data[TYPE_AT], frame->len);
}

/* Whether the node's paths lose even the frames of the size that each network must carry. */
static bool
loses_smallest_frames(const struct sickness *sick)
{
	return sick->outage != OUTAGE_DISK && sick->filter.scope == SCOPE_MEMBER
	    && filter_matches(&sick->filter, WIRE_DATA, TOTEM_FRAME_BYTES_NARROW);
}

static void
drop_note(struct run *run, uint32_t index, const struct frame *frame)
{
	const struct sickness *sick = &run->day->sick[index];
	struct episode *episode = &run->partial.episode[index];
	const uint8_t type = frame->data[TYPE_AT];
	const bool is_probe = type == WIRE_PROBE || type == WIRE_PROBE_ACK;
	const bool is_only_listener = __builtin_popcount(run_running(run)) <= 2;

	if (is_probe && (frame->data[FLAGS_AT] & WIRE_FLAG_PATH) != 0)
		return;
	if ((episode->lost_kinds & KIND(type)) == 0)
		record_note(run->sim, "the filter of %u drops its first %s, of %" PRIu32 " bytes",
		    sick->node + 1, bad_kind_names[type], frame->len);
	episode->lost_kinds |= KIND(type);
	if ((KIND(type) & KINDS_SPARE) == 0)
		episode->felt_ns = run->sim->now_ns;
	if (type == WIRE_LEAVE && (sick->filter.scope == SCOPE_NETWORK || is_only_listener))
		run->partial.vanished_ns = run->partial.stop_ns;
}

void
__wrap_lanes_send(struct sim *sim, struct host *from, struct host *to, struct frame *frame,
    uint8_t links, bool by_group)
{
	struct run *run = sim->app_state;
	bool is_dropped = false;

	for (uint32_t i = 0; run != nullptr && i < run->day->sick_count; i++) {
		if (!run->partial.episode[i].is_active || to->totem == nullptr)
			continue;
		if (!filter_drops(&run->day->sick[i], from->index, to->index, frame, by_group))
			continue;
		drop_note(run, i, frame);
		is_dropped = true;
	}
	if (!is_dropped)
		__real_lanes_send(sim, from, to, frame, links, by_group);
}

/* --- quarantines --- */

static bool
notice_is_quarantine(const struct totem_output *output)
{
	const enum totem_notice notice = output->notice;

	return output->value != 0
	    && (notice == TOTEM_NOTICE_FAILED_TO_RECEIVE || notice == TOTEM_NOTICE_NOT_RECEIVED
	    || notice == TOTEM_NOTICE_UNANSWERED
	    || notice == TOTEM_NOTICE_LOSSY || notice == TOTEM_NOTICE_HELD_UP
	    || notice == TOTEM_NOTICE_NOT_SENT);
}

/* An affected node that keeps a healthy one out has in effect quarantined itself.  In a pair, each
 * quarantine separates the same two nodes. */
static uint32_t
quarantined_node(struct run *run, uint32_t keeper, uint32_t other)
{
	if (partial_episode(run, other) != nullptr)
		return other;
	if (partial_episode(run, keeper) != nullptr)
		return keeper;
	return run->day->nodes == 2 ? run->day->sick->node : other;
}

static void
quarantine_note(struct run *run, uint32_t keeper, uint32_t other, uint64_t span_ns)
{
	struct partial *partial = &run->partial;
	const uint64_t now_ns = run->sim->now_ns;
	const uint32_t node = quarantined_node(run, keeper, other);

	REACHED("partial: a node is quarantined");
	record_note(run->sim, "%u keeps %u out for %" PRIu64 " ms", keeper + 1, other + 1,
	    span_ns / MS_NS);
	if (run->sim->host[node].totem == nullptr)
		return;
	partial_quarantine_check(run, keeper, node, span_ns);
	for (uint32_t i = 0; i < run->day->sick_count; i++) {
		const struct sickness *sick = &run->day->sick[i];

		if (sick->node == other && span_ns > SEC_NS)
			partial->episode[i].must_stay_out = loses_smallest_frames(sick);
	}
	partial->node[node].quarantine_end_ns = ns_later(partial->node[node].quarantine_end_ns,
	    now_ns + span_ns);
	if (now_ns <= partial->active_ns + day_deadline_ns(run->day))
		partial->quarantine_end_ns = ns_later(partial->quarantine_end_ns, now_ns + span_ns);
}

void
__wrap_quarantine_notice(struct sim *sim, struct host *host, const struct totem_output *output)
{
	struct run *run = sim->app_state;

	__real_quarantine_notice(sim, host, output);
	if (run == nullptr || !run->day->is_partial)
		return;
	run->partial.has_probation |= output->notice == TOTEM_NOTICE_PROBATION;
	if (notice_is_quarantine(output))
		quarantine_note(run, host->index, output->node - 1, output->value);
}

/* --- the course of a fault --- */

/* Returns for how long the present outage of that node goes on, or 0. */
static uint64_t
outage_rest_ns(const struct run *run, const struct sickness *sick)
{
	const uint64_t now_ns = run->sim->now_ns;

	for (uint64_t i = 0; i < sick->outages; i++) {
		const uint64_t from_ns = run_outage_ns(run, sick, i);
		const uint64_t end_ns = ns_sooner(run->begun_ns + run->day->span_ns,
		    from_ns + (i == 0 ? sick->outage_ns : sick->second_ns));

		if (now_ns >= from_ns && now_ns + TICK_NS <= end_ns)
			return end_ns - now_ns;
	}
	return 0;
}

/* Returns whether a ring number is waiting for the disk. */
static bool
disk_step(struct run *run, const struct sickness *sick, uint64_t rest_ns)
{
	struct host *host = &run->sim->host[sick->node];
	const bool is_late = rest_ns != 0 && host->storage.written_ns > run->sim->now_ns;

	host->storage.latency_ns = sick->write_ns != 0 ? ns_sooner(sick->write_ns, rest_ns)
	    : rest_ns;
	if (is_late && totem_state(host->totem) != TOTEM_OPERATIONAL)
		REACHED("partial: a ring ends while a member waits for its disk");
	return is_late;
}

/* The node and the other members have got messages back since its fault has ended. */
static bool
ring_has_run(const struct run *run, uint32_t node, uint64_t since_ns)
{
	const uint32_t ring = partial_ring(run, node);

	if (run->sim->host[node].totem == nullptr || (run_healthy(run) & ~ring) != 0)
		return false;
	for (uint32_t rest = ring; rest != 0; rest &= rest - 1) {
		const uint32_t i = (uint32_t) __builtin_ctz(rest);

		if (run->client[i].served_ns < since_ns || partial_ring(run, i) != ring)
			return false;
	}
	return ring != 0;
}

static void
episode_step(struct run *run, uint32_t index)
{
	const struct sickness *sick = &run->day->sick[index];
	struct episode *episode = &run->partial.episode[index];
	const uint64_t now_ns = run->sim->now_ns, rest_ns = outage_rest_ns(run, sick);
	const bool is_disk = sick->outage == OUTAGE_DISK;
	const bool is_active = is_disk ? disk_step(run, sick, rest_ns) : rest_ns != 0;

	if (is_active != episode->is_active)
		record_note(run->sim, "the fault of %u %s", sick->node + 1,
		    is_active ? "begins" : "ends");
	episode->is_active = is_active;
	episode->must_stay_out &= is_active && run->sim->host[sick->node].totem != nullptr;
	if (!is_active) {
		if (episode->since_ns != 0
		    && ring_has_run(run, sick->node, episode->active_ns + RESUME_NS))
			*episode = (struct episode) { .since_ns = 0 };
		return;
	}
	if (episode->since_ns == 0) {
		/* A write has begun between two ticks. */
		episode->since_ns = is_disk ? now_ns - TICK_NS : now_ns;
		episode->earlier_ns = run->partial.node[sick->node].quarantine_end_ns;
	}
	run->patient[index].has_begun = true;
	run->partial.active_ns = episode->active_ns = now_ns;
	episode->has_lasted |= now_ns >= episode->since_ns + run->day->silence_ns;
	if (is_disk && totem_state(run->sim->host[sick->node].totem) != TOTEM_OPERATIONAL)
		episode->felt_ns = now_ns;
}

/* In a pair, each node takes the other for the faulty one. */
static void
votes_step(struct run *run)
{
	const struct bad_day *day = run->day;
	const uint32_t running = run_running(run);
	uint32_t sound = running, unaffected = running;

	for (uint32_t i = 0; i < day->nodes; i++) {
		const struct episode *episode = partial_episode(run, i);
		const bool wins_pair = day->nodes == 2 && day_has_quorum(day, 1u << i);

		if (wins_pair || day_has_quorum(day, running & ~(1u << i)))
			run->partial.node[i].dispensable_ns = run->sim->now_ns;
		if (episode != nullptr)
			unaffected &= ~(1u << i);
		if (episode != nullptr && episode->is_active)
			sound &= ~(1u << i);
	}
	if (!day_has_quorum(day, sound))
		run->partial.inquorate_ns = run->sim->now_ns;
	if (day_has_quorum(day, unaffected))
		run->partial.dispensable_ns = run->sim->now_ns;
}

void
partial_step(struct run *run)
{
	for (uint32_t i = 0; i < run->day->sick_count; i++)
		episode_step(run, i);
	votes_step(run);
}

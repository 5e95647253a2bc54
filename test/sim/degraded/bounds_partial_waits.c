/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Checks the time limits beside partial faults: for the waits of healthy nodes, for the return of a
 * node that is needed, and for the ring of all nodes after the faults.
 */
#include <inttypes.h>

#include "test/sim/degraded/bounds_run.h"

#define MERGE_NS	(4 * RESUME_NS)

/* --- the waits of healthy nodes --- */

/* A member that is unheard or has no ring number lets no node join, but its ring keeps running. */
static bool
is_barred(const struct run *run, uint32_t node)
{
	if ((run->partial.started >> node & 1) == 0)
		return false;
	for (uint32_t i = 0; i < run->day->sick_count; i++) {
		const struct sickness *sick = &run->day->sick[i];
		const struct episode *episode = &run->partial.episode[i];
		const bool lacks_status = (episode->lost_kinds
		    & (KIND(WIRE_JOIN) | KIND(WIRE_BEACON))) != 0;

		if (!episode->is_active || (!lacks_status && sick->outage != OUTAGE_DISK))
			continue;
		if ((partial_ring(run, node) >> sick->node & 1) == 0
		    && __builtin_popcount(partial_ring(run, sick->node)) > 1)
			return true;
	}
	return false;
}

/* D3.  Returns when the last member first became degraded in this wait.  A fault that keeps nothing
 * from the ring degrades no member, and a host that dies is degraded too. */
static uint64_t
degraded_ns(struct run *run, uint32_t node)
{
	const uint64_t sent_ns = run->client[node].sent_ns;
	uint64_t last_ns = ns_later(sent_ns, run->partial.vanished_ns);

	for (uint32_t i = 0; i < run->day->sick_count; i++) {
		uint64_t *felt_ns = &run->partial.node[node].felt_ns[i];

		if (*felt_ns < sent_ns)
			*felt_ns = run->partial.episode[i].felt_ns;
		last_ns = ns_later(last_ns, *felt_ns);
	}
	return last_ns;
}

/* Returns what bound 6 and the promises from before a reboot add to the deadline. */
static uint64_t
on_top_ns(const struct run *run, uint64_t sent_ns)
{
	const bool has_rebooted = run->day->change == CHANGE_POWER && run->returned_ns != 0
	    && run->returned_ns + run->day->silence_ns >= sent_ns;
	const bool has_stopped = run->partial.stop_ns != 0
	    && run->partial.stop_ns + SEC_NS >= sent_ns;

	return (has_rebooted ? run->day->silence_ns : 0) + (has_stopped ? SEC_NS : 0);
}

/* In a pair, a faulty node that is quorate alone may have quarantined the healthy one. */
static bool
waits_for_quarantine(const struct run *run, uint32_t node)
{
	const bool is_outside = !day_has_quorum(run->day, partial_ring(run, node));

	return run->day->nodes == 2 && is_outside
	    && run->sim->now_ns <= run->partial.quarantine_end_ns + MERGE_NS;
}

static void
wait_check(struct run *run, uint32_t node)
{
	struct witness *witness = &run->partial.node[node];
	const uint64_t sent_ns = run->client[node].sent_ns, now_ns = run->sim->now_ns;
	const uint64_t limit_ns = day_deadline_ns(run->day), since_ns = degraded_ns(run, node);
	const uint64_t quorate_ns = ns_later(since_ns, run->partial.inquorate_ns);
	uint64_t due_ns;

	if (is_barred(run, node))
		witness->barred_ns = now_ns;
	if (now_ns > quorate_ns + SEC_NS)
		CHECKED("partial: a wait ends at the deadline");
	if (now_ns <= since_ns + limit_ns)
		return;
	if (now_ns <= quorate_ns + limit_ns && EXCUSED("nodes that could not have quorum wait"))
		return;
	due_ns = ns_later(quorate_ns, witness->barred_ns) + limit_ns;
	if (now_ns <= due_ns && EXCUSED("partial: a member keeps a starting node from joining"))
		return;
	due_ns += on_top_ns(run, sent_ns);
	if (now_ns <= due_ns && EXCUSED("a stop, or promises from before a reboot, come on top"))
		return;
	if (waits_for_quarantine(run, node)
	    && EXCUSED("partial: a quarantine or probation outlasts the fault"))
		return;
	if (now_ns > due_ns + waits_unusual_note(run))
		violation_tick(run, violation_note(run, VIOLATION_WAIT, 3, 1u << node,
		    "node %u has waited since %" PRIu64 " ms", node + 1, sent_ns / MS_NS));
}

/* After a fault of the whole network, no node is more to blame than another. */
static bool
is_healthy(struct run *run, uint32_t node)
{
	const struct episode *episode = partial_episode(run, node);

	return episode == nullptr
	    || (run->day->sick->filter.scope == SCOPE_NETWORK && !episode->is_active);
}

/* --- the return of excluded nodes --- */

/* Returns by when a merge that became possible at that time must be done. */
static uint64_t
merge_due_ns(const struct run *run, uint64_t at_ns)
{
	const struct partial *partial = &run->partial;
	const uint64_t due_ns = ns_later(at_ns, partial->change_ns) + MERGE_NS;

	if (partial->vanished_ns == 0)
		return due_ns;
	return ns_later(due_ns, partial->vanished_ns + day_deadline_ns(run->day));
}

/* A ring can begin its recovery although data frames are lost. */
static bool
fault_prevents_merge(const struct run *run)
{
	for (uint32_t i = 0; i < run->day->sick_count; i++) {
		const struct episode *episode = &run->partial.episode[i];

		if (episode->is_active && (run->day->sick[i].outage == OUTAGE_DISK
		    || (episode->lost_kinds & ~KINDS_DATA) != 0))
			return true;
	}
	return false;
}

static void
readmission_check(struct run *run, uint32_t index)
{
	const uint32_t node = run->day->sick[index].node, running = run_running(run);
	const struct totem *totem = run->sim->host[node].totem;
	struct episode *episode = &run->partial.episode[index];
	const uint64_t now_ns = run->sim->now_ns;

	if (episode->since_ns == 0 || totem == nullptr)
		return;
	if (!episode->was_excluded || !day_has_quorum(run->day, running)
	    || run->partial.node[node].dispensable_ns == now_ns || fault_prevents_merge(run)
	    || day_has_quorum(run->day, partial_ring(run, node))
	    || totem_state(totem) == TOTEM_RECOVERY) {
		episode->admitted_ns = now_ns;
		return;
	}
	if (now_ns < run->partial.node[node].quarantine_end_ns)
		CHECKED("partial: a quarantined node returns when it is needed");
	if (now_ns > merge_due_ns(run, episode->admitted_ns))
		violation_tick(run, violation_note(run, VIOLATION_READMISSION, 0, 1u << node,
		    "the others need node %u since %" PRIu64 " ms", node + 1,
		    episode->admitted_ns / MS_NS));
}

static uint64_t
recovery_due_ns(const struct run *run)
{
	const struct partial *partial = &run->partial;
	const uint64_t free_ns = partial->active_ns + (partial->has_probation ? PROBATION_NS : 0);

	return merge_due_ns(run, ns_later(free_ns, partial->quarantine_end_ns));
}

static void
recovery_check(struct run *run)
{
	const uint64_t now_ns = run->sim->now_ns;

	if (now_ns <= merge_due_ns(run, run->partial.active_ns))
		return;
	CHECKED("partial: all nodes form one ring after the faults");
	if (partial_is_one_ring(run))
		return;
	if (now_ns <= recovery_due_ns(run))
		(void) EXCUSED("partial: a quarantine or probation outlasts the fault");
	else
		violation_tick(run, violation_note(run, VIOLATION_RECOVERY, 0, 0,
		    "the nodes are not in one ring"));
}

void
partial_waits_check(struct run *run)
{
	for (uint32_t i = 0; i < run->day->nodes; i++)
		if (run->client[i].sent_ns != 0 && is_healthy(run, i))
			wait_check(run, i);
	for (uint32_t i = 0; i < run->day->sick_count; i++)
		readmission_check(run, i);
	recovery_check(run);
}

bool
partial_goes_on(const struct run *run)
{
	const uint64_t now_ns = run->sim->now_ns;

	if (now_ns > recovery_due_ns(run) + 2 * day_deadline_ns(run->day))
		return false;
	if (!partial_is_one_ring(run))
		return true;
	for (uint32_t i = 0; i < run->day->nodes; i++)
		if (run->client[i].sent_ns != 0 && now_ns > run->client[i].sent_ns + SEC_NS)
			return day_has_quorum(run->day, run_running(run));
	return false;
}

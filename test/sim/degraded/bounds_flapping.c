/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Checks bound 9 for a node that only has outages: the others pay for at most two of its failures,
 * and it is kept out only as long as the bound says.
 */
#include "test/sim/degraded/bounds_run.h"

#define UP_MAX_NS	(4 * SEC_NS)	/* is shorter than any probation */
#define DOWN_MIN_NS	(1500 * MS_NS)	/* counts as a gap in a ring of any size here */

/* Other faults may make the node needed, or stall the ring by themselves. */
static bool
is_only_fault(const struct run *run, const struct sickness *flapping)
{
	const struct bad_day *day = run->day;

	for (const struct sickness *sick = day->sick; sick < day->sick + day->sick_count; sick++) {
		const uint64_t delay_ns = sick->in.delay_ns + sick->out.delay_ns;
		const bool is_only_delay = sickness_answered_ppm(sick) == MILLION
		    && sickness_trip_ns(sick) == delay_ns;

		if (!is_only_delay || delay_ns > (sick == flapping ? 0 : QUICK_NS))
			return false;
		if (sick != flapping && sick->outages > 0)
			return false;
	}
	return day->loss_ppm == 0 && (day->change == CHANGE_NONE || day->change == CHANGE_RELOAD);
}

static bool
may_be_kept_out(const struct run *run, uint32_t node)
{
	return day_is_exclusive(run->day)
	    && day_has_quorum(run->day, run_running(run) & ~(1u << node));
}

static bool
is_member(const struct host *host, uint32_t node)
{
	size_t count;
	const struct totem_member *member = totem_members(host->totem, &count);

	for (size_t i = 0; i < count; i++)
		if (member[i].node_id == node + 1)
			return true;
	return false;
}

/* A failure is a wait of over half the failure timeout, after which the node is outside. */
static void
failures_count(struct run *run, struct patient *patient, const struct host *healthy)
{
	const uint64_t sent_ns = run->client[healthy->index].sent_ns;
	const uint64_t since_ns = ns_later(sent_ns, run->changed_ns);
	const bool is_outside = !is_member(healthy, patient->sickness->node);
	const bool waits_long = sent_ns != 0 && run->sim->now_ns
	    > since_ns + run->day->silence_ns / 2 + day_change_ns(run->day) / 4;

	if (is_outside && waits_long && sent_ns != patient->failure_ns) {
		patient->failure_ns = sent_ns;
		patient->failures++;
	}
}

static void
cost_check(struct run *run, const struct patient *patient)
{
	const struct sickness *sick = patient->sickness;
	const bool flaps = sick->outage_ns >= DOWN_MIN_NS && sick->between_ns <= UP_MAX_NS;

	if (!flaps || patient->failures < 2 || !may_be_kept_out(run, sick->node))
		return;
	if (patient->outages > patient->failures)
		CHECKED("bound 9: a flapping node is paid for twice at most");
	if (patient->failures > 2)
		violation_note(run, VIOLATION_FLAPPING, 9, 1u << sick->node,
		    "the ring has waited for it three times");
}

/* A repeated quarantine lasts its full time. */
static void
return_check(struct run *run, const struct patient *patient, const struct host *healthy)
{
	const struct sickness *sick = patient->sickness;
	/* In a pair, each node takes the other for the flapping one. */
	const bool is_mistaken = run->day->nodes == 2 && may_be_kept_out(run, healthy->index);
	const bool has_probation = patient->outages > 1
	    && (is_mistaken || may_be_kept_out(run, sick->node));
	const uint64_t back_ns = run_outage_ns(run, sick, patient->outages - 1) + sick->outage_ns;
	const uint64_t due_ns = ns_later(back_ns, run->fault_ns) + 4 * RESUME_NS
	    + day_change_ns(run->day) + (has_probation ? PROBATION_NS : 0);

	if (patient->is_out || run->sim->now_ns < due_ns)
		return;
	if (run->sim->now_ns < healthy->backoff_until_ns + 4 * RESUME_NS + day_change_ns(run->day)
	    && EXCUSED("an excluded node returns after its back-off"))
		return;
	CHECKED("bound 9: a node that answers again returns");
	if (!is_member(healthy, sick->node))
		violation_tick(run, violation_note(run, VIOLATION_RECOVERY, 9, 1u << sick->node,
		    "it is still outside"));
}

void
flapping_check(struct run *run)
{
	uint32_t first = 0;

	while (bad_day_sickness(run->day, first) != nullptr)
		first++;
	for (struct patient *p = run->patient; p < run->patient + run->day->sick_count; p++) {
		if (p->outages == 0 || !is_only_fault(run, p->sickness))
			continue;
		failures_count(run, p, &run->sim->host[first]);
		cost_check(run, p);
		return_check(run, p, &run->sim->host[first]);
	}
}

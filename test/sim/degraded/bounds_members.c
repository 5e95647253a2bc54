/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Checks on a bad day that a node loses its membership or a lease only where a bound allows it, and
 * that no promise is cut short.
 */
#include "test/sim/degraded/bounds_run.h"

#define PROVEN_NS	(3 * SEC_NS)	/* after which a loss has shown what it costs */
#define CHANGES_PPM	200000u		/* with fewer round trips, a change may miss the deadline */

#define EACH_PATIENT(run, p) \
	(p) = (run)->patient; (p) < (run)->patient + (run)->day->sick_count; (p)++

/* Returns NULL if that node is not sick yet. */
static struct patient *
patient_of(struct run *run, uint32_t node)
{
	const struct sickness *sick = bad_day_sickness(run->day, node);

	if (sick == nullptr || !run->patient[sick - run->day->sick].has_begun)
		return nullptr;
	return &run->patient[sick - run->day->sick];
}

/* In a pair, each node takes the other for the sick one. */
static bool
is_dispensable(const struct run *run, const struct patient *patient)
{
	const uint32_t own = 1u << patient->sickness->node;

	if (run->day->nodes == 2 && day_has_quorum(run->day, own))
		return true;
	return day_has_quorum(run->day, run_running(run) & ~own);
}

static bool
has_lost_packets(const struct run *run)
{
	const struct patient *patient;

	for (EACH_PATIENT(run, patient))
		if (patient->outages > 0 || patient->dropped_ns != 0
		    || (patient->has_begun && sickness_answered_ppm(patient->sickness) < MILLION))
			return true;
	return run->day->loss_ppm != 0;
}

/* Beside slow members a stall may be one rotation older than the last message that has come back.
 * A rotation of about S / 2 does not end it, and where packets are lost only a quick one does.
 * In a pair each one does. */
static uint64_t
stall_begun_ns(const struct run *run)
{
	const bool has_majority = run->day->nodes > 2;
	uint64_t rotation_ns = 0, slow_ns = NEVER;
	const struct patient *patient;

	for (EACH_PATIENT(run, patient)) {
		if (!patient->has_begun || sickness_trip_ns(patient->sickness) == 0)
			continue;
		rotation_ns += sickness_trip_ns(patient->sickness);
		slow_ns = ns_sooner(slow_ns, run->begun_ns + patient->sickness->at_ns);
	}
	if (slow_ns == NEVER || run->stall_ns <= slow_ns - RESUME_NS)
		return run->stall_ns;
	slow_ns -= RESUME_NS;
	if (has_majority && rotation_ns + QUICK_NS > run->day->silence_ns / 2)
		return slow_ns;
	if (has_majority && rotation_ns > QUICK_NS && has_lost_packets(run))
		return slow_ns;
	if (run->stall_ns == NEVER)
		return NEVER;
	return run->stall_ns - ns_sooner(rotation_ns + RESUME_NS, run->stall_ns - slow_ns);
}

static bool
stall_has_lasted(const struct run *run, uint64_t span_ns)
{
	return run->sim->now_ns >= span_ns && stall_begun_ns(run) <= run->sim->now_ns - span_ns;
}

/* A ring must run between two outages, unless the gap is short or another fault is in the way. */
static bool
gap_may_stall(const struct run *run, const struct sickness *sick)
{
	if (run->day->sick_count > 1 || run->changed_ns != 0)
		return true;
	if (run->day->loss_ppm != 0 || sickness_answered_ppm(sick) < MILLION)
		return true;
	return sick->between_ns < RESUME_NS + sickness_change_ns(sick);
}

/* The first rotation after an outage serves the programs.  Beside a lossy member it may be the only
 * one for a while, and the ring has not run then. */
static uint64_t
lone_rotation_ns(const struct run *run)
{
	const struct patient *patient;

	for (EACH_PATIENT(run, patient))
		if (patient->has_begun && sickness_is_lossy(run->day, patient->sickness))
			return RESUME_NS;
	return 0;
}

/* Outages add up from the first one after which the ring has not run.  A bypass may hide them
 * from the programs. */
static bool
relapses(const struct run *run, struct patient *patient)
{
	const struct sickness *sick = patient->sickness;
	uint64_t before_ns;

	if (patient->outages < 2 || !gap_may_stall(run, sick))
		return false;
	before_ns = run_outage_ns(run, sick, patient->outages - 2);
	if (stall_begun_ns(run) <= before_ns + sick->outage_ns + lone_rotation_ns(run)) {
		if (patient->series_outages + 1 < patient->outages)
			patient->series_ns = before_ns;
		patient->series_outages = patient->outages;
	} else if (!patient->is_out || patient->series_outages < patient->outages) {
		return false;
	}
	return run->sim->now_ns
	    >= ns_sooner(patient->series_ns, stall_begun_ns(run)) + run->day->silence_ns;
}

/* In a pair, a loss towards one node is also a loss from the other.  Bound 3 limits the wait for
 * that, so the stall of either node counts. */
static bool
pair_has_stalled(const struct run *run, const struct sickness *sick)
{
	const uint64_t sent_ns = run->client[sick->node].sent_ns;

	return run->day->nodes == 2 && sent_ns != 0
	    && run->sim->now_ns >= sent_ns + run->day->silence_ns;
}

/* Only a member that answers everything has the time of bound 2. */
static bool
holds_up(const struct run *run, const struct patient *patient)
{
	const struct sickness *sick = patient->sickness;

	if (sickness_trip_ns(sick) == 0)
		return false;
	if (patient->dropped_ns >= stall_begun_ns(run) || sickness_answered_ppm(sick) < MILLION)
		return stall_has_lasted(run, run->day->silence_ns) || pair_has_stalled(run, sick);
	return stall_has_lasted(run, SLOW_NS);
}

/* The holder counts a lease from before it asked, so it ends a round trip before the promise. */
static bool
lease_ends_first(const struct run *run, const struct patient *patient)
{
	const uint64_t trip_ns = sickness_trip_ns(patient->sickness);

	return trip_ns != 0 && stall_has_lasted(run, SLOW_NS - ns_sooner(SLOW_NS, trip_ns));
}

/* Bound 5 shields a loss from a short fault of another node, but not from a lasting one. */
static bool
loses_beside_other(const struct run *run, const struct patient *patient)
{
	const struct patient *other;

	if (sickness_answered_ppm(patient->sickness) == MILLION
	    || !stall_has_lasted(run, run->day->silence_ns))
		return false;
	for (EACH_PATIENT(run, other)) {
		if (other == patient || !other->has_begun)
			continue;
		if (other->may_be_silent || other->has_relapsed)
			return true;
		if (sickness_is_lossy(run->day, other->sickness)
		    || sickness_trip_ns(other->sickness) != 0)
			return true;
	}
	return false;
}

/* Whether some node may still wait for the first late answer of this one. */
static bool
is_unmeasured(const struct run *run, const struct patient *patient)
{
	return run->sim->now_ns < patient->measured_from_ns + sickness_trip_ns(patient->sickness);
}

/* Notes what the present stall allows. */
static void
patient_look(const struct run *run, struct patient *patient)
{
	const bool ring_runs = run->stall_ns >= run->sim->now_ns - SEC_NS;

	if (ring_runs && !patient->lacks_lease && !patient->is_out) {
		patient->has_relapsed = patient->has_held_up = patient->has_lost = false;
		patient->was_dropped = false;
		/* A longer lease is still on its way. */
		patient->is_near_limit &= run->sim->now_ns
		    <= patient->near_limit_ns + sickness_trip_ns(patient->sickness) + RESUME_NS;
	}
	if (run->stall_ns > ns_later(run->outage_ns, run->fault_ns)
	    && run->sim->now_ns > ns_later(run->outage_ns, run->fault_ns) + SEC_NS)
		patient->is_harmless = false;
	patient->lacks_lease = false;
	/* A node in an outage begins to measure the round trip only when it has returned. */
	if (run->outage_ns == run->sim->now_ns && is_unmeasured(run, patient))
		patient->measured_from_ns = run->sim->now_ns;
	if (!patient->has_begun || !is_dispensable(run, patient))
		return;
	patient->has_seemed_silent |= is_unmeasured(run, patient);
	patient->has_relapsed |= relapses(run, patient);
	patient->has_held_up |= holds_up(run, patient);
	patient->has_lost |= loses_beside_other(run, patient);
	if (lease_ends_first(run, patient)) {
		patient->is_near_limit = true;
		patient->near_limit_ns = run->sim->now_ns;
	}
}

/* Whether the others only have short outages, and the one change. */
static bool
is_only_loser(const struct run *run, const struct patient *patient)
{
	const struct patient *other;

	for (EACH_PATIENT(run, other)) {
		const struct sickness *sick = other->sickness;

		if (sickness_trip_ns(sick) != 0)
			return false;
		if (other != patient && (other->may_be_silent || sickness_is_lossy(run->day, sick)))
			return false;
	}
	return run->day->loss_ppm == 0 && run->day->change != CHANGE_POWER;
}

/* Bound 5.  A bypass hides what a loss costs, and so does a ring that never has to change. */
void
members_on_fault(struct run *run, uint32_t node)
{
	const bool needs_more = run->day->bypass || patient_of(run, node) == nullptr;
	struct patient *patient;

	for (EACH_PATIENT(run, patient)) {
		const struct sickness *sick = patient->sickness;

		if (!sickness_is_lossy(run->day, sick) || patient->may_be_silent)
			continue;
		if (sick->outages > 0 || !is_only_loser(run, patient))
			continue;
		if (run->has_long_wait || run->is_excluded
		    || run->sim->now_ns < run->begun_ns + sick->at_ns + PROVEN_NS)
			continue;
		if (needs_more && sickness_answered_ppm(sick) < CHANGES_PPM
		    && EXCUSED("the deadline goes first where four of five round trips are lost"))
			continue;
		CHECKED("bound 5: no node pays for another one's fault");
		patient->is_harmless = true;
	}
}

static bool
loss_may_exclude(const struct run *run, const struct patient *patient)
{
	if (!sickness_is_lossy(run->day, patient->sickness) || patient->is_harmless)
		return false;
	return run->day->nodes > 2 || is_dispensable(run, patient);
}

static bool
is_excused(const struct run *run, const struct patient *patient)
{
	if (patient == nullptr)
		return false;
	if (patient->may_be_silent)
		return EXCUSED("a sick node may be silent for too long");
	if (loss_may_exclude(run, patient))
		return EXCUSED("a sick node loses most round trips");
	if (patient->has_relapsed)
		return EXCUSED("a sick node relapses in one stall");
	if (patient->has_held_up)
		return EXCUSED("a slow node has held up the ring for too long");
	if (patient->has_lost)
		return EXCUSED("a node loses packets beside another one's lasting fault");
	return false;
}

bool
members_may_be_apart(const struct run *run)
{
	const struct patient *patient;

	for (EACH_PATIENT(run, patient))
		if (is_excused(run, patient))
			return true;
	return false;
}

/* Returns the number of the bound that keeps these two nodes together. */
static int
bound_of(struct run *run, uint32_t node, uint32_t other)
{
	const struct patient *patient = patient_of(run, other);

	if (patient == nullptr)
		patient = patient_of(run, node);
	if (patient == nullptr)
		return run->day->loss_ppm != 0 ? 4 : 3;
	if (patient->sickness->outages > 0)
		return 1;
	return sickness_trip_ns(patient->sickness) != 0 ? 2 : 5;
}

static bool
pair_is_excused(struct run *run, uint32_t node, uint32_t other)
{
	return is_excused(run, patient_of(run, node)) || is_excused(run, patient_of(run, other));
}

static bool
ring_has_quorum(const struct run *run, const struct ring *ring)
{
	return day_has_quorum(run->day, run_ring_nodes(run, ring, false));
}

/* An excluded sick node also forms a ring without the others, but that ring has no quorum. */
static void
exclusion_fail(struct run *run, uint32_t node, const struct ring *ring, uint32_t lost)
{
	const bool is_outside = patient_of(run, node) != nullptr && !ring_has_quorum(run, ring);
	const uint32_t excluded = is_outside ? node : lost, other = is_outside ? lost : node;
	enum violation_kind kind = VIOLATION_HEALTHY_EXCLUDED;
	int bound = run->day->loss_ppm != 0 ? 4 : 3;

	if (patient_of(run, excluded) != nullptr) {
		kind = patient_of(run, excluded)->was_dropped ? VIOLATION_SICK_DROPPED
		    : VIOLATION_SICK_EXCLUDED;
		bound = bound_of(run, other, excluded);
	}
	violation_note(run, kind, bound, 1u << excluded, "node %u goes on without node %u",
	    node + 1, lost + 1);
}

bool
ring_is_merge(const struct history *h, const struct ring *old, const struct ring *ring)
{
	for (size_t i = 0; i < ring->member_count; i++) {
		const struct proc *proc = &h->proc[ring->member[i]];
		size_t before = 0;

		while (before < proc->period_count && &h->ring[proc->period[before].ring] != ring)
			before++;
		if (before == 0 || &h->ring[proc->period[before - 1].ring] != old)
			return true;
	}
	return false;
}

/* A ring without quorum does not wait for a silent member when it can merge.  That violates bound 1
 * too, but has its own name, so that it hides no other exclusion in a sweep. */
static void
drop_note(struct patient *lost)
{
	if (lost != nullptr && lost->is_out)
		lost->was_dropped = true;
}

/* No daemon that runs may be missing from the next ring. */
static void
rings_check(struct run *run, uint32_t index)
{
	const struct history *h = &run->sim->history;
	const struct proc *proc = &h->proc[run->sim->host[index].proc];

	for (size_t *at = &run->client[index].periods; *at < proc->period_count; ++*at) {
		const struct ring *ring = &h->ring[proc->period[*at].ring];
		const struct ring *old = &h->ring[proc->period[*at - (*at > 0)].ring];

		for (size_t i = 0; i < old->member_count; i++) {
			const struct proc *lost = &h->proc[old->member[i]];

			if (!lost->alive
			    || procs_have(ring->member, ring->member_count, old->member[i]))
				continue;
			run->is_excluded = true;
			REACHED("a sick node is excluded");
			if (ring_has_quorum(run, ring))
				run->figures.excluded |= 1u << lost->host;
			if (run->client[index].lacks_quorum && ring_is_merge(h, old, ring))
				drop_note(patient_of(run, lost->host));
			if (!pair_is_excused(run, index, lost->host))
				exclusion_fail(run, index, ring, lost->host);
		}
	}
}

/* Until a second of answers has arrived, a slow node looks silent or lossy, and its promises end at
 * the deadline.  A longer one reaches it only a round trip after that. */
static bool
delay_is_new(const struct run *run, const struct patient *patient)
{
	const uint64_t gap_ns = 2 * sickness_trip_ns(patient->sickness) + SEC_NS;

	return gap_ns > run->day->silence_ns * 4 / 3 && patient->has_seemed_silent
	    && run->sim->now_ns < patient->measured_from_ns + gap_ns + RESUME_NS;
}

static bool
lease_is_excused(struct run *run, uint32_t holder, uint32_t giver)
{
	const struct bad_day *day = run->day;
	const bool has_stopped = day->change == CHANGE_START
	    || (run->changed_ns != 0 && day->change != CHANGE_RELOAD);
	struct patient *first = patient_of(run, holder), *second = patient_of(run, giver);

	if (has_stopped && (holder == day->other || giver == day->other))
		return EXCUSED("a node that has stopped lacks leases");
	if (first != nullptr && second != nullptr)
		return EXCUSED("two sick nodes lack leases from each other");
	if (second != nullptr)
		first = second;
	if (first == nullptr)
		return false;
	first->lacks_lease = true;
	if (is_excused(run, first))
		return true;
	/* In a pair, each node takes the other for the slow one. */
	if ((first != second || day->nodes == 2) && delay_is_new(run, first))
		return EXCUSED("a long delay looks like silence at first");
	return first->is_near_limit && EXCUSED("a slow node's lease ends before its time");
}

static void
lease_fail(struct run *run, uint32_t holder, uint32_t giver)
{
	enum violation_kind kind = VIOLATION_HEALTHY_LEASE;
	uint32_t node = holder;

	if (patient_of(run, holder) != nullptr) {
		kind = VIOLATION_LEASE_FOR_SICK;
	} else if (patient_of(run, giver) != nullptr) {
		kind = VIOLATION_LEASE_FROM_SICK;
		node = giver;
	}
	if (patient_of(run, node) != nullptr && patient_of(run, node)->was_dropped)
		kind = VIOLATION_SICK_DROPPED;
	violation_tick(run, violation_note(run, kind, bound_of(run, holder, giver), 1u << node,
	    "node %u has no lease from node %u", holder + 1, giver + 1));
}

/* A node keeps quorum, unless the leases that it may lack take that away. */
static void
leases_check(struct run *run, const struct host *host)
{
	const uint64_t now_ns = host_clock(run->sim, host);
	uint32_t held = 0, owed = 0;
	bool costs_quorum;

	for (uint32_t i = 0; i < run->day->nodes; i++) {
		if (totem_lease_ns(host->totem, i + 1) > now_ns)
			held |= 1u << i;
		else if (!lease_is_excused(run, host->index, i))
			owed |= 1u << i;
	}
	costs_quorum = !day_leases_suffice(run->day, held)
	    && day_has_quorum(run->day, held | owed);
	if (!costs_quorum && !run->day->demands_usual)
		return;
	for (; owed != 0; owed &= owed - 1)
		lease_fail(run, host->index, (uint32_t) __builtin_ctz(owed));
}

/* Bound 7.  A node that is free of promises has given no lease that lasts outside its ring. */
static void
promises_check(struct run *run, const struct host *giver)
{
	size_t count;
	const struct totem_member *member = totem_members(giver->totem, &count);
	uint32_t outside;

	if (count == run->day->nodes
	    || totem_promised_ns(giver->totem) > host_clock(run->sim, giver))
		return;
	outside = run_running(run) & ~(1u << giver->index);
	for (size_t i = 0; i < count; i++)
		outside &= ~(1u << (member[i].node_id - 1));
	for (const struct host *holder = run->sim->host; outside != 0; holder++, outside >>= 1) {
		if ((outside & 1) == 0)
			continue;
		CHECKED("bound 7: no promise is cut short");
		if (totem_lease_ns(holder->totem, giver->node_id) > host_clock(run->sim, holder))
			violation_note(run, VIOLATION_PROMISE, 7, 1u << giver->index,
			    "node %u has cut its promise to node %u short",
			    giver->node_id, holder->node_id);
	}
}

/* A promise outlasts its lease at each moment, and not only when the holder is excluded. */
static void
promises_cover_check(struct run *run, const struct host *giver)
{
	const uint64_t now_ns = host_clock(run->sim, giver);

	for (uint32_t slot = 1; slot < run->day->nodes; slot++) {
		const struct totem_promise *promise = &giver->kept.promises.entry[slot];
		const struct host *holder = network_find(run->sim, promise->node_id);

		if (holder == nullptr || holder->totem == nullptr)
			continue;
		CHECKED("bound 7: a promise outlasts its lease");
		if (totem_lease_ns(holder->totem, giver->node_id) > host_clock(run->sim, holder)
		    + (ns_later(promise->until_ns, now_ns) - now_ns))
			violation_note(run, VIOLATION_PROMISE, 7, 1u << giver->index,
			    "the lease of node %u outlasts the promise of node %u",
			    holder->node_id, giver->node_id);
	}
}

void
members_promises_check(struct run *run, const struct host *giver)
{
	promises_check(run, giver);
	promises_cover_check(run, giver);
}

static void
checks_count(const struct run *run, const struct patient *patient)
{
	if (patient->may_be_silent || sickness_is_lossy(run->day, patient->sickness))
		return;
	if (patient->is_out)
		CHECKED("bound 1: a short fault costs no membership");
	if (patient->has_begun && sickness_trip_ns(patient->sickness) != 0)
		CHECKED("bound 2: a slow member stays");
}

void
members_check(struct run *run)
{
	struct patient *patient;

	CHECKED("bound 3: no healthy node is excluded");
	if (run->day->loss_ppm != 0)
		CHECKED("bound 4: a loss on the whole network excludes nobody");
	for (EACH_PATIENT(run, patient)) {
		patient_look(run, patient);
		checks_count(run, patient);
	}
	for (uint32_t i = 0; i < run->day->nodes; i++) {
		const struct host *host = &run->sim->host[i];

		if (host->totem == nullptr || host->paused)
			continue;
		rings_check(run, i);
		leases_check(run, host);
		members_promises_check(run, host);
	}
}

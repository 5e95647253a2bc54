/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Lets each node of a bad day send one message after the other, and checks how long the healthy
 * nodes wait for theirs.
 */
#include <inttypes.h>

#include "test/sim/degraded/bounds_run.h"

#define PROMPT_LOSS_PPM	10000u	/* up to which the nodes of a network hear each other promptly */

/* Programs also wait until nodes with quorum are in their ring, and free of promises to others. */
static bool
is_served(const struct run *run, const struct host *host)
{
	const struct proc *proc = &run->sim->history.proc[host->proc];
	size_t count;
	const struct totem_member *member = totem_members(host->totem, &count);
	uint32_t free_nodes = 0;

	if (host->pending_count > 0 || proc->own_delivered < proc->submit_count)
		return false;
	for (size_t i = 0; i < count; i++) {
		const struct host *its = network_find(run->sim, member[i].node_id);

		if (its->totem != nullptr
		    && totem_promised_ns(its->totem) <= host_clock(run->sim, its))
			free_nodes |= 1u << its->index;
	}
	return day_has_quorum(run->day, free_nodes);
}

/* Whether no fault of the day is bad enough for an exclusion. */
static bool
all_must_stay(const struct run *run)
{
	for (const struct patient *p = run->patient; p < run->patient + run->day->sick_count; p++)
		if (p->may_be_silent || sickness_is_lossy(run->day, p->sickness))
			return false;
	return true;
}

/* Returns the number of the first outage that had not ended at that time. */
static uint64_t
outage_first(const struct run *run, const struct sickness *sick, uint64_t at_ns)
{
	const uint64_t end_ns = run_outage_ns(run, sick, 0) + sick->outage_ns;

	if (sick->outages == 0 || at_ns < end_ns)
		return 0;
	return (at_ns - end_ns) / (sick->outage_ns + sick->between_ns) + 1;
}

static bool
stop_is_heard(const struct run *run)
{
	const struct bad_day *day = run->day;

	if (run->changed_ns == 0 || (day->change != CHANGE_STOP && day->change != CHANGE_KILL))
		return false;
	if (day->listener_id != 0)
		return bad_day_sickness(day, day->listener_id - 1) == nullptr;
	return day->nodes > day->sick_count + 1;
}

/* Returns when the last sick node first fell sick after that time.  A node that vanishes without a
 * word is sick, too. */
static uint64_t
last_fault_ns(const struct run *run, uint64_t from_ns)
{
	uint64_t last_ns = from_ns;

	for (uint32_t i = 0; i < run->day->sick_count; i++) {
		const struct sickness *sick = &run->day->sick[i];
		const uint64_t first = outage_first(run, sick, from_ns);

		if (run->patient[i].has_begun)
			last_ns = ns_later(last_ns, run->begun_ns + sick->at_ns);
		if (first < run->patient[i].outages)
			last_ns = ns_later(last_ns, run_outage_ns(run, sick, first));
	}
	if (run->day->change <= CHANGE_POWER && !stop_is_heard(run))
		last_ns = ns_later(last_ns, run->changed_ns);
	return last_ns;
}

/* The deadline of a wait begins when the healthy nodes could be quorate. */
static uint64_t
fell_sick_ns(const struct run *run, uint64_t sent_ns)
{
	return last_fault_ns(run, ns_later(sent_ns, run->inquorate_ns));
}

/* The limit for a slow member also runs while the others need that member for quorum.  A node
 * that then returns must measure its round trip, and the promises from that time must expire. */
static uint64_t
slow_limit_ns(const struct run *run, uint64_t sent_ns)
{
	const uint64_t promised_ns = run->inquorate_ns + day_deadline_ns(run->day);
	const uint64_t trips_ns = 2 * sickness_trip_ns(run->day->sick);

	if (run->day->sick_count > 1 || !all_must_stay(run) || !stop_is_heard(run))
		return fell_sick_ns(run, sent_ns) + SLOW_NS + SEC_NS;
	return ns_later(last_fault_ns(run, sent_ns) + SLOW_NS + SEC_NS, promised_ns + trips_ns);
}

/* A member that has returned from its first outage gets promises again, which must run out. */
static bool
promise_may_last(const struct run *run, uint64_t sent_ns)
{
	for (uint32_t i = 0; i < run->day->sick_count; i++) {
		const struct sickness *sick = &run->day->sick[i];
		const uint64_t second = outage_first(run, sick, sent_ns) + 1;

		if (second < run->patient[i].outages && run->sim->now_ns
		    <= run_outage_ns(run, sick, second) + run->day->silence_ns + SEC_NS)
			return true;
	}
	return false;
}

/* Returns how long the round trips of the members that answer most probes may prolong a change. */
static uint64_t
slowness_ns(const struct run *run, const struct client *client)
{
	uint64_t sum_ns = 0;

	for (uint32_t i = 0; i < run->day->sick_count; i++) {
		const struct patient *patient = &run->patient[i];
		const uint64_t sent = patient->probes.sent - client->probes[i].sent;
		const uint64_t dropped = patient->probes.dropped - client->probes[i].dropped;

		if (!patient->has_begun || sickness_is_lossy(run->day, patient->sickness))
			continue;
		if (4 * dropped <= sent)
			sum_ns += sickness_change_ns(patient->sickness);
	}
	return sum_ns;
}

/* Returns what bound 6 and the promises from before a reboot add to the time of a verdict. */
static uint64_t
on_top_ns(const struct run *run, uint64_t sent_ns)
{
	const struct bad_day *day = run->day;

	if (stop_is_heard(run) && run->changed_ns + SEC_NS >= sent_ns)
		return SEC_NS;
	if (day->change != CHANGE_POWER || run->returned_ns == 0)
		return 0;
	if (run->returned_ns + day->silence_ns < sent_ns)
		return 0;
	return day->silence_ns;
}

/* The ring may run while a new daemon waits outside it, and then stall for another outage.  That
 * stall has its own deadline.  Returns when it began, or 0. */
static uint64_t
ring_stall_ns(const struct run *run, const struct host *host)
{
	const uint32_t others = run_healthy(run) & ~(1u << host->index);
	uint64_t sent_ns;
	size_t count;

	(void) totem_members(host->totem, &count);
	if (host->index != run->day->other || run->changed_ns == 0 || count > 1 || others == 0)
		return 0;
	sent_ns = run->client[__builtin_ctz(others)].sent_ns;
	return sent_ns + SEC_NS < run->sim->now_ns ? sent_ns : 0;
}

static void
wait_fail(const struct run *run, const struct host *host, int bound)
{
	violation_tick(run, violation_note(run, VIOLATION_WAIT, bound, 1u << host->index,
	    "node %u has waited since %" PRIu64 " ms", host->node_id,
	    run->client[host->index].sent_ns / MS_NS));
}

/* A wait has exceeded its usual time.  Returns how much longer it may take at worst. */
uint64_t
waits_unusual_note(struct run *run)
{
	REACHED("a wait exceeds its usual time");
	run->verdict->is_unusual = true;
	return run->day->demands_usual ? 0 : run->day->silence_ns;
}

static bool
slowness_explains(const struct run *run, const struct client *client, uint64_t at_ns)
{
	const uint64_t since_ns = ns_later(fell_sick_ns(run, client->sent_ns), run->fault_ns);
	const uint64_t slow_ns = slowness_ns(run, client);

	return slow_ns != 0 && at_ns <= since_ns + day_deadline_ns(run->day) + slow_ns;
}

/* Whether a wait that ends at this time keeps to the usual times of bounds 2 and 3. */
static bool
is_usual(const struct run *run, const struct client *client, uint64_t at_ns)
{
	const uint64_t deadline_ns = day_deadline_ns(run->day);
	const uint64_t since_ns = fell_sick_ns(run, client->sent_ns);
	const uint64_t extra_ns = on_top_ns(run, client->sent_ns);

	if (at_ns <= since_ns + deadline_ns)
		return true;
	if (client->ring_stall_ns > client->sent_ns
	    && at_ns <= fell_sick_ns(run, client->ring_stall_ns) + deadline_ns)
		return EXCUSED("a node that starts meets a later stall of the ring");
	if (at_ns <= since_ns + deadline_ns + extra_ns)
		return EXCUSED("a stop, or promises from before a reboot, come on top");
	if (slowness_explains(run, client, at_ns)
	    && at_ns <= slow_limit_ns(run, client->sent_ns) + extra_ns)
		return EXCUSED("a slow member holds up the ring");
	return false;
}

/* Bounds 2 and 3, for nodes that could have quorum without the sick ones. */
static void
deadline_check(struct run *run, const struct host *host)
{
	struct client *client = &run->client[host->index];
	const uint64_t now_ns = run->sim->now_ns;
	uint64_t further_ns;

	if (now_ns <= fell_sick_ns(run, client->sent_ns) + day_deadline_ns(run->day))
		client->ring_stall_ns = ring_stall_ns(run, host);
	if (is_usual(run, client, now_ns))
		return;
	if (promise_may_last(run, client->sent_ns)
	    && EXCUSED("a promise from after the first outage lasts"))
		return;
	further_ns = waits_unusual_note(run);
	if (!is_usual(run, client, now_ns - further_ns))
		wait_fail(run, host, slowness_explains(run, client, now_ns - further_ns) ? 2 : 3);
}

/* Nodes that need a sick member for their quorum go on when it lets them. */
static void
needy_check(struct run *run, const struct host *host)
{
	const struct bad_day *day = run->day;
	const uint64_t sent_ns = run->client[host->index].sent_ns;
	const uint64_t since_ns = ns_later(sent_ns, run->fault_ns);
	const bool is_simple = day->sick_count == 1 && all_must_stay(run)
	    && (day->sick[0].outages == 0 || day->change == CHANGE_NONE);
	const uint64_t usual_ns = since_ns + day_deadline_ns(day) + day_change_ns(day);

	if (run->sim->now_ns <= usual_ns)
		return;
	if (!is_simple || !day_has_quorum(day, run_running(run)))
		(void) EXCUSED("nodes that could not have quorum wait");
	else if (run->sim->now_ns > usual_ns + waits_unusual_note(run))
		wait_fail(run, host, 1);
}

/* Bound 6.  Under loss the survivors do not hear each other, and only the deadline holds. */
static void
stop_check(struct run *run, const struct host *host)
{
	const struct bad_day *day = run->day;
	const uint64_t sent_ns = run->client[host->index].sent_ns;
	const uint64_t since_ns = ns_later(ns_later(sent_ns, run->fault_ns), run->outage_ns);

	if (!stop_is_heard(run) || run->returned_ns != 0 || day->loss_ppm != 0)
		return;
	if (!day_has_quorum(day, run_running(run)) || !all_must_stay(run))
		return;
	for (const struct patient *p = run->patient; p < run->patient + day->sick_count; p++) {
		if (sickness_answered_ppm(p->sickness) < MILLION || p->probes.dropped != 0)
			return;
		if (p->has_relapsed || p->has_held_up)
			return;
	}
	CHECKED("bound 6: a stop that one survivor has heard of costs a second");
	if (run->sim->now_ns > since_ns + SEC_NS + day_change_ns(day))
		wait_fail(run, host, 6);
}

/* The message of this healthy node has not come back yet. */
static void
wait_check(struct run *run, const struct host *host)
{
	const uint64_t now_ns = run->sim->now_ns;
	const uint64_t wait_ns = now_ns - run->client[host->index].sent_ns;

	if (run->outage_ns == now_ns)
		REACHED("a healthy node waits in an outage");
	if (wait_ns <= SEC_NS)
		return;
	REACHED("a healthy node waits for a second");
	if (run->day->loss_ppm > PROMPT_LOSS_PPM) {
		if (wait_ns > day_deadline_ns(run->day))
			(void) EXCUSED("no node is healthy while the whole network loses packets");
		return;
	}
	if (run->inquorate_ns == now_ns) {
		needy_check(run, host);
		return;
	}
	CHECKED("bound 3: a wait ends at the deadline");
	if (run->minority_ns == now_ns)
		CHECKED("bound 3: a half has a deadline, too");
	deadline_check(run, host);
}

static void
wait_end(struct run *run, uint32_t index)
{
	struct client *client = &run->client[index];
	const uint64_t wait_ns = run->sim->now_ns - client->sent_ns;
	const struct sickness *sick = bad_day_sickness(run->day, index);
	const bool counts = sick == nullptr && wait_ns > SEC_NS
	    && run->minority_ns < client->sent_ns;

	if (client->sent_ns == 0)
		return;
	if (sick == nullptr && wait_ns > SEC_NS)
		client->waited_ns += wait_ns;
	run->figures.waited_ns = ns_later(run->figures.waited_ns, client->waited_ns);
	if (counts && wait_ns > SEC_NS + day_change_ns(run->day))
		client->sum_ns += wait_ns;
	else if (counts)
		(void) EXCUSED("a wait that a delay explains is not added to the sum");
	client->sent_ns = 0;
	client->served_ns = run->sim->now_ns;
	client->next_ns = run->sim->now_ns + dice(&run->sim->chance, 0, 2 * run->day->gap_ns);
	if (sick == run->day->sick && run->wait_count < WAITS_MAX)
		run->wait_ns[run->wait_count++] = wait_ns;
}

static void
wait_begin(struct run *run, struct host *host)
{
	const struct bad_day *day = run->day;
	const struct sickness *sick = bad_day_sickness(day, host->index);
	const bool is_bulk = day->bulk_bytes != 0 && host->index == day->bulk;
	const uint32_t bytes = day->message_bytes != 0 ? day->message_bytes : 64;
	struct client *client = &run->client[host->index];

	if (sick != nullptr && sick->is_quiet)
		return;
	client->sent_ns = run->sim->now_ns;
	if (client->served_ns == 0)
		client->served_ns = client->sent_ns;
	for (uint32_t i = 0; i < day->sick_count; i++)
		client->probes[i] = run->patient[i].probes;
	workload_want(run->sim, host, is_bulk ? day->bulk_bytes : bytes, false);
	host_flush(run->sim, host);
}

void
waits_check(struct run *run)
{
	const uint32_t healthy = run_healthy(run);
	const uint64_t now_ns = run->sim->now_ns;

	if (!day_has_quorum(run->day, healthy))
		run->inquorate_ns = now_ns;
	if (!day_has_majority(run->day, healthy))
		run->minority_ns = now_ns;
	run->stall_ns = NEVER;
	for (struct host *host = run->sim->host; host < run->sim->host + run->day->nodes; host++) {
		const struct client *client = &run->client[host->index];

		if (host->totem == nullptr || host->paused)
			continue;
		if (client->sent_ns == 0) {
			if (now_ns >= client->next_ns)
				wait_begin(run, host);
		} else if (is_served(run, host)) {
			wait_end(run, host->index);
		} else {
			run->has_long_wait |= now_ns > client->sent_ns + SEC_NS;
			if ((healthy >> host->index & 1) == 0 || run->day->is_partial)
				continue;
			run->stall_ns = ns_sooner(run->stall_ns, client->served_ns);
			stop_check(run, host);
			wait_check(run, host);
		}
	}
}

/* Returns what the outages and the change may add to the sum of the waits.  A node that returns
 * after a loss of power may meet a second verdict. */
static uint64_t
further_waits_ns(const struct run *run)
{
	const struct bad_day *day = run->day;
	const uint64_t limit_ns = day_deadline_ns(day) + day_change_ns(day);
	uint64_t sum_ns = day->change != CHANGE_NONE ? limit_ns : 0;

	if (day->change == CHANGE_POWER && day->down_ns != 0)
		sum_ns += limit_ns;
	for (const struct patient *p = run->patient; p < run->patient + day->sick_count; p++)
		sum_ns += p->outages * (p->may_be_silent ? limit_ns
		    : p->sickness->outage_ns + RESUME_NS + day_change_ns(day));
	return sum_ns;
}

static void
waits_sum_fail(const struct run *run, uint32_t node, uint64_t limit_ns)
{
	const uint64_t sum_ns = run->client[node].sum_ns;
	struct violation *v = violation_note(run, VIOLATION_WAIT_SUM, 4, 1u << node,
	    "node %u has waited for %" PRIu64 " ms in all", node + 1, sum_ns / MS_NS);

	v->excess_ns = ns_later(v->excess_ns, sum_ns - limit_ns);
}

/* Bound 4 limits the sum of all waits of over a second beside a healthy strict majority. */
void
waits_sum_check(struct run *run)
{
	const struct bad_day *day = run->day;
	const uint64_t limit_ns = 2 * day_deadline_ns(day) * day->sick_count;

	for (uint32_t i = 0; i < day->nodes; i++)
		wait_end(run, i);
	if (day->loss_ppm > PROMPT_LOSS_PPM || day->is_partial)
		return;
	for (uint32_t i = 0; i < day->sick_count && run->minority_ns == 0; i++)
		if (sickness_answered_ppm(&day->sick[i]) < MILLION)
			CHECKED("bound 4: a loss is paid for once");
	for (uint32_t i = 0; i < day->nodes; i++) {
		const uint64_t sum_ns = run->client[i].sum_ns;

		if (sum_ns <= limit_ns)
			continue;
		if (sum_ns <= limit_ns + further_waits_ns(run))
			(void) EXCUSED("outages and a change add to the sum of the waits");
		else
			waits_sum_fail(run, i, limit_ns + further_waits_ns(run));
	}
}

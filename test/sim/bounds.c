/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Plays a bad day, and checks the bounds 1 to 4 of exec/totem/PROTOCOL.md.  Each node sends one
 * message after the other, and all checkers of the order run, too.  What a day may cost follows
 * from its faults alone.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "exec/base/ns.h"
#include "test/sim/bounds.h"

#define TICK_NS		(5 * MS_NS)
#define PROBES_NS	(100 * MS_NS)	/* between two of them */
#define CHANGE_TRIPS	20u	/* round trips of a change, and of the message behind it */
#define WAITS_MAX	4096u
#define RESUME_NS	(500 * MS_NS)	/* that a ring may need after an outage */
#define HARM_NS		(2 * SEC_NS)

#define FAIL(run, ...)	check_fail(&(run)->sim->check, V14_LIVENESS, __VA_ARGS__)

struct client {
	uint64_t sent_ns;	/* of the message for which it waits; 0: there is none */
	uint64_t next_ns, sum_ns;
	uint64_t outage_ns;	/* when the latest outage began that restarts its limit */
	uint64_t spared_ns;	/* the part of its wait since the latest change without an outage */
	size_t periods;		/* its rings that were checked */
};

struct run {
	const struct bad_day *day;
	struct sim *sim;
	uint64_t begun_ns, change_ns;	/* the beginning of the sickness; the latest change */
	bool may_exclude;
	bool is_out, has_had_outage, has_changed, has_returned, is_excluded;
	struct client client[BAD_NODES_MAX];
	size_t wait_count;
	uint64_t wait_ns[WAITS_MAX];	/* of the sick node */
};

/* --- what follows from the faults --- */

/* The share of the round trips of the sick node that succeed. */
static uint64_t
answered_ppm(const struct bad_day *day)
{
	return (MILLION - day->in.loss_ppm) * (MILLION - day->out.loss_ppm) / MILLION;
}

static uint64_t
trip_ns(const struct bad_day *day)
{
	return day->in.delay_ns + day->in.queue_ns + day->in.shared_ns + day->out.delay_ns
	    + day->out.queue_ns + day->out.shared_ns + 64 * day->cost_ns;
}

/* Delays lengthen an outage, and so do the frames that have queued up in it, and the probes that
 * are lost once in a million times.  Outages that then touch each other are one. */
static bool
may_be_silent(const struct bad_day *day)
{
	uint64_t more_ns = 2 * trip_ns(day) + day->cost_ns * day->outage_ns / MS_NS;

	for (uint64_t ppm = MILLION - answered_ppm(day); ppm > 0 && more_ns < day->silence_ns;
	    ppm = ppm * (MILLION - answered_ppm(day)) / MILLION)
		more_ns += PROBES_NS;
	if (day->outages > 1 && more_ns + PROBES_NS >= day->between_ns)
		more_ns += (day->outages - 1) * (day->outage_ns + day->between_ns);
	return day->outage_ns + more_ns >= day->silence_ns;
}

static bool
may_be_excluded(const struct bad_day *day)
{
	return may_be_silent(day) || (day->nodes > 2 && 2 * answered_ppm(day) < MILLION);
}

/* Under loss, each round trip has to be repeated. */
static uint64_t
change_trips_ns(const struct bad_day *day)
{
	return CHANGE_TRIPS * trip_ns(day) * MILLION / ns_later(answered_ppm(day), MILLION / 3);
}

static uint64_t
plain_limit_ns(const struct bad_day *day)
{
	return day->silence_ns * 3 / 2 + SEC_NS;
}

static uint64_t
wait_limit_ns(const struct bad_day *day)
{
	return plain_limit_ns(day) + change_trips_ns(day);
}

/* Returns what the outages and the change may add to the sum of the waits.  A node that returns
 * after a loss of power may meet a second verdict. */
static uint64_t
further_waits_ns(const struct bad_day *day)
{
	const uint64_t outage_ns = may_be_silent(day) ? wait_limit_ns(day)
	    : day->outage_ns + RESUME_NS + change_trips_ns(day);
	uint64_t changes = day->change != CHANGE_NONE;

	if (day->change == CHANGE_POWER && day->down_ns != 0)
		changes++;
	return day->outages * outage_ns + changes * wait_limit_ns(day);
}

/* Nodes without a majority also go on, if they need only a slow member for that. */
static bool
is_wait_limited(const struct run *run)
{
	const struct bad_day *day = run->day;

	return 2 * (day->nodes - 1 - (run->sim->host[day->other].totem == NULL)) > day->nodes
	    || !(run->may_exclude || (day->outages > 0 && day->change != CHANGE_NONE));
}

/* --- the checks --- */

static bool
sick_is_excused(const struct run *run)
{
	if (!run->may_exclude)
		return false;
	if (may_be_silent(run->day))
		return EXCUSED("the sick node may be silent for too long");
	return EXCUSED("the sick node loses most round trips");
}

/* Bounds 1 and 2: no daemon that runs may be missing from the next ring. */
static void
rings_check(struct run *run, uint32_t index)
{
	const struct history *h = &run->sim->history;
	const struct proc *proc = &h->proc[run->sim->host[index].proc];

	CHECKED("bound 2: no healthy node is excluded");
	if (!run->may_exclude)
		CHECKED("bound 1: the sick node stays a member");
	for (size_t *at = &run->client[index].periods; *at < proc->period_count; ++*at) {
		const struct ring *ring = &h->ring[proc->period[*at].ring];
		const struct ring *old = &h->ring[proc->period[*at - (*at > 0)].ring];

		for (size_t i = 0; i < old->member_count; i++) {
			const struct proc *lost = &h->proc[old->member[i]];
			const bool is_sick = index == run->day->sick
			    || lost->host == run->day->sick;

			if (!lost->alive
			    || procs_have(ring->member, ring->member_count, old->member[i]))
				continue;
			run->is_excluded = true;
			if (!is_sick || !sick_is_excused(run))
				FAIL(run, "bound %d: node %u goes on without node %u",
				    is_sick ? 1 : 2, index + 1, lost->node);
		}
	}
}

static bool
lease_is_excused(const struct run *run, uint32_t holder, uint32_t giver)
{
	const struct bad_day *day = run->day;
	const bool has_stopped = day->change == CHANGE_START
	    || (run->has_changed && day->change != CHANGE_RELOAD);

	if (has_stopped && (holder == day->other || giver == day->other))
		return EXCUSED("a node that has stopped lacks leases");
	if (holder == day->sick || giver == day->sick)
		return sick_is_excused(run);
	return false;
}

/* A node keeps the leases that give it quorum while no voter is missing. */
static void
leases_check(struct run *run, const struct host *host)
{
	CHECKED("bound 1: leases last");
	for (uint32_t i = 0; i < run->day->nodes; i++)
		if (totem_lease_ns(host->totem, i + 1) <= host_clock(run->sim, host)
		    && !lease_is_excused(run, host->index, i))
			FAIL(run, "bound 1: node %u has no lease from node %u", host->node_id,
			    i + 1);
}

/* Programs also wait until a majority is in their ring, and free of promises to other nodes. */
static bool
is_served(const struct run *run, const struct host *host)
{
	const struct proc *proc = &run->sim->history.proc[host->proc];
	size_t count, free_count = 0;
	const struct totem_member *member = totem_members(host->totem, &count);

	if (host->pending_count > 0 || proc->own_delivered < proc->submit_count)
		return false;
	for (size_t i = 0; i < count; i++) {
		const struct host *its = network_find(run->sim, member[i].node_id);

		free_count += its->totem != NULL
		    && totem_promised_ns(its->totem) <= host_clock(run->sim, its);
	}
	return 2 * free_count > run->day->nodes;
}

static void
wait_end(struct run *run, uint32_t index)
{
	struct client *client = &run->client[index];
	const uint64_t wait_ns = run->sim->now_ns - client->sent_ns;

	if (client->sent_ns == 0)
		return;
	if (wait_ns > SEC_NS + change_trips_ns(run->day))
		client->sum_ns += wait_ns;
	else if (wait_ns > SEC_NS && index != run->day->sick)
		(void) EXCUSED("a wait that a delay explains is not added to the sum");
	client->sent_ns = 0;
	client->next_ns = run->sim->now_ns + dice(&run->sim->chance, 0, 2 * run->day->gap_ns);
	if (index == run->day->sick && run->wait_count < WAITS_MAX)
		run->wait_ns[run->wait_count++] = wait_ns;
}

static bool
wait_is_excused(const struct run *run, const struct client *client)
{
	const struct bad_day *day = run->day;
	const uint64_t now_ns = run->sim->now_ns;

	if (now_ns <= ns_later(client->sent_ns, run->begun_ns) + wait_limit_ns(day))
		return EXCUSED("a delay prolongs a wait");
	if (now_ns <= run->change_ns + wait_limit_ns(day))
		return EXCUSED("a change restarts the limit");
	if (now_ns <= client->outage_ns + wait_limit_ns(day))
		return EXCUSED("an outage restarts the limit before the ring could resume");
	if (!is_wait_limited(run))
		return EXCUSED("nodes without a majority wait");
	return false;
}

/* Bound 2, for a healthy node whose message has not come back yet. */
static void
wait_check(struct run *run, const struct host *host)
{
	struct client *client = &run->client[host->index];
	const uint64_t wait_ns = run->sim->now_ns - client->sent_ns;

	if (!run->is_out)
		client->spared_ns += TICK_NS;
	if (wait_ns > SEC_NS)
		REACHED("a healthy node waits for a second");
	if (wait_ns > plain_limit_ns(run->day) && !wait_is_excused(run, client))
		FAIL(run, "bound 2: node %u has waited since %" PRIu64 " ms", host->node_id,
		    client->sent_ns / MS_NS);
}

static void
client_step(struct run *run, struct host *host)
{
	const struct bad_day *day = run->day;
	struct client *client = &run->client[host->index];
	struct sim *sim = run->sim;

	if (client->sent_ns == 0) {
		if (sim->now_ns < client->next_ns || (day->is_quiet && host->index == day->sick))
			return;
		if (host->index != day->sick && is_wait_limited(run))
			CHECKED("bound 2: a wait ends in time");
		client->sent_ns = sim->now_ns;
		client->spared_ns = 0;
		workload_want(sim, host, day->bulk_bytes != 0
		    && host->index == day->bulk ? day->bulk_bytes : 64, false);
		host_flush(sim, host);
	} else if (is_served(run, host)) {
		wait_end(run, host->index);
	} else if (host->index != day->sick) {
		wait_check(run, host);
	}
}

static bool
sum_is_excused(const struct run *run, uint64_t sum_ns)
{
	const struct bad_day *day = run->day;

	if (sum_ns <= wait_limit_ns(day))
		return EXCUSED("a delay prolongs a wait");
	if (sum_ns <= wait_limit_ns(day) + further_waits_ns(day))
		return EXCUSED("outages and a change add to the sum of the waits");
	if (!is_wait_limited(run))
		return EXCUSED("nodes without a majority wait");
	return false;
}

/* Bound 3 limits the sum of all waits of over a second. */
static void
sums_check(struct run *run)
{
	const struct bad_day *day = run->day;

	if (is_wait_limited(run))
		CHECKED("bound 3: the sum of the waits is limited");
	if (is_wait_limited(run) && answered_ppm(day) < MILLION)
		CHECKED("bound 3: a loss is paid for once");
	for (uint32_t i = 0; i < day->nodes; i++) {
		const struct client *client = &run->client[i];

		wait_end(run, i);
		if (i == day->sick || client->sum_ns <= plain_limit_ns(day))
			continue;
		if (!sum_is_excused(run, client->sum_ns))
			FAIL(run, "bound 3: node %u has waited for %" PRIu64 " ms in all", i + 1,
			    client->sum_ns / MS_NS);
	}
}

/* --- the faults --- */

/* A ring must resume between the outages.  So a node that has waited through enough time without
 * one gets no new limit. */
static void
limits_restart(struct run *run)
{
	const uint64_t resume_ns = RESUME_NS + change_trips_ns(run->day);

	for (struct client *client = run->client; client < run->client + run->day->nodes; client++)
		if (!run->has_had_outage || client->spared_ns < resume_ns)
			client->outage_ns = run->sim->now_ns;
	run->has_had_outage = true;
}

static void
outage_set(struct run *run, bool on)
{
	struct host *host = &run->sim->host[run->day->sick];

	if (on == run->is_out)
		return;
	record_note(run->sim, "the outage %s", on ? "begins" : "ends");
	run->is_out = on;
	if (on)
		limits_restart(run);
	host->deaf = on && (run->day->outage & OUTAGE_IN) != 0;
	host->mute = on && (run->day->outage & OUTAGE_OUT) != 0;
	if (run->day->outage == OUTAGE_PAUSE)
		(on ? host_pause : host_resume)(run->sim, host);
}

static void
change_do(struct run *run, enum change change)
{
	struct sim *sim = run->sim;
	struct host *host = &sim->host[run->day->other];

	run->has_changed = true;
	run->change_ns = sim->now_ns;
	for (uint32_t i = 0; i < run->day->nodes; i++)
		run->client[i].spared_ns = 0;
	if (change != CHANGE_RELOAD)
		run->client[host->index] = (struct client) { .periods = 0 };
	if (change == CHANGE_STOP) {
		host_leave(sim, host);
	} else if (change == CHANGE_START) {
		host_start(sim, host, HOST_INTACT);
		totem_health_watch(host->totem);
	} else if (change == CHANGE_RELOAD) {
		host_reconfigure(sim, host);
		totem_gather(host->totem, host_clock(sim, host));
		host_follow_up(sim, host);
	} else {
		host->up = change == CHANGE_KILL;
		host_last_words(sim, host);
		host_kill(sim, host);
	}
}

static void
faults_step(struct run *run)
{
	const struct bad_day *day = run->day;
	const uint64_t at_ns = run->sim->now_ns - run->begun_ns;
	const uint64_t period_ns = day->outage_ns + day->between_ns;

	outage_set(run, at_ns - day->outage_at_ns < day->outages * period_ns
	    && (at_ns - day->outage_at_ns) % period_ns + TICK_NS <= day->outage_ns);
	if (day->change != CHANGE_NONE && !run->has_changed && at_ns >= day->change_at_ns)
		change_do(run, day->change);
	if (day->down_ns != 0 && !run->has_returned && at_ns >= day->change_at_ns + day->down_ns) {
		run->has_returned = true;
		change_do(run, CHANGE_START);
	}
}

static void
sickness_begin(struct run *run)
{
	const struct bad_day *day = run->day;
	struct sim *sim = run->sim;
	struct host *host = &sim->host[day->sick];

	if (day->ambush != TOTEM_IDLE) {
		change_do(run, day->change);
		while (totem_state(host->totem) != day->ambush && sim_step(sim))
			continue;
	}
	record_note(sim, "the sickness begins");
	run->begun_ns = sim->now_ns;
	host->in = day->in;
	host->out = day->out;
	host->cost_ns += day->cost_ns;
}

/* An excluded node must return, at the latest after a back-off as long as the day. */
static void
sickness_end(struct run *run)
{
	struct host *host = &run->sim->host[run->day->sick];

	record_note(run->sim, "the sickness ends");
	outage_set(run, false);
	host->in = host->out = (struct cable) { .loss_ppm = 0 };
	host->cost_ns -= run->day->cost_ns;
	CHECKED("the cluster recovers");
	if (sim_run_until(run->sim, sim_settled, wait_limit_ns(run->day)))
		return;
	if (run->may_exclude && sim_run_until(run->sim, sim_settled, run->day->span_ns))
		(void) EXCUSED("an excluded node returns after its back-off");
	else
		FAIL(run, "the cluster does not recover");
}

/* --- a day --- */

/* The timing is that of a file with a quorum provider. */
static void
cluster_start(struct run *run, FILE *story)
{
	const struct bad_day *day = run->day;
	struct sim *sim = run->sim = sim_new(&(struct sim_options) { .seed = day->seed,
	    .nodes = day->nodes, .calm = true, .story = story });

	sim->prng.state += day->draw * UINT64_C(0xd1342543de82ef95);
	sim->sick.bypass = day->bypass;
	sim->links.count = day->links;
	sim->network.delay_ns = day->delay_ns;
	sim->timing_default = false;
	sim->timing.token_ns = day->silence_ns * 2 / 3;
	sim->timing.silence_ns = day->silence_ns + sim->timing.heartbeat_ns;
	sim->timing.ignores_closed_port = true;
	for (uint32_t i = 0; i < day->nodes; i++) {
		host_start(sim, &sim->host[i], HOST_MISSING);
		totem_health_watch(sim->host[i].totem);
	}
	sim_run_for(sim, SEC_NS);
	if (day->change == CHANGE_START)
		host_leave(sim, &sim->host[day->other]);
	sim_run_for(sim, dice(&sim->chance, SEC_NS, 2 * SEC_NS));
}

/* A script can demand these situations. */
static void
cases_note(const struct run *run, const struct host *host)
{
	const struct host *sick = &run->sim->host[run->day->sick];

	if (host == sick)
		return;
	if (run->is_excluded)
		REACHED("the sick node is excluded");
	if (run->is_out && run->client[host->index].sent_ns != 0)
		REACHED("a healthy node waits in an outage");
}

static bool
run_passes(struct run *run, const struct bad_day *day, FILE *story, struct verdict *verdict)
{
	struct sim *sim;
	uint64_t failed_ns;
	bool passes;

	*run = (struct run) { .day = day, .may_exclude = may_be_excluded(day) };
	cluster_start(run, story);
	sim = run->sim;
	sickness_begin(run);
	while (sim->now_ns < run->begun_ns + day->span_ns && sim->check.failed == 0) {
		faults_step(run);
		for (struct host *host = sim->host; host < sim->host + day->nodes; host++) {
			if (host->totem == NULL || host->paused)
				continue;
			rings_check(run, host->index);
			leases_check(run, host);
			client_step(run, host);
			cases_note(run, host);
		}
		sim_run_for(sim, TICK_NS);
	}
	sums_check(run);
	if (sim->check.failed == 0)
		sickness_end(run);
	failed_ns = sim->now_ns;
	sim_finish(sim);
	passes = sim->check.failed == 0;
	if (!passes)
		(void) snprintf(verdict->what, sizeof verdict->what, "%s, at %" PRIu64 " ms%s",
		    sim->check.what, failed_ns / MS_NS, day->bypass ? "" : " without the bypass");
	run->sim = sim_free(sim);
	return passes;
}

static int
by_length(const void *a, const void *b)
{
	return (*(const uint64_t *) a > *(const uint64_t *) b)
	    - (*(const uint64_t *) a < *(const uint64_t *) b);
}

/* The longest wait of the sick node; under loss, the median. */
static uint64_t
own_wait_ns(struct run *run)
{
	if (run->wait_count == 0)
		return 0;
	qsort(run->wait_ns, run->wait_count, sizeof run->wait_ns[0], by_length);
	return run->wait_ns[(run->wait_count - 1) / (answered_ppm(run->day) < MILLION ? 2 : 1)];
}

/* Bound 4 is about the small messages of a member with a steady fault. */
static bool
harm_is_limited(const struct bad_day *day)
{
	if (!day->bypass || day->nodes < 3 || day->is_quiet)
		return false;
	if (day->outages > 0)
		return !EXCUSED("outages are no steady fault for bound 4");
	if (day->bulk == day->sick && day->bulk_bytes != 0)
		return !EXCUSED("the sick node sends no small messages for bound 4");
	return true;
}

/* The vote at the onset of a delay and the acknowledgement cost a round trip each. */
static bool
harm_is_excused(const struct run *without, uint64_t harm_ns)
{
	const struct bad_day *day = without->day;

	if (harm_ns <= 2 * (day->in.delay_ns + day->in.shared_ns + day->out.delay_ns
	    + day->out.shared_ns))
		return EXCUSED("the bypass costs a far node two round trips");
	if (without->is_excluded)
		return EXCUSED("the sick node is excluded without the bypass");
	return false;
}

/* Bound 4 compares the day with the same one in a ring without the bypass. */
bool
bad_day_passes(const struct bad_day *day, FILE *story, struct verdict *verdict)
{
	static struct run with, without;
	static struct bad_day plain;
	uint64_t with_ns, without_ns;
	bool is_compared;

	if (!run_passes(&with, day, story, verdict))
		return false;
	is_compared = harm_is_limited(day);
	if (is_compared)
		CHECKED("bound 4: the bypass does no harm");
	/* The second run begins a new tally. */
	for (size_t i = 0; i < day->case_count; i++)
		verdict->is_counted[i] = tally_run_has(day->reaches[i]);
	if (!is_compared)
		return true;
	with_ns = own_wait_ns(&with);
	/* Such a short wait passes whatever the other ring does. */
	if (day->change != CHANGE_NONE && with_ns <= HARM_NS)
		return true;
	plain = *day;
	plain.bypass = false;
	if (!run_passes(&without, &plain, NULL, verdict))
		return false;
	without_ns = own_wait_ns(&without);
	if (with_ns <= without_ns + HARM_NS || harm_is_excused(&without, with_ns - without_ns))
		return true;
	(void) snprintf(verdict->what, sizeof verdict->what, "bound 4: the sick node waits %" PRIu64
	    " ms, and %" PRIu64 " ms without the bypass", with_ns / MS_NS, without_ns / MS_NS);
	return false;
}

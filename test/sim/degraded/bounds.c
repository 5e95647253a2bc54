/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Plays the faults of a bad day while the bounds of exec/totem/PROTOCOL.md are checked, and
 * compares it with the same day without the bypass.  All checkers of the order run, too.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "exec/totem/wire/wire.h"
#include "test/sim/degraded/bounds_run.h"

#define HARM_NS		(2 * SEC_NS)
#define HARM_DRAWS	5u
#define VERY_SLOW_NS	(900 * MS_NS)	/* for a round trip */
#define VERY_LOSSY_PPM	100000u		/* of the round trips succeed */
#define FRAME_TYPE_AT	5u

/* --- the faults --- */

static void
outage_set(struct run *run, struct patient *patient, bool on)
{
	const struct sickness *sick = patient->sickness;
	struct host *host = &run->sim->host[sick->node];

	if (on)
		run->outage_ns = run->sim->now_ns;
	if (on == patient->is_out)
		return;
	record_note(run->sim, "the outage of %u %s", host->node_id, on ? "begins" : "ends");
	patient->is_out = on;
	if (on) {
		patient->outages++;
		run->fault_ns = run->sim->now_ns;
		members_on_fault(run, sick->node);
	}
	host->deaf = on && (sick->outage & OUTAGE_IN) != 0;
	host->mute = on && (sick->outage & OUTAGE_OUT) != 0;
	if (sick->outage == OUTAGE_PAUSE)
		(on ? host_pause : host_resume)(run->sim, host);
}

/* Tells the core what votequorum would tell it. */
static void
daemon_start(const struct run *run, struct host *host, enum host_storage storage)
{
	const struct bad_day *day = run->day;
	uint32_t votes[BAD_NODES_MAX];

	host_start(run->sim, host, storage);
	totem_health_watch(host->totem);
	for (uint32_t i = 0; i < day->nodes; i++)
		votes[i] = day_votes(day, i);
	totem_votes_set(host->totem, day_expected_votes(day), run->sim->node_ids, votes,
	    day->nodes);
	totem_probation_allow(host->totem, day_is_exclusive(day));
	if (day->quorum == BAD_TIE_BREAKER)
		totem_tie_set(host->totem, day->breaker + 1);
	else if (day->quorum == BAD_TWO_NODE || day->quorum == BAD_DEVICE)
		totem_tie_set(host->totem, host->node_id);
}

static void
node_change(struct run *run, uint32_t node, enum change change)
{
	struct sim *sim = run->sim;
	struct host *host = &sim->host[node];

	partial_on_change(run, node, change);
	run->fault_ns = sim->now_ns;
	members_on_fault(run, host->index);
	if (change != CHANGE_RELOAD)
		run->client[host->index] = (struct client) { .periods = 0 };
	if (change == CHANGE_STOP) {
		host_leave(sim, host);
	} else if (change == CHANGE_START) {
		daemon_start(run, host, HOST_INTACT);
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
change_do(struct run *run, enum change change)
{
	if (run->changed_ns == 0)
		run->changed_ns = run->sim->now_ns;
	node_change(run, run->day->other, change);
}

static void
restart_step(struct run *run, uint64_t at_ns)
{
	const struct bad_day *day = run->day;
	const uint32_t done = run->partial.restart_steps;
	const uint32_t count = day->restart_down_ns != 0 ? 2 : 1;

	if (day->restart_id == 0 || done == count
	    || at_ns < day->restart_at_ns + done * day->restart_down_ns)
		return;
	run->partial.restart_steps++;
	node_change(run, day->restart_id - 1, done == 0 ? CHANGE_STOP : CHANGE_START);
}

static void
sickness_step(struct run *run, struct patient *patient)
{
	const struct sickness *sick = patient->sickness;
	const uint64_t period_ns = sick->outage_ns + sick->between_ns;
	const uint64_t at_ns = run->sim->now_ns - run_outage_ns(run, sick, 0);
	struct host *host = &run->sim->host[sick->node];

	if (!patient->has_begun && run->sim->now_ns >= run->begun_ns + sick->at_ns) {
		record_note(run->sim, "the sickness of %u begins", host->node_id);
		patient->has_begun = true;
		patient->measured_from_ns = run->sim->now_ns;
		run->fault_ns = run->sim->now_ns;
		host->in = sick->in;
		host->out = sick->out;
		host->cost_ns += sick->cost_ns;
	}
	outage_set(run, patient, at_ns < sick->outages * period_ns
	    && at_ns % period_ns + TICK_NS <= sick->outage_ns);
}

static void
faults_step(struct run *run)
{
	const struct bad_day *day = run->day;
	const uint64_t at_ns = run->sim->now_ns - run->begun_ns;

	for (uint32_t i = 0; i < day->sick_count && !day->is_partial; i++)
		sickness_step(run, &run->patient[i]);
	restart_step(run, at_ns);
	if (day->change != CHANGE_NONE && run->changed_ns == 0 && at_ns >= day->change_at_ns)
		change_do(run, day->change);
	if (day->down_ns != 0 && run->returned_ns == 0
	    && at_ns >= day->change_at_ns + day->down_ns) {
		run->returned_ns = run->sim->now_ns;
		change_do(run, CHANGE_START);
	}
	if (day->is_partial)
		partial_step(run);
}

static void
probe_count(struct run *run, uint32_t node, const struct cable *cable)
{
	const struct sickness *sick = bad_day_sickness(run->day, node);
	struct patient *patient;

	if (sick == nullptr)
		return;
	patient = &run->patient[sick - run->day->sick];
	patient->probes.sent++;
	if (cable->free_ns <= run->sim->now_ns + cable->queue_ns)
		return;
	patient->probes.dropped++;
	patient->dropped_ns = run->sim->now_ns;
}

/* Keeps a LEAVE from all nodes but the listener, and counts the probes that meet a full queue. */
static enum sim_verdict
frame_filter(struct sim *sim, uint32_t from, uint32_t to, const uint8_t *data, size_t len)
{
	struct run *run = sim->app_state;
	const uint8_t type = len > FRAME_TYPE_AT ? data[FRAME_TYPE_AT] : 0;
	const bool is_listener = run->day->listener_id == 0 || run->day->listener_id == to + 1;

	if (type == WIRE_LEAVE && from == run->day->other && !is_listener)
		return FRAME_DROP;
	if (type == WIRE_PROBE || type == WIRE_PROBE_ACK) {
		probe_count(run, from, &sim->host[from].out);
		probe_count(run, to, &sim->host[to].in);
	}
	return FRAME_PASS;
}

static void
day_begin(struct run *run)
{
	const struct bad_day *day = run->day;
	struct sim *sim = run->sim;

	for (uint32_t i = 0; i < day->sick_count; i++)
		run->patient[i] = (struct patient) { .sickness = &day->sick[i],
		    .may_be_silent = sickness_may_be_silent(day, &day->sick[i]) };
	sim->app_state = run;
	sim->filter = frame_filter;
	run->begun_ns = sim->now_ns;
	if (day->ambush != TOTEM_IDLE) {
		change_do(run, day->change);
		while (totem_state(sim->host[day->sick->node].totem) != day->ambush
		    && sim->now_ns < run->begun_ns + 2 * day->silence_ns && sim_step(sim))
			continue;
	}
	record_note(sim, "the day begins");
	run->begun_ns = sim->now_ns;
	sim->network.loss = day->loss_ppm;
}

/* An excluded node must return, at the latest after a back-off as long as the day. */
static void
day_end(struct run *run)
{
	const struct bad_day *day = run->day;
	bool may_be_apart;

	record_note(run->sim, "the day ends");
	run->sim->network.loss = 0;
	for (struct patient *p = run->patient; p < run->patient + day->sick_count; p++) {
		struct host *host = &run->sim->host[p->sickness->node];

		outage_set(run, p, false);
		host->in = host->out = (struct cable) { .loss_ppm = 0 };
		if (p->has_begun)
			host->cost_ns -= p->sickness->cost_ns;
	}
	CHECKED("the cluster recovers");
	if (sim_run_until(run->sim, sim_settled, day_deadline_ns(day) + day_change_ns(day)))
		return;
	may_be_apart = members_may_be_apart(run);
	if (!sim_run_until(run->sim, sim_settled, day->span_ns))
		check_fail(&run->sim->check, V14_LIVENESS, "the cluster does not recover");
	else if (may_be_apart)
		(void) EXCUSED("an excluded node returns after its back-off");
	else
		violation_note(run, VIOLATION_RECOVERY, 0, 0, "the cluster recovers");
}

/* --- a day --- */

/* The daemon passes the verdict of its quorum engine to the ring, whose waits depend on it. */
static void
quorum_report(struct run *run, const struct host *host)
{
	struct client *client = &run->client[host->index];
	const uint64_t now_ns = host_clock(run->sim, host);
	const struct totem_member *member;
	uint32_t givers = 0;
	size_t count;

	if (run->day->has_no_provider || host->totem == nullptr || host->paused)
		return;
	member = totem_members(host->totem, &count);
	for (size_t i = 0; i < count; i++)
		if (totem_lease_ns(host->totem, member[i].node_id) > now_ns)
			givers |= 1u << (member[i].node_id - 1);
	client->lacks_quorum = !run_is_quorum(run, givers);
	totem_standing(host->totem, 0, client->lacks_quorum ? TOTEM_INQUORATE : TOTEM_QUORATE);
}

static void
inquorate_count(struct run *run)
{
	const uint32_t running = run_running(run);

	for (uint32_t i = 0; i < run->day->nodes; i++) {
		const bool is_awake = (running >> i & 1) != 0 && !run->sim->host[i].paused;

		if (is_awake && !run->client[i].lacks_quorum)
			return;
	}
	if (day_has_quorum(run->day, running))
		run->figures.inquorate_ns += TICK_NS;
}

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
	for (uint32_t i = 0; i < day->sick_count; i++)
		sim->links.local.multicast |= day->sick[i].filter.scope != SCOPE_MEMBER;
	sim->network.delay_ns = day->delay_ns;
	sim->timing_default = false;
	sim->timing.token_ns = day->silence_ns * 2 / 3;
	sim->timing.silence_ns = day->silence_ns + sim->timing.heartbeat_ns;
	sim->timing.ignores_closed_port = true;
	for (uint32_t i = 0; i < day->nodes; i++)
		daemon_start(run, &sim->host[i], HOST_MISSING);
	sim_run_for(sim, SEC_NS);
	if (day->change == CHANGE_START)
		host_leave(sim, &sim->host[day->other]);
	for (uint32_t i = day->nodes - day->off_count; i < day->nodes; i++)
		host_leave(sim, &sim->host[i]);
	sim_run_for(sim, dice(&sim->chance, SEC_NS, 2 * SEC_NS));
}

static void
checks_step(struct run *run)
{
	if (run->day->is_partial) {
		partial_members_check(run);
		waits_check(run);
		partial_waits_check(run);
	} else {
		members_check(run);
		flapping_check(run);
		waits_check(run);
	}
}

static bool
day_goes_on(const struct run *run)
{
	return run->sim->now_ns < run->begun_ns + run->day->span_ns
	    || (run->day->is_partial && partial_goes_on(run));
}

/* Adds the violations of one run to the verdict.  Returns false if the run was aborted. */
static bool
run_play(struct run *run, const struct bad_day *day, uint32_t variant, FILE *story,
    struct verdict *verdict)
{
	struct sim *sim;
	bool is_complete;

	*run = (struct run) { .day = day, .verdict = verdict, .variant = variant,
	    .stall_ns = NEVER };
	cluster_start(run, story);
	sim = run->sim;
	day_begin(run);
	while (sim->check.failed == 0 && day_goes_on(run)) {
		faults_step(run);
		checks_step(run);
		for (uint32_t i = 0; i < day->nodes; i++)
			quorum_report(run, &sim->host[i]);
		inquorate_count(run);
		sim_run_for(sim, TICK_NS);
	}
	waits_sum_check(run);
	if (variant == 0)
		verdict->figures = run->figures;
	if (sim->check.failed == 0)
		day_end(run);
	sim_finish(sim);
	is_complete = sim->check.failed == 0;
	if (!is_complete)
		violation_note(run, VIOLATION_PROPERTY, 0, 0, "V%u: %s", sim->check.failed,
		    sim->check.what);
	run->sim = sim_free(sim);
	return is_complete;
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
	const bool has_loss = sickness_answered_ppm(run->day->sick) < MILLION;

	if (run->wait_count == 0)
		return 0;
	qsort(run->wait_ns, run->wait_count, sizeof run->wait_ns[0], by_length);
	return run->wait_ns[(run->wait_count - 1) / (has_loss ? 2 : 1)];
}

/* Bound 7 is about the small messages of the only sick member, if it has a steady fault. */
static bool
harm_is_limited(const struct bad_day *day)
{
	if (day->sick_count != 1 || day->loss_ppm != 0 || day->is_partial)
		return false;
	if (!day->bypass || day->nodes < 3 || day->sick->is_quiet)
		return false;
	if (day->sick->outages > 0)
		return !EXCUSED("outages are no steady fault for bound 7");
	if (day->bulk == day->sick->node && day->bulk_bytes != 0)
		return !EXCUSED("the sick node sends no small messages for bound 7");
	return true;
}

/* The vote at the onset of a delay and the acknowledgement cost a round trip each. */
static bool
harm_is_excused(const struct run *without, uint64_t harm_ns)
{
	const struct sickness *sick = without->day->sick;
	const bool is_extreme = sickness_trip_ns(sick) >= VERY_SLOW_NS
	    || sickness_answered_ppm(sick) < VERY_LOSSY_PPM;

	if (harm_ns <= 2 * (sick->in.delay_ns + sick->in.shared_ns + sick->out.delay_ns
	    + sick->out.shared_ns))
		return EXCUSED("the bypass costs a far node two round trips");
	if (is_extreme && !without->day->demands_usual)
		return EXCUSED("bound 7 has no time for a very slow or very lossy node");
	if (without->is_excluded)
		return EXCUSED("the sick node is excluded without the bypass");
	return false;
}

/* Returns how much longer the sick node waits than without the bypass, or 0 if that is allowed. */
static uint64_t
harm_find_ns(struct run *with)
{
	static struct run without;
	static struct bad_day plain;
	const uint64_t with_ns = own_wait_ns(with);
	uint64_t without_ns;

	/* Such a short wait passes whatever the other ring does. */
	if (with->day->change != CHANGE_NONE && with_ns <= HARM_NS)
		return 0;
	plain = *with->day;
	plain.bypass = false;
	if (!run_play(&without, &plain, with->variant | VARIANT_NO_BYPASS, nullptr, with->verdict))
		return 0;
	without_ns = own_wait_ns(&without);
	if (with_ns <= without_ns + HARM_NS || harm_is_excused(&without, with_ns - without_ns))
		return 0;
	return with_ns - without_ns;
}

/* Under loss a few waits decide the median, and a change may need a further attempt by chance.  So
 * the harm of one draw must show in most draws. */
static bool
harm_is_chance(const struct bad_day *day, struct verdict *verdict)
{
	static struct run with;
	static struct bad_day again;
	uint32_t count = 1;

	if (sickness_answered_ppm(day->sick) == MILLION && day->change == CHANGE_NONE)
		return false;
	for (again = *day, again.draw++; again.draw < day->draw + HARM_DRAWS; again.draw++) {
		if (!run_play(&with, &again, VARIANT_LATER_DRAW, nullptr, verdict))
			return false;
		count += harm_find_ns(&with) != 0;
	}
	return 2 * count < HARM_DRAWS && EXCUSED("few draws show harm from the bypass");
}

static void
harm_check(struct run *with)
{
	const uint64_t with_ns = own_wait_ns(with), harm_ns = harm_find_ns(with);
	struct violation *v;

	if (harm_ns == 0 || harm_is_chance(with->day, with->verdict))
		return;
	v = violation_note(with, VIOLATION_BYPASS, 7, 1u << with->day->sick->node,
	    "it waits %" PRIu64 " ms, and %" PRIu64 " ms without the bypass", with_ns / MS_NS,
	    (with_ns - harm_ns) / MS_NS);
	v->excess_ns = harm_ns - HARM_NS;
}

bool
bad_day_passes(const struct bad_day *day, FILE *story, struct verdict *verdict)
{
	static struct run with;
	bool is_compared;

	verdict->count = 0;
	verdict->is_unusual = false;
	if (!run_play(&with, day, 0, story, verdict))
		return false;
	is_compared = harm_is_limited(day);
	if (is_compared)
		CHECKED("bound 7: the bypass does no harm");
	/* The second run begins a new tally. */
	for (size_t i = 0; i < day->case_count; i++)
		verdict->is_counted[i] = tally_run_has(day->reaches[i]);
	if (is_compared)
		harm_check(&with);
	return verdict->count == 0;
}

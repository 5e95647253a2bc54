/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Chooses and plays an everyday history.  Each seed has some of the kinds of events.  Half of the
 * events begin while the one before still goes on.  In a third of the seeds, faults of single
 * nodes spare a set that holds quorum.
 * The modes of a seed add to that:
 *
 *   SIM_HICCUPS   Nodes pause or are cut off for a tolerated time just when a ring changes.
 *   SIM_LOSS      The network loses up to 2 % of all frames.
 *   SIM_ONE_WAY   Nodes cannot send, or cannot receive.
 *   SIM_TIE       The files have auto_tie_breaker.
 *   SIM_LISTS     A node is deleted from the list, and added again.
 *   SIM_PATIENCE  The files have a short silence_timeout, and most events follow a request for
 *                 patience.
 *   SIM_MISSED    The events of everyday_missed.c replace those of this file.
 */
#include <stdlib.h>

#include "exec/base/assert.h"
#include "test/sim/quorum/everyday.h"

#define EVENT_SECONDS	5u	/* --seconds gives one event for each of these */
#define AIM_NS		(500 * US_NS)
#define SLEW_PPM	490u

/* --- time --- */

/* A turn with a host begins a hiccup of that host. */
void
later(struct sim *sim, uint64_t span_ns, enum act_kind kind, uint32_t hosts, uint32_t value)
{
	struct day *day = day_of(sim);
	uint32_t at = day->step_count++;

	cs_assert(at < DAY_STEPS_MAX);
	for (; at > 0 && day->step[at - 1].at_ns <= sim->now_ns + span_ns; at--)
		day->step[at] = day->step[at - 1];
	day->step[at] = (struct day_step) { sim->now_ns + span_ns, kind, hosts, value };
}

static uint64_t
tolerance_ns(const struct sim *sim)
{
	return patience_promised_ns(sim) != 0 ? patience_promised_ns(sim)
	    : day_of(sim)->file[day_of(sim)->file_count - 1].tolerance_ns;
}

static void
hiccup_begin(struct sim *sim, uint32_t hosts, bool is_cut)
{
	const struct host *host = &sim->host[__builtin_ctz(hosts)];
	const uint64_t span_ns = dice_scaled(&sim->chance, 200 * MS_NS, tolerance_ns(sim) * 9 / 10);

	if (host->paused || host->island != 0)
		return;
	later(sim, 0, is_cut ? ACT_DAY_ISOLATE : ACT_DAY_FREEZE, hosts, 0);
	later(sim, span_ns, is_cut ? ACT_DAY_ISLAND : ACT_DAY_RESUME, hosts, 0);
}

/* The result changes when a node enters another state or ring. */
static uint64_t
states_sum(const struct sim *sim)
{
	uint64_t sum = 0;

	EACH_HOST(i, day_of(sim)->all) {
		if (sim->host[i].totem != nullptr)
			sum += sim->history.proc[sim->host[i].proc].state
			    + 8 * sim->history.proc[sim->host[i].proc].period_count;
	}
	return sum;
}

/* Runs until shortly before that time.  Returns true if it has stopped for a hiccup. */
static bool
hiccup_aim(struct sim *sim, uint64_t until_ns)
{
	struct day *day = day_of(sim);
	struct prng *prng = &sim->chance;

	while (day->hiccups > 0 && sim->now_ns + AIM_NS < until_ns && sim->check.failed == 0) {
		const uint64_t sum = states_sum(sim);
		uint64_t delay_ns;
		uint32_t host;

		sim_run_for(sim, AIM_NS);
		if (sum == states_sum(sim) || !dice_ppm(prng, 200000))
			continue;
		day->hiccups--;
		delay_ns = dice_scaled(prng, 100 * US_NS, tolerance_ns(sim));
		host = (uint32_t) prng_below(prng, sim->node_count);
		later(sim, delay_ns, ACT_DAY_TURN, 1u << host, dice_ppm(prng, 300000));
		day_act(sim, &(struct act) { .kind = ACT_DAY_LOOK });
		return true;
	}
	return false;
}

void
play_for(struct sim *sim, uint64_t span_ns)
{
	struct day *day = day_of(sim);
	const uint64_t end_ns = sim->now_ns + span_ns;

	while (sim->now_ns < end_ns && sim->check.failed == 0) {
		struct day_step step = { .kind = ACT_DAY_TURN,
		    .at_ns = end_ns - sim->now_ns < DAY_LOOK_NS ? end_ns
		    : sim->now_ns + DAY_LOOK_NS };

		if (day->step_count > 0 && day->step[day->step_count - 1].at_ns <= step.at_ns)
			step = day->step[day->step_count - 1];
		if (hiccup_aim(sim, step.at_ns))
			continue;
		if (day->step_count > 0 && day->step[day->step_count - 1].at_ns == step.at_ns)
			day->step_count--;
		sim_run_for(sim, step.at_ns - sim->now_ns);
		day_act(sim, &(struct act) { .kind = step.kind, .hosts = step.hosts,
		    .value = step.value });
		if (step.kind == ACT_DAY_TURN && step.hosts != 0)
			hiccup_begin(sim, step.hosts, /* is_cut= */ step.value != 0);
	}
}

/* Plays the remaining steps, and goes on until no reason to wait is left. */
void
play_out(struct sim *sim)
{
	uint32_t looks = 0;

	do {
		play_for(sim, DAY_LOOK_NS);
		if (++looks == 3600 * SEC_NS / DAY_LOOK_NS)
			judge_fail(sim, C17_PROGRESS, "the cluster does not come to rest");
	} while (sim->check.failed == 0
	    && (day_of(sim)->step_count > 0 || !progress_is_checked(sim)));
}

/* --- events --- */

/* A fault is short, just tolerated, ends while the nodes react, or outlasts all their waits. */
static uint64_t
span_choose(struct sim *sim)
{
	const uint64_t limit_ns = tolerance_ns(sim);

	switch (prng_below(&sim->chance, 5)) {
	case 0:
		return dice_scaled(&sim->chance, 20 * MS_NS, limit_ns);
	case 1:
		return dice(&sim->chance, limit_ns * 9 / 10, limit_ns - MS_NS);
	case 2:
		return limit_ns + dice(&sim->chance, 0, SEC_NS);
	default:
		return limit_ns + 2 * DAY_REPAIR_NS
		    + dice(&sim->chance, 0, SEC_NS + 3 * day_of(sim)->device_ns);
	}
}

static uint32_t
one_host(struct sim *sim)
{
	uint32_t host = (uint32_t) prng_below(&sim->chance, sim->node_count);

	while ((day_of(sim)->spared >> host & 1) != 0)
		host = (host + 1) % sim->node_count;
	return 1u << host;
}

static uint32_t
some_hosts(struct sim *sim)
{
	uint32_t hosts = 0;

	for (uint64_t left = dice(&sim->chance, 1, sim->node_count - 1); left > 0; left--)
		hosts |= one_host(sim);
	return hosts;
}

void
end_later(struct sim *sim, uint64_t span_ns, uint32_t hosts)
{
	const uint32_t how = (uint32_t) prng_below(&sim->chance, DAY_END_COUNT);

	later(sim, span_ns, ACT_DAY_STOP + how, hosts, 0);
}

static void
event_reboot(struct sim *sim)
{
	const uint32_t host = one_host(sim);

	end_later(sim, 0, host);
	later(sim, span_choose(sim), ACT_DAY_START, host, HOST_INTACT);
}

/* A node stays away, and one that was away may return. */
static void
event_absence(struct sim *sim)
{
	const uint32_t host = one_host(sim);

	end_later(sim, 0, host);
	later(sim, span_choose(sim), ACT_DAY_START, day_of(sim)->all & ~host, HOST_INTACT);
}

static void
event_rolling(struct sim *sim)
{
	uint64_t at_ns = 0;

	for (uint32_t round = 0; round < 3; round++) {
		const uint32_t host = one_host(sim);

		end_later(sim, at_ns, host);
		at_ns += dice_scaled(&sim->chance, 100 * MS_NS, SEC_NS);
		later(sim, at_ns, ACT_DAY_START, host, HOST_INTACT);
		at_ns += dice(&sim->chance, 0, 2 * DAY_REPAIR_NS);
	}
}

static void
event_pause(struct sim *sim)
{
	const uint32_t host = one_host(sim);

	later(sim, 0, dice_ppm(&sim->chance, 500000) ? ACT_DAY_FREEZE : ACT_DAY_PAUSE, host, 0);
	later(sim, span_choose(sim), ACT_DAY_RESUME, host, 0);
}

static void
event_snapshot(struct sim *sim)
{
	const uint64_t span_ns = dice(&sim->chance, SEC_NS, 3 * tolerance_ns(sim));
	const uint64_t apart_ns = dice_scaled(&sim->chance, 50 * MS_NS, tolerance_ns(sim));

	EACH_HOST(i, day_of(sim)->all) {
		later(sim, dice(&sim->chance, 0, 100 * MS_NS), ACT_DAY_FREEZE, 1u << i, 0);
		later(sim, span_ns + dice(&sim->chance, 0, apart_ns), ACT_DAY_RESUME, 1u << i, 0);
	}
}

static void
cut(struct sim *sim, uint32_t hosts, uint32_t island)
{
	const uint64_t span_ns = span_choose(sim);

	later(sim, 0, island == NONE ? ACT_DAY_ISOLATE : ACT_DAY_ISLAND, hosts, island);
	later(sim, span_ns, ACT_DAY_ISLAND, hosts, 0);
	if (dice_ppm(&sim->chance, 600000))
		return;
	later(sim, 0, ACT_DAY_LOSE_WITNESS, hosts, 0);
	later(sim, span_ns, ACT_DAY_REACH_WITNESS, hosts, 0);
}

static void
event_outage(struct sim *sim)
{
	cut(sim, day_of(sim)->all, NONE);
}

static void
event_split(struct sim *sim)
{
	cut(sim, some_hosts(sim), ++day_of(sim)->island_last);
}

/* After a split, one side may restart, and the other loses the witness. */
static void
event_witness(struct sim *sim)
{
	const struct day *day = day_of(sim);
	const uint32_t side = some_hosts(sim);
	const uint64_t lost_ns = span_choose(sim), end_ns = lost_ns + 3 * day->device_ns;

	later(sim, 0, ACT_DAY_ISLAND, side, ++day_of(sim)->island_last);
	if (dice_ppm(&sim->chance, 500000)) {
		end_later(sim, lost_ns * 8 / 10, side);
		later(sim, lost_ns * 9 / 10, ACT_DAY_START, side, HOST_INTACT);
	}
	later(sim, lost_ns, ACT_DAY_LOSE_WITNESS, day->all & ~side, 0);
	later(sim, end_ns, ACT_DAY_ISLAND, side, 0);
	later(sim, end_ns + dice(&sim->chance, 0, day->device_ns), ACT_DAY_REACH_WITNESS,
	    day->all, 0);
}

static void
file_give(struct sim *sim, uint32_t hosts, bool is_new)
{
	if (is_new)
		day_file_edit(sim);
	day_act(sim, &(struct act) { .kind = ACT_DAY_COPY, .hosts = hosts });
}

static void
event_unlike_file(struct sim *sim)
{
	const uint32_t host = one_host(sim);

	file_give(sim, host, /* is_new= */ true);
	later(sim, 0, ACT_DAY_STOP, host, 0);
	later(sim, dice(&sim->chance, 100 * MS_NS, SEC_NS), ACT_DAY_START, host, HOST_INTACT);
}

static void
event_reload(struct sim *sim)
{
	const uint32_t host = (uint32_t) prng_below(&sim->chance, sim->node_count);

	file_give(sim, day_of(sim)->all, /* is_new= */ dice_ppm(&sim->chance, 500000));
	day_act(sim, &(struct act) { .kind = ACT_DAY_RELOAD, .host = host });
	later(sim, DAY_REPAIR_NS, ACT_DAY_TURN, 0, 0);
}

/* The next event begins during the command, during patience, or around its end. */
static void
event_patience(struct sim *sim)
{
	struct prng *prng = &sim->chance;
	const uint32_t host = (uint32_t) prng_below(prng, sim->node_count);
	const uint64_t span_ns = dice_ppm(prng, 100000) ? 0
	    : dice_scaled(prng, SEC_NS, 20 * SEC_NS);

	day_act(sim, &(struct act) { .kind = ACT_DAY_PATIENCE, .host = host,
	    .value = span_ns / SEC_NS });
	play_for(sim, dice_ppm(prng, 200000) ? dice_scaled(prng, 100 * US_NS, 500 * MS_NS)
	    : dice(prng, 300 * MS_NS, span_ns + SEC_NS));
}

static void
event_one_way(struct sim *sim)
{
	const uint32_t host = one_host(sim);

	later(sim, 0, (enum act_kind) dice(&sim->chance, ACT_DAY_DEAF, ACT_DAY_MUTE), host, 0);
	later(sim, span_choose(sim), ACT_DAY_TWO_WAY, host, 0);
}

uint32_t
day_hosts_behind(struct sim *sim)
{
	uint32_t behind = 0;

	EACH_HOST(i, day_of(sim)->listed) {
		if (cpg_node_of(sim, i)->file_used != day_of(sim)->file_count - 1)
			behind |= 1u << i;
	}
	return behind;
}

/* The administrator repeats a reload that a fault has held up. */
void
day_reload_complete(struct sim *sim)
{
	struct day *day = day_of(sim);
	const struct day_file *before = &day->file[day->file_count > 1 ? day->file_count - 2 : 0];
	uint32_t behind = day->listed;

	for (uint32_t tries = 0; tries < 3 && behind != 0; tries++) {
		day_act(sim, &(struct act) { .kind = ACT_DAY_RELOAD, .host = 0 });
		later(sim, DAY_REPAIR_NS + tries * before->long_ns, ACT_DAY_TURN, 0, 0);
		play_out(sim);
		behind &= day_hosts_behind(sim);
	}
	if (behind != 0)
		judge_fail(sim, C17_PROGRESS, "the hosts %x do not take the new node list", behind);
}

/* As the manual demands, a node is stopped before it is deleted, and started before the reload
 * that adds it.  All other nodes run meanwhile. */
static void
event_list(struct sim *sim)
{
	struct day *day = day_of(sim);
	const bool adds = day->listed != day->all;
	const uint32_t host = adds ? day->all & ~day->listed
	    : 1u << dice(&sim->chance, 1, sim->node_count - 1);

	play_out(sim);
	later(sim, 0, ACT_DAY_START, day->listed, HOST_INTACT);
	play_out(sim);
	end_later(sim, 0, host);
	play_out(sim);
	day_act(sim, &(struct act) { .kind = adds ? ACT_DAY_ADD : ACT_DAY_DELETE,
	    .host = (uint32_t) __builtin_ctz(host) });
	file_give(sim, day->listed, /* is_new= */ true);
	later(sim, 0, ACT_DAY_START, host, HOST_INTACT);
	play_for(sim, dice(&sim->chance, MS_NS, SEC_NS));
	day_reload_complete(sim);
	day_act(sim, &(struct act) { .kind = ACT_DAY_LIST_DONE });
	later(sim, DAY_LOOK_NS, ACT_DAY_TURN, 0, 0);
}

static void (*const events[])(struct sim *sim) = { event_reboot, event_absence, event_rolling,
    event_pause, event_snapshot, event_outage, event_split, event_witness, event_unlike_file,
    event_reload };

#define EVENT_KINDS	(sizeof events / sizeof *events)

/* The votes of a device depend on the number of nodes, and so does a witness.  Their list
 * stays the same. */
static void
event_begin(struct sim *sim, uint64_t kind)
{
	const struct day *day = day_of(sim);

	if ((sim->modes & MODE_ONE_WAY) != 0 && dice_ppm(&sim->chance, 333333))
		event_one_way(sim);
	else if ((sim->modes & MODE_LISTS) != 0 && sim->node_count > 2 && day->device_votes == 0
	    && !day->has_blocks && day->file_count < FILES_MAX && dice_ppm(&sim->chance, 333333))
		event_list(sim);
	else
		events[kind](sim);
}

/* The storage becomes slow for some nodes, the daemons get time to notice that, and a half ends. */
static void
forecast_try(struct sim *sim)
{
	struct prng *prng = &sim->chance;
	const uint32_t all = day_of(sim)->all;
	const uint32_t slow = dice_ppm(prng, 500000) ? all : (uint32_t) dice(prng, 0, all);
	uint32_t half = 0;

	later(sim, 0, ACT_DAY_SLOW_WITNESS, slow, (uint32_t) dice_scaled(prng, 100, 1500));
	play_for(sim, dice(prng, 14 * SEC_NS, 20 * SEC_NS));
	while (2 * (uint32_t) __builtin_popcount(half) < sim->node_count)
		half |= 1u << prng_below(prng, sim->node_count);
	end_later(sim, 0, half);
	play_for(sim, tolerance_ns(sim) + 10 * SEC_NS);
	play_out(sim);
}

/* --- a run --- */

static void
network_choose(struct sim *sim)
{
	sim->network.loss = sim->network.corrupt = 0;
	if ((sim->modes & MODE_LOSS) != 0)
		sim->network.loss = dice_scaled(&sim->chance, 1000, 20000);
	if (sim->network.delay_ns > MS_NS)
		sim->network.delay_ns = sim->network.jitter_ns = MS_NS;
	sim->usual = sim->network;
	EACH_HOST(i, day_of(sim)->all)
		sim->host[i].frame_bytes = 1472;
}

/* The record gets the acts of this history, and not the smaller ones of which they consist. */
static void
record_take_over(struct sim *sim)
{
	struct plan *record = sim->record;

	day_of(sim)->record = record;
	sim->record = nullptr;
	record->world.loss = sim->usual.loss;
	record->world.delay_ns = sim->usual.delay_ns;
	record->world.jitter_ns = sim->usual.jitter_ns;
	record->world.corrupt = record->world.learn_peers = record->world.last_words = 0;
	EACH_HOST(i, day_of(sim)->all) {
		record->host[i].node_id = sim->host[i].node_id;
		record->host[i].frame_bytes = sim->host[i].frame_bytes;
	}
}

static void
clock_choose(struct sim *sim, const struct host *host)
{
	const bool timers_slow = dice_ppm(&sim->chance, 200000);
	const int64_t ppm = ((int64_t) dice(&sim->chance, 0, 2) - 1) * SLEW_PPM;

	if (ppm != host->clock_ppm || timers_slow != host->timers_slow)
		day_act(sim, &(struct act) { .kind = ACT_DAY_SLEW, .host = host->index,
		    .value = (uint64_t) ppm, .other = timers_slow });
}

void
day_init(struct sim *sim)
{
	struct day *day = util_alloc(sizeof *day);

	if (sim->node_count < 2 || sim->node_count > DAY_NODES_MAX) {
		(void) fprintf(stderr, "SIM_QUORUM=progress needs 2 to %u nodes.\n", DAY_NODES_MAX);
		exit(2);
	}
	if (sim->options.plan != nullptr
	    && (sim->options.plan->world.setup & SETUP_PROGRESS) == 0) {
		(void) fputs("The scenario lacks the line \"mode SIM_QUORUM=progress\".\n", stderr);
		exit(2);
	}
	cpg_of(sim)->day = day;
	cpg_of(sim)->ring_bytes = 1u << 20;	/* Such blocks are mapped, and not cleared. */
	day->all = day->listed = day->listed_before = (1u << sim->node_count) - 1;
	if (sim->options.plan == nullptr)
		network_choose(sim);
	sim->learn_peers = sim->timing_default = false;
	sim->last_words = true;
	/* All links fail together here, so more of them would mostly add probes. */
	sim->links.count = sim->links.count > 2 ? 2 : 1;
	EACH_HOST(i, day->all)
		sim->host[i].node_id = sim->node_ids[i] = i + 1;
	if (sim->record != nullptr)
		record_take_over(sim);
	day_files_init(sim);
	day->progress = progress_new(day);
	day->forecast = forecast_new();
	if (dice_ppm(&sim->chance, 333333))
		while (!day_holds(day, day->spared, /* device= */ true))
			day->spared |= one_host(sim);
	if (day->spared == day->all)
		day->spared = 0;
}

void
day_run(struct sim *sim)
{
	const struct day *day = day_of(sim);
	struct prng *prng = &sim->chance;
	const uint64_t kinds = dice(prng, 1, (1u << EVENT_KINDS) - 1);

	EACH_HOST(i, day->all)
		later(sim, dice(prng, 1, 500 * MS_NS), ACT_DAY_START, 1u << i, HOST_MISSING);
	play_out(sim);
	if ((sim->modes & MODE_MISSED) != 0) {
		missed_run(sim);
		return;
	}
	if ((sim->modes & MODE_ADDED) != 0) {
		added_run(sim);
		return;
	}
	for (uint64_t s = 0; s < sim->options.seconds && sim->check.failed == 0;) {
		const uint64_t kind = prng_below(prng, EVENT_KINDS);

		if ((kinds >> kind & 1) == 0)
			continue;
		s += EVENT_SECONDS;
		EACH_HOST(i, day->all)
			clock_choose(sim, &sim->host[i]);
		day_of(sim)->hiccups = (sim->modes & MODE_HICCUPS) != 0 ? 2 : 0;
		if ((sim->modes & MODE_PATIENCE) != 0 && dice_ppm(prng, 600000))
			event_patience(sim);
		event_begin(sim, kind);
		if (dice_ppm(prng, 500000) && day->step_count < DAY_STEPS_MAX / 2)
			play_for(sim, dice(prng, 1, day->step[0].at_ns - sim->now_ns + SEC_NS));
		else
			play_out(sim);
	}
	play_out(sim);
	later(sim, 0, ACT_DAY_START, day->all, HOST_INTACT);
	day_finish(sim);
	if (day->has_blocks)
		forecast_try(sim);
	if (sim->check.failed == 0)
		day_act(sim, &(struct act) { .kind = ACT_DAY_END });
}

void
day_finish(struct sim *sim)
{
	play_out(sim);
	play_for(sim, day_of(sim)->patience.left_ns);
}

void
day_done(struct sim *sim)
{
	if (day_of(sim) != nullptr) {
		free(day_of(sim)->progress);
		free(day_of(sim)->forecast);
	}
	free(day_of(sim));
}

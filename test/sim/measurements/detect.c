/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Measures the quality of the failure detector with the terms of Chen, Toueg and Aguilera ("On the
 * quality of service of failure detectors", 2002).  The detection time T_D is the time from a crash
 * until a survivor gets a configuration without the dead node.  A mistake is a membership change
 * without a fault; T_MR is the time between two mistakes, and T_M is the duration of one.  Rings of
 * production cores run on virtual time in several surroundings.  The checkers of V1 to V14 are
 * active all the time.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/base/assert.h"
#include "test/sim/ring/sim.h"

#define TICK_NS			MS_NS		/* resolution of the measured times */
#define MINUTE_NS		(60 * SEC_NS)
#define HOUR_NS			(60 * MINUTE_NS)
#define LOAD_GAP_NS		(5 * MS_NS)	/* time between two messages of the cluster */
/* time for one datagram on a machine with other work */
#define LOAD_COST_NS		(200 * US_NS)
#define PLACE_COUNT		7u
#define PLACE_MAX		16u
/* from this loss on, the times are kept apart */
#define HARSH_PPM		UINT64_C(100000)

static const char usage[] =
    "usage: detect [--minutes M] [--crashes C] [--seed S] [--nodes 3|8|16|32]\n"
    "       detect --check [--silence MS] [--minutes M] [--crashes C] [--seed S]\n";

enum crash { CRASH_KILLED, CRASH_SILENT, CRASH_FROZEN, CRASH_COUNT };

struct place {
	const char *name;
	uint64_t loss_ppm, jitter_ns, pause_ns;
	bool load;
};

struct samples {
	uint64_t *value;
	size_t count, room;
};

/* Mistakes are counted at each node: T_MR is node_ns / count, and T_M is wrong_ns / count. */
struct mistakes {
	uint64_t count, excluding, wrong_ns, node_ns;
};

struct score {
	struct samples time[CRASH_COUNT];
	struct samples harsh;	/* of all kinds of crashes, at 10 % loss */
	struct mistakes mistakes[PLACE_MAX];
	uint64_t unnoticed;	/* survivors that did not notice a crash within the limit */
	/* crashes that were not tried, because the ring did not come to rest */
	uint64_t restless;
};

struct effort {
	uint64_t seed, minutes, crashes;
};

struct watch {			/* of one node, while no node has a fault */
	size_t period_count;
	bool wrong, excluding;
	uint64_t since_ns;
};

struct world {
	struct sim *sim;
	const struct place *place;
	struct prng prng;	/* for pauses, load and victims; the network has its own */
	uint64_t pause_at_ns, resume_at_ns, load_at_ns;
	uint32_t paused;	/* the paused host; NONE */
	struct watch watch[TOTEM_NODES_MAX];
};

static const uint64_t silences_ms[] = { 200, 700, 3000 };

static const struct place places[PLACE_COUNT] = {
	{ .name = "calm" },
	{ .name = "loss 2 %", .loss_ppm = 20000 },
	{ .name = "loss 10 %", .loss_ppm = 100000 },
	{ .name = "pauses 50 ms", .pause_ns = 50 * MS_NS },
	{ .name = "pauses 200 ms", .pause_ns = 200 * MS_NS },
	{ .name = "jitter 20 ms", .jitter_ns = 20 * MS_NS },
	{ .name = "loaded", .load = true },
};

static struct totem_timing
detector_timing(uint64_t silence_ns, uint32_t nodes)
{
	struct totem_timing t = totem_timing_default(nodes);

	t.silence_ns = silence_ns;
	t.heartbeat_ns = totem_heartbeat_default(silence_ns);
	if (t.probe_ns > silence_ns / 20)
		t.probe_ns = silence_ns / 20;
	return t;
}

static void
samples_add(struct samples *samples, uint64_t value)
{
	if (samples->count == samples->room)
		samples->value = util_grow(samples->value, &samples->room,
		    sizeof *samples->value);
	samples->value[samples->count++] = value;
}

static int
samples_order(const void *a, const void *b)
{
	uint64_t x = *(const uint64_t *) a, y = *(const uint64_t *) b;

	return (x > y) - (x < y);
}

/* Returns the smallest value that `percent` of the values do not exceed. */
static uint64_t
samples_at(struct samples *samples, uint64_t percent)
{
	size_t rank = (samples->count * percent + 99) / 100;

	if (samples->count == 0)
		return 0;
	qsort(samples->value, samples->count, sizeof *samples->value, samples_order);
	return samples->value[rank == 0 ? 0 : rank - 1];
}

static void
world_stop_if_violated(const struct world *w)
{
	if (w->sim->check.failed == 0)
		return;
	(void) fprintf(stderr, "detect: seed %" PRIu64 ", %" PRIu32 " nodes, %s: V%" PRIu32
	    ": %s\n", w->sim->options.seed, w->sim->node_count, w->place->name,
	    w->sim->check.failed, w->sim->check.what);
	exit(3);
}

static void
world_pauses(struct world *w)
{
	struct sim *sim = w->sim;
	struct host *host;

	if (w->paused != NONE && sim->now_ns >= w->resume_at_ns) {
		host_resume(sim, &sim->host[w->paused]);
		w->paused = NONE;
	}
	if (w->place->pause_ns == 0 || w->paused != NONE || sim->now_ns < w->pause_at_ns)
		return;
	w->pause_at_ns = sim->now_ns + dice(&w->prng, 200 * MS_NS, 2 * SEC_NS);
	host = &sim->host[prng_below(&w->prng, sim->node_count)];
	if (host->totem == nullptr || host->paused)
		return;
	host_pause(sim, host);
	w->paused = host->index;
	w->resume_at_ns = sim->now_ns + w->place->pause_ns;
}

static void
world_load(struct world *w)
{
	struct sim *sim = w->sim;
	struct host *host;

	if (!w->place->load || sim->now_ns < w->load_at_ns)
		return;
	w->load_at_ns = sim->now_ns + LOAD_GAP_NS;
	host = &sim->host[prng_below(&w->prng, sim->node_count)];
	if (host->totem == nullptr || host->paused)
		return;
	workload_want(sim, host, (uint32_t) dice_scaled(&w->prng, 64, 20000),
	    dice_ppm(&w->prng, 100000));
	host_flush(sim, host);
}

static void
world_tick(struct world *w)
{
	world_pauses(w);
	world_load(w);
	sim_run_for(w->sim, TICK_NS);
	world_stop_if_violated(w);
}

static void
world_run(struct world *w, uint64_t span_ns)
{
	for (uint64_t end_ns = w->sim->now_ns + span_ns; w->sim->now_ns < end_ns;)
		world_tick(w);
}

/* Runs until all nodes are in one ring.  The time is limited, because a detector that is too quick
 * for its surroundings never comes to rest. */
static bool
world_settle(struct world *w)
{
	uint64_t end_ns = w->sim->now_ns + 10 * SEC_NS + 5 * w->sim->timing.token_ns;

	while (check_v14_unsettled(&w->sim->history, false) != nullptr) {
		if (w->sim->now_ns >= end_ns)
			return false;
		world_tick(w);
	}
	return true;
}

static struct world *
world_new(uint64_t silence_ns, const struct place *place, uint32_t nodes, uint64_t seed)
{
	struct world *w = util_alloc(sizeof *w);
	struct sim *sim = sim_new(&(struct sim_options) {
		.seed = seed, .nodes = nodes, .calm = true,
	});

	w->sim = sim;
	w->place = place;
	w->prng.state = seed ^ UINT64_C(0x5851f42d4c957f2d);
	w->paused = NONE;
	sim->timing = detector_timing(silence_ns, nodes);
	sim->icmp_filtered = false;
	sim->network.loss = place->loss_ppm;
	sim->network.jitter_ns += place->jitter_ns;
	sim->usual = sim->network;
	for (uint32_t i = 0; place->load && i < sim->host_count; i++)
		sim->host[i].cost_ns = LOAD_COST_NS;
	for (uint32_t i = 0; i < nodes; i++)
		host_start(sim, &sim->host[i], HOST_MISSING);
	return w;
}

static struct world *
world_free(struct world *w)
{
	w->sim = sim_free(w->sim);
	free(w);
	return nullptr;
}

static const struct ring *
node_ring(const struct sim *sim, uint32_t host)
{
	const struct period *period = history_period(&sim->history, sim->host[host].proc);

	return period == nullptr ? nullptr : &sim->history.ring[period->ring];
}

static void
watch_look(struct world *w, uint32_t host, struct mistakes *mistakes)
{
	const struct proc *proc = &w->sim->history.proc[w->sim->host[host].proc];
	const struct ring *ring = node_ring(w->sim, host);
	struct watch *watch = &w->watch[host];
	bool whole = ring != nullptr && ring->member_count == w->sim->node_count;
	bool changed = proc->period_count != watch->period_count;

	if (!watch->wrong && (changed || proc->state != TOTEM_OPERATIONAL || !whole)) {
		watch->wrong = true;
		watch->excluding = false;
		watch->since_ns = w->sim->now_ns;
		mistakes->count++;
	}
	if (watch->wrong && !whole && !watch->excluding) {
		watch->excluding = true;
		mistakes->excluding++;
	}
	if (watch->wrong)
		mistakes->wrong_ns += TICK_NS;
	watch->wrong = watch->wrong && (!whole || proc->state != TOTEM_OPERATIONAL);
	watch->period_count = proc->period_count;
}

/* Counts mistakes while no node has a fault, so every membership change is a mistake. */
static void
world_watch(struct world *w, uint64_t span_ns, struct mistakes *mistakes)
{
	uint64_t end_ns = w->sim->now_ns + span_ns;

	for (uint32_t i = 0; i < w->sim->node_count; i++)
		w->watch[i] = (struct watch) {
			.period_count =
			    w->sim->history.proc[w->sim->host[i].proc].period_count,
		};
	while (w->sim->now_ns < end_ns) {
		world_tick(w);
		for (uint32_t i = 0; i < w->sim->node_count; i++)
			watch_look(w, i, mistakes);
	}
	mistakes->node_ns += span_ns * w->sim->node_count;
}

static void
crash_do(struct world *w, struct host *victim, enum crash crash)
{
	if (w->paused == victim->index)
		w->paused = NONE;
	switch (crash) {
	case CRASH_KILLED:
		host_kill(w->sim, victim);
		break;
	case CRASH_SILENT:
		host_kill(w->sim, victim);
		victim->up = false;
		break;
	case CRASH_FROZEN:
		if (!victim->paused)
			host_pause(w->sim, victim);
		break;
	case CRASH_COUNT:
		break;
	}
}

/* Measures T_D at each survivor. */
static void
crash_time(struct world *w, uint32_t victim, struct score *score, enum crash crash)
{
	bool knows[TOTEM_NODES_MAX] = { false };
	uint32_t dead = w->sim->host[victim].proc, left = w->sim->node_count - 1;
	uint64_t from_ns = w->sim->now_ns;
	uint64_t end_ns = from_ns + 10 * SEC_NS + 4 * w->sim->timing.token_ns;
	struct samples *time = w->place->loss_ppm >= HARSH_PPM ? &score->harsh :
	    &score->time[crash];

	while (left > 0 && w->sim->now_ns < end_ns) {
		world_tick(w);
		for (uint32_t i = 0; i < w->sim->node_count; i++) {
			const struct ring *ring = node_ring(w->sim, i);

			if (i == victim || knows[i] || ring == nullptr
			    || procs_have(ring->member, ring->member_count, dead))
				continue;
			knows[i] = true;
			left--;
			samples_add(time, w->sim->now_ns - from_ns);
		}
	}
	score->unnoticed += left;
}

static void
crash_try(struct world *w, struct score *score, enum crash crash)
{
	struct host *victim;

	if (!world_settle(w)) {
		score->restless++;
		return;
	}
	/* The crash must come at a random moment of the token's rest and of a heartbeat's
	 * interval. */
	world_run(w, dice(&w->prng, SEC_NS, 3 * SEC_NS));
	if (!world_settle(w)) {
		score->restless++;
		return;
	}
	victim = &w->sim->host[prng_below(&w->prng, w->sim->node_count)];
	crash_do(w, victim, crash);
	crash_time(w, victim->index, score, crash);
	if (crash == CRASH_FROZEN)
		host_resume(w->sim, victim);
	else
		host_start(w->sim, victim, HOST_INTACT);
}

static void
measure(uint64_t silence_ns, const struct place *place, uint32_t nodes,
    const struct effort *effort, struct score *score, uint32_t place_index)
{
	struct world *w = world_new(silence_ns, place, nodes, effort->seed);

	cs_assert(place_index < PLACE_MAX);
	(void) world_settle(w);
	world_watch(w, effort->minutes * MINUTE_NS, &score->mistakes[place_index]);
	for (uint64_t i = 0; i < effort->crashes; i++)
		for (enum crash crash = CRASH_KILLED; crash < CRASH_COUNT; crash++)
			crash_try(w, score, crash);
	w = world_free(w);
}

static void
score_done(struct score *score)
{
	for (int crash = 0; crash < CRASH_COUNT; crash++)
		free(score->time[crash].value);
	free(score->harsh.value);
	memset(score, 0, sizeof *score);
}

static struct mistakes
score_sum(const struct score *score)
{
	struct mistakes sum = {};

	for (uint32_t i = 0; i < PLACE_MAX; i++) {
		sum.count += score->mistakes[i].count;
		sum.excluding += score->mistakes[i].excluding;
		sum.wrong_ns += score->mistakes[i].wrong_ns;
		sum.node_ns += score->mistakes[i].node_ns;
	}
	return sum;
}

static void
table_head(void)
{
	(void) printf("| N | silence_timeout | killed | silent host | frozen | any, loss 10 %% |");
	for (uint32_t i = 0; i < PLACE_COUNT; i++)
		(void) printf(" %s |", places[i].name);
	(void) printf(" T_MR | T_M | excl. | unn. |\n|--:|--:|--:|--:|--:|--:|");
	for (uint32_t i = 0; i < PLACE_COUNT; i++)
		(void) printf("--:|");
	(void) printf("--:|--:|--:|--:|\n");
}

static void
table_time(struct samples *time)
{
	(void) printf(" %" PRIu64 " / %" PRIu64 " / %" PRIu64 " |", samples_at(time, 50) / MS_NS,
	    samples_at(time, 99) / MS_NS, samples_at(time, 100) / MS_NS);
}

static void
table_row(uint64_t silence_ns, uint32_t nodes, struct score *score)
{
	struct mistakes sum = score_sum(score);

	(void) printf("| %" PRIu32 " | %" PRIu64 " |", nodes, silence_ns / MS_NS);
	for (int crash = 0; crash < CRASH_COUNT; crash++)
		table_time(&score->time[crash]);
	table_time(&score->harsh);
	for (uint32_t i = 0; i < PLACE_COUNT; i++)
		(void) printf(" %.4g |", (double) score->mistakes[i].count * (double) HOUR_NS /
		    (double) score->mistakes[i].node_ns);
	if (sum.count == 0)
		(void) printf(" none in %.1f h | - |", (double) sum.node_ns / (double) HOUR_NS);
	else
		(void) printf(" %.3g min | %.0f ms |", (double) sum.node_ns /
		    (double) MINUTE_NS / (double) sum.count, (double) sum.wrong_ns /
		    (double) MS_NS / (double) sum.count);
	(void) printf(" %" PRIu64 " | %" PRIu64 " + %" PRIu64 " |\n", sum.excluding,
	    score->unnoticed, score->restless);
	(void) fflush(stdout);
}

/* Prints the table.  Unless the caller asks for other values, all sizes get about the same number
 * of node-minutes and survivors. */
static void
table(const struct effort *asked, uint32_t only_nodes)
{
	static const struct { uint32_t nodes, minutes, crashes; } sizes[] = {
		{ 3, 20, 10 }, { 8, 6, 4 }, { 16, 3, 2 }, { 32, 2, 1 },
	};
	struct score score = { .unnoticed = 0 };

	table_head();
	for (size_t n = 0; n < sizeof sizes / sizeof *sizes; n++) {
		struct effort effort = {
			.seed = asked->seed,
			.minutes = asked->minutes != 0 ? asked->minutes : sizes[n].minutes,
			.crashes = asked->crashes != 0 ? asked->crashes : sizes[n].crashes,
		};

		if (only_nodes != 0 && sizes[n].nodes != only_nodes)
			continue;
		for (size_t d = 0; d < sizeof silences_ms / sizeof *silences_ms; d++) {
			for (uint32_t p = 0; p < PLACE_COUNT; p++)
				measure(silences_ms[d] * MS_NS, &places[p], sizes[n].nodes, &effort,
				    &score, p);
			table_row(silences_ms[d] * MS_NS, sizes[n].nodes, &score);
			score_done(&score);
		}
	}
}

static int
expect(bool holds, const char *what, uint64_t value, uint64_t bound)
{
	(void) printf("%s - %s (%" PRIu64 ", %" PRIu64 ")\n", holds ? "ok" : "not ok", what, value,
	    bound);
	return holds ? 0 : 1;
}

/* The limits are those of the default setting. */
static int
check(const struct effort *effort, uint64_t silence_ns)
{
	static const uint64_t median_ms[CRASH_COUNT] = { 150, 850, 850 };
	static const uint64_t most_ms[CRASH_COUNT] = { 400, 1100, 1100 };
	/* index of places[]: loss, long pauses, jitter */
	static const uint32_t rough[] = { 1, 4, 5 };
	struct score score = { .unnoticed = 0 };
	int failures = 0;

	for (size_t i = 0; i < sizeof rough / sizeof *rough; i++)
		measure(silence_ns, &places[rough[i]], 5, effort, &score, rough[i]);
	for (int crash = 0; crash < CRASH_COUNT; crash++) {
		struct samples *time = &score.time[crash];

		failures += expect(time->count == 12 * effort->crashes,
		    "all survivors noticed the crash", time->count, 12 * effort->crashes);
		failures += expect(samples_at(time, 50) <= median_ms[crash] * MS_NS,
		    "half of them in time", samples_at(time, 50) / MS_NS, median_ms[crash]);
		failures += expect(samples_at(time, 100) <= most_ms[crash] * MS_NS,
		    "the last one in time", samples_at(time, 100) / MS_NS, most_ms[crash]);
	}
	failures += expect(score_sum(&score).count == 0, "there was no mistake",
	    score_sum(&score).count, 0);
	score_done(&score);
	return failures == 0 ? 0 : 1;
}

static int
argument(const char *text, uint64_t *ret_value)
{
	char *end;

	if (text == nullptr || *text < '0' || *text > '9')
		return -EINVAL;
	errno = 0;
	*ret_value = strtoull(text, &end, 10);
	return errno != 0 || *end != '\0' || *ret_value > 1000000 ? -EINVAL : 0;
}

int
main(int argc, char **argv)
{
	struct effort effort = { .seed = 1 };
	uint64_t nodes = 0, silence_ms = 700;
	bool checking = argc > 1 && strcmp(argv[1], "--check") == 0;

	if (checking)
		effort = (struct effort) { .seed = 1, .minutes = 2, .crashes = 6 };
	for (int i = checking ? 2 : 1; i < argc; i += 2) {
		uint64_t *value = strcmp(argv[i], "--minutes") == 0 ? &effort.minutes :
		    strcmp(argv[i], "--crashes") == 0 ? &effort.crashes :
		    strcmp(argv[i], "--seed") == 0 ? &effort.seed :
		    strcmp(argv[i], "--nodes") == 0 ? &nodes :
		    strcmp(argv[i], "--silence") == 0 ? &silence_ms : nullptr;

		if (value == nullptr || argument(argv[i + 1], value) < 0) {
			(void) fputs(usage, stderr);
			return 2;
		}
	}
	if (checking)
		return check(&effort, silence_ms * MS_NS);
	table(&effort, (uint32_t) nodes);
	return 0;
}

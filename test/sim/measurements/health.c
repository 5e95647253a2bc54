/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Checks whom the nodes name as holding up the ring (exec/totem/health.c).  Each fault is tried in
 * rings of several sizes, idle and with a sender, with and without the bypass.
 *
 *	usage: health [SEED]
 */
#include <inttypes.h>
#include <stdlib.h>

#include "test/sim/ring/sim.h"

#define TICK_MS		10u
#define LIMIT_MS	9700u	/* the log follows a verdict within 300 ms */
#define CURE_MS		5000u
#define MERGE_MS	2500u

static const struct fault {
	const char *name;
	enum { NOBODY, ONE, TWO, PAIR } named;
	uint32_t in, out;		/* percent of the packets that the sick nodes lose */
	uint32_t on_ms, period_ms;	/* 0: it lasts */
	bool pauses, everywhere;
} faults[] = {
	{ "a pause", ONE, .on_ms = 3000, .period_ms = 60000, .pauses = true },
	{ "a dead host", ONE, .in = 100, .out = 100 },
	{ "two dead hosts", TWO, .in = 100, .out = 100 },
	{ "many pauses", ONE, .on_ms = 300, .period_ms = 400, .pauses = true },
	{ "30 % loss inward", ONE, .in = 30 },
	{ "30 % loss outward", ONE, .out = 30 },
	{ "30 % loss", ONE, .in = 30, .out = 30 },
	{ "70 % loss inward", ONE, .in = 70 },
	{ "70 % loss outward", ONE, .out = 70 },
	{ "70 % loss", ONE, .in = 70, .out = 70 },
	{ "many cuts", ONE, .in = 100, .out = 100, .on_ms = 6000, .period_ms = 8000 },
	{ "a dead pair", PAIR, .in = 100, .out = 100 },
	{ "no fault", NOBODY, .in = 0 },
	{ "a busy node", NOBODY, .on_ms = 80, .period_ms = 200, .pauses = true },
	{ "rare pauses", NOBODY, .on_ms = 400, .period_ms = 4000, .pauses = true },
	{ "a busy machine", NOBODY, .on_ms = 300, .period_ms = 400, .pauses = true,
	    .everywhere = true },
	{ "2 % loss everywhere", NOBODY, .in = 2, .everywhere = true },
};

static struct scene {
	const struct fault *fault;
	uint32_t nodes, first, second;	/* the latter are the hosts with the fault */
	bool bypasses, sends, active;
	bool named[TOTEM_NODES_MAX][TOTEM_NODES_MAX];
	uint32_t named_ms;		/* when the last verdict came */
	const char *wrong;
} scene;

static bool
is_sick(uint32_t host)
{
	return host == scene.first || scene.fault->everywhere
	    || (host == scene.second && scene.fault->named >= TWO);
}

static enum sim_verdict
filter(struct sim *sim, uint32_t from, uint32_t to, const uint8_t *, size_t)
{
	const struct fault *fault = scene.fault;

	if (!scene.active || (fault->named == PAIR && !(is_sick(from) && is_sick(to))))
		return FRAME_PASS;
	return prng_below(&sim->chance, 100) < (is_sick(to) ? fault->in
	    : is_sick(from) ? fault->out : 0) ? FRAME_DROP : FRAME_PASS;
}

/* Two nodes cannot know at which end their packets are lost. */
static enum totem_verdict
expected(uint32_t host, uint32_t about)
{
	if (host == about || scene.fault->named == NOBODY)
		return TOTEM_SOUND;
	if (scene.nodes == 2)
		return is_sick(about) || !scene.fault->pauses ? TOTEM_SICK_OR_PATH : TOTEM_SOUND;
	if (scene.fault->named == PAIR)
		return is_sick(host) && is_sick(about) ? TOTEM_SICK_OR_PATH : TOTEM_SOUND;
	return is_sick(about) && !is_sick(host) ? TOTEM_SICK : TOTEM_SOUND;
}

/* Returns the number of verdicts.  A dead pair that is bridged holds nobody up, but is named. */
static uint32_t
tick(struct sim *sim, uint32_t ms)
{
	struct host *sender = &sim->host[(scene.first + 1) % scene.nodes];
	uint32_t count = 0;

	for (uint32_t i = 0; i < scene.nodes; i++)
		if (is_sick(i) && scene.fault->pauses && sim->host[i].paused != scene.active)
			(scene.active ? host_pause : host_resume)(sim, &sim->host[i]);
	if (scene.sends && !sender->paused) {
		workload_want(sim, sender, 64, false);
		host_flush(sim, sender);
	}
	sim_run_for(sim, TICK_MS * MS_NS);
	for (uint32_t i = 0; i < scene.nodes * scene.nodes; i++) {
		const uint32_t host = i / scene.nodes, about = i % scene.nodes;
		const struct totem *totem = sim->host[host].totem;
		enum totem_verdict verdict = totem_peer(totem, sim->node_ids[about]).health.verdict;

		if (verdict == TOTEM_SOUND && totem_peer(totem, sim->node_ids[about]).bridge != 0)
			verdict = TOTEM_SICK_OR_PATH;
		count += verdict != TOTEM_SOUND;
		if (verdict > expected(host, about))
			scene.wrong = "a healthy node is named";
		if (verdict == expected(host, about) && !scene.named[host][about]) {
			scene.named[host][about] = true;
			scene.named_ms = ms;
		}
	}
	return count;
}

static void
play(uint64_t seed)
{
	struct sim *sim = sim_new(&(struct sim_options) { .seed = seed, .nodes = scene.nodes,
	    .calm = true });
	const struct fault *fault = scene.fault;
	uint32_t ms = 0;

	sim->timing.silence_ns = sim->timing.token_ns + SEC_NS / 2;
	sim->timing_default = false;
	sim->filter = filter;
	for (uint32_t i = 0; i < scene.nodes; i++) {
		host_start(sim, &sim->host[i], HOST_MISSING);
		totem_health_watch(sim->host[i].totem);
		totem_spare_set(sim->host[i].totem, sim->node_ids, scene.bypasses * scene.nodes);
	}
	sim_run_for(sim, 2 * SEC_NS);
	for (; ms < LIMIT_MS; ms += TICK_MS) {
		scene.active = fault->on_ms == 0 || ms % fault->period_ms < fault->on_ms;
		(void) tick(sim, ms);
	}
	for (uint32_t i = 0; i < scene.nodes * scene.nodes; i++)
		if (!scene.named[i / scene.nodes][i % scene.nodes])
			scene.wrong = "a verdict is missing";
	for (scene.active = false; scene.wrong == nullptr
	    && (tick(sim, ms) > 0 || ms < LIMIT_MS + MERGE_MS); ms += TICK_MS)
		if (ms > LIMIT_MS + CURE_MS)
			scene.wrong = "a verdict outlasts the fault";
	if (sim->check.failed != 0)
		scene.wrong = "a property of the ring is violated";
	(void) sim_free(sim);
}

int
main(int argc, char **argv)
{
	static const uint32_t sizes[] = { 2, 3, 5, 16 };
	struct prng prng = { .state = argc > 1 ? strtoull(argv[1], nullptr, 10) : 1 };
	int status = 0;

	for (size_t f = 0; f < sizeof faults / sizeof faults[0]; f++) {
		uint32_t longest_ms = 0;

		for (uint32_t i = faults[f].named >= TWO ? 8 : 0; i < 16; i++) {
			scene = (struct scene) { .fault = &faults[f], .nodes = sizes[i / 4],
			    .bypasses = (i & 1) != 0, .sends = (i & 2) != 0 };
			scene.first = (uint32_t) prng_below(&prng, scene.nodes);
			scene.second = (scene.first + 2) % scene.nodes;
			play(prng_u64(&prng));
			longest_ms = scene.named_ms > longest_ms ? scene.named_ms : longest_ms;
			status |= scene.wrong != nullptr;
			if (scene.wrong != nullptr)
				(void) printf("not ok - %s, %u nodes, bypass %d, sender %d: %s\n",
				    faults[f].name, scene.nodes, scene.bypasses, scene.sends,
				    scene.wrong);
		}
		(void) printf("# %s: the last verdict came after %u ms\n", faults[f].name,
		    longest_ms);
	}
	return status;
}

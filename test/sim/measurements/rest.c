/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Checks that watching is cheap, and that an overload ends by itself.  Many nodes with two links
 * and no messages share two processors.  Each seed draws the processor time of a datagram, the
 * times in which other programs take both processors, and pauses of some members.
 *
 *	usage: rest [FIRST_SEED COUNT [NODES]]
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "test/sim/ring/sim.h"

#define DATAGRAMS_MAX	200u	/* that a node at rest sends in a second */
#define SETTLE_NS	(5 * SEC_NS)
#define COUNT_S		3u

static struct machine {
	uint64_t cost_ns;		/* to send or receive a datagram, or to wake up */
	uint64_t free_ns[2];		/* of each processor */
	struct heap ready;		/* the work that waits for them */
	uint64_t sent[SIM_HOSTS_MAX];
} machine;

static enum sim_verdict
datagram_count(struct sim *sim, uint32_t from, uint32_t to, const uint8_t *data, size_t len)
{
	(void) sim, (void) to, (void) data, (void) len;
	machine.sent[from]++;
	return FRAME_PASS;
}

/* Returns the processor time. */
static uint64_t
work_do(struct sim *sim, const struct happening *work)
{
	const struct host *host = &sim->host[work->host];
	const uint64_t sent = machine.sent[work->host], queued = host->queue_count;
	const bool wakes = work->kind == HAPPEN_WORK || work->at_ns == host->timer_at_ns;

	host_happening(sim, work);
	return machine.cost_ns
	    * (wakes + machine.sent[work->host] - sent + queued - host->queue_count);
}

static void
machine_run(struct sim *sim, uint64_t span_ns)
{
	const uint64_t end_ns = sim->now_ns + span_ns;
	struct happening work;

	while (sim->now_ns < end_ns && sim->check.failed == 0) {
		uint64_t *free_ns = &machine.free_ns[machine.free_ns[1] < machine.free_ns[0]];
		const struct happening *next = &sim->heap.entry[0];

		if ((sim->heap.count == 0 || *free_ns <= next->at_ns)
		    && heap_pop(&machine.ready, &work)) {
			sim->now_ns = *free_ns > sim->now_ns ? *free_ns : sim->now_ns;
			*free_ns = sim->now_ns + work_do(sim, &work);
		} else if (next->kind != HAPPEN_WORK && next->kind != HAPPEN_TIMER) {
			(void) sim_step(sim);
		} else if (heap_pop(&sim->heap, &work)) {
			sim->now_ns = work.at_ns;
			heap_push(&machine.ready, work);
		}
	}
}

/* Returns the datagrams a second of the node that sends most. */
static uint64_t
rest_measure(struct sim *sim)
{
	uint64_t most = 0;

	machine_run(sim, SETTLE_NS);
	memset(machine.sent, 0, sizeof machine.sent);
	machine_run(sim, COUNT_S * SEC_NS);
	for (uint32_t i = 0; i < sim->node_count; i++)
		most = machine.sent[i] > most ? machine.sent[i] : most;
	return most / COUNT_S;
}

/* Returns the number of votes that the delays have caused. */
static uint64_t
all_delay(struct sim *sim)
{
	const uint64_t terms = totem_stats(sim->host[0].totem)->terms;

	for (uint32_t i = 0; i < 10; i++) {
		const uint64_t span_ns = dice_scaled(&sim->chance, 5, 1000) * MS_NS;

		machine.free_ns[0] = machine.free_ns[1] = sim->now_ns + span_ns;
		machine_run(sim, span_ns + dice_scaled(&sim->chance, 1, 200) * MS_NS);
	}
	return totem_stats(sim->host[0].totem)->terms - terms;
}

static void
members_pause(struct sim *sim)
{
	for (uint64_t left = dice_scaled(&sim->chance, 1, 8); left > 0; left--) {
		host_pause(sim, &sim->host[prng_below(&sim->chance, sim->node_count)]);
		machine_run(sim, dice(&sim->chance, 0, 200) * MS_NS);
	}
	machine_run(sim, dice(&sim->chance, 0, 4000) * MS_NS);
	for (uint32_t i = 0; i < sim->node_count; i++)
		if (sim->host[i].paused)
			host_resume(sim, &sim->host[i]);
}

static bool
seed_holds(uint64_t seed, uint32_t nodes)
{
	struct sim *sim = sim_new(&(struct sim_options) { .seed = seed, .nodes = nodes,
	    .calm = true });
	uint64_t before, votes, after, change_ns;
	bool holds;

	machine = (struct machine) { .cost_ns = dice(&sim->chance, 5, 40) * US_NS * 64 / nodes };
	sim->links.count = 2;
	sim->sick.bypass = true;
	sim->timing.silence_ns = sim->timing.token_ns;
	sim->timing_default = false;
	sim->filter = datagram_count;
	for (uint32_t i = 0; i < nodes; i++) {
		host_start(sim, &sim->host[i], HOST_MISSING);
		totem_health_watch(sim->host[i].totem);
	}
	holds = sim_run_until(sim, sim_settled, 20 * SEC_NS);
	change_ns = sim->last_change_ns;
	before = rest_measure(sim);
	votes = all_delay(sim);
	members_pause(sim);
	after = rest_measure(sim);
	holds &= before <= DATAGRAMS_MAX && after <= DATAGRAMS_MAX && votes == 0
	    && sim->last_change_ns == change_ns && sim->check.failed == 0
	    && totem_bypass(sim->host[0].totem).node_id == 0;
	printf("%s - seed %" PRIu64 ", %" PRIu64 " us: %" PRIu64 " datagrams a second, %" PRIu64
	    " after pauses, %" PRIu64 " votes%s %s\n", holds ? "ok" : "not ok", seed,
	    machine.cost_ns / US_NS, before, after, votes,
	    sim->last_change_ns != change_ns ? ", a new ring" : "", sim->check.what);
	heap_done(&machine.ready);
	(void) sim_free(sim);
	return holds;
}

int
main(int argc, char **argv)
{
	const uint64_t first = argc > 2 ? strtoull(argv[1], nullptr, 10) : 1;
	const uint64_t count = argc > 2 ? strtoull(argv[2], nullptr, 10) : 4;
	const unsigned long nodes = argc > 3 ? strtoul(argv[3], nullptr, 10) : 64;
	bool holds = true;

	if (argc == 2 || argc > 4 || count == 0 || nodes < 16 || nodes > TOTEM_NODES_MAX) {
		fprintf(stderr, "usage: rest [FIRST_SEED COUNT [NODES]], with 16 to 128 nodes\n");
		return 2;
	}
	for (uint64_t i = 0; i < count; i++)
		holds &= seed_holds(first + i, (uint32_t) nodes);
	return holds ? EXIT_SUCCESS : EXIT_FAILURE;
}

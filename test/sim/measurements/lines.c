/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Throughput on simulated lines with a rate, and a switch with 128 KiB for each port.  Packets have
 * 1,500 bytes and messages 8 KiB.  A host needs 1 us for each datagram, and up to 20 us to wake up.
 * Each host also sends one small message after the other, with pauses of up to 6 ms.  Virtual time
 * is exact, so the result can be a test.
 *
 *	usage: lines [MBIT_S NODES SENDERS [LOSS_PERMILLE [DISTANCE_MS [JITTER_MS
 *	           [PORT_PERCENT PORT_KIB]]]]]
 *
 * The distance is that of the last host.  The switch sends with PORT_PERCENT of the hosts' rate.
 * Without arguments the program checks the table of goals, a port that suddenly becomes very slow
 * (`lines narrow`), and that forwarding ends (`lines forwarding`).
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "test/sim/ring/sim.h"

#define FRAME_BYTES	1472u
#define WIRE_BYTES	1538u		/* with IP, UDP and Ethernet */
#define MESSAGE_BYTES	8192u
#define SMALL_BYTES	64u
#define STEP_NS		(100 * US_NS)
#define STEPS		2000u
#define NARROW_BYTES_PER_MS	125u
#define NARROW_QUEUE_NS	(512 * MS_NS)

struct setting {
	uint32_t mbit_s, nodes, senders, loss_permille, distance_ms, jitter_ms;
	uint32_t port_percent, port_kib;
};

struct figures {
	uint64_t percent;	/* of its line, which the slowest host receives as messages */
	uint64_t small_us;	/* until 99 % of the small messages of each host are back */
	uint64_t overflow_permille;
};

static const struct goal {
	struct setting setting;
	struct figures worst;
} goals[] = {
	{ { 100, 3, 1, 0, 0, 0, 100, 128 }, { 80, 10000, 0 } },
	{ { 100, 8, 1, 0, 0, 0, 100, 128 }, { 80, 12000, 0 } },
	{ { 100, 3, 3, 0, 0, 0, 100, 128 }, { 120, 15000, 0 } },
	{ { 100, 8, 8, 0, 0, 0, 100, 128 }, { 95, 40000, 0 } },
	{ { 1000, 3, 1, 0, 0, 0, 100, 128 }, { 80, 10000, 0 } },
	{ { 1000, 8, 8, 0, 0, 0, 100, 128 }, { 80, 15000, 0 } },
	{ { 10000, 16, 1, 0, 0, 0, 100, 128 }, { 70, 10000, 0 } },
	{ { 10000, 16, 16, 0, 0, 0, 100, 128 }, { 70, 15000, 0 } },
	/* One host is far away, and then the way also varies. */
	{ { 1000, 3, 3, 0, 1, 0, 100, 128 }, { 115, 14000, 0 } },
	{ { 1000, 3, 1, 0, 5, 0, 100, 128 }, { 90, 30000, 0 } },
	{ { 300, 3, 1, 0, 5, 4, 100, 128 }, { 15, 60000, 0 } },
	/* Noise must not close the window. */
	{ { 10000, 3, 1, 10, 0, 0, 100, 128 }, { 70, 10000, 0 } },
	{ { 1000, 5, 1, 10, 0, 0, 100, 128 }, { 63, 20000, 0 } },
	{ { 1000, 3, 1, 10, 1, 0, 100, 128 }, { 70, 30000, 0 } },
	/* A slow port with a short buffer must. */
	{ { 10000, 3, 1, 0, 0, 0, 10, 32 }, { 60, 10000, 80 } },
	{ { 10000, 3, 3, 0, 0, 0, 10, 64 }, { 110, 10000, 80 } },
};

static struct {
	uint32_t senders;
	bool opens[SIM_HOSTS_MAX];
	uint64_t bytes[SIM_HOSTS_MAX];
	uint64_t small_ns[SIM_HOSTS_MAX];	/* when it was sent, or is due */
	bool waits[SIM_HOSTS_MAX];
	uint32_t took[SIM_HOSTS_MAX][STEPS];
} load;

static void
on_nothing(struct sim *)
{
}

static void
on_host(struct sim *, struct host *host)
{
	load.bytes[host->index] = 0;
}

static void
on_deliver(struct sim *sim, struct host *host, const struct totem_output *output)
{
	const uint64_t step = (sim->now_ns - load.small_ns[host->index]) / STEP_NS;

	load.bytes[host->index] += output->len;
	if (output->len != SMALL_BYTES || output->origin != host->node_id)
		return;
	load.took[host->index][step < STEPS ? step : STEPS - 1]++;
	load.waits[host->index] = false;
	load.small_ns[host->index] = sim->now_ns + dice(&sim->prng, 0, 6 * MS_NS);
}

static void
on_configuration(struct sim *sim, struct host *host, const struct totem_configuration *config)
{
	load.opens[host->index] = config->kind == TOTEM_REGULAR
	    && config->member_count == sim->node_count;
}

static bool
submit(struct sim *sim, struct host *host, size_t len)
{
	static const uint8_t message[MESSAGE_BYTES];

	return totem_submit_parts(host->totem, host_clock(sim, host), TOTEM_QUEUE_APP, TOTEM_AGREED,
	    &(struct totem_part) { message, len }, 1, nullptr) == 0;
}

static bool
on_turn(struct sim *sim, struct host *host)
{
	if (load.opens[host->index]) {
		load.opens[host->index] = false;
		totem_spare_set(host->totem, sim->node_ids, sim->node_count);
		totem_app_open(host->totem, host_clock(sim, host));
		return true;
	}
	if (load.senders > 0 && !load.waits[host->index]
	    && sim->now_ns >= load.small_ns[host->index] && submit(sim, host, SMALL_BYTES)) {
		load.small_ns[host->index] = sim->now_ns;
		load.waits[host->index] = true;
		return true;
	}
	return host->index < load.senders && totem_app_wanted(host->totem) > 0
	    && submit(sim, host, MESSAGE_BYTES);
}

static struct sim *
ring_start(const struct setting *s)
{
	static const struct sim_app app = { .init = on_nothing, .done = on_nothing,
		.start = on_host, .end = on_host, .deliver = on_deliver,
		.configuration = on_configuration, .turn = on_turn };
	struct sim *sim = sim_new(&(struct sim_options) { .seed = 1, .nodes = s->nodes,
	    .calm = true, .app = &app });

	sim->usual = sim->network = (struct network) { .delay_ns = 5 * US_NS, .fifo = true,
	    .bytes_per_us = (s->mbit_s * FRAME_BYTES + 4 * WIRE_BYTES) / (8 * WIRE_BYTES),
	    .port_bytes = s->port_kib * 1024, .port_slower = 100 - s->port_percent,
	    .loss = s->loss_permille * 1000, .jitter_ns = s->jitter_ms * MS_NS };
	memset(&load, 0, sizeof load);
	for (uint32_t i = 0; i < s->nodes; i++) {
		network_link(sim, i, s->nodes - 1)->extra_ns = s->distance_ms * MS_NS;
		network_link(sim, s->nodes - 1, i)->extra_ns = s->distance_ms * MS_NS;
		sim->host[i].frame_bytes = FRAME_BYTES;
		sim->host[i].cost_ns = US_NS;
		host_start(sim, &sim->host[i], HOST_MISSING);
	}
	sim_run_for(sim, 5 * SEC_NS);
	load.senders = s->senders;
	return sim;
}

static void
load_run(struct sim *sim, uint64_t span_ns)
{
	memset(load.bytes, 0, sizeof load.bytes);
	memset(load.took, 0, sizeof load.took);
	sim->result.count[COUNT_OVERFLOWED] = sim->result.count[COUNT_FRAMES] = 0;
	for (uint64_t step = 0; step < span_ns / STEP_NS; step++) {
		for (uint32_t i = 0; i < sim->node_count; i++)
			host_follow_up(sim, &sim->host[i]);
		sim_run_for(sim, STEP_NS);
	}
}

static uint64_t
percentile_us(const uint32_t took[STEPS])
{
	uint32_t count = 0, step = 0;

	for (size_t i = 0; i < STEPS; i++)
		count += took[i];
	for (uint32_t below = 0; step < STEPS && below * 100 <= count * 99; step++)
		below += took[step];
	return step * STEP_NS / US_NS;
}

static struct figures
measure(const struct setting *s)
{
	struct sim *sim = ring_start(s);
	const uint64_t mbit_s = s->mbit_s * s->port_percent / 100;
	const uint64_t span_ns = 200 * SEC_NS / mbit_s
	    + (3 * s->nodes + 10 * s->loss_permille + 150 * s->distance_ms) * MS_NS;
	struct figures got = { .percent = UINT64_MAX };

	load_run(sim, span_ns);
	load_run(sim, span_ns);
	for (uint32_t i = 0; i < s->nodes; i++) {
		const uint64_t percent = load.bytes[i] * 800 * US_NS / span_ns / mbit_s;
		const uint64_t small_us = percentile_us(load.took[i]);

		got.percent = percent < got.percent ? percent : got.percent;
		got.small_us = small_us > got.small_us ? small_us : got.small_us;
	}
	if (sim->check.failed != 0)
		got.percent = 0;
	got.overflow_permille = 1000 * sim->result.count[COUNT_OVERFLOWED]
	    / (sim->result.count[COUNT_FRAMES] + 1);
	printf("lines %u %u %u %u %u %u %u %u: %" PRIu64 " %% of a line; small messages %" PRIu64
	    " us; overflow %" PRIu64 " of 1000\n", s->mbit_s, s->nodes, s->senders,
	    s->loss_permille, s->distance_ms, s->jitter_ms, s->port_percent, s->port_kib,
	    got.percent, got.small_us, got.overflow_permille);
	(void) sim_free(sim);
	return got;
}

static bool
is_reached(const struct goal *goal)
{
	const struct figures got = measure(&goal->setting);

	if (got.percent >= goal->worst.percent && got.small_us <= goal->worst.small_us
	    && got.overflow_permille <= goal->worst.overflow_permille)
		return true;
	puts("This misses its goal.");
	return false;
}

/* Probes, polls and repeated tokens must leave most of 1 Mbit/s to the messages. */
static bool
narrow_is_reached(void)
{
	struct sim *sim = ring_start(&(struct setting) { 1000, 5, 1, 0, 0, 0, 100, 128 });
	const uint64_t span_ms = 4000;
	uint64_t percent, small_count = 0, lost;
	bool is_reached;

	for (uint32_t i = 0; i < sim->node_count; i++)
		totem_health_watch(sim->host[i].totem);
	sim->host[3].in.bytes_per_ms = NARROW_BYTES_PER_MS;
	sim->host[3].in.queue_ns = NARROW_QUEUE_NS;
	load_run(sim, span_ms * MS_NS);
	load_run(sim, span_ms * MS_NS);
	percent = 100 * load.bytes[3] / span_ms / NARROW_BYTES_PER_MS;
	for (size_t i = 0; i < STEPS; i++)
		small_count += load.took[1][i];
	lost = sim->result.count[COUNT_LOST];
	printf("lines narrow: %" PRIu64 " %% of the port; %" PRIu64 " small messages; %" PRIu64
	    " packets lost\n", percent, small_count, lost);
	is_reached = sim->check.failed == 0 && percent >= 60 && small_count >= 40 && lost <= 200;
	if (!is_reached)
		puts("This misses its goal.");
	(void) sim_free(sim);
	return is_reached;
}

/* A line that was full for a moment must not keep the senders forwarding. */
static bool
forwarding_ends(void)
{
	struct sim *sim = ring_start(&(struct setting) { 100000, 3, 3, 0, 50, 0, 100, 8192 });
	const struct totem_stats *stats = totem_stats(sim->host[1].totem);
	uint64_t before, later;

	for (uint32_t i = 0; i < sim->node_count; i++)
		sim->host[i].hides_backlog = true;
	load_run(sim, SEC_NS);
	totem_line_busy(sim->host[0].totem);
	load_run(sim, 5 * SEC_NS);
	before = stats->data_forward_tx;
	load_run(sim, SEC_NS);
	later = stats->data_forward_tx - before;
	printf("lines forwarding: %" PRIu64 " frames, and later %" PRIu64 "\n", before, later);
	(void) sim_free(sim);
	return before > 0 && later == 0;
}

int
main(int argc, char **argv)
{
	struct setting s = { .port_percent = 100, .port_kib = 128 };
	uint32_t *const field[] = { &s.mbit_s, &s.nodes, &s.senders, &s.loss_permille,
		&s.distance_ms, &s.jitter_ms, &s.port_percent, &s.port_kib };
	bool missed = false;

	for (size_t i = 0; argc == 1 && i < sizeof goals / sizeof goals[0]; i++)
		missed |= !is_reached(&goals[i]);
	if (argc == 2 && strcmp(argv[1], "forwarding") == 0)
		return forwarding_ends() ? EXIT_SUCCESS : EXIT_FAILURE;
	missed |= argc == 1 && !forwarding_ends();
	if (argc == 1 || strcmp(argv[1], "narrow") == 0)
		return !narrow_is_reached() || missed ? EXIT_FAILURE : EXIT_SUCCESS;
	for (int i = 1; i < argc && argc <= 9; i++)
		*field[i - 1] = (uint32_t) strtoul(argv[i], nullptr, 10);
	if (s.mbit_s < 10 || s.mbit_s > 100000 || s.nodes < 2 || s.nodes > TOTEM_NODES_MAX
	    || s.senders < 1 || s.senders > s.nodes || s.loss_permille > 500 || s.distance_ms > 50
	    || s.port_percent < 10 || s.port_percent > 100) {
		fprintf(stderr, "usage: lines [MBIT_S NODES SENDERS [LOSS_PERMILLE [DISTANCE_MS "
		    "[JITTER_MS [PORT_PERCENT PORT_KIB]]]]]\n");
		return 2;
	}
	return measure(&s).percent > 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

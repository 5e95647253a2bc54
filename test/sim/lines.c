/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Throughput on simulated lines with a rate, and a switch with 128 KiB for each port.  Packets have
 * 1,500 bytes and messages 8 KiB.  A host needs 1 us for each datagram, and up to 20 us to wake up.
 * Virtual time is exact, so the result can be a test.
 *
 *	usage: lines [MBIT_S NODES SENDERS]	without arguments it checks the table of goals
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "test/sim/sim.h"

#define FRAME_BYTES	1472u
#define WIRE_BYTES	1538u		/* with IP, UDP and Ethernet */
#define MESSAGE_BYTES	8192u

static const struct goal {
	uint32_t mbit_s, nodes, senders, percent;
} goals[] = {
	{ 100, 3, 1, 80 }, { 100, 8, 1, 80 }, { 100, 3, 3, 120 }, { 100, 8, 8, 95 },
	{ 1000, 3, 1, 80 }, { 1000, 8, 8, 80 }, { 10000, 16, 1, 70 }, { 10000, 16, 16, 70 },
};

static struct {
	uint32_t senders;
	bool opens[SIM_HOSTS_MAX];
	uint64_t bytes[SIM_HOSTS_MAX];
} load;

static void
on_nothing(struct sim *sim)
{
	(void) sim;
}

static void
on_host(struct sim *sim, struct host *host)
{
	(void) sim;
	load.bytes[host->index] = 0;
}

static void
on_deliver(struct sim *sim, struct host *host, const struct totem_output *output)
{
	(void) sim;
	load.bytes[host->index] += output->len;
}

static void
on_configuration(struct sim *sim, struct host *host, const struct totem_configuration *config)
{
	load.opens[host->index] = config->kind == TOTEM_REGULAR
	    && config->member_count == sim->node_count;
}

static bool
on_turn(struct sim *sim, struct host *host)
{
	static const uint8_t message[MESSAGE_BYTES];

	if (load.opens[host->index]) {
		load.opens[host->index] = false;
		totem_app_open(host->totem, host_clock(sim, host));
		return true;
	}
	return host->index < load.senders && totem_app_wanted(host->totem) > 0
	    && totem_submit(host->totem, host_clock(sim, host), TOTEM_QUEUE_APP, TOTEM_AGREED,
	    message, sizeof message, NULL) == 0;
}

/* Returns what the slowest host receives, in percent of one line. */
static uint64_t
measure(const struct goal *goal)
{
	static const struct sim_app app = { .init = on_nothing, .done = on_nothing,
		.start = on_host, .end = on_host, .deliver = on_deliver,
		.configuration = on_configuration, .turn = on_turn };
	struct sim *sim = sim_new(&(struct sim_options) { .seed = 1, .nodes = goal->nodes,
	    .calm = true, .app = &app });
	const uint64_t span_ns = 200 * SEC_NS / goal->mbit_s + goal->nodes * 3 * MS_NS;
	uint64_t least = UINT64_MAX;

	sim->usual = sim->network = (struct network) { .delay_ns = 5 * US_NS, .fifo = true,
	    .bytes_per_us = (goal->mbit_s * FRAME_BYTES + 4 * WIRE_BYTES) / (8 * WIRE_BYTES),
	    .port_bytes = 131072 };
	load.senders = 0;
	for (uint32_t i = 0; i < goal->nodes; i++) {
		sim->host[i].frame_bytes = FRAME_BYTES;
		sim->host[i].cost_ns = US_NS;
		host_start(sim, &sim->host[i], HOST_MISSING);
	}
	sim_run_for(sim, 5 * SEC_NS);
	load.senders = goal->senders;
	for (uint32_t i = 0; i < goal->senders; i++)
		host_follow_up(sim, &sim->host[i]);
	sim_run_for(sim, span_ns);
	for (uint32_t i = 0; i < goal->nodes; i++)
		load.bytes[i] = 0;
	sim_run_for(sim, span_ns);
	for (uint32_t i = 0; i < goal->nodes; i++)
		least = load.bytes[i] < least ? load.bytes[i] : least;
	least = sim->check.failed != 0 ? 0 : least * 800 * US_NS / span_ns / goal->mbit_s;
	printf("%" PRIu32 " Mbit/s, %" PRIu32 " nodes, %" PRIu32 " sending: %" PRIu64
	    " %% of a line; %" PRIu64 " frames did not fit into a buffer\n", goal->mbit_s,
	    goal->nodes, goal->senders, least, sim->result.count[COUNT_OVERFLOWED]);
	(void) sim_free(sim);
	return least;
}

int
main(int argc, char **argv)
{
	struct goal asked = { 0 };
	bool missed = false;

	for (size_t i = 0; argc == 1 && i < sizeof goals / sizeof goals[0]; i++)
		missed |= measure(&goals[i]) < goals[i].percent;
	if (argc == 1)
		return missed ? EXIT_FAILURE : EXIT_SUCCESS;
	if (argc == 4)
		asked = (struct goal) { (uint32_t) strtoul(argv[1], NULL, 10),
		    (uint32_t) strtoul(argv[2], NULL, 10),
		    (uint32_t) strtoul(argv[3], NULL, 10), 0 };
	if (asked.mbit_s < 10 || asked.mbit_s > 100000 || asked.nodes < 2
	    || asked.nodes > TOTEM_NODES_MAX || asked.senders > asked.nodes) {
		fprintf(stderr, "usage: lines [MBIT_S NODES SENDERS]\n");
		return 2;
	}
	return measure(&asked) > 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

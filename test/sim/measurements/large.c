/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Counts the frames of one change of the membership, from the fault until all nodes have
 * synchronised.  The hosts have two links and no multicast, so a frame counts once for each
 * recipient and link.  A node handles the frames that it sends and those that are sent to it.
 *
 * The sum of all nodes is checked without probes and polls, which follow the time, and without
 * the bundles of the synchronisation, which bring the state of each node to each other one.
 *
 *	usage: large [NODES]	without an argument it compares 128 nodes with 32
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/totem/wire/wire.h"
#include "test/sim/ring/sim.h"

#define STATE_BYTES	64u	/* that each node sends in a new ring */
#define BUSIEST_MAX	5u	/* times the frames, for four times the nodes */
#define CHANGE_MAX	6u

enum change { KILL, STOP, POWER, START };

static const struct scene {
	const char *name;
	enum change change;
	bool is_first;
} scenes[] = {
	{ "a member is killed", KILL, false },
	{ "it joins", START, false },
	{ "the representative is killed", KILL, true },
	{ "it joins", START, true },
	{ "a member stops", STOP, false },
	{ "a host dies", POWER, true },
};

static struct counts {
	uint64_t of_type[WIRE_TYPE_END], of_host[SIM_HOSTS_MAX], total, busiest, change;
} counts;

static struct node {
	size_t members, states;
	struct totem_ring_id ring;
	bool has_sent, is_open;
} nodes[SIM_HOSTS_MAX];

static enum sim_verdict
frame_count(struct sim *, uint32_t from, uint32_t to, const uint8_t *data, size_t len)
{
	struct wire_header header;

	if (wire_open(data, len, true, &header) == TOTEM_ACCEPTED)
		counts.of_type[header.type]++;
	counts.of_host[from]++;
	counts.of_host[to]++;
	counts.total++;
	return FRAME_PASS;
}

static void
nodes_clear(struct sim *sim)
{
	memset(nodes, 0, sim->host_count * sizeof nodes[0]);
}

static void
node_clear(struct sim *, struct host *host)
{
	nodes[host->index] = (struct node) { .members = 0 };
}

static void
node_deliver(struct sim *, struct host *host, const struct totem_output *output)
{
	struct buf_reader in = buf_reader(output->data, output->len);
	const struct totem_ring_id ring = wire_ring_id_get(&in);

	nodes[host->index].states += wire_ring_id_equal(&ring, &nodes[host->index].ring);
}

static void
node_configure(struct sim *, struct host *host, const struct totem_configuration *config)
{
	nodes[host->index] = (struct node) { .members = config->member_count,
	    .ring = config->ring };
}

static bool
node_turn(struct sim *sim, struct host *host)
{
	struct node *node = &nodes[host->index];
	uint8_t state[STATE_BYTES] = {};
	struct buf_writer out = buf_writer(state, sizeof state);

	if (node->members == 0 || node->is_open || (node->has_sent && node->states < node->members))
		return false;
	if (node->has_sent) {
		totem_spare_set(host->totem, sim->node_ids, sim->node_count);
		totem_app_open(host->totem, host_clock(sim, host));
		return node->is_open = true;
	}
	wire_ring_id_put(&out, &node->ring);
	return node->has_sent = totem_submit_parts(host->totem, host_clock(sim, host),
	    TOTEM_QUEUE_SYNC, TOTEM_AGREED, &(struct totem_part) { state, sizeof state }, 1,
	    nullptr) == 0;
}

static bool
is_one_ring(struct sim *sim)
{
	size_t running = 0, open = 0;

	for (uint32_t i = 0; i < sim->node_count; i++)
		running += sim->host[i].totem != nullptr;
	for (uint32_t i = 0; i < sim->node_count; i++)
		open += nodes[i].is_open && nodes[i].members == running;
	return open == running;
}

static void
ring_await(struct sim *sim)
{
	if (sim_run_until(sim, is_one_ring, 20 * SEC_NS))
		return;
	printf("The nodes have formed no ring.\n");
	exit(EXIT_FAILURE);
}

static void
change_make(struct sim *sim, struct host *host, enum change change)
{
	if (change == KILL)
		host_last_words(sim, host);
	if (change == START)
		host_start(sim, host, HOST_INTACT);
	else if (change == STOP)
		host_leave(sim, host);
	else
		host_kill(sim, host);
	host->up = change != POWER;
	ring_await(sim);
}

static struct counts
scene_play(struct sim *sim, const struct scene *scene)
{
	static const char *const names[WIRE_TYPE_END] = { "", "DATA", "TOKEN", "JOIN", "BEACON",
		"HEARTBEAT", "PROBE", "PROBE_ACK", "LEAVE", "HOLD_CANCEL", "ASK", "ACK", "INFO",
		"INFO_ACK", "NOTICE", "REPORT", "BUNDLE" };
	struct host *host = &sim->host[scene->is_first ? 0 : sim->node_count / 2];
	struct counts result;
	uint64_t since_ns;

	sim_run_for(sim, SEC_NS / 2);
	counts = (struct counts) { .total = 0 };
	since_ns = sim->now_ns;
	change_make(sim, host, scene->change);
	result = counts;
	result.change = result.total - result.of_type[WIRE_PROBE] - result.of_type[WIRE_PROBE_ACK]
	    - result.of_type[WIRE_REPORT] - result.of_type[WIRE_BUNDLE];
	for (uint32_t i = 0; i < sim->node_count; i++)
		if (sim->host[i].totem != nullptr && result.of_host[i] > result.busiest)
			result.busiest = result.of_host[i];
	printf("%" PRIu32 " nodes, %s: %" PRIu64 " ms, busiest %" PRIu64 ", all %" PRIu64 "\n\t",
	    sim->node_count, scene->name, (sim->now_ns - since_ns) / MS_NS, result.busiest,
	    result.total);
	for (size_t type = 0; type < WIRE_TYPE_END; type++)
		if (result.of_type[type] > 0)
			printf("%s %" PRIu64 " ", names[type], result.of_type[type]);
	printf("\n");
	return result;
}

#define SCENE_COUNT	(sizeof scenes / sizeof scenes[0])

static void
scenes_play(uint32_t node_count, struct counts ret[SCENE_COUNT])
{
	static const struct sim_app app = { .init = nodes_clear, .done = nodes_clear,
		.start = node_clear, .end = node_clear, .leave = node_clear,
		.deliver = node_deliver, .configuration = node_configure, .turn = node_turn };
	struct sim *sim = sim_new(&(struct sim_options) { .seed = 1, .nodes = node_count,
	    .calm = true, .app = &app });

	sim->links.count = 2;
	sim->filter = frame_count;
	for (uint32_t i = 0; i < node_count; i++)
		host_start(sim, &sim->host[i], HOST_MISSING);
	ring_await(sim);
	sim_run_for(sim, 3 * SEC_NS);
	for (size_t i = 0; i < SCENE_COUNT; i++)
		ret[i] = scene_play(sim, &scenes[i]);
	(void) sim_free(sim);
}

int
main(int argc, char **argv)
{
	const unsigned long asked = argc > 1 ? strtoul(argv[1], nullptr, 10) : 32;
	struct counts few[SCENE_COUNT], many[SCENE_COUNT];
	bool missed = false;

	if (argc > 2 || asked < 4 || asked > TOTEM_NODES_MAX) {
		fprintf(stderr, "usage: large [NODES]\n");
		return 2;
	}
	scenes_play((uint32_t) asked, few);
	if (argc > 1)
		return EXIT_SUCCESS;
	scenes_play(128, many);
	for (size_t i = 0; i < SCENE_COUNT; i++) {
		printf("%s: times the frames: busiest %.1f, all %.1f, checked sum %.1f\n",
		    scenes[i].name, (double) many[i].busiest / (double) few[i].busiest,
		    (double) many[i].total / (double) few[i].total,
		    (double) many[i].change / (double) few[i].change);
		missed |= many[i].busiest > BUSIEST_MAX * few[i].busiest
		    || many[i].change > CHANGE_MAX * few[i].change;
	}
	return missed ? EXIT_FAILURE : EXIT_SUCCESS;
}

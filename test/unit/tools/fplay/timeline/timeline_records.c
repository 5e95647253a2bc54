/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Writes the flight record of a node of an invented cluster, for the test of the timeline:
 *
 *	timeline_records NODE ROTATIONS|ends FILE
 *
 * Four nodes run under load.  After a third of the time the network divides them for a while, and
 * at the end node 2 pauses and node 4 crashes.  Before that, link 0 from node 1 to node 2 fails,
 * and later it loses packets.  Some names and log lines look like parts of a page.
 */
#include "config.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/log/recorder.h"
#include "exec/totem/totem.h"

#define NODES		4u
#define ROTATION_NS	UINT64_C(300000)
#define START_NS	UINT64_C(5000000000)			/* monotonic clock */
#define WALL_NS		UINT64_C(1798043804000000000)
#define FILE_BYTES	(32u << 20)
#define US		UINT64_C(1000)

struct world {
	uint32_t node;
	uint64_t now_ns, flow_ns, seq, ring;
	uint32_t random;
};

static uint32_t
below(struct world *world, uint32_t limit)
{
	world->random = world->random * 1103515245u + 12345u;
	return (world->random >> 8) % limit;
}

static void
text(struct world *world, enum record_site site, uint64_t a, uint64_t b, uint64_t c,
    const char *words, size_t len)
{
	record_text(&recorder_events, site, world->now_ns, 1,
	    (const uint64_t [CS_RECORD_VALUES]) { a, b, c }, words, len);
}

static void
say(struct world *world, uint64_t level, const char *words)
{
	char line[512];
	int len = snprintf(line, sizeof line, "CPG%ccpg.c%cdeliver%c%s", 0, 0, 0, words);

	text(world, SITE_LOG, level, 7, 0, line, (size_t) len);
}

/* One token: each node sends, and each frame is delivered. */
static void
rotation(struct world *world)
{
	struct record_ring *traffic = &recorder_traffic;
	const uint32_t next = 1 + (uint32_t) (world->seq / 3 % NODES);

	world->now_ns += ROTATION_NS / 2 + below(world, (uint32_t) ROTATION_NS);
	record_event(traffic, SITE_TOKEN, world->now_ns, 0, world->seq, world->seq + 3, world->seq);
	record_event(traffic, SITE_SENT, world->now_ns, 0, 20, world->seq, world->seq);
	for (uint32_t i = 0; i < 3; i++)
		record_event(traffic, SITE_RECEIVED, world->now_ns + 10 * US * (i + 1), next,
		    world->seq + i, 1400);
	record_event(traffic, SITE_DELIVERED, world->now_ns + 40 * US, 0, world->seq,
	    world->seq + 3, 60, 60 * 64);
	record_event(traffic, SITE_RELEASED, world->now_ns + 50 * US, 0, world->seq);
	world->seq += 3;
	world->flow_ns = world->now_ns;
}

static void
rotations(struct world *world, unsigned long count)
{
	while (count-- > 0)
		rotation(world);
}

static void
enter(struct world *world, uint64_t after_ns, uint32_t about, enum totem_state from,
    enum totem_state to, enum totem_cause cause)
{
	world->now_ns += after_ns;
	record_event(&recorder_events, SITE_STATE, world->now_ns, about, to, from, cause);
}

/* The ring changes its members to `ids`. */
static void
change(struct world *world, uint32_t about, enum totem_cause cause, const char *ids)
{
	static const char engine[] = "corosync cluster closed process group service v1.01";

	enter(world, 20 * US, about, TOTEM_OPERATIONAL, TOTEM_GATHER, cause);
	enter(world, 300 * US, 1, TOTEM_GATHER, TOTEM_COMMIT, TOTEM_CAUSE_CONSENSUS);
	enter(world, 200 * US, 1, TOTEM_COMMIT, TOTEM_RECOVERY, TOTEM_CAUSE_COMMITTED);
	enter(world, 150 * US, 1, TOTEM_RECOVERY, TOTEM_OPERATIONAL, TOTEM_CAUSE_RECOVERED);
	world->now_ns += 10 * US;
	text(world, SITE_CONFIGURATION, 1, ++world->ring, (strlen(ids) + 1) / 2, ids, strlen(ids));
	text(world, SITE_SYNC_BEGUN, 0, 0, 0, engine, strlen(engine));
	world->now_ns += 250 * US;
	record_event(&recorder_events, SITE_SYNC_COMPLETED, world->now_ns, 0, 0);
	record_event(&recorder_events, SITE_QUORUM, world->now_ns, 0, strchr(ids, '1') != nullptr);
	record_event(&recorder_events, SITE_STALLED, world->now_ns, 0,
	    world->flow_ns == 0 ? 0 : world->now_ns - world->flow_ns);
	world->flow_ns = world->now_ns;
}

/* Something happens to link 0 from node 1 to node 2, which changes the links that work. */
static void
path_change(struct world *world, enum record_site site, uint64_t working, const char *words)
{
	if (world->node != 1)
		return;
	record_event(&recorder_events, site, world->now_ns, 2, 0, 100);
	record_text(&recorder_events, SITE_PATHS, world->now_ns, 2,
	    (const uint64_t [CS_RECORD_VALUES]) { working, 3 }, words,
	    strlen(words));
}

static void
story(struct world *world, unsigned long count)
{
	const bool low = world->node <= 2;
	const char *const key = "user.</script><script>window.broken = 1</script>";
	const char *const name = "</script><i>two\033";

	world->now_ns = START_NS;
	say(world, 5, "The program \"<img src=x onerror='window.broken = 2'>\" & others joined.");
	text(world, SITE_KEY, 4, 0, 0, key, strlen(key));
	if (world->node == 2)
		record_text(&recorder_events, SITE_NODE_NAME, world->now_ns, 2,
		    (const uint64_t [CS_RECORD_VALUES]) {}, name, strlen(name));
	change(world, world->node, TOTEM_CAUSE_START, "1 2 3 4");
	for (uint32_t node = 1; node <= NODES; node++) {
		if (node != world->node)
			record_text(&recorder_events, SITE_PATHS, world->now_ns, node,
			    (const uint64_t [CS_RECORD_VALUES]) { 3, 3 }, "0 works, 1 works", 16);
	}
	path_change(world, SITE_PATH_LOSSY, 3, "0 works, 1 works");
	rotations(world, count / 12);
	path_change(world, SITE_PATH_SOUND, 3, "0 works, 1 works");
	rotations(world, count / 12);
	path_change(world, SITE_PATH_DOWN, 2, "0 is avoided, 1 works");
	rotations(world, count / 12);
	path_change(world, SITE_PATH_UP, 3, "0 works, 1 works");
	/* This loss is only the result of the outage. */
	path_change(world, SITE_PATH_LOSSY, 3, "0 works, 1 works");
	rotations(world, count / 3 - count / 12 * 3);
	path_change(world, SITE_PATH_SOUND, 3, "0 works, 1 works");
	world->now_ns = START_NS + ROTATION_NS * (count / 3) + 100000 * US;
	record_event(&recorder_events, SITE_CONDEMNED, world->now_ns, low ? 3 : 1,
	    TOTEM_CAUSE_SILENT);
	for (uint32_t node = low ? 3 : 1; node <= (low ? 4 : 2); node++)
		record_event(&recorder_events, SITE_SILENT, world->now_ns, node, 100000 * US);
	say(world, 4, "A processor failed, forming new configuration.");
	change(world, low ? 3 : 1, TOTEM_CAUSE_SILENT, low ? "1 2" : "3 4");
	rotations(world, count / 3);
	world->now_ns = START_NS + ROTATION_NS * (count / 3 * 2) + 400000 * US;
	world->flow_ns = world->now_ns;
	change(world, low ? 3 : 1, TOTEM_CAUSE_MERGE, "1 2 3 4");
	rotations(world, count / 3 - 2000);
	world->now_ns = START_NS + ROTATION_NS * (count - 2000) + 900000 * US;
	if (world->node == 2)
		record_event(&recorder_events, SITE_PAUSED, world->now_ns, 0, 500000 * US,
		    500000 * US);
	record_event(&recorder_events, SITE_STALLED, world->now_ns, 0, 500000 * US);
	world->flow_ns = world->now_ns += 300000 * US;
	if (world->node == NODES) {
		recorder_doing(SITE_DOING_DELIVER, 2, (uint32_t) world->seq);
		text(world, SITE_CRASH, 11, 0x401234, 0xdeadbeefdeadbeef, "SIGSEGV", 7);
		recorder_ended(11);
		return;
	}
	world->now_ns += 400 * US;
	record_event(&recorder_events, SITE_CONDEMNED, world->now_ns, NODES,
	    TOTEM_CAUSE_PORT_CLOSED);
	change(world, NODES, TOTEM_CAUSE_PORT_CLOSED, "1 2 3");
	rotations(world, 2000);
}

/* Node 2 installs the last ring of node 3 when node 1 has gone on without them both. */
static void
story_of_ends(struct world *world)
{
	world->now_ns = START_NS;
	change(world, world->node, TOTEM_CAUSE_START, "1 2 3 4");
	rotations(world, 10);
	world->now_ns = START_NS + (world->node == 2 ? 15000 : 10000) * US;
	change(world, 4, TOTEM_CAUSE_PORT_CLOSED, "1 2 3");
	if (world->node == 1)
		change(world, 3, TOTEM_CAUSE_PORT_CLOSED, "1");
	else
		recorder_ended(11);
}

int
main(int argc, char **argv)
{
	const struct recorder_config config = { .release = PACKAGE_VERSION, .instance = "",
	    .bytes = FILE_BYTES };
	struct world world = { .random = 7 };
	const size_t bytes = recorder_bytes(FILE_BYTES);
	struct cs_record_head *head = calloc(1, bytes);
	FILE *to;

	if (argc != 4 || head == nullptr || recorder_attach(head, &config) < 0)
		return 1;
	world.node = (uint32_t) strtoul(argv[1], nullptr, 10);
	recorder_identify(world.node, 1);
	head->start_monotonic_ns = START_NS;
	head->start_wall_ns = WALL_NS;
	head->wall_offset_ns = WALL_NS - START_NS;
	(void) snprintf(head->host, sizeof head->host, "db-%u", world.node);
	if (strcmp(argv[2], "ends") == 0)
		story_of_ends(&world);
	else
		story(&world, strtoul(argv[2], nullptr, 10));
	to = fopen(argv[3], "we");
	if (to == nullptr || fwrite(head, 1, bytes, to) != bytes || fclose(to) != 0) {
		perror(argv[3]);
		return 1;
	}
	free(head);
	return 0;
}

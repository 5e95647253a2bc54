/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Scripted scenarios for the protocol of replicas, which random faults reach too seldom.  The count
 * is three, and each replica has a node of its own.  A set of replicas is a string of digits.
 */
#include <stdio.h>
#include <stdlib.h>

#include "lib/replica/core.h"

#define REPLICAS	6
#define LEASE_MS	1000

static struct node {
	struct core core;
	const char *group;		/* NULL: it is cut off, or has not started */
	uint64_t misses;		/* a type of message that does not reach it; 0: none */
	unsigned int acknowledged;
} nodes[REPLICAS];
static uint64_t now_ns;
static const char *scene;
static bool two_have_led;
static int count, failed;

#define EACH(n)	for (struct node *n = nodes; n < nodes + REPLICAS; n++)

static void
check(bool holds, const char *text)
{
	printf("%sok %d - %s: %s\n", holds ? "" : "not ", ++count, scene, text);
	failed |= !holds;
}

static void
memory_free(void *data, size_t bytes)
{
	(void) bytes;
	free(data);
}

static void
jobs_run(struct node *node)
{
	struct job job;

	while (core_job(&node->core, &job, now_ns)) {
		node->acknowledged += job.requested && job.outcome == REPLICA_APPLIED;
		core_job_end(&node->core, &job, false);
		if (job.kind == JOB_SNAPSHOT)
			core_snapshot_made(&node->core, calloc(1, 8), 8, now_ns);
	}
}

static void
messages_send(struct node *node)
{
	static uint8_t message[WIRE_BYTES_MAX];
	size_t len;

	while ((len = core_output(&node->core, message, now_ns)) > 0) {
		struct wire_head head;

		wire_copy(&head, message, sizeof head);
		EACH(to)
			if (to->group != NULL && to->group == node->group
			    && to->misses != head.type)
				core_deliver(&to->core, node->core.status.nodeid, 1, message, len,
				    now_ns);
	}
}

static void
time_pass(unsigned int ms, bool with_jobs)
{
	for (unsigned int i = 0; i < ms; i++) {
		unsigned int leaders = 0;

		now_ns += MS_NS;
		EACH(node) {
			if (with_jobs)
				jobs_run(node);
			(void) core_tick(&node->core, now_ns);
			messages_send(node);
			leaders += node->core.status.leader_until_ns > now_ns;
		}
		two_have_led |= leaders > 1;
	}
}

/* The replicas outside this set are cut off.  `whole`: the ring has all nodes.  Then 50 ms pass. */
static void
meet(const char *group, bool whole)
{
	for (const char *digit = group; *digit != '\0'; digit++) {
		const char *before = nodes[*digit - '0'].group;

		EACH(node)
			if (node->group == before)
				node->group = NULL;
	}
	for (const char *digit = group; *digit != '\0'; digit++) {
		struct node *node = &nodes[*digit - '0'];

		node->group = group;
		core_members(&node->core, (uint32_t) strlen(group), now_ns);
		core_cluster(&node->core, whole);
	}
	time_pass(50, true);
}

static bool
acknowledges(int index)
{
	struct node *node = &nodes[index];
	const unsigned int before = node->acknowledged;

	(void) core_submit(&node->core, "x", 1, now_ns + 500 * MS_NS, NULL);
	time_pass(600, true);
	return node->acknowledged > before;
}

/* The replicas 0, 1 and 2 begin a history with the state of 0, which `starved` do not get. */
static void
scene_begin(const char *name, const char *starved)
{
	scene = name;
	two_have_led = false;
	EACH(node) {
		const uint32_t index = (uint32_t) (node - nodes);
		const struct core_settings settings = { .id = index + 1,
		    .lease_ns = LEASE_MS * MS_NS, .piece_bytes = 256, .log_bytes_max = 1 << 20,
		    .snapshot_alloc = malloc, .snapshot_free = memory_free };

		core_free(&node->core);
		*node = (struct node) { 0 };
		if (strchr(starved, (int) ('0' + index)) != NULL)
			node->misses = WIRE_PIECE;
		core_init(&node->core, &settings);
		core_connected(&node->core, index + 1, 3, false);
	}
	meet("012", true);
	if (nodes[0].core.origin == 0)
		abort();
}

static void
empty_founder(void)
{
	scene_begin("an empty founder", "2");
	check(!acknowledges(0) && !acknowledges(1), "nothing is acknowledged");
	check(nodes[0].core.status.state == REPLICA_WAITING, "the others wait");
	meet("01", false);
	check(!acknowledges(0), "nor is anything while it is cut off");
	nodes[2].misses = 0;
	meet("012", true);
	check(acknowledges(0), "the replicas work when it has the state");
	meet("12", false);
	check(acknowledges(2), "and they bear the loss of one");

	scene_begin("an empty founder", "2");
	meet("013", true);
	check(acknowledges(0), "it can be replaced");

	scene_begin("an empty founder", "2");
	core_restart(&nodes[1].core);
	meet("01", false);
	check(acknowledges(0), "a restart does without it");

	scene_begin("an empty founder", "2");
	nodes[2].misses = 0;
	meet("123", true);
	check(acknowledges(2), "the start goes on when the first one is replaced");
}

/* Replica 2 is an empty voter in two histories, and each finds a replacement for a lost voter. */
static void
two_histories(void)
{
	scene_begin("two histories", "12");
	meet("123", true);
	meet("134", false);
	check(acknowledges(1), "the second one works");
	nodes[2].misses = 0;
	meet("025", false);
	check(!acknowledges(0), "an empty voter gives the first one no majority");
}

/* The next leader has missed the last beats, so only replica 2 knows how long the lease lasts. */
static void
handed_promises(void)
{
	scene_begin("promises", "");
	nodes[1].misses = WIRE_BEAT;
	time_pass(LEASE_MS / 2, true);
	check(nodes[0].core.status.leader_until_ns != 0, "the first one leads");
	nodes[1].misses = 0;
	meet("12", false);
	time_pass(2 * LEASE_MS, true);
	check(nodes[1].core.status.leader_until_ns != 0 && !two_have_led,
	    "the next one leads only after the lease");
}

/* To fetch the entries takes longer than the time between two rounds. */
static void
interrupted_fetch(void)
{
	scene_begin("an interrupted fetch", "");
	meet("01", false);
	nodes[0].core.settings.keep_bytes = nodes[1].core.settings.keep_bytes = 1 << 20;
	for (int i = 0; i < 600; i++)
		(void) core_submit(&nodes[0].core, "x", 1, NEVER, NULL);
	time_pass(50, true);
	for (int i = 0; i < 3; i++)
		meet("012", true);
	check(nodes[2].core.applied == 600, "rounds do not undo it");
}

static void
late_dispatch(void)
{
	scene_begin("a late dispatch", "");
	(void) core_submit(&nodes[0].core, "x", 1, now_ns + 50 * MS_NS, NULL);
	time_pass(100, false);
	time_pass(1, true);
	check(nodes[0].acknowledged == 1, "a committed command is acknowledged after its timeout");
}

/* Commands do not wait for the lease of the dead leader, also those that were on their way. */
static void
dead_leader(void)
{
	scene_begin("a dead leader", "");
	check(acknowledges(0) && nodes[0].core.status.leader_until_ns > now_ns, "it has led");
	nodes[0].group = NULL;
	(void) core_submit(&nodes[1].core, "x", 1, NEVER, NULL);
	messages_send(&nodes[1]);
	(void) core_submit(&nodes[2].core, "y", 1, NEVER, NULL);
	meet("12", true);
	check(nodes[1].acknowledged == 1 && nodes[2].acknowledged == 1,
	    "the others go on within 50 ms");
}

int
main(void)
{
	EACH(node)
		core_init(&node->core, &(struct core_settings) { 0 });
	empty_founder();
	two_histories();
	handed_promises();
	interrupted_fetch();
	late_dispatch();
	dead_leader();
	EACH(node)
		core_free(&node->core);
	printf("1..%d\n", count);
	return failed;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Slow digests and snapshots beside commands, and what a replica says when digests differ.
 *
 *	usage: test_housekeeping [FIRST-SEED COUNT]
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "test/replica/stage.h"

#define CHECKS_MS	7000	/* for two comparisons of quick digests */
#define WAIT_MS_MAX	500
#define BURST		4	/* commands that are sent together */

static unsigned short seed[3];
static unsigned int longest_ms;		/* of a command */
static bool has_disputed;

static unsigned int
below(unsigned int limit)
{
	return (unsigned int) nrand48(seed) % limit;
}

static bool
says(int index, const char *text)
{
	return strstr(nodes[index].core.status.reason, text) != nullptr;
}

/* The replica sends a few commands, and the next ones when these are acknowledged. */
static void
load_run(struct node *node, unsigned int ms)
{
	unsigned int awaited = node->acknowledged, waited_ms = 0;

	longest_ms = 0;
	for (unsigned int i = 0; i < ms; i++) {
		if (node->acknowledged == awaited) {
			for (int j = 0; j < BURST; j++)
				awaited += core_submit(&node->core, "x", 1, NEVER, nullptr)
				    == CS_OK;
			waited_ms = 0;
		}
		time_pass(1, true);
		longest_ms = (unsigned int) most(longest_ms, ++waited_ms);
		EACH(other)
			has_disputed |= other->core.check.disputed && !other->core.stopped;
	}
}

/* The costs differ, and the members change now and then. */
static void
digests_draw(bool pins)
{
	const unsigned int cost_ms = 20u << below(8), share = pins ? 10 : 50;
	const unsigned int period_ms = 3000 + 2 * cost_ms * (share + 2);
	unsigned int total_ms = 0;
	struct node *flawed = &nodes[below(3)];
	bool keeps_share = true;
	uint64_t term;

	scene_begin(pins ? "pinned digests" : "plain digests", "");
	time_pass(2000, true);
	term = nodes[0].core.status.term;
	has_disputed = false;
	EACH(node) {
		node->digest_ms = cost_ms + below(cost_ms);
		node->pins = pins;
		node->digest_count = 0;
	}
	for (int i = 0; i < 3; i++) {
		const unsigned int ms = below(period_ms / 2);

		time_pass(ms, true);
		total_ms += ms;
		meet("012", true);
	}
	load_run(&nodes[below(3)], period_ms);
	check(longest_ms <= (pins ? 0 : 2 * cost_ms) + WAIT_MS_MAX, "commands wait for no more");
	total_ms += period_ms + 3 * WAIT_MS_MAX;
	EACH(node)
		keeps_share &= node->digest_count <= 1 + total_ms / (share * node->digest_ms);
	check(keeps_share, "each replica keeps to its share of the time");
	check(nodes[0].core.status.term == term, "the leader stays");
	time_pass(WAIT_MS_MAX + 2 * cost_ms, true);
	flawed->state += 1000000000;
	load_run(&nodes[(flawed - nodes + 1) % 3], 2 * period_ms);
	check(flawed->core.status.cause == REPLICA_CAUSE_DIFFERS, "a replica that differs stops");
	check(!has_disputed, "the others never report a dispute");
}

/* Replica 3 takes the place of 2, and the donor is one of only two replicas that apply. */
static void
snapshots_draw(bool pins)
{
	const unsigned int cost_ms = 1000 + below(8000);
	struct node *donor = &nodes[0];

	scene_begin(pins ? "a pinned snapshot" : "a plain snapshot", "");
	(void) acknowledges(0);
	meet("01", false);
	time_pass(CHECKS_MS, true);
	EACH(node) {
		node->core.settings.log_bytes_max = 1 << 30;
		node->snapshot_ms = cost_ms;
		node->pins = pins;
	}
	meet("013", true);
	donor += donor->core.offer.state != OFFER_MAKING;
	check(donor->core.offer.state == OFFER_MAKING, "the scene reaches its case");
	load_run(pins ? &nodes[below(2)] : &nodes[donor == nodes], cost_ms + 3000);
	check(longest_ms <= WAIT_MS_MAX, "the commands of another replica do not wait");
	time_pass(WAIT_MS_MAX, true);
	check(acknowledges(3) && nodes[3].state == donor->state, "the new replica has the state");
}

/* The thread of a digest never ends. */
static void
restore_waits(void)
{
	scene_begin("a restore beside a pinned view", "");
	nodes[2].digest_ms = 60000;
	nodes[2].pins = true;
	time_pass(CHECKS_MS, true);
	meet("01", false);
	(void) acknowledges(0);
	nodes[2].restored = 0;
	meet("012", true);
	time_pass(CHECKS_MS, true);
	check(nodes[2].restored == 0 && says(2, "waits for a thread"), "it waits, and says why");
	check(acknowledges(0), "the others continue");
	time_pass(60000, true);
	check(acknowledges(2), "it runs when the thread has ended");
}

static void
thread_hangs(void)
{
	scene_begin("the thread of a snapshot hangs", "");
	time_pass(CHECKS_MS, true);
	nodes[0].snapshot_ms = 1000000;
	nodes[0].pins = true;
	(void) core_snapshot_lend(&nodes[0].core, 0, now_ns);
	time_pass(100, true);
	(void) core_compaction_claim(&nodes[1].core, true, now_ns);
	time_pass(100, true);
	check(!core_compaction_claim(&nodes[1].core, true, now_ns), "it has the turn at first");
	time_pass(SNAPSHOT_PATIENCE_NS / MS_NS, true);
	check(core_compaction_claim(&nodes[1].core, true, now_ns), "then another one compacts");
	check(says(0, "slow or hangs") && acknowledges(0), "its replica warns, and serves");
}

static void
digest_hangs(void)
{
	scene_begin("the thread of a digest hangs", "");
	nodes[0].digest_ms = 1000000;
	nodes[0].pins = true;
	time_pass(CHECKS_MS, true);
	check(!status_warns(&nodes[0].core), "a few seconds give no warning");
	time_pass(SNAPSHOT_PATIENCE_NS / MS_NS, true);
	check(says(0, "not compared") && acknowledges(0), "its replica warns, and serves");
}

static void
copy_begin(const char *name, const char *others, const char *all)
{
	scene_begin(name, "");
	(void) acknowledges(0);
	meet(others, false);
	time_pass(CHECKS_MS, true);
	nodes[3].restore_flaw = strstr(name, "restore") != nullptr;
	meet(all, true);
	time_pass(CHECKS_MS, true);
}

static void
digests_are_blamed(void)
{
	static const char blame[] = "digest probably changes";

	copy_begin("a digest that changes with a restore", "01", "013");
	check(nodes[3].core.stopped && says(3, blame), "the copy blames the digest");
	check(!nodes[0].core.check.disputed && acknowledges(0), "the others are healthy");

	copy_begin("a copy that differs later", "01", "013");
	nodes[3].state++;
	time_pass(CHECKS_MS, true);
	check(nodes[3].core.stopped && !says(3, blame), "it does not blame the digest");

	copy_begin("a digest that changes with a restore, without a majority", "01", "013");
	nodes[4].restore_flaw = 1;
	nodes[1].state += 100;
	meet("014", true);
	time_pass(CHECKS_MS, true);
	check(nodes[4].core.check.disputed && says(4, blame), "the copy blames the digest");
	check(nodes[0].core.check.disputed && !says(0, blame), "the others report the dispute");
	(void) core_replace(&nodes[0].core, state_copy(70), sizeof(uint64_t));
	nodes[4].restore_flaw = 0;
	time_pass(50, true);
	check(!nodes[0].core.check.disputed, "a restore ends it at once");
}

static void
hash_is_missing(void)
{
	scene_begin("two digests differ, and the third program has none", "");
	nodes[2].core.settings.digests = false;
	nodes[0].state++;
	time_pass(CHECKS_MS + CHECKS_MS / 2, true);
	check(nodes[0].core.check.disputed && nodes[1].core.check.disputed, "that is a dispute");
}

int
main(int argc, char **argv)
{
	const unsigned long given = argc > 2 ? strtoul(argv[1], nullptr, 10) : 0;
	const unsigned long first = given != 0 ? given : 1;
	const unsigned long seed_count = given != 0 ? strtoul(argv[2], nullptr, 10) : 4;

	EACH(node)
		core_init(&node->core, &(struct core_settings) {});
	restore_waits();
	thread_hangs();
	digest_hangs();
	digests_are_blamed();
	hash_is_missing();
	for (unsigned long number = first; number < first + seed_count; number++) {
		seed[0] = seed[1] = seed[2] = (unsigned short) number;
		digests_draw(false);
		digests_draw(true);
		snapshots_draw(false);
		snapshots_draw(true);
		if (failed != 0) {
			printf("# The last seed was %lu.\n", number);
			break;
		}
	}
	EACH(node)
		core_free(&node->core);
	printf("1..%d\n", count);
	return failed;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Scripted scenarios in which replicas disagree, and the larger number must not simply win.
 */
#include <stdio.h>

#include "test/replica/stage.h"

#define CHECKS_MS	7000	/* for two comparisons of digests */

static bool
differs(int index)
{
	return nodes[index].core.status.cause == REPLICA_CAUSE_DIFFERS;
}

static bool
dispute_lasts(const char *group)
{
	bool lasts = true;

	time_pass(CHECKS_MS, true);
	for (const char *digit = group; *digit != '\0'; digit++)
		lasts &= !differs(*digit - '0') && nodes[*digit - '0'].core.check.disputed;
	return lasts;
}

/* Replica 3 copies the state of 0 or 1, which differ. */
static void
dispute_begin(const char *name, unsigned int wait_ms)
{
	scene_begin(name, "");
	(void) acknowledges(0);
	meet("01", true);
	time_pass(3000, true);
	nodes[0].state += 100;
	time_pass(wait_ms, true);
	check(nodes[1].core.check.disputed == (wait_ms > 0), "the scene reaches its case");
	meet("013", true);
}

static void
copy_joins(const char *name, unsigned int wait_ms)
{
	dispute_begin(name, wait_ms);
	check(dispute_lasts("013") && acknowledges(3), "a copy does not decide it");
	meet(nodes[3].state == nodes[0].state ? "03" : "13", false);
	time_pass(CHECKS_MS, true);
	check(!nodes[3].core.check.disputed, "the warning ends when one side has left");
	meet("013", true);
	check(dispute_lasts("013"), "agreement with the donor alone confirms no copy");
	meet("01345", true);
	check(dispute_lasts("01345"), "further copies do not decide it");
}

static void
restore_decides(void)
{
	dispute_begin("a restore during a dispute", CHECKS_MS);
	(void) core_replace(&nodes[1].core, state_copy(70), sizeof(uint64_t));
	time_pass(50, true);
	nodes[0].state++;
	time_pass(CHECKS_MS, true);
	check(differs(0) && nodes[3].state == 70 && !nodes[3].core.check.disputed,
	    "all digests count again");
}

static void
copies_confirmed(void)
{
	scene_begin("confirmed copies", "");
	(void) acknowledges(0);
	meet("013", true);
	meet("034", true);
	meet("345", true);
	nodes[4].state++;
	time_pass(CHECKS_MS, true);
	check(differs(4) && acknowledges(3), "they decide a dispute 50 ms after their start");

	scene_begin("a bad copy", "");
	(void) acknowledges(0);
	meet("013", true);
	nodes[3].state++;
	time_pass(CHECKS_MS, true);
	check(differs(3) && acknowledges(0), "the majority stops it");
}

int
main(void)
{
	EACH(node)
		core_init(&node->core, &(struct core_settings) { 0 });
	copy_joins("a known dispute", CHECKS_MS);
	copy_joins("an undetected dispute", 0);
	restore_decides();
	copies_confirmed();
	EACH(node)
		core_free(&node->core);
	printf("1..%d\n", count);
	return failed;
}

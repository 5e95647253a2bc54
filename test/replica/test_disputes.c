/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Scripted scenarios in which replicas disagree, and the larger number must not simply win.
 */
#include <stdio.h>
#include <string.h>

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

static bool
keeps(int index, uint64_t state)
{
	return nodes[index].core.holds && nodes[index].state == state;
}

/* The others keep no entries, so the absent replica needs a snapshot. */
static void
absence(const char *others, const char *all)
{
	meet(others, false);
	time_pass(CHECKS_MS, true);
	(void) acknowledges(others[0] - '0');
	meet(all, true);
	time_pass(CHECKS_MS, true);
}

static void
snapshots_replace(void)
{
	dispute_begin("a snapshot during a dispute", CHECKS_MS);
	time_pass(CHECKS_MS, true);
	absence("01", "013");
	check(acknowledges(3), "it replaces a copy while both sides are present");
	absence("03", "013");
	check(keeps(1, 3) && acknowledges(0), "one side keeps its state, and the others go on");

	dispute_begin("a snapshot after a dispute", CHECKS_MS);
	nodes[0].state = nodes[3].state = nodes[1].state;
	time_pass(CHECKS_MS, true);
	meet("03", false);
	meet("034", false);
	absence("04", "014");
	check(acknowledges(1), "it replaces the state");
}

/* Replicas 3 and 4 copy a flaw, and are confirmed because replica 1 has lost its slot. */
static void
copies_take_slots(const char *name, bool falls_behind)
{
	dispute_begin(name, falls_behind ? CHECKS_MS : 0);
	nodes[3].state = nodes[0].state;
	meet("034", false);
	time_pass(CHECKS_MS, true);
	if (falls_behind)
		(void) acknowledges(0);
	meet("0134", true);
	time_pass(CHECKS_MS, true);
	check(keeps(1, 1) && acknowledges(0), "it keeps its state, and the others go on");
}

/* These replicas go on as if their directories had recorded a verdict. */
static void
outvoted_begin(const char *name, const char *outvoted)
{
	scene_begin(name, "");
	(void) acknowledges(0);
	for (const char *digit = outvoted; *digit != '\0'; digit++)
		nodes[*digit - '0'].core.is_outvoted = true;
}

static bool
leads(int index)
{
	return nodes[index].core.status.leader_until_ns > now_ns;
}

static void
outvoted_returns(void)
{
	outvoted_begin("an outvoted leader meets only one other replica", "0");
	check(leads(0), "the scene reaches its case");
	nodes[0].state += 100;
	meet("01", false);
	check(dispute_lasts("01") && acknowledges(1) && leads(1), "the other one serves and leads");
	check(nodes[0].core.status.state == REPLICA_WAITING && !acknowledges(0), "it waits");
	nodes[0].state = nodes[1].state;
	time_pass(CHECKS_MS, true);
	check(acknowledges(0), "it serves when their digests agree");

	outvoted_begin("all are outvoted", "012");
	time_pass(CHECKS_MS, true);
	check(acknowledges(0) && (leads(0) || leads(1) || leads(2)), "they confirm each other");

	outvoted_begin("an outvoted program has no digest any more", "2");
	nodes[2].core.settings.digests = false;
	meet("012", true);
	check(acknowledges(2), "it serves");

	outvoted_begin("an outvoted replica needs a snapshot", "2");
	nodes[2].state += 100;
	absence("01", "12");
	check(acknowledges(2) && nodes[2].state == nodes[1].state, "it serves as any other copy");
}

/* Replica 2 needs a snapshot, and only the outvoted replica 1 is up to date. */
static void
outvoted_donor_meet(const char *name)
{
	scene_begin(name, "");
	(void) acknowledges(0);
	meet("01", false);
	time_pass(CHECKS_MS, true);
	(void) acknowledges(0);
	time_pass(50, true);
	nodes[1].core.is_outvoted = true;
	nodes[1].state += 100;
	meet("12", false);
	time_pass(CHECKS_MS, true);
}

static void
outvoted_donates(void)
{
	outvoted_donor_meet("only an outvoted replica could give a snapshot");
	check(nodes[2].state == 1 && !acknowledges(2), "its state is not copied");
	check(strstr(nodes[2].core.status.reason, "digest") != nullptr,
	    "the reason names the digest");
	meet("012", false);
	time_pass(CHECKS_MS, true);
	check(acknowledges(2) && nodes[2].state == nodes[0].state, "a correct donor ends the wait");

	outvoted_donor_meet("a restore while only an outvoted replica could give a snapshot");
	(void) core_replace(&nodes[1].core, state_copy(70), sizeof(uint64_t));
	time_pass(CHECKS_MS, true);
	check(nodes[2].state == 70 && acknowledges(2) && acknowledges(1), "both serve");

	outvoted_donor_meet("an outvoted survivor");
	meet("13", false);
	core_restart(&nodes[3].core);
	time_pass(CHECKS_MS, true);
	check(nodes[3].core.origin == 0 && !nodes[1].core.view.active, "no history begins");
	check(strstr(nodes[3].core.status.reason, "only with --force") != nullptr,
	    "the reason names --force");
	core_restart(&nodes[3].core);
	nodes[3].core.restart_is_forced = true;
	time_pass(CHECKS_MS, true);
	check(acknowledges(3) && nodes[3].state == nodes[1].state, "--force copies its state");
}

/* Repeats the request of corosync-replicatool for the present state of replica 1. */
static bool
backup_begins(void)
{
	struct core *core = &nodes[1].core;
	const uint64_t tool = 7, position = core->applied;

	for (unsigned int ms = 0; ms < CHECKS_MS; ms += 10) {
		const struct snapshot *snapshot;

		(void) core_loan_begin(core, tool, position, now_ns);
		snapshot = core_loan_use(core, tool, now_ns);
		if (snapshot != nullptr)
			return snapshot->index == position;
		time_pass(10, true);
	}
	return false;
}

/* Replica 1 has made a snapshot before the last command, as a compaction does.  Replica 2 then
 * asks for a snapshot again and again. */
static void
donor_lends(const char *name, bool is_outvoted)
{
	struct core *donor = &nodes[1].core;

	scene_begin(name, "");
	(void) acknowledges(0);
	meet("01", false);
	time_pass(CHECKS_MS, true);
	(void) acknowledges(0);
	time_pass(50, true);
	donor->settings.keep_bytes = 1 << 20;
	(void) core_snapshot_lend(donor, 0, now_ns);
	time_pass(50, true);
	(void) acknowledges(0);
	time_pass(50, true);
	donor->is_outvoted = is_outvoted;
	meet("12", false);
	check(donor->offer.state == OFFER_MADE && donor->offer.snapshot.index < donor->applied,
	    "the scene reaches its case");
	check(backup_begins(), "the backup gets the present state");
	check(acknowledges(2) != is_outvoted, "only a correct state is copied");
}

/* Replica 0 is restarted as the only node, and the cluster then grows again. */
static void
restart_alone(void)
{
	meet("0", true);
	nodes_count(1);
	core_restart(&nodes[0].core);
	check(acknowledges(0), "one node serves after a restart");
	nodes_count(3);
}

static void
ancestors_return(const char *group)
{
	scene_begin("an ancestor", "");
	(void) acknowledges(0);
	meet("01", true);
	nodes_count(2);
	(void) acknowledges(0);
	restart_alone();
	meet(group, true);
	for (const char *digit = group + 1; *digit != '\0'; digit++)
		check(strstr(nodes[*digit - '0'].core.status.reason, "lack none") != nullptr,
		    "it stops when it returns");
	check(acknowledges(0), "the serving replica goes on");
	meet("034", true);
	check(acknowledges(4) && nodes[4].state == 5, "empty replicas get all commands");
}

static void
rival_returns(void)
{
	scene_begin("an old history with a further command", "");
	(void) acknowledges(0);
	meet("12", false);
	(void) acknowledges(1);
	restart_alone();
	meet("01", true);
	check(!acknowledges(0) && !nodes[1].core.stopped, "the operator must choose");
}

int
main(void)
{
	EACH(node)
		core_init(&node->core, &(struct core_settings) {});
	copy_joins("a known dispute", CHECKS_MS);
	copy_joins("an undetected dispute", 0);
	restore_decides();
	copies_confirmed();
	snapshots_replace();
	copies_take_slots("copies outvote a former voter", false);
	copies_take_slots("copies offer a snapshot to a former voter", true);
	outvoted_returns();
	outvoted_donates();
	donor_lends("a backup of a donor", false);
	donor_lends("a backup of a donor that refuses its snapshot", true);
	ancestors_return("01");
	ancestors_return("02");
	ancestors_return("012");
	rival_returns();
	EACH(node)
		core_free(&node->core);
	printf("1..%d\n", count);
	return failed;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Scripted episodes for cases that random mistakes seldom reach.  The seed chooses the timing.
 */
#include "test/replica/mistakes.h"

#define PHASE_STEPS	1000

static struct process *const first = &processes[0];
static struct process *const second = &processes[1];
static struct process *const third = &processes[2];

/* --- a skip without --force ---------------------------------------------------------------- */

/* No compaction follows, so a program that starts again gets the command again. */
static void
bad_command_submit(void)
{
	EACH(p) {
		run.bad_places[0] = most(run.bad_places[0], log_state(p).place + 10);
		p->store.compact_bytes = 1u << 30;
	}
	steps_run(PHASE_STEPS);
}

/* skip_order() checks that no applied command is dropped. */
static bool
skip_is_accepted(void)
{
	require(first->core.failed != 0, "script: the command does not fail");
	return skip_order(first, false);
}

static void
skip_unapplied(void)
{
	EACH(p)
		p->knows_bad = false;
	bad_command_submit();
	require(skip_is_accepted(), "refusal: a command that fails everywhere needs --force");
	require(replicas_recover(REPAIR_STEPS), "progress: the replicas wait after a skip");
}

static void
skip_rolled_back(void)
{
	bad_command_submit();
	EACH(p) {
		p->knows_bad = false;
		program_end(p, "All programs are rolled back at once.");
	}
	steps_run(2 * PHASE_STEPS);
	require(!skip_is_accepted(), "refusal: a skip after a rollback needs no --force");
}

/* The only program that knows the command applies it when the others can no longer hear of that. */
static void
skip_partitioned(void)
{
	first->knows_bad = second->knows_bad = false;
	third->slow_ns = NEVER;
	bad_command_submit();
	node_isolate(third);
	third->slow_ns = 0;
	steps_run(PHASE_STEPS);
	require(was_applied(first->object), "script: no program applies the command");
	require(!skip_is_accepted(), "refusal: a skip during a partition needs no --force");
}

/* --- a restore that leaves out the last voter ---------------------------------------------- */

static void
program_close(struct process *p)
{
	trace(p, "The program closes.");
	core_close(&p->core, NEVER, clock_of(p));
	p->core.close.hurry_ns = clock_of(p);
	p->wake_ns = 0;
	for (int i = 0; i < REPAIR_STEPS && p->alive; i++)
		steps_run(1);
	require(!p->alive, "script: the replica does not close");
	p->back_ns = NEVER;
}

/* losses.c checks that the commands since the restore stay. */
static void
old_history(void)
{
	struct object saved = {};
	struct member taker;

	require(backup_order(first, true, &saved), "script: the backup fails");
	program_close(first);
	program_close(second);
	node_isolate(third);
	first->back_ns = second->back_ns = 0;
	steps_run(PHASE_STEPS);
	require(restore_order(first, saved, false, &taker), "script: the restore is refused");
	steps_run(PHASE_STEPS);
	require(first->acknowledged > 0, "script: the restored replicas acknowledge nothing");
	program_end(second, "The program is restarted.");
	node_isolate(first);
	steps_run(2 * PHASE_STEPS);
	require(strstr(second->core.status.reason, "another history") != nullptr,
	    "advice: the replica does not say why it waits");
}

/* The restored replicas are gone for good, so the operator goes on with the old state. */
static void
old_history_chosen(void)
{
	old_history();
	program_end(first, "The last replica of the restored history ends.");
	require(restart_order(second, false, false), "refusal: the old history cannot be chosen");
	steps_run(PHASE_STEPS);
	network_split(1);
	require(replicas_recover(REPAIR_STEPS), "progress: the replicas wait after the restart");
}

/* --- directories from before a restart or restore ------------------------------------------ */

static struct simdisk spares[SCRIPT_REPLICAS];
static uint64_t spare_births[SCRIPT_REPLICAS];

/* The program stays down, and its directory changes places with the spare one. */
static void
directory_swap(struct process *p)
{
	struct simdisk kept = {};
	const uint64_t birth = p->birth;

	program_end(p, "The directory is exchanged.");
	p->back_ns = NEVER;
	simdisk_copy(&kept, &p->disk);
	simdisk_copy(&p->disk, &spares[p->node]);
	simdisk_copy(&spares[p->node], &kept);
	simdisk_free(&kept);
	p->birth = spare_births[p->node];
	spare_births[p->node] = birth;
}

/* The first two replicas begin a history without the directories of the last two. */
static void
history_replace(void)
{
	struct object saved = {};
	struct member taker;

	require(backup_order(first, true, &saved), "script: the backup fails");
	simdisk_free(&spares[second->node]);
	simdisk_init(&spares[second->node], below(NEVER));
	spare_births[second->node] = ++run.serial;
	program_end(third, "The node fails.");
	third->back_ns = NEVER;
	directory_swap(second);
	second->back_ns = 0;
	steps_run(PHASE_STEPS);
	require(below(2) == 0 ? restart_order(first, false, false)
	    : restore_order(first, saved, true, &taker), "script: the order is refused");
	steps_run(PHASE_STEPS);
	require(second->acknowledged > 0, "script: the new history acknowledges nothing");
}

/* The old directories are a majority.  In some runs one of them has been refused before. */
static void
old_directories_return(void)
{
	history_replace();
	if (below(2) == 0) {
		third->back_ns = 0;
		steps_run(PHASE_STEPS / 2);
		program_end(third, "The program that was refused ends.");
	}
	directory_swap(second);
	node_isolate(first);
	second->back_ns = third->back_ns = 0;
	steps_run(2 * PHASE_STEPS);
	require(second->acknowledged + third->acknowledged == 0,
	    "loss: old directories resume a history that was replaced");
	require(strstr(third->core.status.reason, "has replaced this state") != nullptr,
	    "advice: the replica does not say why it waits");
}

/* losses.c checks that the commands of the new history stay. */
static void
old_directories(void)
{
	old_directories_return();
	if (below(2) == 0)
		network_split(1);
	steps_run(PHASE_STEPS);
	directory_swap(second);
	second->back_ns = 0;
	network_split(1);
	steps_run(2 * PHASE_STEPS);
	require(second->acknowledged > 0, "progress: the new history does not continue");
}

static void
old_directories_chosen(void)
{
	old_directories_return();
	require(restart_order(third, false, false), "refusal: the old history cannot be chosen");
	steps_run(PHASE_STEPS);
	require(second->acknowledged > 0, "progress: the replicas wait after the restart");
}

/* The power fails when the directories have a restored history, but the daemons have not recorded
 * it yet.  They still name an earlier restore, and that must not cost the votes. */
static void
late_record(void)
{
	uint32_t records[PROCESSES_MAX];
	struct object saved = {};
	struct member taker;

	for (int i = 0; i < 2; i++) {
		memcpy(records, run.node_history, sizeof records);
		require(backup_order(first, true, &saved), "script: the backup fails");
		require(restore_order(first, saved, true, &taker), "script: the order is refused");
		steps_run(PHASE_STEPS);
	}
	EACH(p)
		program_end(p, "The power fails.");
	memcpy(run.node_history, records, sizeof records);
	require(replicas_recover(REPAIR_STEPS), "progress: a late record costs the votes");
}

/* --- a replica that a restart has left behind ---------------------------------------------- */

/* An idle replica has no entry that the others lack. */
static void
program_retire(struct process *p)
{
	steps_run(below(PHASE_STEPS / 4));
	run.load = 0;
	steps_run(PHASE_STEPS / 2);
	program_end(p, "The node is removed.");
	p->back_ns = NEVER;
	run.load = 8;
}

static void
cluster_resize(struct process *p, bool alone)
{
	p->alone = alone;
	core_connected(&p->core, p->node + 1, alone ? 1 : run.count, true);
	network_split(1);
	steps_run(PHASE_STEPS / 2);
}

/* In some runs the others go on without the first replica, and are then no ancestors. */
static void
ancestor(void)
{
	struct process *back = below(2) == 0 ? second : third;
	bool is_ancestor;
	struct object left;
	uint64_t before;

	if (below(3) == 0) {
		node_isolate(first);
		steps_run(PHASE_STEPS / 2);
	}
	program_retire(third);
	program_retire(second);
	left = back->object;
	cluster_resize(first, true);
	require(restart_order(first, false, true), "script: the restart is refused");
	steps_run(PHASE_STEPS);
	cluster_resize(first, false);
	is_ancestor = precedes(left, first->object);
	back->back_ns = 0;
	steps_run(PHASE_STEPS);
	before = first->acknowledged;
	steps_run(PHASE_STEPS);
	if (is_ancestor)
		require(first->acknowledged > before, "ancestor: it stops the serving replica");
	else
		require(first->acknowledged == before, "ancestor: a rival is taken for one");
	second->back_ns = third->back_ns = 0;
}

/* --- copies of replaced states ------------------------------------------------------------- */

static void
copies_clear(void)
{
	EACH(p)
		for (unsigned int number = 1; number <= STORE_KEPT_MAX; number++)
			simdisk_unlink(&p->disk, kept_name(number));
}

/* Only the directory of the third replica keeps some commands, because the first is set back. */
static struct object
conflict_make(void)
{
	struct simdisk image = {};
	struct object lost;

	node_isolate(second);
	steps_run(PHASE_STEPS / 2);
	simdisk_copy(&image, &first->disk);
	steps_run(PHASE_STEPS / 2);
	program_retire(third);
	lost = third->object;
	simdisk_free(&spares[third->node]);
	simdisk_init(&spares[third->node], below(NEVER));
	spare_births[third->node] = ++run.serial;
	directory_swap(third);
	program_end(first, "The machine is set back.");
	simdisk_copy(&first->disk, &image);
	simdisk_free(&image);
	episode.forgets = true;
	episode.set_back |= 1u << first->node;
	network_split(1);
	return lost;
}

/* That directory returns when the lineage of the others no longer reaches back to the conflict. */
static void
long_absence(void)
{
	const struct object lost = conflict_make();

	run.lacks_release = true;
	steps_run(PHASE_STEPS);
	third->back_ns = 0;
	steps_run(PHASE_STEPS);
	for (unsigned int i = 0; i < 2 * WIRE_RUNS; i++) {
		second->core.round_due = true;
		second->wake_ns = 0;
		steps_run(PHASE_STEPS / 20);
	}
	directory_swap(third);
	third->back_ns = 0;
	require(replicas_recover(REPAIR_STEPS), "progress: the replica does not return");
	steps_run(PHASE_STEPS / 4);
	require(!precedes(lost, third->object), "script: the logs do not conflict");
	require(directory_has(third, lost), "discard: the conflicting state is gone");
	require(strstr(third->core.status.reason, STORE_KEPT_PREFIX) != nullptr,
	    "advice: the replica does not say where its state is");
	run.lacks_release = false;
}

/* An older tool does not know that no name is left, so the replicas must not rely on this. */
static void
restore_refusal_pass(struct object saved)
{
	struct member taker;

	require(!restore_order(first, saved, true, &taker),
	    "advice: the tool orders a restore without room for a copy");
	EACH(p)
		p->core.disk.kept_is_full = false;
}

/* The last restore finds no name for a copy.  It works once the operator has made room. */
static void
many_restores(void)
{
	struct object saved = {}, replaced[STORE_KEPT_MAX + 1];
	struct member taker;

	run.hoards = run.lacks_release = true;
	EACH(p)
		program_end(p, "The program is restarted.");
	copies_clear();
	require(replicas_recover(REPAIR_STEPS), "script: the replicas do not start");
	require(backup_order(first, true, &saved), "script: the backup fails");
	for (unsigned int i = 0; i <= STORE_KEPT_MAX; i++) {
		replaced[i] = first->object;
		steps_run(PHASE_STEPS / 4);
		if (i == STORE_KEPT_MAX)
			restore_refusal_pass(saved);
		require(restore_order(first, saved, true, &taker), "script: the order is refused");
		steps_run(PHASE_STEPS / 2);
	}
	require(!first->alive || !second->alive || !third->alive,
	    "discard: the replicas go on without room for a copy");
	EACH(p)
		for (unsigned int i = 0; i <= STORE_KEPT_MAX; i++)
			require(directory_has(p, replaced[i]), "discard: a replaced state is gone");
	copies_clear();
	run.hoards = run.lacks_release = false;
	EACH(p)
		p->back_ns = 0;
	require(replicas_recover(REPAIR_STEPS), "progress: the replicas do not start again");
}

const struct script *
script_find(const char *name)
{
	static const struct script scripts[] = {
		{ "skip-unapplied", skip_unapplied, true },
		{ "skip-rolled-back", skip_rolled_back, true },
		{ "skip-partitioned", skip_partitioned, true },
		{ "old-history", old_history, false },
		{ "old-history-chosen", old_history_chosen, false },
		{ "old-directories", old_directories, true },
		{ "old-directories-chosen", old_directories_chosen, true },
		{ "late-record", late_record, true },
		{ "ancestor", ancestor, true },
		{ "long-absence", long_absence, true },
		{ "many-restores", many_restores, true },
	};

	for (size_t i = 0; i < sizeof scripts / sizeof scripts[0]; i++)
		if (strcmp(scripts[i].name, name) == 0)
			return &scripts[i];
	return nullptr;
}

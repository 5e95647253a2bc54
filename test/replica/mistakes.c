/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Replicas on simulated time, with an operator who makes mistakes.
 *
 * A seed has three episodes.  In most of them mistakes and orders come at any moment, among the
 * faults of faults.c.  The others each check one promise of progress.  Afterwards the operator
 * follows the advice of the replicas until all work again.  watcher.c and losses.c check what must
 * never happen.  sweep.c has the command line.
 *
 * `mistakes 1 10000` runs that many seeds.
 */
#include "test/replica/mistakes.h"

#define EPISODES	3
#define MISTAKE_STEPS	800
#define SETTLE_STEPS	800
#define REPAIRS_MAX	16
#define NOTICE_NS	(15 * SEC_NS)
#define SLOW_STEP_NS	(4 * MS_NS)

static const char *only;
static struct simdisk images[PROCESSES_MAX], volumes[PROCESSES_MAX];
static uint64_t image_births[PROCESSES_MAX], volume_births[PROCESSES_MAX];
static bool volume_forgets[PROCESSES_MAX];	/* its return sets the machine back */
static struct object backup;
uint64_t mistake_count;

static struct process *
some_process(void)
{
	return &processes[below(run.process_count)];
}

void
steps_run(uint64_t count)
{
	for (; count > 0 && run.failure == nullptr; count--) {
		step();
		run.fact_count = 0;
	}
}

void
program_end(struct process *p, const char *text)
{
	trace(p, text);
	if (p->alive)
		process_end(p);
}

static void
directory_replace(struct process *p, const struct simdisk *with, uint64_t birth, const char *text)
{
	program_end(p, text);
	simdisk_copy(&p->disk, with);
	p->birth = birth;
	episode.advised &= ~(1u << p->node);
	episode.set_back &= ~(1u << p->node);
	episode.replaced |= 1u << p->node;
}

static void
directory_empty(struct process *p, const char *text)
{
	directory_replace(p, &(struct simdisk) { .random = below(NEVER) }, ++run.serial, text);
}

/* --- mistakes ------------------------------------------------------------------------------ */

static void
image_take(struct process *p)
{
	trace(p, "The machine gets a snapshot.");
	simdisk_copy(&images[p->node], &p->disk);
	image_births[p->node] = p->birth;
}

static void
set_back(struct process *p)
{
	episode.forgets = true;
	EACH(q)
		q->was_damaged = true;
	directory_replace(p, &images[p->node], image_births[p->node], "The machine is set back.");
	episode.set_back |= 1u << p->node;
	/* A volume that is away has the same vote as the image, and misses what that does. */
	volume_forgets[p->node] = true;
}

static void
copied(struct process *p)
{
	const struct process *from = some_process();

	p->was_damaged = true;
	if (from == p) {
		program_end(p, "The directory is moved to a new disk.");
		p->birth = ++run.serial;
	} else {
		directory_replace(p, &from->disk, ++run.serial, "It gets a copy of another "
		    "directory.");
	}
}

static void
emptied(struct process *p)
{
	directory_empty(p, "The directory is emptied.");
}

static void
deleted(struct process *p)
{
	trace(p, "The directory is deleted.");
	p->disk.is_covered = true;
}

/* Damage to the last write looks like a power failure before it. */
static void
damaged(struct process *p)
{
	trace(p, "The directory is damaged.");
	power_fail(p);
	p->was_damaged = true;
	if (below(2) == 0) {
		simdisk_damage(&p->disk);
		return;
	}
	episode.forgets = true;
	episode.set_back |= 1u << p->node;
	simdisk_flip(&p->disk, p->store.journal.end + 1, 0x11);
}

static void
volume_return(struct process *p)
{
	directory_replace(p, &volumes[p->node], volume_births[p->node], "The volume is mounted.");
	episode.set_back |= (unsigned int) volume_forgets[p->node] << p->node;
	volume_births[p->node] = 0;
}

/* The replica that runs meanwhile may take the place of the one on the volume. */
static void
missing(struct process *p)
{
	if (volume_births[p->node] != 0) {
		volume_return(p);
		return;
	}
	program_end(p, "The program starts without its volume.");
	simdisk_copy(&volumes[p->node], &p->disk);
	volume_births[p->node] = p->birth;
	volume_forgets[p->node] = (episode.set_back >> p->node & 1) != 0;
	directory_empty(p, "Its directory is a new one.");
}

static void
cluster_join(struct process *p)
{
	trace(p, "The node joins the cluster.");
	if (p->joined) {
		core_disconnected(&p->core, "No daemon runs.", clock_of(p));
		group_leave(p);
	}
	p->alone = false;
	network_set(run.sides);
}

static void
newcomer(struct process *p)
{
	if (p->alone) {
		cluster_join(p);
		return;
	}
	directory_empty(p, "The machine is installed anew, and runs alone.");
	p->alone = true;
	run.node_is_marked[p->node] = false;
	run.node_history[p->node] = 0;
	losses_reinstall(p);
	network_set(run.sides);
}

/* Only the newer version knows one of the next commands. */
static void
deployed(struct process *p)
{
	const bool is_applied = run.bad_places[0] != 0
	    && run.bad_places[0] <= episode.acknowledged.place;

	/* Only their directories then know of the command.  A mix of mistakes seldom gets there. */
	if (only != nullptr && run.durable && is_applied && below(2) == 0) {
		EACH(q) {
			q->knows_bad = false;
			program_end(q, "All programs are rolled back at once.");
		}
		return;
	}
	if (run.bad_places[0] < episode.acknowledged.place && !episode.has_skipped)
		run.bad_places[0] = episode.acknowledged.place + 1 + below(8);
	if (p->on_disk || process_may_end(p)) {
		p->knows_bad = !p->knows_bad;
		program_end(p, p->knows_bad ? "The program is upgraded." : "It is rolled back.");
	}
}

static void
ordered(struct process *p)
{
	const uint64_t kind = below(5);
	struct member taker;

	if (kind == 0)
		(void) restore_order(p, backup, below(2) == 0, &taker);
	else if (kind == 1)
		(void) restart_order(p, below(2) == 0, below(2) == 0);
	else if (kind == 2)
		(void) backup_order(p, false, &backup);
	else
		(void) skip_order(p, kind == 3 && below(2) == 0);
}

static const struct mistake {
	const char *name;
	void (*make)(struct process *p);
	bool needs_disk;
} mistakes[] = {
	{ "set-back", set_back, true }, { "set-back", image_take, true },
	{ "copied", copied, true }, { "emptied", emptied, false }, { "deleted", deleted, true },
	{ "damaged", damaged, true }, { "missing", missing, true }, { "newcomer", newcomer, false },
	{ "deployed", deployed, false }, { "ordered", ordered, false },
};
#define MISTAKE_KINDS	(sizeof mistakes / sizeof mistakes[0])

/* An episode has few kinds of mistake, so that most checks stay in force. */
static void
mistakes_episode(void)
{
	uint64_t kinds = 0, fault_ns = 0;

	for (uint64_t i = below(3); i < 3; i++)
		kinds |= 1u << below(MISTAKE_KINDS);
	for (size_t i = 0; i < MISTAKE_KINDS && only != nullptr; i++)
		kinds = (kinds & ~(1u << i)) | (uint64_t) (strcmp(only, mistakes[i].name)
		    == 0) << i;
	for (int i = 0; i < MISTAKE_STEPS && run.failure == nullptr; i++) {
		const uint64_t kind = below(MISTAKE_KINDS);
		const struct mistake *mistake = &mistakes[kind];

		steps_run(1);
		if ((kinds >> kind & 1) != 0 && (run.durable || !mistake->needs_disk)
		    && below(mistake->make == ordered ? 3 : 20) == 0) {
			mistake_count++;
			mistake->make(some_process());
		}
		if (run.bad_places[0] != 0 && below(30) == 0)
			(void) skip_order(some_process(), false);
		if (run.now_ns >= fault_ns) {
			fault_make();
			fault_ns = below(2) == 0 ? some_time_ns() : run.now_ns + below(40 * MS_NS);
		}
	}
}

/* --- promises of progress ------------------------------------------------------------------ */

static void
time_pass(uint64_t time_ns)
{
	run.step_ns = SLOW_STEP_NS;
	steps_run(time_ns / SLOW_STEP_NS);
	run.step_ns = STEP_NS;
}

void
require(bool holds, const char *failure)
{
	if (!holds && run.failure == nullptr)
		run.failure = failure;
}

static bool
says(const struct process *p, replica_state_t state, const char *text)
{
	return p->core.status.state == state && strstr(p->core.status.reason, text) != nullptr;
}

/* One program is killed while the backup is handed over, and stays away. */
static void
restore_episode(void)
{
	struct process *victim = some_process();
	struct process *witness = &processes[(victim->node + 1) % run.count];
	enum restored outcome = RESTORED_NOT_YET;
	struct member taker;

	CHECKED("a restore outlasts the end of a program");
	require(restore_order(witness, backup, true, &taker), "restore: healthy replicas refuse "
	    "it");
	steps_run(below(UINT64_C(4) << below(8)));
	program_end(victim, "The program is killed.");
	victim->back_ns = NEVER;
	for (int i = 0; i < REPAIR_STEPS && outcome == RESTORED_NOT_YET; i++) {
		steps_run(1);
		outcome = restore_outcome(survey(witness), &taker);
	}
	require(replicas_recover(REPAIR_STEPS), "restore: the majority does not go on");
	require(outcome == (witness->core.origin == episode.origin
	    ? RESTORED_NOTHING : RESTORED_BACKUP), "restore: the tool names the wrong state");
	victim->back_ns = 0;
	/* A replica that was killed before its answer has not taken part, and keeps its state. */
	if (witness->core.origin != episode.origin
	    && voters_find(&witness->core.electorate.set[NEW], victim->core.settings.id) == nullptr
	    && EXCUSED("a replica has missed the restore"))
		return;
	CHECKED("a program that was killed in a restore returns");
	require(replicas_recover(REPAIR_STEPS), "restore: the program cannot return");
}

static void
disks_episode(void)
{
	uint32_t sound_count = 0;

	CHECKED("the status tells of disks that hang");
	run.load = below(2) == 0 ? 0 : 256;
	EACH(p) {
		p->disk_hangs = below(3) == 0;
		sound_count += !p->disk_hangs;
	}
	time_pass(NOTICE_NS);
	EACH(p)
		require(p->disk_hangs || 2 * sound_count <= run.count
		    ? says(p, REPLICA_WAITING, "disk") : p->core.status.state == REPLICA_READY,
		    "health: the status is wrong beside a disk that hangs");
	run.load = 8;
	EACH(p) {
		const uint64_t before = p->acknowledged;

		for (int i = 0; i < 1000 && p->acknowledged == before; i++)
			steps_run(1);
		require((p->acknowledged > before) == (2 * sound_count > run.count),
		    "health: the commands do not depend on a majority of the disks");
	}
	EACH(p)
		p->disk_hangs = false;
	require(replicas_recover(REPAIR_STEPS), "health: the replicas do not return with the "
	    "disks");
}

/* Each snapshot() hangs, and an empty replica asks for one. */
static void
donors_episode(void)
{
	uint32_t working_count = 0;

	CHECKED("snapshots that hang spare the last donor");
	run.load = 1024;
	time_pass(3 * SEC_NS);
	EACH(p)
		p->snapshot_ns = 1000 * SEC_NS;
	directory_empty(some_process(), "The replica is replaced.");
	time_pass(3 * NOTICE_NS);
	EACH(p) {
		working_count += !is_blocked(p) && p->core.status.state == REPLICA_READY;
		require(!is_blocked(p) || run.now_ns + p->snapshot_ns < p->made_ns + NOTICE_NS
		    || says(p, REPLICA_WAITING, "snapshot"), "health: a snapshot hangs unnoticed");
	}
	require(working_count > 0, "health: the last working donor is not spared");
	EACH(p)
		p->snapshot_ns = p->made_ns = 0;
	run.load = 8;
	require(replicas_recover(REPAIR_STEPS), "health: the replicas do not return from "
	    "snapshots");
}

static void
compaction_episode(void)
{
	unsigned int compacted = 0;

	CHECKED("the replicas compact in turn");
	EACH(p) {
		p->snapshot_ns = p->making ? 0 : 3 * LEASE_NS;
		p->store.compact_bytes = 4000;
	}
	for (int i = 0; i < 4 * REPAIR_STEPS && compacted + 1 != 1u << run.count; i++) {
		uint32_t blocked_count = 0;

		steps_run(1);
		EACH(p) {
			blocked_count += is_blocked(p);
			compacted |= (unsigned int) (is_blocked(p)
			    || p->snapshot_ns == 0) << p->node;
		}
		require(2 * blocked_count < run.count, "turns: a majority compacts at the same "
		    "time");
	}
	require(compacted + 1 == 1u << run.count, "turns: a replica gets none");
	EACH(p)
		p->snapshot_ns = 0;
}

/* One bit is mended by the next start, and more damage by the running replica. */
static void
rot_episode(void)
{
	const bool is_one_bit = below(2) == 0;

	CHECKED("damage in all directories is mended");
	run.load = is_one_bit ? run.load : 0;
	time_pass(is_one_bit ? 0 : SEC_NS);
	EACH(p) {
		p->was_damaged = false;
		simdisk_flip(&p->disk, p->store.journal.synced,
		    (uint8_t) (is_one_bit ? 1u << below(8) : 0x5a));
	}
	time_pass(is_one_bit ? 0 : NOTICE_NS);
	blackout();
	EACH(p)
		p->disk.calls_left = 0;
	run.load = 8;
	require(replicas_recover(REPAIR_STEPS), "rot: the replicas do not start");
	time_pass(2 * SEC_NS);
}

static const struct promise {
	const char *name;
	void (*run)(void);
	bool needs_disk;
} promises[] = {
	{ "restore", restore_episode, false }, { "restore", restore_episode, false },
	{ "disks", disks_episode, true }, { "donors", donors_episode, false },
	{ "compaction", compaction_episode, true }, { "rot", rot_episode, true },
	{ "crash", crash_episode, true },
};
#define PROMISE_KINDS	(sizeof promises / sizeof promises[0])

static void
episode_run(void)
{
	const uint64_t kind = below(4 * PROMISE_KINDS);
	const struct promise *promise = only == nullptr && kind < PROMISE_KINDS ? &promises[kind]
	    : nullptr;

	for (size_t i = 0; i < PROMISE_KINDS && only != nullptr; i++)
		promise = strcmp(only, promises[i].name) == 0 ? &promises[i] : promise;
	trace(processes, promise != nullptr ? promise->name : "The operator makes mistakes.");
	if (promise == nullptr)
		mistakes_episode();
	else if (run.count >= 3 && (run.durable || !promise->needs_disk))
		promise->run();
}

/* --- repairs ------------------------------------------------------------------------------- */

/* True: the operator has done something. */
static bool
process_repair(struct process *p)
{
	struct object saved;

	if (is_held(p) && p->core.failed == 0) {
		CHECKED("a replica that has stopped gives its state");
		require(backup_order(p, true, &saved) && backup_is_whole(p, saved),
		    "backup: a replica that has stopped does not give its state");
	} else if (is_held(p)) {
		(void) EXCUSED("a replica that has stopped stands at a failed command");
	}
	if (is_held(p) || (episode.advised >> p->node & 1) != 0
	    || (p->disk.is_covered && !p->alive)) {
		directory_empty(p, "The operator moves the directory away.");
		return true;
	}
	return p->disk.is_covered;
}

static void
group_repair(void)
{
	struct process *p = some_process();
	bool busy = false;

	EACH(q)
		busy |= process_repair(q);
	if (busy || skip_order(p, true))
		return;
	EACH(q)
		if (q->alive && q->core.failed != 0) {
			program_end(q, "The program is upgraded.");
			busy = q->knows_bad = true;
		}
	if (busy || restart_order(p, false, true))
		return;
	/* The advice is to choose a node that has a history. */
	EACH(q)
		if (p->core.origin == 0 && q->alive)
			p = q;
	(void) restart_order(p, true, true);
}

static bool
replicas_agree(void)
{
	bool all = replicas_recover(SETTLE_STEPS);

	EACH(p)
		all &= !p->disk.is_covered && p->core.view.votes && p->core.view.settled
		    && p->core.electorate.set[NEW].count == run.count
		    && p->core.backup.data == nullptr
		    && p->core.electorate.set[OLD].count == 0
		    && run.now_ns >= most(most(p->paused_ns, p->frozen_ns),
		    most(p->slow_ns, p->disk_ns));
	return all;
}

static void
episode_end(void)
{
	static const uint32_t whole[PROCESSES_MAX];
	int tries = 0;

	network_set(whole);
	EACH(p) {
		if (p->alone)
			cluster_join(p);
		if (volume_births[p->node] != 0)
			volume_return(p);
		p->disk.calls_left = 0;
	}
	run.load = 8;
	for (; run.failure == nullptr && !replicas_agree() && tries < REPAIRS_MAX; tries++) {
		run.fact_count = 0;
		if (!replicas_recover(SETTLE_STEPS / 8) || tries > 1)
			group_repair();
	}
	CHECKED("the advice leads to working replicas");
	require(tries < REPAIRS_MAX, "progress: the advice does not lead to working replicas");
	EACH(p)
		p->knows_bad = true;
	episode_begin(processes);
}

/* Five of 13 seeds end with a trial, so that it meets whatever the mistakes have left behind. */
static void
trial_run(uint64_t seed)
{
	static const struct promise trials[] = {
		{ "deployment", deployment_trial, false }, { "thin-link", thin_link_trial, false },
		{ "idle-hang", idle_hang_trial, false }, { "slow-state", slow_state_trial, false },
		{ "handover", handover_trial, false },
	};

	for (size_t i = 0; i < sizeof trials / sizeof trials[0]; i++) {
		const bool is_chosen = only != nullptr ? strcmp(only, trials[i].name) == 0
		    : seed % 13 == i;

		if (is_chosen && run.count >= 3 && run.failure == nullptr)
			trials[i].run();
	}
}

const char *
seed_run(const char *name, uint64_t seed, bool tracing)
{
	static const uint32_t counts[] = { 2, 3, 3, 3, 3, 4, 5, 5 };
	const struct script *script = name != nullptr ? script_find(name) : nullptr;

	only = name;
	tally_run_begin();
	run = (struct run) { .random = seed << 20, .watcher = &watcher, .step_ns = STEP_NS,
	    .tracing = tracing, .each_node = true };
	run.process_count = run.count = script != nullptr ? SCRIPT_REPLICAS : counts[below(8)];
	run.durable = script != nullptr ? script->durable : below(4) != 0;
	run.kind = run.durable ? ON_DISK : IN_MEMORY;
	run.waits_if_lost = below(4) != 0;
	run.closes = below(2) == 0;
	run.delay_ns = MS_NS << below(3);
	run.keep_bytes = below(3) * below(4000);
	backup = (struct object) {};
	watcher_reset();
	backup_note(backup);
	EACH(p) {
		p->node = (uint32_t) (p - processes);
		p->alive = p->joined = p->on_disk = p->was_damaged = false;
		p->frozen_ns = p->wake_ns = p->disk_ns = p->id = p->back_ns = p->ring = 0;
		p->birth = 1;
		simdisk_init(&p->disk, below(NEVER));
	}
	episode_end();
	EACH(p)
		image_take(p);
	for (int i = 0; i < EPISODES && run.failure == nullptr; i++) {
		if (script != nullptr)
			script->run();
		else
			episode_run();
		episode_end();
	}
	trial_run(seed);
	if (run.failure == nullptr)
		run.failure = losses_history_check();
	EACH(p) {
		program_end(p, "The run ends.");
		simdisk_free(&p->disk);
		simdisk_free(&images[p->node]);
		simdisk_free(&volumes[p->node]);
	}
	return run.failure;
}

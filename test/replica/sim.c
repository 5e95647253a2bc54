/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The production protocol of replicas on simulated time, above a model of a process group.
 *
 *	sim FIRST COUNT		runs these seeds, and stops at the first that fails
 *	sim SEED		prints the faults and each change of a status
 *
 * Clocks differ in their time and by up to 1 % in rate.  Replicas close and resign.  Commands fail.
 * Processes, programs and daemons pause, and processes and daemons end.  In an eighth of the seeds
 * a majority may end.  Only if it has, the rest is restarted.  At the end all must work again.
 * With REPLICA_LOSES a majority may end in each seed whose replicas stay in memory.
 *
 * The seed modulo 4 chooses replicas in memory, beside some that speak only the messages of
 * 0.4.0, on their way to disk, or on disk.  REPLICA_KIND (0 to 3) chooses for all seeds.
 * The real store writes to simulated disks.  The power fails at any write, for one or for all, and
 * directories are damaged and copied.  After a last power failure a bare majority must start.
 *
 * In one of 16 seeds, or in all with REPLICA_SLOW, apply() is slow in some programs during the
 * faults, and the flood of overload.c follows.  In one of 17, or in all with REPLICA_SLOW_STATE,
 * snapshot(), restore() and changed() take up to four leases, until the replicas have worked again.
 *
 * In one of three seeds, or in all with REPLICA_NODES, the count is that of the nodes, and most
 * of these have several replicas on a node.  In some of them programs start with the library of
 * 0.4.0.  One of 11 seeds has a larger state and a thin link during the faults.  Five of 13 seeds
 * end with a trial of trials.c, or all with REPLICA_TRIAL (0 to 4).  One of 13 seeds ends with a
 * dispute of digests, or all with REPLICA_DISPUTE.  In another one, or with REPLICA_ABSENCE,
 * replicas fall behind during such a dispute.  In three others, or with REPLICA_ENDING, a group in
 * memory ends several times, as endings.c describes.
 *
 * Every 101st seed has 8 to 32 replicas.  REPLICA_LARGE (yes or no) chooses for all seeds.  Events
 * reach some up to 128 ms late.  All must get a vote, and then send no more than the leases need.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "test/replica/sim.h"

#define FAULT_STEPS	2000
#define REST_STEPS	600
#define OLDER_STEPS	200
#define LARGE_EVERY	101		/* seeds; it is odd, so that all kinds occur */
#define CACHE_EVERY	7		/* seeds, whose programs turn wait_if_lost off */
#define BEAT_NS		(LARGE_LEASE_NS / 4)
#define REST_BEATS	12

enum trial {
	TRIAL_DEPLOYMENT, TRIAL_THIN_LINK, TRIAL_IDLE_HANG, TRIAL_SLOW_STATE, TRIAL_HANDOVER,
	TRIAL_NONE
};

static const char hang[] = "progress: the replicas do not work again";
static uint64_t restart_count;

/* No request stays open, and all replicas come to the same state. */
static bool
replicas_agree(void)
{
	run.load = 0;
	for (int i = 0; i < REPAIR_STEPS; i++) {
		bool all = true;

		step();
		EACH(p)
			all &= p->open_count == 0 && p->object.hash == processes->object.hash;
		if (all)
			return true;
	}
	return false;
}

/* The checks of a flood hold for voters.  Old warnings would hide new ones. */
static bool
replicas_rest(void)
{
	bool all = true;

	for (int i = 0; i < REST_STEPS; i++)
		step();
	EACH(p) {
		p->core.disk.damaged = p->core.restart_ignored = false;
		for (unsigned int number = 1; number <= STORE_KEPT_MAX; number++)
			simdisk_unlink(&p->disk, kept_name(number));
		p->store.kept_number = p->core.disk.kept_number = 0;
		p->store.kept_is_full = p->core.disk.kept_is_full = false;
		all &= p->alive && p->core.view.votes;
	}
	return all;
}

/* True: one view has lasted for so long, and all have had a vote in it. */
static bool
view_lasts(uint64_t length_ns)
{
	const uint64_t term = processes->core.round.term, end_ns = run.now_ns + length_ns;
	bool lasts = true;

	while (lasts && run.now_ns < end_ns) {
		step();
		EACH(p) {
			lasts &= p->alive && p->core.round.term == term && p->core.view.votes;
			p->core.check.next_ns = NEVER;
		}
	}
	return lasts;
}

/* Without requests, faults and digests, each replica sends one message for each beat. */
static const char *
rest_check(void)
{
	const uint64_t end_ns = run.now_ns + (uint64_t) REPAIR_STEPS * STEP_NS;
	const uint64_t count_max = (REST_BEATS + 1) * (uint64_t) run.process_count;
	uint64_t number;

	CHECKED("the rounds of a large group end, and all have a vote");
	while (!view_lasts(LARGE_LEASE_NS))
		if (run.now_ns >= end_ns)
			return "rest: the rounds do not end";
	number = run.number;
	if (!view_lasts(REST_BEATS * BEAT_NS))
		return "rest: an idle group begins a round";
	CHECKED("an idle group sends few messages, at the times that all groups share");
	/* Directories may still take their turns for a compaction. */
	if (run.kind < TO_DISK && run.number - number > count_max)
		return "rest: an idle group sends too many messages";
	if (processes->core.lease.echo % BEAT_NS > 3 * STEP_NS)
		return "rest: a beat leaves at another time than those of other groups";
	return nullptr;
}

/* The power fails under load, and a minority stays off. */
static bool
majority_starts(void)
{
	CHECKED("a bare majority starts after a power failure");
	run.load = 4;
	if (!replicas_recover(REPAIR_STEPS))
		return false;
	blackout();
	EACH(p)
		p->disk.calls_left = 0;
	for (uint64_t i = 0, first = below(run.count); i < (run.count - 1) / 2; i++)
		EACH(p)
			if ((run.each_node ? p->node : (uint32_t) (p - processes))
			    == (first + i) % run.count)
				p->back_ns = NEVER;
	return replicas_recover(REPAIR_STEPS);
}

static bool
log_is_newer(const struct core *a, const struct core *b)
{
	return a->log_term != b->log_term ? a->log_term > b->log_term : a->log.end > b->log.end;
}

static bool
log_is_newest(const struct process *p)
{
	bool is_newest = p->alive && p->core.origin != 0;

	EACH(q)
		if (q->alive && q->core.origin == p->core.origin)
			is_newest &= !log_is_newer(&q->core, &p->core);
	return is_newest;
}

/* The faults must have ended too many replicas before these were replaced, and each survivor with
 * the newest log must miss a majority of its voters. */
static bool
majority_is_lost(void)
{
	if (!run.loses_majority || !run.has_lost_majority)
		return false;
	EACH(p) {
		struct voters *set = p->core.electorate.set;

		if (log_is_newest(p) && voters_survive(&set[NEW], nullptr)
		    && voters_survive(&set[OLD], nullptr))
			return false;
	}
	return true;
}

static void
trial_run(enum trial trial)
{
	const bool has_one_per_node = run.each_node && run.process_count == run.count;

	if (trial == TRIAL_NONE || run.count < 3 || !replicas_rest())
		return;
	if (trial == TRIAL_DEPLOYMENT && has_one_per_node)
		deployment_trial();
	else if (trial == TRIAL_THIN_LINK && run.extra_copies == 0)
		thin_link_trial();
	else if (trial == TRIAL_IDLE_HANG)
		idle_hang_trial();
	else if (trial == TRIAL_SLOW_STATE && run.process_count == run.count)
		slow_state_trial();
	else if (trial == TRIAL_HANDOVER && run.process_count == run.count)
		handover_trial();
}

/* The restart may lose commands, so the history ends before it. */
static const char *
run_finish(bool floods, enum trial trial)
{
	bool works = replicas_recover(REPAIR_STEPS);
	const char *violated = history_check(facts, run.fact_count);

	CHECKED("the history of the faults is linearizable, and has one leader at a time");
	if (violated != nullptr || run.failure != nullptr)
		return violated != nullptr ? violated : run.failure;
	if (!works && majority_is_lost() && EXCUSED("a lost majority needs a restart")) {
		struct process *p = &processes[below(run.process_count)];

		trace(p, "The operator restarts the replicas.");
		run.restarted = true;
		restart_count++;
		core_restart(&p->core);
		p->wake_ns = 0;
		works = replicas_recover(REPAIR_STEPS);
	}
	CHECKED("the replicas work again");
	if (!works)
		return run.failure != nullptr ? run.failure : hang;
	EACH(p)
		p->snapshot_ns = p->restore_ns = p->changed_ns = 0;
	CHECKED("all requests end, and the states agree");
	if (!replicas_agree())
		return "progress: a request stays open, or the states differ";
	if (floods && replicas_rest()) {
		overload_run();
		if (run.failure == nullptr && !replicas_agree())
			return "progress: a request stays open after a flood, or the states differ";
	}
	trial_run(trial);
	if (run.is_large && (violated = rest_check()) != nullptr)
		return violated;
	if (run.durable && !majority_starts() && run.failure == nullptr)
		return "progress: a majority does not start after a power failure";
	if (run.failure != nullptr)
		return run.failure;
	if (run.restarted && EXCUSED("the history ends before a restart"))
		return nullptr;
	CHECKED("the whole history is linearizable, and has one leader at a time");
	return history_check(facts, run.fact_count);
}

/* A minority may still be off after the last power failure. */
static const char *
dispute_run(void (*trial)(void))
{
	if (run.count < 3 || run.process_count != run.count || run.is_large)
		return nullptr;
	EACH(p)
		p->back_ns = 0;
	run.load = 16;
	if (!replicas_recover(REPAIR_STEPS) && run.failure == nullptr)
		return hang;
	if (replicas_rest())
		trial();
	return run.failure;
}

/* Those in memory may be more than their count, so that a late answer costs the vote. */
static void
large_draw(void)
{
	run.is_large = true;
	run.process_count = below(2) == 0 ? PROCESSES_MAX
	    : PROCESSES_FEW + 1 + (uint32_t) below(PROCESSES_MAX - PROCESSES_FEW);
	run.count = run.kind < TO_DISK && !run.loses_majority && below(4) != 0 ? 3
	    : run.process_count;
	run.load = 4 * run.process_count;
}

/* Each node gets a process, and the further ones go anywhere. */
static void
nodes_draw(bool has_spares)
{
	run.each_node = true;
	run.process_count = run.count;
	if (has_spares && !run.loses_majority && run.kind != TO_DISK)
		run.process_count += 1 + (uint32_t) below(PROCESSES_FEW - run.count);
	run.downgrades |= run.kind == ON_DISK && below(2) == 0;
	run.checks_nodes = !run.downgrades && !run.closes && !run.loses_majority;
	/* All replicas with the state may be down at once.  A full set of new ones that has never
	 * heard from them cannot tell that from deleted directories, and would start empty. */
	run.waits_if_lost |= run.durable && run.process_count >= 2 * run.count;
}

static void
processes_draw(bool shares_nodes, bool is_slow, bool has_slow_state)
{
	EACH(p) {
		const uint32_t index = (uint32_t) (p - processes);
		const bool is_anywhere = run.each_node ? index >= run.count : shares_nodes;

		p->node = is_anywhere ? (uint32_t) below(run.count) : index;
		p->ring = 0;
		p->lag_ns = run.is_large ? below(MS_NS << below(8)) : 0;
		p->alive = p->joined = p->on_disk = p->was_damaged = p->knows_bad = false;
		p->frozen_ns = p->wake_ns = p->disk_ns = p->id = 0;
		p->birth = 1;
		simdisk_init(&p->disk, below(NEVER));
		p->back_ns = below(20 * MS_NS);
		p->apply_ns = is_slow && below(2) == 0 ? MS_NS << below(6) : 0;
		p->snapshot_ns = has_slow_state ? below(4 * LEASE_NS) : 0;
		p->restore_ns = has_slow_state ? below(4 * LEASE_NS) : 0;
		p->changed_ns = has_slow_state && below(2) == 0 ? below(4 * LEASE_NS) : 0;
	}
}

/* The others wait beside an older library, so the operator soon replaces it. */
static void
olders_upgrade(uint64_t step_count)
{
	EACH(p)
		if (p->alive && p->is_older && below(step_count) == 0) {
			trace(p, "The program gets a newer library.");
			process_end(p);
		}
}

static void
faults_end(void)
{
	static const uint32_t whole[PROCESSES_MAX];

	network_set(whole);
	run.skips_late = run.downgrades = false;
	run.byte_ns = 0;
	EACH(p) {
		p->disk.calls_left = 0;
		p->apply_ns = 0;
	}
	olders_upgrade(1);
}

static enum trial
trial_choose(uint64_t seed)
{
	static const enum trial trials[13] = {
		TRIAL_DEPLOYMENT, TRIAL_THIN_LINK, TRIAL_IDLE_HANG, TRIAL_NONE, TRIAL_NONE,
		TRIAL_SLOW_STATE, TRIAL_HANDOVER, TRIAL_NONE, TRIAL_NONE, TRIAL_NONE, TRIAL_NONE,
		TRIAL_NONE, TRIAL_NONE
	};
	const char *name = getenv("REPLICA_TRIAL");

	if (name != nullptr)
		return (enum trial) least(strtoull(name, nullptr, 10), TRIAL_NONE);
	return trials[seed % 13];
}

/* The trial needs a replica in memory on each node, which waits for a lost state. */
static bool
has_ending(uint64_t seed)
{
	bool is_possible = run.kind < TO_DISK && run.waits_if_lost;

	EACH(p)
		is_possible &= p->node == p - processes;
	return is_possible && (seed % 13 >= 10 || getenv("REPLICA_ENDING") != nullptr);
}

static const char *
seed_run(uint64_t seed, bool tracing)
{
	const char *kind = getenv("REPLICA_KIND"), *large = getenv("REPLICA_LARGE");
	static const uint32_t counts[] = { 1, 2, 3, 3, 3, 3, 4, 5, 5, 5 };
	const bool is_large = large != nullptr ? large[0] == 'y' : seed % LARGE_EVERY == 0;
	const bool is_slow = !is_large
	    && (seed / 4 % 16 == 15 || getenv("REPLICA_SLOW") != nullptr);
	const enum trial trial = is_large || is_slow ? TRIAL_NONE : trial_choose(seed);
	const bool each_node = seed % 3 == 2 || getenv("REPLICA_NODES") != nullptr;
	uint64_t fault_ns = 0;
	const char *failure;
	bool shares_nodes;

	tally_run_begin();
	memset(&run, 0, sizeof run);
	run.random = seed << 20;
	run.process_count = run.count = counts[below(10)];
	run.tracing = tracing;
	run.step_ns = STEP_NS;
	run.kind = (kind != nullptr ? strtoull(kind, nullptr, 10) : seed) % 4;
	run.durable = run.kind == ON_DISK;
	run.downgrades = run.kind == WITH_OLDER;
	run.waits_if_lost = seed % CACHE_EVERY != 0;
	run.loses_majority = run.kind < TO_DISK && (below(4) == 0 || getenv("REPLICA_LOSES"));
	run.closes = run.kind == TO_DISK || (!run.loses_majority && below(2) == 0);
	for (int i = 0; i < 2 && below(4) == 0; i++)
		run.bad_places[i] = below(60);
	run.skips_late = run.bad_places[0] % 2 == 1;
	run.delay_ns = MS_NS << below(3);
	run.keep_bytes = below(3) * below(4000);
	run.load = 4u << below(4);
	shares_nodes = below(4) == 0;
	if (run.kind < TO_DISK && !run.loses_majority && run.count == 3 && below(2) == 0)
		run.process_count += (uint32_t) below(PROCESSES_FEW - 2);
	if (is_large)
		large_draw();
	else if (each_node || trial == TRIAL_DEPLOYMENT)
		nodes_draw(trial != TRIAL_DEPLOYMENT && !is_slow);
	if (!is_large && !is_slow && seed % 11 == 7) {
		run.extra_copies = (size_t) below(1000);
		run.byte_ns = 100 + below(900);
	}
	processes_draw(shares_nodes, is_slow,
	    seed % 17 == 5 || getenv("REPLICA_SLOW_STATE") != nullptr);
	for (int i = 0; i < FAULT_STEPS && run.failure == nullptr; i++) {
		step();
		olders_upgrade(OLDER_STEPS);
		if (voters_have_changed() && below(2) == 0)
			network_split(2);
		if (run.now_ns < fault_ns)
			continue;
		fault_make();
		fault_ns = below(2) == 0 ? some_time_ns() : run.now_ns + below(12 * MS_NS);
	}
	faults_end();
	failure = run_finish(is_slow, trial);
	if (failure == nullptr && (seed % 13 == 3 || getenv("REPLICA_DISPUTE") != nullptr))
		failure = dispute_run(dispute_trial);
	else if (failure == nullptr && (seed % 13 == 4 || getenv("REPLICA_ABSENCE") != nullptr))
		failure = dispute_run(absence_trial);
	else if (failure == nullptr && has_ending(seed))
		failure = dispute_run(ending_trial);
	EACH(p) {
		if (p->alive)
			process_end(p);
		simdisk_free(&p->disk);
	}
	return failure;
}

int
main(int argc, char **argv)
{
	const uint64_t first = argc > 1 ? strtoull(argv[1], nullptr, 10) : 1;
	const uint64_t count = argc > 2 ? strtoull(argv[2], nullptr, 10) : argc > 1 ? 1 : 500;

	for (uint64_t seed = first; seed < first + count; seed++) {
		const char *failure = seed_run(seed, argc == 2);

		if (failure != nullptr) {
			printf("seed %" PRIu64 ": %s\n", seed, failure);
			return 1;
		}
	}
	printf("%" PRIu64 " seeds: %" PRIu64 " writes, %" PRIu64 " reads, %" PRIu64
	    " not applied, %" PRIu64 " unknown, %" PRIu64 " snapshots, %" PRIu64 " restarts\n",
	    count, totals[FACT_WRITE], totals[FACT_READ], totals[FACT_NOT_APPLIED],
	    totals[FACT_UNKNOWN], restore_count, restart_count);
	printf("%" PRIu64 " closes, %" PRIu64 " skips, %" PRIu64 " power failures of all, %" PRIu64
	    " damaged directories\n", close_count, skip_count, blackout_count, damage_count);
	tally_print(stdout);
	return 0;
}

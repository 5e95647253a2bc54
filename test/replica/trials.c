/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * One disturbance of a healthy group, for both simulators.  Each trial checks that nothing wrong
 * happens, that the healthy replicas continue, and that the disturbed one recovers.
 */
#include "test/replica/sim.h"

#define COARSE_STEP_NS	(4 * MS_NS)
#define SETTLE_NS	SEC_NS		/* longer than any delay that some_time_ns() draws */
#define OFFER_NS	(3 * SEC_NS)	/* by then a donor has dropped its last snapshot */
#define WIRE_NS		(400 * MS_NS)	/* for the state, on the thin link */
#define SUBMIT_STEPS	20
#define HANG_NS		(10 * SEC_NS)
#define HANG_NOTICE_NS	(5 * SEC_NS)

static void
expect(bool holds, const char *failure)
{
	if (!holds && run.failure == nullptr)
		run.failure = failure;
}

static void
trial_wait(uint64_t time_ns, uint64_t step_ns)
{
	const uint64_t end_ns = run.now_ns + time_ns;

	run.step_ns = step_ns;
	while (run.now_ns < end_ns && run.failure == nullptr)
		step();
	run.step_ns = STEP_NS;
}

static bool
leads(const struct process *p)
{
	return p->alive && p->core.status.leader_until_ns > clock_of(p);
}

static struct process *
leader_find(void)
{
	EACH(p)
		if (leads(p))
			return p;
	return nullptr;
}

/* Lets the earlier faults end.  Returns the leader, or NULL after a failure. */
static struct process *
trial_begin(const char *text, uint64_t rest_ns)
{
	trace(processes, text);
	run.load = 0;
	EACH(p)
		p->knows_bad = true;
	trial_wait(rest_ns, COARSE_STEP_NS);
	trial_wait(2 * LEASE_NS, STEP_NS);
	expect(leader_find() != nullptr, "progress: an idle group has no leader");
	return leader_find();
}

static void
work_expect(const char *failure)
{
	run.load = 16;
	expect(replicas_recover(REPAIR_STEPS), failure);
}

static void
replica_empty(struct process *p)
{
	trace(p, "The replica loses its state.");
	process_end(p);
	simdisk_free(&p->disk);
	simdisk_init(&p->disk, below(NEVER));
	p->birth = ++run.serial;
}

/* --- a second replica on a node ------------------------------------------------------------ */

static void
isolation_check(const struct process *doubled)
{
	uint64_t before[PROCESSES_MAX] = {};

	node_isolate(doubled);
	trial_wait(SETTLE_NS, STEP_NS);
	EACH(p)
		before[p - processes] = p->acknowledged;
	trial_wait(SETTLE_NS / 2, STEP_NS);
	EACH(p) {
		const bool works = p->acknowledged > before[p - processes];

		if (p->node == doubled->node)
			expect(!works && !leads(p), "nodes: a partitioned node works alone");
		else
			expect(works, "nodes: the majority waits for a node with two replicas");
	}
	network_split(1);
	work_expect("nodes: the replicas do not return from the partition");
}

/* The run must have one process on each node. */
void
deployment_trial(void)
{
	struct process *old = &processes[below(run.count)], *added = &processes[run.count];

	if (trial_begin("A node gets a second replica.", SETTLE_NS) == nullptr)
		return;
	CHECKED("a node with two replicas has the vote of one node");
	memset(added, 0, offsetof(struct process, in));
	added->node = old->node;
	added->ring = old->ring;
	added->birth = ++run.serial;
	added->on_disk = old->on_disk;
	added->knows_bad = run.checks_nodes = true;
	simdisk_init(&added->disk, below(NEVER));
	run.process_count++;
	work_expect("nodes: the second replica does not join");
	isolation_check(old);
	if (old->alive)
		process_end(old);
	old->back_ns = NEVER;
	work_expect("nodes: the new replica does not replace the old one");
	old->back_ns = 0;
	work_expect("nodes: the old program cannot be deployed again");
	if (added->alive)
		process_end(added);
	simdisk_free(&added->disk);
	run.process_count--;
	work_expect("nodes: the group does not survive the end of the second replica");
	run.checks_nodes = false;
}

/* --- a transfer over a thin link ----------------------------------------------------------- */

static uint64_t
failed_count(void)
{
	return totals[FACT_UNKNOWN] + totals[FACT_NOT_APPLIED];
}

static void
transfer_watch(const struct process *leader, struct process *asker)
{
	const uint64_t failed = failed_count(), term = leader->core.status.term;
	uint64_t limit_ns = run.now_ns + 3 * WIRE_NS;

	for (int i = 0; !(asker->alive && asker->core.view.synced) && run.failure == nullptr; i++) {
		struct process *sender = &processes[below(run.process_count)];

		if (i % SUBMIT_STEPS == 0 && sender != asker)
			request_submit(sender, false, LEASE_NS);
		step();
		/* The time for making the snapshot is the program's. */
		EACH(p)
			limit_ns += p->alive && p->making ? STEP_NS : 0;
		expect(leads(leader) && leader->core.status.term == term,
		    "transfer: the majority loses its leader");
		expect(failed_count() == failed, "transfer: a command of the majority times out");
		expect(run.now_ns < limit_ns && i < REPAIR_STEPS,
		    "transfer: it takes more than three times the wire time");
	}
}

/* The state stays large, so this trial must be the last one of a run. */
void
thin_link_trial(void)
{
	const struct process *leader = trial_begin("The link becomes thin.", OFFER_NS);
	struct process *asker;

	if (leader == nullptr)
		return;
	CHECKED("a transfer over a thin link ends, and does not disturb the majority");
	asker = &processes[((uint64_t) (leader - processes) + 1) % run.process_count];
	run.byte_ns = 500 + below(2000);
	run.extra_copies = (size_t) (WIRE_NS / run.byte_ns / sizeof(struct object));
	run.piece_bytes = 256u << 10;
	EACH(p)
		p->core.settings.piece_bytes = p->store.piece_bytes = run.piece_bytes;
	replica_empty(asker);
	asker->back_ns = run.now_ns + LEASE_NS;
	trial_wait(LEASE_NS, STEP_NS);
	transfer_watch(leader, asker);
	run.byte_ns = 0;
	work_expect("transfer: the replica does not work afterwards");
}

/* --- an idle leader that does not dispatch ------------------------------------------------- */

void
idle_hang_trial(void)
{
	struct process *leader = trial_begin("The program of the leader hangs.", OFFER_NS);

	if (leader == nullptr)
		return;
	CHECKED("an idle leader that hangs is replaced, and not before its time");
	for (int i = 0; i < REPAIR_STEPS && leader->in_job; i++)
		step();
	leader->slow_ns = NEVER;
	trial_wait(HANG_NS - SETTLE_NS, STEP_NS);
	expect(leads(leader), "hang: a leader that dispatches rarely is replaced");
	trial_wait(SETTLE_NS + HANG_NOTICE_NS, STEP_NS);
	expect(leader_find() != nullptr && !leads(leader), "hang: no other replica takes the lead");
	EACH(p)
		expect((p->core.status.state == REPLICA_READY) == (p != leader),
		    "hang: a status is wrong");
	leader->slow_ns = 0;
	work_expect("hang: the replica does not return when its program does");
}

/* --- slow snapshots and restores ----------------------------------------------------------- */

static bool
is_ready_voter(const struct process *p)
{
	return p->alive && p->core.view.votes && p->core.status.state == REPLICA_READY;
}

/* A leader that compacts its directory with a slow snapshot() rightly loses the lead. */
static const struct process *
compactions_end(void)
{
	EACH(p)
		p->store.compact_bytes = 8u << 20;
	return trial_begin("Snapshots and restores become slow.", OFFER_NS);
}

/* A snapshot takes from 3 leases to 77 s, which is beyond the first two timeouts of a donor. */
void
slow_state_trial(void)
{
	const struct process *leader = compactions_end();
	const uint64_t snapshot_ns = 3 * LEASE_NS << below(below(8) == 0 ? 9 : 5);
	const uint64_t restore_ns = below(2) * (LEASE_NS << below(8));
	const uint64_t limit_ns = run.now_ns + snapshot_ns + restore_ns + 2 * SETTLE_NS;
	struct process *asker;
	uint64_t term;

	if (leader == nullptr)
		return;
	CHECKED("a wiped replica gets the first snapshot that completes");
	term = leader->core.status.term;
	asker = &processes[((uint64_t) (leader - processes) + 1) % run.process_count];
	EACH(p) {
		p->snapshot_ns = snapshot_ns;
		p->restore_ns = restore_ns;
	}
	replica_empty(asker);
	while (!is_ready_voter(asker) && run.now_ns < limit_ns && run.failure == nullptr)
		step();
	expect(is_ready_voter(asker), "slow state: one snapshot and one restore are not enough");
	expect(leads(leader) && leader->core.status.term == term,
	    "slow state: the leader changes");
	EACH(p)
		p->snapshot_ns = p->restore_ns = p->made_ns = 0;
	work_expect("slow state: the replicas do not work afterwards");
}

/* --- rolling deployments with a long lease ------------------------------------------------- */

#define LONG_LEASE_NS	(4 * SEC_NS)
#define GAP_NS		SEC_NS		/* without a leader */
#define RESTARTS	6

static void
lease_set(uint64_t lease_ns)
{
	run.lease_ns = lease_ns;
	EACH(p)
		p->core.settings.lease_ns = lease_ns;
}

static void
program_close(struct process *p)
{
	trace(p, "The program closes.");
	core_close(&p->core, NEVER, clock_of(p));
	lead_give_up(p, true);
}

/* Each program that may run is a READY voter. */
static bool
deployment_is_done(void)
{
	bool is_done = leader_find() != nullptr;

	EACH(p)
		is_done &= p->back_ns == NEVER || (is_ready_voter(p) && p->has_voted && !closes(p));
	return is_done;
}

static void
deployment_await(uint64_t gap_max_ns)
{
	const uint64_t end_ns = run.now_ns + 2 * LONG_LEASE_NS;
	uint64_t led_ns = run.now_ns;

	do {
		step();
		led_ns = leader_find() != nullptr ? run.now_ns : led_ns;
		expect(run.now_ns - led_ns <= gap_max_ns, "handover: it waits for the lease");
		expect(run.now_ns < end_ns, "handover: a replica does not return");
	} while (!deployment_is_done() && run.failure == nullptr);
}

static void
program_stop(struct process *p)
{
	program_close(p);
	for (int i = 0; i < REPAIR_STEPS && p->alive; i++)
		step();
	p->back_ns = NEVER;
}

/* In turn, the last ones close without a quorum, and so can tell nobody of their release. */
static void
programs_stop(bool in_turn, uint64_t first)
{
	for (uint32_t i = 0; i < run.count; i++)
		(in_turn ? program_stop : program_close)(&processes[(first + i) % run.count]);
	for (uint32_t i = 0; i < run.count && in_turn; i++)
		processes[i].back_ns = some_time_ns();
}

/* A voter misses a handover, and returns while the leader that it knew is away. */
static void
handover_miss(struct process *voter)
{
	struct process *first = leader_find();

	process_end(voter);
	voter->back_ns = NEVER;
	program_stop(first);
	voter->back_ns = 0;
	deployment_await(GAP_NS);
	if (run.failure == nullptr) {
		program_close(leader_find());
		deployment_await(GAP_NS);
	}
	first->back_ns = 0;
}

/* A voter with a slow disk becomes the leader, and is killed before its directory knows that. */
static void
unsynced_leader_kill(struct process *voter)
{
	voter->disk_ns = NEVER;
	for (uint32_t i = 0; i < run.count && !leads(voter) && leader_find() != nullptr; i++) {
		struct process *leader = leader_find();

		core_resign(&leader->core);
		lead_give_up(leader, true);
		trial_wait(LEASE_NS, STEP_NS);
	}
	trace(voter, "The process ends.");
	process_end(voter);
	voter->disk_ns = 0;
}

/* Voters close or are killed, and leaders close.  The checker of the history finds two leaders. */
void
handover_trial(void)
{
	if (trial_begin("The lease becomes long.", SETTLE_NS) == nullptr)
		return;
	CHECKED("an orderly handover waits for no lease, also after restarts");
	lease_set(LONG_LEASE_NS);
	trial_wait(LEASE_NS, STEP_NS);
	run.load = 64;
	for (int i = 0; i < RESTARTS && run.failure == nullptr; i++) {
		struct process *p = below(3) == 0 ? leader_find() : &processes[below(run.count)];
		const uint64_t kind = below(6);
		const bool stops_all = kind == 0 && run.durable;

		if (stops_all)
			programs_stop(below(2) == 0, (uint64_t) (p - processes));
		else if (leads(p) || kind < 3)
			program_close(p);
		else if (kind == 3 && run.count >= 5)
			handover_miss(p);
		else
			process_end(p);
		deployment_await(stops_all ? 2 * GAP_NS : GAP_NS);
	}
	if (run.durable && run.failure == nullptr) {
		unsynced_leader_kill(&processes[below(run.count)]);
		deployment_await(LONG_LEASE_NS + GAP_NS);
	}
	lease_set(LEASE_NS);
	run.load = 0;
	trial_wait(LONG_LEASE_NS + SETTLE_NS, COARSE_STEP_NS);
	work_expect("handover: the replicas do not work afterwards");
}

/* --- copies during a dispute of digests ---------------------------------------------------- */

#define DISPUTE_EVENTS	6

static void
digests_compare(void)
{
	EACH(p)
		p->core.check.next_ns = p->wake_ns = 0;
	trial_wait(LEASE_NS, STEP_NS);
}

static void
voters_await(void)
{
	work_expect("dispute: the replicas do not work");
	run.load = 0;
	trial_wait(SETTLE_NS, STEP_NS);
}

/* `keeper` is never emptied.  Only copies start from their directories, because a replay would
 * remove the flaw from the others. */
static void
dispute_disturb(const struct process *keeper, struct process *copy)
{
	for (int i = 0; i < DISPUTE_EVENTS && run.failure == nullptr; i++) {
		struct process *p = &processes[below(run.count)];
		const uint64_t kind = below(3);

		if (kind == 0 && p != keeper) {
			copy = p;
			replica_empty(copy);
		} else if (kind == 1 && run.durable) {
			power_fail(copy);
			copy->disk.calls_left = 0;
		} else {
			node_isolate(p);
			trial_wait(3 * LEASE_NS, STEP_NS);
			digests_compare();
			network_split(1);
			trial_wait(3 * LEASE_NS, STEP_NS);
		}
		voters_await();
		if (below(2) == 0)
			digests_compare();
	}
}

/* Neither side has a majority without copies, of which `first` becomes one.  The flaw spoils the
 * history, so these trials must follow the last check of that. */
static void
dispute_begin(uint64_t first)
{
	if (trial_begin("Half of the states get a flaw.", OFFER_NS) == nullptr)
		return;
	replica_empty(&processes[first]);
	for (uint32_t i = 0; i < run.count / 2; i++)
		processes[(first + 2 + i) % run.count].object.place |= FLAW;
	if (below(2) == 0) {
		processes[first].back_ns += 4 * LEASE_NS;
		trial_wait(3 * LEASE_NS, STEP_NS);
		digests_compare();
	}
	voters_await();
}

/* The others are idle, so `p` needs no snapshot.  Only its first replay repeats the flaw. */
static void
outvoted_restart(struct process *p)
{
	CHECKED("an outvoted replica serves only after a comparison");
	run.flawed = run.replayer = p;
	run.replayed_flaw = p->object.place & FLAW;
	for (int i = 0; i < REPAIR_STEPS && run.flawed != nullptr; i++) {
		if (p->alive && p->open_count == 0)
			request_submit(p, below(2) == 0, NEVER);
		step();
		expect(!p->alive || p->core.status.state != REPLICA_READY, "outvoted: it is READY");
		expect(!p->alive || p->acknowledged == 0, "outvoted: it serves a request");
		expect(!leads(p), "outvoted: it leads");
	}
	expect(run.flawed == nullptr, "outvoted: it does not stop again");
	run.replayed_flaw ^= FLAW;
	work_expect("outvoted: a repaired program does not recover");
}

/* The other disks are lost.  A source of the last release gives its state to any restart. */
static void
outvoted_survives(struct process *p)
{
	struct process *orderer = &processes[below(run.count)];

	CHECKED("only a forced restart takes an outvoted state");
	run.replayer = p;
	run.replayed_flaw = p->object.place & FLAW;
	EACH(q)
		if (q != p)
			replica_empty(q);
	trial_wait(2 * SETTLE_NS, STEP_NS);
	if (p->is_released)
		return;
	core_restart(&orderer->core);
	orderer->wake_ns = 0;
	trial_wait(2 * SETTLE_NS, STEP_NS);
	EACH(q)
		expect(q == p || q->core.origin == 0, "outvoted: a restart copies its state");
	expect(HAS_RELEASE || (p->core.awaits_force && !p->core.view.active),
	    "outvoted: a restart begins a history from it");
	core_restart(&p->core);
	p->core.restart_is_forced = true;
	p->wake_ns = 0;
	trial_wait(SETTLE_NS, STEP_NS);
	digests_compare();
	work_expect("outvoted: a forced restart does not take its state");
}

/* Each stop during the dispute fails the run. */
void
dispute_trial(void)
{
	const uint64_t first = below(run.count);
	struct process *flawed;

	CHECKED("copies decide no dispute of digests");
	dispute_begin(first);
	dispute_disturb(&processes[(first + 1) % run.count], &processes[first]);
	if (run.failure != nullptr)
		return;
	CHECKED("confirmed copies stop a replica that differs");
	EACH(p)
		p->core.check.next_ns = NEVER;
	trial_wait(LEASE_NS, STEP_NS);
	EACH(p)
		p->object = processes->object;
	digests_compare();
	run.flawed = flawed = &processes[below(run.count)];
	run.flawed->object.place ^= FLAW;
	run.flawed->core.check.next_ns = run.flawed->wake_ns = 0;
	for (int i = 0; i < REPAIR_STEPS && run.flawed != nullptr; i++)
		step();
	expect(run.flawed == nullptr, "dispute: a replica that differs from all others goes on");
	if (run.failure == nullptr && flawed->on_disk)
		(below(2) == 0 ? outvoted_restart : outvoted_survives)(flawed);
}

static bool
state_is_correct(const struct process *p)
{
	return p->alive && p->object.place != 0 && (p->object.place & FLAW) == 0;
}

/* The others go on and keep few entries, so `p` may need a snapshot when it returns. */
static void
absence_run(struct process *p)
{
	EACH(q)
		q->core.settings.dispute_keep_bytes = run.keep_bytes;
	run.has_absences = true;
	run.load = 16;
	node_isolate(p);
	trial_wait(3 * LEASE_NS + below(SETTLE_NS), STEP_NS);
	if (run.durable && state_is_correct(p) && below(2) == 0) {
		power_fail(p);
		p->disk.calls_left = 0;
	}
	network_split(1);
	trial_wait(2 * SETTLE_NS, STEP_NS);
	voters_await();
}

/* One replica after the other falls behind, until one stops in order to keep its state. */
void
absence_trial(void)
{
	bool holds = false;

	CHECKED("no snapshot replaces the last correct state of a dispute");
	dispute_begin(below(run.count));
	for (int i = 0; i < DISPUTE_EVENTS && !holds && run.failure == nullptr; i++) {
		bool survives = false;

		digests_compare();
		absence_run(&processes[below(run.count)]);
		EACH(p) {
			holds |= p->core.holds;
			survives |= state_is_correct(p);
		}
		expect(survives, "dispute: the last correct state is lost");
	}
}

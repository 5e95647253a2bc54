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
 * a majority may end, and the rest is restarted on purpose.  At the end all must work again.
 *
 * The seed modulo 4 chooses replicas in memory, beside some that speak only the messages of the
 * first release, on their way to disk, or on disk.  REPLICA_KIND (0 to 3) chooses for all seeds.
 * The real store writes to simulated disks.  The power fails at any write, for one or for all, and
 * directories are damaged and copied.  After a last power failure a bare majority must start.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "test/replica/sim.h"

#define FACTS_MAX	200000
#define ARENA_BYTES	(64u << 20)
#define STEP_NS		MS_NS
#define LEASE_NS	(100 * MS_NS)
#define STATE_COPIES	64		/* so that a snapshot has several pieces */
#define FAULT_STEPS	2000
#define REPAIR_STEPS	5000

struct open_request {
	struct command command;
	bool reads;
};

static struct fact facts[FACTS_MAX];
static uint8_t arena[ARENA_BYTES];
static uint64_t totals[FACT_LEAD + 1], restore_count, restart_count;
static uint64_t close_count, blackout_count, damage_count, skip_count;

static void *
arena_take(size_t bytes)
{
	void *data = arena + run.arena_used;

	run.arena_used += wire_padded(bytes);
	if (run.arena_used > ARENA_BYTES - WIRE_BYTES_MAX)
		abort();
	return data;
}

static void
fact_add(enum fact_kind kind, struct command command, uint64_t end_ns, struct object object)
{
	if (run.fact_count == FACTS_MAX)
		abort();
	facts[run.fact_count++] = (struct fact) { kind, command, end_ns, object };
	totals[kind]++;
}

static uint64_t
clock_of(const struct process *p)
{
	return p->offset_ns + run.now_ns * p->rate / 1000;
}

static uint64_t
real_time(const struct process *p, uint64_t ns)
{
	return ns == NEVER ? NEVER : (most(ns, p->offset_ns) - p->offset_ns) * 1000 / p->rate;
}

/* --- a process ----------------------------------------------------------------------------- */

static void *
memory_take(size_t bytes)
{
	return malloc(bytes);
}

static void
memory_free(void *data, size_t bytes)
{
	(void) bytes;
	free(data);
}

static void *
memory_resize(void *data, size_t bytes, size_t new_bytes)
{
	(void) bytes;
	return realloc(data, new_bytes);
}

/* Some programs write a part of their file again, or shorten it at the end. */
static bool
snapshot_peek(const struct core *core, uint64_t offset, void *data, size_t len)
{
	EACH(p)
		for (size_t at = 0; &p->core == core && at < len; at += sizeof p->snapshot)
			memcpy((uint8_t *) data + at, &p->snapshot, sizeof p->snapshot);
	((uint8_t *) data)[below(len)] ^= below(4) == 0;
	return offset <= STATE_COPIES * sizeof(struct object) && below(2) == 0;
}

static bool
closes(const struct process *p)
{
	return p->core.close.state != CLOSE_NONE;
}

/* By its rules closed replicas are lost, so it needs a majority of others. */
static bool
old_one_may_start(void)
{
	EACH(p) {
		const struct voters *voters = &p->core.electorate.set[NEW];

		if (p->alive && (closes(p)
		    || (p->core.origin != 0 && !voters_are_majority(voters, voters->count))))
			return false;
	}
	return true;
}

/* The power may fail again during the start. */
static void
directory_load(struct process *p, const struct core_settings *settings)
{
	while (!store_open(&p->store, &p->disk.files, "sim", p->birth, &p->core)) {
		if (!p->disk.failed)
			abort();
		store_close(&p->store);
		core_free(&p->core);
		core_init(&p->core, settings);
		simdisk_crash(&p->disk);
		p->disk.calls_left = 0;
	}
	if (p->core.disk.damaged && !p->was_damaged)
		run.failure = "damage: a power failure has damaged a directory";
	p->store.compact_bytes = 2000u << below(5);
	p->store.piece_bytes = 256u << below(4);
	p->writing = DISK_IDLE;
}

static void
process_start(struct process *p)
{
	const bool old = run.kind == WITH_OLD && below(3) == 0 && old_one_may_start();
	const bool on_disk = p->on_disk || run.kind == ON_DISK
	    || (run.kind == TO_DISK && (p->id != 0 || below(2) == 0));
	const struct core_settings settings = { .id = 1 + below(NEVER), .lease_ns = LEASE_NS,
	    .first_term = below(4) == 0 ? run.now_ns / STEP_NS : 0, .piece_bytes = 256u << below(5),
	    .keep_bytes = run.keep_bytes, .log_bytes_max = 1 << 30,
	    .durable = on_disk, .digests = !old,
	    .snapshot_resize = memory_resize, .snapshot_peek = snapshot_peek,
	    .snapshot_alloc = memory_take, .snapshot_free = memory_free };

	core_init(&p->core, &settings);
	p->old = old;
	p->on_disk = on_disk;
	if (on_disk)
		directory_load(p, &settings);
	p->alive = true;
	p->has_voted = p->in_job = p->making = false;
	p->paused_ns = p->slow_ns = p->led_ns = p->acknowledged = p->open_count = 0;
	p->offset_ns = below(1000000 * MS_NS);
	p->rate = 995 + below(11);
	p->id = ++run.serial << 32;
	p->object = (struct object) { 0, 0 };
}

static void
process_end(struct process *p)
{
	if (p->in_job)
		core_job_end(&p->core, &p->job, false);
	core_free(&p->core);
	store_close(&p->store);
	p->alive = false;
	group_leave(p);
}

static void
power_fail(struct process *p)
{
	trace(p, "The power fails.");
	if (p->alive)
		process_end(p);
	simdisk_crash(&p->disk);
	p->disk.calls_left = below(8) == 0 ? 1 + (long) below(6) : 0;
}

static void
blackout(void)
{
	blackout_count++;
	EACH(p)
		power_fail(p);
}

/* The protocol goes on between the three parts of a write. */
static void
disk_step(struct process *p)
{
	if (!p->alive || !p->on_disk || run.now_ns < most(p->disk_ns, p->paused_ns))
		return;
	if (p->writing == DISK_IDLE && store_take(&p->store, &p->core, clock_of(p))) {
		p->writing = DISK_TAKEN;
	} else if (p->writing == DISK_TAKEN) {
		store_write(&p->store);
		p->writing = DISK_WRITTEN;
	} else if (p->writing == DISK_WRITTEN) {
		store_done(&p->store, &p->core, clock_of(p));
		p->writing = DISK_IDLE;
		p->wake_ns = 0;
	}
	if (p->disk.failed && below(2) == 0)
		blackout();
	else if (p->disk.failed)
		power_fail(p);
}

/* A bad command fails after its change. */
static bool
job_fails(const struct process *p)
{
	return p->job.kind == JOB_APPLY && p->job.data != NULL
	    && (p->object.place == run.bad_places[0] || p->object.place == run.bad_places[1]);
}

static void
job_begin(struct process *p)
{
	const struct job *job = &p->job;
	const struct open_request *request = job->cookie;

	if (job->kind == JOB_APPLY && job->data != NULL) {
		const struct command *command = job->data;

		object_apply(&p->object, command->id);
		fact_add(FACT_APPLY, *command, 0, p->object);
	} else if (job->kind == JOB_SNAPSHOT) {
		p->snapshot = p->object;
		p->making = true;
		p->made_ns = below(2) == 0 ? some_time_ns() : 0;
	} else if (job->kind == JOB_RESTORE) {
		memcpy(&p->object, job->data, sizeof p->object);
		if (job->len != STATE_COPIES * sizeof p->object || memcmp(job->data,
		    (const struct object *) job->data + 1, job->len - sizeof p->object) != 0)
			run.failure = "snapshot: its pieces do not belong together";
		restore_count++;
	} else if (job->kind == JOB_DIGEST) {
		core_digest_made(&p->core, &p->object, sizeof p->object);
	} else if (job->kind == JOB_CHANGED) {
		trace(p, p->core.status.reason);
	}
	if (!job->requested)
		return;
	p->open_count--;
	EACH(q)
		if (job->outcome == REPLICA_APPLIED && q->alive && q->core.origin == 0
		    && voters_find(&p->core.electorate.set[NEW], q->core.settings.id) != NULL
		    && !run.restarted)
			run.failure = "founders: a command is acknowledged while a voter is empty";
	run.founded |= job->outcome == REPLICA_APPLIED;
	p->acknowledged += job->outcome == REPLICA_APPLIED;
	fact_add(job->outcome == REPLICA_UNKNOWN ? FACT_UNKNOWN
	    : job->outcome == REPLICA_NOT_APPLIED ? FACT_NOT_APPLIED
	    : request->reads ? FACT_READ : FACT_WRITE, request->command, run.now_ns, p->object);
}

static void
request_make(struct process *p)
{
	struct open_request *request = arena_take(sizeof *request);

	*request = (struct open_request) { { ++p->id, run.now_ns }, below(4) == 0 };
	if (core_submit(&p->core, &request->command,
	    request->reads ? WIRE_BARRIER : sizeof request->command,
	    below(2) == 0 ? NEVER : clock_of(p) + some_time_ns() - run.now_ns, request) == CS_OK)
		p->open_count++;
}

/* True: it has done something.  Now and then a callback lasts into the next step. */
static bool
program_step(struct process *p)
{
	bool busy = p->in_job;

	if (p->making && run.now_ns >= p->made_ns) {
		struct object *copies = memory_take(STATE_COPIES * sizeof *copies);

		for (int i = 0; i < STATE_COPIES; i++)
			copies[i] = p->snapshot;
		core_snapshot_made(&p->core, copies, STATE_COPIES * sizeof *copies, clock_of(p));
		p->making = false;
		busy = true;
	}
	if (run.now_ns < p->slow_ns)
		return busy;
	if (p->in_job)
		core_job_end(&p->core, &p->job, job_fails(p));
	while ((p->in_job = core_job(&p->core, &p->job, clock_of(p)))) {
		job_begin(p);
		busy = true;
		if (below(8) == 0)
			return true;
		core_job_end(&p->core, &p->job, job_fails(p));
	}
	if (p->core.failed != 0 && below(run.skips_late ? 10000 : 100) == 0) {
		skip_count += core_skip(&p->core, p->core.failed - 1) == CS_OK;
		busy = true;
	}
	for (; run.load > 0 && p->open_count < 8 && below(run.load) == 0; busy = true)
		request_make(p);
	return busy;
}

static bool process_may_end(const struct process *victim);

/* Beside old replicas a closed one counts as lost.  Spares might begin anew. */
static bool
process_may_close(const struct process *p)
{
	return (run.kind != WITH_OLD && !run.loses_majority && run.process_count == run.count
	    && run.count > 1) || process_may_end(p);
}

/* The program waits until it may leave without a loss, so no close may need an operator.  An empty
 * founder that goes away unnoticed is lost for the first start. */
static void
close_observe(struct process *p)
{
	p->core.close.state = close_is_leaving(&p->core) ? CLOSE_LEAVING : CLOSE_BEGUN;
	p->wake_ns = 0;
	if (p->core.close.result != REPLICA_CLOSED_KEPT || !process_may_close(p)
	    || (!run.founded && p->core.origin == 0
	    && (!p->core.view.active || p->core.view.counts_me)))
		return;
	trace(p, "The replica has closed.");
	close_count++;
	process_end(p);
}

static void
process_observe(struct process *p)
{
	struct core *core = &p->core;
	const uint64_t until_ns = core->status.leader_until_ns;

	if (until_ns != 0 && until_ns != p->led_ns)
		fact_add(FACT_LEAD, (struct command) { p->id >> 32, run.now_ns },
		    real_time(p, until_ns), (struct object) { core->status.term, 0 });
	p->led_ns = until_ns;
	p->has_voted |= p->acknowledged > 0 && core->electorate.set[OLD].count == 0
	    && voters_find(&core->electorate.set[NEW], core->settings.id) != NULL;
	if (core->status.durable != 0 && !run.durable) {
		run.durable = true;
		EACH(q)
			run.durable &= q->on_disk;
	}
	if (!core->stopped) {
		if (core_has_closed(core))
			close_observe(p);
		return;
	}
	/* Only a first start that was interrupted, or a restart, leaves another history. */
	trace(p, core->status.reason);
	if (core->status.cause == REPLICA_CAUSE_DIFFERS)
		run.failure = "one order: the digests differ";
	else if (p->object.place > 0 && !run.restarted)
		run.failure = "one order: another history has displaced applied commands";
	process_end(p);
}

static void
message_deliver(struct process *p, const struct event *event)
{
	static uint8_t copy[WIRE_BYTES_MAX];

	memcpy(copy, event->data, event->len);
	core_deliver(&p->core, processes[event->sender].node + 1, event->sender, copy,
	    p->old ? message_make_old(copy, event->len) : event->len, clock_of(p));
}

/* The protocol runs only when something has happened or when it has asked for that. */
static void
process_step(struct process *p)
{
	bool busy = run.now_ns >= p->wake_ns;
	size_t len;

	if (!p->joined && run.now_ns >= p->back_ns) {
		if (!p->alive)
			process_start(p);
		p->joined = true;
		p->taken = run.number;
		core_connected(&p->core, p->node + 1, run.count, false);
		ring_change(p->ring, run.now_ns);
	}
	if (!p->alive || run.now_ns < p->paused_ns)
		return;
	while (p->in.first < p->in.end && run.now_ns >= p->frozen_ns
	    && run.now_ns >= queue_at(&p->in, p->in.first)->at_ns && below(16) != 0) {
		const struct event *event = queue_at(&p->in, p->in.first++);

		p->taken = event->number;
		busy = true;
		if (event->member_count != 0)
			core_members(&p->core, event->member_count, clock_of(p));
		else
			message_deliver(p, event);
		core_cluster(&p->core, event->whole);
	}
	if (!program_step(p) && !busy)
		return;
	p->wake_ns = real_time(p, core_tick(&p->core, clock_of(p)));
	while ((len = core_output(&p->core, arena + run.arena_used, clock_of(p))) > 0) {
		if (p->old)
			len = message_make_old(arena + run.arena_used, len);
		queue_add(&p->out, (struct event) { .sender = (uint32_t) (p - processes),
		    .len = (uint32_t) len, .data = arena_take(len) });
	}
	process_observe(p);
}

/* --- faults -------------------------------------------------------------------------------- */

static bool
voters_survive(struct voters *voters, const struct process *victim)
{
	uint32_t count = 0;

	EACH(p)
		count += p != victim && p->alive && !closes(p)
		    && voters_find(voters, p->core.settings.id) != NULL;
	return voters->count == 0 || voters_are_majority(voters, count);
}

/* A replacement counts as lost until it has voted. */
static bool
process_may_end(const struct process *victim)
{
	uint32_t lost = 0;
	bool survive = true;

	EACH(p) {
		lost += p == victim || !p->alive || !p->has_voted || closes(p);
		if (p->alive && p->core.origin != 0)
			survive &= voters_survive(&p->core.electorate.set[NEW], victim)
			    && voters_survive(&p->core.electorate.set[OLD], victim);
	}
	return run.loses_majority ? lost < run.count : survive && 2 * lost < run.count;
}

/* While all states are out of reach of the daemons, `count` empty replicas would begin anew. */
static uint32_t
empty_count(void)
{
	uint32_t count = 0;

	EACH(p)
		count += !p->alive || !p->has_voted;
	return count;
}

static void
stranger_send(const struct process *p)
{
	const uint32_t len = (uint32_t) below(100);
	uint8_t *data = arena_take(len);

	for (uint32_t i = 0; i < len; i++)
		data[i] = (uint8_t) below(256);
	ring_send(p->ring, (struct event) { .sender = (uint32_t) (p - processes), .len = len,
	    .data = data }, run.now_ns);
}

static void
network_split(uint64_t side_count)
{
	uint32_t sides[PROCESSES_MAX];

	for (int i = 0; i < PROCESSES_MAX; i++)
		sides[i] = (uint32_t) below(side_count);
	network_set(sides);
}

/* True at the moment when the first replica begins a view with other voters. */
static bool
voters_have_changed(void)
{
	const uint64_t before = run.voters;

	EACH(p) {
		const struct voters *voters = &p->core.view.electorate.set[NEW];

		if (!p->alive || !p->core.view.active || p->core.round.term <= run.term)
			continue;
		run.term = p->core.round.term;
		run.voters = 0;
		for (uint32_t i = 0; i < voters->count; i++)
			run.voters += voters->voter[i].id;
	}
	return run.voters != before;
}

/* The program no longer acts as the leader. */
static void
lead_give_up(struct process *p)
{
	for (struct fact *fact = facts; fact < facts + run.fact_count; fact++)
		if (fact->kind == FACT_LEAD && fact->command.id == p->id >> 32)
			fact->end_ns = least(fact->end_ns, run.now_ns);
	p->wake_ns = 0;
}

static void
program_fault_make(struct process *p)
{
	const uint64_t kind = below(4);

	if (kind == 0) {
		p->core.check.next_ns = 0;
	} else if (kind == 1) {
		lead_give_up(p);
		core_resign(&p->core);
	} else if (run.closes && process_may_close(p)) {
		trace(p, "The program closes.");
		lead_give_up(p);
		core_close(&p->core, NEVER, clock_of(p));
		p->core.close.hurry_ns = clock_of(p) + some_time_ns() - run.now_ns;
	}
}

static void
disk_fault_make(struct process *p)
{
	const uint64_t kind = below(8);

	if (kind < 2) {
		p->disk_ns = some_time_ns();
	} else if (kind < 4 && run.durable) {
		p->disk.calls_left = 1 + (long) below(20);
	} else if (kind == 4 && run.durable) {
		trace(p, "The process ends.");
		process_end(p);
	} else if (kind > 4 && run.durable && process_may_end(p)) {
		power_fail(p);
		trace(p, kind == 5 ? "The directory is copied." : "The directory is damaged.");
		if (kind == 5) {
			p->birth++;
			return;
		}
		simdisk_damage(&p->disk);
		p->was_damaged = true;
		damage_count++;
	}
}

static void
fault_make(void)
{
	struct process *p = &processes[below(run.process_count)];
	const uint64_t kind = below(run.kind >= TO_DISK ? 28 : 20);
	const bool spares = run.process_count > run.count;

	if (kind < 7) {
		network_split(1 + below(3));
	} else if (kind < 11 && p->alive && process_may_end(p)) {
		trace(p, "The process ends.");
		process_end(p);
	} else if (kind == 11 && p->joined && empty_count() < run.count + !spares) {
		trace(p, "The daemon ends.");
		core_disconnected(&p->core, "No daemon runs.", clock_of(p));
		p->wake_ns = 0;
		group_leave(p);
	} else if (kind == 12) {
		trace(p, "The process pauses.");
		p->paused_ns = some_time_ns();
	} else if (kind == 13) {
		trace(p, "The daemon pauses.");
		p->frozen_ns = some_time_ns();
	} else if (kind == 14) {
		p->slow_ns = some_time_ns();
	} else if (kind == 15) {
		stranger_send(p);
	} else if (kind >= 20 && p->alive && p->on_disk) {
		disk_fault_make(p);
	} else if (kind >= 16 && p->alive && !p->old) {
		program_fault_make(p);
	}
}

/* --- a run --------------------------------------------------------------------------------- */

static void
step(void)
{
	const uint32_t first = (uint32_t) below(run.process_count);

	run.now_ns += STEP_NS;
	for (uint32_t i = 0; i < run.process_count; i++) {
		struct process *p = &processes[(first + i) % run.process_count];

		process_step(p);
		disk_step(p);
		daemon_send(p);
	}
}

/* Each replica gets new requests through, and one of them leads. */
static bool
replicas_recover(void)
{
	uint64_t wanted[PROCESSES_MAX] = { 0 };

	EACH(p)
		wanted[p - processes] = p->alive ? p->acknowledged + 10 : 10;
	for (int i = 0; i < REPAIR_STEPS && run.failure == NULL; i++) {
		bool all = true, led = false;

		step();
		EACH(p) {
			if (p->back_ns == NEVER)
				continue;
			/* A process that starts again counts from 0. */
			if (!p->alive)
				wanted[p - processes] = 10;
			all &= !closes(p);
			all &= p->alive && p->acknowledged >= wanted[p - processes]
			    && p->core.status.state == REPLICA_READY;
			led |= p->led_ns != 0;
		}
		if (all && led)
			return true;
	}
	return false;
}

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

/* The power fails under load, and a minority stays off. */
static bool
majority_starts(void)
{
	run.load = 4;
	if (!replicas_recover())
		return false;
	blackout();
	EACH(p)
		p->disk.calls_left = 0;
	for (uint64_t i = 0, first = below(run.count); i < (run.count - 1) / 2; i++)
		processes[(first + i) % run.count].back_ns = NEVER;
	return replicas_recover();
}

/* The restart may lose commands, so the history ends before it. */
static const char *
run_finish(void)
{
	bool works = replicas_recover();
	const char *violated = history_check(facts, run.fact_count);

	if (violated != NULL || run.failure != NULL)
		return violated != NULL ? violated : run.failure;
	if (!works && run.loses_majority) {
		struct process *p = &processes[below(run.process_count)];

		trace(p, "The operator restarts the replicas.");
		run.restarted = true;
		restart_count++;
		core_restart(&p->core);
		p->wake_ns = 0;
		works = replicas_recover();
	}
	if (!works)
		return run.failure != NULL ? run.failure
		    : "progress: the replicas do not work again";
	if (!replicas_agree())
		return "progress: a request stays open, or the states differ";
	if (run.durable && !majority_starts() && run.failure == NULL)
		return "progress: a majority does not start after a power failure";
	if (run.failure != NULL)
		return run.failure;
	return run.restarted ? NULL : history_check(facts, run.fact_count);
}

static const char *
seed_run(uint64_t seed, bool tracing)
{
	const char *kind = getenv("REPLICA_KIND");
	static const uint32_t counts[] = { 1, 2, 3, 3, 3, 3, 4, 5, 5, 5 };
	static const uint32_t whole[PROCESSES_MAX];
	uint64_t fault_ns = 0;
	const char *failure;
	bool shares_nodes;

	memset(&run, 0, sizeof run);
	run.random = seed << 20;
	run.process_count = run.count = counts[below(10)];
	run.tracing = tracing;
	run.kind = (kind != NULL ? strtoull(kind, NULL, 10) : seed) % 4;
	run.durable = run.kind == ON_DISK;
	run.loses_majority = run.kind < TO_DISK && below(4) == 0;
	run.closes = run.kind == TO_DISK || (!run.loses_majority && below(2) == 0);
	for (int i = 0; i < 2 && run.kind != WITH_OLD && below(4) == 0; i++)
		run.bad_places[i] = below(60);
	run.skips_late = run.bad_places[0] % 2 == 1;
	run.delay_ns = MS_NS << below(3);
	run.keep_bytes = below(3) * below(4000);
	run.load = 4u << below(4);
	shares_nodes = below(4) == 0;
	if (run.kind < TO_DISK && !run.loses_majority && run.count == 3 && below(2) == 0)
		run.process_count += (uint32_t) below(PROCESSES_MAX - 2);
	EACH(p) {
		p->node = (uint32_t) (shares_nodes ? below(run.count) : (uint64_t) (p - processes));
		p->ring = 0;
		p->alive = p->joined = p->on_disk = p->was_damaged = false;
		p->frozen_ns = p->wake_ns = p->disk_ns = p->id = 0;
		p->birth = 1;
		simdisk_init(&p->disk, below(NEVER));
		p->back_ns = below(20 * MS_NS);
	}
	for (int i = 0; i < FAULT_STEPS && run.failure == NULL; i++) {
		step();
		if (voters_have_changed() && below(2) == 0)
			network_split(2);
		if (run.now_ns < fault_ns)
			continue;
		fault_make();
		fault_ns = below(2) == 0 ? some_time_ns() : run.now_ns + below(12 * MS_NS);
	}
	network_set(whole);
	run.skips_late = false;
	EACH(p)
		p->disk.calls_left = 0;
	failure = run_finish();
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
	const uint64_t first = argc > 1 ? strtoull(argv[1], NULL, 10) : 1;
	const uint64_t count = argc > 2 ? strtoull(argv[2], NULL, 10) : argc > 1 ? 1 : 500;

	for (uint64_t seed = first; seed < first + count; seed++) {
		const char *failure = seed_run(seed, argc == 2);

		if (failure != NULL) {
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
	return 0;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The production protocol of replicas on simulated time, above a model of a process group.
 *
 *	sim FIRST COUNT		runs these seeds, and stops at the first that fails
 *	sim SEED		prints the faults and each change of a status
 *
 * The model promises only what cpg_overview(3) does.  At a partition each side keeps a beginning of
 * the messages, learns of the change at a time of its own, and gets the rest of its own messages
 * afterwards.  Clocks differ in their time and by up to 1 % in rate.
 * Processes, programs and daemons pause, and processes and daemons end.  In a quarter of the seeds
 * a majority may end, and the rest is restarted on purpose.  At the end all must work again.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "lib/replica/core.h"
#include "test/replica/history.h"

#define PROCESSES_MAX	7
#define QUEUE_MAX	16384
#define FACTS_MAX	200000
#define ARENA_BYTES	(64u << 20)
#define STEP_NS		MS_NS
#define LEASE_NS	(100 * MS_NS)
#define STATE_COPIES	64		/* so that a snapshot has several pieces */
#define FAULT_STEPS	2000
#define REPAIR_STEPS	5000

struct event {
	uint64_t number, at_ns;		/* the number is its place in the order of the group */
	uint32_t member_count;		/* not 0: a change of the members */
	bool whole;			/* its ring has all nodes */
	uint32_t sender, len;
	const uint8_t *data;
};

struct queue {
	size_t first, end;
	struct event event[QUEUE_MAX];
};

struct process {
	uint32_t node, ring;
	bool alive, joined, has_voted, in_job, making;
	uint64_t back_ns, paused_ns, slow_ns, frozen_ns, wake_ns, made_ns;
	uint64_t offset_ns, rate;	/* of its clock; the rate in thousandths */
	uint64_t taken;			/* the number of its last event */
	uint64_t id, led_ns, acknowledged;
	size_t open_count;
	struct object object, snapshot;
	struct job job;
	struct core core;
	struct queue in, out;
};

struct open_request {
	struct command command;
	bool reads;
};

static struct process processes[PROCESSES_MAX];
static struct fact facts[FACTS_MAX];
static uint8_t arena[ARENA_BYTES];
static struct {
	uint64_t random, now_ns, number, serial, delay_ns, term, voters;
	uint32_t process_count, count, ring_serial, load;
	bool loses_majority, restarted;
	size_t fact_count, arena_used, keep_bytes;
	const char *failure;
} run;
static uint64_t totals[FACT_LEAD + 1], restore_count, restart_count;
static bool tracing;

#define EACH(p)	for (struct process *p = processes; p < processes + run.process_count; p++)

static uint64_t
below(uint64_t limit)
{
	uint64_t x = run.random += UINT64_C(0x9e3779b97f4a7c15);

	x = (x ^ x >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
	x = (x ^ x >> 27) * UINT64_C(0x94d049bb133111eb);
	return (x ^ x >> 31) % limit;
}

/* Short and long times are equally likely. */
static uint64_t
some_time_ns(void)
{
	return run.now_ns + below(MS_NS << below(10));
}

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
trace(const struct process *p, const char *text)
{
	if (tracing)
		printf("%6" PRIu64 " ms, process %td, ring %u, place %" PRIu64 ": %s\n",
		    run.now_ns / MS_NS, p - processes, p->ring, p->object.place, text);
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

/* --- the group ----------------------------------------------------------------------------- */

static struct event *
queue_at(struct queue *queue, size_t index)
{
	return &queue->event[index % QUEUE_MAX];
}

static void
queue_add(struct queue *queue, struct event event)
{
	if (queue->end - queue->first == QUEUE_MAX)
		run.failure = "progress: the replicas send without end";
	else
		*queue_at(queue, queue->end++) = event;
}

static void
ring_send(uint32_t ring, struct event event, uint64_t at_ns)
{
	event.number = ++run.number;
	event.whole = true;
	EACH(p)
		event.whole &= p->ring == ring;
	EACH(p)
		if (p->joined && p->ring == ring) {
			event.at_ns = at_ns + below(run.delay_ns);
			queue_add(&p->in, event);
		}
}

static void
ring_change(uint32_t ring, uint64_t at_ns)
{
	struct event event = { 0 };

	EACH(p)
		event.member_count += p->joined && p->ring == ring;
	ring_send(ring, event, at_ns);
}

/* The members of `ring` have just lost the others. */
static void
ring_cut(uint32_t ring)
{
	static struct queue rest;
	uint64_t cut = run.number - least(run.number, below(12));

	EACH(p) {
		if (!p->joined || p->ring != ring)
			continue;
		cut = most(cut, p->taken);
		for (size_t i = p->in.first; i < p->in.end; i++)
			if (queue_at(&p->in, i)->member_count != 0)
				cut = most(cut, queue_at(&p->in, i)->number);
	}
	rest.end = 0;
	EACH(p) {
		if (!p->joined || p->ring != ring)
			continue;
		rest.end = 0;
		while (p->in.end > p->in.first && queue_at(&p->in, p->in.end - 1)->number > cut)
			queue_add(&rest, *queue_at(&p->in, --p->in.end));
	}
	ring_change(ring, some_time_ns());
	while (rest.end > 0) {
		const struct event *event = queue_at(&rest, --rest.end);

		if (processes[event->sender].ring == ring || below(4) == 0)
			ring_send(ring, *event, run.now_ns);
	}
}

/* Rings first split into those that stay together, and these parts then merge. */
static void
network_set(const uint32_t side_of_node[])
{
	uint32_t before[PROCESSES_MAX] = { 0 };
	const uint32_t first = run.ring_serial + 1;

	EACH(p) {
		before[p - processes] = p->ring;
		p->ring = ++run.ring_serial;
		for (const struct process *q = processes; q < p; q++)
			if (before[q - processes] == before[p - processes]
			    && side_of_node[q->node] == side_of_node[p->node])
				p->ring = q->ring;
	}
	EACH(p) {
		bool lost = false;

		EACH(q)
			lost |= before[q - processes] == before[p - processes]
			    && q->ring != p->ring;
		if (lost && p->ring == first + (uint32_t) (p - processes))
			ring_cut(p->ring);
	}
	EACH(p) {
		bool merged = false;

		EACH(q)
			if (side_of_node[q->node] == side_of_node[p->node] && q->ring != p->ring) {
				q->ring = p->ring;
				merged = true;
			}
		if (merged)
			ring_change(p->ring, run.now_ns);
		trace(p, "The network changes.");
	}
}

static void
daemon_send(struct process *p)
{
	while (p->out.first < p->out.end && run.now_ns >= p->frozen_ns && below(4) != 0)
		ring_send(p->ring, *queue_at(&p->out, p->out.first++), run.now_ns);
}

static void
group_leave(struct process *p)
{
	daemon_send(p);
	if (p->joined) {
		p->joined = false;
		ring_change(p->ring, run.now_ns);
	}
	p->in.first = p->in.end = p->out.first = p->out.end = 0;
	p->back_ns = some_time_ns();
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

static void
process_start(struct process *p)
{
	const struct core_settings settings = { .id = 1 + below(NEVER), .lease_ns = LEASE_NS,
	    .first_term = below(4) == 0 ? run.now_ns / STEP_NS : 0, .piece_bytes = 256u << below(5),
	    .keep_bytes = run.keep_bytes, .log_bytes_max = 1 << 30,
	    .snapshot_alloc = memory_take, .snapshot_free = memory_free };

	core_init(&p->core, &settings);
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
	p->alive = false;
	group_leave(p);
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
		core_job_end(&p->core, &p->job, false);
	while ((p->in_job = core_job(&p->core, &p->job, clock_of(p)))) {
		job_begin(p);
		busy = true;
		if (below(8) == 0)
			return true;
		core_job_end(&p->core, &p->job, false);
	}
	for (; run.load > 0 && p->open_count < 8 && below(run.load) == 0; busy = true)
		request_make(p);
	return busy;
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
	if (!core->stopped)
		return;
	/* Only a first start that was interrupted, or a restart, leaves another history. */
	trace(p, core->status.reason);
	if (p->object.place > 0 && !run.restarted)
		run.failure = "one order: another history has displaced applied commands";
	process_end(p);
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
			core_deliver(&p->core, processes[event->sender].node + 1, event->sender,
			    event->data, event->len, clock_of(p));
		core_cluster(&p->core, event->whole);
	}
	if (!program_step(p) && !busy)
		return;
	p->wake_ns = real_time(p, core_tick(&p->core, clock_of(p)));
	while ((len = core_output(&p->core, arena + run.arena_used, clock_of(p))) > 0)
		queue_add(&p->out, (struct event) { .sender = (uint32_t) (p - processes),
		    .len = (uint32_t) len, .data = arena_take(len) });
	process_observe(p);
}

/* --- faults -------------------------------------------------------------------------------- */

static bool
voters_survive(struct voters *voters, const struct process *victim)
{
	uint32_t count = 0;

	EACH(p)
		count += p != victim && p->alive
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
		lost += p == victim || !p->alive || !p->has_voted;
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

static void
fault_make(void)
{
	struct process *p = &processes[below(run.process_count)];
	const uint64_t kind = below(16);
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
		return "progress: the replicas do not work again";
	if (!replicas_agree())
		return "progress: a request stays open, or the states differ";
	return run.restarted ? NULL : history_check(facts, run.fact_count);
}

static const char *
seed_run(uint64_t seed)
{
	static const uint32_t counts[] = { 1, 2, 3, 3, 3, 3, 4, 5, 5, 5 };
	static const uint32_t whole[PROCESSES_MAX];
	uint64_t fault_ns = 0;
	const char *failure;
	bool shares_nodes;

	memset(&run, 0, sizeof run);
	run.random = seed << 20;
	run.process_count = run.count = counts[below(10)];
	run.loses_majority = below(4) == 0;
	run.delay_ns = MS_NS << below(3);
	run.keep_bytes = below(3) * below(4000);
	run.load = 4u << below(4);
	shares_nodes = below(4) == 0;
	if (!run.loses_majority && run.count == 3 && below(2) == 0)
		run.process_count += (uint32_t) below(PROCESSES_MAX - 2);
	EACH(p) {
		p->node = (uint32_t) (shares_nodes ? below(run.count) : (uint64_t) (p - processes));
		p->ring = 0;
		p->alive = p->joined = false;
		p->frozen_ns = p->wake_ns = 0;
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
	failure = run_finish();
	EACH(p)
		if (p->alive)
			process_end(p);
	return failure;
}

int
main(int argc, char **argv)
{
	const uint64_t first = argc > 1 ? strtoull(argv[1], NULL, 10) : 1;
	const uint64_t count = argc > 2 ? strtoull(argv[2], NULL, 10) : argc > 1 ? 1 : 500;

	tracing = argc == 2;
	for (uint64_t seed = first; seed < first + count; seed++) {
		const char *failure = seed_run(seed);

		if (failure != NULL) {
			printf("seed %" PRIu64 ": %s\n", seed, failure);
			return 1;
		}
	}
	printf("%" PRIu64 " seeds: %" PRIu64 " writes, %" PRIu64 " reads, %" PRIu64
	    " not applied, %" PRIu64 " unknown, %" PRIu64 " snapshots, %" PRIu64 " restarts\n",
	    count, totals[FACT_WRITE], totals[FACT_READ], totals[FACT_NOT_APPLIED],
	    totals[FACT_UNKNOWN], restore_count, restart_count);
	return 0;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A simulated program with its replica and its disk.
 */
#include <errno.h>
#include <stdlib.h>

#include "test/replica/sim.h"

#define FACTS_MAX	200000
#define ARENA_BYTES	(64u << 20)

struct open_request {
	struct command command;
	bool reads;
};

struct fact facts[FACTS_MAX];
static uint8_t arena[ARENA_BYTES];
uint64_t totals[FACT_LEAD + 1], restore_count;
uint64_t close_count, blackout_count, damage_count, skip_count;

void *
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

uint64_t
clock_of(const struct process *p)
{
	return p->offset_ns + run.now_ns * p->rate / 1000;
}

static uint64_t
real_time(const struct process *p, uint64_t ns)
{
	return ns == NEVER ? NEVER : (most(ns, p->offset_ns) - p->offset_ns) * 1000 / p->rate;
}

static void *
memory_take(size_t bytes)
{
	return malloc(bytes);
}

static void
memory_free(void *data, size_t)
{
	free(data);
}

static void *
memory_resize(void *data, size_t, size_t new_bytes)
{
	return realloc(data, new_bytes);
}

static size_t
state_bytes(void)
{
	return (STATE_COPIES + run.extra_copies) * sizeof(struct object);
}

/* Some programs write a part of their file again, or shorten it at the end. */
static bool
snapshot_peek(const struct core *core, uint64_t offset, void *data, size_t len)
{
	EACH(p)
		for (size_t at = 0; &p->core == core && at < len; at += sizeof p->snapshot)
			memcpy((uint8_t *) data + at, &p->snapshot, sizeof p->snapshot);
	((uint8_t *) data)[below(len)] ^= below(4) == 0;
	return offset <= state_bytes() && below(2) == 0;
}

bool
closes(const struct process *p)
{
	return p->core.close.state != CLOSE_NONE;
}

/* The operator follows the warning, before the names run out. */
static void
copies_remove(struct process *p)
{
	if (run.hoards || kept_find(&p->disk.files) < STORE_KEPT_MAX / 2)
		return;
	trace(p, "The operator removes the copies of replaced states.");
	for (unsigned int number = 1; number <= STORE_KEPT_MAX; number++)
		simdisk_unlink(&p->disk, kept_name(number));
}

/* The power may fail again during the start. */
static void
directory_load(struct process *p, const struct core_settings *settings)
{
	copies_remove(p);
	while (!store_open(&p->store, &p->disk.files, "sim", p->birth, &p->core)) {
		if (!p->disk.failed)
			abort();
		store_close(&p->store);
		core_free(&p->core);
		core_init(&p->core, settings);
		simdisk_crash(&p->disk);
		p->disk.calls_left = 0;
	}
	CHECKED("a power failure damages no directory");
	if (p->core.disk.damaged && !(p->was_damaged && EXCUSED("damage has been injected")))
		run.failure = "damage: a power failure has damaged a directory";
	p->store.compact_bytes = 2000u << below(5);
	p->store.piece_bytes = (size_t) most(256u << below(4), run.piece_bytes);
	p->writing = DISK_IDLE;
}

static void
process_start(struct process *p)
{
	const bool on_disk = p->on_disk || run.kind == ON_DISK
	    || (run.kind == TO_DISK && (p->id != 0 || below(2) == 0));
	struct core_settings settings = { .id = 1 + below(NEVER),
	    .lease_ns = run.is_large ? LARGE_LEASE_NS : LEASE_NS,
	    .first_term = below(4) == 0 ? run.now_ns / STEP_NS : 0,
	    .piece_bytes = (size_t) most(256u << below(5), run.piece_bytes),
	    .keep_bytes = run.keep_bytes, .log_bytes_max = 1 << 30,
	    .durable = on_disk, .digests = run.watcher == nullptr,
	    .waits_if_lost = run.waits_if_lost, .dispute_keep_bytes = 128u << 20,
	    .snapshot_resize = memory_resize, .snapshot_peek = snapshot_peek,
	    .snapshot_alloc = memory_take, .snapshot_free = memory_free };

	if (run.lease_ns != 0)
		settings.lease_ns = run.lease_ns;
	/* Its upgrade would lose a voter without a directory, so that one must not be a founder. */
	p->is_older = run.downgrades && (on_disk || run.founded) && below(4) == 0;
	/* The last release follows the rules of 0.4.0 when it gets only such messages, and may then
	 * vote.  With the present code, an older replica only answers. */
	p->is_released = HAS_RELEASE && !run.lacks_release
	    && (p->is_older ? on_disk : settings.id % 2 == 0);
	if (p->is_released)
		REACHED("a replica runs the code of the last release");
	p->pins = !p->is_released && settings.id % 3 == 0;
	p->digest_ns = 0;
	core_init(&p->core, &settings);
	p->on_disk = on_disk;
	if (on_disk)
		directory_load(p, &settings);
	p->alive = true;
	p->has_voted = p->in_job = p->making = p->steps_down = false;
	p->lead = LEAD_NONE;
	p->paused_ns = p->slow_ns = p->led_ns = p->acknowledged = p->open_count = 0;
	p->offset_ns = below(1000000 * MS_NS);
	p->rate = 995 + below(11);
	p->id = ++run.serial << 32;
	p->object = (struct object) { 0, 0 };
	if (run.watcher != nullptr)
		run.watcher->start(p);
}

void
process_end(struct process *p)
{
	if (p->in_job)
		core_job_end(&p->core, &p->job, false);
	core_free(&p->core);
	store_close(&p->store);
	p->alive = false;
	group_leave(p);
}

void
power_fail(struct process *p)
{
	trace(p, "The power fails.");
	if (p->alive)
		process_end(p);
	simdisk_crash(&p->disk);
	p->disk.calls_left = below(8) == 0 ? 1 + (long) below(6) : 0;
}

void
blackout(void)
{
	blackout_count++;
	EACH(p)
		power_fail(p);
}

static void
program_halt(struct process *p)
{
	trace(p, "The replica stops, because no name is left for a copy.");
	process_end(p);
	p->back_ns = NEVER;
}

/* The protocol goes on between the three parts of a write. */
static void
disk_step(struct process *p)
{
	if (!p->alive || !p->on_disk || run.now_ns < most(p->disk_ns, p->paused_ns))
		return;
	if (p->writing == DISK_IDLE && store_take(&p->store, &p->core, clock_of(p))) {
		p->writing = DISK_TAKEN;
		p->wake_ns = p->disk_hangs ? 0 : p->wake_ns;
	} else if (p->writing == DISK_TAKEN && !p->disk_hangs) {
		if (p->store.work.keeps)
			copies_remove(p);
		if (run.watcher != nullptr)
			run.watcher->write(p);
		else
			store_write(&p->store);
		p->writing = DISK_WRITTEN;
	} else if (p->writing == DISK_WRITTEN) {
		store_done(&p->store, &p->core, clock_of(p));
		p->writing = DISK_IDLE;
		p->wake_ns = 0;
	}
	if (p->store.error == -ESTALE && p->writing == DISK_IDLE && p->core.origin != 0)
		store_vanish(&p->core);
	else if (p->store.error == -ESTALE && p->writing == DISK_IDLE)
		process_end(p);
	else if (p->store.error == -EMLINK && p->writing == DISK_IDLE)
		program_halt(p);
	else if (p->disk.failed && below(2) == 0)
		blackout();
	else if (p->disk.failed)
		power_fail(p);
}

/* A bad command fails after its change. */
static bool
job_fails(const struct process *p)
{
	return p->job.kind == JOB_APPLY && p->job.data != nullptr && !p->knows_bad
	    && (p->object.place == run.bad_places[0] || p->object.place == run.bad_places[1]);
}

static void
founders_check(struct process *p)
{
	CHECKED("no voter is empty at an acknowledgement");
	EACH(q) {
		const bool is_empty_voter = q->alive && q->core.origin == 0
		    && voters_find(&p->core.electorate.set[NEW], q->core.settings.id) != nullptr;

		if (is_empty_voter && !(run.restarted && EXCUSED("a restart has empty founders")))
			run.failure = "founders: a command is acknowledged while a voter is empty";
	}
}

/* The sender's node has the command, even if its log has grown only in this step. */
static void
nodes_check(const struct process *p)
{
	uint32_t count = 0;

	CHECKED("an acknowledged command has reached a majority of the nodes");
	for (uint32_t node = 0; node < run.count; node++)
		count += node == p->node || run.node_logged[node] >= p->core.applied;
	if (2 * count <= run.count)
		run.failure = "nodes: a minority of the nodes acknowledges a command";
}

static void
lead_end(struct process *p)
{
	for (struct fact *fact = facts; fact < facts + run.fact_count && p->steps_down; fact++)
		if (fact->kind == FACT_LEAD && fact->command.id == p->id >> 32)
			fact->end_ns = least(fact->end_ns, run.now_ns);
	p->lead = LEAD_NONE;
	p->steps_down = false;
}

void
lead_give_up(struct process *p, bool waits)
{
	p->steps_down = true;
	if (!waits)
		core_notice_waive(&p->core);
	if (!waits || p->lead == LEAD_NONE)
		lead_end(p);
	p->wake_ns = 0;
}

static void
job_end(struct process *p)
{
	if (p->job.kind == JOB_CHANGED && p->lead == LEAD_ENDING)
		lead_end(p);
	if (p->job.kind == JOB_CHANGED)
		core_changed_took(&p->core, p->changed_ns, clock_of(p));
	core_job_end(&p->core, &p->job, job_fails(p));
}

static void
snapshot_pin(struct process *p)
{
	if (!p->pins || p->snapshot_ns != 0)
		return;
	core_on_snapshot_call(&p->core);
	core_on_snapshot_return(&p->core, WRITER_THREAD);
}

static void
digest_begin(struct process *p)
{
	if (!p->pins) {
		core_digest_made(&p->core, &p->object, sizeof p->object);
		return;
	}
	p->digest = p->object;
	p->digest_took_ns = (1 + p->object.hash % 4) * STEP_NS;
	p->digest_ns = run.now_ns + p->digest_took_ns;
	core_on_digest_return(&p->core, true, 0, clock_of(p));
}

/* True: the thread has ended now. */
static bool
digest_step(struct process *p)
{
	if (p->digest_ns == 0 || run.now_ns < p->digest_ns)
		return false;
	core_digest_made(&p->core, &p->digest, sizeof p->digest);
	core_on_digest_thread_end(&p->core, p->digest_took_ns, clock_of(p));
	p->digest_ns = 0;
	return true;
}

static void
pins_check(const struct process *p)
{
	if (!p->pins)
		return;
	CHECKED("no state is replaced while a thread reads it");
	if (p->digest_ns != 0 || (p->making && p->snapshot_ns == 0 && p->core.offer.forks))
		run.failure = "pinned: restore() runs while a thread reads the state";
}

static void
job_begin(struct process *p)
{
	const struct job *job = &p->job;
	const struct open_request *request = job->cookie;

	if (job->kind == JOB_APPLY && job->data != nullptr) {
		const struct command *command = job->data;

		object_apply(&p->object, command->id);
		fact_add(FACT_APPLY, *command, 0, p->object);
	} else if (job->kind == JOB_SNAPSHOT) {
		p->snapshot = p->object;
		p->making = true;
		p->made_ns = p->snapshot_ns != 0 ? run.now_ns + p->snapshot_ns
		    : below(2) == 0 ? some_time_ns() : 0;
		p->core.offer.in_callback = p->snapshot_ns != 0;
		snapshot_pin(p);
	} else if (job->kind == JOB_RESTORE) {
		const bool is_whole = job->len == STATE_COPIES * sizeof p->object
		    || job->len == state_bytes();

		memcpy(&p->object, job->data, sizeof p->object);
		if (p == run.replayer)
			p->object.place = (p->object.place & ~FLAW) | run.replayed_flaw;
		CHECKED("the pieces of a snapshot belong together");
		if (!is_whole || memcmp(job->data,
		    (const struct object *) job->data + 1, job->len - sizeof p->object) != 0)
			run.failure = "snapshot: its pieces do not belong together";
		pins_check(p);
		restore_count++;
	} else if (job->kind == JOB_DIGEST) {
		digest_begin(p);
	} else if (job->kind == JOB_CHANGED) {
		trace(p, p->core.status.reason);
		if (p->lead == LEAD_ACTIVE && p->core.status.leader_until_ns == 0)
			p->lead = LEAD_ENDING;
	}
	if (run.watcher != nullptr)
		run.watcher->job(p, !job_fails(p));
	if (!job->requested)
		return;
	p->open_count--;
	if (job->outcome == REPLICA_APPLIED && run.watcher == nullptr)
		founders_check(p);
	if (job->outcome == REPLICA_APPLIED && run.checks_nodes)
		nodes_check(p);
	run.founded |= job->outcome == REPLICA_APPLIED;
	p->acknowledged += job->outcome == REPLICA_APPLIED;
	fact_add(job->outcome == REPLICA_UNKNOWN ? FACT_UNKNOWN
	    : job->outcome == REPLICA_NOT_APPLIED ? FACT_NOT_APPLIED
	    : request->reads ? FACT_READ : FACT_WRITE, request->command, run.now_ns, p->object);
	if (run.watcher != nullptr && !job_fails(p))
		run.watcher->outcome(p, &facts[run.fact_count - 1]);
}

void
request_submit(struct process *p, bool reads, uint64_t timeout_ns)
{
	struct open_request *request = arena_take(sizeof *request);

	*request = (struct open_request) { { ++p->id, run.now_ns }, reads };
	if (core_submit(&p->core, &request->command,
	    request->reads ? WIRE_BARRIER : sizeof request->command,
	    timeout_ns == NEVER ? NEVER : clock_of(p) + timeout_ns, request) == CS_OK)
		p->open_count++;
	p->wake_ns = 0;
}

/* False: it has made none. */
static bool
requests_make(struct process *p)
{
	bool has_made = false;

	for (; run.load > 0 && p->open_count < 8 && below(run.load) == 0; has_made = true) {
		const bool reads = below(4) == 0;

		request_submit(p, reads, below(2) == 0 ? NEVER : some_time_ns() - run.now_ns);
	}
	return has_made;
}

static bool
job_is_slow(const struct process *p)
{
	return p->apply_ns != 0 && p->job.kind == JOB_APPLY && p->job.data != nullptr;
}

static uint64_t
job_time_ns(const struct process *p)
{
	if (p->job.kind == JOB_CHANGED)
		return p->changed_ns;
	return job_is_slow(p) ? p->apply_ns : p->job.kind == JOB_RESTORE ? p->restore_ns : 0;
}

bool
is_blocked(const struct process *p)
{
	return p->making && p->snapshot_ns != 0;
}

/* True: it has done something.  Now and then a callback lasts into the next step. */
static bool
program_step(struct process *p)
{
	bool busy = digest_step(p) || p->in_job;

	if (p->making && run.now_ns >= p->made_ns) {
		struct object *copies = memory_take(state_bytes());

		for (size_t i = 0; i < state_bytes() / sizeof *copies; i++)
			copies[i] = p->snapshot;
		core_snapshot_made(&p->core, copies, state_bytes(), clock_of(p));
		p->core.offer.in_callback = false;
		p->making = false;
		busy = true;
	}
	/* A program whose snapshots stop it has not pinned its last one either. */
	if (p->snapshot_ns != 0 && !p->making)
		p->core.offer.forks = false;
	/* Other threads of the program submit requests during a slow changed(). */
	if (p->in_job && p->job.kind == JOB_CHANGED && p->changed_ns != 0)
		(void) requests_make(p);
	if (run.now_ns < p->slow_ns || is_blocked(p))
		return busy;
	if (p->in_job && job_is_slow(p))
		core_worked(&p->core, 1, p->apply_ns);
	if (p->in_job)
		job_end(p);
	while ((p->in_job = core_job(&p->core, &p->job, clock_of(p)))) {
		if (run.crashes != nullptr && run.crashes(p)) {
			process_end(p);
			return false;
		}
		job_begin(p);
		busy = true;
		if (job_time_ns(p) != 0)
			p->slow_ns = run.now_ns + job_time_ns(p);
		if (job_time_ns(p) != 0 || (below(8) == 0 && !is_blocked(p)))
			return true;
		job_end(p);
		if (is_blocked(p)) {
			p->in_job = false;
			return true;
		}
	}
	if (run.watcher == nullptr && p->core.failed != 0
	    && below(run.skips_late ? 10000 : 100) == 0) {
		skip_count += core_skip(&p->core, p->core.failed - 1) == CS_OK;
		busy = true;
	}
	return requests_make(p) || busy;
}

/* Spares might begin anew. */
bool
process_may_close(const struct process *p)
{
	return (!run.loses_majority && run.process_count == run.count && run.count > 1)
	    || process_may_end(p);
}

/* Before it ends, the library lets changed() run and writes what is left, unless the disk hangs. */
static bool
close_has_work(const struct process *p)
{
	const bool is_unsynced = p->on_disk && p->core.disk.synced_serial < p->core.disk.serial;
	const bool can_sync = !p->disk_hangs && run.now_ns >= p->disk_ns && p->core.origin != 0
	    && p->core.restoring == RESTORE_NONE;

	return p->core.lease.awaits_notice || (is_unsynced && can_sync);
}

/* The program waits until it may leave without a loss, so no close may need an operator.  An empty
 * founder that goes away unnoticed is lost for the first start. */
static void
close_observe(struct process *p)
{
	p->core.close.state = close_is_leaving(&p->core) ? CLOSE_LEAVING
	    : CLOSE_BEGUN;
	p->wake_ns = 0;
	if (close_has_work(p))
		return;
	if (p->core.close.result != REPLICA_CLOSED_KEPT || !process_may_close(p)
	    || (!run.founded && p->core.origin == 0
	    && (!p->core.view.active || p->core.view.counts_me)))
		return;
	trace(p, "The replica has closed.");
	close_count++;
	process_end(p);
}

static void
close_obey(struct process *p)
{
	trace(p, "The replica has closed.");
	if (core_ends_history(&p->core)) {
		run.node_is_marked[p->node] = true;
		run.node_history[p->node] = run.node_ended[p->node] = p->core.node_history;
	}
	process_end(p);
	p->back_ns = NEVER;
}

static void
process_observe(struct process *p)
{
	struct core *core = &p->core;
	const uint64_t until_ns = core->status.leader_until_ns;

	if (until_ns != 0 && until_ns != p->led_ns) {
		fact_add(FACT_LEAD, (struct command) { p->id >> 32, run.now_ns },
		    real_time(p, until_ns), (struct object) { core->status.term, 0 });
		p->lead = LEAD_ACTIVE;
		p->steps_down = false;
	}
	p->led_ns = until_ns;
	run.node_logged[p->node] = most(run.node_logged[p->node], core->log.end);
	p->has_voted |= p->acknowledged > 0 && core->electorate.set[OLD].count == 0
	    && voters_find(&core->electorate.set[NEW], core->settings.id) != nullptr;
	if (core->status.durable != 0 && !run.durable) {
		run.durable = true;
		EACH(q)
			run.durable &= q->on_disk;
	}
	if (run.watcher != nullptr && !run.watcher->observe(p))
		return;
	if (!core->stopped) {
		if (core_has_closed(core) && run.obeys_close)
			close_obey(p);
		else if (core_has_closed(core))
			close_observe(p);
		return;
	}
	if (run.has_absences && !core->view.synced && core->holds) {
		if (p->joined && EXCUSED("a replica keeps its side of a dispute"))
			group_leave(p);
		p->back_ns = NEVER;
		return;
	}
	/* Only a first start that was interrupted, or a restart, leaves another history. */
	trace(p, core->status.reason);
	CHECKED("a replica that stops has applied no command");
	if (core->status.cause == REPLICA_CAUSE_DIFFERS && p == run.flawed)
		run.flawed = nullptr;
	else if (core->status.cause == REPLICA_CAUSE_DIFFERS)
		run.failure = "one order: the digests differ";
	else if (p->object.place > 0 && !(run.restarted && EXCUSED("a restart displaces a state")))
		run.failure = "one order: another history has displaced applied commands";
	process_end(p);
}

/* The last release does not wait. */
static void
older_check(const struct process *p, const struct event *event)
{
	struct reader message = { event->data, event->len };
	struct wire_head head;
	struct wire_hello says;

	if (!wire_get(&message, &head, sizeof head) || !wire_get(&message, &says, sizeof says))
		return;
	if (head.type != WIRE_HELLO || (says.flags & HELLO_NODES) != 0)
		return;
	if (p->core.stopped || p->core.member_count == 0 || p->is_released)
		return;
	CHECKED("a replica waits beside one before 0.5.0, and says why");
	if (p->core.view.active || strstr(p->core.why_waiting, "older than 0.5.0") == nullptr)
		run.failure = "older: a replica does not wait beside one before 0.5.0";
}

static void
message_deliver(struct process *p, const struct event *event)
{
	static uint8_t copy[WIRE_BYTES_MAX];

	memcpy(copy, event->data, event->len);
	if (p->is_older)
		message_make_older(copy, event->len);
	core_deliver(&p->core, processes[event->sender].node + 1, event->sender, copy, event->len,
	    clock_of(p));
	older_check(p, event);
}

static void
history_read(struct process *p)
{
	const uint32_t history = p->is_older ? 0 : run.node_history[p->node];

	if (!p->is_released)
		core_on_end(&p->core, run.node_ended[p->node]);
	core_on_mark(&p->core, run.node_is_marked[p->node] ? MARK_STORED : MARK_ABSENT, history,
	    false);
	core_node_history(&p->core, !p->is_older, history, ~p->core.run_id);
}

/* The daemons of a ring pass an end on after a while.  Each keeps the one that it needs itself. */
static void
end_follow(struct process *p)
{
	uint32_t *ended = &run.node_ended[p->node];

	if (run.now_ns / run.step_ns % 64 != 0)
		return;
	EACH(q)
		if (q->ring == p->ring && run.node_ended[q->node] != 0
		    && (*ended == 0 || *ended != run.node_history[p->node]))
			*ended = run.node_ended[q->node];
	if (*ended != 0 && p->joined && !p->is_released && core_awaits_end(&p->core)) {
		core_on_end(&p->core, *ended);
		p->wake_ns = 0;
	}
}

/* The daemon takes a few steps for its disk.  A replica that stops has sent its request before.
 * The last release asks before its first state is stored, and a power failure just then makes the
 * next start wait.  The parentheses choose the present rule for it too. */
static void
history_record(struct process *p)
{
	const bool is_due = p->joined && (core_mark_is_due)(&p->core);

	if (!is_due || (run.now_ns / run.step_ns % 4 != 0 && !p->core.stopped))
		return;
	run.node_is_marked[p->node] = true;
	if (p->core.node_history != 0)
		run.node_history[p->node] = p->core.node_history;
	core_marked(&p->core);
	p->wake_ns = 0;
}

/* The protocol runs only when something has happened or when it has asked for that. */
static void
process_step(struct process *p)
{
	bool busy = run.now_ns >= p->wake_ns;
	size_t len;

	if (!p->joined && run.now_ns >= p->back_ns && !(p->alive && p->core.stopped)) {
		if (!p->alive)
			process_start(p);
		p->joined = true;
		p->taken = run.number;
		history_read(p);
		/* Older libraries lack TRAIT_BY_NODES.  message_make_older() adds their flag. */
		core_connected(&p->core, p->node + 1, p->alone ? 1 : run.count,
		    run.each_node && !p->is_older);
		ring_change(p->ring, run.now_ns);
	}
	end_follow(p);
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
	history_record(p);
	if ((!program_step(p) && !busy) || !p->alive)
		return;
	p->wake_ns = real_time(p, core_tick(&p->core, clock_of(p)));
	while ((len = core_output(&p->core, arena + run.arena_used, clock_of(p))) > 0) {
		if (p->is_older)
			message_make_older(arena + run.arena_used, len);
		queue_add(&p->out, (struct event) { .sender = (uint32_t) (p - processes),
		    .len = (uint32_t) len, .data = arena_take(len) });
	}
	process_observe(p);
}

void
step(void)
{
	const uint32_t first = (uint32_t) below(run.process_count);

	run.now_ns += run.step_ns;
	for (uint32_t i = 0; i < run.process_count; i++) {
		struct process *p = &processes[(first + i) % run.process_count];

		process_step(p);
		disk_step(p);
		daemon_send(p);
	}
}

/* Each replica gets new requests through, and one of them leads. */
bool
replicas_recover(int step_count)
{
	uint64_t wanted[PROCESSES_MAX] = {};

	EACH(p)
		wanted[p - processes] = p->alive ? p->acknowledged + 10 : 10;
	for (int i = 0; i < step_count && run.failure == nullptr; i++) {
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

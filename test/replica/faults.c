/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The faults that the replicas must bear without an operator.
 */
#include "test/replica/sim.h"

bool
voters_survive(struct voters *voters, const struct process *victim)
{
	uint32_t weight = 0;

	EACH(p)
		if (p != victim && p->alive && !closes(p))
			weight += voters_weight_of(voters, p->core.settings.id);
	return voters->count == 0 || voters_are_majority(voters, weight);
}

/* A replacement counts as lost until it has voted. */
static uint32_t
lost_count(const struct process *victim)
{
	uint32_t lost = 0;

	EACH(p)
		lost += p == victim || !p->alive || !p->has_voted || closes(p);
	return lost;
}

static bool
majority_survives(const struct process *victim)
{
	bool survive = true;

	EACH(p)
		if (p->alive && p->core.origin != 0)
			survive &= voters_survive(&p->core.electorate.set[NEW], victim)
			    && voters_survive(&p->core.electorate.set[OLD], victim);
	return survive && 2 * lost_count(victim) < run.count;
}

bool
process_may_end(const struct process *victim)
{
	return run.loses_majority ? lost_count(victim) < run.count : majority_survives(victim);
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

void
network_split(uint64_t side_count)
{
	uint32_t sides[PROCESSES_MAX] = {};

	for (uint32_t i = 0; i < most(run.process_count, PROCESSES_FEW); i++)
		sides[i] = (uint32_t) below(side_count);
	network_set(sides);
}

void
node_isolate(const struct process *p)
{
	uint32_t sides[PROCESSES_MAX] = {};

	sides[p->node] = 1;
	network_set(sides);
}

/* True at the moment when the first replica begins a view with other voters. */
bool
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
program_fault_make(struct process *p)
{
	const uint64_t kind = below(4);

	if (kind == 0) {
		p->core.check.next_ns = 0;
	} else if (kind == 1) {
		core_resign(&p->core);
		lead_give_up(p, true);
	} else if (run.closes && process_may_close(p)) {
		trace(p, "The program closes.");
		core_close(&p->core, NEVER, clock_of(p));
		/* After replica_finalize(), a leader goes on until its lease ends. */
		if (run.number % 3 == 0 && !p->is_released && p->lead != LEAD_NONE)
			core_notice_cancel(&p->core);
		else
			lead_give_up(p, run.number % 2 == 0);
		p->wake_ns = 0;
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

void
fault_make(void)
{
	struct process *p = &processes[below(run.process_count)];
	const uint64_t kind = below(run.kind >= TO_DISK ? 28 : 20);
	const bool spares = run.process_count > run.count;

	if (lost_count(nullptr) == 0)
		run.has_lost_majority = false;
	if (kind < 7) {
		network_split(1 + below(3));
	} else if (kind < 11 && p->alive && process_may_end(p)) {
		trace(p, "The process ends.");
		run.has_lost_majority |= !majority_survives(p);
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
	} else if (kind >= 16 && p->alive) {
		program_fault_make(p);
	}
}

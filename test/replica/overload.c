/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A flood of commands, while apply() is slow in a minority or in a majority of the programs.  One
 * or two replicas send the flood, and the others read.
 */
#include "test/replica/sim.h"

#define FLOOD_STEPS	7000
#define GAP_STEPS	2		/* between two commands of the flood */
#define READ_STEPS	200
#define PAUSE_STEPS	3000
#define TIMEOUT_NS	(1500 * MS_NS)
#define LATE_NS		(50 * MS_NS)

static uint64_t apply_ns;
static struct process *flooders[2];
static bool is_minority;

static void
require(bool holds, const char *failure)
{
	if (!holds && run.failure == nullptr)
		run.failure = failure;
}

static bool
floods(const struct process *p)
{
	return p == flooders[0] || p == flooders[1];
}

/* The leader is often the first slow one. */
static void
roles_draw(void)
{
	const uint32_t count = run.process_count;
	uint64_t first = below(count), slow_count;

	is_minority = count > 2 && below(2) == 0;
	slow_count = is_minority ? (count - 1) / 2 : count - below(count - count / 2);
	apply_ns = (5 + below(4)) * MS_NS;
	EACH(p) {
		if (p->led_ns != 0 && below(4) != 0)
			first = (uint64_t) (p - processes);
		p->core.settings.keep_bytes = p->store.compact_bytes = 8u << 20;
	}
	for (uint64_t i = 0; i < slow_count; i++)
		processes[(first + i) % count].apply_ns = apply_ns;
	flooders[0] = &processes[below(count)];
	flooders[1] = below(2) == 0 ? flooders[0] : &processes[below(count)];
}

static void
flood_step(int number)
{
	if (number % GAP_STEPS == 0)
		request_submit(flooders[below(2)], false, TIMEOUT_NS);
	EACH(p)
		if (number % READ_STEPS == 0 && !floods(p))
			request_submit(p, true, TIMEOUT_NS);
	step();
}

static bool
lags_behind(const struct process *p)
{
	return is_minority && p->apply_ns != 0;
}

static void
flood_run(void)
{
	uint64_t led_ns[PROCESSES_MAX] = {};

	for (int i = 0; i < FLOOD_STEPS && run.failure == nullptr; i++) {
		flood_step(i);
		EACH(p) {
			require(p->alive && p->core.status.state == REPLICA_READY,
			    "harm: a replica is not READY beside a flood");
			require(lags_behind(p) || !p->core.backlog.behind.lasts,
			    "harm: a replica of the majority fails the health check");
			require(p->led_ns != 0 || led_ns[p - processes] <= clock_of(p),
			    "harm: a slow leader loses the rest of its lease");
			require(lags_behind(p)
			    || (p->core.commit - p->core.applied) * p->apply_ns <= TIMEOUT_NS,
			    "backlog: a majority needs too long for the committed commands");
			led_ns[p - processes] = p->led_ns;
		}
	}
}

/* Only a committed command may wait beyond its timeout. */
static void
outcomes_check(const struct fact *first)
{
	for (const struct fact *fact = first; fact < facts + run.fact_count; fact++) {
		const bool has_timed_out = fact->kind == FACT_UNKNOWN
		    || fact->kind == FACT_NOT_APPLIED;

		if (has_timed_out || fact->kind == FACT_READ)
			require(fact->end_ns <= fact->command.begin_ns + TIMEOUT_NS + LATE_NS,
			    "timeout: a barrier or an unsent command ends late");
		EACH(p)
			if (has_timed_out && p->id >> 32 == fact->command.id >> 32)
				require(floods(p) ? fact->kind == FACT_NOT_APPLIED && !is_minority
				    : lags_behind(p), "service: a request fails beside a flood");
	}
}

static void
ends_check(uint64_t start, uint64_t place)
{
	const uint64_t count = FLOOD_STEPS / (is_minority ? GAP_STEPS : apply_ns / STEP_NS);
	bool is_led = false;

	EACH(p) {
		is_led |= p->led_ns != 0;
		require(lags_behind(p) || p->object.place - place >= count * 3 / 4,
		    "service: the majority does not work at its own pace");
		require(!lags_behind(p) || (p->core.backlog.behind.lasts && p->led_ns == 0),
		    "report: a replica behind the majority passes the health check, or leads");
		require(status_warns(&p->core) == (p->apply_ns != 0 || (floods(p) && !is_minority)),
		    "report: a warning of overload is missing or wrong");
		require(p->apply_ns == 0 || !p->on_disk || p->store.snapshot_index > start,
		    "replay: a start would apply all slow commands again");
		require(p->apply_ns == 0 || p->core.log.base > start,
		    "replay: a replica that returns would get all slow commands");
	}
	require(is_led, "service: no replica leads beside a flood");
}

/* A quick replica stands still, so the majority needs one that is far behind. */
static void
pause_run(void)
{
	struct process *victim = nullptr, *witness = nullptr;
	uint64_t place = 0;

	EACH(p) {
		if (p->apply_ns == 0 && floods(p))
			witness = p;
		else if (p->apply_ns == 0)
			victim = p;
	}
	if (!is_minority || run.process_count % 2 == 0 || victim == nullptr || witness == nullptr)
		return;
	CHECKED("commands go on while the majority works off an old backlog");
	victim->paused_ns = run.now_ns + PAUSE_STEPS * STEP_NS;
	for (int i = 0; i < PAUSE_STEPS; i++) {
		place = i < PAUSE_STEPS / 2 ? witness->object.place : place;
		flood_step(i);
	}
	require(witness->object.place > place, "service: an old backlog stops all commands");
}

void
overload_run(void)
{
	const struct fact *first = facts + run.fact_count;
	const uint64_t start = processes->core.commit, place = processes->object.place;

	run.bad_places[0] = run.bad_places[1] = 0;
	roles_draw();
	trace(flooders[0], "The flood begins.");
	if (is_minority)
		CHECKED("a slow minority holds nobody up, is reported, and is not harmed");
	else
		CHECKED("a slow majority slows the senders, is reported, and is not harmed");
	flood_run();
	outcomes_check(first);
	ends_check(start, place);
	pause_run();
	EACH(p)
		p->apply_ns = 0;
}

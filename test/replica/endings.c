/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A group in memory ends in several ways, and starts again each time.  It may begin empty by itself
 * only after a clean close.  The states are lost, so this follows the last check of the history.
 */
#include "test/replica/sim.h"

#define LIVES		5
#define CLOSE_NS	(6 * SEC_NS)
#define START_STEPS	1500

static bool has_release;		/* a replica of this life has run the last release */

static void
expect(bool holds, const char *failure)
{
	if (!holds && run.failure == nullptr)
		run.failure = failure;
}

static void
steps_pass(uint64_t count)
{
	for (; count > 0 && run.failure == nullptr; count--) {
		step();
		run.fact_count = 0;
		EACH(p)
			has_release |= p->alive && p->is_released;
	}
}

static void
program_kill(struct process *p)
{
	trace(p, "The program is killed.");
	if (p->alive)
		process_end(p);
	p->back_ns = NEVER;
}

static void
program_close(struct process *p)
{
	if (!p->alive)
		return;
	trace(p, "The program closes.");
	core_close(&p->core, clock_of(p) + CLOSE_NS, clock_of(p));
	lead_give_up(p, true);
}

static void
close_await(const struct process *p)
{
	for (uint64_t i = 0; i < 2 * CLOSE_NS / STEP_NS && p->alive; i++)
		steps_pass(1);
	expect(!p->alive, "ending: a replica does not close");
}

/* The programs close at once, or one after the other.  `last` may stay. */
static void
others_close(const struct process *last)
{
	const uint64_t pause_steps = below(2) * (UINT64_C(2) << below(8));

	EACH(p)
		if (p != last) {
			program_close(p);
			steps_pass(below(pause_steps + 1));
		}
	EACH(p)
		if (p != last)
			close_await(p);
}

/* Each of these returns whether the history was closed cleanly. */
static bool
all_close(struct process *)
{
	others_close(nullptr);
	return true;
}

static bool
absent_node_misses_end(struct process *absent)
{
	node_isolate(absent);
	program_kill(absent);
	steps_pass(START_STEPS);
	others_close(nullptr);
	return true;
}

static bool
all_crash(struct process *)
{
	EACH(p)
		program_kill(p);
	return false;
}

static bool
minority_closes(struct process *closer)
{
	node_isolate(closer);
	program_close(closer);
	close_await(closer);
	return all_crash(closer);
}

static bool
survivor_closes(struct process *survivor)
{
	EACH(p)
		if (p != survivor)
			program_kill(p);
	steps_pass(below(START_STEPS));
	others_close(nullptr);
	return false;
}

/* The last replica gives up while a new one waits for its snapshot. */
static bool
handover_fails(struct process *last)
{
	struct process *next = &processes[(last->node + 1) % run.count];

	others_close(last);
	/* By then it has dropped its last snapshot. */
	steps_pass(2 * START_STEPS);
	last->slow_ns = NEVER;
	next->back_ns = 0;
	steps_pass(START_STEPS / 4);
	program_close(last);
	for (uint64_t i = 0; i < 2 * CLOSE_NS / STEP_NS && last->alive; i++) {
		steps_pass(1);
		/* The program does not dispatch, so it gets no notice. */
		if (last->alive)
			core_notice_waive(&last->core);
	}
	return false;
}

static void
loss_expect(void)
{
	CHECKED("replicas wait after a loss, and name the command that begins empty");
	EACH(p)
		expect(p->core.origin == 0 && p->core.awaits_lost
		    && strstr(p->core.status.reason, "restart") != nullptr
		    && strstr(p->core.status.reason, "--force") != nullptr,
		    "ending: the replicas do not wait for a lost state");
}

/* The last release neither records an end nor reads one. */
static void
group_start(bool is_clean)
{
	EACH(p)
		p->back_ns = p->alive ? p->back_ns : some_time_ns();
	steps_pass(below(START_STEPS));
	network_split(1);
	steps_pass(START_STEPS);
	if (is_clean && !has_release) {
		CHECKED("a history that was closed cleanly is not lost");
		EACH(p)
			expect(p->core.origin != 0 && p->core.start == REPLICA_START_FIRST,
			    "ending: a history that was closed cleanly counts as lost");
	}
	if (!is_clean)
		loss_expect();
	if (processes->core.origin == 0) {
		core_restart(&processes->core);
		processes->wake_ns = 0;
	}
}

void
ending_trial(void)
{
	static bool (*const endings[])(struct process *) = { all_close, absent_node_misses_end,
	    all_crash, minority_closes, survivor_closes, handover_fails };

	run.checks_nodes = false;
	run.bad_places[0] = run.bad_places[1] = 0;
	for (int i = 0; i < LIVES && run.failure == nullptr; i++) {
		bool is_clean;

		has_release = false;
		run.load = below(2) == 0 ? 0 : 64;
		steps_pass(START_STEPS);
		run.obeys_close = true;
		is_clean = endings[below(sizeof endings / sizeof *endings)](
		    &processes[below(run.count)]);
		run.obeys_close = false;
		group_start(is_clean);
		run.load = 16;
		expect(replicas_recover(REPAIR_STEPS), "ending: the next history does not work");
	}
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Reduces a plan as long as it still fails in the same way: fewer nodes, acts and messages, less
 * time, simpler values.  Each omission changes the random numbers that the network uses afterwards.
 * So each candidate is tried with several seeds, and keeps the one with which it fails.  The seed
 * of a run about quorum also chooses settings, so only its draw changes.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "exec/base/assert.h"
#include "test/sim/checks/lie.h"
#include "test/sim/ring/sim.h"

#define RUN_SECONDS_MAX		60u
#define DICE_TRIES		4u
#define DRAW_TRIES		2u
#define GAP_NS			(300 * MS_NS)	/* gaps between acts are shortened to this */

struct verdict {
	uint32_t failed;	/* the violated property; PROPERTY_END: an assertion or a signal */
	uint64_t failed_at_ns;
	char what[512];
};

static struct verdict *told;		/* shared with the child process */
static struct sim *child_sim;
static FILE *child_record;
static const struct shrink *shrinking;
static uint64_t runs, end_s;

static uint64_t
clock_s(void)
{
	struct timespec now;

	(void) clock_gettime(CLOCK_MONOTONIC, &now);
	return (uint64_t) now.tv_sec;
}

static void
child_end(void)
{
	if (child_record != nullptr) {
		plan_write(child_sim->options.record, child_record);
		(void) fflush(child_record);
	}
	_exit(0);
}

static void
child_assert_failed(const char *expression, const char *file, int line)
{
	told->failed = PROPERTY_END;
	told->failed_at_ns = child_sim->now_ns;
	(void) snprintf(told->what, sizeof told->what, "assertion %s, %s:%d", expression, file,
	    line);
	child_end();
}

[[noreturn]] static void
child_run(const struct sim_options *options, FILE *record)
{
	(void) alarm(RUN_SECONDS_MAX);
	child_sim = sim_new(options);
	child_record = record;
	cs_assert_handler_set(child_assert_failed);
	(void) sim_run(child_sim);
	told->failed = child_sim->result.failed;
	told->failed_at_ns = child_sim->check.failed_at_ns;
	(void) snprintf(told->what, sizeof told->what, "%s", child_sim->result.what);
	child_end();
	abort();
}

/* Plays a run in a process of its own. */
static struct verdict
verdict_of(const struct sim_options *options, FILE *record)
{
	pid_t pid;
	int status = 0;

	if (told == nullptr)
		told = mmap(nullptr, sizeof *told, PROT_READ | PROT_WRITE,
		    MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (told == MAP_FAILED)
		abort();
	memset(told, 0, sizeof *told);
	(void) fflush(stdout);
	pid = fork();
	if (pid < 0)
		abort();
	if (pid == 0)
		child_run(options, record);
	while (waitpid(pid, &status, 0) < 0 && errno == EINTR)
		;
	if (!WIFEXITED(status)) {
		told->failed = PROPERTY_END;
		(void) snprintf(told->what, sizeof told->what, "signal %d", WTERMSIG(status));
	}
	runs++;
	return *told;
}

static struct verdict
verdict_of_plan(const struct plan *plan)
{
	return verdict_of(&(struct sim_options) {
		.plan = plan, .app = shrinking->app, .lie = shrinking->lie,
		.only = shrinking->lie != nullptr ? shrinking->lie->property : 0,
	}, nullptr);
}

/* Skips numbers and masks of hosts. */
static const char *
next_letter(const char *text)
{
	return text + strspn(text, "0123456789abcdef");
}

static bool
same_words(const char *a, const char *b)
{
	for (a = next_letter(a), b = next_letter(b); *a == *b && *a != '\0';) {
		a = next_letter(a + 1);
		b = next_letter(b + 1);
	}
	return *a == *b;
}

/* The properties of quorum have many checks, so the words of the report must be the same, too. */
static bool
same(const struct plan *plan, const struct verdict *a, const struct verdict *b)
{
	if (plan_is_of_quorum(plan) && !same_words(a->what, b->what))
		return false;
	return a->failed == b->failed
	    && (a->failed != PROPERTY_END || strcmp(a->what, b->what) == 0);
}

static bool
time_left(void)
{
	return clock_s() < end_s;
}

/* Replaces the plan with the candidate if the candidate fails in the same way.  Frees the plan that
 * is not needed any more. */
static bool
take(struct plan *plan, struct plan *candidate, const struct verdict *want)
{
	const bool is_of_quorum = plan_is_of_quorum(plan);
	const uint32_t tries = plan_problem(candidate) != nullptr ? 0
	    : is_of_quorum ? DRAW_TRIES : DICE_TRIES;

	for (uint32_t i = 0; i < tries && time_left(); i++) {
		struct verdict verdict;

		if (i > 0 && is_of_quorum)
			candidate->world.draw++;
		else if (i > 0)
			candidate->world.seed = i;
		verdict = verdict_of_plan(candidate);
		if (!same(plan, &verdict, want))
			continue;
		plan_done(plan);
		*plan = *candidate;
		return true;
	}
	plan_done(candidate);
	return false;
}

static bool
sort_of(const struct act *act, bool sends)
{
	return act->kind != ACT_HEAL && act_sends(act) == sends;
}

/* Leaves out `count` acts, beginning with number `at`.  Only acts that send messages count, or only
 * the others (`sends`). */
static bool
without(struct plan *plan, bool sends, size_t at, size_t count, const struct verdict *want)
{
	struct plan candidate;
	size_t nth = 0, left = 0;

	plan_copy(&candidate, plan);
	candidate.count = 0;
	for (size_t i = 0; i < plan->count; i++) {
		bool sort = sort_of(&plan->act[i], sends);

		if (sort && nth >= at && nth < at + count)
			left++;
		else
			plan_add(&candidate, &plan->act[i]);
		nth += sort;
	}
	if (left == 0) {
		plan_done(&candidate);
		return false;
	}
	return take(plan, &candidate, want);
}

static size_t
count_of(const struct plan *plan, bool sends)
{
	size_t count = 0;

	for (size_t i = 0; i < plan->count; i++)
		count += sort_of(&plan->act[i], sends);
	return count;
}

/* Leaves out half of the acts, then quarters, and so on down to single ones. */
static bool
fewer(struct plan *plan, bool sends, const struct verdict *want)
{
	bool any = false;

	for (size_t size = count_of(plan, sends); size > 0 && time_left(); size /= 2)
		for (size_t at = 0; at < count_of(plan, sends) && time_left();) {
			if (without(plan, sends, at, size, want))
				any = true;
			else
				at += size;
		}
	return any;
}

static bool
fewer_nodes(struct plan *plan, const struct verdict *want)
{
	bool any = false;

	for (uint32_t gone = 0; gone < plan->world.nodes && plan->world.nodes > 2;) {
		uint32_t nodes = (uint32_t) plan->world.nodes - 1;
		struct plan candidate;

		plan_copy(&candidate, plan);
		candidate.count = 0;
		candidate.world.nodes = nodes;
		for (uint32_t i = 0; i < nodes + 2; i++)
			candidate.host[i] = plan->host[i < gone ? i : i + 1];
		for (size_t i = 0; i < plan->count; i++) {
			struct act act = plan->act[i];

			if (act_names(&act, gone))
				continue;
			act_renumber(&act, gone);
			plan_add(&candidate, &act);
		}
		if (take(plan, &candidate, want))
			any = true;
		else
			gone++;
	}
	return any;
}

static bool
fewer_modes(struct plan *plan, const struct verdict *want)
{
	bool any = false;

	for (uint64_t mode = 1; mode <= plan->world.modes && time_left(); mode *= 2) {
		struct plan candidate;

		if ((plan->world.modes & mode) == 0)
			continue;
		plan_copy(&candidate, plan);
		candidate.world.modes &= ~mode;
		any |= take(plan, &candidate, want);
	}
	return any;
}

/* Sets one value after the other to that of a calm cluster. */
static bool
simpler_world(struct plan *plan, const struct verdict *want)
{
	struct plan usual;
	uint64_t *mine = (uint64_t *) (void *) &plan->world;
	const uint64_t *calm;
	bool any = false;

	plan_init(&usual, (uint32_t) plan->world.nodes);
	calm = (const uint64_t *) (const void *) &usual.world;
	for (size_t i = 0; i < sizeof usual.world / sizeof *calm && time_left(); i++) {
		struct plan candidate;

		if (mine[i] == calm[i] || i < offsetof(struct plan_world, loss) / sizeof *calm)
			continue;
		plan_copy(&candidate, plan);
		((uint64_t *) (void *) &candidate.world)[i] = calm[i];
		any |= take(plan, &candidate, want);
	}
	for (uint32_t i = 0; i < plan->world.nodes + 2 && time_left(); i++) {
		struct plan candidate;

		if (memcmp(&plan->host[i], &usual.host[i], sizeof *usual.host) == 0)
			continue;
		plan_copy(&candidate, plan);
		candidate.host[i] = usual.host[i];
		any |= take(plan, &candidate, want);
	}
	plan_done(&usual);
	return any;
}

/* Shortens the time between two acts. */
static bool
shorter(struct plan *plan, const struct verdict *want)
{
	bool any = false;

	for (size_t i = 0; i < plan->count && time_left(); i++) {
		uint64_t before = i == 0 ? 0 : plan->act[i - 1].at_ns;
		uint64_t gap = plan->act[i].at_ns - before;
		struct plan candidate;

		if (gap <= GAP_NS)
			continue;
		plan_copy(&candidate, plan);
		for (size_t k = i; k < plan->count; k++)
			candidate.act[k].at_ns -= gap > 2 * GAP_NS ? gap / 2 : gap - GAP_NS;
		any |= take(plan, &candidate, want);
	}
	return any;
}

static bool
smaller_messages(struct plan *plan, const struct verdict *want)
{
	static const uint64_t sizes[] = { 100, 1000, 3000, 20000 };
	bool any = false;

	for (size_t i = 0; i < plan->count; i++)
		for (size_t k = 0; k < 4 && act_sends(&plan->act[i])
		    && sizes[k] < plan->act[i].value && time_left(); k++) {
			struct plan candidate;

			plan_copy(&candidate, plan);
			candidate.act[i].value = sizes[k];
			any |= take(plan, &candidate, want);
		}
	return any;
}

static void
shrink_say(const struct shrink *shrink, const struct plan *plan, const char *what)
{
	if (!shrink->quiet)
		(void) fprintf(stderr, "%6" PRIu64 " runs: %" PRIu64 " nodes, %zu acts, %zu"
		    " messages, %" PRIu64 " ms (%s)\n", runs, plan->world.nodes,
		    count_of(plan, false), count_of(plan, true), plan_end_ns(plan) / MS_NS, what);
}

/* Leaves out the acts after the violation, because they cannot have caused it. */
static void
cut_end(struct plan *plan, const struct verdict *want)
{
	struct plan candidate;

	if (want->failed_at_ns == 0 || want->failed == V14_LIVENESS)
		return;
	plan_copy(&candidate, plan);
	candidate.count = 0;
	for (size_t i = 0; i < plan->count; i++)
		if (plan->act[i].at_ns <= want->failed_at_ns)
			plan_add(&candidate, &plan->act[i]);
	(void) take(plan, &candidate, want);
}

/* Leaves out the messages that are drawn anew after the faults.  This is tried first, because acts
 * in the plan show more. */
static void
less_afterwards(struct plan *plan, const struct verdict *want)
{
	struct plan candidate;

	plan_copy(&candidate, plan);
	candidate.world.after_each = candidate.world.after_extra = 0;
	(void) take(plan, &candidate, want);
}

static void
without_kind(struct plan *plan, enum act_kind kind, const struct verdict *want)
{
	struct plan candidate;

	plan_copy(&candidate, plan);
	candidate.count = 0;
	for (size_t i = 0; i < plan->count; i++)
		if (plan->act[i].kind != kind)
			plan_add(&candidate, &plan->act[i]);
	if (candidate.count < plan->count)
		(void) take(plan, &candidate, want);
	else
		plan_done(&candidate);
}

/* Few failures of quorum need the details of hosts, network and clocks, so all go at once. */
static void
less_detail(struct plan *plan, const struct verdict *want)
{
	const size_t first = offsetof(struct plan_world, loss);
	struct plan usual, candidate;

	without_kind(plan, ACT_DAY_SLEW, want);
	without_kind(plan, ACT_DAY_TURN, want);
	without_kind(plan, ACT_DAY_LOOK, want);
	plan_init(&usual, (uint32_t) plan->world.nodes);
	plan_copy(&candidate, plan);
	for (uint32_t i = 0; i < plan->world.nodes + 2; i++)
		memcpy(&candidate.host[i], &usual.host[i], offsetof(struct plan_host, votes));
	(void) take(plan, &candidate, want);
	plan_copy(&candidate, plan);
	memcpy((char *) &candidate.world + first, (char *) &usual.world + first,
	    offsetof(struct plan_world, files) - first);
	(void) take(plan, &candidate, want);
	plan_done(&usual);
}

bool
shrink_plan(struct plan *plan, const struct shrink *shrink)
{
	struct verdict want;
	bool again = true;

	shrinking = shrink;
	end_s = clock_s() + shrink->limit_seconds;
	want = verdict_of_plan(plan);
	if (want.failed == 0)
		return false;
	shrink_say(shrink, plan, want.what);
	cut_end(plan, &want);
	if (plan_is_of_quorum(plan))
		less_detail(plan, &want);
	else
		less_afterwards(plan, &want);
	while (again && time_left()) {
		again = fewer(plan, false, &want);
		shrink_say(shrink, plan, "fewer acts");
		again |= fewer(plan, true, &want);
		shrink_say(shrink, plan, "fewer messages");
		again |= fewer_nodes(plan, &want);
		again |= fewer_modes(plan, &want);
		again |= simpler_world(plan, &want);
		again |= shorter(plan, &want);
		again |= smaller_messages(plan, &want);
		shrink_say(shrink, plan, "fewer nodes, less time, smaller messages");
	}
	return true;
}

bool
shrink_record(struct plan *plan, const struct sim_options *options)
{
	struct plan empty = {};
	struct sim_options recorded = *options;
	FILE *file = tmpfile();
	bool done;

	if (file == nullptr)
		return false;
	recorded.record = &empty;
	recorded.story = nullptr;
	(void) verdict_of(&recorded, file);
	rewind(file);
	done = plan_read(plan, file, "the recorded run") == 0;
	(void) fclose(file);
	return done;
}

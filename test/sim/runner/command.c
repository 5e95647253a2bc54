/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The command line of vs and vc.  It runs seeds, checks them, and keeps runs as scenarios.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "test/sim/runner/campaign.h"

static const char usage[] =
    "usage: %s --seed N [--nodes K] [--seconds S] [--mutant NAME | --only PROPERTY]"
    " [--trace] [--tell] [--quiet]\n"
    "       %s --seeds FROM COUNT [--nodes-min A] [--nodes-max B] [--jobs J] [--seconds S]"
    " [--quiet]\n"
    "          [--only PROPERTY] [--until-failed]\n"
    "       %s --check-mutants [--seeds FROM COUNT]\n"
    "       %s --scenario FILE [--draw N] [--trace] [--tell]\n"
    "       %s --shrink (--seed N [--nodes K] | --scenario FILE) [--limit SECONDS]"
    " [--write FILE] [--trace]\n"
    "A seed stands for one run, which is the same every time.  --trace prints each event, and\n"
    "--tell prints a summary.  --shrink removes what a failure does not need.  --write FILE\n"
    "stores the run as a scenario, with all its acts.  --only PROPERTY (V9, C3, ...) checks no\n"
    "other property.  --draw N gives the network of a scenario other random numbers, and the\n"
    "run then need not reach what the scenario names.\n"
    "The exit status is 0 if no property was violated, 1 if one was, and 2 if the command line\n"
    "is wrong.\n";

struct arguments {
	const struct subject *subject;
	struct sim_options options;
	struct campaign campaign;
	bool many, mutants;
	bool trace, quiet, tell, shrink;
	const char *scenario, *write;
	struct plan plan;
	uint64_t limit_seconds, draw;
};

static int
argument_number(const char *text, uint64_t *ret_value)
{
	char *end;

	if (text == nullptr || *text < '0' || *text > '9')
		return -EINVAL;
	errno = 0;
	*ret_value = strtoull(text, &end, 0);
	return errno != 0 || *end != '\0' ? -EINVAL : 0;
}

static int
argument_u32(const char *text, uint64_t low, uint64_t high, uint32_t *ret_value)
{
	uint64_t value;

	if (argument_number(text, &value) < 0 || value < low || value > high)
		return -EINVAL;
	*ret_value = (uint32_t) value;
	return 0;
}

static int
argument_lie(struct arguments *a, const char *name)
{
	const struct subject *subject = a->subject;

	for (size_t i = 0; i < subject->lie_count; i++) {
		const struct lie *lie = subject->lie(i);

		if (strcmp(lie->name, name) != 0)
			continue;
		a->options.lie = lie;
		a->options.only = lie->property;
		return 0;
	}
	return -EINVAL;
}

/* Whether `name` is the full name of the property, or its number, which is the first word of
 * that. */
static bool
argument_names(const struct arguments *a, const char *name, uint32_t property)
{
	const char *full = campaign_property_name(a->subject, property);
	size_t len = strlen(name);

	return len > 0 && strncmp(full, name, len) == 0
	    && (full[len] == ' ' || full[len] == '\0');
}

/* Returns the property with that name, or 0. */
static uint32_t
property_named(const struct arguments *a, const char *name, uint32_t first, uint32_t end)
{
	for (uint32_t property = first; property < end; property++)
		if (argument_names(a, name, property))
			return property;
	return 0;
}

static int
argument_property(struct arguments *a, const char *name)
{
	const struct sim_app *app = a->subject->app;
	uint32_t property = property_named(a, name, 1, PROPERTY_END);

	if (property == 0 && app != nullptr)
		property = property_named(a, name, app->property_first, app->property_end);
	a->options.only = property;
	a->campaign.only = property;
	return property != 0 ? 0 : -EINVAL;
}

/* Reads an option that has no value. */
static int
argument_flag(struct arguments *a, const char *name)
{
	const struct {
		const char *name;
		bool *flag;
	} flags[] = {
		{ "--trace", &a->trace }, { "--quiet", &a->quiet }, { "--tell", &a->tell },
		{ "--shrink", &a->shrink }, { "--until-failed", &a->campaign.until_failed },
		{ "--check-mutants", &a->mutants },
	};

	for (size_t i = 0; i < sizeof flags / sizeof *flags; i++) {
		if (strcmp(name, flags[i].name) == 0) {
			*flags[i].flag = true;
			return 0;
		}
	}
	return -EINVAL;
}

static int
argument_file(struct arguments *a, const char *name, const char *value)
{
	const struct {
		const char *name;
		const char **file;
	} files[] = {
		{ "--scenario", &a->scenario }, { "--write", &a->write },
	};

	for (size_t i = 0; value != nullptr && i < sizeof files / sizeof *files; i++) {
		if (strcmp(name, files[i].name) == 0) {
			*files[i].file = value;
			return 0;
		}
	}
	return -EINVAL;
}

static int
argument_value(struct arguments *a, const char *name, const char *value)
{
	if (strcmp(name, "--seed") == 0)
		return argument_number(value, &a->options.seed);
	if (strcmp(name, "--seconds") == 0)
		return argument_number(value, &a->options.seconds);
	if (strcmp(name, "--limit") == 0)
		return argument_number(value, &a->limit_seconds);
	if (strcmp(name, "--draw") == 0)
		return argument_number(value, &a->draw);
	if (strcmp(name, "--nodes") == 0)
		return argument_u32(value, 1, TOTEM_NODES_MAX, &a->options.nodes);
	if (strcmp(name, "--nodes-min") == 0)
		return argument_u32(value, 1, TOTEM_NODES_MAX, &a->campaign.nodes_min);
	if (strcmp(name, "--nodes-max") == 0)
		return argument_u32(value, 1, TOTEM_NODES_MAX, &a->campaign.nodes_max);
	if (strcmp(name, "--jobs") == 0)
		return argument_u32(value, 1, 64, &a->campaign.jobs);
	if (strcmp(name, "--mutant") == 0 && value != nullptr)
		return argument_lie(a, value);
	if (strcmp(name, "--only") == 0 && value != nullptr)
		return argument_property(a, value);
	return argument_file(a, name, value);
}

/* Reads one option and its values.  Returns the number of words that it has, or -EINVAL. */
static int
argument_take(struct arguments *a, char **words)
{
	if (argument_flag(a, words[0]) == 0)
		return 1;
	if (strcmp(words[0], "--seeds") == 0) {
		a->many = true;
		return argument_number(words[1], &a->campaign.first) < 0
		    || argument_number(words[2], &a->campaign.count) < 0 ? -EINVAL : 3;
	}
	return argument_value(a, words[0], words[1]) < 0 ? -EINVAL : 2;
}

static int
arguments_read(struct arguments *a, int argc, char **argv)
{
	int taken;

	for (int i = 1; i < argc; i += taken) {
		taken = argument_take(a, &argv[i]);
		if (taken < 0)
			return taken;
	}
	if (a->draw != 0 && a->scenario == nullptr)
		return -EINVAL;
	if (a->trace)
		a->options.story = stdout;
	a->campaign.seconds = a->options.seconds == 0 ? 30 : a->options.seconds;
	a->campaign.quiet = a->quiet;
	if (a->campaign.nodes_max < a->campaign.nodes_min)
		a->campaign.nodes_max = a->campaign.nodes_min;
	return 0;
}

static void
usage_print(const struct subject *subject)
{
	const char *name = subject->program;

	(void) fprintf(stderr, usage, name, name, name, name, name);
}

/* Only the scenario's own random numbers must lead to the situations that it names. */
static bool
must_reach(const struct arguments *a)
{
	return a->plan.reaches_count > 0 && a->draw == 0 && a->options.seed == 0;
}

static int
run_one(const struct arguments *a)
{
	struct sim_options options = a->options;
	const struct sim_result *result;
	const char *missed = nullptr;
	struct sim *sim;
	uint32_t failed;

	if (must_reach(a))
		options.story = reach_begin(&a->plan, options.story);
	sim = sim_new(&options);
	result = &sim->result;
	if (a->tell)
		tale_begin(sim);
	failed = sim_run(sim);
	tale_end(sim);
	if (must_reach(a)) {
		missed = reach_end(options.story);
		sim->options.story = a->options.story;
	}
	if (failed == 0 && missed != nullptr)
		(void) printf("%s: the run does not reach: %s\n", a->scenario, missed);
	if (failed != 0)
		(void) printf("[%9" PRIu64 ".%03" PRIu64 " ms] VIOLATED %s: %s\n",
		    sim->check.failed_at_ns / MS_NS, sim->check.failed_at_ns % MS_NS / US_NS,
		    campaign_property_name(a->subject, failed), result->what);
	if (!a->quiet)
		(void) printf("seed %" PRIu64 ", %" PRIu32 " nodes, %" PRIu64 " ms, %" PRIu64
		    " messages, %" PRIu64 " configurations, settled after %" PRIu64 " ms: %s\n",
		    result->seed, result->nodes, result->simulated_ns / MS_NS,
		    result->count[COUNT_APP], result->count[COUNT_REGULAR],
		    result->converge_ns / MS_NS,
		    failed == 0 && missed == nullptr ? "passed" : "failed");
	sim = sim_free(sim);
	return failed == 0 && missed == nullptr ? 0 : 1;
}

/* Refuses acts that only the other program knows: client processes send the messages in vc, and
 * daemons do so in vs. */
static int
plan_fits(const struct arguments *a)
{
	if (a->subject->app == nullptr && plan_is_of_quorum(&a->plan)) {
		(void) fprintf(stderr, "%s: a run about quorum is not for vs but for vc\n",
		    a->scenario);
		return -EINVAL;
	}
	for (size_t i = 0; i < a->plan.count; i++) {
		const struct act *act = &a->plan.act[i];

		if (a->subject->app != nullptr ? act->kind != ACT_SEND : !act_is_of_process(act))
			continue;
		(void) fprintf(stderr, "%s: \"", a->scenario);
		act_write(act, stderr);
		(void) fprintf(stderr, "\" is not for %s but for %s\n", a->subject->program,
		    a->subject->app != nullptr ? "vs" : "vc");
		return -EINVAL;
	}
	return 0;
}

static int
plan_load(struct arguments *a)
{
	FILE *in = fopen(a->scenario, "re");
	int r;

	if (in == nullptr) {
		perror(a->scenario);
		return -EINVAL;
	}
	r = plan_read(&a->plan, in, a->scenario);
	(void) fclose(in);
	a->options.plan = &a->plan;
	a->plan.world.draw += a->draw;
	plan_to_environment(&a->plan);
	return r < 0 ? r : plan_fits(a);
}

static int
plan_keep(const struct arguments *a)
{
	FILE *out = strcmp(a->write, "-") == 0 ? stdout : fopen(a->write, "we");

	if (out == nullptr) {
		perror(a->write);
		return 2;
	}
	plan_write(&a->plan, out);
	if (out != stdout)
		(void) fclose(out);
	return 0;
}

/* Runs one seed or scenario.  The run can also be shrunk and written to a file. */
static int
run_single(struct arguments *a)
{
	struct shrink shrink = {
		.app = a->options.app, .lie = a->options.lie,
		.limit_seconds = a->limit_seconds, .quiet = a->quiet,
	};

	if (a->scenario != nullptr && plan_load(a) < 0)
		return 2;
	if (a->scenario != nullptr && a->options.seed != 0)
		/* the same acts with other random numbers */
		a->plan.world.seed = a->options.seed;
	if (a->scenario == nullptr && (a->shrink || a->write != nullptr)) {
		if ((modes_choose(&a->options) & MODES_OWN_RUN) != 0) {
			(void) fprintf(stderr, "%s: runs in the modes SIM_SICK and SIM_LINKS=only "
			    "cannot be recorded\n", a->subject->program);
			return 2;
		}
		if (!shrink_record(&a->plan, &a->options)) {
			(void) fprintf(stderr, "%s: the run could not be recorded\n",
			    a->subject->program);
			return 2;
		}
		a->options.plan = &a->plan;
	}
	if (a->shrink && !shrink_plan(&a->plan, &shrink)) {
		(void) fprintf(stderr, "%s: this run does not fail\n", a->subject->program);
		return 2;
	}
	if (a->write != nullptr && plan_keep(a) != 0)
		return 2;
	if (a->shrink && a->write == nullptr)
		plan_write(&a->plan, stdout);
	return run_one(a);
}

int
command_main(int argc, char **argv, const struct subject *subject)
{
	struct arguments a = {
		.subject = subject,
		.limit_seconds = 300,
		.campaign = { .first = 1, .count = 1, .nodes_min = 3, .nodes_max = 9, .jobs = 2,
		    .subject = subject },
		.options = { .app = subject->app, .modes = subject->modes },
	};
	int status;

	if (arguments_read(&a, argc, argv) < 0) {
		usage_print(subject);
		return 2;
	}
	if (a.mutants)
		return campaign_mutants(&a.campaign) == 0 ? 0 : 1;
	if (a.many)
		return campaign_run(&a.campaign) == 0 ? 0 : 1;
	status = run_single(&a);
	plan_done(&a.plan);
	return status;
}

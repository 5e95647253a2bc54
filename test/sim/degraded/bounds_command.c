/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Searches for bad days that break a bound, and plays those that are kept as scripts.
 *
 * `bounds 1 20000` runs that many seeds.
 */
#include <glob.h>
#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "test/sim/degraded/bounds.h"

#define SEEDS		200u
#define KNOWN_SEED	152u	/* a known failure, which test/known.sh plays */
#define FAMILY_SEEDS	30u
#define PARTIAL_SEEDS	200u
#define SCRIPTS		"test/sim/scenarios/bounds/*.day"
#define EXIT_USAGE	2

static const char usage[] =
    "bounds                         runs the first seeds, and plays all scripts\n"
    "bounds FIRST COUNT             runs these seeds, and prints all their violations\n"
    "bounds --flapping FIRST COUNT  does so with days on which a node flaps\n"
    "bounds --overlap FIRST COUNT   does so with a slow, a flapping and a restarting node\n"
    "bounds --return FIRST COUNT    does so with a node that returns during a slow change\n"
    "bounds --partial FIRST COUNT   does so with filters for some frames, and slow disks\n"
    "bounds [FAMILY] SEED           prints each event of one seed; FAMILY is one of those options\n"
    "bounds [FAMILY] --write SEED   prints the day of this seed as a script\n"
    "bounds [FAMILY] --shrink SEED  prints a small script with the worst violation of this seed\n"
    "bounds --shrink FILE           prints a smaller script with the same worst violation\n"
    "bounds --play FILE [--draw N]  plays a script, or does so with other draws of the network\n"
    "bounds --story FILE [--draw N] also prints each event\n"
    "bounds --draws COUNT           plays all scripts with the draws from 1 to COUNT\n";

static const struct family {
	const char *option;
	struct bad_day (*draw)(uint64_t seed);
	uint64_t seed_count;	/* in a run without arguments */
} families[] = {
	{ "--flapping", bad_day_draw_flapping, FAMILY_SEEDS },
	{ "--overlap", bad_day_draw_overlap, FAMILY_SEEDS },
	{ "--return", bad_day_draw_return, FAMILY_SEEDS },
	{ "--partial", bad_day_draw_partial, PARTIAL_SEEDS },
	{ nullptr, nullptr, 0 },
};

static uint64_t
number_of(const char *text)
{
	char *end;
	const uint64_t number = strtoull(text, &end, 10);

	if (*text < '0' || *text > '9' || *end != '\0') {
		(void) fputs(usage, stderr);
		exit(EXIT_USAGE);
	}
	return number;
}

static struct bad_day
script_of(const char *path)
{
	struct bad_day day;

	if (!bad_script_read(path, &day))
		exit(EXIT_USAGE);
	return day;
}

struct totals {
	uint64_t excluded_count, waited_ns, inquorate_ns;
	uint64_t forbidden_count, late_count, unusual_count;	/* of seeds */
};

static void
totals_add(struct totals *totals, const struct verdict *verdict)
{
	totals->excluded_count += (uint64_t) __builtin_popcount(verdict->figures.excluded);
	totals->waited_ns += verdict->figures.waited_ns;
	totals->inquorate_ns += verdict->figures.inquorate_ns;
	totals->forbidden_count += verdict_has_exclusion(verdict);
	totals->late_count += verdict_misses_limit(verdict);
	totals->unusual_count += verdict->is_unusual;
}

static void
totals_print(const struct totals *totals)
{
	printf("%" PRIu64 " seeds have a forbidden exclusion, %" PRIu64 " miss a time limit, %"
	    PRIu64 " exceed a usual time\n", totals->forbidden_count, totals->late_count,
	    totals->unusual_count);
	printf("%" PRIu64 " nodes excluded, %" PRIu64 " s of waiting, %" PRIu64
	    " s without quorum\n", totals->excluded_count, totals->waited_ns / SEC_NS,
	    totals->inquorate_ns / SEC_NS);
}

static struct bad_day
day_of(struct bad_day (*draw)(uint64_t), uint64_t seed)
{
	struct bad_day day = draw(seed);

	day.demands_usual = draw == bad_day_draw && seed <= SEEDS;
	return day;
}

/* Returns the number of seeds that fail. */
static uint64_t
seeds_run(struct bad_day (*draw)(uint64_t), uint64_t first, uint64_t count, FILE *story)
{
	struct totals totals = { .excluded_count = 0 };
	uint64_t failed = 0;

	for (uint64_t seed = first; seed < first + count; seed++) {
		const struct bad_day day = day_of(draw, seed);
		struct verdict verdict;
		char prefix[32];
		bool passes;

		passes = bad_day_passes(&day, story, &verdict);
		totals_add(&totals, &verdict);
		if (verdict.is_unusual)
			printf("A wait exceeds its usual time in seed %" PRIu64 ".\n", seed);
		if (passes)
			continue;
		(void) snprintf(prefix, sizeof prefix, "seed %" PRIu64 ":", seed);
		verdict_print(&verdict, prefix);
		printf("  ");
		bad_day_write(&day, "; ", stdout);
		printf("\n");
		failed++;
	}
	tally_print(stdout);
	totals_print(&totals);
	printf("%" PRIu64 " of %" PRIu64 " seeds failed\n", failed, count);
	return failed;
}

static bool
cases_are_reached(const struct bad_day *day, const char *story, const struct verdict *verdict,
    const char *prefix)
{
	for (size_t i = 0; i < day->case_count; i++) {
		const char *text = day->reaches[i];

		if (verdict->is_counted[i] || strstr(story, text) != nullptr)
			continue;
		printf("%s VIOLATED the script does not reach \"%s\"\n", prefix, text);
		return false;
	}
	return true;
}

/* Only the script's own draw, which is 0, must reach its cases and keep the usual times. */
static bool
script_passes(const char *path, uint64_t draw, bool prints_story)
{
	struct bad_day day = script_of(path);
	struct verdict verdict;
	char prefix[PATH_MAX + 32];
	char *story = nullptr;
	size_t len;
	FILE *out = open_memstream(&story, &len);
	bool passes;

	if (out == nullptr)
		abort();
	day.draw = draw;
	day.demands_usual = draw == 0;
	passes = bad_day_passes(&day, out, &verdict);
	if (fclose(out) != 0)
		abort();
	if (prints_story)
		(void) fputs(story, stdout);
	(void) snprintf(prefix, sizeof prefix, "%s, draw %" PRIu64 ":", path, draw);
	verdict_print(&verdict, prefix);
	if (passes && draw == 0)
		passes = cases_are_reached(&day, story, &verdict, prefix);
	free(story);
	return passes;
}

/* Returns the number of runs that fail. */
static uint64_t
scripts_run(uint64_t first_draw, uint64_t last_draw)
{
	const char *top = getenv("srcdir");
	char pattern[PATH_MAX];
	glob_t found;
	uint64_t failed = 0;

	(void) snprintf(pattern, sizeof pattern, "%s/" SCRIPTS, top != nullptr ? top : "..");
	if (glob(pattern, 0, nullptr, &found) != 0) {
		(void) fprintf(stderr, "No script matches %s.  Set srcdir.\n", pattern);
		exit(EXIT_USAGE);
	}
	for (size_t i = 0; i < found.gl_pathc; i++)
		for (uint64_t draw = first_draw; draw <= last_draw; draw++)
			failed += !script_passes(found.gl_pathv[i], draw, false);
	printf("%" PRIu64 " runs of %zu scripts failed\n", failed, found.gl_pathc);
	globfree(&found);
	return failed;
}

static int
day_shrink(struct bad_day day, const char *name)
{
	struct verdict verdict = { .count = 0 };

	if (!bad_day_shrink(&day, &verdict)) {
		(void) fprintf(stderr, "%s passes, so there is nothing to shrink.\n", name);
		return EXIT_FAILURE;
	}
	/* The comment must fit into a line of a script. */
	printf("# %.*s\n", (int) (BAD_LINE_BYTES - sizeof "# \n"), verdict_worst(&verdict)->first);
	bad_day_write(&day, "\n", stdout);
	return EXIT_SUCCESS;
}

static int
script_shrink(const char *path)
{
	struct bad_day day = script_of(path);

	day.demands_usual = true;
	return day_shrink(day, path);
}

/* Runs a command for seeds of one family.  `second` is NULL if the command has one word. */
static int
family_run(struct bad_day (*draw)(uint64_t), const char *first, const char *second)
{
	if (second == nullptr)
		return seeds_run(draw, number_of(first), 1, stdout) > 0;
	if (strcmp(first, "--write") == 0) {
		const struct bad_day day = draw(number_of(second));

		bad_day_write(&day, "\n", stdout);
		return EXIT_SUCCESS;
	}
	if (strcmp(first, "--shrink") == 0)
		return day_shrink(day_of(draw, number_of(second)), second);
	return seeds_run(draw, number_of(first), number_of(second), nullptr) > 0
	    || number_of(second) == 0;
}

static int
option_run(const char *option, const char *value)
{
	if (strcmp(option, "--shrink") == 0 && value[strspn(value, "0123456789")] != '\0')
		return script_shrink(value);
	if (strcmp(option, "--draws") == 0)
		return scripts_run(1, number_of(value)) > 0 || number_of(value) == 0;
	return family_run(bad_day_draw, option, value);
}

int
main(int argc, char **argv)
{
	const bool prints_story = argc > 1 && strcmp(argv[1], "--story") == 0;
	const bool plays = prints_story || (argc > 1 && strcmp(argv[1], "--play") == 0);

	(void) setvbuf(stdout, nullptr, _IOLBF, 0);
	if (argc == 1) {
		uint64_t failed = seeds_run(bad_day_draw, 1, KNOWN_SEED - 1, nullptr);

		failed += seeds_run(bad_day_draw, KNOWN_SEED + 1, SEEDS - KNOWN_SEED, nullptr);
		for (const struct family *f = families; f->option != nullptr; f++)
			failed += seeds_run(f->draw, 1, f->seed_count, nullptr);
		return failed + scripts_run(0, 0) > 0;
	}
	if (argc == 2 && strcmp(argv[1], "--help") == 0)
		return fputs(usage, stdout) < 0;
	if (argc == 2)
		return family_run(bad_day_draw, argv[1], nullptr);
	for (const struct family *f = families; argc <= 4 && f->option != nullptr; f++)
		if (strcmp(argv[1], f->option) == 0)
			return family_run(f->draw, argv[2], argv[3]);
	if (argc == 3 && plays)
		return !script_passes(argv[2], 0, prints_story);
	if (argc == 3)
		return option_run(argv[1], argv[2]);
	if (argc == 5 && plays && strcmp(argv[3], "--draw") == 0)
		return !script_passes(argv[2], number_of(argv[4]), prints_story);
	(void) fputs(usage, stderr);
	return EXIT_USAGE;
}

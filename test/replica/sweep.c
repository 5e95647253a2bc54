/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The command line of the simulator with an operator.
 *
 *	mistakes		runs the fixed seeds
 *	mistakes FIRST COUNT	runs these seeds, and stops at the first failure
 *	mistakes SEED		prints the mistakes, the faults and each change of a status
 *
 * REPLICA_MISTAKE names one mistake, episode or script for all seeds.  Without it, a sweep of 100
 * seeds or more also runs the rare cases, and fails unless it has reached every check.
 */
#include "test/replica/mistakes.h"

#define FIXED_SEEDS	300
#define SWEEP_SEEDS_MIN	100

/* A sweep could miss the checks of these by chance, so it runs the first seeds of each. */
static const struct rare_case {
	const char *name;
	uint64_t seed_count;
} rare_cases[] = {
	{ "skip-unapplied", 2 }, { "skip-rolled-back", 2 }, { "skip-partitioned", 2 },
	{ "crash", 12 }, { "restore", 3 }, { "disks", 3 }, { "donors", 3 }, { "compaction", 3 },
	{ "rot", 3 }, { "old-history", 2 }, { "old-history-chosen", 2 },
	{ "old-directories", 4 }, { "old-directories-chosen", 2 }, { "late-record", 2 },
	{ "deployment", 2 }, { "thin-link", 2 }, { "idle-hang", 2 }, { "ancestor", 3 },
	{ "slow-state", 2 }, { "handover", 2 }, { "long-absence", 2 }, { "many-restores", 1 },
};

/* process.c and trials.c make these only in a run without an operator. */
static const char *const checks_of_sim[] = {
	"a replica that stops has applied no command",
	"no voter is empty at an acknowledgement",
	"a replica waits beside one before 0.5.0, and says why",
	"copies decide no dispute of digests",
	"confirmed copies stop a replica that differs",
	"an outvoted replica serves only after a comparison",
	"no snapshot replaces the last correct state of a dispute",
	"only a forced restart takes an outvoted state",
	nullptr
};

static bool
rare_case_passes(const struct rare_case *rare)
{
	for (uint64_t seed = 1; seed <= rare->seed_count; seed++) {
		const char *failure = seed_run(rare->name, seed, false);

		if (failure == nullptr)
			continue;
		printf("seed %" PRIu64 ": %s (REPLICA_MISTAKE=%s)\n", seed, failure, rare->name);
		return false;
	}
	return true;
}

static bool
sweep_finish(void)
{
	for (size_t i = 0; i < sizeof rare_cases / sizeof rare_cases[0]; i++)
		if (!rare_case_passes(&rare_cases[i]))
			return false;
	return tally_print_missed(stdout, checks_of_sim) == 0;
}

int
main(int argc, char **argv)
{
	const uint64_t first = argc > 1 ? strtoull(argv[1], nullptr, 10) : 1;
	const uint64_t count = argc > 2 ? strtoull(argv[2], nullptr, 10)
	    : argc > 1 ? 1 : FIXED_SEEDS;
	const char *name = getenv("REPLICA_MISTAKE");
	const bool is_sweep = name == nullptr && count >= SWEEP_SEEDS_MIN;

	for (uint64_t seed = first; seed < first + count; seed++) {
		const char *failure = seed_run(name, seed, argc == 2);

		if (failure != nullptr) {
			printf("seed %" PRIu64 ": %s\n", seed, failure);
			return 1;
		}
	}
	if (is_sweep && !sweep_finish())
		return 1;
	printf("%" PRIu64 " seeds: %" PRIu64 " writes, %" PRIu64 " mistakes, %" PRIu64
	    " orders, %" PRIu64 " skips, %" PRIu64 " choices, %" PRIu64 " replicas that have kept "
	    "a state\n", count, totals[FACT_WRITE], mistake_count, order_count, skip_count,
	    choice_count, hold_count);
	tally_print(stdout);
	return 0;
}

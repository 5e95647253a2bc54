/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Checks the rules of exec/ring/pathset.h with two nodes that exchange frames in random order, with
 * losses.  A path has a number, which is the port of both ends.
 */
#include <stdlib.h>
#include <string.h>

#include <corosync/util/units.h>
#include "exec/base/prng.h"
#include "exec/ring/pathset.h"
#include "test/support/libcheck.h"

#define SEEDS		500u
#define REQUIRE(c)	do { if (!(c)) ck_abort_msg("seed %u: %s", seed, #c); } while (0)

static struct pathset sets[2];
static uint64_t open_paths, now_ns;
static unsigned int seed, missed_count;	/* frames whose path in use did not lead to the peer */
static bool are_members;
static struct prng prng;

static struct net_path
path_of(unsigned int number)
{
	const struct net_address end = { .len = sizeof end.sa.v4,
	    .sa.v4 = { .sin_family = AF_INET, .sin_port = (uint16_t) number } };

	return (struct net_path) { end, end };
}

static unsigned int
used(size_t node)
{
	return pathset_used(&sets[node]).local.sa.v4.sin_port;
}

static bool
carry(size_t from, struct net_path path)
{
	struct pathset_entry *entry = pathset_find(&sets[!from], &path);

	if (entry == nullptr || (open_paths >> path.local.sa.v4.sin_port & 1) == 0)
		return false;
	if (prng_below(&prng, 20) != 0)
		(void) pathset_hear(&sets[!from], entry, are_members, now_ns);
	return true;
}

static void
run(uint64_t span_ms)
{
	for (const uint64_t end_ns = now_ns + span_ms * MS_NS; now_ns < end_ns;) {
		const size_t from = (size_t) prng_below(&prng, 2);
		struct pathset *set = &sets[from];
		bool copies;

		now_ns += 1 + prng_below(&prng, 20 * MS_NS);
		missed_count += !carry(from, pathset_used(set));
		copies = pathset_copies(set, are_members, /* is_reached= */ true, now_ns);
		for (size_t i = 0; copies && i < set->count; i++)
			if (i != set->used && set->entry[i].role != PATHSET_NEXT)
				(void) carry(from, set->entry[i].path);
		if (pathset_is_settled(set, now_ns))
			(void) pathset_settle(set);
	}
}

static void
start(size_t node, unsigned int number)
{
	const struct net_path path = path_of(number);

	memset(&sets[node], 0, sizeof sets[node]);
	pathset_plan(&sets[node], &path, 1);
}

/* The nodes are members on path 0.  False: all seeds have been used. */
static bool
seed_next(void)
{
	prng.state = ++seed;
	open_paths = UINT64_MAX;
	are_members = true;
	missed_count = 0;
	start(0, 0);
	start(1, 0);
	run(500);
	return seed <= SEEDS;
}

static void
prepare(size_t node, unsigned int number, bool is_probed)
{
	const struct net_path path = path_of(number);

	pathset_prepare(&sets[node], &path, 1);
	pathset_find(&sets[node], &path)->is_probed = is_probed;
}

static void
apply(size_t node, unsigned int number)
{
	const struct net_path path = path_of(number);

	pathset_move(&sets[node], &path, 1, are_members, now_ns);
	pathset_prepare(&sets[node], nullptr, 0);
}

/* Each reload may be forced, may go back, and may reach the second node seconds late. */
START_TEST(moves_lose_no_frame)
{
	for (seed = 0; seed_next();) {
		unsigned int number = 0;

		for (int i = 0; i < 5; i++) {
			const bool is_probed = prng_below(&prng, 2) == 0;
			const size_t first = (size_t) prng_below(&prng, 2);

			number = (number + 1 + (unsigned int) prng_below(&prng, 2)) % 3;
			prepare(0, number, is_probed);
			prepare(1, number, is_probed);
			apply(first, number);
			run(1u << prng_below(&prng, 12));
			apply(!first, number);
			run(64u << prng_below(&prng, 6));
		}
		run(3000);
		REQUIRE(missed_count == 0 && used(0) == number && used(1) == number);
		REQUIRE(sets[0].count == 1 && sets[1].count == 1);
	}
}
END_TEST

/* S4 */
START_TEST(closed_path_is_used_when_it_opens)
{
	for (seed = 0; seed_next();) {
		open_paths = 1;
		apply(0, 1);
		apply(1, 1);
		run(15000);
		REQUIRE(missed_count == 0 && used(0) == 0 && used(1) == 0);
		open_paths = 3;
		run(3000);
		REQUIRE(missed_count == 0 && used(0) == 1 && sets[1].count == 1);
	}
}
END_TEST

/* The absent node returns with the file that it had, or with the latest one. */
START_TEST(absent_node_is_found_after_many_moves)
{
	for (seed = 0; seed_next();) {
		const unsigned int last = 1 + (unsigned int) prng_below(&prng, 63);
		const unsigned int number = prng_below(&prng, 2) == 0 ? 0 : last;

		are_members = false;
		open_paths = 0;
		for (unsigned int i = 1; i <= last; i++) {
			prepare(0, i, /* is_probed= */ false);
			apply(0, i);
			run(100);
		}
		open_paths = UINT64_MAX;
		start(1, number);
		run(500);
		REQUIRE(used(0) == number);
	}
}
END_TEST

/* The nodes prefer different paths, of which some are closed. */
START_TEST(fallbacks_agree)
{
	for (seed = 0; seed_next();) {
		for (size_t node = 0; node < 2; node++) {
			const unsigned int first = (unsigned int) prng_below(&prng, 3);
			const struct net_path paths[] = { path_of(first), path_of((first + 1) % 3),
			    path_of((first + 2) % 3) };

			memset(&sets[node], 0, sizeof sets[node]);
			pathset_plan(&sets[node], paths, 3);
		}
		open_paths = 1 + prng_below(&prng, 7);
		are_members = false;
		run(500);
		are_members = true;
		missed_count = 0;
		run(2000);
		REQUIRE(missed_count == 0 && used(0) == used(1));
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("pathset");
	TCase *tc = tcase_create("pathset");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_set_timeout(tc, 600);
	tcase_add_test(tc, moves_lose_no_frame);
	tcase_add_test(tc, closed_path_is_used_when_it_opens);
	tcase_add_test(tc, absent_node_is_found_after_many_moves);
	tcase_add_test(tc, fallbacks_agree);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

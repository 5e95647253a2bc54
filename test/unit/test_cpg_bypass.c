/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests which groups forbid the bypass, also across partitions.
 */
#include "test/support/cpg_world.h"
#include "test/support/libcheck.h"

static const uint32_t one_ring[WORLD_NODES];

/* The names are the listed one without its last letter, itself, with a NUL, and with two. */
START_TEST(listed_group_forbids_the_bypass)
{
	const struct cpg_wire_name name = { .length = 9 + (uint32_t) _i, .value = "stonith-ng" };
	const uint64_t needed = _i == 1 || _i == 2 ? UINT64_MAX : 0;
	struct world *world = world_new(2, 1);
	struct world_conn *conn;

	world_rings(world, one_ring, false);
	world_settle(world);
	conn = world_open(world, 0, 100);
	ck_assert_int_eq(world_call(world, conn, CPG_CALL_JOIN, &name, sizeof name), CS_OK);
	world_settle(world);
	ck_assert(world->nodes[1].mock.needed == needed);
	world_rings(world, (const uint32_t[WORLD_NODES]) { 0, 1 }, false);
	world_settle(world);
	ck_assert(world->nodes[0].mock.needed == needed && world->nodes[1].mock.needed == 0);
	world_rings(world, one_ring, false);
	world_settle(world);
	ck_assert(world->nodes[1].mock.needed == needed);
	world_close(world, conn);
	world_settle(world);
	ck_assert(world->nodes[0].mock.needed == 0 && world->nodes[1].mock.needed == 0);
	(void) world_free(world);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("cpg_bypass");
	TCase *tc = tcase_create("all");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_add_loop_test(tc, listed_group_forbids_the_bypass, 0, 4);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed != 0;
}

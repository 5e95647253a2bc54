/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the votequorum engine tells programs about the nodes, in a small cluster of corosync-vqsim.
 */
#include <corosync/corotypes.h>
#include <corosync/ipc/votequorum_wire.h>

#include "test/support/libcheck.h"
#include "test/unit/exec/engines/votequorum/votequorum_world.h"

static cs_error_t
info_call(struct cs_host *node, uint32_t node_id)
{
	const struct vq_wire_node ask = { .node_id = node_id };
	const struct cs_request request = { VQ_CALL_INFO, &ask, sizeof ask };

	ck_assert_int_eq(cs_engine_descriptor.conn_open(node->instance, &node->conn), 0);
	cs_engine_descriptor.request(node->instance, &node->conn, &request);
	cs_engine_descriptor.conn_close(node->instance, &node->conn);
	return (cs_error_t) node->error;
}

/* Programs see an absent node until a reload deletes it.  No new ring is needed for that. */
START_TEST(deleted_node_is_not_shown)
{
	struct world *world = world_new("111", "quorum.wait_for_all", 0);

	cluster_down(node_of(world, 3), /* clean= */ _i == 1);
	cluster_settle(&world->cluster, 0);
	ck_assert_int_eq(info_call(node_of(world, 1), 3), CS_OK);
	world->key[5].number = 2;	/* instead of 3; the second entry of a node is ignored */
	reload_without(world, 0);
	ck_assert_uint_eq(node_of(world, 1)->quorum.expected_votes, 2);
	ck_assert_int_eq(info_call(node_of(world, 1), 3), CS_ERR_NOT_EXIST);
	ck_assert_int_eq(info_call(node_of(world, 1), 2), CS_OK);
	world_free(world);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("votequorum_client");
	TCase *tcase = tcase_create("client");
	SRunner *runner = srunner_create(suite);
	int failed;

	suite_add_tcase(suite, tcase);
	tcase_add_loop_test(tcase, deleted_node_is_not_shown, 0, 2);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? 0 : 1;
}

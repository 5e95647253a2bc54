/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What the votequorum engine tells programs about the nodes, in a small cluster of corosync-vqsim.
 */
#include <stdlib.h>
#include <string.h>

#include <corosync/corotypes.h>
#include <corosync/ipc/votequorum_wire.h>

#include "exec/engines/votequorum/votequorum_engine.h"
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

/* The extra information in these tests is a number, and 0 stands for none. */
static uint32_t
extra_seen(const struct cs_host *node, uint32_t node_id)
{
	const struct vq_extra *extra = vq_extra_of(node->instance, node_id);
	uint32_t value = 0;

	if (extra != nullptr)
		memcpy(&value, extra->data, sizeof value);
	return value;
}

static void
extra_publish(struct cs_host *node, uint32_t value)
{
	const struct cs_request request = { VQ_CALL_EXTRA_SET, &value,
	    value != 0 ? sizeof value : 0 };

	ck_assert_int_eq(device_call(node, &node->conn, VQ_CALL_DEVICE_REGISTER, 0), CS_OK);
	cs_engine_descriptor.request(node->instance, &node->conn, &request);
	ck_assert_int_eq(node->error, CS_OK);
}

/* A message that waited in the queue can follow the newer one of a synchronisation. */
START_TEST(an_older_extra_information_is_ignored)
{
	struct world *world = world_new("11", "quorum.wait_for_all", 0);
	uint8_t data[VQ_MESSAGE_BYTES_MAX];

	for (uint32_t value = 5; value >= 4; value--) {
		const struct vq_message message = { .type = VQ_MESSAGE_EXTRA, .serial = value,
		    .extra = (const uint8_t *) &value, .extra_len = sizeof value };

		cs_engine_descriptor.deliver(node_of(world, 1)->instance, 2, 1, data,
		    vq_message_encode(&message, data));
		ck_assert_uint_eq(extra_seen(node_of(world, 1), 2), 5);
	}
	world_free(world);
}
END_TEST

/* Nodes move between two partitions at random, and set, clear and lose their information.  Each
 * node has the current value of each member, and of other nodes the last one that it has seen. */
START_TEST(members_have_the_current_extra_information)
{
	struct world *world = world_new("1111", "quorum.wait_for_all", 0);
	uint32_t current[NODES_MAX + 1] = {}, seen[NODES_MAX + 1][NODES_MAX + 1] = {};
	unsigned int seed = (unsigned int) _i;

	for (uint32_t id = 1; id <= NODES_MAX; id++)
		ck_assert_int_eq(cs_engine_descriptor.conn_open(node_of(world, id)->instance,
		    &node_of(world, id)->conn), 0);
	for (uint32_t step = 1; step <= 100; step++) {
		const uint32_t draw = (uint32_t) rand_r(&seed) >> 8, action = draw / NODES_MAX % 4;
		struct cs_host *node = node_of(world, 1 + draw % NODES_MAX);

		if (action == 0) {
			node->partition = 1 - node->partition;
			cluster_settle(&world->cluster, 0);
			cluster_settle(&world->cluster, 1);
		} else if (action == 1) {
			(void) device_call(node, &node->conn, VQ_CALL_DEVICE_UNREGISTER, 0);
			current[node->id] = 0;
		} else {
			current[node->id] = step % 5 != 0 ? step : 0;
			extra_publish(node, current[node->id]);
		}
		messages_deliver(world);
		for (uint32_t pair = 0; pair < NODES_MAX * NODES_MAX; pair++) {
			const uint32_t a = 1 + pair / NODES_MAX, b = 1 + pair % NODES_MAX;

			if (node_of(world, a)->partition == node_of(world, b)->partition)
				seen[a][b] = current[b];
			ck_assert_uint_eq(extra_seen(node_of(world, a), b), seen[a][b]);
		}
	}
	for (uint32_t id = 1; id <= NODES_MAX; id++)
		cs_engine_descriptor.conn_close(node_of(world, id)->instance,
		    &node_of(world, id)->conn);
	messages_deliver(world);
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
	tcase_add_test(tcase, an_older_extra_information_is_ignored);
	tcase_add_loop_test(tcase, members_have_the_current_extra_information, 0, 20);
	tcase_set_timeout(tcase, 60);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? 0 : 1;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The votequorum engine in a small cluster of corosync-vqsim: devices, leaves, restarts and
 * reloads, where the rules alone do not decide the result.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/corotypes.h>
#include <corosync/ipc/votequorum_wire.h>

#include "exec/base/ns.h"
#include "exec/base/witness.h"
#include "test/support/libcheck.h"
#include "test/unit/exec/engines/votequorum/votequorum_world.h"

START_TEST(device_removed_by_reload)
{
	struct world *world = world_new("111", "quorum.device.votes", 1);
	struct cs_host *node = node_of(world, 1);

	ck_assert(cluster_device(node, true));
	ck_assert_int_eq(device_call(node, &node->conn, VQ_CALL_DEVICE_MASTER_WINS, 1), CS_OK);
	ck_assert_uint_eq(node->quorum.total_votes, 4);
	reload_without(world, 2);
	ck_assert_uint_eq(node->quorum.total_votes, 3);
	ck_assert_uint_eq(node->quorum.expected_votes, 3);
	ck_assert_int_eq(device_call(node, &node->conn, VQ_CALL_DEVICE_POLL, 1), CS_ERR_ACCESS);
	separate(world, "1", 1);
	ck_assert(!node->quorum.quorate);
	ck_assert(node_of(world, 2)->quorum.quorate);
	world_free(world);
}
END_TEST

/* Node 2 fails and is replaced by node 3, while node 1 needs its device. */
START_TEST(node_replaced_beside_device)
{
	struct world *world = world_new("11", "quorum.device.votes", 1);
	struct cs_host *node = node_of(world, 1);

	(void) votes_set(world, 2, 1);	/* The voters are not those of a start any more. */
	ck_assert(cluster_device(node, true));
	cluster_down(node_of(world, 2), /* clean= */ false);
	cluster_settle(&world->cluster, 0);
	world->key[3].number = 3;
	reload_without(world, 0);
	ck_assert(cluster_up(cluster_node(&world->cluster, 3, true)));
	cluster_settle(&world->cluster, 0);
	ck_assert_uint_eq(node->quorum.total_votes, 3);
	ck_assert(cluster_device(node, false));
	ck_assert(node->quorum.quorate);
	world_free(world);
}
END_TEST

/* The same with two_node.  Then node 1 fails, too. */
START_TEST(node_replaced_with_two_node)
{
	struct world *world = world_new("11", "quorum.two_node", 1);

	(void) votes_set(world, 2, 1);
	cluster_down(node_of(world, 2), /* clean= */ false);
	cluster_settle(&world->cluster, 0);
	world->key[3].number = 3;
	reload_without(world, 0);
	ck_assert(cluster_up(cluster_node(&world->cluster, 3, true)));
	cluster_settle(&world->cluster, 0);
	ck_assert_uint_eq(node_of(world, 3)->quorum.total_votes, 2);
	cluster_down(node_of(world, 1), /* clean= */ false);
	cluster_settle(&world->cluster, 0);
	ck_assert(node_of(world, 3)->quorum.quorate);
	world_free(world);
}
END_TEST

/* By default the device has enough votes for one node.  The failed ones are removed one by one. */
START_TEST(last_node_with_device)
{
	struct world *world = world_new("111", "quorum.device.timeout", 10000);
	struct cs_host *node = node_of(world, 1);

	ck_assert(cluster_device(node, true));
	separate(world, "23", 1);
	ck_assert_uint_eq(node->quorum.expected_votes, 5);
	for (uint32_t id = 3; id > 1; id--) {
		cluster_down(node_of(world, id), /* clean= */ false);
		world->key[2 * id - 1].number = 1;	/* The node has an entry already. */
		reload_without(world, 0);
		ck_assert(node->quorum.quorate);
	}
	ck_assert_uint_eq(node->quorum.expected_votes, 2);
	world_free(world);
}
END_TEST

/* An absent node gets the most votes, so the others need it from now on. */
START_TEST(votes_by_reload)
{
	struct world *world = world_new("111", "quorum.expected_votes", 0);

	separate(world, "3", 1);
	ck_assert(node_of(world, 1)->quorum.quorate);
	key_add(world, "nodelist.node.2.quorum_votes", 3, nullptr);
	reload_without(world, 0);
	ck_assert(!node_of(world, 1)->quorum.quorate);
	ck_assert_uint_eq(node_of(world, 2)->quorum.expected_votes, 5);
	separate(world, "3", 0);
	ck_assert(node_of(world, 1)->quorum.quorate);
	ck_assert_uint_eq(node_of(world, 1)->quorum.total_votes, 5);
	world_free(world);
}
END_TEST

/* Two of four nodes have no votes. */
START_TEST(two_node_with_others)
{
	struct world *world = world_new("1100", "quorum.two_node", 1);

	separate(world, "2", 1);
	ck_assert(node_of(world, 1)->quorum.quorate);
	ck_assert(node_of(world, 2)->quorum.quorate);
	separate(world, "34", 2);
	ck_assert(!node_of(world, 3)->quorum.quorate);
	world_free(world);
}
END_TEST

/* Node 1 may continue alone with its device.  The others have a majority of the votes, and must not
 * continue without it. */
START_TEST(master_wins)
{
	static const char *const votes[] = { "122", "111", "1111", "133" };
	struct world *world = world_new(votes[_i], "quorum.device.votes", 1);
	struct cs_host *node = node_of(world, 1);

	ck_assert(cluster_device(node, true));
	ck_assert_int_eq(device_call(node, &node->conn, VQ_CALL_DEVICE_MASTER_WINS, 1), CS_OK);
	messages_deliver(world);
	ck_assert(node->quorum.quorate);
	separate(world, "1", 1);
	ck_assert(node->quorum.quorate);
	ck_assert(!node_of(world, 2)->quorum.quorate);
	/* Without the device all nodes are enough. */
	separate(world, "1", 0);
	ck_assert(cluster_device(node, false));
	ck_assert(node->quorum.quorate);
	world_free(world);
}
END_TEST

/* The others have quorum already when the device comes. */
START_TEST(master_comes_late)
{
	struct world *world = world_new("122", "quorum.device.votes", 1);
	struct cs_host *node = node_of(world, 1);

	separate(world, "1", 1);
	ck_assert(node_of(world, 2)->quorum.quorate);
	ck_assert(cluster_device(node, true));
	ck_assert_int_eq(device_call(node, &node->conn, VQ_CALL_DEVICE_MASTER_WINS, 1), CS_OK);
	messages_deliver(world);
	ck_assert(!node->quorum.quorate);
	world_free(world);
}
END_TEST

/* Nodes 1 and 2 have quorum by the device, and the synchronisation of their next ring does not
 * end.  Node 2 cannot tell meanwhile that its device has stopped voting. */
static const struct {
	bool before, after;		/* node 1's device votes for the old and the new ring */
	bool sure, told;		/* its answers and its last event say "quorate" */
} long_syncs[] = {
	{ true, true, true, true }, { true, false, false, false }, { false, false, false, true },
};

START_TEST(device_in_long_sync)
{
	static const struct cs_member members[] = { { 1, 1 }, { 2, 1 } };
	struct world *world = world_new("1111", "quorum.device.votes", 1);
	struct cs_host *node = node_of(world, 1);
	struct cs_configuration ring = { .kind = CS_CONFIG_REGULAR, .members = members,
	    .member_count = 2 };

	ck_assert(cluster_device(node, true) && cluster_device(node_of(world, 2), true));
	separate(world, "12", 1);
	ck_assert_int_eq(device_call(node, &node->conn, VQ_CALL_DEVICE_POLL, long_syncs[_i].before),
	    CS_OK);
	messages_deliver(world);
	ck_assert(node->quorum.quorate && node->quorum.until_ns > world->cluster.now_ns);
	node->ring.seq++;
	ring.ring = node->ring;
	cs_engine_descriptor.confchg(node->instance, &ring);
	ck_assert_int_eq(device_call(node, &node->conn, VQ_CALL_DEVICE_POLL, long_syncs[_i].after),
	    CS_OK);
	ck_assert_int_eq(node->quorum.until_ns > world->cluster.now_ns, long_syncs[_i].sure);
	ck_assert_int_eq(node->quorum.quorate, long_syncs[_i].told);
	world_free(world);
}
END_TEST

/* The ring waits longer for a device that hangs than its last vote lasts. */
START_TEST(device_hangs_in_sync)
{
	static const struct cs_member members[] = { { 1, 1 }, { 2, 1 } };
	struct world *world = world_new("1111", "quorum.device.votes", 1);
	struct cs_host *node = node_of(world, 1);
	struct cs_configuration ring = { .kind = CS_CONFIG_REGULAR, .members = members,
	    .member_count = 2 };

	ck_assert(cluster_device(node, true));
	separate(world, "12", 1);
	/* If the node paused now, its quorum would end within half of the timeout. */
	ck_assert_uint_le(node->quorum.until_ns, world->cluster.now_ns + UINT64_C(5000000000));
	node->device = false;		/* It polls no more. */
	node->ring.seq++;
	ring.ring = node->ring;
	cs_engine_descriptor.confchg(node->instance, &ring);
	ck_assert_uint_gt(node->quorum.until_ns, world->cluster.now_ns);
	cluster_wait(&world->cluster, SEC_NS);
	ck_assert_uint_le(node->quorum.until_ns, world->cluster.now_ns);
	cluster_wait(&world->cluster, 28 * SEC_NS);
	ck_assert(node->quorum.quorate);
	cluster_wait(&world->cluster, SEC_NS);
	ck_assert(!node->quorum.quorate);
	node->device = true;
	world_free(world);
}
END_TEST

/* A device program is restarted before the old one has ended.  Whatever the old one still says, the
 * new one is the device. */
START_TEST(device_taken_over)
{
	struct world *world = world_new("11", "quorum.device.votes", 1);
	struct cs_host *node = node_of(world, 1);
	struct cs_conn later = { nullptr };

	ck_assert(cluster_device(node, true));
	ck_assert_int_eq(cs_engine_descriptor.conn_open(node->instance, &later), 0);
	ck_assert_int_eq(device_call(node, &later, VQ_CALL_DEVICE_REGISTER, 0), CS_OK);
	ck_assert_uint_eq(node->quorum.total_votes, 3);
	ck_assert_int_eq(device_call(node, &node->conn, VQ_CALL_DEVICE_POLL, 0), CS_ERR_NOT_EXIST);
	ck_assert_int_eq(device_call(node, &node->conn, VQ_CALL_DEVICE_UNREGISTER, 0),
	    CS_ERR_NOT_EXIST);
	ck_assert(cluster_device(node, false));
	ck_assert_int_eq(device_call(node, &later, VQ_CALL_DEVICE_POLL, 1), CS_OK);
	messages_deliver(world);
	ck_assert_uint_eq(node->quorum.total_votes, 3);
	cs_engine_descriptor.conn_close(node->instance, &later);
	messages_deliver(world);
	ck_assert_uint_eq(node->quorum.total_votes, 2);
	world_free(world);
}
END_TEST

/* Node 3 returns after the others have removed it from the voters.  It still has the votes that an
 * administrator gave it, until the configuration changes. */
START_TEST(votes_kept)
{
	struct world *world = world_new("111", "quorum.allow_downscale", 1);
	struct cs_host *node = node_of(world, 3);

	(void) votes_set(world, 1, 3);
	(void) votes_set(world, 3, 2);
	ck_assert_uint_eq(node->quorum.total_votes, 6);
	for (unsigned int i = 0; i < 4; i++) {
		/* In good order, or by -e; and with a restart, or without. */
		if (i == 0)
			(void) cs_engine_descriptor.leave(node->instance);
		messages_deliver(world);
		if (i < 3)
			cluster_down(node, /* clean= */ false);
		else
			node->partition = 1;
		cluster_settle(&world->cluster, 0);
		cluster_settle(&world->cluster, 1);
		if (i > 0)
			ck_assert_int_eq(cluster_expect(node_of(world, 1), 4), CS_OK);
		ck_assert_uint_eq(node_of(world, 1)->quorum.expected_votes, 4);
		node->partition = 0;
		ck_assert(cluster_up(node));
		cluster_settle(&world->cluster, 0);
		ck_assert_uint_eq(node->quorum.total_votes, 6);
	}
	world->key[6].number = 4;	/* node 3's in the file */
	reload_without(world, 0);
	ck_assert_uint_eq(node->quorum.total_votes, 6);
	world_free(world);
}
END_TEST

/* Nodes leave one after the other before the others notice. */
static void
leave(struct world *world, const char *ids)
{
	for (const char *id = ids; *id != '\0'; id++)
		(void) cs_engine_descriptor.leave(node_of(world, (uint32_t) (*id - '0'))->instance);
	messages_deliver(world);
	for (const char *id = ids; *id != '\0'; id++)
		cluster_down(node_of(world, (uint32_t) (*id - '0')), /* clean= */ false);
	cluster_settle(&world->cluster, 0);
}

static const struct {
	const char *votes, *leave;
	uint32_t left, expected;	/* votes */
} leaves[] = {
	{ "11", "2", 1, 1 }, { "11", "1", 1, 1 }, { "1111", "34", 2, 2 }, { "112", "3", 2, 2 },
	{ "1111", "4", 3, 3 }, { "3111", "234", 3, 3 },
};

START_TEST(half_leaves)
{
	struct world *world = world_new(leaves[_i].votes, "quorum.allow_downscale", 1);
	const struct cs_host *rest;

	leave(world, leaves[_i].leave);
	rest = cluster_member(&world->cluster, 0);
	ck_assert(rest->quorum.quorate);
	ck_assert_uint_eq(rest->quorum.total_votes, leaves[_i].left);
	ck_assert_uint_eq(rest->quorum.expected_votes, leaves[_i].expected);
	/* The nodes that left get no quorum without the others. */
	for (const char *id = leaves[_i].leave; *id != '\0'; id++) {
		node_of(world, (uint32_t) (*id - '0'))->partition = 1;
		ck_assert(cluster_up(node_of(world, (uint32_t) (*id - '0'))));
	}
	cluster_settle(&world->cluster, 1);
	ck_assert(!cluster_member(&world->cluster, 1)->quorum.quorate);
	world_free(world);
}
END_TEST

/* Node 2 is removed from the node list while node 1 is absent.  Then the other two are the cluster,
 * whoever the last voters were. */
static const struct {
	const char *votes, *setting;
} removals[] = {
	{ "111", "quorum.allow_downscale" }, { "111", "quorum.last_man_standing" },
	{ "121", "quorum.wait_for_all" },
};

START_TEST(voter_removed_by_reload)
{
	struct world *world = world_new(removals[_i].votes, removals[_i].setting, 1);

	leave(world, "1");
	cluster_wait(&world->cluster, UINT64_C(11000000000));	/* the window */
	ck_assert(node_of(world, 3)->quorum.quorate);
	world->key[3].number = 3;	/* instead of 2; the second entry of a node is ignored */
	world->key[4].number = 1;	/* its votes */
	reload_without(world, 0);
	leave(world, "2");
	ck_assert(cluster_up(node_of(world, 1)));
	cluster_settle(&world->cluster, 0);
	ck_assert(node_of(world, 3)->quorum.quorate);
	ck_assert_uint_eq(node_of(world, 3)->quorum.total_votes, 2);
	ck_assert_uint_eq(node_of(world, 3)->quorum.expected_votes, 2);
	world_free(world);
}
END_TEST

/* One node leaves in good order and another one is cut off: it may still run. */
START_TEST(half_leaves_and_fails)
{
	struct world *world = world_new("1111", "quorum.allow_downscale", 1);

	(void) cs_engine_descriptor.leave(node_of(world, 4)->instance);
	messages_deliver(world);
	cluster_down(node_of(world, 4), /* clean= */ false);
	separate(world, "3", 1);
	ck_assert(!node_of(world, 1)->quorum.quorate);
	ck_assert(!node_of(world, 3)->quorum.quorate);
	world_free(world);
}
END_TEST

/* All nodes leave, and the network breaks before they have gone. */
START_TEST(all_leave)
{
	struct world *world = world_new("1111", "quorum.allow_downscale", 1);

	for (uint32_t id = 1; id <= 4; id++)
		(void) cs_engine_descriptor.leave(node_of(world, id)->instance);
	messages_deliver(world);
	separate(world, "34", 1);
	ck_assert(!node_of(world, 1)->quorum.quorate);
	ck_assert(!node_of(world, 3)->quorum.quorate);
	world_free(world);
}
END_TEST

static void
restart(struct world *world, uint32_t id)
{
	cluster_down(node_of(world, id), /* clean= */ false);
	ck_assert(cluster_up(node_of(world, id)));
	cluster_settle(&world->cluster, node_of(world, id)->partition);
}

/* Raised votes end with a reload, or with the last daemon that has seen the command. */
START_TEST(raised_votes_in_memory)
{
	struct world *world = world_new("111", "quorum.auto_tie_breaker", 1);
	struct cs_host *node = node_of(world, 3);

	ck_assert_int_eq(cluster_expect(node, 6), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(cluster_expect(node, 5), CS_OK);
	ck_assert_uint_eq(node->quorum.expected_votes, 5);
	reload_without(world, 0);
	ck_assert_uint_eq(node->quorum.expected_votes, 3);
	ck_assert_int_eq(cluster_expect(node, 5), CS_OK);
	for (uint32_t id = 1; id <= 3; id++) {
		ck_assert_uint_eq(node->quorum.expected_votes, 5);
		restart(world, id);
	}
	ck_assert_uint_eq(node->quorum.expected_votes, 3);
	ck_assert_int_eq(cluster_expect(node, 5), CS_OK);
	separate(world, "1", 1);
	ck_assert(!node->quorum.quorate);
	ck_assert_int_eq(cluster_expect(node, 3), CS_OK);
	ck_assert(node->quorum.quorate);
	separate(world, "1", 0);
	ck_assert_uint_eq(node->quorum.expected_votes, 3);
	world_free(world);
}
END_TEST

/* Node 3 misses the change that ends the raised votes, and then meets nodes without quorum. */
START_TEST(raised_votes_end_unseen)
{
	struct world *world = world_new("511", "quorum.expected_votes", 0);

	ck_assert_int_eq(cluster_expect(node_of(world, 3), 9), CS_OK);
	separate(world, "3", 1);
	ck_assert_int_eq(votes_set(world, 1, 1), CS_OK);
	separate(world, "2", 2);
	ck_assert(!node_of(world, 1)->quorum.quorate);
	separate(world, "23", 0);
	for (uint32_t id = 1; id <= 3; id++) {
		ck_assert_uint_eq(node_of(world, id)->quorum.expected_votes, 3);
		ck_assert(node_of(world, id)->quorum.quorate);
	}
	world_free(world);
}
END_TEST

/* Node 3 pauses, so it forms no ring of its own, and returns with quorum. */
START_TEST(raised_votes_end_in_a_pause)
{
	struct world *world = world_new("111", "quorum.expected_votes", 0);

	ck_assert_int_eq(cluster_expect(node_of(world, 1), 5), CS_OK);
	node_of(world, 3)->partition = 1;
	cluster_settle(&world->cluster, 0);
	ck_assert_int_eq(cluster_expect(node_of(world, 1), 3), CS_OK);
	ck_assert_uint_eq(node_of(world, 1)->quorum.expected_votes, 3);
	separate(world, "3", 0);
	ck_assert_msg(node_of(world, 1)->quorum.expected_votes == 3, "the raised votes are back");
	world_free(world);
}
END_TEST

START_TEST(file_for_both_sides)
{
	struct world *world = world_new("11", "quorum.expected_votes", 1);

	separate(world, "1", 1);
	ck_assert(!node_of(world, 1)->quorum.quorate);
	restart(world, 1);
	ck_assert(node_of(world, 1)->quorum.quorate);
	ck_assert(!node_of(world, 2)->quorum.quorate);
	reload_without(world, 0);
	ck_assert(node_of(world, 2)->quorum.quorate);
	world_free(world);
}
END_TEST

START_TEST(two_node_with_other_votes)
{
	struct world *world = world_new(_i % 2 == 0 ? "11" : "21", "quorum.two_node", 1);

	key_add(world, "quorum.expected_votes", (uint32_t) _i / 2, nullptr);
	reload_without(world, 0);
	separate(world, "1", 1);
	ck_assert(node_of(world, 1)->quorum.quorate && node_of(world, 2)->quorum.quorate);
	world_free(world);
}
END_TEST

/* The absent node may have started again and have the vote, although this one saw it end. */
START_TEST(new_vote_waits)
{
	struct world *world = world_new("11", "quorum.device.votes", 1);
	struct cs_host *node = node_of(world, 1);

	ck_assert(cluster_device(node, true));
	cluster_down(node_of(world, 2), /* clean= */ true);
	cluster_settle(&world->cluster, 0);
	ck_assert_int_eq(device_call(node, &node->conn, VQ_CALL_DEVICE_POLL, 0), CS_OK);
	ck_assert(!node->quorum.quorate);
	cluster_wait(&world->cluster, 6 * SEC_NS);
	ck_assert(!node->quorum.quorate);
	cluster_wait(&world->cluster, SEC_NS);
	ck_assert(node->quorum.quorate);
	world_free(world);
}
END_TEST

/* A device that was stopped with its node repeats an old vote.  Only a new ring ends the doubt. */
START_TEST(vote_lapses)
{
	struct world *world = world_new("11", "quorum.device.votes", 1);
	struct cs_host *node = node_of(world, 1);

	ck_assert(cluster_device(node, true));
	separate(world, "1", 1);
	world->cluster.now_ns += 20 * SEC_NS;
	cs_engine_descriptor.expire(node->instance);
	cluster_wait(&world->cluster, SEC_NS);
	ck_assert(node->quorum.quorate && node->quorum.until_ns <= world->cluster.now_ns);
	cluster_settle(&world->cluster, 1);
	ck_assert(node->quorum.quorate && node->quorum.until_ns > world->cluster.now_ns);
	world_free(world);
}
END_TEST

static uint64_t
lease_by_id(const struct cs_host *host, uint32_t id)
{
	return id == host->id ? UINT64_MAX : 10 * SEC_NS + id;
}

/* Node 1 needs two of the three others, so its quorum ends with the second longest lease.  A ring
 * that forms just before gets a moment for new leases. */
START_TEST(quorum_ends_with_the_leases)
{
	static const struct cs_member members[] = { { 1, 1 }, { 2, 1 }, { 3, 1 }, { 4, 1 } };
	struct world *world = world_new("1111", "quorum.wait_for_all", 0);
	struct cs_host *node = node_of(world, 1);

	ops_own(world, 1)->lease_ns = lease_by_id;
	cluster_settle(&world->cluster, 0);
	ck_assert(node->quorum.quorate);
	ck_assert_uint_eq(node->quorum.until_ns, 10 * SEC_NS + 3);
	cluster_wait(&world->cluster, 9960 * MS_NS - world->cluster.now_ns);
	node->ring.seq++;
	cs_engine_descriptor.confchg(node->instance, &(struct cs_configuration) {
	    CS_CONFIG_REGULAR, node->ring, members, 4 });
	cluster_wait(&world->cluster, 90 * MS_NS);
	ck_assert(node->quorum.quorate && node->quorum.until_ns <= world->cluster.now_ns);
	cluster_wait(&world->cluster, 20 * MS_NS);
	ck_assert(!node->quorum.quorate);
	world_free(world);
}
END_TEST

static int
keep_hangs(struct cs_host *, const char *, const void *, size_t)
{
	return 0;
}

/* An absent voter is removed when all members have stored that.  Neither time nor a new ring
 * replaces the confirmation of a member whose disk hangs. */
START_TEST(shrinking_needs_all_disks)
{
	struct world *world = world_new("1111", "quorum.last_man_standing", 1);
	const bool hangs = _i == 1;

	if (hangs)
		ops_own(world, 3)->keep = keep_hangs;
	separate(world, "4", 1);
	cluster_wait(&world->cluster, 30 * SEC_NS);
	cluster_settle(&world->cluster, 0);
	ck_assert(node_of(world, 1)->quorum.quorate);
	separate(world, "3", 1);
	ck_assert(node_of(world, 1)->quorum.quorate == !hangs);
	world_free(world);
}
END_TEST

/* A command that comes late is taken back, and one that meets a change is refused. */
START_TEST(votes_fall_while_more_are_expected)
{
	struct world *world = world_new("31", "quorum.wait_for_all", 0);

	ck_assert_msg(votes_set_beside(world, 1, 5), "the whole pair lacks quorum");
	ops_own(world, 2)->keep = keep_hangs;
	(void) votes_set(world, 1, 2);
	ck_assert_int_eq(cluster_expect(node_of(world, 1), 3), CS_ERR_TRY_AGAIN);
	world_free(world);
}
END_TEST

/* --- a witness on a disk --- */

/* A pair with two_node, whose last two keys are those of its witness.  Node 1 has won a split. */
static struct world *
split_pair_new(void)
{
	struct world *world = world_new("11", "quorum.two_node", 1);
	char id[17];

	(void) snprintf(id, sizeof id, "%016llx", (unsigned long long) witness_id_make(UINT64_MAX,
	    (const uint32_t[]) { 1, 2 }, 2));
	key_add(world, "quorum.witness", 0, "/witness");
	key_add(world, "quorum.witness_id", 0, id);
	witness_make(&world->cluster);
	reload_without(world, 0);
	witness_wait(&world->cluster);
	ck_assert_int_eq(cluster_expect(node_of(world, 1), 3), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(votes_set(world, 1, 2), CS_ERR_INVALID_PARAM);
	separate(world, "2", 1);
	witness_wait(&world->cluster);
	return world;
}

static void
quorum_is_with(struct world *world, uint32_t id)
{
	witness_wait(&world->cluster);
	ck_assert_int_eq(node_of(world, 1)->quorum.quorate, id == 1);
	ck_assert_int_eq(node_of(world, 2)->quorum.quorate, id == 2);
}

START_TEST(witness_forced_half_keeps_vote)
{
	struct world *world = split_pair_new();

	quorum_is_with(world, 1);
	ck_assert_int_eq(cluster_expect(node_of(world, 2), 1), CS_OK);
	quorum_is_with(world, 2);
	reload_without(world, 0);
	restart(world, 1);
	quorum_is_with(world, 2);
	restart(world, 2);
	quorum_is_with(world, 2);
	world_free(world);
}
END_TEST

/* The copy names both nodes.  The loser has read the later record, also before a reboot. */
START_TEST(witness_restored)
{
	struct world *world = split_pair_new();
	static uint8_t copy[sizeof world->cluster.witness];

	separate(world, "2", 0);
	witness_wait(&world->cluster);
	memcpy(copy, world->cluster.witness, sizeof copy);
	separate(world, "2", 1);
	quorum_is_with(world, 1);
	memcpy(world->cluster.witness, copy, sizeof copy);
	quorum_is_with(world, 1);
	restart(world, 2);
	quorum_is_with(world, 1);
	world_free(world);
}
END_TEST

/* The file has two_node again, but the winner keeps its vote. */
START_TEST(witness_deleted_in_a_split)
{
	struct world *world = split_pair_new();

	memset(world->cluster.witness, 0, sizeof world->cluster.witness);
	reload_without(world, 2);
	quorum_is_with(world, 1);
	cluster_settle(&world->cluster, 0);
	quorum_is_with(world, 1);
	world_free(world);
}
END_TEST

/* --- which half could get quorum --- */

static void
tie_is(struct world *world, uint32_t id, uint32_t tie_node, uint32_t contested_votes)
{
	ck_assert_uint_eq(node_of(world, id)->quorum.tie_node, tie_node);
	ck_assert_uint_eq(node_of(world, id)->quorum.contested_votes, contested_votes);
}

START_TEST(tie_by_settings)
{
	struct world *plain = world_new("11", "quorum.two_node", 0);
	struct world *pair = world_new("11", "quorum.two_node", 1);
	struct world *four = world_new("1111", "quorum.auto_tie_breaker", 1);

	tie_is(plain, 1, 0, 0);
	tie_is(pair, 2, 2, 0);
	ck_assert_int_eq(cluster_expect(node_of(pair, 1), 3), CS_OK);
	tie_is(pair, 2, 2, 2);
	separate(pair, "2", 1);
	restart(pair, 2);
	tie_is(pair, 2, 0, 0);		/* It waits for all nodes. */
	tie_is(four, 4, 1, 0);
	separate(four, "1", 1);
	tie_is(four, 4, 2, 0);
	world_free(plain);
	world_free(pair);
	world_free(four);
}
END_TEST

/* The device has two votes of five. */
START_TEST(tie_with_device)
{
	struct world *world = world_new("111", "quorum.device.timeout", 10000);

	tie_is(world, 1, 0, 0);
	ck_assert(cluster_device(node_of(world, 1), true));
	tie_is(world, 1, 1, 3);
	tie_is(world, 3, 0, 0);
	ck_assert(cluster_device(node_of(world, 2), true));
	tie_is(world, 3, 0, 3);
	ck_assert(cluster_device(node_of(world, 1), false));
	tie_is(world, 1, 0, 0);
	world_free(world);
}
END_TEST

/* The witness replaces two_node. */
START_TEST(tie_with_witness)
{
	struct world *world = split_pair_new();

	tie_is(world, 1, 1, 0);
	ck_assert(!node_of(world, 1)->quorum.allows_probation);
	tie_is(world, 2, 0, 0);
	separate(world, "2", 0);
	witness_wait(&world->cluster);
	tie_is(world, 2, 2, 0);
	memset(world->cluster.witness, 0, sizeof world->cluster.witness);
	separate(world, "2", 0);
	witness_wait(&world->cluster);
	tie_is(world, 1, 0, 0);
	world_free(world);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("votequorum_engine");
	TCase *tcase = tcase_create("engine");
	SRunner *runner;
	int failed;

	tcase_add_test(tcase, votes_by_reload);
	tcase_add_test(tcase, two_node_with_others);
	tcase_add_test(tcase, device_removed_by_reload);
	tcase_add_test(tcase, node_replaced_beside_device);
	tcase_add_test(tcase, node_replaced_with_two_node);
	tcase_add_test(tcase, last_node_with_device);
	tcase_add_loop_test(tcase, master_wins, 0, 4);
	tcase_add_test(tcase, master_comes_late);
	tcase_add_loop_test(tcase, device_in_long_sync, 0,
	    (int) (sizeof long_syncs / sizeof long_syncs[0]));
	tcase_add_test(tcase, device_hangs_in_sync);
	tcase_add_test(tcase, device_taken_over);
	tcase_add_test(tcase, votes_kept);
	tcase_add_loop_test(tcase, half_leaves, 0, (int) (sizeof leaves / sizeof leaves[0]));
	tcase_add_loop_test(tcase, voter_removed_by_reload, 0,
	    (int) (sizeof removals / sizeof removals[0]));
	tcase_add_test(tcase, half_leaves_and_fails);
	tcase_add_test(tcase, all_leave);
	tcase_add_test(tcase, raised_votes_in_memory);
	tcase_add_test(tcase, raised_votes_end_unseen);
	tcase_add_test(tcase, raised_votes_end_in_a_pause);
	tcase_add_test(tcase, votes_fall_while_more_are_expected);
	tcase_add_test(tcase, file_for_both_sides);
	tcase_add_loop_test(tcase, two_node_with_other_votes, 0, 6);
	tcase_add_test(tcase, new_vote_waits);
	tcase_add_test(tcase, vote_lapses);
	tcase_add_test(tcase, quorum_ends_with_the_leases);
	tcase_add_loop_test(tcase, shrinking_needs_all_disks, 0, 2);
	tcase_add_test(tcase, witness_forced_half_keeps_vote);
	tcase_add_test(tcase, witness_restored);
	tcase_add_test(tcase, witness_deleted_in_a_split);
	tcase_add_test(tcase, tie_by_settings);
	tcase_add_test(tcase, tie_with_device);
	tcase_add_test(tcase, tie_with_witness);
	suite_add_tcase(suite, tcase);
	runner = srunner_create(suite);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? 0 : 1;
}

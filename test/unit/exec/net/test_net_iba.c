/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests which way the transport iba takes.  test/rdma has the same with a kernel's devices.
 */
#include "test/unit/exec/net/test_net.h"

#include <stdlib.h>
#include <string.h>

#include "exec/base/prng.h"
#include "exec/net/iba.h"
#include "test/unit/exec/net/test_net_fabric.h"

#define PATIENCE_NS	UINT64_C(10000000000)
#define NODES		3u
#define LEN		1000u

static struct test_node *nodes[NODES];

static struct test_node *
node_new(uint32_t id)
{
	struct test_options options = test_options("127.0.0.1");

	options.verbs = &fabric_module;
	options.verbs_group = test_address("239.192.1.1", 5405);
	return test_node_new(id, &options);
}

static void
nodes_introduce(void)
{
	for (uint32_t i = 0; i < NODES; i++)
		for (uint32_t k = 0; k < i; k++)
			test_introduce(nodes[i], nodes[k]);
}

static void
nodes_begin(void)
{
	fabric_reset();
	for (uint32_t i = 0; i < NODES; i++)
		nodes[i] = node_new(i + 1);
	nodes_introduce();
}

static void
nodes_end(void)
{
	for (uint32_t i = 0; i < NODES; i++)
		nodes[i] = test_node_free(nodes[i]);
	ck_assert_uint_eq(fabric_get().ports, 0);
	ck_assert_uint_eq(fabric_get().routes, 0);
}

static void
all_receive(void)
{
	for (uint32_t i = 0; i < NODES; i++)
		test_drain(nodes[i], NODE_FRAMES_MAX, 1);
}

/* Node 1 sends to the others, and all receive.  Returns the number of frames on the fabric. */
static size_t
round_trip(const uint8_t *data, size_t len)
{
	size_t before = fabric_get().requests, counts[NODES];

	for (uint32_t i = 1; i < NODES; i++)
		counts[i] = nodes[i]->count;
	net_send(nodes[0]->net, (const uint32_t []) { 2, 3 }, 2, data, len);
	test_flush(nodes[0]);
	all_receive();
	for (uint32_t i = 1; i < NODES; i++) {
		ck_assert_uint_eq(nodes[i]->count, counts[i] + 1);
		ck_assert_uint_eq(nodes[i]->hash[counts[i]], test_hash(data, len));
		ck_assert(net_address_equal(&nodes[i]->source[counts[i]], &nodes[0]->address));
		nodes[i]->count = 0;
	}
	return fabric_get().requests - before;
}

/* Sends until a frame takes one request, which reaches both others. */
static void
until_group_takes(size_t len)
{
	uint64_t end_ns = test_now_ns() + PATIENCE_NS;
	uint8_t *data = test_frame(1, len);
	size_t arrived;

	do {
		ck_assert_uint_lt(test_now_ns(), end_ns);
		arrived = fabric_get().arrived;
	} while (round_trip(data, len) != 1 || fabric_get().arrived != arrived + 2);
	free(data);
}

static bool
uses_fabric(const struct test_node *node)
{
	return net_stats(node->net)->iba_nodes > 0 || net_stats(node->net)->iba_group_nodes > 0;
}

static void
until_group(void)
{
	until_group_takes(LEN);
}

START_TEST(frames_go_to_the_group_when_all_hear_it)
{
	uint8_t *data = test_frame(2, LEN);

	nodes_begin();
	until_group();
	for (int i = 0; i < 100; i++)
		ck_assert_uint_eq(round_trip(data, LEN), 1);
	ck_assert_uint_eq(net_stats(nodes[0]->net)->iba_group_nodes, 2);
	ck_assert_uint_ge(net_stats(nodes[1]->net)->iba_rx, 100);
	free(data);
	nodes_end();
}
END_TEST

START_TEST(large_frames_go_by_udp)
{
	uint8_t *data = test_frame(3, 4089);

	nodes_begin();
	until_group();
	ck_assert_uint_eq(round_trip(data, 4088), 1);
	ck_assert_uint_eq(round_trip(data, 4089), 0);
	free(data);
	nodes_end();
}
END_TEST

/* A port with a smaller MTU gets the frames that fit, and so does the group. */
START_TEST(ports_may_differ_in_size)
{
	struct fabric_state state;
	uint8_t *data = test_frame(12, 4088);

	fabric_reset();
	nodes[0] = node_new(1);
	nodes[1] = node_new(2);
	while (fabric_get().opened < 2)
		test_drain(nodes[0], NODE_FRAMES_MAX, 1);
	state = fabric_get();
	state.frame_bytes_max = 1016;
	fabric_set(&state);
	nodes[2] = node_new(3);
	nodes_introduce();
	until_group();
	/* One node gets large frames over its port, the other one by UDP. */
	ck_assert_uint_eq(round_trip(data, 4088), 1);
	ck_assert_uint_eq(round_trip(data, LEN), 1);
	state = fabric_get();
	state.frame_bytes_max = 4088;
	fabric_set(&state);
	fabric_break();
	while (fabric_get().opened < 2 * NODES)
		all_receive();
	until_group_takes(4088);
	free(data);
	nodes_end();
}
END_TEST

START_TEST(without_a_group_each_gets_a_copy)
{
	const struct fabric_state alone = { .alone = true, .frame_bytes_max = 4088 };
	uint64_t end_ns = test_now_ns() + PATIENCE_NS;
	uint8_t *data = test_frame(4, LEN);

	fabric_set(&alone);
	for (uint32_t i = 0; i < NODES; i++)
		nodes[i] = node_new(i + 1);
	nodes_introduce();
	while (round_trip(data, LEN) != 2)
		ck_assert_uint_lt(test_now_ns(), end_ns);
	ck_assert_uint_eq(round_trip(data, LEN), 2);
	free(data);
	nodes_end();
}
END_TEST

/* A path that breaks while nothing is sent again is left, too. */
START_TEST(a_path_is_checked)
{
	struct fabric_state state;
	uint8_t *data = test_frame(10, LEN);
	uint64_t end_ns;

	nodes_begin();
	until_group();
	state = fabric_get();
	state.deaf = true;
	fabric_set(&state);
	end_ns = test_now_ns() + UINT64_C(400000000);
	while (test_now_ns() < end_ns) {
		net_send(nodes[0]->net, (const uint32_t []) { 2, 3 }, 2, data, LEN);
		test_flush(nodes[0]);
		all_receive();
		nodes[1]->count = nodes[2]->count = 0;
	}
	ck_assert_uint_eq(round_trip(data, LEN), 0);
	free(data);
	nodes_end();
}
END_TEST

static void
heartbeats_send(const uint8_t *data, int count, uint32_t awake)
{
	for (int i = 0; i < count; i++) {
		const uint64_t end_ns = test_now_ns() + UINT64_C(100000000);

		net_send(nodes[0]->net, (const uint32_t []) { 2, 3 }, 2, data, LEN);
		test_flush(nodes[0]);
		while (test_now_ns() < end_ns)
			for (uint32_t k = 0; k < awake; k++)
				test_drain(nodes[k], NODE_FRAMES_MAX, 1);
		nodes[1]->count = nodes[2]->count = 0;
	}
}

/* Questions to nodes that pause become rare.  A late answer brings a path back, and its checks. */
START_TEST(a_path_is_checked_after_a_late_answer)
{
	struct fabric_state state;
	uint8_t *data = test_frame(12, LEN);

	nodes_begin();
	until_group();
	heartbeats_send(data, 27, /* awake= */ 1);
	heartbeats_send(data, 1, NODES);
	until_group();
	state = fabric_get();
	state.deaf = true;
	fabric_set(&state);
	heartbeats_send(data, 5, NODES);
	ck_assert_uint_eq(round_trip(data, LEN), 0);
	free(data);
	nodes_end();
}
END_TEST

/* The group does not work, and questions about it become rare.  The direct paths are checked as
 * often as before, also in an idle ring, which sends only heartbeats. */
START_TEST(a_direct_path_is_checked_without_a_group)
{
	struct fabric_state state;
	uint8_t *data = test_frame(11, LEN);
	uint64_t end_ns;

	nodes_begin();
	state = fabric_get();
	state.group_deaf = true;
	fabric_set(&state);
	end_ns = test_now_ns() + UINT64_C(1800000000);
	while (test_now_ns() < end_ns)
		(void) round_trip(data, LEN);
	ck_assert_uint_eq(round_trip(data, LEN), 2);
	state = fabric_get();
	state.deaf = true;
	fabric_set(&state);
	heartbeats_send(data, 5, NODES);
	ck_assert_uint_eq(round_trip(data, LEN), 0);
	free(data);
	nodes_end();
}
END_TEST

/* Frames that are sent again arrive at once, and soon all others do. */
START_TEST(a_broken_path_is_left)
{
	struct fabric_state state;
	uint8_t *data = test_frame(5, LEN);
	uint64_t end_ns;

	nodes_begin();
	until_group();
	state = fabric_get();
	state.deaf = true;
	fabric_set(&state);
	net_send(nodes[0]->net, (const uint32_t []) { 2, 3 }, 2, data, LEN);
	test_flush(nodes[0]);
	all_receive();
	ck_assert_uint_eq(nodes[1]->count, 0);
	end_ns = test_now_ns() + PATIENCE_NS;
	while (uses_fabric(nodes[0])) {
		ck_assert_uint_lt(test_now_ns(), end_ns);
		nodes[1]->count = nodes[2]->count = 0;
		net_send_again(nodes[0]->net, (const uint32_t []) { 2, 3 }, 2, data, LEN);
		test_flush(nodes[0]);
		all_receive();
		ck_assert_uint_eq(nodes[1]->count, 1);
		ck_assert_uint_eq(nodes[2]->count, 1);
	}
	nodes[1]->count = nodes[2]->count = 0;
	for (int i = 0; i < 20; i++)
		(void) round_trip(data, LEN);
	state = fabric_get();
	state.deaf = false;
	fabric_set(&state);
	until_group();
	free(data);
	nodes_end();
}
END_TEST

/* No frame is lost between a port and the next, because the others hear at once that it is gone. */
START_TEST(ports_are_opened_anew)
{
	size_t opened, rounds = 5;
	uint64_t end_ns = test_now_ns() + PATIENCE_NS * 2;
	uint8_t *data = test_frame(6, LEN);

	nodes_begin();
	for (size_t i = 0; i < rounds; i++) {
		until_group();
		opened = fabric_get().opened;
		fabric_break();
		while (fabric_get().opened < opened + NODES) {
			all_receive();
			ck_assert_uint_lt(test_now_ns(), end_ns);
		}
		ck_assert_uint_le(fabric_get().ports, NODES);
	}
	until_group();
	free(data);
	nodes_end();
}
END_TEST

/* Each new port costs registered memory, greetings and log lines. */
START_TEST(a_port_that_fails_soon_is_opened_less_often)
{
	struct fabric_state state;
	uint64_t end_ns;

	fabric_reset();
	state = fabric_get();
	state.failing = true;
	fabric_set(&state);
	nodes[0] = node_new(1);
	end_ns = test_now_ns() + UINT64_C(2500000000);
	while (test_now_ns() < end_ns)
		test_drain(nodes[0], NODE_FRAMES_MAX, 1);
	/* At once, and after 0.1, 0.3, 0.7 and 1.5 s. */
	ck_assert_uint_ge(fabric_get().opened, 2);
	ck_assert_uint_le(fabric_get().opened, 5);
	nodes[0] = test_node_free(nodes[0]);
	ck_assert_uint_eq(fabric_get().ports, 0);
}
END_TEST

START_TEST(a_node_that_starts_anew_is_greeted)
{
	struct test_options options = test_options("127.0.0.1");

	nodes_begin();
	until_group();
	options.local = nodes[1]->address;
	options.verbs = &fabric_module;
	options.verbs_group = test_address("239.192.1.1", 5405);
	nodes[1] = test_node_free(nodes[1]);
	nodes[1] = test_node_new(2, &options);
	test_introduce(nodes[1], nodes[0]);
	test_introduce(nodes[1], nodes[2]);
	/* Its first frame comes with a greeting, so the next one for it does not go to the old
	 * port. */
	net_send(nodes[1]->net, (const uint32_t []) { 1, 3 }, 2, (const uint8_t *) "x", 1);
	test_flush(nodes[1]);
	all_receive();
	nodes[0]->count = nodes[2]->count = 0;
	until_group();
	nodes_end();
}
END_TEST

START_TEST(ignored_nodes_hear_nothing)
{
	uint8_t *data = test_frame(7, LEN);
	const uint32_t ignored = 3;

	nodes_begin();
	until_group();
	net_ignore(nodes[0]->net, &ignored, 1);
	net_send(nodes[0]->net, (const uint32_t []) { 2, 3 }, 2, data, LEN);
	test_flush(nodes[0]);
	all_receive();
	ck_assert_uint_eq(nodes[1]->count, 1);
	ck_assert_uint_eq(nodes[2]->count, 0);
	free(data);
	nodes_end();
}
END_TEST

static bool
has_received(const struct test_node *node, uint64_t hash)
{
	for (size_t i = 0; i < node->count; i++)
		if (node->hash[i] == hash)
			return true;
	return false;
}

/* Sends to node 2 alone until a frame arrives over the port, or the time is over. */
static bool
direct_works_within(uint64_t time_ns)
{
	uint64_t end_ns = test_now_ns() + time_ns;
	size_t arrived = fabric_get().arrived;

	while (fabric_get().arrived == arrived && test_now_ns() < end_ns) {
		test_send(nodes[0], nodes[1], (const uint8_t *) "frame", 5);
		test_flush(nodes[0]);
		all_receive();
		nodes[1]->count = 0;
	}
	return fabric_get().arrived != arrived;
}

/* A card keeps the hardware address of the router in a route. */
START_TEST(a_route_without_answers_is_replaced)
{
	nodes_begin();
	ck_assert(direct_works_within(PATIENCE_NS));
	fabric_routes_set(/* no_routes= */ false, /* next_hop= */ 1);
	ck_assert(direct_works_within(PATIENCE_NS));
	ck_assert_uint_eq(fabric_get().opened, NODES);
	nodes_end();
}
END_TEST

START_TEST(a_failed_route_is_reported_once_and_ordered_again)
{
	fabric_reset();
	fabric_routes_set(/* no_routes= */ true, /* next_hop= */ 0);
	for (uint32_t i = 0; i < NODES; i++)
		nodes[i] = node_new(i + 1);
	test_introduce(nodes[0], nodes[1]);
	for (int i = 0; i < 100 && fabric_get().routes_ordered < 6; i++)
		ck_assert(!direct_works_within(PATIENCE_NS / 100));
	ck_assert_uint_ge(fabric_get().routes_ordered, 6);
	ck_assert_uint_eq(nodes[0]->no_route_count, 1);
	ck_assert_str_eq(nodes[0]->no_route, "node 2: No route to host");
	fabric_routes_set(/* no_routes= */ false, /* next_hop= */ 0);
	ck_assert(direct_works_within(PATIENCE_NS));
	nodes_end();
}
END_TEST

START_TEST(a_port_gets_traffic_class_and_service_level)
{
	struct test_options options = test_options("127.0.0.1");

	fabric_reset();
	options.verbs = &fabric_module;
	options.dscp = 26;
	options.service_level = 3;
	nodes[0] = test_node_new(1, &options);
	for (int i = 0; i < 10000 && fabric_get().opened == 0; i++)
		test_drain(nodes[0], NODE_FRAMES_MAX, 1);
	ck_assert_uint_eq(fabric_get().traffic_class, 104);
	ck_assert_uint_eq(fabric_get().service_level, 3);
	ck_assert_int_eq(net_dscp_set(nodes[0]->net, 46), 0);
	for (int i = 0; i < 10000 && fabric_get().opened == 1; i++)
		test_drain(nodes[0], NODE_FRAMES_MAX, 1);
	ck_assert_uint_eq(fabric_get().traffic_class, 184);
	nodes[0] = test_node_free(nodes[0]);
}
END_TEST

/* During an upgrade some nodes have another transport. */
START_TEST(a_node_without_iba_gets_udp)
{
	struct test_options options = test_options("127.0.0.1");
	uint64_t end_ns = test_now_ns() + PATIENCE_NS;
	uint8_t *data = test_frame(9, LEN);

	fabric_reset();
	nodes[0] = node_new(1);
	nodes[1] = node_new(2);
	nodes[2] = test_node_new(3, &options);
	nodes_introduce();
	/* Greetings arrive there like frames, and the ring drops them. */
	for (;;) {
		size_t before = fabric_get().requests;

		net_send(nodes[0]->net, (const uint32_t []) { 2, 3 }, 2, data, LEN);
		test_flush(nodes[0]);
		all_receive();
		ck_assert_uint_ge(nodes[1]->count, 1);
		ck_assert_uint_ge(nodes[2]->count, 1);
		ck_assert(has_received(nodes[2], test_hash(data, LEN)));
		nodes[1]->count = nodes[2]->count = 0;
		if (fabric_get().requests == before + 1)
			break;
		ck_assert_uint_lt(test_now_ns(), end_ns);
	}
	free(data);
	nodes_end();
}
END_TEST

START_TEST(greetings_survive_the_way)
{
	struct prng prng = { .state = 8 };

	for (int n = 0; n < 20000; n++) {
		uint8_t data[IBA_GREETING_BYTES], again[IBA_GREETING_BYTES];
		struct iba_greeting greeting = {
			.way = (enum iba_way) (prng_u64(&prng) % 3), .session = prng_u64(&prng),
			.question = (uint32_t) prng_u64(&prng), .to = prng_u64(&prng),
			.place = { .lid = (uint16_t) prng_u64(&prng) },
		}, got;
		size_t len = prng_u64(&prng) % sizeof data;

		iba_greeting_encode(&greeting, data);
		ck_assert(iba_greeting_is(data, sizeof data));
		ck_assert(iba_greeting_decode(data, sizeof data, &got));
		iba_greeting_encode(&got, again);
		ck_assert_mem_eq(data, again, sizeof data);
		ck_assert(!iba_greeting_decode(data, len, &got));
		data[prng_u64(&prng) % 6] ^= (uint8_t) (1 + prng_u64(&prng) % 255);
		if (iba_greeting_decode(data, sizeof data, &got))
			ck_assert_int_le(got.way, IBA_WAY_GROUP);
	}
}
END_TEST

void
test_net_iba_add(Suite *suite)
{
	TCase *tcase = tcase_create("iba");

	tcase_set_timeout(tcase, 60);
	tcase_add_test(tcase, frames_go_to_the_group_when_all_hear_it);
	tcase_add_test(tcase, large_frames_go_by_udp);
	tcase_add_test(tcase, ports_may_differ_in_size);
	tcase_add_test(tcase, without_a_group_each_gets_a_copy);
	tcase_add_test(tcase, a_path_is_checked);
	tcase_add_test(tcase, a_path_is_checked_after_a_late_answer);
	tcase_add_test(tcase, a_direct_path_is_checked_without_a_group);
	tcase_add_test(tcase, a_broken_path_is_left);
	tcase_add_test(tcase, ports_are_opened_anew);
	tcase_add_test(tcase, a_port_that_fails_soon_is_opened_less_often);
	tcase_add_test(tcase, a_node_that_starts_anew_is_greeted);
	tcase_add_test(tcase, ignored_nodes_hear_nothing);
	tcase_add_test(tcase, a_route_without_answers_is_replaced);
	tcase_add_test(tcase, a_failed_route_is_reported_once_and_ordered_again);
	tcase_add_test(tcase, a_port_gets_traffic_class_and_service_level);
	tcase_add_test(tcase, a_node_without_iba_gets_udp);
	tcase_add_test(tcase, greetings_survive_the_way);
	suite_add_tcase(suite, tcase);
}

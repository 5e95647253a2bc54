/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests when pmxcfs learns that it is alone in its group.  It runs on three nodes, and the first
 * two begin in one ring.
 */
#include <errno.h>
#include <string.h>

#include <corosync/util/units.h>
#include "exec/base/pmxcfs.h"
#include "test/support/cpg_world.h"
#include "test/support/libcheck.h"

#define NODES	3u

extern const struct cs_engine cs_engine_descriptor;

static const struct cpg_wire_name group = { .length = 12, .value = "pve_dcdb_v1" };
static const uint32_t apart[WORLD_NODES] = { 0, 1, 2 };

static struct world *world;
static struct cs_host *host;		/* of the first node */
static struct world_conn *conn[NODES];

static int
proxmox_key_get(struct cs_host *, const char *key, struct cs_value *)
{
	return strcmp(key, PMXCFS_KEY_JOINED) == 0 ? 0 : -ENOENT;
}

static void
ring_form(const uint32_t *rings, bool is_quorate)
{
	world_rings(world, rings, false);
	world_settle(world);
	host->quorum.quorate = is_quorate;
	cs_engine_descriptor.quorum(host->engine, &host->quorum);
}

static void
begin(const struct cpg_wire_name *name, bool on_proxmox)
{
	world = world_new(NODES, 1);
	host = &world->nodes[0].mock;
	if (on_proxmox)
		host->store_ops.get = proxmox_key_get;
	ring_form((const uint32_t[WORLD_NODES]) { 0, 0, 2 }, /* is_quorate= */ true);
	for (uint32_t i = 0; i < NODES; i++) {
		conn[i] = world_open(world, i, 100);
		ck_assert_int_eq(world_call(world, conn[i], CPG_CALL_JOIN, name, sizeof *name),
		    CS_OK);
	}
	world_settle(world);
	world_events_drop(conn[0]);
}

static void
end(void)
{
	world = world_free(world);
}

static void
time_pass(uint64_t span_ns)
{
	host->now_ns += span_ns;
	if (host->timer_ns == 0 || host->timer_ns > host->now_ns)
		return;
	host->timer_ns = 0;
	cs_engine_descriptor.expire(host->engine);
}

/* The only event of the first process is a change with these counts. */
static void
change_expect(uint32_t member_count, uint32_t left_count, uint32_t joined_count)
{
	struct cpg_wire_confchg head;

	ck_assert_uint_eq(conn[0]->event_count, 1);
	ck_assert_uint_eq(conn[0]->events[0].function, CPG_EVENT_CONFCHG);
	memcpy(&head, conn[0]->events[0].data, sizeof head);
	ck_assert_uint_eq(head.member_count, member_count);
	ck_assert_uint_eq(head.left_count, left_count);
	ck_assert_uint_eq(head.joined_count, joined_count);
	world_events_drop(conn[0]);
}

START_TEST(survivor_with_quorum_is_told)
{
	begin(&group, /* on_proxmox= */ true);
	world_rings(world, apart, false);
	ck_assert_uint_eq(conn[0]->event_count, 0);
	ring_form(apart, /* is_quorate= */ true);
	change_expect(1, 1, 0);
}
END_TEST

/* The node keeps its quorum, or has a ring of its own in between. */
START_TEST(newcomer_comes_in_the_same_change)
{
	begin(&group, /* on_proxmox= */ true);
	if (_i == 1)
		ring_form(apart, /* is_quorate= */ false);
	ring_form((const uint32_t[WORLD_NODES]) { 0, 1, 0 }, /* is_quorate= */ true);
	change_expect(2, 1, 1);
	time_pass(10 * SEC_NS);
	ck_assert_uint_eq(conn[0]->event_count, 0);
}
END_TEST

START_TEST(deferral_ends_without_quorum)
{
	begin(&group, /* on_proxmox= */ true);
	ring_form(apart, /* is_quorate= */ false);
	time_pass(10 * SEC_NS - 1);
	ring_form(apart, /* is_quorate= */ false);
	ck_assert_uint_eq(conn[0]->event_count, 0);
	time_pass(1);
	change_expect(1, 1, 0);
}
END_TEST

START_TEST(deferral_outlasts_a_change_of_the_ring)
{
	begin(&group, /* on_proxmox= */ true);
	ring_form(apart, /* is_quorate= */ false);
	world_rings(world, apart, /* force= */ true);
	time_pass(10 * SEC_NS);
	ck_assert_uint_eq(conn[0]->event_count, 0);
	ring_form(apart, /* is_quorate= */ false);
	change_expect(1, 1, 0);
}
END_TEST

START_TEST(own_departure_is_not_deferred)
{
	begin(&group, /* on_proxmox= */ true);
	ring_form(apart, /* is_quorate= */ false);
	ck_assert_int_eq(world_call(world, conn[0], CPG_CALL_LEAVE, &group, sizeof group), CS_OK);
	world_settle(world);
	change_expect(0, 2, 0);
	time_pass(10 * SEC_NS);
	ck_assert_uint_eq(conn[0]->event_count, 0);
}
END_TEST

START_TEST(departure_in_a_quorate_ring_is_deferred)
{
	begin(&group, /* on_proxmox= */ true);
	world_close(world, conn[1]);
	world_settle(world);
	time_pass(10 * SEC_NS - 1);
	ck_assert_uint_eq(conn[0]->event_count, 0);
	time_pass(1);
	change_expect(1, 1, 0);
}
END_TEST

START_TEST(other_programs_are_told_at_once)
{
	const struct cpg_wire_name other = { .length = 15, .value = "pve_kvstore_v1" };

	begin(_i == 0 ? &group : &other, /* on_proxmox= */ _i != 0);
	world_rings(world, apart, false);
	change_expect(1, 1, 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("cpg_pmxcfs");
	TCase *tc = tcase_create("all");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_add_checked_fixture(tc, nullptr, end);
	tcase_add_test(tc, survivor_with_quorum_is_told);
	tcase_add_loop_test(tc, newcomer_comes_in_the_same_change, 0, 2);
	tcase_add_test(tc, deferral_ends_without_quorum);
	tcase_add_test(tc, deferral_outlasts_a_change_of_the_ring);
	tcase_add_test(tc, own_departure_is_not_deferred);
	tcase_add_test(tc, departure_in_a_quorate_ring_is_deferred);
	tcase_add_loop_test(tc, other_programs_are_told_at_once, 0, 2);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed != 0;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What votequorum forecasts about its witness, compared with what happens when a half dies.  The
 * last tests are about waits: their forecast, and those for stored voters.
 */
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "exec/engines/votequorum/votequorum_engine.h"
#include "test/support/libcheck.h"
#include "test/unit/exec/engines/votequorum/votequorum_world.h"

#define STEP_MS		20u
#define SETTLE_MS	300000u		/* in which each of four nodes has had its turn to write */

static const uint32_t request_ms[] = { 0, 200, 450, 700, 1000, 1600 };
#define TIMES		(int) (sizeof request_ms / sizeof request_ms[0])

/* Returns whether that node has had quorum all the time. */
static bool
time_pass(struct world *world, uint32_t ms, uint32_t id)
{
	bool has_quorum = true;

	for (uint32_t passed = 0; passed < ms; passed += STEP_MS) {
		cluster_wait(&world->cluster, STEP_MS * MS_NS);
		messages_deliver(world);
		cluster_activate(&world->cluster, 0);
		has_quorum &= node_of(world, id)->quorum.quorate;
	}
	return has_quorum;
}

static struct world *
witnessed_new(uint32_t count)
{
	struct world *world = world_new(count == 2 ? "11" : "1111", "quorum.witness_preferred", 1);
	char id[17];

	(void) snprintf(id, sizeof id, "%016llx", (unsigned long long) witness_id_make(UINT64_MAX,
	    (const uint32_t[]) { 1, 2, 3, 4 }, count));
	key_add(world, "quorum.witness", 0, "/witness");
	key_add(world, "quorum.witness_id", 0, id);
	witness_make(&world->cluster);
	reload_without(world, 0);
	witness_wait(&world->cluster);
	return world;
}

static bool
protects(struct world *world)
{
	return vq_forecast_protects(node_of(world, 1)->instance);
}

/* The preferred half dies, so the other one has the longest wait. */
START_TEST(a_yes_is_kept)
{
	const uint32_t read_ms = request_ms[_i % TIMES], write_ms = request_ms[_i / TIMES % TIMES];
	const uint32_t count = _i < TIMES * TIMES ? 2 : 4;
	struct world *world = witnessed_new(count);
	bool was_promised;

	world->cluster.read_ns = read_ms * MS_NS;
	world->cluster.write_ns = write_ms * MS_NS;
	ck_assert(time_pass(world, SETTLE_MS + 1700 * (uint32_t) _i, 1));
	was_promised = protects(world);
	ck_assert(was_promised || read_ms > 450 || write_ms > 450);
	for (uint32_t id = 1; id <= count / 2; id++)
		cluster_down(node_of(world, id), /* clean= */ false);
	cluster_settle(&world->cluster, 0);
	ck_assert(time_pass(world, 30000, count) || !was_promised);
	world_free(world);
}
END_TEST

START_TEST(slow_storage_recovers)
{
	struct world *world = witnessed_new(2);

	world->cluster.read_ns = world->cluster.write_ns = SEC_NS;
	(void) time_pass(world, 12000, 1);
	ck_assert(!protects(world));
	(void) time_pass(world, SETTLE_MS, 1);
	world->cluster.read_ns = world->cluster.write_ns = 0;
	(void) time_pass(world, 45000, 1);
	ck_assert(protects(world));
	world_free(world);
}
END_TEST

START_TEST(a_renewal_tests_the_writes)
{
	struct world *world = witnessed_new(2);
	struct vq *vq = node_of(world, 1)->instance;

	world->cluster.write_ns = 2 * SEC_NS;
	vq_changed(vq, &(struct cs_store_change) { .key = "quorum.renew_witness",
	    .new_value = { CS_VALUE_UINT32, &(uint32_t) { 7 }, sizeof(uint32_t) } });
	(void) time_pass(world, 5000, 1);
	ck_assert(!protects(world));
	world_free(world);
}
END_TEST

START_TEST(a_half_with_an_absent_node_is_not_protected)
{
	struct world *world = witnessed_new(4);

	ck_assert(protects(world));
	cluster_down(node_of(world, 4), /* clean= */ true);
	cluster_settle(&world->cluster, 0);
	witness_wait(&world->cluster);
	ck_assert(!protects(world));
	world_free(world);
}
END_TEST

static char wait_lines[1024];

static void __attribute__((format(printf, 3, 4)))
wait_line_add(const struct cs_host *, int, const char *format, ...)
{
	const size_t used = strlen(wait_lines);
	va_list arguments;

	if (strstr(format, "Quorum waits for") != format)
		return;
	va_start(arguments, format);
	(void) vsnprintf(wait_lines + used, sizeof wait_lines - used, format, arguments);
	va_end(arguments);
}

static uint64_t
no_lease_ns(const struct cs_host *host, uint32_t node_id)
{
	return host->id == node_id ? UINT64_MAX : 0;
}

static uint64_t
never_flowed_ns(const struct cs_host *)
{
	return 0;
}

/* A far member keeps a new ring from delivering anything, so the wait begins again and again. */
START_TEST(a_wait_without_a_limit_names_none)
{
	struct world *world = witnessed_new(2);
	struct vq *vq = node_of(world, 1)->instance;
	struct cs_host_ops ops = *vq->ops;

	ops.log = wait_line_add;
	ops.lease_ns = no_lease_ns;
	ops.flowed_ns = never_flowed_ns;
	(void) time_pass(world, 5000, 1);
	vq->ops = &ops;
	cluster_settle(&world->cluster, 0);
	for (int i = 0; i < 150; i++) {
		(void) time_pass(world, STEP_MS, 1);
		ck_assert_int_lt(vq_sync_process(vq), 0);
		vq_lease_look(vq);
	}
	ck_assert_ptr_nonnull(strstr(wait_lines, "the members to confirm the new membership."));
	ck_assert_ptr_null(strstr(strstr(wait_lines, "to confirm") + 1, "to confirm"));
	world_free(world);
}
END_TEST

/* The nodes have empty disks, and are off. */
static struct world *
world_named(const char *votes, const char *name)
{
	struct world *world = world_new(votes, "unused", 0);

	key_add(world, "totem.cluster_name", 0, name);
	for (size_t i = 0; i < world->cluster.node_count; i++) {
		cluster_down(world->cluster.node[i], /* clean= */ false);
		memset(world->cluster.node[i]->file, 0, sizeof world->cluster.node[i]->file);
	}
	return world;
}

static void
nodes_start(struct world *world, const char *ids, unsigned int partition)
{
	for (const char *id = ids; *id != '\0'; id++)
		ck_assert(cluster_up(node_of(world, (uint32_t) (*id - '0'))));
	separate(world, ids, partition);
	cluster_wait(&world->cluster, 60 * SEC_NS);
}

/* The cluster whose voters are on the disks.  The first one is the example of Debian's package. */
static const struct {
	const char *name, *votes, *ids;
	bool shrinks;			/* to node 1 */
} pasts[] = {
	{ "debian", "1", "1", false }, { "other", "1", "1", false }, { "debian", "2", "1", false },
	{ "debian", "11", "12", false }, { "debian", "11", "12", true },
};

START_TEST(only_the_voters_of_the_example_are_disregarded)
{
	struct world *past = world_named(pasts[_i].votes, pasts[_i].name);
	struct world *world = world_named("111", pasts[_i].name);

	nodes_start(past, pasts[_i].ids, 0);
	if (pasts[_i].shrinks) {
		/* The keys of node 2 become the last ones. */
		const struct key name = past->key[6];

		past->key[6] = past->key[3];
		past->key[3] = name;
		reload_without(past, 3);
		cluster_down(node_of(past, 2), /* clean= */ true);
		separate(past, "1", 0);
		cluster_wait(&past->cluster, 60 * SEC_NS);
	}
	ck_assert(node_of(past, 1)->quorum.quorate);
	for (uint32_t id = 1; id <= 3; id++)
		memcpy(node_of(world, id)->file, node_of(past, 1)->file, sizeof(struct kept_file));
	nodes_start(world, "23", 1);
	ck_assert_int_eq(node_of(world, 2)->quorum.quorate, _i == 0);
	nodes_start(world, "1", 2);
	ck_assert(!node_of(world, 1)->quorum.quorate);
	world_free(past);
	world_free(world);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("votequorum_forecast");
	TCase *tcase = tcase_create("forecast");
	SRunner *runner = srunner_create(suite);
	int failed;

	suite_add_tcase(suite, tcase);
	tcase_set_timeout(tcase, 120);
	tcase_add_loop_test(tcase, a_yes_is_kept, 0, 2 * TIMES * TIMES);
	tcase_add_test(tcase, slow_storage_recovers);
	tcase_add_test(tcase, a_renewal_tests_the_writes);
	tcase_add_test(tcase, a_half_with_an_absent_node_is_not_protected);
	tcase_add_test(tcase, a_wait_without_a_limit_names_none);
	tcase_add_loop_test(tcase, only_the_voters_of_the_example_are_disregarded, 0,
	    (int) (sizeof pasts / sizeof pasts[0]));
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? 0 : 1;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests which processes and groups keep a node from consenting to the bypass, and which joins are
 * SAFE.  Random histories are compared with a model that knows names only by their index.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "test/support/cpg_world.h"
#include "test/support/libcheck.h"

#define NODES		3u
#define PLACES		6u
#define SEEDS		300u
#define STEPS		120u

extern const struct cs_engine cs_engine_descriptor;

static const uint32_t one_ring[WORLD_NODES];

static struct world_conn *
conn_open(struct world *world, uint32_t node, uint32_t pid, bool allows)
{
	const struct cpg_wire_open open = { .flags = allows ? CPG_WIRE_ALLOW_BYPASS : 0 };
	struct world_conn *conn = world_open(world, node, (pid_t) pid);

	ck_assert_int_eq(world_call(world, conn, CPG_CALL_OPEN, &open, sizeof open), CS_OK);
	return conn;
}

/* The names are the listed one without its last letter, itself, with a NUL, and with two. */
START_TEST(listed_group_forbids_the_bypass)
{
	const struct cpg_wire_name name = { .length = 9 + (uint32_t) _i, .value = "stonith-ng" };
	const uint64_t needed = _i == 1 || _i == 2 ? UINT64_MAX : 0;
	struct world *world = world_new(2, 1);
	struct world_conn *conn;

	world_rings(world, one_ring, false);
	world_settle(world);
	conn = conn_open(world, 0, 100, /* allows= */ true);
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

/* --- random histories ---------------------------------------------------------------------- */

static const char *const names[] = { "stonith-ng", "dlm:controld", "pve_dcdb_v1", "a", "ab" };
#define NAMES		(sizeof names / sizeof names[0])
#define FENCING		3u	/* Sets of names have one bit for each. */

static struct model {
	struct list {
		uint32_t names;
		char text[128];		/* empty: the key is not set */
	} allowed[NODES], forbidden[NODES];
	struct place {
		struct world_conn *conn;
		struct cpg_wire_name wire;
		uint32_t name;		/* its bit; 0: it is in no group */
		bool allows;
	} place[PLACES];
	uint32_t ring[WORLD_NODES];
	uint32_t pid_last;
} model;

static int
key_get(struct cs_host *host, const char *key, struct cs_value *to)
{
	const uint32_t node = ((struct world_node *) host)->index;
	const char *text = strcmp(key, "totem.bypass_allowed_groups") == 0
	    ? model.allowed[node].text : strcmp(key, "totem.bypass_forbidden_groups") == 0
	    ? model.forbidden[node].text : "";

	*to = (struct cs_value) { .type = CS_VALUE_STRING, .data = text, .len = strlen(text) + 1 };
	return text[0] != '\0' ? 0 : -ENOENT;
}

static void
list_draw(struct world *world, uint32_t node)
{
	static const char *const endings[] = { ",", " ", ", ", "\\x00," };
	const bool allows = world_pick(world, 2) == 0;
	struct list *list = allows ? &model.allowed[node] : &model.forbidden[node];
	size_t len = 0;

	*list = (struct list) {};
	for (size_t i = 0; i < NAMES; i++) {
		if (world_pick(world, allows ? 2 : 8) != 0)
			continue;
		list->names |= 1u << i;
		len += (size_t) snprintf(list->text + len, sizeof list->text - len, "%s%s",
		    names[i], endings[world_pick(world, 4)]);
	}
	cs_engine_descriptor.changed(world->nodes[node].mock.engine, &(struct cs_store_change) {});
}

static bool
place_objects(const struct place *place)
{
	return !place->allows && (place->name & ~model.allowed[place->conn->node].names) != 0;
}

static bool
node_forbids(uint32_t node, const struct place *place)
{
	return (place->name & (FENCING | model.forbidden[node].names)) != 0;
}

/* A join during a change of the ring is refused, and must leave no trace. */
static void
place_join(struct world *world, struct place *place)
{
	const uint32_t index = world_pick(world, 8) == 0 ? world_pick(world, 2)
	    : 2 + world_pick(world, NAMES - 2);
	const struct world_queue *sent = &world->nodes[place->conn->node].app;
	cs_error_t error;

	place->wire = world_name(names[index]);
	place->wire.length += world_pick(world, 2);
	error = world_call(world, place->conn, CPG_CALL_JOIN, &place->wire, sizeof place->wire);
	if (error == CS_ERR_TRY_AGAIN)
		return;
	ck_assert_int_eq(error, CS_OK);
	place->name = 1u << index;
	ck_assert(sent->items[sent->count - 1].safe
	    == (place_objects(place) || node_forbids(place->conn->node, place)));
}

static void
place_step(struct world *world, struct place *place)
{
	if (place->conn == nullptr) {
		place->allows = world_pick(world, 3) != 0;
		place->conn = conn_open(world, world_pick(world, NODES), ++model.pid_last,
		    place->allows);
	}
	if (place->name == 0) {
		place_join(world, place);
	} else if (world_pick(world, 2) == 0) {
		world_close(world, place->conn);
		*place = (struct place) {};
	} else if (world_call(world, place->conn, CPG_CALL_LEAVE, &place->wire, sizeof place->wire)
	    == CS_OK) {
		place->name = 0;
		world_settle(world);	/* Its next join would wait for that. */
	}
}

/* A local process counts from its call on.  All else counts when its messages have arrived. */
static void
consent_check(struct world *world, uint32_t node, bool is_settled, uint32_t seen[static 2])
{
	const uint64_t needed = world->nodes[node].mock.needed;
	bool refuses = false;

	for (const struct place *place = model.place; place < model.place + PLACES; place++) {
		if (place->conn == nullptr)
			continue;
		world_events_drop(place->conn);
		refuses |= place->conn->node == node && place_objects(place);
		refuses |= is_settled && model.ring[place->conn->node] == model.ring[node]
		    && node_forbids(node, place);
	}
	if (!refuses && !is_settled)
		return;
	ck_assert_uint_eq(needed, refuses ? UINT64_MAX : 0);
	seen[refuses]++;
}

/* Returns whether all messages have arrived. */
static bool
history_step(struct world *world)
{
	const uint32_t dice = world_pick(world, 16), node = world_pick(world, NODES);

	if (dice < 6) {
		place_step(world, &model.place[world_pick(world, PLACES)]);
	} else if (dice < 10) {
		(void) world_send(world, node);
		(void) world_deliver(world, world_pick(world, NODES));
	} else if (dice < 12) {
		list_draw(world, node);
	} else if (dice < 13) {
		model.ring[node] = world_pick(world, 2);
		world_rings(world, model.ring, false);
	} else {
		world_settle(world);
		return true;
	}
	return false;
}

START_TEST(consent_follows_processes_and_keys)
{
	uint32_t seen[2] = {};

	for (uint32_t seed = 1; seed <= SEEDS; seed++) {
		struct world *world = world_new(NODES, seed);

		model = (struct model) {};
		for (uint32_t node = 0; node < NODES; node++)
			world->nodes[node].mock.store_ops.get = key_get;
		world_rings(world, one_ring, false);
		world_settle(world);
		world->try_again = seed % 2 == 0;
		for (uint32_t step = 0; step < STEPS; step++) {
			const bool is_settled = history_step(world);

			for (uint32_t node = 0; node < NODES; node++)
				consent_check(world, node, is_settled, seen);
		}
		(void) world_free(world);
	}
	ck_assert(seen[false] > 10 * SEEDS && seen[true] > 10 * SEEDS);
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
	tcase_add_test(tc, consent_follows_processes_and_keys);
	tcase_set_timeout(tc, 60);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed != 0;
}

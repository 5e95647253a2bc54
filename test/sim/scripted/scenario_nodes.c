/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Nodes are added to the node list and removed from it while the cluster runs.
 */
#include <inttypes.h>

#include "test/sim/scripted/scenario.h"

#define LEAVE_LIMIT_NS	(20 * MS_NS)	/* the same as for a node that leaves by itself */

static size_t
rings_of(const struct sim *sim, uint32_t host)
{
	return sim->history.proc[sim->host[host].proc].period_count;
}

static bool
all_have_the_list(struct sim *sim)
{
	for (uint32_t i = 0; i < sim->node_count; i++)
		if (sim->host[i].totem != nullptr
		    && sim->host[i].list_version != sim->lists.version)
			return false;
	return true;
}

/* Returns for how long the first `count` nodes had no ring after a removal. */
static uint64_t
stop_ns(struct sim *sim, uint32_t count)
{
	uint64_t end_ns = sim->now_ns + SEC_NS, from_ns = 0;

	while (sim->now_ns < end_ns && !in_one_ring(sim, 0, count)) {
		if (from_ns == 0 && sim->history.proc[sim->host[0].proc].state
		    != TOTEM_OPERATIONAL)
			from_ns = sim->now_ns;
		sim_run_for(sim, 100 * US_NS);
	}
	ck_assert(in_one_ring(sim, 0, count));
	return from_ns == 0 ? 0 : sim->now_ns - from_ns;
}

/* The last node is removed under load.  It leaves, or the others go on without it.  Each of them
 * sees one change.  The removed node starts again with its old file, and the others notice nothing.
 * When it is added again, it is a member soon. */
START_TEST(node_is_removed)
{
	static const uint32_t sizes[] = { 2, 3, 5, 9, 32 };
	uint32_t nodes = sizes[_i / 2], last = nodes - 1;
	struct sim *sim = world(nodes, 1, 900 + (uint64_t) _i);
	size_t rings = rings_of(sim, 0);
	uint64_t took_ns;

	load_all(sim, 20, 1000);
	act_do(sim, (struct act) { .kind = ACT_REMOVE_NODE, .host = last, .value = 1 });
	load_all(sim, 20, 1000);
	ck_assert(sim_run_until(sim, all_have_the_list, SEC_NS));
	ck_assert(in_one_ring(sim, 0, nodes));
	if (_i % 2 == 0)
		host_leave(sim, &sim->host[last]);
	took_ns = stop_ns(sim, last);
	ck_assert_msg(took_ns <= LEAVE_LIMIT_NS, "%" PRIu32 " nodes: %" PRIu64 " us", nodes,
	    took_ns / US_NS);
	if (sim->host[last].totem != nullptr)
		host_kill(sim, &sim->host[last]);
	host_start(sim, &sim->host[last], HOST_INTACT);
	sim_run_for(sim, 5 * SEC_NS);
	for (uint32_t i = 0; i < last; i++)
		ck_assert_uint_eq(rings_of(sim, i), rings + 1);
	ck_assert(in_one_ring(sim, last, 1));
	act_do(sim, (struct act) { .kind = ACT_ADD_NODE, .host = last, .value = 1 });
	ck_assert_msg(sim_run_until(sim, sim_settled, 100 * MS_NS), "it is not taken back: %s",
	    check_v14_unsettled(&sim->history, false));
	ck_assert_uint_eq(rings_of(sim, 0), rings + 2);
	all_is_well(sim);
}
END_TEST

/* When a node is removed, the last one takes its slot.  That one does not count as removed, so its
 * restart costs one change. */
START_TEST(slot_passes_to_another_node)
{
	struct sim *sim = world(4, 1, 940 + (uint64_t) _i);
	struct host *heir = &sim->host[3];
	size_t rings;

	act_do(sim, (struct act) { .kind = ACT_REMOVE_NODE, .host = 2, .value = 1 });
	ck_assert(sim_run_until(sim, all_have_the_list, SEC_NS));
	host_leave(sim, &sim->host[2]);
	sim_run_for(sim, 50 * MS_NS);
	rings = rings_of(sim, 0);
	host_kill(sim, heir);
	host_start(sim, heir, HOST_INTACT);
	ck_assert_msg(sim_run_until(sim, sim_settled, 100 * MS_NS), "it is not taken back: %s",
	    check_v14_unsettled(&sim->history, false));
	ck_assert_uint_eq(rings_of(sim, 0), rings + 1);
	all_is_well(sim);
}
END_TEST

/* One machine gets 1,000 node ids, one after the other.  That fills no table, whether the other
 * nodes have a node list or learn who is there. */
START_TEST(thousand_node_ids)
{
	struct sim *sim = sim_new(&(struct sim_options) {
		.seed = 950 + (uint64_t) _i, .nodes = 3, .calm = true,
	});
	struct host *host = &sim->host[2];

	sim->learn_peers = _i == 1;
	for (uint32_t i = 0; i < 3; i++)
		host_start(sim, &sim->host[i], HOST_MISSING);
	ck_assert(sim_run_until(sim, sim_settled, SEC_NS));
	for (uint32_t id = 1000; id < 2000; id++) {
		if (id % 2 == 0)
			host_leave(sim, host);
		else
			host_kill(sim, host);
		sim->node_ids[2] = host->node_id = id;
		host_reconfigure(sim, &sim->host[0]);
		host_reconfigure(sim, &sim->host[1]);
		host_start(sim, host, HOST_INTACT);
		ck_assert_msg(sim_run_until(sim, sim_settled, 3 * SEC_NS), "node %" PRIu32
		    " stays outside: %s", id, check_v14_unsettled(&sim->history, false));
	}
	all_is_well(sim);
}
END_TEST

/* A daemon or its host crashes twice, and starts with a file that lacks the holder of a lease. */
START_TEST(promise_to_a_deleted_node)
{
	struct sim *sim = world(3, 1, 960);
	struct host *host = &sim->host[0];
	uint64_t lease_ns;

	sim->timing.silence_ns = 5 * SEC_NS;
	sim->timing_default = false;
	for (uint32_t i = 0; i < 3; i++)
		host_reconfigure(sim, &sim->host[i]);
	sim_run_for(sim, 2 * SEC_NS);
	islands(sim, 2);
	lease_ns = totem_lease_ns(sim->host[2].totem, host->node_id);
	ck_assert_uint_gt(lease_ns, host_clock(sim, host) + 4 * SEC_NS);
	nodebits_remove(&sim->lists.now, 2);
	for (uint32_t round = 0; round < 2; round++) {
		host_kill(sim, &sim->host[1]);
		act_do(sim, (struct act) { .kind = _i == 0 ? ACT_CRASH : ACT_CRASH_HOST });
		host_start(sim, host, HOST_INTACT);
		host_start(sim, &sim->host[1], HOST_INTACT);
		sim_run_for(sim, SEC_NS);
		ck_assert(in_one_ring(sim, 0, 2));
		ck_assert_uint_gt(totem_promised_ns(host->totem), lease_ns);
	}
	ck_assert_uint_lt(totem_promised_ns(host->totem), host_clock(sim, host) + 6 * SEC_NS);
	sim_free(sim);
}
END_TEST

static void
learning_set(struct sim *sim, uint32_t count, bool learns)
{
	for (uint32_t i = 0; i < count; i++) {
		totem_learning_set(sim->host[i].totem, host_clock(sim, &sim->host[i]), learns);
		host_follow_up(sim, &sim->host[i]);
	}
}

/* The last node is in no list but its own.  The others admit and block it in turn, under load.  In
 * every other run it is cut off first, and its lease must outlast the block. */
START_TEST(unlisted_node_is_admitted_and_blocked)
{
	const uint32_t nodes = 3 + (uint32_t) _i / 2 % 5, last = nodes - 1;
	struct sim *sim = world(nodes, 1, 970 + (uint64_t) _i);
	struct host *first = &sim->host[0], *guest = &sim->host[last];

	act_do(sim, (struct act) { .kind = ACT_REMOVE_NODE, .host = last, .value = 1 });
	ck_assert(sim_run_until(sim, all_have_the_list, SEC_NS));
	host_leave(sim, guest);
	sim_run_for(sim, SEC_NS);
	host_start(sim, guest, HOST_INTACT);
	for (uint32_t round = 0; round < 3; round++) {
		uint64_t lease_ns;
		size_t rings;

		learning_set(sim, last, true);
		sim_run_for(sim, 15 * SEC_NS);
		ck_assert(in_one_ring(sim, 0, nodes));
		load_all(sim, 20, 1000);
		sim_run_for(sim, dice(&sim->prng, 0, 10 * MS_NS));
		rings = rings_of(sim, 0);
		if (_i % 2 != 0)
			islands(sim, last);
		lease_ns = totem_lease_ns(guest->totem, first->node_id);
		learning_set(sim, last, false);
		for (uint32_t step = 0; step < 200; step++) {
			sim_run_for(sim, 10 * MS_NS);
			if (_i % 2 != 0 && in_one_ring(sim, 0, last)
			    && host_clock(sim, guest) < lease_ns)
				ck_assert_uint_gt(totem_promised_ns(first->totem),
				    host_clock(sim, first));
		}
		islands(sim, nodes);
		sim_run_for(sim, 30 * SEC_NS);
		ck_assert(in_one_ring(sim, 0, last) && in_one_ring(sim, last, 1));
		ck_assert_uint_eq(rings_of(sim, 0), rings + 1);
		ck_assert(!totem_peer(first->totem, guest->node_id).is_known);
	}
	act_do(sim, (struct act) { .kind = ACT_ADD_NODE, .host = last, .value = 1 });
	ck_assert(sim_run_until(sim, sim_settled, 15 * SEC_NS));
	all_is_well(sim);
}
END_TEST

TCase *
scenario_nodes(void)
{
	TCase *tc = tcase_create("node list");

	tcase_set_timeout(tc, SCENARIO_TIMEOUT_S);
	tcase_add_loop_test(tc, node_is_removed, 0, 10);
	tcase_add_loop_test(tc, slot_passes_to_another_node, 0, 2);
	tcase_add_loop_test(tc, thousand_node_ids, 0, 2);
	tcase_add_loop_test(tc, promise_to_a_deleted_node, 0, 2);
	tcase_add_loop_test(tc, unlisted_node_is_admitted_and_blocked, 0, 20);
	return tc;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Dead paths, which a third node bridges, and late ones, which another link replaces.  The limits
 * hold with and without the bypass.
 */
#include "exec/link/link.h"
#include "exec/totem/wire/wire.h"
#include "test/sim/scripted/scenario.h"

#define WAIT_NS		(500 * MS_NS)
#define KINDS		8u	/* of networks */

/* One link or two; unicast or multicast; a node list or learned peers. */
static struct sim *
cluster(uint32_t nodes, uint32_t seed)
{
	struct sim *sim = sim_new(&(struct sim_options) { .seed = 5000 + seed, .nodes = nodes,
	    .calm = true });

	sim->links.count = 1 + seed % 2;
	sim->links.local.multicast = seed / 2 % 2 != 0;
	sim->sick.bypass = seed / KINDS % 2 != 0;
	sim->learn_peers = seed % KINDS >= 6;
	return sim;
}

static struct sim *
start(struct sim *sim)
{
	for (uint32_t i = 0; i < sim->node_count; i++)
		host_start(sim, &sim->host[i], HOST_MISSING);
	ck_assert(sim_run_until(sim, sim_settled, SEC_NS));
	sim_run_for(sim, dice(&sim->chance, 100, 1500) * MS_NS);
	return sim;
}

static void
path_set(struct sim *sim, uint32_t from, uint32_t to, enum lane_fault fault, bool both)
{
	for (uint32_t link = 0; link < sim->links.count; link++) {
		network_link(sim, from, to)->lane[link].fault = fault;
		if (both)
			network_link(sim, to, from)->lane[link].fault = fault;
	}
}

static uint32_t
via(const struct sim *sim, uint32_t from, uint32_t to)
{
	return totem_peer(sim->host[from].totem, sim->host[to].node_id).bridge;
}

/* All nodes send full frames, and all have them in time. */
#define FLOWS(sim) do { \
	load_all(sim, 2, 4000); \
	ck_assert_msg(sim_run_until(sim, sim_settled, WAIT_NS), "late: %s", (sim)->check.what); \
} while (0)

static void
stays_whole(struct sim *sim, uint64_t span_ns)
{
	const uint64_t change_ns = sim->last_change_ns, end_ns = sim->now_ns + span_ns;

	while (sim->now_ns < end_ns) {
		FLOWS(sim);
		sim_run_for(sim, 200 * MS_NS);
	}
	ck_assert_uint_eq(sim->last_change_ns, change_ns);
}

/* The host leaves, dies with last words, or restarts before anybody knows.  Each ring of another
 * node meanwhile has all the others. */
static void
restart(struct sim *sim, struct host *host, uint32_t how)
{
	const size_t first = sim->history.ring_count;

	if (how == 0)
		host_leave(sim, host);
	else if (how == 1)
		host_last_words(sim, host);
	host_kill(sim, host);
	if (how < 2)
		FLOWS(sim);
	host_start(sim, host, HOST_INTACT);
	FLOWS(sim);
	for (size_t i = first; i < sim->history.ring_count; i++) {
		const struct ring *ring = &sim->history.ring[i];
		size_t others = 0;

		for (size_t k = 0; k < ring->member_count; k++)
			others += ring->member[k] != host->proc;
		ck_assert_msg(others == 0 || others == sim->node_count - 1, "a member was lost");
	}
}

/* Each ordered pair of five nodes, in one direction and in both, dropped and rejected.  The fault
 * meets frames that have their number, or an idle ring. */
START_TEST(dead_pair_is_bridged)
{
	const uint32_t i = (uint32_t) _i, a = i % 5, b = (a + 1 + i / 5 % 4) % 5;
	const bool both = i / 20 % 2 != 0;
	struct sim *sim = start(cluster(5, i + i / 8));
	const uint64_t change_ns = sim->last_change_ns;

	load_all(sim, i % 3 * 10, 5000);
	sim_run_for(sim, MS_NS);
	path_set(sim, a, b, i / 40 % 2 != 0 ? LANE_REJECTS : LANE_CUT, both);
	sim_run_for(sim, i % 3 == 0 ? 3 * SEC_NS : 0);
	stays_whole(sim, 3 * SEC_NS);
	for (uint32_t k = 0; k < 25; k++)
		ck_assert((via(sim, k / 5, k % 5) != 0) == (k == 5 * a + b
		    || (both && k == 5 * b + a)));
	path_set(sim, a, b, LANE_SOUND, both);
	stays_whole(sim, 2500 * MS_NS);
	ck_assert(via(sim, a, b) == 0 && via(sim, b, a) == 0);
	ck_assert_uint_eq(sim->last_change_ns, change_ns);
	all_is_well(sim);
}
END_TEST

/* The fault is there at the start, or comes just before the first restart. */
START_TEST(restarts_beside_a_dead_pair)
{
	const uint32_t i = (uint32_t) _i, a = i % 5, b = (a + 1 + i / 5 % 4) % 5;
	struct sim *sim = cluster(5, i + i / 8);

	if (i % 3 != 0)
		(void) start(sim);
	path_set(sim, a, b, i / 40 % 2 != 0 ? LANE_REJECTS : LANE_CUT, i / 20 % 2 != 0);
	if (i % 3 == 0)
		(void) start(sim);
	for (uint32_t k = 0; k < 5; k++) {
		restart(sim, &sim->host[(i / 7 + k) % 5], (uint32_t) dice(&sim->chance, 0, 2));
		sim_run_for(sim, dice_scaled(&sim->chance, MS_NS, 2 * SEC_NS));
	}
	all_is_well(sim);
}
END_TEST

/* A node reaches a single other one, or hears only that one, or both. */
START_TEST(one_neighbour_is_enough)
{
	static const uint32_t sizes[] = { 3, 5, 9, 16 };
	const uint32_t i = (uint32_t) _i, count = sizes[i / 3 % 4], lone = i % count;
	struct sim *sim = start(cluster(count, i));
	const uint32_t neighbour = (lone + (uint32_t) dice(&sim->chance, 1, count - 1)) % count;

	for (uint32_t k = 0; k < count; k++)
		if (k != lone && k != neighbour)
			path_set(sim, i % 3 == 0 ? k : lone, i % 3 == 0 ? lone : k, LANE_CUT,
			    i % 3 == 2);
	stays_whole(sim, SEC_NS);
	restart(sim, &sim->host[lone], i / 12 % 3);
	all_is_well(sim);
}
END_TEST

static struct sim *
bridged(uint32_t nodes, uint32_t seed)
{
	struct sim *sim = start(cluster(nodes, seed));

	path_set(sim, 0, 1, seed % 3 == 0 ? LANE_REJECTS : LANE_CUT, true);
	stays_whole(sim, SEC_NS);
	ck_assert(via(sim, 0, 1) != 0);
	return sim;
}

START_TEST(bridge_dies)
{
	struct sim *sim = bridged(4, (uint32_t) _i);
	struct host *bridge = network_find(sim, via(sim, 0, 1));
	const size_t rings = sim->history.ring_count;

	host_kill(sim, bridge);
	bridge->up = _i / 8 % 2 != 0;
	ck_assert_uint_le(repair_ns(sim, 5 * SEC_NS), bridge->up ? WAIT_NS : SEC_NS);
	ck_assert_uint_eq(sim->history.ring_count, rings + 1);
	ck_assert(via(sim, 0, 1) != 0 && via(sim, 0, 1) != bridge->node_id);
	all_is_well(sim);
}
END_TEST

START_TEST(last_words_are_bridged)
{
	struct sim *sim = bridged(3, (uint32_t) _i);

	host_last_words(sim, &sim->host[0]);
	host_kill(sim, &sim->host[0]);
	sim_run_for(sim, 10 * MS_NS);
	ck_assert(in_one_ring(sim, 1, 2));
	ck_assert(totem_peer(sim->host[1].totem, sim->node_ids[0]).has_ended);
	all_is_well(sim);
}
END_TEST

/* The second hop carries only small frames, of which the sender's own paths show nothing. */
START_TEST(bridge_is_narrow)
{
	struct sim *sim = start(cluster(3, (uint32_t) _i));

	sim->links.narrow_bytes = 700;
	path_set(sim, 2, 1, LANE_NARROW, false);
	sim_run_for(sim, 5 * SEC_NS);
	path_set(sim, 0, 1, LANE_CUT, true);
	FLOWS(sim);
	stays_whole(sim, SEC_NS);
	ck_assert_uint_eq(sim->result.count[COUNT_CONDEMNED], 0);
	all_is_well(sim);
}
END_TEST

static uint64_t bridge_frames;

static enum sim_verdict
bridge_frames_count(struct sim *sim, uint32_t from, uint32_t to, const uint8_t *data, size_t len)
{
	struct wire_header header;

	(void) sim, (void) from, (void) to;
	bridge_frames += wire_open(data, len, true, &header) == TOTEM_ACCEPTED
	    && (header.third != 0 || (header.flags & WIRE_FLAG_BRIDGE_PROBE) != 0);
	return FRAME_PASS;
}

/* An idle ring sends nothing for bridges, and a dead host causes a few frames for each node. */
START_TEST(bridges_cost_little)
{
	const uint32_t count = _i == 0 ? 5 : 32;
	struct sim *sim = start(cluster(count, 0));

	bridge_frames = 0;
	sim->filter = bridge_frames_count;
	sim_run_for(sim, 3 * SEC_NS);
	ck_assert_uint_eq(bridge_frames, 0);
	host_kill(sim, &sim->host[1]);
	sim->host[1].up = false;
	sim_run_for(sim, 5 * SEC_NS);
	ck_assert_uint_le(bridge_frames, 80 * count);
	all_is_well(sim);
}
END_TEST

/* Sets of hosts.  The remaining ones stand for 0.6.0, which accepts both kinds. */
static uint32_t old_hosts, new_hosts;

/* test_wire_level.c shows that the core uses nothing of a refused frame, even a relayed one. */
static enum sim_verdict
old_hosts_refuse(struct sim *sim, uint32_t, uint32_t to, const uint8_t *data, size_t len)
{
	struct wire_header header;

	if ((new_hosts >> to & 1) == 0 || wire_open(data, len, false, &header) != TOTEM_ACCEPTED)
		return FRAME_PASS;
	return (old_hosts >> network_find(sim, header.sender)->index & 1) != 0 ? FRAME_DROP
	    : FRAME_PASS;
}

static uint32_t
ring_hosts(struct sim *sim, uint32_t host)
{
	size_t count;
	const struct totem_member *members = totem_members(sim->host[host].totem, &count);
	uint32_t set = 0;

	for (size_t i = 0; i < count; i++)
		set |= 1u << network_find(sim, members[i].node_id)->index;
	return set;
}

/* One ring has all new hosts, and another all old ones.  Each ring delivers, and stays as it is.  A
 * host of 0.6.0 that restarts joins the ring that it meets first. */
static void
releases_settle(struct sim *sim, bool may_have_moved)
{
	const uint32_t between = ((1u << sim->node_count) - 1) & ~old_hosts & ~new_hosts;
	uint64_t change_ns;

	sim_run_for(sim, 3 * SEC_NS);
	change_ns = sim->last_change_ns;
	load_all(sim, 2, 4000);
	sim_run_for(sim, 5 * SEC_NS);
	ck_assert_msg(sim->check.failed == 0, "%s", sim->check.what);
	ck_assert_uint_eq(sim->last_change_ns, change_ns);
	ck_assert_pstr_eq(check_v14_unsettled(&sim->history, true), nullptr);
	ck_assert_pstr_eq(check_v14_undelivered(&sim->history), nullptr);
	for (uint32_t i = 0; i < sim->node_count; i++) {
		const uint32_t set = ring_hosts(sim, i), own = set & ~between;

		ck_assert(own == old_hosts || own == new_hosts);
		ck_assert(own != 0 || (set & between) == between);
		ck_assert(may_have_moved || (set & between) == 0 || (set & between) == between);
	}
}

/* Each way to give five hosts three releases.  The new hosts are upgraded in turn while old ones
 * remain, and then each host restarts. */
START_TEST(refused_release_leaves_stable_rings)
{
	struct sim *sim = start(cluster(5, (uint32_t) _i));
	uint32_t upgraded = 0;

	old_hosts = new_hosts = 0;
	for (uint32_t i = 0, digits = (uint32_t) _i; i < 5; i++, digits /= 3) {
		old_hosts |= (uint32_t) (digits % 3 == 1) << i;
		upgraded |= (uint32_t) (digits % 3 == 2) << i;
	}
	sim->filter = old_hosts_refuse;
	for (uint32_t turn = 0; turn < 10; turn++) {
		struct host *host = &sim->host[turn % 5];

		if (turn < 5 && (upgraded >> turn & 1) == 0)
			continue;
		host_leave(sim, host);
		host_kill(sim, host);
		sim_run_for(sim, 300 * MS_NS);
		new_hosts |= upgraded & 1u << host->index;
		host_start(sim, host, HOST_INTACT);
		releases_settle(sim, /* may_have_moved= */ turn >= 5);
	}
	old_hosts = 0;
	all_is_well(sim);
}
END_TEST

/* No token and no message takes the dead paths of a large idle ring. */
START_TEST(idle_paths_are_found)
{
	struct sim *sim = start(cluster(48, 0));

	sim_run_for(sim, 2 * SEC_NS);
	for (uint32_t to = 5; to < 48; to += 8)
		path_set(sim, 1, to, LANE_CUT, /* both= */ false);
	sim_run_for(sim, 10 * SEC_NS);
	for (uint32_t to = 5; to < 48; to += 8)
		ck_assert_uint_ne(via(sim, 1, to), 0);
	all_is_well(sim);
}
END_TEST

/* Two links, of which the preferred one suddenly takes so long in each direction. */
static struct sim *
cluster_delayed(uint32_t seed, enum totem_link_mode mode, uint64_t delay_ns)
{
	struct sim *sim = cluster(3, 2 * seed + 1);

	sim->links.local.mode = mode;
	start(sim)->links.extra_ns[0] = delay_ns;
	load_all(sim, 2, 4000);
	sim_run_for(sim, 3 * SEC_NS);
	return sim;
}

static void
first_link_stays(struct sim *sim, bool in_use, uint64_t span_ns)
{
	for (uint64_t end_ns = sim->now_ns + span_ns; sim->now_ns < end_ns;) {
		for (uint32_t i = 0; i < 3; i++)
			ck_assert_int_eq(totem_path(sim->host[i].totem,
			    sim->host[(i + 1) % 3].node_id, 0).in_use, in_use);
		sim_run_for(sim, 50 * MS_NS);
	}
}

/* The late link is still a reserve, and gets its priority back when it has recovered. */
START_TEST(late_link_is_avoided)
{
	const enum totem_link_mode mode = _i < 6 ? TOTEM_PASSIVE : TOTEM_ROUND_ROBIN;
	struct sim *sim = cluster_delayed((uint32_t) _i, mode, 500 * MS_NS << _i % 3);
	const uint64_t change_ns = sim->last_change_ns;

	stays_whole(sim, 10 * SEC_NS);
	if (mode == TOTEM_PASSIVE)
		first_link_stays(sim, /* in_use= */ false, 35 * SEC_NS);
	if (_i % 3 == 0) {
		network_link(sim, 0, 1)->lane[1].fault = LANE_CUT;
		sim_run_for(sim, 4 * SEC_NS);
		ck_assert(totem_path(sim->host[0].totem, sim->host[1].node_id, 0).in_use);
		network_link(sim, 0, 1)->lane[1].fault = LANE_SOUND;
	}
	sim->links.extra_ns[0] = 0;
	sim_run_for(sim, 35 * SEC_NS);
	first_link_stays(sim, /* in_use= */ true, SEC_NS);
	ck_assert_uint_eq(sim->last_change_ns, change_ns);
	all_is_well(sim);
}
END_TEST

START_TEST(further_link_keeps_its_priority)
{
	struct sim *sim = cluster_delayed((uint32_t) _i, TOTEM_PASSIVE, 25 * MS_NS << _i);

	first_link_stays(sim, /* in_use= */ true, 10 * SEC_NS);
	host_pause(sim, &sim->host[1]);
	sim_run_for(sim, SEC_NS);
	host_resume(sim, &sim->host[1]);
	sim_run_for(sim, 2 * SEC_NS);
	first_link_stays(sim, /* in_use= */ true, 5 * SEC_NS);
	all_is_well(sim);
}
END_TEST

/* A probe through a bridge begins our own search at once.  After many rounds without an answer it
 * only asks for one round in each heartbeat, or both ends would flood a slow path. */
START_TEST(late_probes_restart_no_search)
{
	const struct routing routing = { .now_ns = 10 * SEC_NS, .heartbeat_ns = 100 * MS_NS,
	    .member_count = 3 };
	struct paths fresh = { .bridge = { .round = 4, .silent = 4, .round_ns = routing.now_ns } };
	struct paths weary = { .bridge = { .round = 40, .silent = 8, .round_ns = routing.now_ns } };

	bridge_offer(&routing, &fresh, 3, /* is_probe= */ true);
	ck_assert_uint_eq(fresh.bridge.silent, 0);
	ck_assert_uint_eq(fresh.bridge.next_ns, routing.now_ns);
	bridge_offer(&routing, &weary, 3, /* is_probe= */ true);
	ck_assert_uint_eq(weary.bridge.via, 3);
	ck_assert_uint_eq(weary.bridge.silent, 8);
	ck_assert_uint_eq(weary.bridge.next_ns, routing.now_ns + routing.heartbeat_ns);
}
END_TEST

TCase *
scenario_bridge(void)
{
	TCase *tc = tcase_create("bridge");

	tcase_set_timeout(tc, SCENARIO_TIMEOUT_S);
	tcase_add_loop_test(tc, dead_pair_is_bridged, 0, 80);
	tcase_add_loop_test(tc, restarts_beside_a_dead_pair, 0, 80);
	tcase_add_loop_test(tc, one_neighbour_is_enough, 0, 36);
	tcase_add_loop_test(tc, bridge_dies, 0, 2 * KINDS);
	tcase_add_loop_test(tc, last_words_are_bridged, 0, KINDS);
	tcase_add_loop_test(tc, bridge_is_narrow, 0, KINDS);
	tcase_add_loop_test(tc, bridges_cost_little, 0, 2);
	tcase_add_loop_test(tc, refused_release_leaves_stable_rings, 0, 243);
	tcase_add_test(tc, late_probes_restart_no_search);
	tcase_add_test(tc, idle_paths_are_found);
	tcase_add_loop_test(tc, late_link_is_avoided, 0, 9);
	tcase_add_loop_test(tc, further_link_keeps_its_priority, 0, 4);
	return tc;
}

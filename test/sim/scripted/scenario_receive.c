/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Scenarios with members that get tokens but no messages, or no large ones, and with a member whose
 * messages reach no other node.
 */
#include "exec/link/link.h"
#include "exec/totem/wire/wire.h"
#include "test/sim/scripted/scenario.h"

static uint32_t outcast;

/* Whether all nodes but `outcast`, and but those on another island, are in one ring without it. */
static bool
without_outcast(struct sim *sim)
{
	const struct period *first = nullptr;
	uint32_t count = 0;

	for (uint32_t i = 0; i < sim->node_count; i++) {
		const struct proc *proc = &sim->history.proc[sim->host[i].proc];
		const struct period *period = history_period(&sim->history, sim->host[i].proc);

		if (i == outcast || sim->host[i].island != 0)
			continue;
		count++;
		if (first == nullptr)
			first = period;
		if (proc->state != TOTEM_OPERATIONAL || period == nullptr
		    || period->ring != first->ring)
			return false;
	}
	return sim->history.ring[first->ring].member_count == count;
}

/* Frames above a size do not reach one node.  All others must go on without it, whichever of them
 * notices this first.  When the frames reach the node again, it must return. */
START_TEST(large_frames_lost_to_one)
{
	struct sim *sim = world(5, 1, 300 + (uint64_t) _i);

	outcast = 2;
	sim->host[outcast].bytes_max = 400;
	load_all(sim, 5, 1200);
	ck_assert(sim_run_until(sim, without_outcast, 4 * SEC_NS));
	sim->host[outcast].bytes_max = 0;
	ck_assert(sim_run_until(sim, sim_settled, 6 * SEC_NS));
	all_is_well(sim);
}
END_TEST

/* Another member is lost as well.  In RECOVERY the others send the outcast what it lacks, which
 * fails, so RECOVERY must end, too. */
START_TEST(large_frames_lost_in_recovery)
{
	struct sim *sim = world(5, 1, 320 + (uint64_t) _i);

	outcast = 2;
	sim->host[outcast].bytes_max = 400;
	load(sim, (uint32_t) _i % 2, 3, 1200);
	sim_run_for(sim, 100 * MS_NS);
	islands(sim, 4);
	ck_assert(sim_run_until(sim, without_outcast, 4 * SEC_NS));
	islands(sim, UINT32_MAX);
	sim->host[outcast].bytes_max = 0;
	ck_assert(sim_run_until(sim, sim_settled, 6 * SEC_NS));
	all_is_well(sim);
}
END_TEST

static enum sim_verdict
unheard(struct sim *, uint32_t from, uint32_t, const uint8_t *data, size_t len)
{
	return from == outcast && len > FRAME_TYPE_AT && data[FRAME_TYPE_AT] == WIRE_DATA ?
	    FRAME_DROP : FRAME_PASS;
}

/* A member's messages reach no other node.  The members that do not get them must not be given
 * up. */
START_TEST(messages_get_out_to_nobody)
{
	struct sim *sim = world(4, 1, 340 + (uint64_t) _i);

	outcast = (uint32_t) _i % 4;
	sim->filter = unheard;
	load(sim, outcast, 1, 1000);
	ck_assert(sim_run_until(sim, without_outcast, 5 * SEC_NS));
	sim->filter = nullptr;
	ck_assert(sim_run_until(sim, sim_settled, 6 * SEC_NS));
	all_is_well(sim);
}
END_TEST

static uint32_t unheard_from, unheard_to;

static enum sim_verdict
one_way(struct sim *, uint32_t from, uint32_t to, const uint8_t *data, size_t len)
{
	if (from == unheard_from && to == unheard_to)
		return FRAME_DROP;
	return to == outcast && len > FRAME_TYPE_AT && data[FRAME_TYPE_AT] == WIRE_DATA ?
	    FRAME_DROP : FRAME_PASS;
}

static bool
sender_is_done(struct sim *sim)
{
	const struct proc *sender = &sim->history.proc[sim->host[(outcast + 1) % 4].proc];

	return sender->own_delivered == sender->submit_count;
}

/* In addition one node does not hear another one.  The nodes may end in several rings, but each
 * must be in a ring. */
START_TEST(data_lost_to_one_and_a_cut)
{
	struct sim *sim = world(4, 1, 380 + (uint64_t) _i);

	unheard_from = (uint32_t) _i % 4;
	unheard_to = (unheard_from + 1 + (uint32_t) _i / 4 % 3) % 4;
	outcast = (uint32_t) _i / 12;
	sim->filter = one_way;
	sim->no_bridges = true;
	load(sim, (outcast + 1) % 4, 1, 1000);
	sim_run_for(sim, 8 * SEC_NS);
	ck_assert_msg(sim_run_until(sim, sender_is_done, 2 * SEC_NS), "nothing is delivered");
	sim->filter = nullptr;
	ck_assert(sim_run_until(sim, sim_settled, 12 * SEC_NS));
	all_is_well(sim);
}
END_TEST

static uint32_t site_first;	/* the hosts from this one on are the second site */

static enum sim_verdict
large_between_sites(struct sim *, uint32_t from, uint32_t to, const uint8_t *, size_t len)
{
	return (from < site_first) != (to < site_first) && len > 400 ? FRAME_DROP : FRAME_PASS;
}

static bool
each_site_has_a_ring(struct sim *sim)
{
	return in_one_ring(sim, 0, site_first)
	    && in_one_ring(sim, site_first, sim->node_count - site_first);
}

/* Large frames are lost between two sites.  The nodes of one site hear each other well, so they
 * must stay together and not be given up one after the other. */
START_TEST(large_frames_lost_between_sites)
{
	const uint32_t kind = 3 * (uint32_t) _i;	/* so that nodes and sites vary */
	struct sim *sim = world(4 + kind % 4, 1, 440 + kind);
	uint32_t apart = 0;

	site_first = 1 + kind / 4 % (sim->node_count - 1);
	sim->filter = large_between_sites;
	load(sim, kind / 2 % sim->node_count, 1, 1200);
	ck_assert(sim_run_until(sim, each_site_has_a_ring, 7 * SEC_NS));
	for (uint32_t tenth = 0; tenth < 600; tenth++) {
		if (tenth % 20 == 0)
			load_all(sim, 1, 1200);
		sim_run_for(sim, 100 * MS_NS);
		apart += each_site_has_a_ring(sim);
	}
	ck_assert_msg(apart > 330, "each site had a ring in %u of 600 moments", apart);
	sim->filter = nullptr;
	ck_assert(sim_run_until(sim, sim_settled, 161 * SEC_NS));
	all_is_well(sim);
}
END_TEST

/* One node gets no large frames for a long time, while all nodes send them.  The interruptions for
 * the other nodes must become rarer and rarer. */
START_TEST(large_frames_lost_for_long)
{
	struct sim *sim = world(4, 1, 360);
	const struct proc *other = &sim->history.proc[sim->host[0].proc];
	uint32_t waiting = 0;

	outcast = 2;
	sim->host[outcast].bytes_max = 400;
	for (uint32_t tenth = 0; tenth < 3000; tenth++) {
		if (tenth % 10 == 0)
			load(sim, tenth / 10 % 3 == 2 ? 3 : tenth / 10 % 3, 1, 1200);
		sim_run_for(sim, 100 * MS_NS);
		waiting += other->own_delivered != other->submit_count;
	}
	ck_assert_msg(waiting < 200, "something waited in %u of 3,000 moments", waiting);
	sim->host[outcast].bytes_max = 0;
	ck_assert(sim_run_until(sim, sim_settled, 161 * SEC_NS));
	all_is_well(sim);
}
END_TEST

#define VOTING_SILENCE_NS (5500 * MS_NS)

static struct {
	uint32_t bytes;
	bool in, out;
} narrow;

static enum sim_verdict
large_around_outcast(struct sim *, uint32_t from, uint32_t to, const uint8_t *, size_t len)
{
	const bool is_hit = (narrow.in && to == outcast) || (narrow.out && from == outcast);

	return is_hit && len > narrow.bytes ? FRAME_DROP : FRAME_PASS;
}

/* Of `count` nodes with one vote each, so many run.  The paths of one then carry only small
 * packets.  `kind` chooses the node, the directions and the size, of which the smaller one also
 * stops the commit messages. */
static struct sim *
narrow_prepare(uint32_t count, uint32_t running, uint32_t kind)
{
	struct sim *sim = sim_new(&(struct sim_options) { .seed = 900 + kind, .nodes = count,
	    .calm = true });

	sim->timing_default = false;
	sim->timing.silence_ns = VOTING_SILENCE_NS;
	for (uint32_t i = 0; i < running; i++) {
		host_start(sim, &sim->host[i], HOST_MISSING);
		totem_votes_set(sim->host[i].totem, count, nullptr, nullptr, 0);
	}
	sim_run_for(sim, 2 * SEC_NS);
	ck_assert(in_one_ring(sim, 0, running));
	narrow.in = kind % 3 != 0;
	narrow.out = kind % 3 != 1;
	narrow.bytes = kind / 3 % 2 == 0 ? 170 : 470;
	outcast = kind / 6;
	sim->filter = large_around_outcast;
	return sim;
}

/* That fault lasts for this time in a cluster of three, while all send large messages.  A long
 * quarantine ends it sooner. */
static struct sim *
narrow_for(uint32_t running, uint32_t kind, uint64_t span_ns)
{
	struct sim *sim = narrow_prepare(3, running, kind);

	for (uint64_t done_ns = 0; done_ns < span_ns && sim_apart_ns(sim) < 15 * SEC_NS;
	    done_ns += 500 * MS_NS) {
		load_all(sim, 1, 1200);
		sim_run_for(sim, 500 * MS_NS);
	}
	sim->filter = nullptr;
	return sim;
}

/* A fault that would exclude nobody as a total outage excludes nobody as a partial one. */
START_TEST(small_packets_for_a_moment)
{
	struct sim *sim = narrow_for(3, (uint32_t) _i, 5 * SEC_NS);

	sim_run_for(sim, 2 * SEC_NS);
	ck_assert_uint_eq(sim->result.count[COUNT_SHRUNK], 0);
	all_is_well(sim);
}
END_TEST

START_TEST(small_packets_of_a_needed_member)
{
	struct sim *sim = narrow_for(2, (uint32_t) _i, 20 * SEC_NS);

	sim_run_for(sim, 2 * SEC_NS);
	ck_assert_uint_eq(sim->result.count[COUNT_SHRUNK], 0);
	all_is_well(sim);
}
END_TEST

/* The node is in a long quarantine when its fault ends and another host dies.  It must be in the
 * very next ring. */
START_TEST(small_packets_then_needed)
{
	struct sim *sim = narrow_for(3, (uint32_t) _i, 100 * SEC_NS);
	struct host *dead = &sim->host[outcast == 2 ? 0 : 2];
	const uint32_t first = dead->index == 0;
	const struct proc *survivor = &sim->history.proc[sim->host[3 - outcast - dead->index].proc];
	const size_t rings = survivor->period_count;

	ck_assert_uint_gt(sim_apart_ns(sim), VOTING_SILENCE_NS + SEC_NS);
	dead->up = false;
	host_kill(sim, dead);
	sim_run_for(sim, VOTING_SILENCE_NS + SEC_NS);
	ck_assert(in_one_ring(sim, first, 2));
	ck_assert_uint_eq(survivor->period_count, rings + 1);
	all_is_well(sim);
}
END_TEST

/* Whether the last ring of that host has that member. */
static bool
ring_has(const struct sim *sim, const struct host *host, uint32_t index)
{
	const struct period *period = history_period(&sim->history, host->proc);
	const struct ring *ring = &sim->history.ring[period->ring];

	for (uint32_t i = 0; i < ring->member_count; i++)
		if (ring->member[i] == sim->host[index].proc)
			return true;
	return false;
}

/* Each pause of another member hides the fault, and in a ring of three it makes the faulty member
 * necessary for quorum.  Only the first pause may restart the deadline, and the paused member must
 * stay.  A step takes 0.1 s, and a pause begins every 5 s. */
START_TEST(small_packets_beside_pauses)
{
	static const uint32_t lengths[] = { 7, 10, 20 };
	const uint32_t kind = (uint32_t) _i % 18, length = lengths[_i / 18 % 3];
	const uint32_t first = (_i / 2 + _i / 18) % 2 == 0 ? 15 : 40, count = _i < 54 ? 3 : 5;
	struct sim *sim = narrow_prepare(count, count, kind);
	struct host *paused = &sim->host[(outcast + 1 + kind % 2) % 3];
	const struct host *steady = &sim->host[3 - outcast - paused->index];
	const uint64_t step_max = (5 * VOTING_SILENCE_NS / 2 + SEC_NS) / (100 * MS_NS);

	load_all(sim, 1, 1200);
	for (uint32_t step = 0; step < step_max && ring_has(sim, steady, outcast); step++) {
		if (step >= first && (step - first) % 50 == 0)
			host_pause(sim, paused);
		if (step >= first && (step - first) % 50 == length)
			host_resume(sim, paused);
		sim_run_for(sim, 100 * MS_NS);
		ck_assert_msg(ring_has(sim, steady, paused->index), "a pause excludes a member");
	}
	ck_assert_msg(!ring_has(sim, steady, outcast), "the faulty member stays too long");
	host_resume(sim, paused);
	sim->filter = nullptr;
	ck_assert(sim_run_until(sim, sim_settled, 30 * SEC_NS));
	all_is_well(sim);
}
END_TEST

static enum sim_verdict
narrow_between_sites(struct sim *, uint32_t from, uint32_t to, const uint8_t *, size_t len)
{
	return (from < site_first) != (to < site_first) && len > narrow.bytes ? FRAME_DROP
	    : FRAME_PASS;
}

/* With votes, the site of three nodes must go on without the other two, whichever of them sends. */
START_TEST(small_packets_between_sites)
{
	struct sim *sim = sim_new(&(struct sim_options) { .seed = 930 + (uint64_t) _i, .nodes = 5,
	    .calm = true });
	uint32_t apart = 0;

	sim->timing_default = false;
	sim->timing.silence_ns = VOTING_SILENCE_NS;
	for (uint32_t i = 0; i < 5; i++) {
		host_start(sim, &sim->host[i], HOST_MISSING);
		totem_votes_set(sim->host[i].totem, 5, nullptr, nullptr, 0);
	}
	sim_run_for(sim, 2 * SEC_NS);
	site_first = 2 + (uint32_t) _i % 2;
	narrow.bytes = _i / 2 % 2 == 0 ? 170 : 470;
	sim->filter = narrow_between_sites;
	for (uint32_t half = 0; half < 240; half++) {
		load(sim, (half + (uint32_t) _i / 4) % 5, 1, 1200);
		sim_run_for(sim, 500 * MS_NS);
		apart += in_one_ring(sim, site_first == 2 ? 2 : 0, 3);
	}
	ck_assert_msg(apart > 90, "the larger site had a ring in %u of 240 moments", apart);
	sim->filter = nullptr;
	ck_assert(sim_run_until(sim, sim_settled, 161 * SEC_NS));
	all_is_well(sim);
}
END_TEST

/* A switch forwards no multicast for a moment. */
START_TEST(data_lost_everywhere_for_a_moment)
{
	struct sim *sim = narrow_for(3, 0, 0);

	for (uint32_t i = 0; i < 3; i++) {
		sim->host[i].type_lost = WIRE_DATA;
		sim->host[i].type_lost_ppm = MILLION;
	}
	load_all(sim, 1, 300);
	sim_run_for(sim, 4 * SEC_NS);
	for (uint32_t i = 0; i < 3; i++)
		sim->host[i].type_lost = 0;
	sim_run_for(sim, SEC_NS);
	ck_assert_uint_eq(sim->result.count[COUNT_SHRUNK], 0);
	all_is_well(sim);
}
END_TEST

/* Pacemaker takes the return of its own message for proof that each member has it.  So a member
 * that is kept although it gets no messages must stop the delivery on all others. */
START_TEST(kept_member_stops_delivery)
{
	struct sim *sim = narrow_for(2, 0, 0);
	const struct proc *sender = &sim->history.proc[sim->host[0].proc];
	uint32_t delivered;

	sim->host[1].type_lost = WIRE_DATA;
	sim->host[1].type_lost_ppm = MILLION;
	for (uint32_t i = 0; i < 2; i++) {
		delivered = sender->own_delivered;
		workload_want(sim, &sim->host[0], 100, /* safe= */ false);
		host_flush(sim, &sim->host[0]);
		sim_run_for(sim, 2500 * MS_NS);
	}
	ck_assert_uint_eq(sender->own_delivered, delivered);
	ck_assert(in_one_ring(sim, 0, 2));
	sim->host[1].type_lost = 0;
	all_is_well(sim);
}
END_TEST

static uint32_t
mtu_of_first(const struct sim *sim)
{
	return totem_path(sim->host[0].totem, sim->node_ids[1], 0).mtu;
}

static bool
search_has_risen(struct sim *sim)
{
	return mtu_of_first(sim) > 1000 && mtu_of_first(sim) < 1500;
}

/* The limit of two paths falls, and falls again below the size that the search has just confirmed.
 * The search tests only larger sizes, so the lost frames must interrupt it. */
START_TEST(limit_falls_during_search)
{
	struct sim *sim = sim_new(&(struct sim_options) { .seed = 360 + (uint64_t) _i, .nodes = 3,
	    .calm = true });

	for (uint32_t i = 0; i < 3; i++) {
		sim->host[i].frame_bytes = 8972;
		host_start(sim, &sim->host[i], HOST_MISSING);
	}
	sim_run_for(sim, 3 * SEC_NS);
	ck_assert_uint_eq(mtu_of_first(sim), 9000);
	sim->links.narrow_bytes = 1450;
	for (uint32_t to = 1; to < 3; to++)
		network_link(sim, 0, to)->lane[0].fault = LANE_NARROW;
	load(sim, 0, 1, 20000);
	ck_assert(sim_run_until(sim, search_has_risen, SEC_NS));
	ck_assert_msg(mtu_of_first(sim) < sim->links.narrow_bytes, "the search has ended already");
	sim->links.narrow_bytes = 700;
	load(sim, 0, 1, 20000);
	ck_assert_msg(!sim_run_until(sim, sim_settled, 20 * MS_NS), "no frame was too large");
	ck_assert(sim_run_until(sim, sim_settled, 500 * MS_NS));
	ck_assert_uint_eq(sim->result.count[COUNT_SHRUNK], 0);
	all_is_well(sim);
}
END_TEST

/* One answer pays for three lost probes.  A member that answers exactly every fourth one must
 * count as lossy all the same. */
START_TEST(few_answers_are_lossy)
{
	static struct routing routing;
	struct answers answers = { .asked = 0 };

	for (answers.asked = 1; answers.asked <= 200; answers.asked++) {
		routing.now_ns = answers.asked * 100 * MS_NS;
		answers_ask(&routing, &answers);
		if (answers.asked % 4 != 0)
			continue;
		answers_take(&routing, &answers, (uint32_t) (routing.now_ns / US_NS));
		answers_score(&routing, &answers, answers.asked, routing.now_ns);
	}
	routing.last = nullptr;
	ck_assert(answers.is_lossy);
}
END_TEST

TCase *
scenario_receive(void)
{
	TCase *tc = tcase_create("receive");

	tcase_set_timeout(tc, SCENARIO_TIMEOUT_S);
	tcase_add_loop_test(tc, large_frames_lost_to_one, 0, 10);
	tcase_add_loop_test(tc, large_frames_lost_in_recovery, 0, 10);
	tcase_add_loop_test(tc, messages_get_out_to_nobody, 0, 8);
	tcase_add_loop_test(tc, data_lost_to_one_and_a_cut, 0, 48);
	tcase_add_loop_test(tc, large_frames_lost_between_sites, 0, 8);
	tcase_add_test(tc, large_frames_lost_for_long);
	tcase_add_loop_test(tc, small_packets_for_a_moment, 0, 18);
	tcase_add_loop_test(tc, small_packets_of_a_needed_member, 0, 12);
	tcase_add_loop_test(tc, small_packets_then_needed, 0, 18);
	tcase_add_loop_test(tc, small_packets_beside_pauses, 0, 108);
	tcase_add_test(tc, data_lost_everywhere_for_a_moment);
	tcase_add_loop_test(tc, small_packets_between_sites, 0, 12);
	tcase_add_test(tc, kept_member_stops_delivery);
	tcase_add_loop_test(tc, limit_falls_during_search, 0, 4);
	tcase_add_test(tc, few_answers_are_lossy);
	return tc;
}

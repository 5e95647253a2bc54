/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Lines that need a long time for each frame, as a satellite link does, and hosts that do.
 */
#include <inttypes.h>

#include "exec/link/link.h"
#include "exec/totem/wire/wire.h"
#include "test/sim/scripted/scenario.h"

#define FAR_NS		(400 * MS_NS)	/* one way */

/* The network is calm; the hosts from `first_far` on are `far_ns` away from all others. */
static struct sim *
slow_world(uint32_t nodes, uint32_t first_far, uint64_t far_ns, uint64_t seed)
{
	struct sim *sim = sim_new(&(struct sim_options) {
		.seed = seed, .nodes = nodes, .calm = true,
	});

	for (uint32_t from = 0; from < nodes; from++)
		for (uint32_t to = 0; to < nodes; to++)
			if (from != to && (from >= first_far || to >= first_far))
				network_link(sim, from, to)->extra_ns = far_ns;
	return sim;
}

static bool
is_operational(const struct sim *sim, uint32_t host)
{
	return sim->history.proc[sim->host[host].proc].state == TOTEM_OPERATIONAL;
}

/* The longest time in which one of the first `count` hosts was in no ring, within the span. */
static uint64_t
longest_stop_ns(struct sim *sim, uint32_t count, uint64_t span_ns)
{
	uint64_t end_ns = sim->now_ns + span_ns, longest_ns = 0;
	uint64_t in_ring_ns[8];

	ck_assert_uint_le(count, 8);
	for (uint32_t i = 0; i < count; i++)
		in_ring_ns[i] = sim->now_ns;
	while (sim->now_ns < end_ns) {
		sim_run_for(sim, MS_NS);
		for (uint32_t i = 0; i < count; i++) {
			if (is_operational(sim, i))
				in_ring_ns[i] = sim->now_ns;
			else if (sim->now_ns - in_ring_ns[i] > longest_ns)
				longest_ns = sim->now_ns - in_ring_ns[i];
		}
	}
	return longest_ns;
}

/* Two nodes form a ring at any delay up to 400 ms in each direction, and it holds. */
START_TEST(two_far_nodes)
{
	struct sim *sim = slow_world(2, 1, (uint64_t) (_i % 8 + 1) * FAR_NS / 8,
	    700 + (uint64_t) _i);
	uint64_t change_ns;

	host_start(sim, &sim->host[0], HOST_MISSING);
	sim_run_for(sim, (uint64_t) _i * 37 % 1000 * MS_NS);
	host_start(sim, &sim->host[1], HOST_MISSING);
	ck_assert_msg(sim_run_until(sim, sim_settled, 10 * SEC_NS), "no ring: %s",
	    check_v14_unsettled(&sim->history, false));
	change_ns = sim->last_change_ns;
	for (uint32_t second = 0; second < 60; second++) {
		load(sim, second % 2, 2, 1000);
		sim_run_for(sim, SEC_NS);
	}
	ck_assert_msg(sim->last_change_ns == change_ns, "the ring does not hold");
	all_is_well(sim);
}
END_TEST

/* The line was slow only while the ring formed, so a silent host is noticed as soon as ever. */
START_TEST(distance_is_forgotten)
{
	struct sim *sim = slow_world(2, 1, FAR_NS, 790 + (uint64_t) _i);

	for (uint32_t i = 0; i < 2; i++)
		host_start(sim, &sim->host[i], HOST_MISSING);
	ck_assert(sim_run_until(sim, sim_settled, 10 * SEC_NS));
	network_link(sim, 0, 1)->extra_ns = network_link(sim, 1, 0)->extra_ns = 0;
	sim_run_for(sim, 10 * SEC_NS);
	host_kill(sim, &sim->host[_i]);
	sim->host[_i].up = false;
	ck_assert(sim_run_until(sim, sim_settled, SEC_NS));
	all_is_well(sim);
}
END_TEST

/* A line that also loses frames, and a node that dies and comes back. */
START_TEST(far_node_comes_back)
{
	struct sim *sim = slow_world(2, 1, FAR_NS, 800 + (uint64_t) _i);
	struct host *host = &sim->host[_i % 2];

	sim->network.loss = 20000;
	for (uint32_t i = 0; i < 2; i++)
		host_start(sim, &sim->host[i], HOST_MISSING);
	ck_assert_msg(sim_run_until(sim, sim_settled, 30 * SEC_NS), "no ring: %s",
	    check_v14_unsettled(&sim->history, false));
	load_all(sim, 20, 1000);
	sim_run_for(sim, 3 * SEC_NS);
	host_kill(sim, host);
	ck_assert_msg(sim_run_until(sim, sim_settled, 3 * SEC_NS), "the other waits for it: %s",
	    check_v14_unsettled(&sim->history, false));
	host_start(sim, host, HOST_INTACT);
	ck_assert_msg(sim_run_until(sim, sim_settled, 30 * SEC_NS), "it does not come back: %s",
	    check_v14_unsettled(&sim->history, false));
	sim->network.loss = 0;
	all_is_well(sim);
}
END_TEST

/* Two nodes are near to each other, and a third is far from both.  The third one's attempts to join
 * stop the others for 100 ms at most. */
START_TEST(far_node_stops_nobody)
{
	struct sim *sim = slow_world(3, 2, FAR_NS, 750 + (uint64_t) _i);
	uint64_t stop_ns;

	for (uint32_t i = 0; i < 3; i++) {
		host_start(sim, &sim->host[(i + (uint32_t) _i) % 3], HOST_MISSING);
		sim_run_for(sim, (uint64_t) _i / 3 * 300 * MS_NS);
	}
	sim_run_for(sim, SEC_NS);
	ck_assert(in_one_ring(sim, 0, 2));
	stop_ns = longest_stop_ns(sim, 2, 30 * SEC_NS);
	ck_assert_msg(stop_ns <= 100 * MS_NS, "stopped for %" PRIu64 " ms", stop_ns / MS_NS);
	host_kill(sim, &sim->host[2]);
	host_start(sim, &sim->host[2], HOST_INTACT);
	ck_assert_uint_le(longest_stop_ns(sim, 2, 3 * SEC_NS), 100 * MS_NS);
	ck_assert(in_one_ring(sim, 0, 2));
	/* When the line is as quick as the others, the node joins. */
	for (uint32_t i = 0; i < 2; i++)
		network_link(sim, i, 2)->extra_ns = network_link(sim, 2, i)->extra_ns = 0;
	ck_assert_msg(sim_run_until(sim, sim_settled, 3 * SEC_NS), "it stays outside: %s",
	    check_v14_unsettled(&sim->history, false));
	all_is_well(sim);
}
END_TEST

/* The third node is too far for a ring that has a majority.  It comes in when it is needed. */
START_TEST(needed_node_comes_in)
{
	struct sim *sim = slow_world(3, 2, 750 * MS_NS, 770 + (uint64_t) _i);

	sim->timing_default = false;
	sim->timing.token_ns = 3650 * MS_NS;
	sim->timing.silence_ns = 5475 * MS_NS;
	for (uint32_t i = 0; i < 3; i++) {
		host_start(sim, &sim->host[i], HOST_MISSING);
		totem_votes_set(sim->host[i].totem, 3, nullptr, nullptr, 0);
	}
	sim_run_for(sim, SEC_NS);
	ck_assert_uint_le(longest_stop_ns(sim, 2, 20 * SEC_NS), 100 * MS_NS);
	ck_assert(in_one_ring(sim, 0, 2));
	host_kill(sim, &sim->host[_i]);
	sim->host[_i].up = false;
	ck_assert_msg(sim_run_until(sim, sim_settled, 30 * SEC_NS), "it stays outside: %s",
	    check_v14_unsettled(&sim->history, false));
	sim = sim_free(sim);
}
END_TEST

/* A line of 225 ms in each direction keeps no node out, whatever the timeout for silence is. */
START_TEST(distant_node_comes_in)
{
	struct sim *sim = slow_world(3, 2, 225 * MS_NS, 790 + (uint64_t) _i);
	uint64_t change_ns;

	sim->timing_default = false;
	sim->timing.silence_ns = (_i % 2 == 0 ? 700 : 300) * MS_NS;
	for (uint32_t i = 0; i < 3; i++)
		host_start(sim, &sim->host[i], HOST_MISSING);
	ck_assert_msg(sim_run_until(sim, sim_settled, 10 * SEC_NS), "no ring: %s",
	    check_v14_unsettled(&sim->history, false));
	change_ns = sim->last_change_ns;
	for (uint32_t second = 0; second < 30; second++) {
		load(sim, second % 3, 2, 1000);
		sim_run_for(sim, SEC_NS);
	}
	ck_assert_msg(sim->last_change_ns == change_ns, "the ring does not hold");
	all_is_well(sim);
}
END_TEST

/* Three nodes that are far from each other have no quick ring to lose. */
START_TEST(three_far_nodes)
{
	struct sim *sim = slow_world(3, 0, FAR_NS, 780 + (uint64_t) _i);

	for (uint32_t i = 0; i < 3; i++)
		host_start(sim, &sim->host[i], HOST_MISSING);
	ck_assert_msg(sim_run_until(sim, sim_settled, 60 * SEC_NS), "no ring: %s",
	    check_v14_unsettled(&sim->history, false));
	sim_run_for(sim, 5 * SEC_NS);
	sim_finish(sim);
	ck_assert_msg(sim->check.failed == 0, "V%u: %s", sim->check.failed, sim->check.what);
	sim = sim_free(sim);
}
END_TEST

/* A host needs longer for the JOINs of all others than they wait before they repeat them. */
START_TEST(overload_ends)
{
	struct sim *sim = slow_world(32, 32, 0, 790 + (uint64_t) _i);

	for (uint32_t i = 0; i < 32; i++) {
		sim->host[i].cost_ns = 4 * MS_NS;
		host_start(sim, &sim->host[i], HOST_MISSING);
	}
	ck_assert_msg(sim_run_until(sim, sim_settled, 60 * SEC_NS), "no ring: %s",
	    check_v14_unsettled(&sim->history, false));
	sim = sim_free(sim);
}
END_TEST

static enum sim_verdict
recovery_slowed(struct sim *sim, uint32_t from, uint32_t, const uint8_t *data, size_t)
{
	static uint64_t committed_ns;

	if (data[FRAME_TYPE_AT] == WIRE_COMMIT_ACK)
		committed_ns = sim->now_ns;
	return data[FRAME_TYPE_AT] == WIRE_TOKEN && from == 2
	    && sim->now_ns < committed_ns + 1500 * MS_NS ? FRAME_DROP : FRAME_PASS;
}

/* The first rotation of each recovery takes 1.5 s, as behind the old frames of many members,
 * although the round trips are short. */
START_TEST(slow_recovery_ends)
{
	struct sim *sim = world(5, 1, 795 + (uint64_t) _i);

	sim->filter = recovery_slowed;
	host_kill(sim, &sim->host[4]);
	ck_assert_msg(sim_run_until(sim, sim_settled, 20 * SEC_NS), "no ring: %s",
	    check_v14_unsettled(&sim->history, false));
	sim->filter = nullptr;
	all_is_well(sim);
}
END_TEST

/* The first answer takes 3 s in both runs.  After a pause the others arrive with it, and behind a
 * delay each takes as long. */
START_TEST(pause_is_no_delay)
{
	static struct routing routing;
	struct answers answers = { .asked = 30 };
	const bool has_paused = _i == 0;

	for (uint64_t number = 1; number <= 20; number++) {
		const uint64_t sent_ns = 10 * SEC_NS + number * 100 * MS_NS;

		routing.now_ns = has_paused ? 13100 * MS_NS : sent_ns + 3 * SEC_NS;
		answers_score(&routing, &answers, number, sent_ns);
	}
	ck_assert_int_eq(answers_grade(&answers, 0, /* is_overdue= */ false),
	    has_paused ? GRADE_PROMPT : GRADE_SLOW);
}
END_TEST

static struct {
	uint64_t at_ns;
	uint32_t count, most;
} volley;			/* probes of the detector that the first host sends at once */

static enum sim_verdict
volley_count(struct sim *sim, uint32_t from, uint32_t to, const uint8_t *data, size_t len)
{
	struct wire_header header;

	if (from != 0 || to != 2 || wire_open(data, len, false, &header) != TOTEM_ACCEPTED)
		return FRAME_PASS;
	if (header.type != WIRE_PROBE || (header.flags & WIRE_FLAG_PATH) != 0)
		return FRAME_PASS;
	volley.count = volley.at_ns == sim->now_ns ? volley.count + 1 : 1;
	volley.at_ns = sim->now_ns;
	if (volley.count > volley.most)
		volley.most = volley.count;
	return FRAME_PASS;
}

/* A far member must be sound one round trip after its outage.  Its first answer leaves points for
 * three more, so these probes must not wait for each other. */
START_TEST(outage_ends_in_one_trip)
{
	struct sim *sim = slow_world(3, 2, 50 * MS_NS, 900);

	sim->timing_default = false;
	sim->timing.silence_ns = 6 * SEC_NS;
	for (uint32_t i = 0; i < 3; i++)
		host_start(sim, &sim->host[i], HOST_MISSING);
	ck_assert(sim_run_until(sim, sim_settled, 10 * SEC_NS));
	sim_run_for(sim, 5 * SEC_NS);
	sim->host[2].deaf = sim->host[2].mute = true;
	load(sim, 0, 1, 100);
	sim_run_for(sim, 3 * SEC_NS);
	sim->host[2].deaf = sim->host[2].mute = false;
	volley.most = 0;
	sim->filter = volley_count;
	sim_run_for(sim, SEC_NS);
	ck_assert_uint_ge(volley.most, 3);
	sim->filter = nullptr;
	all_is_well(sim);
}
END_TEST

TCase *
scenario_slow(void)
{
	TCase *tc = tcase_create("slow lines");

	tcase_set_timeout(tc, SCENARIO_TIMEOUT_S);
	tcase_add_loop_test(tc, two_far_nodes, 0, 24);
	tcase_add_loop_test(tc, distance_is_forgotten, 0, 2);
	tcase_add_loop_test(tc, far_node_comes_back, 0, 12);
	tcase_add_loop_test(tc, far_node_stops_nobody, 0, 12);
	tcase_add_loop_test(tc, needed_node_comes_in, 0, 2);
	tcase_add_loop_test(tc, distant_node_comes_in, 0, 6);
	tcase_add_loop_test(tc, three_far_nodes, 0, 4);
	tcase_add_loop_test(tc, overload_ends, 0, 2);
	tcase_add_loop_test(tc, slow_recovery_ends, 0, 3);
	tcase_add_loop_test(tc, pause_is_no_delay, 0, 2);
	tcase_add_test(tc, outage_ends_in_one_trip);
	return tc;
}

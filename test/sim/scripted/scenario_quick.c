/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The promised times of repairs.  They are virtual here, so the limits have no margin.
 */
#include "exec/totem/wire/wire.h"
#include "test/sim/scripted/scenario.h"

#define LONG_SILENCE_NS	(10 * SEC_NS)

/* A daemon that starts is a member within 200 ms.  This also holds when the three nodes decide at
 * different moments, and one asks the others after they have formed a ring without it. */
START_TEST(start_is_quick)
{
	struct sim *sim = sim_new(&(struct sim_options) {
		.seed = (uint64_t) _i, .nodes = 3, .calm = true,
	});

	for (uint32_t i = 0; i < 3; i++)
		host_start(sim, &sim->host[i], HOST_MISSING);
	ck_assert_uint_le(repair_ns(sim, SEC_NS), 200 * MS_NS);
	host_kill(sim, &sim->host[2]);
	(void) repair_ns(sim, 2 * SEC_NS);
	host_start(sim, &sim->host[2], HOST_INTACT);
	ck_assert_uint_le(repair_ns(sim, SEC_NS), 200 * MS_NS);
	all_is_well(sim);
}
END_TEST

/* A daemon is killed without last words, and its host still answers.  A firewall could send the
 * same reports, so the others wait until a node that lives would have probed them. */
START_TEST(crash_is_noticed)
{
	struct sim *sim = world(3, 1, 2);

	host_kill(sim, &sim->host[_i % 3]);
	if (_i >= 3)
		load_all(sim, 30, 2000);
	ck_assert_uint_le(repair_ns(sim, 5 * SEC_NS), 150 * MS_NS);
	all_is_well(sim);
}
END_TEST

/* A daemon leaves, or is killed and has last words.  Within 10 ms the others have their ring, and
 * no lease delays its quorum.  Under load they have 100 ms. */
START_TEST(end_needs_no_timeout)
{
	struct sim *sim = world(3, 1, 1000 + (uint64_t) _i);
	const bool loaded = _i % 4 >= 2;

	sim->icmp_filtered = true;
	sim_run_for(sim, SEC_NS + (uint64_t) _i * 7 * MS_NS);
	if (loaded) {
		load_all(sim, 300, 2000);
		sim_run_for(sim, 2 * MS_NS);
	}
	if (_i % 2 == 0) {
		host_last_words(sim, &sim->host[2]);
		host_kill(sim, &sim->host[2]);
	} else {
		host_leave(sim, &sim->host[2]);
	}
	sim_run_for(sim, (loaded ? 100 : 10) * MS_NS);
	ck_assert(in_one_ring(sim, 0, 2));
	for (const struct host *host = sim->host; host < sim->host + 2; host++)
		ck_assert_uint_le(totem_promised_ns(host->totem), host_clock(sim, host));
	all_is_well(sim);
}
END_TEST

enum miss { MISS_DEAF, MISS_PAUSED, MISS_LOST, MISS_TWO_ENDS, MISS_RESTARTED, MISS_KINDS };

static struct host *ender;
static bool loses_leaves;

static enum sim_verdict
leaves_lost(struct sim *sim, uint32_t from, uint32_t to, const uint8_t *data, size_t len)
{
	(void) from, (void) to, (void) len;
	return data[FRAME_TYPE_AT] == WIRE_LEAVE && (loses_leaves || dice_ppm(&sim->chance, 300000))
	    ? FRAME_DROP : FRAME_PASS;
}

static bool
is_end_paid(struct sim *sim)
{
	for (const struct host *host = sim->host; host < sim->host + sim->node_count; host++)
		if (host != ender && (host->barrier.members != sim->node_count - 1
		    || totem_promised_ns(host->totem) > host_clock(sim, host)))
			return false;
	return true;
}

/* Only `hearer` gets the LEAVE or the last words. */
static void
end_beside(struct sim *sim, const struct host *hearer, bool is_killed)
{
	for (struct host *host = sim->host; host < sim->host + sim->node_count; host++)
		for (uint32_t link = 0; host != hearer && link < sim->links.count; link++)
			network_link(sim, ender->index, host->index)->lane[link].fault = LANE_CUT;
	if (is_killed) {
		host_last_words(sim, ender);
		host_kill(sim, ender);
	} else {
		host_leave(sim, ender);
	}
	sim_run_for(sim, MS_NS);
}

/* One survivor hears of a stop or crash.  Another one is away for less than the tolerated silence,
 * or all LEAVEs are lost until the next ring runs.  Afterwards 30 % of them are still lost. */
START_TEST(one_hearer_is_enough)
{
	static const uint32_t sizes[] = { 3, 3, 5, 17 };
	const uint32_t i = (uint32_t) _i, count = sizes[i / MISS_KINDS / 2 % 4];
	const enum miss miss = (enum miss) (i % MISS_KINDS);
	struct sim *sim = sim_new(&(struct sim_options) { .seed = 1200 + i, .nodes = count,
	    .calm = true });
	const uint32_t first = (uint32_t) dice(&sim->chance, 0, count - 1), step = 1 + i / 20 % 2;
	struct host *hearer = &sim->host[(first + step) % count];
	struct host *absent = &sim->host[(first + 2 * step) % count];

	ender = &sim->host[first];
	sim->timing.silence_ns = LONG_SILENCE_NS;
	sim->timing_default = false;
	sim->icmp_filtered = true;
	for (uint32_t k = 0; k < count; k++)
		host_start(sim, &sim->host[k], HOST_MISSING);
	sim_run_for(sim, 2 * SEC_NS);
	absent->deaf = miss == MISS_DEAF || miss == MISS_TWO_ENDS;
	if (miss == MISS_PAUSED)
		host_pause(sim, absent);
	if (miss == MISS_RESTARTED)
		host_kill(sim, absent);
	end_beside(sim, hearer, /* is_killed= */ i / MISS_KINDS % 2 != 0);
	sim->filter = miss == MISS_TWO_ENDS ? nullptr : leaves_lost;
	loses_leaves = miss == MISS_LOST;
	if (miss == MISS_TWO_ENDS) {
		host_start(sim, ender, HOST_INTACT);
		sim_run_for(sim, 100 * MS_NS);
		end_beside(sim, hearer, /* is_killed= */ false);
	}
	sim_run_for(sim, dice(&sim->chance, 100 * MS_NS, LONG_SILENCE_NS * 2 / 3));
	absent->deaf = loses_leaves = false;
	if (miss == MISS_PAUSED)
		host_resume(sim, absent);
	if (miss == MISS_RESTARTED)
		host_start(sim, absent, HOST_INTACT);
	ck_assert_msg(sim_run_until(sim, is_end_paid, SEC_NS), "the end costs more than 1 s");
	all_is_well(sim);
}
END_TEST

/* One of two or three nodes is frozen or cut off.  The others go on within 900 ms, and it is back
 * 500 ms after the end of the fault. */
START_TEST(absence_is_repaired)
{
	const uint32_t others = 1 + (uint32_t) _i / 2 % 2;
	struct sim *sim = world(others + 1, 1, 1100 + (uint64_t) _i);
	const bool frozen = _i % 2 == 0;

	sim_run_for(sim, SEC_NS + (uint64_t) _i * 7 * MS_NS);
	if (frozen)
		host_pause(sim, &sim->host[others]);
	else
		islands(sim, others);
	sim_run_for(sim, 900 * MS_NS);
	ck_assert(in_one_ring(sim, 0, others));
	sim_run_for(sim, 500 * MS_NS);
	if (frozen)
		host_resume(sim, &sim->host[others]);
	else
		islands(sim, UINT32_MAX);
	sim_run_for(sim, 500 * MS_NS);
	ck_assert(in_one_ring(sim, 0, others + 1));
	all_is_well(sim);
}
END_TEST

/* A host that stops sending is given up within 1.5 s at any size of the ring. */
START_TEST(silence_is_noticed)
{
	static const uint32_t sizes[] = { 2, 3, 8, 16 };
	struct sim *sim = world(sizes[_i], 1, 3);

	host_kill(sim, &sim->host[1]);
	sim->host[1].up = false;
	ck_assert_uint_le(repair_ns(sim, 5 * SEC_NS), 1500 * MS_NS);
	all_is_well(sim);
}
END_TEST

START_TEST(leave_is_quick)
{
	struct sim *sim = world(3, 1, 4);

	load(sim, (uint32_t) _i, 5, 4000);
	host_leave(sim, &sim->host[_i]);
	ck_assert_uint_le(repair_ns(sim, 5 * SEC_NS), 50 * MS_NS);
	all_is_well(sim);
}
END_TEST

/* A partition heals into one ring within 500 ms, after both sides have gone on. */
START_TEST(heal_is_quick)
{
	struct sim *sim = world(5, 1, 5);

	load_all(sim, 10, 3000);
	islands(sim, 2);
	sim_run_for(sim, 4 * SEC_NS);
	load_all(sim, 10, 3000);
	sim_run_for(sim, SEC_NS);
	islands(sim, UINT32_MAX);
	ck_assert_uint_le(repair_ns(sim, 5 * SEC_NS), 500 * MS_NS);
	all_is_well(sim);
}
END_TEST

TCase *
scenario_quick(void)
{
	TCase *tc = tcase_create("quick");

	tcase_set_timeout(tc, SCENARIO_TIMEOUT_S);
	tcase_add_loop_test(tc, start_is_quick, 1, 100);
	tcase_add_loop_test(tc, crash_is_noticed, 0, 6);
	tcase_add_loop_test(tc, end_needs_no_timeout, 0, 24);
	tcase_add_loop_test(tc, one_hearer_is_enough, 0, 40);
	tcase_add_loop_test(tc, absence_is_repaired, 0, 24);
	tcase_add_loop_test(tc, silence_is_noticed, 0, 4);
	tcase_add_loop_test(tc, leave_is_quick, 0, 3);
	tcase_add_test(tc, heal_is_quick);
	return tc;
}

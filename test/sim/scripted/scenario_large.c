/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * One sick member must not cost a large ring more than a small one.
 */
#include "exec/totem/wire/wire.h"
#include "test/sim/scripted/scenario.h"

#define NODES	17u
#define SICK	5u

/* A member that takes itself for overloaded must not ask for longer leases. */
START_TEST(stalling_member_dies)
{
	struct sim *sim = world(NODES, 1, 1700);

	for (uint32_t i = 0; i < 30; i++) {
		host_pause(sim, &sim->host[SICK]);
		sim_run_for(sim, 300 * MS_NS);
		host_resume(sim, &sim->host[SICK]);
		sim_run_for(sim, 100 * MS_NS);
	}
	host_kill(sim, &sim->host[SICK]);
	sim->host[SICK].up = false;
	ck_assert_uint_lt(repair_ns(sim, 30 * SEC_NS), 1500 * MS_NS);
	all_is_well(sim);
}
END_TEST

START_TEST(trial_in_large_ring)
{
	struct sim *sim = world(NODES, 1, 6);

	sim->network.delay_ns = 40 * US_NS;
	sim->trial = (enum sim_trial) _i;
	trial_run(sim);
	all_is_well(sim);
}
END_TEST

static enum sim_verdict
joins_lost(struct sim *sim, uint32_t from, uint32_t to, const uint8_t *data, size_t len)
{
	struct wire_header header;

	(void) sim, (void) from, (void) to;
	ck_assert_int_eq(wire_open(data, len, false, &header), TOTEM_ACCEPTED);
	return (header.flags & WIRE_FLAG_COLLECTED) != 0 ? FRAME_DROP : FRAME_PASS;
}

/* It gets no JOIN, its host dies, or it sends last words. */
START_TEST(collector_fails)
{
	struct sim *sim = world(NODES, 1, 1701);

	load_all(sim, 5, 2000);
	sim->filter = joins_lost;
	host_leave(sim, &sim->host[SICK]);
	sim_run_for(sim, 20 * MS_NS);
	ck_assert_uint_eq(sim->host[0].barrier.members, NODES);	/* JOINs to all would be done */
	if (_i == 2)
		host_last_words(sim, &sim->host[0]);
	if (_i > 0) {
		sim->filter = nullptr;
		host_kill(sim, &sim->host[0]);
		sim->host[0].up = false;
	}
	ck_assert_uint_lt(repair_ns(sim, 30 * SEC_NS), (_i == 1 ? 1500 : 300) * MS_NS);
	all_is_well(sim);
}
END_TEST

/* The sick member takes three others for dead.  Its word must not exclude them. */
START_TEST(firewall_rejects_some_paths)
{
	struct sim *sim = world(NODES, 1, 1702 + (uint64_t) _i);

	sim->no_bridges = true;
	for (uint32_t i = SICK + 1; i <= SICK + 3; i++) {
		network_link(sim, SICK, i)->lane[0].fault = LANE_REJECTS;
		network_link(sim, i, SICK)->lane[0].fault = LANE_CUT;
	}
	for (uint32_t ms = 0; ms < 5000; ms++) {
		sim_run_for(sim, MS_NS);
		for (uint32_t i = 0; i < NODES; i++)
			ck_assert(i == SICK || sim->host[i].barrier.members >= NODES - 1);
	}
	host_kill(sim, &sim->host[SICK]);
	sim_run_for(sim, 2 * SEC_NS);
	all_is_well(sim);
}
END_TEST

TCase *
scenario_large(void)
{
	TCase *large = tcase_create("large");

	tcase_add_test(large, stalling_member_dies);
	tcase_add_loop_test(large, trial_in_large_ring, TRIAL_CRASH, TRIAL_COUNT);
	tcase_add_loop_test(large, collector_fails, 0, 3);
	tcase_add_loop_test(large, firewall_rejects_some_paths, 0, 4);
	tcase_set_timeout(large, SCENARIO_TIMEOUT_S);
	return large;
}

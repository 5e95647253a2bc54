/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Nodes with an older file: what they remember of a refusal, and when they join all the same.
 * Sets of hosts are masks.
 */
#include "test/sim/scripted/scenario.h"

#define REST_NS		(3 * SEC_NS)	/* outlasts a refusal and a change of members */

static void
file_use(struct sim *sim, uint32_t hosts, uint64_t version, uint32_t listed,
    enum totem_quorum quorum)
{
	for (struct host *host = sim->host; host < sim->host + sim->node_count; host++) {
		uint32_t peers[SIM_HOSTS_MAX], count = 0;

		if ((hosts >> host->index & 1) == 0)
			continue;
		for (uint32_t i = 0; i < sim->node_count; i++)
			if (i != host->index && (listed >> i & 1) != 0)
				peers[count++] = sim->host[i].node_id;
		totem_standing(host->totem, version, quorum);
		ck_assert_int_eq(totem_reconfigure(host->totem, host_clock(sim, host), &sim->timing,
		    peers, count), 0);
		host_follow_up(sim, host);
	}
}

static void
restart(struct sim *sim, uint32_t host, uint64_t version)
{
	host_kill(sim, &sim->host[host]);
	sim_run_for(sim, REST_NS);
	host_start(sim, &sim->host[host], HOST_INTACT);
	totem_standing(sim->host[host].totem, version, TOTEM_INQUORATE);
	sim_run_for(sim, REST_NS);
}

static uint64_t
missed(const struct sim *sim)
{
	return totem_missed_version(sim->host[0].totem);
}

static void
finish(struct sim *sim)
{
	ck_assert_msg(sim->check.failed == 0, "V%u: %s", sim->check.failed, sim->check.what);
	(void) sim_free(sim);
}

/* The second host has version 5 and refuses the first.  The third one is cut off. */
static struct sim *
refusal(enum totem_quorum quorum)
{
	struct sim *sim = world(3, 1, 1700);

	islands(sim, 2);
	file_use(sim, 0x2, 5, 0x7, quorum);
	restart(sim, 0, 1);
	ck_assert_uint_eq(totem_newer_version(sim->host[0].totem), 5);
	return sim;
}

static void
refusal_stop(struct sim *sim)
{
	sim->host[1].island = 2;
	sim_run_for(sim, REST_NS);
	ck_assert_uint_eq(totem_newer_version(sim->host[0].totem), 0);
}

START_TEST(refusal_without_quorum_is_forgotten)
{
	struct sim *sim = refusal(TOTEM_NO_PROVIDER);

	ck_assert_uint_eq(missed(sim), 0);
	finish(sim);
}
END_TEST

START_TEST(refusal_ends_with_its_version)
{
	struct sim *sim = refusal(TOTEM_QUORATE);

	refusal_stop(sim);
	totem_standing(sim->host[0].totem, (uint64_t) _i, TOTEM_INQUORATE);
	ck_assert_uint_eq(missed(sim), _i < 5 ? 5 : 0);
	finish(sim);
}
END_TEST

START_TEST(refusal_ends_with_a_newer_member)
{
	struct sim *sim = refusal(TOTEM_QUORATE);

	refusal_stop(sim);
	sim->host[2].island = 0;
	restart(sim, 2, (uint64_t) _i);
	ck_assert(!in_one_ring(sim, 0, 1));
	ck_assert_uint_eq(missed(sim), _i < 5 ? 5 : 0);
	finish(sim);
}
END_TEST

/* Bits 0 and 1 choose the current nodes that restart, and bit 2 whether they ever had quorum. */
START_TEST(strict_start_waits_for_the_file)
{
	struct sim *sim = refusal((_i & 4) != 0 ? TOTEM_QUORATE : TOTEM_NO_PROVIDER);

	totem_strict_start_set(sim->host[0].totem);
	file_use(sim, 0x6, 5, 0x7, TOTEM_INQUORATE);
	sim->host[2].island = 0;
	for (uint32_t host = 1; host < 3; host++)
		if ((_i & (int) host) != 0)
			restart(sim, host, 5);
	sim_run_for(sim, REST_NS);
	ck_assert(in_one_ring(sim, 0, 1) && in_one_ring(sim, 1, 2));
	ck_assert_uint_eq(missed(sim), 5);
	file_use(sim, 0x1, 5, 0x7, TOTEM_INQUORATE);
	sim_run_for(sim, REST_NS);
	ck_assert(in_one_ring(sim, 0, 3));
	finish(sim);
}
END_TEST

/* The member is back before a ring has formed without it. */
START_TEST(refusal_ends_with_a_restarted_member)
{
	struct sim *sim = refusal(TOTEM_QUORATE);

	refusal_stop(sim);
	sim->host[2].island = 0;
	restart(sim, 2, 1);
	host_kill(sim, &sim->host[2]);
	host_start(sim, &sim->host[2], HOST_INTACT);
	totem_standing(sim->host[2].totem, 5, TOTEM_INQUORATE);
	sim_run_for(sim, REST_NS);
	ck_assert_uint_eq(missed(sim), 0);
	finish(sim);
}
END_TEST

START_TEST(refusal_ends_with_the_refuser)
{
	struct sim *sim = refusal(TOTEM_QUORATE);

	restart(sim, 1, 1);
	ck_assert(in_one_ring(sim, 0, 2));
	ck_assert_uint_eq(missed(sim), 0);
	finish(sim);
}
END_TEST

START_TEST(highest_refusal_counts)
{
	struct sim *sim = refusal(TOTEM_QUORATE);

	refusal_stop(sim);
	file_use(sim, 0x4, 3, 0x7, TOTEM_QUORATE);
	sim->host[2].island = 0;
	sim_run_for(sim, REST_NS);
	ck_assert_uint_eq(totem_newer_version(sim->host[0].totem), 3);
	restart(sim, 2, 3);
	ck_assert(!in_one_ring(sim, 0, 1));
	ck_assert_uint_eq(missed(sim), 5);
	finish(sim);
}
END_TEST

START_TEST(override_follows_the_refusals)
{
	struct sim *sim = refusal(TOTEM_QUORATE);

	totem_outdated_override(sim->host[0].totem);
	ck_assert_uint_eq(missed(sim), 5);
	refusal_stop(sim);
	totem_outdated_override(sim->host[0].totem);
	ck_assert_uint_eq(missed(sim), 0);
	finish(sim);
}
END_TEST

/* The last host was added while the first was cut off.  The ring changes when that returns. */
START_TEST(older_list_displaces_nobody)
{
	struct sim *sim = world(4, 1, 1710 + (uint64_t) _i);

	islands(sim, 1);
	sim_run_for(sim, REST_NS);
	file_use(sim, 0x1, 1, 0x7, TOTEM_INQUORATE);
	file_use(sim, 0xe, 2, 0xf, TOTEM_QUORATE);
	sim_run_for(sim, REST_NS);
	islands(sim, UINT32_MAX);
	for (uint32_t i = 0; i < 40; i++) {
		struct host *host = &sim->host[i % 2];

		totem_gather(host->totem, host_clock(sim, host));
		host_follow_up(sim, host);
		sim_run_for(sim, i % 2 * (uint64_t) _i * 3 * MS_NS);
	}
	sim_run_for(sim, REST_NS);
	ck_assert(in_one_ring(sim, 1, 3));
	ck_assert_uint_eq(missed(sim), 2);
	finish(sim);
}
END_TEST

/* The last two hosts are cut off together, and the others delete the last one. */
START_TEST(older_list_leaves_a_deleted_node)
{
	struct sim *sim = world(5, 1, 1730 + (uint64_t) _i);

	islands(sim, 3);
	sim_run_for(sim, REST_NS);
	file_use(sim, 0x18, 1, 0x1f, TOTEM_INQUORATE);
	file_use(sim, 0x07, 2, 0x0f, TOTEM_QUORATE);
	sim_run_for(sim, REST_NS);
	islands(sim, UINT32_MAX);
	sim_run_for(sim, REST_NS);
	ck_assert(in_one_ring(sim, 0, 4));
	ck_assert_uint_eq(totem_missed_version(sim->host[3].totem), 0);
	finish(sim);
}
END_TEST

TCase *
scenario_outdated(void)
{
	TCase *tc = tcase_create("outdated");

	tcase_set_timeout(tc, SCENARIO_TIMEOUT_S);
	tcase_add_test(tc, refusal_without_quorum_is_forgotten);
	tcase_add_loop_test(tc, refusal_ends_with_its_version, 0, 7);
	tcase_add_loop_test(tc, refusal_ends_with_a_newer_member, 0, 7);
	tcase_add_loop_test(tc, strict_start_waits_for_the_file, 0, 8);
	tcase_add_test(tc, refusal_ends_with_a_restarted_member);
	tcase_add_test(tc, refusal_ends_with_the_refuser);
	tcase_add_test(tc, highest_refusal_counts);
	tcase_add_test(tc, override_follows_the_refusals);
	tcase_add_loop_test(tc, older_list_displaces_nobody, 0, 20);
	tcase_add_loop_test(tc, older_list_leaves_a_deleted_node, 0, 20);
	return tc;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A member that is behind the others: its return, its backlog, and the safe line that waits for it.
 */
#include "exec/totem/wire/wire.h"
#include "test/sim/scripted/scenario.h"

/* The sequence numbers soon pass 2^31. */
static struct sim *
started(uint32_t nodes, bool bypass)
{
	struct sim *sim = sim_new(&(struct sim_options) { .seed = 1, .nodes = nodes, .calm = true,
	    .seq_first = 0x7fffff80u });

	sim->sick.bypass = bypass;
	sim->timing.silence_ns = 5 * SEC_NS;
	sim->timing_default = false;
	for (uint32_t i = 0; i < nodes; i++)
		host_start(sim, &sim->host[i], HOST_MISSING);
	sim_run_for(sim, SEC_NS);
	ck_assert(in_one_ring(sim, 0, nodes));
	return sim;
}

static void
send_agreed(struct sim *sim, uint32_t host, uint32_t len, uint64_t then_ns)
{
	workload_want(sim, &sim->host[host], len, /* safe= */ false);
	host_flush(sim, &sim->host[host]);
	sim_run_for(sim, then_ns);
}

/* The predecessor has just numbered frames for the circuit when it puts the member back. */
START_TEST(return_loses_no_frame)
{
	struct sim *sim = started(5, true);

	host_pause(sim, &sim->host[1]);
	send_agreed(sim, 0, 64, 200 * MS_NS);
	ck_assert_uint_eq(totem_bypass(sim->host[0].totem).node_id, 2);
	host_resume(sim, &sim->host[1]);
	for (uint32_t i = 0; i < 1000; i++)
		send_agreed(sim, 0, 1000, 20 * US_NS);
	ck_assert_uint_eq(totem_bypass(sim->host[0].totem).node_id, 0);
	for (uint32_t i = 2; i < 5; i++)
		ck_assert_uint_eq(totem_stats(sim->host[i].totem)->data_requests, 0);
	all_is_well(sim);
}
END_TEST

/* A bad cable loses some small frames and all large ones.  Short turns must not hide that, because
 * SAFE messages would wait for ever.  The member lacks few frames or many.  It stays if the
 * smallest frames pass. */
START_TEST(lossy_member_without_large_frames)
{
	struct sim *sim = started(4, true);
	const struct proc *sender = &sim->history.proc[sim->host[0].proc];

	sick_lose(sim, 3, 300000, 0);
	for (uint32_t i = 0; i < 1000; i++)
		send_agreed(sim, 0, 64, MS_NS);
	ck_assert_uint_gt(sim->result.count[COUNT_TERMS], 0);
	sim->host[3].bytes_max = _i < 2 ? 300 : 500;
	load(sim, 0, 1, _i % 2 == 0 ? 3000 : 300000);
	while (sender->own_delivered < sender->submit_count)
		ck_assert(sim_step(sim) && sim->now_ns < 12 * SEC_NS);
	ck_assert(in_one_ring(sim, 0, _i < 2 ? 3 : 4));
	sim->host[3].bytes_max = 0;
	sim->filter = nullptr;
	sim_run_for(sim, sim_apart_ns(sim));
	all_is_well(sim);
}
END_TEST

/* Each outage ends an attempt at recovery, and no attempt has time for the whole backlog. */
START_TEST(interrupted_recovery_keeps_its_progress)
{
	struct sim *sim = started(4, true);

	host_pause(sim, &sim->host[2]);
	for (uint32_t i = 0; i < 6; i++)
		send_agreed(sim, 0, 1048576, 100 * MS_NS);
	host_leave(sim, &sim->host[3]);
	sim_run_for(sim, 10 * MS_NS);
	sim->host[2].cost_ns = 200 * US_NS;
	host_resume(sim, &sim->host[2]);
	for (uint32_t outages = 0; !in_one_ring(sim, 0, 3); outages++) {
		ck_assert_uint_lt(outages, 8);
		islands(sim, 2);
		sim_run_for(sim, 1200 * MS_NS);
		islands(sim, UINT32_MAX);
		sim_run_for(sim, 500 * MS_NS);
	}
	ck_assert_uint_eq(sim->result.count[COUNT_SHRUNK], 3);
	all_is_well(sim);
}
END_TEST

/* The quick rotations between large messages must not make a slow line seem fast. */
START_TEST(pause_on_a_slow_line)
{
	struct sim *sim = started(3, true);

	sim->host[2].in = (struct cable) { .bytes_per_ms = 500, .queue_ns = 400 * MS_NS };
	for (uint32_t i = 0; i < 20; i++)
		send_agreed(sim, 0, 100000, 400 * MS_NS);
	for (uint32_t i = 0; i < 50; i++)
		send_agreed(sim, i % 3, 64, 5 * MS_NS);
	host_pause(sim, &sim->host[2]);
	for (uint32_t i = 0; i < 30; i++)
		send_agreed(sim, 0, 100000, 20 * MS_NS);
	ck_assert_uint_eq(totem_bypass(sim->host[1].totem).node_id, 3);
	ck_assert_uint_le(totem_bypass(sim->host[1].totem).backlog_bytes, 2000 * 500);
	sim->host[2].in.bytes_per_ms = 0;
	host_resume(sim, &sim->host[2]);
	all_is_well(sim);
}
END_TEST

static enum sim_verdict
tail_lose(struct sim *sim, uint32_t from, uint32_t to, const uint8_t *data, size_t len)
{
	(void) sim, (void) from;
	return to == 2 && data[FRAME_TYPE_AT] == WIRE_DATA && len < 1000 ? FRAME_DROP : FRAME_PASS;
}

/* Host 2 lacks the second of two frames.  Host 0 takes the aru over from it, because it lacks both,
 * and gets them while the braked token rests there. */
START_TEST(braked_token_keeps_the_aru_down)
{
	struct sim *sim = started(3, _i != 0);
	const struct proc *sender = &sim->history.proc[sim->host[1].proc];

	host_brake(sim, &sim->host[2], true);
	sim_run_for(sim, 100 * MS_NS);
	network_link(sim, 1, 0)->extra_ns = 2 * MS_NS;
	sim->filter = tail_lose;
	load(sim, 1, 1, 1600);
	sim_run_for(sim, 100 * MS_NS);
	ck_assert_msg(sim->check.failed == 0, "%s", sim->check.what);
	ck_assert_uint_lt(sender->own_delivered, sender->submit_count);
	sim->filter = nullptr;
	host_brake(sim, &sim->host[2], false);
	all_is_well(sim);
}
END_TEST

static uint8_t leap[WIRE_CONTROL_BYTES_MAX];
static size_t leap_len;

static enum sim_verdict
token_leap(struct sim *sim, uint32_t, uint32_t to, const uint8_t *data, size_t len)
{
	struct buf_writer out = buf_writer(leap + TOTEM_HEADER_BYTES,
	    sizeof leap - TOTEM_HEADER_BYTES);
	struct wire_header header;
	struct wire_token token;

	if (to != 0 || data[FRAME_TYPE_AT] != WIRE_TOKEN)
		return FRAME_PASS;
	ck_assert(wire_open(data, len, false, &header) == TOTEM_ACCEPTED
	    && wire_token_get(data + TOTEM_HEADER_BYTES, len - TOTEM_HEADER_BYTES, &token));
	token.seq += 0x7fff0000u;
	wire_token_put(&out, &token);
	wire_seal(leap, len, &header);
	leap_len = len;
	sim->filter = nullptr;
	return FRAME_DROP;
}

/* A few such tokens would wrap, and a member would number frames below its earlier ones. */
START_TEST(token_beyond_any_backlog_is_refused)
{
	struct sim *sim = started(3, true);

	for (sim->filter = token_leap; sim->filter != nullptr;)
		ck_assert(sim_step(sim) && sim->now_ns < 2 * SEC_NS);
	ck_assert_int_eq(totem_datagram(sim->host[0].totem, host_clock(sim, &sim->host[0]), leap,
	    leap_len, nullptr), TOTEM_DROP_MALFORMED);
	all_is_well(sim);
}
END_TEST

TCase *
scenario_behind(void)
{
	TCase *tc = tcase_create("behind");

	tcase_set_timeout(tc, SCENARIO_TIMEOUT_S);
	tcase_add_test(tc, return_loses_no_frame);
	tcase_add_loop_test(tc, lossy_member_without_large_frames, 0, 4);
	tcase_add_test(tc, interrupted_recovery_keeps_its_progress);
	tcase_add_loop_test(tc, braked_token_keeps_the_aru_down, 0, 2);
	tcase_add_test(tc, token_beyond_any_backlog_is_refused);
	tcase_add_test(tc, pause_on_a_slow_line);
	return tc;
}

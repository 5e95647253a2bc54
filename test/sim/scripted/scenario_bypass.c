/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The bypass of one member: what goes on, what still waits, and what stays as it is without it.
 */
#include "exec/totem/wire/wire.h"
#include "test/sim/scripted/scenario.h"

#define LONG_NS		(60 * SEC_NS)
#define ALL_PPM		1000000u

static struct sim *
ready(uint32_t nodes, uint64_t silence_ns, uint64_t seed, bool bypass)
{
	struct sim *sim = sim_new(&(struct sim_options) { .seed = seed, .nodes = nodes,
	    .calm = true, .seq_first = 0xffffff00u });

	sim->sick.bypass = bypass;
	sim->timing.silence_ns = silence_ns;
	sim->timing_default = false;
	for (uint32_t i = 0; i < nodes; i++)
		host_start(sim, &sim->host[i], HOST_MISSING);
	sim_run_for(sim, SEC_NS);
	ck_assert(in_one_ring(sim, 0, nodes));
	return sim;
}

/* Sends a message, and returns whether it comes back in this time. */
static bool
returns(struct sim *sim, uint32_t host, uint32_t len, bool safe, uint64_t limit_ms)
{
	const struct proc *proc = &sim->history.proc[sim->host[host].proc];
	const uint64_t end_ns = sim->now_ns + limit_ms * MS_NS;

	workload_want(sim, &sim->host[host], len, safe);
	host_flush(sim, &sim->host[host]);
	while (sim->host[host].pending_count > 0 || proc->own_delivered != proc->submit_count)
		if (sim->now_ns > end_ns || !sim_step(sim))
			return false;
	return true;
}

/* Host 0 sends one message after the other.  Returns their number. */
static uint32_t
stream(struct sim *sim, uint64_t span_ns, uint64_t limit_ms)
{
	const uint64_t end_ns = sim->now_ns + span_ns;
	uint32_t count = 0;

	for (; sim->now_ns < end_ns; count++)
		if (!returns(sim, 0, 64, false, limit_ms))
			ck_abort_msg("message %u waits; %s", count, sim->check.what);
	return count;
}

/* The paused member may be the keeper of the token, or the representative. */
START_TEST(pause_is_bypassed)
{
	static const uint32_t sizes[] = { 3, 5, 16, 32 };
	struct sim *sim = ready(sizes[_i % 4], LONG_NS, 1, true);
	const uint32_t sick = (uint32_t) _i / 4, sender = (sick + 1 + sick % 2) % 3;
	const uint64_t change_ns = sim->last_change_ns;

	ck_assert(returns(sim, sick == 2 ? sender : sick, 64, false, 20));
	host_pause(sim, &sim->host[sick]);
	for (uint32_t i = 0; i < 30; i++, sim_run_for(sim, 20 * MS_NS))
		ck_assert(returns(sim, sender, 5000, false, _i % 4 < 2 ? 50 : 100));
	ck_assert_uint_eq(totem_bypass(sim->host[sender].totem).node_id, sick + 1);
	ck_assert(!returns(sim, sender, 64, /* safe= */ true, 300));
	host_resume(sim, &sim->host[sick]);
	ck_assert(sim_run_until(sim, sim_settled, 100 * MS_NS));
	ck_assert_uint_eq(totem_bypass(sim->host[sender].totem).node_id, 0);
	ck_assert_uint_eq(sim->last_change_ns, change_ns);
	all_is_well(sim);
}
END_TEST

/* The token neither confirms the bypassed member, nor renews leases from it or for it.  So the
 * next ring can have quorum at the same time, and the member stays exactly until then.  Each timer
 * may be a millisecond late, so two runs agree only within a few of them. */
START_TEST(exclusion_keeps_its_time)
{
	uint64_t gone_ns[2], free_ns[2];

	for (size_t bypass = 0; bypass < 2; bypass++) {
		struct sim *sim = ready(4, 2 * SEC_NS, 1 + (uint64_t) _i, bypass != 0);
		const struct totem *totem = sim->host[0].totem;
		uint64_t from_ns;

		(void) stream(sim, 20 * MS_NS, 10);
		from_ns = sim->now_ns;
		islands(sim, 3);
		sim_run_for(sim, SEC_NS);
		ck_assert(returns(sim, 0, 64, false, 100) == (bypass != 0));
		ck_assert_uint_le(totem_stats(totem)->flowed_ns, from_ns);
		while (!in_one_ring(sim, 0, 3))
			ck_assert(sim_step(sim) && sim->now_ns < from_ns + 3 * SEC_NS);
		gone_ns[bypass] = sim->now_ns - from_ns;
		free_ns[bypass] = totem_promised_ns(totem) - from_ns;
		ck_assert_uint_ge(gone_ns[bypass], free_ns[bypass]);
		ck_assert_uint_le(gone_ns[bypass], free_ns[bypass] + 10 * MS_NS);
		islands(sim, UINT32_MAX);
		all_is_well(sim);
	}
	ck_assert_int_le(llabs((int64_t) (gone_ns[0] - gone_ns[1])), 10 * MS_NS);
	ck_assert_int_le(llabs((int64_t) (free_ns[0] - free_ns[1])), 10 * MS_NS);
}
END_TEST

/* One host's refusal is enough, before the bypass or during it. */
START_TEST(refusal_stalls)
{
	struct sim *sim = ready(4, LONG_NS, 3, true);

	host_pause(sim, &sim->host[3]);
	if (_i >= 3)
		(void) stream(sim, 100 * MS_NS, 50);
	sick_allow(sim, &sim->host[_i % 3], false);
	sim_run_for(sim, 60 * MS_NS);
	ck_assert(!returns(sim, 0, 64, false, 1000));
	host_resume(sim, &sim->host[3]);
	all_is_well(sim);
}
END_TEST

/* The others keep nine tenths of their rate, and the sick member still has service. */
START_TEST(lossy_member_gets_turns)
{
	struct sim *sim = ready(_i < 6 ? 3 : 5, 5 * SEC_NS, 4, true);
	const uint32_t ppm = _i % 2 == 0 ? 300000 : 700000, rate = stream(sim, SEC_NS, 10);
	const uint64_t change_ns = sim->last_change_ns;

	sick_lose(sim, 1, _i % 3 != 0 ? ppm : 0, _i % 3 != 1 ? ppm : 0);
	ck_assert_uint_ge(stream(sim, 6 * SEC_NS, 100), 6 * rate / 10 * 9);
	ck_assert(returns(sim, 0, 64, /* safe= */ true, 1000));
	ck_assert(returns(sim, 1, 1048576, false, 120000));
	ck_assert_uint_le(sim->now_ns - totem_stats(sim->host[0].totem)->flowed_ns, 5 * SEC_NS);
	ck_assert_uint_eq(sim->last_change_ns, change_ns);
	sim->filter = nullptr;
	all_is_well(sim);
}
END_TEST

/* Until the bypass can help it, a member that loses most packets depends on repeated frames. */
START_TEST(lossy_member_gets_many_repeats)
{
	struct sim *sim = ready(5, LONG_NS, 1 + (uint64_t) _i, false);
	const struct totem_stats *stats = totem_stats(sim->host[1].totem);
	uint64_t visits;

	sim->host[1].in.loss_ppm = 850000;
	(void) stream(sim, 5 * SEC_NS, 20000);
	visits = stats->token_rx;
	for (uint32_t i = 0; i < 20; i++) {
		ck_assert(returns(sim, 0, 5000, false, 20000));
		ck_assert(returns(sim, 1, 64, false, 20000));
	}
	/* With one repeat in each rotation, they would be about 150. */
	ck_assert_uint_le(stats->token_rx - visits, 115);
	sim->host[1].in.loss_ppm = 0;
	all_is_well(sim);
}
END_TEST

static bool has_returned;

static enum sim_verdict
mute_at_return(struct sim *sim, uint32_t from, uint32_t, const uint8_t *data, size_t)
{
	has_returned |= from == 1 && data[FRAME_TYPE_AT] == WIRE_DATA
	    && totem_stats(sim->host[1].totem)->terms > 0;
	return from == 1 && has_returned ? FRAME_DROP : FRAME_PASS;
}

/* B10: a member returns with a message, and all that it sends from then on is lost.  A far member
 * has delivered that message, so only a near one can be bypassed again. */
START_TEST(returning_member_falls_silent)
{
	const bool is_far = _i % 2 != 0;
	struct sim *sim = ready(3 + (uint32_t) _i / 2, LONG_NS, 14, true);

	has_returned = false;
	sim->filter = mute_at_return;
	sim->host[1].in.delay_ns = is_far ? 700 * MS_NS : 0;
	sim->host[1].deaf = !is_far;
	ck_assert(returns(sim, 0, 64, false, 200));
	ck_assert(!returns(sim, 1, 64, false, 200));
	sim->host[1].deaf = false;
	ck_assert(returns(sim, 1, 64, false, 2000) == is_far);
	sim_run_for(sim, 10 * MS_NS);
	ck_assert(has_returned);
	ck_assert(returns(sim, 0, 64, false, 5000) == !is_far);
	sim->filter = nullptr;
	sim->host[1].in.delay_ns = 0;
	all_is_well(sim);
}
END_TEST

/* The member then catches up in the same ring, or in a recovery. */
START_TEST(full_backlog_stops_senders)
{
	struct sim *sim = ready(4, LONG_NS, 5, true);
	const uint64_t change_ns = sim->last_change_ns;
	uint32_t count = 0;

	host_pause(sim, &sim->host[1]);
	while (count < 100 && returns(sim, 0, 1048576, false, 500))
		count++;
	ck_assert_msg(count >= 58 && count <= 64, "%u MiB were kept", count);
	ck_assert_uint_eq(sim->last_change_ns, change_ns);
	if (_i == 1)
		host_leave(sim, &sim->host[3]);
	sim_run_for(sim, 10 * MS_NS);
	host_resume(sim, &sim->host[1]);
	ck_assert(sim_run_until(sim, sim_settled, 2 * SEC_NS));
	ck_assert_uint_eq(sim->result.count[COUNT_SHRUNK], _i == 1 ? 3 : 0);
	all_is_well(sim);
}
END_TEST

/* A majority waits for a backlog in a recovery as long as for a slow member, and gives the member
 * up at the next token.  Two of four nodes need that member, so they wait to the end. */
START_TEST(slow_recovery_ends)
{
	static const struct {
		uint32_t slow, members;
		uint64_t cost_us, least_ms, most_ms;
	} cases[] = {
		{ .slow = 3, .members = 3, .cost_us = 2000, .least_ms = 24900, .most_ms = 26000 },
		{ .slow = 2, .members = 3, .cost_us = 1600, .least_ms = 27000, .most_ms = 40000 },
		{ .slow = 3, .members = 4, .cost_us = 1000, .least_ms = 15000, .most_ms = 25000 },
	};
	const uint32_t slow = cases[_i].slow;
	struct sim *sim = ready(slow + 2, 5 * SEC_NS, 6, true);
	uint64_t from_ns;

	host_pause(sim, &sim->host[slow]);
	for (uint32_t i = 0; i < 20; i++)
		ck_assert(returns(sim, 0, 1048576, false, 200));
	host_leave(sim, &sim->host[slow + 1]);
	sim_run_for(sim, 10 * MS_NS);
	sim->host[slow].cost_ns = cases[_i].cost_us * US_NS;
	host_resume(sim, &sim->host[slow]);
	from_ns = sim->now_ns;
	ck_assert(returns(sim, 0, 64, false, cases[_i].most_ms));
	ck_assert_uint_ge(sim->now_ns - from_ns, cases[_i].least_ms * MS_NS);
	ck_assert(in_one_ring(sim, 0, cases[_i].members));
	sim->host[slow].cost_ns = US_NS;
	sim_run_for(sim, sim_apart_ns(sim));
	all_is_well(sim);
}
END_TEST

/* A member that is slower than the load makes the others slow, and so comes back. */
START_TEST(slow_member_catches_up)
{
	struct sim *sim = ready(3, LONG_NS, 7, true);
	uint64_t end_ns;

	host_pause(sim, &sim->host[2]);
	(void) stream(sim, 200 * MS_NS, 50);
	sim->host[2].cost_ns = 200 * US_NS;
	host_resume(sim, &sim->host[2]);
	for (end_ns = sim->now_ns + 20 * SEC_NS; totem_bypass(sim->host[0].totem).node_id != 0;)
		ck_assert(returns(sim, 0, 20000, false, 100) && sim->now_ns < end_ns);
	all_is_well(sim);
}
END_TEST

/* The member has 4 Mbit/s, and needs about as long for the backlog as it was cut off. */
static void
thin_line_play(uint64_t seed)
{
	struct sim *sim = ready(3, LONG_NS, seed, true);

	sim->host[2].in = (struct cable) { .bytes_per_ms = 500, .queue_ns = 400 * MS_NS };
	while (sim->now_ns < 6 * SEC_NS)
		ck_assert(returns(sim, 0, 100000, false, 1000));
	ck_assert_uint_eq(sim->result.count[COUNT_TERMS], 0);
	for (islands(sim, 2); sim->now_ns < 8 * SEC_NS;)
		ck_assert(returns(sim, 0, 100000, false, 1000));
	islands(sim, UINT32_MAX);
	ck_assert_msg(returns(sim, 2, 64, false, 4000), "%u bytes are left",
	    (unsigned int) totem_bypass(sim->host[0].totem).backlog_bytes);
	all_is_well(sim);
}

START_TEST(backlog_follows_the_line)
{
	thin_line_play(14 + (uint64_t) _i);
}
END_TEST

/* This is a known failure, which runs only if test/known.sh names it. */
START_TEST(thin_line_causes_no_vote)
{
	thin_line_play(13);
}
END_TEST

/* A new node and a command to gather wait for the silent member, and the ring runs meanwhile. */
START_TEST(change_waits_for_silent_member)
{
	struct sim *sim = ready(5, LONG_NS, 8, true);
	uint64_t change_ns;

	host_leave(sim, &sim->host[4]);
	sim_run_for(sim, 500 * MS_NS);
	host_pause(sim, &sim->host[2]);
	(void) stream(sim, 100 * MS_NS, 50);
	if (_i == 0)
		host_start(sim, &sim->host[4], HOST_INTACT);
	else
		totem_gather(sim->host[1].totem, host_clock(sim, &sim->host[1]));
	host_follow_up(sim, &sim->host[1]);
	(void) stream(sim, SEC_NS, 10);
	change_ns = sim->last_change_ns;
	host_resume(sim, &sim->host[2]);
	sim_run_for(sim, SEC_NS);
	ck_assert(sim->last_change_ns != change_ns && in_one_ring(sim, 0, _i == 0 ? 5 : 4));
	all_is_well(sim);
}
END_TEST

/* The coordinator or a third member dies at each step of a vote.  All others stay together. */
START_TEST(crash_in_a_vote)
{
	struct sim *sim = ready(5, LONG_NS, 9, true);
	struct host *dead = &sim->host[_i % 2];

	(void) stream(sim, 10 * MS_NS, 10);
	sick_lose(sim, 3, ALL_PPM, ALL_PPM);
	load_all(sim, 5, 3000);
	while (!history_period(&sim->history, dead->proc)->stopped)
		ck_assert(sim_step(sim) && sim->now_ns < 2 * SEC_NS);
	sim_run_for(sim, (uint64_t) _i * 30 * US_NS);
	host_last_words(sim, dead);
	host_kill(sim, dead);
	sim_run_for(sim, 20 * MS_NS);
	sim->filter = nullptr;
	ck_assert(sim_run_until(sim, sim_settled, SEC_NS));
	ck_assert_uint_eq(sim->result.count[COUNT_SHRUNK], 4);
	ck_assert_uint_eq(sim->history.move[sim->history.move_count - 1].member_count, 4);
	all_is_well(sim);
}
END_TEST

/* Host 3 is cut off until a host has decided to bypass it.  Nobody hears of that decision. */
static enum sim_verdict
decision_hide(struct sim *sim, uint32_t from, uint32_t to, const uint8_t *data, size_t len)
{
	(void) data, (void) len;
	if (sim->sick.host == 3 && totem_stats(sim->host[from].totem)->terms > 0)
		sim->sick.host = from;
	return from == sim->sick.host || to == sim->sick.host ? FRAME_DROP : FRAME_PASS;
}

/* B8: no ring forms before the member has the term that it missed, also with a collector. */
START_TEST(commit_waits_for_the_term)
{
	const uint32_t nodes = _i < 2 ? 5 : 17;
	struct sim *sim = ready(nodes, LONG_NS, 1, true);
	const uint64_t change_ns = sim->last_change_ns;
	struct host *sick = &sim->host[_i % 2];

	sick->type_lost = WIRE_REPORT;
	sick->type_lost_ppm = ALL_PPM;
	host_pause(sim, sick);
	ck_assert(returns(sim, 3, 64, false, 100));
	sim_run_for(sim, 100 * MS_NS);
	host_last_words(sim, &sim->host[nodes - 1]);
	host_kill(sim, &sim->host[nodes - 1]);
	sim_run_for(sim, 5 * MS_NS);
	host_resume(sim, sick);
	sim_run_for(sim, 50 * MS_NS);
	ck_assert_uint_eq(sim->last_change_ns, change_ns);
	sick->type_lost = 0;
	sim_run_for(sim, 300 * MS_NS);
	ck_assert(in_one_ring(sim, 0, nodes - 1));
	all_is_well(sim);
}
END_TEST

/* Pauses a host until the token bypasses it. */
static void
bypass_cause(struct sim *sim, uint32_t host)
{
	const uint32_t sender = (host + 1) % sim->node_count;

	host_pause(sim, &sim->host[host]);
	for (uint32_t i = 0; i < 3; i++, sim_run_for(sim, 20 * MS_NS))
		ck_assert(returns(sim, sender, 5000, false, 200));
	ck_assert_uint_eq(totem_bypass(sim->host[sender].totem).node_id, host + 1);
	host_resume(sim, &sim->host[host]);
}

/* A request lists missing frames, so it is longer than the report that tells the term. */
static enum sim_verdict
requests_lose(struct sim *sim, uint32_t from, uint32_t, const uint8_t *data, size_t len)
{
	const size_t plain_bytes = TOTEM_HEADER_BYTES + WIRE_REPORT_BYTES_MAX - 8 * WIRE_RUNS_MAX;

	return from == sim->sick.host && data[FRAME_TYPE_AT] == WIRE_REPORT && len > plain_bytes
	    ? FRAME_DROP : FRAME_PASS;
}

START_TEST(member_without_requests_returns)
{
	struct sim *sim = ready(_i < 3 ? 3 : 5, LONG_NS, 15, true);
	const uint64_t change_ns = sim->last_change_ns;

	sim->sick.host = (uint32_t) _i % 3;
	sim->filter = requests_lose;
	bypass_cause(sim, sim->sick.host);
	ck_assert(returns(sim, sim->sick.host, 64, /* safe= */ true, 1500));
	ck_assert_uint_eq(sim->last_change_ns, change_ns);
	all_is_well(sim);
}
END_TEST

static enum sim_verdict
one_path_loses(struct sim *sim, uint32_t from, uint32_t to, const uint8_t *data, size_t)
{
	const bool is_on_path = (from == 0 && to == sim->sick.host)
	    || (from == sim->sick.host && to == 0);

	return is_on_path && data[FRAME_TYPE_AT] == WIRE_REPORT ? FRAME_DROP : FRAME_PASS;
}

/* B8: the representative gets no report from the bypassed member, and asks a third one. */
START_TEST(term_is_learned_from_a_third)
{
	const uint32_t nodes = _i < 2 ? 5 : 17;
	struct sim *sim = ready(nodes, LONG_NS, 16, true);

	sim->sick.host = 2 + (uint32_t) _i % 2;
	sim->filter = one_path_loses;
	bypass_cause(sim, sim->sick.host);
	host_pause(sim, &sim->host[sim->sick.host]);
	host_leave(sim, &sim->host[nodes - 1]);
	sim_run_for(sim, 10 * MS_NS);
	host_resume(sim, &sim->host[sim->sick.host]);
	sim_run_for(sim, 2 * SEC_NS);
	ck_assert(in_one_ring(sim, 0, nodes - 1));
	all_is_well(sim);
}
END_TEST

#define LOSS_SILENCE_NS	(4500 * MS_NS)
#define LOSS_WAIT_MS	(LOSS_SILENCE_NS / MS_NS * 3 / 2 + 1000)

/* The frames that one host loses in the directions `in` and `out`. */
static struct report_loss {
	uint32_t host;
	bool in, out, by_size;
} loss;

static enum sim_verdict
reports_lose(struct sim *, uint32_t from, uint32_t to, const uint8_t *data, size_t len)
{
	const bool is_on_path = (loss.in && to == loss.host) || (loss.out && from == loss.host);
	const bool matches = loss.by_size ? len > TOTEM_HEADER_BYTES + WIRE_PROBE_BYTES
	    : data[FRAME_TYPE_AT] == WIRE_REPORT;

	return is_on_path && matches ? FRAME_DROP : FRAME_PASS;
}

#define LOSS_CASES	36

/* Returns a ring in which one host is bypassed for a short pause, and loses all reports from then
 * on.  The cases cover the directions, the filters, the representative and two other members. */
static struct sim *
reports_are_lost(int number)
{
	const uint32_t nodes = number < LOSS_CASES / 2 ? 3 : 5;
	struct sim *sim = ready(nodes, LOSS_SILENCE_NS, 20 + (uint64_t) number, true);

	for (uint32_t i = 0; i < nodes; i++)
		totem_votes_set(sim->host[i].totem, nodes, nullptr, nullptr, 0);
	loss = (struct report_loss) { .in = number % 3 != 0, .out = number % 3 != 1,
	    .by_size = number / 3 % 2 != 0, .host = (uint32_t) number / 6 % 3 };
	sim->filter = reports_lose;
	bypass_cause(sim, loss.host);
	return sim;
}

START_TEST(short_loss_of_reports_excludes_nobody)
{
	struct sim *sim = reports_are_lost(_i);

	sim_run_for(sim, LOSS_SILENCE_NS - 200 * MS_NS);
	sim->filter = nullptr;
	sim_run_for(sim, 2 * LOSS_SILENCE_NS);
	ck_assert_uint_eq(sim->result.count[COUNT_SHRUNK], 0);
	all_is_well(sim);
}
END_TEST

/* Whether all other hosts have a ring without the faulty one, and are free of promises to it. */
static bool
others_go_on(struct sim *sim)
{
	for (const struct host *host = sim->host; host < sim->host + sim->node_count; host++) {
		size_t count;
		const struct totem_member *member = totem_members(host->totem, &count);
		bool has_faulty = false;

		if (host->index == loss.host)
			continue;
		for (size_t i = 0; i < count; i++)
			has_faulty |= member[i].node_id == loss.host + 1;
		ck_assert_msg(count + !has_faulty == sim->node_count, "a healthy node is excluded");
		if (has_faulty || totem_promised_ns(host->totem) > host_clock(sim, host))
			return false;
	}
	return true;
}

/* B8 allows no ring with that host.  A SAFE message waits for it from the beginning. */
START_TEST(lasting_loss_of_reports_has_a_deadline)
{
	struct sim *sim = reports_are_lost(_i);
	const uint64_t end_ns = sim->now_ns + LOSS_WAIT_MS * MS_NS;

	ck_assert(returns(sim, (loss.host + 1) % 3, 64, /* safe= */ true, LOSS_WAIT_MS));
	ck_assert(sim_run_until(sim, others_go_on, end_ns - sim->now_ns));
	sim->filter = nullptr;
	sim_run_for(sim, sim_apart_ns(sim));
	all_is_well(sim);
}
END_TEST

START_TEST(accepted_cut_stands)
{
	struct sim *sim = ready(4, LONG_NS, 12, true);

	sim->sick.host = 3;
	sim->filter = decision_hide;
	load(sim, 0, 1, 64);
	sim_run_for(sim, SEC_NS);
	for (uint32_t i = 0; i < 4; i++)
		ck_assert_uint_eq(totem_bypass(sim->host[i].totem).node_id, 4);
	sim->filter = nullptr;
	all_is_well(sim);
}
END_TEST

START_TEST(brake_causes_no_vote)
{
	struct sim *sim = ready(64, LONG_NS, 10, true);

	host_brake(sim, &sim->host[40], true);
	(void) stream(sim, SEC_NS, 200);
	ck_assert_uint_eq(sim->result.count[COUNT_TERMS], 0);
	host_brake(sim, &sim->host[40], false);
	all_is_well(sim);
}
END_TEST

START_TEST(member_without_large_frames_leaves)
{
	struct sim *sim = ready(4, 4 * SEC_NS, 11, true);

	host_pause(sim, &sim->host[3]);
	ck_assert(returns(sim, 0, 500000, false, 100));
	sim->host[3].bytes_max = 300;
	host_resume(sim, &sim->host[3]);
	sim_run_for(sim, 7 * SEC_NS);
	ck_assert(in_one_ring(sim, 0, 3));
	sim->host[3].bytes_max = 0;
	sim_run_for(sim, sim_apart_ns(sim));
	all_is_well(sim);
}
END_TEST

TCase *
scenario_bypass(void)
{
	TCase *tc = tcase_create("bypass");

	tcase_set_timeout(tc, SCENARIO_TIMEOUT_S);
	tcase_add_loop_test(tc, pause_is_bypassed, 0, 12);
	tcase_add_loop_test(tc, exclusion_keeps_its_time, 0, 16);
	tcase_add_loop_test(tc, refusal_stalls, 0, 6);
	tcase_add_loop_test(tc, lossy_member_gets_turns, 0, 12);
	tcase_add_loop_test(tc, lossy_member_gets_many_repeats, 0, 3);
	tcase_add_loop_test(tc, returning_member_falls_silent, 0, 4);
	tcase_add_loop_test(tc, full_backlog_stops_senders, 0, 2);
	tcase_add_loop_test(tc, slow_recovery_ends, 0, 3);
	tcase_add_loop_test(tc, backlog_follows_the_line, 0, 4);
	if (getenv("SIM_SCENARIO") != nullptr)
		tcase_add_test(tc, thin_line_causes_no_vote);
	tcase_add_test(tc, slow_member_catches_up);
	tcase_add_loop_test(tc, change_waits_for_silent_member, 0, 2);
	tcase_add_loop_test(tc, crash_in_a_vote, 0, 24);
	tcase_add_test(tc, accepted_cut_stands);
	tcase_add_loop_test(tc, commit_waits_for_the_term, 0, 4);
	tcase_add_loop_test(tc, member_without_requests_returns, 0, 6);
	tcase_add_loop_test(tc, term_is_learned_from_a_third, 0, 4);
	tcase_add_loop_test(tc, short_loss_of_reports_excludes_nobody, 0, LOSS_CASES);
	tcase_add_loop_test(tc, lasting_loss_of_reports_has_a_deadline, 0, LOSS_CASES);
	tcase_add_test(tc, brake_causes_no_vote);
	tcase_add_test(tc, member_without_large_frames_leaves);
	return tc;
}

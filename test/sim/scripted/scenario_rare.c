/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Scripts for situations that few seeds reach.  Each of them finds a mutant of test/mutants.
 */
#include <string.h>

#include "exec/base/buf.h"
#include "exec/totem/wire/wire.h"
#include "test/sim/scripted/scenario.h"

static struct frame *kept;
static uint32_t sent_count[WIRE_TYPE_END];

static enum totem_state
state_of(const struct sim *sim, uint32_t host)
{
	return sim->history.proc[sim->host[host].proc].state;
}

/* Processes one event.  The scripts are short, so this also ends each of their loops. */
static void
step(struct sim *sim)
{
	if (!sim_step(sim) || sim->now_ns > 60 * SEC_NS)
		ck_abort_msg("the script cannot go on: %s", sim->check.what);
}

/* Returns the time until the host is in that state. */
static uint64_t
state_await(struct sim *sim, uint32_t host, enum totem_state state)
{
	const uint64_t from_ns = sim->now_ns;

	while (state_of(sim, host) != state)
		step(sim);
	return sim->now_ns - from_ns;
}

static void
frame_arrives(struct sim *sim, uint32_t from, uint32_t to, struct frame *frame)
{
	heap_push(&sim->heap, (struct happening) { .at_ns = sim->now_ns + sim->network.delay_ns,
	    .kind = HAPPEN_ARRIVE, .host = to, .other = from, .frame = frame });
}

/* Lets a share of the frames of one type get lost on their way to a host. */
static void
lose(struct sim *sim, uint32_t host, enum wire_type type, uint32_t ppm)
{
	sim->host[host].type_lost = (uint8_t) type;
	sim->host[host].type_lost_ppm = ppm;
}

/* A seed plays only one trial, and its strict parts only on a quick network. */
START_TEST(each_trial)
{
	struct sim *sim = world(4 + (uint32_t) _i / TRIAL_COUNT % 2, 1, 800 + (uint64_t) _i);

	sim->network.delay_ns = 40 * US_NS;
	sim->trial = (enum sim_trial) (_i % TRIAL_COUNT);
	trial_run(sim);
	all_is_well(sim);
}
END_TEST

/* --- OPERATIONAL --- */

/* flow.c checks that the tokens of the next ring also count the request. */
START_TEST(brake_outlasts_a_change)
{
	struct sim *sim = world(3, 1, 801);

	host_brake(sim, &sim->host[1], true);
	host_leave(sim, &sim->host[2]);
	sim_run_for(sim, SEC_NS);
	all_is_well(sim);
}
END_TEST

/* Members that answer probes are not declared failed while the token is missing. */
START_TEST(answers_without_token)
{
	struct sim *sim = world(3, 1, 807);

	lose(sim, 1, WIRE_TOKEN, MILLION);
	sim_run_for(sim, totem_verdict_ns(&sim->timing) + 200 * MS_NS);
	ck_assert_uint_eq(sim->result.count[COUNT_CONDEMNED], 0);
	lose(sim, 1, WIRE_TOKEN, 0);
	all_is_well(sim);
}
END_TEST

/* Losses make the window smaller, but never close it. */
START_TEST(load_with_heavy_loss)
{
	struct sim *sim = world(3, 1, 808);

	lose(sim, 1, WIRE_DATA, MILLION / 4 * 3);
	load(sim, 0, 400, 1400);
	for (uint32_t ms = 0; ms < 50; ms++) {
		sim_run_for(sim, MS_NS);
		ck_assert_uint_gt(totem_stats(sim->host[0].totem)->window_frames, 0);
	}
	all_is_well(sim);
}
END_TEST

/* The sender waits for a member that lacks frames, before the stores of the others are full. */
START_TEST(load_beyond_the_stores)
{
	struct sim *sim = world(2, 1, 814);

	lose(sim, 1, WIRE_DATA, MILLION);
	load(sim, 0, 16, 1u << 20);
	while (totem_stats(sim->host[0].totem)->limit != TOTEM_LIMIT_RECEIVER)
		step(sim);
	ck_assert_uint_le((uint64_t) sim->host[0].flow.seq * sim->host[0].frame_bytes,
	    TOTEM_POOL_BYTES / 2);
	lose(sim, 1, WIRE_DATA, 0);
	all_is_well(sim);
}
END_TEST

/* A SAFE message waits for a lost token.  Nobody asks for it, but it is repeated soon. */
START_TEST(token_lost_behind_a_message)
{
	struct sim *sim = world(3, 1, 815);

	load(sim, 0, 1, 100);
	sim_run_for(sim, 10 * MS_NS);
	lose(sim, 1, WIRE_TOKEN, MILLION);
	load(sim, 0, 1, 100);
	sim_run_for(sim, MS_NS);
	lose(sim, 1, WIRE_TOKEN, 0);
	ck_assert(sim_run_until(sim, sim_settled, 10 * MS_NS));
	all_is_well(sim);
}
END_TEST

static enum sim_verdict
token_kept(struct sim *sim, uint32_t from, uint32_t to, const uint8_t *data, size_t len)
{
	if (from == 0 && to == 1 && data[FRAME_TYPE_AT] == WIRE_TOKEN) {
		kept = frame_new(data, len);
		sim->filter = nullptr;
	}
	return FRAME_PASS;
}

/* A token of the old ring arrives in the next one, whose numbers are still lower. */
START_TEST(token_of_the_old_ring)
{
	struct sim *sim = world(3, 1, 809);
	uint64_t change_ns, stale;

	load_all(sim, 10, 1400);
	sim_run_for(sim, SEC_NS);
	for (sim->filter = token_kept; sim->filter != nullptr;)
		step(sim);
	host_leave(sim, &sim->host[2]);
	sim_run_for(sim, 100 * MS_NS);
	change_ns = sim->last_change_ns;
	stale = totem_stats(sim->host[1].totem)->dropped[TOTEM_DROP_STALE_RING];
	frame_arrives(sim, 0, 1, kept);
	sim_run_for(sim, 5 * SEC_NS);
	ck_assert_uint_gt(totem_stats(sim->host[1].totem)->dropped[TOTEM_DROP_STALE_RING], stale);
	ck_assert_uint_eq(sim->last_change_ns, change_ns);
	all_is_well(sim);
}
END_TEST

static enum sim_verdict
data_from_predecessor(struct sim *, uint32_t from, uint32_t to, const uint8_t *data, size_t)
{
	return to == 2 && from != 1 && data[FRAME_TYPE_AT] == WIRE_DATA ? FRAME_DROP : FRAME_PASS;
}

/* Neither the origin nor the first holder reaches the member that asks.  No bridge helps, because
 * probes pass. */
START_TEST(last_holder_repeats)
{
	struct sim *sim = world(4, 1, 816);
	const uint64_t change_ns = sim->last_change_ns;

	sim->filter = data_from_predecessor;
	load(sim, 0, 1, 100);
	ck_assert(sim_run_until(sim, sim_settled, 100 * MS_NS));
	ck_assert_uint_eq(sim->last_change_ns, change_ns);
	sim->filter = nullptr;
	all_is_well(sim);
}
END_TEST

static enum sim_verdict
one_data_frame(struct sim *, uint32_t, uint32_t to, const uint8_t *data, size_t)
{
	return to == 2 && data[FRAME_TYPE_AT] == WIRE_DATA && sent_count[WIRE_DATA]++ > 0
	    ? FRAME_DROP : FRAME_PASS;
}

/* A member gets only the first fragment of a SAFE message, and is then cut off.  The others may
 * deliver the message only in their transitional configuration. */
START_TEST(safe_message_in_part)
{
	struct sim *sim = world(3, 1, 810);

	sent_count[WIRE_DATA] = 0;
	sim->filter = one_data_frame;
	load(sim, 0, 1, 5000);
	sim_run_for(sim, 20 * MS_NS);
	islands(sim, 2);
	sim->filter = nullptr;
	sim_run_for(sim, 3 * SEC_NS);
	islands(sim, UINT32_MAX);
	all_is_well(sim);
}
END_TEST

/* --- GATHER --- */

static void
gather(struct sim *sim, uint32_t host)
{
	totem_gather(sim->host[host].totem, host_clock(sim, &sim->host[host]));
	host_follow_up(sim, &sim->host[host]);
}

/* Only one member has a reason to gather.  Its JOIN takes the others along. */
START_TEST(one_member_gathers)
{
	struct sim *sim = world(3, 1, 811);

	gather(sim, 1);
	ck_assert_uint_le(state_await(sim, 0, TOTEM_GATHER), 5 * MS_NS);
	all_is_well(sim);
}
END_TEST

/* A member pauses just after a change.  In the next gathering its last JOIN is still fresh, but it
 * shows neither that the member agrees, nor that it does not fit. */
START_TEST(join_of_the_last_gathering)
{
	struct sim *sim = world(3, 1, 812);
	uint64_t commit_count;

	gather(sim, 1);
	sim_run_for(sim, 20 * MS_NS);
	commit_count = totem_stats(sim->host[0].totem)->commit_tx;
	host_pause(sim, &sim->host[2]);
	gather(sim, 1);
	sim_run_for(sim, 300 * MS_NS);
	ck_assert_uint_eq(totem_stats(sim->host[0].totem)->commit_tx, commit_count);
	host_resume(sim, &sim->host[2]);
	all_is_well(sim);
}
END_TEST

/* One member accuses the lowest node of receiving no data.  The others follow the accuser. */
START_TEST(accusation_is_adopted)
{
	struct sim *sim = world(4, 1, 816);

	lose(sim, 0, WIRE_DATA, MILLION);
	load(sim, (uint32_t) _i, 1, 100);
	(void) state_await(sim, 1, TOTEM_GATHER);
	sim_run_for(sim, 300 * MS_NS);
	ck_assert(in_one_ring(sim, 1, 3));
	ck_assert_uint_ge(sim->result.count[COUNT_CONDEMNED], 3);
	lose(sim, 0, WIRE_DATA, 0);
	sim_run_for(sim, sim_apart_ns(sim));
	all_is_well(sim);
}
END_TEST

/* A member misses a reload because it is cut off, and returns with its older file. */
START_TEST(member_with_an_older_file)
{
	struct sim *sim = world(3, 1, 817);

	for (uint32_t i = 0; i < 3; i++)
		totem_standing(sim->host[i].totem, 1, TOTEM_QUORATE);
	sim_run_for(sim, SEC_NS);
	islands(sim, 2);
	sim_run_for(sim, 3 * SEC_NS);
	totem_standing(sim->host[0].totem, 2, TOTEM_QUORATE);
	totem_standing(sim->host[1].totem, 2, TOTEM_QUORATE);
	totem_standing(sim->host[2].totem, 1, TOTEM_INQUORATE);
	sim_run_for(sim, 3 * SEC_NS);
	islands(sim, UINT32_MAX);
	all_is_well(sim);
}
END_TEST

/* Three nodes meet, and two of them hear each other a little later.  They form only one ring. */
START_TEST(three_meet_at_once)
{
	struct sim *sim = world(3, 1, 820 + (uint64_t) _i);
	const struct proc *proc = &sim->history.proc[sim->host[0].proc];
	size_t ring_count;

	for (uint32_t i = 0; i < 3; i++)
		sim->host[i].island = i;
	sim_run_for(sim, 3 * SEC_NS);
	ring_count = proc->period_count;
	network_link(sim, 1, 2)->cut = network_link(sim, 2, 1)->cut = true;
	sim->no_bridges = true;
	sim->network.delay_ns = MS_NS;	/* No timer is later, so all join before two agree. */
	host_pause(sim, &sim->host[0]);
	islands(sim, UINT32_MAX);
	sim_run_for(sim, 220 * MS_NS);
	host_resume(sim, &sim->host[0]);
	(void) state_await(sim, 0, TOTEM_GATHER);
	sim_run_for(sim, 10 * MS_NS);
	network_link(sim, 1, 2)->cut = network_link(sim, 2, 1)->cut = false;
	ck_assert(sim_run_until(sim, sim_settled, SEC_NS));
	ck_assert_uint_eq(proc->period_count, ring_count + 1);
	all_is_well(sim);
}
END_TEST

/* --- COMMIT --- */

/* Each commit fails, because a member leaves.  From the third failure on the representative waits
 * for a millisecond, and then twice as long each time. */
START_TEST(failed_commits_back_off)
{
	struct sim *sim = world(12, 1, 802);

	host_leave(sim, &sim->host[11]);
	(void) state_await(sim, 0, TOTEM_COMMIT);
	for (uint32_t failure = 1; failure <= 9; failure++) {
		const uint64_t least_ns = failure < 3 ? 0 : MS_NS << (failure - 3);
		uint64_t wait_ns;

		host_leave(sim, &sim->host[11 - failure]);
		(void) state_await(sim, 0, TOTEM_GATHER);
		wait_ns = state_await(sim, 0, TOTEM_COMMIT);
		ck_assert_uint_ge(wait_ns, least_ns);
		ck_assert_uint_le(wait_ns, 2 * least_ns + 60 * MS_NS);
	}
	all_is_well(sim);
}
END_TEST

static enum sim_verdict
ack_repeated(struct sim *sim, uint32_t from, uint32_t to, const uint8_t *data, size_t len)
{
	sent_count[data[FRAME_TYPE_AT]]++;
	if (from != 1 || data[FRAME_TYPE_AT] != WIRE_COMMIT_ACK)
		return FRAME_PASS;
	if (kept == nullptr)
		kept = frame_new(data, len);
	else
		frame_arrives(sim, from, to, frame_new(kept->data, kept->len));
	return FRAME_DROP;
}

/* The answer of a member arrives only during the next attempt, and must not count there. */
START_TEST(answer_to_an_earlier_attempt)
{
	struct sim *sim = world(4, 1, 803);

	kept = nullptr;
	memset(sent_count, 0, sizeof sent_count);
	sim->filter = ack_repeated;
	host_leave(sim, &sim->host[3]);
	(void) state_await(sim, 1, TOTEM_COMMIT);
	host_leave(sim, &sim->host[2]);
	sim_run_for(sim, 100 * MS_NS);
	ck_assert_uint_ge(sent_count[WIRE_COMMIT_ACK], 2);
	ck_assert_uint_eq(sent_count[WIRE_COMMIT_INFO], 0);
	sim->filter = nullptr;
	frame_put(kept);
	all_is_well(sim);
}
END_TEST

/* A large ring sends only a hash of the incarnations, behind the heads of segment and message. */
#define PACKED_HASH_AT	(TOTEM_HEADER_BYTES + 2 * WIRE_RING_ID_BYTES + 19)

static enum sim_verdict
ask_changed(struct sim *sim, uint32_t from, uint32_t to, const uint8_t *data, size_t len)
{
	uint8_t member[12], *at;
	struct buf_writer out = buf_writer(member, sizeof member);
	struct wire_header header;
	struct frame *frame;

	sent_count[data[FRAME_TYPE_AT]]++;
	if (data[FRAME_TYPE_AT] != WIRE_COMMIT_ASK)
		return FRAME_PASS;
	ck_assert_int_eq(wire_open(data, len, false, &header), TOTEM_ACCEPTED);
	buf_put_u32(&out, sim->host[2].node_id);
	buf_put_u64(&out, sim->host[2].incarnation);
	frame = frame_new(data, len);
	at = memmem(frame->data, len, member, sizeof member);
	if (sim->node_count > 16)
		at = frame->data + PACKED_HASH_AT;
	ck_assert_ptr_nonnull(at);
	at[4] ^= 1;
	wire_seal(frame->data, len, &header);
	frame_arrives(sim, from, to, frame);
	return FRAME_DROP;
}

/* Nobody agrees to a ring with another incarnation of a node than the one that it knows. */
START_TEST(ask_for_another_incarnation)
{
	struct sim *sim = world(_i == 0 ? 4 : 17, 1, 804);

	memset(sent_count, 0, sizeof sent_count);
	sim->filter = ask_changed;
	host_leave(sim, &sim->host[3]);
	sim_run_for(sim, 100 * MS_NS);
	ck_assert_uint_gt(sent_count[WIRE_COMMIT_ASK], 0);
	ck_assert_uint_eq(sent_count[WIRE_COMMIT_ACK], 0);
	sim->filter = nullptr;
	all_is_well(sim);
}
END_TEST

/* The halves of a ring form rings of one number, and merge while a member lacks frames. */
START_TEST(rings_of_equal_number)
{
	struct sim *sim = world(4, 1, 805);

	islands(sim, 2);
	sim_run_for(sim, 3 * SEC_NS);
	ck_assert(in_one_ring(sim, 0, 2) && in_one_ring(sim, 2, 2));
	ck_assert_uint_eq(sim->host[0].barrier.ring.seq, sim->host[2].barrier.ring.seq);
	lose(sim, 3, WIRE_DATA, MILLION);
	load(sim, 0, 50, 1400);
	load(sim, 2, 5, 1400);
	sim_run_for(sim, 20 * MS_NS);
	islands(sim, UINT32_MAX);
	(void) state_await(sim, 3, TOTEM_COMMIT);
	lose(sim, 3, WIRE_DATA, 0);
	all_is_well(sim);
}
END_TEST

/* --- RECOVERY --- */

/* The sequence numbers wrap between what one member has and what another one has. */
START_TEST(recovery_across_the_wrap)
{
	struct sim *sim = world(3, UINT32_MAX - 30 - 10 * (uint32_t) _i, 813);

	lose(sim, 1, WIRE_DATA, MILLION);
	load(sim, 0, 60, 1400);
	sim_run_for(sim, 20 * MS_NS);
	host_leave(sim, &sim->host[2]);
	(void) state_await(sim, 1, TOTEM_COMMIT);
	lose(sim, 1, WIRE_DATA, 0);
	all_is_well(sim);
}
END_TEST

static enum sim_verdict
recovered_lost(struct sim *sim, uint32_t, uint32_t, const uint8_t *data, size_t len)
{
	struct wire_token token;

	if (data[FRAME_TYPE_AT] != WIRE_TOKEN
	    || !wire_token_get(data + TOTEM_HEADER_BYTES, len - TOTEM_HEADER_BYTES, &token)
	    || (token.flags & WIRE_TOKEN_RECOVERED) == 0)
		return FRAME_PASS;
	sim->filter = nullptr;
	return FRAME_DROP;
}

/* A SAFE message lies behind a hole.  Either all members are parted as soon as one has delivered
 * it, and each must deliver it alone.  Or its sender dies when only one member is obliged to
 * deliver it, and the others must inherit that in the next attempt. */
START_TEST(obligations_are_inherited)
{
	struct sim *sim = world(5, 1, 806);
	const uint64_t change_ns = sim->last_change_ns;
	const uint32_t sender = (uint32_t) _i % 4;

	sim->host[4].holes_ppm = MILLION;
	load(sim, 4, 1, 100);
	sim_run_for(sim, 10 * MS_NS);
	load(sim, sender, 1, 100);
	sim_run_for(sim, 10 * MS_NS);
	host_kill(sim, &sim->host[4]);
	if (_i >= 4) {
		(void) state_await(sim, 0, TOTEM_RECOVERY);
		for (sim->filter = recovered_lost; sim->filter != nullptr;)
			step(sim);
		host_kill(sim, &sim->host[sender]);
	} else {
		while (sim->last_change_ns == change_ns)
			step(sim);
		for (uint32_t i = 0; i < 4; i++)
			sim->host[i].island = i;
	}
	sim_run_for(sim, 3 * SEC_NS);
	islands(sim, UINT32_MAX);
	all_is_well(sim);
}
END_TEST

TCase *
scenario_rare(void)
{
	TCase *tc = tcase_create("rare");

	tcase_set_timeout(tc, SCENARIO_TIMEOUT_S);
	tcase_add_loop_test(tc, each_trial, 0, 2 * TRIAL_COUNT);
	tcase_add_test(tc, brake_outlasts_a_change);
	tcase_add_test(tc, answers_without_token);
	tcase_add_test(tc, load_with_heavy_loss);
	tcase_add_test(tc, load_beyond_the_stores);
	tcase_add_test(tc, token_lost_behind_a_message);
	tcase_add_test(tc, token_of_the_old_ring);
	tcase_add_test(tc, last_holder_repeats);
	tcase_add_test(tc, safe_message_in_part);
	tcase_add_test(tc, one_member_gathers);
	tcase_add_test(tc, join_of_the_last_gathering);
	tcase_add_loop_test(tc, accusation_is_adopted, 1, 4);
	tcase_add_test(tc, member_with_an_older_file);
	tcase_add_loop_test(tc, three_meet_at_once, 0, 4);
	tcase_add_test(tc, failed_commits_back_off);
	tcase_add_test(tc, answer_to_an_earlier_attempt);
	tcase_add_loop_test(tc, ask_for_another_incarnation, 0, 2);
	tcase_add_test(tc, rings_of_equal_number);
	tcase_add_loop_test(tc, recovery_across_the_wrap, 0, 8);
	tcase_add_loop_test(tc, obligations_are_inherited, 0, 8);
	return tc;
}

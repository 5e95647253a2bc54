/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Scenarios of mistakes that rings like this one have made.  Each is played on a calm network, and
 * the checkers of V1 to V14 are active.  Times are virtual, so the limits are exact.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "exec/totem/wire/wire.h"
#include "test/sim/scripted/scenario.h"
#include "test/support/libcheck.h"

struct sim *
world(uint32_t nodes, uint32_t seq_first, uint64_t seed)
{
	struct sim *sim = sim_new(&(struct sim_options) {
		.seed = seed, .nodes = nodes, .calm = true, .seq_first = seq_first,
	});

	for (uint32_t i = 0; i < nodes; i++)
		host_start(sim, &sim->host[i], HOST_MISSING);
	ck_assert_msg(sim_run_until(sim, sim_settled, 10 * SEC_NS), "no ring at start: %s",
	    check_v14_unsettled(&sim->history, false));
	return sim;
}

void
all_is_well(struct sim *sim)
{
	uint64_t change_ns;

	for (uint32_t i = 0; i < sim->node_count; i++)
		if (sim->host[i].totem != nullptr)
			workload_want(sim, &sim->host[i], 3000, true);
	for (uint32_t i = 0; i < sim->node_count; i++)
		host_flush(sim, &sim->host[i]);
	ck_assert_msg(sim_run_until(sim, sim_settled, 5 * SEC_NS), "V%u %s: %s",
	    sim->check.failed, sim->check.what,
	    sim->check.failed != 0 ? "" : check_v14_unsettled(&sim->history, false));
	change_ns = sim->last_change_ns;
	sim_run_for(sim, 2 * SEC_NS);
	ck_assert_msg(sim->last_change_ns == change_ns, "the configuration changes again");
	sim_finish(sim);
	ck_assert_msg(sim->check.failed == 0, "V%u: %s", sim->check.failed, sim->check.what);
	sim = sim_free(sim);
}

void
load(struct sim *sim, uint32_t host, uint32_t count, uint32_t len)
{
	for (uint32_t i = 0; i < count; i++)
		workload_want(sim, &sim->host[host], len, i % 3 == 0);
	host_flush(sim, &sim->host[host]);
}

void
load_all(struct sim *sim, uint32_t count, uint32_t len)
{
	for (uint32_t i = 0; i < sim->node_count; i++)
		if (sim->host[i].totem != nullptr)
			load(sim, i, count, len);
}

bool
in_one_ring(const struct sim *sim, uint32_t first, uint32_t count)
{
	const struct period *one = history_period(&sim->history, sim->host[first].proc);

	for (uint32_t i = first; i < first + count; i++) {
		const struct proc *proc = &sim->history.proc[sim->host[i].proc];
		const struct period *period = history_period(&sim->history, sim->host[i].proc);

		if (proc->state != TOTEM_OPERATIONAL || one == nullptr || period == nullptr
		    || period->ring != one->ring)
			return false;
	}
	return sim->history.ring[one->ring].member_count == count;
}

uint64_t
repair_ns(struct sim *sim, uint64_t limit_ns)
{
	uint64_t from_ns = sim->now_ns, before_ns = sim->last_change_ns;

	while (sim->now_ns < from_ns + limit_ns && (sim->last_change_ns == before_ns
	    || check_v14_unsettled(&sim->history, false) != nullptr))
		sim_run_for(sim, MS_NS);
	return sim->now_ns - from_ns;
}

void
islands(struct sim *sim, uint32_t first)
{
	for (uint32_t i = 0; i < sim->node_count; i++)
		sim->host[i].island = i >= first;
}

static void
cut(struct sim *sim, uint32_t from, uint32_t to, bool both)
{
	network_link(sim, from, to)->cut_forever = true;
	if (both)
		network_link(sim, to, from)->cut_forever = true;
}

static void
mend(struct sim *sim)
{
	for (uint32_t i = 0; i < sim->host_count * sim->host_count; i++)
		sim->link[i].cut_forever = false;
}

/* The lowest node dies and starts again before any token timeout, with or without its storage.  Its
 * rings must get new ids. */
START_TEST(restart_lowest)
{
	struct sim *sim = world(4, 1, 6);
	enum host_storage storage = (enum host_storage) (_i % 4);

	load_all(sim, 20, 500);
	sim_run_for(sim, (uint64_t) _i * MS_NS);
	host_kill(sim, &sim->host[0]);
	sim_run_for(sim, 5 * MS_NS);
	host_start(sim, &sim->host[0], storage);
	ck_assert_uint_le(repair_ns(sim, 5 * SEC_NS), 300 * MS_NS);
	all_is_well(sim);
}
END_TEST

/* Four of five nodes die in RECOVERY and start again, with or without their storage, while the
 * fifth one stays. */
START_TEST(restart_in_recovery)
{
	struct sim *sim = world(5, 1, 7);
	uint64_t end_ns;

	load_all(sim, 10, 5000);
	host_leave(sim, &sim->host[3]);
	host_start(sim, &sim->host[3], HOST_INTACT);
	end_ns = sim->now_ns + SEC_NS;
	while (sim->history.proc[sim->host[0].proc].state != TOTEM_RECOVERY
	    && sim->now_ns < end_ns)
		ck_assert(sim_step(sim));
	ck_assert_uint_lt(sim->now_ns, end_ns);
	for (uint32_t i = 0; i < 4; i++)
		host_kill(sim, &sim->host[i]);
	for (uint32_t i = 0; i < 4; i++)
		host_start(sim, &sim->host[i], _i == 0 ? HOST_MISSING : HOST_INTACT);
	all_is_well(sim);
}
END_TEST

static enum sim_verdict
commit_twice(struct sim *, uint32_t, uint32_t, const uint8_t *data, size_t len)
{
	return len > FRAME_TYPE_AT && data[FRAME_TYPE_AT] >= WIRE_COMMIT_ASK
	    && data[FRAME_TYPE_AT] <= WIRE_INFO_ACK ? FRAME_TWICE : FRAME_PASS;
}

/* Every frame of the commit arrives twice. */
START_TEST(commit_frames_doubled)
{
	struct sim *sim = world(4, 1, 8);

	sim->filter = commit_twice;
	for (uint32_t i = 0; i < 4; i++) {
		load_all(sim, 5, 3000);
		host_kill(sim, &sim->host[i]);
		(void) repair_ns(sim, SEC_NS);
		host_start(sim, &sim->host[i], HOST_INTACT);
		(void) repair_ns(sim, SEC_NS);
	}
	all_is_well(sim);
}
END_TEST

static uint8_t type_lost;

static enum sim_verdict
first_lost(struct sim *sim, uint32_t, uint32_t, const uint8_t *data, size_t len)
{
	if (len <= FRAME_TYPE_AT || data[FRAME_TYPE_AT] != type_lost)
		return FRAME_PASS;
	/* One frame of three must get through, or the nodes could not communicate at all. */
	return prng_below(&sim->prng, 3) != 0 ? FRAME_DROP : FRAME_PASS;
}

/* Two thirds of the frames of one type are lost, for each type in turn. */
START_TEST(frames_of_a_type_lost)
{
	struct sim *sim = world(4, 1, 9 + (uint64_t) _i);

	type_lost = (uint8_t) _i;
	sim->filter = first_lost;
	load_all(sim, 10, 3000);
	host_kill(sim, &sim->host[1]);
	sim_run_for(sim, 3 * SEC_NS);
	host_start(sim, &sim->host[1], HOST_INTACT);
	sim_run_for(sim, 3 * SEC_NS);
	sim->filter = nullptr;
	all_is_well(sim);
}
END_TEST

/* A process that was stopped for a long time wakes up with a queue full of old frames. */
START_TEST(thaw)
{
	struct sim *sim = world(3, 1, 30);

	load_all(sim, 10, 2000);
	host_pause(sim, &sim->host[_i]);
	sim_run_for(sim, 5 * SEC_NS);
	load_all(sim, 20, 2000);
	sim_run_for(sim, 5 * SEC_NS);
	host_resume(sim, &sim->host[_i]);
	ck_assert_uint_le(repair_ns(sim, 5 * SEC_NS), 500 * MS_NS);
	all_is_well(sim);
}
END_TEST

/* A pause that is too short for any node to be given up changes nothing. */
START_TEST(short_pause_changes_nothing)
{
	struct sim *sim = world(3, 1, 31);
	uint64_t change_ns = sim->last_change_ns;

	for (uint32_t i = 0; i < 3; i++) {
		load_all(sim, 3, 2000);
		host_pause(sim, &sim->host[i]);
		sim_run_for(sim, 300 * MS_NS);
		host_resume(sim, &sim->host[i]);
		sim_run_for(sim, SEC_NS);
	}
	ck_assert_uint_eq(sim->last_change_ns, change_ns);
	all_is_well(sim);
}
END_TEST

static uint32_t deaf_to_data;	/* host index */

static enum sim_verdict
last_lost(struct sim *, uint32_t, uint32_t to, const uint8_t *data, size_t len)
{
	return to == deaf_to_data && len > FRAME_TYPE_AT && data[FRAME_TYPE_AT] == WIRE_DATA ?
	    FRAME_DROP : FRAME_PASS;
}

/* The last message is lost on the way to one node, and no other message follows it. */
START_TEST(last_message_lost)
{
	struct sim *sim = world(3, 1, 32);

	deaf_to_data = 2;
	sim->filter = last_lost;
	load(sim, 0, 1, 100);
	sim_run_for(sim, 20 * MS_NS);
	sim->filter = nullptr;
	ck_assert(sim_run_until(sim, sim_settled, 500 * MS_NS));
	all_is_well(sim);
}
END_TEST

/* A node that receives tokens but no data is given up, and the others go on. */
START_TEST(fails_to_receive)
{
	struct sim *sim = world(3, 1, 33);
	const struct proc *other = &sim->history.proc[sim->host[0].proc];

	deaf_to_data = 1;
	sim->filter = last_lost;
	load(sim, 0, 10, 1000);
	sim_run_for(sim, 6 * SEC_NS);
	ck_assert_uint_eq(other->own_delivered, other->submit_count);
	sim->filter = nullptr;
	sim_run_for(sim, 10 * SEC_NS);
	all_is_well(sim);
}
END_TEST

/* There is much to recover, with frames of various sizes. */
START_TEST(much_to_recover)
{
	static const uint32_t sizes[] = { 1000, 1472, 65000 };
	struct sim *sim = world(3, 1, 34);

	for (uint32_t i = 0; i < 3; i++)
		sim->host[i].frame_bytes = sizes[_i % 3];
	for (uint32_t i = 0; i < 3; i++) {
		host_kill(sim, &sim->host[i]);
		host_start(sim, &sim->host[i], HOST_INTACT);
	}
	ck_assert(sim_run_until(sim, sim_settled, 5 * SEC_NS));
	deaf_to_data = 2;
	sim->filter = last_lost;
	load(sim, 0, 40, 200000);
	load(sim, 1, 40, 200000);
	sim_run_for(sim, 300 * MS_NS);
	sim->filter = nullptr;
	host_kill(sim, &sim->host[_i / 3]);
	all_is_well(sim);
}
END_TEST

static enum sim_verdict
holes(struct sim *sim, uint32_t from, uint32_t, const uint8_t *data, size_t len)
{
	return from == 0 && len > FRAME_TYPE_AT && data[FRAME_TYPE_AT] == WIRE_DATA
	    && prng_below(&sim->prng, 2) == 0 ? FRAME_DROP : FRAME_PASS;
}

/* A node dies together with frames that no other node has, so the order has holes. */
START_TEST(holes_in_recovery)
{
	struct sim *sim = world(4, _i % 2 == 0 ? 1 : 0xfffffff0u, 35 + (uint64_t) _i);

	sim->filter = holes;
	load(sim, 0, 30, 1500);
	load(sim, 1, 10, 1500);
	sim_run_for(sim, (uint64_t) (1 + _i) * 700 * US_NS);
	host_kill(sim, &sim->host[0]);
	sim->filter = nullptr;
	all_is_well(sim);
}
END_TEST

static struct frame *kept[16];
static size_t kept_count;

static enum sim_verdict
keep_data(struct sim *, uint32_t from, uint32_t to, const uint8_t *data, size_t len)
{
	if (from != 0 || len <= FRAME_TYPE_AT || data[FRAME_TYPE_AT] != WIRE_DATA)
		return FRAME_PASS;
	if (to == 1 && kept_count < sizeof kept / sizeof *kept)
		kept[kept_count++] = frame_new(data, len);
	return FRAME_DROP;
}

/* The last frames of a dead node reach only one survivor, and late: while it gathers, after it has
 * reported which frames it has, while it recovers, or when the change is over. */
START_TEST(late_frames)
{
	static const enum totem_state moments[] = {
		TOTEM_GATHER, TOTEM_COMMIT, TOTEM_RECOVERY, TOTEM_OPERATIONAL,
	};
	struct sim *sim = world(4, 1, 200 + (uint64_t) _i);
	const struct proc *last = &sim->history.proc[sim->host[3].proc];
	bool changing = false;

	kept_count = 0;
	sim->filter = keep_data;
	load(sim, 0, 4, 600);
	while (sim->history.proc[sim->host[0].proc].originated[TOTEM_QUEUE_APP] < 4)
		ck_assert(sim_step(sim));
	host_kill(sim, &sim->host[0]);
	sim->filter = nullptr;
	ck_assert_uint_gt(kept_count, 0);
	while (!changing || last->state != moments[_i % 4]) {
		ck_assert(sim_step(sim));
		changing = changing || last->state != TOTEM_OPERATIONAL;
	}
	for (size_t i = 0; i < kept_count; i++)
		heap_push(&sim->heap, (struct happening) {
			.at_ns = sim->now_ns, .kind = HAPPEN_ARRIVE, .host = 3, .other = 0,
			.frame = kept[i],
		});
	all_is_well(sim);
}
END_TEST

static enum sim_verdict
keep_answers(struct sim *, uint32_t from, uint32_t to, const uint8_t *data, size_t len)
{
	struct wire_header header;

	if (from != 2 || to != 0 || data[FRAME_TYPE_AT] != WIRE_PROBE_ACK || kept_count == 2)
		return FRAME_PASS;
	ck_assert_int_eq(wire_open(data, len, /* sealed= */ true, &header), TOTEM_ACCEPTED);
	if ((header.flags & (WIRE_FLAG_PATH | WIRE_FLAG_RECEIPT | WIRE_FLAG_BRIDGE_PROBE)) == 0)
		kept[kept_count++] = frame_new(data, len);
	return FRAME_PASS;
}

/* Answers to probes from a life of a node arrive when one of its next lives is a member. */
START_TEST(late_answers)
{
	struct sim *sim = world(3, 1, 250);
	uint64_t changed_ns;

	kept_count = 0;
	sim->filter = keep_answers;
	/* The failure detector probes only while the token is overdue. */
	host_pause(sim, &sim->host[1]);
	sim_run_for(sim, 500 * MS_NS);
	host_resume(sim, &sim->host[1]);
	sim_run_for(sim, 3 * SEC_NS);
	sim->filter = nullptr;
	ck_assert_uint_eq(kept_count, 2);
	for (int life = 0; life <= _i; life++) {
		host_kill(sim, &sim->host[2]);
		host_start(sim, &sim->host[2], HOST_INTACT);
		sim_run_for(sim, 3 * SEC_NS);
	}
	changed_ns = sim->last_change_ns;
	for (size_t i = 0; i < kept_count; i++)
		heap_push(&sim->heap, (struct happening) {
			.at_ns = sim->now_ns, .kind = HAPPEN_ARRIVE, .host = 0, .other = 2,
			.frame = kept[i],
		});
	sim_run_for(sim, 3 * SEC_NS);
	ck_assert_uint_eq(sim->last_change_ns, changed_ns);
	all_is_well(sim);
}
END_TEST

/* A SAFE message follows such a hole.  The first node that installs the next ring delivers it,
 * because all members have reported that they have it.  At this moment another member is separated
 * from the message's sender.  It must still deliver the message. */
START_TEST(obligations_are_kept)
{
	struct sim *sim = world(5, 1, 100 + (uint64_t) _i);
	uint64_t before_ns, end_ns;
	uint32_t alone = (uint32_t) _i % 4;

	sim->filter = holes;
	load(sim, 0, 30, 1500);
	for (uint32_t i = 1; i < 5; i++)
		load(sim, i, 6, 300);
	sim_run_for(sim, (uint64_t) (_i / 4) * 200 * US_NS);
	host_kill(sim, &sim->host[0]);
	sim->filter = nullptr;
	before_ns = sim->last_change_ns;
	end_ns = sim->now_ns + 3 * SEC_NS;
	while (sim->last_change_ns == before_ns && sim->now_ns < end_ns)
		ck_assert(sim_step(sim));
	for (uint32_t i = 0; i < 5; i++)
		sim->host[i].island = i == alone + 1 ? 1 : i % 2 * (_i % 3 == 0) * 2;
	sim_run_for(sim, 4 * SEC_NS);
	islands(sim, UINT32_MAX);
	sim_run_for(sim, SEC_NS);
	all_is_well(sim);
}
END_TEST

/* Sequence numbers pass 2^31 and 2^32, in order and in recovery. */
START_TEST(sequence_wraps)
{
	struct sim *sim = world(3, _i == 0 ? 0xfffffff0u : 0x7ffffff0u, 60);

	load_all(sim, 100, 3000);
	ck_assert(sim_run_until(sim, sim_settled, 5 * SEC_NS));
	load_all(sim, 50, 3000);
	sim_run_for(sim, 3 * MS_NS);
	host_kill(sim, &sim->host[2]);
	all_is_well(sim);
}
END_TEST

/* A single node delivers all kinds of messages: small, large and SAFE. */
START_TEST(alone)
{
	struct sim *sim = world(1, 1, 61);

	load(sim, 0, 20, 100);
	load(sim, 0, 3, 1u << 20);
	ck_assert(sim_run_until(sim, sim_settled, SEC_NS));
	all_is_well(sim);
}
END_TEST

/* All nodes send messages of the largest size at the same time. */
START_TEST(largest_messages)
{
	struct sim *sim = world(3, 1, 62);

	load_all(sim, 4, TOTEM_MESSAGE_BYTES_MAX);
	ck_assert(sim_run_until(sim, sim_settled, 10 * SEC_NS));
	all_is_well(sim);
}
END_TEST

/* Two nodes do not hear each other, and the others hear both but are no bridges.  Any rings may
 * result, but they must stay. */
START_TEST(partial_connectivity)
{
	struct sim *sim = world(3 + (uint32_t) _i % 3, 1, 63 + (uint64_t) _i);
	uint64_t change_ns;

	sim->no_bridges = true;
	cut(sim, 0, 2, _i < 3);
	sim_run_for(sim, 10 * SEC_NS);
	change_ns = sim->last_change_ns;
	sim_run_for(sim, 30 * SEC_NS);
	ck_assert_msg(sim->last_change_ns == change_ns, "it still changes: %" PRIu64 " ms ago",
	    (sim->now_ns - sim->last_change_ns) / MS_NS);
	ck_assert_msg(check_v14_unsettled(&sim->history, true) == nullptr, "%s",
	    check_v14_unsettled(&sim->history, true));
	mend(sim);
	sim_run_for(sim, SEC_NS);
	all_is_well(sim);
}
END_TEST

/* A node that hears the others but is not heard, or the other way round, must not keep the others
 * in GATHER. */
START_TEST(mute_node)
{
	struct sim *sim = world(4, 1, 70);
	const struct proc *other = &sim->history.proc[sim->host[1].proc];

	if (_i == 0)
		sim->host[2].mute = true;
	else
		sim->host[2].deaf = true;
	sim_run_for(sim, 5 * SEC_NS);
	ck_assert_msg(check_v14_unsettled(&sim->history, true) == nullptr, "%s",
	    check_v14_unsettled(&sim->history, true));
	load(sim, 1, 5, 1000);
	sim_run_for(sim, SEC_NS);
	ck_assert_uint_eq(other->own_delivered, other->submit_count);
	sim->host[2].mute = sim->host[2].deaf = false;
	sim_run_for(sim, SEC_NS);
	all_is_well(sim);
}
END_TEST

/* An ICMP message about a closed port may be forged.  A live peer must not be given up because of
 * it. */
START_TEST(forged_refusal)
{
	struct sim *sim = world(3, 1, 71);
	uint64_t change_ns = sim->last_change_ns;

	for (uint32_t i = 0; i < 50; i++) {
		heap_push(&sim->heap, (struct happening) {
			.at_ns = sim->now_ns, .kind = HAPPEN_REFUSED, .host = i % 3,
			.other = (i + 1) % 3, .generation = sim->host[i % 3].generation,
		});
		load(sim, i % 3, 1, 500);
		sim_run_for(sim, 20 * MS_NS);
	}
	ck_assert_uint_eq(sim->last_change_ns, change_ns);
	all_is_well(sim);
}
END_TEST

/* No write to the disks ends any more.  Rings still form as long as the reserved numbers last. */
START_TEST(disk_stops)
{
	struct sim *sim = world(3, 1, 72);

	for (uint32_t i = 0; i < 3; i++)
		sim->host[i].storage.latency_ns = 1000000 * SEC_NS;
	for (uint32_t i = 0; i < 5; i++) {
		islands(sim, 1 + i % 2);
		sim_run_for(sim, 3 * SEC_NS);
		islands(sim, UINT32_MAX);
		sim_run_for(sim, 3 * SEC_NS);
	}
	all_is_well(sim);
}
END_TEST

/* A second node uses an id that is in use.  It must not get into the ring or disturb any node. */
START_TEST(double_node_id)
{
	struct sim *sim = world(3, 1, 73);
	struct host *twin = &sim->host[3];
	uint64_t change_ns = sim->last_change_ns;

	twin->node_id = sim->host[1].node_id;
	twin->island = 0;
	host_start(sim, twin, HOST_MISSING);
	twin->watched = false;
	load_all(sim, 10, 1000);
	sim_run_for(sim, 5 * SEC_NS);
	ck_assert_uint_eq(history_period(&sim->history, sim->host[0].proc)->ring,
	    history_period(&sim->history, sim->host[1].proc)->ring);
	ck_assert_uint_eq(sim->last_change_ns, change_ns);
	twin->watched = true;
	host_kill(sim, twin);
	all_is_well(sim);
}
END_TEST

/* The largest number of nodes. */
START_TEST(many_nodes)
{
	struct sim *sim = world(TOTEM_NODES_MAX, 1, 74);

	load_all(sim, 2, 1000);
	ck_assert(sim_run_until(sim, sim_settled, 5 * SEC_NS));
	host_kill(sim, &sim->host[17]);
	ck_assert_uint_le(repair_ns(sim, 5 * SEC_NS), SEC_NS);
	all_is_well(sim);
}
END_TEST

static void
one_is_back(struct sim *sim, struct host *host)
{
	host_leave(sim, host);
	sim_run_for(sim, 300 * MS_NS);
	host_start(sim, host, HOST_INTACT);
}

static void
one_thaws(struct sim *sim, struct host *host)
{
	host_pause(sim, host);
	sim_run_for(sim, 2 * SEC_NS);
	host_resume(sim, host);
	sim_run_for(sim, MS_NS);
}

/* For a moment each node knows other JOINs than the rest.  A few nodes must not end the gathering
 * early with a ring that the others do not want, because that costs another 100 ms. */
START_TEST(no_ring_of_a_few)
{
	static const struct {
		const char *what;
		void (*happens)(struct sim *sim, struct host *host);
		uint64_t limit_ns;
	} change[] = {
		{ "leaves", host_leave, 20 * MS_NS },
		{ "is back", one_is_back, 65 * MS_NS },
		{ "thaws", one_thaws, 50 * MS_NS },
		{ "dies", host_kill, 150 * MS_NS },
	};

	for (uint64_t seed = 1; seed <= 200; seed++) {
		struct sim *sim = world(8, 1, seed);
		uint64_t took_ns;

		sim_run_for(sim, (300 + seed * 7 % 103) * MS_NS);
		change[_i].happens(sim, &sim->host[seed % 8]);
		took_ns = repair_ns(sim, SEC_NS);
		ck_assert_msg(took_ns <= change[_i].limit_ns, "seed %" PRIu64 ", a node %s: the"
		    " ring is complete after %" PRIu64 " ms", seed, change[_i].what,
		    took_ns / MS_NS);
		sim_finish(sim);
		sim = sim_free(sim);
	}
}
END_TEST

static Suite *
scenario_suite(void)
{
	Suite *suite = suite_create("scenario");
	TCase *bugs = tcase_create("bugs");
	TCase *parts = tcase_create("parts");

	tcase_add_loop_test(bugs, restart_lowest, 0, 16);
	tcase_add_loop_test(bugs, restart_in_recovery, 0, 2);
	tcase_add_test(bugs, commit_frames_doubled);
	tcase_add_loop_test(bugs, frames_of_a_type_lost, WIRE_DATA, WIRE_TYPE_END);
	tcase_add_loop_test(bugs, thaw, 0, 3);
	tcase_add_test(bugs, short_pause_changes_nothing);
	tcase_add_test(bugs, last_message_lost);
	tcase_add_test(bugs, fails_to_receive);
	tcase_add_loop_test(bugs, much_to_recover, 0, 6);
	tcase_add_loop_test(bugs, holes_in_recovery, 0, 20);
	tcase_add_loop_test(bugs, late_frames, 0, 40);
	tcase_add_loop_test(bugs, late_answers, 0, 2);
	tcase_add_loop_test(bugs, obligations_are_kept, 0, 80);
	tcase_add_loop_test(bugs, sequence_wraps, 0, 2);
	tcase_add_loop_test(bugs, no_ring_of_a_few, 0, 4);
	tcase_add_test(parts, alone);
	tcase_add_test(parts, largest_messages);
	tcase_add_loop_test(parts, partial_connectivity, 0, 6);
	tcase_add_loop_test(parts, mute_node, 0, 2);
	tcase_add_test(parts, forged_refusal);
	tcase_add_test(parts, disk_stops);
	tcase_add_test(parts, double_node_id);
	tcase_add_test(parts, many_nodes);
	tcase_set_timeout(bugs, SCENARIO_TIMEOUT_S);
	tcase_set_timeout(parts, SCENARIO_TIMEOUT_S);
	suite_add_tcase(suite, scenario_bypass());
	suite_add_tcase(suite, scenario_behind());
	suite_add_tcase(suite, scenario_quick());
	suite_add_tcase(suite, scenario_bridge());
	suite_add_tcase(suite, bugs);
	suite_add_tcase(suite, parts);
	suite_add_tcase(suite, scenario_rare());
	suite_add_tcase(suite, scenario_outdated());
	suite_add_tcase(suite, scenario_receive());
	suite_add_tcase(suite, scenario_wait());
	suite_add_tcase(suite, scenario_slow());
	suite_add_tcase(suite, scenario_nodes());
	suite_add_tcase(suite, scenario_large());
	return suite;
}

int
main(void)
{
	SRunner *runner = srunner_create(scenario_suite());
	int failed;

	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

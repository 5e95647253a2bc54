/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Scenarios with nodes that are not ready or do not answer.  The other nodes must wait for some of
 * them, and must go on without the others.
 */
#include "exec/totem/wire/wire.h"
#include "test/sim/scripted/scenario.h"

/* A node that starts must write its first ring number before it can be a member.  If its disk is
 * slow, the others do not wait for it.  It joins like any other node when it is ready. */
START_TEST(slow_disk_at_start)
{
	struct sim *sim = world(4, 1, 400 + (uint64_t) _i);
	struct host *late = &sim->host[3];
	uint64_t change_ns;

	host_leave(sim, late);
	sim_run_for(sim, SEC_NS);
	change_ns = sim->last_change_ns;
	late->storage.latency_ns = 20 * SEC_NS;
	host_start(sim, late, HOST_INTACT);
	for (uint32_t second = 0; second < 18; second++) {
		load(sim, second % 3, 2, 1000);
		sim_run_for(sim, SEC_NS);
		ck_assert_msg(in_one_ring(sim, 0, 3), "no ring of the others after %u s", second);
		ck_assert_msg(sim->last_change_ns == change_ns, "the configuration changed");
	}
	ck_assert(sim_run_until(sim, sim_settled, 3 * SEC_NS));
	all_is_well(sim);
}
END_TEST

/* The number of a node that starts is above the numbers that the others have reserved, and a
 * member's disk is slow.  The ring does not stop for this disk, and the new node joins when the
 * write is done. */
START_TEST(slow_disk_of_a_member)
{
	struct sim *sim = world(4, 1, 405 + (uint64_t) _i);

	host_kill(sim, &sim->host[3]);
	sim_run_for(sim, SEC_NS);
	sim->host[_i % 3].storage.latency_ns = 10 * SEC_NS;
	host_start(sim, &sim->host[3], HOST_INTACT);
	for (uint32_t second = 0; second < 4; second++) {
		load(sim, second % 3, 2, 1000);
		sim_run_for(sim, SEC_NS);
		ck_assert_msg(in_one_ring(sim, 0, 3), "no ring of the others after %u s", second);
		ck_assert_msg(sim->host[_i % 3].storage.written_ns > sim->now_ns,
		    "the disk was too quick for this test");
	}
	sim_run_for(sim, 6 * SEC_NS);
	sim->host[_i % 3].storage.latency_ns = 0;
	ck_assert(sim_run_until(sim, sim_settled, 3 * SEC_NS));
	all_is_well(sim);
}
END_TEST

/* Two nodes restart in turn while a write of a member takes less than the failure timeout.  That
 * member cannot answer the commit meanwhile, and must stay all the same. */
START_TEST(slow_disk_during_restarts)
{
	struct sim *sim = sim_new(&(struct sim_options) { .seed = 480 + (uint64_t) _i, .nodes = 5,
	    .calm = true });
	struct host *slow = &sim->host[_i % 3];

	sim->timing_default = false;
	sim->timing.silence_ns = 7400 * MS_NS;
	for (uint32_t i = 0; i < 5; i++) {
		host_start(sim, &sim->host[i], HOST_MISSING);
		totem_votes_set(sim->host[i].totem, 5, nullptr, nullptr, 0);
	}
	sim_run_for(sim, 2 * SEC_NS);
	slow->storage.latency_ns = (uint64_t) (_i < 3 ? 3 : _i < 6 ? 7 : 6) * SEC_NS;
	for (uint32_t i = 4; i >= 3; i--) {
		host_leave(sim, &sim->host[i]);
		sim_run_for(sim, 200 * MS_NS);
		host_start(sim, &sim->host[i], HOST_INTACT);
		sim_run_for(sim, 500 * MS_NS);
	}
	for (uint32_t tenth = 0; tenth < 200; tenth++) {
		size_t count;
		const struct totem_member *member = totem_members(sim->host[(_i + 1) % 3].totem,
		    &count);

		ck_assert_msg(count >= 3 && member[2].node_id == 3, "excluded in tenth %u", tenth);
		sim_run_for(sim, 100 * MS_NS);
	}
	slow->storage.latency_ns = 0;
	all_is_well(sim);
}
END_TEST

/* The disk of the only member hangs.  Until it answers, the node that starts stays alone, and the
 * configurations do not change. */
START_TEST(hung_disk_of_one_of_two)
{
	struct sim *sim = world(2, 1, 490 + (uint64_t) _i);
	uint64_t change_ns;

	host_kill(sim, &sim->host[_i % 2]);
	sim_run_for(sim, SEC_NS);
	sim->host[1 - _i % 2].storage.latency_ns = 20 * SEC_NS;
	host_start(sim, &sim->host[_i % 2], HOST_INTACT);
	sim_run_for(sim, 2 * SEC_NS);
	change_ns = sim->last_change_ns;
	sim_run_for(sim, 16 * SEC_NS);
	ck_assert_msg(sim->last_change_ns == change_ns, "the configuration changes");
	ck_assert(sim_run_until(sim, sim_settled, 4 * SEC_NS));
	all_is_well(sim);
}
END_TEST

/* The disk of a member hangs for good while a node starts whose number the member must reserve.
 * The ring goes on without the new node.  When a third node dies, the others go on without the
 * member whose disk hangs. */
START_TEST(hung_disk_of_a_member)
{
	struct sim *sim = world(5, 1, 470 + (uint64_t) _i);
	uint32_t hung = (uint32_t) _i % 3, without = 0;

	host_kill(sim, &sim->host[4]);
	sim_run_for(sim, SEC_NS);
	sim->host[hung].storage.latency_ns = 1000 * SEC_NS;
	host_start(sim, &sim->host[4], HOST_INTACT);
	if (_i >= 3) {
		sim_run_for(sim, 2 * SEC_NS);
		host_kill(sim, &sim->host[3]);
	}
	sim_run_for(sim, 9 * SEC_NS);
	for (uint32_t tenth = 0; tenth < 300; tenth++) {
		sim_run_for(sim, 100 * MS_NS);
		for (uint32_t i = 0; i < 5; i++)
			if (i != hung && sim->host[i].totem != nullptr
			    && sim->history.proc[sim->host[i].proc].state != TOTEM_OPERATIONAL) {
				without++;
				break;
			}
	}
	ck_assert_msg(without < 40, "no ring of the others in %u of 300 moments", without);
	sim->host[hung].storage.latency_ns = 0;
	host_kill(sim, &sim->host[hung]);
	sim_run_for(sim, SEC_NS);
	host_start(sim, &sim->host[hung], HOST_INTACT);
	ck_assert(sim_run_until(sim, sim_settled, 161 * SEC_NS));
	all_is_well(sim);
}
END_TEST

static uint32_t unasked;	/* host index */

static enum sim_verdict
ask_lost(struct sim *, uint32_t, uint32_t to, const uint8_t *data, size_t len)
{
	return to == unasked && len > FRAME_TYPE_AT && data[FRAME_TYPE_AT] == WIRE_COMMIT_ASK ?
	    FRAME_DROP : FRAME_PASS;
}

/* A node sends JOINs and hears the others, but never answers when a ring is made.  This happens
 * when only multicast gets through.  The others wait for it for a second, and then more and more
 * rarely. */
START_TEST(never_answers)
{
	struct sim *sim = world(4, 1, 410 + (uint64_t) _i);
	uint32_t without = 0;

	unasked = 3;
	host_kill(sim, &sim->host[unasked]);
	sim_run_for(sim, SEC_NS);
	sim->filter = ask_lost;
	host_start(sim, &sim->host[unasked], HOST_INTACT);
	for (uint32_t tenth = 0; tenth < 1000; tenth++) {
		sim_run_for(sim, 100 * MS_NS);
		without += !in_one_ring(sim, 0, 3);
	}
	ck_assert_msg(without < 120, "no ring of the others in %u of 1,000 moments", without);
	sim->filter = nullptr;
	ck_assert(sim_run_until(sim, sim_settled, 161 * SEC_NS));
	all_is_well(sim);
}
END_TEST

static enum sim_verdict
commit_lost(struct sim *, uint32_t from, uint32_t to, const uint8_t *data, size_t len)
{
	return (from == unasked || to == unasked) && len > FRAME_TYPE_AT
	    && (data[FRAME_TYPE_AT] == WIRE_COMMIT_ASK || data[FRAME_TYPE_AT] == WIRE_COMMIT_ACK) ?
	    FRAME_DROP : FRAME_PASS;
}

/* The same in a cluster of two.  Between the attempts each node forms a ring of its own, and must
 * not forget that the other one did not answer. */
START_TEST(one_of_two_never_answers)
{
	struct sim *sim = world(2, 1, 430 + (uint64_t) _i);
	uint32_t without = 0;

	unasked = 1;
	sim->network.delay_ns = (uint64_t) _i % 10 * MS_NS;
	host_kill(sim, &sim->host[unasked]);
	sim_run_for(sim, SEC_NS);
	sim->filter = commit_lost;
	host_start(sim, &sim->host[unasked], HOST_INTACT);
	for (uint32_t tenth = 0; tenth < 1000; tenth++) {
		sim_run_for(sim, 100 * MS_NS);
		without += sim->history.proc[sim->host[0].proc].state != TOTEM_OPERATIONAL;
	}
	ck_assert_msg(without < 120, "no ring of the other in %u of 1,000 moments", without);
	sim->filter = nullptr;
	ck_assert(sim_run_until(sim, sim_settled, 161 * SEC_NS));
	all_is_well(sim);
}
END_TEST

/* A node is stopped just while a ring is made.  It may be the representative or another member.
 * This is no refusal to answer, neither of this node nor of the others, so it is a member again
 * soon after it runs again. */
START_TEST(stopped_in_commit)
{
	static const uint64_t spans_ms[] = { 300, 820, 880, 950, 2000 };
	struct sim *sim = world(5, 1, 450 + (uint64_t) _i);
	struct host *stopped = &sim->host[_i % 4];
	uint64_t steps = 0;

	host_leave(sim, &sim->host[4]);
	while (sim->history.proc[stopped->proc].state != TOTEM_COMMIT && steps++ < 20000)
		sim_run_for(sim, 5 * US_NS);
	ck_assert_uint_lt(steps, 20000);
	sim_run_for(sim, (uint64_t) _i / 20 * 40 * US_NS);
	host_pause(sim, stopped);
	sim_run_for(sim, spans_ms[_i / 4 % 5] * MS_NS);
	host_resume(sim, stopped);
	ck_assert_msg(sim_run_until(sim, sim_settled, 500 * MS_NS), "%s",
	    check_v14_unsettled(&sim->history, false));
	all_is_well(sim);
}
END_TEST

/* Each pause ends before the last probe.  The probes of earlier pauses do not count, so the later
 * pauses cost no ring. */
START_TEST(stopped_again_and_again)
{
	struct sim *sim = world(3, 1, 77);
	size_t rings = 0;

	for (uint32_t i = 0; i < 10; i++) {
		host_pause(sim, &sim->host[1]);
		sim_run_for(sim, sim->timing.silence_ns + sim->timing.probe_ns);
		host_resume(sim, &sim->host[1]);
		sim_run_for(sim, SEC_NS);
		if (i == 0)
			rings = sim->history.proc[sim->host[0].proc].period_count;
	}
	ck_assert_uint_eq(sim->history.proc[sim->host[0].proc].period_count, rings);
	ck_assert_uint_eq(sim->result.count[COUNT_SHRUNK], 0);
	all_is_well(sim);
}
END_TEST

/* All gathering nodes are stopped at the same time, as when they run on one machine.  They must not
 * count this time as waiting time, and must form one ring together. */
START_TEST(stopped_in_gather)
{
	struct sim *sim = world(4, 1, 420 + (uint64_t) _i);
	uint32_t gathering = 0;

	islands(sim, 3);
	for (uint32_t steps = 0; steps < 40000 && gathering < 3; steps++) {
		sim_run_for(sim, MS_NS / 20);
		gathering = 0;
		for (uint32_t i = 0; i < 3; i++)
			gathering += sim->history.proc[sim->host[i].proc].state == TOTEM_GATHER;
	}
	ck_assert_uint_eq(gathering, 3);
	for (uint32_t i = 0; i < 3; i++)
		host_pause(sim, &sim->host[i]);
	sim_run_for(sim, 1300 * MS_NS);
	for (uint32_t i = 0; i < 3; i++)
		host_resume(sim, &sim->host[i]);
	sim_run_for(sim, 3 * SEC_NS);
	ck_assert(in_one_ring(sim, 0, 3));
	for (uint32_t i = 0; i < 3; i++)
		ck_assert_msg(sim->history.proc[sim->host[i].proc].period_count == 2,
		    "node %u was in %zu rings", i + 1,
		    sim->history.proc[sim->host[i].proc].period_count);
	islands(sim, UINT32_MAX);
	sim_run_for(sim, SEC_NS);
	all_is_well(sim);
}
END_TEST

/* A node that is alone in its ring slows down as well when one of its clients reads too slowly. */
START_TEST(alone_and_braked)
{
	struct sim *sim = world(1, 1, 430);
	const struct proc *proc = &sim->history.proc[sim->host[0].proc];
	uint64_t before;

	host_brake(sim, &sim->host[0], true);
	sim_run_for(sim, 100 * MS_NS);
	load(sim, 0, 2000, 1200);
	before = proc->own_delivered;
	sim_run_for(sim, 500 * MS_NS);
	ck_assert_uint_le(proc->own_delivered - before, 2 * 110);
	ck_assert_uint_ge(proc->own_delivered - before, 2 * 90);
	host_brake(sim, &sim->host[0], false);
	ck_assert(sim_run_until(sim, sim_settled, SEC_NS));
	all_is_well(sim);
}
END_TEST

/* Two nodes that do not hear each other both gather with a third one, which may choose either of
 * them.  The other one has already asked the third one to form a ring.  It must not wait until this
 * attempt times out, because it is in no ring meanwhile. */
START_TEST(decides_for_another)
{
	struct sim *sim = world(3, 1, 500 + (uint64_t) _i);
	uint64_t in_ring_ns;

	sim->network.delay_ns = 8 * MS_NS;
	for (uint32_t i = 0; i < 3; i++)
		sim->host[i].island = i;
	sim_run_for(sim, 4 * SEC_NS);
	network_link(sim, 1, 0)->cut_forever = true;
	sim->no_bridges = true;
	islands(sim, UINT32_MAX);
	in_ring_ns = sim->now_ns;
	for (uint32_t step = 0; step < 400; step++) {
		sim_run_for(sim, 5 * MS_NS);
		if (sim->history.proc[sim->host[1].proc].state == TOTEM_OPERATIONAL)
			in_ring_ns = sim->now_ns;
		ck_assert_uint_le(sim->now_ns - in_ring_ns, 300 * MS_NS);
	}
	network_link(sim, 1, 0)->cut_forever = false;
	ck_assert(sim_run_until(sim, sim_settled, 5 * SEC_NS));
	all_is_well(sim);
}
END_TEST

/* Frames that a daemon sent before it was killed arrive after the report that its port is closed.
 * They delay the verdict, but do not disprove the report, unlike an answer to a probe. */
START_TEST(last_frames_come_late)
{
	struct sim *sim = world(3, 1, 600 + (uint64_t) _i);
	uint64_t killed_ns;

	load_all(sim, 300, 2000);
	sim_run_for(sim, (uint64_t) _i * MS_NS / 4);
	for (uint32_t i = 0; i < 2; i++)
		network_link(sim, 2, i)->extra_ns = 10 * MS_NS;
	sim_run_for(sim, (uint64_t) _i * MS_NS / 4);
	/* The kernel has answered others before, so it sends only one report, and the next one
	 * after a second. */
	for (uint32_t i = 0; i < 2; i++)
		network_link(sim, 2, i)->lane[0].icmp_full_ns = sim->now_ns + 5 * SEC_NS;
	host_kill(sim, &sim->host[2]);
	killed_ns = sim->now_ns;
	while (sim->now_ns < killed_ns + 3 * SEC_NS && !in_one_ring(sim, 0, 2))
		sim_run_for(sim, MS_NS);
	ck_assert_uint_le(sim->now_ns - killed_ns, 10 * MS_NS + 150 * MS_NS);
	all_is_well(sim);
}
END_TEST

/* While the token is lost with a silent member, the others do not flood the network with requests
 * for it. */
START_TEST(few_requests_in_a_stall)
{
	struct sim *sim = world(4, 1, 700 + (uint64_t) _i);
	const struct totem_stats *stats = totem_stats(sim->host[1].totem);
	uint64_t before;

	load(sim, 0, 1, 100);
	sim_run_for(sim, SEC_NS);
	host_pause(sim, &sim->host[0]);
	load(sim, 1, 1, 100);
	sim_run_for(sim, 200 * MS_NS);
	before = stats->hold_cancel_tx;
	sim_run_for(sim, 400 * MS_NS);
	ck_assert_uint_le(stats->hold_cancel_tx - before, 4);
	host_resume(sim, &sim->host[0]);
	ck_assert(sim_run_until(sim, sim_settled, 20 * MS_NS));
	all_is_well(sim);
}
END_TEST

/* All nodes are paused.  The last one resumes during a second, short pause of the others, and finds
 * their JOINs from before it ran.  It must wait for them. */
START_TEST(old_joins_after_a_pause)
{
	struct sim *sim = world(3, 1, 710 + (uint64_t) _i);
	const uint64_t change_ns = sim->last_change_ns;

	sim->timing.silence_ns = 3 * SEC_NS;
	for (uint32_t i = 0; i < 3; i++) {
		host_reconfigure(sim, &sim->host[i]);
		host_pause(sim, &sim->host[i]);
	}
	sim_run_for(sim, 5 * SEC_NS);
	host_resume(sim, &sim->host[0]);
	host_resume(sim, &sim->host[1]);
	sim_run_for(sim, 2 * SEC_NS);
	host_pause(sim, &sim->host[0]);
	host_pause(sim, &sim->host[1]);
	host_resume(sim, &sim->host[2]);
	sim_run_for(sim, 400 * MS_NS);
	ck_assert_msg(sim->last_change_ns == change_ns, "a node has gone on alone");
	host_resume(sim, &sim->host[0]);
	host_resume(sim, &sim->host[1]);
	sim_run_for(sim, SEC_NS);
	ck_assert(in_one_ring(sim, 0, 3));
	all_is_well(sim);
}
END_TEST

/* Returns five nodes that tolerate 3 s of silence.  The last one is cut off, and the others have
 * just begun to gather, because `restarted` has a new daemon. */
static struct sim *
long_gathering(uint64_t seed, uint32_t restarted)
{
	struct sim *sim = world(5, 1, seed);

	sim->timing_default = false;
	sim->timing.silence_ns = 3 * SEC_NS;
	for (uint32_t i = 0; i < 5; i++)
		host_reconfigure(sim, &sim->host[i]);
	sim_run_for(sim, SEC_NS);
	islands(sim, 4);
	host_leave(sim, &sim->host[restarted]);
	host_start(sim, &sim->host[restarted], HOST_INTACT);
	return sim;
}

static size_t
rings_of(const struct sim *sim, uint32_t host)
{
	return sim->history.proc[sim->host[host].proc].period_count;
}

/* A member pauses shortly before the wait for a silent node ends.  It gets its own time, also from
 * a representative that is new, and the others keep their leases meanwhile. */
START_TEST(pause_late_in_gather)
{
	struct sim *sim = long_gathering(720 + (uint64_t) _i, _i % 2 == 0 ? 0 : 3);
	const size_t rings = rings_of(sim, 1);

	sim_run_for(sim, SEC_NS + (uint64_t) _i / 2 * 600 * MS_NS);
	host_pause(sim, &sim->host[2]);
	sim_run_for(sim, 2800 * MS_NS);
	ck_assert_msg(rings_of(sim, 1) == rings, "the others have not waited");
	for (uint32_t i = 0; i < 4; i++)
		ck_assert_uint_gt(totem_lease_ns(sim->host[1].totem, sim->host[i].node_id),
		    host_clock(sim, &sim->host[1]));
	host_resume(sim, &sim->host[2]);
	sim_run_for(sim, 500 * MS_NS);
	ck_assert(in_one_ring(sim, 0, 4));
	ck_assert_uint_eq(rings_of(sim, 1), rings + 1);
	islands(sim, UINT32_MAX);
	sim_run_for(sim, SEC_NS);
	all_is_well(sim);
}
END_TEST

/* Two members pause in turn, so that one is always missing.  Their pauses do not add up. */
START_TEST(pauses_in_turn)
{
	struct sim *sim = long_gathering(730 + (uint64_t) _i, 3);
	const size_t rings = rings_of(sim, 0);
	uint32_t turn = 0;

	host_pause(sim, &sim->host[1]);
	for (; turn < 20 && rings_of(sim, 0) == rings; turn++) {
		sim_run_for(sim, SEC_NS);
		host_pause(sim, &sim->host[2 - turn % 2]);
		sim_run_for(sim, 800 * MS_NS);
		host_resume(sim, &sim->host[1 + turn % 2]);
	}
	ck_assert_msg(rings_of(sim, 0) == rings, "the gathering has lasted %u turns", turn);
	host_resume(sim, &sim->host[1]);
	sim_run_for(sim, 500 * MS_NS);
	ck_assert(in_one_ring(sim, 0, 4) && rings_of(sim, 0) == rings + 1);
	islands(sim, UINT32_MAX);
	sim_run_for(sim, SEC_NS);
	all_is_well(sim);
}
END_TEST

/* One node has gone on alone during a pause of the others.  The first of them that runs again has
 * no leases, and waits for the rest all the same. */
START_TEST(verdicts_from_our_own_pause)
{
	struct sim *sim = world(4, 1, 745 + (uint64_t) _i);
	const size_t rings = rings_of(sim, 1);

	sim_run_for(sim, SEC_NS);
	for (uint32_t i = 1; i < 4; i++)
		host_pause(sim, &sim->host[i]);
	islands(sim, 1);
	sim_run_for(sim, 3 * SEC_NS);
	totem_standing(sim->host[0].totem, 0, TOTEM_INQUORATE);
	islands(sim, UINT32_MAX);
	for (uint32_t i = 1; i < 4; i++) {
		host_resume(sim, &sim->host[i]);
		sim_run_for(sim, 250 * MS_NS);
	}
	ck_assert(in_one_ring(sim, 0, 4));
	ck_assert_uint_eq(rings_of(sim, 1), rings + 1);
	all_is_well(sim);
}
END_TEST

/* A node that was cut off has given up all others.  It returns during a short outage of a member,
 * and its verdict on that member must not count. */
START_TEST(verdict_of_one_that_was_cut_off)
{
	struct sim *sim = long_gathering(740 + (uint64_t) _i, 3);
	const size_t rings = rings_of(sim, 2);

	sim_run_for(sim, 2 * SEC_NS);
	sim->host[2].island = 7;
	sim_run_for(sim, 1500 * MS_NS);
	sim->host[4].island = sim->host[0].island;
	sim_run_for(sim, SEC_NS);
	islands(sim, UINT32_MAX);
	sim_run_for(sim, SEC_NS);
	ck_assert(in_one_ring(sim, 0, 5));
	ck_assert_uint_eq(rings_of(sim, 2), rings + 1);
	all_is_well(sim);
}
END_TEST

/* Two outages overlap.  Each is tolerated, but the two nodes give each other up. */
START_TEST(given_up_by_each_other)
{
	struct sim *sim = long_gathering(750 + (uint64_t) _i, 3);
	const uint32_t second = (uint32_t) _i % 3;
	const size_t rings = rings_of(sim, second) + rings_of(sim, 4);

	sim_run_for(sim, 2 * SEC_NS);
	sim->host[second].island = 7;
	sim_run_for(sim, 700 * MS_NS);
	sim->host[4].island = sim->host[3].island;
	sim_run_for(sim, 1500 * MS_NS);
	islands(sim, UINT32_MAX);
	sim_run_for(sim, SEC_NS);
	ck_assert(in_one_ring(sim, 0, 5));
	ck_assert_uint_eq(rings_of(sim, second) + rings_of(sim, 4), rings + 2);
	all_is_well(sim);
}
END_TEST

/* Two nodes exclude a lossy one once, and take it back when it is sound.  They keep it if it has
 * half of the votes or more. */
START_TEST(lossy_member_needs_a_majority)
{
	struct sim *sim = sim_new(&(struct sim_options) { .seed = 770, .nodes = 3, .calm = true });
	const uint32_t votes[] = { 1, 1, 1 + (uint32_t) _i };
	size_t rings;

	sim->timing.silence_ns = 5 * SEC_NS;
	for (uint32_t i = 0; i < 3; i++) {
		host_start(sim, &sim->host[i], HOST_MISSING);
		totem_votes_set(sim->host[i].totem, 2 + votes[2], sim->node_ids, votes, 3);
	}
	sim_run_for(sim, SEC_NS);
	rings = rings_of(sim, 0);
	sim->host[2].out.loss_ppm = 950000;
	sim_run_for(sim, 5 * SEC_NS);
	ck_assert_uint_eq(rings_of(sim, 0), rings);
	sim_run_for(sim, 60 * SEC_NS);
	ck_assert(in_one_ring(sim, 0, _i == 0 ? 2 : 3));
	ck_assert_uint_eq(rings_of(sim, 0), rings + (_i == 0));
	sim->host[2].out.loss_ppm = 0;
	ck_assert(sim_run_until(sim, sim_settled, SEC_NS));
	all_is_well(sim);
}
END_TEST

/* Each node loses 20 to 50 % of the packets that it sends. */
START_TEST(common_loss_excludes_nobody)
{
	const uint32_t nodes = 3 + (uint32_t) _i % 3 * 2;
	struct sim *sim = sim_new(&(struct sim_options) { .seed = 790 + (uint64_t) _i,
	    .nodes = nodes, .calm = true });
	size_t rings;

	sim->timing_default = false;
	sim->timing.silence_ns = 3 * SEC_NS;
	for (uint32_t i = 0; i < nodes; i++)
		host_start(sim, &sim->host[i], HOST_MISSING);
	sim_run_for(sim, 5 * SEC_NS);
	rings = rings_of(sim, 0);
	for (uint32_t i = 0; i < nodes; i++)
		sim->host[i].out.loss_ppm = 100000 * (2 + (uint32_t) _i % 4);
	sim_run_for(sim, 15 * SEC_NS);
	ck_assert(in_one_ring(sim, 0, nodes));
	ck_assert_uint_eq(rings_of(sim, 0), rings);
	sim = sim_free(sim);
}
END_TEST

static struct {
	bool is_everywhere;
	uint32_t answers[3][3][2];	/* to the probes of the detector, and of paths */
	uint64_t token_ns;	/* when the last token reached the third host */
} common_loss;

/* The third host loses three of four answers and gets a token only once a second.  The others may
 * lose every third answer. */
static enum sim_verdict
third_loses_most(struct sim *sim, uint32_t from, uint32_t to, const uint8_t *data, size_t len)
{
	struct wire_header header;
	uint32_t count;

	if (wire_open(data, len, true, &header) != TOTEM_ACCEPTED)
		return FRAME_PASS;
	if (header.type == WIRE_TOKEN && to == 2) {
		if (sim->now_ns < common_loss.token_ns + SEC_NS)
			return FRAME_DROP;
		common_loss.token_ns = sim->now_ns;
	}
	if (header.type != WIRE_PROBE_ACK)
		return FRAME_PASS;
	count = common_loss.answers[from][to][(header.flags & WIRE_FLAG_PATH) != 0]++;
	if (from == 2 || to == 2)
		return count % 4 != 0 ? FRAME_DROP : FRAME_PASS;
	return common_loss.is_everywhere && count % 3 == 1 ? FRAME_DROP : FRAME_PASS;
}

/* A member holds up the ring, but loses less than three times as many answers as the others.  So it
 * stays.  The same member is excluded where the others lose nothing. */
START_TEST(worst_of_a_common_loss_stays)
{
	struct sim *sim = sim_new(&(struct sim_options) { .seed = 810 + (uint64_t) _i, .nodes = 3,
	    .calm = true });
	size_t rings;

	sim->timing_default = false;
	sim->timing.silence_ns = 10 * SEC_NS;
	sim->no_bridges = true;
	for (uint32_t i = 0; i < 3; i++)
		host_start(sim, &sim->host[i], HOST_MISSING);
	sim_run_for(sim, SEC_NS);
	rings = rings_of(sim, 0);
	memset(&common_loss, 0, sizeof common_loss);
	common_loss.is_everywhere = _i % 2 == 0;
	sim->filter = third_loses_most;
	for (uint32_t second = 0; second < 40; second++) {
		load(sim, 0, 1, 64);
		sim_run_for(sim, SEC_NS);
	}
	ck_assert_uint_eq(sim->check.failed, 0);
	if (common_loss.is_everywhere)
		ck_assert(in_one_ring(sim, 0, 3) && rings_of(sim, 0) == rings);
	else
		ck_assert_uint_gt(sim->result.count[COUNT_SHRUNK], 0);
	sim = sim_free(sim);
}
END_TEST

/* Only a ring that is a majority by itself waits for the end of its promises to a dead host.  One
 * that needs a new node must have it before the lease ends.  The token timeout comes later. */
START_TEST(dead_host_costs_no_quorum)
{
	struct sim *sim = sim_new(&(struct sim_options) { .seed = 780 + (uint64_t) _i, .nodes = 3,
	    .calm = true });
	const bool is_late = _i % 2 == 0;
	const struct host *host = &sim->host[1];
	uint64_t lease_ns;

	sim->timing_default = false;
	sim->timing.silence_ns = 20 * SEC_NS;
	for (uint32_t i = 0; i < 3u - is_late; i++)
		host_start(sim, &sim->host[i], HOST_MISSING);
	sim_run_for(sim, dice(&sim->chance, SEC_NS, 2 * SEC_NS));
	sim->host[0].deaf = sim->host[0].mute = true;
	sim_run_for(sim, SEC_NS);
	if (is_late)
		host_start(sim, &sim->host[2], HOST_MISSING);
	lease_ns = totem_lease_ns(host->totem, 1);
	while (!in_one_ring(sim, 1, 2))
		ck_assert(sim_step(sim) && sim->now_ns < 25 * SEC_NS);
	ck_assert(is_late ? host_clock(sim, host) < lease_ns
	    : totem_promised_ns(host->totem) <= host_clock(sim, host) + 5 * MS_NS);
	ck_assert_uint_eq(sim->result.entered_for[TOTEM_CAUSE_TOKEN_LOST], 0);
	sim = sim_free(sim);
}
END_TEST

TCase *
scenario_wait(void)
{
	TCase *tc = tcase_create("wait");

	tcase_set_timeout(tc, SCENARIO_TIMEOUT_S);
	tcase_add_loop_test(tc, slow_disk_at_start, 0, 4);
	tcase_add_loop_test(tc, slow_disk_of_a_member, 0, 6);
	tcase_add_loop_test(tc, slow_disk_during_restarts, 0, 9);
	tcase_add_loop_test(tc, hung_disk_of_a_member, 0, 12);
	tcase_add_loop_test(tc, hung_disk_of_one_of_two, 0, 4);
	tcase_add_loop_test(tc, never_answers, 0, 4);
	tcase_add_loop_test(tc, one_of_two_never_answers, 0, 20);
	tcase_add_loop_test(tc, stopped_in_commit, 0, 120);
	tcase_add_test(tc, stopped_again_and_again);
	tcase_add_loop_test(tc, stopped_in_gather, 0, 20);
	tcase_add_test(tc, alone_and_braked);
	tcase_add_loop_test(tc, decides_for_another, 0, 100);
	tcase_add_loop_test(tc, last_frames_come_late, 0, 60);
	tcase_add_loop_test(tc, few_requests_in_a_stall, 0, 4);
	tcase_add_loop_test(tc, old_joins_after_a_pause, 0, 4);
	tcase_add_loop_test(tc, pause_late_in_gather, 0, 8);
	tcase_add_loop_test(tc, pauses_in_turn, 0, 2);
	tcase_add_loop_test(tc, verdict_of_one_that_was_cut_off, 0, 4);
	tcase_add_loop_test(tc, given_up_by_each_other, 0, 12);
	tcase_add_loop_test(tc, verdicts_from_our_own_pause, 0, 3);
	tcase_add_loop_test(tc, common_loss_excludes_nobody, 0, 12);
	tcase_add_loop_test(tc, worst_of_a_common_loss_stays, 0, 4);
	tcase_add_loop_test(tc, dead_host_costs_no_quorum, 0, 8);
	tcase_add_loop_test(tc, lossy_member_needs_a_majority, 0, 3);
	return tc;
}

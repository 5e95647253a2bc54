/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests verdicts (D5), quarantine (D8) and probation (D9) in states that few simulated days reach.
 */
#include "exec/totem/detector/private.h"
#include "test/support/libcheck.h"

#define HEALTHY		1u
#define DEGRADED	2u
#define BEGIN_NS	(100 * SEC_NS)

/* A ring of three has stalled for so long, and both peers have just answered. */
static struct totem *
stalled_for(uint64_t span_ns, enum standing standing)
{
	static struct totem totem;
	static struct peer peers[DEGRADED + 1];
	static struct watch watches[DEGRADED + 1];
	struct totem *t = memset(&totem, 0, sizeof totem);

	t->peer = memset(peers, 0, sizeof peers);
	t->watch = memset(watches, 0, sizeof watches);
	t->state = TOTEM_OPERATIONAL;
	t->timing = totem_timing_default(3);
	t->timing.silence_ns = 6 * SEC_NS;
	t->now_ns = BEGIN_NS + span_ns;
	t->ours = t->current = &t->ring[0];
	t->ours->member_count = 3;
	t->ours->out = WIRE_NOBODY;
	for (uint32_t slot = SELF; slot <= DEGRADED; slot++) {
		nodebits_add(&t->ours->set, peer_add(t, slot + 1, /* configured= */ true));
		t->peer[slot].paths.answers.sound_ns = t->now_ns;
	}
	t->stall.since_ns = t->stall.marked_ns = t->watch[DEGRADED].sick_ns = BEGIN_NS;
	t->watch[DEGRADED].standing = standing;
	return t;
}

static bool
is_blamed(const struct totem *t, uint32_t slot)
{
	struct evidence evidence = { .now_ns = t->now_ns };

	stall_evidence_fill(t, slot, &evidence.stall);
	return exclusion_decide(&evidence).rule != TOTEM_RULE_NONE;
}

START_TEST(slow_member_stays_while_promised)
{
	struct totem *t = stalled_for(26 * SEC_NS, STANDING_SLOW);

	t->peer[DEGRADED].paths.answers.steady_ns = 3 * SEC_NS;
	ck_assert(is_blamed(t, DEGRADED));
	t->peer[DEGRADED].lease.given_ns = t->now_ns + SEC_NS;
	ck_assert(!is_blamed(t, DEGRADED));
}
END_TEST

START_TEST(told_deadline_brings_verdict)
{
	struct totem *t = stalled_for(3 * SEC_NS, STANDING_SICK);

	answers_distrust(&t->peer[DEGRADED].paths.answers);
	ck_assert(!is_blamed(t, DEGRADED));
	stall_on_probe(t, HEALTHY, &(struct wire_probe) { .sick_node = DEGRADED + 1 });
	ck_assert(is_blamed(t, DEGRADED));
}
END_TEST

START_TEST(recovered_member_gets_a_moment)
{
	struct totem *t = stalled_for(20 * SEC_NS, STANDING_SICK);

	answers_distrust(&t->peer[DEGRADED].paths.answers);
	t->watch[DEGRADED].recovered_ns = t->now_ns - SEC_NS / 2;
	ck_assert(!is_blamed(t, DEGRADED));
	t->watch[DEGRADED].recovered_ns = t->now_ns - SEC_NS;
	ck_assert(is_blamed(t, DEGRADED));
}
END_TEST

START_TEST(withheld_promises_follow_at_once)
{
	struct totem *t = stalled_for(5 * SEC_NS, STANDING_SICK);

	t->stall.has_marks = t->stall.limits = true;
	t->watch[DEGRADED].degraded_ns = t->now_ns;
	t->timer[TIMER_WATCH] = t->now_ns + SEC_NS;
	ck_assert_uint_lt(stall_promise_ns(t, DEGRADED, 6 * SEC_NS), 6 * SEC_NS);
	stall_restart(t);
	ck_assert_uint_eq(stall_promise_ns(t, DEGRADED, 6 * SEC_NS), 6 * SEC_NS);
	ck_assert_uint_eq(t->timer[TIMER_WATCH], t->now_ns);
}
END_TEST

/* Only the healthy peer answers during this time. */
static void
look_after(struct totem *t, uint64_t span_ns)
{
	t->now_ns += span_ns;
	t->peer[HEALTHY].paths.answers.sound_ns = t->now_ns;
	stall_look(t);
}

START_TEST(later_fault_moves_the_deadline)
{
	struct totem *t = stalled_for(7 * SEC_NS, STANDING_GOOD);

	answers_distrust(&t->peer[DEGRADED].paths.answers);
	look_after(t, 0);
	look_after(t, 5 * SEC_NS);
	ck_assert(!is_blamed(t, DEGRADED));
	look_after(t, 5 * SEC_NS);
	ck_assert(is_blamed(t, DEGRADED));
}
END_TEST

START_TEST(own_outage_marks_no_member)
{
	struct totem *t = stalled_for(0, STANDING_GOOD);

	t->now_ns += 3 * SEC_NS;
	stall_look(t);
	ck_assert_int_eq(t->watch[DEGRADED].standing, STANDING_GOOD);
	look_after(t, MS_NS);
	ck_assert_int_eq(t->watch[DEGRADED].standing, STANDING_GOOD);
	look_after(t, SEC_NS);
	ck_assert_int_eq(t->watch[DEGRADED].standing, STANDING_SICK);
}
END_TEST

START_TEST(late_answers_hide_no_own_outage)
{
	struct totem *t = stalled_for(5 * SEC_NS, STANDING_SLOW);

	t->peer[DEGRADED].paths.answers.steady_ns = 2 * SEC_NS;
	t->peer[HEALTHY].paths.answers.sound_ns = t->now_ns - SEC_NS;
	ck_assert(may_be_cut_off(t));
	t->peer[HEALTHY].paths.answers.sound_ns = t->now_ns - 3 * SEC_NS;
	ck_assert(!may_be_cut_off(t));
}
END_TEST

START_TEST(new_delay_is_no_outage)
{
	struct totem *t = stalled_for(2 * SEC_NS, STANDING_SICK);

	t->peer[DEGRADED].paths.answers.steady_ns = SEC_NS;
	look_after(t, 0);
	ck_assert_int_eq(t->watch[DEGRADED].standing, STANDING_SLOW);
}
END_TEST

static void
accusation_hear(struct totem *t, uint32_t accuser, uint32_t accused)
{
	t->state = TOTEM_GATHER;
	t->peer[accuser].row.received_ns = t->now_ns;
	nodebits_add(&t->peer[accuser].row.blamed, accused);
}

static struct totem *
degraded_is_excluded(void)
{
	struct totem *t = stalled_for(0, STANDING_GOOD);

	nodebits_remove(&t->ours->set, DEGRADED);
	t->ours->member_count--;
	t->watch[DEGRADED].rejoin.probation.has_failed = true;
	return t;
}

static void
answer_then_gap(struct totem *t, uint64_t trip_ns)
{
	t->peer[DEGRADED].paths.answers.trip_ns = trip_ns;
	probation_on_answer(t, DEGRADED);
	t->now_ns += 2 * SEC_NS;
}

START_TEST(degraded_accuser_is_not_believed)
{
	struct totem *t = stalled_for(SEC_NS, STANDING_SLOW);

	accusation_hear(t, HEALTHY, DEGRADED);
	ck_assert(peer_is_accused(t, DEGRADED));
	t->watch[HEALTHY].standing = STANDING_SICK;
	ck_assert(!peer_is_accused(t, DEGRADED));
}
END_TEST

START_TEST(accused_peer_is_on_no_side)
{
	struct totem *t = stalled_for(SEC_NS, STANDING_SLOW);

	ck_assert(may_act(t, (struct side) { .without = HEALTHY }));
	accusation_hear(t, HEALTHY, DEGRADED);
	ck_assert(!may_act(t, (struct side) { .without = HEALTHY }));
}
END_TEST

START_TEST(side_evidence_has_the_last_needed_answer)
{
	struct totem *t = stalled_for(SEC_NS, STANDING_SICK);
	const struct side side = { .without = DEGRADED };

	answers_distrust(&t->peer[DEGRADED].paths.answers);
	t->peer[HEALTHY].paths.answers.sound_ns = t->now_ns - MS_NS;
	ck_assert(side_evidence(t, side).is_possible);
	ck_assert_uint_eq(side_evidence(t, side).answered_ns, t->now_ns - MS_NS);
	t->peer[HEALTHY].given_up = TOTEM_CAUSE_LEFT;
	ck_assert(!side_evidence(t, side).is_possible);
}
END_TEST

START_TEST(ring_that_went_on_outranks_ours)
{
	struct totem *t = stalled_for(SEC_NS, STANDING_GOOD);
	struct peer *peer = &t->peer[HEALTHY];

	nodebits_add(&peer->row.ring_members, HEALTHY);
	ck_assert(!wait_outranks_ours(t, HEALTHY));
	nodebits_add(&peer->row.ring_members, DEGRADED);
	ck_assert(wait_outranks_ours(t, HEALTHY));
}
END_TEST

START_TEST(needed_node_leaves_quarantine)
{
	struct totem *t = degraded_is_excluded();

	(void) quarantine_begin(t, DEGRADED, QUARANTINE_STALL);
	t->watch[DEGRADED].blamed_ns = t->now_ns;
	t->peer[DEGRADED].given_up = TOTEM_CAUSE_HELD_UP;
	ck_assert(peer_is_ignored(t, DEGRADED));
	t->peer[HEALTHY].given_up = TOTEM_CAUSE_LEFT;
	ck_assert(!peer_is_ignored(t, DEGRADED));
	detector_clear(t, DEGRADED);
	ck_assert(!peer_is_ignored(t, DEGRADED));
}
END_TEST

START_TEST(queued_answer_is_no_return)
{
	struct totem *t = degraded_is_excluded();

	answer_then_gap(t, 3 * SEC_NS);
	ck_assert(!probation_runs(t, DEGRADED));
	answer_then_gap(t, MS_NS);
	ck_assert(probation_runs(t, DEGRADED));
}
END_TEST

START_TEST(reload_waits_two_seconds_for_a_merge)
{
	struct totem *t = degraded_is_excluded();
	struct probation *p = &t->watch[DEGRADED].rejoin.probation;

	t->quorum = TOTEM_QUORATE;
	totem_probation_allow(t, true);
	p->length_ns = 20 * SEC_NS;
	p->stable_ns = p->answered_ns = t->now_ns;
	ck_assert(totem_probation_end(t, t->now_ns));
	ck_assert(totem_probation_end(t, t->now_ns + 2 * SEC_NS - 1));
	ck_assert(!totem_probation_end(t, t->now_ns + 2 * SEC_NS));
}
END_TEST

/* The node may have recovered, so other nodes must not adopt the accusation in a later ring. */
START_TEST(accusation_ends_with_its_ring)
{
	struct totem *t = stalled_for(SEC_NS, STANDING_GOOD);
	static struct wire_status status;

	for (uint32_t slot = SELF; slot <= DEGRADED; slot++)
		t->sorted[slot] = slot;
	t->ring_seq_reserved = t->ring_seq_max + 1;
	t->holders.answered = true;
	t->peer[DEGRADED].given_up = TOTEM_CAUSE_FAILED_TO_RECEIVE;
	nodebits_add(&t->gather.accused, DEGRADED);
	gather_status_fill(t, &status);
	ck_assert_uint_eq(status.entry[status.entry_count - 1].cause,
	    TOTEM_CAUSE_FAILED_TO_RECEIVE);
	nodebits_remove(&t->gather.accused, DEGRADED);
	gather_status_fill(t, &status);
	ck_assert_uint_eq(status.entry[status.entry_count - 1].cause, TOTEM_CAUSE_NONE);
}
END_TEST

/* A silent node that sends JOINs is reported at once, but a commit message needs time. */
START_TEST(commit_keeps_its_shortest_wait)
{
	struct totem *t = stalled_for(SEC_NS, STANDING_GOOD);
	const uint64_t waited_ns = t->now_ns + 600 * MS_NS;

	nodebits_remove(&t->ours->set, DEGRADED);
	missing_observe_node(t, DEGRADED, MISSING_ANSWER, t->now_ns);
	t->now_ns += 100 * MS_NS;
	missing_observe_node(t, DEGRADED, MISSING_COMMIT, waited_ns);
	ck_assert_uint_eq(missing_deadline_ns(t, DEGRADED), waited_ns);
	for (uint32_t attempt = 0; attempt < 3; attempt++) {
		t->now_ns += 500 * MS_NS;
		missing_observe_node(t, DEGRADED, MISSING_COMMIT,
		    attempt == 0 ? waited_ns : t->now_ns + 700 * MS_NS);
		ck_assert_uint_eq(missing_deadline_ns(t, DEGRADED), waited_ns);
	}
}
END_TEST

/* The member loses a few probes, but the ring waits because another one lacks a frame. */
START_TEST(missing_frame_excuses_unreliable_member)
{
	struct totem *t = stalled_for(20 * SEC_NS, STANDING_SICK);
	struct answers *answers = &t->peer[DEGRADED].paths.answers;

	answers->gap_share = 500;
	answers->gap_ns = t->now_ns;
	ck_assert_int_eq(peer_grade(t, DEGRADED), GRADE_SHAKY);
	ck_assert(is_blamed(t, DEGRADED));
	missing_observe_node(t, DEGRADED, MISSING_DATA, t->now_ns);
	ck_assert(is_blamed(t, DEGRADED));
	missing_observe_node(t, HEALTHY, MISSING_DATA, t->now_ns);
	ck_assert(!is_blamed(t, DEGRADED));
	answers_distrust(answers);
	ck_assert(is_blamed(t, DEGRADED));
}
END_TEST

/* This node lacks a frame, so the stall is not the fault of a member that loses a few probes. */
START_TEST(own_missing_frame_excuses_unreliable_member)
{
	struct totem *t = stalled_for(20 * SEC_NS, STANDING_SICK);
	struct answers *answers = &t->peer[DEGRADED].paths.answers;

	answers->gap_share = 500;
	answers->gap_ns = t->now_ns;
	ck_assert(is_blamed(t, DEGRADED));
	missing_observe_node(t, SELF, MISSING_DATA, t->now_ns);
	ck_assert(!is_blamed(t, DEGRADED));
}
END_TEST

/* A report that a member prevents a ring may arrive after that ring has formed with it. */
START_TEST(running_ring_disproves_evidence)
{
	struct totem *t = stalled_for(SEC_NS, STANDING_GOOD);

	t->state = TOTEM_GATHER;
	missing_observe_node(t, DEGRADED, MISSING_COMMIT, t->now_ns);
	ck_assert(missing_is_current(t, DEGRADED));
	t->state = TOTEM_OPERATIONAL;
	ck_assert(!missing_is_current(t, DEGRADED));
	missing_observe_node(t, DEGRADED, MISSING_DATA, t->now_ns);
	ck_assert(missing_is_current(t, DEGRADED));
}
END_TEST

/* All peers lose one probe in eight, and one of them has also had an outage of 32 probes. */
START_TEST(past_outage_is_no_heavy_loss)
{
	struct totem *t = stalled_for(20 * SEC_NS, STANDING_SICK);
	struct answers *answers = &t->peer[DEGRADED].paths.answers;

	t->peer[HEALTHY].paths.answers.missed = UINT64_C(0x1010101010101010);
	answers->gap_share = 500;
	answers->gap_ns = t->now_ns;
	answers->missed = UINT64_C(0xffffffff10101010);
	ck_assert(!answers_are_mostly_lost(answers));
	ck_assert(!is_blamed(t, DEGRADED));
	answers->missed = UINT64_C(0xeeeeeeee10101010);
	ck_assert(is_blamed(t, DEGRADED));
	answers->missed = UINT64_C(0xeeeeeeeeeeeeeeee);
	ck_assert(answers_are_mostly_lost(answers));
}
END_TEST

/* The echo of a probe says nothing about the frames in the other sockets. */
START_TEST(old_frames_outlast_the_first_echo)
{
	struct totem *t = stalled_for(SEC_NS, STANDING_GOOD);

	ck_assert(!detector_may_read_old_frames(t));
	t->pause = (struct pause) { .ended_ns = t->now_ns, .is_echoed = true };
	ck_assert(detector_may_read_old_frames(t));
	t->now_ns += QUICK_NS;
	ck_assert(!detector_may_read_old_frames(t));
}
END_TEST

/* A slow path may deliver such a JOIN long after the accused node has recovered. */
START_TEST(accusation_of_later_ring_is_not_adopted)
{
	struct totem *t = stalled_for(SEC_NS, STANDING_GOOD);
	struct row *row = &t->peer[HEALTHY].row;

	t->state = TOTEM_GATHER;
	t->forming = &t->ring[1];
	t->gather.mates = t->ours->set;
	*row = (struct row) { .state = TOTEM_GATHER, .epoch = 1, .ring.seq = t->ours->id.seq + 1 };
	nodebits_add(&row->accused, DEGRADED);
	stuck_adopt(t, HEALTHY);
	ck_assert(!quarantine_runs(t, DEGRADED));
	row->ring = t->ours->id;
	stuck_adopt(t, HEALTHY);
	ck_assert(quarantine_runs(t, DEGRADED));
}
END_TEST

/* The newcomer answers no probe, perhaps because this node cannot send.  It may then be waiting in
 * COMMIT, where it sends probes but no JOINs. */
START_TEST(mute_representative_counts_only_joins)
{
	struct totem *t = stalled_for(2 * SEC_NS, STANDING_GOOD);
	struct peer *peer = &t->peer[DEGRADED];

	t->state = TOTEM_COMMIT;
	t->forming = &t->ring[1];
	t->forming->set = t->ours->set;
	nodebits_remove(&t->ours->set, DEGRADED);
	nodebits_add(&t->commit.waiting, DEGRADED);
	nodebits_add(&peer->row.hears, SELF);
	t->gather.abandoned = 1;
	peer->paths.answers.sound_ns = 0;
	peer->heard_ns = t->now_ns;
	peer->row.received_ns = t->now_ns - 9 * t->timing.join_ns;
	ck_assert(peer_mutual(t, DEGRADED));
	unanswered_look(t);
	ck_assert_uint_eq(peer->unanswered_ns, 0);
	t->now_ns += MS_NS;
	peer->row.received_ns = t->now_ns;
	unanswered_look(t);
	ck_assert_uint_eq(peer->unanswered_ns, MS_NS);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("stall");
	TCase *tc = tcase_create("verdict");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_add_test(tc, slow_member_stays_while_promised);
	tcase_add_test(tc, told_deadline_brings_verdict);
	tcase_add_test(tc, recovered_member_gets_a_moment);
	tcase_add_test(tc, withheld_promises_follow_at_once);
	tcase_add_test(tc, later_fault_moves_the_deadline);
	tcase_add_test(tc, own_outage_marks_no_member);
	tcase_add_test(tc, late_answers_hide_no_own_outage);
	tcase_add_test(tc, new_delay_is_no_outage);
	tcase_add_test(tc, degraded_accuser_is_not_believed);
	tcase_add_test(tc, accused_peer_is_on_no_side);
	tcase_add_test(tc, side_evidence_has_the_last_needed_answer);
	tcase_add_test(tc, ring_that_went_on_outranks_ours);
	tcase_add_test(tc, needed_node_leaves_quarantine);
	tcase_add_test(tc, queued_answer_is_no_return);
	tcase_add_test(tc, reload_waits_two_seconds_for_a_merge);
	tcase_add_test(tc, accusation_ends_with_its_ring);
	tcase_add_test(tc, commit_keeps_its_shortest_wait);
	tcase_add_test(tc, missing_frame_excuses_unreliable_member);
	tcase_add_test(tc, own_missing_frame_excuses_unreliable_member);
	tcase_add_test(tc, running_ring_disproves_evidence);
	tcase_add_test(tc, past_outage_is_no_heavy_loss);
	tcase_add_test(tc, old_frames_outlast_the_first_echo);
	tcase_add_test(tc, accusation_of_later_ring_is_not_adopted);
	tcase_add_test(tc, mute_representative_counts_only_joins);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed != 0;
}

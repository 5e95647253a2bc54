/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The failure detector.  A member shows that it lives and hears us by a *confirmation*: the token
 * that we passed on comes back, or the member answers a probe.  The token of an idle ring goes
 * round twice in each heartbeat_ns, so a sound ring needs no other frames.  When the token is
 * overdue, each member probes all others.  So all of them know within the same time who is left,
 * however many have failed, and whichever direction of a path is cut.
 *
 *   no confirmation for silence_ns The member is suspected.  It gets probe_count more probes, one
 *                                  each probe_ns, and is then given up.
 *   port closed (ICMP)             A firewall may report the same as a dead daemon.  So this only
 *                                  counts when a member that lives would have probed us by now,
 *                                  and never with timing.ignores_closed_port.
 *   left, or another incarnation   The node says so itself, and is given up at once.
 *   died                           Another process sends its last words (totem_last_words()), and
 *                                  it is given up at once.
 *
 * After a pause of this process nobody is accused (detector_forgive_all()).  That follows the idea
 * of local health in Lifeguard, arXiv 1707.00788.
 */
#include "exec/totem/detector/private.h"

/* --- times --- */

/* A confirmation by the token is up to two rests old. */
static uint64_t
overdue_ns(const struct totem *t)
{
	return paced_ask_ns(t) + paced_ask_ns(t) / 8;
}

/* From then on probes must show who holds up the ring. */
static uint64_t
stalled_ns(const struct totem *t)
{
	return t->stall.since_ns + overdue_ns(t) + t->timing.heartbeat_ns;
}

/* The token timeout is the last resort, so it never comes before the detector's verdict. */
uint64_t
detector_token_wait_ns(const struct totem *t)
{
	const uint64_t reprieved_ns = t->config.stores_holders
	    ? lease_promise_ns(lease_length_ns(t, SELF)) + t->timing.heartbeat_ns : 0;

	return ns_later(totem_verdict_ns(&t->timing) + 3 * t->timing.heartbeat_ns,
	    ns_later(reprieved_ns, t->timing.token_ns));
}

/* --- probes --- */

void
probe_put(struct totem *t, uint32_t slot, enum wire_type type, struct wire_probe *probe)
{
	struct control control = send_begin(t, type, WIRE_PROBE_BYTES);

	lease_tell(t, slot, probe);
	outdated_tell(t, slot, probe);
	wire_probe_put(&control.body, probe);
	(void) send_to_one(t, &control, t->peer[slot].node_id);
}

void
detector_ask(struct totem *t, uint32_t slot)
{
	struct peer *peer = &t->peer[slot];
	struct watch *watch = &t->watch[slot];
	struct wire_probe probe = { .sent_ns = t->now_ns, .lease_ns = lease_ask(t, slot) };

	if (peer->lease.releases > 0)
		peer->lease.releases--;
	if (watch->probe_stamp == 0) {
		watch->probe_stamp = prng_u64(&t->prng);
		watch->first_asked_ns = t->now_ns;
	}
	probe.stamp = watch->probe_stamp + ++peer->paths.answers.asked;
	watch->asked_ns = t->now_ns;
	stall_tell(t, slot, &probe);
	probe_put(t, slot, WIRE_PROBE, &probe);
	answers_ask(&t->routing, &peer->paths.answers);
	budget_spend(&t->routing, t->routing.open, RANK_ROUTINE);
	t->stats.probe_tx++;
	if (peer_is_member(t, slot))
		bridges_doubt(t, slot, budget_sweep_ns(&t->routing) / 4);
}

/* A node that is refused for its version leaves its ring. */
static void
version_hear(struct totem *t, uint32_t slot, const struct wire_probe *probe, bool is_answer)
{
	if (outdated_on_probe(t, slot, probe, is_answer) && t->state != TOTEM_GATHER
	    && (t->state != TOTEM_OPERATIONAL || t->ours->member_count > 1))
		gather_begin(t, TOTEM_CAUSE_EXCLUDED, t->peer[slot].node_id);
	if (t->peer[SELF].version != 0)
		gather_evaluate(t);
}

/* Returns the part of that length which ends before the member's deadline. */
static uint64_t
promise_allowed_ns(const struct totem *t, uint32_t slot, uint64_t length)
{
	return missing_promise_ns(t, slot, stall_promise_ns(t, slot, length));
}

/* A probe that gets no full promise is answered again as soon as it can get one. */
static void
probe_answer(struct totem *t, uint32_t slot, struct wire_probe probe)
{
	struct wire_probe answer = { .stamp = probe.stamp, .sent_ns = probe.sent_ns };

	if (probe.lease_ns != 0) {
		const uint64_t most_ns = promise_allowed_ns(t, slot, probe.lease_ns);

		answer.lease_ns = lease_grant(t, slot, &probe, most_ns);
		t->watch[slot].withheld = most_ns < probe.lease_ns ? probe
		    : (struct wire_probe) { .lease_ns = 0 };
	}
	stall_tell(t, slot, &answer);
	probe_put(t, slot, WIRE_PROBE_ACK, &answer);
}

void
detector_on_probe(struct totem *t, uint32_t slot, const struct wire_probe *probe)
{
	lease_on_wish(t, slot, probe);
	lease_on_release(t, slot, probe, /* is_answer= */ false);
	stall_on_probe(t, slot, probe);
	version_hear(t, slot, probe, /* is_answer= */ false);
	probe_answer(t, slot, *probe);
	t->stats.probe_rx++;
	health_on_probe(t, slot, probe);
}

/* After a loss each answer gets the next probe.  The end of an outage gets as many as make the peer
 * sound in one round trip.  The end of a pause gets one, because the newest ones may have found the
 * socket full. */
static void
answer_count(struct totem *t, uint32_t slot, uint64_t number, uint64_t sent_ns)
{
	struct peer *peer = &t->peer[slot];
	struct watch *watch = &t->watch[slot];
	struct answers *answers = &peer->paths.answers;
	const bool was_sound = peer_is_sound(t, slot);
	const bool returns = !was_sound && answers->points == 0;

	answers_score(&t->routing, answers, number, sent_ns);
	if (!was_sound && answers->points == 0 && peer_is_member(t, slot))
		peer->awaited_ns = t->now_ns;
	if (returns && answers->burst_ns == t->now_ns && watch->asked_ns < t->now_ns
	    && number < answers->asked && answers->points == 0)
		detector_ask(t, slot);
	for (uint64_t paid = 0; paid < answers->points && (returns || number == answers->asked);
	    paid += ANSWER_POINTS)
		detector_ask(t, slot);
}

static void
detector_confirm(struct totem *t, uint32_t slot, uint64_t at_ns)
{
	struct peer *peer = &t->peer[slot];
	struct watch *watch = &t->watch[slot];
	uint64_t *most_ns = &peer->paths.round_trips.silence_most_ns;

	if (at_ns <= watch->confirmed_ns)
		return;
	if (nodebits_has(&t->ours->set, slot) && peer->given_up == TOTEM_CAUSE_NONE) {
		const uint64_t silent_ns = at_ns - watch->confirmed_ns;

		if (!t->timing.announced)
			*most_ns = ns_later(*most_ns, silent_ns);
		if (silent_ns > 2 * t->timing.heartbeat_ns)
			totem_trace(t, TOTEM_TRACE_SILENCE, peer->node_id, silent_ns, at_ns, 0);
	}
	watch->confirmed_ns = at_ns;
	if (at_ns >= watch->closed_ns)
		watch->closed_ns = 0;
	watch->probes_sent = 0;
}

void
detector_on_probe_ack(struct totem *t, uint32_t slot, const struct wire_probe *answer)
{
	struct peer *peer = &t->peer[slot];
	struct watch *watch = &t->watch[slot];
	/* The answer to an earlier probe may have been on its way when the daemon died. */
	const uint64_t closed_ns = answer->sent_ns < watch->closed_ns ? watch->closed_ns : 0;
	const uint64_t number = answer->stamp - watch->probe_stamp;
	const bool has_possible_time = answer->sent_ns >= watch->first_asked_ns
	    && answer->sent_ns <= t->now_ns;

	if (answer->sent_ns <= t->now_ns)
		answers_take(&t->routing, &peer->paths.answers,
		    (uint32_t) (answer->sent_ns / US_NS));
	/* An answer to a probe that we did not send proves nothing. */
	if (number - 1 >= peer->paths.answers.asked || !has_possible_time)
		return;
	t->pause.is_echoed |= answer->sent_ns >= t->pause.ended_ns;
	lease_on_wish(t, slot, answer);
	trip_count(&t->routing, &peer->paths.round_trips, t->now_ns - answer->sent_ns);
	bridges_content(t, slot);
	detector_confirm(t, slot, t->now_ns);
	lease_on_release(t, slot, answer, /* is_answer= */ true);
	lease_on_grant(t, slot, answer);
	answer_count(t, slot, number, answer->sent_ns);
	watch->closed_ns = closed_ns;
	t->timer[TIMER_WATCH] = ns_sooner(t->timer[TIMER_WATCH],
	    ns_later(t->now_ns, lease_short_due_ns(t, slot, paced_ask_ns(t))));
	version_hear(t, slot, answer, /* is_answer= */ true);
	if (nodebits_has(&t->ours->set, slot))
		return;
	outsider_on_answer(t, slot);
	distance_on_answer(t, slot, answer->sent_ns);
	/* The version in the answer may have let this node install a ring just now. */
	if (t->state == TOTEM_OPERATIONAL && t->recovery.phase == INSTALL_NONE
	    && peer_row_fresh(t, slot))
		merge_consider(t, slot);
}

/* --- watching the members --- */

void
detector_begin(struct totem *t, uint32_t slot)
{
	t->watch[slot].confirmed_ns = t->now_ns;
	t->watch[slot].closed_ns = t->watch[slot].probes_sent = 0;
	t->timer[TIMER_WATCH] = t->now_ns;
}

/* The next ring would stand still until the promises to the silent member have ended.  A majority
 * spends this time before the verdict, because Pacemaker sleeps for seconds if its messages wait
 * after a change.  The token may have rested once between our promise and those of the others.  A
 * silence below a second asks for the quickest report instead. */
static uint64_t
reprieve_ns(const struct totem *t, uint32_t slot)
{
	const bool is_bypassed = circuit_lacks(t->ours, slot);
	const uint64_t rest_ns = !is_bypassed && t->order.hold_flag ? t->timing.heartbeat_ns / 2
	    : 0;

	if (t->state != TOTEM_OPERATIONAL || !t->config.stores_holders
	    || !(is_bypassed || (t->timing.silence_ns >= SEC_NS
	    && could_have_quorum(t, (struct side) { .without = slot, .only_members = true }))))
		return 0;
	return ns_sooner(t->promises->entry[slot].until_ns + rest_ns, t->watch[slot].confirmed_ns
	    + lease_promise_ns(lease_length_ns(t, slot)) + t->timing.heartbeat_ns);
}

static bool
awaits_probe(const struct totem *t, const struct watch *watch)
{
	return watch->probes_sent > 0 && t->now_ns < watch->asked_ns + t->timing.probe_ns;
}

/* Probes a suspect.  Returns when the next step is due. */
static uint64_t
suspect_watch(struct totem *t, uint32_t slot)
{
	const struct peer *peer = &t->peer[slot];
	struct watch *watch = &t->watch[slot];

	if (awaits_probe(t, watch))
		return watch->asked_ns + t->timing.probe_ns;
	if (watch->probes_sent >= t->timing.probe_count)
		return ns_sooner(reprieve_ns(t, slot), t->now_ns + t->timing.probe_ns);
	if (watch->probes_sent++ == 0)
		totem_trace(t, TOTEM_TRACE_SUSPECT, peer->node_id, 0, 0, TOTEM_CAUSE_SILENT);
	detector_ask(t, slot);
	return t->now_ns + t->timing.probe_ns;
}

/* When a closed port excludes this member.  If only its firewall rejects our frames, it misses the
 * token as well, and its probes arrive before that. */
static uint64_t
closed_due_ns(const struct totem *t, uint32_t slot)
{
	const struct peer *peer = &t->peer[slot];
	const struct watch *watch = &t->watch[slot];
	const uint64_t token_ns = circuit_lacks(t->ours, slot) ? t->bypass.token_ns
	    : t->stats.token_last_ns;

	if (t->timing.ignores_closed_port || watch->closed_ns == 0)
		return NEVER;
	return ns_later(ns_later(peer->heard_ns, watch->confirmed_ns), token_ns)
	    + overdue_ns(t) + t->timing.probe_ns + peer->paths.distance.round_trip_ns;
}

/* Whether our last probe of this member, or of its paths, should have been answered by now. */
static bool
owes_answer(const struct totem *t, const struct peer *peer)
{
	const uint64_t wait_ns = budget_wait_ns(&t->routing, t->timing.probe_ns)
	    + 2 * peer->paths.round_trips.least_ns;

	return peer->paths.answers.owed_ns != 0
	    && t->now_ns >= peer->paths.answers.owed_ns + wait_ns;
}

/* A peer that loses most packets needs more probes, unless a full queue loses them. */
static uint64_t
ask_pause_ns(const struct peer *peer, uint64_t usual_ns, bool is_urgent)
{
	return is_urgent || answers_are_scarce(&peer->paths.answers)
	    ? ns_sooner(usual_ns / 4 + 4 * peer->paths.answers.steady_ns, usual_ns) : usual_ns;
}

/* The member is suspected from `silent_ns` on. */
static struct exclusion
member_judge(const struct totem *t, uint32_t slot, uint64_t silent_ns)
{
	const struct watch *watch = &t->watch[slot];
	struct evidence evidence = { .now_ns = t->now_ns, .silence = {
	    .confirmed_ns = watch->confirmed_ns, .is_port_closed = watch->closed_ns != 0,
	    .closed_due_ns = closed_due_ns(t, slot), .is_suspected = silent_ns <= t->now_ns,
	    .timeout_ns = silent_ns - watch->confirmed_ns } };

	if (watch->probes_sent >= t->timing.probe_count && !awaits_probe(t, watch)) {
		evidence.silence.has_failed_probes = true;
		evidence.silence.reprieve_ns = reprieve_ns(t, slot);
	}
	if (!evidence.silence.is_suspected)
		stall_evidence_fill(t, slot, &evidence.stall);
	return exclusion_decide(&evidence);
}

/* Returns when this member must be looked at again. */
static uint64_t
member_watch(struct totem *t, uint32_t slot)
{
	const struct peer *peer = &t->peer[slot];
	const struct watch *watch = &t->watch[slot];
	const uint64_t silent_ns = watch->confirmed_ns + lease_silence_ns(t, slot)
	    + peer->paths.distance.round_trip_ns;
	const bool is_urgent = lease_is_new(t, slot) || peer->paths.answers.points > 0
	    || peer->heard_ns > watch->confirmed_ns + t->timing.silence_ns / 8 + overdue_ns(t);
	const uint64_t withheld_ns = watch->withheld.lease_ns;
	uint64_t due_ns = watch->asked_ns + ask_pause_ns(peer, paced_ask_ns(t), is_urgent);
	struct exclusion why;

	if (owes_answer(t, peer) || circuit_lacks(t->ours, slot))
		health_doubt(t, slot);
	why = member_judge(t, slot, silent_ns);
	if (why.rule != TOTEM_RULE_NONE) {
		member_exclude(t, slot, &why);
		return NEVER;
	}
	if (silent_ns <= t->now_ns)
		return suspect_watch(t, slot);
	if (withheld_ns != 0 && promise_allowed_ns(t, slot, withheld_ns) == withheld_ns)
		probe_answer(t, slot, watch->withheld);
	if (!is_urgent)
		due_ns = ns_later(due_ns, ns_sooner(peer->lease.renewed_ns + overdue_ns(t),
		    stalled_ns(t)));
	due_ns = ns_sooner(due_ns, lease_short_due_ns(t, slot, paced_ask_ns(t)));
	if (due_ns <= t->now_ns) {
		detector_ask(t, slot);
		due_ns = ns_sooner(t->now_ns + paced_ask_ns(t) / 4,
		    lease_short_due_ns(t, slot, paced_ask_ns(t)));
	}
	return ns_sooner(ns_sooner(due_ns, silent_ns), closed_due_ns(t, slot));
}

/* A node outside the ring that may still have a lease from us is asked to give it back.  In a
 * stall, one that runs may complete a majority.  At a start these are all nodes, so the pause then
 * follows their number. */
static uint64_t
outsider_watch(struct totem *t, uint32_t slot)
{
	const struct totem_promise *promise = &t->promises->entry[slot];
	const struct peer *peer = &t->peer[slot];
	const bool holds = promise->until_ns > t->now_ns;
	const uint64_t pause_ns = holds && promise->incarnation != 0
	    ? ask_pause_ns(peer, paced_ask_ns(t), /* is_urgent= */ false) : outsider_ask_ns(t);
	const bool runs = !peer->ended && peer->heard_ns != 0
	    && t->now_ns <= peer->heard_ns + t->timing.silence_ns;
	const bool is_watched = runs
	    && (t->now_ns >= stalled_ns(t) || probation_needs_probes(t, slot));

	if (!holds)	/* Its next ring with us begins without a length. */
		t->peer[slot].lease.promised_ns = 0;
	else if (promise->incarnation != 0)
		relay_leave_ask(t, slot);
	if (!holds && peer->lease.releases == 0 && !is_watched)
		return NEVER;
	if (t->watch[slot].asked_ns + pause_ns <= t->now_ns)
		detector_ask(t, slot);
	return t->watch[slot].asked_ns + pause_ns;
}

/* A node that is alone has no token, and notices its pauses by this timer. */
static uint64_t
beat_due_ns(struct totem *t)
{
	const struct ring *ring = t->state == TOTEM_COMMIT || t->state == TOTEM_RECOVERY
	    ? t->forming : t->ours;

	if (t->beat_ns <= t->now_ns)
		t->beat_ns = t->now_ns + t->timing.heartbeat_ns;
	return ring->member_count <= 1 ? t->beat_ns : NEVER;
}

void
detector_watch(struct totem *t)
{
	uint64_t next_ns = ns_sooner(beat_due_ns(t), t->now_ns + overdue_ns(t));

	stall_look(t);
	next_ns = ns_sooner(next_ns, receipts_watch(t));
	verdicts_watch(t);
	missing_look(t);
	leases_shortest_find(t);
	holders_look(t);
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		if (!peer_is_member(t, slot))
			next_ns = ns_sooner(next_ns, outsider_watch(t, slot));
		else if (t->peer[slot].given_up == TOTEM_CAUSE_NONE)
			next_ns = ns_sooner(next_ns, member_watch(t, slot));
	}
	t->timer[TIMER_WATCH] = next_ns;
}

/* The whole circuit has had the token since we passed it on at `passed_ns`. */
static void
circuit_confirm(struct totem *t, uint64_t passed_ns)
{
	const struct ring *ring = t->current;

	t->pause.is_echoed |= passed_ns >= t->pause.ended_ns;
	t->order.renewed_ns = t->now_ns;
	t->order.withholds = t->stall.limits || t->missing.limits;
	for (size_t i = 0; i < ring->member_count; i++) {
		if (ring->slot[i] == SELF || i == ring->out)
			continue;
		detector_confirm(t, ring->slot[i], passed_ns);
		lease_on_token(t, ring->slot[i], t->order.token.unpromised == 0 ? passed_ns : 0);
	}
	if (t->state == TOTEM_OPERATIONAL)
		detector_watch(t);
}

/* The token has come.  The others will take its return for our confirmation, and for our promise
 * unless it tells each of them that we have given none. */
void
detector_on_token(struct totem *t, uint64_t passed_ns)
{
	struct order *order = &t->order;

	if (order->renewed_ns == 0 || t->now_ns >= order->renewed_ns + RENEW_NS)
		circuit_confirm(t, passed_ns);
	if (order->withholds)
		order->token.unpromised = (uint8_t) t->current->member_count;
	else if (order->token.unpromised > 0)
		order->token.unpromised--;
}

/* --- other evidence --- */

void
detector_refused(struct totem *t, uint32_t slot)
{
	t->peer[slot].refused = true;
	if (!peer_is_member(t, slot)) {
		gather_evaluate(t);	/* there is no need to wait for this node */
	} else if (t->watch[slot].closed_ns == 0) {
		t->watch[slot].closed_ns = t->now_ns;
		detector_ask(t, slot);	/* An answer disproves the report. */
		t->timer[TIMER_WATCH] = t->now_ns;
	}
}

/* The new daemon has a clean record. */
void
detector_on_restart(struct totem *t, uint32_t slot)
{
	struct watch *watch = &t->watch[slot];

	watch->rejoin = (struct rejoin) { .retry_ns = 0 };
	watch->receipt = (struct receipt) { .counter = 0 };
	missing_forget(t, slot);
	watch->withheld.lease_ns = 0;
	watch->refusal.recorded = 0;
	standing_set(t, slot, STANDING_GOOD, BY_RESTART);
	watch->told_until_ns = 0;
}

void
detector_clear(struct totem *t, uint32_t slot)
{
	if (cause_is_blame(t->peer[slot].given_up))	/* It has paid for its sickness. */
		standing_set(t, slot, STANDING_GOOD, BY_RETURN);
	t->peer[slot].given_up = TOTEM_CAUSE_NONE;
	t->peer[slot].refused = false;
	t->watch[slot].cleared_ns = t->now_ns;
	detector_begin(t, slot);
}

/* Handles a LEAVE.  When the process died, another process sent its last words for it. */
void
detector_on_leave(struct totem *t, uint32_t slot, const struct wire_header *header)
{
	const bool died = header->len > WIRE_RING_ID_BYTES
	    && header->body[WIRE_RING_ID_BYTES] == WIRE_LEAVE_DIED;
	struct row *row = &t->peer[slot].row;

	memset(row, 0, sizeof *row);
	row->received_ns = 1;	/* the node is known, but its last status is old */
	row->counter = header->counter;	/* JOINs from before the LEAVE are void */
	lease_holder_end(t, slot, t->peer[slot].incarnation);
	t->peer[slot].ended = true;
	member_exclude(t, slot, &(struct exclusion) {
	    .rule = died ? TOTEM_RULE_CRASH : TOTEM_RULE_LEAVE,
	    .cause = died ? TOTEM_CAUSE_PORT_CLOSED : TOTEM_CAUSE_LEFT });
}

/* After a pause of this process: we may have missed frames, so nobody is suspected for silence. */
void
detector_forgive_all(struct totem *t)
{
	t->pause = (struct pause) { .ended_ns = t->now_ns };
	stall_restart(t);
	missing_forget_all(t);
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		detector_begin(t, slot);
		t->watch[slot].cleared_ns = t->now_ns;	/* Queued accusations are out of date. */
		probation_on_pause(t, slot);
		if (t->peer[slot].heard_ns != 0)
			t->peer[slot].heard_ns = t->now_ns;
		if (t->peer[slot].row.received_ns != 0)
			t->peer[slot].row.received_ns = 1;	/* this status may be out of date */
	}
}

/* The frames that have queued during a pause may be of any age.  An echo shows that its socket has
 * none left, however slowly this process reads.  The other sockets get QUICK_NS. */
bool
detector_may_read_old_frames(const struct totem *t)
{
	const struct pause *pause = &t->pause;

	if (pause->ended_ns == 0)
		return false;
	return !pause->is_echoed || t->now_ns < pause->ended_ns + QUICK_NS;
}

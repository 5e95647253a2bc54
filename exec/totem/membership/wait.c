/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Each node outside the proposal has one wait.  It counts from when the gathering began, or from
 * when that node last fitted, joined, was invited or returned from a silence.
 */
#include "exec/totem/internal.h"

#define SETTLING_NS	(50 * MS_NS)	/* by then lost JOINs were repeated */
#define INVITED_NS	(150 * MS_NS)
#define ROUND_PAIR_NS	(2 * US_NS)
#define RETRY_TRIPS	6u		/* to abort a COMMIT, and to meet a new node */

struct wait
wait_decide(unsigned int facts, uint64_t since_ns, const struct wait_spans *spans)
{
	const bool is_mate = (facts & FACT_MATE) != 0, has_joined = (facts & FACT_JOINED) != 0;

	if ((facts & FACT_GONE) != 0)
		return (struct wait) { WAIT_NONE, 0 };
	if (is_mate && (facts & FACT_SOUND) == 0)
		return (struct wait) { WAIT_VERDICT, NEVER };
	if (is_mate && !(has_joined && (facts & FACT_PARTED) != 0))
		return (struct wait) { WAIT_UNFIT, since_ns + spans->unfit_ns };
	if (has_joined)
		return (struct wait) { WAIT_SETTLING, since_ns + spans->settling_ns };
	if ((facts & FACT_INVITED) != 0)
		return (struct wait) { WAIT_INVITED, since_ns + spans->invited_ns };
	return (struct wait) { WAIT_NONE, 0 };
}

/* This matters from 15 nodes on. */
uint64_t
wait_round_ns(const struct totem *t)
{
	return ROUND_PAIR_NS * t->peer_count * t->peer_count;
}

/* The shortest wait for a member's disk. */
static uint64_t
wait_disk_ns(const struct totem *t)
{
	return ns_later(t->timing.silence_ns / 2, paced_ns(t, SEC_NS));
}

static struct wait_spans
spans_of(const struct totem *t)
{
	struct nodebits set = nodebits_or(t->gather.mates, t->gather.foreign);
	const uint64_t round_ns = wait_round_ns(t);
	uint64_t trip_ns;

	/* A far node that is left out must not prolong the waits for the others. */
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (t->peer[slot].paths.answers.steady_ns > QUICK_NS && peer_is_ignored(t, slot))
			nodebits_remove(&set, slot);
	trip_ns = distance_wait_ns(t, &set, 1, 0);
	return (struct wait_spans) {
		.settling_ns = ns_later(paced_ns(t, ns_later(SETTLING_NS, 5 * round_ns)),
		    2 * trip_ns),
		.invited_ns = ns_later(paced_ns(t, ns_later(INVITED_NS, 8 * round_ns)),
		    3 * trip_ns),
		.unfit_ns = totem_verdict_ns(&t->timing) + INVITED_NS + 4 * trip_ns,
	};
}

/* A slow member may have begun to form a ring just before a further node appeared. */
static struct wait_spans
spans_for(const struct totem *t, uint32_t slot, struct wait_spans spans)
{
	struct nodebits member = { { 0, 0 } };
	uint64_t retry_ns;

	if (!nodebits_has(&t->ours->set, slot))
		return spans;
	nodebits_add(&member, slot);
	retry_ns = ns_sooner(distance_wait_ns(t, &member, RETRY_TRIPS, 0), spans.unfit_ns);
	spans.settling_ns = ns_later(spans.settling_ns, retry_ns);
	return spans;
}

void
wait_renew(struct totem *t, struct nodebits set)
{
	for (uint32_t slot = SELF; slot < t->peer_count; slot++)
		if (nodebits_has(&set, slot))
			t->peer[slot].awaited_ns = t->now_ns;
}

static bool
is_most_of_ring(const struct totem *t, struct nodebits set)
{
	const struct nodebits ring = t->ours->set;

	return 2 * peers_votes(t, nodebits_and(set, ring)) > peers_votes(t, ring);
}

/* A ring has nothing to lose if it has no quorum, or if most of it has restarted or gone on without
 * us.  So its members neither hold up the nodes of other rings, nor end their waits. */
bool
wait_yields(const struct totem *t)
{
	struct nodebits moved = { { 0, 0 } };

	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		const struct row *row = &t->peer[slot].row;

		if (!nodebits_has(&t->gather.proposal, slot)
		    || wire_ring_id_equal(&row->ring, &t->ours->id))
			continue;
		if (t->quorum == TOTEM_INQUORATE)
			return true;
		if (wire_ring_id_none(&row->ring))
			nodebits_add(&moved, slot);
		else if (row_has_moved_on(t, row))
			moved = nodebits_or(moved, row->ring_members);
	}
	return is_most_of_ring(t, moved);
}

/* Whether that node's wait for a member outranks our verdict that the member is silent.  After our
 * own outage, we may just not have heard all members of the stronger ring yet. */
bool
wait_outranks_ours(const struct totem *t, uint32_t slot)
{
	const struct nodebits ring = t->peer[slot].row.ring_members;
	const struct nodebits rest = nodebits_minus(t->ours->set, ring);

	return nodebits_has(&ring, SELF) || peers_votes(t, ring) > peers_votes(t, rest);
}

/* A member that calls a node silent may have been cut off itself.  So we agree only when most of
 * the ring says it, or when our lease from that node is about to end.  That is no sign if the
 * member has been apart from us too, because the lease may have ended in a pause of ours. */
static unsigned int
verdicts_weigh(const struct totem *t, uint32_t slot)
{
	struct nodebits judges = { { 0, 0 } };
	unsigned int facts = 0;

	if (t->peer[slot].left_how != TOTEM_CAUSE_SILENT)
		return 0;
	for (uint32_t i = 1; i < t->peer_count; i++) {
		const struct row *row = &t->peer[i].row;

		if (!nodebits_has(&t->gather.proposal, i) || !nodebits_has(&row->given_up, slot)
		    || !nodebits_has(&t->ours->set, i))
			continue;
		nodebits_add(&judges, i);
		if (peer_is_sound(t, i) && !answers_are_worse(&t->peer[i].paths.answers,
		    &t->peer[slot].paths.answers))
			facts |= FACT_PARTED;
		if (!row_has_moved_on(t, row) && t->peer[i].left_how != TOTEM_CAUSE_SILENT
		    && lease_is_ending(t, slot))
			facts |= FACT_GONE;
	}
	return is_most_of_ring(t, judges) ? FACT_GONE : facts;
}

/* The member has not restarted, and only lacks the number of the next ring on its disk. */
static bool
has_reported_late_disk(const struct totem *t, uint32_t slot)
{
	const struct row *row = &t->peer[slot].row;

	if (!row->unready)
		return false;
	return nodebits_has(&t->ours->set, slot) && !wire_ring_id_none(&row->ring)
	    && row->ring.seq <= t->ours->id.seq;
}

/* Whether the member still reports a late disk.  If its JOINs stop, it gets the usual wait. */
static bool
waits_for_its_disk(const struct totem *t, uint32_t slot)
{
	return has_reported_late_disk(t, slot) && peer_row_fresh(t, slot);
}

/* A ring without quorum lets other nodes pass a silent member.  A member that still answers has
 * the same time as in any ring, because it may complete the quorum of the next one. */
static bool
keeps_its_place(const struct totem *t, uint32_t slot)
{
	const struct peer *peer = &t->peer[slot];
	const uint64_t answered_ns = peer->paths.answers.sound_ns;
	const bool gets_our_joins = gather_joined(t, slot) && nodebits_has(&peer->row.mutual, SELF);

	if (t->quorum != TOTEM_INQUORATE)
		return false;
	if (gets_our_joins || peer->row.ring.seq > t->ours->id.seq)
		return false;
	return peer_grade(t, slot) == GRADE_PROMPT && answered_ns > t->gather.change_since_ns
	    && t->now_ns < answered_ns + 2 * paced_ask_ns(t);
}

static unsigned int
facts_of(const struct totem *t, uint32_t slot, bool ring_yields)
{
	const struct peer *peer = &t->peer[slot];
	const bool yields = ring_yields && !keeps_its_place(t, slot);
	const unsigned int joined = gather_joined(t, slot) ? FACT_JOINED : 0;
	const bool is_starting = peer->row.unready && !has_reported_late_disk(t, slot);

	if (peer->given_up != TOTEM_CAUSE_NONE || peer_is_ignored(t, slot))
		return FACT_GONE;
	if (waits_for_its_disk(t, slot) && !yields)
		return FACT_MATE | verdicts_weigh(t, slot);
	if (!nodebits_has(&t->ours->set, slot) || is_starting)
		return peer->refused ? FACT_GONE
		    : joined | (nodebits_has(&t->gather.foreign, slot) ? FACT_INVITED : 0);
	if (yields || outdated_keeps_apart(t, slot) || report_keeps_apart(t, slot)
	    || (peer->row.state == TOTEM_OPERATIONAL && row_has_moved_on(t, &peer->row)))
		return FACT_INVITED | joined | verdicts_weigh(t, slot);
	return FACT_MATE | joined | verdicts_weigh(t, slot)
	    | (peer_is_sound(t, slot) ? FACT_SOUND : 0);
}

/* The member's other waits begin when its disk has answered. */
static void
disk_observe(struct totem *t, uint32_t slot)
{
	struct peer *peer = &t->peer[slot];
	const uint64_t since_ns = missing_since_ns(t, slot);

	peer->awaited_ns = t->now_ns;
	missing_observe_node(t, slot, MISSING_DISK, since_ns + wait_disk_ns(t));
}

static bool
lacks_joins(const struct totem *t, uint32_t slot)
{
	const struct peer *peer = &t->peer[slot];

	if (peer_row_fresh(t, slot) && nodebits_has(&peer->row.given_up, SELF))
		return false;
	return t->now_ns >= peer->awaited_ns + probing_ns(t) && peer_grade(t, slot) == GRADE_PROMPT;
}

/* Whether a silent member still sends JOINs.  Each JOIN retracts the verdict on its silence, so the
 * member could block the ring for ever if it also lacks the commit messages. */
static bool
joins_without_answers(const struct totem *t, uint32_t slot)
{
	return nodebits_has(&t->gather.proposal, slot) && peer_was_silent_at(t, slot,
	    t->peer[slot].row.received_ns, totem_verdict_ns(&t->timing) + probing_ns(t));
}

/* A member that answers probes but does not join is excluded when its wait ends.  The evidence
 * makes our promises end at about that time too. */
static void
evidence_look(struct totem *t, struct nodebits unfit, uint64_t unfit_until_ns)
{
	struct nodebits members = { { 0, 0 } }, lacking = members, mute = members;

	nodebits_add(&members, SELF);
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		if (!nodebits_has(&t->ours->set, slot) || !missing_concerns(t, slot))
			continue;
		nodebits_add(&members, slot);
		if (joins_without_answers(t, slot))
			nodebits_add(&mute, slot);
		if (!nodebits_has(&t->gather.expected, slot) || !peer_is_sound(t, slot))
			continue;
		if (waits_for_its_disk(t, slot))
			disk_observe(t, slot);
		else if (nodebits_has(&unfit, slot) && lacks_joins(t, slot))
			nodebits_add(&lacking, slot);
	}
	if (!nodebits_empty(&lacking))
		missing_observe(t, MISSING_JOIN, lacking, members, unfit_until_ns);
	if (!nodebits_empty(&mute))
		missing_observe(t, MISSING_ANSWER, mute, members, t->now_ns);
}

/* Our JOINs name the expected nodes, because the representative may be new and not wait for them.
 * It sees by itself whether a node outside our ring may still fit. */
void
waits_look(struct totem *t)
{
	struct gather *gather = &t->gather;
	const struct wait_spans spans = spans_of(t);
	const bool yields = wait_yields(t);
	struct nodebits fitting = gather->proposal, unfit = { { 0, 0 } };
	uint64_t unfit_until_ns = 0;

	cs_assert(t->state == TOTEM_GATHER);
	if (!commit_ready(t))	/* The others wait for our disk. */
		nodebits_remove(&fitting, SELF);
	wait_renew(t, fitting);
	memset(&gather->expected, 0, sizeof gather->expected);
	gather->settles = false;
	gather->due_ns = NEVER;
	for (uint32_t slot = 1; slot < t->peer_count && !gather->collects; slot++) {
		const unsigned int facts = nodebits_has(&gather->proposal, slot) ? 0
		    : facts_of(t, slot, yields);
		const struct wait_spans its = yields && (facts & FACT_JOINED) != 0
		    ? spans_for(t, slot, spans) : spans;
		const struct wait wait = wait_decide(facts, t->peer[slot].awaited_ns, &its);

		if (wait.until_ns <= t->now_ns)
			continue;
		gather->due_ns = ns_sooner(gather->due_ns, wait.until_ns);
		if (wait.reason == WAIT_SETTLING && !nodebits_has(&t->ours->set, slot))
			gather->settles = true;
		else
			nodebits_add(&gather->expected, slot);
		if (wait.reason == WAIT_UNFIT && (facts & FACT_JOINED) == 0) {
			nodebits_add(&unfit, slot);
			unfit_until_ns = ns_later(unfit_until_ns, wait.until_ns);
		}
	}
	evidence_look(t, unfit, unfit_until_ns);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * GATHER: the nodes agree on the members of the next ring.  Each gathering node sends JOINs.  A
 * JOIN lists the nodes that it hears, those with which that is mutual, those that it gave up, and
 * the members that it proposes.  From the JOINs all nodes get the same matrix of who hears whom,
 * and choose the same set by the same rule: a clique in which every node hears every other one.
 * There is consensus when every member of the proposed set proposes that set.
 *
 * The proposal is computed anew from what is known now, so a node is never excluded for ever.  A
 * node that hears others but is not heard belongs to no clique, and nobody waits for it.  Nodes
 * wait for members of the old ring until these join or are given up, and for a short time for a
 * ring that is to be merged and for nodes that have joined and do not fit into the clique yet.
 * PROTOCOL.md section 6 has the details.
 */
#include "exec/totem/internal.h"

/* The shortest times to wait.  On slow lines a wait takes the given number of round trips, if that
 * is longer. */
#define FOREIGN_WAIT_NS		(150 * MS_NS)	/* for other nodes, at a start or a merge */
#define FOREIGN_ROUND_TRIPS	3u
#define LEFT_OUT_NS		(50 * MS_NS)	/* by then lost JOINs were repeated */
#define LEFT_OUT_ROUND_TRIPS	2u
#define MATES_ROUND_TRIPS	4u
#define MATES_EXTRA_NS		(150 * MS_NS)	/* beyond silence and probes */
#define MATES_WAITS_MORE	3u		/* if members go silent one after another */
#define COALESCE_BASE_NS	(200 * US_NS)	/* so several changes go into one JOIN */
#define COALESCE_NODE_NS	(15 * US_NS)
#define ROUND_PAIR_NS		(2 * US_NS)
#define JOIN_FIRST_NS		(8 * MS_NS)	/* to the first repeat; then slower and slower */

/* Returns `least_ns`, or the time for that many round trips to members of the old ring and of a
 * ring that is to be merged with it, if that is longer. */
static uint64_t
longer_ns(const struct totem *t, uint32_t round_trips, uint64_t least_ns)
{
	struct nodebits set = nodebits_or(t->gather.mates, t->gather.foreign);

	return distance_wait_ns(t, &set, round_trips, least_ns);
}

static uint64_t
mates_wait_ns(const struct totem *t)
{
	return ns_later(totem_verdict_ns(&t->timing) + t->timing.probe_ns + MATES_EXTRA_NS,
	    longer_ns(t, MATES_ROUND_TRIPS, 0));
}

/* JOINs from all to all cost so much time, which matters from 15 nodes on. */
static uint64_t
round_ns(const struct totem *t)
{
	return ROUND_PAIR_NS * t->peer_count * t->peer_count;
}

static uint64_t
left_out_ns(const struct totem *t)
{
	return longer_ns(t, LEFT_OUT_ROUND_TRIPS, ns_later(LEFT_OUT_NS, 5 * round_ns(t)));
}

static uint64_t
foreign_wait_ns(const struct totem *t)
{
	return longer_ns(t, FOREIGN_ROUND_TRIPS, ns_later(FOREIGN_WAIT_NS, 8 * round_ns(t)));
}

/* The wait for a member counts from when it last fitted into the proposal.  That has a limit,
 * because members that pause in turn would hold up the others for ever. */
static void
mates_renew(struct totem *t)
{
	const uint64_t wait_ns = mates_wait_ns(t), first_ns = t->gather.mates_until_ns;

	/* The others wait as long for this node, from when it last had a ring number. */
	for (uint32_t slot = commit_ready(t) ? SELF : 1; slot < t->peer_count; slot++)
		if (nodebits_has(&t->gather.proposal, slot) && t->now_ns + wait_ns > first_ns)
			t->peer[slot].wait_more_ns = ns_sooner(t->now_ns + wait_ns - first_ns,
			    MATES_WAITS_MORE * wait_ns);
}

static uint64_t
mate_until_ns(const struct totem *t, uint32_t slot)
{
	return t->gather.mates_until_ns + t->peer[slot].wait_more_ns;
}

bool
gather_joined(const struct totem *t, uint32_t slot)
{
	const struct peer *peer = &t->peer[slot];

	return peer->row.state == TOTEM_GATHER && peer->row.epoch > peer->committed_epoch
	    && peer->given_up == TOTEM_CAUSE_NONE && peer_mutual(t, slot);
}

/* A member of the old ring is worth waiting for until its time is up.  If it has gone on in a later
 * ring, it is worth no more than a node outside. */
static bool
is_awaited_mate(const struct totem *t, uint32_t slot)
{
	const struct row *row = &t->peer[slot].row;
	const struct ring *ring = &t->ring[t->installed];

	return nodebits_has(&ring->set, slot) && !row->unready
	    && t->now_ns < (row->state == TOTEM_OPERATIONAL && row->ring.seq > ring->id.seq
	    && !nodebits_has(&row->ring_members, SELF) ? t->gather.foreign_until_ns
	    : mate_until_ns(t, slot));
}

/* A node outside the old ring is worth a short wait, unless its port is closed. */
static bool
is_awaited_foreigner(const struct totem *t, uint32_t slot)
{
	return nodebits_has(&t->gather.foreign, slot) && t->now_ns < t->gather.foreign_until_ns
	    && !t->peer[slot].refused;
}

/* The node has sent a JOIN for this gathering. */
static bool
is_gathering(struct totem *t, uint32_t slot)
{
	const struct peer *peer = &t->peer[slot];

	return peer->row.state == TOTEM_GATHER && peer_row_fresh(t, slot)
	    && peer->row.epoch > peer->committed_epoch;
}

/* Only JOINs that keep coming show that a member does not fit.  Time alone does not, because the
 * member or this node may have been paused. */
static bool
may_still_fit(const struct totem *t, const struct row *row)
{
	return row_is_overdue(t, row) || row->received_ns < t->gather.left_out_until_ns
	    || row->received_ns < row->steady_ns + left_out_ns(t);
}

/* A ring has nothing to lose if it has no quorum, or if most members have restarted or gone on
 * without us.  So its members neither hold up the nodes of other rings, nor end their waits. */
static bool
yields(const struct totem *t)
{
	const struct ring *ring = &t->ring[t->installed];
	struct nodebits moved = { { 0, 0 } };

	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		const struct row *row = &t->peer[slot].row;

		if (!nodebits_has(&t->gather.proposal, slot)
		    || wire_ring_id_equal(&row->ring, &ring->id))
			continue;
		if (t->quorum == TOTEM_INQUORATE)
			return true;
		if (wire_ring_id_none(&row->ring))
			nodebits_add(&moved, slot);
		else if (row->ring.seq > ring->id.seq && !nodebits_has(&row->ring_members, SELF))
			moved = nodebits_or(moved, row->ring_members);
	}
	moved = nodebits_and(moved, ring->set);
	return 2 * nodebits_count(&moved) > ring->member_count;
}

/* A node that was given up, or that is excluded for a while, is not waited for. */
static bool
is_excluded(const struct totem *t, uint32_t slot)
{
	const struct peer *peer = &t->peer[slot];

	return peer->given_up != TOTEM_CAUSE_NONE || t->now_ns < peer->quarantine_until_ns;
}

/* A member that calls a node silent may have been cut off itself.  So we agree only when most
 * members say it, or when our lease from that node is about to end.  That is no sign if the member
 * has gone on without us too, because the lease may have ended in a pause of ours. */
static bool
is_found_silent(const struct totem *t, uint32_t slot)
{
	const struct ring *ring = &t->ring[t->installed];
	size_t count = 0, with_us = 0;

	if (t->peer[slot].left_how != TOTEM_CAUSE_SILENT)
		return false;
	for (size_t i = 0; i < ring->member_count; i++) {
		const struct row *row = &t->peer[ring->slot[i]].row;

		if (!nodebits_has(&t->gather.proposal, ring->slot[i])
		    || !nodebits_has(&row->given_up, slot))
			continue;
		count++;
		with_us += nodebits_has(&row->ring_members, SELF) || wire_ring_id_none(&row->ring);
	}
	return 2 * count > ring->member_count || (with_us > 0 && lease_is_ending(t, slot));
}

/* The nodes for which this one waits: they have not joined yet, or it is not known yet that both
 * hear each other.  A member that has joined late is named until it fits into the proposal, because
 * the representative may be a new node that would not wait for it. */
static struct nodebits
expected(struct totem *t)
{
	struct nodebits set = { { 0, 0 } };

	if (t->now_ns >= t->gather.foreign_until_ns && yields(t))
		return set;
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		if (is_excluded(t, slot)
		    || is_found_silent(t, slot)
		    || (!is_awaited_mate(t, slot) && !is_awaited_foreigner(t, slot)))
			continue;
		if (!is_gathering(t, slot)
		    || (!gather_joined(t, slot) && t->now_ns < t->gather.foreign_until_ns)
		    || (is_awaited_mate(t, slot) && !nodebits_has(&t->gather.proposal, slot)
		    && may_still_fit(t, &t->peer[slot].row)))
			nodebits_add(&set, slot);
	}
	return set;
}

/* A node cannot take part in a new ring until it has reserved a number for that ring on its disk.
 * Until then its JOINs contain only the highest number that it knows, so that the others reserve
 * numbers above it and no ring waits for a disk.  A node that gathers because its ring ended still
 * sends full JOINs for a while, because the other members wait for it. */
static bool
is_mute(const struct totem *t)
{
	if (commit_ready(t))
		return false;
	if (t->state == TOTEM_GATHER && !wire_ring_id_none(&t->ring[t->installed].id))
		return t->now_ns >= mate_until_ns(t, SELF);
	return true;
}

void
gather_status_fill(struct totem *t, struct wire_status *status)
{
	struct ring *ring = totem_installed(t);
	struct nodebits waiting = { { 0, 0 } };

	memset(status, 0, sizeof *status);
	if (t->state == TOTEM_GATHER && !t->gather.collects)
		waiting = expected(t);
	status->epoch = t->epoch;
	status->state = (uint8_t) t->state;
	status->ring_seq_max = t->ring_seq_max;
	status->ring = ring->id;
	if (is_mute(t))
		return;
	for (size_t i = 0; i < t->peer_count; i++) {
		uint32_t slot = t->sorted[i];
		struct peer *peer = &t->peer[slot];
		uint8_t flags = 0;

		if (slot != SELF && peer->given_up == TOTEM_CAUSE_NONE
		    && peer_hears(t, slot))
			flags |= WIRE_HEARS;
		if (slot != SELF && (flags & WIRE_HEARS) != 0 && peer_mutual(t, slot))
			flags |= WIRE_MUTUAL;
		if (t->state == TOTEM_GATHER && nodebits_has(&t->gather.proposal, slot))
			flags |= WIRE_PROPOSED;
		/* The ring that has just run stands for the JOINs that we do not get. */
		if (slot != SELF && (flags & WIRE_PROPOSED) != 0 && t->gather.collects)
			flags |= WIRE_HEARS | WIRE_MUTUAL;
		if (slot != SELF && peer->given_up != TOTEM_CAUSE_NONE)
			flags |= WIRE_GIVEN_UP;
		if (nodebits_has(&ring->set, slot))
			flags |= WIRE_RING;
		if (nodebits_has(&waiting, slot))
			flags |= WIRE_EXPECTED;
		if (flags == 0)
			continue;
		status->entry[status->entry_count++] = (struct wire_status_entry) {
			.node_id = peer->node_id, .flags = flags,
			.cause = (uint8_t) peer->given_up };
	}
}

static bool
status_differs(const struct wire_status *a, const struct wire_status *b)
{
	if (a->entry_count != b->entry_count || a->ring_seq_max != b->ring_seq_max)
		return true;
	for (size_t i = 0; i < a->entry_count; i++)
		if (a->entry[i].node_id != b->entry[i].node_id
		    || a->entry[i].flags != b->entry[i].flags
		    || a->entry[i].cause != b->entry[i].cause)
			return true;
	return false;
}

static void
join_send(struct totem *t)
{
	struct gather *gather = &t->gather;
	struct wire_status status;
	struct control control;
	uint64_t wait_ns;

	gather_status_fill(t, &status);
	if (status_differs(&status, &gather->told))
		gather->repeats = 0;
	gather->told = status;
	control = send_begin(t, WIRE_JOIN, WIRE_CONTROL_BYTES_MAX - TOTEM_HEADER_BYTES);
	wire_status_put(&control.body, &gather->told);
	if (gather->collects)
		collect_send(t, &control);
	else
		send_to_all(t, &control);
	t->stats.join_tx++;
	gather->join_sent_ns = t->now_ns;
	wait_ns = paced_ns(t, ns_later(JOIN_FIRST_NS, 2 * round_ns(t)))
	    << least(gather->repeats++, 8);
	wait_ns = ns_sooner(wait_ns, t->timing.join_ns);
	wait_ns -= prng_below(&t->prng, wait_ns / 8 + 1);
	if (t->now_ns < gather->left_out_until_ns
	    && t->now_ns + wait_ns > gather->left_out_until_ns)
		wait_ns = gather->left_out_until_ns - t->now_ns;	/* then evaluate again */
	totem_timer_set(t, TIMER_JOIN, t->now_ns + wait_ns);
}

/* Send a JOIN soon, but not at once, so that it contains several changes. */
static void
join_soon(struct totem *t)
{
	uint64_t at_ns = t->gather.join_sent_ns + (t->pace.doublings > 0 ? t->timing.join_ns / 2
	    : ns_later(COALESCE_BASE_NS + COALESCE_NODE_NS * t->peer_count,
	    t->gather.collects ? 0 : round_ns(t)));

	t->gather.repeats = 0;
	totem_timer_set(t, TIMER_JOIN, ns_sooner(t->timer[TIMER_JOIN], ns_later(at_ns, t->now_ns)));
}

static void
deadlines_set(struct totem *t)
{
	t->gather.left_out_until_ns = t->now_ns + left_out_ns(t);
	t->gather.mates_until_ns = t->now_ns + mates_wait_ns(t);
	t->gather.foreign_until_ns = t->now_ns + foreign_wait_ns(t);
	for (uint32_t slot = SELF; slot < t->peer_count; slot++)
		t->peer[slot].wait_more_ns = 0;
}

/* This process did not run for `span_ns`, so that time does not count as waiting. */
void
gather_forgive(struct totem *t, uint64_t span_ns)
{
	t->gather.left_out_until_ns += span_ns;
	t->gather.mates_until_ns += span_ns;
	t->gather.foreign_until_ns += span_ns;
}

void
gather_ready(struct totem *t)
{
	/* Nodes outside the ring wait for this, so beacons go to them at once. */
	if (t->state == TOTEM_OPERATIONAL) {
		for (uint32_t slot = 1; slot < t->peer_count; slot++)
			if (!t->peer[slot].refused)
				t->peer[slot].beacon_sent_ns = 0;
		totem_timer_set(t, TIMER_BEACON, t->now_ns);
	}
	if (t->state != TOTEM_GATHER)
		return;
	if (wire_ring_id_none(&totem_installed(t)->id)) {
		deadlines_set(t);
	} else if (t->now_ns >= mate_until_ns(t, SELF)) {
		/* This node was silent for long.  Its mates may still gather, or be in another
		 * ring. */
		t->gather.foreign = nodebits_or(t->gather.foreign, totem_installed(t)->set);
		t->gather.left_out_until_ns = t->now_ns + left_out_ns(t);
		t->gather.foreign_until_ns = t->now_ns + foreign_wait_ns(t);
	}
	gather_soon(t);
}

/* A dead member may have kept other nodes from merging.  The next ring takes them in at once,
 * because a ring without them might lack quorum. */
void
gather_invite(struct totem *t)
{
	const struct nodebits set = merge_candidates(t);

	if (nodebits_within(&set, &t->gather.foreign))
		return;
	t->gather.foreign = nodebits_or(t->gather.foreign, set);
	t->gather.foreign_until_ns = t->now_ns + foreign_wait_ns(t);
}

/* These timers also serve a node that gathers.  The others belong to the ring that has ended. */
static bool
timer_stays(enum timer timer)
{
	return timer == TIMER_WATCH || timer == TIMER_BEACON || timer == TIMER_NODES
	    || timer == TIMER_BRIDGE;
}

void
gather_begin(struct totem *t, enum totem_cause cause, uint32_t node)
{
	struct gather *gather = &t->gather;
	bool committing = t->state == TOTEM_COMMIT;

	cs_assert(t->state != TOTEM_GATHER);
	gather->mates = totem_installed(t)->set;
	if (t->state == TOTEM_COMMIT || t->state == TOTEM_RECOVERY)
		gather->mates = nodebits_or(gather->mates, totem_forming(t)->set);
	if (totem_installed(t)->member_count != 1)
		t->company_ns = t->now_ns;
	if (t->state == TOTEM_OPERATIONAL || t->state == TOTEM_IDLE) {
		gather->cause = cause;
		gather->change_since_ns = t->now_ns;
		gather->abandoned = gather->slow_recoveries = 0;
		gather->commit_from_ns = t->now_ns;
	}
	if (t->state == TOTEM_RECOVERY)
		recovery_abandoned(t);
	if (cause != TOTEM_CAUSE_MERGE)
		memset(&gather->foreign, 0, sizeof gather->foreign);
	for (enum timer timer = 0; timer < TIMER_COUNT; timer++)
		if (!timer_stays(timer))
			totem_timer_stop(t, timer);
	t->order.holding = false;
	t->order.hold_flag = false;
	t->token_pending = false;
	collect_begin(t, cause, node);
	totem_enter(t, TOTEM_GATHER, cause, node);
	t->epoch++;
	deadlines_set(t);
	gather->join_sent_ns = 0;
	gather->repeats = 0;
	memset(&gather->proposal, 0, sizeof gather->proposal);
	nodebits_add(&gather->proposal, SELF);
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (cause == TOTEM_CAUSE_START && t->peer[slot].configured)
			nodebits_add(&gather->foreign, slot);
	if (committing)
		commit_abandoned(t);
	gather_soon(t);
}

/* The new epoch ends a COMMIT that the collector may have begun with our last JOIN. */
void
gather_widen(struct totem *t)
{
	cs_assert(t->state == TOTEM_GATHER && t->gather.collects);
	t->gather.collects = false;
	t->gather.repeats = 0;
	t->gather.proposal = propose_set(t);
	t->epoch++;
	deadlines_set(t);
	gather_soon(t);
}

static void
proposal_choose(struct totem *t)
{
	if (!t->gather.collects)
		t->gather.proposal = propose_set(t);
	else if (!collect_propose(t))
		gather_widen(t);
}

/* Sends a JOIN and evaluates the state at the next turn, not within the present input.  A node that
 * is alone would install its ring at once, and the caller may not be finished. */
void
gather_soon(struct totem *t)
{
	totem_timer_set(t, TIMER_JOIN, t->now_ns);
}

/* Is there a gathering node outside the proposal?  At first its latest JOIN has probably not come
 * yet.  Consensus without it would form a ring that has to change again at once.  After a short
 * time it counts as cut off from one of the proposed nodes. */
static bool
left_out(struct totem *t, const struct nodebits *proposal)
{
	if (t->now_ns >= t->gather.left_out_until_ns)
		return false;
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (!nodebits_has(proposal, slot) && gather_joined(t, slot)
		    && !t->peer[slot].refused)
			return true;
	return false;
}

/* Does every proposed node propose the same set, and is there nobody left to wait for? */
static bool
consensus(struct totem *t, const struct nodebits *proposal)
{
	struct nodebits waiting = expected(t), given_up = { { 0, 0 } };
	struct nodebits judged = waiting;	/* by nodes that have weighed the verdicts */

	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		const struct row *row = &t->peer[slot].row;

		if (t->peer[slot].given_up != TOTEM_CAUSE_NONE)
			nodebits_add(&given_up, slot);
		if (!nodebits_has(proposal, slot))
			continue;
		if (row->proposes_unknown || !nodebits_equal(&row->proposed, proposal))
			return false;
		/* A member of our ring may have moved to another ring already.  Its verdicts count
		 * all the same. */
		if (nodebits_has(&totem_installed(t)->set, slot))
			given_up = nodebits_or(given_up, row->given_up);
		if (t->now_ns >= mate_until_ns(t, slot))
			continue;
		waiting = nodebits_or(waiting, row->expected);
		if (t->peer[slot].level >= TOTEM_LEVEL_BYPASS
		    && nodebits_has(&row->ring_members, SELF))
			judged = nodebits_or(judged, row->expected);
	}
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (nodebits_has(&judged, slot) && t->peer[slot].left_how == TOTEM_CAUSE_SILENT)
			nodebits_remove(&given_up, slot);
	if (yields(t))
		given_up = nodebits_and(given_up, totem_installed(t)->set);
	nodebits_remove(&waiting, SELF);
	waiting = nodebits_minus(nodebits_minus(waiting, given_up), *proposal);
	return nodebits_empty(&waiting) && !left_out(t, proposal);
}

/* The member with the lowest node id forms the ring. */
static bool
is_representative(const struct totem *t, const struct nodebits *proposal)
{
	for (size_t i = 0; i < t->peer_count; i++)
		if (nodebits_has(proposal, t->sorted[i]))
			return t->sorted[i] == SELF;
	return true;
}

void
gather_evaluate(struct totem *t)
{
	struct nodebits proposal;
	struct wire_status status;

	if (t->state != TOTEM_GATHER)
		return;
	proposal_choose(t);
	proposal = t->gather.proposal;
	mates_renew(t);
	gather_status_fill(t, &status);
	/* The others must know what this node knows, or they might propose another set. */
	if (status_differs(&status, &t->gather.told)) {
		join_soon(t);
		return;
	}
	if (!is_representative(t, &proposal)
	    || !(t->gather.collects ? collect_is_complete(t) : consensus(t, &proposal)))
		return;
	if (t->now_ns >= t->gather.commit_from_ns)
		commit_begin(t);
	else if (t->timer[TIMER_JOIN] > t->gather.commit_from_ns)
		totem_timer_set(t, TIMER_JOIN, t->gather.commit_from_ns);
}

void
gather_join_timer(struct totem *t)
{
	if (t->state != TOTEM_GATHER)
		return;
	proposal_choose(t);
	join_send(t);
	gather_evaluate(t);
}

/* A member of the old ring has begun to gather.  If its process was paused before, it comes late
 * and does not know yet who hears it, so this node waits a little longer. */
void
gather_mate_joined(struct totem *t)
{
	t->gather.left_out_until_ns = ns_sooner(t->now_ns + left_out_ns(t),
	    mate_until_ns(t, SELF));
}

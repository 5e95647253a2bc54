/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Notices a member that receives tokens but not some data frames, for example because large frames
 * are lost on its path.  The token's aru (the number up to which all members have all frames) then
 * stays the same.  receipt.c finds out which members lack the next frame, and missing.c decides.
 *
 * Before that, the sizes of the paths are tested.  A frame that has its number cannot be cut again,
 * but recovery cuts old frames to any size.  So a frame that is too large leads to a new ring with
 * the same members.
 */
#include "exec/totem/detector/private.h"

/* The shortest wait for a frame has at least WAIT_NS and the setting fail_recv_rotations.  On a
 * slow ring WAIT_SLOW_NS and WAIT_SLOW_ROUNDS are enough. */
#define WAIT_NS			(2 * SEC_NS)
#define WAIT_SLOW_NS		(4 * SEC_NS)
#define WAIT_SLOW_ROUNDS	100u
#define SIZE_NS			(30 * MS_NS)
#define SLOW_BLOCK_ROUNDS	4u	/* A request and its answer take fewer. */

static bool
has_waited(const struct totem *t)
{
	const uint64_t age_ns = t->now_ns - t->order.stuck.since_ns, rounds = t->order.stuck.rounds;
	const bool is_slow = age_ns >= WAIT_SLOW_NS && rounds >= WAIT_SLOW_ROUNDS;

	if (age_ns < WAIT_NS)
		return false;
	return is_slow || rounds >= t->timing.fail_recv_rotations;
}

static bool
is_at_the_same_place(const struct stuck *stuck, const struct wire_token *token)
{
	return token->aru_owner != 0 && stuck->owner != 0 && token->aru == stuck->aru;
}

/* A long backlog can hold up a recovery although its member answers promptly.  That member then has
 * the time of a slow one. */
static bool
is_recovery_too_long(const struct totem *t)
{
	const uint32_t slot = peer_slot(t, t->recovery.laggard);

	if (t->state != TOTEM_RECOVERY || slot == NO_SLOT || slot == SELF)
		return false;
	return t->now_ns >= stall_slow_deadline_ns(t, slot)
	    && could_have_quorum(t, (struct side) { .without = slot });
}

/* One missing frame can hide a later one, which another member has lacked for just as long.  So the
 * frames that were numbered while the aru stood still keep that age when it moves on. */
static void
age_inherit(struct stuck *stuck, const struct stuck *before, const struct wire_token *token)
{
	if (before->old_ns < before->since_ns && seq_lt(token->aru, before->old_seq)) {
		stuck->old_seq = before->old_seq;
		stuck->old_ns = before->old_ns;
	} else if (before->rounds >= SIZE_ROUNDS && seq_lt(token->aru, token->seq)) {
		stuck->old_seq = token->seq;
		stuck->old_ns = before->since_ns;
	}
	stuck->blocks = before->blocks && stuck->old_ns < stuck->since_ns;
}

/* Starts to watch the token's present aru.  If the programs' messages reach all members again, all
 * earlier evidence is discarded. */
static void
place_note(struct totem *t, const struct wire_token *token)
{
	const struct stuck before = t->order.stuck;
	const bool has_moved = before.owner != 0 && token->aru != before.aru;
	const bool serves = t->state == TOTEM_OPERATIONAL && t->app_open;

	t->order.stuck = (struct stuck) { .aru = token->aru, .owner = token->aru_owner,
	    .since_ns = t->now_ns, .seen_ns = t->now_ns, .old_ns = t->now_ns };
	age_inherit(&t->order.stuck, &before, token);
	if (t->missing.has_evidence && serves && (has_moved || token->aru_owner == 0)
	    && !report_is_missing(t))
		missing_forget_all(t);
}

/* Counts a rotation in which the aru has not moved.  A late token restarts `steady_rounds`, because
 * a member whose fault has ended needs the token to ask for the frame. */
static void
round_count(struct totem *t, const struct ring *ring, const struct wire_token *token)
{
	struct stuck *stuck = &t->order.stuck;
	const bool was_held_up = t->now_ns > stuck->seen_ns + QUICK_NS + 2 * t->stats.rotation_ns;

	stuck->rounds++;
	stuck->steady_rounds = was_held_up ? 0 : stuck->steady_rounds + 1;
	stuck->seen_ns = t->now_ns;
	stuck->owner = token->aru_owner;
	stuck->lacks = !store_has(&ring->store, token->aru + 1);
}

/* Pacemaker takes the return of its own message as proof that each member has received it.  So a
 * member that lacks a frame must stop the delivery on all nodes, as a silent member does.  The
 * token then has nothing to carry, and slows down to save CPU time. */
static void
ring_throttle(struct totem *t)
{
	struct stuck *stuck = &t->order.stuck;
	const uint64_t age_ns = t->now_ns - stuck->old_ns;

	if (stuck->rounds >= SIZE_ROUNDS)
		stuck->blocks |= age_ns >= WAIT_NS;
	else if (stuck->rounds >= SLOW_BLOCK_ROUNDS)
		stuck->blocks |= age_ns >= WAIT_SLOW_NS;
	if (stuck->brakes)
		return;
	stuck->brakes = has_waited(t);
	stuck->earliest_ns = stuck->brakes ? t->now_ns
	    : ns_later(stuck->since_ns + WAIT_SLOW_NS, t->now_ns + WAIT_NS / 2);
}

/* No node can join during a recovery.  If the members cannot exclude the one that blocks it, a
 * further node may give them the votes, and shows which member is at fault. */
static void
helper_invite(struct totem *t)
{
	uint32_t slot;

	if (t->state != TOTEM_RECOVERY || !t->order.stuck.brakes)
		return;
	slot = missing_helper(t);
	if (slot == NO_SLOT)
		return;
	gather_begin(t, TOTEM_CAUSE_JOIN, t->peer[slot].node_id);
	nodebits_add(&t->gather.foreign, slot);
}

void
stuck_watch(struct totem *t, const struct ring *ring, const struct wire_token *token)
{
	const struct stuck *stuck = &t->order.stuck;
	uint32_t owner;

	cs_assert(totem_is_running(t));
	if (is_recovery_too_long(t)) {
		member_exclude(t, peer_slot(t, t->recovery.laggard), &(struct exclusion) {
		    .rule = TOTEM_RULE_BACKLOG, .cause = TOTEM_CAUSE_FAILED_TO_RECEIVE,
		    .lasted_ns = t->now_ns - t->stall.since_ns });
		return;
	}
	if (!is_at_the_same_place(stuck, token)) {
		place_note(t, token);
		return;
	}
	round_count(t, ring, token);
	owner = peer_slot(t, token->aru_owner);
	if (stuck->rounds >= SIZE_ROUNDS && owner != SELF && owner != NO_SLOT)
		size_doubt(&t->routing, &t->peer[owner].paths);
	if (stuck->rounds >= SIZE_ROUNDS)
		routing_doubt_data(t);
	if (stuck->rounds >= SIZE_ROUNDS && t->now_ns - stuck->since_ns >= SIZE_NS
	    && size_needs_ring(t, ring, token->aru + 1))
		gather_begin(t, TOTEM_CAUSE_FRAME_SIZE, token->aru_owner);
	else
		ring_throttle(t);
	helper_invite(t);
}

/* The sender's ring is later than any that this node has had or has begun to form.  On a slow path,
 * such a JOIN can be of any age. */
static bool
is_from_a_later_ring(const struct totem *t, const struct row *row)
{
	return row->ring.seq > t->ours->id.seq && row->ring.seq > t->forming->id.seq;
}

/* A member of the old ring says in its JOIN which members it accuses.  It noticed first and ended
 * the ring. */
void
stuck_adopt(struct totem *t, uint32_t from)
{
	const struct row *row = &t->peer[from].row;

	cs_assert(t->state == TOTEM_GATHER);
	if (row->state != TOTEM_GATHER || row->epoch <= t->peer[from].committed_epoch)
		return;
	if (detector_may_read_old_frames(t))
		return;
	if (t->ours->member_count <= 1)
		verdicts_respect(t, from);
	if (nodebits_has(&t->gather.mates, from) && !is_from_a_later_ring(t, row))
		verdicts_adopt(t, from);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Finds a member that receives tokens but not some data frames, for example because large frames
 * are lost on its path.  Without this file it would stop the ring for ever, because the token's aru
 * (the number up to which all members have all frames) stays the same, with the same owner.
 *
 *   - A member that has received the next frame from another member knows that the frame can be
 *     received.  So it accuses the member that owns the aru, and gives that member up.  The others
 *     do the same when they learn of it (stuck_adopt()).
 *   - A member that lacks the frame, too, leaves the accuser and stays with the accused.  So when
 *     large frames are lost between two sites, each site has a ring.
 *   - A member that has sent the frame itself, and is the only one that has it, is the cause.  It
 *     leaves the ring, because otherwise it would give up one member after the other.  In a ring of
 *     two it cannot know that, and accuses the other one.
 *
 * Before that, the sizes of the paths are tested.  A frame that has its number cannot be cut again,
 * but recovery cuts old frames to any size.  So a frame that is too large leads to a new ring with
 * the same members.
 *
 * A node that was given up may return when its quarantine has ended (peer_quarantine()).
 */
#include "exec/totem/internal.h"

/* A member acts after two periods if it received the frame, and after three if it sent the frame
 * itself, so that the others can act first.  A period has at least HALF_NS and half of the setting
 * fail_recv_rotations.  On a slow ring HALF_SLOW_NS and HALF_SLOW_COUNT rotations are enough. */
#define HALF_NS			SEC_NS
#define HALF_SLOW_NS		(2 * SEC_NS)
#define HALF_SLOW_COUNT		50u
#define HALVES			2u
#define HALVES_OWN		3u
#define SIZE_NS			(30 * MS_NS)

static void
give_up(struct totem *t, uint32_t slot)
{
	nodebits_add(&t->gather.accused, slot);
	totem_notify(t, TOTEM_NOTICE_FAILED_TO_RECEIVE, t->peer[slot].node_id,
	    peer_quarantine(t, slot));
	detector_condemn(t, slot, TOTEM_CAUSE_FAILED_TO_RECEIVE);
}

static void
accuse(struct totem *t, uint32_t slot)
{
	give_up(t, slot);
	/* detector_condemn() does not gather when the node was given up before. */
	if (t->state != TOTEM_GATHER)
		gather_begin(t, TOTEM_CAUSE_FAILED_TO_RECEIVE, t->peer[slot].node_id);
}

/* Leave the ring: ignore the other members for a while and continue alone. */
static void
withdraw(struct totem *t, const struct ring *ring)
{
	uint64_t longest_ns = 0;

	for (size_t i = 0; i < ring->member_count; i++)
		if (ring->slot[i] != SELF)
			longest_ns = ns_later(longest_ns, peer_quarantine(t, ring->slot[i]));
	totem_notify(t, TOTEM_NOTICE_NOT_RECEIVED, t->config.node_id, longest_ns);
	gather_begin(t, TOTEM_CAUSE_FAILED_TO_RECEIVE, t->config.node_id);
}

static bool
waited(const struct totem *t, uint32_t halves)
{
	uint64_t since_ns = t->now_ns - t->order.stuck_since_ns, rounds = t->order.stuck_rounds;

	return since_ns >= halves * HALF_NS
	    && (2 * rounds >= (uint64_t) halves * t->timing.fail_recv_rotations
	    || (since_ns >= halves * HALF_SLOW_NS && rounds >= halves * HALF_SLOW_COUNT));
}

/* The aru has the same owner and the same value as in the last rotation. */
static bool
is_at_the_same_place(const struct order *order, const struct wire_token *token)
{
	return token->aru_owner != 0 && token->aru == order->stuck_aru
	    && token->aru_owner == order->stuck_owner;
}

/* The aru has stayed the same for long because of another member, which is in this slot. */
static bool
is_held_up_by(const struct totem *t, const struct ring *ring, uint32_t slot)
{
	if (slot == SELF || slot == NO_SLOT || !nodebits_has(&ring->set, slot))
		return false;
	return waited(t, HALVES);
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

void
stuck_watch(struct totem *t, const struct ring *ring, const struct wire_token *token)
{
	struct order *order = &t->order;
	uint32_t slot = peer_slot(t, token->aru_owner);
	bool own;

	cs_assert(totem_is_running(t));
	if (is_recovery_too_long(t)) {
		accuse(t, peer_slot(t, t->recovery.laggard));
		return;
	}
	if (!is_at_the_same_place(order, token)) {
		order->stuck_aru = token->aru;
		order->stuck_owner = token->aru_owner;
		order->stuck_rounds = 0;
		order->stuck_since_ns = t->now_ns;
		order->stuck_lacks = false;
		return;
	}
	order->stuck_rounds++;
	order->stuck_lacks = !store_has(&ring->store, token->aru + 1);
	if (order->stuck_rounds >= SIZE_ROUNDS && slot != SELF && slot != NO_SLOT)
		size_doubt(&t->routing, &t->peer[slot].paths);
	if (order->stuck_rounds >= SIZE_ROUNDS)
		routing_doubt_data(t);
	if (order->stuck_rounds >= SIZE_ROUNDS && t->now_ns - order->stuck_since_ns >= SIZE_NS
	    && size_needs_ring(t, ring, token->aru + 1)) {
		gather_begin(t, TOTEM_CAUSE_FRAME_SIZE, token->aru_owner);
		return;
	}
	if (!is_held_up_by(t, ring, slot) || order->stuck_lacks)
		return;
	own = store_get(&ring->store, token->aru + 1).origin == t->config.node_id;
	if (own && !waited(t, HALVES_OWN))
		return;
	order->stuck_rounds = 0;
	if (own && ring->member_count > 2)
		withdraw(t, ring);
	else
		accuse(t, slot);
	cs_assert(t->state == TOTEM_GATHER);
}

/* The sender's ring is later than any that this node has had or has begun to form.  After a pause,
 * such a JOIN can be of any age. */
static bool
is_from_a_later_ring(const struct totem *t, const struct row *row)
{
	return row->ring.seq > t->ours->id.seq && row->ring.seq > t->forming->id.seq;
}

/* A member of the old ring says in its JOIN which members it accuses.  It noticed first and ended
 * the ring.  This node gives these members up too, once for each of them, because the JOIN may
 * still be repeated when their quarantine has ended.  If the frame did not reach this node either,
 * it leaves the accuser instead. */
void
stuck_adopt(struct totem *t, uint32_t from)
{
	const struct nodebits *mates = &t->gather.mates;
	const struct row *row = &t->peer[from].row;

	cs_assert(t->state == TOTEM_GATHER);
	if (row->state != TOTEM_GATHER || row->epoch <= t->peer[from].committed_epoch
	    || !nodebits_has(mates, from) || is_from_a_later_ring(t, row))
		return;
	if (nodebits_has(&row->accused, SELF))
		totem_notify(t, TOTEM_NOTICE_ACCUSED, t->peer[from].node_id, 0);
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		if (!nodebits_has(&row->accused, slot) || !nodebits_has(mates, slot))
			continue;
		if (!t->order.stuck_lacks) {
			if (!nodebits_has(&t->gather.accused, slot))
				give_up(t, slot);
		} else if (t->now_ns >= t->peer[from].quarantine_until_ns) {
			totem_notify(t, TOTEM_NOTICE_PARTED, t->peer[from].node_id,
			    peer_quarantine(t, from));
			gather_soon(t);
		}
	}
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * When the token rests.  Its keeper is the member that numbered the last frame, or the
 * representative of a new ring.  When no other member has sent anything for two rotations, and all
 * members have all frames, the keeper marks the token (HOLD).  When the marked token comes back,
 * the keeper may keep it:
 *
 *   idle   Nothing was sent for `idle_rotations`.  The token rests for `hold`, but at most for
 *          half of heartbeat_ns.  Meanwhile no node has any work.
 *   kept   The keeper sends now and then.  It numbers its frames while it keeps the token, for at
 *          most KEPT_NS.  So a single sender's message does not wait for the token.
 *
 * A member that has passed a marked token on and then wants to send asks for the token
 * (HOLD_CANCEL).  Another member with work clears the mark, and becomes the keeper if it sends.
 * The token is not kept when there is much to send, nor for SAFE messages, which need rotations.
 *
 * A resting token never delays a SAFE message: the keeper has seen two rotations in which all
 * members had all frames before it marked the token.  Frames that were sent since then move on with
 * the token, and it rests only after two more rotations.
 */
#include "exec/totem/internal.h"

#define BRAKED_REST_NS		(5 * MS_NS)	/* in each rotation while a member asks for it */
#define HOLD_CANCEL_NS		(2 * MS_NS)	/* on slow lines a part of the rotation time */
#define HOLD_CANCEL_PART	8u
#define ALONE_ROUNDS		2u	/* rotations with no other sender before the mark */
#define IDLE_ROUNDS_MIN		2u	/* rotations that show that all is safe everywhere */
#define KEPT_NS			(MS_NS / 2)
#define KEPT_FRAMES_MAX		16u	/* numbered until the token is passed on */
#define KEPT_BURST_MAX		2u	/* at a time; with more a rotating token is faster */

/* The keeper holds the aru down while its last frames wait for an acknowledgement (B1). */
static bool
is_complete(const struct totem *t)
{
	const struct wire_token *token = &t->order.token;

	return token->aru == token->seq || (t->ours->has_terms && token->aru_owner == token->keeper
	    && t->ours->store.aru == token->seq);
}

/* Whether only this node sends: no other member has sent or requested anything since this node
 * passed the token on, and all members have all frames. */
bool
rest_alone(const struct totem *t)
{
	const struct wire_token *token = &t->order.token;

	return t->state == TOTEM_OPERATIONAL && token->keeper == t->config.node_id
	    && token->seq == t->order.seq_last && is_complete(t) && token->quota > 0
	    && token->range_count == 0 && token->brake == 0 && !t->order.brake
	    && !t->order.hold_cancelled;
}

/* Decides at the end of a visit whether the token rests here.  `fresh` says that the token has just
 * arrived and was not resting here, and `alone` is the result of rest_alone() at that time.  In
 * this visit the node sent `resent` old frames again and `count` new ones. */
bool
rest_decide(struct totem *t, bool fresh, bool alone, uint32_t resent, uint32_t count)
{
	struct order *order = &t->order;
	struct wire_token *token = &order->token;
	uint32_t idle_rounds = most(t->timing.idle_rotations, IDLE_ROUNDS_MIN);
	bool marked = (token->flags & WIRE_TOKEN_HOLD) != 0;
	bool more = pack_ready(t);
	bool busy = resent > 0 || count > 0 || token->range_count > 0 || !is_complete(t)
	    || more || t->state != TOTEM_OPERATIONAL;

	order->hold_cancelled = false;
	order->seq_last = token->seq;
	if (!alone)
		order->alone_rounds = 0;
	else if (fresh)
		order->alone_rounds++;
	if (!alone || busy || token->aru != token->seq || order->aru_last != token->seq)
		order->idle_rounds = 0;
	else if (fresh)
		order->idle_rounds++;
	if (busy || token->keeper == t->config.node_id)
		token->flags &= (uint8_t) ~WIRE_TOKEN_HOLD;
	if (order->alone_rounds >= ALONE_ROUNDS)
		token->flags |= WIRE_TOKEN_HOLD;
	order->kept_frames = count;
	order->kept_until_ns = t->now_ns + KEPT_NS;
	if (!fresh || !marked || !alone || more)
		return false;
	if (count == 0)
		return order->idle_rounds >= idle_rounds;
	return count <= KEPT_BURST_MAX && !t->packed_safe;
}

/* How long the token rests while a member asks to slow down: longer in a larger ring, so that the
 * load on that member is about the same. */
uint64_t
rest_braked_ns(const struct totem *t, const struct ring *ring)
{
	return ns_sooner(BRAKED_REST_NS * ((ring->member_count + 3) / 4), t->timing.token_ns / 3);
}

/* Keep the token because this node is alone, the ring is idle, this node sends, or a member asked
 * to slow down. */
void
rest_begin(struct totem *t, struct ring *ring)
{
	struct order *order = &t->order;
	/* The token confirms the members to each other. */
	uint64_t hold_ns = ns_sooner(t->timing.hold_ns, t->timing.heartbeat_ns / 2);

	order->holding = true;
	order->hold_flag = false;
	if (order->braked)
		t->timer[TIMER_HOLD] = t->now_ns + rest_braked_ns(t, ring);
	else if (ring->member_count > 1 && order->kept_frames > 0)
		t->timer[TIMER_HOLD] = order->kept_until_ns;
	else if (ring->member_count > 1)
		t->timer[TIMER_HOLD] = t->now_ns + hold_ns;
	else if (pack_ready(t) || t->state == TOTEM_RECOVERY)
		t->timer[TIMER_HOLD] = t->now_ns;
	else
		t->timer[TIMER_HOLD] = NEVER;
	if (ring->member_count == 1)
		t->timer[TIMER_TOKEN_LOSS] = NEVER;
}

/* Number new frames while keeping the token.  False: the token must be passed on now. */
static bool
kept_send(struct totem *t, struct ring *ring)
{
	struct order *order = &t->order;
	struct wire_token *token = &order->token;
	uint32_t count;

	if (ring->member_count == 1 || !rest_alone(t) || order->kept_frames >= KEPT_FRAMES_MAX)
		return false;
	if (order->kept_frames == 0)
		order->kept_until_ns = t->now_ns + KEPT_NS;
	count = pack_frames(t, ring, token->seq, KEPT_BURST_MAX, /* flags= */ 0);
	pack_send(t, ring, token->seq, count);
	token->seq += count;
	token->fcc += count;
	order->sent_last += count;
	order->kept_frames += count;
	order->seq_last = token->seq;
	order->idle_rounds = 0;
	order_update_aru(t, ring, token);
	deliver_release(t);
	return !pack_ready(t) && !t->packed_safe && t->now_ns < order->kept_until_ns;
}

uint64_t
totem_kept_until_ns(const struct totem *t)
{
	/* The keeper waits for the acknowledgements of its successor. */
	if (t->bypass.own.care != CARE_OFF && t->order.token.keeper
	    == t->ours->member[circuit_before(t->ours, t->ours->my_index)].node_id)
		return 0;
	return t->order.hold_flag && !pack_ready(t) ? t->order.passed_ns + KEPT_NS : 0;
}

void
rest_hold_timer(struct totem *t)
{
	if (!t->order.holding || !totem_is_running(t))
		return;
	if (!t->order.braked && pack_ready(t) && kept_send(t, t->current)) {
		t->timer[TIMER_HOLD] = t->order.kept_until_ns;
		return;
	}
	if (t->current->member_count > 1)
		t->timer[TIMER_TOKEN_LOSS] = t->now_ns + detector_token_wait_ns(t);
	order_visit(t, false);
}

/* Ask for the token: first its keeper, and then all members, because there may be another
 * keeper.  A token that has stayed away for longer than any rest is held up by a silent member.
 * Then the intervals double, because each round of requests costs the square of the members. */
static void
hold_cancel_send(struct totem *t, bool again)
{
	struct control control = send_begin(t, WIRE_HOLD_CANCEL, WIRE_RING_ID_BYTES);
	uint64_t wait_ns = t->stats.rotation_ns / HOLD_CANCEL_PART;
	const uint64_t overdue_ns = t->order.passed_ns + t->timing.heartbeat_ns;
	const uint32_t keeper = peer_slot(t, t->order.token.keeper);

	wire_ring_id_put(&control.body, &t->ours->id);
	if (again || keeper == SELF) {
		(void) send_to(t, &control, t->ours->to, t->ours->to_count);
		routing_doubt(t, keeper, /* of_size= */ false);
	} else {
		send_to_one(t, &control, t->order.token.keeper)->links
		    = t->peer[keeper].paths.route;
	}
	t->stats.hold_cancel_tx++;
	circuit_expect(t, 0);
	if (t->now_ns > overdue_ns + wait_ns)
		wait_ns = t->now_ns - overdue_ns;
	t->timer[TIMER_HOLD_CANCEL] = t->now_ns + ns_later(wait_ns, HOLD_CANCEL_NS);
}

void
rest_hold_cancel_timer(struct totem *t)
{
	if (t->state == TOTEM_OPERATIONAL && t->order.hold_flag && pack_ready(t))
		hold_cancel_send(t, /* again= */ true);
}

/* There is something to send, so number it now or ask for the token. */
void
rest_wake(struct totem *t)
{
	struct order *order = &t->order;

	if (t->state != TOTEM_OPERATIONAL)
		return;
	if (order->holding && order->braked)
		return;		/* the timer passes the token on */
	/* The messages are sent in the next turn, so that several of them fit into one frame. */
	if (order->holding)
		t->timer[TIMER_HOLD] = t->now_ns;
	else if (order->hold_flag && !t->token_pending && t->timer[TIMER_HOLD_CANCEL] == NEVER)
		hold_cancel_send(t, /* again= */ false);
}

void
rest_on_hold_cancel(struct totem *t, const uint8_t *body, size_t len)
{
	struct buf_reader in = buf_reader(body, len);
	struct totem_ring_id id = wire_ring_id_get(&in);

	t->stats.hold_cancel_rx++;
	if (t->state != TOTEM_OPERATIONAL || !buf_done(&in)
	    || !wire_ring_id_equal(&id, &t->ours->id))
		return;
	t->order.hold_cancelled = true;
	if (t->order.hold_flag)
		circuit_expect(t, 0);
	rest_wake(t);
}

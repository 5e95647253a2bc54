/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Passes the token on, and repeats it until a newer one comes.  The sender repairs a loss:
 *
 *   when    It waits for two rotations, and then twice as long each time, up to about heartbeat_ns.
 *           A token that may rest waits about eight heartbeats, and none above token_retransmit_ns.
 *   sooner  It repeats the token at once when its path has failed, or when the predecessor repeats
 *           a token that may rest.
 *   where   A token follows a sound route, so that it does not overtake the data that it announces.
 *           It takes all links when it is lost again or may rest, and while a ring is made.
 *   copies  A repeat goes out several times while the successor loses probes.
 *
 * The receiver accepts only a newer token, so copies do no harm.
 */
#include "exec/totem/internal.h"

#define WAIT_MIN_NS	(2 * MS_NS)
#define WAIT_FIRST_NS	(10 * MS_NS)	/* before a rotation was measured */
#define DRAIN_NS	(25 * MS_NS)	/* for a short queue, if no answer shows a longer one */
#define LOSSY_COPIES	4u
#define RESTING_WAITS	4u	/* A late token would renew promises to a member that is gone. */

static bool
is_lost_often(struct totem *t)
{
	return answers_are_scarce(&t->peer[t->current->slot[ring_next(t->current)]].paths.answers);
}

static void
transmit(struct totem *t, bool again)
{
	struct retransmit *sent = &t->order.retransmit;
	const struct ring *ring = t->current;
	const size_t index = ring_next(ring);
	const uint32_t next = ring->slot[index];

	sent->at_ns = t->now_ns;
	send_seal(t, sent->frame, sent->len, WIRE_TOKEN, 0);
	for (uint32_t copies = again && is_lost_often(t) ? LOSSY_COPIES : turn_token_copies(t);
	    copies > 0; copies--) {
		struct totem_output *output = send_routed(t, ring, index, sent->frame, sent->len);

		output->urgent = true;
		output->again = again;
		if (t->state == TOTEM_RECOVERY || route_is_shaky(&t->peer[next].paths)
		    || (again && (sent->repeated || t->order.hold_flag)))
			output->links = t->routing.open;
		sent->repeated = again;
	}
	if (again) {
		t->stats.token_retransmit_tx++;
		routing_doubt(t, next, /* of_size= */ false);
		health_doubt(t, next);
	}
}

static void
wait_begin(struct totem *t, uint64_t wait_ns)
{
	/* Losses make a rotation seem longer than the round trips explain. */
	if (wait_ns > 2 * t->timing.heartbeat_ns)
		wait_ns = ns_sooner(wait_ns, (t->order.hold_flag ? RESTING_WAITS : 1)
		    * (2 * paced_ask_ns(t) + distance_wait_ns(t, &t->current->set,
		    is_lost_often(t) ? 0 : t->current->member_count, 0)));
	t->order.retransmit.wait_ns = ns_sooner(wait_ns, t->timing.token_retransmit_ns);
	t->timer[TIMER_TOKEN_RETRANSMIT] = t->now_ns + t->order.retransmit.wait_ns;
}

/* The repeats for a successor that lacks frames may fill a short queue, which then drops the token
 * in each rotation.  Such rotations consist of our own wait, which must not keep itself long. */
static uint64_t
expected_ns(struct totem *t, const struct wire_token *token)
{
	const struct peer *next = &t->peer[t->current->slot[ring_next(t->current)]];
	const bool loses = answers_lost(&next->paths.answers, UINT64_MAX) > 0;

	if (token->aru_owner != next->node_id || !loses)
		return t->stats.rotation_ns;
	return ns_sooner(t->stats.rotation_ns, ns_later(DRAIN_NS, trip_longest_ns(&t->routing)));
}

void
retransmit_begin(struct totem *t, const struct wire_token *token)
{
	struct retransmit *sent = &t->order.retransmit;
	struct buf_writer out = buf_writer(sent->frame + TOTEM_HEADER_BYTES,
	    sizeof sent->frame - TOTEM_HEADER_BYTES);

	wire_token_put(&out, token);
	cs_assert(buf_writer_ok(&out));
	sent->len = TOTEM_HEADER_BYTES + buf_written(&out);
	sent->token_seq = token->token_seq;
	transmit(t, /* again= */ false);
	sent->counter = t->counter;
	if (t->order.hold_flag)
		wait_begin(t, NEVER);
	else if (t->stats.rotation_ns == 0)
		wait_begin(t, WAIT_FIRST_NS);
	else
		wait_begin(t, ns_later(2 * expected_ns(t, token), t->order.idle_rounds == 0
		    ? WAIT_MIN_NS : budget_wait_ns(&t->routing, WAIT_MIN_NS)));
}

void
retransmit_end(struct totem *t, const struct wire_token *token)
{
	t->order.retransmit.token_seq = token->token_seq;
	t->order.retransmit.token_seen = true;
	t->timer[TIMER_TOKEN_RETRANSMIT] = NEVER;
}

void
retransmit_timer(struct totem *t)
{
	const uint64_t wait_ns = t->order.retransmit.wait_ns;

	if (!totem_is_running(t) || t->order.retransmit.len == 0)
		return;
	transmit(t, /* again= */ true);
	/* The ring must go on soon after an outage has ended. */
	wait_begin(t, wait_ns < t->timing.heartbeat_ns ? 2 * wait_ns : wait_ns);
}

/* The receiver only notes that the copy has arrived. */
void
retransmit_copy_to(struct totem *t, uint32_t slot)
{
	const struct retransmit *sent = &t->order.retransmit;
	struct control control = send_begin(t, WIRE_TOKEN, sent->len - TOTEM_HEADER_BYTES);

	cs_assert(totem_is_running(t) && sent->len > 0);
	control.flags = WIRE_FLAG_TEST;
	buf_put_bytes(&control.body, sent->frame + TOTEM_HEADER_BYTES,
	    sent->len - TOTEM_HEADER_BYTES);
	(void) send_to_one(t, &control, t->peer[slot].node_id);
}

/* Only its keeper soon repeats a token that may rest.  So a copy of the one that we have passed on
 * is the sign that it has not come back there. */
bool
retransmit_take_copy(struct totem *t, const struct wire_token *token)
{
	const struct order *order = &t->order;
	const struct retransmit *sent = &order->retransmit;

	if (!sent->token_seen || seq_lt(sent->token_seq, token->token_seq))
		return false;
	if (order->hold_flag && token->token_seq + 1 == sent->token_seq
	    && t->now_ns - sent->at_ns >= ns_later(WAIT_MIN_NS, t->stats.rotation_ns) / 2) {
		cs_assert(!order->holding && sent->len > 0);
		t->stats.token_answer_tx++;
		circuit_expect(t, 0);
		transmit(t, /* again= */ true);
	}
	return true;
}

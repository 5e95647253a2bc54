/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The predecessor of the bypassed member decides when that one returns to the circuit, and how far
 * the others may go ahead of it.  A member that is still sick is soon voted out again, so it gets
 * short turns with a back-off between them.
 */
#include "exec/totem/internal.h"

#define RELAPSE_NS	(500 * MS_NS)	/* a longer turn ends the back-off */
#define WAIT_FIRST_NS	(125 * MS_NS)
#define WAIT_WANTS_NS	(400 * MS_NS)	/* at most, if the member has messages */
#define WAIT_MAX_NS	SEC_NS
#define FRESH_NS	(30 * MS_NS)	/* a request shows for so long that the member runs */
#define LAG_NS		(200 * MS_NS)	/* for catching up, before the others slow down */
#define STUCK_NS	SEC_NS
#define CLOSE_FRAMES	64u
#define TURN_COPIES	3u

void
turn_begin(struct totem *t, uint8_t out)
{
	struct bypass *b = &t->bypass;

	if (out == b->last.out && t->now_ns < b->back_ns + circuit_wait_ns(t, RELAPSE_NS, 30))
		b->wait_ns = ns_sooner(ns_later(2 * b->wait_ns, WAIT_FIRST_NS), WAIT_MAX_NS);
	else
		b->wait_ns = 0;
	b->trail = (struct trail) { .line = totem_installed(t)->safe };
}

static uint64_t
due_ns(const struct bypass *b)
{
	return b->term_ns + ns_sooner(b->wait_ns, b->trail.wants ? WAIT_WANTS_NS : NEVER);
}

/* A member that asks and never gets a frame returns too, so that stuck.c can judge it. */
static bool
is_due(const struct totem *t)
{
	const struct trail *trail = &t->bypass.trail;

	return t->now_ns >= due_ns(&t->bypass) && trail->heard_ns != 0
	    && t->now_ns <= trail->heard_ns + circuit_wait_ns(t, FRESH_NS, 2)
	    && (trail->is_close || t->now_ns >= trail->moved_ns + STUCK_NS);
}

/* A SAFE message waits for the member's line. */
bool
turn_on_request(struct totem *t, const struct wire_report *request)
{
	const struct ring *ring = totem_installed(t);
	struct trail *trail = &t->bypass.trail;
	const bool moved = seq_lt(trail->line, request->line)
	    && store_fits(&ring->store, request->line);

	if (t->now_ns > trail->heard_ns + circuit_wait_ns(t, LAG_NS, 2) || trail->heard_ns == 0)
		trail->awake_ns = trail->moved_ns = t->now_ns;
	trail->heard_ns = t->now_ns;
	trail->wants = (request->flags & WIRE_REPORT_WANTS) != 0;
	trail->is_close = seq_le(ring->store.aru, request->aru + CLOSE_FRAMES);
	if (moved || trail->is_close)
		trail->moved_ns = t->now_ns;
	if (moved) {
		trail->credit += request->line - trail->line;
		trail->line = request->line;
	}
	return is_due(t) || (moved && seq_le(ring->read_seq, trail->line));
}

/* Returns how many frames each member may number in the next rotation.  While the bypassed member
 * is late for its turn but makes progress, all together number half of what it confirms. */
uint16_t
turn_quota(struct totem *t, uint32_t seq)
{
	const struct ring *ring = totem_installed(t);
	struct trail *trail = &t->bypass.trail;
	const bool lags = t->now_ns < trail->moved_ns + LAG_NS / 2
	    && t->now_ns > ns_later(due_ns(&t->bypass), trail->awake_ns) + LAG_NS;

	trail->credit = lags ? trail->credit - 2 * (int64_t) (seq - trail->seq) : 0;
	trail->seq = seq;
	if (ring->out == WIRE_NOBODY)
		return WIRE_NO_QUOTA;
	if (ring->store.bytes >= TOTEM_BACKLOG_BYTES || trail->credit < 0
	    || seq - ring->safe >= TOTEM_BACKLOG_FRAMES / 2)
		return 0;
	return (uint16_t) least(lags ? (uint64_t) trail->credit / (2 * ring->member_count) + 1
	    : NEVER, WIRE_NO_QUOTA);
}

static bool
is_predecessor(const struct ring *ring)
{
	return ring->out != WIRE_NOBODY && circuit_before(ring, ring->out) == ring->my_index;
}

void
turn_token_take(struct totem *t, struct wire_token *token)
{
	const struct ring *ring = totem_installed(t);
	struct bypass *b = &t->bypass;

	b->polls.late_ns = NEVER;
	totem_timer_stop(t, TIMER_SUSPECT);
	if (ring->out != WIRE_NOBODY && (token->flags & WIRE_TOKEN_BYPASS) == 0)
		circuit_set(t, WIRE_NOBODY);
	if (t->order.passed_ns != 0 && nodebits_count(&b->knowing) < ring->member_count)
		for (size_t i = 0; i < ring->member_count; i++)
			if (i != ring->out)
				nodebits_add(&b->knowing, i);
	line_on_ack(t, token->received);
}

/* B7.  A holder that no longer allows the bypass has reset the count `ready`. */
void
turn_token_fill(struct totem *t, struct wire_token *token)
{
	const struct ring *ring = totem_installed(t);

	if (!is_predecessor(ring))
		return;
	if (seq_lt(token->trail, t->bypass.trail.line)) {
		token->trail = t->bypass.trail.line;
		if (seq_le(ring->read_seq, token->trail))
			token->flags &= (uint8_t) ~WIRE_TOKEN_HOLD;
	}
	if (is_due(t) || token->ready < ring->member_count) {
		circuit_set(t, WIRE_NOBODY);
		token->flags &= (uint8_t) ~(WIRE_TOKEN_BYPASS | WIRE_TOKEN_HOLD);
	}
	token->quota = turn_quota(t, token->seq);
}

/* In a turn of a member that has relapsed, the token goes to it and from it several times. */
uint32_t
turn_token_copies(const struct totem *t)
{
	const struct ring *ring = &t->ring[t->installed];
	const struct bypass *b = &t->bypass;

	return b->wait_ns != 0 && t->now_ns < b->back_ns + circuit_wait_ns(t, FRESH_NS, 4)
	    && ring->out == WIRE_NOBODY && t->state == TOTEM_OPERATIONAL
	    && (b->last.out == ring->my_index || b->last.out == ring_next(ring)) ? TURN_COPIES : 1;
}

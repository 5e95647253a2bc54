/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The predecessor of the bypassed member decides when that one returns to the circuit, and how far
 * the others may go ahead of it.  A member that is still sick is soon voted out again, so it gets
 * short turns with a back-off between them.  If it cannot send in these, the predecessor withdraws
 * its consent, and the ring runs as it does without the bypass.
 */
#include "exec/totem/internal.h"

#define RELAPSE_NS	(500 * MS_NS)	/* a longer turn ends the back-off */
#define WAIT_FIRST_NS	(125 * MS_NS)
#define WAIT_WANTS_NS	(250 * MS_NS)	/* at most, if the member has messages */
#define WAIT_MAX_NS	SEC_NS
#define FRESH_NS	(30 * MS_NS)	/* a request shows for so long that the member runs */
#define STARVED_NS	(700 * MS_NS)	/* of turns in which it could not send */
#define REFUSE_NS	(20 * SEC_NS)
#define LAG_NS		(250 * MS_NS)	/* that it may need for the backlog */
#define LAG_BYTES	65536u		/* A smaller backlog slows nobody down. */
#define WINDOW_FRAMES	8u		/* that any rotation could carry */
#define LOADED_NS	(5 * MS_NS)	/* A longer rotation with more frames shows a limit. */
#define RATE_KEPT_NS	(2 * SEC_NS)
#define SERVED_VISITS	8u
#define FAR_NS		(500 * MS_NS)	/* two such round trips are a noticeable wait */
#define STUCK_NS	SEC_NS
#define REQUEST_TRIPS	4u		/* in which a member that runs repeats its request */
#define CLOSE_FRAMES	64u
#define LEAD_FRAME_NS	(500 * US_NS)	/* of its round trip, for each datagram */
#define LEAD_FRAMES	2048u
#define TURN_COPIES	3u

void
turn_begin(struct totem *t, uint8_t out)
{
	struct bypass *b = &t->bypass;

	if (out == b->last.out && t->now_ns < b->back_ns + circuit_wait_ns(t, RELAPSE_NS, 30))
		b->wait_ns = ns_sooner(ns_later(2 * b->wait_ns, WAIT_FIRST_NS), WAIT_MAX_NS);
	else
		b->wait_ns = b->reach = 0;
	b->trail = (struct trail) { .line = t->ours->safe, .seq = t->ours->store.high,
	    .idle_ns = t->now_ns };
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

/* A far member cannot wait for the round trips in which its requests grow.  So this many datagrams
 * go ahead of the token with which it returns. */
static uint32_t
lead_frames(const struct totem *t)
{
	const uint64_t delay_ns = answers_of(t, t->ours->out)->delay_ns;

	return delay_ns >= 2 * FRESH_NS ? least(delay_ns / LEAD_FRAME_NS, LEAD_FRAMES) : 0;
}

/* A SAFE message waits for the member's line. */
bool
turn_on_request(struct totem *t, const struct wire_report *request)
{
	struct bypass *b = &t->bypass;
	struct trail *trail = &b->trail;
	const uint64_t gap_ns = t->now_ns - ns_later(trail->heard_ns, b->term_ns);
	const uint32_t gain = seq_lt(trail->line, request->line)
	    && store_fits(&t->ours->store, request->line) ? request->line - trail->line : 0;

	trail->wants = (request->flags & WIRE_REPORT_WANTS) != 0;
	/* For a far member the token follows the frames of this answer, to save a round trip. */
	trail->is_close = seq_le(t->ours->store.aru, request->aru + CLOSE_FRAMES
	    + (trail->wants ? lead_frames(t) : 0)
	    + least(request->amount, answers_of(t, t->ours->out)->delay_ns / MS_NS));
	/* Behind a queue that others fill, it may never catch up by fetching. */
	if (!trail->wants || trail->heard_ns == 0 || gap_ns > STUCK_NS
	    || answers_of(t, t->ours->out)->delay_ns < 2 * FRESH_NS)
		trail->content_ns = t->now_ns;
	trail->is_close |= t->now_ns > trail->content_ns + LAG_NS;
	if (gain > 0 || trail->is_close || trail->heard_ns == 0 || gap_ns > STUCK_NS)
		trail->moved_ns = t->now_ns;
	trail->heard_ns = trail->idle_ns = t->now_ns;
	trail->credit += gain;
	trail->line += gain;
	b->reach = (b->reach + gain) * LAG_NS / (LAG_NS + gap_ns);
	if (!trail->wants || gap_ns > STUCK_NS)
		b->offered_ns = 0;
	if (b->offered_ns != 0 && t->now_ns >= b->offered_ns + STARVED_NS && is_due(t))
		b->refuses_ns = t->now_ns + REFUSE_NS;
	return is_due(t) || (gain > 0 && seq_le(t->ours->read_seq, trail->line));
}

/* A frame that is not full has emptied its origin's queue.  Behind a full one the token does not
 * rest, and our polls then tell the predecessor that frames still arrive. */
void
turn_on_frame(struct totem *t, const struct wire_data *data)
{
	const struct ring *ring = t->ours;
	const bool is_full = 2 * data->chunks_len > ring->pack_bytes;

	if (is_full && t->order.hold_flag)
		circuit_expect(t, 0);
	if (t->bypass.offered_ns != 0 && !is_full && seq_le(data->seq, ring->store.aru)
	    && data->origin == ring->member[(ring->my_index + 1) % ring->member_count].node_id)
		t->bypass.offered_ns = 0;
}

/* Returns how many frames each member may number in the next rotation.  The backlog grows no faster
 * than the whole ring could carry it.  While the member fetches and needs more than LAG_NS for it,
 * or is late for its turn, all together number half of what it confirms.  Only a full backlog stops
 * them for long. */
uint16_t
turn_quota(struct totem *t, uint32_t seq)
{
	const struct ring *ring = t->ours;
	struct bypass *b = &t->bypass;
	struct trail *trail = &b->trail;
	const uint64_t room = ring->pack_bytes * (b->carried + 1)
	    * ((t->now_ns - b->term_ns + LAG_NS) / US_NS) / (b->carried_ns / US_NS + 1);
	const bool lags = trail->heard_ns != 0 && t->now_ns < trail->moved_ns + STUCK_NS
	    && ((ring->store.bytes > LAG_BYTES && seq - trail->line > b->reach)
	    || (!trail->is_close && t->now_ns > due_ns(b) + LAG_NS));

	trail->credit = lags ? trail->credit - 2 * (int64_t) (seq - trail->seq) : CLOSE_FRAMES;
	trail->seq = seq;
	if (ring->out == WIRE_NOBODY)
		return WIRE_NO_QUOTA;
	if (ring->store.bytes >= TOTEM_BACKLOG_BYTES
	    || seq - ring->safe >= TOTEM_BACKLOG_FRAMES / 2)
		return 0;
	if (trail->credit >= 0 && ring->store.bytes <= room)
		return (uint16_t) least((lags ? (uint64_t) trail->credit / 2
		    : (room - ring->store.bytes) / ring->pack_bytes) / ring->member_count + 1,
		    WIRE_NO_QUOTA);
	if (t->now_ns < trail->granted_ns + FRESH_NS)
		return 0;
	trail->granted_ns = t->now_ns;
	return 1;
}

static bool
is_predecessor(const struct ring *ring)
{
	return ring->out != WIRE_NOBODY && circuit_before(ring, ring->out) == ring->my_index;
}

/* Sums about eight rotations.  A long one counts only in part, because a token may be lost.  Quick
 * ones with few frames do not disprove what a load has lately shown. */
static void
rate_measure(struct bypass *b, uint64_t now_ns, uint32_t frames, uint64_t rotation_ns)
{
	if (frames > WINDOW_FRAMES && rotation_ns > LOADED_NS)
		b->loaded_until_ns = now_ns + RATE_KEPT_NS;
	if (frames <= WINDOW_FRAMES && rotation_ns <= LOADED_NS && now_ns < b->loaded_until_ns)
		return;
	b->carried += least(most(frames, WINDOW_FRAMES), TOTEM_STORE_FRAMES_MAX) - b->carried / 8;
	b->carried_ns += ns_sooner(rotation_ns, b->carried_ns / 2 + MS_NS) - b->carried_ns / 8;
}

void
turn_token_take(struct totem *t, struct wire_token *token)
{
	const struct ring *ring = t->ours;
	struct answers *next = answers_of(t, ring_next(ring));
	struct bypass *b = &t->bypass;

	/* The token is an answer too, so a pause does not count as a delay. */
	next->delay_ns = ns_sooner(next->delay_ns, t->now_ns - t->order.passed_ns);
	b->visits = ring->out == WIRE_NOBODY ? b->visits + 1 : 0;
	if (b->visits > 1 && t->order.passed_ns != 0 && !t->order.hold_flag)
		rate_measure(b, t->now_ns, token->fcc, t->now_ns - t->order.passed_ns);
	if (b->visits >= SERVED_VISITS)
		b->offered_ns = 0;
	b->polls.late_ns = NEVER;
	t->timer[TIMER_SUSPECT] = NEVER;
	if (ring->out == ring->my_index) {
		/* B10.  Our predecessor has sent a count that lacks a member.  It allows no bypass
		 * until a token has counted us again, so we need not follow B1 in this visit. */
		if (token->ready < ring->member_count) {
			b->own.care = CARE_OFF;
			b->consents = false;
		}
		/* The backlog of a far member has come ahead, so the rest of it is lost. */
		if (answers_of(t, circuit_before(ring, ring->out))->delay_ns >= FAR_NS)
			t->order.promised = token->seq;
	}
	if (ring->out != WIRE_NOBODY && (token->flags & WIRE_TOKEN_BYPASS) == 0)
		circuit_set(t, WIRE_NOBODY);
	if (t->order.passed_ns != 0 && nodebits_count(&b->knowing) < ring->member_count)
		for (size_t i = 0; i < ring->member_count; i++)
			if (i != ring->out)
				nodebits_add(&b->knowing, i);
	line_on_ack(t, token->received);
}

/* A member whose requests are lost would keep its leases and stay bypassed for ever.  It returns
 * only if it has our term, because it would drop the token otherwise. */
static bool
requests_are_lost(struct totem *t)
{
	const uint8_t out = t->ours->out;
	struct bypass *b = &t->bypass;

	if (!circuit_hears(t, out) || !nodebits_has(&b->knowing, out))
		b->trail.idle_ns = t->now_ns;
	return t->now_ns - b->trail.idle_ns
	    >= STUCK_NS + REQUEST_TRIPS * answers_of(t, out)->peak_ns;
}

/* B7.  A holder that no longer allows the bypass has reset the count `ready`. */
void
turn_token_fill(struct totem *t, struct wire_token *token)
{
	if (!is_predecessor(t->ours))
		return;
	if (seq_lt(token->trail, t->bypass.trail.line)) {
		token->trail = t->bypass.trail.line;
		if (seq_le(t->ours->read_seq, token->trail))
			token->flags &= (uint8_t) ~WIRE_TOKEN_HOLD;
	}
	if (is_due(t) || requests_are_lost(t) || token->ready < t->ours->member_count) {
		/* The frames of this visit are not packed yet, and will go to all members. */
		const uint32_t line = seq_min(t->bypass.trail.line, t->order.promised);
		const struct wire_run backlog = { line + 1, t->order.promised - line };

		if (t->bypass.trail.wants && t->bypass.offered_ns == 0)
			t->bypass.offered_ns = t->now_ns;
		/* A far member has waited for the vote, so we spare it the round trip of B1. */
		if (t->bypass.trail.wants && answers_of(t, t->ours->out)->delay_ns >= FAR_NS)
			token->ready = t->bypass.consents = false;
		supply_send(t, t->ours->out, &backlog, 1, lead_frames(t));
		circuit_set(t, WIRE_NOBODY);
		token->flags &= (uint8_t) ~(WIRE_TOKEN_BYPASS | WIRE_TOKEN_HOLD);
	}
	token->quota = turn_quota(t, token->seq);
}

/* In a turn of a member that has relapsed, the token goes to it and from it several times. */
uint32_t
turn_token_copies(const struct totem *t)
{
	const struct ring *ring = t->ours;
	const struct bypass *b = &t->bypass;

	return b->wait_ns != 0 && t->now_ns < b->back_ns + circuit_wait_ns(t, FRESH_NS, 4)
	    && ring->out == WIRE_NOBODY && t->state == TOTEM_OPERATIONAL
	    && (b->last.out == ring->my_index || b->last.out == ring_next(ring)) ? TURN_COPIES : 1;
}

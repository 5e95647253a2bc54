/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Bulk data travels along the ring, as in LCR (Guerraoui, Levy, Pochon, Quema: "Throughput optimal
 * total order broadcast for cluster environments", TOCS 28(2), 2010).  Its origin sends it only to
 * the next member, and each member passes it on.  So a frame uses each line once, and no port of a
 * switch gets two streams.  That costs hops and processor time, and pays only while sending limits
 * the origin.  If that has ended, another member is the limit, and may have a much slower line.
 * Then the origin tries the direct way, and keeps the better one for a while.
 *
 *   F1  A member forwards frames before it passes on a token that came behind them.  So they
 *       arrive before the next rotation, which may ask for them.
 *   F2  A frame is forwarded at most once by each member, and never to its origin.
 *   F3  Repeated frames go directly to all.  So delivery never depends on forwarding.  Only an
 *       origin with a very slow line first lets its successor repeat them, while that helps.
 *   F4  A member follows only an origin that sending limits.  Otherwise the members would keep
 *       each other forwarding, with the small window of a full line, for as long as they send.
 */
#include "exec/totem/internal.h"

#define BUSY_NS		(200 * MS_NS)	/* after the host has said so */
#define TRIAL_NS	(50 * MS_NS)
#define KEPT_NS		(3 * SEC_NS)
#define REFUSED_NS	SEC_NS
#define HANDED_ROUNDS	3u
#define BULK_FRAMES	3u

void
totem_line_busy(struct totem *t)
{
	t->forward.limited_until_ns = t->forward.busy_until_ns = t->now_ns + BUSY_NS;
}

/* On a very slow line, the host has nothing to report between the visits of the token. */
static bool
report_holds(const struct totem *t, uint64_t until_ns)
{
	return until_ns != 0
	    && t->now_ns < until_ns + ns_sooner(4 * t->order.window.last_ns, KEPT_NS);
}

void
forward_choose(struct totem *t)
{
	struct forward *f = &t->forward;
	const bool busy = report_holds(t, f->busy_until_ns);
	uint64_t rate, span_ns;

	if (t->now_ns < f->until_ns || !(busy || f->on || f->rival != 0))
		return;
	rate = (t->stats.data_tx - f->since_frames) * SEC_NS / (t->now_ns - f->since_ns + 1);
	if (f->rival != 0) {
		f->on = busy && rate < f->rival + f->rival / 4;
		span_ns = busy ? KEPT_NS : 0;
		f->rival = 0;
	} else {
		f->on = busy;
		span_ns = busy ? BUSY_NS : TRIAL_NS + 4 * t->stats.rotation_ns;
		f->rival = busy ? 0 : rate + 1;
	}
	if (f->rival != 0)
		window_divide(t, (uint32_t) t->current->member_count / 2);
	f->since_ns = t->now_ns;
	f->until_ns = t->now_ns + span_ns;
	f->since_frames = t->stats.data_tx;
}

static bool
forward_pays(const struct totem *t, const struct ring *ring, const struct wire_token *token)
{
	return t->forward.on && t->state == TOTEM_OPERATIONAL && ring->to_count >= 2
	    && !t->routing.links.multicast
	    && (token->flags & WIRE_TOKEN_DIRECT) == 0
	    && t->queue[CLASS_APP].used >= (size_t) BULK_FRAMES * ring->pack_bytes;
}

uint16_t
forward_flags(const struct totem *t, const struct ring *ring, const struct wire_token *token)
{
	if (!forward_pays(t, ring, token))
		return 0;
	if (report_holds(t, t->forward.limited_until_ns))
		return WIRE_FLAG_FORWARD;
	return WIRE_FLAG_FORWARD | WIRE_FLAG_UNLIMITED;
}

bool
forward_repeats(const struct totem *t, const struct ring *ring)
{
	return t->forward.on && window_is_slow(t) && ring->to_count >= 2
	    && t->order.stuck.rounds < HANDED_ROUNDS;
}

void
forward_note(struct totem *t, const struct ring *ring, const struct wire_data *data, size_t len,
    uint16_t flags)
{
	struct forward *forward = &t->forward;

	cs_assert((flags & WIRE_FLAG_FORWARD) != 0);
	/* F4.  The senders share all lines now, wherever the queue forms.  One that went the direct
	 * way would slow down all. */
	if ((flags & WIRE_FLAG_UNLIMITED) == 0)
		forward->busy_until_ns = t->now_ns + BUSY_NS;
	if (data->origin == ring->member[ring_next(ring)].node_id)
		return;
	if (len > ring->pack_bytes) {
		forward->refused_until_ns = t->now_ns + REFUSED_NS;
	} else if (forward->count < TOTEM_FORWARD_FRAMES_MAX) {
		forward->flags[forward->count] = flags & (WIRE_FLAG_FORWARD | WIRE_FLAG_UNLIMITED);
		forward->seq[forward->count++] = data->seq;
	}
}

void
forward_flush(struct totem *t)
{
	struct forward *forward = &t->forward;

	for (uint32_t i = 0; totem_is_running(t) && i < forward->count; i++) {
		const struct store_frame frame = store_get(&t->current->store, forward->seq[i]);

		if (frame.bytes == nullptr || frame.len > t->current->pack_bytes)
			continue;
		cs_assert(frame.origin != t->config.node_id);
		send_seal(t, frame.bytes, frame.len, WIRE_DATA, forward->flags[i]);
		(void) send_routed(t, t->current, ring_next(t->current), frame.bytes, frame.len);
		t->stats.data_forward_tx++;
	}
	forward->count = 0;
}

/* A member with a narrower path than the origin's asks all to send directly. */
void
forward_mark(struct totem *t, struct wire_token *token)
{
	if (t->now_ns < t->forward.refused_until_ns) {
		token->flags |= WIRE_TOKEN_DIRECT;
	} else if (t->forward.refused_until_ns != 0) {
		token->flags &= (uint8_t) ~WIRE_TOKEN_DIRECT;
		t->forward.refused_until_ns = 0;
	}
}

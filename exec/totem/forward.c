/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Bulk data travels along the ring, as in LCR (Guerraoui, Levy, Pochon, Quema: "Throughput optimal
 * total order broadcast for cluster environments", TOCS 28(2), 2010).  Its origin sends it only to
 * the next member, and each member passes it on.  So a frame uses each line once, and no port of a
 * switch gets two streams.  That costs hops and processor time, and pays only while sending limits
 * the origin.
 *
 *   F1  A member forwards frames before it passes on a token that came behind them.  So they
 *       arrive before the next rotation, which may ask for them.
 *   F2  A frame is forwarded at most once by each member, and never to its origin.
 *   F3  Repeated frames go directly to all.  So delivery never depends on forwarding.
 */
#include "exec/totem/internal.h"

#define BUSY_NS		(200 * MS_NS)	/* after the host has said so */
#define REFUSED_NS	SEC_NS
#define BULK_FRAMES	3u

void
totem_line_busy(struct totem *t)
{
	t->forward.busy_until_ns = t->now_ns + BUSY_NS;
}

bool
forward_pays(const struct totem *t, const struct ring *ring, const struct wire_token *token)
{
	if (t->now_ns >= t->forward.busy_until_ns || t->state != TOTEM_OPERATIONAL
	    || ring->to_count < 2 || t->config.links.multicast
	    || (token->flags & WIRE_TOKEN_DIRECT) != 0
	    || t->queue[CLASS_APP].used < (size_t) BULK_FRAMES * ring->pack_bytes)
		return false;
	for (size_t i = 0; i < ring->member_count; i++)
		if (ring->slot[i] != SELF && !t->peer[ring->slot[i]].has_links)
			return false;
	return true;
}

void
forward_note(struct totem *t, const struct ring *ring, const struct wire_data *data, size_t len)
{
	struct forward *forward = &t->forward;

	if (data->origin == ring->member[ring_next(ring)].node_id)
		return;
	if (len > ring->pack_bytes)
		forward->refused_until_ns = t->now_ns + REFUSED_NS;
	else if (forward->count < TOTEM_FORWARD_FRAMES_MAX)
		forward->seq[forward->count++] = data->seq;
}

void
forward_flush(struct totem *t)
{
	struct forward *forward = &t->forward;
	struct ring *ring = totem_current(t);
	const bool running = t->state == TOTEM_OPERATIONAL || t->state == TOTEM_RECOVERY;

	for (uint32_t i = 0; running && i < forward->count; i++) {
		struct store_frame frame;
		uint8_t *bytes = store_get(&ring->store, forward->seq[i], &frame);

		if (bytes == NULL || frame.len > ring->pack_bytes)
			continue;
		cs_assert(frame.origin != t->config.node_id);
		send_seal(t, bytes, frame.len, WIRE_DATA, WIRE_FLAG_FORWARD);
		send_onward(t, ring, bytes, frame.len);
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

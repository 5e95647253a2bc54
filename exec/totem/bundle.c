/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Sends BUNDLE frames, which carry several small data frames.  They have two uses:
 *
 *   supply  The predecessor sends the bypassed member the frames that it lacks.
 *   convoy  In a new ring each member sends a small frame to all, for the synchronisation.  Without
 *           multicast these are as many datagrams and wake-ups as the square of the members.  In a
 *           large ring they therefore travel once round the ring, just ahead of the token.  So they
 *           arrive before the rotation that may ask for them, and a lost one is repeated as usual.
 */
#include "exec/totem/internal.h"

#define BUNDLES_BYTES	(ARENA_BYTES / 2)

static void
send_bundle(struct totem *t, struct control *bundle, size_t index)
{
	const struct peer *peer = &t->peer[t->ours->slot[index]];
	struct totem_output *output = send_to(t, bundle, &peer->node_id, 1);

	output->urgent = false;
	output->links = peer->paths.route;
	*bundle = (struct control) { .frame = nullptr };
}

/* Returns false when the budget is spent. */
static bool
frame_serve(struct totem *t, struct control *bundle, size_t to, uint32_t seq, uint32_t *budget)
{
	struct ring *ring = t->ours;
	const struct store_frame frame = store_get(&ring->store, seq);
	const size_t len = frame.len - TOTEM_HEADER_BYTES;

	if (bundle->body.left < len + 2) {
		send_bundle(t, bundle, to);
		if (*budget == 0 || t->arena_used > BUNDLES_BYTES)
			return false;
		--*budget;
		if (2 * len + TOTEM_HEADER_BYTES < ring->pack_bytes)
			*bundle = send_begin(t, WIRE_BUNDLE, ring->pack_bytes - TOTEM_HEADER_BYTES);
	}
	send_seal_again(t, ring, frame.bytes, frame.len);
	if (bundle->frame == nullptr) {
		(void) send_routed(t, ring, to, frame.bytes, frame.len);
	} else {
		buf_put_u16(&bundle->body, (uint16_t) len);
		buf_put_bytes(&bundle->body, frame.bytes + TOTEM_HEADER_BYTES, len);
	}
	return true;
}

void
supply_send(struct totem *t, size_t to, const struct wire_run *runs, size_t count, uint32_t budget)
{
	const struct store *store = &t->ours->store;
	struct control bundle = { .frame = nullptr };

	for (const struct wire_run *run = runs; run < runs + count; run++)
		for (uint32_t i = 0; i < run->count && store_has(store, run->first + i); i++)
			if (!frame_serve(t, &bundle, to, run->first + i, &budget))
				break;
	send_bundle(t, &bundle, to);
}

void
convoy_note(struct totem *t, uint32_t seq)
{
	if (t->order.convoy_count < TOTEM_NODES_MAX)
		t->order.convoy[t->order.convoy_count++] = seq;
}

bool
convoy_takes(struct totem *t, const struct ring *ring, uint32_t seq, uint32_t count)
{
	if (t->app_open || !ring->is_large || t->state != TOTEM_OPERATIONAL || count != 1
	    || 2u * store_get(&ring->store, seq).len > ring->pack_bytes
	    || t->routing.links.multicast || (t->order.token.flags & WIRE_TOKEN_HOLD) != 0)
		return false;
	convoy_note(t, seq);
	return true;
}

void
convoy_send(struct totem *t, const struct ring *ring)
{
	struct control bundle = { .frame = nullptr };

	for (uint32_t i = 0; i < t->order.convoy_count; i++) {
		const struct store_frame frame = store_get(&ring->store, t->order.convoy[i]);
		size_t len;

		if (frame.bytes == nullptr || frame.origin == ring->member[ring_next(ring)].node_id
		    || frame.len + 2u > ring->pack_bytes)
			continue;
		len = frame.len - TOTEM_HEADER_BYTES;
		if (bundle.body.left < len + 2) {
			send_bundle(t, &bundle, ring_next(ring));
			bundle = send_begin(t, WIRE_BUNDLE, ring->pack_bytes - TOTEM_HEADER_BYTES);
			bundle.flags = WIRE_FLAG_FORWARD;
		}
		buf_put_u16(&bundle.body, (uint16_t) len);
		buf_put_bytes(&bundle.body, frame.bytes + TOTEM_HEADER_BYTES, len);
	}
	send_bundle(t, &bundle, ring_next(ring));
	t->order.convoy_count = 0;
}

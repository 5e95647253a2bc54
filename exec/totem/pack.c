/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Makes frames of messages while this node has the token.  A message may be cut at any byte, so all
 * frames of a burst but the last have the same size, as generic segmentation offload needs it.  A
 * message is finished before one of another class begins.  Therefore a receiver needs only one
 * assembly buffer for each origin.
 */
#include "exec/totem/internal.h"

static bool
class_open(const struct totem *t, enum send_class class)
{
	if (t->state == TOTEM_RECOVERY)
		return class == CLASS_RECOVERED;
	return class == CLASS_SYNC || (class == CLASS_APP && t->app_open);
}

/* Returns the class of the next message to send, or CLASS_COUNT when there is none. */
static enum send_class
next_class(const struct totem *t)
{
	for (enum send_class class = 0; class < CLASS_COUNT; class++)
		if (class_open(t, class) && t->queue[class].head_taken > 0)
			return class;
	for (enum send_class class = 0; class < CLASS_COUNT; class++)
		if (class_open(t, class) && !queue_empty(&t->queue[class]))
			return class;
	return CLASS_COUNT;
}

bool
pack_ready(const struct totem *t)
{
	return next_class(t) != CLASS_COUNT;
}

/* Writes the next piece of the first message of `class` as one chunk. */
static void
pack_chunk(struct totem *t, enum send_class class, struct buf_writer *out, uint32_t seq)
{
	struct queue *queue = &t->queue[class];
	struct queue_head head = queue_peek(queue);
	size_t left = head.len - queue->head_taken, room = out->left - WIRE_CHUNK_BYTES;
	size_t len = left < room ? left : room;
	uint8_t flags = (uint8_t) (class << WIRE_CHUNK_CLASS_SHIFT);

	if (queue->head_taken == 0)
		flags |= WIRE_CHUNK_FIRST;
	if (len == left)
		flags |= WIRE_CHUNK_LAST;
	if (head.safe) {
		flags |= WIRE_CHUNK_SAFE;
		t->packed_safe = true;
	}
	buf_put_u8(out, flags);
	buf_put_u16(out, (uint16_t) len);
	queue_take(queue, buf_put_room(out, len), len);
	if ((flags & WIRE_CHUNK_LAST) != 0 && class != CLASS_RECOVERED) {
		t->stats.message_tx++;
		t->stats.message_bytes_tx += head.len;
		totem_trace(t, TOTEM_TRACE_ORIGINATE, t->config.node_id, head.number, seq, 0);
	}
}

uint32_t
pack_frames(struct totem *t, struct ring *ring, uint32_t seq, uint32_t count_max, uint16_t flags)
{
	size_t size = ring->pack_bytes;
	const struct totem_ring_id id = circuit_id(ring);
	uint32_t count = 0;

	cs_assert(count_max <= TOTEM_SEND_FRAMES_MAX && size > WIRE_DATA_BYTES);
	t->packed_safe = false;
	t->packed_forward = (flags & WIRE_FLAG_FORWARD) != 0;
	while (count < count_max && line_has_room(t)) {
		enum send_class class = next_class(t);
		struct buf_writer out;
		uint8_t *frame;
		size_t len;

		if (class == CLASS_COUNT || !store_fits(&ring->store, seq + 1)
		    || store_has(&ring->store, seq + 1))
			break;
		frame = store_add(&ring->store, seq + 1, t->config.node_id, size);
		if (frame == nullptr)
			break;
		seq++;
		out = buf_writer(frame + TOTEM_HEADER_BYTES, size - TOTEM_HEADER_BYTES);
		wire_data_head_put(&out, &id, t->config.node_id, seq);
		while (out.left > WIRE_CHUNK_BYTES && class != CLASS_COUNT) {
			pack_chunk(t, class, &out, seq);
			class = next_class(t);
		}
		while (out.left > 0 && out.left <= WIRE_CHUNK_BYTES)
			buf_put_u8(&out, WIRE_CHUNK_PAD);
		len = TOTEM_HEADER_BYTES + buf_written(&out);
		frame = store_set_len(&ring->store, seq, len);
		send_seal(t, frame, len, WIRE_DATA, flags);
		count++;
	}
	t->stats.data_tx += count;
	line_on_numbered(t, ring, seq - count + 1, count);
	return count;
}

void
pack_send(struct totem *t, const struct ring *ring, uint32_t seq, uint32_t count)
{
	for (uint32_t i = 1; i <= count; i++) {
		const struct store_frame frame = store_get(&ring->store, seq + i);

		cs_assert(frame.bytes != nullptr && frame.len <= ring->pack_bytes);	/* P3 */
		if (t->packed_forward)
			(void) send_routed(t, ring, ring_next(ring), frame.bytes, frame.len);
		else
			send_data(t, ring, frame.bytes, frame.len, /* again= */ false);
	}
}

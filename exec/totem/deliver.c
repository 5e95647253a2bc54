/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Makes messages of frames, in the ring's order.  The host asks for each message or configuration.
 * A message that fits into one frame is delivered from that frame without a copy, and so are the
 * parts of one whose frames follow each other.
 *
 * A ring change delivers the rest of the old ring in these steps (PROTOCOL.md section 8):
 *   old regular        The messages up to the first gap, or up to the first SAFE message that may
 *                      not have reached all.  This is the same place on all members that move
 *                      together, because they have the same frames by now.
 *   TRANSITIONAL       The transitional configuration is delivered.
 *   old transitional   The remaining messages.  Behind a gap these are only the messages of members
 *                      that move with us, and those that an earlier attempt at recovery obliges us
 *                      to deliver (the obligation set of Totem).
 *   REGULAR            The regular configuration is delivered.  The new ring's messages follow.
 */
#include "exec/totem/internal.h"

static bool
safe_blocks(const struct totem *t, const struct ring *ring, uint8_t flags, uint32_t seq)
{
	if ((flags & WIRE_CHUNK_SAFE) == 0 || t->recovery.phase == INSTALL_OLD_TRANSITIONAL)
		return false;
	if (t->recovery.phase == INSTALL_OLD_REGULAR && seq_le(seq, t->recovery.safe_max))
		return false;
	return seq_lt(ring->safe, seq);
}

/* Adds a chunk to its message.  Returns true when the message is complete, and then sets
 * `*ret_data` and `*ret_len`. */
static bool
assemble(struct assembly *assembly, const struct wire_chunk *chunk, const uint8_t **ret_data,
    size_t *ret_len)
{
	bool first = (chunk->flags & WIRE_CHUNK_FIRST) != 0;
	bool last = (chunk->flags & WIRE_CHUNK_LAST) != 0;

	if (first && last) {
		assembly->active = false;
		*ret_data = chunk->data;
		*ret_len = chunk->len;
		return true;
	}
	if (first) {
		assembly->active = true;
		assembly->len = 0;
	}
	/* No correct member sends a message that long, and all nodes drop it alike. */
	if (chunk->len > assembly->size - assembly->len)
		assembly->active = false;
	if (!assembly->active)
		return false;	/* The beginning may also have been lost with an earlier ring. */
	memcpy(assembly->memory + assembly->len, chunk->data, chunk->len);
	assembly->len += chunk->len;
	assembly->active = !last;
	*ret_data = assembly->memory;
	*ret_len = assembly->len;
	return last;
}

/* Only the transitional configuration reads on behind a missing frame. */
static uint32_t
last_readable(const struct totem *t, const struct ring *ring)
{
	return t->recovery.phase == INSTALL_OLD_TRANSITIONAL ? ring->store.high : ring->line;
}

/* Whether this frame of that member is dropped, because an earlier frame is lost. */
static bool
behind_gap(const struct totem *t, const struct ring *ring, uint32_t seq, uint32_t slot)
{
	return seq_lt(ring->line, seq) && !nodebits_has(&t->recovery.transitional, slot)
	    && !nodebits_has(&ring->obliged, slot);
}

static void
message_output(struct totem *t, struct ring *ring, uint32_t slot, bool safe,
    struct totem_output *ret)
{
	const struct totem_member *origin = &ring->member[circuit_index(ring, slot)];

	ret->kind = TOTEM_DELIVER;
	ret->origin = origin->node_id;
	ret->origin_incarnation = origin->incarnation;
	ret->guarantee = safe ? TOTEM_SAFE : TOTEM_AGREED;
	ret->seq = ring->read_seq;
	t->stats.message_rx++;
	t->stats.message_bytes_rx += ret->len;
}

enum run { RUN_WHOLE, RUN_OPEN, RUN_BROKEN };

/* `first` begins a message at the end of the frame that is being read.  Finds the rest in the next
 * frames, and moves the reader behind it.  RUN_OPEN: more frames must come first.  RUN_BROKEN: the
 * message must be assembled, because it is long or other frames lie between. */
static enum run
run_take(struct totem *t, struct ring *ring, uint32_t origin, const struct wire_chunk *first,
    struct totem_output *ret)
{
	/* The frames are not released meanwhile, so they may only be a small part of the store. */
	const size_t count_max = least(ring->window / 16, TOTEM_PARTS_MAX);
	struct wire_chunk chunk = *first;
	uint32_t seq = ring->read_seq;
	size_t count = 1, len = first->len, offset = 0;

	t->told_parts[0] = (struct totem_part) { first->data, first->len };
	while ((chunk.flags & WIRE_CHUNK_LAST) == 0) {
		struct store_frame frame;

		if (count == count_max)
			return RUN_BROKEN;
		if (seq++ == ring->line)
			return RUN_OPEN;
		frame = store_get(&ring->store, seq);
		offset = 0;
		if (frame.origin != origin || !frame_chunk_next(&frame, &offset, &chunk)
		    || (chunk.flags & ~WIRE_CHUNK_LAST) != (first->flags & ~WIRE_CHUNK_FIRST)
		    || ((chunk.flags & WIRE_CHUNK_LAST) == 0
		    && WIRE_DATA_BYTES + offset != frame.len))
			return RUN_BROKEN;
		t->told_parts[count++] = (struct totem_part) { chunk.data, chunk.len };
		len += chunk.len;
	}
	if (len > TOTEM_MESSAGE_BYTES_MAX)
		return RUN_BROKEN;
	if (safe_blocks(t, ring, chunk.flags, seq))
		return RUN_OPEN;
	ring->read_seq = seq;
	ring->read_offset = offset;
	ret->data = nullptr;
	ret->len = len;
	ret->parts = t->told_parts;
	ret->part_count = count;
	return RUN_WHOLE;
}

void
totem_join(struct totem *t, struct totem_output *output)
{
	uint8_t *to;

	if (output->data != nullptr)
		return;
	to = t->peer[peer_slot(t, output->origin)].assembly.memory;
	output->data = to;
	for (size_t i = 0; i < output->part_count; to += output->parts[i++].len)
		memcpy(to, output->parts[i].data, output->parts[i].len);
}

/* Reads the ring's frames up to the end of the next message that may be delivered. */
static bool
message_next(struct totem *t, struct ring *ring, struct totem_output *ret)
{
	while (seq_le(ring->read_seq, last_readable(t, ring))) {
		const struct store_frame frame = store_get(&ring->store, ring->read_seq);
		struct wire_chunk chunk;
		size_t offset = ring->read_offset;
		enum run run = RUN_BROKEN;
		uint32_t slot;

		if (!frame_chunk_next(&frame, &offset, &chunk)) {
			ring->read_seq++;
			ring->read_offset = 0;
			continue;
		}
		if ((chunk.flags & WIRE_CHUNK_LAST) != 0
		    && safe_blocks(t, ring, chunk.flags, ring->read_seq))
			return false;
		slot = peer_slot(t, frame.origin);
		cs_assert(slot != NO_SLOT);
		if (t->recovery.phase == INSTALL_NONE && WIRE_DATA_BYTES + offset == frame.len
		    && (chunk.flags & (WIRE_CHUNK_FIRST | WIRE_CHUNK_LAST)) == WIRE_CHUNK_FIRST
		    && chunk.flags >> WIRE_CHUNK_CLASS_SHIFT != CLASS_RECOVERED)
			run = run_take(t, ring, frame.origin, &chunk, ret);
		if (run == RUN_OPEN)
			return false;
		if (run == RUN_WHOLE) {
			t->peer[slot].assembly.active = false;
			message_output(t, ring, slot, (chunk.flags & WIRE_CHUNK_SAFE) != 0, ret);
			return true;
		}
		ring->read_offset = offset;
		if (chunk.flags >> WIRE_CHUNK_CLASS_SHIFT == CLASS_RECOVERED)
			continue;	/* deliver_recovered() took these in RECOVERY */
		if (behind_gap(t, ring, ring->read_seq, slot))
			continue;
		if (assemble(&t->peer[slot].assembly, &chunk, &ret->data, &ret->len)) {
			ret->part_count = 0;
			message_output(t, ring, slot, (chunk.flags & WIRE_CHUNK_SAFE) != 0, ret);
			return true;
		}
	}
	return false;
}

void
totem_safe_ahead(struct totem *t, uint32_t origin,
    void (*show)(void *argument, const void *head, size_t len), void *argument)
{
	const struct ring *old = t->forming;
	const uint32_t slot = peer_slot(t, origin);
	size_t offset = old->read_offset, len = 0;
	uint8_t head[TOTEM_AHEAD_BYTES];

	if (t->recovery.phase != INSTALL_OLD_TRANSITIONAL || slot == NO_SLOT)
		return;
	for (uint32_t seq = old->read_seq; seq_le(seq, old->store.high)
	    && !behind_gap(t, old, seq, slot); seq++, offset = 0) {
		const struct store_frame frame = store_get(&old->store, seq);
		struct wire_chunk chunk;

		while (frame.origin == origin && frame_chunk_next(&frame, &offset, &chunk)) {
			if ((chunk.flags & WIRE_CHUNK_SAFE) == 0)
				continue;
			if ((chunk.flags & WIRE_CHUNK_FIRST) != 0)
				len = 0;
			for (size_t i = 0; i < chunk.len && len < sizeof head; i++)
				head[len++] = chunk.data[i];
			if ((chunk.flags & WIRE_CHUNK_LAST) != 0)
				show(argument, head, len);
		}
	}
}

static void
transitional_output(struct totem *t, struct ring *old, struct totem_output *ret)
{
	size_t count = 0;

	for (size_t i = 0; i < old->member_count; i++)
		if (nodebits_has(&t->recovery.transitional, old->slot[i]))
			t->told_members[count++] = old->member[i];
	*ret = (struct totem_output) { .kind = TOTEM_CONFIGURATION };
	ret->config.kind = TOTEM_TRANSITIONAL;
	ret->config.ring = old->id;
	ret->config.next = t->ours->id;
	ret->config.members = t->told_members;
	ret->config.member_count = count;
}

static size_t
departures(struct totem *t, const struct ring *old, const struct ring *ring)
{
	size_t count = 0;

	for (size_t i = 0; i < old->member_count; i++) {
		const struct peer *peer = &t->peer[old->slot[i]];
		const uint8_t at = circuit_index(ring, old->slot[i]);

		if (at != WIRE_NOBODY && ring->member[at].incarnation == old->member[i].incarnation)
			continue;
		reasons_on_departure(t, old->slot[i]);
		t->told_left[count++] = (struct totem_departure) {
			.node_id = old->member[i].node_id,
			.how = peer->left_how != TOTEM_CAUSE_NONE ? peer->left_how
			    : TOTEM_CAUSE_PARTITIONED,
			.silent_ns = peer->left_how != TOTEM_CAUSE_NONE ? peer->left_silent_ns : 0,
		};
	}
	return count;
}

static void
regular_output(struct totem *t, struct ring *old, struct totem_output *ret)
{
	*ret = (struct totem_output) { .kind = TOTEM_CONFIGURATION };
	ret->config.kind = TOTEM_REGULAR;
	ret->config.ring = t->ours->id;
	ret->config.members = t->ours->member;
	ret->config.member_count = t->ours->member_count;
	ret->config.left = t->told_left;
	ret->config.left_count = departures(t, old, t->ours);
	ret->config.cause = t->gather.cause;
	ret->config.change_ns = t->now_ns - t->gather.change_since_ns;
	for (size_t i = 0; i < t->peer_count; i++) {
		t->peer[i].left_how = TOTEM_CAUSE_NONE;
		t->peer[i].assembly.active = false;
	}
	reasons_on_install(t);
	store_reset(&old->store, 0);
	memset(&old->set, 0, sizeof old->set);
	nodes_installed(t);
}

bool
deliver_next(struct totem *t, struct totem_output *ret)
{
	struct recovery *recovery = &t->recovery;
	/* the installation has already swapped the two rings */
	struct ring *old = t->forming;

	if (recovery->phase == INSTALL_NONE)
		return t->state == TOTEM_OPERATIONAL && message_next(t, t->ours, ret);
	if (recovery->has_group && message_next(t, old, ret))
		return true;
	if (recovery->phase == INSTALL_OLD_REGULAR) {
		recovery->phase = INSTALL_OLD_TRANSITIONAL;
		transitional_output(t, old, ret);
	} else {
		recovery->phase = INSTALL_NONE;
		regular_output(t, old, ret);
	}
	return true;
}

/* Until all members have finished RECOVERY, only frames of old rings are taken from the new ring.
 * Other messages stay where they are. */
void
deliver_recovered(struct totem *t)
{
	struct ring *ring = t->forming;

	cs_assert(t->state == TOTEM_RECOVERY);
	while (seq_le(ring->read_seq, ring->store.aru)) {
		const struct store_frame frame = store_get(&ring->store, ring->read_seq);
		const uint8_t *data;
		size_t offset = ring->read_offset, len;
		struct wire_chunk chunk;
		uint32_t slot = peer_slot(t, frame.origin);

		cs_assert(frame.bytes != nullptr && slot != NO_SLOT);
		if (!frame_chunk_next(&frame, &offset, &chunk)) {
			ring->read_seq++;
			ring->read_offset = 0;
			continue;
		}
		if (chunk.flags >> WIRE_CHUNK_CLASS_SHIFT != CLASS_RECOVERED)
			return;
		ring->read_offset = offset;
		if (assemble(&t->peer[slot].recovered, &chunk, &data, &len))
			recovery_on_message(t, data, len);
	}
}

void
deliver_release(struct totem *t)
{
	uint32_t seq = seq_min(t->current->safe, t->current->read_seq - 1);

	if (seq_lt(t->current->store.base, seq))
		totem_trace(t, TOTEM_TRACE_RELEASE, 0, seq, 0, 0);
	store_release(&t->current->store, seq);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Carries frames through a third node, when exec/link/bridge.c has chosen one.  Such a frame keeps
 * its size, sender and counter.  Only a flag and the field of the length change (wire.h).
 *
 *   R1  A frame is passed on once: both hops take links, and never a bridge.
 *   R2  The bridge acts on nothing in the frame, so answers and leases stay end to end.
 *   R3  A node keeps the LEAVE of a peer, and passes it on to each node that still counts on it.
 */
#include "exec/totem/internal.h"

/* A hop may have to take all links, because nobody here would notice the loss of a token. */
static uint8_t
hop_links(const struct totem *t, uint32_t slot, uint8_t type)
{
	const struct paths *paths = &t->peer[slot].paths;

	return (type == WIRE_DATA || type == WIRE_BUNDLE) && paths->route != 0
	    && !route_is_shaky(paths) ? paths->route : t->routing.open;
}

static void
hop_seal(const struct totem *t, uint8_t *frame, size_t len, struct wire_header header,
    uint16_t flag, uint32_t third)
{
	cs_assert((header.flags & WIRE_FLAG_BRIDGED) == 0);	/* R1 */
	header.flags = (header.flags & (uint16_t) ~(WIRE_FLAG_RELAY | WIRE_FLAG_WIDE_SUM)) | flag;
	header.third = third;
	header.sealed = !t->checksums;
	wire_seal(frame, len, &header);
}

bool
relay_output(struct totem *t, const struct totem_output *output, struct totem_output *ret)
{
	const uint32_t *to = output->to != nullptr ? output->to : t->peer_ids;
	const size_t count = output->to != nullptr ? output->to_count : t->peer_count - 1;
	struct relay *relay = &t->relay;
	struct wire_header header;

	if (output->kind != TOTEM_SEND
	    || wire_open(output->data, output->len, /* sealed= */ true, &header) != TOTEM_ACCEPTED
	    || header.third != 0 || header.type == WIRE_NOTICE
	    || (header.type == WIRE_PROBE && (header.flags & WIRE_FLAG_PATH) != 0))
		return false;
	while (relay->cursor < count) {
		const uint32_t node_id = to[relay->cursor++], slot = peer_slot(t, node_id);
		const struct bridge *b = &t->peer[slot == NO_SLOT ? SELF : slot].paths.bridge;
		const uint32_t via = b->via == 0 ? NO_SLOT : peer_slot(t, b->via);
		uint8_t *copy = relay->copies + relay->used;

		if (via == NO_SLOT || (b->misses == 0 && !output->urgent))
			continue;
		memcpy(copy, output->data, output->len);
		hop_seal(t, copy, output->len, header, WIRE_FLAG_RELAY, node_id);
		relay->used += output->len;
		if (relay->used + TOTEM_FRAME_BYTES_MAX > sizeof relay->copies)
			relay->used = 0;
		*ret = (struct totem_output) { .kind = TOTEM_SEND, .data = copy, .len = output->len,
		    .to = &b->via, .to_count = 1, .links = hop_links(t, via, header.type),
		    .urgent = output->urgent, .again = output->again, .flush = relay->used == 0 };
		return true;
	}
	relay->cursor = 0;
	return false;
}

/* A probe learns here which frames the second hop carries. */
static void
pass_on(struct totem *t, const struct wire_header *header, uint32_t to, const uint8_t *body,
    size_t len)
{
	const struct peer *peer = &t->peer[to];
	struct control control = send_begin(t, header->type, len);
	struct wire_path probe;

	if (control.frame == nullptr || !peer_was_heard(t, to)
	    || TOTEM_HEADER_BYTES + len > t->config.frame_bytes_max)
		return;
	memcpy(control.frame + TOTEM_HEADER_BYTES, body, len);
	if (header->type == WIRE_PROBE && (header->flags & WIRE_FLAG_BRIDGE_PROBE) != 0
	    && wire_path_get(body, len, &probe)) {
		probe.size = (uint16_t) least(probe.size,
		    route_frame_bytes(&t->routing, &peer->paths, /* confirmed= */ true));
		wire_path_put(&control.body, &probe);
	}
	len += TOTEM_HEADER_BYTES;
	hop_seal(t, control.frame, len, *header, WIRE_FLAG_BRIDGED, t->config.node_id);
	send_control(t, control.frame, len, &peer->node_id, 1)->links
	    = hop_links(t, to, header->type);
}

/* A daemon that has been in no ring with us must not displace the LEAVE of the last one that has,
 * because another member may still be bound to that one. */
void
relay_leave_keep(struct totem *t, uint32_t slot, const struct wire_header *header)
{
	struct leave *leave = &t->peer[slot].leave[t->peer[slot].committed_epoch == 0];

	leave->header = *header;
	leave->header.flags &= (uint16_t) ~WIRE_FLAG_BRIDGED;
	leave->header.body = nullptr;
	leave->len = least(header->len, sizeof leave->body);
	memcpy(leave->body, header->body, leave->len);
}

/* R3.  The receiver drops a LEAVE of another incarnation than the one that it knows. */
static void
leaves_pass_on(struct totem *t, uint32_t slot, uint32_t to)
{
	const struct peer *peer = &t->peer[slot];

	for (size_t i = 0; peer->ended && i < LEAVES_KEPT; i++)
		if (peer->leave[i].header.type == WIRE_LEAVE)
			pass_on(t, &peer->leave[i].header, to, peer->leave[i].body,
			    peer->leave[i].len);
}

void
relay_on_join(struct totem *t, uint32_t from)
{
	const struct row *row = &t->peer[from].row;
	const struct nodebits counted_on = nodebits_minus(row->ring_members, row->given_up);

	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (slot != from && nodebits_has(&counted_on, slot))
			leaves_pass_on(t, slot, from);
}

/* The ring may have formed before the LEAVE reached us, and a verdict ends no promise.  So we send
 * the holder heartbeats through the members in turn, until one of them answers with its LEAVE. */
void
relay_leave_ask(struct totem *t, uint32_t slot)
{
	const struct ring *ring = t->ours;
	struct peer *peer = &t->peer[slot];
	struct control control;

	if (!peer->is_said_ended || !t->config.stores_holders || ring->to_count == 0
	    || t->now_ns < peer->leave_asked_ns + RATE_LIMIT_NS)
		return;
	peer->leave_asked_ns = t->now_ns;
	control = send_begin(t, WIRE_HEARTBEAT, WIRE_RING_ID_BYTES);
	control.flags = WIRE_FLAG_RELAY;
	control.third = peer->node_id;
	wire_ring_id_put(&control.body, &ring->id);
	(void) send_to_one(t, &control,
	    ring->to[(ring->my_index + peer->leave_asks++) % ring->to_count]);
	t->stats.heartbeat_tx++;
}

/* The copies of one frame for different nodes have the same counter. */
enum totem_drop
relay_pass(struct totem *t, const struct wire_header *header, uint32_t from)
{
	const uint32_t to = peer_slot(t, header->third);

	if (to == SELF || to == from)
		return TOTEM_DROP_MALFORMED;
	if (to == NO_SLOT)
		return TOTEM_DROP_STATE;
	if (path_is_copy(&t->routing, &t->peer[from].paths, header->counter ^ (uint64_t) to << 56))
		return TOTEM_ACCEPTED;
	pass_on(t, header, to, header->body, header->len);
	if (header->type == WIRE_HEARTBEAT || header->type == WIRE_PROBE)
		leaves_pass_on(t, to, from);
	return TOTEM_ACCEPTED;
}

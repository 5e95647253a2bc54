/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The ring reports its losses to the link layer (exec/link/), and takes routes and sizes from it.
 */
#include "exec/totem/internal.h"

#define DOUBT_DATA_NS	(5 * MS_NS)	/* between two reports of lost data */

void
routing_doubt(struct totem *t, uint32_t slot, bool of_size)
{
	if (slot == SELF || slot == NO_SLOT)
		return;
	bridges_doubt(t, slot, 0);
	if (paths_doubt(&t->routing, &t->peer[slot].paths, of_size))
		t->timer[TIMER_PATHS] = t->now_ns;
}

/* A request does not say who asks.  The owner of the aru is the most likely one. */
void
routing_doubt_data(struct totem *t)
{
	const struct ring *ring = t->current;

	if (t->now_ns - t->doubt_ns < paced_ns(t, DOUBT_DATA_NS))
		return;
	t->doubt_ns = t->now_ns;
	routing_doubt(t, peer_slot(t, t->order.token.aru_owner), /* of_size= */ true);
	routing_doubt(t, ring->slot[t->doubt_count++ % ring->member_count], /* of_size= */ true);
}

/* A firewall on one link, or beside a bridge, may report a closed port, too. */
bool
routing_refused(struct totem *t, uint32_t slot, uint32_t link)
{
	struct paths *paths = &t->peer[slot].paths;
	const uint8_t usable = route_usable(&t->routing, paths);

	if (link >= TOTEM_LINKS_MAX || !links_has(usable, link) || paths->bridge.told != 0)
		return false;
	paths->closed |= (uint8_t) (1u << link);
	if ((paths->closed & usable) == usable)
		return true;
	routing_doubt(t, slot, /* of_size= */ false);
	return false;
}

static uint32_t
frame_bytes(const struct totem *t, const struct ring *ring, bool confirmed)
{
	uint32_t bytes = t->config.frame_bytes_max;

	for (size_t i = 0; i < ring->member_count; i++)
		if (ring->slot[i] != SELF)
			bytes = least(bytes, route_frame_bytes(&t->routing,
			    &t->peer[ring->slot[i]].paths, confirmed));
	return bytes;
}

void
routing_choose(struct totem *t)
{
	const struct paths *next = &t->peer[t->current->slot[ring_next(t->current)]].paths;
	const bool has_failed = (next->route & ~route_usable(&t->routing, next)) != 0;

	cs_assert(t->routing.member_count == t->current->to_count);
	/* The path of the token has failed, so it is repeated at once. */
	if (has_failed && t->timer[TIMER_TOKEN_RETRANSMIT] != NEVER)
		t->timer[TIMER_TOKEN_RETRANSMIT] = t->now_ns;
	routes_choose(&t->routing, t->stats.token_rx);
	t->current->pack_bytes = least(frame_bytes(t, t->current, /* confirmed= */ true),
	    t->current->frame_bytes - TOTEM_TAG_BYTES);
}

bool
size_needs_ring(const struct totem *t, const struct ring *ring, uint32_t seq)
{
	const struct store_frame frame = store_get(&ring->store, seq);

	return frame.origin == t->config.node_id
	    && frame.len > frame_bytes(t, ring, /* confirmed= */ false);
}

void
totem_links_set(struct totem *t, uint64_t now_ns, const struct totem_links *links)
{
	const uint8_t closed = routes_links_take(&t->routing, links);

	totem_time_peek(t, now_ns);
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		paths_forget(&t->peer[slot].paths, closed);
	if (!totem_is_running(t))
		return;
	routing_choose(t);
	t->timer[TIMER_PATHS] = t->now_ns;
}

void
totem_paths_test(struct totem *t)
{
	for (size_t i = 0; i < t->routing.member_count && links_are_several(t->routing.open); i++)
		t->routing.member[i]->doubted = true;
	t->timer[TIMER_PATHS] = t->now_ns;
}

struct totem_path
totem_path(const struct totem *t, uint32_t node_id, uint32_t link)
{
	const uint32_t slot = peer_slot(t, node_id);

	if (slot == NO_SLOT || link >= TOTEM_LINKS_MAX)
		return (struct totem_path) { .state = TOTEM_PATH_NONE };
	if (slot == SELF)
		return (struct totem_path) { .mtu = t->routing.links.link[link].mtu };
	if (!links_has(t->routing.open, link) || !nodebits_has(&t->ours->set, slot))
		return t->peer[slot].paths.link[link].shown;
	return path_show(&t->routing, &t->peer[slot].paths, link);
}

/* A token that is repeated goes over all links, and only tests those that are not in use. */
static bool
token_link_is_used(const struct totem *t, uint32_t link, uint32_t sender)
{
	uint32_t slot = peer_slot(t, sender);

	if (!totem_is_running(t) || slot == NO_SLOT)
		return false;
	if (slot == SELF)
		slot = t->current->slot[ring_next(t->current)];
	return links_has(t->peer[slot].paths.route, link);
}

enum frame_use
totem_frame_use(const struct totem *t, uint32_t link, const uint8_t *data, size_t len)
{
	struct wire_header header;

	/* The checksum is left to totem_datagram(). */
	if (wire_open(data, len, /* sealed= */ true, &header) != TOTEM_ACCEPTED)
		return FRAME_PING;
	if (header.type == WIRE_DATA || header.type == WIRE_BUNDLE)
		return FRAME_DATA;
	if (header.type == WIRE_TOKEN)
		return token_link_is_used(t, link, header.sender) ? FRAME_DATA : FRAME_PING;
	if (header.type == WIRE_PROBE && len >= TOTEM_FRAME_BYTES_NARROW)
		return FRAME_PMTU;
	return header.type == WIRE_PROBE_ACK ? FRAME_PONG : FRAME_PING;
}

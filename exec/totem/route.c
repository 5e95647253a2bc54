/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Chooses the links for data and tokens among the paths that work (path.h).
 */
#include "exec/totem/internal.h"

/* Version 0.1.0 has only its first link. */
uint8_t
route_links(const struct totem *t, uint32_t slot)
{
	const uint8_t open = t->routing.open;

	return !t->peer[slot].paths.is_old ? open : (uint8_t) (open & ~(open - 1));
}

uint8_t
route_usable(const struct totem *t, uint32_t slot)
{
	const uint8_t links = route_links(t, slot), usable = t->peer[slot].paths.usable & links;

	return usable != 0 ? usable : links;
}

bool
route_is_shaky(const struct totem *t, uint32_t slot)
{
	const struct paths *paths = &t->peer[slot].paths;

	for (uint32_t link = 0; paths->route >> link != 0; link++)
		if (links_has(paths->route, link)
		    && (paths->link[link].misses > 1 || paths->link[link].batch_from != 0))
			return true;
	return false;
}

/* The answer to a probe takes the quickest way back, so the way there counts twice. */
uint64_t
route_round_trip_ns(const struct totem *t, uint32_t slot)
{
	const uint8_t links = route_links(t, slot);
	uint64_t longest_ns = 0;

	for (uint32_t link = 0; links_are_several(links) && links >> link != 0; link++)
		longest_ns = ns_later(longest_ns, 2 * t->peer[slot].paths.link[link].round_trip_ns);
	return longest_ns;
}

static uint8_t
link_best(const struct totem *t, uint8_t links)
{
	const struct totem_link *local = t->config.links.link;
	uint32_t best = (uint32_t) __builtin_ctz(links);

	for (uint32_t link = best; links >> link != 0; link++)
		if (links_has(links, link) && local[link].priority > local[best].priority)
			best = link;
	return (uint8_t) (1u << best);
}

static uint8_t
link_in_turn(const struct totem *t, uint8_t links)
{
	for (uint64_t i = t->stats.token_rx % (uint64_t) __builtin_popcount(links); i > 0; i--)
		links &= (uint8_t) (links - 1);
	return (uint8_t) (links & ~(links - 1));
}

static uint8_t
links_avoid(uint8_t links, uint8_t bad)
{
	return (links & ~bad) != 0 ? links & (uint8_t) ~bad : links;
}

static uint8_t
route_of(const struct totem *t, uint32_t slot)
{
	const struct paths *paths = &t->peer[slot].paths;
	const uint8_t usable = route_usable(t, slot);
	uint8_t blocked = 0;

	if ((usable & paths->usable) == 0 || t->config.links.mode == TOTEM_ACTIVE)
		return usable;
	for (uint32_t link = 0; usable >> link != 0; link++)
		blocked |= (uint8_t) (size_is_blocked(t, slot, link) << link);
	return (t->config.links.mode == TOTEM_PASSIVE ? link_best : link_in_turn)(t,
	    links_avoid(links_avoid(usable, blocked), paths->lossy));
}

void
routes_choose(struct totem *t)
{
	struct ring *ring = totem_current(t);
	size_t count = 0;

	ring->routes_differ = false;
	for (size_t i = 0; i < ring->member_count; i++) {
		struct paths *paths = &t->peer[ring->slot[i]].paths;

		if (ring->slot[i] == SELF)
			continue;
		if ((paths->route & ~route_usable(t, ring->slot[i])) != 0
		    && i == ring_next(ring))
			retransmit_on_failover(t);
		ring->route[count] = paths->route = route_of(t, ring->slot[i]);
		ring->routes_differ |= ring->route[count++] != ring->route[0];
	}
	ring->pack_bytes = size_frame_bytes(t, ring, /* confirmed= */ true);
	if (ring->pack_bytes > ring->frame_bytes - TOTEM_TAG_BYTES)
		ring->pack_bytes = ring->frame_bytes - TOTEM_TAG_BYTES;
}

/* A firewall on one link may report a closed port, too. */
bool
route_refused(struct totem *t, uint32_t slot, uint32_t link)
{
	struct paths *paths = &t->peer[slot].paths;
	const uint8_t usable = route_usable(t, slot);

	if (link >= TOTEM_LINKS_MAX || !links_has(usable, link))
		return false;
	paths->closed |= (uint8_t) (1u << link);
	if ((paths->closed & usable) == usable)
		return true;
	paths_doubt(t, slot, /* of_size= */ false);
	return false;
}

/* Resets the paths of a closed link, but keeps their statistics. */
static void
link_forget(struct totem *t, uint32_t link)
{
	const uint8_t others = (uint8_t) ~(1u << link);

	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		struct paths *paths = &t->peer[slot].paths;
		struct path *path = &paths->link[link];

		path->shown.loss_permille = path->shown.mtu = 0;
		*path = (struct path) { .shown = path->shown };
		paths->usable &= others;
		paths->lossy &= others;
		paths->closed &= others;
	}
}

void
routes_links_take(struct totem *t, const struct totem_links *links)
{
	t->routing.open = 0;
	for (uint32_t link = 0; link < TOTEM_LINKS_MAX; link++) {
		if (links->link[link].mtu != 0)
			t->routing.open |= (uint8_t) (1u << link);
		else if (t->config.links.link[link].mtu != 0)
			link_forget(t, link);
	}
	t->config.links = *links;
}

void
totem_links_set(struct totem *t, uint64_t now_ns, const struct totem_links *links)
{
	t->now_ns = ns_later(t->now_ns, now_ns);
	routes_links_take(t, links);
	if (!totem_is_running(t))
		return;
	routes_choose(t);
	totem_timer_set(t, TIMER_PATHS, t->now_ns);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Chooses the links for data and tokens among the paths that work (link.h).
 */
#include "exec/link/internal.h"

/* All links count while none has answered. */
uint8_t
route_usable(const struct routing *r, const struct paths *paths)
{
	const uint8_t links = r->open, usable = paths->usable & links;

	return usable != 0 ? usable : links;
}

bool
route_is_shaky(const struct paths *paths)
{
	for (uint32_t link = 0; paths->route >> link != 0; link++)
		if (links_has(paths->route, link)
		    && (paths->link[link].misses > 1 || paths->link[link].batch_from != 0))
			return true;
	return false;
}

static uint8_t
link_best(const struct routing *r, uint8_t links)
{
	const struct totem_link *local = r->links.link;
	uint32_t best = (uint32_t) __builtin_ctz(links);

	for (uint32_t link = best; links >> link != 0; link++)
		if (links_has(links, link) && local[link].priority > local[best].priority)
			best = link;
	return (uint8_t) (1u << best);
}

static uint8_t
link_in_turn(uint64_t turn, uint8_t links)
{
	for (uint64_t i = turn % links_count(links); i > 0; i--)
		links &= (uint8_t) (links - 1);
	return (uint8_t) (links & ~(links - 1));
}

static uint8_t
links_avoid(uint8_t links, uint8_t bad)
{
	return (links & ~bad) != 0 ? links & (uint8_t) ~bad : links;
}

static uint8_t
route_of(const struct routing *r, const struct paths *paths, uint64_t turn)
{
	const uint8_t usable = route_usable(r, paths);
	uint8_t blocked = 0, late = 0, sound;

	/* One multicast is cheaper than a frame for each of the others. */
	if (bridge_is_alone(&paths->bridge) && !r->links.multicast)
		return 0;
	if ((usable & paths->usable) == 0 || r->links.mode == TOTEM_ACTIVE)
		return usable;
	for (uint32_t link = 0; usable >> link != 0; link++) {
		blocked |= (uint8_t) (size_is_blocked(r, &paths->link[link].size, link) << link);
		late |= (uint8_t) (paths->link[link].is_late << link);
	}
	sound = links_avoid(links_avoid(links_avoid(usable, blocked), paths->lossy), late);
	return r->links.mode == TOTEM_PASSIVE ? link_best(r, sound) : link_in_turn(turn, sound);
}

void
routes_choose(struct routing *r, uint64_t turn)
{
	r->routes_differ = false;
	for (size_t i = 0; i < r->member_count; i++) {
		r->route[i] = r->member[i]->route = route_of(r, r->member[i], turn);
		r->routes_differ |= r->route[i] != r->route[0];
	}
}

/* Reserve links count, because a frame that has its number must still fit after a failover. */
uint32_t
route_frame_bytes(const struct routing *r, const struct paths *paths, bool confirmed)
{
	const uint8_t links = bridge_is_alone(&paths->bridge) ? 0 : route_usable(r, paths);
	uint32_t bytes = r->frame_bytes_max;

	if (paths->bridge.misses > 0 && paths->bridge.bytes < bytes)
		bytes = paths->bridge.bytes;
	for (uint32_t link = 0; links >> link != 0; link++) {
		const uint32_t fits = size_fitting(r, &paths->link[link].size, link, confirmed);

		if (links_has(links, link) && fits < bytes)
			bytes = fits;
	}
	cs_assert(bytes >= TOTEM_FRAME_BYTES_NARROW);
	return bytes;
}

uint8_t
routes_links_take(struct routing *r, const struct totem_links *links)
{
	const uint8_t before = r->open;

	r->links = *links;
	r->open = 0;
	for (uint32_t link = 0; link < TOTEM_LINKS_MAX; link++)
		if (links->link[link].mtu != 0)
			r->open |= (uint8_t) (1u << link);
	return before & (uint8_t) ~r->open;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Finds the largest packet that a path carries, without help from ICMP (RFC 8899).  A size is used
 * only after a probe of that size was answered.  It fails when several such probes in a row are
 * lost while the small ones are answered.  The search tries the link's MTU, then that of Ethernet,
 * then that of the smallest frames, and then bisects.  Afterwards the probes test the size in use,
 * and further ones test one byte more.
 */
#include "exec/totem/internal.h"

#define MISSES		8u	/* so many that random loss does not lower a size */
#define RAISE_NS	(500 * MS_NS)

struct range {		/* the path's MTU is within it */
	uint32_t low, high;
};

static uint32_t
size_least(const struct totem *t, uint32_t link)
{
	return TOTEM_FRAME_BYTES_NARROW + t->config.links.link[link].overhead;
}

bool
size_is_blocked(const struct totem *t, uint32_t slot, uint32_t link)
{
	const uint32_t bad = t->peer[slot].paths.link[link].size.bad;

	return bad != 0 && bad <= size_least(t, link);
}

static struct range
range_of(const struct totem *t, uint32_t slot, uint32_t link)
{
	const struct totem_link *local = &t->config.links.link[link];
	const struct path_size *size = &t->peer[slot].paths.link[link].size;
	const uint32_t least = size_least(t, link);
	const uint32_t most = t->config.frame_bytes_max + local->overhead;
	struct range range = { size->good > least ? size->good : least, most };

	if (local->mtu < range.high)
		range.high = local->mtu > least ? local->mtu : least;
	if (size->bad != 0 && size->bad <= range.high)
		range.high = size->bad > least ? size->bad - 1 : least;
	if (range.low > range.high || t->config.links.fixed_size)
		range.low = range.high;
	return range;
}

uint32_t
size_tested(const struct totem *t, uint32_t slot, uint32_t link)
{
	const struct path_size *size = &t->peer[slot].paths.link[link].size;
	const struct range range = range_of(t, slot, link);

	if (t->config.links.fixed_size || size_is_blocked(t, slot, link))
		return 0;
	if (size->doubted)
		return range.low;
	if (size->bad != range.high + 1)
		return range.high;
	if (range.low < TOTEM_MTU_USUAL && TOTEM_MTU_USUAL <= range.high)
		return TOTEM_MTU_USUAL;
	return size->good == 0 ? range.low : (range.low + range.high + 1) / 2;
}

enum path_urge
size_urge(const struct totem *t, uint32_t slot, uint32_t link)
{
	const struct range range = range_of(t, slot, link);

	if (range.low < range.high && !t->peer[slot].paths.link[link].size.doubted)
		return URGE_WATCH;
	return t->peer[slot].paths.link[link].size.misses > 0 && size_tested(t, slot, link) != 0
	    ? URGE_DOUBT : URGE_CALM;
}

uint32_t
size_raise(struct totem *t, uint32_t slot, uint32_t link)
{
	struct path_size *size = &t->peer[slot].paths.link[link].size;

	if (size->bad == 0 || size->bad > t->config.links.link[link].mtu
	    || t->now_ns < size->raise_ns || size_urge(t, slot, link) != URGE_CALM)
		return 0;
	size->raise_ns = t->now_ns + paced_ns(t, RAISE_NS);
	return size->bad;
}

/* The limit may fall again during a search, which tests only larger sizes. */
void
size_doubt(struct totem *t, uint32_t slot)
{
	const uint8_t links = route_links(t, slot);

	for (uint32_t link = 0; links >> link != 0; link++) {
		struct path_size *size = &t->peer[slot].paths.link[link].size;
		const struct range range = range_of(t, slot, link);

		if (!links_has(links, link) || size->doubted || range.low >= range.high
		    || size->good <= size_least(t, link))
			continue;
		size->doubted = true;
		size->misses = 0;
	}
}

static void
size_tell(struct totem *t, uint32_t slot, uint32_t link)
{
	struct path *path = &t->peer[slot].paths.link[link];
	const struct range range = range_of(t, slot, link);
	const bool blocked = size_is_blocked(t, slot, link);
	const uint32_t limit = blocked || path->size.bad == range.high + 1 ? path->size.bad : 0;

	path->shown.mtu = blocked ? 0 : range.low;
	if (range.low < range.high || limit == path->size.told)
		return;
	path->size.told = limit;
	totem_notify_path(t, blocked ? TOTEM_NOTICE_PATH_BLOCKED : TOTEM_NOTICE_PATH_MTU, slot,
	    link, range.high);
}

void
size_on_answer(struct totem *t, uint32_t slot, const struct wire_path *answer)
{
	struct path_size *size = &t->peer[slot].paths.link[answer->link].size;
	const uint32_t tested = size_tested(t, slot, answer->link);
	const uint32_t before = range_of(t, slot, answer->link).low;
	const bool blocked = size_is_blocked(t, slot, answer->link);

	if (answer->large) {
		size->answered = answer->round;
		size->doubted &= answer->size < tested;
		size->misses = answer->size >= tested ? 0 : size->misses;
		size->good = answer->size > size->good ? answer->size : size->good;
		size->bad = answer->size >= size->bad ? 0 : size->bad;
	} else if (answer->size == tested && tested != 0 && seq_lt(size->answered, answer->round)
	    && ++size->misses == MISSES) {
		size->misses = 0;
		size->doubted = false;
		size->good = tested <= size->good ? 0 : size->good;
		size->bad = tested;
	}
	cs_assert(size->bad == 0 || size->good < size->bad);
	size_tell(t, slot, answer->link);
	if (range_of(t, slot, answer->link).low != before
	    || size_is_blocked(t, slot, answer->link) != blocked)
		routes_choose(t);
}

/* Reserve links count, because a frame that has its number must still fit after a failover. */
uint32_t
size_frame_bytes(const struct totem *t, const struct ring *ring, bool confirmed)
{
	uint32_t bytes = t->config.frame_bytes_max;

	for (size_t i = 0; i < ring->member_count; i++) {
		const uint32_t slot = ring->slot[i];
		const uint8_t links = slot == SELF ? 0 : route_usable(t, slot);

		for (uint32_t link = 0; links >> link != 0; link++) {
			const struct range range = range_of(t, slot, link);
			const bool narrow = t->peer[slot].paths.link[link].size.bad != 0;
			const uint32_t fits = (confirmed || narrow ? range.low : range.high)
			    - t->config.links.link[link].overhead;

			if (links_has(links, link) && fits < bytes)
				bytes = fits;
		}
	}
	cs_assert(bytes >= TOTEM_FRAME_BYTES_NARROW);
	return bytes;
}

/* Version 0.1.0 fills its frames to the size that the members have agreed on. */
uint32_t
size_offer(const struct totem *t, const struct ring *ring)
{
	const uint32_t bytes = size_frame_bytes(t, ring, /* confirmed= */ false) + TOTEM_TAG_BYTES;

	if (ring->level >= TOTEM_LEVEL_LINKS || bytes >= t->config.frame_bytes_max)
		return t->config.frame_bytes_max;
	return bytes > TOTEM_FRAME_BYTES_MIN ? bytes : TOTEM_FRAME_BYTES_MIN;
}

bool
size_needs_ring(const struct totem *t, const struct ring *ring, uint32_t seq)
{
	struct store_frame frame;

	return size_offer(t, ring) < ring->frame_bytes
	    || (store_get(&ring->store, seq, &frame) != NULL && frame.origin == t->config.node_id
	    && frame.len > size_frame_bytes(t, ring, /* confirmed= */ false));
}

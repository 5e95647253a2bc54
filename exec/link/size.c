/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Finds the largest packet that a path carries, without help from ICMP (RFC 8899).  A size is used
 * only after a probe of that size was answered.  It fails when several such probes in a row are
 * lost while the small ones are answered.  The search tries the link's MTU, then that of Ethernet,
 * then that of the smallest frames, and then bisects.  Afterwards the probes test the size in use,
 * and further ones test one byte more.
 */
#include "exec/link/internal.h"

#define SIZE_MISSES	8u	/* so many that random loss does not lower a size */
#define RAISE_NS	(500 * MS_NS)

struct range {		/* the path's MTU is within it */
	uint32_t low, high;
};

static uint32_t
size_least(const struct routing *r, uint32_t link)
{
	return TOTEM_FRAME_BYTES_NARROW + r->links.link[link].overhead;
}

bool
size_is_blocked(const struct routing *r, const struct path_size *size, uint32_t link)
{
	return size->bad != 0 && size->bad <= size_least(r, link);
}

static struct range
range_of(const struct routing *r, const struct path_size *size, uint32_t link)
{
	const struct totem_link *local = &r->links.link[link];
	const uint32_t least = size_least(r, link);
	const uint32_t most = r->frame_bytes_max + local->overhead;
	struct range range = { size->good > least ? size->good : least, most };

	if (local->mtu < range.high)
		range.high = local->mtu > least ? local->mtu : least;
	if (size->bad != 0 && size->bad <= range.high)
		range.high = size->bad > least ? size->bad - 1 : least;
	if (range.low > range.high || r->links.fixed_size)
		range.low = range.high;
	return range;
}

uint32_t
size_tested(const struct routing *r, const struct path_size *size, uint32_t link)
{
	const struct range range = range_of(r, size, link);

	if (r->links.fixed_size || size_is_blocked(r, size, link))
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
size_urge(const struct routing *r, const struct path_size *size, uint32_t link)
{
	const struct range range = range_of(r, size, link);

	if (range.low < range.high && !size->doubted)
		return URGE_WATCH;
	return size->misses > 0 && size_tested(r, size, link) != 0 ? URGE_DOUBT : URGE_CALM;
}

uint32_t
size_raise(const struct routing *r, struct path_size *size, uint32_t link)
{
	if (size->bad == 0 || size->bad > r->links.link[link].mtu
	    || r->now_ns < size->raise_ns || size_urge(r, size, link) != URGE_CALM)
		return 0;
	size->raise_ns = r->now_ns + paced_ns(r, RAISE_NS);
	return size->bad;
}

/* The limit may fall again during a search, which tests only larger sizes. */
void
size_doubt(const struct routing *r, struct paths *paths)
{
	const uint8_t links = r->open;

	for (uint32_t link = 0; links >> link != 0; link++) {
		struct path_size *size = &paths->link[link].size;
		const struct range range = range_of(r, size, link);

		if (!links_has(links, link) || size->doubted || range.low >= range.high
		    || size->good <= size_least(r, link))
			continue;
		size->doubted = true;
		size->misses = 0;
	}
}

static void
size_tell(const struct routing *r, struct path *path, uint32_t link, struct path_news *news)
{
	struct path_size *size = &path->size;
	const struct range range = range_of(r, size, link);
	const bool blocked = size_is_blocked(r, size, link);
	const uint32_t limit = blocked || size->bad == range.high + 1 ? size->bad : 0;

	path->shown.mtu = blocked ? 0 : range.low;
	if (range.low < range.high || limit == size->told)
		return;
	size->told = limit;
	news_add(news, blocked ? PATH_BLOCKED : PATH_MTU, link, range.high);
}

void
size_on_answer(const struct routing *r, struct path *path, const struct wire_path *answer,
    struct path_news *news)
{
	struct path_size *size = &path->size;
	const uint32_t tested = size_tested(r, size, answer->link);
	const uint32_t before = range_of(r, size, answer->link).low;
	const bool blocked = size_is_blocked(r, size, answer->link);

	if (answer->large) {
		size->answered = answer->round;
		size->doubted &= answer->size < tested;
		size->misses = answer->size >= tested ? 0 : size->misses;
		size->good = answer->size > size->good ? answer->size : size->good;
		size->bad = answer->size >= size->bad ? 0 : size->bad;
	} else if (answer->size == tested && tested != 0 && seq_lt(size->answered, answer->round)
	    && ++size->misses == SIZE_MISSES) {
		size->misses = 0;
		size->doubted = false;
		size->good = tested <= size->good ? 0 : size->good;
		size->bad = tested;
	}
	cs_assert(size->bad == 0 || size->good < size->bad);
	size_tell(r, path, answer->link, news);
	news->size_changed = range_of(r, size, answer->link).low != before
	    || size_is_blocked(r, size, answer->link) != blocked;
}

uint32_t
size_fitting(const struct routing *r, const struct path_size *size, uint32_t link, bool confirmed)
{
	const struct range range = range_of(r, size, link);

	return (confirmed || size->bad != 0 ? range.low : range.high)
	    - r->links.link[link].overhead;
}

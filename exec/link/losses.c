/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tells a peer that loses most probes from one that is slow or has had an outage.  A probe counts
 * as lost only when a later one is answered, so delays add no points.  An outage adds only few,
 * however long it was.  The points grow for good above about 60 % of loss.
 */
#include "exec/link/internal.h"

#define MISS_POINTS	2u
#define ANSWER_POINTS	3u
#define GAP_MISSES	6u
#define LOSSY_POINTS	30u
#define POINTS_MAX	48u

void
losses_on_answer(const struct routing *r, struct losses *losses, uint64_t number, uint64_t sent_ns)
{
	cs_assert(number <= losses->asked && sent_ns <= r->now_ns);
	if (number > losses->answered) {
		if (losses->answered != 0)
			losses->points += MISS_POINTS * ns_sooner(number - losses->answered - 1,
			    GAP_MISSES);
		losses->answered = number;
		losses->trip_ns = r->now_ns - sent_ns;
		losses->trip_until_ns = r->now_ns + losses->trip_ns + r->silence_ns;
	}
	losses->points = ns_sooner(ns_later(losses->points, ANSWER_POINTS) - ANSWER_POINTS,
	    POINTS_MAX);
	losses->is_lossy = losses->points >= (losses->is_lossy ? 1 : LOSSY_POINTS);
	if (losses->points > 0)
		return;
	losses->sound_ns = r->now_ns;
	losses->cost_ns = 0;
}

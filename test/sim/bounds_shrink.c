/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shrinks a bad day that fails.  It removes faults and nodes, and then rounds the numbers.  A step
 * is kept if the day still fails in the same way.
 */
#include <ctype.h>
#include <string.h>

#include "test/sim/bounds.h"

#define ROUNDS		3u
#define BOUND_BYTES	(sizeof "bound 1" - 1)

enum step {
	STEP_SPAN_HALF, STEP_SPAN_PART, STEP_CHANGE, STEP_RETURN, STEP_AMBUSH, STEP_OUTAGES,
	STEP_OUTAGE, STEP_IN, STEP_OUT, STEP_COST, STEP_BULK, STEP_LINKS, STEP_BYPASS, STEP_NODE,
	STEP_COUNT
};

struct shrinker {
	struct bad_day *day;
	struct verdict *verdict;
};

/* Compares the sentences up to the first comma.  Of their numbers only that of the bound counts. */
static bool
is_same_failure(const char *a, const char *b)
{
	if (strncmp(a, b, BOUND_BYTES) != 0)
		return false;
	while (*a != '\0' && *a != ',') {
		if (isdigit((unsigned char) *a))
			a++;
		else if (isdigit((unsigned char) *b))
			b++;
		else if (*a++ != *b++)
			return false;
	}
	return true;
}

static bool
is_kept(const struct shrinker *shrinker, const struct bad_day *smaller)
{
	struct verdict verdict;

	if (!bad_day_is_possible(smaller) || bad_day_passes(smaller, NULL, &verdict))
		return false;
	if (!is_same_failure(shrinker->verdict->what, verdict.what))
		return false;
	*shrinker->day = *smaller;
	*shrinker->verdict = verdict;
	return true;
}

static bool
cable_mend(struct cable *cable)
{
	const struct cable old = *cable;

	*cable = (struct cable) { .loss_ppm = 0 };
	return old.loss_ppm + old.delay_ns + old.bytes_per_ms + old.shared_ns != 0;
}

static bool
node_remove(struct bad_day *day)
{
	day->nodes--;
	day->sick -= day->sick == day->nodes;
	day->other -= day->other == day->nodes;
	day->bulk -= day->bulk == day->nodes;
	return true;
}

/* Returns false if the day has nothing that this step removes. */
static bool
step_take(struct bad_day *day, enum step step)
{
	const struct bad_day old = *day;

	switch (step) {
	case STEP_SPAN_HALF:
		day->span_ns = day->span_ns / 2 / SEC_NS * SEC_NS;
		return true;
	case STEP_SPAN_PART:
		day->span_ns = day->span_ns * 7 / 8 / SEC_NS * SEC_NS;
		return true;
	case STEP_CHANGE:
		day->change = CHANGE_NONE;
		day->ambush = TOTEM_IDLE;
		day->change_at_ns = day->down_ns = 0;
		return old.change != CHANGE_NONE;
	case STEP_RETURN:
		day->down_ns = 0;
		return old.down_ns != 0;
	case STEP_AMBUSH:
		day->ambush = TOTEM_IDLE;
		return old.ambush != TOTEM_IDLE;
	case STEP_OUTAGES:
		day->outage = OUTAGE_NONE;
		day->outages = day->outage_at_ns = day->outage_ns = day->between_ns = 0;
		return old.outages != 0;
	case STEP_OUTAGE:
		day->outages--;
		return old.outages > 1;
	case STEP_IN:
		return cable_mend(&day->in);
	case STEP_OUT:
		return cable_mend(&day->out);
	case STEP_COST:
		day->cost_ns = 0;
		return old.cost_ns != 0;
	case STEP_BULK:
		day->bulk_bytes = 0;
		return old.bulk_bytes != 0;
	case STEP_LINKS:
		day->links = 1;
		return old.links != 1;
	case STEP_BYPASS:
		day->bypass = false;
		return old.bypass;
	case STEP_NODE:
		return node_remove(day);
	case STEP_COUNT:
		break;
	}
	return false;
}

/* Rounds each time down to two digits, if the failure allows it. */
static void
times_round(const struct shrinker *shrinker)
{
	struct bad_day day = *shrinker->day;
	uint64_t *const times[] = {
		&day.delay_ns, &day.cost_ns, &day.in.delay_ns, &day.in.queue_ns, &day.in.shared_ns,
		&day.out.delay_ns, &day.out.queue_ns, &day.out.shared_ns, &day.outage_at_ns,
		&day.outage_ns, &day.between_ns, &day.change_at_ns, &day.down_ns,
	};

	for (size_t i = 0; i < sizeof times / sizeof times[0]; i++) {
		uint64_t unit = 1;

		day = *shrinker->day;
		while (*times[i] / unit >= 100)
			unit *= 10;
		if (*times[i] % unit == 0)
			continue;
		*times[i] -= *times[i] % unit;
		(void) is_kept(shrinker, &day);
	}
}

bool
bad_day_shrink(struct bad_day *day, struct verdict *verdict)
{
	const struct shrinker shrinker = { day, verdict };
	bool has_shrunk = true;

	if (bad_day_passes(day, NULL, verdict))
		return false;
	for (unsigned int round = 0; round < ROUNDS && has_shrunk; round++) {
		has_shrunk = false;
		for (enum step step = 0; step < STEP_COUNT; step++) {
			struct bad_day smaller = *day;

			while (step_take(&smaller, step) && is_kept(&shrinker, &smaller))
				has_shrunk = true;
		}
	}
	times_round(&shrinker);
	return true;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shrinks a bad day that fails.  It removes faults and nodes, and then rounds the numbers.  A step
 * is kept if the day still shows its worst violation.
 */
#include <ctype.h>
#include <string.h>

#include "test/sim/degraded/bounds_partial.h"

#define ROUNDS		3u

enum step {
	STEP_SPAN_HALF, STEP_SPAN_PART, STEP_CHANGE, STEP_RETURN, STEP_AMBUSH, STEP_LISTENER,
	STEP_LOSS, STEP_QUORUM, STEP_VOTES, STEP_BULK, STEP_LINKS, STEP_BYPASS, STEP_NODE,
	STEP_RESTART, STEP_NODE_OFF, STEP_MESSAGES, STEP_COUNT
};

enum cure {
	CURE_ALL, CURE_OUTAGES, CURE_OUTAGE, CURE_IN, CURE_OUT, CURE_COST, CURE_DEAF, CURE_MUTE,
	CURE_SIZES, CURE_COUNT
};

struct shrinker {
	struct bad_day *day;
	struct verdict *verdict;
};

/* Compares the sentences up to the first comma.  Their numbers do not count. */
static bool
is_same_text(const char *a, const char *b)
{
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
is_same_failure(const struct violation *a, const struct violation *b)
{
	if (a->kind != b->kind || a->bound != b->bound)
		return false;
	return is_same_text(a->first, b->first);
}

static bool
is_kept(const struct shrinker *shrinker, const struct bad_day *smaller)
{
	struct verdict verdict;

	if (!bad_day_is_possible(smaller) || bad_day_passes(smaller, nullptr, &verdict))
		return false;
	if (!is_same_failure(verdict_worst(shrinker->verdict), verdict_worst(&verdict)))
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
	const uint32_t last = --day->nodes - day->off_count;

	for (uint32_t i = 0; i < day->sick_count; i++)
		day->sick[i].node -= day->sick[i].node == last;
	day->other -= day->other == last;
	day->bulk -= day->bulk == last;
	day->restart_id -= day->restart_id == last + 1;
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
		day->change_at_ns = day->down_ns = day->listener_id = 0;
		return old.change != CHANGE_NONE;
	case STEP_RETURN:
		day->down_ns = 0;
		return old.down_ns != 0;
	case STEP_AMBUSH:
		day->ambush = TOTEM_IDLE;
		return old.ambush != TOTEM_IDLE;
	case STEP_LISTENER:
		day->listener_id = 0;
		return old.listener_id != 0;
	case STEP_LOSS:
		day->loss_ppm = 0;
		return old.loss_ppm != 0;
	case STEP_QUORUM:
		day->quorum = BAD_MAJORITY;
		day->breaker = 0;
		return old.quorum != BAD_MAJORITY;
	case STEP_VOTES:
		day->heavy = day->extra_votes = 0;
		return old.extra_votes != 0;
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
	case STEP_RESTART:
		day->restart_at_ns = day->restart_down_ns = day->restart_id = 0;
		return old.restart_id != 0;
	case STEP_NODE_OFF:
		day->nodes -= old.off_count != 0;
		day->off_count -= old.off_count != 0;
		return old.off_count != 0;
	case STEP_MESSAGES:
		day->message_bytes = 0;
		return old.message_bytes != 0;
	case STEP_COUNT:
		break;
	}
	return false;
}

/* Returns false if that sick node has nothing that this cure removes. */
static bool
cure_take(struct bad_day *day, uint32_t index, enum cure cure)
{
	struct sickness *sick = &day->sick[index];
	const struct sickness old = *sick;

	if (index >= day->sick_count)
		return false;
	switch (cure) {
	case CURE_ALL:
		day->sick_count--;
		memmove(sick, sick + 1, (day->sick_count - index) * sizeof *sick);
		return true;
	case CURE_OUTAGES:
		sick->outage = OUTAGE_NONE;
		sick->outages = sick->outage_at_ns = sick->outage_ns = sick->between_ns = 0;
		return old.outages != 0;
	case CURE_OUTAGE:
		sick->outages = sick->outages * 3 / 4;
		if (sick->outages < 2 && day->is_partial)
			sick->between_ns = sick->second_ns = 0;
		return old.outages > 1;
	case CURE_IN:
		return cable_mend(&sick->in);
	case CURE_OUT:
		return cable_mend(&sick->out);
	case CURE_COST:
		sick->cost_ns = 0;
		return old.cost_ns != 0;
	case CURE_DEAF:
	case CURE_MUTE:
		sick->outage = cure == CURE_DEAF ? OUTAGE_OUT : OUTAGE_IN;
		return day->is_partial && old.outage == OUTAGE_BOTH;
	case CURE_SIZES:
		sick->filter.bytes_min = sick->filter.bytes_max = 0;
		return (old.filter.bytes_min | old.filter.bytes_max) != 0;
	case CURE_COUNT:
		break;
	}
	return false;
}

/* Rounds a time of the shrinker's day down to two digits, if the failure allows it. */
static void
time_round(const struct shrinker *shrinker, uint64_t *time_ns)
{
	const uint64_t old_ns = *time_ns;
	uint64_t unit = 1;
	struct bad_day rounded;

	while (old_ns / unit >= 100)
		unit *= 10;
	if (old_ns % unit == 0)
		return;
	*time_ns -= old_ns % unit;
	rounded = *shrinker->day;
	*time_ns = old_ns;
	(void) is_kept(shrinker, &rounded);
}

static void
times_round(const struct shrinker *shrinker)
{
	struct bad_day *day = shrinker->day;

	time_round(shrinker, &day->delay_ns);
	time_round(shrinker, &day->change_at_ns);
	time_round(shrinker, &day->down_ns);
	time_round(shrinker, &day->restart_at_ns);
	time_round(shrinker, &day->restart_down_ns);
	for (struct sickness *sick = day->sick; sick < day->sick + day->sick_count; sick++) {
		uint64_t *const times[] = {
			&sick->at_ns, &sick->cost_ns, &sick->in.delay_ns, &sick->in.queue_ns,
			&sick->in.shared_ns, &sick->out.delay_ns, &sick->out.queue_ns,
			&sick->out.shared_ns, &sick->outage_at_ns, &sick->outage_ns,
			&sick->between_ns, &sick->second_ns, &sick->write_ns,
		};

		for (size_t i = 0; i < sizeof times / sizeof times[0]; i++)
			time_round(shrinker, times[i]);
	}
}

/* Lets each kind of frame pass the filter of that sick node, if the failure stays. */
static void
kinds_reduce(const struct shrinker *shrinker, uint32_t index)
{
	for (uint32_t type = WIRE_DATA; type < WIRE_TYPE_END; type++) {
		struct bad_day smaller = *shrinker->day;
		struct filter *filter = &smaller.sick[index].filter;
		const uint32_t kinds = filter->kinds != 0 ? filter->kinds : KINDS_ALL;

		filter->kinds = kinds & ~KIND(type);
		if (filter->kinds != kinds && filter->kinds != 0)
			(void) is_kept(shrinker, &smaller);
	}
}

/* Returns whether the day has become smaller. */
static bool
round_take(const struct shrinker *shrinker)
{
	bool has_shrunk = false;

	for (enum step step = 0; step < STEP_COUNT; step++) {
		struct bad_day smaller = *shrinker->day;

		while (step_take(&smaller, step) && is_kept(shrinker, &smaller))
			has_shrunk = true;
	}
	for (enum cure cure = 0; cure < CURE_COUNT; cure++)
		for (uint32_t i = 0; i < shrinker->day->sick_count; i++) {
			struct bad_day smaller = *shrinker->day;

			while (cure_take(&smaller, i, cure) && is_kept(shrinker, &smaller))
				has_shrunk = true;
		}
	return has_shrunk;
}

bool
bad_day_shrink(struct bad_day *day, struct verdict *verdict)
{
	const struct shrinker shrinker = { day, verdict };

	if (bad_day_passes(day, nullptr, verdict))
		return false;
	for (unsigned int round = 0; round < ROUNDS && round_take(&shrinker); round++)
		continue;
	for (uint32_t i = 0; i < day->sick_count && day->is_partial; i++)
		if (day->sick[i].outage != OUTAGE_DISK)
			kinds_reduce(&shrinker, i);
	times_round(&shrinker);
	return true;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * "stats.latency.*": how long messages of this node take from sending to delivery here.
 */
#include <stddef.h>

#include "exec/stats/stats_internal.h"

static uint64_t
counter(const void *of, size_t at)
{
	const struct stats *stats = of;

	if (stats->from.latency == nullptr)
		return 0;
	return stats_counter_at(stats->from.latency, at)
	    - stats_counter_at(&stats->latency_base, at);
}

static uint64_t
sum_us(const void *of, size_t at)
{
	return counter(of, at) / 1000;
}

#define BUCKET(n, name) \
	{ name, CS_VALUE_UINT64, counter, offsetof(struct latency, bucket[n]) }

static_assert(LATENCY_BUCKETS == 26, "each bucket has a row");
static const struct stats_row rows[] = {
	BUCKET(25, "longer"),
	{ "samples", CS_VALUE_UINT64, counter, offsetof(struct latency, count) },
	{ "sum_us", CS_VALUE_UINT64, sum_us, offsetof(struct latency, sum_ns) },
	BUCKET(0, "us_00000001"),
	BUCKET(1, "us_00000002"),
	BUCKET(2, "us_00000004"),
	BUCKET(3, "us_00000008"),
	BUCKET(4, "us_00000016"),
	BUCKET(5, "us_00000032"),
	BUCKET(6, "us_00000064"),
	BUCKET(7, "us_00000128"),
	BUCKET(8, "us_00000256"),
	BUCKET(9, "us_00000512"),
	BUCKET(10, "us_00001024"),
	BUCKET(11, "us_00002048"),
	BUCKET(12, "us_00004096"),
	BUCKET(13, "us_00008192"),
	BUCKET(14, "us_00016384"),
	BUCKET(15, "us_00032768"),
	BUCKET(16, "us_00065536"),
	BUCKET(17, "us_00131072"),
	BUCKET(18, "us_00262144"),
	BUCKET(19, "us_00524288"),
	BUCKET(20, "us_01048576"),
	BUCKET(21, "us_02097152"),
	BUCKET(22, "us_04194304"),
	BUCKET(23, "us_08388608"),
	BUCKET(24, "us_16777216"),
};

int
stats_latency_provide(struct stats *stats)
{
	return stats_provide(stats, "stats.latency.", rows, sizeof rows / sizeof rows[0]);
}

void
stats_latency_clear(struct stats *stats)
{
	if (stats->from.latency != nullptr)
		stats->latency_base = *stats->from.latency;
}

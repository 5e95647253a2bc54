/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shows that a run of `bounds` reports the violations that follow its first one.  It isolates
 * nodes without telling the checkers, so it needs no bug in the product.
 */
#include "test/sim/bounds_run.h"

#define SICK_NODE	0u
#define HEALTHY_NODE	1u
#define ISOLATION_NS	(6 * SEC_NS)

void __real_waits_check(struct run *run);
void __wrap_waits_check(struct run *run);

static unsigned int failed_count;

static void
node_isolate(struct run *run, uint32_t node, uint64_t from_ns)
{
	const uint64_t at_ns = run->sim->now_ns - run->begun_ns;
	struct host *host = &run->sim->host[node];

	host->deaf = host->mute = at_ns >= from_ns && at_ns < from_ns + ISOLATION_NS;
}

/* Runs in each tick. */
void
__wrap_waits_check(struct run *run)
{
	node_isolate(run, SICK_NODE, SEC_NS);
	node_isolate(run, HEALTHY_NODE, 15 * SEC_NS);
	__real_waits_check(run);
}

static void
expect(const char *text, bool holds)
{
	printf("%s - %s\n", holds ? "ok" : "not ok", text);
	failed_count += !holds;
}

static bool
is_reported_once(const struct verdict *verdict, enum violation_kind kind, uint32_t node)
{
	size_t count = 0;

	for (size_t i = 0; i < verdict->count; i++)
		count += verdict->list[i].kind == kind && (verdict->list[i].nodes >> node & 1) != 0;
	return count == 1;
}

int
main(void)
{
	const struct bad_day day = { .seed = 1, .nodes = 5, .links = 1, .silence_ns = 2 * SEC_NS,
	    .span_ns = 30 * SEC_NS, .delay_ns = 100 * US_NS, .gap_ns = 500 * MS_NS,
	    .demands_usual = true, .sick_count = 1, .sick[0].node = SICK_NODE };
	struct bad_day small = day;
	struct verdict verdict;

	expect("the day fails", !bad_day_passes(&day, NULL, &verdict));
	verdict_print(&verdict, "#");
	expect("the exclusion of the sick node is reported",
	    is_reported_once(&verdict, VIOLATION_SICK_EXCLUDED, SICK_NODE));
	expect("its missing leases are reported",
	    is_reported_once(&verdict, VIOLATION_LEASE_FOR_SICK, SICK_NODE));
	expect("the later exclusion of a healthy node is reported",
	    is_reported_once(&verdict, VIOLATION_HEALTHY_EXCLUDED, HEALTHY_NODE));
	expect("its wait is reported", is_reported_once(&verdict, VIOLATION_WAIT, HEALTHY_NODE));
	expect("the day shrinks", bad_day_shrink(&small, &verdict) && small.span_ns < day.span_ns);
	expect("the smaller day keeps the worst violation",
	    is_reported_once(&verdict, VIOLATION_HEALTHY_EXCLUDED, HEALTHY_NODE));
	return failed_count != 0;
}

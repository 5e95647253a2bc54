/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shows that a run of `bounds` reports the violations that follow its first one, and that each
 * check of partial faults can fail.  It isolates nodes without telling the checkers, so it needs no
 * bug in the product.
 */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "test/sim/degraded/bounds_run.h"

#define SICK_NODE	0u
#define HEALTHY_NODE	1u
#define ISOLATION_NS	(6 * SEC_NS)

void __real_waits_check(struct run *run);
void __wrap_waits_check(struct run *run);

static unsigned int failed_count;
static void (*sabotage)(struct run *run);

static void
node_isolate(struct run *run, uint32_t node, uint64_t from_ns)
{
	const uint64_t at_ns = run->sim->now_ns - run->begun_ns;
	struct host *host = &run->sim->host[node];

	host->deaf = host->mute = at_ns >= from_ns && at_ns < from_ns + ISOLATION_NS;
}

static void
sick_isolate(struct run *run)
{
	node_isolate(run, SICK_NODE, SEC_NS);
}

static void
both_isolate(struct run *run)
{
	sick_isolate(run);
	node_isolate(run, HEALTHY_NODE, 15 * SEC_NS);
}

static void
nothing_harm(struct run *)
{
}

static void
sick_quarantine(struct run *run)
{
	if (run->sim->now_ns == run->begun_ns + SEC_NS)
		quarantine_notice(run->sim, &run->sim->host[HEALTHY_NODE], &(struct totem_output) {
		    .notice = TOTEM_NOTICE_UNANSWERED, .node = SICK_NODE + 1,
		    .value = 5 * SEC_NS });
}

static void
sick_bypass(struct run *run)
{
	for (uint32_t i = 0; i < run->day->nodes; i++)
		sick_allow(run->sim, &run->sim->host[i], true);
	sick_isolate(run);
}

/* Runs in each tick. */
void
__wrap_waits_check(struct run *run)
{
	sabotage(run);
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

static void
ordinary_day_test(void)
{
	const struct bad_day day = { .seed = 1, .nodes = 5, .links = 1, .silence_ns = 2 * SEC_NS,
	    .span_ns = 30 * SEC_NS, .delay_ns = 100 * US_NS, .gap_ns = 500 * MS_NS,
	    .demands_usual = true, .sick_count = 1, .sick[0].node = SICK_NODE };
	struct bad_day small = day;
	struct verdict verdict;

	sabotage = both_isolate;
	expect("the day fails", !bad_day_passes(&day, nullptr, &verdict));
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
}

/* The filter of this day matches no frame that the nodes send. */
static struct bad_day
partial_day(uint32_t nodes, uint32_t off_count, uint64_t outage_ns)
{
	return (struct bad_day) { .seed = 1, .nodes = nodes, .off_count = off_count, .links = 1,
	    .is_partial = true, .silence_ns = 2 * SEC_NS, .span_ns = 24 * SEC_NS,
	    .delay_ns = 100 * US_NS, .gap_ns = 500 * MS_NS, .demands_usual = true, .sick_count = 1,
	    .sick[0] = { .node = SICK_NODE, .at_ns = SEC_NS / 2, .outage = OUTAGE_BOTH,
	    .outages = 1, .outage_ns = outage_ns, .filter.kinds = KIND(WIRE_NOTICE) } };
}

static const struct verdict *
verdict_of(struct bad_day day, void (*harm)(struct run *run))
{
	static struct verdict verdict;

	sabotage = harm;
	(void) bad_day_passes(&day, nullptr, &verdict);
	verdict_print(&verdict, "#");
	return &verdict;
}

static void
short_fault_test(void)
{
	const struct bad_day day = partial_day(5, 0, SEC_NS);
	const struct verdict *verdict = verdict_of(day, nothing_harm);

	expect("a harmless filter passes", verdict->count == 0);
	verdict = verdict_of(day, both_isolate);
	expect("an exclusion for a short fault is reported",
	    is_reported_once(verdict, VIOLATION_SICK_EXCLUDED, SICK_NODE));
	expect("so is the loss of quorum",
	    is_reported_once(verdict, VIOLATION_LEASE_FOR_SICK, SICK_NODE));
	expect("so is the exclusion of a healthy node",
	    is_reported_once(verdict, VIOLATION_HEALTHY_EXCLUDED, HEALTHY_NODE));
	expect("so is its wait", is_reported_once(verdict, VIOLATION_WAIT, HEALTHY_NODE));
}

static void
lasting_fault_test(void)
{
	const struct verdict *verdict = verdict_of(partial_day(3, 0, 7 * SEC_NS), sick_isolate);

	expect("a lasting fault may exclude a node that is not needed",
	    verdict->count == 0 && verdict->figures.excluded == 1u << SICK_NODE);
	verdict = verdict_of(partial_day(3, 0, 3 * SEC_NS), sick_isolate);
	expect("a late recovery counts as a missed limit, and not as an exclusion",
	    verdict->count == 1 && verdict->list->kind == VIOLATION_RECOVERY
	    && verdict_misses_limit(verdict) && !verdict_has_exclusion(verdict));
	verdict = verdict_of(partial_day(3, 1, 3 * SEC_NS), sick_isolate);
	expect("the exclusion of a needed node is reported",
	    is_reported_once(verdict, VIOLATION_NEEDED_EXCLUDED, SICK_NODE));
	expect("so is its late return",
	    is_reported_once(verdict, VIOLATION_READMISSION, SICK_NODE));
	verdict = verdict_of(partial_day(3, 1, 3 * SEC_NS), sick_quarantine);
	expect("the quarantine of a needed node counts as an exclusion",
	    is_reported_once(verdict, VIOLATION_NEEDED_QUARANTINED, SICK_NODE)
	    && verdict_has_exclusion(verdict) && !verdict_misses_limit(verdict));
}

static void
delivery_test(void)
{
	struct bad_day day = partial_day(3, 0, 7 * SEC_NS);

	day.silence_ns = 8 * SEC_NS;
	expect("a delivery past a member is reported",
	    is_reported_once(verdict_of(day, sick_bypass), VIOLATION_OVERTAKEN, SICK_NODE));
}

/* Returns whether the script of that day can be read, and gives the same day. */
static bool
script_keeps(const struct bad_day *day)
{
	char path[] = "bounds_selftest.XXXXXX";
	FILE *out = fdopen(mkstemp(path), "w");
	struct bad_day again;
	bool is_read;

	if (out == nullptr)
		abort();
	bad_day_write(day, "\n", out);
	is_read = fclose(out) == 0 && bad_script_read(path, &again);
	(void) unlink(path);
	return is_read && again.span_ns == day->span_ns && again.off_count == day->off_count
	    && again.restart_at_ns == day->restart_at_ns && again.sick_count == day->sick_count
	    && memcmp(&again.sick->filter, &day->sick->filter, sizeof again.sick->filter) == 0;
}

static void
scripts_test(void)
{
	bool are_kept = true;

	for (uint64_t seed = 1; seed <= 1000 && are_kept; seed++) {
		const struct bad_day day = bad_day_draw_partial(seed);

		are_kept = script_keeps(&day);
	}
	expect("drawn partial days can be written and read", are_kept);
}

int
main(void)
{
	ordinary_day_test();
	short_fault_test();
	lasting_fault_test();
	delivery_test();
	scripts_test();
	return failed_count != 0;
}

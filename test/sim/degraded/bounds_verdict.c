/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Collects and prints the violations of a bad day.  The checkers report a violation in each tick
 * and for each pair of nodes, so reports of the same kind and bound are merged.
 */
#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>

#include "test/sim/degraded/bounds_run.h"

static const char *const kind_names[VIOLATION_KINDS] = {
	[VIOLATION_PROPERTY] = "run aborted",
	[VIOLATION_PROMISE] = "promise broken",
	[VIOLATION_HEALTHY_EXCLUDED] = "healthy node excluded",
	[VIOLATION_SICK_EXCLUDED] = "sick node excluded",
	[VIOLATION_SICK_DROPPED] = "merge without quorum drops sick node",
	[VIOLATION_NEEDED_EXCLUDED] = "needed node excluded",
	[VIOLATION_NEEDED_QUARANTINED] = "needed node quarantined",
	[VIOLATION_OVERTAKEN] = "delivery passes a member",
	[VIOLATION_FAULTY_RETURN] = "node returns during its fault",
	[VIOLATION_HEALTHY_LEASE] = "no lease between healthy nodes",
	[VIOLATION_LEASE_FROM_SICK] = "no lease from sick node",
	[VIOLATION_LEASE_FOR_SICK] = "no lease for sick node",
	[VIOLATION_READMISSION] = "needed node returns late",
	[VIOLATION_RECOVERY] = "late recovery",
	[VIOLATION_WAIT] = "wait too long",
	[VIOLATION_WAIT_SUM] = "sum of waits too long",
	[VIOLATION_FLAPPING] = "flapping node stalls the ring again",
	[VIOLATION_BYPASS] = "bypass delays sick node",
};

static struct violation *
violation_find(const struct run *run, enum violation_kind kind, int bound)
{
	struct verdict *verdict = run->verdict;

	for (struct violation *v = verdict->list; v < verdict->list + verdict->count; v++)
		if (v->kind == kind && v->bound == bound && v->variant == run->variant)
			return v;
	return nullptr;
}

struct violation *
violation_note(const struct run *run, enum violation_kind kind, int bound, uint32_t nodes,
    const char *format, ...)
{
	struct violation *v = violation_find(run, kind, bound);
	va_list arguments;

	if (v != nullptr) {
		v->nodes |= nodes;
		return v;
	}
	if (run->verdict->count == VIOLATIONS_MAX)
		abort();
	v = &run->verdict->list[run->verdict->count++];
	*v = (struct violation) { .kind = kind, .bound = bound, .variant = run->variant,
	    .nodes = nodes };
	va_start(arguments, format);
	(void) vsnprintf(v->first, sizeof v->first, format, arguments);
	va_end(arguments);
	if (run->sim != nullptr) {
		v->first_ns = run->sim->now_ns;
		record_note(run->sim, "violation: %s", v->first);
	}
	return v;
}

void
violation_tick(const struct run *run, struct violation *v)
{
	if (v->tick_ns != run->sim->now_ns)
		v->excess_ns += TICK_NS;
	v->tick_ns = run->sim->now_ns;
}

const struct violation *
verdict_worst(const struct verdict *verdict)
{
	const struct violation *worst = verdict->list;

	for (size_t i = 1; i < verdict->count; i++)
		if (verdict->list[i].kind < worst->kind)
			worst = &verdict->list[i];
	return worst;
}

static bool
verdict_has(const struct verdict *verdict, enum violation_kind first, enum violation_kind last)
{
	for (size_t i = 0; i < verdict->count; i++)
		if (verdict->list[i].kind >= first && verdict->list[i].kind <= last)
			return true;
	return false;
}

bool
verdict_has_exclusion(const struct verdict *verdict)
{
	return verdict_has(verdict, VIOLATION_HEALTHY_EXCLUDED, VIOLATION_NEEDED_QUARANTINED);
}

bool
verdict_misses_limit(const struct verdict *verdict)
{
	return verdict_has(verdict, VIOLATION_READMISSION, VIOLATION_BYPASS);
}

/* The lists of known failures hold the text before the parenthesis. */
static void
violation_print(const struct violation *v)
{
	if (v->bound != 0)
		printf("bound %d: ", v->bound);
	else
		printf("ring: ");
	printf("%s", kind_names[v->kind]);
	if (v->nodes != 0)
		printf(", node");
	for (uint32_t i = 0; i < BAD_NODES_MAX; i++)
		if ((v->nodes >> i & 1) != 0)
			printf(" %u", i + 1);
	if (v->excess_ns != 0)
		printf(", %" PRIu64 " s", (v->excess_ns + SEC_NS - 1) / SEC_NS);
	if ((v->variant & VARIANT_NO_BYPASS) != 0)
		printf(", bypass off");
	if ((v->variant & VARIANT_LATER_DRAW) != 0)
		printf(", later draw");
	printf(" (%s", v->first);
	if (v->first_ns != 0)
		printf(", at %" PRIu64 " ms", v->first_ns / MS_NS);
	printf(")\n");
}

void
verdict_print(const struct verdict *verdict, const char *prefix)
{
	for (size_t i = 0; i < verdict->count; i++) {
		printf("%s VIOLATED ", prefix);
		violation_print(&verdict->list[i]);
	}
}

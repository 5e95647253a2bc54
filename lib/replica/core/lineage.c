/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Says which view has appended which entries of a log.  All members of a view get the same commands
 * behind the same beginning.  So two logs are equal up to an entry that one view gave to both.
 */
#include "lib/replica/core/parts.h"

void
lineage_end_at(struct lineage *lineage, uint64_t end, uint64_t term)
{
	if (lineage->count == 0)
		lineage->run[lineage->count++] = (struct wire_run) { .term = term };
	lineage->run[lineage->count - 1].end = end;
}

/* Logs part behind the place where all voters last met, so the runs that follow it are kept. */
void
lineage_continue(struct lineage *lineage, uint64_t start, uint64_t id, uint64_t term)
{
	struct wire_run *run = lineage->run;

	assert(lineage->count <= WIRE_RUNS && id != 0);
	if (lineage->count > 0 && run[lineage->count - 1].start >= start)
		lineage->count--;
	if (lineage->count == WIRE_RUNS) {
		const uint32_t drop = run[0].end < lineage->met ? 0 : WIRE_RUNS / 2;

		memmove(run + drop, run + drop + 1, (--lineage->count - drop) * sizeof *run);
	}
	run[lineage->count++] = (struct wire_run) { start, INT64_MAX, id, term };
}

void
lineage_skip(struct lineage *lineage, uint64_t index, uint64_t id, uint64_t term)
{
	while (lineage->count > 0 && lineage->run[lineage->count - 1].start >= index)
		lineage->count--;
	for (uint32_t i = 0; i < lineage->count; i++)
		lineage->run[i].end = least(lineage->run[i].end, index);
	lineage->met = least(lineage->met, index);
	lineage_continue(lineage, index, id << 2 | 2, term);
}

uint64_t
lineage_skipped(const struct lineage *lineage, uint64_t term)
{
	for (const struct wire_run *run = lineage->run; run < lineage->run + lineage->count; run++)
		if (run->id != 0 && run->id % 2 == 0 && run->term > term)
			return run->start + 1;
	return NEVER;
}

/* A run without an id comes from a directory of version 0.2.0.  It has no entry from a view after
 * its own last one. */
static bool
runs_differ(const struct wire_run *a, const struct wire_run *b)
{
	if (a->id != 0 && b->id != 0)
		return a->id != b->id;
	return a->id != 0 ? a->term > b->term : b->id != 0 && b->term > a->term;
}

struct overlap
lineage_compare(const struct lineage *a, const struct lineage *b)
{
	const struct wire_run *x = a->run, *y = b->run;
	struct overlap overlap = {};

	if (a->count == 0 || b->count == 0)
		return overlap;
	overlap.possible = least(x[a->count - 1].end, y[b->count - 1].end);
	while (x < a->run + a->count && y < b->run + b->count) {
		const uint64_t from = most(x->start, y->start), to = least(x->end, y->end);
		const bool known = x->id != 0 && y->id != 0;

		if (from < to && runs_differ(x, y)) {
			overlap.possible = from;
			break;
		}
		if (from < to)
			overlap.trusted = to;
		if (from < to && known)
			overlap.proven = to;
		if (x->end <= y->end)
			x++;
		else
			y++;
	}
	return overlap;
}

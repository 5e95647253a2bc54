/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The checker of histories.  It knows nothing of the protocol.
 */
#include <stdlib.h>

#include "test/replica/history.h"

static int
compare(uint64_t a, uint64_t b)
{
	return (a > b) - (a < b);
}

/* The order of the object: at each place the command, and then the reads. */
static int
by_place(const void *left, const void *right)
{
	const struct fact *a = left, *b = right;

	return a->object.place != b->object.place ? compare(a->object.place, b->object.place)
	    : compare(a->kind, b->kind);
}

static int
by_id(const void *left, const void *right)
{
	const struct fact *a = left, *b = right;

	return a->command.id != b->command.id ? compare(a->command.id, b->command.id)
	    : compare(a->kind, b->kind);
}

static int
by_begin(const void *left, const void *right)
{
	return compare(((const struct fact *) left)->command.begin_ns,
	    ((const struct fact *) right)->command.begin_ns);
}

static const char *
order_check(const struct fact *facts, size_t count)
{
	struct object object = { 0, 0 };
	uint64_t begun_ns = 0;		/* the last beginning of what comes earlier in the order */
	uint64_t reads_ns = 0;		/* the same with the reads at this place */

	for (const struct fact *fact = facts; fact < facts + count; fact++) {
		if (fact->kind > FACT_READ)
			continue;
		if (fact->kind != FACT_READ && fact->object.place != object.place) {
			object_apply(&object, fact->command.id);
			begun_ns = reads_ns;
			if (fact->command.begin_ns > begun_ns)
				begun_ns = reads_ns = fact->command.begin_ns;
		}
		if (fact->object.place != object.place || fact->object.hash != object.hash)
			return "one order: replicas differ, or an applied command was lost";
		if (fact->kind != FACT_APPLY && fact->end_ns < begun_ns)
			return "real time: an operation missed one that had ended before it began";
		if (fact->command.begin_ns > reads_ns)
			reads_ns = fact->command.begin_ns;
	}
	return nullptr;
}

static const char *
commands_check(const struct fact *facts, size_t count)
{
	const struct fact *last = nullptr;

	for (const struct fact *fact = facts; fact < facts + count; fact++) {
		const bool same = last != nullptr && last->command.id == fact->command.id;

		if (fact->kind == FACT_NOT_APPLIED && same)
			return "outcome: a command was applied, and reported as not applied";
		if (fact->kind > FACT_WRITE)
			continue;
		if (same && last->object.place != fact->object.place)
			return "once: a command was applied twice";
		if (last != nullptr && last->command.id >> 32 == fact->command.id >> 32
		    && last->object.place > fact->object.place)
			return "sender's order: a command has passed an earlier one";
		last = fact;
	}
	return nullptr;
}

static const char *
leaders_check(const struct fact *facts, size_t count)
{
	const struct fact *last = nullptr;
	uint64_t end_ns = 0;

	for (const struct fact *fact = facts; fact < facts + count; fact++) {
		const bool other = last != nullptr && last->command.id != fact->command.id;

		if (fact->kind == FACT_RESIGN && !other)
			end_ns = 0;
		if (fact->kind != FACT_LEAD)
			continue;
		if (other && fact->command.begin_ns < end_ns)
			return "one leader: two replicas led at the same time";
		if (last != nullptr && fact->object.place < last->object.place + other)
			return "terms: the term of a leader has not grown";
		if (fact->end_ns > end_ns)
			end_ns = fact->end_ns;
		last = fact;
	}
	return nullptr;
}

const char *
history_check(struct fact *facts, size_t count)
{
	const char *violated;

	if (count == 0)
		return nullptr;
	qsort(facts, count, sizeof *facts, by_id);
	violated = commands_check(facts, count);
	if (violated != nullptr)
		return violated;
	qsort(facts, count, sizeof *facts, by_place);
	violated = order_check(facts, count);
	if (violated != nullptr)
		return violated;
	qsort(facts, count, sizeof *facts, by_begin);
	return leaders_check(facts, count);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The counters of checks and exemptions.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "test/support/tally.h"

#define ROWS_MAX	512u

struct tally_row {
	const struct tally_place *place;	/* the first one with this name */
	bool counted;				/* in the present run */
};

/* All processes of a sweep share this. */
struct tally_sums {
	alignas(8) uint64_t runs;
	alignas(8) uint64_t runs_of_row[ROWS_MAX];
};

/* The linker defines these.  They are NULL in a program without places. */
extern struct tally_place *places_first[] __asm__("__start_tally_places") __attribute__((weak));
extern struct tally_place *places_end[] __asm__("__stop_tally_places") __attribute__((weak));

static struct tally_row rows[ROWS_MAX];
static size_t row_count;
static struct tally_sums *sums;

static int
place_compare(const void *left, const void *right)
{
	const struct tally_place *a = *(struct tally_place *const *) left;
	const struct tally_place *b = *(struct tally_place *const *) right;

	if (a->kind != b->kind)
		return (int) a->kind - (int) b->kind;
	return strcmp(a->name, b->name);
}

/* This runs before main(), so that each child inherits the shared memory. */
static void __attribute__((constructor))
tally_open(void)
{
	const size_t count = ((uintptr_t) places_end - (uintptr_t) places_first)
	    / sizeof *places_first;

	sums = mmap(nullptr, sizeof *sums, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS,
	    -1, 0);
	if (sums == MAP_FAILED)
		abort();
	if (count == 0)
		return;
	qsort(places_first, count, sizeof *places_first, place_compare);
	for (size_t i = 0; i < count; i++) {
		const bool is_new = i == 0
		    || place_compare(&places_first[i - 1], &places_first[i]) != 0;

		if (is_new && row_count == ROWS_MAX)
			abort();
		if (is_new)
			rows[row_count++].place = places_first[i];
		places_first[i]->row = &rows[row_count - 1];
	}
}

bool
tally_count(const struct tally_place *place)
{
	struct tally_row *row = place->row;

	if (!row->counted)
		(void) __atomic_add_fetch(&sums->runs_of_row[row - rows], 1, __ATOMIC_RELAXED);
	row->counted = true;
	return true;
}

void
tally_run_begin(void)
{
	(void) __atomic_add_fetch(&sums->runs, 1, __ATOMIC_RELAXED);
	for (size_t i = 0; i < row_count; i++)
		rows[i].counted = false;
}

bool
tally_run_has(const char *name)
{
	for (size_t i = 0; i < row_count; i++)
		if (rows[i].counted && strcmp(rows[i].place->name, name) == 0)
			return true;
	return false;
}

bool
tally_is_known(const char *name)
{
	for (size_t i = 0; i < row_count; i++)
		if (strcmp(rows[i].place->name, name) == 0)
			return true;
	return false;
}

void
tally_print(FILE *out)
{
	static const char *const verbs[TALLY_KINDS] = { "checked", "excused", "reached" };

	for (size_t i = 0; i < row_count; i++)
		(void) fprintf(out, "%s in %6" PRIu64 " of %" PRIu64 " runs: %s\n",
		    verbs[rows[i].place->kind], sums->runs_of_row[i], sums->runs,
		    rows[i].place->name);
}

static bool
name_is_listed(const char *name, const char *const list[])
{
	for (size_t i = 0; list[i] != nullptr; i++)
		if (strcmp(list[i], name) == 0)
			return true;
	return false;
}

size_t
tally_print_missed(FILE *out, const char *const unreachable[])
{
	size_t count = 0;

	for (size_t i = 0; i < row_count; i++) {
		const struct tally_place *place = rows[i].place;
		const bool is_missed = place->kind == TALLY_CHECK && sums->runs_of_row[i] == 0;

		if (!is_missed || name_is_listed(place->name, unreachable))
			continue;
		(void) fprintf(out, "not ok - coverage: no run has checked that %s\n", place->name);
		count++;
	}
	return count;
}

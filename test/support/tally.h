/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Counts the runs that reach each check of a checker, and those that use each exemption.  A sweep
 * prints the counts, so a check that no seed reaches and an exemption that most seeds use are both
 * visible.  The counts of child processes are included.
 *
 * A name is a string literal of a few plain words.  Places with the same name share one counter.
 */
#ifndef TEST_TALLY_H
#define TEST_TALLY_H
#include <stdint.h>
#include <stdio.h>

enum tally_kind {
	TALLY_CHECK,
	TALLY_EXEMPTION,
	TALLY_CASE,
	TALLY_KINDS
};

struct tally_place {
	enum tally_kind kind;
	const char *name;
	struct tally_row *row;
};

/* The linker collects all places in one section, so that those that no run reaches are known. */
#define TALLY(kind, name) __extension__ ({ \
	static struct tally_place tally_here = { kind, "" name, nullptr }; \
	static struct tally_place *tally_entry __attribute__((used, section("tally_places"))) \
	    = &tally_here; \
	tally_count(&tally_here); \
})

/* A check is made here, after all its exemptions. */
#define CHECKED(name)	((void) TALLY(TALLY_CHECK, name))
/* An exemption is used here.  The value is true, as in `return EXCUSED("forced quorum")`. */
#define EXCUSED(name)	TALLY(TALLY_EXEMPTION, name)
/* The run is in a rare situation, which a script can demand. */
#define REACHED(name)	((void) TALLY(TALLY_CASE, name))

bool tally_count(const struct tally_place *place);
/* Begins the next run of this process. */
void tally_run_begin(void);
/* Whether the present run has counted this name. */
bool tally_run_has(const char *name);
bool tally_is_known(const char *name);
/* Prints a line for each name, with the number of runs that have counted it. */
void tally_print(FILE *out);
/* Prints each check that no run has reached, and returns their number.  `unreachable` names those
 * that belong to another program, and ends with NULL. */
size_t tally_print_missed(FILE *out, const char *const unreachable[]);
#endif

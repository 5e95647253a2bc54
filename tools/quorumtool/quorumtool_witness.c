/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The lines about a witness.  Programs search the whole output for their labels and for lines that
 * begin with a number, so these lines have neither.
 */
#include <inttypes.h>
#include <stdio.h>

#include "tools/common/text.h"
#include "tools/quorumtool/quorumtool.h"

/* Why nodes cannot claim the witness. */
struct obstacles {
	struct witness_ids absent, no_heirs, cut_off;
};

static bool
ids_has(const struct witness_ids *ids, uint32_t id)
{
	for (size_t i = 0; i < ids->count; i++) {
		if (ids->id[i] == id)
			return true;
	}
	return false;
}

static void
ids_print(const struct witness_ids *ids, bool hex)
{
	for (size_t i = 0; i < ids->count; i++)
		(void) printf(hex ? " 0x%08" PRIx32 : " %" PRIu32, ids->id[i]);
}

/* Prints nothing without nodes.  Returns the words before the next clause. */
static const char *
clause_print(const char *before, const struct witness_ids *ids, bool hex, const char *of_one,
    const char *of_several)
{
	if (ids->count == 0)
		return before;
	(void) printf("%s %s", before, ids->count == 1 ? "node" : "the nodes");
	ids_print(ids, hex);
	(void) printf("%s", ids->count == 1 ? of_one : of_several);
	return ", and";
}

/* A node that has never read the witness knows no heirs, so that says nothing about them. */
static void
obstacles_find(const struct status *status, struct obstacles *found)
{
	const struct witness_keys *witness = &status->witness;
	const bool knows_heirs = witness->usable || witness->heirs.count > 0;
	struct witness_ids members = { .count = 0 };

	for (size_t i = 0; i < status->count; i++)
		members.id[members.count++] = status->member[i].id;
	for (size_t i = 0; i < status->listed.count; i++) {
		const uint32_t id = status->listed.id[i];
		struct witness_ids *ids = !ids_has(&members, id) ? &found->absent
		    : knows_heirs && !ids_has(&witness->heirs, id) ? &found->no_heirs
		    : &found->cut_off;

		if (!ids_has(&witness->able, id))
			ids->id[ids->count++] = id;
	}
}

static void
half_print(const struct status *status, const struct obstacles *obstacles, bool hex)
{
	const struct witness_keys *witness = &status->witness;

	if (witness->able.count > 0)
		(void) printf("This half, when it has won the vote of the witness");
	else if (obstacles->cut_off.count > 0)
		(void) clause_print("Not this half, because", &obstacles->cut_off, hex,
		    " cannot use the witness", " cannot use the witness");
	else if (witness->heirs.count > 0)
		(void) clause_print("Not this half, because", &witness->heirs, hex,
		    " continued without it or stopped later",
		    " continued without it or stopped later");
	else
		(void) printf("Not this half, because no members have claimed the witness yet");
}

static void
majority_print(const struct status *status, const struct obstacles *obstacles, bool hex)
{
	const struct witness_ids *able = &status->witness.able;
	const char *before = ", because";

	if (able->count == 0)
		(void) printf("No half");
	else
		(void) printf("Only a %shalf", obstacles->absent.count > 0 ? "complete " : "");
	(void) clause_print(able->count > 1 ? " with one of" : " with", able, hex, "", "");
	before = clause_print(before, &obstacles->absent, hex, " is absent", " are absent");
	before = clause_print(before, &obstacles->no_heirs, hex,
	    " did not take part in the last claim", " did not take part in the last claim");
	(void) clause_print(before, &obstacles->cut_off, hex, " cannot use the witness",
	    " cannot use the witness");
}

static void
verdict_print(const struct status *status, bool hex)
{
	const struct witness_keys *witness = &status->witness;
	struct obstacles obstacles = { .absent.count = 0 };

	obstacles_find(status, &obstacles);
	if (!witness->in_effect)
		(void) printf("No half by this witness, because it is not in effect");
	else if (witness->has_vote)
		(void) printf("This half, because it has the vote of the witness");
	else if (witness->protects)
		(void) printf("Each half");
	else if (2 * status->count < status->listed.count)
		(void) printf("Not these members, because they are fewer than half of the nodes");
	else if (2 * status->count == status->listed.count)
		half_print(status, &obstacles, hex);
	else
		majority_print(status, &obstacles, hex);
}

void
witness_print(const struct status *status, bool hex)
{
	const struct witness_keys *witness = &status->witness;

	(void) printf("Path:             ");
	text_show(witness->path[0] != '\0' ? witness->path : "Not configured");
	(void) printf("\nState:            ");
	text_show(witness->state);
	(void) printf("%s", witness->reason[0] != '\0' ? ", because " : "");
	text_show(witness->reason);
	(void) printf("\nLast claimed by: %s", witness->heirs.count == 0 ? " None known" : "");
	ids_print(&witness->heirs, hex);
	(void) printf("\nProtected:        %s\n", witness->protects ? "Yes" : "No");
	(void) printf("Can continue:     ");
	verdict_print(status, hex);
	(void) putchar('\n');
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * vc: process groups on the cores, their properties C1 to C17, and the savings bank on them.
 *
 *	vc --seeds 1 2000			a sweep; runner/command.c has all options
 *	SIM_QUORUM=only vc --seeds 1 2000	all seeds have this mode of README.md
 */
#include <dlfcn.h>
#include <limits.h>
#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "test/sim/runner/campaign.h"
#include "test/sim/cpg/cpg.h"
#include "test/sim/mixed/mixed.h"

#define ENGINE_COUNT	4u
#define MAPPED_BYTES	1000000	/* larger blocks are mapped */

static const struct lie *
vc_lie(size_t index)
{
	return &cpg_mutants[index].lie;
}

/* Opens the engines once.  Otherwise each simulated daemon would map and link them again. */
static void
engines_open(const char *directory, char paths[ENGINE_COUNT][PATH_MAX])
{
	static const char *const names[ENGINE_COUNT] = { "cfg", "cpg", "quorum", "votequorum" };

	for (size_t i = 0; i < ENGINE_COUNT; i++) {
		(void) snprintf(paths[i], PATH_MAX, "%s/%s.so", directory, names[i]);
		(void) dlopen(paths[i], RTLD_NOW | RTLD_LOCAL);
	}
}

/* In runs about quorum alone, files.c changes the node list.  The waits that everyday histories
 * allow are those of sound links.  quorum_alone() keeps its first answer, so it must not be asked
 * before a scenario has set the variable. */
static uint32_t
vc_modes(void)
{
	const char *wish = getenv("SIM_QUORUM");
	const bool is_alone = wish != nullptr && strcmp(wish, "only") == 0;

	if (wish != nullptr && strcmp(wish, "progress") == 0)
		return MODES_ANY_RUN | MODES_EVERYDAY | MODE_LISTS;
	return MODES_ANY_RUN | MODE_LINKS | (is_alone ? MODE_PATIENCE : MODE_LISTS);
}

int
main(int argc, char **argv)
{
	static char paths[ENGINE_COUNT][PATH_MAX];
	const char *const files[] = { paths[0], paths[1], paths[2], paths[3], nullptr };
	struct subject subject = { .program = "vc", .app = &cpg_app, .lie = vc_lie,
	    .lie_count = cpg_mutant_count, .files = files, .modes = vc_modes() };

	/* A connection has megabytes of memory, of which most is never used.  The kernel clears
	 * pages only when they are touched, but a reused block would be cleared as a whole. */
	(void) mallopt(M_MMAP_THRESHOLD, MAPPED_BYTES);
	if (mixed_directory() != nullptr)
		engines_open(mixed_directory(), paths);
	engines_open(cpg_engines_directory(), paths);
	if (argc == 2 && strcmp(argv[1], "--times") == 0)
		return times_main();
	return command_main(argc, argv, &subject);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Runs many seeds, each in a process of its own.  A process that dies or hangs counts as one failed
 * seed.
 */
#ifndef SIM_CAMPAIGN_H
#define SIM_CAMPAIGN_H
#include "test/sim/checks/mutant.h"

/* The program that runs: the cores alone, or an application on them. */
struct subject {
	const char *program;		/* its name in messages */
	const struct sim_app *app;	/* NULL: none */
	const struct lie *(*lie)(size_t index);
	size_t lie_count;
	uint32_t modes;			/* those that its seeds draw */
	const char *const *files;	/* files that it loads; NULL at the end */
};

struct campaign {
	const struct subject *subject;
	uint64_t first, count;
	uint32_t nodes_min, nodes_max;
	uint64_t seconds;
	uint32_t jobs;
	bool quiet;
	uint32_t only;		/* the only property to check; 0: all */
	bool until_failed;	/* stop after the first failed seed */
};

/* Returns the number of failed seeds. */
uint64_t campaign_run(const struct campaign *campaign);
/* Returns the number of mutants that survived. */
uint64_t campaign_mutants(const struct campaign *campaign);
const char *campaign_property_name(const struct subject *subject, uint32_t failed);

/* command.c: the main function of a program for one subject. */
int command_main(int argc, char **argv, const struct subject *subject);
#endif

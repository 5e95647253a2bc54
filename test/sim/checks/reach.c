/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Finds out whether a run gets to the situations that its plan names in the lines "reaches TEXT".
 * TEXT is a name of the tally, or a part of a line of the trace.
 */
#include <stdlib.h>
#include <string.h>

#include "test/sim/ring/sim.h"

static struct {
	const struct plan *plan;
	FILE *copy;
	bool is_seen[PLAN_REACHES_MAX];
} reach;

static ssize_t
reach_line(void *, const char *line, size_t len)
{
	for (size_t i = 0; i < reach.plan->reaches_count; i++) {
		const char *text = reach.plan->reaches[i];

		reach.is_seen[i] |= memmem(line, len, text, strlen(text)) != nullptr;
	}
	if (reach.copy != nullptr)
		(void) fwrite(line, 1, len, reach.copy);
	return (ssize_t) len;
}

FILE *
reach_begin(const struct plan *plan, FILE *copy)
{
	static char buffer[BUFSIZ];
	FILE *story = fopencookie(nullptr, "w", (cookie_io_functions_t) { .write = reach_line });

	if (story == nullptr || setvbuf(story, buffer, _IOLBF, sizeof buffer) != 0)
		abort();
	memset(&reach, 0, sizeof reach);
	reach.plan = plan;
	reach.copy = copy;
	return story;
}

const char *
reach_end(FILE *story)
{
	(void) fclose(story);
	for (size_t i = 0; i < reach.plan->reaches_count; i++)
		if (!reach.is_seen[i] && !tally_run_has(reach.plan->reaches[i]))
			return reach.plan->reaches[i];
	return nullptr;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Commands that have failed.  The program may have made half of the change.  So that all states
 * stay equal, a replica passes such a command only by failing on it too, or with a later snapshot.
 */
#include "lib/replica/core.h"

/* The latest positions stay. */
static void
skips_add(struct core *core, uint64_t position)
{
	uint64_t *lowest = core->skips;

	for (uint64_t *skip = core->skips; skip < core->skips + WIRE_SKIPS; skip++) {
		if (*skip == position)
			return;
		if (*skip < *lowest)
			lowest = skip;
	}
	*lowest = most(*lowest, position);
}

/* A restart may have shortened the log. */
void
skips_gather(struct core *core, const struct verdict *verdict)
{
	const struct wire_hello *source = &verdict->source->says;

	for (uint32_t i = 0; i < core->round.hello_count; i++)
		for (int k = 0; k < WIRE_SKIPS; k++)
			if (core->round.hello[i]->says.origin == source->origin)
				skips_add(core, core->round.hello[i]->preface.skips[k]);
	for (int k = 0; k < WIRE_SKIPS; k++)
		if (core->skips[k] > source->length)
			core->skips[k] = 0;
}

static void
skip_make(struct core *core)
{
	assert(core->failed == core->applied + 1 && core->failed <= core->commit);
	core->applied = core->skipped = core->failed;
	core->failed = 0;
	core->round_due = true;		/* The others must learn that it works again. */
	core->disk.serial++;
	core->disk.replaced = core->settings.durable;
	offer_forget(core);
}

cs_error_t
core_skip(struct core *core, uint64_t index)
{
	if (core->stopped)
		return CS_ERR_FAILED_OPERATION;
	if (index == NEVER || (index + 1 != core->failed && index + 1 != core->skipped))
		return CS_ERR_NOT_EXIST;
	if (index + 1 == core->failed)
		skip_make(core);
	skips_add(core, index + 1);
	core->round_due = core->skip_untold = true;
	return CS_OK;
}

void
skips_tick(struct core *core)
{
	for (int i = 0; i < WIRE_SKIPS && core->applying == 0; i++) {
		const uint64_t position = core->skips[i];

		if (position <= most(core->skipped, core->restored))
			continue;
		if (position == core->failed)
			skip_make(core);
		else if (position <= core->applied)
			check_fail(core, "it has applied a command that they have skipped");
	}
}

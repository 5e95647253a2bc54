/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Commands that have failed.  The program may have made half of the change.  So that all states
 * stay equal, a replica passes such a command only by failing on it too, or with a later snapshot.
 */
#include <inttypes.h>

#include "lib/replica/core/parts.h"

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

uint64_t
skips_doubt(const struct core *core)
{
	return most(core->doubt, core->applied - least(core->applying, core->applied));
}

/* A voter that loses its place in its absence never tells what it has applied. */
static bool
voter_is_lost(struct core *core, const struct verdict *verdict)
{
	const struct voters *last = &election_base(verdict)->electorate.set[NEW];

	for (const struct voter *v = last->voter; v < last->voter + last->count; v++)
		if (round_hello(&core->round, v->id) == nullptr
		    && voters_find(&core->view.electorate.set[NEW], v->id) == nullptr)
			return true;
	return false;
}

/* A restart may have shortened the log.  Behind a recorded skip the commands meet another state,
 * so earlier skips end there.  The skipped command may be an own one, unless this process has
 * started with its record. */
void
skips_gather(struct core *core, const struct verdict *verdict)
{
	const struct wire_hello *source = &verdict->source->says;
	const uint64_t changed = lineage_skipped(&verdict->source->lineage, core->log_term);

	if (changed != NEVER && changed != core->recorded.position)
		requests_end(core, 0, true);
	for (int k = 0; k < WIRE_SKIPS; k++)
		if (core->skips[k] >= changed)
			core->skips[k] = 0;
	for (uint32_t i = 0; i < core->round.hello_count; i++) {
		const struct hello *hello = core->round.hello[i];

		if (hello->says.origin != source->origin
		    || !hello_fits(hello, verdict->source, true))
			continue;
		core->doubt = most(core->doubt, hello->annex.doubt);
		for (int k = 0; k < WIRE_SKIPS; k++)
			if (hello->preface.skips[k]
			    < lineage_skipped(&verdict->source->lineage, hello->says.log_term))
				skips_add(core, hello->preface.skips[k]);
	}
	if (core->doubt > source->length || voter_is_lost(core, verdict))
		core->doubt = source->length;
	for (int k = 0; k < WIRE_SKIPS; k++)
		if (core->skips[k] > source->length)
			core->skips[k] = 0;
}

static void
skip_make(struct core *core)
{
	assert(core->failed == core->applied + 1 && core->failed <= core->commit);
	core_note(core, "The command at position %" PRIu64 " is skipped.", core->failed);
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

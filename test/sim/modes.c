/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Draws the modes of a seed.  Each has random numbers of its own, so a new mode leaves the others
 * as they are.  A variable of the environment forces a mode, or forbids it with any other value.
 * With SIM_MODES=plain nothing is drawn, which keeps recorded seeds the same.
 */
#include <stdlib.h>
#include <string.h>

#include "exec/totem/wire/wire.h"
#include "test/sim/sim.h"

/* The rows have the order of enum sim_mode.  Of two that exclude each other, the later one wins. */
static const struct mode {
	const char *name, *variable, *value;
	uint32_t percent, excludes;
} modes[MODE_COUNT] = {
#define MODE(variable, value, percent, excludes) \
	{ variable "=" value, variable, value, percent, excludes }
	MODE("SIM_LISTS", "yes", 20, 0),
	MODE("SIM_NAMES", "yes", 15, 0),
	MODE("SIM_LINKS", "yes", 15, 0),
	MODE("SIM_LARGE", "yes", 20, 0),
	MODE("SIM_HEALTH", "yes", 75, 0),
	MODE("SIM_OLD", "yes", 20, 0),
	MODE("SIM_LINKS", "only", 5, MODE_LISTS | MODE_LINKS | MODE_OLD),
	MODE("SIM_SICK", "lasting", 8, MODE_LISTS | MODE_LINKS | MODE_OLD | MODE_LINKS_ONLY),
	MODE("SIM_SICK", "storm", 8, MODE_LISTS | MODE_LINKS | MODE_LINKS_ONLY | MODE_LASTING),
	MODE("SIM_HICCUPS", "yes", 40, 0),
	MODE("SIM_LOSS", "yes", 25, 0),
	MODE("SIM_ONE_WAY", "yes", 25, 0),
	MODE("SIM_TIE", "yes", 25, 0),
	MODE("SIM_PATIENCE", "yes", 25, 0),
	MODE("SIM_MISSED", "yes", 0, MODE_HICCUPS | MODE_ONE_WAY | MODE_PATIENCE),
	MODE("SIM_MISSED", "added", 0, MODE_HICCUPS | MODE_ONE_WAY | MODE_PATIENCE),
#undef MODE
};

static bool
is_set_to(const char *variable, const char *value)
{
	const char *found = getenv(variable);

	return found != NULL && strcmp(found, value) == 0;
}

static bool
are_compatible(uint32_t set)
{
	for (uint32_t i = 0; i < MODE_COUNT; i++)
		if ((set >> i & 1) != 0 && (modes[i].excludes & set) != 0)
			return false;
	return true;
}

static uint32_t
modes_drawable(const struct sim_options *options)
{
	uint32_t set = options->modes;

	if (options->plan != NULL || is_set_to("SIM_MODES", "plain"))
		return 0;
	/* The limits of these runs hold for small rings that can bypass a member. */
	if (options->nodes > 9 || options->nodes == 1 || options->nodes == 2)
		set &= ~(uint32_t) MODES_OWN_RUN;
	return is_set_to("SIM_BYPASS", "no") ? set & ~(uint32_t) MODE_LASTING : set;
}

uint32_t
modes_choose(const struct sim_options *options)
{
	const uint32_t drawable = modes_drawable(options);
	uint32_t set = options->plan != NULL ? (uint32_t) options->plan->world.modes : 0;

	for (uint32_t i = 0; i < MODE_COUNT; i++)
		set |= (uint32_t) is_set_to(modes[i].variable, modes[i].value) << i;
	for (uint32_t i = MODE_COUNT; i-- > 0;) {
		struct prng prng = { options->seed * UINT64_C(0xa0761d6478bd642f) + i };

		if ((drawable >> i & 1) != 0 && getenv(modes[i].variable) == NULL
		    && prng_below(&prng, 100) < modes[i].percent && are_compatible(set | 1u << i))
			set |= 1u << i;
	}
	return set;
}

const char *
mode_name(uint32_t index)
{
	return modes[index].name;
}

void
modes_note(struct sim *sim)
{
	for (uint32_t i = 0; i < MODE_COUNT; i++) {
		sim->result.mode[i] = sim->modes >> i & 1;
		if (sim->result.mode[i] != 0)
			record_note(sim, "mode %s", modes[i].name);
	}
}

/* --- MODE_OLD --- */

/* The first release has only one link, and the first two accept no other name of the cluster. */
void
level_choose(struct sim *sim, struct host *host)
{
	const uint16_t later = (uint16_t) ~(2 * WIRE_FLAG_COLLECTED - 1);
	const uint16_t third = WIRE_FLAG_ANY_NAME | WIRE_FLAG_BYPASS | WIRE_FLAG_COLLECT;
	const uint16_t lacks[] = { later, later | third, later | third | WIRE_FLAG_LINKS };
	const uint32_t count = (sim->modes & MODE_NAMES) != 0 ? 1 : sim->links.count > 1 ? 2 : 3;
	struct prng prng = { sim->options.seed << 24 ^ host->generation << 8 ^ host->index };

	host->flags_unknown = 0;
	if ((sim->modes & MODE_OLD) == 0)
		return;
	if (dice_ppm(&prng, 300000))
		host->flags_unknown = lacks[prng_below(&prng, count)];
	else if (dice_ppm(&prng, 300000))
		host->flags_unknown = (uint16_t) ~(2 * WIRE_FLAG_BOUNDS - 1);	/* version 0.3.0 */
	else
		return;
	record_note(sim, "%u does not know the flags %x", host->node_id, host->flags_unknown);
}

/* An old daemon neither announces a later level nor sees one, so its core uses the old rules.  A
 * frame that it passes on has the flags of its sender again. */
struct frame *
level_limit(struct host *host, struct frame *frame, bool sends)
{
	struct wire_header header;
	const struct host *sender;
	struct frame *copy;

	if (host->flags_unknown == 0
	    || wire_open(frame->data, frame->len, false, &header) != TOTEM_ACCEPTED)
		return frame;
	copy = frame_new(frame->data, frame->len);
	frame_put(frame);
	sender = network_find(host->sim, header.sender);
	if (sends && header.sender == host->node_id)
		host->flags_hidden = header.flags & host->flags_unknown;
	header.flags &= (uint16_t) ~host->flags_unknown;
	if (sends && header.sender != host->node_id && sender != NULL)
		header.flags |= (uint16_t) (host->flags_hidden & ~sender->flags_unknown);
	wire_seal(copy->data, copy->len, &header);
	return copy;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Draws the modes of a seed.  Each has random numbers of its own, so a new mode leaves the others
 * as they are.  A variable of the environment forces a mode, or forbids it with any other value.
 * With SIM_MODES=plain nothing is drawn, which keeps recorded seeds the same.
 */
#include <stdlib.h>
#include <string.h>

#include "test/sim/ring/sim.h"

/* The rows have the order of enum sim_mode.  Of two that exclude each other, the later one wins. */
static const struct mode {
	const char *name, *variable, *value;
	uint32_t stream;	/* selects its random numbers, and never changes */
	uint32_t percent, excludes;
} modes[MODE_COUNT] = {
#define MODE(stream, variable, value, percent, excludes) \
	{ variable "=" value, variable, value, stream, percent, excludes }
	MODE(0, "SIM_LISTS", "yes", 20, 0),
	MODE(1, "SIM_NAMES", "yes", 15, 0),
	MODE(2, "SIM_LINKS", "yes", 15, 0),
	MODE(3, "SIM_LARGE", "yes", 20, 0),
	MODE(4, "SIM_HEALTH", "yes", 75, 0),
	MODE(6, "SIM_LINKS", "only", 5, MODE_LISTS | MODE_LINKS),
	MODE(7, "SIM_SICK", "lasting", 8, MODE_LISTS | MODE_LINKS | MODE_LINKS_ONLY),
	MODE(8, "SIM_SICK", "storm", 8, MODE_LISTS | MODE_LINKS | MODE_LINKS_ONLY | MODE_LASTING),
	MODE(9, "SIM_HICCUPS", "yes", 40, 0),
	MODE(10, "SIM_LOSS", "yes", 25, 0),
	MODE(11, "SIM_ONE_WAY", "yes", 25, 0),
	MODE(12, "SIM_TIE", "yes", 25, 0),
	MODE(13, "SIM_PATIENCE", "yes", 25, 0),
	MODE(14, "SIM_MISSED", "yes", 0, MODE_HICCUPS | MODE_ONE_WAY | MODE_PATIENCE),
	MODE(15, "SIM_MISSED", "added", 0, MODE_HICCUPS | MODE_ONE_WAY | MODE_PATIENCE),
	MODE(16, "SIM_PROXMOX", "yes", 0, 0),
#undef MODE
};

static bool
is_set_to(const char *variable, const char *value)
{
	const char *found = getenv(variable);

	return found != nullptr && strcmp(found, value) == 0;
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

	if (options->plan != nullptr || is_set_to("SIM_MODES", "plain"))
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
	uint32_t set = options->plan != nullptr ? (uint32_t) options->plan->world.modes : 0;

	for (uint32_t i = 0; i < MODE_COUNT; i++)
		set |= (uint32_t) is_set_to(modes[i].variable, modes[i].value) << i;
	for (uint32_t i = MODE_COUNT; i-- > 0;) {
		struct prng prng = { options->seed * UINT64_C(0xa0761d6478bd642f)
		    + modes[i].stream };

		if ((drawable >> i & 1) != 0 && getenv(modes[i].variable) == nullptr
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

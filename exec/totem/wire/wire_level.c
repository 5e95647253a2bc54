/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Encodes and decodes the protocol level that each frame announces.  Up to TOTEM_LEVEL_VERDICT each
 * level has a flag, and none is left.  The highest byte of the frame counter therefore counts the
 * levels above that one.  Earlier releases only compare the counters of one daemon, which a
 * constant byte does not disturb.
 */
#include "exec/totem/wire/wire.h"

#define LEVEL_SHIFT	56u

static const uint16_t flags_of[] = {
	[TOTEM_LEVEL_LINKS] = WIRE_FLAG_LINKS,
	[TOTEM_LEVEL_BYPASS] = WIRE_FLAG_COLLECT,
	[TOTEM_LEVEL_BOUNDS] = WIRE_FLAG_BOUNDS,
	[TOTEM_LEVEL_DEADLINE] = WIRE_FLAG_DEADLINE,
	[TOTEM_LEVEL_PROBATION] = WIRE_FLAG_PROBATION,
	[TOTEM_LEVEL_VERDICT] = WIRE_FLAG_LEVELS,
};

uint64_t
wire_level_counter(unsigned int level)
{
	return (uint64_t) (level - TOTEM_LEVEL_VERDICT) << LEVEL_SHIFT;
}

unsigned int
wire_level(const struct wire_header *header)
{
	for (unsigned int level = TOTEM_LEVEL_LINKS; level <= TOTEM_LEVEL_VERDICT; level++)
		if ((header->flags & flags_of[level]) == 0)
			return level - 1;
	return TOTEM_LEVEL_VERDICT + (unsigned int) (header->counter >> LEVEL_SHIFT);
}

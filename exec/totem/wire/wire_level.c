/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Encodes and decodes the protocol level that each frame announces.  The highest byte of the frame
 * counter is the number of levels above TOTEM_LEVEL_OLDEST.  A receiver only compares the counters
 * of one daemon, which a constant byte does not disturb.
 */
#include "exec/totem/wire/wire.h"

#define LEVEL_SHIFT	56u

uint64_t
wire_level_counter(unsigned int level)
{
	return (uint64_t) (level - TOTEM_LEVEL_OLDEST) << LEVEL_SHIFT;
}

unsigned int
wire_level(const struct wire_header *header)
{
	if ((header->flags & WIRE_FLAGS_ALWAYS) != WIRE_FLAGS_ALWAYS)
		return TOTEM_LEVEL_REFUSED;
	return TOTEM_LEVEL_OLDEST + (unsigned int) (header->counter >> LEVEL_SHIFT);
}

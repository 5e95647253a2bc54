/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#ifndef CORE_WINDOW_H
#define CORE_WINDOW_H
#include <stdint.h>

#include "exec/totem/limits.h"

/* The frames that all members may send in one rotation when the configuration does not say it: the
 * ring takes this number from the memory for its frames.  A test compares the two. */
static inline uint32_t
window_default(uint32_t frame_bytes_max)
{
	uint32_t frames = TOTEM_POOL_BYTES / ((frame_bytes_max + 63u) & ~63u);
	uint32_t window = TOTEM_WINDOW_MIN;

	if (frames > TOTEM_POOL_FRAMES_MAX)
		frames = TOTEM_POOL_FRAMES_MAX;
	while (window * 4 <= frames)
		window *= 2;
	return window / 4;
}
#endif

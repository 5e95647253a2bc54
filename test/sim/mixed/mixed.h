/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * With SIM_MIXED=DIRECTORY, half of the daemons start with the core and the engines of a release.
 */
#ifndef SIM_MIXED_MIXED_H
#define SIM_MIXED_MIXED_H
#include "test/sim/ring/sim.h"

const char *mixed_directory(void);	/* NULL: all daemons have the present code */
bool mixed_is_released(const struct totem *totem);
/* Counts the ring of that host, if it has members of both versions. */
void mixed_ring_note(struct sim *sim, const struct host *host);
#endif

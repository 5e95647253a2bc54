/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Generated inputs for the quorum rule.  They include rings that no history leads to, because a
 * peer may send any voter set that the decoder accepts.
 */
#ifndef TEST_VOTEQUORUM_RINGS_H
#define TEST_VOTEQUORUM_RINGS_H
#include "exec/engines/votequorum/votequorum_rules.h"

/* Makes the random ring of this seed. */
void rings_draw(uint64_t seed, struct vq_ring *ret_ring);
/* Returns how many small rings there are for a cluster of so many nodes. */
uint64_t rings_small_count(uint32_t nodes);
/* Makes one of them.  `number` is less than their count. */
void rings_small(uint32_t nodes, uint64_t number, struct vq_ring *ret_ring);
#endif

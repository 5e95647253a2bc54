/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The invariants of PROTOCOL.md that hold whenever the engine has told the daemon its result.
 */
#include "exec/base/assert.h"
#include "exec/engines/votequorum/votequorum_engine.h"

static bool
is_ascending(const struct vq_voters *voters)
{
	for (size_t i = 1; i < voters->count; i++) {
		if (voters->voter[i - 1].node_id >= voters->voter[i].node_id)
			return false;
	}
	return true;
}

void
vq_check(const struct vq *vq)
{
	const struct vq_record *record = &vq->ring.record;
	const struct cs_quorum *told = &vq->told;

	cs_assert(is_ascending(&record->current) && is_ascending(&record->next));	/* Q1 */
	cs_assert(!vq->active || (told->ring.seq == vq->ring_id.seq			/* Q2 */
	    && vq_member_find(&vq->ring, vq->own_id) != nullptr));
	cs_assert(!told->quorate || (vq->result.lack == VQ_LACK_NOTHING			/* Q3 */
	    && !vq->refused && told->until_ns != 0));
	cs_assert(!told->quorate || !vq->outdated					/* Q10 */
	    || (vq_member_find(&vq->ring, vq->own_id)->flags & VQ_INFO_BOUND) != 0);
	cs_assert(vq->doubt_ns == 0 || told->until_ns <= vq->doubt_ns);			/* Q4 */
	cs_assert(vq->vote_ns == 0 || vq->lapsed_seq != vq->ring_id.seq);		/* Q5 */
	cs_assert(!vq->device.votes						/* Q6 */
	    || (vq->device.alive && vq->device.client != nullptr && vq->device.expire_ns != 0));
}

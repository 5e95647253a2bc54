/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * R1 to R6 of PROTOCOL.md: does a side have quorum in one voter set?
 */
#include "exec/base/assert.h"
#include "exec/engines/votequorum/votequorum_side.h"

bool
vq_is_majority(uint32_t votes, uint32_t expected_votes)
{
	return 2 * votes > expected_votes;
}

bool
vq_is_half(uint32_t votes, uint32_t expected_votes)
{
	return votes > 0 && 2 * votes == expected_votes;
}

/* The witness may give its vote to any member that has left the ring, so the vote counts only while
 * all members do. */
static bool
has_witness_vote(const struct vq_side *side, const struct vq_voters *voters)
{
	const struct vq_ring *ring = side->ring;

	if (!vq_is_witnessed(voters) || side->changes_voters)
		return false;
	for (size_t i = 0; i < ring->count; i++) {
		if (!vq_member_counts(side, &ring->member[i], /* needs_disk= */ false))
			return false;
	}
	return ring->witness_file != 0 && ring->witness_file == voters->file;
}

static bool
has_master_device(const struct vq_ring *ring)
{
	const uint32_t both = VQ_INFO_DEVICE_VOTES | VQ_INFO_MASTER_WINS;

	for (size_t i = 0; i < ring->count; i++) {
		if ((ring->member[i].flags & both) == both)
			return true;
	}
	return false;
}

bool
vq_master_wins(const struct vq_side *side, const struct vq_voters *voters, uint32_t ours)
{
	uint32_t theirs;

	if (vq_device_votes_of(side, voters) == 0 || !has_master_device(side->ring))
		return false;
	theirs = vq_minus(vq_votes_sum(voters) + vq_open_votes(voters), ours);
	return !vq_is_majority(theirs, voters->expected_votes);
}

struct vq_verdict
vq_quorum_decide(const struct vq_side *side, const struct vq_voters *voters)
{
	/* A member that lost its disk may have forgotten a change.  A moved tie breaker cannot
	 * invalidate a majority, but removed voters can.  So `all` may count such a member when
	 * `sure` does not. */
	const uint32_t harmful = side->changes_voters ? VQ_FORGETTABLE : VQ_SHRINKS;
	const struct vq_tally all = vq_tally_make(side, voters,
	    vq_may_have_forgotten(side, voters, harmful));
	const struct vq_tally sure = vq_may_have_forgotten(side, voters, VQ_TIE_MOVES)
	    ? vq_tally_make(side, voters, /* needs_disk= */ true) : all;
	const uint32_t device = vq_device_votes_of(side, voters), expected = voters->expected_votes;
	const bool one_is_enough = vq_is_pair(voters) && !side->changes_voters;

	cs_assert(sure.ours <= all.ours);			/* Q11 */
	cs_assert(!side->changes_voters || device == 0);	/* Q12 */

	/* R1: Two disjoint rings cannot both have more than half of the votes. */
	if (vq_is_majority(all.ours, expected))
		return vq_pass(VQ_RULE_MAJORITY);
	/* R2: The device votes for only one ring at a time. */
	if (vq_is_majority(all.ours + device, expected))
		return vq_pass(VQ_RULE_DEVICE);
	/* R3: The witness votes for only one half, so it may break a tie. */
	if (vq_is_half(all.ours + device, expected) && has_witness_vote(side, voters))
		return vq_pass(VQ_RULE_WITNESS);
	/* R4: Only one half contains the tie-breaker node. */
	if (vq_is_half(sure.ours + device, expected) && sure.has_tie_node)
		return vq_pass(VQ_RULE_TIE_BREAKER);
	/* R5: With two_node, the administrator accepts that both nodes may be quorate. */
	if (one_is_enough && all.ours > 0)
		return vq_pass(VQ_RULE_TWO_NODE);
	/* R6: A device with master_wins decides alone, unless the other voters are a majority.
	 * They may not know of the device's vote. */
	if (vq_master_wins(side, voters, all.ours))
		return vq_pass(VQ_RULE_MASTER_WINS);
	return vq_fail(VQ_RULE_NONE);
}

/* A file is the same on all nodes that have it, so no member can have forgotten a part of it. */
bool
vq_has_file_quorum(const struct vq_side *side, const struct vq_voters *file)
{
	const struct vq_side trusted = { .ring = side->ring, .out = side->out,
	    .has_device = side->has_device };

	return vq_quorum_decide(&trusted, file).passes;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Counts the votes of a side in one voter set ("Counting" in section 1 of PROTOCOL.md).
 */
#include "exec/engines/votequorum/votequorum_side.h"

uint32_t
vq_spare_votes(const struct vq_voters *voters)
{
	return vq_minus(voters->expected_votes, vq_votes_sum(voters) + voters->device_votes);
}

/* An agreed set with a list names all its voters.  If unlisted members could supply its spare
 * votes, each partition could count the same ones. */
uint32_t
vq_open_votes(const struct vq_voters *voters)
{
	return voters->epoch == 0 || voters->count == 0 ? vq_spare_votes(voters) : 0;
}

uint32_t
vq_device_votes_of(const struct vq_side *side, const struct vq_voters *voters)
{
	return side->has_device ? voters->device_votes : 0;
}

bool
vq_member_counts(const struct vq_side *side, const struct vq_member *member, bool needs_disk)
{
	if (side->out != nullptr && side->out[member - side->ring->member])
		return false;
	return !needs_disk || (member->flags & VQ_INFO_REMEMBERS) != 0;
}

struct vq_tally
vq_tally_make(const struct vq_side *side, const struct vq_voters *voters, bool needs_disk)
{
	const uint32_t open = vq_open_votes(voters);
	struct vq_tally tally = { .ours = 0 };
	uint32_t unlisted = 0;

	for (size_t i = 0; i < side->ring->count; i++) {
		const struct vq_member *member = &side->ring->member[i];
		const struct vq_voter *voter = vq_voter_find(voters, member->node_id);

		if (!vq_member_counts(side, member, needs_disk))
			continue;
		if (voter != nullptr)
			tally.ours += voter->votes;
		else
			unlisted += member->votes;
		tally.has_tie_node |= member->node_id == voters->tie_node;
	}
	tally.ours += voters->count == 0 ? unlisted : vq_least(unlisted, open);
	tally.unfilled = vq_minus(open, unlisted);
	return tally;
}

uint32_t
vq_members_votes(const struct vq_ring *ring, const struct vq_voters *voters)
{
	const struct vq_side all = { .ring = ring };

	return vq_tally_make(&all, voters, /* needs_disk= */ false).ours;
}

bool
vq_all_are_present(const struct vq_ring *ring, const struct vq_voters *voters)
{
	if (voters->count == 0)
		return vq_members_votes(ring, voters) >= vq_spare_votes(voters);
	for (size_t i = 0; i < voters->count; i++) {
		const struct vq_voter *voter = &voters->voter[i];

		if (voter->votes > 0 && vq_member_find(ring, voter->node_id) == nullptr)
			return false;
	}
	return true;
}

bool
vq_is_whole(const struct vq_ring *ring)
{
	for (size_t i = 0; i < ring->file_count; i++) {
		if (!vq_all_are_present(ring, &ring->file[i]))
			return false;
	}
	return vq_all_are_present(ring, &ring->record.current)
	    && vq_all_are_present(ring, &ring->record.next);
}

bool
vq_may_have_forgotten(const struct vq_side *side, const struct vq_voters *voters, uint32_t kinds)
{
	return (side->forgettable & kinds) != 0 && !vq_all_are_present(side->ring, voters);
}

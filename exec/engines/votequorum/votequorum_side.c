/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Prepares a question to the rules: which members count, whether the device votes for them, and
 * what their target is ("Counting" and "The target" in section 1 of PROTOCOL.md).
 */
#include "exec/base/assert.h"
#include "exec/engines/votequorum/votequorum_side.h"

/* If no member has stored voters and none has heard of a change, the cluster is taken to be new.
 * Forced voters need no history. */
static uint32_t
forgettable_find(const struct vq_ring *ring)
{
	const struct vq_record *record = &ring->record;
	const bool any_remembers = vq_any_has(ring, VQ_INFO_REMEMBERS);
	uint32_t flags = 0;

	if ((record->current.flags & VQ_FORCED) != 0)
		return 0;
	if (any_remembers || record->current.epoch > 0)
		flags = record->current.flags | record->next.flags;
	for (size_t i = 0; any_remembers && i < ring->file_count; i++)
		flags |= ring->file[i].flags;
	return flags & VQ_FORGETTABLE;
}

/* Has a node with votes joined that a runtime change has left out of the current set? */
static bool
has_returned_voter(const struct vq_ring *ring)
{
	const struct vq_voters *current = &ring->record.current;

	if (current->epoch == 0 || current->count == 0)
		return false;
	for (size_t i = 0; i < ring->count; i++) {
		const struct vq_member *member = &ring->member[i];
		const bool has_votes = member->votes > 0 && !member->removed;

		if (has_votes && vq_voter_find(current, member->node_id) == nullptr)
			return true;
	}
	return false;
}

/* Is there a reason to replace the current set with this file? */
static bool
is_wanted(const struct vq_ring *ring, const struct vq_voters *file)
{
	const bool is_forced = (ring->record.current.flags & VQ_FORCED) != 0;

	return vq_is_proposal(ring, file) || has_returned_voter(ring)
	    || (is_forced && vq_all_are_present(ring, file));
}

static struct vq_side
side_make(const struct vq_ring *ring, const bool *out, bool device)
{
	struct vq_side side = { .ring = ring, .out = out };
	const struct vq_voters *file;

	cs_assert(ring->count <= VQ_NODES_MAX && ring->file_count <= VQ_FILES_MAX);
	side.has_device = device && vq_any_has(ring, VQ_INFO_DEVICE_VOTES);
	side.forgettable = forgettable_find(ring);
	file = vq_file_common(ring);
	if (file != nullptr && is_wanted(ring, file) && vq_has_file_quorum(&side, file))
		side.target = file;
	return side;
}

static void
out_fill(const struct vq_ring *ring, const bool *more, bool out[VQ_NODES_MAX])
{
	cs_assert(ring->count <= VQ_NODES_MAX);
	for (size_t i = 0; i < ring->count; i++)
		out[i] = (ring->member[i].flags & VQ_INFO_BOUND) != 0
		    || (more != nullptr && more[i]);
}

/* The vote of a device comes through a member, so it counts if that member does. */
static bool
device_counts(const struct vq_ring *ring, const bool out[VQ_NODES_MAX])
{
	for (size_t i = 0; i < ring->count; i++) {
		if (!out[i] && (ring->member[i].flags & VQ_INFO_DEVICE_VOTES) != 0)
			return true;
	}
	return false;
}

struct vq_side
vq_side_of_all(const struct vq_ring *ring)
{
	return side_make(ring, nullptr, /* device= */ true);
}

struct vq_side
vq_side_of_unbound(const struct vq_ring *ring, const bool *more, bool device,
    bool out[VQ_NODES_MAX])
{
	out_fill(ring, more, out);
	return side_make(ring, out, device && device_counts(ring, out));
}

/* The device may help the ring to have a target.  It stores no voter set, so it does not help to
 * retire one. */
struct vq_side
vq_side_of_change(const struct vq_ring *ring, bool out[VQ_NODES_MAX])
{
	struct vq_side side;

	out_fill(ring, nullptr, out);
	side = side_make(ring, out, /* device= */ !vq_any_has(ring, VQ_INFO_BOUND));
	side.has_device = false;
	side.changes_voters = true;
	return side;
}

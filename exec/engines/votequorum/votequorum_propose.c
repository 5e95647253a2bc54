/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The next set of voters: what a ring proposes by itself, and what an administrator commands.
 */
#include <errno.h>

#include "exec/engines/votequorum/votequorum_rules.h"

/* Add the members that do not vote yet.  A witness has no place for them. */
static void
members_add(const struct vq_ring *ring, struct vq_voters *next)
{
	for (size_t i = 0; i < ring->count && next->count < VQ_NODES_MAX; i++) {
		const struct vq_member *member = &ring->member[i];

		if (member->votes > 0 && !member->removed && !vq_is_witnessed(next)
		    && vq_voter_find(next, member->node_id) == nullptr)
			vq_voter_set(next, member->node_id, member->votes);
	}
}

static void
absent_remove(const struct vq_ring *ring, struct vq_voters *next)
{
	for (size_t i = next->count; i > 0; i--) {
		if (vq_member_find(ring, next->voter[i - 1].node_id) == nullptr)
			vq_voter_remove(next, next->voter[i - 1].node_id);
	}
}

/* Without a node list, names are needed only for a tie breaker, or when there are more nodes than
 * expected: they must not become two majorities later. */
static bool
needs_names(const struct vq_ring *ring, const struct vq_voters *voters)
{
	return voters->count > 0 || (voters->flags & VQ_TIE_MOVES) != 0
	    || vq_members_votes(ring, voters) + voters->device_votes > voters->expected_votes;
}

static struct vq_voters
next_begin(const struct vq_ring *ring, const struct vq_voters *from)
{
	struct vq_voters next = *from;

	next.epoch = ring->record.current.epoch + 1;
	next.ring_seq = 0;		/* the engine sets it */
	return next;
}

/* The expected votes may exceed the listed ones and the device's, for nodes that are still to join,
 * but they must not be less: then there could be two majorities. */
static void
next_finish(const struct vq_settings *settings, const struct vq_ring *ring,
    uint32_t expected_votes, struct vq_voters *next)
{
	const uint32_t sum = vq_votes_sum(next) + next->device_votes;
	struct vq_voters present = *next;

	next->expected_votes = expected_votes > sum ? expected_votes : sum;
	absent_remove(ring, &present);
	next->tie_node = (next->flags & VQ_TIE_MOVES) != 0 ? vq_tie_node(settings, &present) : 0;
}

static bool
is_forcing(const struct vq_ring *ring, const struct vq_voters *next)
{
	return next->epoch != ring->record.current.epoch + 1;
}

/* Outdated members count in the next voters only if these are being forced. */
static bool
gives_quorum(const struct vq_ring *ring, const struct vq_voters *next)
{
	struct vq_ring counted;

	if (!vq_any_has(ring, VQ_INFO_OUTDATED) || is_forcing(ring, next))
		return vq_has_quorum(ring, next);
	counted = *ring;
	counted.count = 0;
	for (size_t i = 0; i < ring->count; i++) {
		if ((ring->member[i].flags & VQ_INFO_OUTDATED) == 0)
			counted.member[counted.count++] = ring->member[i];
	}
	return vq_has_quorum(&counted, next);
}

/* --- by itself --- */

/* While a voter is absent, its device may decide alone.  So many votes must be expected that the
 * other nodes then have no quorum without the device.  They must have it now. */
static void
master_provide(const struct vq_ring *ring, struct vq_voters *next)
{
	const uint32_t sum = vq_votes_sum(next);
	uint32_t fewest = sum;

	for (size_t i = 0; i < next->count; i++) {
		if (next->voter[i].votes > 0 && next->voter[i].votes < fewest)
			fewest = next->voter[i].votes;
	}
	if (next->device_votes > 0 && vq_any_has(ring, VQ_INFO_MASTER_WINS)
	    && vq_members_votes(ring, next) == sum && sum - fewest <= VQ_EXPECTED_MAX / 2
	    && 2 * (sum - fewest) > next->expected_votes)
		next->expected_votes = 2 * (sum - fewest);
}

/* The expected votes that are written in the file are kept. */
static void
leavers_remove(const struct vq_ring *ring, struct vq_voters *next)
{
	for (size_t i = 0; i < ring->ended.count && (next->flags & VQ_DOWNSCALES) != 0; i++) {
		const struct vq_voter *voter = vq_voter_find(next, ring->ended.voter[i].node_id);

		if (voter == nullptr || ring->ended.voter[i].votes == 0
		    || next->expected_votes < ring->least_votes + voter->votes)
			continue;
		next->expected_votes -= voter->votes;
		vq_voter_remove(next, voter->node_id);
	}
}

static struct vq_voters
next_of_file(const struct vq_settings *settings, const struct vq_ring *ring,
    const struct vq_voters *file)
{
	struct vq_voters next = next_begin(ring, file);

	if (needs_names(ring, file))
		members_add(ring, &next);
	next_finish(settings, ring, file->expected_votes, &next);
	return next;
}

/* The voters follow the members, and a device that forced voters have left out. */
static struct vq_voters
next_of_members(const struct vq_settings *settings, const struct vq_ring *ring, bool shrinks)
{
	const struct vq_voters *current = &ring->record.current;
	struct vq_voters next = next_begin(ring, current);

	shrinks = shrinks && settings->last_man_standing && (current->flags & VQ_SHRINKS) != 0
	    && vq_members_votes(ring, current) < (current->count > 0 ? vq_votes_sum(current)
	    : current->expected_votes);
	if (shrinks || needs_names(ring, current))
		members_add(ring, &next);
	if (shrinks)
		absent_remove(ring, &next);
	if ((next.flags & VQ_FORCED) != 0 && vq_any_has(ring, VQ_INFO_DEVICE_VOTES))
		next.device_votes = settings->file.device_votes;
	leavers_remove(ring, &next);
	next_finish(settings, ring, shrinks ? 0 : next.expected_votes, &next);
	master_provide(ring, &next);
	return next;
}

bool
vq_propose(const struct vq_settings *settings, const struct vq_ring *ring, bool shrinks,
    struct vq_voters *ret_next)
{
	const struct vq_voters *file = vq_file_due(ring);

	if (!vq_may_change(ring))
		return false;
	if (ring->record.next.epoch != 0) {
		*ret_next = ring->record.next;
		return true;
	}
	/* Raised votes must not hold up the change that would bring enough votes. */
	if (!vq_has_plain_quorum(ring))
		return false;
	shrinks = shrinks && vq_decide(ring).lack == VQ_LACK_NOTHING;
	*ret_next = file != nullptr ? next_of_file(settings, ring, file)
	    : next_of_members(settings, ring, shrinks);
	return !vq_voters_equal(ret_next, &ring->record.current) && gives_quorum(ring, ret_next);
}

/* --- commands --- */

bool
vq_has_plain_quorum(const struct vq_ring *ring)
{
	struct vq_ring plain = *ring;

	plain.raised_votes = 0;
	return vq_decide(&plain).lack == VQ_LACK_NOTHING;
}

/* Bound members count again when their promises have ended, so a command waits for them. */
static bool
has_quorum_unbound(const struct vq_ring *ring)
{
	struct vq_ring unbound = *ring;

	for (size_t i = 0; i < unbound.count; i++)
		unbound.member[i].flags = vq_flags_unbound(ring->member[i].flags);
	return vq_has_plain_quorum(&unbound);
}

/* Begins a command.  0; -EAGAIN; -EINVAL: the ring has quorum, but may not change the voters.  Its
 * administrator has not declared the absent nodes to be off, so the change must not be forced.
 * Only with two_node does that take no promise away. */
static int
command_begin(const struct vq_settings *settings, const struct vq_ring *ring,
    struct vq_voters *next)
{
	const bool device = vq_any_has(ring, VQ_INFO_DEVICE_VOTES);

	if (vq_has_plain_quorum(ring) && vq_may_change(ring)) {
		*next = next_begin(ring, &ring->record.current);
		if (next->count == 0)
			members_add(ring, next);
		return ring->record.next.epoch != 0 ? -EAGAIN : vq_is_witnessed(next) ? -EINVAL : 0;
	}
	*next = next_begin(ring, settings->file.file != ring->record.current.file ? &settings->file
	    : &ring->record.current);
	next->epoch = vq_epoch_forced(ring->record.current.epoch);
	next->flags |= VQ_FORCED;
	next->device_votes = device ? next->device_votes : 0;
	members_add(ring, next);
	absent_remove(ring, next);
	if (!has_quorum_unbound(ring) || vq_is_pair(&ring->record.current))
		return 0;
	return vq_any_has(ring, VQ_INFO_BOUND) ? -EAGAIN : -EINVAL;
}

static int
command_check(const struct vq_ring *ring, const struct vq_voters *next)
{
	return next->expected_votes <= VQ_EXPECTED_MAX && gives_quorum(ring, next) ? 0 : -EINVAL;
}

int
vq_propose_expected(const struct vq_settings *settings, const struct vq_ring *ring,
    uint32_t expected_votes, struct vq_voters *ret_next)
{
	int r = command_begin(settings, ring, ret_next);
	const bool overrides = is_forcing(ring, ret_next) && vq_any_has(ring, VQ_INFO_OUTDATED);

	if (r < 0)
		return r;
	if (vq_votes_sum(ret_next) + ret_next->device_votes > expected_votes)
		absent_remove(ring, ret_next);
	/* The device of an outdated node votes in vain, so the number need not include it. */
	if (overrides && vq_votes_sum(ret_next) + ret_next->device_votes > expected_votes)
		ret_next->device_votes = 0;
	next_finish(settings, ring, expected_votes, ret_next);
	/* The votes of a device that does not vote now are expected in addition. */
	if (!vq_any_has(ring, VQ_INFO_DEVICE_VOTES))
		expected_votes += ret_next->device_votes;
	return ret_next->expected_votes > expected_votes ? -EINVAL : command_check(ring, ret_next);
}

int
vq_propose_votes(const struct vq_settings *settings, const struct vq_ring *ring, uint32_t node_id,
    uint32_t votes, struct vq_voters *ret_next)
{
	int r = command_begin(settings, ring, ret_next);
	const bool forced = is_forcing(ring, ret_next);
	const struct vq_voter *voter = vq_voter_find(ret_next, node_id);
	uint32_t expected_votes = ret_next->expected_votes;

	if (r < 0)
		return r;
	if (voter == nullptr && vq_member_find(ring, node_id) == nullptr)
		return vq_voter_find(&ring->record.current, node_id) == nullptr ? -ENOENT : -EINVAL;
	if (votes > VQ_NODE_VOTES_MAX || (voter == nullptr && ret_next->count == VQ_NODES_MAX))
		return -EINVAL;
	if (!forced)
		expected_votes += votes - (voter != nullptr ? voter->votes : 0);
	vq_voter_set(ret_next, node_id, votes);
	next_finish(settings, ring, expected_votes, ret_next);
	return command_check(ring, ret_next);
}

int
vq_propose_file(const struct vq_settings *settings, const struct vq_ring *ring,
    struct vq_voters *ret_next)
{
	if (ring->record.next.epoch != 0)
		return -EAGAIN;
	*ret_next = next_of_file(settings, ring, &settings->file);
	return vq_may_change(ring) ? command_check(ring, ret_next) : -EINVAL;
}

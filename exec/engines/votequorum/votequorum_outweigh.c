/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * R7 to R19 of PROTOCOL.md: does a side outweigh a voter set in which it has no quorum?
 */
#include "exec/base/assert.h"
#include "exec/engines/votequorum/votequorum_side.h"

/* The rest consists of the voters of a set that do not count for the side. */
struct rest {
	uint32_t votes;			/* of all of them */
	uint32_t live_votes;		/* of those that are not assumed to be off */
	bool has_live_node;		/* one of those is absent, with or without votes */
	bool has_tie_node;
	bool has_left_cleanly;		/* all members saw each one with votes shut down */
};

/* The facts by which a side and the rest are compared. */
struct balance {
	struct rest rest;
	uint32_t ours;			/* with the device if it votes for the side */
	uint32_t device_against;	/* the votes that it may give to the rest */
	bool has_lowest_id;		/* of all nodes with votes that are not off */
	bool survivors_suffice;		/* the old voters of the side have quorum in the target */
	bool stopped_are_off;		/* this is assumed of nodes that all members saw stop */
};

/* --- what the administrator asserts --- */

/* Only a target that is a proposal asserts anything about absent nodes. */
static bool
has_new_target(const struct vq_side *side)
{
	return vq_is_proposal(side->ring, side->target);
}

/* Do the members that vote in the old set have quorum in the target by themselves? */
static bool
survivors_suffice(const struct vq_side *side, const struct vq_voters *voters)
{
	const struct vq_ring *ring = side->ring;
	bool out[VQ_NODES_MAX];
	const struct vq_side survivors = { .ring = ring, .out = out };

	if (!has_new_target(side))
		return false;
	for (size_t i = 0; i < ring->count; i++) {
		const struct vq_member *member = &ring->member[i];
		const bool is_new = voters->count > 0
		    && vq_voter_find(voters, member->node_id) == nullptr;

		out[i] = is_new || !vq_member_counts(side, member, /* needs_disk= */ false);
	}
	return vq_has_file_quorum(&survivors, side->target);
}

/* Is this absent node assumed to be powered off? */
static bool
is_off(const struct vq_side *side, const struct balance *balance, uint32_t node_id)
{
	bool is_deleted, has_stopped;

	if (!has_new_target(side))
		return false;
	is_deleted = side->target->count > 0 && vq_voter_find(side->target, node_id) == nullptr;
	has_stopped = vq_voter_find(&side->ring->ended, node_id) != nullptr;
	return is_deleted || (has_stopped && balance->stopped_are_off);
}

/* --- weighing --- */

static void
rest_add(struct rest *rest, const struct vq_ring *ring, const struct vq_voters *voters,
    const struct vq_voter *voter, bool off)
{
	const struct vq_voter *ended = vq_voter_find(&ring->ended, voter->node_id);
	const bool has_left = ended != nullptr && ended->votes > 0;

	rest->votes += voter->votes;
	rest->live_votes += off ? 0 : voter->votes;
	rest->has_tie_node |= voter->node_id == voters->tie_node;
	rest->has_left_cleanly &= has_left || voter->votes == 0;
}

static void
listed_weigh(struct balance *balance, const struct vq_side *side, const struct vq_voters *voters,
    bool needs_disk)
{
	bool lowest_is_found = false;

	for (size_t i = 0; i < voters->count; i++) {
		const struct vq_voter *voter = &voters->voter[i];
		const struct vq_member *member = vq_member_find(side->ring, voter->node_id);
		const bool is_ours = member != nullptr
		    && vq_member_counts(side, member, needs_disk);
		const bool off = member == nullptr && is_off(side, balance, voter->node_id);

		if (!lowest_is_found && !off && voter->votes > 0) {
			balance->has_lowest_id = is_ours;
			lowest_is_found = true;
		}
		if (!is_ours)
			rest_add(&balance->rest, side->ring, voters, voter, off);
		balance->rest.has_live_node |= member == nullptr && !off;
	}
}

/* Unless the device votes for the side or was deleted, it may vote for the rest.  With master_wins
 * it then also has the spare votes of an agreed set. */
static uint32_t
device_against(const struct vq_side *side, const struct vq_voters *voters)
{
	const bool is_deleted = has_new_target(side) && side->target->device_votes == 0;

	if (voters->device_votes == 0 || side->has_device || is_deleted)
		return 0;
	return voters->device_votes + (voters->epoch > 0 ? vq_spare_votes(voters) : 0);
}

static struct balance
balance_make(const struct vq_side *side, const struct vq_voters *voters)
{
	const struct vq_voters *target = side->target;
	const bool needs_disk = vq_may_have_forgotten(side, voters, VQ_FORGETTABLE);
	const struct vq_tally tally = vq_tally_make(side, voters, needs_disk);
	struct balance balance = {
		.rest = { .votes = tally.unfilled, .live_votes = tally.unfilled,
		    .has_left_cleanly = tally.unfilled == 0 },
		.ours = tally.ours + vq_device_votes_of(side, voters),
		.device_against = device_against(side, voters),
		.survivors_suffice = survivors_suffice(side, voters),
	};
	struct rest *rest = &balance.rest;

	/* If the set has a witness, the other half may still hold its vote.  Only deleted nodes are
	 * then assumed to be powered off, and stopped nodes are not. */
	balance.stopped_are_off = balance.survivors_suffice && !vq_is_witnessed(voters);
	/* A target that expects fewer unlisted votes has deleted the nodes that had them. */
	if (has_new_target(side))
		rest->live_votes = vq_least(rest->live_votes, vq_spare_votes(target));
	listed_weigh(&balance, side, voters, needs_disk);
	/* A target without a list has deleted all votes that it does not expect. */
	if (has_new_target(side) && target->count == 0)
		rest->live_votes = vq_least(rest->live_votes,
		    vq_tally_make(side, target, /* needs_disk= */ false).unfilled);
	cs_assert(rest->live_votes <= rest->votes);				/* Q13 */
	cs_assert(rest->live_votes == rest->votes || has_new_target(side));
	return balance;
}

/* --- the rules --- */

/* Has exactly half of a set with allow_downscale shut down cleanly? */
static bool
downscales(const struct vq_side *side, const struct vq_voters *voters, const struct rest *rest)
{
	return (voters->flags & VQ_DOWNSCALES) != 0 && rest->has_left_cleanly
	    && vq_is_half(rest->votes, voters->expected_votes)
	    && rest->votes >= side->ring->least_votes;
}

/* Did the rest have quorum, together with the nodes that are off now? */
static bool
was_quorate(const struct rest *rest, const struct vq_voters *voters)
{
	return vq_is_majority(rest->votes, voters->expected_votes)
	    || (vq_is_half(rest->votes, voters->expected_votes) && rest->has_tie_node);
}

/* Even a node without votes can get those of the device. */
static bool
rest_may_get_device(const struct balance *balance)
{
	return balance->device_against > 0 && balance->rest.has_live_node;
}

/* The side and the rest weigh the same, so at most one of them may pass. */
static struct vq_verdict
tie_decide(const struct vq_side *side, const struct vq_voters *voters,
    const struct balance *balance)
{
	const struct rest *rest = &balance->rest;
	const bool some_are_off = rest->live_votes < rest->votes;
	const bool targets_base_file = side->target != nullptr && !has_new_target(side);

	/* R12: The other half keeps the vote of a witness, even after the witness was deleted. */
	if (vq_is_witnessed(voters))
		return vq_fail(VQ_RULE_TIE_WITNESS);
	/* R13: The device stores no voter set, so it would not stop voting for the rest. */
	if (balance->device_against > 0)
		return vq_fail(VQ_RULE_TIE_DEVICE);
	/* R14: The rest may have given itself the tie breaker while it was quorate. */
	if (voters->tie_node != 0 && was_quorate(rest, voters))
		return vq_fail(VQ_RULE_TIE_BREAKER_MAY_HAVE_MOVED);
	/* R15: The administrator has given quorum to these voters. */
	if (balance->survivors_suffice)
		return vq_pass(VQ_RULE_TIE_SURVIVORS);
	/* R16: All members saw the other half shut down cleanly.  That half cannot also have seen
	 * these members shut down, so only one half passes. */
	if (downscales(side, voters, rest))
		return vq_pass(VQ_RULE_TIE_DOWNSCALE);
	/* R17: Only one half of the remaining voters has their lowest node id. */
	if (some_are_off && balance->has_lowest_id)
		return vq_pass(VQ_RULE_TIE_LOWEST_ID);
	/* R18: Only one ring has quorum in the base file.  With allow_downscale, the rest might
	 * pass by R16. */
	if (targets_base_file && (voters->flags & VQ_DOWNSCALES) == 0)
		return vq_pass(VQ_RULE_TIE_BASE_FILE);
	/* R19: Nothing distinguishes the two halves. */
	return vq_fail(VQ_RULE_TIE_UNBROKEN);
}

struct vq_verdict
vq_outweigh_decide(const struct vq_side *side, const struct vq_voters *voters)
{
	const struct balance balance = balance_make(side, voters);
	const struct rest *rest = &balance.rest;
	const uint32_t theirs = rest->live_votes + balance.device_against;
	const bool retires_set = side->target != nullptr || side->changes_voters
	    || downscales(side, voters, rest);

	/* R7: A ring needs quorum in a set, unless it is about to retire that set. */
	if (!retires_set)
		return vq_fail(VQ_RULE_TOO_FEW_VOTES);
	/* R8: No other ring can have a vote in this set. */
	if (rest->live_votes == 0 && !rest_may_get_device(&balance))
		return vq_pass(VQ_RULE_UNOPPOSED);
	/* R9: The rest may have removed voters while it was quorate, and need fewer votes now. */
	if ((voters->flags & VQ_SHRINKS) != 0 && was_quorate(rest, voters))
		return vq_fail(VQ_RULE_REST_MAY_HAVE_SHRUNK);
	/* R10: The rest can neither have quorum nor outweigh this side. */
	if (balance.ours > theirs)
		return vq_pass(VQ_RULE_HEAVIER);
	/* R11: The rest may have quorum, or may outweigh this side. */
	if (balance.ours < theirs)
		return vq_fail(VQ_RULE_LIGHTER);
	return tie_decide(side, voters, &balance);
}

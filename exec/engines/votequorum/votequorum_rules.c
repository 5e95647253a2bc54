/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * R20 to R31 of PROTOCOL.md: is a ring quorate, given all its voter sets?  Begin at ring_decide().
 * votequorum_side.h lists the files with the other rules.
 */
#include "exec/base/assert.h"
#include "exec/engines/votequorum/votequorum_side.h"

struct decision {
	struct vq_verdict verdict;	/* by R20 to R31 */
	enum vq_rule set_rule;		/* see struct vq_result */
	const struct vq_voters *lacking;	/* the set that the side has failed, or NULL */
};

static struct decision
refusal(enum vq_rule rule, enum vq_rule set_rule, const struct vq_voters *lacking)
{
	return (struct decision) { vq_fail(rule), set_rule, lacking };
}

static struct decision
grant(enum vq_rule rule, enum vq_rule set_rule)
{
	return (struct decision) { vq_pass(rule), set_rule, nullptr };
}

/* --- the conditions --- */

/* R1 to R19: a side satisfies a set if it has quorum in that set, or outweighs it. */
static struct vq_verdict
set_decide(const struct vq_side *side, const struct vq_voters *voters)
{
	const struct vq_verdict quorum = vq_quorum_decide(side, voters);

	return quorum.passes ? quorum : vq_outweigh_decide(side, voters);
}

static struct vq_verdict
next_decide(const struct vq_side *side)
{
	const struct vq_voters *next = &side->ring->record.next;

	return next->epoch == 0 ? vq_pass(VQ_RULE_NONE) : set_decide(side, next);
}

/* A node that is new to the voters cannot have agreed to anything without one of them. */
static bool
has_voter_without_disk(const struct vq_ring *ring)
{
	for (size_t i = 0; i < ring->count; i++) {
		const struct vq_member *member = &ring->member[i];
		const bool is_voter = vq_voter_find(&ring->record.current,
		    member->node_id) != nullptr;

		if (is_voter && (member->flags & VQ_INFO_REMEMBERS) == 0)
			return true;
	}
	return false;
}

static bool
depends_on_lost_disk(const struct vq_side *side, const struct vq_voters *file)
{
	struct vq_side wary = *side;

	wary.forgettable &= file->flags;
	if (wary.forgettable == 0 || !has_voter_without_disk(side->ring))
		return false;
	return !vq_quorum_decide(&wary, file).passes;
}

static bool
meets_raised_in(const struct vq_side *side, const struct vq_voters *voters)
{
	const uint32_t raised = side->ring->raised_votes;
	const struct vq_tally tally = vq_tally_make(side, voters, /* needs_disk= */ false);
	const uint32_t votes = tally.ours + vq_device_votes_of(side, voters);

	if (vq_is_majority(votes, raised))
		return true;
	return vq_is_pair(voters) || (vq_is_half(votes, raised) && tally.has_tie_node);
}

static bool
meets_raised(const struct vq_side *side)
{
	const struct vq_ring *ring = side->ring;

	if (ring->raised_votes == 0 || meets_raised_in(side, &ring->record.current))
		return true;
	return side->target != nullptr && meets_raised_in(side, side->target);
}

/* Returns the base file if the ring needs quorum in it, and otherwise NULL. */
static const struct vq_voters *
base_file_needed(const struct vq_ring *ring)
{
	if (vq_any_has(ring, VQ_INFO_WAITED))
		return nullptr;
	for (size_t i = 0; i < ring->file_count; i++) {
		const struct vq_voters *file = &ring->file[i];
		/* Without a list the members announce their votes, which commands may have lowered.
		 * So their number is enough. */
		const bool has_most_nodes = file->count == 0
		    && vq_is_majority((uint32_t) ring->count, file->expected_votes);

		if (!vq_is_proposal(ring, file))
			return vq_is_in_use(ring, file) && !has_most_nodes ? file : nullptr;
	}
	return nullptr;
}

static bool
waits_for_all(const struct vq_side *side)
{
	const struct vq_ring *ring = side->ring;
	const struct vq_voters *voters;
	struct vq_tally tally;
	bool is_complete;

	if (!ring->wait_for_all || vq_any_has(ring, VQ_INFO_WAITED))
		return false;
	voters = vq_voters_awaited(ring);
	tally = vq_tally_make(side, voters, /* needs_disk= */ false);
	is_complete = vq_all_are_present(ring, voters) && tally.unfilled == 0;
	return !is_complete && !vq_master_wins(side, voters, tally.ours);
}

/* --- the rules --- */

static struct decision
proposals_decide(const struct vq_side *side)
{
	const struct vq_ring *ring = side->ring;

	for (size_t i = 0; i < ring->file_count; i++) {
		const struct vq_voters *file = &ring->file[i];

		if (!vq_is_proposal(ring, file) || !vq_is_in_use(ring, file))
			continue;
		/* R20: Absent nodes may have adopted this file already. */
		if (!vq_has_file_quorum(side, file))
			return refusal(VQ_RULE_PROPOSED_FILE, VQ_RULE_NONE, file);
		/* R21: A voter that lost its disk may have agreed to this file, and to later
		 * changes. */
		if (depends_on_lost_disk(side, file))
			return refusal(VQ_RULE_PROPOSAL_FORGOTTEN, VQ_RULE_NONE, file);
	}
	return grant(VQ_RULE_NONE, VQ_RULE_NONE);
}

/* Applies R20 to R26.  If the side passes them all, the verdict has VQ_RULE_NONE. */
static struct decision
sets_decide(const struct vq_side *side)
{
	const struct vq_record *record = &side->ring->record;
	const struct decision proposals = proposals_decide(side);
	const struct vq_verdict current = set_decide(side, &record->current);
	const struct vq_verdict next = next_decide(side);
	const struct vq_voters *base_file = base_file_needed(side->ring);

	if (!proposals.verdict.passes)
		return proposals;
	/* R22: Absent nodes may still use the current set. */
	if (!current.passes)
		return refusal(VQ_RULE_CURRENT_SET, current.rule, &record->current);
	/* R23: R20 could not check the files that the ring had no room for. */
	if (side->ring->too_many_files)
		return refusal(VQ_RULE_TOO_MANY_FILES, VQ_RULE_NONE, &record->current);
	/* R24: The administrator expects more votes than the set does. */
	if (!meets_raised(side))
		return refusal(VQ_RULE_RAISED_VOTES, VQ_RULE_NONE, &record->current);
	/* R25: Absent nodes may have completed the change to the next set. */
	if (!next.passes)
		return refusal(VQ_RULE_NEXT_SET, next.rule, &record->next);
	/* R26: Absent nodes may have lost the runtime changes, and use the base file. */
	if (base_file != nullptr && !vq_has_file_quorum(side, base_file))
		return refusal(VQ_RULE_BASE_FILE, VQ_RULE_NONE, base_file);
	return grant(VQ_RULE_NONE, current.rule);
}

static bool
passes_with_all_disks(const struct vq_side *side)
{
	struct vq_side trusted = *side;

	trusted.forgettable = 0;
	return sets_decide(&trusted).verdict.passes;
}

static struct decision
unbound_decide(const struct vq_ring *ring, const bool *more, bool device)
{
	bool out[VQ_NODES_MAX];
	const struct vq_side side = vq_side_of_unbound(ring, more, device, out);

	return sets_decide(&side);
}

static struct decision
ring_decide(const struct vq_side *all)
{
	const struct vq_ring *ring = all->ring;
	const struct decision sets = sets_decide(all);
	struct decision unbound;

	/* R27: The ring fails R20 to R26 only because members may have lost their disks. */
	if (!sets.verdict.passes && passes_with_all_disks(all))
		return refusal(VQ_RULE_LOST_DISK, VQ_RULE_NONE, sets.lacking);
	if (!sets.verdict.passes)
		return sets;
	/* R28: With wait_for_all, newly started nodes wait for all voters. */
	if (waits_for_all(all))
		return refusal(VQ_RULE_WAIT_FOR_ALL, VQ_RULE_NONE, nullptr);
	unbound = unbound_decide(ring, nullptr, /* device= */ true);
	/* R29: A node outside the ring may still count the votes of bound members. */
	if (!unbound.verdict.passes)
		return refusal(VQ_RULE_BOUND, VQ_RULE_NONE, nullptr);
	/* R30: The administrator asserts that the nodes outside the forced set are off. */
	if ((ring->record.current.flags & VQ_FORCED) != 0)
		return grant(VQ_RULE_FORCED, unbound.set_rule);
	/* R31: The ring satisfies every set that another ring could use. */
	return grant(VQ_RULE_QUORATE, unbound.set_rule);
}

/* --- the result --- */

static enum vq_lack
lack_of(const struct vq_side *all, const struct decision *decision)
{
	const struct vq_record *record = &all->ring->record;
	const enum vq_rule rule = decision->verdict.rule;

	if (decision->verdict.passes)
		return VQ_LACK_NOTHING;
	if (rule == VQ_RULE_LOST_DISK)
		return VQ_LACK_MEMORY;
	if (rule == VQ_RULE_WAIT_FOR_ALL)
		return VQ_LACK_ALL_NODES;
	if (rule == VQ_RULE_BOUND)
		return VQ_LACK_FREEDOM;
	if (decision->lacking != &record->current && decision->lacking != &record->next)
		return VQ_LACK_FILE_VOTES;
	return vq_is_proposal(all->ring, all->target) ? VQ_LACK_OLD_VOTES : VQ_LACK_VOTES;
}

/* Does the ring rely on its target, and no longer on the current set? */
static bool
relies_on_target(const struct vq_side *all)
{
	if (all->target == nullptr)
		return false;
	return vq_is_proposal(all->ring, all->target)
	    || !vq_quorum_decide(all, &all->ring->record.current).passes;
}

/* These numbers are shown to users, and do not decide about quorum. */
static void
numbers_fill(const struct vq_side *all, struct vq_result *result)
{
	const struct vq_voters *voters = result->voters;
	const uint32_t raised = all->ring->raised_votes;

	result->total_votes = vq_members_votes(all->ring, voters) + vq_device_votes_of(all, voters);
	result->expected_votes = voters->expected_votes > raised ? voters->expected_votes : raised;
	/* More votes may be present than were expected, and none of them may be ignored. */
	if (result->total_votes > result->expected_votes)
		result->expected_votes = result->total_votes;
	result->quorum_votes = vq_is_pair(voters) ? 1 : result->expected_votes / 2 + 1;
}

struct vq_result
vq_decide(const struct vq_ring *ring)
{
	const struct vq_side all = vq_side_of_all(ring);
	const struct decision decision = ring_decide(&all);
	struct vq_result result = { .lack = lack_of(&all, &decision), .voters = decision.lacking,
	    .rule = decision.verdict.rule, .set_rule = decision.set_rule };

	cs_assert(result.rule != VQ_RULE_NONE);						/* Q14 */
	cs_assert(!decision.verdict.passes || result.set_rule != VQ_RULE_NONE);
	if (result.voters == nullptr)
		result.voters = relies_on_target(&all) ? all.target : &ring->record.current;
	numbers_fill(&all, &result);
	return result;
}

/* --- other questions --- */

bool
vq_holds(const struct vq_ring *ring, const bool out[VQ_NODES_MAX], bool device)
{
	return unbound_decide(ring, out, device).verdict.passes;
}

bool
vq_has_quorum(const struct vq_ring *ring, const struct vq_voters *voters)
{
	const struct vq_side all = vq_side_of_all(ring);

	return vq_has_file_quorum(&all, voters);
}

/* A change of the voters must pass R22 and R25. */
bool
vq_may_change(const struct vq_ring *ring)
{
	bool out[VQ_NODES_MAX];
	const struct vq_side side = vq_side_of_change(ring, out);

	return set_decide(&side, &ring->record.current).passes && next_decide(&side).passes;
}

/* A set that was only reduced does not return to the base file while the ring has quorum in it.  It
 * grows by the nodes that return. */
const struct vq_voters *
vq_file_due(const struct vq_ring *ring)
{
	const struct vq_side all = vq_side_of_all(ring);
	const bool is_forced = (ring->record.current.flags & VQ_FORCED) != 0;

	if (all.target == nullptr)
		return nullptr;
	for (size_t i = 0; i < ring->count; i++) {
		if (ring->member[i].file != all.target->file)
			return nullptr;
	}
	return is_forced || relies_on_target(&all) ? all.target : nullptr;
}

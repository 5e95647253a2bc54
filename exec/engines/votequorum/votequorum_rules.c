/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include "exec/base/assert.h"
#include "exec/engines/votequorum/votequorum_rules.h"

/* The members whose votes count for one question. */
struct side {
	const struct vq_ring *ring;
	const bool *out;		/* by the places of the members; NULL: all count */
	bool device;			/* the device votes for them */
	bool changes;			/* the question is whether they may change the voters */
	uint32_t doubted;	/* if a set has these flags, forgetful members may be wrong */
	const struct vq_voters *target;	/* NULL: there is none */
};

/* The votes in one set. */
struct tally {
	uint32_t ours;			/* of the nodes that count */
	uint32_t unnamed;		/* are expected of nodes that are not listed, and absent */
	bool breaks_tie;
};

const struct vq_member *
vq_member_find(const struct vq_ring *ring, uint32_t node_id)
{
	for (size_t i = 0; i < ring->count; i++) {
		if (ring->member[i].node_id == node_id)
			return &ring->member[i];
	}
	return NULL;
}

bool
vq_any_has(const struct vq_ring *ring, uint32_t flag)
{
	for (size_t i = 0; i < ring->count; i++) {
		if ((ring->member[i].flags & flag) != 0)
			return true;
	}
	return false;
}

bool
vq_all_have(const struct vq_ring *ring, uint32_t flag)
{
	for (size_t i = 0; i < ring->count; i++) {
		if ((ring->member[i].flags & flag) == 0)
			return false;
	}
	return true;
}

static uint32_t
least(uint32_t a, uint32_t b)
{
	return a < b ? a : b;
}

static uint32_t
minus(uint32_t a, uint32_t b)
{
	return a > b ? a - b : 0;
}

/* --- quorum in one set --- */

/* The votes that are expected beyond those of the listed nodes and the device. */
static uint32_t
spare_votes(const struct vq_voters *voters)
{
	return minus(voters->expected_votes, vq_votes_sum(voters) + voters->device_votes);
}

static bool
all_are_present(const struct vq_ring *ring, const struct vq_voters *voters)
{
	for (size_t i = 0; i < voters->count; i++) {
		if (voters->voter[i].votes > 0
		    && vq_member_find(ring, voters->voter[i].node_id) == NULL)
			return false;
	}
	return voters->count > 0 || vq_members_votes(ring, voters) >= spare_votes(voters);
}

/* `doubts`: members without stored voters are left out.  After a change the voters are listed by
 * name.  If others filled the spare votes then, each partition could count the same ones. */
static struct tally
tally_make(const struct side *side, const struct vq_voters *voters, bool doubts)
{
	const uint32_t spare = voters->epoch == 0 || voters->count == 0 ? spare_votes(voters) : 0;
	struct tally tally = { .ours = 0 };
	uint32_t others = 0;

	for (size_t i = 0; i < side->ring->count; i++) {
		const struct vq_member *member = &side->ring->member[i];
		const struct vq_voter *voter = vq_voter_find(voters, member->node_id);

		if ((side->out != NULL && side->out[i])
		    || (doubts && (member->flags & VQ_INFO_REMEMBERS) == 0))
			continue;
		tally.ours += voter != NULL ? voter->votes : 0;
		others += voter != NULL ? 0 : member->votes;
		tally.breaks_tie |= member->node_id == voters->tie_node;
	}
	tally.ours += voters->count == 0 ? others : least(others, spare);
	tally.unnamed = minus(spare, others);
	return tally;
}

uint32_t
vq_members_votes(const struct vq_ring *ring, const struct vq_voters *voters)
{
	return tally_make(&(struct side) { .ring = ring }, voters, false).ours;
}

/* Might a member have forgotten a change of this kind that absent voters know? */
static bool
doubts(const struct side *side, const struct vq_voters *voters, uint32_t kinds)
{
	return (side->doubted & kinds) != 0 && !all_are_present(side->ring, voters);
}

static bool
is_majority(const struct vq_voters *voters, uint32_t votes, bool breaks_tie)
{
	return 2 * votes > voters->expected_votes
	    || (breaks_tie && votes > 0 && 2 * votes == voters->expected_votes);
}

/* A device that may decide alone does so only if the absent voters cannot have quorum, because they
 * may not know of it. */
static bool
master_wins(const struct side *side, const struct vq_voters *voters, struct tally tally)
{
	const uint32_t both = VQ_INFO_DEVICE_VOTES | VQ_INFO_MASTER_WINS;
	const uint32_t absent = minus(vq_votes_sum(voters) + spare_votes(voters)
	    * (voters->epoch == 0 || voters->count == 0), tally.ours);

	for (size_t i = 0; i < side->ring->count; i++) {
		if (side->device && voters->device_votes > 0
		    && (side->ring->member[i].flags & both) == both)
			return !is_majority(voters, absent, false);
	}
	return false;
}

/* The witness may give its vote to any member that has left the ring, so the vote needs all. */
static bool
has_witness_vote(const struct side *side, const struct vq_voters *voters)
{
	bool has_vote = voters->file != 0 && side->ring->witness_file == voters->file;

	for (size_t i = 0; has_vote && side->out != NULL && i < side->ring->count; i++)
		has_vote = !side->out[i];
	return has_vote && vq_is_witnessed(voters) && !side->changes;
}

/* A majority stays one wherever the tie breaker has gone, but not when voters were removed. */
static bool
has_quorum(const struct side *side, const struct vq_voters *voters)
{
	const uint32_t device = side->device ? voters->device_votes : 0;
	const struct tally all = tally_make(side, voters,
	    doubts(side, voters, side->changes ? VQ_SHRINKS | VQ_TIE_MOVES : VQ_SHRINKS));
	const struct tally sure = doubts(side, voters, VQ_TIE_MOVES)
	    ? tally_make(side, voters, true) : all;

	return is_majority(voters, all.ours + device, has_witness_vote(side, voters))
	    || is_majority(voters, sure.ours + device, sure.breaks_tie)
	    || (vq_is_pair(voters) && all.ours > 0 && !side->changes)
	    || master_wins(side, voters, all);
}

/* A file is the same for all who have it, so no member can have forgotten anything of it. */
static bool
has_file_quorum(struct side side, const struct vq_voters *file)
{
	side.doubted = 0;
	side.changes = false;
	return has_quorum(&side, file);
}

/* --- going on without a set --- */

/* Does a file lead away from the current voters, and not only back to the file behind them? */
static bool
is_proposal(const struct vq_ring *ring, const struct vq_voters *file)
{
	return file != NULL && file->file != ring->record.current.file;
}

/* Do the members that vote in the old set have quorum in the target by themselves? */
static bool
survivors_suffice(const struct side *side, const struct vq_voters *voters)
{
	struct side survivors = { .ring = side->ring };
	bool out[VQ_NODES_MAX];

	for (size_t i = 0; i < side->ring->count; i++)
		out[i] = (side->out != NULL && side->out[i]) || (voters->count > 0
		    && vq_voter_find(voters, side->ring->member[i].node_id) == NULL);
	survivors.out = out;
	return is_proposal(side->ring, side->target) && has_quorum(&survivors, side->target);
}

static bool
is_off(const struct side *side, uint32_t node_id, bool suffice)
{
	return is_proposal(side->ring, side->target)
	    && ((side->target->count > 0 && vq_voter_find(side->target, node_id) == NULL)
	    || (suffice && vq_voter_find(&side->ring->ended, node_id) != NULL));
}

/* The voters of an old set that do not count for the side. */
struct rest {
	uint32_t absent;		/* their votes */
	uint32_t votes;			/* without those that are off */
	bool has_node;			/* that is not off, even one without votes */
	bool has_lowest;		/* they have the lowest id of all that are not off */
	bool have_left;			/* all in good order */
	bool breaks_tie;
};

static struct rest
rest_make(const struct side *side, const struct vq_voters *voters, struct tally tally, bool doubts)
{
	const struct vq_voters *target = side->target;
	const bool suffice = !vq_is_witnessed(voters) && survivors_suffice(side, voters);
	struct rest rest = { .absent = tally.unnamed, .votes = tally.unnamed,
	    .have_left = tally.unnamed == 0, .has_lowest = true };
	bool first = true;

	if (is_proposal(side->ring, target))
		rest.votes = least(rest.votes, spare_votes(target));
	for (size_t i = 0; i < voters->count; i++) {
		const struct vq_voter *voter = &voters->voter[i];
		const struct vq_member *member = vq_member_find(side->ring, voter->node_id);
		const struct vq_voter *ended = vq_voter_find(&side->ring->ended, voter->node_id);
		const bool ours = member != NULL
		    && (side->out == NULL || !side->out[member - side->ring->member])
		    && (!doubts || (member->flags & VQ_INFO_REMEMBERS) != 0);
		const bool off = member == NULL && is_off(side, voter->node_id, suffice);

		if (first && !off && voter->votes > 0) {
			rest.has_lowest = !ours;
			first = false;
		}
		if (ours)
			continue;
		rest.has_node |= member == NULL && !off;
		rest.absent += voter->votes;
		rest.votes += off ? 0 : voter->votes;
		rest.have_left &= voter->votes == 0 || (ended != NULL && ended->votes > 0);
		rest.breaks_tie |= voter->node_id == voters->tie_node;
	}
	/* Without a list, a file that expects fewer votes has deleted the others. */
	if (is_proposal(side->ring, target) && target->count == 0)
		rest.votes = least(rest.votes,
		    minus(spare_votes(target), tally_make(side, target, false).ours));
	return rest;
}

/* Nodes that have left in good order ran until all members knew that.  So they cannot say the same
 * of these members. */
static bool
downscales(const struct side *side, const struct vq_voters *voters, const struct rest *rest)
{
	return (voters->flags & VQ_DOWNSCALES) != 0 && rest->have_left && rest->absent > 0
	    && voters->expected_votes == 2 * rest->absent
	    && rest->absent >= side->ring->least_votes;
}

/* The side has as many votes as the rest.  At most one of the two may get true. */
static bool
wins_tie(const struct side *side, const struct vq_voters *voters, const struct rest *rest)
{
	if (survivors_suffice(side, voters) || downscales(side, voters, rest))
		return true;
	if (rest->votes < rest->absent)
		return !rest->has_lowest;
	/* Only one ring has quorum in the file behind the voters. */
	return side->target != NULL && !is_proposal(side->ring, side->target)
	    && (voters->flags & VQ_DOWNSCALES) == 0;
}

/* The weight of the device if it may vote for the other side.  One that may decide alone has all
 * votes that no node has. */
static uint32_t
device_against(const struct side *side, const struct vq_voters *voters)
{
	if (voters->device_votes == 0 || side->device
	    || (is_proposal(side->ring, side->target) && side->target->device_votes == 0))
		return 0;
	return voters->device_votes + (voters->epoch > 0 ? spare_votes(voters) : 0);
}

static bool
outweighs(const struct side *side, const struct vq_voters *voters)
{
	const bool doubted = doubts(side, voters, VQ_SHRINKS | VQ_TIE_MOVES);
	const struct tally tally = tally_make(side, voters, doubted);
	const struct rest rest = rest_make(side, voters, tally, doubted);
	const uint32_t ours = tally.ours + (side->device ? voters->device_votes : 0);
	const uint32_t theirs = rest.votes + device_against(side, voters);
	/* With the nodes that are off now, the rest may have changed the voters before. */
	const bool behind = is_majority(voters, rest.absent, rest.breaks_tie);

	if (side->target == NULL && !side->changes && !downscales(side, voters, &rest))
		return false;
	/* A node without votes can have those of the device. */
	if (rest.votes == 0
	    && !(theirs > 0 && rest.has_node && vq_all_have(side->ring, VQ_INFO_RULES_4)))
		return true;
	if (behind && (voters->flags & VQ_SHRINKS) != 0)
		return false;
	/* The other half keeps the vote of a witness, also when that was deleted. */
	if (ours != theirs || vq_is_witnessed(voters))
		return ours > theirs;
	return theirs == rest.votes && !(behind && voters->tie_node != 0)
	    && wins_tie(side, voters, &rest);
}

static bool
satisfies(const struct side *side, const struct vq_voters *voters)
{
	return has_quorum(side, voters) || outweighs(side, voters);
}

/* --- all sets --- */

bool
vq_is_in_use(const struct vq_ring *ring, const struct vq_voters *file)
{
	for (size_t i = 0; i < ring->count; i++) {
		if (ring->member[i].file == file->file && !ring->member[i].stale)
			return true;
	}
	return false;
}

/* The file of all members, leaving out those with an outdated one.  NULL: they differ. */
static const struct vq_voters *
file_common(const struct vq_ring *ring)
{
	for (size_t i = 0; i < ring->file_count; i++) {
		bool common = vq_is_in_use(ring, &ring->file[i]);

		for (size_t k = 0; k < ring->count; k++)
			common &= ring->member[k].stale
			    || ring->member[k].file == ring->file[i].file;
		if (common)
			return &ring->file[i];
	}
	return NULL;
}

/* Changes that no file shows give way to the file again when nodes return that they had left out.
 * Forced voters also do so when all nodes are there. */
static bool
leads_back(const struct vq_ring *ring, const struct vq_voters *file)
{
	const struct vq_voters *current = &ring->record.current;

	for (size_t i = 0; i < ring->count && current->epoch > 0 && current->count > 0; i++) {
		if (ring->member[i].votes > 0 && !ring->member[i].removed
		    && vq_voter_find(current, ring->member[i].node_id) == NULL)
			return true;
	}
	return (current->flags & VQ_FORCED) != 0 && all_are_present(ring, file);
}

static struct side
side_make(const struct vq_ring *ring, const bool *out, bool device)
{
	const struct vq_voters *file = file_common(ring);
	struct side side = { .ring = ring, .out = out,
	    .device = device && vq_any_has(ring, VQ_INFO_DEVICE_VOTES) };

	if (ring->record.current.epoch > 0 || vq_any_has(ring, VQ_INFO_REMEMBERS))
		side.doubted = ring->record.current.flags | ring->record.next.flags;
	for (size_t i = 0; i < ring->file_count && vq_any_has(ring, VQ_INFO_REMEMBERS); i++)
		side.doubted |= ring->file[i].flags;
	if ((ring->record.current.flags & VQ_FORCED) != 0)
		side.doubted = 0;
	if (file != NULL && (is_proposal(ring, file) || leads_back(ring, file))
	    && has_file_quorum(side, file))
		side.target = file;
	return side;
}

/* A voter that has lost its disk may have agreed to a proposed file, and to changes after that.  A
 * node that is new to the voters cannot have done so without one of them. */
static bool
is_doubted(struct side side, const struct vq_voters *file)
{
	const struct vq_ring *ring = side.ring;
	bool has_forgetful = false;

	for (size_t i = 0; i < ring->count; i++)
		has_forgetful |= (ring->member[i].flags & VQ_INFO_REMEMBERS) == 0
		    && vq_voter_find(&ring->record.current, ring->member[i].node_id) != NULL;
	side.doubted &= has_forgetful ? file->flags : 0;
	return side.doubted != 0 && vq_all_have(ring, VQ_INFO_RULES_4) && !has_quorum(&side, file);
}

static const struct vq_voters *
file_lacking(const struct side *side, bool proposals)
{
	for (size_t i = 0; i < side->ring->file_count; i++) {
		const struct vq_voters *file = &side->ring->file[i];

		/* Without a list only the members tell their votes, which commands may have
		 * taken. */
		if (!proposals && file->count == 0 && 2 * side->ring->count > file->expected_votes)
			continue;
		if (is_proposal(side->ring, file) == proposals && vq_is_in_use(side->ring, file)
		    && !has_file_quorum(*side, file))
			return file;
		if (proposals && is_proposal(side->ring, file) && vq_is_in_use(side->ring, file)
		    && is_doubted(*side, file))
			return file;
	}
	return NULL;
}

static bool
meets_raised(const struct side *side, const struct vq_voters *voters)
{
	const struct tally tally = tally_make(side, voters, false);
	const uint32_t votes = tally.ours + (side->device ? voters->device_votes : 0);

	if (side->ring->raised_votes == 0 || 2 * votes > side->ring->raised_votes)
		return true;
	return !side->ring->has_elder && (vq_is_pair(voters)
	    || (tally.breaks_tie && 2 * votes == side->ring->raised_votes));
}

/* The first set in which the side lacks quorum, or NULL. */
static const struct vq_voters *
set_lacking(const struct side *side)
{
	const struct vq_ring *ring = side->ring;
	const struct vq_voters *file = file_lacking(side, /* proposals= */ true);

	if (file != NULL)
		return file;
	if (!satisfies(side, &ring->record.current) || ring->too_many_files
	    || !(meets_raised(side, &ring->record.current)
	    || (side->target != NULL && !ring->has_elder && meets_raised(side, side->target))))
		return &ring->record.current;
	if (ring->record.next.epoch != 0 && !satisfies(side, &ring->record.next))
		return &ring->record.next;
	return vq_any_has(ring, VQ_INFO_WAITED) ? NULL : file_lacking(side, /* proposals= */ false);
}

/* Returns whether any member does not count. */
static bool
out_make(const struct vq_ring *ring, const bool *more, bool out[VQ_NODES_MAX])
{
	bool any = false;

	cs_assert(ring->count <= VQ_NODES_MAX);
	for (size_t i = 0; i < ring->count; i++) {
		out[i] = (ring->member[i].flags & VQ_INFO_BOUND) != 0 || (more != NULL && more[i]);
		any |= out[i];
	}
	return any;
}

/* The vote of a device comes through a member, so it counts if that member does. */
static bool
device_counts(const struct vq_ring *ring, const bool out[VQ_NODES_MAX])
{
	for (size_t i = 0; i < ring->count; i++) {
		if (!out[i] && (ring->member[i].flags & VQ_INFO_DEVICE_VOTES) != 0)
			return !ring->has_elder || !vq_any_has(ring, VQ_INFO_BOUND);
	}
	return false;
}

bool
vq_holds(const struct vq_ring *ring, const bool more[VQ_NODES_MAX], bool device)
{
	bool out[VQ_NODES_MAX];
	struct side side;

	(void) out_make(ring, more, out);
	side = side_make(ring, out, device && device_counts(ring, out));
	return set_lacking(&side) == NULL;
}

bool
vq_is_whole(const struct vq_ring *ring)
{
	for (size_t i = 0; i < ring->file_count; i++) {
		if (!all_are_present(ring, &ring->file[i]))
			return false;
	}
	return all_are_present(ring, &ring->record.current)
	    && all_are_present(ring, &ring->record.next);
}

bool
vq_has_quorum(const struct vq_ring *ring, const struct vq_voters *voters)
{
	return has_file_quorum(side_make(ring, NULL, true), voters);
}

bool
vq_may_change(const struct vq_ring *ring)
{
	const struct vq_record *record = &ring->record;
	bool out[VQ_NODES_MAX];
	const bool any_out = out_make(ring, NULL, out);
	struct side side = side_make(ring, out, !any_out);

	side.device = false;
	side.changes = true;
	return satisfies(&side, &record->current)
	    && (record->next.epoch == 0 || satisfies(&side, &record->next));
}

/* Voters that were only reduced grow by the nodes that return, as long as they have quorum. */
const struct vq_voters *
vq_file_due(const struct vq_ring *ring)
{
	const struct side side = side_make(ring, NULL, true);
	const struct vq_voters *current = &ring->record.current;

	for (size_t i = 0; i < ring->count && side.target != NULL; i++) {
		if (ring->member[i].file != side.target->file)
			return NULL;
	}
	return is_proposal(ring, side.target) || (current->flags & VQ_FORCED) != 0
	    || !has_quorum(&side, current) ? side.target : NULL;
}

/* --- the result --- */

/* When the whole cluster starts, nodes that did not vote any more are likely to come, too. */
const struct vq_voters *
vq_voters_awaited(const struct vq_ring *ring)
{
	const struct vq_voters *file = file_common(ring);

	return is_proposal(ring, file) || (file != NULL && file->count > 0
	    && (file->flags & VQ_SHRINKS) != 0) ? file : &ring->record.current;
}

static bool
waits_for_all(const struct side *side)
{
	const struct vq_ring *ring = side->ring;
	const struct vq_voters *voters = vq_voters_awaited(ring);

	return ring->wait_for_all && !vq_any_has(ring, VQ_INFO_WAITED)
	    && !(all_are_present(ring, voters) && (voters->epoch > 0
	    || tally_make(side, voters, false).unnamed == 0))
	    && !master_wins(side, voters, tally_make(side, voters, false));
}

static enum vq_lack
lack_find(const struct side *side, const struct vq_voters *lacking)
{
	const struct vq_record *record = &side->ring->record;
	struct side trusting = *side;

	if (lacking == NULL)
		return waits_for_all(side) ? VQ_LACK_ALL_NODES
		    : vq_holds(side->ring, NULL, true) ? VQ_LACK_NOTHING : VQ_LACK_FREEDOM;
	trusting.doubted = 0;
	if (set_lacking(&trusting) == NULL)
		return VQ_LACK_MEMORY;
	if (lacking != &record->current && lacking != &record->next)
		return VQ_LACK_FILE_VOTES;
	return is_proposal(side->ring, side->target) ? VQ_LACK_OLD_VOTES : VQ_LACK_VOTES;
}

struct vq_result
vq_decide(const struct vq_ring *ring)
{
	const struct side side = side_make(ring, NULL, true);
	const struct vq_voters *voters = set_lacking(&side), *current = &ring->record.current;
	struct vq_result result = { .lack = lack_find(&side, voters) };

	if (voters == NULL)
		voters = is_proposal(ring, side.target)
		    || (side.target != NULL && !has_quorum(&side, current)) ? side.target : current;
	result.voters = voters;
	result.total_votes = vq_members_votes(ring, voters)
	    + (side.device ? voters->device_votes : 0);
	result.expected_votes = voters->expected_votes > ring->raised_votes
	    ? voters->expected_votes : ring->raised_votes;
	/* More nodes than expected are there: none of them may be ignored. */
	if (result.total_votes > result.expected_votes)
		result.expected_votes = result.total_votes;
	result.quorum_votes = vq_is_pair(voters) ? 1 : result.expected_votes / 2 + 1;
	return result;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The result of a round.  It depends only on the messages of the round, so all members that see
 * its end get the same one.
 */
#include "lib/replica/core/parts.h"

/* --- the log of the next view -------------------------------------------------------------- */

static bool
hello_votes_in(const struct hello *hello, const struct voters *voters, const struct hello *log)
{
	if (!hello_is_among(hello, voters))
		return false;
	return hello->says.origin == 0 || hello_follows(hello, log) || hello_precedes(hello, log);
}

/* All nodes and all replicas are here, and none has another history. */
static bool
round_is_complete(const struct round *round, uint64_t origin)
{
	for (uint32_t i = 0; i < round->hello_count; i++) {
		const struct wire_hello *says = &round->hello[i]->says;

		if ((says->flags & HELLO_WHOLE) == 0
		    || (says->origin != 0 && says->origin != origin))
			return false;
	}
	return round->hello_count >= round_size(round);
}

/* Only a first start or a restart makes an empty replica a voter.  It may have helped to begin
 * another history since, so it counts only when all voters or all replicas are here. */
static bool
round_has_majority(const struct round *round, const struct voters *voters, const struct hello *log)
{
	bool has_state[REPLICA_COUNT_MAX] = { false };
	uint32_t weight = 0, empty_weight = 0;

	for (uint32_t i = 0; i < round->hello_count; i++) {
		const struct hello *hello = round->hello[i];

		if (!hello_votes_in(hello, voters, log))
			continue;
		weight += voters_weight_of(voters, hello->id);
		if (hello->says.origin == 0 && !hello_precedes(hello, log))
			empty_weight += voters_weight_of(voters, hello->id);
		for (uint32_t k = 0; k < voters->count; k++)
			has_state[k] |= hello->id == voters->voter[k].id && hello->says.origin != 0;
	}
	if (weight < voters_total(voters) && !round_is_complete(round, log->says.origin))
		weight -= empty_weight;
	return voters_are_quorum(voters, weight, voters_win_tie(voters, has_state));
}

static bool
hello_outranks(const struct hello *a, const struct hello *b)
{
	return a->says.origin == b->says.origin && hello_is_better(a, b)
	    && (hello_fits(b, a, true) || hello_fits(a, b, true));
}

/* It has the best log of its history, and a majority of that log's voters has answered. */
static bool
hello_is_elected(const struct round *round, const struct hello *hello)
{
	const struct voters *set = hello->electorate.set;

	for (uint32_t i = 0; i < round->hello_count; i++)
		if (hello_outranks(round->hello[i], hello))
			return false;
	return hello->says.origin != 0 && round_has_majority(round, &set[NEW], hello)
	    && (set[OLD].count == 0 || round_has_majority(round, &set[OLD], hello));
}

/* A log that all members fit comes before one that has rivals. */
static void
candidate_weigh(const struct round *round, const struct hello *hello, struct verdict *verdict)
{
	struct verdict next = { .elected = hello, .source = rivals_extend(round, hello) };

	next.contested = rival_find(round, next.source) != nullptr;
	if (next.contested && !rivals_yield(round, &next))
		return;
	if (verdict->source == nullptr || (next.contested == verdict->contested
	    ? hello_is_better(hello, verdict->elected) : verdict->contested))
		*verdict = next;
}

/* No majority decides, but an elected log may have all that its rivals have.  A silent member might
 * have more. */
static void
descendant_decide(const struct core *core, struct verdict *verdict)
{
	const struct round *round = &core->round;

	if (round->hello_count < core->member_count || round_count(round, HELLO_CHOSEN) > 0)
		return;
	for (uint32_t i = 0; i < round->hello_count && verdict->source == nullptr; i++) {
		const struct hello *hello = round->hello[i];

		if (hello_is_elected(round, hello) && rivals_are_ancestors(round, hello)) {
			verdict->elected = verdict->source = hello;
			verdict->contested = true;
		}
	}
}

static uint32_t
round_node_count(const struct round *round)
{
	struct voters nodes;

	nodes.count = 0;
	for (uint32_t i = 0; i < round->hello_count; i++)
		voters_add(&nodes, round->hello[i]->nodeid, 0, 0);
	return nodes.count;
}

static const struct hello *
round_first(const struct round *round, uint64_t flags)
{
	for (uint32_t i = 0; i < round->hello_count; i++)
		if (hello_has(round->hello[i], flags))
			return round->hello[i];
	return nullptr;
}

/* The newest state, or the newest one that continues the choice of the operator. */
static const struct hello *
survivor_find(const struct round *round, const struct hello *chosen)
{
	const struct hello *best = chosen != nullptr ? chosen : round->hello[0];

	for (uint32_t i = 0; i < round->hello_count; i++) {
		const struct hello *hello = round->hello[i];

		if (chosen != nullptr && !hello_follows(chosen, hello))
			continue;
		if (hello_is_void(hello) != hello_is_void(best)
		    ? hello_is_void(best) : hello_is_better(hello, best))
			best = hello;
	}
	return rivals_extend(round, best);
}

/* A majority of empty replicas may be what is left after a loss.  Only when all nodes and all
 * replicas are there, and these are empty, can no state exist elsewhere. */
static bool
start_is_possible(const struct core *core, struct verdict *verdict)
{
	const struct round *round = &core->round;
	const bool each_node = round_count(round, HELLO_EACH_NODE) == round->hello_count;

	if (verdict->best->says.origin != 0)
		verdict->lacks = LACKS_VOTERS;
	else if (round_count(round, HELLO_DAMAGED) > 0)
		verdict->lacks = LACKS_DIRECTORY;
	else if ((each_node ? round_node_count(round) : round->hello_count) < round_size(round))
		verdict->lacks = each_node ? LACKS_EACH_NODE : LACKS_REPLICAS;
	else if (round->hello_count < core->member_count)
		verdict->lacks = LACKS_MEMBER;
	else if (round_count(round, HELLO_AWAITS) > 0)
		verdict->lacks = round_count(round, HELLO_WITNESS) > 0 ? LACKS_STATE : LACKS_RECORD;
	else if (round_count(round, HELLO_WHOLE) < round->hello_count)
		verdict->lacks = LACKS_NODES;
	return verdict->lacks == LACKS_ANSWERS;
}

static bool
survivor_is_outvoted(const struct round *round, const struct hello *best)
{
	const struct verdict taken = { .source = best };

	for (uint32_t i = 0; i < round->hello_count; i++)
		if (election_is_synced(&taken, round->hello[i])
		    && !hello_has(round->hello[i], HELLO_OUTVOTED))
			return false;
	return true;
}

/* A member without HELLO_GUARDS would begin the history, and all need the same verdict. */
static bool
restart_is_possible(const struct core *core, struct verdict *verdict)
{
	const struct round *round = &core->round;
	const bool is_guarded = round_count(round, HELLO_GUARDS) == round->hello_count
	    && round_count(round, HELLO_FORCED) == 0;

	if (2 * round->hello_count <= round_size(round))
		verdict->lacks = LACKS_MAJORITY;
	else if (round->hello_count < core->member_count)
		verdict->lacks = LACKS_MEMBER;
	else if (verdict->is_outvoted && is_guarded)
		verdict->lacks = LACKS_VOTERS;
	return verdict->lacks == LACKS_ANSWERS;
}

static void
founding_decide(const struct core *core, struct verdict *verdict)
{
	const struct round *round = &core->round;
	const struct hello *restarter = round_first(round, HELLO_RESTART);
	const struct hello *chosen = round_first(round, HELLO_CHOSEN);
	const struct hello *best = survivor_find(round, chosen);

	verdict->best = best;
	verdict->is_outvoted = survivor_is_outvoted(round, best);
	verdict->contested = rival_find(round, best) != nullptr;
	if (verdict->contested && chosen == nullptr)
		verdict->lacks = LACKS_CHOICE;
	else if ((restarter != nullptr ? restart_is_possible : start_is_possible)(core, verdict))
		verdict->source = best->says.origin == 0 && restarter != nullptr ? restarter : best;
	verdict->founds = verdict->source != nullptr;
}

/* A member that has not answered would be left with another history. */
static void
replacement_decide(const struct core *core, struct verdict *verdict)
{
	const struct round *round = &core->round;

	if (round->hello_count < core->member_count || 2 * round->hello_count <= round_size(round))
		return;
	for (uint32_t i = 0; i < round->hello_count; i++)
		if (hello_has(round->hello[i], HELLO_REPLACES)) {
			verdict->source = round->hello[i];
			verdict->founds = verdict->replaces = true;
			verdict->contested = false;
		}
}

bool
election_decide(const struct core *core, struct verdict *verdict)
{
	const struct round *round = &core->round;

	*verdict = (struct verdict) {};
	for (uint32_t i = 0; i < round->hello_count; i++)
		if (hello_is_elected(round, round->hello[i]))
			candidate_weigh(round, round->hello[i], verdict);
	replacement_decide(core, verdict);
	descendant_decide(core, verdict);
	if (verdict->source == nullptr && round->hello_count > 0)
		founding_decide(core, verdict);
	return verdict->source != nullptr;
}

const struct hello *
election_base(const struct verdict *verdict)
{
	return verdict->elected != nullptr ? verdict->elected : verdict->source;
}

/* The last voters then take part as the old ones, so they must not be changing themselves. */
bool
election_is_swift(const struct verdict *verdict)
{
	return verdict->replaces
	    && (verdict->elected == nullptr || verdict->elected->electorate.set[OLD].count == 0);
}

/* Empty replicas all take the state of one, so that they cannot start with different ones. */
bool
election_is_synced(const struct verdict *verdict, const struct hello *hello)
{
	const struct wire_hello *source = &verdict->source->says;

	return hello->id == verdict->source->id
	    || (!verdict->replaces && source->origin != 0 && hello->says.origin == source->origin
	    && hello->says.log_term == source->log_term && hello->says.length == source->length
	    && lineage_compare(&hello->lineage, &verdict->source->lineage).possible
	    == source->length);
}

/* --- the voters of the next view ----------------------------------------------------------- */

/* Absent voters keep their places while there are any, because they may return.  One whose node has
 * a present replica was probably replaced by that, so it comes last.  The present ones stay a
 * quorum. */
static void
voters_fill(struct voters *next, const struct voters *last, const struct round *round)
{
	const uint32_t present = next->count;
	const uint64_t places = least(next->size, 2 * present - 1);

	for (int pass = 0; pass < 2; pass++)
		for (uint32_t i = 0; i < last->count && next->count < places; i++) {
			const struct voter *voter = &last->voter[i];
			bool replaced = false;

			for (uint32_t k = 0; k < present; k++)
				replaced |= next->voter[k].nodeid == voter->nodeid;
			if ((pass == 1 || !replaced) && round_hello(round, voter->id) == nullptr)
				voters_add(next, voter->id, voter->nodeid, voter->traits);
		}
}

/* If all voters leave, the one with the best log stays. */
static void
voters_admit(struct voters *next, const struct round *round, const struct verdict *verdict)
{
	const struct hello *elected = verdict->elected, *heir = nullptr;

	for (uint32_t i = 0; i < round->hello_count; i++) {
		const struct hello *hello = round->hello[i];
		const bool voted = !verdict->founds
		    && hello_votes_in(hello, &elected->electorate.set[NEW], elected);
		const bool barred = hello_has(hello,
		    voted ? HELLO_LEAVING : HELLO_CLOSING | HELLO_RESTORING);

		if (verdict->founds
		    ? !verdict->contested || hello_fits(hello, verdict->source, true)
		    : !barred && (voted || election_is_synced(verdict, hello)))
			voters_add(next, hello->id, hello->nodeid, 0);
		if (voted && (heir == nullptr || hello_is_better(hello, heir)))
			heir = hello;
	}
	if (next->count == 0 && heir != nullptr)
		voters_add(next, heir->id, heir->nodeid, 0);
}

/* The first voter decides a tie.  It is the newest one, because a deployment ends the old ones. */
static void
voters_rank(struct voters *next, struct voters *last)
{
	struct voter *newest = voters_find(next, last->voter[0].id);
	const struct voter first = next->voter[0];

	for (uint32_t i = 0; i < next->count; i++)
		if (voters_find(last, next->voter[i].id) == nullptr)
			newest = &next->voter[i];
	if (newest != nullptr) {
		next->voter[0] = *newest;
		*newest = first;
	}
}

/* While a node is absent, half of another node's voters must be able to fail.  A present voter that
 * is alone on its node decides that tie in favour of either half. */
static void
voters_rank_single(struct voters *next, const struct round *round)
{
	const struct voter first = next->voter[0];

	for (struct voter *v = next->voter; v < next->voter + next->count; v++) {
		const bool is_single = v->weight * next->weighted_nodes == voters_total(next);

		if (is_single && round_hello(round, v->id) != nullptr) {
			next->voter[0] = *v;
			*v = first;
			voters_weigh(next);
			return;
		}
	}
}

static bool
round_counts_by_nodes(const struct round *round, const struct verdict *verdict,
    const struct voters *last)
{
	if (round_count(round, HELLO_EACH_NODE) < round->hello_count)
		return false;
	return verdict->founds || voters_all_have(last, TRAIT_BY_NODES);
}

/* Each node has one slot, which an absent voter keeps unless its node has a present one.  False: a
 * slot would be vacant, or the present voters would be no quorum, and `present` is unchanged. */
static bool
voters_fill_nodes(struct voters *present, struct voters *last, const struct round *round,
    bool keeps_absent)
{
	const uint32_t present_nodes = voters_node_count(present);
	uint32_t nodes = present_nodes;
	struct voters next;

	voters_copy(&next, present);
	if (keeps_absent)
		next.size = (uint32_t) least(next.size, most(last->size, nodes));
	for (uint32_t i = 0; i < last->count && keeps_absent; i++) {
		const struct voter *voter = &last->voter[i];
		const bool has_room = nodes < next.size && next.count < REPLICA_COUNT_MAX;
		const bool is_absent = round_hello(round, voter->id) == nullptr;

		if (has_room && is_absent && !voters_have_node(&next, voter->nodeid)) {
			voters_add(&next, voter->id, voter->nodeid, voter->traits);
			nodes++;
		}
	}
	if (nodes < next.size || 2 * present_nodes <= nodes)
		return false;
	if (next.count > next.size && last->count > 0)
		voters_rank(&next, last);
	if (next.count > nodes)
		voters_weigh(&next);
	if (next.count > nodes && present_nodes < nodes)
		voters_rank_single(&next, round);
	voters_copy(present, &next);
	return true;
}

static void
voters_change(const struct round *round, const struct verdict *verdict, const struct voters *last,
    struct electorate *electorate)
{
	struct voters *next = &electorate->set[NEW];
	/* A restart ends the wait for absent founders. */
	const bool keeps_absent = !verdict->founds
	    && (round_count(round, HELLO_RESTART) == 0 || !electorate->founding);

	voters_clear(next);
	voters_clear(&electorate->set[OLD]);
	next->size = round_size(round);
	voters_admit(next, round, verdict);
	electorate->founding |= verdict->founds;
	if (!verdict->founds || (election_is_swift(verdict) && verdict->elected != nullptr))
		voters_copy(&electorate->set[OLD], last);
	if (round_counts_by_nodes(round, verdict, last)
	    && voters_fill_nodes(next, &electorate->set[OLD], round, keeps_absent))
		return;
	if (verdict->founds)
		return;
	/* A new node counts only when it has a replica. */
	if (round_count(round, HELLO_EACH_NODE) == round->hello_count)
		next->size = (uint32_t) least(next->size, most(last->size, next->count));
	if (!voters_are_majority(next, next->count))
		next->size = last->size;
	if (keeps_absent)
		voters_fill(next, last, round);
	if (next->count > next->size)
		voters_rank(next, &electorate->set[OLD]);
}

/* The state is durable once no stored view needs a voter without a directory. */
bool
election_voters(const struct round *round, const struct verdict *verdict,
    struct electorate *electorate)
{
	const struct electorate *last = &election_base(verdict)->electorate;
	const bool changes = verdict->founds || last->set[OLD].count == 0;

	electorate_copy(electorate, last);
	if (changes)
		voters_change(round, verdict, &last->set[NEW], electorate);
	for (uint32_t i = 0; i < round->hello_count; i++) {
		struct voter *voter = voters_find(&electorate->set[NEW], round->hello[i]->id);

		if (voter != nullptr) {
			voter->traits = round->hello[i]->preface.traits;
			voter->answered = true;
		}
	}
	if (!voters_all_have(&electorate->set[NEW], TRAIT_DISK))
		electorate->durable_from = 0;
	else if (verdict->founds || (last->durable_from == 0 && changes
	    && voters_all_have(&last->set[NEW], TRAIT_DISK)))
		electorate->durable_from = verdict->source->says.length + 1;
	return changes;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Gives each stop of delivery to the incidents that explain why its members were silent or gone,
 * and finds the end of each incident.  For the remaining stops, cause.c compares what the
 * nodes heard.
 */
#include <stdlib.h>

#include "tools/fplay/explain/internal.h"

#define NO_ROW	99u

/* --- stops of delivery ----------------------------------------------------------------------- */

/* One stop may span several rings, and each of them may lack other members. */
int64_t
story_gone_time(const struct story *story, const struct fact *stall, struct nodes nodes)
{
	const struct nodes gone = nodes_and(nodes, stall->change->gone);

	FACTS_EACH(ring, story) {
		/* The axis may jump between two rings, so the clock of that node decides. */
		const int64_t at = stall->to - (stall->own - ring->own);

		if (ring->kind != FACT_RING || ring->life != stall->life)
			continue;
		if (at < stall->change->ring_at || at > stall->to)
			continue;
		if (!nodes_within(gone, nodes_without(ring->change->after, ring->change->joined)))
			return at;
	}
	return stall->change->ring_at;
}

static void
stall_give(const struct story *story, struct incident *one, struct fact *stall, unsigned int peer)
{
	const struct change *c = stall->change;

	if (nodes_has(&c->gone, peer)) {
		const int64_t gone_at = story_gone_time(story, stall, nodes_of(peer));

		nodes_add(&one->observers, stall->life->node);
		nodes_add(&one->gone, peer);
		one->told |= nodes_has(&c->closed, peer) || nodes_has(&c->restarted, peer)
		    || nodes_has(&c->left, peer);
		one->excluded_at = one->excluded_at == 0 ? gone_at
		    : earlier(one->excluded_at, gone_at);
		one->settled_at = one->settled_at == 0 || stall->from < one->settled_at
		    ? later(one->settled_at, stall->to) : one->settled_at;
	}
	if (stall->to - stall->from > one->stopped) {
		one->stopped = stall->to - stall->from;
		one->at_least = c->at_least;
	}
	if (stall->incident == nullptr)
		stall->incident = one;
}

/* Most members have moved on together with this node. */
static bool
has_kept_most(const struct change *c)
{
	return 2 * nodes_count(c->gone) < nodes_count(c->before);
}

/* The pause of that node which makes up much of this stop.  STORY_NOBODY: of any member.  In a long
 * stop with several causes, a smaller part explains the silence of a member that has stayed. */
static struct incident *
pause_find(const struct story *story, const struct fact *stall, unsigned int node)
{
	const struct change *c = stall->change;
	const int64_t to = c->ring_at != 0 ? c->ring_at : stall->to;
	int64_t least = (to - stall->from) / 5 * 2;

	if (node != STORY_NOBODY && !nodes_has(&c->gone, node) && has_kept_most(c))
		least = earlier(least, NEAR_NS);
	INCIDENTS_EACH(one, story)
		if (one->cause == CAUSE_PAUSE && overlap(one->fact, stall->from, to) >= least
		    && (node != STORY_NOBODY ? nodes_has(&one->nodes, node)
		    : nodes_meet(one->nodes, c->before)))
			return one;
	return nullptr;
}

/* A far node notices an end late.  Until its next ring, it has the run that has ended. */
static bool
can_follow(const struct story *story, const struct fact *stall, const struct incident *end)
{
	if (end->from >= stall->from - SLACK_NS)
		return true;
	FACTS_EACH(ring, story)
		if (ring->kind == FACT_RING && ring->life == stall->life && ring->to > end->from)
			return ring->to > stall->from && stall->life->from <= end->from;
	return false;
}

/* A daemon tells the others of its stop or crash before it records that end. */
static int64_t
end_delay_ns(const struct change *c, unsigned int node)
{
	if (nodes_has(&c->left, node))
		return STARTS_NS;
	return nodes_has(&c->closed, node) ? SLACK_NS : 0;
}

/* The end of that daemon: by its own record, or else by what it or its machine told the others. */
static struct incident *
end_find(struct story *story, const struct fact *stall, unsigned int node)
{
	const struct change *c = stall->change;
	struct incident *one;

	INCIDENTS_EACH(each, story)
		if (is_ending(each) && nodes_has(&each->nodes, node)
		    && can_follow(story, stall, each)
		    && (each->life == nullptr || each->life->from <= stall->from)
		    && (each->cause != CAUSE_SILENCE || each->from < stall->to - SLACK_NS)
		    && each->from <= stall->to + end_delay_ns(c, node))
			return each;
	if (story_life(story, node, stall->from, stall->to) != nullptr
	    || !(nodes_has(&c->left, node)
	    || nodes_has(&c->closed, node) || nodes_has(&c->restarted, node)))
		return nullptr;
	/* A firewall can report a closed port, but then the node is still heard. */
	if (nodes_has(&c->closed, node) && stall->life->sums && !nodes_has(&c->silent, node)
	    && story_claim_time(story, stall) - stall->from > 2 * SLACK_NS)
		return nullptr;
	one = incident_add(story, nodes_has(&c->left, node) ? CAUSE_STOP : CAUSE_CRASH, stall->from,
	    stall->from, node);
	one->inferred = true;
	one->fact = stall;
	return one;
}

static struct incident *
unexplained_find(struct story *story, struct fact *stall)
{
	struct incident *one = story->incidents;

	while (one != nullptr && (one->cause != CAUSE_UNDECIDED
	    || !is_near(one, stall->from, stall->to, 0)))
		one = one->next;
	if (one == nullptr)
		one = incident_add(story, CAUSE_UNDECIDED, stall->from, stall->to, STORY_NOBODY);
	incident_widen(one, stall->from, stall->to);
	return stall->incident = one;
}

/* The stop in which the largest ring of other nodes has left this node out meanwhile, or NULL. */
static const struct fact *
exclusion_find(const struct story *story, const struct fact *stall)
{
	const struct fact *best = nullptr;
	unsigned int most = 0;

	if (nodes_count(stall->change->gone) == 0)
		return nullptr;
	FACTS_EACH(f, story) {
		if (f->kind != FACT_STALL || overlap(f, stall->from, stall->to) < 0)
			continue;
		if (!nodes_has(&f->change->gone, stall->life->node)
		    || nodes_has(&f->change->after, stall->life->node))
			continue;
		if (nodes_count(f->change->after) > most) {
			most = nodes_count(f->change->after);
			best = f;
		}
	}
	return best;
}

/* The node has stayed in a ring that went on, with members that did not share its pause. */
static bool
has_outlasted(const struct change *c, const struct incident *pause)
{
	if (nodes_count(c->gone) == 0 || nodes_within(c->before, nodes_or(c->gone, pause->nodes)))
		return false;
	return has_kept_most(c) || nodes_within(c->gone, nodes_or(c->lossy, c->held_up));
}

/* Gives a stop to the pause of its own node.  Returns false if it needs a further cause. */
static bool
own_pause_judge(const struct story *story, struct fact *stall, const struct fact *exclusion)
{
	struct change *c = stall->change;
	struct incident *one = pause_find(story, stall, stall->life->node);

	/* A node may find out only long after its pause that it was excluded for it. */
	if (one == nullptr && exclusion != nullptr && nodes_count(c->silent) == 0)
		one = pause_find(story, exclusion, stall->life->node);
	if (one == nullptr)
		return false;
	/* Departed nodes have a cause of their own.  The other members only seemed silent. */
	if (has_outlasted(c, one)) {
		c->silent = nodes_and(c->silent, c->gone);
		return false;
	}
	/* It saw nothing, and only knows whether it was excluded. */
	stall->incident = one;
	one->inferred |= nodes_count(c->gone) > 0;
	return true;
}

static void
suspects_judge(struct story *story, struct fact *stall)
{
	const struct change *c = stall->change;
	const struct fact *exclusion = exclusion_find(story, stall);
	struct nodes suspects, stayed = { {} };

	if (own_pause_judge(story, stall, exclusion))
		return;
	suspects = nodes_or(c->gone, c->silent);
	if (exclusion != nullptr && nodes_count(exclusion->change->after) > nodes_count(c->after))
		stayed = exclusion->change->after;
	NODES_EACH(node, &suspects) {
		struct incident *one = pause_find(story, stall, node);

		one = one != nullptr ? one : end_find(story, stall, node);
		/* That node is in a larger ring.  So it is this one that was excluded. */
		if (one != nullptr && nodes_has(&stayed, node))
			continue;
		if (one == nullptr) {
			one = unexplained_find(story, stall);
			nodes_add(&one->suspects, node);
			one->silence |= nodes_has(&stall->change->silent, node)
			    || !stall->life->sums;
		}
		stall_give(story, one, stall, node);
	}
}

static bool
side_lacks(struct nodes side, const struct fact *ring)
{
	return nodes_count(side) > 0 && !nodes_meet(side, ring->change->after);
}

/* Whether the last ring of a daemon had other members. */
static bool
ended_with_others(const struct story *story, const struct incident *one)
{
	bool has_others = false;

	FACTS_EACH(ring, story)
		if (ring->kind == FACT_RING && ring->life == one->life)
			has_others = nodes_count(ring->change->after) > 1;
	return is_ending(one) && has_others;
}

/* Whether the ring has two nodes that the incident has separated. */
static bool
reunites(const struct story *story, const struct incident *one, const struct fact *ring)
{
	const struct nodes returned = nodes_and(one->gone, ring->change->after);

	STALLS_EACH(stall, story, one)
		if (nodes_has(&ring->change->after, stall->life->node)
		    && nodes_meet(stall->change->gone, returned))
			return true;
	return false;
}

/* The time of the first ring in which the nodes of an incident are together again; 0: never. */
static int64_t
return_find(const struct story *story, const struct incident *one)
{
	const int64_t after = one->excluded_at != 0 ? one->excluded_at : one->to;
	const bool mutual = is_mutual(one), observed = nodes_count(one->observers) > 0;
	const bool needs_others = one->cause == CAUSE_PAUSE || ended_with_others(story, one);
	struct nodes wanted = mutual ? nodes_or(one->gone, one->observers) : away_nodes(one);

	FACTS_EACH(ring, story) {
		if (ring->kind != FACT_RING || ring->to < after || ring->life == one->life)
			continue;
		/* Another node may install the last ring of a daemon after its end. */
		if (is_ending(one) && !nodes_has(&one->nodes, ring->life->node)
		    && !nodes_meet(one->nodes, ring->change->joined))
			continue;
		if (mutual && (side_lacks(one->senders, ring) || side_lacks(one->receivers, ring)))
			continue;
		if (mutual && !reunites(story, one, ring))
			continue;
		/* The rings cannot wait for a node that has ended meanwhile. */
		LIVES_EACH(life, story)
			if (mutual && life->ending >= ENDING_STOP && life->to > after
			    && life->to < ring->to && nodes_count(wanted) > 2)
				wanted = nodes_without(wanted, nodes_of(life->node));
		if (nodes_within(wanted, ring->change->after)
		    && (!needs_others || nodes_count(ring->change->after) != 1)
		    && (!observed || nodes_meet(one->observers, ring->change->after)))
			return ring->to;
	}
	return 0;
}

/* Until when a record would show the return. */
static int64_t
horizon_find(const struct story *story, const struct incident *one)
{
	const struct nodes all = nodes_or(one->observers, away_nodes(one));
	const int64_t from = one->excluded_at != 0 ? one->excluded_at : one->to;
	int64_t horizon = from;

	NODES_EACH(node, &all)
		horizon = later(horizon, story_horizon(story, node, from));
	return horizon;
}

/* A fault of the network is known to last only while a daemon runs on this side of it. */
static void
side_judge(const struct story *story, struct incident *one, struct nodes side)
{
	int64_t last = one->from;

	NODES_EACH(node, &side) {
		const struct life *life = story_run_at(story, node, one->from);

		/* A run that found no others shows that the fault has lasted. */
		while (life != nullptr && life->next != nullptr && !life->skips
		    && earlier(life->next->end, one->to) > life->next->start + STARTS_NS)
			life = life->next;
		last = life == nullptr || life->ending < ENDING_STOP ? one->to
		    : later(last, life->end);
	}
	if (last > one->from && last < one->to) {
		one->to = last;
		one->open = false;
		one->cut_short = true;
	}
}

/* A fault of the network lasts at least until its nodes are back. */
static void
return_judge(const struct story *story, struct incident *one)
{
	int64_t horizon;

	if (one->back_at != 0
	    || (nodes_count(one->gone) == 0 && one->life == nullptr && !one->inferred))
		return;
	horizon = horizon_find(story, one);
	one->back_at = return_find(story, one);
	if (horizon < (one->back_at != 0 ? one->back_at : story->end) - SLACK_NS) {
		one->back_at = 0;
		one->gap_at = horizon;
	}
	if (nodes_count(one->suspects) > 0 && (one->fact == nullptr || one->back_at > one->to)) {
		one->to = one->back_at != 0 ? one->back_at : earlier(horizon, story->end);
		one->cut_short = one->gap_at != 0;
		one->open = one->back_at == 0 && !one->cut_short;
		side_judge(story, one, one->senders);
		side_judge(story, one, one->receivers);
	}
}

/* A start that ends another incident is a part of that one. */
static void
start_judge(struct story *story, const struct life *life)
{
	struct incident *starts = nullptr;

	INCIDENTS_EACH(one, story) {
		if (one->cause == CAUSE_START && is_near(one, life->from, life->from, STARTS_NS))
			starts = one;
		if (one->back_at != 0 && nodes_meet(away_nodes(one), nodes_of(life->node))
		    && one->from <= life->from && life->from <= one->back_at
		    && one->back_at <= life->to)
			return;
	}
	if (starts == nullptr)
		starts = incident_add(story, CAUSE_START, life->from, life->from, life->node);
	nodes_add(&starts->nodes, life->node);
	incident_widen(starts, life->from, life->from);
}

/* The first row by which an incident explains a stop in which no member was silent or gone. */
static size_t
row_find(const struct incident *one, const struct fact *stall)
{
	const struct change *c = stall->change;
	const enum cause cause = one->cause;
	const bool joins = nodes_count(c->joined) > 0;
	const int64_t gap = -overlap(stall, one->from, one->to);
	const bool rows[] = {
		/* Its nodes came back, or have just started. */
		joins && one->back_at != 0 && overlap(stall, one->from, one->back_at) >= -SLACK_NS
		    && nodes_meet(nodes_or(c->joined, c->before), away_nodes(one)),
		joins && (cause == CAUSE_START || cause == CAUSE_KEY) && gap <= STARTS_NS,
		/* The ring stops until it has adapted to the paths. */
		cause == CAUSE_SIZE
		    && (overlap(stall, one->from - NEAR_NS, one->from + SLACK_NS) >= 0
		    || ((c->oversized || nodes_count(one->gone) > 0) && gap <= 0)),
		cause == CAUSE_LINK && overlap(stall, one->from, one->from) >= -SLACK_NS,
		/* The token is repeated less and less often, so it needs a moment after a cut. */
		(cause == CAUSE_SLOW || cause == CAUSE_ONE_WAY
		    || (one->silence && one->settled_at == 0)) && gap <= 3 * SLACK_NS,
		(cause == CAUSE_LOSS || cause == CAUSE_SICK) && gap <= NEAR_NS,
		/* An exclusion may take several rings. */
		c->new_ring && one->settled_at != 0
		    && overlap(stall, one->from, one->settled_at) >= -SLACK_NS,
	};

	for (size_t row = 0; row < sizeof rows / sizeof rows[0]; row++)
		if (rows[row])
			return row;
	return NO_ROW;
}

/* A pause explains such a stop best, and otherwise the incident with the earliest row. */
static void
rest_judge(struct story *story, struct fact *stall)
{
	struct incident *best = pause_find(story, stall, STORY_NOBODY);
	size_t row = best != nullptr ? 0 : NO_ROW;

	INCIDENTS_EACH(one, story) {
		const size_t its_row = row_find(one, stall);
		const bool wins_tie = best != nullptr && its_row == row
		    && is_lower_limit(one, best);

		if (its_row < row || wins_tie) {
			best = one;
			row = its_row;
		}
	}
	if (best == nullptr && nodes_count(stall->change->joined) > 0) {
		best = incident_add(story, CAUSE_START, stall->from, stall->to, STORY_NOBODY);
		best->inferred = true;
		best->nodes = stall->change->joined;
	}
	if (best == nullptr)
		best = unexplained_find(story, stall);
	stall_give(story, best, stall, STORY_NOBODY);
}

/* --- all together ---------------------------------------------------------------------------- */

static void
incidents_sort(struct story *story)
{
	struct incident *one = story->incidents, *next, **at;

	for (story->incidents = nullptr; one != nullptr; one = next) {
		next = one->next;
		at = &story->incidents;
		while (*at != nullptr && (*at)->from < one->from)
			at = &(*at)->next;
		one->next = *at;
		*at = one;
	}
}

/* Drops the facts of files that do not count. */
static void
facts_sift(struct story *story)
{
	size_t kept = 0;

	FACTS_EACH(fact, story)
		if (fact->life->node != STORY_NOBODY)
			story->fact[kept++] = *fact;
		else
			free(fact->change);
	story->fact_count = kept;
}

void
story_judge(struct story *story)
{
	facts_sift(story);
	story_halts(story);
	story_evidence(story);
	STALLS_EACH(stall, story, nullptr)
		suspects_judge(story, stall);
	/* A cut explains the packets that it swallowed, and the remaining losses explain stops. */
	story_network(story, true);
	story_losses(story);
	story_network(story, true);
	INCIDENTS_EACH(one, story)
		if (one->cause == CAUSE_ONE_WAY || one->cause == CAUSE_PARTITION)
			story_unrecorded(story, one);
	INCIDENTS_EACH(one, story)
		return_judge(story, one);
	LIVES_EACH(life, story)
		if (life->whole && life->node != STORY_NOBODY)
			start_judge(story, life);
	STALLS_EACH(stall, story, nullptr)
		rest_judge(story, stall);
	/* The stop of a paused node counts only if there is no other. */
	FACTS_EACH(fact, story)
		if (fact->kind == FACT_STALL && fact->incident->stopped == 0)
			stall_give(story, fact->incident, fact, STORY_NOBODY);
	story_network(story, false);
	story_sick(story);
	story_quorum_losses(story);
	story_fences(story);
	story_witness(story);
	story_gaps(story);
	story_outages(story);
	story_planned(story);
	story_rules(story);
	incidents_sort(story);
}

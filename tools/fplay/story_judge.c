/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Gives each stop of delivery to the incidents that explain why its members were silent or gone,
 * and finds the end of each incident.  For the remaining stops, story_cause.c compares what the
 * nodes heard.
 */
#include <stdlib.h>

#include "tools/fplay/story_internal.h"

/* --- stops of delivery ----------------------------------------------------------------------- */

static void
stall_give(struct incident *one, struct fact *stall, unsigned int peer)
{
	const struct change *c = stall->change;

	if (nodes_has(&c->gone, peer)) {
		nodes_add(&one->observers, stall->life->node);
		nodes_add(&one->gone, peer);
		one->told |= nodes_has(&c->closed, peer) || nodes_has(&c->restarted, peer);
		one->excluded_at = one->excluded_at == 0 ? c->ring_at
		    : earlier(one->excluded_at, c->ring_at);
		one->settled_at = one->settled_at == 0 || stall->from < one->settled_at
		    ? later(one->settled_at, stall->to) : one->settled_at;
	}
	if (stall->to - stall->from > one->stopped) {
		one->stopped = stall->to - stall->from;
		one->at_least = c->at_least;
	}
	if (stall->incident == NULL)
		stall->incident = one;
}

/* The pause of that node which makes up much of this stop.  STORY_NOBODY: of any member. */
static struct incident *
pause_find(const struct story *story, const struct fact *stall, unsigned int node)
{
	const int64_t to = stall->change->ring_at != 0 ? stall->change->ring_at : stall->to;

	INCIDENTS_EACH(one, story)
		if (one->cause == CAUSE_PAUSE
		    && overlap(one->fact, stall->from, to) >= (to - stall->from) / 5 * 2
		    && (node != STORY_NOBODY ? nodes_has(&one->nodes, node)
		    : nodes_count(nodes_and(one->nodes, stall->change->before)) > 0))
			return one;
	return NULL;
}

/* The end of that daemon: by its own record, or else by what it or its machine told the others. */
static struct incident *
end_find(struct story *story, const struct fact *stall, unsigned int node)
{
	const struct change *c = stall->change;
	struct incident *one;

	INCIDENTS_EACH(each, story)
		if ((each->cause == CAUSE_STOP || each->cause == CAUSE_CRASH)
		    && nodes_has(&each->nodes, node) && each->from >= stall->from - SLACK_NS
		    && (each->life == NULL || each->life->from <= stall->from)
		    && each->from <= stall->to + (nodes_has(&c->left, node) ? STARTS_NS : 0))
			return each;
	if (story_life(story, node, stall->from, stall->to) != NULL || !(nodes_has(&c->left, node)
	    || nodes_has(&c->closed, node) || nodes_has(&c->restarted, node)))
		return NULL;
	/* A firewall can report a closed port, but then the node is still heard. */
	if (nodes_has(&c->closed, node) && stall->life->sums && !nodes_has(&c->silent, node)
	    && stall->to - stall->from > 2 * SLACK_NS)
		return NULL;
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

	while (one != NULL && (one->cause != CAUSE_UNDECIDED
	    || !is_near(one, stall->from, stall->to, 0)))
		one = one->next;
	if (one == NULL)
		one = incident_add(story, CAUSE_UNDECIDED, stall->from, stall->to, STORY_NOBODY);
	incident_widen(one, stall->from, stall->to);
	return stall->incident = one;
}

static void
suspects_judge(struct story *story, struct fact *stall)
{
	const struct nodes suspects = nodes_or(stall->change->gone, stall->change->silent);
	struct incident *one = pause_find(story, stall, stall->life->node);

	if (one != NULL) {	/* it saw nothing, and only knows whether it was excluded */
		stall->incident = one;
		if (nodes_count(stall->change->gone) > 0)
			one->inferred = true;
		return;
	}
	NODES_EACH(node, &suspects) {
		one = pause_find(story, stall, node);
		one = one != NULL ? one : end_find(story, stall, node);
		if (one == NULL) {
			one = unexplained_find(story, stall);
			nodes_add(&one->suspects, node);
			one->silence |= nodes_has(&stall->change->silent, node)
			    || !stall->life->sums;
		}
		stall_give(one, stall, node);
	}
}

/* The first ring in which the nodes of an incident are together again. */
static void
return_judge(const struct story *story, struct incident *one)
{
	const struct nodes away = nodes_count(one->gone) > 0 ? one->gone : one->nodes;
	const struct nodes all = nodes_or(away, one->observers);
	const int64_t after = one->excluded_at != 0 ? one->excluded_at : one->to;
	struct nodes wanted = all;

	FACTS_EACH(fact, story) {
		if (fact->kind != FACT_RING || fact->to < after
		    || (one->life != NULL && fact->life == one->life))
			continue;
		/* Another node may install the last ring of a daemon after its end. */
		if ((one->cause == CAUSE_STOP || one->cause == CAUSE_CRASH)
		    && !nodes_has(&one->nodes, fact->life->node)
		    && nodes_count(nodes_and(one->nodes, fact->change->joined)) == 0)
			continue;
		/* The rings cannot wait for a node that has ended meanwhile. */
		if (one->mutual)
			LIVES_EACH(life, story)
				if (life->ending >= ENDING_STOP && life->to > after
				    && life->to < fact->to && nodes_count(wanted) > 2)
					wanted = nodes_without(wanted, nodes_of(life->node));
		if (nodes_count(nodes_without(one->mutual ? wanted : away, fact->change->after)) > 0
		    || (nodes_count(one->observers) > 0
		    && nodes_count(nodes_and(one->observers, fact->change->after)) == 0)
		    || (one->cause == CAUSE_PAUSE && nodes_count(fact->change->after) == 1)
		    || (one->life != NULL && nodes_count(one->observers) == 0
		    && fact->life->node != one->life->node))
			continue;
		one->back_at = fact->to;
		one->rejoiners = away;
		return;
	}
}

/* A start that ends another incident is a part of that one. */
static void
start_judge(struct story *story, const struct life *life)
{
	struct incident *starts = NULL;

	INCIDENTS_EACH(one, story) {
		if (one->cause == CAUSE_START && is_near(one, life->from, life->from, STARTS_NS))
			starts = one;
		if (one->cause != CAUSE_START && nodes_has(&one->rejoiners, life->node)
		    && one->from <= life->from && life->from <= one->back_at
		    && one->back_at <= life->to)
			return;
	}
	if (starts == NULL)
		starts = incident_add(story, CAUSE_START, life->from, life->from, life->node);
	nodes_add(&starts->nodes, life->node);
	incident_widen(starts, life->from, life->from);
}

/* How well an incident explains a stop in which no member was silent or gone.  0: not at all. */
static int
fitness(const struct incident *one, const struct fact *stall)
{
	const struct change *c = stall->change;
	const bool begins = overlap(stall, one->from - NEAR_NS, one->from + SLACK_NS) >= 0;

	if (one->dropped)
		return 0;
	if (nodes_count(c->joined) > 0 && one->back_at != 0
	    && overlap(stall, one->from, one->back_at) >= -SLACK_NS
	    && nodes_count(nodes_and(nodes_or(c->joined, c->before), one->rejoiners)) > 0)
		return 5;
	if (nodes_count(c->joined) > 0 && (one->cause == CAUSE_START || one->cause == CAUSE_KEY))
		return is_near(one, stall->from, stall->to, STARTS_NS) ? 4 : 0;
	if (one->cause == CAUSE_SIZE)
		return begins || ((c->oversized || nodes_count(one->gone) > 0)
		    && is_near(one, stall->from, stall->to, 0)) ? 3 : 0;
	if (one->cause == CAUSE_LINK)
		return overlap(stall, one->from - SLACK_NS, one->from + SLACK_NS) >= 0 ? 2 : 0;
	if (one->cause == CAUSE_LOSS)
		return is_near(one, stall->from, stall->to, NEAR_NS);
	/* The token is repeated less and less often, so it needs a moment after a cut. */
	if (one->cause == CAUSE_SLOW || one->cause == CAUSE_ONE_WAY
	    || (one->silence && one->settled_at == 0))
		return is_near(one, stall->from, stall->to, 3 * SLACK_NS) ? 2 : 0;
	return one->cause != CAUSE_START && one->settled_at != 0 && c->new_ring
	    && overlap(stall, one->from, one->settled_at) >= -SLACK_NS;
}

static void
rest_judge(struct story *story, struct fact *stall)
{
	struct incident *best = pause_find(story, stall, STORY_NOBODY);
	int most = best != NULL ? 9 : 0;

	INCIDENTS_EACH(one, story)
		if (fitness(one, stall) > most)
			most = fitness(best = one, stall);
	if (best == NULL && nodes_count(stall->change->joined) > 0) {
		INCIDENTS_EACH(one, story)
			if (one->cause == CAUSE_START && is_near(one, stall->from, stall->to, 0))
				best = one;
		best = best != NULL ? best : incident_add(story, CAUSE_START, stall->from,
		    stall->to,
		    STORY_NOBODY);
		best->inferred = true;
		if (nodes_count(best->nodes) == 0
		    || nodes_count(stall->change->joined) < nodes_count(best->nodes))
			best->nodes = stall->change->joined;
	}
	stall_give(best != NULL ? best : unexplained_find(story, stall), stall, STORY_NOBODY);
}

/* --- all together ---------------------------------------------------------------------------- */

static void
incidents_sort(struct story *story)
{
	struct incident *one = story->incidents, *next, **at;

	for (story->incidents = NULL; one != NULL; one = next) {
		next = one->next;
		if (one->dropped) {
			free(one);
			continue;
		}
		at = &story->incidents;
		while (*at != NULL && (*at)->from < one->from)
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

static void
networks_judge(struct story *story, bool last)
{
	INCIDENTS_EACH(one, story)
		if (one->cause == CAUSE_UNDECIDED && !one->dropped)
			story_network(story, one, last);
}

void
story_judge(struct story *story)
{
	facts_sift(story);
	story_evidence(story);
	FACTS_EACH(fact, story)
		if (fact->kind == FACT_STALL)
			suspects_judge(story, fact);
	networks_judge(story, false);
	story_losses(story);
	networks_judge(story, true);
	INCIDENTS_EACH(one, story) {
		if (one->dropped || (nodes_count(one->gone) == 0 && one->life == NULL
		    && !one->inferred))
			continue;
		one->mutual = nodes_count(nodes_and(one->gone, one->observers)) > 0;
		return_judge(story, one);
		if (nodes_count(one->suspects) > 0 && (one->fact == NULL
		    || one->back_at > one->to)) {
			one->to = one->back_at != 0 ? one->back_at : story->end;
			one->open = one->back_at == 0;
		}
	}
	LIVES_EACH(life, story)
		if (life->whole && life->node != STORY_NOBODY)
			start_judge(story, life);
	FACTS_EACH(fact, story)
		if (fact->kind == FACT_STALL && fact->incident == NULL)
			rest_judge(story, fact);
	/* The stop of a paused node counts only if there is no other. */
	FACTS_EACH(fact, story)
		if (fact->kind == FACT_STALL && fact->incident->stopped == 0)
			stall_give(fact->incident, fact, STORY_NOBODY);
	INCIDENTS_EACH(one, story)
		if (one->cause == CAUSE_UNDECIDED && nodes_count(one->suspects) == 0)
			story_network(story, one, true);
	incidents_sort(story);
}

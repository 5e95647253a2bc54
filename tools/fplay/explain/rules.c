/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Gives the recorded rules of exclusions and refusals to their incidents.  Daemons up to 0.5.0
 * record no rules.
 */
#include "tools/fplay/explain/internal.h"

/* The latest incident that has taken the peer out of the ring of the recording node, or NULL. */
static struct incident *
absence_find(const struct story *story, const struct fact *fact)
{
	struct incident *found = nullptr;

	INCIDENTS_EACH(one, story) {
		if (!nodes_has(&one->gone, fact->peer)
		    || !nodes_has(&one->observers, fact->life->node))
			continue;
		if (fact->to < one->from
		    || (one->back_at != 0 && fact->to > one->back_at + SLACK_NS))
			continue;
		if (found == nullptr || one->from > found->from)
			found = one;
	}
	return found;
}

/* The duration of a cut is inferred from the node's return.  But these rules apply only to a node
 * that answers again, so the cut had ended by then. */
static void
cut_end(struct incident *one, const struct fact *refusal)
{
	const bool is_inferred = one->fact == nullptr && nodes_count(one->suspects) > 0;
	const bool answers = has_rule(refusal, "probation") || is_about_file(refusal);

	if (!is_inferred || !answers || refusal->to >= one->to)
		return;
	one->to = refusal->to;
	one->open = one->cut_short = false;
}

/* The refusal lasts until the two nodes share a ring, or the refused daemon ends. */
static void
refusal_end_find(const struct story *story, struct incident *one, unsigned int node)
{
	const struct fact *refusal = one->fact;
	const struct nodes both = nodes_or(nodes_of(refusal->life->node), nodes_of(refusal->peer));
	const struct life *life = story_run_at(story, node, refusal->to);

	one->open = life == nullptr || life->ending < ENDING_STOP || life->end < refusal->to;
	one->to = one->open ? later(story->end, refusal->to) : life->end;
	FACTS_EACH(ring, story) {
		if (ring->kind != FACT_RING || ring->to < refusal->to || ring->to > one->to)
			continue;
		if (nodes_within(both, ring->change->after)) {
			one->to = ring->to;
			one->open = false;
		}
	}
}

/* All members refuse the same node, and that node may record it too. */
static struct incident *
refusal_incident(struct story *story, const struct fact *fact)
{
	const unsigned int node = has_rule(fact, "own-outdated") ? fact->life->node : fact->peer;
	struct incident *one;

	INCIDENTS_EACH(each, story)
		if (each->cause == CAUSE_REFUSED && nodes_has(&each->nodes, node)
		    && is_near(each, fact->to, fact->to, SLACK_NS))
			return each;
	one = incident_add(story, CAUSE_REFUSED, fact->to, fact->to, node);
	one->fact = fact;
	refusal_end_find(story, one, node);
	return one;
}

void
story_rules(struct story *story)
{
	FACTS_EACH(fact, story) {
		if (fact->kind != FACT_EXCLUDED && fact->kind != FACT_REFUSED)
			continue;
		if (fact->peer == STORY_NOBODY)
			continue;
		fact->incident = absence_find(story, fact);
		if (fact->kind == FACT_EXCLUDED)
			continue;
		if (fact->incident != nullptr)
			cut_end(fact->incident, fact);
		/* These two faults are no consequence of an exclusion. */
		if (is_about_file(fact) || (fact->incident == nullptr && has_rule(fact, "latency")))
			fact->incident = refusal_incident(story, fact);
	}
}

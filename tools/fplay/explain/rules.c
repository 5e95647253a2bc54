/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Gives the recorded rules of exclusions and refusals to their incidents, and puts them into words.
 * Daemons up to 0.5.0 record no rules.
 */
#include <string.h>

#include "tools/fplay/explain/words.h"

static bool
has_rule(const struct fact *fact, const char *name)
{
	return strcmp(fact->rule.name, name) == 0;
}

static bool
is_about_file(const struct fact *fact)
{
	return has_rule(fact, "outdated") || has_rule(fact, "own-outdated");
}

/* --- incidents ------------------------------------------------------------------------------- */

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

/* --- words ----------------------------------------------------------------------------------- */

void
say_refused(struct words *w)
{
	say(w, "$N could not join for $T, because $s.", is_about_file(w->one->fact)
	    ? "its configuration was outdated" : "its round trip was too long");
}

static void
say_evidence(struct words *w, const struct fact *fact)
{
	const struct rule *rule = &fact->rule;

	say(w, " (");
	if (rule->lasted != 0)
		say(w, "for $t, ", rule->lasted);
	if (rule->limit != 0)
		say(w, fact->kind == FACT_REFUSED ? "$t remained, " : "limit $t, ", rule->limit);
	if (rule->version != 0)
		say(w, has_rule(fact, "outdated") ? "its config_version was $u, "
		    : "config_version $u was needed, ", rule->version);
	say(w, "round trip $t, $u % of the probes lost", rule->round_trip, rule->loss_percent);
	if (rule->observer != STORY_NOBODY && has_rule(fact, "unheard"))
		say(w, ", the member was $n", nodes_of(rule->observer));
	else if (rule->observer != STORY_NOBODY && fact->kind == FACT_EXCLUDED)
		say(w, ", found by $n", nodes_of(rule->observer));
	say(w, ")");
}

static bool
is_told(const struct words *w, const struct fact *fact, struct nodes ignored)
{
	return (fact->kind == FACT_EXCLUDED || fact->kind == FACT_REFUSED)
	    && fact->incident == w->one && !nodes_has(&ignored, fact->life->node);
}

/* All nodes that have applied the rule of `first` share one sentence. */
static void
say_rule(struct words *w, const struct fact *first, struct nodes ignored)
{
	struct nodes judges = { {} }, peers = { {} };
	const struct fact *best = first;

	FACTS_EACH(fact, w->story) {
		if (!is_told(w, fact, ignored) || fact->kind != first->kind
		    || !has_rule(fact, first->rule.name))
			continue;
		if (fact < first)
			return;
		nodes_add(&judges, fact->life->node);
		nodes_add(&peers, fact->peer);
		/* A node that has adopted a verdict does not know how long the fault lasted. */
		if (best->rule.lasted == 0 && fact->rule.lasted != 0)
			best = fact;
	}
	say(w, first->kind == FACT_EXCLUDED ? " $n excluded $n by the rule $s"
	    : " $n kept $n out by the rule $s", judges, peers, first->rule.name);
	if (nodes_count(peers) == 1 || best->rule.version != 0)
		say_evidence(w, best);
	say(w, ".");
}

/* A faulty node loses all others too.  Its own rules are told only if no other node has any. */
void
say_rules(struct words *w)
{
	struct nodes ignored = { {} };

	/* The paragraph already says that the daemon has ended. */
	if (w->one->cause == CAUSE_STOP || w->one->cause == CAUSE_CRASH)
		return;
	FACTS_EACH(fact, w->story)
		if (is_told(w, fact, w->one->nodes))
			ignored = w->one->nodes;
	FACTS_EACH(fact, w->story)
		if (is_told(w, fact, ignored))
			say_rule(w, fact, ignored);
}

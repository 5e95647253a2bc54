/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A daemon's records of its own end and pauses are certain.  So are its measurements of paths and
 * clients.  These facts begin incidents.
 */
#include <stdlib.h>

#include "tools/fplay/story_internal.h"

struct incident *
incident_add(struct story *story, enum cause cause, int64_t from, int64_t to, unsigned int node)
{
	static struct incident spare;
	struct incident *one = malloc(sizeof *one);

	story->failed |= one == NULL;
	if (one == NULL)
		return &spare;
	*one = (struct incident) { .cause = cause, .from = from, .to = to, .nodes = nodes_of(node),
	    .next = story->incidents };
	story->incidents = one;
	return one;
}

const struct life *
story_life(const struct story *story, unsigned int node, int64_t from, int64_t to)
{
	LIVES_EACH(life, story)
		if (life->node == node && life->from <= from && life->to >= to)
			return life;
	return NULL;
}

/* --- what the daemons know themselves -------------------------------------------------------- */

/* A file without an end may be a copy from a living daemon.  It was killed if another life follows,
 * or if another node learned that its process was gone. */
static bool
was_killed(const struct story *story, const struct life *life)
{
	FACTS_EACH(fact, story) {
		const struct change *c = fact->change;

		if (fact->kind == FACT_STALL && fact->from > life->to + NEAR_NS
		    && nodes_has(&c->before, life->node)
		    && story_life(story, life->node, fact->from, fact->from - SLACK_NS) == NULL)
			return false;	/* it was still a member later */
		if (fact->kind == FACT_STALL && overlap(fact, life->to, life->to) >= -SLACK_NS
		    && (nodes_has(&c->closed, life->node) || nodes_has(&c->restarted, life->node)))
			return true;
	}
	LIVES_EACH(other, story)
		if (other->node == life->node && other != life && other->from >= life->to)
			return true;
	return false;
}

/* Did the others miss this node at the end of its record? */
static bool
is_excluded(const struct story *story, const struct life *life)
{
	FACTS_EACH(fact, story)
		if (fact->kind == FACT_STALL && nodes_has(&fact->change->gone, life->node)
		    && life->to >= fact->from - SLACK_NS && life->to < (fact->from + fact->to) / 2)
			return true;
	return false;
}

static void
ends_judge(struct story *story)
{
	LIVES_EACH(life, story) {
		if (life->node == STORY_NOBODY)
			continue;
		if (life->ending == ENDING_UNKNOWN && was_killed(story, life))
			life->ending = ENDING_KILL;
		if (life->ending >= ENDING_STOP)
			incident_add(story, life->ending == ENDING_STOP ? CAUSE_STOP : CAUSE_CRASH,
			    life->to, life->to, life->node)->life = life;
	}
	/* What lasts ends with the daemon at either end. */
	FACTS_EACH(fact, story) {
		const struct life *peer = fact->kind < FACT_KEY || fact->peer == STORY_NOBODY ? NULL
		    : story_life(story, fact->peer, fact->from + SLACK_NS, fact->from);

		fact->open &= fact->life->ending < ENDING_STOP;
		if (peer != NULL && peer->ending >= ENDING_STOP && peer->to < fact->to
		    && (fact->kind == FACT_KEY || !story_life(story, fact->peer, fact->to,
		    fact->to - NEAR_NS))) {
			fact->to = peer->to;
			fact->open = false;
		}
	}
}

/* A daemon that lives and has recorded nothing since the others missed it still does not run. */
static void
hangs_judge(struct story *story)
{
	LIVES_EACH(life, story) {
		struct incident *one;

		if (life->ending != ENDING_NONE || life->node == STORY_NOBODY
		    || !is_excluded(story, life))
			continue;
		life->hang = (struct fact) { .kind = FACT_PAUSE, .life = life, .from = life->to,
		    .to = story->end, .open = true };
		one = incident_add(story, CAUSE_PAUSE, life->to, story->end, life->node);
		one->fact = &life->hang;
		one->open = true;
	}
}

/* Nodes that pause at the same time share a machine, or its trouble. */
static void
pause_judge(struct story *story, struct fact *fact)
{
	INCIDENTS_EACH(one, story)
		if (one->cause == CAUSE_PAUSE && llabs(one->from - fact->from) < SLACK_NS / 2
		    && llabs(one->to - fact->to) < SLACK_NS / 2)
			fact->incident = one;
	if (fact->incident == NULL) {
		fact->incident = incident_add(story, CAUSE_PAUSE, fact->from, fact->to,
		    STORY_NOBODY);
		fact->incident->fact = fact;
	}
	nodes_add(&fact->incident->nodes, fact->life->node);
}

static bool
is_same_fault(const struct incident *one, const struct fact *fact, enum cause cause)
{
	if (one->cause != cause || one->fact == NULL)
		return false;
	if (cause == CAUSE_SLOW)
		return one->fact->life == fact->life && one->fact->value == fact->value
		    && is_near(one, fact->from, fact->to, STARTS_NS);
	if (cause == CAUSE_LOSS)
		return is_near(one, fact->from, fact->to, fact->kind == FACT_LOSSY ? STARTS_NS : 0);
	return one->fact->link == fact->link && is_near(one, fact->from, fact->to,
	    cause == CAUSE_LINK ? SLACK_NS : NEAR_NS);
}

/* Until when the packets that this incident has swallowed explain a loss; 0: not at all. */
static int64_t
shadow_end(const struct incident *one, const struct fact *loss)
{
	const int64_t after = loss->kind == FACT_LOSSY ? MEASURE_NS : 3 * SLACK_NS;
	const bool measured = one->fact != NULL && one->fact->kind >= FACT_KEY;

	if (one->cause == CAUSE_LOSS || one->cause == CAUSE_SLOW
	    || (one->cause == CAUSE_UNDECIDED && !one->silence)
	    || (one->cause == CAUSE_PAUSE && one->to - one->from < 2 * SLACK_NS)
	    || loss->from < one->from - NEAR_NS / 2)
		return 0;
	/* The ring adapts to these. */
	if (measured && (one->cause == CAUSE_LINK ? loss->kind != FACT_LOSSY
	    || loss->link != one->fact->link : one->cause == CAUSE_SIZE && !one->fact->detail))
		return one->from + NEAR_NS / 2 + after;
	if (!measured && one->settled_at != 0)
		return one->settled_at + after;
	return one->to + after;
}

/* Leaves the part of a loss that no other incident explains.  False: nothing is left. */
static bool
loss_trim(const struct story *story, struct fact *loss)
{
	const int64_t from = loss->from;

	for (bool again = true; again && loss->from <= loss->to;) {
		again = false;
		INCIDENTS_EACH(one, story) {
			again |= shadow_end(one, loss) > loss->from;
			loss->from = later(loss->from, shadow_end(one, loss));
		}
	}
	if (loss->from != from && loss->to - loss->from < 3 * SLACK_NS)
		return false;
	if (loss->kind == FACT_LOSSY) {
		loss->from -= LOSSY_LATE_NS;
		loss->to = loss->open ? loss->to : later(loss->to - 2 * LOSSY_LATE_NS,
		    loss->from + LOSSY_LATE_NS / 3);
	}
	return true;
}

static void
fault_judge(struct story *story, struct fact *fact, enum cause cause)
{
	const bool outward = fact->kind == FACT_LINK || fact->kind == FACT_SIZE
	    || fact->kind == FACT_LOSSY || fact->kind == FACT_BRIDGED;
	struct incident *one = story->incidents;

	while (one != NULL && !is_same_fault(one, fact, cause))
		one = one->next;
	if (one == NULL)
		one = incident_add(story, cause, fact->from, fact->to, STORY_NOBODY);
	/* Missing frames show the time of a loss better than probes do. */
	if (fact->kind != FACT_LOSSY || one->fact == NULL || one->fact->kind == FACT_LOSSY) {
		incident_widen(one, fact->from, fact->to);
		one->open |= fact->open;
	}
	if (one->fact == NULL || fact->detail)
		one->fact = fact;
	fact->incident = one;
	nodes_add(outward ? &one->senders : &one->receivers, fact->life->node);
	nodes_add(outward ? &one->receivers : &one->senders, fact->peer);
}

/* The node that all these paths have in common; without one, the nodes that get no packets. */
static void
hub_judge(const struct story *story, struct incident *one)
{
	struct nodes common = nodes_or(one->senders, one->receivers);

	FACTS_EACH(fact, story)
		if (fact->incident == one && fact->kind >= FACT_KEY)
			common = nodes_and(common, nodes_or(nodes_of(fact->life->node),
			    nodes_of(fact->peer)));
	one->nodes = nodes_count(common) > 0 ? common : nodes_or(one->senders, one->receivers);
	if (one->cause == CAUSE_ONE_WAY && nodes_within(one->senders, one->receivers)
	    && nodes_within(one->receivers, one->senders))
		one->cause = CAUSE_PARTITION;
}

void
story_evidence(struct story *story)
{
	static const enum cause causes[] = { [FACT_KEY] = CAUSE_KEY, [FACT_LINK] = CAUSE_LINK,
	    [FACT_UNHEARD] = CAUSE_ONE_WAY, [FACT_BRIDGED] = CAUSE_ONE_WAY,
	    [FACT_SIZE] = CAUSE_SIZE, [FACT_SLOW] = CAUSE_SLOW };

	ends_judge(story);
	hangs_judge(story);
	FACTS_EACH(fact, story)
		if (fact->kind == FACT_PAUSE)
			pause_judge(story, fact);
		else if (causes[fact->kind] != CAUSE_UNDECIDED)
			fault_judge(story, fact, causes[fact->kind]);
	INCIDENTS_EACH(one, story)
		if (one->fact != NULL && one->fact->kind >= FACT_KEY)
			hub_judge(story, one);
}

void
story_losses(struct story *story)
{
	for (enum fact_kind kind = FACT_LOSING; kind >= FACT_LOSSY; kind--)
		FACTS_EACH(fact, story)
			if (fact->kind == kind && loss_trim(story, fact))
				fault_judge(story, fact, CAUSE_LOSS);
	INCIDENTS_EACH(one, story)
		if (one->cause == CAUSE_LOSS)
			hub_judge(story, one);
}

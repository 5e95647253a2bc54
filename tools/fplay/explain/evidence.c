/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A daemon's records of its own end and pauses are certain.  So are its measurements of paths and
 * clients.  These facts begin incidents.
 */
#include <stdlib.h>

#include "tools/fplay/explain/internal.h"

struct incident *
incident_add(struct story *story, enum cause cause, int64_t from, int64_t to, unsigned int node)
{
	static struct incident spare;
	struct incident *one = malloc(sizeof *one);

	story->failed |= one == nullptr;
	if (one == nullptr)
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
	return nullptr;
}

const struct fact *
story_last_ring(const struct story *story, const struct life *life, int64_t own)
{
	const struct fact *last = nullptr;

	FACTS_EACH(ring, story) {
		if (ring->kind != FACT_RING || ring->life != life || ring->own > own)
			continue;
		if (last == nullptr || ring->own >= last->own)
			last = ring;
	}
	return last;
}

/* --- what the daemons know themselves -------------------------------------------------------- */

/* A lasting fault ends with the daemon at either end. */
static void
lasting_judge(struct story *story)
{
	FACTS_EACH(fact, story) {
		const struct life *peer = fact->kind < FACT_KEY ? nullptr
		    : story_run_at(story, fact->peer, fact->from + SLACK_NS);

		if (fact->open && fact->life->ending == ENDING_LOST)
			fact->to = fact->life->end;
		fact->open &= fact->life->ending < ENDING_STOP;
		if (peer != nullptr && peer->ending >= ENDING_STOP && peer->end < fact->to
		    && peer->end >= fact->from && (fact->kind == FACT_KEY
		    || !story_life(story, fact->peer, fact->to, fact->to - NEAR_NS))) {
			fact->to = peer->end;
			fact->open = false;
		}
	}
}

/* Nodes that pause at the same time share a machine, or its trouble. */
static void
pause_judge(struct story *story, struct fact *fact)
{
	INCIDENTS_EACH(one, story)
		if (one->cause == CAUSE_PAUSE && one->life == nullptr
		    && llabs(one->from - fact->from) < SLACK_NS / 2
		    && llabs(one->to - fact->to) < SLACK_NS / 2)
			fact->incident = one;
	if (fact->incident == nullptr) {
		fact->incident = incident_add(story, CAUSE_PAUSE, fact->from, fact->to,
		    STORY_NOBODY);
		fact->incident->fact = fact;
	}
	nodes_add(&fact->incident->nodes, fact->life->node);
}

static bool
is_same_fault(const struct incident *one, const struct fact *fact, enum cause cause)
{
	if (one->cause != cause || one->fact == nullptr)
		return false;
	if (cause == CAUSE_SLOW)
		return one->fact->life == fact->life && one->fact->value == fact->value
		    && is_near(one, fact->from, fact->to, STARTS_NS);
	if (cause == CAUSE_LOSS)
		return is_near(one, fact->from, fact->to, fact->kind == FACT_LOSSY ? STARTS_NS : 0);
	if (cause == CAUSE_SIZE && one->fact->value != fact->value)
		return false;
	return one->fact->link == fact->link && is_near(one, fact->from, fact->to,
	    cause == CAUSE_LINK ? SLACK_NS : NEAR_NS);
}

/* Until when the packets that this incident has swallowed explain a loss; 0: not at all. */
static int64_t
shadow_end(const struct incident *one, const struct fact *loss)
{
	const int64_t after = loss->kind == FACT_LOSSY ? MEASURE_NS : 3 * SLACK_NS;
	const bool measured = one->fact != nullptr && one->fact->kind >= FACT_KEY;

	if (one->cause == CAUSE_LOSS || one->cause == CAUSE_SLOW || one->cause == CAUSE_SICK
	    || (one->cause == CAUSE_UNDECIDED && !one->silence)
	    || (one->cause == CAUSE_PAUSE && one->to - one->from < 2 * SLACK_NS)
	    || loss->from < one->from - (one->cause == CAUSE_SILENCE ? 2 * SLACK_NS : NEAR_NS / 2))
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

	/* The old result stands until a whole new measurement has found no loss. */
	if (loss->resumed && loss->to - loss->from < 2 * MEASURE_NS)
		return false;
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
		if (!loss->resumed)
			loss->from = later(loss->from - LOSSY_LATE_NS, loss->life->start + MS);
		loss->to = !loss->recovered ? loss->to : later(loss->to - 2 * LOSSY_LATE_NS,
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

	while (one != nullptr && !is_same_fault(one, fact, cause))
		one = one->next;
	if (one == nullptr)
		one = incident_add(story, cause, fact->from, fact->to, STORY_NOBODY);
	/* Missing frames show the time of a loss better than probes do. */
	if (fact->kind != FACT_LOSSY || one->fact == nullptr || one->fact->kind == FACT_LOSSY) {
		if (fact->to >= one->to)
			one->cut_short = fact->cut_short;
		incident_widen(one, fact->from, fact->to);
		one->open |= fact->open;
	}
	if (one->fact == nullptr || fact->detail)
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

	story_runs(story);
	lasting_judge(story);
	FACTS_EACH(fact, story)
		if (fact->kind == FACT_PAUSE)
			pause_judge(story, fact);
		else if (causes[fact->kind] != CAUSE_UNDECIDED)
			fault_judge(story, fact, causes[fact->kind]);
	INCIDENTS_EACH(one, story)
		if (one->fact != nullptr && one->fact->kind >= FACT_KEY)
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

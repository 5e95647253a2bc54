/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A sick member causes many short pauses, silences and losses.  They become parts of one incident,
 * which lasts as long as the other nodes have named that member.
 */
#include <stdlib.h>

#include "tools/fplay/explain/internal.h"

/* Without a second opinion, the fault may be at either end of the path. */
static struct nodes
subjects(const struct fact *verdict)
{
	return nodes_or(nodes_of(verdict->peer),
	    nodes_of(verdict->value == SICK_SECONDED ? STORY_NOBODY : verdict->life->node));
}

/* An incident about that member says more, if it covers most of the time.  One about a loss does
 * so only if it has found the same node. */
static bool
explains(const struct incident *one, const struct fact *verdict)
{
	const int64_t slack = one->cause == CAUSE_SICK || nodes_count(one->gone) == 0 ? 0 : NEAR_NS;
	const int64_t common = overlap(verdict, one->from - slack,
	    later(one->to, one->excluded_at) + slack);

	if (one->cause == CAUSE_START || !nodes_meet(one->nodes, subjects(verdict))
	    || (one->cause == CAUSE_LOSS && !nodes_within(one->nodes, subjects(verdict))))
		return false;
	return common >= (one->cause == CAUSE_SICK ? 0 : (verdict->to - verdict->from) / 4 * 3);
}

static void
verdict_place(struct story *story, struct fact *verdict)
{
	struct incident *one = story->incidents;

	while (one != nullptr && !explains(one, verdict))
		one = one->next;
	if (one == nullptr)
		one = incident_add(story, CAUSE_SICK, verdict->from, verdict->to, STORY_NOBODY);
	verdict->incident = one;
	if (one->cause != CAUSE_SICK)
		return;
	if (one->blamed) {
		incident_widen(one, verdict->from, verdict->from);
		return;
	}
	if (one->fact == nullptr || verdict->value > one->fact->value) {
		one->fact = verdict;
		one->nodes = subjects(verdict);
	}
	incident_widen(one, verdict->from, verdict->to);
	one->open |= verdict->open;
}

/* Heavy loss looks like short cuts.  A change of the membership remains an incident. */
static bool
is_symptom(const struct incident *one, const struct fact *verdict)
{
	const enum cause cause = one->cause;
	const bool may_be_dead = is_ending(verdict->incident) || verdict->incident->unreachable;

	/* A dead node is found sick too, but that explains no earlier fault. */
	if (may_be_dead && one->from < verdict->incident->from - SETTLE_NS)
		return false;
	if (one == verdict->incident || nodes_count(one->gone) > 0 || one->inferred
	    || !is_near(one, verdict->from, verdict->to, 2 * SLACK_NS))
		return false;
	if (cause == CAUSE_PAUSE)
		return verdict->incident->cause == CAUSE_SICK && !one->open
		    && nodes_within(one->nodes, nodes_of(verdict->peer));
	/* A lasting loss may hit the large probes of a path by chance. */
	if (cause == CAUSE_SIZE)
		return !one->open && nodes_has(&one->nodes, verdict->peer)
		    && one->from > verdict->from + MEASURE_NS && one->to < verdict->to;
	if (one->from < verdict->from - LOSSY_LATE_NS || one->to > verdict->to + LOSSY_LATE_NS)
		return false;
	/* Nodes that miss frames do not know whose these were. */
	if (cause == CAUSE_LOSS && nodes_count(one->senders) == 0)
		return true;
	return cause == CAUSE_UNDECIDED || ((cause == CAUSE_LOSS || cause == CAUSE_ONE_WAY
	    || cause == CAUSE_PARTITION) && nodes_has(&one->nodes, verdict->peer));
}

static void
part_fold(struct story *story, struct incident *one, struct incident *into)
{
	FACTS_EACH(fact, story)
		if (fact->incident == one)
			fact->incident = into;
	into->stopped = later(into->stopped, one->stopped);
	free(one);
}

static void
symptoms_fold(struct story *story, const struct fact *verdict)
{
	for (struct incident **at = &story->incidents, *one; (one = *at) != nullptr;) {
		if (!is_symptom(one, verdict)) {
			at = &one->next;
			continue;
		}
		*at = one->next;
		part_fold(story, one, verdict->incident);
	}
}

/* The exclusion of a sick member includes the trouble that led to it, and its later losses. */
static bool
is_part(const struct incident *one, const struct incident *exclusion)
{
	if (one->cause != CAUSE_SICK && one->cause != CAUSE_LOSS)
		return false;
	if (nodes_count(one->gone) > 0 || !is_near(one, exclusion->from, exclusion->to, SLACK_NS))
		return false;
	/* Healthy nodes miss the frames of that member too, and do not know whose these were. */
	if (one->cause == CAUSE_LOSS && nodes_count(one->senders) == 0)
		return true;
	/* The others name the member, or the two ends of one of its paths. */
	return nodes_meet(one->nodes, exclusion->nodes) && nodes_count(one->nodes) <= 2;
}

/* After the return of a member, the probes of its paths still show the old loss for a while. */
static bool
is_echo(const struct incident *one, const struct incident *exclusion)
{
	return one->fact != nullptr && one->fact->kind == FACT_LOSSY && exclusion->back_at != 0
	    && one->to < exclusion->back_at + 2 * MEASURE_NS;
}

static void
exclusion_complete(struct story *story, struct incident *into)
{
	for (struct incident **at = &story->incidents, *one; (one = *at) != nullptr;) {
		if (!is_part(one, into)) {
			at = &one->next;
			continue;
		}
		incident_widen(into, one->from, is_echo(one, into) ? one->from : one->to);
		into->open |= one->open && !is_echo(one, into);
		*at = one->next;
		part_fold(story, one, into);
	}
}

static bool
has_left_meanwhile(const struct story *story, const struct incident *sick)
{
	INCIDENTS_EACH(one, story)
		if (!is_ending(one) && nodes_meet(one->gone, sick->nodes)
		    && is_near(one, sick->from, sick->to, SLACK_NS))
			return true;
	return false;
}

void
story_sick(struct story *story)
{
	FACTS_EACH(fact, story) {
		if (fact->kind != FACT_SICK || fact->peer == STORY_NOBODY)
			continue;
		verdict_place(story, fact);
		symptoms_fold(story, fact);
	}
	INCIDENTS_EACH(one, story)
		if (one->blamed)
			exclusion_complete(story, one);
	INCIDENTS_EACH(one, story)
		one->parted = one->cause == CAUSE_SICK && has_left_meanwhile(story, one);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A run whose end no node can tell was cut off by a power failure or a reset.  If several members
 * of a ring end like that, none of them saw another one go, so they went down together.  Without
 * the records of the other members, the age of their daemons at the next start shows the same.
 */
#include "tools/fplay/explain/words.h"

#define BOOTS_NS	(900000 * MS)	/* machines boot within this time when power returns */

static bool
is_same_outage(const struct story *story, const struct incident *one, const struct incident *other)
{
	const struct fact *ring, *its_ring;

	if (other->occasion != OCCASION_POWER)
		return false;
	ring = story_last_ring(story, one->life, INT64_MAX);
	its_ring = story_last_ring(story, other->life, INT64_MAX);
	if (ring == nullptr || its_ring == nullptr)
		return false;
	return ring->value == its_ring->value && ring->peer == its_ring->peer
	    && is_near(one, other->from, other->to, 0);
}

/* The outage lies after the last event of any node, and before the first new start. */
static void
outage_add(struct story *story, struct life *life)
{
	const struct incident own = { .life = life, .from = life->end,
	    .to = later(life->end, life->next != nullptr ? life->next->start : story->end) };
	struct incident *one = story->incidents;

	while (one != nullptr && !is_same_outage(story, &own, one))
		one = one->next;
	if (one == nullptr) {
		one = incident_add(story, CAUSE_GAP, own.from, own.to, STORY_NOBODY);
		one->occasion = OCCASION_POWER;
		one->life = life;
		one->open = true;
	}
	nodes_add(&one->nodes, life->node);
	one->from = later(one->from, own.from);
	one->to = earlier(one->to, own.to);
	one->open &= life->next == nullptr;
	life->outage = one;
}

void
story_outages(struct story *story)
{
	LIVES_EACH(life, story)
		if (life->untold)
			outage_add(story, life);
}

/* What became of the other members of the last ring, if they have no record of their own. */
struct others {
	struct nodes restarted, survived, unknown;
};

/* When the daemon of `peer` had started, as this run first saw it.  0: it has not seen it. */
static int64_t
start_seen(const struct story *story, const struct life *life, unsigned int peer)
{
	FACTS_EACH(fact, story)
		if (fact->kind == FACT_UPTIME && fact->life == life && fact->peer == peer)
			return fact->to - (int64_t) fact->value;
	return 0;
}

static struct others
others_find(const struct story *story, const struct incident *one)
{
	const struct fact *ring = story_last_ring(story, one->life, INT64_MAX);
	struct others others = {};

	if (ring == nullptr)
		return others;
	NODES_EACH(node, &ring->change->after) {
		int64_t start = 0;

		if (story_run_at(story, node, one->from) != nullptr)
			continue;
		LIVES_EACH(life, story)
			if (start == 0 && life->outage == one && life->next != nullptr)
				start = start_seen(story, life->next, node);
		if (start != 0 && start < one->from)
			nodes_add(&others.survived, node);
		else if (start > one->to - BOOTS_NS)
			nodes_add(&others.restarted, node);
		else
			nodes_add(&others.unknown, node);
	}
	return others;
}

/* Whether these are all the nodes that the lost run has had in its rings. */
static bool
is_whole_cluster(const struct story *story, const struct incident *one, struct nodes down)
{
	struct nodes all = { {} };

	FACTS_EACH(ring, story)
		if (ring->kind == FACT_RING && ring->life->outage == one)
			all = nodes_or(all, ring->change->after);
	all = nodes_without(all, story_removed(story, one->life));
	return nodes_count(down) > 1 && nodes_within(all, down);
}

const char *
outage_title(const struct story *story, const struct incident *one)
{
	if (is_whole_cluster(story, one, one->nodes))
		return "Power failure of all nodes";
	if (is_whole_cluster(story, one, nodes_or(one->nodes, others_find(story, one).restarted)))
		return "Probable power failure of all nodes";
	return "Power failure or reset";
}

static void
say_others(struct words *w)
{
	const struct others others = others_find(w->story, w->one);

	if (nodes_count(others.restarted) > 0)
		say(w, " $n also restarted $(its daemon|their daemons) in that time, so $(it|they) "
		    "probably went down too.", others.restarted);
	if (nodes_count(others.survived) > 0)
		say(w, " $n kept running.", others.survived);
	if (nodes_count(others.unknown) > 0)
		say(w, " The records do not show whether $n went down too.", others.unknown);
}

void
say_outage(struct words *w)
{
	const struct incident *one = w->one;
	struct story_downtime downtime;

	say(w, "$N went down $(|together, )without a shutdown");
	if (one->open)
		say(w, ", at some time after $d.", one->from);
	else
		say(w, ", at some time between $d and $d, when $(its|the first) daemon started "
		    "again.", one->from, one->to);
	if (story_downtime(w->story, one->life, &downtime) && downtime.fenced)
		say(w, " The cause was probably the fencing at that time.");
	else
		say(w, " $(The cause was a power failure, a reset or fencing.|None of them saw "
		    "another one fail, so they lost power or were reset at the same time.)");
	say_others(w);
	LIVES_EACH(life, w->story)
		if (life->outage == one && life->skips)
			say_skipped_runs(w, life);
}

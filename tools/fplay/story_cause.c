/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Decides between the faults of the network when members were silent or gone although they neither
 * ended nor paused.  A verdict on a pair of nodes needs the records of both: a node that is silent
 * and has no record may as well be dead.
 */
#include "tools/fplay/story_internal.h"

#define FOUND_NS		(3000 * MS)	/* a fault of a path is measured within this time */
#define CUT_NS		(450 * MS)

struct hearing {
	struct nodes deaf[STORY_NODES_MAX];	/* whom each node did not hear */
	struct nodes accused[STORY_NODES_MAX];	/* and from whom it got no answer */
	struct nodes witnesses;			/* their records say that */
	struct nodes recorded;			/* also those of older versions */
	struct nodes unreceived;
	struct nodes both, senders, receivers;	/* of the paths that were cut */
	bool oversized, by_command;
};

static void
hearing_find(const struct story *story, const struct incident *one, struct hearing *h)
{
	for (size_t i = 0; i < story->fact_count; i++) {
		const struct fact *stall = &story->fact[i];

		if (stall->kind != FACT_STALL || stall->incident != one)
			continue;
		h->deaf[stall->life->node] = nodes_or(h->deaf[stall->life->node],
		    nodes_and(stall->change->silent, one->suspects));
		h->accused[stall->life->node] = nodes_or(h->accused[stall->life->node],
		    nodes_and(stall->change->accused, one->suspects));
		h->unreceived = nodes_or(h->unreceived, stall->change->unreceived);
		h->oversized |= stall->change->oversized;
		h->by_command |= stall->change->by_command;
	}
	for (unsigned int node = 0; node < story->node_count; node++) {
		const struct life *life = story_life(story, node, one->from, one->to - 50 * MS);

		nodes_add(&h->recorded, life != NULL ? node : STORY_NOBODY);
		nodes_add(&h->witnesses, life != NULL && life->sums ? node : STORY_NOBODY);
	}
}

/* A cut may reach its directions one after the other, and the ring breaks at the first. */
static void
later_cuts_find(const struct story *story, const struct incident *one, struct hearing *h)
{
	for (size_t i = 0; i < story->fact_count; i++) {
		const struct fact *fact = &story->fact[i];
		bool paused = false;

		if (fact->kind != FACT_APART || fact->from < one->from - SLACK_NS
		    || fact->from > one->to + NEAR_NS / 2 || !nodes_has(&one->gone, fact->peer)
		    || story_life(story, fact->peer, one->from, fact->to) == NULL)
			continue;
		for (const struct incident *p = story->incidents; p != NULL; p = p->next)
			paused |= p->cause == CAUSE_PAUSE && nodes_has(&p->nodes, fact->peer)
			    && overlap(fact, p->from, p->to) > SLACK_NS;
		if (!paused)
			nodes_add(&h->deaf[fact->life->node], fact->peer);
	}
}

static void
directions_find(struct hearing *h)
{
	NODES_EACH(a, &h->witnesses)
		NODES_EACH(b, &h->witnesses) {
			if (!nodes_has(&h->deaf[a], b))
				continue;
			if (nodes_has(&h->deaf[b], a)) {
				nodes_add(&h->both, a);
			} else {
				nodes_add(&h->senders, b);
				nodes_add(&h->receivers, a);
			}
		}
}

/* Heavy loss makes single nodes silent by chance.  But then many nodes give each other up although
 * they still hear each other, which no cut explains. */
static bool
is_heavy_loss(const struct hearing *h)
{
	unsigned int cut = 0, heard = 0;

	NODES_EACH(a, &h->witnesses)
		NODES_EACH(b, &h->accused[a]) {
			if (nodes_has(&h->deaf[a], b) || nodes_has(&h->deaf[b], a))
				cut++;
			else
				heard += nodes_has(&h->witnesses, b);
		}
	return heard > 0 && 2 * heard >= cut;
}

/* The incident of this kind that a node has measured at this time between such nodes. */
static struct incident *
measured(const struct story *story, const struct incident *one, enum cause cause, int64_t slack)
{
	const struct nodes involved = nodes_or(one->suspects, one->observers);

	for (struct incident *other = story->incidents; other != NULL; other = other->next)
		if (other->cause == cause && other->fact != NULL && !other->dropped
		    && other->from <= one->to + slack && one->from <= other->to + slack
		    && (nodes_count(involved) == 0 || nodes_count(nodes_and(involved,
		    nodes_or(other->senders, other->receivers))) > 0))
			return other;
	return NULL;
}

static void
incident_fold(struct story *story, struct incident *one, struct incident *into)
{
	for (size_t i = 0; i < story->fact_count; i++)
		if (story->fact[i].incident == one)
			story->fact[i].incident = into;
	into->from = earlier(into->from, one->from);
	into->to = later(into->to, one->to);
	into->observers = nodes_or(into->observers, one->observers);
	into->gone = nodes_or(into->gone, one->gone);
	into->suspects = nodes_or(into->suspects, one->suspects);
	if (one->excluded_at > into->excluded_at) {
		into->excluded_at = one->excluded_at;
		into->settled_at = one->settled_at;
	}
	into->stopped = later(into->stopped, one->stopped);
	one->dropped = true;
}

/* The nodes outside the largest ring that came of it, or all suspects if no ring is the largest. */
static struct nodes
minority(const struct story *story, const struct incident *one)
{
	struct nodes largest = { { 0 } }, rest;

	for (size_t i = 0; i < story->fact_count; i++) {
		const struct fact *stall = &story->fact[i];

		if (stall->kind == FACT_STALL && stall->incident == one
		    && nodes_count(stall->change->after) > nodes_count(largest))
			largest = stall->change->after;
	}
	rest = nodes_without(one->suspects, largest);
	return nodes_count(rest) > 0 && nodes_count(rest) < nodes_count(largest) ? rest
	    : one->suspects;
}

/* The two sides become `senders` and `receivers`.  With more sides, both have all nodes. */
static void
sides_find(struct hearing *h)
{
	struct nodes side = h->both, rest;
	bool two = true;

	NODES_EACH(node, &h->both)
		if (nodes_count(nodes_and(h->deaf[node], h->both)) < nodes_count(side))
			side = nodes_and(h->deaf[node], h->both);
	rest = nodes_without(h->both, side);
	NODES_EACH(node, &h->both)
		two &= nodes_count(nodes_and(h->deaf[node], nodes_has(&side, node) ? side
		    : rest)) == 0;
	h->senders = two ? side : h->both;
	h->receivers = two ? rest : h->both;
}

void
story_network(struct story *story, struct incident *one, bool last)
{
	struct hearing h = { .oversized = false };
	struct incident *into;
	bool clean, lossy;

	hearing_find(story, one, &h);
	lossy = is_heavy_loss(&h);
	/* A few lost probes or a busy machine are enough for a short silence. */
	if (lossy || (nodes_count(one->gone) == 0 && one->stopped < CUT_NS)) {
		one->silence = false;
	} else if (one->silence) {
		later_cuts_find(story, one, &h);
		directions_find(&h);
	}
	clean = nodes_count(h.both) > 0 && nodes_count(h.senders) == 0;
	into = nodes_count(one->suspects) > 0 ? measured(story, one, CAUSE_KEY, FOUND_NS / 6)
	    : NULL;
	if (into == NULL && (h.oversized || nodes_count(h.unreceived) > 0))
		into = measured(story, one, CAUSE_SIZE, FOUND_NS);
	if (into == NULL && !clean)
		into = measured(story, one, CAUSE_ONE_WAY, 0);
	if (into == NULL && !one->silence)
		into = measured(story, one, CAUSE_LOSS, FOUND_NS / 6);
	if (into != NULL) {
		incident_fold(story, one, into);
		return;
	}
	one->nodes = minority(story, one);
	if (nodes_count(h.both) > 0 || nodes_count(h.senders) > 0) {
		one->cause = nodes_count(h.both) > 0 ? CAUSE_PARTITION : CAUSE_ONE_WAY;
		if (one->cause == CAUSE_PARTITION)
			sides_find(&h);
		one->senders = h.senders;
		one->receivers = h.receivers;
		one->nodes = nodes_count(h.senders) == nodes_count(h.receivers)
		    ? nodes_or(h.senders, h.receivers)
		    : nodes_count(h.senders) < nodes_count(h.receivers) ? h.senders : h.receivers;
	} else if (lossy && last) {
		one->cause = CAUSE_LOSS;
		one->nodes = one->senders = one->receivers = one->suspects;
	} else if (h.oversized) {
		one->cause = CAUSE_SIZE;
	} else if (h.by_command && nodes_count(one->suspects) == 0) {
		one->cause = CAUSE_COMMAND;
	} else if (nodes_count(nodes_without(one->suspects, h.recorded)) > 0) {
		one->nodes = nodes_without(one->suspects, h.recorded);
	}
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Decides between the faults of the network when members were silent or gone although they neither
 * ended nor paused.  A verdict on a pair of nodes needs the records of both: a node that is silent
 * and has no record may as well be dead.
 */
#include <stdlib.h>

#include "tools/fplay/explain/internal.h"

#define FOUND_NS		(3000 * MS)	/* a fault of a path is measured within this time */
#define CUT_NS		(450 * MS)
#define UNMEASURED	(-1)

struct hearing {
	struct nodes deaf[STORY_NODES_MAX];	/* whom each node did not hear */
	struct nodes accused[STORY_NODES_MAX];	/* and from whom it got no answer */
	struct nodes witnesses;			/* their records say that */
	struct nodes recorded;			/* also those of older versions */
	struct nodes unreceived;
	struct nodes lacking, late_disk;	/* excluded by the rules for these faults */
	struct nodes condemned, majority;	/* the second gave up the first as sick */
	struct nodes as_lossy;			/* those for which that verdict was "lossy" */
	struct nodes named;			/* they were found sick, but left without it */
	int64_t condemned_at, settled_at;	/* by the first ring of `majority` */
	struct nodes both, senders, receivers;	/* of the paths that were cut */
	bool oversized, by_command, lossy;
};

/* The nodes outside the largest ring that came of it, or all suspects if no ring is the largest. */
static struct nodes
minority(const struct story *story, const struct incident *one)
{
	struct nodes largest = { {} }, rest;

	STALLS_EACH(stall, story, one)
		if (nodes_count(stall->change->after) > nodes_count(largest)
		    && !stall->change->unfinished)
			largest = stall->change->after;
	rest = nodes_without(one->suspects, largest);
	return nodes_count(rest) > 0 && nodes_count(rest) < nodes_count(largest) ? rest
	    : one->suspects;
}

/* The incident of this kind that a node has measured at this time between such nodes.  One that
 * concerns only nodes that stayed together explains no exclusion. */
static struct incident *
measured(const struct story *story, const struct incident *one, enum cause cause, int64_t slack)
{
	const struct nodes involved = nodes_count(one->gone) > 0 ? minority(story, one)
	    : nodes_or(one->suspects, one->observers);
	struct incident *best = nullptr;

	INCIDENTS_EACH(other, story) {
		const bool is_involved = nodes_count(involved) == 0
		    || nodes_meet(involved, nodes_or(other->senders, other->receivers));

		if (other->cause != cause || other->fact == nullptr)
			continue;
		if (!is_involved || !is_near(other, one->from, one->to, slack))
			continue;
		if (best == nullptr || is_lower_limit(other, best))
			best = other;
	}
	return best;
}

/* A reload waits for a failing member, so the key may change just after its exclusion. */
static bool
is_key_late(const struct story *story, const struct incident *one)
{
	const struct incident *key = measured(story, one, CAUSE_KEY, FOUND_NS / 6);

	return key != nullptr && one->excluded_at != 0 && key->from > one->excluded_at;
}

/* A cut may reach its directions one after the other, and the ring breaks at the first.  A new key
 * only seems to cut the second. */
static void
later_cuts_find(const struct story *story, const struct incident *one, struct hearing *h)
{
	if (is_key_late(story, one))
		return;
	FACTS_EACH(fact, story) {
		bool paused = false;

		if (fact->kind != FACT_APART || fact->from < one->from - SLACK_NS
		    || fact->from > one->to + NEAR_NS / 2 || !nodes_has(&one->gone, fact->peer)
		    || story_life(story, fact->peer, one->from, fact->to) == nullptr)
			continue;
		INCIDENTS_EACH(p, story)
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

/* A node whose packets are lost misses the token.  One that noticed nothing may have been halted
 * together with its clock, which then lags by that time. */
static bool
has_noticed(const struct story *story, const struct incident *one, struct nodes silent)
{
	FACTS_EACH(f, story)
		if (f->kind == FACT_STALL && nodes_has(&silent, f->life->node)
		    && f->to - f->from >= one->stopped / 4
		    && is_near(one, f->from, f->to, one->stopped))
			return true;
	return false;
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

/* The life whose record says whom that node heard.  A history on disk need not reach the end of the
 * incident: it has each silence from the middle of the tolerance on. */
static const struct life *
witness_find(const struct story *story, const struct incident *one, unsigned int node)
{
	const struct life *life = story_life(story, node, one->from, one->from);
	int64_t needed = one->to - 50 * MS;

	if (life != nullptr && life->partial) {
		STALLS_EACH(stall, story, one)
			if (stall->life == life && nodes_count(stall->change->silent) > 0)
				return life;
		if (one->excluded_at != 0)
			needed = one->excluded_at - (one->excluded_at - one->from) / 5;
	}
	return life != nullptr && life->to >= needed ? life : nullptr;
}

/* The members that this node and a third one found sick during this stop, and that it heard. */
static struct nodes
named_find(const struct story *story, const struct fact *stall)
{
	struct nodes named = { {} };

	FACTS_EACH(f, story)
		if (f->kind == FACT_SICK && f->life == stall->life && f->value == SICK_SECONDED
		    && overlap(f, stall->from, stall->to) >= 0)
			nodes_add(&named, f->peer);
	return nodes_without(named, stall->change->silent);
}

/* A verdict on sick members decides only if it explains each suspect that has left the ring. */
static void
verdict_find(const struct story *story, const struct incident *one, const struct fact *stall,
    struct hearing *h)
{
	const struct change *c = stall->change;
	const struct nodes blamed = nodes_or(c->lossy, c->held_up);
	struct nodes gone = nodes_and(c->gone, one->suspects);
	const int64_t gone_at = story_gone_time(story, stall, gone);

	if (nodes_count(gone) == 0
	    || !nodes_within(gone, nodes_or(blamed, named_find(story, stall))))
		return;
	if (h->condemned_at == 0 || gone_at < h->condemned_at) {
		h->condemned_at = gone_at;
		h->settled_at = stall->to;
	}
	h->majority = nodes_or(h->majority, c->after);
	if (!nodes_meet(gone, blamed)) {
		h->named = nodes_or(h->named, gone);
		return;
	}
	/* A node that is left alone has no second opinion, so it may be the sick one itself. */
	if (nodes_count(c->after) == 1)
		gone = nodes_or(gone, c->after);
	h->condemned = nodes_or(h->condemned, gone);
	if (!nodes_meet(gone, c->held_up))
		h->as_lossy = nodes_or(h->as_lossy, gone);
}

static void
hearing_find(const struct story *story, struct incident *one, struct hearing *h)
{
	STALLS_EACH(stall, story, one) {
		h->deaf[stall->life->node] = nodes_or(h->deaf[stall->life->node],
		    nodes_and(stall->change->silent, one->suspects));
		h->accused[stall->life->node] = nodes_or(h->accused[stall->life->node],
		    nodes_and(stall->change->accused, one->suspects));
		h->unreceived = nodes_or(h->unreceived, stall->change->unreceived);
		h->lacking = nodes_or(h->lacking, nodes_and(stall->change->lacking, one->suspects));
		h->late_disk = nodes_or(h->late_disk,
		    nodes_and(stall->change->late_disk, one->suspects));
		h->oversized |= stall->change->oversized;
		h->by_command |= stall->change->by_command;
		verdict_find(story, one, stall, h);
	}
	for (unsigned int node = 0; node < story->node_count; node++) {
		const struct life *life = witness_find(story, one, node);

		nodes_add(&h->recorded, life != nullptr ? node : STORY_NOBODY);
		nodes_add(&h->witnesses, life != nullptr && life->sums ? node : STORY_NOBODY);
	}
	h->lossy = is_heavy_loss(h);
	/* A few lost probes or a busy machine are enough for a short silence. */
	one->silence &= !h->lossy && (nodes_count(one->gone) > 0 || one->stopped >= CUT_NS);
	if (one->silence) {
		later_cuts_find(story, one, h);
		directions_find(h);
	}
	one->unaware = nodes_count(h->senders) > 0 && nodes_count(h->both) == 0
	    && nodes_count(one->gone) == 0 && !has_noticed(story, one, h->senders);
}

static void
incident_fold(struct story *story, struct incident *one, struct incident *into)
{
	STALLS_EACH(stall, story, one)
		stall->incident = into;
	incident_widen(into, one->from, one->to);
	into->observers = nodes_or(into->observers, one->observers);
	into->gone = nodes_or(into->gone, one->gone);
	into->suspects = nodes_or(into->suspects, one->suspects);
	if (one->excluded_at > into->excluded_at) {
		into->excluded_at = one->excluded_at;
		into->settled_at = one->settled_at;
	}
	into->stopped = later(into->stopped, one->stopped);
	free(one);
}

/* A cut may show between only some members of the largest ring and the nodes outside it. */
static bool
has_outcasts(const struct story *story, const struct incident *one)
{
	return one->cause == CAUSE_PARTITION
	    && nodes_count(one->senders) == nodes_count(one->receivers)
	    && !nodes_within(one->suspects, minority(story, one));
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
		two &= !nodes_meet(h->deaf[node], nodes_has(&side, node) ? side : rest);
	h->senders = two ? side : h->both;
	h->receivers = two ? rest : h->both;
}

/* The excluded nodes that were silent and have no record.  They may be dead. */
static struct nodes
unreachable_find(const struct incident *one, const struct hearing *h)
{
	struct nodes silent = { {} };

	NODES_EACH(node, &one->observers)
		silent = nodes_or(silent, h->deaf[node]);
	return nodes_without(nodes_and(silent, one->gone), h->recorded);
}

/* The first row that holds gives the cause.  A row with a slack also needs an incident of that
 * cause which a node has measured so near in time.  That one is returned, or else NULL. */
static struct incident *
cause_find(const struct story *story, struct incident *one, const struct hearing *h)
{
	const bool suspects = nodes_count(one->suspects) > 0;
	const bool cut = nodes_count(h->both) > 0, one_way = nodes_count(h->senders) > 0;
	const bool may_be_dead = nodes_count(unreachable_find(one, h)) > 0;
	const struct { enum cause cause; int64_t slack; bool holds; } rows[] = {
		{ CAUSE_KEY,       FOUND_NS / 6, suspects && !is_key_late(story, one) },
		{ CAUSE_SIZE,      FOUND_NS,     h->oversized || nodes_count(h->unreceived) > 0 },
		{ CAUSE_SICK,      UNMEASURED,   !nodes_within(h->condemned, h->as_lossy) },
		{ CAUSE_LOSS,      UNMEASURED,   nodes_count(h->condemned) > 0 },
		{ CAUSE_DISK,      UNMEASURED,   nodes_count(h->late_disk) > 0 },
		{ CAUSE_FRAMES,    UNMEASURED,   nodes_count(h->lacking) > 0 },
		{ CAUSE_ONE_WAY,   0,            one_way || (!cut && !may_be_dead) },
		{ CAUSE_LOSS,      FOUND_NS / 6, !one->silence },
		{ CAUSE_PARTITION, UNMEASURED,   cut },
		{ CAUSE_ONE_WAY,   UNMEASURED,   one_way && !one->unaware },
		{ CAUSE_SIZE,      UNMEASURED,   h->oversized },
		{ CAUSE_LOSS,      UNMEASURED,   h->lossy },
		{ CAUSE_COMMAND,   UNMEASURED,   h->by_command && !suspects },
		{ CAUSE_UNDECIDED, UNMEASURED,   true },
	}, *row = rows;
	struct incident *into = nullptr;

	while (!row->holds || (row->slack != UNMEASURED
	    && (into = measured(story, one, row->cause, row->slack)) == nullptr))
		row++;
	one->cause = row->cause;
	return into;
}

/* Finds the nodes that the incident is about. */
static void
subjects_find(const struct story *story, struct incident *one, struct hearing *h)
{
	one->blamed = (one->cause == CAUSE_LOSS || one->cause == CAUSE_SICK)
	    && nodes_count(h->majority) > 0;
	/* A sick node may give up the others long before they go on without it. */
	if (one->blamed) {
		one->nodes = nodes_or(h->condemned, h->named);
		one->senders = one->receivers = nodes_or(one->nodes, h->majority);
		one->excluded_at = h->condemned_at;
		one->settled_at = later(one->settled_at, h->settled_at);
		return;
	}
	if (one->cause == CAUSE_DISK || one->cause == CAUSE_FRAMES) {
		one->nodes = one->cause == CAUSE_DISK ? h->late_disk : h->lacking;
		return;
	}
	if (one->cause == CAUSE_PARTITION)
		sides_find(h);
	one->senders = one->cause == CAUSE_LOSS ? one->suspects : h->senders;
	one->receivers = one->cause == CAUSE_LOSS ? one->suspects : h->receivers;
	one->unaware &= nodes_within(one->suspects, h->recorded);
	if (one->cause == CAUSE_UNDECIDED && !nodes_within(one->suspects, h->recorded))
		one->nodes = nodes_without(one->suspects, h->recorded);
	else if (one->cause == CAUSE_UNDECIDED && one->unaware)
		one->nodes = one->senders;
	else if (nodes_count(one->senders) == 0 || has_outcasts(story, one))
		one->nodes = minority(story, one);
	else if (nodes_count(one->senders) == nodes_count(one->receivers))
		one->nodes = nodes_or(one->senders, one->receivers);
	else
		one->nodes = nodes_count(one->senders) < nodes_count(one->receivers) ? one->senders
		    : one->receivers;
	one->unreachable = nodes_count(one->nodes) > 0
	    && nodes_within(one->nodes, unreachable_find(one, h));
}

/* A loss without a measurement is judged again, because measured losses are found late. */
void
story_network(struct story *story, bool with_suspects)
{
	for (struct incident **at = &story->incidents, *one; (one = *at) != nullptr;) {
		struct hearing h = { .lossy = false };
		struct incident *into = nullptr;

		if (one->fact == nullptr
		    && (one->cause == CAUSE_UNDECIDED || one->cause == CAUSE_LOSS)
		    && (nodes_count(one->suspects) > 0) == with_suspects) {
			hearing_find(story, one, &h);
			into = cause_find(story, one, &h);
			subjects_find(story, one, &h);
		}
		if (into != nullptr && !one->blamed) {
			*at = one->next;
			incident_fold(story, one, into);
		} else {
			at = &one->next;
		}
	}
}

/* A silent node that has no record and was in no ring afterwards may have died during the cut. */
void
story_unrecorded(struct story *story, struct incident *cut)
{
	struct nodes lost = nodes_without(cut->gone, nodes_or(cut->senders, cut->receivers));
	struct nodes silent = { {} };
	struct incident *one;

	STALLS_EACH(stall, story, cut) {
		silent = nodes_or(silent, stall->change->silent);
		if (!stall->change->unfinished)
			lost = nodes_without(lost, stall->change->after);
	}
	lost = nodes_and(lost, silent);
	NODES_EACH(node, &cut->gone)
		if (story_life(story, node, cut->from, cut->from) != nullptr)
			lost = nodes_without(lost, nodes_of(node));
	if (nodes_count(lost) == 0 || nodes_within(cut->gone, lost))
		return;
	one = incident_add(story, CAUSE_UNDECIDED, cut->from, cut->to, STORY_NOBODY);
	one->nodes = one->gone = one->suspects = one->unheard = lost;
	one->observers = cut->observers;
	one->excluded_at = cut->excluded_at;
	one->settled_at = cut->settled_at;
	one->stopped = cut->stopped;
	one->silence = one->unreachable = true;
	cut->gone = nodes_without(cut->gone, lost);
	cut->suspects = nodes_without(cut->suspects, lost);
}

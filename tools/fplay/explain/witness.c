/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The events of a witness.  A fault of its storage is an incident.  What became of a half of the
 * nodes belongs to the incident that has made this half.
 */
#include <string.h>

#include <corosync/corodefs.h>

#include "tools/fplay/explain/words.h"

#define STATE_KEY	"runtime.votequorum.witness.state"
#define KEY_DELETED	1u	/* in the list "change" of the record */

#define WITNESS_EACH(each, story) \
	FACTS_EACH(each, story) if (each->kind == FACT_WITNESS)

/* The texts that votequorum records, and the meaning of those that are faults. */
static const struct { const char *text, *fault; } events[] = {
	[WITNESS_HALF] = { "witness: half", nullptr },
	[WITNESS_WON] = { "witness: won", nullptr },
	[WITNESS_NO_HEIR] = { "witness: no heir", nullptr },
	[WITNESS_GAVE_UP] = { "witness: gave up", nullptr },
	[WITNESS_DROPPED] = { "witness: dropped", nullptr },
	[WITNESS_WORKS] = { "witness: works", nullptr },
	[WITNESS_HANGS] = { "witness: hangs", "the storage did not answer" },
	[WITNESS_FAILS] = { "witness: fails", "the storage reported an error" },
	[WITNESS_INVALID] = { "witness: invalid",
	    "the witness data was damaged, or belonged to another cluster" },
	[WITNESS_RESTORED] = { "witness: restored",
	    "the storage had older data than before, as after a restore from a backup" },
};

/* The event is that of an engine or of a key.  The removal of a witness also ends its fault. */
enum witness_event
story_witness_event(const struct fplay_event *event)
{
	if (strcmp(event->site->name, "key") == 0)
		return event->value[0] == KEY_DELETED && strcmp(event->text, STATE_KEY) == 0
		    ? WITNESS_WORKS : WITNESS_NONE;
	for (enum witness_event i = WITNESS_HALF; i <= WITNESS_RESTORED; i++)
		if (event->value[0] == VOTEQUORUM_SERVICE
		    && strcmp(event->text, events[i].text) == 0)
			return i;
	return WITNESS_NONE;
}

static bool
is_fault(const struct fact *fact)
{
	return events[fact->witness].fault != nullptr;
}

/* --- incidents ------------------------------------------------------------------------------- */

/* A fault lasts until the next one, or until the witness works. */
static void
faults_extend(struct story *story, const struct life *life)
{
	struct fact *fault = nullptr;

	WITNESS_EACH(fact, story) {
		if (fact->life != life || (!is_fault(fact) && fact->witness != WITNESS_WORKS))
			continue;
		if (fault != nullptr)
			fault->to = fact->from;
		fault = is_fault(fact) ? fact : nullptr;
	}
	if (fault != nullptr) {
		fault->to = life->end;
		fault->open = life->ending < ENDING_STOP;
	}
}

/* Faults that overlap are one incident.  They come in the order of their beginnings. */
static void
faults_judge(struct story *story)
{
	struct incident *one = nullptr;

	WITNESS_EACH(fault, story) {
		if (!is_fault(fault))
			continue;
		if (one == nullptr || (!one->open && fault->from > one->to + SLACK_NS))
			one = incident_add(story, CAUSE_WITNESS, fault->from, fault->to,
			    STORY_NOBODY);
		if (fault->to >= one->to)
			one->cut_short = !fault->open && fault->to >= fault->life->end;
		incident_widen(one, fault->from, fault->to);
		nodes_add(&one->nodes, fault->life->node);
		one->open |= fault->open;
		fault->incident = one;
	}
}

/* The incident of the fact of this kind that the same daemon had at that time. */
static struct incident *
incident_beside(const struct story *story, const struct fact *event, enum fact_kind kind)
{
	struct incident *found = nullptr;

	FACTS_EACH(f, story)
		if (f->kind == kind && f->life == event->life && f->incident != nullptr
		    && overlap(f, event->from, event->from) >= (found == nullptr ? -SLACK_NS : 0))
			found = f->incident;
	return found;
}

/* The first ring of a daemon may have no stop of delivery. */
static struct incident *
half_cause(const struct story *story, const struct fact *half)
{
	struct incident *found = incident_beside(story, half, FACT_STALL);

	INCIDENTS_EACH(one, story)
		if (found == nullptr && one->cause == CAUSE_START
		    && nodes_has(&one->nodes, half->life->node)
		    && is_near(one, half->from, half->from, STARTS_NS))
			found = one;
	return found;
}

void
story_witness(struct story *story)
{
	LIVES_EACH(life, story)
		faults_extend(story, life);
	faults_judge(story);
	WITNESS_EACH(fact, story) {
		if (fact->witness == WITNESS_HALF)
			fact->incident = half_cause(story, fact);
		else if (fact->witness == WITNESS_DROPPED)
			fact->incident = incident_beside(story, fact, FACT_NO_QUORUM);
	}
}

int64_t
story_claim_time(const struct story *story, const struct fact *stall)
{
	WITNESS_EACH(half, story)
		if (half->witness == WITNESS_HALF && half->life == stall->life
		    && overlap(stall, half->from, half->from) >= 0)
			return half->from;
	return stall->to;
}

bool
story_vote_dropped(const struct story *story, const struct incident *one)
{
	WITNESS_EACH(fact, story)
		if (fact->incident == one && fact->witness == WITNESS_DROPPED)
			return true;
	return false;
}

/* --- sentences ------------------------------------------------------------------------------- */

static void
say_fault(struct words *w, const struct fact *fault)
{
	say(w, fault->witness == WITNESS_FAILS ? "$s ($s)." : "$s.", events[fault->witness].fault,
	    strerror((int) (fault->value % INT16_MAX)));
}

void
say_witness(struct words *w)
{
	say(w, "$N could not use the witness (the tie-breaker on shared storage) for $T.");
	for (enum witness_event kind = WITNESS_HANGS; kind <= WITNESS_RESTORED; kind++) {
		const struct fact *first = nullptr;
		struct nodes nodes = { {} };

		WITNESS_EACH(fault, w->story)
			if (fault->incident == w->one && fault->witness == kind) {
				first = first != nullptr ? first : fault;
				nodes_add(&nodes, fault->life->node);
			}
		if (first != nullptr) {
			say(w, " On $n, ", nodes);
			say_fault(w, first);
		}
	}
}

/* What one daemon has recorded of its half, until that won or its ring ended. */
struct claim {
	const struct fact *event[WITNESS_RESTORED + 1];
	const struct fact *fault;
	bool lacked;			/* it was without quorum */
	bool brief;			/* it had none to lose, and others joined it at once */
};

static struct claim
claim_find(const struct story *story, const struct fact *half)
{
	struct claim claim = { .fault = nullptr };
	int64_t end = INT64_MAX;

	FACTS_EACH(f, story) {
		if (f->life != half->life || f->from < half->from || f->from > end)
			continue;
		if (f->kind == FACT_WITNESS)
			claim.event[f->witness] = f;
		if ((f->kind == FACT_RING && f->from > half->from) || f->witness == WITNESS_WON)
			end = f->from;
	}
	FACTS_EACH(f, story) {
		if (f->life != half->life || overlap(f, half->from, end) < 0)
			continue;
		claim.lacked |= f->kind == FACT_NO_QUORUM;
		if (f->kind == FACT_WITNESS && is_fault(f))
			claim.fault = f;
	}
	claim.brief = !half->detail && end < half->from + NEAR_NS;
	return claim;
}

/* Returns whether the half had to do without the vote. */
static bool
say_refusal(struct words *w, struct nodes half, const struct claim *claim)
{
	const struct fact *no_heir = claim->event[WITNESS_NO_HEIR];
	const bool faulty = claim->fault != nullptr && claim->lacked;

	if (claim->brief
	    || (no_heir == nullptr && !faulty && claim->event[WITNESS_GAVE_UP] == nullptr))
		return false;
	say(w, " $n did not get the tie-breaking vote of the witness, because ", half);
	if (no_heir != nullptr)
		say(w, no_heir->detail ? "the other half of the cluster had claimed it last."
		    : "the witness had not yet been used with all nodes present.");
	else if (faulty)
		say_fault(w, claim->fault);
	else
		say(w, "no attempt to claim it succeeded within witness_timeout.");
	return true;
}

/* All members of a half record it, but it gets each sentence once. */
void
say_halves(struct words *w)
{
	struct nodes refused = { {} }, won = { {} }, dropped = { {} };

	WITNESS_EACH(fact, w->story) {
		struct nodes half;
		struct claim claim;

		if (fact->incident != w->one || is_fault(fact))
			continue;
		half = nodes_or(fact->change->after, nodes_of(fact->life->node));
		if (fact->witness == WITNESS_DROPPED) {
			dropped = nodes_or(dropped, half);
			continue;
		}
		claim = claim_find(w->story, fact);
		if (!nodes_within(half, refused) && say_refusal(w, half, &claim))
			refused = nodes_or(refused, half);
		if (claim.event[WITNESS_WON] == nullptr || nodes_within(half, won))
			continue;
		say(w, " $n won the tie-breaking vote of the witness after $t.", half,
		    claim.event[WITNESS_WON]->from - w->one->from);
		won = nodes_or(won, half);
	}
	if (nodes_count(dropped) > 0)
		say(w, " $n lost the tie-breaking vote of the witness, because other nodes had "
		    "claimed it since.", dropped);
}

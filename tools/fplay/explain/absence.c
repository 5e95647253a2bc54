/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The sentences about absent nodes: what is known without their records, and how they came back.
 */
#include "tools/fplay/explain/words.h"

struct nodes
story_unrecorded_suspects(const struct story *story, const struct incident *one)
{
	struct nodes unrecorded = { {} };

	NODES_EACH(node, &one->suspects)
		if (story_life(story, node, one->from, one->from + one->stopped / 2) == nullptr)
			nodes_add(&unrecorded, node);
	return unrecorded;
}

/* When the survivors last received a packet from that node before its exclusion, or 0. */
static int64_t
last_heard_find(const struct words *w, unsigned int node)
{
	const struct incident *one = w->one;
	int64_t last = 0;

	FACTS_EACH(f, w->story)
		if (f->kind == FACT_LAST_HEARD && f->peer == node && f->to >= one->from
		    && f->to <= one->settled_at)
			last = f->from;
	return last < one->excluded_at - SLACK_NS ? last : 0;
}

void
say_unrecorded(struct words *w, unsigned int node)
{
	const struct incident *one = w->one;
	const struct life *before = story_life(w->story, node, one->from - SKEW_NS,
	    one->from - SKEW_NS), *after = nullptr;
	const struct life *run = story_run_at(w->story, node, one->from);

	LIVES_EACH(life, w->story)
		if (life->node == node && life->from > one->from
		    && (after == nullptr || life->from < after->from))
			after = life;
	if (before != nullptr)
		say(w, " The record of $n ends at that time.", nodes_of(node));
	else if (run != nullptr && run->partial && run->to < one->from)
		say(w, " The history that $n had written to disk ends $t earlier.", nodes_of(node),
		    one->from - run->to);
	else if (after != nullptr && after->whole
	    && (one->back_at == 0 || after->from < one->back_at))
		say(w, " $n has no record from before its next start, as after a reboot.",
		    nodes_of(node));
	else
		say(w, after != nullptr && !after->whole
		    ? " The record of $n is overwritten for that time."
		    : " There is no record of $n for that time.", nodes_of(node));
	if (last_heard_find(w, node) != 0)
		say(w, " Its last packet arrived at $d.", last_heard_find(w, node));
}

/* The sentence about its return covers a node that rejoined at once. */
static void
say_heard_again(struct words *w, unsigned int node)
{
	const struct incident *one = w->one;
	const int64_t last = last_heard_find(w, node);
	int64_t again = one->back_at != 0 ? one->back_at - SETTLE_NS : INT64_MAX;
	bool is_heard = false;

	FACTS_EACH(f, w->story) {
		if (f->kind != FACT_HEARD_AGAIN || f->peer != node)
			continue;
		if (f->to >= one->from && f->to < again) {
			again = f->to;
			is_heard = true;
		}
	}
	if (last == 0 || !is_heard)
		return;
	say_fences(w, again);
	say(w, " Packets from $n arrived again after a break of $t.", nodes_of(node), again - last);
}

static void
say_return(struct words *w)
{
	const struct incident *one = w->one;
	const struct nodes fenced = story_fenced(w->story, one);
	const bool has_ended = is_ending(one) || one->life != nullptr;
	const int64_t time = one->back_at - one->from;

	if (one->occasion == OCCASION_REMOVAL)
		say(w, " $N $(was|were) added again $t later.", time);
	else if (has_ended)
		say(w, " $n started again, and $(was|were) back $t after the incident began.",
		    away_nodes(one), time);
	else if (is_mutual(one) && nodes_count(fenced) == 0)
		say(w, " The partitions merged $t after the incident began.", time);
	else
		say(w, " $n $(was|were) back $t after the incident began.",
		    is_mutual(one) ? fenced : away_nodes(one), time);
}

void
say_aftermath(struct words *w)
{
	const struct incident *one = w->one;
	const struct nodes unrecorded = story_unrecorded_suspects(w->story, one);

	if (one->cause == CAUSE_UNDECIDED)
		NODES_EACH(node, &unrecorded)
			say_heard_again(w, node);
	say_fences(w, one->back_at != 0 ? one->back_at : INT64_MAX);
	if (one->maybe_fence && !one->by_fence)
		say(w, " The time of the request is not known, so the fencing may also be the "
		    "reason why $N stopped responding.");
	if (one->removed_at > one->from)
		say(w, " $n $(was|were) removed from the node list $t after the incident began.",
		    away_nodes(one), one->removed_at - one->from);
	if (one->back_at != 0)
		say_return(w);
	else if (one->removed_at != 0)
		return;
	else if (one->gap_at != 0)
		say(w, " Records are missing, so it is not known when $n came back.",
		    away_nodes(one));
	else if (is_mutual(one))
		say(w, " The partitions had not merged when the records ended.");
	else if (nodes_count(one->gone) > 0)
		say(w, " $n $(was|were) not back when the records ended.", one->gone);
	say_fences(w, INT64_MAX);
}

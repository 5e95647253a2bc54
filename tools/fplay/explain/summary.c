/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Sums incidents up: the reasons of their pauses, JSON, and the lines behind the paragraphs.
 */
#include <stdlib.h>

#include "tools/fplay/explain/words.h"

#define HARM_NS		(1000 * MS)	/* so long a stop of delivery gets a paragraph */
#define REASONS		(sizeof reasons / sizeof reasons[0])

/* --- pauses ---------------------------------------------------------------------------------- */

/* In the order of the daemon's list pause_reason. */
static const struct { const char *name, *words; } reasons[] = {
	{ "unknown", "" }, { "hypervisor", "the hypervisor" },
	{ "processes", "other processes that used the CPU" },
	{ "cgroup-limit", "the CPU limit of its cgroup" },
	{ "cgroup-freezer", "the freezer of its cgroup" }, { "paging", "paging" },
	{ "signal", "a stop signal" }, { "suspension", "a suspension of the machine" },
};

static struct nodes
paused_nodes(const struct story *story, const struct incident *one, unsigned int reason)
{
	struct nodes nodes = { {} };

	if (one->fact != nullptr && one->fact->reason == reason)
		nodes_add(&nodes, one->fact->life->node);
	FACTS_EACH(fact, story)
		if (fact->incident == one && fact->reason == reason)
			nodes_add(&nodes, fact->life->node);
	return nodes;
}

/* One bit for each known reason. */
static uint32_t
reasons_find(const struct story *story, const struct incident *one)
{
	uint32_t found = 0;

	for (unsigned int i = 1; i < REASONS; i++)
		found |= nodes_count(paused_nodes(story, one, i)) > 0 ? 1u << i : 0;
	return found;
}

void
say_reasons(struct words *w)
{
	const struct incident *one = w->one;
	const uint32_t found = reasons_find(w->story, one);

	for (unsigned int i = 1; i < REASONS; i++)
		if ((found >> i & 1) != 0)
			say(w, " $n $(|each )paused because of $s.", paused_nodes(w->story, one, i),
			    reasons[i].words);
	if (one->fact == &one->halt)
		say(w, " Its clock stood still too, so the whole machine was suspended, or "
		    "frozen by its hypervisor.");
	else if (found == 0 && one->cause == CAUSE_PAUSE && one->fact->life->saves)
		say(w, " The records do not show why $(it|they) paused.");
}

bool
story_is_harmless(const struct story *story, const struct incident *one)
{
	if (one->cause != CAUSE_PAUSE && one->cause != CAUSE_UNDECIDED)
		return false;
	if (one->open || one->inferred || one->life != nullptr || nodes_count(one->gone) > 0)
		return false;
	FENCES_EACH(fence, story)
		if (fence->incident == one)
			return false;
	/* Its record must show that the node went on as before. */
	FACTS_EACH(fact, story)
		if (fact->kind == FACT_NO_QUORUM && fact->incident == one)
			return false;
	if (one->cause == CAUSE_UNDECIDED)
		return !one->at_least && one->to - one->from < HARM_NS;
	if (one->fact->life->partial && one->fact->life->end < one->to + SLACK_NS
	    && one->to - one->from >= SETTLE_NS)
		return false;
	return story_stopped(story, one) < HARM_NS;
}

void
story_pauses_add(const struct story *story, const struct incident *one, struct story_pauses *pauses)
{
	if (pauses->count++ == 0
	    || one->to - one->from > pauses->longest->to - pauses->longest->from)
		pauses->longest = one;
	pauses->nodes = nodes_or(pauses->nodes, one->nodes);
	pauses->reasons |= reasons_find(story, one);
}

static void
say_stalls(struct words *w, const struct story_pauses *stalls)
{
	say(w, stalls->count == 1 ? "$u short stall of message delivery had no known cause and "
	    "excluded no node: $T at $d." : "$u short stalls of message delivery had no known "
	    "cause and excluded no node. The longest was $T at $d.", stalls->count, w->one->from);
	if (nodes_count(stalls->nodes) > 0)
		say(w, " $n $(was|were) unresponsive for a moment.", stalls->nodes);
	say(w, "\n");
}

void
story_pauses_text(const struct story *story, const struct story_pauses *pauses,
    struct fplay_out *out)
{
	struct words w = { story, pauses->longest, out, out->at, INT64_MIN };
	unsigned int said = 0;

	if (pauses->count == 0)
		return;
	if (w.one->cause == CAUSE_UNDECIDED) {
		say_stalls(&w, pauses);
		return;
	}
	say(&w, pauses->count == 1 ? "$u short pause of the daemon on $n did no harm: $T at $d."
	    : "$u short pauses of the daemon on $n did no harm. The longest was $T on $N at $d.",
	    pauses->count, pauses->nodes, w.one->from);
	for (unsigned int i = 1; i < REASONS; i++)
		if ((pauses->reasons >> i & 1) != 0)
			say(&w, said++ == 0 ? " Known causes: $s" : ", $s", reasons[i].words);
	say(&w, said > 0 ? ".\n" : "\n");
}

/* --- for programs, and about the records ----------------------------------------------------- */

/* It is no fault, or it is only the end of a node that another incident has excluded. */
static bool
is_minor(const struct story *story, const struct incident *one)
{
	if (one->by_fence)
		return false;
	if (one->cause == CAUSE_GAP && !one->life->untold)
		return true;
	if (one->cause == CAUSE_GAP && nodes_count(one->nodes) > 1)
		return false;
	if (one->cause == CAUSE_GAP || one->cause == CAUSE_SILENCE)
		INCIDENTS_EACH(other, story)
			if (other != one && nodes_meet(one->nodes, other->gone)
			    && nodes_count(one->gone) == 0 && other->from <= one->from
			    && other->from >= one->life->start
			    && (other->back_at == 0 || other->back_at + NEAR_NS > one->from))
				return true;
	return one->cause == CAUSE_START || one->cause == CAUSE_COMMAND
	    || story_is_harmless(story, one);
}

/* The downtime after the end of a daemon lasts until its node is back or removed. */
static int64_t
end_time(const struct story *story, const struct incident *one)
{
	if (!is_ending(one))
		return one->to;
	if (one->removed_at != 0)
		return one->removed_at;
	if (one->back_at != 0)
		return one->back_at;
	return one->gap_at != 0 ? one->gap_at : story->end;
}

json_object *
story_json(const struct story *story, const struct incident *one)
{
	static const char *const occasions[] = { [OCCASION_REMOVAL] = "removal",
	    [OCCASION_REBOOT] = "reboot", [OCCASION_POWER] = "power" };
	char buffer[STORY_TEXT_BYTES];
	struct fplay_out text = { buffer, buffer + sizeof buffer };
	const bool is_down = is_ending(one) && one->back_at == 0 && one->removed_at == 0;
	const int64_t to = end_time(story, one);
	const uint32_t found = reasons_find(story, one);
	json_object *object = json_new_object(), *nodes;

	json_add_string(object, "cause", story_cause_name(one));
	json_add(object, "time", json_new_decimal("%lld.%09lld",
	    (long long) (one->from / (1000 * MS)), llabs(one->from % (1000 * MS))));
	json_add(object, "duration", json_new_decimal("%.6f", (double) (to - one->from) / 1e9));
	json_add_bool(object, "ended", !one->open && !one->cut_short && !is_down);
	json_add(object, "delivery_stopped",
	    json_new_decimal("%.6f", (double) story_stopped(story, one) / 1e9));
	nodes = json_add_array(object, "nodes");
	NODES_EACH(node, &one->nodes)
		json_append(nodes, json_new_uint(story->node[node].id));
	story_title(story, one, &text);
	json_add(object, "title", json_new_message(buffer, (size_t) (text.at - buffer)));
	text.at = buffer;
	story_text(story, one, &text);
	json_add(object, "text", json_new_message(buffer, (size_t) (text.at - buffer)));
	if (one->occasion != OCCASION_NONE)
		json_add_string(object, "reason", occasions[one->occasion]);
	else if (one->cause == CAUSE_PAUSE || found != 0)
		json_add_string(object, "reason", __builtin_popcount(found) > 1 ? "several"
		    : reasons[found == 0 ? 0 : __builtin_ctz(found)].name);
	json_add_bool(object, "minor", is_minor(story, one));
	return object;
}

void
story_remarks(const struct story *story, struct fplay_out *out)
{
	const struct incident last = { .from = story->end };
	struct words w = { story, &last, out, out->at, INT64_MIN };
	struct nodes missing = { {} }, seen = { {} }, aligned = { {} }, said = { {} };

	LIVES_EACH(life, story) {
		const struct nodes node = nodes_of(life->node);
		const int64_t skew = (life->anchor_count == 0 ? life->offset
		    : life->anchor[life->anchor_count - 1].offset) - life->offset;

		if (life->node == STORY_NOBODY)
			continue;
		nodes_add(&seen, life->node);
		nodes_add(&aligned, life->aligned ? life->node : STORY_NOBODY);
		if (llabs(skew) >= SKEW_NS && !nodes_has(&said, life->node)) {
			say(&w, "The clock of $n is $t $s that of $n. Its times were corrected.\n",
			    node, (int64_t) llabs(skew), skew > 0 ? "behind" : "ahead of",
			    nodes_of(story->life[0].node));
			nodes_add(&said, life->node);
		}
		if (!life->whole && life->count > 0)
			say(&w, "A record of $n covers only its last $t. Earlier events are "
			    "overwritten.\n", node, life->to - life->from);
	}
	for (unsigned int node = 0; node < story->node_count; node++) {
		const char *name = story_name(story, node, story->end);
		const bool is_former = name[0] != '\0'
		    && story_node_named(story, name, story->end) != node;

		nodes_add(&missing, nodes_has(&seen, node) || is_former ? STORY_NOBODY : node);
	}
	missing = nodes_without(missing, story_removed(story, nullptr));
	if (nodes_count(missing) > 0)
		say(&w, "There is no record of $n.\n", missing);
	if (nodes_count(seen) > 1 && !nodes_within(seen, aligned))
		say(&w, "$n $(was|were) never in a ring with the others, so $(its|their) "
		    "times could not be corrected for clock differences.\n",
		    nodes_without(seen, aligned));
}

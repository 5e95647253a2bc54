/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Recognises planned work among the clean stops: the removal of a node, and a reboot.  A removed
 * node is no longer asked for its records, so the remaining nodes must tell of its removal.
 */
#include <stdlib.h>
#include <string.h>

#include "tools/fplay/explain/internal.h"

/* The stop that this removal has caused, or NULL if the node was down or unreachable. */
static struct incident *
stop_find(const struct story *story, const struct fact *removal)
{
	const struct fact *ring = story_last_ring(story, removal->life, removal->own);

	if (ring == nullptr || !nodes_has(&ring->change->after, removal->peer))
		return nullptr;
	INCIDENTS_EACH(one, story) {
		if (one->cause != CAUSE_STOP || !nodes_has(&one->nodes, removal->peer))
			continue;
		if (one->from > removal->to - SLACK_NS && one->from < removal->to + STARTS_NS)
			return one;
	}
	return nullptr;
}

/* All members record a removal, and one reload may remove several nodes. */
static struct incident *
reload_find(struct story *story, const struct fact *removal)
{
	INCIDENTS_EACH(one, story)
		if (one->cause == CAUSE_COMMAND && one->occasion == OCCASION_REMOVAL
		    && llabs(one->from - removal->to) < NEAR_NS)
			return one;
	return incident_add(story, CAUSE_COMMAND, removal->to, removal->to, STORY_NOBODY);
}

/* An absence does not last beyond the removal of its nodes. */
static void
absences_end(const struct story *story, const struct incident *removal)
{
	INCIDENTS_EACH(one, story) {
		const struct nodes away = away_nodes(one);

		if (one->from >= removal->removed_at || one->removed_at != 0)
			continue;
		if (nodes_count(one->gone) == 0 && !is_ending(one))
			continue;
		if (one->back_at != 0 && one->back_at < removal->removed_at)
			continue;
		if (nodes_within(away, removal->nodes))
			one->removed_at = removal->removed_at;
	}
}

static void
removal_judge(struct story *story, struct fact *removal)
{
	struct incident *one = stop_find(story, removal);

	if (one == nullptr)
		one = reload_find(story, removal);
	nodes_add(&one->nodes, removal->peer);
	one->occasion = OCCASION_REMOVAL;
	one->removed_at = one->from;
	removal->incident = one;
	absences_end(story, one);
}

static bool
has_rebooted(const struct life *life)
{
	if (life->next == nullptr || life->skips)
		return false;
	return life->boot[0] != '\0' && life->next->boot[0] != '\0'
	    && strcmp(life->boot, life->next->boot) != 0;
}

/* Uses the records of the stopped node itself. */
static void
stop_judge(struct incident *one)
{
	const struct life *life = one->life;

	if (strstr(life->stopped_by, "node list") != nullptr) {
		one->occasion = OCCASION_REMOVAL;
		one->removed_at = one->from;
	} else if (has_rebooted(life) && fplay_file_head(life->file)->end_value == 0) {
		one->occasion = OCCASION_REBOOT;
	}
}

void
story_planned(struct story *story)
{
	INCIDENTS_EACH(one, story)
		if (one->cause == CAUSE_STOP && one->life != nullptr)
			stop_judge(one);
	FACTS_EACH(fact, story)
		if (fact->kind == FACT_REMOVED && fact->peer != STORY_NOBODY)
			removal_judge(story, fact);
}

struct nodes
story_removed(const struct story *story, const struct life *life)
{
	struct nodes removed = { {} };

	FACTS_EACH(fact, story) {
		if (life != nullptr && fact->life != life)
			continue;
		if (fact->kind == FACT_REMOVED)
			nodes_add(&removed, fact->peer);
		else if (fact->kind == FACT_RING)
			removed = nodes_without(removed, fact->change->joined);
	}
	return removed;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A package starts a cluster of one node, and the real cluster later uses the same node id under
 * another name.  The start and the stop of that first daemon are no incidents of the real cluster.
 */
#include <string.h>

#include "tools/fplay/explain/internal.h"

/* The last name that a run has recorded for its own node, or "". */
static const char *
own_name(const struct story *story, const struct life *life)
{
	const char *text = "";

	for (size_t i = 0; i < story->name_count; i++)
		if (story->name[i].life == life && story->name[i].node == life->node)
			text = story->name[i].text;
	return text;
}

static unsigned int
members_most(const struct story *story, const struct life *life)
{
	unsigned int most = 0;

	FACTS_EACH(ring, story)
		if (ring->kind == FACT_RING && ring->life == life)
			most = (unsigned int) later(most, nodes_count(ring->change->after));
	return most;
}

/* A run records the names of all nodes in its list. */
static bool
is_single(const struct story *story, const struct life *life)
{
	for (size_t i = 0; i < story->name_count; i++)
		if (story->name[i].life == life && story->name[i].node != life->node)
			return false;
	return members_most(story, life) <= 1;
}

/* Whether `other` shows that the id of `life` belongs to a node with another name.  A machine that
 * has not joined yet may have started its single node later than the real one. */
static bool
replaces(const struct story *story, const struct life *other, const struct life *life)
{
	const char *name = own_name(story, other);
	const bool is_later = other->start > life->start;

	if (other->node != life->node || strcmp(name, own_name(story, life)) == 0)
		return false;
	if (members_most(story, other) > 1)
		return is_later || name[0] != '\0';
	if (!is_later || members_most(story, other) == 0)
		return false;
	return strcmp(fplay_file_head(other->file)->host, fplay_file_head(life->file)->host) == 0;
}

static bool
is_stranger(const struct story *story, const struct life *life)
{
	if (life->node == STORY_NOBODY || own_name(story, life)[0] == '\0')
		return false;
	if (!is_single(story, life))
		return false;
	LIVES_EACH(other, story)
		if (replaces(story, other, life))
			return true;
	return false;
}

void
story_strangers_drop(struct story *story)
{
	size_t kept = 0;

	LIVES_EACH(life, story)
		life->is_stranger = is_stranger(story, life);
	LIVES_EACH(life, story)
		if (life->is_stranger)
			life->node = STORY_NOBODY;
	for (size_t i = 0; i < story->name_count; i++)
		if (!story->name[i].life->is_stranger)
			story->name[kept++] = story->name[i];
	story->name_count = kept;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The clocks of machines differ, drift and are set.  But all members install a ring at one moment,
 * and no ring id is used twice.  So each ring that two files have in common is an anchor between
 * their monotonic clocks.  The axis is the system clock of the first file, as it was set last.
 */
#include <errno.h>
#include <search.h>
#include <stdlib.h>

#include "tools/fplay/explain/internal.h"

#define AGREE_NS	(50 * MS)	/* a clock that is so close is better than an anchor */

static int64_t
life_time(const struct life *life, int64_t at)
{
	size_t low = 0, high = life->anchor_count;

	if (high == 0)
		return at + life->offset;
	while (low + 1 < high) {	/* the nearest anchor */
		const size_t middle = (low + high) / 2;

		if (at < (life->anchor[middle - 1].at + life->anchor[middle].at) / 2)
			high = middle;
		else
			low = middle;
	}
	return at + life->anchor[low].offset;
}

uint64_t
story_time(const struct story *story, size_t file, uint64_t monotonic_ns)
{
	return (uint64_t) life_time(&story->life[file], (int64_t) (monotonic_ns << 4 >> 4));
}

static int
ring_compare(const void *a, const void *b)
{
	const struct fact *x = a, *y = b;

	if (x->value != y->value)
		return x->value < y->value ? -1 : 1;
	return (int) x->peer - (int) y->peer;
}

static bool
is_shared(const struct fact *fact)
{
	return fact->kind == FACT_RING && nodes_count(fact->change->after) > 1;
}

/* The time from a ring until delivery went on, or 0.  The facts are still in their first order. */
static int64_t
resumption_time(const struct story *story, const struct fact *ring)
{
	const struct fact *end = &story->fact[ring->life->first + ring->life->count], *f = ring;

	while (f < end && f->kind != FACT_STALL)
		f++;
	return f < end && f->to - f->from >= f->own - ring->own ? f->own - ring->own : 0;
}

/* Members install a ring when its token reaches them, which takes long beside a far node.  Delivery
 * then resumes at least as slowly.  An anchor that is so blurred only confirms what is known. */
static int64_t
offset_find(const struct story *story, const struct fact *ring, const struct fact *known)
{
	const struct life *life = ring->life;
	const int64_t offset = known->to - ring->to;
	const int64_t blur = earlier(later(resumption_time(story, ring),
	    resumption_time(story, known)), NEAR_NS);
	const int64_t last = life->anchor_count == 0 ? life->offset
	    : life->anchor[life->anchor_count - 1].offset;

	if (llabs(offset - life->offset) < AGREE_NS)
		return life->offset;
	return llabs(offset - last) < blur ? last : offset;
}

/* `rings` has the rings of the lives that are placed. */
static bool
anchors_find(struct story *story, struct life *life, void **rings)
{
	for (size_t i = life->first; i < life->first + life->count; i++) {
		const struct fact *fact = &story->fact[i];
		struct fact **known = is_shared(fact) ? tfind(fact, rings, ring_compare) : nullptr;
		int64_t offset;

		if (known == nullptr)
			continue;
		if (life->anchor == nullptr)
			life->anchor = calloc(life->count, sizeof *life->anchor);
		story->failed |= life->anchor == nullptr;
		if (life->anchor == nullptr)
			return false;
		offset = offset_find(story, fact, *known);
		life->anchor[life->anchor_count++] = (struct anchor) { fact->to, offset };
	}
	return life->anchor_count > 0;
}

/* Each fact moves as a whole, unless it lasts. */
static void
life_place(struct story *story, struct life *life, void **rings)
{
	for (size_t i = life->first; i < life->first + life->count; i++) {
		struct fact *fact = &story->fact[i];
		const int64_t by = life_time(life, fact->to) - fact->to;

		fact->to += by;
		fact->from = fact->kind <= FACT_PAUSE ? fact->from + by
		    : earlier(life_time(life, fact->from), fact->to);
		if (fact->kind == FACT_STALL && fact->change->ring_at != 0)
			fact->change->ring_at += by;
		if (is_shared(fact))
			story->failed |= tsearch(fact, rings, ring_compare) == nullptr;
	}
	life->from = life_time(life, life->from);
	life->to = life_time(life, life->to);
	life->start = life_time(life, life->start);
	life->ran = life_time(life, life->ran);
	life->end = life_time(life, life->end);
	life->placed = true;
	story->end = later(story->end, life->end);
}

/* A life that shares no ring has the error of the clock of another life of its node. */
static struct life *
life_next(struct story *story, void **rings)
{
	struct life *first = nullptr;

	LIVES_EACH(life, story)
		if (!life->placed && (life->aligned = anchors_find(story, life, rings)))
			return life;
	LIVES_EACH(life, story) {
		first = first == nullptr && !life->placed ? life : first;
		LIVES_EACH(other, story) {
			if (life->placed || !other->aligned || other->node != life->node)
				continue;
			life->offset += life_time(other, INT64_C(1) << 60) - (INT64_C(1) << 60)
			    - (int64_t) fplay_file_offset_ns(other->file) % (INT64_C(1) << 62);
			life->aligned = true;
			return life;
		}
	}
	if (first != nullptr)
		first->aligned = first == story->life;
	return first;
}

static int
fact_compare(const void *a, const void *b)
{
	const struct fact *x = a, *y = b;

	return x->from != y->from ? (x->from < y->from ? -1 : 1) : (int) x->kind - (int) y->kind;
}

static void
story_align(struct story *story)
{
	void *rings = nullptr;
	struct life *life;

	while ((life = life_next(story, &rings)) != nullptr)
		life_place(story, life, &rings);
	for (size_t i = 0; i < story->fact_count; i++)
		if (is_shared(&story->fact[i]))
			(void) tdelete(&story->fact[i], &rings, ring_compare);
	if (story->fact_count > 0)
		qsort(story->fact, story->fact_count, sizeof *story->fact, fact_compare);
}

/* Of two copies of one record, the whole one counts, or else the later one. */
static bool
is_copy(const struct fplay_merge *merge, size_t at)
{
	const struct fplay_file *file = merge->source[at].file;
	const struct cs_record_head *h = fplay_file_head(file);
	const bool partial = fplay_file_is_partial(file);

	for (size_t i = 0; i < merge->count; i++) {
		const struct fplay_file *other = merge->source[i].file;
		const struct cs_record_head *o = fplay_file_head(other);

		if (i != at && o->node_id == h->node_id && o->start_wall_ns == h->start_wall_ns
		    && (fplay_file_is_partial(other) != partial ? partial
		    : fplay_file_last_ns(other) + (i < at) > fplay_file_last_ns(file)))
			return true;
	}
	return false;
}

int
story_make(struct story *story, const struct fplay_merge *merge)
{
	story->life = calloc(merge->count + 1, sizeof *story->life);
	story->fence = calloc(merge->fence_count + 1, sizeof *story->fence);
	if (story->life == nullptr || story->fence == nullptr)
		return -ENOMEM;
	story->life_count = merge->count;
	for (size_t i = 0; i < merge->count; i++)
		story_read(story, &story->life[i], merge->source[i].file);
	if (!story->failed)
		story_align(story);
	for (size_t i = 0; i < merge->count; i++)
		if (is_copy(merge, i))
			story->life[i].node = STORY_NOBODY;
	if (!story->failed)
		story_strangers_drop(story);
	/* A fence has the time of the system clock of the node that has told it. */
	for (const struct fplay_fence *f = merge->fence; story->fence_count < merge->fence_count;
	    f++)
		story->fence[story->fence_count++] = (struct story_fence) { .told = f,
		    .at = life_time(&story->life[f->source], (int64_t) f->wall_ns
		    - (int64_t) fplay_file_offset_ns(merge->source[f->source].file)
		    % (INT64_C(1) << 62)) };
	if (!story->failed)
		story_judge(story);
	return story->failed ? -ENOMEM : 0;
}

void
story_done(struct story *story)
{
	for (struct incident *one = story->incidents, *next; one != nullptr; one = next) {
		next = one->next;
		free(one);
	}
	for (size_t i = 0; i < story->fact_count; i++)
		free(story->fact[i].change);
	for (size_t i = 0; i < story->life_count; i++)
		free(story->life[i].anchor);
	free(story->fence);
	free(story->name);
	free(story->fact);
	free(story->life);
}

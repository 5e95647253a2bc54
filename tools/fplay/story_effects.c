/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Gives each loss of quorum and each fence to the incident that has led to it.  One without such an
 * incident becomes an incident itself.
 */
#include <stdlib.h>
#include <string.h>

#include "tools/fplay/story_internal.h"

#define DEVICE_NS	(35000 * MS)	/* a quorum device usually decides within this time */

/* --- quorum ---------------------------------------------------------------------------------- */

/* The incident that has last taken members from that node, or else one that lasted at the time. */
static struct incident *
loss_cause(const struct story *story, const struct fact *loss)
{
	struct incident *found = NULL;

	FACTS_EACH(f, story)
		if (f->kind == FACT_STALL && f->life == loss->life && f->from <= loss->from
		    && loss->from <= f->to + DEVICE_NS && nodes_count(f->change->gone) > 0
		    && (f->incident->back_at == 0 || loss->from <= f->incident->back_at + SLACK_NS))
			found = f->incident;
	INCIDENTS_EACH(one, story)
		if (found == NULL && is_near(one, loss->from, loss->from, SLACK_NS)
		    && (one->settled_at == 0 || loss->from <= one->settled_at + SETTLE_NS)
		    && (one->cause == CAUSE_QUORUM ? loss->from - one->from < NEAR_NS
		    : one->cause != CAUSE_START && (one->stopped > 0 || one->cause == CAUSE_PAUSE)))
			found = one;
	return found;
}

void
story_quorum_losses(struct story *story)
{
	FACTS_EACH(loss, story) {
		struct incident *one;

		/* A daemon that stops gives its quorum up. */
		if (loss->kind != FACT_NO_QUORUM || !loss->detail || (loss->life->stopped_at != 0
		    && loss->own >= loss->life->stopped_at))
			continue;
		one = loss_cause(story, loss);
		if (one == NULL) {
			one = incident_add(story, CAUSE_QUORUM, loss->from, loss->to, STORY_NOBODY);
			one->fact = loss;
		}
		loss->incident = one;
		if (one->cause != CAUSE_QUORUM)
			continue;
		nodes_add(&one->nodes, loss->life->node);
		incident_widen(one, loss->from, loss->to);
		one->open |= loss->open;
		one->cut_short |= !loss->open && loss->to >= loss->life->to;
	}
}

/* --- fences ---------------------------------------------------------------------------------- */

/* Without a name in corosync.conf, Pacemaker takes that of the host. */
static unsigned int
node_named(const struct story *story, const char *name, int64_t at)
{
	for (unsigned int node = 0; node < story->node_count; node++)
		if (strcmp(story_name(story, node, at), name) == 0)
			return node;
	LIVES_EACH(life, story)
		if (strcmp(fplay_file_head(life->file)->host, name) == 0)
			return life->node;
	return STORY_NOBODY;
}

/* Each node has the whole history. */
static bool
is_known(const struct story *story, const struct story_fence *fence)
{
	FENCES_EACH(other, story)
		if (other->incident != NULL && other->told->source != fence->told->source
		    && other->told->failed == fence->told->failed
		    && strcmp(other->told->target, fence->told->target) == 0
		    && (llabs(other->at - fence->at) < STARTS_NS
		    || other->told->wall_ns == fence->told->wall_ns))
			return true;
	return false;
}

/* The last incident that has taken the node out of the ring, unless it was back for long. */
static struct incident *
fence_cause(const struct story *story, const struct story_fence *fence)
{
	struct incident *found = NULL;

	INCIDENTS_EACH(one, story)
		if (nodes_has(&one->gone, fence->node)
		    && one->from <= fence->at + fence->told->blur_ns + SLACK_NS
		    && (one->back_at == 0 || fence->at <= one->back_at + STARTS_NS)
		    && (found == NULL || one->from > found->from))
			found = one;
	return found;
}

/* Pacemaker fences a silent node only after its exclusion, and nobody else reacts at once. */
static bool
is_cause(const struct story_fence *fence, const struct incident *one)
{
	return !fence->told->failed && nodes_within(one->nodes, nodes_of(fence->node))
	    && (one->cause == CAUSE_SILENCE || one->cause == CAUSE_UNDECIDED)
	    && fence->at + fence->told->blur_ns < earlier(one->excluded_at, one->from + NEAR_NS);
}

static int
fence_compare(const void *a, const void *b)
{
	const struct story_fence *x = a, *y = b;

	return (x->at > y->at) - (x->at < y->at);
}

void
story_fences(struct story *story)
{
	qsort(story->fence, story->fence_count, sizeof *story->fence, fence_compare);
	FENCES_EACH(fence, story) {
		struct incident *one;

		if (is_known(story, fence))
			continue;
		fence->node = node_named(story, fence->told->target, fence->at);
		one = fence_cause(story, fence);
		if (one == NULL)
			one = incident_add(story, CAUSE_FENCE, fence->at, fence->at, fence->node);
		else
			one->by_fence |= is_cause(fence, one);
		fence->incident = one;
	}
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Gives each loss of quorum and each fence to the incident that has led to it.  One without such an
 * incident becomes an incident itself.
 */
#include <stdlib.h>
#include <string.h>

#include "tools/fplay/explain/internal.h"

#define WITNESS_NS	(35000 * MS)	/* a witness usually decides within this time */
#define FENCE_NS	(900000 * MS)	/* an older request is not that of a fence */

/* --- quorum ---------------------------------------------------------------------------------- */

static bool
has_witness(const struct story *story, const struct life *life)
{
	FACTS_EACH(f, story)
		if (f->kind == FACT_WITNESS && f->life == life)
			return true;
	return false;
}

/* The lease of a device ends before its votes are taken away, so the record still counts them.  It
 * also ends in a stop of delivery, which is recorded only afterwards. */
bool
story_device_lapsed(const struct story *story, const struct fact *loss)
{
	const uint64_t votes = loss->value >> 32, needed = (uint32_t) loss->value;
	unsigned int members = 0;

	FACTS_EACH(f, story)
		if (f->kind == FACT_RING && f->life == loss->life && f->own <= loss->own)
			members = nodes_count(f->change->after);
	if (members == 0 || has_witness(story, loss->life))
		return false;
	return members < needed && needed <= votes
	    && (members == 1 || loss->life->to > loss->from + NEAR_NS);
}

/* The incident that has last taken members from that node, or else one that lasted at the time.
 * Delivery waits for the answer of a quorum device, so a later loss has a cause of its own. */
static struct incident *
loss_cause(const struct story *story, const struct fact *loss)
{
	const int64_t wait = has_witness(story, loss->life) ? WITNESS_NS : NEAR_NS;
	struct incident *found = nullptr;

	FACTS_EACH(f, story)
		if (f->kind == FACT_STALL && f->life == loss->life && f->from <= loss->from
		    && loss->from <= f->to + wait && nodes_count(f->change->gone) > 0
		    && (f->incident->back_at == 0 || loss->from <= f->incident->back_at + SLACK_NS))
			found = f->incident;
	INCIDENTS_EACH(one, story)
		if (found == nullptr && is_near(one, loss->from, loss->from, SLACK_NS)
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
		if (one == nullptr) {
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

/* A machine that is added again has a new id, so the latest record of a name counts.  Without a
 * name in corosync.conf, Pacemaker takes that of the host. */
unsigned int
story_node_named(const struct story *story, const char *name, int64_t at)
{
	unsigned int newest = STORY_NOBODY;
	uint64_t newest_ns = 0;

	for (size_t i = 0; i < story->name_count; i++) {
		const struct story_name *n = &story->name[i];
		const uint64_t ns = story_time(story, (size_t) (n->life - story->life),
		    n->monotonic_ns);

		if (ns <= newest_ns || ns > (uint64_t) at || strcmp(n->text, name) != 0)
			continue;
		newest = n->node;
		newest_ns = ns;
	}
	if (newest != STORY_NOBODY)
		return newest;
	for (unsigned int node = 0; node < story->node_count; node++)
		if (strcmp(story_name(story, node, at), name) == 0)
			return node;
	LIVES_EACH(life, story)
		if (strcmp(fplay_file_head(life->file)->host, name) == 0)
			return life->node;
	return STORY_NOBODY;
}

static bool
has_same_target(const struct story_fence *a, const struct story_fence *b)
{
	return strcmp(a->told->target, b->told->target) == 0;
}

/* Each node has the whole history. */
static bool
is_known(const struct story *story, const struct story_fence *fence)
{
	FENCES_EACH(other, story)
		if (other->incident != nullptr && other->told->source != fence->told->source
		    && other->told->failed == fence->told->failed
		    && has_same_target(other, fence)
		    && (llabs(other->at - fence->at) < STARTS_NS
		    || other->told->wall_ns == fence->told->wall_ns))
			return true;
	return false;
}

/* The time of the last request for the same node in the open interval from `from` to `to`, or 0. */
static int64_t
request_find(const struct story *story, const struct story_fence *fence, int64_t from, int64_t to)
{
	int64_t at = 0;

	FENCES_EACH(other, story) {
		const bool is_within = from < other->at && other->at < to;

		if (other->told->is_request && has_same_target(other, fence) && is_within)
			at = other->at;
	}
	return at;
}

/* Counts the results for the same node that follow this one before the next request. */
static size_t
results_behind(const struct story *story, const struct story_fence *fence)
{
	size_t count = 0;

	FENCES_EACH(other, story) {
		if (other <= fence || !has_same_target(other, fence))
			continue;
		if (other->told->is_request && other->at > fence->at + fence->told->blur_ns)
			break;
		count += !other->told->is_request && other->told->source == fence->told->source;
	}
	return count;
}

/* Returns the time of the request that this result answers, or 0.  Results come in the order of
 * their requests, but a request may get none.  So the search begins at the newest unanswered
 * request, and steps back by one for each result that follows before the next request. */
static int64_t
order_find(const struct story *story, const struct story_fence *fence)
{
	int64_t from = fence->at - FENCE_NS, at;

	FENCES_EACH(other, story)
		if (other->incident != nullptr && has_same_target(other, fence))
			from = later(from, other->ordered_at);
	at = request_find(story, fence, from, fence->at + fence->told->blur_ns + 1);
	for (size_t behind = results_behind(story, fence); behind > 0; behind--) {
		const int64_t before = request_find(story, fence, from, at);

		if (before == 0)
			break;
		at = before;
	}
	return at;
}

/* Pacemaker learns of an absence and of its end only when delivery goes on. */
static int64_t
return_seen_at(const struct incident *one)
{
	return one->back_at == 0 ? INT64_MAX : later(one->back_at, one->from + one->stopped);
}

/* The last incident that has taken the node out of the ring until `to`, unless it was back before
 * `from`. */
static struct incident *
absence_find(const struct story *story, unsigned int node, int64_t from, int64_t to)
{
	struct incident *found = nullptr;

	INCIDENTS_EACH(one, story)
		if (nodes_has(&one->gone, node) && one->from <= to && from <= return_seen_at(one)
		    && (found == nullptr || one->from > found->from))
			found = one;
	return found;
}

static int64_t
fence_end(const struct story_fence *fence)
{
	return fence->at + fence->told->blur_ns + SLACK_NS;
}

/* The first incident that has taken the node out of the ring between the order and the result. */
static struct incident *
absence_next(const struct story *story, const struct story_fence *fence)
{
	struct incident *found = nullptr;

	INCIDENTS_EACH(one, story) {
		const bool is_within = one->from > fence->ordered_at
		    && one->from <= fence_end(fence);
		const bool is_first = found == nullptr || one->from < found->from;

		if (nodes_has(&one->gone, fence->node) && is_within && is_first)
			found = one;
	}
	return found;
}

/* A slow device may confirm a fence when the node has run again, and has even left again.  So the
 * absence at the time of the order counts, or else the first one after it. */
static struct incident *
fence_cause(const struct story *story, const struct story_fence *fence)
{
	const int64_t order = fence->ordered_at;
	struct incident *found;

	if (order == 0)
		return absence_find(story, fence->node, fence->at - STARTS_NS, fence_end(fence));
	found = absence_find(story, fence->node, order, order);
	if (found != nullptr && found->gap_at == 0)
		return found;
	found = absence_next(story, fence);
	return found != nullptr
	    ? found : absence_find(story, fence->node, order - STARTS_NS, order);
}

/* Pacemaker also fences a node that has just returned.  Returns that absence, or else NULL. */
static struct incident *
return_find(const struct story *story, const struct story_fence *fence)
{
	const int64_t order = fence->ordered_at;
	struct incident *found = absence_find(story, fence->node, order - STARTS_NS, order);

	if (order == 0 || strcmp(fence->told->client, "pacemaker-controld") != 0)
		return nullptr;
	FENCES_EACH(other, story)
		if (other->incident == found)
			return nullptr;
	return found != nullptr && found->cause != CAUSE_STOP && found->gap_at == 0
	    ? found : nullptr;
}

static bool
may_be_power_off(const struct incident *one)
{
	return one->cause == CAUSE_SILENCE || one->cause == CAUSE_UNDECIDED;
}

/* Pacemaker fences a silent node only after its exclusion, and nobody else reacts at once. */
static void
silence_judge(const struct story_fence *fence, struct incident *one)
{
	if (fence->told->failed || !nodes_within(one->nodes, nodes_of(fence->node))
	    || !may_be_power_off(one))
		return;
	if (fence->ordered_at != 0)
		one->by_fence |= fence->ordered_at < earlier(one->excluded_at,
		    one->from + SLACK_NS);
	else if (fence->at + fence->told->blur_ns < earlier(one->excluded_at, one->from + NEAR_NS))
		one->by_fence = true;
	else
		one->maybe_fence = true;
}

/* A node whose machine has survived the `cause` of its fence, such as a partition, can rejoin
 * before the fence switches it off.  Its next silence is then the effect of the fence. */
static void
effect_judge(const struct story *story, const struct story_fence *fence,
    const struct incident *cause)
{
	struct incident *next = absence_next(story, fence);

	if (fence->ordered_at != 0 && !may_be_power_off(cause) && next != nullptr)
		silence_judge(fence, next);
}

struct nodes
story_fenced(const struct story *story, const struct incident *one)
{
	struct nodes fenced = { {} };

	FENCES_EACH(fence, story)
		if (fence->incident == one && !fence->told->failed)
			nodes_add(&fenced, fence->node);
	return fenced;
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
		struct incident *one, *returned;

		if (fence->told->is_request || is_known(story, fence))
			continue;
		fence->ordered_at = order_find(story, fence);
		fence->node = story_node_named(story, fence->told->target, fence->at);
		one = fence_cause(story, fence);
		returned = return_find(story, fence);
		if (one != nullptr) {
			silence_judge(fence, one);
			effect_judge(story, fence, one);
		} else if (returned == nullptr) {
			one = incident_add(story, CAUSE_FENCE, fence->at, fence->at, fence->node);
		}
		fence->incident = returned != nullptr ? returned : one;
	}
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The answer to a question about quorum: on whose vote it depends, and which failures it outlasts.
 */
#include <errno.h>

#include <corosync/corotypes.h>

#include "exec/engines/votequorum/votequorum_predict.h"

#define EXHAUSTIVE_MAX	8u		/* members, of which each combination is tried */

struct outcome {
	int error;
	bool is_quorate, was_helped;
	uint32_t votes, needed;
};

static struct outcome
steps_run(const struct vq_present *present, const char *steps, uint32_t help)
{
	struct vq_future *future = vq_future_new(present, help);
	struct vq_plan_step step;
	struct vq_result result;
	struct outcome outcome;
	int r = 0;

	if (future == nullptr)
		return (struct outcome) { .error = -ENOMEM };
	vq_future_settle(future);
	while (r == 0 && vq_plan_next(&steps, &step))
		r = vq_future_step(future, &step);
	result = vq_future_result(future);
	outcome = (struct outcome) { .error = r, .is_quorate = result.lack == VQ_LACK_NOTHING,
	    .was_helped = vq_future_was_helped(future), .votes = result.total_votes,
	    .needed = result.quorum_votes };
	vq_future_free(future);
	return outcome;
}

static int
verdict_find(const struct vq_present *present, const char *steps, struct vq_wire_prediction *answer)
{
	struct outcome outcome = steps_run(present, steps, VQ_HELP_DEVICE | VQ_HELP_WITNESS);

	answer->votes = outcome.votes;
	answer->needed = outcome.needed;
	answer->verdict = outcome.is_quorate ? VQ_VERDICT_YES : VQ_VERDICT_NO;
	if (outcome.error < 0 || !outcome.is_quorate || !outcome.was_helped)
		return outcome.error;
	outcome = steps_run(present, steps, 0);
	if (outcome.error < 0 || outcome.is_quorate)
		return outcome.error;
	outcome = steps_run(present, steps, VQ_HELP_DEVICE);
	answer->verdict = outcome.is_quorate ? VQ_VERDICT_DEVICE : VQ_VERDICT_WITNESS;
	return outcome.error;
}

/* --- failures --- */

/* The worst failures are those with the most votes, or those that take a further vote away. */
enum order { ORDER_VOTES, ORDER_DEVICE, ORDER_TIE, ORDER_MEMORY, ORDER_COUNT };

static uint64_t
weight_of(const struct vq_present *present, const struct vq_voters *voters, enum order order,
    const struct vq_member *member)
{
	const struct vq_voter *voter = vq_voter_find(voters, member->node_id);
	const uint64_t votes = voter != nullptr ? voter->votes
	    : voters->count > 0 ? 0 : member->votes;
	const bool is_first[ORDER_COUNT] = {
		[ORDER_DEVICE] = (member->flags & VQ_INFO_DEVICE_VOTES) != 0,
		[ORDER_TIE] = member->node_id == voters->tie_node
		    || vq_voter_find(&present->able, member->node_id) != nullptr,
		[ORDER_MEMORY] = (member->flags & VQ_INFO_REMEMBERS) != 0,
	};

	if ((member->flags & VQ_INFO_OUTDATED) != 0)
		return 0;
	return votes + (is_first[order] ? VQ_EXPECTED_MAX : 0);
}

/* These three return how many members may fail, but no more than `most`. */
static uint32_t
borne_in_order(struct vq_future *future, const struct vq_present *present,
    const struct vq_voters *voters, enum order order, uint32_t most)
{
	const struct vq_ring *ring = present->ring;
	bool failed[VQ_NODES_MAX] = { false };
	uint64_t weight[VQ_NODES_MAX] = {};
	size_t first_count = 0;

	for (size_t i = 0; i < ring->count; i++) {
		weight[i] = 1 + weight_of(present, voters, order, &ring->member[i]);
		first_count += weight[i] > VQ_EXPECTED_MAX;
	}
	if (order != ORDER_VOTES && (first_count == 0 || first_count == ring->count))
		return most;		/* This is the order of the votes again. */
	for (uint32_t count = 0; count < most; count++) {
		size_t worst = 0;

		for (size_t i = 1; i < ring->count; i++)
			worst = weight[i] > weight[worst] ? i : worst;
		weight[worst] = 0;
		failed[worst] = true;
		if (!vq_future_survives(future, failed))
			return count;
	}
	return most;
}

static uint32_t
borne_by_weight(struct vq_future *future, const struct vq_present *present, uint32_t most)
{
	const struct vq_ring *ring = present->ring;

	for (enum order order = ORDER_VOTES; order < ORDER_COUNT; order++) {
		most = borne_in_order(future, present, &ring->record.current, order, most);
		if (ring->record.next.epoch != 0)
			most = borne_in_order(future, present, &ring->record.next, order, most);
		for (size_t i = 0; i < ring->file_count; i++) {
			if (ring->file[i].file != ring->record.current.file)
				most = borne_in_order(future, present, &ring->file[i], order, most);
		}
	}
	return most;
}

static uint32_t
borne_exactly(struct vq_future *future, size_t member_count, uint32_t most)
{
	for (uint32_t places = 1; places < 1u << member_count; places++) {
		const uint32_t count = (uint32_t) __builtin_popcount(places);
		bool failed[VQ_NODES_MAX] = { false };

		for (size_t i = 0; i < member_count; i++)
			failed[i] = (places >> i & 1) != 0;
		if (count <= most && !vq_future_survives(future, failed))
			most = count - 1;
	}
	return most;
}

static int
failures_find(const struct vq_present *present, struct vq_wire_prediction *answer)
{
	const struct vq_ring *ring = present->ring;
	const struct vq_result result = vq_decide(ring);
	struct vq_voters vital = { .count = 0 };
	struct vq_future *future;
	uint32_t most;

	answer->votes = result.total_votes;
	answer->needed = result.quorum_votes;
	if (result.lack != VQ_LACK_NOTHING)
		return 0;
	future = vq_future_new(present, 0);
	if (future == nullptr)
		return -ENOMEM;
	for (size_t i = 0; i < ring->count; i++) {
		bool failed[VQ_NODES_MAX] = { false };

		failed[i] = true;
		if (!vq_future_survives(future, failed))
			vq_voter_set(&vital, ring->member[i].node_id, 0);
	}
	for (size_t i = 0; i < vital.count; i++)
		answer->vital[answer->vital_count++] = vital.voter[i].node_id;
	most = vital.count > 0 ? 0 : (uint32_t) ring->count;
	answer->failures_borne = ring->count > EXHAUSTIVE_MAX
	    ? borne_by_weight(future, present, most) : borne_exactly(future, ring->count, most);
	vq_future_free(future);
	return 0;
}

struct vq_wire_prediction
vq_predict(const struct vq_present *present, const char *steps)
{
	const struct vq_plan plan = vq_plan_check(steps);
	struct vq_wire_prediction answer = { .reply.error = CS_ERR_MESSAGE_ERROR };
	int r;

	static_assert(sizeof answer.vital == VQ_NODES_MAX * sizeof(uint32_t), "all members fit");
	if (plan.fault != nullptr)
		return answer;
	r = verdict_find(plan.needs_daemon ? present : nullptr, steps, &answer);
	if (r == 0 && plan.count == 0)
		r = failures_find(present, &answer);
	answer.reply.error = r == 0 ? CS_OK : r == -E2BIG ? CS_ERR_TOO_BIG : CS_ERR_NO_MEMORY;
	return answer;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Which part of the nodes could get quorum without the others.  The ring asks that before it gives
 * up a member that still answers.  The answer is a forecast, and never gives quorum itself.
 */
#include "exec/engines/votequorum/votequorum_engine.h"

/* The device's last word counts, also while it is asked about a new ring. */
static bool
own_device_votes(const struct vq *vq)
{
	return vq->result.voters->device_votes > 0 && vq->device.votes && !vq->renamed;
}

/* Does each majority of these votes include another member whose device votes? */
static bool
other_devices_suffice(const struct vq *vq, uint32_t node_votes)
{
	uint32_t votes = 0;

	for (size_t i = 0; i < vq->ring.count; i++) {
		const struct vq_member *member = &vq->ring.member[i];

		if (member->node_id != vq->own_id && (member->flags & VQ_INFO_DEVICE_VOTES) != 0)
			votes += member->votes;
	}
	return 2 * votes >= node_votes;
}

/* Returns 0 if all expected votes count. */
static uint32_t
contested_votes(const struct vq *vq)
{
	const struct vq_result *result = &vq->result;
	const uint32_t node_votes = result->expected_votes - result->voters->device_votes;

	/* With two_node any vote is enough, so even the node with fewer votes is a half. */
	if (vq_is_pair(result->voters) && 2 * vq->own_votes < result->expected_votes)
		return 2 * (vq->own_votes > 0 ? vq->own_votes : 1);
	if (result->voters->device_votes == 0)
		return 0;
	return own_device_votes(vq) || other_devices_suffice(vq, node_votes) ? node_votes : 0;
}

/* Would more votes give this node quorum, now or when its promises have ended? */
static bool
lacks_only_votes(const struct vq *vq)
{
	const enum vq_lack lack = vq->result.lack;

	if (vq->outdated)
		return false;
	if (vq->settings.wait_for_all && !vq->waited)
		return false;
	return lack == VQ_LACK_NOTHING || lack == VQ_LACK_VOTES || lack == VQ_LACK_FREEDOM;
}

/* This relies on the last regular read.  Only an heir may claim for a half (W2). */
static bool
may_claim(const struct vq *vq)
{
	const struct vq_claim *claim = &vq->claim;

	if (claim->health != VQ_HEALTH_OK || vq_witness_outsider(vq) != 0)
		return false;
	/* The witness breaks no tie in votes that an administrator has raised. */
	if (vq->result.expected_votes != vq->result.voters->expected_votes)
		return false;
	return (claim->known.heirs >> claim->place & 1) != 0;
}

static uint32_t
tie_node(const struct vq *vq)
{
	const struct vq_voters *voters = vq->result.voters;

	if (!lacks_only_votes(vq))
		return 0;
	if (vq_is_witnessed(voters))
		return may_claim(vq) ? vq->own_id : 0;
	if (vq_is_pair(voters) || own_device_votes(vq))
		return vq->own_id;
	return voters->tie_node;
}

/* A node that is kept out must not have quorum itself, and must count when a member fails.  With
 * last_man_standing it would cease to be a voter, and in a witnessed pair it is no heir. */
static bool
allows_probation(const struct vq *vq)
{
	const struct vq_voters *voters = vq->result.voters;
	const bool is_witnessed_pair = vq_is_witnessed(voters) && voters->count == 2;

	return !vq_is_pair(voters) && !is_witnessed_pair && !vq->settings.last_man_standing;
}

void
vq_tie_look(struct vq *vq)
{
	struct cs_quorum *told = &vq->told;
	const uint32_t node_id = tie_node(vq), votes = contested_votes(vq);
	const bool has_same_tie = told->tie_node == node_id && told->contested_votes == votes;

	if (has_same_tie && told->allows_probation == allows_probation(vq))
		return;
	told->tie_node = node_id;
	told->contested_votes = votes;
	told->allows_probation = allows_probation(vq);
	vq_told_publish(vq);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The nodes that programs see: those of the configuration, and those that were members.
 */
#include <string.h>

#include <corosync/votequorum.h>

#include "exec/base/assert.h"
#include "exec/engines/votequorum/votequorum_engine.h"

struct vq_node *
vq_node_find(struct vq *vq, uint32_t node_id)
{
	for (size_t i = 0; i < vq->node_count; i++) {
		if (vq->node[i].node_id == node_id)
			return &vq->node[i];
	}
	return nullptr;
}

/* The table has room for all members of a ring, and for as many others as fit. */
static void
absent_forget(struct vq *vq)
{
	size_t at = 0;

	while (at < vq->node_count && vq->node[at].state == VOTEQUORUM_NODESTATE_MEMBER)
		at++;
	cs_assert(at < vq->node_count);
	vq->node_count--;
	memmove(&vq->node[at], &vq->node[at + 1], (vq->node_count - at) * sizeof vq->node[0]);
}

struct vq_node *
vq_node_obtain(struct vq *vq, uint32_t node_id)
{
	struct vq_node *node = vq_node_find(vq, node_id);
	size_t at;

	if (node != nullptr)
		return node;
	if (vq->node_count == VQ_NODES_MAX)
		absent_forget(vq);
	at = vq->node_count;
	while (at > 0 && vq->node[at - 1].node_id > node_id)
		at--;
	memmove(&vq->node[at + 1], &vq->node[at], (vq->node_count - at) * sizeof vq->node[0]);
	vq->node_count++;
	vq->node[at] = (struct vq_node) { .node_id = node_id, .state = VOTEQUORUM_NODESTATE_DEAD };
	return &vq->node[at];
}

/* A node that was removed from the node list has left.  One that left in good order is needed until
 * the voters have changed. */
static void
removed_forget(struct vq *vq)
{
	size_t count = 0;

	for (size_t i = 0; i < vq->node_count; i++) {
		if (!vq->node[i].removed || vq->node[i].state != VOTEQUORUM_NODESTATE_DEAD)
			vq->node[count++] = vq->node[i];
	}
	vq->node_count = count;
}

/* The same daemon is in the last ring and in the new one. */
static bool
node_stays(const struct vq_node *node, const struct cs_configuration *configuration)
{
	for (size_t i = 0; i < configuration->member_count; i++) {
		if (configuration->members[i].node_id == node->node_id)
			return node->present
			    && configuration->members[i].incarnation == node->incarnation;
	}
	return false;
}

static void
node_depart(struct vq *vq, struct vq_node *node)
{
	const struct vq_member *member = vq_member_find(&vq->ring, node->node_id);

	if (member != nullptr)
		node->has_stored = (member->flags & VQ_INFO_REMEMBERS) != 0;
	if ((node->flags & VQ_INFO_DEVICE_VOTES) != 0
	    && !vq->ops->has_ended(vq->host, node->node_id))
		vq_device_split(vq);
	node->state = node->leaving ? VOTEQUORUM_NODESTATE_LEAVING : VOTEQUORUM_NODESTATE_DEAD;
	node->leaving = node->was_heard = false;
}

void
vq_nodes_ring(struct vq *vq, const struct cs_configuration *configuration)
{
	for (size_t i = 0; i < vq->node_count; i++) {
		struct vq_node *node = &vq->node[i];

		if (node->present && !node_stays(node, configuration))
			node_depart(vq, node);
		node->heard = node->pleads = node->confirmed = node->present = false;
		memset(node->end_seen, 0, sizeof node->end_seen);
		node->flags &= ~VQ_INFO_OUTDATED;	/* The new ring may end that. */
	}
	for (size_t i = 0; i < configuration->member_count; i++) {
		struct vq_node *node = vq_node_obtain(vq, configuration->members[i].node_id);

		node->state = VOTEQUORUM_NODESTATE_MEMBER;
		node->present = node->has_joined = true;
		node->incarnation = configuration->members[i].incarnation;
	}
	removed_forget(vq);
}

struct vq_voters
vq_nodes_ended(const struct vq *vq)
{
	struct vq_voters ended = { .count = 0 };

	for (size_t i = 0; i < vq->node_count; i++) {
		const struct vq_node *node = &vq->node[i];

		if (!node->present && vq->ops->has_ended(vq->host, node->node_id))
			vq_voter_set(&ended, node->node_id,
			    node->state == VOTEQUORUM_NODESTATE_LEAVING);
	}
	return ended;
}

void
vq_nodes_ended_note(struct vq *vq, uint32_t member_id, const struct vq_voters *ended)
{
	const ptrdiff_t place = vq_member_find(&vq->forming, member_id) - vq->forming.member;

	for (size_t i = 0; i < vq->node_count; i++) {
		const struct vq_voter *voter = vq_voter_find(ended, vq->node[i].node_id);

		if (voter != nullptr)
			vq->node[i].end_seen[place] = voter->votes > 0 ? 2 : 1;
	}
}

uint32_t
vq_votes_of(const struct vq *vq, const struct vq_node *node)
{
	const struct vq_voters *voters = vq->result.voters;
	const struct vq_voter *voter = vq_voter_find(voters, node->node_id);

	if (voter != nullptr)
		return voter->votes;
	/* After a change, only the voters count.  But corosync-qdevice ends when it sees a node
	 * without a vote. */
	return voters->epoch > 0 && voters->count > 0 && node->present
	    && vq->settings.file.device_votes == 0 ? 0 : node->votes;
}

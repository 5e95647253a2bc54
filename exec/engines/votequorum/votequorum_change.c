/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Changes of the voters: a proposal, and the confirmations of all members.
 */
#include <errno.h>
#include <syslog.h>

#include "exec/base/assert.h"
#include "exec/engines/votequorum/votequorum_engine.h"

#define REQUEST_NS	(5000 * VQ_MS_NS)	/* for all members to store a change */

/* --- sending --- */

int
vq_send(const struct vq *vq, enum cs_guarantee guarantee, const struct vq_message *message)
{
	uint8_t data[VQ_MESSAGE_BYTES_MAX];
	const struct iovec iov = { .iov_base = data, .iov_len = vq_message_encode(message, data) };

	return vq->ops->multicast(vq->host, guarantee, &iov, 1);
}

static int
unsent_send(struct vq *vq, uint32_t what)
{
	struct vq_message message = { .type = VQ_MESSAGE_CANCEL };

	if (what == VQ_UNSENT_CONFIRM) {
		message.type = VQ_MESSAGE_CONFIRM;
		message.epoch = vq->ring.record.next.epoch;
		message.ring_seq = vq->ring.record.next.ring_seq;
	} else if (what == VQ_UNSENT_STATE) {
		message.type = VQ_MESSAGE_STATE;
		message.flags = vq->announced = vq_own_flags(vq);
		message.ring_seq = vq->ring_id.seq;
	} else if (what == VQ_UNSENT_PROPOSAL) {
		message.type = vq->mixed ? VQ_MESSAGE_PROPOSE : VQ_MESSAGE_PROPOSE_SET;
		message.record.next = vq->proposal;
	} else if (what == VQ_UNSENT_RAISE) {
		message.type = VQ_MESSAGE_RAISE;
		message.expected_votes = vq->key_raised;
	}
	return vq_send(vq, CS_AGREED, &message);
}

void
vq_flush(struct vq *vq)
{
	for (uint32_t what = 1; vq->active && what <= VQ_UNSENT_RAISE; what <<= 1) {
		if ((vq->unsent & what) != 0 && unsent_send(vq, what) < 0)
			return;
		vq->unsent &= ~what;
	}
}

void
vq_unsent_add(struct vq *vq, uint32_t what)
{
	vq->unsent |= what;
	vq_flush(vq);
}

/* --- proposing --- */

static void
propose(struct vq *vq, const struct vq_voters *next)
{
	vq->proposal = *next;
	vq->proposal.ring_seq = vq->ring_id.seq;
	vq->proposing = true;
	vq_unsent_add(vq, VQ_UNSENT_PROPOSAL);
}

/* The key quorum.expected_votes may also take quorum away.  No ring could agree on such voters, so
 * that number is a demand beside them, which lasts until the next change.  Returns as the rules do;
 * 1: there is nothing to propose. */
static int
key_expected_follow(struct vq *vq, struct vq_voters *ret_next)
{
	const uint32_t total = vq->result.total_votes, wanted = vq->key_expected;
	const uint32_t raised = wanted != VQ_BACK_TO_FILE && wanted / 2 >= total ? wanted : 0;

	if (raised != 0 && (vq->mixed || raised > VQ_EXPECTED_MAX))
		return -EINVAL;
	if (raised != vq->ring.raised_votes) {
		vq->key_raised = raised;
		vq_unsent_add(vq, VQ_UNSENT_RAISE);
		return raised != 0 ? 1 : -EAGAIN;
	}
	if (wanted == VQ_BACK_TO_FILE)
		return vq_propose_file(&vq->settings, &vq->ring, ret_next);
	return raised != 0 ? 1 : vq_propose_expected(&vq->settings, &vq->ring,
	    wanted > total ? wanted : total, ret_next);
}

/* Does one step towards what the keys say.  False: all of them are done with. */
static bool
keys_follow(struct vq *vq)
{
	while (vq->key_expected != 0 || vq->key_votes.count > 0) {
		const struct vq_voter voter = vq->key_votes.voter[0];
		const bool expected = vq->key_votes.count == 0;
		struct vq_voters next;
		const int r = expected ? key_expected_follow(vq, &next)
		    : vq_propose_votes(&vq->settings, &vq->ring, voter.node_id, voter.votes, &next);

		if (r == 0 && !vq_voters_equal(&next, &vq->ring.record.current)) {
			propose(vq, &next);
			return true;
		}
		if (r == -EAGAIN)
			return false;
		if (r < 0)
			vq->ops->log(vq->host, LOG_WARNING, "A key of %s was changed to a number "
			    "that is not possible with the present nodes.  The votes stay as they "
			    "are.", expected ? "the expected votes" : "the votes of a node");
		if (expected)
			vq->key_expected = 0;
		else
			vq_voter_remove(&vq->key_votes, voter.node_id);
	}
	return false;
}

static bool
is_lowest(const struct vq *vq)
{
	for (size_t i = 0; i < vq->ring.count; i++) {
		if (vq->ring.member[i].node_id < vq->own_id)
			return false;
	}
	return true;
}

/* One member proposes for all of them.  A change that an earlier ring has begun is proposed
 * again. */
void
vq_propose_due(struct vq *vq)
{
	const struct vq_voters *begun = &vq->ring.record.next;
	struct vq_voters next;

	if (!vq->active || vq->proposing
	    || (begun->epoch != 0 && begun->ring_seq == vq->ring_id.seq))
		return;
	if (!keys_follow(vq) && is_lowest(vq)
	    && vq_propose(&vq->settings, &vq->ring, vq->shrink_due, &next))
		propose(vq, &next);
}

void
vq_requester_end(struct vq *vq, cs_error_t error)
{
	struct vq_client *client = vq->requester;

	vq->requester = NULL;
	vq->timer[VQ_TIMER_REQUEST] = 0;
	if (client != NULL)
		vq_reply(vq, client, error);
}

void
vq_propose_for(struct vq *vq, struct vq_client *client, int r, const struct vq_voters *next)
{
	if (!vq->active || vq->requester != NULL || vq->proposing)
		r = -EAGAIN;
	if (r == 0) {
		vq->requester = client;
		vq_timer_set(vq, VQ_TIMER_REQUEST, vq_now_ns(vq) + REQUEST_NS);
		propose(vq, next);
		return;
	}
	vq_reply(vq, client, r == -EAGAIN ? CS_ERR_TRY_AGAIN : r == -ENOENT
	    ? CS_ERR_NAME_NOT_FOUND : CS_ERR_INVALID_PARAM);
}

/* --- ordered messages --- */

static void
voters_replace(struct vq *vq, struct vq_voters voters)
{
	struct vq_record *record = &vq->ring.record;

	cs_assert(voters.epoch > record->current.epoch);
	vq_file_judge(vq, &voters);
	record->current = voters;
	record->next = (struct vq_voters) { .epoch = 0 };
	vq->ring.raised_votes = 0;
	vq->confirm_due = false;
	vq->unsent &= ~VQ_UNSENT_CONFIRM;
	for (size_t i = 0; i < vq->ring.count; i++)
		vq->ring.member[i].stale &= vq->ring.member[i].file != voters.file;
	vq_compute(vq);
	vq_requester_end(vq, CS_OK);
	vq_propose_due(vq);
}

void
vq_deliver_proposal(struct vq *vq, uint32_t node_id, const struct vq_voters *next)
{
	struct vq_record *record = &vq->ring.record;

	if (next->ring_seq != vq->ring_id.seq || next->ring_seq != vq->told.ring.seq)
		return;			/* of an earlier ring; it is proposed again */
	if (node_id == vq->own_id)
		vq->proposing = false;
	if (next->epoch == vq_epoch_forced(record->current.epoch)) {
		vq->ops->log(vq->host, LOG_WARNING, "By command of an administrator, absent nodes "
		    "do not vote any more. If they still run, they may have quorum, too.");
		vq_flag_all(vq, VQ_INFO_WAITED);
		voters_replace(vq, *next);
	} else if (vq_may_change(&vq->ring) && vq_next_set(record, next)) {
		for (size_t i = 0; i < vq->node_count; i++)
			vq->node[i].confirmed = false;
		if ((next->flags & VQ_FORCED) == 0)
			vq_flag_all(vq, VQ_INFO_REMEMBERS);
		vq->confirm_due = true;
		vq_compute(vq);
	} else if (node_id == vq->own_id) {
		/* Another node's proposal was ordered first. */
		vq_requester_end(vq, CS_ERR_TRY_AGAIN);
	}
}

void
vq_deliver_confirmation(struct vq *vq, struct vq_node *node, uint64_t epoch, uint64_t ring_seq)
{
	const struct vq_voters *next = &vq->ring.record.next;

	if (ring_seq != vq->ring_id.seq || next->epoch == 0 || next->epoch != epoch
	    || next->ring_seq != ring_seq)
		return;
	node->confirmed = true;
	for (size_t i = 0; i < vq->node_count; i++) {
		if (vq->node[i].heard && !vq->node[i].confirmed)
			return;
	}
	cs_assert(!vq->confirm_due);	/* this node has stored them, too */
	voters_replace(vq, *next);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Changes of the voters: a proposal, and the confirmations of all members.
 */
#include <errno.h>
#include <syslog.h>

#include "exec/base/assert.h"
#include "exec/engines/votequorum/votequorum_engine.h"

#define REQUEST_NS	(5000 * MS_NS)	/* for all members to store a change */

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
		message.type = VQ_MESSAGE_PROPOSE_SET;
		message.record.next = vq->proposal;
	} else if (what == VQ_UNSENT_RAISE) {
		message.type = VQ_MESSAGE_RAISE;
		message.expected_votes = vq->raise_wanted;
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
	if (vq->active)
		(void) vq_extra_send(vq);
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

/* More expected votes let no other partition win, so they are no change of the voters, but a demand
 * beside them.  A ring that lacks quorum without that demand is being forced. */
static bool
is_raise(const struct vq *vq, uint32_t expected_votes)
{
	return expected_votes >= vq->ring.record.current.expected_votes
	    && vq_has_plain_quorum(&vq->ring);
}

static uint32_t
raised_of(const struct vq *vq, uint32_t expected_votes)
{
	return expected_votes > vq->ring.record.current.expected_votes ? expected_votes : 0;
}

/* More expected votes would leave each half without quorum, although it has a witness. */
static bool
may_raise(const struct vq *vq, uint32_t raised_votes)
{
	return raised_votes == 0
	    || (raised_votes <= VQ_EXPECTED_MAX && !vq_is_witnessed(&vq->ring.record.current));
}

/* A command must leave quorum to the members. */
static bool
may_command(const struct vq *vq, uint32_t raised_votes)
{
	return raised_votes < 2 * vq->result.total_votes && may_raise(vq, raised_votes);
}

static void
raise_send(struct vq *vq, uint32_t raised_votes)
{
	vq->raise_wanted = raised_votes;
	vq_unsent_add(vq, VQ_UNSENT_RAISE);
}

/* Unlike the command, the key quorum.expected_votes may take quorum away.  Returns as the rules do;
 * 1: there is nothing to propose. */
static int
key_expected_follow(struct vq *vq, struct vq_voters *ret_next)
{
	const uint32_t total = vq->result.total_votes, wanted = vq->key_expected;
	const uint32_t raised = wanted == VQ_BACK_TO_FILE ? 0 : wanted / 2 >= total ? wanted
	    : is_raise(vq, wanted) ? raised_of(vq, wanted) : 0;

	if (!may_raise(vq, raised))
		return -EINVAL;
	if (raised != vq->ring.raised_votes) {
		raise_send(vq, raised);
		return raised != 0 ? 1 : -EAGAIN;
	}
	if (wanted == VQ_BACK_TO_FILE)
		return vq_propose_file(&vq->settings, &vq->ring, ret_next);
	return raised != 0 ? 1 : vq_propose_expected(&vq->settings, &vq->ring,
	    wanted > total ? wanted : total, ret_next);
}

/* A refused node could change votes only by declaring nodes to be off that it still hears. */
static int
unless_refused(const struct vq *vq, int r)
{
	return vq->refused ? -EINVAL : r;
}

/* Does one step towards what the keys say.  False: all of them are done with. */
static bool
keys_follow(struct vq *vq)
{
	while (vq->key_expected != 0 || vq->key_votes.count > 0) {
		const struct vq_voter voter = vq->key_votes.voter[0];
		const bool expected = vq->key_votes.count == 0;
		struct vq_voters next;
		int r = expected ? key_expected_follow(vq, &next)
		    : vq_propose_votes(&vq->settings, &vq->ring, voter.node_id, voter.votes, &next);

		r = unless_refused(vq, r);
		if (r == 0 && !vq_voters_equal(&next, &vq->ring.record.current)) {
			propose(vq, &next);
			return true;
		}
		if (r == -EAGAIN)
			return false;
		if (vq->refused)
			vq->ops->log(vq->host, LOG_WARNING, "The votes cannot be changed while "
			    "nodes with a newer config_version refuse this node.");
		else if (r < 0)
			vq->ops->log(vq->host, LOG_WARNING, "The cmap key for %s was set to a "
			    "number that is not possible with the present nodes. The change is "
			    "ignored.", expected ? "the expected votes" : "the votes of a node");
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

	vq->requester = nullptr;
	vq->timer[VQ_TIMER_REQUEST] = 0;
	if (client != nullptr)
		vq_reply(vq, client, error);
}

/* Lets the client wait for its change, or refuses it.  `r` is the result of the rule. */
static bool
requester_begin(struct vq *vq, struct vq_client *client, int r)
{
	if (!vq->active || vq->requester != nullptr || vq->proposing)
		r = -EAGAIN;
	r = unless_refused(vq, r);
	if (r < 0) {
		vq_reply(vq, client, r == -EAGAIN ? CS_ERR_TRY_AGAIN : r == -ENOENT
		    ? CS_ERR_NAME_NOT_FOUND : CS_ERR_INVALID_PARAM);
		return false;
	}
	vq->requester = client;
	vq_timer_set(vq, VQ_TIMER_REQUEST, vq_now_ns(vq) + REQUEST_NS);
	return true;
}

void
vq_command_votes(struct vq *vq, struct vq_client *client, uint32_t node_id, uint32_t votes)
{
	struct vq_voters next;

	if (requester_begin(vq, client, vq_propose_votes(&vq->settings, &vq->ring, node_id, votes,
	    &next)))
		propose(vq, &next);
}

void
vq_command_expected(struct vq *vq, struct vq_client *client, uint32_t expected_votes)
{
	const uint32_t raised = raised_of(vq, expected_votes);
	const bool raises = is_raise(vq, expected_votes);
	struct vq_voters next;
	int r = 0;

	if (expected_votes == 0 || expected_votes > VQ_EXPECTED_MAX)
		r = -EINVAL;
	else if (!raises)
		r = vq_propose_expected(&vq->settings, &vq->ring, expected_votes, &next);
	else if (!may_command(vq, raised))
		r = -EINVAL;
	else if (raised != 0 && vq->ring.record.next.epoch != 0)
		r = -EAGAIN;	/* The votes may have fallen when the message arrives. */
	if (!requester_begin(vq, client, r))
		return;
	vq->raise_asked = raises ? raised : 0;
	if (raises)
		raise_send(vq, raised);
	else
		propose(vq, &next);
}

/* --- ordered messages --- */

void
vq_raised_set(struct vq *vq, uint32_t raised_votes)
{
	if (raised_votes < vq->ring.raised_votes)
		vq->lowered_seq = vq->told.ring.seq;
	vq->own_raised = raised_votes;
	vq_ring_raise(&vq->ring, raised_votes);
}

/* The message can wait for a later ring with fewer votes.  All members obey it in any case, so
 * its sender takes a command back that does not fit any more. */
void
vq_deliver_raise(struct vq *vq, uint32_t node_id, uint32_t raised_votes)
{
	const bool is_command = node_id == vq->own_id && raised_votes == vq->raise_asked;
	const bool fits = !is_command || raised_votes == 0 || may_command(vq, raised_votes);

	if (is_command)
		vq->raise_asked = 0;
	if (!fits)
		raise_send(vq, vq->ring.raised_votes);
	vq_raised_set(vq, raised_votes);
	vq_compute(vq);
	if (vq->active)
		vq_event_expected(vq);
	if (node_id == vq->own_id && !vq->proposing)
		vq_requester_end(vq, fits ? CS_OK : CS_ERR_INVALID_PARAM);
	vq_propose_due(vq);
}

void
vq_raised_follow(struct vq *vq, const struct vq_voters *newest)
{
	if (vq_ring_missed_lowering(&vq->ring, newest))
		vq->own_raised = 0;
}

/* A half has given itself a majority, which the other half could do as well. */
static void
half_warn(const struct vq *vq, const struct vq_voters *next)
{
	const struct vq_voters *current = &vq->ring.record.current;
	const bool has_absent = vq_members_votes(&vq->ring, next) < vq_votes_sum(next);

	if (has_absent && !vq_has_quorum(&vq->ring, current) && next->file != current->file)
		vq->ops->log(vq->host, LOG_WARNING, "The new votes give quorum to a partition that "
		    "had none. If the absent nodes load a similar corosync.conf, both sides have "
		    "quorum (split brain).");
}

static void
voters_replace(struct vq *vq, struct vq_voters voters)
{
	vq_file_judge(vq, &voters);
	if (!vq_ring_replace(&vq->ring, &voters))
		vq->own_raised = 0;
	vq->confirm_due = false;
	vq->unsent &= ~VQ_UNSENT_CONFIRM;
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
		vq->ops->log(vq->host, LOG_WARNING, "By command of an administrator, quorum was "
		    "forced without the absent nodes. If they are still running, they may have "
		    "quorum too (split brain).");
		if ((next->flags & VQ_WITNESSED) != 0)
			vq->ops->log(vq->host, LOG_WARNING, "Until these members have written to "
			    "the witness, the absent nodes can get quorum without them.");
		if (vq->outdated)
			vq->ops->outdated_override(vq->host);
		vq_flag_all(vq, VQ_INFO_WAITED);
		voters_replace(vq, *next);
	} else if (vq_may_change(&vq->ring) && vq_next_set(record, next)) {
		for (size_t i = 0; i < vq->node_count; i++)
			vq->node[i].confirmed = false;
		vq_flag_all(vq, vq_is_storable(next) ? VQ_INFO_REMEMBERS : 0);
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
	cs_assert(!vq->confirm_due);	/* Q8 */
	half_warn(vq, next);
	voters_replace(vq, *next);
}

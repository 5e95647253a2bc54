/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The votequorum engine: it gives the rules the facts on which all members of a ring agree, and
 * reports their result.
 */
#include <errno.h>
#include <stdlib.h>
#include <syslog.h>

#include <corosync/votequorum.h>

#include "exec/engines/votequorum/votequorum_engine.h"

#define STICKY		(VQ_INFO_WAITED | VQ_INFO_REMEMBERS)	/* set on all members at once */

/* --- the flags of the members --- */

/* Where the file gives quorum to both sides, neither needs to wait for the other. */
uint64_t
vq_bound_ns(const struct vq *vq)
{
	const struct vq_voters *current = &vq->ring.record.current;

	if (current->file == vq->settings.file.file && vq->ring.record.next.epoch == 0
	    && (vq_is_pair(current) || (current->count == 0
	    && vq_allows_two_sides(&vq->settings, &vq->settings.nodes))))
		return 0;
	return vq->ops->promised_ns(vq->host);
}

uint32_t
vq_own_flags(const struct vq *vq)
{
	const struct vq_device *device = &vq->device;

	return VQ_INFO_VERSION | vq_name_flags(vq) | (vq->waited ? VQ_INFO_WAITED : 0)
	    | (vq->remembers ? VQ_INFO_REMEMBERS : 0)
	    | (vq->outdated ? VQ_INFO_BOUND | VQ_INFO_OUTDATED : 0)
	    | (vq_bound_ns(vq) > vq_now_ns(vq) ? VQ_INFO_BOUND : 0)
	    | (device->client != nullptr ? VQ_INFO_DEVICE : 0)
	    | (device->alive ? VQ_INFO_DEVICE_ALIVE : 0)
	    | (vq_device_votes(vq) ? VQ_INFO_DEVICE_VOTES : 0)
	    | (device->master_wins ? VQ_INFO_MASTER_WINS : 0);
}

void
vq_state_look(struct vq *vq)
{
	if (vq->active && ((vq_own_flags(vq) ^ vq->announced) & ~STICKY) != 0)
		vq_unsent_add(vq, VQ_UNSENT_STATE);
}

void
vq_flag_all(struct vq *vq, uint32_t flag)
{
	vq->waited |= (flag & VQ_INFO_WAITED) != 0;
	vq->remembers |= (flag & VQ_INFO_REMEMBERS) != 0;
	vq_ring_flag(&vq->ring, flag);
}

/* --- the result --- */

static void
votes_learn(struct vq *vq)
{
	vq->own_votes = vq_votes_learned(&vq->settings, &vq->ring.record.current, vq->own_id,
	    vq->own_votes);
}

static bool
holds_without(const struct vq *vq, size_t first, size_t count)
{
	bool out[VQ_NODES_MAX];

	for (size_t i = 0; i < VQ_NODES_MAX; i++)
		out[i] = i >= first && i < first + count;
	return vq_holds(&vq->ring, out, /* device= */ false);
}

/* The token may bypass a member if the others have quorum without it, or have none to lose.  A
 * device's vote does not count for that, because its lease needs the turns of all members.  Asking
 * for a quarter of the members at once saves most of the work in a large ring. */
static void
spare_tell(const struct vq *vq)
{
	const size_t step = vq->ring.count / 4 + 1;
	uint32_t node_id[VQ_NODES_MAX] = {};
	size_t count = 0;
	bool all = false;

	for (size_t i = 0; i < vq->ring.count; i++) {
		if (i % step == 0)
			all = vq->result.lack != VQ_LACK_NOTHING || holds_without(vq, i, step);
		if (all || holds_without(vq, i, 1))
			node_id[count++] = vq->ring.member[i].node_id;
	}
	vq->ops->spare_set(vq->host, node_id, count, count == 0 ? "quorum needs each member"
	    : "quorum needs that member");
}

void
vq_compute(struct vq *vq)
{
	const struct vq_result before = vq->result;

	if (!vq->active) {
		vq_store(vq);
		return;
	}
	votes_learn(vq);
	vq_names_look(vq);
	vq->result = vq_decide(&vq->ring);
	vq_result_record(vq, &before);
	if (vq->result.lack == VQ_LACK_NOTHING)
		vq_flag_all(vq, vq_ring_quorate(&vq->ring));
	spare_tell(vq);
	vq_store(vq);
	vq_lease_look(vq);
	if (!vq->news && vq->timer[VQ_TIMER_REPORT] != 0)
		vq_report(vq);
	vq_keys_set(vq);
}

static void
vq_quorum(void *instance, const struct cs_quorum *)
{
	struct vq *vq = instance;
	const struct cs_quorum *told = &vq->told;

	if (vq->news && vq->expected_told != told->expected_votes)
		vq_event_expected(vq);
	vq_event_quorum(vq, told->quorate != vq->quorate_told || told->ring.seq != vq->ring_told);
	vq->quorate_told = told->quorate;
	vq->ring_told = told->ring.seq;
	if (!vq->news)
		return;
	vq->news = false;
	vq_report(vq);
}

static void
vq_room(void *instance)
{
	struct vq *vq = instance;

	vq_state_look(vq);
	vq_propose_due(vq);
	vq_flush(vq);
	vq_lease_look(vq);
}

/* --- ordered messages --- */

static void
deliver_state(struct vq *vq, struct vq_node *node, const struct vq_message *message)
{
	const uint64_t held_ns = vq_now_ns(vq) + (message->flags >> 16) * SEC_NS;

	node->pleads |= (message->flags & VQ_INFO_SERVES) != 0;
	if (message->ring_seq == 0 && message->flags >> 16 != 0 && held_ns > vq->held_ns)
		vq->held_ns = held_ns;
	if ((message->flags & VQ_INFO_LOWERED) != 0 && message->ring_seq > vq->told.ring.seq)
		vq->own_raised = 0;
	if (message->flags == VQ_INFO_SERVED)
		vq_deliver_served(vq, node, message->ring_seq);
	if (message->ring_seq != vq->ring_id.seq)
		return;			/* a vote for an earlier ring */
	node->flags = message->flags;
	for (size_t i = 0; i < vq->ring.count; i++) {
		struct vq_member *member = &vq->ring.member[i];

		if (member->node_id == node->node_id)
			member->flags = (message->flags & ~STICKY) | (member->flags & STICKY);
	}
	vq_compute(vq);
	vq_propose_due(vq);
}

static void
deliver_cancel(struct vq *vq)
{
	const bool waits = vq->settings.wait_for_all && vq->result.lack != VQ_LACK_NOTHING;

	if (waits)
		vq->ops->log(vq->host, LOG_NOTICE, "An administrator has cancelled the wait for "
		    "all nodes (wait_for_all).");
	vq_flag_all(vq, VQ_INFO_WAITED);
	vq_compute(vq);
	/* The last line said that quorum waits for all nodes. */
	if (vq->active && waits && !vq->news)
		vq_report(vq);
	vq_propose_due(vq);
}

static void
vq_deliver(void *instance, uint32_t node_id, uint64_t, const void *data, size_t len)
{
	struct vq *vq = instance;
	struct vq_node *node = vq_node_find(vq, node_id);
	struct vq_message message;

	if (node == nullptr)
		return;
	if (vq_message_decode(data, len, &message) < 0) {
		vq->ops->log(vq->host, LOG_WARNING, "Ignored a message of %zu bytes from node %u, "
		    "because this version cannot decode it. Check that all nodes run supported "
		    "versions.", len, node_id);
		return;
	}
	switch (message.type) {
	case VQ_MESSAGE_INFO:
		vq_deliver_info(vq, node, &message);
		break;
	case VQ_MESSAGE_SETS:
		vq_deliver_sets(vq, node, &message);
		break;
	case VQ_MESSAGE_PROPOSE_SET:
		vq_deliver_proposal(vq, node_id, &message.record.next);
		break;
	case VQ_MESSAGE_CONFIRM:
		vq_deliver_confirmation(vq, node, message.epoch, message.ring_seq);
		break;
	case VQ_MESSAGE_STATE:
		deliver_state(vq, node, &message);
		break;
	case VQ_MESSAGE_CANCEL:
		deliver_cancel(vq);
		break;
	case VQ_MESSAGE_LEAVE:
		node->state = VOTEQUORUM_NODESTATE_LEAVING;
		node->leaving = true;
		break;
	case VQ_MESSAGE_RAISE:
		vq_deliver_raise(vq, node_id, message.expected_votes);
		break;
	case VQ_MESSAGE_STAND:
		vq_deliver_stand(vq, node, &message);
		break;
	case VQ_MESSAGE_EXTRA:
		vq_deliver_extra(vq, node, &message);
		break;
	}
}

/* Tell the others that this node leaves in good order, if that changes anything.  When several
 * nodes leave together, the ring may just be changing.  Then the next one gets the message. */
static int
vq_leave(void *instance)
{
	struct vq *vq = instance;

	if ((vq->settings.file.flags & VQ_DOWNSCALES) == 0)
		return vq_witness_leave(vq);
	/* Safe: when it is delivered here, all others have it. */
	return vq_send(vq, CS_SAFE, &(struct vq_message) { .type = VQ_MESSAGE_LEAVE }) == 0
	    ? -EAGAIN : 0;
}

/* --- time --- */

void
vq_timer_set(struct vq *vq, enum vq_timer timer, uint64_t at_ns)
{
	uint64_t first_ns = vq->device.expire_ns;

	vq->timer[timer] = at_ns;
	for (size_t i = 0; i < VQ_TIMER_COUNT; i++)
		first_ns = vq_sooner(first_ns, vq->timer[i]);
	vq->ops->timer(vq->host, first_ns);
}

/* Stops the timer if it is due. */
static bool
is_due(struct vq *vq, enum vq_timer timer, uint64_t now_ns)
{
	if (vq->timer[timer] == 0 || vq->timer[timer] > now_ns)
		return false;
	vq->timer[timer] = 0;
	return true;
}

static void
vq_expire(void *instance)
{
	struct vq *vq = instance;
	const uint64_t now_ns = vq_now_ns(vq);

	if (is_due(vq, VQ_TIMER_STORE, now_ns))
		vq_store(vq);
	if (is_due(vq, VQ_TIMER_REPORT, now_ns))
		vq_report_now(vq);
	if (is_due(vq, VQ_TIMER_REQUEST, now_ns))
		vq_requester_end(vq, CS_ERR_TIMEOUT);
	if (is_due(vq, VQ_TIMER_SHRINK, now_ns)) {
		vq->shrink_due = true;
		vq_propose_due(vq);
	}
	vq_pause_look(vq, now_ns);
	vq_device_expire(vq, now_ns);
	vq_state_look(vq);
	vq_flush(vq);
	vq_lease_look(vq);
	if (is_due(vq, VQ_TIMER_FENCE, now_ns)) {
		vq_fence_expire(vq);
		vq_timer_set(vq, VQ_TIMER_FENCE, 0);
	}
}

/* --- beginning and end --- */

static int
vq_init(struct cs_host *host, void **ret_instance)
{
	struct vq *vq = calloc(1, sizeof *vq);
	int r;

	if (vq == nullptr)
		return -ENOMEM;
	vq->host = host;
	vq->ops = cs_host_ops(host);
	vq->store = vq->ops->store(host);
	vq->own_id = vq->ops->node_id(host);
	vq->witness.started_ns = vq_now_ns(vq);
	LIST_INIT(&vq->clients);
	LIST_INIT(&vq->extras);
	r = vq_settings_begin(vq);
	if (r < 0) {
		free(vq);
		return r;
	}
	vq_restore(vq);
	votes_learn(vq);
	vq->expected_told = vq->ring.record.current.expected_votes;
	vq->result = (struct vq_result) { .lack = VQ_LACK_VOTES,
	    .voters = &vq->ring.record.current, .expected_votes = vq->expected_told };
	vq->told = (struct cs_quorum) { .size = sizeof vq->told, .provider = "corosync_votequorum",
	    .expected_votes = vq->expected_told };
	vq_told_publish(vq);
	vq_keys_set(vq);		/* corosync-qdevice ends if it does not find them. */
	vq_witness_report(vq);
	*ret_instance = vq;
	return 0;
}

static void
vq_exit(void *instance)
{
	vq_extra_end(instance);
	free(instance);
}

extern const struct cs_engine cs_engine_descriptor;

__attribute__((visibility("default"))) const struct cs_engine cs_engine_descriptor = {
	.abi = CS_ENGINE_ABI_6,
	.service_id = 5,
	.version = 2,
	.name = "votequorum",
	.description = "corosync vote quorum service v1.0",
	.subsystem = "VOTEQ",
	.init = vq_init,
	.exit = vq_exit,
	.conn_open = vq_conn_open,
	.conn_close = vq_conn_close,
	.request = vq_request,
	.deliver = vq_deliver,
	.confchg = vq_confchg,
	.sync_process = vq_sync_process,
	.sync_activate = vq_sync_activate,
	.room = vq_room,
	.size = sizeof(struct cs_engine),
	.flags = CS_ENGINE_ALWAYS,
	.expire = vq_expire,
	.changed = vq_changed,
	.quorum = vq_quorum,
	.kept = vq_kept,
	.leave = vq_leave,
};

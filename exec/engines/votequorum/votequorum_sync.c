/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Changes of the ring.  Each member announces itself (INFO), and then its sets of voters (SETS).
 */
#include <errno.h>
#include <string.h>

#include "exec/base/assert.h"
#include "exec/engines/votequorum/votequorum_engine.h"

#define USUAL_NS	(50 * MS_NS)	/* A lease or a message may take so long in a sound ring. */

void
vq_confchg(void *instance, const struct cs_configuration *configuration)
{
	struct vq *vq = instance;

	/* A change that is not complete stays in the record, but no client waits for it. */
	vq->active = vq->holds_up = false;
	vq->timer[VQ_TIMER_REPORT] = vq->timer[VQ_TIMER_SHRINK] = 0;
	vq_requester_end(vq, CS_ERR_TRY_AGAIN);
	vq_witness_ring(vq);
	vq->ring_has_ended = configuration->kind != CS_CONFIG_REGULAR;
	if (vq->ring_has_ended) {
		vq_lease_part(vq, configuration);
		vq_fence_part(vq, configuration);
		return;
	}
	vq->ring_id = configuration->ring;
	vq->forming = (struct vq_ring) { .count = 0 };
	vq->offers.sets_count = 0;
	vq->info_sent = vq->served_sent = false;
	vq->plea_sent = 0;
	vq->formed_ns = vq->begin_ns = vq_now_ns(vq);
	vq->proposing = vq->shrink_due = vq->confirm_due = false;
	vq->unsent &= ~(VQ_UNSENT_PROPOSAL | VQ_UNSENT_CONFIRM | VQ_UNSENT_STATE);
	vq_outdated_read(vq);	/* The report of the keys would follow our announcement. */
	vq_nodes_ring(vq, configuration);
	vq_device_ring(vq);
	vq_extra_ring(vq);
	vq_event_nodes(vq, nullptr);
}

/* --- announcing --- */

/* A member that has paused returns with quorum, and would bring its raised votes back.  So it first
 * learns of the ring that has lowered them. */
static int
info_send(struct vq *vq)
{
	const struct vq_message message = {
		.type = VQ_MESSAGE_INFO, .ring = vq->ring_id, .votes = vq->own_votes,
		.expected_votes = vq->settings.file.expected_votes,
		.flags = vq_own_flags(vq) | (vq->told.quorate ? VQ_INFO_SERVES : 0),
		.config = vq->settings.file.config, .record = vq->ring.record,
	};
	const struct vq_message lowered = { .type = VQ_MESSAGE_STATE, .flags = VQ_INFO_LOWERED,
	    .ring_seq = vq->lowered_seq };

	if (vq->lowered_seq != 0 && vq->told.quorate && vq_send(vq, CS_AGREED, &lowered) < 0)
		return -EAGAIN;
	vq->announced = message.flags & ~VQ_INFO_SERVES;
	return vq_send(vq, CS_AGREED, &message);
}

/* A node that waits cannot announce that it has quorum to lose, so it says that ahead.  It
 * also says how long it is bound, which may exceed the silence that the others know.  This state
 * is for no ring, so it does not replace the flags of its sender. */
static int
plea_send(struct vq *vq)
{
	const uint64_t now_ns = vq_now_ns(vq), bound_ns = vq_bound_ns(vq);
	const uint64_t bound_s = bound_ns > now_ns + SEC_NS ? (bound_ns - now_ns) / SEC_NS + 1 : 0;
	const uint32_t flags = (vq->told.quorate ? VQ_INFO_SERVES : 0)
	    | (uint32_t) (bound_s < UINT16_MAX ? bound_s : UINT16_MAX) << 16;
	const bool is_new = (flags & ~vq->plea_sent & VQ_INFO_SERVES) != 0
	    || (bound_s != 0 && (vq->plea_sent & VQ_INFO_NAME) == 0);

	if (is_new && vq_send(vq, CS_AGREED,
	    &(struct vq_message) { .type = VQ_MESSAGE_STATE, .flags = flags }) == 0)
		vq->plea_sent |= flags;
	return -EAGAIN;
}

/* Has each member announced itself, or shown that it does not run this engine? */
static bool
all_are_heard(const struct vq *vq)
{
	for (size_t i = 0; i < vq->node_count; i++) {
		const struct vq_node *node = &vq->node[i];

		if (node->present && !node->heard
		    && !vq->ops->peer_is_done(vq->host, node->node_id))
			return false;
	}
	return true;
}

static int
sets_send(const struct vq *vq)
{
	const struct vq_message message = {
		.type = VQ_MESSAGE_SETS, .ring = vq->ring_id, .record = vq->ring.record,
		.expected_votes = vq->own_raised, .file = vq->settings.file,
		.stale = vq->stale_file == vq->settings.file.file, .ended = vq_nodes_ended(vq),
	};

	return vq_send(vq, CS_AGREED, &message);
}

int
vq_sync_process(void *instance)
{
	struct vq *vq = instance;
	const uint64_t now_ns = vq_now_ns(vq);
	struct vq_waits waits = { .last = VQ_WAIT_NONE };

	if (vq_fence_announce(vq) < 0 || vq_extra_send(vq) < 0)
		return -EAGAIN;
	vq_pause_look(vq, now_ns);
	/* Nothing arrives while a member pauses or is cut off, so the early time begins again.  An
	 * idle ring shows only in each heartbeat that it delivers. */
	if (vq->ops->flowed_ns(vq->host) + 3 * vq->heartbeat_ns + USUAL_NS < now_ns)
		vq->begin_ns = now_ns;
	if (vq_witness_open(vq))
		vq_lease_look(vq);
	vq_waits_of_sync(vq, now_ns, &waits);
	vq->holds_up = waits.last != VQ_WAIT_NONE;
	if (vq->holds_up) {
		const bool is_usual = waits.end_ns[VQ_WAIT_LEASES] != 0
		    && now_ns < vq->begin_ns + USUAL_NS;

		vq_timer_set(vq, VQ_TIMER_LOOK,
		    vq_sooner(vq->timer[VQ_TIMER_LOOK], now_ns + VQ_POLL_NS));
		return is_usual ? -EAGAIN : plea_send(vq);
	}
	if (!vq->info_sent) {
		const int r = info_send(vq);

		if (r < 0)
			return r;
		vq->info_sent = true;
	}
	if (!all_are_heard(vq))
		return -EAGAIN;
	vq_fence_look(vq);
	vq_raised_follow(vq, &vq->forming.record.current);
	return sets_send(vq);
}

/* --- collecting --- */

void
vq_deliver_info(struct vq *vq, struct vq_node *node, struct vq_message *message)
{
	const struct vq_voters *file = &vq->settings.file;

	if (vq->active || !vq_is_this_ring(vq, &message->ring) || node->heard || !node->present)
		return;
	node->heard = node->was_heard = true;
	node->met_seq = vq->ring_id.seq;
	node->votes = message->votes;
	node->expected_votes = message->expected_votes;
	node->flags = message->flags;
	vq_voters_complete(&message->record.current, file, &vq->ring.record);
	vq_voters_complete(&message->record.next, file, &vq->ring.record);
	vq_ring_info(&vq->forming, &vq->offers, node->node_id, message)->removed = node->removed;
}

void
vq_deliver_sets(struct vq *vq, struct vq_node *node, const struct vq_message *message)
{
	if (vq->active || !vq_is_this_ring(vq, &message->ring) || !node->heard)
		return;
	vq_ring_sets(&vq->forming, &vq->offers, node->node_id, message);
	vq_nodes_ended_note(vq, node->node_id, &message->ended);
}

void
vq_sync_activate(void *instance)
{
	struct vq *vq = instance;

	cs_assert(vq_member_find(&vq->forming, vq->own_id) != nullptr);
	vq_file_judge(vq, &vq->forming.record.current);
	vq->ring = vq->forming;
	vq_ring_activate(&vq->ring, &vq->offers, &vq->settings);
	if (vq->own_raised > vq->ring.raised_votes)
		vq->own_raised = 0;
	vq->active = vq->news = true;
	vq->holds_up = false;
	(void) vq_witness_open(vq);
	vq->ring.witness_file = vq->witness.vote;
	vq->doubt_ns = vq->vote_ns = 0;
	memset(vq->parted_ns, 0, sizeof vq->parted_ns);
	if (vq->settings.last_man_standing)
		vq->timer[VQ_TIMER_SHRINK] = vq_now_ns(vq) + vq->settings.shrink_window_ns;
	vq_compute(vq);
	if (vq->doubt_ns == 0)
		vq->grace_ns = vq->resume_ns = 0;
}

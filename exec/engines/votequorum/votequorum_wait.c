/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Could this side still get quorum, and until when?  This file lists the reasons to wait, and
 * changes nothing.  A reason delays an answer or an announcement, and never gives quorum.
 */
#include "exec/engines/votequorum/votequorum_engine.h"

#define EARLY_NS	(500 * MS_NS)	/* for the first leases and announcements */
#define BRIEF_NS	(750 * MS_NS)

/* Until the members have told their sets, they are taken to know what this node knows. */
static void
ring_guess(const struct vq *vq, struct vq_ring *ring)
{
	*ring = (struct vq_ring) { .record = vq->ring.record, .ended = vq_nodes_ended(vq),
	    .least_votes = vq->settings.least_votes, .raised_votes = vq->own_raised,
	    .witness_file = vq->witness.vote };
	vq_file_add(ring, &vq->settings.file);
	for (size_t i = 0; i < vq->node_count; i++) {
		const struct vq_node *node = &vq->node[i];
		const uint32_t flags = node->node_id == vq->own_id ? vq_own_flags(vq) : node->flags;

		if (!node->present)
			continue;
		ring->member[ring->count++] = (struct vq_member) { .node_id = node->node_id,
		    .flags = flags | VQ_INFO_WAITED | VQ_INFO_REMEMBERS, .votes = node->votes,
		    .file = vq->settings.file.file,
		    .stale = vq->stale_file == vq->settings.file.file };
	}
}

void
vq_ring_hoped(const struct vq *vq, bool device, bool witness, struct vq_ring *ret_ring)
{
	if (vq->active)
		*ret_ring = vq->ring;
	else
		ring_guess(vq, ret_ring);
	if (witness)
		ret_ring->witness_file = vq_witness_file(vq);
	for (size_t i = 0; i < ret_ring->count; i++) {
		struct vq_member *member = &ret_ring->member[i];

		member->flags = vq_flags_unbound(member->flags);
		if (member->node_id == vq->own_id && device)
			member->flags |= VQ_INFO_DEVICE_VOTES;
	}
}

/* Nothing is known about a member that has just joined, until it has announced itself.  For that
 * time the waits are cautious, and do not rely on the device while any member is bound. */
static bool
may_expect_device(const struct vq *vq, const struct vq_ring *ring)
{
	for (size_t i = 0; !vq->active && i < vq->node_count; i++) {
		const struct vq_node *node = &vq->node[i];

		if (node->present && node->node_id != vq->own_id && !node->was_heard)
			return !vq_any_has(ring, VQ_INFO_BOUND);
	}
	return true;
}

/* W9: until when at most a half may still get the vote of the witness, or 0. */
static uint64_t
witness_end_ns(const struct vq *vq, uint64_t now_ns)
{
	const struct vq_witness *w = &vq->witness;
	const uint64_t promise_ns = vq->silence_ns + VQ_FORMING_NS;
	const uint64_t doubt_ns = vq->doubt_ns != 0 ? vq->doubt_ns
	    : ns_later(now_ns, vq->formed_ns + promise_ns);
	/* A pause of this node, or a promise from before a reload, may outlast the usual limit. */
	const uint64_t held_ns = ns_later(vq->grace_ns, ns_later(w->bound_ns, vq->held_ns));
	const uint64_t timeout_ns = vq->settings.witness_timeout_ns;
	const uint64_t end_ns = ns_later(doubt_ns + 2 * promise_ns, held_ns) + timeout_ns;
	/* The leases may end before the half has formed. */
	const uint64_t asked_ns = vq_witness_is_undecided(vq) ? w->open_ns : doubt_ns;

	if (vq_witness_file(vq) == 0 || w->lost || vq_witness_outsider(vq) != 0)
		return 0;
	if (now_ns > end_ns)
		return 0;
	/* The storage still has time to answer, or a read of some member has shown an heir. */
	if (now_ns < ns_later(asked_ns + timeout_ns, vq->grace_ns))
		return end_ns;
	if (now_ns < w->hope_ns || vq_witness_members(vq, VQ_STAND_HOPES) != 0)
		return end_ns;
	return !vq->active && vq_witness_has_vote(vq) ? end_ns : 0;
}

static void
wait_add(struct vq_waits *waits, enum vq_reason reason, uint64_t end_ns)
{
	waits->end_ns[reason] = ns_later(waits->end_ns[reason], end_ns);
	if (waits->last == VQ_WAIT_NONE || end_ns > waits->end_ns[waits->last])
		waits->last = reason;
}

/* --- doubt (section 5 of PROTOCOL.md) --- */

/* Could the members of the newest ring from which this node has leases still get quorum?  A
 * doubt does not end only because the first leases of that ring are on the way. */
static bool
may_hold(const struct vq *vq, uint64_t now_ns, bool device)
{
	const bool is_new = now_ns < vq->formed_ns + VQ_GRACE_NS;
	struct vq_ring ring;
	bool out[VQ_NODES_MAX];

	vq_ring_hoped(vq, vq_device_is_awaited(vq) || vq_device_votes(vq),
	    !vq->active && witness_end_ns(vq, now_ns) != 0, &ring);
	for (size_t i = 0; i < ring.count; i++)
		out[i] = !is_new && vq->ops->lease_ns(vq->host, ring.member[i].node_id) <= now_ns;
	return vq_holds(&ring, out, device && may_expect_device(vq, &ring));
}

/* Could those members be a half that gets the vote of the witness? */
static bool
half_may_hold(const struct vq *vq, uint64_t now_ns)
{
	struct vq_ring ring;
	size_t count = 0;

	vq_ring_hoped(vq, /* device= */ false, /* witness= */ true, &ring);
	for (size_t i = 0; i < ring.count; i++) {
		if (vq->ops->lease_ns(vq->host, ring.member[i].node_id) > now_ns)
			ring.member[count++] = ring.member[i];
	}
	ring.count = count;
	return vq_holds(&ring, nullptr, /* device= */ false);
}

/* Until when at most the device may still give quorum, or 0. */
static uint64_t
device_end_ns(const struct vq *vq, uint64_t now_ns)
{
	const struct vq_device *device = &vq->device;
	const uint64_t answer_ns = vq->doubt_ns + vq->settings.device_sync_timeout_ns;
	const uint64_t end_ns = answer_ns + vq_device_wait_ns(vq) + vq->silence_ns + VQ_FORMING_NS;
	const uint32_t old_flags = vq_member_find(&vq->ring, vq->own_id)->flags;
	const bool has_won = !vq->active && device->answered && device->votes;

	if (vq->settings.file.device_votes == 0)
		return 0;
	/* It has taken its vote back.  One that had none may only be cut off from its witness. */
	if ((old_flags & VQ_INFO_DEVICE_VOTES) != 0 && device->answered && !device->votes)
		return 0;
	/* Once it has voted for the new ring, only our own waits remain. */
	return now_ns < (has_won ? end_ns : answer_ns) ? end_ns : 0;
}

/* Members that have the votes by themselves wait only for promises, whichever limit lasts. */
void
vq_waits_of_doubt(const struct vq *vq, uint64_t now_ns, struct vq_waits *waits)
{
	const uint64_t witness_ns = witness_end_ns(vq, now_ns);
	const uint64_t device_ns = device_end_ns(vq, now_ns);
	/* An earlier ring may have waited for its device, or for a further member. */
	const uint64_t rings_ns = 2 * (vq->silence_ns + VQ_FORMING_NS)
	    + (vq->settings.file.device_votes > 0 ? vq->settings.device_sync_timeout_ns : 0);
	const uint64_t bound_ns = ns_later(vq->doubt_ns + rings_ns, vq->held_ns + VQ_FORMING_NS);
	const bool holds = may_hold(vq, now_ns, /* device= */ false);
	const bool has_votes = holds && !vq_witness_is_undecided(vq);

	if (now_ns < vq->resume_ns)
		wait_add(waits, VQ_WAIT_PAUSED, vq->resume_ns);
	if (now_ns < bound_ns && holds)
		wait_add(waits, has_votes ? VQ_WAIT_BOUND : VQ_WAIT_WITNESS, bound_ns);
	if (witness_ns != 0 && half_may_hold(vq, now_ns))
		wait_add(waits, has_votes ? VQ_WAIT_BOUND : VQ_WAIT_WITNESS, witness_ns);
	if (device_ns != 0 && may_hold(vq, now_ns, /* device= */ true))
		wait_add(waits, has_votes ? VQ_WAIT_BOUND : VQ_WAIT_DEVICE, device_ns);
}

/* --- the synchronisation (section 3) --- */

/* Would the ring lack quorum if this node announced itself now, and have it later?  Members that
 * have not announced themselves are taken to have the flags `unheard`, and no vote of a device. */
static bool
waiting_helps(const struct vq *vq, uint64_t now_ns, uint32_t unheard)
{
	/* A member that has just joined may be bound.  Only a node with quorum to lose waits to
	 * see, and only for a moment, because that member may wait for this one in the same way. */
	const bool is_wary = vq->told.quorate && now_ns < vq->begin_ns + EARLY_NS;
	struct vq_ring ring;
	struct vq_member *member = ring.member;

	vq_ring_hoped(vq, /* device= */ true, witness_end_ns(vq, now_ns) != 0, &ring);
	if (!vq_holds(&ring, nullptr, may_expect_device(vq, &ring)))
		return false;
	ring_guess(vq, &ring);
	for (const struct vq_node *node = vq->node; node < vq->node + vq->node_count; node++) {
		const bool was_free = node->was_heard && (node->flags & VQ_INFO_BOUND) == 0;

		if (node->present && node->node_id != vq->own_id && !node->heard)
			member->flags = VQ_INFO_WAITED | VQ_INFO_REMEMBERS | unheard
			    | (is_wary && !was_free ? VQ_INFO_BOUND : 0);
		member += node->present;
	}
	return !vq_holds(&ring, nullptr, may_expect_device(vq, &ring));
}

/* Might a member have quorum to lose? */
static bool
may_be_in_service(const struct vq *vq, bool is_early)
{
	for (size_t i = 0; i < vq->node_count; i++) {
		const struct vq_node *node = &vq->node[i];

		if (node->present && node->node_id != vq->own_id
		    && (node->heard ? (node->flags & VQ_INFO_SERVES) != 0
		    : node->pleads || is_early || vq->settings.file.device_votes > 0))
			return true;
	}
	return vq->told.quorate;
}

/* A new member grants a brief lease until its disk has answered.  Quorum that depended on such a
 * lease would not survive a pause that the ring tolerates. */
static bool
has_all_leases(const struct vq *vq, uint64_t now_ns)
{
	struct vq_ring ring;
	bool brief[VQ_NODES_MAX], any = false;

	ring_guess(vq, &ring);
	for (size_t i = 0; i < ring.count; i++) {
		const uint64_t until_ns = vq->ops->lease_ns(vq->host, ring.member[i].node_id);

		if (until_ns <= now_ns)
			return false;
		brief[i] = until_ns <= now_ns + BRIEF_NS && vq->silence_ns >= 2 * BRIEF_NS;
		any |= brief[i];
	}
	return !any || !vq->told.quorate || vq_holds(&ring, brief, /* device= */ false);
}

/* The ring would be safe without waiting, but it would lack quorum at first, and programs would
 * stop their work.  So a member whose vote does not count yet holds the ring up, but only until the
 * others have announced enough votes.  A ring that has no quorum anyway does not wait. */
void
vq_waits_of_sync(const struct vq *vq, uint64_t now_ns, struct vq_waits *waits)
{
	const struct vq_device *device = &vq->device;
	const uint64_t early_ns = vq->begin_ns + EARLY_NS, bound_ns = vq_bound_ns(vq);
	const uint64_t vote_ns = device->answered ? ns_later(device->mature_ns, device->resumed_ns)
	    : device->expire_ns + vq_device_wait_ns(vq);

	if (now_ns < early_ns && !has_all_leases(vq, now_ns))
		wait_add(waits, VQ_WAIT_LEASES, early_ns);
	if (vq->info_sent)
		return;
	if (vq_device_is_awaited(vq) && waiting_helps(vq, now_ns, 0))
		wait_add(waits, VQ_WAIT_DEVICE, vote_ns);
	/* W9.  Only a half with quorum to lose waits for the witness. */
	if (vq->told.quorate && vq_witness_is_undecided(vq) && waiting_helps(vq, now_ns, 0))
		wait_add(waits, VQ_WAIT_WITNESS, witness_end_ns(vq, now_ns));
	if (now_ns < bound_ns && may_be_in_service(vq, now_ns < early_ns)
	    && waiting_helps(vq, now_ns, VQ_INFO_BOUND))
		wait_add(waits, VQ_WAIT_BOUND, bound_ns);
}

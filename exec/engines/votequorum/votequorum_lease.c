/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What this node may say now.  The rules give a ring quorum, but its members may be in another ring
 * by now.  So this node has quorum only while the members from which it has a lease would have it.
 *
 * When the leases end, all answers say "no quorum" at once.  The event about that makes programs
 * stop their work, so it waits in two cases in which the ring may well go on: for a moment after a
 * pause of this node, and while a quorum device has yet to decide between the sides.
 */
#include "exec/base/assert.h"
#include "exec/engines/votequorum/votequorum_engine.h"

#define LOOK_NS		(5 * VQ_MS_NS)	/* while the leases do not suffice */

static uint64_t
lease_ns(const struct vq *vq, size_t place)
{
	const uint64_t until_ns = vq->ops->lease_ns(vq->host, vq->ring.member[place].node_id);

	return vq->parted_ns[place] != 0 && vq->parted_ns[place] < until_ns ? vq->parted_ns[place]
	    : until_ns;
}

/* What the others promise from now on is for the next ring, of which this node knows nothing
 * yet. */
void
vq_lease_part(struct vq *vq, const struct cs_configuration *transitional)
{
	for (size_t i = 0; i < vq->ring.count; i++) {
		bool stays = false;

		for (size_t k = 0; k < transitional->member_count; k++)
			stays |= transitional->members[k].node_id == vq->ring.member[i].node_id;
		if (!stays)
			vq->parted_ns[i] = lease_ns(vq, i) > 0 ? lease_ns(vq, i) : 1;
	}
}

/* Would there be quorum if only the members counted whose leases last until then? */
static bool
holds_at(const struct vq *vq, uint64_t at_ns, bool device)
{
	bool out[VQ_NODES_MAX];

	for (size_t i = 0; i < vq->ring.count; i++)
		out[i] = lease_ns(vq, i) < at_ns;
	return vq_holds(&vq->ring, out, device);
}

/* Until when the leases suffice.  A device may give its vote to any members that have left the
 * ring, so that vote needs the leases of all. */
static uint64_t
until_find(const struct vq *vq, uint64_t now_ns)
{
	uint64_t good_ns = now_ns, bad_ns = 0, all_ns = vq_device_until_ns(vq);

	for (size_t i = 0; i < vq->ring.count; i++) {
		const uint64_t at_ns = lease_ns(vq, i);

		all_ns = at_ns < all_ns ? at_ns : all_ns;
		if (at_ns <= good_ns || (bad_ns != 0 && at_ns >= bad_ns))
			continue;
		if (holds_at(vq, at_ns, /* device= */ false))
			good_ns = at_ns;
		else
			bad_ns = at_ns;
	}
	return all_ns > good_ns && holds_at(vq, all_ns, /* device= */ true) ? all_ns : good_ns;
}

/* The refusal of this node's device decides, unless the ring has had its quorum without that vote
 * and still has all its members. */
static bool
device_has_decided(const struct vq *vq, uint64_t now_ns)
{
	if (!vq->device.answered || vq->device.votes)
		return false;
	for (size_t i = 0; i < vq->ring.count; i++) {
		const struct vq_member *member = &vq->ring.member[i];

		if (lease_ns(vq, i) < now_ns || (member->node_id == vq->own_id
		    && (member->flags & VQ_INFO_DEVICE_VOTES) != 0))
			return true;
	}
	return false;
}

static bool
event_waits(const struct vq *vq, uint64_t now_ns)
{
	if (now_ns < vq->grace_ns)
		return true;
	return now_ns < vq->doubt_ns + vq->settings.device_sync_timeout_ns
	    && !device_has_decided(vq, now_ns) && holds_at(vq, now_ns, /* device= */ true);
}

static void
tell(struct vq *vq, bool quorate, uint64_t until_ns)
{
	struct cs_quorum *told = &vq->told;
	const struct vq_result *result = &vq->result;
	const bool differs = told->quorate != quorate
	    || told->expected_votes != result->expected_votes
	    || told->total_votes != result->total_votes
	    || told->quorum_votes != result->quorum_votes
	    || (vq->active && told->ring.seq != vq->ring_id.seq);

	cs_assert(!quorate || (result->lack == VQ_LACK_NOTHING && until_ns != 0));
	if (!differs && told->until_ns == until_ns)
		return;
	vq->news |= differs;
	told->quorate = quorate;
	told->until_ns = until_ns;
	told->ring = vq->active ? vq->ring_id : told->ring;
	told->expected_votes = result->expected_votes;
	told->total_votes = result->total_votes;
	told->quorum_votes = result->quorum_votes;
	vq->ops->quorum_set(vq->host, told);
}

void
vq_lease_look(struct vq *vq)
{
	const uint64_t now_ns = vq_now_ns(vq);
	const bool granted = vq->result.lack == VQ_LACK_NOTHING && !vq->outdated;
	const uint64_t until_ns = granted ? until_find(vq, now_ns) : 0;
	uint64_t look_ns = 0;

	if (!granted) {
		vq->doubt_ns = 0;
		tell(vq, false, 0);
	} else if (until_ns > now_ns) {
		vq->doubt_ns = 0;
		tell(vq, true, until_ns);
		/* The leases are renewed meanwhile, so the time in the answer never comes. */
		look_ns = until_ns == UINT64_MAX ? 0 : until_ns - now_ns > LOOK_NS
		    ? now_ns + (until_ns - now_ns) / 2 : until_ns;
	} else {
		vq->doubt_ns = vq->doubt_ns != 0 ? vq->doubt_ns : now_ns;
		tell(vq, vq->told.quorate && event_waits(vq, now_ns), vq->doubt_ns);
		look_ns = now_ns + LOOK_NS;
	}
	vq_timer_set(vq, VQ_TIMER_LEASE, look_ns);
}

bool
vq_is_sure(const struct vq *vq)
{
	return vq->told.quorate && vq_now_ns(vq) < vq->told.until_ns;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What this node may say now.  The rules give a ring quorum, but its members may be in another ring
 * by now.  So this node has quorum only while the members from which it has a lease would have it.
 *
 * When the leases end while this side may well keep quorum, the node is in doubt.  "No quorum"
 * would make programs stop their work, so events and answers wait for the result (PROTOCOL.md).
 */
#include "exec/engines/votequorum/votequorum_engine.h"

#define LATE_NS		(50 * MS_NS)	/* a timer that is later shows a pause of this node */
#define ANSWER_NS	(500 * MS_NS)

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
	uint64_t good_ns = now_ns, bad_ns = 0, all_ns = vq->vote_ns;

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

/* The timer runs whenever a pause matters, so its delay is the engine's only sign of one. */
void
vq_pause_look(struct vq *vq, uint64_t now_ns)
{
	const uint64_t due_ns = vq->timer[VQ_TIMER_LOOK];
	const uint64_t pause_ns = now_ns - vq->looked_ns;
	const bool has_paused = due_ns != 0 && now_ns > due_ns + LATE_NS;
	uint64_t until_ns;

	vq->looked_ns = now_ns;
	if (vq->doubt_ns == 0)
		vq->unanswered_ns = 0;
	else if (!has_paused && now_ns < vq->resume_ns)
		vq->unanswered_ns += pause_ns;
	if (!has_paused)
		return;
	vq->timer[VQ_TIMER_LOOK] = now_ns;
	vq_fence_pause(vq, now_ns, pause_ns);
	/* The other nodes may have been stopped, too.  They get as long again to resume.  After a
	 * pause that has ended the leases, the ring must also have time to exclude one of them. */
	until_ns = now_ns + (pause_ns < vq->silence_ns ? pause_ns : vq->silence_ns + VQ_FORMING_NS)
	    + (vq->doubt_ns == 0 ? VQ_GRACE_NS : 0);
	vq->grace_ns = ns_later(vq->grace_ns, until_ns);
	/* Nodes that paused with this one would have answered between its pauses. */
	if (vq->unanswered_ns < ANSWER_NS)
		vq->resume_ns = vq->grace_ns;
	/* W9.  The storage could not be asked meanwhile, so it keeps its time to answer. */
	vq->witness.open_ns = ns_sooner(vq->witness.open_ns + pause_ns, now_ns);
	/* The device's witness may have voted for others, which ends the run of votes (rule 4). */
	if (vq->device.alive && pause_ns > vq->settings.device_timeout_ns)
		vq->device.resumed_ns = now_ns + vq_device_wait_ns(vq);
}

/* Without a node list, the members have announced their votes. */
void
vq_told_publish(struct vq *vq)
{
	const struct vq_voters *voters = vq->result.voters;
	const struct vq_member *member = vq->ring.member;
	struct cs_quorum *told = &vq->told;

	told->voter_count = (uint32_t) (voters->count > 0 ? voters->count : vq->ring.count);
	for (uint32_t i = 0; i < told->voter_count; i++) {
		const struct vq_voter voter = voters->count > 0 ? voters->voter[i]
		    : (struct vq_voter) { member[i].node_id, member[i].votes };

		told->voter_id[i] = voter.node_id;
		told->voter_votes[i] = voter.votes;
	}
	vq->ops->quorum_set(vq->host, told);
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

	if (!differs && told->until_ns == until_ns)
		return;
	vq->news |= differs;
	told->quorate = quorate;
	told->until_ns = until_ns;
	told->ring = vq->active ? vq->ring_id : told->ring;
	vq->served_seq = quorate ? told->ring.seq : vq->served_seq;
	told->expected_votes = result->expected_votes;
	told->total_votes = result->total_votes;
	told->quorum_votes = result->quorum_votes;
	vq_told_publish(vq);
}

/* A new ring needs an event.  If a pause has delayed it, it says what the other members were told,
 * which these programs believe already. */
static void
doubt_tell(struct vq *vq, uint64_t now_ns)
{
	struct cs_quorum *told = &vq->told;
	struct vq_waits waits = { .last = VQ_WAIT_NONE };

	vq->doubt_ns = vq->doubt_ns != 0 ? vq->doubt_ns : now_ns;
	if (told->quorate)
		vq_waits_of_doubt(vq, now_ns, &waits);
	if (vq->active && told->ring.seq != vq->ring_id.seq) {
		tell(vq, told->quorate && now_ns < vq->grace_ns, vq->doubt_ns);
	} else if (waits.last == VQ_WAIT_NONE) {
		if (told->quorate && vq_witness_is_undecided(vq))
			vq->ops->record(vq->host, "witness: gave up", 0, 0);
		tell(vq, false, vq->doubt_ns);
	} else if (told->until_ns > now_ns) {
		told->until_ns = now_ns;
		vq->ops->quorum_set(vq->host, told);
	}
}

/* The arrival of a lease and the end of a promise call no hook. */
static bool
polls(const struct vq *vq)
{
	const bool is_bound = vq->active && (vq->announced & VQ_INFO_BOUND) != 0 && !vq->outdated;

	return is_bound || vq->doubt_ns != 0 || vq->holds_up;
}

/* An outdated member shares the quorum that the others have without it.  Until its announcement has
 * been delivered, the result still counts its votes. */
static bool
is_barred(const struct vq *vq)
{
	const struct vq_member *own;

	if (!vq->outdated)
		return false;
	own = vq_member_find(&vq->ring, vq->own_id);
	return vq->refused || (own->flags & VQ_INFO_BOUND) == 0;
}

void
vq_lease_look(struct vq *vq)
{
	const uint64_t now_ns = vq_now_ns(vq);
	const bool granted = vq->result.lack == VQ_LACK_NOTHING && !is_barred(vq);
	uint64_t look_ns, until_ns;

	vq_pause_look(vq, now_ns);
	look_ns = vq_device_lease(vq, now_ns);
	until_ns = granted ? until_find(vq, now_ns) : 0;
	if (granted && until_ns <= now_ns) {
		doubt_tell(vq, now_ns);
	} else {
		vq->doubt_ns = 0;
		tell(vq, granted, until_ns);
	}
	if (vq_is_sure(vq))
		vq->timer[VQ_TIMER_FENCE] = 0;
	/* The leases are renewed meanwhile, so the time in the answer never comes. */
	if (until_ns > now_ns && until_ns != UINT64_MAX)
		look_ns = vq_sooner(look_ns, until_ns - now_ns > VQ_POLL_NS
		    ? now_ns + (until_ns - now_ns) / 4 : until_ns);
	look_ns = vq_sooner(look_ns, vq_witness_look(vq));
	vq_tie_look(vq);
	vq_waits_report(vq, now_ns);
	vq_timer_set(vq, VQ_TIMER_LOOK, vq_sooner(look_ns, polls(vq) ? now_ns + VQ_POLL_NS : 0));
	vq_check(vq);
}

bool
vq_is_sure(const struct vq *vq)
{
	return vq->told.quorate && vq_now_ns(vq) < vq->told.until_ns;
}

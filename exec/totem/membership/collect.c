/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A large ring first tries to gather through one *collector*, because JOINs from all to all cost
 * the square of the members.  The members have just heard each other.  So each proposes its ring,
 * without the nodes that were given up and with at most one newcomer, and tells only the lowest
 * node of that set.  When anything else happens, gather.c begins again with JOINs to all.
 *
 *   C1  Only the choice of the members differs.  COMMIT and RECOVERY check and do the same.
 *   C2  A node collects at most once in a change, and for a limited time.
 *   C3  Nodes that go or come get the JOINs too, so they can object.
 */
#include "exec/totem/internal.h"

#define WAIT_NODE_NS	(10 * MS_NS)	/* for each member */
#define WAIT_ROUND_TRIPS 4u

bool
collect_is_plain(enum totem_cause cause)
{
	return cause == TOTEM_CAUSE_LEFT || cause == TOTEM_CAUSE_PORT_CLOSED
	    || cause == TOTEM_CAUSE_SILENT;
}

/* A closed port without last words may be a firewall on one path, so all members must judge. */
void
collect_begin(struct totem *t, enum totem_cause cause, uint32_t node)
{
	const struct ring *ring = t->ours;
	const uint32_t slot = peer_slot(t, node);

	t->gather.collects = t->state == TOTEM_OPERATIONAL && ring->is_large
	    && (cause != TOTEM_CAUSE_PORT_CLOSED || t->peer[slot].ended)
	    && (collect_is_plain(cause) || cause == TOTEM_CAUSE_MERGE
	    || (cause == TOTEM_CAUSE_JOIN
	    && (t->peer[slot].row.collects || nodebits_has(&t->removed, slot))));
	t->gather.collect_until_ns = t->now_ns + distance_wait_ns(t, &ring->set, WAIT_ROUND_TRIPS,
	    ns_sooner(WAIT_NODE_NS * ring->member_count, t->timing.silence_ns / 2));
}

bool
collect_propose(struct totem *t)
{
	struct nodebits set = nodebits_or(t->ours->set, t->gather.foreign);

	cs_assert(t->state == TOTEM_GATHER && t->ours->is_large);
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		const struct peer *peer = &t->peer[slot];

		if (!nodebits_has(&set, slot))
			continue;
		if (collect_is_plain(peer->given_up))
			nodebits_remove(&set, slot);
		else if (peer->given_up != TOTEM_CAUSE_NONE
		    || peer->left_how == TOTEM_CAUSE_RESTARTED || report_keeps_apart(t, slot)
		    || peer_is_ignored(t, slot) || outdated_keeps_apart(t, slot))
			return false;
	}
	t->gather.proposal = set;
	return t->now_ns < t->gather.collect_until_ns && commit_ready(t)
	    && nodebits_count(&t->gather.foreign) <= 1
	    && 2 * nodebits_count(&set) > t->ours->member_count;
}

static bool
agrees(const struct totem *t, uint32_t slot)
{
	const struct row *row = &t->peer[slot].row;

	return gather_joined(t, slot) && !row->proposes_unknown
	    && nodebits_equal(&row->proposed, &t->gather.proposal);
}

bool
collect_is_complete(const struct totem *t)
{
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (nodebits_has(&t->gather.proposal, slot) && !agrees(t, slot))
			return false;
	return true;
}

/* The lowest member that stays calls those that do not agree yet.  A newcomer with a lower id gets
 * all JOINs by C3.  Each frame has one recipient, because several would mean a multicast. */
void
collect_send(struct totem *t, struct control *join)
{
	const struct nodebits *ring = &t->ours->set;
	const struct nodebits staying = nodebits_and(*ring, t->gather.proposal);
	const struct nodebits moving = nodebits_minus(nodebits_or(*ring, t->gather.proposal),
	    staying);
	const uint32_t collector = peers_lowest(t, &staying);
	const size_t len = TOTEM_HEADER_BYTES + buf_written(&join->body);

	if (join->frame == nullptr)
		return;
	send_seal(t, join->frame, len, WIRE_JOIN, WIRE_FLAG_COLLECTED);
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (slot == collector || (nodebits_has(&moving, slot) && !t->peer[slot].ended)
		    || (collector == SELF && nodebits_has(&staying, slot) && !agrees(t, slot)))
			(void) send_control(t, join->frame, len, &t->peer[slot].node_id, 1);
}

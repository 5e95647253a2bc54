/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The distance of nodes outside our ring.  Probes measure the round trip before two rings merge.
 * The time limits of GATHER, COMMIT and RECOVERY follow it.  It also decides whether a merge is
 * worth its price.  The token visits all members in turn, so one far member delays the messages of
 * all members, and the merge itself stops them for several round trips.
 *
 * We do not hear a node on purpose while it is too far for our ring.  Our status frames say so, and
 * therefore neither that node nor we begin a merge that would stop our ring.  We go on measuring,
 * and the node comes in as soon as its line is quick enough.
 */
#include "exec/totem/internal.h"

#define COMPANY_WAIT_NS		(10 * SEC_NS)	/* a near node may be about to start */
#define TOKEN_ROUND_TRIPS	3u		/* must fit into the token timeout */
#define TRIP_MAX_NS		(10 * SEC_NS)	/* or the token timeout, if that is longer */

/* Whether the node must stay outside our ring at present.  Its line may be so slow that the token
 * would often be lost, or the members of our ring may be much nearer to each other than to this
 * node. */
static bool
is_outside(const struct totem *t, uint32_t slot)
{
	uint64_t round_trip_ns = t->peer[slot].paths.distance.round_trip_ns;
	const struct side others = { .without = slot, .may_be_half = true };

	if (!distance_is_far(&t->routing, &t->peer[slot].paths.distance) || peer_is_member(t, slot)
	    || 2 * distance_wait_ns(t, &t->ours->set, 1, 0) > round_trip_ns)
		return false;
	/* A slow ring is better than one without quorum.  The sound peers count and not our ring,
	 * because nodes that come from different rings must decide alike. */
	if (t->stall.expected_votes != 0 && !could_have_quorum(t, others))
		return 2 * round_trip_ns > t->timing.token_ns;
	return TOKEN_ROUND_TRIPS * round_trip_ns > t->timing.token_ns
	    || (t->ours->member_count > 1 && t->stats.rotation_ns < round_trip_ns / 2);
}

/* Whether we have been alone for only a short time while a node that may be near has not appeared
 * yet. */
static bool
near_node_may_come(const struct totem *t, uint32_t far_slot)
{
	if (t->ours->member_count > 1 || t->now_ns - t->company_ns >= COMPANY_WAIT_NS)
		return false;
	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (slot != far_slot && t->peer[slot].configured
		    && !distance_is_far(&t->routing, &t->peer[slot].paths.distance))
			return true;
	return false;
}

bool
distance_too_far(const struct totem *t, uint32_t slot)
{
	return distance_is_far(&t->routing, &t->peer[slot].paths.distance)
	    && !peer_is_member(t, slot) && (is_outside(t, slot) || near_node_may_come(t, slot))
	    && !peer_has_stronger_ring(t, slot);
}

void
distance_on_answer(struct totem *t, uint32_t slot, uint64_t sent_ns)
{
	struct distance *distance = &t->peer[slot].paths.distance;

	if (distance_answer(&t->routing, distance, sent_ns) && is_outside(t, slot))
		totem_notify(t, TOTEM_NOTICE_FAR, t->peer[slot].node_id, distance->round_trip_ns);
}

/* A node that resumes after a pause of any length answers the probes from before it.  No wait may
 * grow with that. */
uint64_t
distance_wait_ns(const struct totem *t, const struct nodebits *set, uint64_t round_trips,
    uint64_t least_ns)
{
	const struct routing *r = &t->routing;
	uint64_t trip_ns = 0;

	for (uint32_t slot = 1; slot < t->peer_count; slot++)
		if (nodebits_has(set, slot))
			trip_ns = ns_later(trip_ns, trip_estimate_ns(r, &t->peer[slot].paths));
	trip_ns = ns_sooner(trip_ns, ns_later(TRIP_MAX_NS, t->timing.token_ns));
	return ns_later(paced_ns(t, least_ns), round_trips * trip_ns);
}

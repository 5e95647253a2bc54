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

/* A longer round trip is too long for a ring whose members are near to each other.  Two of them
 * take a second, after which earlier versions give up a ring that is being made. */
#define NEAR_NS			(500 * MS_NS)
#define ASK_AGAIN_NS		(20 * MS_NS)	/* a probe or its answer may have been lost */
#define SERIES_PAUSE_NS		SEC_NS		/* between two series of probes */
/* a short round trip is not measured again sooner */
#define ANSWER_ENOUGH_NS	(500 * MS_NS)
#define ANSWER_OLD_NS		(2 * SEC_NS)	/* after so long the line may have changed */
#define ANSWER_LIMIT_NS		(3 * SEC_NS)	/* a node that answers no probe counts as near */
#define COMPANY_WAIT_NS		(10 * SEC_NS)	/* a near node may be about to start */
#define SHORTER_NS		(10 * MS_NS)	/* a smaller error does no harm */
#define TOKEN_ROUND_TRIPS	3u		/* must fit into the token timeout */

static bool
is_measured(const struct totem *t, const struct distance *distance)
{
	return distance->round_trip_ns != 0 && t->now_ns - distance->answered_ns < paced_ns(t,
	    ANSWER_OLD_NS);
}

static bool
is_far(const struct totem *t, const struct distance *distance)
{
	return distance->round_trip_ns > paced_ns(t, NEAR_NS) && is_measured(t, distance);
}

/* Measures the round trip, unless that was done just now. */
void
distance_ask(struct totem *t, uint32_t slot)
{
	struct distance *distance = &t->peer[slot].distance;

	if (is_measured(t, distance) && !is_far(t, distance)
	    && t->now_ns - distance->answered_ns < paced_ns(t, ANSWER_ENOUGH_NS))
		return;
	if (distance->asked_ns != 0 && t->now_ns - distance->asked_ns < paced_ns(t, ASK_AGAIN_NS))
		return;
	if (distance->asked_ns == 0 || t->now_ns - distance->asked_ns > paced_ns(t,
	    SERIES_PAUSE_NS))
		distance->asked_since_ns = t->now_ns;
	distance->asked_ns = t->now_ns;
	detector_ask(t, slot);
}

bool
distance_known(const struct totem *t, uint32_t slot)
{
	const struct distance *distance = &t->peer[slot].distance;

	return is_measured(t, distance) || (distance->asked_ns != 0
	    && t->now_ns - distance->asked_since_ns > paced_ns(t, ANSWER_LIMIT_NS)
	    && t->now_ns - distance->answered_ns > paced_ns(t, ANSWER_LIMIT_NS));
}

/* Whether the node must stay outside our ring at present.  Its line may be so slow that the token
 * would often be lost, or the members of our ring may be much nearer to each other than to this
 * node. */
static bool
is_outside(const struct totem *t, uint32_t slot)
{
	uint64_t round_trip_ns = t->peer[slot].distance.round_trip_ns;

	if (!is_far(t, &t->peer[slot].distance) || peer_is_member(t, slot))
		return false;
	return TOKEN_ROUND_TRIPS * round_trip_ns > t->timing.token_ns
	    || (t->ring[t->installed].member_count > 1 && t->stats.rotation_ns < round_trip_ns / 2);
}

/* Whether we have been alone for only a short time while a node that may be near has not appeared
 * yet. */
static bool
near_node_may_come(const struct totem *t, uint32_t far_slot)
{
	if (t->ring[t->installed].member_count > 1 || t->now_ns - t->company_ns >= COMPANY_WAIT_NS)
		return false;
	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		const struct distance *distance = &t->peer[slot].distance;

		if (slot != far_slot && t->peer[slot].configured && !is_far(t, distance))
			return true;
	}
	return false;
}

bool
distance_too_far(const struct totem *t, uint32_t slot)
{
	return is_far(t, &t->peer[slot].distance) && !peer_is_member(t, slot)
	    && (is_outside(t, slot) || near_node_may_come(t, slot));
}

/* A process that was stopped answers late once, and then answers all probes that have waited for
 * it.  Therefore a long round trip counts only when a later probe confirms it, which was sent after
 * the first late answer had arrived. */
void
distance_answer(struct totem *t, uint32_t slot, uint64_t sent_ns)
{
	struct distance *distance = &t->peer[slot].distance;
	uint64_t round_trip_ns = t->now_ns > sent_ns ? t->now_ns - sent_ns : 1;
	uint64_t previous_ns;

	if (distance->asked_ns == 0 || sent_ns < distance->asked_since_ns)
		return;	/* the failure detector sent this probe, because the node was silent */
	if (t->now_ns - distance->answered_ns >= paced_ns(t, ANSWER_OLD_NS))
		distance->latest_ns = distance->late_at_ns = 0;
	previous_ns = distance->latest_ns;
	distance->latest_ns = round_trip_ns;
	distance->answered_ns = t->now_ns;
	if (round_trip_ns <= paced_ns(t, NEAR_NS)) {
		distance->late_at_ns = 0;
	} else if (distance->late_at_ns == 0) {
		distance->late_at_ns = t->now_ns;
		distance->round_trip_ns = previous_ns;
		return;
	} else if (sent_ns < distance->late_at_ns) {
		return;
	}
	distance->round_trip_ns = previous_ns != 0 && previous_ns < round_trip_ns ? previous_ns
	    : round_trip_ns;
	if (is_outside(t, slot))
		totem_notify(t, TOTEM_NOTICE_FAR, t->peer[slot].node_id, distance->round_trip_ns);
}

/* The line may have been congested at the merge, which must not delay all later repairs. */
void
distance_shorten(struct totem *t, uint32_t slot, uint64_t round_trip_ns)
{
	if (2 * round_trip_ns + SHORTER_NS < t->peer[slot].distance.round_trip_ns)
		t->peer[slot].distance.round_trip_ns = round_trip_ns;
}

/* The round trip that was measured before a merge stays valid while the rings are one, unless the
 * probes of paths find a much shorter one. */
uint64_t
distance_wait_ns(const struct totem *t, const struct nodebits *set, uint64_t round_trips,
    uint64_t least_ns)
{
	uint64_t wait_ns = paced_ns(t, least_ns);

	for (uint32_t slot = 1; slot < t->peer_count; slot++) {
		uint64_t need_ns = round_trips * ns_later(t->peer[slot].distance.round_trip_ns,
		    route_round_trip_ns(t, slot));

		if (nodebits_has(set, slot) && need_ns > wait_ns)
			wait_ns = need_ns;
	}
	return wait_ns;
}

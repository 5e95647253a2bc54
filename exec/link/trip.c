/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The round trip to a peer.  Waits follow trip_estimate_ns(), which has two sources:
 *
 *   path      Each path to a member has a smoothed time, which also paces its probes.
 *   distance  A series of probes measures a node before it is a member.  The value then stays as it
 *             is, because the length of the lease depends on it.
 */
#include "exec/link/internal.h"

/* A longer round trip is too long for a ring whose members are near to each other.  Two of them
 * take a second, which is the usual limit for forming a ring. */
#define NEAR_NS			(500 * MS_NS)
#define ASK_AGAIN_NS		(20 * MS_NS)	/* a probe or its answer may have been lost */
#define SERIES_PAUSE_NS		SEC_NS		/* between two series of probes */
/* a short round trip is not measured again sooner */
#define ANSWER_ENOUGH_NS	(500 * MS_NS)
#define ANSWER_OLD_NS		(2 * SEC_NS)	/* after so long the line may have changed */
#define ANSWER_LIMIT_NS		(3 * SEC_NS)	/* a node that answers no probe counts as near */
#define SHORTER_NS		(10 * MS_NS)	/* a smaller error does no harm */

/* The slowest of several links may soon be the only one.  The answer to a probe takes the quickest
 * way back, so the way there counts twice. */
uint64_t
trip_estimate_ns(const struct routing *r, const struct paths *paths)
{
	const uint8_t links = r->open;
	uint64_t longest_ns = ns_later(paths->distance.round_trip_ns,
	    r->now_ns < paths->answers.trip_until_ns ? paths->answers.trip_ns : 0);

	for (uint32_t link = 0; links_are_several(links) && links >> link != 0; link++)
		longest_ns = ns_later(longest_ns, 2 * paths->link[link].round_trip_ns);
	return longest_ns;
}

uint64_t
trip_longest_ns(const struct routing *r)
{
	uint64_t longest_ns = 0;

	for (size_t i = 0; i < r->member_count; i++)
		longest_ns = ns_later(longest_ns, r->member[i]->answers.delay_ns);
	return longest_ns;
}

void
trip_count(const struct routing *r, struct totem_round_trips *trips, uint64_t round_trip_ns)
{
	/* One of the two nodes did not run for a while, so this is not the time of the way. */
	if (round_trip_ns > ns_sooner(r->silence_ns, SEC_NS))
		return;
	trips->last_ns = round_trip_ns;
	trips->sum_ns += round_trip_ns;
	if (trips->count == 0 || round_trip_ns < trips->least_ns)
		trips->least_ns = round_trip_ns;
	trips->most_ns = ns_later(trips->most_ns, round_trip_ns);
	trips->count++;
}

/* The answers of a process that was stopped are late, so a longer time counts only slowly. */
void
trip_on_answer(const struct routing *r, struct paths *paths, const struct wire_path *answer)
{
	struct path *path = &paths->link[answer->link];
	const uint64_t took_ns = US_NS * (uint32_t) (r->now_ns / US_NS - answer->sent_us) + 1;

	/* While the peer was stopped, no path missed anything. */
	for (uint32_t link = 0; link < TOTEM_LINKS_MAX
	    && took_ns > r->heartbeat_ns + 2 * path->round_trip_ns; link++)
		paths->link[link].missed_ns = r->now_ns;
	if (path->round_trip_ns == 0 || took_ns < path->round_trip_ns)
		path->round_trip_ns = ns_sooner(took_ns, r->heartbeat_ns);
	else if (answer->round == paths->round || !links_has(paths->usable, answer->link)
	    || path->is_late)
		path->round_trip_ns += ns_sooner(took_ns - path->round_trip_ns,
		    path->round_trip_ns + MS_NS) / 4;
	/* The line may have been congested at the merge, which must not delay all later repairs. */
	if (2 * took_ns + SHORTER_NS < paths->distance.round_trip_ns)
		paths->distance.round_trip_ns = took_ns;
	trip_count(r, &path->shown.round_trips, took_ns);
	if (seq_lt(paths->answered, answer->round))
		trip_count(r, &paths->round_trips, took_ns);
}

static bool
is_measured(const struct routing *r, const struct distance *distance)
{
	return distance->round_trip_ns != 0 && r->now_ns - distance->answered_ns < paced_ns(r,
	    ANSWER_OLD_NS);
}

bool
distance_is_far(const struct routing *r, const struct distance *distance)
{
	return distance->round_trip_ns > paced_ns(r, NEAR_NS) && is_measured(r, distance);
}

/* Measures the round trip, unless that was done just now. */
bool
distance_ask(const struct routing *r, struct distance *distance)
{
	if (is_measured(r, distance) && !distance_is_far(r, distance)
	    && r->now_ns - distance->answered_ns < paced_ns(r, ANSWER_ENOUGH_NS))
		return false;
	if (distance->asked_ns != 0 && r->now_ns - distance->asked_ns < paced_ns(r, ASK_AGAIN_NS))
		return false;
	if (distance->asked_ns == 0 || r->now_ns - distance->asked_ns > paced_ns(r,
	    SERIES_PAUSE_NS))
		distance->asked_since_ns = r->now_ns;
	distance->asked_ns = r->now_ns;
	return true;
}

bool
distance_known(const struct routing *r, const struct distance *distance)
{
	return is_measured(r, distance) || (distance->asked_ns != 0
	    && r->now_ns - distance->asked_since_ns > paced_ns(r, ANSWER_LIMIT_NS)
	    && r->now_ns - distance->answered_ns > paced_ns(r, ANSWER_LIMIT_NS));
}

/* A process that was stopped answers late once, and then answers all probes that have waited for
 * it.  Therefore a long round trip counts only when a later probe confirms it, which was sent after
 * the first late answer had arrived. */
bool
distance_answer(const struct routing *r, struct distance *distance, uint64_t sent_ns)
{
	uint64_t round_trip_ns = r->now_ns > sent_ns ? r->now_ns - sent_ns : 1;
	uint64_t previous_ns;

	if (distance->asked_ns == 0 || sent_ns < distance->asked_since_ns)
		return false;	/* the failure detector sent this probe to a silent node */
	if (r->now_ns - distance->answered_ns >= paced_ns(r, ANSWER_OLD_NS))
		distance->latest_ns = distance->late_at_ns = 0;
	previous_ns = distance->latest_ns;
	distance->latest_ns = round_trip_ns;
	distance->answered_ns = r->now_ns;
	if (round_trip_ns <= paced_ns(r, NEAR_NS)) {
		distance->late_at_ns = 0;
	} else if (distance->late_at_ns == 0) {
		distance->late_at_ns = r->now_ns;
		distance->round_trip_ns = previous_ns;
		return false;
	} else if (sent_ns < distance->late_at_ns) {
		return false;
	}
	distance->round_trip_ns = previous_ns != 0 && previous_ns < round_trip_ns ? previous_ns
	    : round_trip_ns;
	return true;
}

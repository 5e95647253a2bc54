/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Finds out which paths to the members work (path.h).  A *round* sends a probe over each path to
 * one member.  An answer confirms the path of its probe, on whichever link it returns, and says how
 * many probes have arrived there.  So losses are known for each direction.
 *
 *   calm    Each member gets a round each second, but this node begins only two in that time.
 *   watch   A path has lost probes, is about to return, or its size is searched.
 *   doubt   A frame was repeated, or a usable path owes an answer.
 *
 * A route changes within milliseconds.  A path that was only slow is taken back with its first late
 * answer.  The administrator is told only when a path stays silent, or loses many probes.
 */
#include "exec/totem/internal.h"

#define CALM_NS		SEC_NS
#define WATCH_NS	(20 * MS_NS)
#define DOUBT_NS	(5 * MS_NS)
#define LINE_SHARE	8u	/* round trips between two rounds, to leave a slow line to data */
#define DOUBTS_MAX	8u	/* rounds in one turn */
#define MISSES		4u	/* the answer of the last one may be on its way */
#define DOWN_NS		(500 * MS_NS)
#define HOLD_NS		SEC_NS
#define HOLD_MAX_NS	(60 * SEC_NS)
#define BATCH_ROUNDS	200u
#define LOSSY_COUNT	6	/* in a batch */

/* --- when rounds begin --- */

static enum path_urge
path_urge(const struct totem *t, uint32_t slot, uint32_t link)
{
	const struct paths *paths = &t->peer[slot].paths;
	const struct path *path = &paths->link[link];
	const bool usable = links_has(paths->usable, link);
	const enum path_urge of_size = usable ? size_urge(t, slot, link) : URGE_CALM;

	if (of_size == URGE_DOUBT || (usable && path->answered != paths->round
	    && links_are_several(route_links(t, slot))))
		return URGE_DOUBT;
	if (path->told_down && path->misses >= MISSES)
		return URGE_CALM;
	return !usable || path->batch_from != 0 ? URGE_WATCH : of_size;
}

/* Returns how long after the last round this path wants the next one. */
static uint64_t
path_wait_ns(const struct totem *t, const struct paths *paths, uint32_t link, enum path_urge urge)
{
	const uint64_t round_trip_ns = paths->link[link].round_trip_ns;
	const uint32_t silent = paths->round - paths->answered;
	uint64_t wait_ns = paced_ns(t, urge == URGE_CALM ? CALM_NS : urge == URGE_WATCH ? WATCH_NS
	    : DOUBT_NS);

	/* No path answers, so there is nothing to compare. */
	for (uint32_t i = MISSES; i < silent && wait_ns < t->timing.heartbeat_ns; i++)
		wait_ns *= 2;
	return ns_later(wait_ns, (urge == URGE_DOUBT ? 2 : LINE_SHARE) * round_trip_ns);
}

static uint64_t
round_due_ns(const struct totem *t, uint32_t slot, enum path_urge *ret_urge)
{
	const struct paths *paths = &t->peer[slot].paths;
	const uint8_t links = route_links(t, slot);
	uint64_t first_ns = NEVER;

	for (uint32_t link = 0; links >> link != 0; link++) {
		enum path_urge urge = path_urge(t, slot, link);
		uint64_t due_ns = paths->round_ns + path_wait_ns(t, paths, link, urge);

		due_ns = paths->doubted ? t->now_ns : ns_later(due_ns, t->routing.gate_ns[urge]);
		if (links_has(links, link) && due_ns < first_ns) {
			first_ns = due_ns;
			*ret_urge = paths->doubted ? URGE_DOUBT : urge;
		}
	}
	return first_ns;
}

/* Returns the member that has waited longest for a round that is due, or NO_SLOT.  Arms the timer.
 * A calm round waits for the token if it can, which spares a wake-up. */
static uint32_t
round_next(struct totem *t, enum path_urge *ret_urge)
{
	const struct ring *ring = totem_current(t);
	uint64_t timer_ns = NEVER;
	uint32_t next = NO_SLOT;

	if (!totem_is_running(t))
		return NO_SLOT;
	for (size_t i = 0; i < ring->member_count; i++) {
		const uint32_t slot = ring->slot[i];
		enum path_urge urge = URGE_DOUBT;
		const uint64_t due_ns = slot == SELF ? NEVER : round_due_ns(t, slot, &urge);

		timer_ns = ns_sooner(timer_ns, ns_later(due_ns, t->now_ns)
		    + (urge == URGE_CALM ? t->timing.heartbeat_ns : 0));
		if (due_ns <= t->now_ns && (next == NO_SLOT
		    || t->peer[slot].paths.round_ns < t->peer[next].paths.round_ns)) {
			next = slot;
			*ret_urge = urge;
		}
	}
	totem_timer_set(t, TIMER_PATHS, timer_ns);
	return next;
}

void
paths_turn(struct totem *t)
{
	enum path_urge urge;
	uint32_t slot;

	for (uint32_t i = 0; (slot = round_next(t, &urge)) != NO_SLOT && i < DOUBTS_MAX; i++) {
		struct paths *paths = &t->peer[slot].paths;

		if (urge != URGE_DOUBT)
			t->routing.gate_ns[urge] = t->now_ns
			    + paced_ns(t, urge == URGE_CALM ? CALM_NS : WATCH_NS) / 2;
		path_round_send(t, slot, /* sized= */ urge == URGE_CALM || paths->doubts_size);
		paths->doubted = paths->doubts_size = false;
	}
}

void
paths_on_token(struct totem *t)
{
	if (t->timer[TIMER_PATHS] <= t->now_ns + t->timing.heartbeat_ns)
		paths_turn(t);
}

/* With a single link there is nothing to choose, so a doubt is less urgent. */
void
paths_doubt(struct totem *t, uint32_t slot, bool of_size)
{
	struct paths *paths = &t->peer[slot].paths;
	const uint64_t pause_ns = links_are_several(route_links(t, slot))
	    ? paced_ns(t, 2 * DOUBT_NS) : t->timing.heartbeat_ns;

	paths->doubts_size |= of_size;
	if (slot == SELF || t->now_ns - paths->round_ns < ns_later(pause_ns,
	    LINE_SHARE * t->peer[slot].round_trips.least_ns))
		return;
	paths->doubted = true;
	totem_timer_set(t, TIMER_PATHS, t->now_ns);
}

/* A switch or a cable that fails takes the paths to the other members with it. */
void
paths_doubt_link(struct totem *t, uint32_t link)
{
	const struct ring *ring = totem_current(t);

	for (size_t i = 0; i < ring->member_count; i++)
		if (links_has(t->peer[ring->slot[i]].paths.usable, link))
			paths_doubt(t, ring->slot[i], /* of_size= */ false);
}

void
totem_paths_test(struct totem *t)
{
	const struct ring *ring = totem_current(t);

	for (size_t i = 0; i < ring->member_count && links_are_several(t->routing.open); i++)
		t->peer[ring->slot[i]].paths.doubted = true;
	totem_timer_set(t, TIMER_PATHS, t->now_ns);
}

/* A request does not say who asks.  The owner of the aru is the most likely one. */
void
paths_doubt_data(struct totem *t)
{
	const struct ring *ring = totem_current(t);
	const uint32_t slots[] = { peer_slot(t, t->order.token.aru_owner),
		ring->slot[t->routing.doubt_count % ring->member_count] };

	if (t->now_ns - t->routing.doubt_ns < paced_ns(t, DOUBT_NS))
		return;
	t->routing.doubt_ns = t->now_ns;
	t->routing.doubt_count++;
	for (size_t i = 0; i < 2; i++)
		if (slots[i] != NO_SLOT)
			paths_doubt(t, slots[i], /* of_size= */ true);
}

/* Probes that were lost while the node was away say nothing about a path. */
void
paths_begin(struct totem *t, uint32_t slot)
{
	struct paths *paths = &t->peer[slot].paths;

	for (uint32_t link = 0; link < TOTEM_LINKS_MAX; link++) {
		paths->link[link].counts = false;
		paths->link[link].hold_ns = 0;
	}
	paths->answered = paths->round;
	paths->round_ns = 0;
	paths->closed = 0;
}

/* --- what the answers show --- */

/* A measurement begins with a loss, and is repeated until one has none. */
static void
loss_count(struct totem *t, uint32_t slot, uint32_t link, int32_t lost)
{
	struct paths *paths = &t->peer[slot].paths;
	struct path *path = &paths->link[link];
	const uint32_t rounds = path->answered - path->batch_from;

	if (path->batch_from == 0) {
		path->batch_from = lost > 0 ? path->answered - (uint32_t) lost : 0;
		path->batch_lost = lost;
		return;
	}
	path->batch_lost += lost;
	if (path->batch_lost >= (rounds < BATCH_ROUNDS / 10 ? LOSSY_COUNT / 2 : LOSSY_COUNT))
		paths->lossy |= (uint8_t) (1u << link);
	if (rounds < BATCH_ROUNDS)
		return;
	if (path->batch_lost >= LOSSY_COUNT) {
		const uint32_t permille = 1000 * (uint32_t) path->batch_lost / rounds;

		if (path->shown.loss_permille == 0)
			totem_notify_path(t, TOTEM_NOTICE_PATH_LOSSY, slot, link, permille);
		path->shown.loss_permille = permille;
	} else if (path->batch_lost <= 0) {
		if (path->shown.loss_permille != 0)
			totem_notify_path(t, TOTEM_NOTICE_PATH_SOUND, slot, link, 0);
		path->shown.loss_permille = 0;
		paths->lossy &= (uint8_t) ~(1u << link);
	}
	path->batch_from = links_has(paths->lossy, link) ? path->answered : 0;
	path->batch_lost = 0;
}

/* Version 0.1.0 does not count, so its lost answers look like lost probes. */
static void
path_hear(struct totem *t, uint32_t slot, const struct wire_path *answer)
{
	struct paths *paths = &t->peer[slot].paths;
	struct path *path = &paths->link[answer->link];
	const uint32_t lost = !t->peer[slot].paths.is_old ? answer->round - answer->count
	    : path->lost + (answer->round - path->answered - 1);
	const int32_t more = (int32_t) (lost - path->lost);
	const bool counts = path->counts && more > -(int32_t) BATCH_ROUNDS
	    && more < (int32_t) (answer->round - path->answered);
	/* A single outage is no measure of loss.  The time to return deals with it. */
	const bool outage = path->hold_ns == HOLD_NS && path->sound_ns < path->failed_ns
	    && path->misses >= MISSES;

	if (!counts || more > 0)
		path->sound_ns = t->now_ns;
	path->answered = answer->round;
	path->lost = lost;
	path->counts = true;
	path->misses = 0;
	paths->closed &= (uint8_t) ~(1u << answer->link);
	if (counts && !outage && !path->told_down && !t->peer[slot].paths.is_old)
		loss_count(t, slot, answer->link, more);
}

/* The answers of a process that was stopped are late, so a longer time counts only slowly. */
static void
path_time(struct totem *t, uint32_t slot, const struct wire_path *answer)
{
	struct paths *paths = &t->peer[slot].paths;
	struct path *path = &paths->link[answer->link];
	const uint64_t took_ns = US_NS * (uint32_t) (t->now_ns / US_NS - answer->sent_us) + 1;

	/* While the peer was stopped, no path missed anything. */
	for (uint32_t link = 0; link < TOTEM_LINKS_MAX
	    && took_ns > t->timing.heartbeat_ns + 2 * path->round_trip_ns; link++)
		paths->link[link].missed_ns = t->now_ns;
	if (path->round_trip_ns == 0 || took_ns < path->round_trip_ns)
		path->round_trip_ns = ns_sooner(took_ns, t->timing.heartbeat_ns);
	else if (answer->round == paths->round || !links_has(paths->usable, answer->link))
		path->round_trip_ns += ns_sooner(took_ns - path->round_trip_ns,
		    path->round_trip_ns + MS_NS) / 4;
	distance_shorten(t, slot, took_ns);
	detector_round_trip(t, &path->shown.round_trips, took_ns);
	if (seq_lt(paths->answered, answer->round))
		detector_round_trip(t, &t->peer[slot].round_trips, took_ns);
}

/* Another path has answered a round that this one has not. */
static void
path_miss(struct totem *t, uint32_t slot, uint32_t link)
{
	struct paths *paths = &t->peer[slot].paths;
	struct path *path = &paths->link[link];
	const uint64_t patience_ns = 2 * ns_later(paced_ns(t, DOUBT_NS), path->round_trip_ns);

	if (path->misses++ == 0)
		path->missed_ns = t->now_ns;
	if (path->misses == MISSES - 1 && links_has(paths->usable, link))
		paths_doubt_link(t, link);
	if (path->misses < MISSES || t->now_ns - path->missed_ns < patience_ns)
		return;
	if (links_has(paths->usable, link)) {
		paths->usable &= (uint8_t) ~(1u << link);
		if (t->now_ns - path->failed_ns > path->hold_ns + HOLD_MAX_NS)
			path->hold_ns = 0;
		path->hold_ns = ns_sooner(ns_later(2 * path->hold_ns, HOLD_NS), HOLD_MAX_NS);
		path->failed_ns = t->now_ns;
	}
	if (!path->told_down && t->now_ns - path->missed_ns >= paced_ns(t, DOWN_NS)) {
		path->told_down = true;
		path->shown.down_count++;
		totem_notify_path(t, TOTEM_NOTICE_PATH_DOWN, slot, link, paths->usable);
	}
}

/* The path has just answered. */
static void
path_return(struct totem *t, uint32_t slot, uint32_t link)
{
	struct paths *paths = &t->peer[slot].paths;
	struct path *path = &paths->link[link];

	if (paths->usable != 0 && t->now_ns - path->sound_ns < path->hold_ns)
		return;
	paths->usable |= (uint8_t) (1u << link);
	if (!path->told_down)
		return;
	path->told_down = false;
	path->shown.up_count++;
	totem_notify_path(t, TOTEM_NOTICE_PATH_UP, slot, link, 0);
}

void
paths_on_answer(struct totem *t, uint32_t slot, const struct wire_path *answer)
{
	struct paths *paths = &t->peer[slot].paths;
	const uint8_t links = route_links(t, slot), usable = paths->usable, lossy = paths->lossy;
	enum path_urge urge;

	if (!links_has(links, answer->link) || seq_lt(paths->round, answer->round)
	    || !seq_lt(paths->link[answer->link].answered, answer->round + answer->large))
		return;
	size_on_answer(t, slot, answer);
	if (answer->large)
		return;
	path_time(t, slot, answer);
	path_hear(t, slot, answer);
	path_return(t, slot, answer->link);
	for (uint32_t link = 0; links >> link != 0; link++)
		if (links_has(links, link) && link != answer->link
		    && seq_lt(paths->answered, answer->round))
			path_miss(t, slot, link);
	paths->answered = seq_max(paths->answered, answer->round);
	path_return(t, slot, answer->link);
	cs_assert(paths->usable != 0);	/* P2 */
	if (paths->usable != usable || paths->lossy != lossy) {
		totem_trace(t, TOTEM_TRACE_PATHS, t->peer[slot].node_id, paths->usable, links, 0);
		routes_choose(t);
	}
	(void) round_next(t, &urge);
}

struct totem_path
totem_path(const struct totem *t, uint32_t node_id, uint32_t link)
{
	const uint32_t slot = peer_slot(t, node_id);
	const struct paths *paths;
	struct totem_path shown = { .state = TOTEM_PATH_NONE };
	uint32_t newest = 0;
	bool several;

	if (slot == SELF && link < TOTEM_LINKS_MAX)
		shown.mtu = t->config.links.link[link].mtu;
	if (slot == NO_SLOT || slot == SELF || link >= TOTEM_LINKS_MAX)
		return shown;
	paths = &t->peer[slot].paths;
	shown = paths->link[link].shown;
	if (!links_has(t->routing.open, link) || !nodebits_has(&t->ring[t->installed].set, slot))
		return shown;
	shown.state = TOTEM_PATH_UNUSED;
	if (!links_has(route_links(t, slot), link))
		return shown;
	several = links_are_several(route_links(t, slot));
	for (uint32_t i = 0; i < TOTEM_LINKS_MAX; i++)
		newest = newest > paths->arrived[i].round[0] ? newest : paths->arrived[i].round[0];
	shown.state = paths->link[link].told_down || !(paths->link[link].answered != 0
	    || links_has(route_usable(t, slot), link)) ? TOTEM_PATH_DOWN : TOTEM_PATH_UP;
	shown.incoming = !several || newest - paths->arrived[link].round[0] < MISSES;
	shown.answers = paths->link[link].misses < MISSES;
	shown.in_use = links_has(t->config.links.mode == TOTEM_ROUND_ROBIN ? paths->usable
	    : paths->route, link);
	return shown;
}

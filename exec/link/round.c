/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Decides when probes are sent.  A *round* sends a probe over each path to one member.
 *
 *   calm    Each member gets a round each second, but this node begins only two in that time.  In a
 *           large ring it begins as many as reach all members within SWEEP_NS.
 *   watch   A path has lost probes, is about to return, or its size is searched.
 *   doubt   A frame was repeated, or a usable path owes an answer.
 */
#include "exec/link/internal.h"

#define LINE_SHARE	8u	/* round trips between two rounds, to leave a slow line to data */
#define SWEEP_NS	(6 * SEC_NS)

static const uint64_t interval_ns[URGE_COUNT] = {
	[URGE_CALM] = SEC_NS, [URGE_WATCH] = 20 * MS_NS, [URGE_DOUBT] = DOUBT_NS
};

static enum path_urge
path_urge(const struct routing *r, const struct paths *paths, uint32_t link)
{
	const struct path *path = &paths->link[link];
	const bool usable = links_has(paths->usable, link);
	const enum path_urge of_size = usable ? size_urge(r, &path->size, link) : URGE_CALM;

	if (bridge_is_alone(&paths->bridge))
		return URGE_CALM;
	if (of_size == URGE_DOUBT || (usable && path->answered != paths->round
	    && links_are_several(r->open)))
		return URGE_DOUBT;
	if (path->told_down && path->misses >= MISSES)
		return URGE_CALM;
	return !usable || path->batch_from != 0 ? URGE_WATCH : of_size;
}

/* Rounds that overlap do not measure the queue that they fill, but the detector does. */
static uint64_t
queued_ns(const struct routing *r, const struct paths *paths, uint64_t round_trip_ns)
{
	return ns_later(round_trip_ns, ns_sooner(r->heartbeat_ns,
	    ns_sooner(paths->answers.trip_ns, paths->answers.delay_ns)));
}

/* Returns how long after the last round this path wants the next one. */
static uint64_t
path_wait_ns(const struct routing *r, const struct paths *paths, uint32_t link, enum path_urge urge)
{
	const uint64_t round_trip_ns = queued_ns(r, paths, paths->link[link].round_trip_ns);
	const uint32_t silent = paths->round - paths->answered;
	uint64_t wait_ns = paced_ns(r, budget_wait_ns(r, interval_ns[urge]));

	/* All members may watch the same one, which must answer them all. */
	if (urge == URGE_WATCH && paths->link[link].batch_from != 0)
		wait_ns = ns_later(wait_ns, 2 * budget_sweep_ns(r));
	/* No path answers, so there is nothing to compare. */
	for (uint32_t i = MISSES; i < silent && wait_ns < r->heartbeat_ns; i++)
		wait_ns *= 2;
	return ns_later(wait_ns, (urge == URGE_DOUBT ? 2 : LINE_SHARE) * round_trip_ns);
}

static uint64_t
round_due_ns(const struct routing *r, const struct paths *paths, enum path_urge *ret_urge)
{
	const uint8_t links = r->open;
	uint64_t first_ns = NEVER;

	for (uint32_t link = 0; links >> link != 0; link++) {
		enum path_urge urge = path_urge(r, paths, link);
		uint64_t due_ns = paths->round_ns + path_wait_ns(r, paths, link, urge);

		due_ns = paths->doubted ? r->now_ns : ns_later(due_ns, r->gate_ns[urge]);
		if (links_has(links, link) && due_ns < first_ns) {
			first_ns = due_ns;
			*ret_urge = paths->doubted ? URGE_DOUBT : urge;
		}
	}
	return first_ns;
}

/* The timer of a calm round is late, so that the caller can begin it when it is awake anyway. */
struct paths *
round_next(const struct routing *r, enum path_urge *ret_urge, uint64_t *ret_timer_ns)
{
	const uint64_t routine_ns = budget_due_ns(r, RANK_ROUTINE);
	const uint64_t doubt_ns = budget_due_ns(r, RANK_DOUBT);
	struct paths *next = nullptr;

	*ret_timer_ns = NEVER;
	for (size_t i = 0; i < r->member_count; i++) {
		struct paths *paths = r->member[(r->first + i) % r->member_count];
		enum path_urge urge = URGE_DOUBT;
		uint64_t due_ns = round_due_ns(r, paths, &urge);

		due_ns = ns_later(due_ns, urge == URGE_DOUBT ? doubt_ns : routine_ns);
		*ret_timer_ns = ns_sooner(*ret_timer_ns, ns_later(due_ns, r->now_ns)
		    + (urge == URGE_CALM ? r->heartbeat_ns : 0));
		if (due_ns <= r->now_ns && (next == nullptr || paths->round_ns < next->round_ns)) {
			next = paths;
			*ret_urge = urge;
		}
	}
	return next;
}

/* A size that is searched is tested in each round.  The size in use is tested in calm rounds, and
 * after a doubt about it. */
struct path_round
path_round_begin(struct routing *r, struct paths *paths, enum path_urge urge)
{
	const bool sized = urge == URGE_CALM || paths->doubts_size;
	struct path_round round = { .links = r->open };

	if (urge != URGE_DOUBT)
		r->gate_ns[urge] = r->now_ns + paced_ns(r, ns_sooner(interval_ns[urge] / 2,
		    SWEEP_NS / (r->member_count + 1)));
	if (paths->bridge.via == 0)
		answers_ask(r, &paths->answers);
	paths->round_ns = r->now_ns;
	paths->doubted = paths->doubts_size = false;
	round.probe = (struct wire_path) { .nonce = paths->nonce, .round = ++paths->round,
	    .sent_us = (uint32_t) (r->now_ns / US_NS), .to = paths->node_id };
	for (uint32_t link = 0; round.links >> link != 0; link++) {
		struct path_size *size = &paths->link[link].size;

		if (!links_has(round.links, link))
			continue;
		if (sized || size_urge(r, size, link) != URGE_CALM)
			round.tested[link] = size_tested(r, size, link);
		round.raised[link] = size_raise(r, size, link);
	}
	return round;
}

/* With a single link there is nothing to choose, so a doubt is less urgent. */
bool
paths_doubt(const struct routing *r, struct paths *paths, bool of_size)
{
	const uint64_t pause_ns = links_are_several(r->open)
	    ? paced_ns(r, 2 * budget_wait_ns(r, DOUBT_NS)) : r->heartbeat_ns;

	paths->doubts_size |= of_size;
	if (r->now_ns - paths->round_ns < ns_later(pause_ns,
	    LINE_SHARE * queued_ns(r, paths, paths->round_trips.least_ns)))
		return false;
	paths->doubted = true;
	return true;
}

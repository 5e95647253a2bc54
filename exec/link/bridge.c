/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Compares the links to a peer with the path through a third node, the *bridge*.  These rounds also
 * serve nodes outside the ring, and go on while it changes.  None is sent without a doubt.
 *
 *   search   The first round takes only the links.  The next ones also try some bridges.
 *   carry    Only a bridge has answered.  Frames take both ways, until a link answers.
 *   dead     That has lasted for DOWN_NS.  The host sees it, and data takes only the bridge.
 *   return   The links answer again.  Frames take both ways, until they have lost no probe for 1 s.
 */
#include "exec/link/internal.h"

#define SEARCH_ROUNDS	8u	/* after so many without an answer, each one needs a doubt */
#define DEAD_MISSES	24u	/* so many that even a very lossy path is not called dead */
#define RETURN_ROUNDS	50u
#define WATCH_NS	(20 * MS_NS)
#define TRUST_NS	(50 * MS_NS)	/* in a link that has answered */
#define GATE_NODE_NS	(200 * US_NS)	/* for each node, between two rounds of searches */

static uint64_t
wait_ns(const struct routing *r, const struct paths *paths, uint64_t least_ns)
{
	const uint32_t link = (uint32_t) __builtin_ctz(r->open | 1u << (TOTEM_LINKS_MAX - 1));

	return ns_later(paced_ns(r, budget_wait_ns(r, least_ns)), (paths->bridge.via != 0 ? 3 : 2)
	    * ns_later(trip_estimate_ns(r, paths), paths->link[link].round_trip_ns));
}

void
bridge_doubt(const struct routing *r, struct paths *paths, uint64_t patience_ns)
{
	struct bridge *b = &paths->bridge;
	uint64_t at_ns = ns_later(r->now_ns + patience_ns + wait_ns(r, paths, DOUBT_NS),
	    b->trusted_ns);

	if (b->silent >= SEARCH_ROUNDS)
		at_ns = ns_later(at_ns, b->round_ns + 2 * r->heartbeat_ns);
	else if (b->silent > 0)
		return;
	b->doubt_ns = b->doubt_ns == 0 ? at_ns : ns_sooner(b->doubt_ns, at_ns);
}

/* Without a bridge, any answer proves the links. */
void
bridge_content(const struct routing *r, struct paths *paths)
{
	struct bridge *b = &paths->bridge;

	b->content_ns = r->now_ns;
	b->doubt_ns = 0;
	if (b->via == 0)
		b->next_ns = b->silent = 0;
}

/* The way back has probably failed too, so answers take that bridge at once. */
void
bridge_offer(const struct routing *r, struct paths *paths, uint32_t via, bool is_probe)
{
	struct bridge *b = &paths->bridge;

	b->hint = via;
	if (b->via != 0 ? b->silent < MISSES || b->via == via
	    : b->trusted_ns != 0 && r->now_ns < b->trusted_ns + (is_probe ? 0 : SEC_NS))
		return;
	b->via = via;
	/* Behind a long delay, the searches of both ends would keep restarting each other. */
	if (is_probe && b->round - seq_max(b->direct_round, b->via_round)
	    > SEARCH_ROUNDS + 2 * r->member_count) {
		b->next_ns = ns_sooner(b->next_ns != 0 ? b->next_ns : NEVER,
		    ns_later(r->now_ns, b->round_ns + r->heartbeat_ns));
		return;
	}
	b->silent = 0;
	b->next_ns = r->now_ns;
}

/* After a partition each node would search for many others, so searches wait for each other. */
uint64_t
bridge_due_ns(const struct routing *r, const struct bridge *b)
{
	const uint64_t due_ns = ns_sooner(b->doubt_ns != 0 ? b->doubt_ns : NEVER,
	    b->next_ns != 0 ? b->next_ns : NEVER);

	return due_ns == NEVER ? NEVER : ns_later(ns_later(due_ns, budget_due_ns(r, RANK_DOUBT)),
	    b->via != 0 && b->silent < MISSES ? 0 : r->search_gate_ns);
}

struct wire_path
bridge_round_begin(struct routing *r, struct paths *paths, bool is_member, size_t node_count)
{
	struct bridge *b = &paths->bridge;

	if (b->via == 0 || b->silent >= MISSES)
		r->search_gate_ns = r->now_ns + paced_ns(r, GATE_NODE_NS * node_count);
	b->round_ns = r->now_ns;
	b->doubt_ns = b->next_ns = 0;
	if (b->silent < SEARCH_ROUNDS)
		b->next_ns = r->now_ns + wait_ns(r, paths, DOUBT_NS << b->silent++ / 2);
	else if (!is_member || b->misses == 0)
		b->via = b->told = b->misses = 0;
	else
		b->next_ns = r->now_ns + wait_ns(r, paths, SEC_NS);
	paths_count(r, paths);
	return (struct wire_path) { .nonce = paths->nonce, .round = ++b->round,
	    .sent_us = (uint32_t) (r->now_ns / US_NS), .to = paths->node_id };
}

/* The trust outlasts the frames that are still on a bridge.  Otherwise they would begin a search at
 * the other end, and its frames one here. */
static void
links_hear(const struct routing *r, struct bridge *b, const struct wire_path *answer)
{
	const uint64_t took_ns = US_NS * (uint32_t) (r->now_ns / US_NS - answer->sent_us);

	b->sound = answer->round == b->direct_round + 1 ? b->sound + 1 : 1;
	b->direct_round = answer->round;
	b->misses = b->told != 0 && b->sound < RETURN_ROUNDS;
	if (b->misses > 0)
		return;
	b->via = b->told = b->hint = 0;
	b->trusted_ns = r->now_ns + paced_ns(r, TRUST_NS) + 3 * ns_sooner(took_ns, SEC_NS);
}

static void
links_miss(const struct routing *r, struct paths *paths)
{
	struct bridge *b = &paths->bridge;

	if (b->misses++ == 0)
		b->missed_ns = r->now_ns;
	if (b->misses < DEAD_MISSES || r->now_ns - b->missed_ns < paced_ns(r, DOWN_NS))
		return;
	/* An outage is no measure of loss. */
	for (uint32_t link = 0; link < TOTEM_LINKS_MAX; link++)
		paths->link[link].counts = false;
	b->told = b->via;
}

bool
bridge_is_alone(const struct bridge *b)
{
	return b->told != 0 && b->misses >= DEAD_MISSES;
}

/* The first bridge that answers a round is taken, unless ours has answered the one before. */
void
bridge_on_answer(struct routing *r, struct paths *paths, const struct wire_path *answer)
{
	struct bridge *b = &paths->bridge;

	if (seq_lt(b->round, answer->round) || !seq_lt(b->direct_round, answer->round))
		return;
	if (answer->via == 0) {
		links_hear(r, b, answer);
	} else if (seq_lt(b->via_round + (b->via != 0 && b->via != answer->via), answer->round)) {
		if (b->via != answer->via)
			r->search_gate_ns = 0;
		/* If the bridge loses rounds too, one of the two ends may be lossy. */
		if (b->told == 0 && answer->round - b->via_round > 2)
			b->misses = 0;
		b->via = r->last_via = answer->via;
		b->via_round = answer->round;
		b->bytes = answer->size > TOTEM_FRAME_BYTES_NARROW ? answer->size
		    : TOTEM_FRAME_BYTES_NARROW;
		links_miss(r, paths);
	} else {
		return;
	}
	cs_assert(b->via != 0 || (b->misses == 0 && b->told == 0));
	paths_count(r, paths);
	b->silent = 0;
	b->next_ns = r->now_ns + wait_ns(r, paths, bridge_is_alone(b) ? SEC_NS : WATCH_NS);
	bridge_content(r, paths);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Keeps the failure detector's state of each peer, and offers the few facts that other files need.
 */
#include <stdlib.h>

#include "exec/totem/detector/private.h"

struct watch *
watches_new(void)
{
	return calloc(TOTEM_NODES_MAX, sizeof(struct watch));
}

void
watch_move(struct totem *t, uint32_t from, uint32_t to)
{
	t->watch[to] = t->watch[from];
	memset(&t->watch[from], 0, sizeof t->watch[from]);
}

/* The deadline that other nodes name may be that of the peer's earlier daemon. */
void
watch_on_first_frame(struct totem *t, uint32_t slot)
{
	t->watch[slot].cleared_ns = t->now_ns;
}

void
watch_on_token(struct totem *t, uint32_t slot, uint64_t counter)
{
	t->watch[slot].receipt.received_counter = counter;
}

/* The latest probes count as lost only when their answers can no longer be on their way. */
static uint32_t
loss_percent(const struct totem *t, const struct answers *answers, uint64_t round_trip_ns)
{
	const uint32_t asked = most(least(answers->count, ANSWERS_KEPT), 1);
	const bool is_overdue = answers->owed_ns != 0
	    && t->now_ns > answers->owed_ns + 2 * round_trip_ns + QUICK_NS / 4;
	const uint32_t lost = is_overdue ? (uint32_t) __builtin_popcountll(answers->missed)
	    : answers_lost(answers, UINT64_MAX);

	return least(100 * lost / asked, 100);
}

struct totem_reason
watch_reason(const struct totem *t, uint32_t slot, struct totem_reason reason)
{
	const struct paths *paths = &t->peer[slot].paths;

	if (reason.observer_id == 0)
		reason.observer_id = t->config.node_id;
	reason.round_trip_ns = ns_later(paths->answers.steady_ns, paths->distance.round_trip_ns);
	reason.loss_percent = loss_percent(t, &paths->answers, reason.round_trip_ns);
	return reason;
}

void
watch_on_verdict(struct totem *t, uint32_t slot, struct exclusion why)
{
	t->watch[slot].exclusion = watch_reason(t, slot, (struct totem_reason) { .rule = why.rule,
	    .observer_id = why.observer_id, .lasted_ns = why.lasted_ns, .limit_ns = why.limit_ns });
}

uint64_t
watch_confirmed_ns(const struct totem *t, uint32_t slot)
{
	return t->watch[slot].confirmed_ns;
}

uint64_t
watch_asked_ns(const struct totem *t, uint32_t slot)
{
	return t->watch[slot].asked_ns;
}

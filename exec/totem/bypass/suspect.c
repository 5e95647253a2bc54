/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Finds the member that holds the token up.  While the token is late, this node polls all members.
 * One is the suspect if it alone is silent, or alone loses many polls.  A sick node misses the
 * answers of all others, so it names nobody and stops nobody.  The order does not depend on any of
 * these numbers.
 */
#include "exec/totem/internal.h"

#define POLL_NS		(4 * MS_NS)
#define POLL_NODE_NS	(100 * US_NS)	/* for each member, after a poll of any node */
#define SILENT_NS	(25 * MS_NS)
#define TURN_NS		(10 * MS_NS)	/* a member that has returned may lose polls so long */
#define RECENT		0xfu		/* the polls that show whether the others answer */
#define LATELY		0xffu		/* those that show whether a loss goes on */
#define LOSSY_COUNT	8u		/* of 64 polls, and so many times more than any other */
#define FORGET_NS	(10 * SEC_NS)

static uint32_t
misses(const struct totem *t, size_t index, uint64_t which)
{
	return (uint32_t) __builtin_popcountll(t->bypass.polls.missed[index] & which);
}

/* Whether this member has missed `times` more of these polls than any other one. */
static bool
stands_out(const struct totem *t, size_t index, uint64_t which, uint32_t times)
{
	for (size_t i = 0; i < t->ring[t->installed].member_count; i++)
		if (i != index && times * misses(t, i, which) > misses(t, index, which))
			return false;
	return true;
}

static bool
is_suspect(const struct totem *t, size_t index)
{
	const struct polls *polls = &t->bypass.polls;
	const bool is_urgent = t->now_ns >= polls->late_ns + circuit_wait_ns(t, SILENT_NS, 3);

	if (polls->silent_ns[index] != 0 && polls->sent_ns >= polls->late_ns
	    && t->now_ns >= ns_later(polls->silent_ns[index], polls->late_ns)
	    + circuit_wait_ns(t, SILENT_NS, 3) && stands_out(t, index, RECENT, 3))
		return true;
	return t->now_ns >= t->bypass.back_ns + circuit_wait_ns(t, TURN_NS, 4)
	    && t->now_ns <= polls->sent_ns + FORGET_NS && misses(t, index, LATELY) > 0
	    && misses(t, index, UINT64_MAX) >= (is_urgent ? LOSSY_COUNT / 2 : LOSSY_COUNT)
	    && stands_out(t, index, UINT64_MAX, LOSSY_COUNT);
}

/* A vote whose coordinator has failed must be finished, if need be with all members. */
static void
judge(struct totem *t)
{
	const struct ring *ring = totem_installed(t);
	const struct bypass *b = &t->bypass;
	const bool stopped = b->vote.promised != 0;
	/* When all paths lose packets, no single poll may get all answers. */
	const uint64_t needed = t->now_ns < b->vote.until_ns + 4 * SILENT_NS ? 1 : RECENT;
	uint8_t suspect = WIRE_NOBODY;
	size_t silent = 0;

	for (size_t i = 0; i < ring->member_count; i++) {
		silent += (b->polls.missed[i] & needed) == needed;
		if (is_suspect(t, i))
			suspect = (uint8_t) i;
	}
	if (stopped ? t->now_ns >= b->vote.until_ns && (silent == 0 || suspect != WIRE_NOBODY)
	    : suspect != WIRE_NOBODY && suspect != ring->out && nodebits_has(&b->spare, suspect)
	    && nodebits_count(&b->knowing) == ring->member_count)	/* B6 */
		vote_begin(t, suspect);
}

static void
poll_send(struct totem *t)
{
	const struct ring *ring = totem_installed(t);
	struct polls *polls = &t->bypass.polls;
	const struct wire_report report = report_of(t, WIRE_POLL, ++polls->number);

	for (size_t i = 0; i < ring->member_count; i++) {
		if (t->now_ns > polls->sent_ns + FORGET_NS)
			polls->missed[i] = 0;
		polls->missed[i] = polls->missed[i] << 1 | (i != ring->my_index);
		if (polls->silent_ns[i] == 0 && i != ring->my_index)
			polls->silent_ns[i] = t->now_ns;
	}
	polls->sent_ns = t->now_ns;
	polls->next_ns = t->now_ns + 2 * POLL_NODE_NS * ring->member_count
	    + circuit_wait_ns(t, POLL_NS, 2);
	report_send_all(t, &report, (struct nodebits) { { 0, 0 } });
}

/* In a stall that no bypass can end, the polls become rare. */
void
suspect_timer(struct totem *t)
{
	const struct polls *polls = &t->bypass.polls;

	if (t->state != TOTEM_OPERATIONAL || t->now_ns < polls->late_ns)
		return;
	if (t->now_ns >= polls->sent_ns + circuit_wait_ns(t, POLL_NS, 2))
		judge(t);
	if (t->now_ns >= polls->next_ns)
		poll_send(t);
	totem_timer_set(t, TIMER_SUSPECT, ns_later(t->now_ns + (t->now_ns - polls->late_ns) / 8,
	    ns_sooner(polls->next_ns, t->now_ns + circuit_wait_ns(t, POLL_NS, 2))));
}

/* The polls of others delay ours, so that their sum does not grow with the number of senders.  A
 * late answer counts, because a bypass does not help a slow member. */
void
suspect_on_report(struct totem *t, size_t from, const struct wire_report *report)
{
	struct polls *polls = &t->bypass.polls;
	const uint64_t share_ns = POLL_NODE_NS * totem_installed(t)->member_count;
	const uint32_t age = polls->number - report->number;

	if (report->kind == WIRE_POLL && polls->next_ns < t->now_ns + SILENT_NS + share_ns)
		polls->next_ns = ns_later(polls->next_ns, t->now_ns) + share_ns;
	if (report->kind != WIRE_POLLED || age >= 64)
		return;
	polls->missed[from] &= ~(UINT64_C(1) << age);
	polls->silent_ns[from] = 0;
}

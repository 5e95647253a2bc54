/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * V11, total order: the places of the messages in a ring only grow, and every process delivers the
 * messages in this order.  In the regular configuration it leaves out none.  In the transitional
 * configuration it leaves out only messages of senders that do not move along, and after the first
 * gap it delivers no more messages of these senders.
 *
 * There is an exception.  A process that acknowledged an earlier recovery from the same ring must
 * also deliver the messages of its partners in that recovery, even if they do not move along now.
 *
 * All processes end a term at the same cut.  No message above it is delivered in the regular
 * configuration, and one that its origin will send again is delivered nowhere.
 */
#include <inttypes.h>

#include "exec/base/seq.h"
#include "test/sim/checks/check.h"
#include "test/support/tally.h"

static void
v11_originate(struct check *check, const struct event *event)
{
	const struct history *h = check->history;
	const struct period *period = history_period(h, event->proc);
	const struct ring *ring;
	const struct message *last = nullptr;
	int32_t step;

	if (period == nullptr || event->message == NONE)
		return;
	ring = &h->ring[period->ring];
	for (size_t i = ring->order_count; i-- > 0 && last == nullptr;)
		last = history_placed(h, period->ring, i, period->term);
	if (last == nullptr)
		return;
	step = seq_diff(event->seq, last->seq);
	CHECKED("V11 places grow");
	if (step < 0 || (step == 0 && last->origin != event->proc))
		check_fail(check, V11_TOTAL, "%s takes place %" PRIu32 " in %s after %s took %"
		    PRIu32, check_message(h, event->message), event->seq,
		    check_ring(h, period->ring),
		    check_message(h, ring->order[last->order]), last->seq);
}

static void
v11_term(struct check *check, const struct event *event)
{
	const struct history *h = check->history;
	const struct period *period = history_period(h, event->proc);
	const struct ring *ring = &h->ring[period->ring];

	CHECKED("V11 a term has one cut");
	if (period->term < ring->cut_count && ring->cut[period->term] != event->seq)
		check_fail(check, V11_TOTAL, "%s has another cut", check_proc(h, event->proc));
	for (size_t i = ring->order_count; i-- > 0;) {
		const struct message *m = history_placed(h, period->ring, i, period->term);

		if (m != nullptr && seq_le(m->seq, event->seq))
			return;
		if (m != nullptr
		    && (m->origin == event->proc ? m->delivered_count > 0 : m->regular))
			check_fail(check, V11_TOTAL, "%s cuts off %s, which was delivered",
			    check_proc(h, event->proc), check_message(h, ring->order[i]));
	}
}

/* Whether there was an earlier attempt to recover from this ring, and this origin took part in
 * one. */
static bool
v11_owed(const struct history *h, const struct move *move, uint32_t ring, uint32_t origin)
{
	const struct period *theirs = history_period_in(h, origin, ring), *period;

	if (theirs == nullptr || theirs->recoveries == 0)
		return false;
	for (size_t i = 0; i < move->member_count; i++) {
		period = history_period_in(h, move->member[i], ring);
		if (period != nullptr && period->recoveries > 1)
			return EXCUSED("V11 messages are owed from an earlier recovery");
	}
	return false;
}

/* The process leaves out the messages from `first` to `end` - 1 in the ring's order. */
static void
v11_skips(struct check *check, uint32_t proc, const struct period *period, uint32_t first,
    size_t end)
{
	const struct history *h = check->history;
	const struct ring *ring = &h->ring[period->ring];
	const struct move *move = period->move == NONE ? nullptr : &h->move[period->move];

	for (size_t i = first; i < end; i++) {
		const struct message *m = history_placed(h, period->ring, i, period->term);

		if (m == nullptr)
			continue;
		CHECKED("V11 a message is left out");
		if (move == nullptr)
			check_fail(check, V11_TOTAL, "%s leaves out %s in the regular %s",
			    check_proc(h, proc), check_message(h, ring->order[i]),
			    check_ring(h, period->ring));
		else if (procs_have(move->member, move->member_count, m->origin))
			check_fail(check, V11_TOTAL, "%s leaves out %s, whose sender comes along"
			    " from %s", check_proc(h, proc), check_message(h, ring->order[i]),
			    check_ring(h, period->ring));
	}
}

static void
v11_deliver(struct check *check, const struct event *event)
{
	const struct history *h = check->history;
	const struct period *period = history_period(h, event->proc);
	const struct message *m;
	const struct move *move;

	if (event->message == NONE || period == nullptr)
		return;
	m = &h->message[event->message];
	if (m->ring != period->ring)
		return;
	if (history_placed(h, m->ring, m->order, period->term) == nullptr || (period->move == NONE
	    && history_placed(h, m->ring, m->order, h->ring[m->ring].cut_count) == nullptr))
		check_fail(check, V11_TOTAL, "%s delivers %s, which has no place in its term",
		    check_proc(h, event->proc), check_message(h, event->message));
	CHECKED("V11 total order");
	if (m->order < period->order_next) {
		check_fail(check, V11_TOTAL, "%s delivers %s too late: the order of %s is past it",
		    check_proc(h, event->proc), check_message(h, event->message),
		    check_ring(h, period->ring));
		return;
	}
	v11_skips(check, event->proc, period, period->order_next, m->order);
	if (period->move == NONE || (!period->skipped && m->order == history_next(h, period)))
		return;
	move = &h->move[period->move];
	if (!procs_have(move->member, move->member_count, m->origin)
	    && !v11_owed(h, move, period->ring, m->origin))
		check_fail(check, V11_TOTAL, "%s delivers %s behind a gap, but its sender does not"
		    " come along from %s", check_proc(h, event->proc),
		    check_message(h, event->message), check_ring(h, period->ring));
}

static void
v11_event(struct check *check, const struct event *event)
{
	const struct history *h = check->history;
	const struct period *period;

	if (event->kind == EVENT_ORIGINATE)
		v11_originate(check, event);
	if (event->kind == EVENT_TERM)
		v11_term(check, event);
	if (event->kind == EVENT_DELIVER)
		v11_deliver(check, event);
	if (event->kind != EVENT_REGULAR)
		return;
	period = history_period(h, event->proc);
	if (period != nullptr && period->move != NONE)
		v11_skips(check, event->proc, period, period->order_next,
		    h->ring[period->ring].order_count);
}

const struct checker check_v11_total = {
	.property = V11_TOTAL, .name = "total order", .event = v11_event,
};

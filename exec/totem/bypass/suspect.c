/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Finds the member that holds the token up.  While the token is late, this node polls its two
 * neighbours, and judges its successor by the record of its answers.  Silence counts only when
 * all others answer.  So a sick node stops nobody, and neither does a delay that hits all.  The
 * order does not depend on any of these numbers.
 */
#include "exec/totem/internal.h"

#define POLL_NS		(4 * MS_NS)
#define SILENT_NS	(25 * MS_NS)
#define TURN_NS		(10 * MS_NS)	/* a member that has returned may lose polls so long */

/* A member that answers late is not silent, and neither is one whose line still carries frames. */
static uint64_t
silent_from_ns(const struct totem *t, const struct answers *its)
{
	const struct polls *polls = &t->bypass.polls;
	const uint64_t moved_ns = ns_later(polls->moved_ns, polls->late_ns);

	return its->owed_ns == 0 ? NEVER : ns_later(its->owed_ns, moved_ns) + 2 * its->delay_ns
	    + (moved_ns - polls->late_ns) / 2 + circuit_wait_ns(t, SILENT_NS, 2);
}

static bool
is_lossy(const struct totem *t, size_t index)
{
	const uint64_t urgent_ns = t->bypass.polls.late_ns + circuit_wait_ns(t, SILENT_NS, 2);

	return t->now_ns >= t->bypass.back_ns + circuit_wait_ns(t, TURN_NS, 4)
	    && answers_lose_alone(&t->routing, answers_of(t, index), t->now_ns >= urgent_ns);
}

/* Returns the members that have not answered since then, and the longest delay of the others. */
static struct nodebits
unheard_find(const struct totem *t, uint64_t since_ns, uint64_t *ret_delay_ns)
{
	struct nodebits unheard = { { 0, 0 } };

	*ret_delay_ns = 0;
	for (size_t i = 0; i < t->ours->member_count; i++)
		if (answers_of(t, i)->heard_ns >= since_ns)
			*ret_delay_ns = ns_later(*ret_delay_ns, answers_of(t, i)->delay_ns);
		else if (i != t->ours->my_index)
			nodebits_add(&unheard, i);
	return unheard;
}

/* A vote whose coordinator has failed must be finished, without any one member or with all.
 * Returns the members whose answers the verdict needs. */
static struct nodebits
judge(struct totem *t, size_t suspect, size_t witness, uint64_t next_ns)
{
	const struct bypass *b = &t->bypass;
	const bool stopped = b->vote.promised != 0;
	uint64_t delay_ns, from_ns;
	const struct nodebits none = { { 0, 0 } }, unheard = unheard_find(t,
	    stopped ? b->vote.until_ns : b->polls.late_ns, &delay_ns);

	for (size_t i = 0; i < t->ours->member_count && stopped; i++)
		if (nodebits_has(&unheard, i))
			suspect = i;
	from_ns = silent_from_ns(t, answers_of(t, suspect));
	if (stopped ? t->now_ns < b->vote.until_ns
	    : !b->consents || !nodebits_has(&b->spare, suspect))
		return none;
	if ((stopped || nodebits_count(&b->knowing) == t->ours->member_count)	/* B6 */
	    && (is_lossy(t, suspect) || (from_ns != NEVER && t->now_ns >= from_ns + 2 * delay_ns
	    && nodebits_count(&unheard) == nodebits_has(&unheard, suspect))))
		vote_begin(t, (uint8_t) suspect);
	else if (stopped && nodebits_empty(&unheard))
		vote_begin(t, WIRE_NOBODY);
	return stopped || (from_ns <= next_ns && !nodebits_has(&unheard, witness)) ? unheard : none;
}

/* A loss needs many polls to be measured.  In a stall that no bypass can end, and beside a slow
 * member, they become rare. */
void
suspect_timer(struct totem *t)
{
	struct polls *polls = &t->bypass.polls;
	struct wire_report poll;
	struct nodebits needed;
	size_t next, before;
	uint64_t wait_ns;

	if (t->state != TOTEM_OPERATIONAL || t->now_ns < polls->late_ns)
		return;
	next = ring_next(t->ours);
	before = (t->ours->my_index + t->ours->member_count - 1) % t->ours->member_count;
	wait_ns = ns_later(circuit_wait_ns(t, answers_lost(answers_of(t, next), LAST_ASKED) > 0
	    ? POLL_NS / 4 : POLL_NS, 1), (t->now_ns - polls->late_ns) / 8)
	    + ns_sooner(answers_of(t, next)->delay_ns, SEC_NS) / 4;
	if (polls->high != t->ours->store.high)
		polls->moved_ns = t->now_ns;
	polls->high = t->ours->store.high;
	needed = judge(t, next, before, t->now_ns + wait_ns);
	poll = report_of(t, WIRE_POLL, (uint32_t) (t->now_ns / US_NS));
	for (size_t i = 0; i < t->ours->member_count; i++) {
		if (i != next && i != before && !nodebits_has(&needed, i))
			continue;
		answers_ask(&t->routing, answers_of(t, i));
		budget_spend(&t->routing, t->routing.open, RANK_POLL);
		(void) report_send(t, &poll, i);
	}
	t->timer[TIMER_SUSPECT] = ns_later(t->now_ns + wait_ns,
	    budget_due_ns(&t->routing, RANK_POLL));
}

void
suspect_on_report(struct totem *t, size_t from, const struct wire_report *report)
{
	struct polls *polls = &t->bypass.polls;

	if (report->kind == WIRE_POLLED)
		answers_take(&t->routing, answers_of(t, from), report->number);
	if (from == ring_next(t->ours) && report->aru != polls->next_aru) {
		polls->next_aru = report->aru;
		polls->moved_ns = t->now_ns;
	}
}

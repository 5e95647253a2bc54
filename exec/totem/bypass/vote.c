/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The members agree on the end of a term by single-decree Paxos (Lamport: "Paxos made simple").
 *
 *	STOP		coordinator to all: a ballot
 *	STOPPED		the member's frames; it takes no more frames or tokens in this term (B2)
 *	CUT		the value, after the answers of all members but one (B3)
 *	ACCEPTED	two acceptances decide, because they meet each set of all but one (B4)
 */
#include "exec/totem/internal.h"

#define BALLOT_NS	(25 * MS_NS)	/* to twice as long, before another one begins */
#define DOUBLINGS_MAX	7u		/* of that time, because a slow member may be needed */

static void
stop(struct totem *t, uint32_t ballot)
{
	struct vote *vote = &t->bypass.vote;
	const uint64_t wait_ns = circuit_wait_ns(t,
	    BALLOT_NS << least(ballot / TOTEM_NODES_MAX / 2, DOUBLINGS_MAX), 6);

	cs_assert(ballot >= vote->promised && ballot != 0);
	if (ballot != vote->promised)
		vote->until_ns = t->now_ns + wait_ns + prng_below(&t->prng, wait_ns);
	vote->promised = ballot;
	order_stop(t);
	circuit_expect(t, circuit_wait_ns(t, BALLOT_NS, 6) / 2);
}

/* Each frame that another member may have delivered is below an aru, or still with its origin. */
static struct wire_report
stopped_of(const struct totem *t)
{
	const struct bypass *b = &t->bypass;
	struct wire_report report = report_of(t, WIRE_STOPPED, b->vote.promised);

	report.amount = b->vote.accepted;
	report.value = b->vote.value;
	if (b->consents)
		report.spare = b->spare;
	report.run_count = (uint8_t) b->own.run_count;
	memcpy(report.run, b->own.run, sizeof report.run);
	return report;
}

static void
answer_add(struct totem *t, size_t from, const struct wire_report *report)
{
	struct vote *vote = &t->bypass.vote;

	nodebits_add(&vote->answers, from);
	if (report->amount > vote->best) {
		vote->best = report->amount;
		vote->proposal = report->value;
	}
	if (from == vote->suspect) {
		vote->suspect_aru = report->aru;
		return;
	}
	vote->aru = seq_max(vote->aru, report->aru);
	vote->spare = nodebits_and(vote->spare, report->spare);
	memcpy(t->vote_run + vote->run_count, report->run,
	    report->run_count * sizeof report->run[0]);
	vote->run_count += report->run_count;
}

static uint32_t
union_end(const struct totem *t)
{
	uint32_t end = t->bypass.vote.aru, before;

	do {
		before = end;
		for (uint32_t i = 0; i < t->bypass.vote.run_count; i++)
			if (end + 1 - t->vote_run[i].first < t->vote_run[i].count)
				end = t->vote_run[i].first + t->vote_run[i].count - 1;
	} while (end != before);
	return end;
}

/* Returns false while answers are missing. */
static bool
proposal_find(struct totem *t)
{
	struct vote *vote = &t->bypass.vote;
	const size_t missing = t->ours->member_count - nodebits_count(&vote->answers);
	const bool spares = vote->suspect != WIRE_NOBODY
	    && nodebits_has(&vote->spare, vote->suspect);

	if (vote->best != 0)
		return missing <= 1;
	if (missing > (size_t) (spares && !nodebits_has(&vote->answers, vote->suspect)))
		return false;
	vote->proposal = (struct wire_cut) {
		.seq = spares ? union_end(t) : seq_max(union_end(t), vote->suspect_aru),
		.out = spares ? vote->suspect : WIRE_NOBODY, .starter = (uint8_t) t->ours->my_index,
		.ready = !nodebits_empty(&vote->spare),
	};
	return true;
}

void
vote_timer(struct totem *t)
{
	const struct vote *vote = &t->bypass.vote;
	struct wire_report report = report_of(t, vote->proposed ? WIRE_CUT : WIRE_STOP,
	    vote->ballot);

	if (vote->ballot == 0 || vote->ballot != vote->promised || t->now_ns >= vote->until_ns)
		return;
	report.value = vote->proposal;
	report_send_all(t, &report, vote->answers);
	t->timer[TIMER_VOTE] = t->now_ns + circuit_wait_ns(t, REPEAT_NS, 2);
}

void
vote_begin(struct totem *t, uint8_t suspect)
{
	struct vote *vote = &t->bypass.vote;
	const uint32_t round = most(vote->promised, vote->highest) / TOTEM_NODES_MAX + 1;
	struct wire_report own;

	cs_assert(suspect != t->ours->my_index);
	*vote = (struct vote) {
		.promised = vote->promised, .accepted = vote->accepted, .value = vote->value,
		.ballot = round * TOTEM_NODES_MAX + (uint32_t) t->ours->my_index,
		.suspect = suspect, .spare = t->bypass.spare,
		.aru = t->ours->store.aru, .suspect_aru = t->ours->store.aru,
	};
	stop(t, vote->ballot);
	own = stopped_of(t);
	answer_add(t, t->ours->my_index, &own);
	vote_timer(t);
}

static void
on_stopped(struct totem *t, size_t from, const struct wire_report *report)
{
	struct vote *vote = &t->bypass.vote;

	if (vote->proposed || vote->ballot != vote->promised || nodebits_has(&vote->answers, from))
		return;
	answer_add(t, from, report);
	if (!proposal_find(t))
		return;
	vote->proposed = true;
	vote->accepted = vote->ballot;
	vote->value = vote->proposal;
	vote->until_ns = ns_later(vote->until_ns, t->now_ns + circuit_wait_ns(t, BALLOT_NS, 2));
	memset(&vote->answers, 0, sizeof vote->answers);
	vote_timer(t);
}

bool
vote_on_report(struct totem *t, size_t from, const struct wire_report *report)
{
	struct vote *vote = &t->bypass.vote;
	const bool is_ours = report->number == vote->ballot && vote->ballot != 0;
	struct wire_report answer;

	vote->highest = most(vote->highest, report->promised);
	if (report->kind == WIRE_STOPPED && is_ours)
		on_stopped(t, from, report);
	if ((report->kind == WIRE_STOP || report->kind == WIRE_CUT)
	    && report->number == report->promised && report->number >= most(vote->promised, 1)) {
		stop(t, report->number);
		answer = stopped_of(t);
		if (report->kind == WIRE_CUT) {
			vote->accepted = report->number;
			vote->value = report->value;
			answer = report_of(t, WIRE_ACCEPTED, report->number);
		}
		(void) report_send(t, &answer, from);
	}
	return report->kind == WIRE_ACCEPTED && is_ours && vote->proposed;
}

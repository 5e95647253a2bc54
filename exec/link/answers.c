/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The record of a peer's answers, and the budget for asking.  Polls, rounds of paths and the probes
 * of the detector and of health.c all count, because each answer repeats the time of its question.
 */
#include "exec/link/internal.h"

#define DATAGRAM_PAIR_NS	1750u	/* the price of a datagram, for each pair of members */
#define PRICE_MEMBERS_MAX	64u	/* which makes 140 datagrams a second */
#define BURST_NS		(20 * MS_NS)
#define FEW_RUN			4u
#define OUTAGE_RUN		8u	/* Random loss rarely hits more questions in a row. */
#define FEW_LEAD		10u
#define WORSE_LEAD		8
#define STANDING_FACTOR		3u
#define SLOW_NS			(100 * MS_NS)
#define FAR_NS			(400 * MS_NS)
#define SHARE_ANSWERS		16u	/* over which gap_share is smoothed */
#define SHAKY_SHARE		400u
#define FAR_SHARE_ANSWERS	64u
#define FAR_SHAKY_SHARE		333u
#define DOUBT_ANSWERS		2u
#define UNDER_WAY		0xffffu	/* so many open questions distort the count of losses */
#define LOSSY_GAPS		4
#define LOSSY_POINTS		48u
#define LOSSY_ANSWERS		24u	/* in a row that leave points */
#define ALONE_COUNT		8u	/* of 64, and so many times more than any other */
#define QUEUED_NS		(10 * MS_NS)

void
answers_ask(const struct routing *r, struct answers *a)
{
	const uint32_t now_us = (uint32_t) (r->now_ns / US_NS);

	if (a->sent_us[a->count % ANSWERS_KEPT] == now_us)
		return;
	a->sent_us[++a->count % ANSWERS_KEPT] = now_us;
	a->missed = a->missed << 1 | 1;
	if (a->owed_ns == 0)
		a->owed_ns = r->now_ns;
}

/* A delay is common if the last other peer to answer had it too. */
void
answers_take(struct routing *r, struct answers *a, uint32_t sent_us)
{
	for (uint32_t age = 0; age < ANSWERS_KEPT && a->missed >> age != 0; age++)
		if (a->sent_us[(a->count - age) % ANSWERS_KEPT] == sent_us)
			a->missed &= ~(UINT64_C(1) << age);
	a->delay_ns = US_NS * (uint32_t) (r->now_ns / US_NS - sent_us);
	if (a != r->last) {
		r->other_ns = r->last != nullptr ? r->last->delay_ns : 0;
		r->last = a;
	}
	r->common_ns = (r->common_ns + ns_sooner(ns_sooner(a->delay_ns, r->other_ns),
	    4 * r->common_ns + MS_NS)) / 2;
	a->heard_ns = r->now_ns;
	a->owed_ns = 0;
}

uint64_t
answers_since(const struct answers *a, uint64_t from_ns)
{
	uint64_t which = 0;

	for (uint32_t age = 0; age < ANSWERS_KEPT && age < a->count && seq_le((uint32_t) (from_ns
	    / US_NS), a->sent_us[(a->count - age) % ANSWERS_KEPT]); age++)
		which = which << 1 | 1;
	return which;
}

/* The peer answers late, and our last question may still be in the same queue. */
bool
answers_are_queued(const struct routing *r, const struct answers *a)
{
	const uint32_t sent_us = a->sent_us[a->count % ANSWERS_KEPT];

	return a->delay_ns >= BURST_NS && US_NS * (uint32_t) (r->now_ns / US_NS - sent_us)
	    < ns_sooner(4 * a->delay_ns, 2 * SLOW_NS);
}

/* A question is lost only when a later one was answered, so no delay looks like a loss. */
uint32_t
answers_lost(const struct answers *a, uint64_t which)
{
	return (uint32_t) __builtin_popcountll(a->missed & (a->missed + 1) & which);
}

void
answers_distrust(struct answers *a)
{
	a->is_lossy = true;
	a->points = LOSSY_POINTS;
}

/* After a pause the old questions are answered together.  Behind a delay, the answers keep coming
 * while a question is on its way. */
static void
trip_take(const struct routing *r, struct answers *a, uint64_t sent_ns)
{
	if (r->now_ns >= a->burst_ns + BURST_NS) {
		a->burst_before_ns = a->burst_ns;
		a->burst_ns = r->now_ns;
	}
	a->trip_ns = r->now_ns - sent_ns;
	a->trip_until_ns = r->now_ns + a->trip_ns + r->silence_ns;
	a->steady_ns = a->burst_before_ns >= sent_ns ? a->trip_ns
	    : ns_sooner(a->trip_ns, a->steady_ns);
}

/* A far peer must show that it answers everything, because its losses are known late.  So its
 * record begins anew with its delay, as if some answers had followed a loss.  The delay of a queue
 * comes and goes, and is new only once. */
static void
share_take(const struct routing *r, struct answers *a, bool is_gap)
{
	if (a->steady_ns >= 2 * a->peak_ns + FAR_NS) {
		a->gap_share = 1000;
		a->weight = DOUBT_ANSWERS;
		a->gap_ns = r->now_ns;
	}
	a->peak_ns = ns_later(a->steady_ns, a->peak_ns - a->peak_ns / FAR_SHARE_ANSWERS);
	if (is_gap)
		a->gap_ns = r->now_ns;
	a->weight = a->steady_ns < FAR_NS ? SHARE_ANSWERS
	    : ns_sooner(a->weight + 1, FAR_SHARE_ANSWERS);
	a->gap_share = (a->gap_share * (a->weight - 1) + (is_gap ? 1000 : 0)) / a->weight;
}

bool
answers_delay_is_new(const struct answers *a)
{
	return a->steady_ns >= FAR_NS && a->weight < SHARE_ANSWERS;
}

/* A lucky series must not clear a peer that loses most probes. */
static uint64_t
loss_points(const struct answers *a)
{
	return a->is_lossy ? ANSWER_POINTS + 1 : answers_are_few(a) ? 2 : 1;
}

/* An exclusion rests only on the detector's probes, which take all ways and are answered in all
 * states.  A delay adds no points, and an outage few, however long it was.  A peer becomes lossy at
 * about 60 % of loss and stays so above 45 %, so that the members do not judge it by turns. */
void
answers_score(const struct routing *r, struct answers *a, uint64_t number, uint64_t sent_ns)
{
	cs_assert(number <= a->asked && sent_ns <= r->now_ns);
	if (number > a->answered) {
		const uint64_t lost = number - a->answered - 1;

		a->points += ns_sooner(lost, ANSWERS_GAP_POINTS) * loss_points(a);
		a->answered = number;
		trip_take(r, a, sent_ns);
		share_take(r, a, /* is_gap= */ lost > 0);
	}
	a->points -= ns_sooner(a->points, ANSWER_POINTS);
	if (a->points == 0) {
		a->is_lossy = false;
		a->sound_ns = ns_later(a->sound_ns, ns_sooner(sent_ns + a->steady_ns, r->now_ns));
		a->cost_ns = a->unsound_count = 0;
	} else if (++a->unsound_count == LOSSY_ANSWERS || a->points >= LOSSY_POINTS) {
		answers_distrust(a);
	}
}

/* How many of these questions the peer loses, unless it only had a few outages.  Those to a far
 * peer may all be under way, and then only the gaps between its answers tell. */
static uint32_t
loss_rate(const struct answers *a, uint64_t which)
{
	const bool has_gaps = __builtin_popcountll(a->missed & ~(a->missed >> 1)) >= LOSSY_GAPS;
	const uint32_t lost = has_gaps ? answers_lost(a, which) : 0;

	if ((~a->missed & UNDER_WAY) != 0)
		return lost;
	return (uint32_t) ns_later(lost, a->gap_share * ANSWERS_KEPT / 1000);
}

/* Returns the rate that counts against the peer.  A little loss must not make a past outage look
 * like a heavy loss, so only the beginning of each outage counts. */
static uint32_t
blamed_rate(const struct answers *a)
{
	uint64_t outages = a->missed;

	for (uint32_t run = 1; run <= OUTAGE_RUN; run++)
		outages &= a->missed >> run;
	return loss_rate(a, ~outages);
}

bool
answers_lack(const struct answers *a, uint32_t count)
{
	return loss_rate(a, UINT64_MAX) >= count;
}

bool
answers_are_mostly_lost(const struct answers *a)
{
	return blamed_rate(a) > ANSWERS_KEPT / 2;
}

/* Whether most of the last questions were lost.  An outage counts as a few of them. */
bool
answers_are_few(const struct answers *a)
{
	uint32_t lost = 0, answered = 0, run = 0;

	for (uint64_t missed = a->missed; missed != 0; missed >>= 1) {
		run = (missed & 1) != 0 ? run + 1 : 0;
		answered += run == 0;
		lost += run > 0 && run <= FEW_RUN && answered > 0;
	}
	return lost >= answered + FEW_LEAD;
}

enum grade
answers_grade(const struct answers *a, uint64_t since_ns, bool is_overdue)
{
	const uint64_t shaky_share = a->steady_ns < FAR_NS ? SHAKY_SHARE : FAR_SHAKY_SHARE;

	if (a->is_lossy)
		return GRADE_LOSSY;
	if (is_overdue)
		return a->points > 0 ? GRADE_LOSSY : GRADE_SILENT;
	if (a->gap_share >= shaky_share && a->gap_ns > since_ns)
		return GRADE_SHAKY;
	return a->steady_ns >= SLOW_NS ? GRADE_SLOW : GRADE_PROMPT;
}

bool
answer_was_prompt(const struct answers *a)
{
	return a->points == 0 && a->trip_ns < SLOW_NS;
}

bool
answers_were_slow(const struct answers *a)
{
	return a->peak_ns >= SLOW_NS;
}

bool
answers_are_scarce(const struct answers *a)
{
	return a->points > 0 || answers_lost(a, 0xffff) >= 6 || answers_lack(a, ANSWERS_KEPT / 4);
}

/* A node that was given up is not probed for a while, so its record may be old. */
bool
answers_stay_lossy(const struct routing *r, const struct answers *a)
{
	const uint64_t recent = answers_since(a, r->now_ns - ns_sooner(r->now_ns, 2 * SEC_NS));

	return a->is_lossy && answers_lack(a, ANSWERS_KEPT / 2 + 1)
	    && answers_lost(a, recent) > 1 + (uint32_t) __builtin_popcountll(recent) / 3;
}

/* For the bypass, which cannot wait for a grade.  It does not help against a full queue, which
 * shows in late answers. */
bool
answers_lose_alone(const struct routing *r, const struct answers *a, bool is_urgent)
{
	const uint32_t lost = answers_lost(a, UINT64_MAX);

	for (size_t i = 0; i < r->member_count; i++)
		if (&r->member[i]->answers != a && lost < ALONE_COUNT
		    * (uint32_t) __builtin_popcountll(r->member[i]->answers.missed >> 1))
			return false;
	return a->delay_ns <= QUEUED_NS + 2 * r->common_ns && answers_lost(a, LAST_ASKED) > 0
	    && lost >= ALONE_COUNT >> is_urgent;
}

bool
answers_are_worse(const struct answers *a, const struct answers *than)
{
	return __builtin_popcountll(a->missed) >= __builtin_popcountll(than->missed) + WORSE_LEAD;
}

/* Where the whole network loses or delays packets, only a peer that is far worse is to blame. */
bool
answers_stand_out(const struct answers *a, const struct answers *beside, enum grade grade)
{
	const uint32_t rate = grade == GRADE_SHAKY ? blamed_rate(a)
	    : (uint32_t) __builtin_popcountll(a->missed);

	if (grade == GRADE_SLOW)
		return a->steady_ns >= STANDING_FACTOR * beside->steady_ns;
	return rate >= STANDING_FACTOR * loss_rate(beside, UINT64_MAX);
}

/* --- the budget --- */

/* All members may ask all others, so the price grows with the square of their number. */
static uint64_t
datagram_ns(const struct routing *r)
{
	const uint64_t members = ns_sooner(r->member_count + 1, PRICE_MEMBERS_MAX);

	return DATAGRAM_PAIR_NS * members * members;
}

uint64_t
budget_sweep_ns(const struct routing *r)
{
	return r->member_count * 2 * links_count(r->open) * datagram_ns(r);
}

/* Among many members, some answer is always a little late, and asking again adds to a common
 * delay. */
uint64_t
budget_wait_ns(const struct routing *r, uint64_t least_ns)
{
	return ns_later(least_ns, budget_sweep_ns(r) / 32 + 2 * ns_sooner(r->common_ns,
	    budget_sweep_ns(r)));
}

uint64_t
budget_due_ns(const struct routing *r, enum budget_rank rank)
{
	return r->paid_ns - ns_sooner(r->paid_ns, rank * budget_sweep_ns(r));
}

/* The answer returns over all links.  The detector never waits, so the debt needs a limit. */
void
budget_spend(struct routing *r, uint8_t links, enum budget_rank rank)
{
	if (budget_due_ns(r, rank + 1) <= r->now_ns)
		r->paid_ns = ns_later(r->paid_ns, r->now_ns)
		    + (links_count(links) + links_count(r->open)) * datagram_ns(r);
}

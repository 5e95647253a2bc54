/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Takes REPORT frames, and begins the next term when one shows that it is decided (bypass.h).
 */
#include "exec/totem/internal.h"

static const struct nodebits nobody;

static bool
cut_is_possible(const struct ring *ring, const struct wire_cut *cut)
{
	return cut->starter < ring->member_count && cut->starter != cut->out
	    && (cut->out == WIRE_NOBODY || cut->out < ring->member_count)
	    && cut->seq - ring->line <= ring->store.limit;
}

/* B4: only the starter makes the token, and only once. */
static void
token_make(struct totem *t, const struct ring *ring, const struct wire_cut *cut)
{
	const struct wire_token token = {
		.ring = circuit_id(ring), .seq = cut->seq, .aru = ring->safe,
		.aru_owner = t->config.node_id, .keeper = t->config.node_id,
		.flags = WIRE_TOKEN_TERMS | (cut->out != WIRE_NOBODY ? WIRE_TOKEN_BYPASS : 0),
		.received = ring->safe, .trail = ring->safe, .quota = turn_quota(t, cut->seq),
		.ready = cut->ready ? (uint8_t) ring->member_count : 0,
	};

	order_on_token(t, &token);
}

/* B5 */
static void
term_begin(struct totem *t, struct wire_cut cut)
{
	struct bypass *b = &t->bypass;

	cs_assert(!b->fixed && (t->state == TOTEM_OPERATIONAL || t->state == TOTEM_GATHER));
	t->ours->term++;
	line_cut(t, cut.seq);
	order_restart(t, cut.seq);
	circuit_set(t, cut.out);
	turn_begin(t, cut.out);
	b->last = cut;
	b->term_ns = t->now_ns;
	b->token_ns = t->stats.token_last_ns;
	b->knowing = nobody;
	nodebits_add(&b->knowing, t->ours->my_index);
	memset(b->owed_ns, 0, sizeof b->owed_ns);
	memset(&b->vote, 0, sizeof b->vote);
	b->fetch = (struct fetch) { .aru = b->fetch.aru, .vain_count = b->fetch.vain_count };
	b->polls.late_ns = NEVER;
	t->stats.terms++;
	totem_trace(t, TOTEM_TRACE_TERM, totem_bypass(t).node_id, t->ours->term, cut.seq, 0);
	if (t->state != TOTEM_OPERATIONAL)
		return;
	if (cut.starter == t->ours->my_index)
		token_make(t, t->ours, &cut);
	else if (cut.out == t->ours->my_index)
		t->timer[TIMER_FETCH] = t->now_ns;
	else
		circuit_expect(t, 0);
}

/* B8: our answer in COMMIT would no longer be true, and after RECOVERY it is too late. */
static void
term_learn(struct totem *t, uint32_t slot, const struct wire_report *report)
{
	if (report->term != t->ours->term + 1 || t->bypass.fixed
	    || !cut_is_possible(t->ours, &report->last))
		return;
	if (t->state == TOTEM_COMMIT)
		gather_begin(t, TOTEM_CAUSE_JOIN, t->peer[slot].node_id);
	term_begin(t, report->last);
}

static void
knowledge_take(struct totem *t, size_t from, const struct wire_report *report)
{
	struct bypass *b = &t->bypass;
	const bool is_asked_for = report->kind == WIRE_PLAIN && b->asked_all_ns > b->term_ns;

	if (report->term + 1 == t->ours->term && (report->flags & WIRE_REPORT_FIXED) != 0)
		nodebits_add(&b->apart, from);
	if (report->term != t->ours->term)
		return;
	b->owed_ns[from] = 0;
	if (nodebits_count(&b->knowing) == t->ours->member_count)
		return;
	for (size_t i = 0; i < t->ours->member_count; i++) {
		const bool is_listed = is_asked_for && nodebits_has(&report->spare, i);

		if (i == from || is_listed || (report->flags & WIRE_REPORT_KNOWN) != 0)
			nodebits_add(&b->knowing, i);
	}
}

static void
decide(struct totem *t)
{
	struct wire_report report;

	if (!cut_is_possible(t->ours, &t->bypass.vote.proposal))
		return;
	term_begin(t, t->bypass.vote.proposal);
	report = report_of(t, WIRE_PLAIN, 0);
	report_send_all(t, &report, nobody);
}

/* The sender and this node run in the same term.  The bypassed member fetches frames until the
 * token itself shows that it is back. */
static void
report_handle(struct totem *t, size_t from, const struct wire_report *report)
{
	line_on_ack(t, report->aru);
	if ((report->flags & WIRE_REPORT_WHOLE) != 0 && t->ours->out != WIRE_NOBODY
	    && t->ours->out != t->ours->my_index)
		circuit_set(t, WIRE_NOBODY);
	if (report->kind == WIRE_FETCH) {
		const struct wire_report answer = report_of(t, WIRE_FETCHED, report->number);

		supply_send(t, from, report->run, report->run_count,
		    least(report->amount, FETCH_BUDGET_MAX));
		(void) report_send(t, &answer, from);
		if (from == t->ours->out && turn_on_request(t, report))
			rest_wake(t);
	} else if (report->kind == WIRE_FETCHED) {
		fetch_on_answer(t, report);
	} else if (vote_on_report(t, from, report)) {
		decide(t);
	}
}

enum totem_drop
term_on_report(struct totem *t, uint32_t slot, const uint8_t *body, size_t len)
{
	const struct ring *ring = t->ours;
	const uint8_t from = circuit_index(ring, slot);
	struct wire_report report, answer;

	if (!wire_report_get(body, len, &report))
		return TOTEM_DROP_MALFORMED;
	if (!ring->has_terms || from == WIRE_NOBODY || !wire_ring_id_equal(&report.ring, &ring->id))
		return TOTEM_DROP_STALE_RING;
	term_learn(t, slot, &report);
	knowledge_take(t, from, &report);
	if (report.kind == WIRE_TELL || report.kind == WIRE_POLL) {
		answer = report_of(t, report.kind == WIRE_POLL ? WIRE_POLLED : WIRE_PLAIN,
		    report.number);
		if (report.kind == WIRE_TELL)
			answer.spare = t->bypass.knowing;
		report_send(t, &answer, from)->overtakes = true;
	}
	suspect_on_report(t, from, &report);
	if (report.term != ring->term && report.kind != WIRE_PLAIN)
		report_term_tell(t, slot);
	if (t->state == TOTEM_GATHER)
		gather_evaluate(t);
	else if (t->state == TOTEM_OPERATIONAL && report.term == ring->term
	    && (report.flags & WIRE_REPORT_RUNNING) != 0)
		report_handle(t, from, &report);
	return TOTEM_ACCEPTED;
}

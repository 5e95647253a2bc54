/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Decides whether a member is excluded.  stall.c lists the rules D1 to D7, and missing.c M1 to M5.
 */
#include "exec/totem/detector/exclusion.h"

static const struct exclusion stays = { .rule = TOTEM_RULE_NONE };

/* The fault began at `since_ns`, and had to end by `due_ns`. */
static struct exclusion
overdue(enum totem_rule rule, enum totem_cause cause, uint64_t since_ns, uint64_t due_ns,
    uint64_t now_ns)
{
	return (struct exclusion) { .rule = rule, .cause = cause, .lasted_ns = now_ns - since_ns,
	    .limit_ns = ns_later(due_ns, since_ns) - since_ns };
}

/* --- silence and a closed port --- */

static struct exclusion
silence_decide(const struct silence_evidence *e, uint64_t now_ns)
{
	const uint64_t timeout_end_ns = e->confirmed_ns + e->timeout_ns;

	if (e->is_port_closed && now_ns >= e->closed_due_ns)
		return overdue(TOTEM_RULE_PORT_CLOSED, TOTEM_CAUSE_PORT_CLOSED, e->confirmed_ns,
		    e->closed_due_ns, now_ns);
	if (!e->is_suspected || !e->has_failed_probes)
		return stays;
	/* The next ring could deliver nothing before our promise ends. */
	if (now_ns < e->reprieve_ns)
		return stays;
	if (e->is_port_closed)
		return overdue(TOTEM_RULE_PORT_CLOSED, TOTEM_CAUSE_PORT_CLOSED, e->confirmed_ns,
		    timeout_end_ns, now_ns);
	return overdue(TOTEM_RULE_SILENCE, TOTEM_CAUSE_SILENT, e->confirmed_ns, timeout_end_ns,
	    now_ns);
}

/* --- D5 to D7: lost and late answers --- */

/* D7.  The others must answer after the time is up, because this node may have been cut off just
 * then. */
static bool
has_answered_since(const struct quorum_evidence *others, uint64_t since_ns)
{
	return others->is_possible && others->answered_ns >= since_ns;
}

/* D5.  Whether the member's bad grade is still too new or too uncertain to count against it. */
static bool
has_grace(const struct stall_evidence *e, uint64_t now_ns)
{
	const bool is_silent = e->grade == GRADE_SILENT;
	/* The next ring would wait for a full promise, and an outage may end before that does. */
	const uint64_t grace_ns = ns_sooner(is_silent ? NEVER : FELT_NS, e->timeout_ns);

	return (is_silent && e->is_unasked) || now_ns < e->recovered_ns + grace_ns;
}

/* Whether this node's own observations may count against the member. */
static bool
is_accountable(const struct stall_evidence *e, uint64_t now_ns)
{
	/* The next ring lacks the member already, so a quarantine would only delay its return. */
	if (e->is_left_out)
		return false;
	/* A node that is about to join a ring does not judge its members. */
	if (e->has_stronger_ring)
		return false;
	if (now_ns < e->since_ns + FELT_NS)
		return false;
	return e->grade != GRADE_PROMPT && !has_grace(e, now_ns);
}

static uint64_t
stall_due_ns(const struct stall_evidence *e)
{
	const uint64_t earliest_ns = ns_sooner(e->deadline_ns, e->told_ns);

	/* D5.  The next ring would wait for our promise, while this one still delivers slowly. */
	if (e->grade == GRADE_SLOW)
		return ns_later(e->deadline_ns, e->promised_ns);
	return e->grade == GRADE_SILENT ? ns_later(earliest_ns, e->answer_due_ns) : earliest_ns;
}

/* D6.  A member is excluded before the deadline if it has caused earlier stalls, and if those and
 * the present one add up to a span. */
static bool
have_stalls_added_up(const struct stall_evidence *e, uint64_t now_ns)
{
	const uint64_t cost_ns = e->paid_ns + e->charge_ns;

	if (e->paid_ns == 0 || e->charge_ns == 0 || cost_ns < e->span_ns)
		return false;
	return has_answered_since(&e->majority,
	    now_ns - ns_sooner(cost_ns - e->span_ns, e->charge_ns - FELT_NS));
}

static struct exclusion
blame_decide(const struct stall_evidence *e, uint64_t now_ns)
{
	const enum totem_cause cause = e->is_lossy ? TOTEM_CAUSE_LOSSY : TOTEM_CAUSE_HELD_UP;
	const uint64_t due_ns = stall_due_ns(e);

	/* A member that returns from a silence needs a moment to answer. */
	if (now_ns < e->cleared_ns + QUICK_NS)
		return stays;
	/* D5.  All members must continue without the same nodes, so one verdict is enough. */
	if (e->accuser_id != 0)
		return !e->half.is_possible ? stays : (struct exclusion) {
		    .rule = TOTEM_RULE_ADOPTED_STALL, .cause = cause, .observer_id = e->accuser_id,
		    .lasted_ns = now_ns - e->since_ns };
	if (!is_accountable(e, now_ns))
		return stays;
	/* D5.  The deadline has come, and the member is still not prompt. */
	if (now_ns >= due_ns)
		return !has_answered_since(&e->half, due_ns) ? stays
		    : overdue(e->grade == GRADE_SLOW ? TOTEM_RULE_SLOW_ANSWERS
		    : TOTEM_RULE_LOST_ANSWERS, cause, e->since_ns, due_ns, now_ns);
	if (have_stalls_added_up(e, now_ns))
		return (struct exclusion) { .rule = TOTEM_RULE_REPEATED_STALLS, .cause = cause,
		    .lasted_ns = e->paid_ns + e->charge_ns, .limit_ns = e->span_ns };
	return stays;
}

/* A new ring restarts the failure timeout, so a member that answers nothing may be blamed first.
 * That member is only silent, and may return as soon as it answers. */
static struct exclusion
stall_decide(const struct stall_evidence *e, uint64_t now_ns)
{
	const struct exclusion blame = blame_decide(e, now_ns);
	const bool answers_nothing = e->owed_ns != 0 && now_ns >= e->owed_ns + e->verdict_ns;

	if (blame.rule == TOTEM_RULE_NONE || !answers_nothing)
		return blame;
	return overdue(TOTEM_RULE_SILENCE, TOTEM_CAUSE_SILENT, e->owed_ns,
	    e->owed_ns + e->timeout_ns, now_ns);
}

/* --- M2 and M3: missing frames and a late disk --- */

static struct exclusion
missing_decide(const struct missing_evidence *e, uint64_t now_ns)
{
	static const struct { enum totem_rule rule; enum totem_cause cause; } kinds[] = {
		[MISSING_DATA] = { TOTEM_RULE_MISSING_DATA, TOTEM_CAUSE_FAILED_TO_RECEIVE },
		[MISSING_TOKEN] = { TOTEM_RULE_MISSING_TOKEN, TOTEM_CAUSE_FAILED_TO_RECEIVE },
		[MISSING_COMMIT] = { TOTEM_RULE_MISSING_COMMIT, TOTEM_CAUSE_COMMIT_FAILED },
		[MISSING_DISK] = { TOTEM_RULE_LATE_DISK, TOTEM_CAUSE_COMMIT_FAILED },
		[MISSING_JOIN] = { TOTEM_RULE_MISSING_JOIN, TOTEM_CAUSE_COMMIT_FAILED },
		[MISSING_REPORT] = { TOTEM_RULE_MISSING_REPORT, TOTEM_CAUSE_COMMIT_FAILED },
		[MISSING_ANSWER] = { TOTEM_RULE_LOST_ANSWERS, TOTEM_CAUSE_COMMIT_FAILED },
	};
	struct exclusion why;

	static_assert(sizeof kinds / sizeof kinds[0] == MISSING_KIND_COUNT, "a kind has no rule");
	/* M2.  The evidence must be from after the deadline, or the fault may have just ended. */
	if (!e->is_current || e->seen_ns < e->deadline_ns)
		return stays;
	/* M3.  A ring that lacks quorum must form too, so a newcomer needs no quorum check. */
	if (!e->is_newcomer && !e->is_dispensable)
		return stays;
	why = overdue(kinds[e->kind].rule, kinds[e->kind].cause, e->since_ns, e->deadline_ns,
	    now_ns);
	why.observer_id = e->observer_id;
	if (e->kind == MISSING_DATA && e->is_own_report)
		why.rule = TOTEM_RULE_UNSENT_DATA;
	return why;
}

struct exclusion
exclusion_decide(const struct evidence *evidence)
{
	struct exclusion why = missing_decide(&evidence->missing, evidence->now_ns);

	if (why.rule == TOTEM_RULE_NONE)
		why = silence_decide(&evidence->silence, evidence->now_ns);
	/* A suspected member gets all its probes, so that silence earns no quarantine. */
	if (why.rule == TOTEM_RULE_NONE && !evidence->silence.is_suspected)
		why = stall_decide(&evidence->stall, evidence->now_ns);
	return why;
}

/* A JOIN carries only the cause of a verdict, so the observer alone has the exact rule. */
struct exclusion
exclusion_adopt(uint32_t observer_id, enum totem_cause cause)
{
	static const enum totem_rule rules[TOTEM_CAUSE_COUNT] = {
		[TOTEM_CAUSE_SILENT] = TOTEM_RULE_SILENCE,
		[TOTEM_CAUSE_PORT_CLOSED] = TOTEM_RULE_PORT_CLOSED,
		[TOTEM_CAUSE_LEFT] = TOTEM_RULE_LEAVE,
		[TOTEM_CAUSE_RESTARTED] = TOTEM_RULE_RESTART,
		[TOTEM_CAUSE_LOSSY] = TOTEM_RULE_ADOPTED_STALL,
		[TOTEM_CAUSE_HELD_UP] = TOTEM_RULE_ADOPTED_STALL,
		[TOTEM_CAUSE_FAILED_TO_RECEIVE] = TOTEM_RULE_ADOPTED_MISSING,
		[TOTEM_CAUSE_COMMIT_FAILED] = TOTEM_RULE_ADOPTED_MISSING,
	};

	return (struct exclusion) { .rule = rules[cause], .cause = cause,
	    .observer_id = observer_id };
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests exclusion_decide() with a table.  Most rows differ from an earlier one in a single fact.
 */
#include "exec/totem/detector/exclusion.h"
#include "test/support/libcheck.h"

#define NOW		(100 * SEC_NS)
#define S(seconds)	((seconds) * SEC_NS)
#define AGO(seconds)	(NOW - S(seconds))
#define QUORATE		{ .is_possible = true, .answered_ns = NOW }

#define SUSPECT		.confirmed_ns = AGO(7), .timeout_ns = S(6), .is_suspected = true
#define STALL(its_grade, deadline) \
	.since_ns = AGO(9), .grade = (its_grade), .deadline_ns = (deadline), .span_ns = S(8), \
	.timeout_ns = S(6), .verdict_ns = S(6)
#define DUE(its_grade)	STALL(its_grade, AGO(1)), .told_ns = NEVER, .half = QUORATE
#define EARLY		STALL(GRADE_LOSSY, NOW + 1), .is_lossy = true, .half = QUORATE
#define MISSING(its_kind) \
	.is_current = true, .kind = (its_kind), .observer_id = 2, .since_ns = AGO(9), \
	.deadline_ns = AGO(1)
#define BLOCKS(its_kind) MISSING(its_kind), .seen_ns = NOW, .is_dispensable = true

#define STAYS		{ .rule = TOTEM_RULE_NONE }
#define BY(its_rule, its_cause, observer, lasted, limit) \
	{ .rule = TOTEM_RULE_##its_rule, .cause = TOTEM_CAUSE_##its_cause, \
	    .observer_id = (observer), .lasted_ns = S(lasted), .limit_ns = S(limit) }

static const struct row {
	const char *name;
	struct evidence evidence;
	struct exclusion expected;
} rows[] = {
	{ "no evidence", { .now_ns = 0 }, STAYS },

	{ "silent", { .silence = { SUSPECT, .has_failed_probes = true } },
	    BY(SILENCE, SILENT, 0, 7, 6) },
	{ "probes are left", { .silence = { SUSPECT } }, STAYS },
	{ "our promise lasts",
	    { .silence = { SUSPECT, .has_failed_probes = true, .reprieve_ns = NOW + 1 } }, STAYS },
	{ "closed port",
	    { .silence = { .confirmed_ns = AGO(1), .is_port_closed = true, .closed_due_ns = NOW } },
	    BY(PORT_CLOSED, PORT_CLOSED, 0, 1, 1) },
	{ "a firewall may have closed the port",
	    { .silence = { .is_port_closed = true, .closed_due_ns = NOW + 1 } }, STAYS },
	{ "silent, and closed ports are ignored", { .silence = { SUSPECT, .has_failed_probes = true,
	    .is_port_closed = true, .closed_due_ns = NEVER } },
	    BY(PORT_CLOSED, PORT_CLOSED, 0, 7, 6) },
	{ "a suspect is not blamed", { .silence = { SUSPECT }, .stall = { DUE(GRADE_LOSSY) } },
	    STAYS },

	{ "lossy", { .stall = { DUE(GRADE_LOSSY), .is_lossy = true } },
	    BY(LOST_ANSWERS, LOSSY, 0, 9, 8) },
	{ "unreliable", { .stall = { DUE(GRADE_SHAKY) } }, BY(LOST_ANSWERS, HELD_UP, 0, 9, 8) },
	{ "prompt again", { .stall = { DUE(GRADE_PROMPT) } }, STAYS },
	{ "just returned", { .stall = { DUE(GRADE_LOSSY), .cleared_ns = NOW - 1 } }, STAYS },
	{ "left out", { .stall = { DUE(GRADE_LOSSY), .is_left_out = true } }, STAYS },
	{ "we join its ring", { .stall = { DUE(GRADE_LOSSY), .has_stronger_ring = true } }, STAYS },
	{ "a short stall", { .stall = { .since_ns = NOW - 1, .grade = GRADE_LOSSY,
	    .half = QUORATE } }, STAYS },
	{ "just recovered", { .stall = { DUE(GRADE_LOSSY), .recovered_ns = NOW - 1 } }, STAYS },
	{ "recovered earlier", { .stall = { DUE(GRADE_LOSSY), .recovered_ns = AGO(2) } },
	    BY(LOST_ANSWERS, HELD_UP, 0, 9, 8) },
	{ "silent after a recovery", { .stall = { DUE(GRADE_SILENT), .recovered_ns = AGO(2) } },
	    STAYS },
	{ "not asked", { .stall = { DUE(GRADE_SILENT), .is_unasked = true } }, STAYS },
	{ "its answer is not due", { .stall = { DUE(GRADE_SILENT), .answer_due_ns = NOW + 1 } },
	    STAYS },
	{ "it answers nothing", { .stall = { DUE(GRADE_SILENT), .owed_ns = AGO(7) } },
	    BY(SILENCE, SILENT, 0, 7, 6) },
	{ "needed for quorum", { .stall = { STALL(GRADE_LOSSY, AGO(1)), .told_ns = NEVER } },
	    STAYS },
	{ "we may be cut off", { .stall = { STALL(GRADE_LOSSY, AGO(1)), .told_ns = NEVER,
	    .half = { .is_possible = true, .answered_ns = AGO(2) } } }, STAYS },
	{ "slow", { .stall = { DUE(GRADE_SLOW) } }, BY(SLOW_ANSWERS, HELD_UP, 0, 9, 8) },
	{ "slow, with a promise", { .stall = { DUE(GRADE_SLOW), .promised_ns = NOW + 1 } }, STAYS },
	{ "before the deadline", { .stall = { EARLY, .told_ns = NEVER } }, STAYS },
	{ "an earlier deadline was told", { .stall = { EARLY, .told_ns = AGO(2) } },
	    BY(LOST_ANSWERS, LOSSY, 0, 9, 7) },
	{ "stalls add up", { .stall = { EARLY, .told_ns = NEVER, .paid_ns = S(7), .charge_ns = S(2),
	    .majority = QUORATE } }, BY(REPEATED_STALLS, LOSSY, 0, 9, 8) },
	{ "their sum is too small", { .stall = { EARLY, .told_ns = NEVER, .paid_ns = S(5),
	    .charge_ns = S(2), .majority = QUORATE } }, STAYS },
	{ "a half does not add them up", { .stall = { EARLY, .told_ns = NEVER, .paid_ns = S(7),
	    .charge_ns = S(2) } }, STAYS },
	{ "the first stall has its deadline", { .stall = { EARLY, .told_ns = NEVER,
	    .charge_ns = S(9), .majority = QUORATE } }, STAYS },
	{ "accused", { .stall = { EARLY, .told_ns = NEVER, .accuser_id = 2 } },
	    BY(ADOPTED_STALL, LOSSY, 2, 9, 0) },
	{ "accused, but needed", { .stall = { STALL(GRADE_LOSSY, NEVER), .accuser_id = 2 } },
	    STAYS },

	{ "data", { .missing = { BLOCKS(MISSING_DATA) } },
	    BY(MISSING_DATA, FAILED_TO_RECEIVE, 2, 9, 8) },
	{ "its own data", { .missing = { BLOCKS(MISSING_DATA), .is_own_report = true } },
	    BY(UNSENT_DATA, FAILED_TO_RECEIVE, 2, 9, 8) },
	{ "token", { .missing = { BLOCKS(MISSING_TOKEN) } },
	    BY(MISSING_TOKEN, FAILED_TO_RECEIVE, 2, 9, 8) },
	{ "commit", { .missing = { BLOCKS(MISSING_COMMIT) } },
	    BY(MISSING_COMMIT, COMMIT_FAILED, 2, 9, 8) },
	{ "JOIN", { .missing = { BLOCKS(MISSING_JOIN) } },
	    BY(MISSING_JOIN, COMMIT_FAILED, 2, 9, 8) },
	{ "reports", { .missing = { BLOCKS(MISSING_REPORT) } },
	    BY(MISSING_REPORT, COMMIT_FAILED, 2, 9, 8) },
	{ "JOINs without answers", { .missing = { BLOCKS(MISSING_ANSWER) } },
	    BY(LOST_ANSWERS, COMMIT_FAILED, 2, 9, 8) },
	{ "disk", { .missing = { BLOCKS(MISSING_DISK) } }, BY(LATE_DISK, COMMIT_FAILED, 2, 9, 8) },
	{ "the fault may have ended", { .missing = { MISSING(MISSING_DATA), .seen_ns = AGO(2),
	    .is_dispensable = true } }, STAYS },
	{ "it lacks data, but is needed", { .missing = { MISSING(MISSING_DATA), .seen_ns = NOW } },
	    STAYS },
	{ "a newcomer", { .missing = { MISSING(MISSING_DATA), .seen_ns = NOW,
	    .is_newcomer = true } }, BY(MISSING_DATA, FAILED_TO_RECEIVE, 2, 9, 8) },
};

START_TEST(decision_matches_row)
{
	const struct row *row = &rows[_i];
	struct evidence evidence = row->evidence;
	struct exclusion why;

	evidence.now_ns = NOW;
	why = exclusion_decide(&evidence);
	ck_assert_msg(why.rule == row->expected.rule, "%s: rule %d", row->name, why.rule);
	ck_assert_msg(why.cause == row->expected.cause, "%s: cause %d", row->name, why.cause);
	ck_assert_uint_eq(why.observer_id, row->expected.observer_id);
	ck_assert_uint_eq(why.lasted_ns, row->expected.lasted_ns);
	ck_assert_uint_eq(why.limit_ns, row->expected.limit_ns);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("exclusion");
	TCase *tc = tcase_create("decision");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_add_loop_test(tc, decision_matches_row, 0, sizeof rows / sizeof rows[0]);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed != 0;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tools read backups from a replica that is alone, while its state changes.  Each byte of a
 * snapshot is its position.
 */
#include <stdlib.h>

#include "lib/replica/core/operator.h"
#include "test/support/libcheck.h"

#define STATE_BYTES	(2 * OPERATOR_PIECE_BYTES + 1)

static struct core core;
static struct answers answers;
static uint64_t now_ns;
static int snapshot_count;	/* that are in memory */

static void *
counted_alloc(size_t bytes)
{
	snapshot_count++;
	return malloc(bytes);
}

static void
counted_free(void *data, size_t)
{
	snapshot_count--;
	free(data);
}

static void
time_pass(unsigned int ms)
{
	static uint8_t message[WIRE_BYTES_MAX];
	struct job job;
	size_t len;

	for (; ms > 0; ms--) {
		(void) core_tick(&core, now_ns += MS_NS);
		if ((len = core_output(&core, message, now_ns)) > 0)
			core_deliver(&core, 1, 1, message, len, now_ns);
		if (!core_job(&core, &job, now_ns))
			continue;
		core_job_end(&core, &job, false);
		if (job.kind == JOB_SNAPSHOT) {
			void *data = counted_alloc(STATE_BYTES);

			memset(data, (int) core.applied, STATE_BYTES);
			core_snapshot_made(&core, data, STATE_BYTES, now_ns);
		}
	}
}

static void
setup(void)
{
	core_init(&core, &(struct core_settings) { .id = 1, .lease_ns = SEC_NS, .piece_bytes = 32,
	    .log_bytes_max = UINT16_MAX, .keep_bytes = 4096, .snapshot_alloc = counted_alloc,
	    .snapshot_free = counted_free });
	core_connected(&core, 1, 1, false);
	core_cluster(&core, true);
	core_members(&core, 1, now_ns);
	time_pass(3000);
}

static void
teardown(void)
{
	core_free(&core);
	ck_assert_int_eq(snapshot_count, 0);
}

static cs_error_t
bytes_ask(uint64_t tool, uint64_t piece, uint64_t bytes)
{
	struct operator_head head = { .format = OPERATOR_FORMAT, .type = OPERATOR_READ,
	    .origin = core.origin, .position = piece == 0 ? core.applied : 0,
	    .offset = piece * OPERATOR_PIECE_BYTES, .total = bytes };

	operator_words_copy(&head, &head, sizeof head);
	answers.tool = tool;
	ck_assert(answer_make(&answers, &core, &head, sizeof head, now_ns));
	return (cs_error_t) answers.head.error;
}

static cs_error_t
piece_ask(uint64_t tool, uint64_t piece)
{
	return bytes_ask(tool, piece, 0);
}

/* A further command comes first.  Returns the position of the backup, or 0 if the tool waits. */
static uint64_t
backup_begin(uint64_t tool)
{
	ck_assert_int_eq(core_submit(&core, "x", 1, NEVER, nullptr), CS_OK);
	for (int i = 0; i < 4; i++) {
		time_pass(50);
		if (piece_ask(tool, 0) == CS_OK)
			return answers.head.position;
		ck_assert_uint_eq(answers.head.error, CS_ERR_TRY_AGAIN);
	}
	return 0;
}

static bool
piece_is_from(uint64_t tool, uint64_t piece, uint64_t position)
{
	return piece_ask(tool, piece) == CS_OK && *(uint8_t *) answers.data == position;
}

START_TEST(slow_tool_keeps_its_snapshot)
{
	const uint64_t position = backup_begin(1);

	time_pass(60000);
	ck_assert(piece_is_from(1, 1, position));
	ck_assert(piece_is_from(1, 2, position));
	ck_assert_int_eq(snapshot_count, 0);
}
END_TEST

START_TEST(tool_limits_the_piece)
{
	ck_assert_uint_ne(backup_begin(1), 0);
	ck_assert_uint_eq(answers.len, OPERATOR_PIECE_BYTES);
	ck_assert_int_eq(bytes_ask(1, 1, 1000), CS_OK);
	ck_assert_uint_eq(answers.len, 1000);
	ck_assert_int_eq(bytes_ask(1, 1, UINT64_MAX), CS_OK);
	ck_assert_uint_eq(answers.len, OPERATOR_PIECE_BYTES);
}
END_TEST

START_TEST(tools_share_one_position)
{
	const uint64_t position = backup_begin(1);

	ck_assert(piece_is_from(2, 0, position));
	time_pass(3000);
	core_loan_end(&core, 1);
	ck_assert_int_eq(snapshot_count, 1);
	ck_assert(piece_is_from(2, 1, position));
	ck_assert_int_eq(piece_ask(1, 1), CS_ERR_NOT_EXIST);
}
END_TEST

START_TEST(third_tool_waits_for_its_turn)
{
	const uint64_t first = backup_begin(1), second = backup_begin(2);

	ck_assert_uint_gt(second, first);
	for (int i = 0; i < 10; i++) {
		time_pass(3000);
		ck_assert_uint_eq(backup_begin(3), 0);
		ck_assert_uint_eq(answers.head.total, 1);
		ck_assert(piece_is_from(1, 1, first) && piece_is_from(2, 1, second));
		ck_assert_int_eq(snapshot_count, 2);
	}
	ck_assert(piece_is_from(2, 2, second));
	ck_assert_uint_gt(backup_begin(3), second);
	ck_assert(piece_is_from(1, 2, first));
}
END_TEST

START_TEST(frozen_tools_hold_up_nobody)
{
	for (uint64_t tool = 1; tool < 10; tool++) {
		ck_assert_uint_ne(backup_begin(tool), 0);
		ck_assert_int_le(snapshot_count, 2);
		time_pass(10000);
	}
	ck_assert_int_eq(piece_ask(7, 1), CS_ERR_NOT_EXIST);
	ck_assert_int_eq(piece_ask(8, 1), CS_OK);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("loans");
	TCase *tcase = tcase_create("loans");
	SRunner *runner;
	int failed;

	tcase_add_checked_fixture(tcase, setup, teardown);
	tcase_set_timeout(tcase, 120);
	tcase_add_test(tcase, slow_tool_keeps_its_snapshot);
	tcase_add_test(tcase, tool_limits_the_piece);
	tcase_add_test(tcase, tools_share_one_position);
	tcase_add_test(tcase, third_tool_waits_for_its_turn);
	tcase_add_test(tcase, frozen_tools_hold_up_nobody);
	suite_add_tcase(suite, tcase);
	runner = srunner_create(suite);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests the window of a ring in which each frame prolongs the rotation, as when the members share
 * a processor.  The hosts of test/sim/lines work side by side, and cannot show that.
 */
#include "exec/totem/internal.h"
#include "test/support/libcheck.h"

#define FRAME_NS	(20 * US_NS)

static const struct example {
	uint64_t way_us;
	bool line_is_busy;
	uint64_t work_us_min, work_us_max;	/* in a rotation */
} rows[] = {
	{ 10000, false, 11000, 13000 },		/* The processor works for over half of the time. */
	{ 10000, true, 3000, 4000 },		/* More would only wait for the line. */
	{ 2000, false, 1500, 1800 },		/* Near members keep their short rotations. */
};

START_TEST(rotation_has_time_for_work)
{
	static struct totem totem;
	const struct example *row = &rows[_i];
	struct totem *t = memset(&totem, 0, sizeof totem);
	uint64_t work_ns = 0;

	t->state = TOTEM_OPERATIONAL;
	t->config.window_frames_max = 2048;
	t->current = &t->ring[0];
	t->current->member_count = 3;
	window_reset(t);
	if (row->line_is_busy)
		totem_line_busy(t);
	for (int i = 0; i < 200; i++) {
		window_on_rotation(t, row->way_us * US_NS + work_ns);
		t->order.token.fcc = t->order.sent_last = t->order.window.ring;
		work_ns = t->order.token.fcc * FRAME_NS;
	}
	ck_assert_uint_ge(work_ns / US_NS, row->work_us_min);
	ck_assert_uint_le(work_ns / US_NS, row->work_us_max);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("window");
	TCase *tc = tcase_create("all");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_add_loop_test(tc, rotation_has_time_for_work, 0, sizeof rows / sizeof rows[0]);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed != 0;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests for whom a gathering node waits, and for how long.
 */
#include "exec/totem/internal.h"
#include "test/support/libcheck.h"

START_TEST(table_of_waits)
{
	static const struct wait_spans spans = { .settling_ns = 1, .invited_ns = 2, .unfit_ns = 3 };
	static const struct {
		unsigned int facts;
		struct wait wait;
	} table[] = {
		{ 0, { WAIT_NONE, 0 } },
		{ FACT_SOUND | FACT_PARTED, { WAIT_NONE, 0 } },
		{ FACT_INVITED, { WAIT_INVITED, 12 } },
		{ FACT_JOINED, { WAIT_SETTLING, 11 } },
		{ FACT_INVITED | FACT_JOINED, { WAIT_SETTLING, 11 } },
		{ FACT_MATE, { WAIT_VERDICT, NEVER } },
		{ FACT_MATE | FACT_JOINED | FACT_PARTED, { WAIT_VERDICT, NEVER } },
		{ FACT_MATE | FACT_SOUND, { WAIT_UNFIT, 13 } },
		{ FACT_MATE | FACT_SOUND | FACT_JOINED, { WAIT_UNFIT, 13 } },
		{ FACT_MATE | FACT_SOUND | FACT_PARTED, { WAIT_UNFIT, 13 } },
		{ FACT_MATE | FACT_SOUND | FACT_JOINED | FACT_PARTED, { WAIT_SETTLING, 11 } },
	};

	for (size_t i = 0; i < sizeof table / sizeof table[0]; i++) {
		const struct wait wait = wait_decide(table[i].facts, 10, &spans);

		ck_assert_msg(wait.reason == table[i].wait.reason
		    && wait.until_ns == table[i].wait.until_ns, "row %zu", i);
		ck_assert_uint_eq(wait_decide(table[i].facts | FACT_GONE, 10, &spans).until_ns, 0);
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("wait");
	TCase *tc = tcase_create("all");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_add_test(tc, table_of_waits);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed != 0;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests the protocol level that a frame announces, and the size of receipts.
 */
#include "exec/totem/wire/wire.h"
#include "test/support/libcheck.h"

#define CRASH_AHEAD	(UINT64_C(1) << 48)	/* the counter of a crash notification */

/* These are the flags that each release sends, so they are written as numbers. */
static const struct {
	uint16_t flags;
	enum totem_level level;
} releases[] = {
	{ 0, TOTEM_LEVEL_FIRST },
	{ 1, TOTEM_LEVEL_LINKS },
	{ 1121, TOTEM_LEVEL_BYPASS },
	{ 5217, TOTEM_LEVEL_BOUNDS },
	{ 13409, TOTEM_LEVEL_DEADLINE },
	{ 29793, TOTEM_LEVEL_PROBATION },
	{ 62561, TOTEM_LEVEL_VERDICT },
};

static unsigned int
level_received(uint16_t flags, uint64_t counter)
{
	uint8_t frame[TOTEM_HEADER_BYTES + WIRE_RING_ID_BYTES] = { 0 };
	struct wire_header header = { .version = WIRE_VERSION, .type = WIRE_HEARTBEAT,
	    .flags = flags, .sender = 1, .incarnation = 1, .counter = counter };

	wire_seal(frame, sizeof frame, &header);
	ck_assert_int_eq(wire_open(frame, sizeof frame, false, &header), TOTEM_ACCEPTED);
	return wire_level(&header);
}

START_TEST(flags_name_each_release)
{
	ck_assert_uint_eq(level_received(releases[_i].flags, 1), releases[_i].level);
	ck_assert_uint_eq(level_received(releases[_i].flags, CRASH_AHEAD), releases[_i].level);
}
END_TEST

START_TEST(later_levels_need_no_flag)
{
	for (unsigned int level = TOTEM_LEVEL_VERDICT; level < TOTEM_LEVEL_VERDICT + 256; level++) {
		const uint64_t counter = wire_level_counter(level) + CRASH_AHEAD + 1;

		ck_assert_uint_eq(level_received(62561, counter), level);
		ck_assert_uint_eq(level_received(29793, counter), TOTEM_LEVEL_PROBATION);
	}
}
END_TEST

/* A filter on the size must treat a receipt like a probe. */
START_TEST(receipt_has_the_size_of_a_probe)
{
	uint8_t probe[WIRE_PROBE_BYTES], body[WIRE_PROBE_BYTES];
	struct buf_writer probe_out = buf_writer(probe, sizeof probe);
	struct buf_writer out = buf_writer(body, sizeof body);
	struct wire_receipt receipt = { .finding_count = (uint8_t) _i, .aru = 7 };

	wire_probe_put(&probe_out, &(struct wire_probe) { .stamp = 1 });
	wire_receipt_put(&out, &receipt);
	ck_assert_uint_eq(buf_written(&out), buf_written(&probe_out));
	ck_assert(wire_receipt_get(body, buf_written(&out), &receipt));
	ck_assert_uint_eq(receipt.finding_count, (unsigned int) _i);
	ck_assert_uint_eq(receipt.aru, 7);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("wire levels");
	TCase *tc = tcase_create("levels");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_add_loop_test(tc, flags_name_each_release, 0, sizeof releases / sizeof releases[0]);
	tcase_add_test(tc, later_levels_need_no_flag);
	tcase_add_loop_test(tc, receipt_has_the_size_of_a_probe, 0, WIRE_FINDINGS_MAX + 1);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed != 0;
}

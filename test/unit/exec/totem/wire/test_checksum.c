/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The checksums of frames: their values are formats, and they find damage.
 */
#include <stdlib.h>

#include "exec/base/prng.h"
#include "exec/totem/wire/wire.h"
#include "test/support/libcheck.h"

#define FRAME_BYTES	1472u

static uint8_t frame[FRAME_BYTES];

static void
frame_fill(bool zeros)
{
	struct prng prng = { .state = 1 };

	for (size_t i = 0; i < sizeof frame; i++)
		frame[i] = zeros ? 0 : (uint8_t) prng_u64(&prng);
}

static void
flip(size_t bit)
{
	frame[bit / 8] ^= (uint8_t) (1u << bit % 8);
}

/* The first value is that of the released versions. */
START_TEST(values_never_change)
{
	uint32_t plain = 0, wide = 0;

	frame_fill(false);
	for (size_t len = 0; len <= sizeof frame; len++) {
		plain = plain * 31 + checksum_plain(frame, len);
		wide = wide * 31 + checksum_wide(frame, len);
	}
	ck_assert_uint_eq(plain, 0xa5a4f1e6);
	ck_assert_uint_eq(wide, 0x358c042b);
}
END_TEST

START_TEST(each_bit_of_a_frame_counts)
{
	static const size_t lengths[] = { 40, 79, 80, 81, 143, 144, 145, 1471, FRAME_BYTES };
	const struct wire_header header = { .version = WIRE_VERSION, .type = WIRE_DATA,
		.flags = _i == 0 ? 0 : WIRE_FLAG_WIDE_SUM, .sender = 1, .incarnation = 1 };
	struct wire_header opened;

	frame_fill(false);
	for (size_t i = 0; i < sizeof lengths / sizeof lengths[0]; i++) {
		size_t missed = 0;

		wire_seal(frame, lengths[i], &header);
		ck_assert_int_eq(wire_open(frame, lengths[i], false, &opened), TOTEM_ACCEPTED);
		for (size_t bit = 0; bit < 8 * lengths[i]; bit++) {
			flip(bit);
			missed += wire_open(frame, lengths[i], false, &opened) == TOTEM_ACCEPTED;
			flip(bit);
		}
		ck_assert_uint_eq(missed, 0);
	}
}
END_TEST

/* Simple sums miss two bits at the same place of different words, above all the highest ones. */
START_TEST(two_bits_do_not_cancel)
{
	uint32_t sum;
	size_t missed = 0;

	frame_fill(_i == 0);
	sum = checksum_wide(frame, sizeof frame);
	for (size_t a = 0; a < 8 * sizeof frame; a++) {
		flip(a);
		for (size_t b = a + 64; b < 8 * sizeof frame; b += 64) {
			flip(b);
			missed += checksum_wide(frame, sizeof frame) == sum;
			flip(b);
		}
		flip(a);
	}
	ck_assert_uint_eq(missed, 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("checksum");
	TCase *tc = tcase_create("checksum");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_set_timeout(tc, 120);
	tcase_add_test(tc, values_never_change);
	tcase_add_loop_test(tc, each_bit_of_a_frame_counts, 0, 2);
	tcase_add_loop_test(tc, two_bits_do_not_cancel, 0, 2);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

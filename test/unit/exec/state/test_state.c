/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests the file that keeps the ring number.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "exec/state/state.h"
#include "test/support/libcheck.h"

static char dir[64];

static void
setup(void)
{
	(void) snprintf(dir, sizeof dir, "/tmp/test_state.XXXXXX");
	ck_assert_ptr_nonnull(mkdtemp(dir));
}

static void
teardown(void)
{
	char command[128];

	(void) snprintf(command, sizeof command, "rm -rf %s", dir);
	ck_assert_int_eq(system(command), 0);
}

/* Each changed byte and each wrong length is detected. */
START_TEST(state_file_is_guarded)
{
	uint8_t data[STATE_FILE_BYTES + 1] = {};
	uint64_t seq = 0;

	state_encode(UINT64_C(0x123456789abcdef), data);
	ck_assert_int_eq(state_decode(data, STATE_FILE_BYTES, &seq), 0);
	ck_assert_uint_eq(seq, UINT64_C(0x123456789abcdef));
	seq = 7;
	for (size_t len = 0; len <= STATE_FILE_BYTES + 1; len++)
		if (len != STATE_FILE_BYTES)
			ck_assert_int_eq(state_decode(data, len, &seq), -EBADMSG);
	for (size_t i = 0; i < STATE_FILE_BYTES; i++) {
		data[i] ^= 0x20;
		ck_assert_int_eq(state_decode(data, STATE_FILE_BYTES, &seq), -EBADMSG);
		data[i] ^= 0x20;
	}
	ck_assert_uint_eq(seq, 7);
}
END_TEST

static void
file_put(const char *name, const void *data, size_t len)
{
	char path[128];
	int fd;

	(void) snprintf(path, sizeof path, "%s/%s", dir, name);
	fd = open(path, O_WRONLY | O_CREAT | O_TRUNC, 0600);
	ck_assert_int_ge(fd, 0);
	ck_assert_int_eq((int) write(fd, data, len), (int) len);
	ck_assert_int_eq(close(fd), 0);
}

START_TEST(state_is_kept)
{
	struct state_found found;

	state_find(dir, 1000, &found);
	ck_assert(!found.intact && !found.damaged && !found.foreign);
	ck_assert_int_eq(found.write_error, 0);
	ck_assert_uint_eq(found.ring_seq_floor, state_floor_of_clock(1000));
	ck_assert_int_eq(state_write(dir, 70000001, true), 0);
	state_find(dir, 1, &found);
	ck_assert(found.intact);
	ck_assert_uint_eq(found.ring_seq_floor, 70000001);
}
END_TEST

START_TEST(state_damage_and_stock_files)
{
	static const uint64_t stock = UINT64_C(1) << 50, absurd = UINT64_MAX;
	struct state_found found;

	file_put(STATE_FILE_NAME, "garbage", 7);
	state_find(dir, 1000, &found);
	ck_assert(found.damaged && !found.intact);
	ck_assert_uint_eq(found.ring_seq_floor, state_floor_of_clock(1000));
	file_put("ringid_1", &stock, sizeof stock);
	file_put("ringid_2", &absurd, sizeof absurd);
	file_put("ringid_3", &stock, 5);
	state_find(dir, 1000, &found);
	ck_assert(found.foreign && found.damaged);
	ck_assert_uint_eq(found.ring_seq_floor, stock);
}
END_TEST

/* Something that is not a regular file is not reported as damaged. */
START_TEST(state_that_is_no_file)
{
	struct state_found found;
	char path[128];

	(void) snprintf(path, sizeof path, "%s/" STATE_FILE_NAME, dir);
	ck_assert_int_eq(mkdir(path, 0700), 0);
	state_find(dir, 1000, &found);
	ck_assert(!found.damaged && !found.intact);
	ck_assert_int_eq(found.read_error, -EISDIR);
	ck_assert_uint_eq(found.ring_seq_floor, state_floor_of_clock(1000));
	file_put("plain", "x", 1);
	(void) snprintf(path, sizeof path, "%s/plain", dir);
	state_find(path, 1000, &found);
	ck_assert(!found.damaged && !found.intact);
	ck_assert_int_eq(found.read_error, -ENOTDIR);
	ck_assert_int_eq(found.write_error, -ENOTDIR);
}
END_TEST

/* The directory is not writable.  This is reported at the start, and each request gets the
 * error. */
START_TEST(state_without_storage)
{
	struct state_found found;

	state_find("/proc/self", 1000, &found);
	ck_assert_int_lt(found.write_error, 0);
	ck_assert_int_lt(state_write("/proc/self", 5, true), 0);
}
END_TEST

/* The clock counts only when the file may lack numbers that were used. */
START_TEST(state_file_is_trusted_while_it_can_be_written)
{
	const uint64_t stored = UINT64_C(1700000000) << 16;
	const time_t now = 1800000000;
	struct state_found found;
	uint8_t data[STATE_FILE_BYTES];
	char path[128];

	state_encode(stored, data);
	file_put(STATE_FILE_NAME, data, sizeof data);
	state_find(dir, now, &found);
	ck_assert(found.intact);
	ck_assert_uint_eq(found.ring_seq_floor, stored);
	(void) snprintf(path, sizeof path, "%s/" STATE_FILE_NAME ".new", dir);
	ck_assert_int_eq(mkdir(path, 0700), 0);
	state_find(dir, now, &found);
	ck_assert(found.intact && found.write_error < 0);
	ck_assert_uint_eq(found.ring_seq_floor, state_floor_of_clock(now) + (uint32_t) stored);
}
END_TEST

/* The numbers grow, lie above those of nodes of 0.1.0, and have a small lower half.  They
 * are exact in a double, as in JSON. */
START_TEST(state_numbers_of_the_clock)
{
	for (time_t now = 1800000000; now < 1800005000; now++) {
		uint64_t number = state_floor_of_clock(now);

		ck_assert_uint_ge(state_floor_of_clock(now + 1), number + 512);
		ck_assert_uint_gt(number, (uint64_t) UINT32_MAX << 16);
		ck_assert_uint_lt((uint32_t) number, 1u << 20);
	}
	ck_assert_uint_lt(state_floor_of_clock((time_t) INT32_MAX), UINT64_C(1) << 52);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("state");
	TCase *tc = tcase_create("state");
	SRunner *runner = srunner_create(suite);
	int failed;

	suite_add_tcase(suite, tc);
	tcase_set_timeout(tc, 30);
	tcase_add_checked_fixture(tc, setup, teardown);
	tcase_add_test(tc, state_file_is_guarded);
	tcase_add_test(tc, state_is_kept);
	tcase_add_test(tc, state_damage_and_stock_files);
	tcase_add_test(tc, state_file_is_trusted_while_it_can_be_written);
	tcase_add_test(tc, state_numbers_of_the_clock);
	tcase_add_test(tc, state_that_is_no_file);
	tcase_add_test(tc, state_without_storage);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

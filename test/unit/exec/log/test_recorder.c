/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Two daemons start at the same time, and their run directories are on a disk.  Each makes its
 * flight record in /dev/shm, and removes the files there that no daemon holds.
 */
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/vfs.h>
#include <sys/wait.h>
#include <unistd.h>

#include <corosync/util/clock.h>
#include "exec/log/recorder.h"
#include "test/support/libcheck.h"

static char dirs[2][32] = { "/tmp/recorder.XXXXXX", "/tmp/recorder.XXXXXX" };
static bool other_has_started;

static int
begin(const char *dir)
{
	const struct recorder_config config = {
		.run_dir = dir, .state_dir = dir, .release = "", .instance = "", .bytes = 1 << 20,
	};

	return recorder_begin(&config);
}

/* This and the next function replace those of the C library.  The run directories count as a disk,
 * wherever they are. */
int
fstatfs(int fd, struct statfs *fs)
{
	char link[32], path[PATH_MAX] = "";

	(void) snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
	*fs = (struct statfs) { .f_type = 0 };
	if (readlink(link, path, sizeof path - 1) > 0 && strstr(path, "/recorder.") != nullptr)
		return 0;
	return statfs(link, fs);
}

/* The other daemon starts when the file of this one exists but is not locked yet. */
int
mkostemp(char *path, int flags)
{
	int fd = mkostemps(path, 0, flags), status = -1;

	if (other_has_started)
		return fd;
	other_has_started = true;
	if (fork() == 0)
		_exit(begin(dirs[1]) == 0 ? 0 : 1);
	ck_assert(wait(&status) > 0 && status == 0);
	return fd;
}

START_TEST(both_have_a_record)
{
	char link[PATH_MAX], file[PATH_MAX];
	int found = 0;

	ck_assert(mkdtemp(dirs[0]) != nullptr && mkdtemp(dirs[1]) != nullptr);
	ck_assert_int_eq(begin(dirs[0]), 0);
	ck_assert(other_has_started);
	for (size_t i = 0; i < 2; i++) {
		(void) snprintf(link, sizeof link, "%.32s/" CS_RECORD_NAME, dirs[i]);
		found += realpath(link, file) != nullptr && unlink(file) == 0;
		(void) unlink(link);
		(void) rmdir(dirs[i]);
	}
	ck_assert_int_eq(found, 2);
}
END_TEST

START_TEST(clock_is_steady_without_a_recorder)
{
	ck_assert_int_eq(recorder_clock_look(clock_read_ns(CLOCK_MONOTONIC)), 0);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("recorder");
	TCase *tc = tcase_create("file");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_set_timeout(tc, 60);
	tcase_add_test(tc, clock_is_steady_without_a_recorder);
	tcase_add_test(tc, both_have_a_record);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests which key files the daemon takes, and whether its messages name commands that help.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include "exec/daemon/key_file.h"
#include "test/support/libcheck.h"
#include "test/support/skip.h"

static char path[] = "/tmp/test_key_file.XXXXXX", why[KEY_FILE_WHY_MAX];
static uint8_t key[CRYPTO_KEY_BYTES_MAX];

static void
file_write(size_t len)
{
	FILE *file = fopen(path, "w");

	ck_assert_ptr_nonnull(file);
	for (size_t i = 0; i < len; i++)
		ck_assert_int_ne(fputc('k', file), EOF);
	ck_assert_int_eq(fclose(file), 0);
	ck_assert_int_eq(chmod(path, 0600), 0);
}

static void
why_has(const char *text)
{
	char wanted[sizeof path + 100];

	(void) snprintf(wanted, sizeof wanted, "%s%s", text, path);
	ck_assert_msg(strstr(why, wanted) != nullptr, "'%s' lacks '%s'", why, wanted);
}

START_TEST(sizes)
{
	file_write(CRYPTO_KEY_BYTES_MAX);
	ck_assert_int_eq(key_file_read(path, key, why), (int) CRYPTO_KEY_BYTES_MAX);
	file_write(CRYPTO_KEY_BYTES_MAX + 1);
	ck_assert_int_eq(key_file_read(path, key, why), (int) CRYPTO_KEY_BYTES_MAX);
	file_write(CRYPTO_KEY_BYTES_MIN - 1);
	ck_assert_int_eq(key_file_read(path, key, why), -EINVAL);
	/* The tool replaces a file only with this option. */
	why_has("corosync-keygen --force -k ");
	ck_assert_int_eq(unlink(path), 0);
	ck_assert_int_eq(key_file_read(path, key, why), -ENOENT);
	why_has("corosync-keygen -k ");
}
END_TEST

/* The mode alone does not show that a user of the list can read the file. */
START_TEST(access_control_list)
{
	/* Version 2, then tag, rights and id of each entry: the owner, user 1234, the group, the
	 * limit, and others. */
	static const uint8_t list[] = { 2, 0, 0, 0, 1, 0, 6, 0, 255, 255, 255, 255, 2, 0, 4, 0, 210,
		4, 0, 0, 4, 0, 0, 0, 255, 255, 255, 255, 16, 0, 4, 0, 255, 255, 255, 255, 32, 0, 0,
		0, 255, 255, 255, 255 };

	file_write(CRYPTO_KEY_BYTES_MIN);
	if (setxattr(path, "system.posix_acl_access", list, sizeof list, 0) < 0) {
		ck_assert_int_eq(errno, EOPNOTSUPP);
		test_skip("access_control_list", "The file system has no access control lists.");
		return;
	}
	ck_assert_int_eq(key_file_read(path, key, why), (int) CRYPTO_KEY_BYTES_MIN);
	why_has("other users can read the key file ");
	ck_assert_int_eq(chmod(path, 0660), 0);
	ck_assert_int_eq(key_file_read(path, key, why), -EPERM);
	why_has("other users can write the key file ");
	why_has("to correct that, run: chmod 400 ");
	ck_assert_int_eq(chmod(path, 0400), 0);
	ck_assert_int_eq(key_file_read(path, key, why), (int) CRYPTO_KEY_BYTES_MIN);
	ck_assert_str_eq(why, "");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("key_file");
	TCase *tcase = tcase_create("key_file");
	SRunner *runner = srunner_create(suite);
	int fd = mkstemp(path), failed;

	if (fd < 0)
		return EXIT_FAILURE;
	(void) close(fd);
	tcase_add_test(tcase, sizes);
	tcase_add_test(tcase, access_control_list);
	suite_add_tcase(suite, tcase);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	(void) unlink(path);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests the names, directories and locks of instances.
 */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "exec/daemon/instance.h"
#include "test/support/libcheck.h"

static char dir[64];

static void
setup(void)
{
	(void) snprintf(dir, sizeof dir, "/tmp/test_instance.XXXXXX");
	ck_assert_ptr_nonnull(mkdtemp(dir));
}

static void
teardown(void)
{
	char command[128];

	(void) snprintf(command, sizeof command, "rm -rf %s", dir);
	ck_assert_int_eq(system(command), 0);
}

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

START_TEST(instance_names)
{
	static const struct instance_paths none = { "", "", "", "", "" };
	const struct instance_paths file = { "", "/opt/state", "/r", "/s", "" };
	char service[INSTANCE_SERVICE_MAX];
	struct instance instance;

	ck_assert(instance_name_ok("a-B_9"));
	ck_assert(!instance_name_ok(""));
	ck_assert(!instance_name_ok("../x"));
	ck_assert(!instance_name_ok("a.b"));
	ck_assert(!instance_name_ok("123456789012345678901234567890123"));
	ck_assert_int_eq(instance_init(&instance, "n1", &file), 0);
	ck_assert_str_eq(instance.run_dir, "/r-n1");
	ck_assert_str_eq(instance.state_dir, "/opt/state");
	instance_service_name(&instance, "cpg", service);
	ck_assert_str_eq(service, "cpg-n1");
	ck_assert_int_eq(setenv("COROSYNC_INSTANCE", "bad/name", 1), 0);
	ck_assert_int_eq(instance_init(&instance, "", &none), -EINVAL);
	ck_assert_int_eq(setenv("COROSYNC_INSTANCE", "env", 1), 0);
	ck_assert_int_eq(instance_init(&instance, "", &file), 0);
	ck_assert_str_eq(instance.name, "env");
	ck_assert_int_eq(unsetenv("COROSYNC_INSTANCE"), 0);
	ck_assert_int_eq(instance_init(&instance, "", &file), 0);
	ck_assert_str_eq(instance.run_dir, "/r");
	instance_service_name(&instance, "cpg", service);
	ck_assert_str_eq(service, "cpg");
}
END_TEST

START_TEST(instance_paths_of_the_machine)
{
	struct instance_paths paths = { CS_RUNSTATEDIR "/corosync", "", "", "", "" };
	struct instance instance;

	ck_assert_int_eq(setenv("STATE_DIRECTORY", "/managed:/second", 1), 0);
	ck_assert_int_eq(instance_init(&instance, "", &paths), 0);
	ck_assert_str_eq(instance.state_dir, "/managed");
	ck_assert_str_eq(instance.pid_file, CS_RUNSTATEDIR "/corosync.pid");
	paths.option_run_dir = "";
	ck_assert_int_eq(instance_init(&instance, "named", &paths), 0);
	ck_assert_ptr_null(strstr(instance.state_dir, "managed"));
	ck_assert_str_eq(instance.pid_file, "");
	paths.file_state_dir = "/s";
	paths.option_pid_file = "/p";
	ck_assert_int_eq(instance_init(&instance, "", &paths), 0);
	ck_assert_str_eq(instance.state_dir, "/s");
	ck_assert_str_eq(instance.pid_file, "/p");
	ck_assert_int_eq(unsetenv("STATE_DIRECTORY"), 0);
}
END_TEST

START_TEST(instance_admits_one)
{
	const struct instance_paths paths = { dir, dir, "", "", "" };
	struct instance instance, second;
	pid_t child, holder = 0;
	int status, fds[2];
	char byte;

	ck_assert_int_eq(instance_init(&instance, "", &paths), 0);
	ck_assert_int_eq(pipe(fds), 0);
	child = fork();
	ck_assert_int_ge(child, 0);
	if (child == 0) {
		(void) close(fds[1]);
		status = instance_lock(&instance, &holder);
		/* Keep the instance until the parent closes the pipe. */
		(void) !read(fds[0], &byte, 1);
		_exit(status == 0 ? 0 : 1);
	}
	(void) close(fds[0]);
	ck_assert_int_eq(instance_init(&second, "", &paths), 0);
	for (int i = 0; i < 500; i++) {
		status = instance_lock(&second, &holder);
		if (status == -EBUSY)
			break;
		instance_unlock(&second);
		(void) poll(nullptr, 0, 10);
	}
	ck_assert_int_eq(status, -EBUSY);
	ck_assert_int_eq(holder, child);
	(void) close(fds[1]);
	ck_assert_int_eq(waitpid(child, &status, 0), child);
	ck_assert_int_eq(status, 0);
	ck_assert_int_eq(instance_lock(&second, &holder), 0);
	instance_unlock(&second);
}
END_TEST

START_TEST(instance_directories)
{
	char path[128];
	struct stat st;

	(void) snprintf(path, sizeof path, "%s/a/b/c", dir);
	ck_assert_int_eq(instance_dir_make(path, 0700), 0);
	ck_assert_int_eq(stat(path, &st), 0);
	ck_assert_uint_eq(st.st_mode & 0777, 0700);
	ck_assert_int_eq(instance_dir_make(path, 0700), 0);
	ck_assert_int_eq(chmod(path, 0777), 0);
	ck_assert_int_eq(instance_dir_make(path, 0700), -EPERM);
	file_put("file", "x", 1);
	(void) snprintf(path, sizeof path, "%s/file", dir);
	ck_assert_int_eq(instance_dir_make(path, 0700), -ENOTDIR);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("instance");
	TCase *tc = tcase_create("instance");
	SRunner *runner = srunner_create(suite);
	int failed;

	suite_add_tcase(suite, tc);
	tcase_set_timeout(tc, 30);
	tcase_add_checked_fixture(tc, setup, teardown);
	tcase_add_test(tc, instance_names);
	tcase_add_test(tc, instance_paths_of_the_machine);
	tcase_add_test(tc, instance_admits_one);
	tcase_add_test(tc, instance_directories);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

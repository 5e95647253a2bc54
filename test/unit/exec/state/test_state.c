/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests smaller parts of the daemon: the state file, instances, names and addresses.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "exec/daemon/instance.h"
#include "exec/address/local.h"
#include "exec/address/resolve.h"
#include "exec/state/state.h"
#include "test/support/libcheck.h"

static char dir[64];

static void
setup(void)
{
	(void) snprintf(dir, sizeof dir, "/tmp/test_core.XXXXXX");
	ck_assert_ptr_nonnull(mkdtemp(dir));
}

static void
teardown(void)
{
	char command[128];

	(void) snprintf(command, sizeof command, "rm -rf %s", dir);
	ck_assert_int_eq(system(command), 0);
}

/* --- state ----------------------------------------------------------------------------------- */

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

/* --- instances ------------------------------------------------------------------------------- */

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

/* --- names and addresses --------------------------------------------------------------------- */

static void
on_answer(void *answer, void *question)
{
	*(struct resolve_answer *) answer = ((struct resolve_question *) question)->answer;
}

START_TEST(names_resolve_in_a_thread)
{
	struct addrinfo *list;
	const struct addrinfo hints = { .ai_family = AF_INET, .ai_socktype = SOCK_DGRAM };
	/* On a machine without /etc/hosts even this name may be unknown, and then its error must
	 * arrive. */
	const int expected = getaddrinfo("localhost", nullptr, &hints, &list);
	struct resolve_answer answers[2] = {};
	static struct work_queue queue;
	struct net_address address;

	if (expected == 0)
		freeaddrinfo(list);
	ck_assert(resolve_numeric("127.0.0.1", CONFIG_IP_4, &address));
	ck_assert(!resolve_numeric("127.0.0.1", CONFIG_IP_6, &address));
	ck_assert(resolve_numeric("::1", CONFIG_IP_46, &address));
	ck_assert(!resolve_numeric("localhost", CONFIG_IP_46, &address));
	ck_assert_int_eq(resolve_ask(&queue, "localhost", CONFIG_IP_4, on_answer, &answers[0]), 0);
	ck_assert_int_eq(resolve_ask(&queue, "127.0.0.9", CONFIG_IP_4, on_answer, &answers[1]), 0);
	for (int i = 0; i < 2; i++)
		ck_assert(work_report(20000));
	ck_assert_str_eq(answers[0].name, "localhost");
	ck_assert_int_eq(answers[0].error, expected);
	if (expected == 0)
		ck_assert_uint_eq(ntohl(answers[0].address[0].sa.v4.sin_addr.s_addr) >> 24, 127);
	ck_assert_str_eq(answers[1].name, "127.0.0.9");
	ck_assert_int_eq(answers[1].error, 0);
	ck_assert_uint_eq(ntohl(answers[1].address[0].sa.v4.sin_addr.s_addr), 0x7f000009u);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("core");
	TCase *tc = tcase_create("core");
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
	tcase_add_test(tc, instance_names);
	tcase_add_test(tc, instance_paths_of_the_machine);
	tcase_add_test(tc, instance_admits_one);
	tcase_add_test(tc, instance_directories);
	tcase_add_test(tc, names_resolve_in_a_thread);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

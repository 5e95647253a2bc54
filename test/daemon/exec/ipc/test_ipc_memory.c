/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests which side creates the memory of a connection.  The test replaces two system calls, so that
 * they refuse what a policy of SELinux refuses.
 */
#include <dlfcn.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include "lib/client/client_private.h"
#include "test/support/ipc_ask.h"
#include "test/support/ipc_toy.h"
#include "test/support/libcheck.h"

/* What this process may not do with memory of its own.  A server inherits the value. */
static enum denial { DENY_NOTHING, DENY_MAP, DENY_CREATE } denial;
static ino_t own_ino;

int
memfd_create(const char *name, unsigned int flags)
{
	int (*real)(const char *, unsigned int);
	struct stat st;
	int fd;

	if (denial == DENY_CREATE) {
		errno = EACCES;
		return -1;
	}
	*(void **) &real = dlsym(RTLD_NEXT, "memfd_create");
	fd = real(name, flags);
	if (fd >= 0 && fstat(fd, &st) == 0)
		own_ino = st.st_ino;
	return fd;
}

void *
mmap(void *at, size_t len, int protection, int flags, int fd, off_t offset)
{
	void *(*real)(void *, size_t, int, int, int, off64_t);
	struct stat st;

	if (denial == DENY_MAP && fd >= 0 && fstat(fd, &st) == 0 && st.st_ino == own_ino) {
		errno = EACCES;
		return MAP_FAILED;
	}
	*(void **) &real = dlsym(RTLD_NEXT, "mmap64");
	return real(at, len, protection, flags, fd, offset);
}

static pid_t
start(enum denial of_daemon, enum denial of_client)
{
	pid_t pid;

	denial = of_daemon;
	pid = toy_start(TOY_DOOR_OPEN);
	denial = of_client;
	return pid;
}

static void
echo_check(struct client *client)
{
	char text[] = "echo";
	struct iovec iov = { .iov_base = text, .iov_len = sizeof text };
	struct client_record record;

	ck_assert_int_eq(client_send(client, TOY_RECORD_ECHO, &iov, 1), CS_OK);
	ck_assert_int_eq(client_next(client, 5000, &record), CS_OK);
	ck_assert_str_eq(record.data, text);
	client_done(client);
}

START_TEST(daemon_creates_and_seals_the_memory)
{
	pid_t pid = start(DENY_NOTHING, (enum denial) _i);
	struct client *client = ask_open();

	ck_assert_uint_ne(client->memory_ino, own_ino);
	ck_assert(client_memory_is_ours(client));
	ck_assert_int_lt(ftruncate(client->memory_fd, 0), 0);
	ck_assert_int_eq(fcntl(client->memory_fd, F_GETFD), FD_CLOEXEC);
	echo_check(client);
	client = client_close(client);
	toy_kill(pid, SIGTERM);
}
END_TEST

START_TEST(memory_of_the_client_is_the_reserve)
{
	pid_t pid = start(DENY_CREATE, DENY_NOTHING);
	struct client *client = ask_open();

	ck_assert_uint_eq(client->memory_ino, own_ino);
	echo_check(client);
	client = client_close(client);
	toy_kill(pid, SIGTERM);
}
END_TEST

START_TEST(denial_is_reported)
{
	pid_t pid = start(DENY_CREATE, (enum denial) _i);
	struct client *client;

	ck_assert_int_eq(client_open("toy", true, &client), CS_ERR_ACCESS);
	toy_kill(pid, SIGTERM);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("memory of a connection");
	TCase *tc = tcase_create("memory");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_set_timeout(tc, 60);
	tcase_add_loop_test(tc, daemon_creates_and_seals_the_memory, DENY_NOTHING, DENY_CREATE + 1);
	tcase_add_test(tc, memory_of_the_client_is_the_reserve);
	tcase_add_loop_test(tc, denial_is_reported, DENY_MAP, DENY_CREATE + 1);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests our libraries with the distribution's corosync in place of our daemon, and our daemon with
 * a program that uses the distribution's libraries.  The tests run in a network namespace, which
 * has its own abstract socket addresses.
 */
#include <pthread.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <corosync/cfg.h>
#include <corosync/cpg.h>
#include "exec/ipc/ipc.h"
#include "test/support/libcheck.h"
#include "test/support/skip.h"

/* Returns the address of the distribution's daemon: its name, followed by NULs up to the full
 * length. */
static struct sockaddr_un
foreign_address(const char *name)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };

	memcpy(address.sun_path + 1, name, strlen(name));
	return address;
}

static int
foreign_socket(const char *name)
{
	struct sockaddr_un address = foreign_address(name);
	int fd = socket(AF_UNIX, SOCK_STREAM, 0);

	ck_assert_int_ge(fd, 0);
	ck_assert_int_eq(bind(fd, (const struct sockaddr *) &address, sizeof address), 0);
	return fd;
}

static cs_error_t
cpg_answer(void)
{
	cpg_handle_t handle;

	return cpg_initialize(&handle, nullptr);
}

static cs_error_t
cfg_answer(void)
{
	corosync_cfg_handle_t handle;

	return corosync_cfg_initialize(&handle, nullptr);
}

static bool
namespace_own(void)
{
	if (unshare(CLONE_NEWNET) == 0 || unshare(CLONE_NEWUSER | CLONE_NEWNET) == 0)
		return true;
	test_skip("a foreign daemon or client", SKIP_NO_NAMESPACE);
	return false;
}

START_TEST(foreign_daemon_is_named)
{
	int cpg, cfg;

	if (!namespace_own())
		return;
	ck_assert_int_eq(unsetenv("COROSYNC_INSTANCE"), 0);
	ck_assert_int_eq(cpg_answer(), CS_ERR_LIBRARY);
	cpg = foreign_socket("cpg");
	ck_assert_int_eq(cpg_answer(), CS_ERR_LIBRARY);	/* it does not listen */
	ck_assert_int_eq(listen(cpg, 1), 0);
	ck_assert_int_eq(cpg_answer(), CS_ERR_VERSION);
	ck_assert_int_eq(cfg_answer(), CS_ERR_LIBRARY);
	cfg = foreign_socket("cfg");
	ck_assert_int_eq(listen(cfg, 1), 0);
	ck_assert_int_eq(cfg_answer(), CS_ERR_VERSION);
	/* The distribution's daemon has no instances, so it cannot be one of ours. */
	ck_assert_int_eq(setenv("COROSYNC_INSTANCE", "one", 1), 0);
	ck_assert_int_eq(cfg_answer(), CS_ERR_LIBRARY);
	(void) close(cfg);
	(void) close(cpg);
}
END_TEST

START_TEST(similar_names_are_no_daemon)
{
	int fd;

	if (!namespace_own())
		return;
	ck_assert_int_eq(unsetenv("COROSYNC_INSTANCE"), 0);
	fd = foreign_socket("cpg2");
	ck_assert_int_eq(listen(fd, 1), 0);
	ck_assert_int_eq(cpg_answer(), CS_ERR_LIBRARY);
	(void) close(fd);
}
END_TEST

struct daemon {
	qb_loop_t *loop;
	char said[256];
};

static void
daemon_log(void *host, int, const char *text)
{
	struct daemon *daemon = host;

	(void) snprintf(daemon->said, sizeof daemon->said, "%s", text);
	qb_loop_stop(daemon->loop);
}

static int
helper_start(pthread_t *ret_thread, void *(*run)(void *), void *argument)
{
	return -pthread_create(ret_thread, nullptr, run, argument);
}

START_TEST(program_with_foreign_library_is_named)
{
	static const struct ipc_handlers handlers = { .log = daemon_log };
	const struct ipc_config config = { .name = "cpg", .backlog_bytes_max = 65536,
	    .thread_start = helper_start };
	struct sockaddr_un address = foreign_address("cpg");
	struct daemon daemon = { .loop = qb_loop_create() };
	struct ipc_server *server;
	char byte, name[16], wanted[64];
	int fd;

	if (!namespace_own())
		return;
	ck_assert_int_eq(ipc_server_new(daemon.loop, &config, &handlers, &daemon, &server), 0);
	fd = socket(AF_UNIX, SOCK_STREAM, 0);
	ck_assert_int_eq(connect(fd, (const struct sockaddr *) &address, sizeof address), 0);
	qb_loop_run(daemon.loop);
	/* valgrind gives the process its own name. */
	ck_assert_int_eq(prctl(PR_GET_NAME, name), 0);
	(void) snprintf(wanted, sizeof wanted, "process %d (%s) uses the libcpg of ",
	    (int) getpid(), name);
	ck_assert_ptr_nonnull(strstr(daemon.said, wanted));
	/* The daemon has disconnected, so the program continues. */
	ck_assert_int_eq(recv(fd, &byte, 1, 0), 0);
	(void) close(fd);
	ck_assert_ptr_null(ipc_server_free(server));
	qb_loop_destroy(daemon.loop);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("foreign");
	TCase *tc = tcase_create("daemon");
	SRunner *runner;
	int failed;

	tcase_add_test(tc, foreign_daemon_is_named);
	tcase_add_test(tc, similar_names_are_no_daemon);
	tcase_add_test(tc, program_with_foreign_library_is_named);
	suite_add_tcase(suite, tc);
	runner = srunner_create(suite);
	srunner_run_all(runner, CK_ENV);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

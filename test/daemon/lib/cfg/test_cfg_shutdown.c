/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests programs that take part in the decision about the shutdown of their node, and commands that
 * end nodes.
 */
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <corosync/cfg.h>
#include "test/support/cfg_daemon.h"
#include "test/support/libcheck.h"
#include "test/support/skip.h"

#define REQUEST		COROSYNC_CFG_SHUTDOWN_FLAG_REQUEST
#define REGARDLESS	COROSYNC_CFG_SHUTDOWN_FLAG_REGARDLESS
#define IMMEDIATE	COROSYNC_CFG_SHUTDOWN_FLAG_IMMEDIATE
#define YES		COROSYNC_CFG_SHUTDOWN_FLAG_YES
#define NO		COROSYNC_CFG_SHUTDOWN_FLAG_NO
#define SHORT_MS	400u		/* for an answer, in the tests that give none */

static corosync_cfg_handle_t asker;
static int request_flags;			/* flags of the last request; -1: none yet */
static unsigned int questions;

static void
on_shutdown(corosync_cfg_handle_t, corosync_cfg_shutdown_flags_t flags)
{
	request_flags = (int) flags;
	questions++;
}

static corosync_cfg_handle_t
tracker_new(void)
{
	const corosync_cfg_callbacks_t callbacks = { on_shutdown };
	corosync_cfg_handle_t handle;

	ck_assert_int_eq(corosync_cfg_initialize(&handle, &callbacks), CS_OK);
	ck_assert_int_eq(corosync_cfg_trackstart(handle, 0), CS_OK);
	return handle;
}

/* A request waits for the answers, so another thread makes it. */
static pthread_t thread;
static corosync_cfg_shutdown_flags_t thread_flags;

static void *
thread_run(void *result)
{
	*(cs_error_t *) result = corosync_cfg_try_shutdown(asker, thread_flags);
	return nullptr;
}

static cs_error_t thread_result;

static void
ask(corosync_cfg_shutdown_flags_t flags)
{
	thread_flags = flags;
	ck_assert_int_eq(pthread_create(&thread, nullptr, thread_run, &thread_result), 0);
}

static cs_error_t
result(void)
{
	ck_assert_int_eq(pthread_join(thread, nullptr), 0);
	return thread_result;
}

/* Waits for a request as programs do. */
static void
wait_for_request(corosync_cfg_handle_t handle, corosync_cfg_shutdown_flags_t flags)
{
	struct pollfd poller = { .events = POLLIN };

	request_flags = -1;
	ck_assert_int_eq(corosync_cfg_fd_get(handle, &poller.fd), CS_OK);
	ck_assert_int_eq(poll(&poller, 1, 10000), 1);
	ck_assert_int_eq(corosync_cfg_dispatch(handle, CS_DISPATCH_ALL), CS_OK);
	ck_assert_int_eq(request_flags, (int) flags);
}

static void
setup(void)
{
	cfg_daemon_start();
	ck_assert_int_eq(corosync_cfg_initialize(&asker, nullptr), CS_OK);
	questions = 0;
}

static void
setup_short(void)
{
	cfg_daemon_answer_ms = SHORT_MS;
	setup();
}

/* The daemon unmaps the memory of a connection after the engine has learned of its end. */
static size_t
daemon_mappings(void)
{
	char line[256];
	size_t count = 0;
	FILE *maps;

	(void) snprintf(line, sizeof line, "/proc/%d/maps", (int) cfg_daemon_pid);
	maps = fopen(line, "re");
	ck_assert_ptr_nonnull(maps);
	while (fgets(line, sizeof line, maps) != nullptr)
		count += strstr(line, "/memfd:") != nullptr;
	(void) fclose(maps);
	return count;
}

START_TEST(nobody_objects)
{
	ck_assert_int_eq(corosync_cfg_try_shutdown(asker, REQUEST), CS_OK);
	ck_assert(cfg_daemon_ended());
}
END_TEST

START_TEST(one_refuses_then_all_agree)
{
	corosync_cfg_handle_t first = tracker_new(), second = tracker_new();

	ask(REQUEST);
	wait_for_request(first, REQUEST);
	ck_assert_int_eq(corosync_cfg_replyto_shutdown(first, YES), CS_OK);
	ck_assert_int_eq(corosync_cfg_replyto_shutdown(first, YES), CS_OK);
	wait_for_request(second, REQUEST);
	ck_assert_int_eq(corosync_cfg_replyto_shutdown(second, NO), CS_OK);
	ck_assert_int_eq(result(), CS_ERR_BUSY);

	ask(REQUEST);
	wait_for_request(first, REQUEST);
	wait_for_request(second, REQUEST);
	ck_assert_int_eq(corosync_cfg_replyto_shutdown(second, YES), CS_OK);
	ck_assert_int_eq(corosync_cfg_replyto_shutdown(first, YES), CS_OK);
	ck_assert_int_eq(result(), CS_OK);
	ck_assert(cfg_daemon_ended());
}
END_TEST

START_TEST(missing_answer_refuses_a_request)
{
	corosync_cfg_handle_t tracker = tracker_new();
	uint64_t begin = cs_timestamp_get();

	ck_assert_int_eq(corosync_cfg_try_shutdown(asker, REQUEST), CS_ERR_BUSY);
	ck_assert_uint_ge((cs_timestamp_get() - begin) / CS_TIME_NS_IN_MSEC, SHORT_MS);
	wait_for_request(tracker, REQUEST);
	/* This answer is too late: no shutdown waits for it. */
	ck_assert_int_eq(corosync_cfg_replyto_shutdown(tracker, YES), CS_OK);
	ck_assert_int_eq(corosync_cfg_try_shutdown(asker, REGARDLESS), CS_OK);
	ck_assert(cfg_daemon_ended());
}
END_TEST

/* Each flag of corosync_cfg_dispatch() works for these requests. */
START_TEST(requests_are_dispatched)
{
	corosync_cfg_handle_t tracker = tracker_new();

	ck_assert_int_eq(corosync_cfg_dispatch(tracker, CS_DISPATCH_ONE_NONBLOCKING),
	    CS_ERR_TRY_AGAIN);
	for (unsigned int i = 0; i < 3; i++)
		ck_assert_int_eq(corosync_cfg_try_shutdown(asker, REQUEST), CS_ERR_BUSY);
	ck_assert_int_eq(corosync_cfg_dispatch(tracker, CS_DISPATCH_ONE), CS_OK);
	ck_assert_uint_eq(questions, 1);
	ck_assert_int_eq(corosync_cfg_dispatch(tracker, CS_DISPATCH_ONE_NONBLOCKING), CS_OK);
	ck_assert_uint_eq(questions, 2);
	ck_assert_int_eq(corosync_cfg_dispatch(tracker, CS_DISPATCH_ALL), CS_OK);
	ck_assert_uint_eq(questions, 3);
	cfg_daemon_stop();
	ck_assert_int_eq(corosync_cfg_dispatch(tracker, CS_DISPATCH_BLOCKING), CS_ERR_LIBRARY);
}
END_TEST

START_TEST(regardless_needs_no_permission)
{
	corosync_cfg_handle_t tracker = tracker_new();

	ask(REGARDLESS);
	wait_for_request(tracker, REGARDLESS);
	ck_assert_int_eq(corosync_cfg_replyto_shutdown(tracker, NO), CS_OK);
	ck_assert_int_eq(result(), CS_OK);
	ck_assert(cfg_daemon_ended());
}
END_TEST

START_TEST(one_request_at_a_time)
{
	corosync_cfg_handle_t tracker = tracker_new(), other;

	ck_assert_int_eq(corosync_cfg_initialize(&other, nullptr), CS_OK);
	ask(REQUEST);
	wait_for_request(tracker, REQUEST);
	ck_assert_int_eq(corosync_cfg_try_shutdown(other, REQUEST), CS_ERR_EXIST);
	ck_assert_int_eq(corosync_cfg_try_shutdown(other, REGARDLESS), CS_ERR_EXIST);
	ck_assert_int_eq(corosync_cfg_try_shutdown(other, IMMEDIATE), CS_OK);
	ck_assert(cfg_daemon_ended());
	ck_assert_int_eq(result(), CS_OK);
}
END_TEST

/* A program that has ended or stopped tracking cannot object, and the requesting program is not
 * asked. */
START_TEST(programs_that_are_not_asked)
{
	corosync_cfg_handle_t gone = tracker_new(), stopped = tracker_new();

	ck_assert_int_eq(corosync_cfg_finalize(asker), CS_OK);
	asker = tracker_new();
	ask(REQUEST);
	wait_for_request(gone, REQUEST);
	wait_for_request(stopped, REQUEST);
	ck_assert_int_eq(corosync_cfg_finalize(gone), CS_OK);
	ck_assert_int_eq(corosync_cfg_trackstop(stopped), CS_OK);
	ck_assert_int_eq(result(), CS_OK);
	ck_assert(cfg_daemon_ended());
	ck_assert_uint_eq(questions, 2);
}
END_TEST

/* A request ends when its program ends. */
START_TEST(requester_ends)
{
	corosync_cfg_handle_t tracker = tracker_new(), other;
	size_t mappings;

	ask(REQUEST);
	wait_for_request(tracker, REQUEST);
	mappings = daemon_mappings();
	ck_assert_int_eq(corosync_cfg_finalize(asker), CS_OK);
	ck_assert_int_eq(result(), CS_ERR_LIBRARY);
	/* The end of one connection and a call on another one reach the daemon in any order. */
	for (int i = 0; i < 10000 && daemon_mappings() >= mappings; i++)
		(void) usleep(1000);
	ck_assert_int_eq(corosync_cfg_replyto_shutdown(tracker, YES), CS_OK);
	ck_assert_int_eq(corosync_cfg_initialize(&other, nullptr), CS_OK);
	ck_assert_int_eq(corosync_cfg_trackstop(tracker), CS_OK);
	ck_assert_int_eq(corosync_cfg_try_shutdown(other, REQUEST), CS_OK);
	ck_assert(cfg_daemon_ended());
}
END_TEST

START_TEST(bad_input)
{
	corosync_cfg_handle_t tracker = tracker_new();

	ck_assert_int_eq(corosync_cfg_replyto_shutdown(tracker, YES), CS_OK);
	ck_assert_int_eq(corosync_cfg_replyto_shutdown(tracker,
	    (corosync_cfg_shutdown_reply_flags_t) 2), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(corosync_cfg_try_shutdown(asker, (corosync_cfg_shutdown_flags_t) 3),
	    CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(corosync_cfg_try_shutdown(asker + 1, REQUEST), CS_ERR_BAD_HANDLE);
	ck_assert_int_eq(corosync_cfg_trackstart(asker + 1, 0), CS_ERR_BAD_HANDLE);
	ck_assert_int_eq(corosync_cfg_kill_node(asker + 1, 2, "why"), CS_ERR_BAD_HANDLE);
	cfg_daemon_stop();
}
END_TEST

START_TEST(nodes_are_killed)
{
	static char longer[1000];

	for (size_t i = 0; i < sizeof longer - 1; i++)
		longer[i] = i % 2 == 0 ? 'x' : '\n';
	ck_assert_int_eq(corosync_cfg_kill_node(asker, 9, "away"), CS_ERR_NOT_EXIST);
	ck_assert_int_eq(corosync_cfg_kill_node(asker, 0, "none"), CS_ERR_NOT_EXIST);
	ck_assert_int_eq(corosync_cfg_kill_node(asker, CFG_DAEMON_OUTSIDER, ""),
	    CS_ERR_NOT_SUPPORTED);
	ck_assert_int_eq(corosync_cfg_kill_node(asker, 2, longer), CS_OK);
	ck_assert_int_eq(corosync_cfg_kill_node(asker, CFG_DAEMON_LOCAL, nullptr), CS_OK);
	ck_assert(cfg_daemon_ended());
}
END_TEST

START_TEST(engines_are_loaded)
{
	static char longer[300];

	for (size_t i = 0; i < sizeof longer - 1; i++)
		longer[i] = 'x';
	ck_assert_int_eq(corosync_cfg_service_load(asker, "quorum", 0), CS_OK);
	ck_assert_int_eq(corosync_cfg_service_load(asker, "cmap", 0), CS_ERR_EXIST);
	ck_assert_int_eq(corosync_cfg_service_unload(asker, "cmap", 0), CS_OK);
	ck_assert_int_eq(corosync_cfg_service_unload(asker, "quorum", 0), CS_ERR_NOT_EXIST);
	/* Without this engine, the daemon receives no command to load engines. */
	ck_assert_int_eq(corosync_cfg_service_unload(asker, "cfg", 0), CS_ERR_ACCESS);
	ck_assert_int_eq(corosync_cfg_service_load(asker, "", 0), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(corosync_cfg_service_load(asker, nullptr, 0), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(corosync_cfg_service_load(asker, longer, 0), CS_ERR_NAME_TOO_LONG);
	cfg_daemon_stop();
}
END_TEST

/* Another user may read and answer, but not shut down. */
START_TEST(rights)
{
	corosync_cfg_handle_t other;
	unsigned int id;

	if (test_is_root("rights")) {
		ck_assert_int_eq(seteuid(65534), 0);
		other = tracker_new();
		ck_assert_int_eq(corosync_cfg_local_get(other, &id), CS_OK);
		ck_assert_int_eq(corosync_cfg_try_shutdown(other, IMMEDIATE), CS_ERR_ACCESS);
		ck_assert_int_eq(corosync_cfg_kill_node(other, 2, "why"), CS_ERR_ACCESS);
		ck_assert_int_eq(corosync_cfg_service_unload(other, "cmap", 0), CS_ERR_ACCESS);
		ck_assert_int_eq(corosync_cfg_ignore(other, nullptr, 0), CS_ERR_ACCESS);
		ck_assert_int_eq(corosync_cfg_patience(other, 60, nullptr), CS_ERR_ACCESS);
		ck_assert_int_eq(seteuid(0), 0);
		ask(REQUEST);
		wait_for_request(other, REQUEST);
		ck_assert_int_eq(corosync_cfg_replyto_shutdown(other, NO), CS_OK);
		ck_assert_int_eq(result(), CS_ERR_BUSY);
	}
	cfg_daemon_stop();
}
END_TEST

static Suite *
shutdown_suite(void)
{
	Suite *suite = suite_create("cfg_shutdown");
	TCase *tc = tcase_create("cfg_shutdown");

	tcase_set_timeout(tc, 60);
	tcase_add_checked_fixture(tc, setup, nullptr);
	tcase_add_test(tc, nobody_objects);
	tcase_add_test(tc, one_refuses_then_all_agree);
	tcase_add_test(tc, regardless_needs_no_permission);
	tcase_add_test(tc, one_request_at_a_time);
	tcase_add_test(tc, programs_that_are_not_asked);
	tcase_add_test(tc, requester_ends);
	tcase_add_test(tc, bad_input);
	tcase_add_test(tc, nodes_are_killed);
	tcase_add_test(tc, engines_are_loaded);
	tcase_add_test(tc, rights);
	suite_add_tcase(suite, tc);

	tc = tcase_create("no_answer");
	tcase_set_timeout(tc, 60);
	tcase_add_checked_fixture(tc, setup_short, nullptr);
	tcase_add_test(tc, missing_answer_refuses_a_request);
	tcase_add_test(tc, requests_are_dispatched);
	suite_add_tcase(suite, tc);
	return suite;
}

int
main(void)
{
	SRunner *runner = srunner_create(shutdown_suite());
	int failed;

	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

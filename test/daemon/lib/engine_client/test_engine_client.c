/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests libcorosync_client with the test server in ipc_toy.c.
 */
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <corosync/client.h>
#include "test/support/ipc_toy.h"
#include "test/support/libcheck.h"

static pid_t server;
static corosync_client_handle_t handle;

struct heard {
	unsigned int count;
	uint32_t function;
	size_t len;
	char text[64];
	bool close;			/* close the handle in the callback */
};

static struct heard heard;

static void
on_event(corosync_client_handle_t from, uint32_t function, const void *data, size_t len,
    void *context)
{
	struct heard *into = context;

	ck_assert_uint_eq(from, handle);
	__atomic_add_fetch(&into->count, 1, __ATOMIC_RELAXED);
	into->function = function;
	into->len = len;
	memcpy(into->text, data, len < sizeof into->text ? len : sizeof into->text);
	if (into->close)
		ck_assert_int_eq(corosync_client_close(from), CS_OK);
}

static void
setup(void)
{
	memset(&heard, 0, sizeof heard);
	server = toy_start(TOY_DOOR_OPEN);
	ck_assert_int_eq(corosync_client_connect(&handle, "toy", on_event, &heard), CS_OK);
}

static void
teardown(void)
{
	toy_kill(server, SIGKILL);
}

START_TEST(calls)
{
	static char request[COROSYNC_CLIENT_CALL_MAX + 1];
	struct toy_state state;
	size_t len = 0;

	ck_assert_int_eq(corosync_client_call(handle, TOY_CALL_STATE, nullptr, 0, &state,
	    sizeof state, &len), CS_OK);
	ck_assert_uint_eq(len, sizeof state);
	ck_assert_uint_eq(state.opened, 1);
	ck_assert_int_eq(corosync_client_call(handle, TOY_CALL_NOTHING, request, sizeof request - 1,
	    nullptr, 0, nullptr), CS_OK);
	ck_assert_int_eq(corosync_client_call(handle, TOY_CALL_NOTHING, request, sizeof request,
	    nullptr, 0, nullptr), CS_ERR_TOO_BIG);
	/* If the buffer is too small for the reply, the call returns an error, and the connection
	 * still works. */
	ck_assert_int_eq(corosync_client_call(handle, TOY_CALL_STATE, nullptr, 0, &state, 8, &len),
	    CS_ERR_TOO_BIG);
	ck_assert_uint_eq(len, sizeof state);
	ck_assert_int_eq(corosync_client_call(handle, TOY_CALL_STATE, nullptr, 0, &state,
	    sizeof state, nullptr), CS_OK);
	ck_assert_int_eq(corosync_client_call(handle, 1u << 31, nullptr, 0, nullptr, 0, nullptr),
	    CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(corosync_client_call(handle, 1, nullptr, 1, nullptr, 0, nullptr),
	    CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(corosync_client_call(handle, 1, nullptr, 0, nullptr, 1, nullptr),
	    CS_ERR_INVALID_PARAM);
}
END_TEST

START_TEST(events)
{
	struct pollfd poller = { .events = POLLIN };

	ck_assert_int_eq(corosync_client_fd_get(handle, &poller.fd), CS_OK);
	ck_assert_int_eq(corosync_client_fd_get(handle, nullptr), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(poll(&poller, 1, 0), 0);
	ck_assert_int_eq(corosync_client_dispatch(handle, CS_DISPATCH_ALL), CS_OK);
	ck_assert_int_eq(corosync_client_dispatch(handle, CS_DISPATCH_ONE_NONBLOCKING),
	    CS_ERR_TRY_AGAIN);
	ck_assert_int_eq(corosync_client_dispatch(handle, (cs_dispatch_flags_t) 9),
	    CS_ERR_INVALID_PARAM);
	for (int i = 0; i < 3; i++)
		ck_assert_int_eq(corosync_client_send(handle, TOY_RECORD_ECHO, "hello", 6), CS_OK);
	ck_assert_int_eq(poll(&poller, 1, 10000), 1);
	ck_assert_int_eq(corosync_client_dispatch(handle, CS_DISPATCH_ONE), CS_OK);
	ck_assert_uint_eq(heard.count, 1);
	ck_assert_uint_eq(heard.function, TOY_EVENT_ECHO);
	ck_assert_uint_eq(heard.len, 6);
	ck_assert_str_eq(heard.text, "hello");
	/* A call comes after all earlier records, so all events have arrived now. */
	ck_assert_int_eq(corosync_client_call(handle, TOY_CALL_NOTHING, nullptr, 0, nullptr, 0,
	    nullptr),
	    CS_OK);
	ck_assert_int_eq(corosync_client_dispatch(handle, CS_DISPATCH_ALL), CS_OK);
	ck_assert_uint_eq(heard.count, 3);
}
END_TEST

START_TEST(the_end)
{
	corosync_client_handle_t second;
	const corosync_client_handle_t first = handle;
	int fd;

	heard.close = true;
	ck_assert_int_eq(corosync_client_send(handle, TOY_RECORD_ECHO, "end", 4), CS_OK);
	ck_assert_int_eq(corosync_client_dispatch(handle, CS_DISPATCH_BLOCKING), CS_OK);
	ck_assert_uint_eq(heard.count, 1);
	ck_assert_int_eq(corosync_client_close(first), CS_ERR_BAD_HANDLE);
	ck_assert_int_eq(corosync_client_fd_get(first, &fd), CS_ERR_BAD_HANDLE);
	ck_assert_int_eq(corosync_client_send(first, 1, nullptr, 0), CS_ERR_BAD_HANDLE);
	ck_assert_int_eq(corosync_client_dispatch(first, CS_DISPATCH_ALL), CS_ERR_BAD_HANDLE);
	ck_assert_int_eq(corosync_client_call(first, 1, nullptr, 0, nullptr, 0, nullptr),
	    CS_ERR_BAD_HANDLE);

	ck_assert_int_eq(corosync_client_connect(&second, "toy", nullptr, nullptr), CS_OK);
	toy_kill(server, SIGKILL);
	ck_assert_int_eq(corosync_client_call(second, TOY_CALL_STATE, nullptr, 0, nullptr, 0,
	    nullptr),
	    CS_ERR_LIBRARY);
	ck_assert_int_eq(corosync_client_dispatch(second, CS_DISPATCH_BLOCKING), CS_ERR_LIBRARY);
	ck_assert_int_eq(corosync_client_close(second), CS_OK);
	server = toy_start_again(TOY_DOOR_OPEN);
}
END_TEST

static void *
close_soon(void *unused)
{
	/* After the first event, the other thread is surely in its call. */
	for (int i = 0; i < 10000 && __atomic_load_n(&heard.count, __ATOMIC_RELAXED) == 0; i++)
		(void) usleep(1000);
	(void) usleep(50000);
	(void) corosync_client_close(handle);
	return unused;
}

START_TEST(closed_by_another_thread)
{
	pthread_t thread;

	ck_assert_int_eq(corosync_client_send(handle, TOY_RECORD_ECHO, "in", 3), CS_OK);
	ck_assert_int_eq(pthread_create(&thread, nullptr, close_soon, nullptr), 0);
	ck_assert_int_eq(corosync_client_dispatch(handle, CS_DISPATCH_BLOCKING), CS_OK);
	ck_assert_int_eq(pthread_join(thread, nullptr), 0);
}
END_TEST

START_TEST(no_connection)
{
	corosync_client_handle_t other;

	ck_assert_int_eq(corosync_client_connect(nullptr, "toy", nullptr, nullptr),
	    CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(corosync_client_connect(&other, nullptr, nullptr, nullptr),
	    CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(corosync_client_connect(&other, "", nullptr, nullptr),
	    CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(corosync_client_connect(&other, "nobody", nullptr, nullptr),
	    CS_ERR_LIBRARY);
	toy_kill(server, SIGKILL);
	server = toy_start_again(TOY_DOOR_NOT_READY);
	ck_assert_int_eq(corosync_client_connect(&other, "toy", nullptr, nullptr),
	    CS_ERR_TRY_AGAIN);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("engine_client");
	TCase *tc = tcase_create("engine_client");
	SRunner *runner;
	int failed;

	tcase_set_timeout(tc, 60);
	tcase_add_checked_fixture(tc, setup, teardown);
	tcase_add_test(tc, calls);
	tcase_add_test(tc, events);
	tcase_add_test(tc, the_end);
	tcase_add_test(tc, closed_by_another_thread);
	tcase_add_test(tc, no_connection);
	suite_add_tcase(suite, tc);
	runner = srunner_create(suite);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

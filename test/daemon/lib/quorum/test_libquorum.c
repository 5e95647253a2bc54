/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libquorum and the quorum engine: every function with its errors, and the order and contents of
 * events.
 */
#include <poll.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/quorum.h>

#include "test/support/libcheck.h"
#include "test/support/quorum_daemon.h"

static char seen[4096];		/* what callbacks were called with, as text */
static size_t seen_len;

__attribute__((format(printf, 1, 2))) static void
note(const char *format, ...)
{
	va_list ap;

	va_start(ap, format);
	seen_len += (size_t) vsnprintf(seen + seen_len, sizeof seen - seen_len, format, ap);
	va_end(ap);
	ck_assert_uint_lt(seen_len, sizeof seen);
}

static void
note_list(const char *name, const uint32_t *list, uint32_t count)
{
	note(" %s", name);
	for (uint32_t i = 0; i < count; i++)
		note(" %u", list[i]);
}

static void
on_quorum(quorum_handle_t, uint32_t quorate, struct quorum_ring_id ring_id, uint32_t count,
    const uint32_t *list)
{
	note("quorum %u ring %u.%u", quorate, ring_id.nodeid, (unsigned int) ring_id.seq);
	note_list("members", list, count);
	note("\n");
}

static void
on_nodes(quorum_handle_t, struct quorum_ring_id ring_id, uint32_t count,
    const uint32_t *list, uint32_t joined_count, const uint32_t *joined, uint32_t left_count,
    const uint32_t *left)
{
	note("nodes ring %u.%u", ring_id.nodeid, (unsigned int) ring_id.seq);
	note_list("members", list, count);
	note_list("joined", joined, joined_count);
	note_list("left", left, left_count);
	note("\n");
}

static void
on_quorum_v0(quorum_handle_t, uint32_t quorate, uint64_t ring_seq, uint32_t count,
    uint32_t *list)
{
	note("v0 quorum %u ring %u", quorate, (unsigned int) ring_seq);
	note_list("members", list, count);
	note("\n");
}

static quorum_handle_t
open_v1(void)
{
	quorum_model_v1_data_t data = { .quorum_notify_fn = on_quorum,
	    .nodelist_notify_fn = on_nodes };
	quorum_handle_t handle;
	uint32_t type = 9;

	ck_assert_int_eq(quorum_model_initialize(&handle, QUORUM_MODEL_V1,
	    (quorum_model_data_t *) &data, &type, nullptr), CS_OK);
	ck_assert_uint_eq(type, QUORUM_SET);
	return handle;
}

static void
expect(quorum_handle_t handle, const char *text)
{
	seen[0] = '\0';
	seen_len = 0;
	ck_assert_int_eq(quorum_dispatch(handle, CS_DISPATCH_ALL), CS_OK);
	ck_assert_str_eq(seen, text);
}

static void
step(uint64_t ring_seq, const uint32_t *members, size_t count, bool quorate)
{
	struct quorum_step next = { .ring_seq = ring_seq, .has_provider = true,
	    .quorate = quorate };

	if (count > 0)
		memcpy(next.members, members, count * sizeof members[0]);
	quorum_daemon_step(&next);
}

#define STEP(seq, quorate, ...) \
	step(seq, (const uint32_t[]) { __VA_ARGS__ }, \
	    sizeof((const uint32_t[]) { __VA_ARGS__ }) / sizeof(uint32_t), quorate)

START_TEST(changes_are_reported_in_order)
{
	quorum_handle_t handle = open_v1();
	const struct quorum_step votes = { .has_provider = true, .quorate = true,
	    .total_votes = 3 };

	STEP(4, true, 1, 2, 3);
	ck_assert_int_eq(quorum_trackstart(handle, CS_TRACK_CHANGES), CS_OK);
	expect(handle, "nodes ring 1.4 members 1 2 3 joined left\n"
	    "quorum 1 ring 1.4 members 1 2 3\n");
	STEP(8, false, 2);
	STEP(12, true, 1, 2, 5);
	expect(handle, "nodes ring 2.8 members 2 joined left 1 3\n"
	    "quorum 0 ring 2.8 members 2\n"
	    "nodes ring 1.12 members 1 2 5 joined 1 5 left\n"
	    "quorum 1 ring 1.12 members 1 2 5\n");
	step(0, nullptr, 0, false);	/* the same ring */
	step(0, nullptr, 0, false);	/* nothing is new */
	expect(handle, "quorum 0 ring 1.12 members 1 2 5\n");
	step(0, nullptr, 0, true);
	quorum_daemon_step(&votes);	/* only the votes are new */
	step(0, nullptr, 0, false);
	expect(handle, "quorum 1 ring 1.12 members 1 2 5\nquorum 0 ring 1.12 members 1 2 5\n");
	ck_assert_int_eq(quorum_finalize(handle), CS_OK);
}
END_TEST

static void *
doubt_end(void *unused)
{
	(void) poll(nullptr, 0, 100);
	step(0, nullptr, 0, true);
	return unused;
}

/* The program could join a group next, and get a message of this ring. */
START_TEST(a_start_in_doubt_returns_with_its_first_event)
{
	const struct quorum_step doubt = { .ring_seq = 4, .members = { 1, 2 }, .has_provider = true,
	    .quorate = true, .in_doubt = true };
	quorum_handle_t handle = open_v1();
	pthread_t thread;

	quorum_daemon_step(&doubt);
	ck_assert_int_eq(pthread_create(&thread, nullptr, doubt_end, nullptr), 0);
	ck_assert_int_eq(quorum_trackstart(handle, CS_TRACK_CHANGES), CS_OK);
	expect(handle, "nodes ring 1.4 members 1 2 joined left\nquorum 1 ring 1.4 members 1 2\n");
	ck_assert_int_eq(pthread_join(thread, nullptr), 0);
	ck_assert_int_eq(quorum_finalize(handle), CS_OK);
}
END_TEST

START_TEST(a_start_in_doubt_does_not_wait_for_a_new_ring)
{
	struct quorum_step doubt = { .ring_seq = 8, .members = { 1 }, .aborted = true,
	    .has_provider = true, .quorate = true, .in_doubt = true };
	quorum_handle_t handle = open_v1();

	STEP(4, true, 1, 2);
	quorum_daemon_step(&doubt);
	ck_assert_int_eq(quorum_trackstart(handle, CS_TRACK_CHANGES), CS_OK);
	expect(handle, "nodes ring 1.4 members 1 2 joined left\n");
	doubt.ring_seq = 12;
	doubt.aborted = false;
	quorum_daemon_step(&doubt);
	expect(handle, "nodes ring 1.12 members 1 joined left 2\nquorum 0 ring 1.12 members 1\n");
	step(0, nullptr, 0, true);
	expect(handle, "quorum 1 ring 1.12 members 1\n");
	ck_assert_int_eq(quorum_finalize(handle), CS_OK);
}
END_TEST

START_TEST(an_aborted_ring_leaves_no_gap)
{
	const struct quorum_step aborted = { .ring_seq = 8, .members = { 1, 4 }, .aborted = true,
	    .has_provider = true };
	quorum_handle_t handle = open_v1();

	STEP(4, true, 1, 2, 3);
	ck_assert_int_eq(quorum_trackstart(handle, CS_TRACK_CHANGES), CS_OK);
	ck_assert_int_eq(quorum_dispatch(handle, CS_DISPATCH_ALL), CS_OK);
	quorum_daemon_step(&aborted);
	expect(handle, "");
	STEP(12, true, 1, 2, 4);
	expect(handle, "nodes ring 1.12 members 1 2 4 joined 2 4 left 2 3\n"
	    "quorum 1 ring 1.12 members 1 2 4\n");
	ck_assert_int_eq(quorum_finalize(handle), CS_OK);
}
END_TEST

START_TEST(flags_of_tracking)
{
	quorum_handle_t handle = open_v1();

	ck_assert_int_eq(quorum_trackstart(handle, 0), CS_OK);
	ck_assert_int_eq(quorum_trackstart(handle, 8), CS_OK);
	ck_assert_int_eq(quorum_trackstop(handle), CS_OK);
	/* Before the first ring there are no members. */
	ck_assert_int_eq(quorum_trackstart(handle, CS_TRACK_CURRENT), CS_OK);
	expect(handle, "nodes ring 0.0 members joined left\nquorum 0 ring 0.0 members\n");
	STEP(4, true, 1);
	expect(handle, "");
	ck_assert_int_eq(quorum_trackstop(handle), CS_OK);
	ck_assert_int_eq(quorum_trackstop(handle), CS_OK);
	ck_assert_int_eq(quorum_trackstart(handle, CS_TRACK_CURRENT | CS_TRACK_CHANGES), CS_OK);
	ck_assert_int_eq(quorum_trackstart(handle, CS_TRACK_CHANGES), CS_ERR_EXIST);
	ck_assert_int_eq(quorum_trackstop(handle), CS_OK);
	ck_assert_int_eq(quorum_trackstop(handle), CS_OK);
	expect(handle, "nodes ring 1.4 members 1 joined left\nquorum 1 ring 1.4 members 1\n"
	    "nodes ring 1.4 members 1 joined left\nquorum 1 ring 1.4 members 1\n");
	STEP(8, true, 1, 2);
	expect(handle, "");
	ck_assert_int_eq(quorum_trackstart(handle, CS_TRACK_CHANGES_ONLY), CS_OK);
	expect(handle, "");
	STEP(12, true, 1);
	expect(handle, "nodes ring 1.12 members 1 joined left 2\nquorum 1 ring 1.12 members 1\n");
	ck_assert_int_eq(quorum_finalize(handle), CS_OK);
}
END_TEST

START_TEST(model_0_and_no_provider)
{
	const struct quorum_step alone = { .ring_seq = 4, .members = { 3 }, .quorate = true };
	quorum_callbacks_t callbacks = { .quorum_notify_fn = on_quorum_v0 };
	quorum_handle_t handle;
	uint32_t type = 9;
	int quorate = 9;

	ck_assert_int_eq(quorum_initialize(&handle, &callbacks, &type), CS_OK);
	ck_assert_uint_eq(type, QUORUM_SET);
	ck_assert_int_eq(quorum_getquorate(handle, &quorate), CS_OK);
	ck_assert_int_eq(quorate, 0);
	ck_assert_int_eq(quorum_trackstart(handle, CS_TRACK_CHANGES), CS_OK);
	expect(handle, "v0 quorum 0 ring 0 members\n");
	quorum_daemon_step(&alone);
	expect(handle, "v0 quorum 1 ring 4 members 3\n");
	ck_assert_int_eq(quorum_getquorate(handle, &quorate), CS_OK);
	ck_assert_int_eq(quorate, 1);
	ck_assert_int_eq(quorum_finalize(handle), CS_OK);
	ck_assert_int_eq(quorum_initialize(&handle, nullptr, &type), CS_OK);
	ck_assert_uint_eq(type, QUORUM_FREE);
	ck_assert_int_eq(quorum_finalize(handle), CS_OK);
}
END_TEST

static void
on_quorum_finalize(quorum_handle_t handle, uint32_t quorate, struct quorum_ring_id ring_id,
    uint32_t count, const uint32_t *list)
{
	on_quorum(handle, quorate, ring_id, count, list);
	ck_assert_int_eq(quorum_finalize(handle), CS_OK);
}

START_TEST(dispatch)
{
	quorum_model_v1_data_t data = { .quorum_notify_fn = on_quorum_finalize };
	quorum_callbacks_t callbacks = { .quorum_notify_fn = on_quorum_v0 };
	quorum_handle_t handle = open_v1();
	struct pollfd ready = { .events = POLLIN };
	uint32_t type;

	ck_assert_int_eq(quorum_fd_get(handle, &ready.fd), CS_OK);
	ck_assert_int_eq(poll(&ready, 1, 0), 0);
	ck_assert_int_eq(quorum_dispatch(handle, CS_DISPATCH_ONE_NONBLOCKING), CS_ERR_TRY_AGAIN);
	ck_assert_int_eq(quorum_dispatch(handle, CS_DISPATCH_ALL), CS_OK);
	ck_assert_int_eq(quorum_dispatch(handle, 0), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(quorum_trackstart(handle, CS_TRACK_CHANGES), CS_OK);
	ck_assert_int_eq(poll(&ready, 1, 5000), 1);
	ck_assert_int_eq(quorum_dispatch(handle, CS_DISPATCH_ONE), CS_OK);
	ck_assert_int_eq(quorum_dispatch(handle, CS_DISPATCH_ONE_NONBLOCKING), CS_OK);
	ck_assert_int_eq(quorum_dispatch(handle, CS_DISPATCH_ONE_NONBLOCKING), CS_ERR_TRY_AGAIN);
	ck_assert_int_eq(quorum_finalize(handle), CS_OK);

	/* An event counts although it has no callback. */
	ck_assert_int_eq(quorum_initialize(&handle, nullptr, &type), CS_OK);
	ck_assert_int_eq(quorum_trackstart(handle, CS_TRACK_CURRENT), CS_OK);
	ck_assert_int_eq(quorum_dispatch(handle, CS_DISPATCH_ONE), CS_OK);
	ck_assert_int_eq(quorum_dispatch(handle, CS_DISPATCH_ONE_NONBLOCKING), CS_ERR_TRY_AGAIN);
	ck_assert_int_eq(quorum_finalize(handle), CS_OK);

	/* The model 0 has no event about the nodes, which would be the first one here. */
	ck_assert_int_eq(quorum_initialize(&handle, &callbacks, &type), CS_OK);
	ck_assert_int_eq(quorum_trackstart(handle, CS_TRACK_CURRENT), CS_OK);
	seen_len = 0;
	ck_assert_int_eq(quorum_dispatch(handle, CS_DISPATCH_ONE), CS_OK);
	ck_assert_str_eq(seen, "v0 quorum 0 ring 0 members\n");
	ck_assert_int_eq(quorum_finalize(handle), CS_OK);

	/* A callback ends the session, and so ends a dispatch that waits for ever. */
	ck_assert_int_eq(quorum_model_initialize(&handle, QUORUM_MODEL_V1,
	    (quorum_model_data_t *) &data, &type, nullptr), CS_OK);
	ck_assert_int_eq(quorum_trackstart(handle, CS_TRACK_CHANGES), CS_OK);
	ck_assert_int_eq(quorum_dispatch(handle, CS_DISPATCH_BLOCKING), CS_OK);
	ck_assert_int_eq(quorum_dispatch(handle, CS_DISPATCH_ALL), CS_ERR_BAD_HANDLE);
}
END_TEST

static void *
dispatch_for_ever(void *handle)
{
	static cs_error_t error;

	error = quorum_dispatch(*(quorum_handle_t *) handle, CS_DISPATCH_BLOCKING);
	return &error;
}

START_TEST(another_thread_finalizes)
{
	quorum_handle_t handle = open_v1(), same = handle;
	pthread_t thread;
	void *error;
	int quorate;

	ck_assert_int_eq(pthread_create(&thread, nullptr, dispatch_for_ever, &same), 0);
	for (int i = 0; i < 100; i++)	/* calls go on while it waits */
		ck_assert_int_eq(quorum_getquorate(handle, &quorate), CS_OK);
	ck_assert_int_eq(quorum_finalize(handle), CS_OK);
	ck_assert_int_eq(pthread_join(thread, &error), 0);
	/* It may have begun only after the end. */
	ck_assert(*(cs_error_t *) error == CS_OK || *(cs_error_t *) error == CS_ERR_BAD_HANDLE);
}
END_TEST

START_TEST(wrong_arguments)
{
	quorum_handle_t handle;
	const void *context = &handle;
	uint32_t type;
	int number;

	ck_assert_int_eq(quorum_initialize(nullptr, nullptr, &type), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(quorum_initialize(&handle, nullptr, nullptr), CS_OK);
	ck_assert_int_eq(quorum_finalize(handle), CS_OK);
	ck_assert_int_eq(quorum_model_initialize(&handle, (quorum_model_t) 2, nullptr, &type,
	    nullptr),
	    CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(quorum_initialize(&handle, nullptr, &type), CS_OK);
	ck_assert_int_eq(quorum_getquorate(handle, nullptr), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(quorum_fd_get(handle, nullptr), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(quorum_context_get(handle, nullptr), CS_ERR_INVALID_PARAM);
	ck_assert_int_eq(quorum_context_get(handle, &context), CS_OK);
	ck_assert_ptr_null(context);
	ck_assert_int_eq(quorum_context_set(handle, &handle), CS_OK);
	ck_assert_int_eq(quorum_context_get(handle, &context), CS_OK);
	ck_assert_ptr_eq(context, &handle);
	ck_assert_int_eq(quorum_finalize(handle), CS_OK);

	ck_assert_int_eq(quorum_finalize(handle), CS_ERR_BAD_HANDLE);
	ck_assert_int_eq(quorum_getquorate(handle, &number), CS_ERR_BAD_HANDLE);
	ck_assert_int_eq(quorum_fd_get(handle, &number), CS_ERR_BAD_HANDLE);
	ck_assert_int_eq(quorum_context_get(handle, &context), CS_ERR_BAD_HANDLE);
	ck_assert_int_eq(quorum_context_set(handle, nullptr), CS_ERR_BAD_HANDLE);
	ck_assert_int_eq(quorum_trackstart(handle, CS_TRACK_CHANGES), CS_ERR_BAD_HANDLE);
	ck_assert_int_eq(quorum_trackstop(handle), CS_ERR_BAD_HANDLE);
}
END_TEST

START_TEST(the_daemon_ends)
{
	quorum_handle_t handle = open_v1();
	uint32_t type;
	int quorate;

	ck_assert_int_eq(quorum_trackstart(handle, CS_TRACK_CHANGES), CS_OK);
	quorum_daemon_stop();
	/* Earlier events can still be read. */
	ck_assert_int_eq(quorum_dispatch(handle, CS_DISPATCH_ALL), CS_ERR_LIBRARY);
	ck_assert_str_eq(seen, "nodes ring 0.0 members joined left\nquorum 0 ring 0.0 members\n");
	ck_assert_int_eq(quorum_getquorate(handle, &quorate), CS_ERR_LIBRARY);
	ck_assert_int_eq(quorum_dispatch(handle, CS_DISPATCH_BLOCKING), CS_ERR_LIBRARY);
	ck_assert_int_eq(quorum_finalize(handle), CS_OK);
	ck_assert_int_eq(quorum_initialize(&handle, nullptr, &type), CS_ERR_LIBRARY);
	quorum_daemon_start();
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("libquorum");
	TCase *tests = tcase_create("libquorum");
	SRunner *runner;
	int failed;

	tcase_add_checked_fixture(tests, quorum_daemon_start, quorum_daemon_stop);
	tcase_set_timeout(tests, 60);
	tcase_add_test(tests, changes_are_reported_in_order);
	tcase_add_test(tests, a_start_in_doubt_returns_with_its_first_event);
	tcase_add_test(tests, a_start_in_doubt_does_not_wait_for_a_new_ring);
	tcase_add_test(tests, an_aborted_ring_leaves_no_gap);
	tcase_add_test(tests, flags_of_tracking);
	tcase_add_test(tests, model_0_and_no_provider);
	tcase_add_test(tests, dispatch);
	tcase_add_test(tests, another_thread_finalizes);
	tcase_add_test(tests, wrong_arguments);
	tcase_add_test(tests, the_daemon_ends);
	suite_add_tcase(suite, tests);
	runner = srunner_create(suite);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? 0 : 1;
}

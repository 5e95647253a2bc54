/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests a handle that one thread uses for joining and another one for dispatching.  The callback
 * for the join may run before cpg_join() returns, and calls in this callback must work.
 */
#include <poll.h>
#include <pthread.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "test/daemon/lib/cpg/test_libcpg.h"
#include "test/support/cancel.h"

#define TURNS	300u

struct turn {	/* shared by the thread that joins and the thread that dispatches */
	unsigned int joined, left;	/* numbers of changes until now; atomic */
	bool finalize;
	cs_error_t sent;		/* result of sending after the last join */
};

static unsigned int
count_of(const unsigned int *counter)
{
	return __atomic_load_n(counter, __ATOMIC_ACQUIRE);
}

static void
on_turn(cpg_handle_t handle, const struct cpg_name *group, const struct cpg_address *members,
    size_t member_count, const struct cpg_address *left, size_t left_count,
    const struct cpg_address *joined, size_t joined_count)
{
	void *context = nullptr;
	struct turn *turn;

	(void) group, (void) members, (void) member_count, (void) left, (void) joined;
	ck_assert_int_eq(cpg_context_get(handle, &context), CS_OK);
	turn = context;
	if (joined_count > 0) {
		turn->sent = send_text(handle, "tell me the state");
		if (turn->finalize)
			ck_assert_int_eq(cpg_finalize(handle), CS_OK);
		__atomic_fetch_add(&turn->joined, 1, __ATOMIC_RELEASE);
	}
	if (left_count > 0)
		__atomic_fetch_add(&turn->left, 1, __ATOMIC_RELEASE);
}

static void *
dispatcher_thread(void *argument)
{
	(void) cpg_dispatch(*(cpg_handle_t *) argument, CS_DISPATCH_BLOCKING);
	return nullptr;
}

static cpg_handle_t
open_turning(struct turn *turn)
{
	cpg_callbacks_t callbacks = { .cpg_confchg_fn = on_turn };
	cs_error_t error = CS_ERR_TRY_AGAIN;
	cpg_handle_t handle;

	for (int i = 0; i < 500 && error != CS_OK; i++) {
		error = cpg_initialize(&handle, &callbacks);
		if (error != CS_OK)
			(void) poll(nullptr, 0, 20);	/* the daemon is still starting */
	}
	ck_assert_int_eq(error, CS_OK);
	ck_assert_int_eq(cpg_context_set(handle, turn), CS_OK);
	return handle;
}

static void
join_patiently(cpg_handle_t handle, const struct cpg_name *name)
{
	cs_error_t error;

	while ((error = cpg_join(handle, name)) == CS_ERR_TRY_AGAIN)
		(void) poll(nullptr, 0, 1);
	ck_assert_int_eq(error, CS_OK);
}

START_TEST(callback_of_a_join_may_send)
{
	struct cpg_name name = name_of("turns");
	struct turn turn = {};
	cpg_handle_t h = open_turning(&turn);
	pthread_t thread;

	ck_assert_int_eq(pthread_create(&thread, nullptr, dispatcher_thread, &h), 0);
	for (unsigned int i = 1; i <= TURNS; i++) {
		join_patiently(h, &name);
		while (count_of(&turn.joined) < i)
			(void) poll(nullptr, 0, 1);
		ck_assert_int_eq(turn.sent, CS_OK);
		ck_assert_int_eq(cpg_leave(h, &name), CS_OK);
		ck_assert_int_eq(send_text(h, "too late"), CS_ERR_NOT_EXIST);
		while (count_of(&turn.left) < i)
			(void) poll(nullptr, 0, 1);
	}
	ck_assert_int_eq(cpg_finalize(h), CS_OK);
	ck_assert_int_eq(pthread_join(thread, nullptr), 0);
}
END_TEST

/* The other members must see each of these memberships end. */
START_TEST(callback_of_a_join_may_finalize)
{
	struct seen seen;
	cpg_handle_t watcher = open_joined(&seen, "finalizes");
	unsigned int left = 0;
	int status;
	pid_t child = fork();

	if (child == 0) {
		struct cpg_name name = name_of("finalizes");

		for (unsigned int i = 0; i < TURNS; i++) {
			struct turn turn = { .finalize = true };
			cpg_handle_t h = open_turning(&turn);
			pthread_t thread;

			ck_assert_int_eq(pthread_create(&thread, nullptr, dispatcher_thread,
			    &h), 0);
			join_patiently(h, &name);
			ck_assert_int_eq(pthread_join(thread, nullptr), 0);
			ck_assert_uint_eq(turn.joined, 1);
		}
		_exit(0);
	}
	while (left < TURNS) {
		unsigned int changes = seen.changes;

		ck_assert_int_eq(cpg_dispatch(watcher, CS_DISPATCH_ONE), CS_OK);
		if (seen.changes == changes || seen.left == 0)
			continue;
		ck_assert_uint_eq(seen.reason, CPG_REASON_PROCDOWN);
		left++;
	}
	ck_assert_int_eq(waitpid(child, &status, 0), child);
	ck_assert_int_eq(status, 0);
	ck_assert_int_eq(cpg_finalize(watcher), CS_OK);
}
END_TEST

static void *
finalizer_thread(void *argument)
{
	struct seen *seen;

	/* After the first message, the other thread is surely in its call. */
	ck_assert_int_eq(cpg_context_get(*(cpg_handle_t *) argument, (void **) &seen), CS_OK);
	while (__atomic_load_n(&seen->messages, __ATOMIC_RELAXED) == 0)
		(void) poll(nullptr, 0, 1);
	(void) poll(nullptr, 0, 100);
	(void) cpg_finalize(*(cpg_handle_t *) argument);
	return nullptr;
}

START_TEST(another_thread_finalizes)
{
	struct seen seen;
	cpg_handle_t h = open_joined(&seen, "finalizer");
	pthread_t thread;

	ck_assert_int_eq(send_text(h, "in"), CS_OK);
	ck_assert_int_eq(pthread_create(&thread, nullptr, finalizer_thread, &h), 0);
	ck_assert_int_eq(cpg_dispatch(h, CS_DISPATCH_BLOCKING), CS_OK);
	ck_assert_int_eq(pthread_join(thread, nullptr), 0);
	ck_assert_int_eq(cpg_dispatch(h, CS_DISPATCH_ALL), CS_ERR_BAD_HANDLE);
}
END_TEST

static void *
sender_thread(void *argument)
{
	for (unsigned int i = 0; i < 100000000; i++)
		(void) send_text(*(cpg_handle_t *) argument, "hello");
	return nullptr;
}

START_TEST(a_sender_is_canceled)
{
	for (unsigned int i = 0; i < 10; i++) {
		struct seen seen;
		cpg_handle_t h = open_joined(&seen, "canceled sender");
		struct cancelable thread = { .run = sender_thread, .argument = &h };

		ck_assert(cancelable_start(&thread));
		(void) usleep(100 * i);
		ck_assert(cancelable_end(&thread));
		ck_assert_int_ne(send_text(h, "after"), CS_ERR_LIBRARY);
		ck_assert_int_eq(cpg_finalize(h), CS_OK);
	}
}
END_TEST

static unsigned int delivered_count;	/* atomic */

static void
on_first_sleep(cpg_handle_t handle, const struct cpg_name *group, uint32_t node_id, uint32_t pid,
    void *data, size_t len)
{
	(void) handle, (void) group, (void) node_id, (void) pid, (void) data, (void) len;
	if (__atomic_fetch_add(&delivered_count, 1, __ATOMIC_RELEASE) == 0)
		(void) sleep(60);
}

START_TEST(a_callback_is_canceled)
{
	const struct cpg_name group = name_of("canceled callback");
	cpg_handle_t h;
	struct cancelable thread = { .run = dispatcher_thread, .argument = &h };

	ck_assert_int_eq(cpg_initialize(&h, &(cpg_callbacks_t) { on_first_sleep, nullptr }), CS_OK);
	ck_assert_int_eq(cpg_join(h, &group), CS_OK);
	ck_assert_int_eq(send_text(h, "first"), CS_OK);
	ck_assert_int_eq(send_text(h, "second"), CS_OK);
	ck_assert(cancelable_start(&thread));
	while (count_of(&delivered_count) == 0)
		(void) usleep(1000);
	ck_assert_int_eq(cpg_dispatch(h, CS_DISPATCH_ONE_NONBLOCKING), CS_ERR_TRY_AGAIN);
	ck_assert_int_eq(cpg_dispatch(h, CS_DISPATCH_ALL), CS_OK);
	ck_assert(cancelable_end(&thread));
	ck_assert_int_eq(cpg_dispatch(h, CS_DISPATCH_ONE), CS_OK);
	ck_assert_uint_eq(count_of(&delivered_count), 2);
	ck_assert_int_eq(cpg_dispatch(h, CS_DISPATCH_ONE_NONBLOCKING), CS_ERR_TRY_AGAIN);
	ck_assert_int_eq(cpg_finalize(h), CS_OK);
}
END_TEST

void
threads_tests(TCase *tc)
{
	tcase_add_test(tc, callback_of_a_join_may_send);
	tcase_add_test(tc, callback_of_a_join_may_finalize);
	tcase_add_test(tc, another_thread_finalizes);
	tcase_add_test(tc, a_sender_is_canceled);
	tcase_add_test(tc, a_callback_is_canceled);
}

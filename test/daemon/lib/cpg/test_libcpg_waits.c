/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests programs that do not dispatch while they wait for room, or that wait or send in a callback.
 * The daemon must not disconnect them, and the message of a running callback must not change.
 */
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "test/daemon/lib/cpg/test_libcpg.h"

#define CROWD		5u
#define FEW		3u
#define MESSAGE_BYTES	65536u
#define LARGE_BYTES	(8u * 1024u * 1024u)

struct waiter {
	struct cpg_name name;
	unsigned int members, messages;		/* numbers until now; atomic */
	void (*on_message)(cpg_handle_t handle, const uint8_t *data, size_t len);
	bool leaving;				/* set by the main thread; atomic */
	unsigned int left;	/* result of cpg_leave() in the callback, never 0; atomic */
	pid_t child;
	unsigned int depth, most_maps;
};

static uint8_t message[MESSAGE_BYTES];
static struct waiter *waiter;		/* one for each process */
static unsigned int place_in_crowd;
static pthread_mutex_t application = PTHREAD_MUTEX_INITIALIZER;

static unsigned int
count_of(const unsigned int *counter)
{
	return __atomic_load_n(counter, __ATOMIC_ACQUIRE);
}

static void
on_message(cpg_handle_t handle, const struct cpg_name *group, uint32_t node_id, uint32_t pid,
    void *data, size_t len)
{
	(void) group, (void) node_id, (void) pid;
	__atomic_fetch_add(&waiter->messages, 1, __ATOMIC_RELEASE);
	if (waiter->on_message != nullptr)
		waiter->on_message(handle, data, len);
}

static void
on_members(cpg_handle_t handle, const struct cpg_name *group, const struct cpg_address *members,
    size_t member_count, const struct cpg_address *left, size_t left_count,
    const struct cpg_address *joined, size_t joined_count)
{
	(void) handle, (void) group, (void) members, (void) left, (void) left_count;
	(void) joined, (void) joined_count;
	__atomic_store_n(&waiter->members, (unsigned int) member_count,
	    __ATOMIC_RELEASE);
}

/* Joins the group, and waits until it has `members` members. */
static cpg_handle_t
waiter_open(struct waiter *mine, const char *group, unsigned int members)
{
	cpg_callbacks_t callbacks = { on_message, on_members };
	cs_error_t error = CS_ERR_TRY_AGAIN;
	cpg_handle_t handle;

	waiter = mine;
	waiter->name = name_of(group);
	for (int i = 0; i < 500 && error != CS_OK; i++) {
		error = cpg_initialize(&handle, &callbacks);
		if (error != CS_OK)
			(void) poll(nullptr, 0, 20);	/* the daemon is starting */
	}
	ck_assert_int_eq(error, CS_OK);
	while ((error = cpg_join(handle, &waiter->name)) == CS_ERR_TRY_AGAIN)
		(void) poll(nullptr, 0, 1);
	ck_assert_int_eq(error, CS_OK);
	while (count_of(&waiter->members) < members)
		ck_assert_int_eq(cpg_dispatch(handle, CS_DISPATCH_ONE), CS_OK);
	return handle;
}

static cs_error_t
send_message(cpg_handle_t handle)
{
	struct iovec iov = { message, sizeof message };

	return cpg_mcast_joined(handle, CPG_TYPE_AGREED, &iov, 1);
}

/* Tries to send for at most `ms` milliseconds. */
static cs_error_t
send_again(cpg_handle_t handle, unsigned int ms)
{
	cs_error_t error;

	while ((error = send_message(handle)) == CS_ERR_TRY_AGAIN && ms-- > 0)
		(void) poll(nullptr, 0, 1);
	return error;
}

static void
crowd(unsigned int count, void (*member)(void))
{
	pid_t child[CROWD];
	int status;

	for (unsigned int i = 0; i < count; i++) {
		child[i] = fork();
		if (child[i] == 0) {
			place_in_crowd = i;
			member();
			_exit(0);
		}
	}
	for (unsigned int i = 0; i < count; i++) {
		ck_assert_int_eq(waitpid(child[i], &status, 0), child[i]);
		ck_assert_int_eq(status, 0);
	}
}

static void
sends_first(void)
{
	enum { COUNT = 600 };	/* 112 MiB in total, more than rings, queues and backlog hold */
	struct waiter own = {};
	cpg_handle_t h = waiter_open(&own, "sends first", FEW);

	for (unsigned int i = 0; i < COUNT; i++)
		ck_assert_int_eq(send_again(h, 20000), CS_OK);
	while (own.messages < FEW * COUNT)
		ck_assert_int_eq(cpg_dispatch(h, CS_DISPATCH_ONE), CS_OK);
}

/* All members send all their messages before they dispatch, and repeat each one until it is
 * accepted. */
START_TEST(sending_without_dispatch)
{
	crowd(FEW, sends_first);
}
END_TEST

static void
sends_to_two(void)
{
	enum { COUNT = 600 };
	struct waiter own = {};
	cpg_handle_t h[2];

	h[0] = waiter_open(&own, "one of two", FEW);
	own.members = 0;
	h[1] = waiter_open(&own, "the other", FEW);
	for (unsigned int i = 0; i < 2 * COUNT; i++)
		ck_assert_int_eq(send_again(h[i % 2], 20000), CS_OK);
	for (unsigned int i = 0; own.messages < FEW * 2 * COUNT; i++)
		ck_assert_int_eq(cpg_dispatch(h[i % 2], CS_DISPATCH_ALL), CS_OK);
}

/* The daemon may wait for room in one connection while the program waits at the other one. */
START_TEST(two_handles_of_one_thread)
{
	crowd(FEW, sends_to_two);
}
END_TEST

static void
waits_for_flow(void)
{
	enum { COUNT = 600 };
	struct waiter own = {};
	cpg_handle_t h = waiter_open(&own, "flow", FEW);
	cpg_flow_control_state_t state = CPG_FLOW_CONTROL_DISABLED;

	for (unsigned int i = 0; i < COUNT;) {
		ck_assert_int_eq(cpg_flow_control_state_get(h, &state), CS_OK);
		if (state == CPG_FLOW_CONTROL_ENABLED)
			(void) poll(nullptr, 0, 1);
		else
			i += send_message(h) == CS_OK;
	}
	while (own.messages < FEW * COUNT)
		ck_assert_int_eq(cpg_dispatch(h, CS_DISPATCH_ONE), CS_OK);
}

/* A program that checks flow control before each message, and waits when asked to, is never
 * refused. */
START_TEST(waiting_for_flow_control)
{
	crowd(FEW, waits_for_flow);
}
END_TEST

static void
answer(cpg_handle_t handle, const uint8_t *data, size_t len)
{
	struct iovec iov = { (void *) (uintptr_t) data, 1 };
	cs_error_t error;

	if (len == 1)
		return;
	while ((error = cpg_mcast_joined(handle, CPG_TYPE_AGREED, &iov, 1)) == CS_ERR_TRY_AGAIN)
		(void) poll(nullptr, 0, 1);
	ck_assert_int_eq(error, CS_OK);
}

static void
answers_much(void)
{
	enum { COUNT = 2000 };	/* 375 MiB in total, more than the library reads ahead */
	struct waiter own = {};
	cpg_handle_t h = waiter_open(&own, "answers", FEW);
	/* With a sanitizer or valgrind, the time limit is longer. */
	const char *times = getenv("CK_TIMEOUT_MULTIPLIER");
	struct timespec begin, end;

	for (unsigned int i = 0; i < COUNT; i++)
		ck_assert_int_eq(send_again(h, 20000), CS_OK);
	own.on_message = answer;
	(void) clock_gettime(CLOCK_MONOTONIC, &begin);
	while (own.messages < FEW * COUNT)
		ck_assert_int_eq(cpg_dispatch(h, CS_DISPATCH_ONE), CS_OK);
	(void) clock_gettime(CLOCK_MONOTONIC, &end);
	ck_assert_int_lt(end.tv_sec - begin.tv_sec,
	    times == nullptr ? 10 : 10 * strtol(times, nullptr, 10));
	/* Receive all answers, so that the other programs can end as well. */
	while (own.messages < FEW * COUNT + FEW * FEW * COUNT)
		ck_assert_int_eq(cpg_dispatch(h, CS_DISPATCH_ONE), CS_OK);
}

/* While a callback sends, no thread can dispatch, however many messages have been read ahead. */
START_TEST(answers_from_callbacks)
{
	crowd(FEW, answers_much);
}
END_TEST

static void
work_slowly(cpg_handle_t handle, const uint8_t *data, size_t len)
{
	(void) handle, (void) data, (void) len;
	(void) poll(nullptr, 0, 2);
}

/* The first program reads most messages ahead, and then its callbacks take more than two seconds.
 * Meanwhile the other programs continue. */
static void
dispatches_slowly(void)
{
	enum { COUNT = 900, OTHERS = 1200 };
	struct waiter own = {};
	cpg_handle_t h = waiter_open(&own, "slowly", FEW);
	bool slow = place_in_crowd == 0;

	for (unsigned int i = 0; slow && i < COUNT; i++)
		ck_assert_int_eq(send_again(h, 20000), CS_OK);
	if (slow)
		own.on_message = work_slowly;
	for (unsigned int i = 0; !slow && i < OTHERS;) {
		i += send_message(h) == CS_OK;
		ck_assert_int_eq(cpg_dispatch(h, CS_DISPATCH_ALL), CS_OK);
	}
	while (own.messages < COUNT + (FEW - 1) * OTHERS)
		ck_assert_int_eq(cpg_dispatch(h, CS_DISPATCH_ONE), CS_OK);
}

START_TEST(slow_callbacks)
{
	crowd(FEW, dispatches_slowly);
}
END_TEST

/* A program sends whenever there is room, and reads one message only when there is none.  Its own
 * messages are three times the limit of the backlog, so only a slower ring keeps it connected. */
START_TEST(sender_that_reads_is_not_cut_off)
{
	enum { COUNT = 1600 };
	struct waiter own = {};
	cpg_handle_t h = waiter_open(&own, "reads", 1);
	unsigned int sent = 0, most = 0;

	while (own.messages < COUNT) {
		while (sent < COUNT && send_message(h) == CS_OK)
			sent++;
		most = sent - own.messages > most ? sent - own.messages : most;
		(void) poll(nullptr, 0, 1);
		ck_assert_int_eq(cpg_dispatch(h, CS_DISPATCH_ONE), CS_OK);
	}
	ck_assert_uint_gt(most * MESSAGE_BYTES, LARGE_BYTES);	/* more than its two rings hold */
	ck_assert_int_eq(cpg_finalize(h), CS_OK);
}
END_TEST

static void *
dispatcher_thread(void *argument)
{
	ck_assert_int_ne(cpg_dispatch(*(cpg_handle_t *) argument, CS_DISPATCH_BLOCKING),
	    CS_ERR_LIBRARY);
	return nullptr;
}

static bool
is_all(const uint8_t *data, size_t len, uint8_t byte)
{
	for (size_t i = 0; i < len; i++)
		if (data[i] != byte)
			return false;
	return true;
}

/* The callback may write to its message, which must stay the same while the callback waits. */
static void
work_locked(cpg_handle_t, const uint8_t *data, size_t len)
{
	enum { PASSES = 4 };
	bool locked = false;
	uint8_t byte = 0;

	while (!locked && byte < PASSES) {
		memset((uint8_t *) (uintptr_t) data, ++byte, len);
		ck_assert(is_all(data, len, byte));
		locked = pthread_mutex_trylock(&application) == 0;
	}
	if (!locked)
		(void) pthread_mutex_lock(&application);
	ck_assert(is_all(data, len, byte));
	(void) pthread_mutex_unlock(&application);
}

static void
sends_locked(void)
{
	enum { COUNT = 20, SMALL = 10 };	/* 516 MiB in total */
	struct waiter own = { .on_message = work_locked };
	cpg_handle_t h = waiter_open(&own, "one mutex", FEW);
	struct iovec large = { calloc(1, LARGE_BYTES), LARGE_BYTES };
	cs_error_t error;
	pthread_t thread;

	ck_assert_int_eq(pthread_create(&thread, nullptr, dispatcher_thread, &h), 0);
	for (unsigned int i = 0, small = 0; i < COUNT;) {
		(void) pthread_mutex_lock(&application);
		error = small < SMALL ? send_message(h) :
		    cpg_mcast_joined(h, CPG_TYPE_AGREED, &large, 1);
		(void) pthread_mutex_unlock(&application);
		if (error == CS_OK) {
			i += small == SMALL;
			small = small < SMALL ? small + 1 : 0;
		} else {
			ck_assert_int_eq(error, CS_ERR_TRY_AGAIN);
			(void) poll(nullptr, 0, 1);
		}
	}
	while (count_of(&own.messages) < FEW * COUNT * (SMALL + 1))
		(void) poll(nullptr, 0, 1);
	ck_assert_int_eq(cpg_finalize(h), CS_OK);
	ck_assert_int_eq(pthread_join(thread, nullptr), 0);
	free(large.iov_base);
}

/* The application holds a mutex while one thread sends, and also in the callbacks of another
 * thread.  The sending thread waits for the daemon, so it has to read events for the other one. */
START_TEST(mutex_for_sending_and_callbacks)
{
	crowd(FEW, sends_locked);
}
END_TEST

static void
leave_too(cpg_handle_t handle, const uint8_t *data, size_t len)
{
	(void) data, (void) len;
	waiter->on_message = nullptr;
	while (!__atomic_load_n(&waiter->leaving, __ATOMIC_ACQUIRE))
		(void) poll(nullptr, 0, 1);
	(void) poll(nullptr, 0, 50);	/* the other thread waits by now */
	__atomic_store_n(&waiter->left, (unsigned int) cpg_leave(handle, &waiter->name),
	    __ATOMIC_RELEASE);
}

static void
leaves_twice(void)
{
	enum { COUNT = 600 };	/* 187 MiB in total */
	struct waiter own = { .on_message = leave_too };
	cpg_handle_t h = waiter_open(&own, "leaves twice", CROWD);
	pthread_t thread;

	ck_assert_int_eq(pthread_create(&thread, nullptr, dispatcher_thread, &h), 0);
	for (unsigned int i = 0; i < COUNT && send_again(h, 600) == CS_OK; i++)
		;
	__atomic_store_n(&own.leaving, true, __ATOMIC_RELEASE);
	ck_assert_int_eq(cpg_leave(h, &own.name), CS_OK);
	while (count_of(&own.left) == 0)
		(void) poll(nullptr, 0, 1);
	ck_assert_uint_eq(own.left, CS_ERR_NOT_EXIST);
	ck_assert_int_eq(cpg_finalize(h), CS_OK);
	ck_assert_int_eq(pthread_join(thread, nullptr), 0);
}

/* One thread leaves while the ring is full, and a callback in the dispatching thread leaves as
 * well. */
START_TEST(two_threads_leave)
{
	crowd(CROWD, leaves_twice);
}
END_TEST

static void
fork_here(cpg_handle_t, const uint8_t *data, size_t len)
{
	waiter->on_message = nullptr;
	waiter->child = fork();
	if (waiter->child != 0)
		return;
	for (int i = 0; i < 30 && is_all(data, len, 'A'); i++)
		(void) poll(nullptr, 0, 20);
	_exit(is_all(data, len, 'A') ? 0 : 1);
}

/* A callback forks, and the child uses the message while its parent continues. */
START_TEST(child_keeps_its_message)
{
	struct waiter own = { .on_message = fork_here };
	cpg_handle_t h = waiter_open(&own, "forks", 1);
	unsigned int sent = 0;
	int status;

	memset(message, 'A', sizeof message);
	ck_assert_int_eq(send_message(h), CS_OK);
	memset(message, 'B', sizeof message);
	while (own.messages < 300) {
		sent += sent < 300 && send_message(h) == CS_OK;
		ck_assert_int_eq(cpg_dispatch(h, CS_DISPATCH_ALL), CS_OK);
	}
	ck_assert_int_eq(waitpid(own.child, &status, 0), own.child);
	ck_assert_int_eq(status, 0);
	ck_assert_int_eq(cpg_finalize(h), CS_OK);
}
END_TEST

/* Returns the number of mappings that belong to connections. */
static unsigned int
maps_count(void)
{
	FILE *maps = fopen("/proc/self/maps", "r");
	unsigned int count = 0;
	char line[512];

	ck_assert_ptr_nonnull(maps);
	while (fgets(line, sizeof line, maps) != nullptr)
		count += strstr(line, "/memfd:corosync") != nullptr;
	(void) fclose(maps);
	return count;
}

/* The first callback dispatches all further messages.  The nested ones send a large message, and so
 * wait for the daemon while the ring is more than half full. */
static void
dispatch_and_wait(cpg_handle_t handle, const uint8_t *data, size_t len)
{
	enum { ROUNDS = 10, COUNT = 60 };
	struct iovec large = { calloc(1, LARGE_BYTES), LARGE_BYTES };
	unsigned int first, count;

	ck_assert_ptr_nonnull(large.iov_base);
	(void) data, (void) len;
	waiter->on_message = nullptr;
	if (waiter->depth++ == 0) {
		for (unsigned int round = 0; round < ROUNDS; round++) {
			first = waiter->messages + 1;
			for (unsigned int i = 0; i < COUNT; i++)
				ck_assert_int_eq(send_again(handle, 5000), CS_OK);
			waiter->depth = 1;
			waiter->on_message = dispatch_and_wait;
			while (waiter->messages < first + COUNT)
				ck_assert_int_eq(cpg_dispatch(handle, CS_DISPATCH_ONE), CS_OK);
			count = maps_count();
			if (count > waiter->most_maps)
				waiter->most_maps = count;
		}
	} else {
		(void) poll(nullptr, 0, 30);	/* the remaining messages have arrived */
		ck_assert_int_eq(cpg_mcast_joined(handle, CPG_TYPE_AGREED, &large, 1), CS_OK);
	}
	free(large.iov_base);
}

START_TEST(nested_waits_leave_nothing)
{
	struct waiter own = { .on_message = dispatch_and_wait };
	cpg_handle_t h = waiter_open(&own, "nests", 1);
	unsigned int before = maps_count();

	ck_assert_int_eq(send_message(h), CS_OK);
	ck_assert_int_eq(cpg_dispatch(h, CS_DISPATCH_ONE), CS_OK);
	ck_assert_uint_gt(own.messages, 600);
	ck_assert_uint_le(own.most_maps, before + 4);
	ck_assert_int_eq(cpg_finalize(h), CS_OK);
}
END_TEST

TCase *
waits_tests(void)
{
	TCase *tc = tcase_create("waits");

	tcase_set_timeout(tc, 120);
	tcase_add_test(tc, sending_without_dispatch);
	tcase_add_test(tc, two_handles_of_one_thread);
	tcase_add_test(tc, waiting_for_flow_control);
	tcase_add_test(tc, answers_from_callbacks);
	tcase_add_test(tc, slow_callbacks);
	tcase_add_test(tc, sender_that_reads_is_not_cut_off);
	tcase_add_test(tc, mutex_for_sending_and_callbacks);
	tcase_add_test(tc, two_threads_leave);
	tcase_add_test(tc, child_keeps_its_message);
	tcase_add_test(tc, nested_waits_leave_nothing);
	return tc;
}

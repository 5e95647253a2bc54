/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests polling (wake.h).  A streaming client does not wake the daemon for each record, and no side
 * waits for a doorbell that does not come.  One side is real, and the test writes the words of the
 * other side into shared memory.
 */
#include <inttypes.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/client/private.h"
#include "test/support/ipc_ask.h"
#include "test/support/ipc_raw.h"
#include "test/support/ipc_toy.h"
#include "test/support/libcheck.h"

/* --- the real server with a client in this test --- */

/* Appends a record, and wakes the server if it sleeps. */
static void
count_put(struct raw *raw, uint64_t number)
{
	raw_put(raw, TOY_RECORD_COUNT, &number, sizeof number);
	if (ipc_wish_change(&raw->page->to_daemon.consumer_wish, IPC_ASLEEP, IPC_AWAKE))
		raw_bell(raw);
}

static void
burst_ask(struct raw *raw, uint32_t count)
{
	struct { uint32_t head[2]; struct toy_burst burst; } call = {
		.head = { 1, 0 }, .burst = { .count = count, .bytes = 8 },
	};

	raw_put(raw, TOY_CALL_BURST | IPC_FUNCTION_CALL, &call, sizeof call);
	raw_bell(raw);
	ck_assert(word_becomes(&raw->page->reply_sequence, 1));
}

/* The client sends and does not read.  The server polls while this continues, and then sleeps. */
START_TEST(streaming_client_sends_no_doorbells)
{
	struct ipc_ring_shared *shared;
	struct client *timer;
	struct raw raw;
	pid_t pid;

	toy_ticks_on_call = true;
	pid = toy_start(TOY_DOOR_OPEN);
	timer = ask_open();
	raw_open(&raw);
	shared = &raw.page->to_daemon;
	burst_ask(&raw, 3);
	count_put(&raw, 1);
	ck_assert(word_becomes(&shared->consumer_wish, IPC_POLLING));
	(void) client_close(ask_open());	/* Meanwhile the server has read all doorbells. */
	for (uint64_t number = 2; number <= 100; number++) {
		raw_put(&raw, TOY_RECORD_COUNT, &number, sizeof number);
		ck_assert_uint_eq(ask_after(timer, 0).total_records, number);
		ck_assert_uint_eq(shared->consumer_wish, IPC_POLLING);
	}
	(void) ask_after(timer, 0);
	ck_assert_uint_eq(shared->consumer_wish, IPC_ASLEEP);
	raw_close(&raw);
	(void) client_close(timer);
	toy_kill(pid, SIGTERM);
}
END_TEST

/* The same with the real timer, which may end the polling at any moment. */
START_TEST(no_record_of_a_stream_is_left)
{
	pid_t pid = toy_start(TOY_DOOR_OPEN);
	struct raw raw;

	raw_open(&raw);
	burst_ask(&raw, 3);
	for (uint64_t number = 1; number <= 500; number++) {
		count_put(&raw, number);
		if (!word_becomes(&raw.page->to_daemon.tail, raw.to_daemon.at))
			ck_abort_msg("record %" PRIu64 " was not taken", number);
	}
	ck_assert(word_becomes(&raw.page->to_daemon.consumer_wish, IPC_ASLEEP));
	raw_close(&raw);
	toy_kill(pid, SIGTERM);
}
END_TEST

/* A client that has read all events may wait for an answer, so it must wake the server for each
 * record. */
START_TEST(server_sleeps_for_a_client_that_reads)
{
	pid_t pid = toy_start(TOY_DOOR_OPEN);
	struct ipc_ring events;
	struct ipc_ring_record event;
	struct raw raw;
	int taken = 0;

	raw_open(&raw);
	burst_ask(&raw, 3);
	events = raw_to_client(&raw);
	ck_assert(word_becomes(&raw.page->to_client.head, 3 * 16));
	while (ipc_ring_peek(&events, &event) == 0) {
		ipc_ring_advance(&events, &event);
		taken++;
	}
	ipc_ring_release(&events);
	ck_assert_int_eq(taken, 3);
	for (uint64_t number = 1; number <= 1000; number++) {
		ck_assert(word_becomes(&raw.page->to_daemon.consumer_wish, IPC_ASLEEP));
		count_put(&raw, number);
		ck_assert(word_becomes(&raw.page->to_daemon.tail, raw.to_daemon.at));
		ck_assert_uint_ne(raw.page->to_daemon.consumer_wish, IPC_POLLING);
	}
	raw_close(&raw);
	toy_kill(pid, SIGTERM);
}
END_TEST

/* --- the real library with a server in this test --- */

struct hand {
	int listen_fd, fd;
	uint8_t *map;
	struct ipc_page *page;
	struct ipc_ring to_client;	/* the server's view */
};

static void
hand_listen(struct hand *hand)
{
	struct sockaddr_un address;
	char name[64];
	socklen_t len;

	(void) snprintf(name, sizeof name, "hand%d", (int) getpid());
	ck_assert_int_eq(setenv("COROSYNC_INSTANCE", name, 1), 0);
	(void) snprintf(name, sizeof name, "toy.hand%d", (int) getpid());
	len = ipc_address(&address, name);
	hand->listen_fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	ck_assert_int_ge(hand->listen_fd, 0);
	ck_assert_int_eq(bind(hand->listen_fd, (struct sockaddr *) &address, len), 0);
	ck_assert_int_eq(listen(hand->listen_fd, 1), 0);
}

static void *
hand_accept(void *argument)
{
	union { struct cmsghdr align; char bytes[CMSG_SPACE(sizeof(int))]; } control;
	const struct ipc_welcome welcome = { .magic = IPC_MAGIC };
	struct hand *hand = argument;
	struct ipc_hello hello;
	struct iovec iov = { .iov_base = &hello, .iov_len = sizeof hello };
	struct msghdr message = { .msg_iov = &iov, .msg_iovlen = 1,
	    .msg_control = control.bytes, .msg_controllen = sizeof control.bytes };
	int memory_fd;
	char ask;

	hand->fd = accept4(hand->listen_fd, nullptr, nullptr, SOCK_CLOEXEC);
	if (recvmsg(hand->fd, &message, MSG_CMSG_CLOEXEC) != sizeof hello
	    || recv(hand->fd, &ask, 1, 0) != 1)		/* IPC_ASK_MEMORY */
		return nullptr;
	memcpy(&memory_fd, CMSG_DATA(CMSG_FIRSTHDR(&message)), sizeof memory_fd);
	hand->map = mmap(nullptr, ipc_map_bytes(hello.to_daemon_bytes, hello.to_client_bytes),
	    PROT_READ | PROT_WRITE, MAP_SHARED, memory_fd, 0);
	(void) close(memory_fd);
	hand->page = (struct ipc_page *) (void *) hand->map;
	hand->to_client = (struct ipc_ring) {
		.shared = &hand->page->to_client,
		.data = hand->map + IPC_PAGE_BYTES + IPC_REPLY_BYTES_MAX + hello.to_daemon_bytes,
		.size = hello.to_client_bytes,
	};
	(void) send(hand->fd, &welcome, sizeof welcome, MSG_NOSIGNAL);
	return hand;
}

static struct client *
hand_open(struct hand *hand)
{
	struct client *client;
	pthread_t thread;
	void *done;

	hand_listen(hand);
	ck_assert_int_eq(pthread_create(&thread, nullptr, hand_accept, hand), 0);
	ck_assert_int_eq(client_open("toy", true, &client), CS_OK);
	ck_assert_int_eq(pthread_join(thread, &done), 0);
	ck_assert_ptr_eq(done, hand);
	return client;
}

/* Returns the number of doorbells since the last call. */
static int
hand_bells(const struct hand *hand)
{
	char bells[16];
	ssize_t n = recv(hand->fd, bells, sizeof bells, MSG_DONTWAIT);

	return n < 0 ? 0 : (int) n;
}

static void
hand_poll(const struct hand *hand)
{
	__atomic_store_n(&hand->page->to_daemon.consumer_wish, IPC_POLLING, __ATOMIC_SEQ_CST);
}

static uint32_t
hand_wish(const struct hand *hand)
{
	return __atomic_load_n(&hand->page->to_daemon.consumer_wish, __ATOMIC_SEQ_CST);
}

/* Sends an event, and a doorbell if the client waits for one. */
static void
hand_event(struct hand *hand)
{
	char text[8] = "event";
	struct iovec iov = { .iov_base = text, .iov_len = sizeof text };

	ck_assert_int_eq(ipc_ring_put(&hand->to_client, 1, &iov, 1, 0), 0);
	if (ipc_wish_change(&hand->page->to_client.consumer_wish, IPC_ARMED, IPC_RUNG))
		ck_assert_int_eq(send(hand->fd, "", 1, MSG_NOSIGNAL), 1);
}

/* Opens a client that has an event to read, while the daemon polls. */
static struct client *
hand_open_polled(struct hand *hand)
{
	struct client *client = hand_open(hand);

	hand_event(hand);
	hand_poll(hand);
	return client;
}

static void
hand_take_all(const struct hand *hand)
{
	struct ipc_ring_shared *shared = &hand->page->to_daemon;

	__atomic_store_n(&shared->tail, __atomic_load_n(&shared->head, __ATOMIC_SEQ_CST),
	    __ATOMIC_SEQ_CST);
}

static void
send_bytes(struct client *client, size_t len)
{
	static char data[65536];
	struct iovec iov = { .iov_base = data, .iov_len = len };

	ck_assert_int_eq(client_send(client, TOY_RECORD_COUNT, &iov, 1), CS_OK);
}

static void
read_events(struct client *client, int count)
{
	struct client_record record;

	for (int i = 0; i < count; i++) {
		ck_assert_int_eq(client_next(client, 0, &record), CS_OK);
		client_done(client);
	}
	ck_assert_int_eq(client_next(client, 0, &record), CS_ERR_TRY_AGAIN);
}

static void
hand_close(struct hand *hand, struct client *client)
{
	(void) client_close(client);
	(void) close(hand->fd);
	(void) close(hand->listen_fd);
}

START_TEST(polling_daemon_is_woken_for_many_bytes)
{
	struct hand hand;
	struct client *client = hand_open_polled(&hand);
	size_t sent = 0;

	/* Including the head of the record. */
	for (; sent + 1008 < IPC_POLLING_BYTES; sent += 1008)
		send_bytes(client, 1000);
	ck_assert_int_eq(hand_bells(&hand), 0);
	ck_assert_uint_eq(hand_wish(&hand), IPC_POLLING);
	send_bytes(client, 1000);
	ck_assert_int_eq(hand_bells(&hand), 1);
	ck_assert_uint_eq(hand_wish(&hand), IPC_AWAKE);
	send_bytes(client, 1000);
	ck_assert_int_eq(hand_bells(&hand), 0);
	hand_close(&hand, client);
}
END_TEST

START_TEST(polling_daemon_is_woken_when_all_is_read)
{
	struct hand hand;
	struct client *client = hand_open_polled(&hand);

	hand_event(&hand);
	send_bytes(client, 8);
	ck_assert_int_eq(hand_bells(&hand), 0);
	read_events(client, 2);
	ck_assert_int_eq(hand_bells(&hand), 1);
	ck_assert_uint_eq(hand_wish(&hand), IPC_AWAKE);
	hand_close(&hand, client);
}
END_TEST

/* The ring is empty, so the client does not wake the daemon.  For the next record it does. */
START_TEST(polling_ends_when_all_is_read)
{
	struct hand hand;
	struct client *client = hand_open_polled(&hand);

	send_bytes(client, 8);
	hand_take_all(&hand);
	read_events(client, 1);
	ck_assert_int_eq(hand_bells(&hand), 0);
	ck_assert_uint_eq(hand_wish(&hand), IPC_ASLEEP);
	send_bytes(client, 8);
	ck_assert_int_eq(hand_bells(&hand), 1);
	hand_close(&hand, client);
}
END_TEST

START_TEST(polling_daemon_is_woken_for_a_call)
{
	struct hand hand;
	struct client *client = hand_open_polled(&hand);

	hand.page->reply_sequence = 1;		/* the reply is there before the call */
	ck_assert_int_eq(client_call(client, TOY_CALL_NOTHING, nullptr, 0, nullptr, 0, nullptr),
	    CS_OK);
	ck_assert_int_eq(hand_bells(&hand), 1);
	hand_close(&hand, client);
}
END_TEST

/* The ring is full, so the client will try again.  The daemon should know that. */
START_TEST(polling_daemon_is_woken_by_a_full_ring)
{
	static char data[65536];
	struct iovec iov = { .iov_base = data, .iov_len = sizeof data };
	struct hand hand;
	struct client *client = hand_open(&hand);

	while (client_send(client, TOY_RECORD_COUNT, &iov, 1) == CS_OK)
		;
	(void) hand_bells(&hand);
	hand_poll(&hand);
	ck_assert_int_eq(client_send(client, TOY_RECORD_COUNT, &iov, 1), CS_ERR_TRY_AGAIN);
	ck_assert_int_eq(hand_bells(&hand), 1);
	hand_close(&hand, client);
}
END_TEST

/* --- CS_DISPATCH_ONE, which all libraries share --- */

static cs_error_t
event_count(void *count, uint64_t, const struct client_record *)
{
	++*(int *) count;
	return CS_OK;
}

static void *
hand_event_later(void *hand)
{
	(void) poll(nullptr, 0, 100);
	hand_event(hand);
	return nullptr;
}

/* Returns the number of callbacks. */
static int
dispatch_one(struct client *client)
{
	static struct client_handles handles;
	uint64_t handle;
	int count = 0;

	ck_assert_int_eq(client_handle_new(&handles, client, &handle), CS_OK);
	ck_assert_int_eq(client_dispatch(&handles, handle, client, CS_DISPATCH_ONE, event_count,
	    &count), CS_OK);
	return count;
}

/* The client can read an event before the daemon rings for it. */
static void
hand_bell_late(const struct hand *hand)
{
	ck_assert(ipc_wish_change(&hand->page->to_client.consumer_wish, IPC_ARMED, IPC_RUNG));
	ck_assert_int_eq(send(hand->fd, "", 1, MSG_NOSIGNAL), 1);
}

START_TEST(late_doorbell_blocks_no_main_loop)
{
	struct hand hand;
	struct client *client = hand_open(&hand);
	struct pollfd poller = { .events = POLLIN };

	ck_assert_int_eq(client_fd(client, &poller.fd), CS_OK);
	hand_bell_late(&hand);
	ck_assert_int_eq(poll(&poller, 1, 0), 1);
	ck_assert_int_eq(dispatch_one(client), 0);
	ck_assert_int_eq(poll(&poller, 1, 0), 0);
	hand_close(&hand, client);
}
END_TEST

/* The program has not seen the descriptor readable: either it is not, or the program does not have
 * it. */
START_TEST(other_callers_wait_for_a_callback)
{
	struct hand hand;
	struct client *client = hand_open(&hand);
	pthread_t thread;
	int fd;

	if (_i == 0)
		ck_assert_int_eq(client_fd(client, &fd), CS_OK);
	else
		hand_bell_late(&hand);
	ck_assert_int_eq(pthread_create(&thread, nullptr, hand_event_later, &hand), 0);
	ck_assert_int_eq(dispatch_one(client), 1);
	ck_assert_int_eq(pthread_join(thread, nullptr), 0);
	hand_close(&hand, client);
}
END_TEST

static Suite *
polling_suite(void)
{
	Suite *suite = suite_create("ipc polling");
	TCase *tc = tcase_create("polling");

	tcase_set_timeout(tc, 60);
	tcase_add_test(tc, streaming_client_sends_no_doorbells);
	tcase_add_test(tc, no_record_of_a_stream_is_left);
	tcase_add_test(tc, server_sleeps_for_a_client_that_reads);
	tcase_add_test(tc, polling_daemon_is_woken_for_many_bytes);
	tcase_add_test(tc, polling_daemon_is_woken_when_all_is_read);
	tcase_add_test(tc, polling_ends_when_all_is_read);
	tcase_add_test(tc, polling_daemon_is_woken_for_a_call);
	tcase_add_test(tc, polling_daemon_is_woken_by_a_full_ring);
	tcase_add_test(tc, late_doorbell_blocks_no_main_loop);
	tcase_add_loop_test(tc, other_callers_wait_for_a_callback, 0, 2);
	suite_add_tcase(suite, tc);
	return suite;
}

int
main(void)
{
	SRunner *runner = srunner_create(polling_suite());
	int failed;

	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

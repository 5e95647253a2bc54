/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Batches of events, the pauses for a client that floods, and the trimming of rings.  The
 * connections have no main loop, so the test sees their memory after each step.
 */
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <corosync/ipc/memory.h>
#include "exec/ipc/internal.h"
#include "test/support/libcheck.h"

#define EVENT_BYTES	16u	/* with its head */
#define MIB		1048576u

static struct ipc_shared shared;
static struct ipc_server server[2];
static struct ipc_conn conn[2];
static int client_fd[2];
static const void *record_at;

static int
on_record(void *, struct ipc_conn *, uint32_t, const void *data, size_t)
{
	record_at = data;
	return 0;
}

static void
setup(void)
{
	static uint8_t record[IPC_RING_SMALL_BYTES];
	const struct ipc_hello hello = { .to_daemon_bytes = IPC_RING_LARGE_BYTES,
		.to_client_bytes = IPC_RING_LARGE_BYTES };

	shared = (struct ipc_shared) { .record = record };
	for (size_t i = 0; i < 2; i++) {
		int fds[2], memory_fd = ipc_memory_new(ipc_map_bytes(hello.to_daemon_bytes,
		    hello.to_client_bytes));

		ck_assert_int_eq(socketpair(AF_UNIX, SOCK_STREAM, 0, fds), 0);
		ipc_server_init(&server[i], nullptr, &(struct ipc_config) { .name = "batch" },
		    &(struct ipc_handlers) { .record = on_record }, nullptr);
		server[i].shared = &shared;
		server[i].ticks = true;
		ipc_conn_init(&conn[i], &server[i], fds[0], &(struct ucred) { .pid = 1 });
		conn[i].state = IPC_CONN_OPEN;
		ck_assert_int_eq(ipc_conn_map(&conn[i], &hello, memory_fd), 0);
		conn[i].page->to_client.consumer_wish = IPC_ARMED;
		client_fd[i] = fds[1];
		(void) close(memory_fd);
	}
}

static void
events_send(size_t i, uint32_t count)
{
	uint64_t word = 0;
	const struct iovec iov = { &word, sizeof word };
	int r = 0;

	while (count-- > 0)
		r |= ipc_event(&conn[i], 1, &iov, 1);
	ck_assert_int_eq(r, 0);
}

static void
client_sees(size_t i, uint32_t events, int bells)
{
	int bytes = -1;

	ck_assert_uint_eq(conn[i].page->to_client.head / EVENT_BYTES, events);
	ck_assert_int_eq(ioctl(client_fd[i], FIONREAD, &bytes), 0);
	ck_assert_int_eq(bytes, bells);
}

static void
records_send(uint32_t count)
{
	static uint8_t bytes[56];
	const struct iovec iov = { bytes, sizeof bytes };
	struct ipc_ring ring = conn[0].to_daemon;
	int r = 0;

	ring.at = ring.shared->head;
	ring.base = ring.shared->base;
	while (count-- > 0)
		r |= ipc_ring_put(&ring, 1, &iov, 1, 0);
	ck_assert_int_eq(r, 0);
}

START_TEST(batch_is_seen_at_its_end)
{
	ipc_batch_begin(&shared);
	events_send(0, 100);
	client_sees(0, 0, 0);
	ipc_batch_end(&shared);
	client_sees(0, 100, 1);
	events_send(0, 1);
	client_sees(0, 101, 1);
}
END_TEST

START_TEST(long_batch_is_seen_in_parts)
{
	ipc_batch_begin(&shared);
	events_send(0, IPC_BATCH_BYTES / EVENT_BYTES + 1);
	client_sees(0, IPC_BATCH_BYTES / EVENT_BYTES, 1);
}
END_TEST

/* A program must be able to read the loss of quorum before a message that came after it. */
START_TEST(events_of_two_servers_keep_their_order)
{
	ipc_batch_begin(&shared);
	events_send(0, 2);
	events_send(1, 1);
	client_sees(0, 2, 1);
	client_sees(1, 0, 0);
}
END_TEST

START_TEST(events_come_before_a_later_reply)
{
	ipc_batch_begin(&shared);
	events_send(0, 2);
	conn[0].call_pending = true;
	ipc_reply(&conn[0], nullptr, 0);
	client_sees(0, 2, 1);
}
END_TEST

/* The client was quicker than the daemon: it has read the event, and waits for the next one. */
START_TEST(no_doorbell_for_an_event_that_was_read)
{
	conn[0].page->to_client.consumer_wish = IPC_RUNG;
	ipc_batch_begin(&shared);
	events_send(0, 1);
	ipc_ring_publish(&conn[0].to_client);
	conn[0].page->to_client.tail = EVENT_BYTES;
	conn[0].page->to_client.consumer_wish = IPC_ARMED;
	ipc_batch_end(&shared);
	client_sees(0, 1, 0);
}
END_TEST

START_TEST(records_are_copied_unless_the_engine_asks)
{
	server[0].config.in_place = _i == 1;
	records_send(1);
	ipc_conn_turn(&conn[0]);
	ck_assert_ptr_eq(record_at, _i == 1 ? conn[0].to_daemon.data + IPC_RING_HEAD_BYTES
	    : shared.record);
	ck_assert_uint_eq(conn[0].page->to_daemon.tail, conn[0].page->to_daemon.head);
}
END_TEST

START_TEST(pauses_last_while_a_flood_goes_on)
{
	records_send(IPC_FLOOD_RECORDS);
	ipc_conn_turn(&conn[0]);
	ck_assert(!ipc_server_is_filling(&server[0]));
	records_send(IPC_FLOOD_RECORDS);
	ck_assert(ipc_server_is_filling(&server[0]));
	ck_assert(!ipc_server_is_filling(&server[0]));
	events_send(0, 1);
	ck_assert(ipc_server_is_filling(&server[0]));
	records_send(IPC_TURN_BYTES / 64);
	ck_assert(!ipc_server_is_filling(&server[0]));
}
END_TEST

START_TEST(no_pause_for_a_few_records)
{
	events_send(0, 1);
	records_send(IPC_FLOOD_RECORDS - 1);
	ipc_conn_turn(&conn[0]);
	ck_assert(!ipc_server_is_filling(&server[0]));
}
END_TEST

/* Whether the last bytes of the first MiB of the ring have memory. */
static bool
has_memory(const struct ipc_ring *ring)
{
	unsigned char resident = 0;

	ck_assert_int_eq(mincore(ring->data + MIB - IPC_PAGE_BYTES, 1, &resident), 0);
	return (resident & 1) != 0;
}

static void
seconds_pass(int count)
{
	while (count-- > 0) {
		ipc_server_trim(&server[0]);
		ipc_trim_work(&server[0]);
	}
}

/* The address sanitizer replaces this function by one that does nothing, but not mlock2(). */
int
munlock(const void *at, size_t len)
{
	return (int) syscall(SYS_munlock, at, len);
}

START_TEST(events_keep_their_memory_until_they_are_read)
{
	if (_i == 1)
		(void) mlock2(conn[0].page, conn[0].map_bytes, MLOCK_ONFAULT);
	events_send(0, MIB / EVENT_BYTES);
	seconds_pass(3);
	ck_assert(has_memory(&conn[0].to_client));
	conn[0].page->to_client.tail = conn[0].to_client.at;
	seconds_pass(1);
	ck_assert(!has_memory(&conn[0].to_client));
	ck_assert_uint_eq(server[0].worn_count, 0);
}
END_TEST

START_TEST(a_stream_keeps_its_memory_and_a_trickle_does_not)
{
	for (int i = 0; i < 20; i++) {
		events_send(0, i < 10 ? MIB / EVENT_BYTES : 100);
		conn[0].page->to_client.tail = conn[0].to_client.at;
		seconds_pass(1);
		ck_assert(has_memory(&conn[0].to_client) == (i < 10));
	}
}
END_TEST

/* A client that has the lock, or has not set it up yet, may be writing its next record. */
START_TEST(records_lose_their_memory_only_under_the_lock)
{
	conn[0].page->send_lock = (uint32_t) _i;
	records_send(MIB / 64);
	for (int i = 0; i < 100; i++)
		ipc_conn_turn(&conn[0]);
	ck_assert(has_memory(&conn[0].to_daemon));
	seconds_pass(3);
	ck_assert(has_memory(&conn[0].to_daemon) == (_i != IPC_LOCK_FREE));
	ck_assert_uint_eq(conn[0].page->send_lock, (uint32_t) _i);
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("ipc batches");
	TCase *tc = tcase_create("batches");
	SRunner *runner = srunner_create(suite);
	int failed;

	tcase_set_timeout(tc, 60);
	tcase_add_checked_fixture(tc, setup, nullptr);
	tcase_add_test(tc, batch_is_seen_at_its_end);
	tcase_add_test(tc, long_batch_is_seen_in_parts);
	tcase_add_test(tc, events_of_two_servers_keep_their_order);
	tcase_add_test(tc, events_come_before_a_later_reply);
	tcase_add_test(tc, no_doorbell_for_an_event_that_was_read);
	tcase_add_loop_test(tc, records_are_copied_unless_the_engine_asks, 0, 2);
	tcase_add_test(tc, pauses_last_while_a_flood_goes_on);
	tcase_add_test(tc, no_pause_for_a_few_records);
	tcase_add_loop_test(tc, events_keep_their_memory_until_they_are_read, 0, 2);
	tcase_add_test(tc, a_stream_keeps_its_memory_and_a_trickle_does_not);
	tcase_add_loop_test(tc, records_lose_their_memory_only_under_the_lock, 0, 3);
	suite_add_tcase(suite, tc);
	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

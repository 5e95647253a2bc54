/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Tests exec/ipc/ with clients that read slowly or not at all: for which clients the ring is slowed
 * down, for how long, and which clients are disconnected.
 */
#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <corosync/ipc/link.h>
#include <corosync/util/units.h>
#include "exec/ipc/internal.h"
#include "lib/client/private.h"
#include "test/support/ipc_ask.h"
#include "test/support/ipc_raw.h"
#include "test/support/ipc_toy.h"
#include "test/support/libcheck.h"

/* The backlog of a client is above the limit for slowing down the ring, but below the maximum.  The
 * ring is slowed down for the grace time, and then the client is disconnected.  It still gets the
 * events in its ring.  The other client is not affected. */
START_TEST(slow_client_is_cut_after_grace)
{
	pid_t pid = toy_start(TOY_DOOR_OPEN);
	struct client *slow = ask_open(), *other = ask_open();
	struct toy_burst burst = { .count = 5600, .bytes = 1024 };
	struct client_record record;
	uint64_t taken = 0;
	struct toy_state state;
	cs_error_t error;

	ask_call(slow, TOY_CALL_BURST_BEHIND, &burst, sizeof burst);
	state = ask_state(other);
	ck_assert_uint_gt(state.backlog_bytes, TOY_BACKLOG_BYTES / 2);
	ck_assert_uint_le(state.backlog_bytes, TOY_BACKLOG_BYTES);
	ck_assert_uint_eq(ask_after(other, TOY_GRACE_NS / 4 * 3).slow_cut, 0);
	(void) ask_after(other, TOY_GRACE_NS / 4);
	state = ask_active_wait(other, 1);
	ck_assert_uint_eq(state.slow_cut, 1);
	ck_assert_uint_eq(state.congested_on, 1);
	ck_assert_uint_eq(state.congested_off, 1);
	/* The congestion is reported in the middle of the burst, not at its end. */
	ck_assert_uint_lt(state.congested_bytes, TOY_BACKLOG_BYTES / 2 + 4096);
	ck_assert_uint_eq(state.backlog_bytes, 0);
	while ((error = client_next(slow, 1000, &record)) == CS_OK) {
		taken++;
		client_done(slow);
	}
	ck_assert_int_eq(error, CS_ERR_LIBRARY);
	ck_assert_uint_gt(taken, 3000);
	ck_assert_uint_lt(taken, burst.count);
	slow = client_close(slow);
	other = client_close(other);
	toy_kill(pid, SIGTERM);
}
END_TEST

/* A client far above the maximum is disconnected at once. */
START_TEST(very_slow_client_is_cut_at_once)
{
	pid_t pid = toy_start(TOY_DOOR_OPEN);
	struct client *slow = ask_open(), *other = ask_open();
	struct toy_burst burst = { .count = 8000, .bytes = 1024 };
	struct client_record record;
	struct iovec iov;
	cs_error_t error;

	/* The client is disconnected during the call, so it gets no reply. */
	iov = (struct iovec) { .iov_base = &burst, .iov_len = sizeof burst };
	ck_assert_int_eq(client_call(slow, TOY_CALL_BURST, &iov, 1, nullptr, 0, nullptr),
	    CS_ERR_LIBRARY);
	ck_assert_uint_eq(ask_active_wait(other, 1).slow_cut, 1);
	while ((error = client_next(slow, 1000, &record)) == CS_OK)
		client_done(slow);
	ck_assert_int_eq(error, CS_ERR_LIBRARY);
	slow = client_close(slow);
	other = client_close(other);
	toy_kill(pid, SIGTERM);
}
END_TEST

/* Takes the events of a burst with the numbers `from` to `to` - 1. */
static void
events_take(struct client *client, uint32_t from, uint32_t to)
{
	struct client_record record;
	uint32_t number;

	for (uint32_t i = from; i < to; i++) {
		if (client_next(client, 2000, &record) != CS_OK)
			ck_abort_msg("event %u", i);
		memcpy(&number, record.data, sizeof number);
		if (number != i)
			ck_abort_msg("event %u is %u", i, number);
		client_done(client);
	}
}

/* A client that reads late, but within the grace time, gets all events in order and stays
 * connected.  The ring is slowed down only until then. */
START_TEST(late_client_stays)
{
	pid_t pid = toy_start(TOY_DOOR_OPEN);
	struct client *late = ask_open(), *other = ask_open();
	struct toy_burst burst = { .count = 5600, .bytes = 1024 };
	struct toy_state state;

	ask_call(late, TOY_CALL_BURST_BEHIND, &burst, sizeof burst);
	(void) ask_after(other, TOY_GRACE_NS / 4 * 3);
	events_take(late, 0, burst.count);
	state = ask_after(other, 2 * TOY_GRACE_NS);
	ck_assert_uint_eq(state.active, 2);
	ck_assert_uint_eq(state.slow_cut, 0);
	ck_assert_uint_eq(state.backlog_bytes, 0);
	ck_assert_uint_eq(state.congested_on, 1);
	ck_assert_uint_eq(state.congested_off, 1);
	ck_assert_uint_eq(state.congested_ns, TOY_GRACE_NS / 4 * 3);
	late = client_close(late);
	other = client_close(other);
	toy_kill(pid, SIGTERM);
}
END_TEST

/* A client reads for several grace times, but too slowly to end the congestion.  It stays
 * connected. */
START_TEST(slow_reader_stays)
{
	pid_t pid = toy_start(TOY_DOOR_OPEN);
	struct client *slow = ask_open(), *other = ask_open();
	struct toy_burst burst = { .count = 5600, .bytes = 1024 };
	struct toy_state state;
	uint32_t at = 0;

	ask_call(slow, TOY_CALL_BURST_BEHIND, &burst, sizeof burst);
	for (; at < 1800; at += 60) {
		events_take(slow, at, at + 60);
		(void) ask_after(other, TOY_GRACE_NS / 10);
	}
	state = ask_state(other);
	ck_assert_uint_gt(state.backlog_bytes, TOY_BACKLOG_BYTES / 4);
	ck_assert_uint_eq(state.slow_cut, 0);
	events_take(slow, at, burst.count);
	state = ask_state(other);
	ck_assert_uint_eq(state.slow_cut, 0);
	ck_assert_uint_eq(state.congested_on, 1);
	ck_assert_uint_eq(state.congested_off, 1);
	ck_assert_uint_ge(state.congested_ns, 2 * TOY_GRACE_NS);
	slow = client_close(slow);
	other = client_close(other);
	toy_kill(pid, SIGTERM);
}
END_TEST

/* Events for all clients are stored once, so several late clients together stay below the limit. */
START_TEST(late_clients_share_what_waits)
{
	pid_t pid = toy_start(TOY_DOOR_OPEN);
	struct client *client[6];
	struct toy_burst burst = { .count = 5600, .bytes = 1024 };
	struct toy_state state;

	for (size_t i = 0; i < 6; i++)
		client[i] = ask_open();
	ask_call(client[0], TOY_CALL_BURST_ALL, &burst, sizeof burst);
	state = ask_state(client[0]);
	ck_assert_uint_gt(state.backlog_bytes, TOY_BACKLOG_BYTES / 2);
	ck_assert_uint_le(state.backlog_bytes, TOY_BACKLOG_BYTES);
	for (uint32_t at = 0; at < burst.count; at += 100)
		for (size_t i = 0; i < 6; i++)
			events_take(client[i], at, at + 100);
	state = ask_state(client[0]);
	ck_assert_uint_eq(state.active, 6);
	ck_assert_uint_eq(state.slow_cut, 0);
	ck_assert_uint_eq(state.backlog_bytes, 0);
	for (size_t i = 0; i < 6; i++)
		client[i] = client_close(client[i]);
	toy_kill(pid, SIGTERM);
}
END_TEST

/* Only clients that do not read and keep the ring slow are disconnected.  A client that reads
 * stays. */
START_TEST(stuck_clients_are_cut_not_readers)
{
	pid_t pid = toy_start(TOY_DOOR_OPEN);
	struct client *stuck = ask_open(), *reader = ask_open();
	struct toy_burst burst = { .count = 4800, .bytes = 1024 };
	struct toy_state state;
	uint32_t at = 0;

	ask_call(stuck, TOY_CALL_BURST_BEHIND, &burst, sizeof burst);
	ask_call(reader, TOY_CALL_BURST_BEHIND, &burst, sizeof burst);
	for (; at < 400; at += 40) {
		events_take(reader, at, at + 40);
		(void) ask_after(reader, TOY_GRACE_NS / 10);
	}
	state = ask_active_wait(reader, 1);
	ck_assert_uint_eq(state.slow_cut, 1);
	events_take(reader, at, burst.count);
	stuck = client_close(stuck);
	reader = client_close(reader);
	toy_kill(pid, SIGTERM);
}
END_TEST

/* When the backlog is full, a client that does not read is disconnected before one that reads
 * slowly, even if that one has more events waiting. */
START_TEST(client_that_does_not_read_makes_room)
{
	pid_t pid = toy_start(TOY_DOOR_OPEN);
	struct client *stuck = ask_open(), *reader = ask_open();
	struct toy_burst burst = { .count = 4600, .bytes = 1024 };

	ask_call(stuck, TOY_CALL_BURST_BEHIND, &burst, sizeof burst);
	burst.count = 5000;
	ask_call(reader, TOY_CALL_BURST_BEHIND, &burst, sizeof burst);
	for (uint32_t at = 0; at < 24; at += 4) {
		events_take(reader, at, at + 4);
		ck_assert_uint_eq(ask_after(reader, TOY_GRACE_NS / 16).slow_cut, 0);
	}
	burst.count = 700;
	ask_call(reader, TOY_CALL_BURST_BEHIND, &burst, sizeof burst);
	ck_assert_uint_eq(ask_active_wait(reader, 1).slow_cut, 1);
	events_take(reader, 24, 5000);
	stuck = client_close(stuck);
	reader = client_close(reader);
	toy_kill(pid, SIGTERM);
}
END_TEST

/* A steady client that reads 128 KiB per second stays connected, whatever period a check covers.
 * One that reads 100 KiB does not. */
START_TEST(steady_slow_reader_stays)
{
	const uint32_t kib_second = _i == 0 ? 128 : 100;
	pid_t pid = toy_start(TOY_DOOR_OPEN);
	struct client *slow = ask_open(), *other = ask_open();
	struct toy_burst burst = { .count = 5600, .bytes = 1024 };

	ask_call(slow, TOY_CALL_BURST_BEHIND, &burst, sizeof burst);
	for (uint32_t at = 0; at < kib_second; at++) {
		events_take(slow, at, at + 1);
		(void) ask_after(other, 1000 * MS_NS / kib_second);
	}
	ck_assert_uint_eq(ask_state(other).slow_cut, (uint64_t) _i);
	if (_i == 0)
		events_take(slow, kib_second, burst.count);
	slow = client_close(slow);
	other = client_close(other);
	toy_kill(pid, SIGTERM);
}
END_TEST

/* Opens a client that has more events waiting than its ring holds.  The rest takes three quarters
 * of the limit. */
static void
raw_open_behind(struct raw *raw)
{
	const struct { uint32_t head[2]; struct toy_burst burst; } call = {
		.head = { 1, 0 },
		.burst = { .bytes = 1024, .count =
		    (IPC_RING_SMALL_BYTES + TOY_BACKLOG_BYTES * 3 / 4) / 1024 },
	};

	raw_open(raw);
	raw_put(raw, TOY_CALL_BURST | IPC_FUNCTION_CALL, &call, sizeof call);
	raw_bell(raw);
	ck_assert(word_becomes(&raw->page->reply_sequence, 1));
}

/* A client that sends but does not read slows down the ring, and then dies.  This must end the
 * congestion at once, whether the server sleeps or polls the client's ring at that moment. */
START_TEST(dead_client_ends_the_congestion)
{
	const uint64_t number = 1;
	struct toy_state state;
	struct client *other;
	struct raw raw;
	pid_t pid;

	toy_ticks_on_call = true;
	pid = toy_start(TOY_DOOR_OPEN);
	other = ask_open();
	raw_open_behind(&raw);
	ck_assert_uint_eq(ask_state(other).congested_on, 1);
	if (_i == IPC_POLLING) {
		raw_put(&raw, TOY_RECORD_COUNT, &number, sizeof number);
		raw_bell(&raw);
	}
	ck_assert(word_becomes(&raw.page->to_daemon.consumer_wish, (uint32_t) _i));
	raw_close(&raw);
	(void) ask_active_wait(other, 1);
	state = ask_after(other, 0);
	ck_assert_uint_eq(state.congested_off, 1);
	ck_assert_uint_eq(state.congested_idle, 0);
	ck_assert_uint_eq(state.slow_cut, 0);
	ck_assert_uint_eq(state.backlog_bytes, 0);
	other = client_close(other);
	toy_kill(pid, SIGTERM);
}
END_TEST

/* A client moves its tail forward and back without reading.  This must gain no time.  The loop
 * index selects the step: too small for an event, or half of the ring.  A tail that moved back is
 * garbage, unless it moved forward again before the daemon looked. */
START_TEST(moving_the_tail_gains_no_time)
{
	static const uint32_t steps[] = { 8, IPC_RING_SMALL_BYTES / 2 };
	pid_t pid = toy_start(TOY_DOOR_OPEN);
	struct client *other = ask_open();
	struct toy_state state;
	uint32_t *tail, first;
	struct raw raw;

	raw_open_behind(&raw);
	ck_assert_uint_eq(ask_state(other).congested_on, 1);
	tail = &raw.page->to_client.tail;
	first = *tail;
	for (uint32_t i = 1; i <= 8; i++) {
		__atomic_store_n(tail, first + i % 2 * steps[_i], __ATOMIC_RELEASE);
		raw_bell(&raw);
		(void) ask_after(other, TOY_GRACE_NS / 8);
	}
	state = ask_active_wait(other, 1);
	ck_assert_uint_eq(state.slow_cut + state.garbage_cut, 1);
	if (_i == 1)
		ck_assert_uint_eq(state.garbage_cut, 1);
	ck_assert_uint_eq(state.congested_off, 1);
	ck_assert_uint_eq(state.backlog_bytes, 0);
	raw_close(&raw);
	other = client_close(other);
	toy_kill(pid, SIGTERM);
}
END_TEST

/* --- many clients at once --- */

#define STOPPED		400u	/* clients that read nothing */
#define STOPPED_EVENTS	1500u

static void
nothing_congested(void *, bool)
{
}

static void
nothing_logged(void *, int, const char *)
{
}

/* Its main loop never runs, so the test says when a check is due. */
static void
server_open(struct ipc_server *server, struct ipc_shared *shared, qb_loop_t *loop, size_t limit)
{
	const struct ipc_handlers handlers = { .congested = nothing_congested,
	    .log = nothing_logged };
	const struct ipc_config config = { .name = "slow", .backlog_bytes_max = limit,
	    .grace_ns = TOY_GRACE_NS };

	ipc_server_init(server, loop, &config, &handlers, nullptr);
	server->shared = shared;
	TAILQ_INSERT_TAIL(&shared->servers, server, link);
}

static void
stopped_open(struct ipc_server *server, struct ipc_conn *conn, struct ipc_page *page)
{
	ipc_conn_init(conn, server, -1, &(struct ucred) { .pid = 1 });
	conn->state = IPC_CONN_OPEN;
	conn->page = page;
	conn->to_client = (struct ipc_ring) {
		.shared = &page->to_client, .size = IPC_RING_SMALL_BYTES,
	};
}

static uint64_t
worked_ns(void)
{
	struct timespec t;

	ck_assert_int_eq(clock_gettime(CLOCK_THREAD_CPUTIME_ID, &t), 0);
	return (uint64_t) t.tv_sec * 1000 * MS_NS + (uint64_t) t.tv_nsec;
}

/* Adds each event to all clients in turn, as for messages to a group.  Each fills a block. */
static void
stopped_fill(struct ipc_conn *conns)
{
	uint64_t event[300] = {};
	struct iovec iov = { .iov_base = event, .iov_len = sizeof event };

	for (; event[0] < STOPPED_EVENTS; event[0]++)
		for (size_t k = 0; k < STOPPED; k++)
			if (ipc_backlog_add(&conns[k], 1, &iov, 1, sizeof event) < 0)
				ck_abort_msg("no memory");
}

static void
stopped_walk(const struct ipc_conn *conns)
{
	const struct ipc_run *run;
	size_t count = 0;

	for (size_t k = 0; k < STOPPED; k++)
		STAILQ_FOREACH(run, &conns[k].backlog, link)
			count += run->block->users == STOPPED;
	ck_assert_uint_eq(count, STOPPED * STOPPED_EVENTS);
}

/* All services share one limit.  Clients that wait for local events are disconnected first, even if
 * fewer events wait for them. */
START_TEST(local_clients_give_way)
{
	struct ipc_shared shared = { .closer = nullptr };
	struct ipc_server servers[2];
	struct ipc_conn conns[2] = { { .fd = -1 }, { .fd = -1 } };
	struct ipc_page *page = calloc(1, sizeof *page);
	uint8_t bytes[4088] = {};	/* a page, with its head */
	struct iovec iov = { .iov_base = bytes, .iov_len = sizeof bytes };

	TAILQ_INIT(&shared.servers);
	for (size_t i = 0; i < 2; i++) {
		server_open(&servers[i], &shared, nullptr, 64 * 1024);
		servers[i].config.gives_way = i == 0;
		stopped_open(&servers[i], &conns[i], page);
	}
	for (uint8_t i = 0; i < 14; i++) {
		bytes[0] = i;		/* equal events would be stored once */
		ck_assert_int_eq(ipc_backlog_add(&conns[i >= 4], 1, &iov, 1, sizeof bytes), 0);
	}
	bytes[0] = 14;
	iov.iov_len = sizeof bytes;
	ck_assert(ipc_backlog_room(&conns[1], 1, &iov, 1, sizeof bytes));
	ck_assert(!conns[0].cut);
	for (uint8_t i = 14; i < 17; i++) {
		bytes[0] = i;
		ck_assert(ipc_backlog_room(&conns[1], 1, &iov, 1, sizeof bytes));
		ck_assert_int_eq(ipc_backlog_add(&conns[1], 1, &iov, 1, sizeof bytes), 0);
	}
	ck_assert(conns[0].cut && !conns[1].cut);
	ck_assert_uint_eq(servers[0].stats.backlog_bytes, 0);
	ipc_backlog_drop(&conns[1]);
	for (size_t i = 0; i < 2; i++)
		ipc_backlog_sweep(&servers[i], SIZE_MAX);
	free(page);
}
END_TEST

/* Many clients have stopped, and the same events wait for all of them.  They are disconnected
 * together, by a check or for a new event.  This may take only a few passes over the waiting
 * events, not one pass for each client. */
START_TEST(many_clients_are_cut_quickly)
{
	struct ipc_server *server = calloc(1, sizeof *server);
	struct ipc_conn *conns = calloc(STOPPED, sizeof *conns);
	struct ipc_page *page = calloc(1, sizeof *page);
	uint64_t start, walk_ns, cut_ns;
	uint8_t event[4096] = {};
	struct iovec iov = { .iov_base = event, .iov_len = sizeof event };
	struct ipc_shared shared = { .closer = nullptr };

	ck_assert_ptr_nonnull(server);
	ck_assert_ptr_nonnull(conns);
	ck_assert_ptr_nonnull(page);
	TAILQ_INIT(&shared.servers);
	server_open(server, &shared, qb_loop_create(), 0);
	for (size_t k = 0; k < STOPPED; k++)
		stopped_open(server, &conns[k], page);
	stopped_fill(conns);
	start = worked_ns();
	stopped_walk(conns);
	walk_ns = worked_ns() - start;
	server->config.backlog_bytes_max = _i == 0 ? server->stats.backlog_bytes : 1;
	page->to_client.head = page->to_client.tail = conns[0].to_client.at = 0;
	ipc_congestion_notice(&conns[0], 0);
	start = worked_ns();
	for (unsigned int checks = 0; _i == 0 && server->stats.slow_cut == 0; checks++) {
		ck_assert_uint_lt(checks, 10);
		ipc_congestion_check(server);
		server->check_due = server->congested;
	}
	if (_i == 1)
		ck_assert(!ipc_backlog_room(&conns[STOPPED - 1], 1, &iov, 1, iov.iov_len));
	cut_ns = worked_ns() - start;
	if (_i == 0)
		ck_assert_uint_le(server->stats.backlog_bytes,
		    server->config.backlog_bytes_max / 4);
	ck_assert_uint_gt(server->stats.slow_cut, STOPPED / 2);
	if (cut_ns > 40 * walk_ns)
		ck_abort_msg("%" PRIu64 " us, and %" PRIu64 " us to go through all once",
		    cut_ns / 1000, walk_ns / 1000);
	for (size_t k = 0; k < STOPPED; k++)
		ipc_backlog_drop(&conns[k]);
	ck_assert_uint_eq(server->stats.backlog_bytes, 0);
	ipc_backlog_sweep(server, SIZE_MAX);
	qb_loop_destroy(server->loop);
	free(page);
	free(conns);
	free(server);
}
END_TEST

/* --- room for pauses --- */

#define MIB		((size_t) 1024 * 1024)

static struct {
	struct ipc_shared shared;
	struct ipc_server server;
	struct ipc_conn paused, reader;
	struct ipc_page pages[2];
} pair;

/* The limit has 8 MiB of room for pauses. */
static void
pair_open(void)
{
	TAILQ_INIT(&pair.shared.servers);
	server_open(&pair.server, &pair.shared, qb_loop_create(), 136 * MIB);
	stopped_open(&pair.server, &pair.paused, &pair.pages[0]);
	stopped_open(&pair.server, &pair.reader, &pair.pages[1]);
}

static void
pair_close(void)
{
	ipc_backlog_drop(&pair.paused);
	ipc_backlog_drop(&pair.reader);
	ck_assert_uint_eq(pair.server.stats.backlog_bytes, 0);
	ipc_backlog_sweep(&pair.server, SIZE_MAX);
	qb_loop_destroy(pair.server.loop);
}

/* Queues events of 1 MiB, unless the client is disconnected for them. */
static void
pair_queue(struct ipc_conn *conn, size_t count)
{
	static uint8_t event[MIB];
	struct iovec iov = { .iov_base = event, .iov_len = sizeof event };

	for (; count > 0; count--) {
		event[0]++;
		if (ipc_backlog_room(conn, 1, &iov, 1, sizeof event))
			ck_assert_int_eq(ipc_backlog_add(conn, 1, &iov, 1, sizeof event), 0);
	}
}

/* The ring is slowed for a slow reader, and the limit is reached.  A client that pauses meanwhile
 * stays connected if its events fit into the room for pauses. */
START_TEST(pause_is_spared_beside_a_slow_reader)
{
	const bool fits = _i == 0;

	pair_open();
	pair_queue(&pair.paused, fits ? 7 : 9);
	pair_queue(&pair.reader, 62);
	ipc_congestion_notice(&pair.reader, 0);
	ck_assert(!pair.server.congested);
	pair_queue(&pair.reader, 4);
	ipc_congestion_notice(&pair.reader, 0);
	for (int checks = 0; checks < 20; checks++) {
		pair.pages[1].to_client.tail = pair.reader.to_client.at += 1024;
		ipc_congestion_check(&pair.server);
		pair.server.check_due = pair.server.congested;
	}
	ck_assert(pair.server.congested && !pair.reader.cut);
	ck_assert_int_eq(pair.paused.cut, !fits);
	pair_queue(&pair.reader, 70);
	ck_assert(pair.reader.cut);
	ck_assert_int_eq(pair.paused.cut, !fits);
	pair_close();
}
END_TEST

/* Events come for the reader as from an engine.  It reads a little after each, or nothing. */
static void
pair_flow(size_t count, bool reads)
{
	for (; count > 0; count--) {
		pair_queue(&pair.reader, 1);
		if (reads)
			pair.pages[1].to_client.tail = pair.reader.to_client.at += 1024;
		ipc_congestion_notice(&pair.reader, MIB);
	}
}

/* The ring is not slowed for a pause, but it is for a client that reads and falls behind.  That
 * ends at the first check if the client pauses again, and else after the grace time. */
START_TEST(ring_is_slowed_for_lag_only)
{
	const bool reads = _i == 1;
	int checks = 0;

	pair_open();
	pair_flow(20, false);
	pair_flow(7, true);
	ck_assert(!pair.server.congested);
	pair_flow(1, true);
	ck_assert(pair.server.congested);
	for (; pair.server.congested && checks < 20; checks++) {
		pair_flow(1, reads);
		pair.server.check_due = true;
		ipc_congestion_check(&pair.server);
	}
	ck_assert_int_eq(checks, reads ? 8 : 1);
	pair_flow(20, reads);
	ck_assert(!pair.server.congested && !pair.reader.cut);
	pair_close();
}
END_TEST

/* A small event costs little more than its bytes, also when it is repeated.  It is not kept for a
 * client that it is not for. */
START_TEST(small_events_are_packed)
{
	uint64_t event[3] = {};
	struct iovec iov = { .iov_base = event, .iov_len = sizeof event };

	pair_open();
	for (uint64_t i = 0; i < 100000; i++) {
		event[0] = i;
		if (ipc_backlog_add(&pair.reader, 2, &iov, 1, sizeof event) < 0
		    || ipc_backlog_add(&pair.paused, 1, &iov, 1, sizeof event) < 0
		    || ipc_backlog_add(&pair.paused, 1, &iov, 1, sizeof event) < 0)
			ck_abort_msg("no memory");
	}
	ipc_backlog_drop(&pair.reader);
	ck_assert_uint_eq(pair.paused.stats.queued, 200000);
	ck_assert_uint_le(pair.server.stats.backlog_bytes, 200000 * (sizeof event + 9));
	pair_close();
}
END_TEST

static Suite *
slow_suite(void)
{
	Suite *suite = suite_create("slow clients");
	TCase *tc = tcase_create("slow");

	tcase_set_timeout(tc, 60);
	tcase_add_test(tc, slow_client_is_cut_after_grace);
	tcase_add_test(tc, very_slow_client_is_cut_at_once);
	tcase_add_test(tc, late_client_stays);
	tcase_add_test(tc, slow_reader_stays);
	tcase_add_test(tc, late_clients_share_what_waits);
	tcase_add_test(tc, stuck_clients_are_cut_not_readers);
	tcase_add_test(tc, client_that_does_not_read_makes_room);
	tcase_add_loop_test(tc, steady_slow_reader_stays, 0, 2);
	tcase_add_loop_test(tc, dead_client_ends_the_congestion, IPC_ASLEEP, IPC_POLLING + 1);
	tcase_add_test(tc, local_clients_give_way);
	tcase_add_loop_test(tc, moving_the_tail_gains_no_time, 0, 2);
	tcase_add_loop_test(tc, many_clients_are_cut_quickly, 0, 2);
	tcase_add_loop_test(tc, pause_is_spared_beside_a_slow_reader, 0, 2);
	tcase_add_loop_test(tc, ring_is_slowed_for_lag_only, 0, 2);
	tcase_add_test(tc, small_events_are_packed);
	suite_add_tcase(suite, tc);
	return suite;
}

int
main(void)
{
	SRunner *runner = srunner_create(slow_suite());
	int failed;

	srunner_run_all(runner, CK_NORMAL);
	failed = srunner_ntests_failed(runner);
	srunner_free(runner);
	return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Handles clients that read slowly, or not at all.  The limit is for the events that wait for all
 * clients of the daemon.  Its last FLOW_BYTES_MAX are for flow control, and what comes before them
 * is room for pauses.
 *
 *	|<--------- room for pauses --------->|<------ flow control ------>|
 *	0                                            1/4    1/2          limit
 *
 * When the events of one server exceed half of the part for flow control, the ring is slowed, until
 * they are down to a quarter.  Clients that then read next to nothing for the grace time are
 * disconnected one after the other, but only while the ring must still be slow.  When a new event
 * would exceed the limit, the slowest client is disconnected at once.  fullest() says of which
 * server.  Clients that pause are spared as long as their events fit into the room for pauses.
 *
 * The room for pauses is not meant for clients that read but fall behind (lag.c).  The ring is
 * slowed for them earlier, but for one grace time at most.
 *
 * The slowest client is the one that would need the longest time to read what waits for it, at its
 * present speed: slowness().
 */
#include "config.h"
#include <inttypes.h>
#include <syslog.h>

#include "exec/ipc/internal.h"

#define CHECKS			8	/* in the grace time */
#define STUCK_CHECKS		7	/* without reading enough; then the client is cut off */
#define ENOUGH_CHECKS		6	/* the client must read the amount below in these checks */
#define READ_BYTES_SECOND	131072u	/* a slower client counts as one that does not read */
#define SHARES_WALK_MAX		65536u	/* runs; looking at them takes half a millisecond */
#define SHARES_PARTS		16u	/* count anew when this part of the limit was queued */
#define SLOWNESS_UNIT		(UINT64_C(1) << 24)
#define FLOW_BYTES_MAX		134217728u
#define LAG_BYTES		8388608u	/* slow the ring until half of it is left */

/* The size of the backlog at which so many quarters of the part for flow control are used. */
static uint64_t
flow_mark(const struct ipc_server *server, unsigned int quarters)
{
	const uint64_t limit = server->config.backlog_bytes_max;
	const uint64_t flow = limit < FLOW_BYTES_MAX ? limit : FLOW_BYTES_MAX;

	return limit - flow + flow * quarters / 4;
}

/* Without room for pauses the marks alone decide. */
static bool
conn_lags(const struct ipc_conn *conn, size_t bytes)
{
	return ipc_lag_bytes(conn) > bytes && flow_mark(conn->server, 0) > 0;
}

static uint32_t
conn_tail(const struct ipc_conn *conn)
{
	return __atomic_load_n(&conn->page->to_client.tail, __ATOMIC_RELAXED);
}

void
ipc_slow_begin(struct ipc_conn *conn)
{
	uint32_t tail = conn_tail(conn);

	/* Nothing is known of its speed yet, so it counts as one that has just read a full ring. */
	conn->slow = (struct ipc_slow) { .tail = tail, .seen = tail,
		.seen_before = tail - conn->to_client.size,
		.still = conn->server->congested ? -1 : 0 };
}

/* The bytes that wait for the client, divided by those that it has read since the last check but
 * one.  The client writes the tail.  If it moves the tail backwards, it counts as one that read
 * nothing. */
static uint64_t
slowness(const struct ipc_conn *conn)
{
	int32_t read = (int32_t) (conn_tail(conn) - conn->slow.seen_before);

	return (uint64_t) conn->slow.share * SLOWNESS_UNIT / (read > 0 ? (uint64_t) read + 1 : 1);
}

/* Counts the part of the backlog of each client.  The parts change whenever a client is
 * disconnected, because clients share events.  While that takes little, they are counted anew each
 * time.  Otherwise they are counted once for each check, and after so much was queued that the
 * order of the clients may have changed.  So the work does not grow with the number of disconnected
 * clients. */
static void
shares_count(struct ipc_server *server)
{
	struct ipc_conn *conn;

	if (!server->shares_known
	    || server->queued_since > server->config.backlog_bytes_max / SHARES_PARTS)
		server->shares_walked = 0;
	else if (server->shares_walked >= SHARES_WALK_MAX)
		return;
	TAILQ_FOREACH(conn, &server->behind, behind_link)
		server->shares_walked += ipc_backlog_share(conn);
	server->shares_known = true;
	server->queued_since = 0;
}

static bool
conn_pauses(const struct ipc_conn *conn)
{
	return conn->slow.still >= STUCK_CHECKS || conn_tail(conn) == conn->slow.seen_before;
}

/* Whether the events for clients that pause fit into their room.  Then the backlog is large because
 * of other clients, which read too slowly.  A client may keep more than its share, because it keeps
 * shared events when the others have read them. */
static bool
pauses_fit(struct ipc_server *server)
{
	const struct ipc_conn *conn;
	const uint64_t room = flow_mark(server, 0);
	uint64_t bytes = 0;

	shares_count(server);
	TAILQ_FOREACH(conn, &server->behind, behind_link) {
		if (!conn_pauses(conn))
			continue;
		bytes += conn->slow.share;
		if (bytes > room || conn->backlog_bytes > room)
			return false;
	}
	return true;
}

/* Returns the slowest client of those that have not read enough in the last `still` checks, or
 * NULL.  With -1 all clients for which events wait are compared.  Spared clients come last. */
static struct ipc_conn *
slowest(struct ipc_server *server, int32_t still)
{
	const bool spare = pauses_fit(server);
	struct ipc_conn *conn, *ret = NULL;
	uint64_t most = 0;

	TAILQ_FOREACH(conn, &server->behind, behind_link) {
		uint64_t rank;

		if (conn->slow.still < still)
			continue;
		rank = spare && conn_pauses(conn) ? 1 : 2 + slowness(conn);
		if (rank > most) {
			ret = conn;
			most = rank;
		}
	}
	return ret;
}

static void
slow_cut(struct ipc_conn *conn)
{
	struct ipc_server *server = conn->server;
	bool reads = conn_tail(conn) != conn->slow.tail;

	server->stats.slow_cut++;
	ipc_log(server, LOG_WARNING, "%s: client pid %d (uid %u) %s: %zu KiB are queued for it, %zu"
	    " KiB is the limit for all; disconnecting it", server->name, (int) conn->pid,
	    (unsigned int) conn->uid,
	    reads ? "reads its events too slowly" : "does not read its events",
	    conn->backlog_bytes / 1024, server->config.backlog_bytes_max / 1024);
	ipc_cut(conn, /* drain= */ true);
}

/* Events that wait for clients of all servers. */
static uint64_t
shared_bytes(const struct ipc_server *server)
{
	const struct ipc_server *each;
	uint64_t bytes = 0;

	TAILQ_FOREACH(each, &server->shared->servers, link)
		bytes += each->stats.backlog_bytes;
	return bytes;
}

/* Returns the server whose client must be disconnected.  Servers of engines that never slow the
 * ring come first, and then the one with the most waiting events. */
static struct ipc_server *
fullest(const struct ipc_server *server)
{
	struct ipc_server *each, *ret = NULL;

	TAILQ_FOREACH(each, &server->shared->servers, link) {
		if (each->stats.backlog_bytes == 0)
			continue;
		if (ret == NULL || each->config.gives_way > ret->config.gives_way
		    || (each->config.gives_way == ret->config.gives_way
		    && each->stats.backlog_bytes > ret->stats.backlog_bytes))
			ret = each;
	}
	return ret;
}

bool
ipc_backlog_room(struct ipc_conn *conn, uint32_t function, const struct iovec *iov, size_t count,
    size_t len)
{
	struct ipc_server *server = conn->server;
	struct ipc_conn *victim;

	/* Compute the cost each time, because a disconnected client may have shared the event. */
	while (!conn->cut && shared_bytes(server) > 0
	    && shared_bytes(server) + ipc_backlog_cost(conn, function, iov, count, len)
	    > server->config.backlog_bytes_max) {
		victim = slowest(fullest(server), -1);
		cs_assert(victim != NULL);
		slow_cut(victim);
	}
	return !conn->cut;
}

static void
check_is_due(void *data)
{
	struct ipc_server *server = data;

	server->check_due = true;
	ipc_work(server);
}

static void
check_later(struct ipc_server *server)
{
	server->check_due = false;
	/* Without a timer the ring would stay slow for ever, so the check follows at once. */
	if (server->clock->timer_add(server->loop, QB_LOOP_HIGH, server->config.grace_ns / CHECKS,
	    server, check_is_due, &server->check_timer) < 0)
		check_is_due(server);
}

static void
congestion_begin(struct ipc_server *server)
{
	struct ipc_conn *conn;

	TAILQ_FOREACH(conn, &server->behind, behind_link)
		ipc_slow_begin(conn);
	server->congested = true;
	server->checks = 0;
	server->shares_known = false;
	server->slow_told = false;
	server->stats.congestions++;
	/* Under full load this happens many times a second, so it is only a debug message. */
	ipc_log(server, LOG_DEBUG, "%s: %" PRIu64 " KiB of events wait for clients; slowing the"
	    " ring", server->name, server->stats.backlog_bytes / 1024);
	check_later(server);
	server->handlers.congested(server->host, true);
}

static void
congestion_end(struct ipc_server *server)
{
	server->congested = false;
	ipc_log(server, server->slow_told ? LOG_NOTICE : LOG_DEBUG,
	    "%s: clients have caught up; the ring runs at full speed again", server->name);
	if (!server->check_due)
		(void) server->clock->timer_del(server->loop, server->check_timer);
	server->check_due = false;
	server->handlers.congested(server->host, false);
}

/* The ring has been slow for a whole grace time.  Logs the slowest client, once for each client.  A
 * client that has read too little in the last check may be disconnected soon, and is not logged. */
static void
reader_tell(struct ipc_server *server)
{
	struct ipc_conn *conn = slowest(server, -1);

	if (conn == NULL || conn->slow.still != 0 || conn->slow_told)
		return;
	conn->slow_told = true;
	server->slow_told = true;
	ipc_log(server, LOG_WARNING, "%s: client pid %d (uid %u) reads its events more slowly than"
	    " they come: %zu KiB are queued for it; everybody's sending is slowed down for it",
	    server->name, (int) conn->pid, (unsigned int) conn->uid, conn->backlog_bytes / 1024);
}

/* Checks how much the client has read.  The client writes the tail, so its value is checked too: it
 * may only move forward, up to the head. */
static void
conn_check(struct ipc_conn *conn)
{
	uint32_t tail = conn_tail(conn), used = conn->to_client.at - tail;
	int32_t read = (int32_t) (tail - conn->slow.tail);
	uint64_t enough = conn->server->config.grace_ns * READ_BYTES_SECOND / UINT64_C(1000000000)
	    * ENOUGH_CHECKS / CHECKS;

	if (used > conn->to_client.size || (int32_t) (tail - conn->slow.seen) < 0) {
		ipc_conn_garbage(conn, "tail of the event ring");
		return;
	}
	conn->slow.seen_before = conn->slow.seen;
	conn->slow.seen = tail;
	if (tail == conn->slow.seen_before)
		ipc_lag_excuse(conn);
	if (conn->server->checks >= CHECKS && conn_lags(conn, LAG_BYTES / 2))
		conn->lag.given_up = true;
	if (read > 0 && (used == 0 || (uint64_t) read >= enough)) {
		conn->slow.tail = tail;
		conn->slow.still = 0;
	} else {
		conn->slow.still++;
	}
}

/* Checks all slow clients.  While more than `target` bytes wait, disconnects those that do not
 * read. */
static void
readers_check(struct ipc_server *server, uint64_t target)
{
	struct ipc_conn *conn, *next;

	server->checks++;
	for (conn = TAILQ_FIRST(&server->behind); conn != NULL; conn = next) {
		next = TAILQ_NEXT(conn, behind_link);
		conn_check(conn);
	}
	server->shares_known = false;
	while (server->stats.backlog_bytes > target && !pauses_fit(server)
	    && (conn = slowest(server, STUCK_CHECKS)) != NULL)
		slow_cut(conn);
	if (server->stats.backlog_bytes > target && server->checks % CHECKS == 0)
		reader_tell(server);
	check_later(server);
}

/* This does not wait for the next turn of the main loop, because many tokens may pass until then,
 * and each brings new messages of all nodes. */
void
ipc_congestion_notice(struct ipc_conn *conn, size_t bytes)
{
	struct ipc_server *server = conn->server;
	const bool behind = ipc_lag_count(conn, bytes) && conn_lags(conn, LAG_BYTES);

	if (!server->congested && (behind || server->stats.backlog_bytes > flow_mark(server, 2)))
		congestion_begin(server);
}

pid_t
ipc_server_laggard(const struct ipc_server *server)
{
	const struct ipc_conn *conn;
	uint64_t most = 0;
	pid_t pid = 0;

	TAILQ_FOREACH(conn, &server->conns, link) {
		const uint64_t rank = conn->backlog_bytes
		    + (conn_lags(conn, LAG_BYTES) ? server->config.backlog_bytes_max : 0);

		if (rank > most) {
			most = rank;
			pid = conn->pid;
		}
	}
	return pid;
}

static bool
any_lags(const struct ipc_server *server)
{
	const struct ipc_conn *conn;

	TAILQ_FOREACH(conn, &server->behind, behind_link)
		if (conn_lags(conn, LAG_BYTES / 2))
			return true;
	return false;
}

void
ipc_congestion_check(struct ipc_server *server)
{
	uint64_t enough = flow_mark(server, 1);

	if (server->congested && server->check_due)
		readers_check(server, enough);
	if (!server->congested && server->stats.backlog_bytes > flow_mark(server, 2))
		congestion_begin(server);
	if (server->congested && server->stats.backlog_bytes <= enough && !any_lags(server))
		congestion_end(server);
}

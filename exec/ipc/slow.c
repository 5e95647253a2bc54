/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Clients that read slowly, or not at all.  A pause costs only memory.  The ring waits for clients
 * when one of them falls behind while it reads, or when the memory runs short, until half of that
 * excess is gone.  After the grace time it no longer waits for those whom that does not help: lag
 * is excused, and a client that holds short memory and reads next to nothing is disconnected.  At
 * the limit, which is for all servers, a client is disconnected at once.  culprit() says which.
 *
 *	|<--------- room for pauses --------->|<------ flow control ------>|
 *	0                                            1/4    1/2: short   limit
 */
#include "config.h"
#include <inttypes.h>
#include <syslog.h>

#include <corosync/util/units.h>
#include "exec/ipc/internal.h"

#define CHECKS			8	/* in the grace time */
#define STUCK_CHECKS		7	/* without reading enough; then the client is cut off */
#define ENOUGH_CHECKS		6	/* the client must read the amount below in these checks */
#define READ_BYTES_SECOND	131072u	/* a slower client counts as one that does not read */
#define FLOW_BYTES_MAX		134217728u
/* Without this limit for lag, messages come seconds late, and `bench threads` falls to a third. */
#define LAG_BYTES		8388608u
#define PAUSE_BYTES		(2 * LAG_BYTES)	/* less can come while it waits for a processor */

static uint64_t
pauses_room(const struct ipc_server *server)
{
	const uint64_t limit = server->config.backlog_bytes_max;

	return limit > FLOW_BYTES_MAX ? limit - FLOW_BYTES_MAX : 0;
}

static bool
exceeds(const struct ipc_server *server, uint64_t bytes, uint64_t excused, uint64_t allowed)
{
	return bytes > excused + (server->congested ? allowed / 2 : allowed);
}

static bool
memory_is_short(const struct ipc_server *server)
{
	const uint64_t room = pauses_room(server);

	return exceeds(server, server->stats.backlog_bytes, room,
	    (server->config.backlog_bytes_max - room) / 2);
}

static bool
conn_lags(const struct ipc_conn *conn)
{
	return !conn->slow.given_up
	    && exceeds(conn->server, conn->backlog_bytes, conn->slow.excused_bytes, LAG_BYTES);
}

static uint32_t
conn_tail(const struct ipc_conn *conn)
{
	return __atomic_load_n(&conn->page->to_client.tail, __ATOMIC_RELAXED);
}

/* The client has read nothing while much has come, or from one check to the next. */
static bool
conn_pauses(const struct ipc_conn *conn)
{
	return (conn->slow.quiet_bytes >= PAUSE_BYTES || conn->slow.quiet_checks >= 2)
	    && conn_tail(conn) == conn->slow.seen;
}

static bool
conn_is_stuck(const struct ipc_conn *conn)
{
	return conn->slow.still >= STUCK_CHECKS;
}

/* Counts new events or a check.  What waits during a pause is excused, so the ring is slowed
 * neither for the pause nor while the client catches up.  True: it has read since the last look. */
static bool
conn_look(struct ipc_conn *conn, size_t bytes, uint32_t checks)
{
	struct ipc_slow *slow = &conn->slow;
	const uint32_t tail = conn_tail(conn);
	const bool moved = tail != slow->seen;

	slow->seen = tail;
	slow->quiet_bytes = moved ? 0 : slow->quiet_bytes + bytes;
	slow->quiet_checks = (moved ? 0 : slow->quiet_checks) + checks;
	if (conn_pauses(conn) || slow->excused_bytes > conn->backlog_bytes)
		slow->excused_bytes = conn->backlog_bytes;
	return moved;
}

void
ipc_slow_begin(struct ipc_conn *conn)
{
	const uint32_t tail = conn_tail(conn);

	conn->slow = (struct ipc_slow) { .tail = tail, .seen = tail, .still = -1 };
}

/* The client with the largest backlog, or NULL.  Those that read come first while the events of the
 * others fit into the room for pauses, and otherwise last.  Clients share events, so the others
 * count with the least that they can hold: their largest backlog, and what no reader waits for. */
static struct ipc_conn *
culprit(const struct ipc_server *server)
{
	struct ipc_conn *conn, *reader = nullptr, *paused = nullptr, *stuck = nullptr, *other;
	const uint64_t room = pauses_room(server);
	uint64_t readers_bytes = 0;
	bool fit = true;

	TAILQ_FOREACH(conn, &server->behind, behind_link) {
		struct ipc_conn **largest = conn_is_stuck(conn) ? &stuck
		    : conn_pauses(conn) ? &paused : &reader;

		if (*largest == nullptr || conn->backlog_bytes > (*largest)->backlog_bytes)
			*largest = conn;
		if (largest == &reader)
			readers_bytes += conn->backlog_bytes;
		else if (conn->backlog_bytes > room)
			fit = false;
	}
	fit = fit && server->stats.backlog_bytes <= room + readers_bytes;
	other = stuck != nullptr ? stuck : paused;
	return other == nullptr || (fit && reader != nullptr) ? reader : other;
}

pid_t
ipc_server_laggard(const struct ipc_server *server)
{
	const struct ipc_conn *conn = culprit(server);

	return conn == nullptr ? 0 : conn->pid;
}

static void
lag_tell(const struct ipc_conn *conn, bool disconnected)
{
	if (conn->server->handlers.lags != nullptr)
		conn->server->handlers.lags(conn->server->host, conn->pid, disconnected);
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
	lag_tell(conn, true);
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
	struct ipc_server *each, *ret = nullptr;

	TAILQ_FOREACH(each, &server->shared->servers, link) {
		if (each->stats.backlog_bytes == 0)
			continue;
		if (ret == nullptr || each->config.gives_way > ret->config.gives_way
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
		victim = culprit(fullest(server));
		cs_assert(victim != nullptr);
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
	if (server->clock->timer_add(server->loop, QB_LOOP_HIGH,
	    server->config.grace_ns / CHECKS, server, check_is_due, &server->check_timer) < 0)
		check_is_due(server);
}

static void
congestion_begin(struct ipc_server *server)
{
	struct ipc_conn *conn;

	TAILQ_FOREACH(conn, &server->behind, behind_link) {
		conn->slow.quiet_checks = 0;
		(void) conn_look(conn, 0, 1);
		conn->slow.tail = conn->slow.seen;
		conn->slow.still = 0;
	}
	server->congested = true;
	server->checks = 0;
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

/* The ring has been slow for a whole grace time.  Logs the culprit, once for each client.  A
 * client that has read too little in the last check may be disconnected soon, and is not logged. */
static void
reader_tell(struct ipc_server *server)
{
	struct ipc_conn *conn = culprit(server);

	if (conn == nullptr || conn->slow.still != 0 || conn->slow_told)
		return;
	conn->slow_told = true;
	server->slow_told = true;
	ipc_log(server, LOG_WARNING, "%s: client pid %d (uid %u) reads its events more slowly than "
	    "they arrive: %zu KiB are queued for it; all senders in the cluster are slowed down "
	    "for it",
	    server->name, (int) conn->pid, (unsigned int) conn->uid, conn->backlog_bytes / 1024);
	lag_tell(conn, false);
}

/* Checks how much the client has read.  The client writes the tail, so its value is checked too: it
 * may only move forward, up to the head. */
static void
conn_check(struct ipc_conn *conn)
{
	uint32_t tail = conn_tail(conn), used = conn->to_client.at - tail;
	int32_t read = (int32_t) (tail - conn->slow.tail);
	uint64_t enough = conn->server->config.grace_ns * READ_BYTES_SECOND / SEC_NS
	    * ENOUGH_CHECKS / CHECKS;

	if (used > conn->to_client.size || read < 0) {
		ipc_conn_garbage(conn, "read position of its event buffer");
		return;
	}
	(void) conn_look(conn, 0, 1);
	conn->slow.given_up |= conn->server->checks >= CHECKS && conn_lags(conn);
	if (read > 0 && (used == 0 || (uint64_t) read >= enough)) {
		conn->slow.tail = tail;
		conn->slow.still = 0;
	} else {
		conn->slow.still++;
	}
}

static void
readers_check(struct ipc_server *server)
{
	struct ipc_conn *conn, *next;

	server->checks++;
	for (conn = TAILQ_FIRST(&server->behind); conn != nullptr; conn = next) {
		next = TAILQ_NEXT(conn, behind_link);
		conn_check(conn);
	}
	while (memory_is_short(server) && (conn = culprit(server)) != nullptr
	    && conn_is_stuck(conn))
		slow_cut(conn);
	if (memory_is_short(server) && server->checks % CHECKS == 0)
		reader_tell(server);
	check_later(server);
}

/* This does not wait for the next turn of the main loop, because many tokens may pass until then,
 * and each brings new messages of all nodes. */
void
ipc_congestion_notice(struct ipc_conn *conn, size_t bytes)
{
	struct ipc_server *server = conn->server;
	const bool reads = conn_look(conn, bytes, 0);

	if (!server->congested && ((reads && conn_lags(conn)) || memory_is_short(server)))
		congestion_begin(server);
}

void
ipc_congestion_check(struct ipc_server *server)
{
	const struct ipc_conn *conn;

	if (!server->congested)
		return;
	if (server->check_due)
		readers_check(server);
	if (memory_is_short(server))
		return;
	TAILQ_FOREACH(conn, &server->behind, behind_link)
		if (conn_lags(conn))
			return;
	congestion_end(server);
}

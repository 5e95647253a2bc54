/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * One connection: its memory, the calls and records from the client, and the events to it.  The
 * client can write anything into that memory, so ring.h checks what is read.  Wrong content ends
 * the connection.
 */
#include "config.h"
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/magic.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <syslog.h>
#include <unistd.h>

#include <corosync/ipc/futex.h>
#include "exec/ipc/internal.h"

static bool
ring_size_ok(uint32_t bytes)
{
	return bytes >= IPC_RING_SMALL_BYTES && bytes <= IPC_RING_LARGE_BYTES
	    && (bytes & (bytes - 1)) == 0;
}

/* The memory must be a file of tmpfs, of exactly this size, and sealed, so that it cannot shrink.
 * The seals are checked first: before them the size could still change. */
static int
memory_check(int fd, size_t size)
{
	struct statfs fs;
	struct stat st;
	int seals;

	seals = fcntl(fd, F_GET_SEALS);
	if (seals < 0 || (seals & (F_SEAL_SHRINK | F_SEAL_GROW)) != (F_SEAL_SHRINK | F_SEAL_GROW))
		return -EPERM;
	if (fstat(fd, &st) < 0 || fstatfs(fd, &fs) < 0)
		return -errno;
	if (!S_ISREG(st.st_mode) || fs.f_type != TMPFS_MAGIC || (size_t) st.st_size != size)
		return -EINVAL;
	return 0;
}

int
ipc_hello_check(const struct ipc_hello *hello)
{
	if (hello->magic != IPC_MAGIC || hello->version != IPC_VERSION)
		return -EPROTO;
	if (!ring_size_ok(hello->to_daemon_bytes) || !ring_size_ok(hello->to_client_bytes))
		return -EINVAL;
	return 0;
}

int
ipc_conn_map(struct ipc_conn *conn, const struct ipc_hello *hello, int memory_fd)
{
	const size_t size = ipc_map_bytes(hello->to_daemon_bytes, hello->to_client_bytes);
	const int r = memory_check(memory_fd, size);
	uint8_t *map;

	if (r < 0)
		return r;
	map = mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED, memory_fd, 0);
	if (map == MAP_FAILED)
		return -errno;
	/* A child process would keep the memory of a client that has ended. */
	(void) madvise(map, size, MADV_DONTFORK);
	conn->page = (struct ipc_page *) (void *) map;
	__atomic_store_n(&conn->page->knows_armed_at, 1, __ATOMIC_RELAXED);
	conn->map_bytes = size;
	conn->reply = map + IPC_PAGE_BYTES;
	conn->to_daemon = (struct ipc_ring) {
		.shared = &conn->page->to_daemon,
		.data = conn->reply + IPC_REPLY_BYTES_MAX,
		.size = hello->to_daemon_bytes,
	};
	conn->to_client = (struct ipc_ring) {
		.shared = &conn->page->to_client,
		.data = conn->to_daemon.data + hello->to_daemon_bytes,
		.size = hello->to_client_bytes,
	};
	return 0;
}

/* --- to the client --- */

/* The client's word is IPC_RUNG, and the client waits for this byte.  When the kernel has no memory
 * for it, the next tick tries again.  Other errors need no action: a full socket wakes the client
 * anyway, and a closed one is noticed by the main loop. */
void
ipc_conn_ring(struct ipc_conn *conn)
{
	bool sent = send(conn->fd, "", 1, MSG_DONTWAIT | MSG_NOSIGNAL) >= 0;

	conn->server->stats.system_calls++;
	conn->server->stats.doorbells_tx += sent;
	conn->stats.bell_retries += !sent;
	if (sent || (errno != ENOBUFS && errno != ENOMEM && errno != EINTR))
		conn->bell_tries = 0;
	else if (++conn->bell_tries > IPC_BELL_TRIES_MAX || !ipc_tick_wanted(conn->server))
		ipc_disconnect(conn, "the system has no memory to wake it");
	conn->server->bells_owed |= conn->bell_tries > 0;
}

/* Lets trim.c look at rings that have had traffic. */
static void
conn_wear(struct ipc_conn *conn)
{
	if (!conn->worn && (conn->to_client.at - conn->to_client_wear.at > IPC_TRIM_BYTES
	    || conn->to_daemon.at - conn->to_daemon_wear.at > IPC_TRIM_BYTES))
		ipc_worn_set(conn, true);
}

/* Publishes the events.  A client reads on while its word is IPC_RUNG, and may have read them by
 * the time it sets IPC_ARMED.  So the ring is looked at after that word. */
static void
conn_bell(struct ipc_conn *conn)
{
	uint32_t *wish = &conn->page->to_client.consumer_wish;
	uint32_t armed;

	ipc_ring_publish(&conn->to_client);
	conn_wear(conn);
	/* The socket is not full, because there is at most one doorbell at a time. */
	if (conn->fd < 0 || conn->bell_tries > 0)
		return;
	armed = __atomic_load_n(wish, __ATOMIC_SEQ_CST);
	if (ipc_client_must_wake(&conn->to_client, armed) && ipc_wish_change(wish, armed, IPC_RUNG))
		ipc_conn_ring(conn);
}

static void
batch_publish(struct ipc_shared *shared)
{
	struct ipc_conn *conn;

	while ((conn = shared->batch) != nullptr) {
		shared->batch = conn->batch_next;
		conn->batch_bytes = 0;
		conn_bell(conn);
	}
}

static void
batch_add(struct ipc_conn *conn, size_t len)
{
	struct ipc_shared *shared = conn->server->shared;

	if (conn->batch_bytes == 0) {
		conn->batch_next = shared->batch;
		shared->batch = conn;
	}
	conn->batch_bytes += IPC_RING_HEAD_BYTES + (uint32_t) len;
	if (!shared->batching || conn->batch_bytes >= IPC_BATCH_BYTES)
		batch_publish(shared);
}

void
ipc_batch_begin(struct ipc_shared *shared)
{
	shared->batching = true;
}

void
ipc_batch_end(struct ipc_shared *shared)
{
	shared->batching = false;
	batch_publish(shared);
}

void
ipc_disconnect(struct ipc_conn *conn, const char *why)
{
	if (conn->cut || conn->state != IPC_CONN_OPEN)
		return;
	ipc_log(conn->server, LOG_WARNING, "%s: disconnecting client pid %d (uid %u): %s",
	    conn->server->name, (int) conn->pid, (unsigned int) conn->uid, why);
	ipc_cut(conn, /* drain= */ false);
}

void
ipc_conn_garbage(struct ipc_conn *conn, const char *what)
{
	if (conn->cut)
		return;
	conn->server->stats.garbage_cut++;
	conn->stats.garbage++;
	ipc_log(conn->server, LOG_WARNING, "%s: client pid %d (uid %u) wrote invalid data into its "
	    "shared memory (%s); disconnecting it", conn->server->name, (int) conn->pid,
	    (unsigned int) conn->uid, what);
	ipc_cut(conn, /* drain= */ false);
}

/* Moves about `bytes` of the backlog into the ring.  A client that reads quickly could otherwise
 * keep the daemon here until all of it is moved. */
static void
conn_flush(struct ipc_conn *conn, size_t bytes)
{
	ipc_backlog_move(conn, bytes);
	conn_bell(conn);
}

static bool
conn_is_tight(const struct ipc_conn *conn)
{
	return ipc_ring_used(&conn->to_client) > conn->to_client.size / 2;
}

/* Arranges the next move.  While the client's ring is at most half full, the connection gets
 * another turn.  Otherwise the client is asked to ring when it is. */
static void
conn_flush_later(struct ipc_conn *conn)
{
	if (STAILQ_EMPTY(&conn->backlog) || conn->queue == IPC_QUEUE_READY)
		return;
	if (conn_is_tight(conn)) {
		__atomic_store_n(&conn->page->to_client.producer_wish, 1, __ATOMIC_SEQ_CST);
		if (conn_is_tight(conn))
			return;
	}
	ipc_queue_move(conn, IPC_QUEUE_READY);
}

int
ipc_event(struct ipc_conn *conn, uint32_t function, const struct iovec *iov, size_t count)
{
	struct ipc_server *server = conn->server;
	size_t len = ipc_iov_len(iov, count);
	int r = -EAGAIN;

	if (conn->state != IPC_CONN_OPEN || conn->cut)
		return -ENOBUFS;
	if (len > ipc_ring_record_max(&conn->to_client))
		return -EMSGSIZE;
	if (server->shared->batch != nullptr && server->shared->batch->server != server)
		batch_publish(server->shared);
	if (STAILQ_EMPTY(&conn->backlog))
		r = ipc_ring_append(&conn->to_client, function, iov, count, 0);
	if (r == -EBADMSG) {
		ipc_conn_garbage(conn, "read position of its event buffer");
		return -ENOBUFS;
	}
	if (r == -EAGAIN) {
		if (!ipc_backlog_room(conn, function, iov, count, len))
			return -ENOBUFS;
		if (ipc_backlog_add(conn, function, iov, count, len) < 0) {
			ipc_disconnect(conn, "no memory for its events");
			return -ENOBUFS;
		}
		conn_flush(conn, IPC_RING_HEAD_BYTES + len);
		conn_flush_later(conn);
		ipc_congestion_notice(conn, IPC_RING_HEAD_BYTES + len);
	}
	server->stats.events++;
	conn->stats.events++;
	ipc_aside_count(conn, len);
	batch_add(conn, len);
	return conn->cut ? -ENOBUFS : 0;
}

/* The client is waiting for the reply without sleeping. */
static bool
client_looks(const struct ipc_conn *conn)
{
	return __atomic_load_n(&conn->page->reply_wish, __ATOMIC_SEQ_CST) == IPC_REPLY_LOOKING;
}

static void
reply_publish(struct ipc_conn *conn)
{
	uint32_t *word = &conn->page->reply_sequence;

	batch_publish(conn->server->shared);
	__atomic_store_n(word, conn->call_sequence, __ATOMIC_SEQ_CST);
	if (!client_looks(conn))
		(void) syscall(SYS_futex, word, FUTEX_WAKE, INT_MAX, nullptr, nullptr, 0);
}

void
ipc_reply(struct ipc_conn *conn, const void *data, size_t len)
{
	cs_assert(len <= IPC_REPLY_BYTES_MAX);
	if (!conn->call_pending)
		return;
	conn->call_pending = false;
	conn->stats.replies++;
	if (conn->state != IPC_CONN_OPEN || conn->cut)
		return;
	if (len > 0)
		memcpy(conn->reply, data, len);
	conn->page->reply_len = (uint32_t) len;
	if (conn->call_runs)
		conn->answered = true;
	else
		reply_publish(conn);
}

/* --- from the client --- */

static void
conn_call(struct ipc_conn *conn, const struct ipc_ring_record *record, const uint8_t *data)
{
	struct ipc_server *server = conn->server;
	uint32_t head[2];

	static_assert(sizeof head == IPC_CALL_HEAD_BYTES, "sequence and processor");
	if (record->len < IPC_CALL_HEAD_BYTES
	    || record->len > IPC_CALL_HEAD_BYTES + IPC_CALL_BYTES_MAX || conn->call_pending) {
		ipc_conn_garbage(conn, "call");
		return;
	}
	memcpy(head, data, sizeof head);
	conn->call_sequence = head[0];
	ipc_aside_check(server, head[1]);
	conn->call_pending = conn->call_runs = true;
	conn->answered = false;
	server->stats.requests++;
	conn->stats.requests++;
	server->handlers.request(server->host, conn, record->function & ~IPC_FUNCTION_CALL,
	    data + IPC_CALL_HEAD_BYTES, record->len - IPC_CALL_HEAD_BYTES);
	conn->call_runs = false;
	if (!conn->answered)
		return;
	if (server->handlers.answering != nullptr)
		server->handlers.answering(server->host);
	reply_publish(conn);
}

/* 0: handled; -EAGAIN: the engine takes it later. */
static int
conn_record(struct ipc_conn *conn, const struct ipc_ring_record *record)
{
	struct ipc_server *server = conn->server;
	const bool is_call = (record->function & IPC_FUNCTION_CALL) != 0;
	const uint8_t *data = server->shared->record;
	int r;

	if (record->len > IPC_RECORD_BYTES_MAX) {
		ipc_conn_garbage(conn, "length of a request");
		return 0;
	}
	if (server->config.in_place && !is_call
	    && record->len <= conn->to_daemon.size - record->place)
		data = conn->to_daemon.data + record->place;
	else
		ipc_ring_read(&conn->to_daemon, record, 0, server->shared->record, record->len);
	if (is_call) {
		/* Release the record first: the reply wakes the client, which may send at once. */
		ipc_ring_advance(&conn->to_daemon, record);
		ipc_ring_release(&conn->to_daemon);
		conn_call(conn, record, data);
		return 0;
	}
	r = server->handlers.record(server->host, conn, record->function, data, record->len);
	if (r == -EAGAIN)
		return r;
	ipc_ring_advance(&conn->to_daemon, record);
	if (r < 0)
		ipc_conn_garbage(conn, "content of a request");
	server->stats.records++;
	conn->stats.requests++;
	return 0;
}

bool
ipc_conn_drained(const struct ipc_conn *conn)
{
	/* Compare as serial numbers: a faulty client's head may lie inside a record. */
	return conn->state == IPC_CONN_CLOSING
	    && (int32_t) (conn->drain_until - conn->to_daemon.at) <= 0;
}

/* The next record.  A client that waits for replies without sleeping makes its next call at once,
 * if it makes one: see whether it comes, for a few microseconds, before the daemon sleeps. */
static int
record_next(struct ipc_conn *conn, bool behind_call, struct ipc_ring_record *ret_record)
{
	int r = ipc_ring_peek(&conn->to_daemon, ret_record);

	if (r != -EAGAIN || !behind_call || !client_looks(conn) || !ipc_spin_begin(&conn->spin))
		return r;
	for (unsigned int i = 0; i < IPC_NEXT_CALL_LOOKS && r == -EAGAIN; i++) {
		ipc_spin_relax();
		r = ipc_ring_peek(&conn->to_daemon, ret_record);
	}
	(void) ipc_spin_end(&conn->spin, r != -EAGAIN);
	return r;
}

/* Handle records, up to the limits of one turn. */
static void
conn_drain(struct ipc_conn *conn)
{
	struct ipc_ring_record record;
	size_t bytes = 0, count = 0;
	bool is_call = false;
	int r = 0;

	while (!conn->cut && !ipc_conn_drained(conn)) {
		if (conn->server->held) {
			ipc_queue_move(conn, IPC_QUEUE_BLOCKED);
			return;
		}
		r = record_next(conn, is_call, &record);
		if (r < 0)
			break;
		if (count >= IPC_TURN_RECORDS || bytes >= IPC_TURN_BYTES) {
			ipc_queue_move(conn, IPC_QUEUE_READY);
			return;
		}
		r = conn_record(conn, &record);
		if (r == -EAGAIN) {
			conn->stats.refusals++;
			ipc_queue_move(conn, count > 0 ? IPC_QUEUE_BLOCKED : IPC_QUEUE_STARVED);
			return;
		}
		is_call = (record.function & IPC_FUNCTION_CALL) != 0;
		if (!is_call)
			conn->streamed += 1 + record.len / IPC_STREAM_BYTES;
		count += is_call ? IPC_CALL_RECORDS : 1;
		bytes += record.len;
	}
	if (r == -EBADMSG)
		ipc_conn_garbage(conn, "its request buffer");
	if (r == -EAGAIN && conn->state == IPC_CONN_CLOSING)
		conn->drain_until = conn->to_daemon.at;		/* the client moved its head back */
}

static void
conn_take(struct ipc_conn *conn)
{
	uint64_t requests = conn->stats.requests;
	uint32_t at = conn->to_daemon.at;

	if (conn->queue == IPC_QUEUE_POLLED)
		__atomic_store_n(&conn->page->to_daemon.consumer_wish, IPC_AWAKE, __ATOMIC_SEQ_CST);
	ipc_queue_move(conn, IPC_QUEUE_NONE);
	conn_drain(conn);
	ipc_ring_release(&conn->to_daemon);
	conn_wear(conn);
	if (conn->stats.requests != requests && conn->server->handlers.taken != nullptr)
		conn->server->handlers.taken(conn->server->host, conn,
		    conn->stats.requests - requests, conn->to_daemon.at - at);
}

void
ipc_conn_turn(struct ipc_conn *conn)
{
	if (conn->state == IPC_CONN_OPEN)
		conn_flush(conn, IPC_TURN_BYTES);
	if (!ipc_conn_is_refused(conn) && !conn->cut)
		conn_take(conn);
	conn_flush_later(conn);
	if (conn->state == IPC_CONN_OPEN && !conn->cut && conn->queue == IPC_QUEUE_NONE)
		ipc_conn_rest(conn);
}

/* --- properties --- */

const struct ipc_stats *
ipc_server_stats(const struct ipc_server *server)
{
	return &server->stats;
}

const struct ipc_conn_stats *
ipc_conn_stats(const struct ipc_conn *conn)
{
	return &conn->stats;
}

void
ipc_conn_stats_clear(struct ipc_conn *conn)
{
	conn->stats = (struct ipc_conn_stats) { .queued = conn->stats.queued };
}

uint64_t
ipc_conn_unread_bytes(const struct ipc_conn *conn)
{
	uint32_t used = conn->page == nullptr ? 0 : ipc_ring_used(&conn->to_client);

	/* The client writes the tail, so the number can be impossible. */
	return conn->backlog_bytes + (used <= conn->to_client.size ? used : 0);
}

bool
ipc_conn_is_refused(const struct ipc_conn *conn)
{
	return conn->queue == IPC_QUEUE_BLOCKED || conn->queue == IPC_QUEUE_STARVED;
}

pid_t
ipc_conn_pid(const struct ipc_conn *conn)
{
	return conn->pid;
}

bool
ipc_conn_is_closing(const struct ipc_conn *conn)
{
	return conn->cut || conn->state == IPC_CONN_CLOSING;
}

gid_t
ipc_conn_gid(const struct ipc_conn *conn)
{
	return conn->gid;
}

uid_t
ipc_conn_uid(const struct ipc_conn *conn)
{
	return conn->uid;
}

void *
ipc_conn_entry(const struct ipc_conn *conn)
{
	return conn->entry;
}

void
ipc_conn_entry_set(struct ipc_conn *conn, void *entry)
{
	conn->entry = entry;
}

uint64_t *
ipc_conn_account(struct ipc_conn *conn)
{
	return &conn->account;
}

void *
ipc_conn_private(const struct ipc_conn *conn)
{
	return conn->private;
}

void
ipc_conn_private_set(struct ipc_conn *conn, void *value)
{
	conn->private = value;
}

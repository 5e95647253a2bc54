/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Events that wait in the daemon because a client's ring has no room.  Millions of them may wait
 * for a client that pauses.  So they are packed into blocks, and the backlog of a client is a list
 * of runs: parts of blocks with events that follow each other.  Dropping a backlog looks at its
 * runs only.
 *
 *	event in a block: function u32, len u32, payload, without alignment
 *
 * Each block is a mapping that is not locked, and counts against the limit with all pages that were
 * written.  Without runs it is spent, and returns to the system.  That is done a few blocks at a
 * time, because a full backlog would stop the daemon for a tenth of a second.
 *
 * An event for several clients is stored once.  The engine sends a group's message to its local
 * members one after the other, so it is enough to compare each event with the one that was stored
 * last.  New events go into a block of their first receiver, so that a client that pauses does not
 * keep the events of other groups.
 */
#include "config.h"
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "exec/ipc/internal.h"

#define HEAD_BYTES	8u
#define PAGE_BYTES	4096u
#define BLOCK_BYTES_MAX	262144u		/* unless one event needs more */
#define BLOCK_PARTS	16u		/* A block is at most this part of a small limit. */
#define MALLOC_BYTES	16u		/* that malloc() needs for itself */
#define RUN_COST	(sizeof(struct ipc_run) + MALLOC_BYTES)

static size_t
pages_round(size_t bytes)
{
	return (bytes + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
}

static size_t
block_cost(size_t used)
{
	return used == 0 ? 0 : sizeof(struct ipc_block) + MALLOC_BYTES + pages_round(used);
}

/* --- blocks --- */

static bool
block_has_room(const struct ipc_block *block, size_t len)
{
	return block != nullptr && block->size - block->used >= HEAD_BYTES + len;
}

void
ipc_backlog_sweep(struct ipc_server *server, size_t bytes)
{
	struct ipc_block *block;

	for (size_t freed = 0; freed < bytes && (block = server->spent) != nullptr; free(block)) {
		server->spent = block->spent_next;
		freed += block_cost(block->used);
		(void) munmap(block->data, block->size);
	}
	if (server->spent != nullptr)
		ipc_work(server);
}

/* Gives the client a new block with room for the event.  0 or -ENOMEM. */
static int
block_open(struct ipc_conn *conn, size_t len)
{
	struct ipc_block *block = malloc(sizeof *block);
	size_t size = conn->server->config.backlog_bytes_max / BLOCK_PARTS;
	void *data;

	if (block == nullptr)
		return -ENOMEM;
	size = size < BLOCK_BYTES_MAX ? size : BLOCK_BYTES_MAX;
	size = pages_round(size > HEAD_BYTES + len ? size : HEAD_BYTES + len);
	ipc_backlog_sweep(conn->server, size);	/* Spent blocks must not add to the limit. */
	data = mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	if (data == MAP_FAILED) {
		free(block);
		return -ENOMEM;
	}
	(void) munlock(data, size);	/* The daemon's new mappings are locked. */
	*block = (struct ipc_block) { .data = data, .writer = conn, .size = (uint32_t) size };
	if (conn->block != nullptr)
		conn->block->writer = nullptr;
	conn->block = block;
	return 0;
}

static void
block_put(struct ipc_server *server, struct ipc_block *block)
{
	cs_assert(block->users > 0);
	if (--block->users > 0)
		return;
	if (block->writer != nullptr)
		block->writer->block = nullptr;
	if (server->last_block == block)
		server->last_block = nullptr;
	cs_assert(server->stats.backlog_bytes >= block_cost(block->used));
	server->stats.backlog_bytes -= block_cost(block->used);
	block->spent_next = server->spent;
	server->spent = block;
}

/* --- events --- */

static bool
last_event_is(const struct ipc_server *server, uint32_t function, const struct iovec *iov,
    size_t count, size_t len)
{
	const uint32_t head[2] = { function, (uint32_t) len };
	const uint8_t *at = server->last_block->data + server->last_at;

	if (memcmp(at, head, HEAD_BYTES) != 0)
		return false;
	at += HEAD_BYTES;
	for (size_t i = 0; i < count; at += iov[i++].iov_len)
		if (iov[i].iov_len > 0 && memcmp(at, iov[i].iov_base, iov[i].iov_len) != 0)
			return false;
	return true;
}

/* Whether the client can use the event that was stored last.  If that one already waits for it, the
 * message was sent twice.  It is then stored twice, because each repetition would need a run. */
static bool
event_is_stored(const struct ipc_conn *conn, uint32_t function, const struct iovec *iov,
    size_t count, size_t len)
{
	const struct ipc_server *server = conn->server;
	const struct ipc_run *run = conn->run_last;

	return server->last_block != nullptr
	    && (run == nullptr || run->block != server->last_block || run->to <= server->last_at)
	    && last_event_is(server, function, iov, count, len);
}

/* Appends the event to the client's block, which has room for it. */
static void
event_store(struct ipc_conn *conn, uint32_t function, const struct iovec *iov, size_t count,
    size_t len)
{
	const uint32_t head[2] = { function, (uint32_t) len };
	struct ipc_server *server = conn->server;
	struct ipc_block *block = conn->block;
	uint8_t *at = block->data + block->used;

	memcpy(at, head, HEAD_BYTES);
	at += HEAD_BYTES;
	for (size_t i = 0; i < count; at += iov[i++].iov_len)
		if (iov[i].iov_len > 0)
			memcpy(at, iov[i].iov_base, iov[i].iov_len);
	server->last_block = block;
	server->last_at = block->used;
	block->used += HEAD_BYTES + head[1];
	server->stats.backlog_bytes += block_cost(block->used) - block_cost(server->last_at);
}

/* --- runs --- */

static bool
run_ends_at(const struct ipc_run *run, const struct ipc_block *block, uint32_t at)
{
	return run != nullptr && run->block == block && run->to == at;
}

/* The client's backlog goes on with the event that was stored last. */
static void
run_begin(struct ipc_conn *conn, struct ipc_run *run)
{
	struct ipc_server *server = conn->server;

	if (STAILQ_EMPTY(&conn->backlog)) {
		TAILQ_INSERT_TAIL(&server->behind, conn, behind_link);
		ipc_slow_begin(conn);
	}
	*run = (struct ipc_run) { .block = server->last_block, .from = server->last_at,
	    .to = server->last_at };
	run->block->users++;
	STAILQ_INSERT_TAIL(&conn->backlog, run, link);
	conn->run_last = run;
	server->stats.backlog_bytes += RUN_COST;
}

/* Removes the client's oldest run. */
static void
run_remove(struct ipc_conn *conn)
{
	struct ipc_run *run = STAILQ_FIRST(&conn->backlog);

	STAILQ_REMOVE_HEAD(&conn->backlog, link);
	if (conn->run_last == run) {
		conn->run_last = nullptr;
		TAILQ_REMOVE(&conn->server->behind, conn, behind_link);
	}
	conn->server->stats.backlog_bytes -= RUN_COST;
	block_put(conn->server, run->block);
	free(run);
}

/* --- the backlog of a client --- */

/* Where an event will be.  `block` is NULL if it needs a new one. */
struct place {
	const struct ipc_block *block;
	uint32_t at;
	bool stored;
};

static struct place
place_find(const struct ipc_conn *conn, uint32_t function, const struct iovec *iov, size_t count,
    size_t len)
{
	if (event_is_stored(conn, function, iov, count, len))
		return (struct place) { conn->server->last_block, conn->server->last_at, true };
	if (block_has_room(conn->block, len))
		return (struct place) { conn->block, conn->block->used, false };
	return (struct place) { nullptr, 0, false };
}

size_t
ipc_backlog_cost(const struct ipc_conn *conn, uint32_t function, const struct iovec *iov,
    size_t count, size_t len)
{
	const struct place place = place_find(conn, function, iov, count, len);

	return (run_ends_at(conn->run_last, place.block, place.at) ? 0 : RUN_COST)
	    + (place.stored ? 0 : block_cost(place.at + HEAD_BYTES + len) - block_cost(place.at));
}

int
ipc_backlog_add(struct ipc_conn *conn, uint32_t function, const struct iovec *iov, size_t count,
    size_t len)
{
	const struct place place = place_find(conn, function, iov, count, len);
	struct ipc_run *run = nullptr;

	if (!run_ends_at(conn->run_last, place.block, place.at)) {
		run = malloc(sizeof *run);
		if (run == nullptr || (place.block == nullptr && block_open(conn, len) < 0)) {
			free(run);
			return -ENOMEM;
		}
	}
	if (!place.stored)
		event_store(conn, function, iov, count, len);
	if (run != nullptr)
		run_begin(conn, run);
	conn->run_last->to += HEAD_BYTES + (uint32_t) len;
	conn->backlog_bytes += HEAD_BYTES + len;
	conn->stats.queued++;
	conn->stats.waits++;
	return 0;
}

void
ipc_backlog_move(struct ipc_conn *conn, size_t bytes)
{
	struct ipc_run *run;
	struct iovec iov;
	uint32_t head[2];
	int r;

	for (size_t moved = 0; moved < bytes && (run = STAILQ_FIRST(&conn->backlog)) != nullptr;) {
		memcpy(head, run->block->data + run->from, HEAD_BYTES);
		iov = (struct iovec) { .iov_base = run->block->data + run->from + HEAD_BYTES,
		    .iov_len = head[1] };
		r = ipc_ring_put(&conn->to_client, head[0], &iov, 1, 0);
		if (r < 0 && r != -EAGAIN)
			ipc_conn_garbage(conn, "read position of its event buffer");
		if (r < 0)
			return;
		moved += HEAD_BYTES + head[1];
		run->from += HEAD_BYTES + head[1];
		conn->backlog_bytes -= HEAD_BYTES + head[1];
		conn->stats.queued--;
		if (run->from < run->to)
			continue;
		run_remove(conn);
		ipc_backlog_sweep(conn->server, 1);
	}
}

void
ipc_backlog_drop(struct ipc_conn *conn)
{
	while (!STAILQ_EMPTY(&conn->backlog))
		run_remove(conn);
	if (conn->block != nullptr)
		conn->block->writer = nullptr;
	conn->block = nullptr;
	conn->backlog_bytes = 0;
	conn->stats.queued = 0;
	ipc_backlog_sweep(conn->server, 1);
}

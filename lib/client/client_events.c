/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Events from the daemon.  Callbacks get most records where they are in the ring; that is called
 * lending.  While a thread waits for the daemon, records are read ahead, which means that they are
 * copied out of the ring, because the daemon may be waiting for room there.
 */
#include "config.h"
#include <poll.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "lib/client/client_private.h"

#define BELL_WAIT_MS	100	/* for a byte that is already on its way */
#define FORK_WAIT_NS	2000000000	/* for a ring_lock, far longer than any call holds it */
#define LOCK_LOOK_NS	20000000
#define AHEAD_BYTES_MAX	(1024u * 1024u * 1024u)	/* then events stay in the ring */
#define AHEAD_BYTES_MUCH (128u * 1024u * 1024u)	/* then the application should dispatch */
#define AHEAD_STUCK_NS	500000000	/* read one more record ahead after so long without any */

static thread_local unsigned int callbacks;	/* running in this thread */

void
client_events_begin(struct client *client)
{
	client->ahead_end = &client->ahead;
	client->dispatched = true;
}

static struct copy *
copy_drop(struct copy *copy)
{
	struct copy *next = copy->next;

	client_free(copy);
	return next;
}

/* Memory that a copy takes, with malloc()'s own part. */
static size_t
copy_bytes(uint32_t len)
{
	return sizeof(struct copy) + len + 2 * sizeof(size_t);
}

/* Unmap former places of the ring from which no record is lent any more. */
static void
past_drop(struct client *client)
{
	struct past *past;

	while ((past = client->past) != nullptr && past->level >= client->lent) {
		client->past = past->next;
		(void) munmap(past->data, client->to_client.size);
		client_free(past);
	}
	if (client->lent < client->past_level)
		client->past_level = client->lent;
}

void
client_events_drop(struct client *client)
{
	while (client->ahead != nullptr)
		client->ahead = copy_drop(client->ahead);
	client->ahead_end = &client->ahead;
	client->ahead_bytes = client->ahead_most = 0;
}

void
client_events_end(struct client *client)
{
	while (client->lent_copy != nullptr)
		client->lent_copy = copy_drop(client->lent_copy);
	client_events_drop(client);
	client->lent = 0;
	past_drop(client);
	(void) munmap(client->to_client.data, client->to_client.size);
}

/* Read the one byte that belongs to IPC_RUNG. */
static bool
client_bell_take(struct client *client)
{
	CANCEL_DEFER;
	struct pollfd poller = { .fd = client->fd, .events = POLLIN };
	ssize_t n;
	char byte;

	for (;;) {
		n = recv(client->fd, &byte, 1, MSG_DONTWAIT);
		if (n == 1)
			return true;
		if (n < 0 && errno == EINTR)
			continue;
		if (n == 0 || errno != EAGAIN) {
			client_died(client);
			return false;
		}
		/* The byte is still on its way.  If it stayed in the socket, it would later
		 * announce an event that was read already. */
		if (poll(&poller, 1, BELL_WAIT_MS) == 0)
			return false;
	}
}

/* The ring was empty.  From now on the daemon rings for the next record.  The caller must look at
 * the ring again. */
static void
client_arm(struct client *client)
{
	uint32_t *wish = &client->page->to_client.consumer_wish;

	if (ipc_polling_end(&client->page->to_daemon))
		client_ring_bell(client);
	if (__atomic_load_n(wish, __ATOMIC_SEQ_CST) == IPC_RUNG && client_bell_take(client))
		__atomic_store_n(wish, IPC_ARMED, __ATOMIC_SEQ_CST);
}

/* A record may have come before the client was armed.  The daemon is then asked to ring for it. */
static void
bell_ask(struct client *client)
{
	const uint32_t *wish = &client->page->to_client.consumer_wish;

	if (!ipc_ring_empty(&client->to_client)
	    && __atomic_load_n(wish, __ATOMIC_SEQ_CST) != IPC_RUNG)
		client_ring_bell(client);
}

/* A callback is about to run.  If its event is the last one, the descriptor becomes quiet. */
static void
client_quieten(struct client *client)
{
	uint32_t *wish = &client->page->to_client.consumer_wish;
	const uint32_t armed = ipc_armed_at(client->to_client.at);
	uint32_t before;

	if (!__atomic_load_n(&client->fd_given, __ATOMIC_RELAXED) || client_is_dead(client))
		return;
	if (client->ahead != nullptr || !ipc_ring_empty(&client->to_client))
		return;
	/* If the daemon rings at this moment, the change fails, and its byte is taken. */
	before = __atomic_load_n(wish, __ATOMIC_SEQ_CST);
	if (before == IPC_RUNG || !ipc_wish_change(wish, before, armed)) {
		if (!client_bell_take(client))
			return;
		__atomic_store_n(wish, armed, __ATOMIC_SEQ_CST);
	}
	bell_ask(client);
}

/* Copy the record and go to the next one.  NULL: there is no memory, and nothing has changed. */
static struct copy *
copy_take(struct client *client, const struct ipc_ring_record *record)
{
	struct copy *copy = client_malloc(sizeof *copy + record->len);

	if (copy == nullptr)
		return nullptr;
	copy->function = record->function;
	copy->len = record->len;
	ipc_ring_read(&client->to_client, record, 0, copy->data, record->len);
	ipc_ring_advance(&client->to_client, record);
	return copy;
}

static void
copy_lend(struct client *client, struct copy *copy, struct client_record *ret_record)
{
	copy->level = client->lent++;
	copy->next = client->lent_copy;
	client->lent_copy = copy;
	*ret_record = (struct client_record) { .function = copy->function, .data = copy->data,
	    .len = copy->len };
}

static void
ahead_count(struct client *client, size_t bytes)
{
	__atomic_store_n(&client->ahead_bytes, bytes, __ATOMIC_RELAXED);
}

bool
client_in_callback(void)
{
	return callbacks > 0;
}

bool
client_has_much_ahead(const struct client *client)
{
	return __atomic_load_n(&client->ahead_bytes, __ATOMIC_RELAXED) >= AHEAD_BYTES_MUCH;
}

static void
ahead_lend(struct client *client, struct client_record *ret_record)
{
	struct copy *copy = client->ahead;

	client->ahead = copy->next;
	ahead_count(client, client->ahead_bytes - copy_bytes(copy->len));
	if (client->ahead == nullptr) {
		client->ahead_end = &client->ahead;
		client->ahead_most = 0;
	}
	copy_lend(client, copy, ret_record);
}

/* Lend the record where it is, or a copy when the record wraps around the end of the ring. */
static cs_error_t
client_lend(struct client *client, const struct ipc_ring_record *record,
    struct client_record *ret_record)
{
	struct copy *copy;

	if (record->len > client->to_client.size - record->place) {
		copy = copy_take(client, record);
		if (copy == nullptr)
			return CS_ERR_NO_MEMORY;
		copy_lend(client, copy, ret_record);
		return CS_OK;
	}
	*ret_record = (struct client_record) { .function = record->function,
	    .data = client->to_client.data + record->place, .len = record->len };
	ipc_ring_advance(&client->to_client, record);
	client->lent++;
	client->lent_here++;
	return CS_OK;
}

/* No lent record is in the ring.  Let the daemon use the room, and make the descriptor readable
 * exactly when there are events. */
static void
client_release(struct client *client)
{
	struct ipc_ring *ring = &client->to_client;
	uint32_t used = __atomic_load_n(&ring->shared->head, __ATOMIC_RELAXED) - ring->at;

	ipc_ring_release(ring);
	if (client_is_dead(client))
		return;
	if (used <= ring->size / 2 && ipc_wish_change(&ring->shared->producer_wish, 1, 0))
		client_ring_bell(client);
	if (ipc_ring_empty(ring) && client->ahead == nullptr)
		client_arm(client);
	bell_ask(client);
}

/* Is more than half of the ring in use? */
static bool
ring_is_tight(const struct client *client)
{
	const struct ipc_ring_shared *shared = client->to_client.shared;

	return __atomic_load_n(&shared->head, __ATOMIC_SEQ_CST) -
	    __atomic_load_n(&shared->tail, __ATOMIC_RELAXED) > client->to_client.size / 2;
}

/* Write a byte's own value to it, so that its page of a private mapping gets memory of its own.
 * Another thread may be writing to that page. */
static void
page_keep(uint8_t *byte)
{
	uint8_t value = __atomic_load_n(byte, __ATOMIC_RELAXED);

	while (!__atomic_compare_exchange_n(byte, &value, value, false, __ATOMIC_RELAXED,
	    __ATOMIC_RELAXED))
		;
}

/* Lent records are between the ring's tail and the reading position.  The base cannot change, as
 * the ring is not empty for the daemon. */
static void
lent_keep(const struct client *client, uint8_t *data)
{
	const struct ipc_ring *ring = &client->to_client;
	const uint32_t base = __atomic_load_n(&ring->shared->base, __ATOMIC_RELAXED);
	const uint32_t tail = __atomic_load_n(&ring->shared->tail, __ATOMIC_RELAXED);
	const uint32_t page = (uint32_t) sysconf(_SC_PAGESIZE);

	for (uint32_t at = 0; at < ring->at - tail; at += page)
		page_keep(data + ipc_ring_place(ring, tail + at, base));
	page_keep(data + ipc_ring_place(ring, ring->at - 1u, base));
}

/* The daemon cannot use the room of a lent record, nor the room behind it, while the callback runs.
 * So the ring is mapped at another address, and the old addresses become private memory with the
 * same content.  The callback keeps its message and may even be writing to it in another thread:
 * what it wrote before the change is in the shared memory, from which the private one is copied.
 * False: the system refused, or the application has closed memory_fd. */
static bool
ring_move(struct client *client)
{
	struct ipc_ring *ring = &client->to_client;
	struct past *past = client_memory_is_ours(client) ? client_malloc(sizeof *past) : nullptr;
	void *fresh = MAP_FAILED, *own = MAP_FAILED;

	if (past == nullptr)
		return false;
	own = mmap(nullptr, ring->size, PROT_READ | PROT_WRITE, MAP_PRIVATE, client->memory_fd,
	    (off_t) client->head_bytes);
	/* With an old size of 0, mremap() makes a second mapping of the same shared memory. */
	fresh = mremap(ring->data, 0, ring->size, MREMAP_MAYMOVE);
	if (own == MAP_FAILED || fresh == MAP_FAILED || mremap(own, ring->size, ring->size,
	    MREMAP_MAYMOVE | MREMAP_FIXED, ring->data) == MAP_FAILED) {
		if (fresh != MAP_FAILED)
			(void) munmap(fresh, ring->size);
		if (own != MAP_FAILED)
			(void) munmap(own, ring->size);
		client_free(past);
		return false;
	}
	lent_keep(client, ring->data);
	*past = (struct past) { .next = client->past, .data = ring->data,
	    .level = client->past_level };
	client->past = past;
	client->past_level = client->lent;
	client->lent_here = 0;
	ring->data = fresh;
	return true;
}

/* dispatch_lock and ring_lock are held. */
static cs_error_t
client_take(struct client *client, struct client_record *ret_record)
{
	struct ipc_ring_record record;
	int r;

	if (client->ahead != nullptr) {
		ahead_lend(client, ret_record);
		return CS_OK;
	}
	r = ipc_ring_peek(&client->to_client, &record);
	if (r == -EAGAIN && !client_is_dead(client)) {
		/* Moving the ring may have failed before. */
		if (client->lent_here > 0 && ring_is_tight(client) && ring_move(client))
			client_release(client);
		client_arm(client);
		r = ipc_ring_peek(&client->to_client, &record);
	}
	if (r == -EAGAIN)
		return CS_ERR_TRY_AGAIN;
	return r == 0 ? client_lend(client, &record, ret_record) : CS_ERR_LIBRARY;
}

static int64_t
now_ms(void)
{
	return (int64_t) (cs_timestamp_get() / CS_TIME_NS_IN_MSEC);
}

/* Wait until the socket is readable or hung up.  False: the time is up. */
static bool
client_wait(struct client *client, int timeout_ms, int64_t deadline_ms)
{
	struct pollfd poller = { .fd = client->fd, .events = POLLIN };
	int64_t left = timeout_ms;
	int r;

	for (;;) {
		if (timeout_ms > 0) {
			left = deadline_ms - now_ms();
			left = left < 0 ? 0 : left;
		}
		CLIENT_OUTSIDE(r = poll(&poller, 1, (int) left));
		if (r == 0)
			return false;
		if (r > 0 && (poller.revents & ~POLLIN) != 0)
			client_died(client);
		if (r > 0 || errno != EINTR)
			return true;
	}
}

/* The ring is looked at first, which saves a system call for most events.  In a callback the
 * descriptor tells nothing, because it may still be readable for that event. */
bool
client_fd_is_ready(struct client *client)
{
	bool events, nested;

	if (!client_is_ours(client) || !__atomic_load_n(&client->fd_given, __ATOMIC_RELAXED))
		return false;
	(void) pthread_mutex_lock(&client->ring_lock);
	events = client->ahead != nullptr || !ipc_ring_empty(&client->to_client);
	nested = client->lent > 0 && client_in_callback();
	(void) pthread_mutex_unlock(&client->ring_lock);
	return events || (!nested && client_wait(client, 0, 0));
}

/* False: another thread is in a callback, and this one must not wait.  If that thread was canceled,
 * its callbacks have ended. */
static bool
dispatch_lock_take(struct client *client, bool waits)
{
	const int r = waits ? pthread_mutex_lock(&client->dispatch_lock)
	    : pthread_mutex_trylock(&client->dispatch_lock);

	if (r != EOWNERDEAD)
		return r == 0;
	(void) pthread_mutex_consistent(&client->dispatch_lock);
	while (client->lent > 0) {
		(void) pthread_mutex_lock(&client->dispatch_lock);
		callbacks++;
		client_done(client);
	}
	return true;
}

cs_error_t
client_next(struct client *client, int timeout_ms, struct client_record *ret_record)
{
	int64_t deadline_ms = timeout_ms > 0 ? now_ms() + timeout_ms : 0;
	cs_error_t error;
	bool dead;

	if (!client_is_ours(client))
		return CS_ERR_BAD_HANDLE;
	for (;;) {
		dead = client_is_dead(client);	/* first, so that the last events are not lost */
		if (!dispatch_lock_take(client, timeout_ms != 0))
			return CS_ERR_TRY_AGAIN;
		(void) pthread_mutex_lock(&client->ring_lock);
		error = client_take(client, ret_record);
		if (error == CS_OK)
			client_quieten(client);
		(void) pthread_mutex_unlock(&client->ring_lock);
		if (error == CS_OK) {
			callbacks++;
			return CS_OK;
		}
		(void) pthread_mutex_unlock(&client->dispatch_lock);
		if (error != CS_ERR_TRY_AGAIN)
			return error;
		if (dead)
			return CS_ERR_LIBRARY;
		if (!client_is_dead(client) && !client_wait(client, timeout_ms, deadline_ms))
			return CS_ERR_TRY_AGAIN;
	}
}

/* Read records ahead until `bytes_max` are stored.  Only while the doorbell has been rung:
 * otherwise the descriptor would not be readable for the stored events, because the daemon would
 * find the ring empty and would not ring. */
static void
ring_read_ahead(struct client *client, size_t bytes_max)
{
	const uint32_t *wish = &client->page->to_client.consumer_wish;
	struct ipc_ring_record record;
	struct copy *copy;

	while (__atomic_load_n(wish, __ATOMIC_SEQ_CST) == IPC_RUNG
	    && client->ahead_bytes < bytes_max && ipc_ring_peek(&client->to_client, &record) == 0) {
		copy = copy_take(client, &record);
		if (copy == nullptr)
			break;
		copy->next = nullptr;
		*client->ahead_end = copy;
		client->ahead_end = &copy->next;
		ahead_count(client, client->ahead_bytes + copy_bytes(copy->len));
		client->moved_ns = clock_read_ns(CLOCK_MONOTONIC_COARSE);
	}
	client_release(client);
}

/* The application is dispatching events that were read ahead, which may take long.  For each of
 * them another one is read ahead, so the daemon sees that this client reads.  After AHEAD_STUCK_NS
 * one more is read, because a single large event may take as long as many small ones. */
static void
ring_read_on(struct client *client)
{
	size_t bytes_max = client->ahead_most;

	if (client->ahead_bytes >= bytes_max && client->ahead_bytes < AHEAD_BYTES_MAX
	    && clock_read_ns(CLOCK_MONOTONIC_COARSE) - client->moved_ns >= AHEAD_STUCK_NS)
		bytes_max = client->ahead_bytes + 1;
	ring_read_ahead(client, bytes_max);
}

/* Move lent records out of the shared memory before a fork().  Otherwise the daemon would overwrite
 * them in the child, and what the child writes would appear here.  A signal may have interrupted
 * the holder of ring_lock, and its handler may be waiting for this fork(). */
void
client_events_fork(struct client *client)
{
	const struct timespec until = clock_timespec(clock_now_ns() + FORK_WAIT_NS);

	if (pthread_mutex_clocklock(&client->ring_lock, CLOCK_MONOTONIC, &until) != 0)
		return;
	if (client->lent_here > 0)
		(void) ring_move(client);	/* if this fails, they stay shared */
	(void) pthread_mutex_unlock(&client->ring_lock);
}

/* ring_lock is held. */
static bool
read_ahead(struct client *client)
{
	if (!ring_is_tight(client) || client_is_dead(client)
	    || (client->lent_here > 0 && !ring_move(client)))
		return false;
	ring_read_ahead(client, AHEAD_BYTES_MAX);
	if (client->ahead_bytes > client->ahead_most)
		client->ahead_most = client->ahead_bytes;
	return true;
}

bool
client_read_ahead(void)
{
	struct client *client;
	bool any = false;

	client_lock();
	LIST_FOREACH(client, &client_all, link) {
		/* Skip a client that is not open yet, or whose ring is being read. */
		if (!client->open || pthread_mutex_trylock(&client->ring_lock) != 0)
			continue;
		any |= read_ahead(client);
		(void) pthread_mutex_unlock(&client->ring_lock);
	}
	client_unlock();
	return any;
}

void
client_lock_reading(pthread_mutex_t *lock)
{
	struct timespec until;

	if (pthread_mutex_trylock(lock) == 0)
		return;
	do {
		(void) client_read_ahead();
		until = clock_timespec(clock_now_ns() + LOCK_LOOK_NS);
	} while (pthread_mutex_clocklock(lock, CLOCK_MONOTONIC, &until) == ETIMEDOUT);
}

void
client_done(struct client *client)
{
	callbacks--;
	if (!client_is_ours(client))
		return;		/* the callback forked, and this is the child */
	(void) pthread_mutex_lock(&client->ring_lock);
	client->lent--;
	if (client->lent_copy != nullptr && client->lent_copy->level == client->lent)
		client->lent_copy = copy_drop(client->lent_copy);
	else if (client->lent >= client->past_level)
		client->lent_here--;
	past_drop(client);
	__atomic_store_n(&client->dispatched, true, __ATOMIC_RELAXED);
	/* An outer callback keeps dispatching, so its record keeps the room behind it. */
	if (client->lent_here > 0 && ring_is_tight(client))
		(void) ring_move(client);
	if (client->lent_here == 0) {
		if (client->ahead != nullptr && ring_is_tight(client))
			ring_read_on(client);
		else
			client_release(client);
	}
	(void) pthread_mutex_unlock(&client->ring_lock);
	(void) pthread_mutex_unlock(&client->dispatch_lock);
}

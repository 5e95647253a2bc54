/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * A connection to one engine of the daemon: opening and closing it, calls, and records to the
 * daemon.  <corosync/ipc/link.h> and <corosync/ipc/ring.h> describe the shared memory.
 */
#include "config.h"
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <corosync/ipc/futex.h>
#include <corosync/ipc/link.h>
#include "lib/client/client_private.h"

#define EVENTS_BYTES		1048576u	/* the ring to a client without data rings */
/* A daemon that accepts a connection and does not answer for so long is stopped. */
#define WELCOME_WAIT_NS		(UINT64_C(10) * CS_TIME_NS_IN_SEC)
#define CALL_PARTS_MAX		16u
#define CALL_LOOK_NS		20000000	/* between two checks that the daemon lives */
#define CALL_READ_NS		1000000		/* the same while events are read ahead */
#define CALL_SPIN_NS		30000		/* an answer takes less, if nothing hinders */
/* These times begin when sending is refused, and begin again when a callback has ended. */
#define REFUSED_READ_NS		200000000	/* then events are read ahead */
#define REFUSED_BEHIND_NS	500000000	/* then the caller need not dispatch first */

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
struct client_list client_all = LIST_HEAD_INITIALIZER(client_all);
static unsigned int fork_count;

void
client_lock(void)
{
	signals_defer();
	(void) pthread_mutex_lock(&lock);
}

void
client_unlock(void)
{
	(void) pthread_mutex_unlock(&lock);
	signals_resume();
}

unsigned int
client_fork_count(void)
{
	return __atomic_load_n(&fork_count, __ATOMIC_RELAXED);
}

/* Called before fork().  The lock is held until fork() has returned in both processes. */
static void
forking(void)
{
	struct client *client;

	client_lock();
	LIST_FOREACH(client, &client_all, link)
		client_events_fork(client);
}

bool
client_memory_is_ours(const struct client *client)
{
	const ino_t ino = __atomic_load_n(&client->memory_ino, __ATOMIC_ACQUIRE);
	struct stat st;

	if (client->memory_fd < 0 || ino == 0)	/* the memory is not mapped yet */
		return client->memory_fd >= 0;
	return fstat(client->memory_fd, &st) == 0 && st.st_dev == client->memory_dev
	    && st.st_ino == ino;
}

static void
descriptors_close(const struct client *client)
{
	if (client->fd >= 0)
		(void) close(client->fd);
	if (client_memory_is_ours(client))
		(void) close(client->memory_fd);
}

/* Called in the child.  It closes its copies of the sockets; otherwise the parent's connections
 * would stay open after the parent's death.  The memory stays mapped, because a callback that
 * forked may still read its message. */
static void
forked_child(void)
{
	struct client *client;

	if (client_inherit()) {
		client_unlock();
		return;
	}
	__atomic_add_fetch(&fork_count, 1, __ATOMIC_RELAXED);
	while ((client = LIST_FIRST(&client_all)) != nullptr) {
		LIST_REMOVE(client, link);
		descriptors_close(client);
	}
	client_unlock();
}

/* This runs when the library is loaded.  Handlers that the application registers later then run
 * before forking() takes the lock.  That avoids a deadlock with the application's own locks. */
__attribute__((constructor)) static void
atfork_init(void)
{
	(void) pthread_atfork(forking, client_unlock, forked_child);
}

bool
client_is_ours(const struct client *client)
{
	return client->fork_count == client_fork_count();
}

bool
client_is_dead(const struct client *client)
{
	return __atomic_load_n(&client->dead, __ATOMIC_ACQUIRE);
}

void
client_died(struct client *client)
{
	__atomic_store_n(&client->dead, true, __ATOMIC_RELEASE);
}

void
client_look(struct client *client)
{
	CANCEL_DEFER;
	struct pollfd poller = { .fd = client->fd };

	if (poll(&poller, 1, 0) > 0)
		client_died(client);	/* nothing but hang-up or error was asked for */
}

/* A sender looks at the socket only now and then, but at the shared word after each record. */
static bool
daemon_has_hung_up(const struct client *client)
{
	return client_is_dead(client)
	    || __atomic_load_n(&client->page->hung_up, __ATOMIC_SEQ_CST) != 0;
}

bool
client_is_lost(struct client *client)
{
	client_look(client);
	return daemon_has_hung_up(client);
}

/* Calls client_look() at most once a tick of the coarse clock: about 4 ms. */
static void
client_look_sometimes(struct client *client)
{
	const uint64_t now_ns = clock_read_ns(CLOCK_MONOTONIC_COARSE);

	if (now_ns == client->looked_ns)
		return;
	client->looked_ns = now_ns;
	client_look(client);
}

void
client_ring_bell(struct client *client)
{
	CANCEL_DEFER;
	ssize_t n;

	do {
		n = send(client->fd, "", 1, MSG_DONTWAIT | MSG_NOSIGNAL);
	} while (n < 0 && errno == EINTR);
	/* EAGAIN: the socket is full, so the daemon is woken anyway. */
	if (n < 0 && errno != EAGAIN)
		client_died(client);
}

/* Sends the hello.  Memory of this process is only the reserve, so the hello is also sent without
 * it. */
int
client_hello(struct client *client, const char *service, bool data_rings)
{
	const struct ipc_hello hello = {
		.magic = IPC_MAGIC, .version = IPC_VERSION,
		.to_daemon_bytes = data_rings ? IPC_RING_LARGE_BYTES : IPC_RING_SMALL_BYTES,
		.to_client_bytes = data_rings ? IPC_RING_LARGE_BYTES : EVENTS_BYTES,
	};

	client->to_daemon.size = hello.to_daemon_bytes;
	client->to_client.size = hello.to_client_bytes;
	client->head_bytes = ipc_map_bytes(hello.to_daemon_bytes, 0);
	(void) connect_memory(client->head_bytes + client->to_client.size, &client->memory_fd);
	return connect_begin(service, &hello, client->memory_fd, &client->fd);
}

/* Reads the welcome.  The daemon's memory replaces the reserve. */
static int
client_welcome(struct client *client)
{
	int memory_fd, r;

	client_lock();		/* against a fork() before the descriptor is stored */
	r = connect_end(client->fd, &memory_fd);
	if (memory_fd >= 0) {
		if (client->memory_fd >= 0)
			(void) close(client->memory_fd);
		client->memory_fd = memory_fd;
	}
	client_unlock();
	return r;
}

static int
client_map(struct client *client)
{
	struct stat st;
	uint8_t *map;

	if (fstat(client->memory_fd, &st) < 0)
		return -errno;
	client->memory_dev = st.st_dev;
	__atomic_store_n(&client->memory_ino, st.st_ino, __ATOMIC_RELEASE);
	if ((uint64_t) st.st_size != client->head_bytes + client->to_client.size)
		return -EPROTO;
	map = mmap(nullptr, (size_t) st.st_size, PROT_READ | PROT_WRITE, MAP_SHARED,
	    client->memory_fd, 0);
	/* EAGAIN is the limit of locked memory, and does not mean that the caller should repeat. */
	if (map == MAP_FAILED)
		return errno == EACCES || errno == EPERM ? -EACCES : -ENOMEM;
	client->page = (struct ipc_page *) (void *) map;
	client->reply = map + IPC_PAGE_BYTES;
	client->to_daemon.shared = &client->page->to_daemon;
	client->to_daemon.data = map + IPC_PAGE_BYTES + IPC_REPLY_BYTES_MAX;
	client->to_client.shared = &client->page->to_client;
	client->to_client.data = map + client->head_bytes;
	__atomic_store_n(&client->page->send_lock, IPC_LOCK_FREE, __ATOMIC_SEQ_CST);
	__atomic_store_n(&client->page->to_client.consumer_wish, IPC_ARMED, __ATOMIC_SEQ_CST);
	if (!ipc_ring_empty(&client->to_client))
		client_ring_bell(client);	/* an event came before IPC_ARMED was set */
	return 0;
}

static void
locks_init(struct client *client)
{
	pthread_mutexattr_t recursive;

	(void) pthread_mutexattr_init(&recursive);
	(void) pthread_mutexattr_settype(&recursive, PTHREAD_MUTEX_RECURSIVE);
	(void) pthread_mutexattr_setrobust(&recursive, PTHREAD_MUTEX_ROBUST);
	(void) pthread_mutex_init(&client->send_lock, nullptr);
	(void) pthread_mutex_init(&client->call_lock, nullptr);
	(void) pthread_mutex_init(&client->dispatch_lock, &recursive);
	(void) pthread_mutex_init(&client->ring_lock, nullptr);
	(void) pthread_mutex_init(&client->resume_lock, nullptr);
	(void) pthread_mutexattr_destroy(&recursive);
}

static void
locks_destroy(struct client *client)
{
	(void) pthread_mutex_destroy(&client->send_lock);
	(void) pthread_mutex_destroy(&client->call_lock);
	(void) pthread_mutex_destroy(&client->dispatch_lock);
	(void) pthread_mutex_destroy(&client->ring_lock);
	(void) pthread_mutex_destroy(&client->resume_lock);
}

/* Initialises the client's locks and events, and adds it to the list that the handlers of fork()
 * use. */
static void
client_enlist(struct client *client)
{
	client->fd = client->memory_fd = -1;
	locks_init(client);
	client_events_begin(client);
	client_lock();
	client->fork_count = client_fork_count();
	LIST_INSERT_HEAD(&client_all, client, link);
	client_unlock();
}

/* The lock prevents a fork() between removing the client and closing its socket; the child would
 * keep the socket open. */
static void
client_hang_up(struct client *client)
{
	client_lock();
	LIST_REMOVE(client, link);
	descriptors_close(client);
	client_unlock();
}

cs_error_t
client_open_begin(const char *service, bool data_rings, struct client **ret_client)
{
	struct client *client;
	int r;

	client = client_calloc(1, sizeof *client);
	if (client == nullptr)
		return CS_ERR_NO_MEMORY;
	/* This comes before the socket exists, so that the child of another thread's fork() can
	 * close it. */
	client_enlist(client);
	r = client_hello(client, service, data_rings);
	if (r < 0) {
		(void) client_close(client);
		return connect_error(r);
	}
	*ret_client = client;
	return CS_OK;
}

cs_error_t
client_open_wait(struct client *client, uint64_t wait_ns)
{
	int r = connect_wait(client->fd, wait_ns);

	if (r == 0)
		r = client_welcome(client);
	if (r == 0)
		r = client_map(client);
	if (r < 0)
		return connect_error(r);
	client_lock();
	client->open = true;
	client_unlock();
	return CS_OK;
}

cs_error_t
client_open_end(struct client *client)
{
	return client_open_wait(client, 0);
}

cs_error_t
client_open(const char *service, bool data_rings, struct client **ret_client)
{
	CANCEL_DEFER;
	struct client *client = nullptr;
	cs_error_t error = client_open_begin(service, data_rings, &client);

	if (error == CS_OK) {
		(void) snprintf(client->service, sizeof client->service, "%s", service);
		client->data_rings = data_rings;
		error = client_open_wait(client, WELCOME_WAIT_NS);
	}
	if (error == CS_OK)
		*ret_client = client;
	else
		(void) client_close(client);
	return error == CS_ERR_TIMEOUT ? CS_ERR_TRY_AGAIN : error;
}

struct client *
client_close(struct client *client)
{
	CANCEL_DEFER;

	if (client == nullptr)
		return nullptr;
	if (client_is_ours(client)) {
		client_hang_up(client);
		locks_destroy(client);
	}
	if (client->page != nullptr) {
		client_events_end(client);
		(void) munmap(client->page, client->head_bytes);
	}
	client_free(client);
	return nullptr;
}

void
client_interrupt(struct client *client)
{
	if (!client_is_ours(client))
		return;
	client_died(client);
	(void) shutdown(client->fd, SHUT_RDWR);
}

cs_error_t
client_fd(struct client *client, int *ret_fd)
{
	if (!client_is_ours(client))
		return CS_ERR_BAD_HANDLE;
	__atomic_store_n(&client->fd_given, true, __ATOMIC_RELAXED);
	*ret_fd = client->fd;
	return CS_OK;
}

/* --- to the daemon --- */

/* Whether no callback has ended for at least `long_ns`, although sending was refused.  The caller
 * holds send_lock, and client_look_sometimes() has just set the time. */
static bool
refused_for_long(struct client *client, uint64_t long_ns)
{
	if (__atomic_exchange_n(&client->dispatched, false, __ATOMIC_RELAXED))
		client->refused_ns = client->looked_ns;
	return client->looked_ns - client->refused_ns >= long_ns;
}

void
client_refused(struct client *client)
{
	bool waits;

	(void) pthread_mutex_lock(&client->send_lock);
	client_look_sometimes(client);
	waits = refused_for_long(client, REFUSED_READ_NS);
	(void) pthread_mutex_unlock(&client->send_lock);
	if (waits)
		(void) client_read_ahead();
}

static cs_error_t
client_put(struct client *client, uint32_t function, const struct iovec *iov, size_t count,
    uint32_t reserve)
{
	uint32_t *shared_lock = &client->page->send_lock;
	int r = -EAGAIN;

	(void) pthread_mutex_lock(&client->send_lock);
	if (ipc_wish_change(shared_lock, IPC_LOCK_FREE, IPC_LOCK_TAKEN)
	    || (!client_is_dead(client) && connect_lock_wait(shared_lock))) {
		r = ipc_ring_put(&client->to_daemon, function, iov, count, reserve);
		__atomic_store_n(shared_lock, IPC_LOCK_FREE, __ATOMIC_RELEASE);
	}
	if ((r == 0 || r == -EAGAIN)
	    && ipc_daemon_must_wake(&client->to_daemon, /* call= */ reserve == 0, r != 0))
		client_ring_bell(client);
	client_look_sometimes(client);
	(void) pthread_mutex_unlock(&client->send_lock);
	if (r == -EAGAIN)
		client_refused(client);
	if (daemon_has_hung_up(client) || r == -EBADMSG)
		return CS_ERR_LIBRARY;
	if (r == -EAGAIN)
		return CS_ERR_TRY_AGAIN;
	return r == 0 ? CS_OK : CS_ERR_TOO_BIG;
}

cs_error_t
client_send(struct client *client, uint32_t function, const struct iovec *iov, size_t count)
{
	if (!client_is_ours(client))
		return CS_ERR_BAD_HANDLE;
	if ((function & IPC_FUNCTION_CALL) != 0)
		return CS_ERR_INVALID_PARAM;
	return client_put(client, function, iov, count, IPC_CALL_RESERVE_BYTES);
}

bool
client_is_behind(struct client *client)
{
	bool behind;

	if (!client_has_much_ahead(client) || client_in_callback())
		return false;
	(void) pthread_mutex_lock(&client->send_lock);
	client_look_sometimes(client);
	behind = !refused_for_long(client, REFUSED_BEHIND_NS);
	(void) pthread_mutex_unlock(&client->send_lock);
	(void) client_read_ahead();
	return behind;
}

unsigned int
client_send_fill(struct client *client)
{
	uint64_t used, room = client->to_daemon.size - IPC_CALL_RESERVE_BYTES;

	if (!client_is_ours(client))
		return 0;
	(void) pthread_mutex_lock(&client->send_lock);
	used = ipc_ring_used(&client->to_daemon);
	(void) pthread_mutex_unlock(&client->send_lock);
	return used >= room ? 100u : (unsigned int) (100u * used / room);
}

static bool
reply_is_there(const struct client *client)
{
	return __atomic_load_n(&client->page->reply_sequence, __ATOMIC_SEQ_CST) ==
	    client->sequence;
}

/* Look for the reply without sleeping.  With call_lock held. */
static bool
reply_look(struct client *client)
{
	const uint64_t until_ns = clock_now_ns() + CALL_SPIN_NS;

	do {
		for (unsigned int i = 0; i < 32; i++) {
			if (reply_is_there(client))
				return true;
			ipc_spin_relax();
		}
	} while (clock_now_ns() < until_ns);
	__atomic_store_n(&client->page->reply_wish, IPC_REPLY_ASLEEP, __ATOMIC_SEQ_CST);
	return false;
}

/* Wait in short slices, because nothing wakes this thread when the daemon is killed, and because
 * the daemon may wait for room in the ring of events before it handles the call.  Signals must not
 * prevent these checks. */
static cs_error_t
reply_wait(struct client *client, bool look)
{
	struct futex_time slice = { .ns = CALL_LOOK_NS };
	uint32_t *word = &client->page->reply_sequence, seen;

	if (look && ipc_spin_end(&client->spin, reply_look(client)))
		return CS_OK;
	for (;;) {
		seen = __atomic_load_n(word, __ATOMIC_SEQ_CST);
		if (seen == client->sequence)
			return CS_OK;
		if (client_is_dead(client))
			return reply_is_there(client) ? CS_OK : CS_ERR_LIBRARY;
		if (syscall(SYS_futex, word, FUTEX_WAIT, seen, &slice, nullptr, 0) < 0
		    && errno != EAGAIN) {
			client_look(client);
			slice.ns = client_read_ahead() ? CALL_READ_NS : CALL_LOOK_NS;
		}
	}
}

static cs_error_t
client_call_locked(struct client *client, uint32_t function, const struct iovec *iov, size_t count,
    void *reply, size_t reply_size, size_t *ret_len)
{
	uint32_t head[2] = { 0, 0 };
	struct iovec parts[CALL_PARTS_MAX + 1u];
	const bool look = ipc_spin_begin(&client->spin);
	uint32_t len;
	cs_error_t error;

	if (look)
		__atomic_store_n(&client->page->reply_wish, IPC_REPLY_LOOKING, __ATOMIC_SEQ_CST);
	if (++client->sequence == 0)
		client->sequence++;	/* 0 is the initial value of the reply's number */
	head[0] = client->sequence;
	head[1] = look ? (uint32_t) sched_getcpu() + 1u : 0;
	parts[0] = (struct iovec) { .iov_base = head, .iov_len = sizeof head };
	if (count > 0)
		memcpy(parts + 1, iov, count * sizeof *iov);
	error = client_put(client, function | IPC_FUNCTION_CALL, parts, count + 1, 0);
	if (error == CS_OK)
		error = reply_wait(client, look);
	else if (error == CS_ERR_LIBRARY && reply_is_there(client))
		error = CS_OK;	/* the daemon replied and then hung up */
	if (error != CS_OK)
		return error;
	len = client->page->reply_len;
	if (len > reply_size || len > IPC_REPLY_BYTES_MAX)
		return CS_ERR_LIBRARY;	/* the engine speaks another version of the protocol */
	if (len > 0)
		memcpy(reply, client->reply, len);
	if (ret_len != nullptr)
		*ret_len = len;
	return CS_OK;
}

cs_error_t
client_call(struct client *client, uint32_t function, const struct iovec *iov, size_t count,
    void *reply, size_t reply_size, size_t *ret_len)
{
	cs_error_t error;

	if (!client_is_ours(client))
		return CS_ERR_BAD_HANDLE;
	if ((function & IPC_FUNCTION_CALL) != 0 || count > CALL_PARTS_MAX)
		return CS_ERR_INVALID_PARAM;
	if (ipc_iov_len(iov, count) > IPC_CALL_BYTES_MAX)
		return CS_ERR_TOO_BIG;
	client_lock_reading(&client->call_lock);
	error = client_call_locked(client, function, iov, count, reply, reply_size, ret_len);
	(void) pthread_mutex_unlock(&client->call_lock);
	return error;
}

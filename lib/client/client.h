/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The common part of the libraries: a connection between one handle and one engine of the daemon,
 * and the tables that turn handles into objects.  It is not installed.
 *
 * Threads: one thread may call client_call() and client_send() while another one dispatches.  Calls
 * of several threads are serialised, and so are their dispatches.  After fork() every call in the
 * child returns CS_ERR_BAD_HANDLE, except in the instances of libsam (inherit.h).  signals.h has
 * the rules for signal handlers.
 */
#ifndef LIB_CLIENT_H
#define LIB_CLIENT_H
#include <pthread.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/uio.h>

#include <corosync/corotypes.h>
#include <corosync/ipc/ring.h>
#include "lib/client/signals.h"

struct client;

struct client_record {		/* an event from the daemon */
	uint32_t function;
	const void *data;	/* valid until client_done(); 8-byte aligned */
	size_t len;
};

/* Connect to the engine `service`, such as "cpg".  The environment variable COROSYNC_INSTANCE names
 * the daemon's instance; programs with set-user-id ignore it.  Returns CS_OK, CS_ERR_TRY_AGAIN (the
 * daemon is starting), CS_ERR_LIBRARY (there is no daemon), CS_ERR_VERSION (it is the
 * distribution's daemon), CS_ERR_ACCESS, CS_ERR_NO_MEMORY, or CS_ERR_NO_RESOURCES (this process or
 * the daemon has no free descriptors).
 * `data_rings`: use large rings for bulk data; without them a record is smaller than 64 KiB. */
cs_error_t client_open(const char *service, bool data_rings, struct client **ret_client);
/* The same in two steps, for a caller that must not wait.  client_open_begin() sends the request.
 * client_fd() is readable when the daemon has answered.  client_open_end() returns CS_ERR_TIMEOUT
 * until then, and after another error the client must be closed.  Before CS_OK it can be used for
 * nothing else. */
cs_error_t client_open_begin(const char *service, bool data_rings, struct client **ret_client);
cs_error_t client_open_end(struct client *client);
/* Call this before each use of a handle's client, except to end it.  The first call in an instance
 * of libsam completes the new connection.  `restore`, unless it is NULL, then repeats the calls
 * whose effect lasts; it must not use the handle.  After an error the client is dead. */
void client_resume(struct client *client, cs_error_t (*restore)(void *object), void *object);
/* Accepts NULL; returns NULL.  No other thread may use the client: see client_interrupt(). */
struct client *client_close(struct client *client);
/* Hang up.  Threads that wait in client_next() or client_call() return with CS_ERR_LIBRARY.  The
 * daemon handles what was sent before and then sees the connection closed. */
void client_interrupt(struct client *client);
/* A descriptor that is readable while there are events, and hangs up when the daemon has ended.  It
 * is the connected unix socket, so its peer credentials are the daemon's. */
cs_error_t client_fd(struct client *client, int *ret_fd);
/* For calls that need no reply, but must fail after the daemon has ended the connection. */
bool client_is_lost(struct client *client);
/* Can the application have seen the descriptor readable?  False if it never asked for it. */
bool client_fd_is_ready(struct client *client);

/* A synchronous call of at most 32 KiB, with a reply of at most reply_size bytes and 64 KiB.  The
 * daemon handles records that were sent earlier first.  Returns CS_OK, CS_ERR_LIBRARY (the daemon
 * has ended) or CS_ERR_TOO_BIG. */
cs_error_t client_call(struct client *client, uint32_t function, const struct iovec *iov,
    size_t count, void *reply, size_t reply_size, size_t *ret_len);
/* Append one record to the ring to the daemon; `function` is below 2^31.  Returns CS_OK (the daemon
 * will handle the record even if this process exits now), CS_ERR_TRY_AGAIN (the ring is full, and
 * nothing was written), CS_ERR_TOO_BIG (more than ipc_ring_record_max()) or CS_ERR_LIBRARY. */
cs_error_t client_send(struct client *client, uint32_t function, const struct iovec *iov,
    size_t count);
/* Returns true when so many events were read ahead that the caller should dispatch before it sends.
 * Always false in a callback.  It becomes false when no callback has ended for half a second,
 * because then the callbacks may be waiting for the caller. */
bool client_is_behind(struct client *client);
/* The process id by which this process knows itself; 0: unknown. */
uint32_t client_own_pid(void);
/* The caller was told to try again later.  When that lasts long, events are read ahead. */
void client_refused(struct client *client);
/* How much of the ring to the daemon is in use, in percent.  Flow control shows this. */
unsigned int client_send_fill(struct client *client);

/* Get the next event.  timeout_ms: 0 returns at once, -1 waits for ever.  Returns CS_OK (the same
 * thread must call client_done() afterwards), CS_ERR_TRY_AGAIN (no event in time; a signal does not
 * end the wait), CS_ERR_LIBRARY (the daemon has ended, and all its events were read) or
 * CS_ERR_NO_MEMORY. */
cs_error_t client_next(struct client *client, int timeout_ms, struct client_record *ret_record);
/* A thread that waits for the daemon calls this now and then.  When a ring of events is half full,
 * its records are copied, in order, for later calls of client_next().  Otherwise the daemon might
 * wait for room in that ring, and disconnect a client that makes none for too long.  This covers
 * all connections of this process.  True: events of some connection were copied. */
bool client_read_ahead(void);
/* Take the lock.  Events are read ahead while another thread holds it. */
void client_lock_reading(pthread_mutex_t *lock);
/* End the use of the last record of client_next(), whose memory may then be overwritten.  Calls
 * nest: a callback runs between client_next() and client_done(), and it may dispatch again.  It may
 * also finalize the handle, because the object lives until the last client_handle_put(). */
void client_done(struct client *client);

/* Handles are numbers that are safe to misuse: one that is closed, invented or from another library
 * gives CS_ERR_BAD_HANDLE, and so does any handle after fork().  Each library has one static table
 * for each kind of object:
 *
 *	static struct client_handles handles = { .destroy = my_destroy };
 *
 * An object lives until it was closed and its last user has called client_handle_put().  That last
 * call runs destroy(object).  So a callback may finalize its own handle. */
#define CLIENT_CHUNKS_MAX	256u

struct client_slot;
struct client_handles {
	void (*destroy)(void *object);
	cs_error_t (*restore)(void *object);	/* of a session, for client_resume() */
	struct client_slot *chunks[CLIENT_CHUNKS_MAX];	/* atomic; arrays of slots, or NULL */
	struct client_handles *next;	/* among the tables of this library */
	unsigned int closings;		/* atomic; counts the handles that were closed */
};

cs_error_t client_handle_new(struct client_handles *handles, void *object, uint64_t *ret_handle);
/* Get the object, which stays valid until client_handle_put(). */
cs_error_t client_handle_get(struct client_handles *handles, uint64_t handle, void **ret_object);
void client_handle_put(struct client_handles *handles, uint64_t handle);
/* Refuse new users from now on.  CS_OK for the first call, then CS_ERR_BAD_HANDLE. */
cs_error_t client_handle_close(struct client_handles *handles, uint64_t handle);
/* Was the handle closed since client_handle_get()?  Dispatching asks this between callbacks. */
bool client_handle_closed(struct client_handles *handles, uint64_t handle);

static inline int
cancel_state_set(int state)
{
	(void) pthread_setcancelstate(state, &state);
	return state;
}

static inline void
cancel_state_restore(const int *state)
{
	(void) cancel_state_set(*state);
}

/* pthread_cancel() must not end a thread that holds one of our locks.  After this declaration it
 * takes effect only behind the enclosing block. */
#define CANCEL_DEFER const int cancel_state __attribute__((cleanup(cancel_state_restore), unused)) \
	= cancel_state_set(PTHREAD_CANCEL_DISABLE)

/* Handles one event.  CS_OK: it counts as a callback; CS_ERR_TRY_AGAIN: it needs none; another
 * error ends the dispatch. */
typedef cs_error_t (*client_event_fn)(void *object, uint64_t handle,
    const struct client_record *record);
/* The dispatch function of a library, as cpg_dispatch(3) describes it.  The caller has got `object`
 * from the handle, and `client` is its connection. */
cs_error_t client_dispatch(struct client_handles *handles, uint64_t handle, struct client *client,
    cs_dispatch_flags_t flags, client_event_fn event, void *object);
#endif

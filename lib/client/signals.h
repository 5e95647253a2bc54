/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Programs call the libraries from signal handlers, mostly to leave a group and finalize before
 * they exit.  Such a call must not wait for the code that the signal has interrupted.
 *
 *   - What all handles share, which is the allocator and the global locks, is used only while
 *     signals are blocked.  That costs two system calls, so sending and dispatching avoid both.
 *   - What belongs to one handle is used only between client_enter() and client_leave().  A call
 *     that finds its own thread there was made by a handler, and is refused.  Finalizing succeeds
 *     all the same, because closing a handle and hanging up need no lock.
 */
#ifndef LIB_CLIENT_SIGNALS_H
#define LIB_CLIENT_SIGNALS_H
#include <signal.h>
#include <stddef.h>

/* Blocks all signals of this thread, except those of faults. */
void signals_block(sigset_t *ret_before);
/* Handlers do not run in this thread between these two calls.  Pairs may nest. */
void signals_defer(void);
void signals_resume(void);

static inline void
signals_scope_end(const int *)
{
	signals_resume();
}

/* Defers signal handlers from this declaration until the enclosing block ends. */
#define SIGNALS_DEFER const int signals_scope __attribute__((cleanup(signals_scope_end), unused)) \
	= (signals_defer(), 0)

/* libcorosync_replica allocates memory for each command, so it cannot afford to block signals.  It
 * defines this function instead, which tells whether this thread is inside that library. */
__attribute__((visibility("default"))) bool corosync_replica_is_entered(void);
/* Might a signal have interrupted this thread in the allocator?  The functions below then return
 * NULL, and free nothing. */
bool client_heap_is_interrupted(void);
/* These defer signals.  The program may release their memory with free(). */
__attribute__((malloc)) void *client_malloc(size_t size);
__attribute__((malloc)) void *client_calloc(size_t count, size_t size);
void *client_realloc(void *memory, size_t size);
__attribute__((malloc)) char *client_strdup(const char *text);
void client_free(void *memory);

/* This thread begins to use the object of a handle.  False: it has begun to do so earlier, and the
 * caller is a signal handler. */
bool client_enter(const void *object);
/* This has no effect if the object was left already, as it is after an exception in a callback. */
void client_leave(const void *object);
/* Leaves the object that this thread has entered last, and returns it.  NULL: there is none. */
const void *client_leave_last(void);

/* Runs a callback, or waits for an event.  Every function may be called meanwhile. */
#define CLIENT_OUTSIDE(statement) do { \
	const void *const entered = client_leave_last(); \
	\
	statement; \
	if (entered != nullptr) \
		(void) client_enter(entered); \
} while (0)
#endif

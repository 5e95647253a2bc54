/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The handle of a library: one connection, a context pointer, and events that are dispatched one
 * after the other.  libsam has its own.
 */
#ifndef LIB_SESSION_H
#define LIB_SESSION_H
#include <stdatomic.h>

#include "lib/client/client.h"

struct session {			/* first member of the library's object */
	struct client *client;
	_Atomic(const void *) context;	/* the application's */
	struct {			/* the last session_track() that succeeded */
		uint32_t function;
		size_t len;		/* 0: there is nothing to repeat */
		uint64_t ask[2];
	} track;
};

/* The `destroy` of the library's table of handles, or its last step: it frees the object. */
void session_destroy(void *session);
/* Connect as client_open() does, and give the session a handle.  It is destroyed after an error. */
cs_error_t session_begin(struct client_handles *handles, struct session *session,
    const char *service, bool data_rings, uint64_t *ret_handle);
/* The library's object, in use until session_release().  NULL: the handle is bad, or this thread
 * uses it already.  So a function that uses a handle must not call another one that does. */
void *session_use(struct client_handles *handles, uint64_t handle);

struct session_hold {
	struct client_handles *handles;
	uint64_t handle;
	void *object;
};

static inline void
session_release(const struct session_hold *hold)
{
	if (hold->object == nullptr)
		return;
	client_leave(hold->object);
	client_handle_put(hold->handles, hold->handle);
}

/* Declares a pointer with the result of session_use().  The use ends with the enclosing block. */
#define SESSION_USE(declaration, handles, handle) \
	const struct session_hold hold __attribute__((cleanup(session_release))) = \
	    { handles, handle, session_use(handles, handle) }; \
	declaration = hold.object

cs_error_t session_end(struct client_handles *handles, uint64_t handle);
cs_error_t session_fd(struct client_handles *handles, uint64_t handle, int *ret_fd);
cs_error_t session_context(struct client_handles *handles, uint64_t handle,
    const void **ret_context);
cs_error_t session_context_set(struct client_handles *handles, uint64_t handle,
    const void *context);
cs_error_t session_dispatch(struct client_handles *handles, uint64_t handle,
    cs_dispatch_flags_t flags, client_event_fn event);

/* A call whose reply begins with a cs_error_t of 32 bits.  That error is returned; the rest of the
 * reply is valid after CS_OK. */
cs_error_t session_call(struct client_handles *handles, uint64_t handle, uint32_t function,
    const struct iovec *iov, size_t count, void *reply, size_t reply_size);
/* The same when the request is one struct, and the reply an error only. */
cs_error_t session_order(struct client_handles *handles, uint64_t handle, uint32_t function,
    const void *ask, size_t ask_len);
/* The same for an order of at most 16 bytes that begins or ends the tracking.  With the `restore`
 * below, the last one is repeated in each instance of libsam, unless it has no bytes. */
cs_error_t session_track(struct client_handles *handles, uint64_t handle, uint32_t function,
    const void *ask, size_t ask_len);
cs_error_t session_track_restore(void *session);
#endif

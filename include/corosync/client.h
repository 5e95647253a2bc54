/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libcorosync_client: connects a program to a service engine that this project does not know.  The
 * engine is written against <corosync/engine/engine.h>.  What requests, replies and events contain
 * is between the program and its engine.  Both run on the same machine, so numbers need no common
 * byte order there.
 *
 * A handle may be used by several threads.  After fork() the handles of the parent are invalid in
 * the child.  All functions return CS_ERR_BAD_HANDLE for a handle that was closed or never opened,
 * and CS_ERR_LIBRARY when the daemon is gone: close the handle and connect again.
 */
#ifndef COROSYNC_CLIENT_H
#define COROSYNC_CLIENT_H
#include <stddef.h>
#include <stdint.h>
#include <corosync/corotypes.h>

#ifdef __cplusplus
extern "C" {
#endif

#define COROSYNC_CLIENT_CALL_MAX	32768u		/* bytes of a request */
#define COROSYNC_CLIENT_REPLY_MAX	65536u		/* bytes of a reply */

typedef uint64_t corosync_client_handle_t;

/* The engine sent an event with ops->event().  `function` is the engine's number for its kind.  The
 * data belongs to the library and is valid until the callback returns; it is aligned to 8 bytes.
 * The callback may use and close the handle. */
typedef void (*corosync_client_event_fn_t)(corosync_client_handle_t handle, uint32_t function,
    const void *data, size_t len, void *context);

/* Connect to the engine whose descriptor has this `name`, in the daemon of the instance that the
 * environment's COROSYNC_INSTANCE names.  `on_event` may be NULL: then events are dropped.
 * CS_ERR_LIBRARY: no daemon runs, or it does not have this engine; CS_ERR_TRY_AGAIN: the daemon is
 * starting; CS_ERR_ACCESS: this user may not; CS_ERR_VERSION: only the distribution's corosync
 * runs; CS_ERR_INVALID_PARAM; CS_ERR_NO_MEMORY; CS_ERR_NO_RESOURCES: no descriptors. */
cs_error_t corosync_client_connect(corosync_client_handle_t *handle, const char *service,
    corosync_client_event_fn_t on_event, void *context);

/* Ask the engine and wait for its reply: its request() gets `function`, a number below 2^31, and
 * the data, and answers with ops->reply().  `reply_len` says how long the reply is, and may be
 * NULL.  CS_ERR_TOO_BIG: the request is larger than COROSYNC_CLIENT_CALL_MAX, or the reply is
 * larger than `reply_size`, and nothing of it was stored; CS_ERR_INVALID_PARAM. */
cs_error_t corosync_client_call(corosync_client_handle_t handle, uint32_t function,
    const void *data, size_t len, void *reply, size_t reply_size, size_t *reply_len);

/* Send data to the engine's conn_data() and do not wait.  The engine takes it before later calls,
 * even if this program ends now.  When the engine has no conn_data(), the daemon closes the
 * connection, and its log says why.  CS_ERR_TRY_AGAIN: the engine has much to do, or this program
 * has many events to dispatch; CS_ERR_TOO_BIG: larger than about 2 MiB; CS_ERR_INVALID_PARAM. */
cs_error_t corosync_client_send(corosync_client_handle_t handle, uint32_t function,
    const void *data, size_t len);

/* A descriptor to poll for reading; then call corosync_client_dispatch().  It belongs to the
 * library.  CS_ERR_INVALID_PARAM. */
cs_error_t corosync_client_fd_get(corosync_client_handle_t handle, int *fd);

/* Call `on_event` for events.  CS_DISPATCH_ONE waits for one event unless the descriptor is
 * readable, CS_DISPATCH_ALL handles those that are there, CS_DISPATCH_BLOCKING continues until the
 * handle is closed.  CS_DISPATCH_ONE_NONBLOCKING handles one at most.
 * CS_ERR_TRY_AGAIN: CS_DISPATCH_ONE_NONBLOCKING found none; CS_ERR_INVALID_PARAM: unknown flag. */
cs_error_t corosync_client_dispatch(corosync_client_handle_t handle,
    cs_dispatch_flags_t dispatch_flags);

/* End the connection.  Threads that wait in a call or in dispatch return. */
cs_error_t corosync_client_close(corosync_client_handle_t handle);

#ifdef __cplusplus
}
#endif
#endif

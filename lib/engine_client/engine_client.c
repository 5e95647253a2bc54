/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libcorosync_client: the part of lib/client/client.h that programs with an engine of their own may
 * use.
 */
#include "config.h"
#include <stdlib.h>
#include <string.h>

#pragma GCC visibility push(default)
#include <corosync/client.h>
#pragma GCC visibility pop
#include <corosync/ipc/link.h>
#include "lib/client/session.h"

static_assert(COROSYNC_CLIENT_CALL_MAX == IPC_CALL_BYTES_MAX, "what the header promises");
static_assert(COROSYNC_CLIENT_REPLY_MAX == IPC_REPLY_BYTES_MAX, "what the header promises");

struct connection {
	struct session session;
	corosync_client_event_fn_t on_event;
	void *context;
};

static struct client_handles handles = { .destroy = session_destroy };

cs_error_t
corosync_client_connect(corosync_client_handle_t *handle, const char *service,
    corosync_client_event_fn_t on_event, void *context)
{
	struct connection *connection;

	if (handle == nullptr || service == nullptr || service[0] == '\0')
		return CS_ERR_INVALID_PARAM;
	connection = client_calloc(1, sizeof *connection);
	if (connection == nullptr)
		return CS_ERR_NO_MEMORY;
	connection->on_event = on_event;
	connection->context = context;
	return session_begin(&handles, &connection->session, service, /* data_rings= */ true,
	    handle);
}

cs_error_t
corosync_client_close(corosync_client_handle_t handle)
{
	return session_end(&handles, handle);
}

/* --- to the engine --- */

/* The reply is first stored in a buffer that is large enough for every reply.  So a reply that is
 * too large for the caller does not break the connection. */
static cs_error_t
call(struct client *client, uint32_t function, const struct iovec *iov, void *reply,
    size_t reply_size, size_t *ret_len)
{
	uint8_t whole[IPC_REPLY_BYTES_MAX];
	cs_error_t error = client_call(client, function, iov, 1, whole, sizeof whole, ret_len);

	if (error != CS_OK)
		return error;
	if (*ret_len > reply_size)
		return CS_ERR_TOO_BIG;
	if (*ret_len > 0)
		memcpy(reply, whole, *ret_len);
	return CS_OK;
}

cs_error_t
corosync_client_call(corosync_client_handle_t handle, uint32_t function, const void *data,
    size_t len, void *reply, size_t reply_size, size_t *reply_len)
{
	SESSION_USE(const struct session *session, &handles, handle);
	const struct iovec iov = ipc_iov(data, len);
	size_t got = 0;
	cs_error_t error;

	if ((data == nullptr && len > 0) || (reply == nullptr && reply_size > 0))
		return CS_ERR_INVALID_PARAM;
	if (session == nullptr)
		return CS_ERR_BAD_HANDLE;
	error = call(session->client, function, &iov, reply, reply_size, &got);
	if (reply_len != nullptr)
		*reply_len = got;
	return error;
}

cs_error_t
corosync_client_send(corosync_client_handle_t handle, uint32_t function, const void *data,
    size_t len)
{
	SESSION_USE(const struct session *session, &handles, handle);
	const struct iovec iov = ipc_iov(data, len);

	if (data == nullptr && len > 0)
		return CS_ERR_INVALID_PARAM;
	if (session == nullptr)
		return CS_ERR_BAD_HANDLE;
	if (client_is_behind(session->client))
		return CS_ERR_TRY_AGAIN;
	return client_send(session->client, function, &iov, 1);
}

/* --- from the engine --- */

cs_error_t
corosync_client_fd_get(corosync_client_handle_t handle, int *fd)
{
	return session_fd(&handles, handle, fd);
}

static cs_error_t
connection_event(void *object, corosync_client_handle_t handle, const struct client_record *record)
{
	const struct connection *connection = object;

	if (connection->on_event != nullptr)
		CLIENT_OUTSIDE(connection->on_event(handle, record->function, record->data,
		    record->len, connection->context));
	return CS_OK;
}

cs_error_t
corosync_client_dispatch(corosync_client_handle_t handle, cs_dispatch_flags_t dispatch_flags)
{
	return session_dispatch(&handles, handle, dispatch_flags, connection_event);
}

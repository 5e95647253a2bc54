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
#include "lib/client/client.h"

_Static_assert(COROSYNC_CLIENT_CALL_MAX == IPC_CALL_BYTES_MAX, "what the header promises");
_Static_assert(COROSYNC_CLIENT_REPLY_MAX == IPC_REPLY_BYTES_MAX, "what the header promises");

struct connection {
	struct client *client;
	corosync_client_event_fn_t on_event;
	void *context;
};

static void connection_destroy(void *object);

static struct client_handles handles = { .destroy = connection_destroy };

static void
connection_destroy(void *object)
{
	struct connection *connection = object;

	connection->client = client_close(connection->client);
	free(connection);
}

static cs_error_t
connection_get(corosync_client_handle_t handle, struct connection **ret_connection)
{
	void *object;
	cs_error_t error = client_handle_get(&handles, handle, &object);

	if (error == CS_OK)
		*ret_connection = object;
	return error;
}

cs_error_t
corosync_client_connect(corosync_client_handle_t *handle, const char *service,
    corosync_client_event_fn_t on_event, void *context)
{
	struct connection *connection;
	cs_error_t error;

	if (handle == NULL || service == NULL || service[0] == '\0')
		return CS_ERR_INVALID_PARAM;
	connection = calloc(1, sizeof *connection);
	if (connection == NULL)
		return CS_ERR_NO_MEMORY;
	connection->on_event = on_event;
	connection->context = context;
	error = client_open(service, /* data_rings= */ true, &connection->client);
	if (error == CS_OK)
		error = client_handle_new(&handles, connection, handle);
	if (error != CS_OK)
		connection_destroy(connection);
	return error;
}

cs_error_t
corosync_client_close(corosync_client_handle_t handle)
{
	struct connection *connection;
	cs_error_t error = connection_get(handle, &connection);

	if (error != CS_OK)
		return error;
	error = client_handle_close(&handles, handle);
	client_interrupt(connection->client);
	client_handle_put(&handles, handle);
	return error;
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

static struct iovec
iov_of(const void *data, size_t len)
{
	union {
		const void *data;
		void *base;
	} from = { .data = data };

	return (struct iovec) { .iov_base = from.base, .iov_len = len };
}

cs_error_t
corosync_client_call(corosync_client_handle_t handle, uint32_t function, const void *data,
    size_t len, void *reply, size_t reply_size, size_t *reply_len)
{
	const struct iovec iov = iov_of(data, len);
	struct connection *connection;
	size_t got = 0;
	cs_error_t error;

	if ((data == NULL && len > 0) || (reply == NULL && reply_size > 0))
		return CS_ERR_INVALID_PARAM;
	error = connection_get(handle, &connection);
	if (error != CS_OK)
		return error;
	error = call(connection->client, function, &iov, reply, reply_size, &got);
	client_handle_put(&handles, handle);
	if (reply_len != NULL)
		*reply_len = got;
	return error;
}

cs_error_t
corosync_client_send(corosync_client_handle_t handle, uint32_t function, const void *data,
    size_t len)
{
	const struct iovec iov = iov_of(data, len);
	struct connection *connection;
	cs_error_t error;

	if (data == NULL && len > 0)
		return CS_ERR_INVALID_PARAM;
	error = connection_get(handle, &connection);
	if (error != CS_OK)
		return error;
	if (client_is_behind(connection->client))
		error = CS_ERR_TRY_AGAIN;
	else
		error = client_send(connection->client, function, &iov, 1);
	client_handle_put(&handles, handle);
	return error;
}

/* --- from the engine --- */

cs_error_t
corosync_client_fd_get(corosync_client_handle_t handle, int *fd)
{
	struct connection *connection;
	cs_error_t error;

	if (fd == NULL)
		return CS_ERR_INVALID_PARAM;
	error = connection_get(handle, &connection);
	if (error != CS_OK)
		return error;
	error = client_fd(connection->client, fd);
	client_handle_put(&handles, handle);
	return error;
}

static cs_error_t
connection_event(void *object, corosync_client_handle_t handle, const struct client_record *record)
{
	const struct connection *connection = object;

	if (connection->on_event != NULL)
		connection->on_event(handle, record->function, record->data, record->len,
		    connection->context);
	return CS_OK;
}

cs_error_t
corosync_client_dispatch(corosync_client_handle_t handle, cs_dispatch_flags_t dispatch_flags)
{
	struct connection *connection;
	cs_error_t error = connection_get(handle, &connection);

	if (error != CS_OK)
		return error;
	error = client_dispatch(&handles, handle, connection->client, dispatch_flags,
	    connection_event, connection);
	client_handle_put(&handles, handle);
	return error;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include "config.h"
#include <stdlib.h>
#include <string.h>

#include "lib/client/private.h"
#include "lib/client/session.h"

void
session_destroy(void *object)
{
	struct session *session = object;

	session->client = client_close(session->client);
	client_free(session);
}

cs_error_t
session_begin(struct client_handles *handles, struct session *session, const char *service,
    bool data_rings, uint64_t *ret_handle)
{
	cs_error_t error = client_open(service, data_rings, &session->client);

	if (error == CS_OK)
		error = client_handle_new(handles, session, ret_handle);
	if (error != CS_OK)
		handles->destroy(session);
	return error;
}

static struct session *
session_get(struct client_handles *handles, uint64_t handle)
{
	void *object;

	return client_handle_get(handles, handle, &object) == CS_OK ? object : nullptr;
}

void *
session_use(struct client_handles *handles, uint64_t handle)
{
	struct session *session;

	pthread_testcancel();		/* A call may have no other cancellation point. */
	session = session_get(handles, handle);
	if (session == nullptr)
		return nullptr;
	if (!client_enter(session)) {
		client_handle_put(handles, handle);
		return nullptr;
	}
	client_resume(session->client, handles->restore, session);
	return session;
}

cs_error_t
session_end(struct client_handles *handles, uint64_t handle)
{
	struct session *session = session_get(handles, handle);
	cs_error_t error;

	if (session == nullptr)
		return CS_ERR_BAD_HANDLE;
	error = client_handle_close(handles, handle);
	if (error == CS_OK)
		client_interrupt(session->client);	/* threads that wait in dispatch */
	client_handle_put(handles, handle);
	return error;
}

cs_error_t
session_fd(struct client_handles *handles, uint64_t handle, int *ret_fd)
{
	SESSION_USE(struct session *session, handles, handle);

	if (ret_fd == nullptr)
		return CS_ERR_INVALID_PARAM;
	if (session == nullptr)
		return CS_ERR_BAD_HANDLE;
	return client_fd(session->client, ret_fd);
}

cs_error_t
session_context(struct client_handles *handles, uint64_t handle, const void **ret_context)
{
	SESSION_USE(struct session *session, handles, handle);

	if (ret_context == nullptr)
		return CS_ERR_INVALID_PARAM;
	if (session == nullptr)
		return CS_ERR_BAD_HANDLE;
	*ret_context = atomic_load(&session->context);
	return CS_OK;
}

cs_error_t
session_context_set(struct client_handles *handles, uint64_t handle, const void *context)
{
	SESSION_USE(struct session *session, handles, handle);

	if (session == nullptr)
		return CS_ERR_BAD_HANDLE;
	atomic_store(&session->context, context);
	return CS_OK;
}

cs_error_t
session_dispatch(struct client_handles *handles, uint64_t handle, cs_dispatch_flags_t flags,
    client_event_fn event)
{
	SESSION_USE(struct session *session, handles, handle);

	if (session == nullptr)
		return CS_ERR_BAD_HANDLE;
	return client_dispatch(handles, handle, session->client, flags, event, session);
}

/* --- calls --- */

cs_error_t
session_call(struct client_handles *handles, uint64_t handle, uint32_t function,
    const struct iovec *iov, size_t count, void *reply, size_t reply_size)
{
	SESSION_USE(struct session *session, handles, handle);
	uint32_t answer;
	size_t len = 0;
	cs_error_t error;

	if (session == nullptr)
		return CS_ERR_BAD_HANDLE;
	error = client_call(session->client, function, iov, count, reply, reply_size, &len);
	if (error != CS_OK)
		return error;
	if (len < sizeof answer)
		return CS_ERR_LIBRARY;
	memcpy(&answer, reply, sizeof answer);
	/* After an error the daemon sends nothing else. */
	return answer == CS_OK && len < reply_size ? CS_ERR_LIBRARY : (cs_error_t) answer;
}

cs_error_t
session_order(struct client_handles *handles, uint64_t handle, uint32_t function, const void *ask,
    size_t ask_len)
{
	const struct iovec iov = ipc_iov(ask, ask_len);
	uint32_t reply[2];

	return session_call(handles, handle, function, &iov, ask_len > 0 ? 1 : 0, reply,
	    sizeof reply);
}

/* --- tracking --- */

cs_error_t
session_track(struct client_handles *handles, uint64_t handle, uint32_t function, const void *ask,
    size_t ask_len)
{
	const cs_error_t error = session_order(handles, handle, function, ask, ask_len);
	struct session *session = error == CS_OK ? session_get(handles, handle) : nullptr;

	if (session == nullptr)
		return error;
	client_lock();
	session->track.function = function;
	session->track.len = ask_len <= sizeof session->track.ask ? ask_len : 0;
	if (session->track.len > 0)
		memcpy(session->track.ask, ask, ask_len);
	client_unlock();
	client_handle_put(handles, handle);
	return CS_OK;
}

cs_error_t
session_track_restore(void *object)
{
	struct session *session = object;
	const struct iovec iov = { .iov_base = session->track.ask, .iov_len = session->track.len };
	uint32_t reply[2] = { CS_ERR_LIBRARY };
	cs_error_t error;

	if (session->track.len == 0)
		return CS_OK;
	error = client_call(session->client, session->track.function, &iov, 1, reply, sizeof reply,
	    nullptr);
	return error == CS_OK ? (cs_error_t) reply[0] : error;
}

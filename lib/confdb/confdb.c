/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libconfdb: connections.  <corosync/confdb.h> says what the functions do.
 */
#include <stdlib.h>

#include "lib/confdb/confdb_private.h"

static unsigned int connection_count;	/* of this process */

static void
confdb_destroy(void *object)
{
	struct confdb *confdb = object;

	confdb_walks_end(confdb);
	confdb_tracks_end(confdb);
	(void) pthread_mutex_destroy(&confdb->lock);
	session_destroy(confdb);
	if (__atomic_sub_fetch(&connection_count, 1, __ATOMIC_ACQ_REL) == 0)
		confdb_objects_end();
}

struct client_handles confdb_handles = {
	.destroy = confdb_destroy, .restore = confdb_tracks_restore,
};

bool
confdb_is_closed(confdb_handle_t handle)
{
	return client_handle_closed(&confdb_handles, handle);
}

cs_error_t
confdb_error(cs_error_t error)
{
	if (error == CS_ERR_NOT_EXIST || error == CS_ERR_NO_SECTIONS)
		return CS_ERR_ACCESS;
	return error == CS_ERR_NAME_TOO_LONG ? CS_ERR_INVALID_PARAM : error;
}

cs_error_t
confdb_initialize(confdb_handle_t *handle, confdb_callbacks_t *callbacks)
{
	struct confdb *confdb;

	if (handle == nullptr)
		return CS_ERR_INVALID_PARAM;
	confdb = client_calloc(1, sizeof *confdb);
	if (confdb == nullptr)
		return CS_ERR_NO_MEMORY;
	(void) __atomic_add_fetch(&connection_count, 1, __ATOMIC_ACQ_REL);
	if (callbacks != nullptr)
		confdb->callbacks = *callbacks;
	LIST_INIT(&confdb->walks);
	LIST_INIT(&confdb->tracks);
	(void) pthread_mutex_init(&confdb->lock, nullptr);
	return session_begin(&confdb_handles, &confdb->calls.session, "cmap",
	    /* data_rings= */ false, handle);
}

cs_error_t
confdb_finalize(confdb_handle_t handle)
{
	return session_end(&confdb_handles, handle);
}

cs_error_t
confdb_fd_get(confdb_handle_t handle, int *fd)
{
	return session_fd(&confdb_handles, handle, fd);
}

cs_error_t
confdb_context_get(confdb_handle_t handle, const void **context)
{
	return session_context(&confdb_handles, handle, context);
}

cs_error_t
confdb_context_set(confdb_handle_t handle, const void *context)
{
	return session_context_set(&confdb_handles, handle, context);
}

/* --- dispatch --- */

static cs_error_t
on_event(void *object, confdb_handle_t handle, const struct client_record *record)
{
	struct cmap_event event;

	if (cmap_event_decode(record, &event) != CS_OK || !confdb_event(object, handle, &event))
		return CS_ERR_TRY_AGAIN;
	return CS_OK;
}

cs_error_t
confdb_dispatch(confdb_handle_t handle, cs_dispatch_flags_t dispatch_types)
{
	return session_dispatch(&confdb_handles, handle, dispatch_types, on_event);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The dispatch loop of all libraries: how many events it handles, and when it waits.
 */
#include "config.h"

#include "lib/client/private.h"

/* The descriptor can be readable although no callback is due: for a part of a large message, for an
 * event of a tracker that has ended, or for a doorbell that came after its event was read.  A main
 * loop that has seen it readable must not be blocked then. */
static bool
dispatch_waits(struct client *client, cs_dispatch_flags_t flags)
{
	return flags == CS_DISPATCH_BLOCKING
	    || (flags == CS_DISPATCH_ONE && !client_fd_is_ready(client));
}

/* A handle ends only by closing or by fork().  `open_at` is the count of both when it was last seen
 * open, which saves the lock of the table for each event. */
static bool
is_closed(struct client_handles *handles, uint64_t handle, uint64_t *open_at)
{
	const uint64_t count = (uint64_t) __atomic_load_n(&handles->closings, __ATOMIC_ACQUIRE)
	    + client_fork_count();

	if (count != *open_at && client_handle_closed(handles, handle))
		return true;
	*open_at = count;
	return false;
}

cs_error_t
client_dispatch(struct client_handles *handles, uint64_t handle, struct client *client,
    cs_dispatch_flags_t flags, client_event_fn event, void *object)
{
	const bool once = flags == CS_DISPATCH_ONE || flags == CS_DISPATCH_ONE_NONBLOCKING;
	struct client_record record;
	uint64_t open_at = UINT64_MAX;
	cs_error_t error;
	int timeout_ms;

	if (flags < CS_DISPATCH_ONE || flags > CS_DISPATCH_ONE_NONBLOCKING)
		return CS_ERR_INVALID_PARAM;
	timeout_ms = dispatch_waits(client, flags) ? -1 : 0;
	/* A callback or another thread may close the handle, which ends the loop. */
	while ((error = client_next(client, timeout_ms, &record)) == CS_OK) {
		if (!is_closed(handles, handle, &open_at))
			error = event(object, handle, &record);
		client_done(client);
		if (is_closed(handles, handle, &open_at))
			return CS_OK;
		if (error == CS_OK ? once : error != CS_ERR_TRY_AGAIN)
			return error;
	}
	if (is_closed(handles, handle, &open_at)
	    || (error == CS_ERR_TRY_AGAIN && flags != CS_DISPATCH_ONE_NONBLOCKING))
		return CS_OK;
	return error;
}

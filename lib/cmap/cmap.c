/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libcmap: connections, and what belongs to one.  <corosync/cmap.h> says what the functions do.
 */
#include <stdlib.h>

#include "lib/cmap/cmap_private.h"

static void
cmap_destroy(void *object)
{
	struct cmap *cmap = object;
	struct cmap_part *part;

	while ((part = LIST_FIRST(&cmap->parts)) != nullptr) {
		LIST_REMOVE(part, link);
		(void) client_handle_close(part->handles, part->handle);
	}
	(void) pthread_mutex_destroy(&cmap->lock);
	session_destroy(cmap);
}

struct client_handles cmap_handles = { .destroy = cmap_destroy, .restore = cmap_tracks_restore };

/* --- parts --- */

cs_error_t
cmap_part_new(struct cmap *cmap, struct client_handles *part_handles, struct cmap_part *part)
{
	cs_error_t error;

	part->cmap = cmap;
	part->handles = part_handles;
	error = client_handle_new(part_handles, part, &part->handle);
	if (error != CS_OK) {
		part_handles->destroy(part);
		return error;
	}
	(void) pthread_mutex_lock(&cmap->lock);
	LIST_INSERT_HEAD(&cmap->parts, part, link);
	(void) pthread_mutex_unlock(&cmap->lock);
	return CS_OK;
}

cs_error_t
cmap_part_use(const struct cmap *cmap, struct client_handles *part_handles, uint64_t handle,
    struct cmap_part **ret_part)
{
	void *object;
	cs_error_t error = client_handle_get(part_handles, handle, &object);

	if (error != CS_OK)
		return error;
	if (((struct cmap_part *) object)->cmap != cmap) {
		client_handle_put(part_handles, handle);
		return CS_ERR_BAD_HANDLE;
	}
	*ret_part = object;
	return CS_OK;
}

cs_error_t
cmap_part_close(struct cmap *cmap, struct client_handles *part_handles, uint64_t handle)
{
	struct cmap_part *part;
	cs_error_t error = cmap_part_use(cmap, part_handles, handle, &part);

	if (error != CS_OK)
		return error;
	error = client_handle_close(part_handles, handle);
	if (error == CS_OK) {
		(void) pthread_mutex_lock(&cmap->lock);
		LIST_REMOVE(part, link);
		(void) pthread_mutex_unlock(&cmap->lock);
	}
	client_handle_put(part_handles, handle);
	return error;
}

/* --- connections --- */

cs_error_t
cmap_initialize_map(cmap_handle_t *handle, cmap_map_t map)
{
	struct cmap *cmap;

	if (handle == nullptr)
		return CS_ERR_INVALID_PARAM;
	if (map != CMAP_MAP_ICMAP && map != CMAP_MAP_STATS)
		return CS_ERR_NOT_EXIST;
	cmap = client_calloc(1, sizeof *cmap);
	if (cmap == nullptr)
		return CS_ERR_NO_MEMORY;
	LIST_INIT(&cmap->parts);
	(void) pthread_mutex_init(&cmap->lock, nullptr);
	cmap->calls.map = map;
	return session_begin(&cmap_handles, &cmap->calls.session, "cmap", /* data_rings= */ false,
	    handle);
}

cs_error_t
cmap_initialize(cmap_handle_t *handle)
{
	return cmap_initialize_map(handle, CMAP_MAP_DEFAULT);
}

cs_error_t
cmap_finalize(cmap_handle_t handle)
{
	return session_end(&cmap_handles, handle);
}

cs_error_t
cmap_fd_get(cmap_handle_t handle, int *fd)
{
	return session_fd(&cmap_handles, handle, fd);
}

cs_error_t
cmap_context_get(cmap_handle_t handle, const void **context)
{
	return session_context(&cmap_handles, handle, context);
}

cs_error_t
cmap_context_set(cmap_handle_t handle, const void *context)
{
	return session_context_set(&cmap_handles, handle, context);
}

/* --- dispatch --- */

/* A later daemon may send unknown events, and the tracker of an event may have ended. */
static cs_error_t
on_event(void *object, cmap_handle_t handle, const struct client_record *record)
{
	struct cmap_notify_value new_value, old_value;
	struct cmap_track *track = nullptr;
	struct cmap_event event;

	if (cmap_event_decode(record, &event) == CS_OK)
		track = cmap_track_use(object, event.head.cookie);
	if (track == nullptr)
		return CS_OK;
	new_value = (struct cmap_notify_value) { .type = event.head.new_type,
	    .len = event.head.new_len, .data = event.new_data };
	old_value = (struct cmap_notify_value) { .type = event.head.old_type,
	    .len = event.head.old_len, .data = event.old_data };
	CLIENT_OUTSIDE(track->notify_fn(handle, event.head.cookie, (int32_t) event.head.event,
	    event.key, new_value, old_value, track->user_data));
	cmap_track_put(event.head.cookie);
	return CS_OK;
}

cs_error_t
cmap_dispatch(cmap_handle_t handle, cs_dispatch_flags_t dispatch_types)
{
	return session_dispatch(&cmap_handles, handle, dispatch_types, on_event);
}

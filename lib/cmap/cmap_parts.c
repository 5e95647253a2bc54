/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libcmap: iterations and trackers.
 */
#include <stdlib.h>
#include <string.h>

#include <corosync/util/clock.h>
#include "lib/cmap/cmap_private.h"

#define PAGE_LIFE_NS	20000000	/* keys that were fetched earlier are fetched again */

/* --- iterations --- */

struct iteration {
	struct cmap_part part;
	pthread_mutex_t lock;		/* protects the members below */
	uint64_t fetched_ns;
	uint32_t changes;		/* of this process, when this page was fetched */
	struct cmap_cursor cursor;
};

static void
iteration_destroy(void *object)
{
	struct iteration *iteration = object;

	(void) pthread_mutex_destroy(&iteration->lock);
	client_free(iteration);
}

static struct client_handles iterations = { .destroy = iteration_destroy };

cs_error_t
cmap_iter_init(cmap_handle_t handle, const char *prefix, cmap_iter_handle_t *cmap_iter_handle)
{
	SESSION_USE(struct cmap *cmap, &cmap_handles, handle);
	struct iteration *iteration;
	cs_error_t error;

	if (cmap_iter_handle == nullptr)
		return CS_ERR_INVALID_PARAM;
	if (cmap == nullptr)
		return CS_ERR_BAD_HANDLE;
	if (client_is_lost(cmap->calls.session.client))
		return CS_ERR_LIBRARY;
	iteration = client_malloc(sizeof *iteration);
	if (iteration == nullptr)
		return CS_ERR_NO_MEMORY;
	(void) pthread_mutex_init(&iteration->lock, nullptr);
	error = cmap_cursor_begin(&iteration->cursor, prefix == nullptr ? "" : prefix);
	if (error == CS_OK)
		error = cmap_part_new(cmap, &iterations, &iteration->part);
	else
		iteration_destroy(iteration);
	if (error == CS_OK)
		*cmap_iter_handle = iteration->part.handle;
	return error;
}

/* The daemon sends many keys at a time.  They are used only for a short time, so that a program
 * does not notice old values. */
static void
page_check(struct iteration *iteration)
{
	const uint64_t now_ns = clock_read_ns(CLOCK_MONOTONIC_COARSE);
	const uint32_t changes = cmap_changes();

	if (iteration->cursor.left > 0 && iteration->changes == changes
	    && now_ns - iteration->fetched_ns < PAGE_LIFE_NS)
		return;
	cmap_cursor_forget(&iteration->cursor);
	iteration->changes = changes;
	iteration->fetched_ns = now_ns;
}

cs_error_t
cmap_iter_next(cmap_handle_t handle, cmap_iter_handle_t iter_handle, char key_name[],
    size_t *value_len, cmap_value_types_t *type)
{
	SESSION_USE(struct cmap *cmap, &cmap_handles, handle);
	struct iteration *iteration;
	struct cmap_part *part;
	cs_error_t error;

	if (key_name == nullptr)
		return CS_ERR_INVALID_PARAM;
	if (cmap == nullptr)
		return CS_ERR_BAD_HANDLE;
	error = cmap_part_use(cmap, &iterations, iter_handle, &part);
	if (error != CS_OK)
		return error;
	iteration = (struct iteration *) (void *) part;
	(void) pthread_mutex_lock(&iteration->lock);
	page_check(iteration);
	error = cmap_cursor_next(&cmap->calls, &iteration->cursor);
	if (error == CS_OK) {
		memcpy(key_name, iteration->cursor.key, strlen(iteration->cursor.key) + 1);
		if (value_len != nullptr)
			*value_len = iteration->cursor.value_len;
		if (type != nullptr)
			*type = iteration->cursor.type;
	}
	(void) pthread_mutex_unlock(&iteration->lock);
	client_handle_put(&iterations, iter_handle);
	return error;
}

cs_error_t
cmap_iter_finalize(cmap_handle_t handle, cmap_iter_handle_t iter_handle)
{
	SESSION_USE(struct cmap *cmap, &cmap_handles, handle);

	if (cmap == nullptr)
		return CS_ERR_BAD_HANDLE;
	return cmap_part_close(cmap, &iterations, iter_handle);
}

/* --- trackers --- */

static struct client_handles trackers = { .destroy = client_free };

struct cmap_track *
cmap_track_use(const struct cmap *cmap, uint64_t handle)
{
	struct cmap_part *part;

	if (cmap_part_use(cmap, &trackers, handle, &part) != CS_OK)
		return nullptr;
	return (struct cmap_track *) (void *) part;
}

void
cmap_track_put(uint64_t handle)
{
	client_handle_put(&trackers, handle);
}

/* Another thread may already have handled an event and ended the tracker in its callback. */
static void
track_began(const struct cmap *cmap, uint64_t track_handle, uint64_t id)
{
	struct cmap_track *track = cmap_track_use(cmap, track_handle);

	if (track == nullptr) {
		(void) cmap_call_untrack(&cmap->calls, id);
		return;
	}
	__atomic_store_n(&track->id, id, __ATOMIC_RELAXED);
	cmap_track_put(track_handle);
}

static cs_error_t
track_begin(struct cmap *cmap, struct cmap_track *track, const char *key_name, uint32_t events,
    uint64_t *ret_handle)
{
	uint64_t track_handle, id;
	cs_error_t error;

	track->events = events;
	memcpy(track->key, key_name, strlen(key_name) + 1);
	/* The tracker must exist when its first event comes, which may be before the reply. */
	error = cmap_part_new(cmap, &trackers, &track->part);
	if (error != CS_OK)
		return error;
	track_handle = track->part.handle;
	error = cmap_call_track(&cmap->calls, key_name, events, track_handle, &id);
	if (error != CS_OK) {
		(void) cmap_part_close(cmap, &trackers, track_handle);
		return error;
	}
	track_began(cmap, track_handle, id);
	*ret_handle = track_handle;
	return CS_OK;
}

cs_error_t
cmap_track_add(cmap_handle_t handle, const char *key_name, int32_t track_type,
    cmap_notify_fn_t notify_fn, void *user_data, cmap_track_handle_t *cmap_track_handle)
{
	SESSION_USE(struct cmap *cmap, &cmap_handles, handle);
	struct cmap_track *track;

	if (notify_fn == nullptr || cmap_track_handle == nullptr)
		return CS_ERR_INVALID_PARAM;
	if (cmap == nullptr)
		return CS_ERR_BAD_HANDLE;
	if (key_name == nullptr)
		key_name = "";
	track = client_calloc(1, sizeof *track + strlen(key_name) + 1);
	if (track == nullptr)
		return CS_ERR_NO_MEMORY;
	track->notify_fn = notify_fn;
	track->user_data = user_data;
	return track_begin(cmap, track, key_name, (uint32_t) track_type, cmap_track_handle);
}

cs_error_t
cmap_track_delete(cmap_handle_t handle, cmap_track_handle_t track_handle)
{
	SESSION_USE(struct cmap *cmap, &cmap_handles, handle);
	struct cmap_track *track;
	uint64_t id;
	cs_error_t error;

	if (cmap == nullptr)
		return CS_ERR_BAD_HANDLE;
	track = cmap_track_use(cmap, track_handle);
	if (track == nullptr)
		return CS_ERR_BAD_HANDLE;
	id = __atomic_load_n(&track->id, __ATOMIC_RELAXED);
	cmap_track_put(track_handle);
	error = cmap_part_close(cmap, &trackers, track_handle);
	if (error == CS_OK && id != 0)	/* else track_began() does it */
		error = cmap_call_untrack(&cmap->calls, id);
	return error;
}

cs_error_t
cmap_tracks_restore(void *object)
{
	struct cmap *cmap = object;
	struct cmap_part *part;
	cs_error_t error = CS_OK;

	LIST_FOREACH(part, &cmap->parts, link) {
		struct cmap_track *track = (struct cmap_track *) (void *) part;

		if (error == CS_OK && part->handles == &trackers)
			error = cmap_call_track(&cmap->calls, track->key, track->events,
			    part->handle, &track->id);
	}
	return error;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libconfdb: following changes.  The daemon reports changes of keys.  An object begins with its
 * first key and ends with its last one, so a tracker knows which keys there are.
 */
#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "lib/confdb/confdb_private.h"

/* It is 1 while the daemon reads its configuration file again. */
#define RELOAD_KEY	"config.reload_in_progress"

struct confdb_track {
	LIST_ENTRY(confdb_track) link;
	uint64_t cookie;
	uint64_t id;			/* the daemon's */
	uint32_t events;
	bool is_reload;			/* follows RELOAD_KEY, not an object */
	bool recursive;
	char prefix[CONFDB_PATH_SIZE];
	/* the object in which objects are reported: this one, or its parent to report this one */
	char top[CONFDB_PATH_SIZE];
	void *keys;			/* all that begin with the prefix; a tree of tsearch() */
};

static int
key_compare(const void *a, const void *b)
{
	return strcmp(a, b);
}

/* Finds any key with this prefix.  Such keys are neighbours in the tree. */
static int
prefix_compare(const void *prefix, const void *key)
{
	return strncmp(prefix, key, strlen(prefix));
}

/* The functions of <search.h> allocate and free memory, so these three defer signals. */
static bool
key_add(struct confdb_track *track, const char *key)
{
	SIGNALS_DEFER;
	char *copy;

	if (tfind(key, &track->keys, key_compare) != nullptr)
		return true;
	copy = client_strdup(key);
	if (copy != nullptr && tsearch(copy, &track->keys, key_compare) != nullptr)
		return true;
	client_free(copy);
	return false;
}

static bool
key_remove(struct confdb_track *track, const char *key)
{
	SIGNALS_DEFER;
	void *node = tfind(key, &track->keys, key_compare);
	char *copy;

	if (node == nullptr || client_heap_is_interrupted())
		return false;
	copy = *(char **) node;
	(void) tdelete(key, &track->keys, key_compare);
	client_free(copy);
	return true;
}

static void
keys_drop(struct confdb_track *track)
{
	SIGNALS_DEFER;

	if (!client_heap_is_interrupted())
		tdestroy(track->keys, free);
	track->keys = nullptr;
}

static void
track_drop(struct confdb_track *track)
{
	LIST_REMOVE(track, link);
	keys_drop(track);
	client_free(track);
}

void
confdb_tracks_end(struct confdb *confdb)
{
	while (!LIST_EMPTY(&confdb->tracks))
		track_drop(LIST_FIRST(&confdb->tracks));
}

/* --- beginning and ending --- */

/* Reads which keys exist.  The daemon already reports changes, so none is missed. */
static cs_error_t
keys_learn(const struct confdb *confdb, struct confdb_track *track)
{
	struct cmap_cursor cursor;
	cs_error_t error = cmap_cursor_begin(&cursor, track->prefix);

	while (error == CS_OK && (error = cmap_cursor_next(&confdb->calls, &cursor)) == CS_OK)
		if (!key_add(track, cursor.key))
			return CS_ERR_NO_MEMORY;
	return error == CS_ERR_NO_SECTIONS ? CS_OK : error;
}

static cs_error_t
track_ask(const struct confdb *confdb, struct confdb_track *track)
{
	const cs_error_t error = cmap_call_track(&confdb->calls, track->prefix, track->events,
	    track->cookie, &track->id);

	keys_drop(track);
	return error == CS_OK && !track->is_reload ? keys_learn(confdb, track) : error;
}

cs_error_t
confdb_tracks_restore(void *object)
{
	struct confdb *confdb = object;
	struct confdb_track *track;
	cs_error_t error = CS_OK;

	LIST_FOREACH(track, &confdb->tracks, link)
		if (error == CS_OK)
			error = track_ask(confdb, track);
	return error;
}

static cs_error_t
track_begin(struct confdb *confdb, struct confdb_track *track, uint32_t events)
{
	cs_error_t error;

	track->cookie = ++confdb->last_cookie;
	LIST_INSERT_HEAD(&confdb->tracks, track, link);
	track->events = events;
	error = track_ask(confdb, track);
	if (error != CS_OK)
		track_drop(track);
	return error;
}

static cs_error_t
reload_follow(struct confdb *confdb)
{
	struct confdb_track *track;

	LIST_FOREACH(track, &confdb->tracks, link)
		if (track->is_reload)
			return CS_OK;
	if (confdb->callbacks.confdb_reload_notify_fn == nullptr)
		return CS_OK;
	track = client_calloc(1, sizeof *track);
	if (track == nullptr)
		return CS_ERR_NO_MEMORY;
	track->is_reload = true;
	memcpy(track->prefix, RELOAD_KEY, sizeof RELOAD_KEY);
	return track_begin(confdb, track, CMAP_TRACK_ADD | CMAP_TRACK_MODIFY);
}

cs_error_t
confdb_track_changes(confdb_handle_t handle, hdb_handle_t object_handle, unsigned int flags)
{
	SESSION_USE(struct confdb *confdb, &confdb_handles, handle);
	const uint32_t events = CMAP_TRACK_ADD | CMAP_TRACK_DELETE | CMAP_TRACK_MODIFY |
	    CMAP_TRACK_PREFIX;
	const unsigned int depth = flags & ~(unsigned int) CONFDB_TRACK_OBJECT;
	struct confdb_object object;
	struct confdb_track *track;
	cs_error_t error;

	if (depth != CONFDB_TRACK_DEPTH_ONE && depth != CONFDB_TRACK_DEPTH_RECURSIVE)
		return CS_ERR_INVALID_PARAM;
	if (confdb == nullptr)
		return CS_ERR_BAD_HANDLE;
	track = client_calloc(1, sizeof *track);
	if (track == nullptr)
		return CS_ERR_NO_MEMORY;
	track->recursive = depth == CONFDB_TRACK_DEPTH_RECURSIVE;
	error = confdb_object_prefix(confdb, object_handle, track->prefix);
	if (error == CS_OK) {
		if (depth != flags)
			confdb_object_split(track->prefix, &object, track->top);
		else
			memcpy(track->top, track->prefix, sizeof track->top);
		client_lock_reading(&confdb->lock);
		error = track_begin(confdb, track, events);
		if (error == CS_OK)
			error = reload_follow(confdb);
		(void) pthread_mutex_unlock(&confdb->lock);
	} else {
		client_free(track);
	}
	return confdb_error(error);
}

cs_error_t
confdb_stop_track_changes(confdb_handle_t handle)
{
	SESSION_USE(struct confdb *confdb, &confdb_handles, handle);
	struct confdb_track *track;
	cs_error_t error = CS_OK;

	if (confdb == nullptr)
		return CS_ERR_BAD_HANDLE;
	client_lock_reading(&confdb->lock);
	while (error == CS_OK && (track = LIST_FIRST(&confdb->tracks)) != nullptr) {
		error = cmap_call_untrack(&confdb->calls, track->id);
		track_drop(track);
	}
	(void) pthread_mutex_unlock(&confdb->lock);
	return error;
}

/* --- events ---
 *
 * Callbacks run without the lock and may end the tracker, so it is looked up again each time. */

struct reach {			/* of one tracker */
	uint64_t cookie;
	bool recursive;
	char prefix[CONFDB_PATH_SIZE], top[CONFDB_PATH_SIZE];
};

static thread_local const char *event_key;	/* whose callbacks run in this thread */

static struct confdb_track *
track_find(struct confdb *confdb, uint64_t cookie)
{
	struct confdb_track *track;

	LIST_FOREACH(track, &confdb->tracks, link)
		if (track->cookie == cookie)
			return track;
	return nullptr;
}

/* Finds the object in `parent` that contains the key.  Returns false when it is out of reach. */
static bool
object_on_way(const struct reach *reach, const char *parent, const char *key,
    struct confdb_object *ret_object)
{
	return (reach->recursive || strlen(parent) <= strlen(reach->prefix))
	    && confdb_child(parent, key, ret_object);
}

/* Returns the length of the prefix of the outermost object that contains the key and has no other
 * key, or 0. */
static size_t
outermost_empty(const struct confdb_track *track, const struct reach *reach, const char *key)
{
	struct confdb_object object;
	char parent[CONFDB_PATH_SIZE];

	memcpy(parent, reach->top, sizeof parent);
	while (object_on_way(reach, parent, key, &object)) {
		if (tfind(object.prefix, &track->keys, prefix_compare) == nullptr)
			return strlen(object.prefix);
		memcpy(parent, object.prefix, sizeof parent);
	}
	return 0;
}

/* Records that the key was added or deleted.  Returns the length of the prefix of the outermost
 * object that began or ended with it, or 0. */
static size_t
key_note(struct confdb *confdb, const struct reach *reach, const char *key, bool added)
{
	struct confdb_track *track;
	size_t len = 0;

	client_lock_reading(&confdb->lock);
	track = track_find(confdb, reach->cookie);
	if (track != nullptr && added) {
		len = outermost_empty(track, reach, key);
		(void) key_add(track, key);	/* without memory, its end will not be noticed */
	} else if (track != nullptr && key_remove(track, key)) {
		len = outermost_empty(track, reach, key);
	}
	(void) pthread_mutex_unlock(&confdb->lock);
	return len;
}

/* Reports the objects that began with this key, the outermost one first. */
static bool
objects_began(struct confdb *confdb, confdb_handle_t handle, const struct reach *reach,
    const char *key)
{
	const confdb_object_create_change_notify_fn_t notify =
	    confdb->callbacks.confdb_object_create_change_notify_fn;
	const size_t first = key_note(confdb, reach, key, /* added= */ true);
	char parent[CONFDB_PATH_SIZE];
	struct confdb_object object;

	if (first == 0 || notify == nullptr)
		return first != 0;
	memcpy(parent, reach->top, sizeof parent);
	while (object_on_way(reach, parent, key, &object) && !confdb_is_closed(handle)) {
		if (strlen(object.prefix) >= first)
			CLIENT_OUTSIDE(notify(handle, confdb_object_handle(parent),
			    confdb_object_handle(object.prefix), object.name, strlen(object.name)));
		memcpy(parent, object.prefix, sizeof parent);
	}
	return true;
}

/* Reports the objects that ended with this key, the innermost one first. */
static bool
objects_ended(struct confdb *confdb, confdb_handle_t handle, const struct reach *reach,
    const char *key)
{
	const confdb_object_delete_change_notify_fn_t notify =
	    confdb->callbacks.confdb_object_delete_change_notify_fn;
	const size_t last = key_note(confdb, reach, key, /* added= */ false);
	char parent[CONFDB_PATH_SIZE], prefix[CONFDB_PATH_SIZE];
	struct confdb_object object;

	if (last == 0)
		return false;
	memcpy(prefix, reach->top, sizeof prefix);
	while (object_on_way(reach, prefix, key, &object))
		memcpy(prefix, object.prefix, sizeof prefix);
	while (strlen(prefix) >= last && !confdb_is_closed(handle)) {
		confdb_object_split(prefix, &object, parent);
		if (notify != nullptr)
			CLIENT_OUTSIDE(notify(handle, confdb_object_handle(parent), object.name,
			    strlen(object.name)));
		confdb_object_forget(prefix);
		memcpy(prefix, parent, sizeof prefix);
	}
	return true;
}

static bool
key_changed(struct confdb *confdb, confdb_handle_t handle, const struct reach *reach,
    const struct cmap_event *event)
{
	const confdb_key_change_notify_fn_t notify = confdb->callbacks.confdb_key_change_notify_fn;
	const bool deleted = event->head.event == CMAP_TRACK_DELETE;
	struct confdb_object object = { .prefix = "" };
	char parent[CONFDB_PATH_SIZE] = "";
	struct confdb_value value;
	const char *name;

	while (confdb_child(object.prefix, event->key, &object))
		;
	name = event->key + strlen(object.prefix);
	if (confdb_is_closed(handle) || strcmp(name, CONFDB_MARK) == 0
	    || (!reach->recursive && strcmp(object.prefix, reach->prefix) != 0))
		return false;
	if (notify == nullptr)
		return true;
	if (object.prefix[0] != '\0')
		confdb_object_split(object.prefix, &object, parent);
	if (confdb_value_convert(event->key,
	    deleted ? event->head.old_type : event->head.new_type,
	    deleted ? event->old_data : event->new_data,
	    deleted ? event->head.old_len : event->head.new_len, &value) != CS_OK)
		return false;
	CLIENT_OUTSIDE(notify(handle, deleted ? OBJECT_KEY_DELETED :
	    event->head.event == CMAP_TRACK_ADD ? OBJECT_KEY_CREATED : OBJECT_KEY_REPLACED,
	    confdb_object_handle(parent), confdb_object_handle(object.prefix), object.name,
	    strlen(object.name), name, strlen(name), value.data, value.len));
	client_free(value.data);
	return true;
}

static bool
reload_changed(const struct confdb *confdb, confdb_handle_t handle, const struct cmap_event *event)
{
	const confdb_reload_notify_fn_t notify = confdb->callbacks.confdb_reload_notify_fn;

	if (event->head.new_len != 1)
		return false;
	if (notify != nullptr)
		CLIENT_OUTSIDE(notify(handle, *(const uint8_t *) event->new_data != 0
		    ? CONFDB_RELOAD_NOTIFY_START : CONFDB_RELOAD_NOTIFY_END));
	return true;
}

/* Calls the callbacks for a change of a key. */
static bool
key_report(struct confdb *confdb, confdb_handle_t handle, const struct reach *reach,
    const struct cmap_event *event)
{
	const char *outer = event_key;		/* a callback may call confdb_dispatch() */
	bool due;

	event_key = event->key;
	due = event->head.event == CMAP_TRACK_ADD
	    && objects_began(confdb, handle, reach, event->key);
	due = key_changed(confdb, handle, reach, event) || due;
	if (event->head.event == CMAP_TRACK_DELETE)
		due = objects_ended(confdb, handle, reach, event->key) || due;
	event_key = outer;
	return due;
}

bool
confdb_event_is_in(const char *prefix)
{
	return event_key != nullptr && strncmp(event_key, prefix, strlen(prefix)) == 0;
}

bool
confdb_event(struct confdb *confdb, confdb_handle_t handle, const struct cmap_event *event)
{
	struct reach reach = { .cookie = event->head.cookie };
	const struct confdb_track *track;
	bool is_reload = false;

	client_lock_reading(&confdb->lock);
	track = track_find(confdb, reach.cookie);
	if (track != nullptr) {
		reach.recursive = track->recursive;
		memcpy(reach.prefix, track->prefix, sizeof reach.prefix);
		memcpy(reach.top, track->top, sizeof reach.top);
		is_reload = track->is_reload;
	}
	(void) pthread_mutex_unlock(&confdb->lock);
	if (track == nullptr)
		return true;
	return is_reload ? reload_changed(confdb, handle, event) :
	    key_report(confdb, handle, &reach, event);
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libconfdb: objects, and iterations over what is in one.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/util/text.h>
#include "lib/confdb/confdb_private.h"

#define SAME_NAME_MAX	65536u

cs_error_t
confdb_name_copy(const void *name, size_t len, char ret_name[CONFDB_PATH_SIZE])
{
	if (name == nullptr)
		return CS_ERR_INVALID_PARAM;
	while (len > 0 && ((const char *) name)[len - 1] == '\0')
		len--;		/* some programs include the zero byte in the length */
	if (len >= CONFDB_PATH_SIZE || memchr(name, '\0', len) != nullptr)
		return CS_ERR_INVALID_PARAM;
	memcpy(ret_name, name, len);
	ret_name[len] = '\0';
	return CS_OK;
}

static cs_error_t
name_check(const char *parent, const char *name)
{
	return confdb_name_valid(name) || confdb_name_is_section(parent, name) ? CS_OK :
	    CS_ERR_INVALID_PARAM;
}

static cs_error_t
handle_give(const char *prefix, hdb_handle_t *ret_object)
{
	const hdb_handle_t object = confdb_object_handle(prefix);

	if (object == 0)
		return CS_ERR_NO_MEMORY;
	*ret_object = object;
	return CS_OK;
}

/* --- iterations --- */

struct confdb_walk *
confdb_walk_get(struct confdb *confdb, hdb_handle_t object, enum confdb_walk_kind kind)
{
	struct confdb_walk *walk;

	LIST_FOREACH(walk, &confdb->walks, link)
		if (walk->object == object && walk->kind == kind)
			return walk;
	return nullptr;
}

/* Begins an iteration over `object`, or begins it again.  If the object has been destroyed, the
 * first step finds nothing.  The caller holds the lock. */
static cs_error_t
walk_begin(struct confdb *confdb, hdb_handle_t object, enum confdb_walk_kind kind)
{
	struct confdb_walk *walk = confdb_walk_get(confdb, object, kind);
	char prefix[CONFDB_PATH_SIZE];
	cs_error_t error = confdb_handle_prefix(confdb, object, prefix);

	if (error != CS_OK)
		return error;
	if (walk == nullptr) {
		walk = client_malloc(sizeof *walk);
		if (walk == nullptr)
			return CS_ERR_NO_MEMORY;
		walk->kind = kind;
		walk->object = object;
		LIST_INSERT_HEAD(&confdb->walks, walk, link);
	}
	walk->passed[0] = '\0';
	return cmap_cursor_begin(&walk->cursor, prefix);
}

/* The same for an object that must exist. */
static cs_error_t
walk_start(struct confdb *confdb, hdb_handle_t object, enum confdb_walk_kind kind)
{
	char prefix[CONFDB_PATH_SIZE];
	const cs_error_t error = confdb_object_prefix(confdb, object, prefix);

	return error == CS_OK ? walk_begin(confdb, object, kind) : error;
}

void
confdb_walk_drop(struct confdb_walk *walk)
{
	LIST_REMOVE(walk, link);
	client_free(walk);
}

void
confdb_walks_end(struct confdb *confdb)
{
	while (!LIST_EMPTY(&confdb->walks))
		confdb_walk_drop(LIST_FIRST(&confdb->walks));
}

static cs_error_t
walk_end(struct confdb *confdb, hdb_handle_t object, enum confdb_walk_kind kind)
{
	struct confdb_walk *walk = confdb_walk_get(confdb, object, kind);

	if (walk == nullptr)
		return CS_ERR_ACCESS;
	confdb_walk_drop(walk);
	return CS_OK;
}

cs_error_t
confdb_walk_next(struct confdb *confdb, struct confdb_walk *walk)
{
	const size_t len = strlen(walk->passed);
	cs_error_t error;

	do {
		/* The page is used up, and the next one begins after that object. */
		if (walk->cursor.left == 0 && len > 0 && len + 1 < sizeof walk->cursor.key) {
			memcpy(walk->cursor.key, walk->passed, len);
			memcpy(walk->cursor.key + len, CONFDB_BEHIND, sizeof CONFDB_BEHIND);
		}
		error = cmap_cursor_next(&confdb->calls, &walk->cursor);
	} while (error == CS_OK && len > 0 && strncmp(walk->cursor.key, walk->passed, len) == 0);
	walk->passed[0] = '\0';
	return confdb_error(error);
}

/* The keys of all objects with one name are adjacent: they begin with `stem`, which is the parent's
 * prefix and the name, and continue with a dot or with the slash of a number. */
static cs_error_t
walk_next_named(struct confdb *confdb, struct confdb_walk *walk, const char *name)
{
	char stem[sizeof walk->cursor.key];
	const int len = snprintf(stem, sizeof stem, "%s%s", walk->cursor.prefix, name);
	cs_error_t error;

	if ((size_t) len >= sizeof stem)
		return CS_ERR_ACCESS;
	if (strcmp(walk->cursor.key, stem) < 0) {
		memcpy(walk->cursor.key, stem, (size_t) len + 1);
		walk->passed[0] = '\0';
		cmap_cursor_forget(&walk->cursor);
		walk->cursor.wanted = 1;	/* Most names belong to one object. */
	}
	error = confdb_walk_next(confdb, walk);
	if (error != CS_OK)
		return error;
	if (!text_starts(walk->cursor.key, stem))
		return CS_ERR_ACCESS;
	return walk->cursor.key[len] <= '/' ? CS_OK : CS_ERR_ACCESS;
}

/* Returns the next object.  If `name` is not NULL, the object must have that name. */
static cs_error_t
object_next(confdb_handle_t handle, hdb_handle_t parent, enum confdb_walk_kind kind,
    const char *name, struct confdb_object *ret_object, hdb_handle_t *ret_handle)
{
	SESSION_USE(struct confdb *confdb, &confdb_handles, handle);
	struct confdb_walk *walk;
	cs_error_t error = CS_OK;

	if (confdb == nullptr)
		return CS_ERR_BAD_HANDLE;
	client_lock_reading(&confdb->lock);
	walk = confdb_walk_get(confdb, parent, kind);
	if (walk == nullptr) {	/* the 1.x generation starts the iteration with the first call */
		error = walk_begin(confdb, parent, kind);
		walk = confdb_walk_get(confdb, parent, kind);
	}
	if (error == CS_OK && name != nullptr)
		error = name_check(walk->cursor.prefix, name);
	while (error == CS_OK) {
		error = name != nullptr ? walk_next_named(confdb, walk, name) :
		    confdb_walk_next(confdb, walk);
		if (error != CS_OK
		    || !confdb_child(walk->cursor.prefix, walk->cursor.key, ret_object))
			continue;
		memcpy(walk->passed, ret_object->prefix, sizeof walk->passed);
		if (name == nullptr
		    || confdb_object_is_named(ret_object, walk->cursor.prefix, name))
			break;
	}
	if (error == CS_ERR_ACCESS && walk != nullptr)
		confdb_walk_drop(walk);	/* programs of the 1.x generation may rely on it */
	(void) pthread_mutex_unlock(&confdb->lock);
	return error == CS_OK ? handle_give(ret_object->prefix, ret_handle) : error;
}

/* Starts or ends an iteration over what is in an object. */
static cs_error_t
walk_change(confdb_handle_t handle, hdb_handle_t parent, enum confdb_walk_kind kind,
    cs_error_t (*change)(struct confdb *, hdb_handle_t, enum confdb_walk_kind))
{
	SESSION_USE(struct confdb *confdb, &confdb_handles, handle);
	cs_error_t error;

	if (confdb == nullptr)
		return CS_ERR_BAD_HANDLE;
	client_lock_reading(&confdb->lock);
	error = change(confdb, parent, kind);
	(void) pthread_mutex_unlock(&confdb->lock);
	return error;
}

cs_error_t
confdb_key_iter_start(confdb_handle_t handle, hdb_handle_t object_handle)
{
	return walk_change(handle, object_handle, CONFDB_WALK_KEYS, walk_start);
}

cs_error_t
confdb_object_find_start(confdb_handle_t handle, hdb_handle_t parent_object_handle)
{
	return walk_change(handle, parent_object_handle, CONFDB_WALK_FIND, walk_start);
}

cs_error_t
confdb_object_find(confdb_handle_t handle, hdb_handle_t parent_object_handle,
    const void *object_name, size_t object_name_len, hdb_handle_t *object_handle)
{
	char name[CONFDB_PATH_SIZE];
	struct confdb_object object;
	cs_error_t error;

	if (object_handle == nullptr)
		return CS_ERR_INVALID_PARAM;
	error = confdb_name_copy(object_name, object_name_len, name);
	if (error == CS_OK)
		error = object_next(handle, parent_object_handle, CONFDB_WALK_FIND, name, &object,
		    object_handle);
	return error;
}

cs_error_t
confdb_object_find_destroy(confdb_handle_t handle, hdb_handle_t parent_object_handle)
{
	return walk_change(handle, parent_object_handle, CONFDB_WALK_FIND, walk_end);
}

cs_error_t
confdb_object_iter_start(confdb_handle_t handle, hdb_handle_t parent_object_handle)
{
	return walk_change(handle, parent_object_handle, CONFDB_WALK_OBJECTS, walk_start);
}

cs_error_t
confdb_object_iter(confdb_handle_t handle, hdb_handle_t parent_object_handle,
    hdb_handle_t *object_handle, void *object_name, size_t *object_name_len)
{
	struct confdb_object object;
	cs_error_t error;

	if (object_handle == nullptr || object_name == nullptr || object_name_len == nullptr)
		return CS_ERR_INVALID_PARAM;
	error = object_next(handle, parent_object_handle, CONFDB_WALK_OBJECTS, nullptr, &object,
	    object_handle);
	if (error == CS_OK) {
		*object_name_len = strlen(object.name);
		memcpy(object_name, object.name, *object_name_len + 1);
	}
	return error;
}

cs_error_t
confdb_object_iter_destroy(confdb_handle_t handle, hdb_handle_t parent_object_handle)
{
	const cs_error_t error = walk_change(handle, parent_object_handle, CONFDB_WALK_OBJECTS,
	    walk_end);

	/* The iteration may have reached its end and be gone. */
	return error == CS_ERR_ACCESS ? CS_OK : error;
}

/* --- objects --- */

/* CS_ERR_EXIST: there is an object with this prefix. */
static cs_error_t
object_begin(const struct confdb *confdb, const char *prefix, hdb_handle_t *ret_object)
{
	const hdb_handle_t object = confdb_object_handle(prefix);
	cs_error_t error;

	if (object == 0)
		return CS_ERR_NO_MEMORY;
	error = confdb_object_mark(confdb, prefix, /* is_new= */ true);
	if (error == CS_OK)
		*ret_object = object;
	return error;
}

static cs_error_t
object_create(const struct confdb *confdb, const char *parent, const char *name,
    hdb_handle_t *ret_object)
{
	char prefix[CONFDB_PATH_SIZE];
	cs_error_t error = name_check(parent, name);

	if (error != CS_OK)
		return error;
	for (unsigned int i = 0; i < SAME_NAME_MAX; i++) {
		if (!confdb_child_prefix(parent, name, i, prefix))
			return i == 0 ? CS_ERR_INVALID_PARAM : CS_ERR_EXIST;
		error = object_begin(confdb, prefix, ret_object);
		if (error != CS_ERR_EXIST)
			return error;
	}
	return CS_ERR_NO_SPACE;
}

cs_error_t
confdb_object_create(confdb_handle_t handle, hdb_handle_t parent_object_handle,
    const void *object_name, size_t object_name_len, hdb_handle_t *object_handle)
{
	SESSION_USE(struct confdb *confdb, &confdb_handles, handle);
	char parent[CONFDB_PATH_SIZE], name[CONFDB_PATH_SIZE];
	cs_error_t error;

	if (object_handle == nullptr)
		return CS_ERR_INVALID_PARAM;
	error = confdb_name_copy(object_name, object_name_len, name);
	if (error != CS_OK)
		return error;
	if (confdb == nullptr)
		return CS_ERR_BAD_HANDLE;
	error = confdb_object_prefix(confdb, parent_object_handle, parent);
	if (error == CS_OK)
		error = object_create(confdb, parent, name, object_handle);
	return confdb_error(error);
}

static cs_error_t
key_delete(const struct confdb *confdb, const char *key)
{
	const cs_error_t error = cmap_call_delete(&confdb->calls, key);

	return error == CS_ERR_NOT_EXIST ? CS_OK : error;
}

/* Calls `act` for each key of the object, until one call fails.  CS_ERR_ACCESS: there are none. */
static cs_error_t
keys_visit(const struct confdb *confdb, const char *prefix,
    cs_error_t (*act)(const struct confdb *, const char *))
{
	struct cmap_cursor cursor;
	cs_error_t error = cmap_cursor_begin(&cursor, prefix);
	bool any = false;

	while (error == CS_OK && (error = cmap_cursor_next(&confdb->calls, &cursor)) == CS_OK) {
		any = true;
		error = act(confdb, cursor.key);
	}
	return error == CS_ERR_NO_SECTIONS && any ? CS_OK : confdb_error(error);
}

static cs_error_t
object_destroy(const struct confdb *confdb, const char *prefix)
{
	char parent[CONFDB_PATH_SIZE];
	struct confdb_object object;
	cs_error_t error;

	confdb_object_split(prefix, &object, parent);
	confdb_object_keep(confdb, parent, prefix);
	error = cmap_call_delete_all(&confdb->calls, prefix);
	if (error != CS_ERR_TOO_BIG)
		return error;
	error = keys_visit(confdb, prefix, confdb_key_check);
	return error != CS_OK ? error : keys_visit(confdb, prefix, key_delete);
}

cs_error_t
confdb_object_destroy(confdb_handle_t handle, hdb_handle_t object_handle)
{
	SESSION_USE(struct confdb *confdb, &confdb_handles, handle);
	char prefix[CONFDB_PATH_SIZE];
	cs_error_t error;

	if (confdb == nullptr)
		return CS_ERR_BAD_HANDLE;
	error = confdb_handle_prefix(confdb, object_handle, prefix);
	if (error == CS_OK)
		error = prefix[0] == '\0' ? CS_ERR_ACCESS : object_destroy(confdb, prefix);
	if (error == CS_OK)
		confdb_object_forget(prefix);
	return confdb_error(error);
}

/* Finds the object itself and its parent.  The root has no parent. */
static cs_error_t
object_look(confdb_handle_t handle, hdb_handle_t object_handle, struct confdb_object *ret_object,
    char ret_parent[CONFDB_PATH_SIZE])
{
	SESSION_USE(struct confdb *confdb, &confdb_handles, handle);
	char prefix[CONFDB_PATH_SIZE];
	cs_error_t error;

	if (confdb == nullptr)
		return CS_ERR_BAD_HANDLE;
	error = confdb_handle_prefix(confdb, object_handle, prefix);
	if (error == CS_OK && prefix[0] == '\0')
		error = CS_ERR_ACCESS;
	if (error == CS_OK && !confdb_event_is_in(prefix))
		error = confdb_prefix_check(confdb, prefix);
	if (error == CS_OK)
		confdb_object_split(prefix, ret_object, ret_parent);
	return error;
}

cs_error_t
confdb_object_parent_get(confdb_handle_t handle, hdb_handle_t object_handle,
    hdb_handle_t *parent_object_handle)
{
	char parent[CONFDB_PATH_SIZE];
	struct confdb_object object;
	cs_error_t error;

	if (parent_object_handle == nullptr)
		return CS_ERR_INVALID_PARAM;
	error = object_look(handle, object_handle, &object, parent);
	return error == CS_OK ? handle_give(parent, parent_object_handle) : error;
}

cs_error_t
confdb_object_name_get(confdb_handle_t handle, hdb_handle_t object_handle, char *object_name,
    size_t *object_name_len)
{
	char parent[CONFDB_PATH_SIZE];
	struct confdb_object object;
	cs_error_t error;

	if (object_name == nullptr || object_name_len == nullptr)
		return CS_ERR_INVALID_PARAM;
	error = object_look(handle, object_handle, &object, parent);
	if (error != CS_OK)
		return error;
	*object_name_len = strlen(object.name);
	memcpy(object_name, object.name, *object_name_len + 1);
	return CS_OK;
}

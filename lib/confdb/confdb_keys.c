/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libconfdb: the keys of an object.
 */
#include <stdlib.h>
#include <string.h>

#include "lib/confdb/confdb_private.h"

/* A key of the tree, looked up. */
struct place {
	char object[CONFDB_PATH_SIZE];	/* its prefix */
	char key[CONFDB_PATH_SIZE];	/* of the store */
};

/* `confdb` is NULL for a bad handle. */
static cs_error_t
place_find(const struct confdb *confdb, hdb_handle_t object, const void *name, size_t name_len,
    struct place *ret_place)
{
	char text[CONFDB_PATH_SIZE];
	size_t prefix_len, len;
	cs_error_t error = confdb_name_copy(name, name_len, text);

	if (error == CS_OK && (!confdb_name_valid(text) || strcmp(text, CONFDB_MARK) == 0))
		error = CS_ERR_INVALID_PARAM;
	if (error != CS_OK)
		return error;
	if (confdb == nullptr)
		return CS_ERR_BAD_HANDLE;
	error = confdb_handle_prefix(confdb, object, ret_place->object);
	prefix_len = strlen(ret_place->object);
	len = strlen(text);
	if (error == CS_OK && prefix_len + len >= sizeof ret_place->key)
		error = CS_ERR_INVALID_PARAM;
	if (error != CS_OK)
		return error;
	memcpy(ret_place->key, ret_place->object, prefix_len);
	memcpy(ret_place->key + prefix_len, text, len + 1);
	return CS_OK;
}

/* --- writing --- */

static cs_error_t
set(confdb_handle_t handle, hdb_handle_t object, const void *name, size_t name_len,
    const void *value, size_t value_len, confdb_value_types_t type)
{
	SESSION_USE(struct confdb *confdb, &confdb_handles, handle);
	struct place place;
	cs_error_t error = place_find(confdb, object, name, name_len, &place);

	if (error != CS_OK)
		return error;
	return confdb_error(confdb_value_set(confdb, place.key, value, value_len, type));
}

cs_error_t
confdb_key_create(confdb_handle_t handle, hdb_handle_t parent_object_handle, const void *key_name,
    size_t key_name_len, const void *value, size_t value_len)
{
	return set(handle, parent_object_handle, key_name, key_name_len, value, value_len,
	    CONFDB_VALUETYPE_ANY);
}

cs_error_t
confdb_key_create_typed(confdb_handle_t handle, hdb_handle_t parent_object_handle,
    const char *key_name, const void *value, size_t value_len, confdb_value_types_t type)
{
	if (key_name == nullptr)
		return CS_ERR_INVALID_PARAM;
	return set(handle, parent_object_handle, key_name, strlen(key_name), value, value_len,
	    type);
}

cs_error_t
confdb_key_replace(confdb_handle_t handle, hdb_handle_t parent_object_handle, const void *key_name,
    size_t key_name_len, const void *, size_t, const void *new_value,
    size_t new_value_len)
{
	SESSION_USE(struct confdb *confdb, &confdb_handles, handle);
	struct place place;
	uint8_t none;
	uint32_t type;
	size_t len;
	cs_error_t error;

	error = place_find(confdb, parent_object_handle, key_name, key_name_len, &place);
	if (error != CS_OK)
		return error;
	error = cmap_call_get(&confdb->calls, place.key, &none, 0, &len, &type);
	if (error == CS_OK)
		error = confdb_value_set(confdb, place.key, new_value, new_value_len,
		    CONFDB_VALUETYPE_ANY);
	return confdb_error(error);
}

cs_error_t
confdb_key_delete(confdb_handle_t handle, hdb_handle_t parent_object_handle, const void *key_name,
    size_t key_name_len, const void *, size_t)
{
	SESSION_USE(struct confdb *confdb, &confdb_handles, handle);
	struct place place;
	cs_error_t error;

	error = place_find(confdb, parent_object_handle, key_name, key_name_len, &place);
	if (error != CS_OK)
		return error;
	confdb_object_keep(confdb, place.object, place.key);
	return confdb_error(cmap_call_delete(&confdb->calls, place.key));
}

static cs_error_t
add(confdb_handle_t handle, hdb_handle_t object, const void *name, size_t name_len, int32_t term,
    unsigned int *ret_value)
{
	SESSION_USE(struct confdb *confdb, &confdb_handles, handle);
	uint8_t number[sizeof(uint64_t)] = {};
	struct place place;
	uint32_t type;
	cs_error_t error;

	if (ret_value == nullptr)
		return CS_ERR_INVALID_PARAM;
	error = place_find(confdb, object, name, name_len, &place);
	if (error != CS_OK)
		return error;
	error = cmap_call_sum(&confdb->calls, place.key, term, number, &type);
	if (error == CS_ERR_INVALID_PARAM)
		error = CS_ERR_ACCESS;	/* it is no integer */
	if (error == CS_OK)
		*ret_value = confdb_value_unsigned(type, number);
	return confdb_error(error);
}

cs_error_t
confdb_key_increment(confdb_handle_t handle, hdb_handle_t parent_object_handle,
    const void *key_name, size_t key_name_len, unsigned int *value)
{
	return add(handle, parent_object_handle, key_name, key_name_len, 1, value);
}

cs_error_t
confdb_key_decrement(confdb_handle_t handle, hdb_handle_t parent_object_handle,
    const void *key_name, size_t key_name_len, unsigned int *value)
{
	return add(handle, parent_object_handle, key_name, key_name_len, -1, value);
}

/* --- reading --- */

static cs_error_t
get(confdb_handle_t handle, hdb_handle_t object, const void *name, size_t name_len,
    struct confdb_value *ret_value)
{
	SESSION_USE(struct confdb *confdb, &confdb_handles, handle);
	struct place place;
	cs_error_t error = place_find(confdb, object, name, name_len, &place);

	if (error != CS_OK)
		return error;
	return confdb_error(confdb_value_get(confdb, place.key, ret_value));
}

/* Copies the value to the caller's memory, which has room for CONFDB_VALUE_MAX + 1 bytes. */
static cs_error_t
value_hand_over(struct confdb_value *value, void *data, size_t *ret_len,
    confdb_value_types_t *ret_type)
{
	cs_error_t error = CS_ERR_TOO_BIG;

	if (value->len <= CONFDB_VALUE_MAX) {
		memcpy(data, value->data, value->len + 1);
		*ret_len = value->len;
		if (ret_type != nullptr)
			*ret_type = value->type;
		error = CS_OK;
	}
	client_free(value->data);
	return error;
}

cs_error_t
confdb_key_get(confdb_handle_t handle, hdb_handle_t parent_object_handle, const void *key_name,
    size_t key_name_len, void *value, size_t *value_len)
{
	struct confdb_value found;
	cs_error_t error;

	if (value == nullptr || value_len == nullptr)
		return CS_ERR_INVALID_PARAM;
	error = get(handle, parent_object_handle, key_name, key_name_len, &found);
	return error == CS_OK ? value_hand_over(&found, value, value_len, nullptr) : error;
}

cs_error_t
confdb_key_get_typed(confdb_handle_t handle, hdb_handle_t parent_object_handle,
    const char *key_name, void *value, size_t *value_len, confdb_value_types_t *type)
{
	struct confdb_value found;
	cs_error_t error;

	if (key_name == nullptr || value == nullptr || value_len == nullptr || type == nullptr)
		return CS_ERR_INVALID_PARAM;
	error = get(handle, parent_object_handle, key_name, strlen(key_name), &found);
	return error == CS_OK ? value_hand_over(&found, value, value_len, type) : error;
}

cs_error_t
confdb_key_get_typed2(confdb_handle_t handle, hdb_handle_t parent_object_handle,
    const char *key_name, void **value, size_t *value_len, confdb_value_types_t *type)
{
	struct confdb_value found;
	cs_error_t error;

	if (key_name == nullptr || value == nullptr || value_len == nullptr || type == nullptr)
		return CS_ERR_INVALID_PARAM;
	error = get(handle, parent_object_handle, key_name, strlen(key_name), &found);
	if (error != CS_OK)
		return error;
	*value = found.data;
	*value_len = found.len;
	*type = found.type;
	return CS_OK;
}

/* --- iterating --- */

/* Finds the next existing key that belongs to the object itself. */
static cs_error_t
walk_next_key(struct confdb *confdb, struct confdb_walk *walk, struct confdb_value *ret_value)
{
	const size_t prefix_len = strlen(walk->cursor.prefix);
	struct confdb_object child;
	cs_error_t error;

	for (;;) {
		error = confdb_walk_next(confdb, walk);
		if (error != CS_OK)
			return error;
		if (confdb_child(walk->cursor.prefix, walk->cursor.key, &child)) {
			memcpy(walk->passed, child.prefix, sizeof walk->passed);
			continue;
		}
		if (strcmp(walk->cursor.key + prefix_len, CONFDB_MARK) == 0)
			continue;
		error = confdb_value_get(confdb, walk->cursor.key, ret_value);
		if (error != CS_ERR_NOT_EXIST)
			return error;
	}
}

static cs_error_t
iterate(confdb_handle_t handle, hdb_handle_t object, void *name, size_t *ret_name_len,
    struct confdb_value *ret_value)
{
	SESSION_USE(struct confdb *confdb, &confdb_handles, handle);
	struct confdb_walk *walk;
	cs_error_t error;

	if (name == nullptr)
		return CS_ERR_INVALID_PARAM;
	if (confdb == nullptr)
		return CS_ERR_BAD_HANDLE;
	client_lock_reading(&confdb->lock);
	walk = confdb_walk_get(confdb, object, CONFDB_WALK_KEYS);
	error = walk == nullptr ? CS_ERR_ACCESS : walk_next_key(confdb, walk, ret_value);
	if (error == CS_OK) {
		const char *found = walk->cursor.key + strlen(walk->cursor.prefix);

		*ret_name_len = strlen(found);
		memcpy(name, found, *ret_name_len + 1);
	} else if (walk != nullptr && error == CS_ERR_ACCESS) {
		confdb_walk_drop(walk);	/* there is no function that ends an iteration over keys */
	}
	(void) pthread_mutex_unlock(&confdb->lock);
	return error;
}

cs_error_t
confdb_key_iter(confdb_handle_t handle, hdb_handle_t parent_object_handle, void *key_name,
    size_t *key_name_len, void *value, size_t *value_len)
{
	struct confdb_value found;
	cs_error_t error;

	if (key_name_len == nullptr || value == nullptr || value_len == nullptr)
		return CS_ERR_INVALID_PARAM;
	error = iterate(handle, parent_object_handle, key_name, key_name_len, &found);
	return error == CS_OK ? value_hand_over(&found, value, value_len, nullptr) : error;
}

cs_error_t
confdb_key_iter_typed(confdb_handle_t handle, hdb_handle_t parent_object_handle, char *key_name,
    void *value, size_t *value_len, confdb_value_types_t *type)
{
	struct confdb_value found;
	size_t name_len;
	cs_error_t error;

	if (value == nullptr || value_len == nullptr || type == nullptr)
		return CS_ERR_INVALID_PARAM;
	error = iterate(handle, parent_object_handle, key_name, &name_len, &found);
	return error == CS_OK ? value_hand_over(&found, value, value_len, type) : error;
}

cs_error_t
confdb_key_iter_typed2(confdb_handle_t handle, hdb_handle_t parent_object_handle, char *key_name,
    void **value, size_t *value_len, confdb_value_types_t *type)
{
	struct confdb_value found;
	size_t name_len;
	cs_error_t error;

	if (value == nullptr || value_len == nullptr || type == nullptr)
		return CS_ERR_INVALID_PARAM;
	error = iterate(handle, parent_object_handle, key_name, &name_len, &found);
	if (error != CS_OK)
		return error;
	*value = found.data;
	*value_len = found.len;
	*type = found.type;
	return CS_OK;
}

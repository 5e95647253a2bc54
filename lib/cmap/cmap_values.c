/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libcmap: reading and changing keys.
 */
#include <stdlib.h>
#include <string.h>

#include "lib/cmap/cmap_private.h"

static uint32_t changes;	/* how often this process changed a key, through any handle */

uint32_t
cmap_changes(void)
{
	return __atomic_load_n(&changes, __ATOMIC_RELAXED);
}

/* An iteration must see the changes that the same process has made. */
static cs_error_t
changed(cs_error_t error)
{
	(void) __atomic_add_fetch(&changes, 1, __ATOMIC_RELAXED);
	return error;
}

cs_error_t
cmap_set(cmap_handle_t handle, const char *key_name, const void *value, size_t value_len,
    cmap_value_types_t type)
{
	SESSION_USE(struct cmap *cmap, &cmap_handles, handle);

	if (key_name == nullptr || value == nullptr)
		return CS_ERR_INVALID_PARAM;
	if (cmap == nullptr)
		return CS_ERR_BAD_HANDLE;
	return changed(cmap_call_set(&cmap->calls, key_name, /* prefix_len= */ 0, value, value_len,
	    type));
}

cs_error_t
cmap_set_string(cmap_handle_t handle, const char *key_name, const char *value)
{
	if (value == nullptr)
		return CS_ERR_INVALID_PARAM;
	return cmap_set(handle, key_name, value, strlen(value) + 1, CMAP_VALUETYPE_STRING);
}

cs_error_t
cmap_delete(cmap_handle_t handle, const char *key_name)
{
	SESSION_USE(struct cmap *cmap, &cmap_handles, handle);

	if (key_name == nullptr)
		return CS_ERR_INVALID_PARAM;
	if (cmap == nullptr)
		return CS_ERR_BAD_HANDLE;
	return changed(cmap_call_delete(&cmap->calls, key_name));
}

static cs_error_t
add(cmap_handle_t handle, const char *key_name, int32_t term)
{
	SESSION_USE(struct cmap *cmap, &cmap_handles, handle);

	if (key_name == nullptr)
		return CS_ERR_INVALID_PARAM;
	if (cmap == nullptr)
		return CS_ERR_BAD_HANDLE;
	return changed(cmap_call_add(&cmap->calls, key_name, term));
}

cs_error_t
cmap_inc(cmap_handle_t handle, const char *key_name)
{
	return add(handle, key_name, 1);
}

cs_error_t
cmap_dec(cmap_handle_t handle, const char *key_name)
{
	return add(handle, key_name, -1);
}

/* --- reading --- */

static cs_error_t
get(cmap_handle_t handle, const char *key_name, void *value, size_t room, size_t *ret_len,
    uint32_t *ret_type)
{
	SESSION_USE(struct cmap *cmap, &cmap_handles, handle);

	if (key_name == nullptr)
		return CS_ERR_INVALID_PARAM;
	if (cmap == nullptr)
		return CS_ERR_BAD_HANDLE;
	return cmap_call_get(&cmap->calls, key_name, value, room, ret_len, ret_type);
}

cs_error_t
cmap_get(cmap_handle_t handle, const char *key_name, void *value, size_t *value_len,
    cmap_value_types_t *type)
{
	uint32_t found;
	size_t len, room;
	cs_error_t error;

	if (value != nullptr && value_len == nullptr)
		return CS_ERR_INVALID_PARAM;
	room = value == nullptr ? 0 : *value_len;
	error = get(handle, key_name, value, room, &len, &found);
	if (error != CS_OK)
		return error;
	if (room > 0 && len > room)
		return CS_ERR_INVALID_PARAM;
	if (value_len != nullptr)
		*value_len = len;
	if (type != nullptr)
		*type = found;
	return CS_OK;
}

static cs_error_t
get_number(cmap_handle_t handle, const char *key_name, void *value, size_t size, uint32_t type)
{
	uint8_t number[sizeof(uint64_t)];
	uint32_t found;
	size_t len;
	cs_error_t error;

	if (value == nullptr)
		return CS_ERR_INVALID_PARAM;
	error = get(handle, key_name, number, sizeof number, &len, &found);
	if (error != CS_OK)
		return error;
	if (found != type || len != size)
		return CS_ERR_INVALID_PARAM;
	memcpy(value, number, size);
	return CS_OK;
}

#define NUMBER(name, c_type, type)						\
cs_error_t									\
cmap_get_##name(cmap_handle_t handle, const char *key_name, c_type *value)	\
{										\
	return get_number(handle, key_name, value, sizeof *value, type);	\
}										\
cs_error_t									\
cmap_set_##name(cmap_handle_t handle, const char *key_name, c_type value)	\
{										\
	return cmap_set(handle, key_name, &value, sizeof value, type);		\
}

NUMBER(int8, int8_t, CMAP_VALUETYPE_INT8)
NUMBER(uint8, uint8_t, CMAP_VALUETYPE_UINT8)
NUMBER(int16, int16_t, CMAP_VALUETYPE_INT16)
NUMBER(uint16, uint16_t, CMAP_VALUETYPE_UINT16)
NUMBER(int32, int32_t, CMAP_VALUETYPE_INT32)
NUMBER(uint32, uint32_t, CMAP_VALUETYPE_UINT32)
NUMBER(int64, int64_t, CMAP_VALUETYPE_INT64)
NUMBER(uint64, uint64_t, CMAP_VALUETYPE_UINT64)
NUMBER(float, float, CMAP_VALUETYPE_FLOAT)
NUMBER(double, double, CMAP_VALUETYPE_DOUBLE)

cs_error_t
cmap_get_string(cmap_handle_t handle, const char *key_name, char **str)
{
	SESSION_USE(struct cmap *cmap, &cmap_handles, handle);
	char *text = nullptr;
	uint32_t type;
	size_t len;
	cs_error_t error;

	if (key_name == nullptr || str == nullptr)
		return CS_ERR_INVALID_PARAM;
	if (cmap == nullptr)
		return CS_ERR_BAD_HANDLE;
	error = cmap_call_fetch(&cmap->calls, key_name, &text, &len, &type);
	if (error == CS_OK && type != CMAP_VALUETYPE_STRING)
		error = CS_ERR_INVALID_PARAM;
	if (error != CS_OK) {
		client_free(text);
		return error;
	}
	*str = text;
	return CS_OK;
}

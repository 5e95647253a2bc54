/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libconfdb: values as the 1.x generation knows them.  It has no 8-bit integers, and all that comes
 * from the configuration file is text.  What is written keeps the type that the key has, so that
 * programs that use cmap still find a number.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/util/integer.h>
#include "lib/confdb/confdb_private.h"

#define NUMBER_TEXT_SIZE	32u

unsigned int
confdb_value_unsigned(uint32_t type, const void *data)
{
	if (type == CMAP_VALUETYPE_BINARY)
		type = CMAP_VALUETYPE_UINT32;
	return (unsigned int) integer_load(type, data);
}

/* --- reading --- */

static cs_error_t
value_copy(confdb_value_types_t type, const void *data, size_t len, struct confdb_value *ret_value)
{
	uint8_t *copy = client_malloc(len + 1);

	if (copy == nullptr)
		return CS_ERR_NO_MEMORY;
	if (len > 0)
		memcpy(copy, data, len);
	copy[len] = '\0';
	*ret_value = (struct confdb_value) { .type = type, .len = len, .data = copy };
	return CS_OK;
}

static cs_error_t
integer_convert(const char *key, uint32_t type, const void *data, struct confdb_value *ret_value)
{
	const uint64_t number = integer_load(type, data);
	char text[NUMBER_TEXT_SIZE];
	uint64_t narrow;
	uint32_t shown = type;
	int len;

	if (confdb_is_from_file(key)) {
		if (integer_is_signed(type))
			len = snprintf(text, sizeof text, "%" PRId64, (int64_t) number);
		else
			len = snprintf(text, sizeof text, "%" PRIu64, number);
		return value_copy(CONFDB_VALUETYPE_STRING, text, (size_t) len, ret_value);
	}
	if (integer_size(type) == 1)
		shown = integer_is_signed(type) ? CMAP_VALUETYPE_INT16 : CMAP_VALUETYPE_UINT16;
	(void) integer_store(shown, number, &narrow);
	/* The numbers of both generations have the same order. */
	return value_copy((confdb_value_types_t) (shown - CMAP_VALUETYPE_INT16), &narrow,
	    integer_size(shown), ret_value);
}

cs_error_t
confdb_value_convert(const char *key, uint32_t type, const void *data, size_t len,
    struct confdb_value *ret_value)
{
	if (integer_size(type) > 0 && len == integer_size(type))
		return integer_convert(key, type, data, ret_value);
	if (type == CMAP_VALUETYPE_FLOAT)
		return value_copy(CONFDB_VALUETYPE_FLOAT, data, len, ret_value);
	if (type == CMAP_VALUETYPE_DOUBLE)
		return value_copy(CONFDB_VALUETYPE_DOUBLE, data, len, ret_value);
	if (type == CMAP_VALUETYPE_STRING)
		return value_copy(CONFDB_VALUETYPE_STRING, data, strnlen(data, len), ret_value);
	return value_copy(CONFDB_VALUETYPE_ANY, data, len, ret_value);
}

cs_error_t
confdb_value_get(const struct confdb *confdb, const char *key, struct confdb_value *ret_value)
{
	char *data;
	uint32_t type;
	size_t len;
	cs_error_t error = cmap_call_fetch(&confdb->calls, key, &data, &len, &type);

	if (error != CS_OK)
		return error;
	error = confdb_value_convert(key, type, data, len, ret_value);
	client_free(data);
	return error;
}

/* --- writing --- */

static bool
text_parse(const void *data, size_t len, uint32_t type, uint64_t *ret_number)
{
	char text[NUMBER_TEXT_SIZE];
	uint64_t number;

	while (len > 0 && ((const char *) data)[len - 1] == '\0')
		len--;
	if (len == 0 || len >= sizeof text)
		return false;
	memcpy(text, data, len);
	text[len] = '\0';
	return integer_parse(type, text, 10, &number) && integer_store(type, number, ret_number);
}

/* The daemon refuses the key if its object does not exist any more. */
static cs_error_t
value_store(const struct confdb *confdb, const char *key, const void *data, size_t len,
    uint32_t type)
{
	const char *dot = strrchr(key, '.');
	const size_t prefix_len = dot != nullptr ? (size_t) (dot + 1 - key) : 0;

	return cmap_call_set(&confdb->calls, key, prefix_len, data, len, type);
}

/* A key with an integer keeps its type, even when the new value is text or has another size. */
static cs_error_t
integer_set(const struct confdb *confdb, const char *key, uint32_t present, const void *data,
    size_t len, uint32_t type)
{
	uint64_t number;
	bool valid;

	if (integer_size(type) > 0)
		valid = len == integer_size(type)
		    && integer_store(present, integer_load(type, data), &number);
	else if (type == CMAP_VALUETYPE_BINARY && !confdb_is_from_file(key)
	    && len == integer_size(present))
		return value_store(confdb, key, data, len, present);
	else
		valid = text_parse(data, len, present, &number);
	if (!valid)
		return CS_ERR_ACCESS;
	return value_store(confdb, key, &number, integer_size(present), present);
}

cs_error_t
confdb_value_set(const struct confdb *confdb, const char *key, const void *data, size_t len,
    confdb_value_types_t type)
{
	const bool may_keep_type = confdb_is_from_file(key) || type == CONFDB_VALUETYPE_ANY;
	uint8_t none;
	uint32_t present = 0, wanted;
	size_t present_len;
	cs_error_t error = CS_OK;

	if ((data == nullptr && len > 0) || type > CONFDB_VALUETYPE_ANY)
		return CS_ERR_INVALID_PARAM;
	wanted = (uint32_t) type + CMAP_VALUETYPE_INT16;	/* Both have the same order. */
	if (may_keep_type)
		error = cmap_call_get(&confdb->calls, key, &none, 0, &present_len, &present);
	if (error != CS_OK && error != CS_ERR_NOT_EXIST)
		return error;
	if (integer_size(present) > 0)
		return integer_set(confdb, key, present, data, len, wanted);
	if (wanted == CMAP_VALUETYPE_BINARY
	    && (present == CMAP_VALUETYPE_STRING || confdb_is_from_file(key)))
		wanted = CMAP_VALUETYPE_STRING;
	if (wanted == CMAP_VALUETYPE_STRING)
		while (len > 0 && ((const char *) data)[len - 1] == '\0')
			len--;
	error = value_store(confdb, key, data, len, wanted);
	/* The length does not fit the type. */
	return error == CS_ERR_INVALID_PARAM ? CS_ERR_ACCESS : error;
}

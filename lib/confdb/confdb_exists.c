/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libconfdb: which objects exist.  An object exists as long as a key begins with its prefix.
 */
#include <string.h>

#include "lib/confdb/confdb_private.h"

cs_error_t
confdb_prefix_check(const struct confdb *confdb, const char *prefix)
{
	struct cmap_cursor cursor;
	cs_error_t error = cmap_cursor_begin(&cursor, prefix);

	if (prefix[0] == '\0')
		return CS_OK;
	cursor.wanted = 1;
	if (error == CS_OK)
		error = cmap_cursor_next(&confdb->calls, &cursor);
	return confdb_error(error);
}

/* Looks at all objects of the store, because only a hash of the prefix is known. */
static cs_error_t
handle_search(const struct confdb *confdb, hdb_handle_t handle, char ret_prefix[CONFDB_PATH_SIZE])
{
	struct cmap_cursor cursor;
	cs_error_t error = cmap_cursor_begin(&cursor, "");

	while (error == CS_OK && (error = cmap_cursor_next(&confdb->calls, &cursor)) == CS_OK) {
		struct confdb_object object = { .prefix = "" };

		while (confdb_child(object.prefix, cursor.key, &object))
			if (confdb_handle_hash(object.prefix) == handle) {
				memcpy(ret_prefix, object.prefix, sizeof object.prefix);
				return confdb_object_handle(ret_prefix) == handle ? CS_OK :
				    CS_ERR_ACCESS;
			}
	}
	return confdb_error(error);
}

static void
objects_scan(const struct confdb *confdb)
{
	struct cmap_cursor cursor;
	cs_error_t error = cmap_cursor_begin(&cursor, "");

	while (error == CS_OK && (error = cmap_cursor_next(&confdb->calls, &cursor)) == CS_OK) {
		struct confdb_object object = { .prefix = "" };

		while (confdb_child(object.prefix, cursor.key, &object))
			confdb_scan_found(object.prefix);
	}
	confdb_scan_end(/* complete= */ error == CS_ERR_NO_SECTIONS);
}

cs_error_t
confdb_handle_prefix(const struct confdb *confdb, hdb_handle_t object,
    char ret_prefix[CONFDB_PATH_SIZE])
{
	cs_error_t error;

	if (confdb_scan_begin())
		objects_scan(confdb);
	error = confdb_handle_known(object, ret_prefix);
	return error == CS_ERR_ACCESS ? handle_search(confdb, object, ret_prefix) : error;
}

cs_error_t
confdb_object_prefix(const struct confdb *confdb, hdb_handle_t object,
    char ret_prefix[CONFDB_PATH_SIZE])
{
	const cs_error_t error = confdb_handle_prefix(confdb, object, ret_prefix);

	return error == CS_OK ? confdb_prefix_check(confdb, ret_prefix) : error;
}

cs_error_t
confdb_key_check(const struct confdb *confdb, const char *key)
{
	/* The daemon checks that first, and then refuses a value without a type. */
	const cs_error_t error = cmap_call_set(&confdb->calls, key, /* prefix_len= */ 0, "", 0,
	    /* type= */ 0);

	return error == CS_ERR_INVALID_PARAM ? CS_OK : error;
}

/* Whether all keys with the prefix `parent` lie between `first` and `last`, and there is one. */
static bool
is_all(const struct confdb *confdb, const char *parent, const char *first, const char *last)
{
	struct cmap_cursor cursor;

	if (cmap_cursor_begin(&cursor, parent) != CS_OK)
		return false;
	cursor.wanted = 1;
	if (cmap_cursor_next(&confdb->calls, &cursor) != CS_OK || strcmp(cursor.key, first) < 0
	    || strcmp(cursor.key, last) > 0)
		return false;
	memcpy(cursor.key, last, strlen(last) + 1);
	return cmap_cursor_next(&confdb->calls, &cursor) == CS_ERR_NO_SECTIONS;
}

cs_error_t
confdb_object_mark(const struct confdb *confdb, const char *prefix, bool is_new)
{
	char mark[CONFDB_PATH_SIZE + 1];
	const size_t len = strlen(prefix);

	memcpy(mark, prefix, len);
	memcpy(mark + len, CONFDB_MARK, sizeof CONFDB_MARK);
	if (is_new)
		return cmap_call_create(&confdb->calls, mark, len);
	return cmap_call_set(&confdb->calls, mark, /* prefix_len= */ 0, "", 0,
	    CMAP_VALUETYPE_BINARY);
}

void
confdb_object_keep(const struct confdb *confdb, const char *prefix, const char *gone)
{
	const size_t len = strlen(gone);
	char last[CONFDB_PATH_SIZE + 1];

	memcpy(last, gone, len + 1);
	if (strcmp(gone + len - 1, ".") == 0)
		memcpy(last + len, CONFDB_BEHIND, sizeof CONFDB_BEHIND);
	/* If the store is full, there is no mark, and the object ends. */
	if (prefix[0] != '\0' && strlen(last) < CONFDB_PATH_SIZE
	    && is_all(confdb, prefix, gone, last) && confdb_key_check(confdb, gone) == CS_OK)
		(void) confdb_object_mark(confdb, prefix, /* is_new= */ false);
}

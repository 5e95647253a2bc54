/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-objctl: following changes.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/objctl/objctl.h"
#include "tools/objctl/objctl_write.h"
#include "tools/common/quit.h"
#include "tools/common/trouble.h"

#define DEPTH_MAX	128u

static bool show_binary;

/* The type of a value whose key does not exist any more.  Nearly all numbers that come and go are
 * counters. */
static confdb_value_types_t
type_guess(const void *data, size_t len)
{
	if (is_text(data, len))
		return CONFDB_VALUETYPE_STRING;
	if (len == sizeof(uint64_t))
		return CONFDB_VALUETYPE_UINT64;
	if (len == sizeof(uint32_t))
		return CONFDB_VALUETYPE_UINT32;
	return len == sizeof(uint16_t) ? CONFDB_VALUETYPE_UINT16 : CONFDB_VALUETYPE_ANY;
}

/* An event has the bytes of a value but not its type.  So ask.  The key may have changed again, but
 * it has the same type if the length is the same. */
static void
value_show(confdb_handle_t confdb, hdb_handle_t object, const char *key, const void *data,
    size_t len)
{
	confdb_value_types_t type;
	void *value;
	size_t value_len;

	if (confdb_key_get_typed2(confdb, object, key, &value, &value_len, &type) != CS_OK) {
		type = type_guess(data, len);
	} else {
		if (value_len != len && type != CONFDB_VALUETYPE_STRING)
			type = type_guess(data, len);
		free(value);
	}
	value_print(type, data, len, show_binary);
}

/* The object's full name and a dot; nothing for the root. */
static void
path_print(confdb_handle_t confdb, hdb_handle_t object)
{
	static char name[DEPTH_MAX][CONFDB_NAME_MAX + 1];
	size_t depth = 0, len;

	while (depth < DEPTH_MAX
	    && confdb_object_name_get(confdb, object, name[depth], &len) == CS_OK
	    && confdb_object_parent_get(confdb, object, &object) == CS_OK)
		depth++;
	while (depth > 0)
		(void) printf("%s.", name[--depth]);
}

static void
on_key(confdb_handle_t confdb, confdb_change_type_t type, hdb_handle_t, hdb_handle_t object,
    const void *, size_t, const void *key, size_t key_len,
    const void *value, size_t value_len)
{
	(void) printf("key_%s> ", type == OBJECT_KEY_DELETED ? "deleted" : "changed");
	path_print(confdb, object);
	(void) printf("%.*s", (int) key_len, (const char *) key);
	if (type != OBJECT_KEY_DELETED) {
		(void) putchar('=');
		value_show(confdb, object, key, value, value_len);
	}
	(void) putchar('\n');
}

static void
on_object(confdb_handle_t confdb, hdb_handle_t parent, hdb_handle_t, const void *name,
    size_t name_len)
{
	(void) printf("object_created> ");
	path_print(confdb, parent);
	(void) printf("%.*s\n", (int) name_len, (const char *) name);
}

static void
on_object_end(confdb_handle_t confdb, hdb_handle_t parent, const void *name, size_t name_len)
{
	(void) printf("object_deleted> ");
	path_print(confdb, parent);
	(void) printf("%.*s\n", (int) name_len, (const char *) name);
}

const confdb_callbacks_t follow_callbacks = {
	.confdb_object_create_change_notify_fn = on_object,
	.confdb_object_delete_change_notify_fn = on_object_end,
	.confdb_key_change_notify_fn = on_key,
};

/* Follows all objects of a path. */
static cs_error_t
visit_track(confdb_handle_t confdb, hdb_handle_t object, void *data)
{
	bool *found = data;
	cs_error_t error = confdb_track_changes(confdb, object,
	    CONFDB_TRACK_DEPTH_RECURSIVE | CONFDB_TRACK_OBJECT);

	*found |= error == CS_OK;
	return error == CS_OK ? CS_ERR_ACCESS : error;
}

int
follow(confdb_handle_t confdb, char *const *path, int count, bool binary)
{
	bool found;
	int fd;
	cs_error_t error;

	show_binary = binary;
	for (int i = 0; i < count; i++) {
		found = false;
		error = objects_visit(confdb, path[i], strlen(path[i]), visit_track, &found);
		if (!found || error != CS_ERR_ACCESS) {
			fprintf(stderr, "%s: cannot follow %s (%s)\n", PROGRAM, path[i],
			    cs_strerror(error));
			return EXIT_FAILURE;
		}
	}
	(void) printf("Type \"q\" to finish\n");
	(void) fflush(stdout);
	error = confdb_fd_get(confdb, &fd);
	if (error == CS_OK)
		error = quit_wait(confdb, fd, confdb_dispatch);
	if (error == CS_OK)
		return EXIT_SUCCESS;
	trouble_say(error, "The daemon has exited or has closed the connection");
	return EXIT_FAILURE;
}

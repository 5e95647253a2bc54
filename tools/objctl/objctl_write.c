/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/objctl/objctl.h"
#include "tools/objctl/objctl_write.h"
#include "tools/common/lines.h"
#include "tools/common/patience.h"
#include "tools/common/setting.h"
#include "tools/common/text.h"
#include "tools/common/trouble.h"

cs_error_t
connect_daemon(confdb_handle_t *ret_confdb)
{
	static confdb_callbacks_t callbacks;
	cs_error_t error;

	callbacks = follow_callbacks;
	patience_begin(PROGRAM);
	PATIENCE_RETRY(error, confdb_initialize(ret_confdb, &callbacks));
	patience_end();
	return error;
}

/* --- objects --- */

static cs_error_t children_visit(confdb_handle_t confdb, hdb_handle_t parent, const char *path,
    size_t path_len, object_visitor visitor, void *data);

/* Visits the children whose name is the first `len` characters of the path, or goes on there. */
static cs_error_t
named_visit(confdb_handle_t confdb, hdb_handle_t parent, const char *path, size_t len,
    size_t path_len, object_visitor visitor, void *data)
{
	hdb_handle_t child;
	cs_error_t error;

	while ((error = confdb_object_find(confdb, parent, path, len, &child)) == CS_OK) {
		error = len + 1 >= path_len ? visitor(confdb, child, data) :
		    children_visit(confdb, child, path + len + 1, path_len - len - 1, visitor,
		    data);
		if (error != CS_ERR_ACCESS)
			break;
	}
	(void) confdb_object_find_destroy(confdb, parent);
	return error;
}

static cs_error_t
children_visit(confdb_handle_t confdb, hdb_handle_t parent, const char *path, size_t path_len,
    object_visitor visitor, void *data)
{
	const char *dot = memchr(path, '.', path_len);
	size_t len = dot != nullptr ? (size_t) (dot - path) : path_len;
	cs_error_t error = named_visit(confdb, parent, path, len, path_len, visitor, data);

	if (error != CS_ERR_ACCESS)
		return error;
	len = section_len(confdb, parent, path, path_len);
	return len == 0 ? error :
	    named_visit(confdb, parent, path, len, path_len, visitor, data);
}

cs_error_t
objects_visit(confdb_handle_t confdb, const char *path, size_t path_len, object_visitor visitor,
    void *data)
{
	if (path_len == 0)
		return visitor(confdb, OBJECT_PARENT_HANDLE, data);
	return children_visit(confdb, OBJECT_PARENT_HANDLE, path, path_len, visitor, data);
}

static cs_error_t
visit_take(confdb_handle_t, hdb_handle_t object, void *data)
{
	hdb_handle_t *ret_object = data;

	*ret_object = object;
	return CS_OK;
}

/* Finds the object, or creates what is missing of the path.  `is_new`: create the last object in
 * any case. */
static cs_error_t
path_make(confdb_handle_t confdb, const char *path, size_t path_len, bool is_new,
    hdb_handle_t *ret_object)
{
	const char *end = path + path_len;
	hdb_handle_t object = OBJECT_PARENT_HANDLE, child;
	cs_error_t error = is_new ? CS_ERR_ACCESS :
	    objects_visit(confdb, path, path_len, visit_take, ret_object);

	if (error != CS_ERR_ACCESS)
		return error;
	error = CS_OK;
	while (path < end && error == CS_OK) {
		const char *dot = memchr(path, '.', (size_t) (end - path));
		size_t len = section_len(confdb, object, path, (size_t) (end - path));

		if (len == 0)
			len = (size_t) ((dot != nullptr ? dot : end) - path);
		error = is_new && path + len == end ? CS_ERR_ACCESS :
		    child_find(confdb, object, path, len, &child);
		if (error == CS_ERR_ACCESS)
			error = confdb_object_create(confdb, object, path, len, &child);
		object = child;
		path += len + (path + len < end);
	}
	if (error == CS_OK)
		*ret_object = object;
	return error;
}

int
create_object(confdb_handle_t confdb, const char *path, bool is_new)
{
	hdb_handle_t object;
	cs_error_t error;

	patience_begin(PROGRAM);
	error = path_make(confdb, path, strlen(path), is_new, &object);
	patience_end();
	if (error == CS_OK)
		return EXIT_SUCCESS;
	trouble_say(error, "Could not create the object %s", path);
	return EXIT_FAILURE;
}

static cs_error_t
visit_destroy(confdb_handle_t confdb, hdb_handle_t object, void *)
{
	return confdb_object_destroy(confdb, object);
}

static cs_error_t
visit_delete_key(confdb_handle_t confdb, hdb_handle_t object, void *data)
{
	const char *key = data;

	return confdb_key_delete(confdb, object, key, strlen(key), "", 0);
}

/* Several objects may have this path; the first one that can be deleted is. */
int
delete_path(confdb_handle_t confdb, char *path)
{
	char *dot = strrchr(path, '.'), *key = dot != nullptr ? dot + 1 : path;
	const size_t object_len = dot != nullptr ? (size_t) (dot - path) : 0;
	cs_error_t error;

	patience_begin(PROGRAM);
	error = objects_visit(confdb, path, strlen(path), visit_destroy, nullptr);
	if (error == CS_ERR_ACCESS)
		error = objects_visit(confdb, path, object_len, visit_delete_key, key);
	patience_end();
	if (error == CS_OK)
		return EXIT_SUCCESS;
	fprintf(stderr, "Could not delete %s (%s): there is no such object or key, or only the "
	    "daemon may change it\n", path, cs_strerror(error));
	return EXIT_FAILURE;
}

/* --- keys --- */

struct writer {
	confdb_handle_t confdb;
	bool is_new;
	/* The object of the previous key.  A saved file lists the keys of an object together. */
	char path[CONFDB_NAME_MAX + 1];
	hdb_handle_t object;
	hdb_handle_t parent;		/* of that object, or 0 if it is not known */
};

static bool
is_sibling(const char *path, const char *other)
{
	const char *dot = strrchr(path, '.');
	const size_t len = dot != nullptr ? (size_t) (dot + 1 - path) : 0;

	return len > 0 && strncmp(path, other, len) == 0 && strchr(other + len, '.') == nullptr;
}

/* Returns the parent of the path's object, or 0 unless each name before it means exactly one
 * object.  Otherwise only path_make() can tell where the object belongs. */
static hdb_handle_t
sole_parent_find(confdb_handle_t confdb, const char *path)
{
	hdb_handle_t parent = OBJECT_PARENT_HANDLE, child, other;

	for (const char *dot; (dot = strchr(path, '.')) != nullptr; path = dot + 1) {
		const size_t len = (size_t) (dot - path);
		const bool is_sole = section_len(confdb, parent, path, strlen(path)) == 0
		    && confdb_object_find(confdb, parent, path, len, &child) == CS_OK
		    && confdb_object_find(confdb, parent, path, len, &other) == CS_ERR_ACCESS;

		(void) confdb_object_find_destroy(confdb, parent);
		if (!is_sole)
			return 0;
		parent = child;
	}
	return parent;
}

/* Finds or creates the object of the next key.  Siblings share the lookup of their parent. */
static cs_error_t
object_select(struct writer *writer, const char *path)
{
	const confdb_handle_t confdb = writer->confdb;

	if (writer->is_new || !is_sibling(path, writer->path))
		writer->parent = 0;
	else if (writer->parent == 0)
		writer->parent = sole_parent_find(confdb, path);
	if (writer->parent != 0) {
		const char *name = strrchr(path, '.') + 1;
		const size_t len = strlen(name);
		cs_error_t error = child_find(confdb, writer->parent, name, len, &writer->object);

		if (error == CS_ERR_ACCESS)
			error = confdb_object_create(confdb, writer->parent, name, len,
			    &writer->object);
		if (error == CS_OK)
			return CS_OK;
		writer->parent = 0;	/* Another program may have destroyed it. */
	}
	return path_make(confdb, path, strlen(path), writer->is_new, &writer->object);
}

/* Only a binary value can contain a zero byte. */
static cs_error_t
key_set(const struct writer *writer, const char *key, const char *value, size_t len)
{
	return confdb_key_create_typed(writer->confdb, writer->object, key, value, len,
	    strlen(value) == len ? CONFDB_VALUETYPE_STRING : CONFDB_VALUETYPE_ANY);
}

static cs_error_t
key_store(struct writer *writer, const char *path, const char *key, const char *value, size_t len)
{
	const bool is_known = !writer->is_new && strcmp(path, writer->path) == 0;
	cs_error_t error;

	/* This fails if another program has destroyed the object, which is then created again. */
	if (is_known && key_set(writer, key, value, len) == CS_OK)
		return CS_OK;
	error = object_select(writer, path);
	writer->path[0] = '\0';
	if (error != CS_OK)
		return error;
	if (strlen(path) < sizeof writer->path)
		memcpy(writer->path, path, strlen(path) + 1);
	return key_set(writer, key, value, len);
}

/* `text` is "OBJECT.KEY=VALUE", and has `len` bytes before its final zero byte.  It is changed. */
static int
assign(struct writer *writer, char *text, size_t len)
{
	char *equals = strchr(text, '='), *dot = equals;
	cs_error_t error;

	while (dot != nullptr && dot > text && *dot != '.')
		dot--;
	if (equals == nullptr || dot == text || equals - dot > CONFDB_NAME_MAX) {
		fprintf(stderr, "%s: '%s' is not OBJECT.KEY=VALUE\n", PROGRAM, text);
		return EXIT_FAILURE;
	}
	*dot = *equals = '\0';
	patience_begin(PROGRAM);
	error = key_store(writer, text, dot + 1, equals + 1, len - (size_t) (equals + 1 - text));
	patience_end();
	*dot = '.';
	if (error == CS_OK) {
		setting_warn(PROGRAM, text, equals + 1);
		return EXIT_SUCCESS;
	}
	if (error == CS_ERR_ACCESS)
		fprintf(stderr, "Could not set %s (%s): the value is too long or not of the "
		    "key's type, only the daemon may change it, or this user may change nothing\n",
		    text, cs_strerror(error));
	else
		trouble_say(error, "Could not set %s", text);
	return EXIT_FAILURE;
}

int
write_key(confdb_handle_t confdb, const char *text, bool is_new)
{
	struct writer writer = { .confdb = confdb, .is_new = is_new };
	char *copy = strdup(text);
	int status;

	if (copy == nullptr) {
		fprintf(stderr, "%s: no memory\n", PROGRAM);
		return EXIT_FAILURE;
	}
	status = assign(&writer, copy, strlen(copy));
	free(copy);
	return status;
}

/* "OBJECT.KEY = VALUE" becomes "OBJECT.KEY=VALUE". */
static void
spaces_drop(char *text)
{
	char *equals = strchr(text, '='), *end = equals, *value;
	size_t len;

	if (equals == nullptr)
		return;
	while (end > text && strchr(" \t", end[-1]) != nullptr)
		end--;
	value = equals + 1 + strspn(equals + 1, " \t");
	len = strlen(value);
	*end = '=';
	memmove(end + 1, value, len);
	end[1 + len] = '\0';
}

/* Whether the line may be this tool's output for a value that begins or ends with a space.  That
 * output never has a blank before the equals sign. */
static bool
has_saved_spaces(const char *line)
{
	const char *equals = strchr(line, '=');

	if (equals == nullptr || equals == line || strchr(" \t", equals[-1]) != nullptr)
		return false;
	return equals[1] == ' ' || line[strlen(line) - 1] == ' ';
}

static bool
line_take(char *line, void *writer)
{
	char *value;

	if (has_saved_spaces(line))
		fprintf(stderr, "%s: warning: '%s' sets the value without the spaces at its ends; "
		    "use -w to keep them\n", PROGRAM, line);
	lines_trim(line);
	spaces_drop(line);
	value = strchr(line, '=');
	value = value != nullptr ? value + 1 : line + strlen(line);
	if (strcmp(value, BINARY_SHOWN) == 0)
		fprintf(stderr, "%s: warning: '%s' sets that text, and not the binary value; save "
		    "binary values with -b\n", PROGRAM, line);
	return assign(writer, line, (size_t) (value - line) + text_unescape(value)) == EXIT_SUCCESS;
}

int
load_file(confdb_handle_t confdb, const char *path, bool is_new)
{
	FILE *file = strcmp(path, "-") == 0 ? stdin : fopen(path, "re");
	struct writer writer = { .confdb = confdb, .is_new = is_new };
	bool good;

	if (file == nullptr) {
		fprintf(stderr, "%s: cannot open %s: %s\n", PROGRAM, path, strerror(errno));
		return EXIT_FAILURE;
	}
	good = lines_read(file, path, line_take, &writer);
	if (file != stdin)
		(void) fclose(file);
	return good ? EXIT_SUCCESS : EXIT_FAILURE;
}

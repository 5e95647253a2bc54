/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-objctl: reading the tree, from the daemon or from the configuration file.
 */
#include <errno.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include <corosync/util/proc.h>
#include "tools/objctl/objctl.h"
#include "tools/common/patience.h"

#define PATH_SIZE	1024u		/* of an object's full name */

static void *
must(void *memory)
{
	if (memory == nullptr) {
		fprintf(stderr, "%s: no memory\n", PROGRAM);
		exit(EXIT_FAILURE);
	}
	return memory;
}

/* Takes `data` over, which malloc() gave.  Ends the program when there is no memory. */
static void
entries_add(struct entries *entries, const char *object, const char *key,
    confdb_value_types_t type, unsigned char *data, size_t len)
{
	const size_t size = strlen(object) + strlen(key) + 2;
	struct entry *entry;

	if (entries->count == entries->size) {
		entries->size = entries->size == 0 ? 64 : 2 * entries->size;
		entries->entry = must(realloc(entries->entry,
		    entries->size * sizeof *entries->entry));
	}
	entries->found = true;
	entry = &entries->entry[entries->count++];
	*entry = (struct entry) { .object_len = strlen(object), .type = type, .data = data,
		.len = len };
	entry->name = must(malloc(size));
	(void) snprintf(entry->name, size, "%s%s%s", object, object[0] != '\0' ? "." : "", key);
}

void
entries_copy(struct entries *entries, const struct entry *entry)
{
	unsigned char *data = must(malloc(entry->len + 1));
	char object[PATH_SIZE];

	memcpy(data, entry->data, entry->len + 1);
	(void) snprintf(object, sizeof object, "%.*s", (int) entry->object_len, entry->name);
	entries_add(entries, object, entry->name + entry->object_len + 1, entry->type, data,
	    entry->len);
}

void
entries_free(struct entries *entries)
{
	for (size_t i = 0; i < entries->count; i++) {
		free(entries->entry[i].name);
		free(entries->entry[i].one_name);
		free(entries->entry[i].data);
	}
	free(entries->entry);
}

/* --- from the daemon --- */

cs_error_t
child_find(confdb_handle_t confdb, hdb_handle_t parent, const char *name, size_t len,
    hdb_handle_t *ret_object)
{
	/* This also begins the search, and saves the request of confdb_object_find_start(). */
	const cs_error_t error = confdb_object_find(confdb, parent, name, len, ret_object);

	(void) confdb_object_find_destroy(confdb, parent);
	return error;
}

size_t
section_len(confdb_handle_t confdb, hdb_handle_t parent, const char *path, size_t path_len)
{
	const char *end = path + path_len, *dot = memchr(path, '.', path_len);
	hdb_handle_t section;

	if (dot == nullptr || dot + 1 == end)
		return 0;
	dot = memchr(dot + 1, '.', (size_t) (end - dot - 1));
	path_len = (size_t) ((dot != nullptr ? dot : end) - path);
	/* No other name may have a dot. */
	return child_find(confdb, parent, path, path_len, &section) == CS_ERR_INVALID_PARAM ? 0 :
	    path_len;
}

static cs_error_t
keys_read(confdb_handle_t confdb, hdb_handle_t object, const char *path, const char *wanted,
    struct entries *entries)
{
	char key[CONFDB_NAME_MAX + 1];
	confdb_value_types_t type;
	void *value;
	size_t len;
	cs_error_t error = confdb_key_iter_start(confdb, object);

	while (error == CS_OK) {
		patience_begin(PROGRAM);	/* there may be a million keys */
		error = confdb_key_iter_typed2(confdb, object, key, &value, &len, &type);
		if (error != CS_OK)
			break;
		if (wanted == nullptr || strcmp(wanted, key) == 0)
			entries_add(entries, path, key, type, value, len);
		else
			free(value);
	}
	return error == CS_ERR_ACCESS ? CS_OK : error;	/* the end of it */
}

static cs_error_t object_read(confdb_handle_t confdb, hdb_handle_t object, const char *path,
    const char *rest, struct entries *entries);

/* Reads the section that the first two words name, if they do. */
static cs_error_t
section_read(confdb_handle_t confdb, hdb_handle_t object, const char *path, const char *rest,
    struct entries *entries)
{
	const size_t len = section_len(confdb, object, rest, strlen(rest));
	char section_path[PATH_SIZE];
	hdb_handle_t section;
	cs_error_t error = len == 0 ? CS_ERR_ACCESS :
	    child_find(confdb, object, rest, len, &section);

	if (error != CS_OK)
		return error;
	(void) snprintf(section_path, sizeof section_path, "%s%s%.*s", path,
	    path[0] != '\0' ? "." : "", (int) len, rest);
	return object_read(confdb, section, section_path, rest + len + (rest[len] == '.'), entries);
}

/* `rest` is the part of the wanted path that is still to be gone down; "": take everything. */
static cs_error_t
object_read(confdb_handle_t confdb, hdb_handle_t object, const char *path, const char *rest,
    struct entries *entries)
{
	const size_t wanted_len = strcspn(rest, ".");
	const char *behind = rest + wanted_len + (rest[wanted_len] == '.');
	char name[CONFDB_NAME_MAX + 1], child_path[PATH_SIZE];
	hdb_handle_t child;
	size_t name_len;
	cs_error_t error = CS_OK;

	entries->found |= rest[0] == '\0';
	/* The last word may be the name of a key. */
	if (rest[wanted_len] == '\0')
		error = keys_read(confdb, object, path, rest[0] == '\0' ? nullptr : rest, entries);
	if (error == CS_OK)
		error = confdb_object_iter_start(confdb, object);
	while (error == CS_OK) {
		patience_begin(PROGRAM);
		error = confdb_object_iter(confdb, object, &child, name, &name_len);
		if (error != CS_OK || (wanted_len > 0
		    && (name_len != wanted_len || memcmp(name, rest, name_len) != 0)))
			continue;
		(void) snprintf(child_path, sizeof child_path, "%s%s%s", path,
		    path[0] != '\0' ? "." : "", name);
		error = object_read(confdb, child, child_path, behind, entries);
	}
	(void) confdb_object_iter_destroy(confdb, object);
	if (error == CS_ERR_ACCESS && rest[wanted_len] != '\0')
		error = section_read(confdb, object, path, rest, entries);
	return error == CS_ERR_ACCESS ? CS_OK : error;
}

cs_error_t
tree_read(confdb_handle_t confdb, const char *path, struct entries *entries)
{
	return object_read(confdb, OBJECT_PARENT_HANDLE, "", path, entries);
}

/* --- from the configuration file --- */

/* The 1.x generation gives all sections of these names the same path. */
static void
name_fold(char *name)
{
	static const char *const lists[] = { "totem.interface.", "nodelist.node.",
		"logging.logger_subsys." };

	for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++) {
		const size_t len = strlen(lists[i]);
		const char *dot = strncmp(name, lists[i], len) == 0 ? strchr(name + len, '.') :
		    nullptr;

		if (dot != nullptr)
			memmove(name + len, dot + 1, strlen(dot + 1) + 1);
	}
}

/* A line is "NAME (TYPE) = VALUE". */
static void
line_take(char *line, struct entries *entries)
{
	char *behind = strstr(line, " ("), *value = strstr(line, ") = "), *key, *one_name;

	if (behind == nullptr || value == nullptr || value < behind)
		return;
	*behind = '\0';
	value += strlen(") = ");
	value[strcspn(value, "\n")] = '\0';
	key = strrchr(line, '.');
	if (key == nullptr)
		return;
	one_name = must(strdup(line));
	name_fold(line);
	key = strrchr(line, '.');
	*key = '\0';
	entries_add(entries, line, key + 1, CONFDB_VALUETYPE_STRING, must(strdup(value)),
	    strlen(value));
	entries->entry[entries->count - 1].one_name = one_name;
}

/* Starts "corosync --test --print", whose output can be read from `*ret_fd`.  Its messages go to
 * the file `messages`; NULL: to our stderr. */
static int
daemon_ask(FILE *messages, pid_t *ret_pid, int *ret_fd)
{
	static char program[] = "corosync", test[] = "--test", print[] = "--print";
	char *const argv[] = { program, test, print, nullptr };
	posix_spawn_file_actions_t actions;
	char path[PATH_SIZE];
	int ends[2], r;

	if (pipe(ends) < 0)
		return -errno;
	(void) posix_spawn_file_actions_init(&actions);
	(void) posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
	if (messages != nullptr)
		(void) posix_spawn_file_actions_adddup2(&actions, fileno(messages), STDERR_FILENO);
	(void) posix_spawn_file_actions_addclose(&actions, ends[0]);
	(void) posix_spawn_file_actions_addclose(&actions, ends[1]);
	/* Prefer the daemon beside this program, whose directory may not be in PATH. */
	if (!proc_path_beside(program, path, sizeof path) || access(path, X_OK) != 0)
		memcpy(path, program, sizeof program);
	r = posix_spawnp(ret_pid, path, &actions, nullptr, argv, environ);
	(void) posix_spawn_file_actions_destroy(&actions);
	(void) close(ends[1]);
	*ret_fd = ends[0];
	if (r != 0)
		(void) close(ends[0]);
	return -r;
}

/* Prints them only if they are wanted. */
static void
messages_end(FILE *messages, bool wanted)
{
	int c;

	if (messages == nullptr)
		return;
	rewind(messages);
	while (wanted && (c = getc(messages)) != EOF)
		(void) putc(c, stderr);
	(void) fclose(messages);
}

bool
tree_read_file(struct entries *entries)
{
	char *line = nullptr;
	size_t size = 0;
	FILE *file, *messages = tmpfile();
	pid_t pid;
	int fd = -1, status = -1, r = daemon_ask(messages, &pid, &fd);

	if (r < 0) {
		fprintf(stderr, "%s: no daemon runs, and the program corosync, which reads the "
		    "configuration file, does not start: %s\n", PROGRAM, strerror(-r));
		messages_end(messages, /* wanted= */ false);
		return false;
	}
	file = must(fdopen(fd, "r"));
	while (getline(&line, &size, file) >= 0)
		line_take(line, entries);
	free(line);
	(void) fclose(file);
	while (waitpid(pid, &status, 0) < 0 && errno == EINTR)
		;
	messages_end(messages, status != 0);
	if (status == 0)
		return true;
	fprintf(stderr, "%s: no daemon runs, and the configuration file is not valid\n", PROGRAM);
	return false;
}

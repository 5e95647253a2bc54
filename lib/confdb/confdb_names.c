/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <stdio.h>
#include <string.h>

#include <corosync/util/text.h>
#include "lib/confdb/confdb_names.h"

/* The configuration can contain several of these sections.  The next part of the key tells them
 * apart. */
static const struct {
	const char *prefix;
	bool numbered;
} lists[] = {
	{ "totem.interface.", true },
	{ "nodelist.node.", true },
	{ "logging.logger_subsys.", false },
};

/* Returns the length of the part that tells the objects of such a list apart, with its dot, or 0
 * for other names. */
static size_t
list_entry_len(const char *key, size_t prefix_len)
{
	const char *entry = key + prefix_len;
	const size_t len = strcspn(entry, ".");

	if (len == 0 || entry[len] != '.')
		return 0;
	for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++)
		if (strlen(lists[i].prefix) == prefix_len && text_starts(key, lists[i].prefix)
		    && (!lists[i].numbered || strspn(entry, "0123456789") == len))
			return len + 1;
	return 0;
}

/* Returns the length of a name without the number that tells objects with the same name apart.
 * The second object has "/2".  The first one has none, or "/1" if its name ends in a number. */
static size_t
name_len(const char *name, size_t len)
{
	size_t at = len;
	bool is_first;

	while (at > 0 && name[at - 1] >= '0' && name[at - 1] <= '9')
		at--;
	if (at == len || at < 2 || name[at - 1] != '/' || name[at] == '0')
		return len;
	is_first = len - at == 1 && name[at] == '1';
	return is_first && name_len(name, at - 1) == at - 1 ? len : at - 1;
}

bool
confdb_child(const char *parent, const char *key, struct confdb_object *ret_child)
{
	const size_t parent_len = strlen(parent);
	const char *name = key + parent_len;
	size_t len, prefix_len;

	if (!text_starts(key, parent) || strlen(key) >= CONFDB_PATH_SIZE)
		return false;
	len = strcspn(name, ".");
	if (name[len] != '.')
		return false;
	prefix_len = parent_len + len + 1;
	prefix_len += list_entry_len(key, prefix_len);
	memcpy(ret_child->prefix, key, prefix_len);
	ret_child->prefix[prefix_len] = '\0';
	len = name_len(name, len);
	memcpy(ret_child->name, name, len);
	ret_child->name[len] = '\0';
	return true;
}

void
confdb_object_split(const char *prefix, struct confdb_object *ret_object,
    char ret_parent[CONFDB_PATH_SIZE])
{
	char path[CONFDB_PATH_SIZE];	/* `prefix` may be a part of the result */

	memcpy(path, prefix, strlen(prefix) + 1);
	ret_parent[0] = '\0';
	while (confdb_child(ret_parent, path, ret_object) && strcmp(ret_object->prefix, path) != 0)
		memcpy(ret_parent, ret_object->prefix, strlen(ret_object->prefix) + 1);
}

bool
confdb_child_prefix(const char *parent, const char *name, unsigned int index,
    char ret_prefix[CONFDB_PATH_SIZE])
{
	const bool ends_in_number = name_len(name, strlen(name)) != strlen(name);
	int len = snprintf(ret_prefix, CONFDB_PATH_SIZE, "%s%s.", parent, name);

	if (len < 0 || (size_t) len >= CONFDB_PATH_SIZE)
		return false;
	if (strchr(name, '.') != nullptr)
		return index == 0;	/* a section of a list */
	for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++)
		if (strcmp(ret_prefix, lists[i].prefix) == 0) {
			len = snprintf(ret_prefix, CONFDB_PATH_SIZE, "%s%u.", lists[i].prefix,
			    index);
			return len > 0 && (size_t) len < CONFDB_PATH_SIZE;
		}
	if (index > 0 || ends_in_number)
		len = snprintf(ret_prefix, CONFDB_PATH_SIZE, "%s%s/%u.", parent, name, index + 1);
	return len > 0 && (size_t) len < CONFDB_PATH_SIZE;
}

bool
confdb_name_valid(const char *name)
{
	const size_t len = strlen(name);

	return len > 0 && len < CONFDB_PATH_SIZE && strchr(name, '.') == nullptr;
}

bool
confdb_name_is_section(const char *parent, const char *name)
{
	const char *dot = strchr(name, '.');
	const size_t parent_len = strlen(parent);
	char key[2 * CONFDB_PATH_SIZE];

	if (dot == nullptr || strchr(dot + 1, '.') != nullptr)
		return false;
	(void) snprintf(key, sizeof key, "%s%s.", parent, name);
	return list_entry_len(key, parent_len + (size_t) (dot + 1 - name)) > 0;
}

bool
confdb_object_is_named(const struct confdb_object *object, const char *parent, const char *name)
{
	const char *path = object->prefix + strlen(parent);
	const size_t len = strlen(name);

	if (strchr(name, '.') == nullptr)
		return strcmp(object->name, name) == 0;
	return text_starts(path, name) && strcmp(path + len, ".") == 0;
}

bool
confdb_is_from_file(const char *prefix)
{
	static const char *const sections[] = { "totem.", "nodelist.", "quorum.", "logging.",
		"uidgid.", "system.", "service.", "aisexec." };

	for (size_t i = 0; i < sizeof sections / sizeof sections[0]; i++)
		if (text_starts(prefix, sections[i]))
			return true;
	return false;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Between the files of corosync-objctl.
 */
#ifndef TOOLS_OBJCTL_H
#define TOOLS_OBJCTL_H
#include <stddef.h>

#include <corosync/confdb.h>

#define PROGRAM		"corosync-objctl"
#define CONNECTIONS	"runtime.connections"
#define BINARY_SHOWN	"**binary**(9)"	/* 9 is CONFDB_VALUETYPE_ANY */

/* A key with its full name, "runtime.connections.active"; several may have the same one. */
struct entry {
	char *name;
	char *one_name;			/* from a file: with its section, nodelist.node.0.nodeid */
	size_t object_len;		/* of the object's part of the name */
	confdb_value_types_t type;
	size_t len;
	unsigned char *data;
};

struct entries {
	struct entry *entry;
	size_t count, size;
	bool found;			/* there is such a key or object, perhaps an empty one */
};

/* Adds a copy of an entry.  Ends the program when there is no memory. */
void entries_copy(struct entries *entries, const struct entry *entry);
void entries_free(struct entries *entries);

/* All keys of the objects with this path, and of what is in them; "" is everything.  CS_OK also
 * when there are none. */
cs_error_t tree_read(confdb_handle_t confdb, const char *path, struct entries *entries);
/* The first object of that name.  CS_ERR_ACCESS: there is none. */
cs_error_t child_find(confdb_handle_t confdb, hdb_handle_t parent, const char *name, size_t len,
    hdb_handle_t *ret_object);
/* The length of the first two words of a path if they may name one section of the configuration, as
 * logger_subsys.CPG does in logging; otherwise 0. */
size_t section_len(confdb_handle_t confdb, hdb_handle_t parent, const char *path, size_t path_len);
/* The keys that the configuration file gives, without a daemon.  False after a message. */
bool tree_read_file(struct entries *entries);

void entries_print(const struct entries *entries, const char *path, bool binary, bool json);
/* Whether all characters are printable. */
bool is_text(const unsigned char *data, size_t len);
void value_print(confdb_value_types_t type, const void *data, size_t len, bool binary);
#endif

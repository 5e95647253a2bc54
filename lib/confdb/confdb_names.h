/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * How the tree of confdb lies on the store, whose keys are dotted names.  Pure functions.
 *
 * An object is the prefix of its keys; the root is "".
 *
 *	prefix				object
 *	totem.				totem
 *	totem.interface.0.		interface, in totem; so is totem.interface.1.
 *	logging.logger_subsys.CPG.	logger_subsys, in logging
 *	car.				car
 *	car/2.				another car
 *	car/2/1.			car/2
 *
 * An object that a program created and that may have no keys has the key CONFDB_MARK.
 */
#ifndef LIB_CONFDB_NAMES_H
#define LIB_CONFDB_NAMES_H
#include <stddef.h>

#define CONFDB_PATH_SIZE	256u	/* of a prefix or a key, with its zero byte */
#define CONFDB_MARK		"/"
#define CONFDB_BEHIND		"\177"	/* after a prefix: greater than all keys with it */

struct confdb_object {
	char prefix[CONFDB_PATH_SIZE];
	char name[CONFDB_PATH_SIZE];
};

/* Finds the object in `parent` (a prefix) that contains the key.  Returns false when the key
 * belongs to `parent` itself, or is outside it. */
bool confdb_child(const char *parent, const char *key, struct confdb_object *ret_child);
/* Splits a prefix into the object itself and the prefix of its parent.  The root has no parent. */
void confdb_object_split(const char *prefix, struct confdb_object *ret_object,
    char ret_parent[CONFDB_PATH_SIZE]);
/* Writes the prefix for object number `index` (from 0) of that name.  Returns false when it is too
 * long, or when there can be only one such object. */
bool confdb_child_prefix(const char *parent, const char *name, unsigned int index,
    char ret_prefix[CONFDB_PATH_SIZE]);
/* Whether an object may have this name, and a key unless it is CONFDB_MARK.  The store checks the
 * characters.  A dot would make two names of one. */
bool confdb_name_valid(const char *name);
/* Whether this names one section of a list, for example "logger_subsys.CPG" in "logging." */
bool confdb_name_is_section(const char *parent, const char *name);
/* Whether the object in `parent` has this name, or is this section of a list. */
bool confdb_object_is_named(const struct confdb_object *object, const char *parent,
    const char *name);
/* Whether the configuration file can contain such sections.  The 1.x generation shows their values
 * as text. */
bool confdb_is_from_file(const char *prefix);
#endif

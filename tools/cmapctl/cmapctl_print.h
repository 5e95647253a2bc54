/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-cmapctl's output: keys with their type and value, as text or JSON.
 */
#ifndef TOOLS_CMAPCTL_PRINT_H
#define TOOLS_CMAPCTL_PRINT_H
#include <stddef.h>

#include <corosync/cmap.h>
#include <corosync/util/json.h>

struct print {
	bool binary;			/* -b: binary values too */
	bool quiet;			/* -q: values only */
	bool json;
	size_t count;			/* keys printed so far */
	json_object *keys;		/* collected for print_end() */
};

/* False: there is no type of that name. */
bool type_parse(const char *name, cmap_value_types_t *ret_type);

/* JSON is printed after the last key. */
void print_begin(struct print *print);
void print_key(struct print *print, const char *key, cmap_value_types_t type, const void *data,
    size_t len);
void print_end(struct print *print);
/* One line for a change.  `what`: "create", "modify" or "delete". */
void print_change(const struct print *print, const char *what, const char *key,
    const struct cmap_notify_value *value);
#endif

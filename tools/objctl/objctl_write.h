/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * corosync-objctl: what changes the tree, and following changes.  Functions that return an int
 * return the exit status.
 */
#ifndef TOOLS_OBJCTL_WRITE_H
#define TOOLS_OBJCTL_WRITE_H

#include <corosync/confdb.h>

/* Waits for a daemon that starts. */
cs_error_t connect_daemon(confdb_handle_t *ret_confdb);

/* What follow() needs when the connection is made. */
extern const confdb_callbacks_t follow_callbacks;

/* Calls the visitor for each object of that path, until one call returns CS_OK.  CS_ERR_ACCESS:
 * none does.  Another error ends it, too. */
typedef cs_error_t (*object_visitor)(confdb_handle_t confdb, hdb_handle_t object, void *data);
cs_error_t objects_visit(confdb_handle_t confdb, const char *path, size_t path_len,
    object_visitor visitor, void *data);
/* `is_new`: a new object even if there is one of that name. */
int create_object(confdb_handle_t confdb, const char *path, bool is_new);
int delete_path(confdb_handle_t confdb, char *path);
/* "OBJECT.KEY=VALUE" */
int write_key(confdb_handle_t confdb, const char *text, bool is_new);
int load_file(confdb_handle_t confdb, const char *path, bool is_new);
/* Prints changes below these objects until the user quits. */
int follow(confdb_handle_t confdb, char *const *path, int count, bool binary);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Between the files of corosync-cmapctl.  Functions that return an int return the exit status.
 */
#ifndef TOOLS_CMAPCTL_H
#define TOOLS_CMAPCTL_H
#include <corosync/cmap.h>

#include "tools/cmapctl/cmapctl_print.h"

#define PROGRAM		"corosync-cmapctl"

/* `type` and `value` are text, as typed. */
int set_text(cmap_handle_t cmap, const char *key, const char *type, const char *value);
int delete_key(cmap_handle_t cmap, const char *key);
int delete_prefix(cmap_handle_t cmap, const char *prefix);
/* Each line: KEY TYPE VALUE, or ^KEY or ^^PREFIX to delete. */
int load_file(cmap_handle_t cmap, const char *path);

/* Prints changes until the user quits.  `track_type`: 0 or CMAP_TRACK_PREFIX. */
int follow(cmap_handle_t cmap, const char *const *word, int word_count, int32_t track_type,
    struct print *print);
#endif

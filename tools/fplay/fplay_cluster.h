/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Collects the records of all lives: of this machine's daemon, and over ssh of all nodes.
 */
#ifndef TOOLS_FPLAY_CLUSTER_H
#define TOOLS_FPLAY_CLUSTER_H
#include <stdio.h>

#include "tools/fplay/fplay_merge.h"

/* Adds the present life of this machine's daemon and all earlier ones with the same node id. */
void fplay_lives_add(struct fplay_merge *merge, const char *instance);
/* Writes the files to standard output, each behind a line "record BYTES alive|dead", and then the
 * fences.  False: that failed. */
[[nodiscard]] bool fplay_export(const struct fplay_merge *merge);
/* Adds the records of such an output, which is in a file.  Returns how many were usable. */
size_t fplay_import(struct fplay_merge *merge, FILE *answer, const char *host);
/* The same for a path.  False: the file has no such record. */
bool fplay_import_file(struct fplay_merge *merge, const char *path);
/* Adds the lives of all nodes of the configuration, and says on stderr which are missing.  It waits
 * for at most `seconds`.  ssh logs in as `user`, unless that is NULL.  False: it has said why there
 * is no record at all. */
bool fplay_cluster_add(struct fplay_merge *merge, const char *instance, const char *user,
    unsigned int seconds);
#endif

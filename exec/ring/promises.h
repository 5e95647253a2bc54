/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The promises of this node (exec/totem/lease.c) in a mapped file on tmpfs, so that they still bind
 * the daemon that is started after a crash.
 */
#ifndef CORE_PROMISES_H
#define CORE_PROMISES_H
#include "exec/totem/totem.h"

struct promises {
	struct totem_promises *table;	/* NULL: there is no file */
	int fd;
	char *path;
};

/* Maps the file of the daemon with this run directory.  0 or -errno. */
int promises_open(struct promises *promises, const char *run_dir);
/* Removes the file, unless a promise still lasts.  Accepts a struct of zeros. */
void promises_close(struct promises *promises);
#endif

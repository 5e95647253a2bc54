/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The promises of this node (exec/totem/lease.c) in a mapped file on tmpfs, so that they still bind
 * the daemon that is started after a crash.
 */
#ifndef CORE_PROMISES_H
#define CORE_PROMISES_H
#include <limits.h>

#include "exec/totem/totem.h"

struct promises_file {
	struct totem_promises table;
	uint64_t since_ns;		/* It has all promises from then on.  0: it is new. */
};

struct promises {
	struct promises_file *file;	/* NULL: there is none */
	uint64_t since_ns;		/* as in struct totem_config */
	bool is_blank;			/* The file is new, and the mark proved nothing. */
	int fd;
	char *path;
	char mark[PATH_MAX];
};

/* Maps the file of the daemon with these directories.  0 or -errno; `since_ns` is always set. */
int promises_open(struct promises *promises, const char *run_dir, const char *state_dir);
/* Removes the file and sets the mark, unless a promise may last.  Accepts a struct of zeros. */
void promises_close(struct promises *promises, bool ring_has_run);
#endif

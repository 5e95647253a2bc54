/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The promises of this node (exec/totem/lease.c) in a mapped file on tmpfs, so that they still bind
 * the daemon that is started after a crash.
 */
#ifndef CORE_PROMISES_H
#define CORE_PROMISES_H
#include "exec/state/holders_file.h"

struct promises_file;

struct promises {
	struct totem_promises table;	/* the ring's */
	uint64_t saved_changes;
	uint64_t since_ns;		/* as in struct totem_config */
	struct holders_file found;
	bool has_found;
	bool is_blank;			/* The file is new. */
	uint64_t id;			/* of the file */
	struct promises_file *file;	/* NULL: there is none */
	int fd;
	char *path;
};

/* Finds what the daemon before us has promised, and maps the file.  0, or -errno: there is no file,
 * but all else is valid. */
int promises_open(struct promises *promises, const char *run_dir, const char *state_dir);
/* Copies the table into the file if it has changed. */
void promises_save(struct promises *promises);
/* Removes the file, unless a promise may last.  Accepts a struct of zeros. */
void promises_close(struct promises *promises);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The files of a real directory, which one replica has locked.
 */
#ifndef REPLICA_DIRECTORY_H
#define REPLICA_DIRECTORY_H
#include "lib/replica/journal.h"

#define DIRECTORY_FILES_MAX	4

struct directory {
	struct files files;
	int fd;
	void *lock;
	uint64_t birth;			/* differs in a copy; 0: the file system does not tell */
	struct open_file {
		const char *name;	/* a static text; NULL: the place is free */
		int fd;
	} open[DIRECTORY_FILES_MAX];
};

/* Creates the path if it is missing.  Returns 0 or a negative errno; -EWOULDBLOCK: it is locked. */
int directory_open(struct directory *directory, const char *path);
/* Also after a failure of directory_open(). */
void directory_close(struct directory *directory);
#endif

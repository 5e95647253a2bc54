/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The files of a real directory, which one replica has locked.
 */
#ifndef REPLICA_DIRECTORY_H
#define REPLICA_DIRECTORY_H
#include <sys/stat.h>

#include "lib/replica/disk/journal.h"
#include "lib/replica/disk/process.h"

#define DIRECTORY_LOCK_FILE	"replica.lock"
#define DIRECTORY_FILES_MAX	6

struct directory {
	struct files files;
	const char *path;		/* absolute */
	int fd, mode;			/* of open() for the files */
	struct private_fd locked;	/* the directory again */
	void *lock;			/* a mapping that keeps the lock of the file */
	struct stat lock_status, root_status;
	uint64_t birth;			/* differs in a copy; 0: the file system does not tell */
	const char *denied;		/* the last file that it may not open; NULL: none */
	struct open_file {
		const char *name;	/* a static text; NULL: the place is free */
		int fd;
	} open[DIRECTORY_FILES_MAX];
};

/* Creates the path if it is missing.  Returns 0 or a negative errno; -EWOULDBLOCK: it is locked. */
[[nodiscard]] int directory_open(struct directory *directory, const char *path);
/* Only for reading, and without a lock. */
[[nodiscard]] int directory_peek(struct directory *directory, const char *path);
/* Also after a failure of these. */
void directory_close(struct directory *directory);
#endif

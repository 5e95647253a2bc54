/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The events of several files of the flight recorder in the order of their wall clock times.
 */
#ifndef TOOLS_FPLAY_MERGE_H
#define TOOLS_FPLAY_MERGE_H
#include "tools/fplay/fplay_file.h"

struct fplay_source {
	struct fplay_file *file;
	struct fplay_event event;	/* the next one */
	bool has_event;
};

/* An entry of Pacemaker's history. */
struct fplay_fence {
	char target[72], action[16], delegate[72], origin[72], client[72];
	uint64_t wall_ns;		/* when it ended, */
	int64_t blur_ns;		/* or up to so much later */
	bool failed;
	bool is_request;		/* only the order, with its time */
	size_t source;			/* a file of the node that has told it */
};

struct fplay_merge {		/* begins with zeros */
	struct fplay_source *source;
	size_t count;
	struct fplay_fence *fence;
	size_t fence_count;
};

/* The file belongs to `merge` now, also after an error.  0 or -errno. */
int fplay_merge_add(struct fplay_merge *merge, struct fplay_file *file);
void fplay_merge_done(struct fplay_merge *merge);
/* The next event, valid until the next call; or false at the end. */
bool fplay_merge_next(struct fplay_merge *merge, struct fplay_event *ret_event);
/* Time of the last event of all files. */
uint64_t fplay_merge_last_ns(const struct fplay_merge *merge);
/* Reads what was written meanwhile.  A daemon that was started again is followed into its new life.
 * False: there is no file left. */
bool fplay_merge_renew(struct fplay_merge *merge);
#endif

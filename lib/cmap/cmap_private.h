/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shared by the files of libcmap.
 */
#ifndef LIB_CMAP_PRIVATE_H
#define LIB_CMAP_PRIVATE_H
#include <pthread.h>
#include <sys/queue.h>

#pragma GCC visibility push(default)
#include <corosync/cmap.h>
#pragma GCC visibility pop
#include "lib/cmap/cmap_calls.h"

/* An iteration or a tracker.  It has a handle of its own, and ends at the latest with its
 * connection.  This must be the first member of its struct. */
struct cmap_part {
	LIST_ENTRY(cmap_part) link;
	struct cmap *cmap;
	struct client_handles *handles;
	uint64_t handle;
};

struct cmap {
	struct cmap_calls calls;
	pthread_mutex_t lock;		/* of what follows */
	LIST_HEAD(, cmap_part) parts;
};

struct cmap_track {
	struct cmap_part part;
	cmap_notify_fn_t notify_fn;
	void *user_data;
	alignas(8) uint64_t id;		/* the id in the daemon */
	uint32_t events;
	char key[];
};

extern struct client_handles cmap_handles;

/* Gives the part a handle, and owns the part even after an error. */
cs_error_t cmap_part_new(struct cmap *cmap, struct client_handles *handles, struct cmap_part *part);
/* Returns CS_ERR_BAD_HANDLE also when the part belongs to another connection.  The part stays in
 * use until client_handle_put(). */
cs_error_t cmap_part_use(const struct cmap *cmap, struct client_handles *handles, uint64_t handle,
    struct cmap_part **ret_part);
cs_error_t cmap_part_close(struct cmap *cmap, struct client_handles *handles, uint64_t handle);

/* Returns the tracker of an event, or NULL when it has ended.  It stays in use until
 * cmap_track_put(). */
struct cmap_track *cmap_track_use(const struct cmap *cmap, uint64_t handle);
void cmap_track_put(uint64_t handle);
/* Begins all trackers again on a new connection. */
cs_error_t cmap_tracks_restore(void *cmap);

uint32_t cmap_changes(void);
#endif

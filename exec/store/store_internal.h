/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shared by the files of the store.
 */
#ifndef CORE_STORE_INTERNAL_H
#define CORE_STORE_INTERNAL_H
#include <sys/queue.h>

#include "exec/store/store.h"
#include "exec/store/store_map.h"

#define TRACK_BUCKETS		1024u	/* a power of two */

/* A value does not change while the map and waiting reports use it together. */
struct kv_value {
	uint32_t users;
	uint32_t type;
	size_t len;
	uint8_t data[] __attribute__((counted_by(len)));
};

struct kv_tracker {
	TAILQ_ENTRY(kv_tracker) link;	/* in its bucket */
	struct kv_owner *owner;	/* NULL: the tracker has ended, and is freed after the reports */
	uint64_t id;			/* the lower half is the hash */
	uint64_t since;			/* the tracker began after the change with this number */
	uint32_t events;
	size_t len;			/* of `key` */
	char key[];
};

struct kv_pending {			/* a change that is to be reported */
	STAILQ_ENTRY(kv_pending) link;
	uint64_t number;
	uint32_t event;
	struct kv_value *old_value, *new_value;	/* NULL: none */
	char key[];
};

struct kv_tracks {
	TAILQ_HEAD(kv_bucket, kv_tracker) bucket[TRACK_BUCKETS];	/* by hash of the key */
	/* number of trackers whose keys have this length */
	uint32_t length_count[CS_STORE_KEY_MAX + 1];
	STAILQ_HEAD(, kv_pending) pending;
	uint64_t last_id, last_change;
	size_t count;
	bool reporting;			/* meanwhile trackers that end stay in their buckets */
	bool ended;			/* a tracker has ended during the reports */
};

/* store.c */
void kv_value_release(struct kv_value *value);			/* accepts NULL */
struct cs_value kv_value_lend(const struct kv_value *value);	/* NULL has no type */

/* store_track.c */
void tracks_init(struct kv_tracks *tracks);
void tracks_done(struct kv_tracks *tracks);
int tracks_add(struct kv_tracks *tracks, struct kv_owner *owner, const char *key,
    uint32_t events, uint64_t *ret_track_id);
int tracks_remove(struct kv_tracks *tracks, const struct kv_owner *owner, uint64_t track_id);
void tracks_disown(struct kv_tracks *tracks, const struct kv_owner *owner);
/* Whether this key is tracked. */
bool tracks_has(struct kv_tracks *tracks, const char *key, uint32_t event);
/* Queues a change of this key.  Returns 0 and the place for its values, which the caller must fill
 * at once, or 0 and NULL when the key is not tracked.  After -ENOMEM the caller must not change
 * the key. */
int tracks_change(struct kv_tracks *tracks, const char *key, uint32_t event,
    struct kv_pending **ret_pending);
bool tracks_report(struct kv_tracks *tracks);	/* see kv_report() */
#endif

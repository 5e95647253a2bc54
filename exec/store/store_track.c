/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Trackers, in a hash table of the texts that they compare keys with.  A changed key looks up each
 * of its own beginnings there, so the cost does not grow with the number of trackers.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/util/hash.h>
#include "exec/base/assert.h"
#include "exec/store/store_internal.h"

#define FLAGS_KNOWN	(CS_STORE_ALL_EVENTS | CS_STORE_PREFIX)

static struct kv_bucket *
bucket_of(struct kv_tracks *tracks, uint32_t hash)
{
	return &tracks->bucket[(hash ^ hash >> 16) % TRACK_BUCKETS];
}

void
tracks_init(struct kv_tracks *tracks)
{
	for (size_t i = 0; i < TRACK_BUCKETS; i++)
		TAILQ_INIT(&tracks->bucket[i]);
	STAILQ_INIT(&tracks->pending);
}

static void
pending_free(struct kv_pending *pending)
{
	kv_value_release(pending->old_value);
	kv_value_release(pending->new_value);
	free(pending);
}

void
tracks_done(struct kv_tracks *tracks)
{
	struct kv_pending *pending;
	struct kv_tracker *tracker;

	while ((pending = STAILQ_FIRST(&tracks->pending)) != nullptr) {
		STAILQ_REMOVE_HEAD(&tracks->pending, link);
		pending_free(pending);
	}
	for (size_t i = 0; i < TRACK_BUCKETS; i++)
		while ((tracker = TAILQ_FIRST(&tracks->bucket[i])) != nullptr) {
			TAILQ_REMOVE(&tracks->bucket[i], tracker, link);
			free(tracker);
		}
}

int
tracks_add(struct kv_tracks *tracks, struct kv_owner *owner, const char *key,
    uint32_t events, uint64_t *ret_track_id)
{
	size_t len = strnlen(key, CS_STORE_KEY_MAX + 1);
	uint32_t hash = HASH32_START;
	struct kv_tracker *tracker;
	struct kv_bucket *bucket;

	if (owner->changed == nullptr || len > CS_STORE_KEY_MAX || (events & ~FLAGS_KNOWN) != 0
	    || (events & CS_STORE_ALL_EVENTS) == 0)
		return -EINVAL;
	if (tracks->count == KV_TRACKERS_MAX)
		return -ENOSPC;
	tracker = malloc(sizeof *tracker + len + 1);
	if (tracker == nullptr)
		return -ENOMEM;
	for (size_t i = 0; i < len; i++)
		hash = hash32_add(hash, key[i]);
	bucket = bucket_of(tracks, hash);
	*tracker = (struct kv_tracker) { .owner = owner, .since = tracks->last_change,
	    .events = events, .len = len,
	    .id = ++tracks->last_id * TRACK_BUCKETS + (uint64_t) (bucket - tracks->bucket) };
	memcpy(tracker->key, key, len + 1);
	TAILQ_INSERT_TAIL(bucket, tracker, link);
	tracks->length_count[len]++;
	tracks->count++;
	*ret_track_id = tracker->id;
	return 0;
}

/* While changes are reported, the reporting function reads the bucket. */
static void
tracker_end(struct kv_tracks *tracks, struct kv_tracker *tracker)
{
	tracks->length_count[tracker->len]--;
	tracks->count--;
	if (tracks->reporting) {
		tracker->owner = nullptr;
		tracks->ended = true;
		return;
	}
	TAILQ_REMOVE(&tracks->bucket[tracker->id % TRACK_BUCKETS], tracker, link);
	free(tracker);
}

int
tracks_remove(struct kv_tracks *tracks, const struct kv_owner *owner, uint64_t track_id)
{
	struct kv_tracker *tracker;

	TAILQ_FOREACH(tracker, &tracks->bucket[track_id % TRACK_BUCKETS], link)
		if (tracker->id == track_id && tracker->owner == owner) {
			tracker_end(tracks, tracker);
			return 0;
		}
	return -ENOENT;
}

void
tracks_disown(struct kv_tracks *tracks, const struct kv_owner *owner)
{
	struct kv_tracker *tracker, *next;

	for (size_t i = 0; i < TRACK_BUCKETS; i++)
		for (tracker = TAILQ_FIRST(&tracks->bucket[i]); tracker != nullptr;
		    tracker = next) {
			next = TAILQ_NEXT(tracker, link);
			if (tracker->owner == owner)
				tracker_end(tracks, tracker);
		}
}

static bool
wants(const struct kv_tracker *tracker, const char *key, size_t key_len, size_t len,
    uint32_t event)
{
	return tracker->len == len && tracker->owner != nullptr && (tracker->events & event) != 0
	    && (len == key_len || (tracker->events & CS_STORE_PREFIX) != 0)
	    && memcmp(tracker->key, key, len) == 0;
}

/* Reports to all trackers of the first `len` characters. */
static void
report_length(const struct kv_pending *pending, size_t len, struct kv_bucket *bucket,
    struct cs_store_change *change)
{
	size_t key_len = strlen(pending->key);
	struct kv_tracker *tracker;

	TAILQ_FOREACH(tracker, bucket, link)
		if (tracker->since < pending->number
		    && wants(tracker, pending->key, key_len, len, pending->event)) {
			change->track_id = tracker->id;
			tracker->owner->changed(tracker->owner->instance, change);
		}
}

static void
report_change(struct kv_tracks *tracks, const struct kv_pending *pending)
{
	struct cs_store_change change = { .size = sizeof change, .event = pending->event,
	    .key = pending->key, .old_value = kv_value_lend(pending->old_value),
	    .new_value = kv_value_lend(pending->new_value) };
	uint32_t hash = HASH32_START;

	for (size_t len = 0;; len++) {
		if (tracks->length_count[len] > 0)
			report_length(pending, len, bucket_of(tracks, hash), &change);
		if (pending->key[len] == '\0')
			break;
		hash = hash32_add(hash, pending->key[len]);
	}
}

static void
ended_free(struct kv_tracks *tracks)
{
	struct kv_tracker *tracker, *next;

	if (!tracks->ended)
		return;
	tracks->ended = false;
	for (size_t i = 0; i < TRACK_BUCKETS; i++)
		for (tracker = TAILQ_FIRST(&tracks->bucket[i]); tracker != nullptr;
		    tracker = next) {
			next = TAILQ_NEXT(tracker, link);
			if (tracker->owner != nullptr)
				continue;
			TAILQ_REMOVE(&tracks->bucket[i], tracker, link);
			free(tracker);
		}
}

bool
tracks_report(struct kv_tracks *tracks)
{
	uint64_t last = tracks->last_change;
	struct kv_pending *pending;

	cs_assert(!tracks->reporting);
	if (STAILQ_EMPTY(&tracks->pending) && !tracks->ended)
		return false;
	tracks->reporting = true;
	while ((pending = STAILQ_FIRST(&tracks->pending)) != nullptr && pending->number <= last) {
		STAILQ_REMOVE_HEAD(&tracks->pending, link);
		report_change(tracks, pending);
		pending_free(pending);
	}
	tracks->reporting = false;
	ended_free(tracks);
	return !STAILQ_EMPTY(&tracks->pending);
}

bool
tracks_has(struct kv_tracks *tracks, const char *key, uint32_t event)
{
	const struct kv_tracker *tracker;
	size_t key_len = strlen(key);
	uint32_t hash = HASH32_START;

	if (tracks->count == 0)
		return false;
	for (size_t len = 0; len <= key_len; len++) {
		if (tracks->length_count[len] > 0)
			TAILQ_FOREACH(tracker, bucket_of(tracks, hash), link)
				if (wants(tracker, key, key_len, len, event))
					return true;
		hash = hash32_add(hash, key[len]);
	}
	return false;
}

int
tracks_change(struct kv_tracks *tracks, const char *key, uint32_t event,
    struct kv_pending **ret_pending)
{
	size_t len = strlen(key);
	struct kv_pending *pending;

	*ret_pending = nullptr;
	if (!tracks_has(tracks, key, event))
		return 0;
	pending = malloc(sizeof *pending + len + 1);
	if (pending == nullptr)
		return -ENOMEM;
	*pending = (struct kv_pending) { .number = ++tracks->last_change, .event = event };
	memcpy(pending->key, key, len + 1);
	STAILQ_INSERT_TAIL(&tracks->pending, pending, link);
	*ret_pending = pending;
	return 0;
}

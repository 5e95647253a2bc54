/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Which client follows which keys, and the events for them.  The store reports each change.  Only
 * modifications of statistics, which nobody reports, are looked for once a second.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/ipc/ring.h>
#include <corosync/util/units.h>
#include "exec/engines/cmap/cmap_engine.h"

#define HASH_SIZE_FIRST		64u
#define POLL_NS			SEC_NS

static struct cmap_trackers *
hash_slot(const struct cmap *cmap, uint64_t id)
{
	return &cmap->hash[(id * UINT64_C(0x9e3779b97f4a7c15) >> 32) & (cmap->hash_size - 1)];
}

int
cmap_trackers_init(struct cmap *cmap)
{
	cmap->hash = calloc(HASH_SIZE_FIRST, sizeof *cmap->hash);
	if (cmap->hash == nullptr)
		return -ENOMEM;
	cmap->hash_size = HASH_SIZE_FIRST;
	LIST_INIT(&cmap->polled);
	return 0;
}

static void
hash_grow(struct cmap *cmap)
{
	struct cmap_trackers *old = cmap->hash;
	const size_t old_size = cmap->hash_size;
	struct cmap_tracker *tracker;

	cmap->hash = calloc(2 * old_size, sizeof *cmap->hash);
	if (cmap->hash == nullptr) {
		cmap->hash = old;	/* the old table still works, but more slowly */
		return;
	}
	cmap->hash_size = 2 * old_size;
	for (size_t i = 0; i < old_size; i++)
		while ((tracker = LIST_FIRST(&old[i])) != nullptr) {
			LIST_REMOVE(tracker, same_hash);
			LIST_INSERT_HEAD(hash_slot(cmap, tracker->id), tracker, same_hash);
		}
	free(old);
}

static struct cmap_tracker *
tracker_find(const struct cmap *cmap, uint64_t id)
{
	struct cmap_tracker *tracker;

	LIST_FOREACH(tracker, hash_slot(cmap, id), same_hash)
		if (tracker->id == id)
			return tracker;
	return nullptr;
}

static void
tracker_free(struct cmap *cmap, struct cmap_tracker *tracker)
{
	(void) cmap->store->untrack(cmap->host, tracker->id);
	LIST_REMOVE(tracker, of_client);
	LIST_REMOVE(tracker, same_hash);
	if (tracker->key != nullptr)
		LIST_REMOVE(tracker, polled);
	tracker->client->tracker_count--;
	cmap->tracker_count--;
	free(tracker->key);
	free(tracker);
}

void
cmap_trackers_close(struct cmap *cmap, struct cmap_client *client)
{
	while (!LIST_EMPTY(&client->trackers))
		tracker_free(cmap, LIST_FIRST(&client->trackers));
}

/* --- events --- */

/* Appends the parts of an event, with zeros for their alignment. */
static int
change_send(struct cmap *cmap, const struct cmap_tracker *tracker, uint32_t event,
    const char *key, const struct cs_value *new_value, const struct cs_value *old_value)
{
	static const uint8_t zeros[8];
	const struct cmap_wire_change change = {
		.cookie = tracker->cookie, .event = event, .key_len = (uint32_t) strlen(key),
		.new_type = new_value->type, .new_len = (uint32_t) new_value->len,
		.old_type = old_value->type, .old_len = (uint32_t) old_value->len,
	};
	const void *part[] = { &change, key, new_value->data, old_value->data };
	const uint32_t len[] = { sizeof change, change.key_len + 1, change.new_len,
		change.old_len };
	struct iovec iov[2 * sizeof len / sizeof len[0]];
	size_t count = 0;

	for (size_t i = 0; i < sizeof len / sizeof len[0]; i++) {
		iov[count++] = ipc_iov(part[i], len[i]);
		iov[count++] = ipc_iov(zeros, cmap_wire_fill(len[i], sizeof zeros) - len[i]);
	}
	return cmap->ops->event(cmap->host, tracker->client->conn, CMAP_EVENT_CHANGE, iov, count);
}

void
cmap_changed(void *instance, const struct cs_store_change *change)
{
	struct cmap *cmap = instance;
	const struct cmap_tracker *tracker = tracker_find(cmap, change->track_id);
	struct cs_value new_value = change->new_value, old_value = change->old_value;

	if (tracker == nullptr || !cmap_map_has(tracker->map, change->key))
		return;
	if (change_send(cmap, tracker, change->event, change->key, &new_value, &old_value) !=
	    -EMSGSIZE)
		return;
	/* Only an engine can store such long values, so the client must request them. */
	new_value.len = old_value.len = 0;
	(void) change_send(cmap, tracker, change->event, change->key, &new_value, &old_value);
}

/* --- modifications of statistics --- */

static void
last_keep(struct cmap_tracker *tracker, const struct cs_value *value)
{
	const size_t len = value->len < sizeof tracker->last ? value->len : sizeof tracker->last;

	tracker->last_type = value->type;
	tracker->last_len = (uint32_t) len;
	if (len > 0)
		memcpy(tracker->last, value->data, len);
}

static void
tracker_look(struct cmap *cmap, struct cmap_tracker *tracker)
{
	struct cmap_tracker before = *tracker;
	struct cs_value value, old = { .type = before.last_type, .data = before.last,
		.len = before.last_len };

	if (cmap->store->get(cmap->host, tracker->key, &value) < 0) {
		tracker->last_type = CS_VALUE_NONE;
		return;
	}
	last_keep(tracker, &value);
	/* The store reports new keys, so this function skips them. */
	if (old.type == CS_VALUE_NONE || (old.type == value.type && old.len == tracker->last_len
	    && memcmp(old.data, tracker->last, old.len) == 0))
		return;
	(void) change_send(cmap, tracker, CMAP_TRACK_MODIFY, tracker->key, &value, &old);
}

void
cmap_expire(void *instance)
{
	struct cmap *cmap = instance;
	struct cmap_tracker *tracker;

	LIST_FOREACH(tracker, &cmap->polled, polled)
		tracker_look(cmap, tracker);
	cmap_begun_retry(cmap);
	if (!LIST_EMPTY(&cmap->polled))
		cmap->ops->timer(cmap->host, cmap->ops->now_ns(cmap->host) + POLL_NS);
}

static int
poll_begin(struct cmap *cmap, struct cmap_tracker *tracker, const char *key)
{
	struct cs_value value;

	tracker->key = strdup(key);
	if (tracker->key == nullptr)
		return -ENOMEM;
	if (cmap->store->get(cmap->host, key, &value) == 0)
		last_keep(tracker, &value);
	if (LIST_EMPTY(&cmap->polled))
		cmap->ops->timer(cmap->host, cmap->ops->now_ns(cmap->host) + POLL_NS);
	LIST_INSERT_HEAD(&cmap->polled, tracker, polled);
	return 0;
}

/* --- calls --- */

/* Returns the events that the store must report.  For statistics it can report only new and deleted
 * keys. */
static int
tracker_begin(struct cmap *cmap, struct cmap_tracker *tracker, const struct cmap_ask *ask)
{
	const uint32_t events = ask->head.argument;
	int r;

	/* no key has this name, so there will be no event */
	if ((events & CS_STORE_ALL_EVENTS) == 0)
		return cmap->store->track(cmap->host, "", CS_STORE_DELETE, &tracker->id);
	r = cmap->store->track(cmap->host, ask->key, events, &tracker->id);
	if (r == 0 && ask->head.map == CMAP_MAP_STATS && (events & CMAP_TRACK_MODIFY) != 0
	    && (events & CMAP_TRACK_PREFIX) == 0) {
		r = poll_begin(cmap, tracker, ask->key);
		if (r < 0)
			(void) cmap->store->untrack(cmap->host, tracker->id);
	}
	return r;
}

static cs_error_t
track_check(const struct cmap_client *client, const struct cmap_ask *ask)
{
	const uint32_t all = CMAP_TRACK_ADD | CMAP_TRACK_DELETE | CMAP_TRACK_MODIFY |
	    CMAP_TRACK_PREFIX;

	if ((ask->head.argument & ~all) != 0 || ask->rest_len != sizeof(uint64_t))
		return CS_ERR_INVALID_PARAM;
	if (ask->head.map == CMAP_MAP_STATS && (ask->head.argument & CMAP_TRACK_PREFIX) != 0
	    && (ask->head.argument & (CMAP_TRACK_ADD | CMAP_TRACK_DELETE)) == 0)
		return CS_ERR_NOT_SUPPORTED;
	return client->tracker_count < CMAP_TRACKERS_MAX ? CS_OK : CS_ERR_NO_RESOURCES;
}

void
cmap_request_track(struct cmap *cmap, struct cmap_client *client, const struct cmap_ask *ask)
{
	struct cmap_wire_tracked reply = { .error = CS_OK };
	cs_error_t error = track_check(client, ask);
	struct cmap_tracker *tracker;
	int r;

	if (error != CS_OK) {
		cmap_reply_error(cmap, client->conn, error);
		return;
	}
	tracker = calloc(1, sizeof *tracker);
	r = tracker == nullptr ? -ENOMEM : tracker_begin(cmap, tracker, ask);
	if (r < 0) {
		free(tracker);
		cmap_reply_error(cmap, client->conn, cmap_error(r));
		return;
	}
	tracker->client = client;
	tracker->map = ask->head.map;
	memcpy(&tracker->cookie, ask->rest, sizeof tracker->cookie);
	if (cmap->tracker_count >= cmap->hash_size)
		hash_grow(cmap);
	LIST_INSERT_HEAD(hash_slot(cmap, tracker->id), tracker, same_hash);
	LIST_INSERT_HEAD(&client->trackers, tracker, of_client);
	client->tracker_count++;
	cmap->tracker_count++;
	reply.id = tracker->id;
	cmap->ops->reply(cmap->host, client->conn, &reply, sizeof reply);
}

void
cmap_request_untrack(struct cmap *cmap, struct cmap_client *client, const struct cmap_ask *ask)
{
	struct cmap_tracker *tracker = nullptr;
	uint64_t id;

	if (ask->rest_len == sizeof id) {
		memcpy(&id, ask->rest, sizeof id);
		tracker = tracker_find(cmap, id);
	}
	if (tracker == nullptr || tracker->client != client) {
		cmap_reply_error(cmap, client->conn, CS_ERR_NOT_EXIST);
		return;
	}
	tracker_free(cmap, tracker);
	cmap_reply_error(cmap, client->conn, CS_OK);
}

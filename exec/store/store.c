/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/util/integer.h>
#include <corosync/util/text.h>
#include "exec/base/assert.h"
#include "exec/log/recorder.h"
#include "exec/store/store_internal.h"

#define BLOCK_BYTES	16u	/* malloc() needs these bytes itself for each block */
#define BRANCH_BYTES	40u	/* memory of the map for each key but one */

struct kv_entry {
	struct map_entry entry;		/* must be the first member, see entry_of() */
	struct kv_value *value;
	size_t client_bytes;		/* 0: the daemon wrote the key last */
	char key[];
};

struct kv_range {			/* the keys that an owner computes */
	struct kv_owner *owner;
	const struct cs_provider *provider;
	char prefix[CS_STORE_KEY_MAX + 1];
};

struct kv {
	struct map map;
	struct kv_tracks tracks;
	struct kv_range ranges[KV_PROVIDERS_MAX];	/* in ascending order without overlaps */
	size_t range_count;
	struct kv_protection {		/* against clients */
		enum kv_protected { KV_PREFIX, KV_KEY, KV_KEY_KEPT } kind;
		char key[CS_STORE_KEY_MAX + 1];
	} protected[KV_PROTECTED_MAX];
	size_t protected_count;
	size_t client_bytes_max;
	struct kv_stats stats;
	char next_key[CS_STORE_KEY_MAX + 1];	/* kv_next() returns a pointer to it */
};

static struct kv_entry *
entry_of(struct map_entry *entry)
{
	return (struct kv_entry *) (void *) entry;	/* its first member */
}

/* ---- values ---- */

static struct kv_value *
kv_value_use(struct kv_value *value)
{
	if (value != nullptr)
		value->users++;
	return value;
}

void
kv_value_release(struct kv_value *value)
{
	if (value != nullptr && --value->users == 0)
		free(value);
}

static size_t
number_bytes(uint32_t type)
{
	return type == CS_VALUE_FLOAT ? sizeof(float) : type == CS_VALUE_DOUBLE ? sizeof(double)
	    : integer_size(type);
}

/* Whether the length is valid for the type.  A string ends at its first zero byte, or has none. */
static bool
value_is_valid(const struct cs_value *value, size_t *ret_len)
{
	*ret_len = value->len;
	if (value->len > CS_STORE_VALUE_MAX || (value->data == nullptr && value->len > 0))
		return false;
	if (value->type == CS_VALUE_STRING) {
		*ret_len = value->len == 0 ? 1 : strnlen(value->data, value->len) + 1;
		return true;
	}
	if (value->type == CS_VALUE_BINARY)
		return true;
	return value->len > 0 && value->len == number_bytes(value->type);
}

/* Returns 0, -EINVAL or -ENOMEM. */
static int
value_new(const struct cs_value *from, struct kv_value **ret_value)
{
	struct kv_value *value;
	size_t len, given;

	if (!value_is_valid(from, &len))
		return -EINVAL;
	value = malloc(sizeof *value + len);
	if (value == nullptr)
		return -ENOMEM;
	*value = (struct kv_value) { .users = 1, .type = from->type, .len = len };
	given = len < from->len ? len : from->len;
	if (given > 0)
		memcpy(value->data, from->data, given);
	if (value->type == CS_VALUE_STRING)
		value->data[len - 1] = '\0';
	*ret_value = value;
	return 0;
}

static bool
value_is_equal(const struct kv_value *a, const struct kv_value *b)
{
	return a->type == b->type && a->len == b->len && memcmp(a->data, b->data, a->len) == 0;
}

struct cs_value
kv_value_lend(const struct kv_value *value)
{
	return value == nullptr ? (struct cs_value) { CS_VALUE_NONE, "", 0 }
	    : (struct cs_value) { value->type, value->data, value->len };
}

/* ---- who may write what ---- */

static bool
key_is_valid(const char *key)
{
	size_t len = strspn(key, "abcdefghijklmnopqrstuvwxyz" "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
	    "0123456789" "._-/:");

	return len >= CS_STORE_KEY_MIN && len <= CS_STORE_KEY_MAX && key[len] == '\0';
}

static bool
is_protected(const struct kv *store, const char *key, bool removing)
{
	/* Of the node list, the quorum provider follows the votes. */
	if (text_starts(key, "nodelist.node.") && strcmp(strrchr(key, '.'), ".quorum_votes") == 0)
		return false;
	for (size_t i = 0; i < store->protected_count; i++) {
		const struct kv_protection *p = &store->protected[i];

		if (p->kind == KV_PREFIX ? text_starts(key, p->key)
		    : (p->kind == KV_KEY || removing) && strcmp(key, p->key) == 0)
			return true;
	}
	return false;
}

static const struct kv_range *
range_find(const struct kv *store, const char *key)
{
	for (size_t i = 0; i < store->range_count; i++)
		if (text_starts(key, store->ranges[i].prefix))
			return &store->ranges[i];
	return nullptr;
}

/* The bytes that a key counts towards the limit of clients. */
static size_t
cost(const char *key, const struct kv_value *value)
{
	return sizeof(struct kv_entry) + strlen(key) + 1 + sizeof *value + value->len
	    + 2 * BLOCK_BYTES + BRANCH_BYTES;
}

/* ---- changes ---- */

/* Queues the report of a change.  Returns 0 or -ENOMEM. */
static int
change_queue(struct kv *store, const char *key, uint32_t event, struct kv_value *old_value,
    struct kv_value *new_value)
{
	const uint64_t value[CS_RECORD_VALUES] = { event, recorder_client() };
	struct kv_pending *pending;
	int r = tracks_change(&store->tracks, key, event, &pending);

	/* The name only: values can be secrets. */
	recorder_text(value[1] != 0 ? SITE_KEY_OF_CLIENT : SITE_KEY, 0, value, key, strlen(key));
	if (r < 0 || pending == nullptr)
		return r;
	pending->old_value = kv_value_use(old_value);
	pending->new_value = kv_value_use(new_value);
	return 0;
}

static void
entry_charge(struct kv *store, struct kv_entry *entry, size_t client_bytes)
{
	cs_assert(store->stats.client_bytes >= entry->client_bytes);
	store->stats.client_bytes += client_bytes - entry->client_bytes;
	entry->client_bytes = client_bytes;
}

/* Returns 0 or -ENOMEM. */
static int
entry_add(struct kv *store, const char *key, struct kv_value *value, size_t client_bytes)
{
	size_t size = strlen(key) + 1;
	struct kv_entry *entry = malloc(sizeof *entry + size);
	int r;

	if (entry == nullptr)
		return -ENOMEM;
	*entry = (struct kv_entry) { .entry.key = entry->key };
	memcpy(entry->key, key, size);
	r = map_add(&store->map, &entry->entry);
	if (r == 0) {
		r = change_queue(store, key, CS_STORE_ADD, nullptr, value);
		if (r < 0)
			map_remove(&store->map, &entry->entry);
	}
	if (r < 0) {
		free(entry);
		return r;
	}
	entry->value = kv_value_use(value);
	entry_charge(store, entry, client_bytes);
	return 0;
}

/* Returns 0 or -ENOMEM. */
static int
entry_replace(struct kv *store, struct kv_entry *entry, struct kv_value *value,
    size_t client_bytes)
{
	int r;

	if (value_is_equal(entry->value, value))
		return 0;
	r = change_queue(store, entry->key, CS_STORE_MODIFY, entry->value, value);
	if (r < 0)
		return r;
	kv_value_release(entry->value);
	entry->value = kv_value_use(value);
	entry_charge(store, entry, client_bytes);
	return 0;
}

static int
computed_get(const struct kv_range *range, const char *key, struct cs_value *ret_value)
{
	return range->owner->starting ? -ENOENT
	    : range->provider->get(range->owner->instance, key, ret_value);
}

/* Whether the daemon stores the key itself, although a provider computes other keys with that
 * prefix. */
static bool
is_computed(const struct kv_range *range, const char *key)
{
	struct cs_value value;

	return computed_get(range, key, &value) == 0;
}

static int
computed_set(const struct kv_range *range, enum kv_writer writer, const char *key,
    const struct cs_value *value)
{
	if (writer == KV_DAEMON || range->provider->set == nullptr)
		return -EACCES;
	return range->provider->set(range->owner->instance, key, value);
}

int
kv_set(struct kv *store, enum kv_writer writer, const char *key,
    const struct cs_value *from)
{
	size_t client_bytes = 0, present_bytes = 0;
	const struct kv_range *range;
	struct map_entry *present;
	struct kv_value *value;
	int r;

	if (!key_is_valid(key))
		return -ENAMETOOLONG;
	present = map_find(&store->map, key);
	range = present == nullptr ? range_find(store, key) : nullptr;
	if (range != nullptr && (writer == KV_CLIENT || is_computed(range, key)))
		return computed_set(range, writer, key, from);
	/* With a value that has no type, a client asks whether it may remove the key. */
	if (writer == KV_CLIENT
	    && is_protected(store, key, /* removing= */ from->type == CS_VALUE_NONE))
		return -EACCES;
	r = value_new(from, &value);
	if (r < 0)
		return r;
	if (writer == KV_CLIENT) {
		client_bytes = cost(key, value);
		present_bytes = present == nullptr ? 0 : entry_of(present)->client_bytes;
		if (store->stats.client_bytes - present_bytes + client_bytes
		    > store->client_bytes_max) {
			kv_value_release(value);
			return -ENOSPC;
		}
	}
	r = present == nullptr ? entry_add(store, key, value, client_bytes)
	    : entry_replace(store, entry_of(present), value, client_bytes);
	kv_value_release(value);
	return r;
}

int
kv_remove(struct kv *store, enum kv_writer writer, const char *key)
{
	struct map_entry *present = map_find(&store->map, key);
	struct kv_entry *entry;
	int r;

	if (present == nullptr)
		return range_find(store, key) == nullptr ? -ENOENT : -EACCES;
	if (writer == KV_CLIENT && is_protected(store, key, /* removing= */ true))
		return -EACCES;
	entry = entry_of(present);
	r = change_queue(store, key, CS_STORE_DELETE, entry->value, nullptr);
	if (r < 0)
		return r;
	entry_charge(store, entry, 0);
	map_remove(&store->map, present);
	kv_value_release(entry->value);
	free(entry);
	return 0;
}

void
kv_remove_all(struct kv *store, const char *prefix)
{
	struct map_entry *entry = map_after(&store->map, prefix, /* equal= */ true);

	while (entry != nullptr && text_starts(entry->key, prefix)) {
		char key[CS_STORE_KEY_MAX + 1];

		memcpy(key, entry->key, strlen(entry->key) + 1);
		(void) kv_remove(store, KV_DAEMON, key);
		entry = map_after(&store->map, key, /* equal= */ false);
	}
}

/* ---- reading ---- */

int
kv_get(struct kv *store, const char *key, struct cs_value *ret_value)
{
	const struct kv_range *range;
	struct map_entry *entry = map_find(&store->map, key);

	if (entry != nullptr) {
		*ret_value = kv_value_lend(entry_of(entry)->value);
		return 0;
	}
	range = range_find(store, key);
	return range == nullptr ? -ENOENT : computed_get(range, key, ret_value);
}

/* Writes a text that is less than `prefix`, and greater than all keys before it.  No key contains a
 * character as great as the last one here. */
static void
just_before(const char *prefix, char text[CS_STORE_KEY_MAX + 2])
{
	size_t len = strnlen(prefix, CS_STORE_KEY_MAX);

	memcpy(text, prefix, len);
	if (len > 0) {
		text[len - 1]--;
		text[len++] = '\x7f';
	}
	text[len] = '\0';
}

/* Finds the first computed key after `after` that begins with `prefix` and is less than `limit`. */
static bool
range_next(const struct kv_range *range, const char *prefix, const char *after,
    const char *limit, const char **ret_key, struct cs_value *ret_value)
{
	const char *narrow = strlen(prefix) > strlen(range->prefix) ? prefix : range->prefix;
	char start[CS_STORE_KEY_MAX + 2];
	struct cs_value value;
	const char *key;

	if (range->owner->starting || !text_starts(narrow, prefix)
	    || !text_starts(narrow, range->prefix)
	    || (limit != nullptr && strcmp(limit, narrow) < 0)
	    || (strcmp(after, narrow) > 0 && !text_starts(after, narrow)))
		return false;
	if (strcmp(after, narrow) < 0) {
		just_before(narrow, start);
		after = start;
	}
	if (range->provider->next(range->owner->instance, after, &key, &value) < 0
	    || !text_starts(key, prefix) || (limit != nullptr && strcmp(limit, key) < 0))
		return false;
	*ret_key = key;
	*ret_value = value;
	return true;
}

int
kv_next(struct kv *store, const char *prefix, const char *after, const char **ret_key,
    struct cs_value *ret_value)
{
	bool begun = strcmp(after, prefix) >= 0 && after[0] != '\0';
	struct map_entry *entry = map_after(&store->map, begun ? after : prefix, !begun);
	const char *key = nullptr;

	if (entry != nullptr && text_starts(entry->key, prefix)) {
		key = entry->key;
		*ret_value = kv_value_lend(entry_of(entry)->value);
	}
	for (size_t i = 0; i < store->range_count; i++)
		if (range_next(&store->ranges[i], prefix, after, key, &key, ret_value))
			break;
	if (key == nullptr)
		return -ENOENT;
	/* `after` may point to the key that the last call returned */
	memmove(store->next_key, key, strlen(key) + 1);
	*ret_key = store->next_key;
	return 0;
}

/* ---- owners ---- */

static int
protect(struct kv *store, enum kv_protected kind, const char *key)
{
	struct kv_protection *p = store->protected;
	const struct kv_protection *end = p + store->protected_count;

	/* An engine asks for the same each time that it is loaded. */
	for (; p < end; p++)
		if (p->kind == kind && strcmp(p->key, key) == 0)
			return 0;
	if (store->protected_count == KV_PROTECTED_MAX || strlen(key) > CS_STORE_KEY_MAX)
		return -ENOMEM;
	store->protected_count++;
	p->kind = kind;
	memcpy(p->key, key, strlen(key) + 1);
	return 0;
}

int
kv_protect(struct kv *store, const char *prefix)
{
	return protect(store, KV_PREFIX, prefix);
}

int
kv_protect_key(struct kv *store, const char *key, bool keep_only)
{
	return protect(store, keep_only ? KV_KEY_KEPT : KV_KEY, key);
}

int
kv_provide(struct kv *store, struct kv_owner *owner, const char *prefix,
    const struct cs_provider *provider)
{
	struct map_entry *entry = map_after(&store->map, prefix, /* equal= */ true);
	struct kv_range *range = store->ranges;
	size_t behind;

	if (strlen(prefix) > CS_STORE_KEY_MAX || prefix[0] == '\0')
		return -EINVAL;
	if (entry != nullptr && text_starts(entry->key, prefix))
		return -EEXIST;
	for (size_t i = 0; i < store->range_count; i++)
		if (text_starts(store->ranges[i].prefix, prefix)
		    || text_starts(prefix, store->ranges[i].prefix))
			return -EEXIST;
	if (store->range_count == KV_PROVIDERS_MAX)
		return -ENOSPC;
	for (behind = store->range_count; behind > 0 && strcmp(range->prefix, prefix) < 0; behind--)
		range++;
	memmove(range + 1, range, behind * sizeof *range);
	*range = (struct kv_range) { .owner = owner, .provider = provider };
	memcpy(range->prefix, prefix, strlen(prefix) + 1);
	store->range_count++;
	return 0;
}

bool
kv_is_tracked(struct kv *store, const char *key, uint32_t event)
{
	return tracks_has(&store->tracks, key, event);
}

void
kv_appeared(struct kv *store, const char *key, const struct cs_value *from, bool gone)
{
	uint32_t event = gone ? CS_STORE_DELETE : CS_STORE_ADD;
	struct kv_value *value;

	if (!tracks_has(&store->tracks, key, event) || value_new(from, &value) < 0)
		return;
	/* Without memory the trackers miss an event, as they do when they are too slow. */
	(void) change_queue(store, key, event, gone ? value : nullptr, gone ? nullptr : value);
	kv_value_release(value);
}

int
kv_track(struct kv *store, struct kv_owner *owner, const char *key, uint32_t events,
    uint64_t *ret_track_id)
{
	return tracks_add(&store->tracks, owner, key, events, ret_track_id);
}

int
kv_untrack(struct kv *store, const struct kv_owner *owner, uint64_t track_id)
{
	return tracks_remove(&store->tracks, owner, track_id);
}

void
kv_disown(struct kv *store, const struct kv_owner *owner)
{
	size_t kept = 0;

	tracks_disown(&store->tracks, owner);
	for (size_t i = 0; i < store->range_count; i++)
		if (store->ranges[i].owner != owner)
			store->ranges[kept++] = store->ranges[i];
	store->range_count = kept;
}

bool
kv_report(struct kv *store)
{
	return tracks_report(&store->tracks);
}

const struct kv_stats *
kv_stats(struct kv *store)
{
	store->stats.keys = store->map.count;
	store->stats.trackers = store->tracks.count;
	store->stats.changes = store->tracks.last_change;
	return &store->stats;
}

/* ---- the whole store ---- */

struct kv *
kv_new(size_t client_bytes_max)
{
	struct kv *store = calloc(1, sizeof *store);

	if (store == nullptr)
		return nullptr;
	store->client_bytes_max = client_bytes_max;
	tracks_init(&store->tracks);
	return store;
}

struct kv *
kv_free(struct kv *store)
{
	struct map_entry *entry;

	if (store == nullptr)
		return nullptr;
	tracks_done(&store->tracks);
	while ((entry = map_after(&store->map, "", /* equal= */ true)) != nullptr) {
		map_remove(&store->map, entry);
		kv_value_release(entry_of(entry)->value);
		free(entry_of(entry));
	}
	free(store);
	return nullptr;
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The store of keys and values behind <corosync/engine/store.h>, whose rules for keys, values,
 * memory and errors apply here.  Pure: no I/O, no clock.
 *
 *	store.c		values, limits, and the one order of stored and computed keys
 *	store_map.c	the ordered map
 *	store_track.c	who wants to hear of which key, and the changes that are to be reported
 */
#ifndef CORE_STORE_H
#define CORE_STORE_H
#include <stddef.h>
#include <stdint.h>

#include <corosync/engine/store.h>

#define KV_CLIENT_BYTES_MAX	((size_t) 512 * 1024 * 1024)	/* a million keys need 200 MiB */
#define KV_TRACKERS_MAX	65536u
#define KV_PROVIDERS_MAX	32u
#define KV_PROTECTED_MAX	192u

struct kv;

/* An engine, or a part of the daemon, that tracks or computes keys.  It must call kv_disown()
 * before it ends. */
struct kv_owner {
	void *instance;		/* first argument of changed() and of the provider's functions */
	void (*changed)(void *instance, const struct cs_store_change *change);	/* may be NULL */
	bool starting;		/* it has no instance yet, so its provider cannot be asked */
};

/* The writer of a key.  Read-only keys and the limit in bytes apply only to clients. */
enum kv_writer { KV_DAEMON, KV_CLIENT };

struct kv_stats {
	size_t keys;			/* without computed ones */
	size_t client_bytes;		/* keys that clients wrote last, with their overhead */
	size_t trackers;
	uint64_t changes;		/* changes that were reported or will be */
};

/* Returns NULL when there is no memory. */
struct kv *kv_new(size_t client_bytes_max);
struct kv *kv_free(struct kv *store);	/* accepts NULL; returns NULL */

int kv_get(struct kv *store, const char *key, struct cs_value *ret_value);
int kv_set(struct kv *store, enum kv_writer writer, const char *key,
    const struct cs_value *value);
int kv_remove(struct kv *store, enum kv_writer writer, const char *key);
int kv_next(struct kv *store, const char *prefix, const char *after, const char **ret_key,
    struct cs_value *ret_value);
/* Removes all stored keys that begin with `prefix`, as the daemon. */
void kv_remove_all(struct kv *store, const char *prefix);
int kv_protect(struct kv *store, const char *prefix);
/* The same for this key alone.  With `keep_only`, clients can change the key but not remove it. */
int kv_protect_key(struct kv *store, const char *key, bool keep_only);
int kv_provide(struct kv *store, struct kv_owner *owner, const char *prefix,
    const struct cs_provider *provider);
int kv_track(struct kv *store, struct kv_owner *owner, const char *key, uint32_t events,
    uint64_t *ret_track_id);
int kv_untrack(struct kv *store, const struct kv_owner *owner, uint64_t track_id);
bool kv_is_tracked(struct kv *store, const char *key, uint32_t event);
void kv_appeared(struct kv *store, const char *key, const struct cs_value *value, bool gone);
/* Ends all trackers and providers of this owner. */
void kv_disown(struct kv *store, const struct kv_owner *owner);

/* Calls changed() for all changes up to now.  Returns true when the callbacks made new changes. */
bool kv_report(struct kv *store);
const struct kv_stats *kv_stats(struct kv *store);

/* Shorthands for the daemon's own keys.  They return 0 or -errno. */
int kv_set_text(struct kv *store, const char *key, const char *text);
int kv_set_u8(struct kv *store, const char *key, uint8_t number);
int kv_set_u16(struct kv *store, const char *key, uint16_t number);
int kv_set_u32(struct kv *store, const char *key, uint32_t number);
int kv_set_u64(struct kv *store, const char *key, uint64_t number);
#endif

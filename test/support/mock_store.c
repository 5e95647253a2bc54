/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Connects the mock host to a real store.
 */
#include "test/support/mock_host.h"

static int untrack(struct cs_host *h, uint64_t id) { return kv_untrack(h->store, &h->owner, id); }
static int protect(struct cs_host *h, const char *prefix) { return kv_protect(h->store, prefix); }

static int
get(struct cs_host *host, const char *key, struct cs_value *ret_value)
{
	return kv_get(host->store, key, ret_value);
}

static int
set(struct cs_host *host, const struct cs_conn *conn, const char *key, const struct cs_value *value)
{
	return kv_set(host->store, conn == nullptr ? KV_DAEMON : KV_CLIENT, key, value);
}

static int
unset(struct cs_host *host, const struct cs_conn *conn, const char *key)
{
	return kv_remove(host->store, conn == nullptr ? KV_DAEMON : KV_CLIENT, key);
}

static int
next(struct cs_host *host, const char *prefix, const char *after, const char **ret_key,
    struct cs_value *ret_value)
{
	return kv_next(host->store, prefix, after, ret_key, ret_value);
}

static int
track(struct cs_host *host, const char *key, uint32_t events, uint64_t *ret_id)
{
	return kv_track(host->store, &host->owner, key, events, ret_id);
}

void
mock_store_attach(struct cs_host *host, struct kv *store)
{
	host->store = store;
	host->store_ops = (struct cs_store_ops) { .size = sizeof host->store_ops, .get = get,
	    .set = set, .remove = unset, .next = next, .track = track, .untrack = untrack,
	    .protect = protect };
}

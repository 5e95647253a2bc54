/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The store as engines see it (include/corosync/engine/store.h).
 */
#include <errno.h>

#include "exec/config/change.h"
#include "exec/services/engines_internal.h"

static struct kv *
store_of(const struct cs_host *host)
{
	return host->set->config.store;
}

static int
host_get(struct cs_host *host, const char *key, struct cs_value *ret_value)
{
	return kv_get(store_of(host), key, ret_value);
}

/* Returns 0 or -errno.  While the daemon waits for its address, it does not follow changes of its
 * settings, so they would have no effect. */
static int
client_check(const struct cs_host *host, const struct cs_conn *client, const char *key)
{
	if (client == nullptr)
		return 0;
	if (!host_conn_may_change(host, client))
		return -EACCES;
	return engines_have_no_ring(host->set) && config_change_row(key) != nullptr ? -EAGAIN : 0;
}

static int
host_set(struct cs_host *host, const struct cs_conn *client, const char *key,
    const struct cs_value *value)
{
	int r = client_check(host, client, key);

	if (r < 0)
		return r;
	return kv_set(store_of(host), client == nullptr ? KV_DAEMON : KV_CLIENT, key, value);
}

static int
host_remove(struct cs_host *host, const struct cs_conn *client, const char *key)
{
	int r = client_check(host, client, key);

	if (r < 0)
		return r;
	return kv_remove(store_of(host), client == nullptr ? KV_DAEMON : KV_CLIENT, key);
}

static int
host_next(struct cs_host *host, const char *prefix, const char *after, const char **ret_key,
    struct cs_value *ret_value)
{
	return kv_next(store_of(host), prefix, after, ret_key, ret_value);
}

static int
host_track(struct cs_host *host, const char *key, uint32_t events, uint64_t *ret_track_id)
{
	return kv_track(store_of(host), &host->owner, key, events, ret_track_id);
}

static int
host_untrack(struct cs_host *host, uint64_t track_id)
{
	return kv_untrack(store_of(host), &host->owner, track_id);
}

static int
host_protect(struct cs_host *host, const char *prefix)
{
	return kv_protect(store_of(host), prefix);
}

static int
host_provide(struct cs_host *host, const char *prefix, const struct cs_provider *provider)
{
	return kv_provide(store_of(host), &host->owner, prefix, provider);
}

static void
host_appeared(struct cs_host *host, const char *key, const struct cs_value *value, bool gone)
{
	kv_appeared(store_of(host), key, value, gone);
}

const struct cs_store_ops host_store_ops = {
	.size = sizeof(struct cs_store_ops),
	.get = host_get,
	.set = host_set,
	.remove = host_remove,
	.next = host_next,
	.track = host_track,
	.untrack = host_untrack,
	.protect = host_protect,
	.provide = host_provide,
	.appeared = host_appeared,
};

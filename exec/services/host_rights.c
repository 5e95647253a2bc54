/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Decides which users may use the engines, run replicas and change the cluster.  The keys
 * "uidgid.config.*" come from the configuration file.  Root sets the other keys "uidgid.*" while
 * the daemon runs, as pacemakerd does for the processes that it starts.
 */
#include <stdio.h>
#include <unistd.h>

#include "exec/config/config.h"
#include "exec/config/keys.h"
#include "exec/services/engines_internal.h"

/* Returns 0 when there is no such key. */
static uint8_t
rights_at(struct kv *store, const char *prefix, unsigned int id)
{
	char key[CS_STORE_KEY_MAX + 1];
	struct cs_value value;

	(void) snprintf(key, sizeof key, "uidgid.%s.%u", prefix, id);
	if (kv_get(store, key, &value) < 0 || value.type != CS_VALUE_UINT8)
		return 0;
	return *(const uint8_t *) value.data;
}

/* Whether a key gives the user or the group at least these rights. */
static bool
is_given(struct kv *store, uid_t uid, gid_t gid, enum config_rights rights)
{
	return rights_at(store, "config.uid", uid) >= rights
	    || rights_at(store, "config.gid", gid) >= rights
	    || rights_at(store, "uid", uid) >= rights || rights_at(store, "gid", gid) >= rights;
}

bool
engines_may_connect(const struct engines *set, uid_t uid, gid_t gid)
{
	return uid == 0 || uid == geteuid()
	    || is_given(set->config.store, uid, gid, CONFIG_MAY_CONNECT);
}

bool
host_conn_may_change(const struct cs_host *host, const struct cs_conn *conn)
{
	const struct ipc_conn *client = (const struct ipc_conn *) conn;
	uid_t uid = ipc_conn_uid(client);

	return uid == 0 || uid == geteuid()
	    || is_given(host->set->config.store, uid, ipc_conn_gid(client), CONFIG_MAY_CHANGE);
}

static bool
key_lists(struct kv *store, const char *key, const void *name, size_t len)
{
	struct replica_name listed;
	struct cs_value value;

	if (kv_get(store, key, &value) < 0 || value.type != CS_VALUE_STRING)
		return false;
	for (const char *list = value.data; replica_name_next(&list, &listed);)
		if (listed.len == len && memcmp(listed.bytes, name, len) == 0)
			return true;
	return false;
}

static bool
replica_is_given(struct kv *store, const char *kind, uint32_t id, const void *name, size_t len)
{
	char key[CONFIG_NAME_MAX];

	config_replica_key(kind, id, name, len, key);
	if (key_lists(store, key, name, len))
		return true;
	(void) snprintf(key, sizeof key, "uidgid.replicas.%s.%u", kind, id);
	return key_lists(store, key, name, len);
}

/* A user who may change keys could give itself any name. */
bool
host_conn_may_run(const struct cs_host *host, const struct cs_conn *conn, const void *name,
    size_t len)
{
	const struct ipc_conn *client = (const struct ipc_conn *) conn;
	struct kv *store = host->set->config.store;

	if (host_conn_may_change(host, conn))
		return true;
	return len > 0 && (replica_is_given(store, "uid", ipc_conn_uid(client), name, len)
	    || replica_is_given(store, "gid", ipc_conn_gid(client), name, len));
}

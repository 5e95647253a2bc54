/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The store of the simulated nodes, which has only the configuration.
 */
#include <errno.h>
#include <string.h>

#include "exec/vqsim/cluster.h"

static void
value_of(const struct key *key, struct cs_value *ret_value)
{
	ret_value->type = key->type;
	if (key->type == CS_VALUE_UINT8) {
		ret_value->data = &key->byte;
		ret_value->len = sizeof key->byte;
	} else if (key->type == CS_VALUE_UINT32) {
		ret_value->data = &key->number;
		ret_value->len = sizeof key->number;
	} else {
		ret_value->data = key->text;
		ret_value->len = strlen(key->text) + 1;
	}
}

static int
store_get(struct cs_host *host, const char *name, struct cs_value *ret_value)
{
	const struct cluster *cluster = host->cluster;

	/* The last line of the file counts. */
	for (size_t i = cluster->key_count; i > 0; i--) {
		if (strcmp(cluster->keys[i - 1].name, name) == 0) {
			value_of(&cluster->keys[i - 1], ret_value);
			return 0;
		}
	}
	return -ENOENT;
}

/* The engine only asks whether there is a key with this prefix. */
static int
store_next(struct cs_host *host, const char *prefix, const char *after, const char **ret_name,
    struct cs_value *ret_value)
{
	const struct cluster *cluster = host->cluster;

	for (size_t i = 0; i < cluster->key_count && after[0] == '\0'; i++) {
		if (strncmp(cluster->keys[i].name, prefix, strlen(prefix)) == 0) {
			*ret_name = cluster->keys[i].name;
			value_of(&cluster->keys[i], ret_value);
			return 0;
		}
	}
	return -ENOENT;
}

static int
store_set(struct cs_host *, const struct cs_conn *, const char *,
    const struct cs_value *)
{
	return 0;
}

static int
store_remove(struct cs_host *host, const struct cs_conn *client, const char *name)
{
	return store_set(host, client, name, nullptr);
}

static int
store_track(struct cs_host *, const char *, uint32_t, uint64_t *ret_track_id)
{
	*ret_track_id = 1;
	return 0;
}

const struct cs_store_ops *
keys_store(struct cs_host *)
{
	static const struct cs_store_ops ops = {
		.size = sizeof ops, .get = store_get, .set = store_set, .next = store_next,
		.remove = store_remove, .track = store_track,
	};

	return &ops;
}

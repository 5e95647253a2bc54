/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * "stats.knet.nodeID.link0.*": can each node be reached, and how quickly?  The names are those of
 * the 3.x generation, whose tools read them, whatever the transport is.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/stats/stats_internal.h"

#define PREFIX	"stats.knet.node"
#define LINK	".link0."

static uint64_t
is_connected(const void *of, size_t at)
{
	(void) at;
	return ((const struct cs_node_info *) of)->link != CS_LINK_DOWN;
}

static uint64_t
is_enabled(const void *of, size_t at)
{
	(void) at;
	return !((const struct cs_node_info *) of)->ignored;
}

static uint64_t
mtu(const void *of, size_t at)
{
	(void) at;
	return ((const struct cs_node_info *) of)->mtu;
}

struct link {
	struct cs_node_info info;	/* the first member, because most rows read only this */
	struct stats_changes changes;
	struct totem_round_trips latency;
};

static uint64_t
latency_ave_us(const void *of, size_t at)
{
	const struct totem_round_trips *latency = &((const struct link *) of)->latency;

	(void) at;
	return latency->count == 0 ? 0 : latency->sum_ns / latency->count / 1000;
}

static uint64_t
latency_us(const void *of, size_t at)
{
	uint64_t latency_ns;

	memcpy(&latency_ns, (const uint8_t *) of + at, sizeof latency_ns);
	return latency_ns / 1000;
}

static uint64_t
count_of(const void *of, size_t at)
{
	uint32_t count;

	memcpy(&count, (const uint8_t *) of + at, sizeof count);
	return count;
}

static const struct stats_row rows[] = {
	{ "connected", CS_VALUE_UINT8, is_connected, 0 },
	{ "down_count", CS_VALUE_UINT32, count_of, offsetof(struct link, changes.down_count) },
	{ "enabled", CS_VALUE_UINT8, is_enabled, 0 },
	{ "latency_ave", CS_VALUE_UINT32, latency_ave_us, 0 },
	{ "latency_max", CS_VALUE_UINT32, latency_us, offsetof(struct link, latency.most_ns) },
	{ "latency_min", CS_VALUE_UINT32, latency_us, offsetof(struct link, latency.least_ns) },
	{ "latency_samples", CS_VALUE_UINT32, count_of, offsetof(struct link, latency.count) },
	{ "mtu", CS_VALUE_UINT32, mtu, 0 },
	{ "silence_max", CS_VALUE_UINT64, latency_us,
	    offsetof(struct link, latency.silence_most_ns) },
	{ "up_count", CS_VALUE_UINT32, count_of, offsetof(struct link, changes.up_count) },
};
#define ROWS	(sizeof rows / sizeof rows[0])

void
stats_link_changed(struct stats *stats, uint32_t node_id, bool up)
{
	struct stats_changes *changes = stats->changes;

	for (size_t i = 0; i < TOTEM_NODES_MAX; i++, changes++) {
		if (changes->node_id != 0 && changes->node_id != node_id)
			continue;
		changes->node_id = node_id;
		changes->up_count += up ? 1 : 0;
		changes->down_count += up ? 0 : 1;
		return;
	}
}

static struct cs_value
link_value(struct stats *stats, const struct stats_row *row, const struct cs_node_info *info)
{
	struct link link = { .info = *info };

	if (stats->from.totem != NULL)
		link.latency = totem_round_trips(stats->from.totem, info->node_id);
	for (size_t i = 0; i < TOTEM_NODES_MAX; i++) {
		if (stats->changes[i].node_id == info->node_id)
			link.changes = stats->changes[i];
	}
	return stats_row_value(stats, row, &link);
}

/* Splits a key: "stats.knet.node12.link0.mtu" has node "12" and row "mtu". Returns false for other
 * keys. */
static bool
key_split(const char *key, char node[16], const char **ret_name)
{
	const char *digits = key + strlen(PREFIX);
	size_t len;

	if (strncmp(key, PREFIX, strlen(PREFIX)) != 0)
		return false;
	len = strspn(digits, "0123456789");
	if (len == 0 || len >= 16 || strncmp(digits + len, LINK, strlen(LINK)) != 0)
		return false;
	memcpy(node, digits, len);
	node[len] = '\0';
	*ret_name = digits + len + strlen(LINK);
	return true;
}

static void
key_make(char key[CS_STORE_KEY_MAX + 1], uint32_t node_id, const char *name)
{
	(void) snprintf(key, CS_STORE_KEY_MAX + 1, PREFIX "%u" LINK "%s", node_id, name);
}

/* Finds the first node that has a key after `after`.  Returns false when there is none. */
static bool
node_next(const struct stats *stats, const char *after, struct cs_node_info *ret_info)
{
	char last[CS_STORE_KEY_MAX + 1], best[CS_STORE_KEY_MAX + 1] = "";
	struct cs_node_info info;

	for (size_t i = 0; stats->from.node(stats->from.host, i, &info) == 0; i++) {
		key_make(last, info.node_id, rows[ROWS - 1].name);
		if (strcmp(last, after) <= 0 || (best[0] != '\0' && strcmp(last, best) > 0))
			continue;
		memcpy(best, last, sizeof best);
		*ret_info = info;
	}
	return best[0] != '\0';
}

static bool
node_find(const struct stats *stats, const char *node, struct cs_node_info *ret_info)
{
	uint32_t node_id = (uint32_t) strtoul(node, NULL, 10);

	for (size_t i = 0; stats->from.node(stats->from.host, i, ret_info) == 0; i++) {
		if (ret_info->node_id == node_id)
			return true;
	}
	return false;
}

static int
link_get(void *instance, const char *key, struct cs_value *ret_value)
{
	struct stats *stats = instance;
	const struct stats_row *row;
	struct cs_node_info info;
	const char *name;
	char node[16];

	if (!key_split(key, node, &name) || (row = stats_row_find(rows, ROWS, name)) == NULL
	    || !node_find(stats, node, &info))
		return -ENOENT;
	*ret_value = link_value(stats, row, &info);
	return 0;
}

static int
link_next(void *instance, const char *after, const char **ret_key, struct cs_value *ret_value)
{
	struct stats *stats = instance;
	const struct stats_row *row = NULL;
	struct cs_node_info info;
	char node[16];
	const char *name;

	if (key_split(after, node, &name) && node_find(stats, node, &info))
		row = stats_row_after(rows, ROWS, name);
	if (row == NULL) {
		if (!node_next(stats, after, &info))
			return -ENOENT;
		row = &rows[0];
		key_make(stats->key, info.node_id, row->name);
		while (strcmp(stats->key, after) <= 0)
			key_make(stats->key, info.node_id, (++row)->name);
	}
	key_make(stats->key, info.node_id, row->name);
	*ret_key = stats->key;
	*ret_value = link_value(stats, row, &info);
	return 0;
}

int
stats_links_provide(struct stats *stats)
{
	static const struct cs_provider provider = { .size = sizeof provider, .get = link_get,
	    .next = link_next };

	stats->link_owner.instance = stats;
	return kv_provide(stats->from.store, &stats->link_owner, "stats.knet.", &provider);
}

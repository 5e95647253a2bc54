/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * "runtime.members.ID.*": every node that was in a ring with us, also after it has left, until it
 * is removed from the node list.  They are stored keys, so programs can follow them.  The 1.x
 * generation has them below the statistics of the ring.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/util/text.h>
#include "exec/config/config.h"
#include "exec/stats/stats_internal.h"

static const char *const prefixes[] = {
	"runtime.members.", "runtime.totem.pg.mrp.srp.members.",
};

/* Without memory a key keeps its old value, which does no harm to the ring. */
static void
member_set(struct kv *store, uint32_t node_id, const char *name, uint32_t type, const void *data,
    size_t len)
{
	const struct cs_value value = { type, data, len };

	for (size_t i = 0; i < sizeof prefixes / sizeof prefixes[0]; i++) {
		char key[CS_STORE_KEY_MAX + 1];

		(void) snprintf(key, sizeof key, "%s%u.%s", prefixes[i], node_id, name);
		(void) kv_set(store, KV_DAEMON, key, &value);
	}
}

static uint32_t
join_count(struct kv *store, uint32_t node_id)
{
	char key[CS_STORE_KEY_MAX + 1];
	struct cs_value value;
	uint32_t count = 0;

	(void) snprintf(key, sizeof key, "%s%u.join_count", prefixes[0], node_id);
	if (kv_get(store, key, &value) == 0 && value.len == sizeof count)
		memcpy(&count, value.data, sizeof count);
	return count;
}

/* Other generations also count without the gaps between links, and end the text with a blank. */
static void
ip_set(const struct stats *stats, uint32_t node_id)
{
	struct text ip = TEXT_NEW(TOTEM_LINKS_MAX * 80);
	unsigned int count = 0;

	for (uint32_t link = 0; link < TOTEM_LINKS_MAX; link++) {
		if (config_has_link(stats->from.config, link))
			text_add(&ip, "r(%u) ip(%s) ", count++,
			    stats->from.link(stats->from.host, node_id, link).address);
	}
	member_set(stats->from.store, node_id, "ip", CS_VALUE_STRING, ip.str, ip.len + 1);
}

static void
member_joined(const struct stats *stats, uint32_t node_id)
{
	struct kv *store = stats->from.store;
	uint32_t count = join_count(store, node_id) + 1;

	if (node_id == (uint32_t) stats->from.config->node_id)
		member_set(store, node_id, "config_version", CS_VALUE_UINT64,
		    &stats->from.config->config_version, sizeof(uint64_t));
	ip_set(stats, node_id);
	member_set(store, node_id, "join_count", CS_VALUE_UINT32, &count, sizeof count);
	member_set(store, node_id, "status", CS_VALUE_STRING, "joined", sizeof "joined");
}

static bool
has_member(const struct cs_member *members, size_t count, uint32_t node_id)
{
	for (size_t i = 0; i < count; i++) {
		if (members[i].node_id == node_id)
			return true;
	}
	return false;
}

/* Removes the keys of nodes that are neither in the node list nor in the ring. */
static void
members_forget(struct stats *stats)
{
	const struct config *config = stats->from.config;
	size_t count = config->node_count == 0 ? 0 : sizeof prefixes / sizeof prefixes[0];
	struct kv *store = stats->from.store;

	for (size_t i = 0; i < count; i++) {
		char key[CS_STORE_KEY_MAX + 1] = "";
		struct cs_value value;
		const char *found;

		while (kv_next(store, prefixes[i], key, &found, &value) == 0) {
			uint32_t node_id = (uint32_t) strtoul(found + strlen(prefixes[i]), nullptr,
			    10);

			(void) snprintf(key, sizeof key, "%s", found);
			if (config_node_index(config, node_id) < 0
			    && !has_member(stats->members, stats->member_count, node_id))
				(void) kv_remove(store, KV_DAEMON, key);
		}
	}
}

void
stats_members(struct stats *stats, const struct cs_configuration *configuration)
{
	stats->gather_base = totem_stats(stats->from.totem)->entered[TOTEM_GATHER];
	for (size_t i = 0; i < stats->member_count; i++) {
		uint32_t node_id = stats->members[i].node_id;

		if (has_member(configuration->members, configuration->member_count, node_id))
			continue;
		member_set(stats->from.store, node_id, "status", CS_VALUE_STRING, "left",
		    sizeof "left");
		stats_link_changed(stats, node_id, /* up= */ false);
	}
	for (size_t i = 0; i < configuration->member_count; i++) {
		uint32_t node_id = configuration->members[i].node_id;

		if (has_member(stats->members, stats->member_count, node_id))
			continue;
		member_joined(stats, node_id);
		stats_link_changed(stats, node_id, /* up= */ true);
	}
	memcpy(stats->members, configuration->members,
	    configuration->member_count * sizeof stats->members[0]);
	stats->member_count = configuration->member_count;
	members_forget(stats);
	stats_links_announce(stats);	/* Without a node list, only members have links. */
}

void
stats_members_listed(struct stats *stats)
{
	for (size_t i = 0; i < stats->member_count; i++)
		ip_set(stats, stats->members[i].node_id);
	members_forget(stats);
	stats_links_announce(stats);
}

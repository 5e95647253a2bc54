/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * "stats.knet.nodeID.linkN.*": can each node be reached over each link, and how well?  The names
 * are those of the 3.x generation, whose tools read them, whatever the transport is.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "exec/config/config.h"
#include "exec/stats/stats_internal.h"

#define PREFIX	"stats.knet.node"
#define LINK	".link"

/* The node and the link that a key belongs to. */
struct place {
	uint32_t node_id, link;
};

/* The values of one link to one node. */
struct link {
	uint64_t connected, tx_connected, rx_connected, enabled, in_use, loss_permille, mtu;
	uint64_t latency_ave_us, latency_max_us, latency_min_us, latency_samples, silence_max_us;
	uint64_t bridge, sick;
	uint64_t count[STATS_LINK_COUNT];
	uint64_t none;			/* for packets that only the 3.x generation has */
};

#define ROW(name, bits, member) \
	{ name, CS_VALUE_UINT##bits, stats_counter_at, offsetof(struct link, member) }
#define ABSENT_RX(kind)	ROW("rx_" kind "_bytes", 64, none), ROW("rx_" kind "_packets", 64, none)
#define ABSENT_TX(kind)	ROW("tx_" kind "_bytes", 64, none), ROW("tx_" kind "_errors", 32, none), \
	ROW("tx_" kind "_packets", 64, none), ROW("tx_" kind "_retries", 32, none)

static const struct stats_row rows[] = {
	ROW("bridge", 32, bridge),
	ROW("connected", 8, connected),
	ROW("down_count", 32, count[STATS_DOWNS]),
	ROW("enabled", 8, enabled),
	ROW("in_use", 8, in_use),
	ROW("latency_ave", 32, latency_ave_us),
	ROW("latency_max", 32, latency_max_us),
	ROW("latency_min", 32, latency_min_us),
	ROW("latency_samples", 32, latency_samples),
	ROW("loss_permille", 32, loss_permille),
	ROW("mtu", 32, mtu),
	ROW("rx_connected", 8, rx_connected),
	ROW("rx_data_bytes", 64, count[STATS_RX_BYTES]),
	ROW("rx_data_packets", 64, count[STATS_RX_PACKETS]),
	ABSENT_RX("ping"), ABSENT_RX("pmtu"), ABSENT_RX("pong"),
	ROW("rx_total_bytes", 64, count[STATS_RX_BYTES]),
	ROW("rx_total_packets", 64, count[STATS_RX_PACKETS]),
	ROW("rx_total_retries", 64, none),
	ROW("sick", 8, sick),
	ROW("silence_max", 64, silence_max_us),
	ROW("tx_connected", 8, tx_connected),
	ROW("tx_data_bytes", 64, count[STATS_TX_BYTES]),
	ROW("tx_data_errors", 32, count[STATS_TX_ERRORS]),
	ROW("tx_data_packets", 64, count[STATS_TX_PACKETS]),
	ROW("tx_data_retries", 32, none),
	ABSENT_TX("ping"), ABSENT_TX("pmtu"), ABSENT_TX("pong"),
	ROW("tx_total_bytes", 64, count[STATS_TX_BYTES]),
	ROW("tx_total_errors", 64, count[STATS_TX_ERRORS]),
	ROW("tx_total_packets", 64, count[STATS_TX_PACKETS]),
	ROW("up_count", 32, count[STATS_UPS]),
};
#define ROWS	(sizeof rows / sizeof rows[0])

/* --- values --- */

/* Returns the entry of that node, or a free one, or NULL. */
static struct stats_node *
node_entry(struct stats *stats, uint32_t node_id)
{
	for (size_t i = 0; i < TOTEM_NODES_MAX; i++) {
		struct stats_node *node = &stats->nodes[i];

		if (node->node_id == 0 || node->node_id == node_id) {
			node->node_id = node_id;
			return node;
		}
	}
	return nullptr;
}

void
stats_link_changed(struct stats *stats, uint32_t node_id, bool up)
{
	struct stats_node *node = node_entry(stats, node_id);

	if (node != nullptr)
		*(up ? &node->joins : &node->leaves) += 1;
}

/* Gets the counters as they would be if nobody had cleared them. */
static void
counts_get(const struct stats *stats, struct place place, const struct totem_path *path,
    uint64_t count[STATS_LINK_COUNT])
{
	const struct net *net = links_net(stats->from.links, place.link);
	struct net_peer_counts counts = { .tx_packets = 0 };

	if (net != nullptr)
		counts = net_peer_counts(net, place.node_id);
	count[STATS_TX_PACKETS] = counts.tx_packets;
	count[STATS_TX_BYTES] = counts.tx_bytes;
	count[STATS_TX_ERRORS] = counts.tx_errors;
	count[STATS_RX_PACKETS] = counts.rx_packets;
	count[STATS_RX_BYTES] = counts.rx_bytes;
	count[STATS_UPS] = path->up_count;
	count[STATS_DOWNS] = path->down_count;
}

void
stats_links_clear(struct stats *stats)
{
	struct place place;

	memset(stats->nodes, 0, sizeof stats->nodes);
	if (stats->from.totem == nullptr)
		return;
	totem_round_trips_clear(stats->from.totem);
	for (size_t i = 0; stats->from.node(stats->from.host, i, &place.node_id) == 0; i++) {
		struct stats_node *node = node_entry(stats, place.node_id);

		for (place.link = 0; node != nullptr && place.link < TOTEM_LINKS_MAX;
		    place.link++) {
			const struct totem_path path = totem_path(stats->from.totem, place.node_id,
			    place.link);

			counts_get(stats, place, &path, node->base[place.link]);
		}
	}
}

static void
measures_fill(struct stats *stats, struct place place, struct link *link)
{
	const struct totem_path path = totem_path(stats->from.totem, place.node_id, place.link);
	const struct totem_peer peer = totem_peer(stats->from.totem, place.node_id);
	const struct totem_round_trips *trips = &path.round_trips;
	struct stats_node *node = node_entry(stats, place.node_id);

	link->latency_ave_us = trips->count == 0 ? 0 : trips->sum_ns / trips->count / 1000;
	link->latency_max_us = trips->most_ns / 1000;
	link->latency_min_us = trips->least_ns / 1000;
	link->latency_samples = trips->count;
	link->silence_max_us = peer.round_trips.silence_most_ns / 1000;
	link->bridge = peer.bridge;
	link->sick = peer.health.verdict;
	counts_get(stats, place, &path, link->count);
	if (node == nullptr)
		return;
	for (size_t i = 0; i < STATS_LINK_COUNT; i++) {
		uint64_t *base = &node->base[place.link][i];

		if (link->count[i] < *base)
			*base = 0;	/* the link or node was removed, and has returned */
		link->count[i] -= *base;
	}
	link->count[STATS_UPS] += node->joins;
	link->count[STATS_DOWNS] += node->leaves;
}

static struct cs_value
link_value(struct stats *stats, const struct stats_row *row, struct place place)
{
	const struct cs_link_info info = stats->from.link(stats->from.host, place.node_id,
	    place.link);
	struct link link = { .connected = info.connected, .tx_connected = info.tx_connected,
	    .rx_connected = info.rx_connected, .enabled = info.enabled, .in_use = info.in_use,
	    .loss_permille = info.loss_permille, .mtu = info.mtu };

	if (stats->from.totem != nullptr)
		measures_fill(stats, place, &link);
	return stats_row_value(stats, row, &link);
}

/* --- keys --- */

static void
key_make(char key[CS_STORE_KEY_MAX + 1], struct place place, const char *name)
{
	(void) snprintf(key, CS_STORE_KEY_MAX + 1, PREFIX "%u" LINK "%u.%s", place.node_id,
	    place.link, name);
}

/* Returns what follows "stats.knet.node12.link0." in a key, or NULL if there is no such link. */
static const char *
key_split(const struct stats *stats, const char *key, struct place *ret_place)
{
	char start[CS_STORE_KEY_MAX + 1], *end;
	uint32_t node_id;

	if (strncmp(key, PREFIX, strlen(PREFIX)) != 0)
		return nullptr;
	ret_place->node_id = (uint32_t) strtoul(key + strlen(PREFIX), &end, 10);
	if (strncmp(end, LINK, strlen(LINK)) != 0)
		return nullptr;
	ret_place->link = (uint32_t) (end[strlen(LINK)] - '0');
	key_make(start, *ret_place, "");
	if (ret_place->link >= TOTEM_LINKS_MAX || strncmp(key, start, strlen(start)) != 0
	    || !config_has_link(stats->from.config, ret_place->link))
		return nullptr;
	for (size_t i = 0; stats->from.node(stats->from.host, i, &node_id) == 0; i++) {
		if (node_id == ret_place->node_id)
			return key + strlen(start);
	}
	return nullptr;
}

/* Moves on to the first link of the node that has a key after `after`, which is then in `last`. */
static bool
link_after(const struct stats *stats, const char *after, struct place *place,
    char last[CS_STORE_KEY_MAX + 1])
{
	for (; place->link < TOTEM_LINKS_MAX; place->link++) {
		if (!config_has_link(stats->from.config, place->link))
			continue;
		key_make(last, *place, rows[ROWS - 1].name);
		if (strcmp(last, after) > 0)
			return true;
	}
	return false;
}

/* The same among all nodes.  Keys have the order of their bytes, so node 10 is before node 2. */
static bool
place_after(const struct stats *stats, const char *after, struct place *ret_place)
{
	char last[CS_STORE_KEY_MAX + 1], best[CS_STORE_KEY_MAX + 1] = "";
	struct place place;

	for (size_t i = 0; stats->from.node(stats->from.host, i, &place.node_id) == 0; i++) {
		place.link = 0;
		if (!link_after(stats, after, &place, last)
		    || (best[0] != '\0' && strcmp(last, best) > 0))
			continue;
		memcpy(best, last, sizeof best);
		*ret_place = place;
	}
	return best[0] != '\0';
}

static int
link_get(void *instance, const char *key, struct cs_value *ret_value)
{
	struct stats *stats = instance;
	struct place place;
	const char *name = key_split(stats, key, &place);
	const struct stats_row *row = name == nullptr ? nullptr : stats_row_find(rows, ROWS, name);

	if (row == nullptr)
		return -ENOENT;
	*ret_value = link_value(stats, row, place);
	return 0;
}

static int
link_next(void *instance, const char *after, const char **ret_key, struct cs_value *ret_value)
{
	struct stats *stats = instance;
	char last[CS_STORE_KEY_MAX + 1];
	struct place place;
	const char *name = key_split(stats, after, &place);
	const struct stats_row *row = name == nullptr ? nullptr : stats_row_after(rows, ROWS, name);

	if (row == nullptr && !(name != nullptr && link_after(stats, after, &place, last))
	    && !place_after(stats, after, &place))
		return -ENOENT;
	if (row == nullptr)
		row = &rows[0];
	key_make(stats->key, place, row->name);
	*ret_key = stats->key;
	*ret_value = link_value(stats, row, place);
	return 0;
}

/* --- nodes and links come and go --- */

static struct stats_places
places_get(const struct stats *stats)
{
	struct stats_places all = { .links = stats->from.config->links };

	while (all.node_count < TOTEM_NODES_MAX
	    && stats->from.node(stats->from.host, all.node_count,
	    &all.node_id[all.node_count]) == 0)
		all.node_count++;
	return all;
}

static uint32_t
links_of(const struct stats_places *places, uint32_t node_id)
{
	for (size_t i = 0; i < places->node_count; i++)
		if (places->node_id[i] == node_id)
			return places->links;
	return 0;
}

/* The values of a link that is gone are no longer known, so its events have zeros. */
static void
place_announce(struct stats *stats, struct place place, bool gone)
{
	static const struct link nothing;
	char key[CS_STORE_KEY_MAX + 1];

	for (const struct stats_row *row = rows; row < rows + ROWS; row++) {
		struct cs_value value;

		key_make(key, place, row->name);
		if (!kv_is_tracked(stats->from.store, key, gone ? CS_STORE_DELETE : CS_STORE_ADD))
			continue;
		value = gone ? stats_row_value(stats, row, &nothing)
		    : link_value(stats, row, place);
		kv_appeared(stats->from.store, key, &value, gone);
	}
}

static void
places_announce(struct stats *stats, const struct stats_places *all,
    const struct stats_places *except, bool gone)
{
	for (size_t i = 0; i < all->node_count; i++) {
		struct place place = { .node_id = all->node_id[i] };
		uint32_t links = all->links & ~links_of(except, place.node_id);

		for (; place.link < TOTEM_LINKS_MAX; place.link++)
			if ((links >> place.link & 1) != 0)
				place_announce(stats, place, gone);
	}
}

/* corosync-notifyd learns only from these events which links it has to follow. */
void
stats_links_announce(struct stats *stats)
{
	const struct stats_places now = places_get(stats);

	places_announce(stats, &stats->announced, &now, /* gone= */ true);
	places_announce(stats, &now, &stats->announced, /* gone= */ false);
	stats->announced = now;
}

int
stats_links_provide(struct stats *stats)
{
	static const struct cs_provider provider = { .size = sizeof provider, .get = link_get,
	    .next = link_next };

	stats->link_owner.instance = stats;
	return kv_provide(stats->from.store, &stats->link_owner, "stats.knet.", &provider);
}

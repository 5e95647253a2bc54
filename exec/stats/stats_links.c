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
	struct stats_link_counts count;
	struct net_traffic total;
	uint64_t retries;		/* always 0: a packet counts once, as sent or as an error */
};

#define ROW(name, bits, member) \
	{ name, CS_VALUE_UINT##bits, stats_counter_at, offsetof(struct link, member) }
#define RX(name, use) \
	ROW("rx_" name "_bytes", 64, count.of[use].rx_bytes), \
	ROW("rx_" name "_packets", 64, count.of[use].rx_packets)
#define TX(name, use) \
	ROW("tx_" name "_bytes", 64, count.of[use].tx_bytes), \
	ROW("tx_" name "_errors", 32, count.of[use].tx_errors), \
	ROW("tx_" name "_packets", 64, count.of[use].tx_packets), \
	ROW("tx_" name "_retries", 32, retries)

static const struct stats_row rows[] = {
	ROW("bridge", 32, bridge),
	ROW("connected", 8, connected),
	ROW("down_count", 32, count.downs),
	ROW("enabled", 8, enabled),
	ROW("in_use", 8, in_use),
	ROW("latency_ave", 32, latency_ave_us),
	ROW("latency_max", 32, latency_max_us),
	ROW("latency_min", 32, latency_min_us),
	ROW("latency_samples", 32, latency_samples),
	ROW("loss_permille", 32, loss_permille),
	ROW("mtu", 32, mtu),
	ROW("rx_connected", 8, rx_connected),
	RX("data", FRAME_DATA), RX("ping", FRAME_PING), RX("pmtu", FRAME_PMTU),
	RX("pong", FRAME_PONG),
	ROW("rx_total_bytes", 64, total.rx_bytes),
	ROW("rx_total_packets", 64, total.rx_packets),
	ROW("rx_total_retries", 64, retries),
	ROW("sick", 8, sick),
	ROW("silence_max", 64, silence_max_us),
	ROW("tx_connected", 8, tx_connected),
	TX("data", FRAME_DATA), TX("ping", FRAME_PING), TX("pmtu", FRAME_PMTU),
	TX("pong", FRAME_PONG),
	ROW("tx_total_bytes", 64, total.tx_bytes),
	ROW("tx_total_errors", 64, total.tx_errors),
	ROW("tx_total_packets", 64, total.tx_packets),
	ROW("up_count", 32, count.ups),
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
static struct stats_link_counts
counts_get(const struct stats *stats, struct place place, const struct totem_path *path)
{
	const struct net *net = links_net(stats->from.links, place.link);
	const struct net_peer_counts peer = net != nullptr ? net_peer_counts(net, place.node_id)
	    : (struct net_peer_counts) {};
	struct stats_link_counts count = { .ups = path->up_count, .downs = path->down_count };

	memcpy(count.of, peer.of, sizeof count.of);
	return count;
}

static void
counts_subtract(struct stats_link_counts *count, struct stats_link_counts *base)
{
	for (size_t at = 0; at < sizeof *count; at += sizeof(uint64_t)) {
		uint64_t value = stats_counter_at(count, at);

		/* The link or the node was removed, and has returned. */
		if (value < stats_counter_at(base, at))
			memset((uint8_t *) base + at, 0, sizeof value);
		value -= stats_counter_at(base, at);
		memcpy((uint8_t *) count + at, &value, sizeof value);
	}
}

static struct net_traffic
traffic_sum(const struct net_traffic of[FRAME_USE_COUNT])
{
	struct net_traffic sum = {};

	for (size_t use = 0; use < FRAME_USE_COUNT; use++) {
		sum.tx_packets += of[use].tx_packets;
		sum.tx_bytes += of[use].tx_bytes;
		sum.tx_errors += of[use].tx_errors;
		sum.rx_packets += of[use].rx_packets;
		sum.rx_bytes += of[use].rx_bytes;
	}
	return sum;
}

void
stats_links_clear(struct stats *stats)
{
	struct place place;

	memset(stats->nodes, 0, sizeof stats->nodes);
	if (stats->from.totem == nullptr)
		return;
	stats->net_base = *links_stats(stats->from.links);
	totem_round_trips_clear(stats->from.totem);
	for (size_t i = 0; stats->from.node(stats->from.host, i, &place.node_id) == 0; i++) {
		struct stats_node *node = node_entry(stats, place.node_id);

		for (place.link = 0; node != nullptr && place.link < TOTEM_LINKS_MAX;
		    place.link++) {
			const struct totem_path path = totem_path(stats->from.totem, place.node_id,
			    place.link);

			node->base[place.link] = counts_get(stats, place, &path);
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
	link->count = counts_get(stats, place, &path);
	if (node != nullptr) {
		counts_subtract(&link->count, &node->base[place.link]);
		link->count.ups += node->joins;
		link->count.downs += node->leaves;
	}
	link->total = traffic_sum(link->count.of);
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
	return kv_provide(stats->from.store, &stats->link_owner, PREFIX, &provider);
}

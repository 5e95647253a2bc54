/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/util/clock.h>
#include "exec/base/assert.h"
#include "exec/os/clock.h"
#include "exec/stats/stats_internal.h"
#include "exec/stats/token_watch.h"

#define GATHER_COUNT_MAX	3u	/* the same limit as in the other generations */

/* --- where the values are --- */

/* All counters are 0 while the daemon waits for its address. */
static const struct totem_stats *
stats_of_ring(const struct stats *stats)
{
	static const struct totem_stats none;

	return stats->from.totem == nullptr ? &none : totem_stats(stats->from.totem);
}

static uint64_t
totem_count(const void *of, size_t at)
{
	const struct stats *stats = of;

	return stats_counter_at(stats_of_ring(stats), at)
	    - stats_counter_at(&stats->totem_base, at);
}

static uint64_t
net_count(const void *of, size_t at)
{
	const struct stats *stats = of;

	return stats->from.totem == nullptr
	    ? 0 : stats_counter_at(links_stats(stats->from.links), at);
}

static uint64_t
crypt_count(const void *of, size_t at)
{
	return net_count(of, at) - stats_counter_at(&((const struct stats *) of)->net_base, at);
}

static uint64_t
crypt_overhead(const void *of, size_t at)
{
	return crypt_count(of, at) * NET_SEAL_BYTES;
}

static uint64_t
unused_count(const void *, size_t)
{
	return 0;
}

/* Other generations notice a failed member by the loss of the token, and monitoring counts failures
 * by this key. */
static uint64_t
rings_broken(const void *of, size_t at)
{
	return totem_count(of, at) + ((const struct stats *) of)->failures;
}

/* Corosync 3 looks for other rings at all times, and programs wait for this key to change.  We send
 * nothing while no node is absent, so each second counts too. */
static uint64_t
merge_looks(const void *of, size_t at)
{
	const struct stats *stats = of;

	return totem_count(of, at) + (shell_now_ns() - stats->totem_base_ns) / SEC_NS;
}

/* Returns words that follow "because", or "".  A refusal for a single member counts when that one
 * is sick. */
static uint64_t
bypass_off(const void *of, size_t)
{
	static const char *const reason[] = {
		[TOTEM_BYPASS_READY] = "",
		[TOTEM_BYPASS_FEW] = "the ring has fewer than three members",
		[TOTEM_BYPASS_REFUSED] = "this node does not allow it",
		[TOTEM_BYPASS_WAITING] =
		    "the membership is changing, or another member does not allow it",
	};
	const struct stats *stats = of;
	const struct totem *totem = stats->from.totem;
	const enum totem_bypass_state state = totem == nullptr ? TOTEM_BYPASS_FEW
	    : totem_bypass(totem).state;
	const char *why = nullptr;

	for (size_t i = 0; i < stats->member_count && why == nullptr; i++)
		if (state == TOTEM_BYPASS_REFUSED || (state == TOTEM_BYPASS_READY
		    && totem_peer(totem, stats->members[i].node_id).health.verdict != TOTEM_SOUND))
			why = stats->from.refusal(stats->from.host, stats->members[i].node_id);
	return (uintptr_t) (why != nullptr ? why : reason[state]);
}

/* The values that are not simply a counter. */
struct derived {
	/* If the daemon gathers several times without a new ring, frames are probably lost. */
	uint64_t gather_count, is_cut_off;
	/* In frames, like the messages of the 3.x generation. */
	uint64_t backlog_frames;
	/* Frames of other nodes that this one has sent again for a third. */
	uint64_t others_repeated;
	/* Corosync 3 receives its own multicasts, so these counts include what was sent. */
	uint64_t data_seen, joins_seen, looks_seen, cancels_seen;
	uint64_t rotation_ms, rotation_us, token_work_ms, token_timeouts;
	uint64_t dropped_count, unplanned_exclusions, unplanned_rings;
	uint64_t window_frames, window_limit, queue_room, queue_used;
	uint64_t bypass_node, bypass_bytes;
};

#define COUNT(stats, member)	totem_count(stats, offsetof(struct totem_stats, member))

/* A healthy ring has such frames, because some are sent on all links or more than once. */
static bool
is_copy(size_t drop)
{
	return drop == TOTEM_DROP_SELF || drop == TOTEM_DROP_STALE || drop == TOTEM_DROP_DUPLICATE;
}

static uint64_t
derived_value(const void *of, size_t at)
{
	const struct stats *stats = of;
	const struct totem_stats *ring = stats_of_ring(stats);
	const struct token_watch *tokens = stats->from.tokens;
	struct derived now = {
		.gather_count = ring->entered[TOTEM_GATHER] - stats->gather_base,
		.others_repeated = COUNT(of, data_retransmit_tx) - COUNT(of, own_retransmit_tx),
		.data_seen = COUNT(of, data_rx) + COUNT(of, data_tx),
		.joins_seen = COUNT(of, join_rx) + COUNT(of, join_tx),
		.looks_seen = COUNT(of, beacon_rx)
		    + merge_looks(of, offsetof(struct totem_stats, beacon_tx)),
		.cancels_seen = COUNT(of, hold_cancel_rx) + COUNT(of, hold_cancel_tx),
		.rotation_ms = ring->rotation_ns / MS_NS,
		.rotation_us = ring->rotation_ns / US_NS,
		.token_timeouts = COUNT(of, token_retransmit_tx) - COUNT(of, token_answer_tx),
		.unplanned_exclusions = stats->unplanned_exclusions,
		.unplanned_rings = stats->unplanned_rings,
		.window_frames = ring->window_frames,
		.window_limit = (uintptr_t) totem_limit_name(ring->limit),
		.queue_room = stats->from.totem == nullptr ? 0 : totem_app_room(stats->from.totem),
	};

	now.is_cut_off = now.gather_count > GATHER_COUNT_MAX;
	for (size_t i = 0; i < TOTEM_DROP_COUNT; i++)
		now.dropped_count += is_copy(i) ? 0 : COUNT(of, dropped[i]);
	if (now.queue_room > 0 && now.queue_room <= TOTEM_APP_QUEUE_BYTES)
		now.queue_used = TOTEM_APP_QUEUE_BYTES - now.queue_room;
	if (stats->from.totem != nullptr) {
		now.bypass_node = totem_bypass(stats->from.totem).node_id;
		now.bypass_bytes = totem_bypass(stats->from.totem).backlog_bytes;
	}
	if (tokens != nullptr) {
		now.token_work_ms = tokens->work_ns / TOKEN_WATCH_COUNT / MS_NS;
		now.backlog_frames = (tokens->waiting_bytes / TOKEN_WATCH_COUNT
		    + TOTEM_FRAME_BYTES_MIN / 2) / TOTEM_FRAME_BYTES_MIN;
	}
	return stats_counter_at(&now, at);
}

static uint64_t
overflow_count(const void *of, size_t)
{
	const struct stats *stats = of;

	return stats->from.totem == nullptr ? 0 : links_overflows(stats->from.links);
}

static uint64_t
token_age_ms(const void *of, size_t)
{
	const struct stats *stats = of;
	uint64_t last_ns = stats_of_ring(stats)->token_last_ns;
	uint64_t now_ns = shell_now_ns();

	return last_ns == 0 || now_ns < last_ns ? 0 : (now_ns - last_ns) / MS_NS;
}

static uint64_t
pause_time(const void *of, size_t at)
{
	return ((const struct stats *) of)->pauses[at].timestamp_ms;
}

static uint64_t
pause_length(const void *of, size_t at)
{
	return ((const struct stats *) of)->pauses[at].late_us;
}

/* --- the tables --- */

#define TOTEM(name, member) \
	{ name, CS_VALUE_UINT64, totem_count, offsetof(struct totem_stats, member) }
#define DERIVED(name, type, member) \
	{ name, type, derived_value, offsetof(struct derived, member) }
#define NET(name, member) \
	{ name, CS_VALUE_UINT64, net_count, offsetof(struct net_stats, member) }

/* Both generations have these. */
static const struct stats_row ring_rows[] = {
	DERIVED("avg_backlog_calc", CS_VALUE_UINT32, backlog_frames),
	DERIVED("avg_token_workload", CS_VALUE_UINT32, token_work_ms),
	DERIVED("bypass_backlog", CS_VALUE_UINT64, bypass_bytes),
	DERIVED("bypass_node", CS_VALUE_UINT32, bypass_node),
	{ "bypass_off", CS_VALUE_STRING, bypass_off, 0 },
	TOTEM("bypass_votes", terms),
	TOTEM("commit_entered", entered[TOTEM_COMMIT]),
	TOTEM("commit_token_lost", token_lost[TOTEM_COMMIT]),
	TOTEM("consensus_timeouts", entered_for[TOTEM_CAUSE_COMMIT_FAILED]),
	DERIVED("continuous_gather", CS_VALUE_UINT32, gather_count),
	{ "continuous_sendmsg_failures", CS_VALUE_UINT32, net_count,
	    offsetof(struct net_stats, tx_errors_row) },
	DERIVED("firewall_enabled_or_nic_failure", CS_VALUE_UINT8, is_cut_off),
	TOTEM("gather_entered", entered[TOTEM_GATHER]),
	TOTEM("gather_token_lost", token_lost[TOTEM_GATHER]),
	TOTEM("heartbeat_rx", heartbeat_rx),
	TOTEM("heartbeat_tx", heartbeat_tx),
	TOTEM("mcast_forwarded", data_forward_tx),
	TOTEM("mcast_requests", data_requests),
	TOTEM("mcast_retx", data_retransmit_tx),
	DERIVED("mcast_retx_others", CS_VALUE_UINT64, others_repeated),
	TOTEM("mcast_retx_own", own_retransmit_tx),
	TOTEM("mcast_retx_recovery", recovered_tx),
	DERIVED("mcast_rx", CS_VALUE_UINT64, data_seen),
	TOTEM("mcast_rx_others", data_rx),
	TOTEM("mcast_tx", data_tx),
	TOTEM("memb_commit_token_rx", commit_rx),
	TOTEM("memb_commit_token_tx", commit_tx),
	DERIVED("memb_join_rx", CS_VALUE_UINT64, joins_seen),
	TOTEM("memb_join_tx", join_tx),
	DERIVED("memb_merge_detect_rx", CS_VALUE_UINT64, looks_seen),
	{ "memb_merge_detect_tx", CS_VALUE_UINT64, merge_looks,
	    offsetof(struct totem_stats, beacon_tx) },
	TOTEM("message_rx", message_rx),
	TOTEM("message_tx", message_tx),
	DERIVED("mtt_rx_token", CS_VALUE_UINT32, rotation_ms),
	TOTEM("operational_entered", entered[TOTEM_OPERATIONAL]),
	{ "operational_token_lost", CS_VALUE_UINT64, rings_broken,
	    offsetof(struct totem_stats, token_lost[TOTEM_OPERATIONAL]) },
	TOTEM("orf_token_retx_answer", token_answer_tx),
	DERIVED("orf_token_retx_timeout", CS_VALUE_UINT64, token_timeouts),
	TOTEM("orf_token_rx", token_rx),
	TOTEM("orf_token_tx", token_tx),
	TOTEM("probe_rx", probe_rx),
	TOTEM("probe_tx", probe_tx),
	TOTEM("recovery_entered", entered[TOTEM_RECOVERY]),
	TOTEM("recovery_token_lost", token_lost[TOTEM_RECOVERY]),
	DERIVED("rx_msg_dropped", CS_VALUE_UINT64, dropped_count),
	{ "time_since_token_last_received", CS_VALUE_UINT64, token_age_ms, 0 },
	DERIVED("token_hold_cancel_rx", CS_VALUE_UINT64, cancels_seen),
	TOTEM("token_hold_cancel_tx", hold_cancel_tx),
	DERIVED("token_rotation_us", CS_VALUE_UINT64, rotation_us),
	DERIVED("unplanned_exclusions", CS_VALUE_UINT64, unplanned_exclusions),
	DERIVED("unplanned_rings", CS_VALUE_UINT64, unplanned_rings),
	DERIVED("window_frames", CS_VALUE_UINT32, window_frames),
	DERIVED("window_limit", CS_VALUE_STRING, window_limit),
	TOTEM("window_limited_clients", limited[TOTEM_LIMIT_BRAKE]),
	TOTEM("window_limited_node", limited[TOTEM_LIMIT_RECEIVER]),
	TOTEM("window_limited_not", limited[TOTEM_LIMIT_NONE]),
	TOTEM("window_limited_own", limited[TOTEM_LIMIT_LOSS]),
	TOTEM("window_limited_ring", limited[TOTEM_LIMIT_SHARE]),
	TOTEM("window_limited_visit", limited[TOTEM_LIMIT_VISIT]),
};

static const struct stats_row queue_rows[] = {		/* bytes */
	DERIVED("queue_avail", CS_VALUE_UINT32, queue_room),
	DERIVED("reserved", CS_VALUE_UINT32, queue_used),
};

static const struct stats_row net_rows[] = {
	NET("iba_group_nodes", iba_group_nodes),
	NET("iba_nodes", iba_nodes),
	NET("iba_rx", iba_rx),
	NET("iba_tx", iba_tx),
	NET("refused", refused),
	NET("rx_bytes", rx_bytes),
	NET("rx_clear", rx_dropped[CRYPTO_CLEAR]),
	NET("rx_datagrams", rx_datagrams),
	NET("rx_forged", rx_dropped[CRYPTO_FORGED]),
	NET("rx_other_cipher", rx_dropped[CRYPTO_OTHER_CIPHER]),
	NET("rx_other_key", rx_dropped[CRYPTO_OTHER_KEY]),
	{ "rx_overflow", CS_VALUE_UINT64, overflow_count, 0 },
	NET("rx_replayed", rx_dropped[CRYPTO_REPLAYED]),
	NET("rx_unknown_source", rx_unknown_source),
	NET("rx_unproven", rx_dropped[CRYPTO_UNPROVEN]),
	NET("tx_bytes", tx_bytes),
	NET("tx_datagrams", tx_datagrams),
	NET("tx_dropped", tx_dropped),
	NET("tx_errors", tx_errors),
};

#define CRYPT(name, value, member) \
	{ name, CS_VALUE_UINT64, value, offsetof(struct net_stats, member) }
#define UNUSED(name)	{ name, CS_VALUE_UINT64, unused_count, 0 }
#define UNUSED_TIME(name)	UNUSED(name "_ave"), UNUSED(name "_max"), UNUSED(name "_min")

/* Nothing is compressed, and a clock would cost more than the encryption of a small frame. */
static const struct stats_row handle_rows[] = {
	UNUSED_TIME("rx_compress_time"), UNUSED("rx_compressed_original_bytes"),
	UNUSED("rx_compressed_packets"), UNUSED("rx_compressed_size_bytes"),
	CRYPT("rx_crypt_packets", crypt_count, rx_opened), UNUSED_TIME("rx_crypt_time"),
	UNUSED_TIME("tx_compress_time"), UNUSED("tx_compressed_original_bytes"),
	UNUSED("tx_compressed_packets"), UNUSED("tx_compressed_size_bytes"),
	CRYPT("tx_crypt_byte_overhead", crypt_overhead, tx_sealed),
	CRYPT("tx_crypt_packets", crypt_count, tx_sealed), UNUSED_TIME("tx_crypt_time"),
	UNUSED("tx_uncompressed_packets"),
};

#define PAUSE(n) \
	{ #n ".delay", CS_VALUE_FLOAT, pause_length, n }, \
	{ #n ".timestamp", CS_VALUE_UINT64, pause_time, n }

static const struct stats_row pause_rows[] = {
	PAUSE(0), PAUSE(1), PAUSE(2), PAUSE(3), PAUSE(4), PAUSE(5), PAUSE(6), PAUSE(7), PAUSE(8),
	PAUSE(9),
};

/* The value of these keys can only be written. */
static const struct stats_row clear_rows[] = {
	{ "all", CS_VALUE_NONE, nullptr, 0 }, { "ipc", CS_VALUE_NONE, nullptr, 0 },
	{ "knet", CS_VALUE_NONE, nullptr, 0 }, { "schedmiss", CS_VALUE_NONE, nullptr, 0 },
	{ "totem", CS_VALUE_NONE, nullptr, 0 },
};

/* --- the provider --- */

/* Counts the rows that have a value now. */
static size_t
row_count(const struct stats_range *range)
{
	if (range->rows == clear_rows)
		return 0;
	return range->rows == pause_rows ? 2 * range->stats->pause_count : range->count;
}

static int
range_get(void *instance, const char *key, struct cs_value *ret_value)
{
	const struct stats_range *range = instance;
	const struct stats_row *row = stats_row_find(range->rows, row_count(range),
	    key + strlen(range->prefix));

	if (row == nullptr)
		return -ENOENT;
	*ret_value = stats_row_value(range->stats, row, range->stats);
	return 0;
}

static int
range_next(void *instance, const char *after, const char **ret_key, struct cs_value *ret_value)
{
	const struct stats_range *range = instance;
	struct stats *stats = range->stats;
	size_t len = strlen(range->prefix);
	const struct stats_row *row = stats_row_after(range->rows, row_count(range),
	    strncmp(after, range->prefix, len) == 0 ? after + len : "");

	if (row == nullptr)
		return -ENOENT;
	(void) snprintf(stats->key, sizeof stats->key, "%s%s", range->prefix, row->name);
	*ret_key = stats->key;
	*ret_value = stats_row_value(stats, row, stats);
	return 0;
}

static int
clear(void *instance, const char *key, const struct cs_value *)
{
	const struct stats_range *range = instance;
	struct stats *stats = range->stats;
	const char *what = key + strlen(range->prefix);
	bool all = strcmp(what, "all") == 0;

	if (stats_row_find(clear_rows, range->count, what) == nullptr)
		return -ENOTSUP;
	if (all || strcmp(what, "totem") == 0) {
		stats->totem_base = *stats_of_ring(stats);
		stats->totem_base_ns = shell_now_ns();
		stats->failures = stats->unplanned_exclusions = stats->unplanned_rings = 0;
		stats_latency_clear(stats);
	}
	if (all || strcmp(what, "schedmiss") == 0)
		stats->pause_count = 0;
	if (all || strcmp(what, "knet") == 0)
		stats_links_clear(stats);
	if (all || strcmp(what, "ipc") == 0)
		stats_clients_clear(stats);
	return 0;
}

int
stats_provide(struct stats *stats, const char *prefix, const struct stats_row *rows, size_t count)
{
	static const struct cs_provider reading = { .size = sizeof reading, .get = range_get,
	    .next = range_next };
	static const struct cs_provider clearing = { .size = sizeof clearing, .get = range_get,
	    .next = range_next, .set = clear };
	struct stats_range *range = &stats->ranges[stats->range_count++];

	cs_assert(stats->range_count <= STATS_RANGES_MAX);
	*range = (struct stats_range) { .owner = { .instance = range }, .stats = stats,
	    .prefix = prefix, .rows = rows, .count = count };
	return kv_provide(stats->from.store, &range->owner, prefix,
	    rows == clear_rows ? &clearing : &reading);
}

#define RANGE(name, all)	{ .prefix = name, .rows = all, .count = sizeof all / sizeof all[0] }

int
stats_new(const struct stats_sources *sources, struct stats **ret_stats)
{
	static const struct stats_range ranges[] = {
		RANGE("stats.srp.", ring_rows), RANGE("runtime.totem.pg.mrp.srp.", ring_rows),
		RANGE("stats.pg.msg_", queue_rows), RANGE("runtime.totem.pg.msg_", queue_rows),
		RANGE("stats.net.", net_rows), RANGE("stats.schedmiss.", pause_rows),
		RANGE("stats.clear.", clear_rows), RANGE("stats.knet.handle.", handle_rows),
	};
	struct stats *stats = calloc(1, sizeof *stats);
	int r = 0;

	if (stats == nullptr)
		return -ENOMEM;
	stats->from = *sources;
	stats->totem_base_ns = shell_now_ns();
	for (size_t i = 0; r == 0 && i < sizeof ranges / sizeof ranges[0]; i++)
		r = stats_provide(stats, ranges[i].prefix, ranges[i].rows, ranges[i].count);
	if (r == 0)
		r = stats_latency_provide(stats);
	if (r == 0)
		r = stats_clients_provide(stats);
	if (r == 0)
		r = stats_links_provide(stats);
	if (r < 0)
		stats = stats_free(stats);
	else
		stats_links_announce(stats);
	*ret_stats = stats;
	return r;
}

void
stats_sources_set(struct stats *stats, const struct stats_sources *sources)
{
	stats->from = *sources;
	stats_links_announce(stats);
}

struct stats *
stats_free(struct stats *stats)
{
	if (stats == nullptr)
		return nullptr;
	for (size_t i = 0; i < stats->range_count; i++)
		kv_disown(stats->from.store, &stats->ranges[i].owner);
	stats_clients_free(stats);
	kv_disown(stats->from.store, &stats->link_owner);
	free(stats);
	return nullptr;
}

/* Whether a fault has made this node form the same ring again.  If another member has begun the
 * change, only that one knows the reason, and counts it. */
static bool
is_ring_repeated(const struct stats *stats, const struct totem_configuration *config)
{
	if (config->left_count > 0 || config->member_count != stats->member_count)
		return false;
	return config->cause != TOTEM_CAUSE_JOIN && config->cause != TOTEM_CAUSE_COMMAND
	    && config->cause != TOTEM_CAUSE_LEFT;
}

void
stats_departures(struct stats *stats, const struct totem_configuration *config)
{
	size_t failed_count = 0;

	for (size_t i = 0; i < config->left_count; i++)
		failed_count += config->left[i].how != TOTEM_CAUSE_LEFT;
	if (failed_count > 0 && config->cause != TOTEM_CAUSE_TOKEN_LOST)
		stats->failures++;
	stats->unplanned_exclusions += failed_count;
	if (failed_count > 0 || is_ring_repeated(stats, config))
		stats->unplanned_rings++;
}

void
stats_pause(struct stats *stats, uint64_t late_ns)
{
	memmove(&stats->pauses[1], &stats->pauses[0],
	    (STATS_PAUSES_MAX - 1) * sizeof stats->pauses[0]);
	stats->pauses[0] = (struct stats_pause) { .late_us = late_ns / 1000,
	    .timestamp_ms = clock_read_ns(CLOCK_REALTIME) / MS_NS };
	if (stats->pause_count < STATS_PAUSES_MAX)
		stats->pause_count++;
}

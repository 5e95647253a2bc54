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

	return stats->from.totem == NULL ? &none : totem_stats(stats->from.totem);
}

static const struct net_stats *
stats_of_net(const struct stats *stats)
{
	static const struct net_stats none;

	return stats->from.totem == NULL ? &none : links_stats(stats->from.links);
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

	return stats_counter_at(stats_of_net(stats), at);
}

static uint64_t
dropped_count(const void *of, size_t at)
{
	uint64_t count = 0;

	(void) at;
	for (size_t i = 0; i < TOTEM_DROP_COUNT; i++)
		count += totem_count(of, offsetof(struct totem_stats, dropped[i]));
	return count;
}

/* Other generations notice a failed member by the loss of the token, and monitoring counts failures
 * by this key. */
static uint64_t
rings_broken(const void *of, size_t at)
{
	return totem_count(of, at) + ((const struct stats *) of)->failures;
}

/* If the daemon gathers several times without a new ring, frames are probably lost. */
static uint64_t
gather_count(const void *of, size_t at)
{
	const struct stats *stats = of;

	(void) at;
	return stats_of_ring(stats)->entered[TOTEM_GATHER] - stats->gather_base;
}

static uint64_t
is_cut_off(const void *of, size_t at)
{
	return gather_count(of, at) > GATHER_COUNT_MAX;
}

static uint64_t
rotation_ms(const void *of, size_t at)
{
	const struct stats *stats = of;

	(void) at;
	return stats_of_ring(stats)->rotation_ns / MS_NS;
}

static uint64_t
token_work_ms(const void *of, size_t at)
{
	const struct token_watch *tokens = ((const struct stats *) of)->from.tokens;

	(void) at;
	return tokens == NULL ? 0 : tokens->work_ns / TOKEN_WATCH_COUNT / MS_NS;
}

/* In frames, like the messages of the 3.x generation. */
static uint64_t
backlog_frames(const void *of, size_t at)
{
	const struct token_watch *tokens = ((const struct stats *) of)->from.tokens;

	(void) at;
	return tokens == NULL ? 0 : (tokens->waiting_bytes / TOKEN_WATCH_COUNT
	    + TOTEM_FRAME_BYTES_MIN / 2) / TOTEM_FRAME_BYTES_MIN;
}

static uint64_t
send_failures(const void *of, size_t at)
{
	const struct stats *stats = of;

	(void) at;
	return stats_of_net(stats)->tx_errors_row;
}

static uint64_t
rotation_us(const void *of, size_t at)
{
	const struct stats *stats = of;

	(void) at;
	return stats_of_ring(stats)->rotation_ns / 1000;
}

/* Frames of other nodes that this one has sent again for a third. */
static uint64_t
others_repeated(const void *of, size_t at)
{
	(void) at;
	return totem_count(of, offsetof(struct totem_stats, data_retransmit_tx))
	    - totem_count(of, offsetof(struct totem_stats, own_retransmit_tx));
}

static uint64_t
token_timeouts(const void *of, size_t at)
{
	(void) at;
	return totem_count(of, offsetof(struct totem_stats, token_retransmit_tx))
	    - totem_count(of, offsetof(struct totem_stats, token_answer_tx));
}

static uint64_t
window_frames(const void *of, size_t at)
{
	const struct stats *stats = of;

	(void) at;
	return stats_of_ring(stats)->window_frames;
}

static uint64_t
window_limit(const void *of, size_t at)
{
	const struct stats *stats = of;

	(void) at;
	return (uintptr_t) totem_limit_name(stats_of_ring(stats)->limit);
}

static uint64_t
overflow_count(const void *of, size_t at)
{
	const struct stats *stats = of;

	(void) at;
	return stats->from.totem == NULL ? 0 : links_overflows(stats->from.links);
}

static uint64_t
token_age_ms(const void *of, size_t at)
{
	const struct stats *stats = of;
	uint64_t last_ns = stats_of_ring(stats)->token_last_ns;
	uint64_t now_ns = shell_now_ns();

	(void) at;
	return last_ns == 0 || now_ns < last_ns ? 0 : (now_ns - last_ns) / MS_NS;
}

static uint64_t
queue_room(const void *of, size_t at)
{
	const struct stats *stats = of;

	(void) at;
	return stats->from.totem == NULL ? 0 : totem_app_room(stats->from.totem);
}

static uint64_t
queue_used(const void *of, size_t at)
{
	uint64_t room = queue_room(of, at);

	return room == 0 || room > TOTEM_APP_QUEUE_BYTES ? 0 : TOTEM_APP_QUEUE_BYTES - room;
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

static uint64_t
nothing(const void *of, size_t at)
{
	(void) of;
	(void) at;
	return 0;
}

/* --- the tables --- */

#define TOTEM(name, member) \
	{ name, CS_VALUE_UINT64, totem_count, offsetof(struct totem_stats, member) }
#define NET(name, member) \
	{ name, CS_VALUE_UINT64, net_count, offsetof(struct net_stats, member) }

/* Both generations have these. */
static const struct stats_row ring_rows[] = {
	{ "avg_backlog_calc", CS_VALUE_UINT32, backlog_frames, 0 },
	{ "avg_token_workload", CS_VALUE_UINT32, token_work_ms, 0 },
	TOTEM("commit_entered", entered[TOTEM_COMMIT]),
	TOTEM("commit_token_lost", token_lost[TOTEM_COMMIT]),
	TOTEM("consensus_timeouts", entered_for[TOTEM_CAUSE_COMMIT_FAILED]),
	{ "continuous_gather", CS_VALUE_UINT32, gather_count, 0 },
	{ "continuous_sendmsg_failures", CS_VALUE_UINT32, send_failures, 0 },
	{ "firewall_enabled_or_nic_failure", CS_VALUE_UINT8, is_cut_off, 0 },
	TOTEM("gather_entered", entered[TOTEM_GATHER]),
	TOTEM("gather_token_lost", token_lost[TOTEM_GATHER]),
	TOTEM("heartbeat_rx", heartbeat_rx),
	TOTEM("heartbeat_tx", heartbeat_tx),
	TOTEM("mcast_forwarded", data_forward_tx),
	TOTEM("mcast_requests", data_requests),
	TOTEM("mcast_retx", data_retransmit_tx),
	{ "mcast_retx_others", CS_VALUE_UINT64, others_repeated, 0 },
	TOTEM("mcast_retx_own", own_retransmit_tx),
	TOTEM("mcast_retx_recovery", recovered_tx),
	TOTEM("mcast_rx", data_rx),
	TOTEM("mcast_tx", data_tx),
	TOTEM("memb_commit_token_rx", commit_rx),
	TOTEM("memb_commit_token_tx", commit_tx),
	TOTEM("memb_join_rx", join_rx),
	TOTEM("memb_join_tx", join_tx),
	TOTEM("memb_merge_detect_rx", beacon_rx),
	TOTEM("memb_merge_detect_tx", beacon_tx),
	TOTEM("message_rx", message_rx),
	TOTEM("message_tx", message_tx),
	{ "mtt_rx_token", CS_VALUE_UINT32, rotation_ms, 0 },
	TOTEM("operational_entered", entered[TOTEM_OPERATIONAL]),
	{ "operational_token_lost", CS_VALUE_UINT64, rings_broken,
	    offsetof(struct totem_stats, token_lost[TOTEM_OPERATIONAL]) },
	TOTEM("orf_token_retx_answer", token_answer_tx),
	{ "orf_token_retx_timeout", CS_VALUE_UINT64, token_timeouts, 0 },
	TOTEM("orf_token_rx", token_rx),
	TOTEM("orf_token_tx", token_tx),
	TOTEM("probe_rx", probe_rx),
	TOTEM("probe_tx", probe_tx),
	TOTEM("recovery_entered", entered[TOTEM_RECOVERY]),
	TOTEM("recovery_token_lost", token_lost[TOTEM_RECOVERY]),
	{ "rx_msg_dropped", CS_VALUE_UINT64, dropped_count, 0 },
	{ "time_since_token_last_received", CS_VALUE_UINT64, token_age_ms, 0 },
	TOTEM("token_hold_cancel_rx", hold_cancel_rx),
	TOTEM("token_hold_cancel_tx", hold_cancel_tx),
	{ "token_rotation_us", CS_VALUE_UINT64, rotation_us, 0 },
	{ "window_frames", CS_VALUE_UINT32, window_frames, 0 },
	{ "window_limit", CS_VALUE_STRING, window_limit, 0 },
	TOTEM("window_limited_clients", limited[TOTEM_LIMIT_BRAKE]),
	TOTEM("window_limited_node", limited[TOTEM_LIMIT_RECEIVER]),
	TOTEM("window_limited_not", limited[TOTEM_LIMIT_NONE]),
	TOTEM("window_limited_own", limited[TOTEM_LIMIT_LOSS]),
	TOTEM("window_limited_ring", limited[TOTEM_LIMIT_SHARE]),
	TOTEM("window_limited_visit", limited[TOTEM_LIMIT_VISIT]),
};

static const struct stats_row queue_rows[] = {		/* bytes */
	{ "queue_avail", CS_VALUE_UINT32, queue_room, 0 },
	{ "reserved", CS_VALUE_UINT32, queue_used, 0 },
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

#define PAUSE(n) \
	{ #n ".delay", CS_VALUE_FLOAT, pause_length, n }, \
	{ #n ".timestamp", CS_VALUE_UINT64, pause_time, n }

static const struct stats_row pause_rows[] = {
	PAUSE(0), PAUSE(1), PAUSE(2), PAUSE(3), PAUSE(4), PAUSE(5), PAUSE(6), PAUSE(7), PAUSE(8),
	PAUSE(9),
};

/* The value of these keys can only be written. */
static const struct stats_row clear_rows[] = {
	{ "all", CS_VALUE_NONE, nothing, 0 }, { "ipc", CS_VALUE_NONE, nothing, 0 },
	{ "knet", CS_VALUE_NONE, nothing, 0 }, { "schedmiss", CS_VALUE_NONE, nothing, 0 },
	{ "totem", CS_VALUE_NONE, nothing, 0 },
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

	if (row == NULL)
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

	if (row == NULL)
		return -ENOENT;
	(void) snprintf(stats->key, sizeof stats->key, "%s%s", range->prefix, row->name);
	*ret_key = stats->key;
	*ret_value = stats_row_value(stats, row, stats);
	return 0;
}

static int
clear(void *instance, const char *key, const struct cs_value *value)
{
	const struct stats_range *range = instance;
	struct stats *stats = range->stats;
	const char *what = key + strlen(range->prefix);
	bool all = strcmp(what, "all") == 0;

	(void) value;
	if (stats_row_find(clear_rows, range->count, what) == NULL)
		return -ENOTSUP;
	if (all || strcmp(what, "totem") == 0) {
		stats->totem_base = *stats_of_ring(stats);
		stats->failures = 0;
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

#define ROWS(rows)	rows, sizeof rows / sizeof rows[0]

int
stats_new(const struct stats_sources *sources, struct stats **ret_stats)
{
	struct stats *stats = calloc(1, sizeof *stats);
	int r;

	if (stats == NULL)
		return -ENOMEM;
	stats->from = *sources;
	r = stats_provide(stats, "stats.srp.", ROWS(ring_rows));
	if (r == 0)
		r = stats_provide(stats, "runtime.totem.pg.mrp.srp.", ROWS(ring_rows));
	if (r == 0)
		r = stats_provide(stats, "stats.pg.msg_", ROWS(queue_rows));
	if (r == 0)
		r = stats_provide(stats, "runtime.totem.pg.msg_", ROWS(queue_rows));
	if (r == 0)
		r = stats_provide(stats, "stats.net.", ROWS(net_rows));
	if (r == 0)
		r = stats_provide(stats, "stats.schedmiss.", ROWS(pause_rows));
	if (r == 0)
		r = stats_provide(stats, "stats.clear.", ROWS(clear_rows));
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
	if (stats == NULL)
		return NULL;
	for (size_t i = 0; i < stats->range_count; i++)
		kv_disown(stats->from.store, &stats->ranges[i].owner);
	stats_clients_free(stats);
	kv_disown(stats->from.store, &stats->link_owner);
	free(stats);
	return NULL;
}

void
stats_departures(struct stats *stats, const struct totem_configuration *config)
{
	bool failed = false;

	for (size_t i = 0; i < config->left_count; i++)
		failed = failed || config->left[i].how != TOTEM_CAUSE_LEFT;
	if (failed && config->cause != TOTEM_CAUSE_TOKEN_LOST)
		stats->failures++;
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

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * One entry for each connection: "stats.ipcs.serviceID.PID.0xN.KEY", and for the 1.x generation
 * "runtime.connections.PROGRAM:PID:N.KEY".  N is the number of the connection.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/util/proc.h>
#include "exec/base/assert.h"
#include "exec/stats/stats_internal.h"

#define NAME_BYTES	16u		/* the kernel's process names are shorter */

enum generation { STATS_3, STATS_1 };

struct client {
	struct map_entry entry[2];
	char prefix[2][96];		/* the prefix of both names of `entry`, with the last dot */
	uint16_t service_id;
	struct ipc_conn *conn;
	char name[NAME_BYTES];
	uint64_t turn_ends;		/* refusals that were no sign of overload */
};

static const char *const common_prefix[] = {
	[STATS_3] = "stats.ipcs.", [STATS_1] = "runtime.connections.",
};

/* --- values --- */

static uint64_t
count_of(const void *of, size_t at)
{
	return stats_counter_at(ipc_conn_stats(((const struct client *) of)->conn), at);
}

/* The values that are not simply a counter. */
struct derived {
	uint64_t queued, is_queueing, unread_bytes, is_refused, service_id, process_id;
	uint64_t overloads;
};

static uint64_t
derived_value(const void *of, size_t at)
{
	const struct client *client = of;
	const struct ipc_conn_stats *stats = ipc_conn_stats(client->conn);
	const struct derived now = {
		.queued = stats->queued,
		.is_queueing = stats->queued > 0,
		.unread_bytes = ipc_conn_unread_bytes(client->conn),
		.is_refused = ipc_conn_is_refused(client->conn),
		.overloads = stats->refusals - client->turn_ends,
		.service_id = client->service_id,
		.process_id = (uint64_t) ipc_conn_pid(client->conn),
	};

	return stats_counter_at(&now, at);
}

/* Of all engines. */
static uint64_t
total(const void *of, size_t at)
{
	const struct stats *stats = of;
	const struct ipc_server *server;
	uint64_t sum = 0;

	for (size_t i = 0; stats->from.server(stats->from.host, i, &server) == 0; i++) {
		if (server != nullptr)
			sum += stats_counter_at(ipc_server_stats(server), at);
	}
	return at == offsetof(struct ipc_stats, closed) ? sum - stats->closed_base : sum;
}

#define COUNT(name, member) \
	{ name, CS_VALUE_UINT64, count_of, offsetof(struct ipc_conn_stats, member) }
#define DERIVED(name, type, member) \
	{ name, type, derived_value, offsetof(struct derived, member) }
#define TEXT(name)	{ name, CS_VALUE_STRING, nullptr, 0 }	/* of the program */

static const struct stats_row rows_3[] = {
	COUNT("dispatched", events),
	DERIVED("flow_control", CS_VALUE_UINT32, is_refused),
	DERIVED("flow_control_count", CS_VALUE_UINT64, overloads),
	COUNT("invalid_request", garbage),
	DERIVED("overload", CS_VALUE_UINT64, overloads),
	TEXT("procname"),
	DERIVED("queued", CS_VALUE_UINT32, queued),
	DERIVED("queueing", CS_VALUE_INT32, is_queueing),
	DERIVED("recv_retries", CS_VALUE_UINT64, overloads),
	COUNT("requests", requests),
	COUNT("responses", replies),
	COUNT("send_retries", waits),
	{ "sent", CS_VALUE_UINT32, count_of, offsetof(struct ipc_conn_stats, events) },
	DERIVED("unread_bytes", CS_VALUE_UINT64, unread_bytes),
};

static const struct stats_row rows_1[] = {
	DERIVED("client_pid", CS_VALUE_UINT32, process_id),
	COUNT("dispatched", events),
	DERIVED("flow_control", CS_VALUE_UINT32, is_refused),
	DERIVED("flow_control_count", CS_VALUE_UINT64, overloads),
	COUNT("invalid_request", garbage),
	TEXT("name"),
	DERIVED("overload", CS_VALUE_UINT64, overloads),
	DERIVED("queue_size", CS_VALUE_UINT64, queued),
	DERIVED("recv_retry_count", CS_VALUE_UINT64, overloads),
	COUNT("requests", requests),
	COUNT("responses", replies),
	COUNT("sem_retry_count", bell_retries),
	COUNT("send_retry_count", waits),
	DERIVED("service_id", CS_VALUE_UINT32, service_id),
};

#define TOTAL(name, member) \
	{ name, CS_VALUE_UINT64, total, offsetof(struct ipc_stats, member) }

static const struct stats_row totals_3[] = {
	TOTAL("global.active", active), TOTAL("global.closed", closed),
};
static const struct stats_row totals_1[] = {
	TOTAL("active", active), TOTAL("closed", closed),
};

static const struct { const struct stats_row *rows; size_t count; } rows[] = {
	[STATS_3] = { rows_3, sizeof rows_3 / sizeof rows_3[0] },
	[STATS_1] = { rows_1, sizeof rows_1 / sizeof rows_1[0] },
};
static const struct stats_row *const totals[] = { [STATS_3] = totals_3, [STATS_1] = totals_1 };
#define TOTALS	2u

static struct cs_value
client_value(struct stats *stats, const struct client *client, const struct stats_row *row)
{
	if (row->type != CS_VALUE_STRING)
		return stats_row_value(stats, row, client);
	(void) snprintf(stats->text, sizeof stats->text, "%s", client->name);
	return (struct cs_value) { CS_VALUE_STRING, stats->text, strlen(stats->text) + 1 };
}

/* --- the provider --- */

static const struct client *
client_of(const struct map_entry *entry, enum generation generation)
{
	const struct map_entry *first = entry - generation;

	return (const struct client *) (const void *) first;	/* its first member */
}

/* Returns the client to which a key belongs, or NULL. `ret_name` gets the rest of the key. */
static const struct client *
client_find(const struct stats *stats, enum generation generation, const char *key,
    const char **ret_name)
{
	const char *dot = strrchr(key, '.');
	char prefix[CS_STORE_KEY_MAX + 1];
	const struct map_entry *entry;

	if (dot == nullptr || (size_t) (dot - key) + 1 >= sizeof prefix)
		return nullptr;
	*ret_name = dot + 1;
	memcpy(prefix, key, (size_t) (dot + 1 - key));
	prefix[dot + 1 - key] = '\0';
	entry = map_find(&stats->clients[generation], prefix);
	return entry == nullptr ? nullptr : client_of(entry, generation);
}

static int
clients_get(void *instance, const char *key, struct cs_value *ret_value)
{
	const struct stats_client_range *range = instance;
	const enum generation generation = range->generation;
	struct stats *stats = range->stats;
	const struct stats_row *row = stats_row_find(totals[generation], TOTALS,
	    key + strlen(common_prefix[generation]));
	const struct client *client;
	const char *name;

	if (row != nullptr) {
		*ret_value = stats_row_value(stats, row, stats);
		return 0;
	}
	client = client_find(stats, generation, key, &name);
	if (client != nullptr)
		row = stats_row_find(rows[generation].rows, rows[generation].count, name);
	if (row == nullptr)
		return -ENOENT;
	*ret_value = client_value(stats, client, row);
	return 0;
}

/* Writes the next key of a client to stats->key.  Returns NULL when there is none. */
static const struct client *
client_next(struct stats *stats, enum generation generation, const char *after,
    const struct stats_row **ret_row)
{
	const char *name = "";
	const struct client *client = client_find(stats, generation, after, &name);
	const struct map_entry *entry;

	*ret_row = client == nullptr ? nullptr
	    : stats_row_after(rows[generation].rows, rows[generation].count, name);
	if (*ret_row == nullptr) {
		entry = map_after(&stats->clients[generation], after, /* equal= */ true);
		if (entry == nullptr)
			return nullptr;
		client = client_of(entry, generation);
		*ret_row = &rows[generation].rows[0];
	}
	(void) snprintf(stats->key, sizeof stats->key, "%s%s", client->prefix[generation],
	    (*ret_row)->name);
	return client;
}

static int
clients_next(void *instance, const char *after, const char **ret_key, struct cs_value *ret_value)
{
	const struct stats_client_range *range = instance;
	const enum generation generation = range->generation;
	struct stats *stats = range->stats;
	const char *common = common_prefix[generation];
	size_t len = strlen(common);
	const struct stats_row *sum = stats_row_after(totals[generation], TOTALS,
	    strncmp(after, common, len) == 0 ? after + len : ""), *row;
	const struct client *client = client_next(stats, generation, after, &row);

	if (sum != nullptr && (client == nullptr || strcmp(sum->name, stats->key + len) < 0)) {
		(void) snprintf(stats->key, sizeof stats->key, "%s%s", common, sum->name);
		*ret_value = stats_row_value(stats, sum, stats);
	} else if (client != nullptr) {
		*ret_value = client_value(stats, client, row);
	} else {
		return -ENOENT;
	}
	*ret_key = stats->key;
	return 0;
}

int
stats_clients_provide(struct stats *stats)
{
	static const struct cs_provider provider = { .size = sizeof provider, .get = clients_get,
	    .next = clients_next };
	int r = 0;

	for (enum generation i = STATS_3; r == 0 && i <= STATS_1; i++) {
		struct stats_client_range *range = &stats->client_ranges[i];

		*range = (struct stats_client_range) { { .instance = range }, stats, i };
		r = kv_provide(stats->from.store, &range->owner, common_prefix[i], &provider);
	}
	return r;
}

/* --- connections come and go --- */

/* Programs can follow connections, as corosync-notifyd does.  While nobody does, the store only
 * looks for a tracker of each key. */
static void
client_tell(struct stats *stats, const struct client *client, bool gone)
{
	char key[CS_STORE_KEY_MAX + 1];

	for (enum generation i = STATS_3; i <= STATS_1; i++) {
		size_t len = strlen(client->prefix[i]);

		memcpy(key, client->prefix[i], len);
		for (size_t k = 0; k < rows[i].count; k++) {
			const struct stats_row *row = &rows[i].rows[k];
			const struct cs_value value = client_value(stats, client, row);

			memcpy(key + len, row->name, strlen(row->name) + 1);
			kv_appeared(stats->from.store, key, &value, gone);
		}
	}
}

/* Replaces characters of a program's name that a key must not contain. */
static void
prefixes_make(struct client *client, uint64_t number)
{
	long pid = (long) ipc_conn_pid(client->conn);
	char *at = client->prefix[STATS_1] + strlen(common_prefix[STATS_1]);

	(void) snprintf(client->prefix[STATS_3], sizeof client->prefix[0], "%sservice%u.%ld.0x%"
	    PRIx64 ".", common_prefix[STATS_3], client->service_id, pid, number);
	(void) snprintf(client->prefix[STATS_1], sizeof client->prefix[0], "%s%s:%ld:%" PRIu64 ".",
	    common_prefix[STATS_1], client->name, pid, number);
	for (size_t i = 0; client->name[i] != '\0'; i++) {
		if (strchr("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-",
		    at[i]) == nullptr)
			at[i] = '_';
	}
}

int
stats_client_add(struct stats *stats, uint16_t service_id, struct ipc_conn *conn)
{
	struct client *client = calloc(1, sizeof *client);
	int r;

	if (client == nullptr)
		return -ENOMEM;
	client->service_id = service_id;
	client->conn = conn;
	proc_read(ipc_conn_pid(conn), "comm", client->name, NAME_BYTES);
	client->name[strcspn(client->name, "\n")] = '\0';
	prefixes_make(client, ++stats->client_last);
	client->entry[STATS_3].key = client->prefix[STATS_3];
	client->entry[STATS_1].key = client->prefix[STATS_1];
	r = map_add(&stats->clients[STATS_3], &client->entry[STATS_3]);
	if (r == 0) {
		r = map_add(&stats->clients[STATS_1], &client->entry[STATS_1]);
		if (r < 0)
			map_remove(&stats->clients[STATS_3], &client->entry[STATS_3]);
	}
	if (r < 0) {
		free(client);
		return r;
	}
	ipc_conn_entry_set(conn, client);
	client_tell(stats, client, /* gone= */ false);
	return 0;
}

void
stats_client_remove(struct stats *stats, struct ipc_conn *conn)
{
	struct client *client = ipc_conn_entry(conn);

	if (client == nullptr)
		return;
	ipc_conn_entry_set(conn, nullptr);
	client_tell(stats, client, /* gone= */ true);
	map_remove(&stats->clients[STATS_3], &client->entry[STATS_3]);
	map_remove(&stats->clients[STATS_1], &client->entry[STATS_1]);
	free(client);
}

void
stats_client_turn_ended(struct ipc_conn *conn)
{
	((struct client *) ipc_conn_entry(conn))->turn_ends++;
}

void
stats_clients_clear(struct stats *stats)
{
	struct map_entry *entry = map_after(&stats->clients[STATS_3], "", /* equal= */ true);

	stats->closed_base = 0;
	stats->closed_base = total(stats, offsetof(struct ipc_stats, closed));
	for (; entry != nullptr; entry = map_after(&stats->clients[STATS_3], entry->key, false)) {
		struct client *client = ipc_conn_entry(client_of(entry, STATS_3)->conn);

		ipc_conn_stats_clear(client->conn);
		client->turn_ends = 0;
	}
}

/* All connections are closed by now. */
void
stats_clients_free(struct stats *stats)
{
	for (enum generation i = STATS_3; i <= STATS_1; i++) {
		cs_assert(stats->clients[i].count == 0);
		kv_disown(stats->from.store, &stats->client_ranges[i].owner);
	}
}

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The cmap engine: gives programs access to the store of this daemon.  libcmap and libconfdb are
 * its clients; their calls are in <corosync/ipc/cmap_wire.h>.  It sends nothing to other nodes, so
 * it also answers while the ring changes.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <syslog.h>

#include <corosync/util/integer.h>
#include "exec/engines/cmap/cmap_engine.h"

#define STATS_PREFIX	"stats."
#define BEHIND_STATS	"stats.\177"	/* no key lies between this text and the statistics */
/* The daemon does nothing else while it deletes keys together, and each tracker gets all of them at
 * once. */
#define DELETE_ALL_BYTES_MAX	(64u * 1024u)

cs_error_t
cmap_error(int r)
{
	switch (r) {
	case 0:
		return CS_OK;
	case -ENOENT:
		return CS_ERR_NOT_EXIST;
	case -EACCES:
		return CS_ERR_ACCESS;
	case -ENAMETOOLONG:
		return CS_ERR_NAME_TOO_LONG;
	case -EINVAL:
		return CS_ERR_INVALID_PARAM;
	case -EAGAIN:
		return CS_ERR_TRY_AGAIN;
	case -ENOSPC:
		return CS_ERR_NO_SPACE;
	case -ENOMEM:
		return CS_ERR_NO_MEMORY;
	case -ENOTSUP:
		return CS_ERR_NOT_SUPPORTED;
	case -EEXIST:
		return CS_ERR_EXIST;
	case -E2BIG:
		return CS_ERR_TOO_BIG;
	default:
		return CS_ERR_LIBRARY;
	}
}

bool
cmap_map_has(uint32_t map, const char *key)
{
	const bool is_statistic = strncmp(key, STATS_PREFIX, sizeof STATS_PREFIX - 1) == 0;

	return is_statistic == (map == CMAP_MAP_STATS);
}

void
cmap_reply_error(const struct cmap *cmap, struct cs_conn *conn, cs_error_t error)
{
	const struct cmap_wire_reply reply = { .error = (uint32_t) error };

	cmap->ops->reply(cmap->host, conn, &reply, sizeof reply);
}

static int
cmap_init(struct cs_host *host, void **ret_instance)
{
	struct cmap *cmap = calloc(1, sizeof *cmap);

	if (cmap == nullptr)
		return -ENOMEM;
	cmap->host = host;
	cmap->ops = cs_host_ops(host);
	cmap->store = cmap->ops->store(host);
	/* Statistics are computed.  Clients can set only those that their provider allows. */
	if (cmap->store->protect(host, STATS_PREFIX) < 0 || cmap_trackers_init(cmap) < 0) {
		free(cmap);
		return -ENOMEM;
	}
	cmap_begun_init(cmap);
	*ret_instance = cmap;
	return 0;
}

static void
cmap_exit(void *instance)
{
	struct cmap *cmap = instance;

	free(cmap->hash);
	free(cmap);
}

static int
cmap_conn_open(void *instance, struct cs_conn *conn)
{
	const struct cmap *cmap = instance;
	struct cmap_client *client = calloc(1, sizeof *client);

	if (client == nullptr)
		return -ENOMEM;
	client->conn = conn;
	LIST_INIT(&client->trackers);
	cmap->ops->conn_private_set(conn, client);
	return 0;
}

static void
large_drop(struct cmap_client *client)
{
	free(client->large);
	client->large = nullptr;
	client->large_len = 0;
}

static void
cmap_conn_close(void *instance, struct cs_conn *conn)
{
	struct cmap *cmap = instance;
	struct cmap_client *client = cmap->ops->conn_private(conn);

	cmap->ops->conn_private_set(conn, nullptr);
	cmap_trackers_close(cmap, client);
	large_drop(client);
	free(client);
}

/* --- values --- */

static void
value_reply(struct cmap *cmap, struct cmap_client *client, const struct cs_value *value,
    uint32_t offset, uint32_t room)
{
	size_t len = value->len - offset;

	if (len > room)
		len = room;
	if (len > CMAP_WIRE_PIECE_MAX)
		len = CMAP_WIRE_PIECE_MAX;
	cmap->reply.value = (struct cmap_wire_value) {
		.error = CS_OK, .type = value->type, .len = (uint32_t) value->len,
	};
	if (len > 0)
		memcpy(cmap->reply.bytes + sizeof cmap->reply.value,
		    (const uint8_t *) value->data + offset, len);
	cmap->ops->reply(cmap->host, client->conn, &cmap->reply, sizeof cmap->reply.value + len);
}

/* The value may change before the client has fetched its last piece, so the engine keeps a copy. */
static int
large_keep(struct cmap_client *client, const struct cs_value *value)
{
	client->large = malloc(value->len);
	if (client->large == nullptr)
		return -ENOMEM;
	memcpy(client->large, value->data, value->len);
	client->large_len = value->len;
	client->large_type = value->type;
	return 0;
}

static void
call_get_rest(struct cmap *cmap, struct cmap_client *client, const struct cmap_ask *ask)
{
	const struct cs_value value = {
		.type = client->large_type, .data = client->large, .len = client->large_len,
	};

	if (ask->head.offset >= client->large_len) {
		cmap_reply_error(cmap, client->conn, CS_ERR_INVALID_PARAM);
		return;
	}
	value_reply(cmap, client, &value, ask->head.offset, ask->head.argument);
	if (client->large_len - ask->head.offset <= CMAP_WIRE_PIECE_MAX)
		large_drop(client);
}

static void
call_get(struct cmap *cmap, struct cmap_client *client, const struct cmap_ask *ask)
{
	struct cs_value value;
	int r = -ENOENT;

	if (ask->head.offset > 0) {
		call_get_rest(cmap, client, ask);
		return;
	}
	if (cmap_begun_has(ask->key))
		(void) cmap_replica_claim(cmap, client, ask->key);
	if (cmap_map_has(ask->head.map, ask->key))
		r = cmap_begun_has(ask->key) ? cmap_begun_get(cmap, ask->key, &value)
		    : strcmp(ask->key, CMAP_NOTE_KEY) == 0 ? cmap_note_get(&value)
		    : cmap->store->get(cmap->host, ask->key, &value);
	if (r == 0 && value.len > CMAP_WIRE_PIECE_MAX && ask->head.argument >= value.len)
		r = large_keep(client, &value);
	if (r == 0)
		value_reply(cmap, client, &value, 0, ask->head.argument);
	else
		cmap_reply_error(cmap, client->conn, cmap_error(r));
}

/* Returns 0 when a key begins with the first `len` characters of this one; otherwise -ENOENT. */
static int
prefix_find(struct cmap *cmap, const struct cmap_ask *ask, uint32_t len)
{
	char prefix[CMAP_WIRE_KEY_MAX + 1];
	struct cs_value value;
	const char *key;

	if (len > ask->head.key_len)
		return -EINVAL;
	memcpy(prefix, ask->key, len);
	prefix[len] = '\0';
	return cmap->store->next(cmap->host, prefix, "", &key, &value);
}

static int
value_set(struct cmap *cmap, struct cmap_client *client, const struct cmap_ask *ask)
{
	const struct cs_value value = {
		.type = ask->head.argument, .data = ask->rest, .len = ask->rest_len,
	};

	if (value.len > CMAP_WIRE_VALUE_MAX)
		return -EINVAL;
	/* A text contains a zero byte only at its end. */
	if (value.type == CS_VALUE_STRING && value.len > 0
	    && memchr(value.data, '\0', value.len - 1) != nullptr)
		return -EINVAL;
	if (!cmap_map_has(ask->head.map, ask->key))
		return -EACCES;
	if (cmap_begun_has(ask->key))
		return cmap_replica_claim(cmap, client, ask->key)
		    ? cmap_begun_set(cmap, ask->key, &value) : -EACCES;
	if (strcmp(ask->key, CMAP_NOTE_KEY) == 0)
		return cmap_note_set(cmap, client, &value);
	if (ask->head.offset > 0) {
		int r = prefix_find(cmap, ask, ask->head.offset);

		if (r < 0)
			return r;
	}
	return cmap->store->set(cmap->host, client->conn, ask->key, &value);
}

/* The store checks the rights before it refuses a value without a type.  So -EINVAL means that the
 * client may remove the key. */
static int
removal_probe(struct cmap *cmap, const struct cmap_client *client, const char *key)
{
	static const struct cs_value none = { .type = CS_VALUE_NONE, .data = "" };

	return cmap->store->set(cmap->host, client->conn, key, &none);
}

/* A key that is read-only gives -EACCES, even if it is also missing or has the wrong type. */
static int
refusal_choose(struct cmap *cmap, const struct cmap_client *client, const char *key, int r)
{
	return removal_probe(cmap, client, key) == -EACCES ? -EACCES : r;
}

/* The keys that clear statistics can be set, but have no value. */
static int
statistic_refusal(const char *key)
{
	static const char clear[] = STATS_PREFIX "clear.";

	return strncmp(key, clear, sizeof clear - 1) == 0 ? -ENOTSUP : -EACCES;
}

static int
value_delete(struct cmap *cmap, const struct cmap_client *client, const struct cmap_ask *ask)
{
	int r;

	if (ask->head.map == CMAP_MAP_STATS)
		return statistic_refusal(ask->key);
	if (!cmap_map_has(ask->head.map, ask->key))
		return -ENOENT;
	if (cmap_begun_has(ask->key))
		return cmap_begun_delete(cmap, client->conn, ask->key);
	r = cmap->store->remove(cmap->host, client->conn, ask->key);
	return r == -ENOENT ? refusal_choose(cmap, client, ask->key, r) : r;
}

static int
value_create(struct cmap *cmap, const struct cmap_client *client, const struct cmap_ask *ask)
{
	static const struct cs_value empty = { .type = CS_VALUE_BINARY, .data = "" };
	int r;

	if (!cmap_map_has(ask->head.map, ask->key))
		return -EACCES;
	r = prefix_find(cmap, ask, ask->head.argument);
	if (r != -ENOENT)
		return r == 0 ? -EEXIST : r;
	return cmap->store->set(cmap->host, client->conn, ask->key, &empty);
}

/* Returns 0 when this client may delete all keys with the prefix in one call. */
static int
delete_all_check(struct cmap *cmap, const struct cmap_client *client, const char *prefix)
{
	const char *key = "";
	struct cs_value value;
	size_t bytes = 0;
	int r = -ENOENT;

	while (cmap->store->next(cmap->host, prefix, key, &key, &value) == 0) {
		bytes += sizeof(struct cmap_wire_change) + strlen(key) + value.len;
		if (bytes > DELETE_ALL_BYTES_MAX)
			return -E2BIG;
		r = removal_probe(cmap, client, key);
		if (r != -EINVAL)
			return r;
	}
	return r == -EINVAL ? 0 : r;
}

static int
value_delete_all(struct cmap *cmap, const struct cmap_client *client, const struct cmap_ask *ask)
{
	const char *key = "";
	struct cs_value value;
	int r = -EACCES;

	if (ask->head.map != CMAP_MAP_STATS)
		r = delete_all_check(cmap, client, ask->key);
	while (r == 0 && cmap->store->next(cmap->host, ask->key, key, &key, &value) == 0)
		r = cmap->store->remove(cmap->host, client->conn, key);
	return r;
}

/* Adds to the integer of `len` bytes at `data`.  It wraps around on overflow. */
static void
integer_add(void *data, size_t len, int32_t term)
{
	uint64_t number = 0;

	memcpy(integer_low(&number, len), data, len);
	number += (uint64_t) (int64_t) term;
	memcpy(data, integer_low(&number, len), len);
}

static bool
is_number(const struct cs_value *value, bool untyped_too)
{
	if (value->type == CS_VALUE_BINARY)
		return untyped_too && value->len == sizeof(uint32_t);
	return value->type >= CS_VALUE_INT8 && value->type <= CS_VALUE_UINT64
	    && value->len <= sizeof(uint64_t);
}

static int
value_add(struct cmap *cmap, const struct cmap_client *client, const struct cmap_ask *ask)
{
	uint8_t number[sizeof(uint64_t)];
	struct cs_value value;
	int r;

	if (ask->head.map == CMAP_MAP_STATS)
		return statistic_refusal(ask->key);
	if (!cmap_map_has(ask->head.map, ask->key))
		return -ENOENT;
	r = cmap->store->get(cmap->host, ask->key, &value);
	if (r == 0 && !is_number(&value, /* untyped_too= */ ask->head.offset == 1))
		r = -EINVAL;
	if (r < 0)
		return refusal_choose(cmap, client, ask->key, r);
	memcpy(number, value.data, value.len);
	integer_add(number, value.len, (int32_t) ask->head.argument);
	value.data = number;
	return cmap->store->set(cmap->host, client->conn, ask->key, &value);
}

static void
call_add(struct cmap *cmap, struct cmap_client *client, struct cmap_ask *ask)
{
	const int r = value_add(cmap, client, ask);
	const bool wants_sum = ask->rest_len > 0;

	if (r < 0 || !wants_sum) {
		cmap_reply_error(cmap, client->conn, cmap_error(r));
		return;
	}
	ask->head.argument = sizeof(uint64_t);
	ask->head.offset = 0;
	call_get(cmap, client, ask);
}

/* --- iteration --- */

/* Returns the first key after `after` that the map shows. */
static int
map_next(struct cmap *cmap, const struct cmap_ask *ask, const char *after, const char **ret_key,
    struct cs_value *ret_value)
{
	const char *prefix = ask->key;
	int r;

	if (ask->head.map == CMAP_MAP_STATS) {
		if (strncmp(prefix, STATS_PREFIX, strlen(prefix)) == 0)
			prefix = STATS_PREFIX;
		else if (!cmap_map_has(CMAP_MAP_STATS, prefix))
			return -ENOENT;
	}
	r = cmap->store->next(cmap->host, prefix, after, ret_key, ret_value);
	if (r == 0 && !cmap_map_has(ask->head.map, *ret_key))
		r = cmap->store->next(cmap->host, prefix, BEHIND_STATS, ret_key, ret_value);
	return r;
}

static void
call_iterate(struct cmap *cmap, struct cmap_client *client, const struct cmap_ask *ask)
{
	struct cmap_wire_page page = { .error = CS_OK };
	size_t at = sizeof page;
	char after[CMAP_WIRE_KEY_MAX + 1];
	const char *key = after;
	struct cs_value value;

	if (ask->rest_len > CMAP_WIRE_KEY_MAX) {
		cmap_reply_error(cmap, client->conn, CS_ERR_INVALID_PARAM);
		return;
	}
	memcpy(after, ask->rest, ask->rest_len);
	after[ask->rest_len] = '\0';
	while (page.count < ask->head.argument && at + sizeof(struct cmap_wire_entry) +
	    CMAP_WIRE_KEY_MAX + 4 <= CMAP_WIRE_PAGE_BYTES
	    && map_next(cmap, ask, key, &key, &value) == 0) {
		const struct cmap_wire_entry entry = {
			.type = value.type, .value_len = (uint32_t) value.len,
			.key_len = (uint32_t) strlen(key),
		};

		memcpy(cmap->reply.bytes + at, &entry, sizeof entry);
		memcpy(cmap->reply.bytes + at + sizeof entry, key, entry.key_len);
		at += sizeof entry + cmap_wire_fill(entry.key_len, 4);
		page.count++;
	}
	cmap->reply.page = page;
	cmap->ops->reply(cmap->host, client->conn, &cmap->reply, at);
}

/* --- calls --- */

/* Returns 0, or -EBADMSG for a call that libcmap never makes. */
static int
ask_decode(const struct cs_request *request, struct cmap_ask *ret_ask)
{
	const uint8_t *data = request->data;

	if (request->len < sizeof ret_ask->head)
		return -EBADMSG;
	memcpy(&ret_ask->head, data, sizeof ret_ask->head);
	data += sizeof ret_ask->head;
	ret_ask->rest_len = request->len - sizeof ret_ask->head;
	if (ret_ask->head.key_len > CMAP_WIRE_KEY_MAX
	    || ret_ask->head.key_len > ret_ask->rest_len
	    || ret_ask->head.map > CMAP_MAP_STATS
	    || memchr(data, '\0', ret_ask->head.key_len) != nullptr)
		return -EBADMSG;
	memcpy(ret_ask->key, data, ret_ask->head.key_len);
	ret_ask->key[ret_ask->head.key_len] = '\0';
	ret_ask->rest = data + ret_ask->head.key_len;
	ret_ask->rest_len -= ret_ask->head.key_len;
	return 0;
}

static void
cmap_request(void *instance, struct cs_conn *conn, const struct cs_request *request)
{
	struct cmap *cmap = instance;
	struct cmap_client *client = cmap->ops->conn_private(conn);
	struct cmap_ask ask;

	if (ask_decode(request, &ask) < 0) {
		cmap_reply_error(cmap, conn, CS_ERR_INVALID_PARAM);
		return;
	}
	if (request->function != CMAP_CALL_GET || ask.head.offset == 0)
		large_drop(client);
	switch (request->function) {
	case CMAP_CALL_GET:
		call_get(cmap, client, &ask);
		return;
	case CMAP_CALL_SET:
		cmap_reply_error(cmap, conn, cmap_error(value_set(cmap, client, &ask)));
		return;
	case CMAP_CALL_DELETE:
		cmap_reply_error(cmap, conn, cmap_error(value_delete(cmap, client, &ask)));
		return;
	case CMAP_CALL_CREATE:
		cmap_reply_error(cmap, conn, cmap_error(value_create(cmap, client, &ask)));
		return;
	case CMAP_CALL_DELETE_ALL:
		cmap_reply_error(cmap, conn, cmap_error(value_delete_all(cmap, client, &ask)));
		return;
	case CMAP_CALL_ADD:
		call_add(cmap, client, &ask);
		return;
	case CMAP_CALL_ITERATE:
		call_iterate(cmap, client, &ask);
		return;
	case CMAP_CALL_TRACK:
		cmap_request_track(cmap, client, &ask);
		return;
	case CMAP_CALL_UNTRACK:
		cmap_request_untrack(cmap, client, &ask);
		return;
	default:	/* tidy: open set: the number is the client's */
		cmap_reply_error(cmap, conn, CS_ERR_NOT_SUPPORTED);
		return;
	}
}

static void
cmap_deliver(void *instance, uint32_t node_id, uint64_t, const void *data, size_t len)
{
	struct cmap *cmap = instance;

	if (cmap_ends_deliver(cmap, data, len))
		return;
	cmap->ops->log(cmap->host, LOG_DEBUG, "Message of %zu bytes from node %" PRIu32
	    " is from a later version of the cluster executive, and is ignored", len, node_id);
}

static void
cmap_dump(void *instance)
{
	const struct cmap *cmap = instance;

	cmap->ops->log(cmap->host, LOG_INFO, "%zu keys or prefixes are tracked",
	    cmap->tracker_count);
}

__attribute__((visibility("default"))) extern const struct cs_engine cs_engine_descriptor;
const struct cs_engine cs_engine_descriptor = {
	.abi = CS_ENGINE_ABI_7,
	.size = sizeof(struct cs_engine),
	.flags = CS_ENGINE_ALWAYS | CS_ENGINE_LOCAL | CS_ENGINE_EARLY,
	.service_id = 0,
	.version = 1,
	.name = "cmap",
	.description = "corosync configuration map access",
	.subsystem = "CMAP",
	.init = cmap_init,
	.exit = cmap_exit,
	.conn_open = cmap_conn_open,
	.conn_close = cmap_conn_close,
	.request = cmap_request,
	.deliver = cmap_deliver,
	.confchg = cmap_ends_confchg,
	.room = cmap_ends_send,
	.dump = cmap_dump,
	.expire = cmap_expire,
	.changed = cmap_changed,
	.kept = cmap_kept,
};

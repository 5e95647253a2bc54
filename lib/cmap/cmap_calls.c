/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The calls of the cmap engine as functions.
 */
#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>

#include "lib/cmap/cmap_calls.h"

/* entries of the first page of an iteration; most programs need few keys */
#define ENTRIES_FIRST	16u
#define ENTRIES_MAX	1024u

struct value_reply {
	struct cmap_wire_value head;
	uint8_t data[CMAP_WIRE_PIECE_MAX];
};

/* Sends a call with its head, the key and other data.  `*ret_len` gets the length of the reply. */
static cs_error_t
call(const struct cmap_calls *calls, uint32_t function, struct cmap_wire_ask ask, const char *key,
    const void *rest, size_t rest_len, void *reply, size_t reply_size, size_t *ret_len)
{
	struct iovec iov[3] = { { .iov_base = &ask, .iov_len = sizeof ask } };
	const size_t key_len = strlen(key);
	struct cmap_wire_reply head;
	cs_error_t error;

	if (key_len > CMAP_WIRE_KEY_MAX)
		return CS_ERR_NAME_TOO_LONG;
	ask.map = calls->map;
	ask.key_len = (uint32_t) key_len;
	iov[1] = ipc_iov(key, key_len);
	iov[2] = ipc_iov(rest, rest_len);
	error = client_call(calls->session.client, function, iov, 3, reply, reply_size, ret_len);
	if (error != CS_OK)
		return error;
	if (*ret_len < sizeof head)
		return CS_ERR_LIBRARY;
	memcpy(&head, reply, sizeof head);
	return (cs_error_t) head.error;
}

/* Makes a call whose reply is only an error code. */
static cs_error_t
call_short(const struct cmap_calls *calls, uint32_t function, uint32_t argument, uint32_t offset,
    const char *key, const void *rest, size_t rest_len)
{
	const struct cmap_wire_ask ask = { .argument = argument, .offset = offset };
	struct cmap_wire_reply reply;
	size_t len;

	return call(calls, function, ask, key, rest, rest_len, &reply, sizeof reply, &len);
}

/* Fetches one piece of a value that begins at `offset`. */
static cs_error_t
piece_get(const struct cmap_calls *calls, const char *key, uint8_t *value, size_t room,
    size_t offset, struct cmap_wire_value *ret_head)
{
	struct cmap_wire_ask ask = {
		.argument = room < UINT32_MAX ? (uint32_t) room : UINT32_MAX,
		.offset = (uint32_t) offset,
	};
	struct value_reply reply;
	size_t len, want;
	cs_error_t error;

	error = call(calls, CMAP_CALL_GET, ask, key, nullptr, 0, &reply, sizeof reply, &len);
	if (error != CS_OK)
		return error;
	if (len < sizeof reply.head || reply.head.len < offset)
		return CS_ERR_LIBRARY;
	*ret_head = reply.head;
	if (reply.head.len > room)
		return CS_OK;
	want = reply.head.len - offset;
	if (want > sizeof reply.data)
		want = sizeof reply.data;
	if (len - sizeof reply.head != want)
		return CS_ERR_LIBRARY;
	if (want > 0)
		memcpy(value + offset, reply.data, want);
	return CS_OK;
}

cs_error_t
cmap_call_get(const struct cmap_calls *calls, const char *key, void *value, size_t room,
    size_t *ret_len, uint32_t *ret_type)
{
	struct cmap_wire_value head, rest;
	cs_error_t error = piece_get(calls, key, value, room, 0, &head);

	if (error != CS_OK)
		return error;
	if (head.len <= room)
		for (size_t at = CMAP_WIRE_PIECE_MAX; at < head.len; at += CMAP_WIRE_PIECE_MAX) {
			error = piece_get(calls, key, value, room, at, &rest);
			if (error != CS_OK)
				return error;
			if (rest.len != head.len)
				return CS_ERR_LIBRARY;
		}
	*ret_len = head.len;
	*ret_type = head.type;
	return CS_OK;
}

cs_error_t
cmap_call_fetch(const struct cmap_calls *calls, const char *key, char **ret_value, size_t *ret_len,
    uint32_t *ret_type)
{
	/* Most values are shorter, and one may grow between two calls. */
	for (size_t room = 256;; room = *ret_len) {
		size_t bytes;
		char *value = ckd_add(&bytes, room, 1) ? nullptr : client_malloc(bytes);
		cs_error_t error;

		if (value == nullptr)
			return CS_ERR_NO_MEMORY;
		error = cmap_call_get(calls, key, value, room, ret_len, ret_type);
		if (error == CS_OK && *ret_len <= room) {
			value[*ret_len] = '\0';
			*ret_value = value;
			return CS_OK;
		}
		client_free(value);
		if (error != CS_OK)
			return error;
	}
}

cs_error_t
cmap_call_set(const struct cmap_calls *calls, const char *key, size_t prefix_len,
    const void *value, size_t len, uint32_t type)
{
	if (len > CMAP_WIRE_VALUE_MAX)
		return CS_ERR_INVALID_PARAM;
	return call_short(calls, CMAP_CALL_SET, type, (uint32_t) prefix_len, key, value, len);
}

cs_error_t
cmap_call_delete(const struct cmap_calls *calls, const char *key)
{
	return call_short(calls, CMAP_CALL_DELETE, 0, 0, key, nullptr, 0);
}

cs_error_t
cmap_call_delete_all(const struct cmap_calls *calls, const char *prefix)
{
	return call_short(calls, CMAP_CALL_DELETE_ALL, 0, 0, prefix, nullptr, 0);
}

cs_error_t
cmap_call_create(const struct cmap_calls *calls, const char *key, size_t prefix_len)
{
	return call_short(calls, CMAP_CALL_CREATE, (uint32_t) prefix_len, 0, key, nullptr, 0);
}

cs_error_t
cmap_call_add(const struct cmap_calls *calls, const char *key, int32_t term)
{
	return call_short(calls, CMAP_CALL_ADD, (uint32_t) term, 0, key, nullptr, 0);
}

cs_error_t
cmap_call_sum(const struct cmap_calls *calls, const char *key, int32_t term,
    uint8_t ret_sum[sizeof(uint64_t)], uint32_t *ret_type)
{
	const struct cmap_wire_ask ask = { .argument = (uint32_t) term, .offset = 1 };
	struct { struct cmap_wire_value head; uint8_t sum[sizeof(uint64_t)]; } reply = {};
	size_t len;
	cs_error_t error = call(calls, CMAP_CALL_ADD, ask, key, "", 1, &reply, sizeof reply, &len);

	if (error != CS_OK)
		return error;
	if (len < sizeof reply.head)
		return CS_ERR_LIBRARY;
	memcpy(ret_sum, reply.sum, sizeof reply.sum);
	*ret_type = reply.head.type;
	return CS_OK;
}

cs_error_t
cmap_call_track(const struct cmap_calls *calls, const char *key, uint32_t events, uint64_t cookie,
    uint64_t *ret_id)
{
	const struct cmap_wire_ask ask = { .argument = events };
	struct cmap_wire_tracked reply;
	cs_error_t error;
	size_t len;

	error = call(calls, CMAP_CALL_TRACK, ask, key, &cookie, sizeof cookie, &reply,
	    sizeof reply, &len);
	if (error != CS_OK)
		return error;
	if (len != sizeof reply)
		return CS_ERR_LIBRARY;
	*ret_id = reply.id;
	return CS_OK;
}

cs_error_t
cmap_call_untrack(const struct cmap_calls *calls, uint64_t id)
{
	return call_short(calls, CMAP_CALL_UNTRACK, 0, 0, "", &id, sizeof id);
}

/* --- iteration --- */

cs_error_t
cmap_cursor_begin(struct cmap_cursor *cursor, const char *prefix)
{
	const size_t len = strlen(prefix);

	if (len > CMAP_WIRE_KEY_MAX)
		return CS_ERR_NAME_TOO_LONG;
	memcpy(cursor->prefix, prefix, len + 1);
	cursor->key[0] = '\0';
	cursor->wanted = ENTRIES_FIRST;
	cursor->left = 0;
	return CS_OK;
}

void
cmap_cursor_forget(struct cmap_cursor *cursor)
{
	cursor->left = 0;
	cursor->wanted = ENTRIES_FIRST;	/* the next page may not be used completely either */
}

static cs_error_t
page_fetch(const struct cmap_calls *calls, struct cmap_cursor *cursor)
{
	const struct cmap_wire_ask ask = { .argument = cursor->wanted };
	struct cmap_wire_page head;
	cs_error_t error;

	error = call(calls, CMAP_CALL_ITERATE, ask, cursor->prefix, cursor->key,
	    strlen(cursor->key), cursor->page, sizeof cursor->page, &cursor->len);
	if (error != CS_OK)
		return error;
	memcpy(&head, cursor->page, sizeof head);
	cursor->left = head.count;
	cursor->at = sizeof head;
	if (cursor->wanted < ENTRIES_MAX)
		cursor->wanted *= 2;
	return head.count > 0 ? CS_OK : CS_ERR_NO_SECTIONS;
}

cs_error_t
cmap_cursor_next(const struct cmap_calls *calls, struct cmap_cursor *cursor)
{
	struct cmap_wire_entry entry;

	if (cursor->left == 0) {
		cs_error_t error = page_fetch(calls, cursor);

		if (error != CS_OK)
			return error;
	}
	if (cursor->len - cursor->at < sizeof entry)
		return CS_ERR_LIBRARY;
	memcpy(&entry, cursor->page + cursor->at, sizeof entry);
	cursor->at += sizeof entry;
	if (entry.key_len > CMAP_WIRE_KEY_MAX
	    || cmap_wire_fill(entry.key_len, 4) > cursor->len - cursor->at)
		return CS_ERR_LIBRARY;
	memcpy(cursor->key, cursor->page + cursor->at, entry.key_len);
	cursor->key[entry.key_len] = '\0';
	cursor->at += cmap_wire_fill(entry.key_len, 4);
	cursor->type = entry.type;
	cursor->value_len = entry.value_len;
	cursor->left--;
	return CS_OK;
}

/* --- events --- */

cs_error_t
cmap_event_decode(const struct client_record *record, struct cmap_event *ret_event)
{
	const uint8_t *data = record->data;
	struct cmap_event event;
	size_t key_room, new_room;

	if (record->function != CMAP_EVENT_CHANGE || record->len < sizeof event.head)
		return CS_ERR_LIBRARY;
	memcpy(&event.head, data, sizeof event.head);
	if (event.head.key_len > CMAP_WIRE_KEY_MAX || event.head.new_len > record->len
	    || event.head.old_len > record->len)
		return CS_ERR_LIBRARY;
	key_room = cmap_wire_fill(event.head.key_len + 1, 8);
	new_room = cmap_wire_fill(event.head.new_len, 8);
	if (record->len != sizeof event.head + key_room + new_room +
	    cmap_wire_fill(event.head.old_len, 8))
		return CS_ERR_LIBRARY;
	event.key = (const char *) data + sizeof event.head;
	if (event.key[event.head.key_len] != '\0')
		return CS_ERR_LIBRARY;
	event.new_data = data + sizeof event.head + key_room;
	event.old_data = (const uint8_t *) event.new_data + new_room;
	*ret_event = event;
	return CS_OK;
}

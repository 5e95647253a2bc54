/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The calls of the cmap engine, for libcmap and libconfdb.  <corosync/cmap.h> says what the errors
 * mean.  A key or prefix that is longer than any key can be gives CS_ERR_NAME_TOO_LONG.
 */
#ifndef LIB_CMAP_CALLS_H
#define LIB_CMAP_CALLS_H
#include <corosync/ipc/cmap_wire.h>
#include "lib/client/session.h"

struct cmap_calls {			/* first member of the library's object */
	struct session session;
	uint32_t map;			/* cmap_map_t */
};

/* Stores the value at `value` only if it fits, that is if `*ret_len` is at most `room`. */
cs_error_t cmap_call_get(const struct cmap_calls *calls, const char *key, void *value, size_t room,
    size_t *ret_len, uint32_t *ret_type);
/* Reads a value of any size, and appends a zero byte.  The caller frees `*ret_value`. */
cs_error_t cmap_call_fetch(const struct cmap_calls *calls, const char *key, char **ret_value,
    size_t *ret_len, uint32_t *ret_type);
/* Sets the key only if there are keys that begin with its first `prefix_len` characters; otherwise
 * CS_ERR_NOT_EXIST.  With 0, it is always set. */
cs_error_t cmap_call_set(const struct cmap_calls *calls, const char *key, size_t prefix_len,
    const void *value, size_t len, uint32_t type);
cs_error_t cmap_call_delete(const struct cmap_calls *calls, const char *key);
/* Deletes all keys with this prefix or none of them.  CS_ERR_TOO_BIG: they are too many. */
cs_error_t cmap_call_delete_all(const struct cmap_calls *calls, const char *prefix);
/* Creates an empty key, unless there are keys that begin with its first `prefix_len` characters:
 * CS_ERR_EXIST. */
cs_error_t cmap_call_create(const struct cmap_calls *calls, const char *key, size_t prefix_len);
cs_error_t cmap_call_add(const struct cmap_calls *calls, const char *key, int32_t term);
/* Also fetches the sum, and takes a binary value of four bytes for an integer. */
cs_error_t cmap_call_sum(const struct cmap_calls *calls, const char *key, int32_t term,
    uint8_t ret_sum[sizeof(uint64_t)], uint32_t *ret_type);
/* Each event contains `cookie`. */
cs_error_t cmap_call_track(const struct cmap_calls *calls, const char *key, uint32_t events,
    uint64_t cookie, uint64_t *ret_id);
cs_error_t cmap_call_untrack(const struct cmap_calls *calls, uint64_t id);

/* An iteration over all keys with a prefix.  It fetches a page of keys at a time. */
struct cmap_cursor {
	char prefix[CMAP_WIRE_KEY_MAX + 1];
	char key[CMAP_WIRE_KEY_MAX + 1];	/* the last one */
	uint32_t type;			/* of its value */
	uint32_t value_len;
	uint32_t wanted;		/* number of entries in the next page */
	uint32_t left;			/* number of entries that remain in this page */
	size_t at, len;			/* in the page */
	uint8_t page[sizeof(struct cmap_wire_page) + CMAP_WIRE_PAGE_BYTES];
};

cs_error_t cmap_cursor_begin(struct cmap_cursor *cursor, const char *prefix);
/* Goes to the next key.  CS_ERR_NO_SECTIONS: there is none. */
cs_error_t cmap_cursor_next(const struct cmap_calls *calls, struct cmap_cursor *cursor);
/* Fetches the rest of the iteration again, because keys may have changed. */
void cmap_cursor_forget(struct cmap_cursor *cursor);

/* A decoded event.  It is valid as long as its record. */
struct cmap_event {
	struct cmap_wire_change head;
	const char *key;
	const void *new_data, *old_data;
};

/* Returns CS_ERR_LIBRARY when the record is not an event of the cmap engine. */
[[nodiscard]] cs_error_t cmap_event_decode(const struct client_record *record,
    struct cmap_event *ret_event);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * What libcmap, libconfdb and the cmap engine of one machine say to each other.  Native byte order,
 * fixed widths, no padding that differs between 32 and 64 bits.  Not an interface for programs.
 *
 * A call is a struct cmap_wire_ask and then the key, without a zero byte, and then what the call
 * adds.  A reply begins with the error, and has nothing behind its head when that is not CS_OK.
 */
#ifndef COROSYNC_IPC_CMAP_WIRE_H
#define COROSYNC_IPC_CMAP_WIRE_H
#include <stdint.h>

#define CMAP_WIRE_KEY_MAX	255u
#define CMAP_WIRE_VALUE_MAX	16384u	/* that a client may store */
#define CMAP_WIRE_PIECE_MAX	16384u	/* of a value, in one reply; a larger one takes several */
#define CMAP_WIRE_PAGE_BYTES	16384u	/* entries of an iteration, in one reply */

/* A replica that has a state sets this key, which ends with its name, and the daemon keeps that on
 * disk.  A read gives one of these values, or CS_ERR_NOT_EXIST if the daemon cannot tell. */
#define CMAP_BEGUN_PREFIX	"replica.begun."
enum { CMAP_BEGUN_NO, CMAP_BEGUN_YES, CMAP_BEGUN_WRITING };
/* If that key is set to a uint32 other than 0, this one has that number from then on, and until
 * then 0.  It names the history of the replica. */
#define CMAP_ORIGIN_PREFIX	"replica.origin."
/* The last replica of a history in memory sets this key to the value of that one when it closes.
 * The daemons pass the number on to each other, and keep it on disk.  A read gives it, or 0. */
#define CMAP_ENDED_PREFIX	"replica.ended."
/* A uint8, which is 1 if a name may have been refused for lack of room.  Deletion resets it. */
#define CMAP_OVERFLOW_KEY	"replica.overflow"
/* Each client may set this key to a text, which goes to the log with the client's user.  A read
 * succeeds, because the libraries of running programs may try that first. */
#define CMAP_NOTE_KEY		"replica.note"
#define CMAP_NOTE_BYTES		400u

enum cmap_wire_call : uint32_t {
	/* `argument`: bytes of the value that the client has room for; `offset`: where they begin.
	 * The pieces behind the first one belong to the same value, even if the key changes
	 * meanwhile, as long as the connection makes no other call.  -> cmap_wire_value, bytes */
	CMAP_CALL_GET = 1,
	/* `argument`: type; then the value -> cmap_wire_reply.  `offset`: 0, or the length of a
	 * prefix of the key.  CS_ERR_NOT_EXIST: no key begins with it. */
	CMAP_CALL_SET = 2,
	CMAP_CALL_DELETE = 3,	/* -> cmap_wire_reply */
	/* `argument`: what is added, as a signed number -> cmap_wire_reply.  `offset` 1: a binary
	 * value of four bytes counts as a number, too.  A byte behind the key asks for the sum
	 * -> cmap_wire_value, bytes. */
	CMAP_CALL_ADD = 4,
	/* The key is the prefix.  `argument`: entries wanted; then the last key that the client
	 * has, or nothing -> cmap_wire_page, then cmap_wire_entry and its key each */
	CMAP_CALL_ITERATE = 5,
	/* `argument`: CMAP_TRACK_*; then the client's cookie u64 -> cmap_wire_tracked */
	CMAP_CALL_TRACK = 6,
	/* No key.  Then the id u64 of cmap_wire_tracked -> cmap_wire_reply */
	CMAP_CALL_UNTRACK = 7,
	/* The key is a prefix.  Deletes all keys that begin with it, or none of them.
	 * CS_ERR_TOO_BIG: they are too many for one call; delete them one by one.
	 * -> cmap_wire_reply */
	CMAP_CALL_DELETE_ALL = 8,
	/* `argument`: length of the prefix that the key begins with.  Sets the key to an empty
	 * binary value.  CS_ERR_EXIST: there is already a key with that prefix.
	 * -> cmap_wire_reply */
	CMAP_CALL_CREATE = 9,
};

enum cmap_wire_event : uint32_t {
	/* cmap_wire_change, then the key with a zero byte, the new value and the old one, each
	 * filled up to a multiple of 8 bytes */
	CMAP_EVENT_CHANGE = 1,
};

struct cmap_wire_ask {
	uint32_t map;			/* cmap_map_t */
	uint32_t key_len;
	uint32_t argument;
	uint32_t offset;		/* 0 but for GET, SET and ADD */
};

struct cmap_wire_reply {
	uint32_t error;			/* cs_error_t */
	uint32_t zero;
};

struct cmap_wire_value {
	uint32_t error;
	uint32_t type;
	uint32_t len;			/* of the whole value */
	uint32_t zero;
};

struct cmap_wire_page {
	uint32_t error;
	uint32_t count;			/* 0: there are no further keys */
};

struct cmap_wire_entry {		/* then the key, filled up to a multiple of 4 bytes */
	uint32_t type;
	uint32_t value_len;
	uint32_t key_len;
};

struct cmap_wire_tracked {
	uint32_t error;
	uint32_t zero;
	uint64_t id;
};

struct cmap_wire_change {
	uint64_t cookie;
	uint32_t event;			/* CMAP_TRACK_ADD, CMAP_TRACK_MODIFY or CMAP_TRACK_DELETE */
	uint32_t key_len;
	uint32_t new_type, new_len;
	uint32_t old_type, old_len;
};

static inline uint32_t
cmap_wire_fill(uint32_t len, uint32_t multiple)
{
	return (len + multiple - 1u) & ~(multiple - 1u);
}

static_assert(sizeof(struct cmap_wire_ask) == 16, "same layout for 32 and 64 bits");
static_assert(sizeof(struct cmap_wire_change) == 32, "same layout for 32 and 64 bits");
#endif

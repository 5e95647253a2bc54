/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shared by the files of the cmap engine.
 */
#ifndef EXEC_ENGINES_CMAP_ENGINE_H
#define EXEC_ENGINES_CMAP_ENGINE_H
#include <sys/queue.h>

#include <corosync/cmap.h>
#include <corosync/engine/engine.h>
#include <corosync/ipc/cmap_wire.h>
#include "exec/base/replica_names.h"

#define CMAP_TRACKERS_MAX	65536u	/* of one client */

struct cmap_client;

/* One cmap_track_add().  It is in its client's list and in the engine's table. */
struct cmap_tracker {
	LIST_ENTRY(cmap_tracker) of_client;
	LIST_ENTRY(cmap_tracker) same_hash;
	LIST_ENTRY(cmap_tracker) polled;	/* only if it has a key */
	struct cmap_client *client;
	uint64_t id;			/* the id in the store */
	uint64_t cookie;		/* the id that the client chose */
	uint32_t map;
	char *key;	/* the statistic whose modifications are reported, or NULL */
	uint32_t last_type;		/* type of its value when it was last checked */
	uint32_t last_len;
	uint8_t last[64];
};
LIST_HEAD(cmap_trackers, cmap_tracker);

struct cmap_client {
	struct cs_conn *conn;
	struct cmap_trackers trackers;
	size_t tracker_count;
	/* A copy of the value that the client fetches in pieces. */
	uint8_t *large;
	size_t large_len;
	uint32_t large_type;
	struct replica_name replica;	/* that it may run, even if uidgid changes */
};

#define CMAP_BEGUN_WORDS	(CS_ENGINE_KEEP_MAX / sizeof(uint64_t))
struct cmap_begun_file {
	uint64_t word[CMAP_BEGUN_WORDS];
	size_t count;
	uint64_t changed, kept, tried;	/* serial numbers of changes */
	int error;			/* of the last write */
};

enum { CMAP_BEGUN_NAMES, CMAP_BEGUN_ORIGINS, CMAP_BEGUN_ENDS, CMAP_BEGUN_FILES };
struct cmap_begun {
	struct cmap_begun_file file[CMAP_BEGUN_FILES];
	struct cmap_begun_file *writing;	/* NULL between writes */
	uint64_t serial, name_serial[CMAP_BEGUN_WORDS];	/* the last change, and that of a name */
	uint32_t history;
	uint8_t answer;
	bool ends_are_due;			/* for the other daemons */
};

struct cmap {
	struct cs_host *host;
	const struct cs_host_ops *ops;
	const struct cs_store_ops *store;
	struct cmap_trackers *hash;	/* by the store's id; a power of two */
	size_t hash_size, tracker_count;
	struct cmap_trackers polled;
	struct cmap_begun begun;
	uint64_t notes_ns;		/* until then the notes so far have used up their lines */
	union {				/* the reply being built */
		struct cmap_wire_value value;
		struct cmap_wire_page page;
		uint8_t bytes[sizeof(struct cmap_wire_value) + CMAP_WIRE_PAGE_BYTES];
	} reply;
};
static_assert(CMAP_WIRE_PIECE_MAX <= CMAP_WIRE_PAGE_BYTES, "a piece fits into a reply");

/* A call of a client, checked; the key has a zero byte. */
struct cmap_ask {
	struct cmap_wire_ask head;
	char key[CMAP_WIRE_KEY_MAX + 1];
	const uint8_t *rest;		/* what follows the key */
	size_t rest_len;
};

void cmap_reply_error(const struct cmap *cmap, struct cs_conn *conn, cs_error_t error);
/* Whether the map with that number shows the key. */
bool cmap_map_has(uint32_t map, const char *key);
/* Returns the error code of libcmap for an error of the store. */
cs_error_t cmap_error(int r);

void cmap_begun_init(struct cmap *cmap);
/* Whether the next two functions serve this key instead of the store. */
bool cmap_begun_has(const char *key);
int cmap_begun_get(struct cmap *cmap, const char *key, struct cs_value *ret_value);
int cmap_begun_set(struct cmap *cmap, const char *key, const struct cs_value *value);
int cmap_begun_delete(struct cmap *cmap, const struct cs_conn *conn, const char *key);
void cmap_begun_retry(struct cmap *cmap);
void cmap_ends_send(void *instance);
void cmap_ends_confchg(void *instance, const struct cs_configuration *configuration);
/* False: the message is of another kind. */
[[nodiscard]] bool cmap_ends_deliver(struct cmap *cmap, const void *data, size_t len);

/* Whether the client may set this key of cmap_begun_has().  If so, it keeps that right. */
bool cmap_replica_claim(const struct cmap *cmap, struct cmap_client *client, const char *key);
[[nodiscard]] bool cmap_replica_may_note(const struct cmap *cmap, const struct cmap_client *client,
    const char *text);

int cmap_note_get(struct cs_value *ret_value);
int cmap_note_set(struct cmap *cmap, const struct cmap_client *client,
    const struct cs_value *value);
void cmap_kept(void *instance, const char *name, int error);

int cmap_trackers_init(struct cmap *cmap);
void cmap_request_track(struct cmap *cmap, struct cmap_client *client, const struct cmap_ask *ask);
void cmap_request_untrack(struct cmap *cmap, struct cmap_client *client,
    const struct cmap_ask *ask);
void cmap_trackers_close(struct cmap *cmap, struct cmap_client *client);
void cmap_changed(void *instance, const struct cs_store_change *change);
void cmap_expire(void *instance);
#endif

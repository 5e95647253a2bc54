/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shared by the files of libconfdb, which is a second view of what the cmap engine shows.
 */
#ifndef LIB_CONFDB_PRIVATE_H
#define LIB_CONFDB_PRIVATE_H
#include <pthread.h>
#include <sys/queue.h>

#include <corosync/cmap.h>
#pragma GCC visibility push(default)
#include <corosync/confdb.h>
#pragma GCC visibility pop
#include "lib/cmap/cmap_calls.h"
#include "lib/confdb/confdb_names.h"

enum confdb_walk_kind { CONFDB_WALK_FIND, CONFDB_WALK_OBJECTS, CONFDB_WALK_KEYS };

/* An iteration; a connection has one of each kind for an object. */
struct confdb_walk {
	LIST_ENTRY(confdb_walk) link;
	enum confdb_walk_kind kind;
	hdb_handle_t object;
	struct cmap_cursor cursor;
	char passed[CONFDB_PATH_SIZE];	/* an object whose remaining keys are skipped */
};

struct confdb_track;

struct confdb {
	struct cmap_calls calls;
	confdb_callbacks_t callbacks;
	pthread_mutex_t lock;		/* of what follows */
	LIST_HEAD(, confdb_walk) walks;
	LIST_HEAD(, confdb_track) tracks;
	uint64_t last_cookie;
};

extern struct client_handles confdb_handles;

bool confdb_is_closed(confdb_handle_t handle);
/* Converts errors to those of the 1.x generation. */
cs_error_t confdb_error(cs_error_t error);

/* Returns the handle of a prefix, which is always the same, or 0 when there is no memory.  All
 * connections of a process share these handles. */
hdb_handle_t confdb_object_handle(const char *prefix);
/* The handle of a prefix, unless another prefix has the same one. */
hdb_handle_t confdb_handle_hash(const char *prefix);
/* Returns CS_ERR_ACCESS when no function of this process has returned that handle. */
cs_error_t confdb_handle_known(hdb_handle_t object, char ret_prefix[CONFDB_PATH_SIZE]);
void confdb_object_forget(const char *prefix);
/* Forgets all handles. */
void confdb_objects_end(void);

/* Returns true when there are so many handles that those of ended objects should be forgotten.  The
 * caller then reports each object that exists, and whether it has seen all of them. */
bool confdb_scan_begin(void);
void confdb_scan_found(const char *prefix);
void confdb_scan_end(bool complete);

/* Returns CS_ERR_ACCESS when there is no object with this prefix. */
cs_error_t confdb_prefix_check(const struct confdb *confdb, const char *prefix);
/* Finds the prefix that belongs to a handle, also to one of another program.  The object may have
 * been destroyed if this process knows the handle. */
cs_error_t confdb_handle_prefix(const struct confdb *confdb, hdb_handle_t object,
    char ret_prefix[CONFDB_PATH_SIZE]);
/* Finds the prefix of an object that exists. */
cs_error_t confdb_object_prefix(const struct confdb *confdb, hdb_handle_t object,
    char ret_prefix[CONFDB_PATH_SIZE]);
/* Asks whether this program may change and delete the key.  This changes nothing. */
cs_error_t confdb_key_check(const struct confdb *confdb, const char *key);
/* Gives the object a key that no program sees.  With `is_new` it creates the object.  CS_ERR_EXIST:
 * there already is one. */
cs_error_t confdb_object_mark(const struct confdb *confdb, const char *prefix, bool is_new);
/* Before a key or an object in it is deleted: marks the object if it has nothing else, because it
 * does not end with that.  `gone` is the key, or the prefix of the object. */
void confdb_object_keep(const struct confdb *confdb, const char *prefix, const char *gone);

/* Copies a text with a length to a string.  Returns CS_ERR_INVALID_PARAM when it is longer than any
 * name. */
cs_error_t confdb_name_copy(const void *name, size_t len, char ret_name[CONFDB_PATH_SIZE]);

/* The caller holds the lock.  Returns NULL when the iteration was not started. */
struct confdb_walk *confdb_walk_get(struct confdb *confdb, hdb_handle_t object,
    enum confdb_walk_kind kind);
/* The caller holds the lock. */
void confdb_walk_drop(struct confdb_walk *walk);
void confdb_walks_end(struct confdb *confdb);
/* Finds the next key that does not belong to the skipped object. */
cs_error_t confdb_walk_next(struct confdb *confdb, struct confdb_walk *walk);

/* A value as this library shows it.  A zero byte always follows it. */
struct confdb_value {
	confdb_value_types_t type;
	size_t len;
	uint8_t *data;			/* of malloc() */
};

cs_error_t confdb_value_get(const struct confdb *confdb, const char *key,
    struct confdb_value *ret_value);
cs_error_t confdb_value_set(const struct confdb *confdb, const char *key, const void *data,
    size_t len, confdb_value_types_t type);
/* Converts an integer of the store, or four untyped bytes. */
unsigned int confdb_value_unsigned(uint32_t type, const void *data);
/* What an event carries; CS_ERR_NO_MEMORY. */
cs_error_t confdb_value_convert(const char *key, uint32_t type, const void *data, size_t len,
    struct confdb_value *ret_value);

void confdb_tracks_end(struct confdb *confdb);
/* Begins all trackers again on a new connection. */
cs_error_t confdb_tracks_restore(void *confdb);
/* Calls the callbacks for one event.  Returns false when there was none to call. */
bool confdb_event(struct confdb *confdb, confdb_handle_t handle, const struct cmap_event *event);
/* Whether this thread is in a callback for a key of the object, which may have been deleted. */
bool confdb_event_is_in(const char *prefix);
#endif

/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The keys and values of the local daemon: its configuration, its state, its statistics, and what
 * programs store there.  Nothing is replicated to other nodes or kept over a restart of the
 * daemon.  Link with -lcmap; cmap_overview(3) explains it and cmap_keys(7) lists the keys.
 *
 * In general
 *   - Every function returns CS_OK or an error; what it returns through pointers is then unset.
 *   - CS_ERR_BAD_HANDLE: never made, or finalised, or used in a child after fork().
 *     CS_ERR_LIBRARY: the daemon is gone; finalise and initialise again.
 *     CS_ERR_INVALID_PARAM: a pointer that must not be NULL is, or a value is out of its range.
 *     CS_ERR_NO_MEMORY: there is no memory, here or in the daemon.
 *     These four are not repeated below where they mean nothing else.
 *   - A key is a dotted name of CMAP_KEYNAME_MINLEN to CMAP_KEYNAME_MAXLEN characters out of a-z
 *     A-Z 0-9 and . _ - / :
 *   - Several threads may use one handle.  Callbacks run in the thread that dispatches and may call
 *     every function here, cmap_finalize() included.
 */
#ifndef COROSYNC_CMAP_H_DEFINED
#define COROSYNC_CMAP_H_DEFINED

#include <stddef.h>
#include <stdint.h>

#include <corosync/corotypes.h>
#include <corosync/hdb.h>	/* Programs rely on the system headers that it includes. */

#ifdef __cplusplus
extern "C" {
#endif

typedef uint64_t cmap_handle_t;
typedef uint64_t cmap_iter_handle_t;
typedef uint64_t cmap_track_handle_t;

#define CMAP_KEYNAME_MINLEN	3
#define CMAP_KEYNAME_MAXLEN	255

/* The events that a tracker gets, and the kind of a reported event. */
#define CMAP_TRACK_DELETE	1
#define CMAP_TRACK_MODIFY	2
#define CMAP_TRACK_ADD		4
/* track all keys that begin with the name; never reported */
#define CMAP_TRACK_PREFIX	8

typedef enum {
	CMAP_VALUETYPE_INT8 = 1,
	CMAP_VALUETYPE_UINT8 = 2,
	CMAP_VALUETYPE_INT16 = 3,
	CMAP_VALUETYPE_UINT16 = 4,
	CMAP_VALUETYPE_INT32 = 5,
	CMAP_VALUETYPE_UINT32 = 6,
	CMAP_VALUETYPE_INT64 = 7,
	CMAP_VALUETYPE_UINT64 = 8,
	CMAP_VALUETYPE_FLOAT = 9,
	CMAP_VALUETYPE_DOUBLE = 10,
	CMAP_VALUETYPE_STRING = 11,	/* its length counts the terminating zero byte */
	CMAP_VALUETYPE_BINARY = 12
} cmap_value_types_t;

typedef enum {
	CMAP_MAP_DEFAULT = 0,
	CMAP_MAP_ICMAP = 0,		/* configuration, state, and keys of programs */
	CMAP_MAP_STATS = 1		/* statistics, computed when they are read */
} cmap_map_t;

struct cmap_notify_value {
	cmap_value_types_t type;
	size_t len;
	const void *data;
};

/* A tracked key has changed.  A value that does not exist has the type and length 0.  The pointers
 * are valid until the callback returns. */
typedef void (*cmap_notify_fn_t)(cmap_handle_t cmap_handle, cmap_track_handle_t cmap_track_handle,
    int32_t event, const char *key_name, struct cmap_notify_value new_value,
    struct cmap_notify_value old_value, void *user_data);

/* --- the connection --- */

/* CS_ERR_TRY_AGAIN: the daemon is starting.  CS_ERR_ACCESS: this user may not connect.
 * CS_ERR_LIBRARY: there is no daemon. */
cs_error_t cmap_initialize(cmap_handle_t *handle);
/* CS_ERR_NOT_EXIST: there is no such map. */
cs_error_t cmap_initialize_map(cmap_handle_t *handle, cmap_map_t map);
cs_error_t cmap_finalize(cmap_handle_t handle);
/* Readable while there is something to dispatch, for poll() and its like. */
cs_error_t cmap_fd_get(cmap_handle_t handle, int *fd);
/* CS_ERR_TRY_AGAIN: only with CS_DISPATCH_ONE_NONBLOCKING, when there is nothing. */
cs_error_t cmap_dispatch(cmap_handle_t handle, cs_dispatch_flags_t dispatch_types);
/* A pointer that the application can store with the handle. */
cs_error_t cmap_context_get(cmap_handle_t handle, const void **context);
cs_error_t cmap_context_set(cmap_handle_t handle, const void *context);

/* --- changing --- */

/* Creates the key or replaces its value and type.  A value has at most 16384 bytes.
 * CS_ERR_NAME_TOO_LONG: the length of the name, or one of its characters, is not allowed.
 * CS_ERR_ACCESS: only the daemon changes this key, or this user may change none.
 * CS_ERR_NO_SPACE: the store is full.  CS_ERR_NOT_SUPPORTED: no such statistics to clear. */
cs_error_t cmap_set(cmap_handle_t handle, const char *key_name, const void *value,
    size_t value_len, cmap_value_types_t type);
cs_error_t cmap_set_int8(cmap_handle_t handle, const char *key_name, int8_t value);
cs_error_t cmap_set_uint8(cmap_handle_t handle, const char *key_name, uint8_t value);
cs_error_t cmap_set_int16(cmap_handle_t handle, const char *key_name, int16_t value);
cs_error_t cmap_set_uint16(cmap_handle_t handle, const char *key_name, uint16_t value);
cs_error_t cmap_set_int32(cmap_handle_t handle, const char *key_name, int32_t value);
cs_error_t cmap_set_uint32(cmap_handle_t handle, const char *key_name, uint32_t value);
cs_error_t cmap_set_int64(cmap_handle_t handle, const char *key_name, int64_t value);
cs_error_t cmap_set_uint64(cmap_handle_t handle, const char *key_name, uint64_t value);
cs_error_t cmap_set_float(cmap_handle_t handle, const char *key_name, float value);
cs_error_t cmap_set_double(cmap_handle_t handle, const char *key_name, double value);
cs_error_t cmap_set_string(cmap_handle_t handle, const char *key_name, const char *value);

/* CS_ERR_NOT_EXIST, CS_ERR_NAME_TOO_LONG, CS_ERR_ACCESS. */
cs_error_t cmap_delete(cmap_handle_t handle, const char *key_name);
/* Adds or subtracts one.  Other programs never see a state in between.  There is no check for
 * overflow.  CS_ERR_INVALID_PARAM: the value is not an integer.  CS_ERR_NOT_EXIST,
 * CS_ERR_NAME_TOO_LONG, CS_ERR_ACCESS. */
cs_error_t cmap_inc(cmap_handle_t handle, const char *key_name);
cs_error_t cmap_dec(cmap_handle_t handle, const char *key_name);

/* --- reading --- */

/* `*value_len` is the room at `value`; CS_ERR_INVALID_PARAM means that it is too short.  If it is 0
 * or `value` is NULL, only length and type are returned.  All three may be NULL.
 * CS_ERR_NOT_EXIST, CS_ERR_NAME_TOO_LONG. */
cs_error_t cmap_get(cmap_handle_t handle, const char *key_name, void *value, size_t *value_len,
    cmap_value_types_t *type);
/* CS_ERR_INVALID_PARAM: the value has another type.  Types are not converted. */
cs_error_t cmap_get_int8(cmap_handle_t handle, const char *key_name, int8_t *i8);
cs_error_t cmap_get_uint8(cmap_handle_t handle, const char *key_name, uint8_t *u8);
cs_error_t cmap_get_int16(cmap_handle_t handle, const char *key_name, int16_t *i16);
cs_error_t cmap_get_uint16(cmap_handle_t handle, const char *key_name, uint16_t *u16);
cs_error_t cmap_get_int32(cmap_handle_t handle, const char *key_name, int32_t *i32);
cs_error_t cmap_get_uint32(cmap_handle_t handle, const char *key_name, uint32_t *u32);
cs_error_t cmap_get_int64(cmap_handle_t handle, const char *key_name, int64_t *i64);
cs_error_t cmap_get_uint64(cmap_handle_t handle, const char *key_name, uint64_t *u64);
cs_error_t cmap_get_float(cmap_handle_t handle, const char *key_name, float *flt);
cs_error_t cmap_get_double(cmap_handle_t handle, const char *key_name, double *dbl);
/* The caller frees `*str`. */
cs_error_t cmap_get_string(cmap_handle_t handle, const char *key_name, char **str);

/* Iterates over all keys that begin with `prefix`, in the order of bytes.  NULL means all keys.
 * Keys may be created and deleted meanwhile. */
cs_error_t cmap_iter_init(cmap_handle_t handle, const char *prefix,
    cmap_iter_handle_t *cmap_iter_handle);
/* `key_name` has room for CMAP_KEYNAME_MAXLEN + 1 bytes; the other two may be NULL.
 * CS_ERR_NO_SECTIONS: there is no further key. */
cs_error_t cmap_iter_next(cmap_handle_t handle, cmap_iter_handle_t iter_handle, char key_name[],
    size_t *value_len, cmap_value_types_t *type);
cs_error_t cmap_iter_finalize(cmap_handle_t handle, cmap_iter_handle_t iter_handle);

/* --- following changes --- */

/* Lets cmap_dispatch() call `notify_fn` for each change of the key.  `track_type` is a set of
 * CMAP_TRACK_*. Setting a key to the value that it has is not a change.  A program that tracks keys
 * and does not dispatch is disconnected when the daemon's limit for waiting events is reached.
 * CS_ERR_NOT_SUPPORTED: modifications of a prefix in CMAP_MAP_STATS. */
cs_error_t cmap_track_add(cmap_handle_t handle, const char *key_name, int32_t track_type,
    cmap_notify_fn_t notify_fn, void *user_data, cmap_track_handle_t *cmap_track_handle);
cs_error_t cmap_track_delete(cmap_handle_t handle, cmap_track_handle_t track_handle);

#ifdef __cplusplus
}
#endif

#endif

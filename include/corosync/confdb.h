/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The keys and values of the local daemon as a tree of objects, for programs written for the 1.x
 * generation.  It shows the same data as <corosync/cmap.h>, which new programs should use.  Link
 * with -lconfdb; confdb_overview(3) explains the tree.
 *
 * In general
 *   - Every function returns CS_OK or an error; what it returns through pointers is then unset.
 *   - CS_ERR_BAD_HANDLE: never made, or finalised, or used in a child after fork().
 *     CS_ERR_LIBRARY: the daemon is gone; finalise and initialise again.
 *     CS_ERR_INVALID_PARAM: a pointer that must not be NULL is, or a name is not allowed.
 *     CS_ERR_ACCESS: there is no such object or key, or no further one, or the value has another
 *     type, or only the daemon may change it.
 *     These are not repeated below where they mean nothing else.
 *   - Names have a length and need no zero byte.  Their characters are a-z A-Z 0-9 and _ - / : and
 *     no key has the name "/".  The name of a key and those of all objects around it, with a dot
 *     after each object, have 3 to CONFDB_NAME_MAX characters together.  So an object in the root
 *     has at most 253.  Numbers that tell objects with the same name apart also count.
 *   - Only confdb_key_get_typed2() and confdb_key_iter_typed2() return values of any length.  The
 *     other functions return CONFDB_VALUE_MAX bytes at most and write a zero byte behind them, so
 *     they need room for one more; what `*value_len` was before does not matter.
 *     CS_ERR_TOO_BIG: the value is longer.
 */
#ifndef COROSYNC_CONFDB_H
#define COROSYNC_CONFDB_H

#include <inttypes.h>
#include <stddef.h>
#include <stdint.h>

#include <corosync/corotypes.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef uint64_t confdb_handle_t;
typedef uint64_t hdb_handle_t;		/* an object; all programs have the same handle for it */

#define HDB_D_FORMAT		"%" PRIu64	/* for printf(); the same as in <corosync/hdb.h> */
#define HDB_X_FORMAT		"%" PRIx64

#define OBJECT_PARENT_HANDLE	0xffffffff00000000ULL	/* the root of the tree */

#define CONFDB_NAME_MAX		255
#define CONFDB_VALUE_MAX	255

typedef enum {
	CONFDB_TRACK_DEPTH_ONE,		/* the object's keys and the objects in it */
	CONFDB_TRACK_DEPTH_RECURSIVE	/* everything below it */
} confdb_track_depth_t;
#define CONFDB_TRACK_OBJECT	0x100	/* added to the depth: also the object itself */

typedef enum {
	OBJECT_KEY_CREATED,
	OBJECT_KEY_REPLACED,
	OBJECT_KEY_DELETED
} confdb_change_type_t;

typedef enum {
	CONFDB_RELOAD_NOTIFY_START,
	CONFDB_RELOAD_NOTIFY_END,
	CONFDB_RELOAD_NOTIFY_FAILED
} confdb_reload_notify_type_t;

typedef enum {
	CONFDB_VALUETYPE_INT16,
	CONFDB_VALUETYPE_UINT16,
	CONFDB_VALUETYPE_INT32,
	CONFDB_VALUETYPE_UINT32,
	CONFDB_VALUETYPE_INT64,
	CONFDB_VALUETYPE_UINT64,
	CONFDB_VALUETYPE_FLOAT,
	CONFDB_VALUETYPE_DOUBLE,
	CONFDB_VALUETYPE_STRING,
	CONFDB_VALUETYPE_ANY		/* bytes */
} confdb_value_types_t;

/* confdb_dispatch() calls these functions.  Their pointers are valid until they return.  Until then
 * they can ask for the names and parents of their objects, even if these were destroyed. */
typedef void (*confdb_key_change_notify_fn_t)(confdb_handle_t handle,
    confdb_change_type_t change_type, hdb_handle_t parent_object_handle,
    hdb_handle_t object_handle, const void *object_name, size_t object_name_len,
    const void *key_name, size_t key_name_len, const void *key_value, size_t key_value_len);
typedef void (*confdb_object_create_change_notify_fn_t)(confdb_handle_t handle,
    hdb_handle_t parent_object_handle, hdb_handle_t object_handle, const void *name_pt,
    size_t name_len);
typedef void (*confdb_object_delete_change_notify_fn_t)(confdb_handle_t handle,
    hdb_handle_t parent_object_handle, const void *name_pt, size_t name_len);
typedef void (*confdb_reload_notify_fn_t)(confdb_handle_t handle,
    confdb_reload_notify_type_t type);

/* Other names of these types. */
typedef confdb_object_create_change_notify_fn_t confdb_object_create_notify_fn_t;
typedef confdb_object_delete_change_notify_fn_t confdb_object_delete_notify_fn_t;
typedef confdb_reload_notify_type_t confdb_reload_type_t;

/* A callback may be NULL. */
typedef struct {
	confdb_object_create_change_notify_fn_t confdb_object_create_change_notify_fn;
	confdb_object_delete_change_notify_fn_t confdb_object_delete_change_notify_fn;
	confdb_key_change_notify_fn_t confdb_key_change_notify_fn;
	confdb_reload_notify_fn_t confdb_reload_notify_fn;
} confdb_callbacks_t;

/* --- the connection --- */

/* `callbacks` may be NULL.  CS_ERR_TRY_AGAIN: the daemon is starting.  CS_ERR_ACCESS: this user may
 * not connect.  CS_ERR_LIBRARY: there is no daemon. */
cs_error_t confdb_initialize(confdb_handle_t *handle, confdb_callbacks_t *callbacks);
cs_error_t confdb_finalize(confdb_handle_t handle);
cs_error_t confdb_fd_get(confdb_handle_t handle, int *fd);
cs_error_t confdb_dispatch(confdb_handle_t handle, cs_dispatch_flags_t dispatch_types);
cs_error_t confdb_context_get(confdb_handle_t handle, const void **context);
cs_error_t confdb_context_set(confdb_handle_t handle, const void *context);

/* CS_ERR_NOT_SUPPORTED, with the reason at `error_text`: the daemon never writes to its
 * configuration file. */
cs_error_t confdb_write(confdb_handle_t handle, char *error_text, size_t errbuf_len);
/* CS_ERR_NOT_SUPPORTED, with the reason at `error_text`, if the daemon cannot read its
 * configuration file again. */
cs_error_t confdb_reload(confdb_handle_t handle, int flush, char *error_text, size_t errbuf_len);

/* --- objects --- */

/* Several objects of one parent may have the same name.  An object exists until it is destroyed, or
 * until another program has deleted the last of its keys with cmap.  CS_ERR_ACCESS: the parent does
 * not exist.
 * A name with a dot is that of one section of the configuration: logger_subsys.CPG in logging,
 * interface.1 in totem, node.1 in nodelist.  CS_ERR_EXIST: there is such a section. */
cs_error_t confdb_object_create(confdb_handle_t handle, hdb_handle_t parent_object_handle,
    const void *object_name, size_t object_name_len, hdb_handle_t *object_handle);
/* Destroys the object with all its keys and objects, in one step unless they have more than about
 * 60 KiB.  CS_ERR_ACCESS: only the daemon may delete one of them, so all remain. */
cs_error_t confdb_object_destroy(confdb_handle_t handle, hdb_handle_t object_handle);
cs_error_t confdb_object_parent_get(confdb_handle_t handle, hdb_handle_t object_handle,
    hdb_handle_t *parent_object_handle);
/* `object_name` needs room for CONFDB_NAME_MAX + 1 bytes, here and in the functions below. */
cs_error_t confdb_object_name_get(confdb_handle_t handle, hdb_handle_t object_handle,
    char *object_name, size_t *object_name_len);

/* Each call of confdb_object_find() gives the next object of that name.  With CS_ERR_ACCESS the
 * search has ended: the next call begins a new one, and confdb_object_find_destroy() also gives
 * CS_ERR_ACCESS. */
cs_error_t confdb_object_find_start(confdb_handle_t handle, hdb_handle_t parent_object_handle);
cs_error_t confdb_object_find(confdb_handle_t handle, hdb_handle_t parent_object_handle,
    const void *object_name, size_t object_name_len, hdb_handle_t *object_handle);
cs_error_t confdb_object_find_destroy(confdb_handle_t handle, hdb_handle_t parent_object_handle);

/* Each call of confdb_object_iter() gives the next object, whatever its name.  With CS_ERR_ACCESS
 * the iteration has ended, and the next call begins a new one. */
cs_error_t confdb_object_iter_start(confdb_handle_t handle, hdb_handle_t parent_object_handle);
cs_error_t confdb_object_iter(confdb_handle_t handle, hdb_handle_t parent_object_handle,
    hdb_handle_t *object_handle, void *object_name, size_t *object_name_len);
cs_error_t confdb_object_iter_destroy(confdb_handle_t handle, hdb_handle_t parent_object_handle);

/* --- keys --- */

/* Replaces the value if the key exists.  CS_ERR_NO_SPACE: the store is full. */
cs_error_t confdb_key_create(confdb_handle_t handle, hdb_handle_t parent_object_handle,
    const void *key_name, size_t key_name_len, const void *value, size_t value_len);
cs_error_t confdb_key_create_typed(confdb_handle_t handle, hdb_handle_t parent_object_handle,
    const char *key_name, const void *value, size_t value_len, confdb_value_types_t type);
/* `value` is ignored. */
cs_error_t confdb_key_delete(confdb_handle_t handle, hdb_handle_t parent_object_handle,
    const void *key_name, size_t key_name_len, const void *value, size_t value_len);
/* `old_value` is ignored. */
cs_error_t confdb_key_replace(confdb_handle_t handle, hdb_handle_t parent_object_handle,
    const void *key_name, size_t key_name_len, const void *old_value, size_t old_value_len,
    const void *new_value, size_t new_value_len);
/* Only for integers, and for untyped values of four bytes.  `*value` gets the new value. */
cs_error_t confdb_key_increment(confdb_handle_t handle, hdb_handle_t parent_object_handle,
    const void *key_name, size_t key_name_len, unsigned int *value);
cs_error_t confdb_key_decrement(confdb_handle_t handle, hdb_handle_t parent_object_handle,
    const void *key_name, size_t key_name_len, unsigned int *value);

/* The length of a string does not include the zero byte after it. */
cs_error_t confdb_key_get(confdb_handle_t handle, hdb_handle_t parent_object_handle,
    const void *key_name, size_t key_name_len, void *value, size_t *value_len);
cs_error_t confdb_key_get_typed(confdb_handle_t handle, hdb_handle_t parent_object_handle,
    const char *key_name, void *value, size_t *value_len, confdb_value_types_t *type);
/* Returns a value of any length.  The caller frees `*value`. */
cs_error_t confdb_key_get_typed2(confdb_handle_t handle, hdb_handle_t parent_object_handle,
    const char *key_name, void **value, size_t *value_len, confdb_value_types_t *type);

/* Keys come in the order of the bytes of their names, not in that of their creation. */
cs_error_t confdb_key_iter_start(confdb_handle_t handle, hdb_handle_t object_handle);
cs_error_t confdb_key_iter(confdb_handle_t handle, hdb_handle_t parent_object_handle,
    void *key_name, size_t *key_name_len, void *value, size_t *value_len);
cs_error_t confdb_key_iter_typed(confdb_handle_t handle, hdb_handle_t parent_object_handle,
    char *key_name, void *value, size_t *value_len, confdb_value_types_t *type);
cs_error_t confdb_key_iter_typed2(confdb_handle_t handle, hdb_handle_t parent_object_handle,
    char *key_name, void **value, size_t *value_len, confdb_value_types_t *type);

/* --- following changes --- */

/* `flags` is a confdb_track_depth_t.  With CONFDB_TRACK_OBJECT the callbacks also report that the
 * object itself was destroyed or created again.  A program can track several objects. */
cs_error_t confdb_track_changes(confdb_handle_t handle, hdb_handle_t object_handle,
    unsigned int flags);
/* Ends all trackers of the handle. */
cs_error_t confdb_stop_track_changes(confdb_handle_t handle);

#ifdef __cplusplus
}
#endif

#endif

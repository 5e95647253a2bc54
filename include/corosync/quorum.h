/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * May this part of the cluster continue?  After a partition at most one part has quorum.  This
 * library reports the state and each change of it; a provider, such as votequorum(5), decides.
 * Link with -lquorum; quorum_overview(3) explains the order of events.
 *
 * In general
 *   - Every function returns CS_OK or an error.  After an error, values that are returned through
 *     pointers are undefined.
 *   - CS_ERR_BAD_HANDLE: the handle is not valid, was finalized, or belongs to the parent process
 *     of a fork().  CS_ERR_LIBRARY: the daemon has ended; finalize and initialize again.
 *     CS_ERR_INVALID_PARAM: a pointer that must not be NULL is, or a value is out of its range.
 *     CS_ERR_NO_MEMORY: there is not enough memory.
 *     These four are not repeated below where they mean nothing else.
 *   - Several threads may use one handle.  Callbacks run in the thread that dispatches.  They may
 *     call every function here, quorum_finalize() included.
 */
#ifndef COROSYNC_QUORUM_H_DEFINED
#define COROSYNC_QUORUM_H_DEFINED
#include <stdint.h>

#include <corosync/corotypes.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef uint64_t quorum_handle_t;

#define QUORUM_FREE	0	/* no provider decides: every partition has quorum */
#define QUORUM_SET	1	/* a provider decides */

typedef enum {
	QUORUM_MODEL_V0 = 0,	/* that of quorum_initialize() */
	QUORUM_MODEL_V1 = 1
} quorum_model_t;

struct quorum_ring_id {
	uint32_t nodeid;	/* the representative of the ring */
	uint64_t seq;		/* grows from ring to ring */
};

/* The ring or the quorum has changed.  `view_list` has the members of the ring. */
typedef void (*quorum_notification_fn_t)(quorum_handle_t handle, uint32_t quorate,
    uint64_t ring_seq, uint32_t view_list_entries, uint32_t *view_list);

typedef struct {
	quorum_notification_fn_t quorum_notify_fn;
} quorum_callbacks_t;

typedef void (*quorum_v1_quorum_notification_fn_t)(quorum_handle_t handle, uint32_t quorate,
    struct quorum_ring_id ring_id, uint32_t member_list_entries, const uint32_t *member_list);

/* The ring has changed.  Comes before the quorum callback of the same change. */
typedef void (*quorum_v1_nodelist_notification_fn_t)(quorum_handle_t handle,
    struct quorum_ring_id ring_id, uint32_t member_list_entries, const uint32_t *member_list,
    uint32_t joined_list_entries, const uint32_t *joined_list, uint32_t left_list_entries,
    const uint32_t *left_list);

typedef struct {
	quorum_model_t model;
} quorum_model_data_t;

typedef struct {
	quorum_model_t model;
	quorum_notification_fn_t quorum_notify_fn;
} quorum_model_v0_data_t;

typedef struct {
	quorum_model_t model;
	quorum_v1_quorum_notification_fn_t quorum_notify_fn;
	quorum_v1_nodelist_notification_fn_t nodelist_notify_fn;
} quorum_model_v1_data_t;

/* --- the connection --- */

/* `callbacks` may be NULL, and so may its member.  `quorum_type` is set to QUORUM_FREE or
 * QUORUM_SET.  CS_ERR_TRY_AGAIN: the daemon is starting.  CS_ERR_ACCESS: this user may not
 * connect. */
cs_error_t quorum_initialize(quorum_handle_t *handle, quorum_callbacks_t *callbacks,
    uint32_t *quorum_type);
/* The same with the data of a model, cast to quorum_model_data_t, whose member `model` is not read.
 * CS_ERR_INVALID_PARAM: there is no such model. */
cs_error_t quorum_model_initialize(quorum_handle_t *handle, quorum_model_t model,
    quorum_model_data_t *model_data, uint32_t *quorum_type, void *context);
cs_error_t quorum_finalize(quorum_handle_t handle);
/* Get a descriptor for poll() that is readable when there are events. */
cs_error_t quorum_fd_get(quorum_handle_t handle, int *fd);
/* CS_ERR_TRY_AGAIN: only with CS_DISPATCH_ONE_NONBLOCKING, when there is no event. */
cs_error_t quorum_dispatch(quorum_handle_t handle, cs_dispatch_flags_t dispatch_types);
/* A pointer of the application's own. */
cs_error_t quorum_context_get(quorum_handle_t handle, const void **context);
cs_error_t quorum_context_set(quorum_handle_t handle, const void *context);

/* --- the state --- */

/* 1: this partition has quorum; 0: it has not. */
cs_error_t quorum_getquorate(quorum_handle_t handle, int *quorate);
/* Call the callbacks from now on.  `flags`: CS_TRACK_CURRENT for the present state,
 * CS_TRACK_CHANGES for the present state and each change, CS_TRACK_CHANGES_ONLY for each change.
 * CS_ERR_EXIST: they are being called already. */
cs_error_t quorum_trackstart(quorum_handle_t handle, unsigned int flags);
/* Also allowed when nothing is followed. */
cs_error_t quorum_trackstop(quorum_handle_t handle);

#ifdef __cplusplus
}
#endif
#endif

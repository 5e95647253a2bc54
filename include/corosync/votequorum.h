/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Votes and quorum, as votequorum(5) computes them: look at them, follow them, change votes at run
 * time, and vote as a quorum device.  Link with -lvotequorum; votequorum_overview(3) explains it.
 *
 * What <corosync/quorum.h> says in general about errors, threads and callbacks also holds here.
 */
#ifndef COROSYNC_VOTEQUORUM_H_DEFINED
#define COROSYNC_VOTEQUORUM_H_DEFINED
#include <stdint.h>

#include <corosync/corotypes.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef uint64_t votequorum_handle_t;

#define VOTEQUORUM_QDEVICE_MAX_NAME_LEN		255	/* with the zero byte */
#define VOTEQUORUM_QDEVICE_NODEID		0
#define VOTEQUORUM_QDEVICE_DEFAULT_TIMEOUT	10000	/* ms, quorum.device.timeout */
#define VOTEQUORUM_QDEVICE_DEFAULT_SYNC_TIMEOUT	30000	/* ms, quorum.device.sync_timeout */
#define VOTEQUORUM_QDEVICE_EXTRA_NODEINFO_MAXSIZE	4096

#define VOTEQUORUM_INFO_TWONODE			1
#define VOTEQUORUM_INFO_QUORATE			2
#define VOTEQUORUM_INFO_WAIT_FOR_ALL		4
#define VOTEQUORUM_INFO_LAST_MAN_STANDING	8
#define VOTEQUORUM_INFO_AUTO_TIE_BREAKER	16
#define VOTEQUORUM_INFO_ALLOW_DOWNSCALE		32
#define VOTEQUORUM_INFO_QDEVICE_REGISTERED	64
#define VOTEQUORUM_INFO_QDEVICE_ALIVE		128
#define VOTEQUORUM_INFO_QDEVICE_CAST_VOTE	256
#define VOTEQUORUM_INFO_QDEVICE_MASTER_WINS	512
#define VOTEQUORUM_INFO_QDEVICE_HAS_EXTRA_INFO	1024

#define VOTEQUORUM_NODESTATE_MEMBER		1
#define VOTEQUORUM_NODESTATE_DEAD		2
#define VOTEQUORUM_NODESTATE_LEAVING		3

struct votequorum_info {
	unsigned int node_id;
	unsigned int node_state;
	unsigned int node_votes;
	unsigned int node_expected_votes;
	/* These are not about the node, but about the whole partition: */
	unsigned int highest_expected;
	unsigned int total_votes;
	unsigned int quorum;
	unsigned int flags;		/* VOTEQUORUM_INFO_* */
	unsigned int qdevice_votes;
	char qdevice_name[VOTEQUORUM_QDEVICE_MAX_NAME_LEN];
};

typedef struct {
	uint32_t nodeid;
	uint32_t state;			/* VOTEQUORUM_NODESTATE_* */
} votequorum_node_t;

typedef struct {
	uint32_t nodeid;
	uint64_t seq;
} votequorum_ring_id_t;

/* Quorum was computed for a new ring, or was gained or lost.  The list also has absent nodes, and
 * at its end the registered device, with the id VOTEQUORUM_QDEVICE_NODEID. */
typedef void (*votequorum_quorum_notification_fn_t)(votequorum_handle_t handle, uint64_t context,
    uint32_t quorate, uint32_t node_list_entries, votequorum_node_t node_list[]);
/* A new ring has begun, and quorum is about to be computed.  A quorum device votes with
 * `ring_id`. */
typedef void (*votequorum_nodelist_notification_fn_t)(votequorum_handle_t handle, uint64_t context,
    votequorum_ring_id_t ring_id, uint32_t node_list_entries, uint32_t node_list[]);
typedef void (*votequorum_expectedvotes_notification_fn_t)(votequorum_handle_t handle,
    uint64_t context, uint32_t expected_votes);

typedef struct {
	votequorum_quorum_notification_fn_t votequorum_quorum_notify_fn;
	votequorum_expectedvotes_notification_fn_t votequorum_expectedvotes_notify_fn;
	votequorum_nodelist_notification_fn_t votequorum_nodelist_notify_fn;
} votequorum_callbacks_t;

typedef enum {
	VOTEQUORUM_MODEL_V1 = 1
} votequorum_model_t;

/* The extra information of a node was set or cleared.  Each new ring repeats it. */
typedef void (*votequorum_qdevice_extra_info_fn_t)(votequorum_handle_t handle, uint64_t context,
    uint32_t nodeid, uint32_t size, void *extra_info);

typedef struct {
	votequorum_model_t model;
	votequorum_quorum_notification_fn_t votequorum_quorum_notify_fn;
	votequorum_expectedvotes_notification_fn_t votequorum_expectedvotes_notify_fn;
	votequorum_nodelist_notification_fn_t votequorum_nodelist_notify_fn;
	votequorum_qdevice_extra_info_fn_t votequorum_qdevice_extra_info_fn;
} votequorum_model_v1_data_t;

/* --- the connection --- */

/* `callbacks` may be NULL, and so may each of its members.  CS_ERR_TRY_AGAIN: the daemon is
 * starting.  CS_ERR_ACCESS: this user may not connect.  CS_ERR_LIBRARY: there is no daemon, or
 * votequorum is not configured there. */
cs_error_t votequorum_initialize(votequorum_handle_t *handle, votequorum_callbacks_t *callbacks);
/* The same with the callbacks of `model_data`. */
cs_error_t votequorum_model_initialize(votequorum_handle_t *handle,
    const votequorum_model_v1_data_t *model_data);
cs_error_t votequorum_finalize(votequorum_handle_t handle);
/* Get a descriptor for poll() that is readable when there are events. */
cs_error_t votequorum_fd_get(votequorum_handle_t handle, int *fd);
/* CS_ERR_TRY_AGAIN: only with CS_DISPATCH_ONE_NONBLOCKING, when there is no event. */
cs_error_t votequorum_dispatch(votequorum_handle_t handle, cs_dispatch_flags_t dispatch_types);
/* A pointer of the application's own. */
cs_error_t votequorum_context_get(votequorum_handle_t handle, void **context);
cs_error_t votequorum_context_set(votequorum_handle_t handle, void *context);

/* --- the state --- */

/* `nodeid` 0 means this node.  CS_ERR_NOT_EXIST: there is no such node. */
cs_error_t votequorum_getinfo(votequorum_handle_t handle, unsigned int nodeid,
    struct votequorum_info *info);
/* Call the callbacks from now on, with this `context`.  `flags`: CS_TRACK_CURRENT for the present
 * state, CS_TRACK_CHANGES for the present state and each change, CS_TRACK_CHANGES_ONLY for each
 * change.  CS_ERR_EXIST: they are being called already. */
cs_error_t votequorum_trackstart(votequorum_handle_t handle, uint64_t context,
    unsigned int flags);
/* CS_ERR_NOT_EXIST: the callbacks are not being called. */
cs_error_t votequorum_trackstop(votequorum_handle_t handle);

/* --- changing votes, on all nodes --- */

/* CS_ERR_INVALID_PARAM: with this number the partition would lose quorum, or it is less than the
 * votes that are present.  CS_ERR_ACCESS: this user may not change the cluster.
 * CS_ERR_TRY_AGAIN: the ring is changing. */
cs_error_t votequorum_setexpected(votequorum_handle_t handle, unsigned int expected_votes);
/* The same errors; CS_ERR_NAME_NOT_FOUND: there is no such node. */
cs_error_t votequorum_setvotes(votequorum_handle_t handle, unsigned int nodeid,
    unsigned int votes);

/* --- quorum devices --- */

/* Become the quorum device of this node.  CS_ERR_ACCESS: no device is configured, or this user may
 * not change the cluster.  CS_ERR_EXIST: another device is registered.  CS_ERR_TRY_AGAIN. */
cs_error_t votequorum_qdevice_register(votequorum_handle_t handle, const char *name);
/* CS_ERR_NOT_EXIST: no device is registered.  CS_ERR_INVALID_PARAM: it has another name. */
cs_error_t votequorum_qdevice_unregister(votequorum_handle_t handle, const char *name);
/* The same errors. */
cs_error_t votequorum_qdevice_update(votequorum_handle_t handle, const char *oldname,
    const char *newname);
/* Vote, or do not, for the ring of the last nodelist callback.  To be repeated within
 * quorum.device.timeout.  The same errors; CS_ERR_MESSAGE_ERROR: that ring has ended. */
cs_error_t votequorum_qdevice_poll(votequorum_handle_t handle, const char *name,
    unsigned int cast_vote, votequorum_ring_id_t ring_id);
/* Allow or forbid that this node has quorum whenever its device votes.  The same errors. */
cs_error_t votequorum_qdevice_master_wins(votequorum_handle_t handle, const char *name,
    unsigned int allow);
/* Get the extra information of a node; `nodeid` 0 means this one.  `extra_info` must have room for
 * VOTEQUORUM_QDEVICE_EXTRA_NODEINFO_MAXSIZE bytes.  CS_ERR_NOT_EXIST: there is no such node. */
cs_error_t votequorum_get_qdevice_extra_info(votequorum_handle_t handle, unsigned int nodeid,
    uint32_t *size, void *extra_info);
/* Publish the extra information of this node to all members; `size` 0 clears it.
 * CS_ERR_NOT_EXIST: no device is registered.  CS_ERR_INVALID_PARAM: it is too long.
 * CS_ERR_ACCESS: this user may not change the cluster. */
cs_error_t votequorum_set_qdevice_extra_info(votequorum_handle_t handle, uint32_t size,
    const void *extra_info);

#ifdef __cplusplus
}
#endif
#endif

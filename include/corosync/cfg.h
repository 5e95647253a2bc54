/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libcfg: what the daemon knows about its node, the other nodes and the links between them, and
 * administrative commands.
 *
 * Functions that return cs_error_t may always return CS_ERR_BAD_HANDLE (never initialised,
 * finalized, or inherited through fork()) and CS_ERR_LIBRARY (the daemon is gone; finalize and
 * initialise again).  Functions that change something return CS_ERR_ACCESS to users who may only
 * read, and CS_ERR_NOT_SUPPORTED when the daemon is older than this library.
 */
#ifndef COROSYNC_CFG_H_DEFINED
#define COROSYNC_CFG_H_DEFINED

#include <stddef.h>
#include <netinet/in.h>
#include <corosync/corotypes.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef uint64_t corosync_cfg_handle_t;

typedef enum {
	COROSYNC_CFG_SHUTDOWN_FLAG_REQUEST = 0,		/* programs that track are asked first */
	COROSYNC_CFG_SHUTDOWN_FLAG_REGARDLESS = 1,	/* they may prepare, but not refuse */
	COROSYNC_CFG_SHUTDOWN_FLAG_IMMEDIATE = 2,	/* at once */
} corosync_cfg_shutdown_flags_t;

typedef enum {
	COROSYNC_CFG_SHUTDOWN_FLAG_NO = 0,
	COROSYNC_CFG_SHUTDOWN_FLAG_YES = 1,
} corosync_cfg_shutdown_reply_flags_t;

/* This node's daemon is asked to stop.  Answer with corosync_cfg_replyto_shutdown(), in the
 * callback or later.  `flags` are those of the request. */
typedef void (*corosync_cfg_shutdown_callback_t)(corosync_cfg_handle_t cfg_handle,
    corosync_cfg_shutdown_flags_t flags);

typedef struct {
	corosync_cfg_shutdown_callback_t corosync_cfg_shutdown_callback;
} corosync_cfg_callbacks_t;

typedef struct {
	int address_length;		/* of the sockaddr in `address` */
	char address[sizeof(struct sockaddr_in6)];
} corosync_cfg_node_address_t;

/* Connect to the daemon of the instance that the environment's COROSYNC_INSTANCE names.
 * `cfg_callbacks` may be NULL.  CS_OK; CS_ERR_LIBRARY: no daemon; CS_ERR_VERSION: only the
 * distribution's corosync runs; CS_ERR_TRY_AGAIN: it is starting; CS_ERR_ACCESS: this user may not;
 * CS_ERR_INVALID_PARAM; CS_ERR_NO_MEMORY. */
cs_error_t corosync_cfg_initialize(corosync_cfg_handle_t *cfg_handle,
    const corosync_cfg_callbacks_t *cfg_callbacks);
/* A descriptor to poll for reading; then call corosync_cfg_dispatch().  It belongs to the
 * library. */
cs_error_t corosync_cfg_fd_get(corosync_cfg_handle_t cfg_handle, int32_t *selection_fd);
/* CS_ERR_INVALID_PARAM: unknown flag. */
cs_error_t corosync_cfg_dispatch(corosync_cfg_handle_t cfg_handle,
    cs_dispatch_flags_t dispatch_flags);
cs_error_t corosync_cfg_finalize(corosync_cfg_handle_t cfg_handle);

/* The links of this node as "NUMBER ADDRESS", and a status for each.  The caller frees both arrays
 * and every string in them.  CS_ERR_NO_MEMORY.  With the transports udp and udpu the status is
 * "OK".  Otherwise it has one character per known node in ascending order of their ids: `n` for
 * this node, `d` for one that lacks the link, or the sum of 1 (enabled) and 2 (connected). */
cs_error_t corosync_cfg_ring_status_get(corosync_cfg_handle_t cfg_handle, char ***interface_names,
    char ***status, unsigned int *interface_count);

typedef enum {
	CFG_NODE_STATUS_V1 = 1,
} corosync_cfg_node_status_version_t;

#define CFG_MAX_HOST_LEN	256
#define CFG_MAX_LINKS		8

struct corosync_knet_link_status_v1 {
	uint8_t enabled;	/* configured, and not ignored by command */
	uint8_t connected;	/* as in corosync_cfg_link_t */
	uint8_t dynconnected;	/* 0 */
	unsigned int mtu;	/* largest packet that is known to pass; 0: not known */
	char src_ipaddr[CFG_MAX_HOST_LEN];
	char dst_ipaddr[CFG_MAX_HOST_LEN];
};

struct corosync_cfg_node_status_v1 {
	corosync_cfg_node_status_version_t version;
	unsigned int nodeid;
	uint8_t reachable;	/* a member of our ring */
	uint8_t remote;
	uint8_t external;
	uint8_t onwire_min;
	uint8_t onwire_max;
	uint8_t onwire_ver;
	struct corosync_knet_link_status_v1 link_status[CFG_MAX_LINKS];	/* by number */
};

/* Fill in `node_status`, which is a struct corosync_cfg_node_status_v1 for version 1.
 * CS_ERR_NOT_SUPPORTED: another version; CS_ERR_FAILED_OPERATION: unknown node;
 * CS_ERR_INVALID_PARAM: NULL. */
cs_error_t corosync_cfg_node_status_get(corosync_cfg_handle_t cfg_handle, unsigned int nodeid,
    corosync_cfg_node_status_version_t version, void *node_status);

/* The addresses of a node (0: this one), in the order of its links.  At most `max_addrs` are
 * stored, `num_addrs` says how many.  CS_ERR_NOT_EXIST: unknown node, or no address is known. */
cs_error_t corosync_cfg_get_node_addrs(corosync_cfg_handle_t cfg_handle, unsigned int nodeid,
    size_t max_addrs, int *num_addrs, corosync_cfg_node_address_t *addrs);
cs_error_t corosync_cfg_local_get(corosync_cfg_handle_t handle, unsigned int *local_nodeid);

/* An extension: all nodes at once.  The addresses are those of a node's lowest link. */
typedef struct {
	unsigned int nodeid;
	unsigned int mtu;		/* bytes of a frame; 0: not known */
	uint64_t round_trip_ns;		/* 0: not known */
	unsigned int port;		/* UDP */
	uint8_t local;			/* this node */
	uint8_t member;			/* of our ring */
	uint8_t ignored;		/* by corosync_cfg_ignore() */
	uint8_t connected;		/* frames of it arrive */
	char name[CFG_MAX_HOST_LEN];	/* "" when the configuration gives none */
	char address[64];		/* numeric; "" when not known yet */
	char local_address[64];		/* ours that faces it */
} corosync_cfg_node_t;

#define CFG_TRANSPORT_LEN	16

/* Store the nodes in ascending order of their ids, at most `max_nodes`; `num_nodes` says how many
 * there are, which may be more.  `transport` may be NULL. */
cs_error_t corosync_cfg_nodes_get(corosync_cfg_handle_t cfg_handle,
    char transport[CFG_TRANSPORT_LEN], size_t max_nodes, size_t *num_nodes,
    corosync_cfg_node_t *nodes);

/* An extension: one link between this node and another one. */
typedef struct {
	unsigned int nodeid;
	unsigned int link;		/* its number */
	uint64_t round_trip_ns;		/* 0: not known */
	unsigned int mtu;		/* largest packet that is known to pass; 0: not known */
	unsigned int port;		/* UDP */
	unsigned int loss_permille;	/* of our packets; 0 unless the log has reported it */
	uint8_t enabled;		/* the node has this link too, and is not ignored */
	uint8_t connected;		/* a member: in both directions; others: heard */
	uint8_t tx_connected;		/* our packets arrive there; known of members only */
	uint8_t rx_connected;		/* its packets arrive here */
	uint8_t in_use;			/* messages for the node travel over it */
	uint8_t unused;			/* always 0 */
	uint8_t reserved[6];		/* 0 */
	char address[64];		/* numeric; "" when there is none */
	char local_address[64];
} corosync_cfg_link_t;

/* Store each link of this node once for each node, in ascending order of node ids and then of link
 * numbers.  At most `max_links` are stored; `num_links` says how many there are, which may be more.
 * A daemon that knows only one link reports link 0. */
cs_error_t corosync_cfg_links_get(corosync_cfg_handle_t cfg_handle, size_t max_links,
    size_t *num_links, corosync_cfg_link_t *links);

/* An extension, for tests of applications against partitions: from now on this node's daemon
 * neither takes frames from the named nodes nor sends them any, as if the network between them were
 * cut.  The list replaces the one before; `count` 0 takes it back, and the rings merge.  Only this
 * node's daemon is told: name the others on it, or it on all the others.  It is lost when the
 * daemon ends.
 * CS_ERR_INVALID_PARAM: an unknown node or this one is named, NULL with a count, or more than 128:
 * then nothing is changed; CS_ERR_ACCESS. */
cs_error_t corosync_cfg_ignore(corosync_cfg_handle_t cfg_handle, const unsigned int *nodeids,
    size_t count);

#define CFG_PATIENCE_MAX	86400u
#define CFG_PATIENCE_WHY_LEN	512

/* An extension: all members tolerate the long silence during the next `seconds`; 0 ends that.  The
 * call waits up to 5 s until they have confirmed it.  CS_ERR_TIMEOUT: some have not, and the
 * request stays.  CS_ERR_NOT_SUPPORTED: a member cannot follow.  For both, `why` names the nodes;
 * it may be NULL.  CS_ERR_TRY_AGAIN; CS_ERR_INVALID_PARAM; CS_ERR_ACCESS. */
cs_error_t corosync_cfg_patience(corosync_cfg_handle_t cfg_handle, unsigned int seconds,
    char why[CFG_PATIENCE_WHY_LEN]);

/* Make another node's daemon leave the cluster and end, or this one's.  `reason` appears in the
 * logs of all nodes, at most 255 bytes of it; it may be NULL.  CS_OK: the order is on its way.
 * CS_ERR_NOT_EXIST: no member of the ring has this id; CS_ERR_TRY_AGAIN: the ring changes just now,
 * or has too much to do; CS_ERR_NOT_SUPPORTED: that node lacks the cfg engine; CS_ERR_ACCESS. */
cs_error_t corosync_cfg_kill_node(corosync_cfg_handle_t cfg_handle, unsigned int nodeid,
    const char *reason);

/* From now on the shutdown callback is called before this node's daemon stops by a request of
 * corosync_cfg_try_shutdown().  No `track_flags` are defined. */
cs_error_t corosync_cfg_trackstart(corosync_cfg_handle_t cfg_handle, uint8_t track_flags);
cs_error_t corosync_cfg_trackstop(corosync_cfg_handle_t cfg_handle);

/* Stop this node's daemon in good order.  The call waits for the answers of all programs that
 * track, 5 s at most; the key cfg.shutdown_timeout of cmap can give another time, as u32 in ms.
 * The caller itself is not asked.  CS_OK: the daemon ends now.  CS_ERR_BUSY: a program refused, or
 * did not answer in time; only for COROSYNC_CFG_SHUTDOWN_FLAG_REQUEST.  CS_ERR_EXIST: another
 * request waits for answers already; COROSYNC_CFG_SHUTDOWN_FLAG_IMMEDIATE succeeds also then.
 * CS_ERR_INVALID_PARAM: unknown flag; CS_ERR_ACCESS. */
cs_error_t corosync_cfg_try_shutdown(corosync_cfg_handle_t cfg_handle,
    corosync_cfg_shutdown_flags_t flags);
/* Answer the shutdown callback.  An answer that no shutdown waits for has no effect.
 * CS_ERR_INVALID_PARAM: neither yes nor no. */
cs_error_t corosync_cfg_replyto_shutdown(corosync_cfg_handle_t cfg_handle,
    corosync_cfg_shutdown_reply_flags_t flags);

/* Make all nodes read their configuration files again.  CS_OK: all have applied them.  After an
 * error none has, and the key config.reload_error_message of cmap has the reason.
 * CS_ERR_INVALID_PARAM: the file of some node is not allowed; CS_ERR_TRY_AGAIN: the membership
 * changed meanwhile, or another reload is under way; CS_ERR_NOT_SUPPORTED: some node lacks the cfg
 * engine; CS_ERR_TIMEOUT, CS_ERR_ACCESS. */
cs_error_t corosync_cfg_reload_config(corosync_cfg_handle_t handle);
/* The same without probing the paths that the files change.  It can cost members. */
cs_error_t corosync_cfg_reload_config_force(corosync_cfg_handle_t handle);
/* Make this node's daemon close its log file and open it again, as after its rotation.  The daemon
 * does it soon after this call, and its log says so when the file cannot be opened.
 * CS_ERR_ACCESS. */
cs_error_t corosync_cfg_reopen_log_files(corosync_cfg_handle_t handle);

/* Load a service engine into this node's daemon, or unload it, by the name of its file without
 * ".so".  These functions are those of the 1.x generation; `service_ver` is ignored.
 * CS_OK: the daemon has begun; the key runtime.services.NAME.state of cmap tells the result.
 * CS_ERR_EXIST: it runs already; CS_ERR_NOT_EXIST: none of this name runs; CS_ERR_BUSY: another
 * engine is being loaded or unloaded;
 * CS_ERR_INVALID_PARAM: no name of an engine; CS_ERR_NAME_TOO_LONG: more than 255 bytes;
 * CS_ERR_FAILED_OPERATION: the log says why; CS_ERR_NOT_SUPPORTED; CS_ERR_ACCESS: this user may
 * not, or it is the engine "cfg", through which the daemon takes these calls. */
cs_error_t corosync_cfg_service_load(corosync_cfg_handle_t cfg_handle, const char *service_name,
    unsigned int service_ver);
cs_error_t corosync_cfg_service_unload(corosync_cfg_handle_t cfg_handle, const char *service_name,
    unsigned int service_ver);

#ifdef __cplusplus
}
#endif
#endif

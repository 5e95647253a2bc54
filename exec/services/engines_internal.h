/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shared by engines_load.c (modules), engines.c (what the ring tells the engines), host.c and
 * host_store.c (what engines may ask for).
 */
#ifndef CORE_ENGINES_INTERNAL_H
#define CORE_ENGINES_INTERNAL_H
#include <corosync/engine/engine.h>

#include "exec/base/limiter.h"
#include "exec/services/engines.h"
#include "exec/log/record_sites.h"
#include "exec/store/store.h"
#include "exec/services/sync.h"
#include "exec/services/turns.h"
#include "exec/ipc/ipc.h"

#define ENGINES_HEAD_BYTES	4u	/* of a ring message: service id, engine version */
#define ENGINES_SYNC_SERVICE	0xffffu	/* the barrier's */
#define ENGINES_LINE_BYTES	1024u	/* of a log line */

struct engines_change;
struct host_child;
struct stats;

struct host_spare {			/* as the last spare_set() said */
	bool was_set, is_limited;
	uint32_t node_id[TOTEM_NODES_MAX];
	size_t count;
	char why[200];
};

struct cs_host {			/* one engine's view of the daemon */
	struct cs_host_head head;
	struct engines *set;
	struct cs_engine engine;	/* a copy; members that its edition lacks are zero */
	void *instance;
	struct kv_owner owner;	/* of what it tracks and computes */
	void *module;			/* of dlopen() */
	struct ipc_server *server;
	bool begun;			/* init() was called */
	bool sync_fault_told;		/* the log says why it does not synchronise */
	bool starved;			/* a record was left for want of room */
	bool congested;
	uint64_t congested_ns;		/* since when */
	uint32_t laggard;		/* the process that was furthest behind then */
	bool is_late;			/* loaded during a ring: it waits for the next one */
	uint64_t own_count;		/* of the delivered ones: sent by this node */
	bool has_left;			/* leave() has given its last answer */
	uint64_t drain_count;		/* own_count when it last grew during LEAVE_DRAIN */
	uint64_t drain_ns;		/* when that was; 0: that step has not begun */
	uint64_t farewell_count;	/* own messages that must come before we leave; 0: none */
	uint64_t sent_count, delivered_count;	/* messages to and from the ring */
	uint64_t expire_ns;		/* when its timer ends; 0: it has none */
	struct limiter denied;		/* lines about users who were refused */
	bool is_provider;		/* it decides about quorum */
	struct host_spare spare;
	struct host_child *child;	/* of blocks(); NULL: it has none */
};

struct engines_departure {
	uint32_t node_id;
	uint64_t at_ns;
};

enum pmxcfs_phase { PMXCFS_NONE, PMXCFS_ALONE, PMXCFS_MERGING, PMXCFS_RUNNING };

struct pmxcfs_wait {
	enum pmxcfs_phase phase;	/* PMXCFS_NONE: this is no Proxmox host */
	uint64_t start_ns;		/* of the first ring; 0: it has not begun */
	uint64_t left_ns;		/* when pmxcfs left its group; 0: it is not expected back */
	bool is_joined;			/* as PMXCFS_KEY_JOINED had it at the last look */
	bool is_awaited;		/* as PMXCFS_KEY_AWAITED has it */
};

struct engines {
	struct engines_config config;
	struct cs_host *host[SYNC_ENGINES_MAX];	/* ascending service ids */
	size_t count;
	int fatal;			/* 0, or -errno: why we cannot run at all */
	struct sync sync;
	uint64_t sent_count;		/* messages of all engines, and barriers */
	uint64_t sent_bytes;
	struct turns turns;
	bool gather_wanted;		/* a new ring, by command */
	bool open_wanted;		/* all active: open the application queue */
	bool held;			/* clients wait for the synchronisation */
	bool was_ready;
	uint64_t start_overdue_ns;	/* 0: the daemon has had to wait for its address */
	bool has_started;		/* ready() was called */
	struct pmxcfs_wait pmxcfs;
	bool quiet;			/* this ring is not told in the log */
	unsigned int congested_count;
	bool brake_wanted, brake_set;
	uint64_t rings_trim_ns;		/* when the rings of clients are trimmed next */
	unsigned int trim_looks;	/* until the last trim; 0: none is due */
	struct cs_member transitional[TOTEM_NODES_MAX], regular[TOTEM_NODES_MAX];
	struct cs_configuration transitional_config, regular_config;
	struct engines_departure departure[TOTEM_NODES_MAX];	/* the last one of each node */
	struct cs_quorum quorum;	/* as the last quorum_set() said */
	struct cs_quorum quorum_unsure;	/* the same without quorum */
	bool quorum_ended;		/* during this synchronisation; engines must be told */
	uint64_t newer_version;		/* as CS_KEY_OUTDATED has it */
	uint64_t refused_version;	/* as CS_KEY_REFUSED has it */
	char quorum_provider[64];
	bool quorum_is_new;		/* engines have not heard of it yet */
	bool no_quorum_told;		/* the log says that there is no provider */
	uint64_t bypass;		/* the key totem.bypass, as totem knows it */
	struct stats *stats;
	struct engines_change *change;	/* NULL: no engine is being loaded or unloaded */
	struct kv_owner counter_owner;	/* see engines_keys.c */
	char counter_key[CS_STORE_KEY_MAX + 1];
	bool reports_left;		/* changes of the store: in the next turn */
	bool config_changed;		/* by the engine that handles the present message */
};

void engines_log(struct engines *set, const char *subsystem, int priority, const char *format, ...)
    __attribute__((format(printf, 4, 5)));

/* Does the daemon still wait for its address? */
bool engines_have_no_ring(const struct engines *set);

/* For the flight recorder: an engine is being called. */
void engine_calling(const struct cs_host *host, enum record_call call);

/* engines_load.c */
struct cs_host *engines_find(const struct engines *set, const char *name);	/* NULL: none */
/* Start the engine of a module that was opened.  NULL: it does not run, and the log says why. */
struct cs_host *engine_begin(struct engines *set, const char *path, void *module);
void engine_end(struct cs_host *host);
/* For the barrier of the next ring. */
void engines_list_changed(struct engines *set);
/* engines_change.c */
void engines_change_forget(struct engines *set);

/* engines.c: the end of a turn.  Tell engines which keys changed, and whether quorum did. */
void engines_report(struct engines *set);

/* host.c */
extern const struct cs_host_ops host_ops;

/* host_nodes.c */
uint32_t host_node_id(const struct cs_host *host);
int host_node_info(const struct cs_host *host, size_t index, struct cs_node_info *ret_info);
int host_ignore(struct cs_host *host, const uint32_t *node_ids, size_t count);
int host_node_link(const struct cs_host *host, size_t index, uint32_t link,
    struct cs_link_info *ret_info, size_t size);
int engines_node_at(const void *engines, size_t index, uint32_t *ret_node_id);
struct cs_link_info engines_link_info(const void *engines, uint32_t node_id, uint32_t link);
/* Notes when the nodes left that a regular configuration lacks. */
void engines_departures(struct engines *set, const struct totem_configuration *config);

/* host_blocks.c */
int host_blocks(struct cs_host *host, const struct cs_blocks *request);

/* host_clients.c: the IPC server of an engine; 0 or -errno. */
int host_serve(struct cs_host *host);

/* host_config.c */
int host_config_read(struct cs_host *host);
int host_config_use(struct cs_host *host);
int host_config_key(struct cs_host *host, enum cs_key_step step);
const char *host_config_common(const struct cs_host *host);

/* engines_pmxcfs.c */
/* Before the ring and its engines start.  0 or -errno. */
int engines_pmxcfs_begin(struct engines *set);
void engines_pmxcfs_look(struct engines *set);
uint64_t engines_pmxcfs_deadline(const struct engines *set);	/* UINT64_MAX: none */
bool engines_pmxcfs_delays_start(const struct engines *set);

/* host_keep.c */
int host_keep(struct cs_host *host, const char *name, const void *data, size_t len);
ssize_t host_kept_before(struct cs_host *host, const char *name, void *data, size_t size);
void host_keep_forget(const struct cs_host *host);

/* host_ring.c */
void host_timer(struct cs_host *host, uint64_t at_ns);
void host_safe_ahead(const struct cs_host *host, uint32_t node_id,
    void (*show)(void *argument, const void *head, size_t len), void *argument);
uint16_t host_peer_version(const struct cs_host *host, uint32_t node_id);
void host_quorum_set(struct cs_host *host, const struct cs_quorum *quorum);
const struct cs_quorum *host_quorum(const struct cs_host *host);
uint64_t host_lease_ns(const struct cs_host *host, uint32_t node_id);
uint64_t host_promised_ns(const struct cs_host *host);
uint64_t host_flowed_ns(const struct cs_host *host);
bool host_has_ended(const struct cs_host *host, uint32_t node_id);
bool host_peer_is_done(const struct cs_host *host, uint32_t node_id);
void host_outdated_override(struct cs_host *host);
/* Tell the ring how this node stands, and the engines whether it is outdated. */
void engines_standing(struct engines *set);
/* Call expire() where a timer has ended.  True: there was one. */
bool engines_expire(struct engines *set, uint64_t now_ns);
/* Tell all engines about quorum: now, or only if it changed and they are active. */
void engines_quorum(struct engines *set);
void engines_quorum_look(struct engines *set);

/* host_spare.c */
void host_spare_set(struct cs_host *host, const uint32_t *node_ids, size_t count, const char *why);
void engines_spare_tell(struct engines *set);	/* to totem */

/* host_rights.c */
bool engines_may_connect(const struct engines *set, uid_t uid, gid_t gid);
bool host_conn_may_change(const struct cs_host *host, const struct cs_conn *conn);
bool host_conn_may_run(const struct cs_host *host, const struct cs_conn *conn, const void *name,
    size_t len);

/* engines_keys.c: "runtime.services.*" and "internal_configuration.service.*". */
int engine_keys_provide(struct engines *set);	/* before the others; 0 or -errno */
void engine_keys_running(struct engines *set, const struct cs_engine *engine);
void engine_keys_unlist(struct engines *set, const struct cs_engine *engine);	/* it ends */
/* `why`: "unloaded", or the reason why it does not run. */
void engine_keys_stopped(struct engines *set, const char *name, const char *why);

/* host_store.c */
extern const struct cs_store_ops host_store_ops;
#endif

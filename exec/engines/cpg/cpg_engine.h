/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The cpg engine connects the replicated state of groups (cpg_group.h) with the ring (cpg_engine.c)
 * and with the clients (cpg_client.c).
 *
 * A local process (struct cpg_local) is one membership of one connection.  After the connection has
 * ended it exists until its DEPART message was ordered.  So no member stays in a group after its
 * process has ended, and a process cannot join twice.
 *
 *   state \ event  own JOIN    leave, finalise,   own DEPART    message of
 *                  ordered     connection gone    ordered       the client
 *   JOINING        MEMBER      DEPART sent,       -             sent (and ordered
 *                              -> LEAVING                       after the JOIN)
 *   MEMBER         -           DEPART sent,       -             sent
 *                              -> LEAVING
 *   LEAVING        attached    ignored: there is  freed; then   dropped
 *                              one DEPART with    a waiting
 *                              one reason         join begins
 *
 * A large message is sent in parts and delivered at the place of its last part.  A process that
 * joins between the first and the last part cannot get the whole message.  So a join cancels the
 * message for everyone: the receivers' libraries drop its parts, and the sender's library, which
 * waits for the last part, gets CS_ERR_TRY_AGAIN and sends the message again.
 *
 * Last words: when a client receives a SAFE message, all nodes of the ring have it.  The sender's
 * node may fail before the token tells the other nodes that this is so.  Then they deliver the
 * message after the transitional configuration, in which its sender has already left the group.  So
 * between the transitional and the regular configuration SAFE messages of departed processes are
 * still delivered to their group, after the leave.  So is all that such a process has sent before
 * its last SAFE message, because members must get a prefix of its messages.  The rest is dropped,
 * so programs that send only AGREED messages never hear from a process that is no member.
 */
#ifndef ENGINES_CPG_ENGINE_H
#define ENGINES_CPG_ENGINE_H
#include <sys/queue.h>

#include <corosync/corotypes.h>
#include <corosync/cpg.h>
#include <corosync/ipc/cpg_wire.h>
#include <corosync/ipc/ring.h>

#include "exec/base/assert.h"
#include "exec/base/limiter.h"
#include "exec/engines/cpg/cpg_group.h"
#include "exec/engines/cpg/cpg_message.h"

#define CPG_VERSION		3u	/* of the engine; a 0.6.0 node acts on a lower one */
#define CPG_GROUP_LOCALS_MAX	2048u	/* then a change of the group writes 50 MB */
#define CPG_LOCAL_BUCKETS	4096u
#define CPG_REFUSALS_MAX	64u	/* log lines in a minute about the use of replicas */

enum cpg_local_state { CPG_JOINING, CPG_MEMBER, CPG_LEAVING };

struct cpg_client;

/* Each change of a group gives the list of all members to each member.  Many changes in one
 * rotation of the token would keep a daemon busy until the others exclude it.  So only a limited
 * weight of a node's joins and departures is under way, and further ones wait.  Large groups have a
 * lane of their own, so that they do not delay the others. */
enum cpg_lane_kind { CPG_LANE_SMALL, CPG_LANE_LARGE, CPG_LANES };

struct cpg_lane {
	size_t weight;			/* of changes that were sent and are not ordered yet */
	TAILQ_HEAD(, cpg_local) departures;	/* with depart_unsent */
	TAILQ_HEAD(, cpg_client) joins;
};

struct cpg_local {
	uint32_t id;
	uint32_t pid;
	struct cpg_group_name name;
	enum cpg_local_state state;
	bool depart_unsent;		/* LEAVING, but the ring did not take the DEPART yet */
	uint32_t depart_reason;
	bool large_open;		/* of a large message some parts were ordered, not all */
	bool large_void;		/* a process has joined since that first part */
	bool allows_bypass;		/* by the flag of its handle */
	bool objects;			/* neither that flag nor the configuration allows it */
	bool observes;			/* cpg_replica.c filters all that it sends and gets */
	bool has_asked;			/* as an observer, with the following ticket */
	uint64_t ticket;
	TAILQ_ENTRY(cpg_local) objector_link;
	struct cpg_client *client;	/* NULL: the connection has ended */
	struct cpg_group *group;	/* NULL until the JOIN was ordered */
	LIST_ENTRY(cpg_local) same_id, same_name;	/* in the engine's tables */
	struct cpg_lane *lane;		/* in which it waits, with depart_unsent */
	TAILQ_ENTRY(cpg_local) lane_link;
	size_t weight[CPG_LANES];	/* its part of their weights */
	struct cpg_local *group_next;	/* of the group's locals */
};

struct cpg_client {
	struct cs_conn *conn;
	uint32_t pid;			/* as groups know it */
	uint32_t own_pid;		/* what its getpid() says; 0: it has not said yet */
	uint32_t flags;			/* of struct cpg_wire_open */
	struct cpg_local *local;	/* NULL: in no group */
	bool join_waits;		/* a join waits until the process has left its old group */
	struct cpg_group_name join_name;
	bool large_waits;		/* LARGE_END is answered when the last part is ordered */
	uint32_t large_total;		/* bytes of the large message that the client is sending */
	uint32_t large_taken;		/* bytes of it that have come; at most large_total */
	struct cpg_lane *lane;		/* in which its join to join_name waits, or NULL */
	TAILQ_ENTRY(cpg_client) lane_link;
	LIST_ENTRY(cpg_client) link;
};

struct cpg_counters {
	uint64_t malformed;		/* messages of peers that could not be decoded */
	uint64_t orphan;		/* messages of processes that are in no group */
	uint64_t last_words;		/* delivered messages of departed processes */
	uint64_t refused;		/* joins and list entries that contradicted our state */
	uint64_t large_void;
};

/* A change of the group of pmxcfs that its local member has not been told of (cpg_pmxcfs.c). */
struct cpg_deferral {
	struct cpg_group *group;	/* NULL: there is none */
	struct cpg_member *left;
	size_t left_count;
	uint64_t end_ns;		/* 0: no ring has been active since the change */
};

struct cpg_engine {
	struct cpg_sink sink;		/* must be first: sink_change() casts it to the engine */
	struct cs_host *host;
	const struct cs_host_ops *ops;
	struct cpg_state *state;
	LIST_HEAD(, cpg_client) clients;
	LIST_HEAD(, cpg_local) by_id[CPG_LOCAL_BUCKETS], by_name[CPG_LOCAL_BUCKETS];
	size_t local_count;
	TAILQ_HEAD(, cpg_local) objectors;	/* to the bypass; tools name the first */
	uint32_t last_id;
	uint32_t last_outside;		/* of the numbers that no process has */
	size_t joinlist_index;		/* own processes that this round has already sent */
	struct cpg_lane lanes[CPG_LANES];
	bool lanes_wait;		/* something may wait in them */
	struct cpg_deferral deferral;
	struct cpg_counters counters;
	struct limiter refusals[CPG_REFUSALS_MAX];	/* by user and replica */
};

/* cpg_client.c */
int cpg_conn_open(void *instance, struct cs_conn *conn);
void cpg_conn_close(void *instance, struct cs_conn *conn);
void cpg_request(void *instance, struct cs_conn *conn, const struct cs_request *request);
int cpg_conn_data(void *instance, struct cs_conn *conn, const struct cs_request *record);
void cpg_reply(struct cpg_engine *engine, struct cpg_client *client, cs_error_t error);
/* 0, or an error of multicast(). */
int cpg_send(struct cpg_engine *engine, const struct cpg_message *message, const void *payload,
    size_t payload_len);
/* The local process's DEPART was ordered, or its JOIN was refused.  Frees it. */
void cpg_local_end(struct cpg_engine *engine, struct cpg_local *local);
/* Send the DEPART messages and joins that had to wait. */
void cpg_departures_flush(struct cpg_engine *engine);

/* cpg_local.c */
struct cpg_local *cpg_local_find(const struct cpg_engine *engine, uint32_t id);
struct cpg_local *cpg_local_find_named(const struct cpg_engine *engine, uint32_t pid,
    const struct cpg_group_name *name);
/* Whether one more process may join that group. */
bool cpg_local_fits(const struct cpg_engine *engine, const struct cpg_group_name *name);
void cpg_local_add(struct cpg_engine *engine, struct cpg_local *local);
void cpg_local_free(struct cpg_engine *engine, struct cpg_local *local);
struct cpg_lane *cpg_lane_of(struct cpg_engine *engine, const struct cpg_group_name *name);
bool cpg_lane_is_full(const struct cpg_lane *lane);
/* A JOIN or DEPART of the process was sent, or has been ordered. */
void cpg_lane_charge(struct cpg_engine *engine, struct cpg_local *local);
void cpg_lane_release(struct cpg_engine *engine, struct cpg_local *local);

/* cpg_bypass.c */
int cpg_bypass_begin(struct cpg_engine *engine);	/* 0 or -errno */
void cpg_bypass_changed(void *instance, const struct cs_store_change *change);
enum cs_guarantee cpg_bypass_join_guarantee(const struct cpg_engine *engine,
    const struct cpg_local *local);
/* The JOIN of the process was sent, or the process is about to be freed. */
void cpg_bypass_local_begin(struct cpg_engine *engine, struct cpg_local *local);
void cpg_bypass_local_end(struct cpg_engine *engine, struct cpg_local *local);
void cpg_bypass_group_changed(const struct cpg_engine *engine, const struct cpg_group_name *name);

/* cpg_pmxcfs.c */
bool cpg_pmxcfs_owns(const struct cpg_engine *engine, const struct cpg_group *group);
/* Takes the place of cpg_event_confchg() for that group. */
void cpg_pmxcfs_change(struct cpg_engine *engine, const struct cpg_change *change);
/* Quorum was decided, or the timer has expired. */
void cpg_pmxcfs_look(struct cpg_engine *engine);

/* cpg_replica.c */
/* Whether the client may join that group.  Logs a refusal. */
[[nodiscard]] bool cpg_replica_admit(struct cpg_engine *engine, const struct cpg_client *client,
    const struct cpg_group_name *name);
/* Whether it would be an observer there. */
bool cpg_replica_observes(const struct cpg_client *client, const struct cpg_group_name *name);
/* Like cpg_send().  -EBADMSG: an observer may not send that. */
int cpg_observer_send(struct cpg_engine *engine, struct cpg_local *local,
    const struct cpg_message *message);
/* `iov` has the head of a CPG_EVENT_DELIVER, and then the pieces of the message. */
void cpg_observer_deliver(struct cpg_engine *engine, const struct cpg_local *local,
    const struct iovec *iov, size_t iov_count);

/* cpg_pid.c */
/* Find out `client->pid`; its library says that its getpid() is `own_pid`. */
void cpg_pid_set(struct cpg_engine *engine, struct cpg_client *client, uint32_t own_pid);
/* Another client has the same pid in a group that this one joins.  If it is of another process,
 * then ours gets another number: true. */
bool cpg_pid_yield(struct cpg_engine *engine, struct cpg_client *client,
    const struct cpg_client *other);

/* cpg_engine.c */
/* End the daemon, because it cannot apply an ordered message that the other nodes apply. */
[[noreturn]] void cpg_out_of_memory(const struct cpg_engine *engine);

/* cpg_events.c */
void cpg_event_change(struct cpg_engine *engine, const struct cpg_change *change);
/* Only tells the local members. */
void cpg_event_confchg(struct cpg_engine *engine, const struct cpg_change *change);
void cpg_event_totem(struct cpg_engine *engine, struct cpg_client *client);
/* The payload goes on in `rest`, which has at most CPG_REST_MAX pieces. */
#define CPG_REST_MAX	200u
void cpg_event_deliver(struct cpg_engine *engine, const struct cpg_group *group,
    uint32_t node_id, uint32_t pid, const struct cpg_message *message, const struct iovec *rest,
    size_t rest_count);
#endif

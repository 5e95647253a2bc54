/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Replicated state.  Programs with the same name apply the same commands in the same order.  An
 * acknowledged command survives every partition and the loss of any minority of the replicas.
 * With a directory it also survives a power failure of all nodes.
 * Link with -lcorosync_replica; replica_overview(3) explains the model and has a complete program.
 *
 * In general
 *   - Every function returns CS_OK or an error.  CS_ERR_BAD_HANDLE: never made, or finalized, or
 *     used in a child after fork().  CS_ERR_INVALID_PARAM: a pointer is NULL, or a value is out of
 *     its range.  CS_ERR_NO_MEMORY.  CS_ERR_FAILED_OPERATION: the replica has stopped, and the
 *     reason is in its status.
 *   - Only replica_close() and replica_finalize() wait for the daemon, and for a limited time.  A
 *     thread of the library connects, reconnects and answers the other replicas.
 *   - Every thread may call every function.  Callbacks run only in replica_dispatch() and
 *     replica_close(), one at a time, and may call every function except replica_dispatch().
 */
#ifndef COROSYNC_REPLICA_H
#define COROSYNC_REPLICA_H

#include <stddef.h>
#include <stdint.h>

#include <corosync/corotypes.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef uint64_t replica_handle_t;

#define REPLICA_NAME_MAX	120u		/* bytes of a name */
#define REPLICA_COUNT_MAX	128u		/* replicas of one name */
#define REPLICA_COMMAND_MAX	1000000u	/* bytes of a command */
#define REPLICA_GROUP_PREFIX	"replica:"	/* with the name, this is the process group */
#define REPLICA_DIGEST_MAX	64u		/* bytes of a digest */
#define REPLICA_CLOSE_MS	30000		/* the timeout of replica_finalize() */
#define REPLICA_OFF		2u		/* for an option that is on by default */

/* The symbols of these two functions have a number, which names the layout of their structures. */
#define replica_initialize	replica_initialize_2
#define replica_status_get	replica_status_get_2

typedef enum {
	REPLICA_APPLIED = 0,		/* a majority has it, and it was applied here */
	REPLICA_NOT_APPLIED = 1,	/* no replica has applied it, and none ever will */
	REPLICA_UNKNOWN = 2		/* it is applied once by all replicas, or by none */
} replica_outcome_t;

typedef enum {
	REPLICA_CONNECTING = 0,		/* there is no connection to the daemon */
	REPLICA_WAITING = 1,		/* for the first start, or for a majority */
	REPLICA_CATCHING_UP = 2,	/* it gets the state from another replica */
	REPLICA_READY = 3,
	REPLICA_STOPPED = 4		/* for good, unless the cause is a failed command */
} replica_state_t;

/* Why a replica is not ready.  Later versions may add values. */
typedef enum {
	REPLICA_CAUSE_NONE = 0,		/* it is ready, or only `reason` tells why not */
	REPLICA_CAUSE_ACCESS = 1,	/* this user may not connect, or run this replica */
	REPLICA_CAUSE_COMMAND = 2,	/* apply() has failed; an operator can skip the command */
	REPLICA_CAUSE_DIFFERS = 3,	/* its digest is not that of the majority */
	REPLICA_CAUSE_DISK = 4,		/* its directory cannot be used */
	/* With the next two the replica has left the others, and its requests end at their
	 * timeouts, or within a lease.  Go on dispatching, so that the state can be saved. */
	REPLICA_CAUSE_CONFLICT = 5,	/* it has commands or a state that the others lack */
	REPLICA_CAUSE_VANISHED = 6	/* its directory was deleted, moved or covered */
} replica_cause_t;

/* How the history began that the state belongs to. */
typedef enum {
	REPLICA_START_NONE = 0,		/* there is no state yet, or its start is not recorded */
	REPLICA_START_FIRST = 1,	/* there was no earlier state, or it was closed cleanly */
	REPLICA_START_LOST = 2,		/* an earlier state was lost, and this one began empty */
	REPLICA_START_OPERATOR = 3,	/* from a survivor or a backup */
	REPLICA_START_UNKNOWN = 4	/* it began empty, and a node cannot tell FIRST from LOST */
} replica_start_t;

typedef enum {
	REPLICA_CLOSED_KEPT = 0,	/* others or the directory have all that this replica had */
	REPLICA_CLOSED_ENDED = 1,	/* it was the last one with the state, which has ended */
	REPLICA_CLOSED_UNKNOWN = 2	/* the others have not confirmed it in time */
} replica_closed_t;

struct replica_status {
	uint64_t term;			/* of the last known leader; it only grows; 0: none yet */
	/* This replica is the leader until CLOCK_MONOTONIC shows this time; 0: it is not. */
	uint64_t leader_until_ns;
	uint64_t applied;		/* commands and barriers that the state includes */
	uint64_t stranger_messages;	/* messages in the group that no replica has sent */
	uint32_t state;			/* replica_state_t */
	uint32_t nodeid;		/* of this node; 0 before the first connection */
	uint32_t leader_nodeid;		/* 0: no leader is known */
	uint32_t count;			/* the replicas among which a majority is counted */
	uint32_t present;		/* the members of the group, this one included */
	uint32_t stranger_nodeid;	/* the sender of the last such message */
	uint32_t stranger_pid;
	uint32_t reserved;
	char reason[192];		/* a sentence that explains the state */
	uint64_t origin;		/* the number of the history; 0: there is no state yet */
	uint64_t durable_from;		/* the value of `applied` from which `durable` holds */
	uint64_t failed;		/* the position of the command that has failed; 0: none */
	uint32_t durable;		/* 1: acknowledged commands survive a power failure */
	uint32_t lowest_version;	/* among the programs of the group */
	uint32_t cause;			/* replica_cause_t */
	uint32_t start;			/* replica_start_t */
	uint64_t spare[8];
};

typedef struct {
	/* Apply a command to the state.  `request` is that of replica_submit() if the caller still
	 * waits for this command here, and otherwise NULL: store the result there.  `data` is lent
	 * for the call and aligned to 8 bytes.  Return 0; anything else stops this replica. */
	int (*apply)(void *context, const void *data, size_t len, void *request);
	/* Write the state to the file `fd`, and leave it open.  Return 0, or -1 after a failure.
	 * So that a large state delays no command, pin a view and call replica_snapshot_async().
	 * If the whole state is in private memory, the callback may fork() instead: the parent
	 * returns the child's pid, and the child writes and returns 0 or -1.  The library then ends
	 * the child and collects it. */
	int (*snapshot)(void *context, int fd);
	/* Replace the state by a snapshot.  Return 0; anything else stops this replica. */
	int (*restore)(void *context, const void *data, size_t len);
	/* Called once for each accepted replica_submit() and replica_barrier(); for an applied
	 * command directly after apply().  May be NULL. */
	void (*done)(void *context, void *request, replica_outcome_t outcome);
	/* The state, the leader or the term has changed, or a stranger has sent.  May be NULL. */
	void (*changed)(void *context, const struct replica_status *status);
} replica_callbacks_t;

/* Zero selects the default of each member. */
struct replica_options {
	/* How many replicas there are.  The default is one on each node of the cluster.  The first
	 * start waits for all of them and for all nodes.  Afterwards a majority is enough. */
	uint32_t count;
	/* How long a leader leads without news from a majority: 50 to 60000, by default 1000. */
	uint32_t lease_ms;
	/* 1: as if replica_restart() were called before the replica meets another one.  This is for
	 * one start by an operator, never for a program that is started again automatically. */
	uint32_t restart;
	__extension__ union {
		uint32_t reserved[5];	/* must be zero behind the next members */
		__extension__ struct {
			/* By default, or with 1, replicas whose earlier state is lost wait for
			 * their directories or for an operator.  REPLICA_OFF: they begin empty,
			 * which suits a cache. */
			uint32_t wait_if_lost;
			/* 0 or 1.  It has no effect. */
			uint32_t changed_on_close;
		};
	};
	/* The replica keeps its state in this directory, which the library creates.  Each replica
	 * needs its own.  If it cannot be used, the replica stops with REPLICA_CAUSE_DISK. */
	const char *directory;
	/* A callback that writes a checksum of the state to `digest`, which has room for
	 * REPLICA_DIGEST_MAX bytes.  It returns their number, or -1 if it has none this time.
	 * It gets at most 2 % of the time.  For a large state, see replica_digest_async(). */
	int (*digest)(void *context, void *digest);
	/* The version of the program.  Submit a new kind of command only when `lowest_version` of
	 * the status shows that all programs know it. */
	uint32_t version;
};

/* Start a replica.  At the first start all take the state of one of them, through restore().
 * `callbacks` and `options` are copied, and `options` may be NULL.  The call also succeeds while no
 * daemon runs.  CS_ERR_NAME_TOO_LONG.  CS_ERR_NO_RESOURCES: no descriptor or thread is free.
 * CS_ERR_EXIST: the process runs a replica of this name at the same daemon. */
cs_error_t replica_initialize(replica_handle_t *handle, const char *name,
    const replica_callbacks_t *callbacks, const struct replica_options *options, void *context);

/* Hand over the lead, wait at most `timeout_ms` until the others can do without this replica, and
 * leave.  A leader first gets changed(), and no other replica leads until that has returned or the
 * lease has ended.  If the others need its state, the call also runs apply(), restore() and
 * snapshot(), so free the state only afterwards.  Open requests get no done(): their outcome is
 * unknown.  The call waits for a callback that runs in another thread.  `closed` may be NULL. */
cs_error_t replica_close(replica_handle_t handle, int timeout_ms, replica_closed_t *closed);

/* Like replica_close() with REPLICA_CLOSE_MS, but no callback begins.  So it cannot hand its state
 * to a new replica, and the next leader waits for its lease.  The same holds for replica_close() in
 * a callback. */
cs_error_t replica_finalize(replica_handle_t handle);

/* A descriptor that is readable when replica_dispatch() has something to do.  It stays the same
 * when the daemon restarts.  Do not read from it or close it.  A leader is woken every few seconds,
 * and loses the lead unless it dispatches within 10 s or two leases, whichever is longer. */
cs_error_t replica_fd_get(replica_handle_t handle, int *fd);

/* Run callbacks, with the flags of cpg_dispatch().  CS_DISPATCH_ALL returns after 10 ms or some
 * thousand callbacks; if more wait, the descriptor stays readable.  A stopped replica ends all its
 * requests, calls changed(), and then returns CS_ERR_FAILED_OPERATION.  A program with a directory,
 * a digest or a version gets CS_OK after a failed command, and goes on when an operator has skipped
 * it.  Each program gets CS_OK with REPLICA_CAUSE_CONFLICT.  CS_ERR_BUSY: called in a callback, or
 * another thread dispatches. */
cs_error_t replica_dispatch(replica_handle_t handle, cs_dispatch_flags_t flags);

/* Submit a command, which is copied.  Commands of one handle are applied in the order of the calls.
 * In every state the command waits for a majority, at most for `timeout_ms` (-1: without limit),
 * and then done() gets `request` and the outcome.  After an error it is not applied, and done() is
 * not called.  CS_ERR_TOO_BIG: more than REPLICA_COMMAND_MAX bytes.  CS_ERR_TRY_AGAIN: 32 MiB of
 * requests are open; repeat the call after a done().  While a majority applies commands more slowly
 * than they come, they wait unsent. */
cs_error_t replica_submit(replica_handle_t handle, const void *data, size_t len, int timeout_ms,
    void *request);

/* Like a command that changes nothing.  When done() reports REPLICA_APPLIED, the state here
 * has every command that was acknowledged anywhere before this call, so a read is linearizable. */
cs_error_t replica_barrier(replica_handle_t handle, int timeout_ms, void *request);

/* For the callbacks snapshot() and digest().  The callback pins a view of the state that later
 * commands do not change, such as a read transaction, calls one of these, and returns.  Its result
 * is then ignored.  After CS_OK the library calls `write` or `compute` exactly once, in another
 * thread, while apply() goes on.  That function does the work of the callback, returns its result,
 * and releases the view.  A snapshot and a digest may run at the same time.  restore(), and the
 * return of replica_close() and replica_finalize(), wait until both have ended.
 * CS_ERR_BAD_OPERATION: not called in that callback.  CS_ERR_EXIST: it has pinned one already. */
cs_error_t replica_snapshot_async(replica_handle_t handle, int (*write)(void *view, int fd),
    void *view);
cs_error_t replica_digest_async(replica_handle_t handle, int (*compute)(void *view, void *digest),
    void *view);

/* The status at this moment.  It also works in a stopped replica. */
cs_error_t replica_status_get(replica_handle_t handle, struct replica_status *status);

/* The own term while this replica leads, and otherwise 0.  This is the number for fencing. */
cs_error_t replica_leading_term(replica_handle_t handle, uint64_t *term);

/* Stop leading at once.  Another replica can lead when changed() has reported that and returned, or
 * when the lease ends.  The call does not wait. */
cs_error_t replica_resign(replica_handle_t handle);

/* Start again after the loss of a majority.  The caller declares that all replicas that are not in
 * the group have ended.  When a majority of `count` is there, empty replicas included, they go
 * on with the newest state among them.  If none has a state, they take that of this program: load a
 * saved snapshot first, and use the option `restart`.  Acknowledged commands can be lost.  The
 * request ends without effect if the replicas have a majority.  CS_ERR_EXIST: they have one now.
 * It never takes a state whose digest has differed from that of a majority.  CS_ERR_BAD_OPERATION:
 * the newest one is such a state. */
cs_error_t replica_restart(replica_handle_t handle);

#ifdef __cplusplus
}
#endif
#endif

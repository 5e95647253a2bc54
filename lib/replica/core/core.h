/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The protocol of a replica, without input, output, clocks or threads.  PROTOCOL.md explains it.
 * A host feeds in the events of a process group and the time.  Then it calls core_tick(), sends
 * what core_output() makes, and has the program carry out what core_job() returns.  stored.h has
 * the functions for the store of a directory.
 */
#ifndef REPLICA_CORE_H
#define REPLICA_CORE_H
#include "lib/replica/core/state.h"

struct job {
	enum { JOB_APPLY, JOB_DONE, JOB_SNAPSHOT, JOB_RESTORE, JOB_CHANGED, JOB_DIGEST } kind;
	const void *data;		/* APPLY (NULL: a barrier) and RESTORE */
	size_t len;
	bool requested;			/* APPLY and DONE: report the outcome */
	void *cookie;
	replica_outcome_t outcome;
	struct entry *entry;
	uint64_t position;
	struct snapshot snapshot;
};

static inline uint64_t
least(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

static inline uint64_t
most(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

void core_init(struct core *core, const struct core_settings *settings);
void core_free(struct core *core);
/* `each_node`: `count` is the number of the cluster's nodes, and the program has stated none.  Call
 * it again when the number changes. */
void core_connected(struct core *core, uint32_t nodeid, uint32_t count, bool each_node);
/* The ids of the cluster's nodes, so that a reason can name the absent ones. */
void core_on_nodes(struct core *core, const uint32_t ids[], uint32_t count);
/* The result of each attempt to connect.  In a replica that the daemon has never admitted, a denial
 * ends the requests that have a timeout. */
void core_on_access(struct core *core, bool is_denied);
/* `why` is a static text. */
void core_disconnected(struct core *core, const char *why, uint64_t now_ns);
void core_members(struct core *core, uint32_t member_count, uint64_t now_ns);
/* `whole`: the ring has quorum and all nodes of the cluster. */
void core_cluster(struct core *core, bool whole);
void core_deliver(struct core *core, uint32_t nodeid, uint32_t pid, const void *message,
    size_t len, uint64_t now_ns);
/* Also brings `status` up to date.  Returns when it must be called again. */
uint64_t core_tick(struct core *core, uint64_t now_ns);
/* Make the next message in a buffer of WIRE_BYTES_MAX; 0: there is none.  The host must send each
 * one, in this order, unless its connection ends. */
size_t core_output(struct core *core, uint8_t *buffer, uint64_t now_ns);
/* `len` is WIRE_BARRIER for a barrier. */
cs_error_t core_submit(struct core *core, const void *data, uint64_t len, uint64_t deadline_ns,
    void *cookie);
/* Whether the daemon has recorded that there has been a state. */
enum core_mark { MARK_ABSENT, MARK_UNKNOWN, MARK_UNSYNCED, MARK_STORED };
/* `history` is that of the mark, or 0.  `overflows`: the daemon had no room for some names. */
void core_on_mark(struct core *core, enum core_mark mark, uint32_t history, bool overflows);
/* The daemon knows that this history was closed cleanly; 0: none was. */
void core_on_end(struct core *core, uint32_t history);
/* The replica knows of a state that may have ended, so the host should ask the daemon again. */
bool core_awaits_end(const struct core *core);
/* If the replica leaves now, it closes `node_history` cleanly, and the host records that. */
bool core_ends_history(const struct core *core);
/* Whether the daemon records the history of its node, and what it has; 0: nothing yet.  If that
 * has replaced the state, it is as with core_renew(). */
void core_node_history(struct core *core, bool is_recorded, uint32_t history, uint64_t new_id);
bool core_mark_is_due(const struct core *core);
/* The node will remember that there has been a state, and `node_history`. */
void core_marked(struct core *core);
/* The request ends when a view begins, or when a replica with a state comes or goes. */
void core_restart(struct core *core);
/* A restart that goes on with the history of this replica, although others have rival ones. */
void core_choose(struct core *core);
/* Begin a new history with this state, also if there is one.  snapshot_free() gets `data`, also
 * after an error.  The request ends when a round refuses it, a member stays silent, or the
 * members change. */
cs_error_t core_replace(struct core *core, void *data, size_t len);
/* Both end the request.  The open round may still carry it out, if that ends before the next. */
void core_restart_withdraw(struct core *core);
void core_replace_withdraw(struct core *core);
/* Go on behind the command that has failed.  CS_ERR_NOT_EXIST: it has another index. */
cs_error_t core_skip(struct core *core, uint64_t index);
/* Another replica may lead when the JOB_CHANGED that reports this has ended, or the lease has. */
void core_resign(struct core *core);
/* After core_resign() or core_close(), for a program that gets no such report. */
void core_notice_waive(struct core *core);
/* After core_close(), for a program that misses that report.  The others wait for the lease. */
void core_notice_cancel(struct core *core);
/* The host goes on as before, until core_has_closed(). */
void core_close(struct core *core, uint64_t deadline_ns, uint64_t now_ns);
bool core_has_closed(const struct core *core);
void core_stop(struct core *core, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Like core_stop(), with a cause for the status. */
void core_fail(struct core *core, replica_cause_t cause, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Like core_stop(), but jobs go on, so that core_snapshot_lend() gives what is committed. */
void core_hold(struct core *core, replica_cause_t cause, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* The same; the reason is `advice`, and then the command that saves the state of this replica. */
void core_hold_for_backup(struct core *core, replica_cause_t cause, const char *advice);
/* While the replica is READY, its reason is this text, until an empty one replaces it. */
void core_warn(struct core *core, const char *text);
void core_note(const struct core *core, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Jobs also arise when the time `requests.earliest_ns` has come. */
bool core_has_job(const struct core *core);
/* Other calls may be made before core_job_end().  Only behind JOB_APPLY may the host take the next
 * job before that. */
bool core_job(struct core *core, struct job *job, uint64_t now_ns);
void core_job_end(struct core *core, struct job *job, bool failed);
/* So long has the program taken for the commands of some jobs.  Barriers do not count. */
void core_worked(struct core *core, uint64_t command_count, uint64_t took_ns);
/* So long has it taken for a JOB_CHANGED that has just ended. */
void core_changed_took(struct core *core, uint64_t took_ns, uint64_t now_ns);
/* Around the callback of JOB_SNAPSHOT, which may leave the writing to a child or a thread.  No
 * JOB_RESTORE begins while a thread reads a pinned view. */
enum snapshot_writer { WRITER_CALLBACK, WRITER_CHILD, WRITER_THREAD };
void core_on_snapshot_call(struct core *core);
void core_on_snapshot_return(struct core *core, enum snapshot_writer writer);
/* The size of a complete snapshot, before core_snapshot_made(). */
void core_on_snapshot_size(struct core *core, size_t bytes, uint64_t now_ns);
/* The result of JOB_SNAPSHOT, at any later time.  snapshot_free() gets `data`; NULL: failure. */
void core_snapshot_made(struct core *core, void *data, size_t len, uint64_t now_ns);
/* The callback of JOB_DIGEST has taken so long, before core_job_end().  With `is_pinned` it has
 * left the digest to a thread, whose end is reported with the second function. */
void core_on_digest_return(struct core *core, bool is_pinned, uint64_t took_ns, uint64_t now_ns);
void core_on_digest_thread_end(struct core *core, uint64_t took_ns, uint64_t now_ns);
/* The result of the callback or the thread, before its end is reported.  Without this call there
 * is none. */
void core_digest_made(struct core *core, const void *digest, size_t len);
/* A snapshot with at least this index; NULL: ask again.  Each call keeps it for a while. */
const struct snapshot *core_snapshot_lend(struct core *core, uint64_t index_min, uint64_t now_ns);
/* Lends such a snapshot until core_loan_end(), if it is ready.  CS_ERR_BUSY: others go first. */
cs_error_t core_loan_begin(struct core *core, uint64_t tool, uint64_t index_min, uint64_t now_ns);
/* NULL: the tool has no loan. */
const struct snapshot *core_loan_use(struct core *core, uint64_t tool, uint64_t now_ns);
void core_loan_end(struct core *core, uint64_t tool);
#endif

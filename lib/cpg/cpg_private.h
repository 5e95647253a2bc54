/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Shared by the files of libcpg.
 *
 *	lock		protects
 *	lock		fields that sending and dispatching threads share
 *	large_lock	a large message while it is sent, so that parts of two do not mix
 *	join_lock	a request to join or leave, until `joined` has its result
 *
 * A callback of another thread may wait for join_lock.  It reads events ahead meanwhile, because
 * the daemon handles the request only after the messages that were sent before it.
 *
 * Fields for dispatching need no lock, because only one thread dispatches at a time.  In the child
 * of a fork() a handle is valid only if none was in use, so these locks are free there.
 */
#ifndef LIB_CPG_PRIVATE_H
#define LIB_CPG_PRIVATE_H
#include <pthread.h>
#include <sys/queue.h>

#pragma GCC visibility push(default)
#include <corosync/cpg.h>
#pragma GCC visibility pop
#include <corosync/ipc/cpg_wire.h>
#include "lib/client/session.h"

/* A large message of this process, until its place in the order is dispatched. */
struct cpg_own {
	STAILQ_ENTRY(cpg_own) link;
	size_t len;
	alignas(16) uint8_t data[] __attribute__((counted_by(len)));
};

/* The parts of another process's large message that have come so far. */
struct cpg_partial {
	LIST_ENTRY(cpg_partial) link;
	uint32_t node_id, pid;
	bool late;
	size_t len, total;
	alignas(16) uint8_t data[] __attribute__((counted_by(total)));
};

struct cpg_zcb {
	LIST_ENTRY(cpg_zcb) link;
	size_t size;
	alignas(16) uint8_t data[] __attribute__((counted_by(size)));
};

struct cpg {
	struct session session;
	cpg_model_v1_data_t model;
	uint32_t node_id, pid;		/* of this process, as messages name it */
	uint32_t own_pid;		/* what our program knows itself by */
	bool renamed;			/* atomic: `pid` is not `own_pid` */
	bool joined;			/* atomic: between cpg_join() and cpg_leave() */
	struct cpg_wire_name member_of;	/* while `joined`; under join_lock */

	pthread_mutex_t lock;
	STAILQ_HEAD(, cpg_own) own;
	LIST_HEAD(, cpg_zcb) zcb;
	pthread_mutex_t large_lock, join_lock;

	struct cpg_name group;		/* of the present events; for dispatching only */
	LIST_HEAD(, cpg_partial) partial;	/* for dispatching only */
};

extern struct client_handles cpg_handles;

/* A synchronous call whose reply begins with struct cpg_wire_reply.  Returns that reply's error. */
cs_error_t cpg_call(struct cpg *cpg, uint32_t function, const void *data, size_t len,
    void *reply, size_t reply_size);
/* Check and copy a name; unused bytes become 0.  CS_OK, CS_ERR_INVALID_PARAM or
 * CS_ERR_NAME_TOO_LONG. */
cs_error_t cpg_name_check(const struct cpg_name *name, struct cpg_wire_name *ret_wire);
/* Is the handle a member?  Waits for the result of a request to join or leave. */
bool cpg_is_joined(struct cpg *cpg);
void cpg_partials_drop(struct cpg *cpg);
/* The pid that our program is shown for that process. */
uint32_t cpg_pid_shown(const struct cpg *cpg, uint32_t node_id, uint32_t pid);
#endif

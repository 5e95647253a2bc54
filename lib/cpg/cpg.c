/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libcpg: handles, joining and leaving, and questions to the daemon.  <corosync/cpg.h> describes
 * the functions, <corosync/ipc/cpg_wire.h> the messages to and from the engine.
 */
#include <stdlib.h>
#include <string.h>

#include <corosync/util/clock.h>
#include "lib/cpg/cpg_private.h"

/* When so many percent of the ring to the daemon are in use, senders should wait. */
#define FLOW_CONTROL_FILL	50u

#define MODEL_FLAGS	(CPG_MODEL_V1_DELIVER_INITIAL_TOTEM_CONF | CPG_MODEL_V1_ALLOW_BYPASS \
	| CPG_MODEL_V1_OBSERVE)

#define JOIN_TRIES		500u	/* for a membership that an instance of libsam inherits */
#define JOIN_PAUSE_NS		10000000

static void cpg_destroy(void *object);
static cs_error_t cpg_restore(void *object);

struct client_handles cpg_handles = { .destroy = cpg_destroy, .restore = cpg_restore };

static void
messages_drop(struct cpg *cpg)
{
	cpg_partials_drop(cpg);
	while (!STAILQ_EMPTY(&cpg->own)) {
		struct cpg_own *own = STAILQ_FIRST(&cpg->own);

		STAILQ_REMOVE_HEAD(&cpg->own, link);
		client_free(own);
	}
}

static void
cpg_destroy(void *object)
{
	struct cpg *cpg = object;

	messages_drop(cpg);
	while (!LIST_EMPTY(&cpg->zcb)) {
		struct cpg_zcb *zcb = LIST_FIRST(&cpg->zcb);

		LIST_REMOVE(zcb, link);
		client_free(zcb);
	}
	(void) pthread_mutex_destroy(&cpg->lock);
	(void) pthread_mutex_destroy(&cpg->large_lock);
	(void) pthread_mutex_destroy(&cpg->join_lock);
	session_destroy(cpg);
}

cs_error_t
cpg_call(struct cpg *cpg, uint32_t function, const void *data, size_t len, void *reply,
    size_t reply_size)
{
	struct iovec iov = ipc_iov(data, len);
	struct cpg_wire_reply head;
	cs_error_t error;
	size_t got = 0;

	error = client_call(cpg->session.client, function, &iov, len > 0 ? 1 : 0, reply, reply_size,
	    &got);
	if (error != CS_OK)
		return error;
	if (got < sizeof head)
		return CS_ERR_LIBRARY;
	memcpy(&head, reply, sizeof head);
	if (head.error == CS_OK && got != reply_size)
		return CS_ERR_LIBRARY;	/* the reply is not from a cpg engine of ours */
	return (cs_error_t) head.error;
}

cs_error_t
cpg_name_check(const struct cpg_name *name, struct cpg_wire_name *ret_wire)
{
	if (name == nullptr)
		return CS_ERR_INVALID_PARAM;
	if (name->length > CPG_MAX_NAME_LENGTH)
		return CS_ERR_NAME_TOO_LONG;
	*ret_wire = (struct cpg_wire_name) { .length = name->length };
	memcpy(ret_wire->value, name->value, name->length);
	return CS_OK;
}

static bool
joined_get(const struct cpg *cpg)
{
	return __atomic_load_n(&cpg->joined, __ATOMIC_ACQUIRE);
}

bool
cpg_is_joined(struct cpg *cpg)
{
	if (joined_get(cpg))
		return true;
	/* This may be a callback for the configuration change of our own join, while the thread
	 * that joins has no reply yet.  So wait for that reply. */
	client_lock_reading(&cpg->join_lock);
	(void) pthread_mutex_unlock(&cpg->join_lock);
	return joined_get(cpg);
}

/* `pid`: what the daemon said to a join. */
static void
joined_set(struct cpg *cpg, bool joined, uint32_t pid)
{
	if (pid != 0) {
		cpg->pid = pid;
		__atomic_store_n(&cpg->renamed, true, __ATOMIC_RELEASE);
	}
	__atomic_store_n(&cpg->joined, joined, __ATOMIC_RELEASE);
}

/* --- handles ------------------------------------------------------------------------------- */

static cs_error_t
say_open(struct cpg *cpg)
{
	struct cpg_wire_open open = { .own_pid = client_own_pid() };
	struct cpg_wire_opened opened;
	cs_error_t error;

	if (cpg->model.cpg_totem_confchg_fn != nullptr)
		open.flags = CPG_WIRE_WANT_TOTEM;
	/* A program may wait for that event although it has no callback for it. */
	if ((cpg->model.flags & CPG_MODEL_V1_DELIVER_INITIAL_TOTEM_CONF) != 0)
		open.flags = CPG_WIRE_WANT_TOTEM | CPG_WIRE_WANT_INITIAL;
	if ((cpg->model.flags & CPG_MODEL_V1_ALLOW_BYPASS) != 0)
		open.flags |= CPG_WIRE_ALLOW_BYPASS;
	if ((cpg->model.flags & CPG_MODEL_V1_OBSERVE) != 0)
		open.flags |= CPG_WIRE_OBSERVE;
	error = cpg_call(cpg, CPG_CALL_OPEN, &open, sizeof open, &opened, sizeof opened);
	if (error != CS_OK)
		return error;
	cpg->node_id = opened.node_id;
	cpg->pid = opened.pid;
	cpg->own_pid = open.own_pid;
	return CS_OK;
}

/* An instance of libsam joins the group under its own process id. */
static cs_error_t
cpg_restore(void *object)
{
	struct cpg *cpg = object;
	struct cpg_wire_reply reply;
	unsigned int tries = 0;
	cs_error_t error = say_open(cpg);

	messages_drop(cpg);
	cpg->renamed = false;
	if (error != CS_OK || !joined_get(cpg))
		return error;
	while ((error = cpg_call(cpg, CPG_CALL_JOIN, &cpg->member_of, sizeof cpg->member_of, &reply,
	    sizeof reply)) == CS_ERR_TRY_AGAIN && ++tries < JOIN_TRIES)
		clock_sleep(JOIN_PAUSE_NS);
	if (error == CS_OK)
		joined_set(cpg, true, reply.pid);
	return error;
}

static cs_error_t
cpg_new(const cpg_model_v1_data_t *model, void *context, cpg_handle_t *ret_handle)
{
	struct cpg *cpg = client_calloc(1, sizeof *cpg);
	cs_error_t error;

	if (cpg == nullptr)
		return CS_ERR_NO_MEMORY;
	cpg->model = *model;
	atomic_init(&cpg->session.context, context);
	STAILQ_INIT(&cpg->own);
	LIST_INIT(&cpg->zcb);
	LIST_INIT(&cpg->partial);
	(void) pthread_mutex_init(&cpg->lock, nullptr);
	(void) pthread_mutex_init(&cpg->large_lock, nullptr);
	(void) pthread_mutex_init(&cpg->join_lock, nullptr);
	error = client_open("cpg", /* data_rings= */ true, &cpg->session.client);
	if (error == CS_OK)
		error = say_open(cpg);
	if (error == CS_OK)
		error = client_handle_new(&cpg_handles, cpg, ret_handle);
	if (error != CS_OK)
		cpg_destroy(cpg);
	return error;
}

cs_error_t
cpg_model_initialize(cpg_handle_t *handle, cpg_model_t model, cpg_model_data_t *model_data,
    void *context)
{
	cpg_model_v1_data_t v1 = { .model = CPG_MODEL_V1 };

	if (handle == nullptr || model != CPG_MODEL_V1)
		return CS_ERR_INVALID_PARAM;
	if (model_data != nullptr)
		memcpy(&v1, model_data, sizeof v1);
	if ((v1.flags & ~(unsigned int) MODEL_FLAGS) != 0)
		return CS_ERR_INVALID_PARAM;
	return cpg_new(&v1, context, handle);
}

cs_error_t
cpg_initialize(cpg_handle_t *handle, cpg_callbacks_t *callbacks)
{
	cpg_model_v1_data_t v1 = { .model = CPG_MODEL_V1 };

	if (handle == nullptr)
		return CS_ERR_INVALID_PARAM;
	if (callbacks != nullptr) {
		v1.cpg_deliver_fn = callbacks->cpg_deliver_fn;
		v1.cpg_confchg_fn = callbacks->cpg_confchg_fn;
	}
	return cpg_new(&v1, nullptr, handle);
}

/* After this call the daemon knows that the member is leaving, so a join with another handle does
 * not fail with CS_ERR_EXIST.  A signal handler that has interrupted a call must do without it,
 * because half of a record may be in the ring. */
static void
goodbye_say(struct cpg *cpg)
{
	struct cpg_wire_reply reply;

	if (!client_enter(cpg))
		return;
	if (cpg_is_joined(cpg))
		(void) cpg_call(cpg, CPG_CALL_FINALIZE, nullptr, 0, &reply, sizeof reply);
	client_leave(cpg);
}

cs_error_t
cpg_finalize(cpg_handle_t handle)
{
	struct cpg *cpg;
	void *object;
	/* session_use() would join an inherited group only to leave it. */
	cs_error_t error = client_handle_get(&cpg_handles, handle, &object);

	if (error != CS_OK)
		return error;
	cpg = object;
	error = client_handle_close(&cpg_handles, handle);
	if (error == CS_OK) {
		goodbye_say(cpg);
		client_interrupt(cpg->session.client);
	}
	client_handle_put(&cpg_handles, handle);
	return error;
}

cs_error_t
cpg_fd_get(cpg_handle_t handle, int *fd)
{
	return session_fd(&cpg_handles, handle, fd);
}

cs_error_t
cpg_context_get(cpg_handle_t handle, void **context)
{
	const union { void **given; const void **kept; } pointer = { context };

	return session_context(&cpg_handles, handle, pointer.kept);
}

cs_error_t
cpg_context_set(cpg_handle_t handle, void *context)
{
	return session_context_set(&cpg_handles, handle, context);
}

/* --- joining and leaving ------------------------------------------------------------------- */

/* Join or leave, and store the result before another thread can do either. */
static cs_error_t
membership_set(cpg_handle_t handle, const struct cpg_name *group, bool joined)
{
	SESSION_USE(struct cpg *cpg, &cpg_handles, handle);
	const uint32_t function = joined ? CPG_CALL_JOIN : CPG_CALL_LEAVE;
	struct cpg_wire_name wire;
	struct cpg_wire_reply reply;
	cs_error_t error;

	if (cpg == nullptr)
		return CS_ERR_BAD_HANDLE;
	error = cpg_name_check(group, &wire);
	if (error == CS_OK) {
		client_lock_reading(&cpg->join_lock);
		error = cpg_call(cpg, function, &wire, sizeof wire, &reply, sizeof reply);
		if (error == CS_OK) {
			cpg->member_of = wire;
			joined_set(cpg, joined, joined ? reply.pid : 0);
		}
		(void) pthread_mutex_unlock(&cpg->join_lock);
	}
	return error;
}

cs_error_t
cpg_join(cpg_handle_t handle, const struct cpg_name *group)
{
	return membership_set(handle, group, true);
}

cs_error_t
cpg_leave(cpg_handle_t handle, const struct cpg_name *group)
{
	return membership_set(handle, group, false);
}

/* --- questions ----------------------------------------------------------------------------- */

cs_error_t
cpg_max_atomic_msgsize_get(cpg_handle_t handle, uint32_t *size)
{
	SESSION_USE(struct cpg *cpg, &cpg_handles, handle);

	if (size == nullptr)
		return CS_ERR_INVALID_PARAM;
	if (cpg == nullptr)
		return CS_ERR_BAD_HANDLE;
	*size = CPG_WIRE_ATOMIC_BYTES;
	return CS_OK;
}

cs_error_t
cpg_local_get(cpg_handle_t handle, unsigned int *local_nodeid)
{
	SESSION_USE(struct cpg *cpg, &cpg_handles, handle);

	if (local_nodeid == nullptr)
		return CS_ERR_INVALID_PARAM;
	if (cpg == nullptr)
		return CS_ERR_BAD_HANDLE;
	if (client_is_lost(cpg->session.client))
		return CS_ERR_LIBRARY;
	*local_nodeid = cpg->node_id;
	return CS_OK;
}

cs_error_t
cpg_flow_control_state_get(cpg_handle_t handle, cpg_flow_control_state_t *flow_control_enabled)
{
	SESSION_USE(struct cpg *cpg, &cpg_handles, handle);

	if (flow_control_enabled == nullptr)
		return CS_ERR_INVALID_PARAM;
	if (cpg == nullptr)
		return CS_ERR_BAD_HANDLE;
	*flow_control_enabled = CPG_FLOW_CONTROL_DISABLED;
	if (client_send_fill(cpg->session.client) >= FLOW_CONTROL_FILL
	    || client_is_behind(cpg->session.client)) {
		*flow_control_enabled = CPG_FLOW_CONTROL_ENABLED;
		/* The caller probably waits until it is off. */
		client_refused(cpg->session.client);
	}
	return CS_OK;
}

cs_error_t
cpg_membership_get(cpg_handle_t handle, struct cpg_name *group_name,
    struct cpg_address *member_list, int *member_list_entries)
{
	SESSION_USE(struct cpg *cpg, &cpg_handles, handle);
	struct cpg_wire_name wire;
	struct cpg_wire_members members;
	cs_error_t error;

	if (member_list == nullptr || member_list_entries == nullptr)
		return CS_ERR_INVALID_PARAM;
	if (cpg == nullptr)
		return CS_ERR_BAD_HANDLE;
	error = cpg_name_check(group_name, &wire);
	if (error == CS_OK)
		error = cpg_call(cpg, CPG_CALL_MEMBERSHIP, &wire, sizeof wire, &members,
		    sizeof members);
	if (error == CS_OK && members.count > CPG_MEMBERS_MAX)
		error = CS_ERR_LIBRARY;
	if (error != CS_OK)
		return error;
	for (uint32_t i = 0; i < members.count; i++)
		member_list[i] = (struct cpg_address) { .nodeid = members.member[i].node_id,
		    .pid = cpg_pid_shown(cpg, members.member[i].node_id, members.member[i].pid),
		    .reason = CPG_REASON_UNDEFINED };
	*member_list_entries = (int) members.count;
	return CS_OK;
}

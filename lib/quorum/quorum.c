/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * libquorum.  <corosync/quorum.h> says what the functions do.
 */
#include "config.h"
#include <stdlib.h>
#include <string.h>

#pragma GCC visibility push(default)
#include <corosync/quorum.h>
#pragma GCC visibility pop
#include <corosync/ipc/quorum_wire.h>
#include "lib/client/session.h"

struct quorum {
	struct session session;
	quorum_model_t model;
	quorum_notification_fn_t notify_v0;
	quorum_v1_quorum_notification_fn_t notify_v1;
	quorum_v1_nodelist_notification_fn_t nodes_v1;
};

static struct client_handles handles = {
	.destroy = session_destroy, .restore = session_track_restore,
};

/* --- the connection --- */

static cs_error_t
state_get(quorum_handle_t handle, bool waits, struct quorum_wire_state *ret_state)
{
	uint8_t byte = 1;
	const struct iovec iov = { .iov_base = &byte, .iov_len = sizeof byte };

	return session_call(&handles, handle, QUORUM_CALL_STATE, &iov, waits ? 1 : 0, ret_state,
	    sizeof *ret_state);
}

/* CS_ERR_INVALID_PARAM: there is no such model. */
static cs_error_t
callbacks_take(struct quorum *quorum, quorum_model_t model, const quorum_model_data_t *data)
{
	quorum_model_v0_data_t v0 = { .quorum_notify_fn = nullptr };
	quorum_model_v1_data_t v1 = { .quorum_notify_fn = nullptr };

	if (model != QUORUM_MODEL_V0 && model != QUORUM_MODEL_V1)
		return CS_ERR_INVALID_PARAM;
	quorum->model = model;
	if (data == nullptr)
		return CS_OK;
	if (model == QUORUM_MODEL_V0) {
		memcpy(&v0, data, sizeof v0);
		quorum->notify_v0 = v0.quorum_notify_fn;
	} else {
		memcpy(&v1, data, sizeof v1);
		quorum->notify_v1 = v1.quorum_notify_fn;
		quorum->nodes_v1 = v1.nodelist_notify_fn;
	}
	return CS_OK;
}

cs_error_t
quorum_model_initialize(quorum_handle_t *handle, quorum_model_t model,
    quorum_model_data_t *model_data, uint32_t *quorum_type, void *context)
{
	struct quorum_wire_state state;
	struct quorum *quorum;
	cs_error_t error;

	if (handle == nullptr)
		return CS_ERR_INVALID_PARAM;
	quorum = client_calloc(1, sizeof *quorum);
	if (quorum == nullptr)
		return CS_ERR_NO_MEMORY;
	error = callbacks_take(quorum, model, model_data);
	if (error != CS_OK) {
		client_free(quorum);
		return error;
	}
	atomic_init(&quorum->session.context, context);
	error = session_begin(&handles, &quorum->session, "quorum", /* data_rings= */ false,
	    handle);
	if (error != CS_OK)
		return error;
	error = state_get(*handle, /* waits= */ false, &state);
	if (error != CS_OK) {
		(void) session_end(&handles, *handle);
		return error;
	}
	if (quorum_type != nullptr)
		*quorum_type = state.type;
	return CS_OK;
}

cs_error_t
quorum_initialize(quorum_handle_t *handle, quorum_callbacks_t *callbacks, uint32_t *quorum_type)
{
	quorum_model_v0_data_t data = {
		.model = QUORUM_MODEL_V0,
		.quorum_notify_fn = callbacks != nullptr ? callbacks->quorum_notify_fn : nullptr,
	};

	return quorum_model_initialize(handle, QUORUM_MODEL_V0,
	    (quorum_model_data_t *) (void *) &data, quorum_type, nullptr);
}

cs_error_t
quorum_finalize(quorum_handle_t handle)
{
	return session_end(&handles, handle);
}

cs_error_t
quorum_fd_get(quorum_handle_t handle, int *fd)
{
	return session_fd(&handles, handle, fd);
}

cs_error_t
quorum_context_get(quorum_handle_t handle, const void **context)
{
	return session_context(&handles, handle, context);
}

cs_error_t
quorum_context_set(quorum_handle_t handle, const void *context)
{
	return session_context_set(&handles, handle, context);
}

/* --- events --- */

static void
event_nodes(const struct quorum *quorum, quorum_handle_t handle, const struct client_record *record)
{
	const uint32_t *list = (const uint32_t *) record->data + sizeof(struct quorum_wire_nodes)
	    / sizeof *list;
	struct quorum_wire_nodes head;

	if (quorum->nodes_v1 == nullptr || record->len < sizeof head)
		return;
	memcpy(&head, record->data, sizeof head);
	if (record->len - sizeof head != sizeof *list * ((uint64_t) head.member_count
	    + head.joined_count + head.left_count))
		return;
	CLIENT_OUTSIDE(quorum->nodes_v1(handle, (struct quorum_ring_id) { head.ring_rep,
	    head.ring_seq }, head.member_count, list, head.joined_count, list + head.member_count,
	    head.left_count, list + head.member_count + head.joined_count));
}

static void
event_quorum(const struct quorum *quorum, quorum_handle_t handle,
    const struct client_record *record)
{
	/* Callbacks of model 0 may write into the list, which is in memory of this record. */
	const union { const void *data; uint32_t *list; } from = { (const uint8_t *) record->data
	    + sizeof(struct quorum_wire_quorum) };
	struct quorum_wire_quorum head;

	if (record->len < sizeof head)
		return;
	memcpy(&head, record->data, sizeof head);
	if (record->len - sizeof head != (uint64_t) head.member_count * sizeof *from.list)
		return;
	if (quorum->notify_v0 != nullptr)
		CLIENT_OUTSIDE(quorum->notify_v0(handle, head.quorate, head.ring_seq,
		    head.member_count, from.list));
	if (quorum->notify_v1 != nullptr)
		CLIENT_OUTSIDE(quorum->notify_v1(handle, head.quorate,
		    (struct quorum_ring_id) { head.ring_rep, head.ring_seq }, head.member_count,
		    from.list));
}

/* An event counts for CS_DISPATCH_ONE even without a callback.  Those that the model lacks are
 * skipped, and so are those of a later daemon. */
static cs_error_t
event(void *object, uint64_t handle, const struct client_record *record)
{
	const struct quorum *quorum = object;

	if (record->function == QUORUM_EVENT_NODES && quorum->model == QUORUM_MODEL_V1)
		event_nodes(quorum, handle, record);
	else if (record->function == QUORUM_EVENT_QUORUM)
		event_quorum(quorum, handle, record);
	else
		return CS_ERR_TRY_AGAIN;
	return CS_OK;
}

cs_error_t
quorum_dispatch(quorum_handle_t handle, cs_dispatch_flags_t dispatch_types)
{
	return session_dispatch(&handles, handle, dispatch_types, event);
}

/* --- the state --- */

cs_error_t
quorum_getquorate(quorum_handle_t handle, int *quorate)
{
	struct quorum_wire_state state;
	cs_error_t error;

	if (quorate == nullptr)
		return CS_ERR_INVALID_PARAM;
	error = state_get(handle, /* waits= */ true, &state);
	if (error == CS_OK)
		*quorate = state.quorate != 0;
	return error;
}

cs_error_t
quorum_trackstart(quorum_handle_t handle, unsigned int flags)
{
	const struct quorum_wire_track ask = { .flags = flags };

	return session_track(&handles, handle, QUORUM_CALL_TRACK, &ask, sizeof ask);
}

cs_error_t
quorum_trackstop(quorum_handle_t handle)
{
	return session_track(&handles, handle, QUORUM_CALL_UNTRACK, nullptr, 0);
}
